package archiver_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// stop shuts a gateway down.
func (c *cluster) stop(g *gateway) {
	g.log.Leave()
	c.settle()
	c.crash(g)
}

func (c *cluster) crash(g *gateway) {
	c.gateways = slices.DeleteFunc(c.gateways, func(x *gateway) bool { return x == g })
	for _, other := range c.gateways {
		other.log.Died(g.boot)
	}
	c.pass(time.Second)
}

// Gateways drop the log of a stopped one after two days, which is often the time of another start.
// Each day, one or both gateways are replaced, at about the same time.
func TestAYearOfReplacementsCausesNoGap(t *testing.T) {
	c, boot, random := newCluster(t), hub.Boot(1000), rand.New(rand.NewPCG(1, 2))
	c.join(boot + 1)
	breaks := c.join(boot).log.Breaks()
	for day := range 365 {
		for _, old := range slices.Clone(c.gateways[:1+random.IntN(2)]) {
			for range 15 { // more than the rule keeps in memory
				old.publish("k", 1)
			}
			c.settle()
			c.gateways[1].write()
			c.pass(time.Second)
			boot--
			g := c.join(boot)
			b := g.NextBatch(true)
			require.Empty(t, b.Gaps, "day %d", day)
			require.Less(t, len(b.Logs), 10, "day %d", day)
			c.stop(old)
			require.True(t, g.log.HasAll(), "day %d", day)
			require.Equal(t, breaks, g.log.Breaks(), "day %d", day)
		}
		c.pass(24*time.Hour + time.Duration(random.IntN(60)-15)*time.Minute)
	}
}

// In a quiet cluster, the archive has batches of hours ago. They list logs that were dropped since.
func TestOldBatchCausesNoGap(t *testing.T) {
	c := newCluster(t)
	g, stopped, writer := c.join(3), c.join(2), c.join(1)
	breaks := g.log.Breaks()
	stopped.publish("k", 1)
	c.stop(stopped)
	c.pass(40 * time.Hour)
	writer.publish("k", 1)
	c.settle()
	b := writer.write()
	c.pass(10 * time.Hour)
	c.stop(writer)
	g.Examine([]archiver.Past{{Logs: b.Logs, Token: b.Token}})
	assert.Equal(t, breaks, g.log.Breaks(), "subscribers get a gap for each break")
}

// A gateway that was given up stores messages alone. One of its statuses still arrives, so the
// archiver's batches list its log at a number for which nobody has sent a gap.
func TestNextArchiverSendsNoSecondGap(t *testing.T) {
	c := newCluster(t)
	g, next, alone := c.join(1), c.join(2), c.join(3)
	alone.publish("k", 1)
	c.settle()
	status := g.write().Status
	c.crash(alone)
	past := func(number uint64) archiver.Past {
		logs := []log.Progress{{Boot: alone.boot, Number: number, Seen: c.now.UnixMilli()}}
		return archiver.Past{Logs: logs, Clean: true, Token: [16]byte{0, byte(number)}}
	}
	status.Logs = past(5).Logs
	g.Receive(alone.boot, &status)
	before, last := next.log.Breaks(), past(9)
	g.Examine([]archiver.Past{last})
	g.publish("k", 1)
	c.pass(time.Second)
	breaks := next.log.Breaks()
	require.Len(t, breaks, len(before)+1)
	b := g.write()
	c.stop(g)
	next.Examine([]archiver.Past{last, {Logs: b.Logs, Token: b.Token}})
	assert.Equal(t, breaks, next.log.Breaks())
}

// A rollout replaces all gateways while the archive is away. The last one gets its copy from a
// gateway that has never reached the archive.
func TestRolloutDuringAnOutageRecordsNoLoss(t *testing.T) {
	c := newCluster(t)
	g := c.join(3)
	for range 15 { // more than the rule keeps in memory
		g.publish("k", 1)
	}
	g.Rewind(&g.write().Status) // an earlier failover
	c.pass(time.Minute)
	g.Reached(false)
	for _, boot := range []hub.Boot{2, 1} {
		old := g
		g = c.start(boot)
		c.pass(time.Second)
		c.stop(old)
	}
	g.Reached(true)
	require.False(t, g.NeedsPast(), "it knows what the archive has")
	g.publish("k", 1)
	b := g.write()
	assert.Len(t, b.Messages, 1)
	assert.Empty(t, b.Gaps)
	assert.NotZero(t, b.Epoch, "an earlier epoch would make others ignore its progress")
}

// The only other gateway crashes before it has said what the archive has.
func TestGatewayWithoutAStatusRecordsNoLoss(t *testing.T) {
	c := newCluster(t)
	old := c.join(2)
	for range 15 {
		old.publish("k", 1)
	}
	p := old.past(old.write())
	c.pass(time.Minute)
	c.dropsStatuses = true
	g := c.start(1)
	c.pass(time.Second)
	c.gateways = []*gateway{g}
	g.log.Died(old.boot)
	c.pass(time.Second)
	g.Reached(true)
	require.True(t, g.NeedsPast())
	g.Restore(p)
	assert.Nil(t, g.NextBatch(false))
}

// A failover goes back to a batch from before a gateway's start. That batch lacked a message which
// no second gateway had yet.
func TestGapOfAFailoverBeginsNearTheLastBatch(t *testing.T) {
	for _, otherRules := range []uint64{0, 1} {
		for _, crashes := range []bool{false, true} {
			t.Run(fmt.Sprintf("other rules: %d, the archiver crashes: %t", otherRules, crashes), func(t *testing.T) {
				testGapOfAFailover(t, otherRules, crashes)
			})
		}
	}
}

func testGapOfAFailover(t *testing.T, otherRules uint64, crashes bool) {
	c := newCluster(t)
	g, next := c.join(1), c.join(2)
	g.publish("k", 1)
	c.pass(10 * time.Minute) // an earlier outage must not widen the gap
	g.write()
	c.pass(10 * time.Minute)
	g.publish("k", 1)
	c.settle()
	firstLost := time.UnixMilli(g.publish("k", 1).At)
	c.now = c.now.Add(time.Millisecond)
	last := g.write()
	require.Len(t, last.Messages, 1)
	other := c.join(3)
	for range 15 {
		other.publish("k", 1)
	}
	c.settle()
	g.write()
	c.pass(time.Minute)
	last.Kept += otherRules
	g.Rewind(&last.Status)
	if crashes {
		c.settle()
		c.crash(g)
		g = next
	}
	b := g.write()
	require.Len(t, b.Gaps, 2, "one for each log")
	for _, gap := range b.Gaps {
		assert.WithinRange(t, time.UnixMilli(gap.Since), firstLost.Add(-time.Minute), firstLost)
	}
}

// Two gateways crash together during an outage of days, so their logs are broken.
func TestMessagesOfBrokenLogsOutlastAnOutage(t *testing.T) {
	c := newCluster(t)
	g, a, b := c.join(1), c.join(2), c.join(3)
	g.Reached(false)
	a.publish("k", 1)
	c.pass(time.Second)
	c.gateways = []*gateway{g}
	g.log.Died(a.boot)
	g.log.Died(b.boot)
	for range 60 {
		c.pass(time.Hour)
	}
	g.Reached(true)
	assert.Len(t, g.NextBatch(true).Messages, 1)
}

// Messages wait for the archive for days. Their gateway is replaced meanwhile, and so is the next.
func TestMessagesOutlastAnOutageOfDays(t *testing.T) {
	c := newCluster(t)
	g := c.join(9)
	g.publish("k", 1)
	g.write()
	g.Reached(false)
	m := g.publish("k", 1)
	for boot := range hub.Boot(4) {
		old := g
		g = c.start(8 - boot)
		c.pass(time.Second)
		c.stop(old)
		for range 30 {
			c.pass(time.Hour)
		}
	}
	g.Reached(true)
	b := g.write()
	require.NotNil(t, b)
	require.Len(t, b.Messages, 1)
	assert.Equal(t, m.MID, b.Messages[0].Message().MID)
	c.pass(50 * time.Hour)
	assert.Len(t, g.NextBatch(true).Logs, 1, "the logs are dropped afterwards")
}

// The memory overflows during an outage. A gateway that starts afterwards records the loss.
func TestNewGatewayRecordsWhenMessagesWereLost(t *testing.T) {
	for name, channels := range map[string]int{"in a busy channel": 1, "in forgotten channels": 100} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.bytes, c.rules = 1<<20, nil
			for i := range channels {
				c.rules = append(c.rules, rule(fmt.Sprint(i), time.Hour))
			}
			old := c.join(2)
			old.publish("0", 1)
			old.write()
			old.Reached(false)
			c.pass(time.Hour)
			firstLost := c.now.UnixMilli()
			for i := range 100 {
				old.publish(fmt.Sprint(i%channels), 100<<10)
				c.pass(time.Second)
			}
			b := c.join(1).write()
			require.Len(t, b.Gaps, 1)
			assert.Equal(t, firstLost, b.Gaps[0].Since)
		})
	}
}

// The other gateway removes five messages before the archiver gets them. The archiver records a gap
// unless a status shows that the table has them.
func TestArchiverThatHasFallenBehind(t *testing.T) {
	for name, x := range map[string]struct {
		// otherRules is added to the hash of the rules in the sender's status, which follows the records.
		otherRules, written, missed uint64
		failsOver, isBorrowed       bool
		// then is the epoch of a further status without any progress, if it is not zero.
		then uint64
		gaps int
	}{
		"not written":               {gaps: 1},
		"written":                   {written: 5},
		"written under other rules": {written: 5, otherRules: 1},
		"skipped under other rules": {written: 5, otherRules: 1, missed: 5, gaps: 1},
		"lost under other rules":    {written: 5, otherRules: 1, failsOver: true, gaps: 1},
		"before a stale status":     {written: 5, otherRules: 1, then: 2},
		"before an earlier epoch":   {written: 5, otherRules: 1, then: 1},
		"before a later epoch":      {written: 5, otherRules: 1, then: 3, gaps: 1},
		"lent under other rules":    {written: 5, otherRules: 1, isBorrowed: true, gaps: 1},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			g, other := c.join(1), c.join(2)
			at, status := c.now.UnixMilli(), g.NextBatch(true).Status
			origin := other
			if x.isBorrowed {
				origin = c.join(3)
				c.gateways = c.gateways[:2]
				g.log.Died(origin.boot)
				other.log.Died(origin.boot)
			}
			require.NoError(t, g.log.ReceiveRecords(other.boot, &log.Records{
				Origin: origin.boot, To: 5, Cuts: []log.Cut{{Channel: "k", Last: 5, At: at}},
				Missed: &log.Missed{Last: x.missed}, Times: log.Times{Cuts: []int64{at}, Vouched: []int64{0}},
			}))
			c.settle()
			status.Kept += x.otherRules
			g.Receive(9, &archiver.Status{Epoch: 9}) // from an earlier change of rules
			g.Removed(9)
			status.Logs = []log.Progress{{Boot: origin.boot, Number: x.written}}
			if x.then > 0 {
				status.Epoch = 2
				g.Receive(other.boot, &status)
				status.Epoch, status.Logs[0].Number = x.then, 0
			}
			g.Receive(other.boot, &status)
			if x.failsOver {
				g.Rewind(&archiver.Status{})
			}
			b := g.NextBatch(true)
			assert.Len(t, b.Gaps, x.gaps)
			hasSkipped := slices.ContainsFunc(b.Logs, func(p log.Progress) bool { return p.Missed > 0 })
			assert.Equal(t, x.gaps > 0, hasSkipped, "other gateways hear of a loss")
		})
	}
}

// A gateway reports that it has lost entries, and crashes before it has sent its log up to them.
func TestNobodyWaitsForEntriesBeyondAClosedLog(t *testing.T) {
	c := newCluster(t)
	g, other := c.join(1), c.join(2)
	require.NoError(t, g.log.ReceiveRecords(other.boot, &log.Records{Origin: other.boot, Missed: &log.Missed{Last: 5}}))
	c.gateways = []*gateway{g}
	g.log.Died(other.boot)
	c.pass(time.Second)
	assert.Equal(t, "stored", *g.await())
}

// The new gateway's memory is full, so it removes some of its copy before its first batch.
func TestRolloutThatKeepsMoreChannelsRecordsOnlyRealLosses(t *testing.T) {
	for name, gaps := range map[string]int{"written": 0, "waiting": 1, "lost in a failover": 1} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.bytes = 1 << 20
			old := c.join(1)
			old.publish("k", 1)
			p := old.past(old.write())
			for range 15 {
				old.publish("k", 60<<10)
				switch name {
				case "written":
					p = old.past(old.write())
				case "lost in a failover":
					old.write()
				}
			}
			c.pass(time.Minute)
			c.rules = append(c.rules, rule("new", time.Hour))
			g := c.start(2)
			c.pass(time.Second)
			g.publish("memory", 600<<10)
			g.Reached(true)
			require.True(t, g.NeedsPast())
			g.Restore(p)
			assert.Len(t, g.NextBatch(true).Gaps, gaps)
		})
	}
}

// A break lasts, but its log does not, however often gateways are replaced.
func TestBrokenLogsAreDropped(t *testing.T) {
	for name, replace := range map[string]func(c *cluster, old *gateway) *gateway{
		"in rollouts": func(c *cluster, old *gateway) *gateway {
			defer c.stop(old)
			old.Written(old.NextBatch(true), [16]byte{1})
			return c.join(old.boot + 1)
		},
		"without a mesh": func(c *cluster, old *gateway) *gateway {
			p := old.past(old.NextBatch(true))
			p.Clean, c.gateways = false, nil
			g := c.start(old.boot + 1)
			g.Restore(p)
			g.Reached(true)
			c.settle()
			return g
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			g := c.join(1)
			for day := range 30 {
				g.log.Miss([]uint64{uint64(1000 + day)}, "test")
				c.pass(24 * time.Hour)
				g = replace(c, g)
			}
			assert.Less(t, len(g.NextBatch(true).Logs), 8)
			if name == "without a mesh" { // each start has a break of its own
				assert.Less(t, len(g.log.Breaks()), 5)
			}
		})
	}
}
