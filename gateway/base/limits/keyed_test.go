package limits_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/base/limits"
)

var start = time.Now().Add(24 * time.Hour) // after any limiter was made

func TestKeyedBurstThenRate(t *testing.T) {
	l := limits.NewKeyed[string](limits.KeyedOptions{PerSecond: 4, Burst: 3, MaxKeys: 100})
	for range 3 {
		require.Zero(t, l.Take("a", start))
	}
	require.InDelta(t, 250*time.Millisecond, l.Take("a", start), float64(time.Microsecond))
	require.Zero(t, l.Take("b", start), "each key has its own limit")
	require.InDelta(t, time.Millisecond, l.Take("a", start.Add(249*time.Millisecond)), float64(time.Microsecond))
	require.Zero(t, l.Take("a", start.Add(251*time.Millisecond)))
}

func TestKeyedDefaultBurst(t *testing.T) {
	l := limits.NewKeyed[string](limits.KeyedOptions{PerSecond: 7, MaxKeys: 1})
	for range 7 {
		require.Zero(t, l.Take("a", start))
	}
	require.Positive(t, l.Take("a", start))
}

func TestKeyedNilLimitsNothing(t *testing.T) {
	l := limits.NewKeyed[string](limits.KeyedOptions{})
	require.Nil(t, l)
	require.Zero(t, l.Take("a", start))
	require.Zero(t, l.Len())
}

// No key ever exceeds its burst and rate, even if idle keys are forgotten. Callers that wait as
// told succeed.
func TestKeyedLimitHolds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		perSecond, burst := rapid.IntRange(1, 200).Draw(t, "rate"), rapid.IntRange(1, 50).Draw(t, "burst")
		l := limits.NewKeyed[int](limits.KeyedOptions{
			PerSecond: perSecond, Burst: burst, MaxKeys: 10_000, OnEvict: func() { t.Fatal("evicted") },
		})
		now := start
		accepted := map[int][]time.Time{}
		for range rapid.IntRange(1, 400).Draw(t, "steps") {
			now = now.Add(time.Duration(rapid.Int64Range(0, 400).Draw(t, "pauseMs")) * time.Millisecond)
			key := rapid.IntRange(0, 60).Draw(t, "key")
			// Callers may be late.
			wait := l.Take(key, now.Add(-time.Duration(rapid.Int64Range(0, 2).Draw(t, "lateMs"))*time.Millisecond))
			if wait > 0 && rapid.Bool().Draw(t, "waits") {
				now = now.Add(wait)
				wait = l.Take(key, now)
				require.Zero(t, wait)
			}
			if wait == 0 {
				accepted[key] = append(accepted[key], now)
			}
		}
		for key, times := range accepted {
			for from := range times {
				for to := from; to < len(times); to++ {
					span := times[to].Sub(times[from]) + 2*time.Millisecond
					most := float64(burst) + float64(perSecond)*span.Seconds()
					require.LessOrEqual(t, float64(to-from+1), most+1e-6, "key %d", key)
				}
			}
		}
	})
}

// Callers with an earlier time gain nothing.
func TestKeyedTimeGoesBack(t *testing.T) {
	l := limits.NewKeyed[string](limits.KeyedOptions{PerSecond: 1, Burst: 1, MaxKeys: 100})
	accepted := 0
	for range 100 {
		for _, now := range []time.Time{start.Add(time.Second), start} {
			if l.Take("a", now) == 0 {
				accepted++
			}
		}
	}
	require.Equal(t, 1, accepted)
}

func TestKeyedIdleKeysAreForgotten(t *testing.T) {
	l := limits.NewKeyed[int](limits.KeyedOptions{PerSecond: 10, Burst: 20, MaxKeys: 1 << 20})
	for key := range 10_000 {
		require.Zero(t, l.Take(key, start))
	}
	require.Equal(t, 10_000, l.Len())
	later := start.Add(2 * time.Second) // all bursts are available again
	for key := range 6_000 {
		l.Take(-1-key, later)
	}
	require.Less(t, l.Len(), 8_000, "calls must forget more keys than they add")
}

func TestKeyedMaxKeys(t *testing.T) {
	var evicted atomic.Int64
	l := limits.NewKeyed[int](limits.KeyedOptions{
		PerSecond: 1, Burst: 1, MaxKeys: 320, OnEvict: func() { evicted.Add(1) },
	})
	const keys = 10_000
	for key := range keys {
		require.Zero(t, l.Take(key, start))
	}
	require.LessOrEqual(t, l.Len(), 320)
	require.EqualValues(t, keys-l.Len(), evicted.Load())
	require.Positive(t, l.Take(keys-1, start), "the newest key is remembered")
	require.Zero(t, l.Take(0, start), "the oldest key is forgotten")
}

func TestKeyedForgetsTheLeastRecentlyUsedKey(t *testing.T) {
	l := limits.NewKeyed[int](limits.KeyedOptions{PerSecond: 1, Burst: 1, MaxKeys: 64})
	const busy = -1
	require.Zero(t, l.Take(busy, start))
	for key := range 1000 {
		l.Take(key, start)
		require.Positive(t, l.Take(busy, start), "forgotten after %d other keys", key+1)
	}
}

func TestKeyedConcurrentTakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := limits.NewKeyed[string](limits.KeyedOptions{PerSecond: 100, Burst: 50, MaxKeys: 1000})
		var accepted atomic.Int64
		var group sync.WaitGroup
		for range 4 {
			group.Go(func() {
				for i := range 1000 {
					if l.Take("shared", time.Now()) == 0 {
						accepted.Add(1)
					}
					l.Take(fmt.Sprint(i), time.Now())
					time.Sleep(time.Millisecond)
				}
			})
		}
		group.Wait()
		require.InDelta(t, 150, accepted.Load(), 1, "100 in a second, plus the burst")
	})
}

func TestKeyedTakeDoesNotAllocate(t *testing.T) {
	l := limits.NewKeyed[string](limits.KeyedOptions{PerSecond: 1_000_000, MaxKeys: 1000})
	now := start
	l.Take("a", now)
	require.Zero(t, testing.AllocsPerRun(1000, func() {
		now = now.Add(time.Millisecond)
		l.Take("a", now)
	}))
}
