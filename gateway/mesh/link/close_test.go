package link

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A servedPipe is a connection to a receiver in memory.
type servedPipe struct {
	raw net.Conn
	tls *tls.Conn
	// halfClosed is set when the receiver has said that it writes no more.
	halfClosed atomic.Bool
	// served is closed when Serve has returned.
	served chan struct{}
}

type halfCloser struct {
	net.Conn
	closed *atomic.Bool
}

func (c halfCloser) CloseWrite() error {
	c.closed.Store(true)
	return nil
}

// helloInMemory sends a hello to a new receiver, but does not read the reply.
func helloInMemory(t *testing.T, handler Handler, h *hello) (*servedPipe, *Receiver) {
	t.Helper()
	var receiver *Receiver
	newInMemory(t, handler, func(_ *SenderConfig, r *Receiver) { receiver = r })
	near, far := net.Pipe()
	p := &servedPipe{
		raw: near, tls: tls.Client(near, testKeys(t, "test", bootA).ClientConfig(bootB)), served: make(chan struct{}),
	}
	go func() {
		defer close(p.served)
		receiver.Serve(context.Background(), halfCloser{far, &p.halfClosed})
	}()
	_, err := p.tls.Write(h.encode())
	require.NoError(t, err)
	return p, receiver
}

// A connection with unread data would be reset, and the peer might not get the reason. So the
// receiver reads for another second. A peer that does not read cannot keep the connection open.
func TestRefusedPeerGetsTheReason(t *testing.T) {
	for name, tt := range map[string]struct {
		cluster string
		reads   bool
		open    time.Duration
	}{
		"bad hello":              {"other", true, time.Second},
		"bad hello, not reading": {"other", false, 2 * time.Second},
		"bad frame":              {"test", true, time.Second},
		"bad frame, not reading": {"test", false, 500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				begin, h := time.Now(), goodHello()
				h.Cluster = tt.cluster
				p, _ := helloInMemory(t, newRecorder(), h)
				if tt.cluster == "test" {
					receiveReply(t, p.tls)
					writeFrame(t, p.tls, header{kind: FirstKind, seq: 9}, nil)
				}
				if tt.reads {
					if tt.cluster == "test" {
						readFinalError(t, p.tls)
					} else {
						receiveReply(t, p.tls)
					}
					_, err := p.raw.Write(make([]byte, 100<<10))
					require.NoError(t, err)
					require.True(t, p.halfClosed.Load())
				}
				<-p.served
				require.Equal(t, tt.open, time.Since(begin))
				_, err := p.raw.Read(make([]byte, 1))
				require.ErrorIs(t, err, io.EOF)
			})
		})
	}
}

// The handler hears of the end of each stream that it has heard of, and the reason.
func TestPeerLeavesBeforeTheReply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler := newRecorder()
		p, r := helloInMemory(t, handler, goodHello())
		synctest.Wait()
		require.NoError(t, p.raw.Close())
		<-p.served
		require.Len(t, handler.eofList(), 1)
		require.ErrorContains(t, handler.eofList()[0], "replying to hello")
		require.Equal(t, []ReceiverPeer{{Boot: bootA}}, r.Peers())
	})
}

// Owners free what their callbacks use once Close has returned.
func TestCloseWaitsForCallbacks(t *testing.T) {
	for _, side := range []string{"sender", "receiver"} {
		t.Run(side, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var receiver *Receiver
				handler, e := newRecorder(), &events{}
				s := newInMemory(t, handler, func(c *SenderConfig, r *Receiver) {
					receiver, c.Events = r, e.callbacks()
					c.Events.OnLinked = func(Linked) { time.Sleep(time.Second) }
				})
				handler.onFrame = func(*Peer, Frame) error {
					time.Sleep(time.Second)
					return nil
				}
				_, err := s.Enqueue(ClassState, FirstKind, nil)
				require.NoError(t, err)
				begin := time.Now()
				s.Start()
				synctest.Wait()
				if side == "sender" {
					s.Close()
					require.Empty(t, e.downs, "no callback starts after Close")
					require.ErrorIs(t, s.Status().Err, ErrClosed)
					require.Zero(t, s.stream.queue.n, "frames are freed")
				} else {
					receiver.Close()
					require.Len(t, handler.eofList(), 1)
				}
				require.Equal(t, time.Second, time.Since(begin))
			})
		})
	}
}

// A peer that has not sent a hello is told nothing about this gateway.
func TestSilentPeerGetsNoReply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var near net.Conn
		newInMemory(t, newRecorder(), func(_ *SenderConfig, r *Receiver) { near, _ = dialPipe(r) })
		_, err := near.Write([]byte{FirstByte})
		require.NoError(t, err)
		silent := tls.Client(near, testKeys(t, "test", bootA).ClientConfig(bootB))
		require.NoError(t, silent.Handshake())
		answer, _ := io.ReadAll(silent)
		require.Empty(t, answer)
	})
}
