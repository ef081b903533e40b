package postgres_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// poll returns the next changes, without their outcomes.
func poll(t *testing.T, feed *postgres.ChangeFeed) postgres.Changes {
	t.Helper()
	require.NoError(t, feed.Look(t.Context()))
	changes, err := feed.Read(t.Context(), 1000)
	require.NoError(t, err)
	for i := range changes.List {
		changes.List[i].Outcome = postgres.Outcome{}
	}
	return changes
}

func TestMembershipFunctions(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	a := open(t, postgres.Config{URL: fixed(server.Pool())})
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
	changes := poll(t, a.ChangeFeed())
	m := postgres.Membership{Channel: "c", Member: "ann"}
	require.Equal(t, []postgres.Change{{Membership: m}, {Membership: m, EndsNoRole: true}}, changes.List,
		"removals come first")

	// Two gateways have read the same changes, and neither may take the other's for its own.
	require.NoError(t, a.DeleteChanges(t.Context(), changes, 1))
	require.NoError(t, a.DeleteChanges(t.Context(), changes, 2))
	changes = poll(t, a.ChangeFeed())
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

// If such a removal succeeded, the member would get the messages that its transaction publishes.
func TestRemovalFailsIfItsSnapshotHidesTheMembership(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	s.sql(`CREATE TABLE users (id text PRIMARY KEY); INSERT INTO users VALUES ('ann'), ('ben');
		ALTER TABLE $.memberships ADD FOREIGN KEY (member) REFERENCES users`)
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		isolate := "SET TRANSACTION ISOLATION LEVEL " + level + "; "
		backend := s.begin(t, isolate+"TABLE users")
		s.sql("SELECT $.add_member('c', 'ann')")
		require.ErrorContains(t, backend("SELECT starling.remove_member('c', 'ann')"), "SQLSTATE 40001")
		require.NoError(t, backend("ROLLBACK"))

		for member, want := range map[string]string{"ann": "t", "ben": "f", "unknown": "f"} {
			require.Equal(t, []string{want}, s.sql(isolate+"SELECT $.remove_member('c', '"+member+"')"), member)
		}
		require.Empty(t, s.sql("SELECT member FROM $.memberships"))
	}
}

// A costs measures the blocks that statements read.
type costs struct {
	*store
	t *testing.T
}

func startCosts(t *testing.T) costs {
	t.Helper()
	server := postgrestest.Start(t, "fsync=off", "autovacuum=off", "shared_preload_libraries=pg_stat_statements")
	server.SQL("CREATE EXTENSION pg_stat_statements")
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	return costs{&store{open(t, cfg), server, cfg}, t}
}

func (c costs) blocks(call func()) int {
	c.t.Helper()
	c.sql("SELECT pg_stat_statements_reset()")
	call()
	n, err := strconv.Atoi(c.sql(`SELECT sum(shared_blks_hit + shared_blks_read) FROM pg_stat_statements
		WHERE query ~ 'starling[".]'`)[0])
	require.NoError(c.t, err)
	return n
}

// Neither a backup, nor earlier changes, nor an import that is running or waiting delay a change.
func TestChangesAreReadAtTheirOwnCost(t *testing.T) {
	if testing.Short() {
		t.Skip("a load test")
	}
	t.Parallel()
	c := startCosts(t)
	feed := c.ChangeFeed()
	next := func() []postgres.Change {
		changes := poll(t, feed)
		blocks := c.blocks(func() { require.NoError(t, c.DeleteChanges(t.Context(), changes, changes.After)) })
		require.Less(t, blocks, 50+8*len(changes.List))
		return changes.List
	}
	removal := func(member string) (blocks int) {
		remove := func() { c.sql("SELECT $.remove_member('room', '" + member + "')") }
		require.Less(t, c.blocks(remove), 50, "in a room of 50,000")
		want := postgres.Change{Channel: "room", Member: member}
		return c.blocks(func() { require.Contains(t, poll(t, feed).List, want) })
	}
	c.sql("INSERT INTO $.memberships SELECT 'room', 'other-' || n FROM generate_series(1, 45000) n")
	c.sql("BEGIN; SELECT $.remove_member('room', 'other-1'); ROLLBACK") // a session's first call reads the catalogs
	c.begin(t, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM $.memberships")
	c.sql("SELECT count($.add_member('room', n::text)) FROM generate_series(1, 5000) n")
	seen := make(map[postgres.Change]int)
	for more := true; more; more = feed.HasMore() {
		for _, change := range next() {
			seen[change]++
		}
	}
	require.Len(t, seen, 5000)
	require.Equal(t, 1, slices.Max(slices.Collect(maps.Values(seen))))
	require.Less(t, removal("1"), 50, "after an import")

	closing := c.begin(t, "SELECT count($.remove_member('room', n::text)) FROM generate_series(10, 5000) n")
	require.Less(t, removal("2"), 50, "beside a large transaction")
	require.NoError(t, closing("COMMIT"))
	require.NotEmpty(t, next())
	removal("3")
	require.True(t, feed.HasMore(), "it has not waited for the large one")

	c.sql("INSERT INTO $.membership_changes (added, channel, member) VALUES (true, 'old', 'format 4')")
	old := postgres.Membership{Channel: "old", Member: "format 4"}
	require.Contains(t, next(), postgres.Change{Membership: old, EndsNoRole: true})
}

func TestAddingAMemberToManyRoomsIsLinear(t *testing.T) {
	if testing.Short() {
		t.Skip("a load test")
	}
	t.Parallel()
	c := startCosts(t)
	// The rows of memberships and of their estimates, which indexes have returned.
	const read = `SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index
		WHERE indrelid IN ('starling.memberships'::regclass, 'starling.membership_counts'::regclass)`
	rows := func(member string, rooms int) int {
		backend := postgrestest.Connect(t, c.server.URL())
		backend.SQL(fmt.Sprintf("BEGIN; SELECT count(starling.add_member(n::text, '%s')) FROM generate_series(1, %d) n",
			member, rooms))
		n, err := strconv.Atoi(backend.SQL(read)[0])
		require.NoError(t, err)
		backend.SQL("COMMIT")
		return n
	}
	few, many := rows("ann", 500), rows("ben", 5000)
	t.Log(few, many)
	require.Less(t, many, 10*few)

	ben := func(channel string) error {
		_, err := c.SetMember(t.Context(), postgres.Membership{Channel: channel, Member: "ben"}, postgres.MemberFields{})
		return err
	}
	require.ErrorIs(t, ben("one"), postgres.ErrTooManyMemberships)
	c.sql("SELECT $.remove_member('1', 'ben')")
	require.NoError(t, ben("one"))
	require.ErrorIs(t, ben("two"), postgres.ErrTooManyMemberships)
}

func TestLockedMembershipsDoNotHoldUpOthers(t *testing.T) {
	t.Parallel()
	c := startCosts(t)
	backend := c.begin(t, "SELECT $.add_member('locked', n::text) FROM generate_series(0, 3) n")
	var waiting sync.WaitGroup
	for i := range 4 {
		waiting.Go(func() {
			added, err := c.SetMember(t.Context(), postgres.Membership{Channel: "locked", Member: strconv.Itoa(i)}, postgres.MemberFields{})
			if err != nil || added {
				t.Errorf("added: %t, error: %v", added, err)
			}
		})
	}
	eventually(t, func() bool { return len(c.sql("SELECT 1 FROM pg_locks WHERE NOT granted")) > 0 })
	_, err := c.SetMember(t.Context(), postgres.Membership{Channel: "free", Member: "ann"}, postgres.MemberFields{})
	require.NoError(t, err)
	require.NoError(t, backend("COMMIT"))
	waiting.Wait()
}

func TestQueuedChangeStillWaitsForALock(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for five seconds")
	}
	t.Parallel()
	c := startCosts(t)
	c.server.SQL(`CREATE SEQUENCE attempts;
		CREATE FUNCTION hinder() RETURNS trigger LANGUAGE plpgsql AS $f$ BEGIN
			IF NEW.member <> 'ann' THEN
				PERFORM pg_sleep(0.25);
			ELSIF nextval('public.attempts') = 1 THEN
				RAISE lock_not_available;
			END IF;
			RETURN NEW;
		END $f$`)
	c.sql("CREATE TRIGGER hinder BEFORE INSERT ON $.memberships FOR EACH ROW EXECUTE FUNCTION hinder()")
	add := func(member string) {
		_, err := c.SetMember(t.Context(), postgres.Membership{Channel: "c", Member: member}, postgres.MemberFields{})
		assert.NoError(t, err, member)
	}
	var earlier sync.WaitGroup
	defer earlier.Wait()
	for i := range 30 {
		earlier.Go(func() { add(strconv.Itoa(i)) })
	}
	eventually(t, func() bool { return len(c.sql("SELECT member FROM $.memberships")) > 0 })
	add("ann")
}

func TestSetMember(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	db := open(t, postgres.Config{URL: fixed(server.URL())})
	shop, err := pgx.Connect(t.Context(), server.URL())
	require.NoError(t, err)
	t.Cleanup(func() { _ = shop.PgConn().Conn().Close() })
	set := func(args string, values ...any) (changed bool, err error) {
		err = shop.QueryRow(t.Context(), "SELECT starling.set_member('c', 'ann'"+args+")", values...).Scan(&changed)
		return changed, err
	}
	_, err = shop.Exec(t.Context(), "CREATE ROLE shop; GRANT USAGE ON SCHEMA starling TO shop; SET ROLE shop")
	require.NoError(t, err)
	_, err = set("")
	require.ErrorContains(t, err, "permission denied")
	server.SQL("GRANT EXECUTE ON FUNCTION starling.set_member TO shop")

	before := ""
	for _, step := range [][2]string{
		{"", "member f"},
		{"", "member f"},
		{`, role => 'moderator', data => '{"a":1}'`, `moderator {"a":1} f`},
		{`, 'moderator', '{"a":1}', NULL, true`, `moderator {"a":1} f`},
		{", muted => true", `moderator {"a":1} t`},
		{", NULL, data => NULL, muted => NULL", `moderator {"a":1} t`},
		{", data => jsonb_build_array(2)", "moderator [2] t"},
		{", data => json_build_array(3)", "moderator [3] t"},
		{", data => 'null'", "moderator t"},
	} {
		changed, err := set(step[0])
		require.NoError(t, err, step[0])
		require.Equal(t, step[1:], server.SQL("SELECT concat_ws(' ', role, data, muted) FROM starling.memberships"))
		require.Equal(t, step[1] != before, changed, step[0])
		before = step[1]
	}
	_, err = set(", role => $1, data => $2", "member", `{"title":"Launch"}`)
	require.NoError(t, err, "parameters need no cast")
	for args, want := range map[string]string{
		", ''": "must be 1 to 64 letters", `, E'a\n'`: "must be 1 to 64 letters", ", data => 'Launch'": "type json",
		", data => ROW(1)": "must be json, jsonb", ", data => to_json(repeat('a', 2047))": "2049 bytes, over the limit",
	} {
		_, err = set(args)
		require.ErrorContains(t, err, want)
	}
	for i, role := range []string{"member", "moderator"} {
		ben := postgres.Membership{Channel: "c", Member: "ben"}
		added, err := db.SetMember(t.Context(), ben, postgres.MemberFields{Role: &role})
		require.NoError(t, err)
		require.Equal(t, i == 0, added)
	}
}

func TestUpdateMember(t *testing.T) { //nolint:tparallel // the subtests share a membership
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	const ann = "SELECT concat_ws(' ', role, data, muted) FROM $.memberships WHERE member = 'ann'"
	update := func(args string) string {
		return s.sql("SELECT coalesce($.update_member('c', 'ann'" + args + ")::text, 'NULL')")[0]
	}

	t.Run("changes only a member", func(t *testing.T) {
		require.Equal(t, "NULL", update(", role => 'moderator'"))
		require.Empty(t, s.sql(ann))
		s.sql("SELECT $.add_member('c', 'ann'); DELETE FROM $.membership_changes")
		for _, step := range [][3]string{
			{"", "false", "member f"},
			{`, role => 'moderator', data => '{"a":1}'`, "true", `moderator {"a":1} f`},
			{", role => 'reader', if_role => 'member'", "false", `moderator {"a":1} f`},
			{`, muted => true, if_role => 'moderator' COLLATE "POSIX"`, "true", `moderator {"a":1} t`},
			{", data => 'null'::jsonb", "true", "moderator t"},
		} {
			require.Equal(t, step[1], update(step[0]), step[0])
			require.Equal(t, step[2:], s.sql(ann), step[0])
		}
		m := postgres.Membership{Channel: "c", Member: "ann"}
		private := postgres.Change{Membership: m, EndsNoRole: true, IsPrivate: true}
		require.Equal(t, []postgres.Change{{Membership: m}, private, private}, poll(t, s.ChangeFeed()).List)
	})

	t.Run("needs a grant and valid arguments", func(t *testing.T) {
		s.sql("CREATE ROLE shop; GRANT USAGE ON SCHEMA starling TO shop")
		shop := s.begin(t, "SELECT 1")
		require.NoError(t, shop("COMMIT; SET ROLE shop"))
		require.ErrorContains(t, shop("SELECT starling.update_member('c', 'ann')"), "permission denied")
		s.sql("GRANT EXECUTE ON FUNCTION $.update_member TO shop")
		require.NoError(t, shop("SELECT starling.update_member('c', 'ann', 'member')"))
		for args, want := range map[string]string{
			"NULL": "member is empty", "'ann', ''": "must be 1 to 64 letters", "'ann', data => ROW(1)": "must be json, jsonb",
		} {
			require.ErrorContains(t, shop("SELECT starling.update_member('c', "+args+")"), want)
		}
	})

	for other, want := range map[string][]string{
		"remove_member('c', 'ann')": nil, "update_member('c', 'ann', 'silenced')": {"silenced f"},
	} {
		t.Run("does not undo a concurrent "+other, func(t *testing.T) {
			s.sql("SELECT $.remove_member('c', 'ann'), $.add_member('c', 'ann')")
			moderator, closing, done := s.begin(t, "SELECT $."+other), s.begin(t, "SELECT 1"), make(chan error)
			go func() {
				done <- closing(`SELECT starling.update_member(channel, member, role => 'reader', if_role => 'member')
					FROM starling.memberships; COMMIT`)
			}()
			eventually(t, func() bool { return len(s.sql("SELECT 1 FROM pg_locks WHERE NOT granted")) > 0 })
			require.NoError(t, moderator("COMMIT"))
			require.NoError(t, <-done)
			require.ElementsMatch(t, want, s.sql(ann))
		})
	}
}

func TestReactionsCostAnInboxNothing(t *testing.T) {
	t.Parallel()
	c := startCosts(t)
	c.sql("INSERT INTO $.memberships VALUES ('all', 'cid', now() - interval '1 day')")
	c.insert(3, "'all'", "now() - interval '1 hour'")
	c.sql(`INSERT INTO $.messages (mid, channel, at, boot, number, type, payload, rev, about)
		SELECT 'like' || n, 'all', now(), 2, n, 'like', '1', 0, 'news' FROM generate_series(1, 10000) n`)
	for _, statistics := range []string{"SELECT 1", "ANALYZE"} {
		c.sql(statistics)
		read := func() {
			query := postgres.InboxQuery{Member: "cid", Channels: []string{"all"}, Limit: 1}
			found, err := c.Inboxes(t.Context(), []postgres.InboxQuery{query}, 1000, 100)
			require.NoError(t, err)
			require.Equal(t, []any{"m", 3}, []any{found[0][0].Last.Type, found[0][0].Unread})
			ranks, err := c.Ranks(t.Context(), "cid")
			require.NoError(t, err)
			require.Equal(t, []postgres.Rank{{Channel: "all", At: found[0][0].Last.At, Role: "member"}}, ranks)
			counts, err := c.Count(t.Context(), []postgres.Range{{Member: "cid", Channel: "all", Limit: 100}})
			require.NoError(t, err)
			require.Equal(t, 3, counts[0].Unread)
		}
		require.Less(t, min(c.blocks(read), c.blocks(read)), 40, statistics)
	}
}
