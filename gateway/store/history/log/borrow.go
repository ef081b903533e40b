package log

import (
	"cmp"
	"slices"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// If gateway C hangs, A may lack C's last messages, because they still wait for a batch at C. But B
// has them if it has acknowledged them. So A suspects C, and asks B to lend what it has of C's log.

const (
	// suspectFor is how long a gateway stays suspected. [Log.Borrow] asks for its log once in that
	// time.
	suspectFor = time.Second
	// lendWait limits the wait for the answers to [Log.Borrow].
	lendWait = 250 * time.Millisecond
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
		if o := l.cluster.others[boot]; o != nil && o.met && o.state < complete && !o.isSuspected(now) {
			o.suspected, isNew = now, true
		}
	}
	if isNew {
		l.borrowed = now
		for _, p := range l.cluster.inState(live) {
			p.owes = 1
			if p.asking {
				p.owes++ // the open question was sent before the suspicion
			}
		}
		l.cfg.Host.Wake()
	}
	until := l.borrowed.Add(lendWait)
	return func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		now := l.cfg.Now()
		return !now.Before(until) || !slices.ContainsFunc(l.cluster.list, func(p *gateway) bool { return p.isLender(now) })
	}
}

// Gather gets all publishes that any gateway has answered so far. late are the gateways whose
// frames may not be here. Call the result until it returns true. It never does while two gateways,
// B and C, don't answer: B may have answered a publish of which only C has a copy.
func (l *Log) Gather(late []hub.Boot) (isDone func() bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := &gathering{log: l}
	for _, o := range l.cluster.list {
		// A new gateway that answers in time is still starting, unless it has announced otherwise.
		isLate := o.state == live && slices.Contains(late, o.boot)
		if isLate && !l.cluster.awaitsOurCopy(o) || o.isMissing() && !l.cluster.isStarting(o) {
			g.lacked = append(g.lacked, o)
		}
	}
	if len(g.lacked) == 0 {
		return func() bool { return true }
	}
	g.syncAt = l.sync() // they may only be slow
	return g.isDone
}

// A gathering is a call of [Log.Gather].
type gathering struct {
	log *Log
	// lacked are the gateways whose entries may be missing. If they answer the sync, none is.
	lacked []*gateway
	syncAt int64
	// lenders has the gateways that are asked in the current round. If B has answered 4 questions so
	// far, its value is 5: the round needs its fifth answer.
	lenders map[*gateway]int
	// target is the number of the last entry of the missing log that any gateway had in the first
	// round. It is 0 until that round has ended.
	target uint64
}

func (g *gathering) isDone() bool {
	l := g.log
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.clock.isSynced(g.syncAt) { // a sync does not wait for gateways that seem to be starting
		g.lacked = slices.DeleteFunc(g.lacked, func(o *gateway) bool { return !l.cluster.isStarting(o) })
	}
	if len(g.lacked) != 1 {
		return len(g.lacked) == 0
	}
	o := g.lacked[0]
	o.suspected = l.cfg.Now()
	if g.lenders == nil {
		g.begin(o)
	}
	isAnswered := true
	for p, due := range g.lenders {
		if p.answers < due && p.state != complete {
			isAnswered = false
			p.askAt = time.Time{} // skips the pause between questions
			l.ask(p)
		}
	}
	if !isAnswered {
		return false
	}
	// A lender can get more entries while it answers. Then another round fetches them.
	g.target = cmp.Or(g.target, o.reported)
	g.lenders = nil
	return o.has >= g.target
}

// begin selects the gateways that may have confirmed the publishes of o.
func (g *gathering) begin(o *gateway) {
	g.lenders = make(map[*gateway]int)
	for _, p := range g.log.cluster.inState(live) {
		switch {
		case p == o || g.log.cluster.awaitsOurCopy(p):
		case p.asking:
			g.lenders[p] = p.answers + 2 // the open question was sent before the suspicion
		default:
			g.lenders[p] = p.answers + 1
		}
	}
}

func (o *gateway) isSuspected(now time.Time) bool { return now.Sub(o.suspected) < suspectFor }

// isLender reports whether [Log.Borrow] waits for the gateway.
func (o *gateway) isLender(now time.Time) bool {
	return o.owes > 0 && o.state == live && !o.isSuspected(now)
}

func (l *Log) askLenders(now time.Time) {
	for _, p := range l.cluster.list {
		if p.isLender(now) {
			l.ask(p)
		}
	}
}

// isLentTo reports whether this gateway sends p the log of o, although o has not stopped. It does
// if p cannot hear o, and only lacks a few entries. More would be a waste, since all gateways lend
// them.
func (o *gateway) isLentTo(p *gateway) bool {
	from := p.queued[o.boot]
	return slices.Contains(p.unheard, o.boot) && o.cut <= from && o.has <= from+maxLent
}
