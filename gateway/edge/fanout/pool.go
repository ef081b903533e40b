package fanout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// ErrClosed is returned when a socket or its pool is closed or closing.
var ErrClosed = errors.New("fanout: closed")

// Options configure a [Pool]. Zero fields select the defaults.
type Options struct {
	// Shards is the number of writer goroutines. Default: GOMAXPROCS.
	Shards int
	// MaxQueueBytes limits the queue of a blocked socket. Default: 256 KiB.
	MaxQueueBytes int
	// HardQueueBytes limits the queue of any socket. It must be at least MaxQueueBytes. Default:
	// four times that.
	HardQueueBytes int
	// BurstGrace is how long a socket must be blocked before MaxQueueBytes applies, so that a burst
	// doesn't disconnect clients that keep reading. Default: 1 s. Negative: no grace.
	BurstGrace time.Duration
	// SlowTimeout is how long a socket may go without accepting a single byte. Default: 10 s.
	SlowTimeout time.Duration
	// SlowFrame is the close frame for sockets that are closed because of their queue. Optional.
	SlowFrame []byte
	// Probe is a frame that clients answer, such as a ping. With it, the pool notices that signals
	// arrive late even if a proxy holds them. Optional.
	Probe []byte
	// CloseTimeout limits closes without a deadline of their own, from the last write until the
	// client closes its side. Default: 1 s.
	CloseTimeout time.Duration
	// LagBytes is the total size of the queues of unblocked sockets above which the pool is
	// lagging. The lag ends at half of it. Frames count once per socket. Default: 64 MiB.
	LagBytes int
	// MaxWindow limits how long a busy shard waits for more frames before it writes. Default:
	// 16 ms. Negative: it never waits.
	MaxWindow time.Duration
	// SendBufferBytes sets SO_SNDBUF, which Linux doubles. By default the kernel sizes the buffer
	// and may hold over 1 MB for a client that doesn't read.
	SendBufferBytes int
	// UserTimeout sets TCP_USER_TIMEOUT on Linux: how long sent data may stay unacknowledged before
	// the kernel drops the connection. The system's default is about 15 minutes.
	UserTimeout time.Duration
}

func (o Options) withDefaults() (Options, error) {
	o.Shards = cmp.Or(o.Shards, runtime.GOMAXPROCS(0))
	o.MaxQueueBytes = cmp.Or(o.MaxQueueBytes, 256<<10)
	o.HardQueueBytes = cmp.Or(o.HardQueueBytes, 4*o.MaxQueueBytes)
	o.BurstGrace = max(0, cmp.Or(o.BurstGrace, time.Second))
	o.SlowTimeout = cmp.Or(o.SlowTimeout, 10*time.Second)
	o.CloseTimeout = cmp.Or(o.CloseTimeout, time.Second)
	o.LagBytes = cmp.Or(o.LagBytes, 64<<20)
	o.MaxWindow = max(0, cmp.Or(o.MaxWindow, 16*time.Millisecond))

	var errs []error
	require := func(ok bool, format string, args ...any) {
		if !ok {
			errs = append(errs, fmt.Errorf("fanout: "+format, args...))
		}
	}
	require(o.Shards >= 1, "Shards must be at least 1, got %d", o.Shards)
	require(o.MaxQueueBytes >= 1, "MaxQueueBytes must be at least 1, got %d", o.MaxQueueBytes)
	require(o.HardQueueBytes >= o.MaxQueueBytes, "HardQueueBytes must be at least MaxQueueBytes (%d), got %d",
		o.MaxQueueBytes, o.HardQueueBytes)
	require(o.SlowTimeout > 0, "SlowTimeout must be positive, got %s", o.SlowTimeout)
	require(o.CloseTimeout > 0, "CloseTimeout must be positive, got %s", o.CloseTimeout)
	require(o.LagBytes >= 1, "LagBytes must be at least 1, got %d", o.LagBytes)
	require(o.SendBufferBytes >= 0, "SendBufferBytes must not be negative, got %d", o.SendBufferBytes)
	require(o.UserTimeout >= 0, "UserTimeout must not be negative, got %s", o.UserTimeout)
	return o, errors.Join(errs...)
}

// A Pool owns the shards and the sockets attached to them. It is safe for concurrent use.
type Pool struct {
	opts         Options
	start        time.Time
	shards       []*shard
	next         atomic.Uint32 // assigns sockets to shards in turn
	corks        atomic.Int32  // Cork calls without their Uncork
	backpressure backpressure
	metrics      *metrics
	buffers      sync.Pool // *[]byte, for sockets that are catching up

	closing sync.Once
	done    chan struct{}
	wg      sync.WaitGroup // all goroutines and timers of the pool
}

// NewPool starts a pool. It returns an error if an option is invalid.
func NewPool(opts Options) (*Pool, error) {
	opts, err := opts.withDefaults()
	if err != nil {
		return nil, err
	}
	p := &Pool{opts: opts, start: time.Now(), done: make(chan struct{})}
	p.metrics = newMetrics(p)
	for range opts.Shards {
		p.shards = append(p.shards, newShard(p))
	}
	for _, sh := range p.shards {
		p.wg.Go(sh.run)
	}
	return p, nil
}

// Attach hands the write side of conn to the pool: nothing else may write to conn or set its write
// deadline from now on. If Attach fails, conn still belongs to the caller.
func (p *Pool) Attach(conn net.Conn, opts SocketOptions) (*Socket, error) {
	if g, ok := conn.(*GuardedConn); ok {
		conn = g.Conn
	}
	if tcp := unwrapTCP(conn); tcp != nil {
		if err := setSocketOptions(tcp, p.opts); err != nil {
			return nil, fmt.Errorf("attaching a socket: %w", err)
		}
	}
	if err := conn.SetWriteDeadline(time.Time{}); err != nil {
		return nil, fmt.Errorf("attaching a socket: clearing its write deadline: %w", err)
	}
	s := &Socket{shard: p.shards[int(p.next.Add(1))%len(p.shards)], conn: conn, opts: opts}
	if tcp, ok := conn.(*net.TCPConn); ok {
		raw, err := tcp.SyscallConn()
		if err != nil {
			return nil, fmt.Errorf("attaching a socket: %w", err)
		}
		s.raw = raw
	}
	if !s.shard.attach(s) {
		return nil, fmt.Errorf("attaching a socket: %w", ErrClosed)
	}
	return s, nil
}

// Lagging reports whether the server can't keep up: see [Options.LagBytes]. It is cheap.
func (p *Pool) Lagging() bool { return p.backpressure.active() }

// AwaitRoom returns nil as soon as the pool isn't lagging. It fails with the context's cause when
// ctx ends, and with [ErrClosed] when the pool closes. Don't call it with a lock held.
func (p *Pool) AwaitRoom(ctx context.Context) error {
	err := p.backpressure.wait(ctx, p.done)
	if err != nil && !errors.Is(err, ErrClosed) {
		return fmt.Errorf("waiting for queues to shrink: %w", err)
	}
	return err
}

// Collector returns the pool's metrics, starling_fanout_*, for the caller to register.
func (p *Pool) Collector() prometheus.Collector { return p.metrics }

// Close aborts all sockets with [ReasonPoolClosed] and waits for all goroutines and callbacks.
// Don't call it from a callback. To close gracefully, first call [Socket.CloseWith] on every socket
// and wait for OnClosed.
func (p *Pool) Close() {
	p.closing.Do(func() {
		for _, sh := range p.shards {
			for _, s := range sh.close() {
				s.abort(ReasonPoolClosed)
			}
		}
		close(p.done) // after the aborts, because only running shards keep wg above zero until then
	})
	p.wg.Wait()
}

// backpressure lets publishers wait while the server can't keep up. Each shard over its share of
// LagBytes, and each unblocked socket over MaxQueueBytes, is a cause.
type backpressure struct {
	causes  atomic.Int32
	mu      sync.Mutex
	cleared chan struct{} // closed when causes drops to 0; nil while nobody waits
}

func (b *backpressure) active() bool { return b.causes.Load() > 0 }

func (b *backpressure) addCause() { b.causes.Add(1) }

func (b *backpressure) removeCause() {
	if b.causes.Add(-1) > 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.cleared != nil {
		close(b.cleared)
		b.cleared = nil
	}
}

func (b *backpressure) wait(ctx context.Context, closed <-chan struct{}) error {
	for b.active() {
		b.mu.Lock()
		if b.cleared == nil {
			b.cleared = make(chan struct{})
		}
		cleared := b.cleared
		b.mu.Unlock()
		if !b.active() {
			return nil // removeCause may have run before the channel existed
		}
		select {
		case <-cleared:
		case <-closed:
			return ErrClosed
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// An instant is a monotonic time relative to the pool's start, a third of the size of a time.Time.
// Zero means unset.
type instant int64

func (p *Pool) now() instant { return instant(time.Since(p.start)) + 1 }

func (p *Pool) instant(t time.Time) instant { return max(1, instant(t.Sub(p.start))+1) }

func (p *Pool) time(i instant) time.Time { return p.start.Add(time.Duration(i - 1)) }

func (i instant) add(d time.Duration) instant { return i + instant(d) }

func (i instant) sub(j instant) time.Duration { return time.Duration(i - j) }
