package webhooks

import (
	"context"
	"encoding/json"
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

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
)

// A table stands in for the database and the notifier of the package rooms.
type table struct {
	mu      sync.Mutex
	notices *Notices
	rows    map[Recipient]bool
	wake    chan struct{}
}

// startTable sends notices to a sender's endpoint until the test ends.
func startTable(t *testing.T, s *sender) *table {
	t.Helper()
	tb := &table{notices: newNotices(s.hook, s.endpoint), rows: make(map[Recipient]bool), wake: make(chan struct{}, 1)}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for t.Context().Err() == nil {
			select {
			case <-tb.sendAll(t.Context(), &running):
			case <-tb.wake:
			case <-time.After(time.Second):
			}
		}
	})
	return tb
}

func (tb *table) sendAll(ctx context.Context, running *sync.WaitGroup) <-chan time.Time {
	tb.mu.Lock()
	defer tb.mu.Unlock()
	for {
		r, next := tb.notices.Next()
		if r == nil {
			return next
		}
		for _, to := range r.Recipients {
			m := &message.Message{MID: to.Channel, Payload: []byte("1")}
			r.Add(&Notice{Recipient: to, First: m, Last: m})
		}
		tb.notices.Begin(r)
		running.Go(func() {
			defer sleep.Wake(tb.wake)
			tb.notices.Send(ctx, r)
			tb.mu.Lock()
			defer tb.mu.Unlock()
			tb.notices.Finish(r)
			for _, notice := range r.notices {
				if notice.IsDone {
					delete(tb.rows, notice.Recipient)
				}
			}
		})
	}
}

// add is a pass that finds some recipients.
func (tb *table) add(recipients ...Recipient) {
	tb.mu.Lock()
	defer tb.mu.Unlock()
	for _, to := range recipients {
		tb.rows[to] = true
		tb.notices.Push(to, to.Channel, 0)
	}
	sleep.Wake(tb.wake)
}

func (tb *table) isEmpty() bool {
	tb.mu.Lock()
	defer tb.mu.Unlock()
	return len(tb.rows) == 0
}

// sendNotices sends a notice to each of the members "0", "1" and so on. It returns when all are
// done or the time is over.
func sendNotices(t *testing.T, s *sender, members int, limit time.Duration) {
	t.Helper()
	recipients := make([]Recipient, members)
	for i := range recipients {
		recipients[i].Member = strconv.Itoa(i)
	}
	tb := startTable(t, s)
	tb.add(recipients...)
	for begin := time.Now(); !tb.isEmpty() && time.Since(begin) < limit; {
		time.Sleep(shortPause)
		synctest.Wait()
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
				var handled atomic.Int64
				s := run(t, func(body []byte, _ http.Header) (int, error) {
					n := len(eventsIn(t, body))
					if n > tt.most {
						return http.StatusRequestEntityTooLarge, nil
					}
					took := tt.latency + time.Duration(n)*tt.each
					require.Less(t, took, requestTimeout/2)
					time.Sleep(took)
					handled.Add(int64(n))
					return http.StatusOK, nil
				}).senders[0]
				begin := time.Now()
				sendNotices(t, s, 450, time.Hour)
				require.EqualValues(t, 450, handled.Load())
				require.LessOrEqual(t, time.Since(begin), tt.within)
			})
		})
	}
}

func TestNoticesAreSentSinglyAfterATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sizes []int
		var mu sync.Mutex
		s := run(t, func(body []byte, _ http.Header) (int, error) {
			mu.Lock()
			defer mu.Unlock()
			sizes = append(sizes, len(eventsIn(t, body)))
			return 0, nil
		}).senders[0]
		sendNotices(t, s, 100, time.Minute)
		mu.Lock()
		defer mu.Unlock()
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
