package archiver

import (
	"bytes"
	"maps"
	"slices"
	"time"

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
	// Epoch is when a gateway last noticed that the archive had lost messages, in Unix milliseconds.
	// It only increases. Progress from an earlier epoch is ignored.
	Epoch uint64
	// Rewound is the time of the last batch that the archive had left when the epoch began, in Unix
	// milliseconds, or 0.
	Rewound int64
	// Token identifies the last batch, by any gateway. It is zero if there is none.
	Token [16]byte
	Logs  []log.Progress
	// Doubled are the channels whose subscribers have got a message twice, and need a gap. A retry
	// was delivered as new, because its first attempt was no longer in memory or across a split,
	// and only the table has refused it. Each gateway gets such a report once, and again if it may
	// have missed it.
	Doubled []string
}

// A peer is another gateway.
type peer struct {
	// reaches and isShared are from its last status.
	reaches, isShared bool
	// otherEpoch is the last [Status.Epoch] that was accepted from it, if it keeps other channels.
	otherEpoch uint64
	// doubled has recent channels for [Status.Doubled], and when each was sent. The zero time
	// means unsent.
	doubled map[string]time.Time
	// These describe the last status that the peer was sent. informed is the [State.version] of
	// that status, absences was the peer's [log.Peer.Absences], and written says how much of the
	// peer's log the archive had.
	informed uint64
	absences int
	written  uint64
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
		s.receiveUnderOtherRules(from, a)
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

// receiveUnderOtherRules records the progress of a gateway that keeps other channels. Only a new
// epoch takes progress back, and a status from an earlier one is ignored.
func (s *State) receiveUnderOtherRules(from hub.Boot, a *Status) {
	latest := uint64(0)
	for _, p := range s.peers {
		latest = max(latest, p.otherEpoch)
	}
	if a.Epoch >= latest {
		s.cfg.Log.ArchivedUnderOtherRules(a.Logs, a.Epoch > latest)
		p := s.peers[from]
		p.otherEpoch = a.Epoch
		s.peers[from] = p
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
	s.status.Rewound = to.Rewound
	s.failover.noteLoss(to.Epoch, s.cfg.Now())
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

// tell sends the status to the gateways that may lack it. If only is not nil, it skips those for
// which only returns false.
func (s *State) tell(only func(hub.Boot) bool) {
	var logs []log.Progress
	for _, to := range s.cfg.Log.View().Peers {
		p := s.peers[to.Boot]
		wasAbsent := p.absences != to.Absences
		if len(p.doubled) > 0 && !wasAbsent {
			p.forgetReports(s.cfg.Now().Add(-log.Arrival))
		}
		isUpToDate := s.version == 0 || p.informed == s.version && !wasAbsent
		if isUpToDate || only != nil && !only(to.Boot) {
			continue
		}
		if logs == nil {
			logs = s.cfg.Log.Progress()
		}
		status := s.status
		status.Logs, status.Doubled = logs, p.reports(wasAbsent)
		isSent := s.cfg.Send(to.Boot, &status)
		if isSent {
			p.informed, p.absences, p.written = s.version, to.Absences, numberOf(to.Boot, logs)
			for _, channel := range status.Doubled {
				p.doubled[channel] = s.cfg.Now()
			}
			s.peers[to.Boot] = p
		}
		if isSent && wasAbsent {
			s.cfg.Log.ToldProgress(to)
		}
	}
}

// reports returns [Status.Doubled]. After an absence, that includes the channels that were sent
// lately, because the link may have lost them.
func (p *peer) reports(wasAbsent bool) (channels []string) {
	for channel, sent := range p.doubled {
		if sent.IsZero() || wasAbsent {
			channels = append(channels, channel)
		}
	}
	slices.Sort(channels)
	return channels
}

// forgetReports removes the channels that were sent before a time.
func (p *peer) forgetReports(before time.Time) {
	maps.DeleteFunc(p.doubled, func(_ string, sent time.Time) bool { return !sent.IsZero() && sent.Before(before) })
}

// Removed forgets a gateway that has stopped.
func (s *State) Removed(boot hub.Boot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.peers, boot)
}

// noteDoubled adds channels to the next status for each gateway, including those that are cut off.
func (s *State) noteDoubled(channels []string) {
	if len(channels) == 0 {
		return
	}
	for boot, p := range s.peers {
		if p.doubled == nil {
			p.doubled = make(map[string]time.Time)
		}
		for _, channel := range channels {
			p.doubled[channel] = time.Time{}
		}
		s.peers[boot] = p
	}
}
