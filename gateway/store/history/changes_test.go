package history

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A change is a request to edit a message or, without a payload, to delete or erase it.
type change struct {
	Payload  json.RawMessage
	By       string
	Erase    bool
	OnStored func(rev uint64, partial bool)
	OnCopied func()
}

func submit(h *History, m *message.Message, request change) error {
	c, answer := &message.Change{Kind: message.Delete, By: request.By}, Answer{Copied: request.OnCopied}
	if request.Erase {
		c.Kind = message.Erase
	} else if request.Payload != nil {
		c.Kind = message.Edit
	}
	if request.OnStored != nil {
		answer.Stored = func(partial bool) { request.OnStored(c.Rev, partial) }
	}
	return h.Change(context.Background(), Target{Message: m}, c, request.Payload, answer)
}

// erase erases a member's messages without pauses.
func erase(ctx context.Context, h *History, member string) (deleted int, more bool, err error) {
	return h.Erase(ctx, erasureOf(member))
}

// erasureOf returns a request that asks no other gateway.
func erasureOf(member string) Erasure {
	return Erasure{
		Member: member, Pace: func(string, int) {}, ForgetReads: func() {},
		EraseRest: func(hub.Boot) (int, bool, error) { return 0, false, nil },
	}
}

// change changes a message in the channel "r" on all gateways.
func (n *node) change(mid string, c change) {
	t := n.cluster.t
	t.Helper()
	require.NoError(t, submit(n.History, n.find(mid), c))
	n.cluster.settle()
}

// Subscribers of all gateways and clients that resume get the same event for a change. Only one
// gateway reports it as its own, so that webhooks are sent once.
func TestEventsOfChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		at, copies := time.Now().UnixMilli(), 0
		publish(t, a.hub, "r", "ann", "m")
		c.settle()
		edited := func(rev uint64, by, text string) *hub.Event {
			change := &hub.Change{Rev: rev, By: by}
			return &hub.Event{Type: hub.TypeEdited, From: "ann", Info: info, Payload: []byte(text), Change: change}
		}
		deleted := func(from, by string) *hub.Event {
			return &hub.Event{Type: hub.TypeDeleted, From: from, Change: &hub.Change{Rev: 2, By: by, Deleted: true}}
		}
		for _, step := range []struct {
			change change
			want   *hub.Event
			own    int
		}{
			{change{Payload: json.RawMessage("3"), By: "ann", OnCopied: func() { copies++ }}, edited(1, "ann", "3"), 1},
			{change{Payload: json.RawMessage("2")}, edited(2, "", "2"), 2},
			{change{By: "mod"}, deleted("ann", "mod"), 3},
			{change{Erase: true}, deleted("", ""), 3},
		} {
			time.Sleep(time.Second)
			seen, e := a.Offset("r"), step.want
			e.Channel, e.MID, e.UnixMilli, e.Change.Type, e.Change.At = "r", "m", time.Now().UnixMilli(), "chat", at
			answers := 0
			step.change.OnStored = func(_ uint64, partial bool) { require.False(t, partial); answers++ }
			b.change("m", step.change)
			require.Equal(t, 1, answers)
			for _, n := range c.nodes {
				require.Equal(t, describe(e), describe(n.client.last))
				require.Equal(t, n.Offset("r"), n.client.last.Offset)
				replay := n.Resume(t.Context(), Resumption{Channel: "r", After: seen})
				events := eventsOf(t, replay)
				require.Equal(t, describe(e), describe(events...))
				replay = n.Resume(t.Context(), Resumption{Channel: "r", After: seen})
				require.Same(t, events[0], eventsOf(t, replay)[0], "clients share it")
			}
			require.Equal(t, []int{0, step.own}, []int{a.own, b.own})

			// For a new client, an edited message is an ordinary one.
			if e.UnixMilli = at; !e.Change.Deleted {
				e.Type, e.Change.Type, e.Change.At = "chat", "", 0
			}
			replay := a.Resume(t.Context(), Resumption{Channel: "r", Limit: 10})
			require.Equal(t, describe(e), describe(eventsOf(t, replay)...))
		}
		require.Equal(t, 1, copies)
	})
}

// A deleted message keeps its key, but no longer names other members.
func TestDeletedMessageKeepsOnlyItsKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		_, err := a.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: "m", Key: "k", ExceptMemberID: "bob"})
		require.NoError(t, err)
		c.settle()
		b.change("m", change{})
		for _, n := range c.nodes {
			require.Equal(t, "k", n.find("m").Key)
			require.Zero(t, n.find("m").Except)
		}
	})
}

// A message that uses a key again after it has expired is no retry.
func TestReusedKeyChangesOnlyItsMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		for i, n := range []*node{a, b, b} {
			_, err := n.hub.Publish("r", "chat", i, hub.PublishOptions{MID: fmt.Sprint("m", i), From: "ann", Key: "k"})
			require.NoError(t, err)
			c.settle()
			time.Sleep(2 * time.Minute)
			clear(a.keys)
			clear(b.keys)
		}
		a.change("m1", change{Payload: json.RawMessage("11")})
		b.change("m0", change{})
		for _, n := range c.nodes {
			for _, v := range []view{n.page(true), n.client.view} {
				require.Equal(t, []string{"", "11", "2"}, []string{v["m0"].text, v["m1"].text, v["m2"].text})
			}
		}
	})
}

// An edit stays in memory for longer than its message. An erasure finds it, too.
func TestEraseRemovesAnEditWithoutItsMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		fill := func(prefix string) {
			time.Sleep(time.Second)
			for i := range 600 {
				publish(t, a.hub, "r", "bob", fmt.Sprint(prefix, i))
			}
			c.settle()
		}
		publish(t, a.hub, "r", "ann", "m")
		fill("before")
		seen := a.Offset("r")
		a.change("m", change{Payload: json.RawMessage(`"secret"`)})
		fill("after")
		missed := func(n *node) string {
			replay := n.Resume(t.Context(), Resumption{Channel: "r", After: seen})
			require.True(t, replay.Recovered)
			return strings.Join(describe(eventsOf(t, replay)...), "\n")
		}
		require.NotContains(t, b.page(true), "m")
		require.Contains(t, missed(b), "secret")

		erased := make(chan string, 1)
		go func() { erased <- fmt.Sprint(erase(t.Context(), b.History, "ann")) }()
		for len(erased) == 0 {
			pass(workPause)
			c.settle()
		}
		require.Equal(t, "1 false <nil>", <-erased)
		for _, n := range c.nodes {
			require.NotRegexp(t, `secret|"ann"`, missed(n))
		}
	})
}

// A member who was excepted from a message does not get its edit, neither live nor in a replay.
func TestExceptedMemberGetsNoEdit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		_, err := a.hub.Publish("r", "chat", 1, hub.PublishOptions{MID: "m", From: "ann", ExceptMemberID: "reader"})
		require.NoError(t, err)
		c.settle()
		seen := a.Offset("r")
		b.change("m", change{Payload: json.RawMessage("2"), By: "ann"})
		for _, n := range c.nodes {
			require.Empty(t, n.client.view)
			for member, want := range map[string]string{"reader": hub.TypePosition, "bob": hub.TypeEdited} {
				events := eventsOf(t, n.Resume(t.Context(), Resumption{Channel: "r", Member: member, After: seen}))
				require.Len(t, events, 1)
				require.Equal(t, want, events[0].Type)
			}
		}
	})
}

// Messages can only be changed in channels whose history all gateways keep.
func TestChangesWithOtherRules(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		publish(t, a.hub, "r", "ann", "m")
		publish(t, a.hub, "s", "bob", "other")
		c.settle()
		a.log.ReceiveInventory(b.boot, &log.Inventory{
			Replica: true, Patterns: []string{"r"}, Logs: []log.Extent{{Boot: b.boot}},
		})
		require.Equal(t, []bool{true, false}, []bool{a.log.AllHaveHistory("r"), a.log.AllHaveHistory("s")})
		other, err := a.Find(t.Context(), "s", "other")
		require.NoError(t, err)
		require.ErrorIs(t, submit(a.History, other, change{}), ErrOtherRules)

		// The other gateway does not confirm anything.
		var got answers
		edit := change{Payload: json.RawMessage("2"), OnStored: func(_ uint64, partial bool) { got.stored(partial) }}
		require.NoError(t, submit(a.History, a.find("m"), edit))
		run(t, a.History)
		pass(2 * time.Second)
		require.Equal(t, answers{"partial true"}, got)
		_, _, err = erase(t.Context(), a.History, "ann")
		require.ErrorIs(t, err, ErrUnconfirmed)
	})
}

// Erase fails if some of the member's messages may remain.
func TestEraseFails(t *testing.T) {
	for want, disturb := range map[error]func(a, b *node, cancel func()){
		ErrUnconfirmed:   func(a, b *node, _ func()) { a.cluster.cut(a, b) },
		ErrStopping:      func(a, _ *node, _ func()) { a.log.Leave() },
		context.Canceled: func(_, _ *node, cancel func()) { cancel() },
		ErrOtherRules:    func(a, _ *node, _ func()) { a.log.Outsider(9, true) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c, a, b := startPair(t)
			publish(t, a.hub, "r", "ann", "m")
			c.settle()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			disturb(a, b, cancel)
			run(t, a.History)
			_, _, err := erase(ctx, a.History, "ann")
			require.ErrorIs(t, err, want)
		})
	}
}

func TestALargeErasureKeepsItsCountIfItIsNotConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, a, b := startPair(t)
		for i := range eraseBatch {
			publish(t, a.hub, fmt.Sprint("r", i), "ann", fmt.Sprint("m", i))
		}
		c.settle()
		a.cluster.cut(a, b)
		run(t, a.History)
		deleted, more, err := erase(t.Context(), a.History, "ann")
		require.NoError(t, err)
		require.Equal(t, []any{eraseBatch, true}, []any{deleted, more})
		_, _, err = erase(t.Context(), a.History, "ann")
		require.ErrorIs(t, err, ErrUnconfirmed)
	})
}

// All messages of a member are deleted, also those that are only in the database, and those in
// channels without a rule.
func testEraseInTheDatabase(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 8)
	publish(t, k.hub, "r", "bob", "other")
	k.insert("'old'", eraseBatch)
	k.archive()
	server.SQL("UPDATE starling.messages SET payload = NULL WHERE mid IN ('m0', 'old1')")
	run(t, k.History)
	deleted, more, err := erase(t.Context(), k.History, "ann")
	require.NoError(t, err)
	require.False(t, more)
	require.Equal(t, 8+eraseBatch-2, deleted, "two were deleted before")
	const left = `SELECT mid FROM starling.messages WHERE sender IS NOT NULL OR payload IS NOT NULL`
	require.Equal(t, []string{"other"}, server.SQL(left))

	k.insert("'s'", 4*eraseBatch)
	watched, most := erasureOf("ann"), 0
	watched.Pace = func(string, int) { most = max(most, k.log.Backlog()) }
	_, _, err = k.Erase(t.Context(), watched)
	require.NoError(t, err)
	require.Less(t, most, eraseBatch, "all rooms wait behind the erasures that are not stored yet")
	server.SQL("DELETE FROM starling.messages WHERE channel = 's' AND boot = 99")

	k.insert("'r'", 3)
	slow := Erasure{Member: "ann", Pace: func(string, int) { time.Sleep(eraseTime/2 + 1) }, ForgetReads: func() {}}
	for _, want := range []string{"2 true", "1 false"} {
		deleted, more, err = k.Erase(t.Context(), slow)
		require.NoError(t, err)
		require.Equal(t, want, fmt.Sprint(deleted, more), "a call ends after some seconds")
	}

	k.insert("'s'", 1)
	k.log.Outsider(2, true)
	_, _, err = erase(t.Context(), k.History, "ann")
	require.ErrorIs(t, err, ErrOtherRules)
	k.insert("'gone'", eraseBatch) // if these counted, each call would ask for another one
	server.SQL(`UPDATE starling.messages SET channel = 'old';
		ALTER TABLE starling.messages ADD CHECK (false) NOT VALID`)
	_, _, err = erase(t.Context(), k.History, "ann")
	require.ErrorContains(t, err, "deleting the messages")
}

func testErasureOutlivesAFailover(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	run(t, k.History)
	k.publish(0, 2)
	k.markRead("bob", "r", "m1")
	k.markRead("eve", "r", "m1")
	pass(saveEvery)
	server.SQL("CREATE TABLE starling.replica AS TABLE starling.reads")
	// The gateway already watches as many erasures as it can. The failover loses none of them.
	server.SQL("INSERT INTO starling.erasures SELECT sha256(i::text::bytea), '2100-01-01' FROM generate_series(1, 1000) i")
	for i := range 1000 {
		require.NoError(t, k.archiver.WatchErasure(t.Context(), fmt.Sprint(i+1), time.Now().Add(-time.Minute)))
	}
	_, _, err := k.Erase(t.Context(), Erasure{
		Member: "bob", Pace: func(string, int) {}, ForgetReads: func() { require.NoError(t, k.ForgetReads(t.Context(), "bob")) },
	})
	require.NoError(t, err)
	publish(t, k.hub, "s", "ann", "later")
	k.markRead("bob", "s", "later")
	pass(2 * saveEvery)
	server.SQL(`DELETE FROM starling.reads; INSERT INTO starling.reads TABLE starling.replica;
		DELETE FROM starling.erasures WHERE hash = sha256('bob'); DELETE FROM starling.progress`)
	pass(checkEvery + 3*saveEvery)
	require.Equal(t, []string{"bob later", "eve m1"}, server.SQL("SELECT member || ' ' || mid FROM starling.reads ORDER BY 1"))
}

// A member reads on after an erasure. No new archiver takes that row away, not even for a moment.
func testRestartDeletesNoLaterRead(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	mesh[0].mustStore("a")
	request := erasureOf("bob")
	request.ForgetReads = func() {
		for _, p := range mesh {
			require.NoError(t, p.ForgetReads(t.Context(), "bob"))
		}
	}
	_, _, err := mesh[0].Erase(t.Context(), request)
	require.NoError(t, err)
	mesh[0].markRead("bob", "r", "a")
	const version = "SELECT xmin FROM starling.reads"
	row := server.SQL(version)
	require.Len(t, row, 1)
	pass(2 * saveEvery)
	mesh[0].isDown.Store(true)
	pass(checkEvery + 3*saveEvery)
	require.True(t, mesh[1].IsArchiver())
	require.Equal(t, row, server.SQL(version))
}
