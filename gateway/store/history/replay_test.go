package history

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// Joins and pages have the messages that only the database has.
func testOlderMessages(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 10)
	k.archive()
	server.SQL("UPDATE starling.messages SET payload = NULL WHERE mid IN ('m1', 'm2')")
	k.insert("'s'", 2)
	for name, tt := range map[string]struct {
		query Query
		want  string
	}{
		"memory":              {Query{Channel: "r", Limit: 2, Bytes: 1000}, "[m8=8 m9=9] true"},
		"both":                {Query{Channel: "r", Before: "m6", Limit: 2, Bytes: 1000}, "[m4=4 m5=5] true"},
		"no more bytes":       {Query{Channel: "r", Before: "m6", Limit: 2, Bytes: 1}, "[m5=5] true"},
		"few bytes":           {Query{Channel: "r", Before: "m5", Limit: 2, Bytes: 1}, "[m4=4] true"},
		"beyond deleted ones": {Query{Channel: "r", Before: "m3", Limit: 2, Bytes: 1000}, "[m0=0] false"},
		"with deleted ones":   {Query{Channel: "r", Before: "m3", Limit: 2, Bytes: 1000, Deleted: true}, "[m1= m2=] true"},
		"unknown message":     {Query{Channel: "r", Before: "x", Limit: 2, Bytes: 1000}, "[] false"},
		"none in memory":      {Query{Channel: "s", Limit: 2, Bytes: 1000}, "[s1=1 s2=1] false"},
	} {
		p, err := k.Page(t.Context(), tt.query)
		require.NoError(t, err, name)
		require.Equal(t, tt.want, fmt.Sprint(textsOf(p.Messages), p.More), name)
		require.Equal(t, k.Offset(tt.query.Channel), p.Offset, name)
	}

	latest := []string{"m3=3", "m4=4", "m5=5", "m6=6", "m7=7", "m8=8", "m9=9"}
	for limit, requests := range map[int]int32{5: 0, 7: 1} {
		k.requests.Store(0)
		list, _ := k.texts(Resumption{Limit: limit})
		require.Equal(t, latest[7-limit:], list)
		require.Equal(t, requests, k.requests.Load())
	}

	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	replay := k.Resume(late, Resumption{Channel: "r", Limit: 7})
	list, _ := k.texts(Resumption{Limit: 7})
	require.Equal(t, latest, list, "another client's deadline is not a failure of the database")
	require.Equal(t, latest, textsOf(eventsOf(t, replay)), "it only limits the wait for other gateways")

	replay = k.Resume(t.Context(), Resumption{Channel: "r", Limit: 7})
	part, _, _ := replay.Next(eventBytes + 1)
	require.Equal(t, latest[:1], textsOf(part), "payloads count")

	k.onRequest(func() {
		k.onRequest(nil)
		publish(t, k.hub, "s", "ann", "new")
		k.archive()
	})
	p, err := k.Page(t.Context(), Query{Channel: "s", Limit: 5, Bytes: 1000})
	require.NoError(t, err)
	require.Equal(t, []string{"s1=1", "s2=1", "new=1"}, textsOf(p.Messages))
	require.Equal(t, k.Offset("s"), p.Offset, "it is after the message that came while the table was read")

	server.SQL("DELETE FROM starling.messages WHERE mid < 'm5'")
	p, err = k.Page(t.Context(), Query{Channel: "r", Limit: 5, Bytes: 1000})
	require.NoError(t, err)
	require.False(t, p.More, "the page is full, but there are no others")

	replay = k.Resume(t.Context(), Resumption{Channel: "r", Limit: 1})
	require.NoError(t, k.change("m9", nil))
	require.Equal(t, []string{"m9=9", "m9="}, textsOf(eventsOf(t, replay)))
	for _, f := range k.replayed.events {
		require.Empty(t, f.Payload, "a slow join does not keep deleted text in memory")
	}
}

// Joins and pages do not show a deleted text that the database still has.
func testJoinDuringDeletion(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 8)
	k.archive()
	require.NoError(t, k.change("m1", nil))
	for _, next := range []int{8, 20} { // more than the rule keeps in memory
		k.publish(8, next)
		require.Equal(t, []string{"1"}, server.SQL("SELECT payload FROM starling.messages WHERE mid = 'm1'"))
		list, _ := k.texts(Resumption{Limit: 30})
		require.Equal(t, []string{"m0=0", "m2=2"}, list[:2])
		p, err := k.Page(t.Context(), Query{Channel: "r", Before: "m3", Limit: 5, Bytes: 1000, Deleted: true})
		require.NoError(t, err)
		require.Equal(t, []string{"m0=0", "m1=", "m2=2"}, textsOf(p.Messages))
	}
}

// A join is partial if it needs the database and cannot read it, and only then.
func testJoinWithoutTheDatabase(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 8)
	k.archive()
	for _, tt := range []struct {
		isDown, partial bool
		limit, want     int
	}{
		{isDown: true, limit: 8, want: 5, partial: true},
		{isDown: true, limit: 5, want: 5},
		{limit: 8, want: 8},
	} {
		k.isDown.Store(tt.isDown)
		replay := k.Resume(t.Context(), Resumption{Channel: "r", Limit: tt.limit})
		require.Equal(t, tt.partial, replay.Partial, "%+v", tt)
		require.Len(t, eventsOf(t, replay), tt.want, "%+v", tt)
	}
}

// A client can be faster than the messages between the gateways. Its join waits for them.
func TestResumeWaitsForOtherGateways(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		publish(t, a.hub, "r", "ann", "m1")
		seen := a.Offset("r")
		publish(t, a.hub, "r", "ann", "m2")

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		list, offset, recovered := b.After(ctx, Query{Channel: "r", After: seen, Limit: 10, Bytes: 1000})
		require.Error(t, ctx.Err())
		require.False(t, recovered)
		require.Empty(t, list)
		require.Empty(t, offset)

		time.AfterFunc(700*time.Millisecond, c.settle)
		ctx, cancel = context.WithTimeout(t.Context(), 700*time.Millisecond+resumePause)
		defer cancel()
		replay := b.Resume(ctx, Resumption{Channel: "r", After: seen})
		require.True(t, replay.Recovered)
		events := eventsOf(t, replay)
		require.Equal(t, []string{"m2=1"}, textsOf(events))
		require.Equal(t, []string{seen, a.Offset("r")}, []string{replay.Offset, events[0].Offset})
		require.InDelta(t, 1.7, sumOf(t, b.registry, "starling_history_join_wait_seconds"), resumePause.Seconds())
	})
}

// Backends that follow a channel get the next message, however many changes come first.
func TestAfterSkipsChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newCluster(t).start()
		publish(t, a.hub, "r", "ann", "m1")
		seen := a.Offset("r")
		a.change("m1", change{Payload: json.RawMessage("2")})
		publish(t, a.hub, "r", "ann", "m2")
		list, offset, recovered := a.After(t.Context(), Query{Channel: "r", After: seen, Limit: 1, Bytes: 1})
		require.True(t, recovered)
		require.Equal(t, []string{"m2=1"}, textsOf(list))
		require.Equal(t, a.Offset("r"), offset)
	})
}

// publish publishes messages with the payload 1.
func publish(t *testing.T, u *hub.Hub, channel, from string, mids ...string) {
	t.Helper()
	for _, mid := range mids {
		_, err := u.Publish(channel, "chat", 1, hub.PublishOptions{MID: mid, From: from, Info: info})
		require.NoError(t, err)
	}
}

// describe returns everything that clients get of events, except for the offsets.
func describe(events ...*hub.Event) (list []string) {
	for _, e := range events {
		list = append(list, fmt.Sprintf("%s %s %s from %q %s at %d: %s %+v",
			e.Type, e.Channel, e.MID, e.From, e.Info, e.UnixMilli, string(e.Payload), e.Change))
	}
	return list
}
