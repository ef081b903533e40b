package log

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

// The parts of a log need no host, so these tests use them alone.

// clusterOf returns a running replica with the boot 1. The others are replicas, from boot 2 on.
func clusterOf(now *time.Time, states ...State) *cluster {
	c := newCluster(self, func() time.Time { return *now })
	c.began, c.replica = true, true
	for i, state := range states {
		o := c.gateway(hub.Boot(2 + i))
		o.state, o.replica, o.synced = state, true, state == live
	}
	return c
}

func TestAnEntryIsOnlySafeOnTheLargerSide(t *testing.T) {
	for name, tt := range map[string]struct {
		others           []State
		isStored, hasAll bool
	}{
		"alone":                {nil, true, true},
		"two of two":           {[]State{live}, true, true},
		"one of two":           {[]State{silent}, false, false},
		"two of three":         {[]State{live, silent}, true, false},
		"two of four":          {[]State{live, silent, silent}, false, false},
		"just after a crash":   {[]State{live, incomplete}, true, false},
		"the others have left": {[]State{complete, complete}, true, true},
	} {
		c := clusterOf(new(simulationStart), tt.others...)
		for _, o := range c.inState(live) {
			assert.False(t, c.isStored(1), "%s: before the acknowledgement", name)
			o.acked = 1
		}
		assert.Equal(t, tt.isStored, c.isStored(1), name)
		assert.Equal(t, tt.hasAll, c.hasAllLogs(), name)
	}
}

func TestRequestsWaitForAcknowledgementsOrBecomePartial(t *testing.T) {
	now := simulationStart
	c := clusterOf(&now, live, live)
	var q ackQueue
	q.awaitAll(unconfirmed{number: 1}, now)
	q.awaitOne(unconfirmed{number: 2}, now)
	require.Empty(t, q.takeReady(c))

	c.known(2).acked = 2
	ready := q.takeReady(c)
	require.Len(t, ready, 1)
	require.EqualValues(t, 2, ready[0].number)
	require.False(t, ready[0].partial)

	now = now.Add(AnswerAfter)
	ready = q.takeReady(c)
	require.Len(t, ready, 1)
	require.True(t, ready[0].partial, "the third gateway lacks it")
	require.True(t, q.isEmpty())
}

func TestTheWatermarkWaitsForGatewaysThatMayStillRun(t *testing.T) {
	c := clusterOf(new(simulationStart), live, silent)
	c.self.watermark, c.known(2).watermark, c.known(3).watermark = 30, 20, 10
	k := clock{cluster: c}
	k.mergeWatermarks()
	require.True(t, k.isSynced(10))
	require.False(t, k.isSynced(11))

	c.known(3).state = complete
	k.mergeWatermarks()
	require.True(t, k.isSynced(20))
	require.False(t, k.isSynced(21))
}

func TestALapseOnlyAffectsEarlierOffsetsOfOtherChannels(t *testing.T) {
	now := simulationStart
	compile := func(patterns []string) func(string) bool {
		return func(channel string) bool { return slices.Contains(patterns, channel) }
	}
	var s lapseList
	x := Lapse{Patterns: []string{"chat"}, Until: now.UnixMilli()}
	require.True(t, s.add(x, now, compile))
	require.False(t, s.add(x, now, compile))

	before, after := &offset{version: 2, watermark: x.Until - 1}, &offset{version: 2, watermark: x.Until}
	assert.True(t, s.affects("news", before))
	assert.False(t, s.affects("chat", before))
	assert.False(t, s.affects("news", after))

	assert.False(t, s.advance(x.Until-1, now))
	assert.True(t, s.advance(x.Until, now))
	assert.False(t, s.advance(x.Until, now.Add(2*OffsetAge)))
	assert.Empty(t, s.all())
}
