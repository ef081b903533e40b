package history

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A retry reaches a gateway that has not heard of the first attempt. All gateways then show one
// message, and both IDs lead to it, also after it has left the memory.
func testOneKeyIsOneRow(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	late.delay.Store(int64(300 * time.Millisecond))
	key := hub.PublishOptions{Key: "1"}
	require.False(t, first.store("original", key))
	time.Sleep(time.Millisecond)
	require.False(t, late.store("copy", key))
	require.False(t, late.store("like", hub.PublishOptions{About: "copy"}))
	for _, p := range mesh {
		require.Equal(t, []string{"original", "like"}, p.page())
		joined, _ := p.join(2)
		require.Equal(t, []string{"original", "like"}, joined)
	}
	late.markRead("eve", "r", "original")
	unread, _, _, err := late.Unread(t.Context(), "eve", []string{"r"})
	require.NoError(t, err)
	require.Zero(t, unread["r"])
	older, err := late.Page(t.Context(), Query{Channel: "r", Before: "copy", Limit: 10, Bytes: 1000})
	require.NoError(t, err)
	require.Empty(t, older.Messages)
	around, err := late.Page(t.Context(), Query{
		Channel: "r", Limit: 1, Bytes: 1000, Around: "copy",
	})
	require.NoError(t, err)
	require.Equal(t, []string{"original"}, payloadsOf(around.Messages))
	for _, p := range mesh {
		p.isDown.Store(true)
		_, err := p.Page(t.Context(), Query{Channel: "r", Limit: 2, Bytes: 1000})
		require.Error(t, err, "only the table knows the place of the message")
		p.isDown.Store(false)
	}
	pass(time.Second)
	require.False(t, late.alter("copy", "edited"))
	const rows = "SELECT concat_ws(' ', mid, payload, about) FROM starling.messages WHERE mid NOT LIKE '_' ORDER BY at"
	require.Equal(t, []string{`original "edited"`, `like "like" original`}, server.SQL(rows))

	first.mustStore("a", "b", "c", "d", "e", "f", "g", "h")
	pass(dedupe.TTL)
	require.False(t, late.alter("copy", ""))
	require.False(t, late.store("reused", key))
	require.Equal(t, []string{"original", `like "like" original`, `reused "reused"`}, server.SQL(rows))
	pass(10 * time.Minute)
	require.Empty(t, server.SQL("SELECT mid FROM starling.keys"))
}

// Subscribers know a message under either ID. They learn of each change, whichever ID it names, and
// however many of the copies have left the memory.
func testChangesReachBothIDsAfterAnEviction(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	subscribers := []*client{first.subscribe(), late.subscribe()}
	for n := range 24 {
		ids := []string{fmt.Sprint("first", n), fmt.Sprint("second", n)}
		key := hub.PublishOptions{Key: strconv.Itoa(n)}
		late.delay.Store(int64(300 * time.Millisecond))
		require.False(t, first.store(ids[0], key))
		require.False(t, late.store(ids[1], key))
		late.delay.Store(0)
		for i := range n / 2 {
			first.mustStore(fmt.Sprint("later", n, "-", i))
		}
		pass(time.Second)
		for _, text := range []string{"edited", "again", ""} {
			if text == "" && n%4 > 1 {
				_, _, err := erase(t.Context(), first.History, "ann")
				require.NoError(t, err)
			} else {
				require.False(t, first.alter(ids[n%2], text))
			}
			pass(time.Second)
			for i, subscriber := range subscribers {
				got := subscriber.view[ids[i]]
				require.Equal(t, text == "", got.deleted, ids[i])
				require.Equal(t, text, strings.Trim(got.text, `"`), ids[i])
			}
		}
	}
}

// storeTwice lets two gateways accept each of some messages, as "firstN" and "secondN". Another
// message follows each. All then leave the memory, and their keys expire.
func storeTwice(t *testing.T, first, late *peer, count int) {
	for n := range count {
		key := hub.PublishOptions{Key: strconv.Itoa(n)}
		late.delay.Store(int64(300 * time.Millisecond))
		require.False(t, first.store(fmt.Sprint("first", n), key))
		time.Sleep(time.Millisecond)
		require.False(t, late.store(fmt.Sprint("second", n), key))
		late.delay.Store(0)
		pass(time.Second)
		first.mustStore(fmt.Sprint("after", n))
	}
	first.mustStore("a", "b", "c", "d", "e", "f", "g", "h")
	pass(dedupe.TTL)
}

// The table does not say which other IDs a message has. Subscribers lose the text once it does.
func testDeletionsReachBothIDsAfterAFailure(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	subscriber := late.subscribe()
	storeTwice(t, first, late, 2)
	target, err := first.Find(t.Context(), "r", "first0")
	require.NoError(t, err)
	require.False(t, first.alter("first1", "edited")) // so that the erasure finds it in memory
	require.NoError(t, submit(first.History, target, change{}))
	first.isDown.Store(true)
	_, _, err = erase(t.Context(), first.History, "ann")
	require.Error(t, err)
	pass(10 * time.Second)
	first.isDown.Store(false)
	pass(5 * time.Second)
	for _, mid := range []string{"second0", "second1"} {
		require.True(t, subscriber.view[mid].deleted, mid)
	}
}

func testBothIDsHaveOnePlaceAfterAnEdit(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	storeTwice(t, mesh[0], mesh[2], 1)
	require.False(t, mesh[0].alter("first0", "edited"))
	pass(time.Second)
	for _, mid := range []string{"first0", "second0"} {
		page, err := mesh[1].Page(t.Context(), Query{Channel: "r", Before: mid, Limit: 10, Bytes: 1000})
		require.NoError(t, err)
		require.Empty(t, page.Messages, mid)
		page, err = mesh[1].Page(t.Context(), Query{
			Channel: "r", Limit: 1, Bytes: 1000, AfterMID: mid,
		})
		require.NoError(t, err)
		require.Equal(t, []string{"after0"}, payloadsOf(page.Messages), mid)
		mesh[1].markRead("reader of "+mid, "r", mid)
	}
	require.Len(t, server.SQL("SELECT DISTINCT (at, boot, number)::text FROM starling.reads"), 1)
}

// A gateway hears of a simultaneous edit before it has looked up the other ID for its own.
func testSimultaneousEditsEndAlikeUnderBothIDs(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	subscriber := late.subscribe()
	storeTwice(t, first, late, 2)
	for n, texts := range [][2]string{{"loses", "wins"}, {"wins", "loses"}} {
		mid := fmt.Sprint("first", n)
		first.lag.Store(int64(50 * time.Millisecond))
		late.lag.Store(int64(300 * time.Millisecond))
		var edits sync.WaitGroup
		edits.Go(func() { first.alter(mid, texts[0]) })
		edits.Go(func() { late.alter(mid, texts[1]) })
		edits.Wait()
		pass(time.Second)
		require.Equal(t, `"wins"`, subscriber.view[fmt.Sprint("second", n)].text)
	}
}

// One copy is erased before the other gateway hears of it. Both then list the same placeholder.
func testErasedCopyIsListedOnce(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	mids := []string{"original", "copy"}
	for i, p := range mesh {
		p.delay.Store(int64(300 * time.Millisecond))
		p.cache.Remember("ann", "memory", "1", mids[i])
	}
	_, err := mesh[0].hub.Publish("memory", "chat", "text", hub.PublishOptions{MID: mids[0], From: "ann", Key: "1"})
	require.NoError(t, err)
	time.Sleep(time.Millisecond)
	// A gateway that has missed a message gets its latest version.
	erased := message.Message{
		Channel: "memory", Type: "chat", MID: mids[1], Key: dedupe.ErasedKey("ann", "1"),
		At: time.Now().UnixMilli(), Change: message.Change{Kind: message.Erase},
	}
	mesh[1].log.Append(&erased, nil)
	pass(2 * time.Second)
	for _, p := range mesh {
		page, err := p.Page(t.Context(), Query{Channel: "memory", Limit: 10, Bytes: 1000, Deleted: true})
		require.NoError(t, err)
		require.Len(t, page.Messages, 1)
		require.Equal(t, "original", page.Messages[0].MID)
		require.Empty(t, page.Messages[0].Payload)
	}
}

// Without a table, both IDs of a message lead to the copy that the memory lists.
func testPageAroundAHiddenCopy(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	for i, mid := range []string{"original", "copy"} {
		mesh[i].delay.Store(int64(300 * time.Millisecond))
		mesh[i].cache.Remember("ann", "memory", "1", mid)
	}
	for i, mid := range []string{"original", "copy"} {
		_, err := mesh[i].hub.Publish("memory", "chat", mid, hub.PublishOptions{MID: mid, From: "ann", Key: "1"})
		require.NoError(t, err)
		time.Sleep(time.Millisecond)
	}
	pass(time.Second)
	for _, p := range mesh {
		around, err := p.Page(t.Context(), Query{
			Channel: "memory", Limit: 1, Bytes: 1000, Around: "copy",
		})
		require.NoError(t, err)
		require.Equal(t, []string{"original"}, payloadsOf(around.Messages))
	}
}

func testRetryIsCountedOnce(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	late.delay.Store(int64(500 * time.Millisecond))
	require.False(t, first.store("original", hub.PublishOptions{Key: "1"}))
	pass(10 * time.Millisecond)
	late.cache.Remember("ann", "r", "1", "copy")
	retry := hub.PublishOptions{From: "ann", MID: "copy", Key: "1", OnStored: func(bool) {}}
	_, err := late.hub.Publish("r", "chat", "copy", retry)
	require.NoError(t, err)
	for range 2 { // before and after the original has arrived
		unread, _, _, err := late.Unread(t.Context(), "ben", []string{"r"})
		require.NoError(t, err)
		require.Equal(t, 1, unread["r"])
		pass(5 * time.Second)
	}
}

// fillMemory publishes so much in "s" that the next cluster cannot load any earlier message.
func (p *peer) fillMemory() {
	p.t.Helper()
	for i := range 5 {
		pass(time.Second)
		_, err := p.hub.Publish("s", "chat", strings.Repeat("x", 300_000), hub.PublishOptions{MID: strconv.Itoa(i)})
		require.NoError(p.t, err)
	}
}

// The gateways publish a retry, as after a start without the database. The original is not in their
// memory, but an edit of it is. One gateway starts after the key has expired.
func testRetryOfAnEditedRowIsCountedOnce(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	require.False(t, old.store("original", hub.PublishOptions{Key: "1"}))
	old.fillMemory()
	old.Leave(t.Context())
	mesh := newMesh(t, server, 10, 3)
	startPeers(t, nil, mesh[:2]...)
	require.False(t, mesh[1].alter("original", "edited"))

	subscriber := mesh[1].subscribe()
	require.False(t, mesh[1].store("retry", hub.PublishOptions{Key: "1"}))
	pass(time.Second)
	assert.Equal(t, []string{hub.TypeGap}, subscriber.told)
	pass(dedupe.TTL)
	startPeers(t, mesh[:2], mesh[2])
	pass(10 * time.Second)
	for _, p := range mesh {
		unread, _, _, err := p.Unread(t.Context(), "ben", []string{"r"})
		require.NoError(t, err)
		assert.Equal(t, 1, unread["r"])
		joined, _ := p.join(2)
		assert.Equal(t, []string{"edited"}, joined)
	}
}

// A gateway that begins to write repeats the latest messages, among them a retry that the table has
// refused before.
func testRefusedRetryCausesOneGap(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	require.False(t, old.store("original", hub.PublishOptions{Key: "1"}))
	old.fillMemory()
	old.Leave(t.Context())
	mesh := startMesh(t, server, 10, 2)
	first := mesh[1].subscribe()
	require.False(t, mesh[1].store("retry", hub.PublishOptions{Key: "1"}))
	pass(time.Second)
	require.Equal(t, []string{hub.TypeGap}, first.told)

	second := mesh[1].subscribe()
	mesh[0].isDown.Store(true)
	pass(3 * time.Second)
	mesh[1].mustStore("later")
	pass(time.Second)
	assert.NotContains(t, second.told, hub.TypeGap)
}

// A gateway that reaches neither the others nor the database delivers a retry. The writer has both
// copies in memory when the table refuses that one.
func testRetryAcrossASplitCausesAGap(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	writer, other := mesh[0], mesh[1]
	for n, tt := range []struct {
		name               string
		split, retry, away time.Duration
		needsGap           bool
	}{
		{"both at once", 50 * time.Millisecond, 10 * time.Millisecond, 0, false},
		{"both at once, during an outage", 50 * time.Millisecond, 10 * time.Millisecond, 3 * time.Second, false},
		{"early in a split", 2 * time.Second, 10 * time.Millisecond, 0, true},
		{"at the end of a split", 2 * time.Second, 1990 * time.Millisecond, 0, true},
	} {
		subscriber := other.subscribe()
		accept := func(p *peer, mid string) {
			opts := hub.PublishOptions{MID: fmt.Sprint(mid, n), From: "ann", Key: tt.name}
			p.cache.Remember("ann", "r", opts.Key, opts.MID)
			_, err := p.hub.Publish("r", "chat", "text", opts)
			require.NoError(t, err)
		}
		writer.isDown.Store(tt.away > 0)
		other.isDown.Store(true)
		other.delay.Store(int64(tt.split))
		accept(writer, "first")
		time.Sleep(tt.retry)
		other.lag.Store(int64(tt.split - tt.retry))
		accept(other, "retry")
		other.delay.Store(0)
		other.lag.Store(0)
		pass(tt.split + tt.away + time.Second)
		writer.isDown.Store(false)
		other.isDown.Store(false)
		pass(10 * time.Second)
		require.Contains(t, subscriber.view, fmt.Sprint("retry", n), tt.name)
		assert.Equal(t, tt.needsGap, slices.Contains(subscriber.told, hub.TypeGap), tt.name)
	}
}

// The first writer's memory was full, so it skipped a retry. The next writer still has that.
func testSkippedRetryCausesAGap(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	require.False(t, old.store("original", hub.PublishOptions{Key: "1"}))
	old.fillMemory()
	old.Leave(t.Context())
	mesh := startMesh(t, server, 10, 2)
	next, subscriber := mesh[1], mesh[1].subscribe()
	mesh[0].isDown.Store(true)
	next.isDown.Store(true)
	require.True(t, next.store("retry", hub.PublishOptions{Key: "1"}))
	retry, _ := next.log.PositionOf("r", "retry")
	next.log.Archived([]log.Progress{{Boot: retry.Boot, Number: retry.Number, Missed: retry.Number}})
	require.NotContains(t, subscriber.told, hub.TypeGap)

	next.isDown.Store(false)
	pass(3 * time.Second)
	assert.Contains(t, subscriber.told, hub.TypeGap)
}

// One gateway starts after the key of two copies has expired, and another one when the memory has
// only the copy without a row left.
func testNewGatewaysShowARetryOnce(t *testing.T, server *postgrestest.Conn) {
	mesh := newMesh(t, server, 0, 5)
	first, late := mesh[0], mesh[2]
	startPeers(t, nil, mesh[:3]...)
	late.delay.Store(int64(300 * time.Millisecond))
	key := hub.PublishOptions{Key: "1"}
	require.False(t, first.store("original", key))
	time.Sleep(time.Millisecond)
	require.False(t, late.store("copy", key))
	late.delay.Store(0)
	pass(dedupe.TTL)

	want := []string{"original"}
	for i, later := range [][]string{{"a"}, {"b", "c", "d"}} {
		late.mustStore(later...)
		want = append(want, later...)
		fresh := mesh[3+i]
		startPeers(t, mesh[:3+i], fresh)
		unread, _, _, err := fresh.Unread(t.Context(), "ben", []string{"r"})
		require.NoError(t, err)
		require.Equal(t, len(want), unread["r"])
		joined, _ := fresh.join(len(want))
		require.Equal(t, want, joined)
		inMemory := 0 // as for a channel without a table
		fresh.log.Backwards("r", message.Position{}, func(log.Stored) bool {
			inMemory++
			return true
		})
		require.Equal(t, len(want), inMemory)
	}
}

// A join needs the row of a message that is on its way, if its gateway has accepted a retry. That
// will hide the message when it arrives.
func testJoinGetsARowWhoseCopyIsHere(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	late.delay.Store(int64(4 * time.Second))
	key := hub.PublishOptions{Key: "1"}
	require.False(t, first.store("original", key))
	require.True(t, late.store("copy", key))
	pass(time.Second)
	joined, replay := late.join(10)
	pass(5 * time.Second)
	require.Equal(t, []string{"original"}, append(joined, drain(t, replay)...))
}

// A late gateway edits a row whose two copies are still on their way. Its memory then has a change
// of each, but hides neither.
func testJoinGetsAnEditedRowOnce(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	late := mesh[2]
	late.delay.Store(int64(6 * time.Second))
	key := hub.PublishOptions{Key: "1"}
	require.False(t, mesh[0].store("original", key))
	require.False(t, mesh[1].store("copy", key))
	require.True(t, late.alter("original", "edited"))
	pass(time.Second)
	replay := late.Resume(t.Context(), Resumption{Channel: "r", Limit: 10})
	pass(7 * time.Second)
	var messages []*hub.Event
	for more := true; more; {
		var events []*hub.Event
		events, more, _ = replay.Next(1 << 20)
		messages = append(messages, slices.DeleteFunc(events, func(e *hub.Event) bool { return e.Type != "chat" })...)
	}
	require.Equal(t, []string{"edited"}, payloadsOf(messages))
}

// New gateways know the keys of messages that don't fit into their memory. If they publish a retry
// all the same, only that channel gets a gap, and nobody gets the retry afterwards.
func testKeysOutliveTheMemory(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	require.False(t, old.store("original", hub.PublishOptions{Key: "1"}))
	require.False(t, old.alter("original", "edited"))
	old.fillMemory()
	old.Leave(t.Context())
	mesh := startMesh(t, server, 10, 2)
	other := mesh[1]
	require.Equal(t, "original", other.cache.First("ann", "r", "1"))

	subscriber, offset, elsewhere := other.subscribe(), other.Offset("r"), other.Offset("s")
	server.SQL("ALTER TABLE starling.progress ADD CONSTRAINT broken CHECK (false) NOT VALID")
	require.True(t, other.store("retry", hub.PublishOptions{Key: "1"})) // as if it had forgotten the key
	page, err := other.Page(t.Context(), Query{Channel: "r", Limit: 1, Bytes: 1000})
	require.NoError(t, err)
	require.Equal(t, []string{"edited"}, payloadsOf(page.Messages))
	server.SQL("ALTER TABLE starling.progress DROP CONSTRAINT broken")
	pass(time.Second)
	pass(time.Second)
	require.Equal(t, []string{hub.TypeGap}, subscriber.told)
	for _, p := range mesh {
		replay := p.Resume(t.Context(), Resumption{Channel: "r", After: offset, Limit: 1})
		require.False(t, replay.Recovered)
		require.Equal(t, []string{"edited"}, drain(t, replay))
		require.True(t, p.Resume(t.Context(), Resumption{Channel: "r", After: other.Offset("r")}).Recovered)
		require.True(t, p.Resume(t.Context(), Resumption{Channel: "s", After: elsewhere}).Recovered)
	}
}

// Two gateways accept the same messages. The second copies don't count towards the limit of two.
func testCopiesPushNoMessageOut(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	mesh[1].delay.Store(int64(100 * time.Millisecond))
	mesh[1].lag.Store(int64(100 * time.Millisecond))
	for i := range 4 {
		key := strconv.Itoa(i)
		for _, p := range mesh {
			opts := hub.PublishOptions{MID: p.cfg.Boot.String() + key, From: "ann", Key: key}
			p.cache.Remember("ann", "memory", key, opts.MID)
			_, err := p.hub.Publish("memory", "chat", i, opts)
			require.NoError(t, err)
		}
		pass(time.Second)
		for _, p := range mesh {
			require.Equal(t, min(i+1, 2), p.Count("memory"))
		}
	}
}

// An erased message keeps its key, also if the memory only had its edit, or nothing of it.
func testErasedKeysOutliveRestarts(t *testing.T, server *postgrestest.Conn) {
	first := startMesh(t, server, 0, 1)[0]
	require.False(t, first.store("edited", hub.PublishOptions{Key: "1"}))
	require.False(t, first.store("opened", hub.PublishOptions{Key: "2", Lease: time.Minute}))
	_, err := first.finishWith("opened", "end", message.Done)
	require.NoError(t, err)
	for i := range 10 {
		pass(time.Second)
		publish(t, first.hub, "r", "bob", strconv.Itoa(i))
	}
	require.False(t, first.alter("edited", "new"))
	pass(time.Second)
	first.Leave(t.Context())

	second := startMesh(t, server, 10, 1)[0]
	deleted, _, err := erase(t.Context(), second.History, "ann")
	require.NoError(t, err)
	require.Equal(t, 2, deleted)
	pass(time.Second)
	second.Leave(t.Context())

	third := startMesh(t, server, 20, 1)[0]
	assert.Equal(t, "edited", third.cache.First("ann", "r", "1"))
	assert.Equal(t, "opened", third.cache.First("ann", "r", "2"))
}

// A cluster that has started without its database does not know the logs of the one before. The
// next cluster cannot load their messages, but all of its gateways know the keys.
func testKeysOutliveTwoRestarts(t *testing.T, server *postgrestest.Conn) {
	first := startMesh(t, server, 0, 1)[0]
	require.False(t, first.store("original", hub.PublishOptions{Key: "1"}))
	first.Leave(t.Context())

	blind := newKeeper(t, server, 10)
	blind.isDown.Store(true)
	blind.work(2 * loadPatience)
	blind.isDown.Store(false)
	blind.publish(0, 1)
	blind.work(2 * archiveRetry)
	blind.stop()

	for _, p := range startMesh(t, server, 20, 3) {
		require.Equal(t, "original", p.cache.First("ann", "r", "1"))
	}
}

// A limit removes a message before another gateway has got it. That one still knows the key.
func testKeysReachAGatewayThatIsBehind(t *testing.T, server *postgrestest.Conn) {
	mesh := newMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	startPeers(t, nil, mesh[:2]...)
	pushOut := func(mid, key string) {
		for _, opts := range []hub.PublishOptions{{MID: mid, From: "ann", Key: key}, {MID: mid + "1"}, {MID: mid + "2"}} {
			_, err := first.hub.Publish("memory", "chat", 1, opts)
			require.NoError(t, err)
		}
	}

	late.lag.Store(int64(600 * time.Millisecond)) // so it asks for the history late
	time.AfterFunc(100*time.Millisecond, func() { pushOut("during its start", "1") })
	startPeers(t, mesh[:2], late)
	require.Equal(t, "during its start", late.cache.First("ann", "memory", "1"))

	late.lag.Store(0)
	first.tell(late, replica.Silent)
	pushOut("while it is silent", "2")
	first.tell(late, replica.Linked)
	late.tell(first, replica.Linked)
	pass(time.Second)
	require.Equal(t, "while it is silent", late.cache.First("ann", "memory", "2"))
}

// Two instances publish one row of the outbox at different times. Pages have it once.
func testOutboxRowHasOnePlace(t *testing.T, server *postgrestest.Conn) {
	const mid = "00000000-0000-4000-8000-000000000001"
	one, other := startMesh(t, server, 0, 1)[0], startMesh(t, server, 10, 1)[0]
	one.mustStore("a")
	require.False(t, one.store(mid, hub.PublishOptions{Key: mid}))
	one.mustStore("b")
	pass(time.Second)
	require.False(t, other.store(mid, hub.PublishOptions{Key: mid}))
	page, err := other.Page(t.Context(), Query{Channel: "r", Before: mid, Limit: 10, Bytes: 1000})
	require.NoError(t, err)
	require.Equal(t, []string{"a"}, payloadsOf(page.Messages))
}

// The first attempt arrives after its retry was deleted. Its subscribers learn of that, too.
func testLateCopyGetsTheChanges(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	slow, other := mesh[2], mesh[1]
	subscriber := slow.subscribe()
	other.delay.Store(int64(500 * time.Millisecond))
	key := hub.PublishOptions{Key: "1"}
	require.False(t, slow.store("original", key))
	other.cache.Remember("ann", "r", "1", "copy")
	_, err := other.hub.Publish("r", "chat", "copy", hub.PublishOptions{MID: "copy", From: "ann", Key: "1"})
	require.NoError(t, err)
	require.False(t, other.alter("copy", ""))
	require.Empty(t, slow.page())
	pass(time.Second)
	require.True(t, subscriber.view["original"].deleted)
}

// Of two gateways, one hangs. The other one stores its messages and changes, also the last ones
// before it stops, but cannot confirm that the first one has them.
func testSurvivorStoresItsMessages(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	hung, survivor := mesh[0], mesh[1]
	survivor.mustStore("old")
	hung.cutOff()
	hung.isDown.Store(true)
	survivor.isDown.Store(true)
	require.True(t, survivor.store("during an outage", hub.PublishOptions{}))
	pass(time.Minute)
	survivor.isDown.Store(false)
	require.True(t, survivor.store("new", hub.PublishOptions{}))
	require.True(t, survivor.alter("old", "edited"))
	pass(2 * time.Second)
	behind, failure := survivor.ArchiveStatus()
	require.Zero(t, behind)
	require.Nil(t, failure)
	publish(t, survivor.hub, "r", "ann", "last")
	stopping, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	survivor.Leave(stopping)
	require.Equal(t, []string{`"edited"`, `"during an outage"`, `"new"`, "1"},
		server.SQL("SELECT payload FROM starling.messages ORDER BY at"))
	require.Empty(t, server.SQL("SELECT since FROM starling.gaps"))
}

// A gateway that was given up stores its messages late. The others' subscribers get a gap, and the
// messages of a member who was erased meanwhile stay away.
func testOwnWritesUndoNoErasure(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	alone.cutOff()
	alone.isDown.Store(true)
	publish(t, alone.hub, "r", "ann", "erased")
	publish(t, alone.hub, "r", "bob", "kept")
	pass(10 * time.Second)
	_, _, err := erase(t.Context(), first.History, "ann")
	require.NoError(t, err)
	subscriber := first.subscribe()
	pass(time.Second)
	publish(t, alone.hub, "r", "ann", "afterwards")
	alone.isDown.Store(false)
	pass(5 * time.Second)
	require.Equal(t, []string{"kept", "afterwards"}, server.SQL("SELECT mid FROM starling.messages ORDER BY at"))
	require.Equal(t, []string{hub.TypeGap}, subscriber.told)
}

// An erasure that has failed halfway leaves rows, and their edits must still be stored.
func testFailedErasureLosesNoEdit(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	alone := mesh[2]
	mesh[0].mustStore("a")
	pass(time.Second)
	require.True(t, mesh[0].noteErasure(t.Context(), "ann", time.Now()))
	alone.cutOff()
	alone.alter("a", "edited")
	pass(5 * time.Second)
	require.Equal(t, []string{`"edited"`}, server.SQL("SELECT payload FROM starling.messages"))
}

// A gateway writes its own message while an erasure waits for it. The message must not vanish
// without an event.
func testSubscribersHearOfEachErasedMessage(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 2)
	archiver, sender := mesh[0], mesh[1]
	archiver.delay.Store(int64(5 * time.Second))
	publish(t, sender.hub, "r", "ann", "erased")
	for i := range 5 { // so that the first one leaves the memory once it is written
		publish(t, sender.hub, "r", "bob", fmt.Sprint("kept", i))
	}
	deleted, _, _ := erase(t.Context(), sender.History, "ann")
	require.Equal(t, 1, deleted)
}

// A message stays open while its instance runs, even outside the mesh. Afterwards, it ends.
func testOpenRowOfAnotherInstanceEnds(t *testing.T, server *postgrestest.Conn) {
	next, old := startMesh(t, server, 0, 1)[0], startMesh(t, server, 10, 1)[0]
	for mid, p := range map[string]*peer{"old": old, "next": next} {
		p.open(mid, "", time.Hour)
	}
	const states = "SELECT payload->>'state' FROM starling.messages ORDER BY mid"
	pass(time.Minute)
	require.Equal(t, []string{"open", "open"}, server.SQL(states))
	old.Leave(t.Context())
	old.isDown.Store(true)
	pass(time.Minute)
	require.Equal(t, []string{"open", "lost"}, server.SQL(states))
	require.Equal(t, []string{"next"}, server.SQL("SELECT mid FROM starling.openings"))
}

func (p *peer) open(mid, key string, lease time.Duration) {
	p.t.Helper()
	opts := hub.PublishOptions{MID: mid, Key: key, Lease: lease}
	_, err := p.hub.Publish("r", "answer", json.RawMessage(`{"state":"open"}`), opts)
	require.NoError(p.t, err)
	pass(time.Second)
}

func (p *peer) finishWith(mid, text string, state message.State) (Grown, error) {
	a := &Addition{Channel: "r", MID: mid, End: state, Bytes: 1000}
	if text != "" {
		a.Items = []json.RawMessage{json.RawMessage(strconv.Quote(text))}
	}
	return p.Grow(p.t.Context(), a)
}

const endOfRow = "SELECT concat(payload->>'state', payload->'items') FROM starling.messages"

// An opening and its retry reach two instances. The first one is lost, but its row gets the end
// from the writer of the second.
func testTheWritersEndWins(t *testing.T, server *postgrestest.Conn) {
	old, next := startMesh(t, server, 0, 1)[0], startMesh(t, server, 10, 1)[0]
	old.open("original", "1", 5*time.Second)
	next.open("copy", "1", time.Minute)
	owner, _, err := next.KeyOwner(t.Context(), "r", "copy")
	require.NoError(t, err)
	require.Equal(t, "original", owner)
	pass(10 * time.Second)
	grown, err := next.finishWith("copy", "text", message.Done)
	require.NoError(t, err)
	require.Equal(t, Grown{State: message.Done, Length: 1}, grown)
	require.Equal(t, []string{`done["text"]`}, server.SQL(endOfRow))
}

// A new instance loads the open messages of the old one. It replaces no end, and waits for writers
// that it cannot see. So does the old one, however long the overlap is.
func testOverlapLosesNoOpenMessage(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	for _, mid := range []string{"dead", "early", "last", "late", "moved"} {
		old.open(mid, "", 10*time.Second)
		_, err := old.finishWith(mid, "text", "")
		require.NoError(t, err)
	}
	next := startMesh(t, server, 10, 1)[0]
	finish := func(p *peer, mid string) {
		grown, err := p.finishWith(mid, "text", message.Done)
		require.NoError(t, err)
		require.Equal(t, message.Done, grown.State, mid)
	}
	finish(old, "early")
	old.open("unknown", "", time.Hour)
	_, err := next.finishWith("unknown", "", message.Stopped)
	require.ErrorIs(t, err, ErrBehind, "pages list it")
	pass(30 * time.Second)
	finish(old, "late")
	finish(old, "unknown")
	for range 120 {
		for mid, p := range map[string]*peer{"last": old, "moved": next} {
			_, err := p.finishWith(mid, "text", "")
			require.NoError(t, err)
		}
		pass(time.Second)
	}
	finish(next, "moved")
	pass(time.Second)
	old.Leave(t.Context())
	old.isDown.Store(true)
	pass(5 * time.Second)
	finish(next, "last")
	pass(10 * time.Second)
	done := `done["text"]`
	require.Equal(t, []string{`lost[]`, done, done, done, done, done}, server.SQL(endOfRow+" ORDER BY mid"))
	require.EqualValues(t, 6, old.ends.Load()+next.ends.Load())
	_, anyOpen := next.log.Lost()
	require.False(t, anyOpen)
}

// Answers that were opened on the old instance after the new one had started continue on any of the
// new gateways, during the overlap and after it. Their writers append the text again.
func testAnswerMovesToTheNewInstance(t *testing.T, server *postgrestest.Conn) {
	old, next := startMesh(t, server, 0, 1)[0], startMesh(t, server, 10, 2)
	grow := func(p *peer, mid string, at int, text string, end message.State) Grown {
		items := []json.RawMessage{json.RawMessage(strconv.Quote(text))}
		grown, err := p.Grow(t.Context(), &Addition{Channel: "r", MID: mid, At: at, Items: items, End: end, Bytes: 1000})
		require.NoError(t, err)
		return grown
	}
	move := func(mid string) {
		require.Equal(t, Grown{State: message.Open}, grow(next[0], mid, 1, "two", message.Done))
		require.Equal(t, Grown{State: message.Open, Length: 1}, grow(next[0], mid, 0, "one ", ""))
	}
	for _, mid := range []string{"abandoned", "after", "during", "stopped"} {
		old.open(mid, "", 10*time.Second)
		grow(old, mid, 0, "one ", "")
	}
	move("abandoned")
	move("during")
	move("stopped")
	require.Contains(t, next[0].page(), `{"state":"open","items":["one "]}`)
	require.Equal(t, Grown{State: message.Done, Length: 2}, grow(next[1], "during", 1, "two", message.Done))
	_, err := next[0].finishWith("stopped", "", message.Stopped)
	require.NoError(t, err)
	old.Leave(t.Context())
	old.isDown.Store(true)
	pass(5 * time.Second)
	move("after")
	require.Equal(t, Grown{State: message.Done, Length: 2}, grow(next[0], "after", 1, "two", message.Done))
	pass(time.Minute)
	want := []string{`lost["one "]`, `done["one two"]`, `done["one two"]`, `stopped["one "]`}
	require.Equal(t, want, server.SQL(endOfRow+" ORDER BY mid"))
	require.EqualValues(t, 4, old.ends.Load()+next[0].ends.Load()+next[1].ends.Load())
	for _, p := range next {
		_, anyOpen := p.log.Lost()
		require.False(t, anyOpen)
	}
}

// A gateway that is cut off stores an end, and an opening whose retry is written elsewhere. The
// others declare neither lost.
func testLostReplacesNoEnd(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	alone.open("ended", "", 5*time.Second)
	alone.cutOff()
	alone.open("original", "1", time.Hour)
	_, err := alone.finishWith("ended", "text", message.Done)
	require.NoError(t, err)
	pass(2 * time.Second)
	first.open("copy", "1", time.Hour)
	pass(time.Minute)
	require.Zero(t, first.ends.Load()+mesh[1].ends.Load())
	_, err = first.finishWith("copy", "text", message.Done)
	require.NoError(t, err)
	pass(time.Minute)
	require.Equal(t, []string{`done["text"]`, `done["text"]`}, server.SQL(endOfRow))
	require.EqualValues(t, 1, first.ends.Load()+mesh[1].ends.Load())
}

// A reader stops an answer at a gateway that is cut off, after it has ended at the others.
func testLateStopReplacesNoEnd(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	first.open("m", "", time.Minute)
	alone.cutOff()
	pass(10 * time.Second)
	grown, err := first.finishWith("m", "text", message.Done)
	require.NoError(t, err)
	require.False(t, grown.Partial)

	alone.isDown.Store(true)
	_, err = alone.finishWith("m", "", message.Stopped)
	require.ErrorIs(t, err, ErrDatabase)
	alone.isDown.Store(false)
	grown, err = alone.finishWith("m", "", message.Stopped)
	require.NoError(t, err)
	require.Equal(t, message.Done, grown.State)
	pass(5 * time.Second)
	require.Equal(t, []string{`done["text"]`}, server.SQL(endOfRow))

	require.False(t, alone.Refuses("r"))
	(*host)(alone.History).GivenUp()
	require.True(t, alone.Refuses("r"), "it could store no more messages")
}

// After an overlapping deployment, the new gateways recognize retries of the old one's messages.
func testKeysOfAnotherInstance(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	next := startMesh(t, server, 10, 2)
	require.False(t, old.store("original", hub.PublishOptions{Key: "1"}))
	old.Leave(t.Context())
	pass(3 * time.Second)
	require.Equal(t, "original", next[1].cache.First("ann", "r", "1"))
}

// The new gateways also learn these keys if their first attempts to load them fail.
func testKeysOfAnotherInstanceAreLoadedAgain(t *testing.T, server *postgrestest.Conn) {
	old := startMesh(t, server, 0, 1)[0]
	next := startMesh(t, server, 10, 2)
	require.False(t, old.store("original", hub.PublishOptions{Key: "1"}))
	old.Leave(t.Context())
	server.SQL("ALTER TABLE starling.gaps RENAME TO hidden") // loading reads this table
	pass(10 * time.Second)
	require.Empty(t, next[1].cache.First("ann", "r", "1"))
	server.SQL("ALTER TABLE starling.hidden RENAME TO gaps")
	pass(3 * time.Second)
	require.Equal(t, "original", next[1].cache.First("ann", "r", "1"))
}

// Copies reach the database after their keys have expired, or were used again. They get no rows. A
// key expires with its row's time.
func testCopyOutlastsItsKey(t *testing.T, server *postgrestest.Conn) {
	late, other := startMesh(t, server, 0, 1)[0], startMesh(t, server, 10, 1)[0]
	late.isDown.Store(true)
	keys := map[string]string{"short": "1", "long": dedupe.WithBody(strings.Repeat("k", 200), "body"), "reused": "2"}
	for name, key := range keys {
		require.True(t, late.store("copy of "+name, hub.PublishOptions{Key: key}))
		require.False(t, other.store(name, hub.PublishOptions{Key: key}))
	}
	require.True(t, late.store("new", hub.PublishOptions{Key: "3"}))
	pass(dedupe.TTL)
	require.False(t, other.store("again", hub.PublishOptions{Key: "2"}))
	server.SQL("DELETE FROM starling.keys WHERE mid <> 'again'") // as gateways do a little later
	late.isDown.Store(false)
	pass(2 * time.Second)
	const rows = "SELECT mid FROM starling.messages ORDER BY mid"
	require.Equal(t, []string{"again", "long", "new", "reused", "short"}, server.SQL(rows))

	server.SQL("UPDATE starling.messages SET at = at - interval '2 minutes' WHERE mid = 'again'")
	require.False(t, other.store("third", hub.PublishOptions{Key: "2"}))
	require.Contains(t, server.SQL(rows), "third")
}

// A client has a message of the other instance from the table. Its retry is no second message.
func testRetryOfAListedRow(t *testing.T, server *postgrestest.Conn) {
	old, next := startMesh(t, server, 0, 1)[0], startMesh(t, server, 10, 1)[0]
	require.False(t, old.store("original", hub.PublishOptions{Key: "1"}))
	joined, _ := next.join(10)
	require.Equal(t, []string{"original"}, joined)
	require.Equal(t, "original", next.cache.First("ann", "r", "1"))
}

// A row can also be ahead of the memory while a gateway has no reason to suspect that.
func testRetryOfARowThatIsAhead(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, late := mesh[0], mesh[2]
	late.delay.Store(int64(500 * time.Millisecond))
	require.False(t, first.store("original", hub.PublishOptions{Key: "1"}))
	late.join(10)
	require.Equal(t, "original", late.cache.First("ann", "r", "1"))
}

// Gateways that are cut off store a deletion and a message before they are given up, and nothing
// afterwards. The others notice both.
func testEarlyOwnWritesCauseAGap(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 5)
	first, one, other := mesh[0], mesh[3], mesh[4]
	first.mustStore("a", "secret")
	pass(time.Second)
	subscriber := mesh[1].subscribe()
	one.cutOff()
	require.True(t, one.alter("secret", ""))
	pass(15 * time.Second)
	require.Equal(t, []string{hub.TypeGap}, subscriber.told)
	joined, _ := mesh[1].join(1)
	require.Equal(t, []string{"a"}, joined)

	first.mustStore("b")
	subscriber.told = nil
	other.cutOff()
	require.True(t, other.store("c", hub.PublishOptions{}))
	pass(15 * time.Second)
	require.Equal(t, []string{hub.TypeGap}, subscriber.told)

	subscriber.told = nil
	first.isDown.Store(true)
	pass(5 * time.Second)
	require.Empty(t, subscriber.told, "the next archiver finds nothing new")
	require.True(t, mesh[1].Resume(t.Context(), Resumption{Channel: "r", After: mesh[1].Offset("r")}).Recovered)
}

// The messages have left the memory, but their keys have not expired yet.
func TestNewGatewayLearnsKeysDespiteASmallMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count = 10_000
		c := newCluster(t)
		c.messages = 2
		old := c.start()
		for i := range count {
			id := strconv.Itoa(i)
			_, err := old.hub.Publish("r", "chat", i, hub.PublishOptions{MID: id, From: "ann", Key: "key" + id})
			require.NoError(t, err)
		}
		fresh := c.start()
		old.History.keys.publishes.LinkChanged(fresh.gateway, replica.Linked)
		old.History.keys.publishes.Leave(t.Context()) // sends all of them
		c.settle()
		require.Zero(t, count-len(fresh.keys), "missing keys")
	})
}
