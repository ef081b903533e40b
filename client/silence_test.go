//go:build linux

package client

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// No test can take a machine's power, so this one asks the system what it will do then. test/e2e
// stops a real node.
func TestSilentConnectionsBreak(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { _ = listener.Close() }()
	opts, err := Options{Member: "ann"}.complete()
	require.NoError(t, err)
	conn, err := (&Client{opts: opts}).dialNetwork(t.Context(), "tcp", listener.Addr().String())
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	raw, err := conn.(*net.TCPConn).SyscallConn()
	require.NoError(t, err)
	require.NoError(t, raw.Control(func(fd uintptr) {
		for option, want := range map[int]time.Duration{
			unix.TCP_USER_TIMEOUT: silence / time.Millisecond, unix.TCP_KEEPIDLE: (silence - 2*time.Second) / time.Second,
			unix.TCP_KEEPINTVL: 1, unix.TCP_KEEPCNT: 3,
		} {
			got, err := unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, option)
			require.NoError(t, err)
			require.EqualValues(t, want, got)
		}
	}))
}
