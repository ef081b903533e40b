package webhooks

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// A push carries events and the leader's state to another gateway.
type push struct {
	Epoch epoch `json:"claim"`
	// Previous identifies the leader that the sender replaced.
	Previous epoch `json:"previous"`
	// First is the position of the oldest event in the leader's journal. From is the position of the
	// first event in Records.
	First     uint64              `json:"first"`
	From      uint64              `json:"from"`
	Records   []pushed            `json:"records,omitempty"`
	Delivered map[string]uint64   `json:"delivered,omitempty"`
	Lagging   map[string]progress `json:"aside,omitempty"`
	// Resigned is set if the leader is about to stop.
	Resigned bool `json:"resigned,omitempty"`

	deliveries uint64
}

// A pushed event carries its age, because the clocks of gateways differ.
type pushed struct {
	Event
	AgeMs int64 `json:"ageMs"`
	// Change replaces the event if a message was edited or deleted. The event is then empty.
	Change *Event `json:"change,omitempty"`
	// Forgotten and Done are those of [record].
	Forgotten bool     `json:"forgotten,omitempty"`
	Done      []string `json:"done,omitempty"`
}

func (r *record) push(now time.Time) pushed {
	p := pushed{Event: r.Event, AgeMs: now.Sub(r.at).Milliseconds(), Forgotten: r.forgotten, Done: r.done}
	if r.isChange() {
		change := r.Event // a copy, because it is encoded without the lock
		p.Event, p.Change = Event{}, &change
	}
	return p
}

func (p *pushed) record(now time.Time) record {
	age := time.Duration(p.AgeMs) * time.Millisecond
	r := record{Event: p.Event, at: now.Add(-age), forgotten: p.Forgotten, done: p.Done}
	if p.Change != nil {
		r.Event = *p.Change
	}
	return r
}

// A state is what a gateway tells the others about its journal.
type state struct {
	Epoch epoch  `json:"claim"`
	Next  uint64 `json:"next"`
	// Led is set if the gateway has recently heard from the leader with this epoch, or is that leader.
	Led bool `json:"led"`
	// Agreed has those mismatches of a [report] with OnlyAsks that match what the leader sees.
	Agreed []mismatch `json:"agreed,omitempty"`
	// Stopping is set in the answer to askState once the gateway's last clients have left.
	Stopping bool `json:"stopping,omitempty"`
}

// state returns the state of this gateway.
func (j *journal) state() state {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.stateLocked()
}

func (j *journal) stateLocked() state {
	return state{
		Epoch: j.epoch, Next: j.end(), Led: j.isLeading() || !j.heard.IsZero() && j.now().Sub(j.heard) < silence,
	}
}

// heartbeat returns what to send to all other gateways, or false if this gateway does not lead.
func (j *journal) heartbeat() (push, bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.dropRemovedProgress()
	return j.emptyPush(), j.isLeading()
}

func (j *journal) emptyPush() push {
	return push{
		Epoch: j.epoch, Previous: j.previous, First: j.first, From: j.end(), Delivered: maps.Clone(j.delivered),
		Lagging: cloneProgress(j.lagging, math.MaxUint64), deliveries: j.deliveries,
	}
}

// pushes returns what to send to each follower.
func (j *journal) pushes() map[hub.Boot]push {
	j.mu.Lock()
	defer j.mu.Unlock()
	all := make(map[hub.Boot]push)
	for boot, f := range j.followers {
		if f.next >= j.end() && f.deliveries == j.deliveries {
			continue
		}
		p := j.emptyPush()
		p.From = max(f.next, j.first)
		for i, bytes := p.From-j.first, 0; i < uint64(len(j.records)) && bytes < maxPushBytes; i++ {
			r := &j.records[i]
			p.Records = append(p.Records, r.push(j.now()))
			bytes += r.size()
		}
		all[boot] = p
	}
	return all
}

// replied handles another gateway's reply to a push. behind reports whether that gateway still
// lacks events.
func (j *journal) replied(from hub.Boot, p push, s state) (behind bool) {
	j.applying.Lock()
	defer j.applying.Unlock()
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.isLeading() {
		return false
	}
	if s.Epoch.compare(j.epoch) > 0 {
		j.follow(s.Epoch, epoch{})
		return false
	}
	j.followers[from] = follower{s.Next, p.deliveries}
	return s.Next < j.end()
}

// lost records that a gateway did not reply.
func (j *journal) lost(peer hub.Boot) {
	j.mu.Lock()
	defer j.mu.Unlock()
	delete(j.followers, peer)
}

// release allows the delivery of events that another gateway has too, or of all events if there are
// no other gateways. It reports whether more events can now be delivered.
func (j *journal) release() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.isLeading() {
		return false
	}
	to := j.end()
	if len(j.followers) > 0 {
		to = 0
		for _, f := range j.followers {
			to = max(to, f.next)
		}
	}
	if to <= j.stored {
		return false
	}
	j.stored = to
	close(j.released)
	j.released = make(chan struct{})
	return true
}

// follow accepts another leader. previous identifies the leader that it replaced. The lock is held.
func (j *journal) follow(c, previous epoch) {
	wasLeading := j.isLeading()
	if wasLeading || j.epoch.Term == 0 {
		// Everything that this gateway sees has been reported, either by itself or by the leader.
		j.differs = make(map[subject]difference)
	}
	if wasLeading || j.epoch != previous {
		j.requeue()
	}
	j.hasFirstLeader = j.epoch.Term == 0
	j.epoch, j.heard = c, j.now()
	j.records, j.first, j.bytes, j.stored = nil, 0, 0, 0
	clear(j.followers)
	clear(j.delivered)
	clear(j.lagging)
}

// requeue prepares to report all undelivered events to the new leader, which may not have them.
// This happens after a partition in which each side had its own leader. The lock is held.
func (j *journal) requeue() {
	last := make(map[subject]bool)
	for i := range j.records {
		r := &j.records[i]
		if j.isDelivered(r, j.first+uint64(i)) {
			continue
		}
		if !r.isPresence() {
			j.queue, j.queueBytes = append(j.queue, *r), j.queueBytes+r.size()
			continue
		}
		s, present := r.subject()
		last[s] = present
	}
	for s, present := range last {
		if d, differs := j.differs[s]; differs {
			present = d.present
		}
		j.differs[s] = difference{present, j.now(), j.now()}
	}
}

// A look locks the channel and tells fn whether the subject is present on any gateway.
type look func(s subject, fn func(present bool))

// receive applies a push from the leader and returns this gateway's new state.
func (j *journal) receive(p push, look look) state {
	j.applying.Lock()
	defer j.applying.Unlock()
	for _, r := range j.accept(p) {
		s, reported := r.subject()
		if !r.isPresence() || !j.isReported(s) {
			continue
		}
		look(s, func(present bool) {
			j.mu.Lock()
			defer j.mu.Unlock()
			// Skip events from before an uncertain report: they do not show whether it was delivered.
			if r.at.After(j.differs[s].uncertain) {
				j.compare(s, present, reported)
			}
		})
	}
	return j.state()
}

// accept adds the events in a push that are new to this gateway, and returns them.
func (j *journal) accept(p push) []record {
	j.mu.Lock()
	defer j.mu.Unlock()
	if p.Epoch.compare(j.epoch) < 0 {
		return nil
	}
	if p.Epoch != j.epoch {
		j.follow(p.Epoch, p.Previous)
	}
	j.heard = j.now()
	if p.Resigned {
		j.heard = time.Time{}
	}
	if j.end() < p.First {
		j.records, j.first, j.bytes = nil, p.First, 0
	}
	maps.Copy(j.delivered, p.Delivered)
	j.lagging = cloneProgress(p.Lagging, math.MaxUint64)
	if p.From > j.end() || p.From+uint64(len(p.Records)) <= j.end() {
		return nil
	}
	var fresh []record
	for _, r := range p.Records[j.end()-p.From:] {
		fresh = append(fresh, r.record(j.now()))
		j.add(fresh[len(fresh)-1])
	}
	return fresh
}

// elect makes this gateway the leader if there is none and no gateway that replied has a more
// complete journal. Saved events then come before its own.
func (j *journal) elect(others map[hub.Boot]state, saved ...record) (elected bool) {
	j.applying.Lock()
	defer j.applying.Unlock()
	j.mu.Lock()
	defer j.mu.Unlock()
	own := j.stateLocked()
	if own.Led {
		return false
	}
	for boot, s := range others {
		if s.Led || cmp.Or(cmp.Compare(s.Epoch.Term, own.Epoch.Term), cmp.Compare(s.Next, own.Next),
			cmp.Compare(boot, j.self)) > 0 {
			return false
		}
	}
	j.lead(own.Epoch.Term+1, saved)
	return true
}

// lead makes this gateway the leader and reports the changes that the previous leader did not. The
// lock is held.
func (j *journal) lead(term uint64, saved []record) {
	j.epoch, j.previous = epoch{term, uint64(j.self)}, j.epoch
	clear(j.followers)
	clear(j.taken)
	for key, position := range j.delivered {
		j.delivered[key] = min(position, j.end()) // the previous leader had more events
	}
	j.lagging = cloneProgress(j.lagging, j.end())
	j.addSaved(saved)
	for _, s := range slices.SortedFunc(maps.Keys(j.differs), j.reportOrder) {
		j.report(s, j.differs[s].present)
	}
	j.differs = nil
	for _, r := range j.queue {
		j.add(r)
	}
	j.removeSent(len(j.queue))
}

// reportOrder puts an occupied channel before its members, and a vacated one after them.
func (j *journal) reportOrder(a, b subject) int {
	rank := func(s subject) int {
		switch {
		case s.member != "":
			return 1
		case j.differs[s].present:
			return 0
		default:
			return 2
		}
	}
	return cmp.Or(cmp.Compare(a.channel, b.channel), cmp.Compare(rank(a), rank(b)), cmp.Compare(a.member, b.member))
}
