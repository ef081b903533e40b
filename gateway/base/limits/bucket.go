package limits

import "time"

// A Rate allows Burst units at once, and PerSecond on average. PerSecond 0 means unlimited.
type Rate struct {
	PerSecond, Burst int
	// MaxOverdraft is the longest [Bucket.Overdraft]: anything beyond it is forgiven. Optional.
	MaxOverdraft time.Duration
}

// TimeFor returns how long the rate takes to pay for n units.
func (r Rate) TimeFor(n int) time.Duration {
	if r.PerSecond <= 0 {
		return 0
	}
	return time.Duration(float64(n) * float64(time.Second) / float64(r.PerSecond))
}

// A Bucket is a token bucket. It only stores when it is full again, so it takes 8 bytes, and the
// caller passes the same [Rate] each time. Times count from the start of a monotonic clock. The
// zero value is full. It is not safe for concurrent use.
type Bucket struct{ fullAt time.Duration }

// Take takes n units, or the whole burst if that is less. If the bucket lacks some, it takes
// nothing, and returns how long to wait.
func (b *Bucket) Take(now time.Duration, n int, r Rate) (wait time.Duration) {
	fullAt := max(b.fullAt, now) + r.TimeFor(min(n, r.Burst))
	if wait = fullAt - now - r.TimeFor(r.Burst); wait > 0 {
		return wait
	}
	b.fullAt = fullAt
	return 0
}

// Charge takes n units even if the bucket lacks them, and returns the overdraft from before.
// Callers that pause for so long keep to the rate, and take turns.
func (b *Bucket) Charge(now time.Duration, n int, r Rate) (wait time.Duration) {
	wait = b.Overdraft(now, r)
	b.fullAt = max(b.fullAt, now) + r.TimeFor(n)
	if r.MaxOverdraft > 0 {
		b.fullAt = min(b.fullAt, now+r.TimeFor(r.Burst)+r.MaxOverdraft)
	}
	return wait
}

// Overdraft returns how long it takes to pay for what was charged beyond the burst.
func (b *Bucket) Overdraft(now time.Duration, r Rate) time.Duration {
	return max(0, b.fullAt-now-r.TimeFor(r.Burst))
}

// IsFull reports whether the bucket is as good as a new one.
func (b *Bucket) IsFull(now time.Duration) bool { return b.fullAt <= now }

// Milliseconds returns a number of milliseconds after which a wait is surely over, or 0 for none.
func Milliseconds(wait time.Duration) int64 {
	if wait <= 0 {
		return 0
	}
	return wait.Milliseconds() + 1
}
