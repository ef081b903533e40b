package gatewaytest

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// clockLead is how far the fake clock starts ahead of the real one. It exceeds the duration of any
// test, so that PostgreSQL's clock never overtakes it, however slow the machine is.
const clockLead = 10 * time.Minute

// WithFakeClock runs a test in a [synctest] bubble, whose clock stands still while PostgreSQL
// works. PostgreSQL's now() does not follow that clock, and is always earlier. Create the database
// before the call, and connect to it inside.
//
// With the race detector, use -cpu 1: https://github.com/golang/go/issues/78156.
func WithFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	start := time.Now().Add(clockLead).Truncate(time.Minute) // periodic work is aligned with the clock
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(start))
		test(t)
	})
}

// StartInMemory is like [Start] without sockets, so it works in [WithFakeClock]. Use [Connect],
// and the HTTP clients of Server.Client and Server.Admin. backend gets all webhooks, checks and
// pushes, whatever their URL. If it is nil, they fail with status 500.
func StartInMemory(t testing.TB, backend http.Handler, edit func(*gateway.Config, *gateway.Options)) *Server {
	t.Helper()
	listen := func(handler http.Handler) *httptest.Server {
		s := httptest.NewTestServer(t, handler)
		s.Client() // starts the server, and sets its URL
		return s
	}
	return startServer(t, listen, gateway.Options{Transport: listen(backend).Client().Transport}, edit)
}

// Connect is like [raw.Connect] for a gateway's Server.Client, which may be in memory. query is
// that of the URL, such as "member=ann".
func Connect(t testing.TB, to *httptest.Server, query string, header http.Header) *raw.Client {
	t.Helper()
	dialer := websocket.Dialer{HandshakeTimeout: Patience}
	if client := to.Client(); client != nil { // nil if the server has only a URL
		transport, ok := client.Transport.(*http.Transport)
		require.True(t, ok, "the server's client must have an http.Transport")
		dialer.NetDialContext = transport.DialContext
	}
	c := raw.ConnectWith(t, dialer, "ws"+strings.TrimPrefix(to.URL, "http")+"/ws?"+query, header)
	c.KeepAlive()
	return c
}
