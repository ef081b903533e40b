package fanout

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/stretchr/testify/require"
)

// The client gets the queued frames, then the close frame, then the end of the stream. The
// connection is closed once both sides are.
func TestCloseOrder(t *testing.T) {
	p := newPool(t, Options{Shards: 1, CloseTimeout: patience})
	s, c, client := attached(t, p)
	release := stick(t, p)
	for i := range 5 {
		require.NoError(t, s.Enqueue(text(fmt.Sprint(i))))
	}
	s.CloseWith(goingAway, time.Now().Add(patience))
	s.CloseWith([]byte{0x88, 0}, time.Now()) // has no effect
	require.ErrorIs(t, s.Enqueue(text("late")), ErrClosed)
	release()

	got := readAll(t, client)
	require.Equal(t, [][]byte{text("0"), text("1"), text("2"), text("3"), text("4"), goingAway}, got)
	_, err := client.Write([]byte("the server still reads"))
	require.NoError(t, err)
	select {
	case <-c.done:
		require.Fail(t, "closed before the reader has stopped")
	default:
	}
	s.Close()
	client.Close()
	reason, err := c.wait(t)
	require.Equal(t, ReasonClosed, reason)
	require.NoError(t, err)
	s.Close()
	s.Abort()
	s.CloseWith(goingAway, time.Now())
	require.EqualValues(t, 1, metricsOf(t, p)["sockets"], "only the stuck one is left")
}

func TestCloseWithEndsAtItsDeadline(t *testing.T) {
	p := newPool(t, Options{})
	s, c, client := attached(t, p)
	s.CloseWith(goingAway, time.Now()) // it still writes once
	reason, err := c.wait(t)
	require.Equal(t, ReasonClosed, reason)
	require.NoError(t, err)
	require.Equal(t, [][]byte{goingAway}, readAll(t, client))
}

func TestCloseWithOfAStalledSocketEndsAtItsDeadline(t *testing.T) {
	p := newPool(t, Options{MaxQueueBytes: 1 << 20, SendBufferBytes: 4 << 10, SlowTimeout: time.Hour})
	s, c, _, _ := stalled(t, p)
	s.CloseWith(goingAway, time.Now().Add(20*time.Millisecond))
	reason, err := c.wait(t)
	require.Equal(t, ReasonClosed, reason)
	require.Error(t, err, "not everything was written")
	require.Positive(t, metricsOf(t, p)["dropped_frames_total:closed"])
}

// A client that keeps sending still gets the close frame. Closing with unread data would reset the
// connection.
func TestCloseLingers(t *testing.T) {
	p := newPool(t, Options{CloseTimeout: patience})
	s, c, client := attached(t, p)
	require.NoError(t, s.conn.SetReadDeadline(time.Now()), "linger must clear the reader's deadline")
	noise := bytes.Repeat([]byte("noise"), 20_000)
	_, err := client.Write(noise)
	require.NoError(t, err)
	s.CloseWith(goingAway, time.Now().Add(patience))
	s.Close() // although nothing was read
	for range 10 {
		_, err = client.Write(noise)
		require.NoError(t, err)
	}
	require.Equal(t, [][]byte{goingAway}, readAll(t, client))
	_, err = client.Write(noise)
	require.NoError(t, err)
	select {
	case <-c.done:
		require.Fail(t, "closed before the client has closed its side")
	default:
	}
	client.Close()
	reason, err := c.wait(t)
	require.Equal(t, ReasonClosed, reason)
	require.NoError(t, err)
}

func TestCloseWritesTheQueue(t *testing.T) {
	p := newPool(t, Options{Shards: 1, CloseTimeout: patience})
	s, c, client := attached(t, p)
	release := stick(t, p)
	require.NoError(t, s.Enqueue(text("last")))
	s.Close()
	release()
	require.Equal(t, [][]byte{text("last")}, readAll(t, client))
	client.Close()
	reason, err := c.wait(t)
	require.Equal(t, ReasonClosed, reason)
	require.NoError(t, err)
}

// A close without a frame during the last write closes the socket once, with no timer left for the
// pool to wait for.
func TestCloseDuringTheLastWrite(t *testing.T) {
	p := newPool(t, Options{Shards: 1})
	s, c, client := attached(t, p)
	stuck := &stuckConn{RawConn: s.raw, entered: make(chan struct{}), release: make(chan struct{})}
	s.raw = stuck
	require.NoError(t, s.Enqueue(text("last")))
	<-stuck.entered
	s.CloseWith(nil, time.Now().Add(2*patience))
	close(stuck.release)
	require.Equal(t, [][]byte{text("last")}, readAll(t, client))
	client.Close()
	s.Close()
	reason, err := c.wait(t)
	require.Equal(t, ReasonClosed, reason)
	require.NoError(t, err)
	ended := make(chan struct{})
	go func() { p.Close(); close(ended) }()
	select {
	case <-ended:
	case <-time.After(patience):
		require.Fail(t, "the pool waits for the deadline of a closed socket")
	}
}

// A failed write isn't a write error if the socket was closing anyway.
func TestClientResetsDuringAClose(t *testing.T) {
	p := newPool(t, Options{Shards: 1})
	s, c, client := attached(t, p)
	release := stick(t, p)
	s.CloseWith(goingAway, time.Now().Add(patience))
	require.NoError(t, client.SetLinger(0))
	client.Close() // resets
	release()
	s.Close()
	reason, _ := c.wait(t)
	require.Equal(t, ReasonClosed, reason)
}

func TestAbort(t *testing.T) {
	p := newPool(t, Options{Shards: 1})
	s, c, client := attached(t, p)
	release := stick(t, p)
	require.NoError(t, s.Enqueue(text("never written")))
	s.Abort()
	reason, err := c.wait(t)
	require.Equal(t, ReasonAborted, reason)
	require.NoError(t, err)
	require.ErrorIs(t, s.Enqueue(text("late")), ErrClosed)
	release()
	require.Empty(t, readAll(t, client))
	require.Subset(t, metricsOf(t, p), map[string]float64{
		"dropped_frames_total:aborted": 1, "dropped_bytes_total:aborted": float64(len(text("never written"))),
	})
}

// Abort ends the goroutine that waits for the client.
func TestAbortOfAStalledSocket(t *testing.T) {
	p := newPool(t, Options{MaxQueueBytes: 1 << 20, SendBufferBytes: 4 << 10, SlowTimeout: time.Hour})
	s, c, _, _ := stalled(t, p)
	m := metricsOf(t, p)
	require.Equal(t, []float64{0, float64(s.QueuedBytes())}, []float64{m["queue_bytes"], m["blocked_queue_bytes"]})
	s.Abort()
	reason, _ := c.wait(t)
	require.Equal(t, ReasonAborted, reason)
	eventually(t, func() bool { return metricsOf(t, p)["catching_up_sockets"] == 0 }, "the goroutine still waits")
	require.Zero(t, metricsOf(t, p)["blocked_queue_bytes"])
	require.Zero(t, metricsOf(t, p)["write_errors_total"])
}

func TestWriteErrorClosesTheSocket(t *testing.T) {
	p := newPool(t, Options{MaxQueueBytes: 1 << 20, SendBufferBytes: 4 << 10, SlowTimeout: time.Hour})
	s, c, client := attached(t, p)
	require.NoError(t, client.SetLinger(0))
	client.Close() // resets
	eventually(t, func() bool { return s.Enqueue(text("hello?")) != nil }, "writes still succeed")
	reason, err := c.wait(t)
	require.Equal(t, ReasonWriteError, reason)
	require.ErrorContains(t, err, "writing to a socket")
	require.EqualValues(t, 1, metricsOf(t, p)["write_errors_total"])

	_, c, client, _ = stalled(t, p)
	require.NoError(t, client.SetLinger(0))
	client.Close()
	reason, _ = c.wait(t)
	require.Equal(t, ReasonWriteError, reason)
}

// The close frame is the last frame, even if publishers race with the close.
func TestNothingIsWrittenAfterAClose(t *testing.T) {
	p := newPool(t, Options{CloseTimeout: patience, MaxQueueBytes: 64 << 20})
	for round := range 15 {
		s, c, client := attached(t, p)
		var racing sync.WaitGroup
		accepted, enough := make([]int, 4), make(chan struct{})
		for g := range accepted {
			racing.Go(func() {
				for s.Enqueue(text(strings.Repeat("x", 50))) == nil {
					if accepted[g]++; g == 0 && accepted[g] == 10*round {
						close(enough)
					}
					runtime.Gosched() // otherwise the queue grows by megabytes until the others run
				}
			})
		}
		for range 2 {
			racing.Go(func() {
				if round > 0 {
					<-enough
				}
				s.CloseWith(goingAway, time.Now().Add(patience))
			})
		}
		got := readAll(t, client)
		racing.Wait()
		want := accepted[0] + accepted[1] + accepted[2] + accepted[3]
		require.Len(t, got, want+1, "round %d", round)
		require.Equal(t, want, slices.IndexFunc(got, isClose), "round %d", round)
		client.Close()
		s.Close()
		reason, err := c.wait(t)
		require.Equal(t, ReasonClosed, reason)
		require.NoError(t, err)
	}
}

func TestPoolCloseClosesAllSocketsAndWaits(t *testing.T) {
	p := newPool(t, Options{MaxQueueBytes: 1 << 20, SendBufferBytes: 4 << 10, SlowTimeout: time.Hour})
	idle, idleClosed, idleClient := attached(t, p)
	_, stalledClosed, _, _ := stalled(t, p)
	half, halfClosed, _ := attached(t, p)
	half.CloseWith(goingAway, time.Now().Add(time.Hour))
	p.Close()
	for _, c := range []*closings{idleClosed, stalledClosed, halfClosed} {
		require.Len(t, c.closed, 1, "calls of OnClosed when Close returns")
		require.Equal(t, ReasonPoolClosed, c.closed[0])
	}
	require.ErrorIs(t, idle.Enqueue(text("late")), ErrClosed)
	n, err := io.Copy(io.Discard, idleClient)
	require.NoError(t, err)
	require.Zero(t, n)
	server, _ := tcpPair(t)
	_, err = p.Attach(server, SocketOptions{})
	require.ErrorIs(t, err, ErrClosed)
	p.Close()
}

// Sockets that close do not make the pool forget others.
func TestPoolCloseAfterOtherCloses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, _, first, _ := piped(t, Options{Shards: 1})
		var sockets []*Socket
		for range 3 {
			conn, _ := net.Pipe()
			s, err := p.Attach(conn, SocketOptions{})
			require.NoError(t, err)
			sockets = append(sockets, s)
		}
		sockets[0].Abort()
		sockets[2].Abort()
		p.Close()
		require.Equal(t, []Reason{ReasonPoolClosed}, first.closed)
		require.Equal(t, ReasonPoolClosed, sockets[1].reason)
	})
}

// Callbacks may use the socket and the pool, because no lock is held.
func TestCallbacksMayUseTheSocket(t *testing.T) {
	p := newPool(t, Options{MaxQueueBytes: 1000, HardQueueBytes: 2000, SlowFrame: tooSlow})
	server, client := tcpPair(t)
	done := make(chan struct{})
	var s *Socket
	ready := make(chan struct{})
	s, err := p.Attach(server, SocketOptions{
		OnSlow: func(Reason) {
			<-ready
			_ = s.Enqueue(text("x"))
			s.Close()
			_ = p.Lagging()
		},
		OnClosed: func(Reason, error) {
			s.Abort()
			s.CloseWith(goingAway, time.Now())
			close(done)
		},
	})
	require.NoError(t, err)
	close(ready)
	require.ErrorIs(t, s.Enqueue(text(strings.Repeat("x", 3000))), ErrQueueFull)
	require.Equal(t, [][]byte{tooSlow}, readAll(t, client))
	client.Close()
	select {
	case <-done:
	case <-time.After(patience):
		require.Fail(t, "not closed")
	}
}

// OnSlow is called when the close begins, and OnClosed never overtakes it.
func TestCallbacksRunInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, s, c, _ := piped(t, Options{MaxQueueBytes: 10})
		onSlow := s.opts.OnSlow
		s.opts.OnSlow = func(r Reason) { onSlow(r); time.Sleep(time.Second) }
		require.NoError(t, s.Enqueue(text("x")))
		synctest.Wait()
		require.ErrorIs(t, s.Enqueue(make([]byte, 100)), ErrQueueFull)
		synctest.Wait()
		require.Equal(t, []Reason{ReasonOverrun}, c.slowReasons(), "the write has only just begun")
		begin := time.Now()
		s.Abort()
		c.wait(t)
		require.Equal(t, time.Second, time.Since(begin))
	})
}

// A brokenConn can't close its write side.
type brokenConn struct{ net.Conn }

func (brokenConn) CloseWrite() error { return io.ErrClosedPipe }

// A close waits for the reader, but not for a client that can't see it.
func TestCloseWaitsForTheReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, s, c, _ := piped(t, Options{})
		s.conn = brokenConn{s.conn}
		written := recorded(t, s)
		s.CloseWith(nil, time.Now().Add(time.Hour))
		require.Empty(t, written(time.Minute))
		require.Subset(t, metricsOf(t, p), map[string]float64{"sockets": 1, "writes_total": 0, "pass_seconds": 0})
		s.Close()
		c.wait(t)
	})
}

// Frames of an aborted socket only count as dropped, even if their write succeeds.
func TestAbortDuringAWrite(t *testing.T) {
	for _, isTCP := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			p, s, _, client := piped(t, Options{})
			if isTCP {
				intoVoid(t, []*Socket{s})
				s.raw = slowConn{s.raw.(voidConn)}
			}
			go client.Read(make([]byte, 1))
			require.NoError(t, s.Enqueue(text("x")))
			require.NoError(t, s.Enqueue(nil), "an empty frame is ignored")
			synctest.Wait()
			s.Abort()
			time.Sleep(time.Second)
			require.Subset(t, metricsOf(t, p), map[string]float64{
				"dropped_frames_total:aborted": 1, "bytes_total": 0, "queue_bytes": 0, "blocked_queue_bytes": 0,
			})
		})
	}
}

func TestClosedSocketsAndTheirFramesAreFreed(t *testing.T) {
	p := newPool(t, Options{})
	s, _, _ := attached(t, p)
	frame := make([]byte, 1000)
	weakSocket, weakFrame := weak.Make(s), weak.Make(&frame[0])
	publishTo(p, []*Socket{s}, frame, true)
	s.Abort()
	eventually(t, func() bool {
		runtime.GC()
		return weakSocket.Value() == nil && weakFrame.Value() == nil
	}, "the pool keeps them")
}

func TestSlowFrameOfOneSocket(t *testing.T) {
	p := newPool(t, Options{MaxQueueBytes: 1000, HardQueueBytes: 2000, SlowFrame: tooSlow})
	server, client := tcpPair(t)
	own := text("too slow")
	s, err := p.Attach(server, SocketOptions{SlowFrame: own})
	require.NoError(t, err)
	require.ErrorIs(t, s.Enqueue(text(strings.Repeat("x", 3000))), ErrQueueFull)
	require.Equal(t, [][]byte{own}, readAll(t, client))
}

func TestInvalidOptions(t *testing.T) {
	_, err := NewPool(Options{
		Shards: -1, MaxQueueBytes: 10, HardQueueBytes: 9, SlowTimeout: -1, CloseTimeout: -2, LagBytes: -3,
		SendBufferBytes: -4, UserTimeout: -5,
	})
	for _, want := range []string{
		"Shards must be at least 1, got -1", "HardQueueBytes must be at least MaxQueueBytes (10), got 9",
		"SlowTimeout must be positive, got -1ns", "CloseTimeout must be positive, got -2ns",
		"LagBytes must be at least 1, got -3", "SendBufferBytes must not be negative, got -4",
		"UserTimeout must not be negative, got -5ns",
	} {
		require.ErrorContains(t, err, want)
	}
	_, err = NewPool(Options{MaxQueueBytes: -1, SendBufferBytes: -2})
	require.ErrorContains(t, err, "MaxQueueBytes must be at least 1, got -1")
	require.ErrorContains(t, err, "SendBufferBytes must not be negative, got -2")
}

func TestDefaultOptions(t *testing.T) {
	got, err := Options{}.withDefaults()
	require.NoError(t, err)
	require.Equal(t, Options{
		Shards: runtime.GOMAXPROCS(0), MaxQueueBytes: 256 << 10, HardQueueBytes: 1 << 20, BurstGrace: time.Second,
		SlowTimeout: 10 * time.Second, CloseTimeout: time.Second, LagBytes: 64 << 20, MaxWindow: 16 * time.Millisecond,
	}, got)
	got, err = Options{MaxQueueBytes: 1, HardQueueBytes: 1, BurstGrace: -1, MaxWindow: -1, LagBytes: 1}.withDefaults()
	require.NoError(t, err)
	require.Equal(t, []int{1, 1}, []int{got.HardQueueBytes, got.LagBytes})
	require.Zero(t, got.BurstGrace+got.MaxWindow)
}
