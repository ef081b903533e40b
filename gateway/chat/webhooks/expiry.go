package webhooks

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const (
	// retryFor is how long the leader repeats an event while its endpoint works otherwise.
	retryFor = 5 * time.Minute
	// tick is the unit in which that time is counted, and the pause between two tests of an endpoint.
	tick = 10 * time.Second
)

// An uptime has the ends of the latest ticks in which an endpoint has worked although events were
// stuck, as many as make up retryFor.
type uptime []time.Time

func (u uptime) with(tickEnd time.Time) uptime {
	u = append(u, tickEnd)
	return u[max(0, len(u)-int(retryFor/tick)):]
}

// hasOutlasted reports whether the endpoint has worked for retryFor since an event, and still does.
func (u uptime) hasOutlasted(event, now time.Time) bool {
	return len(u) == int(retryFor/tick) && u[0].Sub(event) >= tick && now.Sub(u[len(u)-1]) < tick+2*requestTimeout
}

// countUptime runs until ctx is done. If no other event shows that the endpoint works, it sends an
// empty request: nothing else tells a bad event from an outage.
func (s *sender) countUptime(ctx context.Context) {
	for delivered := uint64(0); sleep.For(ctx, tick); {
		before := delivered
		delivered = s.delivered.Load()
		if s.journal.delay(s.hook) >= tick && (delivered > before || s.mayProbe() && s.probe(ctx) == nil) {
			s.mu.Lock()
			s.uptime = s.uptime.with(time.Now())
			s.mu.Unlock()
		}
	}
}

// mayProbe reports whether the endpoint has neither asked for a pause, nor too many open requests.
func (s *sender) mayProbe() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.queue != nil && !time.Now().Before(s.queue.pausedUntil) && len(s.queue.open) < maxLoad
}
