package log_test

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// A position is what a client or a gateway has of a channel: the last number of each gateway.
type position map[hub.Boot]uint64

func (p position) clone() position { return maps.Clone(p) }

// with returns the position after a message.
func (p position) with(m *simMessage) position {
	p = p.clone()
	if p == nil {
		p = make(position)
	}
	p[m.boot] = max(p[m.boot], m.number)
	return p
}

// before returns the position before some messages.
func (p position) before(list []*simMessage) position {
	p = p.clone()
	for _, m := range list {
		p[m.boot] = min(p[m.boot], m.number-1)
	}
	return p
}

// A ledger knows everything that any gateway has stored. It is independent of the logs, and
// decides what they may have removed and which clients they may disappoint.
type ledger struct {
	s *simulation
	// stored has the messages of each channel in the order in which clients see them.
	stored [][]*simMessage
	// changes has the edits and deletions in each channel.
	changes [][]*simMessage
	// lossAt is when gateways last said that messages of all channels may be lost.
	lossAt time.Duration
	// returned is when the database came back after a blackout. A gateway can then write its part of a
	// broken log, which is new to the subscribers of the others.
	returned time.Duration
}

func (m *simMessage) compare(x *simMessage) int {
	return cmp.Or(cmp.Compare(m.stamp, x.stamp), cmp.Compare(m.boot, x.boot), cmp.Compare(m.number, x.number))
}

func (l *ledger) add(m *simMessage) {
	if m.channel >= channels {
		return // nobody is there
	}
	if m.target != nil {
		l.changes[m.channel] = append(l.changes[m.channel], m)
		return
	}
	list := l.stored[m.channel]
	at, _ := slices.BinarySearchFunc(list, m, (*simMessage).compare)
	l.stored[m.channel] = slices.Insert(list, at, m)
}

// mayBeGone reports whether gateways may have removed a message.
func (l *ledger) mayBeGone(m *simMessage) bool { return l.s.scarce || l.isBeyondRule(m) }

func (l *ledger) isBeyondRule(m *simMessage) bool {
	list := l.stored[m.channel]
	i, _ := slices.BinarySearchFunc(list, m, (*simMessage).compare)
	return len(list)-i > l.s.limits.Messages || m.stamp < l.s.time().Add(-l.s.limits.Age).UnixMilli()
}

// isEvicted reports whether a message or a change after a position is beyond the rule's limits.
func (l *ledger) isEvicted(channel int, p position) bool {
	isGone := func(m *simMessage) bool { return m.number > p[m.boot] && l.isBeyondRule(m) }
	return slices.ContainsFunc(l.stored[channel], isGone) || slices.ContainsFunc(l.changes[channel], isGone)
}

// lacksACopy reports whether the later copy of a retried message follows a position.
func (l *ledger) lacksACopy(channel int, p position) bool {
	return slices.ContainsFunc(l.stored[channel], func(m *simMessage) bool {
		return m.twin != nil && m.twin.compare(m) < 0 && m.number > p[m.boot]
	})
}

// checkResult reports clients that were not recovered without need.
func (l *ledger) checkResult(g *simGateway, j *simJoin, result log.Result) {
	wasLongAway := l.s.scarce && l.s.now-j.c.left > l.s.moment
	followsTrouble := l.lossAt < l.s.troubled+calm || l.returned > 0 && l.lossAt < l.returned+3*time.Second
	wasAwayAtLoss := j.c.left <= l.lossAt && followsTrouble
	lacksBroken := func(m *simMessage) bool { return j.c.misses(m) && slices.Contains(g.store.Breaks(), uint64(m.boot)) }
	switch {
	case result == log.Recovered:
		l.s.result.recovered++
	case result == log.Evicted && (wasLongAway || l.isEvicted(j.c.channel, j.at)):
		l.s.result.evicted++
	case result == log.Broken && j.c.isReplayed && l.lacksACopy(j.c.channel, j.at):
		l.s.result.evicted++
	case result == log.Evicted && l.s.db != nil && log.WatermarkOf(j.offset) < l.s.db.since: // not all were loaded
	case result == log.Broken && wasAwayAtLoss:
	case result == log.Broken && l.s.db != nil && len(l.s.db.gaps) > 0: // it may show what the archive has lost
	case result == log.Broken && j.c.isReplayed && slices.ContainsFunc(j.c.wanted, lacksBroken):
	case !l.s.wasDisturbed():
		l.s.fail("gateway %d did not recover client %d in channel %d: %s", g.id, j.c.id, j.c.channel, result)
	}
}

// checkPage compares the messages that a gateway returns for a channel with the ledger, and returns
// them.
func (l *ledger) checkPage(g *simGateway, channel int) (page []*simMessage) {
	s := l.s
	has := make(map[*simMessage]bool)
	for _, stored := range g.page(channel) {
		m := s.message(&stored)
		if len(page) > 0 && page[len(page)-1].compare(m) >= 0 {
			s.fail("gateway %d returns %s out of order", g.id, m)
		}
		if m.twin != nil && has[m.twin] {
			s.fail("gateway %d returns %s twice", g.id, m)
		}
		if m.deletedAt > l.lossAt && !stored.IsDeleted() && !s.wasDisturbed() {
			s.fail("gateway %d returns %s, which was deleted at %s", g.id, m, m.deletedAt)
		}
		page, has[m] = append(page, m), true
	}
	// Messages stay while they wait for the archive, or the gateway for other logs.
	if len(page) > s.limits.Messages && s.db == nil && g.store.IsReplica() {
		s.fail("gateway %d returns %d messages of channel %d, the limit is %d", g.id, len(page), channel, s.limits.Messages)
	}
	if s.wasDisturbed() {
		return page // some messages can be on their way
	}
	for _, m := range l.stored[channel] {
		isThere := has[m] || m.twin != nil && (has[m.twin] || l.mayBeGone(m.twin))
		// Messages from the millisecond of a loss are read from the archive, like earlier ones.
		isAfterLoss := m.at > l.lossAt+ms || m.at > l.lossAt && s.db == nil
		if m.answered && isAfterLoss && m.at < s.now-time.Second && !isThere && !l.mayBeGone(m) {
			s.fail("gateway %d lacks %s", g.id, m)
		}
	}
	return page
}
