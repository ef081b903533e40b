package history

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A peer is a running [keeper] in a mesh. The first one is the archiver.
type peer struct {
	*keeper
	all     []*peer
	gateway *roster.Gateway
	cache   *dedupe.Cache
	// delay is how late it hears the others, and lag how late they hear it. isCut makes it lose all
	// frames in both directions.
	delay, lag atomic.Int64
	isCut      atomic.Bool

	mu    sync.Mutex
	sent  uint64
	links map[hub.Boot]chan func()
}

// startMesh starts gateways that share a database. Their boots follow a number.
func startMesh(t *testing.T, server *postgrestest.Conn, after hub.Boot, size int) []*peer {
	t.Helper()
	all := newMesh(t, server, after, size)
	startPeers(t, nil, all...)
	return all
}

// newMesh returns gateways that have not started yet.
func newMesh(t *testing.T, server *postgrestest.Conn, after hub.Boot, size int) []*peer {
	t.Helper()
	all := make([]*peer, size)
	for i := range all {
		boot := after + hub.Boot(i+1)
		p := &peer{all: all, cache: dedupe.New(), links: make(map[hub.Boot]chan func())}
		p.gateway = roster.New(roster.Config{Silence: time.Hour, Began: time.Now()}, boot, "", time.Now())
		p.gateway.LinkedOut(allFeatures)
		p.keeper = newKeeper(t, server, boot, func(k *keeper) {
			k.History.keys.remember = p.cache.Learn
			for _, s := range k.States() {
				s.Connect(p)
			}
		})
		all[i] = p
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, p := range all {
		for _, to := range p.others() {
			frames := make(chan func(), 10_000)
			p.links[to.cfg.Boot] = frames
			running.Go(func() { deliverAll(t.Context(), frames) })
		}
	}
	return all
}

// startPeers starts some gateways of a mesh, in which others may be running already.
func startPeers(t *testing.T, started []*peer, fresh ...*peer) {
	t.Helper()
	all := slices.Concat(started, fresh)
	for _, event := range []replica.Event{replica.Found, replica.Linked} {
		for _, p := range all {
			for _, to := range all {
				if p != to && (slices.Contains(fresh, p) || slices.Contains(fresh, to)) {
					p.tell(to, event)
				}
			}
		}
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, p := range fresh {
		for _, s := range p.States() {
			running.Go(func() { s.Run(t.Context()) })
		}
	}
	pass(2 * time.Second)
	for _, p := range all {
		require.True(t, p.IsReplica())
	}
}

func deliverAll(ctx context.Context, frames chan func()) {
	for {
		select {
		case deliver := <-frames:
			deliver()
		case <-ctx.Done():
			return
		}
	}
}

func (p *peer) others() []*peer {
	return slices.DeleteFunc(slices.Clone(p.all), func(x *peer) bool { return x == p })
}

func (p *peer) tell(about *peer, events ...replica.Event) {
	for _, e := range events {
		for _, s := range p.States() {
			s.LinkChanged(about.gateway, e)
		}
	}
}

// cutOff separates the gateway from the others, and all of them notice that.
func (p *peer) cutOff() {
	p.isCut.Store(true)
	for _, other := range p.others() {
		p.tell(other, replica.Silent, replica.Dropped)
		other.tell(p, replica.Silent, replica.Dropped)
	}
}

// Send implements [replica.Peers].
func (p *peer) Send(boot hub.Boot, kind link.Kind, body []byte) (seq uint64, ok bool) {
	to := p.all[slices.IndexFunc(p.all, func(x *peer) bool { return x.cfg.Boot == boot })]
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sent++
	seq, body, due := p.sent, bytes.Clone(body), time.Now().Add(time.Duration(p.lag.Load()+to.delay.Load()))
	p.links[boot] <- func() {
		select {
		case <-time.After(time.Until(due)):
		case <-p.t.Context().Done():
		}
		if p.isCut.Load() || to.isCut.Load() {
			return
		}
		for _, s := range to.States() {
			if s.Knows(kind) && s.Receive(p.gateway, kind, body) == nil {
				p.Acked(to.gateway, seq)
			}
		}
	}
	return seq, true
}

// SendStored implements [replica.Peers].
func (p *peer) SendStored(to hub.Boot, _ string, body []byte, _ link.Pace) (seq uint64, ok bool) {
	return p.Send(to, wire.KindStored, body)
}

func (*peer) Hurry(hub.Boot)                           {}
func (*peer) CatchUp(context.Context, ...string)       {}
func (*peer) HasRoom(hub.Boot) bool                    { return true }
func (*peer) ForwardStored(string, []byte, []hub.Boot) {}
func (*peer) AllLeave() bool                           { return false }

func (*peer) Fetch(context.Context, func(hub.Boot) bool) []hub.Boot { return nil }

// store publishes a message of ann in the channel "r" with its ID as text, and waits for the
// answer.
func (p *peer) store(mid string, opts hub.PublishOptions) (partial bool) {
	p.t.Helper()
	answer := make(chan bool, 1)
	opts.MID, opts.From, opts.OnStored = mid, "ann", func(partial bool) { answer <- partial }
	p.cache.Remember("ann", "r", opts.Key, mid)
	_, err := p.hub.Publish("r", "chat", mid, opts)
	require.NoError(p.t, err)
	return <-answer
}

// mustStore stores messages without a key.
func (p *peer) mustStore(mids ...string) {
	p.t.Helper()
	for _, mid := range mids {
		require.False(p.t, p.store(mid, hub.PublishOptions{}), mid)
	}
}

// alter edits a message, or deletes it if the text is empty, and waits for the answer.
func (k *keeper) alter(mid, text string) (partial bool) {
	k.t.Helper()
	target, err := k.Find(k.t.Context(), "r", mid)
	require.NoError(k.t, err)
	answer := make(chan bool, 1)
	c := change{OnStored: func(_ uint64, partial bool) { answer <- partial }}
	if text != "" {
		c.Payload = []byte(`"` + text + `"`)
	}
	require.NoError(k.t, submit(k.History, target, c))
	return <-answer
}

// page returns the texts of the latest messages in the channel "r".
func (k *keeper) page() []string {
	k.t.Helper()
	p, err := k.Page(k.t.Context(), Query{Channel: "r", Limit: 100, Bytes: 1 << 20})
	require.NoError(k.t, err)
	require.False(k.t, p.More)
	return payloadsOf(p.Messages)
}

// join returns the texts that a join gets at once, and its replay.
func (k *keeper) join(limit int) ([]string, *Replay) {
	k.t.Helper()
	replay := k.Resume(k.t.Context(), Resumption{Channel: "r", Limit: limit})
	return drain(k.t, replay), replay
}

func drain(t *testing.T, replay *Replay) []string {
	t.Helper()
	var list []*hub.Event
	for more := true; more; {
		events, rest, cut := replay.Next(1 << 20)
		more = rest
		require.False(t, cut)
		list = append(list, events...)
	}
	return payloadsOf(list)
}

func payloadsOf(events []*hub.Event) (list []string) {
	for _, e := range events {
		if len(e.Payload) > 0 && e.MID != "" {
			list = append(list, string(bytes.Trim(e.Payload, `"`)))
		}
	}
	return list
}

// subscribe returns a client in the channel "r". Read it only while the gateways rest.
func (k *keeper) subscribe() *client {
	c := &client{view: make(view)}
	_, err := k.hub.Join("r", "reader", c, hub.JoinOptions{Presence: hub.PresenceNone})
	require.NoError(k.t, err)
	return c
}
