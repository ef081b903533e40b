package log

import (
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
)

// changes has the edits and deletions. Each is an entry of its own, so that clients that resume get
// it, and the message has its new content already. Only the latest change of a message is stored.
// It can arrive before the message, and outlives it.
type changes struct {
	cluster *cluster
	// latest has the changes by the position of their message, and targets is its inverse.
	latest  map[message.Position]*entry
	targets map[*entry]message.Position
	// discarded are changes that [Log.truncate] has removed, although their messages already have the
	// new content: see [Log.repeatDiscarded].
	discarded []message.Message
	// replaced are changes that gave way to a newer one before they were written, oldest first: see
	// [changes.saveReplaced]. replacedBytes is their size.
	replaced                        []*entry
	replacedBytes, maxReplacedBytes int
	// removed has the last changes that a limit has removed, oldest first: see [changes.isOvertaken].
	removed []removedChange
	// outdated has the edits that may be older than such a removed change. Clients get a gap instead.
	outdated map[*entry]bool
}

func newChanges(gateways *cluster, maxReplacedBytes int) changes {
	return changes{
		cluster: gateways, maxReplacedBytes: maxReplacedBytes, latest: make(map[message.Position]*entry),
		targets: make(map[*entry]message.Position), outdated: make(map[*entry]bool),
	}
}

type removedChange struct {
	target    message.Position
	rev       uint64
	isDeleted bool
}

// maxRemoved limits the removed changes that are remembered.
const maxRemoved = 4096

// replacedShare lets replaced changes take 1/32 of [Config.Bytes], on top of that limit.
const replacedShare = 32

// applyChanges applies a new change to its message, or a change that has arrived first to a new
// message. It returns false for a change that is older than another one.
func (l *Log) applyChanges(e *entry, m *message.Message) bool {
	last := l.changes.latest[m.Position]
	if !m.IsChange {
		if last == nil {
			return true
		}
		isChanged := message.Apply(m, new(last.stored().Message()))
		if isChanged {
			e.record, e.deleted = m.Record(), m.IsDeleted()
		}
		return true
	}
	if last != nil {
		isNewer := message.Apply(new(last.stored().Message()), m)
		if !isNewer {
			l.changes.saveReplaced(e)
			return false
		}
		l.changes.saveReplaced(last)
		l.supersede(last)
	}
	l.changes.latest[m.Position], l.changes.targets[e] = e, m.Position
	e.channel.changes++
	if target := l.cluster.at(m.Position); target != nil && !target.change {
		// The table may still have the version before an unwritten change.
		e.replacesHints = e.channel.rule.Hints.MayBeIn(target.record) || last != nil && last.replacesHints
		l.rewrite(target, m)
	}
	return true
}

// saveReplaced keeps a change for the archive although a newer one replaces it. If Ann's edit is
// replaced by Ben's, hers is answered after the next batch, but his may only be in a later one.
// At the limit, it drops the oldest changes, whose senders have waited longest.
func (c *changes) saveReplaced(e *entry) {
	if !e.isWaiting() {
		return
	}
	for len(c.replaced) > 0 && c.replacedBytes > c.maxReplacedBytes {
		c.replacedBytes -= c.replaced[0].size()
		c.replaced[0] = nil
		c.replaced = c.replaced[1:]
	}
	c.replaced = append(c.replaced, new(*e)) // the original is about to lose its record
	c.replacedBytes += e.size()
}

// savedReplaced returns the replaced changes of a log that the archive lacks, up to a number.
func (c *changes) savedReplaced(o *gateway, last uint64) (list []*entry) {
	for _, e := range c.replaced {
		// If the newer change was evicted, it may have been a deletion. An older edit must not undo it.
		if e.belongsInBatch(o, last) && c.latest[e.stored().Message().Position] != nil {
			list = append(list, e)
		}
	}
	return list
}

// rewrite applies a change to a stored message.
func (l *Log) rewrite(e *entry, change *message.Message) {
	m := e.stored().Message()
	isNewer := message.Apply(&m, change)
	if !isNewer {
		return
	}
	r := m.Record()
	l.memory.bytes += len(r) - len(e.record)
	e.channel.bytes += len(r) - len(e.record)
	e.record, e.deleted = r, m.IsDeleted()
}

// supersede removes a change or an empty piece to make room for a newer one. Clients that lack it
// get that one.
func (l *Log) supersede(e *entry) {
	c := e.channel
	if i, found := slices.BinarySearchFunc(c.entries, e, (*entry).compare); found {
		c.entries = slices.Delete(c.entries, i, i+1)
		c.moved++
	}
	l.removeFromLog(e)
	e.record = nil // so that backlogs skip it
}

// discard removes an entry for [Log.truncate]. last is the number of the last entry that remains. A
// change is saved for [Log.repeatDiscarded], unless its message is discarded, too.
func (l *Log) discard(e *entry, last uint64) {
	target := l.changes.targets[e]
	targetRemains := target.Boot != e.origin.boot || target.Number <= last
	if e.change && !e.piece && targetRemains {
		l.changes.discarded = append(l.changes.discarded, e.stored().Message())
	}
	l.removeFromLog(e)
}

// repeatDiscarded appends discarded changes to this gateway's own log. They cannot be undone here,
// because the old content is gone, so the other gateways must get them, too.
func (l *Log) repeatDiscarded() {
	l.mu.Lock()
	list := l.changes.discarded
	l.changes.discarded = nil
	l.mu.Unlock()
	for _, m := range list {
		l.cfg.Host.Gap(m.Channel, func() (missed bool) { // locks the channel
			l.Append(&m, nil)
			return false
		})
	}
}

// isOvertaken reports whether a new entry of o may have an outdated text, because a change of its
// message has already left the memory. The entry can be the message itself, or an edit that was
// made without knowing of that change.
func (c *changes) isOvertaken(o *gateway, m *message.Message) bool {
	if !m.IsChange {
		return slices.Contains(o.overtaken, m.Number)
	}
	if m.Change.Kind != message.Edit || m.IsPiece() || c.cluster.at(m.Position) != nil {
		return false
	}
	return slices.ContainsFunc(c.removed, func(x removedChange) bool {
		return x.target == m.Position && (x.isDeleted || x.rev >= m.Change.Rev)
	})
}

// RemovedRevision returns the highest revision among a message's changes that have recently left
// the memory. It returns 0 if there are none, or if the message is still in memory.
func (l *Log) RemovedRevision(p message.Position) (rev uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cluster.at(p) != nil {
		return 0
	}
	for _, x := range l.changes.removed {
		if x.target == p {
			rev = max(rev, x.rev)
		}
	}
	return rev
}

// noteOvertaken is called for each entry that leaves the memory. It remembers changes for
// [changes.isOvertaken] and [Log.RemovedRevision].
func (c *changes) noteOvertaken(e *entry) {
	to, isChange := c.targets[e]
	if !isChange {
		return
	}
	if len(c.removed) == maxRemoved {
		c.removed = c.removed[1:]
	}
	c.removed = append(c.removed, removedChange{to, e.stored().Message().Change.Rev, e.deleted})
	if o := c.cluster.known(to.Boot); o != nil && o.has < to.Number {
		stale := func(number uint64) bool { return number <= o.has || number == to.Number }
		o.overtaken = append(slices.DeleteFunc(o.overtaken, stale), to.Number)
	}
}

func (c *changes) forget(e *entry) {
	e.channel.changes--
	if to := c.targets[e]; c.latest[to] == e {
		delete(c.latest, to)
	}
	delete(c.targets, e)
	delete(c.outdated, e)
}

// Update applies the latest version in memory to a message that was read earlier, or from the
// archive. It reports whether a change of the message is in memory.
func (l *Log) Update(m *message.Message) (hasChange bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range [...]*entry{l.cluster.at(m.Position), l.changes.latest[m.Position]} {
		if e != nil && e.mid == hashOf(m.MID) {
			message.Apply(m, new(e.stored().Message()))
			hasChange = e.change
		}
	}
	return hasChange
}
