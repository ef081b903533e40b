package postgres_test

import (
	"context"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A statement hangs in the network, and its caller gives up. It arrives after later ones.
func TestLateStatements(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	t.Run("an addition does not undo a removal", func(t *testing.T) { testLateAddition(t, s) })
	t.Run("an addition does not undo a removal in SQL", func(t *testing.T) { testLateAdditionAndSQL(t, s) })
	t.Run("an erasure deletes no later read position", func(t *testing.T) { testLateErasure(t, s) })
	t.Run("notices are neither lost nor repeated", func(t *testing.T) { testLateNotices(t, s) })
	t.Run("the record of a new edit does not expire", func(t *testing.T) { testLateEdit(t, s) })
}

// hang makes a call on another gateway, which gives up when a matching statement hangs.
// arrive lets that statement through, and waits for the end of its transaction.
func (s *store) hang(t *testing.T, held string, call func(context.Context, *postgres.DB) error) (arrive func()) {
	t.Helper()
	var isArmed atomic.Bool
	request, giveUp := context.WithCancel(t.Context())
	arrives := make(chan struct{})
	cfg := postgres.Config{MaxConnections: 2, URL: fixed(proxy(t, s.server, func(sql string) string {
		if regexp.MustCompile(held).MatchString(sql) && isArmed.Swap(false) {
			giveUp()
			<-arrives
		}
		return sql
	}))}
	late := open(t, cfg)
	require.NoError(t, call(t.Context(), late)) // a statement's first use takes other round trips
	isArmed.Store(true)
	require.Error(t, call(request, late))
	return func() {
		close(arrives)
		eventually(t, func() bool { // it needs the same connection
			_, err := late.Roles(t.Context(), nil)
			return err == nil
		})
	}
}

// adding returns a call that adds a membership anew.
func (s *store) adding(m postgres.Membership) func(context.Context, *postgres.DB) error {
	return func(ctx context.Context, db *postgres.DB) error {
		s.sql("DELETE FROM $.memberships")
		_, err := db.SetMember(ctx, m, postgres.MemberFields{})
		return err
	}
}

func testLateAddition(t *testing.T, s *store) {
	m := postgres.Membership{Channel: "c", Member: "ann"}
	arrive := s.hang(t, "pg_advisory_xact_lock", s.adding(m))
	_, err := s.RemoveMember(t.Context(), m)
	require.NoError(t, err)
	arrive()
	assert.Empty(t, s.sql("SELECT member FROM $.memberships"), "the whole addition was late")

	arrive = s.hang(t, "^COMMIT$", s.adding(m))
	short, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	_, err = s.RemoveMember(short, m)
	arrive()
	assert.Error(t, err, "a removal must not succeed while the COMMIT hangs")
}

func testLateAdditionAndSQL(t *testing.T, s *store) {
	arrive := s.hang(t, "^COMMIT$", s.adding(postgres.Membership{Channel: "c", Member: "ben"}))
	backend, removed := postgrestest.Connect(t, s.server.URL()), make(chan []string, 1)
	go func() { removed <- backend.SQL("SELECT starling.remove_member('c', 'ben')") }()
	eventually(t, func() bool { return len(removed) > 0 || len(s.sql(lockWaits)) > 0 })
	arrive()
	require.Equal(t, []string{"t"}, <-removed)
	require.Empty(t, s.sql("SELECT channel FROM $.memberships WHERE member = 'ben'"))

	backend.SQL("BEGIN; SELECT count(starling.remove_member('c', n::text)) FROM generate_series(1, 100) n")
	require.Empty(t, backend.SQL("SELECT 1 FROM pg_locks WHERE locktype = 'advisory'"), "bulk removals would run out")
	backend.SQL("COMMIT")
}

func testLateErasure(t *testing.T, s *store) {
	erased := time.Now().Add(-time.Minute)
	for member, erase := range map[string]func(context.Context, *postgres.DB) error{
		"cid": func(ctx context.Context, db *postgres.DB) error { return db.Erase(ctx, "cid", nil) },
		"dan": func(ctx context.Context, db *postgres.DB) error { return db.NoteErasure(ctx, "dan", erased) },
	} {
		arrive := s.hang(t, "reads WHERE member", erase)
		read := postgres.Read{Member: member, Channel: "c", MID: "m", At: start, Boot: 1, Number: 1}
		_, err := s.SaveReads(t.Context(), []postgres.Read{read})
		require.NoError(t, err)
		arrive()
		reads, err := s.Reads(t.Context(), member, []string{"c"})
		require.NoError(t, err)
		assert.Equal(t, []postgres.Read{read}, reads)
	}
}

func testLateEdit(t *testing.T, s *store) {
	s.write(t, postgres.Batch{Messages: []message.Message{changed(nth("edited", 0), message.Edit, 1, "1", 0)}})
	s.sql("UPDATE $.changes SET at = '2000-01-01'")
	s.race(t, "UPDATE starling.changes SET at = now()", func() { s.expire(t, keeps{"other": time.Hour}) })
	assert.Equal(t, []string{"edited-0"}, s.sql("SELECT mid FROM $.changes"))
}

func testLateNotices(t *testing.T, s *store) {
	ctx, list := t.Context(), messages("room", 2)
	s.sql("INSERT INTO $.memberships VALUES ('room', 'eve', '2000-01-01')")
	list[1].At = list[0].At + 10
	s.write(t, postgres.Batch{Messages: list})
	pass := func(until int64) {
		after, err := s.Noticed(ctx, list[0].At-1)
		require.NoError(t, err)
		_, _, err = s.Pass(ctx, postgres.Period{After: after, Until: until}, func(string) bool { return true })
		require.NoError(t, err)
	}
	now := time.Now()
	lease := func() []*postgres.Notice {
		now = now.Add(time.Second)
		leased, err := s.LeaseNotices(ctx, postgres.NoticeLease{
			Recipients: []postgres.Membership{{Channel: "room", Member: "eve"}}, MaxUnread: 10,
			Now: now.UnixMilli(), Until: now.Add(time.Hour).UnixMilli(),
		})
		require.NoError(t, err)
		return leased
	}

	arrive := s.hang(t, "WITH waiting AS", func(ctx context.Context, db *postgres.DB) error { return db.ForgetNoticed(ctx) })
	pass(list[0].At)
	arrive()
	first := lease()
	require.Len(t, first, 1)

	require.NoError(t, s.SettleNotices(ctx, first, nil))
	pass(list[1].At)
	second := lease()
	require.Len(t, second, 1)
	require.NoError(t, s.SettleNotices(ctx, first, nil)) // an earlier attempt arrives
	require.Empty(t, lease(), "the second notice is on its way")

	require.NoError(t, s.SettleNotices(ctx, nil, second))
	require.Len(t, lease(), 1, "it was put back")
	require.NoError(t, s.SettleNotices(ctx, nil, second)) // an earlier attempt arrives
	require.Empty(t, lease(), "its repetition is on its way")

	// An overlapping instance works on the same notice.
	s.sql("UPDATE $.notices SET due = 'epoch'")
	s.race(t, "UPDATE starling.notices SET due = now() + interval '1 hour'", func() {
		assert.Empty(t, lease(), "the other instance has leased it")
	})
	s.race(t, "UPDATE starling.notices SET until = until + interval '1 s'", func() {
		assert.NoError(t, s.SettleNotices(ctx, second, nil))
	})
	assert.Equal(t, []string{"00:00:01"}, s.sql("SELECT (until - after)::text FROM $.notices"), "the other's pass remains")
}

// race runs a statement before a call, and commits it once the call waits for a lock or has ended.
func (s *store) race(t *testing.T, sql string, call func()) {
	t.Helper()
	other := postgrestest.Connect(t, s.server.URL())
	other.SQL("BEGIN; " + sql)
	var calling sync.WaitGroup
	defer calling.Wait()
	defer other.SQL("COMMIT")
	var isDone atomic.Bool
	calling.Go(func() {
		defer isDone.Store(true)
		call()
	})
	eventually(t, func() bool { return isDone.Load() || len(s.sql(lockWaits)) > 0 })
}
