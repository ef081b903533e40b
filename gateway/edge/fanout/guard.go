package fanout

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/nonblock"
)

// A GuardedConn is a net.Conn for a WebSocket library. It keeps the library's writes from mixing
// with the pool's. Before [GuardedConn.Bind], it only wraps the connection. Afterwards:
//
//   - Write queues whole frames on the socket, even if the library writes them in pieces. A close
//     frame closes the socket like [Socket.CloseWith].
//   - Close calls [Socket.Close].
//   - Write deadlines have no effect.
//
// Use the library for control frames only. It may split messages into fragments, and frames from
// [Socket.Enqueue] must not come between those.
type GuardedConn struct {
	net.Conn
	reader io.Reader
	// OnRead is called after each Read with the number of bytes, and may pause the reader. Optional.
	OnRead func(n int)
	// BeforeRead is called before each Read. Optional.
	BeforeRead func()

	mu      sync.Mutex
	socket  *Socket
	partial []byte // the beginning of an incomplete frame
}

// Guard wraps a connection.
func Guard(conn net.Conn) *GuardedConn {
	return &GuardedConn{Conn: conn, reader: nonblock.NewReader(conn)}
}

// GuardHijack returns a ResponseWriter whose Hijack method returns a [GuardedConn], and a function
// that returns the same GuardedConn, or nil before Hijack.
func GuardHijack(w http.ResponseWriter) (http.ResponseWriter, func() *GuardedConn) {
	h := &hijacker{ResponseWriter: w}
	return h, func() *GuardedConn { return h.conn }
}

// Bind sends all further writes through the socket. Call it once, after the upgrade response.
func (c *GuardedConn) Bind(s *Socket) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.socket = s
}

// Read implements [net.Conn] for a single reader.
func (c *GuardedConn) Read(b []byte) (int, error) {
	if c.BeforeRead != nil {
		c.BeforeRead()
	}
	n, err := c.reader.Read(b)
	if n > 0 && c.OnRead != nil {
		c.OnRead(n)
	}
	return n, err
}

// Write writes to the connection or, after Bind, queues copies of the frames that b completes. It
// then fails like [Socket.Enqueue], or if b isn't an unmasked WebSocket frame.
func (c *GuardedConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.socket == nil {
		return c.Conn.Write(b)
	}
	buf := append(c.partial, b...) // always copies, because the library reuses b
	c.partial = nil
	for len(buf) > 0 {
		size, err := frameSize(buf)
		if err != nil {
			return 0, err
		}
		if size == 0 || size > len(buf) {
			if limit := c.socket.shard.pool.opts.HardQueueBytes; max(size, len(buf)) > limit {
				return 0, fmt.Errorf("fanout: frame of %d bytes is over the limit of %d: %w", size, limit, ErrQueueFull)
			}
			c.partial = buf
			break
		}
		if err := c.forward(buf[:size:size]); err != nil {
			return 0, err
		}
		buf = buf[size:]
	}
	return len(b), nil
}

func (c *GuardedConn) forward(frame []byte) error {
	if isClose(frame) {
		c.socket.CloseWith(frame, time.Now().Add(c.socket.shard.pool.opts.CloseTimeout))
		return nil
	}
	return c.socket.Enqueue(frame)
}

func (c *GuardedConn) bound() *Socket {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.socket
}

// Close closes the connection or, after Bind, calls [Socket.Close].
func (c *GuardedConn) Close() error {
	if s := c.bound(); s != nil {
		s.Close()
		return nil
	}
	return c.Conn.Close()
}

// SetDeadline sets both deadlines or, after Bind, only the read deadline.
func (c *GuardedConn) SetDeadline(t time.Time) error {
	if c.bound() != nil {
		return c.Conn.SetReadDeadline(t)
	}
	return c.Conn.SetDeadline(t)
}

// SetWriteDeadline does nothing after Bind, because the pool sets its own deadlines.
func (c *GuardedConn) SetWriteDeadline(t time.Time) error {
	if c.bound() != nil {
		return nil
	}
	return c.Conn.SetWriteDeadline(t)
}

// NetConn returns the wrapped connection. Don't write to it.
func (c *GuardedConn) NetConn() net.Conn { return c.Conn }

type hijacker struct {
	http.ResponseWriter
	conn *GuardedConn
}

// Unwrap is for http.ResponseController.
func (h *hijacker) Unwrap() http.ResponseWriter { return h.ResponseWriter }

// Hijack implements [http.Hijacker].
func (h *hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, rw, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if err != nil {
		return nil, nil, err
	}
	h.conn = Guard(conn)
	return h.conn, rw, nil
}

// unwrapTCP returns the TCP connection below conn, which may be a [GuardedConn], a TLS connection
// or any other type with a NetConn method. It returns nil if there is none.
func unwrapTCP(conn net.Conn) *net.TCPConn {
	for range 8 { // a wrapper could return itself
		if tcp, ok := conn.(*net.TCPConn); ok {
			return tcp
		}
		wrapper, ok := conn.(interface{ NetConn() net.Conn })
		if !ok {
			return nil
		}
		conn = wrapper.NetConn()
	}
	return nil
}

var errNotAFrame = errors.New("fanout: not an unmasked WebSocket frame")

// frameSize returns the size of b's first frame with its header, or 0 if the header is incomplete.
func frameSize(b []byte) (int, error) {
	if len(b) < 2 {
		return 0, nil
	}
	const maskBit = 0x80
	switch length := b[1]; {
	case length&maskBit != 0:
		return 0, errNotAFrame
	case length < 126:
		return 2 + int(length), nil
	case length == 126:
		if len(b) < 4 {
			return 0, nil
		}
		return 4 + int(binary.BigEndian.Uint16(b[2:])), nil
	default:
		if len(b) < 10 {
			return 0, nil
		}
		n := binary.BigEndian.Uint64(b[2:])
		if n > math.MaxInt32 {
			return 0, errNotAFrame
		}
		return 10 + int(n), nil
	}
}

func isClose(frame []byte) bool { return frame[0]&0x0f == 0x8 }
