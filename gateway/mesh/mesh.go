package mesh

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync"

	"github.com/starling-realtime/starling/gateway/mesh/discovery"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/messages"
	"github.com/starling-realtime/starling/gateway/mesh/presence"
	"github.com/starling-realtime/starling/gateway/mesh/transport"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// A Mesh connects a hub to the hubs of the other gateways. It is the hub's [hub.Replicator]. All
// methods are safe for concurrent use.
type Mesh struct {
	cfg     Config
	self    link.Self
	metrics *metrics
	ready   *readiness
	tasks   *tasks

	transport *transport.Transport
	// serve handles a connection that this gateway dialed as if a peer had dialed it.
	serve func(net.Conn)
	// receivers handle each lane for all peers.
	receivers [wire.Lanes]*link.Receiver
	discovery *discovery.Discovery
	presence  *presence.Presence
	messages  *messages.Messages
	peers     *peerSet
	hub       *hub.Hub // set by Start
}

var _ hub.Replicator = (*Mesh)(nil)

// tasks are the goroutines of a mesh. ctx is done when it closes.
type tasks struct {
	sync.WaitGroup
	ctx    context.Context
	cancel context.CancelFunc
}

// New binds the mesh's port. The mesh is idle until [Mesh.Start], but can already be passed to a
// hub as its replicator.
func New(cfg Config) (*Mesh, error) {
	m, err := newMesh(cfg)
	if err != nil {
		return nil, err
	}
	if err := m.listen(); err != nil {
		m.tasks.cancel()
		return nil, err
	}
	return m, nil
}

// newMesh returns a mesh that is not listening yet.
func newMesh(cfg Config) (*Mesh, error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, fmt.Errorf("configuring the mesh: %w", err)
	}
	m := &Mesh{cfg: cfg, tasks: &tasks{}, ready: newReadiness(), peers: newPeerSet()}
	m.tasks.ctx, m.tasks.cancel = context.WithCancel(context.Background())
	m.metrics = newMetrics(m, cfg.Registerer)
	m.presence = presence.New(presence.Config{
		Checkpoint: cfg.Tuning.Checkpoint, InterestTimeout: cfg.Tuning.InterestTimeout,
		// A gateway that is cut off may accept members until it reconnects, or counts as gone.
		WitnessAge: cfg.NodeGrace + cfg.Timing.Dial + cfg.Timing.BackoffMax,
		Query:      func(boot hub.Boot, n uint64) { m.receivers[wire.Presence].Query(boot, n) },
		OnInterest: m.handOver,
		Changed:    m.ready.pokeUntilReady, Context: m.tasks.ctx, Logger: cfg.Logger, Registerer: cfg.Registerer,
	})
	m.messages = messages.New(messages.Config{
		Local: cfg.Local, Pause: cfg.Tuning.Pause, LagPause: cfg.Timing.Silence / 4,
		Query:   func(boot hub.Boot, n uint64) { m.receivers[wire.Messages].Query(boot, n) },
		Answers: cfg.Answers, Context: m.tasks.ctx, Go: m.tasks.Go,
		Tracer: cfg.Tracer, Logger: cfg.Logger, Registerer: cfg.Registerer,
	})
	for _, s := range cfg.States {
		s.Connect(replicaPeers{m.messages, m})
	}
	return m, nil
}

// streams maps the first byte of a peer's connection to its handler.
func (m *Mesh) streams() map[byte]func(context.Context, net.Conn) {
	return map[byte]func(context.Context, net.Conn){
		wire.Presence.FirstByte(): func(ctx context.Context, conn net.Conn) { m.receiveLink(ctx, conn, wire.Presence) },
		wire.Messages.FirstByte(): func(ctx context.Context, conn net.Conn) { m.receiveLink(ctx, conn, wire.Messages) },
		wire.FirstCallback:        m.receiveCallback,
	}
}

// listen binds the port and creates what needs its address.
func (m *Mesh) listen() error {
	t, err := transport.New(transport.Config{
		Bind: m.cfg.Bind, Streams: m.streams(), OnDrop: m.metrics.countDrop, Logger: m.cfg.Logger,
	})
	if err != nil {
		return fmt.Errorf("binding the mesh to %s: %w", m.cfg.Bind, err)
	}
	m.transport, m.serve = t, t.Serve
	advertise, err := m.advertised()
	if err == nil {
		err = m.introduce(advertise)
	}
	if err == nil {
		m.discovery, err = m.newDiscovery(advertise)
	}
	if err != nil {
		_ = t.Shutdown()
	}
	return err
}

// advertised returns the address that peers dial.
func (m *Mesh) advertised() (netip.AddrPort, error) {
	if m.cfg.Advertise.IsValid() {
		return m.cfg.Advertise, nil
	}
	bound := m.transport.Addr()
	if !bound.Addr().IsUnspecified() {
		return bound, nil
	}
	ip, port, err := m.transport.FinalAdvertiseAddr("", int(bound.Port()))
	if err != nil {
		return netip.AddrPort{}, fmt.Errorf("finding the address to advertise: %w", err)
	}
	addr, ok := netip.AddrFromSlice(ip)
	if !ok {
		return netip.AddrPort{}, fmt.Errorf("finding the address to advertise: invalid IP address %v", ip)
	}
	return netip.AddrPortFrom(addr.Unmap(), uint16(port)), nil
}

// introduce prepares the description of this gateway that peers receive, and the receivers.
func (m *Mesh) introduce(advertise netip.AddrPort) error {
	m.self = link.Self{
		Cluster: m.cfg.Cluster, Boot: m.cfg.Boot, Node: m.cfg.Node, Advertise: advertise.String(),
		AppVersion: m.cfg.AppVersion,
	}
	for _, s := range m.cfg.States {
		m.self.Features |= s.Features()
	}
	return m.newReceivers()
}

func (m *Mesh) newDiscovery(advertise netip.AddrPort) (*discovery.Discovery, error) {
	return discovery.New(discovery.Config{
		Node: m.cfg.Node, Boot: m.cfg.Boot, Cluster: m.cfg.Cluster, Version: m.cfg.AppVersion,
		History: m.self.Features&wire.FeatureHistory != 0, Advertise: advertise, Join: m.cfg.Join, Keys: m.cfg.Keys,
		Transport: m.transport, Wrap: m.cfg.Tuning.Network.Wrap, Dial: m.cfg.Tuning.Network.Dial,
		Rejoin: m.cfg.Tuning.Rejoin, Retry: m.cfg.Tuning.Retry, Alone: m.cfg.Tuning.Alone,
		PushPull: m.cfg.Tuning.PushPull, Host: (*discoveryHost)(m), Refused: m.metrics.refused,
		Logger: m.cfg.Logger, Registerer: m.cfg.Registerer,
	})
}

// Start joins the mesh. h must be the hub that uses this mesh as its replicator. Start returns once
// memberlist runs; joining other gateways continues in the background, see [Mesh.Ready].
func (m *Mesh) Start(_ context.Context, h *hub.Hub) error {
	m.setHub(h)
	if err := m.discovery.Start(); err != nil {
		return err
	}
	m.begin()
	m.run(m.followKeys)
	m.run(m.discovery.Run)
	m.run(m.becomeReady)
	return nil
}

func (m *Mesh) setHub(h *hub.Hub) {
	m.hub = h
	m.presence.Start(h)
	m.messages.Start(h)
}

// begin accepts links and starts the tasks that do not need memberlist.
func (m *Mesh) begin() {
	close(m.ready.started)
	m.run(m.watch)
	m.run(m.sendLoad)
	m.run(m.presence.Run)
	for _, s := range m.cfg.States {
		m.run(s.Run)
	}
}

// run starts a task that ends when the mesh closes.
func (m *Mesh) run(task func(context.Context)) { m.tasks.Go(func() { task(m.tasks.ctx) }) }

// followKeys applies each change of the keys. Links that use a removed key reconnect with another.
func (m *Mesh) followKeys(ctx context.Context) {
	for {
		changed := m.cfg.Keys.Changed()
		m.discovery.SyncKeys()
		for _, r := range m.receivers {
			r.Recheck()
		}
		for _, p := range m.peers.all() {
			for i := range p.lanes {
				p.lanes[i].sender.Recheck()
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// Append implements [hub.Replicator].
func (m *Mesh) Append(d hub.Delta) uint64 { return m.presence.Append(d) }

// Hold implements [hub.Replicator].
func (m *Mesh) Hold() (batch uint64) { return m.presence.Hold() }

// Forward implements [hub.Replicator].
func (m *Mesh) Forward(e *hub.Event, opts hub.PublishOptions, to []hub.Boot) {
	m.messages.Forward(e, opts, to)
}

// AwaitInterest waits until every connected gateway forwards a channel's messages to this one: see
// [presence.Presence.AwaitInterest].
func (m *Mesh) AwaitInterest(ctx context.Context, channel string, seq uint64) bool {
	return m.presence.AwaitInterest(ctx, channel, seq)
}

// AwaitRoom pauses a publisher while the queue to another gateway is congested: see
// [messages.Messages.AwaitRoom].
func (m *Mesh) AwaitRoom(ctx context.Context) { m.messages.AwaitRoom(ctx) }

// Announce tells the other gateways whether this one is draining, so that they do not send clients
// to it.
func (m *Mesh) Announce(draining bool) {
	if err := m.discovery.Announce(draining); err != nil {
		m.cfg.Logger.Warn("announce to mesh failed", "draining", draining, "error", err)
	}
}

// Close leaves the mesh, as gracefully as ctx allows, and waits for all background tasks. If
// leaving fails, the other gateways treat this one as crashed.
func (m *Mesh) Close(ctx context.Context) error {
	if err := m.leave(ctx); err != nil {
		m.cfg.Logger.Warn("leaving mesh failed", "error", err)
	}
	return m.stop()
}

// stop ends everything without telling the other gateways.
func (m *Mesh) stop() error {
	m.peers.close()
	m.tasks.cancel()
	err := m.discovery.Close()
	if shutErr := m.transport.Shutdown(); err == nil {
		err = shutErr
	}
	m.end()
	if err != nil {
		return fmt.Errorf("closing the mesh: %w", err)
	}
	return nil
}

// end stops all links and tasks. The context must be done and the transport closed.
func (m *Mesh) end() {
	// Stop all links before waiting for any of them, so that they end in parallel.
	for _, p := range m.peers.all() {
		p.stop()
	}
	for _, r := range m.receivers {
		r.Close()
	}
	m.tasks.Wait()
	for _, p := range m.peers.all() {
		m.remove(p)
	}
}

// discoveryHost connects discovery to the peers.
type discoveryHost Mesh

var _ discovery.Host = (*discoveryHost)(nil)

// IsReady implements [discovery.Host].
func (h *discoveryHost) IsReady() bool { return h.ready.isReached() }

// Changed implements [discovery.Host].
func (h *discoveryHost) Changed() { h.ready.poke() }

// Gateways implements [discovery.Host].
func (h *discoveryHost) Gateways() []discovery.Gateway {
	peers := h.peers.all()
	list := make([]discovery.Gateway, 0, len(peers))
	for _, p := range peers {
		load := p.load.Load()
		list = append(list, discovery.Gateway{
			Boot: p.Boot, Address: p.addr(), IsAlive: p.IsAlive(), IsHeard: p.IsHeard(), IsLinked: p.isLinkedOut(),
			Serving: load != nil && load.AcceptPerSecond > 0,
			Err:     p.lanes[wire.Presence].sender.Status().Err,
		})
	}
	return list
}
