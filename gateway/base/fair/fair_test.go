package fair_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const delay = 20 * time.Millisecond

func TestOwnersTakeTurns(t *testing.T) {
	var q fair.Queue[string]
	for item := range strings.FieldsSeq("e1 e2 e3 e4 a1 s1 b1 b2") {
		q.Push(item[:1], item)
	}
	offer := func(most int, skipped string) (taken []string) {
		q.Offer(func(item string) fair.Verdict {
			switch {
			case len(taken) == most:
				return fair.Stop
			case item == skipped:
				return fair.Skip
			}
			taken = append(taken, item)
			return fair.Take
		})
		return taken
	}
	require.Equal(t, []string{"e1", "a1", "b1", "e2"}, offer(4, "s1"))
	require.Equal(t, []string{"s1", "b2", "e3", "e4"}, offer(10, ""))
	require.Empty(t, offer(10, ""))
}

func TestOneOwnerDoesNotHoldUpAGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate := fair.NewGate(2)
		pass := func(owner string) bool {
			ctx, cancel := context.WithTimeout(fair.For(t.Context(), owner), time.Second)
			defer cancel()
			if !gate.Enter(ctx) {
				return false
			}
			defer gate.Leave()
			time.Sleep(delay)
			return true
		}
		var greedy sync.WaitGroup
		for range 1000 {
			greedy.Go(func() { pass("eve") })
		}
		synctest.Wait()
		begin := time.Now()
		require.True(t, pass("ann"))
		require.Equal(t, 2*delay, time.Since(begin))
		greedy.Wait()
		for range 2 {
			require.True(t, gate.Enter(t.Context()), "those who gave up hold no place")
		}
	})
}

// newBatcher returns a batcher with one call at a time, which takes the sum of its questions.
func newBatcher(t *testing.T, opts fair.BatchOptions[time.Duration, int]) *fair.Batcher[time.Duration, int] {
	t.Helper()
	opts.Open, opts.Timeout = 1, time.Second
	opts.Call = func(ctx context.Context, list []time.Duration) ([]int, error) {
		sizes := make([]int, len(list))
		for i, d := range list {
			sleep.For(ctx, d)
			sizes[i] = len(list)
		}
		return sizes, ctx.Err()
	}
	b := fair.NewBatcher(t.Context(), opts)
	t.Cleanup(b.Wait)
	return b
}

func TestExpectedQuestionsShareOneCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBatcher(t, fair.BatchOptions[time.Duration, int]{Items: 100})
		begin := time.Now()
		b.Expect(delay)
		var all sync.WaitGroup
		sizes := make([]int, 3)
		for i := range sizes {
			time.Sleep(time.Millisecond)
			all.Go(func() { sizes[i], _ = b.Ask(t.Context(), "ann", 0) })
		}
		all.Wait()
		require.Equal(t, []int{3, 3, 3}, sizes)
		_, _ = b.Ask(t.Context(), "ann", 0)
		require.Equal(t, delay, time.Since(begin), "a later question does not wait")
	})
}

func TestHeldCallsCollectQuestionsButDelayNoAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBatcher(t, fair.BatchOptions[time.Duration, int]{Items: 100, Hold: delay})
		begin := time.Now()
		for _, owner := range []string{"bob", "bob", "bob", "ann"} {
			_, _ = b.Ask(t.Context(), owner, 0)
			synctest.Wait()
		}
		require.Zero(t, time.Since(begin), "an owner who is alone never waits")
		var all sync.WaitGroup
		sizes := make([]int, 3)
		for i := range sizes {
			time.Sleep(time.Millisecond)
			all.Go(func() { sizes[i], _ = b.Ask(t.Context(), "ann", 0) })
		}
		all.Wait()
		require.Equal(t, delay, time.Since(begin))
		require.Equal(t, []int{3, 3, 3}, sizes)
	})
}

func TestAContextCanGiveAQuestionItsOwnLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBatcher(t, fair.BatchOptions[time.Duration, int]{Items: 1})
		var greedy sync.WaitGroup
		greedy.Go(func() { b.Do(t.Context(), "eve", slices.Repeat([]time.Duration{delay}, 40)) })
		synctest.Wait()
		begin := time.Now()
		_, err := b.Ask(fair.For(t.Context(), "removal"), "eve", 0)
		require.NoError(t, err)
		require.Equal(t, 2*delay, time.Since(begin))
		greedy.Wait()
	})
}

func TestACrowdWaitsWhileCallsSucceed(t *testing.T) {
	for each, want := range map[time.Duration]struct {
		answered int
		took     time.Duration
	}{delay: {500, 500 * delay}, time.Hour: {0, time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			b := newBatcher(t, fair.BatchOptions[time.Duration, int]{Items: 10, Hold: time.Second / 2, Patience: time.Minute})
			var all sync.WaitGroup
			answered, begin := make(chan bool, 500), time.Now()
			for i := range cap(answered) {
				all.Go(func() {
					if _, err := b.Ask(t.Context(), fmt.Sprint(i), each); err == nil {
						answered <- true
					}
				})
			}
			all.Wait()
			require.Len(t, answered, want.answered)
			require.InDelta(t, want.took, time.Since(begin), float64(time.Second/2), "full calls are not held")
		})
	}
}

func TestSuspectedRoomsStillTakeTurns(t *testing.T) {
	s, now := fair.NewScheduler(fair.SchedulerOptions[string]{
		Open: 3, SuspectFor: time.Minute, Limit: func(fair.Lane, time.Time) int { return 4 },
	}), time.Now()
	for _, room := range []string{"a", "b"} {
		key := fair.Key{Kind: "room", Name: room, Share: 1}
		s.MarkFailing(key, 0, now)
		for i := range 100 {
			member := fmt.Sprint(room, i)
			s.Push(fair.Item[string]{Owner: member, Group: room, Keys: []fair.Key{{Name: member, Share: 1}, key}})
		}
		var open []*fair.Batch[string]
		for b := s.Next(now); b != nil; b = s.Next(now) {
			open = append(open, b)
		}
		for _, b := range open {
			s.Release(b)
		}
	}
	var rooms []string
	for _, item := range s.Next(now).Items {
		rooms = append(rooms, item.Group)
	}
	require.ElementsMatch(t, []string{"a", "a", "b", "b"}, rooms)
}
