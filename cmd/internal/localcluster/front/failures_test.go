package front

import (
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A pipeEnd is a connection in memory that can be half-closed.
type pipeEnd struct {
	net.Conn
	out net.Conn
}

func pipe() (a, b pipeEnd) {
	a.Conn, b.out = net.Pipe()
	b.Conn, a.out = net.Pipe()
	return a, b
}

func (p pipeEnd) Write(data []byte) (int, error) { return p.out.Write(data) }
func (p pipeEnd) CloseWrite() error              { return p.out.Close() }
func (p pipeEnd) Close() error                   { return errors.Join(p.Conn.Close(), p.out.Close()) }

func send(conn net.Conn, text string) error {
	_, err := io.WriteString(conn, text)
	return err
}

// rest reads until the other side has finished.
func rest(t *testing.T, conn net.Conn) string {
	t.Helper()
	text, err := io.ReadAll(conn)
	require.NoError(t, err)
	return string(text)
}

// A fakeListener accepts whatever the function returns.
type fakeListener func() (net.Conn, error)

func (l fakeListener) Accept() (net.Conn, error) { return l() }
func (fakeListener) Close() error                { return nil }
func (fakeListener) Addr() net.Addr              { return nil }

func TestFailedAcceptIsRetriedWithBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2285*time.Millisecond)
		defer cancel()
		var pauses []int64
		last := time.Now()
		front := New(fakeListener(func() (net.Conn, error) {
			pauses, last = append(pauses, time.Since(last).Milliseconds()), time.Now()
			if len(pauses) == 10 {
				conn, _ := pipe()
				return conn, nil
			}
			return nil, syscall.EMFILE
		}), Options{})
		require.NoError(t, front.Serve(ctx))
		require.NoError(t, front.Close())
		require.Equal(t, []int64{0, 5, 10, 20, 40, 80, 160, 320, 640, 1000, 0, 5}, pauses)
	})
}

func TestConnectionsDuringShutdownAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		client, conn := pipe()
		front := New(fakeListener(func() (net.Conn, error) { return conn, nil }), Options{MaxConnections: 1})
		require.NoError(t, front.Serve(ctx))
		require.Empty(t, rest(t, client))

		require.NoError(t, front.Close())
		for range 2 {
			client, conn = pipe()
			front.start(t.Context(), conn)
			require.Empty(t, rest(t, client))
		}
	})
}

func TestRefusalWaitsForTheRequestButNotForever(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		front := New(fakeListener(nil), Options{})
		client, conn := pipe()
		front.start(t.Context(), conn)
		require.NoError(t, send(client, "POST / HTTP/1.1\r\n"))
		require.NoError(t, send(client, "Host: example.com\r\n\r\n"))
		require.Contains(t, rest(t, client), "HTTP/1.1 503 ")
		require.NoError(t, send(client, "body"), "a reset could discard the response")
		time.Sleep(refusalTime + 1)
		require.ErrorIs(t, send(client, "more"), io.ErrClosedPipe)

		silent, other := net.Pipe()
		front.start(t.Context(), other)
		require.Contains(t, rest(t, silent), "HTTP/1.1 503 ")
	})
}

func TestClientMaySendBrieflyAfterTheGatewayHasFinished(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, down := pipe()
		gateway, up := pipe()
		var ended atomic.Bool
		go func() {
			join(down, up)
			ended.Store(true)
		}()
		require.NoError(t, gateway.CloseWrite())
		require.Empty(t, rest(t, client))
		time.Sleep(lingerTime - 1)
		require.False(t, ended.Load())
		require.NoError(t, send(client, "late"))
		require.Equal(t, "late", rest(t, gateway))
		require.ErrorIs(t, send(client, "too late"), io.ErrClosedPipe)
	})
}

func TestClientWithoutHalfCloseIsDisconnected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, down := net.Pipe()
		gateway, up := pipe()
		go join(down, up)
		require.NoError(t, gateway.Close())
		synctest.Wait()
		require.ErrorIs(t, send(client, "late"), io.ErrClosedPipe)
	})
}
