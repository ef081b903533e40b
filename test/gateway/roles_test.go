package gateway_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/checks"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// With roleRules, the role "invited" may only join, and "banned" may do nothing.
const roleRules = `auth.rules=[
	{channels: ["chat:*"], allow: [join], to: {type: Membership, roles: [invited]}},
	{channels: ["chat:*"], allow: [join, presence, history], to: {type: Membership, roles: [member, moderator, silenced]}},
	{channels: ["chat:*"], allow: [publish, typing], to: {type: Membership, roles: [member, moderator]}},
	{channels: ["chat:*"], allow: [delete], to: {type: Membership, roles: [moderator]}}]`

// setMember changes a membership over HTTP, and waits until that applies on all gateways.
func (r *roomsTest) setMember(channel, member, body string) {
	r.t.Helper()
	eventually(r.t, func() bool {
		var answer struct{ Partial bool }
		r.gws[0].retried("PUT", "/v1/channels/"+channel+"/memberships/"+member, body).ok(&answer)
		return !answer.Partial
	}, "a confirmed change")
}

// pending returns the types of the frames that the connection has not read yet.
func (p *peer) pending() (types []string) {
	p.t.Helper()
	p.say(`{"type":"ping"}`)
	for f := p.next(); f.Type != "pong"; f = p.next() {
		types = append(types, f.Type)
	}
	return types
}

func TestARoleAppliesWithoutAReconnect(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, set(roleRules))
	r.setMember("chat:1", "ann", "")
	ann := r.connect(1, "ann")
	ann.followsRoles = true
	publish := func() frame { return ann.ask("publish", `{"channel":"chat:1","type":"chat"}`) }
	allowed := func(f frame) string { return fmt.Sprint(f.get(t, "allow")) }
	require.Nil(t, result[protocol.JoinReply](t, ann.ask("join", `{"channel":"chat:1"}`)).Allow, "the usual permissions")
	result[any](t, publish())

	r.setMember("chat:1", "ann", `{"role":"silenced"}`)
	require.Contains(t, publish().get(t, "message"), `no rule allows it for the role "silenced"`)
	r.add("chat:1", "ann")
	r.setMember("chat:1", "ann", "")
	r.setMember("chat:1", "ann", `{"data":1}`)
	require.Equal(t, "[join presence history]", allowed(r.connect(0, "ann").ask("join", `{"channel":"chat:1"}`)),
		"adding her again keeps the role")

	r.db.SQL(`SELECT starling.set_member('chat:1', 'ann', role => 'moderator')`)
	require.Equal(t, "[join publish presence typing history stop delete]", allowed(ann.await(protocol.TypeAllowed)))
	result[any](t, publish())

	r.db.SQL(`SELECT starling.set_member('chat:1', 'ann', role => 'banned')`)
	ann.awaitRemoval("chat:1")
	require.Equal(t, "forbidden", ann.ask("history", `{"channel":"chat:1"}`).get(t, "code"))
}

func TestAnUpdateAddsNobody(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, set(roleRules))
	const path = "/v1/channels/chat:1/memberships/ann"
	silence := func() (updated bool) {
		var answer struct{ Updated, Partial bool }
		eventually(t, func() bool {
			answer.Partial = false
			r.gws[0].retried("PATCH", path, `{"role":"silenced"}`).ok(&answer)
			return !answer.Partial
		}, "a confirmed change")
		return answer.Updated
	}
	r.setMember("chat:1", "ann", `{"data":1}`)
	ann := r.connect(1, "ann")
	ann.followsRoles = true
	result[any](t, ann.ask("join", `{"channel":"chat:1"}`))
	require.True(t, silence())
	require.Equal(t, "forbidden", ann.ask("publish", `{"channel":"chat:1","type":"chat"}`).get(t, "code"))
	require.True(t, silence(), "a retry gets the same answer")
	require.Equal(t, []string{"silenced 1"}, r.db.SQL("SELECT role || ' ' || data FROM starling.memberships"))

	r.remove("chat:1", "ann")
	require.False(t, silence())
	require.Empty(t, r.db.SQL("SELECT member FROM starling.memberships"))
	for _, body := range []string{`{"role":"a b"}`, `{"caughtUp":true}`} {
		r.gws[0].api("PATCH", path, body).problem(http.StatusBadRequest, "bad_request")
	}
}

func TestChecksHaveTheMembersRole(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set(roleRules), func(c *gateway.Config, o *gateway.Options) {
		all := []string{"chat:*"}
		c.Checks.Messages, c.Checks.Data, c.Checks.Deletions = all, all, all
		o.Check = func(_ context.Context, kind checks.Kind, list []checks.Check) (results []checks.Result, _ error) {
			for _, check := range list {
				results = append(results, checks.Result{Reason: string(kind) + " by " + check.Role})
			}
			return results, nil
		}
	})
	r.add("chat:1", "ann")
	mid, ann := r.post("chat:1", "ann", "hi"), r.connect(0, "ann")
	ann.followsRoles = true
	reason := func(request, fields string) any {
		return ann.ask(request, `{"channel":"chat:1",%s}`, fields).get(t, "message")
	}
	changes := func(role string) {
		require.Equal(t, "message by "+role, reason("edit", `"mid":"`+mid+`","payload":1`))
		require.Equal(t, "deletion by "+role, reason("delete", `"mid":"`+mid+`"`))
	}
	changes("member") // before she joins
	require.Equal(t, "data by member", reason("join", `"data":{"status":"away"}`))
	result[any](t, ann.ask("join", `{"channel":"chat:1"}`))
	for _, role := range []string{"member", "moderator"} {
		r.setMember("chat:1", "ann", `{"role":"`+role+`"}`)
		require.Equal(t, "message by "+role, reason("publish", `"type":"chat"`))
		require.Equal(t, "data by "+role, reason("update", `"data":{"status":"away"}`))
		changes(role)
	}
}

func TestCaughtUpCoversWhatSQLHasJustPublished(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	const (
		publish = `SELECT starling.publish('chat:1', 'chat', n) FROM generate_series(1, 20) n`
		unread  = `SELECT count(*) FROM starling.messages, starling.memberships WHERE messages.channel = 'chat:1'
			AND at > coalesce(caught_up, '-infinity') AND member = `
	)
	requireCaughtUp := func(member string) {
		r.setMember("chat:1", member, `{"caughtUp":true}`)
		eventually(t, func() bool { return len(r.db.SQL("SELECT id FROM starling.outbox")) == 0 }, "an empty outbox")
		require.Equal(t, []string{"0"}, r.db.SQL(unread+"'"+member+"'"))
	}
	r.db.SQL(publish)
	requireCaughtUp("ann")

	// Rows stay in the outbox until the table has their messages.
	blocker := postgrestest.Connect(t, r.db.URL())
	blocker.SQL("BEGIN; LOCK starling.messages IN SHARE MODE")
	r.db.SQL(publish)
	r.gws[0].api("PUT", "/v1/channels/chat:1/memberships/ben", `{"caughtUp":true}`).
		problem(http.StatusServiceUnavailable, "unavailable")
	r.gws[0].retried("PUT", "/v1/channels/chat:1/memberships/ann", `{"caughtUp":true,"role":"moderator"}`).ok(new(any))
	require.Equal(t, []string{"ann moderator"}, r.db.SQL("SELECT member || ' ' || role FROM starling.memberships"))
	blocker.SQL("COMMIT")
	requireCaughtUp("ben")
}

func TestNoMessageReachesARoleThatMayNoLongerJoin(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, set(roleRules))
	r.db.SQL("SELECT starling.add_member('chat:1', n::text) FROM generate_series(1, 3000) n")
	r.add("chat:1", "ann")
	for i := range 2 { // the first time, with thousands of others
		r.setMember("chat:1", "ben", `{"role":"member"}`)
		r.awaitChanges()
		ann, ben := r.connect(i, "ann"), r.connect(i, "ben")
		for _, p := range []*peer{ann, ben} {
			result[any](t, p.ask("join", `{"channel":"chat:1","presence":"none"}`))
		}
		r.db.SQL(`BEGIN; SELECT starling.set_member(channel, member, 'banned') FROM starling.memberships WHERE member <> 'ann';
			SELECT starling.publish('chat:1', 'chat', '"secret"'); COMMIT`)
		ann.await("chat")
		require.NotContains(t, ben.pending(), "chat")
	}
}

func TestMembersSeeRolesAndNothingPrivate(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, set(roleRules))
	r.db.SQL(`INSERT INTO starling.memberships (channel, member, role) VALUES
		('chat:1', 'ann', 'member'), ('chat:2', 'ann', 'member'), ('chat:1', 'ben', 'member'), ('chat:1', 'cid', 'invited')`)
	ann, cid := r.connect(1, "ann"), r.connect(1, "cid")
	ann.followsRoles, cid.followsRoles = true, true
	result[any](t, ann.ask("join", `{"channel":"chat:1"}`))
	result[any](t, ann.ask("join", `{"channel":"chat:2"}`))
	result[any](t, cid.ask("join", `{"channel":"chat:1","presence":"none"}`))

	r.setMember("chat:1", "ben", `{"data":{"title":"Ann"}}`)
	result[any](t, r.connect(0, "ben").ask("membership", `{"channel":"chat:1","muted":true,"role":"moderator","data":2}`))
	r.awaitChanges()
	r.add("chat:2", "dan")
	require.JSONEq(t, `{"channel":"chat:2"}`, string(ann.await(protocol.TypeMemberships).Payload), "none for chat:1")
	require.JSONEq(t, `{"memberships":[{"member":"ann","role":"member"},{"member":"ben","role":"member"},
		{"member":"cid","role":"invited"}]}`, string(ann.ask("memberships", `{"channel":"chat:1"}`).Payload))

	r.setMember("chat:1", "ben", `{"role":"moderator"}`)
	eventually(t, func() bool { return ann.await(protocol.TypeMemberships).get(t, "channel") == "chat:1" }, "the event")
	require.NotContains(t, cid.pending(), protocol.TypeMemberships, "he lacks presence")
	var list protocol.MembershipsReply
	r.gws[0].retried("GET", "/v1/channels/chat:1/memberships", "").ok(&list)
	require.Equal(t, protocol.Membership{Member: "ben", Role: "moderator", Data: []byte(`{"title":"Ann"}`), Muted: true},
		list.Memberships[1])

	for _, body := range []string{`{"role":""}`, `{"role":"a b"}`, `{"rol":"a"}`, `{"data":"` + strings.Repeat("a", 2047) + `"}`} {
		r.gws[0].api("PUT", "/v1/channels/chat:1/memberships/ben", body).problem(http.StatusBadRequest, "bad_request")
	}
}

func TestARoleWithoutHistoryHasNoInboxEntry(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set(roleRules))
	r.setMember("chat:1", "ann", `{"role":"invited"}`)
	r.awaitChanges()
	r.post("chat:1", "ben", "hi")
	ann := r.connect(0, "ann")
	require.Empty(t, ann.inbox(`{}`).Channels)
	require.Empty(t, ann.inbox(`{"channels":["chat:1"]}`).Channels)
	r.requireTotal(ann, 0)

	r.setMember("chat:1", "ann", `{"role":"member"}`)
	require.Equal(t, []string{`chat:1 1 ben "hi"`}, ann.awaitEntry("chat:1"))
	r.setMember("chat:1", "ann", `{"role":"banned"}`)
	require.Empty(t, ann.awaitEntry("chat:1"))
}
