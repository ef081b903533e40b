package webhooks

import "slices"

// maxProgressBytes limits the progress of all webhooks together, because each push carries it.
const maxProgressBytes = 256 << 10

// A progress says how far a webhook is. The leader copies it to the other gateways. If event 7 of
// "order:42" keeps failing while all other channels are delivered up to 99, Channels is
// {"order:42": 7} and Others is 100. journal.delivered is then 7, so a gateway that takes over
// without this progress repeats events, but misses none.
type progress struct {
	// Channels has the position of each one's next event, and Others that of all other channels.
	Channels map[string]uint64 `json:"channels"`
	Others   uint64            `json:"others"`
}

// cloneProgress returns a copy in which no position is after end.
func cloneProgress(all map[string]progress, end uint64) map[string]progress {
	clone := make(map[string]progress, len(all))
	for key, p := range all {
		channels := make(map[string]uint64, len(p.Channels))
		for channel, position := range p.Channels {
			channels[channel] = min(position, end)
		}
		clone[key] = progress{Channels: channels, Others: min(p.Others, end)}
	}
	return clone
}

// progress returns how far a webhook is. The lock is held.
func (j *journal) progress(h *hook) progress {
	if p, found := j.lagging[h.key]; found {
		return p
	}
	return progress{Others: j.delivered[h.key]}
}

// setProgress replaces the result of progress. The lock is held.
func (j *journal) setProgress(h *hook, p progress) {
	lowest := p.Others
	for _, position := range p.Channels {
		lowest = min(lowest, position)
	}
	j.delivered[h.key] = lowest
	if len(p.Channels) == 0 {
		delete(j.lagging, h.key)
	} else {
		j.lagging[h.key] = p
	}
}

// dropRemovedProgress forgets the progress of webhooks that are not configured here. It waits until
// their delivered events have left the journal, so that a rollback repeats none. The lock is held.
func (j *journal) dropRemovedProgress() {
	for key, position := range j.delivered {
		isRemoved := !slices.ContainsFunc(j.hooks, func(h *hook) bool { return h.key == key })
		if isRemoved && max(position, j.lagging[key].Others) <= j.first {
			delete(j.delivered, key)
			delete(j.lagging, key)
		}
	}
}

// cursor returns the position from which a webhook lacks a channel's events. The lock is held.
func (j *journal) cursor(h *hook, channel string) uint64 {
	p := j.progress(h)
	if position, isLagging := p.Channels[channel]; isLagging {
		return position
	}
	return p.Others
}
