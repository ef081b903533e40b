package webhooks

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/overview"
)

// requestTimeout is how long an endpoint may take to respond.
const requestTimeout = 10 * time.Second

// A Target is an endpoint and the events that it receives.
type Target struct {
	URL string
	// Name identifies the webhook in metrics and logs. It must not contain secrets.
	Name string
	// Key identifies the webhook on all gateways.
	Key string
	// Wants reports whether the webhook gets a kind of event in a channel. It must be fast.
	Wants  func(event settings.WebhookEvent, channel string) bool
	Format Format
	// Private permits addresses that are not public.
	Private bool
	// Notices is set if the webhook gets [Notices].
	Notices bool
}

// An endpoint makes the HTTP requests to a target. It is safe for concurrent use.
type endpoint struct {
	target *Target
	opts   *Options
	client *http.Client
	// delivered counts events, and failed counts requests.
	delivered, failed atomic.Uint64
	failing           failure.Tracker

	mu sync.Mutex
	// timeouts has those of the open requests, oldest first.
	timeouts []*time.Timer
}

func newEndpoint(opts *Options, t *Target) *endpoint {
	e := &endpoint{target: t, opts: opts, client: NewClient(t.Private, maxOpen, opts.Roots)}
	e.client.Timeout = 0 // see attempt
	if opts.Transport != nil {
		e.client.Transport = opts.Transport
	}
	e.failing.Messages = failure.Messages{
		Logger: opts.Logger, Level: slog.LevelWarn, Failed: "webhook failed", Recovered: "webhook works again",
	}
	return e
}

// failure returns the zero value if the latest request succeeded.
func (e *endpoint) failure() overview.Webhook {
	since, err := e.failing.Get()
	if err == nil {
		return overview.Webhook{}
	}
	return overview.Webhook{Name: e.target.Name, Since: since, Error: err.Error()}
}

// attempt sends events with a timeout, and counts the result. A response restarts the timeouts of
// later requests, because an endpoint with one worker only begins with them now.
func (e *endpoint) attempt(ctx context.Context, events []Event) error {
	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timeout := time.AfterFunc(requestTimeout, func() { cancel(context.DeadlineExceeded) })
	e.mu.Lock()
	e.timeouts = append(e.timeouts, timeout)
	e.mu.Unlock()

	err := e.send(limited, events)
	if err != nil && limited.Err() != nil {
		err = context.Cause(limited)
	}
	if err == nil {
		e.delivered.Add(uint64(len(events)))
	} else if ctx.Err() == nil {
		e.note(err)
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	timeout.Stop()
	i := slices.Index(e.timeouts, timeout)
	e.timeouts = slices.Delete(e.timeouts, i, i+1)
	if limited.Err() == nil {
		for _, t := range e.timeouts[i:] {
			t.Reset(requestTimeout)
		}
	}
	return err
}

// send makes one request.
func (e *endpoint) send(ctx context.Context, events []Event) error {
	// The ID depends only on the events, so that endpoints recognize retries by any gateway. It
	// depends on all of them, because an event can be repeated beside other ones.
	ids := sha256.New()
	for i := range events {
		ids.Write([]byte(events[i].ID + "\n"))
	}
	return e.post(ctx, base64.RawURLEncoding.EncodeToString(ids.Sum(nil)[:18]), events)
}

// post makes a request with an ID.
func (e *endpoint) post(ctx context.Context, id string, events []Event) error {
	now := time.Now()
	body, err := e.target.Format.encode(events, now)
	if err != nil {
		return fmt.Errorf("encode events: %w", err)
	}
	response, err := e.target.Format.Post(ctx, e.client, e.target.URL, id, now, body)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	answer, _ := io.ReadAll(io.LimitReader(response.Body, 64<<10)) // also allows reusing the connection
	if response.StatusCode/100 != 2 {
		return &statusError{response.Status, response.StatusCode, response.Header.Get("Retry-After"), answer}
	}
	return nil
}

// Post sends a signed request. Its errors do not contain the URL.
func (f Format) Post(
	ctx context.Context, client *http.Client, to, id string, now time.Time, body []byte,
) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return nil, withoutURL(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "Starling")
	// This is not sent, but makes the client try again if the server has just closed the connection.
	request.Header["Idempotency-Key"] = nil
	f.sign(request.Header, id, now, body)
	response, err := client.Do(request)
	return response, withoutURL(err)
}

// withoutURL removes the URL from an error, because it may contain a token.
func withoutURL(err error) error {
	if with, ok := errors.AsType[*url.Error](err); ok {
		return with.Err
	}
	return err
}

// note records the result of a request.
func (e *endpoint) note(err error) {
	if err != nil {
		e.failed.Add(1)
	}
	e.failing.Note(err, "webhook", e.target.Name)
}
