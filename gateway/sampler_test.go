package gateway

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/overview"
)

// Each step of the dashboard's history only counts what happened since the one before.
func TestFigures(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		cfg := DefaultConfig()
		cfg.Auth.Type = settings.Anonymous
		g, err := New(cfg, Options{})
		require.NoError(t, err)
		defer func() { require.NoError(t, g.Close(t.Context())) }()
		require.Nil(t, g.Status().Figures)
		for _, published := range []int{10, 5, 0} {
			for range published {
				g.actions.ObservePublish(time.Now(), nil)
			}
			time.Sleep(sampleEvery)
			synctest.Wait()
			require.InDelta(t, float64(published)/sampleEvery.Seconds(), g.Status().Figures.In, 1e-9)
			require.Nil(t, g.Status().Figures.P99Ms, "nothing was written")
		}
		require.Len(t, g.describe(0).History, 3)
		require.Len(t, g.describe(time.Now().Unix()-1).History, 1)
		require.EqualValues(t, 15_000, g.clock())
	})
}

func TestStepBetweenSamples(t *testing.T) {
	from := sample{at: time.Unix(100, 0), publishes: 10}
	to := sample{at: time.Unix(104, 0), publishes: 18}
	from.pool.Frames, to.pool.Frames = 100, 120
	to.pool.Waits.Bounds = []time.Duration{time.Millisecond, 2 * time.Millisecond, time.Second}
	from.pool.Waits.Counts, to.pool.Waits.Counts = []uint64{0, 0, 100, 0}, []uint64{19, 1, 100, 0}
	got := stepBetween(from, to, 7)
	require.InDelta(t, 1.55, *got.P99Ms, 0.5, "without the slow frames of earlier steps")
	require.Equal(t, overview.Step{At: 104, Seconds: 4, Connections: 7, In: 2, Out: 5, P99Ms: got.P99Ms}, got)
}
