package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
)

// A Result says whether a client can get everything that it missed.
type Result uint8

// The results. Only with Recovered is nothing missing.
const (
	Recovered Result = iota
	// Evicted means that some messages are no longer stored.
	Evicted
	// Broken means that messages may have been lost since the offset, as in a break or a lapse. An
	// offset of another channel looks the same, because its checksum differs.
	Broken
	// Incomplete means that this gateway may not have everything yet.
	Incomplete
	// Expired means that the offset is too old, malformed, or from the future.
	Expired
)

// String returns the result as it appears in metrics.
func (r Result) String() string {
	return [...]string{"recovered", "evicted", "break", "incomplete", "expired"}[r]
}

// futureOffset is how far in the future an offset may be, because of different clocks.
const futureOffset = 10 * time.Minute

// check reports whether everything in a channel after an offset is here.
func (l *Log) check(name string, p *offset) Result {
	waits := l.cfg.without != guardWait
	age := l.cfg.Now().Sub(p.time())
	switch {
	case age > OffsetAge || age < -futureOffset:
		return Expired
	case p.sum != l.sum(name) || !l.allHaveHistory(name) || l.lapses.affects(name, p):
		return Broken
	case waits && (!l.cluster.hasAnsweredPublishes() || p.version > 1 && p.watermark > l.clock.answeredUntil()):
		return Incomplete
	}
	known := 0
	for _, o := range l.cluster.list {
		if i := p.find(o.id()); i >= 0 && o.state != unknown {
			known++
			if (o.state == live || o.isMissing()) && o.has < p.parts[i].number {
				return Incomplete // the client has seen more than what has come here
			}
		}
	}
	if i := p.find(l.self.id()); i >= 0 {
		known++
		if l.self.has < p.parts[i].number {
			return Expired
		}
	}
	if known < len(p.parts) { // the offset names a gateway whose log is still unknown here
		return Incomplete
	}
	if c := l.memory.channels[name]; l.isCut(c, p, false) || l.isForgotten(c, p) {
		return Evicted
	}
	return Recovered
}

// isCut reports whether a channel knows of messages after an offset that are no longer stored. c
// may be nil. Those of broken logs only count if withBroken is set.
func (l *Log) isCut(c *channel, p *offset, withBroken bool) bool {
	if c == nil {
		return false
	}
	l.expire(c, l.cfg.Now())
	return slices.ContainsFunc(c.shares, func(k share) bool {
		return k.cutAt > 0 && (withBroken || k.origin.state != broken) && !p.has(k.origin, k.cut, k.cutAt)
	})
}

// isForgotten reports whether a channel may have had messages after an offset of which nothing is
// known. c may be nil.
func (l *Log) isForgotten(c *channel, p *offset) bool {
	if p.version == 1 { // its client has all messages that had arrived when it was issued
		return l.memory.unknownUntil(c) > p.time().Add(-Arrival).UnixMilli()
	}
	return l.memory.unknownUntil(c) > p.watermark
}

// A Replay sends a client what it lacks of a channel. It is not safe for concurrent use.
type Replay struct {
	log     *Log
	channel string
	// at is the client's offset after all that it has got so far.
	at offset
	// unknownUntil is what [memory.unknownUntil] returned at the start.
	unknownUntil int64
	// releasedKeys is how many keys the log had released at the start: see [Log.releaseKeys].
	releasedKeys int64
	// swaps is the count of [swaps] at the start.
	swaps int
	// latest is set for a replay of the latest messages, which includes those of broken logs.
	latest bool
	// begin is the channel's end when such a replay started. Changes up to there are left out, because
	// the messages have their new content. Pieces up to there are only sent for the open messages that
	// the replay includes. open lists those.
	begin offset
	open  []*growing
	// lastBroken is the newest message of a broken log that the replay sends, or nil.
	lastBroken *entry
	// late has the retried messages that the client could miss: see [lateCopy].
	late []lateCopy
	// known has those that it has got already: see [Log.knownCopies].
	known []*entry
	// next is the index of the next entry to check, counted from the channel's first entry ever. in is
	// that channel, and moved its [channel.moved] at the time. If the channel was forgotten since, or
	// a late entry was inserted, the index is useless, and all entries are checked again.
	next, moved int
	in          *channel
}

// Resume returns a replay of what a client has missed since an offset, or why that is not possible.
// In that case, use [Log.Latest]. It only uses the memory: if a missed message has left it, the
// result is [Evicted], even if the archive has that message.
func (l *Log) Resume(channel, after string) (*Replay, Result) {
	p, err := parseOffset(after)
	if err != nil {
		return nil, Expired
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	result := l.check(channel, &p)
	if result != Recovered {
		return nil, result
	}
	r := &Replay{log: l, channel: channel, swaps: l.swaps.count}
	var missed []*entry
	if c := l.memory.channels[channel]; c != nil {
		for _, e := range slices.Backward(c.entries) {
			if e.at <= p.watermark && p.version > 1 {
				break
			}
			if e.origin.state != broken && !p.has(e.origin, e.number, e.at) {
				missed = append(missed, e)
			}
		}
		if slices.ContainsFunc(missed, r.needsGapFor) {
			return nil, Broken
		}
		r.known = l.knownCopies(c, &p, missed)
	}
	r.restart(missed)
	return r, Recovered
}

// Latest returns a replay of a channel's latest messages, at most limit. It continues with those
// that arrive in the meantime.
func (l *Log) Latest(channel string, limit int) *Replay {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := &Replay{log: l, channel: channel, swaps: l.swaps.count, latest: true}
	r.begin = l.end(channel, l.cfg.Now(), l.clock.watermark, nil)
	var latest []*entry
	if c := l.memory.channels[channel]; c != nil {
		l.expire(c, l.cfg.Now())
		for _, e := range slices.Backward(c.entries[l.firstReliable(c):]) {
			if limit <= 0 {
				break
			}
			// The offset must not cover a hidden copy yet, because another gateway may show that one.
			if e.hidden || e.piece {
				latest = append(latest, e)
			} else if !e.change {
				latest = append(latest, e)
				limit--
				if g := l.open.growingOf(e); g != nil {
					r.open = append(r.open, g)
				}
			}
		}
		latest = slices.DeleteFunc(latest, func(e *entry) bool { return e.piece && !r.shows(e) })
	}
	if !slices.ContainsFunc(latest, r.shows) {
		latest = nil // no later offset would cover the hidden copies
	}
	r.restart(latest)
	return r
}

// restart sets the client's offset so that it only lacks some entries, which are listed newest
// first. The lock is held.
func (r *Replay) restart(lacked []*entry) {
	l, watermark := r.log, r.log.clock.watermark
	c := l.memory.channels[r.channel]
	if c != nil {
		r.checked(c, len(c.entries))
	}
	if len(lacked) > 0 {
		first := lacked[len(lacked)-1]
		i, _ := slices.BinarySearchFunc(c.entries, first, (*entry).compare)
		r.checked(c, i)
		watermark = min(watermark, first.at-1)
	}
	r.at, r.unknownUntil = l.end(r.channel, l.cfg.Now(), watermark, nil), l.memory.unknownUntil(c)
	r.lastBroken, r.late = nil, nil
	r.releasedKeys, r.swaps = l.losses.releasedKeys.Load(), l.swaps.count
	for _, e := range lacked {
		r.at.set(e.origin, e.number-1, e.at)
		if r.lastBroken == nil && e.origin.state == broken && !e.hidden {
			r.lastBroken = e
		}
	}
	if c != nil {
		r.noteLateCopies(c, r.next-c.removed)
	}
}

// checked records that the client has all messages before entry i.
func (r *Replay) checked(c *channel, i int) { r.in, r.next, r.moved = c, c.removed+i, c.moved }

// Offset returns the client's offset after everything that Next has returned.
func (r *Replay) Offset() string {
	r.log.mu.Lock()
	defer r.log.mu.Unlock()
	return r.offset()
}

// offset returns the client's offset. While the client is between two copies of a message, or lacks
// a message of a broken log, the checksum is wrong on purpose. If the replay is interrupted there,
// no gateway accepts the offset, and the client gets a gap.
func (r *Replay) offset() string {
	at := r.at
	if slices.ContainsFunc(r.late, r.isBetween) || r.lacksBroken() {
		at.sum = ^at.sum
	}
	return at.encode()
}

// lacks reports whether the replay has yet to pass an entry.
func (r *Replay) lacks(e *entry) bool {
	return (e.origin.state != broken || r.latest) && !r.at.has(e.origin, e.number, e.at)
}

// lacksBroken reports whether the replay has yet to send a message of a broken log.
func (r *Replay) lacksBroken() bool { return r.lastBroken != nil && r.lacks(r.lastBroken) }

// A Replayed message has the offset of the client after it.
type Replayed struct {
	Stored
	Offset string
}

// Next returns the next messages, oldest first, until their size reaches bytes. more is false if
// there are no others; to be sure, call it while the channel is locked. If the client would miss a
// message, such as one that was removed in the meantime, the list is empty and cut is true. The
// replay then continues at the end of the channel.
func (r *Replay) Next(bytes int) (list []Replayed, more, cut bool) {
	l := r.log
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[r.channel]
	isRemoved := l.isCut(c, &r.at, r.lacksBroken()) || l.memory.unknownUntil(c) > r.unknownUntil && l.isForgotten(c, &r.at)
	if r.at.sum != l.sum(r.channel) || isRemoved || r.releasedKeys != l.losses.releasedKeys.Load() {
		r.restart(nil)
		return nil, false, true
	}
	if c == nil {
		return nil, false, false
	}
	i := 0
	if r.in == c && r.moved == c.moved {
		i = max(0, r.next-c.removed)
	}
	r.noteLateCopies(c, i)
	last := len(c.entries) - 1 // the last one to send; its offset also covers the entries after it
	for last >= i && (!r.lacks(c.entries[last]) || !r.shows(c.entries[last])) {
		last--
	}
	for ; i < len(c.entries); i++ {
		e := c.entries[i]
		if !r.lacks(e) {
			continue
		}
		if r.needsGapFor(e) {
			r.restart(nil)
			return nil, false, true
		}
		if bytes <= 0 && i <= last {
			more = true
			break
		}
		r.at.set(e.origin, e.number, e.at)
		if r.shows(e) {
			r.raise(c.entries[i+1:])
			list = append(list, Replayed{e.stored(), r.offset()})
			bytes -= len(e.record)
		}
	}
	r.checked(c, i)
	if !more && len(list) > 0 && last < len(c.entries)-1 {
		list[len(list)-1].Offset = r.offset()
	}
	return list, more, false
}

// shows reports whether the client gets an entry that it lacks: see Replay.begin.
func (r *Replay) shows(e *entry) bool {
	switch {
	case r.hides(e) || slices.Contains(r.known, e):
		return false
	case !e.change || !r.begin.has(e.origin, e.number, e.at):
		return true
	default:
		return e.piece && slices.Contains(r.open, r.log.open.growingOf(e))
	}
}

// needsGapFor reports whether the client must get a gap instead of an entry that it lacks: an edit
// that may be outdated, or a hidden message whose shown copy may be lost.
func (r *Replay) needsGapFor(e *entry) bool {
	mayBeStale := r.hides(e) && r.log.losses.hiddenByBroken[e] || e.change && r.log.changes.outdated[e]
	return mayBeStale && !r.begin.has(e.origin, e.number, e.at)
}

// raise raises the offset's watermark as far as the remaining entries allow.
func (r *Replay) raise(rest []*entry) {
	watermark := r.log.clock.watermark
	for _, e := range rest {
		if !r.at.has(e.origin, e.number, e.at) && (r.shows(e) || r.needsGapFor(e)) {
			watermark = min(watermark, e.at-1)
			break
		}
	}
	r.at.raise(watermark)
}

// Backwards is like [Log.Backwards], without the messages that Next has yet to return.
func (r *Replay) Backwards(before message.Position, fn func(Stored) bool) {
	r.log.backwards(r.channel, before, func(e *entry) bool {
		return r.hides(e) || !r.at.has(e.origin, e.number, e.at) || fn(e.stored())
	})
}
