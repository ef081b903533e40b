package link

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUnknownKinds(t *testing.T) {
	n := startNode(t, bootB)
	s, _ := startSender(t, n, bootB)
	for _, kind := range []Kind{FirstKind, 0x40 | Optional, FirstKind | Optional} {
		_, err := s.Enqueue(ClassState, kind, []byte{byte(kind)})
		require.NoError(t, err)
	}
	flush(t, s)
	require.Equal(t, []Kind{FirstKind, FirstKind | Optional}, get(n.handler, func() []Kind { return n.handler.kinds }))
	require.Equal(t, []uint64{1, 3}, n.handler.seqs(bootA), "skipped frames are numbered, too")

	_, err := s.Enqueue(ClassState, 0x41, nil)
	require.NoError(t, err)
	eventually(t, func() bool { return n.refusals(ReasonFrame) > 1 }, "refused each time it is sent")
	eventually(t, func() bool {
		err, want := s.Status().Err, "frame 4 has kind 0x41, which this release does not know"
		return err != nil && acked(s) == 3 && strings.Contains(err.Error(), want)
	}, "the sender gets the reason")
}

func TestBadFrames(t *testing.T) {
	tests := []struct {
		name string
		h    header
		want string
	}{
		{"too large", header{length: 100<<20 + 1, kind: FirstKind, seq: 2}, "has 104857601 bytes, over the limit of 1064960"},
		{"gap", header{kind: FirstKind, seq: 3}, "received frame 3 of kind 0x20 instead of frame 2"},
		{"repeated frame", header{kind: FirstKind, seq: 1}, "received frame 1 of kind 0x20 instead of frame 2"},
		{"not numbered", header{kind: FirstKind}, "received frame 0 of kind 0x20 instead of frame 2"},
		{"unknown control kind", header{kind: 0x0f}, "unknown control frame of kind 0x0f"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			n := startNode(t, bootB)
			conn, r := sayHello(t, n, func(*hello) {})
			require.Equal(t, codeOK, r.code)
			writeFrame(t, conn, header{kind: kindHeartbeat}, nil)
			writeFrame(t, conn, header{kind: 0x0f | Optional, length: 3}, []byte("opt"))
			writeFrame(t, conn, header{kind: FirstKind, seq: 1, length: 1}, []byte("x"))
			writeFrame(t, conn, tt.h, nil)
			text, acked := readFinalError(t, conn)
			require.Contains(t, text, tt.want)
			require.Equal(t, uint64(1), acked)
			_ = conn.Close()
			eventually(t, func() bool { return n.refusals(ReasonFrame) == 1 }, "counted")
			require.Equal(t, []string{"x"}, n.handler.received(bootA))
			eventually(t, func() bool { return len(n.handler.eofList()) == 1 }, "EOF")
		})
	}
}

// TestGarbageAfterHello breaks the TLS record layer.
func TestGarbageAfterHello(t *testing.T) {
	n := startNode(t, bootB)
	conn, r := sayHello(t, n, func(*hello) {})
	require.Equal(t, codeOK, r.code)
	_, err := conn.NetConn().Write([]byte("this is no TLS record, however one looks at it"))
	require.NoError(t, err)
	eventually(t, func() bool { return len(n.handler.eofList()) == 1 }, "EOF")
}

// A frame that the handler could not apply is not acknowledged, but sent again.
func TestHandlerError(t *testing.T) {
	n := startNode(t, bootB)
	failures := 3
	n.handler.onFrame = func(_ *Peer, f Frame) error {
		if f.Seq == 2 && failures > 0 {
			failures--
			return errTest
		}
		return nil
	}
	s, e := startSender(t, n, bootB)
	for i := range uint64(3) {
		_, err := s.Enqueue(ClassState, FirstKind, number(i))
		require.NoError(t, err)
	}
	flush(t, s)
	require.Equal(t, []uint64{1, 2, 3}, n.handler.seqs(bootA))
	require.Equal(t, 3, n.refusals(ReasonHandler))
	e.mu.Lock()
	defer e.mu.Unlock()
	require.Len(t, e.downs, 3)
	require.ErrorContains(t, e.downs[0], "peer closed the link: applying frame 2 of kind 0x20: test says no")
	require.Empty(t, e.resets)
}

func TestSenderRefusesBadAcknowledgements(t *testing.T) {
	tests := []struct {
		name string
		h    header
		want string
	}{
		{"frame that was not sent", header{kind: kindAck, seq: 2}, "peer acknowledged frame 2, but the last one sent was 1"},
		{"unknown kind", header{kind: 0x30}, "unknown kind 0x30"},
		{"too large", header{kind: 0x0f | Optional, length: 2 << 20}, "over the limit of 1064960"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			n := fakePeer(t, func(conn *tls.Conn, h *hello) {
				_, _ = conn.Write(answerAs(func(r *reply) { r.resumed = !h.fresh }))
				r := newFrameReader(conn, 4<<10, func() {})
				if _, _, err := r.next(); err != nil {
					return
				}
				var head [headerBytes]byte
				for _, h := range []header{{kind: 0x0f | Optional}, {kind: kindAck}, tt.h} {
					h.put(&head)
					_, _ = conn.Write(head[:])
				}
				_, _ = io.Copy(io.Discard, conn)
			})
			s, e := newSender(t, n, bootB)
			_, err := s.Enqueue(ClassState, FirstKind, nil)
			require.NoError(t, err)
			s.Start()
			eventually(t, func() bool { return count(e, &e.downs) > 0 }, "down")
			e.mu.Lock()
			defer e.mu.Unlock()
			require.ErrorContains(t, e.downs[0], tt.want)
			require.Empty(t, e.resets)
		})
	}
}

// After a reconnect, the reply acknowledges the frames that were applied in the meantime. It cannot
// take back an acknowledgement.
func TestReplyAcknowledgesFrames(t *testing.T) {
	var connections atomic.Int32
	n := fakePeer(t, func(conn *tls.Conn, h *hello) {
		i := connections.Add(1)
		_, _ = conn.Write(answerAs(func(r *reply) {
			if r.resumed = !h.fresh; i == 2 {
				r.applied = 1
			}
		}))
		switch i {
		case 1:
			_, _, _ = newFrameReader(conn, 4<<10, func() {}).next()
		case 4:
			_, _ = io.Copy(io.Discard, conn)
		}
	})
	s, e := newSender(t, n, bootB)
	_, err := s.Enqueue(ClassState, FirstKind, nil)
	require.NoError(t, err)
	s.Start()
	eventually(t, func() bool { return count(e, &e.linked) == 3 }, "linked again with a new stream")
	e.mu.Lock()
	defer e.mu.Unlock()
	require.Equal(t, []uint64{1}, e.acks)
	require.True(t, e.linked[1].Resumed)
	require.Equal(t, uint64(1), e.linked[1].Acked)
	require.Len(t, e.resets, 1)
	require.Contains(t, e.resets[0].Reason, "last applied frame 0 must be 1 to 1")
	require.Zero(t, e.resets[0].LostState)
}

func TestReceiverClaimsFramesThatWereNotSent(t *testing.T) {
	n := fakePeer(t, func(conn *tls.Conn, _ *hello) {
		_, _ = conn.Write(answerAs(func(r *reply) { r.resumed, r.applied = true, 1 }))
		_, _ = io.Copy(io.Discard, conn)
	})
	s, e := newSender(t, n, bootB)
	_, err := s.Enqueue(ClassState, FirstKind, nil) // it is queued, but not sent
	require.NoError(t, err)
	s.Start()
	eventually(t, func() bool { return count(e, &e.resets) > 2 }, "reset each time")
	s.Close()
	require.Contains(t, e.resets[0].Reason, "last applied frame 1 must be 0 to 0")
}

// A frame that can never be applied must not block the link forever, so the sender starts a new
// stream. It does not do so again right away.
func TestFrameThatCannotBeApplied(t *testing.T) {
	n := startNode(t, bootB)
	n.handler.onFrame = func(_ *Peer, f Frame) error {
		if string(f.Body) == "poison" {
			return errTest
		}
		return nil
	}
	s, e := startSender(t, n, bootB)
	for _, body := range []string{"before", "poison", "lost"} {
		_, err := s.Enqueue(ClassPublish, FirstKind, []byte(body))
		require.NoError(t, err)
	}
	eventually(t, func() bool { return count(e, &e.resets) == 1 }, "the sender starts a new stream")
	require.Equal(t, 2, e.resets[0].LostPublish)
	require.Equal(t, maxFailures-1, n.refusals(ReasonHandler))
	require.Equal(t, 1, n.refusals(ReasonStuck))
	_, err := s.EnqueueForced(ClassPublish, FirstKind, []byte("after"))
	require.NoError(t, err)
	flush(t, s)
	require.Equal(t, []string{"before", "after"}, n.handler.received(bootA))
	streams := n.handler.streamList()
	require.True(t, streams[len(streams)-1].Replaces, "the receiver may have missed frames")

	_, err = s.Enqueue(ClassPublish, FirstKind, []byte("poison"))
	require.NoError(t, err)
	eventually(t, func() bool { return n.refusals(ReasonHandler) > 2*maxFailures }, "the frame is sent again")
	require.Equal(t, 1, n.refusals(ReasonStuck))
	require.Equal(t, 1, count(e, &e.resets))

	n.Receiver.mu.Lock()
	n.sources[bootA].abandonedAt = time.Now().Add(-abandonInterval)
	n.Receiver.mu.Unlock()
	eventually(t, func() bool { return count(e, &e.resets) == 2 }, "later it may do so again")
}

// Only repeated failures of the same frame count.
func TestFailuresOfDifferentFramesDoNotAddUp(t *testing.T) {
	n := startNode(t, bootB)
	failed := map[uint64]int{}
	n.handler.set(func() {
		n.handler.onFrame = func(_ *Peer, f Frame) error {
			if failed[f.Seq]++; failed[f.Seq] < maxFailures {
				return errTest
			}
			return nil
		}
	})
	s, e := startSender(t, n, bootB)
	for i := range uint64(3) {
		_, err := s.Enqueue(ClassState, FirstKind, number(i))
		require.NoError(t, err)
	}
	flush(t, s)
	require.Len(t, n.handler.received(bootA), 3)
	require.Zero(t, count(e, &e.resets))
	require.Zero(t, n.refusals(ReasonStuck))
}

// A receiver that accepts a started stream as a new one has lost its first frames.
func TestReceiverDoesNotResume(t *testing.T) {
	n := fakePeer(t, func(conn *tls.Conn, _ *hello) {
		_, _ = conn.Write(answerAs(func(*reply) {}))
		_, _ = conn.Read(make([]byte, 1))
	})
	s, e := newSender(t, n, bootB)
	_, err := s.Enqueue(ClassPublish, FirstKind, nil)
	require.NoError(t, err)
	s.Start()
	eventually(t, func() bool { return count(e, &e.resets) > 0 }, "reset")
	s.Close()
	require.Equal(t, []Reset{{Reason: "peer does not know the stream", LostPublish: 1}}, e.resets)
}

func TestOnlyAControlFrameMayFollowTheLastOne(t *testing.T) {
	var sent bytes.Buffer
	w := frameWriter{bw: bufio.NewWriter(&sent)}
	require.NoError(t, w.frames([]entry{{kind: 1, body: []byte("a")}, {kind: 1, body: []byte("b")}}, 1))
	require.NoError(t, w.flush(false, false))
	r := newFrameReader(&sent, bufferBytes, func() {})
	for _, want := range []bool{false, true} {
		_, body, err := r.next()
		require.NoError(t, err)
		require.Equal(t, want, r.isAtEnd(), "after %s", body)
	}
}
