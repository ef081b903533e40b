package log

import (
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// An Urgency says how soon a gateway must have an entry.
type Urgency uint8

const (
	// Batched entries can wait for the next batch.
	Batched Urgency = iota
	// Prompt entries are sent at once, and can be acknowledged later.
	Prompt
	// Awaited entries are sent and acknowledged at once.
	Awaited
)

// lateAfter is how long a publish waits for one gateway before all are asked to confirm it.
const lateAfter = 20 * time.Millisecond

// broadcast sends this gateway's newest entry to all gateways that are not behind. It goes at once
// to those that need it, to the one that writes the archive, and to a witness, whose
// acknowledgement lets the publish be answered. The others get it with the next batch.
func (l *Log) broadcast(c *channel, r message.Record, isAwaited bool, needs func(hub.Boot) bool) {
	var writer *gateway
	if c.rule.Keep > 0 {
		writer = l.cluster.writer()
	}
	isUrgent := func(p *gateway) bool { return needs == nil || p == writer || needs(p.boot) }
	witness, n := l.witness(isUrgent), l.self.has
	for _, p := range l.cluster.list {
		if p.state != live || p.isBehind {
			continue
		}
		u, isWitness := Batched, p == witness || witness == nil
		switch {
		case isWitness && isAwaited:
			u = Awaited
		case isWitness || isUrgent(p):
			u = Prompt
		}
		seq, isSent := l.cfg.Host.Forward(p.boot, c.name, r, u)
		if isSent {
			p.noteSent(sentFrame{seq: seq, number: n, isAwaited: u == Awaited})
		} else {
			p.fallBehind(l.self.boot, n-1)
			l.cfg.Host.Wake()
		}
	}
	if witness != nil && witness.isBehind {
		l.hurry()
	}
}

// witness returns the replica that acknowledges the next entry, or nil if all must try. It prefers
// one that gets the entry at once anyway. Of several, it takes the next one by boot, so that
// gateways choose different ones. It skips those that have not answered the last [Log.hurry].
func (l *Log) witness(isUrgent func(*gateway) bool) (best *gateway) {
	isBestUrgent := false
	for _, p := range l.cluster.list {
		if p.state != live || p.isBehind || p.hasExited || !p.replica || p.acked < l.hurried {
			continue
		}
		urgent := isUrgent(p)
		isNearer := best != nil && p.boot-l.self.boot < best.boot-l.self.boot // boots wrap around
		if best == nil || urgent && !isBestUrgent || urgent == isBestUrgent && isNearer {
			best, isBestUrgent = p, urgent
		}
	}
	return best
}

// Reaches records whether a gateway, which may be this one, reaches the archive.
func (l *Log) Reaches(boot hub.Boot, reaches bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if o := l.cluster.known(boot); o != nil && o.reachesArchive != reaches {
		o.reachesArchive = reaches
		l.markActive()
	}
}

// hurry asks all gateways to acknowledge everything that this one has accepted so far.
func (l *Log) hurry() {
	l.hurried = l.self.has
	for _, p := range l.cluster.list {
		if n := len(p.unacked); n > 0 {
			p.unacked[n-1].isAwaited = true
			l.cfg.Host.Hurry(p.boot)
		}
	}
}
