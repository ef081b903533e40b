package gateway_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

func TestDrainMovesClientsAndThenClosesTheRest(t *testing.T) {
	t.Parallel()
	cluster, use := newCluster()
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		use(c, o)
		c.Drain.Deregister, c.Drain.Window, c.Drain.Close = "0s", "6s", "800ms"
	}).ready()
	moves, stays := s.member("ann"), s.member("bob")
	moves.settle() // a gateway registers a connection after its welcome
	stays.settle()
	require.True(t, s.StartDrain(gateway.DrainRequest{Reason: "test"}))
	require.False(t, s.StartDrain(gateway.DrainRequest{}), "one at a time")

	status, body := s.get("/readyz")
	require.Equal(t, http.StatusServiceUnavailable, status)
	require.Equal(t, "draining\n", body)
	for _, p := range []*peer{moves, stays} {
		f := p.expect("reconnect")
		require.Equal(t, "drain", f.get(t, "reason"))
		require.LessOrEqual(t, f.get(t, "afterMs"), 100.0)
		require.InDelta(t, 2000, f.get(t, "overlapMs"), 1)
	}
	require.NoError(t, moves.Close())
	require.Equal(t, http.StatusServiceUnavailable, s.refused("member=eve", nil).StatusCode)
	status, _ = s.get("/healthz")
	require.Equal(t, http.StatusOK, status, "alive to the end")
	stays.expectClose(protocol.CloseRestart)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	require.NoError(t, s.Drain(ctx, "test"))
	got := s.DrainStatus()
	require.Equal(t, drain.PhaseDrained, got.Phase)
	require.Equal(t, []int{2, 0, 1, 1}, []int{got.AtStart, got.Connections, got.Moved, got.Forced})
	s.metric(`starling_drain_asked_total 2`)
	s.metric(`starling_drain_moved_total 1`)
	s.metric(`starling_drain_forced_total 1`)
	require.NoError(t, s.Close(ctx))
	require.Equal(t, []string{"start", "draining", "flush", "close"}, cluster.noted())
}

func TestDrainWithoutPeersClosesImmediately(t *testing.T) {
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) { c.Drain.Deregister, c.Drain.Window = "0s", "1h" })
	p := s.member("ann")
	p.settle() // so that the drain does not find a client that is still being accepted
	s.StartDrain(gateway.DrainRequest{Reason: "test"})
	p.expectClose(protocol.CloseGoingAway)
}

func TestDrainOnTheAdminPort(t *testing.T) {
	keys, err := keyring.New(keyring.Identity{Cluster: "default", Boot: 7}, []keyring.Key{keyring.NewKey()})
	require.NoError(t, err)
	_, use := newCluster()
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		use(c, o)
		o.Keys = keys
		c.Drain.Deregister, c.Drain.Window = "0s", "1h"
	}).ready()
	p := s.member("ann")
	ask := func(method, token, body string) (int, string) {
		request, err := http.NewRequestWithContext(t.Context(), method, s.admin.URL+"/drain", strings.NewReader(body))
		require.NoError(t, err)
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		defer func() { _ = response.Body.Close() }()
		text, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		return response.StatusCode, string(text)
	}
	for _, token := range []string{"", "wrong", keys.AdminToken()[1:]} {
		status, _ := ask(http.MethodPost, token, "")
		require.Equal(t, http.StatusUnauthorized, status)
	}
	s.metric(`starling_admin_denied_total 3`)
	status, body := ask(http.MethodGet, "", "")
	require.Equal(t, http.StatusOK, status)
	require.Contains(t, body, `"phase": "serving"`)

	status, body = ask(http.MethodPost, keys.AdminToken(), `{"window": 1}`)
	require.Equal(t, http.StatusBadRequest, status)
	require.Contains(t, body, `unknown field "window"`)
	status, body = ask(http.MethodPost, keys.AdminToken(), `{"reason": "new kernel"}`)
	require.Equal(t, http.StatusAccepted, status)
	require.Contains(t, body, "new kernel")
	require.Contains(t, body, `"began": true`)
	require.Contains(t, body, `"leaseUntil"`)
	p.expect("reconnect")
	s.metric(`starling_drain_connections 1`)
	status, body = ask(http.MethodPost, keys.AdminToken(), `{"reason": "another", "windowSeconds": 7}`)
	require.Equal(t, http.StatusOK, status)
	require.Contains(t, body, `"began": false`)
	require.Contains(t, body, "new kernel")
	require.Contains(t, body, `"windowSeconds": 3600`)
	status, _ = ask(http.MethodDelete, "", "")
	require.Equal(t, http.StatusUnauthorized, status)
	status, body = ask(http.MethodDelete, keys.AdminToken(), "")
	require.Equal(t, http.StatusOK, status)
	require.Contains(t, body, `"phase": "serving"`)
	p.settle()
}

func TestAdminWritesNeedKeys(t *testing.T) {
	s := serve(t, nil)
	response, err := http.Post(s.admin.URL+"/drain", "", nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusForbidden, response.StatusCode)
}

func TestCloseSaysWhatFailed(t *testing.T) {
	cluster, use := newCluster()
	cluster.closeErr = errors.New("no route to host")
	require.EqualError(t, serve(t, use).Close(t.Context()), "leave mesh: no route to host")
}

func TestCloseEndsEverything(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	p := s.member("ann")
	p.join("r")
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	closed := make(chan error, 1)
	go func() { closed <- s.Close(ctx) }()
	p.expectClose(protocol.CloseGoingAway)
	require.NoError(t, <-closed)
	ready, _ := s.Ready()
	require.False(t, ready)
	_, err := s.Hub().Join("r", "bob", idleConn{}, hub.JoinOptions{})
	require.ErrorIs(t, err, hub.ErrClosed)
	require.NoError(t, s.Close(ctx), "again")
	require.False(t, s.StartDrain(gateway.DrainRequest{}))
	require.NoError(t, s.Drain(ctx, "too late"))
	require.Equal(t, http.StatusServiceUnavailable, s.refused("member=bob", nil).StatusCode)
}

// An idleConn is a connection of a program that embeds a gateway.
type idleConn struct{}

func (idleConn) ID() string               { return "idle" }
func (idleConn) OnClose(func())           {}
func (idleConn) Deliver(*hub.Event) error { return nil }

func TestDrainOutlivesItsCaller(t *testing.T) {
	s, _ := drains(t, time.Hour, time.Hour, 0)
	s.member("ann").settle()
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, s.Drain(gone, "upgrade"), context.Canceled)
	require.Equal(t, "upgrade", s.DrainStatus().Reason)
	require.NoError(t, s.Close(gone))
	require.Zero(t, s.Status().Connections)
}
