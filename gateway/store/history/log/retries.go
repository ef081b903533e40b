package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// If two gateways accept a publish and its retry, two logs have that message. Each gateway hides
// the copy that arrives second, and recognizes it by its idempotency key: see [Host.IsRetry].
//
// That fails at a gateway that starts later. By then, the key may have expired, or a limit may have
// removed one of the copies. So the others tell it which messages are affected.

// noteRetried records that the messages with some numbers may have a second copy. Readers of a kept
// channel then ask the archive, which has only one.
func (l *Log) noteRetried(messages []message.Message, numbers []uint64) {
	if len(numbers) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range messages {
		c, p := l.memory.channels[messages[i].Channel], messages[i].Logged()
		if c != nil && slices.Contains(numbers, p.Number) {
			c.copiedAt = max(c.copiedAt, p.At)
		}
	}
}

// MayBeRetried reports whether a channel's message from a time may have a second copy, even if both
// have left the memory.
func (l *Log) MayBeRetried(channel string, at int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	return c != nil && at <= c.copiedAt
}

// A publish is what two copies have in common.
type publish struct{ from, key string }

// publish returns false for a change, and for a message without a key.
func (e *entry) publish() (p publish, ok bool) {
	from, _, key := e.record.Skim()
	return publish{string(from), string(key)}, !e.change && len(key) > 0
}

// hideOldRetries hides the later one of two copies, if both are still shown.
func (c *channel) hideOldRetries(window time.Duration) {
	shown := make(map[publish]*entry)
	for _, e := range c.entries {
		if e.at > c.copiedAt {
			return
		}
		p, ok := e.publish()
		if e.hidden || !ok {
			continue
		}
		if first := shown[p]; first != nil && e.isRetryOf(first, window) {
			e.hidden = true
			c.retries++
			continue
		}
		shown[p] = e
	}
}

// isRetryOf reports whether an entry repeats an earlier one with the same key. After the key has
// expired, it can be used for a new message.
func (e *entry) isRetryOf(first *entry, window time.Duration) bool {
	return e.origin != first.origin && e.at-first.at < window.Milliseconds()
}

// isHiddenByBroken reports whether an entry is hidden because a broken log has its copy. Clients
// may never have got that one, so they need a gap.
func (e *entry) isHiddenByBroken() bool {
	isBroken := func(k share) bool { return k.origin.state == broken }
	if !e.hidden || e.origin.state == broken || !slices.ContainsFunc(e.channel.shares, isBroken) {
		return false
	}
	return e.findCopy(func(x *entry) bool { return !x.hidden && x.origin.state == broken }) != nil
}

// needsGapFor reports whether the client may get neither an entry that it lacks nor its copy.
func (r *Replay) needsGapFor(e *entry) bool {
	return e.hidden && !r.begin.has(e.origin, e.number, e.at) && e.isHiddenByBroken()
}

// findCopy returns the first matching message of another log with the same key, or nil.
func (e *entry) findCopy(matches func(*entry) bool) *entry {
	key, hasKey := e.publish()
	if !hasKey {
		return nil
	}
	for _, x := range e.channel.entries {
		if x.origin == e.origin || !matches(x) {
			continue
		}
		if other, ok := x.publish(); ok && other == key {
			return x
		}
	}
	return nil
}

// releaseKey lets a retry replace a message that [Log.truncate] discards. The other gateways never
// got that message, so they show the retry. Subscribers here get a gap, or they could have both.
func (l *Log) releaseKey(e *entry) {
	p, hasKey := e.publish()
	if e.hidden || !hasKey {
		return
	}
	l.sendGapSoon("a gateway was cut off before its messages were copied")
	retryMID := ""
	if retry := e.findCopy(func(x *entry) bool { return x.hidden }); retry != nil {
		retry.hidden = false
		e.channel.retries--
		retryMID = retry.stored().Message().MID
	}
	if l.cfg.ReplaceKey != nil {
		l.cfg.ReplaceKey(p.from, e.channel.name, p.key, e.stored().Message().MID, retryMID)
	}
}

// A lateCopy is a message that this gateway shows, although its hidden copy is sorted before it.
// Other gateways may show the earlier one instead. So a client that gets past the first copy here,
// and resumes there before the second, would get neither.
type lateCopy struct{ hidden, shown *entry }

// noteLateCopies finds the late copies among the entries from index i on.
func (r *Replay) noteLateCopies(c *channel, i int) {
	r.late = slices.DeleteFunc(r.late, func(x lateCopy) bool { return !r.isBetween(x) })
	if c.retries == 0 || i >= len(c.entries) || c.entries[i].at > c.copiedAt {
		return
	}
	hidden := make(map[publish]*entry)
	for j, e := range c.entries {
		if !e.hidden && (j < i || len(hidden) == 0) {
			continue
		}
		p, ok := e.publish()
		switch {
		case ok && e.hidden:
			hidden[p] = e
		case ok && hidden[p] != nil && !r.owes(e) && !slices.Contains(r.known, e):
			r.late = append(r.late, lateCopy{hidden[p], e})
		}
	}
}

// isBetween reports whether the client is past the hidden copy, and still lacks the shown one.
func (r *Replay) isBetween(x lateCopy) bool { return !r.lacks(x.hidden) && r.lacks(x.shown) }

// lacksDiscardedCopy reports whether the client is past a hidden copy, and the shown one is gone.
func (r *Replay) lacksDiscardedCopy() bool {
	return slices.ContainsFunc(r.late, func(x lateCopy) bool {
		return r.isBetween(x) && r.log.at(x.shown.position()) == nil
	})
}

// owes reports whether an entry is a late copy. A client that has passed the hidden one gets it
// even if [Log.Prefer] has swapped the two since.
func (r *Replay) owes(e *entry) bool {
	return slices.ContainsFunc(r.late, func(x lateCopy) bool { return x.shown == e })
}

// knownCopies returns the missed messages that a client has got at another gateway, as the copy
// that is hidden here. It leaves out open and changed ones, whose later entries need their own ID.
func (l *Log) knownCopies(c *channel, p *offset, missed []*entry) (known []*entry) {
	if c.retries == 0 || len(missed) == 0 {
		return nil
	}
	isPlain := func(e *entry) bool { return l.growingOf(e) == nil && l.changes.latest[e.position()] == nil }
	has := make(map[publish]*entry)
	for _, e := range c.entries {
		if !e.hidden || !p.has(e.origin, e.number, e.at) || !isPlain(e) {
			continue
		}
		key, ok := e.publish()
		if ok {
			has[key] = e
		}
	}
	for _, e := range missed {
		key, ok := e.publish()
		x, window := has[key], l.cfg.CopyWindow
		if ok && x != nil && isPlain(e) && e.isRetryOf(x, window) && x.isRetryOf(e, window) {
			known = append(known, e)
		}
	}
	return known
}
