package actions

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// smallBacklog is how many of this gateway's rows may wait for the archive without delaying others.
// Up to that, [allowance.Storing] is refilled at once. Rows are those of [message.Hints.Rows].
const smallBacklog = 250

// maxChangeDelay is how long after its arrival a change may still wait for that allowance. The
// connection's later joins and queries wait with it.
const maxChangeDelay = 5 * time.Second

// PacePublish pauses a member who publishes faster than the archive stores, and refuses the message
// if [MaxWait] is not enough. Call it right before [Client.Publish], so that the backlog includes
// all earlier messages.
func (c *Client) PacePublish(m *Message) *protocol.Error {
	a := c.actions
	if m.Scope.Signal != nil || m.repeats != "" || !a.IsKept(m.Channel) {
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
	if a.opts.History.IsArchiveDown() && a.members.Take(member, allowance.Reserve, rows) == 0 {
		return 0
	}
	wait = a.members.Take(member, allowance.Storing, rows)
	if wait == 0 || a.opts.History.HasBacklog(smallBacklog) {
		return wait
	}
	a.members.Refill(member, allowance.Storing)
	return a.members.Take(member, allowance.Storing, rows)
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
	scope := protocol.ScopeConnection
	if code == protocol.CodeUnavailable {
		scope = protocol.ScopeRequest
	}
	return protocol.Errorf(code, "this member sends faster than the database stores: try again later").
		WithRetryAfter(jitter(wait)).Because(protocol.ReasonStoring, scope)
}
