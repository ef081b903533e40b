package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
)

// Limits say how much [DB.Load] returns.
type Limits struct {
	// Since is the time of the oldest messages, in Unix milliseconds.
	Since int64
	// Bytes limits the messages' memory. Changes may have an eighth of it in addition.
	Bytes int
	// IsKept selects channels. Nil means all.
	IsKept func(channel string) bool
	// Keys limits [Loaded.Keyed].
	Keys int
}

// Loaded describes what [DB.Load] has returned.
type Loaded struct {
	Progress
	// Since is a time in Unix milliseconds. All messages from then on were returned. It is later
	// than [Limits.Since] if the messages or the changes exceed their share of [Limits.Bytes].
	Since int64
	// GapUntil is the end of the latest gap since [Limits.Since], or 0.
	GapUntil int64
	// Newest is the time of the latest message or change in any channel, or 0. Times more than a day
	// from now are ignored.
	Newest int64
	// Keyed has the latest messages that were too old to be returned, but whose idempotency keys
	// are still valid. They have no content.
	Keyed []message.Message
}

// Load calls add with the newest messages of all channels, newest first, and then with the recent
// edits and deletions, also of older messages. It does not keep them in memory. It returns the
// progress from the same snapshot.
func (db *DB) Load(ctx context.Context, l Limits, add func(m *message.Message)) (Loaded, error) {
	const (
		summary = `SELECT (SELECT max(until) FROM starling.gaps WHERE until >= $1), greatest(
			(SELECT max(at) FROM starling.messages WHERE at <= $2), (SELECT max(at) FROM starling.changes WHERE at <= $2))`
		messages = `SELECT ` + columns + `, payload FROM starling.messages m
			WHERE at >= $1 ORDER BY at DESC, boot DESC, number DESC`
		changes = `SELECT ` + columns + `, payload, c.at, c.boot, c.number, coalesce(c.member, '')
			FROM starling.changes c JOIN starling.messages m USING (mid)
			WHERE c.at >= $1 AND (m.rev > 0 OR m.payload IS NULL) ORDER BY c.at DESC`
		keyed = `SELECT ` + columns + `, NULL::json FROM starling.messages m
			WHERE at >= $1 AND at < $2 AND extra IS NOT NULL ORDER BY at DESC LIMIT $3`
	)
	loaded := Loaded{Since: l.Since}
	err := db.chores.use(ctx, "loading the newest messages", func(c *conn) error {
		return c.transaction(ctx, "READ ONLY, ISOLATION LEVEL REPEATABLE READ", func() error {
			if err := c.progress(ctx, &loaded.Progress); err != nil {
				return err
			}
			args := []any{millis(l.Since), db.cfg.Now().Add(24 * time.Hour)}
			times := []any{(*millis)(&loaded.GapUntil), (*millis)(&loaded.Newest)}
			if err := c.query(ctx, summary, args, times, nil); err != nil {
				return err
			}
			var r row
			if err := c.load(ctx, "messages", messages, &l, r.into(), r.message, add); err != nil {
				return err
			}
			l.Bytes /= 8
			into := append(r.into(intoPosition(&r.m.Change.Position)...), &r.m.Change.By)
			if err := c.load(ctx, "changes", changes, &l, into, r.change, add); err != nil {
				return err
			}
			loaded.Since = l.Since
			r = row{}
			args = []any{db.cfg.Now().Add(-dedupe.TTL), millis(l.Since), l.Keys}
			return c.query(ctx, keyed, args, r.into(), func() {
				r.m.Info = ""
				loaded.Keyed = append(loaded.Keyed, r.message())
			})
		})
	})
	return loaded, err
}

// change returns the row as its latest change. If the message was not delivered to its author, that
// does not apply to the change. The key stays, because the change can outlast its message in
// memory, and an erasure needs it.
func (r *row) change() message.Message {
	m := r.message()
	if m.Except.Member == m.From {
		m.Except.Member = ""
	}
	m.IsChange = true
	m.Except = message.Except{Member: m.Except.Member}
	return m
}

// load reads from a cursor, about a megabyte at a time. If not everything fits, it moves l.Since to
// just after the first message that it has left out.
func (c *conn) load(
	ctx context.Context, cursor, sql string, l *Limits, into []any, scanned func() message.Message,
	add func(m *message.Message),
) error {
	if err := c.exec(ctx, "DECLARE "+cursor+" NO SCROLL CURSOR FOR "+sql, millis(l.Since)); err != nil {
		return err
	}
	const fetchBytes, fetchMost = 1 << 20, 4096
	for fetch, left := 64, l.Bytes; ; {
		found, bytes := 0, 0
		err := c.query(ctx, fmt.Sprintf("FETCH %d FROM %s", fetch, cursor), nil, into, func() {
			m := scanned()
			found++
			bytes += sizeOf(&m)
			if left < 0 || l.IsKept != nil && !l.IsKept(m.Channel) {
				return
			}
			left -= sizeOf(&m)
			if left < 0 {
				l.Since = m.Logged().At + 1
				return
			}
			add(&m)
		})
		if err != nil || found < fetch || left < 0 {
			return err
		}
		if bytes < fetchBytes {
			fetch = min(2*fetch, fetchMost)
		} else {
			fetch = max(fetch/2, 1)
		}
	}
}
