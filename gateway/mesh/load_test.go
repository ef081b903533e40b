package mesh

import (
	"encoding/hex"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestLoadIsEncodedWhole(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		count := rapid.IntRange(0, 1<<31-1)
		want := Load{
			Connections: count.Draw(t, "connections"), Headroom: count.Draw(t, "headroom"),
			AcceptPerSecond: count.Draw(t, "accept"), Shed: count.Draw(t, "shed"),
		}
		body := encodeLoad(want)
		got, err := parseLoad(append(body, 1, 2, 3)) // later releases may append fields
		require.NoError(t, err)
		require.Equal(t, want, got)
		_, err = parseLoad(body[:3])
		require.ErrorContains(t, err, "reading a load")
	})
}

func TestLoadOutOfRangeIsCut(t *testing.T) {
	require.Equal(t, []byte{0, 0, 7, 0}, encodeLoad(Load{Connections: -1, Headroom: -5, AcceptPerSecond: 7}))
	l, err := parseLoad([]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1, 0, 0, 0})
	require.NoError(t, err)
	require.Equal(t, 1<<31-1, l.Connections)
}

// An unchanged load is repeated, because a link that was restarted may have lost it.
func TestLoadIsRepeated(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, _ *client) {
		load := &a.peers.get(b.cfg.Boot).load
		for first := load.Load(); load.Load() == first; {
			time.Sleep(10 * time.Millisecond)
		}
		last := load.Load()
		time.Sleep((repeatLoad - 1) * time.Second)
		require.Same(t, last, load.Load())
		time.Sleep(1100 * time.Millisecond)
		require.NotSame(t, last, load.Load())

		serving := func() bool { return (*discoveryHost)(a.Mesh).Gateways()[0].Serving }
		require.False(t, serving())
		b.local.setLoad(Load{AcceptPerSecond: 1})
		time.Sleep(1100 * time.Millisecond)
		require.True(t, serving(), "a new load is sent at once")
	})
}

func TestLoadIsSentToNewLinks(t *testing.T) {
	withPair(t, func(t *testing.T, w *world, a, b *simNode, _ *client) {
		load := &a.peers.get(b.cfg.Boot).load
		for first := load.Load(); load.Load() == first; {
			time.Sleep(10 * time.Millisecond)
		}
		load.Store(nil)
		b.refuse(true) // otherwise a would call back
		w.net.block(b.name, a.name, 1500*time.Millisecond)
		time.Sleep(3500 * time.Millisecond)
		require.NotNil(t, load.Load())
	})
}

func TestPeersKnowEachOthersLoad(t *testing.T) {
	withCluster(t, "a b c", func(t *testing.T, c *cluster) {
		nodes := c.start("a", "b", "c")
		tell := func(n *node, load Load) {
			n.local.setLoad(load)
			for _, other := range nodes {
				if other == n {
					continue
				}
				await(t, func() string {
					p, _ := other.peer(n.boot)
					if p.Load == nil || *p.Load != load {
						return fmt.Sprintf("%v knows %v of %v, want %v", other.name, p.Load, n.name, load)
					}
					return ""
				})
			}
		}
		for i, n := range nodes {
			tell(n, Load{Connections: i, Headroom: 100 - i, AcceptPerSecond: 10})
		}
		began := time.Now()
		tell(nodes[0], Load{})
		tell(nodes[0], Load{Connections: 5})
		require.Less(t, time.Since(began), 20*nodes[0].cfg.Tuning.Load)
	})
}

// Loads are exchanged between releases, so changing their bytes breaks the mesh's wire format.
func TestLoadFormat(t *testing.T) {
	require.Equal(t, "2ac801e80705", hex.EncodeToString(
		encodeLoad(Load{Connections: 42, Headroom: 200, AcceptPerSecond: 1000, Shed: 5})))
}

func FuzzParseLoad(f *testing.F) {
	f.Add(encodeLoad(Load{Connections: 42, Headroom: 200, AcceptPerSecond: 1000}))
	f.Fuzz(func(t *testing.T, body []byte) {
		l, err := parseLoad(body)
		if err != nil {
			return
		}
		require.GreaterOrEqual(t, min(l.Connections, l.Headroom, l.AcceptPerSecond), 0)
		again, err := parseLoad(encodeLoad(l))
		require.NoError(t, err)
		require.Equal(t, l, again)
	})
}

func TestPeersShareTheBudget(t *testing.T) {
	const full = 16 << 20
	for peers, want := range map[int]int{0: full, 1: full, 4: full, 8: full / 2, 1000: minShare} {
		require.Equal(t, want, share(full, peers), "%d peers", peers)
	}
	require.Equal(t, 1000, share(1000, 100), "a small budget is for each peer")
}
