// Package linktest has a link without a connection, for tests.
package linktest

import (
	"context"
	"sync"

	"github.com/starling-realtime/starling/gateway/mesh/link"
)

// A Frame is a frame in a [Sender]'s stream.
type Frame struct {
	Class link.Class
	Kind  link.Kind
	Seq   uint64
	Body  []byte
	Pace  link.Pace
}

// A Sender is a link without a connection. The test takes the sent frames and acknowledges
// them.
type Sender struct {
	mu sync.Mutex
	// Budget limits each class, counted in bytes as links do. 0 means no limit.
	Budget [2]int
	// Resetting makes it refuse frames, as between the end of a stream and the return of OnReset.
	Resetting bool
	Closed    bool
	// Seq is the number of the last frame.
	Seq uint64
	// unacked are the unacknowledged frames. The test has already taken the first taken of them.
	unacked []Frame
	taken   int
	pending [2]int
}

// Enqueue is [link.Sender.Enqueue].
func (s *Sender) Enqueue(class link.Class, kind link.Kind, body []byte) (uint64, error) {
	return s.EnqueuePaced(class, kind, body, link.Pace{})
}

// EnqueuePaced is [link.Sender.EnqueuePaced].
func (s *Sender) EnqueuePaced(class link.Class, kind link.Kind, body []byte, pace link.Pace) (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.Closed:
		return 0, link.ErrClosed
	case s.Resetting:
		return 0, link.ErrReset
	case s.Budget[class] > 0 && s.pending[class]+len(body)+link.FrameOverhead > s.Budget[class]:
		return 0, link.ErrOverBudget
	}
	return s.add(class, kind, body, pace), nil
}

// EnqueueForced is [link.Sender.EnqueueForced].
func (s *Sender) EnqueueForced(class link.Class, kind link.Kind, body []byte) (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Closed {
		return 0, link.ErrClosed
	}
	return s.add(class, kind, body, link.Pace{}), nil
}

func (s *Sender) add(class link.Class, kind link.Kind, body []byte, pace link.Pace) uint64 {
	s.Seq++
	s.pending[class] += len(body) + link.FrameOverhead
	s.unacked = append(s.unacked, Frame{class, kind, s.Seq, body, pace})
	return s.Seq
}

// Hurry is [link.Sender.Hurry]. The test decides when frames arrive.
func (*Sender) Hurry() {}

// Flush is [link.Sender.Flush]. It does not wait.
func (*Sender) Flush(context.Context) error { return nil }

// Pending is [link.Sender.Pending].
func (s *Sender) Pending(class link.Class) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pending[class]
}

// Take returns up to n frames sent since the last call, or all if n is negative.
func (s *Sender) Take(n int) []Frame {
	s.mu.Lock()
	defer s.mu.Unlock()
	frames := s.unacked[s.taken:]
	if n >= 0 && len(frames) > n {
		frames = frames[:n]
	}
	s.taken += len(frames)
	return append([]Frame(nil), frames...)
}

// Ack forgets the frames up to seq, which must have been taken, and returns seq.
func (s *Sender) Ack(seq uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := 0
	for n < s.taken && s.unacked[n].Seq <= seq {
		s.pending[s.unacked[n].Class] -= len(s.unacked[n].Body) + link.FrameOverhead
		n++
	}
	s.unacked, s.taken = s.unacked[n:], s.taken-n
	return seq
}

// AckAll acknowledges everything that was sent, and returns the last frame's number.
func (s *Sender) AckAll() uint64 {
	s.Take(-1)
	s.mu.Lock()
	last := s.Seq
	s.mu.Unlock()
	return s.Ack(last)
}

// BeginReset discards the stream, and [Sender.EndReset] stands for the return of OnReset.
func (s *Sender) BeginReset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Seq, s.unacked, s.taken, s.pending, s.Resetting = 0, nil, 0, [2]int{}, true
}

// EndReset ends the reset.
func (s *Sender) EndReset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Resetting = false
}

// Kinds returns the kinds of the frames.
func Kinds(frames []Frame) []link.Kind {
	var out []link.Kind
	for _, f := range frames {
		out = append(out, f.Kind)
	}
	return out
}

// Status is [link.Sender.Status]. The sender is always linked.
func (s *Sender) Status() link.Status { return link.Status{State: link.StateLinked} }
