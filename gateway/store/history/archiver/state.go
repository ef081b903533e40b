package archiver

import (
	"fmt"
	"hash/fnv"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/worker"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// A Batch is the next part of what the archive lacks.
type Batch struct {
	Messages []log.Stored
	// Rows is [log.Batch.Rows].
	Rows int
	Gaps []log.Gap
	// IsOwn is set if it only has this gateway's entries, because no archiver has written them.
	IsOwn bool
	// Status has the progress after this batch, but still the token of the previous one.
	Status
}

// A Past is what the archive has from before all gateways had stopped.
type Past struct {
	log.Past
	// Kept and Token are those of the last batch.
	Kept  uint64
	Token [16]byte
}

// StateConfig configures a [State]. All fields except OnUnseenChange are required.
type StateConfig struct {
	Self  hub.Boot
	Log   *log.Log
	Rules []log.Rule
	Now   func() time.Time
	// Send queues a status for a gateway, or returns false if there is no room.
	Send func(to hub.Boot, s *Status) bool
	// Wake makes the owner call [State.NextBatch] soon.
	Wake func()
	// OnUnseenChange is called when rows of any channel may have changed: the archive has lost
	// messages, a slow write has stored some that counted as lost, or an overlap has ended. It must
	// not block. Optional.
	OnUnseenChange func()
}

// A State decides who writes to the archive and what, and answers the publishes that wait for it.
// It has no I/O and no clock, so that it also runs in simulations. All methods are safe for
// concurrent use.
type State struct {
	cfg StateConfig
	// stride is the size of the next batch.
	stride worker.Stride

	mu sync.Mutex
	// status is what this gateway tells the others. [Status.Logs] is only filled in when it is
	// sent.
	status Status
	// reachChanged is when this gateway last began or ceased to reach the archive.
	reachChanged time.Time
	failover     failover
	// version counts the changes that the other gateways have to hear of.
	version uint64
	peers   map[hub.Boot]peer
	// wroteForAll is set once this gateway has written a batch as the archiver, until another one
	// takes over.
	wroteForAll bool
	// loaded is set once it has read what the archive has.
	loaded bool
	// waiting has the publishes that wait for the archive, in order.
	waiting []awaited
	// late is set once a publish has timed out. Further ones are then answered as partial at once,
	// until the archive makes progress. stopped does the same during a shutdown.
	late, stopped bool
	// stalled is when this gateway's entries began to wait without any of them being written, or
	// zero. ownWritten is the number of its last written entry at that time.
	stalled    time.Time
	ownWritten uint64
	external   externalWriter
	// lastShared is when [State.IsShared] was last true, and wasShared its result in the last Work.
	lastShared time.Time
	wasShared  bool
	// gapSettles is when all writes from before the latest [log.Gap] have timed out, or zero. Until
	// then, a slow one can still store messages that count as lost.
	gapSettles time.Time
}

// An awaited is a request that waits until the archive has some entries.
type awaited struct {
	entries  []message.Position
	until    time.Time
	answered func(partial bool)
	partial  bool
}

// NewState returns the state of a gateway that has not reached the archive yet.
func NewState(cfg StateConfig) *State {
	kept := fnv.New64a() // the archive stores it, so never change it
	for _, r := range cfg.Rules {
		_, _ = fmt.Fprintf(kept, "%q %t\n", r.Channels, r.Keep > 0) // never fails
	}
	return &State{
		cfg: cfg, status: Status{Kept: kept.Sum64()}, peers: make(map[hub.Boot]peer), failover: failover{started: cfg.Now()},
	}
}

// IsArchiver reports whether this gateway writes to the archive.
func (s *State) IsArchiver() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isArchiver()
}

func (s *State) isArchiver() bool {
	v := s.cfg.Log.View()
	return s.status.Reaches && v.Decides && !slices.ContainsFunc(v.Peers, func(p log.Peer) bool {
		return p.Replica && p.Boot < s.cfg.Self && s.peers[p.Boot].reaches
	})
}

// CanArchive reports whether messages reach the archive at the moment, as far as this gateway
// knows.
func (s *State) CanArchive() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	reaches := func(p log.Peer) bool { return s.peers[p.Boot].reaches }
	return !s.late && (s.status.Reaches || slices.ContainsFunc(s.cfg.Log.View().Peers, reaches))
}

// Reaches reports whether this gateway reaches the archive.
func (s *State) Reaches() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status.Reaches
}

// HasReachedFor reports whether this gateway has reached the archive without a failure for a time.
func (s *State) HasReachedFor(d time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status.Reaches && s.cfg.Now().Sub(s.reachChanged) >= d
}

// Reached records whether this gateway reaches the archive.
func (s *State) Reached(reaches bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if reaches && s.failover.isAway {
		s.failover.isAway, s.failover.returned = false, s.cfg.Now()
	}
	if s.status.Reaches != reaches {
		s.status.Reaches, s.reachChanged = reaches, s.cfg.Now()
		s.stalled = time.Time{} // after an outage, the archiver goes first
		s.cfg.Log.Reaches(s.cfg.Self, reaches)
		s.announce()
	}
}

// NeedsPast reports whether this gateway must call [State.Restore]: it begins a history, or is the
// first to write for one that has begun without the archive.
func (s *State) NeedsPast() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.Log.NeedsPast() || s.lacksPast() && (s.isArchiver() || s.mustWriteOwn())
}

// lacksPast reports whether no gateway of this cluster is known to have read the archive yet.
func (s *State) lacksPast() bool { return !s.loaded && s.status.Token == [16]byte{} }

// Restore continues the history that the archive has. Nil begins a new one for now, because the
// archive cannot be reached.
func (s *State) Restore(p *Past) {
	if p == nil {
		s.cfg.Log.Restore(&log.Past{})
		return
	}
	writerMayStillRun := !p.Clean && p.Token != [16]byte{} && s.cfg.Log.NeedsPast()
	p.Clean = p.Clean && p.Kept == s.status.Kept // s.status.Kept never changes, so it needs no lock
	s.cfg.Log.Restore(&p.Past)
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.Kept == s.status.Kept { // a gateway that has copied its history may never have got a status
		s.cfg.Log.Archived(p.Logs)
	} else {
		s.cfg.Log.ArchivedUnderOtherRules(p.Logs, true)
	}
	s.status.Token, s.loaded = p.Token, true
	if writerMayStillRun {
		s.external.suspected = s.cfg.Now()
	}
	s.announce()
}

// NextBatch returns what this gateway has to write now, or nil. If always is set, it also returns a
// batch without messages. Pass the result to [State.Written].
func (s *State) NextBatch(always bool) *Batch {
	s.mu.Lock()
	defer s.unlockAndAnswer()
	if s.lacksPast() {
		return nil
	}
	var next log.Batch
	rows := s.stride.Size(log.BatchRows)
	if s.isArchiver() {
		// A gateway that becomes the archiver writes the latest messages again. The previous one
		// may have skipped a retry when its memory was full, whose subscribers then need a gap.
		var repeatFrom time.Time
		if !s.wroteForAll {
			repeatFrom = s.cfg.Now().Add(-log.Arrival)
		}
		next = s.cfg.Log.Unarchived(repeatFrom, rows)
	} else {
		s.wroteForAll, always = false, false
	}
	isOwn := len(next.Messages)+len(next.Gaps) == 0 && !next.Awaited && s.mustWriteOwn()
	if isOwn {
		next = s.cfg.Log.OwnUnarchived(rows)
	}
	if len(next.Messages)+len(next.Gaps) == 0 && !always {
		s.cfg.Log.Archived(next.Logs) // none of these entries needs writing
		if next.Awaited {
			s.late = false
			s.announce()
		}
		return nil
	}
	b := &Batch{Messages: next.Messages, Rows: next.Rows, Gaps: next.Gaps, IsOwn: isOwn, Status: s.status}
	b.Logs = next.Logs
	return b
}

// mustWriteOwn reports whether this gateway writes its own entries, because nobody else does: the
// archiver hangs, or the gateway is cut off. Their answers stay partial until the others have them.
func (s *State) mustWriteOwn() bool {
	written, isWaiting := s.cfg.Log.OwnProgress()
	now := s.cfg.Now()
	switch {
	case !isWaiting:
		s.stalled = time.Time{}
		return false
	case s.stopped && s.cfg.Log.IsCutOff():
		return s.status.Reaches
	case s.stalled.IsZero() || written != s.ownWritten:
		s.stalled, s.ownWritten = now, written
		return false
	default:
		return s.status.Reaches && now.Sub(s.stalled) >= log.AnswerAfter
	}
}

// Token returns the token of the last batch, by any gateway.
func (s *State) Token() [16]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status.Token
}

// Unwritten returns the entries of a channel that the archive may lack, newest first, and the token
// of the last batch. If the archive still has that batch, it has all other entries.
func (s *State) Unwritten(channel string) (entries []log.Stored, token [16]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.Log.Unwritten(channel), s.status.Token
}

// Written records that the archive has a batch, and tells the gateways that have entries in it. The
// others hear of it in [State.Work].
func (s *State) Written(b *Batch, token [16]byte) {
	s.mu.Lock()
	defer s.unlockAndAnswer()
	if b.Epoch == s.status.Epoch {
		s.advance(b.Logs)
		if b.IsOwn { // the rest of a backlog follows at once
			s.ownWritten = numberOf(s.cfg.Self, b.Logs)
		}
		s.status.Token, s.wroteForAll = token, !b.IsOwn
	}
	s.version++
	s.noteDoubled(b.Doubled)
	s.tell(func(to hub.Boot) bool { return len(b.Doubled) > 0 || numberOf(to, b.Logs) != s.peers[to].written })
}

// advance records how much the archive has of each log.
func (s *State) advance(logs []log.Progress) {
	isNew, hasGap := s.cfg.Log.Archived(logs)
	if isNew {
		s.late = false
	}
	if hasGap {
		s.gapSettles = s.cfg.Now().Add(timeout)
	}
}

func (s *State) reportUnseenChange() {
	if s.cfg.OnUnseenChange != nil {
		s.cfg.OnUnseenChange()
	}
}

// Work does everything that is due. Call it after [log.Log.Work].
func (s *State) Work() {
	s.mu.Lock()
	defer s.unlockAndAnswer()
	if !s.gapSettles.IsZero() && s.cfg.Now().After(s.gapSettles) {
		if s.isArchiver() { // subscribers may show what is lost
			s.cfg.Log.Miss([]uint64{uint64(s.cfg.Self) ^ uint64(s.gapSettles.UnixMilli())}, "the archive has a gap")
		}
		s.gapSettles = time.Time{}
		s.reportUnseenChange()
	}
	isShared := s.isShared()
	if isShared {
		s.lastShared = s.cfg.Now()
	} else if s.wasShared { // members may have read channels on the other instance
		s.reportUnseenChange()
	}
	s.wasShared = isShared
	s.handOverOverlap()
	s.tell(nil)
	if s.late && len(s.cfg.Log.Waiting("")) == 0 {
		s.late = false
	}
}

// Await calls answered once the archive has some entries, or with partial if that takes too long.
// answered must not call the hub.
func (s *State) Await(entries []message.Position, answered func(partial bool)) {
	s.mu.Lock()
	defer s.unlockAndAnswer()
	s.waiting = append(s.waiting, awaited{entries: entries, until: s.cfg.Now().Add(log.AnswerAfter), answered: answered})
	s.cfg.Wake()
}

// Stop ends all waits, because this gateway shuts down.
func (s *State) Stop() {
	s.mu.Lock()
	defer s.unlockAndAnswer()
	s.stopped = true
	s.tell(nil)
}

// unlockAndAnswer releases the lock and then answers the publishes that need not wait any longer.
func (s *State) unlockAndAnswer() {
	n := 0
	for ; n < len(s.waiting); n++ {
		w := &s.waiting[n]
		ok, missed := s.cfg.Log.IsArchived(w.entries)
		if !ok && !missed {
			if !s.late && !s.stopped && s.cfg.Now().Before(w.until) {
				break
			}
			s.late = true
		}
		w.partial = !ok || missed
	}
	ready := s.waiting[:n:n]
	s.waiting = s.waiting[n:]
	if len(s.waiting) == 0 {
		s.waiting = nil
	}
	s.mu.Unlock()
	for _, w := range ready {
		w.answered(w.partial)
	}
}
