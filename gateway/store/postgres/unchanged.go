package postgres

import "context"

const (
	// serverID changes when another server or database answers, or the same one after a restart.
	serverID = `to_hex(hashtextextended(concat(pg_postmaster_start_time(), current_database()), 0))`
	// stateID also changes with each commit.
	stateID = `pg_current_snapshot()::text || ` + serverID
	// unchangedSQL reads no table and has no column, so it needs no settings, and its answer is tiny.
	unchangedSQL = `SELECT WHERE ` + stateID + ` = $1 AND current_setting('transaction_read_only') = 'off'`
)

// isUnchanged reports whether the database still has a [stateID], and accepts writes. A poll would
// then find what it found before. If in doubt, it returns false: the poll reports any error.
func (q quota) isUnchanged(ctx context.Context, state string) bool {
	isSame := false
	err := q.useAny(ctx, "looking for commits", func(c *conn) error {
		return c.send(ctx, statement{sql: unchangedSQL, args: []any{state}, each: func() { isSame = true }})
	})
	return err == nil && isSame
}
