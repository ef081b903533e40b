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
	"maps"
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
	// IdempotencyKey lets only one call with this key open a message. The others fail with the code
	// "idempotency_key_reused". Optional.
	IdempotencyKey string
	// HTTPClient sends the requests. Default: [http.DefaultClient].
	HTTPClient *http.Client
}

const (
	defaultLease = 15 * time.Second
	// A writer sends items every writeInterval, and an empty append after writeSilence.
	writeInterval, writeSilence = 50 * time.Millisecond, time.Second
	// maxWritten is the highest capacity.messageBytes.
	maxWritten = 16 << 20
)

// A Writer appends to an open message through the HTTP API. All methods are safe for concurrent
// use.
type Writer struct {
	// MID is the message's id.
	MID string

	opts   OpenOptions
	ctx    context.Context //nolint:containedctx // see Context
	cancel context.CancelCauseFunc
	wake   chan struct{}
	// done is closed after state and err are set.
	done chan struct{}

	mu       sync.Mutex
	contents contents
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
	header := http.Header{"Idempotency-Key": {cmp.Or(opts.IdempotencyKey, rand.Text())}}
	if opts.IdempotencyKey != "" { // nobody else has a random key, so gateways need not agree on its writer
		header.Set("Starling-Writer", rand.Text())
	}
	opened, err := w.post(ctx, path+"/open", header, request)
	if err != nil {
		return nil, fmt.Errorf("opening a message in %q: %w", channel, err)
	}
	w.MID, ctx = opened.MID, context.WithoutCancel(ctx)
	w.ctx, w.cancel = context.WithCancelCause(ctx)
	go w.run(ctx, path) // End waits for it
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
	switch {
	case w.end != "" || w.ctx.Err() != nil:
		return cmp.Or(context.Cause(w.ctx), ErrEnded)
	case err != nil:
		w.fail(fmt.Errorf("encoding a chunk: %w", err))
	case w.contents.bytes+len(data) > maxWritten:
		w.fail(ErrTooLarge)
	default:
		w.contents.add(bytes.Clone(bytes.TrimSpace(data)))
		signal(w.wake)
	}
	return w.err
}

// End sends the remaining items and ends the message as [MessageDone], [MessageFailed] or
// [MessageStopped]. It returns the final state, which is another one if the message had ended
// before. Only the first call's state counts, so you can defer one with MessageFailed.
// MessageDone becomes MessageFailed if chunks of the AI SDK have reported an error, and
// MessageStopped if they were cut off.
func (w *Writer) End(state MessageState) (MessageState, error) {
	w.mu.Lock()
	if w.end == "" && (state == "" || state == MessageDone) {
		state = w.contents.conclude()
	}
	w.end = cmp.Or(w.end, state)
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
	Final []json.RawMessage `json:"final,omitzero"`
}

// run sends one request at a time until the message has ended. channel is the path of its channel.
func (w *Writer) run(ctx context.Context, channel string) {
	defer close(w.done)
	path, repeated := channel+"/messages/"+url.PathEscape(w.MID)+"/append", time.Now()
	for at, isOver := 0, false; !isOver; {
		if w.isIdle(at) {
			select {
			case <-w.wake:
			case <-time.After(writeSilence - writeInterval):
			}
		}
		pause, repeats := time.After(writeInterval), time.Since(repeated) >= writeSilence
		if repeats {
			repeated = time.Now()
		}
		if !w.sendSignal(ctx, channel, repeats) {
			return
		}
		r := w.next(at)
		got, err := w.post(ctx, path, nil, r)
		if at, isOver = w.apply(r, got, err); !isOver {
			<-pause
		} else if err == nil && got.State == MessageStopped && got.Length > 0 {
			w.replaceStopped(ctx, path, got.Length)
		}
	}
}

// isIdle reports whether there is nothing to send after a number of items.
func (w *Writer) isIdle(at int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	select {
	case <-w.wake: // the result covers what it was for
	default:
	}
	return at == len(w.contents.items) && len(w.contents.queue) == 0 && w.end == ""
}

// sendSignal publishes chunks that are no items, and reports whether the writer can go on. If they
// are too large, readers only miss a passing state.
func (w *Writer) sendSignal(ctx context.Context, channel string, repeats bool) bool {
	w.mu.Lock()
	if repeats && w.end == "" {
		w.contents.repeat()
	}
	chunks := w.contents.takeSignal()
	w.mu.Unlock()
	if len(chunks) == 0 {
		return true
	}
	payload := map[string]any{"mid": w.MID, "chunks": chunks}
	request := map[string]any{"type": "turn:chunks", "store": false, "payload": payload}
	_, err := w.post(ctx, channel+"/publish", nil, request)
	if err == nil || !isRetryable(err) {
		return true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fail(fmt.Errorf("publishing chunks of a message: %w", err))
	return false
}

// next returns the request for the items from an index on.
func (w *Writer) next(at int) appendRequest {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := &w.contents
	r := appendRequest{At: at, Items: c.batch(at)}
	if w.end != "" && at+len(r.Items) == len(c.items) && len(c.queue) == 0 {
		r.End, r.Final = w.end, c.final(len(c.items))
	}
	if n := len(r.Items); r.End == "" && n > 0 && endsWithHalf(r.Items[n-1]) {
		r.Items = r.Items[:n-1]
	}
	return r
}

// apply applies the result of a request, and returns the index of the next item to send.
func (w *Writer) apply(r appendRequest, got written, err error) (at int, isOver bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := &w.contents
	switch {
	case err != nil && r.Final != nil && !isRetryable(err):
		c.forgoFinal()
		return r.At, false
	case err != nil:
		c.items, c.queue = c.items[:r.At], nil
		w.fail(fmt.Errorf("appending to a message: %w", err))
		return r.At, isRetryable(err) || r.End == MessageFailed && len(r.Items) == 0
	case got.State == MessageOpen:
		return min(max(got.Length, 0), len(c.items)), false
	}
	w.state = got.State
	w.cancel(fmt.Errorf("%w as %s", ErrEnded, got.State))
	return 0, true
}

// replaceStopped sends the final items of a message that was stopped with a number of items.
func (w *Writer) replaceStopped(ctx context.Context, path string, length int) {
	w.mu.Lock()
	final := w.contents.final(length)
	w.mu.Unlock()
	if final != nil {
		// If this fails, the message keeps the items that it was stopped with.
		_, _ = w.post(ctx, path, nil, appendRequest{At: length, End: MessageStopped, Final: final})
	}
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

// post sends a request, and retries it for one lease. header is optional.
func (w *Writer) post(ctx context.Context, path string, header http.Header, request any) (written, error) {
	backoff := Backoff{First: writeInterval, Max: 500 * time.Millisecond}
	body, err := toJSON(request)
	if err != nil {
		return written{}, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimSuffix(w.opts.URL, "/")+path, nil)
	if err != nil || r.URL.Host == "" || !strings.HasPrefix(r.URL.Scheme, "http") {
		return written{}, errors.New("URL must be like https://chat.example.com")
	}
	r.Header = http.Header{"Authorization": {"Bearer " + w.opts.Key}, "Content-Type": {"application/json"}}
	maps.Copy(r.Header, header)
	until := time.Now().Add(w.opts.Lease)
	for failures := 0; ; failures++ {
		pause := backoff.after(failures)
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
