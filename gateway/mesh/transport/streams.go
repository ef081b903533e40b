package transport

import (
	"errors"
	"io"
	"net"
	"os"
	"time"

	"github.com/hashicorp/memberlist"
)

// The first byte of memberlist's streams is one of its message types, or starts a label.
const (
	lastMemberlistType  = 13
	memberlistLabelByte = 244
)

func isMemberlist(first byte) bool {
	return first <= lastMemberlistType || first == memberlistLabelByte
}

// A DropReason says why the transport closed a stream. It is used as a metric label.
type DropReason string

const (
	// DropSilent means that the first byte did not arrive in time.
	DropSilent DropReason = "silent"
	// DropClosed means that the stream ended or failed before its first byte.
	DropClosed DropReason = "closed"
	// DropGarbage means that the first byte belongs to neither memberlist nor [Config.Streams].
	DropGarbage DropReason = "garbage"
	// DropTooMany means that the stream was the oldest pending one when [Config.MaxPending] was
	// reached.
	DropTooMany DropReason = "too_many"
)

// DialTimeout implements [memberlist.Transport].
func (t *Transport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	dialer := net.Dialer{Timeout: timeout}
	return dialer.DialContext(t.ctx, "tcp", address)
}

// DialAddressTimeout implements [memberlist.NodeAwareTransport].
func (t *Transport) DialAddressTimeout(to memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return t.DialTimeout(to.Addr, timeout)
}

// accept serves incoming streams until the shutdown.
func (t *Transport) accept() {
	for t.ctx.Err() == nil {
		conn, err := t.tcp.Accept()
		if err != nil {
			t.pauseAfter(err)
			continue
		}
		t.running.Go(func() { t.Serve(conn) })
	}
}

// Serve reads a stream's first byte and passes the stream to its handler or to memberlist. It
// returns when the handler is done, or when memberlist has accepted the stream. Callers may serve
// connections that the transport did not accept itself.
func (t *Transport) Serve(conn net.Conn) {
	waiting := t.pending.Add(conn)
	defer waiting.Remove()
	first, err := readFirst(conn, t.cfg.FirstByteTimeout)
	if err == nil && isMemberlist(first) {
		select {
		case t.streams <- &rewound{Conn: conn, first: first}:
		case <-t.ctx.Done():
			_ = conn.Close()
		}
		return
	}
	waiting.Remove()
	handle := t.cfg.Streams[first]
	switch {
	case waiting.Evicted():
		t.drop(conn, DropTooMany)
	case err != nil && t.ctx.Err() != nil:
		_ = conn.Close() // shutting down, which is not counted
	case errors.Is(err, os.ErrDeadlineExceeded):
		t.drop(conn, DropSilent)
	case err != nil:
		t.drop(conn, DropClosed)
	case handle == nil:
		t.drop(conn, DropGarbage)
	default:
		handle(t.ctx, conn)
	}
}

func (t *Transport) drop(conn net.Conn, reason DropReason) {
	_ = conn.Close()
	t.cfg.OnDrop(reason, conn.RemoteAddr())
}

func readFirst(conn net.Conn, timeout time.Duration) (byte, error) {
	var b [1]byte
	if err := conn.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return 0, err
	}
	if _, err := io.ReadFull(conn, b[:]); err != nil {
		return 0, err
	}
	return b[0], conn.SetReadDeadline(time.Time{})
}

// rewound is a connection whose first byte has been put back. It supports a single reader.
type rewound struct {
	net.Conn
	first byte
	done  bool
}

// Read implements [net.Conn].
func (r *rewound) Read(b []byte) (int, error) {
	if r.done || len(b) == 0 {
		return r.Conn.Read(b)
	}
	r.done = true
	b[0] = r.first
	return 1, nil
}
