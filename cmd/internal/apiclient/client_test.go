package apiclient

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTheEnvironmentComesBeforeTheFiles(t *testing.T) {
	dir := t.TempDir()
	t.Setenv(URLVariable, "")
	t.Setenv(KeyVariable, "")
	_, err := FromEnvironment(dir)
	require.ErrorContains(t, err, "STARLING_URL is not set")

	require.NoError(t, os.WriteFile(filepath.Join(dir, ".env"), []byte("STARLING_URL=http://a/\r\nSTARLING_KEY='k'\r\n"), 0o600))
	for value, want := range map[string]string{"": "http://a", "wss://b/chat/ws": "https://b/chat"} {
		t.Setenv(URLVariable, value)
		c, err := FromEnvironment(dir)
		require.NoError(t, err)
		require.Equal(t, want, c.Address())
	}
	for _, values := range [][2]string{{"s3cret", "k"}, {"http://u:s3cret@a", "k"}, {"http://a", "backend s3cret"}} {
		_, err := New(values[0], values[1])
		require.ErrorContains(t, err, "must be")
		require.NotContains(t, err.Error(), "s3cret")
	}
}

// A script has the status for each request, or 0 for a broken connection. The last repeats.
type script []int

func (s *script) RoundTrip(*http.Request) (*http.Response, error) {
	status := (*s)[0]
	if len(*s) > 1 {
		*s = (*s)[1:]
	}
	if status == 0 {
		return nil, errors.New("connection refused")
	}
	response := &http.Response{StatusCode: status, Header: http.Header{}}
	response.Body = io.NopCloser(strings.NewReader(`{"code":"code","detail":"detail"}`))
	if status == http.StatusTooManyRequests {
		response.Header.Set("Retry-After", "30")
	}
	return response, nil
}

func TestOnlyTemporaryFailuresAreRepeated(t *testing.T) {
	for _, c := range []struct {
		script      script
		want        string
		least, most time.Duration
	}{
		{script{0, 200}, "cannot reach http://gateway.invalid (STARLING_URL): connection refused", 0, 0},
		{script{401, 200}, "STARLING_KEY: detail", 0, 0},
		{script{429, 200}, "", 30 * time.Second, 30 * time.Second},
		{script{503, 0, 0, 502, 200}, "", firstPause, lastPause},
		{script{503, 0}, "still failing after 3 minutes: cannot reach", patience, patience + lastPause},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, err := New("http://gateway.invalid", "key")
			require.NoError(t, err)
			client.http.Transport = &c.script
			start := time.Now()
			err = client.Do(t.Context(), http.MethodGet, "v1/files/a?token=s3cret", nil, new(any))
			if c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
				require.NotContains(t, err.Error(), "s3cret")
			}
			require.WithinRange(t, time.Now(), start.Add(c.least), start.Add(c.most))
		})
	}
}
