// Package transfer serves /v1/files/, where browsers and backends upload and download the bytes of
// files. The signed address is their only credential.
package transfer

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"mime"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/files"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/meter"
)

const (
	// maxTransfers limits those of a gateway, each of which holds a part in memory. maxPerHolder
	// limits a member's. Further ones wait, because a page does not repeat a picture that has failed.
	maxTransfers, maxPerHolder = 500, 24
	slotPause                  = 50 * time.Millisecond
	// Refused requests come back about retryEvery apart, but over no more than maxRetrySpread.
	retryEvery, maxRetrySpread = 10 * time.Millisecond, 20 * time.Second
)

// Options configure a [Handler].
type Options struct {
	// Files is nil if no channel is kept.
	Files   *files.Files
	Origins *auth.OriginPolicy
	// Stall is how long a transfer may make no progress.
	Stall      time.Duration
	Now        func() time.Time
	Registerer prometheus.Registerer
}

// A Handler serves the paths below [files.Path].
type Handler struct {
	opts           Options
	slots          *limits.Slots
	received, sent prometheus.Counter
	// requests counts the transfers that run or wait.
	requests atomic.Int64
}

// New returns a handler.
func New(opts Options) *Handler {
	bytes := meter.NewSet(opts.Registerer, "starling_files_").
		Counters("bytes_total", "Bytes of files that this gateway has received and sent.", "direction")
	return &Handler{
		opts: opts, received: bytes.WithLabelValues("in"), sent: bytes.WithLabelValues("out"),
		slots: limits.NewSlots(limits.SlotOptions{Connections: maxTransfers, PerMember: maxPerHolder}),
	}
}

// Len returns the number of transfers that run or wait.
func (h *Handler) Len() int64 { return h.requests.Load() }

// ServeHTTP implements [http.Handler].
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	originErr := h.allowOrigin(w.Header(), r)
	isUpload := r.Method == http.MethodPut
	switch {
	case originErr != nil && (isUpload || r.Method == http.MethodOptions):
		httpapi.Problemf(httpapi.CodeForbidden, "%v", originErr).Write(w)
	case r.Method == http.MethodOptions:
		w.Header().Set("Access-Control-Allow-Methods", "GET, HEAD, PUT")
		w.Header().Set("Access-Control-Allow-Headers", "*")
		w.Header().Set("Access-Control-Max-Age", "7200")
		w.WriteHeader(http.StatusNoContent)
	case !isUpload && r.Method != http.MethodGet && r.Method != http.MethodHead:
		httpapi.MethodNotAllowed(r.Method, http.MethodGet, http.MethodHead, http.MethodPut).Write(w)
	case h.opts.Files == nil:
		httpapi.Problemf(httpapi.CodeNotFound, "no files: they require keep and files in a history rule").Write(w)
	default:
		others := h.requests.Add(1) - 1
		defer h.requests.Add(-1)
		t := newTransfer(w, r, h)
		defer t.end()
		if err := h.serve(t, r, isUpload); err != nil {
			t.refuse(postpone(err, max(others, h.requests.Load())))
		}
	}
}

// postpone adds a random time to an error's retry delay, if it has one, so that a crowd does not
// come back all at once. That is up to the delay itself, and more if there are many requests.
func postpone(err *protocol.Error, requests int64) *protocol.Error {
	if err.RetryAfterMs == 0 {
		return err
	}
	backlog := min(time.Duration(requests)*retryEvery, maxRetrySpread)
	return err.WithRetryAfter(err.RetryAfterMs + rand.N(err.RetryAfterMs+backlog.Milliseconds()))
}

// allowOrigin adds the headers for CORS, unless the request is from a page that is not allowed.
func (h *Handler) allowOrigin(header http.Header, r *http.Request) error {
	header.Set("Vary", "Origin")
	err := h.opts.Origins.Check(r)
	if origin := r.Header.Get("Origin"); origin != "" && err == nil {
		header.Set("Access-Control-Allow-Origin", origin)
		header.Set("Access-Control-Expose-Headers", "Accept-Ranges, Content-Disposition, Content-Range, Etag, Retry-After")
	}
	return err
}

func (h *Handler) serve(t *transfer, r *http.Request, isUpload bool) *protocol.Error {
	ticket, err := h.opts.Files.Verify(t.ctx, strings.TrimPrefix(r.URL.Path, files.Path), r.URL.Query().Get("token"))
	if err != nil {
		return err
	}
	if ticket.IsUpload != isUpload {
		return protocol.Errorf(protocol.CodeForbidden, "the address does not allow %s: "+
			"that of an upload only allows PUT, and that of a file only GET", r.Method)
	}
	slot, bound := h.slots.Take(netip.Addr{}, ticket.Holder)
	for ; bound != limits.None; slot, bound = h.slots.Take(netip.Addr{}, ticket.Holder) {
		if !sleep.For(t.ctx, slotPause) {
			return protocol.Errorf(protocol.CodeRateLimited, "too many transfers at once: try again later").
				WithRetryAfter(time.Second.Milliseconds())
		}
	}
	defer slot.Release()
	limits.MarkAuthenticated(r)
	t.progress()
	ctx := fair.For(t.ctx, ticket.Holder)
	if isUpload {
		return h.upload(ctx, t, r, ticket)
	}
	return h.download(ctx, t, r, ticket)
}

func (h *Handler) upload(ctx context.Context, t *transfer, r *http.Request, ticket files.Ticket) *protocol.Error {
	file, err := h.opts.Files.Put(ctx, ticket.ID, t, r.ContentLength)
	if err != nil {
		return err
	}
	_, _ = io.CopyN(io.Discard, t, file.Size) // a repeated PUT would otherwise miss the response
	t.Header().Set("Content-Type", "application/json")
	t.Header().Set("X-Content-Type-Options", "nosniff")
	reply := protocol.FileReply{ID: file.ID, FileInfo: files.InfoOf(file)}
	_ = json.NewEncoder(t).Encode(reply) //nolint:errchkjson // the client repeats it
	return nil
}

func (h *Handler) download(ctx context.Context, t *transfer, r *http.Request, ticket files.Ticket) *protocol.Error {
	file, err := h.opts.Files.Find(ctx, ticket)
	if err != nil {
		return err
	}
	header, contentType, disposition := t.Header(), "application/octet-stream", "attachment"
	if isShownInPlace(file.Type) {
		contentType = file.Type
		if !r.URL.Query().Has("download") {
			disposition = "inline"
		}
	}
	header.Set("Content-Type", contentType)
	header.Set("Content-Disposition", withName(disposition, file.Name))
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Content-Security-Policy", policy)
	header.Set("Cross-Origin-Resource-Policy", "cross-origin")
	header.Set("Etag", `"`+file.ID+`"`)
	maxAge := ticket.ExpiresAt.Sub(h.opts.Now())
	header.Set("Cache-Control", fmt.Sprintf("private, immutable, max-age=%.0f", maxAge.Seconds()))
	if strings.Contains(r.Header.Get("Range"), ",") { // each range would read a whole part
		r = r.Clone(ctx)
		r.Header.Del("Range")
	}
	limits.LimitUnsent(r)
	content := h.opts.Files.Open(ctx, file)
	defer content.Close()
	http.ServeContent(t, r, "", time.Time{}, content)
	return content.Err
}

// withName adds a file's name to a disposition. In the plain parameter, browsers would decode what
// looks like "%20" or an e-mail's "=?…?=", but programs such as curl know no other.
func withName(disposition, name string) string {
	if !strings.ContainsAny(name, "%?") {
		return mime.FormatMediaType(disposition, map[string]string{"filename": name})
	}
	return disposition + "; filename*=utf-8''" + strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
}

// policy lets a browser show a picture or play a video in a tab of its own, and run no script.
const policy = "default-src 'none'; img-src 'self'; media-src 'self'; style-src 'unsafe-inline'; " +
	"sandbox allow-same-origin allow-downloads"

// isShownInPlace reports whether a type is a raster image, audio or video.
func isShownInPlace(mediaType string) bool {
	switch mediaType {
	case "image/jpeg", "image/png", "image/apng", "image/vnd.mozilla.apng", "image/gif", "image/webp", "image/avif",
		"image/heic", "image/heif", "image/bmp":
		return true
	default:
		return strings.HasPrefix(mediaType, "audio/") || strings.HasPrefix(mediaType, "video/")
	}
}
