package webhooks

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/hub"
)

// A world has several gateways, their network and one endpoint. Time only passes between actions.
type world struct {
	*rapid.T
	now      time.Time
	gateways []*simulated
	last     int // used for boots and IDs
	// present is who is in which channel.
	present map[subject]bool
	// cut has the gateways that cannot reach others.
	cut map[hub.Boot]bool
	// state is what the endpoint believes, and seen the events that it has received, by ID.
	state map[subject]bool
	seen  map[string]Event
	// messages are the IDs of messages whose gateway did not crash, and received those at the
	// endpoint.
	messages map[string]hub.Boot
	received []string
	// repeats counts events that the endpoint has received again or already knew, and faults what may
	// cause that.
	repeats, faults int
}

// A simulated gateway has a journal and sees changes late.
type simulated struct {
	*journal
	view map[subject]bool
}

func newWorld(t *rapid.T) *world {
	w := &world{
		T: t, now: time.Unix(1_000_000, 0), present: make(map[subject]bool), cut: make(map[hub.Boot]bool),
		state: make(map[subject]bool), seen: make(map[string]Event), messages: make(map[string]hub.Boot),
	}
	for range 3 {
		w.start()
	}
	return w
}

// start adds a gateway once all know who is present.
func (w *world) start() {
	for _, g := range w.gateways {
		w.see(g)
	}
	hooks := []*hook{{key: "a", wants: func(settings.WebhookEvent, string) bool { return true }}}
	w.last++
	g := &simulated{view: make(map[subject]bool)}
	g.journal = newJournal(hub.Boot(w.last), hooks, w.id, func() time.Time { return w.now })
	w.gateways = append(w.gateways, g)
	w.see(g)
}

func (w *world) id() string {
	w.last++
	return fmt.Sprintf("id-%d", w.last)
}

// see shows a gateway all changes, in the order of a hub.
func (w *world) see(g *simulated) {
	channel := subject{"r", ""}
	subjects := slices.SortedFunc(maps.Keys(w.present), func(a, b subject) int { return cmp.Compare(a.member, b.member) })
	if occupied := slices.Contains(slices.Collect(maps.Values(w.present)), true); occupied {
		subjects = append([]subject{channel}, subjects...)
	} else {
		subjects = append(subjects, channel)
	}
	for _, s := range subjects {
		if present := w.isPresent(s); g.view[s] != present {
			g.view[s] = present
			g.observe(s, present)
		}
	}
}

// isPresent returns the truth about a subject.
func (w *world) isPresent(s subject) bool {
	return w.present[s] || s.member == "" && slices.Contains(slices.Collect(maps.Values(w.present)), true)
}

func (w *world) any() *simulated { return rapid.SampledFrom(w.gateways).Draw(w.T, "gateway") }

// change makes a member present or absent.
func (w *world) change() {
	s := subject{"r", rapid.SampledFrom([]string{"ann", "bob", "cem"}).Draw(w.T, "member")}
	w.present[s] = !w.present[s]
}

func (w *world) reaches(from, to *simulated) bool { return !w.cut[from.self] && !w.cut[to.self] }

// others calls fn for each gateway that g reaches.
func (w *world) others(g *simulated, fn func(*simulated)) {
	for _, o := range w.gateways {
		if o != g && w.reaches(g, o) {
			fn(o)
		}
	}
}

// beat does the same as [Webhooks.beat].
func (w *world) beat(g *simulated) {
	if !g.state().Led {
		states := make(map[hub.Boot]state)
		w.others(g, func(o *simulated) { states[o.self] = o.state() })
		g.elect(states)
	}
	if p, leading := g.heartbeat(); leading {
		w.others(g, func(o *simulated) { g.replied(o.self, p, o.receive(p, o.look)) })
	}
}

func (g *simulated) look(s subject, fn func(bool)) { fn(g.view[s]) }

// replicate does the same as [Webhooks.replicate].
func (w *world) replicate(g *simulated) {
	for boot, p := range g.pushes() {
		at := slices.IndexFunc(w.gateways, func(o *simulated) bool { return o.self == boot })
		if at < 0 || !w.reaches(g, w.gateways[at]) {
			g.lost(boot)
			continue
		}
		g.replied(boot, p, w.gateways[at].receive(p, w.gateways[at].look))
	}
	g.release()
}

// report does the same as [Webhooks.report].
func (w *world) report(g *simulated) {
	leader, r, found := g.unreported()
	if !found {
		return
	}
	w.others(g, func(o *simulated) {
		if o.self != leader {
			return
		}
		if after, leading := o.take(r, o.look); leading {
			w.replicate(o)
			if o.stored >= after {
				g.confirmed(r)
				g.dismiss(r.agreed(o.look))
			}
		}
	})
}

// deliver sends the next events to the endpoint. Without confirm, the gateway does not get the
// response.
func (w *world) deliver(g *simulated, most int, confirm bool) {
	b := g.next(g.hooks[0], most)
	for _, e := range b.events {
		if earlier, ok := w.seen[e.ID]; ok {
			require.Equal(w, earlier, e)
			w.repeats++
		} else if e.Type == settings.ClientEvent {
			w.received = append(w.received, e.ID)
		}
		w.seen[e.ID] = e
		if e.Type != settings.ClientEvent {
			s, present := e.subject()
			if w.state[s] == present {
				w.repeats++
			}
			w.state[s] = present
		}
	}
	if confirm {
		g.confirm(g.hooks[0], b)
	} else if len(b.events) > 0 {
		w.faults++
	}
}

func (w *world) publish(g *simulated) {
	e := Event{ID: w.id(), Type: settings.ClientEvent, Channel: "r"}
	g.publish(e)
	w.messages[e.ID] = g.self
}

// crash stops a gateway without notice. Its messages may be lost.
func (w *world) crash(g *simulated) {
	w.faults++
	w.gateways = slices.DeleteFunc(w.gateways, func(o *simulated) bool { return o == g })
	maps.DeleteFunc(w.messages, func(_ string, boot hub.Boot) bool { return boot == g.self })
}

// settle repairs the network and waits until nothing is left to do.
func (w *world) settle() {
	clear(w.cut)
	for range 60 {
		w.now = w.now.Add(time.Second)
		for _, g := range w.gateways {
			w.see(g)
			w.beat(g)
			w.replicate(g)
			w.report(g)
		}
		for _, g := range w.gateways {
			w.deliver(g, maxBatch, true)
		}
	}
}

// check compares what the endpoint has received with what has happened.
func (w *world) check() {
	leaders := 0
	for _, g := range w.gateways {
		require.Zero(w, g.hooks[0].dropped.Load())
		require.Equal(w, sizeOf(g.records), g.bytes)
		require.Equal(w, sizeOf(g.queue), g.queueBytes)
		if g.isLeading() {
			leaders++
			continue
		}
		require.Empty(w, g.differs)
		require.Empty(w, g.queue)
	}
	require.Equal(w, 1, leaders)
	for s, present := range w.state {
		require.Equal(w, w.isPresent(s), present, "%v", s)
	}
	for s := range w.present {
		require.Equal(w, w.isPresent(s), w.state[s], "%v", s)
	}
	for id := range w.messages {
		require.Contains(w, w.seen, id)
	}
	if w.faults == 0 {
		require.Zero(w, w.repeats)
	}
}

func sizeOf(records []record) (n int) {
	for i := range records {
		n += records[i].size()
	}
	return n
}

// Whatever fails, the endpoint finally knows who is present and has all messages.
func TestJournalsAgree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t)
		w.settle()
		t.Repeat(map[string]func(*rapid.T){
			"change":    func(*rapid.T) { w.change() },
			"see":       func(*rapid.T) { w.see(w.any()) },
			"beat":      func(*rapid.T) { w.beat(w.any()) },
			"replicate": func(*rapid.T) { w.replicate(w.any()) },
			"report":    func(*rapid.T) { w.report(w.any()) },
			"deliver": func(t *rapid.T) {
				w.deliver(w.any(), rapid.IntRange(1, 3).Draw(t, "most"), rapid.Bool().Draw(t, "confirm"))
			},
			"publish": func(*rapid.T) { w.publish(w.any()) },
			"wait":    func(*rapid.T) { w.now = w.now.Add(time.Second) },
			"start":   func(*rapid.T) { w.start() },
			"cut":     func(*rapid.T) { w.faults++; w.cut[w.any().self] = true },
			"repair":  func(*rapid.T) { clear(w.cut) },
			"crash": func(t *rapid.T) {
				if len(w.gateways) < 3 || w.faults > 0 {
					t.Skip("one at a time")
				}
				w.crash(w.any())
			},
			"settle": func(*rapid.T) { w.settle(); w.check(); w.faults, w.repeats = 0, 0 },
		})
		w.settle()
		w.check()
	})
}

// A batch is a request that a test makes instead of a sender.
type batch struct {
	request
	backlog *backlog
}

// next returns up to most of a webhook's next events.
func (j *journal) next(h *hook, most int) batch {
	b := batch{backlog: j.openBacklog(h)}
	if b.backlog != nil && j.refill(h, b.backlog) {
		b.fill(b.backlog.added, most, func(entry, int) bool { return true })
		b.events = j.events(b.backlog, b.entries)
	}
	return b
}

func (j *journal) confirm(h *hook, b batch) {
	if b.backlog != nil {
		j.complete(h, b.backlog, b.entries)
	}
}
