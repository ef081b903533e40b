package gateway_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

type published struct {
	Channel, MID string
	Duplicate    bool
}

func TestAPIPublishesLikeAConnection(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	ann, bob := gws[0].member("ann"), gws[1].member("bob")
	ann.join("room/1")
	bob.join("room/1")
	ann.expect("presence:join")
	var got published
	gws[1].api("POST", "/v1/channels/room%2F1/publish", `{"type":"order","payload":{"n": 1}}`).ok(&got)
	require.Equal(t, "room/1", got.Channel)
	require.False(t, got.Duplicate)
	for _, p := range []*peer{ann, bob} {
		f := p.expect("order")
		require.Equal(t, "room/1", f.Channel)
		require.Equal(t, got.MID, f.MID)
		require.JSONEq(t, `{"n": 1}`, string(f.Payload))
		require.Empty(t, f.From)
	}
	// In order, also with messages from a connection.
	for i := range 20 {
		gws[0].api("POST", "/v1/channels/room%2F1/publish",
			fmt.Sprintf(`{"type":"n","payload":%d,"from":"shop"}`, i)).ok(&got)
	}
	for i := range 20 {
		for _, p := range []*peer{ann, bob} {
			f := p.expect("n")
			require.Equal(t, fmt.Sprint(i), string(f.Payload))
			require.Equal(t, "shop", f.From)
		}
	}
	gws[0].api("POST", "/v1/channels/nobody/publish", `{"type":"n"}`).ok(&got)
}

func TestAPIBatchIsAllOrNothing(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	ann := gws[1].member("ann")
	ann.join("a")
	ann.join("b")
	gws[0].awaitMembers("b", 1)
	p := gws[0].api("POST", "/v1/publish",
		`{"messages":[{"channel":"a","type":"x"},{"channel":"b","type":"presence:join"}]}`).problem(400, "reserved_type")
	require.Equal(t, "/messages/1/type", p.Pointer)
	p = gws[0].api("POST", "/v1/publish", `{"messages":[{"channel":"","type":"x"}]}`).problem(400, "bad_request")
	require.Equal(t, "/messages/0/channel", p.Pointer)
	p = gws[0].api("POST", "/v1/publish", `{"messages":[]}`).problem(400, "bad_request")
	require.Equal(t, "/messages", p.Pointer)

	var got struct{ Results []published }
	gws[0].api("POST", "/v1/publish",
		`{"messages":[{"channel":"a","type":"x","payload":1},{"channel":"b","type":"x","payload":2},`+
			`{"channel":"a","type":"x","payload":3}]}`).ok(&got)
	require.Len(t, got.Results, 3)
	for i, channel := range []string{"a", "b", "a"} {
		f := ann.expect("x")
		require.Equal(t, channel, f.Channel)
		require.Equal(t, published{Channel: channel, MID: f.MID}, got.Results[i])
	}
}

func TestAPIRetriesArePublishedOnce(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	ann := gws[1].member("ann")
	ann.join("r")
	gws[0].awaitMembers("r", 1)
	post := func(s *server, auth, key string) (got published) {
		s.api("POST", "/v1/channels/r/publish", `{"type":"x"}`,
			"Idempotency-Key", key, "Authorization", "Bearer "+auth).ok(&got)
		return got
	}
	first := post(gws[0], shopKey, "k")
	require.False(t, first.Duplicate)
	require.Equal(t, first.MID, ann.expect("x").MID)
	again := post(gws[0], shopKey, "k")
	require.True(t, again.Duplicate)
	require.Equal(t, first.MID, again.MID)
	elsewhere := post(gws[1], shopKey, "k") // which has got the publish
	require.True(t, elsewhere.Duplicate)
	require.Equal(t, first.MID, elsewhere.MID)
	quiet(ann)

	require.False(t, post(gws[0], billingKey, "k").Duplicate, "idempotency keys are scoped to a caller")
	require.False(t, post(gws[0], shopKey, "l").Duplicate)
	ann.expect("x")
	ann.expect("x")

	batch := `{"messages":[{"channel":"r","type":"x"},{"channel":"r","type":"x"}]}`
	var got struct{ Results []published }
	for range 2 {
		gws[0].api("POST", "/v1/publish", batch, "Idempotency-Key", "b").ok(&got)
	}
	require.True(t, got.Results[0].Duplicate && got.Results[1].Duplicate)
	require.NotEqual(t, got.Results[0].MID, got.Results[1].MID)
	ann.expect("x")
	ann.expect("x")
	quiet(ann)
	for _, bad := range []string{"with space", strings.Repeat("k", 129), "ä"} {
		p := gws[0].api("POST", "/v1/channels/r/publish", `{"type":"x"}`, "Idempotency-Key", bad).problem(400, "bad_request")
		require.Equal(t, "Idempotency-Key", p.Parameter)
	}
}

// Reusing an idempotency key for a different request is an error. Otherwise that request would be
// lost.
func TestAPIKeyOfAnotherRequestIsRefused(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	ann := gws[1].member("ann")
	ann.join("r")
	gws[0].awaitMembers("r", 1)
	refused := func(s *server, path, body, key string) {
		t.Helper()
		p := s.api("POST", path, body, "Idempotency-Key", key).problem(422, "idempotency_key_reused")
		require.Equal(t, "Idempotency-Key", p.Parameter)
	}
	const publish, batch, send = "/v1/channels/r/publish", "/v1/publish", "/v1/members/ann/send"
	gws[0].api("POST", publish, `{"type":"x","payload":{"n":1}}`, "Idempotency-Key", "k").ok(new(published))
	ann.expect("x")
	for _, s := range gws { // the other one has got the publish
		for _, body := range []string{
			`{"type":"x","payload":{"n":2}}`, `{"type":"y","payload":{"n":1}}`,
			`{"type":"x","payload":{"n":1},"exceptMember":"bob"}`, `{"type":"x"}`,
		} {
			refused(s, publish, body, "k")
		}
		var got published
		s.api("POST", publish, `{"payload": {"n": 1}, "type": "x"}`, "Idempotency-Key", "k").ok(&got)
		require.True(t, got.Duplicate, "formatting does not matter")
	}
	// The whole batch is refused, although only its last message differs.
	gws[0].api("POST", batch, `{"messages":[{"channel":"q","type":"x"},{"channel":"r","type":"x"}]}`,
		"Idempotency-Key", "b").ok(new(struct{}))
	ann.expect("x")
	refused(gws[0], batch, `{"messages":[{"channel":"r","type":"first"},{"channel":"r","type":"y"}]}`, "b")

	gws[0].api("POST", send, `{"type":"n","payload":1}`, "Idempotency-Key", "s").ok(new(sent))
	ann.expect("n")
	for _, s := range gws {
		refused(s, send, `{"type":"n","payload":2}`, "s")
		refused(s, send, `{"type":"n","payload":1,"from":"bob"}`, "s")
		var got sent
		s.api("POST", send, `{"type":"n","payload":1}`, "Idempotency-Key", "s").ok(&got)
		require.Zero(t, got.Connections)
	}
	quiet(ann)
}

type channelPage struct {
	Channels []struct {
		Name                     string
		MemberCount, Connections int
	}
	Next    string
	Missing []missing
}

type missing struct{ Gateway, Reason string }

func TestAPIListsChannelsOfTheCluster(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 3, nil)
	for i, s := range gws {
		p := s.member("ann")
		p.join(fmt.Sprint("orders:", i))
		p.join("all")
		s.member("bob").join("all")
	}
	for _, s := range gws {
		s.awaitMembers("all", 2)
		for i := range gws {
			s.awaitMembers(fmt.Sprint("orders:", i), 1)
		}
		var page channelPage
		s.api("GET", "/v1/channels", "").ok(&page)
		require.Len(t, page.Channels, 4)
		require.Equal(t, "all", page.Channels[0].Name)
		require.Equal(t, 2, page.Channels[0].MemberCount)
		require.Equal(t, 6, page.Channels[0].Connections)
		require.Empty(t, page.Next)
		require.Empty(t, page.Missing)

		var names []string
		for cursor, pages := "", 0; ; pages++ {
			require.Less(t, pages, 3)
			page = channelPage{}
			s.api("GET", "/v1/channels?prefix=orders%3A&limit=2&cursor="+url.QueryEscape(cursor), "").ok(&page)
			for _, c := range page.Channels {
				require.Equal(t, 1, c.Connections)
				names = append(names, c.Name)
			}
			if cursor = page.Next; cursor == "" {
				break
			}
		}
		require.Equal(t, []string{"orders:0", "orders:1", "orders:2"}, names)
		page = channelPage{}
		s.api("GET", "/v1/channels?prefix=none", "").ok(&page)
		require.Empty(t, page.Channels)
	}
}

func TestAPIDescribesAChannel(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, func(cfg *gateway.Config, _ *gateway.Options) { cfg.Typing.TTL = "0s" })
	ann := gws[0].member("ann")
	ann.join("r")
	for _, m := range []string{"bob", "cid"} {
		gws[1].member(m).join("r")
	}
	ann.say(`{"type":"typing","payload":{"channel":"r","typing":true}}`)
	for _, s := range gws {
		s.awaitMembers("r", 3)
		eventually(t, func() bool { return len(s.Hub().TypingMembers("r")) == 1 }, "ann types")
		require.JSONEq(t, `{"name":"r","memberCount":3,"connections":3,"typing":["ann"]}`,
			string(s.api("GET", "/v1/channels/r", "").Body))
		require.JSONEq(t, `{"members":["ann","bob","cid"],"memberCount":3}`,
			string(s.api("GET", "/v1/channels/r/members", "").Body))
		var page struct {
			Members []string
			Next    string
		}
		s.api("GET", "/v1/channels/r/members?limit=2", "").ok(&page)
		require.Equal(t, []string{"ann", "bob"}, page.Members)
		next := page.Next
		page.Next = ""
		s.api("GET", "/v1/channels/r/members?limit=2&cursor="+next, "").ok(&page)
		require.Equal(t, []string{"cid"}, page.Members)
		require.Empty(t, page.Next)
	}
	require.NoError(t, gws[0].Hub().Update("r", "ann", nil, hub.SetData(`"Ann"`)))
	require.JSONEq(t, `{"members":["ann","bob","cid"],"data":{"ann":"Ann"},"memberCount":3}`,
		string(gws[0].api("GET", "/v1/channels/r/members", "").Body))
	require.JSONEq(t, `{"name":"void","memberCount":0,"connections":0,"typing":[]}`,
		string(gws[0].api("GET", "/v1/channels/void", "").Body))
	require.JSONEq(t, `{"members":[],"memberCount":0}`, string(gws[0].api("GET", "/v1/channels/void/members", "").Body))
}

type member struct {
	Member      string
	Connections []struct {
		ID, Gateway, Session string
		ConnectedAt          time.Time
		Channels             []string
	}
	Truncated bool
	Missing   []missing
}

func TestAPIShowsAMembersConnections(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	a := gws[0].dial("member=ann&session=s1")
	a.join("x")
	a.join("a")
	joined := time.Now().UnixMilli()
	eventually(t, func() bool { return time.Now().UnixMilli() > joined }, "a millisecond later")
	b := gws[1].member("ann")
	gws[1].member("bob")
	b.settle() // a gateway registers a connection after its welcome
	for _, s := range gws {
		var m member
		s.api("GET", "/v1/members/ann", "").ok(&m)
		require.Len(t, m.Connections, 2, "%+v", m)
		require.Equal(t, a.welcome.get(t, "connId"), m.Connections[0].ID)
		require.Equal(t, "gw-0", m.Connections[0].Gateway)
		require.Equal(t, "s1", m.Connections[0].Session)
		require.Equal(t, []string{"a", "x"}, m.Connections[0].Channels)
		require.WithinDuration(t, time.Now(), m.Connections[0].ConnectedAt, patience)
		require.Equal(t, b.welcome.get(t, "connId"), m.Connections[1].ID)
		require.Equal(t, []string{}, m.Connections[1].Channels)
	}
	require.JSONEq(t, `{"member":"nobody","connections":[]}`, string(gws[0].api("GET", "/v1/members/nobody", "").Body))
}

func TestLimitedKeysLearnNoOtherChannels(t *testing.T) {
	t.Parallel()
	keys := filepath.Join(t.TempDir(), "keys")
	require.NoError(t, os.WriteFile(keys, []byte("shop "+shopKey+" presence,members orders:*"), 0o600))
	gws := serveCluster(t, 2, func(cfg *gateway.Config, _ *gateway.Options) {
		configure(cfg, "auth.apiKeysSecretRef="+secret(cfg, keys))
	})
	s, ann := gws[0], gws[1].member("ann")
	for _, name := range []string{"dm:bob", "orders:1", "orders:2", "payroll"} {
		ann.join(name)
	}
	eventually(t, func() bool { return s.Hub().MemberCount("payroll") == 1 }, "the presence of the other gateway")

	next := base64.RawURLEncoding.EncodeToString([]byte("orders:1"))
	for query, want := range map[string]string{
		"":                `{"channels":[{"name":"orders:1","memberCount":1,"connections":1}],"next":"` + next + `"}`,
		"&cursor=" + next: `{"channels":[{"name":"orders:2","memberCount":1,"connections":1}]}`,
		"&prefix=dm":      `{"channels":[]}`,
	} {
		require.JSONEq(t, want, string(s.api("GET", "/v1/channels?limit=1"+query, "").Body))
	}
	var m member
	s.api("GET", "/v1/members/ann", "").ok(&m)
	require.Equal(t, []string{"orders:1", "orders:2"}, m.Connections[0].Channels)
	for _, path := range []string{"/ui/api/channels", "/ui/api/overview"} {
		status, body := s.askAdmin(http.MethodGet, path, "localhost", shopKey, "")
		require.Equal(t, http.StatusUnauthorized, status, body)
	}
}

func TestAPIDisconnectsAMemberEverywhere(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	a, a2, b := gws[0].member("ann"), gws[0].member("ann"), gws[1].member("ann")
	stream := gws[0].follow("member=ann&channel=r", nil)
	bob := gws[1].member("bob")
	for _, p := range []*peer{a, a2, b} {
		p.settle() // a gateway registers a connection after its welcome
	}
	stream.expect("presence:snapshot")
	require.JSONEq(t, `{"disconnected":4}`,
		string(gws[1].api("POST", "/v1/members/ann/disconnect", `{"reason":"account closed"}`).Body))
	for _, p := range []*peer{a, a2, b} {
		require.Equal(t, "disconnected by the application: account closed", p.expectClose(protocol.ClosePolicy))
	}
	require.Equal(t, "disconnected by the application: account closed", stream.expectEnd(protocol.ClosePolicy))
	bob.settle()
	require.JSONEq(t, `{"disconnected":1}`, string(gws[0].api("POST", "/v1/members/bob/disconnect", "").Body))
	require.Equal(t, "disconnected by the application", bob.expectClose(protocol.ClosePolicy))
	require.JSONEq(t, `{"disconnected":0}`, string(gws[0].api("POST", "/v1/members/bob/disconnect", "").Body))
	for _, s := range gws {
		eventually(t, func() bool {
			var m member
			s.api("GET", "/v1/members/ann", "").ok(&m)
			return len(m.Connections) == 0
		}, "no connection is left")
	}
	gws[0].api("POST", "/v1/members/ann/disconnect",
		fmt.Sprintf(`{"reason":%q}`, strings.Repeat("x", 101))).problem(400, "bad_request")
}

type sent struct {
	MID         string
	Connections int
	Missing     []missing
}

func TestAPISendsToAllDevicesOfAMember(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	a, b, bob := gws[0].member("ann"), gws[1].member("ann"), gws[1].member("bob")
	b.join("r")
	bob.join("r")
	b.expect("presence:join")
	var got sent
	gws[0].api("POST", "/v1/members/ann/send", `{"type":"notice","payload":{"text":"hi"}}`).ok(&got)
	require.Equal(t, 2, got.Connections)
	for _, p := range []*peer{a, b} {
		f := p.expect("notice")
		require.Equal(t, got.MID, f.MID)
		require.Empty(t, f.Channel)
		require.JSONEq(t, `{"text":"hi"}`, string(f.Payload))
	}
	gws[0].api("POST", "/v1/members/ann/send", `{"type":"notice","channel":"r","from":"bob"}`).ok(&got)
	require.Equal(t, 1, got.Connections)
	f := b.expect("notice")
	require.Equal(t, "r", f.Channel)
	require.Equal(t, "bob", f.From)
	for _, p := range []*peer{a, b, bob} {
		quiet(p)
	}
	gws[0].api("POST", "/v1/members/nobody/send", `{"type":"notice"}`).ok(&got)
	require.Zero(t, got.Connections)

	// A retry, on any gateway, only reaches clients that did not get the message.
	send := func(s *server) (got sent) {
		s.api("POST", "/v1/members/ann/send", `{"type":"once"}`, "Idempotency-Key", "n1").ok(&got)
		return got
	}
	first := send(gws[0])
	require.Equal(t, 2, first.Connections)
	require.Equal(t, sent{MID: first.MID}, send(gws[0]))
	require.Zero(t, send(gws[1]).Connections)
	for _, p := range []*peer{a, b} {
		require.Equal(t, first.MID, p.expect("once").MID)
		quiet(p)
	}
}

func TestAPIReportsMissingGateways(t *testing.T) {
	cluster, use := newCluster()
	api := withAPI(t)
	cluster.setAsk(gateway.Reply{Node: "gw-1", Err: http.ErrHandlerTimeout},
		gateway.Reply{Node: "gw-2", Body: []byte("garbage")})
	s := serve(t, func(cfg *gateway.Config, o *gateway.Options) { api(cfg, o); use(cfg, o) }).ready()
	s.member("ann").join("r")
	for _, request := range [][]string{
		{"GET", "/v1/channels", ""},
		{"GET", "/v1/channels/r", ""},
		{"GET", "/v1/members/ann", ""},
		{"POST", "/v1/members/ann/send", `{"type":"x"}`},
		{"POST", "/v1/members/ann/disconnect", ""},
	} {
		var got struct{ Missing []missing }
		s.api(request[0], request[1], request[2]).ok(&got)
		require.Len(t, got.Missing, 2, request[1])
		require.Equal(t, missing{"gw-1", http.ErrHandlerTimeout.Error()}, got.Missing[0])
		require.Equal(t, "gw-2", got.Missing[1].Gateway)
	}
}

func TestAPIReportsTruncatedConnections(t *testing.T) {
	cluster, use := newCluster()
	api := withAPI(t)
	cluster.setAsk(
		gateway.Reply{Node: "gw-1", Body: []byte(`{"connections":[],"truncated":true}`)},
		gateway.Reply{Node: "gw-2", Body: []byte(`{"connections":[]}`)},
	)
	s := serve(t, func(cfg *gateway.Config, o *gateway.Options) { api(cfg, o); use(cfg, o) }).ready()
	var m member
	s.api("GET", "/v1/members/ann", "").ok(&m)
	require.True(t, m.Truncated, "one gateway's list is truncated")
}

func TestAPIIsOffWhileDraining(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	gws[0].StartDrain(gateway.DrainRequest{Reason: "test"})
	eventually(t, func() bool { return gws[0].api("GET", "/v1/channels", "").Status == http.StatusServiceUnavailable },
		"refused")
	a := gws[0].api("POST", "/v1/channels/r/publish", `{"type":"x"}`)
	p := a.problem(503, "unavailable")
	require.Contains(t, p.Detail, "draining")
	require.NotEmpty(t, a.Header.Get("Retry-After"))
	gws[1].api("POST", "/v1/channels/r/publish", `{"type":"x"}`).ok(new(published))
}

func TestAPIIsOffBeforeReady(t *testing.T) {
	cluster := &fakeCluster{ready: make(chan struct{})}
	api := withAPI(t)
	s := serve(t, func(cfg *gateway.Config, o *gateway.Options) { api(cfg, o); cluster.use(cfg, o) })
	require.Contains(t, s.api("GET", "/v1/channels", "").problem(503, "unavailable").Detail, "starting")
	close(cluster.ready)
	s.ready().api("GET", "/v1/channels", "").ok(new(json.RawMessage))
}
