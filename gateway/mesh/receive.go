package mesh

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// errForgotten closes a connection whose peer was removed in the meantime, so that the peer starts
// over.
var errForgotten = errors.New("peer was removed")

func (m *Mesh) newReceivers() (err error) {
	m.receivers[wire.Presence], err = m.newReceiver(presenceHandler{inbound{m, wire.Presence}})
	if err == nil {
		m.receivers[wire.Messages], err = m.newReceiver(messagesHandler{inbound{m, wire.Messages}})
	}
	return err
}

func (m *Mesh) newReceiver(h link.Handler) (*link.Receiver, error) {
	r, err := link.NewReceiver(link.ReceiverConfig{
		Self: m.self, TLS: m.cfg.Keys.ServerConfig(), Handler: h, OnRefused: m.metrics.countRefusal,
		Timing: m.cfg.Timing, Logger: m.cfg.Logger,
	})
	if err != nil {
		return nil, fmt.Errorf("making a link receiver: %w", err)
	}
	return r, nil
}

// receiveLink serves a peer's connection. It waits for Start, because there is no hub before.
func (m *Mesh) receiveLink(ctx context.Context, conn net.Conn, l wire.Lane) {
	select {
	case <-m.ready.started:
		m.receivers[l].Serve(ctx, conn)
	case <-ctx.Done():
		_ = conn.Close()
	}
}

// restartStreams makes a peer start new streams.
func (m *Mesh) restartStreams(boot hub.Boot) {
	for _, r := range m.receivers {
		r.Forget(boot)
	}
}

// inbound is the common part of the handlers of both lanes.
type inbound struct {
	*Mesh
	lane wire.Lane
}

// OnHello implements [link.Handler].
func (in inbound) OnHello(p *link.Peer) error {
	if p.Boot == in.cfg.Boot {
		return errors.New("gateway connected to itself")
	}
	from := in.peerFor(p.Boot, p.Node, p.Advertise)
	if from == nil {
		return errors.New("gateway is closing")
	}
	from.Greeted(p.Features)
	return nil
}

// Knows implements [link.Handler].
func (in inbound) Knows(k link.Kind) bool {
	l, known := wire.LaneOf(k)
	if wire.IsReplicated(k) {
		known = in.stateOf(k) != nil
	}
	return known && l == in.lane
}

// OnEOF implements [link.Handler].
func (in inbound) OnEOF(boot hub.Boot, _ error) {
	if p := in.peers.get(boot); p != nil {
		p.UnlinkedIn(in.lane)
		p.noteEnd()
		in.ready.poke()
	}
}

// presenceHandler receives the presence of peers, and their load.
type presenceHandler struct{ inbound }

var _ link.Handler = presenceHandler{}

// OnStream implements [link.Handler].
func (in presenceHandler) OnStream(lp *link.Peer, s link.Stream) {
	p := in.peerFor(lp.Boot, lp.Node, lp.Advertise)
	if p == nil {
		return
	}
	p.Heard(time.Now())
	p.mu.Lock()
	defer p.mu.Unlock()
	wasLost := p.IsUnheard()
	p.presence.Begin(s.Fresh)
	if !p.LinkedIn(in.lane, s.Fresh) {
		// The entries that this stream continues were dropped. OnFrame refuses its frames, and the peer
		// starts a new stream.
		in.receivers[in.lane].Forget(p.Boot)
		return
	}
	if wasLost {
		in.cfg.Logger.Info("peer reconnected", "peer", p.Node, "boot", p.Boot, "resumed", !s.Fresh)
	}
	p.version.Store(&lp.AppVersion)
	p.noteLinked()
	in.ready.poke()
}

// OnActivity implements [link.Handler].
func (in presenceHandler) OnActivity(boot hub.Boot) {
	if p := in.peers.get(boot); p != nil {
		p.Heard(time.Now())
	}
}

// OnFrame implements [link.Handler].
func (in presenceHandler) OnFrame(lp *link.Peer, f link.Frame) error {
	p := in.peers.get(lp.Boot)
	if p == nil {
		return errForgotten
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case !p.IsKnown():
		return errForgotten
	case f.Kind == wire.KindLoad:
		return p.applyLoad(f.Body)
	default:
		return p.presence.Apply(f)
	}
}

// messagesHandler receives the messages of peers, and their close notices.
type messagesHandler struct{ inbound }

var _ link.Handler = messagesHandler{}

// OnStream implements [link.Handler].
func (in messagesHandler) OnStream(lp *link.Peer, s link.Stream) {
	p := in.peerFor(lp.Boot, lp.Node, lp.Advertise)
	if p == nil {
		return
	}
	if !p.LinkedIn(in.lane, s.Fresh) {
		in.receivers[in.lane].Forget(p.Boot) // the peer connects again, to its new record
		return
	}
	p.noteLinked()
	p.messages.RepeatQuery()
	if s.Replaces {
		p.messages.LoseQuestions() // their answers may have been lost with the old stream
	}
	if s.Replaces || s.Fresh && lp.Published {
		p.messages.DeliverGap()
	}
	in.ready.poke()
}

// OnActivity implements [link.Handler]. It does nothing: only the presence lane shows whether a
// peer is alive.
func (in messagesHandler) OnActivity(hub.Boot) {}

// OnFrame implements [link.Handler].
func (in messagesHandler) OnFrame(lp *link.Peer, f link.Frame) error {
	p := in.peers.get(lp.Boot)
	if p == nil {
		return errForgotten
	}
	switch {
	case f.Kind == wire.KindCloseNotice: // it follows the peer's last message
		p.Leaves()
		in.cfg.Logger.Info("peer is shutting down", "peer", p.Node, "boot", p.Boot)
		return nil
	case !wire.IsReplicated(f.Kind):
		return p.messages.Apply(f)
	case f.Kind == wire.KindStored:
		defer in.messages.BeginDelivery(f)()
	case !in.ready.isReached():
		defer in.ready.poke()
	}
	return in.stateOf(f.Kind).Receive(p.Gateway, f.Kind, f.Body)
}
