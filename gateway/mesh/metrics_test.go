package mesh

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
)

func TestPublishesAreTimed(t *testing.T) {
	withPair(t, func(t *testing.T, _ *world, a, b *simNode, _ *client) {
		b.enter(t, "bob")
		time.Sleep(time.Second)
		a.publish(t, "hello")
		time.Sleep(time.Second)
		require.Equal(t, 1, a.metric(t, "publish_ack_seconds"))
	})
}

func TestGauges(t *testing.T) {
	withPair(t, func(t *testing.T, w *world, a, b *simNode, _ *client) {
		crashed := w.start()
		time.Sleep(5 * time.Second)
		crashed.stop(false)
		time.Sleep(time.Second)
		a.found(99, roster.Sighting{Node: "x", Address: nowhere})
		p := a.peers.get(b.cfg.Boot)
		p.UnlinkedIn(wire.Messages)
		synctest.Wait()

		require.Regexp(t, `msg="peer lost" peer=g3 boot=\w+ quiet=[\d.]+m?s grace=`, a.log.String())
		families, err := a.metrics.Gather()
		require.NoError(t, err)
		for _, f := range families {
			require.Contains(t, f.GetHelp(), " ", "%s needs a description", f.GetName())
		}

		get := func(name string, labels ...string) int { return a.metric(t, name, labels...) }
		for _, state := range []string{"live", "orphan", "none"} {
			require.Equal(t, 1, get("peers", "state="+state), state)
		}
		require.Equal(t, []int{0, 1}, []int{get("links", "direction=in"), get("links", "direction=out")})
		require.Equal(t, 1, get("peers_in_step"))
		state, publish := get("queue_bytes", "class=state"), get("queue_bytes", "class=publish")
		for _, f := range []struct {
			lane  wire.Lane
			class link.Class
			bytes int
		}{
			{wire.Presence, link.ClassState, 100},
			{wire.Messages, link.ClassState, 10},
			{wire.Messages, link.ClassPublish, 1000},
		} {
			_, err := p.lanes[f.lane].sender.Enqueue(f.class, 0xbf, make([]byte, f.bytes))
			require.NoError(t, err)
		}
		require.Equal(t, 110+2*link.FrameOverhead, get("queue_bytes", "class=state")-state)
		require.Equal(t, 1000+link.FrameOverhead, get("queue_bytes", "class=publish")-publish)
	})
}
