package history

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/coalesce"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A gateway that hears the others half a second late has each answered message in its pages, and
// finds it. Its joins get each message once.
func testLateGateway(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	late.delay.Store(int64(500 * time.Millisecond))
	first.mustStore("a")
	require.False(t, first.store("like", hub.PublishOptions{About: "a"}))

	q := Query{Channel: "r", Limit: 10, Bytes: 1000, Related: new(5)}
	page, err := late.Page(t.Context(), q)
	require.NoError(t, err)
	require.Equal(t, []string{"a"}, payloadsOf(page.Messages))
	require.Equal(t, []string{"like"}, payloadsOf(page.Related[0].Events))
	first.mustStore("ahead")
	plain, err := late.Page(t.Context(), Query{Channel: "r", Limit: 10, Bytes: 1000})
	require.NoError(t, err)
	require.Equal(t, []string{"a", "like", "ahead"}, payloadsOf(plain.Messages))
	joined, replay := late.join(10)
	require.False(t, replay.Partial)
	pass(time.Second)
	require.Equal(t, []string{"a", "like", "ahead"}, append(joined, drain(t, replay)...))
	for offset, want := range map[string][]string{page.Offset: {"ahead"}, plain.Offset: nil} {
		missed, _, recovered := late.After(t.Context(), Query{Channel: "r", After: offset, Limit: 10, Bytes: 1000})
		require.True(t, recovered)
		require.Equal(t, want, payloadsOf(missed), "an offset is right after its page")
	}

	publish(t, first.hub, "memory", "ann", "not kept")
	_, err = late.Find(t.Context(), "memory", "not kept")
	require.NoError(t, err)
	_, err = late.Find(t.Context(), "memory", "unknown")
	require.ErrorIs(t, err, ErrNotFound)

	first.mustStore("b")
	late.isDown.Store(true)
	page, err = late.Page(t.Context(), Query{Channel: "r", Limit: 2, Bytes: 1000})
	require.NoError(t, err)
	require.Equal(t, []string{"ahead", "b"}, payloadsOf(page.Messages), "without the table, it waits for the others")
}

// A message arrives after its edit or deletion has left the memory. Subscribers get a gap instead
// of its old text.
func testMessageArrivesAfterItsChangeHasGone(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, slow := mesh[0], mesh[2]
	subscriber := first.subscribe()
	slow.lag.Store(int64(6 * time.Second))
	require.True(t, slow.store("old", hub.PublishOptions{}))
	pass(time.Second)
	first.alter("old", "new")
	first.mustStore("a", "b", "c", "d", "e", "f", "g", "h")
	pass(7 * time.Second)
	require.NotEqual(t, `"old"`, subscriber.view["old"].text)
	require.Contains(t, subscriber.told, hub.TypeGap)
}

// A gateway that has lost the others shows what the table has, or says that it cannot know.
func testCutOffGateway(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	first.mustStore("a", "secret", "b")
	pass(time.Second)
	require.False(t, alone.HasUnreachableGateways())
	alone.cutOff()
	pass(10 * time.Second)
	require.True(t, alone.HasUnreachableGateways(), "it must not confirm a removal")
	require.False(t, first.alter("secret", ""))
	require.False(t, first.alter("a", "edited"))

	require.Equal(t, []string{"edited", "b"}, alone.page())
	joined, replay := alone.join(2)
	require.Equal(t, []string{"edited", "b"}, joined)
	require.False(t, replay.Partial)
	first.mustStore("c")
	require.Equal(t, []string{"edited", "b", "c"}, alone.page())
	unread, _, _, err := alone.Unread(t.Context(), "eve", []string{"r"})
	require.NoError(t, err)
	require.Equal(t, 3, unread["r"])
	_, replay = alone.join(3)
	require.True(t, replay.Partial, "the last one may never arrive")
	_, err = alone.Find(t.Context(), "memory", "unknown")
	require.ErrorIs(t, err, ErrBehind)

	alone.isDown.Store(true)
	_, err = alone.Page(t.Context(), Query{Channel: "r", Limit: 2, Bytes: 1000})
	require.Error(t, err)
	joined, replay = alone.join(2)
	require.Empty(t, joined)
	require.True(t, replay.Partial)
}

// A gateway that is cut off cannot know whether the author of a deleted message was erased since.
func testCutOffGatewayNamesNoErasedAuthor(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	first.mustStore("deleted")
	require.False(t, first.alter("deleted", ""))
	alone.cutOff()
	pass(10 * time.Second)
	_, _, err := erase(t.Context(), first.History, "ann")
	require.NoError(t, err)
	events, _, _ := alone.Resume(t.Context(), Resumption{Channel: "r", Limit: 10}).Next(1 << 20)
	require.NotEmpty(t, events)
	for _, e := range events {
		require.Empty(t, e.From)
	}
}

// A gateway reaches the database again before it has written its messages. It shows none whose
// author was erased in the meantime.
func testCutOffGatewayShowsNoErasedTail(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	alone.cutOff()
	alone.isDown.Store(true)
	publish(t, alone.hub, "r", "bob", "kept")
	require.True(t, alone.store("erased", hub.PublishOptions{}))
	require.True(t, alone.store("like", hub.PublishOptions{About: "kept"}))
	pass(10 * time.Second)
	_, _, err := erase(t.Context(), first.History, "ann")
	require.NoError(t, err)
	pass(time.Second)
	require.True(t, alone.store("afterwards", hub.PublishOptions{}))

	server.SQL("ALTER TABLE starling.messages ADD CONSTRAINT broken CHECK (false) NOT VALID")
	defer server.SQL("ALTER TABLE starling.messages DROP CONSTRAINT broken")
	alone.isDown.Store(false)
	pass(6 * time.Second) // the outage could have been a failover
	assert.Equal(t, []string{"1", "afterwards"}, alone.page())
	joined, _ := alone.join(10)
	assert.NotContains(t, joined, "erased")
	q := Query{Channel: "r", Limit: 10, Bytes: 1000, Related: new(5)}
	page, err := alone.Page(t.Context(), q)
	require.NoError(t, err)
	assert.Empty(t, page.Related[0].Events)
}

// A gateway that wakes from a pause has not noticed yet that the others have given it up.
func testPausedGateway(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, paused := mesh[0], mesh[2]
	offset := paused.Offset("r")
	first.mustStore("a", "secret")
	pass(time.Second)
	paused.isCut.Store(true)
	for _, p := range paused.others() {
		p.tell(paused, replica.Silent, replica.Dropped)
	}
	pass(10 * time.Second)
	require.False(t, first.alter("secret", ""))
	paused.pauses.mu.Lock()
	paused.pauses.last = time.Now().Add(-10 * time.Second)
	paused.pauses.mu.Unlock()
	for range 2 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		replay := paused.Resume(ctx, Resumption{Channel: "r", After: offset, Limit: 1})
		cancel()
		require.False(t, replay.Recovered)
		require.Equal(t, []string{"a"}, drain(t, replay))
	}
}

// During a deployment without a mesh, two instances use the same tables. Each shows the other's
// messages and changes, and its subscribers get a gap, but not for each message.
func testInstanceOutsideTheMesh(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	old.mustStore("a", "b")
	next := startMesh(t, server, 10, 2)
	subscriber := next[1].subscribe()
	pass(time.Minute)
	require.Empty(t, subscriber.told, "nothing is missing yet")

	old.mustStore("during")
	require.False(t, old.alter("a", "x"))
	require.False(t, old.alter("a", "y"))
	for _, p := range next {
		require.Equal(t, []string{"y", "b", "during"}, p.page())
		joined, _ := p.join(2)
		require.Equal(t, []string{"b", "during"}, joined)
	}
	require.False(t, next[1].alter("a", "later"))
	require.Equal(t, []string{"later", "b", "during"}, old.page(), "an edit builds on the row")
	pass(2 * checkEvery)
	require.Contains(t, subscriber.told, hub.TypeGap)
	replay := next[1].Resume(t.Context(), Resumption{Channel: "r", After: next[1].Offset("r")})
	require.False(t, replay.Recovered, "the other instance may have stored more")

	// Without the database, they don't conclude that it has stopped.
	next[0].mustStore("like")
	for _, p := range next {
		p.isDown.Store(true)
	}
	pass(time.Minute)
	for _, p := range next {
		_, err := p.Page(t.Context(), Query{Channel: "r", Limit: 1, Bytes: 1000})
		require.Error(t, err)
		target, _ := p.Peek("r", "like")
		require.ErrorIs(t, submit(p.History, target, change{Payload: []byte("1")}), ErrDatabase)
		p.isDown.Store(false)
	}

	pass(2 * checkEvery)
	for round := range 12 {
		subscriber.told = nil
		for i := range 5 {
			require.False(t, old.store(fmt.Sprint("like ", round, i), hub.PublishOptions{About: "a"}))
			pass(time.Second)
		}
		require.Contains(t, []int{1, 2}, len(subscriber.told), "gaps in five seconds")
	}
	subscriber.told = nil
	old.mustStore("last")
	old.Leave(t.Context())
	pass(2 * checkEvery)
	require.Contains(t, subscriber.told, hub.TypeGap)
	next[0].mustStore("c")
	joined, _ := next[1].join(2)
	require.Equal(t, []string{"last", "c"}, joined)

	next[0].mustStore("d")
	pass(time.Second)
	next[1].requests.Store(0)
	joined, _ = next[1].join(2)
	require.Equal(t, []string{"c", "d"}, joined)
	require.Zero(t, next[1].requests.Load(), "the memory has enough again")
}

// The old instance has not noticed the new one yet, so its edit builds on an outdated revision.
func testEditThatLosesIsPartial(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	old.mustStore("a")
	old.isDown.Store(true)
	next := startMesh(t, server, 10, 1)[0]
	require.False(t, next.alter("a", "x"))
	require.False(t, next.alter("a", "y"))
	old.isDown.Store(false)
	require.True(t, old.alter("a", "later"))
	pass(2 * checkEvery)
	require.False(t, old.alter("a", "later"))
	require.Equal(t, []string{"later"}, next.page())
}

// Two edits leave the full memory before they are written. Subscribers have got them, and would
// ignore an edit with a lower revision.
func testEditOutranksLostEdits(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	mesh[0].mustStore("a")
	for _, p := range mesh {
		p.isDown.Store(true)
	}
	require.True(t, mesh[0].alter("a", "lost"))
	require.True(t, mesh[0].alter("a", "also lost"))
	for i := range 10 {
		_, err := mesh[0].hub.Publish("s", "chat", strings.Repeat("x", 300_000), hub.PublishOptions{MID: fmt.Sprint(i)})
		require.NoError(t, err)
	}
	for _, p := range mesh {
		p.isDown.Store(false)
	}
	pass(5 * time.Second)
	const revision = "SELECT rev FROM starling.messages WHERE mid = 'a'"
	require.Equal(t, []string{"0"}, server.SQL(revision))

	_, joined := mesh[1].join(10)
	require.False(t, mesh[0].alter("a", "confirmed"))
	assert.Equal(t, []string{"3"}, server.SQL(revision))
	missed, isRecovered := mesh[1].texts(Resumption{After: joined.Offset})
	assert.True(t, isRecovered)
	assert.Len(t, missed, 1)
}

// The network repairs itself after a gateway was given up, and delivers frames that it has held.
func testLateFramesShowNoDeletedText(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	alone.delay.Store(int64(15 * time.Second))
	first.mustStore("secret", "deleted")
	first.alter("deleted", "")
	alone.cutOff()
	pass(10 * time.Second)
	_, _, err := erase(t.Context(), first.History, "ann")
	require.NoError(t, err)
	subscriber := alone.subscribe()
	alone.isCut.Store(false)
	pass(5 * time.Second)
	for _, m := range subscriber.view {
		require.Empty(t, m.text+m.from)
	}
	require.Contains(t, subscriber.told, hub.TypeGap)
}

// After a failover has lost commits, no page lacks them without an error.
func testPagesHaveNoHoles(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	mesh[0].mustStore("a", "b", "c")
	server.SQL(`DELETE FROM starling.messages WHERE mid = 'c';
		DELETE FROM starling.progress WHERE n = (SELECT max(n) FROM starling.progress)`)
	for _, p := range mesh {
		page, err := p.Page(t.Context(), Query{Channel: "r", Limit: 2, Bytes: 1000})
		require.NoError(t, err)
		require.Equal(t, []string{"b", "c"}, payloadsOf(page.Messages))
	}
	pass(2 * checkEvery)
	require.Equal(t, []string{"a", "b", "c"}, mesh[1].page())
}

// Subscribers only get a gap after a failover if it has lost messages that have left the memory.
func testLostMessagesCauseAGap(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	subscribers := []*client{mesh[0].subscribe(), mesh[1].subscribe()}
	for _, count := range []int{2, 20} {
		last := server.SQL("SELECT max(n) FROM starling.progress")[0]
		for i := range count {
			mesh[1].mustStore(fmt.Sprint(count, "-", i))
		}
		pass(time.Second)
		server.SQL(fmt.Sprintf(`DELETE FROM starling.messages WHERE mid LIKE '%d-%%';
			DELETE FROM starling.progress WHERE n > %s`, count, last))
		pass(10 * time.Second)
		for _, c := range subscribers {
			require.Equal(t, count > 5, slices.Contains(c.told, hub.TypeGap), count)
		}
	}
	require.Equal(t, server.SQL("SELECT mid FROM starling.messages ORDER BY at, number"), mesh[1].page())
}

// A failover loses a reaction after a page has read its messages, and before it reads their events.
func testPagesLackNoLostEvents(t *testing.T, server *postgrestest.Conn) {
	p := startMesh(t, server, 0, 2)[1]
	p.mustStore("a")
	require.False(t, p.store("like", hub.PublishOptions{About: "a"}))
	synctest.Wait()
	p.requests.Store(0)
	p.onRequest(func() {
		if p.requests.Load() == 2 {
			server.SQL(`DELETE FROM starling.messages WHERE mid = 'like';
				DELETE FROM starling.progress WHERE n = (SELECT max(n) FROM starling.progress)`)
		}
	})
	q := Query{Channel: "r", Limit: 10, Bytes: 1000, Related: new(5)}
	page, err := p.Page(t.Context(), q)
	require.NoError(t, err)
	require.Equal(t, []string{"a"}, server.SQL("SELECT mid FROM starling.messages"))
	assert.Equal(t, []string{"like"}, payloadsOf(page.Related[0].Events))
	assert.Equal(t, map[string]int{"chat": 1}, page.Related[0].Counts)
}

// The first attempt of a request has left the full memory before it was written. Its repetition is
// only confirmed if the row agrees.
func testRepeatsAreConfirmedByTheRow(t *testing.T, server *postgrestest.Conn) {
	p := startMesh(t, server, 0, 1)[0]
	p.mustStore("secret", "stored")
	server.SQL("ALTER TABLE starling.progress ADD CONSTRAINT broken CHECK (false) NOT VALID")
	require.True(t, p.alter("secret", ""))
	require.True(t, p.store("lost", hub.PublishOptions{}))
	for range 10 {
		_, err := p.hub.Publish("s", "chat", strings.Repeat("x", 300_000), hub.PublishOptions{MID: "large"})
		require.NoError(t, err)
	}
	synctest.Wait() // for a write that has begun
	server.SQL("ALTER TABLE starling.progress DROP CONSTRAINT broken")
	pass(5 * time.Second)
	server.SQL(`UPDATE starling.messages SET payload = '"secret"' WHERE mid = 'secret'`) // if it was repeated already

	require.False(t, p.alter("secret", ""))
	require.Equal(t, []string{"stored"},
		server.SQL("SELECT mid FROM starling.messages WHERE channel = 'r' AND payload IS NOT NULL"))
	for mid, want := range map[string]bool{"stored": false, "lost": true} {
		partial := make(chan bool, 1)
		p.WhenWritten("r", mid, Answer{Stored: func(is bool) { partial <- is }})
		require.Equal(t, want, <-partial, mid)
	}
	_, err := p.Page(t.Context(), Query{Channel: "r", Before: "lost", Limit: 10, Bytes: 1000})
	require.ErrorIs(t, err, ErrNotFound, "an empty page would say that there are no older messages")
}

// A position in memory never hides a further one in the table, and reading the table swallows no
// event.
func testReadPositionsComeFromTheTable(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	first.mustStore("a", "b", "c")
	first.markRead("eve", "r", "a")
	pass(time.Second)
	late.delay.Store(int64(500 * time.Millisecond))
	first.markRead("eve", "r", "c")
	_, read, _, err := late.Unread(t.Context(), "eve", []string{"r"})
	require.NoError(t, err)
	require.Equal(t, "c", read["r"])
	position, partial, err := late.MarkRead(t.Context(), "eve", "r", "b")
	require.NoError(t, err)
	require.False(t, partial)
	require.Equal(t, "c", position.MID)
	pass(time.Second)
	require.EqualValues(t, 2, late.moves.Load())

	// A gateway without the database passes a position on. Repeating it at another one stores it.
	late.delay.Store(0)
	late.isDown.Store(true)
	_, partial, err = late.MarkRead(t.Context(), "bob", "r", "b")
	require.NoError(t, err)
	require.True(t, partial)
	synctest.Wait()
	_, partial, err = mesh[1].MarkRead(t.Context(), "bob", "r", "b")
	require.NoError(t, err)
	require.False(t, partial)
	require.Equal(t, []string{"b"}, server.SQL("SELECT mid FROM starling.reads WHERE member = 'bob'"))

	// If the table turns out to be further, the member's devices learn that.
	server.SQL(`INSERT INTO starling.reads
		SELECT 'cy', channel, mid, at, boot, number FROM starling.messages WHERE mid = 'c'`)
	_, _, err = late.MarkRead(t.Context(), "cy", "r", "a")
	require.NoError(t, err)
	pass(5 * time.Second)
	position, _ = late.reads.Get("cy", "r")
	require.Equal(t, "c", position.MID)
}

// A thousand clients open a room within a second, with a database that is far away.
func testCrowdSharesQueries(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 20)
	k.archive()
	k.requests.Store(0)
	k.onRequest(func() { time.Sleep(90 * time.Millisecond) })
	var crowd sync.WaitGroup
	for i := range 1000 {
		crowd.Go(func() {
			assert.False(t, k.Resume(t.Context(), Resumption{Channel: "r", Limit: 50}).Partial)
			page, err := k.Page(t.Context(), Query{Channel: "r", Before: "m16", Limit: 10, Bytes: 1000})
			assert.NoError(t, err)
			assert.Len(t, page.Messages, 10)
			unread, _, _, err := k.Unread(t.Context(), fmt.Sprint("member ", i), []string{"r"})
			assert.NoError(t, err)
			assert.Equal(t, 20, unread["r"])
		})
		time.Sleep(time.Millisecond)
	}
	crowd.Wait()
	require.Less(t, k.requests.Load(), int32(60))
	pass(coalesce.MaxPause)
}

// Pages of any size and direction have each message once, whether it is written or not.
func testPagesIncludeUnwrittenMessages(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 8)
	k.archive()
	k.publish(8, 20)
	var want []string
	for i := range 20 {
		if mid := fmt.Sprint("m", i); i%7 < 3 {
			require.NoError(t, k.change(mid, nil))
		} else {
			want = append(want, fmt.Sprint(i))
		}
	}
	for limit := 1; limit < 13; limit++ {
		var back, forward []string
		for q, more := (Query{Channel: "r", Limit: limit, Bytes: 1000}), true; more; {
			page, err := k.Page(t.Context(), q)
			require.NoError(t, err)
			require.Len(t, page.Messages, min(limit, len(want)-len(back)))
			if back = append(payloadsOf(page.Messages), back...); len(back) == len(want) {
				break
			}
			q.Before, more = page.Messages[0].MID, page.More
		}
		for q, more := (Query{Channel: "r", Limit: limit, Bytes: 1000}), true; more; {
			if q.AfterMID == "" {
				q.AfterMID = "m0"
			}
			page, err := k.Page(t.Context(), q)
			require.NoError(t, err)
			forward = append(forward, payloadsOf(page.Messages)...)
			q.AfterMID, more = page.Messages[len(page.Messages)-1].MID, *page.Newer
		}
		require.Equal(t, want, back, limit)
		require.Equal(t, want, forward, limit)
	}
}

// A gateway without history was connected for a while. Clients from before get a gap, also after
// all gateways have stopped cleanly.
func testRevertedRulesOutliveARestart(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	old.mustStore("a")
	before := old.Offset("r")
	old.log.Outsider(9, true)
	pass(time.Second)
	old.log.Outsider(9, false)
	pass(time.Second)
	after := old.Offset("r")
	old.Leave(t.Context())
	next := startMesh(t, server, 10, 1)[0]
	require.False(t, next.Resume(t.Context(), Resumption{Channel: "r", After: before}).Recovered)
	require.True(t, next.Resume(t.Context(), Resumption{Channel: "r", After: after}).Recovered)
}

// Without the database, devices only hear of positions that cannot be behind the table's. The
// others follow when it returns.
func testPartialReadMovesNoDeviceBack(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	mesh[0].mustStore("a", "b", "c")
	server.SQL(`INSERT INTO starling.reads
		SELECT 'ahead', channel, mid, at, boot, number FROM starling.messages WHERE mid = 'c'`)
	mesh[0].markRead("known", "r", "a")
	pass(3 * time.Second)
	for _, p := range mesh {
		p.isDown.Store(true)
		p.moves.Store(0)
	}
	for member, mid := range map[string]string{"ahead": "a", "new": "a", "known": "b", "latest": "c"} {
		mesh[0].markRead(member, "r", mid)
	}
	pass(5 * time.Second)
	for _, p := range mesh {
		require.EqualValues(t, 2, p.moves.Load())
	}
	mesh[1].isDown.Store(false)
	pass(5 * time.Second)
	for _, p := range mesh {
		require.EqualValues(t, 4, p.moves.Load())
	}
	require.Equal(t, []string{"c", "b", "c", "a"}, server.SQL("SELECT mid FROM starling.reads ORDER BY member"))
}

// A client leaves while its position is saved. Those of others are still confirmed.
func testCanceledReadHarmsNobody(t *testing.T, server *postgrestest.Conn) {
	k := startKeeper(t, server, 1)
	k.publish(0, 1)
	k.archive()
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	k.onRequest(func() {
		if _, isMoved := k.reads.Get("eve", "r"); isMoved {
			leave()
		}
	})
	_, partial, err := k.MarkRead(ctx, "eve", "r", "m0")
	require.NoError(t, err)
	require.True(t, partial)
	_, partial, err = k.MarkRead(t.Context(), "bob", "r", "m0")
	require.NoError(t, err)
	require.False(t, partial)
}

// Connecting hangs before a gateway knows that it begins the history. It is ready in time anyway.
func testStartWhileConnectingHangs(t *testing.T, server *postgrestest.Conn) {
	k := newKeeper(t, server, 1)
	k.onRequest(func() { <-t.Context().Done() })
	var hanging sync.WaitGroup
	t.Cleanup(hanging.Wait)
	for range 2 { // they take the writer's connections
		hanging.Go(func() { _ = k.cfg.DB.Prepare(t.Context()) })
	}
	synctest.Wait()
	k.log.Meet(2)
	run(t, k.History)
	k.log.Died(2)
	k.AwaitReady(t.Context())
	require.True(t, k.IsReplica())
}

// A gateway that stops needs its time to tell the others. They write what it could not.
func testStopWhileAWriteHangs(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	mesh[0].mustStore("a")
	mesh[0].onRequest(func() { <-t.Context().Done() })
	require.True(t, mesh[0].store("b", hub.PublishOptions{}))
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	mesh[0].Leave(ctx)
	require.NoError(t, ctx.Err())
	pass(time.Second)
	require.Equal(t, []string{"a", "b"}, server.SQL("SELECT mid FROM starling.messages ORDER BY mid"))
}

// An edit is in the table when it is answered, also if a newer one has replaced it in memory that
// no other gateway has confirmed yet.
func testReplacedEditIsWritten(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	archiver := mesh[0]
	archiver.mustStore("a")
	mesh[1].delay.Store(int64(400 * time.Millisecond))
	var editors sync.WaitGroup
	defer editors.Wait()
	editors.Go(func() {
		time.Sleep(300 * time.Millisecond)
		archiver.alter("a", "second")
	})
	require.False(t, archiver.alter("a", "first"))
	require.NotEqual(t, []string{"0"}, server.SQL("SELECT rev FROM starling.messages"))
}

// A read position is in the table when it is answered, also if another gateway's further one
// replaces it in memory while it waits for its commit.
func testOvertakenReadIsWritten(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	first, second := mesh[0], mesh[1]
	first.mustStore("a", "b")
	pass(5 * time.Second)
	b, err := second.Find(t.Context(), "r", "b")
	require.NoError(t, err)
	var readers sync.WaitGroup
	defer readers.Wait()
	// The commit of Ann's position keeps Bob's waiting.
	var requests atomic.Int32
	second.onRequest(func() {
		if _, isMoved := second.reads.Get("ann", "r"); isMoved && requests.Add(1) == 1 {
			time.Sleep(20 * time.Millisecond)
			second.reads.Learn("bob", "r", marks.Read{MID: b.MID, Position: b.Position})
		}
	})
	readers.Go(func() { second.markRead("ann", "r", "a") })
	pass(time.Millisecond)
	_, partial, err := second.MarkRead(t.Context(), "bob", "r", "a")
	require.NoError(t, err)
	require.False(t, partial)
	require.NotEmpty(t, server.SQL("SELECT mid FROM starling.reads WHERE member = 'bob'"))
}

// A failover has lost a position that this gateway has saved. Repeating the request saves it again.
func testRepeatedReadIsWrittenAgain(t *testing.T, server *postgrestest.Conn) {
	p := startMesh(t, server, 0, 1)[0]
	p.mustStore("a", "b")
	p.markRead("bob", "r", "b")
	for _, mid := range []string{"b", "a"} {
		server.SQL("DELETE FROM starling.reads")
		_, partial, err := p.MarkRead(t.Context(), "bob", "r", mid)
		require.NoError(t, err)
		require.False(t, partial)
		require.Equal(t, []string{"b"}, server.SQL("SELECT mid FROM starling.reads"))
	}
}
