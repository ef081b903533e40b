package link

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/hub"
)

// trackedDial returns a dial function, and a function that resets its connections.
func trackedDial(n *node) (dial func(context.Context) (net.Conn, error), reset func()) {
	var mu sync.Mutex
	var conns []net.Conn
	dial = func(ctx context.Context) (net.Conn, error) {
		conn, err := n.dial(ctx)
		if err == nil {
			mu.Lock()
			conns = append(conns, conn)
			mu.Unlock()
		}
		return conn, err
	}
	reset = func() {
		mu.Lock()
		defer mu.Unlock()
		for _, conn := range conns {
			resetConn(conn)
		}
		conns = nil
	}
	return dial, reset
}

// Several goroutines send while both sides reset connections at random moments, also during
// handshakes.
func TestFramesArriveOnceDespiteResets(t *testing.T) {
	const senders, each = 4, 2000
	n := startNode(t, bootB)
	dial, reset := trackedDial(n)
	s, e := startSender(t, n, bootB, func(c *SenderConfig) { c.Dial = dial; c.StateBudget = 256 << 10 })

	stop := make(chan struct{})
	var breaking sync.WaitGroup
	for _, br := range []func(){n.reset, reset} {
		breaking.Go(func() {
			const shortest = 10 * time.Millisecond
			for pause, before := shortest, 0; ; {
				select {
				case <-stop:
					return
				case <-time.After(rand.N(pause)):
					br()
				}
				// On a busy machine, a handshake takes longer than the shortest pause.
				pause *= 2
				if now := get(n.handler, func() int { return len(n.handler.frames[bootA]) }); now > before {
					pause, before = shortest, now
				}
			}
		})
	}
	var sending sync.WaitGroup
	for id := range uint64(senders) {
		sending.Go(func() { sendNumbered(t, s, id, each) })
	}
	sending.Wait()
	close(stop)
	breaking.Wait()
	flush(t, s)

	next := make([]uint64, senders)
	bodies := n.handler.received(bootA)
	require.Len(t, bodies, senders*each)
	for i, seq := range n.handler.seqs(bootA) {
		require.Equal(t, uint64(i+1), seq)
		body := []byte(bodies[i])
		id, value := binary.BigEndian.Uint64(body), binary.BigEndian.Uint64(body[8:])
		require.Equal(t, next[id], value)
		next[id]++
	}
	require.Zero(t, get(n.handler, func() int { return n.handler.overlaps }))
	require.Zero(t, count(e, &e.resets))
	require.Zero(t, s.Pending(ClassState))
	require.Len(t, n.handler.eofList(), len(n.handler.streamList())-1, "only the last connection is still open")
	t.Logf("%d connections", s.Stats().Connections)
}

// sendNumbered sends n frames with id and a number. It waits while the sender is over budget.
func sendNumbered(t testing.TB, s *Sender, id, n uint64) {
	for i := range n {
		body := binary.BigEndian.AppendUint64(number(id), i)
		body = append(body, make([]byte, rand.IntN(400))...)
		for {
			_, err := s.Enqueue(ClassState, FirstKind, body)
			if err == nil {
				break
			}
			if !errors.Is(err, ErrOverBudget) {
				t.Error(err)
				return
			}
			time.Sleep(100 * time.Microsecond)
		}
	}
}

// When streams are reset as well, the receiver gets the start of each stream, without gaps or
// repeated frames, and the sender reports each reset.
func TestResetStreamsHaveNoGaps(t *testing.T) {
	n := startNode(t, bootB)
	dial, reset := trackedDial(n)
	type arrival struct {
		stream uint64
		seq    uint64
		body   string
	}
	var arrivals []arrival
	var current uint64
	n.handler.onStream = func(_ *Peer, s Stream) { current = s.ID }
	n.handler.onFrame = func(_ *Peer, f Frame) error {
		arrivals = append(arrivals, arrival{current, f.Seq, string(f.Body)})
		return nil
	}
	s, e := startSender(t, n, bootB, func(c *SenderConfig) { c.Dial = dial; c.StateBudget = 64 << 10 })
	deadline := time.Now().Add(patience)
	for i := uint64(0); count(e, &e.resets) < 10 && time.Now().Before(deadline); i++ {
		_, err := s.Enqueue(ClassState, FirstKind, number(i))
		if err != nil {
			require.True(t, errors.Is(err, ErrReset) || errors.Is(err, ErrOverBudget), err)
			time.Sleep(time.Millisecond)
		}
		switch rand.IntN(200) {
		case 0:
			n.reset()
		case 1:
			reset()
		case 2:
			<-n.Forget(bootA)
		}
	}
	eventually(t, func() bool {
		_, err := s.Enqueue(ClassState, FirstKind, number(1<<62))
		return err == nil && s.Flush(context.Background()) == nil
	}, "the link recovers")
	s.Close()
	n.Close()

	seen := map[uint64]uint64{}
	var last uint64
	for _, a := range arrivals {
		require.Equal(t, seen[a.stream]+1, a.seq, "no gap and no repeated frame")
		seen[a.stream] = a.seq
		value := binary.BigEndian.Uint64([]byte(a.body))
		require.True(t, last == 0 || value > last, "no frame arrives after its stream was reset")
		last = value
	}
	require.Zero(t, get(n.handler, func() int { return n.handler.overlaps }))
}

// OnGone and the log report each outage once, however often the sender tries.
func TestEachOutageIsReportedOnce(t *testing.T) {
	var log syncBuffer
	var refusing atomic.Bool
	var dials atomic.Int32
	n := startNode(t, bootB)
	s, e := startSender(t, n, bootB, func(c *SenderConfig) {
		c.Logger = slog.New(slog.NewTextHandler(&log, nil))
		c.Dial = func(ctx context.Context) (net.Conn, error) {
			dials.Add(1)
			if refusing.Load() {
				return nil, syscall.ECONNREFUSED
			}
			return n.dial(ctx)
		}
	})
	for outage := 1; outage <= 2; outage++ {
		awaitState(t, s, StateLinked)
		refusing.Store(true)
		n.reset()
		awaitState(t, s, StateRefused)
		before := dials.Load()
		eventually(t, func() bool { return dials.Load() >= before+4 }, "the sender keeps trying")
		require.Equal(t, outage, count(e, &e.refused))
		require.Equal(t, outage, log.count("state=refused"))
		require.Equal(t, outage, count(e, &e.downs))
		refusing.Store(false)
	}
}

// dialPipe connects to a receiver in memory, which works with a fake clock.
func dialPipe(r *Receiver) (net.Conn, net.Conn) {
	near, far := net.Pipe()
	go func() {
		if _, err := io.ReadFull(far, make([]byte, 1)); err == nil {
			r.Serve(context.Background(), far)
		}
	}()
	return near, far
}

// newInMemory returns a sender that connects to a handler in memory.
func newInMemory(t *testing.T, handler Handler, change func(*SenderConfig, *Receiver)) *Sender {
	t.Helper()
	receiver, err := NewReceiver(ReceiverConfig{
		Self: self(bootB), TLS: testKeys(t, "test", bootB).ServerConfig(), Handler: handler,
	})
	require.NoError(t, err)
	t.Cleanup(receiver.Close)
	cfg := SenderConfig{
		Self: self(bootA), Peer: bootB, TLS: clientTLS(testKeys(t, "test", bootA), bootB),
		Dial: func(context.Context) (net.Conn, error) {
			near, _ := dialPipe(receiver)
			return near, nil
		},
	}
	change(&cfg, receiver)
	s, err := NewSender(cfg)
	require.NoError(t, err)
	t.Cleanup(s.Close)
	return s
}

// A handler that is stuck keeps the connection open, but does not count as activity.
func TestStuckHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler, release := newRecorder(), make(chan struct{})
		handler.onFrame = func(*Peer, Frame) error {
			<-release
			return nil
		}
		s := newInMemory(t, handler, func(*SenderConfig, *Receiver) {})
		s.Start()
		_, err := s.Enqueue(ClassState, FirstKind, nil)
		require.NoError(t, err)
		activity := func() int { return get(handler, func() int { return handler.activity }) }
		time.Sleep(time.Second)
		before := activity()
		time.Sleep(time.Minute)
		require.Equal(t, before, activity())
		close(release)
		time.Sleep(time.Second)
		require.Greater(t, activity(), before)
		require.Equal(t, uint64(1), s.Stats().Connections)
	})
}

// Even after Forget, a new connection waits for the handler of the old one.
func TestForgottenBootWaitsForItsHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler, release := newRecorder(), make(chan struct{})
		handler.onFrame = func(*Peer, Frame) error {
			<-release
			return nil
		}
		var receiver *Receiver
		s := newInMemory(t, handler, func(_ *SenderConfig, r *Receiver) { receiver = r })
		s.Start()
		_, err := s.Enqueue(ClassState, FirstKind, nil)
		require.NoError(t, err)
		time.Sleep(time.Second)
		forgotten := receiver.Forget(bootA)
		require.Empty(t, receiver.Peers())
		time.Sleep(10 * time.Second)
		require.Len(t, handler.streamList(), 1)
		close(release)
		<-forgotten
		time.Sleep(5 * time.Second)
		require.Len(t, handler.streamList(), 2)
		require.Zero(t, get(handler, func() int { return handler.overlaps }))
	})
}

// A dial that hangs is given up, and the next one may work.
func TestHangingDials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dials := 0
		s := newInMemory(t, newRecorder(), func(c *SenderConfig, r *Receiver) {
			c.Dial = func(ctx context.Context) (net.Conn, error) {
				if dials++; dials <= 2 {
					<-ctx.Done()
					return nil, ctx.Err()
				}
				near, _ := dialPipe(r)
				return near, nil
			}
		})
		s.Start()
		time.Sleep(2 * Timing{}.WithDefaults().Dial)
		require.Equal(t, StateConnecting, s.Status().State)
		time.Sleep(time.Second)
		require.Equal(t, StateLinked, s.Status().State)
	})
}

// A handshake may take longer than a dial.
func TestHangingHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newInMemory(t, newRecorder(), func(c *SenderConfig, _ *Receiver) {
			c.Dial = func(context.Context) (net.Conn, error) {
				near, far := net.Pipe()
				go func() { _, _ = io.Copy(io.Discard, far) }()
				return near, nil
			}
		})
		s.Start()
		time.Sleep(Timing{}.WithDefaults().Handshake - time.Millisecond)
		require.NoError(t, s.Status().Err)
		time.Sleep(2 * time.Millisecond)
		require.ErrorIs(t, s.Status().Err, os.ErrDeadlineExceeded)
	})
}

// If connections always break soon after the handshake, only those that got something done are
// repeated at once.
func TestUselessConnectionsIncreaseTheBackoff(t *testing.T) {
	for name, useful := range map[string]bool{"useful": true, "useless": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var s *Sender
				s = newInMemory(t, newRecorder(), func(c *SenderConfig, r *Receiver) {
					c.Timing = Timing{BackoffMin: 20 * time.Millisecond, BackoffMax: 10 * time.Second}
					c.Dial = func(context.Context) (net.Conn, error) {
						near, far := dialPipe(r)
						time.AfterFunc(100*time.Millisecond, func() { _ = far.Close() })
						return near, nil
					}
					c.Events.OnLinked = func(Linked) {
						if useful {
							_, _ = s.Enqueue(ClassState, FirstKind, nil)
						}
					}
				})
				s.Start()
				time.Sleep(2 * time.Second)
				if useful {
					require.Greater(t, s.Stats().Connections, uint64(15))
				} else {
					require.Less(t, s.Stats().Connections, uint64(10))
				}
			})
		})
	}
}

func TestUsefulConnectionResetsTheBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		receiver, err := NewReceiver(ReceiverConfig{
			Self: self(bootB), TLS: testKeys(t, "test", bootB).ServerConfig(), Handler: newRecorder(),
		})
		require.NoError(t, err)
		defer receiver.Close()
		var mu sync.Mutex
		var dials []time.Time
		var conn net.Conn
		reachable := false
		s, err := NewSender(SenderConfig{
			Self: self(bootA), Peer: bootB, TLS: clientTLS(testKeys(t, "test", bootA), bootB),
			Timing: Timing{BackoffMin: 20 * time.Millisecond, BackoffMax: 10 * time.Second},
			Dial: func(context.Context) (net.Conn, error) {
				mu.Lock()
				defer mu.Unlock()
				dials = append(dials, time.Now())
				if !reachable {
					return nil, []error{errTest, syscall.ECONNREFUSED}[len(dials)%2]
				}
				var near net.Conn
				near, conn = dialPipe(receiver)
				return near, nil
			},
		})
		require.NoError(t, err)
		defer s.Close()
		created := time.Now()
		s.Start()
		time.Sleep(time.Minute)
		require.Equal(t, created, s.Status().Since, "failed attempts do not change the time")
		mu.Lock()
		n := len(dials)
		require.Greater(t, dials[n-1].Sub(dials[n-2]), time.Second, "the backoff has grown")
		require.LessOrEqual(t, dials[n-1].Sub(dials[n-2]), 10*time.Second)
		reachable = true
		mu.Unlock()
		time.Sleep(time.Minute)
		require.Equal(t, StateLinked, s.Status().State)
		require.Equal(t, uint64(1), s.Stats().Connections, "heartbeats keep the idle link open")
		require.Greater(t, s.Status().Since, created.Add(time.Minute))

		mu.Lock()
		broken := time.Now()
		require.NoError(t, conn.Close())
		mu.Unlock()
		time.Sleep(time.Minute)
		mu.Lock()
		defer mu.Unlock()
		require.LessOrEqual(t, dials[len(dials)-1].Sub(broken), 20*time.Millisecond)
	})
}

// A key may be removed while a connection that uses it is being established.
func TestKeyRemovedDuringTheHandshake(t *testing.T) {
	removed := func(tls.ConnectionState) error { return keyring.ErrUntrusted }
	t.Run("sender", func(t *testing.T) {
		keys, calls := testKeys(t, "test", bootA), 0
		s, e := startSender(t, startNode(t, bootB), bootB, func(c *SenderConfig) {
			c.TLS = func() *tls.Config {
				config := keys.ClientConfig(bootB)
				if calls++; calls == 2 {
					config.VerifyConnection = removed
				}
				return config
			}
		})
		eventually(t, func() bool { return count(e, &e.linked) == 2 }, "linked again")
		require.Equal(t, StateLinked, s.Status().State)
		require.ErrorIs(t, e.downs[0], errKeyRemoved)
		require.NotErrorIs(t, e.downs[0], keyring.ErrUntrusted, "the peer is not untrusted")
	})
	t.Run("receiver", func(t *testing.T) {
		var calls atomic.Int32
		n := startNode(t, bootB, func(c *ReceiverConfig) {
			c.TLS.VerifyConnection = func(state tls.ConnectionState) error {
				if calls.Add(1) == 1 {
					return removed(state)
				}
				return nil
			}
		})
		s, _ := startSender(t, n, bootB)
		awaitState(t, s, StateLinked)
		require.ErrorIs(t, n.handler.eofList()[0], errKeyRemoved)
	})
}

// Gateways have run for over a month when a key is added.
func TestLinksOutlastTheirCertificates(t *testing.T) {
	var isLate atomic.Bool
	expires := func(c *tls.Config) *tls.Config {
		verify := c.VerifyConnection
		c.VerifyConnection = func(state tls.ConnectionState) error {
			if isLate.Load() {
				return keyring.ErrExpired
			}
			return verify(state)
		}
		return c
	}
	keys := testKeys(t, "test", bootA)
	n := startNode(t, bootB, func(c *ReceiverConfig) { expires(c.TLS) })
	s, e := startSender(t, n, bootB, func(c *SenderConfig) {
		c.TLS = func() *tls.Config { return expires(keys.ClientConfig(bootB)) }
	})
	awaitState(t, s, StateLinked)
	isLate.Store(true)
	s.Recheck()
	n.Recheck()
	_, err := s.Enqueue(ClassState, FirstKind, []byte("later"))
	require.NoError(t, err)
	flush(t, s)
	require.Equal(t, 1, count(e, &e.linked))
}

// The side that removes a key first closes the connections that use it. The stream resumes with the
// other key.
func TestRemovedKey(t *testing.T) {
	old, next := keyring.NewKey(), keyring.NewKey()
	ring := func(boot hub.Boot) *keyring.Keyring {
		r, err := keyring.New(keyring.Identity{Cluster: "test", Boot: boot}, []keyring.Key{old})
		require.NoError(t, err)
		return r
	}
	for _, side := range []string{"sender", "receiver"} {
		t.Run(side, func(t *testing.T) {
			sending, receiving := ring(bootA), ring(bootB)
			n := startNode(t, bootB, func(c *ReceiverConfig) { c.TLS = receiving.ServerConfig() })
			s, e := startSender(t, n, bootB, func(c *SenderConfig) { c.TLS = clientTLS(sending, bootB) })
			send := func(body string) {
				t.Helper()
				_, err := s.Enqueue(ClassState, FirstKind, []byte(body))
				require.NoError(t, err)
				flush(t, s)
			}
			recheck := func() {
				s.Recheck()
				n.Recheck()
			}
			send("with the old key")
			for _, r := range []*keyring.Keyring{sending, receiving} {
				require.NoError(t, r.Set([]keyring.Key{next, old}))
			}
			recheck()
			send("while both are accepted")
			require.Equal(t, 1, count(e, &e.linked), "connections with an accepted key stay open")

			first := sending
			if side == "receiver" {
				first = receiving
			}
			require.NoError(t, first.Set([]keyring.Key{next}))
			recheck()
			eventually(t, func() bool { return count(e, &e.linked) == 2 }, "linked again")
			send("with the next key")
			for _, r := range []*keyring.Keyring{sending, receiving} {
				require.NoError(t, r.Set([]keyring.Key{next}))
			}
			recheck()
			send("with nothing else")
			require.Equal(t, 2, count(e, &e.linked))
			require.Zero(t, count(e, &e.resets))
			require.Zero(t, n.refusals(ReasonBadKey)+n.refusals(ReasonNotAccepted))
			require.Equal(t, []string{"with the old key", "while both are accepted", "with the next key", "with nothing else"},
				n.handler.received(bootA))
		})
	}
}

// A failingConn fails from its nth write or deadline on.
type failingConn struct {
	net.Conn
	left atomic.Int32
}

func (c *failingConn) Write(b []byte) (int, error) {
	if c.left.Add(-1) < 0 {
		return 0, errTest
	}
	return c.Conn.Write(b)
}

func (c *failingConn) SetDeadline(at time.Time) error {
	if c.left.Add(-1) < 0 {
		return errTest
	}
	return c.Conn.SetDeadline(at)
}

// A countingConn counts the reads and writes that have ended. Each is a system call.
type countingConn struct {
	net.Conn
	reads, writes atomic.Int32
}

func (c *countingConn) Read(b []byte) (int, error) {
	defer c.reads.Add(1)
	return c.Conn.Read(b)
}

func (c *countingConn) Write(b []byte) (int, error) {
	defer c.writes.Add(1)
	return c.Conn.Write(b)
}

// Frames and acknowledgements that can wait share their system calls.
func TestLinksWriteLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := &countingConn{}
		s := newInMemory(t, newRecorder(), func(c *SenderConfig, r *Receiver) {
			c.Dial = func(context.Context) (net.Conn, error) {
				conn.Conn, _ = dialPipe(r)
				return conn, nil
			}
		})
		s.Start()
		time.Sleep(time.Second + 10*time.Millisecond) // between two ticks
		// inOneSecond returns the writes of both sides while a frame is queued every 25 ms.
		inOneSecond := func(frames int, pace Pace) []int32 {
			reads, writes, end := conn.reads.Load(), conn.writes.Load(), time.Now().Add(time.Second)
			for range frames {
				_, err := s.EnqueuePaced(ClassState, FirstKind, nil, pace)
				require.NoError(t, err)
				time.Sleep(25 * time.Millisecond)
			}
			time.Sleep(time.Until(end))
			return []int32{conn.writes.Load() - writes, conn.reads.Load() - reads}
		}
		const batch = 100 * time.Millisecond
		require.Equal(t, []int32{1, 1}, inOneSecond(0, Pace{}), "heartbeats")
		require.Equal(t, []int32{21, 21}, inOneSecond(20, Pace{}))
		require.Equal(t, []int32{21, 1}, inOneSecond(20, Pace{Unawaited: true}))
		require.Equal(t, []int32{6, 6}, inOneSecond(20, Pace{Batch: batch}))
		require.Equal(t, []int32{6, 1}, inOneSecond(20, Pace{Batch: batch, Unawaited: true}))
		require.Zero(t, s.Pending(ClassState), "the heartbeat acknowledges everything")
	})
}

// Frames that could wait do not once somebody needs them, or once there are many.
func TestWaitingFramesCanBeHurried(t *testing.T) {
	slow := Pace{Batch: time.Second, Unawaited: true}
	for name, hurry := range map[string]func(s *Sender){
		"Hurry":         (*Sender).Hurry,
		"Flush":         func(s *Sender) { _ = s.Flush(context.Background()) },
		"another frame": func(s *Sender) { _, _ = s.Enqueue(ClassState, FirstKind, nil) },
		"many bytes":    func(s *Sender) { _, _ = s.EnqueuePaced(ClassState, FirstKind, make([]byte, bufferBytes), slow) },
	} {
		for _, pace := range []Pace{slow, {Unawaited: true}} {
			synctest.Test(t, func(t *testing.T) {
				s := newInMemory(t, newRecorder(), func(*SenderConfig, *Receiver) {})
				s.Start()
				time.Sleep(10 * time.Millisecond)
				_, err := s.EnqueuePaced(ClassState, FirstKind, nil, pace)
				require.NoError(t, err)
				synctest.Wait()
				require.Positive(t, s.Pending(ClassState), name)
				begin := time.Now()
				hurry(s)
				synctest.Wait()
				require.Zero(t, s.Pending(ClassState), name)
				require.Zero(t, time.Since(begin), name)
			})
		}
	}
}

// Frames that exceed one batch do not wait for a tick.
func TestBurstIsSentAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, begin := newInMemory(t, newRecorder(), func(*SenderConfig, *Receiver) {}), time.Now()
		for range 1000 {
			_, err := s.Enqueue(ClassState, FirstKind, nil)
			require.NoError(t, err)
		}
		s.Start()
		flush(t, s)
		require.Zero(t, time.Since(begin))
	})
}

// Whichever step of a connection fails, the sender says so at once, and the next connection works.
func TestFailedStepsAreNamed(t *testing.T) {
	for n, step := range []string{
		"setting the handshake deadline", "writing the first byte", "TLS handshake", "TLS handshake", "writing hello",
		"clearing the handshake deadline", "writing",
	} {
		synctest.Test(t, func(t *testing.T) {
			first, handler := &failingConn{}, newRecorder()
			first.left.Store(int32(n))
			s := newInMemory(t, handler, func(c *SenderConfig, r *Receiver) {
				c.Dial = func(context.Context) (net.Conn, error) {
					near, _ := dialPipe(r)
					if first.Conn != nil {
						return near, nil
					}
					first.Conn = near
					return first, nil
				}
			})
			_, err := s.Enqueue(ClassState, FirstKind, []byte("once"))
			require.NoError(t, err)
			s.Start()
			synctest.Wait()
			require.EqualError(t, s.Status().Err, step+": test says no")
			flush(t, s)
			require.Equal(t, []string{"once"}, handler.received(bootA))
		})
	}
}
