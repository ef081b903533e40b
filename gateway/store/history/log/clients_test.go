package log_test

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

const (
	// channels are those with clients. In the last one, clients only listen.
	channels = 4
	// joinWait is how long a join waits for the whole history.
	joinWait = 1200 * ms
	// lastBurst is how long after the last fault every scenario publishes a burst.
	lastBurst = 15 * time.Second
)

func name(channel int) string { return fmt.Sprint("room:", channel) }

// A simMessage is a publish.
type simMessage struct {
	id, channel   int
	origin        int
	conn, ordinal int // the publisher's connection, and the place among its publishes
	at            time.Duration
	answered      bool // not partial
	// twin is the same message, which a client has sent to two gateways at the same time. Each client
	// needs only one of them.
	twin *simMessage
	// previous is the one that its gateway accepted before it in the channel, or nil.
	previous *simMessage
	// boot, number and stamp are the gateway, its number for the message, and the message's time. They
	// are zero if it was published without history.
	boot   hub.Boot
	number uint64
	stamp  int64
	// target is the message that this one edits or deletes.
	target *simMessage
	// deletedAt is when the deletion of this message was answered, or 0.
	deletedAt time.Duration
}

func (m *simMessage) String() string {
	return fmt.Sprintf("message %d (gateway %d, channel %d, at %.3f s)", m.id, m.origin, m.channel, m.at.Seconds())
}

// A simClient is in one channel, publishes to it, and checks what it gets.
type simClient struct {
	s       *simulation
	id      int
	channel int
	at      *simGateway
	conn    int
	ordinal int
	last    time.Duration
	joined  bool
	offset  string
	// live is set once its replay has ended, and left is when it last lost such a connection.
	live bool
	left time.Duration
	// isReplayed is set while its offset is from a replay that has not ended.
	isReplayed bool
	// position is what the offset must stand for.
	position position

	// got has the messages since it was last told that some may be missing, at the time since, with
	// the connection that brought them. wanted has older ones that it was promised.
	got    map[int]int
	order  map[int]int
	since  time.Duration
	wanted []*simMessage
}

const offline = -1

func (s *simulation) addClient(channel int) {
	c := &simClient{
		s: s, id: len(s.clients), channel: channel, conn: offline, got: make(map[int]int), order: make(map[int]int),
		since: -1,
	}
	s.clients = append(s.clients, c)
	s.after(s.between(0, 2*time.Second), c.connect)
	if channel != channels-1 {
		s.after(s.between(2*time.Second, 3*time.Second), c.talk)
	}
}

func (c *simClient) connect() {
	s := c.s
	var open []*simGateway
	for _, g := range s.gateways {
		if g.up && g.ready && !g.leaving && !g.foreign {
			open = append(open, g)
		}
	}
	if len(open) == 0 {
		s.after(300*ms, c.connect)
		return
	}
	g := open[s.r.IntN(len(open))]
	s.seq++
	c.at, c.conn, c.ordinal, c.joined, c.last = g, s.seq, 0, false, s.now
	conn := c.conn
	s.after(s.between(2*ms, 40*ms), func() {
		if c.conn == conn && g.up {
			g.joining = append(g.joining, &simJoin{
				subscriber: subscriber{c, conn}, since: s.now, offset: c.offset, at: c.position,
			})
			g.continueJoins()
		}
	})
}

func (c *simClient) disconnect(back time.Duration) {
	if c.live {
		c.left = c.s.now
	}
	c.at, c.conn, c.joined, c.live = nil, offline, false, false
	c.s.after(back, func() {
		if c.conn == offline {
			c.connect()
		}
	})
}

func (c *simClient) talk() {
	s := c.s
	if s.now > s.end+15*time.Second {
		return
	}
	wait := s.between(50*ms, 700*ms)
	if s.chance(20) {
		wait = s.between(ms, 5*ms) // a burst, as of tokens
	}
	s.after(wait, c.talk)
	if c.joined && c.at.up && s.now >= s.quietFor {
		c.at.publish(c)
	}
}

func (g *simGateway) publish(c *simClient) {
	s := g.s
	c.ordinal++
	m := s.newMessage(g, c.channel)
	m.conn, m.ordinal = c.conn, c.ordinal
	s.result.publishes++
	if a := s.alive(); s.chance(3) && len(a) > 0 { // it doesn't wait for the answer, and tries another gateway
		if g := a[s.r.IntN(len(a))]; g.id != m.origin && !g.foreign && (g.ready || !s.isBalanced) {
			s.after(s.between(0, 3*ms), func() {
				if g.up && g.keys[m.id] == 0 {
					m.twin = s.newMessage(g, c.channel)
					m.twin.twin = m
					s.log("%s repeats %s", m.twin, m)
					g.accept(m.twin)
				}
			})
		}
	}
	g.accept(m)
}

func (s *simulation) newMessage(g *simGateway, channel int) *simMessage {
	s.seq++
	m := &simMessage{id: len(s.messages) + 1, channel: channel, origin: g.id, conn: s.seq, ordinal: 1, at: s.now}
	s.messages = append(s.messages, m)
	return m
}

// accept accepts a message.
func (g *simGateway) accept(m *simMessage) {
	if g.isGivenUp {
		return
	}
	g.isRetry(m)
	offset, ok := g.append(m, m.original(), func(partial bool) {
		g.unanswered--
		m.answered = !partial
		if partial {
			if m.at != g.s.end+lastBurst { // the network can delay all of a burst for over a second
				g.s.result.partial++
			}
		} else if d := g.s.db; d != nil && d.lost == 0 && m.twin == nil && !d.has(m) {
			g.s.fail("%s was answered before it was in the archive", m)
		}
	})
	if ok {
		g.unanswered++
		m.previous, g.latest[m.channel] = g.latest[m.channel], m
		g.publishTo(name(m.channel), func(c *simClient) { c.sendMessage(m, offset, g.positions[m.channel]) })
	}
}

// isRetry reports whether the gateway has the message's twin, and remembers the message.
func (g *simGateway) isRetry(m *simMessage) bool {
	key := m.key()
	if g.keys[key] == 0 {
		g.keys[key] = m.id
	}
	return g.keys[key] != m.id
}

func (g *simGateway) replaceKey(_, _, key, _, retryMID string) {
	g.keys[must(strconv.Atoi(key))], _ = strconv.Atoi(retryMID) // 0 if there is none
}

func (m *simMessage) key() int {
	if m.twin != nil {
		return min(m.id, m.twin.id)
	}
	return m.id
}

// original returns the message as it is published. Seq is its id.
func (m *simMessage) original() *message.Message {
	return &message.Message{
		Seq: uint64(m.id), Channel: name(m.channel), Type: "said", MID: strconv.Itoa(m.id), Payload: []byte("0"),
		Key: strconv.Itoa(m.key()),
	}
}

// append stores a message or a change, as the owner of a log does. answered may be nil.
func (g *simGateway) append(m *simMessage, stored *message.Message, answered func(bool)) (offset string, ok bool) {
	if now := g.s.time().Add(g.skew).UnixMilli(); stored.IsChange {
		stored.Change.Position.At = now
	} else {
		stored.At = now
	}
	var copied func(uint64, bool)
	if answered != nil {
		copied = func(number uint64, partial bool) {
			at := message.Position{Boot: g.boot, Number: number}
			hasIt := func(p *simGateway) bool { return p != g && p.store.Has(at) }
			isChecked := !partial && g.s.without == 0 && g.store.GatewayCount() > 1
			if isChecked && !slices.ContainsFunc(g.s.gateways, hasIt) {
				g.s.fail("%s was confirmed, but no other gateway has it", m)
			}
			g.answer([]message.Position{at}, partial, answered)
		}
	}
	needs := func(boot hub.Boot) bool { // some gateways stand for those with subscribers
		return stored.IsChange || (uint64(boot)>>8+uint64(m.channel))%3 == 0
	}
	if all := g.s.gateways; g.s.r.IntN(8) == 0 { // a gateway seems to hang, mostly wrongly
		g.store.Borrow([]hub.Boot{all[g.s.r.IntN(len(all))].boot})
	}
	record, offset := g.store.AppendFor(stored, copied, needs)
	if record == nil {
		return "", false
	}
	m.boot, m.number, m.stamp = g.boot, stored.Logged().Number, stored.Logged().At
	g.s.ledger.add(m)
	g.noteStored(m)
	return offset, true
}

// answer continues a request once other gateways have its entries, or have not in time.
func (g *simGateway) answer(unarchived []message.Position, partial bool, answered func(partial bool)) {
	if g.archiver != nil && len(unarchived) > 0 && !partial {
		g.archiver.Await(unarchived, answered)
	} else {
		answered(partial)
	}
}

// receive makes fn happen at the client, in the order of the calls.
func (c *simClient) receive(fn func()) {
	conn := c.conn
	c.last = max(c.last, c.s.now+c.s.between(2*ms, 60*ms))
	c.s.at(c.last, func() {
		if c.conn == conn {
			fn()
		}
	})
}

func (c *simClient) sendMessage(m *simMessage, offset string, at position) {
	c.receive(func() {
		c.offset, c.position = offset, at
		switch {
		case m.target != nil:
			return // clients can get a change again
		case c.got[m.id] != 0 && c.got[m.id] != c.conn && c.s.hasRivals:
			return // it has been to the other side and back
		case c.got[m.id] != 0, m.twin != nil && c.got[m.twin.id] != 0 && !c.mayGetBoth(m):
			c.s.fail("client %d got %s twice", c.id, m)
		case c.order[m.conn] >= m.ordinal:
			c.s.fail("client %d got %s out of order", c.id, m)
		}
		// The check at the end only covers the time since the client was last told of a gap.
		if p := m.previous; p != nil && p.answered && p.twin == nil && p.at > c.since && c.misses(p) {
			c.s.fail("client %d got %s without %s", c.id, m, p)
		}
		c.got[m.id], c.order[m.conn] = c.conn, m.ordinal
	})
}

// mayGetBoth reports whether a gateway may not know that the client has got a message's twin on an
// earlier connection, or must send the message because a change refers to it.
func (c *simClient) mayGetBoth(m *simMessage) bool {
	l := &c.s.ledger
	isChanged := slices.ContainsFunc(l.changes[m.channel], func(x *simMessage) bool { return x.target.key() == m.key() })
	first := c.s.gateways[m.twin.origin]
	isUnknown := l.mayBeGone(m.twin) || !first.up || first.isGivenUp || c.s.isCut(first, c.at)
	return c.got[m.twin.id] != c.conn && (isChanged || isUnknown || c.s.hasRivals)
}

// sendOffset tells the client its offset and, if lost is set, that messages from before may be
// missing.
func (c *simClient) sendOffset(offset string, at position, lost bool) {
	now := c.s.now
	c.receive(func() {
		c.offset, c.position = offset, at
		if lost {
			c.startOver(now, nil)
		}
	})
}

// startOver is when the client is told that messages from before may be missing, except some.
func (c *simClient) startOver(at time.Duration, wanted []*simMessage) {
	c.since, c.wanted = at, wanted
	c.got, c.order = make(map[int]int), make(map[int]int)
}

func (c *simClient) sendJoined(recovered bool, offset string, at position, latest []*simMessage) {
	now := c.s.now
	c.receive(func() {
		c.joined, c.isReplayed, c.offset, c.position = true, true, offset, at
		if !recovered {
			c.startOver(now, latest)
		}
	})
}

// misses reports whether the client should have a message and does not.
func (c *simClient) misses(m *simMessage) bool {
	return c.got[m.id] == 0 && (m.twin == nil || c.got[m.twin.id] == 0)
}

// A simJoin is a join in progress.
type simJoin struct {
	subscriber
	since  time.Duration
	offset string
	at     position
	replay *log.Replay
	pause  time.Duration
}

func (g *simGateway) continueJoins() {
	list := g.joining
	g.joining = nil
	for _, j := range list {
		if j.c.conn == j.conn && !g.join(j) {
			g.joining = append(g.joining, j)
		}
	}
}

// join returns false if it has to be called again.
func (g *simGateway) join(j *simJoin) bool {
	s, channel := g.s, name(j.c.channel)
	if j.replay == nil && !g.beginReplay(j, channel) {
		return false
	}
	for s.now >= j.pause {
		list, more, cut := j.replay.Next(200)
		if cut {
			s.result.cuts++
			if !s.scarce && !s.ledger.isEvicted(j.c.channel, j.at) && !s.wasDisturbed() {
				s.fail("gateway %d interrupted a replay without need", g.id)
			}
			j.at = g.positions[j.c.channel]
			j.c.sendOffset(j.replay.Offset(), j.at, true)
			continue
		}
		for _, r := range list {
			s.result.replayed++
			m := s.message(new(r.Message()))
			j.at = j.at.with(m)
			j.c.sendMessage(m, r.Offset, j.at)
		}
		if !more {
			g.subscribers[channel] = append(g.subscribers[channel], j.subscriber)
			j.c.receive(func() { j.c.live, j.c.isReplayed = true, false })
			return true
		}
		if s.chance(20) && s.now < s.end+30*time.Second { // it reads slowly, but in time for the last check
			j.pause = s.now + s.between(ms, 2*time.Second)
			s.at(j.pause, g.continueJoins)
		}
	}
	return false
}

// beginReplay answers the join. It returns false while the history is not complete.
func (g *simGateway) beginReplay(j *simJoin, channel string) bool {
	s := g.s
	result := log.Expired
	if j.offset != "" {
		j.replay, result = g.store.Resume(channel, j.offset)
		if result == log.Incomplete && s.now < j.since+joinWait {
			return false
		}
		s.result.joins++
		s.result.waits = append(s.result.waits, s.now-j.since)
		s.result.why[result]++
		s.ledger.checkResult(g, j, result)
	}
	var latest []*simMessage
	if result != log.Recovered {
		limit := s.r.IntN(10)
		latest = s.ledger.checkPage(g, j.c.channel)
		latest = latest[max(0, len(latest)-limit):]
		j.replay, j.at = g.store.Latest(channel, limit), g.positions[j.c.channel].before(latest)
	}
	s.log("%d: client %d joins %s: %s", g.id, j.c.id, channel, result)
	j.c.sendJoined(result == log.Recovered, j.replay.Offset(), j.at, latest)
	return true
}

// outnumberVanished starts more gateways if too few are left to give up those on vanished machines.
// They cannot tell that from being the smaller side of a split: see docs/failures.md.
func (s *simulation) outnumberVanished() {
	if !slices.ContainsFunc(s.alive(), func(g *simGateway) bool { return g.store.IsCutOff() }) {
		return
	}
	vanished := 0
	for _, g := range s.gateways {
		if g.vanished {
			vanished++
		}
	}
	for len(s.alive()) <= vanished {
		s.start()
	}
}

// finish lets everything calm down and looks for messages that are missing without notice.
func (s *simulation) finish() {
	s.run(s.end)
	for _, a := range s.gateways {
		for _, b := range s.gateways[:a.id] {
			s.heal(a, b)
		}
	}
	s.at(s.end+14*time.Second, s.outnumberVanished)
	s.at(s.end+lastBurst, func() { s.burst(2 * s.capacity) }) // nothing follows it
	s.at(s.end+30*time.Second, func() {                       // everybody can recover now
		for _, c := range s.clients {
			c.disconnect(s.between(0, time.Second))
		}
	})
	s.run(s.end + 35*time.Second)
	for _, g := range s.alive() {
		if used := g.store.Stats().Bytes; used > s.memory {
			s.fail("gateway %d uses %d bytes of %d", g.id, used, s.memory)
		}
		if !g.store.Stats().Complete {
			s.fail("gateway %d still waits for others", g.id)
		}
		if g.unanswered != 0 {
			s.fail("gateway %d has not answered %d publishes", g.id, g.unanswered)
		}
		g.checkTotals()
		for channel := range channels {
			s.ledger.checkPage(g, channel)
		}
	}
	s.checkVersions()
	for _, c := range s.clients {
		if !c.joined {
			s.fail("client %d is not connected", c.id)
			continue
		}
		for _, m := range s.messages {
			isAfterGap := m.at > c.since && (m.twin == nil || m.twin.at > c.since)
			if m.channel == c.channel && m.answered && isAfterGap && c.misses(m) {
				s.fail("client %d at gateway %d misses %s", c.id, c.at.id, m)
			}
		}
		for _, m := range c.wanted {
			// Nobody else may have had it when its gateway stopped.
			mayBeLost := (!m.answered || s.hasRivals) && !s.gateways[m.origin].up
			if c.misses(m) && !mayBeLost {
				s.fail("client %d at gateway %d did not get %s, one of the latest", c.id, c.at.id, m)
			}
		}
	}
}
