package webhooks

import (
	"cmp"
	"slices"
	"time"
)

const (
	// fewestParts is into how many requests a failed one is split at least, unless they are slow.
	fewestParts = 8
	// suspicious is how often an event is refused at least before it is given up.
	suspicious = 4
	// trialEvery is the least time between two trials. They are rare, because the event would be out
	// of order if the endpoint had only just recovered.
	trialEvery = 5 * time.Second
)

// A setback is what failures have shown about a channel. It is zero for a channel that works.
type setback struct {
	tier tier
	// unproven counts the channel's events that have failed and still wait. among is the number of all
	// events in that request, and took its duration.
	unproven, among int
	took            time.Duration

	// failures counts those of its next event alone. failing is when that event first failed alone or
	// was in a refused request, and due is the time of the next attempt.
	failures     int
	failing, due time.Time
	// refusals is how often the endpoint has refused its next event. alsoRefused is how many of the
	// following events it has refused.
	refusals, alsoRefused int
	// wantsTrial is set if no other channel shows whether the endpoint works. A trial sends the first
	// event that was not refused. If that is accepted, the next refusal drops the event before it, and
	// the accepted one is repeated in its turn.
	wantsTrial bool
}

func (c *channel) unprovenEvents() []entry { return c.waiting[:min(c.unproven, len(c.waiting))] }

// succeeded follows a request that the endpoint has accepted.
func (q *schedule) succeeded(r *request, now time.Time) {
	took := max(now.Sub(r.begin), time.Millisecond)
	q.quickest, q.timeouts = min(cmp.Or(q.quickest, took), took), 0
	if r.begin.After(q.accepted) {
		q.accepted = r.begin
	}
	if took < q.latency || len(r.entries) <= smallBatch {
		q.latency = took
	}
	q.tiers[r.tier].succeeded()
	if r.isTrial {
		return
	}
	for _, e := range r.entries {
		c := e.channel
		c.unproven--
		if c.unproven <= 0 {
			c.setback = setback{}
		}
	}
	if r.tier == suspects {
		q.endOutage()
	}
}

// endOutage lets all suspects share requests again, though only with each other.
func (q *schedule) endOutage() {
	for _, c := range q.channels {
		if c.tier == suspects && !c.isSending {
			c.tier, c.among, c.due = parts, maxBatch, time.Time{}
		}
	}
}

// failed plans the next attempt for the events of a request, or gives its only event up.
func (q *schedule) failed(r *request, err error, now time.Time) (isGivenUp bool) {
	took := now.Sub(r.begin)
	pause := shortPause // does not grow, or a few failing channels would stop all
	if !blamesEvent(err) {
		pause = q.backoff(firstRetry, nil)
	}
	q.tiers[r.tier].notBefore = r.begin.Add(pause)
	if !q.isOvertaken(r) {
		q.tiers[r.tier].shrink()
		if r.tier == shared && took >= requestTimeout {
			q.timeouts++
		}
	}
	if q.isAway() {
		q.quickest = requestTimeout
	}
	for _, e := range r.entries {
		e.channel.unproven = 0
	}
	for _, e := range r.entries {
		c := e.channel
		c.tier, c.unproven, c.among, c.took = max(c.tier, parts), c.unproven+1, len(r.entries), took
		if len(r.entries) == 1 || refuses(err) && !isTooLarge(err) {
			c.failing = cmp.Or(c.failing, now)
		}
	}
	return len(r.entries) == 1 && q.failedAlone(r, err, now)
}

// failedAlone is the rest of failed for a request with one event.
func (q *schedule) failedAlone(r *request, err error, now time.Time) (isGivenUp bool) {
	c := r.entries[0].channel
	if r.isTrial {
		if refuses(err) {
			c.alsoRefused++
		}
		c.due = now.Add(q.backoff(Pause(c.failures), nil))
		return false
	}
	c.tier = max(c.tier, suspects)
	if c.failures > 0 && (q.acceptsOthers(c, now) || c.took >= requestTimeout) {
		c.tier = culprits
	}
	c.failures++
	c.due = now.Add(q.backoff(Pause(c.failures), nil))
	if !refuses(err) {
		return false
	}
	c.refusals++
	switch {
	case c.refusals < suspicious:
	case r.acceptedOthers: // a later success may only mean that the endpoint has just recovered
		c.setback = setback{tier: culprits, failing: c.failing, due: now}
		return true
	case len(c.waiting) > 1+c.alsoRefused && now.Sub(q.tried) >= trialEvery:
		c.wantsTrial, c.due, q.tried = true, time.Time{}, now
		q.tiers[r.tier].notBefore = now
	}
	return false
}

// acceptsOthers reports whether a request has just succeeded that began after a channel's failure.
func (q *schedule) acceptsOthers(c *channel, now time.Time) bool {
	return !c.failing.IsZero() && q.accepted.After(c.failing) && now.Sub(q.accepted) < keepFor
}

// failingChannels counts those whose next event has failed alone.
func (q *schedule) failingChannels() (n int) {
	for _, c := range q.channels {
		if c.failures > 0 {
			n++
		}
	}
	return n
}

// nextPart returns the channels for the next part, and its size. The members with the fewest failed
// channels go first, and without the others.
func (q *schedule) nextPart(ready []*channel) (channels []*channel, most int) {
	members := byMember(ready)
	first := slices.MinFunc(members, func(a, b []*channel) int { return len(a) - len(b) })
	most = q.partSize(first[0])
	for _, own := range members {
		if len(own) == len(first) {
			channels = append(channels, own...)
		}
	}
	return slices.DeleteFunc(channels, func(c *channel) bool { return q.partSize(c) < most }), most
}

// partSize returns how many events the next request of a failed channel may have. All parts should
// take about as long as another failure would. So after a timeout, a quick endpoint gets each event
// alone, and only the cause hangs again.
func (q *schedule) partSize(c *channel) int {
	latency := max(q.latency, time.Millisecond)
	count := max(int(c.took/latency), min(int(requestTimeout/latency), fewestParts), 2)
	return min((c.among+count-1)/count, smallBatch)
}
