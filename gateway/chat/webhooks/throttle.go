package webhooks

import (
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
)

const (
	// maxOpen limits the concurrent requests with events, and those with notices. reserved of them are
	// for healthy members and channels.
	maxOpen, reserved = 6, 2
	// maxShare limits those with one member's events, or one room's notices. It leaves a request to
	// other suspects.
	maxShare = maxOpen - reserved - 1
	// maxBatch and maxBatchBytes limit the events in one request.
	maxBatch, maxBatchBytes = 500, 256 << 10
	// firstRetry is the backoff after one failure. It doubles with each further one, up to lastRetry.
	firstRetry, lastRetry = 500 * time.Millisecond, 30 * time.Second
	// shortPause is how long a lane waits after a failure, unless the endpoint seems to be down.
	shortPause = 50 * time.Millisecond
)

// backoff returns the time to wait after a number of failures in a row, which is at least 1.
func backoff(failures int) time.Duration {
	const enough = 10 // doublings to pass lastRetry
	return min(firstRetry<<min(failures-1, enough), lastRetry)
}

// A throttle keeps a [fair.Scheduler] from flooding an endpoint. Each lane sends one request at a
// time, unless that is overdue. After a failure, the lane pauses briefly, and makes a slow start:
// one event, then two, then four. It is not safe for concurrent use.
type throttle[T any] struct {
	*fair.Scheduler[T]
	random func() float64
	// overtaking limits a request that begins beside an overdue one. The endpoint may just be busy.
	overtaking int
	lanes      [fair.Lanes]lane[T]
	// pausedUntil ends a pause that the endpoint asked for. pauses counts them since the last success.
	pausedUntil time.Time
	pauses      int
	// accepted is when the latest successful request began.
	accepted time.Time
}

type lane[T any] struct {
	// limit is the size of the next request.
	limit int
	// latest is the newest request, while it is open.
	latest      *fair.Batch[T]
	pausedUntil time.Time
}

// newThrottle returns a throttle whose first request has up to first events.
func newThrottle[T any](opts fair.SchedulerOptions[T], first, overtaking int, random func() float64) *throttle[T] {
	t := &throttle[T]{random: random, overtaking: overtaking, lanes: [...]lane[T]{
		fair.Healthy: {limit: first}, fair.Suspect: {limit: overtaking}, fair.Split: {limit: 1}, fair.Retry: {limit: 1},
	}}
	opts.Open, opts.Reserved = maxOpen, reserved
	opts.Limit = func(l fair.Lane, now time.Time) int {
		if t.opensAt(l).After(now) {
			return 0
		}
		return t.lanes[l].limit
	}
	t.Scheduler = fair.NewScheduler(opts)
	return t
}

// opensAt returns when a lane may begin its next request.
func (t *throttle[T]) opensAt(l fair.Lane) time.Time {
	at := later(t.pausedUntil, t.lanes[l].pausedUntil)
	if b := t.lanes[l].latest; b != nil {
		return later(at, b.Overdue)
	}
	return at
}

// nextOpening returns a channel that receives when the next lane opens, or nil if all are open.
func (t *throttle[T]) nextOpening(now time.Time) <-chan time.Time {
	var next time.Time
	for l := range fair.Lanes {
		if at := t.opensAt(l); at.After(now) && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	if next.IsZero() {
		return nil
	}
	return time.After(time.Until(next))
}

// begin returns the next batch, or nil. Pass it to finish or cancel.
func (t *throttle[T]) begin(now time.Time) *fair.Batch[T] {
	b := t.Next(now)
	if b != nil {
		l := &t.lanes[b.Lane]
		l.latest, l.limit = b, min(l.limit, t.overtaking)
	}
	return b
}

// cancel ends a batch that was not sent.
func (t *throttle[T]) cancel(b *fair.Batch[T]) {
	l := t.leaveLane(b)
	l.limit = max(l.limit, b.Limit)
	t.Release(b)
}

// finish ends a batch with the result of its request, and reports whether its items are queued
// again. Otherwise, they were delivered, or the only one has failed.
func (t *throttle[T]) finish(b *fair.Batch[T], err error, begin, end time.Time) (isQueued bool) {
	l := t.leaveLane(b)
	if err == nil {
		l.limit = min(max(l.limit, 2*b.Limit), maxBatch)
		t.accepted, t.pauses = later(t.accepted, begin), 0
		t.Succeed(b, end)
		return false
	}
	t.slowDown(b.Lane, err, begin, end)
	if !asksToWait(err) {
		return t.Fail(b, end)
	}
	t.Release(b)
	for _, item := range b.Items {
		t.Push(item)
	}
	return true
}

// slowDown follows a failed request. The lane's pause does not grow with further failures, or a few
// bad events would stop all others.
func (t *throttle[T]) slowDown(in fair.Lane, err error, begin, end time.Time) {
	l := &t.lanes[in]
	l.limit = 1
	switch {
	case asksToWait(err):
		t.pauses++
		t.pausedUntil = later(t.pausedUntil, end.Add(max(t.jitter(backoff(t.pauses)), pauseAfter(err, end))))
	case mayBeBadEvent(err) || begin.Sub(t.accepted) < time.Second:
		l.pausedUntil = end.Add(shortPause)
	default:
		l.pausedUntil = begin.Add(t.jitter(firstRetry))
	}
}

func (t *throttle[T]) leaveLane(b *fair.Batch[T]) *lane[T] {
	l := &t.lanes[b.Lane]
	if l.latest == b {
		l.latest = nil
	}
	return l
}

// jitter returns a random time from half of d to one and a half times d.
func (t *throttle[T]) jitter(d time.Duration) time.Duration {
	return d/2 + time.Duration(t.random()*float64(d))
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
