package log

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A testCluster has logs whose frames always arrive, in order. Its memory holds about 200 channels.
// Messages expire after a second in channels that begin with "short", and otherwise after a day.
type testCluster struct {
	t     *testing.T
	now   time.Time
	boots hub.Boot
	nodes []*node
	// extras are further gateways without a [Log].
	extras []*extra
	queue  []func()
}

// A node is a gateway of a cluster, and the host of its log.
type node struct {
	*Log
	cluster *testCluster
	boot    hub.Boot
	skew    time.Duration
	seq     uint64
}

func newTestCluster(t *testing.T, size int) *testCluster {
	c := &testCluster{t: t, now: simulationStart}
	for range size {
		c.join()
	}
	return c
}

// join adds a gateway, which copies the history.
func (c *testCluster) join() *node {
	c.boots++
	n := &node{cluster: c, boot: c.boots}
	n.Log = New(Config{
		Self: n.boot, Host: n, Now: n.time, Bytes: 100_000,
		Rules: []Rule{
			{Channels: []string{"short"}, Messages: 100, Age: time.Second, Bytes: 1 << 20},
			{Channels: []string{""}, Messages: 100, Age: 24 * time.Hour, Bytes: 1 << 20},
		},
		Compile: func(patterns []string) func(string) bool {
			return func(channel string) bool { return strings.HasPrefix(channel, patterns[0]) }
		},
	})
	for _, p := range c.nodes {
		n.Up(p.boot)
		p.Up(n.boot)
	}
	for _, x := range c.extras {
		x.connect(n)
	}
	c.nodes = append(c.nodes, n)
	n.Begin()
	c.flush()
	c.pass(100 * time.Millisecond)
	require.True(c.t, n.IsReplica())
	return n
}

// leave shuts down the oldest gateway.
func (c *testCluster) leave() {
	n := c.nodes[0]
	c.nodes = c.nodes[1:]
	n.Leave()
	c.pass(0)
	for _, p := range c.nodes {
		p.Died(n.boot)
	}
}

// pass lets time pass, and then lets the gateways work until they have nothing more to send.
func (c *testCluster) pass(d time.Duration) {
	c.now = c.now.Add(d)
	for busy := true; busy; {
		for _, n := range c.nodes {
			n.Work()
		}
		busy = len(c.queue) > 0
		c.flush()
	}
}

// flush delivers all frames.
func (c *testCluster) flush() {
	for i := 0; i < len(c.queue); i++ { //nolint:intrange // the queue grows
		c.queue[i]()
	}
	c.queue = nil
}

func (n *node) time() time.Time { return n.cluster.now.Add(n.skew) }

// publish sends a message to all gateways, and returns the offset after it.
func (n *node) publish(channel, mid string) string {
	m := sized(channel, 10, n.time())
	m.MID = mid
	r, offset := n.Append(m, nil)
	require.NotNil(n.cluster.t, r)
	n.cluster.flush()
	return offset
}

// missed returns the IDs of the messages that a returning client gets, and its new offset.
func (n *node) missed(channel, after string) (mids []string, offset string, result Result) {
	r, result := n.Resume(channel, after)
	if result != Recovered {
		return nil, "", result
	}
	list, more, cut := r.Next(1 << 30)
	require.False(n.cluster.t, more || cut)
	for _, m := range list {
		mids = append(mids, m.Message().MID)
	}
	return mids, r.Offset(), result
}

// requireMissed requires that a returning client gets exactly some messages on every gateway.
func (c *testCluster) requireMissed(channel, after string, want ...string) {
	c.t.Helper()
	for _, n := range c.nodes {
		got, offset, result := n.missed(channel, after)
		require.Equal(c.t, Recovered.String(), result.String(), "%s on gateway %d", channel, n.boot)
		require.Equal(c.t, want, got, "%s on gateway %d", channel, n.boot)
		got, _, result = n.missed(channel, offset)
		require.Equal(c.t, Recovered.String(), result.String(), "%s on gateway %d again", channel, n.boot)
		require.Empty(c.t, got)
	}
}

func (n *node) Send(to hub.Boot, frame any) (uint64, bool) {
	c := n.cluster
	n.seq++
	seq := n.seq
	c.queue = append(c.queue, func() {
		if i := slices.IndexFunc(c.nodes, func(p *node) bool { return p.boot == to }); i >= 0 {
			c.nodes[i].receive(n.boot, frame)
		} else if i := slices.IndexFunc(c.extras, func(x *extra) bool { return x.boot == to }); i >= 0 {
			c.extras[i].receive(n, frame)
		}
		n.Acked(to, seq)
	})
	return seq, true
}

// receive applies a frame.
func (n *node) receive(from hub.Boot, frame any) {
	t := n.cluster.t
	switch f := frame.(type) {
	case message.Record:
		m, err := f.Decode(from)
		require.NoError(t, err)
		require.NoError(t, n.Receive(&m, f))
	case *Records:
		r, err := DecodeRecords(f.Encode())
		require.NoError(t, err)
		require.NoError(t, n.ReceiveRecords(from, r))
	case *Inventory:
		h, err := DecodeInventory(f.Encode())
		require.NoError(t, err)
		n.ReceiveInventory(from, h)
	}
}

func (n *node) Forward(to hub.Boot, _ string, r message.Record, _ Urgency) (uint64, bool) {
	return n.Send(to, r)
}

func (*node) Hurry(hub.Boot)                                          {}
func (*node) Deliver(_ *message.Message, store func() (string, bool)) { store() }
func (*node) Gap(_ string, apply func() bool)                         { apply() }
func (*node) HasRoom(hub.Boot) bool                                   { return true }
func (*node) IsRetry(*message.Message) bool                           { return false }
func (*node) OffsetAll()                                              {}
func (*node) GapAll(string)                                           {}
func (*node) Wake()                                                   {}
func (*node) WakeArchiver()                                           {}
func (n *node) GivenUp()                                              { n.cluster.t.Errorf("%d was given up", n.boot) }

// An extra is a gateway that only publishes, and answers questions and watermarks. With hundreds of
// real logs, a test would spend its time on their inventories.
type extra struct {
	cluster   *testCluster
	boot      hub.Boot
	log       []message.Record
	watermark int64
}

func (c *testCluster) addExtra() {
	c.boots++
	x := &extra{cluster: c, boot: c.boots}
	c.extras = append(c.extras, x)
	for _, n := range c.nodes {
		x.connect(n)
	}
	c.flush()
}

// removeExtra shuts down the oldest one.
func (c *testCluster) removeExtra() {
	x := c.extras[0]
	c.extras = c.extras[1:]
	for _, n := range c.nodes {
		x.tell(n, Inventory{Leaves: true})
		n.Died(x.boot)
	}
}

func (x *extra) connect(n *node) {
	n.Up(x.boot)
	x.tell(n, Inventory{Asks: true, Logs: n.inventory().Logs}) // it has copied everything
}

func (x *extra) tell(n *node, h Inventory) {
	h.Replica, h.Patterns, h.Watermark = true, n.rules.patterns, x.watermark
	h.Logs = slices.Insert(h.Logs, 0, Extent{Boot: x.boot, State: live, Has: uint64(len(x.log))})
	n.ReceiveInventory(x.boot, &h)
}

func (x *extra) receive(from *node, frame any) {
	if h, ok := frame.(*Inventory); ok {
		if h.Asks {
			from.receive(x.boot, withTimes(&Records{Origin: x.boot, To: uint64(len(x.log)), Messages: x.log}))
		}
		x.watermark = max(x.watermark, h.Watermark)
		x.tell(from, Inventory{Answers: h.Asks})
	}
}

func (x *extra) publish(channel, mid string) {
	m := numbered(x.boot, channel, uint64(len(x.log)+1), x.cluster.now)
	m.MID, m.At = mid, max(m.At, x.watermark+1)
	r := m.Record()
	x.log = append(x.log, r)
	for _, n := range x.cluster.nodes {
		n.receive(x.boot, r)
	}
}
