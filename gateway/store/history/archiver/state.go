package archiver

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// A Status is what a gateway tells the others about the archive.
type Status struct {
	// Reaches reports whether the sender reaches the archive.
	Reaches bool
	// IsShared reports whether the sender sees batches of a gateway outside the cluster.
	IsShared bool
	// Kept is a hash of which channels the sender keeps. Gateways ignore the progress of those with
	// another hash, so each group has its own archiver.
	Kept uint64
	// Epoch increases when the archive has lost messages. Progress from an earlier epoch is ignored.
	Epoch uint64
	// Rewound is the time of the last batch that the archive had left when the epoch began, in Unix
	// milliseconds, or 0.
	Rewound int64
	// Token identifies the last batch, by any gateway. It is zero if there is none.
	Token [16]byte
	Logs  []log.Progress
	// Doubled are the channels in which the table has refused a retry whose first attempt is no longer
	// in memory. Subscribers have got it as a new message. Each gateway gets one such report.
	Doubled []string
}

// A Batch is what the archive lacks.
type Batch struct {
	Messages []log.Stored
	Gaps     []log.Gap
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
	// messages, or a slow write has stored some that counted as lost. It must not block. Optional.
	OnUnseenChange func()
}

// A State decides who writes to the archive and what, and answers the publishes that wait for it.
// It has no I/O and no clock, so that it also runs in simulations. All methods are safe for
// concurrent use.
type State struct {
	cfg StateConfig

	mu sync.Mutex
	// status is this gateway's, without the logs, which the log has.
	status Status
	// version counts the changes that the other gateways have to hear of.
	version uint64
	peers   map[hub.Boot]peer
	// otherEpoch is the latest [Status.Epoch] of gateways that keep other channels.
	otherEpoch uint64
	// writes is set once this gateway has written a batch as the archiver, and while it remains that.
	writes bool
	// loaded is set once it has read what the archive has.
	loaded bool
	// waiting has the publishes that wait for the archive, in order.
	waiting []awaited
	// late is set once one of them has timed out. Then none waits until the archive makes progress.
	// stopped ends all waits.
	late, stopped bool
	// stalled is since when this gateway's entries have waited without any of them being written, or
	// zero. ownWritten is the number of its last written entry at that time.
	stalled    time.Time
	ownWritten uint64
	stranger   stranger
	// gapSettles is when the writes that began before the latest gap time out, or zero. Until then,
	// one of them can still store messages of that gap.
	gapSettles time.Time
	// blind is the period in which this gateway ran while no gateway had read the archive yet.
	blind struct{ first, last time.Time }
}

// A peer is another gateway.
type peer struct {
	// reaches and isShared are from its last status.
	reaches, isShared bool
	// doubled is [Status.Doubled] for the next status that it is sent.
	doubled []string
	// The others describe the last status that it was sent: informed is the version, absences is its
	// [log.Peer.Absences] then, and written is the number of its last written entry.
	informed uint64
	absences int
	written  uint64
}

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
	return &State{cfg: cfg, status: Status{Kept: kept.Sum64()}, peers: make(map[hub.Boot]peer)}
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

// Reached records whether this gateway reaches the archive.
func (s *State) Reached(reaches bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.status.Reaches != reaches {
		s.status.Reaches = reaches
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

// LackedPast reports whether a message with this time may have been accepted before any gateway had
// read the archive, and so before the keys of earlier messages were known.
func (s *State) LackedPast(at time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lacksPast() || at.After(s.blind.first) && at.Before(s.blind.last.Add(checkEvery))
}

func (s *State) lacksPast() bool { return !s.loaded && s.status.Token == [16]byte{} }

// Restore continues the history that the archive has. Nil begins a new one for now, because the
// archive cannot be reached.
func (s *State) Restore(p *Past) {
	if p == nil {
		s.cfg.Log.Restore(&log.Past{})
		return
	}
	isAbandoned := !p.Clean && p.Token != [16]byte{} && s.cfg.Log.NeedsPast()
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
	if isAbandoned {
		s.stranger.suspected = s.cfg.Now()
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
	if s.isArchiver() {
		// A gateway that begins to write repeats the latest messages. An archiver of ba286212 has left
		// out the retries that it had hidden.
		var repeatFrom time.Time
		if !s.writes {
			repeatFrom = s.cfg.Now().Add(-log.Arrival)
		}
		next = s.cfg.Log.Unarchived(repeatFrom)
	} else {
		s.writes, always = false, false
	}
	isOwn := len(next.Messages)+len(next.Gaps) == 0 && !next.Awaited && s.mustWriteOwn()
	if isOwn {
		next = s.cfg.Log.OwnUnarchived()
	}
	if len(next.Messages)+len(next.Gaps) == 0 && !always {
		s.cfg.Log.Archived(next.Logs) // none of these entries needs writing
		if next.Awaited {
			s.late = false
			s.announce()
		}
		return nil
	}
	b := &Batch{Messages: next.Messages, Gaps: next.Gaps, IsOwn: isOwn, Status: s.status}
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

// Unwritten returns the entries of a channel that the archive may lack, newest first. It has all
// others, unless it has lost the batch of the token.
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
		s.status.Token, s.writes = token, !b.IsOwn
	}
	s.version++
	s.noteDoubled(b.Doubled)
	s.tell(func(to hub.Boot) bool { return len(b.Doubled) > 0 || numberOf(to, b.Logs) != s.peers[to].written })
}

// noteDoubled adds channels to the next status for each gateway, including those that are cut off.
func (s *State) noteDoubled(channels []string) {
	if len(channels) == 0 {
		return
	}
	for boot, p := range s.peers {
		p.doubled = slices.Compact(slices.Sorted(slices.Values(append(p.doubled, channels...))))
		s.peers[boot] = p
	}
}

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

// Receive applies another gateway's status.
func (s *State) Receive(from hub.Boot, a *Status) {
	s.mu.Lock()
	defer s.unlockAndAnswer()
	p := s.peers[from]
	p.reaches, p.isShared = a.Reaches && a.Kept == s.status.Kept, a.IsShared
	s.peers[from] = p
	s.cfg.Log.Reaches(from, p.reaches)
	if a.Kept != s.status.Kept {
		s.receiveUnderOtherRules(a)
		return
	}
	if a.Epoch < s.status.Epoch {
		return
	}
	s.version = max(s.version, 1) // so that it passes the progress on to new gateways
	if a.Epoch > s.status.Epoch {
		s.rewind(a)
	}
	if bytes.Compare(a.Token[:], s.status.Token[:]) > 0 { // later ones are greater
		s.status.Token = a.Token
	}
	s.advance(a.Logs)
}

// receiveUnderOtherRules ignores a status that lags behind another one.
func (s *State) receiveUnderOtherRules(a *Status) {
	if a.Epoch >= s.otherEpoch {
		s.cfg.Log.ArchivedUnderOtherRules(a.Logs, a.Epoch > s.otherEpoch)
		s.otherEpoch = a.Epoch
	}
}

// Rewind makes the gateways write everything again that the archive has lost, as in a failover. has
// is what its last batch says.
func (s *State) Rewind(has *Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	epoch := max(s.status.Epoch+1, uint64(s.cfg.Now().UnixMilli()))
	to := Status{Epoch: epoch, Rewound: lastSeen(has.Logs), Token: has.Token}
	if has.Kept == s.status.Kept { // otherwise, the writer kept other channels
		to.Logs = has.Logs
	}
	s.rewind(&to)
	s.announce()
}

func (s *State) rewind(to *Status) {
	s.status.Epoch, s.status.Token, s.loaded = to.Epoch, to.Token, true
	s.status.Rewound = cmp.Or(to.Rewound, lastSeen(to.Logs)) // gateways of ba286212 don't send it
	s.cfg.Log.Rewind(to.Logs, s.status.Rewound)
	s.reportUnseenChange()
	s.cfg.Wake()
}

// lastSeen returns when some progress was recorded, or 0 if it is empty.
func lastSeen(logs []log.Progress) (at int64) {
	for _, p := range logs {
		at = max(at, p.Seen)
	}
	return at
}

// announce tells all gateways how far the archive is.
func (s *State) announce() {
	s.version++
	s.tell(nil)
}

// numberOf returns how much of a gateway's log the archive has.
func numberOf(boot hub.Boot, logs []log.Progress) uint64 {
	if i := slices.IndexFunc(logs, func(p log.Progress) bool { return p.Boot == boot }); i >= 0 {
		return logs[i].Number
	}
	return 0
}

// tell sends the status to the gateways that may lack it. only selects some of them. Optional.
func (s *State) tell(only func(hub.Boot) bool) {
	var logs []log.Progress
	for _, to := range s.cfg.Log.View().Peers {
		p := s.peers[to.Boot]
		isUpToDate := s.version == 0 || p.informed == s.version && p.absences == to.Absences
		if isUpToDate || only != nil && !only(to.Boot) {
			continue
		}
		if logs == nil {
			logs = s.cfg.Log.Progress()
		}
		status := s.status
		status.Logs, status.Doubled = logs, p.doubled
		isSent := s.cfg.Send(to.Boot, &status)
		if isSent {
			p.informed, p.absences, p.written, p.doubled = s.version, to.Absences, numberOf(to.Boot, logs), nil
			s.peers[to.Boot] = p
		}
	}
}

// Removed forgets a gateway that has stopped.
func (s *State) Removed(boot hub.Boot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.peers, boot)
}

// Work does everything that is due. Call it after [log.Log.Work].
func (s *State) Work() {
	s.mu.Lock()
	defer s.unlockAndAnswer()
	if s.lacksPast() {
		s.blind.last = s.cfg.Now()
		s.blind.first = cmp.Or(s.blind.first, s.blind.last)
	}
	if !s.gapSettles.IsZero() && s.cfg.Now().After(s.gapSettles) {
		s.gapSettles = time.Time{}
		s.reportUnseenChange()
	}
	s.handOverStranger()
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
