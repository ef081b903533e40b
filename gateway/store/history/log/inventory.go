package log

import (
	"slices"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// askFirst and askLast are the shortest and the longest time between two questions to a gateway.
const askFirst, askLast = 10 * time.Millisecond, 200 * time.Millisecond

// An Inventory is a frame that says how much a gateway has of each log, and which losses it knows.
type Inventory struct {
	// Asks is set if the sender requests everything that it lacks. Answers is set in the frame that
	// ends the answer: see feed.go. Leaves is set in the last frame of a gateway that shuts down.
	Asks, Answers, Leaves bool
	// Replica reports whether the sender is a replica.
	Replica bool
	// Patterns are the channels with history according to the sender's rules.
	Patterns []string
	// Logs begins with the sender's own.
	Logs   []Extent
	Breaks []uint64
	// Resets are the breaks of channels that the archive does not keep.
	Resets []uint64
	// Watermark is the sender's own: see [clock]. It is 0 if it has only just started.
	Watermark int64
	// Lapses are those of the last day.
	Lapses []Lapse
	// Sync is the watermark of the sender's last [Log.Sync]. If A sends 10:00 there, B confirms it by
	// sending 10:00 in Echo, which is 0 in other frames.
	Sync, Echo int64
}

// An Extent describes what a gateway has of a log.
type Extent struct {
	Boot  hub.Boot
	State State
	// Has is the number of the last entry that has arrived, and Floor that of the last one in a
	// forgotten channel.
	Has, Floor uint64
	// Age is how long ago the state began.
	Age time.Duration
}

// ownInventory returns an inventory without the logs of others.
func (l *Log) ownInventory() Inventory {
	return Inventory{
		Replica: l.cluster.replica, Patterns: l.rules.patterns, Watermark: l.self.watermark, Sync: l.clock.sync,
		Logs: []Extent{{Boot: l.self.boot, State: live, Has: l.self.has, Floor: l.self.floor}},
	}
}

func (l *Log) inventory() Inventory {
	now, h := l.cfg.Now(), l.ownInventory()
	for _, o := range l.cluster.list {
		h.Logs = append(h.Logs, Extent{o.boot, o.state, o.has, o.floor, now.Sub(o.stateSince)})
	}
	h.Breaks, h.Resets, h.Lapses = l.losses.breaks.ids, l.losses.resets.ids, l.lapses.all()
	return h
}

// tellAll sends the inventory to all connected gateways.
func (l *Log) tellAll() { l.sendToAll(l.inventory()) }

func (l *Log) sendToAll(h Inventory) {
	for _, p := range l.cluster.inState(live) {
		l.cfg.Host.Send(p.boot, &h)
	}
}

// ask requests what this gateway lacks of o's log, and of the logs of all gateways that have
// stopped or are silent. It does nothing while a question is open, or the last one is too recent.
func (l *Log) ask(o *gateway) {
	now := l.cfg.Now()
	if o.asking || o.hasExited || now.Before(o.askAt) {
		return
	}
	o.askPause = min(max(askFirst, 2*o.askPause), askLast)
	o.askAt = now.Add(o.askPause)
	h := l.inventory()
	h.Asks = true
	for i, p := range l.cluster.list {
		if p.state == live && p.isSuspected(now) { // so that o lends its log
			h.Logs[i+1].State = silent
		}
	}
	_, o.asking = l.cfg.Host.Send(o.boot, &h)
}

// ReceiveInventory applies what another gateway has and knows.
func (l *Log) ReceiveInventory(from hub.Boot, h *Inventory) {
	l.mu.Lock()
	defer l.unlockAndConfirm()
	p := l.cluster.gateway(from)
	isGivenUp := l.learnFrom(p, h)
	if isGivenUp {
		return
	}
	switch {
	case h.Asks:
		p.beginAnswer(h)
		l.cfg.Host.Wake()
	case h.Answers:
		l.answered(p, h)
	case h.Leaves:
		p.hasExited, p.hasLeft = true, true
		if p.synced && p.state == live && p.has == h.Logs[0].Has {
			l.setState(p, complete)
		}
	}
}

// learnFrom applies the facts in any inventory. It stops early if the sender treats this gateway as
// stopped.
func (l *Log) learnFrom(p *gateway, h *Inventory) (isGivenUp bool) {
	p.replica = h.Replica || l.cfg.without == guardReplica
	if slices.Equal(h.Patterns, l.rules.patterns) {
		p.covers = nil
	} else {
		p.covers, p.patterns = l.cfg.Compile(h.Patterns), h.Patterns
	}
	l.compareRules()
	for _, x := range h.Logs {
		switch x.Boot {
		case p.boot: // its own count proves no loss: a publish is only answered once another has it
			continue
		case l.self.boot:
			if x.State >= incomplete {
				l.giveUp()
				l.detectSplitBrain(h)
				return true
			}
			p.acked = max(p.acked, x.Has)
			continue
		}
		// Skip logs that the sender is about to drop.
		isOld := x.State >= complete && x.Age >= neededFor
		if !isOld && x.State != unknown {
			l.compare(l.cluster.gateway(x.Boot), x, p)
		}
	}
	for _, b := range h.Breaks {
		l.addBreak(b, "reported by another gateway")
	}
	l.cluster.ageBrokenLogs(h.Logs)
	for _, b := range h.Resets {
		l.addReset(b)
	}
	for _, x := range h.Lapses {
		l.addLapse(x)
	}
	l.hearWatermark(p, h)
	return false
}

// ageBrokenLogs gives broken logs the age that they have at another gateway. Otherwise, each new
// gateway would begin at zero, and the logs would never be dropped.
func (c *cluster) ageBrokenLogs(logs []Extent) {
	for _, x := range logs {
		o, since := c.others[x.Boot], c.now().Add(-x.Age)
		if x.State == broken && o != nil && o.state == broken && since.Before(o.stateSince) {
			o.stateSince = since
		}
	}
}

// compare applies what a third gateway, the sender, says about o.
func (l *Log) compare(o *gateway, x Extent, sender *gateway) {
	o.reported = max(o.reported, x.Has)
	joinsSender := !l.cluster.replica && sender.replica && sender.state == live
	switch {
	case joinsSender && x.State >= incomplete && o.state < incomplete:
		// o may still run, cut off from the sender. If this gateway kept accepting o's entries, it
		// would confirm publishes that the others never get.
		l.setState(o, incomplete)
	case o.state == live: // this gateway knows better
	case o.state == unknown && (o.hasExited || x.State >= incomplete):
		l.setState(o, incomplete)
	case o.state == unknown:
		l.setState(o, silent)
	case o.state == silent && x.State == live: // it still runs, so it is not given up yet
		o.stateSince = l.cfg.Now()
	case o.state == silent && x.State == incomplete && !o.met:
		l.setState(o, incomplete)
	}
}

func (l *Log) giveUp() {
	if !l.cluster.givenUp && !l.cluster.closed { // a gateway that shuts down need not restart
		l.cfg.Host.GivenUp()
	}
	l.cluster.givenUp = true
}

// detectSplitBrain records a break if both sides of a partition have continued without the other.
// That happens if new gateways make each side seem the larger one. Each side may then have
// confirmed messages that the other will never get. h is from a gateway that has given this one up.
func (l *Log) detectSplitBrain(h *Inventory) {
	isSplitBrain := slices.ContainsFunc(h.Logs, func(x Extent) bool { return l.contradicts(h, x) })
	if isSplitBrain && l.cfg.without != guardSplitBrain {
		id := scramble(^uint64(l.self.boot)) // no other break has it
		l.addBreak(id, "both sides of a split kept running")
		l.tellAll() // this side's new gateways keep running, and their subscribers need the gap
	}
}

// contradicts reports whether the other side's view of a log conflicts with a decision made here.
func (l *Log) contradicts(h *Inventory, x Extent) bool {
	o := l.cluster.known(x.Boot)
	switch {
	case o == l.self: // their closed copy lacks a message that was confirmed here
		return x.State == complete && x.Has < l.acks.lastConfirmed
	case o == nil || o.state < incomplete || o.hasLeft:
		return false
	case o.state == complete && x.Has > o.has:
		return true
	}
	// The sender still reaches o, which counts as stopped here. If o seems to have crashed, a
	// replica's inventory may just be older than the crash. That of a starting gateway is recent, so
	// o probably still runs behind a firewall.
	return x.State == live && (!o.hasExited || !h.Replica)
}

// answered applies the end of an answer from p. The records of the answer have arrived before it.
func (l *Log) answered(p *gateway, h *Inventory) {
	p.asking, p.ignored = false, nil
	p.owes = max(0, p.owes-1)
	p.answers++
	if p.state != live {
		return // it was given up, and is about to restart
	}
	p.synced, p.isOverdue = true, false
	for _, x := range h.Logs {
		o := l.cluster.others[x.Boot]
		switch {
		case x.Boot == p.boot:
			p.synced = p.has >= x.Has
		case o == nil || o.state != silent && o.state != incomplete: // nothing of it was asked for
		case o.has < x.Has: // p's records were ignored because o was still heard, so ask again
		case x.State == complete && o.arriving.Load() > 0: // ask again once those entries are stored
		case x.State == complete && o.reported > o.has:
			// A third gateway had more, but p was cut off from it and closed the log without knowing that.
			l.addBreak(uint64(o.boot), "a stopped gateway had more messages than the others")
			l.tellAll()
		case x.State == complete:
			l.truncate(o, x.Has)
			l.setState(o, complete)
			o.stateSince = o.stateSince.Add(-x.Age)
		case x.State == incomplete && o.state == incomplete:
			if o.toldBy == nil {
				o.toldBy = make(map[hub.Boot]bool)
			}
			o.toldBy[p.boot] = true
		}
	}
	l.cfg.Host.Wake()
}
