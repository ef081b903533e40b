package client

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

// A Client keeps a member connected to a cluster. Create it with [Connect] or [New], and end it
// with [Client.Close].
type Client struct {
	opts  Options
	url   string
	tasks sync.WaitGroup

	ctx            context.Context // ends with the connections
	cancel         context.CancelCauseFunc
	callbacks      context.Context // ends with the program's callbacks
	stopCallbacks  context.CancelFunc
	done           chan struct{} // closed when the client has ended
	firstConnected chan struct{}
	// firstForbidden is closed when a gateway has refused the client for now. wasForbidden needs mu.
	firstForbidden chan struct{}
	wasForbidden   bool

	statuses  *queue[Status] // nil without OnStatus
	dropped   atomic.Int64
	keyPrefix string // of this client's publishes

	tokenLimiter *rate.Limiter // for TokenFunc

	mu            sync.Mutex
	err           error   // why the client has ended
	conns         []*conn // in use, oldest first
	channels      map[string]*Channel
	seen          recentIDs
	direct        directEvents
	throttle      throttle
	timers        map[*timer]struct{}
	queries       map[*query]struct{} // without an answer
	inboxes       []*inbox
	lastSeq       uint64        // of channels and publishes
	queued        int           // bytes of publishes without an answer
	unstoredBytes int           // see [unstored]
	flushed       chan struct{} // closed when queued becomes 0
	member        string        // of the last connection
	features      []Feature     // of the last connection
	token         string        // the last one, unless it was refused
	tokenRefused  bool          // since the last stable connection
	renewalLost   bool          // the connection ended during a renewal
	lastErr       error
	stats         Stats
}

// New returns a client that connects in the background. The URL's scheme is ws, wss, http or https,
// and its path is /ws by default. The error is about the URL or the options.
func New(url string, opts Options) (*Client, error) {
	opts, err := opts.complete()
	if err != nil {
		return nil, fmt.Errorf("client options: %w", err)
	}
	target, err := address(url, opts)
	if err != nil {
		return nil, fmt.Errorf("client URL: %w", err)
	}
	c := &Client{
		opts: opts, url: target, keyPrefix: rand.Text() + "-",
		done: make(chan struct{}), firstConnected: make(chan struct{}), flushed: make(chan struct{}),
		firstForbidden: make(chan struct{}),
		channels:       map[string]*Channel{}, timers: map[*timer]struct{}{}, queries: map[*query]struct{}{},
		throttle: newThrottle(), tokenLimiter: newTokenLimiter(),
	}
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	c.callbacks, c.stopCallbacks = context.WithCancel(context.Background())
	c.direct = c.newDirectEvents()
	if opts.OnStatus != nil {
		const maxStatuses = 64
		c.statuses = &queue[Status]{
			tasks: &c.tasks, ctx: c.callbacks, limit: maxStatuses, overflow: &lastStatus{},
			size: func(Status) int { return 1 }, handle: func(_ context.Context, s Status) { opts.OnStatus(s) },
		}
	}
	c.tasks.Go(c.run)
	return c, nil
}

// Connect is like [New], but waits for the first connection. It retries until ctx ends or an error
// that needs another setting. Then it closes the client and returns the last attempt's error.
func Connect(ctx context.Context, url string, opts Options) (*Client, error) {
	c, err := New(url, opts)
	if err != nil {
		return nil, err
	}
	if err := c.AwaitConnected(ctx); err != nil {
		_ = c.Close()
		return nil, err
	}
	return c, nil
}

// AwaitConnected waits for the client's first connection. It returns an error at once if a gateway
// refuses the client's origin, although the client keeps trying.
func (c *Client) AwaitConnected(ctx context.Context) error {
	select {
	case <-c.firstConnected:
		return nil
	case <-c.done:
		return c.Err()
	case <-c.firstForbidden:
	case <-ctx.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.wasForbidden && c.stats.Connects > 0:
		return nil
	case c.wasForbidden:
		return fmt.Errorf("connecting to %s: %w", c.publicURL(), c.lastErr)
	case c.lastErr != nil:
		return fmt.Errorf("connecting: %w; last attempt: %w", context.Cause(ctx), c.lastErr)
	}
	return fmt.Errorf("connecting: %w", context.Cause(ctx))
}

// Done returns a channel that is closed when the client has ended: see [Client.Err].
func (c *Client) Done() <-chan struct{} { return c.done }

// Err returns why the client has ended: [ErrClosed], or an error that no retry can fix. It returns
// nil while the client is running.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// Session returns [Options.Session] or its default.
func (c *Client) Session() string { return c.opts.Session }

// Gateway returns the name of the gateway that the client is connected to, or "" if there is none.
func (c *Client) Gateway() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if cn := c.newest(); cn != nil {
		return cn.gateway
	}
	return ""
}

// newest returns the connection to use, or nil. The caller holds the lock.
func (c *Client) newest() *conn {
	if len(c.conns) == 0 {
		return nil
	}
	return c.conns[len(c.conns)-1]
}

// without removes an item from a list.
func without[T comparable](list []T, item T) []T {
	if i := slices.Index(list, item); i >= 0 {
		return slices.Delete(list, i, i+1)
	}
	return list
}

// Close ends the client and waits for its goroutines, which takes up to 2 s if a gateway does not
// respond, and as long as a running callback. It does not leave channels, so the member stays
// present for the gateway's grace period. Queued publishes fail with [ErrClosed]: see
// [Client.Flush]. Do not call it from a callback. Calling it again does nothing.
func (c *Client) Close() error {
	c.stopCallbacks()
	c.stop(ErrClosed)
	c.tasks.Wait()
	return nil
}

// stop ends the client and its channels with an error.
func (c *Client) stop(err error) {
	c.mu.Lock()
	if c.err != nil {
		c.mu.Unlock()
		return
	}
	c.err = err
	for t := range c.timers {
		t.stop()
	}
	conns := slices.Clone(c.conns)
	for _, ch := range c.channels {
		ch.endLocally(err)
	}
	clear(c.channels)
	for q := range c.queries {
		q.done <- answer{err: err}
	}
	clear(c.queries)
	c.mu.Unlock()
	for _, cn := range conns {
		cn.close()
	}
	c.report(Status{State: StateEnded, Err: err})
	c.cancel(err)
	close(c.done)
}

// A State is the state of a client's connection.
type State string

// States of a client.
const (
	// StateConnecting: the client is trying to connect.
	StateConnecting State = "connecting"
	// StateConnected: the client is connected.
	StateConnected State = "connected"
	// StateMoving: the gateway has asked the client to move. The connection still works.
	StateMoving State = "moving"
	// StateWaiting: there is no connection, and the client retries after RetryIn.
	StateWaiting State = "waiting"
	// StateEnded: the client has ended because of Err.
	StateEnded State = "ended"
)

// A Status reports a change of a client's connection.
type Status struct {
	State State
	// Gateway and ConnID identify the connection, if there is one.
	Gateway, ConnID string
	// Err is set in StateWaiting and StateEnded.
	Err error
	// RetryIn is the time until the next attempt, in StateWaiting and StateMoving.
	RetryIn time.Duration
}

// report passes a status to the log and to OnStatus.
func (c *Client) report(s Status) {
	c.opts.Logger.Debug(
		"connection state", "state", s.State, "gateway", s.Gateway, "conn", s.ConnID, "retry_in", s.RetryIn, "error", s.Err,
	)
	if c.statuses != nil {
		c.statuses.push(s)
	}
}

// lastStatus keeps only the last status if OnStatus is slow.
type lastStatus struct{ last *Status }

var _ overflow[Status] = (*lastStatus)(nil)

func (l *lastStatus) add(s Status) { l.last = &s }

func (l *lastStatus) take() []Status {
	if l.last == nil {
		return nil
	}
	s := *l.last
	l.last = nil
	return []Status{s}
}

// Stats are counters of a client.
type Stats struct {
	// Connects counts successful connections.
	Connects int64
	// Moves counts connections that were replaced at their gateway's request.
	Moves int64
	// Breaks counts connections that ended unexpectedly.
	Breaks int64
	// Failures counts failed attempts to connect.
	Failures int64
	// Duplicates counts messages that arrived again, which happens during moves.
	Duplicates int64
	// Dropped counts messages that the program was too slow for.
	Dropped int64
	// Retries counts publishes that were sent again because their answer was lost.
	Retries int64
	// Delayed counts publishes that were sent again because a gateway had asked to try later.
	Delayed int64
	// BadFrames counts frames that could not be read.
	BadFrames int64
}

// Stats returns the client's counters.
func (c *Client) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.stats
	s.Dropped = c.dropped.Load()
	return s
}

// A timer calls a function once with the client's lock held, unless it is stopped or the client
// ends first.
type timer struct {
	c     *Client
	timer *time.Timer
}

// after starts a timer. The caller holds the lock, and the client has not ended.
func (c *Client) after(d time.Duration, fn func()) *timer {
	t := &timer{c: c}
	c.timers[t] = struct{}{}
	c.tasks.Add(1)
	t.timer = time.AfterFunc(d, func() {
		defer c.tasks.Done()
		c.mu.Lock()
		defer c.mu.Unlock()
		if _, active := c.timers[t]; active {
			delete(c.timers, t)
			fn()
		}
	})
	return t
}

// stop cancels a timer, which may be nil. The caller holds the lock.
func (t *timer) stop() {
	if t == nil {
		return
	}
	delete(t.c.timers, t)
	if t.timer.Stop() {
		t.c.tasks.Done()
	}
}
