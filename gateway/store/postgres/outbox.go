package postgres

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
)

// outboxTables create what backends need to publish in a transaction of their own.
const outboxTables = `
	ALTER TABLE starling.format ADD message_bytes bigint NOT NULL DEFAULT 65536;
	CREATE TABLE starling.outbox (
		xid xid8 DEFAULT pg_current_xact_id(),
		id bigint GENERATED ALWAYS AS IDENTITY,
		mid uuid NOT NULL DEFAULT gen_random_uuid(),
		channel text NOT NULL,
		type text NOT NULL,
		sender text,
		payload json NOT NULL,
		PRIMARY KEY (xid, id)
	);
	COMMENT ON TABLE starling.outbox IS 'Messages that gateways are about to publish';`

const (
	// outboxSettings keep PostgreSQL from reading the whole table, or starting workers, because
	// deleted rows count for its estimates.
	outboxSettings = `, set_config('enable_seqscan', 'off', true), set_config('enable_hashjoin', 'off', true),
		set_config('enable_mergejoin', 'off', true), set_config('max_parallel_workers_per_gather', '0', true)`

	// lockOutbox lets one gateway read at a time. All releases must use the same number.
	lockOutbox = `SELECT pg_try_advisory_xact_lock(hashtextextended($1, 7236832785617907810)),
		pg_current_snapshot()::text, ` + serverID
	// limitOutbox sets the largest payload that starling.publish accepts. It also fails if the
	// database has become read-only, so that the gateway looks for another server.
	limitOutbox = `UPDATE starling.format SET message_bytes = $1 WHERE message_bytes <> $1`
	outboxRefs  = `SELECT xid, id, mid::text, pg_column_size(payload), hashtext(channel) FROM starling.outbox `
	// newOutboxRows returns what has been committed since a snapshot.
	newOutboxRows = outboxRefs + `WHERE xid >= pg_snapshot_xmax($2::text::pg_snapshot)
		OR xid = ANY (ARRAY(SELECT pg_snapshot_xip($2::text::pg_snapshot))) ORDER BY id LIMIT $1`
	// allOutboxRows returns the rows with a message ID in $2 first. Next come those whose id is
	// ahead of the sequence: logical replication has copied them from another server. With <> ALL
	// instead of NOT IN, PostgreSQL 14 would compare each row with each ID.
	allOutboxRows = outboxRefs + `WHERE xid >= '0' ORDER BY mid::text NOT IN (SELECT unnest($2::text[])),
		id <= (` + lastOutboxID + `$3), id LIMIT $1`
	// lastOutboxID must be followed by the schema. Its result is NULL before the first row.
	lastOutboxID = `SELECT last_value FROM pg_sequences WHERE sequencename = 'outbox_id_seq' AND schemaname = `
	// givenOutboxRows joins the outbox with [refArgs]. ANY leaves only lookups by the key. With =,
	// PostgreSQL reads the whole index if the table was empty when it was last analyzed.
	givenOutboxRows = `unnest($1::xid8[], $2::bigint[], $3::text[]) WITH ORDINALITY d (xid, id, mid, n)
		WHERE o.xid = ANY (ARRAY[d.xid]) AND o.id = d.id AND o.mid::text = d.mid`
	readOutboxRows = `SELECT n, channel, type, coalesce(sender, ''), payload, info, coalesce(about, ''),
		(SELECT true FROM starling.messages m WHERE m.mid = d.mid) IS NOT NULL
		FROM starling.outbox o, ` + givenOutboxRows + ` ORDER BY n`
	deleteOutboxRows = `DELETE FROM starling.outbox o USING ` + givenOutboxRows
	// moveOutboxRows deletes rows, and stores those with a position in $4 to $6 as messages, unless
	// the archiver has done so. $7 is the lowest boot. After a takeover, a later row of the channel
	// may be stored with an earlier time. The moved row then gets that time and the lowest boot, so
	// that it still comes first.
	//nolint:dupword // NULLs repeat
	moveOutboxRows = `WITH gone AS (` + deleteOutboxRows + `
			RETURNING o.*, ($4::timestamptz[])[n] AS at, ($5::bigint[])[n] AS boot, ($6::bigint[])[n] AS number
		), missing AS (
			SELECT * FROM gone
			WHERE at > 'epoch' AND (SELECT true FROM starling.messages m WHERE m.mid = gone.mid::text) IS NULL
		), placed AS (
			SELECT *, min(at) OVER (PARTITION BY channel ORDER BY id DESC) AS next FROM (
				SELECT channel, id, at, boot, number, mid, type, sender, payload, info, about FROM missing UNION ALL
				SELECT channel, id, (SELECT at FROM starling.messages m WHERE m.mid = o.mid::text),
					NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL
				FROM starling.outbox o WHERE xid >= '0' AND EXISTS (SELECT FROM missing)
					AND (channel IN (SELECT channel FROM missing)) IS TRUE
			) drafts
		)
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, info, about, rev)
		SELECT mid::text, channel, next, CASE next WHEN at THEN boot ELSE $7 END,
			CASE next WHEN at THEN number ELSE id END, type, sender, payload, info, about, 0
		FROM placed WHERE mid IS NOT NULL ON CONFLICT (mid) DO NOTHING`
)

const (
	// maxLook limits the rows that one look reads, and backlogSize is the size of a [backlog].
	maxLook, backlogSize = 1_000_000, 100_000
	// sweepEvery is the least time between two looks at all rows. The pause grows by sweepShare
	// times the duration of the look, up to a minute: one of 10 ms adds a second.
	sweepEvery, sweepShare = 2 * time.Second, 100
)

// An OutboxRow is a message that a backend has put into the outbox, with starling.publish.
type OutboxRow struct {
	OutboxRef
	Channel, Type string
	// Sender is a member id, and About a message id. They and Info are optional.
	Sender, About string
	Payload, Info json.RawMessage
	// Stored reports whether the table messages has it already.
	Stored bool
}

// An OutboxRef identifies an [OutboxRow]. Bytes is the size of its payload, perhaps compressed.
type OutboxRef struct {
	XID   uint64
	N     int64
	MID   string
	Bytes int
	// channel is a hash of the channel's name.
	channel int32
}

// An Outbox reads the rows that backends have committed. Each of its own transactions takes one
// round trip. Only [Outbox.Delete] may be called concurrently with other methods.
type Outbox struct {
	*DB
	// OnPoll gets the database's snapshot at each poll, also if another gateway has the lock.
	// Optional.
	OnPoll func(snapshot string)
	// OnRest is called before connections are closed, and must end their use. Optional.
	OnRest func()
	// OnRestart is called if the server may have crashed or was replaced. It can then reuse the
	// numbers of lost transactions, so earlier snapshots are invalid. Optional.
	OnRestart func()
	// OnRead gets the rows before [Outbox.Read] returns them. It may block, to let other work go
	// first. Optional.
	OnRead func(ctx context.Context, rows []OutboxRow) error

	messageBytes int
	known        func() []string
	// seen is a snapshot from the last look, or empty. The next one only reads what has been committed
	// since: neither deleted rows nor long transactions make it slow. It is only valid for one server.
	seen, server string
	// nextSweep is when to look at all rows again. Those from a dump or a replication can be older
	// than any snapshot.
	nextSweep time.Time
	// emptyAt is the snapshot of the last such look that has found nothing.
	emptyAt string
	// backlog has the rows that looks have read, but not returned.
	backlog *backlog
}

// Outbox returns the outbox. messageBytes becomes the largest payload that starling.publish
// accepts, once this gateway reads the outbox. known returns the IDs of the latest messages that
// any gateway has published from it.
func (db *DB) Outbox(messageBytes int, known func() []string) *Outbox {
	return &Outbox{DB: db, messageBytes: messageBytes, known: known, backlog: newBacklog(backlogSize)}
}

// WasUsed reports whether starling.publish was ever called.
func (o *Outbox) WasUsed(ctx context.Context) (wasUsed bool, err error) {
	err = o.outbox.use(ctx, "reading the outbox", func(c *conn) error {
		return c.query(ctx, `SELECT (`+lastOutboxID+`$1) IS NOT NULL`, []any{o.cfg.Schema}, []any{&wasUsed}, nil)
	})
	return wasUsed, err
}

// Pending returns a channel that gets a value when this gateway changes a membership, or waits
// for rows of the outbox. The next poll should then come soon.
func (o *Outbox) Pending() <-chan struct{} { return o.pending }

// Look returns the next committed rows, in the order of the calls of starling.publish, except that
// busy channels and transactions take turns: see [backlog.next]. Rows can be repeated. mine is
// false if another gateway reads the outbox. After that, an error or [Outbox.Rest], Look begins
// again with all rows, first those that were published already.
func (o *Outbox) Look(ctx context.Context) (ids []OutboxRef, mine bool, err error) {
	if o.backlog.isExhausted() {
		o.seen = ""
	}
	if o.seen != "" && o.seen == o.emptyAt && o.outbox.isUnchanged(ctx, o.seen+o.server) {
		if o.OnPoll != nil {
			o.OnPoll(o.seen)
		}
		return nil, true, nil
	}
	o.emptyAt = ""
	known := []string{}
	if o.seen == "" { // reading all rows is only worth it with the lock
		o.backlog = newBacklog(backlogSize)
		if _, mine, err = o.locked(ctx); err != nil || !mine {
			return nil, mine, err
		}
		known = append(known, o.known()...)
	}
	if o.backlog.isFull {
		return o.backlog.next(nil), true, nil
	}
	var id OutboxRef
	into := []any{&id.XID, &id.N, &id.MID, &id.Bytes, &id.channel}
	add := o.backlog.adder()
	found := 0
	each := func() { // after an error or without the lock, the next look discards this backlog
		add(id)
		found++
	}
	list := []statement{{newOutboxRows, []any{maxLook, o.seen}, into, each}}
	server := o.server
	begin := time.Now()
	isSweep := o.seen == "" || begin.After(o.nextSweep) && len(o.backlog.ids) == 0
	if isSweep {
		list = []statement{
			{sql: limitOutbox, args: []any{o.messageBytes}}, {allOutboxRows, []any{maxLook, known, o.cfg.Schema}, into, each},
		}
		defer func() { o.nextSweep = time.Now().Add(min(sweepEvery+sweepShare*time.Since(begin), time.Minute)) }()
	}
	snapshot, locked, err := o.locked(ctx, list...)
	switch {
	case err != nil:
		return nil, mine, err
	case !locked:
		return nil, false, nil
	case server != o.server:
		return o.Look(ctx)
	}
	o.seen = snapshot
	if isSweep && found == 0 {
		o.emptyAt = snapshot
	}
	o.backlog.isFull = o.backlog.isFull || found == maxLook
	return o.backlog.next(known), true, nil
}

// Read returns those of the rows that are still there, in the same order. mine is false if another
// gateway reads the outbox.
func (o *Outbox) Read(ctx context.Context, ids []OutboxRef) (rows []OutboxRow, mine bool, err error) {
	var (
		d OutboxRow
		n int
	)
	into := []any{&n, &d.Channel, &d.Type, &d.Sender, (*[]byte)(&d.Payload), (*[]byte)(&d.Info), &d.About, &d.Stored}
	_, mine, err = o.locked(ctx, statement{readOutboxRows, refArgs(ids), into, func() {
		d.OutboxRef = ids[n-1]
		rows = append(rows, d)
	}})
	if err == nil && mine && len(rows) > 0 && o.OnRead != nil {
		err = o.OnRead(ctx, rows)
	}
	if err != nil || !mine {
		o.seen = ""
		return nil, false, err
	}
	return rows, true, nil
}

// locked tries to take the lock of the outbox, and runs statements in the same round trip. Their
// results only count if mine is true. The snapshot is from before them.
func (o *Outbox) locked(ctx context.Context, list ...statement) (snapshot string, mine bool, err error) {
	server := o.server
	lock := statement{sql: lockOutbox, args: []any{o.schema}, into: []any{&mine, &snapshot, &o.server}}
	err = o.outbox.use(ctx, "reading the outbox", func(c *conn) error {
		return c.readCommitted(ctx, append([]statement{lock}, list...)...)
	})
	mayHaveRestarted := err != nil || server != o.server
	if mayHaveRestarted || !mine {
		o.seen = ""
	}
	if mayHaveRestarted && o.OnRestart != nil {
		o.OnRestart()
	}
	if err == nil && o.OnPoll != nil {
		o.OnPoll(snapshot)
	}
	return snapshot, mine, err
}

// Rest closes the DB's unused connections, when another gateway has taken over.
func (o *Outbox) Rest() {
	if o.OnRest != nil {
		o.OnRest()
	}
	o.seen = ""
	o.pool.reset()
}

// Delete deletes rows that were published. Those with a position in the map, by MID, are moved to
// the table messages, unless they are there. If a position only has a time, the message is stored
// after all others of that millisecond.
func (o *Outbox) Delete(ctx context.Context, ids []OutboxRef, keep map[string]message.Position) error {
	const lowestBoot = 1
	sql, args := deleteOutboxRows, refArgs(ids)
	if len(keep) > 0 {
		var all positions
		for _, id := range ids {
			p := keep[id.MID]
			if p.At > 0 && p.Boot == 0 {
				p = message.Position{At: p.At + 1, Boot: lowestBoot, Number: uint64(id.N)}
			}
			all.add(p)
		}
		sql = moveOutboxRows
		args = append(args, all.at, all.boot, all.number, boot(lowestBoot))
	}
	return o.outbox.use(ctx, "deleting from the outbox", func(c *conn) error {
		var hints hintWrite
		if len(keep) > 0 && o.Hints != nil {
			if err := c.hintsOfMissing(ctx, ids, keep, &hints); err != nil {
				return err
			}
		}
		return c.readCommitted(ctx, append([]statement{{sql: sql, args: args}}, hints.statements()...)...)
	})
}

// hintsOfMissing adds the hints of the rows that [moveOutboxRows] will store. There are rarely any.
func (c *conn) hintsOfMissing(
	ctx context.Context, ids []OutboxRef, keep map[string]message.Position, hints *hintWrite,
) error {
	const missing = `SELECT d.mid, channel, coalesce(sender, ''), payload FROM starling.outbox o, ` + givenOutboxRows + `
		AND (SELECT true FROM starling.messages m WHERE m.mid = d.mid) IS NULL`
	kept := slices.DeleteFunc(slices.Clone(ids), func(id OutboxRef) bool { return keep[id.MID].At == 0 })
	var m message.Message
	return c.query(ctx, missing, refArgs(kept), []any{&m.MID, &m.Channel, &m.From, (*[]byte)(&m.Payload)}, func() {
		hints.add(&m, c.db.hintsOf(m.Channel), true)
	})
}

func refArgs(ids []OutboxRef) []any {
	xids, numbers, mids := make([]uint64, len(ids)), make([]int64, len(ids)), make([]string, len(ids))
	for i, id := range ids {
		xids[i], numbers[i], mids[i] = id.XID, id.N, id.MID
	}
	return []any{xids, numbers, mids}
}

// DropFromOutbox deletes the row of a message that was published, if it is still in the outbox.
func (db *DB) DropFromOutbox(ctx context.Context, mid string) error {
	return db.readers.use(ctx, "deleting from the outbox", func(c *conn) error {
		return c.queryDurably(ctx, `DELETE FROM starling.outbox WHERE mid::text = $1`, []any{mid}, nil, nil)
	})
}
