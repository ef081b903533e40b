package webhooks

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// The endpoint fails for one event. It works for two minutes at a time, between outages of an hour.
func TestOnlyTheTimeInWhichAnEndpointWorksCountsAgainstAnEvent(t *testing.T) {
	for name, emptyStatus := range map[string]int{"empty requests": http.StatusOK, "other events": http.StatusBadRequest} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var isDown atomic.Bool
				e := &picky{status: http.StatusInternalServerError, fails: isBad}
				w := run(t, func(body []byte, header http.Header) (int, error) {
					switch {
					case isDown.Load():
						return http.StatusBadGateway, nil
					case len(eventsIn(t, body)) == 0:
						return emptyStatus, nil
					}
					return e.answer(t)(body, header)
				})
				w.post("abad", "a1")
				for round := range 3 {
					require.NotContains(t, e.take(), "a1", "round %d", round)
					isDown.Store(true)
					time.Sleep(time.Hour)
					isDown.Store(false)
					for range 24 {
						if emptyStatus != http.StatusOK {
							w.post("b")
						}
						time.Sleep(5 * time.Second)
					}
				}
				require.Contains(t, e.take(), "a1")
				require.EqualValues(t, 1, metricsOf(w)["dropped"])
			})
		})
	}
}

func TestAPauseThatTheEndpointAsksForDropsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{status: http.StatusGone, fails: func(string) bool { return true }}
		w := run(t, e.answer(t))
		w.post("a1")
		time.Sleep(time.Minute)
		e.recover()
		time.Sleep(time.Hour)
		require.Equal(t, []string{"a1"}, e.take())
	})
}

func TestOneWebhooksOutageNeitherKeepsNorDropsAnothersEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		away, e := &inbox{down: true}, &picky{status: http.StatusInternalServerError, fails: isBad}
		net := &network{more: map[string]transport{"away": away.receive(t)}}
		leader := net.start(t, e.answer(t))
		synctest.Wait()
		net.start(t, e.answer(t))
		leader.post("abad", "a1")
		time.Sleep(retryFor + time.Minute)
		require.Equal(t, []string{"a1"}, e.take())

		leader.crash()
		e.recover()
		away.setDown(false)
		require.Equal(t, []string{"abad", "a1"}, away.take(time.Minute))
		require.Empty(t, e.take(), "the next leader knows what was dropped")
	})
}
