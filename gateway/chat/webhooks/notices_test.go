package webhooks

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// sendNotices stands in for the table, with a notice for each of the members "0", "1" and so on. It
// makes one request at a time, until all notices are done or the time is over.
func sendNotices(t *testing.T, s *sender, members int, limit time.Duration) {
	t.Helper()
	n, m := newNotices(s.hook, s.endpoint), &message.Message{Payload: []byte("1")}
	attempts, due := make(map[Recipient]int), make(map[Recipient]time.Time)
	for i := range members {
		to := Recipient{Member: strconv.Itoa(i)}
		due[to] = time.Now()
		n.Push(to, "room", 0)
	}
	for begin := time.Now(); len(due) > 0 && time.Since(begin) < limit; {
		for to, at := range due {
			if time.Until(at) <= 0 {
				n.Push(to, "room", attempts[to])
			}
		}
		r, _ := n.Next()
		if r == nil {
			time.Sleep(shortPause)
			continue
		}
		for _, to := range r.Recipients {
			r.Add(&Notice{Recipient: to, First: m, Last: m, Attempts: attempts[to]})
		}
		require.True(t, n.Begin(r))
		n.Send(t.Context(), r)
		n.Finish(r)
		for _, notice := range r.notices {
			attempts[notice.Recipient], due[notice.Recipient] = notice.Attempts, time.Now().Add(notice.Backoff)
			if notice.IsDone {
				delete(due, notice.Recipient)
			}
		}
	}
}

func TestNoticesFitIntoWhatAnEndpointCanTake(t *testing.T) {
	for name, tt := range map[string]struct {
		each, latency time.Duration
		most          int
		within        time.Duration
	}{
		"slow e-mails":  {each: 250 * time.Millisecond, most: maxBatch, within: 115 * time.Second},
		"slow requests": {latency: time.Second, most: maxBatch, within: 10 * time.Second},
		"small bodies":  {most: 20, within: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				handled := 0
				s := run(t, func(body []byte, _ http.Header) (int, error) {
					n := len(eventsIn(t, body))
					if n > tt.most {
						return http.StatusRequestEntityTooLarge, nil
					}
					took := tt.latency + time.Duration(n)*tt.each
					require.Less(t, took, requestTimeout/2)
					time.Sleep(took)
					handled += n
					return http.StatusOK, nil
				}).senders[0]
				begin := time.Now()
				sendNotices(t, s, 450, time.Hour)
				require.Equal(t, 450, handled)
				require.LessOrEqual(t, time.Since(begin), tt.within)
			})
		})
	}
}

func TestNoticesAreSentSinglyAfterATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sizes []int
		s := run(t, func(body []byte, _ http.Header) (int, error) {
			sizes = append(sizes, len(eventsIn(t, body)))
			return 0, nil
		}).senders[0]
		sendNotices(t, s, 100, time.Minute)
		require.Equal(t, []int{firstNotices, 1}, slices.Compact(sizes))
	})
}

// A bouncing endpoint names the notices of the members whose digits it contains as failed.
type bouncing string

func (b bouncing) RoundTrip(r *http.Request) (*http.Response, error) {
	var request struct{ Events []Event }
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return nil, err
	}
	var failed []string
	response := httptest.NewRecorder()
	for _, e := range request.Events {
		if strings.Contains(string(b), e.Member) {
			failed = append(failed, e.ID)
			response.WriteHeader(http.StatusInternalServerError)
		}
	}
	err := json.NewEncoder(response).Encode(map[string][]string{"failed": failed})
	return response.Result(), err
}

func TestNoticesAreOnlyGivenUpWhileTheEndpointWorks(t *testing.T) {
	for name, tt := range map[string]struct {
		failing bouncing
		after   time.Duration
		dropped int
	}{
		"some recipients fail":   {"023", 35 * time.Second, 3},
		"but not for long":       {"023", 29 * time.Second, 0},
		"an outage":              {"01234", 10 * time.Minute, 0},
		"an outage from halfway": {"234", 10 * time.Minute, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := run(t, nil)
				w.senders[0].client.Transport = tt.failing
				sendNotices(t, w.senders[0], 5, tt.after)
				require.EqualValues(t, tt.dropped, metricsOf(w)["dropped"])
				require.EqualValues(t, 5-len(tt.failing), metricsOf(w)["delivered"])
			})
		})
	}
}
