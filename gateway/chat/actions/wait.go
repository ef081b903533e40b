package actions

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// A Read is a request for stored messages. With only a reader, it waits if that reader is heavy.
type Read struct {
	Reader string
	// Shared is a comparable key that is equal for requests that share their statements. Optional.
	Shared any
	// alone is the type of a request that can keep the database busy for long.
	alone protocol.RequestType
	// isTotal gives an inbox's total a line of its own, because entries must not wait for it.
	isTotal bool
	// needsAdmission is false for large requests, inboxes and searches, which have other queues.
	needsAdmission bool
}

// ArchiveRead returns the read for a member's request that may use the archive.
func ArchiveRead(member string, r *protocol.Request, shared any) Read {
	cost, expected := allowance.CostOf(r.Type), 0
	switch r.Type {
	case protocol.History:
		expected = CostOfLimit(r.Limit)
	case protocol.Unread:
		expected = CostOfChannels(len(r.Channels))
	default:
	}
	read := Read{Reader: member, Shared: shared, needsAdmission: cost.InCrowd && expected <= largeRequest}
	if cost.IsSlow != nil && cost.IsSlow(r) {
		read.alone, read.isTotal = r.Type, r.Total
	}
	return read
}

// Wait returns once a read may begin its [MaxWait]. The read waits for the same slow kind of read
// on the reader's other connections, and for its turn if the reader is heavy. Both together may
// take until [MaxReadDelay] after its arrival. Then it waits while a crowd reads the archive.
// Unless Wait fails, the caller must call leave after the read, and [Budget.Spend] before that.
func (b *Budget) Wait(ctx context.Context, r Read, arrived time.Time) (leave func(), _ *protocol.Error) {
	latest := arrived.Add(MaxReadDelay)
	leaveLine, ok := b.enterLine(ctx, line{r.Reader, r.alone, r.isTotal}, latest)
	if !ok {
		return nil, b.Refuse()
	}
	wait, ok := b.reserve(r.Reader, time.Until(latest))
	if !ok {
		leaveLine()
		return nil, b.Refuse()
	}
	b.noteDelay(wait)
	sleep.For(ctx, wait)
	if !r.needsAdmission {
		return leaveLine, nil
	}
	begin := time.Now()
	leaveCrowd, ok := b.admission.enter(ctx, r.Reader, r.Shared)
	b.noteDelay(time.Since(begin))
	if !ok {
		leaveLine()
		return nil, b.Postpone(unavailable("too many clients are reading stored messages: try again later"))
	}
	return func() {
		leaveCrowd()
		leaveLine()
	}, nil
}

// announce adds a large join to [allowance.Joining], or all of a member's connections could begin
// before any of them is charged. Most read far less than their limit, or only recover. So it first
// waits for the member's other ones, instead of making the member heavy.
func (b *Budget) announce(ctx context.Context, member string, expected int) {
	members, begin := b.actions.members, time.Now()
	defer func() { b.noteDelay(time.Since(begin)) }()
	for pause := time.Millisecond; !members.AddJoining(member, expected); pause = min(2*pause, announcePause) {
		if b.IsHeavy(member) || time.Since(begin) >= MaxReadDelay || !sleep.For(ctx, pause) {
			members.Add(member, allowance.Joining, expected)
			return
		}
	}
}

// announcePause is the longest time between two attempts of [Budget.announce].
const announcePause = 50 * time.Millisecond

// delay is like [Budget.Wait] for a join that has begun. That has passed [Client.AdmitReplay], so
// it only fails if many others have done so at the same moment.
func (b *Budget) delay(ctx context.Context, reader string) (hasTurn bool) {
	wait, ok := b.reserve(reader, 2*MaxReadDelay)
	if !ok {
		b.actions.opts.OnLimit("storedReads")
	}
	b.noteDelay(wait)
	sleep.For(ctx, wait)
	return ok
}

// noteDelay leaves out the time that taking a free turn needs.
func (b *Budget) noteDelay(d time.Duration) {
	if d >= time.Millisecond {
		b.actions.metrics.readsDelayed.Add(d.Seconds())
	}
}

// A line has a reader's slow requests of one type. They run one at a time, or a member with many
// connections would fill the database's queue before any cost is known.
type line struct {
	reader  string
	request protocol.RequestType
	isTotal bool
}

// enterLine waits until a line is free, unless it has no type. It gives up at the time latest.
func (b *Budget) enterLine(ctx context.Context, l line, latest time.Time) (leave func(), ok bool) {
	if l.request == "" {
		return func() {}, true
	}
	own := make(chan struct{})
	for {
		b.mu.Lock()
		other := b.busy[l]
		if other == nil {
			b.busy[l] = own
		}
		b.mu.Unlock()
		if other == nil {
			break
		}
		begin, isFree := time.Now(), false
		select {
		case <-other:
			isFree = true
		case <-time.After(time.Until(latest)):
		case <-ctx.Done():
		}
		b.noteDelay(time.Since(begin))
		if !isFree {
			return nil, false
		}
	}
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.busy, l)
		close(own)
	}, true
}

// enterArchive lets only one large request read the archive at a time, so that ordinary ones always
// find a connection. It is not part of [Budget.Wait], because the memory answers many large joins.
// It waits until ctx is done at most. The caller must call leave after reading.
func (b *Budget) enterArchive(ctx context.Context, expected int) (leave func()) {
	if expected <= largeRequest {
		return func() {}
	}
	begin := time.Now()
	defer func() { b.noteDelay(time.Since(begin)) }()
	if !b.large.EnterBy(ctx, begin.Add(MaxWait)) {
		return func() {}
	}
	return b.large.Leave
}

// admit returns [Budget.enterArchive] for a [history.Query], or nil if the request is not large.
func (b *Budget) admit(expected int) func(context.Context) (leave func()) {
	if expected <= largeRequest {
		return nil
	}
	return func(ctx context.Context) (leave func()) { return b.enterArchive(ctx, expected) }
}
