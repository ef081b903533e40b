// Package messages sends publishes to the gateways that have subscribers, and delivers those of
// other gateways. It also carries questions and answers between gateways, in order with publishes.
//
// Files: messages.go sends, with queue.go and pause.go for backpressure. deliver.go receives.
// batches.go gets what waits for a batch. ask.go and answer.go have the questions.
package messages

import (
	"context"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/latest"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A Local has the functions that messages needs from its gateway, besides the hub.
type Local struct {
	// Remember records the key of a member's publish. If the key is already known, it returns the
	// message id of the first publish and true.
	Remember func(member, channel, key, mid string) (first string, duplicate bool)
	// ClientsLag reports whether publishes arrive faster than local connections can receive them.
	// AwaitClients waits until they have caught up, or until ctx is done.
	ClientsLag   func() bool
	AwaitClients func(ctx context.Context)
	// Cork and Uncork surround work that may queue frames for a few local connections. Uncork then
	// writes those itself, which costs less than waking a writer.
	Cork, Uncork func()
}

// Config configures [Messages]. Answers, Tracer and Registerer are optional.
type Config struct {
	Local
	// Pause limits how long publishers wait for a gateway whose queue is nearly full, and LagPause how
	// long other gateways wait for local connections.
	Pause, LagPause time.Duration
	// Query asks a gateway to echo a number after all messages that it has queued so far.
	Query func(boot hub.Boot, n uint64)
	// Answers handle the questions of other gateways, by kind.
	Answers ask.Handlers
	// Context is done when the mesh closes. Go runs a task that ends soon afterwards.
	Context    context.Context
	Go         func(task func())
	Tracer     *telemetry.Tracer
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Messages exchanges publishes and questions with the other gateways. All methods are safe for
// concurrent use.
type Messages struct {
	cfg       Config
	hub       *hub.Hub // set by Start
	metrics   *metrics
	pauses    *pauseGate
	questions *questions
	// published is set once this boot has accepted a publish.
	published atomic.Bool

	mu sync.Mutex
	// peers is copied on write, so it can be read without the lock.
	peers atomic.Pointer[map[hub.Boot]*Peer]
}

// New returns messages without peers.
func New(cfg Config) *Messages {
	m := &Messages{
		cfg: cfg, metrics: newMetrics(cfg.Registerer), pauses: newPauseGate(cfg.Pause), questions: newQuestions(),
	}
	m.peers.Store(&map[hub.Boot]*Peer{})
	return m
}

// Start sets the hub. Call it before anything is received.
func (m *Messages) Start(h *hub.Hub) { m.hub = h }

// A Sender sends frames to a gateway. It is a [link.Sender].
type Sender interface {
	Enqueue(class link.Class, kind link.Kind, body []byte) (seq uint64, err error)
	EnqueuePaced(class link.Class, kind link.Kind, body []byte, pace link.Pace) (seq uint64, err error)
	EnqueueForced(class link.Class, kind link.Kind, body []byte) (seq uint64, err error)
	Hurry()
	Flush(ctx context.Context) error
	Pending(class link.Class) int
}

// A Peer is another gateway. All methods are safe for concurrent use.
type Peer struct {
	messages  *Messages
	gateway   *roster.Gateway
	sender    Sender
	queue     publishQueue
	batches   batches
	answering answering
	// questionBytes limits the questions and answers that are queued for the gateway.
	questionBytes atomic.Int64
	// publishedBefore reports whether this gateway accepted publishes before the link's current
	// stream began.
	publishedBefore atomic.Bool
}

// Add adds a gateway. s is the messages lane to it.
func (m *Messages) Add(g *roster.Gateway, s Sender) *Peer {
	p := &Peer{messages: m, gateway: g, sender: s}
	p.publishedBefore.Store(m.published.Load())
	p.queue.init(s, m.pauses, m.metrics)
	m.change(func(peers map[hub.Boot]*Peer) { peers[g.Boot] = p })
	return p
}

// Remove removes the gateway, and fails all questions to it.
func (p *Peer) Remove() {
	p.messages.change(func(peers map[hub.Boot]*Peer) {
		if peers[p.gateway.Boot] == p { // otherwise, it has been found again in the meantime
			delete(peers, p.gateway.Boot)
		}
	})
	p.queue.close()
	p.LoseQuestions()
}

func (m *Messages) change(edit func(map[hub.Boot]*Peer)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	peers := maps.Clone(*m.peers.Load())
	edit(peers)
	m.peers.Store(&peers)
}

// Forward implements [hub.Replicator]. It encodes the publish once and queues it for every
// interested gateway. If the publish has a key, the other gateways get the key, so that all
// recognize a retry.
func (m *Messages) Forward(e *hub.Event, opts hub.PublishOptions, to []hub.Boot) {
	m.notePublish()
	peers := *m.peers.Load()
	if len(peers) == 0 {
		return
	}
	span := m.cfg.Tracer.Forward(e, &opts, len(to))
	var body []byte
	for _, boot := range to {
		p := peers[boot]
		if p == nil {
			continue
		}
		if p.gateway.IsGone() {
			if e.Signal == nil {
				p.queue.lose()
			}
			continue
		}
		if body == nil {
			published := message.New(e, &opts)
			body = published.Encode()
		}
		if e.Signal != nil {
			p.queue.signal(latest.Key{Channel: e.Channel, From: e.From, Name: e.Signal.Latest}, body)
			continue
		}
		p.queue.send(e.Channel, body, span.TraceID())
	}
	span.End()
	if opts.Key != "" {
		m.shareKey(e, opts, to, peers)
	}
}

// shareKey sends a publish's key to the gateways that did not get the publish. If a queue is full,
// the key is dropped; a retry through that gateway may then be delivered twice. Keys never
// wait for a batch: a crash would lose them, just when clients retry.
func (m *Messages) shareKey(e *hub.Event, opts hub.PublishOptions, reached []hub.Boot, peers map[hub.Boot]*Peer) {
	body := keyFrame{member: opts.From, channel: e.Channel, key: opts.Key, mid: opts.MID}.encode()
	for boot, p := range peers {
		if slices.Contains(reached, boot) {
			continue
		}
		if _, err := p.hold(wire.KindKey, e.Channel, body, link.Pace{Unawaited: true}); err != nil {
			m.metrics.keysDropped.Inc()
		}
	}
}

// AwaitRoom pauses a publisher while a gateway's queue is congested, at most for [Config.Pause] or
// until ctx is done. Call it before every publish. It also records the publish, because the hub
// does not call Forward if nobody is interested.
func (m *Messages) AwaitRoom(ctx context.Context) {
	m.notePublish()
	m.pauses.wait(ctx)
}

// notePublish records that this boot has accepted a publish. It counts even if no gateway was
// interested: a gateway's interest may not have arrived yet.
func (m *Messages) notePublish() {
	if !m.published.Load() {
		m.published.Store(true)
	}
}

// SetBudget changes how many bytes of publishes and of questions may be queued for the gateway.
func (p *Peer) SetBudget(publishes, questions int) {
	p.queue.setBudget(publishes)
	p.questionBytes.Store(int64(questions))
}

// PublishedBefore reports whether this gateway accepted publishes before the current stream to the
// other one began.
func (p *Peer) PublishedBefore() bool { return p.publishedBefore.Load() }

// Linked records that a lane to the gateway works.
func (p *Peer) Linked() { p.queue.drained() }

// Acked records that the gateway has applied all frames up to seq.
func (p *Peer) Acked(seq uint64) {
	p.batches.acked(seq)
	p.queue.acked(seq)
}

// Reset records that the gateway may have missed messages.
func (p *Peer) Reset() {
	p.queue.reset()
	p.batches.acked(math.MaxUint64)
	// Set this after the queue has cleared its gaps. A publish dropped now is then covered either by a
	// gap or by this flag.
	p.publishedBefore.Store(p.messages.published.Load())
	p.LoseQuestions()
}

// SendGapIfPublished tells the gateway about a gap if this one accepted publishes before it knew
// the other's interest. Clients may have joined there before the two gateways connected.
func (p *Peer) SendGapIfPublished() {
	if p.messages.published.Load() {
		p.queue.sendGapAll()
	}
}

// LoseQuestions fails all unanswered questions to the gateway.
func (p *Peer) LoseQuestions() { p.messages.questions.lose(p) }

// SendStored queues a stored message. It counts as a publish.
func (m *Messages) SendStored(to hub.Boot, channel string, body []byte, pace link.Pace) (seq uint64, ok bool) {
	p := (*m.peers.Load())[to]
	if p == nil {
		return 0, false
	}
	seq, err := p.store(channel, body, pace)
	p.queue.stored(len(body), err == nil)
	return seq, err == nil
}

// Send queues a frame of replicated state. Inventories are sent even if there is no room.
func (m *Messages) Send(to hub.Boot, kind link.Kind, body []byte) (seq uint64, ok bool) {
	p := (*m.peers.Load())[to]
	if p == nil {
		return 0, false
	}
	var err error
	switch kind {
	case wire.KindInventory:
		seq, err = p.sender.EnqueueForced(link.ClassState, kind, body)
	case wire.KindArchived:
		seq, err = p.sender.EnqueuePaced(link.ClassState, kind, body, link.Pace{Unawaited: true})
	default:
		seq, err = p.sender.EnqueuePaced(link.ClassPublish, kind, body, link.Pace{Unawaited: kind != wire.KindRecords})
	}
	return seq, err == nil
}

// AllLeave reports whether there are other gateways, and all of them are about to stop.
func (m *Messages) AllLeave() bool {
	others := 0
	for _, p := range *m.peers.Load() {
		switch {
		case p.gateway.IsGone():
		case p.gateway.IsDraining() || p.gateway.HasLeft():
			others++
		default:
			return false
		}
	}
	return others > 0
}

// recordsAhead limits the bytes of missing messages in flight to a gateway. Queueing more would
// only delay others.
const recordsAhead = 1 << 20

// HasRoom reports whether it makes sense to send more missing messages to a gateway.
func (m *Messages) HasRoom(to hub.Boot) bool {
	p := (*m.peers.Load())[to]
	return p != nil && p.sender.Pending(link.ClassPublish) < recordsAhead
}

// ForwardStored sends a stored publish to the interested gateways that keep no history.
func (m *Messages) ForwardStored(channel string, body []byte, to []hub.Boot) {
	peers := *m.peers.Load()
	for _, boot := range to {
		if p := peers[boot]; p != nil && !p.gateway.HasHistory() {
			p.queue.send(channel, body, "")
		}
	}
}
