package loadtest

import (
	"encoding/json"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

func message(t *testing.T, number int, gateway string) client.Event {
	t.Helper()
	payload, err := json.Marshal(payload{Number: number})
	require.NoError(t, err)
	return client.Message{Type: messageType, Payload: payload, MID: gateway + "-" + strconv.Itoa(number)}
}

func TestOutOfOrderAndDuplicates(t *testing.T) {
	moving := false
	e := newInbox(func() bool { return moving })
	for _, s := range []struct {
		number  int
		gateway string
	}{{0, "a"}, {2, "a"}, {1, "a"}, {3, "b"}, {3, "b"}, {5, "b"}, {4, "a"}} {
		e.receive(message(t, s.number, s.gateway))
	}
	require.Equal(t, 1, e.outOfOrder, "1 after 2 from the same gateway")
	require.Equal(t, 1, e.crossed, "4 after 5 from another gateway")
	require.Equal(t, 2, e.received[3])
	moving = true
	e.receive(message(t, 8, "b"))
	e.receive(message(t, 7, "b"))
	require.Equal(t, 1, e.outOfOrder)
	require.Equal(t, 2, e.crossed, "7 after 8 while moving")
}

// reportOf returns the report for one publisher and one subscriber.
func reportOf(t *testing.T, entries []entry, events ...client.Event) Report {
	t.Helper()
	b := &outbox{entries: entries}
	publisher, subscriber := newMember("publisher", "room", b, true), newMember("subscriber", "room", b, false)
	for _, event := range events {
		subscriber.inbox.receive(event)
	}
	r := Report{Gaps: map[client.GapCause]int{}}
	r.addMessages(publisher, 0)
	r.addMessages(subscriber, 0)
	r.addPresence([]*member{publisher, subscriber}, time.Now())
	return r
}

func TestLoss(t *testing.T) {
	now := time.Now()
	accepted, failed := entry{at: now, accepted: true}, entry{at: now, err: client.ErrClosed}
	r := reportOf(t, []entry{accepted, accepted, failed}, message(t, 1, "a"))
	require.Equal(t, 2, r.Published)
	require.Equal(t, 1, r.Unknown)
	require.Equal(t, 1, r.Delivered)
	require.Equal(t, 1, r.Lost)
	require.Zero(t, r.LostWithGap)
}

func TestLossWithGap(t *testing.T) {
	r := reportOf(t, []entry{{at: time.Now(), accepted: true}}, client.Gap{Cause: client.GapReconnect})
	require.Zero(t, r.Lost)
	require.Equal(t, 1, r.LostWithGap)
	require.Equal(t, map[client.GapCause]int{client.GapReconnect: 1}, r.Gaps)

	later := entry{at: time.Now().Add(time.Minute), accepted: true}
	r = reportOf(t, []entry{later}, client.Gap{Cause: client.GapReconnect})
	require.Equal(t, 1, r.Lost, "a gap only covers messages published before it")
}

func TestFalseLeaves(t *testing.T) {
	r := reportOf(t, nil, client.Presence{Initial: true, Left: []string{"nobody"}},
		client.Presence{Left: []string{"publisher"}}, client.Presence{Joined: []string{"publisher"}})
	require.Equal(t, 1, r.FalseLeaves)
	require.Equal(t, 1, r.FalseJoins)
}

func TestDepartures(t *testing.T) {
	since := time.Now()
	var d Departures
	d.add(nil, since)
	d.add([]time.Time{since.Add(2 * time.Second)}, since)
	d.add([]time.Time{since.Add(time.Second), since.Add(3 * time.Second)}, since)
	require.Equal(t, Departures{
		Expected: 3, Once: 1, Missing: 1, Repeated: 1, First: time.Second, Last: 2 * time.Second,
	}, d)
}

func TestPeak(t *testing.T) {
	start := time.Now()
	at := func(milliseconds ...int) []time.Time {
		var times []time.Time
		for _, ms := range milliseconds {
			times = append(times, start.Add(time.Duration(ms)*time.Millisecond))
		}
		return times
	}
	require.Zero(t, peak(nil))
	require.Equal(t, 3, peak(at(0, 900, 999, 1000, 2500)))
	require.Equal(t, 2, peak(at(0, 999)))
	require.Equal(t, 1, peak(at(0, 1000)))
}
