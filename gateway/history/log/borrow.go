package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/hub"
)

const (
	// doubtFor is the time between two questions for the log of a gateway that does not answer, and
	// lendWait how long anybody waits for the replies.
	doubtFor, lendWait = time.Second, 250 * time.Millisecond
	// maxLent is the most entries that a gateway sends of a log whose gateway may still run. It is
	// more than a batch holds.
	maxLent = 1024
)

// Borrow asks the other gateways for the last entries of those that do not answer, whose batches
// may never come. It returns a function that reports whether to stop waiting.
func (l *Log) Borrow(late []hub.Boot) (isDone func() bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, isNew := l.cfg.Now(), false
	for _, boot := range late {
		if o := l.others[boot]; o != nil && o.met && o.state < complete && !o.isDoubted(now) {
			o.doubted, isNew = now, true
		}
	}
	if isNew {
		l.borrowed = now
		for _, p := range l.in(live) {
			if p.owes = 1; p.asking {
				p.owes++ // the open question came too early
			}
		}
		l.cfg.Host.Wake()
	}
	until := l.borrowed.Add(lendWait)
	return func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		now := l.cfg.Now()
		return !now.Before(until) || !slices.ContainsFunc(l.list, func(p *gateway) bool { return p.isLender(now) })
	}
}

func (o *gateway) isDoubted(now time.Time) bool { return now.Sub(o.doubted) < doubtFor }

// isLender reports whether [Log.Borrow] waits for the gateway.
func (o *gateway) isLender(now time.Time) bool {
	return o.owes > 0 && o.state == live && !o.isDoubted(now)
}

func (l *Log) askLenders(now time.Time) {
	for _, p := range l.list {
		if p.isLender(now) {
			l.ask(p)
		}
	}
}

// isLentTo reports whether p gets what it lacks of the log of o, which has not stopped. If that is
// more than a batch, o has to send it: otherwise, each gateway would.
func (o *gateway) isLentTo(p *gateway) bool {
	from := p.theirs[o.boot]
	return slices.Contains(p.unheard, o.boot) && o.cut <= from && o.has <= from+maxLent
}
