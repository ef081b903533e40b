package gateway

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

func TestReadyOnceSynced(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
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
	withFakeClock(t, func(t *testing.T) {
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
	withFakeClock(t, func(t *testing.T) {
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
	require.Equal(t, "18446744073709551615.1001", a.nextSocket(), "Pusher's libraries only accept digits")
}

func TestLimitsPageSaysWhatHappensOverEveryLimit(t *testing.T) {
	page, err := os.ReadFile("../docs/limits.md")
	require.NoError(t, err)
	for field := range configuredLimits(settings.Default()) {
		require.Regexp(t, "(?m)^\\|.*`"+field+"`.* \\| ", string(page))
	}
}

func TestHTTPTimeouts(t *testing.T) {
	g := &Gateway{logger: slog.New(slog.DiscardHandler)}
	g.cfg.Connection.HandshakeTimeout = "7s"
	s := g.newServer(nil)
	require.Equal(t, "7s 7s 27s", fmt.Sprint(s.ReadHeaderTimeout, s.ReadTimeout, s.WriteTimeout))
	require.Greater(t, s.IdleTimeout, 10*time.Minute, "load balancers reuse idle connections for that long")
}

func TestSettingsReachTheWriters(t *testing.T) {
	c := Config{Settings: settings.Default()}
	c.Connection.Heartbeat, c.Capacity.SendQueueBytes = "7s", new(8<<20)
	got := fanoutOptions(c)
	require.Equal(t, []int{8 << 20, 32 << 20}, []int{got.MaxQueueBytes, got.HardQueueBytes})
	require.Equal(t, 14*time.Second, got.UserTimeout)
	require.Equal(t, protocol.CloseFrame(4008, session.TooSlow), got.SlowFrame)

	c.Capacity.SendQueueBytes, c.Capacity.SnapshotMembers = new(1024), new(5000)
	const names = 2 * 5000 * 2 * hub.MaxNameBytes // all are typing, and every character is escaped
	require.Greater(t, fanoutOptions(c).HardQueueBytes, names+hub.MaxSnapshotData, "the largest snapshot must fit")
}

func TestEachRateHasItsOwnSettings(t *testing.T) {
	var l settings.RateLimits
	require.NoError(t, json.Unmarshal([]byte(`{
		"perMember": {"messagesPerSecond": 2, "messageBurst": 3},
		"perChannel": {"messagesPerSecond": 4, "messageBurst": 6},
		"perAddress": {"connectionsPerSecond": 5, "connectionBurst": 7}}`), &l))
	r := newRates(l, 100, func(string) {})
	require.Equal(t, limits.Rate{PerSecond: 2, Burst: 3},
		messageRate(l.PerMember.MessagesPerSecond, l.PerMember.MessageBurst))
	require.Equal(t, "6, then after 250ms", exhaust(r.channels))
	require.Equal(t, "7, then after 200ms", exhaust(r.addresses))
}

// exhaust returns how many events pass at once, and when the next one does.
func exhaust[K comparable](l *limits.Keyed[K]) string {
	now := time.Now()
	for passed := range 100 {
		if wait := l.Take(*new(K), now); wait > 0 {
			return fmt.Sprint(passed, ", then after ", wait.Round(time.Millisecond))
		}
	}
	return "unlimited"
}

// Connections wait for a quarter of the handshake timeout at most.
func TestAcceptQueueFitsTheHandshakeTimeout(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Connection.HandshakeTimeout, cfg.Capacity.AcceptPerSecond = "6s", new(2)
	g, err := New(cfg, Options{Authenticator: auth.Anonymous{}})
	require.NoError(t, err)
	defer func() { require.NoError(t, g.Close(t.Context())) }()
	now := time.Now()
	for range 10 {
		g.queue.Arrive(now)
	}
	require.Equal(t, 3, g.queue.Waiting())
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
	require.Equal(t, []string{keyring.Insecure("default")[0].ID()}, keys.IDs())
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
		"127.0.0.1":            "missing port", "127.0.0.1:65536": "invalid port",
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
	require.ErrorContains(t, err, "must have a host")
}

func TestSettingsReachTheMesh(t *testing.T) {
	c := Config{Settings: settings.Default(), MeshListen: "127.0.0.1:1", MeshAdvertise: "127.0.0.2"}
	c.Presence.NodeGrace, c.Presence.DisconnectGrace, c.Connection.Heartbeat = "40s", "3s", "10s"
	c.Cluster, c.Join, c.Capacity.LinkQueueBytes = "shop", []string{"peers:1"}, new(70_000)
	got, err := meshConfig(ClusterHost{Config: c, NodeName: "gw-0", Boot: 7})
	require.NoError(t, err)
	require.Equal(t, []any{"gw-0", hub.Boot(7), "shop", c.Join}, []any{got.Node, got.Boot, got.Cluster, got.Join})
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

func TestWebhookOfAnAppOnlyReportsItsChannels(t *testing.T) {
	b := &builder{Gateway: &Gateway{}}
	b.access.apps = []*auth.App{{ID: "1", ChannelPrefix: "blog:"}, {ID: "2", ChannelPrefix: "shop:"}}
	target := b.webhookTarget(settings.Webhook{App: "2", Events: []settings.WebhookEvent{settings.ClientEvent}}, nil)
	require.True(t, target.Wants(settings.ClientEvent, "shop:a"))
	require.False(t, target.Wants(settings.ClientEvent, "blog:a"))
}

// replying is a cluster whose gateways give the same replies to each question.
type replying struct {
	Cluster
	replies []ask.Reply
}

func (c replying) Ask(context.Context, string, []byte, ...hub.Boot) ([]ask.Reply, error) {
	return c.replies, nil
}

func TestOneGatewayHidesNoMessageOfAnother(t *testing.T) {
	g := &Gateway{cluster: replying{replies: []ask.Reply{{Err: ask.ErrUnreachable}, {Body: []byte(`[{"boot":7}]`)}}}}
	found, err := g.askToFind(t.Context(), history.FindRequest{}, nil)
	require.ErrorIs(t, err, ask.ErrUnreachable)
	require.Equal(t, []history.FoundMessage{{Boot: 7}}, found)
}

// withFakeClock is [synctest.Test] on one thread, for tests that are not parallel. On several, the
// race detector can crash: https://github.com/golang/go/issues/78156.
func withFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	threads := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(threads)
	synctest.Test(t, test)
}
