package log

import (
	"container/heap"
	"slices"
	"time"
)

// A client that returns must get a gap if it has missed a removed message. So something remains of
// each one. Suppose that message 5 of gateway A, at 10:00 in "room", is removed:
//
//  1. At first, "room" remembers it as its cut. Only clients of "room" that lack it get a gap.
//  2. When "room" has no entries left and the memory is full, the channel is forgotten. All that
//     remains is "some channel had a message at 10:00". Now offsets from before 10:00 get a gap in
//     every channel that could be that one: those that are unknown, or are first seen from now on.
//     Channels that were known all along are not affected.
//  3. After two days, no valid offset can be from before 10:00, and that time is dropped, too.
//
// Step 2 can cause a gap although the client has missed nothing. To keep that rare, the channels
// with the oldest messages are forgotten first, and subscribers get new offsets regularly.

const (
	// OffsetAge is how long an offset can be used.
	OffsetAge = 24 * time.Hour
	// neededFor is how long a message or a stopped gateway matters. An offset can name a message that
	// is a day old, and is then valid for another day.
	neededFor = 2 * OffsetAge
	// rememberFor is how long anything remains of either. Gateways drop a log at different moments.
	// They ignore reports of it in the last hour, so that they don't get it back from each other.
	rememberFor = neededFor + time.Hour
)

// gone has the times of the newest messages that may be missing without a cut to show it, in Unix
// milliseconds. [memory.unknownUntil] says which channels each time affects.
type gone struct {
	// forgottenHere is the newest message in any channel that this gateway has forgotten.
	forgottenHere int64
	// forgottenElsewhere is the same for the gateways whose logs this one has copied.
	forgottenElsewhere int64
	// evictedHere is the newest entry that this gateway has removed because its memory was full. It
	// is for gateways that copy from this one. Here, the entry's channel has a cut, or was forgotten.
	evictedHere int64
	// evictedElsewhere is the same for the gateways that this one has copied from at its start. After
	// a start from the archive, it is the newest message that was not loaded.
	evictedElsewhere int64
}

// latest returns the time up to which a channel that is not in memory may have had messages.
func (g *gone) latest() int64 { return max(g.forgottenHere, g.forgottenElsewhere, g.evictedElsewhere) }

// evicted returns the time of the newest entry that is missing because a memory was full.
func (g *gone) evicted() int64 { return max(g.evictedHere, g.evictedElsewhere) }

// soonForgotten is like [gone.latest], but includes the oldest entry once the memory is three
// quarters full. Subscribers then get new offsets before the first channel is forgotten.
func (l *Log) soonForgotten() int64 {
	oldest := l.cluster.oldest()
	if oldest == nil || l.memory.bytes < l.cfg.Bytes/4*3 {
		return l.memory.gone.latest()
	}
	return max(l.memory.gone.latest(), oldest.at)
}

// unknownUntil returns the time up to which a channel may have had messages that it knows nothing
// of. Earlier offsets get a gap. c is nil if the channel is not in memory.
//
// Suppose that a new gateway copies from A, which has forgotten channels up to 10:00. Any channel
// could be one of those, so earlier offsets get a gap everywhere. But if A has had "room" in memory
// since 8:00, it says so: it vouches for "room". Then offsets of 9:00 still work there.
//
// Vouching does not cover evictions. All gateways apply the same rules, but their memory fills at
// different moments: B may have evicted its own message in "room", which A still has. The new
// gateway copies that log from B, so it lacks the message, whatever A says.
func (m *memory) unknownUntil(c *channel) int64 {
	switch {
	case c == nil:
		return m.gone.latest()
	case c.isVouchedFor:
		return max(c.unknownUntil, m.gone.evictedElsewhere)
	default:
		return max(c.unknownUntil, m.gone.evictedElsewhere, m.gone.forgottenElsewhere)
	}
}

// forgetChannel frees the memory of a channel without entries. The time and the numbers of its last
// messages remain, but not its name.
func (m *memory) forgetChannel(c *channel) {
	for _, share := range c.shares {
		o := share.origin
		o.floor = max(o.floor, share.last)
		if share.at > 0 && share.last > o.forgotten.number {
			o.forgotten = part{o.id(), share.last, share.at}
		}
		m.gone.forgottenHere = max(m.gone.forgottenHere, share.at)
	}
	m.deleteChannel(c)
}

// deleteChannel removes a channel without a trace.
func (m *memory) deleteChannel(c *channel) {
	last := m.all[len(m.all)-1]
	m.all[c.index], last.index = last, c.index
	m.all[len(m.all)-1] = nil
	m.all = m.all[:len(m.all)-1]
	delete(m.channels, c.name)
	m.bytes -= channelBytes + len(c.name)
}

// dropOldShares drops the shares whose messages were all removed, and are from before a time.
func (c *channel) dropOldShares(before int64) {
	c.shares = slices.DeleteFunc(c.shares, func(s share) bool { return s.at < before && s.cut == s.last })
}

// dropOldFloors drops what remains of forgotten channels, if all of it is from before a time.
func (l *Log) dropOldFloors(before int64) {
	latest := l.memory.gone.latest()
	if latest <= 0 || latest >= before {
		return
	}
	l.memory.gone = gone{}
	for _, o := range l.cluster.logs() {
		o.floor = 0
	}
}

// dropOldGateways drops the gateways that stopped so long ago that no valid offset names them.
// A log with entries that the archive lacks stays, and its age is held at one day. Otherwise, new
// gateways would skip it as too old.
func (c *cluster) dropOldGateways(now time.Time) {
	c.list = slices.DeleteFunc(c.list, func(o *gateway) bool {
		isWaiting := min(o.archive.kept, o.has) > o.archive.has
		// A broken log only stays longer while the database is down. Otherwise, entries that the
		// archiver never got would keep it forever.
		mayBeWritten := o.state == complete || o.state == broken && !c.self.reachesArchive
		if mayBeWritten && isWaiting && now.Sub(o.stateSince) > OffsetAge {
			o.stateSince = now.Add(-OffsetAge)
		}
		if o.state < complete || now.Sub(o.stateSince) <= rememberFor {
			return false
		}
		delete(c.others, o.boot)
		return true
	})
}

// listIfEmpty adds a channel without entries to those that can be forgotten.
func (m *memory) listIfEmpty(c *channel) {
	if len(c.entries) > 0 {
		return
	}
	c.entries = nil
	if !c.isListed {
		c.isListed, c.listedAt = true, c.lastAt()
		heap.Push(&m.empty, c)
	}
}

// isEmpty reports whether a channel is still in memory, and has no entries.
func (m *memory) isEmpty(c *channel) bool { return len(c.entries) == 0 && m.channels[c.name] == c }

// oldestEmptyChannel returns the channel without entries whose last message is the oldest, or nil.
func (m *memory) oldestEmptyChannel() *channel {
	empty := &m.empty
	for len(*empty) > 0 {
		c := (*empty)[0]
		switch {
		case !m.isEmpty(c):
			c.isListed = false
			heap.Pop(empty)
		case c.listedAt < c.lastAt(): // more messages have come and gone since it was listed
			c.listedAt = c.lastAt()
			heap.Fix(empty, 0)
		default:
			return c
		}
	}
	return nil
}

// tidyEmptyChannels takes the channels off the list that have entries again, or were deleted.
func (m *memory) tidyEmptyChannels() {
	m.empty = slices.DeleteFunc(m.empty, func(c *channel) bool {
		c.isListed = m.isEmpty(c)
		return !c.isListed
	})
	heap.Init(&m.empty)
}

// lastAt returns the time of the channel's last message, even if that was removed.
func (c *channel) lastAt() (at int64) {
	for _, share := range c.shares {
		at = max(at, share.at)
	}
	return at
}

// emptyChannels is a heap of channels by the time of their last message. A queue would not do,
// because copied channels become empty in any order.
type emptyChannels []*channel

func (h *emptyChannels) Len() int           { return len(*h) }
func (h *emptyChannels) Less(i, j int) bool { return (*h)[i].listedAt < (*h)[j].listedAt }
func (h *emptyChannels) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }

func (h *emptyChannels) Push(x any) {
	if c, ok := x.(*channel); ok {
		*h = append(*h, c)
	}
}

func (h *emptyChannels) Pop() any {
	last := len(*h) - 1
	c := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return c
}
