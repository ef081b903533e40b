package webhooks

import (
	"cmp"
	"slices"
	"time"
)

const (
	// patience is how long a request delays the next one of its tier. After that, it is overdue.
	patience = 250 * time.Millisecond
	// smallBatch limits the events of a request if the endpoint may not cope with more.
	smallBatch = 32
	// maxLoad limits the requests at a time, unless some events are known to hang.
	maxLoad = 3
	// awayAfter is how many shared requests must time out in a row for the endpoint to count as away.
	awayAfter = 3
)

// A tier has the channels that are equally likely to hold up a request. Tiers share no requests.
type tier int

const (
	// shared has all channels while the endpoint works.
	shared tier = iota
	// doubted is for members who have another event in a request that is overdue or failed slowly.
	doubted
	// parts repeats the events of a failed request in smaller ones.
	parts
	// suspects have failed alone, but so may the whole endpoint.
	suspects
	// culprits have failed again, with a timeout or after the endpoint accepted other events.
	culprits
	tierCount
)

// width returns how many requests a tier may have at a time. All but one of them are overdue.
func (l tier) width() int {
	return [tierCount]int{shared: 4, doubted: 3, parts: 4, suspects: 2, culprits: 1}[l]
}

// A request has the first events of some channels, in the order of the journal.
type request struct {
	tier    tier
	entries []entry
	events  []Event
	begin   time.Time
	// timeout cancels it. It belongs to the sender.
	timeout *time.Timer
	// trial and later have the event for a trial, if one is due: see [sender.deliver].
	trial []entry
	later []Event
	// acceptedOthers is the result of [schedule.acceptsOthers] at its begin.
	acceptedOthers bool
}

// A schedule decides which events of a backlog are sent together, and when. It does no I/O, has no
// clock, and is not safe for concurrent use.
type schedule struct {
	*backlog
	backoff func(time.Duration, error) time.Duration
	running []*request
	tiers   [tierCount]struct {
		pace
		// begin is that of its latest request.
		begin, notBefore time.Time
	}
	// accepted is when the latest successful request began, and tried the time of the last trial.
	accepted, tried time.Time
	// hung is when an overtaken request last timed out.
	hung time.Time
	// latency is how long the endpoint now needs for a small request, or 0 until that is known.
	latency time.Duration
	// failures counts those since the last success, and timeouts those of shared requests among them.
	failures, timeouts int
}

func newSchedule(b *backlog, backoff func(time.Duration, error) time.Duration) *schedule {
	q := &schedule{backlog: b, backoff: backoff}
	for l := range q.tiers {
		q.tiers[l].most = maxBatch
	}
	unknown := &mishap{events: len(b.channels), left: len(b.channels), took: requestTimeout}
	for c := range b.in(shared) { // any of them may have hung for the previous leader
		c.setback = setback{mishap: unknown, unproven: 1}
		b.move(c, parts)
	}
	return q
}

// start returns the requests that can begin now. Call [schedule.end] for each.
func (q *schedule) start(now time.Time) (requests []*request) {
	doubts := q.doubts(now)
	for _, l := range q.turns() {
		if !q.isOpen(l, now) {
			continue
		}
		ready := q.ready(l, doubts, now)
		if len(ready) == 0 {
			continue
		}
		r := q.compose(l, ready, doubts)
		q.tiers[l].begin = now
		r.begin, r.acceptedOthers = now, q.acceptsOthers(r.entries[0].channel, now)
		q.planTrial(r)
		for _, e := range r.entries {
			e.channel.isSending = true
		}
		requests, q.running = append(requests, r), append(q.running, r)
	}
	return requests
}

// end frees the channels of a request.
func (q *schedule) end(r *request) {
	q.running = slices.DeleteFunc(q.running, func(other *request) bool { return other == r })
	for _, e := range r.entries {
		e.channel.isSending = false
	}
}

// nextChange returns when time alone may allow another request, or the zero time.
func (q *schedule) nextChange(now time.Time) (next time.Time) {
	consider := func(at time.Time) {
		if at.After(now) && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	for _, r := range q.running {
		consider(r.begin.Add(patience))
	}
	for _, l := range q.tiers {
		consider(l.notBefore)
	}
	for _, l := range []tier{suspects, culprits} {
		for c := range q.in(l) {
			if !c.isSending {
				consider(c.due)
				break
			}
		}
	}
	return next
}

// doubts returns the members whose events may hold up a request.
func (q *schedule) doubts(now time.Time) map[string]bool {
	members := make(map[string]bool)
	add := func(entries []entry) {
		for _, e := range entries {
			members[e.member] = true
		}
	}
	for _, r := range q.running {
		if now.Sub(r.begin) >= patience {
			add(r.entries)
		}
	}
	for c := range q.in(parts, suspects, culprits) {
		if c.mishap != nil && c.mishap.took >= patience {
			add(c.unprovenEvents())
		}
	}
	return members
}

// isAway reports whether the endpoint seems to answer nobody.
func (q *schedule) isAway() bool { return q.timeouts >= awayAfter }

// turns returns the tiers, the longest waiting first. The last one is shared, which has a request
// reserved.
func (q *schedule) turns() []tier {
	all := []tier{doubted, parts, suspects, culprits}
	slices.SortStableFunc(all, func(a, b tier) int { return q.tiers[a].begin.Compare(q.tiers[b].begin) })
	return append(all, shared)
}

// isOpen reports whether a tier may begin a request.
func (q *schedule) isOpen(l tier, now time.Time) bool {
	own, load, others := 0, 0, 0
	for _, r := range q.running {
		if r.tier == l && now.Sub(r.begin) < patience {
			return false
		}
		if r.tier == l {
			own++
		}
		if !q.isOvertaken(r) {
			load++
			if r.tier != shared {
				others++
			}
		}
	}
	switch {
	case own >= l.width() || now.Before(q.tiers[l].notBefore):
		return false
	case q.isAway(): // one request for new events, and one for the rest
		return l == shared && load == others || l != shared && others == 0
	case now.Sub(q.hung) < keepFor: // events hold these requests up, not the endpoint's load
		return true
	default: // one request is reserved for new events
		return load < maxLoad && (l == shared || others < maxLoad-1)
	}
}

// isOvertaken reports whether a later request has succeeded. Then this one is held up by its
// events, not by the endpoint's load.
func (q *schedule) isOvertaken(r *request) bool { return r.begin.Before(q.accepted) }

// ready returns the first channels that wait for a tier, enough to choose its next request from. No
// member gets all of a tier's requests, if it has several.
func (q *schedule) ready(l tier, doubts map[string]bool, now time.Time) (ready []*channel) {
	queue, enough := l, 1
	switch {
	case l == doubted && len(doubts) == 0:
		return nil
	case l == shared:
		enough = q.room(l)
	case l == doubted:
		queue, enough = shared, fewestParts*q.room(l)
	case l == parts:
		enough = maxBatch
	}
	requests, members := make(map[string]int), make(map[string]bool)
	for _, r := range q.running {
		if r.tier == l {
			requests[r.entries[0].member]++
		}
	}
	for c := range q.in(queue) {
		if len(members) == enough || c.due.After(now) {
			break
		}
		isIn := queue != shared || doubts[c.member()] == (l == doubted)
		if isIn && !c.isSending && requests[c.member()] < max(l.width()-1, 1) {
			ready, members[c.member()] = append(ready, c), true
		}
	}
	return ready
}

// member returns the member of the next event.
func (c *channel) member() string { return c.waiting[0].member }

// compose returns a tier's next request.
func (q *schedule) compose(l tier, ready []*channel, doubts map[string]bool) *request {
	r := &request{tier: l}
	switch l {
	case shared:
		r.fill(inTurns(byMember(ready)), q.room(l), func(e entry, _ int) bool { return !doubts[e.member] })
	case doubted: // each member alone, unless many wait
		members := byMember(ready)
		r.fill(inTurns(members[:1+len(members)/fewestParts]), q.room(l), func(entry, int) bool { return true })
	case parts:
		channels, most := q.nextPart(ready)
		r.fill(channels, most, func(e entry, index int) bool { return index < e.channel.unproven })
	default:
		r.entries = []entry{ready[0].waiting[0]}
	}
	return r
}

// room returns how many events a tier's next request may have. With those that the endpoint is
// still working on, that is not much more than one batch.
func (q *schedule) room(l tier) int {
	room := maxBatch
	for _, r := range q.running {
		if !q.isOvertaken(r) {
			room -= len(r.entries)
		}
	}
	return min(max(room, smallBatch), q.tiers[l].most)
}

// fill adds up to most events. The channels take turns, each until one of its events does not fit.
func (r *request) fill(channels []*channel, most int, fits func(e entry, index int) bool) {
	for index, bytes := 0, 0; len(channels) > 0; index++ {
		remaining := channels[:0]
		for _, c := range channels {
			if len(r.entries) == most || index == len(c.waiting) || !fits(c.waiting[index], index) {
				continue
			}
			if e := c.waiting[index]; bytes == 0 || bytes+e.bytes <= maxBatchBytes {
				r.entries, remaining = append(r.entries, e), append(remaining, c)
				bytes += e.bytes
			}
		}
		channels = remaining
	}
	slices.SortFunc(r.entries, func(a, b entry) int { return cmp.Compare(a.position, b.position) })
}

// byMember groups channels by the member of their next event, and keeps their order.
func byMember(channels []*channel) (members [][]*channel) {
	index := make(map[string]int, len(channels))
	for _, c := range channels {
		i, found := index[c.member()]
		if !found {
			i, members = len(members), append(members, nil)
			index[c.member()] = i
		}
		members[i] = append(members[i], c)
	}
	return members
}

// inTurns returns the first channel of each member, then the second, and so on.
func inTurns(members [][]*channel) (channels []*channel) {
	for turn := 1; len(members) > 0; turn++ {
		for _, own := range members {
			channels = append(channels, own[turn-1])
		}
		members = slices.DeleteFunc(members, func(own []*channel) bool { return len(own) == turn })
	}
	return channels
}
