package gateway_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
)

// raw sends a request unchanged, which client libraries would correct, and returns the response.
func (s *server) raw(text string) *http.Response {
	s.t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(s.client.URL, "http://"))
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = conn.Close() })
	require.NoError(s.t, conn.SetDeadline(time.Now().Add(patience)))
	_, err = conn.Write([]byte(text))
	require.NoError(s.t, err)
	method, _, _ := strings.Cut(text, " ")
	response, err := http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: method})
	require.NoError(s.t, err)
	return response
}

// A backend that forgets to encode a name in a path gets an error, and no redirect to another
// operation.
func TestAPIPathsAreNotNormalized(t *testing.T) {
	s := serve(t, withAPI(t))
	ann := s.member("ann")
	ann.join("r")
	const body = `{"messages":[{"channel":"r","type":"m"}]}`
	for _, path := range []string{
		"/v1", "/v1/", "/v1//channels", "/v1/channels//publish", "/v1/channels/../publish", "/v1/./publish",
		"/v1/channels/./members", "/v1/publish/", "/v1/members/../../v1/publish", "/v1/events/",
		"/v1/events/../channels",
	} {
		for _, method := range []string{"GET", "POST", "DELETE", "OPTIONS", "FOO"} {
			answer := s.raw(fmt.Sprintf("%s %s HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n"+
				"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", method, path, shopKey, len(body), body))
			require.Equal(t, http.StatusNotFound, answer.StatusCode, "%s %s", method, path)
			require.Equal(t, "application/problem+json", answer.Header.Get("Content-Type"), path)
			var p problem
			require.NoError(t, json.NewDecoder(answer.Body).Decode(&p))
			require.Equal(t, "not_found", p.Code)
		}
	}
	quiet(ann)
	// If encoded, they are normal names.
	var got published
	s.api("POST", "/v1/channels/%2E%2E/publish", `{"type":"m"}`).ok(&got)
	require.Equal(t, "..", got.Channel)
	s.api("POST", "/v1/channels/a%2F..%2Fb/publish", `{"type":"m"}`).ok(&got)
	require.Equal(t, "a/../b", got.Channel)
	s.api("GET", "/v1/channels/%ff%fe", "").problem(400, "bad_request")
}

// With several keys, it would be unclear which one a proxy has checked.
func TestSeveralAPIKeysAreRefused(t *testing.T) {
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		withAPI(t)(c, o)
		c.UIActions = true
	})
	for _, url := range []string{s.client.URL + "/v1/channels", s.admin.URL + "/ui/api/overview"} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
		require.NoError(t, err)
		r.Header["Authorization"] = []string{"Bearer " + shopKey, "Bearer " + billingKey}
		response, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, http.StatusUnauthorized, response.StatusCode)
	}
}

// Other pages can neither read responses of the API nor call it with a key.
func TestAPIRefusesOtherOrigins(t *testing.T) {
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		withAPI(t)(c, o)
		c.Auth.AllowedOrigins = []string{"*"}
	})
	for _, path := range []string{"/v1/channels", "/v1/openapi.json", "/v1/members/ann", "/v1/none"} {
		for _, method := range []string{"GET", "OPTIONS"} {
			a := s.api(method, path, "", "Origin", "https://evil.example", "Access-Control-Request-Method", "GET")
			for name := range a.Header {
				require.False(t, strings.HasPrefix(name, "Access-Control-"), "%s %s: %s", method, path, name)
			}
		}
	}
}
