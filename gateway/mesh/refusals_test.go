package mesh

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/mesh/link"
)

// serve makes a node accept clients, as its gateway does.
func (n *node) serve(t testing.TB) {
	t.Helper()
	awaitReady(t, n)
	n.local.setLoad(Load{AcceptPerSecond: 100})
}

func awaitRefused(t testing.TB, n *node, reason link.Reason) {
	t.Helper()
	await(t, func() string {
		if !n.mesh.Status().Refused || n.metric(t, "starling_mesh_refused_gateways", "reason="+string(reason)) == 0 {
			return fmt.Sprintf("%s waits for %q, refusals: %+v", n.name, n.mesh.Status().Waiting, n.mesh.Status().Refusals)
		}
		return ""
	})
	require.False(t, isReady(n.mesh))
}

// A gateway that cannot connect to the serving ones must not accept clients, and both sides report
// why. The others can still be restarted.
func TestMisconfiguredGatewayIsHeld(t *testing.T) {
	withCluster(t, "a b x", func(t *testing.T, c *cluster) {
		c.edit = func(cfg *Config) { cfg.Timing.BackoffMin, cfg.Timing.BackoffMax = time.Second, time.Second }
		nodes := c.start("a", "b")
		for _, n := range nodes {
			n.serve(t)
		}
		c.versions = link.VersionRange{Min: 7, Max: 9}
		x := c.boot("x")
		c.versions = link.VersionRange{}
		awaitRefused(t, x, link.ReasonVersion)
		nodes[1].awaitMetric(t, 1, "starling_mesh_refused_gateways", "reason=version")
		status := nodes[1].mesh.Status()
		require.Equal(t, Status{Peers: status.Peers, Refusals: []overview.Refusal{{
			Address: c.addrs["x"].String(), Reason: "version",
			Error: "peer refused the link: it speaks link versions 7 to 9, this gateway 1 to 1",
		}}}, status)
		require.False(t, x.mesh.Status().KeysDiffer)
		nodes[0].kill()
		awaitReady(t, c.boot("a"))
		require.False(t, isReady(x.mesh))
	})
}

// When all gateways are restarted one after the other with a new key, the new ones wait until the
// last old one has stopped.
func TestRestartWithANewKey(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b", "c")
		for _, n := range nodes {
			n.serve(t)
		}
		c.keys = []keyring.Key{keyring.NewKey()}
		var started []*node
		for _, n := range nodes {
			for _, s := range started {
				awaitRefused(t, s, link.ReasonBadKey)
			}
			n.kill()
			started = append(started, c.boot(n.name))
		}
		for _, n := range started {
			awaitReady(t, n)
		}
		c.awaitInSync()
	})
}

// A gateway that serves keeps its clients, even if more gateways start with another key.
func TestServingGatewayHoldsOthers(t *testing.T) {
	withCluster(t, "a x y", func(t *testing.T, c *cluster) {
		cfg := c.config("a")
		cfg.Join = nil
		c.bootWith(cfg).serve(t)
		c.keys = []keyring.Key{keyring.NewKey()}
		x, y := c.boot("x"), c.boot("y")
		time.Sleep(200 * time.Millisecond)
		awaitRefused(t, x, link.ReasonBadKey)
		awaitRefused(t, y, link.ReasonBadKey)
	})
}

// A gateway that only answers on the links may still be starting. That delays this one, but is not
// reported as a refusal.
func TestStartingGatewayIsNoRefusal(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		c.net.cut("a", "b", gossipOnly)
		a, b := c.boot("a"), c.boot("b")
		time.Sleep(100 * time.Millisecond)
		waiting := "cannot connect to the gateway at " + a.mesh.self.Advertise + ": it is still starting"
		require.Equal(t, Status{Waiting: waiting, Peers: []overview.Peer{}}, b.mesh.Status())
	})
}
