package postgres_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// keeps has the limits of channels, by the part before their colon.
type keeps map[string]time.Duration

func (k keeps) retention() postgres.Retention {
	r := postgres.Retention{Compile: auth.MatchChannels}
	for _, name := range slices.Sorted(maps.Keys(k)) {
		r.Rules = append(r.Rules, postgres.KeepRule{Channels: []string{name, name + ":*"}, Keep: k[name]})
	}
	return r
}

// expire deletes old messages without a wait, and returns the number of steps.
func (s *store) expire(t *testing.T, k keeps) (steps int) {
	t.Helper()
	_, err := s.ExpireMessages(t.Context(), k.retention())
	require.NoError(t, err)
	s.sql("UPDATE $.retention SET due = now() WHERE jsonb_array_length(versions) > 1")
	return s.pass(t, k.retention())
}

// pass deletes old messages, and returns the number of steps.
func (s *store) pass(t *testing.T, r postgres.Retention) (steps int) {
	t.Helper()
	for more := true; more; steps++ {
		var err error
		more, err = s.ExpireMessages(t.Context(), r)
		require.NoError(t, err)
		require.Less(t, steps, 1000)
	}
	return steps
}

// insert inserts messages with SQL. channel and at are expressions of n, which counts from 1.
func (s *store) insert(count int, channel, at string) {
	s.sql(fmt.Sprintf(`INSERT INTO $.messages SELECT gen_random_uuid(), %s, %s, 1, n, 'm', 'bob', NULL, '1', 0
		FROM generate_series(1, %d) n`, channel, at, count))
}

func (s *store) counts() []string {
	return s.sql("SELECT split_part(channel, ':', 1) || ' ' || count(*) FROM $.messages GROUP BY split_part(channel, ':', 1) ORDER BY 1")
}

func testExpire(t *testing.T, s *store) {
	list := slices.Concat(messages("large", 7000), messages("unlimited", 10)) // more than a step deletes
	for n := range 450 {
		list = append(list, messages(fmt.Sprint("c:", n), 4)...)
	}
	for i, age := range []time.Duration{49 * time.Hour, 47 * time.Hour} {
		m := changed(nth("unlimited", i), message.Edit, 1, "1", 0)
		m.Change.Position.At -= age.Milliseconds()
		list = append(list, m)
	}
	gaps := []postgres.Gap{{start - 2, start - 1}, {start - 1, start}, {start - 1, start - 1}, {start + 1, start + 5}}
	s.write(t, postgres.Batch{Messages: list, Gaps: gaps})
	s.write(t, postgres.Batch{Gaps: gaps[2:3]}) // a gap never becomes shorter

	s.expire(t, keeps{"large": 3500 * time.Millisecond, "c": 9998 * time.Millisecond})
	require.Equal(t, []string{"c 900", "large 500", "unlimited 10"}, s.counts())
	require.Equal(t, reversed(messages("c:7", 4)[2:]), s.all(t, "c:7"))
	require.Equal(t, []string{"2"}, s.sql("SELECT count(*) FROM $.gaps"))
	require.Equal(t, []string{"unlimited-1"}, s.sql("SELECT mid FROM $.changes"))
}

// Messages are also deleted after they were checked once: if time passes, the rules change, or they
// appear late.
func testExpireLater(t *testing.T, s *store) {
	now, cfg := time.Now().Add(-100*time.Hour), s.cfg // it must stay behind the database's clock
	begin := "timestamptz '" + now.Format(time.RFC3339) + "'"
	cfg.Now = func() time.Time { return now }
	s = &store{open(t, cfg), s.server, cfg}
	k := keeps{"hour": time.Hour, "day": 24 * time.Hour}
	fill := func(age string) {
		s.insert(30, "(ARRAY['hour', 'day', 'unlimited'])[1 + n % 3] || ':' || n", begin+" - interval '"+age+"'")
	}
	for i, tt := range []struct {
		change func()
		want   string
	}{
		{func() { fill("2 hours"); fill("1 minute") }, "day 20, hour 10, unlimited 20"},
		{func() { fill("3 hours"); fill("3 years") }, "day 30, hour 10, unlimited 40"},
		{func() { s.insert(11_000, "'day:' || n % 9", begin+" - interval '2 days'") }, "day 30, hour 10, unlimited 40"},
		{func() { s.sql("UPDATE $.messages SET at = at - interval '21:30'") }, "day 20, unlimited 40"},
		{func() { now = now.Add(time.Hour) }, "day 10, unlimited 40"},
		{func() { now = now.Add(-10 * time.Hour); fill("1 day") }, "day 20, unlimited 50"},
		{func() { now = now.Add(100 * time.Hour) }, "unlimited 50"},
		{func() { k = keeps{"hour": time.Hour, "unlimited": 24 * time.Hour} }, ""},
	} {
		tt.change()
		s.expire(t, k)
		require.Equal(t, tt.want, strings.Join(s.counts(), ", "), "step %d", i)
	}
}
