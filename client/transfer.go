package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"time"
)

const (
	// maxTransferFailures limits the failures of a transfer without progress, while the client has a
	// connection. With the default backoff, they take longer than it takes to notice a dead one.
	maxTransferFailures = 10
	// stallTimeout is how long a transfer may move no bytes.
	stallTimeout = time.Minute
	// maxResponseBytes limits responses with JSON.
	maxResponseBytes = 64 << 10
	// proxyHint is for responses that are not a gateway's.
	proxyHint = "proxies must pass /v1/files/ to the gateways"
)

// A transfer is an upload or a download, with all of its attempts.
type transfer struct {
	c *Client
	// typ and payload are the request for the address.
	typ     string
	payload []byte
	address FileAddress
	// member is who has got the first address.
	member string
	// failures counts the attempts since the last progress.
	failures int
	retry    *retrier
}

// A localError is not the network's or the gateway's, so that no retry can fix it.
type localError struct{ error }

// Unwrap returns the cause.
func (e localError) Unwrap() error { return e.error }

// run calls attempt with a GET request for the address, until it succeeds or a retry is pointless.
func (t *transfer) run(ctx context.Context, attempt func(*http.Request) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop := context.AfterFunc(t.c.ctx, func() { cancel(context.Cause(t.c.ctx)) }) //nolint:contextcheck // both end it
	defer stop()
	t.progressed()
	for {
		isNew := t.address.URL == ""
		err := t.try(ctx, attempt)
		if err == nil {
			return nil
		}
		var wait time.Duration
		refused, isRefused := errors.AsType[*Error](err)
		_, isLocal := errors.AsType[localError](err)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case isRefused && !isNew && (refused.Code == CodeForbidden || refused.Code == CodeNotFound):
			t.address = FileAddress{} // it has expired, or the database has lost the upload
			continue
		case isRefused && refused.temporary():
			wait = refused.RetryAfter
		case isRefused, isLocal, t.address.URL == "":
			return err
		}
		if t.c.Gateway() != "" {
			t.failures++
		}
		if t.failures > maxTransferFailures {
			return err
		}
		select {
		case <-time.After(t.retry.next(wait)):
		case <-ctx.Done():
			return fmt.Errorf("%w; last attempt: %w", context.Cause(ctx), err)
		}
	}
}

// progressed reports that an attempt has moved bytes that the next one need not move again.
func (t *transfer) progressed() { t.failures, t.retry = 0, newRetrier(t.c.opts.Backoff) }

func (t *transfer) try(ctx context.Context, attempt func(*http.Request) error) (err error) {
	if t.address.URL == "" {
		if t.address, err = t.c.fileAddress(ctx, t.typ, t.payload); err != nil {
			return err
		}
	}
	t.c.mu.Lock()
	member := t.c.member
	t.c.mu.Unlock()
	t.member = cmp.Or(t.member, member)
	if member != t.member {
		return localError{ErrMemberChanged}
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, t.address.URL, http.NoBody)
	if err != nil {
		return localError{err}
	}
	maps.Copy(r.Header, t.c.opts.Header.Clone())
	r.Host = cmp.Or(r.Header.Get("Host"), r.Host)
	return attempt(r)
}

// send returns a successful response, or an error. Each request has its own connection, so that
// none outlives the client. Unlike an [http.Client], it follows no redirect, and its errors lack
// the address, which is a secret.
func (t *transfer) send(r *http.Request) (*http.Response, error) {
	opts := &t.c.opts
	transport := &http.Transport{
		DialContext: t.dial, Proxy: opts.Proxy, TLSClientConfig: opts.TLSConfig.Clone(),
		TLSHandshakeTimeout: opts.HandshakeTimeout, ExpectContinueTimeout: time.Second,
		DisableKeepAlives: true, DisableCompression: true,
	}
	response, err := transport.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusOK || response.StatusCode == http.StatusPartialContent {
		return response, nil
	}
	defer func() { _ = response.Body.Close() }()
	var problem struct {
		Code   Code   `json:"code"`
		Detail string `json:"detail"`
	}
	_ = json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(&problem) // proxies send other things
	switch status := response.StatusCode; {
	case status >= http.StatusInternalServerError, status == http.StatusRequestTimeout:
		problem.Code = CodeUnavailable
	case status == http.StatusTooManyRequests:
		problem.Code = CodeRateLimited
	case status == http.StatusRequestEntityTooLarge:
		problem.Code = cmp.Or(problem.Code, CodeTooLarge)
	}
	return nil, &Error{
		Code: cmp.Or(problem.Code, "bad_request"), Request: t.typ, RetryAfter: retryAfter(response.Header, time.Now()),
		Message: cmp.Or(problem.Detail, response.Status+": "+proxyHint),
	}
}

// dial does not call [breakOnSilence], because a busy gateway may read nothing for that long.
func (t *transfer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, t.c.opts.DialTimeout)
	defer cancel()
	conn, err := t.c.opts.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return stallConn{conn}, nil
}

// A stallConn fails after stallTimeout without a new read or write. A write also extends the wait
// for the response.
type stallConn struct{ net.Conn }

// Read implements [net.Conn].
func (c stallConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout))
	return c.Conn.Read(p)
}

// Write implements [net.Conn].
func (c stallConn) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout))
	return c.Conn.Write(p)
}
