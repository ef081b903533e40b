package coalesce

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Callers share reads, but never one that has begun before their call. One that gives up takes no
// other along.
func TestSharedReadsAreFresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			s       Group[int, time.Time]
			reads   atomic.Int32
			callers sync.WaitGroup
		)
		read := func(ctx context.Context) (time.Time, error) {
			begin := time.Now()
			reads.Add(1)
			select {
			case <-time.After(10 * time.Millisecond):
				return begin, nil
			case <-ctx.Done():
				return begin, ctx.Err()
			}
		}
		for i := range 2000 {
			callers.Go(func() {
				begin, isHasty := time.Now(), i%3 == 0
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				if isHasty {
					time.AfterFunc(time.Duration(i%100)*time.Millisecond, cancel)
				}
				defer cancel()
				at, err := s.Do(ctx, i%2, read)
				assert.True(t, err == nil && !at.Before(begin) || isHasty && errors.Is(err, context.Canceled), err)
			})
			time.Sleep(time.Duration(i%3) * time.Millisecond)
		}
		callers.Wait()
		time.Sleep(MaxPause)
		synctest.Wait()
		require.Less(t, reads.Load(), int32(100))
		require.Empty(t, s.lines)
	})
}
