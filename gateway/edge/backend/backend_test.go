package backend

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/renewals"
	"github.com/starling-realtime/starling/hub"
)

// A cluster answers all requests alike.
type cluster struct {
	replies []ask.Reply
	err     error
	limit   time.Duration        // of the last request
	waits   int                  // for room in the queues
	starts  bool                 // this gateway is still starting
	onWait  func()               // called once, by the next wait
	tokens  bool                 // clients have tokens
	metrics *prometheus.Registry // of this gateway
}

func (c *cluster) AwaitRoom(context.Context) {
	c.waits++
	if call := c.onWait; call != nil {
		c.onWait = nil
		call()
	}
}

// verifier is an authenticator that claims to use tokens.
type verifier struct {
	auth.Anonymous
	auth.TokenVerifier
}

func (*cluster) CatchUp(context.Context, ...string) {}

func (*cluster) IsCurrent(string) bool { return true }

func (c *cluster) AwaitInterest(context.Context, string, uint64) bool { return true }

func (c *cluster) Ask(ctx context.Context, _ string, _ []byte, _ ...hub.Boot) ([]ask.Reply, error) {
	if deadline, ok := ctx.Deadline(); ok {
		c.limit = time.Until(deadline)
	}
	return c.replies, c.err
}

// newBackend returns the backend of a gateway named gw-0, which stands still at time 0.
func newBackend(t *testing.T, others *cluster) *Backend {
	t.Helper()
	return newBackendWith(t, others, nil)
}

// newBackendWith also has a history, if it is not nil.
func newBackendWith(t *testing.T, others *cluster, stored *history.History) *Backend {
	t.Helper()
	const enough = 1000
	registry, ids := prometheus.NewRegistry(), 0
	nextID := func() string { ids++; return fmt.Sprint(ids) }
	clock := func() int64 { return 0 }
	logger := slog.New(slog.DiscardHandler)
	pool, err := fanout.NewPool(fanout.Options{})
	require.NoError(t, err)
	origins, err := auth.NewOriginPolicy(nil)
	require.NoError(t, err)
	hubOptions := hub.Options{Logger: logger}
	if stored != nil {
		hubOptions.History = stored
	}
	h, keys := hub.New(hubOptions), dedupe.New()
	t.Cleanup(func() { h.Close(); pool.Close() })
	limited := actions.Options{
		Hub: h, Output: pool, Keys: keys, NextID: nextID, Clock: clock, Registerer: registry,
		OnLimit: func(string) {}, Limits: actions.Limits{JoinsPerSecond: enough}, History: stored,
	}
	var clients auth.Authenticator = auth.Anonymous{}
	if others != nil {
		limited.Peers, others.metrics = others, registry
		if others.tokens {
			clients = verifier{}
		}
	}
	requests := actions.New(t.Context(), limited)
	opts := Options{
		Node: "gw-0", Hub: h, Actions: requests, Pool: pool, Keys: keys, Answers: ask.Handlers{},
		NextID: nextID, Clock: clock, Logger: logger,
		Sessions: session.New(t.Context(), session.Options{
			Heartbeat: time.Hour, Limits: session.Limits{AcceptPerSecond: enough},
			Auth: clients, Origins: origins, Hub: h, Actions: requests, Pool: pool,
			Drainer: drain.New(drain.Options{Logger: logger, Registerer: registry}),
			Slots:   limits.NewSlots(limits.SlotOptions{Connections: enough}),
			Queue:   limits.NewAcceptQueue(limits.QueueOptions{PerSecond: enough}),
			Ready:   func() bool { return others == nil || !others.starts }, Clock: clock, NextID: nextID,
			Enter: func() bool { return true }, Exit: func() {}, OnLimit: func(string) {}, OnRefused: func(string) {},
			Logger: logger, Registerer: registry,
		}),
	}
	if others != nil {
		opts.Cluster = others
	}
	return New(opts)
}

func TestOwnReplyComesFirst(t *testing.T) {
	others := &cluster{replies: []ask.Reply{{Node: "gw-1"}, {Node: "gw-2"}}}
	b := newBackend(t, others)
	b.opts.Answers["weather"] = func(_ context.Context, from string, body []byte) ([]byte, error) {
		return []byte(from + string(body)), errors.New("rain")
	}
	replies, err := b.Ask(t.Context(), "weather", []byte("?"))
	require.NoError(t, err)
	own := ask.Reply{Node: "gw-0", Body: []byte("gw-0?"), Err: errors.New("rain")}
	require.Equal(t, append([]ask.Reply{own}, others.replies...), replies)
	// What has happened on this gateway is reported even if the others can't be asked.
	others.err = errors.New("too many questions")
	sent, err := b.Send(t.Context(), httpapi.Caller{}, "ann", httpapi.Direct{Type: "m"})
	require.NoError(t, err)
	require.Equal(t, []httpapi.Missing{{Gateway: "*", Reason: "too many questions"}}, sent.Missing)
	others.err, others.replies[1].Body = nil, []byte("7")
	var answers []int
	_, err = Each(t.Context(), b, ask.Kind[string, int]("weather"), "?", func(n int) { answers = append(answers, n) })
	require.NoError(t, err)
	require.Equal(t, []int{7}, answers)
}

// Gateways of other releases may return more or fewer counts than there are channels.
func TestCountsOfOtherGatewaysAreChecked(t *testing.T) {
	b := newBackend(t, &cluster{replies: []ask.Reply{
		{Node: "gw-1", Body: []byte(`{"connections":[1,2,3]}`)},
		{Node: "gw-2", Body: []byte(`{"connections":[]}`)},
		{Node: "gw-3", Body: []byte(`{"connections":[5]}`)},
		{Node: "gw-4", Body: []byte(`{`)},
	}})
	counts, missing, err := b.countConnections(t.Context(), []string{"a", "b"})
	require.NoError(t, err)
	require.Equal(t, []int{6, 2}, counts)
	require.Equal(t, []httpapi.Missing{{Gateway: "gw-4", Reason: "unexpected end of JSON input"}}, missing)
}

// An API key may publish eight times as fast as a connection. Each has its own limit.
func TestPublishersArePacedByKey(t *testing.T) {
	b := newBackend(t, nil)
	burst := b.opts.Actions.Pace().Burst
	require.Zero(t, b.pause("shop", 8*burst))
	require.Zero(t, b.pause("shop", burst))
	require.Equal(t, 12500*time.Microsecond, b.pause("shop", 0), "a connection would wait for 100 ms")
	require.Zero(t, b.pause("billing", 0))
	require.Equal(t, 12500*time.Microsecond, b.pause("shop", 0))
	b.opts.Clock = func() int64 { return 13 }
	require.Zero(t, b.pause("shop", 0))
	for i := range 1000 {
		b.pause(fmt.Sprint(i), 1)
		require.LessOrEqual(t, len(b.published), 2*auth.MaxAPIKeys, "keys that no longer exist are forgotten")
	}
}

func TestPayloadsCountForThePace(t *testing.T) {
	shop := httpapi.Caller{Key: "shop"}
	for name, send := range map[string]func(context.Context, *Backend, json.RawMessage){
		"publish": func(ctx context.Context, b *Backend, payload json.RawMessage) {
			_, _ = b.Publish(ctx, shop, []httpapi.Message{{Channel: "r", Type: "m", Payload: payload}})
		},
		"send": func(ctx context.Context, b *Backend, payload json.RawMessage) {
			_, _ = b.Send(ctx, shop, "ann", httpapi.Direct{Type: "m", Payload: payload})
		},
		"edit": func(ctx context.Context, b *Backend, payload json.RawMessage) {
			_, _ = b.Edit(ctx, shop, "r", "m", payload)
		},
		"append": func(ctx context.Context, b *Backend, payload json.RawMessage) {
			item := json.RawMessage(strings.Replace(string(payload), "x", "", 1)) // its comma counts, too
			_, _ = b.Append(ctx, shop, &history.Addition{Channel: "r", MID: "m", Items: []json.RawMessage{item}}, nil)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			b, begin := newBackend(t, nil), time.Now()
			burst := b.opts.Actions.Pace().Burst
			text := strings.Repeat("x", 8*burst-actions.MessageOverhead-len(`""`))
			send(t.Context(), b, json.RawMessage(`"`+text+`"`))
			require.Zero(t, b.pause("shop", burst), name)
			require.Zero(t, time.Since(begin), name)
			send(t.Context(), b, nil)
			require.Equal(t, 13*time.Millisecond, time.Since(begin), name)
		})
	}
}

// A batch pauses for about as long as a single message, however large it is.
func TestBatchesPauseBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		others := new(cluster)
		b, begin := newBackend(t, others), time.Now()
		burst := b.opts.Actions.Pace().Burst
		large := httpapi.Message{Channel: "r", Type: "m", Payload: json.RawMessage(`"` + strings.Repeat("x", 8*burst) + `"`)}
		_, err := b.Publish(t.Context(), httpapi.Caller{}, slices.Repeat([]httpapi.Message{large}, 20))
		require.NoError(t, err)
		require.GreaterOrEqual(t, time.Since(begin), actions.MaxWait)
		require.Less(t, time.Since(begin), 2*actions.MaxWait)
		metrics, err := others.metrics.Gather()
		require.NoError(t, err)
		seconds := make(map[string]float64)
		for _, family := range metrics {
			seconds[family.GetName()] = family.GetMetric()[0].GetHistogram().GetSampleSum()
		}
		require.InDelta(t, time.Since(begin).Seconds(), seconds["starling_publish_seconds"], 1e-9, "pauses count")
	})
}

func TestCallersWaitForRoom(t *testing.T) {
	others := new(cluster)
	b := newBackend(t, others)
	_, err := b.Publish(t.Context(), httpapi.Caller{}, []httpapi.Message{{Channel: "r", Type: "m"}})
	require.NoError(t, err)
	require.Equal(t, 1, others.waits)
	_, err = b.Send(t.Context(), httpapi.Caller{}, "ann", httpapi.Direct{Type: "m"})
	require.NoError(t, err)
	require.Equal(t, 2, others.waits)
	_, err = b.Edit(t.Context(), httpapi.Caller{}, "r", "m", nil)
	require.Error(t, err, "there is no history")
	require.Equal(t, 3, others.waits)
}

// A gateway that accepts no clients accepts no requests, either.
func TestStartingGatewayRefuses(t *testing.T) {
	others := new(cluster)
	b := newBackend(t, others)
	require.Nil(t, b.Refuses())
	others.starts = true
	problem := requireCode(t, httpapi.CodeUnavailable, b.Refuses())
	require.Contains(t, problem.Detail, "starting")
	require.Positive(t, problem.RetryAfter)
}

func TestCanceledRequestsPublishNothing(t *testing.T) {
	b := newBackend(t, nil)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := b.Publish(ctx, httpapi.Caller{}, []httpapi.Message{{Channel: "r", Type: "m"}, {Channel: "r", Type: "m"}})
	require.ErrorIs(t, err, context.Canceled)
	require.ErrorContains(t, err, "publish message 1 of 2")
	require.Zero(t, b.opts.Actions.Published())
	_, err = b.Publish(t.Context(), httpapi.Caller{}, []httpapi.Message{{Channel: "r", Type: "m"}})
	require.NoError(t, err)
	require.EqualValues(t, 1, b.opts.Actions.Published())
}

func TestMembersAreListedInPages(t *testing.T) {
	b := newBackend(t, nil)
	b.opts.Hub.ReplaceRemote(1, hub.Bucket("r"), hub.BucketState{Presence: []hub.Entry{
		{Channel: "r", Member: "c"}, {Channel: "r", Member: "a"}, {Channel: "r", Member: "b"},
	}})
	for _, tt := range []struct {
		after string
		limit int
		want  string
		more  bool
	}{
		{"", 3, "a b c", false}, {"", 2, "a b", true}, {"b", 2, "c", false}, {"aa", 1, "b", true}, {"c", 2, "", false},
	} {
		page, err := b.Members(t.Context(), "r", tt.after, tt.limit)
		require.NoError(t, err)
		require.NotNil(t, page.Members)
		require.Equal(t, tt.want, strings.Join(page.Members, " "), "after %q", tt.after)
		require.Equal(t, tt.more, page.More, "after %q", tt.after)
		require.Equal(t, 3, page.MemberCount)
	}
}

// connect opens connections of ann.
func connect(t *testing.T, b *Backend, count int) (conns []*websocket.Conn) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(b.opts.Sessions.ServeWebSocket))
	t.Cleanup(server.Close)
	url := strings.Replace(server.URL, "http", "ws", 1) + "/ws?member=ann&session=s1"
	for range count {
		conn := raw.Connect(t, url, nil).Socket
		_, _, err := conn.ReadMessage() // the welcome message
		require.NoError(t, err)
		conns = append(conns, conn)
	}
	connected := func() bool { return len(b.opts.Sessions.MemberSessions("ann")) == count }
	require.Eventually(t, connected, 20*time.Second, time.Millisecond)
	return conns
}

// Each connection counts once, also if it is still closing when the next request arrives.
func TestConnectionsAreCounted(t *testing.T) {
	b := newBackend(t, nil)
	conns := connect(t, b, 3)
	_, err := b.opts.Hub.Join("r", "ann", b.opts.Sessions.MemberSessions("ann")[0], hub.JoinOptions{})
	require.NoError(t, err)
	count := func(handle ask.Handler, request string) int {
		t.Helper()
		body, err := handle(t.Context(), "gw-1", []byte(request))
		require.NoError(t, err)
		var reply countReply
		require.NoError(t, json.Unmarshal(body, &reply))
		return reply.Connections
	}
	require.Equal(t, 3, count(b.opts.Answers[string(askSend)], `{"member":"ann","type":"m","mid":"1","key":"k"}`))
	require.Zero(t, count(b.opts.Answers[string(askSend)], `{"member":"ann","type":"m","mid":"2","key":"k"}`), "it is a retry")
	require.Equal(t, 1, count(b.opts.Answers[string(askSend)], `{"member":"ann","type":"m","mid":"3","channel":"r"}`))
	b.opts.Renewals = renewals.New(renewals.Options{Renewal: func(string, int64) {}})
	require.Zero(t, count(b.opts.Answers[string(askRenew)], `{"member":"ann","issuedFrom":1}`), "they have no tokens")
	for _, want := range []int{1, 0} {
		removed, err := b.Remove(t.Context(), "r", "ann")
		require.NoError(t, err)
		require.Equal(t, httpapi.Removed{Removed: want}, removed)
	}
	require.NoError(t, b.DisconnectFrom(t.Context(), "shop", "ann"), "they belong to no app")
	disconnected, err := b.Disconnect(t.Context(), "ann", "fraud")
	require.NoError(t, err)
	require.Equal(t, httpapi.Disconnected{Disconnected: 3}, disconnected)
	for err = nil; err == nil; {
		_, _, err = conns[0].ReadMessage()
	}
	require.ErrorContains(t, err, "disconnected by the application: fraud")
	require.Zero(t, count(b.opts.Answers[string(askDisconnect)], `{"member":"ann"}`))
	require.Zero(t, count(b.opts.Answers[string(askSend)], `{"member":"ann","type":"m","mid":"4"}`))
}

// Replies between gateways have a maximum size, so a gateway may not list all connections.
func TestLongListsOfConnectionsAreCut(t *testing.T) {
	b := newBackend(t, nil)
	connect(t, b, 3)
	list := func() (reply memberReply) {
		body, err := b.opts.Answers[string(askMember)](t.Context(), "gw-1", []byte(`{"member":"ann"}`))
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(body, &reply))
		return reply
	}
	require.Len(t, list().Connections, 3)
	require.False(t, list().Truncated)
	first := list().Connections[0]
	require.Equal(t, []string{"gw-0", "s1"}, []string{first.Gateway, first.Session})
	require.Equal(t, b.opts.Sessions.MemberSessions("ann")[0].ID(), first.ID)
	require.NotZero(t, first.ConnectedAt)
	require.NotNil(t, first.Channels, "an empty list is not null")
	second := b.opts.Sessions.MemberSessions("ann")[1]
	for i := range maxListedBytes / hub.MaxNameBytes {
		_, err := b.opts.Hub.Join(fmt.Sprintf("%0*d", hub.MaxNameBytes, i), "ann", second, hub.JoinOptions{})
		require.NoError(t, err)
	}
	reply := list()
	require.True(t, reply.Truncated)
	require.Len(t, reply.Connections, 1)
}

// A reply that is larger than estimated could be too large to send.
func TestListedBytesAreEnough(t *testing.T) {
	c := httpapi.Connection{
		ID: strings.Repeat("i", 64), Gateway: strings.Repeat("g", 253), Session: strings.Repeat("s", 128),
		Channels: slices.Repeat([]string{"room"}, 100),
	}
	text, err := json.Marshal(c)
	require.NoError(t, err)
	require.InDelta(t, len(text)+25, listedBytes(c), 25)
}

// Events arrive with all their fields, and do not wait for others.
func TestEventsArrive(t *testing.T) {
	b := newBackend(t, nil)
	conn := connect(t, b, 1)[0]
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(20*time.Second)))
	reader := b.opts.Sessions.MemberSessions("ann")[0]
	_, err := b.opts.Hub.Join("r", "ann", reader, hub.JoinOptions{Presence: hub.PresenceNone})
	require.NoError(t, err)
	for channel := range strings.SplitSeq("gfedcba", "") {
		_, err = b.opts.Hub.Join(channel, "ann", reader, hub.JoinOptions{Presence: hub.PresenceNone})
		require.NoError(t, err)
	}
	member, err := b.Member(t.Context(), "ann")
	require.NoError(t, err)
	require.Equal(t, strings.Split("abcdefgr", ""), member.Connections[0].Channels)
	for range 2 {
		// Without an idempotency key, the same message can be published twice.
		same := []httpapi.Message{{Channel: "r", Type: "m", From: "bob"}}
		_, err = b.Publish(t.Context(), httpapi.Caller{Key: "shop"}, same)
		require.NoError(t, err)
		_, message, err := conn.ReadMessage()
		require.NoError(t, err)
		require.Contains(t, string(message), `{"type":"m","channel":"r","from":"bob","mid":"`)
	}
	event := httpapi.Direct{Type: "m", Channel: "r", From: "cem", Payload: json.RawMessage(`"hello"`)}
	sent, err := b.Send(t.Context(), httpapi.Caller{}, "ann", event)
	require.NoError(t, err)
	_, message, err := conn.ReadMessage()
	require.NoError(t, err)
	require.Regexp(t, `{"type":"m","channel":"r","from":"cem","mid":"`+sent.MID+`","payload":"hello","ts":\d{13}}`, string(message))
	_, err = b.Disconnect(t.Context(), "ann", "")
	require.NoError(t, err)
	_, _, err = conn.ReadMessage()
	require.Equal(t, &websocket.CloseError{Code: 1008, Text: "disconnected by the application"}, err)
}

func TestStandaloneGatewayAsksItself(t *testing.T) {
	b := New(Options{Node: "gw-1", Answers: ask.Handlers{}})
	replies, err := b.Ask(t.Context(), "weather", nil)
	require.NoError(t, err)
	require.Equal(t, []ask.Reply{{Node: "gw-1", Err: ask.ErrUnknownKind}}, replies)
}

func TestInvalidRequestsOfGatewaysAreRefused(t *testing.T) {
	b := newBackend(t, nil)
	for _, kind := range []string{
		"channels.connections", "member.connections", "member.disconnect", "member.send", "member.remove", "member.renew",
	} {
		replies, _ := b.Ask(t.Context(), kind, []byte("{"))
		require.EqualError(t, replies[0].Err, "unexpected end of JSON input", kind)
	}
	_, err := b.Send(t.Context(), httpapi.Caller{}, "ann", httpapi.Direct{Type: "m", Payload: json.RawMessage("{")})
	require.ErrorContains(t, err, `encode request "member.send"`)
}

// Results add up the connections of all gateways, and name those that did not reply.
func TestResultsCoverAllGateways(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		others := &cluster{tokens: true, replies: []ask.Reply{
			{Node: "gw-1", Err: errors.New("gone")},
			{Node: "gw-2", Body: []byte(`{"connections":2}`)},
			{Node: "gw-3", Body: []byte(`{"connections":3}`)},
		}}
		b, missing := newBackend(t, others), []httpapi.Missing{{Gateway: "gw-1", Reason: "gone"}}
		b.opts.Renewals = renewals.New(renewals.Options{Renewal: func(string, int64) {}})
		ok := func(result any, err error) any { require.NoError(t, err); return result }
		require.Equal(t, httpapi.Disconnected{Disconnected: 5, Missing: missing}, ok(b.Disconnect(t.Context(), "ann", "")))
		require.Equal(t, httpapi.Removed{Removed: 5, Missing: missing}, ok(b.Remove(t.Context(), "r", "ann")))
		require.Equal(t, httpapi.Renewed{Connections: 5, Missing: missing}, ok(b.Renew(t.Context(), "ann")))
		require.Equal(t, httpapi.Sent{MID: "1", Connections: 5, Missing: missing},
			ok(b.Send(t.Context(), httpapi.Caller{}, "ann", httpapi.Direct{Type: "m"})))
		require.Equal(t, askTimeout, others.limit)
		others.replies = others.replies[:1]
		require.Equal(t, httpapi.Member{Member: "ann", Connections: []httpapi.Connection{}, Missing: missing},
			ok(b.Member(t.Context(), "ann")))
	})
}

// A shopApp is a protocol for ann's connections to the app "shop".
type shopApp struct{ session.Dialect }

func (shopApp) Identify(*http.Request) (auth.Identity, error) {
	return auth.Identity{MemberID: "ann"}, nil
}
func (shopApp) AppID() string                            { return "shop" }
func (a shopApp) Open(*session.Session) session.Receiver { return a }
func (shopApp) Receive([]byte) protocol.RequestType      { return "" }
func (shopApp) IsRevoked() bool                          { return false }

func (shopApp) CloseNotice(code protocol.CloseCode, reason string) []byte {
	return protocol.CloseFrame(code, reason)
}

func (shopApp) Move(string, time.Duration, time.Duration) ([]byte, time.Duration) {
	return nil, time.Hour
}

// connectToShop opens a connection of ann to the app.
func connectToShop(t *testing.T, b *Backend) *session.Session {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b.opts.Sessions.ServeDialect(w, r, shopApp{})
	}))
	t.Cleanup(server.Close)
	raw.Connect(t, "ws://"+server.Listener.Addr().String(), nil)
	connected := func() bool { return len(b.opts.Sessions.MemberSessions("ann")) == 1 }
	require.Eventually(t, connected, time.Minute, time.Millisecond)
	return b.opts.Sessions.MemberSessions("ann")[0]
}

func TestRenewedConnectionsAreCounted(t *testing.T) {
	b := newBackend(t, nil)
	b.opts.Renewals = renewals.New(renewals.Options{Renewal: func(string, int64) {}})
	connectToShop(t, b)
	request := fmt.Appendf(nil, `{"member":"ann","issuedFrom":%d}`, time.Now().Add(time.Second).UnixMilli())
	reply, err := b.opts.Answers[string(askRenew)](t.Context(), "gw-1", request)
	require.NoError(t, err)
	require.JSONEq(t, `{"connections":1}`, string(reply))
}

// Users of an app are disconnected by that app and by the HTTP API, but not by other apps.
func TestUsersOfAnAppAreDisconnected(t *testing.T) {
	for app, want := range map[string]bool{"shop": true, "": true, "other": false} {
		b := newBackend(t, nil)
		s := connectToShop(t, b)
		require.NoError(t, b.DisconnectFrom(t.Context(), app, "ann"))
		require.Equal(t, want, s.IsClosing(), app)
	}
}
