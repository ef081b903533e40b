package webhooks

import (
	"encoding/json"
	"maps"
)

// maxAsideBytes limits what all webhooks together set aside, because each push carries it.
const maxAsideBytes = 256 << 10

// An aside has the channels whose events a webhook gets in requests of their own, because they have
// failed or kept it busy. journal.delivered is the lowest of its positions, so an earlier release
// that takes over repeats events, but misses none.
type aside struct {
	// Channels has the position of each one's next event, and Others that of all other channels.
	Channels map[string]uint64 `json:"channels"`
	Others   uint64            `json:"others"`
	// returning has those of the channels that share requests with the others again, but are still
	// behind. The next leader does not know this.
	returning map[string]bool
}

// cloneAside returns a copy in which no position is after end.
func cloneAside(all map[string]aside, end uint64) map[string]aside {
	clone := make(map[string]aside, len(all))
	for key, a := range all {
		channels := make(map[string]uint64, len(a.Channels))
		for channel, position := range a.Channels {
			channels[channel] = min(position, end)
		}
		clone[key] = aside{Channels: channels, Others: min(a.Others, end)}
	}
	return clone
}

// progress returns how far a webhook is. The lock is held.
func (j *journal) progress(h *hook) aside {
	if a, found := j.aside[h.key]; found {
		return a
	}
	return aside{Others: j.delivered[h.key]}
}

// setProgress replaces the result of progress. The lock is held.
func (j *journal) setProgress(h *hook, a aside) {
	lowest := a.Others
	for _, position := range a.Channels {
		lowest = min(lowest, position)
	}
	j.delivered[h.key] = lowest
	if len(a.Channels) == 0 {
		delete(j.aside, h.key)
	} else {
		j.aside[h.key] = a
	}
}

// cursor returns the position from which a webhook lacks a channel's events. The lock is held.
func (j *journal) cursor(h *hook, channel string) uint64 {
	a := j.progress(h)
	if position, isAside := a.Channels[channel]; isAside {
		return position
	}
	return a.Others
}

// A batch has the next events for a webhook.
type batch struct {
	events []Event
	claim  claim
	// last is the position of the last event. after is later: what lies between was skipped.
	last, after uint64
	// channel is set if all are of a channel that was set aside. Otherwise, left has the channels that
	// stay behind, and the position of their next event.
	channel string
	left    map[string]uint64
	// returning is a copy of that of [aside]. isRest is set if channel has no further events so far.
	returning map[string]bool
	isRest    bool
}

// leave sets a channel aside from a position on, once the batch is confirmed.
func (b *batch) leave(channel string, position uint64) {
	if b.left == nil {
		b.left = make(map[string]uint64)
	}
	if _, found := b.left[channel]; !found {
		b.left[channel] = position
	}
}

// next returns up to most events for a webhook, except those of channels that were set aside. It
// returns none if this gateway does not lead. If mustLeave accepts an event, the batch leaves its
// channel behind from there on. It may be nil.
func (j *journal) next(h *hook, most int, mustLeave func(*Event) bool) batch {
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.isLeading() {
		return batch{}
	}
	j.trim()
	a := j.progress(h)
	b := batch{claim: j.claim, after: a.Others, returning: maps.Clone(a.returning)}
	for channel := range a.returning {
		b.after = min(b.after, a.Channels[channel])
	}
	j.fill(&b, h, most, j.stored, func(e *Event) bool {
		position, isAside := a.Channels[e.Channel]
		_, isLeft := b.left[e.Channel]
		isReturning := a.returning[e.Channel]
		switch {
		case isLeft, isReturning && b.after < position, !isReturning && b.after < a.Others:
			return false
		case isAside && !isReturning, mustLeave != nil && mustLeave(e):
			b.leave(e.Channel, b.after)
			return false
		}
		return true
	})
	if len(b.events) == 0 {
		j.advance(h, b)
	}
	return b
}

// nextIn is like next for a channel that was set aside. If there are none, it is no longer aside.
func (j *journal) nextIn(h *hook, channel string, most int) batch {
	j.mu.Lock()
	defer j.mu.Unlock()
	a := j.progress(h)
	position, isAside := a.Channels[channel]
	if !isAside || !j.isLeading() {
		return batch{}
	}
	j.trim()
	b := batch{claim: j.claim, after: position, channel: channel}
	j.fill(&b, h, most, a.Others, func(e *Event) bool { return e.Channel == channel })
	b.isRest = b.after >= a.Others
	if len(b.events) == 0 {
		delete(a.Channels, channel)
		j.setProgress(h, a)
		j.deliveries++
	}
	return b
}

// fill adds the events of some channels, up to a position. The lock is held.
func (j *journal) fill(b *batch, h *hook, most int, end uint64, belongs func(*Event) bool) {
	b.after = max(b.after, j.first)
	for bytes := 0; b.after < min(end, j.end()) && len(b.events) < most; b.after++ {
		r := &j.records[b.after-j.first]
		if !h.wants(r.Type, r.Channel) || r.forgotten || !belongs(&r.Event) {
			continue
		}
		bytes += r.size()
		if bytes > maxBatchBytes && len(b.events) > 0 {
			break
		}
		b.events, b.last = append(b.events, r.Event), b.after
	}
}

// confirm records that a webhook is done with a batch.
func (j *journal) confirm(h *hook, b batch) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.claim == b.claim {
		j.advance(h, b)
		j.deliveries++
	}
}

// advance moves a webhook past a batch. The lock is held.
func (j *journal) advance(h *hook, b batch) {
	a := j.progress(h)
	if a.Channels == nil {
		a.Channels = make(map[string]uint64)
	}
	if b.channel != "" {
		a.Channels[b.channel] = b.after
	} else {
		a.Others = max(a.Others, b.after)
	}
	for channel := range b.returning {
		a.Channels[channel] = max(a.Channels[channel], b.after)
		if _, isLeft := b.left[channel]; isLeft || a.Channels[channel] >= a.Others {
			delete(a.Channels, channel)
			delete(a.returning, channel)
		}
	}
	for channel, position := range b.left {
		if _, isAside := a.Channels[channel]; !isAside { // it may have caught up during the request
			a.Channels[channel] = position
		}
	}
	j.setProgress(h, a)
}

// bringBack lets channels that were set aside share requests with the others again. They must not
// be in a request.
func (j *journal) bringBack(h *hook, channels []string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	a := j.progress(h)
	if a.returning == nil {
		a.returning = make(map[string]bool)
	}
	for _, channel := range channels {
		if _, isAside := a.Channels[channel]; isAside {
			a.returning[channel] = true
			j.aside[h.key] = a
		}
	}
}

// hasRoomAside reports whether a webhook may set a channel aside.
func (j *journal) hasRoomAside(h *hook, channel string) bool {
	j.mu.Lock()
	_, isListed := j.aside[h.key].Channels[channel]
	j.mu.Unlock()
	return isListed || j.roomAside(h) > 0
}

// roomAside returns how many more bytes a webhook may set aside.
func (j *journal) roomAside(h *hook) int {
	j.mu.Lock()
	channels := maps.Clone(j.aside[h.key].Channels)
	j.mu.Unlock()
	encoded, _ := json.Marshal(channels) //nolint:errchkjson // never fails
	return maxAsideBytes/len(j.hooks) - len(encoded)
}

// channelsAside returns the channels that need requests of their own, with their positions, if this
// gateway leads.
func (j *journal) channelsAside(h *hook) map[string]uint64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.isLeading() {
		return nil
	}
	a := j.aside[h.key]
	channels := maps.Clone(a.Channels)
	for channel := range a.returning {
		delete(channels, channel)
	}
	return channels
}
