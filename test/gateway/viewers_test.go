package gateway_test

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

// adminServer starts a gateway with these mesh keys and this --admin-listen.
func adminServer(t *testing.T, listen string, keys []keyring.Key) *server {
	t.Helper()
	ring, err := keyring.New(keyring.Identity{Cluster: "default", Boot: 7}, keys)
	require.NoError(t, err)
	return serve(t, func(c *gateway.Config, o *gateway.Options) {
		c.AdminListen, c.UIActions, c.Drain.Deregister, c.Drain.Window = listen, true, "0s", "1h"
		o.Keys = ring
	})
}

// askAdmin sends a request for a host to the admin port, with a token unless it is empty.
func (s *server) askAdmin(method, path, host, token, body string) (int, string) {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.admin.URL+path, strings.NewReader(body))
	require.NoError(s.t, err)
	r.Host = host
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := http.DefaultClient.Do(r)
	require.NoError(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	return response.StatusCode, string(text)
}

// The sidecar proxy of a service mesh forwards remote requests from a loopback address and for
// localhost.
func TestLoopbackIsNotTrustedOnAnOpenAdminPort(t *testing.T) {
	key := keyring.NewKey()
	s := adminServer(t, ":9090", []keyring.Key{key})
	require.Equal(t, []string{key.ID()}, s.Status().MeshKeys)
	for path, method := range map[string]string{
		"/ui/api/overview": http.MethodGet, "/ui/api/channels": http.MethodGet,
		"/ui/api/channel?name=r": http.MethodGet,
		"/ui/api/disconnect":     http.MethodPost, "/ui/api/drain": http.MethodPost, "/drain": http.MethodPost,
	} {
		status, body := s.askAdmin(method, path, "localhost", "", `{"member":"ann"}`)
		require.Equal(t, http.StatusUnauthorized, status, path)
		require.Contains(t, body, "the cluster's admin token", path)
		status, _ = s.askAdmin(method, path, "localhost", keyring.NewKey().AdminToken(), `{"member":"ann"}`)
		require.Equal(t, http.StatusUnauthorized, status, path)
	}
	// The token works through a tunnel and through a load balancer.
	for _, host := range []string{"localhost:9090", "gateways.example.com"} {
		status, body := s.askAdmin(http.MethodGet, "/ui/api/overview", host, key.AdminToken(), "")
		require.Equal(t, http.StatusOK, status, body)
		status, body = s.askAdmin(http.MethodPost, "/ui/api/disconnect", host, key.AdminToken(), `{"member":"ann"}`)
		require.Equal(t, http.StatusOK, status, body)
	}
	for _, path := range []string{"/status", "/metrics", "/healthz", "/readyz", "/drain"} {
		status, _ := s.askAdmin(http.MethodGet, path, "10.0.0.7:9090", "", "")
		require.Equal(t, http.StatusOK, status, "the operator, probes and monitoring need no key for %s", path)
	}
}

// A web page can make its own domain resolve to this machine. Its requests then come from a
// loopback address, and it knows the admin token of a gateway without mesh keys.
func TestWebPagesCannotDrainALocalGateway(t *testing.T) {
	keys := keyring.Insecure("default")
	s := adminServer(t, "127.0.0.1:9090", keys)
	for _, path := range []string{"/drain", "/ui/api/drain"} {
		status, body := s.askAdmin(http.MethodPost, path, "evil.example:9090", keys[0].AdminToken(), "{}")
		require.Equal(t, http.StatusForbidden, status)
		require.Contains(t, body, "this request is for evil.example:9090")
	}
	require.Equal(t, drain.PhaseServing, s.DrainStatus().Phase)
	status, body := s.askAdmin(http.MethodPost, "/drain", "localhost:9090", keys[0].AdminToken(), "")
	require.Equal(t, http.StatusAccepted, status, body)
}

func TestSidecarProxiesAreNotLocal(t *testing.T) {
	s := adminServer(t, "127.0.0.1:9090", keyring.Insecure("default"))
	for source, want := range map[string]int{"127.0.0.1": http.StatusOK, "127.0.0.6": http.StatusForbidden} {
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}
		client := http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}}
		response, err := client.Get(s.admin.URL + "/ui/api/channels")
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode, source)
	}
}

func TestPublicKeysAllowNoChangesFromANetwork(t *testing.T) {
	keys := keyring.Insecure("default")
	for _, listen := range []string{":9090", "0.0.0.0:9090", "10.0.0.7:9090"} {
		s := adminServer(t, listen, keys)
		for _, path := range []string{"/drain", "/ui/api/disconnect"} {
			status, body := s.askAdmin(http.MethodPost, path, "localhost", keys[0].AdminToken(), "{}")
			require.Equal(t, http.StatusForbidden, status)
			require.Contains(t, body, "--mesh-key-file")
		}
	}
}
