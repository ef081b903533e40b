package postgres

import "context"

// awaitStandby ends a transaction whose success is reported to somebody, and which may find its
// work done. With synchronous replication, only a commit that has written something waits for the
// standby. But the work may be that of an earlier attempt, whose wait was canceled after a timeout,
// and which only the primary has. So this writes a lock to the log, if nothing else was written.
// That lock blocks nobody.
const awaitStandby = `SELECT FROM starling.format WHERE pg_current_xact_id_if_assigned() IS NULL FOR KEY SHARE`

// queryDurably is [conn.query] with [awaitStandby].
func (c *conn) queryDurably(ctx context.Context, sql string, args, into []any, each func()) error {
	return c.queryAll(ctx, statement{sql, args, into, each}, statement{sql: awaitStandby})
}

// AwaitStandby returns once a synchronous standby has everything that has been read so far. Call it
// before confirming a request whose result is already in the tables.
func (db *DB) AwaitStandby(ctx context.Context) error {
	return db.rooms.use(ctx, "waiting for the standby", func(c *conn) error { return c.exec(ctx, awaitStandby) })
}
