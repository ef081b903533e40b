package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// AnswerAfter is how long a publish waits for another gateway.
const AnswerAfter = time.Second

// An unconfirmed publish waits until another gateway has this one's log up to a number.
type unconfirmed struct {
	number  uint64
	until   time.Time
	copied  func(number uint64, partial bool)
	partial bool
}

// An ackQueue has the requests that wait for acknowledgements of other gateways.
type ackQueue struct {
	// forOne wait until one other gateway has their entry. forAll first wait until all have it. Both
	// list the oldest first.
	forOne, forAll []unconfirmed
	// lastConfirmed is the number of this gateway's last entry that was confirmed.
	lastConfirmed uint64
}

func (q *ackQueue) awaitOne(w unconfirmed, now time.Time) {
	w.until = now.Add(AnswerAfter)
	q.forOne = append(q.forOne, w)
}

func (q *ackQueue) awaitAll(w unconfirmed, now time.Time) {
	w.until = now.Add(AnswerAfter)
	q.forAll = append(q.forAll, w)
}

func (q *ackQueue) isEmpty() bool { return len(q.forOne)+len(q.forAll) == 0 }

// isLate reports whether a request has waited for one gateway for longer than lateAfter.
func (q *ackQueue) isLate(now time.Time) bool {
	return len(q.forOne) > 0 && q.forOne[0].until.Sub(now) < AnswerAfter-lateAfter
}

// takeReady removes the requests that can be answered, and returns them.
func (q *ackQueue) takeReady(c *cluster) []unconfirmed {
	if q.isEmpty() {
		return nil
	}
	now, isStopped := c.now(), c.givenUp || c.closed
	for _, w := range takeAnswerable(&q.forAll, now, isStopped, c.isEverywhere) {
		q.awaitOne(w, now)
	}
	ready := takeAnswerable(&q.forOne, now, isStopped, c.isStored)
	for _, w := range ready {
		if !w.partial {
			q.lastConfirmed = max(q.lastConfirmed, w.number)
		}
	}
	return ready
}

// takeAnswerable takes the publishes from a queue that are confirmed, or have waited long enough.
func takeAnswerable(queue *[]unconfirmed, now time.Time, isStopped bool, isConfirmed func(uint64) bool) []unconfirmed {
	list, n := *queue, 0
	for ; n < len(list); n++ {
		w := &list[n]
		if isConfirmed(w.number) {
			continue
		}
		if now.Before(w.until) && !isStopped {
			break
		}
		w.partial = true
	}
	*queue = list[n:]
	if n == len(list) {
		*queue = nil
	}
	return list[:n:n]
}

// unlockAndConfirm releases the lock and then answers the publishes that are safe.
func (l *Log) unlockAndConfirm() {
	ready := l.acks.takeReady(l.cluster)
	l.mu.Unlock()
	for _, w := range ready {
		w.copied(w.number, w.partial)
	}
}

// WhenCopied calls copied once another gateway has everything that this one has accepted so far,
// and passes the number of the last of those entries. If that takes longer than [AnswerAfter], or
// this gateway stops first, partial is true. copied must not call the hub.
func (l *Log) WhenCopied(copied func(number uint64, partial bool)) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	w := l.requestAcks(copied)
	l.acks.awaitOne(w, l.cfg.Now())
}

// WhenEverywhere is like WhenCopied, but waits until all gateways have everything.
func (l *Log) WhenEverywhere(copied func(number uint64, partial bool)) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	w := l.requestAcks(copied)
	l.acks.awaitAll(w, l.cfg.Now())
}

// requestAcks asks the others to acknowledge all of this gateway's entries so far, and returns a
// wait for that.
func (l *Log) requestAcks(copied func(number uint64, partial bool)) unconfirmed {
	l.markActive()
	l.hurry()
	return unconfirmed{number: l.self.has, copied: copied}
}

// Acked records that a gateway has received all frames up to seq.
func (l *Log) Acked(boot hub.Boot, seq uint64) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	p := l.cluster.others[boot]
	if p == nil {
		return
	}
	n := 0
	for n < len(p.unacked) && p.unacked[n].seq <= seq {
		p.acked = max(p.acked, p.unacked[n].number)
		n++
	}
	p.unacked = p.unacked[n:]
	if len(p.unacked) == 0 {
		p.unacked = nil
	}
	if p.isBehind && p.queued != nil {
		l.cfg.Host.Wake()
	}
}

// IsQuiet reports whether this gateway can leave without losing anything.
func (l *Log) IsQuiet() bool {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	isAnyBehind := slices.ContainsFunc(l.cluster.list, func(p *gateway) bool { return p.state == live && p.isBehind })
	return l.cluster.givenUp || l.cluster.hasAllLogs() && !isAnyBehind && l.acks.isEmpty()
}

// Leave tells the others that this gateway shuts down. It accepts nothing afterwards.
func (l *Log) Leave() {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	l.cluster.closed = true
	h := l.inventory()
	h.Leaves = true
	l.sendToAll(h)
}
