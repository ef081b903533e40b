package gateway_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// publish publishes a text and returns the message's ID.
func (p *peer) publish(channel, text string) string {
	p.t.Helper()
	p.say(`{"type":"publish","id":1,"payload":{"channel":%q,"type":"chat","payload":%q}}`, channel, text)
	return p.reply().get(p.t, "mid").(string)
}

// reply reads until the reply to a request.
func (p *peer) reply() frame {
	p.t.Helper()
	for {
		if f := p.next(); f.Type == "reply" || f.Type == "error" {
			return f
		}
	}
}

// await reads until the next event of a type.
func (p *peer) await(typ string) frame {
	p.t.Helper()
	for {
		if f := p.next(); f.Type == typ {
			return f
		}
	}
}

// change reads until the next change, and returns its payload.
func (p *peer) change(typ string) (payload map[string]any) {
	p.t.Helper()
	require.NoError(p.t, json.Unmarshal(p.await(typ).Payload, &payload))
	return payload
}

// page returns the latest messages of a channel.
func (p *peer) page(channel string) (messages []any) {
	p.t.Helper()
	p.say(`{"type":"history","id":2,"payload":{"channel":%q,"deleted":true}}`, channel)
	return p.reply().get(p.t, "messages").([]any)
}

// Moderators change messages on any gateway. Everybody hears of it, also those that return later.
func TestMessagesAreChanged(t *testing.T) {
	t.Parallel()
	a, b := meshed(t, `history.rules=[{channels: ["r*"]}]`,
		`auth.rules=[{channels: ["r"], allow: [join, publish, presence, history, edit]}, {channels: ["r2"], allow: [publish]}]`)
	ann, bob := a.member("ann"), b.member("bob")
	ann.join("r")
	offset := bob.join("r").get(t, "offset").(string)
	first, second := ann.publish("r", "one"), ann.publish("r", "secret")
	bob.await("chat")

	for rev := 1; rev <= 2; rev++ {
		bob.say(`{"type":"edit","id":3,"payload":{"channel":"r","mid":%q,"payload":"edit %d"}}`, first, rev)
		edited := ann.change(hub.TypeEdited)
		require.NotEmpty(t, edited["offset"])
		delete(edited, "offset")
		require.Equal(t, map[string]any{
			"channel": "r", "mid": first, "rev": float64(rev), "payload": fmt.Sprint("edit ", rev), "by": "bob",
		}, edited)
		require.EqualValues(t, rev, bob.reply().get(t, "rev"))
	}
	for range 2 { // the second time changes nothing
		bob.say(`{"type":"delete","id":4,"payload":{"channel":"r","mid":%q}}`, second)
		require.Equal(t, second, bob.reply().get(t, "mid"))
	}
	deleted := ann.change(hub.TypeDeleted)
	require.Equal(t, []any{"r", second, "chat", "ann", "bob"},
		[]any{deleted["channel"], deleted["mid"], deleted["type"], deleted["from"], deleted["by"]})

	for _, p := range []*peer{ann, bob} {
		page := p.page("r")
		require.Len(t, page, 2)
		x, y := page[0].(map[string]any), page[1].(map[string]any)
		require.Equal(t, []any{first, "edit 2", 2.0}, []any{x["mid"], x["payload"], x["rev"]})
		require.Equal(t, []any{second, nil, true, "ann"}, []any{y["mid"], y["payload"], y["deleted"], y["from"]})
	}
	late := a.member("late")
	late.say(`{"type":"join","id":1,"payload":{"channel":"r","presence":"none","after":%q}}`, offset)
	require.Equal(t, true, late.expect("reply").get(t, "recovered"))
	require.Equal(t, `"edit 2"`, string(late.expect("chat").Payload))
	changes := []string{late.next().Type, late.next().Type, late.next().Type}
	require.ElementsMatch(t, []string{hub.TypeDeleted, hub.TypeEdited, hub.TypeDeleted}, changes)

	bob.say(`{"type":"edit","id":5,"payload":{"channel":"r","mid":%q,"payload":1}}`, second)
	require.Equal(t, "not_found", bob.reply().get(t, "code"))
	bob.say(`{"type":"delete","id":5,"payload":{"channel":"r","mid":"unknown"}}`)
	require.Equal(t, "not_found", bob.reply().get(t, "code"))
	bob.say(`{"type":"edit","id":5,"payload":{"channel":"r2","mid":%q,"payload":1}}`, first)
	require.Equal(t, "not_found", bob.reply().get(t, "code"))
}

// Authors may change their own messages, if a token proves who they are.
func TestAuthorsChangeTheirMessages(t *testing.T) {
	t.Parallel()
	s, token := jwtServer(t, func(c *gateway.Config) { configure(c, `history.rules=[{channels: ["r*"]}]`) })
	connect := func(member string) *peer {
		p := s.dialRaw("", bearer(token(member, time.Now().Add(time.Hour))))
		p.expect("welcome")
		p.join("r")
		return p
	}
	ann, bob := connect("ann"), connect("bob")
	mid := ann.publish("r", "hello")
	bob.await("chat")
	bob.say(`{"type":"edit","id":1,"payload":{"channel":"r","mid":%q,"payload":"mine"}}`, mid)
	bob.expectError(protocol.CodeForbidden)
	ann.say(`{"type":"edit","id":1,"payload":{"channel":"r","mid":%q,"payload":"mine"}}`, mid)
	require.InDelta(t, 1, ann.reply().get(t, "rev"), 0)
	require.Equal(t, "mine", bob.change(hub.TypeEdited)["payload"])

	anonymous := serve(t, set(`history.rules=[{channels: ["r*"]}]`)).member("ann")
	anonymous.join("r")
	mid = anonymous.publish("r", "hello")
	anonymous.say(`{"type":"delete","id":1,"payload":{"channel":"r","mid":%q}}`, mid)
	require.Equal(t, "forbidden", anonymous.reply().get(t, "code"))
}

// texts returns what a page has of each message: the payload, or "-" if it was deleted.
func (s *server) texts(channel, query string) (list []string) {
	s.t.Helper()
	for _, m := range s.history(channel, query).Messages {
		var f struct {
			Payload *string
			Deleted bool
		}
		require.NoError(s.t, json.Unmarshal(m, &f))
		require.Equal(s.t, f.Payload == nil, f.Deleted)
		if f.Deleted {
			list = append(list, "-")
		} else {
			list = append(list, *f.Payload)
		}
	}
	return list
}

// submit publishes texts with the API, and returns the message IDs.
func (s *server) submit(channel, from string, texts ...string) (mids []string) {
	s.t.Helper()
	for _, text := range texts {
		var published struct{ MID string }
		body := fmt.Sprintf(`{"type":"chat","payload":%q,"from":%q}`, text, from)
		s.api("POST", "/v1/channels/"+channel+"/publish", body).ok(&published)
		mids = append(mids, published.MID)
	}
	return mids
}

// Messages in the database can be changed although the memory no longer has them. A deleted text is
// gone, and changes reach those who return after all gateways have stopped.
func TestKeptMessagesAreChanged(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	gws := serveCluster(t, 2, keepIn(t, db.URL()))
	mids := gws[0].submit("chat", "ann", "0", "secret 1", "2", "3", "4", "5", "6", "secret 7", "8")
	offset := gws[1].history("chat", "limit=1").Offset

	var edited struct{ Rev int }
	gws[1].retried("PUT", "/v1/channels/chat/messages/"+mids[0], `{"payload":"first"}`).ok(&edited)
	gws[0].retried("PUT", "/v1/channels/chat/messages/"+mids[0], `{"payload":"second"}`).ok(&edited)
	require.Equal(t, 2, edited.Rev)
	gws[0].retried("PUT", "/v1/channels/chat/messages/"+mids[6], `{"payload":"six"}`).ok(&edited)
	for i, n := range []int{1, 7, 7} {
		gws[i%2].retried("DELETE", "/v1/channels/chat/messages/"+mids[n], "").ok(new(any))
	}
	require.Equal(t, []string{"0"}, db.SQL("SELECT count(*) FROM starling.messages WHERE payload::text LIKE '%secret%'"))
	gws[0].retried("PUT", "/v1/channels/chat/messages/"+mids[7], `{"payload":"again"}`).problem(404, "not_found")
	gws[0].retried("DELETE", "/v1/channels/chat/messages/unknown", "").problem(404, "not_found")

	check := func(g *server) {
		t.Helper()
		require.Equal(t, []string{"second", "-", "2", "3", "4", "5", "six", "-", "8"}, g.texts("chat", "deleted=true"))
		require.Equal(t, []string{"second", "2", "3", "4", "5", "six", "8"}, g.texts("chat", ""))
		require.ElementsMatch(t, []string{"second", "-", "six", "-"}, g.texts("chat", "deleted=true&after="+offset))
		require.Empty(t, g.texts("chat", "after="+offset))
	}
	for _, g := range gws {
		check(g)
	}
	for _, g := range gws {
		g.Stop()
	}
	later := serveCluster(t, 1, keepIn(t, db.URL()))[0]
	check(later)

	db.Pause()
	eventually(t, func() bool {
		a := later.api("DELETE", "/v1/channels/chat/messages/"+mids[8], "")
		return a.Status == http.StatusServiceUnavailable
	}, "deletions need the database")
	db.Resume()
	eventually(t, func() bool {
		return later.api("DELETE", "/v1/channels/chat/messages/"+mids[8], "").Status == http.StatusOK
	}, "the database is back")
	require.Equal(t, []string{"1"}, db.SQL("SELECT count(*) FROM starling.messages WHERE payload IS NULL AND mid = '"+mids[8]+"'"))
}

// All messages of a member can be deleted, with their name.
func TestMembersAreForgotten(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	gws := serveCluster(t, 2, func(c *gateway.Config, o *gateway.Options) {
		keepIn(t, db.URL())(c, o)
		configure(c, `history.rules=[{channels: ["chat*"], messages: 5, keep: 720h}, {channels: ["memory"]}]`)
	})
	reader := gws[1].member("eve")
	reader.join("memory")
	gws[0].submit("chat", "zoe", "1", "2", "3")
	deleted := gws[0].submit("chat", "zoe", "4")[0]
	gws[0].submit("chat", "bob", "5", "6", "7", "8", "9", "10")
	gws[1].submit("memory", "zoe", "a", "b")
	gws[1].submit("memory", "zoeys", "c")
	gws[1].retried("DELETE", "/v1/channels/chat/messages/"+deleted, "").ok(new(any))
	laptop := gws[0].member("zoe")
	laptop.say(`{"type":"join","id":1,"payload":{"channel":"chat"}}`)
	laptop.reply()
	gws[0].member("zoe").say(`{"type":"read","payload":{"channel":"chat","mid":%q}}`, deleted)
	require.Equal(t, map[string]any{"channel": "chat", "mid": deleted}, laptop.change("starling:read"))
	eventually(t, func() bool { return len(db.SQL("SELECT mid FROM starling.reads")) == 1 }, "the position is saved")

	var erased struct{ Deleted int }
	gws[0].api("DELETE", "/v1/members/zoe/messages", "").ok(&erased)
	require.Equal(t, 5, erased.Deleted)
	require.Nil(t, reader.change(hub.TypeDeleted)["from"])
	for _, g := range gws {
		require.Equal(t, []string{"-", "-", "-", "-", "5", "6", "7", "8", "9", "10"}, g.texts("chat", "deleted=true"))
		require.Equal(t, []string{"-", "-", "c"}, g.texts("memory", "deleted=true"))
		for _, channel := range []string{"chat", "memory"} {
			require.NotContains(t, fmt.Sprintf("%s", g.history(channel, "deleted=true").Messages), `"zoe"`)
		}
	}
	require.NotContains(t, string(db.Dump("starling")), "zoe")
	gws[1].api("DELETE", "/v1/members/zoe/messages", "").ok(&erased)
	require.Zero(t, erased.Deleted)
}

// Gateways don't remove a message from their memory at the same moment. Here, a rollout of a lower
// limit causes that.
func TestChangesReachMessagesThatOnlyOtherGatewaysStillHave(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 3, func(c *gateway.Config, _ *gateway.Options) {
		limit := 100
		if c.NodeName == "gw-0" {
			limit = 2
		}
		configure(c, fmt.Sprintf(`history.rules=[{channels: ["memory"], messages: %d}]`, limit))
	})
	mids := gws[1].submit("memory", "bob", "typo", "secret")
	gws[1].submit("memory", "zoe", "a", "b", "c")
	gws[1].submit("memory", "bob", "d")
	require.Equal(t, []string{"c", "d"}, gws[0].texts("memory", ""))

	const messages = "/v1/channels/memory/messages/"
	var edited struct{ Rev int }
	gws[0].api("PUT", messages+mids[0], `{"payload":"fixed"}`).ok(&edited)
	require.Equal(t, 1, edited.Rev)
	gws[0].api("DELETE", messages+mids[1], "").ok(&edited)
	require.Equal(t, []string{"fixed", "a", "b", "c", "d"}, gws[2].texts("memory", ""))
	gws[0].api("DELETE", messages+"unknown", "").problem(http.StatusNotFound, "not_found")

	var erased struct{ Deleted int }
	gws[0].api("DELETE", "/v1/members/zoe/messages", "").ok(&erased)
	for _, g := range gws {
		require.NotContains(t, fmt.Sprintf("%s", g.history("memory", "deleted=true").Messages), `"zoe"`)
	}
	require.Equal(t, []string{"fixed", "d"}, gws[2].texts("memory", ""))
	require.Equal(t, 3, erased.Deleted)
}
