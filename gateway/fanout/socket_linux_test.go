package fanout

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/starling-realtime/starling/gateway/latest"
)

func TestSocketOptions(t *testing.T) {
	p := newPool(t, Options{SendBufferBytes: 32 << 10, UserTimeout: 7 * time.Second})
	server, _ := tcpPair(t)
	s, err := p.Attach(Guard(server), SocketOptions{})
	require.NoError(t, err)
	raw, err := server.SyscallConn()
	require.NoError(t, err)
	get := func(level, name int) int {
		var value int
		require.NoError(t, raw.Control(func(fd uintptr) {
			var err error
			value, err = unix.GetsockoptInt(int(fd), level, name)
			require.NoError(t, err)
		}))
		return value
	}
	require.Equal(t, 64<<10, get(unix.SOL_SOCKET, unix.SO_SNDBUF), "Linux doubles it")
	require.Equal(t, 7000, get(unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT))
	signal(t, s, latest.Key{}, "x")
	require.Equal(t, maxUnsent, get(unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT))

	server.Close()
	_, err = p.Attach(server, SocketOptions{})
	require.ErrorContains(t, err, "setting SO_SNDBUF to 32768 bytes")
	p.opts.SendBufferBytes = 0
	_, err = p.Attach(server, SocketOptions{})
	require.ErrorContains(t, err, "setting TCP_USER_TIMEOUT to 7000 ms")
	p.opts.UserTimeout = 0
	_, err = p.Attach(server, SocketOptions{})
	require.ErrorContains(t, err, "clearing its write deadline")

	server, _ = tcpPair(t)
	p.opts.UserTimeout = 1 << 31 * time.Millisecond
	_, err = p.Attach(server, SocketOptions{})
	require.ErrorIs(t, err, unix.EINVAL)
}
