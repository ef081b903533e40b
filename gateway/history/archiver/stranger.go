package archiver

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/history/log"
)

const (
	// strangerFor is how long a stranger counts as running after its last batch.
	strangerFor = 5 * time.Second
	// firstGapPause and lastGapPause limit the time between two gaps while a stranger keeps storing
	// messages. It doubles, because each gap makes all subscribers load their channels again.
	firstGapPause, lastGapPause = 2 * time.Second, time.Hour
)

// A stranger is a gateway outside the cluster that writes to the same tables: the old or the new
// instance during a deployment without a mesh, or a gateway that the others have given up. Its
// messages never reach this cluster's memory. So while it runs, joins read the table and nobody
// resumes. Subscribers get a gap when it has stored messages.
type stranger struct {
	// suspected is when this gateway began a history whose last writer had not stopped cleanly. That
	// one may still run, and then answers this cluster's first batch with one of its own.
	suspected time.Time
	// token is that of the last batch that was examined, and seen when a stranger's was new.
	token [16]byte
	seen  time.Time
	// watched is when this gateway last was the archiver, or when no other one could be.
	watched time.Time
	// missed identifies its messages for which no gap was sent yet, or is 0.
	missed uint64
	// hasKeys is set from a gap until the keys of these messages are loaded.
	hasKeys bool
	// nextGap is the earliest time for the next gap, and pause the time between the last two.
	nextGap time.Time
	pause   time.Duration
}

// Examine takes the last batch of any other gateway. isClean says that the gateway has stopped.
// Only this call shows that a stranger has gone: while the database fails, it may go on writing.
func (s *State) Examine(batch *Status, isClean bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x, now := &s.stranger, s.cfg.Now()
	if batch.Token != x.token {
		x.token = batch.Token
		isStranger, missed := s.cfg.Log.Foreign(batch.Logs)
		if missed != 0 {
			x.missed = missed
		}
		if isStranger && isClean {
			x.seen = time.Time{}
		} else if isStranger {
			x.seen = now
		}
	}
	x.watched = now
	s.followStranger(now.Sub(x.seen) < strangerFor)
}

// handOverStranger leaves a stranger to the next archiver, once that has had time to find it.
func (s *State) handOverStranger() {
	if !s.status.IsShared {
		return
	}
	x, now := &s.stranger, s.cfg.Now()
	reaches := func(p log.Peer) bool { return s.peers[p.Boot].reaches }
	if s.isArchiver() || !slices.ContainsFunc(s.cfg.Log.View().Peers, reaches) {
		x.watched = now
	} else if now.Sub(x.watched) > strangerFor {
		s.followStranger(false)
		*x = stranger{}
	}
}

// followStranger sends a gap if one is due, and tells the other gateways whether a stranger runs.
func (s *State) followStranger(isRunning bool) {
	x, now := &s.stranger, s.cfg.Now()
	if x.missed != 0 && (!isRunning || !now.Before(x.nextGap)) {
		s.cfg.Log.Miss(x.missed)
		x.pause = min(max(2*x.pause, firstGapPause), lastGapPause)
		x.missed, x.nextGap, x.hasKeys = 0, now.Add(x.pause), true
	}
	if !isRunning {
		x.pause, x.nextGap = 0, time.Time{}
	}
	if s.status.IsShared != isRunning {
		s.status.IsShared = isRunning
		s.announce()
	}
}

// IsShared reports whether a gateway outside the cluster writes to the archive.
func (s *State) IsShared() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isShared()
}

func (s *State) isShared() bool {
	for _, p := range s.peers {
		if p.isShared {
			return true
		}
	}
	return s.status.IsShared
}

// MayBeShared is like IsShared, but is also true until this cluster has read the archive, and the
// writer of an earlier one has had time to show that it still runs.
func (s *State) MayBeShared() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isShared() || s.lacksPast() || s.cfg.Now().Sub(s.stranger.suspected) < strangerFor
}

// takeStrangersKeys reports once after each gap that the archive has keys which no gateway knows.
func (s *State) takeStrangersKeys() (has bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	has, s.stranger.hasKeys = s.stranger.hasKeys, false
	return has
}
