package gateway_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// Offsets name every gateway that has just written in a channel.
func TestOffsetsOfManyGateways(t *testing.T) {
	const gateways, channels = 12, 100 // these run alone, because they would stall other tests for seconds
	gws := serveCluster(t, gateways, func(cfg *gateway.Config, opts *gateway.Options) {
		keepHistory(cfg, opts)
		configure(cfg, "capacity.channelsPerConnection=200", "rateLimits.perAPIKey.requestsPerSecond=100000")
		opts.Logger = slog.New(slog.DiscardHandler)
		opts.NewCluster = newPatientMesh
	})
	var query string
	var batch []string
	for i := range channels {
		query += fmt.Sprint("&channel=chat:", i)
		batch = append(batch, fmt.Sprintf(`{"channel":"chat:%d","type":"m","from":"ann","payload":{"text":"See you at noon"}}`, i))
	}
	publish := func(s *server, messages ...string) {
		s.api("POST", "/v1/publish", `{"messages":[`+strings.Join(messages, ",")+`]}`).ok(new(any))
	}
	watcher := gws[0].follow("member=eve&presence=none"+query, nil)
	for range channels {
		watcher.expect(protocol.StreamJoined)
	}
	everywhere := func(s *server) {
		publish(s, batch[:channels/2]...)
		publish(s, batch[channels/2:]...)
		for range channels {
			watcher.expect("m")
		}
	}
	for _, s := range gws {
		everywhere(s)
	}

	// A stream resumes all its channels at another gateway.
	first := gws[0].follow("member=ann&presence=none"+query, nil)
	for range channels {
		first.expect(protocol.StreamJoined)
	}
	first.close()
	t.Logf("the id has %d characters", len(first.lastID))
	require.LessOrEqual(t, len(first.lastID), 7<<10)
	everywhere(gws[1])
	eventually(t, func() bool {
		stored := gws[1].Status().Stored
		return stored.Complete && stored.Messages == (gateways+1)*channels
	}, "the other gateway has all messages")
	again := gws[1].follow("member=ann&presence=none"+query, http.Header{"Last-Event-Id": {first.lastID}})
	for i := range channels {
		require.Equal(t, true, again.expect(protocol.StreamJoined).get(t, "recovered"), i)
		require.Equal(t, fmt.Sprint("chat:", i), again.expect("m").Channel)
	}

	// A client that asks for short offsets gets the same ones in fewer bytes.
	withHeader := gws[0].dialRaw("member=dan", http.Header{"Starling-Offsets": {"short"}})
	withHeader.expect("welcome")
	readers := []*offsetReader{{peer: gws[0].member("bob")}, {peer: gws[0].dial("member=cy&offsets=short")}, {peer: withHeader}}
	for _, r := range readers {
		r.say(`{"type":"join","id":1,"payload":{"channel":"chat:0","presence":"none"}}`)
		r.expect("reply")
		r.settle()
	}
	const events = 120
	for i := range events {
		publish(gws[i%gateways], batch[0])
		whole := readers[0].nextOffset()
		require.Equal(t, []string{whole, whole}, []string{readers[1].nextOffset(), readers[2].nextOffset()})
	}
	t.Logf("an event has %d bytes, or %d with short offsets", readers[0].bytes/events, readers[1].bytes/events)
	require.Less(t, max(readers[1].bytes, readers[2].bytes), readers[0].bytes-20*events)
}

type offsetReader struct {
	*peer
	offset string
	bytes  int
}

// nextOffset reads an event, and makes its offset whole as the manual says.
func (r *offsetReader) nextOffset() string {
	r.t.Helper()
	var e struct{ Type, Offset string }
	for e.Type != "m" {
		require.NoError(r.t, r.SetReadDeadline(time.Now().Add(patience)))
		_, text, err := r.ReadMessage()
		require.NoError(r.t, err)
		require.NoError(r.t, json.Unmarshal(text, &e))
		r.bytes += len(text)
	}
	if parts := strings.Split(e.Offset, "."); len(parts) == 3 {
		head, _ := strconv.Atoi(parts[0])
		tail, _ := strconv.Atoi(parts[2])
		e.Offset = r.offset[:head] + parts[1] + r.offset[len(r.offset)-tail:]
	}
	r.offset = e.Offset
	return r.offset
}
