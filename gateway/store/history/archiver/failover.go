package archiver

import "time"

// After a failover, the table lacks the lost rows until the gateways that have them write them
// again. A reader's token only shows the loss of batches that it has heard of. This file says when
// others may be missing.

// rewriteTime is how long other gateways get to notice a failover, and to write the lost rows.
const rewriteTime = 5 * time.Second

// HasJustLostRows reports whether the archive was found to have lost rows a moment ago.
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
