package bench

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A chatServer serves rooms with one member. Its inbox has a preview of the last message.
type chatServer struct {
	// odd has the fields of the replies to some types of requests. If they are empty, it is silent.
	odd map[string]string

	mu       sync.Mutex
	requests map[string]int
}

func (s *chatServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	conn, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
	if err != nil {
		return
	}
	defer conn.Close()
	send := func(format string, args ...any) {
		_ = conn.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, format, args...))
	}
	send(`{"type":"welcome"}`)
	for last := []byte("null"); ; {
		var request struct {
			Type    string
			ID      int64
			Payload struct {
				Channel string
				Payload json.RawMessage
			}
		}
		if conn.ReadJSON(&request) != nil {
			return
		}
		s.mu.Lock()
		s.requests[request.Type]++
		s.mu.Unlock()
		if request.Type == "publish" {
			last = request.Payload.Payload
			send(`{"type":"bench","channel":%q,"mid":"m","payload":%s}`, request.Payload.Channel, last)
			send(`{"type":"starling:inbox","payload":{"channels":[%q]}}`, request.Payload.Channel)
		}
		switch odd, isOdd := s.odd[request.Type]; {
		case !isOdd:
			send(`{"type":"reply","id":%d,"payload":{"last":%s}}`, request.ID, last)
		case odd != "":
			send(`{`+odd+`}`, request.ID)
		}
	}
}

func TestAppActsAsAChatPage(t *testing.T) {
	t.Parallel()
	const partial = `"type":"reply","id":%d,"payload":{"partial":true}`
	for name, test := range map[string]struct{ request, reply, faults string }{
		"right":           {},
		"partial publish": {"publish", partial, "7 publishes or read positions that may not be stored"},
		"partial read":    {"read", partial, "[1-7] publishes or read positions that may not be stored"},
		"no reply":        {"publish", "", "7 publishes that were not confirmed"},
		"no inbox":        {"inbox", `"type":"error","id":%d`, "[2-9] requests rejected, [^;]*"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := App(2, 1, 20, 200)
			require.NoError(t, err)
			s.Settle = 0
			server := &chatServer{odd: map[string]string{test.request: test.reply}, requests: map[string]int{}}
			report := measure(t, server, s, 1)
			require.Regexp(t, "^"+test.faults+"$", strings.Join(report.Faults, "; "))
			require.EventuallyWithT(t, func(t *assert.CollectT) {
				server.mu.Lock()
				defer server.mu.Unlock()
				assert.Equal(t, map[string]int{"join": 4, "publish": 7, "read": 7, "inbox": 2 + 7}, server.requests)
			}, time.Minute, 10*time.Millisecond)
		})
	}
}
