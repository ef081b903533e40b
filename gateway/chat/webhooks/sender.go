package webhooks

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const (
	// overdueAfter is how long a request delays the next one, which then has up to smallBatch events.
	overdueAfter, smallBatch = 250 * time.Millisecond, 32
	// maxLoad limits the requests while the endpoint may be too busy to answer them.
	maxLoad = 3
)

// A sender delivers the journal's events to one endpoint. It schedules channels instead of events.
// Each is either queued, in one request, or waiting for its backoff, so its events stay in order.
type sender struct {
	*hook
	*endpoint
	journal *journal
	// onDelivered is called after each successful request.
	onDelivered func()
	wake        chan struct{}

	mu sync.Mutex
	// backlog is nil unless this gateway leads. queue has its channels.
	backlog *backlog
	queue   *queue[*channel]
	uptime  uptime
}

// A request has the first events of some channels, in the order of the journal.
type request struct {
	*attempt[*channel]
	entries []entry
	// events lacks the entries whose messages were deleted.
	events []Event
	// isLastAttempt is set if a refusal drops its event. For canary, see refusals.go.
	isLastAttempt bool
	canary        []Event
}

func newSender(opts *Options, t *Target) *sender {
	return &sender{hook: &hook{key: t.Key, wants: t.Wants}, endpoint: newEndpoint(opts, t), wake: make(chan struct{}, 1)}
}

// run delivers events while this gateway leads, until ctx is done.
func (s *sender) run(ctx context.Context) {
	var sending sync.WaitGroup
	defer s.client.CloseIdleConnections()
	defer sending.Wait()
	sending.Go(func() { s.countUptime(ctx) })
	for ctx.Err() == nil {
		requests, next := s.plan()
		for _, r := range requests {
			sending.Go(func() { s.deliver(ctx, r) })
		}
		select {
		case <-next:
		case <-s.wake:
		case <-ctx.Done():
		}
	}
}

// plan returns the requests to start now, and a timer for the next plan, if one is needed.
func (s *sender) plan() (requests []*request, next <-chan time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.refill() {
		return nil, nil
	}
	now := time.Now()
	for a := s.queue.begin(now); a != nil; a = s.queue.begin(now) {
		requests = append(requests, s.newRequest(a))
	}
	return requests, s.queue.nextOpening(now)
}

// refill queues the channels with new events. It returns false if this gateway may send none.
func (s *sender) refill() bool {
	for s.backlog == nil || !s.journal.refill(s.hook, s.backlog) {
		if s.queue != nil && len(s.queue.open) > 0 { // new requests could overtake those of an earlier term
			return false
		}
		s.backlog = s.journal.openBacklog(s.hook)
		if s.backlog == nil {
			return false
		}
		s.queue = newQueue(fair.SchedulerOptions[*channel]{
			MaxCost: maxBatchBytes, Slow: overdueAfter, SuspectFor: time.Minute,
			IsObsolete: func(c *channel) bool { return len(c.waiting) == 0 },
		}, pace{first: maxBatch, small: smallBatch, overtaking: smallBatch, load: maxLoad}, s.opts.Random)
		// Any of these may have failed for the previous leader.
		s.queueAdded(turn{Lane: fair.Split, Limit: 1 + len(s.backlog.added)/smallBatch})
	}
	s.queueAdded(turn{})
	return true
}

func (s *sender) queueAdded(t turn) {
	for _, t.Value = range s.backlog.added {
		s.push(t)
	}
	s.backlog.added = nil
}

// A turn is a channel's place in the queue.
type turn = fair.Item[*channel]

// push queues a channel in the name of its next event's member, if it has an event.
func (s *sender) push(t turn) {
	if c := t.Value; len(c.waiting) > 0 {
		t.Owner, t.Cost = c.waiting[0].member, c.waiting[0].bytes
		t.Keys = []fair.Key{memberKey(t.Owner), {Kind: "channel", Name: c.name, Share: 1}}
		s.queue.Push(t)
	}
}

func memberKey(member string) fair.Key {
	return fair.Key{Kind: "member", Name: member, Share: maxShare}
}

// newRequest takes the next event of each channel in a batch, and further ones if there is room.
func (s *sender) newRequest(b *attempt[*channel]) *request {
	channels := make([]*channel, len(b.Items))
	for i, t := range b.Items {
		channels[i], t.Value.isSending = t.Value, true
	}
	r := &request{attempt: b}
	r.fill(channels, b.Limit, func(e entry, index int) bool {
		if b.Lane == fair.Retry {
			return index == 0
		}
		// The scheduler has only seen the first member. A failing one must not get in behind it.
		return e.member == e.channel.waiting[0].member || !s.queue.IsFailing(memberKey(e.member), b.begin)
	})
	b.Size = max(b.Size, len(r.entries))
	r.events = s.journal.events(s.backlog, r.entries)
	s.prepareForRefusal(r)
	return r
}

// fill adds up to most events. The channels take turns, each until one of its events does not fit.
func (r *request) fill(channels []*channel, most int, fits func(e entry, index int) bool) {
	for index, bytes := 0, 0; len(channels) > 0; index++ {
		remaining := channels[:0]
		for _, c := range channels {
			if len(r.entries) == most || index == len(c.waiting) || !fits(c.waiting[index], index) {
				continue
			}
			if e := c.waiting[index]; bytes == 0 || bytes+e.bytes <= maxBatchBytes {
				r.entries, remaining = append(r.entries, e), append(remaining, c)
				bytes += e.bytes
			}
		}
		channels = remaining
	}
	slices.SortFunc(r.entries, func(a, b entry) int { return cmp.Compare(a.position, b.position) })
}

// deliver makes a request, and records its result.
func (s *sender) deliver(ctx context.Context, r *request) {
	var err error
	if len(r.canary) > 0 {
		err = s.attemptWithCanary(ctx, r)
	} else if len(r.events) > 0 {
		err = s.attempt(ctx, r.events)
	}
	defer sleep.Wake(s.wake)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range r.Items {
		t.Value.isSending = false
	}
	switch {
	case len(r.events) == 0:
		s.queue.cancel(r.attempt)
		s.complete(r)
	case err == nil:
		s.queue.succeed(r.attempt, time.Now())
		s.complete(r)
	case ctx.Err() == nil:
		s.retry(r, err)
	}
}

// complete removes events that were delivered or given up, and queues their channels again.
func (s *sender) complete(r *request) {
	s.journal.complete(s.hook, s.backlog, r.entries)
	for _, t := range r.Items {
		c := t.Value
		c.blame = blame{}
		// A channel stays in its lane while the event that has failed a request may still be ahead.
		if t.Lane != fair.Split || len(c.waiting) == 0 || c.waiting[0].position > c.lastFailed {
			t, c.refusedSince = turn{Value: c}, time.Time{}
		}
		s.push(t)
	}
	if s.backlog.failingChannels() == 0 {
		s.note(nil)
	}
	s.onDelivered()
}

// retry follows a failed request. The scheduler splits one with several events. A single event gets
// a backoff, or is dropped if the endpoint keeps failing just for it.
func (s *sender) retry(r *request, err error) {
	now := time.Now()
	for _, e := range r.entries {
		e.channel.lastFailed = e.position
		if refusesOneOf(len(r.entries), err) {
			e.channel.refusedSince = cmp.Or(e.channel.refusedSince, now)
		}
	}
	isQueued := s.queue.fail(r.attempt, err, now)
	if isQueued {
		return
	}
	if refuses(err) && r.isLastAttempt || s.uptime.hasOutlasted(r.entries[0].at, now) {
		s.opts.Logger.Warn("webhook refuses an event", "webhook", s.target.Name, "event", r.events[0].ID, "error", err)
		s.dropped.Add(1)
		s.complete(r)
		return
	}
	t := r.Items[0]
	if refuses(err) {
		t.Value.refusals++
	}
	s.queue.strike(r.attempt, &t.Value.blame, err, now)
	s.queue.retry(t, false, now)
}

// isSettled reports whether a stopping gateway has delivered what the endpoint is likely to accept.
func (s *sender) isSettled() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	since, err := s.failing.Get()
	b := s.backlog
	if err == nil || b == nil {
		return s.journal.isIdle(s.hook)
	}
	return !s.queue.accepted.After(since) || s.journal.isAllIn(b) && b.failingChannels() == len(b.channels)
}
