package client

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	// maxAttempts limits how often a publish is sent. If that many connections break, the publish
	// itself may be the cause.
	maxAttempts = 5
	// retryWindow is how long after the first attempt a publish may be sent again. Gateways forget
	// keys after 2 minutes.
	retryWindow = 100 * time.Second
	// receiptBytes is the approximate size of a publish without its payload.
	receiptBytes = 256
	// envelopeBytes is enough for a frame's type and id, and the age of a late retry.
	envelopeBytes = 64
)

// A publishQueue has a channel's publishes, edits and deletions without an answer, in order. All
// that are in flight are on one connection.
type publishQueue struct {
	queued     []*Receipt
	inFlight   []*Receipt
	inFlightOn *conn
	// After a refusal that concerns only this channel, it pauses until pausedUntil, and then has a
	// window like that of a [throttle]. The window is 0 again once the queue has been empty.
	pausedUntil time.Time
	window      float64
}

func (r *Receipt) size() int { return receiptBytes + len(r.payload) }

// enqueue queues a request and sends it if that is possible. The caller holds the client's lock.
func (ch *Channel) enqueue(r *Receipt) error {
	if ch.endErr != nil {
		return ch.endErr
	}
	if !ch.hasRoom(r.size()) {
		return fmt.Errorf("%w: the limit is %d bytes", ErrQueueFull, ch.c.opts.PublishQueueBytes)
	}
	if len(ch.queued)+len(ch.inFlight) == 0 && !ch.isPaused() {
		ch.window = 0
	}
	if r.slot != "" {
		ch.replaceOlder(r)
	}
	r.done = make(chan struct{})
	ch.c.queued += r.size()
	ch.queued = append(ch.queued, r)
	ch.sendQueued()
	if i := slices.Index(ch.queued, r); r.once && i >= 0 {
		ch.queued = slices.Delete(ch.queued, i, i+1)
		r.resolve("", ErrDropped)
	}
	return nil
}

// hasRoom reports whether a request fits into the client's queue. Requests that wait for a reason
// of their own channel take no room from other channels. Those of a channel that waits for answers
// count half, because it may have a slow check.
func (ch *Channel) hasRoom(size int) bool {
	used := ch.c.queued
	fits := func() bool { return used == 0 || used+size <= ch.c.opts.PublishQueueBytes }
	if fits() {
		return true
	}
	isJoined := ch.newestJoined() != nil
	for _, other := range ch.c.channels {
		switch {
		case other == ch:
		case other.window > 0, isJoined && other.newestJoined() == nil:
			used -= other.bytes()
		case len(other.inFlight) > 0:
			used -= other.bytes() / 2
		}
	}
	return fits()
}

func (q *publishQueue) bytes() (n int) {
	for _, r := range slices.Concat(q.queued, q.inFlight) {
		n += r.size()
	}
	return n
}

func (q *publishQueue) isPaused() bool { return time.Now().Before(q.pausedUntil) }

// replaceOlder lets r replace older requests of the same type and slot. Those in flight are not
// sent again, so that they cannot overwrite r.
func (ch *Channel) replaceOlder(r *Receipt) {
	for _, old := range ch.inFlight {
		if old.typ == r.typ && old.slot == r.slot {
			old.newer = r
		}
	}
	ch.queued = slices.DeleteFunc(ch.queued, func(old *Receipt) bool {
		if old.typ != r.typ || old.slot != r.slot {
			return false
		}
		old.newer = r
		old.yield()
		return true
	})
}

// yield ends a request that a newer one has replaced. A signal is dropped, and an edit has the same
// outcome as the newer one.
func (r *Receipt) yield() {
	switch newer := r.newer; {
	case r.typ == "publish":
		r.resolve("", ErrDropped)
	case newer.resolved:
		r.rev = newer.rev
		r.resolve(newer.mid, newer.err)
	default:
		r.ch.c.queued -= len(r.payload)
		r.payload = nil
		newer.replaced = append(newer.replaced, r)
	}
}

// sendQueued sends the channel's queued publishes as far as the throttle allows.
func (ch *Channel) sendQueued() {
	if ch.c.throttle.isLimiting() {
		ch.c.sendAllQueued() // other channels may have older publishes
		return
	}
	for target := ch.target(); target != nil && ch.c.throttle.allows(len(ch.inFlight)); {
		i := ch.next()
		if i < 0 {
			return
		}
		ch.send(i, target)
	}
}

// next returns the index of the first queued request that may be sent now, or -1.
func (ch *Channel) next() int {
	if ch.window > 0 && (ch.isPaused() || float64(len(ch.inFlight)+1) > ch.window) {
		return -1
	}
	i := slices.IndexFunc(ch.queued, func(r *Receipt) bool {
		return r.notBefore.IsZero() || !time.Now().Before(r.notBefore)
	})
	if last := ch.lastKeyed(); i >= 0 && last != nil && ch.queued[i].key != "" {
		// One that was refused waits until those that follow it are refused, too.
		if r := ch.queued[i]; r.seq < last.seq || !last.hasRoomInFrameOf(r) {
			return -1
		}
	}
	return i
}

// lastKeyed returns the latest publish in flight that later ones can follow, or nil.
func (q *publishQueue) lastKeyed() *Receipt {
	for _, r := range slices.Backward(q.inFlight) {
		if r.key != "" {
			return r
		}
	}
	return nil
}

// hasRoomInFrameOf reports whether a later publish can name this one, which is in flight.
func (r *Receipt) hasRoomInFrameOf(later *Receipt) bool {
	const escaped = len(`\u0000`)
	limit := r.ch.inFlightOn.maxBytes
	return limit <= 0 || len(later.payload)+envelopeBytes+len(`,"follows":""`)+escaped*len(r.key) <= limit
}

// target returns the connection to publish on, or nil if publishes must wait. It is the newest that
// has joined the channel, but only once all publishes on another one have their answers, to keep
// the order.
func (ch *Channel) target() *conn {
	target := ch.newestJoined()
	if ch.endErr != nil || len(ch.inFlight) > 0 && ch.inFlightOn != target {
		return nil
	}
	return target
}

// send sends the queued request with the index i.
func (ch *Channel) send(i int, cn *conn) {
	r := ch.queued[i]
	copy(ch.queued[1:i+1], ch.queued[:i])
	ch.queued[0] = nil // for the garbage collector
	ch.queued = ch.queued[1:]
	if r.unanswered > 0 && (r.abandoned || time.Since(r.firstSent) > retryWindow) {
		ago := time.Since(r.firstSent).Round(time.Second)
		r.resolve("", fmt.Errorf("%w: sent %s ago, too late for a retry", ErrUnknownOutcome, ago))
		return
	}
	if size := len(r.payload) + envelopeBytes; cn.maxBytes > 0 && size > cn.maxBytes {
		r.resolve("", fmt.Errorf("%w: about %d bytes, over the gateway's limit of %d", ErrTooLarge, size, cn.maxBytes))
		return
	}
	r.unanswered++
	switch {
	case r.unanswered > 1:
		ch.c.stats.Retries++
	case r.delayed != nil:
		ch.c.stats.Delayed++
	default:
		r.firstSent = time.Now()
	}
	payload := r.payload
	if last := ch.lastKeyed(); last != nil && r.key != "" {
		payload = withField(payload, "follows", string(quote(last.key)))
	}
	ch.inFlightOn = cn
	ch.inFlight = append(ch.inFlight, r)
	ch.c.throttle.inFlight++
	cn.request(r.typ, payload, func(a answer) { ch.publishAnswered(r, a) })
}

func (ch *Channel) publishAnswered(r *Receipt, a answer) {
	ch.inFlight = without(ch.inFlight, r)
	wasLimiting := ch.c.throttle.isLimiting()
	ch.c.throttle.inFlight--
	var refused *Error
	isRefused := errors.As(a.err, &refused)
	switch {
	case errors.Is(a.err, errLost):
		if ch.retryLost(r, a.err) {
			return // connEnded sends the queue once all lost publishes are back in it
		}
	case isRefused && refused.temporary():
		ch.retryRefused(r, refused)
	case isRefused && refused.Code == CodeNotFound && r.typ == "delete" && (r.unanswered > 1 || r.unconfirmed):
		r.resolve(r.slot, nil) // an earlier attempt has deleted the message
	default:
		if a.err == nil {
			ch.c.throttle.grow()
			if ch.window > 0 {
				ch.window += windowGrowth
			}
		}
		r.rev = a.body.Rev
		r.resolve(a.body.MID, a.err)
		if a.body.Partial {
			ch.keepUnstored(r)
		}
	}
	switch {
	case wasLimiting, ch.c.throttle.engaged:
		ch.c.sendAllQueued()
	case len(ch.inFlight) == 0, ch.window > 0:
		ch.sendQueued()
	}
}

// retryLost requeues a publish whose answer was lost. It returns false if the publish has failed
// instead.
func (ch *Channel) retryLost(r *Receipt, err error) bool {
	switch {
	case ch.endErr != nil:
		r.resolve("", fmt.Errorf("%w: %w", ErrUnknownOutcome, ch.endErr))
	case r.newer != nil:
		r.yield()
	case !r.retryable, r.abandoned, r.unanswered >= maxAttempts, time.Since(r.firstSent) > retryWindow:
		r.resolve("", fmt.Errorf("%w: %w", ErrUnknownOutcome, err))
	default:
		ch.requeue(r)
		return true
	}
	return false
}

// retryRefused requeues a publish that the gateway refused for now. Only a deletion can take
// effect despite that. An earlier attempt whose answer was lost may have succeeded, too.
func (ch *Channel) retryRefused(r *Receipt, refused *Error) {
	r.unanswered--
	r.delayed = refused
	r.unconfirmed = r.unconfirmed || refused.Code == CodeUnavailable
	switch {
	case ch.endErr != nil, refused.Reason == "order":
	case r.typ != "publish" && refused.Code == CodeUnavailable: // publishes don't wait for the database
		pause := cmp.Or(refused.RetryAfter, defaultPause)
		r.notBefore = time.Now().Add(pause)
		ch.c.after(pause, ch.sendQueued)
	case refused.isAboutChannel():
		ch.pause(refused.RetryAfter)
	default:
		ch.c.pausePublishing(refused.RetryAfter)
	}
	switch {
	case r.newer != nil:
		r.yield()
	case ch.endErr == nil && !r.abandoned && !r.once && time.Since(r.firstSent)+refused.RetryAfter < retryWindow:
		ch.requeue(r)
	case r.unanswered > 0:
		r.resolve("", fmt.Errorf("%w: %w", ErrUnknownOutcome, refused))
	default:
		r.resolve("", refused)
	}
}

// pause pauses the channel's requests at a gateway's request.
func (ch *Channel) pause(pause time.Duration) {
	pause = min(cmp.Or(pause, defaultPause), retryWindow)
	ch.window = 1
	if until := time.Now().Add(pause); until.After(ch.pausedUntil) {
		ch.pausedUntil = until
		ch.c.after(pause, ch.sendQueued)
	}
}

// requeue puts a publish back into the queue, before all later ones.
func (ch *Channel) requeue(r *Receipt) {
	at, _ := slices.BinarySearchFunc(ch.queued, r, func(a, b *Receipt) int { return cmp.Compare(a.seq, b.seq) })
	ch.queued = slices.Insert(ch.queued, at, r)
}

// resolve sets the outcome of a publish.
func (r *Receipt) resolve(mid string, err error) {
	if r.resolved {
		return
	}
	r.resolved, r.mid, r.err = true, mid, err
	close(r.done)
	for _, old := range r.replaced {
		old.rev = r.rev
		old.resolve(mid, err)
	}
	c := r.ch.c
	c.queued -= r.size()
	if c.queued == 0 {
		close(c.flushed)
		c.flushed = make(chan struct{})
	}
}

// failQueued fails the queued publishes of a channel that has ended. Those in flight still get an
// answer, or are lost with their connection.
func (ch *Channel) failQueued(err error) {
	for _, r := range ch.queued {
		if r.unanswered > 0 {
			r.resolve("", fmt.Errorf("%w: %w", ErrUnknownOutcome, err))
		} else {
			r.resolve("", err)
		}
	}
	ch.queued = nil
}

// abandon cancels a request whose caller no longer waits, and returns its error.
func (ch *Channel) abandon(r *Receipt, why error) error {
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	if r.resolved {
		return r.err
	}
	if i := slices.Index(ch.queued, r); i >= 0 && r.unanswered == 0 {
		ch.queued = slices.Delete(ch.queued, i, i+1)
		if r.delayed != nil {
			why = fmt.Errorf("%w; %w", why, r.delayed)
		}
		r.resolve("", why)
		return why
	}
	r.abandoned = true // but not resolved: it uses the queue's space until it is answered
	return fmt.Errorf("%w: %w", ErrUnknownOutcome, why)
}

const (
	// defaultPause is how long to wait if a gateway asks to try later without a time.
	defaultPause = time.Second
	// windowGrowth is how much the throttle's window grows with each accepted publish.
	windowGrowth = 0.1
	// maxInFlight limits a channel's publishes in flight. All channels together have at most twice
	// as many. A gateway with a rate limit refuses everything after the first publish that is too
	// fast, and disconnects clients after 1,000 such requests.
	maxInFlight = 256
	// calmAfter is how long after a pause the rate limit is no longer what publishes wait for.
	calmAfter = 500 * time.Millisecond
)

// A throttle slows down the publishes of all channels after one has exceeded a limit of the
// connection or the member. It pauses for as long as the gateway asks, then allows one publish in
// flight, and slowly more with each success. The caller of its methods holds the client's lock.
type throttle struct {
	inFlight int
	window   float64 // the limit for inFlight
	engaged  bool    // a gateway has refused a publish for now
	until    time.Time
	resume   *timer
}

func newThrottle() throttle { return throttle{window: maxInFlight} }

// allows reports whether a channel that has own publishes in flight may send another now. A slow
// channel may have taken the whole window, so each further one gets half as much in addition.
func (t *throttle) allows(own int) bool {
	now := time.Now()
	if float64(t.inFlight+1) <= t.window {
		return !now.Before(t.until)
	}
	hasShare := float64(own+1) <= t.window && float64(own+t.inFlight) < 2*t.window
	return hasShare && now.After(t.until.Add(calmAfter))
}

// isLimiting reports whether publishes of different channels may compete for the window.
func (t *throttle) isLimiting() bool { return t.engaged || t.inFlight >= maxInFlight }

func (t *throttle) grow() { t.window = min(t.window+windowGrowth, maxInFlight) }

// pausePublishing pauses all publishes at a gateway's request.
func (c *Client) pausePublishing(pause time.Duration) {
	t := &c.throttle
	pause = min(cmp.Or(pause, defaultPause), retryWindow) // no publish can wait longer
	t.window, t.engaged = 1, true
	if until := time.Now().Add(pause); until.After(t.until) {
		t.until = until
		t.resume.stop()
		t.resume = c.after(pause, c.sendAllQueued)
	}
}

// sendAllQueued sends the queued publishes of all channels, oldest first, as far as the throttle
// allows.
func (c *Client) sendAllQueued() {
	for c.throttle.allows(0) {
		var first *Channel
		var at int
		for _, ch := range c.channels {
			if len(ch.queued) == 0 || ch.target() == nil || !c.throttle.allows(len(ch.inFlight)) {
				continue
			}
			if i := ch.next(); i >= 0 && (first == nil || ch.queued[i].seq < first.queued[at].seq) {
				first, at = ch, i
			}
		}
		if first == nil {
			return
		}
		first.send(at, first.target())
	}
}
