package mesh

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
)

// Once every peer has applied the interest of a join, the connection receives every publish
// accepted anywhere. The test uses many new channels while links are reset. A new gateway that
// publishes immediately may be too early for connections that joined before the others knew it.
// Those get a gap event.
func TestPublishArrivesAfterCompleteJoin(t *testing.T) {
	withCluster(t, "a b c d", func(t *testing.T, c *cluster) {
		const channels, workers = 120, 4
		nodes := c.start("a", "b", "c")
		calm := c.net.storm(20*time.Millisecond, 0.05)
		var mu sync.Mutex
		var late *node
		var group errgroup.Group
		group.SetLimit(workers)
		for i := range channels {
			if i == channels/3 {
				d := c.boot("d")
				mu.Lock()
				late = d
				mu.Unlock()
			}
			group.Go(func() error {
				channel := fmt.Sprintf("c%d", i)
				reader := nodes[1].join(t, channel, "reader")
				seq := nodes[1].enter(t, channel, reader).InterestSeq
				require.True(t, nodes[1].mesh.AwaitInterest(t.Context(), channel, seq))
				nodes[0].publish(t, channel, "a", "from a")
				nodes[2].publish(t, channel, "c", "from c")
				mu.Lock()
				newcomer := late
				mu.Unlock()
				if newcomer != nil {
					newcomer.publish(t, channel, "d", "from d")
				}
				await(t, func() string {
					lines, _ := reader.seen()
					if slices.Contains(lines, fmt.Sprintf(`chat %s "from a"`, channel)) &&
						slices.Contains(lines, fmt.Sprintf(`chat %s "from c"`, channel)) &&
						(newcomer == nil || slices.Contains(lines, fmt.Sprintf(`chat %s "from d"`, channel)) ||
							slices.Contains(lines, fmt.Sprintf("gap %s d", channel))) {
						return ""
					}
					return fmt.Sprintf("%s in %s got %q", reader.id, channel, lines)
				})
				lines, _ := reader.seen()
				for _, l := range lines {
					require.False(t, strings.HasPrefix(l, "gap") && l != fmt.Sprintf("gap %s d", channel), "%q", lines)
				}
				reader.close()
				return nil
			})
		}
		require.NoError(t, group.Wait())
		calm()
	})
}

// Two gateways publish from their first moment on, to clients that joined before the gateways knew
// each other.
func TestFirstContactIsCoveredByAGap(t *testing.T) {
	withCluster(t, "a b", func(t *testing.T, c *cluster) {
		c.net.cut("a", "b", cut{silent: true, gossip: true})
		a, b := c.boot("a"), c.boot("b")
		early := b.join(t, "room", "bob")
		require.True(t, b.mesh.AwaitInterest(t.Context(), "room", 1), "b has no peers")
		a.publish(t, "room", "ann", "lost")
		c.net.heal("a", "b")
		awaitLine(t, early, "gap room a")
		c.awaitInSync()
		a.publish(t, "room", "ann", "arrives")
		awaitLine(t, early, `chat room "arrives"`)
		require.Zero(t, early.count(`chat room "lost"`))
	})
}

// A gateway that has published nothing causes no gap.
func TestFirstContactOfANewcomerIsSilent(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b")
		client := nodes[0].join(t, "room", "ann")
		nodes[0].publish(t, "room", "ann", "hello")
		c.start("c")
		c.awaitPresence(t, "room", "ann")
		nodes[1].publish(t, "room", "bob", "end")
		awaitLine(t, client, `chat room "end"`)
		require.Zero(t, client.count("gap room c"))
		require.Zero(t, client.count("gap room b"))
	})
}
