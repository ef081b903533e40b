package limits

import (
	"cmp"
	"time"
)

// KeyedOptions configure a [Keyed].
type KeyedOptions struct {
	// PerSecond is the average number of events per second for each key.
	PerSecond int
	// Burst is how many events may come at once. Default: PerSecond.
	Burst int
	// MaxKeys and OnEvict are those of [TableOptions].
	MaxKeys int
	OnEvict func()
}

// ManyKeys is a [TableOptions.MaxKeys] for a limiter that only has to remember the busiest keys.
const ManyKeys = 10_000

// A Keyed limits the rate of events per key, such as a channel or an address. Within any time t, at
// most burst + rate × t events of a key pass, as long as no more than MaxKeys keys are active. Nil
// limits nothing. It is safe for concurrent use.
type Keyed[K comparable] struct {
	rate    Rate
	buckets *Table[K, Bucket]
}

// NewKeyed returns nil if PerSecond is 0.
func NewKeyed[K comparable](opts KeyedOptions) *Keyed[K] {
	if opts.PerSecond <= 0 {
		return nil
	}
	return &Keyed[K]{
		rate: Rate{PerSecond: opts.PerSecond, Burst: cmp.Or(opts.Burst, opts.PerSecond)},
		buckets: NewTable[K](TableOptions[Bucket]{
			MaxKeys: opts.MaxKeys, OnEvict: opts.OnEvict, IsSettled: (*Bucket).IsFull,
		}),
	}
}

// Take returns 0 if an event of this key may pass now. Otherwise it returns how long to wait, and
// doesn't count the event. It doesn't allocate for known keys.
func (l *Keyed[K]) Take(key K, now time.Time) (wait time.Duration) { return l.TakeN(key, 1, now) }

// TakeN is like Take for n events, or for a whole burst if that is less.
func (l *Keyed[K]) TakeN(key K, n int, now time.Time) (wait time.Duration) {
	if l != nil {
		l.buckets.With(key, now, func(b *Bucket, now time.Duration) { wait = b.Take(now, n, l.rate) })
	}
	return wait
}

// Len returns the number of remembered keys.
func (l *Keyed[K]) Len() int {
	if l == nil {
		return 0
	}
	return l.buckets.Len()
}
