package gateway

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/buildinfo"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

func TestReadyOnceSynced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		draining := false
		r := readiness{waiting: func() string { return "" }, draining: func() bool { return draining }}
		ready := make(chan struct{})
		go r.await(t.Context(), ready, slog.New(slog.DiscardHandler), func() { t.Error("in time, so it is not late") })
		synctest.Wait()
		ok, reason := r.state()
		require.False(t, ok)
		require.Equal(t, "starting", reason)
		time.Sleep(readyFallback - time.Second)
		close(ready)
		synctest.Wait()
		ok, _ = r.state()
		require.True(t, ok)
		draining = true
		ok, reason = r.state()
		require.False(t, ok)
		require.Equal(t, "draining", reason)
	})
}

func TestReadinessFallsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := readiness{waiting: func() string { return "gw-1 is not in step" }, draining: func() bool { return false }}
		late := 0
		go r.await(t.Context(), nil, slog.New(slog.DiscardHandler), func() { late++ })
		time.Sleep(readyFallback - time.Millisecond)
		synctest.Wait()
		_, reason := r.state()
		require.Equal(t, "gw-1 is not in step", reason)
		time.Sleep(2 * time.Millisecond)
		synctest.Wait()
		ok, _ := r.state()
		require.True(t, ok)
		require.Equal(t, 1, late)
	})
}

func TestReadinessIsNotReachedByClosing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	r := readiness{waiting: func() string { return "" }, draining: func() bool { return false }}
	r.await(ctx, nil, slog.New(slog.DiscardHandler), func() { t.Error("late") })
	require.False(t, r.reached.Load())
}

func TestClosingWaitsForTasks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running tasks
		ended := false
		require.True(t, running.start(func() { time.Sleep(time.Hour); ended = true }))
		running.wait()
		require.True(t, ended)
		require.False(t, running.start(func() { t.Error("too late") }))
	})
}

func TestIDsAreShortAndDiffer(t *testing.T) {
	var a, b idSource
	a.init(1<<64 - 1)
	b.init(1)
	seen := map[string]bool{}
	for range 1000 {
		for _, id := range []string{a.next(), b.next()} {
			require.False(t, seen[id])
			require.Less(t, len(id), 20)
			seen[id] = true
		}
	}
}

func TestLimitsPageNamesEveryLimitAndItsDefault(t *testing.T) {
	page, err := os.ReadFile("../docs/limits.md")
	require.NoError(t, err)
	for field, value := range configuredLimits(settings.Default()) {
		require.Contains(t, string(page), "| `"+field+"` | "+documented(field, int(value))+" |")
	}
}

// documented formats a default like the documentation does.
func documented(field string, value int) string {
	switch {
	case strings.Contains(field, "Bytes") && value >= 1<<20:
		return fmt.Sprintf("%d MiB", value>>20)
	case strings.Contains(field, "Bytes"):
		return fmt.Sprintf("%d KiB", value>>10)
	case value >= 1000:
		return fmt.Sprintf("%d,%03d", value/1000, value%1000)
	}
	return strconv.Itoa(value)
}

// Load balancers reuse connections that were idle for up to ten minutes.
func TestIdleConnectionsStayOpen(t *testing.T) {
	g := &Gateway{logger: slog.New(slog.DiscardHandler)}
	require.Greater(t, g.newServer(nil).IdleTimeout, 10*time.Minute)
}

func TestConnectionsAreLimitedToOpenFiles(t *testing.T) {
	for files, want := range map[uint64]int{
		0: 20_000, 1: 1, 256: 128, 1024: 1024 - ownFiles, 20_000: 20_000 - ownFiles,
		20_000 + ownFiles: 20_000, 1 << 62: 20_000,
	} {
		var log bytes.Buffer
		capacity := settings.Default().Capacity
		limitToFiles(&capacity, files, slog.New(slog.NewTextHandler(&log, nil)))
		require.Equal(t, want, *capacity.Connections, "%d files", files)
		require.Equal(t, want != 20_000, strings.Contains(log.String(), "ulimit -n"), "%d files", files)
	}
}

// The Secret with the old keys can be deleted before the flag.
func TestOldKeyFiles(t *testing.T) {
	cfg, old := DefaultConfig(), keyring.NewKey()
	cfg.MeshOldKeyFiles = []string{filepath.Join(t.TempDir(), "old")}
	keys, err := loadKeys(cfg, 1)
	require.NoError(t, err)
	require.NotContains(t, keys.IDs(), old.ID())
	require.NoError(t, os.WriteFile(cfg.MeshOldKeyFiles[0], []byte(old.Encode()), 0o600))
	keys, err = loadKeys(cfg, 1)
	require.NoError(t, err)
	require.Contains(t, keys.IDs(), old.ID())
	require.NoError(t, os.WriteFile(cfg.MeshOldKeyFiles[0], []byte("x"), 0o600))
	_, err = loadKeys(cfg, 1)
	require.ErrorContains(t, err, "--mesh-old-key-files")
}

func TestMeshAddresses(t *testing.T) {
	for text, want := range map[string]string{
		":7946": "0.0.0.0:7946", "127.0.0.1:1": "127.0.0.1:1", "[::1]:65535": "[::1]:65535", "localhost:1": "127.0.0.1:1",
		"[::ffff:127.0.0.1]:1": "127.0.0.1:1",
		"127.0.0.1":            "missing port", "127.0.0.1:65536": "parse port", "127.0.0.1:http": "parse port",
	} {
		got, err := parseBind(text)
		require.Contains(t, fmt.Sprint(got, err), want)
	}
	for text, want := range map[string]string{
		"": "invalid AddrPort", "10.1.2.3": "10.1.2.3:7946", "10.1.2.3:1": "10.1.2.3:1", "::1": "[::1]:7946",
	} {
		got, err := parseAdvertise(text, 7946)
		require.NoError(t, err)
		require.Equal(t, want, got.String())
	}
	_, err := parseAdvertise(":1", 7946)
	require.ErrorContains(t, err, "invalid address")
}

func TestSettingsReachTheMesh(t *testing.T) {
	c := Config{Settings: settings.Default(), MeshListen: "127.0.0.1:1", MeshAdvertise: "127.0.0.2"}
	c.Presence.NodeGrace, c.Presence.DisconnectGrace, c.Connection.Heartbeat = "40s", "3s", "10s"
	c.Capacity.LinkQueueBytes = new(70_000)
	got, err := meshConfig(ClusterHost{Config: c})
	require.NoError(t, err)
	require.Equal(t, "127.0.0.1:1 127.0.0.2:1", fmt.Sprint(got.Bind, got.Advertise))
	require.Equal(t, "40s 3s 23s", fmt.Sprint(got.NodeGrace, got.DisconnectGrace, got.SilentGrace))
	require.Equal(t, []int{70_000, 70_000}, []int{got.PublishBudget, got.StateBudget})
	require.Equal(t, buildinfo.Version(), got.AppVersion)
}

func TestOpenFilesNeverRaiseTheConnectionLimit(t *testing.T) {
	for _, connections := range []int{10, 128} {
		var log bytes.Buffer
		capacity := settings.Capacity{Connections: new(connections)}
		limitToFiles(&capacity, 256, slog.New(slog.NewTextHandler(&log, nil)))
		require.Equal(t, connections, *capacity.Connections)
		require.Empty(t, log.String())
	}
}

// Deliveries are recorded by key. With the same key, one webhook would skip the other's events.
func TestWebhooksHaveTheirOwnKeys(t *testing.T) {
	b := &builder{Gateway: &Gateway{}}
	b.access.apps = []*auth.App{{ID: "1"}, {ID: "2"}}
	keys := map[string]bool{}
	for _, hook := range []settings.Webhook{{URL: "a", App: "1"}, {URL: "a", App: "2"}, {URL: "b", App: "1"}} {
		keys[b.webhookTarget(hook, nil).Key] = true
	}
	require.Len(t, keys, 3)
}
