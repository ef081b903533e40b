package gateway_test

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

// send publishes a number and returns the reply, once another gateway has the message.
func (p *peer) send(channel string, n int) frame {
	p.t.Helper()
	const request = `{"type":"publish","id":1,"payload":{"channel":%q,"type":"m","payload":%d,"key":%q}}`
	key := rand.Text()
	p.say(request, channel, n, key)
	reply := p.next()
	if reply.Type == "reply" { // the offset after the message can come before or after it
		p.expect(hub.TypePosition)
	} else {
		reply = p.expect("reply")
	}
	for reply.get(p.t, "partial") != nil {
		p.say(request, channel, n, key) // a repeated request waits again
		reply = p.expect("reply")
	}
	return reply
}

// A client that returns to another gateway gets the reply, what it missed, and new messages.
func TestRecoveryOnAnotherGateway(t *testing.T) {
	t.Parallel()
	a, b := meshed(t, `history.rules=[{channels: ["r*"]}]`)
	ann, bob := a.member("ann"), a.member("bob")
	ann.join("r")
	offset := bob.join("r").get(t, "offset").(string)
	ann.expect("presence:join")
	for i := range 3 {
		ann.send("r", i)
		require.Equal(t, fmt.Sprint(i), string(bob.expect("m").Payload))
	}
	for range 2 { // the reply has the offset before the missed messages
		bob = b.member("bob")
		bob.say(`{"type":"join","id":1,"payload":{"channel":"r","presence":"none","after":%q}}`, offset)
		reply := bob.expect("reply")
		require.Equal(t, true, reply.get(t, "recovered"))
		offset = reply.get(t, "offset").(string)
		for i := range 3 {
			m := bob.expect("m")
			require.Equal(t, []string{"r", "ann", fmt.Sprint(i)}, []string{m.Channel, m.From, string(m.Payload)})
		}
	}
	ann.send("r", 3)
	require.Equal(t, "3", string(bob.expect("m").Payload))

	bob.say(`{"type":"history","id":2,"payload":{"channel":"r","limit":2}}`)
	reply := bob.expect("reply")
	require.Equal(t, true, reply.get(t, "more"))
	page := reply.get(t, "messages").([]any)
	require.Len(t, page, 2)
	require.InDelta(t, 2, page[0].(map[string]any)["payload"], 0)
}

func TestEachHistoryRuleHasItsOwnLimits(t *testing.T) {
	rules := set("history.rules=[{channels: [few], messages: 3}, {channels: [small], bytes: 5000}]")
	for channel, want := range map[string]int{"few": 3, "small": 2, "other": 0} {
		g := embedded(t, rules)
		for range 5 {
			_, err := g.Hub().Publish(channel, "m", strings.Repeat("x", 2000), hub.PublishOptions{})
			require.NoError(t, err)
		}
		stored := g.Status().Stored
		require.Equal(t, want, stored.Messages, channel)
		require.Equal(t, want, stored.Bytes/2000, channel)
	}
}

func TestStoredMessagesExpire(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		g := embedded(t, set("history.rules=[{channels: [r], seconds: 60}]"))
		_, err := g.Hub().Publish("r", "m", nil, hub.PublishOptions{})
		require.NoError(t, err)
		time.Sleep(50 * time.Second)
		require.Equal(t, 1, g.Status().Stored.Messages)
		time.Sleep(time.Minute)
		require.Zero(t, g.Status().Stored.Messages)
	})
}
