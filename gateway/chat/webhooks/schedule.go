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
	// isTrial is set if it has a later event instead: see [setback].
	isTrial bool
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
	// latency is how long the endpoint now needs for a small request. quickest is its best time since
	// it was last away. Both are 0 until they are known.
	latency, quickest time.Duration
	// timeouts counts those of shared requests since the last success.
	timeouts int
}

func newSchedule(b *backlog, backoff func(time.Duration, error) time.Duration) *schedule {
	q := &schedule{backlog: b, backoff: backoff}
	for l := range q.tiers {
		q.tiers[l].most = maxBatch
	}
	for _, c := range b.channels { // any of them may have hung for the previous leader
		c.setback = setback{tier: parts, unproven: 1, among: len(b.channels), took: requestTimeout}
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
		e.channel.isSending, e.channel.wantsTrial = false, false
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
	for _, c := range q.channels {
		consider(c.due)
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
	for _, c := range q.channels {
		if c.took >= patience {
			add(c.unprovenEvents())
		}
	}
	return members
}

// isAway reports whether the endpoint seems to answer nobody.
func (q *schedule) isAway() bool { return q.timeouts >= awayAfter }

// turns returns the tiers, the longest waiting first. If the endpoint is away, shared is the most
// likely to get an answer.
func (q *schedule) turns() []tier {
	all := []tier{shared, doubted, parts, suspects, culprits}
	rest := all
	if q.isAway() {
		rest = all[1:]
	}
	slices.SortStableFunc(rest, func(a, b tier) int { return q.tiers[a].begin.Compare(q.tiers[b].begin) })
	return all
}

// isOpen reports whether a tier may begin a request.
func (q *schedule) isOpen(l tier, now time.Time) bool {
	own, load := 0, 0
	for _, r := range q.running {
		switch {
		case r.tier == l && now.Sub(r.begin) < patience:
			return false
		case r.tier == l:
			own++
		case l == shared && (q.isAway() || r.tier >= suspects && 2*q.quickest < requestTimeout):
			continue // new events don't wait for those that keep failing
		}
		if !q.isOvertaken(r) {
			load++
		}
	}
	// A slow endpoint must be able to answer in time, even if it handles one request after the other.
	canCope := load == 0 || time.Duration(load+1)*q.quickest <= requestTimeout*2/3
	return canCope && own < l.width() && !now.Before(q.tiers[l].notBefore)
}

// isOvertaken reports whether a later request has succeeded. Then this one is held up by its
// events, not by the endpoint's load.
func (q *schedule) isOvertaken(r *request) bool { return r.begin.Before(q.accepted) }

// ready returns the channels that wait for a tier's next request, the longest waiting first. No
// member gets all of a tier's requests, if it has several.
func (q *schedule) ready(l tier, doubts map[string]bool, now time.Time) (ready []*channel) {
	requests := make(map[string]int)
	for _, r := range q.running {
		if r.tier == l {
			requests[r.entries[0].member]++
		}
	}
	for _, c := range q.channels {
		isIn := c.tier == l
		if c.tier == shared && l <= doubted {
			isIn = (len(doubts) > 0 && doubts[c.member()]) == (l == doubted)
		}
		if isIn && !c.isSending && !c.due.After(now) {
			ready = append(ready, c)
		}
	}
	for member, n := range requests {
		if n >= l.width()-1 {
			ready = slices.DeleteFunc(ready, func(c *channel) bool { return c.member() == member })
		}
	}
	return ready
}

// member returns the member of the next event.
func (c *channel) member() string { return c.waiting[0].member }

// compose returns a tier's next request.
func (q *schedule) compose(l tier, ready []*channel, doubts map[string]bool) *request {
	r := &request{tier: l}
	c := slices.MinFunc(ready, func(a, b *channel) int { return a.due.Compare(b.due) })
	switch {
	case l == shared:
		r.fill(inTurns(byMember(ready)), q.room(l), func(e entry, _ int) bool { return !doubts[e.member] })
	case l == doubted: // each member alone, unless many wait
		members := byMember(ready)
		r.fill(inTurns(members[:1+len(members)/fewestParts]), q.room(l), func(entry, int) bool { return true })
	case l == parts:
		channels, most := q.nextPart(ready)
		r.fill(channels, most, func(e entry, index int) bool { return index < e.channel.unproven })
	case c.wantsTrial && len(c.waiting) > 1+c.alsoRefused:
		r.entries, r.isTrial = []entry{c.waiting[1+c.alsoRefused]}, true
	default:
		r.entries = []entry{c.waiting[0]}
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
