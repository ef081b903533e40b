package log

import (
	"cmp"
	"math"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// In kept channels, the archive's table decides what is stored. This file says what readers must
// add to its rows, and when they can rely on the memory instead.

// Unwritten returns the messages and changes of a channel that the archive may lack, newest first.
func (l *Log) Unwritten(channel string) (list []Stored) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	if c == nil {
		return nil
	}
	oldest := int64(math.MaxInt64)
	for _, k := range c.shares {
		if k.last > k.origin.archive.has {
			oldest = min(oldest, k.origin.waitingSince())
		}
	}
	for _, e := range slices.Backward(c.entries) {
		if e.at < oldest {
			break
		}
		if e.isWaiting() && !e.hidden {
			list = append(list, e.stored())
		}
	}
	return list
}

// waitingSince returns the time of the log's first entry that the archive lacks, or the greatest
// time if there is none.
func (o *gateway) waitingSince() int64 {
	if o.archive.kept > o.archive.has {
		for _, x := range o.log[o.after(o.archive.has):] {
			if x.entry != nil && x.isWaiting() {
				return x.at
			}
		}
	}
	return math.MaxInt64
}

// HasAll reports whether this gateway is in step with all others, as far as it knows.
func (l *Log) HasAll() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cluster.replica && !l.cluster.givenUp && l.cluster.hasAllLogs()
}

// IsCutOff reports whether the other gateways may have gone on without this one.
func (l *Log) IsCutOff() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	reached, unreached := l.cluster.sides()
	return l.cluster.givenUp || reached <= unreached
}

// GatewayCount returns how many gateways may be running, including this one.
func (l *Log) GatewayCount() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return 1 + len(l.cluster.inState(live)) + len(l.cluster.inState(silent))
}

// MayBeStale reports whether the archive may have a later version of a message than the memory, or
// another copy of it.
func (l *Log) MayBeStale(channel string, p message.Position) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	return p.At <= l.losses.brokenAt || c != nil && p.At <= max(c.unknownUntil, c.retriedUntil)
}

// HasCopies reports whether two gateways may have accepted one of a channel's messages from a time
// on. The archive may have chosen the other copy.
func (l *Log) HasCopies(channel string, since int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	return c != nil && len(c.entries) > 0 && c.retriedUntil >= max(since, c.entries[0].at)
}

// incompleteUntil returns the time up to which the archive may have messages that the memory lacks.
func (l *Log) incompleteUntil() int64 {
	return max(l.losses.brokenAt, l.memory.gone.evictedElsewhere)
}

// firstReliable returns the index of the first entry of a channel that readers may use. In a kept
// channel, the table may have messages between the earlier ones, so those are read from there.
func (l *Log) firstReliable(c *channel) int {
	until := max(l.incompleteUntil(), c.unknownUntil)
	if c.rule.Keep == 0 || until == 0 {
		return 0
	}
	i, _ := slices.BinarySearchFunc(c.entries, until+1, func(e *entry, t int64) int { return cmp.Compare(e.at, t) })
	for i > 0 && c.entries[i-1].isWaiting() {
		i--
	}
	return i
}

// A Verdict is the result of [Log.Foreign].
type Verdict struct {
	Writer hub.Boot
	// IsExternal reports whether the writer has run outside this cluster since this gateway started:
	// it was never connected, or counts as stopped.
	IsExternal bool
	// Missed has an id for each log with entries that will never arrive here, unless [Log.Miss] has
	// recorded it. All gateways use the same ids, so a new archiver causes no second gap.
	Missed []uint64
	// IsAhead is set if the batch has entries that may still be on their way here.
	IsAhead bool
}

// Foreign compares the progress in a batch that another gateway has written with this gateway's
// logs. That shows whether a gateway outside the cluster writes to the same tables.
func (l *Log) Foreign(logs []Progress) (v Verdict) {
	l.mu.Lock()
	defer l.mu.Unlock()
	// This gateway may not know the logs that ended before its start, or over two days ago.
	knownSince := max(l.clock.started, l.cfg.Now().Add(-neededFor).UnixMilli())
	for _, p := range logs {
		o, id := l.cluster.known(p.Boot), scramble(uint64(p.Boot)+p.Number)
		isLost, isRecent := l.cluster.neverArrives(p.Boot, p.Number), p.Seen > knownSince
		_, isRecorded := slices.BinarySearch(l.losses.breaks.ids, id)
		// A gateway may have stored messages alone, and stopped just before this one started.
		isOfThisCluster := o != nil && o.state == complete
		if isLost && (isRecent || isOfThisCluster) && !isRecorded {
			v.Missed = append(v.Missed, id)
		}
		v.IsAhead = v.IsAhead || o != nil && !isLost && p.Number > o.has
		v.Writer = p.Boot // the writer lists its own log last: see [cluster.logs]
		v.IsExternal = isRecent && (o == nil || o.state >= complete && (!o.met || isLost))
	}
	return v
}

// NeverArrives reports whether the entry at a position is from outside this cluster: its gateway is
// unknown, or its log was closed before it.
func (l *Log) NeverArrives(p message.Position) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cluster.neverArrives(p.Boot, p.Number)
}

// Miss records that the archive differs from what this cluster has delivered. All subscribers get a
// gap, and earlier messages are read from the archive. Repeating an id has no effect. The cause is
// for the operator.
func (l *Log) Miss(ids []uint64, cause string) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	for _, id := range ids {
		l.cluster.gateway(hub.Boot(id)) // to all gateways, it looks like a broken log
		l.addBreak(id, cause)
	}
	l.tellAll()
}

// Invalidate records that the archive differs from what the memory has of a channel so far. Earlier
// messages are then read from the archive, and earlier offsets get a gap. It returns false if the
// memory has nothing of the channel.
func (l *Log) Invalidate(channel string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	if c == nil {
		return false
	}
	c.unknownUntil = max(c.unknownUntil, c.lastAt())
	l.sync() // so that new offsets pass that time
	// Gateways that start later must read the archive, too. They learn that from [Records.Retried].
	c.retriedUntil = max(c.retriedUntil, c.lastAt())
	return true
}

// HasLost reports whether messages of any known log have left the memory before they were written.
func (l *Log) HasLost() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.cluster.logs(), func(o *gateway) bool { return o.archive.missed+o.archive.skipped > 0 })
}

// Has reports whether the entry at a position has arrived here.
func (l *Log) Has(p message.Position) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	o := l.cluster.known(p.Boot)
	return o != nil && p.Number <= o.has
}

// IsPastWritten reports whether the message at a position is in memory, and none of the later ones
// in its channel is written yet. If the archive has 1 to 5 of 9 messages, that holds for 5 to 9.
func (l *Log) IsPastWritten(channel string, p message.Position) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.memory.channels[channel]; c != nil {
		for _, e := range slices.Backward(c.entries) {
			if e.position() == p || !e.change && !e.isWaiting() {
				return e.position() == p
			}
		}
	}
	return false
}

// IsSilent reports whether a gateway cannot be reached, but does not count as stopped.
func (l *Log) IsSilent(boot hub.Boot) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	o := l.cluster.others[boot]
	return o != nil && o.state == silent
}

// Follows reports whether the client gets the message at a position later: from Next, or live,
// because it is still on its way to this gateway.
func (r *Replay) Follows(p message.Position) bool {
	r.log.mu.Lock()
	defer r.log.mu.Unlock()
	return r.follows(p)
}

func (r *Replay) follows(p message.Position) bool {
	if e := r.log.cluster.at(p); e != nil {
		return !r.at.has(e.origin, e.number, e.at)
	}
	o := r.log.cluster.others[p.Boot]
	return o != nil && o.state != unknown && o.state < complete && p.Number > o.has && !r.at.has(o, p.Number, p.At)
}

// Include moves the offset past a message that the client gets from the archive.
func (r *Replay) Include(p message.Position) {
	r.log.mu.Lock()
	defer r.log.mu.Unlock()
	if r.follows(p) {
		r.at.set(r.log.cluster.known(p.Boot), p.Number, p.At)
	}
}
