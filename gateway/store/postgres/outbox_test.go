package postgres_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

func TestOutbox(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	runPooled(t, map[string]func(t *testing.T, s *store){
		"order":          testOutbox,
		"turns":          testOutboxRowsTakeTurns,
		"lock":           testOutboxLock,
		"two clusters":   testOutboxesOfTwoClusters,
		"collations":     testCollations,
		"takeover":       testKnownOutboxRowsComeFirst,
		"known rows":     testKnownOutboxRowsAreHashed,
		"copied rows":    testCopiedOutboxRows,
		"await":          testAwaitOutbox,
		"many await":     testWaitsForTheOutboxShareAConnection,
		"rows":           testOutboxRows,
		"info and about": testInfoAndAbout,
		"invalid rows":   testInvalidOutboxRows,
		"rights":         testOutboxRights,
		"moved rows":     testMovedOutboxRows,
		"their place":    testMovedOutboxRowsKeepTheirPlace,
		"their hints":    testMovedOutboxRowsKeepTheirHints,
	})
}

func (s *store) outbox(messageBytes int, known ...string) *postgres.Outbox {
	return s.Outbox(messageBytes, func() []string { return known })
}

// read returns the rows of the next look, which must be n.
func (s *store) read(t *testing.T, o *postgres.Outbox, n int) (list []postgres.OutboxRow, ids []postgres.OutboxRef) {
	t.Helper()
	ids, mine, err := o.Look(t.Context())
	require.NoError(t, err)
	require.True(t, mine)
	list, _, err = o.Read(t.Context(), ids)
	require.NoError(t, err)
	require.Len(t, list, n)
	return list, ids
}

// take reads n rows and deletes them.
func (s *store) take(t *testing.T, o *postgres.Outbox, n int) []postgres.OutboxRow {
	t.Helper()
	list, ids := s.read(t, o, n)
	require.NoError(t, o.Delete(t.Context(), ids, nil))
	return list
}

// begin starts a transaction, which it ends with the returned function.
func (s *store) begin(t *testing.T, sql string) (do func(sql string) error) {
	t.Helper()
	c, err := pgconn.Connect(t.Context(), s.server.URL())
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	do = func(sql string) error { return c.Exec(t.Context(), s.named(sql)).Close() }
	require.NoError(t, do("BEGIN; "+sql))
	return do
}

// Otherwise, 10,000 waiting rows would take PostgreSQL 14 many seconds.
func testKnownOutboxRowsAreHashed(t *testing.T, s *store) {
	fill := strings.NewReplacer("starling.", "$.", "$1", "1", "$2", "'{a}'", "$3", "''")
	require.Contains(t, strings.Join(s.sql("EXPLAIN VERBOSE "+fill.Replace(postgres.AllOutboxRows)), ""), "hashed SubPlan")
}

func channels(list []postgres.OutboxRow) (names string) {
	for _, d := range list {
		names += d.Channel
	}
	return names
}

// Rows appear after their transaction's commit, in the order of the calls, however long others
// take.
func testOutbox(t *testing.T, s *store) {
	o := s.outbox(1000)
	first := s.begin(t, "SELECT $.publish('a', 't', '1')")
	long := s.begin(t, "SELECT pg_current_xact_id(); SELECT $.publish('z', 't', '1')")
	second := s.begin(t, "SELECT pg_current_xact_id()")
	s.sql("SELECT $.publish('b', 't', '1')")
	require.Equal(t, "b", channels(s.take(t, o, 1)))

	s.sql("BEGIN; SELECT $.publish('never', 't', '1'); ROLLBACK")
	require.NoError(t, second("SAVEPOINT x; SELECT $.publish('c', 't', '1')"))
	require.NoError(t, first("SELECT $.publish('d', 't', '1'); COMMIT"))
	require.NoError(t, second("COMMIT"))
	require.Equal(t, "acd", channels(s.take(t, o, 3)))
	for i := range 5 {
		s.sql(fmt.Sprintf("SELECT $.publish('%d', 't', '1')", i))
	}
	require.Equal(t, "01234", channels(s.take(t, o, 5)))
	require.NoError(t, long("COMMIT"))
	require.Equal(t, "z", channels(s.take(t, o, 1)))
	require.Equal(t, []string{"0"}, s.sql("SELECT count(*) FROM $.outbox"))
	require.Equal(t, []string{"0"}, s.sql("SELECT count(*) FROM $.messages"), "they were not to be kept")
}

// A large transaction only holds up its own channels, and transactions that publish there.
func testOutboxRowsTakeTurns(t *testing.T, s *store) {
	o := s.outbox(1000)
	s.sql("SELECT count($.publish(CASE WHEN n < 3002 THEN 'a' ELSE 'b' END, 't', n)) FROM generate_series(1, 3002) n")
	s.sql("SELECT $.publish('c', 't', '1')")
	turn := strings.Repeat("a", 1000)
	require.Equal(t, turn+"c", channels(s.take(t, o, 1001)))
	s.sql("SELECT $.publish('b', 't', '1'), $.publish('d', 't', '1')")
	s.sql("SELECT $.publish('e', 't', '1')")
	require.Equal(t, turn+"e", channels(s.take(t, o, 1001)))
	require.Equal(t, turn, channels(s.take(t, o, 1000)))
	require.Equal(t, "abbd", channels(s.take(t, o, 4)))
	s.take(t, o, 0)
}

// holdLock holds the lock as another gateway does while it reads.
func (s *store) holdLock(t *testing.T) (do func(sql string) error) {
	t.Helper()
	return s.begin(t, "SELECT pg_advisory_xact_lock(hashtextextended('$', 7236832785617907810))")
}

// One gateway reads at a time. Afterwards, the next one gets what was not deleted.
func testOutboxLock(t *testing.T, s *store) {
	o := s.outbox(1000)
	s.sql("SELECT $.publish('a', 't', '1'), $.publish('b', 't', '1')")
	_, ids := s.read(t, o, 2)
	other := s.holdLock(t)
	found, mine, err := o.Look(t.Context())
	require.NoError(t, err)
	require.False(t, mine || len(found) > 0)
	rows, mine, err := o.Read(t.Context(), ids)
	require.NoError(t, err)
	require.False(t, mine || len(rows) > 0)
	require.NoError(t, other("COMMIT"))
	require.Equal(t, "ab", channels(s.take(t, o, 2)))
}

// What was published comes first, before a large transaction makes the gateways forget it.
func testKnownOutboxRowsComeFirst(t *testing.T, s *store) {
	long := s.begin(t, "SELECT $.publish('a', 't', '1'), $.publish('b', 't', '1')")
	published := s.sql("SELECT $.publish('c', 't', '1')")
	require.NoError(t, long("COMMIT"))
	require.Equal(t, "cab", channels(s.take(t, s.outbox(1000, published...), 3)))
}

// Logical replication copies rows with the numbers of another server, but not the sequence.
func testCopiedOutboxRows(t *testing.T, s *store) {
	const copied = "INSERT INTO $.outbox (xid, id, channel, type, payload) OVERRIDING SYSTEM VALUE VALUES "
	s.sql(copied + "('5', 500, 'a', 't', '1'), ('99999999', 501, 'b', 't', '1')")
	s.sql("BEGIN; " + copied + "(DEFAULT, 1, 'c', 't', '1'); SELECT $.publish('d', 't', '1'); COMMIT")
	o := s.outbox(1000)
	require.Equal(t, "abcd", channels(s.take(t, o, 4)))
	s.sql(copied + "('6', 502, 'e', 't', '1')")
	eventually(t, func() bool {
		ids, _, err := o.Look(t.Context())
		require.NoError(t, err)
		return len(ids) == 1
	})
}

func testAwaitOutbox(t *testing.T, s *store) {
	o := s.outbox(1000)
	s.sql("SELECT $.publish('a', 't', '1', 'ann'), $.publish('a', 't', '1', 'bob')")
	require.NoError(t, s.AwaitOutbox(t.Context(), "eve"))
	short, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	require.ErrorIs(t, s.AwaitOutbox(short, "ann"), context.DeadlineExceeded)

	// It also ends if the sender never pauses.
	done := make(chan error, 1)
	go func() { done <- s.AwaitOutbox(t.Context(), "ann") }()
	eventually(t, func() bool {
		s.sql("SELECT $.publish('a', 't', '1', 'ann')")
		s.sql("DELETE FROM $.outbox WHERE sender = 'ann' AND id < (SELECT max(id) FROM $.outbox)")
		return len(done) > 0
	})
	require.NoError(t, <-done)
	s.take(t, o, 2)
}

// The lock stands for a bulk publish, which makes each search of the outbox slow.
func testWaitsForTheOutboxShareAConnection(t *testing.T, s *store) {
	locker := s.begin(t, "LOCK TABLE $.outbox")
	var waits sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	for i := range 20 {
		waits.Go(func() {
			for s.AwaitOutboxIn(ctx, fmt.Sprint(i)) != nil && ctx.Err() == nil { // the lock can time out
			}
		})
	}
	defer waits.Wait()
	defer cancel()
	blocked := func() string {
		return s.sql("SELECT count(*) FROM pg_locks WHERE NOT granted AND relation = '$.outbox'::regclass")[0]
	}
	eventually(t, func() bool { return blocked() != "0" })
	_, err := s.Members(ctx, "a", "", 1, false)
	require.NoError(t, err)
	require.Contains(t, []string{"0", "1"}, blocked())
	require.NoError(t, locker("COMMIT"))
	waits.Wait()
}

// Names can have any collation, also different ones, and those that ignore case.
func testCollations(t *testing.T, s *store) {
	s.sql(`CREATE COLLATION $.any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
		CREATE TABLE $.names (a text COLLATE $.any_case, b varchar COLLATE "C", c text COLLATE "de-x-icu");
		INSERT INTO $.names VALUES ('JOIN', 'b', 'c')`)
	//nolint:dupword // arguments repeat
	for _, arguments := range []string{"a, a, '1', a", "b, a, '1', c", "c, b, n, a", "b, 't', to_json(a)::text COLLATE $.any_case"} {
		s.sql("SELECT $.publish(" + arguments + ") FROM $.names n")
	}
	require.Equal(t, "JOINbcb", channels(s.take(t, s.outbox(1000), 4)))
}

// Payloads keep their exact text, whatever their type.
func testOutboxRows(t *testing.T, s *store) {
	s.sql(`CREATE TABLE $.people (id int, name text)`)
	s.sql(`INSERT INTO $.people VALUES (1, 'ann''s "🐦"')`)
	tests := []struct{ argument, want string }{
		{`'{"b": 1,  "a": "\u0000\ud800 ''\\"}'`, `{"b": 1,  "a": "\u0000\ud800 '\\"}`},
		{`'{"b": 1,  "a": "\u0000"}'::json`, `{"b": 1,  "a": "\u0000"}`},
		{`'{"b": 1,  "a": 2}'::jsonb`, `{"a": 2, "b": 1}`},
		{`'"text"'::varchar`, `"text"`},
		{`42`, `42`},
		{`NULL`, `null`},
		{`NULL::jsonb`, `null`},
		{`(SELECT p FROM $.people p)`, `{"id":1,"name":"ann's \"🐦\""}`},
		{`'1', 'ann'`, `1`},
		{`'1', sender => 'ann'`, `1`},
	}
	o := s.outbox(1000)
	for _, tt := range tests {
		mid := s.sql(`SELECT $.publish('ünï'';--', 'order: 🐦', ` + tt.argument + `)`)[0]
		d := s.take(t, o, 1)[0]
		require.Equal(t, tt.want, string(d.Payload), tt.argument)
		require.Equal(t, []string{mid, "ünï';--", "order: 🐦"}, []string{d.MID, d.Channel, d.Type})
		require.Equal(t, strings.HasSuffix(tt.argument, "'ann'"), d.Sender == "ann")
	}
}

func testMovedOutboxRowsKeepTheirHints(t *testing.T, s *store) {
	s.Hints = func(string) message.Hints { return message.Hints{Mentions: true, Files: true, Search: true} }
	s.sql("SELECT $.add_member('c', 'ann')")
	s.sql("INSERT INTO $.files (id, channel, name, size, in_bucket) VALUES ('f', 'c', 'a.txt', 1, false)")
	mid := s.sql(`SELECT $.publish('c', 't', '{"text":"hi","mentions":[{"id":"ann"}],"files":[{"id":"f"}]}')`)[0]
	o := s.outbox(1000)
	_, ids := s.read(t, o, 1)
	require.NoError(t, o.Delete(t.Context(), ids, map[string]message.Position{mid: {At: start}}))
	require.Equal(t, []string{mid}, s.sql("SELECT mid FROM $.mentions WHERE member = 'ann'"))
	require.Equal(t, []string{mid}, s.sql("SELECT mid FROM $.file_uses WHERE id = 'f'"))
	require.Contains(t, s.sql("SELECT channel FROM $.search_queue"), "c")
}

// Payload and info can each be text or anything that converts to JSON, also if they are moved.
func testInfoAndAbout(t *testing.T, s *store) {
	o, keep := s.outbox(1000), map[string]message.Position{}
	forms := []string{`'{"a":1}'`, `'{"a":1}'::text`, `'{"a":1}'::varchar`, `'{"a":1}'::json`, `'{"a":1}'::jsonb`, "r"}
	for _, payload := range forms {
		for _, info := range forms {
			mid := s.sql("SELECT $.publish('c', 't', " + payload + ", 'ann', " + info + ", 'm') FROM (SELECT 1 a) r")[0]
			keep[mid] = message.Position{At: start}
		}
	}
	rows, ids := s.read(t, o, len(keep))
	require.NoError(t, o.Delete(t.Context(), ids, keep))
	for i, m := range s.all(t, "c") {
		for _, text := range []string{string(rows[i].Payload), string(rows[i].Info), string(m.Payload), m.Info} {
			require.JSONEq(t, `{"a":1}`, text, i)
		}
		require.Equal(t, []string{"m", "m"}, []string{rows[i].About, m.About})
	}
	for _, none := range []string{"'ann', '[]'", "NULL, NULL", "'ann', NULL::jsonb", "NULL, 'null'", "'ann', info => NULL, about => NULL"} {
		s.sql("SELECT $.publish('c', 't', '1', " + none + ")")
		d := s.take(t, o, 1)[0]
		require.Empty(t, string(d.Info)+d.About, none)
	}
	for arguments, want := range map[string]string{
		`NULL, '{}'`:                    "info needs a sender",
		`'ann', '[1]'`:                  "info must be a JSON object",
		`'ann', '{x'`:                   "invalid input syntax for type json",
		`'ann', repeat(' ', 1025)`:      "info has 1025 bytes, over the limit of 1024",
		`'ann', NULL, ''`:               "about is empty",
		`'ann', NULL, repeat('m', 129)`: "about has 129 bytes, over the limit of 128",
	} {
		require.ErrorContains(t, s.begin(t, "")("SELECT $.publish('c', 't', '1', "+arguments+")"), want)
	}
	s.sql("UPDATE $.format SET message_bytes = 30000")
	const nested = `SELECT $.publish('c', 't', repeat('[', %[1]d) || '{"\"[[\\": "]]"}' || repeat(']', %[1]d))`
	require.NoError(t, s.begin(t, "")(fmt.Sprintf(nested, 9_999)))
	require.ErrorContains(t, s.begin(t, "")(fmt.Sprintf(nested, 10_000)), "payload is nested 10001 levels deep")
}

// Clusters that share a database read their outboxes at the same time.
func testOutboxesOfTwoClusters(t *testing.T, s *store) {
	other := open(t, postgres.Config{URL: fixed(s.server.URL()), Schema: "news", Cluster: "news"})
	s.holdLock(t)
	_, mine, err := other.Outbox(1000, func() []string { return nil }).Look(t.Context())
	require.NoError(t, err)
	require.True(t, mine)
}

// The database refuses what the hub refuses, with the same message, and payloads over the limit of
// the gateway that reads.
func testInvalidOutboxRows(t *testing.T, s *store) {
	o := s.outbox(20)
	s.sql("SELECT $.publish('a', 't', '1')")
	s.take(t, o, 1)
	names := []string{
		"a", "", strings.Repeat("ü", 100), strings.Repeat("ü", 101), "a\n", "\u007f", "\u0085", "\u00a0", "a b", `"`,
		"join", "joins", "presence", "presence:x", "starling", "starling:x", "Starling:x", "auth", "welcome", "gap", "reply",
		"leave", "publish", "typing", "ping", "pong", "error", "reconnect",
	}
	try := s.begin(t, "")
	for _, name := range names {
		for i, want := range []error{hub.CheckName("channel", name), hub.CheckEventType(name), hub.CheckName("sender", name)} {
			arguments := []string{"'c'", "'t'", "'1'", "'s'"}
			arguments[[]int{0, 1, 3}[i]] = "'" + name + "'"
			require.NoError(t, try("SAVEPOINT x"))
			err := try("SELECT $.publish(" + strings.Join(arguments, ", ") + ")")
			if want == nil {
				require.NoError(t, err, "%q", name)
				continue
			}
			var answer *pgconn.PgError
			require.ErrorAs(t, err, &answer, "%q", name)
			require.Equal(t, strings.Replace(want.Error(), fmt.Sprintf(" %q has", name), " has", 1), answer.Message)
			require.Equal(t, "22023", answer.Code)
			require.NoError(t, try("ROLLBACK TO x"))
		}
	}
	for payload, want := range map[string]string{
		`"` + strings.Repeat("x", 18) + `"`: "",
		`"` + strings.Repeat("x", 19) + `"`: "payload has 21 bytes, over the limit of 20 (spec.capacity.messageBytes)",
		`{x`:                                "invalid input syntax for type json",
	} {
		require.NoError(t, try("SAVEPOINT x"))
		if err := try("SELECT $.publish('c', 't', '" + payload + "')"); want != "" {
			require.ErrorContains(t, err, want)
			require.NoError(t, try("ROLLBACK TO x"))
		} else {
			require.NoError(t, err)
		}
	}
}

// A role needs the rights that the manual names, and gets no others.
func testOutboxRights(t *testing.T, s *store) {
	const role = "shop"
	s.sql("CREATE ROLE " + role)
	as := func(sql string) error { return s.begin(t, "SET LOCAL ROLE "+role)(sql) }
	require.ErrorContains(t, as("SELECT $.publish('a', 't', '1')"), "permission denied for schema")
	s.sql("GRANT USAGE ON SCHEMA $ TO " + role)
	require.ErrorContains(t, as("SELECT $.publish('a', 't', '1')"), "permission denied for function publish")
	require.ErrorContains(t, as("SELECT $.publish('a', 't', '1', 's', '{}')"), "permission denied for function publish")
	s.sql("GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA $ TO " + role)
	require.NoError(t, as("SELECT $.publish('a', 't', '1'), $.publish('a', 't', '1'::jsonb)"))
	for _, table := range []string{"outbox", "messages", "format", "progress"} {
		require.ErrorContains(t, as("SELECT FROM $."+table), "permission denied for table "+table)
	}
	// A conversion to JSON that the caller has written has the caller's rights.
	s.sql("GRANT CREATE ON SCHEMA public TO " + role)
	require.ErrorContains(t, as(`CREATE TYPE public.mine AS ENUM ('x');
		CREATE FUNCTION public.mine(public.mine) RETURNS json LANGUAGE sql AS 'SELECT to_json(m) FROM $.messages m';
		CREATE CAST (public.mine AS json) WITH FUNCTION public.mine(public.mine);
		SELECT $.publish('a', 't', 'x'::public.mine)`), "permission denied for table messages")
}

// All messages are from one millisecond, and the archiver has only stored some.
func testMovedOutboxRowsKeepTheirPlace(t *testing.T, s *store) {
	mids := s.sql("SELECT $.publish('a', 't', n) FROM generate_series(0, 5) n")
	keep := make(map[string]message.Position)
	for i, mid := range mids {
		m := nth("a", i)
		m.MID, m.At = mid, start
		keep[mid] = m.Position
		if i%2 == 0 {
			s.write(t, postgres.Batch{Messages: []message.Message{m}})
		}
	}
	o := s.outbox(1000)
	_, ids := s.read(t, o, len(mids))
	require.NoError(t, o.Delete(t.Context(), ids, keep))
	var got []string
	for _, m := range slices.Backward(s.all(t, "a")) {
		got = append(got, m.MID)
	}
	require.Equal(t, mids, got)
}

// Messages that the archiver has missed are moved to the archive, between those that it has stored.
func testMovedOutboxRows(t *testing.T, s *store) {
	mids := s.sql("SELECT $.publish('a', 't', n, 'ann') FROM generate_series(0, 5) n")
	first, last := nth("a", 1), nth("a", 100)
	first.MID, last.MID = mids[0], mids[5]
	s.write(t, postgres.Batch{Messages: []message.Message{first, last}})
	s.sql("UPDATE $.messages SET payload = NULL WHERE mid = '" + mids[0] + "'")
	o := s.outbox(1000)
	rows, ids := s.read(t, o, 6)
	require.Equal(t, []bool{true, false}, []bool{rows[0].Stored, rows[1].Stored})
	// The last two were published again after a takeover, and one message was deleted.
	keep := map[string]message.Position{
		mids[0]: {At: first.At}, mids[1]: {At: first.At},
		mids[3]: {At: last.At + 1000}, mids[4]: {At: last.At + 1000, Boot: last.Boot, Number: 1},
	}
	for _, batch := range [][]postgres.OutboxRef{ids[:4], ids[:4], ids[4:]} {
		require.NoError(t, o.Delete(t.Context(), batch, keep))
	}
	var got []string
	for _, m := range slices.Backward(s.all(t, "a")) {
		got = append(got, fmt.Sprint(slices.Index(mids, m.MID), " ", m.From, " ", string(m.Payload)))
	}
	require.Equal(t, []string{"0 ann ", "1 ann 1", "3 ann 3", "4 ann 4", "5 ann " + string(last.Payload)}, got)
	require.Equal(t, []string{"0"}, s.sql("SELECT count(*) FROM $.outbox"))
}
