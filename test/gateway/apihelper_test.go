package gateway_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/httpapi/apitest"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// API keys of the tests.
const (
	shopKey    = "c2hvcCBrZXkgb2YgdGhlIHRlc3RzIDAwMDAwMDAw"
	billingKey = "YmlsbGluZyBrZXkgb2YgdGhlIHRlc3RzIDAwMDAw"
)

// withAPI enables the HTTP API.
func withAPI(t *testing.T) func(*gateway.Config, *gateway.Options) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "keys")
	require.NoError(t, os.WriteFile(path, []byte("# test\nshop "+shopKey+"\nbilling "+billingKey+"\n"), 0o600))
	return func(cfg *gateway.Config, _ *gateway.Options) {
		configure(cfg, "auth.apiKeysSecretRef="+secret(cfg, path))
	}
}

// serveCluster starts n gateways named gw-0, gw-1 and so on, with the API and a real mesh, and
// waits until they are connected. A single one has no mesh, because it would look for others.
func serveCluster(t *testing.T, n int, edit func(*gateway.Config, *gateway.Options)) []*server {
	t.Helper()
	api := withAPI(t)
	change := func(cfg *gateway.Config, opts *gateway.Options) {
		api(cfg, opts)
		cfg.Presence.DisconnectGrace = "0s"
		if edit != nil {
			edit(cfg, opts)
		}
	}
	if n == 1 {
		return []*server{serve(t, change)}
	}
	servers := make([]*server, n)
	for i, s := range gatewaytest.StartMesh(t, n, change).Servers {
		servers[i] = newServer(t, s)
	}
	return servers
}

// An answer is a response of the API.
type answer struct {
	t      *testing.T
	Status int
	Header http.Header
	Body   []byte
}

// api sends a request with the shop's key. The body is JSON; headers are alternating names and
// values.
func (s *server) api(method, path, body string, headers ...string) answer {
	s.t.Helper()
	headers = append([]string{"Authorization", "Bearer " + shopKey}, headers...)
	if body != "" {
		headers = append([]string{"Content-Type", "application/json"}, headers...)
	}
	return s.request(method, path, body, headers...)
}

// retried is like api, but repeats a request after status 503. On a busy machine, the database may
// not answer in time.
func (s *server) retried(method, path, body string, headers ...string) (a answer) {
	s.t.Helper()
	eventually(s.t, func() bool {
		a = s.api(method, path, body, headers...)
		return a.Status != http.StatusServiceUnavailable
	}, method+" "+path)
	return a
}

// request sends a request unchanged.
func (s *server) request(method, path, body string, headers ...string) answer {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.client.URL+path, strings.NewReader(body))
	require.NoError(s.t, err)
	for i := 0; i < len(headers); i += 2 {
		if headers[i+1] == "" {
			r.Header.Del(headers[i])
		} else {
			r.Header.Set(headers[i], headers[i+1])
		}
	}
	response, err := s.client.Client().Do(r)
	require.NoError(s.t, err)
	defer func() { _ = response.Body.Close() }()
	got, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	a := answer{t: s.t, Status: response.StatusCode, Header: response.Header, Body: bytes.TrimSpace(got)}
	require.NoError(s.t, apitest.Check(r, []byte(body), a.Status, a.Header, a.Body), "%s %s: %s", method, path, a.Body)
	return a
}

// ok decodes a successful response.
func (a answer) ok(into any) {
	a.t.Helper()
	require.Equal(a.t, http.StatusOK, a.Status, "%s", a.Body)
	require.Equal(a.t, "application/json", a.Header.Get("Content-Type"))
	require.NoError(a.t, json.Unmarshal(a.Body, into))
}

// A problem is an error response.
type problem struct {
	Type, Title, Detail, Code, Pointer, Parameter string
	Status                                        int
	RetryAfterMs                                  int64
}

// problem decodes an error response.
func (a answer) problem(status int, code string) problem {
	a.t.Helper()
	require.Equal(a.t, status, a.Status, "%s", a.Body)
	require.Equal(a.t, "application/problem+json", a.Header.Get("Content-Type"))
	var p problem
	require.NoError(a.t, json.Unmarshal(a.Body, &p))
	require.Equal(a.t, code, p.Code, "%s", a.Body)
	require.Equal(a.t, status, p.Status)
	require.True(a.t, strings.HasSuffix(p.Type, "#"+code), p.Type)
	require.NotEmpty(a.t, p.Title)
	require.NotContains(a.t, string(a.Body), shopKey)
	return p
}

// awaitMember waits until a gateway sees the members in a channel.
func (s *server) awaitMembers(channel string, n int) {
	s.t.Helper()
	eventually(s.t, func() bool { return s.Hub().MemberCount(channel) == n }, "members in "+channel)
}

// quiet checks that a member has received nothing: a message published now must arrive first.
func quiet(p *peer) { p.t.Helper(); p.settle() }
