package webhooks

import (
	"cmp"
	"encoding/json"
	"time"
)

// A backlog has the events that a leader still owes to a webhook, by channel.
type backlog struct {
	epoch    epoch
	channels map[string]*channel
	// added has the new channels, until the sender queues them.
	added []*channel
	// bytes is the size of a [progress] with all its channels.
	bytes int
	// read is the position of the next event to add. No event from position ahead on was delivered.
	read, ahead uint64
}

// A channel has at least one waiting event.
type channel struct {
	name      string
	waiting   []entry
	isSending bool
	blame
	// lastFailed is the position of its last event in its latest failed request.
	lastFailed uint64
	// refusedSince is when it was first in a request that got a 4xx. refusals counts those for its
	// next event alone, and refusedCanaries those for the events behind it.
	refusedSince              time.Time
	refusals, refusedCanaries int
}

// An entry refers to an event in the journal.
type entry struct {
	channel  *channel
	position uint64
	// member is the channel's name if the event has no member.
	member string
	bytes  int
	at     time.Time
}

// progressBytes returns the most that a channel adds to a push.
func progressBytes(name string) int {
	encoded, _ := json.Marshal(name) //nolint:errchkjson // never fails
	return len(encoded) + len(":999999999999,")
}

// add appends an event to its channel.
func (b *backlog) add(e *record, position uint64) {
	c := b.channels[e.Channel]
	if c == nil {
		c = &channel{name: e.Channel}
		b.channels[c.name], b.added = c, append(b.added, c)
		b.bytes += progressBytes(c.name)
	}
	c.waiting = append(c.waiting, entry{c, position, cmp.Or(e.Member, e.Channel), e.size(), e.at})
}

// remove removes a channel's first event.
func (b *backlog) remove(c *channel) {
	b.ahead = max(b.ahead, c.waiting[0].position+1)
	c.waiting, c.refusals, c.refusedCanaries = c.waiting[1:], 0, 0
	if len(c.waiting) == 0 {
		delete(b.channels, c.name)
		b.bytes -= progressBytes(c.name)
	}
}

// failingChannels counts those whose next event has failed alone.
func (b *backlog) failingChannels() (n int) {
	for _, c := range b.channels {
		if c.tries > 0 {
			n++
		}
	}
	return n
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
func (b *backlog) progress() progress {
	p := progress{Channels: make(map[string]uint64, len(b.channels)), Others: b.read}
	for _, c := range b.channels {
		if next := c.waiting[0].position; next < b.ahead {
			p.Channels[c.name] = next
		} else {
			p.Others = min(p.Others, next)
		}
	}
	return p
}

// openBacklog returns a webhook's lagging channels as of this gateway's takeover. It returns nil if
// this gateway does not lead, or may not deliver those events yet.
func (j *journal) openBacklog(h *hook) *backlog {
	j.mu.Lock()
	defer j.mu.Unlock()
	others := j.progress(h).Others
	if !j.isLeading() || len(j.lagging[h.key].Channels) > 0 && j.stored < others {
		return nil
	}
	b := &backlog{epoch: j.epoch, channels: make(map[string]*channel), read: others, ahead: others}
	for position := max(j.delivered[h.key], j.first); position < others; position++ {
		r := &j.records[position-j.first]
		if j.owes(h, r, position) {
			b.add(r, position)
		}
	}
	return b
}

// refill adds new events to a backlog, as long as its channels fit into a push, and removes those
// that were dropped. It returns false if the leader has changed.
func (j *journal) refill(h *hook, b *backlog) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.epoch != b.epoch {
		return false
	}
	j.trim()
	// Events before j.first count as done anyway, so only drops of overtaken ones change the progress.
	isOutdated := len(h.expired) > 0 && b.ahead > j.first
	h.expired = b.expire(h.expired, j.first)
	for b.read = max(b.read, j.first); b.read < min(j.stored, j.end()); b.read++ {
		r := &j.records[b.read-j.first]
		if r.forgotten || !r.isFor(h) {
			continue
		}
		if b.channels[r.Channel] == nil && b.bytes >= maxProgressBytes/len(j.hooks) {
			break
		}
		b.add(r, b.read)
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
	if j.epoch != b.epoch {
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
	p := b.progress()
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.epoch == b.epoch {
		j.setProgress(h, p)
		j.deliveries++
	}
}
