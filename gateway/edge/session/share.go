package session

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/actions"
)

const (
	// Together, a member's connections may send as many bytes as sendersPerMember connections, and
	// fill queuesPerMember queues.
	sendersPerMember, queuesPerMember = 2, 4
	// minRequests is the lowest rate for [Session.paceRequest], per second.
	minRequests = 1000
	// Pauses over longPause count as hitting a limit. A single busy connection has shorter ones.
	longPause = 100 * time.Millisecond
)

// A share is what all connections of a member use together. Without it, each further connection
// would get as much CPU time and memory as another member. Connections over the share are paused
// instead of refused, because a refusal costs about as much as a request.
type share struct {
	// queued is the size of their queues, in bytes.
	queued atomic.Int64

	mu sync.Mutex
	// These are when each allowance is full again, by the gateway's clock.
	bytesPaid, readsPaid, requestsPaid time.Duration
}

// useBytes counts what the client has sent, or has asked for without another limit. It returns how
// long the connection should pause.
func (s *Session) useBytes(n int) (wait time.Duration) {
	if s.conn == nil { // an event stream has no requests to delay
		return 0
	}
	burst, perSecond := s.server.opts.Actions.PaceBurst()
	return s.use(&s.share.bytesPaid, n+actions.MessageOverhead, sendersPerMember*burst, sendersPerMember*perSecond)
}

// paceRead pauses after reading from the socket, at the rate of [Session.useBytes]. That limits
// what never becomes a message: pongs, empty fragments, and data for a closing connection. The
// caller must not hold turn.
func (s *Session) paceRead(n int) {
	burst, perSecond := s.server.opts.Actions.PaceBurst()
	s.pace(s.use(&s.share.readsPaid, n, sendersPerMember*burst, sendersPerMember*perSecond))
}

// paceRequest pauses after a request if the member sends too many. Messages that were accepted
// don't count, because their rates are settings. The caller must not hold turn.
func (s *Session) paceRequest(request protocol.RequestType, wasRefused bool) {
	switch request {
	case protocol.Publish, protocol.Edit, protocol.Delete, protocol.Typing, protocol.Update:
		if !wasRefused {
			return
		}
	default:
	}
	perSecond := max(minRequests, s.server.opts.Limits.JoinsPerSecond/10)
	s.pace(s.use(&s.share.requestsPaid, 1, 2*perSecond, perSecond))
}

// use takes an amount from one of the share's allowances, and returns how long it takes until the
// earlier ones are paid for. So the member's connections take turns, and each wakes up only once.
func (s *Session) use(paid *time.Duration, amount, burst, perSecond int) (wait time.Duration) {
	timeFor := func(n int) time.Duration { return time.Duration(n) * time.Second / time.Duration(perSecond) }
	now := time.Duration(s.server.opts.Clock()) * time.Millisecond
	s.share.mu.Lock()
	defer s.share.mu.Unlock()
	debt := max(0, *paid-now)
	*paid = now + debt + timeFor(amount)
	return debt - timeFor(burst)
}

// pace pauses reading, and returns false if the gateway has closed the connection meanwhile. The
// caller must not hold turn, or a removal would wait for it.
func (s *Session) pace(wait time.Duration) (isOpen bool) {
	if wait < time.Millisecond { // the clock is no finer
		return true
	}
	if wait > longPause {
		s.server.opts.OnLimit("requestsPerMember")
	}
	s.heard.Store(s.server.opts.Clock() + wait.Milliseconds()) // the client is not silent
	sleep.For(s.server.ctx, wait)
	return s.closing.Load() == 0
}

// resize changes the size of one of the session's queues. The caller holds mu.
func (s *Session) resize(q *queue, bytes int) {
	q.bytes += bytes
	s.share.queued.Add(int64(bytes))
}

// isFull reports whether reading must wait for one of the session's queues.
func (s *Session) isFull(q *queue) bool {
	limit := queueFactor * s.server.opts.Limits.SendQueueBytes
	s.mu.Lock()
	defer s.mu.Unlock()
	return q.bytes > limit || q.bytes > 0 && s.share.queued.Load() > queuesPerMember*int64(limit)
}
