package limits

import (
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// QueueOptions configure an [AcceptQueue].
type QueueOptions struct {
	// PerSecond is how many connections are accepted per second, at least 1. After an idle period,
	// a tenth of that is accepted at once.
	PerSecond int
	// Length is how many connections may wait.
	Length int
	// MaxWait is how long a connection may wait.
	MaxWait time.Duration
}

// An AcceptQueue accepts new connections in order and at a limited rate. Refused clients get
// staggered retry times, at which there should be room again. All methods are safe for concurrent
// use. Times should not go backwards much.
type AcceptQueue struct {
	opts QueueOptions

	mu      sync.Mutex
	limiter *rate.Limiter
	waiting int
	// expected is how many refused clients are likely to return. It falls at the queue's rate.
	expected   float64
	expectedAt time.Time
}

// NewAcceptQueue returns an empty queue.
func NewAcceptQueue(opts QueueOptions) *AcceptQueue {
	return &AcceptQueue{
		opts: opts, limiter: rate.NewLimiter(rate.Limit(opts.PerSecond), max(1, opts.PerSecond/10)),
	}
}

// IsHalfFull reports whether half of the queue is in use.
func (q *AcceptQueue) IsHalfFull(now time.Time) bool {
	half := (float64(q.limiter.Burst()) - q.capacity()) / 2 // each waiting connection owes a token
	return q.limiter.TokensAt(now) < half
}

// capacity returns how many connections can wait.
func (q *AcceptQueue) capacity() float64 {
	return min(float64(q.opts.Length), float64(q.opts.PerSecond)*q.opts.MaxWait.Seconds())
}

// A Verdict is the decision on a new connection.
type Verdict struct {
	// Full and TooSlow mean that the connection is refused, because the queue is full or the wait
	// would be too long.
	Full, TooSlow bool
	// Wait is how long an accepted connection has to wait. If it is positive, the caller must call
	// [AcceptQueue.Done] afterwards.
	Wait time.Duration
	// Backlog is how long the queue needs for all clients before a refused one: see [RetryAfter].
	Backlog time.Duration
}

// Arrive decides on a connection that arrives now.
func (q *AcceptQueue) Arrive(now time.Time) Verdict {
	q.mu.Lock()
	defer q.mu.Unlock()
	// Calculate the wait before reserving: canceling a reservation does not bring forward later
	// ones.
	wait := time.Duration((1 - q.limiter.TokensAt(now)) / float64(q.opts.PerSecond) * float64(time.Second))
	switch {
	case wait <= 0:
		q.limiter.AllowN(now, 1)
		return Verdict{}
	case q.waiting >= q.opts.Length:
		return Verdict{Full: true, Backlog: q.refuse(now, wait)}
	case wait > q.opts.MaxWait:
		return Verdict{TooSlow: true, Backlog: q.refuse(now, wait)}
	}
	q.waiting++
	return Verdict{Wait: q.limiter.ReserveN(now, 1).DelayFrom(now)}
}

// Done must be called after a connection has waited, whether it was accepted or gave up.
func (q *AcceptQueue) Done() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting--
}

// Waiting returns how many connections are waiting.
func (q *AcceptQueue) Waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.waiting
}

// Spare returns how many clients per second other gateways may send here. The more connections are
// waiting or expected back, the fewer. It is at least a tenth of the rate, so that a flood of
// connections here does not block a drain elsewhere.
func (q *AcceptQueue) Spare(now time.Time) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.settle(now)
	load := 0.0
	if behind := float64(q.waiting) + q.expected; behind > 0 {
		load = min(1, behind/max(1, q.capacity()))
	}
	return max(1, int(float64(q.opts.PerSecond)*max(0.1, 1-load)))
}

// refuse records that a client will return, and returns the backlog. The caller holds the lock.
func (q *AcceptQueue) refuse(now time.Time, wait time.Duration) (backlog time.Duration) {
	q.settle(now)
	backlog = wait + time.Duration(q.expected/float64(q.opts.PerSecond)*float64(time.Second))
	q.expected = min(q.expected+1, maxBacklog.Seconds()*float64(q.opts.PerSecond))
	return min(backlog, maxBacklog)
}

// settle removes clients that should have returned by now. The caller holds the lock.
func (q *AcceptQueue) settle(now time.Time) {
	if since := now.Sub(q.expectedAt); since > 0 {
		q.expected = max(0, q.expected-since.Seconds()*float64(q.opts.PerSecond))
		q.expectedAt = now
	}
}

const (
	// maxBacklog is the longest backlog reported to clients.
	maxBacklog = 30 * time.Second
	// minRetry is the shortest retry delay.
	minRetry = time.Second
)

// RetryAfter returns when a refused client should retry. random is from 0 to 1. Each refusal adds
// to the backlog, so clients return in their order, as fast as the queue accepts them. Beyond the
// longest backlog, they have no order, and are spread over as much time again.
func RetryAfter(backlog time.Duration, random float64) time.Duration {
	spread := 2 * minRetry
	if backlog >= maxBacklog {
		backlog, spread = maxBacklog, maxBacklog
	}
	return max(minRetry, backlog-minRetry) + time.Duration(random*float64(spread))
}
