package webhooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/internal/meter"
)

// A transport is an endpoint without a network. It gets the request's headers, and can set those of
// the response. If the status is 0, it never responds.
type transport func(body []byte, header http.Header) (status int, err error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	recorder := httptest.NewRecorder()
	maps.Copy(recorder.Header(), r.Header)
	status, err := f(body, recorder.Header())
	if err != nil {
		return nil, err
	}
	if status == 0 || errors.Is(context.Cause(r.Context()), context.DeadlineExceeded) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	recorder.WriteHeader(status)
	return recorder.Result(), nil
}

// run starts a single gateway with one endpoint, until the test ends.
func run(t *testing.T, endpoint transport) *node {
	t.Helper()
	n := new(network).start(t, endpoint)
	synctest.Wait() // now it leads
	return n
}

// metricsOf returns the metrics of the only endpoint.
func metricsOf(w *node) map[string]float64 {
	found, values := make(chan prometheus.Metric, 4), make(map[string]float64)
	meter.Reader(w.scrape).Collect(found)
	for _, name := range []string{"delivered", "dropped", "failures", "delay"} {
		var m dto.Metric
		_ = (<-found).Write(&m)
		values[name] = m.GetCounter().GetValue() + m.GetGauge().GetValue()
		for _, label := range m.GetLabel() {
			if label.GetValue() != map[string]string{"result": name, "webhook": "shop.example"}[label.GetName()] {
				values[name] = -1
			}
		}
	}
	return values
}

func eventsIn(t *testing.T, body []byte) []Event {
	t.Helper()
	var request struct{ Events []Event }
	require.NoError(t, json.Unmarshal(body, &request))
	return request.Events
}

func TestEventsOutlastAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var attempts []time.Duration
		var works atomic.Bool
		begin := time.Now()
		w := run(t, func(body []byte, _ http.Header) (int, error) {
			if works.Load() {
				return http.StatusNoContent, nil
			}
			if len(eventsIn(t, body)) > 0 {
				attempts = append(attempts, time.Since(begin))
			}
			return 0, errors.New("connection refused")
		})
		w.Publish("early", "r", "ann", Message{Type: "m", Payload: json.RawMessage("1")})
		time.Sleep(4 * time.Minute)
		synctest.Wait()
		w.Publish("late", "r", "ann", Message{Type: "m", Payload: json.RawMessage("2")})
		want := overview.Webhook{Name: "shop.example", Since: begin.Add(gather), Error: "connection refused"}
		require.Equal(t, want, w.Failing()[0], "without the URL")
		require.Equal(t, map[string]float64{
			"delivered": 0, "dropped": 0, "failures": float64(len(attempts)), "delay": 240,
		}, metricsOf(w))
		time.Sleep(3 * time.Hour)
		synctest.Wait()
		works.Store(true)
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Empty(t, w.Failing())
		s := w.senders[0]
		require.Equal(t, map[string]float64{
			"delivered": 2, "dropped": 0, "failures": float64(len(attempts)), "delay": 0,
		}, metricsOf(w))
		require.Empty(t, s.failure())
		log := w.log.String()
		require.Equal(t, 1, strings.Count(log, `msg="webhook failed" webhook=shop.example error="connection refused"`), log)
		require.Equal(t, 1, strings.Count(log, `msg="webhook works again" webhook=shop.example after=3h4m`), log)
		for i, seconds := range []float64{0, 0.5, 1.5, 3.5, 5.5, 7.5} {
			require.InDelta(t, seconds, attempts[i].Seconds(), 1, "%v", attempts)
		}
		require.Less(t, attempts[len(attempts)-1]-attempts[len(attempts)-2], 31*time.Second)
	})
}

// An endpoint that refuses some events soon gets the others.
func TestBadEventsDoNotBlockTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []string
		requests, refusals := 0, make(map[string]int)
		var mu sync.Mutex // lanes send at the same time
		w := run(t, func(body []byte, _ http.Header) (int, error) {
			mu.Lock()
			defer mu.Unlock()
			requests++
			if strings.Contains(string(body), `"id":"bad`) {
				if events := eventsIn(t, body); len(events) == 1 {
					refusals[events[0].ID]++
				}
				return http.StatusBadRequest, nil
			}
			for _, e := range eventsIn(t, body) {
				got = append(got, e.ID)
			}
			return http.StatusOK, nil
		})
		var want []string
		for i := range 100 {
			id := fmt.Sprint("m", i)
			if i == 50 || i == 51 {
				id = fmt.Sprint("bad", i)
			} else {
				want = append(want, id)
			}
			w.Publish(id, fmt.Sprint("r", i%3), "ann", Message{Payload: json.RawMessage("1")})
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Equal(t, uint64(2), w.senders[0].dropped.Load())
		require.ElementsMatch(t, want, got)
		require.Equal(t, map[string]int{"bad50": maxRefusals, "bad51": maxRefusals}, refusals, "each gets a few attempts")
		require.Less(t, requests, 70, "requests grow again after the failure")
	})
}

// Only some statuses mean that an endpoint will never accept an event. After others, the event is
// sent again, even if the endpoint accepts those of other channels.
func TestWhichStatusesRefuseAnEvent(t *testing.T) {
	require.False(t, refuses(&statusError{code: http.StatusForbidden, retryAfter: "5"}), "the endpoint says that it is temporary")
	for status, refuses := range map[int]bool{
		400: true, 401: true, 403: true, 404: true, 409: true, 413: true, 422: true,
		302: false, 408: false, 410: false, 425: false, 429: false, 500: false, 502: false, 503: false, 504: false, 0: false,
	} {
		t.Run(strconv.Itoa(status), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got []string
				failures := 0
				var mu sync.Mutex // lanes send at the same time
				w := run(t, func(body []byte, _ http.Header) (int, error) {
					mu.Lock()
					defer mu.Unlock()
					if e := eventsIn(t, body)[0]; e.ID != "late" || failures >= 6 {
						got = append(got, e.ID)
						return http.StatusOK, nil
					}
					failures++
					if status == 0 {
						return 0, errors.New("connection refused")
					}
					return status, nil
				})
				w.Publish("late", "a", "ann", Message{Payload: json.RawMessage("1")})
				w.Publish("other", "b", "ann", Message{Payload: json.RawMessage("1")})
				time.Sleep(2 * time.Minute)
				synctest.Wait()
				switch {
				case refuses:
					require.Equal(t, []string{"other"}, got)
				case status == http.StatusGone:
					require.Empty(t, got)
				case status == http.StatusTooManyRequests:
					require.ElementsMatch(t, []string{"late", "other"}, got)
				default:
					require.Equal(t, []string{"other", "late"}, got)
				}
				require.Equal(t, refuses, w.senders[0].dropped.Load() == 1)
			})
		})
	}
}

// Each request has its own ID, which stays the same when the request is repeated. Endpoints that
// don't respond block the events for 10 seconds.
func TestRequestIDs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ids []string
		var at []time.Time
		w := run(t, func(body []byte, header http.Header) (int, error) {
			if len(eventsIn(t, body)) == 0 {
				return http.StatusOK, nil
			}
			ids, at = append(ids, header.Get("Webhook-Id")), append(at, time.Now())
			if len(ids) <= 2 {
				return 0, nil
			}
			return http.StatusOK, nil
		})
		w.say("a")
		time.Sleep(time.Second)
		w.say("b")
		w.say("c")
		w.say("d")
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Equal(t, []string{ids[0], ids[0], ids[0]}, ids[:3])
		for _, second := range []string{"b", "c"} {
			require.NoError(t, w.senders[0].send(t.Context(), []Event{{ID: "a"}, {ID: second}}))
		}
		require.Len(t, slices.Compact(slices.Sorted(slices.Values(ids))), len(ids)-2)
		require.Equal(t, requestTimeout+firstRetry, at[1].Sub(at[0]))
		require.Equal(t, requestTimeout+2*firstRetry, at[2].Sub(at[1]))
	})
}

// A request has up to 500 events. One that a stopping gateway cancels is not a failure.
func TestBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sizes []int
		w := run(t, func(body []byte, _ http.Header) (int, error) {
			if sizes = append(sizes, len(eventsIn(t, body))); len(sizes) < 4 {
				return http.StatusOK, nil
			}
			return 0, nil
		})
		require.True(t, w.Wants(settings.ClientEvent, "r"))
		for i := range 2*maxBatch + 1 {
			w.say(strconv.Itoa(i))
		}
		time.Sleep(time.Second)
		w.say("late")
		w.stop()
		require.Equal(t, []int{maxBatch, maxBatch, 1, 1}, sizes)
		require.NotContains(t, w.log.String(), "webhook failed")
	})
}

// An endpoint that recovers just after a refusal gets the event.
func TestEndpointRecoversAfterARefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []string
		var mu sync.Mutex // lanes send at the same time
		w := run(t, func(body []byte, _ http.Header) (int, error) {
			mu.Lock()
			defer mu.Unlock()
			e := eventsIn(t, body)[0]
			if e.ID == "first" && len(got) == 0 {
				return http.StatusNotFound, nil
			}
			got = append(got, e.ID)
			return http.StatusOK, nil
		})
		w.Publish("first", "a", "ann", Message{Payload: json.RawMessage("1")})
		w.Publish("second", "b", "ann", Message{Payload: json.RawMessage("1")})
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Equal(t, []string{"second", "first"}, got)
		require.Zero(t, w.senders[0].dropped.Load())
		require.EqualValues(t, 2, w.senders[0].delivered.Load())
	})
}

// An endpoint that refuses everything may be broken.
func TestRefusedEventsStayUntilTheEndpointAcceptsAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := &picky{status: http.StatusNotFound, fails: func(string) bool { return true }}
		w := run(t, e.answer(t))
		w.Publish("first", "a", "ann", Message{Payload: json.RawMessage("1")})
		w.Publish("second", "b", "ann", Message{Payload: json.RawMessage("1")})
		time.Sleep(time.Minute)
		require.Empty(t, e.recover())
		time.Sleep(time.Minute)
		require.ElementsMatch(t, []string{"first", "second"}, e.recover())
	})
}

// Edits and deletions are only reported to webhooks that want them, and without a delay.
func TestChangesAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []Event
		w := run(t, func(body []byte, _ http.Header) (int, error) {
			got = append(got, eventsIn(t, body)...)
			return http.StatusOK, nil
		})
		w.senders[0].wants = only(settings.MessageDeleted, "r")
		w.Change(Event{Type: settings.MessageDeleted, Channel: "other", MID: "m"})
		w.Change(Event{Type: settings.MessageEdited, Channel: "r", MID: "m"})
		require.Empty(t, w.journal.records)
		w.Change(Event{Type: settings.MessageDeleted, Channel: "r", MID: "m"})
		sent := time.Now().UnixMilli()
		time.Sleep(2 * gather)
		synctest.Wait()
		require.Equal(t, []Event{{ID: "e1", Type: settings.MessageDeleted, Channel: "r", MID: "m", TS: sent}}, got)
	})
}

func TestEndpointsAskForAPause(t *testing.T) {
	for name, tt := range map[string]struct {
		status     int
		retryAfter func() string
		want       time.Duration
	}{
		"seconds":       {429, func() string { return "120" }, 2 * time.Minute},
		"a date":        {503, func() string { return time.Now().Add(2 * time.Minute).UTC().Format(http.TimeFormat) }, 2 * time.Minute},
		"for good":      {503, func() string { return "4000000000" }, time.Hour},
		"a late date":   {503, func() string { return "Fri, 31 Dec 2100 23:59:59 GMT" }, time.Hour},
		"a past date":   {503, func() string { return "Fri, 31 Dec 1999 23:59:59 GMT" }, firstRetry},
		"no time":       {503, func() string { return "soon" }, firstRetry},
		"a short time":  {503, func() string { return "0" }, firstRetry},
		"gone":          {410, func() string { return "" }, time.Hour},
		"not this time": {400, func() string { return "5" }, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var attempts []time.Time
				w := run(t, func(_ []byte, header http.Header) (int, error) {
					attempts = append(attempts, time.Now())
					if len(attempts) > 1 {
						return http.StatusOK, nil
					}
					header.Set("Retry-After", tt.retryAfter())
					return tt.status, nil
				})
				w.Publish("m", "a", "ann", Message{Payload: json.RawMessage("1")})
				time.Sleep(time.Hour + time.Minute)
				w.Publish("later", "a", "ann", Message{Payload: json.RawMessage("1")})
				time.Sleep(time.Second)
				synctest.Wait()
				require.GreaterOrEqual(t, len(attempts), 2)
				pause := attempts[1].Sub(attempts[0])
				if tt.want < time.Hour {
					require.Equal(t, tt.want, pause.Round(time.Second/2))
				} else { // by then, the first event is dropped
					require.GreaterOrEqual(t, pause, time.Hour)
				}
			})
		})
	}
}

func TestRequestsOfAStandaloneGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var bodies []string
		w := (&network{standalone: true}).start(t, func(body []byte, header http.Header) (int, error) {
			require.Subset(t, header, http.Header{
				"Content-Type": {"application/json"}, "User-Agent": {"Starling"},
				"Webhook-Timestamp": {fmt.Sprint(time.Now().Unix())},
			})
			bodies = append(bodies, string(body))
			return http.StatusOK, nil
		})
		synctest.Wait()
		now := time.Now().UnixMilli()
		w.Observe("r", "ann", true)
		w.Publish("m1", "r", "ann", Message{Type: "chat", Payload: json.RawMessage(`{"n":1}`), Connection: "c1"})
		w.say("deleted")
		w.Forget("deleted")
		time.Sleep(2 * gather)
		synctest.Wait()
		require.Len(t, bodies, 1)
		require.JSONEq(t, fmt.Sprintf(`{"events": [
			{"id": "e1", "type": "member_added", "channel": "r", "member": "ann", "ts": %[1]d},
			{"id": "m1", "type": "client_event", "channel": "r", "member": "ann", "ts": %[1]d,
				"message": {"type": "chat", "payload": {"n": 1}, "connection": "c1"}}]}`, now), bodies[0])
		require.EqualValues(t, 2, metricsOf(w)["delivered"])
		_, err := w.opts.Registerer.(prometheus.Gatherer).Gather()
		require.NoError(t, err)
		require.True(t, w.opts.Registerer.Unregister(meter.Reader(w.scrape)), "the metrics are registered")
	})
}

// Pusher's receivers can refuse old requests by the time in the body.
func TestPusherRequestsHaveTheirTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got struct {
			TimeMs int64 `json:"time_ms"`
		}
		w := run(t, func(body []byte, _ http.Header) (int, error) { return http.StatusOK, json.Unmarshal(body, &got) })
		s := w.senders[0]
		s.target.Format = Pusher(auth.NewApp(settings.PusherApp{}, func() [][]byte { return [][]byte{{1}} }))
		require.NoError(t, s.send(t.Context(), make([]Event, 1)))
		require.Equal(t, time.Now().UnixMilli(), got.TimeMs)
	})
}

// Only targets that allow it reach this machine. Errors never have the URL's token.
func TestTargetsAreChecked(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	for want, target := range map[string]Target{
		"endpoint returned 404": {URL: server.URL + "/s3cret", Private: true},
		"not a public address":  {URL: server.URL + "/s3cret"},
		"invalid URL escape":    {URL: server.URL + "/s3cret%zz"},
	} {
		target.Format = Native(func() [][]byte { return nil })
		err := newSender(&Options{}, &target).send(t.Context(), make([]Event, 1))
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "s3cret")
	}
}
