package limits

import (
	"container/list"
	"hash/maphash"
	"sync"
	"time"
)

const (
	shardCount = 32
	// minIdle is how long a table keeps any unused value, so that busy keys cause no allocations.
	minIdle = time.Second
)

// TableOptions configure a [Table].
type TableOptions[V any] struct {
	// MaxKeys limits how many keys are remembered, rounded up to a multiple of 32. Beyond that, the
	// least recently used one is forgotten.
	MaxKeys int
	// OnEvict is called when a key is forgotten because of MaxKeys, with a lock held. Optional.
	OnEvict func()
	// IsSettled reports whether a value is as good as the zero value, and so can be forgotten.
	IsSettled func(value *V, now time.Duration) bool
}

// A Table has the buckets of each key that has used some lately. It is safe for concurrent use.
type Table[K comparable, V any] struct {
	opts    TableOptions[V]
	started time.Time
	seed    maphash.Seed
	shards  [shardCount]shard[K]
}

// A shard has a part of the keys, so that callers rarely wait for the same lock.
type shard[K comparable] struct {
	mu      sync.Mutex
	entries map[K]*list.Element
	recent  list.List // of *entry, the most recently used one first
	// now is the latest time. Concurrent callers may pass earlier ones.
	now time.Duration
}

type entry[K comparable, V any] struct {
	key   K
	value V
	used  time.Duration
}

// NewTable returns an empty table.
func NewTable[K comparable, V any](opts TableOptions[V]) *Table[K, V] {
	t := &Table[K, V]{opts: opts, started: time.Now(), seed: maphash.MakeSeed()}
	for i := range t.shards {
		t.shards[i].entries = make(map[K]*list.Element)
	}
	return t
}

// With calls use with a key's value, and with the time for its buckets. use runs with a lock held,
// and must not keep the value. With doesn't allocate for known keys.
func (t *Table[K, V]) With(key K, now time.Time, use func(value *V, now time.Duration)) {
	s := &t.shards[maphash.Comparable(t.seed, key)%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = max(s.now, now.Sub(t.started))
	e := t.use(s, key)
	e.used = s.now
	use(&e.value, s.now)
	t.forgetIdle(s)
}

// Len returns the number of remembered keys.
func (t *Table[K, V]) Len() (n int) {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		n += len(s.entries)
		s.mu.Unlock()
	}
	return n
}

// use returns the key's entry, which it creates if necessary, and marks it as the most recently
// used one.
func (t *Table[K, V]) use(s *shard[K], key K) *entry[K, V] {
	if element := s.entries[key]; element != nil {
		s.recent.MoveToFront(element)
		return element.Value.(*entry[K, V])
	}
	if len(s.entries) >= (max(1, t.opts.MaxKeys)+shardCount-1)/shardCount {
		oldest := t.forget(s, s.recent.Back())
		if t.opts.OnEvict != nil && !t.opts.IsSettled(&oldest.value, s.now) {
			t.opts.OnEvict()
		}
	}
	e := &entry[K, V]{key: key}
	s.entries[key] = s.recent.PushFront(e)
	return e
}

// forgetIdle looks at the two oldest keys. That is more than a call can add, so the number of keys
// shrinks after a peak.
func (t *Table[K, V]) forgetIdle(s *shard[K]) {
	for range 2 {
		oldest := s.recent.Back()
		switch e := oldest.Value.(*entry[K, V]); {
		case s.now-e.used < minIdle:
			return
		case t.opts.IsSettled(&e.value, s.now):
			t.forget(s, oldest)
		default: // or one long debt would keep all later keys
			e.used = s.now
			s.recent.MoveToFront(oldest)
		}
	}
}

func (t *Table[K, V]) forget(s *shard[K], element *list.Element) *entry[K, V] {
	e := s.recent.Remove(element).(*entry[K, V])
	delete(s.entries, e.key)
	return e
}
