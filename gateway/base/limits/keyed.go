package limits

import (
	"cmp"
	"container/list"
	"hash/maphash"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// KeyedOptions configure a [Keyed].
type KeyedOptions struct {
	// PerSecond is the average number of events per second for each key.
	PerSecond int
	// Burst is how many events may come at once. Default: PerSecond.
	Burst int
	// MaxKeys limits how many keys are remembered, rounded up to a multiple of 32. Beyond that, the
	// least recently used one is forgotten.
	MaxKeys int
	// OnEvict is called when a key is forgotten because of MaxKeys, with a lock held. Optional.
	OnEvict func()
}

const shardCount = 32

// A Keyed limits the rate of events per key, such as a member, channel or address. Within any time
// t, at most burst + rate × t events of a key pass, as long as no more than MaxKeys keys are
// active. Keys are forgotten once their full burst is available again. Nil limits nothing. It is
// safe for concurrent use.
type Keyed[K comparable] struct {
	opts   KeyedOptions
	refill time.Duration // how long it takes until a burst is available again
	seed   maphash.Seed
	shards [shardCount]shard[K]
}

// A shard has a part of the keys, so that callers rarely wait for the same lock.
type shard[K comparable] struct {
	mu      sync.Mutex
	entries map[K]*list.Element
	recent  list.List // of *entry[K], the most recently used one first
}

type entry[K comparable] struct {
	key     K
	limiter *rate.Limiter
	used    time.Time
}

// NewKeyed returns nil if PerSecond is 0.
func NewKeyed[K comparable](opts KeyedOptions) *Keyed[K] {
	if opts.PerSecond <= 0 {
		return nil
	}
	opts.Burst = cmp.Or(opts.Burst, opts.PerSecond)
	l := &Keyed[K]{
		opts: opts, seed: maphash.MakeSeed(),
		refill: time.Duration(float64(opts.Burst) / float64(opts.PerSecond) * float64(time.Second)),
	}
	for i := range l.shards {
		l.shards[i].entries = make(map[K]*list.Element)
	}
	return l
}

// ManyKeys is a [KeyedOptions.MaxKeys] for a limiter that only has to remember the busiest keys.
const ManyKeys = 10_000

// NewShares returns a limiter for each member's share of a rate that all have together: a tenth,
// but at least 10. It should only apply once half of the common burst is used up, so that a member
// can use what the others leave.
func NewShares(perSecond int) *Keyed[string] {
	return NewKeyed[string](KeyedOptions{PerSecond: max(10, perSecond/10), MaxKeys: ManyKeys})
}

// Take returns 0 if an event of this key may pass now. Otherwise it returns how long to wait, and
// doesn't count the event. It doesn't allocate for known keys.
func (l *Keyed[K]) Take(key K, now time.Time) (wait time.Duration) { return l.TakeN(key, 1, now) }

// TakeN is like Take for n events, or for a whole burst if that is less.
func (l *Keyed[K]) TakeN(key K, n int, now time.Time) (wait time.Duration) {
	if l == nil {
		return 0
	}
	s := l.shardOf(key)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forgetIdle(now, l.refill)
	e := l.use(s, key)
	// Concurrent callers may pass earlier times than the last one, which would make the limiter refill
	// twice.
	if now.Before(e.used) {
		now = e.used
	}
	e.used = now
	n = min(n, l.opts.Burst)
	if e.limiter.AllowN(now, n) {
		return 0
	}
	missing := float64(n) - e.limiter.TokensAt(now)
	return time.Duration(missing/float64(l.opts.PerSecond)*float64(time.Second)) + 1 // rounded up
}

// Forget makes a key's whole burst available again.
func (l *Keyed[K]) Forget(key K) {
	if l == nil {
		return
	}
	s := l.shardOf(key)
	s.mu.Lock()
	defer s.mu.Unlock()
	if element := s.entries[key]; element != nil {
		s.forget(element)
	}
}

func (l *Keyed[K]) shardOf(key K) *shard[K] {
	return &l.shards[maphash.Comparable(l.seed, key)%shardCount]
}

// Len returns the number of remembered keys.
func (l *Keyed[K]) Len() int {
	if l == nil {
		return 0
	}
	n := 0
	for i := range l.shards {
		s := &l.shards[i]
		s.mu.Lock()
		n += len(s.entries)
		s.mu.Unlock()
	}
	return n
}

// use returns the key's entry, which it creates if necessary, and marks it as the most recently
// used one.
func (l *Keyed[K]) use(s *shard[K], key K) *entry[K] {
	if element := s.entries[key]; element != nil {
		s.recent.MoveToFront(element)
		return element.Value.(*entry[K])
	}
	if len(s.entries) >= (max(1, l.opts.MaxKeys)+shardCount-1)/shardCount {
		s.forget(s.recent.Back())
		if l.opts.OnEvict != nil {
			l.opts.OnEvict()
		}
	}
	e := &entry[K]{key: key, limiter: rate.NewLimiter(rate.Limit(l.opts.PerSecond), l.opts.Burst)}
	s.entries[key] = s.recent.PushFront(e)
	return e
}

// forgetIdle forgets up to two keys whose burst is available again. That is more than a call can
// add, so the number of keys shrinks after a peak.
func (s *shard[K]) forgetIdle(now time.Time, refill time.Duration) {
	for range 2 {
		oldest := s.recent.Back()
		if oldest == nil || now.Sub(oldest.Value.(*entry[K]).used) < refill {
			return
		}
		s.forget(oldest)
	}
}

func (s *shard[K]) forget(element *list.Element) {
	delete(s.entries, s.recent.Remove(element).(*entry[K]).key)
}

// A Bucket is a leaky bucket. It takes 16 bytes, a fifth of a rate.Limiter, because every
// connection has several. The zero value is empty. Times are in milliseconds of any monotonic
// clock. It is not safe for concurrent use.
type Bucket struct {
	level float32
	last  int64 // when level was updated
}

// Take adds one to a bucket that holds burst and leaks perSecond. If it is full, Take adds nothing
// and returns how many milliseconds to wait. Otherwise it returns 0.
func (b *Bucket) Take(nowMs int64, burst, perSecond int) (waitMs int64) {
	return b.TakeN(nowMs, 1, burst, perSecond)
}

// TakeN is like Take, but adds n, or burst if that is less.
func (b *Bucket) TakeN(nowMs int64, n, burst, perSecond int) (waitMs int64) {
	leaked := float32(nowMs-b.last) * float32(perSecond) / 1000
	level, added := max(0, b.level-leaked), float32(min(n, burst))
	if over := level + added - float32(burst); over > 0 {
		// Leave the level unchanged, because rounding could lose what leaks between two refusals.
		return 1 + int64(over*1000/float32(perSecond))
	}
	b.level, b.last = level+added, nowMs
	return 0
}

// Pour adds an amount even if the bucket is full, and returns how long the caller should pause.
// Callers that do so pour perSecond on average after the first burst. The pause is never much
// longer than a second.
func (b *Bucket) Pour(nowMs int64, amount, burst, perSecond int) (waitMs int64) {
	leaked := float32(nowMs-b.last) * float32(perSecond) / 1000
	b.level, b.last = max(0, b.level-leaked), nowMs
	if over := b.level - float32(burst); over > 0 {
		waitMs = 1 + int64(over*1000/float32(perSecond))
	}
	b.level = min(b.level+float32(amount), float32(burst+perSecond))
	return waitMs
}
