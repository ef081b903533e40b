package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/backend"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

// A port is an admin port whose drains never begin to move clients.
type port struct {
	*Admin
	t     *testing.T
	token string
	// replies and err are what the other gateways answer. asked is the last request to them.
	replies []ask.Reply
	err     error
	asked   string
	limit   time.Duration // of that request
	denied  int
	unready string
	// published is the channel, type and payload of the last event.
	published string
}

func (p *port) Ask(ctx context.Context, kind string, body []byte, _ ...hub.Boot) ([]ask.Reply, error) {
	deadline, _ := ctx.Deadline()
	p.asked, p.limit = kind+string(body), time.Until(deadline)
	return p.replies, p.err
}

func (*port) Each(func(drain.Client)) {}
func (*port) Len() int                { return 7 }
func (*port) Open() int               { return 7 }

func newPort(t *testing.T, change func(*Options)) *port {
	t.Helper()
	p := &port{t: t}
	key, logger := keyring.NewKey(), slog.New(slog.DiscardHandler)
	keys, err := keyring.New(keyring.Identity{Cluster: "default", Boot: 7}, []keyring.Key{key})
	require.NoError(t, err)
	p.token = key.AdminToken()
	stored := history.New(history.Config{
		Boot: 7, Rules: []history.Rule{{Messages: 10, Age: time.Hour, Bytes: 1 << 20}}, Bytes: 1 << 20,
		Compile: func([]string) func(string) bool { return func(channel string) bool { return channel == "stored" } },
	})
	h, answers := hub.New(hub.Options{Logger: logger, History: stored}), ask.Handlers{}
	stored.Start(h)
	t.Cleanup(h.Close)
	pool, err := fanout.NewPool(fanout.Options{Shards: 1})
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	limited, err := auth.ParseAPIKey("orders " + strings.Repeat("k", 32) + " publish")
	require.NoError(t, err)
	apiKeys := map[string]*auth.APIKey{"api key": {Name: "shop"}, "limited": limited}
	requests := actions.New(t.Context(), actions.Options{
		Hub: h, History: stored, Output: pool, Registerer: prometheus.NewRegistry(), NextID: func() string { return "m1" },
		OnPublished: func(_ string, m actions.Message) { p.published = m.Channel + " " + m.Type + " " + string(m.Payload) },
	})
	opts := Options{
		Cluster: "default", Node: "gw-0", Boot: 7, Listen: "127.0.0.1:9090", Loopback: true, Changes: true,
		Hub: h, Answers: answers, MeshKeys: keys, Gatherer: prometheus.NewRegistry(), Logger: logger,
		Backend: backend.New(backend.Options{
			Node: "gw-0", Hub: h, Cluster: p, Answers: answers, Logger: logger, Pool: pool, Clock: func() int64 { return 0 },
			Actions:  requests,
			Sessions: session.New(t.Context(), session.Options{Actions: requests, Registerer: prometheus.NewRegistry()}),
		}),
		Drainer: drain.New(drain.Options{
			Clients: p, Logger: logger, Registerer: prometheus.NewRegistry(), Go: func(func()) bool { return true },
		}),
		Ready:     func() (bool, string) { return p.unready == "", p.unready },
		Status:    func() any { return "the status" },
		IsHealthy: func() bool { return true },
		Describe:  func(since int64) overview.Gateway { return overview.Gateway{Node: "gw-0", Members: int(since)} },
		APIKeyOf:  func(r *http.Request) *auth.APIKey { key, _ := httpapi.Bearer(r); return apiKeys[key] },
		OnDenied:  func() { p.denied++ },
		Stored:    stored.Count,
		Recent:    new(overview.Recent),
	}
	if change != nil {
		change(&opts)
	}
	p.Admin = New(t.Context(), opts)
	return p
}

// ask sends a request from this machine. The token is optional.
func (p *port) ask(method, path, token, body string) (int, string) {
	w := p.send(method, path, token, body, nil)
	return w.Code, w.Body.String()
}

// send is like ask, but can change the request.
func (p *port) send(method, path, token, body string, change func(*http.Request)) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, "http://localhost:9090"+path, strings.NewReader(body)), httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1234"
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if change != nil {
		change(r)
	}
	p.ServeHTTP(w, r)
	documents := strings.Count("\n"+w.Body.String(), "\n{") + strings.Count(w.Body.String(), "}{")
	require.LessOrEqual(p.t, documents, 1, "%s %s: more than one response: %s", method, path, w.Body)
	return w
}

func TestReadiness(t *testing.T) {
	p := newPort(t, nil)
	status, body := p.ask(http.MethodGet, "/readyz", "", "")
	require.Equal(t, "200 ready\n", fmt.Sprint(status, " ", body))
	p.unready = "starting"
	status, body = p.ask(http.MethodGet, "/readyz", "", "")
	require.Equal(t, "503 starting\n", fmt.Sprint(status, " ", body))
	status, _ = p.ask(http.MethodGet, "/healthz", "", "")
	require.Equal(t, http.StatusOK, status, "it must not be restarted for that")
}

// A drain from the dashboard may be for another gateway, which reports what became of it.
func TestDashboardDrainsOtherGateways(t *testing.T) {
	other := ask.Reply{Node: "gw-1", Body: []byte(`{"done":false}`)}
	for name, tt := range map[string]struct {
		replies []ask.Reply
		err     error
		status  int
		says    string
	}{
		"done":          {[]ask.Reply{{Node: "gw-2", Body: []byte(`{"done":true}`)}, other}, nil, 200, `"done": true`},
		"refused":       {[]ask.Reply{{Node: "gw-2", Body: []byte(`{"error":"too late"}`)}, other}, nil, 409, "too late"},
		"no answer":     {[]ask.Reply{other, {Node: "gw-2", Err: errors.New("timeout")}}, nil, 503, "gw-2 did not respond: timeout"},
		"not found":     {[]ask.Reply{other}, nil, 404, "gateway not found: boot b2"},
		"nobody to ask": {nil, errors.New("too many questions"), 503, "too many questions"},
	} {
		p := newPort(t, nil)
		p.replies, p.err = tt.replies, tt.err
		status, body := p.ask(http.MethodPost, "/ui/api/drain", p.token, `{"boot":"b2","cancel":true}`)
		require.Equal(t, tt.status, status, name)
		require.Contains(t, body, tt.says, name)
		require.Equal(t, `gateway.drain{"boot":"b2","cancel":true}`, p.asked, name)
		require.False(t, p.opts.Drainer.IsDraining(), name)
	}
}

func TestDisconnectFromTheDashboard(t *testing.T) {
	p := newPort(t, nil)
	p.replies = []ask.Reply{{Node: "gw-1", Body: []byte(`{"connections":2}`)}}
	status, body := p.ask(http.MethodPost, "/ui/api/disconnect", p.token, `{"member":"ann"}`)
	require.Equal(t, http.StatusOK, status)
	require.Contains(t, body, `"disconnected": 2`)
	require.Equal(t, `member.disconnect{"member":"ann","reason":"requested on the dashboard"}`, p.asked)
	p.err = errors.New("too many questions")
	status, body = p.ask(http.MethodPost, "/ui/api/disconnect", p.token, `{"member":"ann"}`)
	require.Equal(t, http.StatusOK, status, "this gateway has done it")
	require.Contains(t, body, "too many questions")
}

// A conn is a connection that ignores all events.
type conn string

func (c conn) ID() string             { return string(c) }
func (conn) OnClose(func())           {}
func (conn) Deliver(*hub.Event) error { return nil }

func TestChannelDetails(t *testing.T) {
	p := newPort(t, nil)
	for _, member := range []string{"cid", "ann", "bob"} {
		p.opts.Hub.ApplyRemote(1, hub.Delta{Op: hub.OpJoin, Channel: "r", Member: member})
		p.opts.Hub.ApplyRemote(1, hub.Delta{Op: hub.OpTyping, Channel: "r", Member: member})
	}
	for _, c := range []conn{"c1", "c2"} {
		_, err := p.opts.Hub.Join("r", "dan", c, hub.JoinOptions{})
		require.NoError(t, err)
	}
	status, body := p.ask(http.MethodGet, "/ui/api/channel?name=r", p.token, "")
	require.Equal(t, http.StatusOK, status)
	require.JSONEq(t, `{"name":"r","memberCount":4,"truncated":false,"connections":2,
		"members":["ann","bob","cid","dan"],"typing":["ann","bob","cid"],"messages":[]}`, body)
	_, body = p.ask(http.MethodGet, "/ui/api/channels", p.token, "")
	require.JSONEq(t, `{"matching":1,"channels":[{"name":"r","members":4,"typing":3,"connections":2}]}`, body)

	p.opts.Hub = hub.New(hub.Options{SnapshotLimit: 1})
	t.Cleanup(p.opts.Hub.Close)
	for _, member := range []string{"ann", "bob"} {
		p.opts.Hub.ApplyRemote(1, hub.Delta{Op: hub.OpJoin, Channel: "r", Member: member})
	}
	_, body = p.ask(http.MethodGet, "/ui/api/channel?name=r", p.token, "")
	require.Contains(t, body, `"truncated": true`)
}

func TestOverviewOfAReadOnlyDashboard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPort(t, func(o *Options) { o.Changes = false })
		got, err := p.overview(t.Context(), 0)
		require.NoError(t, err)
		require.Equal(t, &overview.Overview{
			Cluster: "default", Answered: "gw-0", At: time.Now().UTC(), Gateways: []overview.Gateway{{Node: "gw-0"}},
		}, got)
		require.Equal(t, overviewWait, p.limit)
	})
}

func TestDrainsReportTheirStatus(t *testing.T) {
	p := newPort(t, nil)
	for i, method := range []string{http.MethodPost, http.MethodPost, http.MethodDelete} {
		w := p.send(method, "/drain", p.token, "", nil)
		require.Equal(t, "application/json", w.Header().Get("Content-Type"))
		var got drainResponse
		require.NoError(t, json.Unmarshal(w.Body.Bytes(), &got))
		require.Equal(t, []any{i == 0, p.opts.Drainer.Status().Phase}, []any{got.Began, got.Phase})
	}
}

func TestDrainThatCannotBeCanceled(t *testing.T) {
	p := newPort(t, nil)
	status, _ := p.ask(http.MethodPost, "/drain", p.token, "")
	require.Equal(t, http.StatusAccepted, status)
	p.opts.Drainer.Finish(t.Context(), "shutdown")
	status, body := p.ask(http.MethodDelete, "/drain", p.token, "")
	require.Equal(t, http.StatusConflict, status)
	require.Contains(t, body, drain.ErrStopping.Error())
	status, body = p.ask(http.MethodPost, "/ui/api/drain", p.token, `{"boot":"`+p.opts.Boot.String()+`","cancel":true}`)
	require.Equal(t, http.StatusConflict, status)
	require.Contains(t, body, drain.ErrStopping.Error())
	_, body = p.ask(http.MethodGet, "/drain", "", "")
	require.Contains(t, body, `"phase": "announced"`)
}

func TestExactBounds(t *testing.T) {
	p := newPort(t, nil)
	for path, want := range map[string]int{
		"channels?limit=0": 400, "channels?limit=1": 200, "channels?limit=200": 200, "channels?limit=201": 400,
		"channels?search=" + strings.Repeat("s", 200): 200, "channels?search=" + strings.Repeat("s", 201): 400,
		"channel?name=" + strings.Repeat("c", 200): 200, "channel?name=" + strings.Repeat("c", 201): 400,
	} {
		status, _ := p.ask(http.MethodGet, "/ui/api/"+path, p.token, "")
		require.Equal(t, want, status, path)
	}
	for size, want := range map[int]int{maxAdminBody: 200, maxAdminBody + 1: 400} {
		status, _ := p.ask(http.MethodPost, "/ui/api/disconnect", p.token, fmt.Sprintf("%-*s", size, `{"member":"ann"}`))
		require.Equal(t, want, status, "a body of %d bytes", size)
	}
}

// Browsers disconnect if they receive invalid UTF-8.
func TestTestEventsAreText(t *testing.T) {
	p := newPort(t, nil)
	status, body := p.ask(http.MethodPost, "/ui/api/publish", p.token, "{\"channel\":\"r\",\"type\":\"m\",\"payload\":\"\xe9\"}")
	require.Equal(t, http.StatusBadRequest, status)
	require.Contains(t, body, "body is not valid UTF-8")
}

func TestAuditLog(t *testing.T) {
	var log strings.Builder
	p := newPort(t, func(o *Options) { o.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	expect := func(want string) {
		t.Helper()
		require.Equal(t, 1, strings.Count(log.String(), "\n"), "%s", log.String())
		require.Contains(t, log.String(), "msg=audit "+want)
		log.Reset()
	}
	status, body := p.ask(http.MethodPost, "/drain", p.token, `{"reason": ""}`)
	require.Equal(t, http.StatusBadRequest, status)
	require.Contains(t, body, "reason is empty")
	for range 2 { // a repetition only renews the drain
		p.ask(http.MethodPost, "/drain", p.token, `{"reason": "new kernel"}`)
	}
	expect(`action=drain by="admin token" address=127.0.0.1:1234 boot=0000000000000007 reason="new kernel"`)
	p.ask(http.MethodDelete, "/drain", p.token, "")
	expect(`action="cancel drain" by="admin token" address=127.0.0.1:1234 boot=0000000000000007`)
	for range 2 {
		p.ask(http.MethodGet, "/ui/api/channels", "api key", "")
	}
	expect(`action="first use of API key" by="API key shop"`)
	p.replies = []ask.Reply{{Node: "gw-1", Body: []byte(`{"connections":2}`)}}
	p.ask(http.MethodPost, "/ui/api/disconnect", "api key", `{"member": "ann"}`)
	expect(`action="disconnect member" by="API key shop" address=127.0.0.1:1234 member=ann connections=2`)
	p.ask(http.MethodPost, "/ui/api/disconnect", "", `{"member": "ann"}`)
	expect(`action="disconnect member" by="local user"`)
	p.ask(http.MethodPost, "/ui/api/drain", "api key", `{"boot": "0000000000000007"}`)
	expect(`action=drain by="API key shop"`)
	p.ask(http.MethodPost, "/ui/api/drain", "api key", `{"boot": "0000000000000007", "cancel": true}`)
	expect(`action="cancel drain" by="API key shop" address=127.0.0.1:1234 boot=0000000000000007`)
	p.ask(http.MethodPost, "/ui/api/publish", "", `{"channel": "r", "type": "m"}`)
	expect(`action=publish by="local user" address=127.0.0.1:1234 channel=r type=m`)
}

func TestPages(t *testing.T) {
	p := newPort(t, nil)
	p.opts.Gatherer.(*prometheus.Registry).MustRegister(prometheus.NewGauge(prometheus.GaugeOpts{Name: "some_metric", Help: "Some."}))
	for _, c := range []struct{ channel, member string }{{"Room:1", "ann"}, {"room:2", "ann"}, {"room:2", "bob"}, {"x", "ann"}} {
		p.opts.Hub.ApplyRemote(1, hub.Delta{Op: hub.OpJoin, Channel: c.channel, Member: c.member})
	}
	p.replies = []ask.Reply{
		{Node: "gw-4", Body: []byte(`{"node":"gw-4"}`)},
		{Node: "gw-1", Body: []byte(`{"node":"gw-1"}`)},
		{Node: "gw-2", Err: context.DeadlineExceeded},
		{Node: "gw-3", Err: errors.New("too busy")},
	}
	for request, want := range map[string][]string{
		"200 /metrics": {"some_metric 0"},
		"200 /healthz": {"ok\n"},
		"200 /status":  {`"the status"`},
		"200 /ui/":     {"<html"},
		"200 /ui/api/overview?since=5": {
			`"answered": "gw-0"`, `"node": "gw-1"`, `"members": 5`, `"reason": "no answer within 2 s"`, `"reason": "too busy"`,
			`"cluster": "default"`, `"actions": true`,
		},
		"400 /ui/api/overview?since=now":   {`since is \"now\": must be a time in Unix seconds`},
		"200 /ui/api/channels":             {`"matching": 3`},
		"200 /ui/api/channels?search=none": {`"channels": []`},
		"400 /ui/api/channels?limit=x":     {"must be 1 to 200"},
		"400 /ui/api/channel":              {"channel", `"title":"Bad Request"`},

		"400 /ui/api/channels?search=" + strings.Repeat("s", 201): {"201 bytes long: must be at most 200"},
	} {
		status, path, _ := strings.Cut(request, " ")
		w := p.send(http.MethodGet, path, p.token, "", nil)
		require.Equal(t, status, fmt.Sprint(w.Code), path)
		for _, text := range want {
			require.Contains(t, w.Body.String(), text, path)
		}
		require.Equal(t, strings.HasPrefix(path, "/ui/api"), w.Header().Get("Cache-Control") == "no-store", path)
	}
	_, body := p.ask(http.MethodGet, "/ui/api/channels?search=ROOM&limit=1", p.token, "")
	require.JSONEq(t, `{"matching":2,"channels":[{"name":"room:2","members":2,"typing":0,"connections":0}]}`, body)
	_, body = p.ask(http.MethodGet, "/ui/api/overview", p.token, "")
	require.Equal(t, 3, strings.Count(body, `"startedAt"`), "the others are missing")
	require.Regexp(t, `(?s)"gw-0".*"gw-1".*"gw-4"`, body)
}

// Messages come from the history of the gateway, and from all others.
func TestMessagesOfAllGateways(t *testing.T) {
	p := newPort(t, nil)
	p.replies = []ask.Reply{
		{Node: "gw-1", Body: []byte(`{"messages":[{"mid":"b","ts":2},{"mid":"c","ts":3}]}`)},
		{Node: "gw-2", Body: []byte(`{"messages":[{"mid":"a","ts":1},{"mid":"b","ts":2}]}`)},
	}
	_, body := p.ask(http.MethodGet, "/ui/api/channel?name=r", p.token, "")
	require.Regexp(t, `(?s)"a".*"b".*"c"`, body)
	require.Equal(t, 3, strings.Count(body, `"mid"`))
	require.Equal(t, `channel.messages{"channel":"r"}`, p.asked)

	p.opts.Recent.Add("r", "own", "m", "ann", nil)
	_, body = p.ask(http.MethodGet, "/ui/api/channel?name=r", p.token, "")
	require.Contains(t, body, `"mid": "own"`, "the first request has begun to watch the channel")

	for i := range overview.RecentMessages - 2 {
		p.replies = append(p.replies, ask.Reply{Body: fmt.Appendf(nil, `{"messages":[{"mid":"%d","ts":4}]}`, i)})
	}
	messages := p.messages(t.Context(), "r")
	require.Len(t, messages, overview.RecentMessages)
	require.Equal(t, "c", messages[0].MID, "the oldest ones are left out")
}

func TestChannelsWithHistory(t *testing.T) {
	p := newPort(t, nil)
	_, err := p.opts.Hub.Publish("stored", "chat", 1, hub.PublishOptions{From: "ann", MID: "m1"})
	require.NoError(t, err)
	_, body := p.ask(http.MethodGet, "/ui/api/channel?name=stored", p.token, "")
	var got overview.ChannelDetail
	require.NoError(t, json.Unmarshal([]byte(body), &got))
	require.Len(t, got.Messages, 1)
	require.Positive(t, got.Messages[0].UnixMilli)
	require.Equal(t, overview.ChannelDetail{
		Name: "stored", Members: []string{}, Typing: []string{}, Stored: 1,
		Messages: []overview.Message{overview.NewMessage("m1", "chat", "ann", []byte("1"), got.Messages[0].UnixMilli)},
	}, got)
}

func TestRequestsOfOtherGateways(t *testing.T) {
	p := newPort(t, nil)
	for _, kind := range []string{string(askOverview), string(askDrain), string(askMessages)} {
		_, err := p.opts.Answers[kind](t.Context(), "gw-1", []byte("{"))
		require.ErrorContains(t, err, "unexpected end of JSON input", kind)
		_, err = p.opts.Answers[kind](t.Context(), "gw-1", []byte("{}"))
		require.NoError(t, err, kind)
	}
}

func TestChangesOnTheDashboard(t *testing.T) {
	for name, tt := range map[string]struct {
		path, body string
		change     func(*http.Request)
		status     int
		says       string
	}{
		"publish":        {"publish", `{"channel":"r","type":"m","payload":1}`, nil, 200, `"mid": "m1"`},
		"lone surrogate": {"publish", `{"channel":"r","type":"m","payload":"\ud83d"}`, nil, 200, `"mid": "m1"`},
		"canceled": {
			"publish", `{"channel":"r","type":"m","payload":1}`, func(r *http.Request) {
				ctx, cancel := context.WithCancel(r.Context())
				cancel()
				*r = *r.WithContext(ctx)
			}, 503, "canceled",
		},
		"no channel":     {"publish", `{"type":"m","payload":1}`, nil, 400, "channel"},
		"reserved type":  {"publish", `{"channel":"r","type":"join","payload":1}`, nil, 400, "type"},
		"no member":      {"disconnect", `{}`, nil, 400, "member id"},
		"two bodies":     {"disconnect", `{"member":"ann"}{}`, nil, 400, "unexpected data"},
		"no JSON":        {"disconnect", `x`, nil, 400, "invalid JSON"},
		"invalid cancel": {"drain", `{"boot":"b","cancel":1}`, nil, 400, "body must be"},
		"no boot":        {"drain", `{}`, nil, 400, "boot"},
		"page of another site": {
			"publish", `{"channel":"r","type":"m","payload":1}`,
			func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "cross-site") }, 403, "cross-origin",
		},
	} {
		p := newPort(t, nil)
		w := p.send(http.MethodPost, "/ui/api/"+tt.path, p.token, tt.body, tt.change)
		require.Equal(t, tt.status, w.Code, name)
		require.Contains(t, w.Body.String(), tt.says, name)
		require.Equal(t, map[string]string{"publish": "r m 1", "lone surrogate": `r m "\ufffd"`}[name], p.published, name)
		p.opts.Changes = false
		w = p.send(http.MethodPost, "/ui/api/"+tt.path, p.token, tt.body, tt.change)
		require.Equal(t, http.StatusForbidden, w.Code, name)
		require.Contains(t, w.Body.String(), "spec.uiActions", name)
	}
	p := newPort(t, nil)
	for _, cancel := range []bool{false, true} {
		body := fmt.Sprintf(`{"boot":%q,"cancel":%t}`, p.opts.Boot, cancel)
		status, answer := p.ask(http.MethodPost, "/ui/api/drain", p.token, body)
		require.Equal(t, http.StatusOK, status, answer)
		require.Equal(t, !cancel, p.opts.Drainer.IsDraining())
		require.Equal(t, !cancel, p.opts.Drainer.Status().LeaseUntil != nil, "a forgotten drain cancels itself")
	}
}

// Requests that only seem to come from this machine are refused, unless they have a secret key.
func TestRemoteRequests(t *testing.T) {
	development := keyring.Insecure("default")
	keys, err := keyring.New(keyring.Identity{Cluster: "default", Boot: 7}, development)
	require.NoError(t, err)
	public := newPort(t, func(o *Options) { o.MeshKeys = keys })
	public.token = development[0].AdminToken()
	secret := newPort(t, nil)
	for name, change := range map[string]func(*http.Request){
		"":                                    func(r *http.Request) { r.RemoteAddr = "[::1]:1" },
		"comes from another machine":          func(r *http.Request) { r.RemoteAddr = "10.0.0.1:1" },
		"this request comes from another":     func(r *http.Request) { r.Header.Set("X-Forwarded-For", "10.0.0.1") },
		"request comes from another":          func(r *http.Request) { r.Header.Set("Forwarded", "for=10.0.0.1") },
		"for evil.example, not for localhost": func(r *http.Request) { r.Host = "evil.example" },
	} {
		for _, request := range []string{"GET /ui/api/channels", "POST /drain"} {
			method, path, _ := strings.Cut(request, " ")
			expect := func(p *port, token string, local, remote int) {
				t.Helper()
				w, want := p.send(method, path, token, "", change), local
				if name != "" {
					want = remote
				}
				require.Contains(t, []int{want, want + 2}, w.Code, "%s: %s", request, name) // 202 if a drain begins
				require.Equal(t, want == 401, w.Header().Get("WWW-Authenticate") != "")
				if want == 403 {
					require.Contains(t, w.Body.String(), name)
				}
			}
			withoutToken := map[string]int{"GET": 200, "POST": 401}[method]
			expect(public, public.token, 200, 403)
			expect(public, "x", withoutToken, 403)
			expect(secret, secret.token, 200, 200)
			expect(secret, "x", withoutToken, 401)
		}
	}
	require.Equal(t, []int{17, 9}, []int{public.denied, secret.denied})
	basic := func(r *http.Request) { r.Header.Set("Authorization", "Basic "+secret.token) }
	require.Equal(t, http.StatusUnauthorized, secret.send(http.MethodPost, "/drain", "", "", basic).Code)
}

// Refused requests are counted, so that operators notice attacks. Only those with a key or from
// this machine are allowed.
func TestAccess(t *testing.T) {
	type ask struct{ method, path, token string }
	for name, tt := range map[string]struct {
		change  func(*Options)
		allowed []ask
		denied  map[ask]int
	}{
		"with keys": {
			func(o *Options) { o.APIKeys = true },
			[]ask{{"GET", "/ui/api/channels", "api key"}, {"GET", "/ui/api/channels", "admin"}, {"POST", "/drain", "admin"}},
			map[ask]int{
				{"GET", "/ui/api/channels", ""}: 401, {"GET", "/ui/api/channels", "x"}: 401,
				{"GET", "/ui/api/channels", "limited"}: 401, {"POST", "/drain", ""}: 401,
				{"POST", "/drain", "api key"}: 401, {"DELETE", "/drain", "x"}: 401,
			},
		},
		"with API keys only": {
			func(o *Options) { o.APIKeys, o.MeshKeys = true, nil },
			[]ask{{"GET", "/ui/api/channels", "api key"}},
			map[ask]int{
				{"GET", "/ui/api/overview", ""}: 401, {"GET", "/ui/api/channel", ""}: 401, {"POST", "/ui/api/drain", ""}: 401,
				{"POST", "/ui/api/disconnect", ""}: 401, {"POST", "/ui/api/publish", ""}: 401,
			},
		},
		"without keys": {
			func(o *Options) { o.MeshKeys = nil },
			[]ask{{"GET", "/ui/api/channels", ""}},
			map[ask]int{{"POST", "/drain", ""}: 403, {"POST", "/drain", "admin"}: 403},
		},
		"without keys on a network": {
			func(o *Options) { o.MeshKeys, o.Loopback = nil, false },
			[]ask{{"GET", "/readyz", ""}},
			map[ask]int{{"GET", "/ui/api/channels", ""}: 403, {"POST", "/drain", ""}: 403},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPort(t, tt.change)
			send := func(a ask) int {
				token := a.token
				if token == "admin" {
					token = p.token
				}
				status, _ := p.ask(a.method, a.path, token, "")
				return status
			}
			for _, a := range tt.allowed {
				require.Less(t, send(a), 300, a)
			}
			require.Zero(t, p.denied)
			for a, want := range tt.denied {
				require.Equal(t, want, send(a), a)
			}
			require.Equal(t, len(tt.denied), p.denied)
		})
	}
}
