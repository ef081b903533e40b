package webhooks

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/hub"
)

func allEvents() *hook {
	return &hook{key: "a", wants: func(settings.WebhookEvent, string) bool { return true }}
}

// only selects one kind of event in some channels.
func only(kind settings.WebhookEvent, channels ...string) func(settings.WebhookEvent, string) bool {
	return func(e settings.WebhookEvent, channel string) bool {
		return e == kind && slices.Contains(channels, channel)
	}
}

func newTestJournal(boot hub.Boot, h *hook, now *time.Time) *journal {
	n := 0
	newID := func() string { n++; return fmt.Sprint(boot, "-", n) }
	return newJournal(boot, []*hook{h}, newID, func() time.Time { return *now })
}

// Events keep flowing after the journal has been full, however many there have been in total.
func TestJournalForgetsItsSize(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	require.True(t, j.elect(nil))
	e := Event{Type: settings.ClientEvent, Message: &Message{Payload: make([]byte, 1<<20)}}
	for range 100 {
		j.publish(e)
		j.release()
		b := j.next(all, 1)
		require.Len(t, b.events, 1)
		j.confirm(all, b)
		now = now.Add(time.Second)
	}
	require.Zero(t, all.dropped.Load())
	for range 100 {
		j.publish(e)
	}
	require.Less(t, len(j.records), 32)
	require.Greater(t, len(j.records), 28)
	require.EqualValues(t, 100-len(j.records), all.dropped.Load())
	require.True(t, j.release())
	require.Len(t, j.next(all, 10).events, 1, "a request has 256 KiB or one event")
	now = now.Add(keepFor + 1)
	for b := j.next(all, 1); len(b.events) > 0; b = j.next(all, 1) {
		j.confirm(all, b)
	}
	j.trim()
	require.Zero(t, j.bytes)
}

// Events stay until every webhook has them.
func TestSlowWebhooks(t *testing.T) {
	now, fast, slow := time.Unix(1_000_000, 0), allEvents(), allEvents()
	slow.key = "b"
	j := newJournal(1, []*hook{fast, slow}, func() string { return "x" }, func() time.Time { return now })
	require.True(t, j.elect(nil))
	j.publish(Event{Type: settings.ClientEvent})
	j.release()
	j.confirm(fast, j.next(fast, 1))
	now = now.Add(keepFor + 1)
	require.Equal(t, keepFor+1, j.delay(slow))
	require.Len(t, j.next(slow, 1).events, 1)
	j.confirm(slow, j.next(slow, 1))
	j.publish(Event{Type: settings.ClientEvent})
	require.Len(t, j.records, 1)
	require.Zero(t, slow.dropped.Load())

	// Afterwards, they stay for a while, so that followers can compare them with what they see.
	j.release()
	for _, h := range j.hooks {
		j.confirm(h, j.next(h, 1))
	}
	now = now.Add(keepFor)
	j.publish(Event{Type: settings.ClientEvent})
	require.Len(t, j.records, 2)
	now = now.Add(1)
	require.EqualValues(t, 1, j.delay(slow), "only the last one is waiting")
	j.release()
	now = now.Add(keepFor)
	require.Len(t, j.next(slow, 10).events, 1, "it stays, although earlier ones were delivered")
}

// The new leader delivers all its events, even if it missed some of the previous leader's.
func TestNewLeaderSkipsNothing(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	first, second := newTestJournal(1, all, &now), newTestJournal(2, all, &now)
	require.True(t, first.elect(nil))
	for range 3 {
		first.publish(Event{Type: settings.ClientEvent})
	}
	first.release()
	first.confirm(all, first.next(all, 3))
	p, leading := first.heartbeat() // has no events
	require.True(t, leading)
	second.receive(p, nil)
	now = now.Add(silence)
	require.True(t, second.elect(nil))
	second.publish(Event{ID: "new", Type: settings.ClientEvent})
	second.release()
	require.Len(t, second.next(all, 3).events, 1)
	next, _ := second.heartbeat()
	require.Equal(t, p.Epoch, next.Previous, "otherwise followers report their events again")
}

// A new leader reports what has changed since the old one disappeared: a channel is occupied before
// its members arrive, and vacated after they have left.
func TestNewLeaderReportsInOrder(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	for _, member := range []string{"cem", "", "dan", "ann", "ben"} {
		j.observe(subject{"b", member}, false)
		j.observe(subject{"a", member}, true)
	}
	require.True(t, j.elect(nil))
	j.release()
	var got []string
	for _, e := range j.next(all, 10).events {
		got = append(got, string(e.Type)+" "+e.Channel+" "+e.Member)
	}
	require.Equal(t, []string{
		"channel_occupied a ", "member_added a ann", "member_added a ben", "member_added a cem", "member_added a dan",
		"member_removed b ann", "member_removed b ben", "member_removed b cem", "member_removed b dan",
		"channel_vacated b ",
	}, got)
}

// A follower reports messages again if the leader's confirmation is lost.
func TestRepeatedReportsAddNothing(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	leader, follower := newTestJournal(1, all, &now), newTestJournal(2, all, &now)
	require.True(t, leader.elect(nil))
	p, _ := leader.heartbeat()
	follower.receive(p, nil)
	for want := 1; want < 5; want++ {
		follower.publish(Event{Type: settings.ClientEvent})
		to, r, found := follower.unreported()
		require.True(t, found)
		require.EqualValues(t, 1, to)
		for range 2 {
			after, leading := leader.take(r, nil)
			require.True(t, leading)
			require.EqualValues(t, want, after)
		}
		if want%2 == 0 {
			follower.confirmed(r)
		}
	}
	for range 2 { // the follower has dropped messages, because its queue was full
		after, _ := leader.take(report{From: 2, Sent: 100, Messages: make([]pushed, 3)}, nil)
		require.EqualValues(t, 7, after)
	}
}

// A confirmation only removes what the leader has, even if messages were dropped in the meantime.
func TestLateConfirmations(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	j := newTestJournal(1, allEvents(), &now)
	j.receive(push{Epoch: epoch{2, 2}}, nil)
	publish := func(id int) {
		j.publish(Event{ID: fmt.Sprint(id), Type: settings.ClientEvent, Message: &Message{Payload: make([]byte, 100<<10)}})
	}
	for id := range 40 {
		publish(id)
	}
	_, r, _ := j.unreported()
	require.Len(t, r.Messages, 3)
	publish(40)
	publish(41)
	require.Equal(t, "2", j.queue[0].ID)
	for range 2 {
		j.confirmed(r)
		require.Equal(t, "3", j.queue[0].ID)
		require.Equal(t, sizeOf(j.queue), j.queueBytes)
	}
	j.confirmed(report{Messages: r.Messages[:1]})
	require.Equal(t, "3", j.queue[0].ID)
}

// While there is no leader, gateways keep 4 MiB of messages.
func TestMessagesWaitForALeader(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	kib := func(n int) string { return strings.Repeat("x", n<<10) }
	m := &Message{Type: kib(15), Payload: []byte(kib(25))}
	for range 100 {
		j.publish(Event{Type: settings.ClientEvent, ID: kib(10), Channel: kib(20), Member: kib(30), Message: m})
	}
	require.InDelta(t, 40, len(j.queue), 1)
	_, _, found := j.unreported()
	require.False(t, found)
	require.EqualValues(t, 100-len(j.queue), all.dropped.Load())
	require.False(t, j.isIdle(all))
	want := len(j.queue)
	require.True(t, j.elect(nil))
	require.Len(t, j.records, want)
	require.Empty(t, j.queue)
	require.Zero(t, j.queueBytes)
}

// An event is delivered once a second gateway has it, or at once if there is none.
func TestEventsAreCopiedFirst(t *testing.T) {
	now, all, theirs := time.Unix(1_000_000, 0), allEvents(), allEvents()
	leader, follower := newTestJournal(1, all, &now), newTestJournal(2, theirs, &now)
	require.True(t, leader.elect(nil))
	push := func() {
		p, found := leader.pushes()[2]
		require.True(t, found)
		require.False(t, leader.replied(2, p, follower.receive(p, nil)))
	}
	ready := func() batch { leader.release(); return leader.next(all, 10) }
	heartbeat, _ := leader.heartbeat()
	for slow := range hub.Boot(20) {
		leader.replied(2+slow, heartbeat, state{})
	}
	leader.publish(Event{Type: settings.ClientEvent})
	require.Empty(t, ready().events)
	push()
	require.Len(t, ready().events, 1)
	require.NotContains(t, leader.pushes(), hub.Boot(2), "it knows everything")
	leader.confirm(all, ready())
	push() // so that the follower knows
	require.NotContains(t, leader.pushes(), hub.Boot(2))

	leader.publish(Event{Type: settings.ClientEvent})
	require.Empty(t, ready().events)
	for boot := range hub.Boot(22) {
		leader.lost(boot)
	}
	require.Len(t, ready().events, 1)
	heartbeat, _ = leader.heartbeat()
	require.True(t, leader.replied(2, heartbeat, follower.receive(heartbeat, nil)), "it lacks the second event")
	push()
	require.Zero(t, sizeOf(follower.records)-follower.bytes)
	now = now.Add(silence)
	require.True(t, follower.elect(nil))
	follower.release()
	require.Len(t, follower.next(theirs, 10).events, 1, "only the event that was not delivered")
}

// A follower that missed more than the leader still has starts again. It does not count what the
// leader drops.
func TestFollowersForget(t *testing.T) {
	now, theirs := time.Unix(1_000_000, 0), allEvents()
	follower := newTestJournal(2, theirs, &now)
	p := push{Epoch: epoch{1, 1}, Records: []pushed{{ID: "a", Type: settings.ClientEvent}}}
	require.EqualValues(t, 1, follower.receive(p, nil).Next)
	require.EqualValues(t, 1, follower.receive(push{Epoch: p.Epoch, From: 3}, nil).Next, "it can still catch up")
	require.EqualValues(t, 4, follower.receive(push{Epoch: p.Epoch, First: 4, From: 6}, nil).Next)
	p.First, p.From, p.Records[0].ID = 5, 5, "b"
	require.EqualValues(t, 6, follower.receive(p, nil).Next)
	require.Equal(t, sizeOf(follower.records), follower.bytes)
	now = now.Add(keepFor + 1)
	p.From, p.Records[0].ID, p.Delivered = 6, "c", map[string]uint64{"a": 6}
	require.EqualValues(t, 7, follower.receive(p, nil).Next)
	require.Len(t, follower.records, 1)
	require.Zero(t, theirs.dropped.Load())
	now = now.Add(time.Second)
	require.Zero(t, follower.delay(theirs))
	p.Records = append(p.Records, pushed{ID: "d", Type: settings.ClientEvent})
	require.EqualValues(t, 8, follower.receive(p, nil).Next, "c is known")
	require.Equal(t, "d", follower.records[1].ID)
	p.Records = p.Records[:1]
	require.EqualValues(t, 8, follower.receive(p, nil).Next, "a late push changes nothing")
}

// A webhook that kept failing is removed. Each push would otherwise carry its channels forever.
func TestRemovedWebhooksAreForgotten(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	j, event := newTestJournal(2, allEvents(), &now), Event{Type: settings.ClientEvent}
	j.receive(push{
		Epoch: epoch{1, 1}, Records: []pushed{{Event: event}, {Event: event}}, Resigned: true,
		Delivered: map[string]uint64{"a": 2, "removed": 0},
		Lagging:   map[string]progress{"removed": {Channels: map[string]uint64{"room": 0}, Others: 2}},
	}, nil)
	require.True(t, j.elect(nil))
	p, _ := j.heartbeat()
	require.Contains(t, p.Lagging, "removed", "a rollback would repeat the second event")
	now = now.Add(retryFor + 1)
	j.publish(event)
	p, _ = j.heartbeat()
	require.Empty(t, p.Lagging)
	require.Equal(t, map[string]uint64{"a": 2}, p.Delivered)
}

// A gateway gives its undelivered events to a new leader that has not followed the same one.
func TestNewLeaderMayLackEvents(t *testing.T) {
	for _, previous := range []epoch{{1, 1}, {1, 5}} {
		now := time.Unix(1_000_000, 0)
		j := newTestJournal(2, allEvents(), &now)
		j.receive(push{Epoch: epoch{1, 1}, Delivered: map[string]uint64{"a": 1}, Records: []pushed{
			{ID: "a", Type: settings.ClientEvent},
			{ID: "b", Type: settings.ClientEvent},
			{ID: "c", Type: settings.MemberAdded, Channel: "r", Member: "ann"},
			{ID: "d", Type: settings.MemberRemoved, Channel: "r", Member: "ben"},
		}}, func(s subject, fn func(bool)) { fn(s.member == "ann") })
		j.observe(subject{"r", "ann"}, false)
		j.observe(subject{"r", "ben"}, true)
		j.receive(push{Epoch: epoch{2, 3}, Previous: previous}, nil)
		require.Zero(t, j.bytes, "the old leader's events take no room")
		require.Equal(t, sizeOf(j.queue), j.queueBytes)
		now = now.Add(mismatchAfter + 1)
		j.receive(push{Epoch: epoch{2, 3}, Previous: previous}, nil)
		to, r, found := j.unreported()
		require.True(t, found)
		require.EqualValues(t, 3, to)
		require.ElementsMatch(t, []mismatch{{"r", "ann", false}, {"r", "ben", true}}, r.Mismatches)
		if previous == (epoch{1, 1}) {
			require.Empty(t, r.Messages)
		} else {
			require.Len(t, r.Messages, 1)
			require.Equal(t, "b", r.Messages[0].ID)
		}
	}
}

// A new follower gets a long journal in pieces. Whoever waits for the copy hears of it at once.
func TestLongJournalsAreCopiedInPieces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		leader, follower := newTestJournal(1, allEvents(), &now), newTestJournal(2, allEvents(), &now)
		require.True(t, leader.elect(nil))
		heartbeat, _ := leader.heartbeat()
		leader.replied(2, heartbeat, follower.receive(heartbeat, nil))
		const events = 10
		for range events {
			leader.publish(Event{Type: settings.ClientEvent, Message: &Message{Payload: make([]byte, maxPushBytes/2)}})
		}
		stored := make(chan error, 1)
		go func() { stored <- leader.awaitStored(t.Context(), events) }()
		for left := events; left > 0; {
			synctest.Wait()
			require.Empty(t, stored)
			p := leader.pushes()[2]
			require.Len(t, p.Records, 2)
			left -= 2
			require.Equal(t, left > 0, leader.replied(2, p, follower.receive(p, nil)))
			require.True(t, leader.release())
		}
		synctest.Wait()
		require.Len(t, stored, 1)
		require.NoError(t, <-stored)
	})
}

// The gateway with the most complete journal takes over.
func TestElection(t *testing.T) {
	for name, tt := range map[string]struct {
		other hub.Boot
		state state
		want  bool
	}{
		"fewer events":     {3, state{Epoch: epoch{2, 1}, Next: 1}, true},
		"more events":      {1, state{Epoch: epoch{2, 1}, Next: 3}, false},
		"same, lower ID":   {1, state{Epoch: epoch{2, 1}, Next: 2}, true},
		"same, higher ID":  {3, state{Epoch: epoch{2, 1}, Next: 2}, false},
		"newer leader":     {1, state{Epoch: epoch{3, 1}, Next: 0}, false},
		"older leader":     {3, state{Epoch: epoch{1, 5}, Next: 9}, true},
		"it has a leader":  {1, state{Epoch: epoch{1, 5}, Led: true}, false},
		"it knows nothing": {3, state{}, true},
	} {
		t.Run(name, func(t *testing.T) {
			now := time.Unix(1_000_000, 0)
			j := newTestJournal(2, allEvents(), &now)
			j.receive(push{Epoch: epoch{2, 1}, Records: make([]pushed, 2)}, func(subject, func(bool)) {})
			now = now.Add(silence - 1)
			require.False(t, j.elect(nil), "the leader may still live")
			now = now.Add(1)
			require.Equal(t, tt.want, j.elect(map[hub.Boot]state{tt.other: tt.state}))
			require.Equal(t, tt.want, j.leads())
			require.Equal(t, tt.want, j.state().Epoch == epoch{Term: 3, Boot: 2})
		})
	}
}

// A response to a request from before another gateway led confirms nothing.
func TestLateResponsesConfirmNothing(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	require.True(t, j.elect(nil))
	for _, id := range []string{"a", "b", "c"} {
		j.publish(Event{ID: id, Type: settings.ClientEvent, Channel: id})
	}
	j.release()
	j.confirm(all, j.next(all, 1))
	late := j.next(all, 1)
	j.receive(push{Epoch: epoch{2, 2}}, nil)
	now = now.Add(silence)
	require.True(t, j.elect(nil))
	j.publish(Event{ID: "d", Type: settings.ClientEvent})
	j.release()
	j.confirm(all, late)
	b := j.next(all, 10)
	require.Len(t, b.events, 3)
	require.Equal(t, "b", b.events[0].ID)
}

// A follower corrects the leader's reports after a while, if the leader now sees the same.
func TestMismatches(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	leader, follower := newTestJournal(1, all, &now), newTestJournal(2, allEvents(), &now)
	require.True(t, leader.elect(nil))
	old := subject{"r", "old"}
	follower.observe(old, true)                        // before it knows a leader, which has reported this
	follower.receive(push{Epoch: epoch{Term: 1}}, nil) // a rival, whose events may need a correction
	beat := func() {
		p, _ := leader.heartbeat()
		follower.receive(p, func(_ subject, fn func(bool)) { fn(true) })
	}
	beat()
	follower.observe(subject{"r", "ann"}, true)
	for range mismatchAfter / time.Second {
		now = now.Add(time.Second)
		_, _, found := follower.unreported()
		require.False(t, found, "the leader may be slow")
		beat()
	}
	want := []mismatch{{Channel: "r", Member: "ann", Present: true}}
	for _, sees := range []bool{false, true} {
		now = now.Add(mismatchAfter + 1)
		beat()
		_, r, found := follower.unreported()
		require.True(t, found)
		require.Equal(t, want, r.Mismatches)
		now = now.Add(mismatchAfter / 2)
		beat()
		_, _, found = follower.unreported()
		require.False(t, found, "the leader has time to answer")
		leader.take(r, func(_ subject, fn func(bool)) { fn(sees) })
		require.Equal(t, sees, len(leader.records) == 1)
	}
	follower.receive(push{Epoch: leader.epoch, Records: []pushed{{Event: leader.records[0].Event}}},
		func(_ subject, fn func(bool)) { fn(true) })
	require.Empty(t, follower.differs)
}

// A follower may see a member leave before the leader's event about the join arrives.
func TestOutdatedEventsAreCorrected(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	j := newTestJournal(2, allEvents(), &now)
	joined := pushed{Type: settings.MemberAdded, Channel: "r", Member: "ann"}
	j.receive(push{Epoch: epoch{1, 1}, Records: []pushed{joined}}, func(_ subject, fn func(bool)) { fn(false) })
	require.Empty(t, j.mismatches(now.Add(mismatchAfter)), "the leader may be slow")
	require.Equal(t, []mismatch{{"r", "ann", false}}, j.mismatches(now.Add(mismatchAfter+1)))
}

// The delay of a webhook counts from the event, whichever gateways it passes through.
func TestEventsKeepTheirAge(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	leader, follower := newTestJournal(1, all, &now), newTestJournal(2, all, &now)
	require.True(t, leader.elect(nil))
	p, _ := leader.heartbeat()
	leader.replied(2, p, follower.receive(p, nil))
	follower.publish(Event{Type: settings.ClientEvent})
	now = now.Add(time.Second)
	_, r, _ := follower.unreported()
	leader.take(r, nil)
	follower.confirmed(r)
	now = now.Add(time.Second)
	require.Equal(t, 2*time.Second, leader.delay(all))
	follower.receive(leader.pushes()[2], nil)
	now = now.Add(silence)
	require.True(t, follower.elect(nil))
	require.Equal(t, 2*time.Second+silence, follower.delay(all))
}

// A leader that is replaced before it knows whether the endpoint got an event later reports the
// subject again, even if it has changed back.
func TestUncertainReportsAreRepeated(t *testing.T) {
	for changes, want := range []settings.WebhookEvent{
		settings.MemberAdded, settings.MemberRemoved, settings.MemberAdded, settings.MemberRemoved,
	} {
		now := time.Unix(1_000_000, 0)
		j := newTestJournal(1, allEvents(), &now)
		require.True(t, j.elect(nil))
		ann := subject{"r", "ann"}
		j.observe(ann, true)
		j.receive(push{Epoch: epoch{2, 2}}, nil)
		for i := range changes {
			j.observe(ann, i%2 == 1)
		}
		now = now.Add(silence)
		require.True(t, j.elect(nil))
		require.Len(t, j.records, 1)
		require.Equal(t, want, j.records[0].Type)
	}
}

// Old events of the new leader don't show that an uncertain report has arrived, but later ones do.
func TestUncertainReportsAreConfirmed(t *testing.T) {
	now, ann := time.Unix(1_000_000, 0), subject{"r", "ann"}
	j := newTestJournal(1, allEvents(), &now)
	require.True(t, j.elect(nil))
	j.observe(ann, true)
	p := push{Epoch: epoch{2, 2}}
	for age, want := range []int{0, 1} {
		p.Records = []pushed{{
			Type: settings.MemberAdded, Channel: "r", Member: "ann", AgeMs: int64(1000 * (1 - age)),
		}}
		j.receive(p, func(_ subject, fn func(bool)) { fn(true) })
		require.Len(t, j.differs, 1-want)
		now, p.From = now.Add(time.Second), 1
	}
}

func TestMismatchesAreSentInPieces(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	j := newTestJournal(1, allEvents(), &now)
	p := push{Epoch: epoch{2, 2}}
	j.receive(p, nil)
	for i := range maxMismatches + 1 {
		j.observe(subject{"r", fmt.Sprint(i)}, true)
	}
	now = now.Add(mismatchAfter + 1)
	for _, want := range []int{maxMismatches, 1} {
		j.receive(p, nil)
		_, r, _ := j.unreported()
		require.Len(t, r.Mismatches, want)
		_, _, found := j.unreported()
		require.False(t, found, "the others have to wait")
		now = now.Add(mismatchAfter / 2)
	}
}

// Events that a webhook does not get are neither waiting nor dropped.
func TestUnwantedEvents(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	removals := &hook{key: "a", wants: only(settings.MemberRemoved, "a", "b", "c")}
	j := newTestJournal(1, removals, &now)
	require.True(t, j.elect(nil))
	require.False(t, j.observe(subject{"a", ""}, true), "nobody wants to know")
	for _, channel := range []string{"a", "b", "c"} {
		require.True(t, j.observe(subject{channel, "ann"}, true))
	}
	j.release()
	now = now.Add(time.Second)
	require.Empty(t, j.next(removals, 10).events)
	require.True(t, j.isIdle(removals))
	require.Zero(t, j.delay(removals))
	j.observe(subject{"a", "ann"}, false)
	j.observe(subject{"b", "ann"}, true)
	j.observe(subject{"c", "ann"}, false)
	j.release()
	b := j.next(removals, 1)
	require.Len(t, b.events, 1)
	j.publish(Event{Type: settings.ClientEvent, Member: "ann", Message: &Message{Payload: make([]byte, maxJournalBytes)}})
	require.Empty(t, j.next(removals, 1).events)
	require.EqualValues(t, 2, removals.dropped.Load())
}

// Gateways with other webhooks, as during a rollout, can report subjects that nobody wants here.
func TestUnwantedSubjectsOfOtherGateways(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	joins := &hook{key: "a", wants: only(settings.MemberAdded, "r")}
	j := newTestJournal(1, joins, &now)
	absent := func(_ subject, fn func(bool)) { fn(false) }
	j.receive(push{Epoch: epoch{1, 2}, Resigned: true, Records: []pushed{
		{Type: settings.ChannelOccupied, Channel: "r"},
	}}, absent)
	require.True(t, j.elect(nil))
	j.take(report{Mismatches: []mismatch{{Channel: "r"}}}, absent)
	require.Len(t, j.records, 1)
	require.True(t, j.observe(subject{"r", "ann"}, true))
}

func TestEventsAtTheLimitsAreKept(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	const size = maxBatchBytes / 2
	e := Event{Type: settings.ClientEvent, Message: new(Message)}
	e.Message.Payload = make([]byte, size-e.size())
	for i := range maxJournalBytes / size {
		if i == maxQueueBytes/size {
			require.True(t, j.elect(nil))
		}
		j.publish(e)
	}
	j.release()
	now = now.Add(24 * time.Hour)
	require.Len(t, j.next(all, 10).events, 2)
	require.Zero(t, all.dropped.Load())
}
