package front

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// DefaultMaxConnections is the default of [Options].MaxConnections. Each connection uses two file
// descriptors and 16 KiB of buffers.
const DefaultMaxConnections = 20_000

// dialTimeout is the timeout for connecting to a gateway.
const dialTimeout = 2 * time.Second

// Options configure a [Front]. The zero value is usable.
type Options struct {
	// MaxConnections is the maximum number of connections. Further clients get a 503 response.
	// Default: [DefaultMaxConnections].
	MaxConnections int
	// Logger logs rejected connections. By default, nothing is logged.
	Logger *slog.Logger
}

// A Front accepts connections and forwards each to a gateway. It is safe for concurrent use.
type Front struct {
	listener net.Listener
	logger   *slog.Logger
	slots    chan struct{}
	pool     pool

	mu     sync.Mutex
	open   map[net.Conn]struct{}
	closed bool
	work   sync.WaitGroup // one per open connection

	warnFull, warnUnreachable rate.Sometimes
}

// New returns a proxy for the listener and takes ownership of it. Call [Front.Serve] to accept
// connections, and always call [Front.Close].
func New(listener net.Listener, opts Options) *Front {
	if opts.MaxConnections <= 0 {
		opts.MaxConnections = DefaultMaxConnections
	}
	opts.Logger = cmp.Or(opts.Logger, slog.New(slog.DiscardHandler))
	return &Front{
		listener: listener,
		logger:   opts.Logger,
		slots:    make(chan struct{}, opts.MaxConnections),
		open:     map[net.Conn]struct{}{},

		warnFull:        rate.Sometimes{Interval: time.Second},
		warnUnreachable: rate.Sometimes{Interval: time.Second},
	}
}

// Set adds the gateway at address or changes whether it accepts new connections.
func (f *Front) Set(address string, ready bool) { f.pool.set(address, ready) }

// Serve accepts connections until ctx ends, then closes the listener and returns nil. Connections
// stay open until [Front.Close]. It returns an error only if the listener fails.
func (f *Front) Serve(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { _ = f.listener.Close() })
	defer stop()
	pause := time.Duration(0)
	for {
		conn, err := f.listener.Accept()
		switch {
		case ctx.Err() != nil:
			if err == nil {
				_ = conn.Close()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return nil
		case err != nil:
			// Usually too many open files. That passes, and retrying immediately would only burn
			// CPU.
			pause = min(max(2*pause, 5*time.Millisecond), time.Second)
			f.logger.Warn("accepting a connection failed", "error", err, "pause", pause)
			if !sleep.For(ctx, pause) {
				return nil
			}
		default:
			pause = 0
			f.start(ctx, conn)
		}
	}
}

// Close closes the listener and all connections and waits for all goroutines to finish.
func (f *Front) Close() error {
	err := f.listener.Close()
	f.mu.Lock()
	f.closed = true
	for conn := range f.open {
		_ = conn.Close()
	}
	f.mu.Unlock()
	f.work.Wait()
	if err != nil && !errors.Is(err, net.ErrClosed) {
		return fmt.Errorf("closing the listener: %w", err)
	}
	return nil
}

// start handles a connection in its own goroutine, unless there are too many or the proxy is
// closed.
func (f *Front) start(ctx context.Context, conn net.Conn) {
	select {
	case f.slots <- struct{}{}:
	default:
		f.warnFull.Do(func() {
			f.logger.Warn("connection rejected: too many connections", "max", cap(f.slots))
		})
		_ = answer(conn, "too many connections\n")
		_ = conn.Close()
		return
	}
	if !f.track(conn) {
		<-f.slots
		return
	}
	go func() {
		defer func() { <-f.slots }()
		defer f.untrack(conn)
		f.handle(ctx, conn)
	}()
}

// handle forwards the client to the best gateway that can be reached.
func (f *Front) handle(ctx context.Context, client net.Conn) {
	tried := map[*backend]bool{}
	for {
		b := f.pool.acquire(tried)
		if b == nil {
			refuse(client, "no gateway is ready, try again in a moment\n")
			return
		}
		served := f.forward(ctx, client, b)
		f.pool.release(b)
		if served {
			return
		}
		tried[b] = true
	}
}

// forward reports whether the gateway could be reached.
func (f *Front) forward(ctx context.Context, client net.Conn, b *backend) bool {
	dialer := net.Dialer{Timeout: dialTimeout}
	gateway, err := dialer.DialContext(ctx, "tcp", b.address)
	if err != nil {
		f.warnUnreachable.Do(func() {
			f.logger.Warn("gateway unreachable", "address", b.address, "error", err)
		})
		return false
	}
	if f.track(gateway) {
		defer f.untrack(gateway)
		join(client, gateway)
	}
	return true
}

// track registers a connection for Close. If the proxy is already closed, it closes the connection
// and returns false.
func (f *Front) track(conn net.Conn) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		_ = conn.Close()
		return false
	}
	f.open[conn] = struct{}{}
	f.work.Add(1)
	return true
}

func (f *Front) untrack(conn net.Conn) {
	_ = conn.Close()
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.open, conn)
	f.work.Done()
}
