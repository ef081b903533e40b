package history

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/dedupe"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

func TestTheKeyOfATurnOutlastsOtherKeys(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 2)
		key := func(name, writer string) string { return dedupe.WithBody(strings.Repeat(name, 130), writer) }
		payload, err := message.Opening(nil)
		require.NoError(t, err)
		opts := hub.PublishOptions{MID: "m", From: "ann", Key: key("k", "first"), Lease: lease}
		_, err = w.nodes[0].hub.Publish("r", hub.TypeTurn, payload, opts)
		require.NoError(t, err)
		w.run(time.Second)
		require.False(t, w.nodes[1].RepeatsTurn("r", "ann", key("k", "first")), "a retry")
		w.run(dedupe.TTL)
		for _, n := range w.nodes {
			require.True(t, n.RepeatsTurn("r", "ann", key("k", "first")))
			require.True(t, n.RepeatsTurn("r", "ann", key("k", "second")))
			require.False(t, n.RepeatsTurn("r", "ann", key("x", "first")))
		}
	})
}
