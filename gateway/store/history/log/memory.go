package log

import (
	"cmp"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/starling-realtime/starling/gateway/message"
)

// Approximate memory for an entry and for a channel, besides the message and the channel's name.
const (
	entryBytes   = 128
	channelBytes = 320
)

// memory has the channels with their entries, and what remains known of forgotten ones.
type memory struct {
	channels map[string]*channel
	// empty lists the channels that can be forgotten. It is tidied lazily, so some may have entries
	// again, or may have been deleted.
	empty           emptyChannels
	bytes, messages int
	// all has the channels in any order. swept is the index of the last one that was swept.
	all   []*channel
	swept int
	gone  gone
}

// A channel has the entries of one channel, from all logs. It outlives them, so that a client that
// has missed nothing can still recover: see tombstones.go.
type channel struct {
	name    string
	rule    *Rule
	entries []*entry // by position
	// changes, pieces and retries count the entries of these kinds. Retries are hidden messages.
	changes, pieces, retries int
	// removed counts the entries that were removed from the start. moved increases when entries are
	// inserted or removed in the middle. With both, a [Replay] finds its place again.
	removed, moved int
	// bytes is the size of the entries, without pieces.
	bytes  int
	shares []share
	// cutAt is the time of the newest entry that was removed.
	cutAt int64
	// retriedUntil is the time up to which messages may have a second copy. If a retry is hidden here,
	// or refused by the archive, while the newest entry is from 10:00, it becomes 10:00.
	retriedUntil int64
	// delayedUntil is the time of the newest hidden retry that took [AnswerAfter] or more to arrive.
	delayedUntil int64
	// unknownUntil is the time up to which the channel may have had messages before it was forgotten.
	// isVouchedFor is set if a replica has confirmed that time: see [memory.unknownUntil].
	unknownUntil int64
	listedAt     int64 // its key in memory.empty
	index        int   // in memory.all
	isVouchedFor bool
	isListed     bool // in memory.empty
}

// A share is what a channel knows of one gateway's log.
type share struct {
	origin *gateway
	// last is the number of that gateway's last entry in the channel, and at is its time.
	last uint64
	at   int64
	// cut is the number of its last removed entry in the channel, and cutAt is the time of that.
	//
	// In a new share, both times are 0, and both numbers are the log's floor: the channel may be one
	// that was forgotten.
	cut   uint64
	cutAt int64
}

// An entry is a message, a change to one, or a piece of an open one. A change gives its message a
// new record. The bytes of a record never change, because frames and replays share them.
type entry struct {
	channel *channel
	origin  *gateway
	number  uint64
	at      int64
	record  message.Record
	// mid is a hash of the message's ID.
	mid uint32
	// hidden is set if clients don't get it, as for a retry. A piece also counts as a change.
	hidden, change, deleted, piece bool
	// replacesHints is for [message.Hints.Rows].
	replacesHints bool
}

// logged is a place in a gateway's log.
type logged struct {
	number uint64
	*entry // nil if it is no longer stored
}

func (e *entry) size() int { return entryBytes + len(e.record) }

// ruleSize is what counts towards [Rule.Bytes].
func (e *entry) ruleSize() int {
	if e.piece {
		return 0
	}
	return e.size()
}

func (e *entry) position() message.Position {
	return message.Position{At: e.at, Boot: e.origin.boot, Number: e.number}
}

func (e *entry) compare(x *entry) int { return e.position().Compare(x.position()) }

func hashOf(mid string) uint32 { return uint32(xxhash.Sum64String(mid)) }

// channelOf returns a channel, and creates it if necessary.
func (l *Log) channelOf(name string) *channel {
	c := l.memory.channels[name]
	if c == nil {
		c = &channel{name: name, rule: l.Rule(name), unknownUntil: l.memory.gone.forgottenHere, index: len(l.memory.all)}
		if c.rule == nil { // another gateway has other rules
			c.rule = &Rule{}
		}
		l.memory.channels[name] = c
		l.memory.all = append(l.memory.all, c)
		l.memory.bytes += channelBytes + len(name)
	}
	return c
}

// share returns the channel's share of a gateway's log, and creates it if necessary.
func (c *channel) share(o *gateway) *share {
	if i := c.find(o); i >= 0 {
		return &c.shares[i]
	}
	c.shares = append(c.shares, share{origin: o, last: o.floor, cut: o.floor})
	return &c.shares[len(c.shares)-1]
}

func (c *channel) find(o *gateway) int {
	return slices.IndexFunc(c.shares, func(k share) bool { return k.origin == o })
}

// add stores the next entry of a gateway's log. It returns false if subscribers don't need it: for
// a change that is older than another one, and for a piece that is late or empty.
func (l *Log) add(c *channel, o *gateway, m *message.Message, r message.Record, hidden bool) bool {
	p := m.Logged()
	e := &entry{
		channel: c, origin: o, number: p.Number, at: p.At, record: r, mid: hashOf(m.MID),
		hidden: hidden, change: m.IsChange, deleted: m.IsDeleted(), piece: m.IsPiece(), replacesHints: m.IsChange,
	}
	l.markActive()
	k := c.share(o)
	k.last, k.at = max(k.last, e.number), max(k.at, e.at)
	o.has = e.number
	if c.rule.Keep > 0 && !e.piece {
		o.archive.kept = e.number
		l.cfg.Host.WakeArchiver()
	}
	isOutdated := !e.piece && !l.applyChanges(e, m)
	if isOutdated {
		return false
	}
	isTooLate := !l.grow(e, m)
	if isTooLate {
		return false
	}
	o.log = append(o.log, logged{e.number, e})
	at := len(c.entries)
	if at > 0 && c.entries[at-1].compare(e) > 0 {
		at, _ = slices.BinarySearchFunc(c.entries, e, (*entry).compare)
		c.moved++
	}
	c.entries = slices.Insert(c.entries, at, e)
	if hidden {
		c.retriedUntil = c.entries[len(c.entries)-1].at
		c.retries++
		if l.cluster.replica && l.cfg.Now().UnixMilli()-e.at >= AnswerAfter.Milliseconds() {
			c.delayedUntil = max(c.delayedUntil, e.at)
		}
		l.noteHiddenByBroken(c)
	}
	l.memory.messages++
	l.memory.bytes += e.size()
	c.bytes += e.ruleSize()
	l.trim(c)
	return !e.piece || !e.hidden
}

// removeFromLog removes an entry from its gateway's log.
func (l *Log) removeFromLog(e *entry) {
	o := e.origin
	o.log[o.after(e.number-1)].entry = nil
	o.holes++
	for len(o.log) > 0 && o.log[0].entry == nil {
		o.log = o.log[1:]
		o.holes--
	}
	if o.holes > len(o.log)/2 {
		o.compact()
	}
	l.memory.messages--
	l.memory.bytes -= e.size()
	e.channel.bytes -= e.ruleSize()
	l.open.forget(e)
	delete(l.losses.hiddenByBroken, e)
	delete(l.swaps.entries, e)
	switch {
	case e.piece:
		e.channel.pieces--
	case e.change:
		l.changes.forget(e)
	case e.hidden:
		e.channel.retries--
	}
}

// compact removes the holes from the log.
func (o *gateway) compact() {
	o.log = slices.DeleteFunc(o.log, func(x logged) bool { return x.entry == nil })
	o.holes = 0
}

// after returns the index in the log of the first message after number n.
func (o *gateway) after(n uint64) int {
	at, _ := slices.BinarySearchFunc(o.log, n+1, func(x logged, n uint64) int { return cmp.Compare(x.number, n) })
	return at
}

// truncate shortens the log of a stopped gateway to n entries. If the cluster has closed C's log at
// 7, and this gateway was cut off together with C and got 8 and 9, those two go. For changes, see
// [Log.repeatDiscarded].
func (l *Log) truncate(o *gateway, n uint64) {
	if o.has <= n {
		return
	}
	isDiscarded := func(e *entry) bool { return e.origin == o && e.number > n }
	o.has, o.archive.kept = n, min(o.archive.kept, n)
	for _, c := range l.memory.all {
		at := c.find(o)
		if at < 0 || c.shares[at].last <= n {
			continue
		}
		l.releaseKeys(c, isDiscarded)
		k := &c.shares[at]
		k.last = k.cut
		c.moved++
		c.entries = slices.DeleteFunc(c.entries, func(e *entry) bool {
			if isDiscarded(e) {
				l.discard(e, n)
				return true
			}
			if e.origin == o {
				k.last = max(k.last, e.number)
			}
			return false
		})
	}
	o.compact() // if the log breaks later, the discarded numbers can arrive again
}
