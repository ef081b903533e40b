package log

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A fakeHost records what it has to do. Its links have room for some missing messages.
type fakeHost struct {
	room int
	// seq is the number of the last frame, and isFull means that there is no room for others.
	seq     uint64
	isFull  bool
	records []*Records
	// told has the last inventory for each gateway.
	told map[hub.Boot]*Inventory
	// delivered has the messages that subscribers got.
	delivered []*message.Message
	// locked has the channels of the calls of Gap. whileLocking runs before a message is stored.
	locked       []string
	whileLocking func()
	// offsets and gaps count the calls for all channels, and cuts the channels that lost messages.
	offsets, gaps, cuts int
	givenUp             int
	// wakes and archives count the requests for Work and for the next batch.
	wakes, archives int
	// isKeyReleased is set once the key "retry" no longer belongs to a message of the stopped gateway.
	isKeyReleased bool
}

func (h *fakeHost) Send(to hub.Boot, frame any) (uint64, bool) {
	if h.isFull {
		return 0, false
	}
	h.seq++
	switch f := frame.(type) {
	case *Inventory:
		h.told[to] = f
	case *Records:
		h.room--
		h.records = append(h.records, f)
	}
	return h.seq, true
}

func (h *fakeHost) Forward(to hub.Boot, _ string, r message.Record, _ Urgency) (uint64, bool) {
	return h.Send(to, r)
}

func (*fakeHost) Hurry(hub.Boot) {}

func (h *fakeHost) Deliver(m *message.Message, store func() (string, bool)) {
	if h.whileLocking != nil {
		h.whileLocking()
	}
	if _, ok := store(); ok {
		h.delivered = append(h.delivered, m)
	}
}

func (h *fakeHost) Gap(channel string, apply func() bool) {
	h.locked = append(h.locked, channel)
	if apply() {
		h.cuts++
	}
}

func (h *fakeHost) IsRetry(m *message.Message) bool {
	return m.Key == "retry" && m.Boot != stopped && !h.isKeyReleased
}

func (h *fakeHost) HasRoom(hub.Boot) bool { return h.room > 0 }
func (h *fakeHost) OffsetAll()            { h.offsets++ }
func (h *fakeHost) GapAll(string)         { h.gaps++ }
func (h *fakeHost) Wake()                 { h.wakes++ }
func (h *fakeHost) WakeArchiver()         { h.archives++ }
func (h *fakeHost) GivenUp()              { h.givenUp++ }

const self, other, stopped hub.Boot = 1, 2, 3

var simulationStart = time.UnixMilli(1767225600_000).Add(1000 * time.Hour)

// A testStore is a gateway that is connected to another one. A third one has stopped.
type testStore struct {
	*Log
	host fakeHost
	now  time.Time
}

// newStartingStore returns a gateway that has not heard of any other.
func newStartingStore(changes ...func(*Rule)) *testStore {
	rule := Rule{Messages: 100_000, Age: time.Hour, Bytes: 1 << 30}
	for _, change := range changes {
		change(&rule)
	}
	s := &testStore{now: simulationStart, host: fakeHost{told: make(map[hub.Boot]*Inventory)}}
	s.Log = New(Config{
		Self: self, Host: &s.host, Now: func() time.Time { return s.now }, Bytes: 1 << 30,
		Rules:   []Rule{rule},
		Compile: func([]string) func(string) bool { return func(string) bool { return true } },
	})
	return s
}

func newTestStore(t testing.TB) *testStore {
	t.Helper()
	s := newStartingStore()
	s.Begin()
	s.Up(other)
	s.Up(stopped)
	s.tell(&Inventory{Answers: true, Replica: true}, 0, live, 0)
	s.answer(stopped)
	s.Work()
	require.True(t, s.IsReplica())
	return s
}

func (s *testStore) hasCrashed(boot hub.Boot) bool {
	o := s.cluster.known(boot)
	return o.state >= incomplete && !o.hasLeft
}

// tell receives a frame of the other gateway, which says what it has of the stopped one's log.
func (s *testStore) tell(h *Inventory, has uint64, state State, age time.Duration) {
	h.Logs = []Extent{{Boot: other, State: live}, {Boot: stopped, State: state, Has: has, Age: age}}
	s.ReceiveInventory(other, h)
}

// answer receives the end of a replica's answer, with what it has of the others' logs.
func (s *testStore) answer(from hub.Boot, logs ...Extent) {
	logs = append([]Extent{{Boot: from, State: live}}, logs...)
	s.ReceiveInventory(from, &Inventory{Answers: true, Replica: true, Logs: logs})
}

// asked answers the question of a replica, which has these logs, and returns what was sent.
func (s *testStore) asked(from hub.Boot, logs ...Extent) []*Records {
	s.host.room, s.host.records = 100, nil
	logs = append([]Extent{{Boot: from, State: live}}, logs...)
	s.ReceiveInventory(from, &Inventory{Asks: true, Replica: true, Logs: logs})
	s.Work()
	return s.host.records
}

// publish accepts a message. The result becomes "stored" or "partial" once it is answered.
func (s *testStore) publish(channel string) *string {
	result := new(string)
	s.accept(sized(channel, 0, s.now), func(_ uint64, partial bool) {
		*result += map[bool]string{false: "stored", true: "partial"}[partial]
	})
	return result
}

// accept reports whether the gateway has accepted a message.
func (s *testStore) accept(m *message.Message, copied func(uint64, bool)) bool {
	r, _ := s.Append(m, copied)
	return r != nil
}

// arrive receives a message from its gateway.
func (s *testStore) arrive(m *message.Message) error { return s.Receive(m, m.Record()) }

// sync lets all connected gateways promise to accept nothing more up to now.
func (s *testStore) sync(t *testing.T) {
	t.Helper()
	isSynced := s.Sync()
	s.Work()
	s.echo()
	require.True(t, isSynced())
	s.now = s.now.Add(time.Second)
}

// echo lets all connected gateways answer this one's watermark.
func (s *testStore) echo() {
	for _, p := range s.cluster.inState(live) {
		logs := []Extent{{Boot: p.boot, State: live, Has: p.has}}
		s.ReceiveInventory(p.boot, &Inventory{Replica: true, Watermark: s.self.watermark, Echo: s.clock.sync, Logs: logs})
	}
}

// keepAll adds an archive for all channels.
func (s *testStore) keepAll() { s.rules.anyKept, s.cfg.Rules[0].Keep = true, time.Hour }

func (s *testStore) result(channel, offset string) Result {
	_, result := s.Resume(channel, offset)
	return result
}

// A place is a position without its time.
type place struct {
	boot   hub.Boot
	number uint64
}

// places returns the places of the messages in a channel.
func (s *testStore) places(channel string) (list []place) {
	for _, m := range page(s.Log, channel) {
		list = append(list, place{m.Boot, m.Number})
	}
	return list
}

// page returns the messages in a channel, oldest first.
func page(l *Log, channel string) (list []message.Message) {
	l.Backwards(channel, message.Position{}, func(s Stored) bool {
		list = append(list, s.Message())
		return true
	})
	slices.Reverse(list)
	return list
}

// receive stores the next message of the gateway that is about to stop.
func (s *testStore) receive(t *testing.T, channel string) {
	t.Helper()
	require.NoError(t, s.arrive(numbered(stopped, channel, s.cluster.gateway(stopped).has+1, s.now)))
}

// sized returns a new message with a payload of some bytes.
func sized(channel string, bytes int, at time.Time) *message.Message {
	m := &message.Message{Channel: channel, Type: "chat", Payload: make([]byte, bytes)}
	m.At = at.UnixMilli()
	return m
}

// numbered returns a message as a gateway has stored it.
func numbered(from hub.Boot, channel string, number uint64, at time.Time) *message.Message {
	m := sized(channel, 0, at)
	m.Boot, m.Number = from, number
	return m
}

func records(messages ...*message.Message) (list []message.Record) {
	for _, m := range messages {
		list = append(list, m.Record())
	}
	return list
}

// withoutTimes removes the times, which most tests don't compare.
func withoutTimes(list []*Records) []*Records {
	for _, r := range list {
		r.Times = Times{}
	}
	return list
}

// withTimes adds the times of a sender that vouches for no channel.
func withTimes(r *Records) *Records {
	r.Times.Cuts, r.Times.Vouched = nil, slices.Repeat([]int64{-1}, len(r.Cuts)+len(r.Messages))
	for _, cut := range r.Cuts {
		r.Times.Cuts = append(r.Times.Cuts, cut.At)
	}
	return r
}

// ReceiveRecords completes the records of a test with their times.
func (s *testStore) ReceiveRecords(from hub.Boot, r *Records) error {
	if r.Floor > 0 {
		r.Times.Forgotten = s.now.UnixMilli()
	}
	return s.Log.ReceiveRecords(from, withTimes(r))
}

// stop ends the third gateway, whose messages are all here.
func (s *testStore) stop(t *testing.T) {
	t.Helper()
	last := Extent{Boot: stopped, Has: s.cluster.gateway(stopped).has}
	s.ReceiveInventory(stopped, &Inventory{Leaves: true, Replica: true, Logs: []Extent{last}})
	require.True(t, s.Stats().Complete)
}

// wait lets time pass.
func (s *testStore) wait(d time.Duration) {
	s.now = s.now.Add(d)
	s.Work()
}

// A slow client gets everything, even if messages before its position arrive late, or turn out to
// be lost with their gateway.
func TestReplayFollowsChanges(t *testing.T) {
	s := newTestStore(t)
	start := s.now
	publish := func() {
		s.now = s.now.Add(time.Second)
		require.True(t, s.accept(sized("a", 0, s.now), nil))
	}
	arrive := func(after time.Duration) {
		now := s.now
		s.now = start.Add(after)
		s.receive(t, "a")
		s.now = now
	}
	arrive(100 * time.Millisecond)
	arrive(200 * time.Millisecond)
	for range 4 {
		publish()
	}
	r := s.Latest("a", 10)
	next := func() Replayed {
		list, _, cut := r.Next(1)
		require.False(t, cut)
		require.Len(t, list, 1)
		p := list[0].Position
		require.False(t, r.Follows(p), "it was returned")
		require.Equal(t, p.Boot != self || p.Number < 4, r.Follows(message.Position{Boot: self, Number: 4}))
		return list[0]
	}
	for range 3 {
		next()
	}
	arrive(300 * time.Millisecond) // before the client's position
	require.EqualValues(t, 3, next().Position.Number, "the late message")
	next()
	// The gateway stops, and the other one only knows its first message.
	s.Silent(stopped)
	s.tell(&Inventory{Answers: true, Replica: true}, 1, complete, 0)
	require.EqualValues(t, 3, next().Position.Number)
	next()
	_, more, cut := r.Next(1)
	require.False(t, more || cut)
	require.False(t, r.Follows(message.Position{Boot: self, Number: 100}), "not published yet")
	require.False(t, r.Follows(message.Position{Boot: 4, Number: 1}), "an unknown gateway")
}

// A gateway that has to restart answers waiting publishes at once, and writes nothing to the
// archive.
func TestGivenUpGatewayAnswers(t *testing.T) {
	s := newTestStore(t)
	s.ReceiveInventory(stopped, &Inventory{Leaves: true, Logs: []Extent{{Boot: stopped}}})
	require.True(t, s.View().Decides)
	partial := 0
	answer := func(_ uint64, p bool) {
		require.True(t, p)
		partial++
	}
	m := sized("a", 0, s.now)
	require.True(t, s.accept(m, answer))
	s.WhenEverywhere(answer)
	require.Zero(t, partial)
	s.answer(other, Extent{Boot: self, State: incomplete})
	require.Equal(t, 2, partial)
	require.Empty(t, s.asked(other, Extent{Boot: self, State: incomplete}), "nobody wants its messages")
	require.Equal(t, 1, s.host.givenUp)
	require.False(t, s.accept(m, nil))
	require.False(t, s.View().Decides)
	s.Died(other)
	s.Work()
	require.False(t, s.Stats().Complete, "it has no say about others")
}

// The last gateway that had some messages of a crashed one leaves before it has sent them.
func TestMessagesThatNobodyHasAreABreak(t *testing.T) {
	s := newTestStore(t)
	breaks := s.Stats().Breaks
	s.Died(stopped)
	s.tell(&Inventory{Replica: true, Leaves: true}, 5, incomplete, 0)
	s.host.gaps = 0
	s.Work()
	require.Equal(t, breaks+1, s.Stats().Breaks)
	require.Equal(t, 1, s.host.gaps)
	s.Up(4)
	require.Contains(t, s.host.told[4].Breaks, uint64(stopped), "others learn of it")
}

// Nobody waits for messages that only their gateway had, because they were never answered.
func TestMessagesThatOnlyTheirGatewayHad(t *testing.T) {
	s := newTestStore(t)
	breaks := s.Stats().Breaks
	s.ReceiveInventory(stopped, &Inventory{Replica: true, Logs: []Extent{{Boot: stopped, State: live, Has: 5}}})
	s.Died(stopped)
	s.tell(&Inventory{Answers: true, Replica: true}, 0, incomplete, 0)
	s.Work()
	require.True(t, s.Stats().Complete)
	require.Equal(t, breaks, s.Stats().Breaks)
	require.Equal(t, complete, s.host.told[other].Logs[2].State, "the others need not ask")
}

// Messages may be lost if two gateways stop at the same time, unless one had not accepted any yet.
func TestTwoGatewaysStop(t *testing.T) {
	for name, tt := range map[string]struct {
		isReplica bool
		has       uint64
		breaks    int
	}{
		"both were ready":   {true, 0, 2},
		"one had messages":  {false, 1, 2},
		"one was not ready": {false, 0, 0},
	} {
		s := newTestStore(t)
		before := s.Stats().Breaks
		s.ReceiveInventory(4, &Inventory{Answers: true, Replica: tt.isReplica, Logs: []Extent{{Boot: 4, State: live}}})
		s.Up(4)
		s.Died(4)
		s.Died(stopped)
		require.NoError(t, s.ReceiveRecords(other, &Records{Origin: 4, To: tt.has}))
		s.ReceiveInventory(other, &Inventory{Answers: true, Replica: true, Logs: []Extent{
			{Boot: other, State: live}, {Boot: stopped, State: incomplete}, {Boot: 4, State: incomplete, Has: tt.has},
		}})
		s.Work()
		require.Equal(t, before+tt.breaks, s.Stats().Breaks, name)
	}
}

// Each gateway has another part of a broken log, and may pass that on at any time. By then,
// subscribers may have these messages from the archive, and later ones.
func TestTheRestOfABrokenLogIsNotDelivered(t *testing.T) {
	s := newTestStore(t)
	s.breakLogs([]*gateway{s.cluster.gateway(stopped)})
	require.NoError(t, s.ReceiveRecords(other, &Records{
		Origin: stopped, To: 1, Messages: records(numbered(stopped, "a", 1, s.now)),
	}))
	require.Len(t, page(s.Log, "a"), 1)
	require.Empty(t, s.host.delivered)
}

// If half of the gateways are cut off, both sides must assume that the other one continues.
func TestHalfOfTheGatewaysIsNotEnough(t *testing.T) {
	s := newTestStore(t)
	s.Up(4)
	s.answer(4)
	s.Silent(4)
	s.Silent(stopped)
	partial := false
	require.True(t, s.accept(sized("a", 0, s.now), func(_ uint64, p bool) { partial = p }))
	s.ReceiveInventory(other, &Inventory{
		Replica: true, Logs: []Extent{{Boot: other, State: live}, {Boot: self, State: live, Has: 1}},
	})
	require.False(t, partial)
	s.wait(AnswerAfter)
	require.True(t, partial, "only one of the others has it")
	s.wait(2 * giveUpAfter)
	require.False(t, s.Stats().Complete)
	s.Up(stopped)
	require.False(t, s.Stats().Complete, "it has to answer first")
	s.answer(stopped)
	s.wait(2 * giveUpAfter)
	s.answer(stopped, Extent{Boot: 4, State: incomplete})
	s.answer(other, Extent{Boot: 4, State: incomplete})
	s.Work()
	require.True(t, s.Stats().Complete, "three of four continue")
}

// A gateway learns of another one that it has never reached. It waits for that one's log, unless
// everybody may have forgotten it.
func TestGatewaysThatOthersName(t *testing.T) {
	for name, tt := range map[string]struct {
		log      Extent
		complete bool
	}{
		"running":           {Extent{State: live, Age: 3 * OffsetAge}, false},
		"just stopped":      {Extent{State: complete, Has: 1}, false},
		"stopped yesterday": {Extent{State: complete, Has: 1, Age: 2*OffsetAge - 1}, false},
		"forgotten":         {Extent{State: complete, Has: 1, Age: 2 * OffsetAge}, true},
		"unknown to both":   {Extent{State: unknown, Has: 1}, true},
	} {
		s := newTestStore(t)
		tt.log.Boot = 4
		s.ReceiveInventory(other, &Inventory{Replica: true, Logs: []Extent{{Boot: other, State: live}, tt.log}})
		require.Equal(t, tt.complete, s.Stats().Complete, name)
		for _, boot := range []hub.Boot{other, stopped} {
			logs := []Extent{{Boot: boot, State: live}, {Boot: 4, State: incomplete}}
			s.ReceiveInventory(boot, &Inventory{Answers: true, Replica: true, Logs: logs})
		}
		s.Work()
		require.True(t, s.Stats().Complete, name)
	}

	s := newTestStore(t)
	s.Died(4) // and the other one does not know yet
	s.ReceiveInventory(other, &Inventory{
		Replica: true, Logs: []Extent{{Boot: other, State: live}, {Boot: 4, State: live}},
	})
	for _, boot := range []hub.Boot{other, stopped} {
		s.ReceiveInventory(boot, &Inventory{Leaves: true, Replica: true, Logs: []Extent{{Boot: boot}}})
	}
	s.Work()
	require.True(t, s.Stats().Complete, "nobody is left to wait for")

	// Others forget a lost gateway at slightly different times. First, only the break is known.
	s = newTestStore(t)
	s.ReceiveInventory(other, &Inventory{Replica: true, Breaks: []uint64{4}, Logs: []Extent{{Boot: other, State: live}}})
	s.ReceiveInventory(stopped, &Inventory{
		Replica: true, Breaks: []uint64{4}, Logs: []Extent{{Boot: stopped, State: live}, {Boot: 4, State: broken, Has: 1}},
	})
	require.True(t, s.Stats().Complete)
}

// A message shows that its gateway is connected, even before the host says so.
func TestMessageOfAnUnknownGateway(t *testing.T) {
	s := newTestStore(t)
	s.Silent(stopped)
	for _, boot := range []hub.Boot{stopped, 4} {
		require.NoError(t, s.arrive(numbered(boot, "a", 1, s.now)))
		require.Equal(t, live, s.cluster.gateway(boot).state)
	}
	require.Len(t, s.host.delivered, 2)
}

// While a connected gateway keeps no history of a channel, offsets are useless. Clients get new
// ones once it has left, or has the same rules.
func TestGatewaysWithOtherRules(t *testing.T) {
	s := newTestStore(t)
	s.cfg.Compile = func(patterns []string) func(string) bool {
		return func(channel string) bool { return slices.Contains(patterns, channel) }
	}
	for name, set := range map[string]func(patterns ...string){
		"no history":     func(patterns ...string) { s.Outsider(4, patterns != nil) },
		"other channels": func(patterns ...string) { s.tell(&Inventory{Replica: true, Patterns: patterns}, 0, live, 0) },
	} {
		before, shared := s.Offset("a"), s.Offset("b")
		s.host.offsets = 0
		set("b")
		set("b")
		during := s.Offset("a")
		s.Work()
		require.Zero(t, s.host.offsets)
		require.False(t, s.AllHaveHistory("a"))
		for _, works := range []bool{s.AllHaveHistory("b"), s.result("b", shared) == Recovered} {
			require.Equal(t, name == "other channels", works, name)
		}
		for _, offset := range []string{before, s.Offset("a")} {
			_, result := s.Resume("a", offset)
			require.Equal(t, Broken, result, name)
		}
		set()
		s.Work()
		s.echo()
		s.Work()
		require.Equal(t, 1, s.host.offsets, name)
		require.Equal(t, Broken, s.result("a", during), name)
		require.True(t, s.AllHaveHistory("a"))
		_, result := s.Resume("a", s.Offset("a"))
		require.Equal(t, Recovered, result, name)
	}
	s.tell(&Inventory{Replica: true, Patterns: []string{"b"}}, 0, live, 0)
	s.host.offsets = 0
	s.Silent(other)
	s.Work()
	require.True(t, s.AllHaveHistory("a"))
	require.Zero(t, s.host.offsets, "it may still publish")
	s.ReceiveInventory(stopped, &Inventory{Patterns: []string{"a"}})
	require.True(t, s.AllHaveHistory("a"), "only connected gateways count")
}

// A change of the rules is reverted while a client is away. It gets a gap in the channels that had
// no history meanwhile, also at a gateway that has started later.
func TestRevertedRulesCauseAGap(t *testing.T) {
	c := newTestCluster(t, 2)
	before, shared := c.nodes[0].publish("a", "m1"), c.nodes[0].publish("short", "m2")
	c.nodes[0].Up(9) // the other one never meets it
	c.nodes[0].ReceiveInventory(9, &Inventory{Answers: true, Patterns: []string{"short"}, Logs: []Extent{{Boot: 9}}})
	c.nodes[0].ReceiveInventory(9, &Inventory{Leaves: true, Patterns: []string{"short"}, Logs: []Extent{{Boot: 9}}})
	c.pass(time.Second)
	c.pass(time.Second)
	after := c.nodes[1].Offset("a")
	c.join()
	for _, n := range c.nodes {
		_, result := n.Resume("a", before)
		require.Equal(t, Broken, result, "gateway %d", n.boot)
	}
	c.requireMissed("short", shared)
	c.requireMissed("a", after)
	c.pass(OffsetAge + time.Hour)
	require.Empty(t, c.nodes[0].inventory().Lapses)
}

// A gateway that was cut off does not treat another one as stopped just because it reaches a third
// one first: that one may say that it has to restart itself.
func TestReturningGatewayStopsNobody(t *testing.T) {
	s := newTestStore(t)
	s.Silent(other)
	s.Silent(stopped)
	s.wait(giveUpAfter + time.Second)
	s.Up(other)
	s.Work()
	require.Equal(t, silent, s.cluster.gateway(stopped).state)
	s.tell(&Inventory{Answers: true, Replica: true}, 0, silent, 0)
	s.wait(giveUpAfter + time.Second)
	require.Equal(t, incomplete, s.cluster.gateway(stopped).state)
}

// A gateway that is treated as stopped learns that it must restart, although its question was
// forgotten and the connection did not break.
func TestStoppedGatewayIsTold(t *testing.T) {
	for name, stop := range map[string]func(*testStore){
		"silence": func(s *testStore) {
			s.Silent(stopped)
			s.wait(giveUpAfter + time.Second)
		},
		"break": func(s *testStore) { s.tell(&Inventory{Replica: true, Breaks: []uint64{uint64(stopped)}}, 0, broken, 0) },
	} {
		s := newTestStore(t)
		s.ReceiveInventory(stopped, &Inventory{Asks: true, Logs: []Extent{{Boot: stopped, State: live}}})
		stop(s)
		s.Work()
		logs := s.host.told[stopped].Logs
		require.GreaterOrEqual(t, logs[len(logs)-1].State, incomplete, name)
		s.Up(stopped)
		require.ErrorIs(t, s.arrive(numbered(stopped, "a", 1, s.now)), ErrGivenUp)
	}
}

// Gateways forget a stopped one at slightly different times. Those that are faster do not wait for
// its messages again.
func TestForgottenGatewayStaysForgotten(t *testing.T) {
	s := newTestStore(t)
	s.receive(t, "a")
	s.stop(t)
	s.wait(rememberFor + time.Second)
	s.Up(4)
	require.Len(t, s.host.told[4].Logs, 3, "new gateways only hear of those that run")
	s.Died(4)
	s.Work()
	s.tell(&Inventory{Replica: true}, 1, complete, rememberFor-time.Second)
	require.Nil(t, s.cluster.known(stopped))
}

// A new gateway copies the history of the others. If they have none, the one with the lowest boot
// begins it.
func TestNewGateway(t *testing.T) {
	for name, tt := range map[string]struct {
		other     hub.Boot
		isReplica bool
		stopped   State
		want      bool
		breaks    int
	}{
		"others have a history":             {0, true, complete, true, 0},
		"they still complete a stopped log": {other, true, incomplete, false, 0},
		"it has the lowest boot":            {other, false, complete, true, 1},
		"another one has the lowest boot":   {0, false, complete, false, 0},
	} {
		s := newStartingStore()
		s.Work()
		require.False(t, s.IsReplica(), "others may not be known yet")
		s.Meet(tt.other)
		s.Begin()
		s.Work()
		s.Up(tt.other)
		s.Work()
		require.False(t, s.IsReplica(), "the others may have a history")
		s.ReceiveInventory(tt.other, &Inventory{Answers: true, Replica: tt.isReplica, Logs: []Extent{
			{Boot: tt.other, State: live}, {Boot: stopped, State: tt.stopped},
		}})
		s.Work()
		require.Equal(t, tt.want, s.IsReplica(), name)
		require.Equal(t, tt.breaks, s.Stats().Breaks, name)
		require.Equal(t, tt.want, s.host.told[tt.other].Replica, "%s: the others can rely on it", name)
	}
}

// A gateway that crashes while it copies the history occupies no memory.
func TestCrashedGatewayGetsNothing(t *testing.T) {
	s := newTestStore(t)
	for range 10 {
		require.True(t, s.accept(sized("a", recordsBytes/2, s.now), nil))
	}
	s.tell(&Inventory{Asks: true}, 0, live, 0)
	s.host.room = 2
	s.Work()
	require.NotEmpty(t, s.cluster.others[other].backlogs)
	s.Died(other)
	require.Empty(t, s.cluster.others[other].backlogs)
}

// Only the last gateway that has everything may say that the archive is complete.
func TestIsLast(t *testing.T) {
	s := newTestStore(t)
	s.stop(t)
	require.False(t, s.View().IsLast)
	s.Died(other)
	require.False(t, s.View().IsLast, "its last messages may be elsewhere")
	s.Work()
	require.True(t, s.View().IsLast)
	s.giveUp()
	require.False(t, s.View().IsLast, "the others continue without it")
}

// Clients that return every day can always recover, although their offset is older than the
// gateways.
func TestOffsetOutlivesGateways(t *testing.T) {
	s := newTestStore(t)
	s.receive(t, "a")
	offset := s.Offset("a")
	s.stop(t)
	for range 5 {
		s.wait(OffsetAge - time.Hour)
		s.echo()
		r, result := s.Resume("a", offset)
		require.Equal(t, Recovered, result)
		offset = r.Offset()
	}
}

// A gateway was cut off when it stopped, so the others discard its last messages. What they have
// stays.
func TestLastMessagesAreDiscarded(t *testing.T) {
	s := newTestStore(t)
	for _, channel := range []string{"d", "d", "d", "a"} {
		s.publish(channel)
	}
	for _, channel := range []string{"a", "b", "a"} {
		s.receive(t, channel)
	}
	before := s.Offset("a")
	s.receive(t, "c")
	s.receive(t, "a")
	seen := s.Offset("a")
	s.Silent(stopped)
	s.tell(&Inventory{Answers: true, Replica: true}, 3, complete, 0)
	s.Work()
	require.Equal(t, before, s.Offset("a"), "the other gateways have the same")
	for channel, want := range map[string]int{"a": 3, "b": 1, "c": 0, "d": 3} {
		require.Len(t, s.places(channel), want, channel)
	}
	require.Len(t, s.asked(other, Extent{Boot: self, State: live, Has: 4})[0].Messages, 3, "the rest is passed on")
	require.Empty(t, s.CheckTotals())
	for _, offset := range []string{seen, s.Offset("a")} {
		r, result := s.Resume("a", offset)
		require.Equal(t, Recovered, result)
		list, _, _ := r.Next(1000)
		require.Empty(t, list)
	}
}

// The only gateway with a crashed one's last message leaves. Another one misses its report.
func TestLogThatIsClosedTooEarlyCausesAGap(t *testing.T) {
	const leaving hub.Boot = 4
	s := newTestStore(t)
	s.Work()
	gaps := s.host.gaps
	s.ReceiveInventory(leaving, &Inventory{
		Replica: true, Leaves: true, Logs: []Extent{{Boot: leaving, State: live}, {Boot: stopped, State: live, Has: 1}},
	})
	s.Silent(stopped)
	s.answer(other, Extent{Boot: stopped, State: complete})
	s.Work()
	require.Equal(t, gaps+1, s.host.gaps)
}

// The log breaks after it was shortened here, and another gateway still has its end.
func TestDiscardedMessagesCanReturn(t *testing.T) {
	s := newTestStore(t)
	for range 8 {
		s.receive(t, "a")
	}
	s.Silent(stopped)
	s.tell(&Inventory{Answers: true, Replica: true}, 5, complete, 0)
	s.tell(&Inventory{Replica: true, Breaks: []uint64{uint64(stopped)}}, 6, broken, 0)
	end := records(numbered(stopped, "a", 6, s.now))
	require.NoError(t, s.ReceiveRecords(other, &Records{Origin: stopped, From: 5, To: 6, Messages: end}))
	require.Len(t, s.places("a"), 6)
	require.Empty(t, s.CheckTotals())
}

// A message shows that earlier ones are missing.
func TestMissingMessagesAreRequested(t *testing.T) {
	s := newTestStore(t)
	s.host.told[stopped] = nil
	s.wait(time.Second)
	require.NoError(t, s.arrive(numbered(stopped, "a", 2, s.now)))
	require.Empty(t, s.host.delivered)
	require.True(t, s.host.told[stopped].Asks)
	require.False(t, s.Stats().Complete)
	s.ReceiveInventory(stopped, &Inventory{Answers: true, Logs: []Extent{{Boot: stopped, State: live, Has: 2}}})
	require.False(t, s.Stats().Complete, "the answer has ended without them")
}

// Channels that the archive does not keep can begin again. Then their subscribers get new offsets.
func TestResets(t *testing.T) {
	s := newTestStore(t)
	s.publish("a")
	before := s.Offset("a")
	s.host.offsets = 0
	for range 2 {
		s.tell(&Inventory{Replica: true, Resets: []uint64{5}}, 0, live, 0)
		s.Work()
		require.Equal(t, 1, s.host.offsets)
	}
	_, result := s.Resume("a", before)
	require.Equal(t, Broken, result)
	s.Up(4)
	require.Equal(t, []uint64{5}, s.host.told[4].Resets)
}

// The owner is woken for work that clients or other gateways wait for, and not for each message.
func TestOwnerIsWoken(t *testing.T) {
	type event func(s *testStore)
	nothing := func(*testStore) {}
	says := func(h Inventory) event { return func(s *testStore) { s.ReceiveInventory(other, &h) } }
	publish := func(s *testStore) { s.publish("a") }
	ack := func(s *testStore) { s.Acked(other, s.host.seq) }
	keep := (*testStore).keepAll
	forget := func(s *testStore) { require.NoError(t, s.ReceiveRecords(other, &Records{Origin: other, Floor: 1})) }
	for name, tt := range map[string]struct {
		before, event event
		work, archive bool
	}{
		"message":               {nothing, publish, false, false},
		"acknowledgement":       {publish, ack, false, false},
		"full link":             {func(s *testStore) { s.host.isFull = true }, publish, true, false},
		"room for a backlog":    {says(Inventory{Asks: true}), ack, true, false},
		"room without question": {func(s *testStore) { s.Dropped(other) }, ack, false, false},
		"discovery":             {nothing, (*testStore).Begin, true, false},
		"crash":                 {nothing, func(s *testStore) { s.Died(other) }, true, false},
		"question":              {nothing, says(Inventory{Asks: true}), true, false},
		"answer":                {nothing, says(Inventory{Answers: true}), true, false},
		"break":                 {nothing, says(Inventory{Breaks: []uint64{9}}), true, false},
		"known break":           {says(Inventory{Breaks: []uint64{9}}), says(Inventory{Breaks: []uint64{9}}), false, false},
		"reset":                 {nothing, says(Inventory{Resets: []uint64{9}}), true, false},
		"same rules again":      {says(Inventory{Patterns: []string{"b"}}), says(Inventory{}), true, false},
		"forgotten channels":    {nothing, forget, true, false},
		"kept message":          {keep, func(s *testStore) { s.receive(t, "a") }, false, true},
	} {
		s := newTestStore(t)
		s.asked(other)
		tt.before(s)
		s.host.wakes, s.host.archives = 0, 0
		tt.event(s)
		require.Equal(t, []bool{tt.work, tt.archive}, []bool{s.host.wakes > 0, s.host.archives > 0}, name)
	}
}

// Messages are sorted by time, but after all that their gateway had, even if its clock is set back.
func TestOrderOfMessages(t *testing.T) {
	s := newTestStore(t)
	s.receive(t, "a")
	s.publish("a")
	s.now = s.now.Add(-time.Second)
	s.publish("a")
	require.NoError(t, s.arrive(numbered(other, "a", 1, s.now)))
	retry := numbered(other, "a", 2, s.now)
	retry.Key = "retry"
	require.NoError(t, s.arrive(retry))
	require.Equal(t, []place{{other, 1}, {stopped, 1}, {self, 1}, {self, 2}}, s.places("a"))
	require.NotContains(t, s.host.delivered, retry)
}
