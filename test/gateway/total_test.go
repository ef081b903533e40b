package gateway_test

import (
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

type backendInbox struct {
	Entries []struct{ Channel string }
	Unread  int
	Next    string
}

func (p *peer) total() int {
	p.t.Helper()
	return p.inbox(`{"channels":[],"total":true}`).Unread
}

// requireTotal checks the total that a connection of Ann gets, and the one that a backend gets.
func (r *roomsTest) requireTotal(ann *peer, want int) {
	r.t.Helper()
	var got backendInbox
	r.gws[0].retried("GET", "/v1/members/ann/inbox?limit=1", "").ok(&got)
	require.Equal(r.t, want, got.Unread)
	eventually(r.t, func() bool { return ann.total() == want }, "the next total")
}

func TestTheTotalCoversAllPages(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, func(c *gateway.Config, _ *gateway.Options) {
		keys := fmt.Sprintf("shop %s\nbilling %s history chat:60*\n", shopKey, billingKey)
		configure(c, "auth.apiKeysSecretRef="+secretWith(t, c, keys))
	})
	r.db.SQL(`INSERT INTO starling.memberships SELECT 'chat:' || n, 'ann' FROM generate_series(1, 600) n`)
	store := func(name, channel, sender string, count int) {
		r.db.SQL(fmt.Sprintf(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
			SELECT '%s' || n, 'chat:' || %s, now() - interval '1 hour', 0, n, 'chat', '%s', '1', 0
			FROM generate_series(1, %d) n`, name, channel, sender, count))
	}
	store("a", "n", "ben", 700)
	store("b", "n", "ann", 600)
	store("c", "1", "ben", 150)
	ann := r.connect(0, "ann")
	r.requireTotal(ann, 599+100)

	var first, second backendInbox
	limited := []string{"Authorization", "Bearer " + billingKey}
	r.gws[0].retried("GET", "/v1/members/ann/inbox?limit=1", "", limited...).ok(&first)
	r.gws[0].retried("GET", "/v1/members/ann/inbox?cursor="+first.Next, "", limited...).ok(&second)
	require.ElementsMatch(t, []struct{ Channel string }{{"chat:60"}, {"chat:600"}}, append(first.Entries, second.Entries...))
	require.Equal(t, []int{2, 0}, []int{first.Unread, second.Unread}, "only the first page has the total")
	r.gws[0].api("GET", "/v1/members/ann/inbox?cursor=x", "").problem(http.StatusBadRequest, "bad_request")

	result[any](t, ann.ask("read", `{"channel":"chat:1","mid":"c140"}`))
	r.requireTotal(ann, 599+10)
	store("d", "n", "ben", 600)
	ann.inbox(`{}`) // no event names what the test has inserted
	r.requireTotal(ann, protocol.MaxTotal)
	for _, channel := range []string{"chat:1", "chat:10", "chat:100"} {
		result[any](t, ann.ask("membership", `{"channel":%q,"muted":true}`, channel))
		ann.awaitEntry(channel)
		require.Equal(t, protocol.MaxTotal, ann.total(), "rooms that were not counted take its place")
	}

	top := ann.inbox(`{"limit":3}`).Channels
	for _, e := range top[:2] {
		result[any](t, ann.ask("membership", `{"channel":%q,"hidden":true}`, e.Channel))
	}
	require.Equal(t, top[2:], ann.inbox(`{"limit":1}`).Channels, "hidden rooms don't use up a page")
}

func TestAMessageOnlyRecountsItsRoom(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t, "fsync=off", "shared_preload_libraries=pg_stat_statements", "pg_stat_statements.track=all")
	r := startRoomsOn(t, db.Database, 1)
	r.db.SQL(`CREATE EXTENSION pg_stat_statements;
		INSERT INTO starling.memberships SELECT 'chat:' || n, 'ann' FROM generate_series(1, 500) n`)
	r.setMember("chat:2", "ann", `{"muted":true}`)
	r.awaitChanges()
	ann := r.connect(0, "ann")
	blocksForTotal := func(want int) int {
		t.Helper()
		r.db.SQL("SELECT pg_stat_statements_reset()")
		require.Equal(t, want, ann.total())
		blocks, err := strconv.Atoi(r.db.SQL(`SELECT coalesce(sum(shared_blks_hit + shared_blks_read), 0)
			FROM pg_stat_statements WHERE query ~ 'NOT muted'`)[0])
		require.NoError(t, err)
		return blocks
	}
	all := blocksForTotal(0)
	require.Greater(t, all, 500)
	for _, step := range []struct {
		channel string
		total   int
	}{{"chat:1", 1}, {"chat:2", 1}, {"chat:1", 2}} {
		r.post(step.channel, "ben", "hi")
		ann.awaitEntry(step.channel)
		require.Less(t, blocksForTotal(step.total), all/10, step.channel)
	}
}

func TestABackendSortsAndCountsALargeInboxOnce(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t, "fsync=off", "shared_preload_libraries=pg_stat_statements", "pg_stat_statements.track=all")
	r := startRoomsOn(t, db.Database, 1)
	r.db.SQL(`CREATE EXTENSION pg_stat_statements;
		INSERT INTO starling.memberships SELECT 'chat:' || n, 'ann' FROM generate_series(1, 1000) n`)
	blocksForPage := func(cursor string) (blocks int, next string) {
		r.db.SQL("SELECT pg_stat_statements_reset()")
		var page backendInbox
		r.gws[0].retried("GET", "/v1/members/ann/inbox?limit=10&cursor="+cursor, "").ok(&page)
		require.Len(t, page.Entries, 10)
		blocks, err := strconv.Atoi(r.db.SQL(`SELECT sum(shared_blks_hit + shared_blks_read)
			FROM pg_stat_statements WHERE query ~ 'memberships'`)[0])
		require.NoError(t, err)
		return blocks, page.Next
	}
	first, next := blocksForPage("")
	second, next := blocksForPage(next)
	third, _ := blocksForPage(next) // the ranking may have expired on a slow machine
	require.Less(t, min(second, third), first/10)
}

func TestAnInboxLearnsWhatWasReadOnAnOverlappingInstance(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann")
	mid := r.post("chat:1", "ben", "hi")
	old, phone := r.gws[0], r.connect(0, "ann")
	r.start(1)
	time.Sleep(6 * time.Second) // the start of an overlap also makes inboxes reload
	laptop := r.connect(0, "ann")
	require.Equal(t, 1, laptop.total())
	result[any](t, phone.ask("read", `{"channel":"chat:1","mid":%q}`, mid))
	old.Stop()
	eventually(t, func() bool {
		laptop.await(protocol.TypeInbox)
		return laptop.total() == 0
	}, "an event, and the new total")
}

func TestJoinsAndPagesDoNotWaitForATotal(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann")
	r.post("chat:1", "ben", "hi")
	ann := r.gws[0].dialRaw("answers=unordered", bearer(r.sign(jwt.MapClaims{"sub": "ann"})))
	ann.expect("welcome")
	ann.inbox(`{}`)
	blocker := postgrestest.Connect(t, r.db.URL())
	blocker.SQL("BEGIN; LOCK starling.reads") // only the total needs it
	for _, request := range []string{"join", "history"} {
		// On a busy machine, the total can time out first.
		eventually(t, func() bool {
			ann.say(`{"type":"inbox","id":1,"payload":{"channels":[],"total":true}}`)
			ann.say(`{"type":%q,"id":2,"payload":{"channel":"chat:1","limit":10}}`, request)
			first, second := ann.reply(), ann.reply()
			return string(first.ID) == "2" && first.Type == "reply" && second.Type == "error"
		}, request)
	}
	blocker.SQL("COMMIT")
	require.Equal(t, 1, ann.total())
}

func TestMembersMuteAndHideRoomsOnAllDevices(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	r.setMember("chat:1", "ann", `{"data":{"title":"Launch"}}`)
	r.awaitChanges()
	mid := r.post("chat:1", "ben", "hi")
	laptop, phone := r.connect(0, "ann"), r.connect(1, "ann")
	require.JSONEq(t, `{"title":"Launch"}`, string(phone.inbox(`{}`).Channels[0].Data))
	require.Equal(t, "not_found", laptop.ask("membership", `{"channel":"chat:2","muted":true}`).get(t, "code"))
	require.Equal(t, "bad_request", laptop.ask("membership", `{"channel":"chat:1","role":"moderator"}`).get(t, "code"))

	result[any](t, laptop.ask("membership", `{"channel":"chat:1","muted":true}`))
	require.Equal(t, []string{`chat:1 1 ben "hi"`}, phone.awaitEntry("chat:1"))
	require.True(t, phone.inbox(`{}`).Channels[0].Muted)
	r.requireTotal(phone, 0)

	result[any](t, laptop.ask("membership", `{"channel":"chat:1","muted":false,"hidden":true}`))
	require.Empty(t, phone.awaitEntry("chat:1"))
	r.gws[0].retried("POST", "/v1/channels/chat:1/publish", fmt.Sprintf(`{"type":"like","about":%q}`, mid)).ok(new(any))
	require.True(t, phone.inbox(`{"hidden":true}`).Channels[0].Hidden)
	r.requireTotal(phone, 0)

	mid = r.post("chat:1", "ben", "again")
	eventually(t, func() bool { return len(phone.awaitEntry("chat:1")) == 1 }, "the room returns")
	require.Equal(t, 2, phone.total(), "after an event, the total is new")
	r.gws[0].retried("DELETE", "/v1/channels/chat:1/messages/"+mid, "").ok(new(any))
	require.Len(t, phone.inbox(`{}`).Channels, 1, "it stays")
}

func TestANewMemberCanStartWithNothingUnread(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	first := r.post("chat:1", "ben", "first")
	for range 7 { // more than the memory keeps
		r.post("chat:1", "ben", "old")
	}
	eventually(t, func() bool { return !r.gws[0].store("chat:1", 0) }, "all are stored")
	r.setMember("chat:1", "ann", `{"caughtUp":true}`)
	ann := r.connect(0, "ann")
	requireUnread := func(want int) {
		t.Helper()
		eventually(t, func() bool { return ann.inbox(`{}`).Channels[0].Unread == want }, "the entry")
		require.Equal(t, want, result[protocol.UnreadReply](t, ann.ask("unread", `{"channels":["chat:1"]}`)).Unread["chat:1"])
		r.requireTotal(ann, want)
	}
	requireUnread(0)
	list := result[protocol.MembershipsReply](t, ann.ask("memberships", `{"channel":"chat:1"}`))
	require.Empty(t, list.Memberships[0].Read, "she has seen nothing")

	last := r.post("chat:1", "ben", "new")
	r.setMember("chat:1", "ann", `{"caughtUp":true}`)
	result[any](t, ann.ask("read", `{"channel":"chat:1","mid":%q}`, first))
	requireUnread(1)
	result[any](t, ann.ask("read", `{"channel":"chat:1","mid":%q}`, last))
	requireUnread(0)
}
