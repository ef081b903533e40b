package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// The gateway uses a pooler, so it does not know the process IDs of its own sessions.
func TestTheSessionThatBlocksStoringIsNamed(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	g := serveCluster(t, 1, keepIn(t, db.Pool()))[0]
	g.publishNumbers("chat", 1, 1)
	psql := postgrestest.Connect(t, db.URL()+"&application_name=psql")
	pid := psql.SQL("SELECT pg_backend_pid()")[0]
	psql.SQL("BEGIN")
	mid := psql.SQL("SELECT mid FROM starling.messages FOR UPDATE")[0]
	g.api("PUT", "/v1/channels/chat/messages/"+mid, `{"payload":2}`).ok(new(any))

	want := fmt.Sprintf(`blocked by the session with pid %s (user "postgres", application "psql")`, pid)
	eventually(t, func() bool { return strings.Contains(g.Status().Stored.Archive.Error, want) }, want)
	psql.SQL("COMMIT")
	eventually(t, func() bool { return g.Status().Stored.Archive.Error == "" }, "storing works again")
	require.Equal(t, []string{"2"}, db.SQL("SELECT payload FROM starling.messages"))
}

func TestTheForeignKeyThatStopsExpiryIsNamed(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	keep := keepIn(t, db.URL())
	first := serveCluster(t, 1, keep)[0]
	first.publishNumbers("chat", 1, 1)
	eventually(t, func() bool { return db.SQL("SELECT count(*) FROM starling.retention")[0] == "1" }, "rules are recorded")
	first.Stop()
	db.SQL(`UPDATE starling.messages SET at = at - interval '1 year';
		CREATE TABLE pins (mid text REFERENCES starling.messages); INSERT INTO pins SELECT mid FROM starling.messages`)

	g := serveCluster(t, 1, keep)[0] // so that the test need not wait for the next minute
	eventually(t, func() bool { return strings.Contains(g.Status().Stored.Archive.Blocked, `"pins_mid_fkey"`) }, "named")
	require.Empty(t, g.Status().Stored.Archive.Error, "storing still works")
}
