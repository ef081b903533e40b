package history

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// [rowReader.tryRead] gives up after tryTimeout. While the table still returns pages to other
// requests, it is only busy, so the read gets up to tryLongest.
const tryTimeout, tryLongest = 200 * time.Millisecond, time.Second

// A rowReader reads single rows, and limits how long optional reads may delay a client.
type rowReader struct {
	db       *postgres.DB
	archiver *archiver.Archiver
	// lastPage is when the table last returned a page, or nil.
	lastPage atomic.Pointer[time.Time]
}

// notePage records that the table has returned a page.
func (r *rowReader) notePage() { r.lastPage.Store(new(time.Now())) }

// isAway reports whether this gateway cannot connect to the database.
func (r *rowReader) isAway() bool {
	f := r.archiver.Failure()
	return f != nil && !r.archiver.Reaches() && postgres.Reason(f.Err) == postgres.ErrUnavailable
}

// tryRead runs a read of the table that a client can do without. A database that hangs hardly
// delays the client, and one that is away not at all. It ignores the deadline of ctx, which others
// may have used up.
func (r *rowReader) tryRead(ctx context.Context, read func(ctx context.Context) error) error {
	if r.isAway() {
		return ErrDatabase
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), tryLongest)
	defer cancel()
	var giveUp func()
	giveUp = func() {
		last := r.lastPage.Load()
		isOnlyBusy := last != nil && time.Since(*last) < tryTimeout
		if isOnlyBusy && ctx.Err() == nil {
			time.AfterFunc(tryTimeout-time.Since(*last), giveUp)
		} else {
			cancel()
		}
	}
	timer := time.AfterFunc(tryTimeout, giveUp)
	defer timer.Stop()
	err := read(ctx)
	if !errors.Is(err, ErrBehind) { // that is no fault of the database
		r.archiver.Count(err)
	}
	return err
}

// withRow calls use with the row of a message, if it has one.
func (r *rowReader) withRow(ctx context.Context, m *message.Message, use func(row *message.Message)) error {
	row, err := r.db.Find(ctx, m.Channel, m.MID)
	if err == nil {
		use(&row)
	} else if !errors.Is(err, postgres.ErrUnknown) {
		return err
	}
	return nil
}

// applyRow updates a message to the version in its row. If an instance outside the mesh writes to
// the archive, it waits until ctx is done. Otherwise, it soon gives up: see [rowReader.tryRead].
func (r *rowReader) applyRow(ctx context.Context, m *message.Message) error {
	read := func(ctx context.Context) error {
		return r.withRow(ctx, m, func(row *message.Message) { message.Apply(m, row) })
	}
	if r.archiver.IsShared() {
		return read(ctx)
	}
	return r.tryRead(ctx, read)
}

// atRowPosition returns a message with the position of its row, which may be that of another copy.
// Without a row, or after an error, the message keeps its own position.
func (r *rowReader) atRowPosition(ctx context.Context, m *message.Message) (*message.Message, error) {
	placed := *m
	err := r.withRow(ctx, m, func(row *message.Message) { placed.Position = row.Position })
	return &placed, err
}
