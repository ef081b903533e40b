package webhooks

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A picky endpoint answers requests with some events with a status. Each event takes some time.
type picky struct {
	status        int
	each, latency time.Duration

	mu    sync.Mutex
	fails func(id string) bool
	got   []string
}

func (p *picky) answer(t *testing.T) transport {
	return func(body []byte, _ http.Header) (int, error) {
		events := eventsIn(t, body)
		time.Sleep(p.latency + p.each*time.Duration(len(events)))
		p.mu.Lock()
		defer p.mu.Unlock()
		var ids []string
		for _, e := range events {
			if p.fails != nil && p.fails(e.ID) {
				return p.status, nil
			}
			ids = append(ids, e.ID)
		}
		p.got = append(p.got, ids...)
		return http.StatusOK, nil
	}
}

// take returns the events since the last call.
func (p *picky) take() (got []string) {
	synctest.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	got, p.got = p.got, nil
	return got
}

// recover is like take, and ends the failures.
func (p *picky) recover() []string {
	got := p.take()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fails = nil
	return got
}

// post publishes events whose channel is the first letter of their ID.
func (n *node) post(ids ...string) {
	for _, id := range ids {
		n.Publish(id, id[:1], "ann", Message{Payload: json.RawMessage("1")})
	}
}

func (n *node) postAs(member, channel, id string) {
	n.Publish(id, channel, member, Message{Payload: json.RawMessage("1")})
}

// postIn publishes an event in each of many channels. Their IDs are the channel and a suffix.
func (n *node) postIn(channels int, suffix string) (ids []string) {
	for i := range channels {
		channel := fmt.Sprint("room", i)
		ids = append(ids, channel+"-"+suffix)
		n.Publish(ids[i], channel, "ann", Message{Payload: json.RawMessage("1")})
	}
	return ids
}

func isBad(id string) bool { return strings.HasSuffix(id, "bad") }

func TestAFailingChannelHoldsUpNoOther(t *testing.T) {
	for status, within := range map[int]time.Duration{500: time.Second, 502: 5 * time.Second, 0: 11 * time.Second} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &picky{status: status, fails: isBad}
				w := run(t, e.answer(t))
				var before []string
				for i := range 119 {
					before = append(before, fmt.Sprint("a0", i))
				}
				w.post(before...)
				w.post("abad", "a2", "b1")
				time.Sleep(within)
				got := e.take()
				require.Contains(t, got, "b1")
				require.Equal(t, before, slices.DeleteFunc(got, func(id string) bool { return id == "b1" }))
				time.Sleep(time.Minute)
				w.post("a3", "b2")
				time.Sleep(2 * gather)
				require.Equal(t, []string{"b2"}, e.recover())
				require.Len(t, w.Failing(), 1)

				time.Sleep(time.Minute)
				require.Equal(t, []string{"abad", "a2", "a3"}, e.take())
				require.Empty(t, w.Failing())
				require.Zero(t, metricsOf(w)["delay"])
			})
		})
	}
}

func TestManyFailingChannelsHoldUpNoOther(t *testing.T) {
	for status, channels := range map[int]int{500: 300, 502: 30} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &picky{status: status, fails: isBad}
				w := run(t, e.answer(t))
				failing := w.postIn(channels, "bad")
				w.post("a1")
				time.Sleep(20 * time.Second)
				require.Equal(t, []string{"a1"}, e.recover())
				time.Sleep(time.Minute)
				require.ElementsMatch(t, failing, e.take())
			})
		})
	}
}

// With a search for each of these channels, Bob's events would be dropped after five minutes.
func TestAMemberWhoseEventsHangInManyChannelsHoldsUpNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{fails: isBad, latency: 200 * time.Millisecond}
		w := run(t, e.answer(t))
		bob := func(id, channel string) { w.Publish(id, channel, "bob", Message{Payload: json.RawMessage("1")}) }
		failing := w.postIn(300, "bad")
		bob("1", "b")
		time.Sleep(requestTimeout + time.Second)
		require.Equal(t, []string{"1"}, e.take())

		bob("2", "c")
		w.post("cbad")
		bob("3", "c")
		bob("4", "b")
		time.Sleep(time.Second)
		require.Equal(t, []string{"2", "4"}, e.recover())

		time.Sleep(2 * requestTimeout) // too short for a request for each channel
		got := e.take()
		require.ElementsMatch(t, append(failing, "cbad", "3"), got)
		require.Less(t, slices.Index(got, "cbad"), slices.Index(got, "3"))
	})
}

func TestLaggingChannelsFitIntoAPush(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{status: http.StatusInternalServerError, fails: isBad}
		w := run(t, e.answer(t))
		for i := range 300 {
			w.Publish(fmt.Sprint(i, "bad"), fmt.Sprint(strings.Repeat("<", 197), i), "ann", Message{Payload: json.RawMessage("1")})
			w.post(fmt.Sprint("a", i))
		}
		time.Sleep(time.Minute)
		p, _ := w.journal.heartbeat()
		encoded, err := json.Marshal(p)
		require.NoError(t, err)
		require.InEpsilon(t, maxProgressBytes, len(encoded), 0.01)
		got := e.recover()
		time.Sleep(time.Minute)
		require.Len(t, append(got, e.take()...), 600)
	})
}

// With a request for each channel, a round would take longer than the time between its events.
func TestAllChannelsRecoverFromAnOutage(t *testing.T) {
	for name, tt := range map[string]struct {
		fails  func(id string) bool
		within int // rounds
	}{
		"of the endpoint":  {func(string) bool { return true }, 2},
		"of most channels": {func(id string) bool { return id[0] == 'r' }, 20},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const outage = 8 // rounds
				e := &picky{status: http.StatusInternalServerError, latency: 200 * time.Millisecond, fails: tt.fails}
				w := run(t, e.answer(t))
				var want, got []string
				for round := range outage + tt.within {
					if round == outage {
						got = e.recover()
					}
					want = append(append(want, w.postIn(100, fmt.Sprint(round))...), fmt.Sprint("a", round))
					w.post(want[len(want)-1])
					time.Sleep(5 * time.Second)
				}
				got = append(got, e.take()...)
				require.Len(t, got, len(want))
				require.ElementsMatch(t, want, got)
				require.Empty(t, w.Failing())
			})
		})
	}
}

func TestAChannelThatWorksAgainWaitsForNoneThatHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		blips := 1
		e := &picky{fails: func(id string) bool {
			if id == "z1" {
				blips--
				return blips >= 0
			}
			return isBad(id)
		}}
		w := run(t, e.answer(t))
		for _, channel := range "bcdef" {
			w.post(string(channel)+"bad", "a"+string(channel))
			time.Sleep(30 * time.Second)
		}
		e.take()
		w.post("z1")
		time.Sleep(time.Second)
		w.post("z2", "z3", "z4")
		time.Sleep(requestTimeout + time.Second)
		require.Equal(t, []string{"z1", "z2", "z3", "z4"}, e.take())
	})
}

func TestOnlyTheEventsOfAFailingChannelAreDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{status: http.StatusInternalServerError, fails: isBad}
		w := run(t, e.answer(t))
		w.post("abad", "b1", "b2")
		time.Sleep(retryFor - time.Minute)
		w.post("a1")
		time.Sleep(2 * time.Minute)
		require.Equal(t, []string{"b1", "b2", "a1"}, e.take())
		require.EqualValues(t, 1, metricsOf(w)["dropped"])
	})
}

// No other channel shows that the endpoint works.
func TestARefusedEventDoesNotBlockAQuietCluster(t *testing.T) {
	for name, tt := range map[string]struct {
		refused []string
		within  time.Duration
	}{
		"one":             {[]string{"abad"}, 10 * time.Second},
		"several":         {[]string{"a1bad", "a2bad", "a3bad"}, time.Minute},
		"in two channels": {[]string{"bbad", "abad"}, 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &picky{status: http.StatusBadRequest, fails: isBad}
				w := run(t, e.answer(t))
				w.post(append(tt.refused, "a4", "a5")...)
				time.Sleep(tt.within)
				require.Equal(t, []string{"a4", "a5"}, slices.Compact(e.take()))
				time.Sleep(time.Minute)
				require.EqualValues(t, len(tt.refused), metricsOf(w)["dropped"])
				require.Empty(t, w.Failing())
			})
		})
	}
}

func TestAnEndpointThatRefusesEverythingForAWhileLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{status: http.StatusNotFound, fails: func(string) bool { return true }}
		w := run(t, e.answer(t))
		w.post("a1", "a2", "a3", "a4")
		time.Sleep(3 * time.Minute)
		require.Empty(t, e.recover())
		time.Sleep(time.Minute)
		require.Equal(t, []string{"a1", "a2", "a3", "a4"}, e.take())
	})
}

func TestAnEndpointThatStopsRefusingEverythingGetsEventsInOrder(t *testing.T) {
	for refusals := range int64(12) {
		synctest.Test(t, func(t *testing.T) {
			var e picky
			var requests atomic.Int64
			w := run(t, func(body []byte, header http.Header) (int, error) {
				if requests.Add(1) <= refusals {
					return http.StatusNotFound, nil
				}
				return e.answer(t)(body, header)
			})
			w.post("a1", "a2", "a3", "a4")
			time.Sleep(3 * time.Minute)
			require.Equal(t, []string{"a1", "a2", "a3", "a4"}, e.take(), "after %d refusals", refusals)
		})
	}
}

func TestABusyChannelHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{each: 15 * time.Millisecond}
		w := run(t, e.answer(t))
		var want []string
		for i := range 5000 {
			want = append(want, fmt.Sprint("a", i))
			w.post(want[i])
			time.Sleep(5 * time.Millisecond)
		}
		got := e.take()
		w.post("b1")
		time.Sleep(2 * gather)
		got = append(got, e.take()...)
		require.Contains(t, got, "b1")
		time.Sleep(2 * time.Minute)
		require.Equal(t, want, slices.DeleteFunc(append(got, e.take()...), func(id string) bool { return id == "b1" }))
	})
}

// No single channel takes much of a request's time.
func TestAMemberWhoIsBusyInManyChannelsHoldsUpNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{each: 15 * time.Millisecond}
		w := run(t, e.answer(t))
		w.post("a1")
		want := []string{"a1", "bob"}
		for round := range 80 {
			time.Sleep(time.Second / 2)
			want = append(want, w.postIn(80, fmt.Sprint(round))...)
		}
		w.Publish("bob", "b", "bob", Message{Payload: json.RawMessage("1")})
		time.Sleep(2 * gather)
		got := e.take()
		require.True(t, slices.Contains(got, "bob"))
		time.Sleep(2 * time.Minute)
		require.Equal(t, slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(append(got, e.take()...))))
	})
}

func TestTheNextLeaderKnowsTheLaggingChannels(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, n := &picky{status: http.StatusInternalServerError, fails: isBad}, new(network)
		first := n.start(t, e.answer(t))
		synctest.Wait()
		n.start(t, e.answer(t))
		time.Sleep(2 * beat)
		first.post("abad", "b1", "a1", "b2")
		time.Sleep(10 * time.Second)
		first.stop()
		require.Equal(t, []string{"b1", "b2"}, e.recover())
		time.Sleep(time.Minute)
		require.Equal(t, []string{"abad", "a1"}, e.take())
	})
}

// Requests fail at random, while channels fall behind and catch up, and the leader changes.
func TestNoEventIsLostOrOvertakenWhileRequestsFail(t *testing.T) {
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			posts, failures := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
			e := &picky{status: 500 + 2*int(seed%2), each: 20 * time.Millisecond}
			e.fails = func(string) bool { return failures.IntN(6) == 0 }
			if seed >= 16 { // the member is a suspect now and then
				e.latency = 2 * time.Second
			}
			if seed%5 == 4 {
				e.status = 0
			}
			n := new(network)
			leader := n.start(t, e.answer(t))
			want, got := make(map[string][]string), make(map[string][]string)
			for i := range 200 {
				if i == 100 {
					next := n.start(t, e.answer(t))
					time.Sleep(2 * beat)
					leader.stop()
					leader = next
				}
				id := fmt.Sprintf("%c%d", 'a'+posts.IntN(4+int(seed)), i)
				want[id[:1]] = append(want[id[:1]], id)
				leader.postAs(fmt.Sprint("member", posts.IntN(1+int(seed%7))), id[:1], id)
				time.Sleep(time.Duration(posts.IntN(2)) * time.Second / 4)
			}
			all := e.recover()
			time.Sleep(2 * time.Minute)
			all = append(all, e.take()...)
			for _, id := range all {
				if !slices.Contains(got[id[:1]], id) { // the next leader can repeat a request
					got[id[:1]] = append(got[id[:1]], id)
				}
			}
			require.Equal(t, want, got, "seed %d", seed)
			require.Less(t, len(all), 220, "seed %d: events are repeated", seed)
		})
	}
}

func TestAFailingChannelGetsNoOtherRepeatedAfterAPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, n := &picky{status: http.StatusInternalServerError, fails: isBad}, new(network)
		first := n.start(t, e.answer(t))
		synctest.Wait()
		n.start(t, e.answer(t))
		time.Sleep(2 * beat)
		first.post("abad", "b1", "b2")
		time.Sleep(2 * beat)
		first.isCut.Store(true)
		time.Sleep(2 * silence)
		first.isCut.Store(false)
		time.Sleep(2 * silence)
		require.Equal(t, []string{"b1", "b2"}, e.take())
	})
}

func TestAStoppingGatewayDeliversTheChannelsThatWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{status: http.StatusInternalServerError, fails: isBad}
		w := run(t, e.answer(t))
		w.post("abad", "b1")
		time.Sleep(time.Second)
		w.post("b2")
		begin := time.Now()
		w.stop()
		require.Less(t, time.Since(begin), settleTime)
		require.Equal(t, []string{"b1", "b2"}, e.take())
	})
}

func TestDeletedMessagesLeaveAFailingChannel(t *testing.T) {
	for deleted, want := range map[string][]string{"abad": {"a1", "a2"}, "a1": {"a2"}} {
		synctest.Test(t, func(t *testing.T) {
			e := &picky{status: http.StatusBadRequest, fails: isBad}
			w := run(t, e.answer(t))
			w.post("abad", "a1", "a2")
			time.Sleep(time.Second)
			w.Forget(deleted)
			time.Sleep(time.Minute)
			require.Equal(t, want, slices.Compact(e.take()))
			require.Empty(t, w.Failing())
		})
	}
}
