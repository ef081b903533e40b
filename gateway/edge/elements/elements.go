// Package elements serves the scripts of the custom elements, such as <starling-chat>, to pages of
// any origin. The files in assets/ are built from client/ui and committed, so that building a
// gateway needs only Go.
package elements

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	// ScriptPath is the script that a page loads.
	ScriptPath = "/starling-ui.js"
	// PartsPath contains the files that the script loads on demand.
	PartsPath = "/starling-ui/"
)

const folder = "assets"

// keptByBrowsers lets a page start for a week while its gateway is down. Names have no version, so
// each file asks for its successor when it runs. Proxies would ignore that, and must keep nothing.
const keptByBrowsers = "max-age=604800, s-maxage=0"

//go:embed assets/starling-ui.js assets/starling-ui/*.js
var embedded embed.FS

// Handler returns a handler for [ScriptPath] and the paths below [PartsPath]. It compresses each
// file once, when it is first requested.
func Handler() http.Handler {
	parts, _ := fs.Glob(embedded, folder+PartsPath+"*") // the pattern is valid
	all := scripts{}
	for _, name := range append(parts, folder+ScriptPath) {
		all[strings.TrimPrefix(name, folder)] = sync.OnceValue(func() script { return load(name) })
	}
	return all
}

// scripts has the files by their path.
type scripts map[string]func() script

type script struct{ plain, gzipped variant }

// A variant is a file in one encoding.
type variant struct {
	body []byte
	etag string
}

func newVariant(body []byte) variant {
	sum := sha256.Sum256(body)
	return variant{body: body, etag: fmt.Sprintf(`"%x"`, sum[:16])}
}

// load reads and compresses an embedded file. That only involves memory, so it cannot fail.
func load(name string) script {
	body, _ := embedded.ReadFile(name)
	var gzipped bytes.Buffer
	w, _ := gzip.NewWriterLevel(&gzipped, gzip.BestCompression)
	_, _ = w.Write(body)
	_ = w.Close()
	return script{plain: newVariant(body), gzipped: newVariant(gzipped.Bytes())}
}

// ServeHTTP returns a file, or 304 if the browser has it.
func (s scripts) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	// Errors get these headers too, or a browser would blame CORS for a missing file.
	h := w.Header()
	h.Set("Access-Control-Allow-Origin", "*")
	h.Set("Cross-Origin-Resource-Policy", "cross-origin")
	h.Set("X-Content-Type-Options", "nosniff")
	// A missing file may exist after a rollout.
	h.Set("Cache-Control", "no-cache")

	file, found := s[r.URL.Path]
	if !found {
		http.NotFound(w, r)
		return
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		h.Set("Allow", "GET, HEAD")
		http.Error(w, "method not allowed", http.StatusMethodNotAllowed)
		return
	}
	chosen := file().plain
	if acceptsGzip(r) {
		chosen = file().gzipped
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Cache-Control", keptByBrowsers)
	h.Add("Vary", "Accept-Encoding")
	h.Set("Content-Type", "text/javascript; charset=utf-8")
	h.Set("ETag", chosen.etag)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(chosen.body))
}

// acceptsGzip reports whether Accept-Encoding lists gzip, and does not refuse it with "q=0".
func acceptsGzip(r *http.Request) bool {
	for entry := range strings.SplitSeq(strings.ToLower(r.Header.Get("Accept-Encoding")), ",") {
		name, weight, hasWeight := strings.Cut(strings.ReplaceAll(entry, " ", ""), ";q=")
		if name == "gzip" {
			quality, _ := strconv.ParseFloat(weight, 64)
			return !hasWeight || quality > 0
		}
	}
	return false
}
