package worker_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/worker"
)

func TestMetricsAndTheLogShowWhatIsLeft(t *testing.T) {
	var output strings.Builder
	now, registry := time.Unix(1, 0), prometheus.NewRegistry()
	b := worker.NewBacklog("files", func() time.Time { return now }, slog.New(slog.NewTextHandler(&output, nil)), registry)
	secondsAndRooms := func() (values []float64) {
		families, err := registry.Gather()
		require.NoError(t, err)
		for _, f := range families {
			values = append(values, f.GetMetric()[0].GetGauge().GetValue())
		}
		return values
	}
	for range 2 {
		b.Note(true)
		b.PutOff("chat:max", errors.New("too slow"))
		require.Equal(t, []bool{true, false}, []bool{b.IsWaiting("chat:max"), b.IsWaiting("chat:team")})
		now = now.Add(worker.RoomPause)
		require.False(t, b.IsWaiting("chat:max"), "it gets another try")
	}
	require.Equal(t, []float64{2 * worker.RoomPause.Seconds(), 1}, secondsAndRooms())
	require.Equal(t, 1, strings.Count(output.String(), `msg="work for a room put off" worker=files channel=chat:max`))

	b.Resume("chat:max")
	b.Note(false)
	require.Equal(t, []float64{0, 0}, secondsAndRooms())
}
