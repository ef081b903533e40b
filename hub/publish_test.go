package hub

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestPublishReachesEveryConnectionOnce(t *testing.T) {
	h := newHub(t, Options{})
	var conns []*fakeConn
	for i := range 20 {
		conns = append(
			conns, joinWith(t, h, room, fmt.Sprintf("m%d", i/2), fmt.Sprintf("c%d", i), JoinOptions{Presence: PresenceNone}),
		)
	}
	hall := join(t, h, "hall", "ann", "h1")
	n, err := h.Publish(room, "chat", map[string]int{"n": 1}, PublishOptions{From: "m1", MID: "mid-1"})
	require.NoError(t, err)
	require.Equal(t, 20, n)
	first := conns[0].takeEvents()
	require.Len(t, first, 1)
	e := first[0]
	require.Equal(
		t, []string{"chat", room, "m1", "mid-1", `{"n":1}`}, []string{e.Type, e.Channel, e.From, e.MID, string(e.Payload)},
	)
	require.Positive(t, e.UnixMilli)
	for _, c := range conns[1:] {
		events := c.takeEvents()
		require.Len(t, events, 1)
		require.Same(t, e, events[0], "all receivers share one event")
	}
	require.Empty(t, hall.take())
}

func TestPublishExcept(t *testing.T) {
	h := newHub(t, Options{})
	conns := map[string]*fakeConn{}
	for _, c := range []struct{ member, id, session string }{
		{"ann", "a1", "s1"}, {"ann", "a2", "s1"}, {"ann", "a3", "s2"}, {"ann", "a4", ""}, {"bob", "b1", "s1"}, {
			"bob", "b2", "",
		},
	} {
		conns[c.id] = joinWith(t, h, room, c.member, c.id, JoinOptions{Session: c.session, Presence: PresenceNone})
	}
	for name, test := range map[string]struct {
		opts PublishOptions
		want string
	}{
		"nobody":                     {PublishOptions{From: "ann"}, "a1 a2 a3 a4 b1 b2"},
		"a connection":               {PublishOptions{ExceptConnID: "a1"}, "a2 a3 a4 b1 b2"},
		"an unknown connection":      {PublishOptions{ExceptConnID: "x"}, "a1 a2 a3 a4 b1 b2"},
		"a member":                   {PublishOptions{ExceptMemberID: "ann"}, "b1 b2"},
		"a member and a connection":  {PublishOptions{ExceptMemberID: "ann", ExceptConnID: "b1"}, "b2"},
		"an absent member":           {PublishOptions{ExceptMemberID: "zoe"}, "a1 a2 a3 a4 b1 b2"},
		"a session":                  {PublishOptions{From: "ann", ExceptSession: "s1"}, "a3 a4 b1 b2"},
		"a session and a connection": {PublishOptions{From: "ann", ExceptSession: "s1", ExceptConnID: "a4"}, "a3 b1 b2"},
		"a session of nobody":        {PublishOptions{ExceptSession: "s1"}, "a1 a2 a3 a4 b1 b2"},
		"a session of an absent":     {PublishOptions{From: "zoe", ExceptSession: "s1"}, "a1 a2 a3 a4 b1 b2"},
		"an unknown session":         {PublishOptions{From: "ann", ExceptSession: "s9"}, "a1 a2 a3 a4 b1 b2"},
		"everybody": {
			PublishOptions{From: "bob", ExceptMemberID: "ann", ExceptSession: "s1", ExceptConnID: "b2"}, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			want := strings.Fields(test.want)
			require.Equal(t, len(want), publish(t, h, room, "chat", "hi", test.opts))
			require.ElementsMatch(t, want, receivers(conns))
			remote := &Event{Type: "chat", Channel: room, Payload: json.RawMessage(`"hi"`)}
			require.Equal(t, len(want), h.DeliverRemote(remote, test.opts), "the same rules apply to remote publishes")
			require.ElementsMatch(t, want, receivers(conns))
		})
	}
}

// receivers returns the ids of the connections that got an event, and clears their events.
func receivers(conns map[string]*fakeConn) []string {
	ids := []string{}
	for id, c := range conns {
		for range c.take() {
			ids = append(ids, id)
		}
	}
	return ids
}

func TestSecondJoinKeepsSession(t *testing.T) {
	h := newHub(t, Options{})
	a := joinWith(t, h, room, "ann", "a1", JoinOptions{Session: "s1"})
	_, err := h.Join(room, "ann", a, JoinOptions{Session: "s2"})
	require.NoError(t, err)
	require.Zero(t, publish(t, h, room, "chat", "hi", PublishOptions{From: "ann", ExceptSession: "s1"}))
}

func TestEventTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHub(t, Options{})
		a := join(t, h, room, "ann", "a1")
		settle(1234 * time.Millisecond)
		join(t, h, room, "bob", "b1")
		publish(t, h, room, "chat", "hi", PublishOptions{})
		for _, e := range a.takeEvents() {
			require.Equal(t, time.Now().UnixMilli(), e.UnixMilli, e.Type)
		}
	})
}

func TestPublishOrder(t *testing.T) {
	h := newHub(t, Options{})
	a, b := join(t, h, room, "ann", "a1"), join(t, h, room, "bob", "b1")
	a.take()
	var want []string
	for i := range 1000 {
		publish(t, h, room, "chat", fmt.Sprint(i), PublishOptions{})
		want = append(want, fmt.Sprintf(`chat room "%d"`, i))
	}
	require.Equal(t, want, a.take())
	require.Equal(t, want, b.take())
}

func TestPublishPayloads(t *testing.T) {
	h := newHub(t, Options{})
	a := join(t, h, room, "ann", "a1")
	for name, test := range map[string]struct {
		payload any
		want    string
	}{
		"nil":         {nil, "null"},
		"empty raw":   {json.RawMessage{}, "null"},
		"nil raw":     {json.RawMessage(nil), "null"},
		"raw":         {json.RawMessage(`{ "a" :1.0 }`), `{ "a" :1.0 }`},
		"struct":      {eventBody{Channel: "x"}, `{"channel":"x","memberId":"","memberCount":0,"typing":false,"gateway":""}`},
		"string":      {"x", `"x"`},
		"nil pointer": {(*int)(nil), "null"},
	} {
		t.Run(name, func(t *testing.T) {
			n, err := h.Publish(room, "chat", test.payload, PublishOptions{})
			require.NoError(t, err)
			require.Equal(t, 1, n)
			require.Equal(t, test.want, string(a.takeEvents()[0].Payload))
		})
	}
}

func TestPublishErrors(t *testing.T) {
	h := newHub(t, Options{Replicator: &fakeReplicator{}})
	a := join(t, h, room, "ann", "a1")
	for name, test := range map[string]struct {
		channel, typ string
		payload      any
		want         error
		says         string
	}{
		"empty channel": {"", "chat", 1, ErrInvalidName, "channel is empty"},
		"empty type":    {room, "", 1, ErrInvalidName, "event type is empty"},
		"reserved type": {room, "presence:join", 1, ErrReservedType, `"presence:join"`},
		"payload":       {room, "chat", func() {}, ErrInvalidPayload, "encoding func()"},
	} {
		t.Run(name, func(t *testing.T) {
			n, err := h.Publish(test.channel, test.typ, test.payload, PublishOptions{Key: "k"})
			require.ErrorIs(t, err, test.want)
			require.ErrorContains(t, err, test.says)
			require.Zero(t, n)
			require.Empty(t, a.take())
		})
	}
	require.Empty(t, h.opts.Replicator.(*fakeReplicator).takeForwards())
}

func TestEncodedOncePerFormat(t *testing.T) {
	e := &Event{Type: "chat", Payload: []byte("1")}
	calls := 0
	encode := func(e *Event) []byte {
		calls++
		return append([]byte(e.Type+" "), e.Payload...)
	}
	for range 3 {
		require.Equal(t, "chat 1", string(e.Encoded(0, encode)))
	}
	require.Equal(t, 1, calls)
	e.Encoded(MaxFormats-1, encode)
	require.Equal(t, 2, calls)
}

func TestConcurrentEncodersShareOneResult(t *testing.T) {
	e := &Event{}
	results := make([][]byte, 4)
	var encoding, wg sync.WaitGroup
	encoding.Add(len(results))
	for i := range results {
		wg.Go(func() {
			results[i] = e.Encoded(1, func(*Event) []byte {
				encoding.Done()
				encoding.Wait() // until all of them encode
				return []byte{byte(i)}
			})
		})
	}
	wg.Wait()
	for _, r := range results {
		require.Same(t, &results[0][0], &r[0])
	}
}

// lastSeq publishes once and returns the sequence number that the connection received.
func lastSeq(t require.TestingT, h *Hub, channel string, c *fakeConn) uint64 {
	c.takeEvents()
	publish(t, h, channel, "chat", "hi", PublishOptions{})
	events := c.takeEvents()
	require.Len(t, events, 1)
	return events[0].Seq
}

func TestPublishesAreNumbered(t *testing.T) {
	r := &fakeReplicator{}
	h := newHub(t, Options{Replicator: r})
	a := join(t, h, room, "ann", "a1")
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: room})
	first := lastSeq(t, h, room, a)
	require.NotZero(t, first)
	for i := range uint64(100) {
		require.Equal(t, first+1+i, lastSeq(t, h, room, a))
	}
	require.Equal(t, first+100, r.takeForwards()[100].event.Seq, "other hubs see the same number")
	join(t, h, room, "bob", "b1")
	require.Zero(t, a.takeEvents()[0].Seq, "the hub's own events have none")
}

// Numbers are consecutive while a channel exists and higher when it is created again, even if no
// time passes in between.
func TestNumbersAreNeverReused(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		lives := rapid.SliceOfN(rapid.IntRange(0, 5), 1, 30).Draw(rt, "publishes per channel")
		channels := append(siblings(room, 2), room)
		inBubble(t, rt, func(t require.TestingT) {
			h := New(Options{})
			defer h.Close()
			last := map[string]uint64{}
			for i, publishes := range lives {
				name := channels[i%len(channels)]
				c := join(t, h, name, "ann", "a1")
				for n := range publishes {
					seq := lastSeq(t, h, name, c)
					require.Greater(t, seq, last[name])
					require.True(t, n == 0 || seq == last[name]+1)
					last[name] = seq
				}
				c.close()
			}
		})
	})
}

func TestNumbersOfChannelsInOneBucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHub(t, Options{})
		other := siblings(room, 1)[0]
		a, b := join(t, h, room, "ann", "a1"), join(t, h, other, "bob", "b1")
		seen := lastSeq(t, h, room, a)
		for range 50 {
			lastSeq(t, h, other, b)
		}
		require.Equal(t, seen+1, lastSeq(t, h, room, a))
		highest := lastSeq(t, h, other, b)
		b.close()
		require.Equal(t, seen+2, lastSeq(t, h, room, a), "dropping a channel does not affect the others")
		a.close()
		b = join(t, h, other, "bob", "b2")
		require.Greater(t, lastSeq(t, h, other, b), highest, "even if another channel was dropped last")
	})
}

func TestDeliverRemote(t *testing.T) {
	r := &fakeReplicator{}
	h := newHub(t, Options{Replicator: r})
	a, b := join(t, h, room, "ann", "a1"), join(t, h, room, "bob", "b1")
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: room})
	a.take()
	e := &Event{Type: "chat", Channel: room, From: "zoe", MID: "m1", Payload: json.RawMessage("1"), UnixMilli: 5}
	b.fail(true)
	require.Equal(t, 1, h.DeliverRemote(e, PublishOptions{From: "zoe"}))
	require.Same(t, e, a.takeEvents()[0])
	require.EqualValues(t, 1, h.Stats().DeliveryErrors)
	require.Empty(t, r.takeForwards(), "remote publishes are not forwarded")
}

func TestDeliverGap(t *testing.T) {
	h := newHub(t, Options{})
	a := join(t, h, room, "ann", "a1")
	b := join(t, h, "hall", "bob", "b1")
	c := join(t, h, "attic", "cid", "c1")
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: "cellar"})
	h.DeliverGap("gw-1", []string{room, "hall", "cellar", "nowhere"})
	e := a.takeEvents()
	require.Len(t, e, 1)
	require.Equal(t, TypeGap, e[0].Type)
	require.Equal(t, room, e[0].Channel)
	require.JSONEq(t, `{"channel":"room","gateway":"gw-1"}`, string(e[0].Payload))
	require.Equal(t, []string{"gap hall gw-1"}, b.take())
	require.Empty(t, c.take())
	require.Equal(t, 4, h.Stats().Channels, "a gap does not create a channel")
}

func TestDeliverGapAll(t *testing.T) {
	h := newHub(t, Options{})
	a := join(t, h, room, "ann", "a1")
	b := join(t, h, "hall", "bob", "b1")
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: "attic"})
	require.Equal(t, 2, h.DeliverGapAll("gw", false), "nobody here is in the attic")
	require.Equal(t, []string{"gap room gw"}, a.take())
	require.Equal(t, []string{"gap hall gw"}, b.take())
}

func TestFailingConnectionsDoNotAffectPublish(t *testing.T) {
	h := newHub(t, Options{})
	var conns []*fakeConn
	for i := range 9 {
		c := join(t, h, room, fmt.Sprintf("m%d", i), fmt.Sprintf("c%d", i))
		c.fail(i%3 == 0)
		conns = append(conns, c)
	}
	before := h.Stats().DeliveryErrors
	for _, c := range conns {
		c.take()
	}
	require.Equal(t, 6, publish(t, h, room, "chat", "hi", PublishOptions{}), "only successful deliveries count")
	for i, c := range conns {
		if i%3 == 0 {
			require.Empty(t, c.take())
		} else {
			require.Equal(t, []string{`chat room "hi"`}, c.take())
		}
	}
	require.EqualValues(t, 3, h.Stats().DeliveryErrors-before)
	require.Equal(t, 9, h.ConnectionCount(room), "failing connections stay in the channel")

	conns[0].fail(false)
	require.Equal(t, 7, publish(t, h, room, "chat", "again", PublishOptions{}))
}

func TestFailingConnectionsDoNotAffectPresence(t *testing.T) {
	h := newHub(t, Options{})
	bad := join(t, h, room, "bad", "x1")
	good := join(t, h, room, "good", "g1")
	bad.fail(true)
	a := join(t, h, room, "ann", "a1")
	require.NoError(t, h.SetTyping(room, "ann", true, a))
	leave(t, h, room, "ann", a)
	h.DeliverGap("gw", []string{room})
	require.Equal(t, []string{
		"presence:join room ann", "typing room ann true", "presence:leave room ann", "gap room gw",
	}, good.take())
	require.EqualValues(t, 4, h.Stats().DeliveryErrors)
}

func TestClosedUnboundConnection(t *testing.T) {
	h := newHub(t, Options{})
	a, b := newConn("a1"), join(t, h, room, "bob", "b1")
	joinAgain(t, h, room, "ann", a)
	a.close()
	require.Equal(t, 1, publish(t, h, room, "chat", "hi", PublishOptions{}))
	require.Equal(t, []string{"presence:join room ann", `chat room "hi"`}, b.take())
	h.Disconnect(a)
	require.Equal(t, []string{"presence:leave room ann"}, b.take())
}

// A panickingConn violates the Conn contract.
type panickingConn struct{ *fakeConn }

func (panickingConn) Deliver(*Event) error { panic("in Deliver") }

// A program that recovers from panics, as HTTP servers do, must not be left with a locked channel.
func TestPanicsReleaseLocks(t *testing.T) {
	for name, call := range map[string]func(*Hub){
		"publish": func(h *Hub) { _, _ = h.Publish(room, "chat", 1, PublishOptions{}) },
		"gap":     func(h *Hub) { h.DeliverGap("gw", []string{room}) },
		"gap all": func(h *Hub) { h.DeliverGapAll("gw", false) },
		"drop":    func(h *Hub) { h.DropRemote(bootB) },
		"join":    func(h *Hub) { _, _ = h.Join(room, "bob", newConn("b1"), JoinOptions{}) },
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t, Options{})
			remoteJoin(h, bootB, "zoe")
			_, err := h.Join(room, "ann", panickingConn{newConn("a1")}, JoinOptions{})
			require.NoError(t, err)
			require.Panics(t, func() { call(h) })
			require.True(t, h.IsPresent(room, "ann"))
		})
	}
}

func TestPublishWithKeyWithoutOtherHubs(t *testing.T) {
	h := newHub(t, Options{})
	join(t, h, room, "ann", "a1")
	require.Equal(t, 1, publish(t, h, room, "chat", "hi", PublishOptions{Key: "k"}))
}
