package actions

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// The archive stores the messages of all members in order, so one member's backlog delays
// everybody. Each member may add storedBurst rows, in the unit of [message.Hints.Rows]. That
// allowance is renewed at once if at most smallBacklog rows of this gateway wait, and otherwise
// slowly.
const storedBurst, storedPerSecond, smallBacklog = 500, 100, 250

// During an outage, pausing a member does not help the others, and a bot that serves many rooms
// would fall behind in all of them. So each member first uses a reserve of up to about 10 MB.
const reserveRows, reservePerSecond = 10_000, 10

// maxChangeDelay is how long after its arrival a change may still wait for that allowance. The
// connection's later joins and queries wait with it.
const maxChangeDelay = 5 * time.Second

func newAllowance(burst, perSecond int) *limits.Keyed[string] {
	return limits.NewKeyed[string](limits.KeyedOptions{PerSecond: perSecond, Burst: burst, MaxKeys: limits.ManyKeys})
}

// PacePublish pauses a member who publishes faster than the archive stores, and refuses the message
// if [MaxWait] is not enough. Call it right before [Client.Publish], so that the backlog includes
// all earlier messages.
func (c *Client) PacePublish(m *Message) *protocol.Error {
	a := c.actions
	if m.Scope.Signal != nil || !a.IsKept(m.Channel) {
		return nil
	}
	wait := a.awaitStoring(a.ctx, c.memberIn(m.Channel), a.Hints(m.Channel).Rows(m.Payload, false))
	return a.tooFarAhead(protocol.CodeRateLimited, wait)
}

// paceChange is like [Client.PacePublish] for a change. Call it after the target has been found, or
// a connection could queue thousands while the backlog is still small. It refuses with
// "unavailable", because "rate_limited" would make clients hold back their new messages, too.
func (a *Actions) paceChange(ctx context.Context, change ChangeRequest, mayBlock bool) *protocol.Error {
	if change.arrived.IsZero() || !a.IsKept(change.Channel) {
		return nil
	}
	rows := a.opts.History.ChangeRows(change.Channel, change.MID, change.Payload)
	if mayBlock {
		ctx, cancel := context.WithDeadline(ctx, change.arrived.Add(maxChangeDelay))
		defer cancel()
		return a.tooFarAhead(protocol.CodeUnavailable, a.awaitStoring(ctx, change.By, rows))
	}
	if a.takeRows(change.By, rows) > 0 {
		return ErrMustWait
	}
	return nil
}

// takeRows uses some of a member's allowance, or returns how long to wait instead.
func (a *Actions) takeRows(member string, rows int) (wait time.Duration) {
	if a.opts.History.IsArchiveDown() && a.reserves.TakeN(member, rows, time.Now()) == 0 {
		return 0
	}
	wait = a.writers.TakeN(member, rows, time.Now())
	if wait == 0 || a.opts.History.HasBacklog(smallBacklog) {
		return wait
	}
	a.writers.Forget(member)
	return a.writers.TakeN(member, rows, time.Now())
}

// awaitStoring repeats [Actions.takeRows] for up to [MaxWait], or until ctx is done.
func (a *Actions) awaitStoring(ctx context.Context, member string, rows int) (wait time.Duration) {
	var waited time.Duration
	for {
		wait = a.takeRows(member, rows)
		if wait == 0 || waited >= MaxWait || ctx.Err() != nil {
			return wait
		}
		// The backlog is usually gone within milliseconds. Doubling keeps a long wait cheap.
		pause := min(wait, max(waited, 2*time.Millisecond), MaxWait-waited)
		sleep.For(ctx, pause)
		a.metrics.paced.Add(pause.Seconds())
		waited += pause
	}
}

// tooFarAhead returns the error for a member who would still have to wait, or nil if wait is 0.
func (a *Actions) tooFarAhead(code protocol.ErrorCode, wait time.Duration) *protocol.Error {
	if wait == 0 {
		return nil
	}
	a.opts.OnLimit("storedWrites")
	return protocol.Errorf(code, "this member sends faster than the database stores: try again later").
		WithRetryAfter(jitter(wait))
}
