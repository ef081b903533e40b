// Package gatewaytest starts gateways for tests. A [Server] and a [Mesh] run in the process of the
// test. A [Node] is a process of its own, and may be of another release. Package raw has a client.
package gatewaytest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/freeport"
)

// Patience is the timeout of every wait. Only failing tests reach it.
const Patience = raw.Patience

// A Server is a gateway with its own listeners.
type Server struct {
	*gateway.Gateway
	// Client serves clients and the HTTP API, Admin the admin port.
	Client, Admin *httptest.Server
	// Name is the gateway's name in the cluster.
	Name string

	t       testing.TB
	stopped bool
}

// Start starts a gateway for anonymous clients, called gw-0, and stops it after the test. edit can
// change its settings.
func Start(t testing.TB, edit func(*gateway.Config, *gateway.Options)) *Server {
	t.Helper()
	return startServer(t, httptest.NewServer, gateway.Options{}, edit)
}

func startServer(
	t testing.TB, listen func(http.Handler) *httptest.Server, opts gateway.Options,
	edit func(*gateway.Config, *gateway.Options),
) *Server {
	t.Helper()
	cfg := gateway.DefaultConfig()
	cfg.Auth.Type = settings.Anonymous
	cfg.NodeName = "gw-0"
	cfg.AdminListen = "127.0.0.1:0"
	opts.Logger = Logger(t)
	if edit != nil {
		edit(&cfg, &opts)
	}
	g, err := gateway.New(cfg, opts)
	require.NoError(t, err)
	s := &Server{Gateway: g, Client: listen(g.Handler()), Admin: listen(g.AdminHandler()), Name: cfg.NodeName, t: t}
	t.Cleanup(s.Stop)
	return s
}

// Stop closes the gateway and its listeners. Later calls do nothing. Tests may leave a webhook
// failing.
func (s *Server) Stop() {
	s.stopped = true
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	if err := s.Close(ctx); err != nil && !errors.Is(err, webhooks.ErrLost) {
		s.t.Errorf("closing %s: %v", s.Name, err)
	}
	s.Client.Close()
	s.Admin.Close()
}

// Address returns the host:port for clients. A gateway from [StartInMemory] has none.
func (s *Server) Address() string { return s.Client.Listener.Addr().String() }

// A Mesh is a set of connected gateways, called gw-0, gw-1 and so on.
type Mesh struct {
	Servers []*Server

	t      testing.TB
	logger *slog.Logger
	key    keyring.Key
	join   []string
	edit   func(*gateway.Config, *gateway.Options)
}

// StartMesh starts gateways and waits until they are connected and have each other's presence. edit
// can change the settings of each one.
func StartMesh(t testing.TB, n int, edit func(*gateway.Config, *gateway.Options)) *Mesh {
	t.Helper()
	m := &Mesh{t: t, logger: Logger(t), key: keyring.NewKey(), edit: edit}
	m.Add(n)
	return m
}

// Add starts more gateways and waits until all are connected.
func (m *Mesh) Add(n int) {
	m.t.Helper()
	addrs, err := freeport.PickForTest(n)
	require.NoError(m.t, err)
	m.join = append(m.join, addrs...)
	for _, addr := range addrs {
		m.Servers = append(m.Servers, Start(m.t, func(cfg *gateway.Config, opts *gateway.Options) {
			cfg.NodeName = fmt.Sprintf("gw-%d", len(m.Servers))
			cfg.MeshListen, cfg.Join = addr, m.join
			cfg.Drain.Deregister = "0s" // there is no load balancer that needs time
			opts.NewCluster, opts.Boot, opts.Logger = gateway.NewMesh, hub.Boot(rand.Uint64()|1), m.logger
			if m.edit != nil {
				m.edit(cfg, opts)
			}
			opts.Keys, err = keyring.New(keyring.Identity{Cluster: cfg.Cluster, Boot: opts.Boot}, []keyring.Key{m.key})
			require.NoError(m.t, err)
		}))
	}
	Eventually(m.t, m.isConnected, "the gateways are connected")
}

func (m *Mesh) isConnected() bool {
	running, links := 0, 0
	for _, s := range m.Servers {
		if s.stopped {
			continue
		}
		running++
		if ready, _ := s.Ready(); !ready {
			return false
		}
		for _, p := range s.Status().Peers {
			if p.LinkedIn && p.LinkedOut && p.InStep {
				links++
			}
		}
	}
	return links == running*(running-1)
}

// Eventually waits until a condition holds.
func Eventually(t testing.TB, condition func() bool, message string, args ...any) {
	t.Helper()
	require.Eventually(t, condition, Patience, 5*time.Millisecond, append([]any{message}, args...)...)
}

// Secret makes a value the only Secret of a gateway.
func Secret(t testing.TB, cfg *gateway.Config, value string) *settings.SecretKeyReference {
	t.Helper()
	cfg.Secrets = t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(cfg.Secrets, "test"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(cfg.Secrets, "test", "key"), []byte(value), 0o600))
	return &settings.SecretKeyReference{Name: "test", Key: "key"}
}

// Logger returns a logger that writes to the log of a test. Without -v, it does so when the test
// has ended, so that the output begins with what has failed.
func Logger(t testing.TB) *slog.Logger {
	w := &writer{t: t}
	t.Cleanup(w.end)
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// A writer drops what comes after the test, because memberlist's timers are never stopped.
type writer struct {
	t     testing.TB
	mu    sync.Mutex
	held  []byte
	ended bool
}

func (w *writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.ended:
	case testing.Verbose():
		w.t.Log(strings.TrimSpace(string(p)))
	default:
		w.held = append(w.held, p...)
	}
	return len(p), nil
}

func (w *writer) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.held) > 0 {
		w.t.Log(string(w.held))
	}
	w.held, w.ended = nil, true
}

// Main runs the tests of a package and then the cleanups. It fails if they leave goroutines of
// Starling behind.
func Main(m *testing.M, cleanups ...func()) {
	code := m.Run()
	for _, cleanup := range cleanups {
		cleanup()
	}
	if left := leftOver(); code == 0 && left != "" {
		fmt.Fprintln(os.Stderr, "goroutines left behind:\n"+left)
		code = 1
	}
	os.Exit(code)
}

func leftOver() string {
	var left []string
	for deadline := time.Now().Add(5 * time.Second); ; time.Sleep(10 * time.Millisecond) {
		buf := make([]byte, 4<<20)
		left = left[:0]
		for stack := range strings.SplitSeq(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
			if strings.Contains(stack, "/starling/") && !strings.Contains(stack, "TestMain") {
				left = append(left, stack)
			}
		}
		if len(left) == 0 || time.Now().After(deadline) {
			return strings.Join(left, "\n\n")
		}
	}
}
