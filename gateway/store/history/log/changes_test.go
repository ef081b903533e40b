package log

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// deleted is the version of a deleted message.
const deleted = 9

// changeOf returns an edit of a message, or its deletion, as an entry of a gateway's log. Later
// versions have later times.
func changeOf(m *message.Message, version uint64, from hub.Boot, number uint64) *message.Message {
	c := *m
	c.Change, c.Payload = message.Change{Kind: message.Edit, Rev: version}, fmt.Append(nil, version)
	if version == deleted {
		c.Change.Kind, c.Payload = message.Delete, nil
	}
	c.IsChange, c.Change.Position = true, message.Position{At: m.At + int64(version), Boot: from, Number: number}
	return &c
}

// version returns the version of a message in the channel "a".
func (s *testStore) version(t *testing.T, mid string) uint64 {
	t.Helper()
	m, found := s.Find("a", mid)
	require.True(t, found)
	return m.Change.Rev
}

// A message, its edits and its deletion come from two gateways. In whatever order they arrive, the
// message has its last version, and only the latest change remains.
func TestChangesArriveInAnyOrder(t *testing.T) {
	for order := range 1 << 4 {
		s := newTestStore(t)
		target := numbered(other, "a", 1, s.now)
		target.MID, target.From, target.Payload = "m", "ann", []byte("0")
		logs := map[hub.Boot][]*message.Message{
			other:   {new(*target), changeOf(target, 2, other, 2)},
			stopped: {changeOf(target, 1, stopped, 1), changeOf(target, deleted, stopped, 2)},
		}
		latest := uint64(0)
		for step := range 4 {
			from := other
			if order>>step&1 == 1 {
				from = stopped
			}
			if len(logs[from]) == 0 {
				break // this is another order
			}
			m := logs[from][0]
			logs[from] = logs[from][1:]
			isNew := !m.IsChange || m.Change.Rev > latest
			latest = max(latest, m.Change.Rev)
			s.host.delivered = nil
			require.NoError(t, s.arrive(m))
			require.Equal(t, isNew, len(s.host.delivered) > 0, "subscribers only get newer changes")
			require.Equal(t, latest, s.version(t, "m"), "the message, or only a change")
			if !m.IsChange {
				require.Equal(t, latest, m.Change.Rev, "what subscribers get")
			}
		}
		if len(logs[other])+len(logs[stopped]) > 0 {
			continue
		}
		name := fmt.Sprintf("order %04b", order)
		list := page(s.Log, "a")
		require.Len(t, list, 1, name)
		require.True(t, list[0].IsDeleted(), name)
		require.Empty(t, list[0].Payload, name)
		require.Equal(t, 2, s.Stats().Messages, name)
		require.Equal(t, list, s.From("a", "ann"), name)
		require.Empty(t, s.From("a", "bob"), name)
		require.True(t, s.Update(target) && target.IsDeleted(), name)
		require.Empty(t, s.CheckTotals(), name)
	}
}

// A gateway stops, and only this one has its last change. The message shows it already, so the
// others get it from here.
func TestDiscardedChangesAreRepeated(t *testing.T) {
	s := newTestStore(t)
	target := sized("a", 1, s.now)
	require.True(t, s.accept(target, nil))
	seen, m := s.Offset("a"), changeOf(target, 1, stopped, 1)
	record := m.Record()
	require.NoError(t, s.Receive(m, record))

	s.Silent(stopped)
	s.tell(&Inventory{Answers: true, Replica: true}, 0, complete, 0)
	s.Work()
	require.EqualValues(t, 1, s.version(t, ""))
	require.Equal(t, []string{"a"}, s.host.locked)
	r, result := s.Resume("a", seen)
	require.Equal(t, Recovered, result)
	list, _, _ := r.Next(1000)
	require.Len(t, list, 1)
	require.Equal(t, place{self, 2}, place{list[0].Position.Boot, list[0].Position.Number})
	require.Equal(t, m.Payload, list[0].Message().Payload)
	require.Equal(t, m.Record(), record, "queued frames may still use the old record")
	r = s.Latest("a", 10)
	list, _, _ = r.Next(1000)
	require.Len(t, list, 1, "the message has its new content")
	require.True(t, s.accept(changeOf(target, 2, self, 0), nil))
	list, _, _ = r.Next(1000)
	require.Len(t, list, 1, "later changes follow")
}

// A change is discarded with its message. Others are repeated once.
func TestChangesOfDiscardedMessages(t *testing.T) {
	s := newTestStore(t)
	kept, lost := numbered(stopped, "a", 1, s.now), numbered(stopped, "a", 2, s.now)
	for _, m := range []*message.Message{kept, lost, changeOf(lost, 2, stopped, 3), changeOf(kept, 3, stopped, 4)} {
		require.NoError(t, s.arrive(m))
	}
	s.Silent(stopped)
	log := Extent{Boot: stopped, State: complete, Has: 1}
	s.answer(other, log)
	s.Work()
	s.Work()
	want := &Records{Origin: self, To: 1, Messages: records(changeOf(kept, 3, self, 1))}
	require.Equal(t, []*Records{want}, withoutTimes(s.asked(other, log)))
}

// A message that is copied from another gateway can be newer than a change that came first.
func TestMessageIsNewerThanItsChange(t *testing.T) {
	s := newTestStore(t)
	m := numbered(stopped, "a", 1, s.now)
	require.NoError(t, s.arrive(changeOf(m, 1, other, 1)))
	message.Apply(m, changeOf(m, 2, other, 2))
	require.NoError(t, s.arrive(m))
	require.EqualValues(t, 2, s.version(t, ""))
}

// A gateway that copies the history does not get text that was replaced in the meantime.
func TestBacklogSkipsReplacedChanges(t *testing.T) {
	s := newTestStore(t)
	target := numbered(other, "a", 1, s.now)
	s.Append(changeOf(target, 1, self, 0), nil)
	s.host.isFull = true
	s.asked(other)
	last, _ := s.Append(changeOf(target, 2, self, 0), nil)
	s.host.isFull = false
	s.Work()
	require.Equal(t, []*Records{
		{Origin: self, To: 1}, {Origin: self, From: 1, To: 2, Messages: []message.Record{last}},
	}, withoutTimes(s.host.records))
}

// Changes never remove messages, and their number is limited, too.
func TestChangesAreLimited(t *testing.T) {
	g := newLone(t, 1<<20, Rule{Channels: []string{"a"}, Messages: 5, Age: time.Hour, Bytes: 1 << 20})
	for i := range 20 {
		m := sized("a", 8, g.now)
		g.Append(m, nil)
		g.Append(changeOf(m, 1, m.Boot, 0), nil)
		require.Len(t, page(g.Log, "a"), min(i+1, 5))
		require.Equal(t, min(2*i+2, 10), g.Stats().Messages)
	}
	require.Empty(t, g.CheckTotals())
}

// A deletion is answered once all gateways have it. One that is cut off may still show the text.
// Other publishes only wait for one gateway.
func TestDeletionsWaitForAllGateways(t *testing.T) {
	s := newTestStore(t)
	s.host.room = 10
	for _, boot := range []hub.Boot{other, stopped} {
		s.ReceiveInventory(boot, &Inventory{Asks: true, Replica: true})
	}
	s.Work()
	var answers []bool
	ask := func() { s.WhenEverywhere(func(_ uint64, partial bool) { answers = append(answers, partial) }) }
	require.True(t, s.accept(sized("a", 0, s.now), nil)) // nobody waits for it
	ask()
	published := false
	s.WhenCopied(func(_ uint64, partial bool) { published = !partial })
	require.False(t, published)
	s.Acked(other, s.host.seq)
	require.True(t, published)
	require.Empty(t, answers)
	s.Acked(stopped, s.host.seq)
	require.Equal(t, []bool{false}, answers)

	s.Silent(stopped)
	ask()
	require.Len(t, answers, 1)
	s.wait(AnswerAfter)
	require.Equal(t, []bool{false, true}, answers)
	ask()
	s.Leave()
	require.Len(t, answers, 3, "nothing can change any more")
}

// Two gateways change a message during a split. One change leaves the memory before the other
// arrives, so this gateway cannot compare them any more.
func TestLateEditDoesNotReplaceARemovedChange(t *testing.T) {
	for name, tt := range map[string]struct {
		first    message.Change
		lateRev  uint64
		needsGap bool
	}{
		"same revision":  {message.Change{Kind: message.Edit, Rev: 1}, 1, true},
		"older revision": {message.Change{Kind: message.Edit, Rev: 2}, 1, true},
		"deleted":        {message.Change{Kind: message.Delete}, 1, true},
		"newer revision": {message.Change{Kind: message.Edit, Rev: 1}, 2, false},
	} {
		s := newTestStore(t)
		s.cfg.Rules[0].Messages = 4
		m := sized("a", 10, s.now)
		s.accept(m, nil)
		first, late := *m, *m
		first.IsChange, first.Change = true, tt.first
		first.Change.Position.At = s.now.UnixMilli()
		s.accept(&first, nil)
		for range 10 {
			s.publish("a")
		}
		s.now = s.now.Add(time.Second)
		at := message.Position{At: s.now.UnixMilli() + 10, Boot: other, Number: 1}
		late.IsChange, late.Change = true, message.Change{Kind: message.Edit, Rev: tt.lateRev, Position: at}
		offset := s.Offset("a")
		require.NoError(t, s.arrive(&late))
		require.Equal(t, tt.needsGap, len(s.host.delivered) == 0, name)
		require.Equal(t, tt.needsGap, s.host.cuts == 1, name)
		_, isGap := s.resumed(offset)
		require.Equal(t, tt.needsGap, isGap, name)
	}
}
