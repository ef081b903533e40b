package postgres_test

import (
	"bytes"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// chat makes the requests of a chat for the nth message of a room.
func (s *store) chat(t *testing.T, n int) {
	t.Helper()
	ctx, m := t.Context(), nth("room", n)
	m.Key = "key of " + m.MID
	token := s.write(t, postgres.Batch{Messages: []message.Message{m}})
	other := nth("other", n)
	other.Key, other.At = other.MID+"'s key", time.Now().UnixMilli()
	token = s.write(t, postgres.Batch{After: token, Messages: []message.Message{other}})
	_, err := s.Check(ctx, token)
	require.NoError(t, err)
	_, err = s.SaveReads(ctx, []postgres.Read{{Member: "ann", Channel: "room", MID: m.MID, Position: m.Position}})
	require.NoError(t, err)
	reads, err := s.Reads(ctx, "ann", []string{"room"})
	require.NoError(t, err)
	require.Equal(t, m.MID, reads[0].MID)
	inboxes, err := s.Inboxes(ctx, []postgres.InboxQuery{{Member: "ann", Channels: []string{"room"}, Limit: 1}}, 1000, 100)
	require.NoError(t, err)
	require.Equal(t, m.MID, inboxes[0][0].Last.MID)
	_, err = s.Count(ctx, []postgres.Range{{Member: "ben", Channel: "room", After: nth("room", n-1).Position, Limit: 9}})
	require.NoError(t, err)
	for _, about := range []*string{nil, new(""), &m.MID} {
		q := postgres.Query{Channel: "room", Limit: 1, Bytes: 1000, About: about, Deleted: n%2 == 0}
		q.Tail = postgres.Tail{After: token, Messages: []message.Message{m}}
		_, err = s.Page(ctx, q)
		require.NoError(t, err)
	}
	_, err = s.Find(ctx, "room", m.MID)
	require.NoError(t, err)
	_, err = s.LastChanges(ctx, []message.Message{m})
	require.NoError(t, err)
	_, err = s.OtherIDs(ctx, []string{m.MID})
	require.NoError(t, err)
	related := []*postgres.Related{{MID: m.MID, Count: 9, Limit: 1}}
	require.NoError(t, s.Relate(ctx, "room", postgres.Tail{}, related, 1000))
	_, err = s.Roles(ctx, []postgres.Membership{{Channel: "room", Member: "ann"}})
	require.NoError(t, err)
	_, err = s.RoomsOf(ctx, []string{"ann"})
	require.NoError(t, err)
	_, err = s.Totals(ctx, []postgres.TotalQuery{{Member: "ann", Reads: reads, Limit: 1000}}, 100)
	require.NoError(t, err)
	_, err = s.Ranks(ctx, "ann")
	require.NoError(t, err)
	_, err = s.Members(ctx, "room", "", 5, false)
	require.NoError(t, err)
}

// Plans are made once, behind a pooler, while the tables are empty. Nothing makes the server plan
// again as they grow.
func TestPlansAreMadeOnceAndStayGood(t *testing.T) {
	if testing.Short() {
		t.Skip("a load test")
	}
	t.Parallel()
	server := postgrestest.Start(t, "fsync=off", "autovacuum=off", "shared_preload_libraries=pg_stat_statements",
		"pg_stat_statements.track=all", "pg_stat_statements.track_planning=on")
	server.SQL("CREATE EXTENSION pg_stat_statements")
	cfg := postgres.Config{URL: fixed(server.StartPooler(1).URL), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	s.sql("VACUUM ANALYZE")
	s.sql("SELECT $.add_member('room', 'ann')")
	s.chat(t, 1)
	s.chat(t, 2)

	s.insert(10_000, "'other' || n % 500", "now()")
	s.insert(5000, "'room'", "'2020-01-01'::timestamptz + n * interval '1 s'")
	s.sql(`INSERT INTO $.memberships SELECT 'other' || n, 'member' || n, now() FROM generate_series(1, 10000) n;
		INSERT INTO $.reads SELECT 'member' || n, 'room', 'm', now(), 1, 1 FROM generate_series(1, 10000) n;
		INSERT INTO $.keys SELECT sha256(n::text::bytea), 'm' || n, now() FROM generate_series(1, 10000) n;
		INSERT INTO $.copies SELECT 'copy' || n, 'original', now() FROM generate_series(1, 10000) n;
		INSERT INTO $.progress (token, clean)
		SELECT (lpad(to_hex(n), 24, '0') || '0000000' || n % 3)::uuid, false FROM generate_series(1, 60000) n`)
	s.sql("DELETE FROM $.progress WHERE n BETWEEN 3 AND 58500") // no vacuum removes them during a backup
	s.chat(t, 3)
	s.sql("SELECT pg_stat_statements_reset()")
	for n := 4; n < 10; n++ {
		s.chat(t, n)
	}
	require.Empty(t, s.sql(`SELECT query FROM pg_stat_statements
		WHERE plans > 0 AND query ~ 'starling"?\.(messages|changes|reads|memberships|progress|keys)'`))
	require.Empty(t, s.sql(`SELECT (shared_blks_hit + shared_blks_read) / calls || ' blocks: ' || query
		FROM pg_stat_statements WHERE query ~ 'gateway_' AND shared_blks_hit + shared_blks_read > 80 * calls`))
}

func TestADirectConnectionPlansNothingForAChat(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t, "fsync=off", "autovacuum=off", "shared_preload_libraries=pg_stat_statements",
		"pg_stat_statements.track_planning=on")
	server.SQL("CREATE EXTENSION pg_stat_statements")
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	s.sql("SELECT $.add_member('room', 'ann')")
	const planned = `SELECT query FROM pg_stat_statements WHERE plans > 0 AND query ~ 'gateway_|set_config'`
	// The server plans the first five executions of a statement on each connection.
	n := 0
	eventually(t, func() bool {
		s.sql("SELECT pg_stat_statements_reset()")
		n++
		s.chat(t, n)
		return len(s.sql(planned)) == 0
	})
	require.NotEmpty(t, s.sql("SELECT query FROM pg_stat_statements WHERE query ~ 'gateway_write'"))
}

// The trigger acts like a pooler that passes for a server: it loses the session's statements.
func TestLostStatementsFailOneOperation(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t, "fsync=off")
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	s.sql("SELECT $.add_member('room', 'ann')")
	s.chat(t, 1)
	s.chat(t, 2)
	s.sql(`CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN EXECUTE ''DEALLOCATE ALL''; RETURN NULL; END';
		CREATE TRIGGER forget AFTER INSERT ON $.messages EXECUTE FUNCTION forget()`)
	n := 2
	eventually(t, func() bool {
		n++
		_, err := s.Write(t.Context(), &postgres.Batch{Messages: []message.Message{nth("room", n)}})
		return err != nil
	})
	for i := range 3 {
		s.chat(t, n+i)
	}
}

func TestStatementsWorkWithoutTheirFunctions(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	server.SQL(postgres.Script("starling") + `CREATE ROLE chat LOGIN PASSWORD 'chat'; GRANT USAGE ON SCHEMA starling TO chat;
		GRANT ALL ON ALL TABLES IN SCHEMA starling TO chat; GRANT ALL ON ALL SEQUENCES IN SCHEMA starling TO chat;
		ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC; SELECT starling.add_member('room', 'ann')`)
	var output bytes.Buffer
	cfg := postgres.Config{
		URL: fixed("postgres://chat:chat@" + server.Address + "/postgres"), Schema: "starling",
		Logger: slog.New(slog.NewTextHandler(&output, nil)),
	}
	s := &store{open(t, cfg), server, cfg}
	const functions = "SELECT oid::regprocedure FROM pg_proc WHERE proname LIKE 'gateway%'"
	s.chat(t, 1)
	require.NoError(t, s.Prepare(t.Context()))
	require.Empty(t, s.sql(functions))
	require.Equal(t, 1, strings.Count(output.String(), "archive functions not created"))

	// Another user creates them, and drops them again.
	open(t, postgres.Config{URL: fixed(server.URL())})
	require.NoError(t, s.Prepare(t.Context()))
	s.chat(t, 2)
	s.sql("DROP FUNCTION " + strings.Join(s.sql(functions), ", "))
	s.chat(t, 3)
}

// Two gateways save the position of one member, in a database that an app has made stricter.
func TestAStricterIsolationFailsNoSharedCommit(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t, "fsync=off", "default_transaction_isolation=serializable")
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	other := s.begin(t, "INSERT INTO $.reads VALUES ('ann', 'room', 'm', '2020-01-01', 1, 1)")
	saved, m := make(chan error), nth("room", 1)
	go func() {
		_, err := s.SaveReads(t.Context(), []postgres.Read{{Member: "ann", Channel: "room", MID: m.MID, Position: m.Position}})
		saved <- err
	}()
	for len(s.sql("SELECT pid FROM pg_locks WHERE NOT granted")) == 0 {
		time.Sleep(10 * time.Millisecond)
	}
	require.NoError(t, other("COMMIT"))
	require.NoError(t, <-saved)
}

func TestFunctionsThatMayNotBeCalledCauseAWarning(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	open(t, postgres.Config{URL: fixed(server.URL())})
	server.SQL(`CREATE ROLE chat LOGIN PASSWORD 'chat'; GRANT ALL ON SCHEMA starling TO chat;
		GRANT ALL ON ALL TABLES IN SCHEMA starling TO chat; REVOKE ALL ON ALL FUNCTIONS IN SCHEMA starling FROM PUBLIC`)
	var output bytes.Buffer
	open(t, postgres.Config{
		URL: fixed("postgres://chat:chat@" + server.Address + "/postgres"), Logger: slog.New(slog.NewTextHandler(&output, nil)),
	})
	require.Contains(t, output.String(), "needs EXECUTE")
}

func TestNoRequestFailsWhenFunctionsVanish(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t, "fsync=off")
	cfg := postgres.Config{URL: fixed(server.StartPooler(1).URL), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	s.sql("SELECT $.add_member('room', 'ann')")
	// A page is the second statement of its round trip.
	for n, topic := range []string{"write", "save_reads", "inboxes", "has_batch", "page"} {
		require.NoError(t, s.Prepare(t.Context()))
		s.chat(t, 2*n+1)
		names := s.sql("SELECT oid::regproc FROM pg_proc WHERE proname ~ '^gateway_" + topic + "_'")
		s.sql("DROP FUNCTION " + strings.Join(names, ", "))
		s.chat(t, 2*n+2)
	}
	page, err := s.Page(t.Context(), postgres.Query{Channel: "room", Limit: 50, Bytes: 10_000})
	require.NoError(t, err)
	require.Len(t, page.Messages, 10)

	// This is the error if a function is dropped just after the server has found it.
	require.NoError(t, s.Prepare(t.Context()))
	s.sql(`UPDATE pg_proc SET prosrc = 'BEGIN RAISE internal_error USING MESSAGE = ''cache lookup failed for function 1''; END'
		WHERE proname LIKE 'gateway%'`)
	s.chat(t, 11)
}

func TestFunctionsOfARenamedSchemaAreNotUsed(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	open(t, postgres.Config{URL: fixed(server.URL())})
	server.SQL("ALTER SCHEMA starling RENAME TO moved")
	open(t, postgres.Config{URL: fixed(server.URL()), Cluster: "successor"})
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "moved"}
	s := &store{open(t, cfg), server, cfg}
	s.write(t, postgres.Batch{Messages: messages("room", 1)})
	require.Equal(t, []string{"room-0"}, s.sql("SELECT mid FROM $.messages"))
	require.Empty(t, s.sql("SELECT mid FROM starling.messages"))
}

// A gateway has four seconds to load its history, also if its database is 50 ms away.
func TestAnUpgradeCreatesTheFunctionsInFewRoundTrips(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	open(t, postgres.Config{URL: fixed(server.URL())})
	const functions = "FROM pg_proc WHERE proname LIKE 'gateway\\_%'"
	want := server.SQL("SELECT count(*) " + functions)
	server.SQL("DROP FUNCTION " + server.SQL("SELECT string_agg(oid::regproc::text, ', ') " + functions)[0])

	var trips atomic.Int64
	open(t, postgres.Config{URL: fixed(countingProxy(t, server, strings.Clone, &trips))})
	require.Equal(t, want, server.SQL("SELECT count(*) "+functions))
	require.Less(t, trips.Load(), int64(30))
}
