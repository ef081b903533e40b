package log_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/history/log"
)

var (
	// `make simulate` runs more, because the race detector makes them slow and finds nothing here.
	seeds   = flag.Int("seeds", 100, "number of simulated clusters")
	first   = flag.Uint64("first", 0, "first seed")
	only    = flag.String("scenario", "", "run only this scenario")
	tracing = flag.Bool("trace", false, "print what happens")
	without = flag.Int("without", 0, "leave out a rule of the protocol")
)

// scenarios are what can happen to a cluster.
var scenarios = map[string]func(*simulation){
	// Only clients lose their connections.
	"calm": func(s *simulation) { s.begin(0) },
	// All gateways are replaced, one by one.
	"rollout": func(s *simulation) {
		s.begin(0)
		s.after(7*time.Second, func() { s.rollout(s.alive()) })
	},
	// One gateway at a time crashes.
	"crash": func(s *simulation) {
		s.begin(0)
		s.every(14*time.Second, 20*time.Second, func() { s.killAny(false) })
	},
	// A machine vanishes.
	"machine": func(s *simulation) {
		s.begin(0)
		s.after(s.between(8*time.Second, 20*time.Second), func() { s.killAny(true) })
	},
	"partition": func(s *simulation) {
		s.begin(0)
		s.every(5*time.Second, 15*time.Second, s.partition)
	},
	// A single connection breaks. Nobody has to restart, because the others still hear both gateways.
	"pair": func(s *simulation) {
		s.begin(3 + s.r.IntN(2))
		s.after(s.between(16*time.Second, 20*time.Second), func() {
			a := s.alive()
			s.cut(a[0], a[1])
			s.after(s.between(11*time.Second, 20*time.Second), func() { s.heal(a[0], a[1]) })
		})
	},
	// Single connections break again and again, also during a rollout or a crash.
	"tangle": func(s *simulation) {
		s.begin(2 + s.r.IntN(4))
		s.every(time.Second, 6*time.Second, func() {
			all := s.alive()
			if len(all) == 0 {
				return
			}
			a, b := all[s.r.IntN(len(all))], all[s.r.IntN(len(all))]
			s.cut(a, b)
			s.after(s.between(time.Second, 25*time.Second), func() { s.heal(a, b) })
		})
		if s.chance(50) {
			s.after(s.between(8*time.Second, 30*time.Second), func() { s.rollout(s.alive()) })
		}
		if s.chance(50) {
			s.after(s.between(8*time.Second, 40*time.Second), func() { s.killAny(false) })
		}
	},
	// The cluster grows from 3 to 8 gateways and shrinks again.
	"scale": func(s *simulation) {
		s.begin(3)
		for i := range 5 {
			s.after(7*time.Second+time.Duration(i)*300*ms, func() { s.start() })
		}
		s.after(16*time.Second, func() { s.shrink(3) })
	},
	// Two gateways stop within three seconds.
	"double": func(s *simulation) {
		s.begin(0)
		s.after(s.between(8*time.Second, 20*time.Second), func() {
			s.killAny(false)
			s.after(s.between(0, 3*time.Second), func() { s.killAny(s.chance(30)) })
		})
	},
	// There is only one gateway, which crashes.
	"alone": func(s *simulation) {
		s.begin(1)
		s.every(14*time.Second, 20*time.Second, func() { s.killAny(false) })
	},
	// Everything at once.
	"wild": func(s *simulation) {
		s.begin(1 + s.r.IntN(6))
		if s.chance(30) {
			s.after(7*time.Second, func() { s.rollout(s.alive()) })
		}
		s.every(2*time.Second, 20*time.Second, func() { s.killAny(s.chance(25)) })
		s.every(3*time.Second, 20*time.Second, s.partition)
		s.every(5*time.Second, 20*time.Second, func() {
			if a := s.alive(); len(a) > 1 && s.chance(50) {
				a[s.r.IntN(len(a))].leave()
			} else {
				s.start()
			}
		})
	},
	// A client leaves a silent channel. Then messages come, and all gateways that have them crash.
	"reborn": func(s *simulation) {
		n := s.begin(0)
		s.quietFor = 10 * time.Second
		s.at(9*time.Second, func() { s.clients[5].disconnect(s.between(4*time.Second, 12*time.Second)) })
		s.at(s.between(11*time.Second, 13*time.Second), func() {
			for _, g := range s.alive()[max(0, n-3):] {
				s.kill(g, false)
			}
			s.after(s.between(200*ms, 2*time.Second), func() { s.start(); s.start() })
		})
	},
	// A gateway is cut off, and a new one starts next to it. Both crash before others hear of the new
	// one.
	"beside": func(s *simulation) {
		n := s.begin(0)
		s.near = true
		s.after(s.between(8*time.Second, 20*time.Second), func() {
			a := s.gateways[s.r.IntN(n)]
			for _, p := range s.gateways {
				s.cut(a, p)
			}
			fresh := s.startBeside(a)
			s.after(s.between(2*time.Second, 8*time.Second), func() {
				s.kill(a, false)
				s.kill(fresh, false)
				for _, p := range s.gateways {
					s.heal(a, p)
					s.heal(fresh, p)
				}
				s.start()
			})
		})
	},
	// New gateways start during a long partition, so that each side may give the other one up.
	"rivals": func(s *simulation) {
		n := s.begin(0)
		s.near, s.hasRivals = true, true
		s.after(s.between(8*time.Second, 12*time.Second), func() {
			old := s.alive()
			s.split(1+s.r.IntN(n-1), s.between(20*time.Second, 30*time.Second))
			for range 2 + s.r.IntN(3) {
				s.after(s.between(0, 15*time.Second), func() { s.startBeside(old[s.r.IntN(n)]) })
			}
		})
	},
	// The smaller side of a partition is given up, without knowing it. New gateways reach both sides.
	"bridge": func(s *simulation) {
		if s.chance(50) { // messages from before the partition remain, with the changes of both sides
			s.limits.Messages = 1000
		}
		n := s.begin(3 + s.r.IntN(3))
		s.after(s.between(8*time.Second, 12*time.Second), func() {
			long := s.between(14*time.Second, 25*time.Second)
			s.split((n-1)/2, long)
			for range 1 + s.r.IntN(3) {
				s.after(s.between(9*time.Second, long+time.Second), func() { s.start() })
			}
			if s.chance(30) { // this one only reaches the smaller side
				s.after(s.between(0, long), func() { s.startBeside(s.gateways[0]) })
			}
		})
	},
	// A gateway crashes while only one of the others has its last messages. Sometimes that one
	// crashes, too.
	"witness": func(s *simulation) {
		s.begin(3)
		s.every(14*time.Second, 20*time.Second, func() {
			a := s.alive()
			if len(a) < 3 {
				return
			}
			s.cut(a[0], a[2])
			for range 5 {
				a[0].accept(s.newMessage(a[0], 0))
			}
			s.after(100*ms, func() {
				s.kill(a[0], false)
				if s.chance(50) {
					s.kill(a[1], false)
					s.start()
				}
				s.after(s.between(0, time.Second), func() { s.heal(a[0], a[2]) })
				s.start()
			})
		})
	},
	// A gateway crashes just when another one leaves.
	"goodbye": func(s *simulation) {
		s.begin(0)
		s.every(10*time.Second, 12*time.Second, func() {
			a := s.alive()
			a[0].leave()
			s.start()
			var wait func()
			wait = func() {
				if a[0].up {
					s.after(ms, wait)
				} else if len(a) > 1 && a[1].up {
					s.kill(a[1], false)
					s.start()
				}
			}
			wait()
		})
	},
	// Messages expire quickly, and there are too many channels for the memory. Gateways crash as well.
	"memory": func(s *simulation) {
		if s.chance(50) {
			s.fillMemory()
			return
		}
		s.limits.Age, s.memory, s.scarce = 4*time.Second, 40_000, true
		s.begin(0)
		s.every(14*time.Second, 20*time.Second, func() { s.killAny(false) })
		s.every(3*time.Second, 6*time.Second, func() {
			if c := s.clients[len(s.clients)-1]; c.at != nil {
				c.disconnect(s.between(3*time.Second, 8*time.Second))
			}
		})
		s.every(5*ms, 50*ms, func() {
			if a := s.alive(); len(a) > 0 {
				g := a[s.r.IntN(len(a))]
				if s.chance(2) { // so rarely that the channel is forgotten in between
					a[0].accept(s.newMessage(a[0], channels-1))
				}
				m := s.newMessage(g, channels+s.r.IntN(200))
				g.append(m, m.original(), nil)
			}
		})
	},
	// Clocks are wrong, and are corrected while clients publish.
	"clocks": func(s *simulation) {
		s.begin(0)
		s.every(100*ms, 600*ms, func() {
			a := s.alive()
			a[s.r.IntN(len(a))].skew = s.between(-5*time.Second, 5*time.Second)
		})
	},
	// Clients publish so much at once that it doesn't fit between the gateways.
	"bursts": func(s *simulation) {
		s.begin(0)
		s.every(time.Second, 8*time.Second, func() { s.burst(s.r.IntN(3 * s.capacity)) })
	},
	// For a while, there is a gateway with a history of other channels. What it publishes in the rest
	// is not stored.
	"rules": func(s *simulation) {
		s.begin(0)
		s.after(s.between(8*time.Second, 12*time.Second), func() {
			g := s.start(log.Rule{Channels: []string{name(0)}, Messages: 1, Age: time.Hour, Bytes: 1 << 20})
			s.clients[5].disconnect(s.between(13*time.Second, 15*time.Second)) // it misses all of this
			for range 10 {
				s.after(s.between(2*time.Second, 11*time.Second), func() { s.publishUnstored(g) })
			}
			s.after(12*time.Second, g.leave)
		})
	},
	// New gateways take seconds to connect.
	"slow": func(s *simulation) {
		s.isBalanced = true
		s.begin(0)
		s.every(8*time.Second, 12*time.Second, func() {
			old := s.alive()
			g := s.start()
			for _, p := range old {
				p.store.Meet(g.boot)
				s.cut(g, p)
				s.after(s.between(time.Second, 2900*ms), func() { s.heal(g, p) })
			}
		})
	},
	// New gateways crash again and again before they are ready.
	"loop": func(s *simulation) {
		s.begin(0)
		s.every(2*time.Second, 6*time.Second, func() {
			g := s.start()
			s.after(s.between(0, 1500*ms), func() {
				if g.up {
					s.kill(g, false)
				}
			})
		})
	},
}

// begin starts a cluster of n gateways, or 2 to 4 if n is 0, and its clients.
func (s *simulation) begin(n int) int {
	s.end = 45 * time.Second
	if n == 0 {
		n = 2 + s.r.IntN(3)
	}
	n = cmp.Or(s.size, n)
	for range n {
		s.start()
	}
	for i := range 5 {
		s.addClient(i % 2)
	}
	s.addClient(2)
	s.addClient(3)
	s.addClient(3)
	s.every(500*ms, 4*time.Second, func() {
		if c := s.clients[s.r.IntN(len(s.clients))]; c.at != nil {
			longest := 2 * time.Second
			if s.chance(25) {
				longest = 8 * time.Second
			}
			c.disconnect(s.between(50*ms, longest))
		}
	})
	return n
}

// fillMemory publishes to so many channels that the memory only has the last seconds. Clients that
// are away for a moment recover all the same, also in a quiet channel.
func (s *simulation) fillMemory() {
	s.memory, s.scarce, s.moment = 150_000, true, time.Second
	s.begin(0)
	s.every(5*ms, 50*ms, func() {
		if a := s.alive(); len(a) > 0 {
			g := a[s.r.IntN(len(a))]
			m := s.newMessage(g, channels+s.r.IntN(5000))
			g.append(m, m.original(), nil)
		}
	})
	s.every(100*ms, time.Second, func() {
		if c := s.clients[s.r.IntN(len(s.clients))]; c.live {
			c.disconnect(s.between(50*ms, s.moment))
		}
	})
	s.every(5*time.Second, 20*time.Second, func() { s.burst(1) })
}

// burst publishes messages at once.
func (s *simulation) burst(n int) {
	a := s.alive()
	if len(a) == 0 {
		return
	}
	g, channel := a[s.r.IntN(len(a))], s.r.IntN(channels)
	for range n {
		g.accept(s.newMessage(g, channel))
	}
}

// publishUnstored publishes a message at a gateway that has no history of the channel. Only clients
// that are connected get it, whatever their connection still replays.
func (s *simulation) publishUnstored(from *simGateway) {
	m := s.newMessage(from, 1+s.r.IntN(channels-1))
	m.answered = true
	for _, g := range s.alive() {
		g.publishTo(name(m.channel), func(c *simClient) { c.receive(func() { c.got[m.id] = c.conn }) })
		for _, j := range g.joining {
			if j.replay != nil && j.c.conn == j.conn && j.c.channel == m.channel {
				j.c.receive(func() { j.c.got[m.id] = j.conn })
			}
		}
	}
}

func (s *simulation) every(least, most time.Duration, fn func()) {
	var again func()
	again = func() {
		if s.now < s.end {
			fn()
			s.after(s.between(least, most), again)
		}
	}
	s.after(6*time.Second+s.between(least/2, most), again)
}

func (s *simulation) killAny(machine bool) {
	if a := s.alive(); len(a) > 0 {
		s.result.kills++
		s.kill(a[s.r.IntN(len(a))], machine)
		s.after(s.between(500*ms, 5*time.Second), func() { s.start() })
	}
}

// startBeside starts a gateway that is cut off from the same gateways as another one.
func (s *simulation) startBeside(g *simGateway) *simGateway {
	s.beside = g
	defer func() { s.beside = nil }()
	return s.start()
}

func (s *simulation) rollout(old []*simGateway) {
	if len(old) == 0 {
		return
	}
	fresh := s.start()
	var wait func()
	wait = func() {
		switch {
		case fresh.up && !fresh.ready:
			s.after(200*ms, wait)
		case old[0].up && !old[0].leaving:
			old[0].leave()
			s.after(200*ms, wait)
		case old[0].up:
			s.after(200*ms, wait)
		default:
			s.rollout(old[1:])
		}
	}
	s.after(time.Second, wait)
}

func (s *simulation) shrink(to int) {
	if a := s.alive(); len(a) > to {
		a[s.r.IntN(len(a))].leave()
		s.after(s.between(3*time.Second, 6*time.Second), func() { s.shrink(to) })
	}
}

// split cuts the k oldest gateways off from the others for a while.
func (s *simulation) split(k int, long time.Duration) {
	all := s.alive()
	k = min(k, len(all))
	for _, a := range all[:k] {
		for _, b := range all[k:] {
			s.cut(a, b)
			s.after(long+s.between(0, 300*ms), func() { s.heal(a, b) })
		}
	}
}

// partition cuts the cluster in two for a while, or only a single pair of gateways.
func (s *simulation) partition() {
	side := make(map[int]bool)
	for _, g := range s.gateways {
		side[g.id] = s.chance(50)
	}
	long := s.between(200*ms, 4*time.Second)
	if s.chance(40) {
		long = s.between(4*time.Second, 16*time.Second)
	}
	onePair := s.chance(25)
	for i, a := range s.gateways {
		for _, b := range s.gateways[:i] {
			if side[a.id] == side[b.id] || !a.up || !b.up || s.isCut(a, b) {
				continue
			}
			s.cut(a, b)
			s.after(long+s.between(0, 300*ms), func() { s.heal(a, b) })
			if onePair {
				return
			}
		}
	}
}

// TestSimulation runs clusters on virtual time. After everything that can happen to a cluster, no
// client may lack a message without having been told, get one twice, or get a publisher's messages
// out of order.
func TestSimulation(t *testing.T) {
	names := slices.Sorted(maps.Keys(scenarios))
	if *only != "" {
		names = []string{*only}
	}
	var mu sync.Mutex
	totals := make(map[string]*result)
	run := func(seed uint64) {
		scenario := names[seed%uint64(len(names))]
		s := simulate(t, scenario, seed, func(s *simulation) {
			s.trace, s.without, s.changing = *tracing, log.Safeguard(*without), seed%2 == 1
		})
		mu.Lock()
		defer mu.Unlock()
		if len(s.failures) > 0 {
			t.Errorf("seed %d (%s): %d failures, first: %s", seed, scenario, len(s.failures), s.failures[0])
		}
		if totals[scenario] == nil {
			totals[scenario] = &result{why: make(map[log.Result]int)}
		}
		totals[scenario].add(&s.result)
	}
	var workers sync.WaitGroup
	next := make(chan uint64)
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for seed := range next {
				run(seed)
			}
		})
	}
	count := *seeds
	if testing.Short() {
		count = min(count, 2*len(names)) // each scenario with and without edits
	}
	for i := range uint64(count) {
		next <- *first + i
	}
	close(next)
	workers.Wait()
	for _, name := range names {
		r := totals[name]
		if r == nil {
			continue
		}
		t.Logf("%-9s %s", name, r)
		if *without == 0 && slices.Contains(undisturbed, name) {
			require.Equal(t, []int{r.joins, 0}, []int{r.recovered + r.evicted, r.gaps}, name)
			most := r.publishes / 10_000
			if name == "bursts" {
				most = r.publishes / 50 // the network can delay all messages of a burst for over a second
			}
			if r.kills == 0 { // otherwise, the only other gateway may just have crashed
				require.LessOrEqual(t, r.partial, most, name)
			}
		}
	}
}

// Each safeguard is needed: without it, some of these clusters lose messages without notice.
func TestEverySafeguardIsNeeded(t *testing.T) {
	if testing.Short() {
		t.Skip("tests the simulation")
	}
	for without, tt := range map[log.Safeguard]struct {
		scenario string
		first    uint64 // the first seed to try; if the test gets slow, use the seed that it logs
	}{
		log.GuardAck:        {"crash", 230},
		log.GuardEverybody:  {"witness", 0},
		log.GuardTwo:        {"witness", 0},
		log.GuardBreaks:     {"reborn", 12},
		log.GuardMajority:   {"partition", 100},
		log.GuardReplica:    {"beside", 0},
		log.GuardUnreached:  {"scale", 0},
		log.GuardReported:   {"goodbye", 149},
		log.GuardWait:       {"wild", 441},
		log.GuardSplitBrain: {"rivals", 245},
	} {
		const enough = 500
		seed := tt.first
		for fails := false; !fails; seed++ {
			require.Less(t, seed, tt.first+enough, "safeguard %d in %s", without, tt.scenario)
			s := simulate(t, tt.scenario, seed, func(s *simulation) { s.without = without })
			// A gateway that believes that it is alone begins another history.
			fails = len(s.failures) > 0 || without == log.GuardUnreached && s.result.gaps > 0
		}
		t.Logf("safeguard %d: seed %d (%s)", without, seed-1, tt.scenario)
		require.Empty(t, simulate(t, tt.scenario, seed-1, nil).failures, "with safeguard %d", without)
	}
}

// Most machines vanish for good, so the last gateway believes that it is cut off. A rollout ends
// that: the new gateways do not wait for those that only the old one knew.
func TestRolloutEndsTheWaitForVanishedMachines(t *testing.T) {
	s := simulate(t, "calm", 0, func(s *simulation) {
		s.size = 4
		s.at(8*time.Second, func() {
			for _, g := range s.alive()[1:] {
				s.kill(g, true)
			}
		})
		s.at(20*time.Second, func() {
			clear(s.gateways[0].met) // discovery has forgotten them
			s.rollout(s.alive())
		})
	})
	require.Empty(t, s.failures)
	require.Len(t, s.alive(), 1, "no further gateway was needed")
}

// undisturbed are the scenarios in which everybody recovers.
var undisturbed = []string{"bursts", "calm", "clocks", "crash", "loop", "rollout", "scale", "slow"}

func (r *result) add(x *result) {
	r.publishes += x.publishes
	r.changes += x.changes
	r.partial += x.partial
	r.kills += x.kills
	r.joins += x.joins
	r.recovered += x.recovered
	r.evicted += x.evicted
	r.cuts += x.cuts
	r.replayed += x.replayed
	r.gaps += x.gaps
	r.waits = append(r.waits, x.waits...)
	for k, n := range x.why {
		r.why[k] += n
	}
}

func (r *result) String() string {
	slices.Sort(r.waits)
	wait := func(p float64) time.Duration {
		if len(r.waits) == 0 {
			return 0
		}
		return r.waits[int(p*float64(len(r.waits)-1))].Round(ms)
	}
	return fmt.Sprintf("%d publishes, %d changes, %.2f%% partial, %d crashes, %d joins, %.2f%% recovered, waits %s %s, %d replayed, "+
		"%d gaps, %d cuts, results: %v", r.publishes, r.changes, 100*float64(r.partial)/float64(max(1, r.publishes)), r.kills, r.joins,
		100*float64(r.recovered)/float64(max(1, r.joins)), wait(.99), wait(1), r.replayed, r.gaps, r.cuts, r.why)
}

// Some client of a quiet channel is away at the moment when the first channel is forgotten.
func TestClientsRecoverWhenTheMemoryFirstFills(t *testing.T) {
	for seed := range uint64(8) {
		s := simulate(t, "memory", seed, func(s *simulation) {
			s.at(6*time.Second, func() { s.troubled = -calm }) // the start excuses no gap
			s.every(300*ms, 400*ms, func() {
				if c := s.clients[len(s.clients)-1]; c.live && s.moment > 0 {
					c.disconnect(s.moment / 2)
				}
			})
		})
		require.Empty(t, s.failures, "seed %d", seed)
	}
}
