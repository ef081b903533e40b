package log

import (
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// A State is what a gateway knows of another one.
type State uint8

// The states. They are part of the wire format: never renumber them. The code also relies on their
// order: "state >= incomplete" means that the gateway has stopped, and "state >= complete" that no
// more of its entries are expected.
const (
	unknown State = iota
	// live gateways are connected.
	live
	// silent gateways are known, but not connected.
	silent
	// An incomplete gateway has stopped, and others may have more of its log than this one.
	incomplete
	// A complete gateway has stopped, and its whole log has arrived here.
	complete
	// A broken gateway has stopped, and some of its messages may be lost.
	broken
)

// A gateway is what this gateway knows of one of the cluster's gateways, and of its log. In the
// comments below, it is called B.
type gateway struct {
	boot  hub.Boot
	state State
	// stateSince is when the state began. While B is silent, it is reset when any gateway hears B,
	// and by [cluster.waitForTheRest]. Once B's log is closed, [cluster.dropOldGateways] uses it for
	// its age.
	stateSince time.Time
	// met is set once B was connected. hasExited is set once B has crashed or shut down, and hasLeft
	// only if it has announced its shutdown.
	met, hasExited, hasLeft bool
	// isDiscovered is set once discovery has found B.
	isDiscovered bool
	// absences counts the times that B may have missed the archiver's frames: see [Peer.Absences].
	absences int
	// replica is set if B says that it is a replica. reachesArchive is set while B can use the
	// database.
	replica, reachesArchive bool
	// isInformed is set once this gateway has answered a question of B. Until then, B cannot become a
	// replica.
	isInformed bool
	// patterns are those of B's rules, and covers reports whether one matches a channel. covers is nil
	// if B has the same patterns as this gateway.
	covers   func(channel string) bool
	patterns []string

	// synced is set while all of B's log is here, so that B's next entry continues it.
	synced bool
	// isOverdue is set if this gateway was cut off from B for so long that B may have given it up. It
	// lasts until B answers: see [Log.deliver].
	isOverdue bool
	// overtaken has the numbers of B's messages whose change was removed here before they arrived.
	overtaken []uint64
	// asking is set while B has yet to answer a question. askAt is the earliest time for the next
	// question, and askPause the pause before that one.
	asking   bool
	askAt    time.Time
	askPause time.Duration
	// answers counts B's answers, and owes says how many more [Log.Borrow] waits for.
	answers, owes int
	// suspected is when this gateway last asked the others for B's log, because B did not answer.
	suspected time.Time
	// ignored has the logs that are skipped in the rest of B's current answer: see [gateway.ignore].
	ignored map[hub.Boot]bool

	// has is the number of B's last entry that has arrived here, even if it was removed since.
	has uint64
	// arriving counts the frames with B's entries that are being stored. Their keys may be remembered
	// already, so B's log is not shortened meanwhile: such a key would hide a retry.
	arriving atomic.Int32
	// reported is the number of B's last entry that any third gateway has said it has. If B stops, and
	// that is 9 while no remaining gateway has more than 8, a message is lost.
	reported uint64
	// cut is the number of B's last removed entry, in any channel. floor is the number of its last
	// entry in a forgotten channel.
	cut, floor uint64
	// forgotten is B's last entry in a channel that this gateway has forgotten itself. Unlike the
	// floor, it never comes from another gateway.
	forgotten part
	// log has B's entries by number. A removed one leaves a hole at first, and holes counts these.
	log     []logged
	holes   int
	archive archived
	// watermark is B's latest watermark whose earlier entries have all arrived: see [clock].
	watermark int64
	// sync and echo are B's latest [Inventory.Sync] and [Inventory.Echo].
	sync, echo int64
	// isHeard is set once an inventory of B has arrived.
	isHeard bool
	// toldBy has the gateways that have sent all that they have of B's log, since B has stopped.
	toldBy map[hub.Boot]bool

	feed
}

func (l *Log) setState(o *gateway, state State) {
	was := o.state
	if was == state {
		return
	}
	o.state = state
	if was < complete { // a log that has ended keeps its age
		o.stateSince = l.cfg.Now()
	}
	if was == live && o.covers != nil {
		l.endLapse(o.patterns)
	}
	if state >= incomplete {
		o.feed = feed{} // frees the entries that were not sent, and forgets its question
		if (was == live || was == silent) && !o.hasExited {
			h := l.inventory()
			l.cfg.Host.Send(o.boot, &h) // if it still runs, this tells it to restart
		}
	}
	for _, p := range l.cluster.list { // everybody may be asked about the change at once
		p.askPause, p.askAt = 0, time.Time{}
	}
	l.hurry() // it may have been the only other one with this gateway's last entries
	l.compareRules()
	l.cfg.Host.Wake()
}

// Meet records that discovery has found a gateway. Whether it can be reached is not known yet.
func (l *Log) Meet(boot hub.Boot) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	o := l.cluster.gateway(boot)
	o.isDiscovered = true
	if o.state == unknown && l.cfg.without != guardUnreached {
		l.setState(o, silent)
	}
}

// Begin records that discovery has found all gateways that it can find.
func (l *Log) Begin() {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	l.cluster.began = true
	l.cfg.Host.Wake()
}

// Up records that the connections to and from a gateway work, for the first time or again.
func (l *Log) Up(boot hub.Boot) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	l.up(l.cluster.gateway(boot))
}

func (l *Log) up(o *gateway) {
	if o.state == silent && o.replica {
		l.cluster.waitForTheRest()
	}
	o.met, o.hasExited = true, false
	if o.state < incomplete {
		l.setState(o, live)
	}
	// o got no entries while it was silent. Send those first: the acknowledgement of a newer entry
	// would confirm them, too.
	if o.state == live && !o.isBehind && o.lastSent() < l.self.has {
		o.fallBehind(l.self.boot, o.lastSent())
	}
	o.absences++
	o.synced, o.ignored = false, nil
	o.asking, o.askAt, o.askPause = false, time.Time{}, 0
	l.ask(o)
}

// Silent records that a gateway has not been heard from for a while.
func (l *Log) Silent(boot hub.Boot) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	o := l.cluster.gateway(boot)
	if o.state == live {
		l.setState(o, silent)
	}
}

// Died records that a gateway has ended, and that everything it had sent was received.
func (l *Log) Died(boot hub.Boot) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	o := l.cluster.gateway(boot)
	o.hasExited = true
	if o.state == live || o.state == silent {
		l.setState(o, incomplete)
	}
}

// Awaits reports whether a gateway is silent, and may still answer publishes.
func (l *Log) Awaits(boot hub.Boot) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	o := l.cluster.others[boot]
	return o != nil && l.cluster.awaits(o)
}

// isMissing reports whether some of the gateway's entries may not have arrived here.
func (o *gateway) isMissing() bool {
	return o.state == silent || o.state == incomplete || o.state == live && !o.synced
}
