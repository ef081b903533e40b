package log

import (
	"slices"
	"time"
)

// When gateway C stops, A may have its log up to 8, and B up to 9. So the log is incomplete until
// each of them has asked all others for it. Then it is complete, or broken if answered messages may
// be lost. A gateway that shuts down says how long its log is, which makes that complete at once.
//
// Config.without is zero outside of simulations, which use it to leave out one [safeguard].

// giveUpAfter is how long a silent gateway is waited for. It takes 3 seconds to notice the silence,
// so the gateway is treated as stopped 10 seconds after it was last heard from.
const giveUpAfter = 7 * time.Second

// completeLogs asks the other gateways for whatever is missing. Once all have answered, a gateway
// that is starting can become a replica, and a replica closes the logs of stopped gateways.
func (l *Log) completeLogs(now time.Time) {
	if !l.cluster.began || l.cluster.givenUp || (l.cluster.replica && l.cluster.hasAllLogs()) {
		return
	}
	l.giveUpSilent(now)
	for _, p := range l.cluster.inState(live) {
		l.ask(p) // also to learn whether p still hears the gateways that are silent here
	}
	if !l.cluster.haveAllAnswered() {
		return
	}
	if l.cluster.replica {
		l.closeStoppedLogs()
	} else {
		l.finishStart()
	}
}

// giveUpSilent treats gateways as stopped that have been silent for too long. Only the larger side
// of a partition does that: of three gateways, two can give up the third, but not the reverse.
func (l *Log) giveUpSilent(now time.Time) {
	reached, unreached := l.cluster.sides()
	mayDecide := reached > unreached-l.cluster.onlyHeardOf() && !l.cluster.awaitsAnAnswer()
	for _, o := range l.cluster.list {
		switch {
		case o.state != silent || now.Sub(o.stateSince) <= giveUpAfter:
		case mayDecide || l.cfg.without == guardMajority:
			l.setState(o, incomplete)
		case reached < unreached:
			o.isOverdue = true
		}
	}
}

// waitForTheRest is called before a silent replica counts as connected again. If that makes this
// side the larger one, the network may be healing everywhere. So the wait for the others begins
// again, or the first two of three gateways to meet would give up the third.
func (c *cluster) waitForTheRest() {
	reached, unreached := c.sides()
	lead := reached - unreached
	gainsMajority := lead <= 0 && lead+2 > 0 // one gateway changes sides
	if !gainsMajority {
		return
	}
	for _, o := range c.inState(silent) {
		o.stateSince = c.now()
	}
}

// onlyHeardOf counts the silent gateways that this one only knows from other gateways' inventories.
// If no replica is left on this side, they don't count as the other side; if one is, it returns 0.
// Without this, each new gateway would learn of all vanished ones and wait for them, so that not
// even a rollout would end the wait.
func (c *cluster) onlyHeardOf() (n int) {
	isReplica := func(p *gateway) bool { return p.state == live && p.replica }
	if c.replica || slices.ContainsFunc(c.list, isReplica) {
		return 0
	}
	for _, o := range c.inState(silent) {
		if !o.met && !o.isDiscovered {
			n++
		}
	}
	return n
}

// haveAllAnswered reports whether no gateway is silent, and each connected one has sent its own log
// and all that it has of the incomplete logs.
func (c *cluster) haveAllAnswered() bool {
	if len(c.inState(silent)) > 0 || c.awaitsAnAnswer() {
		return false
	}
	for _, o := range c.inState(incomplete) {
		hasNotTold := func(p *gateway) bool { return p.state == live && !o.toldBy[p.boot] }
		if slices.ContainsFunc(c.list, hasNotTold) && c.without != guardEverybody {
			return false
		}
	}
	return true
}

// closeStoppedLogs makes each incomplete log complete or broken, after all gateways have answered.
//
// A publish is answered once two gateways have it. So if one gateway stops, the others have all its
// answered messages. If two stop together, they may be the two that had a message.
func (l *Log) closeStoppedLogs() {
	var stopped []*gateway
	for _, o := range l.cluster.inState(incomplete) {
		if !o.replica && o.reported == 0 { // it stopped during its start, so nothing relied on it
			l.setState(o, complete)
		} else {
			stopped = append(stopped, o)
		}
	}
	isOnlyOne := len(stopped) == 1 || (len(stopped) > 1 && l.cfg.without == guardTwo)
	// If some gateway has reported more of the log than is here, that part went with the gateway.
	if isOnlyOne && (stopped[0].has >= stopped[0].reported || l.cfg.without == guardReported) {
		l.setState(stopped[0], complete)
	} else {
		l.breakLogs(stopped)
	}
	l.tellAll()
}

// breakLogs records that messages of some stopped gateways may be lost.
func (l *Log) breakLogs(stopped []*gateway) {
	for _, o := range stopped {
		l.addBreak(uint64(o.boot), "gateways stopped before their messages were copied")
	}
}
