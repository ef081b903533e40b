package loadtest

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/client"
)

// connections records the connections of one client since the beginning of a measurement.
type connections struct {
	mu       sync.Mutex
	lost     time.Time // when the connection was lost; zero while connected
	broke    int
	first    time.Time // first break
	moved    time.Time // latest connection that replaced one that still worked
	asked    bool      // to move
	arrivals []arrival
	outages  []time.Duration
	reasons  []string // log messages of the client
	// recovered and unrecovered count the answers to joins with an offset.
	recovered, unrecovered int
}

// arrival is a new connection.
type arrival struct {
	at      time.Time
	gateway string
}

// note handles a status of the client. Calls must not overlap.
func (t *connections) note(s client.Status) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch s.State {
	case client.StateConnected:
		t.arrivals = append(t.arrivals, arrival{time.Now(), s.Gateway})
		if t.lost.IsZero() {
			t.moved = time.Now()
		} else {
			t.outages = append(t.outages, time.Since(t.lost))
			t.lost = time.Time{}
		}
	case client.StateMoving:
		t.asked = true
	case client.StateWaiting:
		// Without a gateway, it is a failed attempt to connect, possibly during a move while the
		// old connection still works.
		if t.lost.IsZero() && s.Gateway != "" {
			t.lost = time.Now()
			t.broke++
			if t.first.IsZero() {
				t.first = t.lost
			}
		}
	}
}

func (t *connections) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.broke, t.first, t.arrivals, t.outages, t.reasons = 0, time.Time{}, nil, nil, nil
	t.asked, t.recovered, t.unrecovered = false, 0, 0
}

// answers finds the answers to joins with an offset in what a gateway sends. The client does not
// report them during moves, because it also has the messages of its old connection. tail is the end
// of the previous data.
type answers struct{ tail []byte }

func (a *answers) count(data []byte) (recovered, unrecovered int) {
	const yes, no = `"recovered":t`, `"recovered":f`
	a.tail = append(a.tail, data...)
	recovered, unrecovered = bytes.Count(a.tail, []byte(yes)), bytes.Count(a.tail, []byte(no))
	a.tail = append(a.tail[:0], a.tail[max(len(a.tail)-len(yes)+1, 0):]...)
	return recovered, unrecovered
}

func (t *connections) noteAnswers(recovered, unrecovered int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.recovered += recovered
	t.unrecovered += unrecovered
	if unrecovered > 0 {
		t.reasons = append(t.reasons, time.Now().Format(clock)+" join not recovered")
	}
}

func (t *connections) lackedHistory() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.unrecovered > 0
}

// overlap is at least as long as a moving client reads both connections.
const overlap = 10 * time.Second

// moving reports whether the client may be reading two connections.
func (t *connections) moving() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.moved.IsZero() && time.Since(t.moved) < overlap
}

// String lists the connections and the log messages.
func (t *connections) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var text []string
	for _, a := range t.arrivals {
		text = append(text, fmt.Sprintf("%s %s", a.at.Format(clock), a.gateway))
	}
	return fmt.Sprintf("%s; log: %q", strings.Join(text, ", "), t.reasons)
}

// peak returns the highest number of times within any second.
func peak(times []time.Time) int {
	most, first := 0, 0
	for i, at := range times {
		for at.Sub(times[first]) >= time.Second {
			first++
		}
		most = max(most, i-first+1)
	}
	return most
}

// firstBreak returns when the connection first broke, or zero.
func (t *connections) firstBreak() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.first
}
