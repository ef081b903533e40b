// Package outbox publishes the messages that backends have put into the database in transactions
// of their own, with starling.publish.
//
// One gateway polls for all, and the others hold no connection: see election.go. A row is deleted
// once the other gateways have its message, and once that is stored, if its channel is kept. If the
// gateway stops in between, the next one publishes the message again, with its ID as idempotency
// key. Nobody gets it twice, because:
//
//   - rows are deleted in the order of publishing, and at most maxPending are waiting for that;
//   - every gateway remembers more IDs than that, for any time: see [dedupe.MaxOutboxIDs];
//   - a new gateway copies the history, and the IDs of messages that have left it;
//   - the next gateway begins with the rows whose IDs it remembers;
//   - a row whose message is in the archive is only deleted;
//   - a gateway that was paused asks the others, and reads its rows again.
//
// Polls are only quick while backends use SQL: see idle.go.
package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/worker"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/mesh"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

const (
	// pollPause is the time between two looks into the outbox, and retryPause that after an error.
	pollPause, retryPause = 50 * time.Millisecond, 500 * time.Millisecond
	// tryPause is the time between two attempts of all gateways together while nobody polls.
	tryPause = 100 * time.Millisecond
	// timeout limits an operation of the database.
	timeout = 5 * time.Second
	// staleAfter is how long rows are published after they were read. By then, another gateway may
	// have taken over.
	staleAfter = time.Second
	// finishTimeout limits how long a gateway that stops waits for the last confirmations.
	finishTimeout = 2 * time.Second
	// maxPending limits the rows that were published, but not deleted.
	maxPending = dedupe.MaxOutboxIDs * 3 / 4
	// maxBatch limits the rows that are read or deleted together. maxCost limits the latter's
	// [row.cost], in case their messages must be stored, too.
	maxBatch, maxCost = 1000, 5000
)

// A Table is the outbox in the database: see [postgres.Outbox].
type Table interface {
	Prepare(ctx context.Context) error
	Look(ctx context.Context) (ids []postgres.OutboxRef, mine bool, err error)
	Read(ctx context.Context, ids []postgres.OutboxRef) (rows []postgres.OutboxRow, mine bool, err error)
	Delete(ctx context.Context, ids []postgres.OutboxRef, keep map[string]message.Position) error
	Rest()
	WasUsed(ctx context.Context) (bool, error)
	Pending() <-chan struct{}
}

// Actions publish messages: see [actions.Actions].
type Actions interface {
	HasHistory(channel string) bool
	IsKept(channel string) bool
	Hints(channel string) message.Hints
	AwaitRoom()
	Publish(m actions.Message) (mid string, duplicate bool, err error)
	WhenStored(channel string, answered func(partial bool))
}

// A Cluster connects the gateways: see [mesh.Mesh].
type Cluster interface {
	ask.Cluster
	Flush(ctx context.Context) error
	Status() mesh.Status
}

// Options configure an [Outbox]. All fields except Cluster are required.
type Options struct {
	Table   Table
	Actions Actions
	Boot    hub.Boot
	// Cluster is nil for a standalone gateway.
	Cluster Cluster
	// Answers gets the handlers for questions from other gateways.
	Answers ask.Handlers
	// IsArchiver reports whether this gateway writes to the archive.
	IsArchiver func() bool
	// Yields reports whether this gateway may store fewer messages than the others, as after a typo in
	// its rules. It then only polls if none of them does.
	Yields func() bool
	// IsDeleted reports whether a message was deleted recently. Its row must not bring it back.
	IsDeleted func(channel, mid string) bool
	// HasLeft reports whether a message was published and has left the history, possibly before this
	// gateway started.
	HasLeft func(channel, mid string) bool
	// PositionOf returns the position of a message that is in memory.
	PositionOf func(channel, mid string) (p message.Position, found bool)
	// MessageBytes limits payloads.
	MessageBytes int
	// Logger is for messages that backends can trigger at any rate.
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// An Outbox publishes messages from the database.
type Outbox struct {
	opts     Options
	refused  prometheus.Counter
	election election
	// queue has the rows to publish next, patience limits the look for more, and unixMilli is that of
	// the last row. isLate is set if the last rows were stale at once. Only [Outbox.poll] uses them.
	queue     []postgres.OutboxRef
	patience  time.Duration
	unixMilli int64
	isLate    bool
	// reading and deleting are the sizes of the next batches.
	reading, deleting worker.Stride
	// published wakes [Outbox.confirm].
	published chan struct{}
	// asked ends an idle pause. askedAt is when a gateway last asked for a poll.
	asked   chan struct{}
	askedAt atomic.Pointer[time.Time]

	mu sync.Mutex
	// pending has the rows that were published, but not deleted, oldest first.
	pending []row
	// works is when any gateway last read the outbox. failure is why this one cannot.
	works   time.Time
	failure failure.Tracker
}

// A row was published, but not deleted. Its channel is empty if there was nothing to publish.
type row struct {
	postgres.OutboxRef
	channel string
	at      time.Time
	// position is where a kept channel lists the message. If the message is not in memory, only the
	// time is set. Those times never decrease from one row to the next.
	position message.Position
	// cost is [message.Hints.Rows].
	cost int
}

// New returns an outbox. It does nothing before [Outbox.Run].
func New(opts Options) *Outbox {
	o := &Outbox{
		opts: opts, patience: timeout, works: time.Now(),
		published: make(chan struct{}, 1), asked: make(chan struct{}, 1),
		election: election{
			cluster: opts.Cluster, boot: opts.Boot.String(), isArchiver: opts.IsArchiver, yields: opts.Yields,
			heartbeats: make(map[string]heartbeat),
		},
		refused: meter.NewSet(opts.Registerer, "starling_outbox_").Counter("refused_total",
			"Messages that were deleted from the outbox because they were invalid. The log says why."),
	}
	o.failure.Messages = failure.Messages{
		Logger: opts.Logger, Level: slog.LevelError, Failed: "outbox failed", Recovered: "outbox works again",
		Cause: func(err error) string { return string(postgres.Reason(err)) },
	}
	ask.Hear(askHeartbeat, opts.Answers, o.election.hear)
	ask.Hear(askPoll, opts.Answers, func(ask.None) { o.pollSoon() })
	opts.Registerer.MustRegister(postgres.BehindGauge("outbox", o.Behind))
	return o
}

// Behind returns for how long the oldest message has been waiting, or for how long the outbox could
// not be read.
func (o *Outbox) Behind() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	var behind time.Duration
	if o.failure.Err() != nil {
		behind = time.Since(o.works)
	}
	if len(o.pending) > 0 {
		behind = max(behind, time.Since(o.pending[0].at))
	}
	return behind.Truncate(time.Millisecond)
}

// Failure returns why the outbox cannot be read, and since when, or nil.
func (o *Outbox) Failure() (since time.Time, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.works, o.failure.Err()
}

// Run publishes messages until ctx is done. Call it once this gateway knows the others.
func (o *Outbox) Run(ctx context.Context) {
	ending, end := context.WithCancel(context.WithoutCancel(ctx))
	var confirming, telling sync.WaitGroup
	confirming.Go(func() { o.confirm(ending) })
	telling.Go(func() { o.election.renew(ending) })
	telling.Go(func() { o.askForPolls(ctx) })
	o.poll(ctx)
	close(o.published)
	defer time.AfterFunc(finishTimeout, end).Stop()
	confirming.Wait()
	end()
	telling.Wait()
}

// poll publishes messages whenever it is this gateway's turn, until ctx is done.
func (o *Outbox) poll(ctx context.Context) {
	for o.record(ctx, sleep.AtMost(ctx, timeout, o.prepare)) != nil {
		if !sleep.For(ctx, retryPause) {
			return
		}
	}
	o.election.waiting = time.Now()
	for rests := false; ctx.Err() == nil; {
		mine, taken, others := o.election.check()
		if !mine {
			if !rests {
				o.opts.Table.Rest()
			}
			o.queue, rests = nil, true
			o.standBy(ctx, taken)
			continue
		}
		rests = false
		if busy, err := o.step(ctx); o.record(ctx, err) != nil {
			o.election.giveUp()
			o.queue = nil
			sleep.For(ctx, max(retryPause, time.Duration(others)*tryPause))
		} else if !busy {
			o.pause(ctx, pollPause)
		}
	}
}

// prepare checks that this gateway could take over. If backends have ever published from SQL, they
// may have done so just before its start.
func (o *Outbox) prepare(ctx context.Context) error {
	if err := o.opts.Table.Prepare(ctx); err != nil {
		return err
	}
	wasUsed, err := o.opts.Table.WasUsed(ctx)
	if wasUsed {
		o.election.usage.note(0)
	}
	return err
}

// standBy waits until the election must be checked again. taken is set if another gateway polls.
func (o *Outbox) standBy(ctx context.Context, taken bool) {
	if !taken {
		sleep.For(ctx, sleep.ToBeat(tryPause))
		return
	}
	_ = o.record(ctx, nil)
	o.pause(ctx, tryPause)
	o.election.waiting = time.Now().Add(-tryPause) // or all gateways would be due after an idle pause
}

// record records whether the outbox could be read, and returns the error.
func (o *Outbox) record(ctx context.Context, err error) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case ctx.Err() != nil:
	case err == nil:
		o.works = time.Now()
		o.failure.Note(nil)
	default:
		o.failure.Note(err, "reason", string(postgres.Reason(err)))
	}
	return err
}

// step looks for new rows, or publishes some of those that it has found. busy reports whether the
// next step is due at once.
func (o *Outbox) step(ctx context.Context) (busy bool, err error) {
	if o.failure.Err() != nil { // the tables may be gone
		if err := sleep.AtMost(ctx, timeout, o.opts.Table.Prepare); err != nil {
			return false, err
		}
	}
	if len(o.queue) == 0 {
		err = o.look(ctx)
		return len(o.queue) > 0, err
	}
	o.mu.Lock()
	batch := firstBatch(o.queue, min(maxPending-len(o.pending), o.reading.Size(maxBatch)))
	o.mu.Unlock()
	begin := time.Now()
	reading, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	// Even an empty batch shows whether another gateway should take over.
	var (
		rows []postgres.OutboxRow
		mine bool
	)
	err = o.reading.Take(reading, maxBatch, func(int) (_ int, err error) {
		rows, mine, err = o.opts.Table.Read(reading, batch)
		return len(batch), err
	})
	if err != nil || !mine {
		o.queue = nil
		return false, err
	}
	if len(rows) > 0 {
		o.opts.Actions.AwaitRoom()
	}
	o.election.hold(ctx, staleAfter)
	// One late result can mean that this process was paused, so the rows are read again. If that is
	// late, too, the database or the clients are slow, and hold has just asked the other gateways.
	wasLate := o.isLate
	o.isLate = time.Since(begin) > staleAfter
	if o.isLate && wasLate {
		begin = time.Now()
	}
	done := len(batch)
	for i, d := range rows {
		if i > 0 {
			o.opts.Actions.AwaitRoom()
		}
		if ctx.Err() != nil || o.election.challenged.Load() || time.Since(begin) > staleAfter {
			done = slices.Index(batch, d.OutboxRef)
			break
		}
		o.publish(&d)
	}
	o.queue = o.queue[done:]
	return len(batch) > 0, nil
}

// firstBatch returns up to room rows that are small enough to be read together.
func firstBatch(ids []postgres.OutboxRef, room int) []postgres.OutboxRef {
	const maxBytes = 1 << 20
	n := 0
	for size := 0; n < min(len(ids), room) && size < maxBytes; n++ {
		size += ids[n].Bytes
	}
	return ids[:n]
}

// look fills the queue with the new rows.
func (o *Outbox) look(ctx context.Context) error {
	looking, cancel := context.WithTimeout(ctx, o.patience)
	defer cancel()
	ids, mine, err := o.opts.Table.Look(looking)
	if err != nil {
		if mine && looking.Err() != nil { // the database answers, but has millions of rows to sort
			o.patience *= 2
		}
		return err
	}
	// The lock may belong to a gateway outside this mesh. Then this one tries for all others.
	o.election.hold(ctx, idlePause+staleAfter/2)
	if len(ids) == 0 {
		o.patience = timeout
		return nil
	}
	o.election.usage.note(0)
	o.mu.Lock()
	defer o.mu.Unlock()
	pending := make(map[string]bool, len(o.pending))
	for _, r := range o.pending {
		pending[r.MID] = true
	}
	o.queue = slices.DeleteFunc(ids, func(id postgres.OutboxRef) bool { return pending[id.MID] })
	return nil
}

// publish publishes a row's message, unless it is stored or deleted, and has the row deleted.
func (o *Outbox) publish(d *postgres.OutboxRow) {
	r := row{OutboxRef: d.OutboxRef, cost: o.opts.Actions.Hints(d.Channel).Rows(d.Payload, false)}
	if !d.Stored && !o.opts.IsDeleted(d.Channel, d.MID) {
		r.channel = d.Channel
		if err := o.send(d); err != nil {
			r.channel = ""
			o.refused.Inc()
			o.opts.Logger.Error("message in the outbox refused and deleted",
				"mid", d.MID, "channel", d.Channel, "type", d.Type, "error", err)
		}
	}
	r.at = time.Now()
	o.unixMilli = max(o.unixMilli, r.at.UnixMilli())
	r.position.At = o.unixMilli
	if r.channel != "" && o.opts.Actions.IsKept(r.channel) {
		if p, found := o.opts.PositionOf(r.channel, r.MID); found {
			r.position = p
		}
	}
	o.mu.Lock()
	o.pending = append(o.pending, r)
	o.mu.Unlock()
	sleep.Wake(o.published)
}

func (o *Outbox) send(d *postgres.OutboxRow) error {
	if o.opts.HasLeft(d.Channel, d.MID) {
		return nil
	}
	if len(d.Payload) > o.opts.MessageBytes {
		return fmt.Errorf("payload has %d bytes, over the limit of %d (spec.capacity.messageBytes)",
			len(d.Payload), o.opts.MessageBytes)
	}
	if !json.Valid(d.Payload) { // PostgreSQL accepts more levels
		return errors.New("payload is nested too deeply")
	}
	if d.Sender != "" {
		if err := hub.CheckName("sender", d.Sender); err != nil {
			return err
		}
	}
	if d.About != "" && !o.opts.Actions.HasHistory(d.Channel) {
		return errors.New("about needs a channel with history")
	}
	protocol.RepairSurrogates(d.Payload)
	protocol.RepairSurrogates(d.Info)
	_, _, err := o.opts.Actions.Publish(actions.Message{
		Channel: d.Channel, Type: d.Type, Payload: d.Payload, MID: d.MID,
		Scope: hub.PublishOptions{From: d.Sender, Key: d.MID, Info: string(d.Info), About: d.About},
	})
	return err
}
