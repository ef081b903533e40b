package actions

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/starling-realtime/starling/gateway/base/fair"
)

func TestACrowdOnlyWaitsWhileTheArchiveAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		timeOfCrowd := func(lastRead func() time.Time) time.Duration {
			a, begin := admission{fair.NewGate(maxReads), lastRead}, time.Now()
			var readers sync.WaitGroup
			for i := range 10 * maxReads {
				readers.Go(func() {
					leave, ok := a.enter(t.Context(), fmt.Sprint(i))
					if assert.True(t, ok) {
						time.Sleep(MaxWait)
						leave()
					}
				})
			}
			readers.Wait()
			return time.Since(begin)
		}
		assert.Equal(t, 10*MaxWait, timeOfCrowd(time.Now))
		assert.Equal(t, 2*MaxWait, timeOfCrowd(func() time.Time { return time.Time{} }))
	})
}
