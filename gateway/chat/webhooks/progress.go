package webhooks

import (
	"cmp"
	"container/list"
	"encoding/json"
	"iter"
	"slices"
)

// maxAsideBytes limits what all webhooks together set aside, because each push carries it.
const maxAsideBytes = 256 << 10

// An aside has the channels that are behind the others of a webhook. journal.delivered is the
// lowest of its positions, so an earlier release that takes over repeats events, but misses none.
type aside struct {
	// Channels has the position of each one's next event, and Others that of all other channels.
	Channels map[string]uint64 `json:"channels"`
	Others   uint64            `json:"others"`
}

// cloneAside returns a copy in which no position is after end.
func cloneAside(all map[string]aside, end uint64) map[string]aside {
	clone := make(map[string]aside, len(all))
	for key, a := range all {
		channels := make(map[string]uint64, len(a.Channels))
		for channel, position := range a.Channels {
			channels[channel] = min(position, end)
		}
		clone[key] = aside{Channels: channels, Others: min(a.Others, end)}
	}
	return clone
}

// progress returns how far a webhook is. The lock is held.
func (j *journal) progress(h *hook) aside {
	if a, found := j.aside[h.key]; found {
		return a
	}
	return aside{Others: j.delivered[h.key]}
}

// setProgress replaces the result of progress. The lock is held.
func (j *journal) setProgress(h *hook, a aside) {
	lowest := a.Others
	for _, position := range a.Channels {
		lowest = min(lowest, position)
	}
	j.delivered[h.key] = lowest
	if len(a.Channels) == 0 {
		delete(j.aside, h.key)
	} else {
		j.aside[h.key] = a
	}
}

// dropRemovedProgress forgets the progress of webhooks that are not configured here. It waits until
// their delivered events have left the journal, so that a rollback repeats none. The lock is held.
func (j *journal) dropRemovedProgress() {
	for key, position := range j.delivered {
		isRemoved := !slices.ContainsFunc(j.hooks, func(h *hook) bool { return h.key == key })
		if isRemoved && max(position, j.aside[key].Others) <= j.first {
			delete(j.delivered, key)
			delete(j.aside, key)
		}
	}
}

// cursor returns the position from which a webhook lacks a channel's events. The lock is held.
func (j *journal) cursor(h *hook, channel string) uint64 {
	a := j.progress(h)
	if position, isAside := a.Channels[channel]; isAside {
		return position
	}
	return a.Others
}

// A backlog has the events that a leader still owes to a webhook, by channel.
type backlog struct {
	claim    claim
	channels map[string]*channel
	// queues has the channels of each tier in the order of their turns, so that planning a request
	// need not look at all of them. Doubted channels stay in the shared queue.
	queues [tierCount]list.List
	// bytes is the size of an [aside] with all its channels.
	bytes int
	// read is the position of the next event to add. No event from position ahead on was delivered.
	read, ahead uint64
}

// A channel has at least one waiting event.
type channel struct {
	setback
	tier      tier
	name      string
	waiting   []entry
	isSending bool
	// place is its element in the queue of its tier.
	place *list.Element
}

// An entry refers to an event in the journal.
type entry struct {
	channel  *channel
	position uint64
	// member is the channel's name if the event has no member.
	member string
	bytes  int
}

// asideBytes returns the most that a channel adds to a push.
func asideBytes(name string) int {
	encoded, _ := json.Marshal(name) //nolint:errchkjson // never fails
	return len(encoded) + len(":999999999999,")
}

// add appends an event to its channel.
func (b *backlog) add(e *Event, position uint64) {
	c := b.channels[e.Channel]
	if c == nil {
		c = &channel{name: e.Channel}
		b.channels[c.name], c.place = c, b.queues[shared].PushBack(c)
		b.bytes += asideBytes(c.name)
	}
	c.waiting = append(c.waiting, entry{c, position, cmp.Or(e.Member, e.Channel), e.size()})
}

func channelAt(place *list.Element) *channel {
	c, _ := place.Value.(*channel)
	return c
}

// in returns the channels in the queues of some tiers. The caller may move the current one to
// another tier.
func (b *backlog) in(tiers ...tier) iter.Seq[*channel] {
	return func(yield func(*channel) bool) {
		for _, l := range tiers {
			for place := b.queues[l].Front(); place != nil; {
				c := channelAt(place)
				place = place.Next()
				if !yield(c) {
					return
				}
			}
		}
	}
}

// move puts a channel into a tier, behind all that are due no later.
func (b *backlog) move(c *channel, to tier) {
	b.queues[c.tier].Remove(c.place)
	queue := &b.queues[to]
	c.tier, c.place = to, queue.PushBack(c)
	next := c.place
	for next.Prev() != nil && channelAt(next.Prev()).due.After(c.due) {
		next = next.Prev()
	}
	queue.MoveBefore(c.place, next)
}

// remove removes a channel's first event. If it has more, it waits for its next turn.
func (b *backlog) remove(c *channel) {
	b.ahead = max(b.ahead, c.waiting[0].position+1)
	c.waiting, c.refusals, c.alsoRefused = c.waiting[1:], 0, 0
	if len(c.waiting) > 0 {
		b.move(c, c.tier)
		return
	}
	b.queues[c.tier].Remove(c.place)
	delete(b.channels, c.name)
	b.bytes -= asideBytes(c.name)
}

// expire removes the events before a position from some channels. It returns those that it had to
// skip, because they are in a request.
func (b *backlog) expire(names []string, position uint64) (skipped []string) {
	for _, name := range names {
		c := b.channels[name]
		if c != nil && c.isSending {
			skipped = append(skipped, name)
			continue
		}
		for c != nil && len(c.waiting) > 0 && c.waiting[0].position < position {
			b.remove(c)
		}
	}
	return skipped
}

// progress lists only the channels that others have overtaken, which is usually none.
func (b *backlog) progress() aside {
	a := aside{Channels: make(map[string]uint64, len(b.channels)), Others: b.read}
	for c := range b.in(shared, parts, suspects, culprits) {
		if next := c.waiting[0].position; next < b.ahead {
			a.Channels[c.name] = next
		} else {
			a.Others = min(a.Others, next)
		}
	}
	return a
}

// openBacklog returns what a webhook had set aside when this gateway took over. It returns nil if
// this gateway does not lead, or may not deliver those events yet.
func (j *journal) openBacklog(h *hook) *backlog {
	j.mu.Lock()
	defer j.mu.Unlock()
	others := j.progress(h).Others
	if !j.isLeading() || len(j.aside[h.key].Channels) > 0 && j.stored < others {
		return nil
	}
	b := &backlog{claim: j.claim, channels: make(map[string]*channel), read: others, ahead: others}
	for position := max(j.delivered[h.key], j.first); position < others; position++ {
		r := &j.records[position-j.first]
		if j.cursor(h, r.Channel) <= position && h.wants(r.Type, r.Channel) {
			b.add(&r.Event, position)
		}
	}
	return b
}

// refill adds new events to a backlog, as long as its channels fit into a push, and removes those
// that were dropped. It returns false if the leader has changed.
func (j *journal) refill(h *hook, b *backlog) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.claim != b.claim {
		return false
	}
	j.trim()
	// Events before j.first count as done anyway, so only drops of overtaken ones change the progress.
	isOutdated := len(h.expired) > 0 && b.ahead > j.first
	h.expired = b.expire(h.expired, j.first)
	for b.read = max(b.read, j.first); b.read < min(j.stored, j.end()); b.read++ {
		r := &j.records[b.read-j.first]
		if r.forgotten || !h.wants(r.Type, r.Channel) {
			continue
		}
		if b.channels[r.Channel] == nil && b.bytes >= maxAsideBytes/len(j.hooks) {
			break
		}
		b.add(&r.Event, b.read)
	}
	if isOutdated || len(b.channels) == 0 {
		j.setProgress(h, b.progress())
	}
	return true
}

// events returns those of a backlog's events that can still be sent.
func (j *journal) events(b *backlog, entries []entry) []Event {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.claim != b.claim {
		return nil
	}
	events := make([]Event, 0, len(entries))
	for _, e := range entries {
		if e.position >= j.first && !j.records[e.position-j.first].forgotten {
			events = append(events, j.records[e.position-j.first].Event)
		}
	}
	return events
}

// complete records that a webhook is done with some events, which are the first of their channels.
func (j *journal) complete(h *hook, b *backlog, entries []entry) {
	for _, e := range entries {
		b.remove(e.channel)
	}
	a := b.progress()
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.claim == b.claim {
		j.setProgress(h, a)
		j.deliveries++
	}
}
