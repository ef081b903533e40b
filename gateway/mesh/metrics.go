package mesh

import (
	"net"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/transport"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/internal/meter"
)

// metrics holds the mesh's own counters. [Mesh.scrape] reads the gauges.
type metrics struct {
	linkResets, orphans     prometheus.Counter
	refused, streamsDropped *prometheus.CounterVec
}

func newMetrics(m *Mesh, r prometheus.Registerer) *metrics {
	set := meter.NewSet(r, "starling_mesh_")
	if r != nil {
		r.MustRegister(meter.Reader(m.scrape))
	}
	return &metrics{
		linkResets: set.Counter("link_resets_total", "Links that had to start a new stream."),
		orphans:    set.Counter("orphans_total", "Times that this gateway lost contact with a peer."),
		refused:    set.Counters("refused_total", "Links and gossip messages that were refused, by reason.", "reason"),
		streamsDropped: set.Counters("streams_dropped_total",
			"Inbound connections closed before their type was known, by reason.", "reason"),
	}
}

func (x *metrics) countRefusal(reason link.Reason, _ net.Addr, _ error) {
	x.refused.WithLabelValues(string(reason)).Inc()
}

func (x *metrics) countDrop(reason transport.DropReason, _ net.Addr) {
	x.streamsDropped.WithLabelValues(string(reason)).Inc()
}

func (m *Mesh) scrape(s meter.Scrape) {
	states := map[string]float64{"live": 0, "orphan": 0, "none": 0}
	var in, out, inSync, state, publish float64
	for _, p := range m.peers.all() {
		in += meter.OneIf(p.IsLinkedIn(wire.Presence, wire.Messages))
		out += meter.OneIf(p.isLinkedOut())
		inSync += meter.OneIf(p.presence.IsInSync())
		states[presenceState(p.Gateway)]++
		state += float64(p.queued(link.ClassState))
		publish += float64(p.queued(link.ClassPublish))
	}
	peers := s.Gauges("starling_mesh_peers",
		"Peers by state: live, orphan (silent, but its members are still present) or none.", "state")
	for state, n := range states {
		peers(n, state)
	}
	links := s.Gauges("starling_mesh_links", "Links that are up, by direction.", "direction")
	links(in, "in")
	links(out, "out")
	s.Gauge("starling_mesh_peers_in_step", "Peers that are in sync with this gateway in both directions.", inSync)
	queue := s.Gauges("starling_mesh_queue_bytes", "Bytes queued for peers or not yet acknowledged, by class.", "class")
	queue(state, "state")
	queue(publish, "publish")
}

// presenceState returns what this gateway has of a peer's presence: "live" entries, those of an
// "orphan", or "none".
func presenceState(g *roster.Gateway) string {
	switch {
	case g.IsHeard():
		return "live"
	case g.IsUnheard():
		return "orphan"
	default:
		return "none"
	}
}
