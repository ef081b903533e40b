package gateway_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// meshed starts two gateways with some settings and waits until they are connected.
func meshed(t *testing.T, assignments ...string) (a, b *server) {
	t.Helper()
	return meshedWith(t, func(c *gateway.Config) { configure(c, assignments...) })
}

// meshedWith is like meshed, but edit changes the configs.
func meshedWith(t *testing.T, edit func(*gateway.Config)) (a, b *server) {
	t.Helper()
	all := gatewaytest.StartMesh(t, 2, func(c *gateway.Config, o *gateway.Options) {
		edit(c)
		c.Drain.Deregister, c.Drain.Window, c.Presence.DisconnectGrace = "0s", "10s", "5s"
		o.Logger = slog.New(slog.DiscardHandler) // memberlist says something when the test is over already
	})
	return newServer(t, all.Servers[0]), newServer(t, all.Servers[1])
}

func TestEventStreamAcrossGateways(t *testing.T) {
	t.Parallel()
	a, b := meshed(t)
	e := a.follow("member=ann&channel=r", nil)
	e.expect("presence:snapshot")
	require.Nil(t, e.expect(protocol.StreamJoined).get(t, "partial"))
	bob := b.member("bob")
	bob.say(`{"type":"join","id":1,"payload":{"channel":"r"}}`)
	bob.expect("presence:snapshot")
	bob.expect("reply")
	require.Equal(t, "bob", e.expect("presence:join").get(t, "memberId"))
	for i := range 20 {
		bob.say(`{"type":"publish","payload":{"channel":"r","type":"m","payload":%d}}`, i)
	}
	for i := range 20 {
		require.Equal(t, fmt.Sprint(i), string(e.expect("m").Payload))
	}
}

// A draining gateway closes its streams within the window. A client that simply reconnects stays
// present all the time and receives a gap event.
func TestEventStreamMovesFromADrainingGateway(t *testing.T) {
	t.Parallel()
	a, b := meshed(t)
	watcher := b.member("bob")
	watcher.join("r")
	e := a.follow("member=ann&channel=r", nil)
	e.expect("presence:snapshot")
	e.expect(protocol.StreamJoined)
	require.Equal(t, "ann", watcher.expect("presence:join").get(t, "memberId"))
	retry := e.retry

	require.True(t, a.StartDrain(gateway.DrainRequest{Reason: "test"}))
	moves := e.expect("reconnect")
	require.Equal(t, "drain", moves.get(t, "reason"))
	watcher.say(`{"type":"publish","payload":{"channel":"r","type":"m","payload":"still"}}`)
	require.Equal(t, `"still"`, string(e.expect("m").Payload), "must be readable during the overlap")
	e.expectEnd(protocol.CloseRestart)
	require.NotEqual(t, retry, e.retry, "must receive a new reconnect delay")

	again := b.follow("member=ann&channel=r", map[string][]string{"Last-Event-Id": {e.lastID}})
	again.expect("presence:snapshot")
	again.expect("gap")
	require.Equal(t, false, again.expect(protocol.StreamJoined).get(t, "newlyPresent"))
	a.awaitPhase(drain.PhaseDrained)
	status := a.DrainStatus()
	require.Equal(t, []int{1, 0}, []int{status.Moved, status.Forced})
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	require.NoError(t, a.Close(ctx))
	watcher.settle() // no presence events
}

// A client that supports moving connects first, reads from both connections and misses nothing, so
// there is no gap.
func TestEventStreamOverlapsWhenMoving(t *testing.T) {
	t.Parallel()
	a, b := meshed(t)
	watcher := b.member("bob")
	watcher.join("r")
	e := a.follow("member=ann&channel=r&session=s1&presence=none", nil)
	e.expect(protocol.StreamJoined)
	watcher.expect("presence:join")
	require.True(t, a.StartDrain(gateway.DrainRequest{Reason: "test"}))
	e.expect("reconnect")
	next := b.follow("member=ann&channel=r&session=s1&presence=none", nil)
	next.expect(protocol.StreamJoined)
	watcher.say(`{"type":"publish","payload":{"channel":"r","type":"m"}}`)
	require.Equal(t, next.expect("m").MID, e.expect("m").MID)
	e.close()
	a.awaitPhase(drain.PhaseDrained)
	require.Equal(t, 1, a.DrainStatus().Moved)
	watcher.settle()
}
