package backend

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/store/renewals"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/otlp"
)

// A conn records the types of the events that it gets.
type conn struct {
	id  string
	got []string
}

func (c *conn) ID() string     { return c.id }
func (c *conn) OnClose(func()) {}

func (c *conn) Deliver(e *hub.Event) error {
	if e.Signal != nil {
		c.got = append(c.got, "signal")
	}
	c.got = append(c.got, e.Type)
	return nil
}

// requireCode checks the code of a problem and returns it.
func requireCode(t *testing.T, code httpapi.Code, err error) *httpapi.Problem {
	t.Helper()
	problem, ok := errors.AsType[*httpapi.Problem](err)
	require.True(t, ok, "%v", err)
	require.Equal(t, code, problem.Code)
	return problem
}

// A retry with the same idempotency key publishes nothing again. The same key with other content is
// refused before anything is published. Each API key has its own keys.
func TestIdempotentPublishes(t *testing.T) {
	b := newBackend(t, nil)
	reader := &conn{id: "c1"}
	_, err := b.opts.Hub.Join("r", "ann", reader, hub.JoinOptions{Presence: hub.PresenceNone})
	require.NoError(t, err)
	publish := func(key string, payloads ...string) ([]httpapi.Published, error) {
		var list []httpapi.Message
		for _, p := range payloads {
			list = append(list, httpapi.Message{Channel: "r", Type: "m", Payload: json.RawMessage(p), From: "bob"})
		}
		return b.Publish(t.Context(), httpapi.Caller{Key: key, IdempotencyKey: "k"}, list)
	}
	first, err := publish("shop", `{"a": 1}`, "2")
	require.NoError(t, err)
	again, err := publish("shop", `{"a":1}`, "2")
	require.NoError(t, err)
	for i, p := range again {
		require.Equal(t, httpapi.Published{Channel: "r", MID: first[i].MID, Duplicate: true}, p)
	}
	require.Len(t, reader.got, 2)
	_, err = publish("shop", `{"a":1}`, "3")
	require.Equal(t, "Idempotency-Key", requireCode(t, httpapi.CodeKeyReused, err).Parameter)
	require.ErrorContains(t, err, "message 2 of 2 differs")
	for _, m := range []httpapi.Message{{Type: "n"}, {Type: "m", ExceptMember: "x"}, {Type: "m", ExceptConnection: "x"}} {
		m.Channel, m.Payload, m.From = "r", json.RawMessage(`{"a":1}`), "bob"
		_, err = b.Publish(t.Context(), httpapi.Caller{Key: "shop", IdempotencyKey: "k"}, []httpapi.Message{m})
		requireCode(t, httpapi.CodeKeyReused, err)
	}
	_, err = b.opts.Hub.Join("new", "ann", reader, hub.JoinOptions{Presence: hub.PresenceNone})
	require.NoError(t, err)
	_, err = b.Publish(t.Context(), httpapi.Caller{Key: "shop", IdempotencyKey: "k"}, []httpapi.Message{
		{Channel: "new", Type: "m"}, {Channel: "r", Type: "m", Payload: json.RawMessage("3"), From: "bob"},
	})
	requireCode(t, httpapi.CodeKeyReused, err)
	require.Len(t, reader.got, 2)
	other, err := publish("billing", "3")
	require.NoError(t, err)
	require.False(t, other[0].Duplicate)
	require.Len(t, reader.got, 3)
}

// Of two concurrent requests with the same key and different content, one is refused.
func TestKeyIsReusedDuringASend(t *testing.T) {
	others, caller := new(cluster), httpapi.Caller{IdempotencyKey: "k"}
	b := newBackend(t, others)
	others.onWait = func() {
		_, err := b.Send(t.Context(), caller, "ann", httpapi.Direct{Type: "other", Channel: "r"})
		requireCode(t, httpapi.CodeKeyReused, err)
	}
	_, err := b.Send(t.Context(), caller, "ann", httpapi.Direct{Type: "m", Channel: "r"})
	require.NoError(t, err)
	for _, other := range []httpapi.Direct{{Type: "m", From: "bob"}, {Type: "m", Payload: json.RawMessage("1")}} {
		other.Channel = "r"
		_, err = b.Send(t.Context(), caller, "ann", other)
		requireCode(t, httpapi.CodeKeyReused, err)
	}
}

// A neighbor is the only other gateway.
type neighbor struct {
	cluster
	*Backend
}

func (n *neighbor) Ask(ctx context.Context, kind string, body []byte, _ ...hub.Boot) ([]ask.Reply, error) {
	answer, err := n.opts.Answers[kind](ctx, "gw-1", body)
	return []ask.Reply{{Node: "gw-0", Body: answer, Err: err}}, nil
}

// So it is with events for a member, whichever gateway gets the requests.
func TestIdempotentSends(t *testing.T) {
	b := newBackend(t, nil)
	connect(t, b, 1)
	_, err := b.opts.Hub.Join("r", "ann", b.opts.Sessions.MemberSessions("ann")[0], hub.JoinOptions{})
	require.NoError(t, err)
	from := newBackend(t, nil)
	from.opts.Cluster = &neighbor{Backend: b}
	send := func(member, typ string) (httpapi.Sent, error) {
		return from.Send(t.Context(), httpapi.Caller{Key: "shop", IdempotencyKey: "k"}, member,
			httpapi.Direct{Type: typ, Channel: "r", From: "cem"})
	}
	first, err := send("ann", "m")
	require.NoError(t, err)
	require.Equal(t, httpapi.Sent{MID: "1", Connections: 1}, first)
	again, err := send("ann", "m")
	require.NoError(t, err)
	require.Equal(t, httpapi.Sent{MID: first.MID}, again)
	for range 2 {
		_, err = send("ann", "n")
		requireCode(t, httpapi.CodeKeyReused, err)
		from = b
	}
	again, err = send("ann", "m")
	require.NoError(t, err)
	require.Equal(t, httpapi.Sent{MID: first.MID}, again)
	direct, err := b.Send(t.Context(), httpapi.Caller{Key: "shop", IdempotencyKey: "new"}, "ann", httpapi.Direct{Type: "m"})
	require.NoError(t, err)
	require.Equal(t, 1, direct.Connections)
	other, err := send("bob", "n")
	require.NoError(t, err)
	require.NotEqual(t, first.MID, other.MID)
}

func TestPublishersChooseReceivers(t *testing.T) {
	b := newBackend(t, nil)
	conns := map[string]*conn{"c1": {id: "c1"}, "c2": {id: "c2"}, "c3": {id: "c3"}}
	for id, member := range map[string]string{"c1": "ann", "c2": "ann", "c3": "bob"} {
		_, err := b.opts.Hub.Join("r", member, conns[id], hub.JoinOptions{Presence: hub.PresenceNone})
		require.NoError(t, err)
	}
	_, err := b.Publish(t.Context(), httpapi.Caller{}, []httpapi.Message{
		{Channel: "r", Type: "all"},
		{Channel: "r", Type: "not c1", ExceptConnection: "c1"},
		{Channel: "r", Type: "not ann", ExceptMember: "ann"},
		{Channel: "r", Type: "cursor", Store: new(bool)},
	})
	require.NoError(t, err)
	require.Equal(t, []string{"all", "signal", "cursor"}, conns["c1"].got)
	require.Equal(t, []string{"all", "not c1", "signal", "cursor"}, conns["c2"].got)
	require.Equal(t, []string{"all", "not c1", "not ann", "signal", "cursor"}, conns["c3"].got)
}

func TestChannelState(t *testing.T) {
	b := newBackend(t, &cluster{replies: []ask.Reply{
		{Node: "gw-1", Body: []byte(`{"connections":[2]}`)}, {Node: "gw-2", Err: errors.New("gone")},
	}})
	missing := []httpapi.Missing{{Gateway: "gw-2", Reason: "gone"}}
	list, err := b.Channels(t.Context(), startsWith(""), "", 10)
	require.NoError(t, err)
	require.Equal(t, httpapi.ChannelPage{Channels: []httpapi.ChannelCount{}}, list)
	members := strings.Split("hgfedcba", "")
	for _, member := range members {
		_, err := b.opts.Hub.Join("r", member, &conn{id: member}, hub.JoinOptions{Data: hub.SetData(`"` + member + `"`)})
		require.NoError(t, err)
		require.NoError(t, b.opts.Hub.SetTyping("r", member, member != "h", &conn{id: member}))
	}
	channel, err := b.Channel(t.Context(), "r")
	require.NoError(t, err)
	require.Equal(t, httpapi.Channel{
		Name: "r", MemberCount: 8, Connections: 10,
		Typing: slices.Sorted(slices.Values(members[1:])), Missing: missing,
	}, channel)
	list, err = b.Channels(t.Context(), startsWith(""), "", 10)
	require.NoError(t, err)
	require.Equal(t, httpapi.ChannelPage{Channels: []httpapi.ChannelCount{channel.ChannelCount}, Missing: missing}, list)
	_, err = b.opts.Hub.Join("s", "ann", &conn{id: "c1"}, hub.JoinOptions{})
	require.NoError(t, err)
	list, err = b.Channels(t.Context(), startsWith(""), "", 1)
	require.NoError(t, err)
	require.True(t, list.More)
	for prefix, after := range map[string]string{"s": "", "": "r"} {
		list, err = b.Channels(t.Context(), startsWith(prefix), after, 10)
		require.NoError(t, err)
		require.Equal(t, []httpapi.ChannelCount{{Name: "s", MemberCount: 1, Connections: 3}}, list.Channels)
	}
	page, err := b.Members(t.Context(), "r", "a", 1)
	require.NoError(t, err)
	require.Equal(t, map[string]json.RawMessage{"b": json.RawMessage(`"b"`)}, page.Data)
}

// The lists of all gateways are merged.
func TestMemberOnSeveralGateways(t *testing.T) {
	b := newBackend(t, &cluster{replies: []ask.Reply{
		{Node: "gw-1", Body: []byte(`{"connections":[{"id":"b","connectedAt":"2020-01-02T00:00:00Z"}],"truncated":true}`)},
		{Node: "gw-2", Body: []byte(`{"connections":[{"id":"c","connectedAt":"2020-01-01T00:00:00Z"},
			{"id":"a","connectedAt":"2020-01-02T00:00:00Z"},{"id":"d","connectedAt":"2020-01-02T00:00:00Z"}]}`)},
	}})
	m, err := b.Member(t.Context(), "ann")
	require.NoError(t, err)
	require.True(t, m.Truncated)
	ids := ""
	for _, c := range m.Connections {
		ids += c.ID
	}
	require.Equal(t, "cabd", ids)
}

// A renewal takes effect with the next second, because tokens only say in which one they were
// issued.
func TestRenewedTokens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBackend(t, nil)
		_, err := b.Renew(t.Context(), "ann")
		requireCode(t, httpapi.CodeBadRequest, err)
		b.opts.HasApps, b.opts.Renewals = true, renewals.New(renewals.Options{Renewal: func(string, int64) {}})
		time.Sleep(300 * time.Millisecond)
		begin := time.Now()
		_, err = b.Renew(t.Context(), "ann")
		require.NoError(t, err)
		require.Equal(t, 700*time.Millisecond, time.Since(begin))
		mark, _ := b.opts.Renewals.Marks.Get("ann", "")
		require.Equal(t, time.Now().UnixMilli(), int64(mark))
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		_, err = b.Renew(gone, "bob")
		require.ErrorIs(t, err, context.Canceled)
		_, found := b.opts.Renewals.Marks.Get("bob", "")
		require.False(t, found)
	})
}

func TestPublishesAreTraced(t *testing.T) {
	others := new(cluster)
	b, receiver := newBackend(t, others), otlp.New(t)
	traces := telemetry.TracerConfig{Endpoint: receiver.URL, SampleRatio: 1, MaxPerSecond: 1000}
	tracer, err := telemetry.NewTracer(traces, nil, nil)
	require.NoError(t, err)
	b.opts.Tracer = tracer
	message := []httpapi.Message{{Channel: "r", Type: "m", From: "ann"}}
	_, err = b.Publish(t.Context(), httpapi.Caller{Key: "shop"}, message)
	require.NoError(t, err)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = b.Publish(gone, httpapi.Caller{Key: "shop"}, message)
	require.ErrorIs(t, err, context.Canceled)
	retrying := httpapi.Caller{Key: "shop", IdempotencyKey: "k"}
	others.onWait = func() { // a concurrent request takes the key
		_, err := b.Publish(t.Context(), retrying, []httpapi.Message{{Channel: "r", Type: "n", From: "ann"}})
		require.NoError(t, err)
	}
	_, err = b.Publish(t.Context(), retrying, message)
	requireCode(t, httpapi.CodeKeyReused, err)
	message[0].Type = "join"
	_, err = b.Publish(t.Context(), httpapi.Caller{Key: "shop"}, message)
	require.ErrorContains(t, err, "reserved")
	tracer.Shutdown(t.Context())
	spans := receiver.Spans()
	require.Len(t, spans, 5)
	require.Equal(t, "SPAN_KIND_SERVER", spans[0].Kind.String())
	metrics, err := others.metrics.Gather()
	require.NoError(t, err)
	require.Contains(t, fmt.Sprint(metrics), spans[2].TraceID, "the duration links to the trace")
	for i, refusal := range []any{nil, "canceled", nil, string(httpapi.CodeKeyReused), "internal"} {
		require.Equal(t, []any{"publish", "shop", "ann", refusal}, []any{
			spans[i].Name, spans[i].Attributes["starling.api_key"], spans[i].Attributes["starling.member"],
			spans[i].Attributes["error.type"],
		})
	}
}

func startsWith(prefix string) func(string) bool {
	return func(name string) bool { return strings.HasPrefix(name, prefix) }
}
