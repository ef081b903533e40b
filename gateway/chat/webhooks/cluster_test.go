package webhooks

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
)

// A network connects the webhooks of several gateways.
type network struct {
	mu    sync.Mutex
	nodes map[hub.Boot]*node
	ids   int
	// standalone is set if the only gateway has no cluster.
	standalone bool
	// store is the database, if there is one, and more are further webhooks with their endpoints.
	store Store
	more  map[string]transport
}

// A node is one of the gateways.
type node struct {
	*Webhooks
	net *network
	hub *hub.Hub
	// isCut is set while the gateway can't reach the others.
	isCut atomic.Bool
	// broadcasts counts its requests to all other gateways.
	broadcasts atomic.Int64
	log        bytes.Buffer
	// stop stops the gateway, and crash cuts it off from everything before.
	stop, crash func()
}

// start adds a gateway until the test ends. All have the same endpoint.
func (net *network) start(t *testing.T, endpoint transport) *node {
	t.Helper()
	if net.nodes == nil {
		net.nodes = make(map[hub.Boot]*node)
	}
	n := &node{net: net}
	boot := hub.Boot(len(net.nodes) + 1)
	opts := Options{
		Boot: boot, Answers: ask.Handlers{}, Random: func() float64 { return 0.5 },
		NextID: net.id, Logger: slog.New(slog.NewTextHandler(&n.log, nil)), Registerer: prometheus.NewPedanticRegistry(),
		Targets: []Target{{
			URL: "http://shop.example/hooks?token=abc", Name: "shop.example", Key: "a",
			Wants:  func(settings.WebhookEvent, string) bool { return true },
			Format: Native(func() [][]byte { return [][]byte{[]byte("key")} }),
		}},
	}
	if !net.standalone {
		opts.Cluster = n
	}
	opts.Store = net.store
	for key := range net.more {
		target := opts.Targets[0]
		target.Name, target.Key = key, key
		opts.Targets = append(opts.Targets, target)
	}
	n.Webhooks = New(opts)
	for _, s := range n.senders[1:] {
		s.client.Transport = net.more[s.key]
	}
	n.senders[0].client.Transport = transport(func(body []byte, header http.Header) (int, error) {
		if !net.has(boot) {
			return 0, errors.New("crashed")
		}
		return endpoint(body, header)
	})
	n.hub = hub.New(hub.Options{Observer: n})
	net.set(boot, n)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { n.Run(ctx, n.hub) })
	n.stop = func() {
		cancel()
		running.Wait()
		time.AfterFunc(silence, func() { net.set(boot, nil) }) // until then, the others can reach it
	}
	n.crash = func() {
		net.set(boot, nil)
		n.stop()
	}
	t.Cleanup(func() {
		n.stop()
		n.hub.Close()
	})
	return n
}

func (net *network) id() string {
	net.mu.Lock()
	defer net.mu.Unlock()
	net.ids++
	return fmt.Sprint("e", net.ids)
}

func (net *network) set(boot hub.Boot, n *node) {
	net.mu.Lock()
	defer net.mu.Unlock()
	net.nodes[boot] = n
}

func (net *network) has(boot hub.Boot) bool {
	net.mu.Lock()
	defer net.mu.Unlock()
	return net.nodes[boot] != nil
}

// Ask implements [Cluster].
func (n *node) Ask(ctx context.Context, kind string, body []byte, to ...hub.Boot) (replies []ask.Reply, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if len(to) == 0 {
		n.broadcasts.Add(1)
	}
	n.net.mu.Lock()
	others := maps.Clone(n.net.nodes)
	n.net.mu.Unlock()
	if others[n.opts.Boot] == nil {
		return nil, errors.New("crashed")
	}
	for _, boot := range slices.Sorted(maps.Keys(others)) {
		if boot == n.opts.Boot || others[boot] == nil || len(to) > 0 && !slices.Contains(to, boot) ||
			n.isCut.Load() || others[boot].isCut.Load() {
			continue
		}
		r := ask.Reply{Boot: boot}
		r.Body, r.Err = others[boot].opts.Answers[kind](ctx, "", body)
		if n.net.has(boot) { // it has not crashed meanwhile
			replies = append(replies, r)
		}
	}
	return replies, nil
}

// An inbox is an endpoint that records the events, as text and in order.
type inbox struct {
	mu   sync.Mutex
	got  []string
	down bool
}

func (i *inbox) receive(t *testing.T) transport {
	return func(body []byte, _ http.Header) (int, error) {
		i.mu.Lock()
		defer i.mu.Unlock()
		if i.down {
			return http.StatusBadGateway, nil
		}
		for _, e := range eventsIn(t, body) {
			text := string(e.Type) + " " + e.Member
			if e.Message != nil {
				text = e.ID
			}
			i.got = append(i.got, text)
		}
		return http.StatusOK, nil
	}
}

func (i *inbox) setDown(down bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.down = down
}

// take returns the events since the last call, after a pause.
func (i *inbox) take(pause time.Duration) []string {
	time.Sleep(pause)
	synctest.Wait()
	i.mu.Lock()
	defer i.mu.Unlock()
	got := i.got
	i.got = nil
	return got
}

// startLeader starts a gateway, and returns at one of its beats.
func startLeader(t *testing.T) (*node, *inbox) {
	t.Helper()
	box := new(inbox)
	leader := new(network).start(t, box.receive(t))
	require.Empty(t, box.take(5*beat))
	return leader, box
}

// startPair also starts a follower, and returns at a beat of both.
func startPair(t *testing.T) (leader, follower *node, box *inbox) {
	t.Helper()
	leader, box = startLeader(t)
	follower = leader.net.start(t, box.receive(t))
	require.Empty(t, box.take(5*beat))
	return leader, follower, box
}

// see shows presence to all gateways.
func (net *network) see(op hub.Op, member string) {
	net.mu.Lock()
	nodes := maps.Clone(net.nodes)
	net.mu.Unlock()
	for _, n := range nodes {
		if n != nil {
			n.hub.ApplyRemote(99, hub.Delta{Op: op, Channel: "r", Member: member})
		}
	}
}

func (n *node) say(id string) {
	n.Publish(id, "r", "ann", Message{Type: "m", Payload: json.RawMessage("1")})
}

// Whichever gateway an event happens on, and whichever stops, the endpoint gets each event once.
func TestOneGatewaySendsForAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var net network
		var box inbox
		nodes := []*node{net.start(t, box.receive(t)), net.start(t, box.receive(t)), net.start(t, box.receive(t))}
		require.Empty(t, box.take(10*time.Second))
		require.EqualValues(t, 1, nodes[0].journal.state().Epoch.Term, "one election is enough")
		net.see(hub.OpJoin, "ann")
		require.Equal(t, []string{"channel_occupied ", "member_added ann"}, box.take(beat/2))
		for i, n := range nodes {
			n.say(fmt.Sprint("m", i))
			require.Equal(t, []string{fmt.Sprint("m", i)}, box.take(2*time.Second), "within two beats")
		}
		leads := func(n *node) bool { return n != nil && n.journal.leads() }
		for _, stop := range []func(*node){func(n *node) { n.stop() }, func(n *node) { n.crash() }} {
			leader := nodes[slices.IndexFunc(nodes, leads)]
			leader.say("last words")
			time.Sleep(time.Second)
			synctest.Wait()
			stop(leader)
			nodes = slices.DeleteFunc(nodes, func(n *node) bool { return n == leader })
			net.see(hub.OpLeave, "ann")
			nodes[0].say("next")
			got := box.take(10 * time.Second)
			require.ElementsMatch(t, []string{"last words", "member_removed ann", "channel_vacated ", "next"}, got)
			net.see(hub.OpJoin, "ann")
			require.Equal(t, []string{"channel_occupied ", "member_added ann"}, box.take(time.Second))
		}
		require.Len(t, nodes, 1)
		require.True(t, leads(nodes[0]))
	})
}

// Requests between gateways add levels to the deepest payload that a client may send.
func TestADeeplyNestedPayloadStopsNoEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, follower, box := startPair(t)
		deep := json.RawMessage(strings.Repeat("[", 9998) + strings.Repeat("]", 9998))
		for i, n := range []*node{follower, leader} {
			first, next := fmt.Sprint("deep", i), fmt.Sprint("next", i)
			n.Publish(first, "r", "eve", Message{Type: "m", Payload: deep})
			n.say(next)
			require.Equal(t, []string{first, next}, box.take(2*time.Second))
		}
		require.Equal(t, leader.journal.state().Next, follower.journal.state().Next)
	})
}

// One member's long messages fill a follower's queue at once, and the journal during an outage.
func TestOneMembersFloodDropsNoEventsOfOthers(t *testing.T) {
	long := json.RawMessage(`"` + strings.Repeat("x", 64_000) + `"`)
	for _, isOutage := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			leader, n, box := startPair(t)
			limit := maxQueueBytes
			if isOutage {
				n, limit = leader, maxJournalBytes
			}
			box.setDown(isOutage)
			n.isCut.Store(!isOutage)
			n.say("before")
			for i := range 2 * limit / len(long) {
				n.Publish(fmt.Sprint("flood", i), "other", "eve", Message{Type: "m", Payload: long})
			}
			n.say("after")
			box.setDown(false)
			n.isCut.Store(false)
			got := box.take(time.Minute)
			require.Subset(t, got, []string{"before", "after"})
			dropped := int(n.journal.hooks[0].dropped.Load())
			require.Positive(t, dropped)
			require.GreaterOrEqual(t, len(got)+dropped, 2+2*limit/len(long))
		})
	}
}

// A gateway that stops while the endpoint fails leaves the events to another one, which delivers
// them once the endpoint works again.
func TestUndeliveredEventsAreHandedOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, box := startLeader(t)
		second := first.net.start(t, box.receive(t))
		box.setDown(true)
		first.say("a")
		second.say("b")
		require.Empty(t, box.take(5*time.Second))
		require.Len(t, first.Failing(), 1)
		require.Empty(t, second.Failing(), "it sends none")
		first.say("c")
		begin := time.Now()
		first.stop()
		require.Less(t, time.Since(begin), settleTime, "it does not wait for a failing endpoint")
		require.Empty(t, box.take(3*time.Second))
		require.Len(t, second.Failing(), 1, "the other one tries at once")
		box.setDown(false)
		require.ElementsMatch(t, []string{"a", "b", "c"}, box.take(time.Minute))
	})
}

// A leader that was cut off gives its undelivered events to the new one.
func TestEventsSurviveAPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, box := startLeader(t)
		time.Sleep(beat / 2) // so that the other's beats come half a beat later
		second := first.net.start(t, box.receive(t))
		require.Empty(t, box.take(5*beat))
		box.setDown(true)
		first.isCut.Store(true)
		first.say("a")
		first.net.see(hub.OpJoin, "ann")
		time.Sleep(silence + 5*time.Second)
		synctest.Wait()
		require.True(t, first.journal.leads() && second.journal.leads(), "each side has a leader")
		second.say("b")
		time.Sleep(beat * 3 / 4)
		synctest.Wait()
		first.isCut.Store(false) // the new leader calls first
		time.Sleep(5 * time.Second)
		synctest.Wait()
		require.NotEqual(t, first.journal.leads(), second.journal.leads())
		for _, n := range []*node{first, second} {
			require.Equal(t, n.journal.leads(), len(n.Failing()) == 1, "the other one sends nothing any more")
		}
		box.setDown(false)
		got := box.take(2 * time.Minute)
		require.Subset(t, got, []string{"a", "b", "channel_occupied ", "member_added ann"})
		messages := slices.DeleteFunc(got, func(e string) bool { return len(e) > 1 })
		require.ElementsMatch(t, []string{"a", "b"}, messages, "each once")
	})
}

// Events do not wait for a copy on a gateway that has crashed.
func TestCrashedFollowersDelayNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second, box := startPair(t)
		second.crash()
		first.say("a")
		require.Equal(t, []string{"a"}, box.take(5*time.Second))
	})
}

// The other gateways soon know what was delivered, so that they do not repeat it.
func TestDeliveredEventsAreNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, _, box := startPair(t)
		time.Sleep(beat / 4) // between two beats
		first.say("a")
		require.Equal(t, []string{"a"}, box.take(beat/2))
		p, _ := first.journal.heartbeat()
		require.Equal(t, map[string]uint64{"a": 1}, p.Delivered, "all gateways know a webhook by its key")
		first.crash()
		require.Empty(t, box.take(20*time.Second))
	})
}

// If the leader crashes before it has copied another gateway's message, that gateway still has it.
func TestMessagesSurviveTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second, box := startPair(t)
		second.say("a")
		time.Sleep(gather + gather/2) // the leader gathers for as long as the follower
		synctest.Wait()
		first.crash()
		require.Equal(t, []string{"a"}, box.take(20*time.Second))
	})
}

// A stopping gateway delivers what it has.
func TestLastEventsAreDelivered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, box := startLeader(t)
		n.say("a")
		begin := time.Now()
		n.stop()
		require.Less(t, time.Since(begin), settleTime, "it stops once nothing is left")
		require.Equal(t, []string{"a"}, box.take(0))
	})
}

// The sender of a report keeps its messages unless the leader has taken them.
func TestRefusedReports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, follower, _ := startPair(t)
		_, err := follower.opts.Answers[string(askReport)](t.Context(), "", []byte(`{"messages":[{"id":"a"}]}`))
		require.ErrorIs(t, err, errNotReady)
		_, err = leader.opts.Answers[string(askReport)](t.Context(), "", []byte("{"))
		require.ErrorContains(t, err, "unexpected end of JSON input")
		require.Contains(t, leader.log.String(), "this gateway now sends the webhooks")
		require.Empty(t, follower.log.String())
	})
}

// Events don't wait for the next beat, even if they take several pushes. Only the leader's beats go
// to all gateways.
func TestEventsBetweenTwoBeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, follower, box := startPair(t)
		time.Sleep(beat / 10)
		leader.broadcasts.Store(0)
		follower.broadcasts.Store(0)
		follower.say("a")
		require.Equal(t, []string{"a"}, box.take(beat/4))

		box.setDown(true)
		for range 2 {
			leader.Publish("large", "r", "ann", Message{Payload: bytes.Repeat([]byte("1"), maxPushBytes)})
		}
		require.Empty(t, box.take(beat/4))
		require.EqualValues(t, 3, follower.journal.state().Next)
		time.Sleep(beat)
		require.Equal(t, []int64{1, 0}, []int64{leader.broadcasts.Load(), follower.broadcasts.Load()})
	})
}

// Ann moves between two gateways. Only a gateway that is just starting sees her leave before she
// joins again.
func TestAStartingGatewayGetsNoPresenceRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, box := startLeader(t)
		leader.net.see(hub.OpJoin, "ann")
		require.Len(t, box.take(keepFor+beat/2), 2)
		leader.say("m") // the journal forgets the join
		require.Len(t, box.take(beat), 1)
		follower := leader.net.start(t, box.receive(t))
		time.Sleep(beat)
		follower.hub.ApplyRemote(99, hub.Delta{Op: hub.OpJoin, Channel: "r", Member: "ann"})
		require.Empty(t, box.take(2*mismatchAfter))
		leader.stop()
		require.Empty(t, box.take(2*silence))
	})
}
