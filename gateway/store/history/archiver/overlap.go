package archiver

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// Hosting platforms start the new instance before they stop the old one. The two share the tables,
// but no mesh, so each is an external writer to the other:
//
//  1. About once a second, each reads the other writers' last batches: see [Archiver.check].
//  2. A new batch from a gateway that it does not know makes the archive shared. It then writes a
//     batch at each check, even an empty one, so that the other instance notices it, too.
//  3. While the archive is shared, joins and edits read the table: see ../staleness.go. Every few
//     seconds, subscribers get a gap if the other instance has stored messages, and load those.
//  4. That ends when the other instance marks its last batch as clean, or stops writing batches.
//
// Meanwhile, each instance sends the webhook events of its own clients. Both send notices, and
// leases keep them apart: see chat/rooms/noticesender.go. Other packages learn of an overlap from
// ../rooms.go. In a rollout within one mesh, none of this happens: see ../log/start.go.

const (
	// externalFor is how long an external writer counts as running after its last batch.
	externalFor = 5 * time.Second
	// gapPause is the least time between two gaps while an external writer keeps storing messages.
	// Looking for them takes up to another second.
	gapPause = 4 * time.Second
	// An external writer that outlasts longOverlap is no deployment. The pause then doubles up to
	// lastGapPause, because each gap makes all subscribers load their channels again, and is recorded
	// in all later batches.
	longOverlap, lastGapPause = 10 * time.Minute, time.Hour
)

// An externalWriter is a gateway outside the cluster that writes to the same tables: the old or the
// new instance during a deployment without a mesh, or a gateway that the others have given up. Its
// messages never reach this cluster's memory. So while it runs, joins read the table and nobody
// resumes. Subscribers get a gap when it has stored messages.
type externalWriter struct {
	// suspected is when this gateway started from an archive whose last batch was not clean. Its
	// writer has either crashed, or still runs and will soon write another batch.
	suspected time.Time
	// tokens identify the batches of the last [State.Examine], and examined is when that was.
	tokens   []postgres.Token
	examined time.Time
	// seen is when a new batch of an external writer was last found.
	seen time.Time
	// ahead has the batches with entries that may still arrive here, by their writer.
	ahead map[hub.Boot][]log.Progress
	// watched is when this gateway last was the archiver, or when no other one could be.
	watched time.Time
	// missed identifies the messages for which no gap was sent yet, by their writer.
	missed map[hub.Boot][]uint64
	// firstGap and lastGap are when the first gap of this overlap and the last one were sent.
	firstGap, lastGap time.Time
}

// Examine looks for an external writer in the last batch of each other gateway. Pass the batches
// oldest first and without messages. Only this call shows that an external writer has gone: while
// this gateway cannot read the database, the external writer may go on writing.
func (s *State) Examine(batches []Past) {
	if !s.cfg.Log.IsReplica() { // it may not know all gateways of its own cluster yet
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	x, now := &s.external, s.cfg.Now()
	for _, logs := range x.ahead { // their gateway may have been given up by now
		s.compareProgress(logs)
	}
	isFirstLook := now.Sub(x.examined) > externalFor && !s.status.IsShared
	known := x.tokens
	x.tokens = nil
	for _, p := range batches {
		x.tokens = append(x.tokens, p.Token)
		if slices.Contains(known, p.Token) || len(p.Logs) == 0 {
			continue
		}
		isExternal := s.compareProgress(p.Logs)
		switch {
		case !isExternal || isFirstLook: // the batch may be old, and an external writer that runs writes again
		case p.Clean: // the external writer has stopped
			x.seen = time.Time{}
		default:
			x.seen = now
		}
	}
	x.examined, x.watched = now, now
	s.updateOverlap(now.Sub(x.seen) < externalFor)
}

// compareProgress compares the progress in a batch with the memory, and records the entries that
// are missed or may still arrive. It reports whether an external writer has written the batch.
func (s *State) compareProgress(logs []log.Progress) (isExternal bool) {
	x, v := &s.external, s.cfg.Log.Foreign(logs)
	if x.ahead == nil {
		x.ahead, x.missed = make(map[hub.Boot][]log.Progress), make(map[hub.Boot][]uint64)
	}
	if v.IsAhead {
		x.ahead[v.Writer] = logs
	} else {
		delete(x.ahead, v.Writer)
	}
	if len(v.Missed) > 0 {
		x.missed[v.Writer] = v.Missed
	}
	return v.IsExternal
}

// handOverOverlap leaves an external writer to the next archiver, once that has had time to find
// it.
func (s *State) handOverOverlap() {
	if !s.status.IsShared {
		return
	}
	x, now := &s.external, s.cfg.Now()
	reaches := func(p log.Peer) bool { return s.peers[p.Boot].reaches }
	if s.isArchiver() || !slices.ContainsFunc(s.cfg.Log.View().Peers, reaches) {
		x.watched = now
	} else if now.Sub(x.watched) > externalFor {
		s.updateOverlap(false)
		*x = externalWriter{}
	}
}

// updateOverlap sends a gap if one is due, and tells the other gateways whether an external writer
// runs.
func (s *State) updateOverlap(isRunning bool) {
	x, now := &s.external, s.cfg.Now()
	pause := min(max(gapPause, x.lastGap.Sub(x.firstGap)-longOverlap), lastGapPause)
	if len(x.missed) > 0 && (!isRunning || x.firstGap.IsZero() || now.Sub(x.lastGap) >= pause) {
		ids := slices.Concat(slices.Collect(maps.Values(x.missed))...)
		s.cfg.Log.Miss(ids, "a gateway outside the cluster stored messages")
		clear(x.missed)
		x.firstGap, x.lastGap = cmp.Or(x.firstGap, now), now
	}
	if !isRunning {
		x.firstGap = time.Time{}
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

// WasSharedWithin reports whether [State.IsShared] is true, or was so within the given time.
func (s *State) WasSharedWithin(d time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isShared() || s.cfg.Now().Sub(s.lastShared) < d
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
	return s.isShared() || s.lacksPast() || s.cfg.Now().Sub(s.external.suspected) < externalFor
}

// lastOverlapGap returns when this gateway last sent a gap for an external writer's messages, or
// zero.
func (s *State) lastOverlapGap() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.external.lastGap
}
