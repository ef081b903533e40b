package history

import (
	"encoding/json"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// newTestHistory returns the history of a standalone gateway for all channels.
func newTestHistory() *History {
	return New(Config{
		Boot: 1, Rules: []Rule{{Messages: 100_000, Age: time.Hour, Bytes: 64 << 20}}, Bytes: 64 << 20,
		Compile:  func([]string) func(string) bool { return func(string) bool { return true } },
		Remember: make(keys).learn,
	})
}

// The documentation promises how many messages fit into memory.
func TestHistoryMemory(t *testing.T) {
	const channels, messages = 1000, 100_000
	h := newTestHistory()
	payload := json.RawMessage(`"` + strings.Repeat("x", 198) + `"`)
	before := heapBytes()
	for i := range messages {
		e := &hub.Event{
			Type: "message", Channel: fmt.Sprintf("chat:%08d", i%channels), From: "member-00000001", MID: "3w5e11264sgsf-1k",
			Payload: payload, UnixMilli: int64(i),
		}
		require.True(t, h.Append(e, hub.PublishOptions{}, nil))
	}
	used := heapBytes() - before
	require.Equal(t, messages, h.log.Stats().Messages)
	t.Log(used/messages, "bytes per message")
	require.LessOrEqual(t, used/messages, int64(450), "bytes per message")
	require.InDelta(t, used, h.log.Stats().Bytes, 0.1*float64(used), "capacity.historyBytes limits the memory")
}

func heapBytes() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// Clients that miss the same messages share them, within a limit.
func TestReplayCache(t *testing.T) {
	t.Parallel()
	const size = replayedBytes / 10
	var c replayCache
	entry := func(text, offset string) log.Replayed {
		e := &hub.Event{Type: "message", Channel: "chat:1", MID: text, Payload: json.RawMessage(strings.Repeat("1", size))}
		m := message.New(e, &hub.PublishOptions{})
		return log.Replayed{Record: m.Record(), Offset: offset}
	}
	first := entry("first", "a")
	event := c.decode(first, 0).Event
	require.Equal(t, "a", event.Offset)
	require.Same(t, event, c.decode(first, 0).Event)
	other := c.decode(log.Replayed{Stored: first.Stored, Offset: "b"}, 0).Event
	require.Equal(t, "b", other.Offset, "clients can be at different offsets after the same message")
	require.Same(t, event, c.decode(first, 0).Event)
	for i := range 100 {
		text := fmt.Sprint(i)
		require.Equal(t, text, c.decode(entry(text, "a"), 0).Event.MID)
		require.Less(t, len(c.events), 10)
	}
	c.clear()
	c.decode(first, 0)
	require.Empty(t, c.events, "the message may have been deleted since it was read")
}

// A retry is not replayed, but a key can be used again once it has expired. Then gateways that copy
// the history must not take the newer message for a retry.
func TestOnlyRecentKeysAreRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newTestHistory()
		h.keys.remember = dedupe.New().Learn
		isRetry := func(mid string, age time.Duration) bool {
			m := &message.Message{Channel: "chat:1", MID: mid, Key: "k"}
			m.At = time.Now().Add(-age).UnixMilli()
			return (*host)(h).IsRetry(m)
		}
		require.False(t, isRetry("expired", time.Hour))
		require.False(t, isRetry("first", 100*time.Second), "it is copied or loaded late")
		require.False(t, isRetry("first", 100*time.Second), "a message is not its own retry")
		require.True(t, isRetry("copy", 99*time.Second))
		time.Sleep(19 * time.Second)
		require.False(t, isRetry("second", 0), "the clock of its gateway is a second ahead")
		require.True(t, isRetry("copy of the second", 0))
	})
}

// Two gateways can publish the same message from the outbox. One of both is hidden, however often
// they arrive.
func TestOutboxMessageOfTwoGateways(t *testing.T) {
	h := newTestHistory()
	for _, origin := range []hub.Boot{1, 2, 2, 1} {
		m := &message.Message{Channel: "chat:1", MID: "m", Key: "m"}
		m.At, m.Boot = time.Now().UnixMilli(), origin
		require.Equal(t, origin == 2, (*host)(h).IsRetry(m))
	}
}

// Pages back from the end, and forward from an offset, have each message once, in order, and no
// more than was asked for.
func TestPagesHaveEachMessageOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := newTestHistory()
		u := hub.New(hub.Options{History: h})
		defer u.Close()
		h.Start(u)
		h.Begin()
		start := h.Offset("chat:1")
		var want []string
		for i := range rapid.IntRange(0, 20).Draw(t, "messages") {
			want = append(want, fmt.Sprint("m", i))
			text := "m0" + strings.Repeat("x", rapid.IntRange(0, 300).Draw(t, "length")) // also an ID
			_, err := u.Publish("chat:1", "chat", text, hub.PublishOptions{MID: want[i]})
			require.NoError(t, err)
		}
		limit, size := rapid.IntRange(1, 10).Draw(t, "limit"), rapid.IntRange(1, 1000).Draw(t, "size")
		// The last message that was added to a page may exceed the size.
		requirePage := func(list []*hub.Event, last int) (mids []string) {
			bytes := 0
			for i, e := range list {
				mids = append(mids, e.MID)
				if i != last {
					bytes += len(e.Payload)
				}
			}
			require.LessOrEqual(t, len(list), limit)
			require.LessOrEqual(t, bytes, size)
			return mids
		}
		var back, forward []string
		for before, more := "", true; more; before = back[0] {
			var list []*hub.Event
			page, err := h.Page(t.Context(), Query{Channel: "chat:1", Before: before, Limit: limit, Bytes: size})
			require.NoError(t, err)
			list, more = page.Messages, page.More
			if back = append(requirePage(list, 0), back...); len(back) == 0 {
				break
			}
			require.Equal(t, len(back) < len(want), more)
		}
		require.Equal(t, want, back)
		for after := start; ; {
			list, next, recovered := h.After(t.Context(), Query{Channel: "chat:1", After: after, Limit: limit, Bytes: size})
			require.True(t, recovered)
			if after = next; len(list) == 0 {
				break
			}
			forward = append(forward, requirePage(list, len(list)-1)...)
		}
		require.Equal(t, want, forward)
	})
}

// Session IDs come from clients, so another member can have the same one.
func TestReplayExceptSession(t *testing.T) {
	h := newTestHistory()
	u := hub.New(hub.Options{History: h})
	defer u.Close()
	h.Start(u)
	h.Begin()
	start := h.Offset("chat:1")
	_, err := u.Publish("chat:1", "chat", 1, hub.PublishOptions{From: "ann", ExceptSession: "s"})
	require.NoError(t, err)
	types := func(r Resumption) (types []string) {
		r.Channel, r.Session = "chat:1", "s"
		replay := h.Resume(t.Context(), r)
		recovered := replay.Recovered
		require.Equal(t, r.After != "", recovered)
		list, _, _ := replay.Next(1000)
		for _, e := range list {
			types = append(types, e.Type)
		}
		require.Equal(t, h.Offset("chat:1"), list[len(list)-1].Offset)
		return types
	}
	require.Equal(t, []string{hub.TypePosition}, types(Resumption{Member: "ann", After: start}))
	require.Equal(t, []string{"chat"}, types(Resumption{Member: "bob", After: start}))
	require.Equal(t, []string{"chat"}, types(Resumption{Member: "ann", Limit: 5}), "it starts with the latest messages")
	_, err = u.Publish("chat:1", "later", 2, hub.PublishOptions{From: "ann", ExceptMemberID: "bob"})
	require.NoError(t, err)
	require.Equal(t, []string{"later"}, types(Resumption{Member: "ann", After: start}))
	require.Equal(t, []string{"chat", hub.TypePosition}, types(Resumption{Member: "bob", After: start}))
	for _, r := range []Resumption{{Member: "ann", Session: "another"}, {Member: "ann"}, {}} {
		r.Channel, r.After = "chat:1", start
		replay := h.Resume(t.Context(), r)
		require.Equal(t, []string{"=1", "=2"}, textsOf(eventsOf(t, replay)), "%+v", r)
	}
}

// A member who writes most of a long channel itself does not keep the store busy.
func TestUnreadLooksAtTheLatestMessages(t *testing.T) {
	h := newTestHistory()
	publish := func(from string) {
		e := &hub.Event{
			Type: "m", Channel: "r", From: from, MID: "by " + from, Payload: json.RawMessage("1"),
			UnixMilli: time.Now().UnixMilli(),
		}
		require.True(t, h.Append(e, hub.PublishOptions{}, nil))
	}
	publish("ann")
	for range unreadScan - 1 {
		publish("bob")
	}
	for _, want := range []int{1, 0} {
		unread, _, _, err := h.Unread(t.Context(), "bob", []string{"r"})
		require.NoError(t, err)
		require.Equal(t, map[string]int{"r": want}, unread)
		publish("bob")
	}
	publish("joe")
	for mid, want := range map[string]error{"by joe": nil, "by": ErrNotFound, "by eve": ErrNotFound} {
		_, _, err := h.MarkRead(t.Context(), "eve", "r", mid)
		require.ErrorIs(t, err, want, mid)
	}
	empty := &hub.Event{Type: "m", Channel: "r", UnixMilli: time.Now().UnixMilli()} // which is not deleted
	require.True(t, h.Append(empty, hub.PublishOptions{}, nil))
	unread, read, _, err := h.Unread(t.Context(), "eve", []string{"r"})
	require.NoError(t, err)
	require.Equal(t, map[string]int{"r": 1}, unread)
	require.Equal(t, map[string]string{"r": "by joe"}, read)
}

func TestLoggerAndCallbacksAreOptional(t *testing.T) {
	h, c := newTestHistory(), &client{}
	u := hub.New(hub.Options{History: h})
	defer u.Close()
	h.Start(u)
	h.Begin()
	_, err := u.Join("r", "reader", c, hub.JoinOptions{Presence: hub.PresenceNone})
	require.NoError(t, err)
	(*host)(h).GivenUp()
	(*host)(h).GapAll("a test")
	require.Contains(t, c.told, hub.TypeGap)
}

// A gateway without rules has no history.
func TestNoHistory(t *testing.T) {
	h := New(Config{})
	require.Nil(t, h)
	require.Empty(t, h.States())
	h.Leave(t.Context())
	require.False(t, h.HasHistory("r") || h.IsKept("r"))
	require.Zero(t, h.Count("r"))
	behind, failure := h.ArchiveStatus()
	require.Zero(t, behind)
	require.Nil(t, failure)
	_, _, err := erase(t.Context(), h, "ann")
	require.NoError(t, err)
}

// Counts of unread messages continue in the database, which is only asked for read positions
// if the memory has enough messages.
func testUnreadInTheDatabase(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 10)
	k.insert("'s'", 2*MaxUnread)
	publish(t, k.hub, "s", "bob", "new")
	publish(t, k.hub, "memory", "bob", "a", "b")
	k.archive()
	k.markRead("eve", "r", "m1")
	k.markRead("bob", "r", "m7")
	k.markRead("eve", "memory", "a")
	k.archive()
	require.Equal(t, []string{"m1", "m7"}, server.SQL("SELECT mid FROM starling.reads ORDER BY mid"))
	_, _, err := k.MarkRead(t.Context(), "eve", "r", "new")
	require.ErrorIs(t, err, ErrNotFound, "it is in another channel")
	m, _, err := k.MarkRead(t.Context(), "bob", "r", "m0")
	require.NoError(t, err)
	require.Equal(t, "m7", m.MID, "positions only move forward")

	requireUnread := func(member, channels, want string, requests int32) {
		t.Helper()
		k.requests.Store(0)
		unread, read, _, err := k.Unread(t.Context(), member, strings.Fields(channels))
		require.NoError(t, err)
		require.Equal(t, want, fmt.Sprint(unread, read))
		require.Equal(t, requests, k.requests.Load())
	}
	requireUnread("eve", "r memory r s", "map[memory:1 r:8 s:100] map[memory:a r:m1]", 2)
	requireUnread("ann", "memory r s", "map[memory:2 r:0 s:1] map[]", 2)
	requireUnread("bob", "memory r", "map[memory:0 r:2] map[r:m7]", 1)
	k.publish(10, 20+MaxUnread)
	requireUnread("eve", "r", "map[r:100] map[r:m1]", 1)
	requireUnread("eve", "memory", "map[memory:1] map[memory:a]", 0)
}
