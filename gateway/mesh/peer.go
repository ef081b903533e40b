package mesh

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/messages"
	"github.com/starling-realtime/starling/gateway/mesh/presence"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// A peer is one boot of another gateway, with everything that belongs to it.
type peer struct {
	*roster.Gateway
	mesh     *Mesh
	presence *presence.Peer
	messages *messages.Peer
	lanes    [wire.Lanes]lane
	// address is where the peer is dialed. Memberlist and the peer itself can change it.
	address atomic.Pointer[string]
	// load is the load last reported by the peer, and version its release. They are nil if unknown.
	load    atomic.Pointer[Load]
	version atomic.Pointer[string]
	// fetch is the number of the peer's query that is not echoed yet, or 0.
	fetch atomic.Uint64
	// stopFeeding stops the task that keeps the peer's copy of the presence in sync, and feeding waits
	// for it.
	stopFeeding context.CancelFunc
	feeding     sync.WaitGroup

	// mu keeps presence from being applied after it was dropped.
	mu sync.Mutex
}

// A lane is a stream to the peer.
type lane struct {
	sender *link.Sender
	callback
}

// newPeer links a gateway that was found.
func (m *Mesh) newPeer(boot hub.Boot, node, address string) (*peer, error) {
	p := &peer{mesh: m, Gateway: roster.New(m.cfg.roster(), boot, node, time.Now())}
	p.address.Store(&address)
	// p.presence and p.messages are set below.
	onQuery := func(n uint64) { p.presence.Queried(n) }
	for l, events := range [wire.Lanes]link.SenderEvents{
		wire.Presence: {OnAck: p.onPresenceAck, OnReset: p.onPresenceReset, OnQuery: onQuery},
		wire.Messages: {OnAck: p.onMessagesAck, OnReset: p.onMessagesReset, OnQuery: p.onFetch},
	} {
		events.OnLinked, events.OnGone = p.onLinked, p.onGone
		p.lanes[l].offers = make(chan net.Conn)
		sender, err := link.NewSender(link.SenderConfig{
			Self: m.self, Peer: boot, PeerName: node, FirstByte: wire.Lane(l).FirstByte(),
			Dial:        func(ctx context.Context) (net.Conn, error) { return p.dial(ctx, wire.Lane(l)) },
			TLS:         func() *tls.Config { return m.cfg.Keys.ClientConfig(boot) },
			Published:   func() bool { return p.messages.PublishedBefore() },
			StateBudget: m.cfg.StateBudget, PublishBudget: m.cfg.PublishBudget,
			Timing: m.cfg.Timing, Logger: m.cfg.Logger, Events: events,
		})
		if err != nil {
			return nil, fmt.Errorf("making a sender: %w", err)
		}
		p.lanes[l].sender = sender
	}
	p.messages = m.messages.Add(p.Gateway, p.lanes[wire.Messages].sender)
	p.presence = m.presence.Add(p.Gateway, p.lanes[wire.Presence].sender, p.messages.SendGapIfPublished)
	var ctx context.Context
	ctx, p.stopFeeding = context.WithCancel(m.tasks.ctx)
	for i := range p.lanes {
		p.lanes[i].sender.Start()
	}
	p.feeding.Go(func() { p.presence.Run(ctx) })
	return p, nil
}

// isLinkedOut reports whether both lanes to the peer are up.
func (p *peer) isLinkedOut() bool {
	for i := range p.lanes {
		if p.lanes[i].sender.Status().State != link.StateLinked {
			return false
		}
	}
	return true
}

// stop stops everything that sends to the peer, without waiting.
func (p *peer) stop() {
	p.stopFeeding()
	for i := range p.lanes {
		p.lanes[i].sender.Stop()
	}
}

// moveTo changes the address at which the peer is dialed.
func (p *peer) moveTo(address string) {
	if address != "" && address != p.addr() {
		p.address.Store(&address)
	}
}

func (p *peer) addr() string { return *p.address.Load() }

// onLinked records that a lane to the peer is up.
func (p *peer) onLinked(l link.Linked) {
	p.LinkedOut(l.Peer.Features)
	p.noteLinked()
	p.messages.Linked()
	p.mesh.ready.poke()
}

// onGone records that the peer's port refuses connections, or that another boot answers there.
func (p *peer) onGone(error) {
	p.Gone()
	p.noteEnd()
	p.mesh.ready.poke()
}

// onPresenceAck records which changes the peer has applied.
func (p *peer) onPresenceAck(acked uint64) {
	if p.presence.Acked(acked) {
		p.messages.DeliverGap()
	}
}

// onPresenceReset records that the peer no longer holds any entries of this boot.
func (p *peer) onPresenceReset(r link.Reset) {
	p.logReset(r, "lost_state", r.LostState)
	p.presence.Reset()
}

// onMessagesAck records that the peer has applied all messages up to acked.
func (p *peer) onMessagesAck(acked uint64) {
	p.mesh.cfg.Cork() // for the replies to publishes
	defer p.mesh.cfg.Uncork()
	p.messages.Acked(acked)
	for _, s := range p.mesh.cfg.States {
		s.Acked(p.Gateway, acked)
	}
	p.echoFetch()
}

// onMessagesReset records that the peer may have missed messages.
func (p *peer) onMessagesReset(r link.Reset) {
	p.logReset(r, "lost_publishes", r.LostPublish)
	p.tell(replica.Dropped)
	p.messages.Reset()
}

func (p *peer) logReset(r link.Reset, what string, lost int) {
	p.mesh.metrics.linkResets.Inc()
	p.mesh.cfg.Logger.Warn("link restarted", "peer", p.Node, "boot", p.Boot, "reason", r.Reason, what, lost)
}

// noteLinked tells the states if the connections from and to the peer work.
func (p *peer) noteLinked() {
	if p.IsMet() && p.isLinkedOut() && p.IsLinkedIn(wire.Presence, wire.Messages) {
		p.tell(replica.Linked)
	}
}

// hasSentStates reports whether the peer has sent what this gateway needs before it accepts
// clients, such as from when on tokens must have been issued.
func (p *peer) hasSentStates() bool {
	return p.IsMet() && !slices.ContainsFunc(p.mesh.cfg.States, func(s replica.State) bool { return !s.InSync(p.Gateway) })
}

// noteEnd tells the states if the peer has stopped and everything that it sent was received.
func (p *peer) noteEnd() {
	if p.IsFullyReceived() {
		p.tell(replica.Ended)
	}
}

// tell tells all states what has happened to the peer.
func (p *peer) tell(e replica.Event) {
	for _, s := range p.mesh.cfg.States {
		s.LinkChanged(p.Gateway, e)
	}
}

// stateOf returns the state that receives a kind of frames, or nil.
func (m *Mesh) stateOf(k link.Kind) replica.State {
	for _, s := range m.cfg.States {
		if s.Knows(k) {
			return s
		}
	}
	return nil
}

// A peerSet holds all peers.
type peerSet struct {
	mu sync.Mutex
	// peers is copied on write, so it can be read without the lock.
	peers atomic.Pointer[map[hub.Boot]*peer]
	// found has the gateways that memberlist considers alive.
	found map[hub.Boot]roster.Sighting
	// forgotten has the removed peers that may still run: see [Mesh.forgotten].
	forgotten []*roster.Gateway
	// closing prevents new peers from being added.
	closing bool
}

func newPeerSet() *peerSet {
	s := &peerSet{found: make(map[hub.Boot]roster.Sighting)}
	s.peers.Store(&map[hub.Boot]*peer{})
	return s
}

func (s *peerSet) all() map[hub.Boot]*peer { return *s.peers.Load() }

func (s *peerSet) get(boot hub.Boot) *peer { return s.all()[boot] }

// close prevents new peers from being added.
func (s *peerSet) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closing = true
}

// change applies a change to a copy of the peers and redistributes the budgets. The lock is held.
func (s *peerSet) change(cfg *Config, edit func(map[hub.Boot]*peer)) {
	peers := maps.Clone(s.all())
	edit(peers)
	s.peers.Store(&peers)
	state, publishes := share(cfg.StateBudget, len(peers)), share(cfg.PublishBudget, len(peers))
	for _, p := range peers {
		for i := range p.lanes {
			p.lanes[i].sender.SetBudget(link.ClassState, state)
			p.lanes[i].sender.SetBudget(link.ClassPublish, publishes)
		}
		p.messages.SetBudget(publishes, state/2)
	}
}

// minShare has room for two frames of any size.
const minShare = 2 * (link.MaxFrame + link.FrameOverhead)

// share returns how much of a budget each of n peers may use. It keeps unreachable peers from using
// up all memory.
func share(budget, n int) int { return min(budget, max(minShare, 4*budget/max(1, n))) }

// Found implements [discovery.Host].
func (h *discoveryHost) Found(boot hub.Boot, s roster.Sighting) { (*Mesh)(h).found(boot, s) }

// found records that memberlist has found a gateway or that its metadata has changed.
func (m *Mesh) found(boot hub.Boot, s roster.Sighting) {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	m.peers.found[boot] = s
	if p := m.peerForLocked(boot, s.Node, s.Address); p != nil {
		p.Found(s)
		p.tell(replica.Found)
		m.ready.poke()
	}
}

// Died implements [discovery.Host].
func (h *discoveryHost) Died(boot hub.Boot) { (*Mesh)(h).died(boot) }

// died records that a gateway has died or left, according to memberlist.
func (m *Mesh) died(boot hub.Boot) {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	delete(m.peers.found, boot)
	if p := m.peers.get(boot); p != nil {
		p.Died()
		m.ready.poke()
	}
}

// peerFor returns the peer with the given boot. It creates and links the peer if necessary, and
// returns nil if the mesh is closing.
func (m *Mesh) peerFor(boot hub.Boot, node, address string) *peer {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	return m.peerForLocked(boot, node, address)
}

func (m *Mesh) peerForLocked(boot hub.Boot, node, address string) *peer {
	if p := m.peers.get(boot); p != nil {
		p.moveTo(address)
		return p
	}
	if m.peers.closing {
		return nil
	}
	p, err := m.newPeer(boot, node, address)
	if err != nil {
		// New has validated the configuration, so this is a bug.
		m.cfg.Logger.Error("cannot create link", "peer", node, "boot", boot, "error", err)
		return nil
	}
	if s, ok := m.peers.found[boot]; ok {
		p.Found(s)
	}
	m.peers.change(&m.cfg, func(peers map[hub.Boot]*peer) { peers[boot] = p })
	m.cfg.Logger.Info("peer found", "peer", node, "boot", boot, "address", address)
	return p
}

// remove stops everything that belongs to a peer. Its entries must have been dropped already,
// unless the process is stopping.
func (m *Mesh) remove(p *peer) {
	m.peers.mu.Lock()
	m.pruneForgottenLocked()
	m.peers.forgotten = append(m.peers.forgotten, p.Gateway)
	m.peers.change(&m.cfg, func(peers map[hub.Boot]*peer) { delete(peers, p.Boot) })
	// Do this under the lock: the peer may return with a new link, which numbers its frames from 1.
	p.tell(replica.Dropped)
	m.peers.mu.Unlock()
	p.presence.Remove()
	p.stop()
	p.messages.Remove()
	for i := range p.lanes {
		p.lanes[i].sender.Close()
	}
	p.feeding.Wait()
	m.tellRemoved(p)
	m.cfg.Keys.Retain(func(boot hub.Boot) bool { return m.peers.get(boot) != nil })
	m.meetAgain(p.Boot)
}

// tellRemoved lets the states forget a peer, unless it has returned while it was being removed.
func (m *Mesh) tellRemoved(p *peer) {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	if m.peers.get(p.Boot) == nil {
		p.tell(replica.Removed)
	} else {
		p.tell(replica.Dropped) // frames may have gone to the old link in the meantime
	}
}

// meetAgain creates the peer again if memberlist has found it while it was being removed.
func (m *Mesh) meetAgain(boot hub.Boot) {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	if s, ok := m.peers.found[boot]; ok {
		m.peerForLocked(boot, s.Node, s.Address)
	}
}
