package discovery

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

// LocalState implements [memberlist.Delegate]. It returns this boot and those that it hears, 16
// bytes each. The second half was once a position, and is not used.
func (d *delegate) LocalState(bool) []byte {
	boots := []hub.Boot{d.cfg.Boot}
	for _, g := range d.cfg.Host.Gateways() {
		if g.IsHeard {
			boots = append(boots, g.Boot)
		}
	}
	return encodeHeard(boots)
}

func encodeHeard(boots []hub.Boot) (b []byte) {
	for _, boot := range boots {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, uint64(boot)), 0)
	}
	return b
}

func parseHeard(b []byte) (boots []hub.Boot, err error) {
	if len(b) == 0 || len(b)%16 != 0 {
		return nil, fmt.Errorf("reading the boots that a gateway hears: %d bytes, must be a positive multiple of 16", len(b))
	}
	for r := codec.NewReader(b); len(r.Rest) > 0; r.Uint64() {
		boots = append(boots, hub.Boot(r.Uint64()))
	}
	return boots, nil
}

// MergeRemoteState implements [memberlist.Delegate]. It records the gateways that another one hears
// and this one does not, which is how a third gateway sees a broken link between two others.
func (d *delegate) MergeRemoteState(b []byte, _ bool) {
	boots, err := parseHeard(b)
	if err != nil {
		d.cfg.Logger.Warn("invalid gossip from peer", "error", err)
		return
	}
	from := boots[0]
	heard := map[hub.Boot]bool{d.cfg.Boot: true}
	for _, g := range d.cfg.Host.Gateways() {
		heard[g.Boot] = g.IsHeard
	}
	var unseen []hub.Boot
	for _, boot := range boots[1:] {
		if !heard[boot] {
			unseen = append(unseen, boot)
		}
	}
	d.mu.Lock()
	d.unseen[from] = unseen
	d.mu.Unlock()
	if len(unseen) > 0 {
		d.cfg.Logger.Info("peer is connected to gateways that this one cannot reach", "peer", from, "boots", unseen)
	}
}

// unseenBy returns the gateways that a known gateway is connected to and this one is not, by known
// gateway.
func (d *Discovery) unseenBy(known []Gateway) map[hub.Boot][]hub.Boot {
	d.mu.Lock()
	defer d.mu.Unlock()
	for from := range d.unseen {
		if !slices.ContainsFunc(known, func(g Gateway) bool { return g.Boot == from }) {
			delete(d.unseen, from)
		}
	}
	return maps.Clone(d.unseen)
}

func (d *Discovery) scrape(s meter.Scrape) {
	most := 0
	for _, boots := range d.unseenBy(d.cfg.Host.Gateways()) {
		most = max(most, len(boots))
	}
	s.Gauge("starling_mesh_unseen_peers",
		"Gateways that a peer is connected to and this gateway is not. The maximum over all peers.", float64(most))
	refused := s.Gauges("starling_mesh_refused_gateways",
		"Gateways that answer but that this one cannot connect to, by reason, such as bad_key for other mesh keys.", "reason")
	reasons := make(map[string]int)
	for _, r := range d.Refusals() {
		if r.Reason != "" {
			reasons[string(r.Reason)]++
		}
	}
	for reason, n := range reasons {
		refused(float64(n), reason)
	}
}
