package webhooks

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestEventsOvertakeARequestThatHangs(t *testing.T) {
	for name, hang := range map[string]func(w *node, second int){
		"in one channel":  func(w *node, second int) { w.postAs(fmt.Sprint(second), "a", fmt.Sprint(second, "bad")) },
		"of one member":   func(w *node, second int) { w.postAs("ann", fmt.Sprint(second), fmt.Sprint(second, "bad")) },
		"of the same one": func(w *node, second int) { w.postAs("bob", "a", fmt.Sprint(second, "bad")) },
		"of a new member every four seconds": func(w *node, second int) {
			w.postAs(fmt.Sprint(second/4), fmt.Sprint(second/4), fmt.Sprint(second, "bad"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &picky{fails: isBad, latency: 20 * time.Millisecond}
				w := run(t, e.answer(t))
				for second := range 60 {
					hang(w, second)
					time.Sleep(100 * time.Millisecond)
					id := fmt.Sprint("b", second)
					w.postAs("bob", "b", id)
					time.Sleep(300 * time.Millisecond)
					require.Equal(t, []string{id}, e.take())
					time.Sleep(600 * time.Millisecond)
				}
			})
		})
	}
}

func TestEventsThatShareARequestThatHangsLoseOneTimeout(t *testing.T) {
	for _, bad := range []int{0, 57, 199} {
		synctest.Test(t, func(t *testing.T) {
			e := &picky{fails: isBad, latency: 10 * time.Millisecond}
			w := run(t, e.answer(t))
			for i := range 200 {
				id := fmt.Sprint(i)
				if i == bad {
					id = "bad"
				}
				w.postAs(id, id, id)
			}
			time.Sleep(time.Second)
			for i := range 200 {
				w.postAs(fmt.Sprint(i), fmt.Sprint("other", i), fmt.Sprint("other", i))
			}
			time.Sleep(time.Second)
			require.Len(t, e.take(), 200, "their members' other channels don't wait")
			time.Sleep(requestTimeout + time.Second)
			require.Len(t, e.take(), 199)
		})
	}
}

func TestTheNextLeaderRepeatsOnlyTheRequestThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, n := &picky{fails: isBad, latency: 200 * time.Millisecond}, new(network)
		first := n.start(t, e.answer(t))
		synctest.Wait()
		n.start(t, e.answer(t))
		time.Sleep(2 * beat)
		first.post("d1")
		time.Sleep(e.latency / 2) // the next two wait for this request, and so share one
		first.post("abad", "b1")
		time.Sleep(time.Second)
		first.post("a1", "b2", "c1")
		time.Sleep(time.Second)
		require.Equal(t, []string{"d1", "c1"}, e.take())
		first.crash()
		time.Sleep(silence + 2*beat)
		require.Equal(t, []string{"b1", "b2"}, e.recover())
		time.Sleep(time.Minute)
		require.Equal(t, []string{"abad", "a1"}, e.take())
	})
}

// chat publishes ten events per second for two minutes, from many members in many channels.
func (n *node) chat() (events int) {
	for ; events < 1200; events++ {
		n.postAs(fmt.Sprint("member", events%97), fmt.Sprint("room", events%211), fmt.Sprint(events))
		time.Sleep(100 * time.Millisecond)
	}
	return events
}

func TestADeadEndpointIsNotFlooded(t *testing.T) {
	for status, most := range map[int]float64{0: 30, 429: 10, 500: 2000, 503: 500} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &picky{status: status, latency: 20 * time.Millisecond, fails: func(string) bool { return true }}
				w := run(t, e.answer(t))
				events := w.chat()
				require.LessOrEqual(t, metricsOf(w)["failures"], most)
				e.recover()
				time.Sleep(lastRetry + time.Second)
				require.Len(t, e.take(), events)
			})
		})
	}
}

// A gauge counts the requests at a time.
type gauge struct {
	mu        sync.Mutex
	now, most int
}

func (g *gauge) enter() (leave func()) {
	g.add(1)
	return func() { g.add(-1) }
}

func (g *gauge) add(n int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.now += n
	g.most = max(g.most, g.now)
}

func (g *gauge) peak() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.most
}

// The endpoint works at first, and then fails for 25 s with 200 events per second.
func TestAnOutageCostsFewRequests(t *testing.T) {
	for name, tt := range map[string]struct {
		status   int
		took     time.Duration
		requests int64
	}{
		"errors":   {http.StatusInternalServerError, 200 * time.Millisecond, 260},
		"timeouts": {0, requestTimeout, 100},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var isDown atomic.Bool
				var requests atomic.Int64
				var open gauge
				w := run(t, func([]byte, http.Header) (int, error) {
					defer open.enter()()
					requests.Add(1)
					if !isDown.Load() {
						time.Sleep(20 * time.Millisecond)
						return http.StatusOK, nil
					}
					time.Sleep(tt.took)
					return tt.status, nil
				})
				w.post("a1")
				time.Sleep(time.Second)
				isDown.Store(true)
				for i := range 5000 {
					w.postAs(fmt.Sprint("member", i%997), fmt.Sprint("room", i), fmt.Sprint(i))
					time.Sleep(5 * time.Millisecond)
				}
				require.LessOrEqual(t, open.peak(), 3)
				isDown.Store(false)
				time.Sleep(requestTimeout)
				require.EqualValues(t, 5001, metricsOf(w)["delivered"])
				require.LessOrEqual(t, requests.Load(), tt.requests)
			})
		})
	}
}

// The endpoint handles one request after the other, even those that have timed out.
func TestASlowEndpointIsNotFlooded(t *testing.T) {
	for name, tt := range map[string]struct{ request, event time.Duration }{
		"1 s per request": {request: time.Second},
		"3 s per request": {request: 3 * time.Second},
		"4 s per request": {request: 4 * time.Second},
		"7 s per request": {request: 7 * time.Second},
		"90 ms per event": {event: 90 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				var done time.Time
				var open gauge
				w := run(t, func(body []byte, _ http.Header) (int, error) {
					defer open.enter()()
					mu.Lock()
					wait := max(time.Until(done), 0) + tt.request + tt.event*time.Duration(len(eventsIn(t, body)))
					done = time.Now().Add(wait)
					mu.Unlock()
					time.Sleep(wait)
					return http.StatusOK, nil
				})
				events := w.chat()
				time.Sleep(3 * time.Minute)
				require.EqualValues(t, events, metricsOf(w)["delivered"])
				require.Zero(t, metricsOf(w)["failures"])
				require.LessOrEqual(t, open.peak(), 3)
			})
		})
	}
}

// Without other traffic, no success shows that the repeated requests hang because of their events.
func TestHangingEventsHoldUpNobodyInAQuietCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{fails: isBad, latency: 20 * time.Millisecond}
		w := run(t, e.answer(t))
		for round := range 6 {
			for i := range 2 {
				id := fmt.Sprint(round, "-", i)
				w.postAs(id, id, id+"bad")
				time.Sleep(time.Second)
			}
			id := fmt.Sprint("b", round)
			w.postAs("bob", "b", id)
			time.Sleep(time.Second)
			require.Equal(t, []string{id}, e.take())
			time.Sleep(requestTimeout + 2*time.Second)
		}
	})
}

// While no request is answered, channels time out alone, too. That does not make them the cause.
func TestBusyChannelsRecoverFromHoursOfTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const channels = 1000
		e := &picky{latency: 200 * time.Millisecond, fails: func(string) bool { return true }}
		w := run(t, e.answer(t))
		for round := range 60 {
			w.postIn(channels, fmt.Sprint(round))
			time.Sleep(4 * time.Minute)
		}
		e.recover()
		last := w.postIn(channels, "last")
		time.Sleep(lastRetry + 2*requestTimeout)
		got := e.take()
		require.Empty(t, slices.DeleteFunc(last, func(id string) bool { return slices.Contains(got, id) }))
	})
}

// Every request is overdue, so the member's channels are a mix of suspects and new ones.
func TestASlowEndpointKeepsUpWithAMemberInManyChannels(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, rooms := &picky{latency: time.Second}, rand.New(rand.NewPCG(1, 2))
		w := run(t, e.answer(t))
		for i := range 1200 {
			w.postAs("bot", fmt.Sprint(rooms.IntN(1000)), fmt.Sprint(i))
			time.Sleep(50 * time.Millisecond)
		}
		time.Sleep(6 * time.Second)
		require.Len(t, e.take(), 1200)
	})
}
