package gateway_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A post is a message as pages show it.
type post struct {
	Type, MID, About, From string
	Info                   map[string]any
	Payload                any
	Deleted                bool
	Counts                 map[string]int
	Related                []post
}

type postPage struct {
	Messages []post
	Next     string
	Newer    *bool
	Partial  bool
}

// A room is a channel with all its messages.
type room struct {
	*server
	name  string
	posts []post
}

// add publishes n copies of a message, and returns the ID of the last one.
func (r *room) add(n int, p post) string {
	r.t.Helper()
	for ; n > 0; n -= 100 {
		m := map[string]any{"channel": r.name, "type": p.Type, "payload": p.Payload, "about": p.About}
		if p.From != "" {
			m["from"] = p.From
		}
		body, err := json.Marshal(map[string]any{"messages": slices.Repeat([]any{m}, min(n, 100))})
		require.NoError(r.t, err)
		var got struct{ Results []published }
		r.api("POST", "/v1/publish", string(body)).ok(&got)
		for _, result := range got.Results {
			p.MID = result.MID
			r.posts = append(r.posts, p)
		}
	}
	return p.MID
}

func (r *room) delete(i int) {
	r.t.Helper()
	r.retried("DELETE", "/v1/channels/"+r.name+"/messages/"+r.posts[i].MID, "").ok(new(any))
	r.posts[i].Deleted, r.posts[i].Payload = true, nil
}

func (r *room) page(query string) (page postPage) {
	r.t.Helper()
	r.retried("GET", "/v1/channels/"+r.name+"/history?"+query, "").ok(&page)
	return page
}

// A postQuery has the parameters of a page. related is -1 for none, and at is an index for the
// parameter named side.
type postQuery struct {
	limit, related, at int
	about, side        string
	deleted            bool
}

// check compares a page with what the manual says.
func (r *room) check(q postQuery) {
	r.t.Helper()
	var shown []post
	before, through := 0, 0 // count those before the message at, and also that one
	for i, p := range r.posts {
		if p.Deleted && !q.deleted || (q.about != "" || q.related >= 0) && p.About != q.about {
			continue
		}
		if shown = append(shown, p); i < q.at {
			before++
		}
		if i <= q.at {
			through++
		}
	}
	from, to := max(0, len(shown)-q.limit), len(shown)
	switch q.side {
	case "cursor":
		from, to = max(0, before-q.limit), before
	case "afterMid":
		from, to = through, min(to, through+q.limit)
	case "around":
		from = max(0, before-q.limit/2)
		to = min(to, from+q.limit)
	}
	want := postPage{Messages: append([]post{}, shown[from:to]...)}
	query := fmt.Sprintf("limit=%d&about=%s&deleted=%t", q.limit, q.about, q.deleted)
	if q.side != "" {
		query += "&" + q.side + "=" + r.posts[q.at].MID
	}
	if q.related >= 0 {
		query += fmt.Sprint("&related=", q.related)
		for i := range want.Messages {
			r.attach(&want.Messages[i], q.related)
		}
	}
	if from > 0 && from < to {
		want.Next = shown[from].MID
	}
	if q.related >= 0 || q.about != "" || strings.HasPrefix(q.side, "a") {
		want.Newer = new(to < len(shown))
	}
	require.Equal(r.t, want, r.page(query), query)
}

func (r *room) attach(p *post, limit int) {
	events := slices.DeleteFunc(slices.Clone(r.posts), func(e post) bool { return e.Deleted || e.About != p.MID })
	p.Counts, p.Related = map[string]int{}, events[max(0, len(events)-limit):]
	for _, e := range events {
		p.Counts[e.Type] = min(p.Counts[e.Type]+1, 1000)
	}
}

// Pages are the same whether their messages are in memory, in the database or in both.
func TestThreads(t *testing.T) { //nolint:tparallel // the subtests share a gateway
	t.Parallel()
	db := postgrestest.Start(t)
	s := serveCluster(t, 1, func(cfg *gateway.Config, opts *gateway.Options) {
		keepIn(t, db.URL())(cfg, opts)
		configure(cfg, "rateLimits.perAPIKey.requestsPerSecond=100000", "capacity.sendQueueBytes=1048576", `history.rules=[
			{channels: ["memory*"], messages: 2000, bytes: 8388608},
			{channels: ["database*"], messages: 1, keep: 720h}, {channels: ["both*"], messages: 25, keep: 720h}]`)
	})[0]
	for name, test := range map[string]func(t *testing.T, r *room){
		"random": testRandomPages, "reactions": testManyReactions, "large": testLargePages, "erased": testErasedReactions,
	} {
		for _, place := range []string{"memory", "database", "both"} {
			t.Run(name+" in "+place, func(t *testing.T) { test(t, &room{server: newServer(t, s.Server), name: place + name}) })
		}
	}
	t.Run("publishers", func(t *testing.T) { testAboutAndInfo(t, newServer(t, s.Server), db) })
	t.Run("refusals", func(t *testing.T) { testThreadRefusals(t, newServer(t, s.Server)) })
	t.Run("early events", func(t *testing.T) { testEarlyEvents(t, newServer(t, s.Server), db) })
}

// A backend knows the ID of a message in a transaction before it is published, so an event about it
// can come first, and leave the memory first. This test stops the database.
func testEarlyEvents(t *testing.T, s *server, db *postgrestest.Server) {
	t.Helper()
	r, tx, ann := &room{server: s, name: "both-early"}, postgrestest.Connect(t, db.URL()), s.member("ann")
	ann.join(r.name)
	tx.SQL("BEGIN")
	mid := tx.SQL(`SELECT starling.publish('both-early', 'message', NULL)`)[0]
	r.add(1, post{Type: "like", About: mid})
	tx.SQL("COMMIT")
	ann.expect("like")
	ann.expect("message")
	r.add(24, post{Type: "vote", About: mid})
	require.Equal(t, map[string]int{"like": 1, "vote": 24}, r.page("related=1").Messages[0].Counts)
	require.False(t, r.page("related=1").Partial)

	db.Kill()
	require.Equal(t, 24, r.page("related=1").Messages[0].Counts["vote"], "the memory answers alone")
	for query, isPartial := range map[string]bool{
		"related=1": true, "related=0": true, "limit=25": false, "related=1&about=" + mid: false,
	} {
		require.Equal(t, isPartial, r.page(query).Partial, query)
	}
	for range 24 {
		ann.expect("vote")
	}
	ann.say(`{"type":"history","id":1,"payload":{"channel":%q,"related":1}}`, r.name)
	require.Contains(t, string(ann.expect("reply").Payload), `"partial":true`)
}

func testRandomPages(t *testing.T, r *room) {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 60 {
		p := post{Type: []string{"a", "b"}[random.IntN(2)], Payload: fmt.Sprint(i)}
		if i > 3 && random.IntN(3) > 0 {
			p.About = r.posts[random.IntN(1+random.IntN(i))].MID
		}
		if r.add(1, p); random.IntN(6) == 0 {
			r.delete(random.IntN(i + 1))
		}
	}
	(&room{server: r.server, name: r.name + "2"}).add(1, post{Type: "elsewhere", About: r.posts[0].MID})
	for range 150 {
		q := postQuery{
			limit: 1 + random.IntN(12), related: random.IntN(4) - 1, at: random.IntN(len(r.posts)),
			side: []string{"", "cursor", "afterMid", "around"}[random.IntN(4)], deleted: random.IntN(4) == 0,
		}
		if random.IntN(3) == 0 {
			q.about = r.posts[random.IntN(len(r.posts))].About
		}
		r.check(q)
	}

	// Paging both ways from a link returns every message once.
	start := r.page("limit=7&deleted=true&around=" + r.posts[30].MID)
	all := start.Messages
	for page := start; page.Next != ""; all = append(page.Messages, all...) {
		page = r.page("limit=7&deleted=true&cursor=" + page.Next)
	}
	for page := start; *page.Newer; all = append(all, page.Messages...) {
		page = r.page("limit=7&deleted=true&afterMid=" + all[len(all)-1].MID)
	}
	require.Equal(t, r.posts, all)
}

func testManyReactions(t *testing.T, r *room) {
	t.Helper()
	last := r.add(60, post{Type: "message", From: "cy"})
	r.add(6, post{Type: "message", From: "ben", About: last})
	r.delete(60)
	r.add(500, post{Type: "like", From: "ben", About: last})
	r.check(postQuery{limit: 50, related: 20})
	r.check(postQuery{limit: 50, related: -1})
	var got struct{ Unread map[string]int }
	r.retried("POST", "/v1/members/ann/unread", `{"channels":["`+r.name+`"]}`).ok(&got)
	require.Equal(t, 60, got.Unread[r.name])

	// Likes hide neither replies nor other reactions.
	r.add(700, post{Type: "like", About: last})
	r.add(30, post{Type: "👍", About: last})
	r.check(postQuery{limit: 2, related: 100})
	require.Equal(t, map[string]int{"message": 5, "like": 1000, "👍": 30}, r.page("limit=1&related=0").Messages[0].Counts)
}

// Pages that are too large lose messages, and then related events, but no counts.
func testLargePages(t *testing.T, r *room) {
	t.Helper()
	var mids []string
	for _, replies := range []int{12, 3, 3, 3, 3, 3} {
		mids = append(mids, r.add(1, post{Type: "message"}))
		for range replies {
			r.add(1, post{Type: "answer", Payload: strings.Repeat("x", 60_000), About: mids[len(mids)-1]})
		}
	}
	ask := func(member, fields string) (page struct {
		postPage
		More bool
	},
	) {
		p := r.member(r.name + member) // a new reader need not wait
		eventually(t, func() bool {
			p.say(`{"type":"history","id":1,"payload":{"channel":%q,"related":100%s}}`, r.name, fields)
			f := p.next()
			return f.Type == "reply" && json.Unmarshal(f.Payload, &page) == nil
		}, "a page")
		return page
	}
	for i, tt := range []struct {
		fields   string
		from, to int
	}{{"", 3, 6}, {`,"afterMid":"` + mids[0] + `"`, 1, 4}, {`,"around":"` + mids[3] + `"`, 2, 5}, {`,"before":"` + mids[2] + `"`, 1, 2}} {
		page := ask(fmt.Sprint(i), tt.fields)
		require.Len(t, page.Messages, tt.to-tt.from, tt.fields)
		for j, m := range page.Messages {
			require.Equal(t, mids[tt.from+j], m.MID)
			require.Len(t, m.Related, 3)
		}
		require.Equal(t, []bool{true, tt.to < len(mids)}, []bool{page.More, *page.Newer})
	}
	first := ask("", `,"around":"`+mids[0]+`"`).Messages
	require.Len(t, first, 1)
	require.Equal(t, map[string]int{"answer": 12}, first[0].Counts)
	require.Len(t, first[0].Related, 9)
	require.Equal(t, r.posts[12].MID, first[0].Related[8].MID)
}

func testErasedReactions(t *testing.T, r *room) {
	t.Helper()
	mid := r.add(1, post{Type: "message"})
	r.add(1, post{Type: "answer", From: "ann", Payload: "stays", About: mid})
	r.add(30, post{Type: "answer", From: r.name, Payload: "secret", About: mid})
	r.retried("DELETE", "/v1/members/"+r.name+"/messages", "").ok(new(any))
	r.delete(0)
	page := r.page("related=5&deleted=true")
	require.Len(t, page.Messages, 1)
	require.Equal(t, r.posts[1:2], page.Messages[0].Related, "deleting a message keeps its events")
	require.Equal(t, map[string]int{"answer": 1}, page.Messages[0].Counts)
}

// Clients and backends can publish with about, which edits and deletions keep. Backends can give
// the sender's info.
func testAboutAndInfo(t *testing.T, s *server, db *postgrestest.Server) {
	t.Helper()
	r := &room{server: s, name: "database"}
	mid := r.add(1, post{Type: "message"})
	ann, bob := s.member("ann"), s.member("bob")
	ann.join(r.name)
	bob.say(`{"type":"join","payload":{"channel":"database","presence":"none"}}`)
	ann.expect("presence:join")
	var live []post
	receive := func() {
		f := ann.expect("like")
		p := post{Type: f.Type, MID: f.MID, About: f.About, From: f.From}
		if f.Info != nil {
			require.NoError(t, json.Unmarshal(f.Info, &p.Info))
		}
		live = append(live, p)
	}
	bob.say(`{"type":"publish","payload":{"channel":"database","type":"like","about":%q}}`, mid)
	receive()
	s.api("POST", "/v1/channels/database/publish", `{"type":"like","from":"cy","info":{"name": "Cy"},"about":"`+mid+`"}`).ok(new(any))
	receive()
	db.SQL(`SELECT starling.publish('database', 'like', NULL, 'cy', jsonb_build_object('name', 'Cy'), '` + mid + `')`)
	receive()
	for i, p := range live {
		require.Equal(t, mid, p.About)
		require.Equal(t, i > 0, p.Info["name"] == "Cy")
	}
	r.add(1, post{Type: "message"})
	ann.expect("message")
	require.Equal(t, live, r.page("about="+mid).Messages)

	path := "/v1/channels/database/messages/" + live[0].MID
	s.retried("PUT", path, `{"payload":1}`).ok(new(any))
	require.Equal(t, mid, ann.expect("starling:edited").get(t, "about"))
	require.InDelta(t, 1, r.page("about=" + mid).Messages[0].Payload, 0)
	s.retried("DELETE", path, "").ok(new(any))
	require.Equal(t, mid, ann.expect("starling:deleted").get(t, "about"))
	require.Equal(t, live[1:], r.page("about="+mid).Messages)
}

func testThreadRefusals(t *testing.T, s *server) {
	t.Helper()
	ann := s.member("ann")
	ann.join("memory")
	ann.join("live")
	long := strings.Repeat("m", 129)
	for request, want := range map[string]string{
		`"publish","payload":{"channel":"live","type":"t","about":"m"}`:                 "no history",
		`"publish","payload":{"channel":"memory","type":"t","about":"m","store":false}`: `"store": false`,
		`"publish","payload":{"channel":"memory","type":"t","about":1}`:                 "must be a string",
		`"publish","payload":{"channel":"memory","type":"t","about":"\u0000"}`:          "control character",
		`"history","payload":{"channel":"memory","around":"` + long + `"}`:              "over the limit of 128",
		`"history","payload":{"channel":"memory","related":101}`:                        "from 0 to 100",
		`"history","payload":{"channel":"memory","before":"a","afterMid":"b"}`:          "only one of",
	} {
		ann.say(`{"id":1,"type":%s}`, request)
		require.Contains(t, ann.expectError(protocol.CodeBadRequest), want)
	}
	ann.say(`{"id":1,"type":"history","payload":{"channel":"memory","around":"m"}}`)
	ann.expectError(protocol.CodeNotFound)
	s.retried("GET", "/v1/channels/database/history?afterMid=m", "").problem(http.StatusNotFound, "not_found")
	for query, parameter := range map[string]string{
		"related=-1": "related", "about=" + long: "about", "around=a&cursor=b": "around", "afterMid=a&cursor=b": "afterMid",
		"after=a&related=0": "after",
	} {
		p := s.api("GET", "/v1/channels/memory/history?"+query, "").problem(http.StatusBadRequest, "bad_request")
		require.Equal(t, parameter, p.Parameter)
	}
	publish := func(fields string) answer {
		return s.api("POST", "/v1/publish", `{"messages":[{"channel":"memory","type":"t"},{"channel":"live","type":"t",`+fields+`}]}`)
	}
	for fields, want := range map[string]string{
		`"info":{}`: "requires from", `"from":"a","info":[1]`: "must be an object", `"about":"m"`: "message 2 of 2: no history",
	} {
		require.Contains(t, publish(fields).problem(http.StatusBadRequest, "bad_request").Detail, want)
	}
	publish(`"from":"a","info":{"a":"`+strings.Repeat("x", 1020)+`"}`).problem(http.StatusRequestEntityTooLarge, "too_large")
	quiet(ann)
}
