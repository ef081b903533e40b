package gateway_test

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
)

func TestWelcome(t *testing.T) {
	s := serve(t, nil)
	p := s.member("ann")
	require.JSONEq(t, `"ann"`, string(mustJSON(t, p.welcome.get(t, "memberId"))))
	require.Equal(t, "gw-0", p.welcome.get(t, "gateway"))
	require.InEpsilon(t, 15000, p.welcome.get(t, "heartbeatMs"), 0)
	require.InEpsilon(t, 65536, p.welcome.get(t, "maxMessageBytes"), 0)
	require.NotEqual(t, p.welcome.get(t, "connId"), s.member("ann").welcome.get(t, "connId"))
	require.WithinDuration(t, time.Now(), time.UnixMilli(p.welcome.TS), time.Minute)
}

func mustJSON(t *testing.T, v any) []byte {
	t.Helper()
	b, err := json.Marshal(v)
	require.NoError(t, err)
	return b
}

func TestPublishReachesOthersVerbatimAndInOrder(t *testing.T) {
	s := serve(t, nil)
	ann, bob := s.member("ann"), s.member("bob")
	ann.join("r")
	bob.join("r")
	ann.expect("presence:join")
	payload := `{"text" : "<b>\u00e9</b>",  "n":1e400}`
	for i := range 50 {
		ann.say(`{"type":"publish","id":%d,"payload":{"channel":"r","type":"message","payload":%s}}`, i, payload)
	}
	for range 50 {
		reply, event := ann.expect("reply"), bob.expect("message")
		require.Equal(t, reply.get(t, "mid"), event.MID)
		require.NotEmpty(t, event.MID)
		require.Equal(t, payload, string(event.Payload))
		require.Equal(t, []string{"r", "ann"}, []string{event.Channel, event.From})
	}
	ann.settle()
}

// The cluster may keep an event. Reading the next message must not change its payload.
func TestForwardedPayloadsStayAsTheyAre(t *testing.T) {
	cluster, use := newCluster()
	p := serve(t, use).ready().member("ann")
	p.join("r")
	for i := range 20 {
		p.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m","key":"%02d","payload":%02d}}`, i, i+10)
		p.expect("reply")
	}
	cluster.mu.Lock()
	defer cluster.mu.Unlock()
	require.Len(t, cluster.forwarded, 20)
	for i, e := range cluster.forwarded {
		require.Equal(t, strconv.Itoa(i+10), string(e.Payload))
	}
}

func TestTyping(t *testing.T) {
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) { c.Typing.TTL = "200ms" })
	ann, bob := s.member("ann"), s.member("bob")
	ann.join("r")
	bob.join("r")
	ann.expect("presence:join")
	bob.say(`{"type":"typing","id":9,"payload":{"channel":"r","typing":true}}`)
	require.JSONEq(t, `{}`, string(bob.expect("reply").Payload))
	require.JSONEq(t, `{"channel":"r","memberId":"bob","typing":true}`, string(ann.expect("typing").Payload))
	require.JSONEq(t, `{"channel":"r","memberId":"bob","typing":false}`, string(ann.expect("typing").Payload),
		"must expire without a refresh")
}

func TestFragmentedMessageIsOneMessage(t *testing.T) {
	s := serve(t, nil)
	p := s.member("ann")
	w, err := p.NextWriter(websocket.TextMessage)
	require.NoError(t, err)
	for _, part := range []string{`{"type":"pi`, `ng","payload":"`, strings.Repeat("x", 9000), `"}`} {
		_, err = w.Write([]byte(part)) // over 4 KiB the library begins a new fragment
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	require.Len(t, p.expect("pong").Payload, 9002)
}
