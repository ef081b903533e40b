package compat

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// withFiles are the flags of a cluster whose channels "room:*" have mentions, files and search, and
// are only for their members.
var withFiles = []string{
	`--set=history.rules=[{channels: ["room:*"], keep: 876000h, notify: true, files: true, search: true},
		{channels: ["kept:*"], seconds: 3600, keep: 876000h}]`,
	`--set=auth.rules=[{channels: ["room:*"], allow: [join, presence, history, publish, typing], to: {type: Membership}},
		{channels: ["kept:*"], allow: [join, presence, history, publish]}]`,
}

// testFiles lets each release fill a room, and be the one that writes the tables and the index.
// Both must show the same of both rooms.
func testFiles(t *testing.T, before, now string) {
	t.Parallel()
	c := newCluster(t, postgrestest.Start(t), withFiles...)
	c.start(t, "old-1", before)
	var rooms []string
	for _, next := range []struct{ name, program string }{{"new", now}, {"old-2", before}} {
		c.start(t, next.name, next.program)
		first, second := c.gateways[0], c.gateways[1]
		rooms = append(rooms, "room:"+first.Name)
		fillRoom(t, c, second, rooms[len(rooms)-1])
		for _, room := range rooms {
			eventually(t, func() error {
				old, today := showRoom(t, first, room), showRoom(t, second, room)
				if next.program == before {
					old, today = today, old
				}
				return differ(room, old, without(today, old))
			})
		}
		c.stop(t, first.Name)
		for _, room := range rooms {
			awaitIndex(t, second, room)
			showRoom(t, second, room)
		}
	}
}

// awaitIndex waits until a gateway's own release has indexed a room of fillRoom.
func awaitIndex(t *testing.T, g *gateway, room string) {
	t.Helper()
	eventually(t, func() error {
		var page struct{ Partial bool }
		g.api(t, http.MethodGet, "/members/ida@"+room+"/search?query=invoice", nil, &page)
		return differ("partial at "+g.Name, false, page.Partial)
	})
}

// fillFiles adds a room with all that format 14 can have to what fillRoles stores.
func fillFiles(t *testing.T, folder string, c *cluster) {
	t.Helper()
	fillRoles(t, folder, c)
	fillRoom(t, c, c.gateways[0], "room:1")
}

// fileAnswers returns what a gateway shows of fillFiles.
func fileAnswers(t *testing.T, folder string, g *gateway) object {
	t.Helper()
	all := roleAnswers(t, folder, g)
	awaitIndex(t, g, "room:1")
	all["room"] = showRoom(t, g, "room:1")
	return all
}

// contents are the bytes of a room's files.
var contents = "\x89PNG\r\n\x1a\n\x00 it's \"ü\" 🐦"

// fillRoom stores a room's data, mentions, files and an index. Ida sees all of it, but Sue, who is
// added halfway, only the second half.
func fillRoom(t *testing.T, c *cluster, g *gateway, room string) {
	t.Helper()
	path, ida, sue := "/channels/"+room, "ida@"+room, "sue@"+room
	g.api(t, http.MethodPut, path+"/room", object{"data": object{"title": "Launch 🐦"}}, nil)
	g.api(t, http.MethodPut, path+"/memberships/"+ida, object{"data": object{"color": "teal"}}, nil)
	say := func(text, about string, payload object) string {
		var sent struct{ MID string }
		payload["text"] = text
		message := object{"type": "message", "from": "tom", "payload": payload}
		if about != "" {
			message["about"] = about
		}
		g.api(t, http.MethodPost, path+"/publish", message, &sent)
		return sent.MID
	}
	var threads, replies []string
	for _, half := range []string{"early", "late"} {
		if half == "late" {
			g.api(t, http.MethodPut, path+"/memberships/"+sue, object{"hidePast": true}, nil)
		}
		file := g.upload(t, path, half+".png")
		thread := say(half+" invoice for @Ida", "", object{
			"files": []object{file}, "mentions": []object{{"id": ida, "name": "Ida"}},
		})
		threads, replies = append(threads, thread), append(replies, say("a reply", thread, object{"notify": []string{ida, sue}}))
		edited, deleted := say("a wrong invoice", "", object{}), say("a deleted invoice", "", object{"notify": []string{ida}})
		g.api(t, http.MethodPut, path+"/messages/"+edited, object{"payload": object{"text": half + " Rechnung über 請求書"}}, nil)
		g.api(t, http.MethodDelete, path+"/messages/"+deleted, nil, nil)
	}
	reader := g.connect(t, ida)
	defer reader.close()
	reader.request(t, "read", object{"channel": room, "about": threads[0], "mid": replies[0]})
	eventually(t, func() error {
		return differ("indexed, and messages that wait for the index", []string{"t 0"}, c.db.SQL(fmt.Sprintf(`SELECT concat_ws(' ',
			EXISTS (SELECT FROM starling.search_blocks WHERE channel = '%s') AND
				(SELECT until FROM starling.search_state) > (SELECT max(at) FROM starling.messages),
			(SELECT count(*) FROM starling.search_queue))`, room)))
	})
}

// upload stores a file in the channel with a path, and returns it as a message lists it.
func (g *gateway) upload(t *testing.T, path, name string) object {
	t.Helper()
	var announced struct{ ID, URL string }
	g.api(t, http.MethodPost, path+"/files", object{"name": name, "size": len(contents), "from": "tom"}, &announced)
	g.transfer(t, http.MethodPut, announced.URL, contents)
	return object{"id": announced.ID, "name": name, "size": len(contents), "type": "image/png"}
}

func (g *gateway) transfer(t *testing.T, method, url, body string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+g.Address()+"/"+url, strings.NewReader(body))
	require.NoError(t, err)
	response, err := (&http.Client{Timeout: patience}).Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, "%s at %s: %s", method, g.Name, text)
	return string(text)
}

// showRoom returns what a gateway shows the members of fillRoom, and checks their files.
func showRoom(t *testing.T, g *gateway, room string) object {
	t.Helper()
	all := object{}
	for name, halves := range map[string]int{"ida": 2, "sue": 1} {
		member := name + "@" + room
		for path, count := range map[string]int{
			"mentions": map[string]int{"ida": 4, "sue": 1}[name], "search?query=invoice": halves,
			"search?query=rechn": halves, "search?query=%E8%AB%8B%E6%B1%82": halves, "search?query=wrong": 0,
		} {
			eventually(t, func() error {
				var page struct {
					Messages []any
					Partial  bool
				}
				g.api(t, http.MethodGet, "/members/"+member+"/"+path, nil, &page)
				all[name+" "+path] = page.Messages
				if page.Partial && len(page.Messages) < count {
					return nil
				}
				return differ(member+" "+path+" at "+g.Name, count, len(page.Messages))
			})
		}
		var inbox object
		g.api(t, http.MethodGet, "/members/"+member+"/inbox", nil, &inbox)
		all[name+" inbox"] = inbox

		m := g.connect(t, member)
		m.join(t, view{channel: room})
		history := m.request(t, "history", object{"channel": room, "related": 20}).Messages
		all[name+" history"] = history
		require.Len(t, history, 2*halves, "%s at %s", member, g.Name)
		for i := 0; i < len(history); i += 2 {
			message := history[i].(object)
			file := message["payload"].(object)["files"].([]any)[0].(object)
			url := m.request(t, "file", object{"channel": room, "mid": message["mid"], "id": file["id"]}).URL
			require.Equal(t, contents, g.transfer(t, http.MethodGet, url, ""))
		}
		m.close()
	}
	var members object
	g.api(t, http.MethodGet, "/channels/"+room+"/memberships", nil, &members)
	all["memberships"] = members["memberships"]
	return all
}
