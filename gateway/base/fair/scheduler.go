package fair

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A Lane has items that are about equally likely to fail.
type Lane int

const (
	// Healthy has all items while nothing fails or hangs.
	Healthy Lane = iota
	// Suspect has new items with a key that was in a slow batch, or has failed a whole one.
	Suspect
	// Split has the items of failed batches, which are sent again in smaller ones.
	Split
	// Retry has items that have failed alone.
	Retry
	// Lanes is the number of lanes.
	Lanes
)

// An Item is a piece of work that waits for a batch.
type Item[T any] struct {
	Value T
	// Owner takes turns with the other owners in a lane. Group, if set, replaces it for a first
	// attempt, as long as the first key, which must be the owner's, is healthy.
	Owner, Group string
	Keys         []Key
	Cost         int
	Lane         Lane
	// Limit is the size of its next batch in [Split]. If it is 0, only the lane has a limit.
	Limit int
	// health is that of its keys when it got its place in [Suspect], and line the name of that place.
	health health
	line   string
}

// A Batch has the items of one request. It is open until it is passed to [Scheduler.Succeed],
// [Scheduler.Fail] or [Scheduler.Release].
type Batch[T any] struct {
	Items []Item[T]
	Lane  Lane
	// Size is the number of items. If an item stands for several things, such as a channel for its
	// events, the caller may raise it up to Limit.
	Size, Limit int
	// Overdue is when the batch begins to count as slow. The caller may change it.
	Overdue time.Time

	// keys counts the items of each key.
	keys   map[Key]int
	health health
	cost   int
	isFull bool
}

// IsOverdue reports whether the batch has taken longer than expected.
func (b *Batch[T]) IsOverdue(now time.Time) bool { return !now.Before(b.Overdue) }

// SchedulerOptions configure a [Scheduler].
type SchedulerOptions[T any] struct {
	// Open limits the open batches. Reserved of them are only for [Healthy], and as many again are not
	// for [Retry]. With 6 and 2, the other lanes have four together, of which retries get two.
	Open, Reserved int
	// Limit returns the largest size for a lane's next batch, or 0 if the lane must wait.
	Limit func(lane Lane, now time.Time) int
	// MaxCost limits the total cost of a batch with several items.
	MaxCost int
	// PerOwner limits the items in a batch that have the same first key. Optional.
	PerOwner func(owner string) int
	// Slow is the time after which a batch is overdue. SuspectFor is how long the keys of a slow or
	// failed batch are remembered.
	Slow, SuspectFor time.Duration
	// IsObsolete reports whether a waiting item should be discarded. Optional.
	IsObsolete func(T) bool
}

// A Scheduler decides which items are sent together, as the package's documentation describes. It
// does no I/O, has no clock, and is not safe for concurrent use.
type Scheduler[T any] struct {
	opts      SchedulerOptions[T]
	waiting   [Lanes]Queue[Item[T]]
	open      [Lanes]int
	openByKey map[Key][]*Batch[T]
	health    healthTable
	// turns has the lanes other than [Healthy], the one that has waited longest first.
	turns []Lane
}

// NewScheduler returns a scheduler without items.
func NewScheduler[T any](opts SchedulerOptions[T]) *Scheduler[T] {
	if opts.IsObsolete == nil {
		opts.IsObsolete = func(T) bool { return false }
	}
	return &Scheduler[T]{
		opts: opts, openByKey: make(map[Key][]*Batch[T]), health: healthTable{entries: make(map[Key]healthEntry)},
		turns: []Lane{Retry, Split, Suspect},
	}
}

// Push adds an item to its lane.
func (s *Scheduler[T]) Push(item Item[T]) {
	queue, owner := &s.waiting[item.Lane], item.Owner
	queue.Offer(func(first Item[T]) Verdict { // in case no batch begins for a long time
		if s.opts.IsObsolete(first.Value) {
			return Take
		}
		return Stop
	})
	if item.Lane == Healthy {
		owner = cmp.Or(item.Group, owner)
	}
	if item.Lane == Suspect {
		owner = item.line
	}
	queue.Push(owner, item)
}

// Next opens a batch, or returns nil if none can begin now.
func (s *Scheduler[T]) Next(now time.Time) *Batch[T] {
	// Older items go first. Suspect comes twice, because filling a healthy batch moves items there.
	for _, lane := range [...]Lane{s.turns[0], s.turns[1], s.turns[2], Healthy, Suspect} {
		limit := s.opts.Limit(lane, now)
		if limit == 0 || s.waiting[lane].isEmpty() || !s.hasRoom(lane) {
			continue
		}
		b := &Batch[T]{Lane: lane, Limit: limit, Overdue: now.Add(s.opts.Slow), keys: make(map[Key]int)}
		s.fill(b, now)
		if b.Size == 0 {
			continue
		}
		s.open[lane]++
		if i := slices.Index(s.turns, lane); i >= 0 {
			s.turns = append(slices.Delete(s.turns, i, i+1), lane)
		}
		for k := range b.keys {
			s.openByKey[k] = append(s.openByKey[k], b)
		}
		return b
	}
	return nil
}

// hasRoom reports whether a lane may open another batch.
func (s *Scheduler[T]) hasRoom(lane Lane) bool {
	unhealthy := s.open[Suspect] + s.open[Split] + s.open[Retry]
	return s.open[Healthy]+unhealthy < s.opts.Open &&
		(lane == Healthy || unhealthy < s.opts.Open-s.opts.Reserved) &&
		(lane != Retry || s.open[Retry] < s.opts.Open-2*s.opts.Reserved)
}

// fill offers a lane's items to a batch. New items whose health has changed move to another line
// first. Each line of [Suspect] has one health, or a batch would end at the first that differs.
func (s *Scheduler[T]) fill(b *Batch[T], now time.Time) {
	var changed, surplus []Item[T]
	s.waiting[b.Lane].Offer(func(item Item[T]) Verdict {
		h := s.healthOf(item.Keys, now)
		switch {
		case h != item.health && b.Lane < Split:
			item.health = h
			changed = append(changed, item)
		case s.opts.PerOwner != nil && b.Size < b.Limit && b.keys[item.Keys[0]] >= s.opts.PerOwner(item.Owner):
			surplus = append(surplus, item) // skipping it would hold up the rest of its group
		default:
			return s.place(b, item, h, now)
		}
		return Take
	})
	for _, item := range surplus {
		s.Push(item)
	}
	for _, item := range changed {
		owner := item.Owner
		if s.healthOf(item.Keys[:1], now) == healthy {
			owner = cmp.Or(item.Group, owner)
		}
		item.Lane, item.line = Suspect, fmt.Sprint(item.health, " ", owner)
		s.Push(item)
	}
	if len(changed) > 0 && !b.isFull {
		s.fill(b, now)
	}
}

// place adds an item with some health to a batch if it belongs there.
func (s *Scheduler[T]) place(b *Batch[T], item Item[T], h health, now time.Time) Verdict {
	switch {
	case s.opts.IsObsolete(item.Value):
		return Take
	case b.Size == b.Limit || b.Size > 0 && b.cost+item.Cost > s.opts.MaxCost:
		b.isFull = true
		return Stop
	case !s.haveShare(item.Keys, now) || b.Size > 0 && h != b.health || item.Limit > 0 && b.Size >= item.Limit:
		return Skip
	}
	b.Items = append(b.Items, item)
	b.Size++
	b.cost += item.Cost
	b.health = h
	if item.Limit > 0 {
		b.Limit = min(b.Limit, item.Limit)
	}
	for _, k := range item.Keys {
		b.keys[k]++
	}
	return Take
}

// Succeed ends a batch that was answered. Its keys are healthy again, unless it was slow.
func (s *Scheduler[T]) Succeed(b *Batch[T], now time.Time) {
	s.Release(b)
	h := healthy
	if b.IsOverdue(now) {
		h = suspected
	}
	for k := range b.keys {
		s.health.set(k, h, now, s.opts.SuspectFor)
	}
}

// Fail ends a batch that has failed, and queues its items for a number of smaller ones. If its size
// was 1, it returns false instead: the caller then gives the item up, or pushes it into [Retry].
func (s *Scheduler[T]) Fail(b *Batch[T], parts int, now time.Time) (isSplit bool) {
	s.Release(b)
	for k, items := range b.keys {
		if items == len(b.Items) {
			s.health.set(k, failing, now, s.opts.SuspectFor)
		} else if b.IsOverdue(now) {
			s.health.set(k, max(s.health.get(k, now), suspected), now, s.opts.SuspectFor)
		}
	}
	if b.Size == 1 {
		return false
	}
	for _, item := range b.Items {
		item.Lane, item.Limit = Split, (b.Size+parts-1)/parts
		s.Push(item)
	}
	return true
}

// Forgive takes back the failures of the waiting items that were not their cause, unless a key must
// wait. Their keys are healthy again, and they share large batches, though only with each other.
func (s *Scheduler[T]) Forgive(isInnocent func(Item[T]) bool, now time.Time) {
	for _, item := range append(s.drain(Split), s.drain(Retry)...) {
		if isInnocent(item) && !slices.ContainsFunc(item.Keys, func(k Key) bool { return s.isHeld(k, now) }) {
			for _, k := range item.Keys {
				delete(s.health.entries, k)
			}
			item.Lane, item.Limit = Split, 0
		}
		s.Push(item)
	}
}

// drain removes and returns the items that wait in a lane.
func (s *Scheduler[T]) drain(lane Lane) (items []Item[T]) {
	s.waiting[lane].Offer(func(item Item[T]) Verdict {
		items = append(items, item)
		return Take
	})
	return items
}

// Release ends a batch whose result says nothing about its items. The caller may push them again.
func (s *Scheduler[T]) Release(b *Batch[T]) {
	s.open[b.Lane]--
	for k := range b.keys {
		s.openByKey[k] = slices.DeleteFunc(s.openByKey[k], func(other *Batch[T]) bool { return other == b })
		if len(s.openByKey[k]) == 0 {
			delete(s.openByKey, k)
		}
	}
}
