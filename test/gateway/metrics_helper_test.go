package gateway_test

import (
	"cmp"
	"io"
	"net/http"
	"strings"

	"github.com/stretchr/testify/require"
)

// get sends a request to the admin port.
func (s *server) get(path string) (status int, body string) {
	s.t.Helper()
	request, err := http.NewRequest(http.MethodGet, s.admin.URL+path, http.NoBody)
	require.NoError(s.t, err)
	request.Header.Set("Accept-Encoding", "identity") // compression takes most of the time with the race detector
	// A gateway from gateway.Run has only a URL, and no client.
	response, err := cmp.Or(s.admin.Client(), http.DefaultClient).Do(request)
	require.NoError(s.t, err)
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	return response.StatusCode, string(text)
}

// metric waits until /metrics has this line.
func (s *server) metric(line string) {
	s.t.Helper()
	eventually(s.t, func() bool {
		_, text := s.get("/metrics")
		return strings.Contains(text, "\n"+line+"\n")
	}, line)
}
