package webhooks

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const (
	// busyTime is how much of a request's time a channel must take to be set aside.
	busyTime = 2 * time.Second
	// suspicious is how often an event is refused at least before it is given up.
	suspicious = 4
	// trialEvery is the least time between two calls of [sender.tryLaterEvent] that make a request.
	trialEvery = 5 * time.Second
)

// A standing says why a channel is aside.
type standing int

const (
	// A channel that is behind was busy, or works again. It returns once it has caught up.
	behind standing = iota
	// A suspect has failed, but so may the whole endpoint. All suspects return as soon as one works.
	suspect
	// A culprit has failed again after the endpoint accepted other events.
	culprit
)

// A straggler is a channel that was set aside.
type straggler struct {
	pace
	standing standing
	// due is the time of its next request, and failing when its requests began to fail, if they do.
	due, failing time.Time
	// refusals is how often the endpoint has refused its next event. alsoRefused is how many of the
	// following events it has refused.
	refusals, alsoRefused int
}

// setFailedAside sets the channel of a batch's only event aside, and reports whether it has.
func (s *sender) setFailedAside(b batch, err error) bool {
	c := straggler{standing: suspect}
	c.fail(s, b, err)
	if asksToWait(err) || !s.addStraggler(b.events[0].Channel, c) {
		return false
	}
	b.leave(b.events[0].Channel, b.last)
	s.confirm(b)
	s.wakeAside()
	return true
}

// setBusyAside sets those channels of a delivered batch aside that have taken much of its time.
func (s *sender) setBusyAside(b *batch, took time.Duration) {
	for channel, n := range busyIn(b.events, took, func(e *Event) string { return e.Channel }) {
		if s.addStraggler(channel, straggler{pace: pace{most: n}, due: time.Now()}) {
			b.leave(channel, b.after)
		}
	}
}

// busyIn counts the events of a request by a name, and returns those that have taken busyTime.
func busyIn(events []Event, took time.Duration, nameOf func(*Event) string) map[string]int {
	if took < busyTime {
		return nil
	}
	counts := make(map[string]int)
	for i := range events {
		counts[nameOf(&events[i])]++
	}
	maps.DeleteFunc(counts, func(_ string, n int) bool {
		return took*time.Duration(n) < busyTime*time.Duration(len(events))
	})
	return counts
}

// addStraggler returns false if there are too many.
func (s *sender) addStraggler(channel string, c straggler) bool {
	if !s.journal.hasRoomAside(s.hook, channel) {
		return false
	}
	s.setStraggler(channel, c)
	return true
}

func (s *sender) setStraggler(channel string, c straggler) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stragglers[channel] = c
}

func (s *sender) hasFailingChannel() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.stragglers {
		if c.failures > 0 {
			return true
		}
	}
	return false
}

// fail plans the next attempt.
func (c *straggler) fail(s *sender, b batch, err error) {
	now := time.Now()
	if c.failing.IsZero() {
		c.failing = now
	}
	if len(b.events) == 1 && refuses(err) {
		c.refusals++
	}
	c.shrink()
	c.due = now.Add(s.backoff(c.nextPause(), err))
}

func (s *sender) wakeAside() {
	sleep.Wake(s.wakeStragglers)
	sleep.Wake(s.wakeCulprits)
}

// runAside delivers the events of the culprits, or of the other channels that were set aside, until
// ctx is done. So channels that work never wait for those that keep failing.
func (s *sender) runAside(ctx context.Context, culprits bool, wake <-chan struct{}) {
	for s.awaitEndpoint(ctx) {
		if culprits {
			s.endBlames()
		}
		channel, c := s.nextStraggler(culprits)
		if channel != "" && !c.due.After(time.Now()) {
			s.sendSetAside(ctx, channel, c)
			continue
		}
		var due <-chan time.Time
		if channel != "" {
			due = time.After(time.Until(c.due))
		}
		select {
		case <-due:
		case <-wake:
		case <-ctx.Done():
		}
	}
}

// nextStraggler returns the culprit, or the other straggler, that is due first, if any. It forgets
// those that are no longer aside, and were not just added.
func (s *sender) nextStraggler(culprits bool) (channel string, next straggler) {
	s.mu.Lock()
	defer s.mu.Unlock()
	channels := s.journal.channelsAside(s.hook)
	maps.DeleteFunc(s.stragglers, func(name string, c straggler) bool {
		_, isAside := channels[name]
		return !isAside && c.due.Before(time.Now())
	})
	for name, position := range channels {
		c := s.stragglers[name] // another gateway may have set it aside
		if s.isBlamed(name) {
			c.standing = culprit
		}
		if (c.standing == culprit) != culprits {
			continue
		}
		if channel == "" || cmp.Or(c.due.Compare(next.due), cmp.Compare(position, channels[channel])) < 0 {
			channel, next = name, c
		}
	}
	next.most = max(next.most, 1)
	return channel, next
}

// sendSetAside makes a request for a channel that was set aside.
func (s *sender) sendSetAside(ctx context.Context, channel string, c straggler) {
	b := s.journal.nextIn(s.hook, channel, c.most)
	if len(b.events) == 0 {
		s.onDelivered()
		return
	}
	acceptedOthers := s.acceptsOthers(c) // or the endpoint may have recovered just after its answer
	begin := time.Now()
	err := s.attempt(ctx, b.events)
	defer s.wakeAside() // its standing may change
	if err == nil {
		s.confirm(b)
		s.promote(channel, c, b.isRest && time.Since(begin) < busyTime)
		s.noteRecovery()
		return
	}
	c.fail(s, b, err)
	if s.acceptsOthers(c) {
		c.standing = culprit
	}
	isRefused := c.refusals >= suspicious && refuses(err)
	if isRefused && acceptedOthers {
		s.opts.Logger.Warn("webhook refuses an event", "webhook", s.target.Name, "event", b.events[0].ID, "error", err)
		s.dropped.Add(1)
		s.confirm(b)
		s.setStraggler(channel, straggler{standing: culprit, failing: c.failing, due: time.Now()})
		s.noteRecovery()
		return
	}
	if isRefused {
		s.tryLaterEvent(ctx, channel, &c)
	}
	s.setStraggler(channel, c)
	sleep.For(ctx, s.pauseForOthers(err))
}

// tryLaterEvent finds out whether the endpoint works, if no other channel shows that. It sends the
// channel's first event that has not been refused. If that is accepted, the next refusal drops the
// event before it, and the accepted one is repeated in its turn.
func (s *sender) tryLaterEvent(ctx context.Context, channel string, c *straggler) {
	index := 1 + c.alsoRefused
	events := s.journal.nextIn(s.hook, channel, index+1).events
	if len(events) <= index || !s.beginTrial() {
		return
	}
	switch err := s.attempt(ctx, events[index:]); {
	case err == nil:
		c.due = time.Now()
	case refuses(err):
		c.alsoRefused++
	}
}

// beginTrial reports whether a trial is due. They are rare, because the event would be out of order
// if the endpoint had only just recovered.
func (s *sender) beginTrial() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.tried) < trialEvery {
		return false
	}
	s.tried = time.Now()
	return true
}

// acceptsOthers reports whether a request has just succeeded, and after a channel began to fail.
func (s *sender) acceptsOthers(c straggler) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !c.failing.IsZero() && s.accepted.After(c.failing) && time.Since(s.accepted) < keepFor
}

// promote follows a channel's successful request, after the journal has confirmed it.
func (s *sender) promote(channel string, c straggler, hasCaughtUp bool) {
	switch {
	case c.standing == suspect:
		s.bringBack(s.suspects()...)
	case hasCaughtUp:
		s.bringBack(channel)
	default:
		c.succeeded()
		s.setStraggler(channel, straggler{pace: c.pace, standing: behind, due: time.Now()})
	}
}

func (s *sender) suspects() (channels []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for channel, c := range s.stragglers {
		if c.standing == suspect {
			channels = append(channels, channel)
		}
	}
	return channels
}

// bringBack passes channels to [sender.run].
func (s *sender) bringBack(channels ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.journal.bringBack(s.hook, channels)
	for _, channel := range channels {
		delete(s.stragglers, channel)
	}
	sleep.Wake(s.wake)
}
