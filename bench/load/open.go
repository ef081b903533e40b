package load

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"
)

// retryAfter is how long a client waits after a failed attempt.
const retryAfter = int64(time.Second)

// An opening opens all closed connections, each when it is due. It is protected by the engine's
// lock.
type opening struct {
	spec     Opening
	due      []*conn // sorted by time
	retries  []*conn // failed before
	retryAt  []int64
	inFlight int
	left     int // not yet open
	deadline int64
	changed  chan struct{} // signals that an attempt has ended
}

// open opens the connections and returns when it has finished. It closes started as soon as counts
// reports it as running.
func (e *engine) open(ctx context.Context, spec Opening, started chan<- struct{}) {
	e.mu.Lock()
	o := &opening{spec: spec, deadline: e.clock.now() + spec.Timeout, changed: make(chan struct{}, 1)}
	start := e.clock.now()
	for i, c := range e.conns {
		if c.phase != idle && c.phase != ended {
			continue
		}
		c.due, c.missed = start, 0
		if !c.group.Deaf {
			c.missed = spec.Missed
		}
		switch {
		case spec.Rate > 0:
			c.due += int64(float64(i) / spec.Rate * 1e9)
		case spec.Spread > 0:
			c.due += rand.Int64N(spec.Spread)
		}
		o.due = append(o.due, c)
	}
	slices.SortStableFunc(o.due, func(a, b *conn) int { return int(a.due - b.due) })
	o.left = len(o.due)
	e.result.Opened, e.result.Failed, e.result.FirstDue, e.result.LastOpen = 0, 0, start, start
	e.result.OpenTime.Reset()
	e.opening = o
	e.mu.Unlock()
	close(started)
	e.runOpening(ctx, o)
}

func (e *engine) runOpening(ctx context.Context, o *opening) {
	for {
		e.mu.Lock()
		now := e.clock.now()
		if o.left == 0 || now >= o.deadline || ctx.Err() != nil {
			e.result.Failed = o.left
			e.opening = nil
			e.mu.Unlock()
			return
		}
		wait := e.launch(o, now)
		e.mu.Unlock()
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-o.changed:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

// mostLaunches is the number of connections started before the reader gets a turn.
const mostLaunches = 64

// launch starts the connections that are due and returns how long to wait for the next one.
func (e *engine) launch(o *opening, now int64) time.Duration {
	for range mostLaunches {
		if o.spec.InFlight > 0 && o.inFlight >= o.spec.InFlight {
			return time.Second // woken up when an attempt ends
		}
		c, wait := o.next(now)
		if c == nil {
			return min(time.Duration(wait), time.Duration(max(0, o.deadline-now)))
		}
		if o.spec.Rate == 0 && o.spec.Spread == 0 && c.due < now && c.phase == idle {
			c.due = now // only delayed by InFlight
		}
		o.inFlight++
		c.phase, c.nextID = dialing, 0
		e.transport.dial(c)
	}
	return time.Microsecond
}

// next returns the next connection that is due, or how long to wait for it.
func (o *opening) next(now int64) (*conn, int64) {
	const never = int64(time.Second)
	wait := never
	if len(o.retries) > 0 {
		if o.retryAt[0] <= now {
			c := o.retries[0]
			o.retries, o.retryAt = o.retries[1:], o.retryAt[1:]
			return c, 0
		}
		wait = o.retryAt[0] - now
	}
	if len(o.due) > 0 {
		if o.due[0].due <= now {
			c := o.due[0]
			o.due = o.due[1:]
			return c, 0
		}
		wait = min(wait, o.due[0].due-now)
	}
	return nil, wait
}

// failed schedules another attempt.
func (o *opening) failed(c *conn) {
	o.inFlight--
	o.retries = append(o.retries, c)
	o.retryAt = append(o.retryAt, c.e.clock.now()+retryAfter)
	o.wake()
}

// opened records that a connection has joined its channels.
func (e *engine) opened(c *conn) {
	e.result.Open++
	o := e.opening
	if o == nil {
		return
	}
	now := e.clock.now()
	e.result.Opened++
	e.result.LastOpen = now
	e.result.OpenTime.Record(now - c.due)
	o.inFlight--
	o.left--
	o.wake()
}

func (o *opening) wake() {
	select {
	case o.changed <- struct{}{}:
	default:
	}
}
