package hub

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

// A discardConn accepts and discards all events.
type discardConn string

func (c discardConn) ID() string           { return string(c) }
func (c discardConn) Deliver(*Event) error { return nil }
func (c discardConn) OnClose(func())       {}

// crowd returns a hub with n members in the room, with one connection each.
func crowd(t testing.TB, n int) *Hub {
	t.Helper()
	h := newHub(t, Options{})
	for i := range n {
		_, err := h.Join(
			room, fmt.Sprintf("member-%d", i), discardConn(fmt.Sprintf("conn-%d", i)), JoinOptions{Presence: PresenceNone},
		)
		require.NoError(t, err)
	}
	return h
}

var chatPayload = json.RawMessage(`{"text":"hello"}`)

// A publish must not allocate more for more receivers.
func TestPublishAllocations(t *testing.T) {
	opts := PublishOptions{
		From: "member-1", MID: "0123456789abcdef", ExceptConnID: "conn-1", ExceptSession: "s", ExceptMemberID: "member-2",
	}
	for _, n := range []int{0, 1, 10, 1000} {
		h := crowd(t, n)
		allocs := testing.AllocsPerRun(100, func() {
			if _, err := h.Publish(room, "chat", chatPayload, opts); err != nil {
				t.Error(err)
			}
		})
		require.LessOrEqual(t, allocs, 3.0, "allocations of a publish to %d connections", n)
	}
}

// bytesPerRemoteEntry fills a hub with a remote boot's presence and returns the heap memory per
// entry. Channel names and member ids have about 22 bytes.
func bytesPerRemoteEntry(t testing.TB, entries, channels, members int) float64 {
	t.Helper()
	before := heapBytes()
	h := New(Options{})
	for i := range entries {
		// Each round over the channels uses other members, since people are in more than one
		// channel.
		channel, member := i%channels, i
		if members < entries {
			member = (i + i/channels*7919) % members
		}
		h.ApplyRemote(
			bootB, Delta{Op: OpJoin, Channel: fmt.Sprintf("channel-%08d", channel), Member: fmt.Sprintf("member-%015d", member)},
		)
	}
	used := heapBytes() - before
	require.Equal(t, entries, h.Stats().PresenceEntries)
	require.Equal(t, channels, h.Stats().Channels)
	require.Equal(t, members, h.Stats().Members)
	h.Close()
	return float64(used) / float64(entries)
}

func heapBytes() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// The memory for the merged view limits the size of a cluster.
func TestMeasureMemory(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE=1")
	}
	t.Attr("figure", "channels | memory for each member in a channel, with a million of those")
	for _, c := range []struct {
		name              string
		channels, members int
	}{
		{"of ten, whose members are in several channels", 100_000, 300_000},
		{"of ten, whose members are in no other", 100_000, 1_000_000},
		{"of two, whose members are in no other", 500_000, 1_000_000},
	} {
		t.Attr("figure", fmt.Sprintf("%s | %.0f B", c.name, bytesPerRemoteEntry(t, 1_000_000, c.channels, c.members)))
	}
}

func TestRemoteEntryMemory(t *testing.T) {
	require.LessOrEqual(t, bytesPerRemoteEntry(t, 100_000, 10_000, 30_000), 80.0, "bytes per entry")
}

func TestEmptyChannelsAreDropped(t *testing.T) {
	h := newHub(t, Options{})
	for i := range 1000 {
		name, member := fmt.Sprintf("room%d", i), fmt.Sprintf("m%d", i)
		c := join(t, h, name, member, member)
		require.NoError(t, h.SetTyping(name, member, true, c))
		require.Equal(
			t, Stats{Channels: 1, LocalChannels: 1, Members: 1, PresenceEntries: 1, LocalEntries: 1, Connections: 1}, h.Stats(),
		)
		if i%2 == 0 {
			c.close()
		} else {
			leave(t, h, name, member, c)
		}
		requireEmpty(t, h)
	}
	slots := 0
	for i := range h.ids.shards {
		slots += len(h.ids.shards[i].slots)
	}
	require.LessOrEqual(t, slots, internShards, "numbers are reused")
}

func TestRefusedOperationsLeaveNoState(t *testing.T) {
	h := newHub(t, Options{MaxPresenceEntries: 1})
	a := join(t, h, room, "ann", "a1")
	for i := range 100 {
		_, err := h.Join(fmt.Sprintf("room%d", i), fmt.Sprintf("m%d", i), newConn(fmt.Sprint(i)), JoinOptions{})
		require.ErrorIs(t, err, ErrTooManyEntries)
		require.ErrorIs(t, h.SetTyping(room, "bob", true, nil), ErrNotPresent)
	}
	h.Disconnect(a)
	requireEmpty(t, h)
}

// A channel returns memory as it shrinks, and still delivers to everyone left.
func TestShrinkingChannelFreesMemory(t *testing.T) {
	const n = 2000
	h := newHub(t, Options{})
	o := joinWith(t, h, room, "obs", "o1", JoinOptions{Presence: PresenceNone})
	var conns []*fakeConn
	for i := range n {
		id := fmt.Sprintf("c%d", i)
		conns = append(conns, joinWith(t, h, room, id, id, JoinOptions{Presence: PresenceNone}))
	}
	c := h.shardOf(room).channels[room]
	for i, conn := range conns {
		conn.close()
		if i%200 == 0 {
			require.Equal(t, n-i, publish(t, h, room, "chat", "hi", PublishOptions{}), "everyone left gets the event")
			requireConsistent(t, h)
		}
	}
	require.LessOrEqual(t, cap(c.subscriptions), 64)
	require.LessOrEqual(t, len(c.members.slots), 2*minSlots)
	require.NotEmpty(t, o.take())
	o.close()
	h.Disconnect(o)
	requireEmpty(t, h)
}

// Tables for local members and typing are freed with them, even if other boots keep the channel.
func TestRemoteChannelsHaveNoLocalTables(t *testing.T) {
	h := newHub(t, Options{})
	remoteJoin(h, bootB, "zoe")
	a := join(t, h, room, "ann", "a1")
	require.NoError(t, h.SetTyping(room, "ann", true, a))
	leave(t, h, room, "ann", a)
	c := h.shardOf(room).channels[room]
	require.Nil(t, c.locals)
	require.Nil(t, c.typing)
	require.Equal(t, Stats{Channels: 1, Members: 1, PresenceEntries: 1}, h.Stats())
}
