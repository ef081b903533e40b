package webhooks

import "slices"

// maxAsideBytes limits what all webhooks together set aside, because each push carries it.
const maxAsideBytes = 256 << 10

// An aside is a webhook's progress, which the leader copies to the other gateways. If event 7 of
// "order:42" keeps failing while all other channels are delivered up to 99, Channels is
// {"order:42": 7} and Others is 100. journal.delivered is then 7, so an earlier release that takes
// over repeats events, but misses none.
type aside struct {
	// Channels has the position of each one's next event, and Others that of all other channels.
	Channels map[string]uint64 `json:"channels"`
	Others   uint64            `json:"others"`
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

// dropRemovedProgress forgets the progress of webhooks that are not configured here. It waits until
// their delivered events have left the journal, so that a rollback repeats none. The lock is held.
func (j *journal) dropRemovedProgress() {
	for key, position := range j.delivered {
		isRemoved := !slices.ContainsFunc(j.hooks, func(h *hook) bool { return h.key == key })
		if isRemoved && max(position, j.aside[key].Others) <= j.first {
			delete(j.delivered, key)
			delete(j.aside, key)
		}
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
