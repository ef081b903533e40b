package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// withModeration are the flags of withFiles, and channels "club:*" with blocks, reports and quotes.
var withModeration = []string{
	`--set=history.rules=[{channels: ["room:*"], keep: 876000h, notify: true, files: true, search: true},
		{channels: ["club:*"], keep: forever, notify: true, files: true, quotes: true, blocks: true, reports: true},
		{channels: ["kept:*"], seconds: 3600, keep: 876000h}]`,
	`--set=auth.rules=[{channels: ["room:*", "club:*"], allow: [join, presence, history, publish, typing], to: {type: Membership}},
		{channels: ["kept:*"], allow: [join, presence, history, publish]}]`,
}

// testModeration stores imports, blocks and reports at each release, while the other one runs
// beside it. Both must show the same.
func testModeration(t *testing.T, before, now string) {
	t.Parallel()
	c := newCluster(t, postgrestest.Start(t), withModeration...)
	c.start(t, "old", before)
	c.start(t, "new", now)
	old, today := c.gateways[0], c.gateways[1]
	for _, g := range c.gateways {
		k := club("club:" + g.Name)
		k.fill(t, g)
		eventually(t, func() error {
			want := k.answers(t, old)
			return differ(string(k), want, without(k.answers(t, today), want))
		})
		for _, other := range c.gateways {
			k.checkRooms(t, other)
			k.checkReport(t, other)
		}
	}
}

// A club is a room with imported messages, a quote and a reported message. Two of its members, Amy
// and Ben, also have a room of their own, which Amy has closed with a block.
type club string

func (k club) member(name string) string { return name + "@" + string(k) }

func (k club) direct() string { return string(k) + ":direct" }

func (k club) fill(t *testing.T, g *gateway) {
	t.Helper()
	room, amy, ben, cal := string(k), k.member("amy"), k.member("ben"), k.member("cal")
	path := "/channels/" + room
	imported := func(n int, text string) object {
		return object{
			"kind": "message", "channel": room, "id": fmt.Sprint("m", n), "at": fmt.Sprintf("2024-03-04T09:3%d:00Z", n),
			"from": ben, "info": object{"name": "Ben"}, "payload": object{"text": text},
		}
	}
	reaction := imported(4, "👍")
	reaction["type"], reaction["about"], reaction["from"] = "reaction", "m1", amy
	var result struct{ Refused, UnknownReads []any }
	g.api(t, http.MethodPost, "/import", object{"lines": []object{
		{"kind": "room", "channel": room, "data": object{"title": "Chess 🐦"}},
		imported(1, "first"), imported(2, "second"), imported(3, "third"), reaction,
		{"kind": "membership", "channel": room, "member": amy, "read": "m1"},
		{"kind": "membership", "channel": room, "member": ben},
		{"kind": "membership", "channel": room, "member": cal},
		{"kind": "membership", "channel": k.direct(), "member": amy},
		{"kind": "membership", "channel": k.direct(), "member": ben},
	}}, &result)
	require.Empty(t, slices.Concat(result.Refused, result.UnknownReads))

	var page struct{ Messages []struct{ MID string } }
	g.api(t, http.MethodGet, path+"/history", nil, &page)
	say := func(payload object) string {
		var sent struct{ MID string }
		g.api(t, http.MethodPost, path+"/publish", object{"type": "message", "from": "tom", "payload": payload}, &sent)
		return sent.MID
	}
	say(object{"text": "a quote", "quote": page.Messages[0].MID})
	spam := say(object{"text": "spam", "files": []object{g.upload(t, path, "spam.png")}})

	m := g.connect(t, amy)
	defer m.close()
	m.join(t, view{channel: room})
	m.request(t, "report", object{"channel": room, "mid": spam, "reason": "It's spam 🐦"})
	m.request(t, "block", object{"member": ben, "blocked": true, "name": "Ben"})
	m.request(t, "membership", object{"channel": k.direct(), "markedUnread": true})
	g.api(t, http.MethodDelete, path+"/messages/"+spam, nil, nil)
}

// answers returns what a gateway shows of the club.
func (k club) answers(t *testing.T, g *gateway) object {
	t.Helper()
	all := object{}
	for path, field := range map[string]string{
		"/channels/" + string(k) + "/history?related=20": "messages",
		"/channels/" + string(k) + "/memberships":        "memberships",
		"/members/" + k.member("amy") + "/inbox":         "entries",
		"/members/" + k.member("cal") + "/inbox":         "entries",
		"/members/" + k.member("amy") + "/blocks":        "blocks",
		"/reports?channel=" + string(k):                  "reports",
	} {
		var page object
		g.api(t, http.MethodGet, path, nil, &page)
		require.NotEmpty(t, page[field], "%s at %s", path, g.Name)
		all[path] = page[field]
	}
	for _, report := range all["/reports?channel="+string(k)].([]any) {
		delete(report.(object), "expiresAt") // see refreshModeration
	}
	return all
}

// checkRooms checks the imported messages and the block, which an export has, too.
func (k club) checkRooms(t *testing.T, g *gateway) {
	t.Helper()
	// Amy has read the first imported message. Without a read position, Cal has no unread imports.
	for name, want := range map[string]int{"amy": 3, "cal": 1} {
		eventually(t, func() error {
			var got struct{ Unread map[string]int }
			g.api(t, http.MethodPost, "/members/"+k.member(name)+"/unread", object{"channels": []club{k}}, &got)
			return differ("unread messages of "+name+" at "+g.Name, want, got.Unread[string(k)])
		})
	}

	ben := g.connect(t, k.member("ben"))
	defer ben.close()
	ben.join(t, view{channel: k.direct()})
	refusal := ben.ask(t, "publish", object{"channel": k.direct(), "type": "message", "payload": "blocked"})
	require.Equal(t, "forbidden", refusal.Code, "a blocked member writes at %s", g.Name)
}

// checkReport checks that the report has the text and the file of its deleted message.
func (k club) checkReport(t *testing.T, g *gateway) {
	t.Helper()
	var page struct {
		Reports []struct {
			ID      string
			Message struct {
				Payload struct {
					Text  string
					Files []struct{ ID string }
				}
			}
		}
	}
	g.api(t, http.MethodGet, "/reports?channel="+string(k), nil, &page)
	require.Len(t, page.Reports, 1)
	report := page.Reports[0]
	require.Equal(t, "spam", report.Message.Payload.Text)
	var file struct{ URL string }
	g.api(t, http.MethodGet, fmt.Sprintf("/channels/%s/files/%s?mid=%s", k, report.Message.Payload.Files[0].ID, report.ID), nil, &file)
	require.Equal(t, contents, g.transfer(t, http.MethodGet, file.URL, ""))
}

// A pushService is a mock of Expo's.
type pushService struct {
	*httptest.Server
	mu sync.Mutex
	// pushes has the device's token and the text of each push, also of those that have failed.
	pushes []string
}

// newPushService returns a service that answers each request with a status.
func newPushService(t *testing.T, status int) *pushService {
	t.Helper()
	s := &pushService{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var pushes []struct{ To, Body string }
		_ = json.NewDecoder(r.Body).Decode(&pushes) // a gateway's probe has none
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, p := range pushes {
			s.pushes = append(s.pushes, p.To+" "+p.Body)
		}
		w.WriteHeader(status)
		_, _ = w.Write(encode(object{"data": slices.Repeat([]object{{"status": "ok", "id": "ticket"}}, len(pushes))}))
	}))
	t.Cleanup(s.Close)
	return s
}

func (s *pushService) flag() string { return fmt.Sprintf("--set=push.expo.url=%q", s.URL) }

// await waits until the service has got the push of fillModeration, and no other one.
func (s *pushService) await(t *testing.T) {
	t.Helper()
	eventually(t, func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		return differ("pushes", []string{"ExponentPushToken[pia] Are you there?"}, slices.Compact(slices.Clone(s.pushes)))
	})
}

// dumpedClub is the club in the dumps.
const dumpedClub club = "club:chess"

// fillModeration adds a club, a device and a waiting push to what fillFiles stores.
func fillModeration(t *testing.T, folder string, c *cluster) {
	t.Helper()
	fillFiles(t, folder, c)
	dumpedClub.fill(t, c.gateways[0])

	service, old := newPushService(t, http.StatusServiceUnavailable), c.gateways[0]
	c.stop(t, old.Name)
	c.flags = append(c.flags, service.flag())
	c.start(t, old.Name, old.Program)
	g := c.gateways[0]
	g.api(t, http.MethodPut, "/channels/club:push/memberships/pia", nil, nil)
	pia := g.connect(t, "pia")
	pia.request(t, "device", object{"expo": object{"token": "ExponentPushToken[pia]"}})
	pia.close()
	g.api(t, http.MethodPost, "/channels/club:push/publish", object{
		"type": "message", "from": "tom", "info": object{"name": "Tom"}, "payload": object{"text": "Are you there?"},
	}, nil)
	service.await(t)
}

// moderationAnswers returns what a gateway shows of fillModeration.
func moderationAnswers(t *testing.T, folder string, g *gateway) object {
	t.Helper()
	all := fileAnswers(t, folder, g)
	all["club"] = dumpedClub.answers(t, g)
	var devices object
	g.api(t, http.MethodGet, "/members/pia/devices", nil, &devices)
	require.Len(t, devices["devices"], 1)
	all["devices"] = devices
	return all
}

// refreshModeration changes the dates of the report and the push, as if fillModeration had just
// run. A report expires after 90 days, and a push after an hour.
const refreshModeration = `DO $$
	DECLARE
		written timestamptz := (SELECT at FROM starling.messages WHERE channel = 'club:push');
		age interval := make_interval(secs => floor(extract(epoch FROM now() - written)));
	BEGIN
		UPDATE starling.reports SET expires = expires + age;
		UPDATE starling.file_uses SET dropped = dropped + age WHERE mid IN (SELECT id FROM starling.reports);
		UPDATE starling.messages SET at = at + age WHERE channel = 'club:push';
		UPDATE starling.notice_queues SET after = after + age, until = until + age, due = due + age;
		UPDATE starling.notice_consumers SET until = until + age;
	END $$`

// checkModeration checks that the block, the report and the push of fillModeration still work.
func checkModeration(t *testing.T, g *gateway, service *pushService) {
	t.Helper()
	dumpedClub.checkRooms(t, g)
	dumpedClub.checkReport(t, g)
	service.await(t)
}
