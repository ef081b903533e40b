package postgres

import (
	"errors"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// A [function] saves the planning of its statement, but the server still parses and plans each call
// of it, and the settings before that. A named prepared statement saves this, too, which is a
// quarter of the server's CPU time for a write, and half for a small read. It belongs to a session,
// so only connections that have a session to themselves use names.

// ownSession is set in the custom data of such a connection.
const ownSession = "own session"

// hasOwnSession judges a connection by the results of pg_backend_pid() and version(). A pooler
// invents the process ID that it reports at the login. PGlite shares its only session.
func hasOwnSession(c *pgconn.PgConn, pid, version string) bool {
	isPGlite := strings.Contains(version, "wasm") || strings.Contains(version, "emscripten")
	return pid == strconv.FormatUint(uint64(c.PID()), 10) && !isPGlite
}

// hasStablePlan reports whether a statement is frequent, and has a plan that does not depend on the
// size of a table, such as the call of a [function].
func (c *conn) hasStablePlan(sql string) bool {
	switch sql {
	case c.settings, countTablesSQL, formatSQL, lockOutbox, limitOutbox, snapshotSQL, unchangedSQL, awaitStandby:
		return true
	default:
		return strings.HasPrefix(sql, callPrefix)
	}
}

// usesName reports whether this connection runs a statement as a named one.
func (c *conn) usesName(sql string) bool {
	_, isOwn := c.link.PgConn().CustomData()[ownSession]
	return isOwn && !c.db.sharesSessions.Load() && c.hasStablePlan(sql)
}

// checkNames stops using named statements after an error that shows a shared session: a statement
// is missing, or exists already. So if a pooler was mistaken for a server, only the current
// operations fail.
func (db *DB) checkNames(err error) {
	answer, ok := errors.AsType[*pgconn.PgError](err)
	if !ok || answer.Code != "26000" && answer.Code != "42P05" {
		return
	}
	wasKnown := db.sharesSessions.Swap(true)
	if !wasKnown {
		db.pool.reset()
	}
}
