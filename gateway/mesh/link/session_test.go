package link

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A breakable is a connection that loses everything in both directions once it is broken, even its
// end.
type breakable struct {
	net.Conn
	broken atomic.Bool
}

func (b *breakable) Write(p []byte) (int, error) {
	if b.broken.Load() {
		return len(p), nil
	}
	return b.Conn.Write(p)
}

func (b *breakable) Read(p []byte) (int, error) {
	for {
		if n, err := b.Conn.Read(p); err != nil || !b.broken.Load() {
			return n, err
		}
	}
}

func (b *breakable) Close() error {
	if b.broken.Load() {
		return b.SetDeadline(time.Unix(1, 0))
	}
	return b.Conn.Close()
}

func TestBothSidesDetectSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var conn atomic.Pointer[breakable]
		handler, e := newRecorder(), &events{}
		s := newInMemory(t, handler, func(c *SenderConfig, r *Receiver) {
			c.Events = e.callbacks()
			c.Dial = func(context.Context) (net.Conn, error) {
				near, _ := dialPipe(r)
				conn.Store(&breakable{Conn: near})
				return conn.Load(), nil
			}
		})
		s.Start()
		silence := Timing{}.WithDefaults().Silence
		for _, body := range []string{"one", "two"} {
			time.Sleep(1100 * time.Millisecond)
			// The receiver hears something after the last heartbeat, so the sender gives up first.
			_, err := s.EnqueuePaced(ClassState, FirstKind, []byte(body), Pace{Unawaited: true})
			require.NoError(t, err)
			synctest.Wait()
			conn.Load().broken.Store(true)
			time.Sleep(silence - time.Second)
			require.Len(t, handler.eofList(), count(e, &e.downs))
			time.Sleep(2 * time.Second)
		}
		require.Len(t, handler.eofList(), 2)
		require.Equal(t, 2, count(e, &e.downs))
		require.ErrorIs(t, e.downs[0], os.ErrDeadlineExceeded)
		require.ErrorContains(t, e.downs[0], "received nothing for 3s")
		require.Equal(t, []string{"one", "two"}, handler.received(bootA))
		require.Zero(t, count(e, &e.resets))
	})
}

// Heartbeats keep an idle link open and count as activity. Frames and queries do not wait for them.
func TestIdleLinkStaysOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var receiver *Receiver
		handler, e, queries := newRecorder(), &events{}, make(chan uint64, 9)
		s := newInMemory(t, handler, func(c *SenderConfig, r *Receiver) {
			receiver, c.Events = r, e.callbacks()
			c.Events.OnQuery = func(n uint64) { queries <- n }
		})
		s.Recheck() // there is no connection yet
		s.Start()
		time.Sleep(10 * time.Second)
		require.GreaterOrEqual(t, get(handler, func() int { return handler.activity }), 9)
		for n := range uint64(2) {
			_, err := s.Enqueue(ClassState, FirstKind, nil)
			require.NoError(t, err)
			synctest.Wait()
			require.Equal(t, n+1, acked(s))
			receiver.Query(bootA, n+1)
			synctest.Wait()
			require.Len(t, queries, int(n+1))
			time.Sleep(time.Second)
		}
		s.Close()
		require.Equal(t, []uint64{1, 2}, e.acks)
		require.Empty(t, e.downs)

		synctest.Wait()
		receiver.Recheck()
		require.Equal(t, []ReceiverPeer{{Boot: bootA, Applied: 2}}, receiver.Peers())
		<-receiver.Forget(bootA)
		require.Empty(t, receiver.sources)
	})
}

func TestQueries(t *testing.T) {
	n := startNode(t, bootB)
	n.Query(bootA, 1) // unknown boots are ignored
	queries := make(chan uint64, 9)
	s, _ := startSender(t, n, bootB, func(c *SenderConfig) { c.Events.OnQuery = func(q uint64) { queries <- q } })
	awaitState(t, s, StateLinked)
	for _, q := range []uint64{3, 2, 3, 4} {
		n.Query(bootA, q)
		_, err := s.Enqueue(ClassState, FirstKind, nil)
		require.NoError(t, err)
		flush(t, s)
	}
	require.EqualValues(t, 3, <-queries)
	require.EqualValues(t, 4, <-queries)
	require.Empty(t, queries, "each query is sent once, and lower numbers are ignored")
	s.Close()
	eventually(t, func() bool { return !n.Peers()[0].Connected }, "disconnected")
	n.Query(bootA, 5) // a question to a gateway that is away gets lost
}

// OnActivity is called for many small reads, but not for each one.
func TestActivityIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		calls := 0
		c := newWatchedConn(near)
		c.silence, c.interval, c.onRead = time.Second, 100*time.Millisecond, func() { calls++ }
		go func() {
			for range 100 {
				_, _ = far.Write([]byte{1})
				time.Sleep(10 * time.Millisecond)
			}
			_ = far.Close()
		}()
		_, err := io.Copy(io.Discard, c)
		require.NoError(t, err)
		require.Equal(t, 10, calls)
	})
}

// The handler takes longer in total than the connection may be silent.
func TestSlowHandlerIsNotSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler := newRecorder()
		handler.onFrame = func(*Peer, Frame) error {
			time.Sleep(1100 * time.Millisecond)
			return nil
		}
		s := newInMemory(t, handler, func(*SenderConfig, *Receiver) {})
		for i := range uint64(12) {
			_, err := s.Enqueue(ClassState, FirstKind, number(i))
			require.NoError(t, err)
		}
		s.Start()
		flush(t, s)
		require.Len(t, handler.received(bootA), 12)
		require.Equal(t, SenderStats{Connections: 1}, s.Stats())
		require.InDelta(t, 13, get(handler, func() int { return handler.activity }), 2, "each frame counts as activity")
	})
}

// A connection breaks while one of its frames is being applied.
func TestNewConnectionWaitsForTheHandler(t *testing.T) {
	n := startNode(t, bootB)
	entered := make(chan struct{})
	released, release := context.WithCancel(t.Context())
	var once sync.Once
	n.handler.onFrame = func(*Peer, Frame) error {
		once.Do(func() {
			close(entered)
			<-released.Done()
		})
		return nil
	}
	s, _ := startSender(t, n, bootB)
	for i := range uint64(3) {
		_, err := s.Enqueue(ClassState, FirstKind, number(i))
		require.NoError(t, err)
	}
	<-entered
	n.reset()
	eventually(t, func() bool { return get(n.handler, func() int { return len(n.handler.peers) }) == 2 }, "second hello")
	require.Len(t, n.handler.streamList(), 1, "the first frame is still being applied")
	release()
	flush(t, s)
	require.Equal(t, []uint64{1, 2, 3}, n.handler.seqs(bootA))
	require.Zero(t, get(n.handler, func() int { return n.handler.overlaps }))
	streams := n.handler.streamList()
	require.Len(t, streams, 2)
	require.Equal(t, uint64(1), streams[1].Applied, "the frame is not applied again")
}

// The handler takes too long, so the new connection is refused.
func TestNewConnectionIsRefusedWhileTheHandlerIsBusy(t *testing.T) {
	n := startNode(t, bootB, func(c *ReceiverConfig) { c.Timing.Replace = time.Millisecond })
	entered := make(chan struct{})
	released, release := context.WithCancel(t.Context())
	n.handler.onFrame = func(_ *Peer, f Frame) error {
		if f.Seq == 1 {
			close(entered)
			<-released.Done()
		}
		return nil
	}
	s, e := startSender(t, n, bootB)
	for i := range uint64(3) {
		_, err := s.Enqueue(ClassState, FirstKind, number(i))
		require.NoError(t, err)
	}
	<-entered
	n.reset()
	eventually(t, func() bool { return n.refusals(ReasonBusy) > 3 }, "refused several times")
	require.Equal(t, StateConnecting, s.Status().State)
	release()
	flush(t, s)
	require.Equal(t, []uint64{1, 2, 3}, n.handler.seqs(bootA))
	require.Zero(t, count(e, &e.refused)+count(e, &e.resets))
}

// A hello that was delayed by the network must not replace a newer connection.
func TestStaleHello(t *testing.T) {
	n := startNode(t, bootB)
	newer, r := sayHello(t, n, func(h *hello) { h.attempt = 5 })
	require.Equal(t, codeOK, r.code)
	for _, attempt := range []uint64{4, 5} {
		_, r = sayHello(t, n, func(h *hello) { h.attempt = attempt })
		require.Equal(t, codeStale, r.code)
	}
	require.Equal(t, 2, n.refusals(ReasonStale))
	writeFrame(t, newer, header{kind: FirstKind, seq: 1}, nil)
	eventually(t, func() bool { return len(n.handler.seqs(bootA)) == 1 }, "the newer connection still works")

	_, r = sayHello(t, n, func(h *hello) { h.attempt, h.instance, h.fresh = 1, 2, false; h.next = 2 })
	require.Equal(t, codeOK, r.code, "attempts of another sender are counted separately")
	require.True(t, r.resumed)
	require.Equal(t, uint64(1), r.applied)
}

// A connection that waits for the handler is dropped if there is a newer one, or if the boot is
// forgotten.
func TestWaitingConnections(t *testing.T) {
	n := startNode(t, bootB)
	entered := make(chan struct{})
	released, release := context.WithCancel(t.Context())
	n.handler.onFrame = func(*Peer, Frame) error {
		close(entered)
		<-released.Done()
		return nil
	}
	first, _ := sayHello(t, n, func(*hello) {})
	writeFrame(t, first, header{kind: FirstKind, seq: 1}, nil)
	<-entered
	for attempt := range uint64(2) {
		h := goodHello()
		h.attempt, h.next = attempt+2, 2
		_, err := dialRaw(t, n).Write(h.encode())
		require.NoError(t, err)
		eventually(t, func() bool {
			n.Receiver.mu.Lock()
			defer n.Receiver.mu.Unlock()
			return n.sources[bootA].attempt == h.attempt
		}, "the connection waits")
	}
	eventually(t, func() bool { return n.refusals(ReasonStale) == 1 }, "replaced")
	require.Equal(t, []ReceiverPeer{{Boot: bootA}}, n.Peers(), "not connected")
	forgotten := n.Forget(bootA)
	eventually(t, func() bool { return n.refusals(ReasonStale) == 2 }, "forgotten")
	release()
	<-forgotten
	_, r := sayHello(t, n, func(h *hello) { h.attempt = 4 })
	require.Equal(t, codeOK, r.code)
	require.False(t, r.resumed)
}

// The receiver has started a stream, but the sender did not get the reply.
func TestLostReply(t *testing.T) {
	n := startNode(t, bootB)
	conn, r := sayHello(t, n, func(*hello) {})
	require.Equal(t, codeOK, r.code)
	require.False(t, r.resumed)
	require.NoError(t, conn.Close())
	_, r = sayHello(t, n, func(h *hello) { h.attempt = 2 })
	require.Equal(t, codeOK, r.code)
	require.True(t, r.resumed)
	require.Zero(t, r.applied)
}

func TestUnknownStreams(t *testing.T) {
	n := startNode(t, bootB)
	_, r := sayHello(t, n, func(h *hello) { h.fresh, h.next = false, 4 })
	require.Equal(t, codeUnknownStream, r.code)
	require.Empty(t, n.Peers(), "no state is kept")
	require.Empty(t, n.sources)

	conn, r := sayHello(t, n, func(h *hello) { h.attempt = 2 })
	require.Equal(t, codeOK, r.code)
	writeFrame(t, conn, header{kind: FirstKind, seq: 1}, nil)
	eventually(t, func() bool { return len(n.handler.seqs(bootA)) == 1 }, "applied")
	_, r = sayHello(t, n, func(h *hello) { h.attempt, h.fresh, h.first, h.next = 3, false, 3, 4 })
	require.Equal(t, codeUnknownStream, r.code, "frame 2 is missing")
	_, r = sayHello(t, n, func(h *hello) { h.attempt, h.fresh, h.first, h.next = 4, false, 1, 1 })
	require.Equal(t, codeUnknownStream, r.code, "frame 1 was never sent")
	_, r = sayHello(t, n, func(h *hello) { h.attempt, h.stream, h.next = 5, 8, 4 })
	require.Zero(t, r.applied, "frames of another stream do not count")
	require.Equal(t, codeOK, r.code)
	streams := n.handler.streamList()
	require.True(t, streams[len(streams)-1].Replaces)
}

// Senders can be closed while they dial, during both parts of the handshake, and while linked.
func TestCloseAtAnyMoment(t *testing.T) {
	silent := fakePeer(t, func(conn *tls.Conn, _ *hello) { _, _ = io.Copy(io.Discard, conn) })
	mute, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { _ = mute.Close() }()
	for name, dial := range map[string]func(context.Context) (net.Conn, error){
		"dialing": func(ctx context.Context) (net.Conn, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		},
		"tls":    (&node{listener: mute}).dial,
		"answer": silent.dial,
		"linked": nil,
	} {
		t.Run(name, func(t *testing.T) {
			for i := range 6 {
				// With one receiver, a closed sender's late hello could replace the next one's connection.
				s, e := startSender(t, startNode(t, bootB), bootB, func(c *SenderConfig) {
					if dial != nil {
						c.Dial = dial
					}
				})
				_, err := s.Enqueue(ClassState, FirstKind, number(uint64(i)))
				require.NoError(t, err)
				time.Sleep(time.Duration(i) * time.Millisecond)
				s.Close()
				s.Close()
				require.Equal(t, StateClosed, s.Status().State)
				require.Zero(t, count(e, &e.downs), "Close does not call OnDown")
			}
		})
	}
}

func TestReceiverCloseEndsAllConnections(t *testing.T) {
	n := startNode(t, bootB)
	s, e := startSender(t, n, bootB)
	awaitState(t, s, StateLinked)
	dialPlain(t, n)
	dialRaw(t, n)
	n.Close()
	eventually(t, func() bool { return count(e, &e.downs) > 0 }, "down")
	require.Len(t, n.handler.eofList(), 1)
	n.Close()
	conn, other := net.Pipe()
	n.Serve(context.Background(), conn)
	_, err := other.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
}

func TestServeEndsWithItsContext(t *testing.T) {
	n := startNode(t, bootB)
	conn, other := net.Pipe()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		n.Serve(ctx, conn)
	}()
	cancel()
	<-done
	_, err := other.Read(make([]byte, 1))
	require.Error(t, err)
	require.Zero(t, n.refusals(ReasonHandshake), "shutting down is not counted")
}

func TestHandshakeTimeouts(t *testing.T) {
	timing := fast()
	timing.Handshake = 50 * time.Millisecond
	n := startNode(t, bootB, func(c *ReceiverConfig) { c.Timing = timing })
	for _, secure := range []bool{false, true} {
		conn := dialPlain(t, n)
		if secure {
			// On a busy machine the handshake itself may time out, which is fine, too.
			_ = tls.Client(conn, testKeys(t, "test", bootA).ClientConfig(bootB)).Handshake()
		}
		_, err := io.Copy(io.Discard, conn)
		require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the receiver closes the connection")
	}
	eventually(t, func() bool { return n.refusals(ReasonHandshake) == 2 }, "counted")
}

func TestFramesSentBeforeACrashAreApplied(t *testing.T) {
	n := startNode(t, bootB)
	n.handler.onFrame = func(*Peer, Frame) error {
		time.Sleep(time.Millisecond)
		return nil
	}
	conn, r := sayHello(t, n, func(*hello) {})
	require.Equal(t, codeOK, r.code)
	for i := range uint64(100) {
		writeFrame(t, conn, header{kind: FirstKind, seq: i + 1}, nil)
	}
	require.NoError(t, conn.NetConn().(*net.TCPConn).CloseWrite())
	eventually(t, func() bool { return len(n.handler.seqs(bootA)) == 100 }, "all are applied")
}
