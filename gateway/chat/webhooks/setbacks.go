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
	// trialEvery is the least time between two trials.
	trialEvery = 5 * time.Second
)

// A mishap is a request that has failed.
type mishap struct {
	// events counts its events, and left those that were not delivered since.
	events, left int
	took         time.Duration
	// wasOutage is set once the endpoint seems to have been the cause, and works again.
	wasOutage bool
}

// A setback is what failures have shown about a channel. It is zero for a channel that works.
type setback struct {
	// mishap is its latest one, and unproven counts the channel's events in it that still wait.
	mishap   *mishap
	unproven int

	// failures counts those of its next event alone. failing is when that event first failed alone or
	// was in a refused request, and due is the time of the next attempt.
	failures     int
	failing, due time.Time
	// refusals is how often the endpoint has refused its next event. alsoRefused is how many of the
	// following events it has refused.
	refusals, alsoRefused int
	// isToBlame is set once it has failed alone although the endpoint has accepted other events.
	isToBlame bool
}

func (c *channel) unprovenEvents() []entry { return c.waiting[:min(c.unproven, len(c.waiting))] }

// succeeded follows a request that the endpoint has accepted.
func (q *schedule) succeeded(r *request, now time.Time) {
	took := max(now.Sub(r.begin), time.Millisecond)
	q.failures, q.timeouts = 0, 0
	if r.begin.After(q.accepted) {
		q.accepted = r.begin
	}
	if took < q.latency || len(r.entries) <= smallBatch {
		q.latency = took
	}
	q.tiers[r.tier].succeeded()
	var cleared *mishap
	for _, e := range r.entries {
		c := e.channel
		if m := c.mishap; m != nil {
			m.left--
			if m.left == 0 && !m.wasOutage {
				cleared = m
			}
		}
		c.unproven--
		if c.unproven <= 0 && c.tier != shared {
			c.setback = setback{}
			q.move(c, shared)
		}
	}
	if cleared != nil {
		q.endOutage(cleared)
	}
}

// endOutage follows the delivery of all events of a mishap, which shows that none was its cause.
// Channels that have failed in the same way share requests again, though only with each other.
func (q *schedule) endOutage(cleared *mishap) {
	for c := range q.in(parts, suspects, culprits) {
		if c.isSending || c.isToBlame || c.mishap.took >= requestTimeout && cleared.took < requestTimeout {
			continue
		}
		c.mishap.wasOutage, c.due = true, time.Time{}
		if c.tier != parts {
			q.move(c, parts)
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
	q.tiers[r.tier].notBefore = r.begin.Add(min(took, patience) + pause)
	q.failures++
	if r.tier == parts && q.failures > fewestParts { // one tier is enough to notice the end of an outage
		q.tiers[suspects].notBefore = now.Add(pause + patience)
	}
	if !q.isOvertaken(r) {
		q.tiers[r.tier].shrink()
		if r.tier == shared && took >= requestTimeout {
			q.timeouts++
		}
	} else if took >= requestTimeout {
		q.hung = now
	}
	m := &mishap{events: len(r.entries), left: len(r.entries), took: took}
	for _, e := range r.entries {
		e.channel.unproven = 0
	}
	for _, e := range r.entries {
		c := e.channel
		c.mishap, c.unproven = m, c.unproven+1
		if c.tier == shared {
			q.move(c, parts)
		}
		if len(r.entries) == 1 || refuses(err) && !isTooLarge(err) {
			c.failing = cmp.Or(c.failing, now)
		}
	}
	return len(r.entries) == 1 && q.failedAlone(r, err, now)
}

// failedAlone is the rest of failed for a request with one event.
func (q *schedule) failedAlone(r *request, err error, now time.Time) (isGivenUp bool) {
	c := r.entries[0].channel
	if refuses(err) {
		c.refusals++
		// A later success may only mean that the endpoint has just recovered.
		if c.refusals >= suspicious && r.acceptedOthers {
			c.setback = setback{failing: c.failing, due: now, isToBlame: true}
			q.move(c, culprits)
			return true
		}
	}
	to := max(c.tier, suspects)
	switch {
	case c.failures == 0:
	case q.acceptsOthers(c, now):
		to, c.isToBlame = culprits, true
	case c.mishap.took >= requestTimeout:
		to = culprits
	}
	c.failures++
	c.due = now.Add(q.backoff(Pause(c.failures), nil))
	q.move(c, to)
	return false
}

// planTrial adds a trial to a request whose event would be dropped if others were accepted.
func (q *schedule) planTrial(r *request) {
	c := r.entries[0].channel
	isStuck := r.tier >= suspects && c.refusals+1 >= suspicious && !r.acceptedOthers
	if isStuck && len(c.waiting) > 1+c.alsoRefused && r.begin.Sub(q.tried) >= trialEvery {
		r.trial, q.tried = []entry{c.waiting[1+c.alsoRefused]}, r.begin
	}
}

// endTrial records the result of a trial. After a success, the next refusal drops the channel's
// first event, and the accepted one is repeated in its turn.
func (q *schedule) endTrial(c *channel, err error, now time.Time) {
	if err == nil {
		q.accepted, c.due = now, now
		q.move(c, c.tier)
	} else if refuses(err) {
		c.alsoRefused++
	}
}

// acceptsOthers reports whether a request has just succeeded that began after a channel's failure.
func (q *schedule) acceptsOthers(c *channel, now time.Time) bool {
	return !c.failing.IsZero() && q.accepted.After(c.failing) && now.Sub(q.accepted) < keepFor
}

// failingChannels counts those whose next event has failed alone.
func (q *schedule) failingChannels() (n int) {
	for c := range q.in(parts, suspects, culprits) {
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
	if c.mishap.wasOutage {
		return smallBatch
	}
	latency := max(q.latency, time.Millisecond)
	count := max(int(c.mishap.took/latency), min(int(requestTimeout/latency), fewestParts), 2)
	return min((c.mishap.events+count-1)/count, smallBatch)
}
