package backend

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
)

// A member is a gateway whose frames to each of the others take some time.
type member struct {
	*Backend
	delays map[*member]time.Duration
	frames *sync.WaitGroup
}

// cutOff is the delay of a link that does not work.
const cutOff = time.Minute

func newMembers(n int, delay func(from, to int) time.Duration) (all []*member, frames *sync.WaitGroup) {
	frames = new(sync.WaitGroup)
	for i := range n {
		m := &member{delays: make(map[*member]time.Duration), frames: frames}
		m.Backend = New(Options{
			Keys: dedupe.New(), Cluster: m, Answers: ask.Handlers{},
			NextID: func() string { return fmt.Sprint(i) },
		})
		for j, p := range all {
			m.delays[p], p.delays[m] = delay(i, j), delay(j, i)
		}
		all = append(all, m)
	}
	return all, frames
}

func (m *member) Ask(ctx context.Context, kind string, body []byte, _ ...hub.Boot) (replies []ask.Reply, _ error) {
	arrived := make(chan ask.Reply, len(m.delays))
	for p, delay := range m.delays {
		m.frames.Go(func() {
			time.Sleep(delay)
			answer, err := p.opts.Answers[kind](ctx, "", body)
			time.Sleep(p.delays[m])
			arrived <- ask.Reply{Body: answer, Err: err}
		})
	}
	for range m.delays {
		select {
		case r := <-arrived:
			replies = append(replies, r)
		case <-ctx.Done():
			replies = append(replies, ask.Reply{Err: ctx.Err()})
		}
	}
	return replies, nil
}

// open locks the key, publishes unless it is a duplicate, and says what has happened.
func (m *member) open(ctx context.Context) string {
	heard, err := m.lockKeys(ctx, httpapi.Message{Channel: "c"}, []string{"k"})
	if err != nil {
		return "unavailable"
	}
	if _, duplicate := m.opts.Keys.Remember("", "c", "k", "m"); duplicate {
		return "duplicate"
	}
	for p, delay := range m.delays {
		m.frames.Go(func() { time.Sleep(delay); p.opts.Keys.LearnNow("", "c", "k", "m") })
	}
	return map[bool]string{true: "first", false: "contested"}[2*heard.answered > heard.asked]
}

// openAll opens at each gateway after a pause, and counts the results.
func openAll(t *testing.T, members []*member, pause func() time.Duration) map[string]int {
	t.Helper()
	results, counts := make(chan string), make(map[string]int)
	for _, m := range members {
		time.AfterFunc(pause(), func() { results <- m.open(t.Context()) })
	}
	for range members {
		counts[<-results]++
	}
	return counts
}

func TestOneOfSimultaneousOpeningsIsTheFirst(t *testing.T) {
	for seed := range uint64(200) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			n, longest := 2+r.IntN(5), []time.Duration{1, time.Millisecond, 600 * time.Millisecond}[seed%3]
			random := func() time.Duration { return time.Duration(r.Int64N(int64(longest))) }
			members, frames := newMembers(n, func(int, int) time.Duration { return random() })
			defer frames.Wait()
			counts := openAll(t, members, random)
			require.Equal(t, 1, counts["first"]+counts["contested"], "seed %d: %v", seed, counts)
			require.Equal(t, n-1, counts["duplicate"], "seed %d: %v", seed, counts)
		})
	}
}

func TestOpeningsWhileGatewaysAreCutOff(t *testing.T) {
	for name, tt := range map[string]struct {
		gateways int
		want     map[string]int
	}{
		"a third one hears both": {3, map[string]int{"first": 1, "unavailable": 1}},
		"nobody hears both":      {2, map[string]int{"contested": 2}},
	} {
		synctest.Test(t, func(t *testing.T) {
			members, frames := newMembers(tt.gateways, func(from, to int) time.Duration {
				return map[bool]time.Duration{true: cutOff}[from+to == 1]
			})
			defer frames.Wait()
			require.Equal(t, tt.want, openAll(t, members[:2], func() time.Duration { return 0 }), name)
		})
	}
}

func TestLockOfACrashedGatewayExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		members, frames := newMembers(2, func(int, int) time.Duration { return time.Millisecond })
		defer frames.Wait()
		members[1].handleLock(lockRequest{Channel: "c", Keys: []string{"k"}, ID: "", Wants: true})
		require.Equal(t, "first", members[0].open(t.Context()))
	})
}
