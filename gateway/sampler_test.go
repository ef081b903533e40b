package gateway

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
)

// Each step of the dashboard's history only counts what happened since the one before.
func TestFigures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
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
	})
}
