package mesh

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/mesh/discovery"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/store/marks"
)

func isReady(m *Mesh) bool {
	select {
	case <-m.Ready():
		return true
	default:
		return false
	}
}

func awaitReady(t testing.TB, n *node) {
	t.Helper()
	await(t, func() string {
		if !isReady(n.mesh) {
			return n.name + " is not ready: " + n.mesh.Status().Waiting
		}
		return ""
	})
}

func TestReadyWithNobodyToJoin(t *testing.T) {
	withCluster(t, "a", func(t *testing.T, c *cluster) {
		c.edit = func(cfg *Config) {
			cfg.Join = nil
			keepHistory(plenty)(cfg)
		}
		n := c.boot("a")
		awaitReady(t, n)
		require.Equal(t, "alone: no join addresses configured", n.mesh.ready.explanation())
		require.True(t, historyOf(n.cfg).IsReplica())
	})
}

// A gateway whose join names have resolved only to itself for a while is alone.
func TestReadyAlone(t *testing.T) {
	withCluster(t, "a", func(t *testing.T, c *cluster) {
		c.edit = keepHistory(plenty)
		began := time.Now()
		n := c.boot("a")
		awaitReady(t, n)
		require.InEpsilon(t, n.cfg.Tuning.Alone, time.Since(began), 0.2)
		require.Equal(t, "alone: no other gateways at the join addresses", n.mesh.ready.explanation())
		require.True(t, historyOf(n.cfg).IsReplica())
	})
}

// A gateway that knows of others is not alone, even if they do not answer.
func TestNotReadyBeforeOthersAreFound(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		n := c.boot("a")
		time.Sleep(2 * n.cfg.Tuning.Alone)
		require.False(t, isReady(n.mesh))
		require.False(t, (*discoveryHost)(n.mesh).IsReady())
		require.Equal(t, Status{Waiting: "looking for other gateways", Peers: []overview.Peer{}}, n.mesh.Status())
	})
}

// A gateway is ready once it has joined and is in sync, and not before. Its presence is complete
// then.
func TestReadyInSync(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b")
		for i := range 500 {
			nodes[0].join(t, fmt.Sprint("room", i), "ann")
			nodes[1].join(t, fmt.Sprint("room", i), "bob")
		}
		n := c.boot("c")
		<-n.mesh.Ready()
		require.Equal(t, 1000, n.hub.Stats().PresenceEntries)
		require.Equal(t, "in sync with 2 peers", n.mesh.ready.explanation())
		for _, o := range nodes {
			awaitReady(t, o)
		}
		// It stays ready when a peer dies.
		nodes[0].kill()
		awaitState(t, n, nodes[0], "orphan")
		require.True(t, isReady(n.mesh))
	})
}

// A gateway that is ready has the marks of the others, whether these keep a history or not.
func TestReadyWithAllMarks(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		c.edit = func(cfg *Config) {
			if cfg.Node != "b" {
				keepHistory(plenty)(cfg)
			}
			cfg.States = append(cfg.States, marks.New[marks.Renewal](64<<20, nil))
		}
		const each = 1500 // several frames
		for _, n := range c.start("a", "b") {
			for i := range each {
				renewalsOf(n.cfg).Move(fmt.Sprint(n.name, i), "", 1)
				if reads := readsOf(n.cfg); reads != nil {
					reads.Move(fmt.Sprint(n.name, i), "", marks.Read{At: 1})
				}
			}
		}
		n := c.boot("c")
		awaitReady(t, n)
		for i := range each {
			for _, member := range []string{fmt.Sprint("a", i), fmt.Sprint("b", i)} {
				_, found := renewalsOf(n.cfg).Get(member, "")
				require.True(t, found, member)
			}
			_, found := readsOf(n.cfg).Get(fmt.Sprint("a", i), "")
			require.True(t, found)
		}
	})
}

// A gateway that cannot link to a peer waits and reports which one. It stops waiting if that peer
// dies.
func TestReadyWaitsForThePeersItSaw(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b")
		c.net.cut("b", "c", linksOnly)
		n := c.boot("c")
		await(t, func() string {
			if got := n.mesh.ready.explanation(); !strings.HasPrefix(got, "waiting to sync with b at 127.") {
				return got
			}
			return ""
		})
		require.False(t, isReady(n.mesh))
		nodes[1].kill()
		c.net.cut("b", "c", linksDown)
		awaitReady(t, n)
	})
}

// fakeRefusals are the gateways that cannot be joined.
type fakeRefusals struct {
	list atomic.Pointer[[]discovery.Refusal]
}

func (r *fakeRefusals) Refusals() []discovery.Refusal {
	if list := r.list.Load(); list != nil {
		return *list
	}
	return nil
}

func (r *fakeRefusals) Blocking() (first discovery.Refusal, found bool) {
	for _, first = range r.Refusals() {
		return first, true
	}
	return first, false
}

// A gateway that could not be joined at first must be in sync, too, once it has been found. Waiting
// ends when the mesh closes.
func TestReadyWaitsForAGatewayThatWasPending(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, _ *simNode, _ *client) {
		var refused fakeRefusals
		refused.list.Store(&[]discovery.Refusal{{Address: "x"}})
		reason, ended := make(chan string, 1), make(chan string, 1)
		ctx, cancel := context.WithCancel(t.Context())
		go func() { reason <- a.awaitInSync(t.Context(), &refused) }()
		go func() { ended <- a.awaitInSync(ctx, &refused) }()
		synctest.Wait()
		a.found(99, roster.Sighting{Node: "x", Address: nowhere})
		refused.list.Store(nil)
		a.ready.poke()
		synctest.Wait()
		require.Empty(t, reason)
		require.Equal(t, "waiting to sync with x at "+nowhere, a.ready.explanation())
		cancel()
		require.Empty(t, <-ended)
		a.died(99)
		require.Equal(t, "in sync with 2 peers", <-reason)

		a.cfg.Join = []string{"x:1"}
		a.becomeReady(ctx)
		require.False(t, isReady(a.Mesh), "a mesh that closes does not become ready")
	})
}

// Until it has found another gateway, a gateway tries the join addresses in short intervals.
func TestStartingGatewayKeepsLooking(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		c.edit = func(cfg *Config) {
			cfg.Tuning.Alone, cfg.Tuning.Rejoin = time.Hour, time.Hour
			if cfg.Node == "b" {
				cfg.Join = nil
			}
		}
		a := c.boot("a")
		await(t, func() string {
			if !strings.Contains(a.log.String(), "no gateway at join address") {
				return "a has not looked for b"
			}
			return ""
		})
		c.start("b")
		awaitReady(t, a)
	})
}

// A peer that is not in sync delays readiness, unless it has stopped or refuses this gateway.
func TestWhichPeersDelayReadiness(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, _ *client) {
		a.found(99, roster.Sighting{Node: "x", Address: nowhere})
		waits := func(refusals ...discovery.Refusal) bool { return firstBehind(a.peers.all(), refusals) != nil }
		require.True(t, waits())
		require.True(t, waits(discovery.Refusal{Boot: 99}, discovery.Refusal{Boot: 98, Reason: link.ReasonVersion}))
		require.False(t, waits(discovery.Refusal{Boot: 99, Reason: link.ReasonVersion}))
		a.died(99)
		require.False(t, waits())
		a.found(99, roster.Sighting{Node: "x", Address: nowhere})
		require.Equal(t, "in sync with 2 peers", a.awaitInSync(t.Context(), &fakeRefusals{}), "its port is closed")

		a.died(b.cfg.Boot)
		a.peers.get(b.cfg.Boot).presence.Reset()
		require.True(t, waits(), "a working link overrides memberlist")
	})
}

// Any change of a peer can be the last one that a starting or stopping gateway waits for.
func TestChangesWakeWaiters(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, _ *client) {
		p, from := a.peers.get(b.cfg.Boot), &link.Peer{Boot: b.cfg.Boot}
		for i, change := range []func(){
			func() { a.died(p.Boot) },
			func() { a.found(p.Boot, roster.Sighting{}) },
			func() { p.onGone(errRefused) },
			func() { p.onLinked(link.Linked{}) },
			func() { inbound{a.Mesh, wire.Presence}.OnEOF(p.Boot, io.EOF) },
			func() { presenceHandler{inbound{a.Mesh, wire.Presence}}.OnStream(from, link.Stream{}) },
			func() { messagesHandler{inbound{a.Mesh, wire.Messages}}.OnStream(from, link.Stream{}) },
			func() { p.update(time.Now().Add(time.Minute)) },
			(*discoveryHost)(a.Mesh).Changed,
		} {
			changed := a.ready.wait()
			change()
			select {
			case <-changed:
			default:
				require.Fail(t, "nobody was woken", "change %d", i)
			}
		}
	})
}
