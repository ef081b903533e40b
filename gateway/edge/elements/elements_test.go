package elements_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/edge/elements"
)

// request asks a new handler, as if each request reached another gateway. It checks the headers
// that all responses need.
func request(t *testing.T, method, path, encodings, etag string) *httptest.ResponseRecorder {
	t.Helper()
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, path, nil)
	r.Header.Set("Accept-Encoding", encodings)
	r.Header.Set("If-None-Match", etag)
	elements.Handler().ServeHTTP(w, r)
	caching := "no-cache"
	if w.Code < http.StatusBadRequest {
		caching = "max-age=604800, s-maxage=0"
	}
	require.Subset(t, w.Header(), http.Header{
		"Access-Control-Allow-Origin":  {"*"},
		"Cross-Origin-Resource-Policy": {"cross-origin"},
		"X-Content-Type-Options":       {"nosniff"},
		"Cache-Control":                {caching},
	}, path)
	return w
}

func TestAllFilesAreServedPlainAndCompressed(t *testing.T) {
	parts, err := filepath.Glob("assets/starling-ui/*")
	require.NoError(t, err)
	require.NotEmpty(t, parts)
	for _, name := range append(parts, "assets/starling-ui.js") {
		want, err := os.ReadFile(name)
		require.NoError(t, err)
		path := strings.TrimPrefix(name, "assets")
		require.Regexp(t, `^/starling-ui(/[\w-]+)?\.js$`, path, "docs/nginx.md only passes such names")

		plain := request(t, http.MethodGet, path+"?retry=1", "", "")
		require.Equal(t, "text/javascript; charset=utf-8", plain.Header().Get("Content-Type"))
		require.Equal(t, want, plain.Body.Bytes())

		reader, err := gzip.NewReader(request(t, http.MethodGet, path, "gzip", "").Body)
		require.NoError(t, err)
		got, err := io.ReadAll(reader)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
}

func TestOnlyClientsThatAcceptGzipGetIt(t *testing.T) {
	for accepted, want := range map[string]string{
		"gzip, deflate, br, zstd": "gzip", "br;q=1, GZIP; q=0.5": "gzip", "br": "", "gzip;q=0.0, br": "", "": "",
	} {
		header := request(t, http.MethodGet, elements.ScriptPath, accepted, "").Header()
		require.Equal(t, want, header.Get("Content-Encoding"), accepted)
		require.Equal(t, "Accept-Encoding", header.Get("Vary"))
	}
}

func TestBrowsersOnlyLoadWhatTheyLack(t *testing.T) {
	head := request(t, http.MethodHead, elements.ScriptPath, "gzip", "")
	require.Equal(t, http.StatusOK, head.Code)
	require.Zero(t, head.Body.Len())
	etag := head.Header().Get("ETag")
	for _, known := range []string{etag, "W/" + etag} { // some proxies weaken it
		require.Equal(t, http.StatusNotModified, request(t, http.MethodGet, elements.ScriptPath, "gzip", known).Code)
	}
	require.Equal(t, http.StatusOK, request(t, http.MethodGet, elements.ScriptPath, "", etag).Code)
	require.Equal(t, http.StatusOK, request(t, http.MethodGet, "/starling-ui/chat.js", "gzip", etag).Code)
}

func TestOtherRequestsAreRefused(t *testing.T) {
	for _, path := range []string{"/starling-ui/", "/starling-ui/xx.js", "/starling-ui/../starling-ui.js"} {
		require.Equal(t, http.StatusNotFound, request(t, http.MethodGet, path, "gzip", "").Code, path)
	}
	require.Equal(t, http.StatusMethodNotAllowed, request(t, http.MethodPost, elements.ScriptPath, "", "").Code)
}
