package mesh

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

// withChat runs a parallel test on simulated gateways with a history, just after a batch.
func withChat(t *testing.T, gateways int, fn func(t *testing.T, w *world, nodes []*simNode)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // offsets begin in 2026
		w := newWorld(t)
		defer w.end()
		w.edit = keepHistory(plenty)
		for range gateways {
			w.start()
		}
		time.Sleep(5*time.Second + time.Millisecond)
		fn(t, w, w.running())
	})
}

// subscribe joins a channel, and waits as a client does for its reply.
func (n *simNode) subscribe(t *testing.T, channel string) *client {
	c := newClient(fmt.Sprint(rand.Int()), "ann")
	joined, err := n.hub.Join(channel, "ann", c, hub.JoinOptions{})
	require.NoError(t, err)
	require.True(t, n.AwaitInterest(t.Context(), channel, joined.InterestSeq))
	return c
}

// say publishes a message as a client in the channel does, and waits for the answer. Its ID is its
// key.
func (n *simNode) say(t *testing.T, channel, id string) {
	answered := make(chan bool, 1)
	opts := hub.PublishOptions{From: "ann", MID: id, Key: id, MayWait: n.IsCurrent(channel)}
	if historyOf(n.cfg).HasHistory(channel) {
		opts.OnStored = func(partial bool) { answered <- partial }
	} else {
		answered <- false
	}
	_, err := n.hub.Publish(channel, "chat", id, opts)
	require.NoError(t, err)
	require.False(t, <-answered, "partial")
}

// lagging returns a gateway that lacks the message of a channel.
func lagging(t *testing.T, nodes []*simNode, channel string) *simNode {
	for _, n := range nodes {
		if historyOf(n.cfg).Count(channel) == 0 {
			return n
		}
	}
	require.FailNow(t, "no message waits for a batch")
	return nil
}

// A gateway that lacks an answered message gets it before a client can tell.
func TestBatchesAreInvisible(t *testing.T) {
	t.Parallel()
	const channel = "chat:1"
	query := history.Query{Channel: channel, Limit: 10, Bytes: 1 << 20}
	for name, sees := range map[string]func(t *testing.T, n *simNode, before string) bool{
		"page": func(t *testing.T, n *simNode, _ string) bool {
			page, err := historyOf(n.cfg).Page(t.Context(), query)
			return err == nil && len(page.Messages) == 1
		},
		"edit": func(t *testing.T, n *simNode, _ string) bool {
			_, err := historyOf(n.cfg).Find(t.Context(), channel, "m")
			return err == nil
		},
		"unread": func(t *testing.T, n *simNode, _ string) bool {
			unread, _, _, err := historyOf(n.cfg).Unread(t.Context(), "bob", []string{"chat:0", channel})
			return err == nil && unread[channel] == 1
		},
		"resume": func(t *testing.T, n *simNode, before string) bool {
			r := historyOf(n.cfg).Resume(t.Context(), history.Resumption{Channel: channel, After: before})
			list, _, _ := r.Next(1000)
			return r.Recovered && len(list) == 1
		},
		"all channels": func(t *testing.T, n *simNode, _ string) bool {
			n.CatchUp(t.Context())
			return historyOf(n.cfg).Count(channel) == 1
		},
		"join": func(t *testing.T, n *simNode, _ string) bool {
			n.subscribe(t, channel)
			return historyOf(n.cfg).Count(channel) == 1
		},
		"publish without waiting for the join": func(t *testing.T, n *simNode, _ string) bool {
			_, err := n.hub.Join(channel, "bob", newClient("d", "bob"), hub.JoinOptions{})
			require.False(t, n.IsCurrent(channel))
			n.CatchUp(t.Context(), channel)
			return err == nil && historyOf(n.cfg).Count(channel) == 1
		},
	} {
		if name != "resume" && name != "join" { // these wait for a silent gateway
			t.Run(name+", the publisher's gateway hangs", func(t *testing.T) {
				withChat(t, 4, func(t *testing.T, w *world, nodes []*simNode) {
					nodes[0].subscribe(t, channel)
					nodes[0].say(t, channel, "m")
					n, begin := lagging(t, nodes, channel), time.Now()
					w.isolate(nodes[0])
					require.True(t, sees(t, n, ""))
					require.Less(t, time.Since(begin), 2*wire.Patience)
				})
			})
			t.Run(name+", the publisher leaves, and its gateway hangs", func(t *testing.T) {
				withChat(t, 4, func(t *testing.T, w *world, nodes []*simNode) {
					ann := nodes[0].subscribe(t, channel)
					nodes[0].say(t, channel, "m")
					_, err := nodes[0].hub.Leave(channel, "ann", ann)
					require.NoError(t, err)
					time.Sleep(15 * time.Millisecond)
					n := lagging(t, nodes, channel)
					w.isolate(nodes[0])
					time.Sleep(time.Second)
					require.True(t, sees(t, n, ""))
				})
			})
		}
		for _, leaves := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", the publisher leaves: ", leaves), func(t *testing.T) {
				withChat(t, 3, func(t *testing.T, _ *world, nodes []*simNode) {
					a, begin := nodes[0], time.Now()
					ann, before := a.subscribe(t, channel), historyOf(a.cfg).Offset(channel)
					a.say(t, channel, "m")
					n := lagging(t, nodes, channel)
					if leaves {
						_, err := a.hub.Leave(channel, "ann", ann)
						require.NoError(t, err)
						time.Sleep(15 * time.Millisecond)
					}
					require.True(t, sees(t, n, before))
					require.Less(t, time.Since(begin), wire.Batch-time.Millisecond, "it asks instead of waiting")
				})
			})
		}
	}
}

// A gateway is cut off from one or from both others, and has not noticed yet. Its pages have every
// answered message, or are refused.
func TestPagesLackNoAnsweredMessage(t *testing.T) {
	query := history.Query{Channel: "chat:1", Limit: 100, Bytes: 1 << 20}
	withChat(t, 3, func(t *testing.T, w *world, nodes []*simNode) {
		writer, reader := nodes[0], nodes[2]
		writer.subscribe(t, "chat:1")
		reader.subscribe(t, "chat:1")
		w.net.cut(writer.name, reader.name, time.Hour)
		for i := range 30 {
			writer.say(t, "chat:1", fmt.Sprint(i))
			page, err := historyOf(reader.cfg).Page(t.Context(), query)
			require.NoError(t, err)
			require.Len(t, page.Messages, i+1)
			time.Sleep(150 * time.Millisecond)
		}
		w.isolate(reader)
		writer.say(t, "chat:1", "last")
		_, err := historyOf(reader.cfg).Page(t.Context(), query)
		require.Error(t, err)
	})
}

// The writer's queue to the reader is full, so its last messages wait outside of it. The reader
// cannot know that.
func TestPagesLackNoMessageThatFoundNoRoom(t *testing.T) {
	query := history.Query{Channel: "chat:1", Limit: 100, Bytes: 1 << 20}
	withChat(t, 3, func(t *testing.T, _ *world, nodes []*simNode) {
		writer, reader := nodes[0], nodes[2]
		queue := &fullLink{Peers: replicaPeers{writer.messages, writer.Mesh}, to: reader.cfg.Boot}
		queue.isFull.Store(true)
		synctest.Wait()
		historyOf(writer.cfg).Connect(queue)
		writer.say(t, "chat:1", "m")
		defer time.AfterFunc(50*time.Millisecond, func() { queue.isFull.Store(false) }).Stop()
		page, err := historyOf(reader.cfg).Page(t.Context(), query)
		require.NoError(t, err)
		require.Len(t, page.Messages, 1)
	})
}

// A fullLink has no room for the messages to one gateway.
type fullLink struct {
	replica.Peers
	to     hub.Boot
	isFull atomic.Bool
}

func (l *fullLink) HasRoom(to hub.Boot) bool {
	return (to != l.to || !l.isFull.Load()) && l.Peers.HasRoom(to)
}

func (l *fullLink) SendStored(to hub.Boot, channel string, body []byte, pace link.Pace) (seq uint64, ok bool) {
	if !l.HasRoom(to) {
		return 0, false
	}
	return l.Peers.SendStored(to, channel, body, pace)
}

// A key that waited for a batch would be lost with its gateway, whose clients then retry.
func TestRetryAfterACrashIsRecognized(t *testing.T) {
	withChat(t, 3, func(t *testing.T, w *world, nodes []*simNode) {
		nodes[0].subscribe(t, "plain")
		nodes[0].say(t, "plain", "m")
		time.Sleep(15 * time.Millisecond)
		w.isolate(nodes[0])
		nodes[1].CatchUp(t.Context(), "plain")
		first, _ := nodes[1].local.Remember("ann", "plain", "m", "retry")
		require.Equal(t, "m", first)
	})
}

// isolate makes a gateway vanish, as when it hangs or its machine fails.
func (w *world) isolate(a *simNode) {
	for _, n := range w.running() {
		if n != a {
			w.net.cut(a.name, n.name, time.Hour)
		}
	}
}

// Until its silence is noticed, an unreachable gateway delays only the first answer and page.
func TestSilentGatewayHardlyDelaysOthers(t *testing.T) {
	withChat(t, 3, func(t *testing.T, w *world, nodes []*simNode) {
		a, silent := nodes[0], nodes[1]
		a.subscribe(t, "chat:1")
		silent.subscribe(t, "chat:1") // which makes it the one that confirms
		silent.subscribe(t, "chat:2")
		w.net.cut(a.name, silent.name, time.Hour)
		for i, limit := range []time.Duration{2*wire.Batch + wire.Patience, 40 * time.Millisecond} {
			begin := time.Now()
			a.say(t, "chat:1", fmt.Sprint(i))
			a.CatchUp(t.Context(), "chat:2")
			require.Less(t, time.Since(begin), limit)
		}
	})
}

// A gateway that stops sends its batch first.
func TestLeaveSendsTheBatch(t *testing.T) {
	withChat(t, 3, func(t *testing.T, _ *world, nodes []*simNode) {
		nodes[0].subscribe(t, "chat:1")
		nodes[0].say(t, "chat:1", "m")
		n := lagging(t, nodes, "chat:1")
		require.NoError(t, nodes[0].Flush(t.Context()))
		require.Equal(t, 1, historyOf(n.cfg).Count("chat:1"))
	})
}

// What a cluster costs is mostly its writes, because each one wakes another process.
func TestClusterWritesLittle(t *testing.T) {
	if testing.Short() {
		t.Skip("a measurement")
	}
	const gateways, pairs, rooms = 8, 8 * 7, 500
	withChat(t, gateways, func(t *testing.T, w *world, nodes []*simNode) {
		// inOneSecond returns the writes while each room does something.
		inOneSecond := func(do func(n *simNode, room string)) float64 {
			var clients sync.WaitGroup
			before := w.net.writes.Load()
			for i := range rooms {
				clients.Go(func() { do(nodes[i%gateways], fmt.Sprint("chat:", i)) })
				time.Sleep(time.Second / rooms)
			}
			clients.Wait()
			return float64(w.net.writes.Load() - before)
		}
		idle := inOneSecond(func(*simNode, string) {})
		require.LessOrEqual(t, idle/pairs, 6.0, "writes per second from each gateway to each other one")
		calm := inOneSecond(func(n *simNode, room string) { n.subscribe(t, room) })
		said := inOneSecond(func(n *simNode, room string) { n.say(t, room, "m") })
		require.Less(t, (said-idle)/rooms, 4.0, "writes for a message, instead of 14")
		storm := inOneSecond(func(n *simNode, room string) {
			var joins sync.WaitGroup
			for i := range 16 {
				joins.Go(func() { n.subscribe(t, fmt.Sprint(room, ":", i)) })
				time.Sleep(time.Millisecond)
			}
			joins.Wait()
		})
		require.Less(t, storm/16, calm/3, "writes for the same number of joins")
	})
}
