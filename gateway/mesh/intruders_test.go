package mesh

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/hub"
)

// awaitMetric waits until a metric has reached a value.
func (n *node) awaitMetric(t testing.TB, atLeast int, name string, labels ...string) {
	t.Helper()
	await(t, func() string {
		if got := n.metric(t, name, labels...); got < atLeast {
			return fmt.Sprintf("%s of %s is %d, want at least %d", name, n.name, got, atLeast)
		}
		return ""
	})
}

// logged counts the log lines at warn level that contain all words.
func (n *node) logged(words ...string) int {
	count := 0
	for l := range strings.Lines(n.log.String()) {
		matches := strings.Contains(l, "level=WARN")
		for _, w := range words {
			matches = matches && strings.Contains(l, w)
		}
		if matches {
			count++
		}
	}
	return count
}

// Two clusters whose join lists name each other's gateways never merge, even if they share a key.
func TestOtherClustersNeverMerge(t *testing.T) {
	withCluster(t, "x1 x2 y1 y2", func(t *testing.T, c *cluster) {
		c.edit = func(cfg *Config) { cfg.Cluster = cfg.Node[:1] }
		var nodes []*node
		for _, name := range c.names {
			n := c.boot(name)
			n.join(t, "room", name)
			nodes = append(nodes, n)
		}
		for _, n := range nodes {
			n.awaitMetric(t, 3, "starling_mesh_refused_total", "reason=gossip_wrong_label")
			await(t, func() string {
				if peers := n.mesh.Status().Peers; len(peers) != 1 || !peers[0].InStep || peers[0].Node[:1] != n.name[:1] {
					return fmt.Sprintf("peers of %s: %+v", n.name, peers)
				}
				return ""
			})
			require.Equal(t, 1, n.logged("gossip refused", "wrong_label"), "all come from the same address")
		}
		require.Equal(t, []string{"x1", "x2"}, nodes[0].presence("room"))
		require.Equal(t, []string{"y1", "y2"}, nodes[3].presence("room"))

		// A gateway of one cluster takes over the address of a gateway of the other.
		nodes[1].kill()
		cfg := c.config("y1")
		cfg.Node, cfg.Bind, cfg.Tuning.Network = "y3", c.addrs["x2"], c.net.of("y3")
		third := c.bootWith(cfg)
		await(t, func() string {
			if got := fmt.Sprint(third.presence("room")); got != "[y1 y2]" {
				return got
			}
			return ""
		})
		before := nodes[0].metric(t, "starling_mesh_refused_total", "reason=gossip_wrong_label")
		nodes[0].awaitMetric(t, before+3, "starling_mesh_refused_total", "reason=gossip_wrong_label")
		for _, p := range nodes[0].mesh.Status().Peers {
			require.Equal(t, nodes[1].boot.String(), p.Boot, "only the boot that is gone may still be known")
		}
		third.kill()
	})
}

// intrude dials a node's link port as a boot of a given cluster, and returns the sender.
func intrude(t *testing.T, n *node, cluster string, keys []keyring.Key, versions link.VersionRange) *link.Sender {
	boot := hub.Boot(0x666)
	ring, err := keyring.New(keyring.Identity{Cluster: cluster, Boot: boot}, keys)
	require.NoError(t, err)
	s, err := link.NewSender(link.SenderConfig{
		Self: link.Self{
			Cluster: cluster, Boot: boot, Node: "mallory", Advertise: "127.0.0.1:1", Versions: versions,
		},
		Peer: n.boot, TLS: func() *tls.Config { return ring.ClientConfig(n.boot) }, Timing: fastTiming(),
		Dial: func(ctx context.Context) (net.Conn, error) {
			return n.cluster.net.inner.Dial(ctx, n.mesh.self.Advertise)
		},
	})
	require.NoError(t, err)
	s.Start()
	t.Cleanup(s.Close)
	return s
}

func awaitSender(t *testing.T, s *link.Sender, state link.State) {
	t.Helper()
	await(t, func() string {
		if got := s.Status(); got.State != state {
			return fmt.Sprintf("sender is %v (%v), want %v", got.State, got.Err, state)
		}
		return ""
	})
}

func TestLinkStrangers(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b")
		a := nodes[0]
		awaitSender(t, intrude(t, a, "test", []keyring.Key{keyring.NewKey()}, link.VersionRange{}), link.StateUntrusted)
		awaitSender(t, intrude(t, a, "other", c.keys, link.VersionRange{}), link.StateUntrusted)
		awaitSender(t, intrude(t, a, "test", c.keys, link.VersionRange{Min: 7, Max: 9}), link.StateVersionMismatch)
		a.awaitMetric(t, 3, "starling_mesh_refused_total", "reason=version")
		require.Equal(t, 1, a.logged("link refused", "reason=version", "speaks 7 to 9"))
		require.Zero(t, a.metric(t, "starling_mesh_links", "direction=in")-1)
		require.Len(t, a.mesh.Status().Peers, 1, "a stranger must not become a peer")
	})
}

// Plain text and empty connections are refused, counted and logged once. The cluster is not
// affected.
func TestGarbage(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "a", "b")
	nodes := c.start("a", "b")
	a := nodes[0]
	tcp := func(text string) {
		conn, err := net.Dial("tcp", c.addrs["a"].String())
		require.NoError(t, err)
		_, err = conn.Write([]byte(text))
		require.NoError(t, err)
		_ = conn.SetReadDeadline(time.Now().Add(patience))
		for err == nil {
			_, err = conn.Read(make([]byte, 1024))
		}
		require.NoError(t, conn.Close())
	}
	udp, err := net.Dial("udp", c.addrs["a"].String())
	require.NoError(t, err)
	defer func() { _ = udp.Close() }()
	label := func(s string) string { return "\xf4" + string(rune(len(s))) + s }
	for range 5 {
		tcp("GET / HTTP/1.1\r\n\r\n")
		tcp("\xd7GET / HTTP/1.1\r\n\r\n")
		tcp("\x06 a push and pull without a label" + strings.Repeat("x", 100))
		tcp(label("test") + "\x06 a push and pull without encryption" + strings.Repeat("x", 100))
		for _, text := range []string{
			"garbage",
			label("test") + "\x01garbage that is not encrypted" + strings.Repeat("x", 100),
			label("other") + "x",
		} {
			_, err := udp.Write([]byte(text))
			require.NoError(t, err)
		}
	}
	a.awaitMetric(t, 5, "starling_mesh_streams_dropped_total", "reason=garbage")
	a.awaitMetric(t, 5, "starling_mesh_refused_total", "reason=plaintext")
	a.awaitMetric(t, 5, "starling_mesh_refused_total", "reason=gossip_plaintext")
	a.awaitMetric(t, 5, "starling_mesh_refused_total", "reason=gossip_wrong_label")
	a.awaitMetric(t, 1, "starling_mesh_refused_total", "reason=gossip_bad_key")
	for _, words := range [][]string{
		{"link refused", "reason=plaintext"},
		{"gossip refused", "reason=plaintext"},
		{"gossip refused", "reason=wrong_label"},
		{"gossip refused", "reason=bad_key"},
	} {
		require.Equal(t, 1, a.logged(words...), words)
	}
	nodes[1].join(t, "room", "bob")
	c.awaitPresence(t, "room", "bob")
}
