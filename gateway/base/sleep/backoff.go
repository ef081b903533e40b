package sleep

import (
	"math/rand/v2"
	"time"
)

// Backoff returns the wait after some failures in a row. It is first after one failure, and doubles
// with each further one, up to last.
func Backoff(first, last time.Duration, failures int) time.Duration {
	for ; failures > 1 && first < last; failures-- {
		first *= 2
	}
	return min(first, last)
}

// Jitter returns a random duration from d/2 to d, so that those who failed together don't try again
// together.
func Jitter(d time.Duration) time.Duration { return d/2 + rand.N(d/2+1) }
