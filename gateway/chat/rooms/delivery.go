package rooms

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// A delivery has the notices of one claim.
type delivery struct {
	batch webhooks.Batch
	// sent are in the batch. Of the others, some are done, and some have to be claimed again.
	sent, done, again []*postgres.Notice
	// rooms has the room of each notice in the batch.
	rooms []*stop
}

// deliver sends the notices that are still needed, and saves what has become of them. If the
// endpoint takes unusually long, it returns early, so that other notices overtake this request.
func (c *courier) deliver(ctx context.Context, list []*postgres.Notice) {
	d := c.pack(list)
	if len(d.sent) == 0 {
		c.settle(ctx, d)
		return
	}
	attempt, ended := c.failures.begin(d.sent, time.Now()), make(chan struct{})
	overdue := time.NewTimer(c.line.Patience(&d.batch))
	defer overdue.Stop()
	c.open++
	c.requests.Go(func() {
		defer close(ended)
		outcomes, isHandled := c.line.Send(ctx, &d.batch)
		settled := c.receipts.add(d.sent, outcomes) // before the lock, which a pass can hold for long
		defer settled()
		c.mu.Lock()
		defer c.mu.Unlock()
		c.open--
		c.conclude(d, attempt, outcomes, isHandled)
		c.settle(ctx, d)
	})
	c.mu.Unlock()
	defer c.mu.Lock()
	select {
	case <-ended:
	case <-overdue.C:
		c.line.Overtake()
	}
}

// conclude applies the endpoint's answer to the notices that were sent.
func (c *courier) conclude(d *delivery, a attempt, outcomes []webhooks.Outcome, isHandled bool) {
	now := time.Now()
	// If eight requests hang in one outage, only the first of them makes the pause longer.
	if isNews := !a.began.Before(c.concluded); isNews || isHandled {
		c.concluded = now
		if !isHandled {
			c.slowDown(d, outcomes[0], now)
		}
	}
	isHopeless := c.failures.end(a, outcomes, now)
	for i, n := range d.sent {
		switch outcomes[i] {
		case webhooks.Delivered:
			d.rooms[i].failures = 0
			d.done = append(d.done, n)
			continue
		case webhooks.Postponed:
		case webhooks.Suspected:
			n.Attempts++
		case webhooks.Refused, webhooks.Failed:
			n.Attempts++
			n.Due = now.Add(webhooks.Pause(n.Attempts)).UnixMilli()
		}
		if !isHopeless[i] {
			d.again = append(d.again, n)
			continue
		}
		c.opts.Notices.Drop()
		c.opts.Logger.Warn("notice given up", "channel", n.Channel, "member", n.Member, "attempts", n.Attempts)
		d.done = append(d.done, n)
	}
}

// settle saves in the table which notices are done, and when the others are due.
func (c *courier) settle(ctx context.Context, d *delivery) {
	for _, n := range d.done {
		delete(c.failures.since, n.Membership)
	}
	save := func(ctx context.Context) error { return c.opts.DB.SettleNotices(ctx, d.done, d.again) }
	// Without this, delivered notices would be sent again.
	for c.failed("notices", sleep.AtMost(ctx, timeout, save)) && sleep.For(ctx, retryPause) {
	}
	for _, n := range d.again {
		c.notifier.schedule("", postgres.Waiting{Channel: n.Channel, IsRetry: n.Attempts > 0, Due: n.Due})
	}
}

// pack puts the notices that can be sent now into a batch.
func (c *courier) pack(list []*postgres.Notice) *delivery {
	h, d := c.opts.History, new(delivery)
	for _, n := range list {
		if n.Unread == 0 || n.Last != nil && c.receipts.has(n.Member, n.Last.MID) {
			d.done = append(d.done, n)
			continue
		}
		if n.First == nil || n.Last == nil || d.batch.IsFull() {
			d.again = append(d.again, n)
			continue
		}
		first, last := h.Current(*n.First), h.Current(*n.Last)
		isApart, heldUntil := c.failures.standing(n.Member, time.Now())
		switch read := h.LatestRead(postgres.Read{Member: n.Member, Channel: n.Channel}); {
		case read.Compare(last.Position) >= 0: // the database does not know yet
			d.done = append(d.done, n)
		case time.Since(time.UnixMilli(last.At)) > c.opts.UnreadAfter+maxLate:
			c.opts.Notices.Drop()
			d.done = append(d.done, n)
		case first.IsDeleted() || last.IsDeleted(): // nor this
			n.Due = time.Now().Add(retryPause).UnixMilli()
			d.again = append(d.again, n)
		case isApart && !c.isRetry:
			n.Attempts++
			d.again = append(d.again, n)
		case time.Now().Before(heldUntil):
			n.Due = heldUntil.UnixMilli()
			d.again = append(d.again, n)
		default:
			d.batch.Add(n.Member, n.Unread, first, last)
			d.sent, d.rooms = append(d.sent, n), append(d.rooms, c.stops[n.Channel])
		}
	}
	return d
}

// slowDown pauses whatever may have caused the failure of a whole request: a member or a room if it
// has failed before, and otherwise all notices of this courier.
func (c *courier) slowDown(d *delivery, outcome webhooks.Outcome, now time.Time) {
	room := d.rooms[0]
	_, isFailing := c.failures.members[d.sent[0].Member]
	switch {
	case outcome == webhooks.Postponed, d.rooms[len(d.rooms)-1] != room:
		c.line.BackOff()
	case isFailing: // the notice has its own pause
	case room.failures == 0:
		room.failures++
		c.line.BackOff()
	default:
		room.heldUntil = now.Add(webhooks.Pause(room.failures))
		room.failures++
	}
}
