package nonblock_test

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/nonblock"
)

func connect(t *testing.T) (near, far net.Conn) {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	near, err = new(net.Dialer).DialContext(t.Context(), "tcp", listener.Addr().String())
	require.NoError(t, err)
	far, err = listener.Accept()
	require.NoError(t, err)
	t.Cleanup(func() { _, _ = near.Close(), far.Close() })
	return near, far
}

func TestMoreThanTheKernelBuffersArrivesWhole(t *testing.T) {
	near, far := connect(t)
	sent := bytes.Repeat([]byte("0123456789a"), 3<<20)
	var writing sync.WaitGroup
	defer writing.Wait()
	writing.Go(func() {
		n, err := nonblock.NewWriter(near).Write(sent)
		assert.NoError(t, err)
		assert.Equal(t, len(sent), n)
		assert.NoError(t, near.Close())
	})
	got, err := io.ReadAll(nonblock.NewReader(far))
	require.NoError(t, err)
	require.True(t, bytes.Equal(sent, got))
}

// pgx drains a connection that it closes while another goroutine still reads it.
func TestGoroutinesCanShareAConnection(t *testing.T) {
	near, far := connect(t)
	require.NoError(t, far.SetDeadline(time.Now().Add(time.Minute)))
	r, w := nonblock.NewReader(far), nonblock.NewWriter(near)
	sent := bytes.Repeat([]byte("x"), 8<<20)
	var running sync.WaitGroup
	for range 2 {
		running.Go(func() {
			got := make([]byte, len(sent))
			_, err := io.ReadFull(r, got)
			assert.NoError(t, err)
			assert.True(t, bytes.Equal(sent, got))
		})
		running.Go(func() {
			_, err := w.Write(sent)
			assert.NoError(t, err)
		})
	}
	running.Wait()
}

func TestErrorsAreThoseOfPackageNet(t *testing.T) {
	near, far := connect(t)
	r, w, buf := nonblock.NewReader(near), nonblock.NewWriter(near), make([]byte, 32<<20)

	require.NoError(t, near.SetDeadline(time.Now().Add(20*time.Millisecond)))
	n, err := w.Write(buf)
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.Less(t, n, len(buf))
	_, err = r.Read(buf)
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)

	require.NoError(t, near.SetDeadline(time.Time{}))
	require.NoError(t, far.(*net.TCPConn).SetLinger(0))
	require.NoError(t, far.Close())
	_, err = r.Read(buf)
	require.ErrorIs(t, err, syscall.ECONNRESET)
	_, err = w.Write(buf)
	require.ErrorIs(t, err, syscall.EPIPE)

	require.NoError(t, near.Close())
	_, err = r.Read(buf)
	require.ErrorIs(t, err, net.ErrClosed)
}
