package gateway

import (
	"context"
	"io"
	"math"
	"net"
	"net/http"
	"net/netip"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/hub"
)

// internalPatience is the timeout of every wait of the internal tests. Only failing tests reach it.
const internalPatience = time.Minute

// A client that does not read its responses is disconnected. This timeout does not apply to
// hijacked connections.
func TestSlowHTTPClientsAreDisconnected(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Auth.Type = settings.Anonymous
	g, err := New(cfg, Options{})
	require.NoError(t, err)
	defer func() { require.NoError(t, g.Close(context.Background())) }()
	server := g.newServer(g.Handler())
	server.WriteTimeout = 200 * time.Millisecond
	gone := make(chan struct{}, 1)
	server.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateClosed {
			gone <- struct{}{}
		}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })
	t.Cleanup(func() { _ = server.Close(); serving.Wait() })
	address := listener.Addr().String()

	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	require.NoError(t, conn.SetWriteDeadline(time.Now().Add(internalPatience)))
	_, err = io.WriteString(conn,
		strings.Repeat("GET /v1/openapi.json HTTP/1.1\r\nHost: x\r\n\r\n", 500)) // 18 MB of responses
	require.NoError(t, err)
	select {
	case <-gone:
	case <-time.After(internalPatience):
		t.Fatal("the connection is still there")
	}

	client, response, err := websocket.DefaultDialer.DialContext(
		context.Background(), "ws://"+address+"/ws?member=ann", nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	defer func() { _ = client.Close() }()
	time.Sleep(2 * server.WriteTimeout) // which is what this is about
	require.NoError(t, client.WriteMessage(websocket.TextMessage, []byte(`{"type":"ping"}`)))
	require.NoError(t, client.SetReadDeadline(time.Now().Add(internalPatience)))
	for _, want := range []string{"welcome", "pong"} {
		_, message, err := client.ReadMessage()
		require.NoError(t, err)
		require.Contains(t, string(message), want)
	}
}

// listening returns a gateway, and listeners for [Gateway.serve].
func listening(t *testing.T) (g *Gateway, clients, admin net.Listener) {
	t.Helper()
	g, err := New(DefaultConfig(), Options{Authenticator: auth.Anonymous{}})
	require.NoError(t, err)
	clients, err = net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	admin, err = net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	return g, clients, admin
}

// A gateway that the others treat as stopped ends, so that its supervisor starts it again.
func TestGivenUpGatewayEnds(t *testing.T) {
	g, clients, admin := listening(t)
	close(g.givenUp)
	require.ErrorIs(t, g.serve(t.Context(), clients, admin), errGivenUp)
}

func TestGatewayEndsWithAListener(t *testing.T) {
	g, clients, admin := listening(t)
	require.NoError(t, admin.Close())
	require.ErrorContains(t, g.serve(t.Context(), clients, admin), "serve admin port: ")
}

// stuckCluster is a cluster that never manages to leave.
type stuckCluster struct{ peersOnly }

func (stuckCluster) Start(context.Context, *hub.Hub) error { return nil }
func (stuckCluster) Ready() <-chan struct{}                { return nil }
func (stuckCluster) Close(ctx context.Context) error       { <-ctx.Done(); return ctx.Err() }

// A gateway waits for the whole drain, but stops even if neither that nor leaving ever ends. A
// slow task, such as a webhook that hangs, takes none of the time for leaving.
func TestStoppingHasTimeLimits(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		cfg := DefaultConfig()
		cfg.Drain = settings.Drain{Deregister: "7s", Window: "20s", Close: "3s"}
		stuck := func(ClusterHost) (Cluster, error) { return stuckCluster{}, nil }
		g, err := New(cfg, Options{Authenticator: auth.Anonymous{}, NewCluster: stuck})
		require.NoError(t, err)
		synctest.Wait()
		neverRun := func(func()) bool { return true }
		g.drainer = drain.New(drain.Options{Clients: drainClients{g}, Go: neverRun, Logger: g.logger})
		g.tasks.start(func() {
			<-g.ctx.Done()
			time.Sleep(10 * time.Second)
		})
		begin := time.Now()
		require.ErrorIs(t, g.stop(t.Context(), new(http.Server), new(http.Server)), context.DeadlineExceeded)
		require.Equal(t, 40*time.Second+session.CloseTimeout+drainMargin+leaveTimeout, time.Since(begin))
	})
}

// Connections without credentials must fit the memory limit and the open files limit.
func TestPendingConnectionsAreLimited(t *testing.T) {
	const count = minPending + 10
	for _, tt := range []struct {
		files  uint64
		memory int64
		want   int
	}{
		{0, math.MaxInt64, count},
		{1, math.MaxInt64, minPending},
		{ownFiles + minPending + 4, math.MaxInt64, minPending + 3},
		{0, 4 * (minPending + 5) * limits.IdleBytes, minPending + 5},
	} {
		g, clients, admin := listening(t)
		slot, _ := g.slots.Take(netip.IPv6Loopback(), "ann") // an authenticated client also needs a file
		before := debug.SetMemoryLimit(tt.memory)
		g.pending, g.cfg.Connection.HandshakeTimeout = g.clientConns(tt.files), "5m"
		debug.SetMemoryLimit(before)
		done := make(chan error, 1)
		go func() { done <- g.serve(t.Context(), clients, admin) }()
		for range count {
			conn, err := net.Dial("tcp", clients.Addr().String())
			require.NoError(t, err)
			t.Cleanup(func() { _ = conn.Close() })
		}
		require.Eventually(t, func() bool { return g.pending.Len() == tt.want }, internalPatience, time.Millisecond, "%v", tt)
		slot.Release()
		close(g.givenUp)
		<-done
	}
}
