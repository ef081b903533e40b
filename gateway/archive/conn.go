package archive

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

const (
	// timeouts replace the server's for one transaction, because those are meant for other programs.
	// Operations end with their context; these limits only free the locks of a gateway that has
	// vanished. Estimates make PostgreSQL compile statements, which takes longer than running them.
	timeouts = `SELECT set_config('statement_timeout', '1min', true), set_config('lock_timeout', '0', true),
		set_config('idle_in_transaction_session_timeout', '10s', true), set_config('jit', 'off', true),
		CASE WHEN current_setting('transaction_timeout', true) <> '0' THEN set_config('transaction_timeout', '0', true) END`
	// byIndex makes statements follow an index and stop at their limit, whatever the statistics say.
	byIndex = `, set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true),
		set_config('enable_sort', 'off', true), set_config('enable_hashjoin', 'off', true),
		set_config('enable_mergejoin', 'off', true), set_config('max_parallel_workers_per_gather', '0', true)`
)

// A conn is a connection during one operation. A pooler may use another server connection for each
// transaction, so there must be no session state.
type conn struct {
	*pgx.Conn
	lane
	// answered is set once the server has answered.
	answered bool
}

// A statement is SQL with its arguments. Each row of its result is scanned, and then each is
// called, if it is set.
type statement struct {
	sql        string
	args, into []any
	each       func()
}

// query runs a [statement] in one round trip.
func (c *conn) query(ctx context.Context, sql string, args, into []any, each func()) error {
	switch s := (statement{sql, args, into, each}); {
	case c.PgConn().TxStatus() != 'I':
		return c.send(ctx, s)
	case c.isNew(s):
		return c.transaction(ctx, "", func() error { return c.send(ctx, s) })
	default: // a batch is a transaction
		return c.send(ctx, statement{sql: c.settings}, s)
	}
}

// isNew reports whether pgx has yet to learn a statement's types. It asks for them before it sends
// a batch, which can wait for locks: only a transaction that has begun has the right timeouts then.
func (c *conn) isNew(s statement) bool { return c.PgConn().CustomData()[s.sql] != true }

// readCommitted runs statements in one transaction and one round trip. Its isolation level keeps it
// from making a backend's transaction fail to serialize.
func (c *conn) readCommitted(ctx context.Context, list ...statement) error {
	const mode = "ISOLATION LEVEL READ COMMITTED"
	if slices.ContainsFunc(list, c.isNew) {
		return c.transaction(ctx, mode, func() error { return c.send(ctx, list...) })
	}
	begin := []statement{{sql: "BEGIN " + mode}, {sql: c.settings}}
	err := c.send(ctx, append(append(begin, list...), statement{sql: "COMMIT"})...)
	if c.PgConn().TxStatus() != 'I' {
		_ = c.PgConn().Exec(ctx, "ROLLBACK").Close() // if it fails, the connection is closed
	}
	return err
}

func (c *conn) send(ctx context.Context, list ...statement) error {
	var b pgx.Batch
	for _, s := range list {
		queued := b.Queue(c.archive.sql(s.sql), cleanAll(s.args)...)
		if s.into == nil && s.each == nil {
			continue
		}
		queued.Query(func(rows pgx.Rows) error {
			_, err := pgx.ForEachRow(rows, s.into, func() error {
				if c.answered = true; s.each != nil {
					s.each()
				}
				return nil
			})
			return err
		})
	}
	err := c.SendBatch(ctx, &b).Close()
	c.answered = c.answered || err == nil
	for _, s := range list {
		c.PgConn().CustomData()[s.sql] = err == nil // after an error, pgx forgets the types
	}
	return err
}

// exec runs a statement without a result. In a transaction and without args, there can be several.
func (c *conn) exec(ctx context.Context, sql string, args ...any) error {
	if len(args) > 0 || c.PgConn().TxStatus() == 'I' {
		return c.query(ctx, sql, args, nil, nil)
	}
	return c.PgConn().Exec(ctx, c.archive.sql(sql)).Close()
}

// transaction calls fn in a transaction.
func (c *conn) transaction(ctx context.Context, mode string, fn func() error) error {
	err := c.PgConn().Exec(ctx, "BEGIN "+mode+"; "+c.settings).Close()
	if err == nil {
		c.answered = true
		err = fn()
	}
	if err != nil {
		_ = c.PgConn().Exec(ctx, "ROLLBACK").Close() // if it fails, the connection is closed
		return err
	}
	return c.exec(ctx, "COMMIT")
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
		} else if list, ok := arg.([]string); ok && slices.ContainsFunc(list, isDirty) {
			list = slices.Clone(list)
			for j, s := range list {
				list[j] = clean(s)
			}
			args[i] = list
		}
	}
	return args
}
