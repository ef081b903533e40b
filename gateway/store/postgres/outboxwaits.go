package postgres

import (
	"context"
	"math"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// An idRange has the lowest and the highest ID of some rows in the outbox, or 0 if there are none.
type idRange struct{ first, last int64 }

// newOutboxSearch returns a batcher that finds the outbox's rows by a column, such as sender. That
// reads the whole table, so all callers share one statement. With one each, they would occupy the
// connections for pages during a bulk publish.
func (db *DB) newOutboxSearch(column string) *fair.Batcher[string, idRange] {
	sql := `SELECT ` + column + `, min(id), max(id) FROM starling.outbox
		WHERE (` + column + ` IN (SELECT unnest($1::text[]))) IS TRUE GROUP BY 1`
	search := func(ctx context.Context, names []string) ([]idRange, error) {
		var (
			name string
			ids  idRange
		)
		found, into := make(map[string]idRange), []any{&name, &ids.first, &ids.last}
		err := db.readers.use(ctx, "waiting for the outbox", func(c *conn) error {
			return c.readCommitted(ctx, statement{sql, []any{names}, into, func() { found[name] = ids }})
		})
		list := make([]idRange, len(names))
		for i, name := range names {
			list[i] = found[name]
		}
		return list, err
	}
	const names, timeout = 1000, time.Minute // callers have shorter ones
	return fair.NewBatcher(db.pool.ctx, fair.BatchOptions[string, idRange]{
		Open: 1, Items: names, Timeout: timeout, Call: search,
	})
}

// AwaitOutbox waits until the outbox has none of the sender's rows that were committed before the
// call, or until ctx is done or the database fails. It holds no connection in between.
func (db *DB) AwaitOutbox(ctx context.Context, sender string) error {
	return db.awaitOutbox(ctx, db.lookups.outboxSenders, sender)
}

// AwaitOutboxIn is like [DB.AwaitOutbox], but waits for the rows of a channel.
func (db *DB) AwaitOutboxIn(ctx context.Context, channel string) error {
	return db.awaitOutbox(ctx, db.lookups.outboxChannels, channel)
}

// AwaitWholeOutbox is like [DB.AwaitOutbox], but waits for all rows.
func (db *DB) AwaitWholeOutbox(ctx context.Context) error {
	const all = `SELECT coalesce(min(id), 0), coalesce(max(id), 0) FROM starling.outbox`
	return db.awaitRows(ctx, func() ([]idRange, error) {
		var ids idRange
		err := db.upkeep.use(ctx, "waiting for the outbox", func(c *conn) error {
			return c.readCommitted(ctx, statement{sql: all, into: []any{&ids.first, &ids.last}})
		})
		return []idRange{ids}, err
	})
}

func (db *DB) awaitOutbox(ctx context.Context, search *fair.Batcher[string, idRange], name string) error {
	return db.awaitRows(ctx, func() ([]idRange, error) { return lookUp(ctx, search, name, []string{name}) })
}

// awaitRows waits until the rows of the one range that find returns at first are gone.
func (db *DB) awaitRows(ctx context.Context, find func() ([]idRange, error)) error {
	const pause = 100 * time.Millisecond
	for last := int64(math.MaxInt64); ; sleep.For(ctx, pause) {
		found, err := find()
		if err != nil {
			return err
		}
		last = min(last, found[0].last) // rows that were added since the call don't count
		if last == 0 || found[0].first > last {
			return nil
		}
		sleep.Wake(db.pending)
	}
}
