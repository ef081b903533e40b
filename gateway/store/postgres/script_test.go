package postgres_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

func TestScript(t *testing.T) { //nolint:tparallel // the subtests share a server
	t.Parallel()
	if testing.Short() {
		t.Skip("creates dozens of schemas")
	}
	server := postgrestest.Start(t)
	server.SQL(`CREATE ROLE admin; GRANT CREATE ON DATABASE postgres TO admin;
		CREATE ROLE chat LOGIN PASSWORD 'chat'; CREATE ROLE backend`)
	t.Run("updates as gateways do", func(t *testing.T) { testScriptUpdatesAsGatewaysDo(t, server) })
	t.Run("extends the gateways' grants", func(t *testing.T) { testScriptExtendsGrants(t, server) })
	t.Run("refusals", func(t *testing.T) { testScriptRefusals(t, server) })
	t.Run("large tables", func(t *testing.T) { testScriptLeavesLargeIndexes(t, server) })
}

// restoreAsAdmin replaces the schema with a dump, and gives it to the role admin.
func restoreAsAdmin(t *testing.T, server *postgrestest.Server, file string) {
	t.Helper()
	dump, err := os.ReadFile(file)
	require.NoError(t, err)
	server.SQL("DROP SCHEMA IF EXISTS starling CASCADE; SET LOCAL ROLE admin;" + string(dump))
}

func dumpFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/format-*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	return files
}

func testScriptUpdatesAsGatewaysDo(t *testing.T, server *postgrestest.Server) {
	const (
		grant     = "GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA starling TO backend"
		functions = `SELECT concat(oid::regprocedure, has_function_privilege('backend', oid, 'EXECUTE'),
			has_function_privilege('chat', oid, 'EXECUTE')) FROM pg_proc
			WHERE pronamespace = 'starling'::regnamespace AND proname NOT LIKE 'gateway%' ORDER BY 1`
		owners = `SELECT relowner::regrole FROM pg_class WHERE relnamespace = 'starling'::regnamespace
			UNION SELECT proowner::regrole FROM pg_proc WHERE pronamespace = 'starling'::regnamespace`
	)
	server.SQL("DROP SCHEMA IF EXISTS starling CASCADE")
	open(t, postgres.Config{URL: fixed(server.URL())}).Close()
	newest, version := definitions(server), server.SQL("SELECT version FROM starling.format")
	server.SQL("DROP SCHEMA starling CASCADE;" + postgres.Script("starling"))
	require.Equal(t, newest, definitions(server), "a new schema")

	for _, file := range dumpFiles(t) {
		restoreAsAdmin(t, server, file)
		server.SQL("DELETE FROM starling.format;" + postgres.Script("starling")) // as in a dump without rows
		require.Equal(t, newest, definitions(server), file)

		restoreAsAdmin(t, server, file)
		server.SQL(grant)
		open(t, postgres.Config{URL: fixed(server.URL())}).Close()
		callable := server.SQL(functions)

		restoreAsAdmin(t, server, file)
		server.SQL(grant)
		after := server.SQL(postgres.Script("starling") + postgres.Script("starling") +
			"SELECT current_user || current_setting('lock_timeout')")
		require.Equal(t, server.SQL("SELECT current_user || current_setting('lock_timeout')"), after)
		require.Equal(t, callable, server.SQL(functions), file)
		require.Equal(t, version, server.SQL("SELECT version FROM starling.format"), file)
		require.Equal(t, []string{"admin"}, server.SQL(owners), file)
	}
}

func testScriptExtendsGrants(t *testing.T, server *postgrestest.Server) {
	cfg := postgres.Config{URL: fixed("postgres://chat:chat@" + server.Address + "/postgres"), Cluster: "chat"}
	for _, file := range []string{"testdata/format-1.sql", "testdata/format-7.sql"} {
		restoreAsAdmin(t, server, file)
		server.SQL(`GRANT USAGE ON SCHEMA starling TO chat, backend; GRANT SELECT ON starling.progress TO backend;
			GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA starling TO chat;
			GRANT ALL ON ALL SEQUENCES IN SCHEMA starling TO chat; GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA starling TO chat`)
		db, err := postgres.Open(cfg)
		require.NoError(t, err)
		t.Cleanup(db.Close)
		err = db.ProbeRoles(t.Context())
		require.ErrorIs(t, err, postgres.ErrRights)
		require.ErrorContains(t, err, "role \"admin\": run the SQL of `starling schema`")

		server.SQL("SET LOCAL ROLE admin;" + postgres.Script("starling"))
		require.NoError(t, db.ProbeMessages(t.Context()), file)
		require.NoError(t, db.ProbeMemberships(t.Context()), file)
		_, err = db.SetMember(t.Context(), postgres.Membership{Channel: "c", Member: "ann"},
			postgres.MemberFields{Role: new("moderator")})
		require.NoError(t, err, file)
		db.Close()
		require.Equal(t, []string{"f"}, server.SQL("SELECT has_table_privilege('backend', 'starling.memberships', 'SELECT')"))
	}
}

// runScript returns the hints of the script's warnings, and its error.
func runScript(t *testing.T, url string) (hints []string, err error) {
	t.Helper()
	cfg, err := pgx.ParseConfig(url)
	require.NoError(t, err)
	cfg.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.Severity == "WARNING" {
			hints = append(hints, n.Hint)
		}
	}
	c, err := pgx.ConnectConfig(t.Context(), cfg)
	require.NoError(t, err)
	defer c.Close(t.Context())
	// Some migration tools prepare their statements, so it must be a single one.
	_, err = c.PgConn().ExecParams(t.Context(), postgres.Script("starling"), nil, nil, nil, nil).Close()
	return hints, err
}

func testScriptRefusals(t *testing.T, server *postgrestest.Server) {
	chat := "postgres://chat:chat@" + server.Address + "/postgres"
	restoreAsAdmin(t, server, "testdata/format-4.sql")
	server.SQL("GRANT USAGE ON SCHEMA starling TO chat; GRANT ALL ON ALL TABLES IN SCHEMA starling TO chat")
	_, err := runScript(t, chat)
	require.ErrorContains(t, err, `cannot update the tables of role "admin"`)

	server.SQL("CREATE TABLE starling.notices (id int)")
	_, err = runScript(t, server.URL())
	require.ErrorContains(t, err, "has not created (notices)")
	server.SQL("DROP TABLE starling.notices")

	s := &store{nil, server, postgres.Config{Schema: "starling"}}
	long := s.begin(t, "SELECT FROM $.memberships")
	_, err = runScript(t, server.URL())
	require.ErrorContains(t, err, "cannot add columns")
	require.NoError(t, long("COMMIT"))

	for _, url := range []string{server.URL(), chat} { // anybody may run it if there is nothing to do
		_, err = runScript(t, url)
		require.NoError(t, err)
	}
	server.SQL(`UPDATE starling.format SET version = 99;
		CREATE OR REPLACE FUNCTION starling.remove_member(channel text, member text) RETURNS boolean RETURN true`)
	later := server.SQL(postgres.Script("starling") + "SELECT starling.remove_member('room', 'nobody')")
	require.Equal(t, []string{"t"}, later, "the functions of a later release stay")
}

func testScriptLeavesLargeIndexes(t *testing.T, server *postgrestest.Server) {
	restoreAsAdmin(t, server, "testdata/format-7.sql")
	server.SQL(`DROP INDEX IF EXISTS starling.messages_types;
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, rev, payload)
		SELECT 'large' || n, 'large', now(), 1, n, 't', 0, to_json(repeat('x', 1500)) FROM generate_series(1, 6000) n`)
	hints, err := runScript(t, server.URL())
	require.NoError(t, err)
	require.Contains(t, strings.Join(hints, "\n"), "CREATE INDEX CONCURRENTLY messages_types")
	for _, statement := range regexp.MustCompile(`(DROP|CREATE) INDEX.*?;`).FindAllString(strings.Join(hints, "\n"), -1) {
		server.SQL(statement)
	}
	hints, err = runScript(t, server.URL())
	require.NoError(t, err)
	require.Empty(t, hints)
}
