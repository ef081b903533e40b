package postgrestest

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
)

// Starts, kills and pauses a server, with PgBouncer in front of it.
func TestServer(t *testing.T) {
	s := Start(t)
	s.SQL("CREATE TABLE things (name text)")
	s.SQL("INSERT INTO things VALUES ('a'), ('b')")
	s.Kill()
	require.Error(t, s.ping())
	s.Start()
	require.Equal(t, []string{"a", "b"}, s.SQL("SELECT name FROM things ORDER BY name"))
	s.Pause()
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err := pgconn.Connect(ctx, s.URL())
	require.True(t, pgconn.Timeout(err) || errors.Is(err, context.DeadlineExceeded), "%v", err)
	s.Resume()
	require.NoError(t, s.ping())
	s.Stop()
	require.Error(t, s.ping())
	s.Start()

	c, err := pgconn.Connect(t.Context(), s.Pool())
	require.NoError(t, err)
	results, err := c.Exec(t.Context(), "SELECT count(*) FROM things").ReadAll()
	require.NoError(t, err)
	require.Equal(t, "2", string(results[0].Rows[0][0]))
	require.NoError(t, c.Close(t.Context()))
}

func TestEachTestGetsItsOwnCopyOfASharedDatabase(t *testing.T) {
	setups := 0
	shared := &Shared{Setup: func(t testing.TB, url string) {
		setups++
		c := Connect(t, url)
		defer c.close()
		c.SQL("CREATE TABLE things AS SELECT 'template' AS name")
	}}
	defer shared.Close()
	var urls []string
	for _, name := range []string{"first", "second"} {
		t.Run(name, func(t *testing.T) {
			db := shared.Database(t)
			db.SQL("INSERT INTO things VALUES ('" + name + "')")
			require.Equal(t, []string{name, "template"}, Connect(t, db.Pool()).SQL("SELECT name FROM things ORDER BY 1"))
			urls = append(urls, db.URL())
		})
	}
	require.Equal(t, 1, setups)
	require.ErrorContains(t, ping(urls[0]), "does not exist")
}
