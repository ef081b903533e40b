package archiver

import "time"

// A failover can lose rows, which the gateways then write again from memory. A gateway only
// notices the loss of batches that it has heard of. This file says when more rows may be missing.

// rewriteTime is how long other gateways get to notice a failover, and to write the lost rows.
const rewriteTime = 5 * time.Second

// HasJustLostRows reports whether any gateway has noticed lost rows within rewriteTime.
func (s *State) HasJustLostRows() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.Now().Sub(time.UnixMilli(int64(s.status.Epoch))) < rewriteTime // see [State.Rewind]
}

// WasJustAway reports whether this gateway could not reach the archive a moment ago, as during a
// failover.
func (s *State) WasJustAway() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isAway || s.cfg.Now().Sub(s.returned) < rewriteTime
}

// noteAway records an outage, which [State.Reached] ends.
func (s *State) noteAway() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isAway = true
}
