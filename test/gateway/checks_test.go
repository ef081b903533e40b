package gateway_test

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/checks"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// A judge is a backend that answers checks. It grants what a test has set, and rejects all that
// contains 555. Its gateways check access in doc:*, and messages and data in chat:* and doc:chat.
type judge struct {
	*httptest.Server
	t        *testing.T
	gateways []*server
	sign     func(claims jwt.MapClaims) string

	mu     sync.Mutex
	grants map[string]string // by "member channel"
	asked  []string
	// before is called once the results of a request are decided. If it has responded, it returns
	// true.
	before func(w http.ResponseWriter, r *http.Request, body string) bool
}

func newJudge(t *testing.T, gateways int, edits ...func(*gateway.Config, *gateway.Options)) *judge {
	t.Helper()
	j := &judge{t: t, grants: make(map[string]string)}
	j.Server = httptest.NewServer(http.HandlerFunc(j.serve))
	t.Cleanup(j.Close)
	useTokens, sign := tokens(t)
	j.sign = sign
	j.gateways = serveCluster(t, gateways, func(c *gateway.Config, o *gateway.Options) {
		useTokens(c)
		configure(c, `history.rules=[{channels: ["chat:*", "doc:*"]}]`,
			`auth.rules=[{channels: ["chat:*", open], allow: [join, publish, presence, typing, history]},
				{channels: ["doc:*"], allow: [join, publish, presence, history], to: {type: Backend}},
				{channels: ["doc:wiki"], allow: [edit], to: {type: Backend}}]`,
			fmt.Sprintf(`checks={url: %q, secretRef: %s, allowPrivateNetworks: true, `+
				`messages: ["chat:*", "doc:chat", "private-*"], data: ["chat:*", "doc:chat"]}`,
				j.URL+"/?token=hidden", secretWith(t, c, webhookSecret)))
		for _, edit := range edits {
			edit(c, o)
		}
	})
	return j
}

func (j *judge) serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(webhookSecret, "whsec_"))
	mac := hmac.New(sha256.New, key)
	_, _ = fmt.Fprintf(mac, "%s.%s.%s", r.Header.Get("Webhook-Id"), r.Header.Get("Webhook-Timestamp"), body)
	var request struct {
		Kind   string
		Checks []json.RawMessage
	}
	if r.Header.Get("Webhook-Signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)) ||
		json.Unmarshal(body, &request) != nil {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	var results []any
	j.mu.Lock()
	for _, text := range request.Checks {
		var c checks.Check
		_ = json.Unmarshal(text, &c)
		j.asked = append(j.asked, request.Kind+" "+string(text))
		if request.Kind == "access" {
			results = append(results, map[string]any{"allow": strings.Fields(j.grants[c.Member+" "+c.Channel])})
		} else {
			ok := !strings.Contains(string(c.Payload)+string(c.Data), "555")
			results = append(results, map[string]any{"accept": ok, "reason": "No phone numbers"})
		}
	}
	before := j.before
	j.mu.Unlock()
	if before == nil || !before(w, r, string(body)) {
		_ = json.NewEncoder(w).Encode(map[string]any{"results": results})
	}
}

func (j *judge) grant(member, channel, actions string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.grants[member+" "+channel] = actions
}

func (j *judge) intercept(before func(w http.ResponseWriter, r *http.Request, body string) bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.before = before
}

// respond answers all requests with a status and a body.
func (j *judge) respond(status int, body string) {
	j.intercept(func(w http.ResponseWriter, _ *http.Request, _ string) bool {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
		return true
	})
}

// hold delays the answer to the next request that contains a text. It calls cause, and waits for
// that request.
func (j *judge) hold(text string, cause func()) (release func()) {
	var once atomic.Bool
	held, released := make(chan struct{}), make(chan struct{})
	j.intercept(func(_ http.ResponseWriter, r *http.Request, body string) bool {
		if strings.Contains(body, text) && !once.Swap(true) {
			close(held)
			select {
			case <-released:
			case <-r.Context().Done():
			}
		}
		return false
	})
	cause()
	select {
	case <-held:
	case <-time.After(patience):
		j.t.Fatal("no check with " + text)
	}
	return func() { close(released) }
}

// questions returns the checks since the last call.
func (j *judge) questions() []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	asked := j.asked
	j.asked = nil
	return asked
}

func (j *judge) token(member string, claims ...jwt.MapClaims) string {
	all := jwt.MapClaims{"sub": member, "iat": time.Now().Unix()}
	for _, more := range claims {
		maps.Copy(all, more)
	}
	return j.sign(all)
}

func (j *judge) connect(to int, member string, claims ...jwt.MapClaims) *peer {
	j.t.Helper()
	p := j.gateways[to].dialRaw("", bearer(j.token(member, claims...)))
	p.ignored = "starling:position"
	p.expect("welcome")
	return p
}

func (j *judge) recheck(member string) string {
	return string(j.gateways[0].api("POST", "/v1/members/"+member+"/recheck", "").Body)
}

// request sends a request with an id.
func (p *peer) request(typ, format string, args ...any) *peer {
	p.t.Helper()
	p.say(`{"type":%q,"id":1,"payload":{%s}}`, typ, fmt.Sprintf(format, args...))
	return p
}

// enter joins channels without presence.
func (p *peer) enter(channels ...string) *peer {
	p.t.Helper()
	for _, channel := range channels {
		p.request("join", `"channel":%q,"presence":"none"`, channel).expect("reply")
	}
	return p
}

func (p *peer) post(channel, payload string) (mid string) {
	p.t.Helper()
	reply := p.request("publish", `"channel":%q,"type":"message","payload":%s`, channel, payload).expect("reply")
	return reply.get(p.t, "mid").(string)
}

func TestAFailedCheckLosesAndReordersNothing(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	var failed atomic.Bool
	j.intercept(func(w http.ResponseWriter, _ *http.Request, body string) bool {
		fail := strings.Contains(body, `"payload":70}`) && !failed.Swap(true)
		if fail {
			w.WriteHeader(http.StatusBadGateway)
		}
		return fail
	})
	bob := j.connect(0, "bob").enter("chat:1")
	ann, err := client.Connect(t.Context(), j.gateways[0].url(""), client.Options{Token: j.token("ann")})
	require.NoError(t, err)
	defer func() { require.NoError(t, ann.Close()) }()
	chat, err := ann.Join(t.Context(), "chat:1", client.JoinOptions{})
	require.NoError(t, err)
	for i := range 200 {
		_, err = chat.PublishAsync("message", i, client.PublishOptions{})
		require.NoError(t, err)
	}
	for i := range 200 {
		require.Equal(t, strconv.Itoa(i), string(bob.expect("message").Payload))
	}
	require.Len(t, j.questions(), 201)

	_, err = chat.Publish(t.Context(), "message", "call 555", client.PublishOptions{})
	var refused *client.Error
	require.ErrorAs(t, err, &refused)
	require.Equal(t, client.CodeRejected, refused.Code)
	require.Equal(t, "No phone numbers", refused.Message)
	require.Len(t, j.questions(), 1, "a rejection is final")
	bob.settle()
	j.gateways[0].metric(`starling_checks_total{kind="message",result="failed"} 1`)
	j.gateways[0].metric(`starling_checks_total{kind="message",result="refused"} 1`)
}

func TestAFailingRoomGetsNoMessagesRefusedInOthers(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	ann := j.connect(0, "ann").enter("chat:1", "chat:broken")
	j.intercept(func(w http.ResponseWriter, _ *http.Request, body string) bool {
		fail := strings.Contains(body, "broken")
		if fail {
			w.WriteHeader(http.StatusInternalServerError)
		}
		return fail
	})
	ann.request("join", `"channel":"doc:broken"`).expectError(protocol.CodeUnavailable)
	ann.request("publish", `"channel":"chat:broken","type":"message"`).expectError(protocol.CodeUnavailable)
	ann.post("chat:1", "1")
}

func TestRemoveCancelsAJoinThatWaitsForItsCheck(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	j.grant("ann", "doc:1", "join")
	ann := j.connect(0, "ann")
	release := j.hold("doc:1", func() { ann.request("join", `"channel":"doc:1","presence":"none"`) })
	j.gateways[0].api("POST", "/v1/channels/doc:1/members/ann/remove", "").ok(new(any))
	release()
	require.Contains(t, ann.expectError(protocol.CodeForbidden), "removed from the channel")
	require.Zero(t, j.gateways[0].Hub().ConnectionCount("doc:1"))
	ann.enter("doc:1")
}

func TestRejectedContentReachesNobody(t *testing.T) {
	t.Parallel()
	hooks, db := newEndpoint(t), databases.Database(t)
	j := newJudge(t, 1, keepIn(t, db.URL()), func(c *gateway.Config, _ *gateway.Options) { hooks.use(c) })
	s, ann, bob := j.gateways[0], j.connect(0, "ann").enter("chat:1"), j.connect(0, "bob")
	bob.join("chat:1")
	mid := ann.post("chat:1", `"hello"`)
	for _, request := range [][2]string{
		{"publish", `"type":"message","payload":"555","about":"m1"`},
		{"publish", `"type":"cursor","payload":555,"store":false`},
		{"edit", `"mid":"` + mid + `","payload":"555"`},
		{"update", `"data":{"status":555}`},
		{"join", `"presence":"none","data":[555]`},
	} {
		ann.request(request[0], `"channel":"chat:1",%s`, request[1])
		require.Equal(t, "No phone numbers", ann.expectError(protocol.CodeRejected), request)
	}
	stream := s.events("channel=chat:1&data="+url.QueryEscape(`"555"`), bearer(j.token("cem")))
	require.Equal(t, "No phone numbers", stream.problem(http.StatusForbidden, protocol.CodeRejected))
	bob.expect("message")
	bob.request("edit", `"channel":"chat:1","mid":%q,"payload":"mine"`, mid).expectError(protocol.CodeForbidden)
	const from = `{"member":"ann","channel":"chat:1",`
	require.Equal(t, []string{
		`message ` + from + `"type":"message","payload":"hello"}`,
		`message ` + from + `"type":"message","payload":"555","about":"m1"}`,
		`message ` + from + `"type":"cursor","payload":555,"store":false}`,
		`message ` + from + `"type":"message","payload":"555","mid":"` + mid + `","from":"ann"}`,
		`data ` + from + `"data":{"status":555}}`,
		`data ` + from + `"data":[555]}`,
		`data {"member":"cem","channel":"chat:1","data":"555"}`,
	}, j.questions())

	last := ann.post("chat:1", `"bye"`) // the database and the webhook get it after all others
	bob.expect("message")
	hooks.expect("channel_occupied chat:1", "member_added chat:1 ann", "member_added chat:1 bob",
		"client_event chat:1 ann", "client_event chat:1 ann")
	page := bob.request("history", `"channel":"chat:1"`).expect("reply")
	require.Len(t, page.get(t, "messages"), 2)
	require.NotContains(t, string(page.Payload), `"555"`)
	require.Equal(t, []string{`"hello"`, `"bye"`}, db.SQL(`SELECT payload::text FROM starling.messages ORDER BY at`))

	j.questions()
	ann.request("delete", `"channel":"chat:1","mid":%q`, last)
	bob.expect("starling:deleted")
	s.api("POST", "/v1/channels/chat:1/publish", `{"type":"message","payload":555}`)
	bob.expect("message")
	require.Empty(t, j.questions(), "deletions and backends are not checked")
}

func TestBackendsOnlyGetJSONThatTheyReadWhole(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	ann := j.connect(0, "ann").enter("chat:1")
	nested := func(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }
	ann.post("chat:1", nested(50))
	mid := ann.post("chat:1", `{"a":{"a":"a"},"b":[{"a":1e308},{"a":"b"},"a","a"]}`)
	require.Len(t, j.questions(), 2)
	for value, reason := range map[string]string{
		`{"text":"hidden","text":"fine"}`: "must not repeat a key",
		`[{"a":{},"\u0061":2}]`:           "must not repeat a key",
		nested(51):                        "at most 50 levels",
		strings.Repeat("1", 101):          "at most 100 characters",
		"[-1e999]":                        "between -1.79e308 and 1.79e308",
	} {
		for typ, field := range map[string]string{
			"publish": `"type":"message","payload"`, "edit": `"mid":"` + mid + `","payload"`, "update": `"data"`,
		} {
			ann.request(typ, `"channel":"chat:1",%s:%s`, field, value)
			require.Contains(t, ann.expectError(protocol.CodeRejected), reason, typ)
		}
	}
	require.Empty(t, j.questions())
}

func TestOnlyPublishedKeysSkipTheCheck(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 2)
	first, second := j.connect(0, "ann").enter("chat:1"), j.connect(1, "ann").enter("chat:1")
	const publish = `"channel":"chat:1","type":"message","key":"k","payload":%d`
	for range 2 {
		first.request("publish", publish, 555).expectError(protocol.CodeRejected)
	}
	mid := first.request("publish", publish, 1).expect("reply").get(t, "mid")
	require.Len(t, j.questions(), 3)
	second.expect("message")
	require.Equal(t, mid, second.request("publish", publish, 555).expect("reply").get(t, "mid"))
	require.Empty(t, j.questions())
	first.settle()
}

func TestRecheckDiscardsPendingAnswers(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	ann := j.connect(0, "ann")
	revoke := func(channel string, release func()) {
		j.grant("ann", channel, "")
		require.JSONEq(t, `{"connections":1}`, j.recheck("ann"))
		release()
	}
	for _, tt := range []struct{ request, channel, fields, held string }{
		{"join", "doc:1", "", "access"},
		{"history", "doc:1", "", "access"},
		{"join", "doc:chat", `,"data":1`, `"data"`},
	} {
		j.grant("ann", tt.channel, "join presence history")
		revoke(tt.channel, j.hold(tt.held, func() { ann.request(tt.request, `"channel":%q%s`, tt.channel, tt.fields) }))
		ann.expectError(protocol.CodeForbidden)
	}

	j.grant("ann", "doc:chat", "join publish")
	ann.enter("doc:chat")
	revoke("doc:chat", j.hold("message", func() { ann.request("publish", `"channel":"doc:chat","type":"a"`) }))
	require.Equal(t, "auth", ann.expect("error").get(t, "request"))
	ann.expectError(protocol.CodeNotJoined)

	j.grant("ann", "doc:chat", "join publish")
	mid := ann.enter("doc:chat").post("doc:chat", "1")
	revoke("doc:chat", j.hold("message", func() { ann.request("edit", `"channel":"doc:chat","mid":%q,"payload":2`, mid) }))
	require.Equal(t, "auth", ann.expect("error").get(t, "request"))
	require.Equal(t, "edit", ann.expect("error").get(t, "request"))

	j.grant("ann", "doc:1", "join presence")
	opened := make(chan *eventStream, 1)
	revoke("doc:1", j.hold("access", func() {
		go func() { opened <- j.gateways[0].events("channel=doc:1", bearer(j.token("ann"))) }()
	}))
	(<-opened).problem(http.StatusForbidden, protocol.CodeForbidden)
}

func TestRecheckAppliesOnAllGateways(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 2)
	j.grant("ann", "doc:1", "join presence")
	ann := j.connect(1, "ann").enter("doc:1")
	stream := j.gateways[0].follow("channel=doc:1&presence=none", bearer(j.token("ann")))
	stream.expect(protocol.StreamJoined)
	ann.request("publish", `"channel":"doc:1","type":"message"`).expectError(protocol.CodeForbidden)

	j.grant("ann", "doc:1", "join publish")
	require.JSONEq(t, `{"connections":2}`, j.recheck("ann"))
	require.Equal(t, "presence", ann.expect("error").get(t, "request"))
	require.Equal(t, []any{"join", "publish", "stop"}, stream.expect(protocol.TypeAllowed).get(t, "allow"))
	stream.expect("error")
	ann.post("doc:1", "1")
	stream.expect("message")

	j.grant("ann", "doc:1", "")
	j.recheck("ann")
	require.Zero(t, j.gateways[0].Hub().ConnectionCount("doc:1")+j.gateways[1].Hub().ConnectionCount("doc:1"))
	require.Equal(t, "auth", ann.expect("error").get(t, "request"))
	require.Equal(t, "auth", stream.expect("error").get(t, "request"))

	j.grant("ann", "doc:1", "join")
	ann.enter("doc:1")
	j.respond(http.StatusInternalServerError, "")
	require.JSONEq(t, `{"connections":2}`, j.recheck("ann"))
	ann.expectClose(protocol.CloseAtCapacity)
}

func TestRenewRechecks(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	j.grant("ann", "doc:1", "join")
	ann := j.connect(0, "ann").enter("doc:1")
	j.grant("ann", "doc:1", "")
	j.gateways[0].api("POST", "/v1/members/ann/renew", "")
	ann.expect(protocol.TypeRenew)
	ann.expectError(protocol.CodeForbidden)
}

func TestNothingIsRevealedWithoutAGrant(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	j.grant("ann", "doc:1", "join publish")
	mid := j.connect(0, "ann").enter("doc:1").post("doc:1", "1")
	eve := j.connect(0, "eve")
	requests := []string{"history", "presence", "read"}
	for _, request := range append(requests, "join", "edit", "delete", "stop") {
		eve.request(request, `"channel":"doc:1","mid":%q,"payload":1`, mid).expectError(protocol.CodeForbidden)
	}
	unread := func() any { return eve.request("unread", `"channels":["doc:1"]`).expect("reply").get(t, "unread") }
	require.Empty(t, unread())
	j.gateways[0].events("channel=open&channel=doc:1", bearer(j.token("eve"))).problem(http.StatusForbidden, protocol.CodeForbidden)
	eve.request("publish", `"channel":"doc:1","type":"a"`).expectError(protocol.CodeNotJoined)

	j.grant("eve", "doc:1", "history presence")
	j.questions()
	require.Len(t, unread(), 1)
	for _, request := range requests {
		eve.request(request, `"channel":"doc:1","mid":%q`, mid)
		for eve.next().Type != "reply" { // a read also causes an event
		}
	}
	require.Len(t, j.questions(), 4, "only joins keep grants")
}

func TestAGrantIsAllThatMembersNeed(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	for _, grant := range []string{"ann doc:1", "bob doc:1", "ann doc:wiki", "bob doc:wiki"} {
		member, channel, _ := strings.Cut(grant, " ")
		j.grant(member, channel, "join publish history typing edit")
	}
	ann, bob := j.connect(0, "ann").enter("doc:1", "doc:wiki"), j.connect(0, "bob")
	const join = `"channel":"doc:1","presence":"none"`
	offset := bob.request("join", join).expect("reply").get(t, "offset")
	bob.request("leave", `"channel":"doc:1"`).expect("reply")
	mid, page := ann.post("doc:1", "1"), ann.post("doc:wiki", "1")
	require.Equal(t, true, bob.request("join", join+`,"after":%q`, offset).expect("reply").get(t, "recovered"))
	bob.expect("message")

	const edit = `"channel":%q,"mid":%q,"payload":2`
	bob.request("edit", edit, "doc:1", mid).expectError(protocol.CodeForbidden)
	bob.request("typing", `"channel":"doc:1","typing":true`).expectError(protocol.CodeForbidden)
	ann.request("edit", edit, "doc:1", mid)
	bob.expect("starling:edited")
	bob.request("edit", edit, "doc:wiki", page).expect("reply")
	require.Len(t, j.questions(), 5, "four joins, and an edit without one")
}

func TestNewTokensAskBeforeTheyTakeAway(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1)
	ann := j.connect(0, "ann", jwt.MapClaims{"channels": []string{"doc:*"}}).enter("doc:1", "doc:2")
	require.Empty(t, j.questions(), "the token allows all that the backend could")
	j.grant("ann", "doc:1", "join publish presence")

	j.respond(http.StatusInternalServerError, "")
	ann.request("auth", `"token":%q`, j.token("ann")).expectError(protocol.CodeUnavailable)
	ann.post("doc:2", "1")
	j.intercept(nil)
	var answer frame
	eventually(t, func() bool {
		answer = ann.request("auth", `"token":%q`, j.token("ann")).expect("error")
		return answer.get(t, "code") == "forbidden"
	}, "the token is accepted")
	require.Equal(t, "doc:2", answer.get(t, "channel"))
	ann.expect("reply")

	j.questions()
	ann.request("auth", `"token":%q`, j.token("ann")).expect("reply")
	ann.post("doc:1", "1")
	require.Empty(t, j.questions(), "grants survive")

	ann.request("auth", `"token":%q`, j.token("ann", jwt.MapClaims{"channels": []string{"doc:*"}})).expect("reply")
	j.grant("ann", "doc:1", "")
	j.recheck("ann") // while the token hides the grant
	ann.request("auth", `"token":%q`, j.token("ann")).expectError(protocol.CodeForbidden)
}

func TestAHangingBackendDelaysOnlyWhatItChecks(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1, set("connection.heartbeat=750ms"))
	j.grant("ann", "doc:mine", "join")
	j.grant("bob", "doc:mine", "join")
	ann := j.connect(0, "ann").enter("doc:mine")
	bob := j.gateways[0].follow("channel=doc:mine&presence=none", bearer(j.token("bob")))
	bob.expect(protocol.StreamJoined)
	j.questions()
	j.intercept(func(_ http.ResponseWriter, r *http.Request, _ string) bool {
		<-r.Context().Done()
		return true
	})
	for i := range 50 {
		ann.say(`{"type":"join","id":%d,"payload":{"channel":"doc:%d"}}`, i, i)
	}
	ann.say(`{"type":"auth","id":50,"payload":{"token":%q}}`, j.token("ann", jwt.MapClaims{"channels": []string{"doc:mine"}}))
	ann.say(`{"type":"publish","id":51,"payload":{"channel":"doc:mine","type":"cursor","store":false}}`)
	bob.expect("cursor")
	require.Nil(t, j.gateways[0].Status().Checks, "the token and the message have not waited for the timeout")
	j.gateways[0].api("POST", "/v1/channels/doc:mine/publish", `{"type":"news","payload":1}`)
	for i, news := 0, false; i < 52 || !news; {
		f := ann.next()
		if f.Type == "news" {
			news = true
			continue
		}
		require.Equal(t, strconv.Itoa(i), string(f.ID), "answers keep their order")
		if i++; i > 50 {
			require.Equal(t, "reply", f.Type)
			continue
		}
		require.Equal(t, "unavailable", f.get(t, "code"))
		require.InDelta(t, 1500, f.get(t, "retryAfterMs"), 500)
	}
	require.Len(t, j.questions(), 2, "after two channels, the others fail at once")
	require.Equal(t, "no answer within 2s", j.gateways[0].Status().Checks.Error)
}

func TestPendingMessagesSurviveAClose(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1, set("capacity.sendQueueBytes=4096"))
	ann, bob := j.connect(0, "ann").enter("chat:1"), j.connect(0, "bob").enter("chat:1")
	j.hold("message", func() {
		for i := range 12 { // more than the gateway holds before it stops reading
			ann.say(`{"type":"publish","payload":{"channel":"chat:1","type":"message","payload":%d}}`, i)
		}
		require.NoError(t, ann.WriteMessage(websocket.CloseMessage, nil))
	})()
	for i := range 12 {
		require.Equal(t, strconv.Itoa(i), string(bob.expect("message").Payload))
	}
}

func TestPendingMessagesOfAClosedConnectionCanBeStopped(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(j *judge){
		"recheck":    func(j *judge) { j.recheck("ann") },
		"disconnect": func(j *judge) { j.gateways[0].api("POST", "/v1/members/ann/disconnect", "{}") },
		"move":       nil, // the client repeats them on its new connection
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j := newJudge(t, 2, set("drain.deregister=0s", "drain.window=1m"))
			j.grant("ann", "doc:chat", "join publish")
			s, ann := j.gateways[0], j.connect(0, "ann").enter("doc:chat")
			if stop == nil {
				s.StartDrain(gateway.DrainRequest{Reason: "test", Lease: time.Hour})
				ann.expect("reconnect")
			}
			release := j.hold("message", func() {
				for range 2 {
					ann.request("publish", `"channel":"doc:chat","type":"message"`)
				}
			})
			require.NoError(t, ann.WriteMessage(websocket.CloseMessage, nil))
			ann.expectClose(protocol.CloseNormal)
			if j.grant("ann", "doc:chat", ""); stop != nil {
				stop(j)
			}
			release()
			eventually(t, func() bool { return s.Status().Connections == 0 }, "the session has ended")
			page := j.gateways[1].api("GET", "/v1/channels/doc:chat/history", "")
			require.Contains(t, string(page.Body), `"messages":[]`)
		})
	}
}

func TestRateLimitsProtectTheBackend(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1, set("capacity.channelsPerConnection=5", "rateLimits.perConnection.joinsPerSecond=1"))
	for _, request := range []string{"join", "presence", "history", "read", "delete", "stop"} {
		eve, codes := j.connect(0, "eve"), map[any]int{}
		for range 50 {
			eve.request(request, `"channel":"doc:1","mid":"m"`)
		}
		for range 50 {
			codes[eve.expect("error").get(t, "code")]++
		}
		require.Positive(t, codes["rate_limited"], request)
		require.Equal(t, 50, codes["rate_limited"]+codes["forbidden"], request)
		require.Len(t, j.questions(), codes["forbidden"], request)
	}

	// Each smaller token makes the gateway ask about the channel that the larger one has joined.
	j.grant("eve", "doc:1", "join")
	large := jwt.MapClaims{"channels": []string{"doc:*"}}
	eve := j.connect(0, "eve", large).enter("doc:1")
	eventually(t, func() bool {
		eve.request("auth", `"token":%q`, j.token("eve", large)).reply()
		answer := eve.request("auth", `"token":%q`, j.token("eve")).reply()
		if answer.get(t, "code") == "forbidden" { // it has lost an action, and the reply follows
			answer = eve.reply()
		}
		return answer.get(t, "code") == "rate_limited"
	}, "the rate limit")
}

func TestBadAnswersFailTheCheck(t *testing.T) {
	t.Parallel()
	log := new(lockedBuffer)
	j := newJudge(t, 1, set("observability.logLinesPerSecond=0"), func(_ *gateway.Config, o *gateway.Options) {
		o.Logger = slog.New(slog.NewTextHandler(log, nil))
	})
	for _, tt := range []struct {
		status     int
		body, says string
	}{
		{http.StatusForbidden, `{"results":[{"allow":[]}]}`, "status 403: must be 200"},
		{http.StatusNoContent, "", "status 204"},
		{0, "<html>", "response must be JSON like"},
		{0, `{"results":[]}`, "got 0 results for 1 checks"},
		{0, `{"results":[{"allow":["join"]},{"allow":["join"]}]}`, "got 2 results for 1 checks"},
		{0, `{"results":[{"allow":["join","write"]}]}`, `got "write"`},
		{0, `{"results":[{"accept":true}]}`, "result must be like"},
		{0, `{"results":[null]}`, "result is null"},
		{0, `{"results":[{"allow":["join"]}]}` + strings.Repeat(" ", 1<<20), "over the limit"},
	} {
		j.respond(cmp.Or(tt.status, http.StatusOK), tt.body)
		j.connect(0, "ann").request("join", `"channel":"doc:1"`).expectError(protocol.CodeUnavailable)
		require.Contains(t, j.gateways[0].Status().Checks.Error, tt.says)
	}
	j.gateways[0].events("channel=doc:1", bearer(j.token("ann"))).problem(http.StatusServiceUnavailable, protocol.CodeUnavailable)
	require.Contains(t, log.String(), `level=WARN msg="check failed"`)
	require.Contains(t, log.String(), "got 0 results for 1 checks")
	require.NotContains(t, log.String(), "hidden")

	j.respond(http.StatusOK, `{"results":[{"accept":false,"reason":"x`+strings.Repeat("ä", 500)+`"}]}`)
	ann := j.connect(0, "ann").enter("chat:1").request("publish", `"channel":"chat:1","type":"a"`)
	require.Equal(t, "x"+strings.Repeat("ä", 99), ann.expectError(protocol.CodeRejected))
	j.intercept(nil)
	eventually(t, func() bool {
		ann.request("join", `"channel":"doc:1"`).expect("error")
		return j.gateways[0].Status().Checks == nil
	}, "the endpoint works again")
}

func TestChecksAvoidPrivateNetworksByDefault(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1, set("checks.allowPrivateNetworks=false"))
	j.connect(0, "ann").request("join", `"channel":"doc:1"`).expectError(protocol.CodeUnavailable)
	require.Contains(t, j.gateways[0].Status().Checks.Error, "allowPrivateNetworks")
	require.Empty(t, j.questions())
}

func TestPusherEventsAreChecked(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 1, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, "pusher.apps=[{id: '1', key: k, secretRef: "+secretWith(t, c, "secret")+"}]")
	})
	app := auth.NewApp(settings.PusherApp{}, func() [][]byte { return [][]byte{[]byte("secret")} })
	read := func(p *peer) string {
		_, text, err := p.ReadMessage()
		require.NoError(t, err)
		return strings.ReplaceAll(string(text), `\"`, `"`)
	}
	subscribe := func() *peer {
		p := &peer{Client: raw.Connect(t, "ws://"+j.gateways[0].Address()+"/app/k?protocol=7", nil), t: t}
		_, id, _ := strings.Cut(read(p), `"socket_id":"`)
		id, _, _ = strings.Cut(id, `"`)
		p.say(`{"event":"pusher:subscribe","data":{"channel":"private-a","auth":"k:%s"}}`, app.Sign([]byte(id+":private-a")))
		require.Contains(t, read(p), "subscription_succeeded")
		return p
	}
	ann, bob := subscribe(), subscribe()
	ann.say(`{"event":"client-say","channel":"private-a","data":{"text":"555"}}`)
	ann.say(`{"event":"client-say","channel":"private-a","data":{"text":"hello"}}`)
	require.Regexp(t, `No phone numbers.*pusher:error`, read(ann))
	require.Contains(t, read(bob), "hello")
	require.Len(t, j.questions(), 2)
	bob.say(`{"event":"pusher:subscribe","data":{"channel":"doc:1"}}`)
	require.Contains(t, read(bob), "pusher:subscription_error")
	require.Empty(t, j.questions(), "Pusher's clients get no grants")
}

// proven is an authenticator that vouches for any member.
type proven struct{}

func (proven) Authenticate(r *http.Request) (auth.Identity, error) {
	member := r.URL.Query().Get("member")
	subject, err := auth.NewSubject(member, nil)
	return auth.Identity{MemberID: member, Subject: subject}, err
}

func TestProgramsAnswerChecksWithAFunction(t *testing.T) {
	t.Parallel()
	var banned atomic.Bool
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		c.Auth.Rules = []settings.ChannelRule{{
			Channels: []string{"*"}, Allow: []string{"join", "publish"},
			To: &settings.RuleAudience{Type: settings.AudienceBackend},
		}}
		c.Checks.Messages, o.Authenticator = []string{"*"}, proven{}
		o.Check = func(_ context.Context, _ checks.Kind, list []checks.Check) ([]checks.Result, error) {
			results := make([]checks.Result, len(list))
			for i, check := range list {
				if check.Channel == check.Member && !banned.Load() {
					results[i] = checks.Result{Allow: auth.Join | auth.Publish, Accept: string(check.Payload) == "1"}
				}
			}
			return results, nil
		}
	})
	ann := s.member("ann").enter("ann")
	ann.post("ann", "1")
	ann.request("publish", `"channel":"ann","type":"a"`)
	require.Equal(t, "rejected by the application", ann.expectError(protocol.CodeRejected))
	ann.request("join", `"channel":"bob"`).expectError(protocol.CodeForbidden)
	banned.Store(true)
	require.NoError(t, s.Recheck(t.Context(), "ann"))
	require.Zero(t, s.Hub().ConnectionCount("ann"))
}
