//go:build linux || darwin

package gateway_test

import (
	"context"
	"log/slog"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
)

func TestRunFitsTheOpenFilesLimit(t *testing.T) {
	var before syscall.Rlimit
	require.NoError(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &before))
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 1000, Max: before.Max}))
	defer func() { require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &before)) }()
	c, log := valid(), new(logBook)
	c.Listen, c.AdminListen, c.Drain.Deregister = "127.0.0.1:0", "127.0.0.1:0", "0s"
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.NoError(t, gateway.Run(ctx, c, slog.New(slog.NewTextHandler(log, nil))))
	require.Contains(t, log.text(), "max_connections=744 files=1000")
}
