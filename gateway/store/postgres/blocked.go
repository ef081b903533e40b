package postgres

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// blockedAfter is how long an operation runs before another connection asks who blocks it. After
// the operation's timeout, the server would no longer know.
const blockedAfter = 2 * time.Second

// Obstacle returns the session or the constraint that has made an operation fail, or "".
func Obstacle(err error) string {
	if f, ok := errors.AsType[*failure](err); ok {
		return f.obstacle
	}
	return ""
}

// watched calls fn. If that times out while it waits for a lock, the error names the session that
// has the lock.
func (db *DB) watched(ctx context.Context, fn func() error) error {
	var blocker atomic.Pointer[string]
	timer := time.AfterFunc(blockedAfter, func() {
		db.pool.background(func(ctx context.Context) { blocker.Store(db.findBlocker(ctx)) })
	})
	defer timer.Stop()
	err := fn()
	session := blocker.Load()
	if session == nil || err == nil || ctx.Err() == nil {
		return err
	}
	return &failure{
		text:   "blocked by " + *session + ": end its transaction",
		causes: []error{ErrUnavailable, ctx.Err()}, obstacle: *session,
	}
}

// findBlocker describes a session for which this role waits in the schema, or returns nil. It
// prefers one that does not wait itself. A gateway's running statement is no obstacle: the database
// is slow then. Statements are left out, because they may contain secrets.
func (db *DB) findBlocker(ctx context.Context) (session *string) {
	const find = `SELECT pid, coalesce(usename, ''), application_name FROM pg_stat_activity WHERE pid IN (
			SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity
			WHERE wait_event_type = 'Lock' AND usename = session_user AND datname = current_database() AND pid IN (
				SELECT pid FROM pg_locks JOIN pg_class c ON c.oid = relation WHERE relnamespace = to_regnamespace($1))
		) AND (application_name = current_setting('application_name') AND state = 'active'
			AND wait_event IS DISTINCT FROM 'ClientRead') IS NOT true
		ORDER BY cardinality(pg_blocking_pids(pid)), pid LIMIT 1`
	var (
		pid               int
		user, application string
	)
	ctx, cancel := context.WithTimeout(ctx, blockedAfter)
	defer cancel()
	_ = db.access.useAny(ctx, "looking for locks", func(c *conn) error { // the error then names nobody
		return c.query(ctx, find, []any{db.schema}, []any{&pid, &user, &application}, func() {
			session = new(fmt.Sprintf("the session with pid %d (user %q, application %q)", pid, user, application))
		})
	})
	return session
}
