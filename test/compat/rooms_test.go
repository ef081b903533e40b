package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// testRooms uses memberships, reactions and open messages in both directions between the releases,
// during an upgrade and a rollback. Open messages outlive the gateways that have opened them.
func testRooms(t *testing.T, before, now string) {
	t.Parallel()
	c := newCluster(t, postgrestest.Start(t),
		`--set=auth.rules=[{channels: ["kept:*"], allow: [join, history], to: {type: Membership}}]`)
	c.start(t, "old-1", before)
	var payloads []string
	for i, next := range []struct{ name, program string }{{"new", now}, {"old-2", before}} {
		first := c.gateways[0]
		lasting := first.open(t, "kept:ai")
		c.start(t, next.name, next.program)
		second := c.gateways[1]
		useRoom(t, fmt.Sprint("kept:there:", i), first, second)
		useRoom(t, fmt.Sprint("kept:back:", i), second, first)
		useMark(t, fmt.Sprint("kept:marked-there:", i), first, second)
		useMark(t, fmt.Sprint("kept:marked-back:", i), second, first)
		second.end(t, first.open(t, "kept:ai"))
		first.end(t, second.open(t, "kept:ai"))
		c.stop(t, first.Name)
		second.end(t, lasting)

		payloads = append(payloads, slices.Repeat([]string{endedPayload}, 3)...)
		eventually(t, func() error {
			return differ("rows", payloads, c.db.SQL("SELECT payload FROM starling.messages WHERE channel = 'kept:ai'"))
		})
	}
}

// useRoom changes a room at one gateway, while its member is at the other one.
func useRoom(t *testing.T, channel string, here, there *gateway) {
	t.Helper()
	path := "/channels/" + channel
	here.api(t, http.MethodPut, path+"/memberships/ann", nil, nil)
	ann := there.connect(t, "ann")
	defer ann.close()
	ann.join(t, view{channel: channel})

	var first struct{ MID string }
	here.api(t, http.MethodPost, path+"/publish", object{"type": "message", "payload": "hi"}, &first)
	ann.await(t, view{messages: []message{{MID: first.MID, Payload: "hi"}}})
	for _, g := range []*gateway{here, there} {
		g.api(t, http.MethodPost, path+"/publish", object{"type": "like", "about": first.MID}, nil)
	}
	for _, g := range []*gateway{here, there} {
		eventually(t, func() error {
			var page struct {
				Messages []struct{ Counts map[string]int }
			}
			g.api(t, http.MethodGet, path+"/history?related=0", nil, &page)
			return differ("reactions at "+g.Name, `[{"Counts":{"like":2}}]`, string(encode(page.Messages)))
		})
	}

	here.api(t, http.MethodDelete, path+"/memberships/ann", nil, nil)
	for event := (body{}); event.Code != "forbidden"; {
		_, event = ann.receive(t, "its removal")
	}
}

// useMark marks a room as unread at one gateway, and clears the mark with a read at the other one.
func useMark(t *testing.T, channel string, here, there *gateway) {
	t.Helper()
	there.api(t, http.MethodPut, "/channels/"+channel+"/memberships/"+channel, nil, nil)
	awaitTotal := func(want int) {
		t.Helper()
		for _, g := range []*gateway{here, there} {
			eventually(t, func() error {
				var inbox struct{ Unread int }
				g.api(t, http.MethodGet, "/members/"+channel+"/inbox", nil, &inbox)
				return differ("total at "+g.Name, want, inbox.Unread)
			})
		}
	}
	m := here.connect(t, channel)
	defer m.close()
	m.request(t, "membership", object{"channel": channel, "markedUnread": true})
	awaitTotal(1)
	var last struct{ MID string }
	there.api(t, http.MethodPost, "/channels/"+channel+"/publish", object{"type": "message"}, &last)
	there.api(t, http.MethodPost, "/members/"+channel+"/read", object{"channel": channel, "mid": last.MID}, nil)
	awaitTotal(0)
}

// fillRooms adds memberships, threads and AI chats to what fillMessages stores.
func fillRooms(t *testing.T, folder string, c *cluster) {
	t.Helper()
	fillMessages(t, folder, c)
	g := c.gateways[0]
	g.api(t, http.MethodPut, "/channels/kept:thread/memberships/ann", nil, nil)
	c.db.SQL(`SELECT starling.add_member(channel, member)
		FROM unnest('{kept:thread,kept:long,kept:empty}'::text[]) channel, unnest('{bob,eve}'::text[]) member`)
	c.db.SQL(`SELECT starling.remove_member('kept:thread', 'eve')`)

	ann, bob := g.connect(t, "ann"), g.connect(t, "bob")
	defer ann.close()
	defer bob.close()
	const channel = "kept:thread"
	ann.join(t, view{channel: channel})
	bob.join(t, view{channel: channel})
	react := func(m *member, typ, about string) string {
		return m.request(t, "publish", object{"channel": channel, "type": typ, "payload": typ, "about": about}).MID
	}
	question, deleted := ann.publish(t, "question").MID, ann.publish(t, "delete me").MID
	react(ann, "like", react(bob, "message", question))
	react(bob, "like", deleted)
	ann.request(t, "delete", object{"channel": channel, "mid": deleted})
	bob.request(t, "delete", object{"channel": channel, "mid": react(bob, "like", question)})
	bob.request(t, "read", object{"channel": channel, "mid": question})
	ann.publish(t, "unread")
	c.db.SQL(fmt.Sprintf(`SELECT starling.publish('%s', 'like', '"SQL"', 'cy', '{"name":"Cy"}'::jsonb, '%s')`,
		channel, question))

	runChats(t, folder, g, "write", needsPython(t))
	eventually(t, func() error {
		return differ("read positions, rows in the outbox, open messages", []string{"3 0 0"}, c.db.SQL(`SELECT
			concat_ws(' ', (SELECT count(*) FROM starling.reads), (SELECT count(*) FROM starling.outbox),
			(SELECT count(*) FROM starling.messages WHERE payload::text LIKE '%"state":"open"%'))`))
	})
}

// roomAnswers returns what a gateway, and the JavaScript client in a folder, show of fillRooms.
func roomAnswers(t *testing.T, folder string, g *gateway) object {
	t.Helper()
	all := messageAnswers(t, folder, g)
	get := func(path, field string) []any {
		var page object
		g.api(t, http.MethodGet, "/channels/"+path, nil, &page)
		list, _ := page[field].([]any)
		require.NotEmpty(t, list, path)
		all[path] = list
		return list
	}
	get("kept:thread/memberships", "memberships")
	get("kept:long/memberships", "memberships")
	question := get("kept:thread/history?related=20&deleted=true", "messages")[0].(object)
	get(fmt.Sprint("kept:thread/history?related=20&about=", question["mid"]), "messages")

	bob := g.connect(t, "bob")
	defer bob.close()
	all["inbox"] = bob.request(t, "inbox", object{}).Channels

	var chats any
	require.NoError(t, json.Unmarshal([]byte(runChats(t, folder, g, "show")), &chats))
	all["chats"] = chats
	return all
}

// fillRoles adds all that a membership can have to what fillRooms stores.
func fillRoles(t *testing.T, folder string, c *cluster) {
	t.Helper()
	fillRooms(t, folder, c)
	g := c.gateways[0]
	g.api(t, http.MethodPut, "/channels/kept:thread/memberships/cy", object{"role": "moderator", "caughtUp": true}, nil)
	g.api(t, http.MethodPut, "/channels/kept:short/memberships/cy", object{"data": object{"title": "ü 🐦"}}, nil)
	c.db.SQL(`SELECT starling.set_member('kept:long', 'cy', muted => true), starling.set_member('kept:empty', 'cy')`)
	cy := g.connect(t, "cy")
	defer cy.close()
	cy.request(t, "membership", object{"channel": "kept:empty", "hidden": true})
}

// roleAnswers returns what a gateway shows of fillRoles.
func roleAnswers(t *testing.T, folder string, g *gateway) object {
	t.Helper()
	all := roomAnswers(t, folder, g)
	cy := g.connect(t, "cy")
	defer cy.close()
	all["inbox with hidden rooms"] = cy.request(t, "inbox", object{"hidden": true}).Channels
	var inbox object
	g.api(t, http.MethodGet, "/members/cy/inbox", nil, &inbox)
	all["inbox with its total"] = inbox
	return all
}

// runChats runs testdata/chats.mjs with the packages in a folder.
func runChats(t *testing.T, folder string, g *gateway, args ...string) string {
	t.Helper()
	needsPackage(t, "js")
	script, err := os.ReadFile("testdata/chats.mjs")
	require.NoError(t, err)
	fixed := []string{"--input-type=module", "--eval", string(script), g.Address(), secret, token("ann", "")}
	return run(t, folder+"/client/js", "node", append(fixed, args...)...)
}
