package log

import "time"

// This file decides which entries leave the memory. tombstones.go says what remains known of them.
//
// A channel always loses its oldest entry first. There are four limits:
//
//  1. [Rule.Messages] limits the number of a channel's messages.
//  2. [Rule.Bytes] limits their size together. A message that exceeds it alone is removed, with
//     all before it.
//  3. [Config.Bytes] limits all channels together. It removes the oldest entry of any channel.
//  4. [Rule.Age] limits the age of a channel's messages.
//
// Appends to an open message, called pieces, don't count towards [Rule.Messages] or [Rule.Bytes].
// Only the latest change of a message is stored, so ten edits of it are one entry.
//
// Limits 1 to 3 apply after each new entry, in that order. The age applies before each read. A
// regular sweep applies all four. Besides, an entry that arrives late is removed if a newer one of
// its channel was removed before: see [channel.beginsBeforeAHole].
//
// [Rule.Messages], [Rule.Bytes] and [Rule.Age] remove nothing in these cases:
//
//   - The channel is kept, and the archive lacks its oldest entry. If a rule allows 100 messages
//     and the database is down, the channel grows beyond 100, and shrinks once they are written.
//   - The oldest entry belongs to an open message. The channel grows until that message ends, but
//     see [Log.isFlooded].
//   - The gateway has just started, and still copies the logs of the others.
//
// [Config.Bytes] always applies. If it removes an entry that the archive lacks, the archiver
// records the loss in the database. An open message that it removes from the history stays in
// memory, uncounted, until a gateway has ended it with the state "lost".

// sweepStep is how many channels one sweep checks, so that the lock is never held for long.
const sweepStep = 200

// trim applies all limits except for the age. It may forget the channel.
func (l *Log) trim(c *channel) {
	rulesApply := !l.isCopying()
	for len(c.entries) > 0 && !l.isHeld(c.entries[0]) {
		hasTooMany := rulesApply && c.countedMessages() > c.rule.Messages
		if !hasTooMany && !c.beginsBeforeAHole() {
			break
		}
		l.remove(c, &l.stats.EvictedMessages)
	}
	for rulesApply && c.bytes > c.rule.Bytes {
		if l.isHeld(c.entries[0]) && !l.isFlooded(c) {
			break
		}
		l.remove(c, &l.stats.EvictedBytes)
	}
	l.makeRoom()
}

// expire removes the channel's entries that are older than its rule allows.
func (l *Log) expire(c *channel, now time.Time) {
	limit := now.Add(-c.rule.Age).UnixMilli()
	for len(c.entries) > 0 && c.entries[0].at < limit && !l.isHeld(c.entries[0]) && !l.isCopying() {
		l.remove(c, &l.stats.EvictedAge)
	}
}

// countedMessages returns how many entries count towards [Rule.Messages]. A rule of 100 has room
// for 100 messages and also for 100 changes or hidden retries, so that these don't push messages
// out. Further ones count as messages. The pieces of open messages never count.
func (c *channel) countedMessages() int {
	return len(c.entries) - c.pieces - min(c.changes+c.retries, c.rule.Messages)
}

// beginsBeforeAHole reports whether the oldest entry is older than one that was removed, as when a
// message of 10:00 arrives late, after one of 10:01 has gone. It must go, too. Otherwise, pages
// would have a hole, and a message could outlive its own deletion.
func (c *channel) beginsBeforeAHole() bool { return c.entries[0].at < c.cutAt }

// isHeld reports whether the limits of a rule must wait for an entry, because the archive lacks it
// or it belongs to an open message. The third reason to wait is [Log.isCopying].
func (l *Log) isHeld(e *entry) bool {
	open := l.open.growingOf(e)
	switch {
	case open == nil:
		return e.isWaiting()
	case open.opening != nil:
		return true
	}
	// The entry is a piece without its message. It is held if that message can still arrive.
	origin := l.cluster.known(open.position.Boot)
	if origin == nil {
		return !l.cluster.hasAllLogs()
	}
	isLogClosed := origin.state >= complete
	return !isLogClosed && origin.has < open.position.Number
}

// isFlooded reports whether the open message at the start of a channel must go: the archive has it,
// and the channel exceeds [Rule.Bytes] by more than a sixteenth of [Config.Bytes]. The message then
// ends as lost. Otherwise, one channel could take the memory of all others.
func (l *Log) isFlooded(c *channel) bool {
	oldest := c.entries[0]
	return c.bytes > c.rule.Bytes+l.cfg.Bytes/heldShare && !oldest.isWaiting() && l.open.growingOf(oldest) != nil
}

// isCopying reports whether this gateway is starting, and still lacks logs of other gateways. A
// missing log may have an older open message, which would protect later entries from removal. So
// the rules remove nothing, until no part of the copy has arrived for 30 seconds ([Arrival]). This
// does not delay clients: the 30 seconds in start.go are another timeout.
func (l *Log) isCopying() bool {
	if l.cluster.replica || len(l.cluster.list) == 0 || l.cluster.hasAllLogs() {
		return false
	}
	since := max(l.clock.started, l.start.copiedAt.UnixMilli())
	return l.cfg.Now().UnixMilli()-since < Arrival.Milliseconds()
}

// makeRoom applies [Config.Bytes]. Each step removes the oldest entry of all, or forgets a channel
// that has no entries left.
func (l *Log) makeRoom() {
	for l.memory.bytes > l.cfg.Bytes {
		oldest, empty := l.cluster.oldest(), l.memory.oldestEmptyChannel()
		isEmptyOlder := empty != nil && (oldest == nil || empty.cutAt <= oldest.at)
		switch {
		case isEmptyOlder, empty != nil && l.hasTooManyEmptyChannels():
			l.memory.forgetChannel(empty)
		case oldest != nil:
			l.evict(oldest)
		default:
			return
		}
	}
}

// hasTooManyEmptyChannels reports whether channels without entries take over an eighth of the
// memory. They are then forgotten first, even if some stored messages are older than theirs were.
func (l *Log) hasTooManyEmptyChannels() bool {
	const emptyShare = 8
	return len(l.memory.empty)*channelBytes > l.cfg.Bytes/emptyShare
}

// evict removes the oldest entry of all because the memory is full. If it was the last one of its
// channel, the channel is forgotten, too.
func (l *Log) evict(e *entry) {
	c := e.channel
	l.memory.gone.evictedHere = max(l.memory.gone.evictedHere, e.at)
	l.removeOldest(c, &l.stats.EvictedTotal)
	if len(c.entries) == 0 {
		l.memory.forgetChannel(c)
	}
}

// remove removes a channel's oldest entry because of its rule, and counts that in one of the
// [Stats]. The channel is still remembered.
func (l *Log) remove(c *channel, counter *uint64) {
	l.removeOldest(c, counter)
	l.memory.listIfEmpty(c)
}

// removeOldest removes a channel's oldest entry, and records it as the channel's cut.
func (l *Log) removeOldest(c *channel, counter *uint64) {
	e := c.entries[0]
	l.noteEvicted(e)
	l.changes.noteOvertaken(e)
	if e.isWaiting() {
		e.origin.archive.miss(e.number, Gap{Since: e.at, Until: e.at}, e.at >= l.clock.started)
	}
	if !e.hidden && !e.piece {
		l.reportRemoved(c.name, e.stored(), l.cluster.mayBeUnsent(e.origin))
	}
	c.entries[0] = nil
	c.entries = c.entries[1:]
	c.removed++
	c.cutAt = max(c.cutAt, e.at)
	share := c.share(e.origin)
	share.cut, share.cutAt = max(share.cut, e.number), max(share.cutAt, e.at)
	e.origin.cut = max(e.origin.cut, share.cut)
	l.removeFromLog(e)
	*counter++
}

// reportRemoved calls [Config.OnRemove].
func (l *Log) reportRemoved(channel string, s Stored, isUnsent bool) {
	if l.cfg.OnRemove != nil {
		age := time.Duration(l.clock.newest-s.Position.At) * time.Millisecond
		l.cfg.OnRemove(channel, s, age, isUnsent)
	}
}

// sweep applies all limits to the next few channels, so that quiet channels shrink, too. It also
// drops what is too old to matter to any offset.
func (l *Log) sweep(now time.Time) {
	hasAllLogs, tooOld := l.cluster.hasAllLogs(), now.Add(-rememberFor).UnixMilli()
	for range min(sweepStep, len(l.memory.all)) {
		c := l.memory.nextToSweep()
		l.expire(c, now)
		c.dropOldShares(tooOld)
		if len(c.entries) == 0 && len(c.shares) == 0 {
			l.memory.deleteChannel(c)
		} else if hasAllLogs {
			// A copied channel may have no entries, only a record of removed ones. Missing logs can add to
			// that record, so the channel may only be forgotten once all logs are here.
			l.memory.listIfEmpty(c)
		}
		l.trim(c) // the archive may have written held entries by now
		if len(l.memory.all) == 0 {
			break
		}
	}
	l.dropOldFloors(tooOld)
	l.cluster.dropOldGateways(now)
}

// nextToSweep returns each channel in turn.
func (m *memory) nextToSweep() *channel {
	m.swept++
	if m.swept >= len(m.all) {
		m.swept = 0
		m.tidyEmptyChannels()
	}
	return m.all[m.swept]
}
