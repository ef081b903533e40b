package gateway_test

import (
	"flag"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/protocol"
)

type backendInbox struct {
	Entries []struct{ Channel string }
	Unread  int
	Next    string
}

// requireTotal checks the total that a connection of Ann gets, and the one that a backend gets.
func (r *roomsTest) requireTotal(ann *peer, want int) {
	r.t.Helper()
	var got backendInbox
	r.gws[0].retried("GET", "/v1/members/ann/inbox?limit=1", "").ok(&got)
	require.Equal(r.t, want, got.Unread)
	eventually(r.t, func() bool { return ann.inbox(`{"channels":[],"total":true}`).Unread == want }, "the next total")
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
	require.Equal(t, 2, first.Unread)
	r.gws[0].api("GET", "/v1/members/ann/inbox?cursor=x", "").problem(http.StatusBadRequest, "bad_request")

	result[any](t, ann.ask("read", `{"channel":"chat:1","mid":"c140"}`))
	r.requireTotal(ann, 599+10)
	store("d", "n", "ben", 600)
	r.requireTotal(ann, protocol.MaxTotal)

	top := ann.inbox(`{"limit":3}`).Channels
	for _, e := range top[:2] {
		result[any](t, ann.ask("membership", `{"channel":%q,"hidden":true}`, e.Channel))
	}
	require.Equal(t, top[2:], ann.inbox(`{"limit":1}`).Channels, "hidden rooms don't use up a page")
}

var storedMessages = flag.Int("stored-messages", 0, "time the total of 5,000 rooms, with this many stored messages")

// Each room has an equal share of the messages, spread over the table. Few are unread, so the total
// cannot stop early.
func TestTheTotalOfTheLargestInbox(t *testing.T) {
	const rooms, step = 5000, 50_000
	if *storedMessages < step {
		t.Skip("a measurement: run it with -stored-messages 10000000")
	}
	r := startRooms(t, 1)
	stored := 0
	for ; stored < *storedMessages; stored += step {
		r.db.SQL(fmt.Sprintf(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
			SELECT n, 'chat:' || n %% %d, now() - interval '1 day' + n * interval '1 ms', 0, n, 'chat', 'ben', '"hello"', 0
			FROM generate_series(%d, %d) n`, rooms, stored+1, stored+step))
	}
	r.db.SQL(fmt.Sprintf(`INSERT INTO starling.reads SELECT 'ann', channel, mid, at, boot, number
			FROM starling.messages ORDER BY at DESC OFFSET 900 LIMIT %d;
		INSERT INTO starling.memberships SELECT channel, member FROM starling.reads`, rooms))
	ann := r.connect(0, "ann")
	ann.inbox(`{}`)
	times := make([]time.Duration, 21)
	for i := range times {
		time.Sleep(time.Second) // or the gateway would repeat its last total
		begin := time.Now()
		require.Equal(t, 900, ann.inbox(`{"channels":[],"total":true}`).Unread)
		times[i] = time.Since(begin)
	}
	slices.Sort(times)
	t.Logf("fastest %v, median %v, slowest %v", times[0], times[len(times)/2], times[len(times)-1])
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
	require.Equal(t, 2, phone.inbox(`{"channels":[],"total":true}`).Unread, "after an event, the total is new")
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
