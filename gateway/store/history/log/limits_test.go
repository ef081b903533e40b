package log

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// alone is the host of a gateway without others.
type alone struct{ Host }

func (alone) Wake() {}

func (alone) GapAll(string) {}

func (alone) OffsetAll() {}

func (alone) WakeArchiver() {}

// A lone is the store of a gateway without others, with a clock that the test moves.
type lone struct {
	*Log
	t   testing.TB
	now time.Time
}

func newLone(t testing.TB, bytes int, rules ...Rule) *lone {
	g := &lone{t: t, now: simulationStart}
	g.Log = New(Config{
		Self: 7, Host: alone{}, Now: func() time.Time { return g.now }, Bytes: bytes, Rules: rules,
		Compile: func(patterns []string) func(string) bool {
			return func(channel string) bool { return strings.HasPrefix(channel, patterns[0]) }
		},
	})
	g.Begin()
	g.Work()
	return g
}

// publish stores a message of some bytes and returns the offset after it.
func (g *lone) publish(channel string, bytes int) string {
	g.t.Helper()
	r, offset := g.Append(sized(channel, bytes, g.now), nil)
	require.NotNil(g.t, r)
	return offset
}

// entrySize returns the memory for a message of some bytes in a channel with a name of one letter.
func entrySize(bytes int) int { return entryBytes + len(sized("a", bytes, simulationStart).Record()) }

// pass lets time pass, in steps in which the gateway works.
func (g *lone) pass(d time.Duration) {
	for ; d > 0; d -= time.Minute {
		g.now = g.now.Add(min(d, time.Minute))
		g.Work()
	}
}

func (g *lone) missed(channel, after string) (int, Result) {
	r, result := g.Resume(channel, after)
	if result != Recovered {
		return 0, result
	}
	list, more, cut := r.Next(1 << 30)
	require.False(g.t, more || cut)
	return len(list), Recovered
}

func (g *lone) requireMissed(want int, channel, after string) {
	g.t.Helper()
	got, result := g.missed(channel, after)
	require.Equal(g.t, Recovered, result)
	require.Equal(g.t, want, got)
}

func (g *lone) requireResult(want Result, channel, after string) {
	g.t.Helper()
	_, result := g.missed(channel, after)
	require.Equal(g.t, want, result)
}

// Each limit of a rule removes the oldest message as soon as it is exceeded, and not before.
func TestLimitsOfARule(t *testing.T) {
	const body = 200
	for name, test := range map[string]struct {
		rule    Rule
		evicted func(Stats) uint64
	}{
		"messages": {Rule{Messages: 5, Age: time.Hour, Bytes: 1 << 20}, func(s Stats) uint64 { return s.EvictedMessages }},
		"bytes": {
			Rule{Messages: 100, Age: time.Hour, Bytes: 5 * entrySize(body)},
			func(s Stats) uint64 { return s.EvictedBytes },
		},
	} {
		t.Run(name, func(t *testing.T) {
			test.rule.Channels = []string{"a"}
			g := newLone(t, 1<<20, test.rule)
			start := g.Offset("a")
			second := g.publish("a", body)
			for range 4 {
				g.publish("a", body)
			}
			g.requireMissed(5, "a", start)
			g.publish("a", body)
			g.requireResult(Evicted, "a", start)
			g.requireMissed(5, "a", second)
			require.EqualValues(t, 1, test.evicted(g.Stats()))
		})
	}
	t.Run("seconds", func(t *testing.T) {
		g := newLone(t, 1<<20, Rule{Channels: []string{"a"}, Messages: 5, Age: 10 * time.Minute, Bytes: 1 << 20})
		start := g.Offset("a")
		g.publish("a", body)
		g.now = g.now.Add(10 * time.Minute)
		g.requireMissed(1, "a", start)
		g.now = g.now.Add(time.Millisecond)
		g.requireResult(Evicted, "a", start)
		require.EqualValues(t, 1, g.Stats().EvictedAge)
		g.Work()
		g.requireResult(Evicted, "a", start)
		g.publish("a", body)
		g.now = g.now.Add(10*time.Minute + time.Millisecond)
		list, _, cut := g.Latest("a", 10).Next(1000)
		require.Empty(t, list)
		require.False(t, cut, "nothing is missing")
		g.publish("a", body)
		g.now = g.now.Add(10*time.Minute + time.Millisecond)
		g.Backwards("a", message.Position{}, func(Stored) bool { t.Error("too old"); return true })
	})
	t.Run("a message larger than the limit", func(t *testing.T) {
		g := newLone(t, 1<<20, Rule{Channels: []string{"a"}, Messages: 5, Age: time.Hour, Bytes: 1 << 10})
		start := g.Offset("a")
		after := g.publish("a", 1<<10)
		g.requireResult(Evicted, "a", start)
		g.requireMissed(0, "a", after)
		require.Zero(t, g.Stats().Messages)
	})
}

// An offset can be used for a day, even if nothing happens in the channel for longer. Afterwards,
// nothing of the channel remains in memory.
func TestOffsetsExpire(t *testing.T) {
	g := newLone(t, 1<<20, Rule{Channels: []string{""}, Messages: 5, Age: time.Minute, Bytes: 1 << 10})
	last := g.publish("quiet", 10)
	g.pass(23 * time.Hour)
	g.requireMissed(0, "quiet", last)
	fresh := g.Offset("quiet")
	g.pass(2 * time.Hour)
	g.requireResult(Expired, "quiet", last)
	g.requireMissed(0, "quiet", fresh)
	for range 10 { // a subscriber of a quiet channel gets a new offset every 6 hours
		fresh = g.Offset("quiet")
		g.pass(20 * time.Hour)
		g.requireMissed(0, "quiet", fresh)
	}
	g.publish("quiet", 10)
	g.requireMissed(1, "quiet", fresh)
	g.pass(50 * time.Hour)
	require.Zero(t, g.Stats().Channels)
	require.Zero(t, g.Stats().Bytes)
}

// When the memory for all messages is full, the oldest ones go first, whatever their channel. No
// offset of a forgotten channel counts as complete.
func TestHistoryBytesAreFull(t *testing.T) {
	const limit = 100 << 10
	g := newLone(t, limit, Rule{Channels: []string{""}, Messages: 1000, Age: time.Hour, Bytes: 1 << 20})
	start := make([]string, 300)
	for i := range start {
		name := fmt.Sprint("c", i)
		start[i] = g.Offset(name)
		g.publish(name, 1000)
		require.LessOrEqual(t, g.Stats().Bytes, limit)
		g.pass(time.Millisecond)
	}
	g.pass(time.Second)
	complete := 0
	for i, offset := range start {
		n, result := g.missed(fmt.Sprint("c", i), offset)
		if result == Recovered {
			require.Equal(t, 1, n)
			complete++
			continue
		}
		require.Equal(t, Evicted, result)
		require.Zero(t, complete, "channel %d is newer than one that is complete", i)
	}
	require.Greater(t, complete, 60)
	require.Less(t, complete, 100)
	require.Equal(t, complete, g.Stats().Messages)
	require.EqualValues(t, 300-complete, g.Stats().EvictedTotal)
	require.Empty(t, g.CheckTotals())
	g.pass(60 * time.Hour)
	require.Zero(t, g.Stats().Bytes)
}

// A channel that was forgotten to save memory does not affect others, however old their offsets.
func TestForgottenChannelsDontAffectOthers(t *testing.T) {
	rules := []Rule{
		{Channels: []string{"quiet"}, Messages: 5, Age: time.Hour, Bytes: 1 << 20},
		{Channels: []string{""}, Messages: 5, Age: time.Second, Bytes: 1 << 20},
	}
	g := newLone(t, 20_000, rules...)
	quiet, forgotten := g.publish("quiet", 10), g.Offset("c0")
	for i := range 100 {
		g.publish(fmt.Sprint("c", i), 10)
		g.pass(2 * time.Second)
	}
	g.requireMissed(0, "quiet", quiet)
	g.requireResult(Evicted, "c0", forgotten)
	g.requireMissed(0, "c0", g.Offset("c0"))
	p, err := parseOffset(g.Offset("c0"))
	require.NoError(t, err)
	require.Empty(t, p.parts, "offsets stay short")
}

// When the memory is full, the oldest message goes first, whichever gateway has accepted it.
func TestOldestMessageOfAnyGatewayIsRemoved(t *testing.T) {
	s := newTestStore(t)
	s.cfg.Bytes = 3 * (channelBytes + 1 + entrySize(0))
	const names = "abcdefghi"
	var starts []string
	for i, from := range []hub.Boot{stopped, other, stopped, other, self, other, stopped, self, other} {
		s.wait(time.Second)
		channel := names[i : i+1]
		starts = append(starts, s.Offset(channel))
		if from == self {
			s.publish(channel)
		} else {
			require.NoError(t, s.arrive(numbered(from, channel, s.cluster.gateway(from).has+1, s.now)))
		}
		require.ElementsMatch(t, strings.Split(names[max(0, i-2):i+1], ""), s.Channels())
		require.Equal(t, min(i+1, 3), s.Stats().Messages)
	}
	s.receive(t, "e")
	require.Equal(t, Evicted, s.result("e", starts[4]))
	require.Empty(t, s.CheckTotals())
}

// A new gateway also copies the channels whose messages have expired. They make room for messages.
func TestCopiedChannelsAreForgotten(t *testing.T) {
	const copied = 100
	s := newTestStore(t)
	s.cfg.Bytes = (copied - 10) * channelBytes
	start := s.Offset("c0")
	s.Up(other)
	for n := range uint64(copied) {
		cut := Cut{fmt.Sprint("c", n), copied - n, s.now.UnixMilli()}
		require.NoError(t, s.ReceiveRecords(other, &Records{Origin: other, Cuts: []Cut{cut}}))
		s.Work()
	}
	require.Equal(t, copied, s.host.cuts, "the subscribers of each are told")
	require.NoError(t, s.ReceiveRecords(other, &Records{Origin: other, To: copied}))
	s.answer(other)
	s.Work()
	for range 50 {
		s.publish("a")
	}
	require.Len(t, s.places("a"), 50)
	require.LessOrEqual(t, s.Stats().Bytes, s.cfg.Bytes)
	require.Equal(t, Evicted, s.result("c0", start))
}

// A channel that was empty for a while keeps its new messages when others are forgotten.
func TestChannelIsUsedAgain(t *testing.T) {
	s := newTestStore(t)
	s.publish("a")
	s.publish("b")
	s.now = s.now.Add(2 * time.Hour)
	require.Empty(t, s.places("a"))
	require.Empty(t, s.places("b"))
	s.publish("a")
	s.cfg.Bytes = s.Stats().Bytes
	s.publish("a")
	require.Equal(t, []string{"a"}, s.Channels())
	require.Len(t, s.places("a"), 2)
	require.Empty(t, s.CheckTotals())
}

// A channel that has expired begins anew, also for a client that is still reading it.
func TestExpiredChannelIsUsedAgain(t *testing.T) {
	s := newTestStore(t)
	s.publish("a")
	r := s.Latest("a", 0)
	s.wait(rememberFor + time.Minute)
	require.Empty(t, s.Channels())
	s.publish("a")
	list, _, _ := r.Next(1000)
	require.Equal(t, replayed(numbered(self, "a", 2, s.now), r.Offset()), list)
	s.cfg.Bytes = s.Stats().Bytes
	s.publish("a")
	require.Equal(t, []place{{self, 3}}, s.places("a"))
	require.Empty(t, s.CheckTotals())
}

// A message of another gateway does not hide that this one's were forgotten with the channel.
func TestForgottenChannelReturns(t *testing.T) {
	s := newTestStore(t)
	start := s.Offset("a")
	s.publish("a")
	s.publish("b")
	s.cfg.Bytes = 1
	s.Work()
	require.Empty(t, s.Channels())
	s.cfg.Bytes = 1 << 20
	s.receive(t, "a")
	require.Equal(t, Evicted, s.result("a", start))
}

// Channels are not forgotten in the order of their last messages.
func TestChannelWithOlderMessagesIsForgottenLater(t *testing.T) {
	for _, channels := range [][]string{{"a", "b", "a"}, {"b", "a"}} {
		s := newTestStore(t)
		for _, name := range channels {
			s.publish(name)
		}
		seen := s.Offset("a")
		s.publish("a")
		s.wait(2 * time.Hour)
		s.cfg.Bytes = 1
		s.Work()
		require.Empty(t, s.Channels())
		require.Equal(t, Evicted, s.result("a", seen))
	}
}

// Nothing grows with the number of messages that have come and gone.
func TestRemovedMessagesLeaveNothing(t *testing.T) {
	s := newTestStore(t)
	s.cfg.Rules[0].Bytes = 1000
	s.asked(other)
	s.publish("quiet")
	for range 100 {
		s.accept(sized("busy", 1000, s.now), nil)
		require.Empty(t, s.CheckTotals())
	}
	require.Len(t, s.cluster.gateway(other).unacked, 2)
	s.wait(rememberFor + time.Minute)
	s.publish("new")
	s.Work()
	require.Equal(t, []string{"new"}, s.Channels())
	require.Empty(t, s.memory.empty)
}

// The memory overflows while the archive is away. Its row of an open message still gets the end.
func TestEvictedEndIsArchived(t *testing.T) {
	s := newTestStore(t)
	s.keepAll()
	s.cfg.Bytes, s.open.maxSavedBytes = 10_000, 10_000/savedShare
	m := sized("a", 10, s.now)
	m.MID, m.Growth = "m", &message.Growth{Lease: time.Minute}
	require.True(t, s.accept(m, nil))
	s.Archived([]Progress{{Boot: self, Number: 1}})
	end := changeOf(m, 1, self, 0)
	end.Payload = make([]byte, 2000)
	require.True(t, s.accept(end, nil))
	for range 20 {
		require.True(t, s.accept(sized("b", 1000, s.now.Add(time.Second)), nil))
	}
	_, found := s.Find("a", "m")
	require.False(t, found)

	s.answer(other, Extent{Boot: self, State: live, Has: 22})
	b := s.Unarchived(time.Time{}, BatchRows)
	require.True(t, slices.ContainsFunc(b.Messages, func(x Stored) bool { return x.Position == end.Logged() }))
	require.False(t, s.HasRoomToOpen())
	s.Archived(b.Logs)
	s.Work()
	require.Empty(t, s.Unarchived(time.Time{}, BatchRows).Messages)
	require.True(t, s.HasRoomToOpen())
}

// After an outage, edits and deletions catch up as quickly as messages, unless they remove hints.
func TestChangesOnlyMakeBatchesSmallerIfTheyMayRemoveHints(t *testing.T) {
	const count = 1000
	firstBatch := func(payload string) int {
		g := newLone(t, 1<<30, Rule{
			Channels: []string{"a"}, Messages: 2 * count, Age: time.Hour, Bytes: 1 << 30, Keep: time.Hour,
			Hints: message.Hints{Mentions: true, Files: true},
		})
		for i := range count {
			m := sized("a", 0, g.now)
			m.MID, m.Payload = fmt.Sprint(i), []byte(payload)
			g.Append(m, nil)
		}
		messages := g.Unarchived(time.Time{}, 1<<30)
		g.Archived(messages.Logs)
		for _, stored := range messages.Messages {
			m := stored.Message()
			m.IsChange, m.Payload, m.Change = true, nil, message.Change{Kind: message.Delete}
			m.Change.Position.At = g.now.UnixMilli()
			g.Append(&m, nil)
		}
		return len(g.Unarchived(time.Time{}, BatchRows).Messages)
	}
	require.Equal(t, count, firstBatch(`{"text":"Hello"}`))
	require.InDelta(t, 100, firstBatch(`{"files":[{"id":"photo"}]}`), 50)
}
