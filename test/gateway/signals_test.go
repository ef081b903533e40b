package gateway_test

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Signals reach everyone at once, on all gateways, and leave no trace in the history.
func TestSignalsAreNotStored(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, keepHistory)
	ann, bob := gws[0].member("ann"), gws[1].member("bob")
	for _, p := range []*peer{ann, bob} {
		p.say(`{"type":"join","id":1,"payload":{"channel":"chat","presence":"none"}}`)
		p.expect("reply")
	}
	stream := gws[1].follow("member=eve&channel=chat&presence=none", nil)
	stream.expect("starling:joined")
	before := gws[0].history("chat", "").Offset

	ann.say(`{"type":"publish","id":2,"payload":{"channel":"chat","type":"cursor","payload":[1,2],"store":false,"latest":"at"}}`)
	reply := ann.expect("reply")
	require.Nil(t, reply.get(t, "partial"), "it does not wait for another gateway")
	for _, got := range []frame{bob.expect("cursor"), stream.expect("cursor")} {
		require.Equal(t, []string{"chat", "ann", "[1,2]"}, []string{got.Channel, got.From, string(got.Payload)})
		require.Equal(t, reply.get(t, "mid"), got.MID)
	}
	gws[1].api("POST", "/v1/channels/chat/publish", `{"type":"wave","store":false}`).ok(new(published))
	gws[1].api("POST", "/v1/publish", `{"messages":[{"channel":"chat","type":"wave","store":false,"latest":"w"}]}`).ok(new(struct{}))
	for range 2 {
		ann.expect("wave")
		bob.expect("wave")
		stream.expect("wave")
	}
	ann.settle() // no offset either
	for _, g := range gws {
		page := g.history("chat", "")
		require.Empty(t, page.Messages)
		require.Equal(t, before[8:], page.Offset[8:], "except for the time")
	}
}
