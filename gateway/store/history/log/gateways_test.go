package log

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A gateway's log only ends when nobody can have more of it. Until then, clients don't recover.
func TestEndOfALog(t *testing.T) {
	type event func(s *testStore)
	on := func(method func(*Log, hub.Boot), boot hub.Boot) event {
		return func(s *testStore) { method(s.Log, boot) }
	}
	says := func(from hub.Boot, state State, has uint64) event {
		return func(s *testStore) { s.answer(from, Extent{Boot: stopped, State: state, Has: has}) }
	}
	up, silence, dies := on((*Log).Up, stopped), on((*Log).Silent, stopped), on((*Log).Died, stopped)
	leaves := func(s *testStore) {
		s.ReceiveInventory(stopped, &Inventory{Leaves: true, Replica: true, Logs: []Extent{{Boot: stopped}}})
	}
	wait := func(s *testStore) { s.wait(giveUpAfter) }
	joins := on((*Log).Up, 4)
	for name, tt := range map[string]struct {
		events []event
		want   State
	}{
		"found again":                      {[]event{on((*Log).Meet, stopped)}, live},
		"connected, whatever others say":   {[]event{says(other, complete, 0)}, live},
		"silent for a while":               {[]event{silence, wait}, silent},
		"silent for too long":              {[]event{silence, wait, wait}, incomplete},
		"silent before its answer":         {[]event{up, silence, wait, wait}, incomplete},
		"another one hears it":             {[]event{silence, wait, says(other, live, 0), wait}, silent},
		"another one gives up first":       {[]event{silence, says(other, incomplete, 0)}, silent},
		"crashed while silent":             {[]event{silence, dies}, incomplete},
		"crashed":                          {[]event{dies, says(other, incomplete, 0)}, complete},
		"another one may get more":         {[]event{dies, says(other, live, 0)}, incomplete},
		"another one has more":             {[]event{dies, says(other, complete, 1)}, incomplete},
		"the answer was too early":         {[]event{silence, says(other, incomplete, 0), dies}, incomplete},
		"only one of two has answered":     {[]event{joins, dies, says(4, incomplete, 0)}, incomplete},
		"a silent one may have more":       {[]event{on((*Log).Silent, other), dies}, incomplete},
		"the one that answers was cut off": {[]event{on((*Log).Silent, other), dies, says(other, complete, 0)}, incomplete},
		"left":                             {[]event{leaves, silence, dies, says(other, live, 0)}, complete},
		"left before its answer":           {[]event{up, leaves, dies}, incomplete},
		"left while cut off":               {[]event{silence, leaves}, silent},
	} {
		s := newTestStore(t)
		offset := s.Offset("a")
		for _, e := range tt.events {
			e(s)
		}
		s.Work()
		require.Equal(t, tt.want, s.cluster.gateway(stopped).state, name)
		want := Incomplete
		if tt.want == live || tt.want == complete {
			want = Recovered
		}
		require.Equal(t, want, s.result("a", offset), name)
	}
}

// A gateway that is starting has no answered messages, so nobody waits for it.
func TestStartingGatewayCausesNoGaps(t *testing.T) {
	const fresh hub.Boot = 4
	asks := func(s *testStore, isReplica bool) {
		s.host.room = 100
		s.ReceiveInventory(fresh, &Inventory{Asks: true, Replica: isReplica, Logs: []Extent{{Boot: fresh, State: live}}})
		s.Work()
	}
	for name, tt := range map[string]struct {
		happens func(s *testStore)
		want    Result
	}{
		"found":                       {func(*testStore) {}, Recovered},
		"connected":                   {func(s *testStore) { s.Up(fresh) }, Recovered},
		"vanished":                    {func(s *testStore) { s.Up(fresh); s.Silent(fresh) }, Recovered},
		"has the history":             {func(s *testStore) { s.Up(fresh); asks(s, false) }, Recovered},
		"ready":                       {func(s *testStore) { s.Up(fresh); asks(s, true) }, Incomplete},
		"may be ready, and is silent": {func(s *testStore) { s.Up(fresh); asks(s, false); s.Silent(fresh) }, Incomplete},
		"another one has a message":   {func(s *testStore) { s.answer(other, Extent{Boot: fresh, State: live, Has: 1}) }, Incomplete},
	} {
		s := newTestStore(t)
		s.Meet(fresh)
		tt.happens(s)
		isSynced := s.Sync()
		s.Work()
		for _, p := range []hub.Boot{other, stopped} {
			logs := []Extent{{Boot: p, State: live}}
			s.ReceiveInventory(p, &Inventory{Replica: true, Watermark: s.self.watermark, Echo: s.clock.sync, Logs: logs})
		}
		require.Equal(t, tt.want == Recovered, isSynced(), name)
		offset := s.end("a", s.now, s.self.watermark, nil) // from a gateway that has not found it yet
		require.Equal(t, tt.want, s.result("a", offset.encode()), name)
		offset.set(s.cluster.gateway(fresh), 1, 0)
		require.Equal(t, Incomplete, s.result("a", offset.encode()), "%s: the client has one of its messages", name)
	}
}

// A new gateway that has got this one's history may be ready, although that news is late. It can
// then confirm publishes, and accept its own.
func TestPagesWaitForAGatewayThatMayHaveStarted(t *testing.T) {
	const fresh, second hub.Boot = 4, 5
	one, both := []hub.Boot{fresh}, []hub.Boot{fresh, second}
	for name, tt := range map[string]struct {
		informed, late []hub.Boot
		accepted       uint64
		// isSynced makes the old gateways answer the sync, also a late one.
		isSynced, isDone bool
	}{
		"it has nothing yet":           {late: []hub.Boot{fresh, other}, isDone: true},
		"it has accepted nothing":      {informed: one, late: one, isDone: true},
		"it has accepted a message":    {informed: one, late: one, accepted: 1},
		"it may have confirmed others": {informed: one, late: []hub.Boot{fresh, other}},
		"only it is still late":        {informed: one, late: []hub.Boot{fresh, other}, isSynced: true},
		"two new ones are late":        {informed: both, late: both, isSynced: true},
		"two new ones answer in time":  {informed: both, isDone: true},
	} {
		s := newTestStore(t)
		for _, p := range both {
			s.Up(p)
			if slices.Contains(tt.informed, p) {
				s.host.room = 100
				s.ReceiveInventory(p, &Inventory{Asks: true, Logs: []Extent{{Boot: p, State: live}}})
				s.Work()
			}
		}
		isDone := s.Gather(tt.late)
		isDone()
		for _, p := range []hub.Boot{other, stopped, other, stopped} { // the first answers are to earlier questions
			if !slices.Contains(tt.late, p) {
				s.answer(p, Extent{Boot: fresh, State: live, Has: tt.accepted})
			}
		}
		if tt.isSynced {
			s.Work()
			for _, p := range []hub.Boot{other, stopped} {
				logs := []Extent{{Boot: p, State: live}}
				s.ReceiveInventory(p, &Inventory{Replica: true, Watermark: s.self.watermark, Echo: s.clock.sync, Logs: logs})
			}
		}
		assert.Equal(t, tt.isDone, isDone(), name)
	}
}

// A gateway that others name first can still connect.
func TestNamedGatewayConnects(t *testing.T) {
	s := newTestStore(t)
	for range 2 {
		s.answer(other, Extent{Boot: 4, State: silent})
	}
	s.Acked(5, 1) // of one that nobody has named
	require.NoError(t, s.arrive(numbered(4, "a", 1, s.now)))
}

// New gateways learn everything that decides whether an offset can be used.
func TestInventoryIsPassedOn(t *testing.T) {
	s := newTestStore(t)
	s.publish("a")
	require.NoError(t, s.ReceiveRecords(stopped, &Records{Origin: stopped, To: 5, Floor: 2}))
	s.Died(stopped)
	early := s.Offset("b")
	s.tell(&Inventory{Answers: true, Replica: true}, 5, complete, time.Hour)
	s.sync(t)
	s.wait(time.Minute - time.Second)
	require.Equal(t, Evicted, s.result("b", early))
	require.Equal(t, Recovered, s.result("a", s.Offset("a")))
	s.answer(other, Extent{Boot: stopped, State: live}, Extent{Boot: 9, State: complete, Age: rememberFor})
	s.Up(4)
	want := Inventory{Asks: true, Replica: true}
	want.Sync, want.Watermark, want.Logs = s.clock.sync, s.self.watermark, []Extent{
		{Boot: self, State: live, Has: 1},
		{Boot: other, State: live, Age: time.Minute},
		{Boot: stopped, State: complete, Has: 5, Floor: 2, Age: time.Hour + time.Minute},
		{Boot: 4, State: live},
	}
	require.Equal(t, &want, s.host.told[4])
}

// After a crash, the others are asked at once, because joins wait. Ended gateways get nothing.
func TestQuestionsAfterACrash(t *testing.T) {
	s := newTestStore(t)
	s.Up(4)
	s.ReceiveInventory(4, &Inventory{Leaves: true, Logs: []Extent{{Boot: 4}}})
	s.Dropped(4)
	s.Work()
	s.answer(other)
	clear(s.host.told)
	s.Died(stopped)
	s.Work()
	require.Len(t, s.host.told, 1)
	require.True(t, s.host.told[other].Asks)
	sent := s.host.seq
	s.publish("a")
	require.Equal(t, sent, s.host.seq)
}

// The only replica completes a log itself, although a new gateway has a lower boot.
func TestOnlyReplicaCompletesALog(t *testing.T) {
	s := newTestStore(t)
	s.keepAll()
	s.stop(t)
	s.Up(0)
	s.Died(other)
	s.ReceiveInventory(0, &Inventory{Answers: true, Logs: []Extent{{State: live}, {Boot: other, State: incomplete}}})
	s.Work()
	require.True(t, s.Stats().Complete)
	require.Empty(t, s.Breaks())
}

// A new gateway only loads the archive if no other one has the history. Until then, it neither
// writes nor calls anything stored.
func TestGatewayThatStarts(t *testing.T) {
	s := newStartingStore()
	s.keepAll()
	s.Begin()
	s.Up(other)
	s.Up(4)
	s.answer(other)
	s.ReceiveInventory(4, &Inventory{Answers: true, Logs: []Extent{{Boot: 4, State: live}}})
	s.Work()
	require.True(t, s.IsReplica())
	require.Empty(t, s.Breaks())

	s = newStartingStore()
	s.keepAll()
	s.Begin()
	s.Work()
	s.Work()
	require.Equal(t, 1, s.host.archives)
	stored := false
	s.WhenCopied(func(uint64, bool) { stored = true })
	require.False(t, stored || s.View().Decides || s.View().IsLast)
	s.Meet(other)
	s.Died(other)
	s.host.wakes = 0
	s.Restore(&Past{})
	require.Positive(t, s.host.wakes)
	s.Work()
	require.True(t, stored && s.View().Decides && s.View().IsLast)
	require.Equal(t, []uint64{uint64(other), ^uint64(self)}, s.Breaks(), "nobody knows what the other one had")
}

// A gateway that waits for the archive can get the history from one that it has met since. It then
// begins no history of its own, and the archive's messages stay out of the memory.
func TestAnotherGatewayBeginsTheHistory(t *testing.T) {
	s := newStartingStore(func(r *Rule) { r.Keep = time.Hour })
	s.Begin()
	s.Work()
	require.True(t, s.NeedsPast())
	s.Up(other)
	s.answer(other)
	s.Work()
	require.True(t, s.IsReplica())
	require.False(t, s.NeedsPast())

	original := message.Message{
		At: s.now.UnixMilli() - 1000, Boot: stopped, Number: 1,
		Channel: "r", Type: "m", Payload: []byte("1"), MID: "original", Key: "retry",
	}
	s.Restore(&Past{
		Logs:     []Progress{{Boot: stopped, Number: 1, Seen: original.At}},
		Messages: []message.Message{original}, Breaks: []uint64{7}, Newest: original.At,
	})
	s.Work()
	require.Zero(t, s.host.gaps)
	require.Empty(t, s.places("r"), "it stays in the archive")
}

// A watermark from a clock that is ahead is still on its way, followed by a message. It is no
// answer to a later sync.
func TestSyncIgnoresEarlierWatermarks(t *testing.T) {
	c := newTestCluster(t, 2)
	a, ahead := c.nodes[0], c.nodes[1]
	ahead.skew = time.Minute
	ahead.Sync()
	ahead.Work()
	watermark := c.queue
	c.queue = nil
	record, _ := ahead.Append(sized("r", 10, ahead.time()), nil)
	require.NotNil(t, record)
	isSynced := a.Sync()
	for _, deliver := range watermark {
		deliver()
	}
	a.Work()
	require.False(t, isSynced())
	c.pass(0)
	require.True(t, isSynced())
	require.Equal(t, 1, a.Stats().Messages)
}

// The batch of an external writer also lists earlier ones, which only older gateways care
// about. Once one gateway has recorded the loss, none finds another.
func TestGatewaysOfAnyAgeAgreeOnWhatIsMissed(t *testing.T) {
	c := newTestCluster(t, 1)
	old := c.nodes[0]
	c.pass(time.Second)
	earlier := Progress{Boot: 1001, Number: 5, Seen: c.now.UnixMilli()}
	old.Miss(old.Foreign([]Progress{earlier}).Missed, "test")
	c.pass(time.Minute)
	young := c.join()
	c.pass(time.Second)
	batch := []Progress{earlier, {Boot: 1002, Number: 7, Seen: c.now.UnixMilli()}}
	missed := young.Foreign(batch).Missed
	require.Len(t, missed, 1)
	young.Miss(missed, "test")
	c.pass(time.Second)
	require.Empty(t, old.Foreign(batch).Missed)
}

// Only a gateway that is starting has heard how long a log was, from one that has left since. The
// replica closes it without the last message.
func TestAStartingGatewayReportsALogThatWasClosedTooEarly(t *testing.T) {
	const witness = 4
	s := newStartingStore()
	s.Begin()
	s.Up(other)
	s.Up(witness)
	s.answer(witness, Extent{Boot: stopped, State: silent, Has: 1})
	s.ReceiveInventory(witness, &Inventory{Leaves: true, Logs: []Extent{{Boot: witness, State: live}}})
	s.answer(other, Extent{Boot: stopped, State: complete})
	s.Work()
	require.True(t, s.IsReplica())
	require.Equal(t, []uint64{uint64(stopped)}, s.host.told[other].Breaks)
}

// A gateway that was given up can still run, with messages and edits that the others never get.
func TestNewGatewayHearsTheOthersBeforeItCopies(t *testing.T) {
	const fresh hub.Boot = 4
	giveUp := func(s *testStore) { s.answer(other, Extent{Boot: self, State: complete}) }
	for name, tt := range map[string]struct {
		happens func(s *testStore)
		waits   bool
	}{
		"all are connected":   {func(*testStore) {}, false},
		"one has crashed":     {func(s *testStore) { s.Died(stopped) }, false},
		"on the larger side":  {func(s *testStore) { s.Silent(stopped) }, false},
		"cut off":             {func(s *testStore) { s.Silent(other); s.Silent(stopped) }, true},
		"given up":            {giveUp, true},
		"given up, but alone": {func(s *testStore) { giveUp(s); s.Died(other); s.Died(stopped) }, false},
	} {
		s := newTestStore(t)
		s.publish("a")
		tt.happens(s)
		s.host.room = 100
		s.Up(fresh)
		s.ReceiveInventory(fresh, &Inventory{Asks: true, Logs: []Extent{{Boot: fresh, State: live}}})
		s.Work()
		require.Equal(t, tt.waits, len(s.host.records) == 0, name)
		s.wait(connectTime)
		require.NotEmpty(t, s.host.records, "%s: the others may be gone for good", name)
	}
}

func TestNewGatewayConfirmsNothingForOneThatWasGivenUp(t *testing.T) {
	s := newStartingStore()
	s.Begin()
	s.Up(stopped)
	s.Up(other)
	s.answer(other, Extent{Boot: stopped, State: complete})
	s.Work()
	require.True(t, s.IsReplica(), "it does not wait until that gateway has ended")
	require.ErrorIs(t, s.arrive(numbered(stopped, "a", 1, s.now)), ErrGivenUp)
	require.ErrorIs(t, s.ReceiveRecords(stopped, &Records{Origin: stopped, To: 1}), ErrGivenUp)
	require.False(t, s.host.told[stopped].Replica)
	require.Contains(t, s.host.told[stopped].Logs, Extent{Boot: stopped, State: incomplete}, "it must restart")
}

// Offsets issued during the start have no watermark, so any forgotten channel would cause a gap.
func TestEarlySubscribersGetNewOffsetsAfterTheStart(t *testing.T) {
	require.Equal(t, 1, newTestStore(t).host.offsets)
}

// Two new gateways reach one that is cut off, a moment before they reach the other two.
func TestNewGatewaysMakeNoMajorityAtOnce(t *testing.T) {
	s := newTestStore(t)
	s.Silent(other)
	s.Silent(stopped)
	s.wait(2 * giveUpAfter)
	for _, fresh := range []hub.Boot{4, 5} {
		s.Up(fresh)
		s.ReceiveInventory(fresh, &Inventory{Answers: true, Logs: []Extent{{Boot: fresh, State: live}}})
	}
	s.Work()
	require.True(t, s.IsCutOff())
	require.False(t, s.hasCrashed(other))
	require.Equal(t, 5, s.GatewayCount())
	s.wait(connectTime)
	require.True(t, s.hasCrashed(other), "they replace machines that have vanished")
}

// A client comes from the other side of a split. It would get its messages again when that heals.
func TestOffsetOfAGatewayThatWasNeverReached(t *testing.T) {
	const unreached hub.Boot = 4
	s := newTestStore(t)
	s.Silent(unreached)
	offset := s.end("a", s.now, 0, []part{{id: uint32(unreached), number: 1}})
	require.Equal(t, Incomplete, s.result("a", offset.encode()))
}

// A gateway was cut off, and then found that all others had ended. It never met their successor.
func TestGapAfterAGatewayHasWronglyContinuedAlone(t *testing.T) {
	const successor hub.Boot = 4
	for name, tt := range map[string]struct {
		hasOfSelf, hasOfOther uint64
		gaps                  int
	}{
		"nothing is missing":                      {1, 0, 0},
		"the successor lacks a confirmed message": {0, 0, 1},
		"this gateway lacks a message":            {1, 1, 1},
	} {
		s := newTestStore(t)
		s.stop(t)
		s.Died(other)
		s.Work()
		require.Equal(t, "stored", *s.publish("a"), name)
		s.Up(successor)
		s.answer(successor, Extent{Boot: self, State: complete, Has: tt.hasOfSelf},
			Extent{Boot: other, State: complete, Has: tt.hasOfOther})
		s.Work()
		require.Equal(t, tt.gaps, s.host.gaps, name)
		require.Len(t, s.host.told[successor].Breaks, tt.gaps, name)
	}
}

// The news that a gateway was given up waits in the link. It lists one that has ended since.
func TestOldInventoryCausesNoBreak(t *testing.T) {
	s := newTestStore(t)
	s.Died(stopped)
	s.answer(other, Extent{Boot: self, State: incomplete}, Extent{Boot: stopped, State: live})
	require.Equal(t, 1, s.host.givenUp)
	require.Empty(t, s.Breaks())
}
