package client

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

// A queue passes items to the program one at a time and in order, and never blocks the sender. Its
// goroutine runs only while there are items.
type queue[T any] struct {
	tasks    *sync.WaitGroup
	handle   func(ctx context.Context, item T) // may block
	size     func(item T) int
	limit    int             // of all sizes
	ctx      context.Context // when it ends, the queue drops all items
	overflow overflow[T]

	mu          sync.Mutex
	items       []T
	bytes       int
	overflowing bool
	running     bool
	// handling is the item that handle has got last, and interrupt ends its context.
	handling  T
	handleCtx context.Context //nolint:containedctx // shared, to save an allocation for each item
	interrupt context.CancelFunc
}

// An overflow condenses the items that do not fit into a queue.
type overflow[T any] interface {
	add(item T)
	take() []T
}

// push adds an item. If it exceeds the limit, it goes to the overflow, as does everything after it
// until the program has caught up. An empty queue accepts an item of any size.
func (q *queue[T]) push(item T) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := q.size(item)
	switch {
	case q.ctx.Err() != nil:
		return
	case q.overflowing, len(q.items) > 0 && q.bytes+n > q.limit:
		q.overflowing = true
		q.overflow.add(item)
	default:
		q.items = append(q.items, item)
		q.bytes += n
	}
	if !q.running {
		q.running = true
		q.tasks.Go(q.run)
	}
}

func (q *queue[T]) run() {
	for {
		ctx, item, ok := q.next()
		if !ok {
			return
		}
		q.handle(ctx, item)
	}
}

// drop removes some waiting items. If handle has one of them, its context ends.
func (q *queue[T]) drop(isDropped func(T) bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.overflowing {
		q.items, q.overflowing = append(q.items, q.overflow.take()...), false
	}
	q.items, q.bytes = slices.DeleteFunc(q.items, isDropped), 0
	for _, item := range q.items {
		q.bytes += q.size(item)
	}
	if q.handleCtx != nil && isDropped(q.handling) {
		q.interrupt()
		q.handleCtx = nil
	}
}

// next returns the next item and its context, or false if the goroutine must end.
func (q *queue[T]) next() (_ context.Context, item T, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) == 0 && q.overflowing {
		q.items, q.overflowing = q.overflow.take(), false
		for _, i := range q.items {
			q.bytes += q.size(i)
		}
	}
	if len(q.items) == 0 || q.ctx.Err() != nil {
		q.running, q.items, q.handling = false, nil, item
		return nil, item, false
	}
	if q.handleCtx == nil {
		q.handleCtx, q.interrupt = context.WithCancel(q.ctx) //nolint:gosec // it ends with q.ctx
	}
	item = q.items[0]
	q.handling = item
	var zero T
	q.items[0] = zero // for the garbage collector
	q.items = q.items[1:]
	q.bytes -= q.size(item)
	return q.handleCtx, item, true
}

// newEventQueue returns a queue that passes a channel's events to handle until ctx ends.
func (c *Client) newEventQueue(
	ctx context.Context, channel string, handle func(context.Context, Event),
) *queue[Event] {
	return &queue[Event]{
		tasks: &c.tasks, ctx: ctx, limit: c.opts.EventQueueBytes, size: Event.size, handle: handle,
		overflow: newSummary(channel, &c.dropped),
	}
}

// A summary condenses a channel's events. It counts messages and keeps the net changes of presence
// and typing.
type summary struct {
	channel string
	dropped *atomic.Int64

	lost        int
	gaps        []Gap
	members     changes // true: joined
	typing      changes // true: started
	updated     changes // true: data has changed
	returned    names   // left and joined again
	initial     bool
	truncated   bool
	count       *Count
	read        *Read
	seen        map[string]Seen // by member
	allowed     *Allowed
	memberships *MembershipsChanged
	ended       *Ended
}

func newSummary(channel string, dropped *atomic.Int64) *summary {
	return &summary{
		channel: channel, dropped: dropped, members: changes{}, typing: changes{}, updated: changes{}, returned: names{},
		seen: map[string]Seen{},
	}
}

func (s *summary) add(e Event) {
	switch e := e.(type) {
	case Message, Edited, Deleted, Appended:
		s.lost++
		s.dropped.Add(1)
	case Presence:
		s.initial = s.initial || e.Initial
		s.truncated = s.truncated || e.Truncated
		for _, name := range e.Joined {
			if _, hadLeft := s.members[name]; hadLeft {
				s.returned[name] = struct{}{}
			}
		}
		s.members.add(e.Joined, true)
		s.members.add(e.Left, false)
		s.updated.add(e.Updated, true)
		for _, name := range e.Left {
			delete(s.typing, name)
			delete(s.updated, name)
			delete(s.returned, name)
		}
	case Typing:
		s.typing.add(e.Started, true)
		s.typing.add(e.Stopped, false)
	case Count:
		s.count = &e
	case Read:
		s.read = &e
	case Allowed:
		s.allowed = &e
	case MembershipsChanged:
		s.memberships = &e
	case Seen:
		if !e.Time.Before(s.seen[e.Member].Time) {
			s.seen[e.Member] = e
		}
	case Gap:
		if !slices.Contains(s.gaps, e) {
			s.gaps = append(s.gaps, e)
		}
	case Ended:
		s.ended = &e
	}
}

func (s *summary) take() []Event {
	var events []Event
	if s.lost > 0 {
		events = append(events, Gap{Channel: s.channel, Cause: GapSlow, Lost: s.lost})
	}
	for _, g := range s.gaps {
		events = append(events, g)
	}
	if len(s.returned) > 0 {
		// Leaving has ended their typing and removed their data, so the program needs both events.
		returned := s.returned.sorted()
		events = append(events, Presence{Channel: s.channel, Left: returned, Truncated: s.truncated})
		s.members.add(returned, true)
	}
	joined, left := s.members.split()
	for _, name := range joined {
		delete(s.updated, name)
	}
	if updated, _ := s.updated.split(); s.initial || len(joined)+len(left)+len(updated) > 0 {
		events = append(events, Presence{
			Channel: s.channel, Joined: joined, Left: left, Updated: updated, Initial: s.initial, Truncated: s.truncated,
		})
	}
	if started, stopped := s.typing.split(); len(started)+len(stopped) > 0 {
		events = append(events, Typing{Channel: s.channel, Started: started, Stopped: stopped})
	}
	if s.count != nil {
		events = append(events, *s.count)
	}
	if s.read != nil {
		events = append(events, *s.read)
	}
	for _, member := range slices.Sorted(maps.Keys(s.seen)) {
		events = append(events, s.seen[member])
	}
	if s.allowed != nil {
		events = append(events, *s.allowed)
	}
	if s.memberships != nil {
		events = append(events, *s.memberships)
	}
	if s.ended != nil {
		events = append(events, *s.ended)
	}
	*s = *newSummary(s.channel, s.dropped)
	return events
}

// changes are the net changes of a set: names that were added (true) or removed (false).
type changes map[string]bool

// add adds changes in one direction. A change and its opposite cancel out.
func (c changes) add(list []string, value bool) {
	for _, name := range list {
		if before, ok := c[name]; ok && before != value {
			delete(c, name)
		} else {
			c[name] = value
		}
	}
}

func (c changes) split() (added, removed []string) {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if c[name] {
			added = append(added, name)
		} else {
			removed = append(removed, name)
		}
	}
	return added, removed
}
