package webhooks

import (
	"slices"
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
	// shortPause is how long a lane waits after a failure, unless the endpoint seems to be down.
	shortPause = 50 * time.Millisecond
)

// A pace has all that differs between the queue of events and that of notices.
type pace struct {
	// first limits the first request, and small the first after timeouts. overtaking limits one that
	// begins beside an overdue one, because the endpoint may just be busy.
	first, small, overtaking int
	// load limits the open requests that no later one has overtaken, unless some are known to hang.
	load int
	// repeatsOnce splits a request into single items if the handler may have processed some of them.
	repeatsOnce bool
}

// A queue keeps a [fair.Scheduler] from flooding an endpoint. Each lane sends one request at a
// time, unless that is overdue. policy.go decides what follows a failure. It is not safe for
// concurrent use.
type queue[T item] struct {
	*fair.Scheduler[T]
	pace
	random func() float64
	lanes  [fair.Lanes]lane
	// open has the attempts, oldest first, and sleeping the items in a backoff, by their due time.
	open     []*attempt[T]
	sleeping []sleeper[T]
	// pausedUntil ends a pause that the endpoint asked for. pauses counts them since the last success,
	// and failures the failed requests, except for those of proven bad items.
	pausedUntil      time.Time
	pauses, failures int
	// accepted is when the latest successful request began, and hung when an overtaken one timed out.
	accepted, hung time.Time
	// recovered is when an item that had failed alone last succeeded, outside outages.
	recovered time.Time
	// streak counts the successful split requests since the last failure.
	streak int
	// working is the limit of the latest healthy request that has succeeded. It applies after an
	// outage.
	working int
	// latency is how long the endpoint needs for a small request, or 0 until that is known.
	latency time.Duration
}

type lane struct {
	// limit is the size of the next request.
	limit       int
	pausedUntil time.Time
}

type sleeper[T item] struct {
	item fair.Item[T]
	due  time.Time
}

// An attempt is the request for a batch. Pass it to succeed, fail or cancel.
type attempt[T item] struct {
	*fair.Batch[T]
	// unblocked is when an earlier attempt last ended. An endpoint with one worker only begins then.
	begin, unblocked time.Time
	// accepted and failures are the queue's state at its begin. A later success may only mean that an
	// outage has just ended.
	accepted time.Time
	failures int
	// isLatest is set until its lane begins another one.
	isLatest bool
}

// took returns how long the endpoint has worked on the attempt at least.
func (a *attempt[T]) took(end time.Time) time.Duration {
	return max(end.Sub(later(a.begin, a.unblocked)), 0)
}

func newQueue[T item](opts fair.SchedulerOptions[T], p pace, random func() float64) *queue[T] {
	q := &queue[T]{pace: p, random: random, lanes: [...]lane{
		fair.Healthy: {limit: p.first}, fair.Suspect: {limit: p.overtaking}, fair.Split: {limit: p.small},
		fair.Retry: {limit: 1},
	}}
	opts.Open, opts.Reserved = maxOpen, reserved
	opts.Limit = func(l fair.Lane, now time.Time) int {
		if q.opensAt(l).After(now) || q.isLoaded(l, now) {
			return 0
		}
		return q.lanes[l].limit
	}
	q.Scheduler = fair.NewScheduler(opts)
	return q
}

// opensAt returns when a lane may begin its next request.
func (q *queue[T]) opensAt(l fair.Lane) time.Time {
	at := later(q.pausedUntil, q.lanes[l].pausedUntil)
	for _, a := range q.open {
		if a.Lane == l && a.isLatest {
			at = later(at, a.Overdue)
		}
	}
	return at
}

// isOvertaken reports whether a later request has succeeded. Then this one is held up by its items,
// not by the endpoint's load.
func (q *queue[T]) isOvertaken(a *attempt[T]) bool { return q.accepted.After(a.begin) }

// isLoaded reports whether a lane must wait for the endpoint to answer. One request is reserved for
// healthy items.
func (q *queue[T]) isLoaded(l fair.Lane, now time.Time) bool {
	all, unhealthy := 0, 0
	for _, a := range q.open {
		if !q.isOvertaken(a) {
			all++
			if a.Lane != fair.Healthy {
				unhealthy++
			}
		}
	}
	most := q.load
	if q.isDown() {
		most--
	}
	return now.Sub(q.hung) > time.Minute && (all >= most || l != fair.Healthy && unhealthy >= most-1)
}

// nextOpening returns a channel that receives when the next lane opens or backoff ends, or nil.
func (q *queue[T]) nextOpening(now time.Time) <-chan time.Time {
	var next time.Time
	if len(q.sleeping) > 0 {
		next = q.sleeping[0].due
	}
	for l := range fair.Lanes {
		if at := q.opensAt(l); at.After(now) && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	if next.IsZero() {
		return nil
	}
	return time.After(time.Until(next))
}

// pushAt adds an item once it is due.
func (q *queue[T]) pushAt(i fair.Item[T], due time.Time) {
	at, _ := slices.BinarySearchFunc(q.sleeping, due, func(s sleeper[T], due time.Time) int { return s.due.Compare(due) })
	q.sleeping = slices.Insert(q.sleeping, at, sleeper[T]{i, due})
}

// wake adds the items that are due by some time.
func (q *queue[T]) wake(by time.Time) {
	for ; len(q.sleeping) > 0 && !q.sleeping[0].due.After(by); q.sleeping = q.sleeping[1:] {
		q.Push(q.sleeping[0].item)
	}
}

// begin returns the next attempt, or nil.
func (q *queue[T]) begin(now time.Time) *attempt[T] {
	q.wake(now)
	b := q.Next(now)
	if b == nil {
		return nil
	}
	for _, a := range q.open {
		a.isLatest = a.isLatest && a.Lane != b.Lane
	}
	a := &attempt[T]{Batch: b, begin: now, accepted: q.accepted, failures: q.failures, isLatest: true}
	q.open = append(q.open, a)
	q.lanes[b.Lane].limit = min(q.lanes[b.Lane].limit, q.overtaking)
	return a
}

// cancel ends an attempt that was not sent.
func (q *queue[T]) cancel(a *attempt[T]) {
	q.leave(a, time.Time{})
	q.lanes[a.Lane].limit = max(q.lanes[a.Lane].limit, a.Limit)
	q.Release(a.Batch)
}

// leave removes an attempt. The later ones may have waited for it, which does not make them
// overdue.
func (q *queue[T]) leave(a *attempt[T], end time.Time) {
	q.open = slices.DeleteFunc(q.open, func(other *attempt[T]) bool { return other == a })
	hasTimedOut := end.Sub(a.begin) >= requestTimeout
	for _, next := range q.open {
		// Of two that began together, either may have reached the worker first.
		if gap := next.begin.Sub(a.begin); gap < -shortPause || hasTimedOut && gap < shortPause {
			continue
		}
		if !hasTimedOut && !q.isOvertaken(next) {
			next.Overdue = next.Overdue.Add(next.took(end))
		}
		next.unblocked = later(next.unblocked, end)
	}
}

// jitter returns a random time from half of d to one and a half times d.
func (q *queue[T]) jitter(d time.Duration) time.Duration {
	return d/2 + time.Duration(q.random()*float64(d))
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
