package archiver

import "time"

const (
	// strangerFor is how long a stranger counts as running after its last batch.
	strangerFor = 5 * time.Second
	// firstGapPause and lastGapPause limit the time between two gaps while a stranger keeps storing
	// messages. It doubles, because each gap makes all subscribers load their channels again.
	firstGapPause, lastGapPause = 2 * time.Second, time.Hour
)

// A stranger is a gateway outside the cluster that writes to the same tables: the old or the new
// instance during a deployment without a mesh, or a gateway that the others have given up. Its
// messages never reach this cluster's memory. So joins read the table while it runs, and
// subscribers get a gap when it has stored messages.
type stranger struct {
	// token is that of the last batch that was examined, and seen when a stranger's was new.
	token [16]byte
	seen  time.Time
	// missed identifies its messages for which no gap was sent yet, or is 0.
	missed uint64
	// nextGap is the earliest time for the next gap, and pause the time between the last two.
	nextGap time.Time
	pause   time.Duration
}

// Examine takes the last batch of any other gateway. isClean says that the gateway has stopped.
func (s *State) Examine(batch *Status, isClean bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := &s.stranger
	if batch.Token == x.token {
		return
	}
	x.token = batch.Token
	isStranger, missed := s.cfg.Log.Foreign(batch.Logs)
	if missed != 0 {
		x.missed = missed
	}
	if isStranger && isClean {
		x.seen = time.Time{}
	} else if isStranger {
		x.seen = s.cfg.Now()
	}
	s.followStranger()
}

// followStranger sends a gap if one is due, and tells the other gateways whether a stranger runs.
func (s *State) followStranger() {
	x, now := &s.stranger, s.cfg.Now()
	isRunning := now.Sub(x.seen) < strangerFor
	if x.missed != 0 && (!isRunning || !now.Before(x.nextGap)) {
		s.cfg.Log.Miss(x.missed)
		x.pause = min(max(2*x.pause, firstGapPause), lastGapPause)
		x.missed, x.nextGap = 0, now.Add(x.pause)
	}
	if !isRunning {
		x.pause, x.nextGap = 0, time.Time{}
	}
	if s.status.IsShared != isRunning {
		s.status.IsShared = isRunning
		s.announce()
	}
}

// IsShared reports whether a gateway outside the cluster may be writing to the archive.
func (s *State) IsShared() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.peers {
		if p.isShared {
			return true
		}
	}
	return s.status.IsShared
}
