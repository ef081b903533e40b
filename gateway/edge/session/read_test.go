package session

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Each piece of a message is a sign of life. Only large messages have a time limit.
func TestSlowUploads(t *testing.T) {
	for _, tt := range []struct {
		pieceBytes, heartbeats int
		inTime                 bool
	}{{100, 8, true}, {5000, 4, true}, {5000, 6, false}} {
		synctest.Test(t, func(t *testing.T) {
			srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Heartbeat = time.Second })
			time.Sleep(time.Minute) // the limit counts from the start of the message, not of the gateway
			go srv.Run()
			conn, _ := piped(t, srv, &srv.webSocket, "ann")
			size := tt.pieceBytes * tt.heartbeats
			_, err := conn.NetConn().Write([]byte{0x81, 0x80 | 126, byte(size >> 8), byte(size), 0, 0, 0, 0})
			require.NoError(t, err)
			for piece := range slices.Chunk(fmt.Appendf(nil, "%*s", size, ping), tt.pieceBytes) {
				time.Sleep(time.Second)
				_, err = conn.NetConn().Write(piece)
				require.NoError(t, err)
			}
			if tt.inTime {
				hears(t, conn, `"pong"`)
			} else {
				closedWith(t, conn, protocol.ClosePolicy)
			}
		})
	}
}

// While more than half of the send queue is in use, requests and pings wait for up to a second.
func TestFullQueuesPauseReading(t *testing.T) {
	for _, tt := range []struct {
		kind, queued int
		then         string // after 100 ms
		seconds      float64
	}{
		{websocket.TextMessage, 100, "", 0},
		{websocket.TextMessage, 101, "", 1},
		{websocket.PingMessage, 101, "", 1},
		{websocket.TextMessage, 101, "client reads", 0.1},
		{websocket.TextMessage, 101, "session ends", 0.1},
		{websocket.TextMessage, 101, "gateway stops", 0.1},
	} {
		synctest.Test(t, func(t *testing.T) {
			srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Limits.SendQueueBytes = 200 })
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			srv.ctx = ctx
			conn, s := piped(t, srv, &srv.webSocket, "ann")
			s.Send(frame("%*s", tt.queued-2, "x"))
			require.NoError(t, conn.WriteMessage(tt.kind, []byte(ping)))
			time.Sleep(100 * time.Millisecond)
			switch tt.then {
			case "client reads":
				hears(t, conn, "x")
			case "session ends":
				s.End(protocol.CloseRestart, "the end")
			case "gateway stops":
				stop()
			}
			time.Sleep(2 * time.Second)
			require.InDelta(t, tt.seconds, value(t, srv.metrics.answersPaused), longestStep.Seconds(), "%+v", tt)
		})
	}
}

// The gateway answers pings, and probes a client that gets signals again after each answer.
func TestPingsAndPongs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		conn, s := piped(t, srv, &srv.webSocket, "ann")
		var got []string
		conn.SetPongHandler(func(data string) error { got = append(got, "pong "+data); return nil })
		conn.SetPingHandler(func(string) error {
			got = append(got, "ping")
			return conn.WriteMessage(websocket.PongMessage, nil)
		})
		require.NoError(t, conn.WriteMessage(websocket.PingMessage, []byte("hi")))
		for range 2 {
			synctest.Wait()
			require.NoError(t, s.Deliver(&hub.Event{
				Type: "cursor", Payload: bytes.Repeat([]byte("1"), 5000), Signal: new(hub.Signal), UnixMilli: nowMs(),
			}))
			hears(t, conn, `"cursor"`)
			require.Contains(t, say(t, conn, ping), `"pong"`)
		}
		require.Equal(t, []string{"pong hi", "ping", "ping"}, got)
	})
}
