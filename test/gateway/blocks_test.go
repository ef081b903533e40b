package gateway_test

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// withBlocks has the rules of "starling init" in "chat:*". "quiet:*" has no blocks, and "open:*" is
// for everybody with a token.
func withBlocks(c *gateway.Config, _ *gateway.Options) {
	configure(c, `history.rules=[{channels: ["chat:*", "open:*"], keep: 720h, shareReads: true, notify: true, files: true,
			blocks: true}, {channels: ["quiet:*"], keep: 720h, shareReads: true, notify: true}]`,
		`auth.rules=[{channels: ["chat:*", "quiet:*"], allow: [join, presence, history], to: {type: Membership}},
			{channels: ["chat:*", "quiet:*"], allow: [publish, typing], to: {type: Membership, roles: [member, moderator]}},
			{channels: ["chat:*", "quiet:*"], allow: [delete], to: {type: Membership, roles: [moderator]}},
			{channels: ["open:*"], allow: [join, presence, history, publish, typing, edit]}]`)
}

// confirmed repeats a request of the HTTP API until all gateways have confirmed it.
func (r *roomsTest) confirmed(method, path string) {
	r.t.Helper()
	eventually(r.t, func() bool {
		var answer struct{ Partial bool }
		r.gws[0].retried(method, path, "").ok(&answer)
		return !answer.Partial
	}, "a confirmed change")
}

func (r *roomsTest) setBlock(member, other string, blocked bool) {
	r.t.Helper()
	r.confirmed(map[bool]string{true: "PUT", false: "DELETE"}[blocked], "/v1/members/"+member+"/blocks/"+other)
}

// blocks lists all pages of the member's blocks.
func (p *peer) blocks(limit int) (members []string) {
	p.t.Helper()
	for cursor := "null"; cursor != `""`; {
		page := result[protocol.BlocksReply](p.t, p.ask("blocks", `{"limit":%d,"cursor":%s}`, limit, cursor))
		for _, b := range page.Blocks {
			members = append(members, b.Member)
		}
		cursor = fmt.Sprintf("%q", page.Next)
	}
	return members
}

// The parts share their gateways, and each has its own members.
func TestBlocks(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withBlocks)
	testAClosedRoom(r)
	testBlocksAndTokens(r)
	testBlocksEndMentions(r)
	testListsOfBlocks(r)
	testPortableBlocks(r)
}

func testAClosedRoom(r *roomsTest) {
	t := r.t
	const room = `"channel":"chat:1"`
	r.add("chat:1", "ann", "ben")
	ann, ben := r.connect(0, "ann"), &recorder{peer: r.connect(1, "ben")}
	ben.followsRoles = true
	result[any](t, ann.ask("join", `{%s}`, room))
	result[any](t, ben.ask("join", `{%s}`, room))
	hers, his := ann.publish("chat:1", "no"), ben.publish("chat:1", "please")

	r.setBlock("ann", "ben", true)
	require.JSONEq(t, `{"channel":"chat:1","allow":["join","presence","history","deleteOwn"]}`,
		string(ben.until("starling:allowed").Payload))
	require.Equal(t, []any{"ben"}, ben.await("presence:snapshot").get(t, "members"))
	ben.received = nil
	for p, own := range map[*peer]string{ann: hers, ben.peer: his, r.connect(0, "ben"): his} {
		for _, request := range [][2]string{
			{"edit", `"mid":"` + own + `","payload":1`},
			{"stop", `"mid":"` + own + `"`},
			{"upload", `"name":"a","size":1`},
		} {
			require.Equal(t, `permission denied in channel "chat:1": this member cannot write there`,
				p.ask(request[0], `{%s,%s}`, room, request[1]).get(t, "message"), request)
		}
	}
	for _, p := range []*peer{ann, ben.peer} {
		for _, request := range [][2]string{
			{"publish", `"type":"chat"`},
			{"publish", `"type":"reaction","about":"` + hers + `"`},
			{"publish", `"type":"cursor","store":false`},
			{"typing", `"typing":true`},
		} {
			require.Equal(t, "forbidden", p.ask(request[0], `{%s,%s}`, room, request[1]).get(t, "code"), request)
		}
		require.Len(t, p.ask("history", `{%s}`, room).get(t, "messages"), 2)
	}

	result[any](t, ann.ask("read", `{%s,"mid":%q}`, room, his))
	result[any](t, ann.ask("update", `{%s,"data":"away"}`, room))
	eventually(t, func() bool { return r.gws[1].Hub().DataOf("chat:1", []string{"ann"})["ann"] != "" }, "her data")
	require.Equal(t, []any{"ben"}, ben.try("presence", `{`+room+`}`).get(t, "members"))
	require.NotContains(t, string(ben.try("memberships", `{`+room+`}`).Payload), `"read"`)
	require.Equal(t, []any{"ben"}, r.connect(0, "ben").ask("presence", `{%s}`, room).get(t, "members"), "without a join")
	require.NotContains(t, r.stream("ben", "", "starling:joined"), `"ann"`)
	r.post("chat:1", "shop", "a backend still publishes")
	ben.until("still publishes")
	for _, frame := range ben.received {
		require.NotRegexp(t, `presence:|starling:seen|block`, frame)
	}
	require.Equal(t, "forbidden", ben.ask("delete", `{%s,"mid":%q}`, room, hers).get(t, "code"))
	result[any](t, ben.ask("delete", `{%s,"mid":%q}`, room, his))

	r.setBlock("ann", "ben", false)
	snapshot := ben.await("presence:snapshot")
	require.ElementsMatch(t, []any{"ann", "ben"}, snapshot.get(t, "members"))
	require.Equal(t, map[string]any{"ann": "away"}, snapshot.get(t, "data"))
	require.Contains(t, string(ben.ask("memberships", `{%s}`, room).Payload), `"read":"`+his)
	ben.publish("chat:1", "thanks")
}

func testBlocksAndTokens(r *roomsTest) {
	t := r.t
	r.add("open:1", "cid", "dora")
	cid, moderator := r.connect(1, "cid"), r.connect(0, "mo")
	result[any](t, cid.ask("join", `{"channel":"open:1"}`))
	mid := cid.publish("open:1", "rude")
	r.setBlock("dora", "cid", true)
	require.Equal(t, "forbidden", cid.ask("publish", `{"channel":"open:1","type":"chat"}`).get(t, "code"))
	const edit = `{"channel":"open:1","mid":%q,"payload":1}`
	require.Equal(t, "forbidden", r.connect(0, "cid").ask("edit", edit, mid).get(t, "code"), "without a join")
	require.NotContains(t, r.connect(0, "cid").ask("join", `{"channel":"open:1"}`).get(t, "allow"), "publish")
	result[any](t, moderator.ask("delete", `{"channel":"open:1","mid":%q}`, mid))

	// More join than a gateway handles together.
	r.db.SQL("SELECT starling.add_member('open:1', 'crowd' || n) FROM generate_series(1, 1100) n")
	eventually(t, func() bool {
		return cid.ask("typing", `{"channel":"open:1","typing":false}`).Type != "error"
	}, "the room to open")
}

func testBlocksEndMentions(r *roomsTest) {
	t := r.t
	const atEve = `{"text":"@Eve","mentions":[{"id":"eve"}]}`
	r.add("chat:2", "eve", "ben", "fay")
	r.add("quiet:2", "eve", "ben", "fay")
	eve := r.connect(1, "eve")
	earlier := r.write("chat:2", "", atEve)
	require.Equal(t, "chat:2 1", eve.mentionInbox().badges())
	r.setBlock("eve", "ben", true)
	eve.awaitBadges("")
	r.write("chat:2", earlier, atEve)
	elsewhere := r.write("quiet:2", "", atEve)
	require.Equal(t, []string{elsewhere + "*"}, eve.mentions(10), "only in the room without blocks")
	for channel, ignores := range map[string]bool{"chat:2": false, "quiet:2": true} {
		entry := r.connect(0, "eve").ask("inbox", `{"channels":[%q]}`, channel).Payload
		require.Equal(t, ignores, bytes.Contains(entry, []byte(`"ignoresBlocks":true`)), string(entry))
	}
	r.setBlock("eve", "ben", false)
	later := r.write("chat:2", "", atEve)
	require.Equal(t, []string{later + "*", elsewhere + "*"}, eve.mentions(10))
}

func testListsOfBlocks(r *roomsTest) {
	t := r.t
	laptop, phone, hal := r.connect(0, "gil"), r.connect(1, "gil"), r.connect(1, "hal")
	require.Empty(t, phone.blocks(1000))
	require.Empty(t, hal.blocks(1000))
	for _, other := range []string{"ivy", "hal", "hal"} {
		result[any](t, laptop.ask("block", `{"member":%q,"blocked":true}`, other))
	}
	phone.await("starling:blocks")
	require.Equal(t, []string{"hal", "ivy"}, phone.blocks(1))
	require.Empty(t, hal.pending(), "he hears of nothing")
	require.Empty(t, hal.blocks(1000))
	var page protocol.BlocksReply
	r.gws[1].retried("GET", "/v1/members/gil/blocks?limit=1", "").ok(&page)
	r.gws[1].retried("GET", "/v1/members/gil/blocks?cursor="+page.Next, "").ok(&page)
	require.Equal(t, "ivy", page.Blocks[0].Member)

	r.db.SQL(`INSERT INTO starling.blocks VALUES ('hal', 'leaver')`)
	r.deleteMember("leaver")
	hal.await("starling:blocks") // or his page and his device would keep the name
	require.Empty(t, hal.blocks(1000))

	r.db.SQL(`INSERT INTO starling.blocks SELECT 'gil', n FROM generate_series(3, 1000) n`)
	for payload, want := range map[string]string{
		`{"member":"jo","blocked":true}`:  "has reached the limit of 1000 blocks",
		`{"member":"gil","blocked":true}`: "cannot block themselves",
		`{"member":"jo"}`:                 "payload.blocked is missing",
		`{"member":"","blocked":false}`:   "payload.member",
	} {
		refusal := laptop.ask("block", "%s", payload)
		require.Equal(t, "bad_request", refusal.get(t, "code"), payload)
		require.Contains(t, refusal.get(t, "message"), want)
	}
	require.Equal(t, http.StatusBadRequest, r.gws[0].retried("PUT", "/v1/members/gil/blocks/jo", "").Status)
	result[any](t, laptop.ask("block", `{"member":"hal","blocked":true}`)) // a retry at the limit
	require.Len(t, phone.blocks(1000), 1000)
	require.Len(t, r.exported(shopKey, "member=gil", nil), 1000)
	require.Empty(t, r.exported(shopKey, "member=hal", nil), "a person's export does not say who has blocked them")
}

func testPortableBlocks(r *roomsTest) {
	t := r.t
	r.add("chat:3", "kim", "lee")
	lee := r.connect(1, "lee")
	lee.followsRoles = true
	result[any](t, lee.ask("join", `{"channel":"chat:3"}`))
	r.setBlock("kim", "forgiven", true)
	r.setBlock("kim", "forgiven", false)
	r.db.SQL(`INSERT INTO starling.blocks SELECT 'full', n FROM generate_series(1, 1000) n`)
	const block = `{"kind":"block","member":"kim","other":"lee","name":"Lee","since":"2024-03-04T09:30:00Z"}`
	var got portable.Result
	r.gws[0].retried("POST", "/v1/import", `{"lines":[`+block+`,`+block+`,
		{"kind":"block","member":"kim","other":"forgiven"},{"kind":"block","member":"full","other":"kim"}]}`).ok(&got)
	require.Equal(t, []int{1, 2}, got.Existing[len(got.Existing)-2:], "no import undoes an unblocking")
	require.Contains(t, got.Refused[0].Detail, "limit of 1000 blocks")
	require.NotContains(t, lee.await("starling:allowed").get(t, "allow"), "publish")

	hasBlock := func(query string) bool {
		return slices.ContainsFunc(r.exported(shopKey, query, nil), func(l portable.Line) bool {
			return l.Kind == portable.Block && l.Member == "kim" && l.Other == "lee" && l.Name == "Lee" && l.Since.Year() == 2024
		})
	}
	require.True(t, hasBlock("member=kim"))
	require.False(t, hasBlock("channel=chat:3"))
	require.True(t, hasBlock(""))
}

func TestBlocksNeedARuleAndAKeyForAllChannels(t *testing.T) {
	t.Parallel()
	for limits, want := range map[string]int{
		"members chat:*": http.StatusForbidden, "publish": http.StatusForbidden, "members": http.StatusBadRequest,
	} {
		s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
			configure(c, "auth.apiKeysSecretRef="+secretWith(t, c, "shop "+shopKey+" "+limits))
		})
		for _, request := range []string{"GET ", "PUT /ben", "DELETE /ben"} {
			method, rest, _ := strings.Cut(request, " ")
			require.Equal(t, want, s.api(method, "/v1/members/ann/blocks"+rest, "").Status, limits)
		}
	}
}

func TestBlockedAuthorsCauseNoNotices(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	e.respond = func() int { return http.StatusOK }
	r := startRooms(t, 1, withBlocks, e.notify)
	r.add("chat:1", "ann", "cid")
	r.add("chat:2", "ann", "cid")
	r.db.SQL(`INSERT INTO starling.blocks VALUES ('ann', 'ben')`)
	// The pass waits, so that all messages are in one period.
	r.db.SQL("ALTER TABLE starling.membership_progress ADD CONSTRAINT away CHECK (notices IS NULL) NOT VALID")
	first := r.write("chat:1", "", atAnn)
	wanted := r.post("chat:1", "cid", "hello")
	last, alone := r.write("chat:1", "", atAnn), r.write("chat:2", "", atAnn)
	r.db.SQL(`ALTER TABLE starling.membership_progress DROP CONSTRAINT away;
		INSERT INTO starling.membership_progress (notices) SELECT min(at) - interval '1 ms' FROM starling.messages
		ON CONFLICT (one) DO NOTHING`)
	r.awaitNoticed()

	var got []string
	for _, n := range e.take() {
		got = append(got, fmt.Sprintln(n.Channel, n.Member, n.MID, n.Unread, n.First.MID))
	}
	require.ElementsMatch(t, []string{
		fmt.Sprintln("chat:1 ann", wanted, 1, wanted),
		fmt.Sprintln("chat:1 cid", last, 2, first),
		fmt.Sprintln("chat:2 cid", alone, 1, alone),
	}, got)
}

func TestBlocksOutliveAFailover(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 2, withBlocks)
	r.add("chat:1", "ann", "ben")
	r.setBlock("ann", "forgiven", true)
	r.setBlock("ann", "gone", true)
	r.deleteMember("gone")
	failOver := replicate(r.server)
	r.setBlock("ann", "ben", true)
	r.setBlock("ann", "forgiven", false)
	ben := r.connect(1, "ben")

	failOver()
	require.NotContains(t, ben.ask("join", `{"channel":"chat:1"}`).get(t, "allow"), "publish", "the room is never open")
	eventually(t, func() bool {
		return slices.Equal(r.db.SQL("SELECT other FROM starling.blocks"), []string{"ben"})
	}, "the changes are repeated, and no deleted person returns")
}

// TestRoundTripsOfEachRequest has the same numbers without blocks.
func TestBlocksAddNoRoundTripToAChat(t *testing.T) {
	t.Parallel()
	d, db := new(distantTest), databases.Database(t)
	d.roomsTest = startRoomsOn(t, db, 1, keepIn(t, watchedURL(t, db, "far-", func() { d.trips.Add(1) })), withBlocks)
	db.SQL(`INSERT INTO starling.memberships
		SELECT channel, member FROM unnest('{chat:1,quiet:1}'::text[]) channel, unnest('{far-1,far-2}'::text[]) member`)
	for _, channel := range []string{"quiet:1", "chat:1"} {
		d.requireTrips("add to "+channel+", which nobody has joined", 1, 1, func() bool {
			d.confirmed("PUT", "/v1/channels/"+channel+"/memberships/far-2")
			return true
		})
		var ann *peer
		d.requireTrips("join "+channel, 1, 1, func() bool {
			ann = d.connect(0, "far-1")
			ann.say(`{"type":"join","id":1,"payload":{"channel":%q}}`, channel)
			return ann.answered(1)
		})
		for _, tt := range []struct {
			request, fields string
			trips           int
		}{
			{"typing", `,"typing":true`, 0},
			{"presence", ``, 0},
			{"publish", `,"type":"cursor","store":false`, 0},
			{"publish", `,"type":"chat","payload":{"notify":["far-2"]}`, 1},
		} {
			d.requireTrips(tt.request+" "+channel, tt.trips, tt.trips, func() bool {
				ann.say(`{"type":%q,"id":1,"payload":{"channel":%q%s}}`, tt.request, channel, tt.fields)
				return ann.answered(1)
			})
		}
	}
}
