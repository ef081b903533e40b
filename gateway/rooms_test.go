package gateway_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A roomsTest has gateways whose channels "chat:*" and "quiet:*" are for members. Only the former
// share read positions.
type roomsTest struct {
	t    *testing.T
	db   *postgrestest.Server
	gws  []*server
	edit func(*gateway.Config, *gateway.Options)
	sign func(jwt.MapClaims) string
}

func startRooms(t *testing.T, gateways int, edits ...func(*gateway.Config, *gateway.Options)) *roomsTest {
	t.Helper()
	r := &roomsTest{t: t, db: postgrestest.Start(t)}
	keep := keepIn(t, r.db.URL())
	useTokens, sign := tokens(t)
	r.sign, r.edit = sign, func(c *gateway.Config, o *gateway.Options) {
		keep(c, o)
		useTokens(c)
		configure(c, `history.rules=[{channels: ["chat:*"], messages: 5, keep: 720h, shareReads: true},
			{channels: ["quiet:*", "secret:*"], keep: 720h}, {channels: ["brief:*"]}]`,
			`auth.rules=[{channels: ["chat:*", "quiet:*", "brief:*"], allow: [join, publish, presence, history]}]`,
			"rateLimits.perConnection.joinsPerSecond=1000")
		for _, edit := range edits {
			edit(c, o)
		}
	}
	r.start(gateways)
	return r
}

// start starts a new cluster, and waits until it has the database.
func (r *roomsTest) start(gateways int) {
	r.t.Helper()
	r.gws = serveCluster(r.t, gateways, r.edit)
	eventually(r.t, func() bool { return !r.gws[0].store("quiet:start", 0) }, "the archive")
}

// connect connects a member to a gateway.
func (r *roomsTest) connect(gateway int, member string) *peer {
	r.t.Helper()
	p := r.gws[gateway].dialRaw("", bearer(r.sign(jwt.MapClaims{"sub": member})))
	p.expect("welcome")
	return p
}

func (r *roomsTest) add(channel string, members ...string) {
	r.t.Helper()
	r.db.SQL(fmt.Sprintf("SELECT starling.add_member('%s', unnest('{%s}'::text[]))", channel, strings.Join(members, ",")))
}

func (r *roomsTest) remove(channel, member string) {
	r.t.Helper()
	r.db.SQL(fmt.Sprintf("SELECT starling.remove_member('%s', '%s')", channel, member))
}

// awaitChanges waits until the gateways have handled all changes of memberships.
func (r *roomsTest) awaitChanges() {
	r.t.Helper()
	eventually(r.t, func() bool { return r.db.SQL("SELECT count(*) FROM starling.membership_changes")[0] == "0" },
		"changes are deleted")
}

// post publishes a text through the first gateway, and returns its ID.
func (r *roomsTest) post(channel, from, text string) string {
	r.t.Helper()
	var got struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/"+channel+"/publish",
		fmt.Sprintf(`{"type":"chat","from":%q,"payload":%q}`, from, text)).ok(&got)
	return got.MID
}

// ask sends a request and returns its answer. On a busy machine, the database may not answer in
// time, so it repeats a request that is unavailable.
func (p *peer) ask(typ, payload string, args ...any) (f frame) {
	p.t.Helper()
	eventually(p.t, func() bool {
		p.say(`{"type":%q,"id":"ask","payload":%s}`, typ, fmt.Sprintf(payload, args...))
		for f = p.reply(); string(f.ID) != `"ask"`; {
			f = p.reply()
		}
		return f.Type != "error" || f.get(p.t, "code") != string(protocol.CodeUnavailable)
	}, typ)
	return f
}

// result decodes a reply.
func result[T any](t *testing.T, f frame) (payload T) {
	t.Helper()
	require.Equal(t, "reply", f.Type, "%s", f.Payload)
	require.NoError(t, json.Unmarshal(f.Payload, &payload))
	return payload
}

func TestMembershipsOverHTTP(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	s, path := r.gws[0], "/v1/channels/quiet:1/memberships"
	for _, step := range [][3]string{
		{"PUT", "/ben", `{"added":true}`},
		{"PUT", "/ben", `{"added":false}`},
		{"PUT", "/ann", `{"added":true}`},
		{"PUT", "/a%2Fb'", `{"added":true}`},
		{"GET", "", `{"memberships":[{"member":"a/b'"},{"member":"ann"},{"member":"ben"}]}`},
		{"DELETE", "/a%2Fb'", `{"removed":true}`},
		{"DELETE", "/a%2Fb'", `{"removed":false}`},
		{"GET", "?limit=1", `{"memberships":[{"member":"ann"}],"next":"YW5u"}`},
		{"GET", "?limit=1&cursor=YW5u", `{"memberships":[{"member":"ben"}]}`},
	} {
		require.JSONEq(t, step[2], string(s.retried(step[0], path+step[1], "").Body), step)
	}
	require.JSONEq(t, `{"memberships":[]}`, string(s.retried("GET", "/v1/channels/other/memberships", "").Body))

	mid := r.post("quiet:1", "ann", "hi")
	r.connect(0, "ben").ask("read", `{"channel":"quiet:1","mid":%q}`, mid)
	var page protocol.MembershipsReply
	s.retried("GET", path, "").ok(&page)
	require.Equal(t, mid, page.Memberships[1].Read, "backends always get positions")

	s.retried("DELETE", "/v1/members/ann/messages", "").ok(new(any))
	s.retried("GET", path, "").ok(&page)
	require.Len(t, page.Memberships, 2, "an erasure keeps memberships")

	r.db.SQL("INSERT INTO starling.memberships SELECT 'chat:' || n, 'ben' FROM generate_series(2, 5000) n")
	full := s.retried("PUT", "/v1/channels/chat:1/memberships/ben", "").problem(http.StatusBadRequest, "bad_request")
	require.Equal(t, `member "ben" has reached the limit of 5000 memberships: remove one first`, full.Detail)
	require.JSONEq(t, `{"added":false}`, string(s.retried("PUT", path+"/ben", "").Body))
	r.awaitChanges()
}

func TestRoomsNeedADatabase(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, nil)[0]
	for _, request := range [][2]string{{"GET", ""}, {"PUT", "/ann"}, {"DELETE", "/ann"}} {
		p := s.api(request[0], "/v1/channels/c/memberships"+request[1], "").problem(http.StatusBadRequest, "bad_request")
		require.Contains(t, p.Detail, "storage.postgres")
	}
	ann := s.member("ann")
	for _, request := range []string{"inbox", "memberships"} {
		require.Contains(t, ann.ask(request, `{"channel":"c"}`).get(t, "message"), "storage.postgres")
	}
}

// Members see how far the others have read, but only where the rule shares that.
func TestSeenBy(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	ann, ben, benElsewhere, cid := r.connect(0, "ann"), r.connect(1, "ben"), r.connect(0, "ben"), r.connect(0, "cid")
	mids := map[string]string{}
	for _, channel := range []string{"quiet:1", "chat:1"} {
		r.add(channel, "ann", "ben", "cid")
		ann.ask("join", `{"channel":%q}`, channel)
		benElsewhere.ask("join", `{"channel":%q}`, channel)
		cid.ask("join", `{"channel":%q,"presence":"count"}`, channel)
		mids[channel] = r.post(channel, "ann", "hi")
	}
	for _, channel := range []string{"quiet:1", "chat:1"} {
		result[any](t, ben.ask("read", `{"channel":%q,"mid":%q}`, channel, mids[channel]))
	}
	var sent frame
	require.NoError(t, json.Unmarshal(r.gws[0].history("chat:1", "").Messages[0], &sent))
	seen := ann.await(protocol.TypeSeen)
	require.JSONEq(t, fmt.Sprintf(`{"channel":"chat:1","member":"ben","read":%q,"at":%d}`, sent.MID, sent.TS),
		string(seen.Payload))
	require.Empty(t, seen.Channel, "clients would take it for a message")

	for _, p := range []*peer{benElsewhere, cid} {
		p.say(`{"type":"ping"}`)
		for f := p.next(); f.Type != "pong"; f = p.next() {
			require.NotEqual(t, protocol.TypeSeen, f.Type)
		}
	}
	require.JSONEq(t, `{"memberships":[{"member":"ann"},{"member":"ben"},{"member":"cid"}]}`,
		string(ann.ask("memberships", `{"channel":"quiet:1"}`).Payload))
	page := result[protocol.MembershipsReply](t, ann.ask("memberships", `{"channel":"chat:1","limit":2}`))
	require.Equal(t, []protocol.Membership{{Member: "ann"}, {Member: "ben", Read: sent.MID, At: sent.TS}}, page.Memberships)
	require.JSONEq(t, `{"memberships":[{"member":"cid"}]}`,
		string(ann.ask("memberships", `{"channel":"chat:1","cursor":%q}`, page.Next).Payload))
	require.Equal(t, "forbidden", ann.ask("memberships", `{"channel":"secret:1"}`).get(t, "code"))
}
