package mesh

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

// awaitConfirmed waits until a node holds no more leaves from before: it reports them in order.
func awaitConfirmed(t require.TestingT, n *node) {
	watcher, next := n.join(t, "other", "watcher"), n.join(t, "other", "next")
	_, err := n.hub.Leave("other", "next", next)
	require.NoError(t, err)
	awaitLine(t, watcher, "leave other next")
}

// moveWhile moves ann from a to b, opening the new connection first, while c lags behind b. It
// returns when c has received her leave from a.
func moveWhile(t testing.TB, a, b, c *node, old *client) {
	b.join(t, "room", "ann")
	old.close()
	await(t, func() string {
		if c.hub.RemoteDigest(a.boot) != (hub.Digest{}) {
			return "c has not heard that ann left a"
		}
		return ""
	})
}

// A gateway whose clients lag holds back publishes from peers, but neither presence nor joins.
func TestBusyGatewayHoldsUpNoPresence(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		c.edit = func(cfg *Config) { cfg.Tuning.InterestTimeout = patience }
		nodes := c.start("a", "b", "c")
		a, b, busy := nodes[0], nodes[1], nodes[2]
		observer := busy.join(t, "room", "observer")
		old := a.join(t, "room", "ann")
		c.awaitPresence(t, "room", "ann", "observer")
		lag := make(chan struct{})
		busy.local.setLag(lag) // each publish waits for a quarter of the silence
		for i := range 5 {
			b.publish(t, "room", "bob", fmt.Sprint(i))
		}
		moveWhile(t, a, b, busy, old)
		awaitConfirmed(t, busy)
		reader := b.connect("cid")
		seq := b.enter(t, "new", reader).InterestSeq
		require.True(t, b.mesh.AwaitInterest(t.Context(), "new", seq), "the join is complete")
		require.Zero(t, observer.count(`chat room "0"`), "the busy gateway is still busy")
		busy.local.setLag(nil)
		close(lag)
		awaitLine(t, observer, `chat room "4"`)
		require.Zero(t, observer.count("leave room ann"))
	})
}

// Publishes over the HTTP API reach channels that have no connections on the accepting gateway. If
// it crashes, their readers get a gap event. So do readers whose message is not repeated by a retry
// with the same key.
func TestCrashIsAGapInEveryChannel(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b", "c")
		a, b, far := nodes[0], nodes[1], nodes[2]
		near, reader := b.join(t, "news", "bob"), far.join(t, "news", "cid")
		c.awaitPresence(t, "news", "bob", "cid")
		c.net.cut("a", "c", linksOnly)
		opts := hub.PublishOptions{From: "api", Key: "k"}
		a.publishWith(t, "news", "important", opts)
		awaitLine(t, near, `chat news "important"`)
		a.kill()
		c.net.heal("a", "c")
		_, duplicate := b.local.Remember("api", "news", "k", "second")
		require.True(t, duplicate, "the client's retry changes nothing")
		awaitLine(t, reader, "gap news a")
		require.Zero(t, reader.count(`chat news "important"`))
	})
}
