// Package nonblock reads and writes TCP sockets without telling Go's scheduler, which is safe
// because they never block.
//
// Package net announces each system call. In a process that was idle, that wakes the runtime's
// monitor thread, which then polls every 20 µs and often takes the processor away from the
// goroutine. For small reads and writes, this costs more than the call itself.
package nonblock

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
)

// Write writes what the kernel accepts without waiting, which may be nothing.
func Write(fd uintptr, b []byte) (int, error) {
	for {
		n, err := write(fd, b)
		switch {
		case err == nil:
			return n, nil
		case errors.Is(err, syscall.EAGAIN):
			return 0, nil
		case !errors.Is(err, syscall.EINTR):
			return 0, os.NewSyscallError("write", err)
		}
	}
}

// NewReader returns a reader that is safe for concurrent use. Other connections than TCP are
// returned as they are.
func NewReader(conn net.Conn) io.Reader {
	r := &reader{call{raw: rawOf(conn)}}
	if r.raw == nil {
		return conn
	}
	r.try = r.read
	return r
}

// NewWriter is like [NewReader] for writing.
func NewWriter(conn net.Conn) io.Writer {
	w := &writer{call{raw: rawOf(conn)}}
	if w.raw == nil {
		return conn
	}
	w.try = w.write
	return w
}

func rawOf(conn net.Conn) (raw syscall.RawConn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		raw, _ = tcp.SyscallConn()
	}
	return raw
}

// A call is a read or write in progress.
type call struct {
	raw syscall.RawConn
	// try returns false if it must wait for the socket. It is a field to avoid an allocation.
	try func(fd uintptr) bool
	// mu is held during a call, and protects the fields below.
	mu  sync.Mutex
	buf []byte
	n   int
	err error
}

// end returns the result, or the error of waiting for the socket.
func (c *call) end(err error) (int, error) {
	n := c.n
	if err == nil {
		err = c.err
	}
	c.buf, c.n, c.err = nil, 0, nil
	return n, err
}

type reader struct{ call }

// Read implements [io.Reader].
func (r *reader) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.buf = b
	return r.end(r.raw.Read(r.try))
}

func (r *reader) read(fd uintptr) bool {
	n, err := read(fd, r.buf)
	switch {
	case err == nil && n == 0:
		r.err = io.EOF
	case err == nil:
		r.n = n
	case errors.Is(err, syscall.EAGAIN):
		return false
	case errors.Is(err, syscall.EINTR):
		return r.read(fd)
	default:
		r.err = os.NewSyscallError("read", err)
	}
	return true
}

type writer struct{ call }

// Write implements [io.Writer].
func (w *writer) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.buf = b
	return w.end(w.raw.Write(w.try))
}

func (w *writer) write(fd uintptr) bool {
	for w.n < len(w.buf) {
		var n int
		if n, w.err = Write(fd, w.buf[w.n:]); n == 0 {
			return w.err != nil
		}
		w.n += n
	}
	return true
}
