package session

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/protocol"
)

func TestWhichOffersOfCompressionAreAccepted(t *testing.T) {
	for _, tt := range []struct {
		offer, agent string
		want         bool
	}{
		{"permessage-deflate; client_max_window_bits", "Version/16.4 Safari/605", true},
		{"permessage-deflate; server_max_window_bits=10, permessage-deflate", "", true},
		{"permessage-deflate; server_max_window_bits=10", "", false},
		{"permessage-deflate", "Version/15.3 Safari/605", false},
		{"x-webkit-deflate-frame", "", false},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
		r.Header = http.Header{"Sec-Websocket-Extensions": {tt.offer}, "User-Agent": {tt.agent}}
		require.Equal(t, tt.want, negotiateDeflate(r, true), tt)
		require.Equal(t, tt.want, r.Header.Get("Sec-Websocket-Extensions") != "", tt)
	}
}

func TestLittleMemoryForUnfinishedMessagesLocksNoBrowserOut(t *testing.T) {
	_, url := newServer(t, func(o *Options, _ *actions.Options) { o.Limits.UnfinishedBytes = 40_000 })
	conn, response, err := (&websocket.Dialer{EnableCompression: true}).Dial(url+"ann", nil)
	require.NoError(t, err)
	defer conn.Close()
	require.Empty(t, response.Header.Get("Sec-Websocket-Extensions"))
}

func TestCompression(t *testing.T) {
	srv, url := newServer(t, withHistory(t, nil, nil))
	connect := func(t *testing.T) *websocket.Conn {
		t.Helper()
		conn, _, err := (&websocket.Dialer{EnableCompression: true}).Dial(url+"ann", nil)
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		hears(t, conn, "welcome")
		return conn
	}
	for _, size := range []int{2000, 200_000} {
		t.Run(fmt.Sprint("a page of ", size), func(t *testing.T) {
			store(t, srv, fmt.Sprint(size), "m", size)
			conn, request := connect(t), fmt.Sprintf(`{"type":"history","id":1,"payload":{"channel":"%d"}}`, size)
			require.Contains(t, say(t, conn, request), strings.Repeat("x", size))
			require.NoError(t, conn.WriteMessage(websocket.TextMessage, []byte(request)))
			header := make([]byte, 1)
			_, err := io.ReadFull(conn.NetConn(), header)
			require.NoError(t, err)
			require.Equal(t, "\xc1", string(header), "it is compressed")
		})
	}
	t.Run("the limit applies after inflating", func(t *testing.T) {
		conn := connect(t)
		require.Contains(t, say(t, conn, strings.Repeat(" ", 1<<20)+ping), "too_large")
		closedWith(t, conn, protocol.CloseTooBig)
	})
	t.Run("invalid data", func(t *testing.T) {
		conn := connect(t)
		_, err := conn.NetConn().Write([]byte("\xc1\x81\x00\x00\x00\x00\xff"))
		require.NoError(t, err)
		closedWith(t, conn, protocol.CloseProtocolError)
	})
	t.Run("an unfinished message counts with its inflater", func(t *testing.T) {
		conn := connect(t)
		_, err := conn.NetConn().Write([]byte("\x41\x80mask"))
		require.NoError(t, err)
		eventually(t, func() bool { return unfinishedOf(srv) == inflaterBytes })
		require.NoError(t, conn.Close())
		eventually(t, func() bool { return unfinishedOf(srv) == 0 })
	})
}
