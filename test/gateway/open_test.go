package gateway_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/hub"
)

// open opens a message whose lease outlasts the test, and returns its ID.
func (s *server) open(channel, fields string) string {
	s.t.Helper()
	var opened httpapi.Published
	s.retried("POST", "/v1/channels/"+channel+"/open", `{"type":"turn","leaseSeconds":600`+fields+`}`).ok(&opened)
	return opened.MID
}

// append returns the state and the length.
func (s *server) append(channel, mid, body string) string {
	s.t.Helper()
	var grown httpapi.Grown
	s.retried("POST", "/v1/channels/"+channel+"/messages/"+mid+"/append", body).ok(&grown)
	return fmt.Sprint(grown.State, " ", grown.Length)
}

// A reader puts the only open message of a channel together, as clients do.
type reader struct {
	state, offset string
	items         map[int]any
}

type growingPayload struct {
	State string
	Items []any
}

// read applies all events that a client has been sent, and returns the state and the text.
func (r *reader) read(p *peer) string {
	p.t.Helper()
	p.say(`{"type":"ping","id":"last"}`)
	require.NoError(p.t, p.SetReadDeadline(time.Now().Add(patience)))
	for {
		_, data, err := p.ReadMessage()
		require.NoError(p.t, err)
		var f struct {
			Type, Offset string
			Payload      json.RawMessage
		}
		require.NoError(p.t, json.Unmarshal(data, &f))
		var body struct {
			growingPayload
			At      int
			Offset  string
			Payload growingPayload
		}
		_ = json.Unmarshal(f.Payload, &body)
		if offset := f.Offset + body.Offset; offset != "" {
			r.offset = offset
		}
		switch f.Type {
		case "pong":
			text := r.state + " "
			for i := range len(r.items) {
				text += fmt.Sprint(r.items[i])
			}
			return text
		case hub.TypeEdited:
			body.growingPayload = body.Payload
			fallthrough
		case "turn":
			r.state, r.items = body.State, make(map[int]any)
			fallthrough
		case hub.TypeAppended:
			for i, item := range body.Items {
				r.items[body.At+i] = item
			}
		case hub.TypeGap:
			require.Fail(p.t, "gap")
		}
	}
}

// Whenever a client joins, resumes or loads a page, it has the text so far. No rule removes any of
// it.
func TestOpenMessageIsWholeAtAnyTime(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 3, set(`history.rules=[{channels: ["ai"], messages: 3, bytes: 1024}]`,
		"capacity.messageBytes=1024", "rateLimits.perAPIKey.requestsPerSecond=1000"))
	join := func(s *server, r *reader, fields string) string {
		p := s.member("late")
		defer func() { _ = p.Close() }()
		p.say(`{"type":"join","id":1,"payload":{"channel":"ai","presence":"none"%s}}`, fields)
		return r.read(p)
	}
	live, subscriber, resumed := gws[2].member("ann"), new(reader), new(reader)
	live.join("ai")
	join(gws[1], resumed, "")
	mid := gws[0].open("ai", `,"from":"ann","payload":{"question":"why?"}`)
	var words []string
	check := func(state string) {
		t.Helper()
		want := state + " " + strings.Join(words, "")
		eventually(t, func() bool { return subscriber.read(live) == want }, want)
		for _, s := range gws {
			eventually(t, func() bool { return join(s, new(reader), `,"limit":3`) == want }, want)
		}
		require.Equal(t, want, join(gws[len(words)%3], resumed, fmt.Sprintf(`,"after":%q`, resumed.offset)))
		var page struct{ Payload growingPayload }
		require.NoError(t, json.Unmarshal(gws[1].history("ai", "").Messages[0], &page))
		require.Equal(t, want, page.Payload.State+" "+fmt.Sprint(page.Payload.Items...))
		if state == "open" {
			require.Len(t, page.Payload.Items, len(words), "readers continue at this index")
		}
	}
	for i := range 8 {
		check("open")
		words = append(words, fmt.Sprint("word ", i, "🐦"))
		known, err := json.Marshal(words[max(0, i-1):])
		require.NoError(t, err)
		require.Equal(t, fmt.Sprint("open ", i), gws[i%3].append("ai", mid, fmt.Sprintf(`{"at":%d,"items":["x"],"end":"done"}`, i+1)))
		require.Equal(t, fmt.Sprint("open ", i+1), gws[i%3].append("ai", mid, fmt.Sprintf(`{"at":%d,"items":%s}`, max(0, i-1), known)))
		require.Equal(t, fmt.Sprint("open ", i+1), gws[i%3].append("ai", mid, fmt.Sprintf(`{"at":%d}`, i+1)))
	}
	check("open")
	tooMuch := fmt.Sprintf(`{"at":8,"items":[%q]}`, strings.Repeat("x", 900))
	require.Contains(t, gws[0].api("POST", "/v1/channels/ai/messages/"+mid+"/append", tooMuch).problem(413, "too_large").Detail, "1024")
	tooMuch = `{"at":8,"items":[` + strings.Repeat("0,", 600) + "0]}"
	gws[0].api("POST", "/v1/channels/ai/messages/"+mid+"/append", tooMuch).problem(413, "too_large")
	words = append(words, ".")
	for _, s := range gws { // the response may be lost
		require.Equal(t, "done 9", s.append("ai", mid, `{"at":8,"items":["."],"end":"done"}`))
	}
	check("done")
	require.Equal(t, map[string]any{"question": "why?", "state": "done", "items": []any{strings.Join(words, "")}},
		live.page("ai")[0].(map[string]any)["payload"])
}

// Anybody who may publish can stop a message. The writer learns of that, and of edits and
// deletions.
func TestOpenMessagesAreStopped(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, set(`history.rules=[{channels: ["ai*"]}]`,
		`auth.rules=[{channels: ["ai"], allow: [join, publish, history]}, {channels: ["ai2"], allow: [join, history]}]`))
	ann := gws[1].member("ann")
	stop := func(channel, mid string) frame {
		ann.say(`{"type":"stop","id":1,"payload":{"channel":%q,"mid":%q}}`, channel, mid)
		return ann.reply()
	}
	for name, end := range map[string]func(mid string){
		"client":  func(mid string) { require.Equal(t, "stopped", stop("ai", mid).get(t, "state")) },
		"backend": func(mid string) { require.Equal(t, "stopped 1", gws[1].append("ai", mid, `{"end":"stopped"}`)) },
		"edit":    func(mid string) { gws[1].api("PUT", "/v1/channels/ai/messages/"+mid, `{"payload":1}`).ok(new(any)) },
		"delete":  func(mid string) { gws[1].api("DELETE", "/v1/channels/ai/messages/"+mid, "").ok(new(any)) },
		"erase":   func(string) { gws[1].retried("DELETE", "/v1/members/erase/messages", "").ok(new(any)) },
	} {
		before := gws[0].history("ai", "limit=0").Offset
		mid := gws[0].open("ai", `,"from":"`+name+`"`)
		require.Equal(t, "open 1", gws[0].append("ai", mid, `{"at":0,"items":["secret"]}`))
		end(mid)
		require.Contains(t, gws[0].append("ai", mid, `{"at":1,"items":["late"],"end":"done"}`), "stopped", name)
		require.Equal(t, "stopped", stop("ai", mid).get(t, "state"), name)
		for _, s := range gws {
			p := s.member("bob")
			p.say(`{"type":"join","id":1,"payload":{"channel":"ai","presence":"none","after":%q}}`, before)
			p.say(`{"type":"ping"}`)
			hasText := false
			for f := p.next(); f.Type != "pong"; f = p.next() {
				require.NotEqual(t, hub.TypeAppended, f.Type, name)
				hasText = hasText || strings.Contains(string(f.Payload), `"items":["secret"]`)
			}
			require.Equal(t, name == "client" || name == "backend", hasText, name)
		}
	}
	other := gws[0].open("ai2", "")
	require.Equal(t, "forbidden", stop("ai2", other).get(t, "code"))
	require.Equal(t, "not_found", stop("ai", other).get(t, "code"))
	gws[0].api("POST", "/v1/channels/ai/messages/"+other+"/append", `{"at":0}`).problem(404, "not_found")
	ann.say(`{"type":"join","id":1,"payload":{"channel":"ai","presence":"none"}}`)
	ann.reply()
	require.Equal(t, "bad_request", stop("ai", ann.publish("ai", "ordinary")).get(t, "code"))
	require.Contains(t, gws[0].api("POST", "/v1/channels/live/open", `{"type":"m"}`).problem(400, "bad_request").Detail, "history")
}

// Pages keep their size limit although open messages are small in the log.
func TestPagesOfOpenMessagesFitTheSendQueue(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, set(`history.rules=[{channels: ["ai"]}]`))[0]
	for range 20 {
		mid := s.open("ai", "")
		s.append("ai", mid, fmt.Sprintf(`{"at":0,"items":[%q]}`, strings.Repeat("x", 60_000)))
	}
	p, found := s.member("ann"), 0
	for before, more := "null", true; more; {
		p.say(`{"type":"history","id":1,"payload":{"channel":"ai","before":%s}}`, before)
		reply := p.reply()
		require.Less(t, len(reply.Payload), 200_000)
		page := reply.get(t, "messages").([]any)
		before, more, found = fmt.Sprintf("%q", page[0].(map[string]any)["mid"]), reply.get(t, "more").(bool), found+len(page)
	}
	require.Equal(t, 20, found)
}

// A retry gets the same message, and another opening with its key is refused, at any gateway.
func TestAKeyOpensOneMessage(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, set(`history.rules=[{channels: ["ai"]}]`))
	open := func(s *server, request int) answer {
		body := fmt.Sprintf(`{"type":"turn","payload":{"request":%d}}`, request)
		return s.api("POST", "/v1/channels/ai/open", body, "Idempotency-Key", "k")
	}
	var first, again httpapi.Published
	open(gws[0], 1).ok(&first)
	open(gws[1], 2).problem(http.StatusUnprocessableEntity, "idempotency_key_reused")
	open(gws[1], 1).ok(&again)
	require.Equal(t, first.MID, again.MID)
	require.Len(t, gws[1].history("ai", "").Messages, 1)
}

// Writers send 20 appends a second each.
func TestAppendsDontCountForTheKey(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, set(`history.rules=[{channels: ["ai"]}]`, "rateLimits.perAPIKey.requestsPerSecond=1"))[0]
	mid := s.open("ai", "")
	for i := range 300 {
		body := fmt.Sprintf(`{"at":%d,"items":[1]}`, i)
		require.Equal(t, http.StatusOK, s.api("POST", "/v1/channels/ai/messages/"+mid+"/append", body).Status)
	}
}

// A writer sends as many signals as appends if its answer has transient parts.
func TestOnlyTheSignalsOfWritersDontCountForTheKey(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, set(`history.rules=[{channels: ["ai"]}]`, "rateLimits.perAPIKey.requestsPerSecond=1"))[0]
	open, ended := s.open("ai", ""), s.open("ai", "")
	s.append("ai", ended, `{"at":0,"end":"done"}`)
	isLimited := func(channel, fields, mid string) bool {
		body := fmt.Sprintf(`{%s,"payload":{"mid":%q,"chunks":[]}}`, fields, mid)
		for range 300 {
			if s.api("POST", "/v1/channels/"+channel+"/publish", body).Status == http.StatusTooManyRequests {
				return true
			}
		}
		return false
	}
	const signal = `"type":"turn:chunks","store":false`
	require.False(t, isLimited("ai", signal, open))
	s.open("ai", "")
	require.True(t, isLimited("ai", signal, ended))
	require.True(t, isLimited("other", signal, open))
	require.True(t, isLimited("ai", `"type":"other","store":false`, open))
	require.True(t, isLimited("ai", `"type":"turn:chunks"`, open))
	require.True(t, isLimited("ai", signal+`,"from":1`, open), "an invalid request")
	require.False(t, isLimited("ai", signal, open), "other requests have used up the limit")
}

func TestAppendsThatAskTheDatabaseCountForTheKey(t *testing.T) {
	t.Parallel()
	s := startRooms(t, 1, set("rateLimits.perAPIKey.requestsPerSecond=1")).gws[0]
	mid, limited := s.open("chat:1", ""), false
	for i := 0; i < 1000 && !limited; i++ {
		limited = s.api("POST", "/v1/channels/chat:1/messages/unknown/append", `{"at":0}`).Status == http.StatusTooManyRequests
	}
	require.True(t, limited)
	for _, body := range []string{`{"at":0,"items":[1]}`, `{"at":1,"end":"done"}`, `{"at":1}`} {
		require.Equal(t, http.StatusOK, s.api("POST", "/v1/channels/chat:1/messages/"+mid+"/append", body).Status, body)
	}
}

// The database gets the opening and the end. After all gateways have stopped, the writer repeats
// from 0.
func TestOpenMessageOutlivesAllGateways(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	keep := keepIn(t, db.URL())
	gws := serveCluster(t, 2, keep)
	mid, old := gws[0].open("chat", ""), gws[0].open("chat2", "")
	eventually(t, func() bool { return db.SQL("SELECT count(*) FROM starling.messages")[0] == "2" }, "stored")
	version := "SELECT xmin::text || payload::text FROM starling.messages WHERE channel = 'chat'"
	opened := db.SQL(version)
	require.Equal(t, "open 2", gws[1].append("chat", mid, `{"at":0,"items":["a","b"]}`))
	for _, s := range gws {
		s.Stop()
	}
	require.Equal(t, opened, db.SQL(version))
	db.SQL("UPDATE starling.messages SET at = at - interval '2 days' WHERE channel = 'chat2'")

	s := serveCluster(t, 1, keep)[0]
	require.Equal(t, "open 0", s.append("chat", mid, `{"at":2,"items":["c"]}`))
	require.Equal(t, "done 3", s.append("chat", mid, `{"at":0,"items":["a","b","c"],"end":"done"}`))
	eventually(t, func() bool { return strings.HasSuffix(db.SQL(version)[0], `{"state":"done","items":["abc"]}`) }, "ended")
	require.JSONEq(t, `{"state":"lost","items":[]}`, s.history("chat2", "").payloads(t))
	require.Equal(t, "lost 0", s.append("chat2", old, `{"at":0}`))
}
