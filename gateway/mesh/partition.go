package mesh

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/hub"
)

// missFor is how long questions fail for a silent gateway. Without a limit, one failed machine of
// two would make every moderation request fail until it is replaced.
const missFor = 5 * time.Minute

// Ask sends a question to other gateways: see [messages.Messages.Ask]. A question to all also fails
// for the forgotten ones that may still run.
func (m *Mesh) Ask(ctx context.Context, kind string, body []byte, to ...hub.Boot) ([]ask.Reply, error) {
	forgotten := m.forgotten()
	replies, err := m.messages.Ask(ctx, kind, body, to...)
	if err != nil || len(to) > 0 {
		return replies, err
	}
	for _, g := range forgotten {
		wasAsked := slices.ContainsFunc(replies, func(r ask.Reply) bool { return r.Boot == g.Boot })
		if !wasAsked && time.Since(g.HeardAt()) < missFor {
			replies = append(replies, ask.Reply{Boot: g.Boot, Node: g.Node, Err: ask.ErrUnreachable})
		}
	}
	return replies, nil
}

// forgotten returns the former peers that may still run on the other side of a split. The mesh
// forgets every gateway that stays silent, so it asks the history which ones still count.
func (m *Mesh) forgotten() []*roster.Gateway {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	m.pruneForgottenLocked()
	return slices.Clone(m.peers.forgotten)
}

func (m *Mesh) pruneForgottenLocked() {
	m.peers.forgotten = slices.DeleteFunc(m.peers.forgotten, func(g *roster.Gateway) bool {
		return m.peers.get(g.Boot) != nil || !m.isAwaited(g.Boot)
	})
}

func (m *Mesh) isAwaited(boot hub.Boot) bool {
	return slices.ContainsFunc(m.cfg.States, func(s replica.State) bool {
		b, ok := s.(replica.Borrower)
		return ok && b.Awaits(boot)
	})
}
