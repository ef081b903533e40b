package sleep

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

const every, commitTime, loadTime = 16 * time.Millisecond, 2 * time.Millisecond, 10 * time.Second

// paced runs callers, and commits their items in batches. Each call of add returns a channel that
// is closed after the commit. arrives says whether it calls [Pace.Arrive].
func paced(
	t *testing.T, callers int, arrives bool, call func(caller int, add func() <-chan struct{}),
) (items, batches int) {
	t.Helper()
	pace, queue := Pace{Every: every, AfterLarge: 10 * time.Millisecond}, make(chan chan struct{}, 1000)
	add := func() <-chan struct{} {
		done := make(chan struct{})
		if arrives {
			pace.Arrive()
		}
		queue <- done
		return done
	}
	ctx, cancel := context.WithTimeout(t.Context(), loadTime)
	defer cancel()
	var calling, committing sync.WaitGroup
	for caller := range callers {
		calling.Go(func() {
			for ctx.Err() == nil {
				call(caller, add)
			}
		})
	}
	committing.Go(func() {
		for first := range queue {
			batch := []chan struct{}{first}
			for range len(queue) {
				batch = append(batch, <-queue)
			}
			pace.Begin(len(batch))
			time.Sleep(commitTime)
			items, batches = items+len(batch), batches+1
			for _, done := range batch {
				close(done)
			}
			pace.Wait(t.Context())
		}
	})
	calling.Wait()
	close(queue)
	committing.Wait()
	return items, batches
}

func TestCallersThatAwaitEachItemAreHardlySlowedDown(t *testing.T) {
	const roundTrip = time.Millisecond
	for _, callers := range []int{1, 2, 3, 8} {
		synctest.Test(t, func(t *testing.T) {
			items, _ := paced(t, callers, true, func(caller int, add func() <-chan struct{}) {
				<-add()
				time.Sleep(roundTrip + time.Duration(caller)*time.Microsecond)
			})
			each := loadTime * time.Duration(callers) / time.Duration(items)
			require.Less(t, each, 2*commitTime+roundTrip, "%d callers", callers)
		})
	}
}

func TestIndependentCallersKeepSharingBatches(t *testing.T) {
	count := func(perSecond float64, arrives bool) (batches int) {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			_, batches = paced(t, 1, arrives, func(_ int, add func() <-chan struct{}) {
				add()
				time.Sleep(time.Duration(random.ExpFloat64() / perSecond * float64(time.Second)))
			})
		})
		return batches
	}
	for _, perSecond := range []float64{50, 100, 200, 500} {
		require.InEpsilon(t, count(perSecond, false), count(perSecond, true), 0.02, "%v items a second", perSecond)
	}
}

func TestEvenlySpacedItemsShareBatches(t *testing.T) {
	for _, gap := range []time.Duration{9 * time.Millisecond, 10 * time.Millisecond, 11 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			_, batches := paced(t, 1, true, func(_ int, add func() <-chan struct{}) {
				add()
				time.Sleep(gap)
			})
			require.InEpsilon(t, int(loadTime/every), batches, 0.15, "an item every %v", gap)
		})
	}
}
