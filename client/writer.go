package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

// ErrEnded is the cause of a [Writer.Context] whose message has ended.
var ErrEnded = errors.New("message has ended")

// OpenOptions configure [Open]. URL, Key and Type are required.
type OpenOptions struct {
	// URL is the gateways' address, such as https://chat.example.com, and Key an API key.
	URL, Key string
	// Type and From are those of the [Message]. Payload must encode as a JSON object.
	Type, From string
	Payload    any
	// Lease is how long the message stays open if this program is killed: 5 s to 10 minutes. Requests
	// are retried for as long. Default: 15 s.
	Lease time.Duration
	// IdempotencyKey identifies this call for two minutes. Reusing it with other content fails.
	// Repeating the call returns the same message, so you must write the same items. Optional.
	IdempotencyKey string
	// HTTPClient sends the requests. Default: [http.DefaultClient].
	HTTPClient *http.Client
}

const (
	defaultLease = 15 * time.Second
	// A writer sends items every writeInterval, and an empty append after writeSilence.
	writeInterval, writeSilence = 50 * time.Millisecond, time.Second
	// writeBatch limits the bytes of a request's items, unless it has only one. maxWritten is the
	// highest capacity.messageBytes.
	writeBatch, maxWritten = 256 << 10, 16 << 20
)

// A Writer appends to an open message through the HTTP API. It keeps all items, because gateways
// that have restarted need them again. All methods are safe for concurrent use.
type Writer struct {
	// MID is the message's id.
	MID string

	opts   OpenOptions
	ctx    context.Context //nolint:containedctx // see Context
	cancel context.CancelCauseFunc
	wake   chan struct{}
	// done is closed after state and err are set.
	done chan struct{}

	mu     sync.Mutex
	packer packer
	items  []json.RawMessage
	bytes  int
	// end is the state that was requested.
	end, state MessageState
	err        error
}

// Open opens a message in a channel with history, such as an AI answer. ctx only limits the
// opening: the message goes on when the user's request ends. You must call [Writer.End]. The error
// wraps an [*Error] if a gateway has refused.
func Open(ctx context.Context, channel string, opts OpenOptions) (*Writer, error) {
	opts.Lease, opts.HTTPClient = cmp.Or(opts.Lease, defaultLease), cmp.Or(opts.HTTPClient, http.DefaultClient)
	w := &Writer{opts: opts, wake: make(chan struct{}, 1), done: make(chan struct{})}
	// Dots are encoded, too, because "." and ".." mean something else in a path.
	path := "/v1/channels/" + strings.ReplaceAll(url.PathEscape(channel), ".", "%2E")
	request := struct {
		Type         string `json:"type"`
		From         string `json:"from,omitempty"`
		Payload      any    `json:"payload,omitempty"`
		LeaseSeconds int    `json:"leaseSeconds"`
	}{opts.Type, opts.From, opts.Payload, int(opts.Lease / time.Second)}
	opened, err := w.post(ctx, path+"/open", cmp.Or(opts.IdempotencyKey, rand.Text()), request)
	if err != nil {
		return nil, fmt.Errorf("opening a message in %q: %w", channel, err)
	}
	w.MID, ctx = opened.MID, context.WithoutCancel(ctx)
	w.ctx, w.cancel = context.WithCancelCause(ctx)
	go w.run(ctx, path+"/messages/"+url.PathEscape(w.MID)+"/append") // End waits for it
	return w, nil
}

// Context is done when the message has ended, for example because somebody has stopped it, or when
// it cannot be written. Pass it to your model.
func (w *Writer) Context() context.Context { return w.ctx }

// Add adds a string or any other JSON, without waiting. After the end, it returns the cause of
// [Writer.Context]. A chunk that cannot be encoded ends the message as failed.
func (w *Writer) Add(chunk any) error {
	data, err := toJSON(chunk)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch w.bytes += len(data); {
	case w.end != "" || w.ctx.Err() != nil:
		return cmp.Or(context.Cause(w.ctx), ErrEnded)
	case err != nil:
		w.fail(fmt.Errorf("encoding a chunk: %w", err))
	case w.bytes > maxWritten:
		w.fail(ErrTooLarge)
	default:
		w.items = w.packer.pack(w.items, bytes.Clone(bytes.TrimSpace(data)))
		signal(w.wake)
	}
	return w.err
}

// End sends the remaining items and ends the message as [MessageDone], [MessageFailed] or
// [MessageStopped]. It returns the final state, which is another one if the message had ended
// before. Only the first call's state counts, so you can defer one with MessageFailed.
func (w *Writer) End(state MessageState) (MessageState, error) {
	w.mu.Lock()
	w.end = cmp.Or(w.end, state, MessageDone)
	signal(w.wake)
	w.mu.Unlock()
	<-w.done
	return w.state, w.err
}

// fail ends the message as failed. The caller holds the lock.
func (w *Writer) fail(err error) {
	w.end, w.err = MessageFailed, cmp.Or(w.err, err)
	w.cancel(err)
	signal(w.wake)
}

type appendRequest struct {
	At    int               `json:"at"`
	Items []json.RawMessage `json:"items,omitempty"`
	End   MessageState      `json:"end,omitempty"`
}

// run sends one request at a time until the message has ended.
func (w *Writer) run(ctx context.Context, path string) {
	defer close(w.done)
	for at, isOver := 0, false; !isOver; {
		r := w.next(at)
		if len(r.Items) == 0 && r.End == "" {
			select {
			case <-w.wake:
			case <-time.After(writeSilence - writeInterval):
			}
			r = w.next(at)
		}
		pause := time.After(writeInterval)
		got, err := w.post(ctx, path, "", r)
		if at, isOver = w.apply(r, got, err); !isOver {
			<-pause
		}
	}
}

// next returns the request for the items from an index on.
func (w *Writer) next(at int) appendRequest {
	w.mu.Lock()
	defer w.mu.Unlock()
	select {
	case <-w.wake: // this request has what it was for
	default:
	}
	to := at
	for size := 0; to < len(w.items) && (to == at || size+len(w.items[to]) < writeBatch); to++ {
		size += len(w.items[to]) + len(",")
	}
	r := appendRequest{At: at, Items: w.items[at:to]}
	if to == len(w.items) {
		r.End = w.end
	}
	return r
}

// apply applies the result of a request, and returns the index of the next item to send.
func (w *Writer) apply(r appendRequest, got written, err error) (at int, isOver bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case err != nil:
		w.items = w.items[:r.At]
		w.fail(fmt.Errorf("appending to a message: %w", err))
		return r.At, isRetryable(err) || r.End == MessageFailed && len(r.Items) == 0
	case got.State == MessageOpen:
		return min(max(got.Length, 0), len(w.items)), false
	}
	w.state = got.State
	w.cancel(fmt.Errorf("%w as %s", ErrEnded, got.State))
	return 0, true
}

// written has the fields of the responses to a writer.
type written struct {
	MID    string       `json:"mid"`
	State  MessageState `json:"state"`
	Length int          `json:"length"`

	Code         Code   `json:"code"`
	Detail       string `json:"detail"`
	RetryAfterMs int64  `json:"retryAfterMs"`
}

// isRetryable includes not_found, because a gateway may not have heard of the message yet.
func isRetryable(err error) bool {
	refused, ok := errors.AsType[*Error](err)
	return !ok || refused.temporary() || refused.Code == CodeNotFound
}

// post sends a request, and retries it for one lease. key is optional.
func (w *Writer) post(ctx context.Context, path, key string, request any) (written, error) {
	const longestPause = 500 * time.Millisecond
	body, err := toJSON(request)
	if err != nil {
		return written{}, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimSuffix(w.opts.URL, "/")+path, nil)
	if err != nil || r.URL.Host == "" || !strings.HasPrefix(r.URL.Scheme, "http") {
		return written{}, errors.New("URL must be like https://chat.example.com")
	}
	r.Header = http.Header{"Authorization": {"Bearer " + w.opts.Key}, "Content-Type": {"application/json"}}
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	until := time.Now().Add(w.opts.Lease)
	for pause := writeInterval; ; pause = min(2*pause, longestPause) {
		got, err := w.attempt(r, body)
		if err == nil || !isRetryable(err) || time.Until(until) < pause {
			return got, err
		}
		if got.Code == CodeRateLimited { // otherwise, the next attempt may reach another gateway
			pause = max(pause, millis(got.RetryAfterMs, time.Until(until)))
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return got, context.Cause(ctx)
		}
	}
}

func (w *Writer) attempt(r *http.Request, body []byte) (got written, _ error) {
	// A gateway that hangs must leave time to try others.
	ctx, cancel := context.WithTimeout(r.Context(), min(max(w.opts.Lease/3, 2500*time.Millisecond), 5*time.Second))
	defer cancel()
	r = r.Clone(ctx)
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	response, err := w.opts.HTTPClient.Do(r)
	if err != nil {
		return got, err
	}
	defer func() { _ = response.Body.Close() }()
	data, err := io.ReadAll(io.LimitReader(response.Body, 64<<10))
	if err == nil {
		err = json.Unmarshal(data, &got)
	}
	switch status := response.StatusCode; {
	case status == http.StatusOK:
		return got, err
	case status >= http.StatusInternalServerError:
		got.Code = CodeUnavailable
	case status == http.StatusTooManyRequests:
		got.Code = CodeRateLimited
	}
	return got, &Error{Code: cmp.Or(got.Code, "bad_request"), Message: cmp.Or(got.Detail, response.Status)}
}
