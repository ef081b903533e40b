package messages

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/message"
)

// Apply applies a frame of the messages lane.
func (p *Peer) Apply(f link.Frame) error {
	switch f.Kind {
	case wire.KindPublish:
		defer p.messages.BeginDelivery(f)()
		return p.applyPublish(f.Body)
	case wire.KindGap:
		return p.applyGap(f.Body)
	case wire.KindKey:
		return p.applyKey(f.Body)
	case wire.KindCaughtUp:
		return p.applyCaughtUp(f.Body)
	case link.KindRequest:
		return p.applyRequest(f.Body)
	default: // link.KindAnswer
		return p.applyReply(f.Body)
	}
}

// BeginDelivery counts another gateway's publish, and waits until it may be delivered. Call end
// afterwards. Frames of a burst are left to the writers, which combine them.
func (m *Messages) BeginDelivery(f link.Frame) (end func()) {
	m.metrics.publishesIn.Inc()
	m.awaitClients()
	if !f.IsLast {
		return func() {}
	}
	m.cfg.Cork()
	return m.cfg.Uncork
}

// awaitClients applies backpressure to another gateway while local connections lag behind, but not
// for so long that its link looks dead.
func (m *Messages) awaitClients() {
	if !m.cfg.ClientsLag() {
		return
	}
	ctx, cancel := context.WithTimeout(m.cfg.Context, m.cfg.LagPause)
	defer cancel()
	// Deliver the publish even if there is still no room: the gateway disconnects connections that
	// are too slow.
	m.cfg.AwaitClients(ctx)
}

func (p *Peer) applyPublish(body []byte) error {
	f, err := message.Decode(body)
	if err != nil {
		return err
	}
	m := p.messages
	f.Payload = bytes.Clone(f.Payload) // the body is only valid during the call
	e := f.Event()
	span := m.cfg.Tracer.Deliver(e, f.Trace, p.gateway.Node)
	defer span.End()
	if f.Key != "" {
		if _, dup := m.cfg.Remember(f.From, f.Channel, f.Key, f.MID); dup {
			m.metrics.duplicates.Inc()
			span.Refuse("duplicate", false)
			return nil
		}
	}
	delivered := m.hub.DeliverRemote(e, f.Recipients())
	if span != nil {
		span.Set(telemetry.Deliveries(delivered))
	}
	return nil
}

func (p *Peer) applyKey(body []byte) error {
	k, err := parseKey(body)
	if err != nil {
		return err
	}
	p.messages.cfg.Remember(k.member, k.channel, k.key, k.mid)
	return nil
}

func (p *Peer) applyGap(body []byte) error {
	g, err := parseGap(body)
	if err != nil {
		return err
	}
	if len(g.channels) == 0 {
		p.DeliverGap()
		return nil
	}
	p.messages.metrics.gaps.Inc()
	p.messages.hub.DeliverGap(p.gateway.Node, g.channels)
	return nil
}

// DeliverGap tells all local connections that they may have missed publishes from the gateway. It
// covers every channel, because the missed publishes may have been to any of them. In channels with
// history, the missed publishes arrive later.
func (p *Peer) DeliverGap() {
	m := p.messages
	channels := m.hub.DeliverGapAll(p.gateway.Node, false)
	if !p.gateway.HasHistory() {
		channels += m.hub.DeliverGapAll(p.gateway.Node, true)
	}
	// A gateway that has just started has nobody who could have missed anything.
	if channels > 0 {
		m.metrics.gaps.Inc()
		m.cfg.Logger.Warn("publishes from peer may be lost", "peer", p.gateway.Node, "boot", p.gateway.Boot,
			"channels", channels)
	}
}

// A keyFrame carries the key of a publish that was not sent to the receiver.
type keyFrame struct{ member, channel, key, mid string }

func (k keyFrame) encode() []byte {
	var b []byte
	for _, s := range [...]string{k.member, k.channel, k.key, k.mid} {
		b = codec.AppendText(b, s)
	}
	return b
}

func parseKey(body []byte) (k keyFrame, err error) {
	r := codec.NewReader(body)
	for _, s := range [...]*string{&k.member, &k.channel, &k.key, &k.mid} {
		*s = r.Text()
	}
	if r.Err != nil {
		return keyFrame{}, fmt.Errorf("reading a key: %w", r.Err)
	}
	return k, nil
}

// A gapFrame names the channels whose publishes were dropped. An empty list means all channels.
type gapFrame struct{ channels []string }

func (g gapFrame) encode() []byte {
	b := binary.AppendUvarint(nil, uint64(len(g.channels)))
	for _, name := range g.channels {
		b = codec.AppendText(b, name)
	}
	return b
}

func parseGap(body []byte) (g gapFrame, err error) {
	r := codec.NewReader(body)
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		g.channels = append(g.channels, r.Text())
	}
	if r.Err != nil {
		return gapFrame{}, fmt.Errorf("reading a gap: %w", r.Err)
	}
	return g, nil
}
