package log

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A churn publishes one message each in ever new channels.
type churn struct {
	*testCluster
	prefix string
	// before has each channel's offset from before its message.
	before     []string
	isVersion1 bool
}

// run adds ten channels per second.
func (c *churn) run(d time.Duration) {
	for ; d > 0; d -= 100 * time.Millisecond {
		i := len(c.before)
		n, name := c.nodes[i%len(c.nodes)], fmt.Sprint(c.prefix, i)
		offset := n.Offset(name)
		if c.isVersion1 {
			offset = version1(n.Log, name)
		}
		c.before = append(c.before, offset)
		n.publish(name, name)
		c.pass(100 * time.Millisecond)
	}
}

// requireNoSilentLoss requires that clients of its channels get their message or a gap, and that
// the first channel was forgotten.
func (c *churn) requireNoSilentLoss() {
	c.t.Helper()
	for _, n := range c.nodes {
		require.NotContains(c.t, n.Channels(), c.prefix+"0")
		require.Empty(c.t, n.CheckTotals())
		for i, offset := range c.before {
			name := fmt.Sprint(c.prefix, i)
			if got, _, result := n.missed(name, offset); result != Evicted {
				require.Equal(c.t, []string{name}, got, "%s on gateway %d", result, n.boot)
			}
		}
	}
}

// While the memory is full and channels are forgotten all the time, clients that were away briefly
// recover, also on a gateway that has started meanwhile. No client recovers without its messages.
func TestRecoveryWithFullMemory(t *testing.T) {
	for _, prefix := range []string{"short", "long"} {
		t.Run(prefix, func(t *testing.T) {
			c := &churn{testCluster: newTestCluster(t, 3), prefix: prefix}
			c.run(time.Minute)
			for round := range 6 {
				first, fresh := c.nodes[0], fmt.Sprint("fresh", round)
				busy, empty, unused := first.publish("busy", "seen"), first.Offset("empty"), first.Offset(fresh)
				c.run(2 * time.Second)
				c.nodes[1].publish("busy", "1")
				c.nodes[2].publish(fresh, "first")
				c.run(2 * time.Second)
				first.publish("busy", "2")
				check := func() {
					c.requireMissed("busy", busy, "1", "2")
					c.requireMissed("empty", empty)
					c.requireMissed(fresh, unused, "first")
					c.requireNoSilentLoss()
				}
				check()
				c.join()
				check()
				c.leave()
				c.run(2 * time.Second)
				check()
				c.run(time.Duration(round) * 7 * time.Second)
			}
		})
	}
}

// A message in a quiet room is replayed long after later channels were forgotten, also when every
// gateway only has a copy of a copy.
func TestOldMessageOutlivesForgottenChannels(t *testing.T) {
	c := &churn{testCluster: newTestCluster(t, 3), prefix: "short"}
	c.run(time.Minute)
	before := c.nodes[0].Offset("quiet")
	after := c.nodes[1].publish("quiet", "old")
	for range 6 {
		c.run(time.Minute)
		require.NotContains(t, c.nodes[0].Channels(), fmt.Sprint("short", len(c.before)-500))
		c.join()
		c.requireMissed("quiet", before, "old")
		c.requireMissed("quiet", after)
		c.leave()
	}
	c.requireNoSilentLoss()
}

// A client that has missed a forgotten message gets a gap, even if the room has new messages.
func TestForgottenMessageIsAGap(t *testing.T) {
	for _, prefix := range []string{"short", "long"} {
		c := &churn{testCluster: newTestCluster(t, 3), prefix: prefix}
		room := prefix + "-room"
		before := c.nodes[0].publish(room, "seen")
		c.nodes[1].publish(room, "missed")
		c.run(time.Minute)
		require.NotContains(t, c.nodes[0].Channels(), room)
		for i := range 5 {
			c.join()
			for _, n := range c.nodes {
				_, result := n.Resume(room, before)
				require.Equal(t, Evicted, result, "%s on gateway %d", room, n.boot)
			}
			c.leave()
			c.nodes[i%3].publish(room, "later")
		}
	}
}

// 100 gateways are replaced three times a day for three days, while the memory is full. Offsets in
// a room of two stay short, and its clients recover after ten replacements.
func TestOffsetsStayShortInALargeCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates a large cluster")
	}
	const nodes, extras = 2, 98
	c := newTestCluster(t, nodes)
	for range extras {
		c.addExtra()
	}
	var missed []string
	offset, steps, longest := c.nodes[0].Offset("room"), 0, 0
	step := func(d time.Duration) {
		steps++
		c.extras[steps*7%extras].publish(fmt.Sprint("c", steps), "")
		c.nodes[steps%nodes].publish(fmt.Sprint("d", steps), "")
		if steps%3 == 0 { // its two members reach ever other gateways
			missed = append(missed, fmt.Sprint(steps))
			c.extras[steps*11%extras].publish("room", fmt.Sprint(steps))
		}
		c.pass(d)
		longest = max(longest, len(c.nodes[0].Offset("room")))
		if steps%10 == 0 {
			c.requireMissed("room", offset, missed...)
			_, offset, _ = c.nodes[steps/10%nodes].missed("room", offset)
			missed, longest = nil, max(longest, len(offset))
		}
	}
	for range 3 * 3 {
		next := c.now.Add(8 * time.Hour)
		for i := range nodes + extras {
			if i%(1+extras/nodes) == 0 {
				c.join()
				c.leave()
			} else {
				c.addExtra()
				c.removeExtra()
			}
			step(5 * time.Second)
		}
		for c.now.Before(next) {
			step(20 * time.Minute)
		}
	}
	require.Less(t, longest, 200)
	require.Positive(t, c.nodes[0].Stats().EvictedTotal)
}

// Saved offsets of version 1 work until they expire, also on gateways that start later. The client
// continues with version 2.
func TestSavedOffsetsOfVersion1(t *testing.T) {
	for _, full := range []time.Duration{0, time.Minute} {
		c := &churn{testCluster: newTestCluster(t, 3), prefix: "short"}
		n := c.nodes[2]
		start := version1(n.Log, "room")
		n.publish("room", "1")
		saved := version1(n.Log, "room")
		c.nodes[0].publish("room", "2")
		for range 3 {
			c.run(full)
			c.pass(7 * time.Hour)
			c.join()
			c.leave()
			c.requireMissed("room", saved, "2")
			c.requireMissed("room", start, "1", "2")
		}
		_, offset, _ := c.nodes[0].missed("room", saved)
		p, err := parseOffset(offset)
		require.NoError(t, err)
		require.EqualValues(t, 2, p.version)
	}
}

// No client with an offset of version 1 recovers without its messages, when channels are forgotten.
func TestVersion1WithFullMemory(t *testing.T) {
	for _, prefix := range []string{"short", "long"} {
		c := &churn{testCluster: newTestCluster(t, 2), prefix: prefix, isVersion1: true}
		c.run(time.Minute)
		for range 3 {
			c.join()
			c.requireNoSilentLoss()
			c.leave()
			c.run(20 * time.Second)
			c.requireNoSilentLoss()
		}
	}
}

// A cluster starts, and only the archive's latest messages fit into its memory. Earlier offsets of
// version 1 get a gap on all gateways.
func TestVersion1AfterAPartialLoad(t *testing.T) {
	s := newStartingStore()
	s.keepAll()
	s.Begin()
	s.Work()
	since := s.now.Add(-time.Hour)
	s.Restore(&Past{Clean: true, Since: since.UnixMilli()})
	s.Work()
	saved := func(at time.Time) string {
		return (&offset{version: 1, minute: minuteOf(at), sum: s.sum("a")}).encode()
	}
	require.Equal(t, Evicted, s.result("a", saved(since)))
	require.Equal(t, Recovered, s.result("a", saved(since.Add(time.Minute))))
}

// An answer comes after its question on all gateways, whatever their clocks say. If they are far
// apart, the answer must take 2 ms: see the package's limitations.
func TestAnswersFollowQuestions(t *testing.T) {
	for _, skew := range []time.Duration{0, -50 * time.Millisecond, -time.Second, -time.Hour, time.Minute} {
		for _, pause := range []time.Duration{0, 2 * time.Millisecond, time.Second} {
			if pause == 0 && skew.Abs() >= maxLead*time.Millisecond {
				continue
			}
			for skewed := range 3 {
				c := newTestCluster(t, 3)
				var want []string
				for range 2 {
					for _, i := range []int{0, 1, 2, 2, 1, 0, 2, 0, 0, 1} {
						want = append(want, fmt.Sprint(len(want)))
						c.nodes[i].publish("room", want[len(want)-1])
						c.pass(pause)
					}
					c.nodes[skewed].skew = skew
				}
				want = append(want, "new")
				c.join().publish("room", "new")
				for _, n := range c.nodes {
					var got []string
					for _, m := range page(n.Log, "room") {
						got = append(got, m.MID)
					}
					require.Equal(t, want, got, "clock %d is off by %s, pauses of %s", skewed, skew, pause)
				}
			}
		}
	}
}
