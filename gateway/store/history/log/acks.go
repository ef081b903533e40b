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

func (l *Log) await(w unconfirmed) {
	w.until = l.cfg.Now().Add(AnswerAfter)
	l.waiting = append(l.waiting, w)
}

// WhenCopied calls copied once another gateway has everything that this one has accepted so far,
// and passes the number of the last of those entries. If that takes longer than [AnswerAfter], or
// this gateway stops first, partial is true. copied must not call the hub.
func (l *Log) WhenCopied(copied func(number uint64, partial bool)) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	w := l.requestAcks(copied)
	l.await(w)
}

// WhenEverywhere is like WhenCopied, but waits until all gateways have everything.
func (l *Log) WhenEverywhere(copied func(number uint64, partial bool)) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	w := l.requestAcks(copied)
	w.until = l.cfg.Now().Add(AnswerAfter)
	l.spreading = append(l.spreading, w)
}

// requestAcks asks the others to acknowledge all of this gateway's entries so far, and returns a
// wait for that.
func (l *Log) requestAcks(copied func(number uint64, partial bool)) unconfirmed {
	l.markActive()
	l.hurry()
	return unconfirmed{number: l.self.has, copied: copied}
}

// unlockAndConfirm releases the lock and then answers the publishes that are safe.
func (l *Log) unlockAndConfirm() {
	var ready []unconfirmed
	if len(l.waiting)+len(l.spreading) > 0 {
		now := l.cfg.Now()
		spread := l.takeAnswerable(&l.spreading, now, l.isEverywhere)
		for _, w := range spread {
			l.await(w)
		}
		ready = l.takeAnswerable(&l.waiting, now, l.isStored)
	}
	for _, w := range ready {
		if !w.partial {
			l.lastConfirmed = max(l.lastConfirmed, w.number)
		}
	}
	l.mu.Unlock()
	for _, w := range ready {
		w.copied(w.number, w.partial)
	}
}

// takeAnswerable takes the publishes from a queue that are confirmed, or have waited long enough.
func (l *Log) takeAnswerable(queue *[]unconfirmed, now time.Time, isConfirmed func(number uint64) bool) []unconfirmed {
	list, n := *queue, 0
	for ; n < len(list); n++ {
		w := &list[n]
		if isConfirmed(w.number) {
			continue
		}
		if now.Before(w.until) && !l.givenUp && !l.closed {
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

// isEverywhere reports whether all gateways have a message that this one has accepted.
func (l *Log) isEverywhere(number uint64) bool {
	return !slices.ContainsFunc(l.list, func(p *gateway) bool {
		willCopy := l.awaitsOurCopy(p) // it gets the entry with its first answer
		return !willCopy && (p.state == silent || p.state == live && p.acked < number)
	})
}

// isStored reports whether one of this gateway's entries survives its crash: another replica has
// it, or there is no other gateway. That only counts on the larger side of a partition, because the
// other side is given up.
func (l *Log) isStored(number uint64) bool {
	reached, unreached := l.sides()
	stored := reached+unreached == 1 || l.cfg.without == guardAck
	for _, p := range l.list {
		switch {
		case p.state != live || l.isUndecided(p): // it was not counted as reached
		case l.isStarting(p):
			reached-- // it does not count for either side yet
		case !p.synced:
			return false // it may be about to say that this gateway must restart
		default:
			stored = stored || p.replica && p.acked >= number
		}
	}
	isReplica := l.replica || l.cfg.without == guardReplica
	isOnLargerSide := reached > unreached || l.cfg.without == guardMajority
	return stored && isReplica && isOnLargerSide && !l.givenUp
}

// Acked records that a gateway has received all frames up to seq.
func (l *Log) Acked(boot hub.Boot, seq uint64) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	p := l.others[boot]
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
	isAnyBehind := slices.ContainsFunc(l.list, func(p *gateway) bool { return p.state == live && p.isBehind })
	isAnyWaiting := len(l.waiting)+len(l.spreading) > 0
	return l.givenUp || l.hasAllLogs() && !isAnyBehind && !isAnyWaiting
}

// Leave tells the others that this gateway shuts down. It accepts nothing afterwards.
func (l *Log) Leave() {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	l.closed = true
	h := l.inventory()
	h.Leaves = true
	l.sendToAll(h)
}
