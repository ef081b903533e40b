package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		require.True(t, For(t.Context(), time.Minute))
		require.True(t, For(t.Context(), 0))
		require.True(t, For(t.Context(), -time.Minute))
		require.Equal(t, time.Minute, time.Since(begin))

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.False(t, For(ctx, time.Hour))
		require.Equal(t, time.Minute+time.Second, time.Since(begin))
		for range 50 { // a select would choose at random
			require.False(t, For(ctx, 0))
		}
	})
}

func TestBackoffDoublesUpToItsLimit(t *testing.T) {
	for failures, want := range map[int]float64{0: 1, 1: 1, 2: 2, 5: 16, 6: 30, 1 << 30: 30} {
		require.InDelta(t, want, Backoff(time.Second, 30*time.Second, failures).Seconds(), 0, "%d failures", failures)
	}
}

func TestJitterSpreadsRetries(t *testing.T) {
	seen := map[time.Duration]bool{}
	for range 100 {
		d := Jitter(time.Second)
		require.GreaterOrEqual(t, d, time.Second/2)
		require.LessOrEqual(t, d, time.Second)
		seen[d] = true
	}
	require.Greater(t, len(seen), 50)
}
