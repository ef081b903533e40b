package gateway

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
)

// A DrainRequest configures a drain.
type DrainRequest = drain.Request

// DrainStatus is the progress of a drain.
type DrainStatus = drain.Status

// StartDrain starts to move all clients to other gateways, without waiting: see
// [drain.Drainer.Start].
func (g *Gateway) StartDrain(req DrainRequest) bool { return g.drainer.Start(g.ctx, req) }

// CancelDrain cancels the drain, and the gateway accepts clients again: see [drain.Drainer.Cancel].
func (g *Gateway) CancelDrain() error { return g.drainer.Cancel() }

// DrainStatus returns the progress of the drain.
func (g *Gateway) DrainStatus() DrainStatus { return g.drainer.Status() }

// Drain moves all clients to other gateways for good. It waits until that is done or ctx is done.
// Without a database, the last gateway uses the rest of the drain's time for waiting webhook
// events.
func (g *Gateway) Drain(ctx context.Context, reason string) error {
	lingering, cancel := context.WithTimeout(ctx, g.cfg.Drain.Deregister.Duration()+g.cfg.Drain.Window.Duration())
	defer cancel()
	done := g.drainer.Finish(g.ctx, reason) //nolint:contextcheck // the drain outlives this call
	if done == nil {
		return nil // the gateway is closed
	}
	select {
	case <-done:
		if g.webhooks != nil {
			g.webhooks.Linger(lingering)
		}
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// drainIfGivenUp moves the clients away once the other gateways treat this one as stopped, because
// it then gets no more stored messages. [Run] also ends then. A program that embeds the gateway
// learns from /healthz that it must restart.
func (g *Gateway) drainIfGivenUp() {
	select {
	case <-g.ctx.Done():
		return
	case <-g.givenUp:
	}
	g.logger.Warn("restart needed", "cause", "the other gateways did not hear from this one for too long")
	_ = g.Drain(g.ctx, "cut off") // only fails if the gateway is closing
	g.mustRestart.Store(true)
}

func (g *Gateway) isHealthy() bool { return !g.mustRestart.Load() }

// drainClients adapts the gateway's sessions to package drain.
type drainClients struct{ *Gateway }

func (c drainClients) Len() int                   { return c.sessions.Len() }
func (c drainClients) Open() int                  { return c.slots.Open() }
func (c drainClients) Each(fn func(drain.Client)) { c.sessions.Each(fn) }

// heldFor is how long a gateway believes that a rollout is held. The operator repeats it with each
// poll, so this only matters while no operator runs.
const heldFor = time.Hour

// setHeld records whether the operator holds a rollout. Rebalancing rests meanwhile, because the
// load balancer may send a moving client to the faulty gateway.
func (g *Gateway) setHeld(isHeld bool) {
	var until *time.Time
	if isHeld {
		until = new(time.Now().Add(heldFor))
	}
	g.heldUntil.Store(until)
}

func (g *Gateway) isHeld() bool {
	until := g.heldUntil.Load()
	return until != nil && time.Now().Before(*until)
}

// wantsClients reports whether other gateways may move clients here. During a hold, only a drain
// may. Saying so also stops the rebalancing of gateways that know nothing of holds.
func (g *Gateway) wantsClients() bool {
	if ready, _ := g.ready.state(); !ready {
		return false
	}
	if !g.isHeld() || g.cluster == nil {
		return true
	}
	return slices.ContainsFunc(g.cluster.Status().Peers, func(p PeerStatus) bool { return p.Draining && p.LinkedIn })
}

// load returns the load and capacity that this gateway announces.
func (g *Gateway) load() Load {
	l := Load{
		Connections: g.sessions.Len(), Headroom: max(0, *g.cfg.Capacity.Connections-g.slots.Open()),
		Shed: g.rebalancer.Status().Asked,
	}
	if g.wantsClients() {
		l.AcceptPerSecond = g.queue.Spare(time.Now())
	}
	return l
}

// drainPeers adapts the cluster to package drain.
type drainPeers struct{ *Gateway }

func (p drainPeers) Announce(draining bool)          { p.cluster.Announce(draining) }
func (p drainPeers) Flush(ctx context.Context) error { return p.cluster.Flush(ctx) }

func (p drainPeers) Peers() []drain.Peer {
	status := p.cluster.Status()
	peers := make([]drain.Peer, 0, len(status.Peers))
	for _, s := range status.Peers {
		load := s.Load
		if load == nil { // a gateway that has not announced its load yet
			load = &Load{
				Connections: 1, Headroom: *p.cfg.Capacity.Connections,
				AcceptPerSecond: *p.cfg.Capacity.AcceptPerSecond,
			}
		}
		peers = append(peers, drain.Peer{
			Takes: s.LinkedOut && !s.Draining, MayTake: !s.Draining && s.State != "leaving" && s.State != "dead",
			Drains: s.LinkedOut && s.Draining && load.Connections > 0, PerSecond: load.AcceptPerSecond,
			Room: load.Headroom,
		})
	}
	return peers
}

// newDrainer must be called after the cluster was created.
func (g *Gateway) newDrainer() *drain.Drainer {
	d := &g.cfg.Drain
	opts := drain.Options{
		Deregister: d.Deregister.Duration(), Window: d.Window.Duration(), Close: d.Close.Duration(),
		Clients: drainClients{g}, Go: g.tasks.start, Logger: g.logger, Registerer: g.registry,
		Transfers: func() int64 { return g.transfers.Len() },
	}
	if g.cluster != nil {
		opts.Peers = drainPeers{g}
	}
	return drain.New(opts)
}

func (g *Gateway) newRebalancer(tuning drain.RebalanceTuning) *drain.Rebalancer {
	return drain.NewRebalancer(drain.RebalanceOptions{
		Clients: drainClients{g}, Others: g.rebalanceOthers, IsHeld: g.isHeld, Clock: g.clock, Logger: g.logger,
		Registerer: g.registry, Tuning: tuning,
	})
}

// rebalanceOthers returns whether this gateway is ready, and the load of the others.
func (g *Gateway) rebalanceOthers() (ready bool, others []rebalance.Gateway) {
	ready, _ = g.ready.state()
	if g.cluster == nil {
		return ready, nil
	}
	for _, p := range g.cluster.Status().Peers {
		if (p.State == "dead" || p.State == "leaving") && !p.LinkedIn && !p.LinkedOut && p.Entries == 0 {
			continue // gone for good
		}
		other := rebalance.Gateway{ID: p.Boot}
		if p.Load != nil {
			other.Connections, other.Shed = p.Connections, p.Shed
			other.PerSecond, other.Room = p.AcceptPerSecond, p.Headroom
			// A gateway that is not ready announces that it accepts 0 per second.
			other.Serves = p.State == "live" && p.InStep && p.Connected() && !p.Draining && p.AcceptPerSecond > 0
		}
		others = append(others, other)
	}
	return ready, others
}
