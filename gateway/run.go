package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"net"
	"net/http"
	"runtime/debug"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Run implements `starling gateway`. It serves clients, operators and other gateways until ctx is
// done, then drains and returns nil. It returns an error if something cannot start or fails later,
// or if it has to stop before the database has all kept messages, or a webhook all its events.
func Run(ctx context.Context, cfg Config, logger *slog.Logger) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	boot := randomBoot()
	keys, err := loadKeys(cfg, boot)
	if err != nil {
		return err
	}
	clients, err := net.Listen("tcp", cfg.Listen)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	defer func() { _ = clients.Close() }()
	admin, err := net.Listen("tcp", cfg.AdminListen)
	if err != nil {
		return fmt.Errorf("--admin-listen: %w", err)
	}
	defer func() { _ = admin.Close() }()

	limitToFiles(&cfg.Capacity, maxFiles(), logger)
	g, err := New(cfg, Options{Logger: logger, Boot: boot, Keys: keys, NewCluster: NewMesh})
	if err != nil {
		return err
	}
	if cfg.MeshKeyFile != "" { // reload the file when it changes
		follower := keyring.NewFollower(keyring.FollowerConfig{
			Path: cfg.MeshKeyFile, Keys: keys, Logger: g.logger, Registerer: g.registry,
		})
		g.meshKeyFile.Store(follower)
		g.tasks.start(func() { follower.Run(g.ctx) })
	}
	for _, warning := range manifest.Warnings(cfg.Settings) {
		g.logger.Warn("probable mistake in the manifest", "problem", warning)
	}
	g.logger.Info("gateway started", "version", buildinfo.Version(), "boot", boot.String(), "cluster", cfg.Cluster,
		"clients", clients.Addr().String(), "admin", admin.Addr().String())
	return g.serve(ctx, clients, admin)
}

// errGivenUp makes [Run] end, so that its supervisor starts the gateway again.
var errGivenUp = errors.New("restarting: the other gateways did not hear from this one for so long that they " +
	"completed the message history without it")

// loadKeys reads the cluster's keys. Without a key file it uses public development keys, which is
// safe because the config then allows only loopback addresses.
func loadKeys(cfg Config, boot hub.Boot) (*keyring.Keyring, error) {
	keys := keyring.Insecure(cfg.Cluster)
	if cfg.MeshListen == "" { // not even other programs on this machine can join
		keys = []keyring.Key{keyring.NewKey()}
	}
	if cfg.MeshKeyFile != "" {
		var err error
		if keys, err = keyring.Load(cfg.MeshKeyFile); err != nil {
			return nil, fmt.Errorf("--mesh-key-file: %w", err)
		}
	}
	ring, err := keyring.New(keyring.Identity{Cluster: cfg.Cluster, Boot: boot}, keys)
	if err != nil {
		return nil, fmt.Errorf("--mesh-key-file: %w", err)
	}
	for _, path := range cfg.MeshOldKeyFiles {
		old, err := keyring.Load(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue // nobody can need the keys of a deleted Secret for long
		}
		if err == nil {
			err = ring.AcceptOld(old)
		}
		if err != nil {
			return nil, fmt.Errorf("--mesh-old-key-files: %w", err)
		}
	}
	return ring, nil
}

// ownFiles is an upper bound for the files that a gateway opens besides client connections.
const ownFiles = 256

// limitToFiles lowers the connection limit to what the open files limit allows, so that excess
// clients get a proper error. files is 0 if the limit is unknown.
func limitToFiles(c *settings.Capacity, files uint64, logger *slog.Logger) {
	connections := *cmp.Or(c.Connections, settings.Default().Capacity.Connections)
	if files == 0 || files >= uint64(connections)+ownFiles {
		return
	}
	fitting := int(max(files-min(files, ownFiles), files/2, 1))
	if fitting >= connections {
		return
	}
	c.Connections = &fitting
	logger.Info("connection limit lowered to fit the open files limit (ulimit -n)",
		"max_connections", *c.Connections, "files", files)
}

// serve runs both HTTP servers until ctx is done or one of them fails, then drains and closes. The
// admin port closes last, so that probes can see why the gateway is not ready.
func (g *Gateway) serve(ctx context.Context, clients, admin net.Listener) error {
	clientServer := g.newServer(g.Handler())
	adminServer := g.newServer(g.AdminHandler())
	clients = patientListener{clients, func() bool {
		return !g.ready.reached.Load() && ctx.Err() == nil && g.history.IsLoading()
	}}
	group, failed := errgroup.WithContext(ctx)
	group.Go(func() error { return serveOn(g.pending, clientServer, clients, "clients") })
	group.Go(func() error { return serveOn(g.adminConns(), adminServer, admin, "admin port") })
	group.Go(func() error {
		select {
		case <-failed.Done():
			return nil
		case <-g.givenUp:
			return errGivenUp
		}
	})
	group.Go(func() error {
		<-failed.Done()
		return g.stop(context.WithoutCancel(ctx), clientServer, adminServer)
	})
	return group.Wait()
}

// stop drains and closes the gateway, within the configured drain times plus a margin.
func (g *Gateway) stop(ctx context.Context, clients, admin *http.Server) error {
	d := &g.cfg.Drain
	timeout := d.Deregister.Duration() + d.Window.Duration() + d.Close.Duration() + session.CloseTimeout + drainMargin
	drainCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := g.Drain(drainCtx, "shutdown"); err != nil {
		g.logger.Warn("drain timed out", "error", err)
	}
	err := clients.Close()
	g.once.Do(func() {
		g.endWork(ctx) // it may wait for the database or a webhook, so leaving has its own time
		err = errors.Join(err, sleep.AtMost(ctx, leaveTimeout, g.leave))
	})
	return errors.Join(err, admin.Close())
}

// drainMargin is how much longer than configured a drain may take in total.
const drainMargin = time.Second

// leaveTimeout is how long it may take to leave the mesh, and to write the last messages.
const leaveTimeout = 5 * time.Second

func serveOn(pending *limits.Pending, server *http.Server, listener net.Listener, what string) error {
	if err := pending.Serve(server, listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve %s: %w", what, err)
	}
	return nil
}

// responseTimeout is how long a request may take after it was read, including waits for other
// gateways and for a client that reads slowly. WebSocket connections and event streams have their
// own limits.
const responseTimeout = 20 * time.Second

// idleTimeout is how long a connection may wait for its next request. Load balancers reuse idle
// connections for up to ten minutes. If the gateway closed one first, the next request would fail.
const idleTimeout = 11 * time.Minute

func (g *Gateway) newServer(handler http.Handler) *http.Server {
	handshake := g.cfg.Connection.HandshakeTimeout.Duration()
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: handshake,
		ReadTimeout:       handshake,
		WriteTimeout:      handshake + responseTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          slog.NewLogLogger(g.logger.Handler(), slog.LevelDebug),
	}
}

// clientConns returns the limiter for pending client connections. They may use a quarter of the
// process's memory limit (1 GiB unless GOMEMLIMIT is set), and the open files that authenticated
// clients leave free.
func (g *Gateway) clientConns(files uint64) *limits.Pending {
	memory := debug.SetMemoryLimit(-1)
	if memory == math.MaxInt64 {
		memory = 1 << 30
	}
	room := func() int {
		if files == 0 {
			return math.MaxInt
		}
		return max(minPending, int(files)-ownFiles-g.slots.Open())
	}
	return limits.NewPending(max(int(memory/4), minPending*limits.IdleBytes), room, g.metrics.refuse)
}

// minPending is how many connections may always be pending. It is enough for probes, monitoring and
// people on the admin port.
const minPending = 256

func (g *Gateway) adminConns() *limits.Pending {
	return limits.NewPending(math.MaxInt, func() int { return minPending }, g.metrics.refuse)
}

// errClosed is the cause of the gateway's canceled context.
var errClosed = errors.New("gateway is closed")

// Close refuses new connections, closes open ones with 1001, leaves the cluster and waits until
// everything has stopped. When ctx is done, it drops the remaining connections. Later calls do
// nothing. To move clients to other gateways first, call [Gateway.Drain]. The last gateway waits up
// to five seconds for a database that fails, and returns an error if kept messages or webhook
// events may be lost.
func (g *Gateway) Close(ctx context.Context) error {
	var err error
	g.once.Do(func() {
		g.endWork(ctx)
		err = g.leave(ctx)
	})
	return err
}

// endWork closes the remaining connections, and waits for the gateway's tasks. That takes a few
// seconds at most.
func (g *Gateway) endWork(ctx context.Context) {
	g.drainer.Refuse()
	g.sessions.Each(func(s drain.Client) { s.End(protocol.CloseGoingAway, "this gateway is shutting down") })
	g.drainer.AwaitEmpty(ctx, session.CloseTimeout+session.CloseTimeout/2)
	g.sessions.Abort()
	g.history.FlushEnds()
	g.cancel(errClosed)
	g.tasks.wait()
}

// leave hands everything over to the other gateways and the database, and frees the rest.
func (g *Gateway) leave(ctx context.Context) error {
	var err error
	if g.cluster != nil {
		if err = g.cluster.Close(ctx); err != nil {
			err = fmt.Errorf("leave mesh: %w", err)
		}
	} else {
		g.history.Leave(ctx)
	}
	if n := g.history.Unstored(); n > 0 {
		g.logger.Error("messages not stored", "count", n)
		err = errors.Join(err, fmt.Errorf("stopped before the database had stored the last messages: %d may be lost", n))
	}
	if g.webhooks != nil && g.webhooks.Lost() > 0 {
		err = errors.Join(err, fmt.Errorf("%w: %d are lost", webhooks.ErrLost, g.webhooks.Lost()))
	}
	g.closeDB()
	g.hub.Close()
	g.pool.Close()
	g.flushTraces(ctx)
	g.logSampler.FlushAll()
	return err
}

// flushTime is how long Close waits until the last traces are sent.
const flushTime = 2 * time.Second

func (g *Gateway) flushTraces(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, flushTime)
	defer cancel()
	g.tracer.Shutdown(ctx)
}

// abandon cleans up after New has failed.
func (g *Gateway) abandon() {
	g.flushTraces(context.Background())
	g.cancel(errClosed)
	g.tasks.wait()
	if g.hub != nil {
		g.hub.Close()
	}
	g.closeDB()
	g.pool.Close()
}

// tasks tracks the gateway's goroutines. Unlike a plain WaitGroup, it lets none start after wait.
type tasks struct {
	mu     sync.RWMutex
	closed bool
	group  sync.WaitGroup
}

// start runs fn in a goroutine. It returns false if the gateway has closed.
func (t *tasks) start(fn func()) bool {
	if !t.enter() {
		return false
	}
	go func() {
		defer t.exit()
		fn()
	}()
	return true
}

// enter registers a goroutine that the caller starts itself. It must call exit at the end. enter
// returns false if the gateway has closed.
func (t *tasks) enter() bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if t.closed {
		return false
	}
	t.group.Add(1)
	return true
}

func (t *tasks) exit() { t.group.Done() }

// wait prevents new goroutines and waits for the running ones.
func (t *tasks) wait() {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	t.group.Wait()
}
