package mesh

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/mesh/messages"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/hub"
)

// IsCurrent reports whether this gateway has subscribers in a channel, and all others know that.
// Then it gets the channel's messages at once, and its own may wait for a batch.
func (m *Mesh) IsCurrent(channel string) bool {
	seq, _ := m.hub.Interest(channel)
	return seq > 0 && m.presence.IsApplied(channel, seq)
}

// CatchUp waits until this gateway has the messages that wait for a batch at other
// gateways, in some channels or else in all. It takes a round trip unless [Mesh.IsCurrent] or
// nobody has subscribers there. After [wire.Patience], it asks the others instead of a gateway that
// does not answer. It gives up when ctx is done.
func (m *Mesh) CatchUp(ctx context.Context, channels ...string) {
	peers := m.peers.all()
	if len(peers) == 0 {
		return
	}
	var holders, late []hub.Boot
	for _, channel := range channels {
		seq, others := m.hub.Interest(channel)
		if seq > 0 {
			late = append(late, m.presence.AwaitApplied(ctx, channel, seq)...)
			continue
		}
		for boot, p := range peers {
			mayHold := slices.Contains(others, boot) || p.presence.HasJustLeft(channel, p.messages.Fetched())
			if mayHold && !slices.Contains(holders, boot) {
				holders = append(holders, boot)
			}
		}
	}
	if len(channels) == 0 || len(holders) > 0 {
		isHolder := func(boot hub.Boot) bool { return len(channels) == 0 || slices.Contains(holders, boot) }
		late = append(late, m.messages.Fetch(ctx, isHolder)...)
	}
	for _, s := range m.cfg.States {
		if b, ok := s.(replica.Borrower); ok && len(late) > 0 {
			b.Borrow(ctx, late)
		}
	}
}

// onFetch records that the peer waits for everything that this gateway has accepted so far.
func (p *peer) onFetch(n uint64) {
	p.fetch.Store(n)
	p.echoFetch()
}

// echoFetch tells the peer that it has everything. While it is being brought up to date, as after a
// pause, that would be wrong, so the next acknowledgement tries again.
func (p *peer) echoFetch() {
	n := p.fetch.Load()
	if n == 0 {
		return
	}
	for _, s := range p.mesh.cfg.States {
		if b, ok := s.(replica.Borrower); ok && b.Withholds(p.Boot) {
			return
		}
	}
	isFirst := p.fetch.CompareAndSwap(n, 0)
	if isFirst {
		p.messages.Queried(n)
	}
}

// handOver sends a gateway what it lacks of a channel in which it now has subscribers.
func (m *Mesh) handOver(boot hub.Boot, channel string) {
	if p := m.peers.get(boot); p != nil {
		p.messages.HandOver(channel)
	}
}

// replicaPeers is the [replica.Peers] of a mesh.
type replicaPeers struct {
	*messages.Messages
	mesh *Mesh
}

// CatchUp implements [replica.Peers].
func (r replicaPeers) CatchUp(ctx context.Context, channels ...string) {
	r.mesh.CatchUp(ctx, channels...)
}
