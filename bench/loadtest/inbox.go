package loadtest

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/client"
)

// inbox records what one client has received since the beginning of a measurement.
type inbox struct {
	mu         sync.Mutex
	moving     func() bool    // whether the client may be reading two connections
	received   map[int]int    // how often each number was received
	highest    map[string]int // number, by the publisher's gateway
	last       int            // highest number of all
	outOfOrder int            // numbers after a higher one from the same gateway
	crossed    int            // numbers after a higher one from another gateway
	gaps       []time.Time
	causes     map[client.GapCause]int
	left       map[string][]time.Time
	joined     map[string]int
	present    map[string]bool // members of the channel; not reset
	bad        int
}

func newInbox(moving func() bool) *inbox {
	e := &inbox{moving: moving, highest: map[string]int{}, present: map[string]bool{}, last: -1}
	e.reset()
	return e
}

// receive handles one event. Calls must not overlap.
func (e *inbox) receive(event client.Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch event := event.(type) {
	case client.Message:
		var s payload
		if event.Type != messageType || json.Unmarshal(event.Payload, &s) != nil {
			e.bad++
			return
		}
		e.number(s.Number, event.MID)
	case client.Presence:
		e.presence(event)
	case client.Gap:
		e.gaps = append(e.gaps, time.Now())
		e.causes[event.Cause]++
	case client.Ended:
		e.bad++
	}
}

func (e *inbox) presence(event client.Presence) {
	for _, member := range event.Left {
		delete(e.present, member)
	}
	for _, member := range event.Joined {
		e.present[member] = true
	}
	if event.Initial {
		return
	}
	for _, member := range event.Left {
		e.left[member] = append(e.left[member], time.Now())
	}
	for _, member := range event.Joined {
		e.joined[member]++
	}
}

// members returns how many members are present according to the events so far. The client's
// own state is ahead of these.
func (e *inbox) members() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.present)
}

// number records a number. The publisher increments it with each message and waits for the reply
// before the next. Message IDs start with an ID of the gateway process that accepted them.
func (e *inbox) number(number int, mid string) {
	e.received[number]++
	if e.received[number] > 1 {
		return
	}
	gateway, _, _ := strings.Cut(mid, "-")
	highest, known := e.highest[gateway]
	switch {
	case known && number < highest && !e.moving():
		e.outOfOrder++
	case number < e.last:
		e.crossed++
	}
	e.highest[gateway] = max(highest, number)
	e.last = max(e.last, number)
}

// reset clears everything except the highest numbers and the members present.
func (e *inbox) reset() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.received, e.causes = map[int]int{}, map[client.GapCause]int{}
	e.left, e.joined = map[string][]time.Time{}, map[string]int{}
	e.outOfOrder, e.crossed, e.bad, e.gaps = 0, 0, 0, nil
}

// hasGapAfter reports whether a gap event covers a message that was sent at this time.
func (e *inbox) hasGapAfter(sent time.Time) bool {
	return slices.ContainsFunc(e.gaps, func(at time.Time) bool { return at.After(sent) })
}
