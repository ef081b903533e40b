package archiver_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// A cluster connects gateways in memory. Frames wait until it settles.
type cluster struct {
	t     *testing.T
	now   time.Time
	rules []log.Rule
	bytes int
	// gateways are those that run.
	gateways []*gateway
	frames   []func()
	// count numbers frames and messages, and batches the batches.
	count   uint64
	batches byte
	// dropsStatuses is set while no status arrives.
	dropsStatuses bool
}

// A gateway is a log and its archiver, without clients.
type gateway struct {
	*archiver.State
	c    *cluster
	boot hub.Boot
	log  *log.Log
	// doubled has the channels of all statuses that have arrived.
	doubled []string
}

func rule(channel string, keep time.Duration) log.Rule {
	return log.Rule{Channels: []string{channel}, Messages: 10, Age: time.Hour, Bytes: 1 << 30, Keep: keep}
}

// newCluster returns a cluster without gateways, in which the archive keeps the channel "k".
func newCluster(t *testing.T) *cluster {
	t.Helper()
	rules := []log.Rule{rule("k", time.Hour), rule("memory", 0)}
	return &cluster{t: t, now: time.UnixMilli(1_800_000_000_000), rules: rules, bytes: 64 << 20}
}

// start returns a gateway that has not read the archive yet.
func (c *cluster) start(boot hub.Boot) *gateway {
	g, now := &gateway{c: c, boot: boot}, func() time.Time { return c.now }
	g.log = log.New(log.Config{
		Self: boot, Host: host{g}, Now: now, Rules: c.rules, Bytes: c.bytes,
		Compile: func(patterns []string) func(string) bool {
			return func(channel string) bool { return slices.Contains(patterns, channel) }
		},
	})
	g.State = archiver.NewState(archiver.StateConfig{
		Self: boot, Log: g.log, Rules: c.rules, Now: now, Wake: func() {},
		Send: func(to hub.Boot, s *archiver.Status) bool { _, ok := host{g}.Send(to, s); return ok },
	})
	for _, o := range c.gateways {
		o.log.Up(boot)
		g.log.Up(o.boot)
	}
	c.gateways = append(c.gateways, g)
	g.log.Begin()
	c.settle()
	return g
}

// join returns a gateway that is ready and reaches the archive.
func (c *cluster) join(boot hub.Boot) *gateway {
	c.t.Helper()
	g := c.start(boot)
	g.Reached(true)
	if g.NeedsPast() {
		g.Restore(&archiver.Past{})
	}
	c.pass(time.Second)
	require.True(c.t, g.log.IsReplica())
	return g
}

// settle delivers all frames, and lets the gateways do what is due.
func (c *cluster) settle() {
	for more := true; more; more = len(c.frames) > 0 {
		for ; len(c.frames) > 0; c.frames = c.frames[1:] {
			c.frames[0]()
		}
		for _, g := range c.gateways {
			g.log.Work()
			g.Work()
		}
	}
}

func (c *cluster) pass(d time.Duration) {
	c.now = c.now.Add(d)
	c.settle()
}

type host struct{ *gateway }

func (h host) Send(to hub.Boot, frame any) (uint64, bool) {
	c := h.c
	c.count++
	seq := c.count
	c.frames = append(c.frames, func() {
		i := slices.IndexFunc(c.gateways, func(g *gateway) bool { return g.boot == to })
		if i < 0 {
			return
		}
		switch g := c.gateways[i]; f := frame.(type) {
		case message.Record:
			m, err := f.Decode(h.boot)
			require.NoError(c.t, err)
			require.NoError(c.t, g.log.Receive(&m, f))
		case *log.Records:
			require.NoError(c.t, g.log.ReceiveRecords(h.boot, f))
		case *log.Inventory:
			g.log.ReceiveInventory(h.boot, f)
		case *archiver.Status:
			if !c.dropsStatuses {
				g.doubled = append(g.doubled, f.Doubled...)
				g.Receive(h.boot, f)
			}
		}
		h.log.Acked(to, seq)
	})
	return seq, true
}

func (h host) Forward(to hub.Boot, _ string, r message.Record, _ log.Urgency) (uint64, bool) {
	return h.Send(to, r)
}

func (host) Hurry(hub.Boot)                                          {}
func (host) Deliver(_ *message.Message, store func() (string, bool)) { store() }
func (host) Gap(_ string, apply func() bool)                         { apply() }
func (host) HasRoom(hub.Boot) bool                                   { return true }
func (host) IsRetry(*message.Message) bool                           { return false }
func (host) OffsetAll()                                              {}
func (host) GapAll(string)                                           {}
func (host) Wake()                                                   {}
func (host) WakeArchiver()                                           {}
func (h host) GivenUp()                                              { h.c.t.Errorf("gateway %d must restart", h.boot) }

// publish appends a message with a payload of some bytes.
func (g *gateway) publish(channel string, bytes int) message.Message {
	g.c.count++
	m := message.Message{
		Channel: channel, Type: "chat", MID: fmt.Sprint(g.c.count), Payload: make([]byte, bytes),
		At: g.c.now.UnixMilli(),
	}
	g.log.Append(&m, nil)
	return m
}

// await returns where "stored" or "partial" appears once the archive has everything in "k".
func (g *gateway) await() *string {
	answer := new(string)
	g.Await(g.log.Waiting("k"), func(partial bool) {
		require.Empty(g.c.t, *answer, "one answer")
		*answer = map[bool]string{false: "stored", true: "partial"}[partial]
	})
	return answer
}

// write returns the next batch as the archive has it afterwards, or nil.
func (g *gateway) write() *archiver.Batch {
	b := g.NextBatch(false)
	if b != nil {
		g.c.batches++
		b.Token = [16]byte{g.c.batches}
		g.Written(b, b.Token)
	}
	return b
}

func (g *gateway) missed(channel, offset string) (int, log.Result) {
	r, result := g.log.Resume(channel, offset)
	if result != log.Recovered {
		return 0, result
	}
	list, _, _ := r.Next(1 << 30)
	return len(list), result
}

// A publish at any gateway is answered once the archive has it.
func TestAnswersWaitForTheArchive(t *testing.T) {
	c := newCluster(t)
	writer, other := c.join(1), c.join(2)
	for _, g := range []*gateway{writer, other} {
		g.publish("k", 1)
		answer := g.await()
		require.Nil(t, writer.NextBatch(false), "only one gateway has it")
		c.pass(log.AnswerAfter - time.Millisecond)
		require.Empty(t, *answer)
		require.Nil(t, other.write())
		require.NotNil(t, writer.write())
		c.settle()
		require.Equal(t, "stored", *answer)
		require.Equal(t, "stored", *g.await(), "a late retry")
		require.Equal(t, writer.Token(), other.Token())
	}

	other.publish("k", 1)
	answer := other.await()
	c.pass(log.AnswerAfter)
	require.Equal(t, "partial", *answer)
	other.publish("k", 1)
	require.Equal(t, "partial", *other.await(), "while the archive is away, only the first one waits")
	writer.Reached(false) // a status without progress
	c.settle()
	require.False(t, other.CanArchive())
	require.NotNil(t, other.write())
	require.True(t, other.CanArchive())

	other.publish("k", 1)
	answer = other.await()
	require.Empty(t, *answer, "it has come back")
	other.Stop()
	require.Equal(t, "partial", *answer)
}

// A retry may be that of a message from any gateway, so it waits until the archive has them all.
func TestRetriesWaitForEveryLog(t *testing.T) {
	c := newCluster(t)
	a, b := c.join(1), c.join(2)
	a.publish("k", 1)
	c.settle()
	first := a.NextBatch(false)
	b.publish("k", 1)
	c.settle()
	answer := a.await()
	a.Written(first, [16]byte{1})
	require.Empty(t, *answer)
	a.write()
	require.Equal(t, "stored", *answer)
}

// A message that is removed before it is written is not called stored.
func TestRemovedMessagesArePartial(t *testing.T) {
	c := newCluster(t)
	c.bytes = 1 << 20
	g := c.join(1)
	var times []int64
	var answers []*string
	for range 4 {
		times, answers = append(times, g.publish("k", 500<<10).At), append(answers, g.await())
		c.pass(time.Millisecond)
	}
	b := g.write()
	require.Len(t, b.Messages, 2)
	require.Equal(t, []log.Gap{{Since: times[0], Until: times[1]}}, b.Gaps)
	require.Equal(t, []*string{new("partial"), new("partial"), new("stored"), new("stored")}, answers)
}

// One gateway writes for all: the one with the lowest boot of those that reach the archive.
func TestOneGatewayWrites(t *testing.T) {
	c := newCluster(t)
	lower, g, higher := c.join(1), c.join(2), c.join(3)
	higher.Reached(false)
	for _, step := range []struct {
		name               string
		do                 func()
		writes, canArchive bool
	}{
		{"a lower one reaches the archive", func() {}, false, true},
		{"it loses the archive", func() { lower.Reached(false) }, true, true},
		{"no gateway reaches it", func() { g.Reached(false) }, false, false},
		{"only a higher one does", func() { higher.Reached(true) }, false, true},
		{"this one does, too", func() { g.Reached(true) }, true, true},
		{"the lower one has other rules", func() { g.Receive(1, &archiver.Status{Reaches: true}) }, true, true},
		{"it has the same", func() { lower.Reached(true) }, false, true},
		{"it is cut off", func() { g.log.Silent(1) }, true, true},
		{"most gateways are cut off", func() { g.log.Silent(3) }, false, true},
		{"and so is the archive", func() { g.Reached(false) }, false, false},
	} {
		step.do()
		c.settle()
		require.Equal(t, step.writes, g.IsArchiver(), step.name)
		require.Equal(t, step.canArchive, g.CanArchive(), step.name)
	}
	g.Reached(true)
	g.log.Up(3)
	require.False(t, g.IsArchiver(), "the other one may say that this one must restart")
	c.settle()
	require.True(t, g.IsArchiver())
}

// A gateway that begins to write repeats the latest messages: the one before may have skipped a
// retry among them.
func TestNextWriterRepeatsTheLatest(t *testing.T) {
	c := newCluster(t)
	a, b := c.join(1), c.join(2)
	a.publish("k", 1)
	c.pass(time.Minute)
	a.publish("k", 1)
	c.settle()
	first := a.write()
	require.Len(t, first.Messages, 2)
	a.Reached(false)
	c.settle()
	require.Nil(t, a.NextBatch(true))
	require.Equal(t, first.Token, b.NextBatch(false).Token, "the token of the batch before")
	require.Equal(t, first.Messages[1:], b.write().Messages)
	require.Nil(t, b.write())
	a.Reached(true)
	require.Equal(t, first.Messages[1:], a.write().Messages)
}

// Messages that wait for the archive stay in memory beyond the rule's limits. Large backlogs are
// written in several batches.
func TestBacklogIsWrittenInOrder(t *testing.T) {
	for count, bytes := range map[int]int{6000: 1, 12: 1 << 20} {
		c := newCluster(t)
		g := c.join(1)
		var want, got []message.Position
		for range count {
			want = append(want, g.publish("k", bytes).Position)
		}
		g.publish("memory", 1)
		c.pass(time.Second)
		require.Equal(t, time.Second, g.log.Behind())
		for b := g.write(); b != nil; b = g.write() {
			require.Less(t, len(b.Messages), count)
			require.Empty(t, b.Gaps)
			for _, m := range b.Messages {
				got = append(got, m.Position)
			}
		}
		require.Equal(t, want, got)
		require.Zero(t, g.log.Behind())
		c.pass(time.Second)
		require.Equal(t, 10+1, g.log.Stats().Messages)
	}
}

// After a failover, the archive gets again what it has lost. What is no longer in memory is a gap.
func TestLostBatchesAreWrittenAgain(t *testing.T) {
	c := newCluster(t)
	g, other := c.join(1), c.join(2)
	write := func(messages int) *archiver.Batch {
		for range messages {
			g.publish("k", 1)
		}
		c.settle()
		b := g.write()
		c.pass(time.Second)
		return b
	}
	first, second, third := write(1), write(15), write(1)
	require.Len(t, second.Messages, 15)
	g.Rewind(&second.Status)
	c.settle()
	require.NotEmpty(t, other.log.Waiting("k"), "the others hear of it")
	other.Receive(g.boot, &third.Status)
	g.Written(third, third.Token)
	require.NotEmpty(t, other.log.Waiting("k"), "what was true before no longer is")
	require.Equal(t, second.Token, g.Token())
	again := write(0)
	require.Equal(t, third.Messages, again.Messages, "only the last batch was lost")
	require.Empty(t, again.Gaps)
	require.Empty(t, other.log.Waiting("k"))
	require.Nil(t, g.NextBatch(false))
	require.NotNil(t, g.NextBatch(true), "a batch without messages shows what is lost")

	g.Rewind(&first.Status)
	until := c.now.UnixMilli()
	again = write(0)
	require.Len(t, again.Messages, 10)
	require.Len(t, again.Gaps, 1)
	require.LessOrEqual(t, again.Gaps[0].Since, second.Messages[0].Position.At)
	require.GreaterOrEqual(t, again.Gaps[0].Until, until)

	// A gateway with other rules has written since, but not what this one keeps.
	foreign := again.Status
	foreign.Kept++
	g.Rewind(&foreign)
	foreign.Epoch = g.NextBatch(false).Epoch
	g.Receive(other.boot, &foreign)
	require.Len(t, write(0).Messages, 10)
}

// The archive stores the checksum of the rules, so later releases must compute the same.
func TestChecksumOfRules(t *testing.T) {
	const want uint64 = 0x6fe14f576568c482
	for i, r := range []log.Rule{rule("k", time.Hour), rule("k", time.Minute), rule("k", 0), rule("other", time.Hour)} {
		c := newCluster(t)
		r.Messages += i
		c.rules = []log.Rule{r}
		require.Equal(t, i < 2, c.join(1).NextBatch(true).Kept == want, "%+v", r)
	}
}

// past returns what the archive has after a batch.
func (g *gateway) past(b *archiver.Batch) *archiver.Past {
	p := &archiver.Past{Logs: b.Logs, Clean: true, Breaks: g.log.Breaks(), Kept: b.Kept, Token: b.Token}
	for _, m := range b.Messages {
		p.Messages, p.Newest = append(p.Messages, m.Message()), m.Position.At
	}
	return p
}

// After all gateways have stopped, clients continue if everything that they missed was loaded.
func TestColdStart(t *testing.T) {
	for name, tt := range map[string]struct {
		change      func(p *archiver.Past)
		early, seen log.Result
	}{
		"some messages": {func(*archiver.Past) {}, log.Evicted, log.Recovered},
		"all messages":  {func(p *archiver.Past) { p.Since = 0 }, log.Recovered, log.Recovered},
		"crashed":       {func(p *archiver.Past) { p.Clean = false }, log.Broken, log.Broken},
		"other rules":   {func(p *archiver.Past) { p.Kept++ }, log.Broken, log.Broken},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			before := c.join(1)
			before.publish("k", 1)
			early := before.log.Offset("k")
			c.pass(time.Hour)
			before.publish("k", 1)
			c.settle() // until the watermark has moved, an offset needs the whole quiet hour
			seen := before.log.Offset("k")
			c.pass(time.Minute)
			before.publish("k", 1)
			before.publish("memory", 1)
			notKept, p := before.log.Offset("memory"), before.past(before.write())
			require.Len(t, p.Messages, 3)
			p.Messages, p.Since = p.Messages[1:], c.now.Add(-2*time.Minute).UnixMilli()
			tt.change(p)

			c.gateways = nil
			c.pass(time.Minute)
			g := c.start(2)
			require.True(t, g.NeedsPast())
			require.False(t, g.log.IsReplica(), "clients wait")
			g.Restore(p)
			c.settle()
			require.True(t, g.log.IsReplica())
			g.Reached(true)
			require.Nil(t, g.NextBatch(false), "the archive has everything")
			require.Equal(t, p.Token, g.NextBatch(true).Token)
			for _, g := range []*gateway{g, c.join(3)} {
				_, result := g.missed("k", early)
				require.Equal(t, tt.early, result)
				n, result := g.missed("k", seen)
				require.Equal(t, tt.seen, result)
				require.Equal(t, result == log.Recovered, n == 1)
				_, result = g.missed("memory", notKept)
				require.Equal(t, log.Broken, result, "the archive does not have this channel")
				_, result = g.missed("memory", g.log.Offset("memory"))
				require.Equal(t, log.Recovered, result)
			}
		})
	}
}

// A cluster that has begun without the archive reads it before it writes.
func TestStartWithoutTheArchive(t *testing.T) {
	c := newCluster(t)
	before := c.join(1)
	old := before.publish("k", 1)
	p := before.past(before.write())
	c.gateways = nil
	c.pass(time.Minute)
	g := c.start(2)
	g.Restore(nil)
	other := c.start(3)
	c.pass(time.Second)
	require.True(t, other.log.IsReplica())
	require.False(t, g.NeedsPast())
	m := g.publish("k", 1)
	g.Reached(true)
	c.settle()
	require.Nil(t, g.NextBatch(true))
	require.True(t, g.NeedsPast())
	g.Restore(p)
	c.pass(time.Second)
	require.False(t, g.NeedsPast())
	b := g.write()
	require.Len(t, b.Messages, 1)
	require.Equal(t, m.MID, b.Messages[0].Message().MID)
	_, found := other.log.Find("k", old.MID)
	require.False(t, found, "it stays in the archive")
}

// The table refuses a retry while another gateway is cut off.
func TestEveryGatewayHearsOfARefusedRetryOnce(t *testing.T) {
	c := newCluster(t)
	g, late, other := c.join(1), c.join(2), c.join(3)
	g.log.Silent(late.boot)
	for _, doubled := range [][]string{{"k"}, {"k"}, nil} {
		g.publish("k", 1)
		c.settle()
		b := g.NextBatch(false)
		b.Doubled = doubled
		g.Written(b, [16]byte{1})
		c.settle()
	}
	require.Empty(t, late.doubled)
	g.log.Up(late.boot)
	for range 2 {
		c.pass(time.Second)
		g.publish("k", 1)
		c.settle()
		g.write()
	}
	assert.Equal(t, []string{"k"}, late.doubled)
	assert.Equal(t, []string{"k", "k"}, other.doubled)
}

// A link restarts, and loses the status with the report. An old report is not repeated.
func TestReportOfARefusedRetryOutlivesItsLink(t *testing.T) {
	c := newCluster(t)
	g, other := c.join(1), c.join(2)
	g.publish("k", 1)
	c.settle()
	b := g.NextBatch(false)
	b.Doubled, c.dropsStatuses = []string{"k"}, true
	g.Written(b, [16]byte{1})
	c.settle()
	c.dropsStatuses = false
	for _, pause := range []time.Duration{time.Second, time.Minute} {
		c.pass(pause)
		g.log.Dropped(other.boot)
		c.settle()
		assert.Equal(t, []string{"k"}, other.doubled)
	}
}

// Gateway 3 starts, and discovery has only found 2 so far. The batches of 1 look like those of a
// external writer then.
func TestAStartingGatewayCausesNoGapForOneThatItHasNotFound(t *testing.T) {
	c := newCluster(t)
	writer, second := c.join(1), c.join(2)
	breaks := writer.log.Breaks()
	c.gateways = nil
	late := c.start(3)
	late.log.Meet(second.boot)
	require.True(t, late.log.IsCutOff())
	c.gateways = []*gateway{writer, second, late}
	for range 2 {
		c.pass(time.Second)
		writer.publish("k", 1)
		c.settle()
		b := writer.write()
		late.Examine([]archiver.Past{{Logs: b.Logs, Token: b.Token}})
	}
	for _, g := range []*gateway{writer, second} {
		g.log.Up(late.boot)
		late.log.Up(g.boot)
	}
	c.pass(time.Second)
	require.True(t, late.log.IsReplica())
	assert.Equal(t, breaks, writer.log.Breaks(), "subscribers get a gap for each break")
	assert.False(t, writer.IsShared(), "nobody resumes while an external writer runs")
}

// Gateway 4 is cut off, stores a message itself, and crashes. Its replacement has the lowest boot,
// and becomes the archiver before the others have seen that batch.
func TestANewArchiverSendsTheGapForAGatewayThatStoppedBeforeItsStart(t *testing.T) {
	c := newCluster(t)
	writer, second, lone := c.join(2), c.join(3), c.join(4)
	writer.publish("k", 1)
	c.settle()
	writer.write()
	c.settle()
	offset := second.log.Offset("k")
	c.gateways = []*gateway{lone}
	lone.publish("k", 1)
	require.Nil(t, lone.write())
	c.pass(log.AnswerAfter)
	b := lone.write()
	require.True(t, b.IsOwn)
	c.gateways = nil
	c.pass(time.Second)
	c.gateways = []*gateway{writer, second}
	writer.log.Died(lone.boot)
	second.log.Died(lone.boot)

	batches := []archiver.Past{{Logs: b.Logs, Token: b.Token}}
	next := c.join(1)
	require.True(t, next.IsArchiver())
	next.Examine(batches)
	c.pass(time.Second)
	_, result := second.missed("k", offset)
	require.Equal(t, log.Broken, result, "only the table has the message")

	offset = second.log.Offset("k")
	c.join(5).Examine(batches)
	c.pass(time.Second)
	_, result = second.missed("k", offset)
	assert.Equal(t, log.Recovered, result, "later gateways send no second gap")
	assert.False(t, second.IsShared())
}

// Each gateway keeps only one of two deletions of a message, but both are answered, and nobody goes
// on waiting for the other one.
func TestTwoDeletionsOfOneMessage(t *testing.T) {
	for _, kinds := range [][2]message.Kind{
		{message.Delete, message.Delete}, {message.Delete, message.Erase}, {message.Erase, message.Delete},
	} {
		for _, order := range []string{"together", "one by one", "too late"} {
			t.Run(fmt.Sprint(kinds, order), func(t *testing.T) {
				c := newCluster(t)
				writer, second, third := c.join(1), c.join(2), c.join(3)
				m := writer.publish("k", 1)
				c.settle()
				writer.write()
				c.settle()
				remove := func(g *gateway, kind message.Kind) *string {
					change := m
					change.Payload, change.IsChange = nil, true
					change.Change = message.Change{Kind: kind, Position: message.Position{At: c.now.UnixMilli()}}
					r, _ := g.log.Append(&change, nil)
					require.NotNil(t, r)
					return g.await()
				}
				slow := remove(second, kinds[0])
				delayed := c.frames
				c.frames = nil
				fast, want := remove(third, kinds[1]), "stored"
				if order != "together" {
					c.settle()
					require.NotNil(t, writer.write())
				}
				if order == "too late" {
					c.pass(log.AnswerAfter)
					want = "partial"
				}
				c.frames = append(c.frames, delayed...)
				c.settle()
				writer.write()
				c.settle()
				require.Equal(t, []string{want, "stored"}, []string{*slow, *fast})
				for _, g := range c.gateways {
					require.Equal(t, "stored", *g.await(), "a retry")
					require.True(t, g.CanArchive())
				}
			})
		}
	}
}

func TestReadersWaitFiveSecondsAfterALossWhateverTheOtherClockSays(t *testing.T) {
	for _, skew := range []time.Duration{-time.Minute, time.Minute} {
		c := newCluster(t)
		g, other := c.join(1), c.join(2)
		c.pass(time.Hour)
		status := g.NextBatch(true).Status
		status.Epoch = uint64(c.now.Add(skew).UnixMilli())
		other.Receive(g.boot, &status)
		c.pass(4 * time.Second)
		assert.True(t, other.HasJustLostRows(), skew)
		c.pass(2 * time.Second)
		assert.False(t, other.HasJustLostRows(), skew)

		c.pass(time.Hour)
		fresh := c.join(3)
		fresh.Receive(g.boot, &status)
		assert.False(t, fresh.HasJustLostRows(), "the loss was long before its start")
	}
}
