package fair

import (
	"maps"
	"slices"
	"time"
)

// A Key names something that can make a batch fail or hang, such as a member or a channel.
type Key struct {
	Kind, Name string
	// Share limits the open batches that have items with this key.
	Share int
}

// A health is what a key's latest batch has shown about it.
type health uint

const (
	healthy health = iota
	// suspected keys were in a slow batch, which another key may have caused.
	suspected
	// failing keys belong to every item of a failed batch.
	failing
	healthCount
)

// A healthTable has the keys that are not healthy.
type healthTable struct {
	entries map[Key]healthEntry
	// sweepAt is the size at which expired entries are removed.
	sweepAt int
}

type healthEntry struct {
	health  health
	expires time.Time
	// heldUntil is when the key may be in a batch again.
	heldUntil time.Time
}

func (t *healthTable) get(k Key, now time.Time) health {
	if e := t.entries[k]; e.expires.After(now) {
		return e.health
	}
	return healthy
}

func (t *healthTable) set(k Key, h health, now time.Time, ttl time.Duration) {
	if h == healthy {
		delete(t.entries, k)
		return
	}
	t.entries[k] = healthEntry{health: h, expires: now.Add(ttl)}
	if len(t.entries) > t.sweepAt {
		maps.DeleteFunc(t.entries, func(_ Key, e healthEntry) bool { return !e.expires.After(now) })
		t.sweepAt = 2 * len(t.entries)
	}
}

// healthOf combines the health of an item's keys, with one digit for each. Only items with the same
// result share a batch. That separates a failing member from the others in her channel.
func (s *Scheduler[T]) healthOf(keys []Key, now time.Time) (all health) {
	for _, k := range keys {
		h := s.health.get(k, now)
		if slices.ContainsFunc(s.openByKey[k], func(b *Batch[T]) bool { return b.IsOverdue(now) }) {
			h = max(h, suspected)
		}
		all = all*healthCount + h
	}
	return all
}

// haveShare reports whether all keys may be in one more batch.
func (s *Scheduler[T]) haveShare(keys []Key, now time.Time) bool {
	return !slices.ContainsFunc(keys, func(k Key) bool { return len(s.openByKey[k]) >= k.Share || s.isHeld(k, now) })
}

func (s *Scheduler[T]) isHeld(k Key, now time.Time) bool {
	return s.health.entries[k].heldUntil.After(now)
}

// IsFailing reports whether a key's latest batch has failed, and all of its items had that key.
func (s *Scheduler[T]) IsFailing(k Key, now time.Time) bool { return s.health.get(k, now) == failing }

// MarkFailing keeps a key's items apart from others, whatever has become of its batch. They also
// wait for some time, which must be less than SuspectFor, unless they must wait longer already.
func (s *Scheduler[T]) MarkFailing(k Key, wait time.Duration, now time.Time) {
	wait = max(wait, s.health.entries[k].heldUntil.Sub(now))
	s.health.set(k, failing, now, s.opts.SuspectFor)
	s.health.entries[k] = healthEntry{failing, now.Add(s.opts.SuspectFor), now.Add(wait)}
}
