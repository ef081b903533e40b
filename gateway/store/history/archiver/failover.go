package archiver

import "time"

// A failover can lose rows, which the gateways then write again from memory. A gateway only
// notices the loss of batches that it has heard of. This file says when more rows may be missing.

// rewriteTime is how long other gateways get to notice a failover, and to write the lost rows.
const rewriteTime = 5 * time.Second

// failover has the latest signs of a failover.
type failover struct {
	// started is when this gateway started, and lost when it last heard of lost rows.
	started, lost time.Time
	// isAway is set during an outage of the archive, and returned is when the last one ended. A
	// refused write, as on a full disk, is no outage.
	isAway   bool
	returned time.Time
}

// HasJustLostRows reports whether any gateway has noticed lost rows within rewriteTime.
func (s *State) HasJustLostRows() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.Now().Sub(s.failover.lost) < rewriteTime
}

// noteLoss records a new [Status.Epoch]. rewriteTime counts from now, because the clock of the
// gateway that has set the epoch may be wrong. A loss from before this gateway started keeps its
// own time, or each new gateway would wait because of an old failover.
func (f *failover) noteLoss(epoch uint64, now time.Time) {
	f.lost = time.UnixMilli(int64(epoch))
	if f.lost.After(f.started) {
		f.lost = now
	}
}

// WasJustAway reports whether this gateway could not reach the archive a moment ago, as during a
// failover.
func (s *State) WasJustAway() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failover.isAway || s.cfg.Now().Sub(s.failover.returned) < rewriteTime
}

// noteAway records an outage, which [State.Reached] ends.
func (s *State) noteAway() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failover.isAway = true
}
