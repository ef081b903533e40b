package history

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// A cluster has the histories of some gateways. Frames between them arrive when the test says so.
type cluster struct {
	t     testing.TB
	nodes []*node
	links []*wireLink
	// archive is optional. It keeps the channel "kept".
	db *postgres.DB
	// allLeave is set if all gateways are about to stop.
	allLeave bool
	// messages replaces the limit in the rules of new gateways, unless it is 0.
	messages int
}

// newCluster returns a cluster without gateways. It needs a synctest.
func newCluster(t *testing.T) *cluster {
	t.Helper()
	begin2027()
	c := &cluster{t: t}
	t.Cleanup(c.close)
	return c
}

// startPair returns a cluster of two gateways.
func startPair(t *testing.T) (c *cluster, a, b *node) {
	t.Helper()
	c = newCluster(t)
	a, b = c.start(), c.start()
	return c, a, b
}

// A wireLink has the frames that are on their way from one gateway to another.
type wireLink struct {
	mu       sync.Mutex // erasures send from their own goroutine
	from, to hub.Boot
	sent     uint64
	frames   []func()
}

// A node is a gateway with a client in the channel "r".
type node struct {
	*History
	cluster *cluster
	boot    hub.Boot
	hub     *hub.Hub
	// gateway is what the others know of this one.
	gateway *roster.Gateway
	keys    keys
	client  *client
	// givenUp is set once the others treat this gateway as stopped.
	givenUp bool
	// reported has the changes that were reported to OnChange, and own counts those with isOwn.
	reported []string
	own      int
	// ended has the payloads that were reported to OnEnd.
	ended []string
	// read has the read positions that were reported to OnRead.
	read []marks.Mark[marks.Read]
	// forwarded has the publishes for gateways without history.
	forwarded []string
	registry  *prometheus.Registry
	output    bytes.Buffer
}

// keys are the idempotency keys that a gateway remembers, with their first message.
type keys map[string]string

func (k keys) learn(member, channel, key, mid string, _ time.Time) (first string, duplicate bool) {
	return k.remember(member, channel, key, mid)
}

func (k keys) remember(member, channel, key, mid string) (first string, duplicate bool) {
	key = strings.Join([]string{member, channel, key}, " ")
	if first, duplicate = k[key]; !duplicate {
		k[key] = mid
	}
	return first, duplicate
}

const allFeatures = wire.FeatureHistory | wire.FeatureDeletions

// start adds a gateway and connects it to the others.
func (c *cluster) start() *node {
	n := c.add()
	c.settle()
	require.True(c.t, n.IsReplica())
	return n
}

// add is start, but delivers no frames.
func (c *cluster) add() *node {
	boot := hub.Boot(len(c.nodes) + 1)
	n := &node{cluster: c, boot: boot, keys: make(keys), client: &client{view: make(view)}}
	n.gateway = roster.New(roster.Config{Silence: time.Hour, Began: time.Now()}, boot, "", time.Now())
	n.gateway.LinkedOut(allFeatures)
	n.registry = prometheus.NewRegistry()
	rules := []Rule{{Messages: cmp.Or(c.messages, 1000), Age: time.Hour, Bytes: 1 << 20}}
	if c.db != nil {
		rules = append(rules, rules[0])
		rules[0].Channels, rules[0].Keep = []string{"kept"}, time.Hour
		rules[1].Channels = []string{"r"}
	}
	n.History = New(Config{
		Boot: boot, Rules: rules, Bytes: 8 << 20,
		Compile: func(patterns []string) func(string) bool {
			return func(channel string) bool { return patterns == nil || slices.Contains(patterns, channel) }
		},
		Remember: n.keys.learn, OnGivenUp: func() { n.givenUp = true },
		DB: c.db, Registerer: n.registry, Logger: slog.New(slog.NewTextHandler(&n.output, nil)),
		OnRead: func(m marks.Mark[marks.Read]) { n.read = append(n.read, m) },
		OnEnd:  func(e *hub.Event) { n.ended = append(n.ended, string(e.Payload)) },
		OnChange: func(e *hub.Event, isOwn bool) {
			if isOwn {
				n.own++
			}
			require.Greater(c.t, e.UnixMilli, e.Change.At, "it comes after its message")
			n.reported = append(n.reported, fmt.Sprint(e.Type, e.MID, e.Change.Rev, string(e.Payload), e.From == ""))
		},
	})
	n.hub = hub.New(hub.Options{History: n.History})
	for _, s := range n.States() {
		s.Connect(n)
	}
	n.Start(n.hub)
	_, err := n.hub.Join("r", "reader", n.client, hub.JoinOptions{Presence: hub.PresenceNone})
	require.NoError(c.t, err)
	for _, p := range c.nodes {
		n.LinkChanged(p.gateway, replica.Found)
		c.links = append(c.links, &wireLink{from: boot, to: p.boot}, &wireLink{from: p.boot, to: boot})
	}
	c.nodes = append(c.nodes, n)
	n.Begin()
	n.log.Work()
	if n.log.NeedsPast() {
		n.log.Restore(&log.Past{})
	}
	n.log.Work()
	require.Equal(c.t, len(c.nodes) == 1, n.IsReplica(), "others may have a history")
	for _, p := range c.nodes[:len(c.nodes)-1] {
		c.connect(n, p)
	}
	return n
}

func (c *cluster) connect(a, b *node) {
	a.LinkChanged(b.gateway, replica.Linked)
	b.LinkChanged(a.gateway, replica.Linked)
}

// cut loses all frames between two gateways, which then no longer hear each other.
func (c *cluster) cut(a, b *node) {
	for _, l := range c.links {
		if l.from == a.boot && l.to == b.boot || l.from == b.boot && l.to == a.boot {
			l.frames = nil
		}
	}
	a.LinkChanged(b.gateway, replica.Silent)
	b.LinkChanged(a.gateway, replica.Silent)
	a.LinkChanged(b.gateway, replica.Dropped)
	b.LinkChanged(a.gateway, replica.Dropped)
}

// settle delivers everything.
func (c *cluster) settle() {
	for quiet := 0; quiet < 3; quiet++ {
		for _, n := range c.nodes {
			if n.log.Work(); n.archiver != nil {
				n.archiver.Work()
			}
		}
		for _, l := range c.links {
			for l.deliver() {
				quiet = 0
			}
		}
	}
}

// deliver delivers the next frame, if there is one.
func (l *wireLink) deliver() bool {
	l.mu.Lock()
	if len(l.frames) == 0 {
		l.mu.Unlock()
		return false
	}
	f := l.frames[0]
	l.frames = l.frames[1:]
	l.mu.Unlock()
	f()
	return true
}

func (c *cluster) close() {
	for _, n := range c.nodes {
		n.hub.Close()
	}
}

// Send implements [replica.Peers].
func (n *node) Send(to hub.Boot, kind link.Kind, body []byte) (seq uint64, ok bool) {
	c := n.cluster
	l := c.links[slices.IndexFunc(c.links, func(l *wireLink) bool { return l.from == n.boot && l.to == to })]
	lane, _ := wire.LaneOf(kind)
	require.Equal(c.t, wire.Messages, lane)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sent++
	seq = l.sent
	l.frames = append(l.frames, func() {
		p := c.nodes[to-1]
		buffer := bytes.Clone(body)
		states := p.States()
		owner := states[slices.IndexFunc(states, func(s replica.State) bool { return s.Knows(kind) })]
		require.NoError(c.t, owner.Receive(n.gateway, kind, buffer))
		clear(buffer) // links use it for the next frame
		n.Acked(p.gateway, seq)
	})
	return seq, true
}

// SendStored implements [replica.Peers].
func (n *node) SendStored(to hub.Boot, _ string, body []byte, _ link.Pace) (seq uint64, ok bool) {
	return n.Send(to, wire.KindStored, body)
}

// Hurry implements [replica.Peers].
func (*node) Hurry(hub.Boot) {}

// CatchUp implements [replica.Peers].
func (*node) CatchUp(context.Context, ...string) {}

// Fetch implements [replica.Peers].
func (*node) Fetch(context.Context, func(hub.Boot) bool) []hub.Boot { return nil }

// HasRoom implements [replica.Peers].
func (n *node) HasRoom(to hub.Boot) bool { return n.cluster.nodes[to-1] != n }

// AllLeave implements [replica.Peers].
func (n *node) AllLeave() bool { return n.cluster.allLeave }

// ForwardStored implements [replica.Peers].
func (n *node) ForwardStored(channel string, body []byte, to []hub.Boot) {
	for _, boot := range to {
		m, err := message.Decode(body)
		require.NoError(n.cluster.t, err)
		n.forwarded = append(n.forwarded, fmt.Sprintf("%s in %s to %d", m.MID, channel, boot))
	}
}

// find returns a message in the channel "r".
func (n *node) find(mid string) *message.Message {
	t := n.cluster.t
	t.Helper()
	target, err := n.Find(t.Context(), "r", mid)
	require.NoError(t, err)
	return target
}

// answers records how publishes are answered.
type answers []string

func (a *answers) stored(partial bool) { *a = append(*a, fmt.Sprint("partial ", partial)) }
func (a *answers) copied()             { *a = append(*a, "copied") }

// A shown is a message as clients show it.
type shown struct {
	from, info, text string
	at               int64
	rev              uint64
	deleted          bool
}

// A client shows a channel, and records what else it was told.
type client struct {
	view
	told []string
	last *hub.Event
}

func (c *client) ID() string     { return "c" }
func (c *client) OnClose(func()) {}

func (c *client) Deliver(e *hub.Event) error {
	if e.MID == "" {
		c.told = append(c.told, e.Type)
	}
	c.apply(e)
	c.last = e
	return nil
}

// A view is what a client shows of a channel, by message ID.
type view map[string]shown

func (v view) apply(e *hub.Event) {
	if e.MID == "" {
		return
	}
	m := shown{from: e.From, info: e.Info, text: string(e.Payload), at: e.UnixMilli}
	if c := e.Change; c != nil {
		if m.deleted = c.Deleted; !m.deleted { // otherwise, it depends on what the gateway had
			m.rev = c.Rev
		}
		if e.Type == hub.TypeEdited || e.Type == hub.TypeDeleted {
			m.at = c.At
		}
	}
	v[e.MID] = m
}

// page returns what a client shows that loads the channel.
func (n *node) page(deleted bool) view {
	p, err := n.Page(n.cluster.t.Context(), Query{Channel: "r", Limit: 1000, Bytes: 1 << 20, Deleted: deleted})
	require.NoError(n.cluster.t, err)
	v := make(view)
	for _, e := range p.Messages {
		v.apply(e)
	}
	return v
}

// A fate is what must become of a message.
type fate struct {
	author string
	// versions are the accepted ones: their revision and text.
	versions []string
	finality int
}

func version(rev uint64, text string) string { return fmt.Sprintf("%03d%s", rev, text) }

// shown returns what clients must show.
func (f *fate) shown(at int64) shown {
	latest := slices.Max(f.versions)
	m := shown{at: at, deleted: f.finality > 0}
	if f.finality < 2 {
		m.from = f.author
	}
	if !m.deleted {
		_, _ = fmt.Sscanf(latest, "%03d%s", &m.rev, &m.text)
		m.info = info
	}
	return m
}

const info = `{"name":"A"}`

// Members publish, edit, delete and erase messages on all gateways at once, whose clocks differ. In
// the end, all gateways and clients show the same: the latest edits, and nothing of deleted
// messages.
func TestEverybodyShowsTheSame(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(20) {
			testChanges(t, rand.New(rand.NewPCG(seed, 0)), fmt.Sprint("seed ", seed))
		}
	})
}

// begin2027 changes the time of a synctest, because offsets begin in 2026.
func begin2027() { time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) }

func testChanges(t *testing.T, r *rand.Rand, name string) {
	t.Helper()
	c := newCluster(t)
	for range 3 {
		c.start()
	}
	later := time.Now().Add(time.Duration(r.IntN(3)) * time.Second).UnixMilli() // for the first one's clock
	ahead := &hub.Event{Type: "x", Channel: "other", UnixMilli: later}
	require.True(t, c.nodes[0].Append(ahead, hub.PublishOptions{}, nil))

	var mids []string
	fates := make(map[string]*fate)
	step := func(n *node, text string) {
		if len(mids) == 0 || r.IntN(3) == 0 {
			f := &fate{author: []string{"ann", "bob"}[r.IntN(2)], versions: []string{version(0, text)}}
			mids, fates[text] = append(mids, text), f
			opts := hub.PublishOptions{MID: text, From: f.author, Info: info}
			_, err := n.hub.Publish("r", "chat", json.RawMessage(text), opts)
			require.NoError(t, err)
			return
		}
		mid := mids[max(0, len(mids)-1-r.IntN(4))]
		target, _ := n.Peek("r", mid)
		if target == nil {
			return // it has not arrived yet
		}
		var err error
		f := fates[mid]
		switch r.IntN(5) {
		case 0:
			err, f.finality = submit(n.History, target, change{By: "mod"}), max(f.finality, 1)
		case 1:
			err = n.apply(target, &message.Change{Kind: message.Erase}, nil)
			f.finality = 2
		default:
			stored := func(rev uint64, _ bool) { f.versions = append(f.versions, version(rev, text)) }
			err = submit(n.History, target, change{By: "mod", Payload: json.RawMessage(text), OnStored: stored})
			if f.finality > 0 && errors.Is(err, ErrNotFound) {
				return
			}
		}
		require.NoError(t, err)
	}
	run := func(from, to int) {
		for i := from; i < to; i++ {
			step(c.nodes[r.IntN(3)], strconv.Itoa(i))
			if l := c.links[r.IntN(len(c.links))]; len(l.frames) > 0 {
				l.deliver()
			}
		}
		c.settle()
	}
	run(1, 40)
	away, offset, known := c.nodes[1].page(true), c.nodes[1].Offset("r"), len(mids)
	run(40, 80)
	c.start() // copies everything

	want, count := make(view), 0
	for mid, m := range c.nodes[0].page(true) {
		want[mid] = fates[mid].shown(m.at)
		if !m.deleted && m.from != "ann" {
			count++
		}
	}
	require.Len(t, want, len(mids), name)
	for i, n := range c.nodes {
		what := fmt.Sprintf("%s, gateway %d", name, i+1)
		require.Equal(t, want, n.page(true), what)
		if i < 3 {
			require.Equal(t, want, n.client.view, what)
		}
		current := maps.Clone(want)
		maps.DeleteFunc(current, func(_ string, m shown) bool { return m.deleted })
		require.Equal(t, current, n.page(false), what)

		back := maps.Clone(away)
		replay := n.Resume(t.Context(), Resumption{Channel: "r", After: offset})
		recovered := replay.Recovered
		require.True(t, recovered, what)
		for more := true; more; {
			var list []*hub.Event
			list, more, _ = replay.Next(100)
			for _, e := range list {
				back.apply(e)
			}
		}
		require.Equal(t, want, back, what)
		for _, deleted := range []bool{true, false} {
			q := Query{Channel: "r", After: offset, Limit: 1000, Bytes: 1 << 20, Deleted: deleted}
			list, _, recovered := n.After(t.Context(), q)
			require.True(t, recovered)
			if back = maps.Clone(away); !deleted {
				back = make(view)
				maps.DeleteFunc(current, func(mid string, _ shown) bool { return slices.Contains(mids[:known], mid) })
			}
			for _, e := range list {
				back.apply(e)
			}
			require.Equal(t, map[bool]view{true: want, false: current}[deleted], back, what)
		}
		unread, _, _, err := n.Unread(t.Context(), "ann", []string{"r"})
		require.NoError(t, err)
		require.Equal(t, map[string]int{"r": count}, unread, what)
		slices.Sort(n.reported)
		require.Len(t, slices.Compact(n.reported), len(n.reported), "each change is reported once")
	}
}

// A message that was published at two gateways at once is deleted on both, and a retry does not
// bring it back. Others with the same text stay.
func TestRetriesAreDeletedToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		publish := func(n *node, mid, key, text string) {
			n.keys.remember("ann", "r", key, mid)
			_, err := n.hub.Publish("r", "chat", text, hub.PublishOptions{MID: mid, From: "ann", Key: key})
			require.NoError(t, err)
		}
		publish(a, "m1", "key-1", "hello")
		publish(b, "m2", "key-1", "hello")
		publish(b, "m3", "key-2", "I like key-1")
		_, err := b.hub.Publish("r", "chat", "hello", hub.PublishOptions{MID: "m5", From: "bob", Key: "key-1"})
		require.NoError(t, err)
		c.settle()
		require.Len(t, a.page(false), 3)
		a.change("m1", change{Payload: json.RawMessage("2"), By: "mod"})
		for mid, n := range map[string]*node{"m1": a, "m2": b} {
			m := n.client.view[mid]
			require.Equal(t, version(1, "2"), version(m.rev, m.text), "both copies are edited once")
			require.Equal(t, "mod", n.client.last.Change.By)
			require.Equal(t, a.page(false), n.page(false), "pages have the same copy")
		}
		a.change("m1", change{})
		late := c.start()
		for _, n := range c.nodes {
			require.Equal(t, []string{"m3", "m5"}, slices.Sorted(maps.Keys(n.page(false))))
		}
		replayed := eventsOf(t, b.Resume(t.Context(), Resumption{Channel: "r", Limit: 10}))
		deletions := slices.DeleteFunc(replayed, func(e *hub.Event) bool { return e.Type != hub.TypeDeleted })
		require.Len(t, deletions, 1)
		require.Equal(t, deletions[0].Change.At, deletions[0].UnixMilli, "by that, clients know that it needs a place")
		require.Len(t, a.reported, 4)
		require.ElementsMatch(t, a.reported, b.reported)
		_, isKnown := late.keys.remember("ann", "r", "key-1", "m4")
		require.True(t, isKnown)
	})
}

// The first attempt of a publish reaches a gateway while a client reads the retry there.
func TestReadersGetOneCopyIfTheFirstAttemptArrivesMeanwhile(t *testing.T) {
	page := func(selection protocol.Selection) func(*testing.T, *node, func()) []*hub.Event {
		return func(t *testing.T, n *node, arrive func()) []*hub.Event {
			q := &Query{Channel: "r", Limit: 10, Bytes: 1000, Selection: selection}
			anchor, pager := n.find(cmp.Or(selection.Around, "before")), n.newPager(q, false)
			arrive()
			p, err := pager.read(t.Context(), q, anchor)
			require.NoError(t, err)
			missed, _, recovered := n.After(t.Context(), Query{Channel: "r", After: p.Offset, Limit: 10, Bytes: 1000})
			require.True(t, recovered)
			return append(p.Messages, missed...)
		}
	}
	for name, read := range map[string]func(t *testing.T, n *node, arrive func()) []*hub.Event{
		"join": func(t *testing.T, n *node, arrive func()) []*hub.Event {
			replay := n.Resume(t.Context(), Resumption{Channel: "r", Limit: 10})
			first, _, _ := replay.Next(1)
			second, _, _ := replay.Next(1)
			arrive()
			return slices.Concat(first, second, eventsOf(t, replay))
		},
		"latest page":           page(protocol.Selection{}),
		"page around the retry": page(protocol.Selection{Around: "retry"}),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, a, b := startPair(t)
				for _, x := range []struct {
					*node
					mid, key string
				}{{a, "first", "1"}, {b, "before", "2"}, {b, "retry", "1"}, {b, "after", "3"}} {
					time.Sleep(time.Millisecond)
					x.keys.remember("ann", "r", x.key, x.mid)
					_, err := x.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: x.mid, From: "ann", Key: x.key})
					require.NoError(t, err)
				}
				require.Equal(t, []string{"before=1", "retry=1", "after=1"}, textsOf(read(t, b, c.settle)))
				require.Equal(t, a.page(false), b.page(false), "later pages agree")
			})
		})
	}
}

// Two gateways can publish the same message from the outbox. A third one shows it once.
func TestOutboxMessageIsShownOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		third := c.start()
		for _, n := range []*node{a, b} {
			_, err := n.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: "m", Key: "m"})
			require.NoError(t, err)
		}
		c.settle()
		require.Equal(t, 1, third.Count("r"))
	})
}

// The bulk has more keys than a gateway saves, and pushes the member's message out of the history.
func TestABulkFromTheOutboxLeavesNewGatewaysTheMembersKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		a := c.start()
		_, err := a.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: "first", From: "ann", Key: "key"})
		require.NoError(t, err)
		for i := range 20_000 {
			mid := fmt.Sprint("row-", i)
			_, err := a.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: mid, Key: mid})
			require.NoError(t, err)
		}
		late := c.start()
		a.History.keys.publishes.LinkChanged(late.gateway, replica.Linked)
		a.History.keys.publishes.Leave(t.Context()) // sends all of them
		c.settle()
		first, _ := late.keys.remember("", "r", dedupe.ErasedKey("ann", "key"), "retry")
		require.Equal(t, "first", first)
	})
}

// The row stays in the outbox for as long as the database is away.
func TestANewGatewayKnowsARowThatHasLeftTheHistoryLongAgo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		a := c.start()
		publish := func(n *node, mid string) {
			_, err := n.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: mid, Key: mid})
			require.NoError(t, err)
		}
		publish(a, "old")
		time.Sleep(2 * dedupe.TTL)
		for i := range 1000 {
			publish(a, fmt.Sprint("row-", i))
		}
		late := c.start()
		a.History.keys.outboxRows.LinkChanged(late.gateway, replica.Linked)
		a.History.keys.outboxRows.Leave(t.Context())
		c.settle()
		time.Sleep(2 * dedupe.TTL)
		require.True(t, late.HasLeft("r", "old"))
		require.Equal(t, []string{"old"}, late.LeftIDs())

		publish(c.start(), "old") // a gateway that does not know it
		c.settle()
		require.NotContains(t, late.client.view, "old")
	})
}

// A deletion is answered once all gateways have it. While a gateway without history is connected,
// there are none.
func TestChangesNeedAllGateways(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		a, _, _ := c.start(), c.start(), c.start()
		publish(t, a.hub, "r", "ann", "m")
		c.settle()
		target := a.find("m")
		a.log.Outsider(9, true)
		require.ErrorIs(t, submit(a.History, target, change{}), ErrOtherRules)
		a.log.Outsider(9, false)
		c.settle()

		replay := a.Resume(t.Context(), Resumption{Channel: "r", Limit: 1})
		_, _, _ = replay.Next(1)
		require.Len(t, a.replayed.events, 1)
		var got answers
		require.NoError(t, submit(a.History, target, change{
			OnStored: func(rev uint64, partial bool) { require.Zero(t, rev); got.stored(partial) },
			OnCopied: got.copied,
		}))
		for _, l := range c.links {
			if len(l.frames) > 0 {
				require.Empty(t, got)
				l.deliver()
			}
		}
		require.Equal(t, answers{"copied", "partial false"}, got)
		require.Empty(t, a.replayed.events, "the text is nowhere in memory")
		require.NoError(t, submit(a.History, target, change{}), "it has no effect")
		require.ErrorIs(t, submit(a.History, target, change{Payload: json.RawMessage("2")}), ErrNotFound)
	})
}

// All messages of a member are deleted, also on the other gateways, and those of others stay.
func TestEraseInMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		for i, from := range []string{"ann", "ann", "anna", "bob"} {
			_, err := a.hub.Publish("r", "chat", "hi ann", hub.PublishOptions{MID: fmt.Sprint("m", i), From: from})
			require.NoError(t, err)
		}
		publish(t, a.hub, "news", "ann", "n")
		publish(t, a.hub, "sport", "ann", "s")
		c.settle()
		b.change("m0", change{})
		erased := make(chan string, 1)
		go func() {
			n, more, err := erase(t.Context(), b.History, "ann")
			erased <- fmt.Sprint(n, more, err)
		}()
		for range 2 { // for its messages, and then for its confirmation
			pass(workPause)
			require.Empty(t, erased, "it waits for the other gateway")
			c.settle()
		}
		require.Equal(t, "3 false <nil>", <-erased, "another one was deleted before")
		for _, n := range c.nodes {
			page := n.page(true)
			require.Equal(t, []string{"", "", "anna", "bob"},
				[]string{page["m0"].from, page["m1"].from, page["m2"].from, page["m3"].from})
			require.Len(t, n.page(false), 2)
		}
	})
}

func TestAnAnsweredReadReachesAGatewayThatHasForgottenIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		a.reads.LinkChanged(b.gateway, replica.Linked)
		ctx, cancel := context.WithCancel(t.Context())
		var sending sync.WaitGroup
		sending.Go(func() { a.reads.Run(ctx) })
		defer sending.Wait()
		defer cancel()
		publish(t, a.hub, "r", "ann", "first")
		publish(t, a.hub, "r", "ann", "second")
		for _, mid := range []string{"second", "second", "first"} {
			require.NoError(t, b.ForgetReads(ctx, "eve")) // like an erasure that overlaps with a read
			_, _, err := a.MarkRead(ctx, "eve", "r", mid)
			require.NoError(t, err)
			time.Sleep(time.Second)
			c.settle()
			require.Equal(t, "second", b.LatestRead(postgres.Read{Member: "eve", Channel: "r"}).MID, "after reading %s", mid)
		}
	})
}

// A gateway that is about to stop publishes without history, and answers at once.
func TestStoppingGatewayAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newCluster(t).start()
		var got answers
		a.WhenStored("r", got.stored)
		require.Equal(t, answers{"partial false"}, got)
		got = nil
		publish(t, a.hub, "r", "ann", "m")
		target := a.find("m")
		a.Leave(t.Context())
		require.ErrorIs(t, submit(a.History, target, change{}), ErrStopping)
		_, err := a.hub.Publish("r", "chat", 1, hub.PublishOptions{OnStored: got.stored, OnCopied: got.copied})
		require.NoError(t, err)
		require.Equal(t, answers{"copied", "partial true"}, got)
		publish(t, a.hub, "r", "ann", "unawaited")
		require.Contains(t, a.client.view, "unawaited")
		require.Equal(t, 1, a.Count("r"))
	})
}

// Connections break, and gateways stop. Clients are told if they may lack something, and only then.
func TestGatewaysComeAndGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		a, b, x := c.start(), c.start(), c.start()
		told := func(n *node) []string {
			defer func() { n.client.told = nil }()
			return n.client.told
		}
		send := func(n *node, messages int) {
			for range messages {
				publish(t, n.hub, "r", "ann", fmt.Sprint("m", len(a.client.view)))
			}
		}
		for _, n := range c.nodes {
			told(n) // that the history has begun
		}

		send(a, 5)
		c.cut(a, b)
		send(a, 5)
		require.False(t, a.Stats().Complete)
		c.connect(a, b)
		c.settle()
		require.True(t, a.Stats().Complete)
		require.Len(t, b.client.view, 10)
		require.Empty(t, told(b))

		c.cut(a, b)
		send(a, 1005) // more than are stored
		c.connect(a, b)
		c.settle()
		require.Equal(t, 1000, b.Count("r"))
		require.Equal(t, []string{hub.TypeGap}, told(b))
		require.Empty(t, told(x))

		outsider := roster.New(roster.Config{Silence: time.Hour, Began: time.Now()}, 9, "", time.Now())
		outsider.LinkedOut(0)
		for _, leave := range []replica.Event{replica.Silent, replica.Ended} {
			a.LinkChanged(outsider, replica.Found)
			require.True(t, a.Stats().Complete, "nobody waits for its messages")
			a.LinkChanged(outsider, replica.Linked)
			require.False(t, a.log.AllHaveHistory("r"))
			a.LinkChanged(outsider, leave)
			require.True(t, a.log.AllHaveHistory("r"))
			c.settle()
			require.Equal(t, []string{hub.TypePosition}, told(a), "earlier offsets are useless")
		}

		c.cut(a, b)
		c.cut(x, b)
		time.Sleep(10 * time.Second)
		for _, n := range []*node{a, x} {
			n.log.Work()
			c.cut(n, b) // loses what it has just sent
		}
		c.settle()
		require.False(t, b.givenUp)
		c.connect(a, b)
		c.settle()
		require.True(t, b.givenUp, "it was silent for too long")
		require.Equal(t, 1.0, valuesOf(t, b.registry)["starling_history_restarts_total"])

		d := c.start()
		told(a)
		send(x, 1)
		a.LinkChanged(x.gateway, replica.Ended)
		a.LinkChanged(d.gateway, replica.Ended)
		c.links = nil
		a.output.Reset()
		a.log.Work()
		require.Equal(t, []string{hub.TypeGap}, told(a), "each may have been the only one with some messages")
		require.Contains(t, a.output.String(), `msg="messages may be lost" channels=1 cause="gateways stopped before`)
	})
}

// Subscribers of quiet channels get a new offset before theirs expires.
func TestOffsetsAreRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newCluster(t).start()
		a.client.told = nil
		run(t, a.History)
		pass(6*time.Hour + time.Second)
		require.Equal(t, []string{hub.TypePosition}, a.client.told)
	})
}

// Frames that are cut short are refused. Those about the archive say whether another gateway
// reaches it.
func TestFramesOfGateways(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, c := newKeeper(t, nil, 9), newCluster(t)
		c.db = db.cfg.DB
		a, b := c.start(), c.start()
		for _, kind := range []link.Kind{wire.KindStored, wire.KindRecords, wire.KindArchived, wire.KindInventory} {
			require.ErrorIs(t, a.Receive(b.gateway, kind, bytes.Repeat([]byte{1}, 15)), codec.ErrTruncated, "kind %d", kind)
		}
		require.Error(t, a.Receive(b.gateway, wire.KindInventory, (&log.Inventory{Leaves: true}).Encode()))
		invalid := make([]byte, 36)
		require.Error(t, a.Receive(b.gateway, wire.KindStored, invalid))
		for _, r := range []*log.Records{
			{Cuts: []log.Cut{{}}},
			{Messages: []message.Record{invalid}, Times: log.Times{Vouched: []int64{0}}},
		} {
			require.ErrorContains(t, a.Receive(b.gateway, wire.KindRecords, r.Encode()), "channel")
		}
		require.False(t, a.archiver.CanArchive())
		b.archiver.Reached(true)
		c.settle()
		require.True(t, a.archiver.CanArchive())
	})
}

// A publish is answered once another gateway has it. All subscribers get it with the same offset
// and time, even if the clock was set back.
func TestPublishReachesAllGateways(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		publish(t, a.hub, "r", "ann", "m1")
		var got answers
		e := &hub.Event{Type: "chat", Channel: "r", MID: "m2", From: "ann", Payload: []byte("2"), UnixMilli: 5}
		require.True(t, a.Append(e, hub.PublishOptions{OnStored: got.stored, OnCopied: got.copied}, []hub.Boot{9}))
		a.WhenWritten("r", "m", Answer{got.stored, got.copied})
		require.Empty(t, got)
		require.Equal(t, time.Now().UnixMilli()+1, e.UnixMilli, "after the message before")
		require.Equal(t, a.Offset("r"), e.Offset)
		time.Sleep(300 * time.Millisecond)
		c.settle()
		require.InDelta(t, 2*0.3, sumOf(t, a.registry, "starling_history_acknowledge_seconds"), 1e-9)
		require.Equal(t, answers{"copied", "partial false", "copied", "partial false"}, got)
		require.Equal(t, describe(e), describe(b.client.last))
		require.Equal(t, e.Offset, b.client.last.Offset)
		require.Equal(t, []string{"m2 in r to 9"}, a.forwarded)

		_, err := a.hub.Publish("r", "chat", 3, hub.PublishOptions{MID: "m3", ExceptMemberID: "reader"})
		require.NoError(t, err)
		c.settle()
		require.NotContains(t, b.client.view, "m3")

		got = nil
		require.True(t, a.Append(e, hub.PublishOptions{OnStored: got.stored}, nil))
		c.links[1].frames = nil
		a.LinkChanged(b.gateway, replica.Dropped)
		a.Acked(b.gateway, c.links[1].sent)
		require.Empty(t, got, "a new connection does not confirm the frames of the one before")

		_, failure := a.ArchiveStatus()
		require.Nil(t, failure)
		for name := range valuesOf(t, a.registry) {
			require.NotContains(t, name, "archive")
		}
	})
}

// A gateway that stops hands over its read positions. It waits for the others if they need it, but
// leaves half of the time for the rest of the shutdown.
func TestLeave(t *testing.T) {
	for name, tt := range map[string]struct{ unconfirmed, writes, allLeave, waits bool }{
		"the others have everything": {},
		"a message is on its way":    {unconfirmed: true, waits: true},
		"another one can write":      {writes: true},
		"another one writes last":    {allLeave: true},
		"this one writes last":       {writes: true, allLeave: true, waits: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			db := newKeeper(t, nil, 9)
			c := newCluster(t)
			c.db, c.allLeave = db.cfg.DB, tt.allLeave
			a, b := c.start(), c.start()
			a.archiver.Reached(tt.writes)
			a.reads.LinkChanged(b.gateway, replica.Linked)
			a.reads.Send()
			c.settle()
			_, err := a.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: "m", OnStored: func(bool) {}})
			require.NoError(t, err)
			if !tt.unconfirmed {
				c.settle()
			}
			read, _, err := a.MarkRead(t.Context(), "eve", "r", "m")
			require.NoError(t, err)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			begin := time.Now()
			for _, s := range a.States() {
				s.Leave(ctx)
			}
			require.NoError(t, ctx.Err(), name)
			require.Equal(t, tt.waits, time.Since(begin) == time.Second/2, name)
			require.Zero(t, db.requests.Load(), "only the last gateway marks the archive as complete")
			c.settle()
			require.Equal(t, []marks.Mark[marks.Read]{{Name: "eve", Channel: "r", Value: read}}, b.read, name)
			require.True(t, b.log.View().IsLast, name)
		})
	}
}

// A deployment stops the old gateway once the new one is ready. So the new one waits as long as
// its copy is arriving, but not for a gateway that sends nothing.
func TestSlowCopyIsAwaited(t *testing.T) {
	for name, isStalled := range map[string]bool{"slow": false, "stalled": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				old := c.start()
				const count = 20 // each fills a frame
				for range count {
					_, err := old.hub.Publish("r", "chat", strings.Repeat("x", 40_000), hub.PublishOptions{})
					require.NoError(t, err)
				}
				n := c.add()
				readyWith := make(chan int, 1)
				go func() {
					n.AwaitReady(t.Context())
					readyWith <- n.Count("r")
				}()
				for seconds := 0; len(readyWith) == 0; seconds += 3 {
					require.Less(t, seconds, 100)
					for _, l := range c.links {
						if !isStalled || n.Count("r") < 5 {
							l.deliver()
						}
					}
					old.log.Work()
					n.log.Work()
					pass(3 * time.Second)
				}
				want := count
				if isStalled {
					want = 5
				}
				require.Equal(t, want, <-readyWith)
				require.False(t, n.IsCopyArriving())
			})
		})
	}
}

// An open message holds the later ones of its channel, also if it is the last part of a long copy.
func TestSlowCopyKeepsWhatAnOpenMessageHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, opener, other := startPair(t)
		opts := hub.PublishOptions{MID: "open", Lease: time.Hour}
		_, err := opener.hub.Publish("r", "answer", json.RawMessage(`{"state":"open"}`), opts)
		require.NoError(t, err)
		c.settle()
		const count = 30 // each fills a frame, and together they exceed the rule
		for i := range count {
			pass(time.Millisecond)
			_, err := other.hub.Publish("r", "chat", strings.Repeat("x", 40_000), hub.PublishOptions{MID: fmt.Sprint(i)})
			require.NoError(t, err)
			c.settle()
		}
		n := c.add()
		for range count + 5 {
			for _, l := range c.links {
				if l.from != opener.boot || l.to != n.boot {
					l.deliver()
				}
			}
			other.log.Work()
			n.log.Work()
			pass(time.Second)
		}
		c.settle()
		require.Equal(t, 1+count, n.Count("r"))
	})
}
