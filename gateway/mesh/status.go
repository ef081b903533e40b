package mesh

import (
	"cmp"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
)

// Status is the state of the other gateways as this one sees them.
type Status struct {
	// Waiting says what the gateway is still waiting for. It is empty once the cluster is ready.
	Waiting string
	// KeysDiffer is true while the gateway waits for one with other mesh keys, because of a key
	// rotation.
	KeysDiffer bool
	// Refused is true while the gateway must not accept clients because others refuse it.
	Refused bool
	// Refusals has the gateways that answer, but that this one cannot connect to.
	Refusals []overview.Refusal
	// Peers are sorted by node and boot.
	Peers []overview.Peer
	// Forgotten counts the gateways that were silent for too long to be peers, but may still run. It
	// is always 0 in a cluster without history.
	Forgotten int
}

// Status returns the current status.
func (m *Mesh) Status() Status {
	s := Status{Peers: make([]overview.Peer, 0, len(m.peers.all())), Forgotten: len(m.forgotten())}
	if !m.ready.isReached() {
		s.Waiting = m.ready.explanation()
		if r, found := m.discovery.Blocking(); found {
			s.Waiting, s.Refused = r.String(), r.Reason != ""
		}
	}
	for _, r := range m.discovery.Refusals() {
		if r.Reason != "" {
			s.Refusals = append(s.Refusals, overview.Refusal{Address: r.Address, Reason: string(r.Reason), Error: r.Error})
			s.KeysDiffer = s.KeysDiffer || s.Waiting != "" && r.Reason == link.ReasonBadKey
		}
	}
	now := time.Now()
	for _, p := range m.peers.all() {
		s.Peers = append(s.Peers, p.status(now))
	}
	slices.SortFunc(s.Peers, func(a, b overview.Peer) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Boot, b.Boot))
	})
	return s
}

func (p *peer) status(now time.Time) overview.Peer {
	s := overview.Peer{
		Node: p.Node, Boot: p.Boot.String(), Address: p.addr(), State: string(p.State()),
		InStep: p.presence.IsInSync(), Draining: p.IsDraining(),
		LinkedIn: p.IsLinkedIn(wire.Presence, wire.Messages), LinkedOut: p.isLinkedOut(),
		QueuedBytes: p.queued(link.ClassState) + p.queued(link.ClassPublish),
		HeardMs:     max(0, now.Sub(p.HeardAt())).Milliseconds(),
		Entries:     int(p.mesh.hub.RemoteDigest(p.Boot).Count), Load: p.load.Load(),
	}
	if version := p.version.Load(); version != nil {
		s.Version = *version
	}
	if err := cmp.Or(p.lanes[wire.Presence].sender.Status().Err, p.lanes[wire.Messages].sender.Status().Err); err != nil {
		s.Error = err.Error()
	}
	return s
}

// queued returns the bytes that are queued for the peer or not yet acknowledged.
func (p *peer) queued(class link.Class) (bytes int) {
	for i := range p.lanes {
		bytes += p.lanes[i].sender.Pending(class)
	}
	return bytes
}
