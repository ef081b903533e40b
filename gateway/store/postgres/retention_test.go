package postgres_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// rules parses rules such as "vip:*=8760 *=24", in hours.
func rules(text string) postgres.Retention {
	r := postgres.Retention{Compile: auth.MatchChannels}
	for rule := range strings.FieldsSeq(text) {
		pattern, keep, _ := strings.Cut(rule, "=")
		hours, _ := strconv.Atoi(keep)
		r.Rules = append(r.Rules, postgres.KeepRule{Channels: []string{pattern}, Keep: time.Duration(hours) * time.Hour})
	}
	return r
}

// earlierRelease is what a gateway of ba286212 with the rule "chat:*" has left in the tables.
func earlierRelease(hours int) string {
	return fmt.Sprintf(`WITH old AS (DELETE FROM $.expiry) INSERT INTO $.expiry (keep, since, rules)
		VALUES (%d, '-infinity', md5(E'["chat:*"] %dh0m0s\n'))`, time.Duration(hours)*time.Hour, hours)
}

// deploy starts a gateway with rules, lets it delete, and returns its warning.
func (s *store) deploy(t *testing.T, text string) string {
	t.Helper()
	gateway := &store{open(t, s.cfg), s.server, s.cfg}
	defer gateway.Close()
	return gateway.look(t, text)
}

// look lets a running gateway delete, and returns its warning.
func (s *store) look(t *testing.T, text string) string {
	t.Helper()
	s.pass(t, rules(text))
	_, err := s.ReviewRules(t.Context(), rules(text))
	require.NoError(t, err)
	if x := s.Shortening(); x != nil {
		return fmt.Sprintf("%d: %s", x.Messages, x.Change)
	}
	return ""
}

func TestShorterKeepWaits(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	if testing.Short() {
		t.Skip("creates dozens of schemas")
	}
	const (
		year      = "chat:*=8760"
		typo      = "chat:*=87"
		forever   = "chat:*=2000000"
		warning   = `20: keep of "chat:*" is shortened from 8760h to 87h`
		removed   = `0: keep of "chat:*" is removed, so new messages are not stored`
		fill      = "fill"
		look      = "look"
		backup    = "CREATE TABLE $.saved AS TABLE $.retention"
		restore   = "DELETE FROM $.retention; INSERT INTO $.retention TABLE $.saved"
		almost    = "UPDATE $.retention SET due = due - interval '23:50'"
		aDay      = "UPDATE $.retention SET due = due - interval '24:00'"
		rightNow  = "UPDATE $.retention SET due = now()"
		soonAfter = "UPDATE $.retention SET due = due - interval '00:10'"
		first     = "INSERT INTO $.messages VALUES ('x', 'chat:0', now(), 1, 0, 'm', 'bob', NULL, '1', 0)"
		busy      = "INSERT INTO $.messages SELECT n, 'news', now() - interval '1 min', 1, n, 'm', 'bob', NULL, '1', 0 " +
			"FROM generate_series(1, 5000) n"
	)
	// Steps are SQL, or the rules of a new gateway. With look, that gateway acts again. fill adds 10
	// messages each with an age of 2 hours, 30 days and 100 days.
	tests := map[string]struct {
		steps   []string
		left    int
		warning string
	}{
		"typo":              {[]string{year, fill, typo}, 30, warning},
		"restart":           {[]string{year, fill, typo, almost, typo}, 30, warning},
		"a day":             {[]string{year, fill, typo, aDay, look}, 10, ""},
		"old backup":        {[]string{year, fill, typo, aDay, aDay, typo}, 30, warning},
		"old backup, a day": {[]string{year, fill, typo, aDay, aDay, typo, aDay, look}, 10, ""},
		"restored at once":  {[]string{year, fill, typo, aDay, typo}, 30, warning},
		"restored, running": {[]string{year, typo, aDay, backup, look, restore, fill, look}, 30, warning},
		"seen too late":     {[]string{year, fill, typo, aDay, soonAfter, look}, 30, warning},
		"restart, a day":    {[]string{year, fill, typo, almost, typo, soonAfter, look}, 10, ""},
		"quiet":             {[]string{year + " news=24", fill, busy, "chta:*=8760 news=24"}, 30, removed},
		"quiet, not first":  {[]string{"chat:0=24 " + year, first, fill, busy, "chat:0=24 chta:*=8760"}, 30, removed},
		"no rules":          {[]string{year, fill, ""}, 30, removed},
		"unmatched":         {[]string{year, fill, "chta:*=8760"}, 30, removed},
		"hidden":            {[]string{year, fill, "*=0 " + year}, 30, removed},
		"unused":            {[]string{"chta:*=8760", year, fill, year}, 30, ""},
		"now":               {[]string{year, fill, typo, rightNow, look}, 10, ""},
		"now counts once":   {[]string{year, fill, rightNow, typo}, 30, warning},
		"back":              {[]string{year, fill, typo, year}, 30, ""},
		"back for good":     {[]string{year, fill, typo, year, aDay, look}, 30, ""},
		"back too late":     {[]string{year, fill, typo, aDay, year}, 30, ""},
		"same typo again":   {[]string{year, fill, typo, almost, year, typo, almost, typo}, 30, warning},
		"second typo":       {[]string{year, fill, "chat:*=8", almost, typo, almost, typo}, 30, warning},
		"side by side":      {[]string{year, fill, typo, almost, year, almost, typo, almost, year, typo}, 30, warning},
		"nothing is old":    {[]string{year, typo}, 0, `0: keep of "chat:*" is shortened from 8760h to 87h`},
		"old keep goes on":  {[]string{"chat:*=1000", typo, fill, typo}, 20, `10: keep of "chat:*" is shortened from 1000h to 87h`},
		"longer":            {[]string{typo, year, fill, year}, 30, ""},
		"longer and back":   {[]string{typo, year, fill, typo}, 30, `20: keep of "chat:*" becomes 87h`},
		"reordered":         {[]string{year + " *=87", fill, "*=87 " + year}, 30, warning},
		"removed":           {[]string{year + " *=87", fill, "*=87"}, 30, warning},
		"misspelled":        {[]string{year + " *=87", fill, "chta:*=8760 *=87"}, 30, warning},
		"misspelled, back":  {[]string{year + " *=87", fill, "chta:*=8760 *=87", year + " *=87"}, 30, ""},
		"unmatched, back":   {[]string{typo, "chta:*=87", fill, typo}, 10, ""},
		"added in front":    {[]string{"*=8760", fill, typo + " *=8760"}, 30, warning},
		"overlap":           {[]string{year, fill, "*:1=87 " + year}, 30, `20: keep of "*:1" becomes 87h`},
		"keep is added":     {[]string{"chat:*=0", fill, typo}, 30, `20: keep of "chat:*" becomes 87h`},
		"forever":           {[]string{typo, forever, fill, forever, aDay, look}, 30, ""},
		"no longer forever": {[]string{forever, fill, typo}, 30, `20: keep of "chat:*" is shortened from forever to 87h`},
		"forever, a day":    {[]string{forever, fill, typo, aDay, look}, 10, ""},
		"unrelated":         {[]string{year, fill, year + " news:*=1"}, 30, ""},
		"upgrade":           {[]string{earlierRelease(87), fill, typo}, 10, ""},
		"upgrade with typo": {[]string{earlierRelease(8760), fill, typo}, 30, warning},
		"young upgrade":     {[]string{earlierRelease(8760), typo}, 0, `0: keep of "chat:*" is shortened from 8760h to 87h`},
		"upgrade and back":  {[]string{earlierRelease(1000), fill, typo, "chat:*=1000"}, 20, ""},
		"second upgrade":    {[]string{typo, earlierRelease(8760), fill, typo}, 30, `20: keep of "chat:*" becomes 87h`},
		"no record":         {[]string{fill, typo}, 30, `20: keep of "chat:*" becomes 87h`},
	}
	server := postgrestest.Start(t, "fsync=off")
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			cfg := postgres.Config{URL: fixed(server.URL()), Schema: name}
			s, current, warning := &store{open(t, cfg), server, cfg}, "", ""
			for _, step := range tt.steps {
				switch {
				case step == fill:
					s.insert(30, "'chat:1'", "now() - (ARRAY['2 hours', '30 days', '100 days'])[1 + n % 3]::interval")
				case strings.Contains(step, "$"):
					s.sql(step)
				case step == look:
					warning = s.look(t, current)
				default:
					s.Close()
					s, current = &store{open(t, cfg), server, cfg}, step
					warning = s.look(t, current)
				}
			}
			require.Equal(t, tt.warning, warning)
			require.Len(t, s.all(t, "chat:1"), tt.left)
			_, err := s.RemovedKeep()
			require.Equal(t, tt.warning == removed, err != nil, "only a removed keep holds a rollout")
		})
	}
}

// During the wait, nothing else deletes either, and the log says once what will go and when.
// Afterwards, the deleted messages are counted.
func testWaitHoldsEverything(t *testing.T, s *store) {
	cfg, registry := s.cfg, prometheus.NewRegistry()
	cfg.Now = func() time.Time { return time.Now().AddDate(10, 0, 0) } // a wrong clock
	s = &store{s.DB, s.server, cfg}
	s.deploy(t, "chat:*=8760")
	s.insert(30, "'chat:1'", "now() - interval '30 days'")
	s.saveReads(t, []postgres.Read{{Member: "ann", Channel: "chat:1", MID: "m"}})
	s.sql("UPDATE $.reads SET at = now() - interval '30 days'")
	require.NotEmpty(t, s.deploy(t, "chat:*=87"))
	var log bytes.Buffer
	cfg.Registerer, cfg.Logger = registry, slog.New(slog.NewTextHandler(&log, nil))
	s = &store{open(t, cfg), s.server, cfg}
	expire := func() []string {
		s.pass(t, rules("chat:*=87"))
		_, err := s.ExpireReads(t.Context(), postgres.Read{}, rules("chat:*=87"))
		require.NoError(t, err)
		_, err = s.ReviewRules(t.Context(), rules("chat:*=87"))
		require.NoError(t, err)
		return s.sql("SELECT count(*) FROM $.messages UNION ALL SELECT count(*) FROM $.reads")
	}
	require.Equal(t, []string{"30", "1"}, expire())
	require.WithinDuration(t, time.Now().Add(24*time.Hour), s.Shortening().Due, time.Hour)
	due := s.Shortening().Due.Format("2006-01-02T15:04:05.000Z")
	const change = `change="keep of \"chat:*\" is shortened from 8760h to 87h"`
	require.Contains(t, log.String(), fmt.Sprintf(
		`level=WARN msg="shorter keep will delete messages" %s due=%s to_cancel="restore history.rules" `+
			"messages=30 to_delete_now=%q", change, due, s.Shortening().Confirm))
	expire()
	require.Equal(t, 1, strings.Count(log.String(), "level=WARN"), log.String())

	s.server.SQL(s.Shortening().Confirm)
	require.Equal(t, []string{"0", "0"}, expire())
	require.Nil(t, s.Shortening())
	require.Contains(t, log.String(), `level=INFO msg="shorter keep applies" `+change)
	metrics, err := registry.Gather()
	require.NoError(t, err)
	require.Equal(t, "starling_archive_expired_total", metrics[0].GetName())
	require.InDelta(t, 30, metrics[0].GetMetric()[0].GetCounter().GetValue(), 0)

	s.look(t, "chat:*=8") // no message is that old
	require.Regexp(t, `level=WARN msg="history rules keep fewer messages" .* due=.* to_confirm="UPDATE `, log.String())
}

// In a large table, a sample gives the number. The gateway that deletes notices what it misses.
func testCountOfALargeTable(t *testing.T, s *store) {
	if testing.Short() {
		t.Skip("fills a table")
	}
	s.cfg.Now = nil
	s.deploy(t, "chat:*=8760")
	s.sql(`ALTER TABLE $.messages SET (fillfactor = 10);
		INSERT INTO $.messages SELECT n, CASE n WHEN 7 THEN 'rare' ELSE 'chat:' || n % 50 END, now() - interval '30 days'
			+ n * interval '1 s', 1, n, 'm', 'bob', NULL, to_json(repeat('x', 800)), 0 FROM generate_series(1, 12000) n`)
	require.Regexp(t, `^1: `, s.deploy(t, "chat:*=8760 r*=87"))
	estimate, _, _ := strings.Cut(s.deploy(t, "chat:*=87"), ":")
	n, err := strconv.Atoi(estimate)
	require.NoError(t, err)
	require.InEpsilon(t, 12000, n, 0.1)
}
