package client_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

func TestHandshakeRequest(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		header := http.Header{"Cookie": {"a=b"}}
		s.client(client.Options{Token: "t", Session: "s", Header: header})
		s.welcome("a")
		r := s.request(0)
		require.Equal(t, "/ws?session=s", r.RequestURI)
		require.Equal(t, "short", r.Header.Get("Starling-Offsets"))
		require.Equal(t, "Bearer t", r.Header.Get("Authorization"))
		require.Equal(t, "a=b", r.Header.Get("Cookie"))
		require.Equal(t, []string{"starling.v1"}, websocket.Subprotocols(r))
		require.Len(t, header, 1, "the caller's header is unchanged")

		s.client(client.Options{})
		s.welcome("a")
		require.NotContains(t, s.request(1).Header, "Authorization")
	})
}

func TestTLSConfig(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, strings.Repeat("€", 100), http.StatusNotFound)
	}))
	defer server.Close()
	trusting := server.Client().Transport.(*http.Transport).TLSClientConfig
	_, err := client.Connect(within(t), server.URL, client.Options{TLSConfig: trusting})
	var refused *client.HandshakeError
	require.ErrorAs(t, err, &refused)
	require.Equal(t, strings.Repeat("€", 66), refused.Message, "the whole characters in 200 bytes")
}

func TestUnreachableProxy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2100*time.Millisecond) // just over the dial timeout
		defer cancel()
		_, err := client.Connect(ctx, "ws://gateway?key=secret", client.Options{
			Proxy: http.ProxyURL(&url.URL{Scheme: "http", Host: "proxy:3128"}),
			DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
				<-ctx.Done()
				return nil, errors.New(address + " is silent")
			},
		})
		require.ErrorContains(t, err, "last attempt: connecting to ws://gateway/ws: proxy:3128 is silent")
	})
}

// An overloaded gateway accepts connections, but does not answer their handshakes.
func TestConnectEndsWithContextDuringHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		begin := time.Now()
		_, err := client.Connect(ctx, "ws://gateway", client.Options{
			DialContext: func(context.Context, string, string) (net.Conn, error) {
				here, there := net.Pipe()
				go func() { _, _ = io.Copy(io.Discard, there) }()
				return here, nil
			},
		})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.Equal(t, time.Second, time.Since(begin))
	})
}
