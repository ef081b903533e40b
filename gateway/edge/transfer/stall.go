package transfer

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// Kernels and proxies buffer up to about maxBuffered bytes of a response, and only ask for more
// once the client has read much of that. So for each bytesPerStall that were sent, a write may wait
// [Options.Stall] longer, as long as the gateway has a free slot.
const maxBuffered, bytesPerStall = 4 << 20, 1 << 20

// A transfer is a request's body and its response. It replaces the server's timeouts with one for
// each read and write. It also delays the status until the first byte, so that a file that cannot
// be read still gets an error.
type transfer struct {
	http.ResponseWriter
	handler *Handler
	body    io.Reader
	// ctx ends if no bytes move for too long, which also covers the database and the bucket.
	ctx     context.Context //nolint:containedctx // it lives as long as the request
	cancel  context.CancelFunc
	stalled *time.Timer
	// status is the one that is delayed, or 0.
	status   int
	hasBegun bool
	written  int64

	mu        sync.Mutex
	isWriting bool
}

func newTransfer(w http.ResponseWriter, r *http.Request, h *Handler) *transfer {
	t := &transfer{ResponseWriter: w, handler: h, body: r.Body}
	t.ctx, t.cancel = context.WithCancel(r.Context())
	t.stalled = time.AfterFunc(h.opts.Stall, t.onStall)
	return t
}

// progress restarts the timeout, and returns when it ends.
func (t *transfer) progress() time.Time {
	t.stalled.Reset(t.handler.opts.Stall)
	return time.Now().Add(t.handler.opts.Stall)
}

// onStall ends the transfer. A write may continue until its deadline, unless others need its slot.
func (t *transfer) onStall() {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case !t.isWriting:
		t.cancel()
	case t.handler.slots.Open() < maxTransfers:
		t.stalled.Reset(time.Second)
	default:
		_ = http.NewResponseController(t.ResponseWriter).SetWriteDeadline(time.Now()) // or the deadline stays
	}
}

func (t *transfer) setWriting(isWriting bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.isWriting = isWriting
	t.progress()
}

// Read implements [io.Reader] for the request's body.
func (t *transfer) Read(p []byte) (int, error) {
	_ = http.NewResponseController(t.ResponseWriter).SetReadDeadline(t.progress()) // or the server's timeout stays
	n, err := t.body.Read(p)
	t.handler.received.Add(float64(n))
	return n, err
}

// WriteHeader implements [http.ResponseWriter].
func (t *transfer) WriteHeader(status int) { t.status = status }

// Write implements [http.ResponseWriter].
func (t *transfer) Write(p []byte) (int, error) {
	t.begin()
	t.setWriting(true)
	n, err := t.ResponseWriter.Write(p)
	t.setWriting(false)
	t.written += int64(n)
	t.handler.sent.Add(float64(n))
	return n, err
}

// begin sends the status, if there is one, and gives the next write its time.
func (t *transfer) begin() {
	stalls := float64(min(t.written, maxBuffered)) / bytesPerStall
	deadline := t.progress().Add(time.Duration(stalls * float64(t.handler.opts.Stall)))
	_ = http.NewResponseController(t.ResponseWriter).SetWriteDeadline(deadline) // or the server's timeout stays
	if t.status != 0 && !t.hasBegun {
		t.ResponseWriter.WriteHeader(t.status)
	}
	t.hasBegun = true
}

// refuse sends an error. If the response has begun, the client sees that it is too short instead.
func (t *transfer) refuse(err *protocol.Error) {
	if t.hasBegun {
		return
	}
	for _, name := range [...]string{"Content-Disposition", "Content-Range", "Etag"} {
		t.Header().Del(name)
	}
	httpapi.ProblemOf(err).Write(t)
}

func (t *transfer) end() {
	t.begin()
	t.stalled.Stop()
	t.cancel()
}
