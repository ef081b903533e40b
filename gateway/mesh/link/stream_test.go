package link

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestFramesArriveInOrder(t *testing.T) {
	n := startNode(t, bootB)
	s, e := newSender(t, n, bootB, func(c *SenderConfig) { c.Published = func() bool { return true } })
	seq, err := s.Enqueue(ClassState, FirstKind, []byte("before start"))
	require.NoError(t, err)
	require.Equal(t, uint64(1), seq)
	require.Equal(t, StateConnecting, s.Status().State)
	s.Start()
	awaitState(t, s, StateLinked)
	for i := range 10 {
		_, err := s.Enqueue(ClassPublish, FirstKind|Optional, fmt.Append(nil, i))
		require.NoError(t, err)
	}
	_, err = s.Enqueue(ClassState, KindRequest, nil)
	require.NoError(t, err)
	flush(t, s)
	want := []string{"before start", "0", "1", "2", "3", "4", "5", "6", "7", "8", "9", ""}
	require.Equal(t, want, n.handler.received(bootA))
	require.Equal(t, uint64(12), acked(s))
	require.Zero(t, s.Pending(ClassState)+s.Pending(ClassPublish))

	require.Equal(t, []Stream{{ID: n.handler.streamList()[0].ID, Fresh: true}}, n.handler.streamList())
	peer := get(n.handler, func() Peer { return n.handler.peers[0] })
	require.NotEmpty(t, peer.Addr)
	require.Equal(t, Peer{
		Boot: bootA, Node: "node-" + bootA.String(), Advertise: "127.0.0.1:1", AppVersion: "v1", Published: true,
		Addr: peer.Addr, Version: 1,
	}, peer)
	require.Equal(t, 1, count(e, &e.linked))
	peer = Peer{
		Boot: bootB, Node: "node-" + bootB.String(), Advertise: "127.0.0.1:1", AppVersion: "v1",
		Addr: n.listener.Addr().String(), Version: 1,
	}
	require.Equal(t, peer, s.Status().Peer)
	require.Equal(t, Linked{Peer: peer}, e.linked[0])
	require.Zero(t, count(e, &e.resets))
	require.Equal(t, SenderStats{Connections: 1}, s.Stats())
	peers := n.Peers()
	require.Len(t, peers, 1)
	require.Equal(t, uint64(12), peers[0].Applied)
	require.True(t, peers[0].Connected)
	s.Close()
	eventually(t, func() bool { return !n.Peers()[0].Connected }, "disconnected")
}

func TestLargeFrames(t *testing.T) {
	n := startNode(t, bootB)
	s, _ := startSender(t, n, bootB)
	var want []string
	for _, size := range []int{bufferBytes - headerBytes, bufferBytes - headerBytes + 1, 0, MaxFrame, 1} {
		body := make([]byte, size)
		for i := range body {
			body[i] = byte(i * size)
		}
		want = append(want, string(body))
		_, err := s.Enqueue(ClassState, FirstKind, body)
		require.NoError(t, err)
	}
	flush(t, s)
	require.Equal(t, want, n.handler.received(bootA))
	_, err := s.Enqueue(ClassState, FirstKind, make([]byte, MaxFrame+1))
	require.ErrorIs(t, err, ErrTooLarge)
}

func TestResumeAfterBrokenConnections(t *testing.T) {
	for _, side := range []string{"receiver", "sender"} {
		t.Run(side, func(t *testing.T) {
			n := startNode(t, bootB)
			dial, reset := trackedDial(n)
			s, e := startSender(t, n, bootB, func(c *SenderConfig) { c.Dial = dial })
			for i := range uint64(5) {
				_, err := s.Enqueue(ClassState, FirstKind, number(i))
				require.NoError(t, err)
				flush(t, s)
				linked := count(e, &e.linked)
				if side == "receiver" {
					n.reset()
				} else {
					reset()
				}
				eventually(t, func() bool { return count(e, &e.linked) > linked }, "linked again")
			}
			_, err := s.Enqueue(ClassState, FirstKind, number(5))
			require.NoError(t, err)
			flush(t, s)
			require.Equal(t, []uint64{1, 2, 3, 4, 5, 6}, n.handler.seqs(bootA))
			for i, stream := range n.handler.streamList() {
				require.Equal(t, i == 0, stream.Fresh)
			}
			e.mu.Lock()
			defer e.mu.Unlock()
			require.Empty(t, e.resets)
			require.Empty(t, e.refused)
			require.Len(t, e.downs, len(e.linked)-1)
			require.True(t, e.linked[len(e.linked)-1].Resumed)
			require.NotEmpty(t, n.handler.eofList())
		})
	}
}

func TestForgetResetsTheStream(t *testing.T) {
	n := startNode(t, bootB)
	var s *Sender
	gated := make(chan error, 2)
	s, e := newSender(t, n, bootB)
	e.onReset = func() {
		_, err := s.Enqueue(ClassState, FirstKind, []byte("refused"))
		gated <- err
		seq, err := s.EnqueueForced(ClassState, FirstKind, []byte("snapshot"))
		if seq != 1 {
			err = fmt.Errorf("seq %d", seq)
		}
		gated <- err
	}
	s.Start()
	_, err := s.Enqueue(ClassState, FirstKind, []byte("old"))
	require.NoError(t, err)
	flush(t, s)
	<-n.Forget(bootA)
	require.ErrorIs(t, <-gated, ErrReset)
	require.NoError(t, <-gated)
	flush(t, s)
	require.Equal(t, []string{"old", "snapshot"}, n.handler.received(bootA))
	require.Equal(t, []uint64{1, 1}, n.handler.seqs(bootA))
	streams := n.handler.streamList()
	require.Len(t, streams, 2)
	require.True(t, streams[1].Fresh)
	require.False(t, streams[1].Replaces, "the old stream was already forgotten")
	require.NotEqual(t, streams[0].ID, streams[1].ID)
	require.Equal(t, 1, n.refusals(ReasonUnknownStream))
	require.Equal(t, uint64(1), s.Stats().Resets)
}

func TestForgetUnknownBoot(t *testing.T) {
	n := startNode(t, bootB)
	<-n.Forget(bootC)
	require.Empty(t, n.Peers())
}

// The mesh relies on this: after Forget, no frame can add to a replica that was dropped.
func TestForgetWaitsForTheHandler(t *testing.T) {
	n := startNode(t, bootB)
	entered := make(chan struct{})
	released, release := context.WithCancel(t.Context())
	n.handler.onFrame = func(_ *Peer, f Frame) error {
		if string(f.Body) == "slow" {
			close(entered)
			<-released.Done()
		}
		return nil
	}
	s, e := startSender(t, n, bootB)
	for _, body := range []string{"slow", "never"} {
		_, err := s.Enqueue(ClassState, FirstKind, []byte(body))
		require.NoError(t, err)
	}
	_, err := s.Enqueue(ClassPublish, FirstKind, nil)
	require.NoError(t, err)
	<-entered
	forgotten := n.Forget(bootA)
	select {
	case <-forgotten:
		require.Fail(t, "Forget did not wait for the handler")
	case <-time.After(50 * time.Millisecond):
	}
	release()
	<-forgotten
	eventually(t, func() bool { return count(e, &e.resets) == 1 }, "the sender starts a new stream")
	require.Equal(t, Reset{Reason: "peer does not know the stream", LostState: 2, LostPublish: 1}, e.resets[0])
	require.Zero(t, s.Pending(ClassState)+s.Pending(ClassPublish))
	require.Equal(t, []string{"slow"}, n.handler.received(bootA))
	require.ErrorIs(t, get(n.handler, func() error { return n.handler.eofs[0] }), errForgotten)
}

// The mesh forgets a boot in OnStream if the stream continues a replica that was dropped.
func TestForgetFromTheHandler(t *testing.T) {
	n := startNode(t, bootB)
	s, e := startSender(t, n, bootB)
	_, err := s.Enqueue(ClassPublish, FirstKind, []byte("old"))
	require.NoError(t, err)
	flush(t, s)
	n.handler.set(func() {
		n.handler.onStream = func(_ *Peer, st Stream) {
			if !st.Fresh {
				n.Forget(bootA)
			}
		}
	})
	n.reset()
	eventually(t, func() bool { return count(e, &e.resets) == 1 }, "the sender starts a new stream")
	_, err = s.EnqueueForced(ClassPublish, FirstKind, []byte("new"))
	require.NoError(t, err)
	flush(t, s)
	require.Equal(t, []string{"old", "new"}, n.handler.received(bootA))
	require.Len(t, n.handler.eofList(), 2)
}

func TestFlushEndsWithItsContext(t *testing.T) {
	s, _ := newSender(t, startNode(t, bootB), bootB)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	require.NoError(t, s.Flush(ctx), "there is nothing to wait for")
	_, err := s.Enqueue(ClassState, FirstKind, nil)
	require.NoError(t, err)
	require.ErrorIs(t, s.Flush(ctx), context.Canceled)
}

func TestFlushEndsWithTheStream(t *testing.T) {
	n := startNode(t, bootB)
	entered := make(chan struct{}, 1)
	released, release := context.WithCancel(t.Context())
	n.handler.onFrame = func(*Peer, Frame) error {
		entered <- struct{}{}
		<-released.Done()
		return nil
	}
	s, _ := startSender(t, n, bootB)
	flushed := make(chan error, 1)
	enqueueAndFlush := func() {
		_, err := s.Enqueue(ClassState, FirstKind, nil)
		require.NoError(t, err)
		go func() { flushed <- s.Flush(context.Background()) }()
		eventually(t, func() bool { return isAwaited(s) }, "Flush waits")
	}
	enqueueAndFlush()
	<-entered
	n.Forget(bootA)
	release()
	require.ErrorIs(t, <-flushed, ErrReset)

	s, _ = newSender(t, n, bootB)
	enqueueAndFlush()
	s.Close()
	require.ErrorIs(t, <-flushed, ErrClosed)
	_, err := s.Enqueue(ClassState, FirstKind, nil)
	require.ErrorIs(t, err, ErrClosed)
	_, err = s.EnqueueForced(ClassState, FirstKind, nil)
	require.ErrorIs(t, err, ErrClosed)
	require.Equal(t, StateClosed, s.Status().State)
}

// The first frames of a connection are acknowledged without waiting for a heartbeat, which ends
// every Flush.
func TestFirstFramesAreAcknowledgedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newInMemory(t, newRecorder(), func(*SenderConfig, *Receiver) {})
		_, err := s.Enqueue(ClassState, FirstKind, nil)
		require.NoError(t, err)
		flushed := make(chan error, 2)
		for range 2 {
			go func() { flushed <- s.Flush(t.Context()) }()
		}
		synctest.Wait()
		s.Start()
		synctest.Wait()
		require.Len(t, flushed, 2)
		require.NoError(t, errors.Join(<-flushed, <-flushed))
	})
}

// isAwaited reports whether Flush is waiting.
func isAwaited(s *Sender) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stream.progress != nil
}

func TestBudgets(t *testing.T) {
	n := startNode(t, bootB)
	const body = 100
	const cost = body + FrameOverhead
	s, e := newSender(t, n, bootB, func(c *SenderConfig) { c.StateBudget, c.PublishBudget = 3*cost, 2*cost })
	send := func(class Class) error {
		_, err := s.Enqueue(class, FirstKind, make([]byte, body))
		return err
	}
	for range 3 {
		require.NoError(t, send(ClassState))
	}
	require.ErrorIs(t, send(ClassState), ErrOverBudget)
	require.Equal(t, 3*cost, s.Pending(ClassState))
	require.Zero(t, s.Pending(ClassPublish), "classes have separate budgets")
	require.NoError(t, send(ClassPublish))
	require.NoError(t, send(ClassPublish))
	require.ErrorIs(t, send(ClassPublish), ErrOverBudget)

	seq, err := s.EnqueueForced(ClassState, FirstKind, make([]byte, body))
	require.NoError(t, err)
	require.Equal(t, uint64(6), seq, "refused frames are not numbered")
	require.Equal(t, 4*cost, s.Pending(ClassState))
	require.ErrorIs(t, send(ClassState), ErrOverBudget)
	s.SetBudget(ClassState, 5*cost)
	require.ErrorIs(t, send(ClassPublish), ErrOverBudget)
	require.NoError(t, send(ClassState))
	require.ErrorIs(t, send(ClassState), ErrOverBudget)
	s.SetBudget(ClassState, 3*cost)

	s.Start()
	flush(t, s)
	require.Zero(t, s.Pending(ClassState))
	require.Zero(t, s.Pending(ClassPublish))
	for range 3 {
		require.NoError(t, send(ClassState))
	}
	flush(t, s)
	require.Len(t, n.handler.received(bootA), 10)
	require.Zero(t, count(e, &e.resets))

	s, _ = newSender(t, n, bootB)
	require.NoError(t, send(ClassState))
	s.Stop()
	require.Zero(t, s.Pending(ClassState), "a stopped sender has discarded everything")
}

// A batch ends at its limit, so that a connection is not busy with it for long.
func TestBatchesAreLimited(t *testing.T) {
	s := newStream(make(chan struct{}, 1))
	for range 5 {
		s.queue.push(entry{body: make([]byte, 100-headerBytes)})
	}
	require.Len(t, s.take(make([]entry, 0, 9), 200), 2)
	require.Len(t, s.take(make([]entry, 0, 9), 101), 2)
	require.Len(t, s.take(make([]entry, 0, 9), 1000), 1)
	s.taken = 0 // a new connection
	require.Len(t, s.take(make([]entry, 0, 3), 1000), 3)
	require.EqualValues(t, 5, s.sent, "the receiver may have applied all")
}

func TestFramesCountUntilTheyAreApplied(t *testing.T) {
	n := startNode(t, bootB)
	entered := make(chan struct{})
	released, release := context.WithCancel(t.Context())
	n.handler.onFrame = func(*Peer, Frame) error {
		close(entered)
		<-released.Done()
		return nil
	}
	s, _ := startSender(t, n, bootB, func(c *SenderConfig) { c.StateBudget = FrameOverhead })
	_, err := s.Enqueue(ClassState, FirstKind, nil)
	require.NoError(t, err)
	<-entered
	_, err = s.Enqueue(ClassState, FirstKind, nil)
	require.ErrorIs(t, err, ErrOverBudget)
	require.Zero(t, acked(s))
	release()
	flush(t, s)
	require.Equal(t, uint64(1), acked(s))
}

// TestRing compares the ring with a slice.
func TestRing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var r ring
		var model []entry
		grow := rapid.IntRange(1, 3000).Draw(t, "grow")
		t.Repeat(map[string]func(*rapid.T){
			"push": func(t *rapid.T) {
				for range rapid.IntRange(1, grow).Draw(t, "n") {
					e := entry{kind: Kind(len(model)), body: []byte{byte(len(model))}}
					r.push(e)
					model = append(model, e)
				}
			},
			"pop": func(t *rapid.T) {
				for range rapid.IntRange(0, len(model)).Draw(t, "n") {
					r.pop()
					model = model[1:]
				}
				r.shrink()
			},
			"": func(t *rapid.T) {
				if r.n != len(model) {
					t.Fatalf("%d entries, want %d", r.n, len(model))
				}
				for i := range model {
					if got := r.at(i); got.kind != model[i].kind || got.body[0] != model[i].body[0] {
						t.Fatalf("entry %d is %v, want %v", i, got, model[i])
					}
				}
			},
		})
	})
}

func TestRingFreesMemory(t *testing.T) {
	s := newStream(nil)
	for range 100_000 {
		s.queue.push(entry{})
	}
	full := len(s.queue.buf)
	s.acknowledge(100_000)
	require.Less(t, len(s.queue.buf), full, "a burst is over")

	var r ring
	for range 100_000 {
		r.push(entry{})
	}
	big := len(r.buf)
	for r.n > 0 {
		r.pop()
		r.shrink()
	}
	require.Greater(t, big, 100_000)
	require.LessOrEqual(t, len(r.buf), 16*minRing)

	r.push(entry{body: []byte("x")})
	r.pop()
	for _, e := range r.buf {
		require.Nil(t, e.body, "the ring does not refer to old frames")
	}
}
