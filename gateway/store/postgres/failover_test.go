package postgres_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// loseStandby makes all commits wait for a synchronous standby that never comes.
func loseStandby(t *testing.T, server *postgrestest.Server) {
	t.Helper()
	server.SQL("ALTER SYSTEM SET synchronous_standby_names = 'absent'")
	server.Stop()
	server.Start()
}

// The first attempt may have been committed on the primary alone.
func TestARepeatedWriteWaitsForTheStandby(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	ann, gone := postgres.Membership{Channel: "c", Member: "ann"}, postgres.Membership{Channel: "c", Member: "gone"}
	role, list := postgres.MemberFields{Role: new("guest")}, messages("c", 1)
	read := []postgres.Read{{Member: "ann", Channel: "c", MID: list[0].MID, Position: list[0].Position}}
	type db = *postgres.DB
	writes := map[string]func(context.Context, db) error{
		"add": func(ctx context.Context, db db) error {
			return errorOf(db.SetMember(ctx, ann, postgres.MemberFields{}))
		},
		"role":      func(ctx context.Context, db db) error { return errorOf(db.UpdateMember(ctx, ann, role)) },
		"no member": func(ctx context.Context, db db) error { return errorOf(db.UpdateMember(ctx, gone, role)) },
		"remove":    func(ctx context.Context, db db) error { return errorOf(db.RemoveMember(ctx, gone)) },
		"past":      func(ctx context.Context, db db) error { return db.ShowPast(ctx, ann) },
		"room":      func(ctx context.Context, db db) error { return errorOf(db.SetRoom(ctx, "c", []byte("null"))) },
		"mentions":  func(ctx context.Context, db db) error { return db.ClearMentions(ctx, gone) },
		"read":      func(ctx context.Context, db db) error { return errorOf(db.SaveReads(ctx, read)) },
		"delete":    func(ctx context.Context, db db) error { return db.DeleteIn(ctx, "c", list) },
		"outbox":    func(ctx context.Context, db db) error { return db.DropFromOutbox(ctx, "none") },
		"renewal":   func(ctx context.Context, db db) error { return db.SaveRenewals(ctx, map[string]int64{"ann": 1}) },
		"import": func(ctx context.Context, db db) error {
			return errorOf(db.Import(ctx, &postgres.Import{Messages: list}))
		},
		"emptied": func(ctx context.Context, db db) error { return db.NoteEmptiedRoom(ctx, "c", time.UnixMilli(1)) },
		"any":     func(ctx context.Context, db db) error { return db.AwaitStandby(ctx) },
	}
	dbs := make(map[string]db)
	for name, write := range writes {
		dbs[name] = open(t, postgres.Config{URL: fixed(server.URL()), Schema: name})
		require.NoError(t, errorOf(dbs[name].SetMember(t.Context(), ann, role)))
		require.NoError(t, errorOf(dbs[name].Write(t.Context(), &postgres.Batch{Messages: list})))
		require.NoError(t, write(t.Context(), dbs[name]), name)
	}
	loseStandby(t, server)
	for name, write := range writes {
		ctx, cancel := context.WithCancel(t.Context())
		const waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
		var running sync.WaitGroup
		var hasEnded atomic.Bool
		running.Go(func() {
			assert.Error(t, write(ctx, dbs[name]), name)
			hasEnded.Store(true)
		})
		eventually(t, func() bool { return len(server.SQL(waiting)) > 0 || hasEnded.Load() })
		cancel()
		running.Wait()
		server.SQL("SELECT pg_terminate_backend(pid, 60000) FROM (" + waiting + ") waiting")
	}
}

type lockedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lockedLog) has(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.text.String(), text)
}

func TestNoStatementWaitsSilently(t *testing.T) {
	t.Parallel()
	server, log := postgrestest.Start(t), new(lockedLog)
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "s", Logger: slog.New(slog.NewTextHandler(log, nil))}
	s := &store{open(t, cfg), server, cfg}
	s.SetPatience(2 * time.Second)
	s.sql("DROP INDEX $.messages_undeleted")
	lock := s.begin(t, "LOCK $.reads; LOCK $.messages IN ROW EXCLUSIVE MODE")
	_, err := s.SaveReads(t.Context(), []postgres.Read{{Member: "ann"}})
	require.ErrorIs(t, err, postgres.ErrUnavailable)
	require.True(t, log.has("database statement not answered"))
	eventually(t, func() bool {
		_, _ = s.ExpireMessages(t.Context(), postgres.Retention{}) // starts the build
		return log.has(`"archive index takes long" index=messages_undeleted`)
	})
	require.NoError(t, lock("COMMIT"))
	eventually(t, s.hasIndex)
}

// Supavisor drops the answers that follow the first Sync of a pipeline.
func TestBuildingAnIndexNeedsOneSync(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	var during atomic.Int64
	during.Store(-1)
	url := observingProxy(t, server, func() observer {
		var syncs int64 // of this connection: others are busy meanwhile
		return observer{roundTrip: func() { syncs++ }, rewrite: func(sql string) string {
			if strings.Contains(sql, "set_config(name, '0'") {
				syncs = 0
			} else if strings.Contains(sql, "set_config(name, NULL") {
				during.Store(syncs)
			}
			return sql
		}}
	})
	cfg := postgres.Config{URL: fixed(url), Schema: "s"}
	s := &store{open(t, cfg), server, cfg}
	s.sql("DROP INDEX $.messages_undeleted")
	s.expire(t, nil)
	eventually(t, func() bool { return s.hasIndex() && during.Load() >= 0 })
	require.Zero(t, during.Load())
}

// Ben is an admin. The changes before "failover" are lost, unless "replicated" follows them. All
// are made in SQL, and the gateway sees those that are not marked as unseen.
func TestLostChangesAreRepeatedAndLaterOnesStay(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	const (
		remove, add      = "remove_member('c', 'ben')", "add_member('c', 'ben')"
		silence, promote = "update_member('c', 'ben', 'silenced')", "update_member('c', 'ben', 'admin')"
		addAsGuest, mute = "set_member('c', 'ben', 'guest')", "update_member('c', 'ben', muted => true)"
		unseen           = "unseen "
		replicated       = "replicated"
		failover         = "failover"
	)
	tests := map[string]struct {
		steps []string
		role  string
	}{
		"removal":                    {[]string{remove, failover}, ""},
		"role":                       {[]string{silence, failover}, "silenced"},
		"two roles":                  {[]string{addAsGuest, silence, failover}, "silenced"},
		"role, then removal":         {[]string{silence, remove, failover}, ""},
		"removed and added":          {[]string{remove, add, failover}, "member"},
		"lost addition":              {[]string{remove, replicated, add, failover}, ""},
		"added, but not seen":        {[]string{remove, unseen + add, replicated, failover}, "member"},
		"role, but not seen":         {[]string{silence, unseen + promote, replicated, failover}, "admin"},
		"added afterwards":           {[]string{remove, failover, add}, "member"},
		"added with a role":          {[]string{remove, failover, unseen + addAsGuest}, "guest"},
		"removed and added again":    {[]string{silence, failover, unseen + remove, unseen + add}, "member"},
		"same role afterwards":       {[]string{silence, failover, promote}, "admin"},
		"adding keeps the role":      {[]string{silence, failover, add}, "silenced"},
		"muting keeps the role":      {[]string{silence, failover, mute}, "silenced"},
		"an update undoes no ban":    {[]string{remove, failover, silence}, ""},
		"a role brings nobody back":  {[]string{silence, failover, unseen + remove}, ""},
		"added before and lost, too": {[]string{add, remove, failover}, ""},
	}
	server := postgrestest.Start(t)
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "s"}
	s := &store{open(t, cfg), server, cfg}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			const replicate = `DROP TABLE IF EXISTS members, log;
				CREATE TABLE members AS TABLE $.memberships; CREATE TABLE log AS TABLE $.membership_log`
			s.sql("DELETE FROM $.memberships; SELECT $.set_member('c', 'ben', 'admin'); DELETE FROM $.membership_log;" + replicate)
			var known postgres.Change
			for _, step := range tt.steps {
				call, isUnseen := strings.CutPrefix(step, unseen)
				s.sql("DELETE FROM $.membership_changes; SELECT pg_sleep(0.002)")
				switch step {
				case replicated:
					s.sql(replicate)
				case failover:
					s.sql(`DELETE FROM $.memberships; INSERT INTO $.memberships TABLE members;
						DELETE FROM $.membership_log; INSERT INTO $.membership_log TABLE log`)
				default:
					s.sql("SELECT $." + call)
				}
				feed := s.ChangeFeed()
				require.NoError(t, feed.Look(t.Context()))
				changes, err := feed.Read(t.Context(), 100)
				require.NoError(t, err)
				for _, c := range changes.List {
					if !isUnseen && c.Replaces(known.Outcome) {
						known = c
					}
				}
			}
			for range 2 { // as by two gateways
				require.NoError(t, errorOf(s.RepeatOutcomes(t.Context(), []postgres.Change{known})))
				require.Equal(t, tt.role, strings.Join(s.sql("SELECT role FROM $.memberships"), ""))
			}
		})
	}

	t.Run("an open transaction", func(t *testing.T) {
		s.sql("SELECT $.add_member('open', 'ben'), pg_sleep(0.002)")
		removal := []postgres.Change{{
			Channel: "open", Member: "ben",
			At: time.Now().UnixMicro(),
		}}
		adding := s.begin(t, "SELECT $.add_member('open', 'ben')")
		require.ErrorIs(t, errorOf(s.RepeatOutcomes(t.Context(), removal)), postgres.ErrUnavailable)
		require.NoError(t, adding("COMMIT"))
		require.NoError(t, errorOf(s.RepeatOutcomes(t.Context(), removal)))
		require.Len(t, s.sql("SELECT 1 FROM $.memberships WHERE channel = 'open'"), 1)
	})
}
