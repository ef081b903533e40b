package archive

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/starling-realtime/starling/gateway/sleep"
)

const (
	// idleFor is how long an unused connection is kept.
	idleFor = time.Minute
	// formatEvery is how long a connection relies on what it has read about the tables.
	formatEvery = time.Second
	// crowdedPause is the time between two looks for a free connection, if the server allows no more.
	crowdedPause = 2 * time.Millisecond
)

// A pool has the connections to the current URL. All lanes share them, so that one is enough.
type pool struct {
	size int
	// ctx ends all connections.
	ctx    context.Context
	cancel context.CancelFunc
	// running waits for work in the background, and for the connections to earlier URLs.
	running sync.WaitGroup

	mu      sync.Mutex
	url     string
	current *pgxpool.Pool // nil before the first use
}

func (p *pool) close() {
	p.mu.Lock()
	p.cancel()
	p.retire()
	p.mu.Unlock()
	p.running.Wait()
}

// background calls fn in a goroutine that ends with the pool.
func (p *pool) background(fn func(ctx context.Context)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() == nil {
		p.running.Go(func() { fn(p.ctx) })
	}
}

// retire closes the current connections, each after its operation.
func (p *pool) retire() {
	if p.current != nil {
		p.running.Go(p.current.Close)
		p.current = nil
	}
}

// to returns the connections to a URL.
func (p *pool) to(url, caFile string) (*pgxpool.Pool, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		return nil, failf(ErrUnavailable, "the archive is closed")
	}
	if p.current != nil && p.url == url {
		return p.current, nil
	}
	p.retire()
	cfg, err := parseURL(url, caFile)
	if err != nil {
		return nil, err
	}
	cfg.MaxConns, cfg.MinConns, cfg.MinIdleConns = int32(p.size), 0, 0
	cfg.MaxConnIdleTime, cfg.HealthCheckPeriod = idleFor, idleFor/6
	cfg.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false } // see lane.useAny
	cfg.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		again, err := parseURL(url, caFile) // certificates that it names may have changed
		if err == nil {
			*c = *again.ConnConfig
			c.DialFunc = p.ending(c.DialFunc)
		}
		return err
	}
	p.url = url
	p.current, err = pgxpool.NewWithConfig(p.ctx, cfg)
	return p.current, err
}

// ending returns a function whose connections are closed with the pool, even if they are in use.
func (p *pool) ending(dial pgconn.DialFunc) pgconn.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(p.ctx, cancel)()
		c, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &endingConn{c, context.AfterFunc(p.ctx, func() { _ = c.Close() })}, nil
	}
}

type endingConn struct {
	net.Conn
	stop func() bool
}

// Close implements [net.Conn].
func (c *endingConn) Close() error {
	c.stop()
	return c.Conn.Close()
}

// acquire returns a connection. If the server allows no more, it waits for one of the pool's.
func acquire(ctx context.Context, p *pgxpool.Pool) (*pgxpool.Conn, error) {
	for {
		c, err := p.Acquire(ctx)
		if answer, ok := errors.AsType[*pgconn.PgError](err); !ok || !isCrowded(answer) {
			return c, err
		}
		for s := p.Stat(); s.IdleConns() == 0; s = p.Stat() {
			if s.TotalConns() == 0 || !sleep.For(ctx, crowdedPause) {
				return nil, err
			}
		}
	}
}

// A lane is a share of the connections.
type lane struct {
	archive *Archive
	slots   chan struct{}
	// settings is the statement that begins each transaction.
	settings string
}

func (a *Archive) newLane(connections int, settings string) lane {
	a.pool.size += connections
	return lane{a, make(chan struct{}, connections), settings}
}

// use calls fn with a connection to a prepared database. what describes the operation in errors.
func (l lane) use(ctx context.Context, what string, fn func(c *conn) error) error {
	return l.useAny(ctx, what, func(c *conn) error {
		data := c.PgConn().CustomData()
		if checked, _ := data["checked"].(time.Time); time.Since(checked) >= formatEvery {
			f, err := c.format(ctx)
			if err == nil {
				err = f.check(l.archive)
			}
			if err != nil {
				return err
			}
			data["checked"] = time.Now()
		}
		return fn(c)
	})
}

// useAny does the same, but the tables may be missing. If the server has closed a connection while
// it was idle, fn is called again: its first statement must be safe to repeat.
func (l lane) useAny(ctx context.Context, what string, fn func(c *conn) error) error {
	err := l.enter(ctx)
	if err == nil {
		defer func() { <-l.slots }()
		for again := true; again; {
			again, err = l.try(ctx, fn)
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// enter takes a slot, but not in the last quarter of the context's time. Otherwise each operation
// of a long queue would begin just before its deadline, fail, and take its connection along.
func (l lane) enter(ctx context.Context) error {
	var tooLate <-chan time.Time
	if deadline, ok := ctx.Deadline(); ok && len(l.slots) == cap(l.slots) {
		tooLate = time.After(time.Until(deadline) / 4 * 3)
	}
	select {
	case l.slots <- struct{}{}:
		return nil
	case <-tooLate:
		<-ctx.Done() // callers recognize a slow database by their deadline
	case <-ctx.Done():
	}
	return explain(ctx, ctx.Err())
}

func (l lane) try(ctx context.Context, fn func(c *conn) error) (again bool, err error) {
	url, err := l.archive.cfg.URL()
	if err != nil {
		return false, failf(ErrURL, "reading the database URL: %v", err)
	}
	p, err := l.archive.pool.to(url, l.archive.cfg.CAFile)
	if err != nil {
		return false, err
	}
	acquired, err := acquire(ctx, p)
	if err != nil {
		return false, explain(ctx, err)
	}
	defer acquired.Release()
	c := &conn{Conn: acquired.Conn(), lane: l}
	_, wasIdle := c.PgConn().CustomData()["used"]
	c.PgConn().CustomData()["used"] = true
	if err = fn(c); err == nil {
		return false, nil
	}
	err = explain(ctx, err)
	// The other connections lead to the same server, while new ones may reach its successor. A session
	// also stays read-only after its database was.
	isSilent := errors.Is(err, context.DeadlineExceeded) && l.slots == l.archive.writers.slots
	if isSilent || errors.Is(err, ErrReadOnly) {
		p.Reset()
	}
	return wasIdle && c.IsClosed() && !c.answered && ctx.Err() == nil, err
}
