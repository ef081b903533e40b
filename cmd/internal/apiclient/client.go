// Package apiclient calls a gateway's HTTP API for the commands that import and export. It repeats
// requests that fail temporarily, so all of them must be safe to repeat.
package apiclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const (
	// patience is how long a request is repeated after its first failure. It outlasts a restart of a
	// gateway, and a failover of the database.
	patience              = 3 * time.Minute
	firstPause, lastPause = 100 * time.Millisecond, 5 * time.Second
	// requestTimeout limits one attempt of a request, and transferTimeout one of moving a file.
	requestTimeout, transferTimeout = 2 * time.Minute, 30 * time.Minute
	maxProblemBytes                 = 64 << 10
)

// A Client is safe for concurrent use.
type Client struct {
	// OnRetry is called before each pause between two attempts. Optional. Set it before the first
	// request.
	OnRetry func(err error)

	address, key string
	http         *http.Client
	// hasAnswered is set once a gateway has answered. Until then, a broken connection more likely
	// means a wrong address than a restart.
	hasAnswered atomic.Bool
}

// New returns a client for a gateway's address and a key of its HTTP API. Close it after use.
func New(address, key string) (*Client, error) {
	address, err := parseAddress(address)
	if err = errors.Join(err, checkKey(key)); err != nil {
		return nil, err
	}
	return &Client{address: address, key: key, http: &http.Client{
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: 16, IdleConnTimeout: time.Minute,
			ResponseHeaderTimeout: requestTimeout,
		},
		// A redirect would turn a POST into a GET.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

// Address returns the gateway's address.
func (c *Client) Address() string { return c.address }

// Close closes the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// A Problem is a response with an error.
type Problem struct { //nolint:errname // RFC 9457 calls it a problem
	Status int `json:"-"`
	// Code is empty if the response is not a gateway's, such as that of a proxy.
	Code   string `json:"code"`
	Detail string `json:"detail"`

	retryAfter time.Duration
}

// Error implements [error].
func (p *Problem) Error() string {
	switch {
	case p.Code == "":
		return fmt.Sprintf("%s answers %d %s, and not as a gateway does: it must lead to a gateway's HTTP API, "+
			"and a proxy must pass /v1/ with large bodies", URLVariable, p.Status, http.StatusText(p.Status))
	case p.Status == http.StatusUnauthorized || p.Code == "forbidden":
		return KeyVariable + ": " + p.Detail
	}
	return p.Detail
}

// HasStatus reports whether err is a [Problem] with this HTTP status.
func HasStatus(err error, status int) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && p.Status == status
}

// A connectionError says that a request or its response did not get through.
type connectionError struct{ error }

// Unwrap returns the cause.
func (e connectionError) Unwrap() error { return e.error }

// Do sends a request to a path such as "v1/export?member=ada", and decodes the response into
// result. body is JSON, or nil. A refusal is a [*Problem].
func (c *Client) Do(ctx context.Context, method, path string, body []byte, result any) error {
	return c.repeat(ctx, requestTimeout, func(ctx context.Context) error {
		request, err := c.newRequest(ctx, method, path, bytes.NewReader(body))
		if err != nil {
			return err
		}
		request.Header.Set("Authorization", "Bearer "+c.key)
		if body != nil {
			request.Header.Set("Content-Type", "application/json")
		}
		return c.send(request, decodeInto(result))
	})
}

func (c *Client) newRequest(ctx context.Context, method, path string, body io.Reader) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.address+"/"+path, body)
	return request, WithoutURL(err)
}

func decodeInto(result any) func(io.Reader) error {
	return func(body io.Reader) error {
		content, err := io.ReadAll(body)
		if err == nil && json.Unmarshal(content, result) != nil {
			return &Problem{Status: http.StatusOK}
		}
		return err
	}
}

// send makes one attempt, and passes the body of a successful response to read.
func (c *Client) send(request *http.Request, read func(io.Reader) error) error {
	response, err := c.http.Do(request)
	if err != nil {
		return connectionError{fmt.Errorf("cannot reach %s (%s): %w", c.address, URLVariable, WithoutURL(err))}
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode/100 == 2 {
		c.hasAnswered.Store(true)
		return read(responseReader{response.Body})
	}
	problem := &Problem{Status: response.StatusCode}
	if json.NewDecoder(io.LimitReader(response.Body, maxProblemBytes)).Decode(problem) != nil || problem.Detail == "" {
		problem.Code = ""
	}
	if problem.Code != "" {
		c.hasAnswered.Store(true)
	}
	if seconds, err := strconv.Atoi(response.Header.Get("Retry-After")); err == nil {
		problem.retryAfter = min(time.Duration(seconds)*time.Second, patience)
	}
	return problem
}

// A responseReader tells errors of the connection from those of the code that reads it.
type responseReader struct{ body io.Reader }

// Read implements [io.Reader].
func (r responseReader) Read(p []byte) (int, error) {
	n, err := r.body.Read(p)
	if err != nil && err != io.EOF {
		err = connectionError{fmt.Errorf("reading the gateway's response: %w", err)}
	}
	return n, err
}

// WithoutURL removes the address from an error of package http, because it may have a token.
func WithoutURL(err error) error {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		return withURL.Err
	}
	return err
}

// repeat calls attempt until it succeeds, fails for good, or has failed for too long.
func (c *Client) repeat(ctx context.Context, timeout time.Duration, attempt func(context.Context) error) error {
	var firstFailure time.Time
	for failures := 1; ; failures++ {
		err := sleep.AtMost(ctx, timeout, attempt)
		if err != nil && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		pause, isTemporary := c.pauseAfter(err)
		if !isTemporary {
			return err
		}
		if failures == 1 {
			firstFailure = time.Now()
		} else if time.Since(firstFailure) > patience {
			return fmt.Errorf("still failing after %.0f minutes: %w", patience.Minutes(), err)
		}
		if c.OnRetry != nil {
			c.OnRetry(err)
		}
		if !sleep.For(ctx, max(pause, sleep.Jitter(sleep.Backoff(firstPause, lastPause, failures)))) {
			return context.Cause(ctx)
		}
	}
}

// pauseAfter returns the shortest pause before the next attempt, and whether to make one.
func (c *Client) pauseAfter(err error) (time.Duration, bool) {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.retryAfter, p.Status == http.StatusTooManyRequests || p.Status >= 500 && c.hasAnswered.Load()
	}
	_, isBroken := errors.AsType[connectionError](err)
	return 0, isBroken && c.hasAnswered.Load()
}
