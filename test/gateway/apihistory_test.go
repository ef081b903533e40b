package gateway_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
)

type historyPage struct {
	Messages     []json.RawMessage
	Offset, Next string
	Recovered    *bool
}

// payloads returns the payloads of all messages.
func (p historyPage) payloads(t *testing.T) string {
	t.Helper()
	list := make([]string, len(p.Messages))
	for i, m := range p.Messages {
		var f frame
		require.NoError(t, json.Unmarshal(m, &f))
		list[i] = string(f.Payload)
	}
	return strings.Join(list, " ")
}

func keepHistory(cfg *gateway.Config, _ *gateway.Options) {
	configure(cfg, `history.rules=[{channels: ["chat*"], bytes: 8388608}]`)
}

func (s *server) history(channel, query string) (page historyPage) {
	s.t.Helper()
	s.retried("GET", "/v1/channels/"+channel+"/history?"+query, "").ok(&page)
	return page
}

// publishNumbers publishes numbers, and waits until another gateway has them.
func (s *server) publishNumbers(channel string, from, to int) {
	s.t.Helper()
	for i := from; i <= to; i++ {
		eventually(s.t, func() bool { // a repeated request waits again
			var got struct{ Partial bool }
			s.api("POST", "/v1/channels/"+channel+"/publish", fmt.Sprintf(`{"type":"n","payload":%d,"from":"ann"}`, i),
				"Idempotency-Key", fmt.Sprint(channel, i)).ok(&got)
			return !got.Partial
		}, "stored")
	}
}

func TestAPIPagesThroughHistory(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, keepHistory)
	require.Empty(t, gws[1].history("chat", "").Messages)
	gws[0].publishNumbers("chat", 1, 5)
	for _, s := range gws {
		page := s.history("chat", "limit=2")
		require.Equal(t, "4 5", page.payloads(t))
		require.Nil(t, page.Recovered)
		page = s.history("chat", "limit=2&cursor="+page.Next)
		require.Equal(t, "2 3", page.payloads(t))
		page = s.history("chat", "limit=2&cursor="+page.Next)
		require.Equal(t, "1", page.payloads(t))
		require.Empty(t, page.Next)
		only := s.history("chat", "limit=0")
		require.NotEmpty(t, only.Offset)
		require.Equal(t, historyPage{Messages: []json.RawMessage{}, Offset: only.Offset}, only)
		require.Empty(t, s.history("chat", "cursor=unknown").Messages)
	}

	// The messages are the same as in a client's request.
	gws[0].api("POST", "/v1/channels/chat/publish", `{"type":"n","payload":"<&>"}`).ok(new(published))
	bob := gws[1].member("bob")
	bob.say(`{"type":"history","id":1,"payload":{"channel":"chat"}}`)
	var reply historyPage
	require.NoError(t, json.Unmarshal(bob.expect("reply").Payload, &reply))
	page := gws[0].history("chat", "")
	require.Len(t, page.Messages, 6)
	require.Equal(t, reply.Messages, page.Messages)
}
