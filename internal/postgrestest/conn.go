package postgrestest

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
)

// A Conn is a connection that ends with its test.
type Conn struct {
	// URL is the address that was passed to [Connect].
	URL string

	t    testing.TB
	conn *pgconn.PgConn
}

// Connect opens a connection. A synctest needs its own: one from outside has a real timer, which
// crashes the test if a write is slow.
func Connect(t testing.TB, url string) *Conn {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	conn, err := pgconn.Connect(ctx, url)
	require.NoError(t, err)
	c := &Conn{URL: url, t: t, conn: conn}
	t.Cleanup(c.close)
	return c
}

// SQL runs statements and returns the first column of the last result.
func (c *Conn) SQL(sql string) (column []string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	results, err := c.conn.Exec(ctx, sql).ReadAll()
	require.NoError(c.t, err, sql)
	for _, row := range results[len(results)-1].Rows {
		column = append(column, string(row[0]))
	}
	return column
}

func (c *Conn) close() { _ = c.conn.Close(context.Background()) }
