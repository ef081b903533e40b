package history

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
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

func testTheKeyOfATurnOutlastsTheMemory(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	key := func(name, writer string) string { return dedupe.WithBody(strings.Repeat(name, 130), writer) }
	check := func(from, key string) [2]bool {
		repeats, partial := k.RepeatsStoredTurn(t.Context(), "r", from, key)
		return [2]bool{repeats, partial}
	}
	payload, err := message.Opening(nil)
	require.NoError(t, err)
	opts := hub.PublishOptions{MID: "turn", From: "ann", Key: key("k", "first"), Lease: lease}
	_, err = k.hub.Publish("r", hub.TypeTurn, payload, opts)
	require.NoError(t, err)
	k.archive()
	require.Zero(t, check("ann", key("k", "first")), "a retry")
	require.NoError(t, k.change("turn", payload))
	k.archive()
	k.work(40 * time.Minute)
	require.False(t, k.RepeatsTurn("r", "ann", key("k", "second")), "the memory still has it")

	require.Equal(t, [2]bool{true, false}, check("ann", key("k", "first")))
	require.Equal(t, [2]bool{true, false}, check("ann", key("k", "second")))
	require.Zero(t, check("ann", key("x", "first")))
	require.Equal(t, [2]bool{true, false}, check("bob", key("k", "first")))
	server.SQL("ALTER TABLE starling.messages RENAME TO away")
	require.Equal(t, [2]bool{false, true}, check("ann", key("x", "first")))
	server.SQL("ALTER TABLE starling.away RENAME TO messages")
}
