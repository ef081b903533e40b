package log

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A gateway gets what it lacks in parts, so that other frames never wait long.
func TestBacklogIsSentInParts(t *testing.T) {
	const channels = 2*recordsCuts + 1
	s, late := newTestStore(t), newTestStore(t)
	s.cfg.Rules[0].Messages = 1
	name := func(number uint64) string { return fmt.Sprint("c", (number-1)%channels) }
	start := late.Offset("c1")
	s.receive(t, "c1") // its gateway sends it
	s.now = s.now.Add(time.Second)
	for n := range uint64(2 * channels) {
		size := 500
		if n == 2*channels-1 {
			size = 2 * recordsBytes // which has its own frame
		}
		require.True(t, s.accept(sized(name(n+1), size, s.now), nil))
	}
	s.tell(&Inventory{Asks: true, Replica: true}, 0, live, 0)
	for s.host.told[other] = nil; s.host.told[other] == nil; s.Work() {
		require.Less(t, len(s.host.records), channels)
		s.host.room = 1
	}
	require.True(t, s.host.told[other].Answers)
	last, cuts := uint64(0), 0
	for _, r := range s.host.records {
		require.Equal(t, self, r.Origin)
		require.Equal(t, last, r.From)
		require.LessOrEqual(t, len(r.Cuts), recordsCuts)
		require.LessOrEqual(t, 500*len(r.Messages), recordsBytes)
		require.True(t, len(r.Cuts) == 0 || len(r.Messages) == 0, "all cuts come first")
		last, cuts = r.To, cuts+len(r.Cuts)
		if n := len(r.Messages); n > 0 {
			require.Equal(t, Stored{Record: r.Messages[n-1]}.Message().Number, r.To)
		}
		r.Origin = other
		require.NoError(t, late.ReceiveRecords(other, r))
		require.NoError(t, late.ReceiveRecords(other, r)) // from another gateway
	}
	require.Equal(t, channels, cuts)
	require.Equal(t, channels, late.host.cuts, "clients are told once")
	require.EqualValues(t, 2*channels, last)
	require.Equal(t, channels, late.Stats().Messages)
	_, result := late.Resume("c1", start)
	require.Equal(t, Evicted, result, "the first message is no longer stored")

	s.host.records = nil
	s.ReceiveInventory(other, &Inventory{
		Asks: true, Replica: true, Logs: []Extent{{Boot: other, State: live}, {Boot: self, State: live, Has: last}},
	})
	s.Work()
	require.Empty(t, s.host.records, "it has everything")
	s.tell(&Inventory{Leaves: true, Replica: true}, 0, live, 0)
	s.tell(&Inventory{Asks: true, Replica: true}, 0, live, 0)
	s.Work()
	require.Empty(t, s.host.records, "it has left")
}

// The log of a connected gateway comes from that one, and the rest of a stopped one's from the
// others. Nothing is skipped, and no message is delivered twice.
func TestRecordsAreChecked(t *testing.T) {
	s := newTestStore(t)
	receive := func(from hub.Boot, number uint64) (delivered int) {
		s.host.delivered = nil
		messages := records(numbered(stopped, "a", number, s.now))
		r := &Records{Origin: stopped, From: number - 1, To: number, Messages: messages}
		var want error
		if s.hasCrashed(from) {
			want = ErrGivenUp
		}
		require.ErrorIs(t, s.ReceiveRecords(from, r), want)
		return len(s.host.delivered)
	}
	require.Equal(t, 1, receive(stopped, 1))
	require.Zero(t, receive(other, 2))
	require.NoError(t, s.ReceiveRecords(other, &Records{Origin: 4, From: 1})) // which is ignored, too
	s.Died(stopped)
	require.Zero(t, receive(other, 2), "an earlier part of the same answer was ignored")
	s.tell(&Inventory{Answers: true, Replica: true}, 3, incomplete, 0)
	require.Zero(t, receive(stopped, 2), "it has to restart")
	require.Zero(t, receive(other, 3))
	s.tell(&Inventory{Answers: true, Replica: true}, 3, incomplete, 0)
	require.Equal(t, 1, receive(other, 2))
	require.Zero(t, receive(other, 2))
	require.Equal(t, 1, receive(other, 3))
	require.NoError(t, s.ReceiveRecords(other, &Records{Origin: stopped, From: 3, To: 5}))
	require.Equal(t, 1, receive(other, 6), "those between are no longer stored")
}

// A gateway can leave once the others have everything. It accepts nothing afterwards.
func TestLeave(t *testing.T) {
	s := newTestStore(t)
	ask := func(boots ...hub.Boot) {
		for _, boot := range boots {
			s.ReceiveInventory(boot, &Inventory{Asks: true, Replica: true, Logs: []Extent{{Boot: boot, State: live}}})
		}
		s.Work()
	}
	answers := 0
	publish := func() bool {
		return s.accept(sized("a", 0, s.now), func(uint64, bool) { answers++ })
	}
	s.host.room = 10
	for _, step := range []struct {
		name    string
		do      func()
		isQuiet bool
	}{
		{"nobody has asked", func() { publish() }, false},
		{"both have asked", func() { ask(other, stopped) }, false},
		{"one has everything", func() { s.Acked(other, s.host.seq) }, true},
		{"a message is on its way", func() { publish() }, false},
		{"it has arrived", func() { s.Acked(other, s.host.seq) }, true},
		{"frames may be lost", func() { s.Dropped(other) }, false},
		{"they are sent again", func() { ask(other) }, true},
		{"a gateway is cut off", func() { s.Silent(stopped) }, false},
		{"this one must restart", func() { s.giveUp() }, true},
	} {
		step.do()
		require.Equal(t, step.isQuiet, s.IsQuiet(), step.name)
	}
	s = newTestStore(t)
	answers = 0
	require.True(t, publish())
	require.Zero(t, answers)
	s.Leave()
	require.Equal(t, 1, answers)
	require.True(t, s.host.told[other].Leaves && s.host.told[stopped].Leaves)
	require.False(t, publish())

	s = newTestStore(t)
	s.ReceiveInventory(stopped, &Inventory{Leaves: true, Replica: true, Logs: []Extent{{Boot: stopped, Has: 1}}})
	s.Died(stopped)
	require.False(t, s.Stats().Complete, "its last message is missing")
}

// A question is repeated if the answer may be lost, and only then.
func TestQuestionsAreRepeated(t *testing.T) {
	s := newTestStore(t)
	s.Up(other)
	for _, lost := range []bool{false, true} {
		s.host.told[other] = nil
		if lost {
			s.Dropped(other)
		}
		s.wait(time.Second)
		require.Equal(t, lost, s.host.told[other] != nil)
	}
}

// If not even the channels of some messages are known, all clients are told.
func TestForgottenChannels(t *testing.T) {
	s := newTestStore(t)
	s.sync(t)
	seen := s.Offset("a")
	for range 2 {
		r := &Records{Origin: other, To: 2, Floor: 2}
		require.NoError(t, s.ReceiveRecords(other, r))
		s.Work()
		require.Equal(t, 1, s.host.gaps, "once")
	}
	require.Equal(t, Evicted, s.result("a", seen))
	s.publish("a")
	require.Equal(t, Evicted, s.result("a", seen), "a new message does not bring them back")
	s.sync(t)
	require.Equal(t, Recovered, s.result("a", s.Offset("a")))
}

// Publishes are answered as far as another gateway has them, even if there was no room at first.
func TestAnswersFollowAcknowledgements(t *testing.T) {
	s := newTestStore(t)
	s.asked(other)
	answers := 0
	answer := func(_ uint64, partial bool) {
		require.False(t, partial)
		answers++
	}
	publish := func(answered func(uint64, bool)) (seq uint64) {
		require.True(t, s.accept(sized("a", 0, s.now), answered))
		return s.host.seq
	}
	seqs := []uint64{publish(answer), publish(nil)}
	s.WhenCopied(answer)
	publish(nil)
	seqs = append(seqs, publish(answer))
	s.host.isFull = true
	publish(answer)
	s.host.isFull = false
	publish(answer)
	require.Equal(t, seqs[2], s.host.seq, "it must not overtake the one before")
	s.Work()
	for i, seq := range append(seqs, s.host.seq) {
		require.Equal(t, i, answers)
		s.Acked(other, seq)
	}
	require.Equal(t, 5, answers)
}

// A publish only counts as stored, and is only archived, if it survives a crash of this gateway.
func TestWhoConfirmsAPublish(t *testing.T) {
	for name, tt := range map[string]struct {
		before func(s *testStore)
		want   string
	}{
		"a replica":                  {func(*testStore) {}, "stored"},
		"a gateway that starts":      {func(s *testStore) { s.ReceiveInventory(other, &Inventory{}) }, "partial"},
		"a silent gateway":           {func(s *testStore) { s.Silent(other) }, "partial"},
		"a third one has yet to say": {func(s *testStore) { s.Up(stopped) }, "partial"},
	} {
		s := newTestStore(t)
		s.keepAll()
		s.asked(other)
		result := s.publish("a")
		tt.before(s)
		s.Acked(other, s.host.seq)
		isWritten := s.View().Decides && len(s.Unarchived(time.Time{}, BatchRows).Messages) > 0
		require.Equal(t, tt.want == "stored", isWritten, name)
		s.wait(AnswerAfter)
		require.Equal(t, tt.want, *result, name)
	}

	s := newTestStore(t)
	s.receive(t, "a")
	s.stop(t)
	s.asked(other)
	seq := s.host.seq
	result, everywhere := s.publish("a"), false
	s.WhenEverywhere(func(_ uint64, partial bool) { everywhere = !partial })
	s.Acked(other, seq)
	require.Empty(t, *result, "that was a message of another log")
	s.Dropped(other)
	s.asked(other, Extent{Boot: self, State: live, Has: 1})
	require.Equal(t, "stored", *result, "only the acknowledgement was lost")
	require.True(t, everywhere)
	s.Dropped(other)
	stored := false
	s.WhenCopied(func(_ uint64, partial bool) { stored = !partial })
	require.True(t, stored, "what was confirmed stays so")
}

// Frames that don't fit into a link are sent later.
func TestFullLink(t *testing.T) {
	s := newTestStore(t)
	s.host.isFull = true
	s.asked(other)
	s.host.isFull = false
	s.Work()
	require.True(t, s.host.told[other].Answers)

	clear(s.host.told)
	s.publish("a")
	s.host.isFull = true
	s.publish("a")
	s.Work()
	s.host.isFull = false
	s.Work()
	want := &Records{Origin: self, From: 1, To: 2, Messages: records(numbered(self, "a", 2, s.now))}
	require.Equal(t, []*Records{want}, withoutTimes(s.host.records))
	require.Empty(t, s.host.told, "it has not asked again")
}

// The log of a stopped gateway is passed on with all its cuts, even if no message is left.
func TestCutsArePassedOn(t *testing.T) {
	const last = recordsCuts + 3
	s := newTestStore(t)
	var cuts []Cut
	for n := range uint64(last - 1) {
		cuts = append(cuts, Cut{fmt.Sprint("c", n), n + 2, s.now.UnixMilli()})
	}
	require.NoError(t, s.ReceiveRecords(stopped, &Records{Origin: stopped, To: last, Floor: 1, Cuts: cuts}))
	r := &Records{Origin: stopped, Cuts: []Cut{{"earlier", 2, s.now.UnixMilli()}}}
	require.NoError(t, s.ReceiveRecords(stopped, r))
	s.Died(stopped)
	s.publish("a")
	require.Equal(t, []*Records{
		{Origin: stopped, From: 2, To: 2, Floor: 1, Cuts: cuts[1 : 1+recordsCuts], Missed: &Missed{}},
		{Origin: stopped, From: 2, To: last, Floor: 1, Cuts: cuts[1+recordsCuts:], Missed: &Missed{}},
		{Origin: self, To: 1, Messages: records(numbered(self, "a", 1, s.now))},
	}, withoutTimes(s.asked(other, Extent{Boot: stopped, State: incomplete, Has: 2})))
}

func TestRecordsThatAreIgnored(t *testing.T) {
	for name, r := range map[string]*Records{
		"earlier ones are missing": {Origin: other, From: 1},
		"this gateway's log":       {Origin: self},
		"a complete log":           {Origin: stopped},
	} {
		s := newTestStore(t)
		s.stop(t)
		offset := s.Offset("a")
		r.To, r.Floor, r.Messages = 2, 1, records(numbered(r.Origin, "a", 2, s.now))
		require.NoError(t, s.ReceiveRecords(other, r))
		s.Work()
		require.Equal(t, offset, s.Offset("a"), name)
		require.Zero(t, s.host.gaps, name)
	}
}

// A log can end while one of its messages waits for the channel. No other gateway has that message.
func TestLogEndsDuringADelivery(t *testing.T) {
	s := newTestStore(t)
	s.host.whileLocking = func() { s.stop(t) }
	r := &Records{Origin: stopped, To: 1, Messages: records(numbered(stopped, "a", 1, s.now))}
	require.NoError(t, s.ReceiveRecords(stopped, r))
	require.Empty(t, s.host.delivered)
	require.Empty(t, s.asked(other))
}

// A silent gateway gets no entries. When it returns, it must get those before any newer one:
// otherwise, it would discard the newer one, and its acknowledgement would confirm them all.
func TestGatewayThatWasSilentHasWhatItConfirms(t *testing.T) {
	c := newTestCluster(t, 2)
	a, b := c.nodes[0], c.nodes[1]
	confirmed := 0
	publish := func() {
		a.Append(sized("r", 10, a.time()), func(number uint64, partial bool) {
			require.False(t, partial)
			require.True(t, b.Has(message.Position{Boot: a.boot, Number: number}), "message %d", number)
			confirmed++
		})
	}
	a.Silent(b.boot)
	publish()
	a.Up(b.boot)
	publish()
	c.flush()
	b.Work()
	c.flush()
	c.pass(0)
	require.Equal(t, 2, confirmed)
}
