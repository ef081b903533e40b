package session

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/otlp"
)

// The handshake's trace has the first requests of a connection, which may live for days. Later ones
// have traces of their own, with a link to it.
func TestTraces(t *testing.T) {
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "20")
	receiver := otlp.New(t)
	cfg := telemetry.TracerConfig{Endpoint: receiver.URL, SampleRatio: 1, MaxPerSecond: 1000}
	tracer, err := telemetry.NewTracer(cfg, nil, nil)
	require.NoError(t, err)
	defer tracer.Shutdown(context.Background())
	var log names
	srv, url := newServer(t, func(o *Options, a *actions.Options) {
		o.Tracer, o.Logger, o.Hub = tracer, log.logger(), hub.New(hub.Options{MaxChannels: 1})
		a.Hub, a.Peers = o.Hub, slowPeers{}
		t.Cleanup(o.Hub.Close)
	})

	const parent = "b7ad6b7169203331"
	webSocket, stream := strings.Repeat("a", 32), strings.Repeat("b", 32)
	conn := raw.Connect(t, url+"ann", http.Header{"Traceparent": {"00-" + webSocket + "-" + parent + "-01"}}).Socket
	hears(t, conn, `"welcome"`)
	require.Contains(t, say(t, conn, join), `"reply"`)
	for range 40 {
		require.Contains(t, say(t, conn, `{"type":"publish","id":1,"payload":{"channel":"other","type":"m"}}`), `"error"`)
	}
	upgrade := receiver.Await(1, "upgrade", otlp.Named("upgrade", webSocket))[0]
	require.Equal(t, parent, upgrade.ParentID)
	require.Subset(t, upgrade.Attributes, map[string]any{
		"http.request.method": "GET", "url.path": "/ws", "http.response.status_code": int64(101),
		"starling.transport": "websocket", "starling.outcome": "accepted", "starling.auth": "anonymous",
		"starling.connection": "1", "starling.member": "ann",
	})
	joined := receiver.Await(1, "join", otlp.Named("join", webSocket))[0]
	require.Equal(t, []string{upgrade.SpanID, "SPAN_KIND_SERVER"}, []string{joined.ParentID, joined.Kind.String()})
	require.Subset(t, joined.Attributes, map[string]any{
		"starling.connection": "1", "starling.member": "ann", "starling.newly_present": true, "starling.partial": true,
	})
	receiver.Await(maxUpgradeRequests-1, "publishes in the handshake's trace", otlp.Named("publish", webSocket))
	for _, span := range receiver.Await(41-maxUpgradeRequests, "later publishes", func(s otlp.Span) bool {
		return s.Name == "publish" && s.TraceID != webSocket
	}) {
		require.Equal(t, []string{webSocket}, span.Links)
		require.Equal(t, []any{"not_joined", "SPAN_KIND_SERVER"}, []any{span.Attributes["error.type"], span.Kind.String()})
	}
	require.Contains(t, say(t, conn, join), `"reply"`)
	again := receiver.Await(1, "join", func(s otlp.Span) bool { return s.Name == "join" && s.TraceID != webSocket })[0]
	require.Subset(t, again.Attributes, map[string]any{"starling.newly_present": false, "starling.partial": true})
	say(t, conn, `{"type":"leave","payload":{"channel":"other"}}`)
	say(t, conn, ping)
	lines := log.all()
	require.Contains(t, lines[1], "trace_id="+webSocket)
	require.NotContains(t, lines[len(lines)-1], "trace_id", "a leave has no span")

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, eventsURL(url)+"member=bob&channel=r&channel=s", nil)
	require.NoError(t, err)
	request.Header.Set("Traceparent", "00-"+stream+"-"+parent+"-01")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	upgrade = receiver.Await(1, "upgrade", otlp.Named("upgrade", stream))[0]
	require.Equal(t, []any{"sse", int64(200)},
		[]any{upgrade.Attributes["starling.transport"], upgrade.Attributes["http.response.status_code"]})
	joins := receiver.Await(2, "joins", otlp.Named("join", stream))
	require.Equal(t, "unavailable", joins[1].Attributes["error.type"])
	joined = joins[0]
	require.Equal(t, upgrade.SpanID, joined.ParentID)
	require.Subset(t, joined.Attributes, map[string]any{
		"starling.members": int64(2), "starling.snapshot.members": int64(2),
	})

	// Only refusals that are the gateway's fault are errors.
	srv.opts.Drainer.Refuse()
	for member, want := range map[string][]any{
		"": {"credentials", int64(400), "STATUS_CODE_UNSET"}, "cem": {"draining", int64(503), "STATUS_CODE_ERROR"},
	} {
		_, _, err := websocket.DefaultDialer.Dial(url+member, nil)
		require.ErrorIs(t, err, websocket.ErrBadHandshake)
		s := receiver.Await(1, "refusal", func(s otlp.Span) bool { return s.Attributes["starling.outcome"] == want[0] })[0]
		require.Equal(t, want, []any{s.Attributes["error.type"], s.Attributes["http.response.status_code"], s.Status.String()})
	}
}
