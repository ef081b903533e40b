package postgres_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// Autovacuum mostly finds a queue empty. Until its next round, the planner expects one row, however
// large the table becomes.
func TestCostsAfterTablesWereAnalyzedEmpty(t *testing.T) {
	if testing.Short() {
		t.Skip("fills nine tables")
	}
	t.Parallel()
	server := postgrestest.Start(t, "fsync=off", "full_page_writes=off", "autovacuum=off",
		"shared_preload_libraries=pg_stat_statements")
	server.SQL("CREATE EXTENSION pg_stat_statements")
	cfg := postgres.Config{URL: fixed(server.StartPooler(1).URL), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	s.expire(t, keeps{"room": time.Hour})
	eventually(t, func() bool { return !s.IsBuilding() })
	const name = "'other' || repeat('x', 150) || n" // so that few rows fill many blocks
	rows := map[string]string{
		"outbox (channel, type, payload)": name + ", 'm', '1'",
		"membership_changes":              "true, lpad(to_hex(n), 32, '0')::uuid, " + name + ", 'm'",
		"notices":                         name + ", 'm', now(), now()",
		"memberships":                     name + ", 'm' || n",
		"changes":                         name + ", now(), 1, n, 'm'",
		"keys":                            "(" + name + ")::bytea, 'm', now()",
		"copies":                          name + ", 'm', now()",
		"reads":                           "'other', " + name + ", 'm', now(), 1, 1",
		"messages":                        name + ", 'other' || n, now(), 1, n, 'm', 'bob', NULL, '1', 0",
	}
	fill := func(count int) {
		for table, row := range rows {
			s.sql(fmt.Sprintf("INSERT INTO $.%s SELECT %s FROM generate_series(1, %d) n", table, row, count))
		}
	}
	fill(1)
	for table := range rows {
		s.sql("DELETE FROM $." + strings.Fields(table)[0])
	}
	s.sql("ANALYZE")
	feed := s.ChangeFeed()
	s.useQueues(t, feed, 1)

	fill(5000)
	s.useQueues(t, feed, 2)
	require.Empty(t, s.sql(`SELECT (shared_blks_hit + shared_blks_read) / calls || ' blocks: ' || query
		FROM pg_stat_statements WHERE query ~ 'starling[".]' AND shared_blks_hit + shared_blks_read > 100 * calls`))
}

// useQueues adds a few rows to each table that gateways empty, resets the statistics of statements,
// and removes the rows as gateways do.
func (s *store) useQueues(t *testing.T, feed *postgres.ChangeFeed, round int) {
	t.Helper()
	s.sql(`SELECT $.remove_member('room', 'ann'), $.add_member('room', 'ann');
		SELECT $.publish('drafts', 'm', '1') FROM generate_series(1, 3);
		INSERT INTO $.notices SELECT 'room', n, now(), now() FROM generate_series(1, 3) n ON CONFLICT DO NOTHING;
		INSERT INTO $.reads SELECT 'zoe' || n, 'room', 'm', 'epoch', 1, 1 FROM generate_series(1, 3) n`)
	var ids []postgres.OutboxRef
	// The fourth row, if there is one, belongs to a large transaction.
	for _, row := range s.sql("SELECT concat_ws(' ', xid, id, mid) FROM $.outbox ORDER BY id DESC LIMIT 4") {
		var id postgres.OutboxRef
		_, err := fmt.Sscan(row, &id.XID, &id.N, &id.MID)
		require.NoError(t, err)
		ids = append(ids, id)
	}
	s.sql("SELECT pg_stat_statements_reset()")
	ctx, o := t.Context(), s.outbox(1000)
	s.chat(t, round)

	drafts, _, err := o.Read(ctx, ids)
	require.NoError(t, err)
	require.Len(t, drafts, len(ids))
	stored := nth("drafts", round)
	stored.MID = ids[2].MID
	s.write(t, postgres.Batch{Messages: []message.Message{stored}})
	require.NoError(t, o.Delete(ctx, ids[:2], nil))
	require.NoError(t, o.Delete(ctx, ids, map[string]message.Position{stored.MID: {At: start}}))

	require.NoError(t, feed.Look(ctx))
	changes, err := feed.Read(ctx, 100)
	require.NoError(t, err)
	require.NotEmpty(t, changes.List)
	require.NoError(t, s.DeleteChanges(ctx, changes, 1))

	recipients := []postgres.Membership{{Channel: "room", Member: "1"}, {Channel: "room", Member: "2"}}
	notices, err := s.LeaseNotices(ctx, postgres.NoticeLease{Recipients: recipients, Now: start, MaxUnread: 9})
	require.NoError(t, err)
	require.NoError(t, s.SettleNotices(ctx, notices[:1], notices[1:]))

	require.NoError(t, s.Delete(ctx, []message.Message{
		changed(stored, message.Delete, 0, "", 1), changed(nth("room", round), message.Delete, 0, "", 1),
	}))
	_, err = s.ExpireReads(ctx, postgres.Read{Member: "zoe"}, keeps{"room": time.Hour}.retention())
	require.NoError(t, err)
}
