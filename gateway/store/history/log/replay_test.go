package log

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// Clients can only continue from offsets after which everything is here.
func TestResults(t *testing.T) {
	s := newTestStore(t)
	s.receive(t, "a")
	text := s.Offset("a")
	for name, tt := range map[string]struct {
		change func(*offset)
		want   Result
	}{
		"current":             {func(*offset) {}, Recovered},
		"a day old":           {func(p *offset) { p.minute -= 24 * 60 }, Recovered},
		"older":               {func(p *offset) { p.minute -= 24*60 + 1 }, Expired},
		"slightly ahead":      {func(p *offset) { p.minute += 10 }, Recovered},
		"far ahead":           {func(p *offset) { p.minute += 11 }, Expired},
		"another channel's":   {func(p *offset) { p.sum++ }, Broken},
		"more than here":      {func(p *offset) { p.parts[0].number++ }, Incomplete},
		"a later watermark":   {func(p *offset) { p.watermark++ }, Incomplete},
		"an unknown gateway":  {func(p *offset) { p.parts = append(p.parts, part{id: 4, number: 1}) }, Incomplete},
		"more than published": {func(p *offset) { p.parts = append(p.parts, part{id: s.self.id(), number: 1}) }, Expired},
	} {
		p, err := parseOffset(text)
		require.NoError(t, err)
		tt.change(&p)
		_, result := s.Resume("a", p.encode())
		require.Equal(t, tt.want, result, name)
	}
	_, result := s.Resume("a", "invalid")
	require.Equal(t, Expired, result)
	require.Equal(t, "recovered evicted break incomplete expired", fmt.Sprint(Recovered, Evicted, Broken, Incomplete, Expired))
}

// replayed returns the result of a replay with one message.
func replayed(m *message.Message, offset string) []Replayed {
	return []Replayed{{Stored{Position: m.Position, Record: m.Record()}, offset}}
}

// Clients neither get retries nor earlier changes, and they don't count for limits.
func TestLatestMessages(t *testing.T) {
	s := newTestStore(t)
	for range 3 {
		s.publish("a")
	}
	retry := numbered(other, "a", 1, s.now)
	retry.Key = "retry"
	require.NoError(t, s.arrive(retry))
	require.True(t, s.accept(changeOf(&page(s.Log, "a")[0], 1, self, 0), nil))
	require.Len(t, s.places("a"), 3)
	r, result := s.Resume("a", s.Offset("a"))
	require.Equal(t, Recovered, result)
	list, _, _ := r.Next(1000)
	require.Empty(t, list)
	for limit := range 4 {
		list, _, _ := s.Latest("a", limit).Next(1000)
		require.Len(t, list, limit)
		var numbers []uint64
		s.Backwards("a", message.Position{}, func(m Stored) bool {
			numbers = append(numbers, m.Position.Number)
			return len(numbers) < limit
		})
		require.Equal(t, []uint64{3, 2, 1}[:max(1, limit)], numbers)
	}
}

// A slow client is told if the next messages are removed, and continues with those that follow.
func TestReplayIsInterrupted(t *testing.T) {
	g := newLone(t, 1<<20, Rule{Channels: []string{"a"}, Messages: 3, Age: time.Hour, Bytes: 1 << 20})
	start := g.Offset("a")
	publish := func(n int) {
		for range n {
			g.publish("a", 10)
		}
	}
	publish(3)
	r, result := g.Resume("a", start)
	require.Equal(t, Recovered, result)
	for _, step := range []struct {
		publish, messages int
		more, cut         bool
	}{{0, 1, true, false}, {1, 1, true, false}, {3, 0, false, true}, {0, 0, false, false}, {1, 1, false, false}} {
		publish(step.publish)
		list, more, cut := r.Next(1)
		require.Len(t, list, step.messages)
		require.Equal(t, step.more, more)
		require.Equal(t, step.cut, cut)
	}
}

// A break interrupts replays. Only new clients get what is left of the lost gateway's messages.
func TestReplaysAfterABreak(t *testing.T) {
	s := newTestStore(t)
	s.cfg.Rules[0].Messages = 1
	s.publish("a")
	r := s.Latest("a", 10)
	s.tell(&Inventory{Replica: true, Breaks: []uint64{uint64(stopped)}}, 0, broken, 0)
	_, _, cut := r.Next(1000)
	require.True(t, cut)
	late := []*message.Message{numbered(stopped, "a", 1, s.now), numbered(stopped, "a", 2, s.now)}
	require.NoError(t, s.ReceiveRecords(other, &Records{Origin: stopped, To: 2, Messages: records(late...)}))
	r, result := s.Resume("a", r.Offset())
	require.Equal(t, Recovered, result, "the client was told already")
	list, _, _ := r.Next(1000)
	require.Empty(t, list)
	list, _, _ = s.Latest("a", 10).Next(1000)
	require.Equal(t, replayed(late[1], s.Offset("a")), list)
}

// A replay of an empty channel continues with new messages. Those that were removed don't follow.
func TestReplayOfAnEmptyChannel(t *testing.T) {
	s := newTestStore(t)
	require.Empty(t, s.places("a"))
	require.Empty(t, s.From("a", ""))
	s.Backwards("a", message.Position{}, func(Stored) bool { t.Error("unexpected message"); return true })
	s.cfg.Rules[0].Messages = 2
	r := s.Latest("a", 10)
	for _, channel := range []string{"b", "a", "b", "b", "b", "a"} {
		s.publish(channel)
	}
	for number, want := range []bool{false, false, true, false, true, true, true, false} {
		require.Equal(t, want, r.Follows(message.Position{Boot: self, Number: uint64(number)}), number)
	}
	list, more, _ := r.Next(1)
	require.Len(t, list, 1)
	require.True(t, more)
}

// Messages that have waited days for the archive can expire while a client reads them.
func TestReplayOfVeryOldMessages(t *testing.T) {
	s := newTestStore(t)
	s.keepAll()
	s.receive(t, "a")
	s.wait(rememberFor + time.Hour)
	r := s.Latest("a", 10)
	s.Archived(s.Unarchived(time.Time{}, BatchRows).Logs)
	_, _, cut := r.Next(1000)
	require.True(t, cut)
}

// Two gateways have accepted one publish. This one shows the later copy, and others the earlier.
func TestAClientNeverMissesBothCopiesWithoutAGap(t *testing.T) {
	s := newTestStore(t)
	start := s.Offset("a")
	earlier, between := numbered(other, "a", 1, s.now.Add(time.Second)), numbered(other, "a", 2, s.now.Add(2*time.Second))
	s.now = s.now.Add(3 * time.Second)
	later := sized("a", 10, s.now)
	earlier.Key, later.Key = "retry", "retry"
	require.True(t, s.accept(later, nil))
	require.NoError(t, s.arrive(earlier))
	require.NoError(t, s.arrive(between))
	resume := func(offset string) Result {
		_, result := s.Resume("a", offset)
		return result
	}
	require.Equal(t, Broken, resume(s.Latest("a", 1).Offset()))

	r, _ := s.Resume("a", start)
	require.Equal(t, Recovered, resume(r.Offset()))
	list, _, _ := r.Next(1)
	require.Equal(t, between.Position, list[0].Position)
	require.Equal(t, Broken, resume(list[0].Offset))

	s.Prefer(earlier.Position, later.Position) // pages now list the copy that the replay has skipped
	list, _, _ = r.Next(1000)
	require.Len(t, list, 1)
	require.Equal(t, later.Position, list[0].Position)
	require.Equal(t, Recovered, resume(list[0].Offset))
}

// A client reads one message at a time, while earlier attempts of one of them arrive and replace
// it. Its connection may break, too. Each letter is a step: "a" lets an attempt arrive, "p" prefers
// it, "j" joins, "r" resumes, and "n" reads the next message.
func TestAReplayHasOneCopyWheneverTheyAreSwapped(t *testing.T) {
	var orders []string
	var mix func(order, writer, reader string)
	mix = func(order, writer, reader string) {
		if writer == "" || reader == "" {
			orders = append(orders, order+writer+reader)
			return
		}
		mix(order+writer[:1], writer[1:], reader)
		mix(order+reader[:1], writer, reader[1:])
	}
	for _, reader := range []string{"jnnn", "rnnn", "jnrn", "jnnrn"} {
		mix("", "apap", reader)
	}
	for _, order := range orders {
		s := newTestStore(t)
		s.cfg.CopyWindow = time.Minute
		offset := s.Offset("a")
		attempts := []*message.Message{
			numbered(other, "a", 1, s.now.Add(2*time.Second)), numbered(4, "a", 1, s.now.Add(time.Second)),
		}
		s.Up(4)
		s.answer(4)
		s.now = s.now.Add(3 * time.Second)
		s.publish("a")
		shown := sized("a", 10, s.now)
		shown.Key = "retry"
		require.True(t, s.accept(shown, nil))
		s.publish("a")

		var r *Replay
		var keys []string
		result := Recovered
		next := func(bytes int) {
			list, _, cut := r.Next(bytes)
			require.False(t, cut, order)
			for _, m := range list {
				keys, offset = append(keys, m.Message().Key), m.Offset
			}
		}
		for i := 0; i < len(order) && result == Recovered; i++ {
			switch order[i] {
			case 'a':
				attempts[0].Key = "retry"
				require.NoError(t, s.arrive(attempts[0]))
			case 'p':
				s.Prefer(attempts[0].Position, shown.Position)
				shown, attempts = attempts[0], attempts[1:]
			case 'j':
				r = s.Latest("a", 10)
			case 'r':
				r, result = s.Resume("a", offset)
			case 'n':
				next(1)
			}
		}
		if result != Recovered {
			require.Equal(t, []string{""}, keys, "%s: only a client between two copies gets a gap", order)
			continue
		}
		next(1000)
		require.ElementsMatch(t, []string{"", "retry", ""}, keys, order)
	}
}

// A new gateway gets old copies late, and may write them again. Clients need no gap for that.
func TestCopiesFromBeforeTheStartAreNoSplit(t *testing.T) {
	s := newTestStore(t)
	old := numbered(other, "a", 1, s.now.Add(-time.Minute))
	old.Key = "retry"
	require.NoError(t, s.arrive(old))
	require.False(t, s.WereSplit("a", old.At, old.At+1))
	require.False(t, s.WereSplit("a", old.At, old.At+5000))
	require.False(t, s.WereSplit("a", s.now.UnixMilli(), s.now.UnixMilli()+1))
	require.True(t, s.WereSplit("a", old.At, s.now.UnixMilli()))
}

// resumed returns what a client gets after an offset, or isGap.
func (s *testStore) resumed(offset string) (list []Replayed, isGap bool) {
	r, result := s.Resume("a", offset)
	if result != Recovered {
		return nil, true
	}
	list, _, isGap = r.Next(1000)
	return list, isGap
}

// The connection breaks after the reply to a join, before the latest messages arrive.
func TestInterruptedJoinGetsARetriedMessageOnce(t *testing.T) {
	s := newTestStore(t)
	s.cfg.CopyWindow = time.Minute
	first, retry := sized("a", 10, s.now), numbered(other, "a", 1, s.now.Add(time.Second))
	first.Key, retry.Key = "retry", "retry"
	require.True(t, s.accept(first, nil))
	require.NoError(t, s.arrive(retry))
	r := s.Latest("a", 1)
	joined := r.Offset()
	whole, _, _ := r.Next(1)
	require.Equal(t, replayed(first, s.Offset("a")), whole)
	for range 2 {
		list, _ := s.resumed(joined)
		require.Len(t, list, 1)
		s.Prefer(retry.Position, first.Position) // as on another gateway
	}

	s.Prefer(first.Position, retry.Position)
	s.wait(s.cfg.Rules[0].Age + time.Millisecond) // only the hidden copy remains
	require.Equal(t, s.Offset("a"), s.Latest("a", 1).Offset())
}

// receiveBroken stores a message that arrives after its log has broken.
func (s *testStore) receiveBroken(t *testing.T, m *message.Message) {
	t.Helper()
	s.tell(&Inventory{Replica: true, Breaks: []uint64{uint64(stopped)}}, 0, broken, 0)
	require.NoError(t, s.ReceiveRecords(other, &Records{Origin: stopped, To: 1, Messages: records(m)}))
}

func TestInterruptedJoinGetsAGapForABrokenLog(t *testing.T) {
	s := newTestStore(t)
	s.receiveBroken(t, numbered(stopped, "a", 1, s.now))
	s.publish("a")
	r := s.Latest("a", 2)
	_, isGap := s.resumed(r.Offset())
	require.True(t, isGap)
	list, _, _ := r.Next(1)
	rest, _ := s.resumed(list[0].Offset)
	require.Len(t, rest, 1)

	slow := s.Latest("a", 2)
	s.cfg.Rules[0].Messages = 2
	s.publish("a")
	_, _, isGap = slow.Next(1000)
	require.True(t, isGap, "the message was removed before the client got it")
}

// Clients get neither copy, although the retry was confirmed.
func TestRetryOfABrokenLogsMessageCausesAGap(t *testing.T) {
	s := newTestStore(t)
	s.cfg.CopyWindow = time.Minute
	first, retry := numbered(stopped, "a", 1, s.now), numbered(other, "a", 1, s.now.Add(time.Second))
	first.Key, retry.Key = "retry", "retry"
	s.receiveBroken(t, first)
	before := s.Offset("a")
	s.publish("a")
	slow, _ := s.Resume("a", before)
	require.NoError(t, s.arrive(retry))
	require.Equal(t, 1, s.host.cuts, "a subscriber")
	s.sync(t) // the watermark passes the retry
	_, _, isGap := slow.Next(1000)
	require.True(t, isGap, "a client that is resuming")

	list, _, _ := s.Latest("a", 10).Next(1000)
	require.Len(t, list, 2)
	_, isGap = s.resumed(list[1].Offset)
	require.False(t, isGap, "a client that has joined since")

	s.cfg.Rules[0].Messages = 2
	s.publish("a") // removes the first copy
	_, result := s.Resume("a", before)
	require.Equal(t, Broken, result, "a client that was away")
}

// This gateway was cut off together with the one that has accepted the first attempt.
func TestRetryReplacesADiscardedMessage(t *testing.T) {
	s := newTestStore(t)
	s.cfg.CopyWindow = time.Minute
	keys := make(map[string]string)
	s.cfg.ReplaceKey = func(_, channel, _, _, retryMID string) { keys[channel] = retryMID }
	first, retry := numbered(stopped, "a", 1, s.now.Add(time.Second)), numbered(other, "a", 1, s.now)
	unrepeated := numbered(stopped, "b", 2, s.now.Add(time.Second))
	reused := numbered(other, "b", 2, s.now.Add(2*time.Minute)) // too late for a copy
	retry.MID = "second"
	for _, m := range []*message.Message{first, unrepeated, retry, reused} {
		m.Key = "retry"
		require.NoError(t, s.arrive(m))
	}
	s.Work()
	slow, gaps := s.Latest("a", 1), s.host.gaps

	s.Silent(stopped)
	s.answer(other, Extent{Boot: stopped, State: complete})
	s.Work()
	require.Equal(t, []place{{other, 1}}, s.places("a"))
	require.Equal(t, map[string]string{"a": "second", "b": ""}, keys)
	require.Equal(t, gaps+1, s.host.gaps)
	for _, want := range []bool{true, false} {
		_, _, cut := slow.Next(1000)
		require.Equal(t, want, cut, "a client that has passed the retry gets one gap")
	}
}

// The log of the first attempt is closed without it, while one of the copies waits for its channel.
func TestRetryIsShownIfItsFirstAttemptIsDiscardedMeanwhile(t *testing.T) {
	// Each step runs while the one before it waits. A step after "then" runs once all have ended.
	for _, order := range []string{
		"first close then retry", "first then retry close", "first retry close", "first close retry", "retry first close",
	} {
		t.Run(order, func(t *testing.T) {
			s := newTestStore(t)
			s.cfg.CopyWindow = time.Minute
			s.cfg.ReplaceKey = func(_, _, _, _, _ string) { s.host.isKeyReleased = true }
			var run func(steps ...string)
			run = func(steps ...string) {
				s.host.whileLocking = nil
				if len(steps) == 0 {
					return
				}
				if steps[0] == "close" {
					s.Silent(stopped)
					s.answer(other, Extent{Boot: stopped, State: complete})
					run(steps[1:]...)
					return
				}
				s.host.whileLocking = func() { run(steps[1:]...) }
				m := numbered(map[string]hub.Boot{"first": stopped, "retry": other}[steps[0]], "a", 1, s.now)
				m.Key = "retry"
				require.NoError(t, s.arrive(m))
			}
			for steps := range strings.SplitSeq(order, "then") {
				run(strings.Fields(steps)...)
			}
			run("close") // the answer to the next question
			require.Equal(t, []place{{other, 1}}, s.places("a"))
		})
	}
}

// A gateway that is late holds the watermark back, and still has what the others have forgotten.
func TestOffsetCoversTheMessagesOfAForgottenChannel(t *testing.T) {
	full, late := newTestStore(t), newTestStore(t)
	full.receive(t, "a")
	late.receive(t, "a")
	full.cfg.Bytes = 10_000
	for len(full.places("a")) > 0 {
		full.now = full.now.Add(time.Millisecond)
		full.publish("b")
	}
	for _, offset := range []string{full.Offset("a"), full.Latest("a", 10).Offset()} {
		list, isGap := late.resumed(offset)
		require.False(t, isGap)
		require.Empty(t, list, "the client has got the message live, or from the table")
	}
}
