package postgres_test

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// The work for a request is bounded by its answer, with and without statistics.
func TestCostsInBlocks(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("fills several tables")
	}
	server := postgrestest.Start(t, "fsync=off", "full_page_writes=off", "autovacuum=off",
		"shared_preload_libraries=pg_stat_statements")
	server.SQL("CREATE EXTENSION pg_stat_statements")
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s, ctx := &store{open(t, cfg), server, cfg}, t.Context()
	const month = "now() - interval '30 days' + n * interval '1 s'"
	s.insert(20_000, "(ARRAY['year', 'unlimited'])[1 + n % 2] || ':' || n", month)
	s.insert(100, "'hour:' || n", "now()")
	s.insert(20_000, "'long'", month)
	s.insert(10, "'deleted'", "now() - interval '31 days'")
	s.sql(`INSERT INTO $.messages SELECT 'd' || n, 'deleted', ` + month + `, 1, n, 'm', 'eve', NULL::json, NULL, 0
			FROM generate_series(1, 20000) n;
		INSERT INTO $.changes SELECT 'd' || n, now(), 1, n, 'eve' FROM generate_series(1, 20000) n;
		ALTER TABLE $.messages ALTER payload SET STORAGE EXTERNAL; -- 8 blocks each
		INSERT INTO $.messages SELECT 'l' || n, 'large', now(), 1, n, 'm', 'ann', NULL, to_json(repeat('x', 60000)), 0
			FROM generate_series(1, 200) n`)
	s.sql("UPDATE $.messages SET about = 'hot' WHERE channel = 'long' AND number BETWEEN 1000 AND 19000")
	s.insert(3, "'voted'", "now() - interval '31 days' + n * interval '1 day'")
	s.sql(`UPDATE $.messages SET payload = NULL WHERE channel = 'voted' AND number = 2;
		INSERT INTO $.messages (mid, channel, at, boot, number, type, payload, rev, about)
		SELECT 'v' || n, 'voted', ` + month + `, 2, n, 'm', CASE WHEN n % 2 = 0 THEN '1'::json END, 0, 'poll'
		FROM generate_series(1, 20000) n`)
	s.sql(`SELECT $.add_member('long', 'ann');
		INSERT INTO $.mentions SELECT mid, 'ann', channel, since, coalesce(about, ''), at, boot, number, true, false
			FROM $.messages JOIN $.memberships USING (channel);
		INSERT INTO $.search_blocks SELECT channel, at, boot, number, '\xff', '' FROM $.messages`)
	s.sql("VACUUM $.messages, $.mentions")
	k := keeps{"hour": time.Hour, "week": 7 * 24 * time.Hour, "year": 8760 * time.Hour}
	s.expire(t, k)
	long, err := s.Page(ctx, postgres.Query{Channel: "long", Limit: 3, Bytes: 100})
	require.NoError(t, err)

	page := func(q postgres.Query, want int) func() {
		return func() {
			p, err := s.Page(ctx, q)
			require.NoError(t, err)
			require.Len(t, p.Messages, want)
		}
	}
	count := func(r postgres.Range, want int) func() {
		return func() {
			r.Member = "ann"
			counts, err := s.Count(ctx, []postgres.Range{r})
			require.NoError(t, err)
			require.Equal(t, want, counts[0].Unread)
		}
	}
	relate := func(mid string, want int) func() {
		return func() {
			r := &postgres.Related{MID: mid, Count: 100, Limit: 3, Counts: map[string]int{}}
			require.NoError(t, s.Relate(ctx, "long", postgres.Tail{}, []*postgres.Related{r}, 1000))
			require.Equal(t, []int{want, min(want, 3)}, []int{r.Counts["m"], len(r.Events)})
		}
	}
	early := message.Position{At: time.Now().Add(-30*24*time.Hour - time.Hour).UnixMilli()}
	tests := map[string]func(){
		"large payloads":      page(postgres.Query{Channel: "large", Limit: 10_000, Bytes: 100_000}, 2),
		"deleted messages":    page(postgres.Query{Channel: "deleted", Limit: 5, Bytes: 1000}, 5),
		"page with deleted":   page(postgres.Query{Channel: "deleted", Limit: 5, Bytes: 1000, Deleted: true}, 5),
		"quiet channel":       page(postgres.Query{Channel: "year:2", Limit: 50, Bytes: 1000}, 1),
		"first messages":      page(postgres.Query{Channel: "long", Limit: 5, Bytes: 1000, Forward: true, About: new("")}, 5),
		"past votes":          page(postgres.Query{Channel: "voted", Limit: 5, Bytes: 1000, About: new("")}, 2),
		"past votes, deleted": page(postgres.Query{Channel: "voted", Limit: 5, Bytes: 1000, Deleted: true, About: new("")}, 3),
		"past votes, forward": page(postgres.Query{Channel: "voted", Limit: 5, Bytes: 1000, Deleted: true, Forward: true, About: new("")}, 3),
		"past deleted":        page(postgres.Query{Channel: "deleted", Limit: 5, Bytes: 1000, About: new("")}, 5),
		"long thread":         page(postgres.Query{Channel: "long", Limit: 5, Bytes: 1000, About: new("hot")}, 5),
		"start of a thread":   page(postgres.Query{Channel: "long", Limit: 5, Bytes: 1000, Forward: true, About: new("hot")}, 5),
		"empty thread":        page(postgres.Query{Channel: "long", Limit: 5, Bytes: 1000, Deleted: true, About: new("cold")}, 0),
		"thread elsewhere":    page(postgres.Query{Channel: "large", Limit: 5, Bytes: 1000, About: new("hot")}, 0),
		"many related":        relate("hot", 100),
		"none related":        relate("cold", 0),
		"count two":           count(postgres.Range{Channel: "long", After: long.Messages[2].Position, Limit: 100}, 2),
		"count to the limit":  count(postgres.Range{Channel: "long", Limit: 100}, 100),
		"count at the start":  count(postgres.Range{Channel: "long", From: early, Limit: 100}, 0),
		"count among deleted": count(postgres.Range{Channel: "deleted", Limit: 100}, 10),
		"count quiet channel": count(postgres.Range{Channel: "year:2", Limit: 100}, 1),
		"retention":           func() { require.Equal(t, 1, s.expire(t, k)) },
		"write":               func() { s.write(t, postgres.Batch{Messages: long.Messages[1:2]}) },
		"write a change": func() {
			s.write(t, postgres.Batch{Messages: []message.Message{changed(long.Messages[0], message.Edit, 1, "2", 1)}})
		},
		"delete": func() {
			require.NoError(t, s.Delete(ctx, []message.Message{changed(nth("long", 1), message.Delete, 0, "", 1)}))
		},
		"empty a channel": func() {
			for _, channel := range []string{"deleted", "long", "large"} {
				list, err := s.Undeleted(ctx, channel, 5)
				require.NoError(t, err)
				require.Len(t, list, 5)
			}
		},
		"count mentions": func() {
			lists, err := s.UnreadMentions(ctx, []postgres.Read{{Member: "ann", Channel: "long"}}, 5)
			require.NoError(t, err)
			require.Len(t, lists[0], 5)
		},
		"list mentions": func() {
			list, err := s.Mentions(ctx, "ann", long.Messages[2].Position, 3)
			require.NoError(t, err)
			require.Len(t, list, 3)
		},
		"search": func() {
			found, before := 0, []postgres.Place{{Channel: "long", Position: long.Messages[2].Position}}
			add := func(*postgres.ScannedBlock) { found++ }
			require.NoError(t, s.ScanBlocks(ctx, before, []int{9}, [postgres.Probes]uint32{}, add))
			list, isCut, err := s.MessagesAt(ctx, append(before, before...), 1)
			require.NoError(t, err)
			require.Equal(t, []any{9, 1, true}, []any{found, len(list), isCut})
		},
		"erase": func() {
			list, err := s.By(ctx, "ann", 2)
			require.NoError(t, err)
			require.NoError(t, s.Erase(ctx, "cy", list))
		},
	}
	for _, statistics := range []string{"SELECT 1", "ANALYZE"} {
		s.sql(statistics)
		for name, call := range tests {
			blocks := math.MaxInt
			for range 4 { // a new connection also reads the catalog
				s.sql("SELECT pg_stat_statements_reset()")
				call()
				n, err := strconv.Atoi(s.sql(`SELECT sum(shared_blks_hit + shared_blks_read) FROM pg_stat_statements
					WHERE query ~ 'starling[".]'`)[0])
				require.NoError(t, err)
				blocks = min(blocks, n)
			}
			t.Log(statistics, name, blocks)
			require.Less(t, blocks, 80, fmt.Sprint(name, " after ", statistics))
		}
	}
}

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
