package gateway_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// moderator connects a member whose token allows an action in all chats.
func (j *judge) moderator(action string) *peer {
	j.t.Helper()
	return j.connect(0, "mod", jwt.MapClaims{"channels": []any{map[string]any{"pattern": "chat:*", "allow": []string{action}}}})
}

// remove deletes a message of chat:1.
func (p *peer) remove(mid string) *peer {
	p.t.Helper()
	return p.request("delete", `"channel":"chat:1","mid":%q`, mid)
}

func TestModeratorsDeleteButDoNotRewrite(t *testing.T) {
	t.Parallel()
	for _, rules := range []string{`[]`, `[{channels: ["chat:*"], allow: [join]}]`} {
		j := newJudge(t, 1, set("auth.rules="+rules))
		mids := j.gateways[0].submit("chat:1", "ann", "one", "two", "three")
		j.connect(0, "bob").remove(mids[0]).expectError(protocol.CodeForbidden)
		mod := j.moderator("delete")
		mod.request("edit", `"channel":"chat:1","mid":%q,"payload":"mine"`, mids[0]).expectError(protocol.CodeForbidden)
		mod.remove(mids[1]).expect("reply")
		j.moderator("edit").remove(mids[2]).expect("reply")
		require.Equal(t, []string{"one", "-", "-"}, j.gateways[0].texts("chat:1", "deleted=true"))
	}
}

func TestBackendsRefuseDeletions(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1, set(`checks.deletions=["chat:*"]`))
	s, ann, mod := j.gateways[0], j.connect(0, "ann"), j.moderator("delete")
	mids := s.submit("chat:1", "ann", "offer", "other")

	j.respond(http.StatusOK, `{"results":[{"accept":false,"reason":"Offers are binding"}]}`)
	require.Equal(t, "Offers are binding", ann.remove(mids[0]).reply().get(t, "message"))
	mod.remove(mids[0]).expectError(protocol.CodeRejected)
	j.connect(0, "bob").remove(mids[0]).expectError(protocol.CodeForbidden)
	s.api("DELETE", "/v1/channels/chat:1/messages/"+mids[1], "").ok(new(any))
	ann.remove(mids[1]).expect("reply")
	rest := fmt.Sprintf(`"channel":"chat:1","type":"chat","mid":%q,"from":"ann"}`, mids[0])
	require.Equal(t, []string{`deletion {"member":"ann",` + rest, `deletion {"member":"mod",` + rest}, j.questions())

	j.respond(http.StatusOK, `{"results":[null]}`)
	mod.remove(mids[0]).expectError(protocol.CodeUnavailable)
	require.Equal(t, []string{"offer"}, s.texts("chat:1", ""))
	j.intercept(nil)
	ann.remove(mids[0]).expect("reply")
	require.Empty(t, s.texts("chat:1", ""))
}

func TestTheCheckOfAnEditNamesThreadAndAuthor(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	r := &room{server: j.gateways[0], name: "chat:1"}
	mid := r.add(1, post{Type: "message", From: "ann", About: "first"})
	j.moderator("edit").request("edit", `"channel":"chat:1","mid":%q,"payload":1`, mid).expect("reply")
	require.Equal(t, []string{
		`message {"member":"mod","channel":"chat:1","type":"message","payload":1,"mid":"` + mid + `","about":"first","from":"ann"}`,
	}, j.questions())
}

func TestForgottenMessagesLeaveTheScreens(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 2, set(`history.rules=[{channels: ["chat:*"], messages: 3}]`, `checks.deletions=["chat:*"]`))
	s, viewer := j.gateways[0], j.connect(1, "viewer").enter("chat:1")
	mids := s.submit("chat:1", "troll", "insult", "spam", "1", "2", "3")
	offset := s.history("chat:1", "").Offset

	j.connect(0, "troll").remove(mids[0]).expectError(protocol.CodeNotFound)
	mod := j.moderator("edit")
	mod.request("edit", `"channel":"chat:1","mid":%q,"payload":1`, mids[0]).expectError(protocol.CodeNotFound)
	mod.request("delete", `"channel":"chat:2","mid":%q`, mids[0]).expectError(protocol.CodeNotFound)
	mod.remove("undefined").expectError(protocol.CodeNotFound)
	for range 2 { // the second time changes nothing
		mod.remove(mids[0]).expect("reply")
	}
	s.api("DELETE", "/v1/channels/chat:1/messages/"+mids[1], "").ok(new(any))
	require.Equal(t, []string{`deletion {"member":"mod","channel":"chat:1","type":"unknown","mid":"` + mids[0] + `"}`}, j.questions())

	returning := j.connect(1, "phone").request("join", `"channel":"chat:1","presence":"none","after":%q`, offset)
	for _, p := range []*peer{viewer, returning} {
		first, second := p.change(hub.TypeDeleted), p.change(hub.TypeDeleted)
		require.Equal(t, []any{mids[0], "mod", 0.0, mids[1]}, []any{first["mid"], first["by"], first["at"], second["mid"]})
	}
	for _, g := range j.gateways {
		require.Equal(t, []string{"1", "2", "3"}, g.texts("chat:1", "deleted=true"))
	}
}

// empty deletes a channel's messages as the manual says.
func (s *server) empty(channel string) {
	s.t.Helper()
	for more := true; more; {
		var step struct{ More bool }
		s.retried("DELETE", "/v1/channels/"+channel+"/messages", "").ok(&step)
		more = step.More
	}
}

func TestAllMessagesOfARoomAreDeleted(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	gws := serveCluster(t, 2, func(c *gateway.Config, o *gateway.Options) {
		keepIn(t, db.URL())(c, o)
		limit := 100
		if c.NodeName == "gw-0" {
			limit = 2
		}
		configure(c, "rateLimits.perAPIKey.requestsPerSecond=100000", fmt.Sprintf(
			`history.rules=[{channels: ["chat*"], messages: 5, keep: 720h}, {channels: ["memory*"], messages: %d}]`, limit))
	})
	r := &room{server: gws[1], name: "chat"}
	r.add(3, post{Type: "like", From: "ann", Payload: "+", About: r.add(600, post{Type: "chat", From: "ann", Payload: "secret"})})
	gws[1].submit("memory", "ann", "a", "b", "c", "d")
	for _, other := range []string{"chat2", "memory2"} {
		(&room{server: gws[1], name: other}).add(1, post{Type: "chat", Payload: "stays"})
	}
	reader := gws[1].member("eve").enter("chat")
	db.SQL(`SELECT starling.publish('chat', 'chat', '"secret"'::text, 'ann'::text)`)

	// An empty mid, or a selection in the body, must not delete everything.
	gws[0].api("DELETE", "/v1/channels/chat2/messages", `{"mids":["a"]}`).problem(http.StatusBadRequest, "bad_request")
	gws[0].api("DELETE", "/v1/channels/chat2/messages/", "").problem(http.StatusNotFound, "not_found")

	gws[0].empty("chat")
	require.Equal(t, []string{"604 0"}, db.SQL(`SELECT count(sender) || ' ' || count(payload) FROM starling.messages WHERE channel = 'chat'`))
	for deleted := map[any]bool{}; len(deleted) < 604; {
		deleted[reader.change(hub.TypeDeleted)["mid"]] = true
	}
	gws[0].empty("memory")
	gws[1].submit("chat", "ann", "new")
	for _, g := range gws {
		require.Equal(t, append(slices.Repeat([]string{"-"}, 9), "new"), g.texts("chat", "deleted=true&limit=10"))
		require.Empty(t, g.texts("memory", ""))
		require.Equal(t, []string{"stays", "stays"}, append(g.texts("chat2", ""), g.texts("memory2", "")...))
	}
	require.JSONEq(t, `{"deleted":0}`, string(gws[1].retried("DELETE", "/v1/channels/memory/messages", "").Body))
}
