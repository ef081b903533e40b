package limits

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

const ms = time.Millisecond

func TestBucket(t *testing.T) {
	var b Bucket
	const start = 5 * time.Second
	rate := Rate{PerSecond: 4, Burst: 10}
	for range 10 {
		require.Zero(t, b.Take(start, 1, rate))
	}
	require.Equal(t, 250*ms, b.Take(start, 1, rate))
	require.Equal(t, 150*ms, b.Take(start+100*ms, 1, rate))
	require.Zero(t, b.Take(start+250*ms, 1, rate))
	require.Equal(t, 750*ms, b.Take(start+250*ms, 3, rate))
	require.Zero(t, b.Take(3*start, 99, rate), "at most the burst")
	require.Equal(t, 250*ms, b.Take(3*start, 1, rate))
	require.Zero(t, new(Bucket).Take(0, 1, Rate{}), "no rate is no limit")
}

// A bucket never allows more than burst and rate, and callers that wait as told succeed.
func TestBucketLimitHolds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rate := Rate{Burst: rapid.IntRange(1, 200).Draw(t, "burst"), PerSecond: rapid.IntRange(1, 100).Draw(t, "rate")}
		var (
			b   Bucket
			now time.Duration
		)
		taken := 0
		for range rapid.IntRange(1, 500).Draw(t, "steps") {
			now += time.Duration(rapid.IntRange(0, 300).Draw(t, "pause")) * ms
			wait := b.Take(now, 1, rate)
			if wait == 0 {
				taken++
				continue
			}
			if rapid.Bool().Draw(t, "waits") {
				now += wait
				require.Zero(t, b.Take(now, 1, rate))
				taken++
			}
		}
		require.LessOrEqual(t, float64(taken), float64(rate.Burst)+now.Seconds()*float64(rate.PerSecond)+0.001)
	})
}

// Callers that pause as told never exceed burst and rate, except by the last amount and by what is
// forgiven.
func TestChargesPauseCallers(t *testing.T) {
	var b Bucket
	rate := Rate{PerSecond: 10_000, Burst: 1000, MaxOverdraft: time.Second}
	require.Zero(t, b.Charge(0, rate.Burst, rate))
	require.Zero(t, b.Charge(0, 500, rate), "it is empty, but not overdrawn")
	require.Equal(t, 50*ms, b.Charge(0, 100, rate))
	require.Zero(t, b.Charge(200*ms, 1<<30, rate))
	require.Equal(t, time.Second, b.Overdraft(200*ms, rate))
	const start = 10 * time.Second
	now, charged := start, 0
	for range 1000 {
		now += b.Charge(now, 77, rate)
		charged += 77
	}
	require.InDelta(t, charged, float64(rate.Burst)+float64(rate.PerSecond)*(now-start).Seconds(), 200)
}
