package gateway_test

import (
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

// A client that does not read its replies delays its next requests by a second at most.
func TestUnreadAnswersDelayRequestsBriefly(t *testing.T) {
	t.Parallel()
	const queue = 256 << 10
	s := serve(t, set(fmt.Sprint("capacity.sendQueueBytes=", queue)))
	bob, stalled := s.member("bob"), s.member("ann")
	require.NoError(t, stalled.NetConn().(*net.TCPConn).SetReadBuffer(4<<10))
	for _, p := range []*peer{bob, stalled} {
		p.say(`{"type":"join","id":1,"payload":{"channel":"quiet","presence":"none"}}`)
		p.expect("reply")
	}
	stalled.say(`{"type":"join","id":1,"payload":{"channel":"loud","presence":"none"}}`)
	stalled.expect("reply")
	payload := json.RawMessage(`"` + strings.Repeat("x", 8<<10) + `"`)
	for waiting, begin := 0.0, time.Now(); waiting < queue*5/8; {
		require.Less(t, time.Since(begin), patience, "the queue fills")
		_, err := s.Hub().Publish("loud", "m", payload, hub.PublishOptions{})
		require.NoError(t, err)
		_, text := s.get("/metrics")
		for line := range strings.Lines(text) {
			_, _ = fmt.Sscanf(line, "starling_fanout_blocked_queue_bytes %g", &waiting)
		}
	}
	stalled.say(`{"type":"ping"}`)
	stalled.say(`{"type":"publish","payload":{"channel":"quiet","type":"m"}}`)
	bob.expect("m")
}
