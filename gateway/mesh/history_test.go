package mesh

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/hub"
)

// keepHistory gives each node a history of the channels that begin with "chat:".
func keepHistory(rule history.Rule, edits ...func(*history.Config)) func(*Config) {
	rule.Channels = []string{"chat:"}
	return func(cfg *Config) {
		kept := history.Config{
			Boot: cfg.Boot, Rules: []history.Rule{rule}, Bytes: rule.Bytes, Remember: dedupe.New().Learn,
			Compile: func(prefixes []string) func(string) bool {
				return func(channel string) bool {
					for _, p := range prefixes {
						if strings.HasPrefix(channel, p) {
							return true
						}
					}
					return false
				}
			},
		}
		for _, edit := range edits {
			edit(&kept)
		}
		cfg.States = history.New(kept).States()
	}
}

// stateOf returns a node's state of some type, or nil.
func stateOf[S replica.State](cfg Config) (none S) {
	for _, s := range cfg.States {
		if s, ok := s.(S); ok {
			return s
		}
	}
	return none
}

func historyOf(cfg Config) *history.History       { return stateOf[*history.History](cfg) }
func readsOf(cfg Config) *marks.Table[marks.Read] { return stateOf[*marks.Table[marks.Read]](cfg) }
func renewalsOf(cfg Config) *marks.Table[marks.Renewal] {
	return stateOf[*marks.Table[marks.Renewal]](cfg)
}

// newHub returns a hub that is connected to a node's history, if it has one.
func newHub(cfg Config, opts hub.Options) *hub.Hub {
	h := historyOf(cfg)
	if h == nil {
		return hub.New(opts)
	}
	opts.History = h
	u := hub.New(opts)
	h.Start(u)
	return u
}

var plenty = history.Rule{Messages: 100_000, Age: time.Hour, Bytes: 64 << 20}

// awaitReplicas waits until all running nodes count as replicas of each other.
func (c *cluster) awaitReplicas() {
	c.t.Helper()
	await(c.t, func() string {
		for _, n := range c.running() {
			if h := historyOf(n.cfg); !h.IsReplica() || !h.Stats().Complete {
				return n.name + " has no complete history"
			}
		}
		return ""
	})
}

// store publishes a message and waits until it is answered.
func (n *node) store(t testing.TB, channel, text string) (partial bool) {
	t.Helper()
	answered := make(chan bool, 1)
	n.publishWith(t, channel, text, hub.PublishOptions{From: "ann", OnStored: func(p bool) { answered <- p }})
	select {
	case partial = <-answered:
	case <-time.After(patience):
		t.Fatal("the publish was not answered")
	}
	return partial
}

// resume returns what a client gets that returns with an offset.
func (n *node) resume(t testing.TB, channel, after string) (texts []string, recovered bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	r := historyOf(n.cfg).Resume(ctx, history.Resumption{Channel: channel, Member: "bob", After: after})
	for more := true; more; {
		var list []*hub.Event
		var cut bool
		list, more, cut = r.Next(1000)
		require.False(t, cut)
		for _, e := range list {
			texts = append(texts, textOf(t, e))
		}
	}
	return texts, r.Recovered
}

func textOf(t testing.TB, e *hub.Event) (text string) {
	t.Helper()
	require.NoError(t, json.Unmarshal(e.Payload, &text))
	return text
}

func numbered(prefix string, n int) (list []string) {
	for i := range n {
		list = append(list, fmt.Sprint(prefix, i))
	}
	return list
}

// A client that returns to any gateway gets what it missed, also after the gateway that accepted
// the messages has crashed and the others were replaced.
func TestHistorySurvivesCrashesAndRollouts(t *testing.T) {
	withCluster(t, "a b c d", func(t *testing.T, c *cluster) {
		c.edit = keepHistory(plenty)
		nodes := c.start("a", "b", "c")
		c.awaitReplicas()
		before := historyOf(nodes[1].cfg).Offset("chat:1")
		want := append(numbered("m", 300), strings.Repeat("x", 60_000), strings.Repeat("y", 1<<20-100), "z") // of any size
		for i, text := range want {
			if i%100 == 99 || i == len(want)-1 {
				require.False(t, nodes[0].store(t, "chat:1", text), "another gateway has it")
			} else {
				nodes[0].publish(t, "chat:1", "ann", text)
			}
		}
		nodes[0].kill()
		for _, n := range nodes[1:] {
			await(t, func() string { // until they notice the crash, the last messages can be missing
				got, recovered := n.resume(t, "chat:1", before)
				require.True(t, recovered)
				require.Equal(t, want[:len(got)], append([]string{}, got...))
				if len(got) < len(want) {
					return "there are more messages"
				}
				return ""
			})
		}
		for i, n := range nodes[1:] { // new gateways replace the others
			fresh := c.boot([]string{"d", "a"}[i])
			<-fresh.mesh.Ready()
			require.True(t, historyOf(fresh.cfg).IsReplica(), "it accepts clients once it has the history")
			c.awaitInSync()
			c.awaitReplicas()
			n.leave()
		}
		for _, n := range c.running() {
			got, recovered := n.resume(t, "chat:1", before)
			require.True(t, recovered)
			require.Equal(t, want, got)
		}
	})
}

// A slowLog delays whoever logs that a link is up, as a busy machine does.
type slowLog struct{ slog.Handler }

func (l slowLog) Handle(ctx context.Context, r slog.Record) error {
	if r.Message == "link up" {
		time.Sleep(rand.N(100 * time.Millisecond))
	}
	return l.Handler.Handle(ctx, r)
}

func (l slowLog) Enabled(context.Context, slog.Level) bool { return true }

// Two gateways connect to each other before they know that the other one keeps a history. That must
// not look like a gateway without one, because then no offset could be used.
func TestGatewaysThatConnectAtOnceKeepHistory(t *testing.T) {
	for range 5 {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			defer w.end()
			w.edit = func(cfg *Config) {
				keepHistory(plenty)(cfg)
				cfg.Logger = slog.New(slowLog{slog.DiscardHandler})
			}
			nodes := []*simNode{w.start(), w.start()}
			time.Sleep(5 * time.Second)
			for _, n := range nodes {
				r := historyOf(n.cfg).Resume(t.Context(), history.Resumption{Channel: "chat:1", Member: "bob"})
				require.False(t, r.Partial, n.name)
			}
		})
	}
}

// A gateway that the others have not heard for too long has to restart. Until then, it answers
// publishes as partial.
func TestLostGatewayRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // offsets begin in 2026
		w := newWorld(t)
		defer w.end()
		restarted := make(chan string, 3)
		w.edit = func(cfg *Config) {
			givenUp := func() { restarted <- cfg.Node }
			keepHistory(plenty, func(h *history.Config) { h.OnGivenUp = givenUp })(cfg)
		}
		a, b, c := w.start(), w.start(), w.start()
		time.Sleep(5 * time.Second)
		store := func(n *simNode) bool {
			answered := make(chan bool, 1)
			opts := hub.PublishOptions{From: "ann", MID: n.name, OnStored: func(partial bool) { answered <- partial }}
			_, err := n.hub.Publish("chat:1", "chat", json.RawMessage("1"), opts)
			require.NoError(t, err)
			return <-answered
		}
		require.False(t, store(a))
		w.net.cut(a.name, b.name, 20*time.Second)
		w.net.cut(a.name, c.name, 20*time.Second)
		time.Sleep(5 * time.Second)
		require.False(t, historyOf(b.cfg).Stats().Complete, "a may have more messages")
		require.True(t, store(a))
		time.Sleep(10 * time.Second)
		require.True(t, historyOf(b.cfg).Stats().Complete, "a was given up")
		require.False(t, store(b))
		time.Sleep(10 * time.Second)
		require.Len(t, restarted, 1)
		require.Equal(t, a.name, <-restarted)
	})
}

// The messages of a crashed gateway are complete as soon as the others have received all that it
// had sent, whether its port or its connections close first. Nobody waits until it counts as lost.
func TestCrashedGatewayHasNoMoreMessages(t *testing.T) {
	for _, portFirst := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			defer w.end()
			w.edit = keepHistory(plenty)
			others, c := []*simNode{w.start(), w.start()}, w.start()
			time.Sleep(5 * time.Second)
			if portFirst {
				c.refuse(true)
				for _, n := range others {
					w.net.block(n.name, c.name, time.Millisecond)
				}
				time.Sleep(300 * time.Millisecond)
			}
			c.stop(false)
			time.Sleep(time.Second)
			for _, n := range others {
				require.True(t, historyOf(n.cfg).Stats().Complete)
			}
		})
	}
}

// A gateway that was suspended for a while returns on the same connections. Its history and that of
// the others are complete again.
func TestSuspendedGatewayKeepsItsHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		defer w.end()
		w.edit = keepHistory(plenty)
		a, b := w.start(), w.start()
		time.Sleep(5150 * time.Millisecond)
		p, now := a.peers.get(b.cfg.Boot), time.Now()
		p.update(now.Add(11 * time.Second))
		require.False(t, historyOf(a.cfg).Stats().Complete)
		p.update(now)
		time.Sleep(time.Second)
		require.True(t, historyOf(a.cfg).Stats().Complete)
	})
}

// Stored messages wait for clients that lag, but not for so long that the link seems dead. They
// also arrive if their stream is restarted.
func TestStoredMessagesArrive(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		c.edit, c.silence = keepHistory(plenty), time.Second
		nodes := c.start("a", "b")
		c.awaitReplicas()
		a, b := nodes[0], nodes[1]
		bob := b.join(t, "chat:1", "bob")
		b.local.setLag(make(chan struct{}))
		began := time.Now()
		a.publish(t, "chat:1", "ann", "late")
		awaitLine(t, bob, `chat chat:1 "late"`)
		require.InDelta(t, c.silence/4, time.Since(began), float64(50*time.Millisecond))
		b.local.setLag(nil)

		for _, text := range numbered("m", 20) { // the new stream has lower numbers
			require.False(t, a.store(t, "chat:1", text))
		}
		<-b.mesh.receivers[wire.Messages].Forget(a.boot)
		require.False(t, a.store(t, "chat:1", "repeated"))
		require.Equal(t, 1, bob.count(`chat chat:1 "repeated"`))
	})
}

// A gateway that shuts down passes on what its members have read last.
func TestLeaveSendsReadPositions(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		c.edit = keepHistory(plenty)
		nodes := c.start("a", "b")
		awaitReady(t, nodes[1])
		read := marks.Read{MID: "m", At: 1}
		readsOf(nodes[0].cfg).Move("ann", "chat:1", read)
		nodes[0].mesh.peers.get(nodes[1].boot).Leaves() // so that it does not wait for memberlist
		nodes[0].leave()
		got, _ := readsOf(nodes[1].cfg).Get("ann", "chat:1")
		require.Equal(t, read, got)
	})
}

// A gateway that was found but cannot be reached may have messages.
func TestUnreachedGatewayMayHaveMessages(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		c.edit = keepHistory(plenty)
		c.net.cut("a", "b", linksOnly)
		c.boot("a")
		b := c.boot("b")
		time.Sleep(500 * time.Millisecond)
		require.False(t, historyOf(b.cfg).Stats().Complete)
	})
}

// The last frames of a gateway that leaves reach a new one later than the news of its exit.
func TestGatewayLeavesWhileAnotherStarts(t *testing.T) {
	withCluster(t, "a b c d", func(t *testing.T, c *cluster) {
		c.edit = keepHistory(plenty, func(h *history.Config) { h.OnGivenUp = func() { t.Error("a needless restart") } })
		leaving := c.start("a", "b", "c")[2]
		c.awaitReplicas()
		offset := historyOf(leaving.cfg).Offset("chat:1")
		c.net.cut("b", "d", linksOnly) // so that d keeps starting
		fresh := c.boot("d")
		time.Sleep(time.Second)
		c.net.cut("c", "d", linksOnly)
		leaving.store(t, "chat:1", "last")
		time.AfterFunc(400*time.Millisecond, func() {
			c.net.heal("c", "d")
			c.net.heal("b", "d")
		})
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		require.NoError(t, leaving.mesh.leave(ctx))
		leaving.kill()
		c.awaitReplicas()
		missed, recovered := fresh.resume(t, "chat:1", offset)
		require.True(t, recovered)
		require.Len(t, missed, 1)
	})
}

// A firewall refuses their connections, so each gateway believes that the other one has crashed.
func TestGapAfterTwoGatewaysHaveConfirmedAlone(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		c.edit = keepHistory(plenty)
		old := c.start("a", "b")
		c.awaitReplicas()
		offset := historyOf(old[0].cfg).Offset("chat:1")
		c.net.cut("a", "b", linksDown)
		c.net.resetSome(1)
		time.Sleep(2 * time.Second)
		for _, n := range old {
			partial := n.store(t, "chat:1", "alone")
			require.False(t, partial)
		}
		fresh := c.boot("c")
		time.Sleep(6 * time.Second)
		_, recovered := fresh.resume(t, "chat:1", offset)
		require.False(t, recovered, "it only has the messages of one side")
	})
}

// The mesh forgets a gateway during a long split, and numbers the frames of the new link from 1.
func TestPublishesAreConfirmedAfterALongSplit(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		c.edit = func(cfg *Config) {
			keepHistory(plenty)(cfg)
			cfg.Timing.Silence, cfg.NodeGrace = 3*time.Second, 10*time.Second
		}
		nodes := c.start("a", "b")
		a, b := nodes[0], nodes[1]
		c.awaitReplicas()
		for range 100 {
			a.store(t, "chat:1", "before")
		}
		offset := historyOf(b.cfg).Offset("chat:1")
		c.net.cut("a", "b", blackhole)
		a.store(t, "chat:1", "during")
		time.Sleep(time.Minute)
		_, isKnown := a.peer(b.boot)
		require.False(t, isKnown)
		c.net.heal("a", "b")
		time.Sleep(10 * time.Second)
		partial := a.store(t, "chat:1", "after")
		require.False(t, partial)
		missed, recovered := b.resume(t, "chat:1", offset)
		require.True(t, recovered)
		require.Len(t, missed, 2)
	})
}

// startPatiently starts gateways with history and the default timeouts. It counts those that are
// given up.
func (c *cluster) startPatiently(names ...string) (nodes []*node, givenUp *atomic.Int32) {
	givenUp = new(atomic.Int32)
	c.edit = func(cfg *Config) {
		keepHistory(plenty, func(h *history.Config) { h.OnGivenUp = func() { givenUp.Add(1) } })(cfg)
		cfg.Timing, cfg.Tuning = link.Timing{}, Tuning{Network: cfg.Tuning.Network}
		cfg.NodeGrace, cfg.SilentGrace = 10*time.Second, 30*time.Second
	}
	nodes = c.start(names...)
	c.awaitReplicas()
	return nodes, givenUp
}

// Otherwise, a removal would count as confirmed, although the member is still connected.
func TestQuestionsMissTheOtherHalfOfALongSplit(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes, _ := c.startPatiently("a", "b")
		a, b := nodes[0], nodes[1]
		unreachable := func() (names []string) {
			replies, err := a.mesh.Ask(t.Context(), "anything", nil)
			require.NoError(t, err)
			for _, r := range replies {
				if errors.Is(r.Err, ask.ErrUnreachable) {
					names = append(names, r.Node)
				}
			}
			return names
		}
		c.net.cut("a", "b", blackhole)
		time.Sleep(90 * time.Second)
		require.Equal(t, []string{"b"}, unreachable())
		time.Sleep(4 * time.Minute)
		require.Empty(t, unreachable(), "its machine may have failed")
		require.Equal(t, 1, a.mesh.Status().Forgotten)
		c.net.heal("a", "b")
		c.awaitInSync()
		require.Zero(t, a.mesh.Status().Forgotten)

		c.net.cut("a", "b", blackhole)
		time.Sleep(90 * time.Second)
		b.kill()
		require.Equal(t, []string{"b"}, unreachable())
		c.start("c")
		time.Sleep(15 * time.Second)
		require.Empty(t, unreachable(), "b was replaced")
	})
}

func TestNoGatewayRestartsAfterAnOutageOfTheWholeNetwork(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes, givenUp := c.startPatiently("a", "b", "c")
		for _, outage := range []time.Duration{15 * time.Second, 90 * time.Second} {
			offset := historyOf(nodes[0].cfg).Offset("chat:1")
			c.net.cut("a", "b", blackhole)
			c.net.cut("a", "c", blackhole)
			c.net.cut("b", "c", blackhole)
			time.Sleep(outage)
			for _, n := range nodes {
				n.store(t, "chat:1", n.name)
			}
			c.net.heal("a", "b")
			c.net.heal("a", "c")
			c.net.heal("b", "c")
			time.Sleep(30 * time.Second)
			require.Zero(t, givenUp.Load(), outage)
			missed, recovered := nodes[0].resume(t, "chat:1", offset)
			require.True(t, recovered)
			require.Equal(t, []string{"a", "b", "c"}, missed)
		}
	})
}

// The others would refuse its stored messages, and drop everything behind them.
func TestTheBacklogOfAGivenUpGatewayCausesNoGapInLiveChannels(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes, givenUp := c.startPatiently("a", "b", "c")
		a, lost := nodes[0], nodes[2]
		a.join(t, "live", "bob")
		time.Sleep(time.Second)
		c.net.cut("a", "c", blackhole)
		c.net.cut("b", "c", blackhole)
		time.Sleep(6 * time.Second)
		lost.store(t, "chat:1", "partial")
		time.Sleep(8 * time.Second)
		gaps := a.log.count("may be lost")
		c.net.heal("a", "c")
		c.net.heal("b", "c")
		for range 200 {
			lost.publish(t, "live", "ann", "text")
			time.Sleep(50 * time.Millisecond)
		}
		require.EqualValues(t, 1, givenUp.Load())
		require.Equal(t, gaps, a.log.count("may be lost"))
	})
}
