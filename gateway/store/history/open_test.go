package history

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

const lease = 5 * time.Second

// open opens a message in the channel "r".
func (n *node) open(mid string) {
	payload, err := message.Opening(nil)
	require.NoError(n.cluster.t, err)
	_, err = n.hub.Publish("r", "turn", payload, hub.PublishOptions{MID: mid, Lease: lease})
	require.NoError(n.cluster.t, err)
}

// A growth is the result of an addition, once it is done.
type growth struct {
	Grown
	err    error
	isDone atomic.Bool
}

// grow starts an addition with the items from at up to length. Each is a string with its index.
func (n *node) grow(mid string, at, length int, end message.State) *growth {
	a, g := &Addition{Channel: "r", MID: mid, At: at, End: end, Bytes: 1 << 20}, new(growth)
	for i := at; i < length; i++ {
		a.Items = append(a.Items, json.RawMessage(`"`+strconv.Itoa(i)+` "`))
	}
	go func() {
		g.Grown, g.err = n.Grow(n.cluster.t.Context(), a)
		g.isDone.Store(true)
	}()
	synctest.Wait()
	return g
}

// ending returns the state of a payload and the number of its items, which must be those of grow.
func ending(t testing.TB, payload string) (state message.State, length int) {
	t.Helper()
	var p struct {
		State message.State
		Items []string
	}
	require.NoError(t, json.Unmarshal([]byte(payload), &p))
	words := strings.Fields(strings.Join(p.Items, ""))
	for i, word := range words {
		require.Equal(t, strconv.Itoa(i), word)
	}
	return p.State, len(words)
}

// A world is a cluster in which gateways can crash or be cut off.
type world struct {
	*cluster
	crashed, isolated *node
}

func newWorld(t *testing.T, gateways int) *world {
	t.Helper()
	w := &world{cluster: newCluster(t)}
	for range gateways {
		w.start()
	}
	return w
}

func (w *world) running() []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n == w.crashed })
}

// deliver delivers a link's next frame, unless the link is down.
func (w *world) deliver(l *wireLink) bool {
	for _, n := range [...]*node{w.crashed, w.isolated} {
		if n != nil && (l.from == n.boot || l.to == n.boot) {
			l.frames = nil
		}
	}
	defer synctest.Wait()
	return l.deliver()
}

func (w *world) work() {
	for _, n := range w.nodes {
		if n.log.Work(); n != w.crashed {
			n.endLost()
		}
	}
	synctest.Wait()
}

// run lets time pass while all frames arrive.
func (w *world) run(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		for busy := true; busy; {
			w.work()
			busy = false
			for _, l := range w.links {
				for w.deliver(l) {
					busy = true
				}
			}
		}
	}
}

func (w *world) eachOther(n *node, fn func(other *node)) {
	for _, other := range w.running() {
		if other != n {
			fn(other)
		}
	}
}

func (w *world) reportedEnds() (payloads []string) {
	for _, n := range w.nodes {
		payloads = append(payloads, n.ended...)
	}
	return payloads
}

func (w *world) crash(n *node) {
	w.crashed = n
	w.eachOther(n, func(other *node) { other.LinkChanged(n.gateway, replica.Ended) })
}

func (w *world) isolate(n *node) {
	w.isolated = n
	w.eachOther(n, func(other *node) { w.cut(n, other) })
}

func (w *world) heal() {
	if n := w.isolated; n != nil {
		w.isolated = nil
		w.eachOther(n, func(other *node) { w.connect(n, other) })
	}
}

// The opening, pieces, a stop, an expiry and a deletion reach three gateways in any order, while
// one crashes or is cut off. The message ends in the same way for everybody, and no confirmed item
// is lost unless it crosses a stop.
func TestOpenMessagesEndTheSameEverywhere(t *testing.T) {
	endings := make(map[message.State]int)
	for seed := range uint64(150) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { endings[simulateOpen(t, rand.New(rand.NewPCG(seed, 0)))]++ })
		})
	}
	require.Len(t, endings, 4, "done, stopped, lost and deleted: %v", endings)
}

func simulateOpen(t *testing.T, r *rand.Rand) message.State {
	t.Helper()
	w := newWorld(t, 3)
	anyNode := func() *node { return w.running()[r.IntN(len(w.running()))] }
	origin := anyNode()
	origin.open("m")
	var (
		writing, stop *growth
		at, confirmed int
		items         = 5 + r.IntN(40)
		fate          = r.IntN(4) // done, stop, delete, or the writer is killed
		fateAt        = r.IntN(200)
		fault         = r.IntN(3) // none, crash or partition
		faultAt       = r.IntN(200)
		isDeleted     bool
	)
	isWritten := func() bool { return writing != nil && writing.isDone.Load() && writing.State == message.Done }
	for step := 0; step < 400 || fate == 0 && !isWritten(); step++ {
		require.Less(t, step, 20_000, "the writer never finishes")
		if writing != nil && writing.isDone.Load() && writing.err == nil && writing.State == message.Open {
			if !writing.Partial && writing.Length > at {
				confirmed = max(confirmed, writing.Length)
			}
			at = writing.Length
		}
		if (writing == nil || writing.isDone.Load()) && (fate != 3 || step < fateAt) {
			length, end := min(items, at+r.IntN(3)), message.State("")
			if fate == 0 && length == items {
				end = message.Done
			}
			if r.IntN(4) == 0 { // a response was lost
				at = max(0, at-1)
			}
			writing = anyNode().grow("m", at, length, end)
		}
		switch {
		case step >= fateAt && fate == 1 && (stop == nil || stop.isDone.Load() && (stop.err != nil || stop.Partial)):
			stop = anyNode().grow("m", 0, 0, message.Stopped)
		case step >= fateAt && fate == 2 && !isDeleted && w.isolated == nil && step > faultAt:
			n := anyNode()
			if m, err := n.Find(t.Context(), "r", "m"); err == nil {
				isDeleted = submit(n.History, m, change{}) == nil
			}
		case step == faultAt && fault == 1:
			if n := anyNode(); n != origin || confirmed > 0 {
				w.crash(n)
				writing, stop = nil, nil
			}
		case step == faultAt && fault == 2:
			w.isolate(anyNode())
		case step == faultAt+100:
			w.heal()
		}
		w.deliver(w.links[r.IntN(len(w.links))])
		w.deliver(w.links[r.IntN(len(w.links))])
		w.work()
		time.Sleep(5 * time.Millisecond)
	}
	w.run(lease + time.Second)

	final := w.running()[0].page(true)["m"]
	for _, n := range w.running() {
		require.Equal(t, final, n.page(true)["m"])
		require.Equal(t, final.text, n.client.view["m"].text, "a subscriber")
		require.Equal(t, 2, n.Stats().Messages, "only the message and its end remain")
	}
	if final.deleted {
		return "deleted"
	}
	require.False(t, isDeleted)
	if w.crashed == nil {
		require.Equal(t, []string{final.text}, w.reportedEnds())
	}
	state, length := ending(t, final.text)
	switch state {
	case message.Done:
		require.Equal(t, items, length)
	case message.Stopped:
		require.Equal(t, 1, fate)
	default:
		require.Equal(t, message.Lost, state)
		require.Greater(t, fate, 1, "the writer was alive")
		require.GreaterOrEqual(t, length, confirmed)
	}
	return state
}

// The gateway that ends leases must not do so while it cannot hear the writer.
func TestIsolatedGatewayDeclaresNothingLost(t *testing.T) {
	for _, hasNoticed := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 3)
			lowest, other := w.nodes[0], w.nodes[1]
			other.open("m")
			w.run(time.Second)
			if w.isolated = lowest; hasNoticed {
				w.isolate(lowest)
			}
			for i := range 15 {
				other.grow("m", i, i+1, "")
				w.run(time.Second)
			}
			for _, n := range w.nodes {
				require.True(t, n.find("m").IsOpen())
			}
		})
	}
}

// The writer dies while two gateways are split, so neither can know that it is gone. When the split
// heals, each gets the appends that the other has accepted, and these renew the lease.
func TestAMessageEndsOneLeaseAfterASplit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 2)
		w.nodes[0].open("m")
		w.nodes[0].grow("m", 0, 8, "")
		w.run(time.Second)
		w.isolate(w.nodes[0])
		for _, n := range w.nodes {
			n.grow("m", 8, 10, "")
		}
		w.run(12 * time.Second)
		w.heal()
		w.run(lease - time.Second)
		require.True(t, w.nodes[0].find("m").IsOpen())
		w.run(2 * time.Second)
		for _, n := range w.nodes {
			state, length := ending(t, n.client.view["m"].text)
			require.Equal(t, message.Lost, state)
			require.Equal(t, 10, length)
		}
	})
}

// A killed writer's message is lost within a second after its lease, and keeps its text. A silent
// writer renews the lease with empty appends, which use no memory.
func TestLeaseRunsOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3)
		w.nodes[2].open("m")
		w.nodes[2].grow("m", 0, 2, "")
		for i := range 20 {
			w.run(time.Second)
			w.nodes[i%3].grow("m", 2, 2, "")
		}
		w.run(lease - 100*time.Millisecond)
		require.Equal(t, 3, w.nodes[0].Stats().Messages)
		state, _ := ending(t, w.nodes[1].page(true)["m"].text)
		require.Equal(t, message.Open, state)
		w.run(time.Second)
		for _, n := range w.nodes {
			require.JSONEq(t, `{"state":"lost","items":["0 1 "]}`, n.client.view["m"].text)
		}
		require.Len(t, w.reportedEnds(), 1, "webhooks get one edit")
	})
}

// Of simultaneous ends, webhooks get the one that everybody shows, and so do all responses.
func TestOneEndIsReported(t *testing.T) {
	for seed := range uint64(40) {
		synctest.Test(t, func(t *testing.T) {
			r, w := rand.New(rand.NewPCG(seed, 0)), newWorld(t, 3)
			w.nodes[0].open("m")
			w.run(time.Second)
			var ends []*growth
			for _, n := range w.nodes {
				ends = append(ends, n.grow("m", 0, 1, []message.State{message.Done, message.Failed}[r.IntN(2)]))
			}
			for range 100 {
				w.deliver(w.links[r.IntN(len(w.links))])
				w.work()
				time.Sleep(time.Millisecond)
			}
			w.run(time.Second)
			final := w.nodes[0].page(true)["m"].text
			require.Equal(t, []string{final}, w.reportedEnds(), "seed %d", seed)
			require.Zero(t, w.nodes[0].own+w.nodes[1].own+w.nodes[2].own)
			state, _ := ending(t, final)
			for _, end := range ends {
				require.True(t, end.isDone.Load(), "seed %d", seed)
				require.NoError(t, end.err, "seed %d", seed)
				require.Equal(t, Grown{State: state, Length: 1}, end.Grown, "seed %d", seed)
			}
		})
	}
}

// An end is also reported if a gateway does not answer, but never after its message was deleted.
func TestEndWhileAGatewayIsCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3)
		n := w.nodes[0]
		w.isolate(w.nodes[2])
		for i, mid := range []string{"deleted", "m"} {
			n.open(mid)
			n.grow(mid, 0, i, message.Done)
		}
		require.NoError(t, submit(n.History, n.find("deleted"), change{}))
		w.run(endPatience + time.Second)
		require.Equal(t, []string{`{"state":"done","items":["0 "]}`}, w.reportedEnds())
	})
}

// An opening is repeated across a split, and only the retry gets items. However it ends, both IDs
// get the same end with these items, and one is reported.
func TestRetriedOpeningHasOneEnd(t *testing.T) {
	for _, state := range []message.State{message.Done, message.Stopped, message.Lost} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 2)
			a, b := w.nodes[0], w.nodes[1]
			w.isolate(b)
			for mid, n := range map[string]*node{"first": a, "retry": b} {
				payload, err := message.Opening(nil)
				require.NoError(t, err)
				n.keys.remember("", "r", "key", mid)
				_, err = n.hub.Publish("r", "turn", payload, hub.PublishOptions{MID: mid, Lease: lease, Key: "key"})
				require.NoError(t, err)
			}
			w.heal()
			for i := range 3 {
				b.grow("retry", i, i+1, "")
				w.run(lease - time.Second)
			}
			switch state {
			case message.Done:
				b.grow("retry", 3, 3, state)
			case message.Stopped:
				a.grow("first", 0, 0, state)
			default:
			}
			w.run(2 * lease)
			end := `{"state":"` + string(state) + `","items":["0 1 2 "]}`
			require.Equal(t, []string{end}, w.reportedEnds())
			require.Zero(t, a.own+b.own)
			require.Equal(t, []string{end, end}, []string{a.client.view["first"].text, b.client.view["retry"].text})
		})
	}
}

// A stop waits briefly for the pieces that other gateways have confirmed.
func TestStopKeepsConfirmedItems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3)
		w.nodes[0].open("m")
		w.run(time.Second)
		w.nodes[0].grow("m", 0, 3, "")
		stop := w.nodes[2].grow("m", 0, 0, message.Stopped)
		w.run(time.Second)
		require.True(t, stop.isDone.Load())
		require.NoError(t, stop.err)
		require.Equal(t, Grown{State: message.Stopped, Length: 3}, stop.Grown)
	})
}

func TestFullMemoryEndsOpenMessagesWithTheirText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3)
		w.nodes[1].open("m")
		w.nodes[1].grow("m", 0, 2, "")
		w.run(time.Second)
		w.isolate(w.nodes[2]) // so that nobody may end it yet
		for i := range 20 {
			_, err := w.nodes[1].hub.Publish(fmt.Sprint("other", i), "x", strings.Repeat("x", 512<<10), hub.PublishOptions{})
			require.NoError(t, err)
		}
		w.run(time.Second)
		w.crash(w.nodes[2])
		w.run(time.Second)
		for _, n := range w.running() {
			require.JSONEq(t, `{"state":"lost","items":["0 1 "]}`, n.client.view["m"].text)
			require.LessOrEqual(t, n.Stats().Bytes, 8<<20)
		}
	})
}

// flood publishes messages of some size.
func (n *node) flood(channel string, count, bytes int) {
	for range count {
		_, err := n.hub.Publish(channel, "x", strings.Repeat("x", bytes), hub.PublishOptions{})
		require.NoError(n.cluster.t, err)
	}
}

// More is evicted at once than may be saved. Each message still ends, and new ones wait for that.
func TestFullMemoryEndsAllOpenMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 2)
		n, item := w.nodes[0], json.RawMessage(strconv.Quote(strings.Repeat("x", 100<<10)))
		for i := range 30 {
			mid := fmt.Sprint("m", i)
			n.open(mid)
			go n.Grow(t.Context(), &Addition{Channel: "r", MID: mid, Items: []json.RawMessage{item}, Bytes: 1 << 20})
			w.run(50 * time.Millisecond)
		}
		for i := range 20 {
			n.flood(fmt.Sprint("other", i), 1, 512<<10)
		}
		require.False(t, n.HasRoomToOpen())
		w.run(time.Second)
		for _, n := range w.nodes {
			require.True(t, n.HasRoomToOpen())
			require.Contains(t, n.client.view["m0"].text, string(item))
			for i := range 30 {
				require.Contains(t, n.client.view[fmt.Sprint("m", i)].text, `"state":"lost"`)
			}
		}
	})
}

// The gateway that ends leases first may have started after the opening was evicted.
func TestOthersEndWhatTheLowestGatewayLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3)
		w.isolate(w.nodes[0])
		w.nodes[1].open("m")
		w.nodes[1].grow("m", 0, 2, "")
		for i := range 20 {
			w.nodes[1].flood(fmt.Sprint("other", i), 1, 512<<10)
		}
		w.run(time.Second)
		w.heal()
		w.run(lease + 2*time.Second)
		for _, n := range w.nodes {
			require.JSONEq(t, `{"state":"lost","items":["0 1 "]}`, n.client.view["m"].text)
		}
	})
}

// An open message keeps the later ones from its channel's rule, but not at the cost of others.
func TestOpenMessageDoesNotFlushOtherChannels(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		n := w.nodes[0]
		n.flood("other", 1, 10)
		n.open("m")
		n.grow("m", 0, 2, "")
		n.flood("r", 200, 64<<10)
		w.run(time.Second)
		require.Equal(t, 1, n.Count("other"))
		require.JSONEq(t, `{"state":"lost","items":["0 1 "]}`, n.client.view["m"].text)
	})
}

// New gateways copy one log after the other. They keep an open message whichever comes first, also
// if a gateway has removed later messages before it knew of it.
func TestRolloutKeepsOpenMessages(t *testing.T) {
	const later = 1100 // more than the rule keeps
	for opener := range 2 {
		for _, isLate := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, 2)
				w.nodes[opener].open("m")
				w.nodes[opener].grow("m", 0, 2, "")
				time.Sleep(time.Second)
				if !isLate {
					w.settle()
				}
				w.nodes[1-opener].flood("r", later, 1)
				w.settle()
				for range 2 {
					n := w.start()
					require.Equal(t, Grown{State: message.Open, Length: 2}, n.grow("m", 3, 3, "").Grown)
					if !isLate {
						require.Equal(t, 1+later, n.Count("r"))
					}
				}
			})
		}
	}
}

// A gateway is cut off while a message ends, and a rule removes the end before it returns.
func TestMissedEndIsNotReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3)
		writer := w.nodes[1]
		writer.open("m")
		w.run(time.Second)
		w.isolate(w.nodes[0])
		writer.grow("m", 0, 2, message.Done)
		for range 3 {
			w.run(100 * time.Millisecond)
			_, err := writer.hub.Publish("r", "x", strings.Repeat("x", 600<<10), hub.PublishOptions{})
			require.NoError(t, err)
		}
		w.run(time.Second)
		w.heal()
		w.run(2 * lease)
		require.JSONEq(t, `{"state":"done","items":["0 1 "]}`, writer.client.view["m"].text)
		require.Contains(t, w.nodes[0].client.told, hub.TypeGap)
	})
}

func TestEndlessMessagesFail(t *testing.T) {
	for _, pause := range []time.Duration{0, 4 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			n, began := newCluster(t).start(), time.Now()
			n.open("m")
			appends := 0
			for ; n.grow("m", 0, 1, "").State == message.Open; appends++ {
				time.Sleep(pause)
			}
			require.JSONEq(t, `{"state":"failed","items":["0 "]}`, n.client.view["m"].text)
			require.True(t, appends == MaxAppends || time.Since(began) == MaxOpen+pause, "%d in %s", appends, time.Since(began))
		})
	}
}
