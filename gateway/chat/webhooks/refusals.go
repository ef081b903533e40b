package webhooks

import (
	"context"
	"time"
)

// maxRefusals is how often an endpoint must refuse an event or a notice before it is dropped.
const maxRefusals = 4

// prepareForRefusal decides what another 4xx would mean for a request with one event.
//
// A wrong secret or a broken route gives a 4xx for everything, and must lose nothing. So an event
// is only dropped if the endpoint has accepted another one since it began to refuse this one. In a
// quiet cluster, the only other events wait behind it. One of them is then sent ahead as a canary.
func (s *sender) prepareForRefusal(r *request) {
	c := r.entries[0].channel
	if r.Size > 1 || len(r.events) == 0 || c.refusals+1 < maxRefusals {
		return
	}
	r.isLastAttempt = s.queue.accepted.After(c.refusedSince) && r.begin.Sub(s.queue.accepted) < time.Minute
	for i := 1 + c.refusedCanaries; !r.isLastAttempt && len(r.canary) == 0 && i < len(c.waiting); i++ {
		r.canary = s.journal.events(s.backlog, c.waiting[i:i+1])
	}
}

// attemptWithCanary returns the result for a request's own event. It only sends the canary if the
// endpoint accepts an empty request and then still refuses that event. Otherwise, an endpoint that
// is just recovering would get them out of order. The canary is sent again in its turn.
func (s *sender) attemptWithCanary(ctx context.Context, r *request) error {
	isUp := s.probe(ctx) == nil
	err := s.attempt(ctx, r.events)
	if !isUp || !refuses(err) {
		return err
	}
	canaryErr := s.attempt(ctx, r.canary)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch c := r.entries[0].channel; {
	case canaryErr == nil:
		s.queue.accepted, c.blame = time.Now(), blame{} // the last attempt needs no long backoff
	case refuses(canaryErr):
		c.refusedCanaries++
	default:
		s.queue.slowDown(r.attempt, canaryErr, time.Now())
	}
	return err
}
