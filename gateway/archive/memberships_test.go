package archive_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

func TestMembershipFunctions(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	a := open(t, archive.Config{URL: fixed(server.Pool())})
	connect := func() *pgx.Conn {
		c, err := pgx.Connect(t.Context(), server.URL())
		require.NoError(t, err)
		t.Cleanup(func() { _ = c.PgConn().Conn().Close() })
		return c
	}
	shop := connect()
	try := func(sql string) error { return shop.PgConn().Exec(t.Context(), sql).Close() }

	server.SQL("CREATE ROLE shop; GRANT USAGE ON SCHEMA starling TO shop")
	require.NoError(t, try("SET ROLE shop"))
	for _, function := range []string{"add_member", "remove_member"} {
		require.ErrorContains(t, try("SELECT starling."+function+"('c', 'ann')"), "permission denied")
		server.SQL("GRANT EXECUTE ON FUNCTION starling." + function + " TO shop")
		require.NoError(t, try(`SELECT starling.`+function+`(member => 'ann' COLLATE "POSIX", channel => 'c' COLLATE "POSIX")`))
		for args, want := range map[string]string{
			"'', 'ann'": "channel is empty", "'c', NULL": "member is empty", `'c', E'a\n'`: "member has a control character",
			"repeat('c', 201), 'ann'": "channel has 201 bytes, over the limit of 200",
		} {
			require.ErrorContains(t, try("SELECT starling."+function+"("+args+")"), want)
		}
	}
	require.ErrorContains(t, try("TABLE starling.memberships"), "permission denied")
	changes, err := a.Changes(t.Context(), 10)
	require.NoError(t, err)
	m := archive.Membership{Channel: "c", Member: "ann"}
	require.Equal(t, []archive.Change{{Membership: m}, {Membership: m, Added: true}}, changes.List, "removals come first")

	// Two gateways have read the same changes, and neither may take the other's for its own.
	require.NoError(t, a.DeleteChanges(t.Context(), changes, 1))
	require.NoError(t, a.DeleteChanges(t.Context(), changes, 2))
	changes, err = a.Changes(t.Context(), 10)
	require.NoError(t, err)
	require.Empty(t, changes.List)
	require.NotContains(t, []int64{0, 1, 2}, changes.After)

	// An import begins with a table that is small enough to be read whole.
	const scans = "SELECT seq_scan FROM pg_stat_xact_user_tables WHERE relname = 'memberships'"
	server.SQL("SELECT starling.add_member('c', 'eve'); ANALYZE starling.memberships")
	importer := postgrestest.Connect(t, server.URL())
	importer.SQL(`BEGIN; SELECT starling.add_member('c', n::text), starling.remove_member('d', 'eve')
		FROM generate_series(1, 20) n`)
	require.Equal(t, []string{"0"}, importer.SQL(scans))
	importer.SQL("ROLLBACK")

	server.SQL("INSERT INTO starling.memberships SELECT n, 'ben' FROM generate_series(1, 4998) n")
	var adding sync.WaitGroup
	var added atomic.Int32
	for i := range 6 {
		c := connect()
		adding.Go(func() {
			if _, err := c.Exec(t.Context(), fmt.Sprintf("SELECT starling.add_member('c%d', 'ben'), pg_sleep(0.02)", i)); err == nil {
				added.Add(1)
			}
		})
	}
	adding.Wait()
	require.EqualValues(t, 2, added.Load(), "concurrent transactions keep the limit")
}
