package session

import (
	"time"

	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/protocol"
)

const (
	// Together, a member's connections may fill queuesPerMember queues.
	queuesPerMember = 4
	// Pauses over longPause count as hitting a limit. A single busy connection has shorter ones.
	longPause = 100 * time.Millisecond
	// quietBytes is what a connection may send each second without using its member's allowance.
	quietBytes = 32
)

// charge uses the member's allowance, and returns how long the connection should pause. Connections
// are paused instead of refused, because a refusal costs about as much as a request.
func (s *Session) charge(kind allowance.Kind, n int) (wait time.Duration) {
	return s.server.allowances.Charge(s.member, kind, n)
}

// ChargeAnswer counts a frame that the client has asked for. It never blocks.
func (s *Session) ChargeAnswer(frame []byte) {
	if len(frame) > 0 {
		s.charge(allowance.Receiving, len(frame)+actions.MessageOverhead)
	}
}

// now returns the gateway's time for a [limits.Bucket].
func (s *Session) now() time.Duration { return time.Duration(s.server.opts.Clock()) * time.Millisecond }

// paceRead pauses after reading from the socket. The pongs of an idle connection don't count,
// because finding the allowance would grow its stack. The caller must not hold turn.
func (s *Session) paceRead(n int) {
	if n > quietBytes || s.quiet.Take(s.now(), n, limits.Rate{PerSecond: quietBytes, Burst: quietBytes}) > 0 {
		if s.deflates {
			n *= deflatedWeight
		}
		s.pace(s.charge(allowance.Socket, n))
	}
}

// paceRequest pauses after a request if the member sends too many. Messages that were accepted
// don't count, because their rates are settings. The caller must not hold turn.
func (s *Session) paceRequest(request protocol.RequestType, wasRefused bool) {
	if wasRefused || allowance.CostOf(request).Class != allowance.Message {
		s.pace(s.charge(allowance.Requests, 1))
	}
}

// pace pauses reading, and returns false if the gateway has closed the connection meanwhile. The
// caller must not hold turn, or a removal would wait for it.
func (s *Session) pace(wait time.Duration) (isOpen bool) {
	if wait < time.Millisecond { // not worth a timer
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
	s.server.allowances.Add(s.member, allowance.Queued, bytes)
}

// isFull reports whether reading must wait for one of the session's queues.
func (s *Session) isFull(q *queue) bool {
	limit := queueFactor * s.server.opts.Limits.SendQueueBytes
	s.mu.Lock()
	defer s.mu.Unlock()
	return q.bytes > limit || q.bytes > 0 && s.server.allowances.Add(s.member, allowance.Queued, 0) > queuesPerMember*limit
}
