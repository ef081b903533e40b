package mesh

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/starling-realtime/starling/gateway/mesh/discovery"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// A readiness tracks how far the mesh has come since it started. Once ready, it stays ready.
type readiness struct {
	// started is closed by Start, and ready when the gateway can accept clients.
	started, ready chan struct{}

	mu sync.Mutex
	// reason is what the gateway is waiting for, or why it is ready.
	reason string
	// poked is closed when a peer's state changes. It is nil if nobody is waiting.
	poked chan struct{}
}

func newReadiness() *readiness {
	return &readiness{started: make(chan struct{}), ready: make(chan struct{}), reason: "starting"}
}

// poke wakes the tasks that wait for a change in a peer's state.
func (r *readiness) poke() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.poked != nil {
		close(r.poked)
		r.poked = nil
	}
}

// pokeUntilReady is poke for changes that only matter to a gateway that starts.
func (r *readiness) pokeUntilReady() {
	if !r.isReached() {
		r.poke()
	}
}

func (r *readiness) wait() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.poked == nil {
		r.poked = make(chan struct{})
	}
	return r.poked
}

// isReached reports whether the gateway is ready.
func (r *readiness) isReached() bool {
	select {
	case <-r.ready:
		return true
	default:
		return false
	}
}

func (r *readiness) explain(reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reason = reason
}

func (r *readiness) explanation() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.reason
}

// Ready returns a channel that is closed when the gateway can accept clients: it is alone, or it
// has joined the other gateways and is in sync with them. Use a timeout, because an unhealthy peer
// can delay this indefinitely.
func (m *Mesh) Ready() <-chan struct{} { return m.ready.ready }

// becomeReady waits until the gateway can accept clients and marks it as ready.
func (m *Mesh) becomeReady(ctx context.Context) {
	reason := m.awaitReady(ctx)
	for _, s := range m.cfg.States {
		m.ready.explain("copying the message history")
		s.AwaitReady(ctx)
	}
	if ctx.Err() != nil {
		return
	}
	m.cfg.Logger.Info("mesh ready", "reason", reason)
	m.ready.explain(reason)
	m.cfg.Keys.Serve()
	close(m.ready.ready)
}

// awaitReady waits until the gateway can accept clients, or until ctx is done. It returns the
// reason.
func (m *Mesh) awaitReady(ctx context.Context) (reason string) {
	if len(m.cfg.Join) == 0 {
		m.beginStates()
		return "alone: no join addresses configured"
	}
	m.ready.explain("looking for other gateways")
	select {
	case <-m.discovery.Joined():
		m.beginStates()
		return m.awaitInSync(ctx, m.discovery)
	case <-m.discovery.Alone():
		m.beginStates()
		return "alone: no other gateways at the join addresses"
	case <-ctx.Done():
		return ""
	}
}

func (m *Mesh) beginStates() {
	for _, s := range m.cfg.States {
		s.Begin()
	}
}

// refusals are the gateways that answer but cannot be joined: see [discovery.Discovery].
type refusals interface {
	Refusals() []discovery.Refusal
	Blocking() (first discovery.Refusal, found bool)
}

// awaitInSync waits until no gateway refuses this one, and until it is in sync with each known
// peer.
func (m *Mesh) awaitInSync(ctx context.Context, r refusals) (reason string) {
	// Later peers wait for this gateway instead.
	seen, wasBlocked := m.peers.all(), false
	for {
		wait := m.ready.wait()
		_, blocked := r.Blocking()
		if blocked || wasBlocked {
			seen, wasBlocked = m.peers.all(), blocked // the other gateway may have become a peer
		}
		if behind := firstBehind(seen, r.Refusals()); behind != nil {
			m.ready.explain(fmt.Sprintf("waiting to sync with %s at %s", behind.Node, behind.addr()))
		} else if !blocked {
			return fmt.Sprintf("in sync with %d peers", len(seen))
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return ""
		}
	}
}

// firstBehind returns a peer that is up but not in sync, or whose states are not here yet. It skips
// peers that refuse this gateway, because discovery decides about them. Nil if there is none.
func firstBehind(peers map[hub.Boot]*peer, refusals []discovery.Refusal) *peer {
	for boot, p := range peers {
		isUp := p.IsLinkedIn(wire.Presence) || p.IsAlive() && !p.IsGone()
		if isUp && (!p.presence.IsInSync() || !p.hasSentStates()) &&
			!slices.ContainsFunc(refusals, func(r discovery.Refusal) bool { return r.Boot == boot && r.Reason != "" }) {
			return p
		}
	}
	return nil
}
