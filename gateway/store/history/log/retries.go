package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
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
			c.retriedUntil = max(c.retriedUntil, p.At)
		}
	}
}

// MayBeRetried reports whether a channel's message from a time may have a second copy, even if both
// have left the memory.
func (l *Log) MayBeRetried(channel string, at int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.memory.channels[channel]
	return c != nil && at <= c.retriedUntil
}

// WereSplit reports whether the gateways that accepted two copies, at the given times, did not hear
// each other for [AnswerAfter] or more. It ignores copies from before this gateway's start, which
// it may write again after a change of the rules.
func (l *Log) WereSplit(channel string, at, otherAt int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	c, first, last := l.memory.channels[channel], min(at, otherAt), max(at, otherAt)
	isDelayed := c != nil && first <= c.delayedUntil
	return last >= l.clock.started && (last-first >= AnswerAfter.Milliseconds() || isDelayed)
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
		if e.at > c.retriedUntil {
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

// forHiddenCopies calls fn for each hidden message of a channel whose shown copy matches.
func (l *Log) forHiddenCopies(c *channel, matches func(shown *entry) bool, fn func(shown, hidden *entry)) {
	if c.retries == 0 || !slices.ContainsFunc(c.entries, matches) {
		return
	}
	hidden := make(map[publish][]*entry)
	for _, e := range c.entries {
		if !e.hidden {
			continue
		}
		p, ok := e.publish()
		if ok {
			hidden[p] = append(hidden[p], e)
		}
	}
	for _, e := range c.entries {
		if e.hidden || e.change || !matches(e) {
			continue
		}
		p, _ := e.publish()
		for _, x := range hidden[p] {
			if l.areCopies(e, x) {
				fn(e, x)
			}
		}
	}
}

// areCopies reports whether two entries with the same key are one publish.
func (l *Log) areCopies(e, x *entry) bool {
	return e.isRetryOf(x, l.cfg.CopyWindow) && x.isRetryOf(e, l.cfg.CopyWindow)
}

// noteHiddenByBroken records the messages that are hidden because a broken log has their copy.
// Clients may never have got that copy, so they need a gap.
func (l *Log) noteHiddenByBroken(c *channel) {
	if !slices.ContainsFunc(c.shares, func(k share) bool { return k.origin.state == broken }) {
		return
	}
	isBroken := func(e *entry) bool { return e.origin.state == broken }
	l.forHiddenCopies(c, isBroken, func(_, hidden *entry) { l.losses.hiddenByBroken[hidden] = !isBroken(hidden) })
}

// releaseKeys lets retries replace the messages that [Log.truncate] discards. The other gateways
// never got those messages, so they show the retries. All subscribers and replays of this gateway
// get a gap, because they could otherwise end up with both copies, or neither.
func (l *Log) releaseKeys(c *channel, isDiscarded func(*entry) bool) {
	retryMIDs := make(map[*entry]string)
	l.forHiddenCopies(c, isDiscarded, func(lost, retry *entry) {
		if _, isReplaced := retryMIDs[lost]; !isReplaced && retry.hidden {
			retryMIDs[lost] = retry.stored().Message().MID
			retry.hidden = false
			c.retries--
		}
	})
	for _, e := range c.entries {
		if e.hidden || !isDiscarded(e) {
			continue
		}
		p, hasKey := e.publish()
		if !hasKey {
			continue
		}
		if l.cfg.ReplaceKey != nil {
			l.cfg.ReplaceKey(p.from, c.name, p.key, e.stored().Message().MID, retryMIDs[e])
		}
		l.losses.releasedKeys.Add(1)
		l.sendGapSoon("a gateway was cut off before its messages were copied")
	}
}

// swaps records the calls of [Log.Prefer], so that each replay can ignore those after its start.
// It may have sent or skipped one of the copies by then, and would end up with both or neither.
type swaps struct {
	count   int
	entries map[*entry]swapped
}

// swapped has the numbers of the swaps that have shown and hidden an entry, or 0.
type swapped struct{ shownBy, hiddenBy int }

// Prefer shows a hidden retry instead of its copy. That only affects readers that start later.
func (l *Log) Prefer(hidden, shown message.Position) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e, x := l.cluster.at(hidden), l.cluster.at(shown); e != nil && x != nil && e.hidden && !x.hidden {
		e.hidden, x.hidden = false, true
		s := &l.swaps
		s.count++
		s.entries[e] = swapped{shownBy: s.count}
		s.entries[x] = swapped{shownBy: s.entries[x].shownBy, hiddenBy: s.count}
		l.noteHiddenByBroken(e.channel)
	}
}

// hides reports whether an entry is hidden from this replay: see [swaps].
func (r *Replay) hides(e *entry) bool {
	if r.swaps == r.log.swaps.count {
		return e.hidden
	}
	s := r.log.swaps.entries[e]
	return s.shownBy > r.swaps || e.hidden && s.hiddenBy <= r.swaps
}

// IsHidden is like [Log.IsHidden], but ignores [Log.Prefer] since the replay's start.
func (r *Replay) IsHidden(p message.Position) bool {
	r.log.mu.Lock()
	defer r.log.mu.Unlock()
	e := r.log.cluster.at(p)
	return e != nil && r.hides(e)
}

// A lateCopy is a message that this gateway shows, although its hidden copy is sorted before it.
// Other gateways may show the earlier one instead. So a client that gets past the first copy here,
// and resumes there before the second, would get neither.
type lateCopy struct{ hidden, shown *entry }

// noteLateCopies finds the late copies among the entries from index i on.
func (r *Replay) noteLateCopies(c *channel, i int) {
	r.late = slices.DeleteFunc(r.late, func(x lateCopy) bool { return !r.isBetween(x) })
	if c.retries == 0 || i >= len(c.entries) || c.entries[i].at > c.retriedUntil {
		return
	}
	hidden := make(map[publish]*entry)
	for j, e := range c.entries {
		isHidden := r.hides(e)
		if !isHidden && (j < i || len(hidden) == 0) {
			continue
		}
		p, ok := e.publish()
		switch {
		case ok && isHidden:
			hidden[p] = e
		case ok && hidden[p] != nil && !slices.Contains(r.late, lateCopy{hidden[p], e}) && !slices.Contains(r.known, e):
			r.late = append(r.late, lateCopy{hidden[p], e})
		}
	}
}

// isBetween reports whether the client is past the hidden copy, and still lacks the shown one.
func (r *Replay) isBetween(x lateCopy) bool { return !r.lacks(x.hidden) && r.lacks(x.shown) }

// knownCopies returns the missed messages that a client has got at another gateway, as the copy
// that is hidden here. It leaves out open and changed ones, whose later entries need their own ID.
func (l *Log) knownCopies(c *channel, p *offset, missed []*entry) (known []*entry) {
	if c.retries == 0 || len(missed) == 0 {
		return nil
	}
	isPlain := func(e *entry) bool { return l.open.growingOf(e) == nil && l.changes.latest[e.position()] == nil }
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
		if x := has[key]; ok && x != nil && isPlain(e) && l.areCopies(e, x) {
			known = append(known, e)
		}
	}
	return known
}
