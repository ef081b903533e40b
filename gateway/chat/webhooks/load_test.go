package webhooks

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// A backend handles requests as our packages do, with realistic delays. It finishes those that have
// timed out, too.
type backend struct {
	// worker is nil if it handles requests concurrently.
	worker        chan struct{}
	latency, each time.Duration
	// eve is how long an e-mail to that member takes, and eveFails whether it then fails.
	eve      time.Duration
	eveFails bool
	handling sync.WaitGroup

	mu sync.Mutex
	// status replaces the handler unless it returns 200. 0 refuses the connection.
	status func() int
	// waiting has the time of each event that has not arrived, and delays those of the others.
	waiting map[string]time.Time
	delays  []time.Duration
	repeats int
	// sharedWithEve counts the requests that had events of both Eve and others.
	sharedWithEve int
}

// onBothBackends runs a test with a concurrent backend, and with one that has a single worker.
func onBothBackends(t *testing.T, name string, test func(*testing.T, *backend, *node)) {
	t.Helper()
	for _, kind := range []string{"concurrent", "one worker"} {
		t.Run(name+"/"+kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := &backend{latency: 200 * time.Millisecond, waiting: make(map[string]time.Time)}
				if kind == "one worker" {
					b.worker = make(chan struct{}, 1)
				}
				t.Cleanup(b.handling.Wait)
				w := run(t, nil)
				w.senders[0].client.Transport = b
				test(t, b, w)
			})
		})
	}
}

func (b *backend) setStatus(status func() int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.status = status
}

func (b *backend) RoundTrip(r *http.Request) (*http.Response, error) {
	var request struct{ Events []Event }
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		return nil, err
	}
	response, done := httptest.NewRecorder(), make(chan struct{})
	b.mu.Lock()
	if b.status != nil {
		response.Code = b.status()
	}
	isEve := func(e Event) bool { return e.Member == "eve" }
	if slices.ContainsFunc(request.Events, isEve) && len(slices.DeleteFunc(slices.Clone(request.Events), isEve)) > 0 {
		b.sharedWithEve++
	}
	b.mu.Unlock()
	if response.Code == 0 {
		return nil, errors.New("connection refused")
	}
	b.handling.Go(func() {
		defer close(done)
		b.handle(response, request.Events)
	})
	select {
	case <-done:
		return response.Result(), nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

func (b *backend) handle(response *httptest.ResponseRecorder, events []Event) {
	if b.worker != nil {
		b.worker <- struct{}{}
		defer func() { <-b.worker }()
	}
	time.Sleep(b.latency)
	if response.Code != http.StatusOK {
		return
	}
	var failed []string
	for _, e := range events {
		if e.Member != "eve" {
			time.Sleep(b.each)
			b.arrive(e)
			continue
		}
		time.Sleep(b.eve)
		if b.eveFails {
			failed = append(failed, e.ID)
			response.WriteHeader(http.StatusInternalServerError)
		}
	}
	_ = json.NewEncoder(response).Encode(map[string][]string{"failed": failed})
}

func (b *backend) arrive(e Event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	id := e.ID
	if e.First != nil {
		id = e.Member
	}
	if since, found := b.waiting[id]; found {
		b.delays = append(b.delays, time.Since(since))
		delete(b.waiting, id)
	} else {
		b.repeats++
	}
}

// oldest returns the age of the oldest event that has not arrived.
func (b *backend) oldest() (age time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, since := range b.waiting {
		age = max(age, time.Since(since))
	}
	return age
}

// finish waits for the remaining events, and returns the 99th percentile and the maximum of the
// delays.
func (b *backend) finish(t *testing.T) (p99, longest time.Duration) {
	t.Helper()
	time.Sleep(30 * time.Second)
	b.mu.Lock()
	defer b.mu.Unlock()
	missing := len(b.waiting)
	require.Zero(t, missing, "events have not arrived")
	slices.Sort(b.delays)
	p99, longest = b.delays[len(b.delays)*99/100], slices.Max(b.delays)
	t.Logf("p99 %s, longest %s, %d repeated", p99, longest, b.repeats)
	return p99, longest
}

// A load makes events of 40 members in many rooms, or notices for members in these rooms.
type load struct {
	backend *backend
	node    *node
	// table is nil for events.
	table  *table
	random *rand.Rand
	// rooms is 4,000 unless a test changes it.
	rooms, made int
}

func newLoad(t *testing.T, kind string, b *backend, w *node) *load {
	t.Helper()
	l := &load{backend: b, node: w, rooms: 4000, random: rand.New(rand.NewPCG(1, 2))}
	if kind == "notices" {
		l.table = startTable(t, w.senders[0])
	}
	return l
}

// run makes a number of events in each second.
func (l *load) run(perSecond, seconds int) {
	for range perSecond * seconds {
		l.made++
		id, room := strconv.Itoa(l.made), l.random.IntN(l.rooms)
		l.backend.mu.Lock()
		l.backend.waiting[id] = time.Now()
		l.backend.mu.Unlock()
		if l.table != nil {
			l.table.add(Recipient{Channel: fmt.Sprint("room", room), Member: id})
		} else {
			l.node.postAs(fmt.Sprint("member", room*40/l.rooms), fmt.Sprint("room", room), id)
		}
		time.Sleep(time.Second / time.Duration(perSecond))
	}
}

func TestPassingFailuresCauseNoBacklog(t *testing.T) {
	if testing.Short() {
		t.Skip("a long simulation")
	}
	for _, tt := range []struct {
		kind   string
		status int
		p99    time.Duration
	}{{"events", 503, 3900 * time.Millisecond}, {"events", 500, 8 * time.Second}, {"notices", 503, 3900 * time.Millisecond}} {
		onBothBackends(t, fmt.Sprint(tt.kind, "/", tt.status), func(t *testing.T, b *backend, w *node) {
			random := rand.New(rand.NewPCG(3, 4))
			b.setStatus(func() int {
				if random.IntN(10) == 0 {
					return tt.status
				}
				return http.StatusOK
			})
			newLoad(t, tt.kind, b, w).run(80, 120)
			p99, longest := b.finish(t)
			require.Less(t, p99, tt.p99)
			require.Less(t, longest, 30*time.Second)
		})
	}
}

func TestAllRoomsCatchUpAfterADeployment(t *testing.T) {
	if testing.Short() {
		t.Skip("a long simulation")
	}
	for _, kind := range []string{"events", "notices"} {
		for perSecond, statuses := range map[int][]int{0: {0, 404, 500, 503}, 1: {0, 404, 500, 503}, 80: {0, 500}} {
			for _, status := range statuses {
				onBothBackends(t, fmt.Sprint(kind, "/", status, "/", perSecond), func(t *testing.T, b *backend, w *node) {
					l := newLoad(t, kind, b, w)
					l.run(max(perSecond, 1), 3)
					b.setStatus(func() int { return status })
					l.run(max(perSecond, 1), 3)
					during := func(seconds int) {
						end := time.Now().Add(time.Duration(seconds) * time.Second)
						l.run(perSecond, seconds)
						time.Sleep(time.Until(end))
					}
					during(57)
					b.setStatus(nil)
					during(5)
					require.Less(t, b.oldest(), 3*time.Second)
					require.Zero(t, metricsOf(w)["dropped"])
				})
			}
		}
	}
}

func TestAllRoomsCatchUpAfterHalfOfTheRequestsHaveFailed(t *testing.T) {
	if testing.Short() {
		t.Skip("a long simulation")
	}
	for seed := range uint64(6) {
		onBothBackends(t, fmt.Sprint(seed), func(t *testing.T, b *backend, w *node) {
			l, random := newLoad(t, "events", b, w), rand.New(rand.NewPCG(seed, 4))
			l.rooms = 100
			l.run(80, 3)
			b.setStatus(func() int { return []int{http.StatusOK, http.StatusBadGateway}[random.IntN(2)] })
			l.run(80, 30)
			b.setStatus(nil)
			l.run(80, 5)
			require.Less(t, b.oldest(), 5*time.Second)
		})
	}
}

func TestAnOutageDoesNotCountAgainstANotice(t *testing.T) {
	for _, status := range []int{0, 404, 500, 503} {
		onBothBackends(t, strconv.Itoa(status), func(t *testing.T, b *backend, w *node) {
			l := newLoad(t, "notices", b, w)
			b.setStatus(func() int { return status })
			l.run(1, 2)
			time.Sleep(70 * time.Second)
			requests := 0
			b.setStatus(func() int { // one notice arrives, and the other fails three more times
				requests++
				if requests == 1 || requests > 4 {
					return http.StatusOK
				}
				return http.StatusServiceUnavailable
			})
			b.finish(t)
			require.Equal(t, 5, requests)
		})
	}
}

// The first notice has failed just before the outage, so it looks like a bad one.
func TestAnOutageDropsNoNoticeThatHasFailedBefore(t *testing.T) {
	onBothBackends(t, "404", func(t *testing.T, b *backend, w *node) {
		l, requests := newLoad(t, "notices", b, w), 0
		b.setStatus(func() int {
			requests++
			if requests == 2 {
				return http.StatusOK
			}
			return http.StatusNotFound
		})
		l.run(4, 1)
		time.Sleep(time.Minute)
		b.setStatus(nil)
		b.finish(t)
	})
}

func TestAnEmailThatHangsDelaysOthersByAtMost20Seconds(t *testing.T) {
	if testing.Short() {
		t.Skip("a long simulation")
	}
	for name, tt := range map[string]struct {
		eve   time.Duration
		fails bool
		// rooms is how many of Eve's rooms get a message at once.
		rooms int
	}{
		"fails":             {8 * time.Second, true, 1},
		"fails in 12 rooms": {8 * time.Second, true, 12},
		"succeeds":          {8 * time.Second, false, 12},
		"times out":         {time.Minute, true, 12},
	} {
		for _, perSecond := range []int{1, 8} {
			onBothBackends(t, fmt.Sprint(name, "/", perSecond), func(t *testing.T, b *backend, w *node) {
				b.latency, b.each, b.eve, b.eveFails = 20*time.Millisecond, 50*time.Millisecond, tt.eve, tt.fails
				if b.worker != nil { // it does nothing else meanwhile, and needs time to catch up
					b.eve = min(b.eve, map[int]time.Duration{1: 15 * time.Second, 8: requestTimeout}[perSecond])
				}
				l := newLoad(t, "notices", b, w)
				for round := range 40 {
					var rooms []Recipient
					for i := range tt.rooms {
						rooms = append(rooms, Recipient{Channel: fmt.Sprint("eve", round%12+i), Member: "eve"})
					}
					l.table.add(rooms...)
					l.run(perSecond, 5)
				}
				_, longest := b.finish(t)
				require.Less(t, longest, 20*time.Second)
			})
		}
	}
}

// A single worker does nothing else while it hangs. Eve's first notice shares its request.
func TestOthersWaitOnlyOnceForAnEmailThatOutlastsTheTimeout(t *testing.T) {
	for _, hang := range []time.Duration{15 * time.Second, 25 * time.Second, 30 * time.Second, 45 * time.Second} {
		onBothBackends(t, hang.String(), func(t *testing.T, b *backend, w *node) {
			b.latency, b.each, b.eve, b.eveFails = 20*time.Millisecond, 50*time.Millisecond, hang, true
			l := newLoad(t, "notices", b, w)
			l.run(2, 3)
			l.table.add(Recipient{Member: "ann"}, Recipient{Member: "eve"}, Recipient{Member: "bob"})
			l.run(2, 150)
			time.Sleep(b.eve)
			_, longest := b.finish(t)
			require.Less(t, longest, b.eve+3*time.Second)
			require.Equal(t, 1, b.sharedWithEve)
		})
	}
}

func TestAnEmailThatHangsInABurstCostsTheOthersOneTimeout(t *testing.T) {
	onBothBackends(t, "150 notices", func(t *testing.T, b *backend, w *node) {
		b.latency, b.each, b.eve, b.eveFails = 20*time.Millisecond, 50*time.Millisecond, time.Minute, true
		if b.worker != nil {
			b.eve = 8 * time.Second
		}
		var recipients []Recipient
		for i := range 150 {
			member := strconv.Itoa(i)
			b.waiting[member] = time.Now()
			recipients = append(recipients, Recipient{Member: member})
		}
		startTable(t, w.senders[0]).add(slices.Insert(recipients, 70, Recipient{Member: "eve"})...)
		_, longest := b.finish(t)
		require.Less(t, longest, 20*time.Second)
	})
}

func TestAMemberOfManyRoomsGetsNoticesInLargeRequests(t *testing.T) {
	onBothBackends(t, "1000 rooms", func(t *testing.T, _ *backend, w *node) {
		var rooms []Recipient
		for i := range 1000 {
			rooms = append(rooms, Recipient{Channel: strconv.Itoa(i), Member: "support"})
		}
		tb := startTable(t, w.senders[0])
		tb.add(rooms...)
		time.Sleep(3 * time.Second)
		require.True(t, tb.isEmpty())
	})
}
