package mesh

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// quickDelays are the delays of a key rotation.
var quickDelays = keyring.Delays{Primary: 500 * time.Millisecond, Drop: time.Second}

// A keyFile belongs to one gateway. Each kubelet updates its copy at its own time.
type keyFile struct {
	t    testing.TB
	path string
}

func (f keyFile) write(text string) {
	require.NoError(f.t, os.WriteFile(f.path+".new", []byte(text), 0o600))
	require.NoError(f.t, os.Rename(f.path+".new", f.path))
}

func (f keyFile) put(keys ...keyring.Key) {
	var b strings.Builder
	for _, k := range keys {
		b.WriteString(k.Encode() + "\n")
	}
	f.write(b.String())
}

// bootKeyed boots a node with its own key file.
func (c *cluster) bootKeyed(name string, keys ...keyring.Key) (*node, keyFile) {
	c.t.Helper()
	f := keyFile{c.t, filepath.Join(c.t.TempDir(), "keys")}
	f.put(keys...)
	cfg := c.config(name)
	ring, err := keyring.NewWithDelays(keyring.Identity{Cluster: cfg.Cluster, Boot: cfg.Boot}, keys, c.delays)
	require.NoError(c.t, err)
	cfg.Keys = ring
	n := c.bootWith(cfg)
	follower := keyring.NewFollower(keyring.FollowerConfig{
		Path: f.path, Keys: ring, Interval: 20 * time.Millisecond, Logger: newLogger(&n.log), Registerer: n.metrics,
	})
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() { follower.Run(ctx) })
	c.t.Cleanup(func() { cancel(); following.Wait() })
	return n, f
}

func idsOf(keys ...keyring.Key) []string {
	var ids []string
	for _, k := range keys {
		ids = append(ids, k.ID())
	}
	return ids
}

func awaitKeys(t testing.TB, n *node, keys ...keyring.Key) {
	t.Helper()
	await(t, func() string {
		if got := n.cfg.Keys.IDs(); !slices.Equal(got, idsOf(keys...)) {
			return fmt.Sprintf("%s accepts %v, want %v", n.name, got, idsOf(keys...))
		}
		return ""
	})
}

// A stream publishes "<node> <number>" to the channel "room" until it is stopped.
type stream struct {
	name string
	once sync.Once
	stop chan struct{}
	done chan struct{}
	sent atomic.Int64
	err  error
}

func (n *node) streamPublishes() *stream {
	s := &stream{name: n.name, stop: make(chan struct{}), done: make(chan struct{})}
	go func() {
		defer close(s.done)
		for s.err == nil {
			select {
			case <-s.stop:
				return
			case <-time.After(10 * time.Millisecond):
				s.err = n.tryPublish("room", n.name, fmt.Sprintf("%s %d", n.name, s.sent.Add(1)))
			}
		}
	}()
	n.cluster.t.Cleanup(s.halt)
	return s
}

// halt stops the stream. It can be called more than once.
func (s *stream) halt() {
	s.once.Do(func() { close(s.stop) })
	<-s.done
}

func (s *stream) end(t testing.TB) {
	t.Helper()
	s.halt()
	require.NoError(t, s.err)
}

// A listener checks that it receives every publish of each stream exactly once, starting with the
// first that it has received.
type listener struct {
	mu     sync.Mutex
	last   map[string]int64
	faults []string
}

// listen joins a listener in the same way as a gateway: the reply to the join waits until the peers
// know the interest.
func (n *node) listen(t testing.TB) *listener {
	t.Helper()
	x := &listener{last: make(map[string]int64)}
	c := n.connect("listener-" + n.name)
	c.watch = x.see
	joined := n.enter(t, "room", c)
	require.True(t, n.mesh.AwaitInterest(t.Context(), "room", joined.InterestSeq))
	return x
}

func (x *listener) see(e *hub.Event) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if e.Type == hub.TypeGap {
		// When two gateways first connect, a gap event covers earlier publishes. It only counts if
		// the listener has already received something.
		var gap struct{ Gateway string }
		if err := json.Unmarshal(e.Payload, &gap); err != nil || x.last[gap.Gateway] != 0 {
			x.faults = append(x.faults, "gap of "+gap.Gateway)
		}
	}
	if e.Type != "chat" {
		return
	}
	var text, name string
	var number int64
	_ = json.Unmarshal(e.Payload, &text)
	_, _ = fmt.Sscan(text, &name, &number)
	if last, ok := x.last[name]; ok && number != last+1 {
		x.faults = append(x.faults, fmt.Sprintf("%q after %d", text, last))
	}
	x.last[name] = number
}

// awaitHeard waits until the listener has received a publish of the stream. From then on, it must
// not miss any.
func (x *listener) awaitHeard(t testing.TB, s *stream) {
	t.Helper()
	await(t, func() string {
		x.mu.Lock()
		defer x.mu.Unlock()
		if x.last[s.name] == 0 {
			return "nothing comes from " + s.name
		}
		return ""
	})
}

// requireAll waits until the listener has received the last publish of each stream.
func (x *listener) requireAll(t testing.TB, streams ...*stream) {
	t.Helper()
	for _, s := range streams {
		await(t, func() string {
			x.mu.Lock()
			defer x.mu.Unlock()
			if x.last[s.name] != s.sent.Load() {
				return fmt.Sprintf("%d of %d publishes from %s", x.last[s.name], s.sent.Load(), s.name)
			}
			return ""
		})
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	require.Empty(t, x.faults)
}

// A key is replaced in two steps while all gateways publish. Invalid key files appear in between,
// and each gateway reads the file at its own time. Nothing is lost, no gateway is considered dead,
// and in the end the old key is refused.
func TestKeyRotationUnderLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("a load test")
	}
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		old, next := keyring.NewKey(), keyring.NewKey()
		var nodes []*node
		var files []keyFile
		for _, name := range c.names {
			n, f := c.bootKeyed(name, old)
			nodes, files = append(nodes, n), append(files, f)
		}
		c.awaitInSync()
		var streams []*stream
		var listeners []*listener
		for _, n := range nodes {
			listeners = append(listeners, n.listen(t))
		}
		for _, n := range nodes {
			streams = append(streams, n.streamPublishes())
		}
		for i, f := range files {
			f.put(next, old)
			awaitKeys(t, nodes[i], old, next)
		}
		for i, n := range nodes {
			awaitKeys(t, n, next, old)
			files[i].write("garbage\n")
			n.awaitMetric(t, 2, "starling_mesh_keys")
			await(t, func() string {
				if n.metric(t, "starling_mesh_key_file_valid") != 0 {
					return "garbage does not show"
				}
				return ""
			})
			require.Equal(t, idsOf(next, old), n.cfg.Keys.IDs(), "the keys in force stay")
			require.NotContains(t, n.log.String(), "garbage")
		}
		before := nodes[0].mesh.Status()
		for _, f := range files {
			f.put(next)
		}
		for _, n := range nodes {
			awaitKeys(t, n, next)
		}
		c.awaitInSync()
		awaitSender(t, intrude(t, nodes[0], "test", []keyring.Key{old}, link.VersionRange{}), link.StateUntrusted)
		for _, s := range streams {
			s.end(t)
		}
		for i, n := range nodes {
			listeners[i].requireAll(t, streams...)
			require.Zero(t, n.metric(t, "starling_mesh_link_resets_total"), "links resume")
		}
		require.Len(t, nodes[0].mesh.Status().Peers, len(before.Peers))
		for i, p := range before.Peers {
			require.Equal(t, p.Boot, nodes[0].mesh.Status().Peers[i].Boot)
		}
		// Gossip still works with only the new key.
		await(t, func() string {
			for _, n := range nodes {
				for _, p := range n.mesh.peers.all() {
					if !p.IsAlive() {
						return fmt.Sprintf("%s considers %s dead", n.name, p.Node)
					}
				}
			}
			return ""
		})
	})
}

// The Secret is deleted and created again with another key, and all gateways are replaced one by
// one under load. New gateways only have the new key, and running ones read it at different times.
// No gateway accepts clients before it can reach all others.
func TestReplacedKeysAndRollingRestartUnderLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("a load test")
	}
	withCluster(t, "a b c d e f", func(t *testing.T, c *cluster) {
		c.delays.Drop = 2 * patience
		old, next := keyring.NewKey(), keyring.NewKey()
		var nodes []*node
		var files []keyFile
		for _, name := range c.names[:3] {
			n, f := c.bootKeyed(name, old)
			nodes, files = append(nodes, n), append(files, f)
		}
		c.awaitInSync()
		streams, listeners := map[string]*stream{}, map[string]*listener{}
		for _, n := range nodes {
			listeners[n.name] = n.listen(t)
		}
		for _, n := range nodes {
			streams[n.name] = n.streamPublishes()
		}

		files[0].put(next)
		awaitKeys(t, nodes[0], next, old)
		first, _ := c.bootKeyed("d", next)
		await(t, func() string {
			if reason := first.mesh.Status().Waiting; !strings.Contains(reason, "is not signed by a mesh key of this cluster") {
				return reason
			}
			return ""
		})
		await(t, func() string {
			if p, ok := first.peer(nodes[0].boot); !ok || !p.InStep {
				return "the new gateway is not in sync with the one that knows its key"
			}
			return ""
		})
		status := first.mesh.Status()
		require.Equal(t, []bool{true, true}, []bool{status.Refused, status.KeysDiffer})
		require.False(t, isReady(first.mesh), "two gateways do not know its key")
		files[1].put(next)
		awaitKeys(t, nodes[1], next, old)
		require.False(t, isReady(first.mesh), "one gateway does not know its key")
		files[2].put(next)

		started := []*node{first}
		for i, n := range nodes {
			if i > 0 {
				fresh, _ := c.bootKeyed(c.names[3+i], next)
				started = append(started, fresh)
			}
			fresh := started[i]
			awaitReady(t, fresh)
			status = fresh.mesh.Status()
			require.Equal(t, []bool{false, false}, []bool{status.Refused, status.KeysDiffer})
			listeners[fresh.name] = fresh.listen(t)
			for _, o := range nodes[i:] {
				listeners[fresh.name].awaitHeard(t, streams[o.name])
			}
			streams[fresh.name] = fresh.streamPublishes()
			streams[n.name].end(t)
			for _, o := range append(slices.Clone(started), nodes[i+1:]...) {
				listeners[o.name].requireAll(t, streams[n.name])
			}
			n.leave()
		}
		var last []*stream
		for _, n := range started {
			streams[n.name].end(t)
			last = append(last, streams[n.name])
		}
		for _, n := range started {
			listeners[n.name].requireAll(t, last...)
		}
	})
}

// If the other gateways have not read the file's first key yet, a new gateway uses the key that
// they have.
func TestStartInTheMiddleOfARotation(t *testing.T) {
	withCluster(t, "a b late", func(t *testing.T, c *cluster) {
		old, next := keyring.NewKey(), keyring.NewKey()
		a, fileA := c.bootKeyed("a", old)
		b, fileB := c.bootKeyed("b", old)
		c.awaitInSync()
		late, _ := c.bootKeyed("late", next, old)
		awaitReady(t, late)
		c.awaitInSync()
		fileA.put(next, old)
		fileB.put(next, old)
		for _, n := range []*node{a, b, late} {
			awaitKeys(t, n, next, old)
		}
		c.awaitInSync()
	})
}

// The gateways are replaced one by one under load, and the new ones have another key file. They use
// the old key while another gateway needs it.
func TestOtherKeyFileUnderLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("a load test")
	}
	withCluster(t, "a b c d", func(t *testing.T, c *cluster) {
		c.delays = keyring.Delays{Primary: 2 * patience, Drop: 2 * patience}
		old, next := keyring.NewKey(), keyring.NewKey()
		a, _ := c.bootKeyed("a", old)
		b, _ := c.bootKeyed("b", old)
		c.awaitInSync()
		var streams []*stream
		var listeners []*listener
		start := func(name string) *node {
			fresh, _ := c.bootKeyed(name, next)
			require.NoError(t, fresh.cfg.Keys.AcceptOld([]keyring.Key{old}))
			awaitReady(t, fresh)
			listeners = append(listeners, fresh.listen(t))
			for _, s := range streams {
				listeners[len(listeners)-1].awaitHeard(t, s)
			}
			streams = append(streams, fresh.streamPublishes())
			return fresh
		}
		for _, n := range []*node{a, b} {
			streams, listeners = append(streams, n.streamPublishes()), append(listeners, n.listen(t))
		}
		first := start("c")
		require.Equal(t, idsOf(old, next), first.cfg.Keys.IDs(), "a and b only know the old key")
		streams[0].end(t)
		for _, l := range listeners {
			l.requireAll(t, streams[0])
		}
		streams, listeners = streams[1:], listeners[1:]
		a.leave()
		start("d")
		streams[0].end(t)
		for _, l := range listeners {
			l.requireAll(t, streams[0])
		}
		streams, listeners = streams[1:], listeners[1:]
		b.leave()
		c.awaitInSync()
		for _, s := range streams {
			s.end(t)
		}
		for _, l := range listeners {
			l.requireAll(t, streams...)
		}
	})
}

// A new gateway has another key file and also accepts the old key. It drops that key once the last
// gateway without a newer one was removed, however long that takes.
func TestOldKeyIsDroppedAfterTheLastOldGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		defer w.end()
		old, next := w.keys[0], keyring.NewKey()
		a := w.start()
		w.keys = []keyring.Key{next}
		w.edit = func(cfg *Config) {
			var err error
			id := keyring.Identity{Cluster: cfg.Cluster, Boot: cfg.Boot}
			cfg.Keys, err = keyring.NewWithDelays(id, w.keys, keyring.Delays{
				Primary: 3 * time.Second, Drop: 5 * time.Second,
			})
			require.NoError(t, err)
			require.NoError(t, cfg.Keys.AcceptOld([]keyring.Key{old}))
		}
		b := w.start()
		f := keyFile{t, filepath.Join(t.TempDir(), "keys")}
		f.put(next)
		b.run(keyring.NewFollower(keyring.FollowerConfig{Path: f.path, Keys: b.cfg.Keys}).Run)
		b.run(b.followKeys)
		time.Sleep(20 * time.Second)
		require.Equal(t, idsOf(old, next), b.cfg.Keys.IDs())
		require.Equal(t, "live", b.stateOf(a))
		a.stop(true)
		time.Sleep(20 * time.Second)
		require.Equal(t, idsOf(next), b.cfg.Keys.IDs())
	})
}

// A key that is no longer accepted also ends the links that use it, in both directions.
func TestDroppedKeyEndsLinks(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, _ *client) {
		a.run(a.followKeys)
		require.NoError(t, a.cfg.Keys.Set([]keyring.Key{keyring.NewKey()}))
		time.Sleep(2 * time.Second)
		p := a.peers.get(b.cfg.Boot)
		require.False(t, p.isLinkedOut())
		require.Equal(t, []bool{false, false}, []bool{p.IsLinkedIn(wire.Presence), p.IsLinkedIn(wire.Messages)})
	})
}
