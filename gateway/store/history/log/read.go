package log

import (
	"maps"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
)

// Stored is an entry as it was when it was read. It is still encoded, so that the lock is not held
// for long.
type Stored struct {
	// Position is the entry's own.
	Position            message.Position
	Record              message.Record
	IsDeleted, IsChange bool
}

func (e *entry) stored() Stored { return Stored{e.position(), e.record, e.deleted, e.change} }

// Message decodes the entry.
func (s Stored) Message() message.Message {
	m, _ := s.Record.Decode(s.Position.Boot) // it was checked before it was stored
	return m
}

// Find returns the latest version of a message, also if only a change of it is left, or if it is
// hidden as a retry.
func (l *Log) Find(channel, mid string) (m message.Message, found bool) {
	hash := hashOf(mid)
	for _, x := range l.search(channel, func(e *entry) bool { return e.mid == hash }) {
		// The deletion of an unknown ID has no time. It must not stand for a message that came later.
		if x.MID == mid && m.At == 0 {
			m, found = x, true
		}
	}
	return m, found
}

// PositionOf returns the position of a message in memory. Unlike [Log.Find], it is quick for one
// that was just published, however many the channel has.
func (l *Log) PositionOf(channel, mid string) (p message.Position, found bool) {
	hash := hashOf(mid)
	l.backwards(channel, message.Position{}, func(e *entry) bool {
		if e.hidden || e.mid != hash {
			return true
		}
		_, id, _ := e.record.Skim()
		if string(id) == mid {
			p, found = e.position(), true
		}
		return !found
	})
	return p, found
}

// From returns the latest versions of a member's messages in a channel, as [Log.Find] does.
func (l *Log) From(channel, member string) []message.Message {
	return l.Select(channel, func(from, _ []byte) bool { return string(from) == member })
}

// Select is like [Log.From], but chooses messages by their sender and idempotency key.
func (l *Log) Select(channel string, wants func(from, key []byte) bool) []message.Message {
	return l.search(channel, func(e *entry) bool {
		from, _, key := e.record.Skim()
		return wants(from, key)
	})
}

// IsInMemory reports whether the memory has the entry at a position. [Log.Find] also finds a
// message of which only a change is left.
func (l *Log) IsInMemory(p message.Position) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cluster.at(p) != nil
}

// MayHaveForgotten reports whether a channel may have had messages that have left the memory.
func (l *Log) MayHaveForgotten(channel string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	return l.memory.unknownUntil(c) > 0 || c != nil && c.cutAt > 0
}

// IsHidden reports whether the message at a position is in memory, but hidden as a retry.
func (l *Log) IsHidden(p message.Position) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.cluster.at(p)
	return e != nil && e.hidden
}

// search returns the messages whose entry matches, oldest first. A change stands for its message if
// that is not stored.
func (l *Log) search(channel string, matches func(*entry) bool) []message.Message {
	var found []Stored
	l.mu.Lock()
	if c := l.memory.channels[channel]; c != nil {
		for _, e := range c.entries {
			if !e.piece && matches(e) && (!e.change || l.cluster.at(l.changes.targets[e]) == nil) {
				found = append(found, e.stored())
			}
		}
	}
	l.mu.Unlock()
	list := make([]message.Message, len(found))
	for i, s := range found {
		list[i] = s.Message()
		list[i].IsChange, list[i].Change.Position = false, message.Position{}
	}
	return list
}

// Channels returns the names of all channels in memory, including those without entries.
func (l *Log) Channels() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.memory.channels))
}

// Backwards calls fn for a channel's messages before a position, newest first, until it returns
// false. The zero position starts at the newest message. fn must be fast, because the log is
// locked. If the channel is kept, the archive may have earlier messages.
func (l *Log) Backwards(channel string, before message.Position, fn func(Stored) bool) {
	l.backwards(channel, before, func(e *entry) bool { return e.hidden || fn(e.stored()) })
}

// backwards is like [Log.Backwards], but includes hidden retries.
func (l *Log) backwards(channel string, before message.Position, fn func(*entry) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	if c == nil {
		return
	}
	l.expire(c, l.cfg.Now())
	list := c.entries[l.firstReliable(c):]
	if before != (message.Position{}) {
		end, _ := slices.BinarySearchFunc(list, before, func(e *entry, p message.Position) int {
			return e.position().Compare(p)
		})
		list = list[:end]
	}
	for _, e := range slices.Backward(list) {
		if !e.change && !fn(e) {
			return
		}
	}
}
