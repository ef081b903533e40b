package webhooks

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/trust"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

// The questions to other gateways. Their names and bodies are part of the mesh's wire format.
const (
	askState  ask.Kind[any, state]    = "webhooks.state"
	askPush   ask.Kind[push, state]   = "webhooks.push"
	askReport ask.Kind[report, state] = "webhooks.report"
)

const (
	// beat is how often the leader contacts the others.
	beat = time.Second
	// gather is how long the leader waits for more events before it copies them to the others.
	gather = 50 * time.Millisecond
	// askTimeout is how long a gateway waits for the others.
	askTimeout = time.Second
	// settleTime is how long a stopping gateway continues to deliver events.
	settleTime = 2 * time.Second
)

// Options configure [Webhooks]. All fields except Cluster, Store, Roots and Transport are required.
type Options struct {
	Boot    hub.Boot
	Targets []Target
	// Cluster is nil for a standalone gateway.
	Cluster ask.Cluster
	// Store is nil without a database.
	Store Store
	// Answers gets the handlers for questions from other gateways.
	Answers ask.Handlers
	// Roots are the authorities that sign the targets' certificates. Nil means the system's.
	Roots trust.Roots
	// Transport replaces the network, for tests.
	Transport http.RoundTripper
	// NextID returns a new ID for an event.
	NextID func() string
	// Random returns a number from 0 up to 1.
	Random     func() float64
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Webhooks report the cluster's events to HTTP endpoints. They must observe the hub.
type Webhooks struct {
	opts    Options
	journal *journal
	senders []*sender
	notices map[int]*Notices // by the index of each sender that gets them
	// hub is nil while this gateway is starting or stopping. Requests from other gateways then fail.
	hub  atomic.Pointer[hub.Hub]
	wake chan struct{}
	// isStopping is set by [Webhooks.Linger], and lost when [Webhooks.Run] ends.
	isStopping atomic.Bool
	lost       atomic.Int64
}

var _ hub.Observer = (*Webhooks)(nil)

// errNotReady is the reply of a gateway that is starting or stopping.
var errNotReady = errors.New("not ready")

// New returns webhooks that record events, but deliver none before [Webhooks.Run].
func New(opts Options) *Webhooks {
	w := &Webhooks{opts: opts, notices: make(map[int]*Notices), wake: make(chan struct{}, 1)}
	var hooks []*hook
	for i := range opts.Targets {
		s := newSender(&w.opts, &opts.Targets[i])
		w.senders, hooks = append(w.senders, s), append(hooks, s.hook)
		if s.target.Notices {
			w.notices[i] = newNotices(s.hook, newEndpoint(&w.opts, s.target))
		}
	}
	w.journal = newJournal(opts.Boot, hooks, opts.NextID, time.Now)
	for _, s := range w.senders {
		s.journal, s.onDelivered = w.journal, w.poke
	}
	opts.Registerer.MustRegister(meter.Reader(w.scrape))
	w.addAnswers()
	return w
}

// Observe implements [hub.Observer].
func (w *Webhooks) Observe(channel, member string, present bool) {
	if w.journal.observe(subject{channel, member}, present) {
		w.poke()
	}
}

func (w *Webhooks) poke() { sleep.Wake(w.wake) }

// Wants reports whether any webhook gets a kind of event in a channel.
func (w *Webhooks) Wants(event settings.WebhookEvent, channel string) bool {
	return slices.ContainsFunc(w.journal.hooks, func(h *hook) bool { return h.wants(event, channel) })
}

// Publish reports a message of one of this gateway's clients. mid is the message's ID.
func (w *Webhooks) Publish(mid, channel, member string, m Message) {
	w.journal.publish(Event{
		ID: mid, Type: settings.ClientEvent, Channel: channel, Member: member, TS: time.Now().UnixMilli(), Message: &m,
	})
	w.poke()
}

// Change reports that a message was edited or deleted. Call it on the gateway that accepted the
// change. It sets the event's ID and time.
func (w *Webhooks) Change(e Event) {
	if w.Wants(e.Type, e.Channel) {
		e.ID, e.TS = w.opts.NextID(), time.Now().UnixMilli()
		w.journal.publish(e)
		w.poke()
	}
}

// End is like Change for the end of an open message at a time. Its ID is the same on all gateways,
// so that receivers recognize it if two of them end the message.
func (w *Webhooks) End(e Event, at int64) {
	e.ID, e.TS = e.MID+"-"+strconv.FormatInt(at, 36), time.Now().UnixMilli()
	if w.Wants(e.Type, e.Channel) {
		w.journal.publish(e)
		w.poke()
	}
}

// Report passes on a member's report, which a webhook wants.
func (w *Webhooks) Report(e Event) {
	w.journal.publish(e)
	w.poke()
}

// Forget drops a message that was deleted before a webhook got it. Call it on all gateways.
func (w *Webhooks) Forget(mid string) { w.journal.forget(mid) }

// Failing returns the webhooks whose latest request has failed, if this gateway sends them.
func (w *Webhooks) Failing() []overview.Webhook {
	var list []overview.Webhook
	leads := w.journal.leads()
	for i, s := range w.senders {
		if f := s.failure(); f.Error != "" && leads {
			list = append(list, f)
		} else if n := w.notices[i]; n != nil && n.endpoint.failure().Error != "" {
			list = append(list, n.endpoint.failure())
		}
	}
	return list
}

// Run delivers events until ctx is done, and then hands over to another gateway or the database.
// Call it once h has the presence of all gateways.
func (w *Webhooks) Run(ctx context.Context, h *hub.Hub) {
	w.hub.Store(h)
	sendCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	var sending sync.WaitGroup
	for _, s := range w.senders {
		sending.Go(func() { s.run(sendCtx) })
	}
	if w.opts.Store != nil {
		w.restore(ctx) // before the first election, so that the saved events come first
		sending.Go(func() { w.watchStore(ctx) })
	}
	w.loop(ctx, func() bool { return false })
	last, cancel := context.WithTimeout(sendCtx, settleTime)
	defer cancel()
	w.loop(last, w.isSettled)
	stop()
	sending.Wait()
	ctx = context.WithoutCancel(ctx)
	w.save(ctx, w.journal.stranded(w.resign(ctx)))
}

// loop replicates and reports events until ctx is done or isDone returns true.
func (w *Webhooks) loop(ctx context.Context, isDone func() bool) {
	ticker := time.NewTicker(beat)
	defer ticker.Stop()
	for isBeat := true; ctx.Err() == nil && !isDone(); {
		if isBeat {
			w.beat(ctx)
		}
		w.replicate(ctx)
		w.report(ctx)
		select {
		case <-ticker.C:
			isBeat = true
		case <-w.wake:
			isBeat = false
			sleep.For(ctx, gather)
		case <-ctx.Done():
		}
	}
}

// beat holds an election if there is no leader, and sends a heartbeat if this gateway leads.
func (w *Webhooks) beat(ctx context.Context) {
	if !w.journal.state().Led {
		others := states(ctx, w, askState, nil)
		if w.journal.elect(others) {
			w.opts.Logger.Info("this gateway now sends the webhooks")
		}
	}
	if p, leading := w.journal.heartbeat(); leading {
		for from, s := range states(ctx, w, askPush, p) {
			w.journal.replied(from, p, s)
		}
	}
}

// replicate copies new events to the followers, and then lets the senders deliver them.
func (w *Webhooks) replicate(ctx context.Context) {
	var pushing sync.WaitGroup
	for to, p := range w.journal.pushes() {
		pushing.Go(func() { w.push(ctx, to, p) })
	}
	pushing.Wait()
	if w.journal.release() {
		for _, s := range w.senders {
			sleep.Wake(s.wake)
		}
	}
}

func (w *Webhooks) push(ctx context.Context, to hub.Boot, p push) {
	s, hasReplied := states(ctx, w, askPush, p, to)[to]
	if !hasReplied {
		w.journal.lost(to)
	} else if w.journal.replied(to, p, s) {
		w.poke()
	}
}

// report sends this gateway's messages and mismatches to the leader.
func (w *Webhooks) report(ctx context.Context) {
	for ctx.Err() == nil {
		leader, r, found := w.journal.unreported()
		if !found {
			return
		}
		replies := states(ctx, w, askReport, r, leader)
		if len(replies) == 0 {
			return
		}
		w.journal.confirmed(r)
		w.journal.dismiss(replies[leader].Agreed)
	}
}

// isSettled reports whether all events are delivered, except to failing webhooks and channels.
func (w *Webhooks) isSettled() bool {
	for _, s := range w.senders {
		if !s.isSettled() {
			return false
		}
	}
	return true
}

// resign tells the other gateways to elect a new leader at once. It returns their states, unless no
// event is waiting.
func (w *Webhooks) resign(ctx context.Context) map[hub.Boot]state {
	w.hub.Store(nil)
	w.replicate(ctx)
	if p, leading := w.journal.heartbeat(); leading {
		p.Resigned = true
		return states(ctx, w, askPush, p)
	}
	if len(w.journal.stranded(nil)) == 0 {
		return nil
	}
	return states(ctx, w, askState, nil)
}

// states asks other gateways, and returns the states of those that answer.
func states[Q any](
	ctx context.Context, w *Webhooks, kind ask.Kind[Q, state], question Q, to ...hub.Boot,
) map[hub.Boot]state {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	results, err := kind.Ask(ctx, w.opts.Cluster, question, to...)
	if err != nil {
		w.opts.Logger.Debug("asking other gateways failed", "kind", kind, "error", err)
	}
	byBoot := make(map[hub.Boot]state)
	for _, r := range results {
		if r.Err == nil {
			byBoot[r.Boot] = r.Answer
		}
	}
	return byBoot
}

// answer adds a handler that only answers while this gateway runs.
func answer[Q any](w *Webhooks, kind ask.Kind[Q, state], reply func(context.Context, Q, look) (state, error)) {
	kind.Handle(w.opts.Answers, func(ctx context.Context, _ string, question Q) (state, error) {
		h := w.hub.Load()
		if h == nil {
			return state{}, errNotReady
		}
		return reply(ctx, question, lookIn(h))
	})
}

func lookIn(h *hub.Hub) look {
	return func(s subject, fn func(bool)) { h.Look(s.channel, s.member, fn) }
}

func (w *Webhooks) addAnswers() {
	answer(w, askState, func(context.Context, any, look) (state, error) {
		own := w.journal.state()
		own.Stopping = w.isStopping.Load()
		return own, nil
	})
	answer(w, askPush, func(_ context.Context, p push, l look) (state, error) { return w.journal.receive(p, l), nil })
	answer(w, askReport, func(ctx context.Context, r report, l look) (state, error) {
		agreed := r.agreed(l) // first, so that the answer waits until its events are stored
		after, leading := w.journal.take(r, l)
		if !leading {
			return state{}, errNotReady
		}
		w.poke()
		own := w.journal.state()
		own.Agreed = agreed
		return own, w.journal.awaitStored(ctx, after)
	})
}
