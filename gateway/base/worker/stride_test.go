package worker_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/worker"
)

// sizes returns those of n steps that have five seconds each, and find at most some work.
func sizes(t *testing.T, s *worker.Stride, n, work int, takes func(size int) time.Duration) (list []int) {
	t.Helper()
	for range n {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		_ = s.Take(ctx, 1000, func(size int) (int, error) {
			size = min(size, work)
			list = append(list, size)
			sleep.For(ctx, takes(size))
			return size, ctx.Err()
		})
		cancel()
	}
	return list
}

func always(d time.Duration) func(int) time.Duration { return func(int) time.Duration { return d } }

func TestAStepThatRunsOutOfTimeGetsSmaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := func(size int) time.Duration { return time.Duration(size) * 100 * time.Millisecond }
		require.Equal(t, []int{1000, 250, 62, 15}, sizes(t, new(worker.Stride), 4, 1000, slow))
		require.Equal(t, []int{80, 20}, sizes(t, new(worker.Stride), 2, 80, slow), "also if it was not full")
	})
}

func TestStepsGrowBackAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s worker.Stride
		sizes(t, &s, 10, 1000, always(time.Hour))
		require.Equal(t, []int{1, 50, 1000}, sizes(t, &s, 3, 1000, always(50*time.Millisecond)))
		sizes(t, &s, 10, 1000, always(time.Hour))
		require.Equal(t, []int{1, 2, 3}, sizes(t, &s, 3, 1000, always(4*time.Second)), "although each commit is slow")
	})
}

func TestOtherErrorsLeaveTheSize(t *testing.T) {
	var s worker.Stride
	refused := errors.New("connection refused")
	require.Equal(t, refused, s.Take(t.Context(), 1000, func(int) (int, error) { return 0, refused }))
	require.Equal(t, 1000, s.Size(1000))
}

func TestAWorkerDoesNotRestForAsLongAsAnOutageTook(t *testing.T) {
	require.Equal(t, 30*time.Millisecond, worker.Rest(10*time.Millisecond, 3))
	require.LessOrEqual(t, worker.Rest(time.Minute, 1), 2*time.Second)
}
