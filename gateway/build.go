package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/checker"
	"github.com/starling-realtime/starling/gateway/chat/reports"
	"github.com/starling-realtime/starling/gateway/chat/search"
	"github.com/starling-realtime/starling/gateway/edge/backend"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/edge/pusher"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/ops/admin"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/renewals"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

// New starts a gateway. If it has a cluster, it begins to look for other gateways. New ignores the
// config's HTTP addresses, mesh key files and log settings, which are for [Run]. But
// [Gateway.AdminHandler] trusts local requests if AdminListen is a loopback address. Errors name
// the invalid field.
func New(cfg Config, opts Options) (*Gateway, error) {
	if opts.Authenticator == nil && cfg.Auth.Type == "" {
		return nil, errors.New("spec.auth: is required: set Options.Authenticator, or Config.Auth.Type to " +
			"settings.JWT or settings.Anonymous")
	}
	cfg, err := cfg.completeWith(opts)
	if err != nil {
		return nil, err
	}
	b, err := assemble(cfg, opts)
	if err != nil {
		return nil, err
	}
	g := b.Gateway
	if err := b.connect(opts); err != nil {
		g.abandon()
		return nil, err
	}
	g.registry.MustRegister(meter.Reader(g.scrape)) // only now, because it reads all parts
	g.sampler.last = g.takeSample()
	g.tasks.start(g.sessions.Run)
	g.tasks.start(g.sample)
	g.tasks.start(g.reviewRemovedRules)
	g.tasks.start(g.drainIfGivenUp)
	if g.rooms != nil {
		g.tasks.start(func() { g.rooms.Run(g.ctx) })
	}
	if b.reports != nil {
		g.tasks.start(func() { b.reports.Run(g.ctx) })
	}
	if g.history.HasKeptChannels() {
		g.tasks.start(func() { g.files.Run(g.ctx) })
		g.tasks.start(func() { b.search.Run(g.ctx) })
	}
	if keys := b.access.tokenKeys; keys != nil {
		g.tasks.start(func() { keys.Run(g.ctx) })
	}
	if g.apiKeys != nil {
		g.tasks.start(func() { g.apiKeys.Run(g.ctx) })
	}
	for _, run := range b.access.reloads {
		g.tasks.start(func() { run(g.ctx, g.logger) })
	}
	if g.rebalancer != nil {
		g.tasks.start(func() { g.rebalancer.Run(g.ctx) })
	}
	return g, nil
}

// A builder creates a [Gateway]. It has the parts that the gateway itself does not use.
type builder struct {
	*Gateway
	access credentials
	// transport is [Options.Transport].
	transport http.RoundTripper

	// clientLog is for messages that clients and peers can trigger at any rate. Some are dropped.
	clientLog *slog.Logger
	ids       idSource
	keys      *dedupe.Cache
	rates     rates
	watched   *overview.Recent
	// search is nil if no channel is kept.
	search *search.Search
	// reports is nil without a database.
	reports *reports.Reports
	// checksEndpoint is nil unless checks are answered over HTTP.
	checksEndpoint *checker.Endpoint
	// answers has the handlers for requests from other gateways, by kind. It must be complete
	// before the cluster starts.
	answers ask.Handlers
	// renewals are from when on members' tokens must have been issued.
	renewals *renewals.Renewals
}

// assemble creates everything that does not depend on the cluster.
func assemble(cfg Config, opts Options) (*builder, error) {
	logger := cmp.Or(opts.Logger, slog.New(slog.DiscardHandler))
	node, recent := nodeName(cfg), new(telemetry.RecentLogs)
	logger = slog.New(recent.Handler(logger.With("gateway", node).Handler()))
	access, err := openCredentials(cfg, logger)
	if err != nil {
		return nil, err
	}
	if opts.Authenticator != nil {
		access.clients = opts.Authenticator
	}
	trusted, err := limits.ParseProxies(cfg.TrustedProxies)
	if err != nil {
		return nil, fmt.Errorf("spec.trustedProxies: %w", err)
	}
	pool, err := fanout.NewPool(fanoutOptions(cfg))
	if err != nil {
		return nil, fmt.Errorf("start writers: %w", err)
	}
	g := &Gateway{
		cfg: cfg, node: node, boot: cmp.Or(opts.Boot, randomBoot()), started: time.Now(), givenUp: make(chan struct{}),
		logger: logger, recent: recent, registry: cmp.Or(opts.Registry, prometheus.NewRegistry()),
		pool: pool, apiKeys: access.apiKeys, tokens: access.watch, meshKeys: opts.Keys, secrets: access.failures,
		proxies: trusted,
		slots: limits.NewSlots(limits.SlotOptions{
			Connections: *cfg.Capacity.Connections, PerAddress: orZero(cfg.Capacity.ConnectionsPerAddress),
			PerMember: *cfg.Capacity.ConnectionsPerMember,
		}),
		queue: limits.NewAcceptQueue(limits.QueueOptions{
			PerSecond: *cfg.Capacity.AcceptPerSecond, Length: *cfg.Capacity.AcceptQueue,
			MaxWait: cfg.Connection.HandshakeTimeout.Duration() / 4, // the rest is for the upgrade itself
		}),
	}
	b := &builder{
		Gateway: g, access: access, transport: opts.Transport, keys: dedupe.New(),
		answers: ask.Handlers{}, watched: new(overview.Recent),
	}
	b.ids.init(b.boot)
	b.metrics = newMetrics(b.registry, cfg.Settings)
	b.logSampler = telemetry.NewLogSampler(logger.Handler(), telemetry.LogSamplerOptions{
		PerSecond: *cfg.Observability.LogLinesPerSecond, OnSuppressed: b.metrics.logLeftOut.Inc,
	})
	b.clientLog = slog.New(b.logSampler.Handler())
	if b.tracer, err = b.openTracer(); err != nil {
		b.pool.Close()
		return nil, err
	}
	b.pending = b.clientConns(maxFiles())
	b.rates = newRates(cfg.RateLimits, *cfg.Capacity.RateLimiters, b.metrics.hit)
	b.registry.MustRegister(pool.Collector(), b.keys.Collector())
	if b.access.tokenKeys != nil {
		b.registry.MustRegister(b.access.tokenKeys.Collector())
	}
	if b.apiKeys != nil {
		b.registry.MustRegister(b.apiKeys.Collector())
	}
	b.ctx, b.cancel = context.WithCancelCause(context.Background())
	return b, nil
}

// connect creates the cluster, if there is one, and everything that uses it.
func (b *builder) connect(opts Options) error {
	var err error
	if b.db, err = openDB(b.cfg, b.logger, b.registry, b.othersHaveData(opts)); err != nil {
		return err
	}
	if b.db != nil {
		b.secrets = append(b.secrets, b.db.URLFailure)
	}
	b.history = b.newHistory()
	b.renewals = b.newRenewals()
	if opts.NewCluster != nil {
		cluster, err := opts.NewCluster(b.clusterHost())
		if err != nil {
			return fmt.Errorf("create mesh: %w", err)
		}
		b.cluster = cluster
	}
	b.drainer = b.newDrainer()
	b.ready.draining = b.drainer.IsDraining
	if b.cfg.Rebalance.Policy == settings.RebalanceEven {
		b.rebalancer = b.newRebalancer(opts.Rebalance)
	}
	c := &b.cfg.Capacity
	hubOptions := hub.Options{
		Grace: b.cfg.Presence.DisconnectGrace.Duration(), TypingTTL: b.cfg.Typing.TTL.Duration(),
		MaxChannels: *c.Channels, MaxChannelsPerMember: memberShare(*c.Channels), MaxPresenceEntries: *c.PresenceEntries,
		MaxClusterChannels: clusterShares * *c.Channels, MaxClusterEntries: clusterShares * *c.PresenceEntries,
		MaxClusterData: dataPerEntry * clusterShares * *c.PresenceEntries,
		SnapshotLimit:  *c.SnapshotMembers, Replicator: b.cluster, Logger: b.logger,
	}
	if b.history != nil {
		hubOptions.History = b.history
	}
	var all observers
	if b.webhooks = b.newWebhooks(); b.webhooks != nil {
		all = append(all, b.webhooks)
	}
	watchlists := new(pusher.Watchlists)
	if len(b.access.apps) > 0 {
		all = append(all, watchlists)
	}
	if len(all) > 0 {
		hubOptions.Observer = all
	}
	b.hub = hub.New(hubOptions)
	if b.history != nil {
		b.history.Start(b.hub)
	}
	if err := b.openFiles(); err != nil {
		return err
	}
	b.checks = b.newChecks(opts.Check)
	b.pushes = b.newPushes()
	b.rooms = b.newRooms()
	b.search = b.newSearch()
	b.reports = b.newReports()
	b.actions = b.newActions()
	b.registry.MustRegister(meter.Reader(b.scrapeRates))
	b.sessions = b.newSessions()
	b.backend = b.newBackend()
	b.api = b.newAPI()
	b.pusher = b.newPusher(watchlists)
	b.admin = b.newAdmin()
	b.outbox = b.newOutbox()
	askHasData.Handle(b.answers, b.answerHasData)
	if b.history != nil {
		askFind.Answer(b.answers, b.history.AnswerFind)
	}
	b.watchDependencies()
	b.tasks.start(func() { b.renewals.Run(b.ctx) })
	awaitRights := b.holdForRights()
	if b.cluster == nil {
		b.tasks.start(awaitRights)
		if b.history != nil {
			b.history.Begin()
			b.tasks.start(func() { b.history.Run(b.ctx) })
			b.history.AwaitReady(b.ctx)
		}
		b.ready.reached.Store(true)
		b.tasks.start(b.runWebhooks)
		b.tasks.start(b.runOutbox)
		return nil
	}
	b.ready.waiting = func() string { return b.cluster.Status().Waiting }
	b.ready.mustWait = func() bool { return b.cluster.Status().Refused || b.history.IsCopyArriving() }
	if err := b.cluster.Start(b.ctx, b.hub); err != nil {
		return fmt.Errorf("start mesh: %w", err)
	}
	b.tasks.start(func() {
		b.ready.await(b.ctx, b.cluster.Ready(), b.logger, b.metrics.readyLate.Inc)
		if b.meshKeys != nil && b.ready.reached.Load() {
			b.meshKeys.Serve()
		}
		b.tasks.start(awaitRights) // only now can the others say whether empty tables are a mistake
		b.tasks.start(b.runOutbox)
		b.runWebhooks()
	})
	return nil
}

// observers passes changes in the hub on to several observers.
type observers []hub.Observer

// Observe implements [hub.Observer].
func (o observers) Observe(channel, member string, present bool) {
	for _, observer := range o {
		observer.Observe(channel, member, present)
	}
}

// cachedFor is how long Pusher's cache channels keep their last event, as Pusher does.
const cachedFor = 30 * time.Minute

// newHistory returns nil if no channel has history.
func (b *builder) newHistory() *history.History {
	var rules []history.Rule
	for _, r := range b.cfg.History.Rules {
		rules = append(rules, history.Rule{
			Channels: r.Channels, Messages: *r.Messages, Age: time.Duration(*r.Seconds) * time.Second, Bytes: *r.Bytes,
			Keep: r.Keep.Duration(), ShareReads: r.ShareReads,
			Hints: message.Hints{
				Mentions: r.Notify, Files: r.Files, Search: r.Search, Quotes: r.Quotes, Blocks: r.Blocks, Reports: r.Reports,
			},
		})
	}
	for _, app := range b.access.apps { // after the user's rules, so that these can keep more
		rules = append(rules, history.Rule{
			Channels: pusher.CacheChannels(app), Messages: 1, Age: cachedFor,
			Bytes: min(2**b.cfg.Capacity.MessageBytes, *b.cfg.Capacity.HistoryBytes),
		})
	}
	cfg := history.Config{
		Boot: b.boot, Rules: rules, Compile: auth.MatchChannels, Bytes: *b.cfg.Capacity.HistoryBytes,
		Remember: b.keys.Learn, ReplaceKey: b.keys.Replace,
		OnGivenUp: func() { close(b.givenUp) }, Logger: b.logger, Registerer: b.registry, DB: b.db,
		OnChange: b.messageChanged, OnEnd: b.reportEnd, Tracer: b.tracer, AskToFind: b.askToFind,
		OnRead: b.memberRead, OnTouch: func(channel string, isEvent bool) { b.rooms.Touch(channel, isEvent) },
	}
	cfg.AddFormerRules(b.ctx)
	return history.New(cfg)
}

// messageChanged updates the copies of a message that was edited or deleted on any gateway. isOwn
// is that of [history.Config].
func (b *builder) messageChanged(e *hub.Event, isOwn bool) {
	b.watched.Replace(e.Channel, e.MID, e.Payload)
	if b.webhooks == nil {
		return
	}
	if e.Type == hub.TypeDeleted {
		b.webhooks.Forget(e.MID)
	}
	if isOwn {
		b.reportChange(e)
	}
}

func (b *builder) newActions() *actions.Actions {
	c, perConnection, watched := &b.cfg.Capacity, &b.cfg.RateLimits.PerConnection, b.watched
	perMember := &b.cfg.RateLimits.PerMember
	opts := actions.Options{
		Hub: b.hub, Output: b.pool, Keys: b.keys, NextID: b.ids.next, Clock: b.clock, OnLimit: b.metrics.hit,
		Registerer: b.registry, History: b.history, Checks: b.checks, Sources: b.grantSources(),
		Peers: b.cluster, Channels: b.rates.channels,
		OnPublished: func(mid string, m actions.Message) {
			watched.Add(m.Channel, mid, m.Type, m.Scope.From, m.Payload)
		},
		Limits: actions.Limits{
			ChannelsPerConnection: *c.ChannelsPerConnection, MemberChannels: memberShare(*c.Channels),
			JoinsPerSecond: *c.JoinsPerSecond, JoinsPerConnection: *perConnection.JoinsPerSecond,
			MessagesPerConnection: messageRate(perConnection.MessagesPerSecond, perConnection.MessageBurst),
			MessagesPerMember:     messageRate(perMember.MessagesPerSecond, perMember.MessageBurst),
			QueueBytes:            *c.SendQueueBytes, AcceptPerSecond: *c.AcceptPerSecond, Allowances: *c.RateLimiters,
		},
	}
	if b.webhooks != nil {
		opts.OnClientMessage = b.reportMessage
	}
	return actions.New(b.ctx, opts)
}

func (b *builder) newSessions() *session.Server {
	c, conn, perConnection := &b.cfg.Capacity, &b.cfg.Connection, &b.cfg.RateLimits.PerConnection
	return session.New(b.ctx, session.Options{
		Node: b.node, Heartbeat: conn.Heartbeat.Duration(), HandshakeTimeout: conn.HandshakeTimeout.Duration(),
		Auth: b.access.clients, Rules: b.access.rules, Origins: b.access.origins,
		Hub: b.hub, Actions: b.actions, Rooms: b.rooms, Files: b.files, Search: b.search, Pool: b.pool, Drainer: b.drainer,
		Reports: b.reports, Proxies: b.proxies, Addresses: b.rates.addresses, Slots: b.slots, Queue: b.queue,
		Pushes: b.pushes,
		Ready:  b.ready.reached.Load, Clock: b.clock, NextID: b.ids.next, Enter: b.tasks.enter, Exit: b.tasks.exit,
		ValidFrom: b.renewals.ValidFrom, HasKey: b.access.tokenKeys.HasKey, OnLimit: b.metrics.hit,
		OnRefused: b.metrics.refuse, Logger: b.clientLog, Tracer: b.tracer, Registerer: b.registry,
		Limits: session.Limits{
			Channels: *c.ChannelsPerConnection, MessageBytes: *c.MessageBytes, SendQueueBytes: *c.SendQueueBytes,
			UnfinishedBytes: *c.UnfinishedBytes, BadFrames: *perConnection.BadFrames,
			EarlyRetries: *perConnection.EarlyRetries, AcceptPerSecond: *c.AcceptPerSecond,
		},
	})
}

func (b *builder) newBackend() *backend.Backend {
	return backend.New(backend.Options{
		Node: b.node, Hub: b.hub, Actions: b.actions, Sessions: b.sessions, Pool: b.pool, Keys: b.keys, Rooms: b.rooms,
		Cluster: b.cluster, Answers: b.answers, Renewals: b.renewals, HasApps: len(b.access.apps) > 0,
		Rules: b.access.rules, Imports: b.newImports(), Reports: b.reports,
		Files: b.files, Search: b.search, NextID: b.ids.next, Clock: b.clock, Logger: b.clientLog, Tracer: b.tracer,
	})
}

func (b *builder) newAPI() *httpapi.API {
	c := &b.cfg.Capacity
	opts := httpapi.Options{
		Backend: b.backend, Devices: b.pushes, Logger: b.logger, ClientLogger: b.clientLog, Registerer: b.registry,
		Limits: httpapi.Limits{
			RequestBytes: *c.APIRequestBytes, PayloadBytes: *c.MessageBytes, BatchMessages: *c.APIBatch,
			RequestsPerSecond: *b.cfg.RateLimits.PerAPIKey.RequestsPerSecond,
		},
	}
	if b.apiKeys != nil {
		opts.CheckKey = b.apiKeys.Check
	}
	return httpapi.New(opts)
}

// newPusher returns nil if there are no Pusher apps.
func (b *builder) newPusher(watchlists *pusher.Watchlists) *pusher.Server {
	if len(b.access.apps) == 0 {
		return nil
	}
	return pusher.New(pusher.Options{
		Apps: b.access.apps, Sessions: b.sessions, Hub: b.hub, Watchlists: watchlists,
		Heartbeat: b.cfg.Connection.Heartbeat.Duration(), NextID: b.ids.nextSocket,
		Backend: b.backend, API: b.api,
		RequestBytes: *b.cfg.Capacity.APIRequestBytes, PayloadBytes: *b.cfg.Capacity.MessageBytes,
	})
}

func (b *builder) newAdmin() *admin.Admin {
	return admin.New(b.ctx, admin.Options{
		Cluster: b.cfg.Cluster, Node: b.node, Boot: b.boot,
		Listen: b.cfg.AdminListen, Loopback: limits.IsLoopback(b.cfg.AdminListen), Changes: b.cfg.UIActions,
		Hub: b.hub, Backend: b.backend, Drainer: b.drainer, Answers: b.answers, Stored: b.history.Count,
		Recent: b.watched,
		Ready:  b.ready.state, Status: func() any { return b.Status() }, Describe: b.describe, Gatherer: b.registry,
		MeshKeys: b.meshKeys, APIKeys: b.apiKeys != nil, APIKeyOf: b.apiKeyOf, OnDenied: b.metrics.adminDenied.Inc,
		IsHealthy: b.isHealthy, Probe: b.startProbes, SetHeld: b.setHeld, Logger: b.logger,
	})
}

func (b *builder) clusterHost() ClusterHost {
	return ClusterHost{
		Config: b.cfg, Boot: b.boot, NodeName: b.node, Keys: b.meshKeys, Logger: b.clientLog, Registry: b.registry,
		Tracer:    b.tracer,
		AwaitRoom: func(ctx context.Context) { b.actions.AwaitOutput(ctx) }, Load: b.load,
		Remember: b.keys.LearnNow, Lagging: b.pool.Lagging, Cork: b.pool.Cork, Uncork: b.pool.Uncork,
		Answers: b.answers,
		States:  append([]replica.State{b.renewals.Marks}, b.history.States()...),
	}
}

func fanoutOptions(cfg Config) fanout.Options {
	queue := *cfg.Capacity.SendQueueBytes
	return fanout.Options{
		MaxQueueBytes:   queue,
		HardQueueBytes:  max(4*queue, queue+largestFrame(cfg.Capacity)),
		SlowFrame:       protocol.CloseFrame(protocol.CloseTooSlow, session.TooSlow),
		Probe:           protocol.PingFrame(nil),
		CloseTimeout:    session.CloseTimeout,
		SendBufferBytes: sendBufferBytes,
		UserTimeout:     2 * cfg.Connection.Heartbeat.Duration(),
	}
}

// sendBufferBytes keeps the kernel from buffering megabytes for a client that does not read. Linux
// doubles it.
const sendBufferBytes = 64 << 10

func nodeName(cfg Config) string {
	if cfg.NodeName != "" {
		return cfg.NodeName
	}
	if name, err := os.Hostname(); err == nil && hub.CheckName("node name", name) == nil {
		return name
	}
	return "gateway"
}

// randomBoot never returns 0.
func randomBoot() hub.Boot { return hub.Boot(1 + rand.Uint64N(math.MaxUint64)) }

// An idSource creates short IDs for connections and messages. They start with the boot ID, so they
// are unique across all gateways and restarts.
type idSource struct {
	prefix, socketPrefix string
	last                 atomic.Uint64
}

func (s *idSource) init(boot hub.Boot) {
	s.prefix = strconv.FormatUint(uint64(boot), 36) + "-"
	s.socketPrefix = strconv.FormatUint(uint64(boot), 10) + "."
}

// nextSocket returns a connection ID as Pusher's clients expect it.
func (s *idSource) nextSocket() string { return s.socketPrefix + strconv.FormatUint(s.last.Add(1), 10) }

func (s *idSource) next() string {
	var buf [32]byte
	return string(strconv.AppendUint(append(buf[:0], s.prefix...), s.last.Add(1), 36))
}
