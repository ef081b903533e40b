package mesh

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/mesh/messages"
	"github.com/starling-realtime/starling/hub"
)

// IsCurrent reports whether this gateway has subscribers in a channel, and all others know that.
// Then it gets the channel's messages at once, and its own may wait for a batch.
func (m *Mesh) IsCurrent(channel string) bool {
	seq, _ := m.hub.Interest(channel)
	return seq > 0 && m.presence.IsApplied(channel, seq)
}

// CatchUp waits until this gateway has the messages and keys that wait for a batch at other
// gateways, in some channels or else in all. It takes a round trip unless [Mesh.IsCurrent] or
// nobody has subscribers there, and gives up after [wire.Patience] or when ctx is done.
func (m *Mesh) CatchUp(ctx context.Context, channels ...string) {
	peers := m.peers.all()
	if len(peers) == 0 {
		return
	}
	var holders []hub.Boot
	for _, channel := range channels {
		seq, others := m.hub.Interest(channel)
		if seq > 0 {
			m.presence.AwaitApplied(ctx, channel, seq)
			continue
		}
		for boot, p := range peers {
			if !slices.Contains(holders, boot) && (slices.Contains(others, boot) || p.presence.HasJustLeft(channel)) {
				holders = append(holders, boot)
			}
		}
	}
	if len(channels) == 0 || len(holders) > 0 {
		m.messages.Fetch(ctx, func(boot hub.Boot) bool { return len(channels) == 0 || slices.Contains(holders, boot) })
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
