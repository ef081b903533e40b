package localcluster

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// slowStart is how long a gateway may take to become ready before an event explains the delay.
const slowStart = 8 * time.Second

// poll watches a gateway until ctx ends and tells the proxy whether it accepts clients. It reports
// whether the gateway was ever ready.
func (s *slot) poll(ctx context.Context, at addresses, pid int) (wasReady bool) {
	w := watch{slot: s, at: at, pid: pid, since: time.Now()}
	for n := 0; ; n++ {
		if w.readiness(ctx) || n%statusEvery == 0 {
			w.status(ctx)
		}
		if !sleep.For(ctx, readyInterval) {
			return w.wasReady
		}
	}
}

// A watch tracks one process of a gateway.
type watch struct {
	slot     *slot
	at       addresses
	pid      int
	ready    bool
	wasReady bool
	misses   int

	since    time.Time
	reported bool
}

// readiness polls whether the gateway accepts clients and reports whether that changed.
func (w *watch) readiness(ctx context.Context) (changed bool) {
	ready, err := w.slot.cluster.admin.ready(ctx, w.at.admin, w.pid)
	if ctx.Err() != nil {
		return false
	}
	if w.misses++; err == nil {
		w.misses = 0
	}
	if err != nil && w.misses < maxMisses || ready == w.ready {
		return false
	}
	w.ready = ready
	w.slot.cluster.front.Set(w.at.client, ready)
	name := w.slot.name
	switch {
	case ready:
		w.wasReady = true
		w.slot.cluster.event("%s is ready", name)
	case err != nil:
		w.slot.cluster.event("%s does not respond: %v", name, err)
	default:
		w.slot.cluster.event("%s is no longer ready", name)
	}
	w.slot.update(func(g *Gateway) { g.State = w.state() })
	return true
}

func (w *watch) state() State {
	switch {
	case w.ready:
		return StateReady
	case w.wasReady:
		return StateNotReady
	default:
		return StateStarting
	}
}

// status polls the gateway's counters. If the gateway does not respond, the last ones are kept.
func (w *watch) status(ctx context.Context) {
	s, err := w.slot.cluster.admin.status(ctx, w.at.admin, w.pid)
	if err != nil || ctx.Err() != nil {
		return
	}
	if s.Reason != "" && !w.wasReady && !w.reported && time.Since(w.since) > slowStart {
		w.reported = true
		w.slot.cluster.event("%s is not ready yet: %s", w.slot.name, s.Reason)
	}
	peers := 0
	for _, peer := range s.Peers {
		if peer.Connected() {
			peers++
		}
	}
	w.slot.update(func(g *Gateway) {
		g.Connections, g.Members, g.Peers = s.Connections, s.Members, peers
		if g.State = w.state(); s.Draining {
			g.State = StateDraining
		}
	})
}
