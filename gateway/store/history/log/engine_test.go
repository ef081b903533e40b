package log_test

import (
	"container/heap"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// The simulation runs logs on virtual time, with gateways that crash, links that break, and
// clients that check what they get.

const (
	ms = time.Millisecond
	// silence is how long a link is down until its gateways notice, and linkGrace until its queue is
	// lost.
	silence, linkGrace = 3 * time.Second, 10 * time.Second
	// batch and heartbeat are the periods at which links send what can wait.
	batch, heartbeat = 100 * ms, time.Second
)

var simulationStart = time.UnixMilli(1767225600_000).Add(1000 * time.Hour)

type event struct {
	at  time.Duration
	seq int
	fn  func()
}

type events []event

func (q events) Len() int { return len(q) }
func (q events) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].seq < q[j].seq
}
func (q events) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *events) Push(x any)   { *q = append(*q, x.(event)) }
func (q *events) Pop() any {
	old := *q
	x := old[len(old)-1]
	old[len(old)-1] = event{}
	*q = old[:len(old)-1]
	return x
}

type pair struct{ a, b int }

func between(a, b int) pair { return pair{min(a, b), max(a, b)} }

// A wire is one direction of a connection between two gateways. It is ordered, and continues after
// a cut unless that took too long.
type wire struct {
	epoch   int // counts the lost streams
	sent    uint64
	applied uint64
	queue   []frame
	last    time.Duration
	// held counts the frames at the end of the queue that wait for a batch. awaited is the last frame
	// that must be acknowledged at once.
	held    int
	awaited uint64
	// ackDue is set while an acknowledgement waits for the next heartbeat.
	ackDue bool
}

type frame struct {
	at  time.Duration
	seq uint64
	fn  func()
}

type cutting struct{ lost bool }

type simulation struct {
	r        *rand.Rand
	now      time.Duration
	seq      int
	queue    events
	gateways []*simGateway
	wires    map[pair]*wire
	cuts     map[pair]*cutting
	clients  []*simClient
	messages []*simMessage
	result   result
	failures []string

	ledger ledger
	// db is the archive, or nil.
	db *database

	limits log.Rule
	memory int
	// scarce is set if the memory is so small that any message may be removed.
	scarce bool
	// moment is how long a client can be away although memory is scarce.
	moment time.Duration
	// changing is set if clients edit and delete messages.
	changing bool
	// isBalanced is set if retries only reach gateways that are ready, as behind a load balancer.
	isBalanced bool
	// hasRivals is set if both sides of a partition may have gone on: see the package's limitations.
	hasRivals bool
	// capacity is how many frames can be queued between two gateways. It is low, to make them fall
	// behind.
	capacity int
	// troubled is when a gateway or a connection between gateways last changed.
	troubled time.Duration
	// healed is when each cut ended.
	healed   map[pair]time.Duration
	without  log.Safeguard
	trace    bool
	size     int
	near     bool // new gateways are on one side of a cut
	beside   *simGateway
	quietFor time.Duration // nobody publishes before
	end      time.Duration
}

// result has the totals of a simulation.
type result struct {
	publishes, changes, partial, kills, joins, recovered, evicted, replayed, gaps, cuts int
	why                                                                                 map[log.Result]int
	waits                                                                               []time.Duration
}

func (s *simulation) at(t time.Duration, fn func()) {
	s.seq++
	heap.Push(&s.queue, event{max(t, s.now), s.seq, fn})
}

func (s *simulation) after(d time.Duration, fn func()) { s.at(s.now+d, fn) }

func (s *simulation) between(a, b time.Duration) time.Duration {
	return a + time.Duration(s.r.Int64N(int64(b-a)+1))
}

func (s *simulation) time() time.Time { return simulationStart.Add(s.now) }

// calm is how long after a change everybody can recover again.
const calm = 15 * time.Second

// wasDisturbed reports whether clients may be disappointed because of a recent change, or because
// so many machines have vanished that the others cannot know whether they are the smaller side.
func (s *simulation) wasDisturbed() bool {
	vanished, up := 0, 0
	for _, g := range s.gateways {
		if g.vanished {
			vanished++
		} else if g.up {
			up++
		}
	}
	return len(s.cuts) > 0 || s.now < s.troubled+calm || vanished >= up
}

func (s *simulation) chance(percent int) bool { return s.r.IntN(100) < percent }

func (s *simulation) isCut(a, b *simGateway) bool { return s.cuts[between(a.id, b.id)] != nil }

func (s *simulation) run(until time.Duration) {
	for len(s.queue) > 0 && s.queue[0].at <= until {
		e := heap.Pop(&s.queue).(event)
		s.now = e.at
		e.fn()
	}
	s.now = until
}

func (s *simulation) log(format string, args ...any) {
	if s.trace {
		fmt.Printf("%.4f "+format+"\n", append([]any{s.now.Seconds()}, args...)...)
	}
}

func (s *simulation) fail(format string, args ...any) {
	s.failures = append(s.failures, fmt.Sprintf("%.3f s: ", s.now.Seconds())+fmt.Sprintf(format, args...))
}

func (s *simulation) wire(a, b *simGateway) *wire {
	w := s.wires[pair{a.id, b.id}]
	if w == nil {
		w = &wire{}
		s.wires[pair{a.id, b.id}] = w
	}
	return w
}

func (s *simulation) delay() time.Duration {
	switch n := s.r.IntN(100); {
	case n < 90:
		return s.between(ms/5, 2*ms)
	case n < 99:
		return s.between(2*ms, 40*ms)
	default:
		return s.between(40*ms, 600*ms)
	}
}

// send makes fn happen at b, in the order of the calls, if the wire brings it there.
func (s *simulation) send(a, b *simGateway, u log.Urgency, fn func()) (seq uint64, ok bool) {
	w := s.wire(a, b)
	if len(w.queue) >= s.capacity {
		return 0, false
	}
	w.sent++
	w.queue, w.held = append(w.queue, frame{math.MaxInt64, w.sent, fn}), w.held+1
	if u == log.Awaited {
		w.awaited = w.sent
	}
	if u != log.Batched || len(w.queue) > s.capacity/8 {
		s.write(a, b)
	} else if w.held == 1 {
		s.after(batch-s.now%batch, func() { s.write(a, b) })
	}
	return w.sent, true
}

// write sends the frames that wait for a batch.
func (s *simulation) write(a, b *simGateway) {
	w := s.wire(a, b)
	if w.held == 0 {
		return
	}
	for w.last = max(w.last, s.now+s.delay()); w.held > 0; w.held-- {
		w.queue[len(w.queue)-w.held].at = w.last
	}
	if !s.isCut(a, b) {
		s.at(w.last, func() { s.pump(a, b) })
	}
}

func (s *simulation) pump(a, b *simGateway) {
	w := s.wire(a, b)
	isAwaited := w.awaited > w.applied || len(w.queue) > s.capacity/8
	for !s.isCut(a, b) && len(w.queue) > 0 && w.queue[0].at <= s.now {
		f := w.queue[0]
		w.queue = w.queue[1:]
		if b.up {
			f.fn()
			w.applied = f.seq
		}
	}
	if isAwaited {
		s.acknowledge(a, b)
	} else if !w.ackDue {
		w.ackDue = true
		s.after(heartbeat-s.now%heartbeat, func() {
			if w.ackDue = false; b.up {
				s.acknowledge(a, b)
			}
		})
	}
}

// acknowledge tells a what b has applied.
func (s *simulation) acknowledge(a, b *simGateway) {
	w := s.wire(a, b)
	epoch, applied := w.epoch, w.applied
	s.after(s.delay(), func() {
		if a.up && !s.isCut(a, b) && w.epoch == epoch {
			a.store.Acked(b.boot, applied)
		}
	})
}

func (s *simulation) cut(a, b *simGateway) {
	if a == b || s.isCut(a, b) {
		return
	}
	s.troubled = s.now
	c := &cutting{}
	k := between(a.id, b.id)
	s.cuts[k] = c
	s.log("cut %d-%d", a.id, b.id)
	for _, p := range [][2]*simGateway{{a, b}, {b, a}} {
		s.after(silence+s.between(0, 300*ms), func() {
			if s.cuts[k] == c && p[0].up {
				p[0].store.Silent(p[1].boot)
			}
		})
	}
	s.after(linkGrace, func() { c.lost = true })
}

func (s *simulation) heal(a, b *simGateway) {
	c := s.cuts[between(a.id, b.id)]
	if c == nil {
		return
	}
	s.troubled = s.now
	s.healed[between(a.id, b.id)] = s.now
	delete(s.cuts, between(a.id, b.id))
	s.log("heal %d-%d lost=%v", a.id, b.id, c.lost)
	for _, p := range [][2]*simGateway{{a, b}, {b, a}} {
		w := s.wire(p[0], p[1])
		if c.lost {
			*w = wire{epoch: w.epoch + 1}
			if p[0].up {
				p[0].store.Dropped(p[1].boot)
			}
		}
		w.held = 0
		for i := range w.queue {
			w.last = max(w.last, s.now+s.delay())
			w.queue[i].at = w.last
			s.at(w.last, func() { s.pump(p[0], p[1]) })
		}
		s.acknowledge(p[0], p[1])
	}
	switch {
	case a.up && b.up:
		s.connect(a, b)
	default:
		s.refused(a, b)
		s.refused(b, a)
	}
}

// connect links two gateways. Frames can reach one of them before it learns of the link.
func (s *simulation) connect(a, b *simGateway) {
	a.met[b.id], b.met[a.id] = true, true
	if s.chance(50) {
		a, b = b, a
	}
	a.store.Up(b.boot)
	s.after(s.between(0, 15*ms), func() {
		if b.up {
			b.store.Up(a.boot)
		}
	})
}

// refused lets a find out that b's port refuses connections, if b's machine is still there to say
// so.
func (s *simulation) refused(a, b *simGateway) {
	if b.up || b.vanished {
		return
	}
	s.at(max(s.now, s.wire(b, a).last)+s.between(20*ms, 600*ms), func() {
		if a.up && !s.isCut(a, b) {
			a.store.Died(b.boot)
		}
	})
}

// kill ends a gateway without notice. Its machine may vanish too: then nobody is refused.
func (s *simulation) kill(g *simGateway, machine bool) {
	s.troubled, g.up, g.vanished = s.now, false, machine
	s.log("kill %d machine=%v", g.id, machine)
	g.checkTotals()
	for _, p := range s.gateways {
		if p == g {
			continue
		}
		w := s.wire(g, p)
		keep := 0
		if !s.isCut(g, p) && len(w.queue) > 0 {
			keep = s.r.IntN(len(w.queue) - w.held + 1)
		}
		w.queue, w.held = w.queue[:keep:keep], 0
		s.wire(p, g).queue, s.wire(p, g).held = nil, 0
		switch {
		case !p.up:
		case machine:
			s.after(silence+s.between(0, 300*ms), func() {
				if p.up {
					p.store.Silent(g.boot)
				}
			})
		case !s.isCut(g, p):
			s.refused(p, g)
		}
	}
	for _, c := range s.clients {
		if c.at == g {
			wait := s.between(5*ms, 50*ms)
			if machine {
				wait = s.between(time.Second, 5*time.Second)
			}
			c.disconnect(wait + s.between(50*ms, time.Second))
		}
	}
}

// A simGateway is a gateway with its clients. It is the host of its log.
type simGateway struct {
	s     *simulation
	id    int
	boot  hub.Boot
	store *log.Log
	// archiver is nil without a database.
	archiver                     *archiver.State
	up, ready, leaving, vanished bool
	// foreign is set if the gateway has other rules than the rest, and no clients.
	foreign bool
	// isGivenUp is set while it drains because it has to restart.
	isGivenUp bool
	// isWithheld is set if it has just stored a message for which its clients get a gap.
	isWithheld bool
	// skew is the error of its clock.
	skew time.Duration
	// keys has the first message that it got with each idempotency key.
	keys map[int]int
	// positions is what it has of each channel.
	positions []position
	// latest has the last message that it accepted in each channel.
	latest [channels]*simMessage
	// unanswered counts the publishes that wait.
	unanswered    int
	born, leaveBy time.Duration
	met           map[int]bool
	// renewed is the watermark when its clients last got new offsets.
	renewed int64
	woken   bool
	// writing is set while it waits for the database.
	writing bool
	// loading is when it first needed the past, and checked when it last checked the database.
	loading, checked time.Duration
	subscribers      map[string][]subscriber
	joining          []*simJoin
}

type subscriber struct {
	c    *simClient
	conn int
}

func (s *simulation) start(rules ...log.Rule) *simGateway {
	s.troubled = s.now
	g := &simGateway{
		s: s, id: len(s.gateways), boot: hub.Boot(s.r.Uint64() | 1), up: true, born: s.now,
		met: make(map[int]bool), subscribers: make(map[string][]subscriber), keys: make(map[int]int),
		foreign: len(rules) > 0, positions: make([]position, channels),
	}
	for i := range g.positions {
		g.positions[i] = make(position)
	}
	if !g.foreign {
		rules = []log.Rule{s.limits}
	}
	g.store = log.NewWithout(log.Config{
		Self: g.boot, Host: g, Now: s.time,
		Rules: rules,
		Compile: func(patterns []string) func(string) bool {
			return func(channel string) bool { return patterns[0] == "*" || slices.Contains(patterns, channel) }
		},
		Bytes: s.memory, CopyWindow: time.Minute, ReplaceKey: g.replaceKey,
	}, s.without)
	if s.db != nil {
		g.archiver = archiver.NewState(archiver.StateConfig{
			Self: g.boot, Log: g.store, Rules: rules, Now: s.time, Send: g.sendStatus, Wake: g.WakeArchiver,
		})
	}
	s.log("start %d %s", g.id, g.boot)
	for _, p := range s.gateways {
		// Others still name a machine that has vanished.
		if p.up || p.vanished && slices.ContainsFunc(s.gateways, func(q *simGateway) bool { return q.up && q.met[p.id] }) {
			g.store.Meet(p.boot)
			if p.up {
				s.after(s.between(20*ms, 500*ms), func() {
					if g.up && p.up && !s.isCut(g, p) && !g.met[p.id] {
						s.connect(g, p)
					}
				})
			}
		}
	}
	s.gateways = append(s.gateways, g)
	g.store.Begin()
	s.place(g)
	s.after(s.between(time.Second, 2*time.Second), g.becomeReady)
	s.after(s.between(0, 100*ms), g.tick)
	return g
}

func (g *simGateway) checkTotals() {
	if wrong := g.store.CheckTotals(); wrong != "" {
		g.s.fail("gateway %d: %s", g.id, wrong)
	}
}

func (g *simGateway) becomeReady() {
	if g.ready = g.store.IsReplica() || g.s.now > g.born+5*time.Second; !g.ready {
		g.s.after(100*ms, g.becomeReady)
	}
}

// place puts a new gateway next to an old one: it is cut off from the same gateways.
func (s *simulation) place(g *simGateway) {
	a := s.alive()
	if a = a[:len(a)-1]; !s.near && s.beside == nil || len(a) == 0 {
		return
	}
	host := a[s.r.IntN(len(a))]
	if s.beside != nil {
		host = s.beside
	}
	for _, p := range s.gateways {
		if p == g || !s.isCut(host, p) {
			continue
		}
		s.cut(g, p)
		var wait func()
		wait = func() {
			if s.isCut(host, p) {
				s.after(50*ms, wait)
			} else {
				s.heal(g, p)
			}
		}
		wait()
	}
}

func (g *simGateway) tick() {
	if !g.up {
		return
	}
	g.s.after(g.s.between(90*ms, 110*ms), g.tick)
	g.work()
	g.renewOffsets()
	if g.leaving {
		g.tryLeave()
	}
}

// renewOffsets keeps the offsets of quiet channels ahead of the forgotten ones, as the owner of a
// log does.
func (g *simGateway) renewOffsets() {
	if watermark, forgotten := g.store.Watermark(); forgotten > 0 && g.renewed < min(watermark, (forgotten+watermark)/2) {
		g.renewed = watermark
		g.OffsetAll()
	}
}

func (g *simGateway) work() {
	if g.up {
		g.store.Work()
		if g.archiver != nil {
			g.archiver.Work()
			g.WakeArchiver()
		}
		g.continueJoins()
	}
}

// Wake implements [log.Host].
func (g *simGateway) Wake() {
	if !g.woken {
		g.woken = true
		g.s.after(g.s.between(0, ms/5), func() {
			g.woken = false
			g.work()
		})
	}
}

func (s *simulation) find(boot hub.Boot) *simGateway {
	for _, g := range s.gateways {
		if g.boot == boot {
			return g
		}
	}
	return nil
}

// Send implements [log.Host].
func (g *simGateway) Send(to hub.Boot, f any) (uint64, bool) { return g.send(to, f, log.Awaited) }

// Forward implements [log.Host].
func (g *simGateway) Forward(to hub.Boot, _ string, r message.Record, u log.Urgency) (uint64, bool) {
	return g.send(to, r, u)
}

// Hurry implements [log.Host].
func (g *simGateway) Hurry(to hub.Boot) {
	p := g.s.find(to)
	w := g.s.wire(g, p)
	if w.awaited = w.sent; len(w.queue) == 0 && p.up {
		g.s.acknowledge(g, p)
	}
	g.s.write(g, p)
}

func (g *simGateway) send(to hub.Boot, f any, u log.Urgency) (uint64, bool) {
	if g.s.now > g.s.end+30*time.Second && !g.s.wasDisturbed() {
		g.s.fail("gateway %d sends %T, although nothing happens", g.id, f)
	}
	p := g.s.find(to)
	if p.vanished {
		return math.MaxUint64, true // no acknowledgement that is still on its way covers it
	}
	if !g.met[p.id] && !p.met[g.id] {
		return 0, true // nobody will get it
	}
	switch f := f.(type) {
	case message.Record:
		return g.s.send(g, p, u, func() {
			_ = p.store.Receive(new(must(f.Decode(g.boot))), f) // it may have given up on the sender
		})
	case *log.Inventory:
		body := f.Encode()
		return g.s.send(g, p, u, func() { p.store.ReceiveInventory(g.boot, must(log.DecodeInventory(body))) })
	case *log.Records:
		body := f.Encode()
		return g.s.send(g, p, u, func() {
			err := p.store.ReceiveRecords(g.boot, must(log.DecodeRecords(body)))
			if err != nil && !errors.Is(err, log.ErrGivenUp) {
				g.s.fail("gateway %d refuses records: %v", p.id, err)
			}
		})
	default:
		body := f.(*archiver.Status).Encode()
		return g.s.send(g, p, u, func() { p.archiver.Receive(g.boot, must(archiver.DecodeStatus(body))) })
	}
}

func (g *simGateway) sendStatus(to hub.Boot, s *archiver.Status) bool {
	_, ok := g.Send(to, s)
	return ok
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// IsRetry implements [log.Host].
func (g *simGateway) IsRetry(m *message.Message) bool {
	return !m.IsChange && g.isRetry(g.s.message(m))
}

// HasRoom implements [log.Host].
func (g *simGateway) HasRoom(to hub.Boot) bool {
	return len(g.s.wire(g, g.s.find(to)).queue) < g.s.capacity/2
}

// Deliver implements [log.Host].
func (g *simGateway) Deliver(m *message.Message, store func() (string, bool)) {
	x := g.s.message(m)
	isNew := !g.store.Has(m.Logged())
	offset, ok := store()
	g.isWithheld = isNew && (offset == "" || m.IsDeleted()) && g.store.Has(m.Logged())
	if offset != "" || g.isWithheld {
		g.noteStored(x)
	}
	if ok {
		g.publishTo(m.Channel, func(c *simClient) { c.sendMessage(x, offset, g.positions[x.channel]) })
	}
	g.Wake() // a join may wait for it
}

func (g *simGateway) noteStored(m *simMessage) {
	if m.channel < channels {
		g.positions[m.channel] = g.positions[m.channel].with(m)
	}
}

// Gap implements [log.Host].
func (g *simGateway) Gap(channel string, apply func() bool) {
	before := g.store.Offset(channel)
	if !apply() {
		return
	}
	isWithheld := g.isWithheld
	g.isWithheld = false
	if g.store.Offset(channel) == before && !isWithheld {
		g.s.fail("gateway %d reports a gap in %s again", g.id, channel)
	}
	for ch := range channels {
		if name(ch) == channel {
			if !g.s.scarce && !isWithheld && !g.s.ledger.isEvicted(ch, g.positions[ch]) {
				g.s.fail("gateway %d reports a gap in %s without need", g.id, channel)
			}
			g.s.result.cuts += g.sendOffsets(ch, true)
		}
	}
}

// sendOffsets tells the clients in a channel their offset, and returns their number.
func (g *simGateway) sendOffsets(channel int, lost bool) (clients int) {
	offset := g.store.Offset(name(channel))
	g.publishTo(name(channel), func(c *simClient) {
		clients++
		c.sendOffset(offset, g.positions[channel], lost)
	})
	return clients
}

// GapAll implements [log.Host].
func (g *simGateway) GapAll(string) {
	g.s.ledger.lossAt = g.s.now
	for ch := range channels {
		g.s.result.gaps += g.sendOffsets(ch, true)
	}
}

// OffsetAll implements [log.Host].
func (g *simGateway) OffsetAll() {
	for ch := range channels {
		g.sendOffsets(ch, false)
	}
}

// hears reports whether two gateways have been connected for a while.
func (g *simGateway) hears(p *simGateway) bool {
	s := g.s
	since := max(s.healed[between(g.id, p.id)], g.born, p.born)
	return g.up && p.up && !s.isCut(g, p) && s.now > since+calm
}

// GivenUp implements [log.Host].
func (g *simGateway) GivenUp() {
	g.s.log("%d is given up", g.id)
	g.isGivenUp = true
	others := g.s.alive()
	for _, p := range others {
		deaf := func(q *simGateway) bool { return q != g && q != p && !p.hears(q) }
		if p != g && g.hears(p) && !slices.ContainsFunc(others, deaf) {
			g.s.fail("gateway %d has to restart, although %d hears everybody", g.id, p.id)
		}
	}
	drain := time.Second
	if !g.s.hasRivals && g.s.chance(50) { // it crashes instead
		drain = 0
	}
	g.s.after(drain, func() {
		if g.up {
			g.s.kill(g, false)
			if !g.leaving {
				g.s.start()
			}
		}
	})
}

// publishTo calls fn for the clients in a channel.
func (g *simGateway) publishTo(channel string, fn func(c *simClient)) {
	kept := g.subscribers[channel][:0]
	for _, x := range g.subscribers[channel] {
		if x.c.conn == x.conn {
			kept = append(kept, x)
			fn(x.c)
		}
	}
	g.subscribers[channel] = kept
}

// leave begins a drain: clients move away.
func (g *simGateway) leave() {
	g.s.log("leave %d", g.id)
	g.leaving, g.leaveBy = true, g.s.now+10*time.Second
	for _, c := range g.s.clients {
		if c.at == g {
			g.s.after(g.s.between(0, 2*time.Second), func() {
				if c.at == g {
					c.disconnect(g.s.between(ms, 300*ms))
				}
			})
		}
	}
}

func (g *simGateway) tryLeave() {
	busy := !g.store.IsQuiet()
	for _, c := range g.s.clients {
		busy = busy || c.at == g
	}
	if (busy || g.writesLast()) && g.s.now < g.leaveBy {
		return
	}
	g.store.Leave()
	g.checkTotals()
	g.finishArchive()
	g.s.troubled, g.up = g.s.now, false
	g.s.log("left %d", g.id)
	for _, p := range g.s.gateways {
		if p != g && p.up {
			if g.s.isCut(p, g) {
				g.s.wire(g, p).queue, g.s.wire(g, p).held = nil, 0
			}
			g.s.write(g, p)
			g.s.refused(p, g)
		}
	}
	for _, c := range g.s.clients {
		if c.at == g {
			c.disconnect(g.s.between(50*ms, time.Second))
		}
	}
}

func (s *simulation) alive() (list []*simGateway) {
	for _, g := range s.gateways {
		if g.up && !g.leaving {
			list = append(list, g)
		}
	}
	return list
}

// message returns the publish or the change that a message stands for.
func (s *simulation) message(m *message.Message) *simMessage {
	x := s.messages[m.Seq-1]
	if p := m.Logged(); p.Boot != x.boot || p.Number != x.number { // another gateway has repeated the change
		x = new(*x)
		x.boot, x.number = p.Boot, p.Number
	}
	return x
}

// page returns the messages that a gateway has of a channel, oldest first.
func (g *simGateway) page(channel int) (list []message.Message) {
	g.store.Backwards(name(channel), message.Position{}, func(m log.Stored) bool {
		list = append(list, m.Message())
		return true
	})
	slices.Reverse(list)
	return list
}

// simulate runs one seed of a scenario.
func simulate(t testing.TB, scenario string, seed uint64, change func(*simulation)) *simulation {
	t.Helper()
	s := &simulation{
		r: rand.New(rand.NewPCG(seed, 0)), wires: make(map[pair]*wire), cuts: make(map[pair]*cutting),
		healed: make(map[pair]time.Duration),
		result: result{why: make(map[log.Result]int)},
		limits: log.Rule{Channels: []string{"*"}, Messages: 120, Age: 10 * time.Minute, Bytes: 1 << 20}, memory: 1 << 20,
		capacity: 150,
	}
	s.ledger = ledger{s: s, stored: make([][]*simMessage, channels), changes: make([][]*simMessage, channels), lossAt: -1}
	if s.chance(50) {
		s.limits.Messages, s.capacity = 5+s.r.IntN(60), 10+s.r.IntN(50)
	}
	if change != nil {
		change(s)
	}
	scenarios[scenario](s)
	if s.changing {
		s.every(100*ms, time.Second, s.change)
	}
	s.finish()
	return s
}
