package postgres

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	// timeouts replace the server's for one transaction, because those are meant for other
	// programs. Operations end with their context; these limits only free the locks of a gateway
	// that has vanished. JIT is off, because compiling these statements takes longer than running
	// them.
	timeouts = `set_config('statement_timeout', '1min', true), set_config('lock_timeout', '0', true),
		set_config('idle_in_transaction_session_timeout', '10s', true), set_config('jit', 'off', true),
		CASE WHEN current_setting('transaction_timeout', true) <> '0' THEN set_config('transaction_timeout', '0', true) END`
	// durable makes a commit survive a crash of the server, whatever its default is.
	durable = `, set_config('synchronous_commit', 'on', true)`
	// byIndex makes statements follow an index and stop at their limit, whatever the statistics say.
	byIndex = `, set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
		set_config('enable_sort', 'off', true), set_config('enable_hashjoin', 'off', true),
		set_config('enable_mergejoin', 'off', true), set_config('max_parallel_workers_per_gather', '0', true)`
)

// silentAfter is how long the answer to a statement is awaited, also if its operation has ended.
const silentAfter = 5 * time.Second

// longestWait limits a round trip of an operation without a deadline. It exceeds the server's
// statement_timeout, so by then the answer is lost, or a commit waits for a standby.
const longestWait = 70 * time.Second

// A conn is a connection during one operation. A pooler may use another server connection for each
// transaction, so there must be no session state. The exceptions are names.go and [conn.build].
type conn struct {
	link *link
	quota
	// answered is set once the server has answered.
	answered bool
	// late is set if the operation's context has ended during a round trip. That trip goes on, and
	// still uses the link: see [conn.finish].
	late *trip
	// scanning is held while a row is passed to the operation, and to set late. So an operation
	// that has given up gets no more rows.
	scanning sync.Mutex
}

// A trip is a request to the server that runs in the link's goroutine, with its own context. With
// the operation's context, pgx would close the connection at a timeout, and the next login would
// make a slow database even slower.
type trip struct {
	begin  time.Time
	cancel context.CancelFunc
	done   chan error
	// cause says why the operation has stopped waiting.
	cause error
}

// A statement is SQL with its arguments, which may be [named]. Each row of its result is scanned to
// the pointers in the field into, and the optional callback runs after every row. The arguments may
// still be read after a timeout.
type statement struct {
	sql        string
	args, into []any
	each       func()
}

// roundTrip calls fn, which may use the link, and waits for it until ctx is done.
func (c *conn) roundTrip(ctx context.Context, fn func(ctx context.Context) error) error {
	if c.late != nil {
		return c.late.cause
	}
	own, cancel := context.WithCancel(context.WithoutCancel(ctx))
	t := &trip{begin: time.Now(), cancel: cancel, done: make(chan error, 1)}
	c.link.trips <- func() { t.done <- fn(own) }
	var tooLong <-chan time.Time
	if _, hasDeadline := ctx.Deadline(); !hasDeadline {
		tooLong = time.After(c.db.patience)
	}
	select {
	case err := <-t.done:
		cancel()
		return err
	case <-ctx.Done():
		t.cause = ctx.Err()
	case <-tooLong:
		c.db.cfg.Logger.Warn("database statement not answered", "after", c.db.patience)
		t.cause = failf(ErrUnavailable, "no answer from the database within %s", c.db.patience)
	}
	c.scanning.Lock()
	defer c.scanning.Unlock()
	c.late = t
	return t.cause
}

// finish waits for the late round trip, and releases the link.
func (c *conn) finish() {
	t, p := c.late, &c.db.pool
	timeout := time.AfterFunc(silentAfter-time.Since(t.begin), t.cancel)
	<-t.done //nolint:errcheck // nobody needs the result
	timeout.Stop()
	t.cancel()
	if c.link.IsClosed() {
		// Connections that have not answered since may lead to a server that has vanished.
		p.closeIdle(func(l *link) bool { return !l.released.After(t.begin) })
	} else if c.link.PgConn().TxStatus() != 'I' {
		ctx, cancel := context.WithTimeout(p.ctx, silentAfter)
		defer cancel()
		_ = c.link.PgConn().Exec(ctx, "ROLLBACK").Close() // if it fails, the pool closes the link
	}
	p.release(c.link)
}

func (c *conn) inTransaction() bool { return c.late == nil && c.link.PgConn().TxStatus() != 'I' }

// rollBack ends a transaction that has failed. If ctx is done, it doesn't wait.
func (c *conn) rollBack(ctx context.Context) {
	if c.inTransaction() {
		_ = c.roundTrip(ctx, c.script("ROLLBACK")) // if it fails, the pool closes the link
	}
}

// script returns a round trip for statements without arguments and results.
func (c *conn) script(sql string) func(context.Context) error {
	return func(ctx context.Context) error { return c.link.PgConn().Exec(ctx, sql).Close() }
}

// query runs a [statement] in one round trip.
func (c *conn) query(ctx context.Context, sql string, args, into []any, each func()) error {
	return c.queryAll(ctx, statement{sql, args, into, each})
}

// queryAll runs statements in one round trip and one transaction.
func (c *conn) queryAll(ctx context.Context, list ...statement) error {
	list, err := numberAll(ctx, list)
	if err != nil {
		return err
	}
	if c.inTransaction() { // call no function: a missing one would abort the transaction
		return c.send(ctx, list...)
	}
	_, isStrict := c.link.PgConn().CustomData()[strictIsolation]
	if isStrict {
		return c.readCommitted(ctx, list...)
	}
	return c.db.functions.run(list, func(list ...statement) error {
		return c.send(ctx, append([]statement{{sql: c.settings}}, list...)...) // a batch is a transaction
	})
}

// readCommittedMode overrides the server's default. With SERIALIZABLE, a gateway's transaction
// could make a backend's transaction fail.
const readCommittedMode = "ISOLATION LEVEL READ COMMITTED"

// readCommitted runs statements in one round trip, and in one transaction with [readCommittedMode].
func (c *conn) readCommitted(ctx context.Context, list ...statement) error {
	list, err := numberAll(ctx, list)
	if err != nil {
		return err
	}
	return c.db.functions.run(list, func(list ...statement) error {
		defer c.rollBack(ctx)
		return c.begin(ctx, append(slices.Clip(list), statement{sql: "COMMIT"})...)
	})
}

// begin starts a transaction with [readCommittedMode], and runs statements in the same round trip.
// The caller must end it.
func (c *conn) begin(ctx context.Context, list ...statement) error {
	list, err := numberAll(ctx, list)
	if err != nil {
		return err
	}
	return c.send(ctx, append([]statement{{sql: "BEGIN " + readCommittedMode}, {sql: c.settings}}, list...)...)
}

// scan passes a row to the operation, unless that has ended.
func (c *conn) scan(rows pgx.Rows, s statement) error {
	c.scanning.Lock()
	defer c.scanning.Unlock()
	if c.late != nil {
		return nil
	}
	c.answered = true
	err := rows.Scan(s.into...)
	if err == nil && s.each != nil {
		s.each()
	}
	return err
}

// exec runs a statement without a result. In a transaction and without args, there can be several.
func (c *conn) exec(ctx context.Context, sql string, args ...any) error {
	if len(args) > 0 || !c.inTransaction() {
		return c.query(ctx, sql, args, nil, nil)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return c.roundTrip(ctx, c.script(c.db.sql(sql)))
}

// execInTime is like exec, for a statement that must not commit after its caller has given up. If
// it hangs in the network until ctx is done, it gets no COMMIT.
func (c *conn) execInTime(ctx context.Context, sql string, args ...any) error {
	return c.transaction(ctx, readCommittedMode, func() error { return c.exec(ctx, sql, args...) })
}

// transaction calls fn in a transaction.
func (c *conn) transaction(ctx context.Context, mode string, fn func() error) error {
	err := c.roundTrip(ctx, c.script("BEGIN "+mode+"; "+c.settings))
	if err == nil {
		c.answered = true
		err = fn()
	}
	if err == nil {
		err = c.exec(ctx, "COMMIT")
	}
	c.rollBack(ctx)
	return err
}

// cleanAll replaces what PostgreSQL's text cannot hold: NUL and invalid UTF-8. Gateways accept
// neither, but one message must not keep the others from being stored.
func cleanAll(args []any) []any {
	clean := func(s string) string { return strings.ReplaceAll(strings.ToValidUTF8(s, "\uFFFD"), "\x00", "\uFFFD") }
	isDirty := func(s string) bool { return clean(s) != s }
	args = slices.Clone(args)
	for i, arg := range args {
		if s, ok := arg.(string); ok && isDirty(s) {
			args[i] = clean(s)
		} else if list, ok := arg.([]string); ok {
			list = slices.Clone(list) // also because the caller may reuse it after a timeout
			for j, s := range list {
				list[j] = clean(s)
			}
			args[i] = list
		}
	}
	return args
}
