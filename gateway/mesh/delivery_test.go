package mesh

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// A tally checks that a client receives all publishes, in order and without duplicates. Publishes
// have the form "<publisher> <number>", with numbers starting at 1.
type tally struct {
	mu     sync.Mutex
	last   map[string]int
	faults []string
	gaps   int
}

// watchTally makes a client check the publishes that it receives.
func watchTally(c *client) *tally {
	x := &tally{last: make(map[string]int)}
	c.watch = x.see
	return x
}

func (x *tally) see(e *hub.Event) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if e.Type == hub.TypeGap {
		x.gaps++
	}
	if e.Type != "chat" {
		return
	}
	var text, publisher string
	var n int
	if err := json.Unmarshal(e.Payload, &text); err != nil {
		x.faults = append(x.faults, err.Error())
	}
	if _, err := fmt.Sscan(text, &publisher, &n); err != nil {
		x.faults = append(x.faults, err.Error())
	}
	if n != x.last[publisher]+1 {
		x.faults = append(x.faults, fmt.Sprintf("%q after %d", text, x.last[publisher]))
	}
	x.last[publisher] = n
}

// missing returns which of count publishes from each publisher have not arrived yet.
func (x *tally) missing(publishers []string, count int) string {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, p := range publishers {
		if x.last[p] < count {
			return fmt.Sprintf("%d of %d publishes from %s", x.last[p], count, p)
		}
	}
	return ""
}

func (x *tally) requireClean(t *testing.T) {
	t.Helper()
	x.mu.Lock()
	defer x.mu.Unlock()
	require.Empty(t, x.faults)
	require.Zero(t, x.gaps, "nothing was lost, so no gap")
}

// A publish reaches every eligible connection of three gateways exactly once and in its publisher's
// order, while links are reset at random, even in the middle of frames.
func TestPublishesArriveOnceAndInOrder(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		const perPublisher = 100
		nodes := c.start("a", "b", "c")
		channels := []string{"room", "lobby"}
		var publishers []string
		tallies := map[string][]*tally{}
		for _, n := range nodes {
			publishers = append(publishers, n.name+"1", n.name+"2")
			for _, channel := range channels {
				for i := range 2 {
					client := n.connect(fmt.Sprintf("reader-%s-%d", n.name, i))
					tallies[channel] = append(tallies[channel], watchTally(client))
					r := n.enter(t, channel, client)
					require.True(t, n.mesh.AwaitInterest(t.Context(), channel, r.InterestSeq))
				}
			}
		}

		calm := c.net.storm(10*time.Millisecond, 0.1)
		var publishing sync.WaitGroup
		for i, p := range publishers {
			n := nodes[i/2]
			publishing.Go(func() {
				for k := range perPublisher {
					for _, channel := range channels {
						n.publish(t, channel, p, fmt.Sprintf("%s %d %s", p, k+1, strings.Repeat("x", 100)))
					}
					time.Sleep(4 * time.Millisecond)
				}
			})
		}
		publishing.Wait()
		calm()
		for _, channel := range channels {
			for _, x := range tallies[channel] {
				await(t, func() string { return x.missing(publishers, perPublisher) })
				x.requireClean(t)
			}
		}
		resets := 0
		for _, n := range nodes {
			require.Zero(t, n.metric(t, "starling_mesh_publishes_dropped_total"))
			require.Zero(t, n.metric(t, "starling_mesh_checkpoint_mismatches_total"))
			require.Zero(t, n.metric(t, "starling_mesh_link_resets_total"), "a connection that breaks loses no stream")
			for _, p := range n.mesh.peers.all() {
				resets += int(p.lanes[wire.Messages].sender.Stats().Connections)
			}
		}
		require.Greater(t, resets, 6, "links were reset")
	})
}

// Every gateway learns the message id that belongs to a key. A key that does not fit into the queue
// is dropped.
func TestKeysCarryTheMessageID(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, _ *client) {
		_, err := b.hub.Join("crowded", "bob", newClient("d", "bob"), hub.JoinOptions{})
		require.NoError(t, err)
		time.Sleep(time.Second)
		publish := func(channel, key string) {
			_, err := a.hub.Publish(channel, "chat", nil, hub.PublishOptions{From: "ann", MID: "id of " + key, Key: key})
			require.NoError(t, err)
		}
		publish("crowded", "k1")
		publish("empty", "k2")
		queue := a.peers.get(b.cfg.Boot).lanes[wire.Messages].sender
		queue.SetBudget(link.ClassPublish, 0)
		publish("empty", "k3")
		require.Equal(t, 1, a.metric(t, "publish_keys_dropped_total"))
		time.Sleep(time.Second)
		for _, k := range []struct{ channel, key, first string }{
			{"crowded", "k1", "id of k1"}, {"empty", "k2", "id of k2"}, {"empty", "k3", "retry"},
		} {
			first, _ := b.local.Remember("ann", k.channel, k.key, "retry")
			require.Equal(t, k.first, first)
		}
	})
}

func TestThreeGatewaysAreOne(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a", "b", "c")
	nodes := c.start("a", "b", "c")
	a, b, cc := nodes[0], nodes[1], nodes[2]
	ann := a.join(t, "room", "ann")
	bob := b.join(t, "room", "bob")
	c.awaitPresence(t, "room", "ann", "bob")
	awaitLine(t, ann, "join room bob")
	b.publish(t, "room", "bob", "hi")
	awaitLine(t, ann, `chat room "hi"`)
	awaitLine(t, bob, `chat room "hi"`)
	require.Zero(t, cc.metric(t, "starling_mesh_publishes_in_total"), "c has no subscribers")
	require.Equal(t, 1, b.metric(t, "starling_mesh_publishes_out_total"))
	require.Contains(t, a.mesh.peers.get(b.boot).HeardAt().String(), "m=", "independent of the wall clock")
}
