package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/gorilla/websocket"
)

// maxMoveAfter and maxOverlap limit what a gateway can ask for when it wants the client to move.
const (
	maxMoveAfter = 10 * time.Minute
	maxOverlap   = 30 * time.Second
)

// A gateway that has closed in an orderly way is probably restarting. For restartTime, the default
// backoff waits at most restartWait.
const (
	restartTime = 15 * time.Second
	restartWait = 3 * time.Second
)

// longRequest is a wait that needs no growing backoff on top. After a full gateway, the next
// attempt may reach one with room.
const longRequest = 5 * time.Second

// errStopped ends run when the client is closed.
var errStopped = errors.New("stopped")

// run keeps the client connected until it is closed or an error is permanent.
func (c *Client) run() {
	retry := newRetrier(c.opts.Backoff)
	var cn *conn
	for {
		var err error
		cn, err = c.connect(retry, cn)
		if err == nil && c.use(cn) {
			err = c.awaitNext(cn, retry)
		}
		switch {
		case c.ctx.Err() != nil:
			return
		case err != nil:
			c.stop(err)
			return
		}
	}
}

// connect retries until there is a connection that replaces old, which may be nil. Its errors are
// permanent.
func (c *Client) connect(retry *retrier, old *conn) (*conn, error) {
	var oldEnded <-chan struct{} // nil unless the client is moving
	if old != nil && !old.hasEnded() {
		oldEnded = old.ended
	}
	for {
		c.report(Status{State: StateConnecting})
		cn, err := c.dial(c.ctx)
		if err == nil {
			return cn, nil
		}
		c.mu.Lock()
		c.stats.Failures++
		c.mu.Unlock()
		err = c.backOff(err, retry, Status{}, oldEnded)
		if err == nil && oldEnded != nil && old.hasEnded() {
			oldEnded = nil
			if isOrderly(old.err) {
				err = c.backOff(old.err, retry, Status{}, nil)
			}
		}
		if err != nil {
			return nil, err
		}
	}
}

// backOff waits until the client should try again after a connection's error, or until wake is
// closed. It returns an error if trying again is pointless.
func (c *Client) backOff(err error, retry *retrier, s Status, wake <-chan struct{}) error {
	d := decide(err, c.opts.TokenFunc != nil)
	c.mu.Lock()
	c.lastErr = err
	closing, refusedBefore := c.err != nil, c.tokenRefused
	if d.isForbidden && !c.wasForbidden {
		c.wasForbidden = true
		close(c.firstForbidden)
	}
	if d.newToken {
		c.token, c.tokenRefused = "", true
	}
	c.mu.Unlock()
	if closing { // the connection may end before the context does
		return errStopped
	}
	if d.permanent != "" {
		return fmt.Errorf("connecting to %s: %w (%s)", c.publicURL(), err, d.permanent)
	}
	s.State, s.Err = StateWaiting, err
	if d.newToken && !refusedBefore && d.after == 0 {
		c.report(s)
		return nil // the token has probably just expired: reconnect with a new one at once
	}
	if isOrderly(err) {
		retry.expectRestart()
	}
	s.RetryIn = retry.next(d.after)
	c.opts.Logger.Info("connection failed", "gateway", s.Gateway, "retry_in", s.RetryIn, "error", err)
	c.report(s)
	return c.sleep(s.RetryIn, wake)
}

// sleep waits for d or until wake is closed. It fails if the client is closed.
func (c *Client) sleep(d time.Duration, wake <-chan struct{}) error {
	select {
	case <-time.After(d):
	case <-wake:
	case <-c.ctx.Done():
		return errStopped
	}
	return nil
}

// use makes a connection the current one and joins all channels on it. Older connections are closed
// after that.
func (c *Client) use(cn *conn) bool {
	c.adoptMember(cn)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		_ = cn.ws.Close()
		return false
	}
	for _, old := range c.conns {
		c.tasks.Go(func() { c.retire(old, cn) })
	}
	c.conns, c.features = append(c.conns, cn), cn.features
	c.stats.Connects++
	c.lastErr = nil
	c.direct.connected()
	if c.stats.Connects > 1 {
		for _, in := range c.inboxes {
			in.invalidate(nil)
		}
	}
	c.report(Status{State: StateConnected, Gateway: cn.gateway, ConnID: cn.id})
	c.tasks.Go(cn.read)
	c.tasks.Go(cn.write)
	cn.planRenewal()
	c.repeatLostRenewal()
	c.joinAll(cn)
	for q := range c.queries {
		c.send(q)
	}
	if c.stats.Connects == 1 {
		close(c.firstConnected)
	}
	return true
}

// awaitNext waits until the client needs another connection. Its errors are permanent.
func (c *Client) awaitNext(cn *conn, retry *retrier) error {
	select {
	case <-c.ctx.Done():
		return errStopped
	case <-cn.ended:
	case <-cn.moveRequested:
		c.report(Status{State: StateMoving, Gateway: cn.gateway, ConnID: cn.id, RetryIn: cn.moveAfter})
		if err := c.sleep(cn.moveAfter, cn.ended); err != nil {
			return err
		}
	}
	if retry.lasted(time.Since(cn.since)) {
		c.mu.Lock()
		c.tokenRefused = false
		c.mu.Unlock()
	}
	if !cn.hasEnded() {
		return nil // a move: keep using this connection until the next one is ready
	}
	return c.backOff(cn.err, retry, Status{Gateway: cn.gateway, ConnID: cn.id}, nil)
}

// retire closes a connection once the next one has joined all channels and the overlap is over. If
// the next one ends first, its own successor retires the old one.
func (c *Client) retire(old, next *conn) {
	if awaitBoth(c.ctx, next.ready, old, next) && awaitBoth(c.ctx, time.After(old.overlap), old, next) {
		old.close()
	}
}

// awaitBoth waits for an event. It returns false if a connection or the client ends first.
func awaitBoth[T any](ctx context.Context, event <-chan T, a, b *conn) bool {
	select {
	case <-event:
		return true
	case <-a.ended:
	case <-b.ended:
	case <-ctx.Done():
	}
	return false
}

// connEnded cleans up after a connection.
func (c *Client) connEnded(cn *conn, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.conns = without(c.conns, cn)
	var closed *CloseError
	if errors.As(err, &closed) {
		closed.RetryAfter = cn.retryAfter
	}
	switch {
	case cn.closing && c.err == nil:
		c.stats.Moves++
	case !cn.closing:
		c.stats.Breaks++
		c.opts.Logger.Info("connection lost", "gateway", cn.gateway, "conn", cn.id, "error", err)
	}
	c.direct.connEnded(len(c.conns) > 0, cn.closing)
	cn.renewalDue.stop()
	for _, ch := range c.channels {
		ch.connEnded(cn)
	}
	cn.failPending(closed != nil && closed.Code == websocket.CloseMessageTooBig)
	// Only now are all lost publishes back in their queues, in order.
	for _, ch := range c.channels {
		ch.sendQueued()
	}
	cn.err = err
	close(cn.ended)
}

// A retrier calculates the waits between attempts to connect.
type retrier struct {
	backoff  Backoff
	failures int
	// isDefault reports that the program has not chosen a backoff.
	isDefault bool
	// restartUntil is when waits may grow beyond restartWait again.
	restartUntil time.Time
	// jitter returns a random duration in [0, limit].
	jitter func(limit time.Duration) time.Duration
}

func newRetrier(b Backoff) *retrier {
	first := cmp.Or(b.First, defaultBackoffFirst)
	return &retrier{
		backoff:   Backoff{First: first, Max: max(cmp.Or(b.Max, defaultBackoffMax), first)},
		isDefault: b == Backoff{},
		jitter:    func(limit time.Duration) time.Duration { return rand.N(limit + 1) },
	}
}

// expectRestart keeps the waits of the default backoff short for restartTime.
func (r *retrier) expectRestart() {
	if r.isDefault {
		r.restartUntil = time.Now().Add(restartTime)
	}
}

// limit returns the longest random wait for the next attempt.
func (r *retrier) limit() time.Duration { return r.backoff.after(r.failures) }

// after returns First, doubled for each failure, and at most Max.
func (b Backoff) after(failures int) time.Duration {
	d := b.First
	for range failures {
		if d >= b.Max/2 {
			return b.Max
		}
		d *= 2
	}
	return d
}

// next counts a failure and returns how long to wait: a random time on top of what the gateway
// asked for.
func (r *retrier) next(requested time.Duration) time.Duration {
	limit := r.limit()
	switch {
	case requested >= longRequest:
		limit = min(r.backoff.First, r.backoff.Max)
	case limit > restartWait && time.Now().Before(r.restartUntil):
		limit = restartWait
	default:
		r.failures++
	}
	return min(requested, maxRetryAfter) + r.jitter(limit)
}

// lasted resets the backoff if the connection lasted longer than the last wait, and reports whether
// it did. Gateways that accept connections and drop them at once need the backoff too.
func (r *retrier) lasted(d time.Duration) (stable bool) {
	stable = d > r.limit()
	if stable {
		r.failures = 0
	}
	return stable
}

// isOrderly reports whether a gateway has closed the connection because it stops.
func isOrderly(err error) bool {
	closed, ok := errors.AsType[*CloseError](err)
	return ok && (closed.Code == websocket.CloseGoingAway || closed.Code == websocket.CloseServiceRestart)
}

// A decision is what to do after a connection's error.
type decision struct {
	// permanent says why it is pointless to try again; empty if it is not.
	permanent string
	// newToken means that the token was refused.
	newToken bool
	// isForbidden means that only a change of the gateway's settings can help.
	isForbidden bool
	// after is how long the gateway asks to wait.
	after time.Duration
}

// decide returns what to do after an error. canRenew reports whether there is a TokenFunc.
func decide(err error, canRenew bool) decision {
	var refused *HandshakeError
	var closed *CloseError
	switch {
	case errors.As(err, &refused):
		return decideStatus(refused, canRenew)
	case errors.As(err, &closed):
		return decideClose(closed, canRenew)
	}
	return decision{}
}

func decideStatus(e *HandshakeError, canRenew bool) decision {
	switch {
	case e.Status == http.StatusUnauthorized:
		return decideCredentials(canRenew, e.RetryAfter)
	case e.Status == http.StatusRequestTimeout, e.Status == http.StatusTooEarly,
		e.Status == http.StatusTooManyRequests, e.Status >= 500:
		return decision{after: e.RetryAfter}
	case e.Status == http.StatusForbidden && e.RetryAfter > 0:
		return decision{after: e.RetryAfter, isForbidden: true}
	case e.Status == http.StatusForbidden:
		return decision{permanent: "access is forbidden"}
	case e.Status >= 300 && e.Status < 400:
		return decision{permanent: "redirects are not followed: use the target URL"}
	default:
		return decision{permanent: "retrying would not help"}
	}
}

// closeUnauthorized is the close code for missing, invalid and expired credentials.
const closeUnauthorized = 4001

func decideClose(e *CloseError, canRenew bool) decision {
	switch e.Code {
	case closeUnauthorized:
		return decideCredentials(canRenew, e.RetryAfter)
	case websocket.ClosePolicyViolation:
		return decision{permanent: "the client violated a policy"}
	}
	return decision{after: e.RetryAfter}
}

func decideCredentials(canRenew bool, after time.Duration) decision {
	if !canRenew {
		return decision{permanent: "credentials were refused, and there is no TokenFunc to get new ones"}
	}
	return decision{newToken: true, after: after}
}
