package gateway_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/internal/otlp"
)

// The trace context of the test clients, sampled or not.
const (
	clientTrace    = "0af7651916cd43dd8448eb211c80319c"
	backendTrace   = "4bf92f3577b34da6a3ce929d0e0e4736"
	clientSpan     = "b7ad6b7169203331"
	clientParent   = "00-" + clientTrace + "-" + clientSpan + "-01"
	backendParent  = "00-" + backendTrace + "-" + clientSpan + "-01"
	unsampledTrace = "00-a3ce929d0e0e47364bf92f3577b34da6-" + clientSpan + "-00"
)

// traced returns an edit for [serve] that exports traces immediately. By default it traces only
// what clients request.
func traced(t *testing.T, receiver *otlp.Receiver, ratio float64) func(*gateway.Config, *gateway.Options) {
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "20")
	headers := filepath.Join(t.TempDir(), "headers")
	require.NoError(t, os.WriteFile(headers, []byte("x-tenant=chat\n"), 0o600))
	return func(c *gateway.Config, _ *gateway.Options) {
		c.Observability.Tracing = settings.Tracing{Endpoint: receiver.URL, SampleRatio: fmt.Sprint(ratio)}
		configure(c, "observability.tracing.headersSecretRef="+secret(c, headers))
	}
}

// traceOf returns the only span with this name in a trace.
func traceOf(r *otlp.Receiver, name, trace string) otlp.Span {
	return r.Await(1, name, otlp.Named(name, trace))[0]
}

func TestOneTraceFollowsAPublishToTheOtherGateways(t *testing.T) {
	receiver := otlp.New(t)
	servers := serveCluster(t, 2, traced(t, receiver, 0))
	bob, carol := servers[1].member("bob"), servers[1].member("carol")
	for i, p := range []*peer{bob, carol} {
		p.say(`{"type":"join","id":%d,"payload":{"channel":"room","presence":"none"}}`, i)
		p.expect("reply")
	}
	eventually(t, func() bool { return servers[0].Hub().MemberCount("room") == 2 }, "both are present")

	ann := servers[0].dialRaw("member=ann", http.Header{"Traceparent": {clientParent}})
	conn := ann.expect("welcome").get(t, "connId")
	ann.join("room")
	ann.say(`{"type":"publish","id":7,"payload":{"channel":"room","type":"chat","payload":{"text":"p4yload"}}}`)
	mid := ann.expect("reply").get(t, "mid")
	bob.expect("chat")

	upgrade, join := traceOf(receiver, "upgrade", clientTrace), traceOf(receiver, "join", clientTrace)
	publish, forward := traceOf(receiver, "publish", clientTrace), traceOf(receiver, "forward", clientTrace)
	deliver := traceOf(receiver, "deliver", clientTrace)
	require.Equal(t, "chat", receiver.Requests()[0].Header.Get("X-Tenant"))
	require.Equal(t, clientSpan, upgrade.ParentID)
	require.Equal(t, upgrade.SpanID, join.ParentID)
	require.Equal(t, upgrade.SpanID, publish.ParentID)
	require.Equal(t, publish.SpanID, forward.ParentID)
	require.Equal(t, forward.SpanID, deliver.ParentID)
	for name, want := range map[string]string{
		"starling.gateway": "gw-0", "starling.cluster": "default", "service.version": buildinfo.Version(),
		"service.instance.id": servers[0].Status().Boot,
	} {
		require.Equal(t, want, publish.Resource[name], name)
	}
	require.Equal(t, "gw-1", deliver.Resource["starling.gateway"])
	require.Equal(t, []string{"SPAN_KIND_SERVER", "SPAN_KIND_PRODUCER", "SPAN_KIND_CONSUMER"},
		[]string{publish.Kind.String(), forward.Kind.String(), deliver.Kind.String()})

	require.Equal(t, map[string]any{
		"http.request.method": "GET", "url.path": "/ws", "http.response.status_code": int64(101),
		"starling.transport": "websocket",
		"starling.outcome":   "accepted", "starling.auth": "anonymous", "starling.connection": conn, "starling.member": "ann",
	}, upgrade.Attributes)
	require.Equal(t, map[string]any{
		"messaging.system": "starling", "messaging.destination.name": "room", "starling.presence": "full",
		"starling.connection": conn,
		"starling.member":     "ann", "starling.members": int64(3), "starling.snapshot.members": int64(3),
		"starling.newly_present": true,
		"starling.partial":       false,
	}, join.Attributes)
	require.Equal(t, []string{"admitted"}, publish.Events)
	delete(publish.Attributes, "messaging.message.body.size")
	require.Equal(t, map[string]any{
		"messaging.system": "starling", "messaging.operation.name": "publish", "messaging.operation.type": "send",
		"messaging.destination.name": "room", "messaging.message.id": mid, "starling.connection": conn,
		"starling.member": "ann",
		"starling.event":  "chat", "starling.deliveries": int64(0), "starling.duplicate": false,
	}, publish.Attributes)
	require.EqualValues(t, 1, forward.Attributes["starling.peers"])
	require.EqualValues(t, 2, deliver.Attributes["starling.deliveries"])
	require.Equal(t, "gw-0", deliver.Attributes["starling.peer"])
	require.Equal(t, mid, deliver.Attributes["messaging.message.id"])
	require.NotContains(t, fmt.Sprintf("%+v", receiver.Spans()), "p4yload")
	requireExemplar(t, servers[0], "starling_publish_seconds_bucket", clientTrace)
	requireExemplar(t, servers[0], "starling_join_seconds_bucket", clientTrace)
}

// requireExemplar checks that a histogram links to a trace.
func requireExemplar(t *testing.T, s *server, bucket, trace string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.admin.URL+"/metrics", nil)
	require.NoError(t, err)
	request.Header.Set("Accept", "application/openmetrics-text;version=1.0.0")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	for line := range strings.Lines(string(body)) {
		if strings.HasPrefix(line, bucket) && strings.Contains(line, `# {trace_id="`+trace+`"}`) {
			return
		}
	}
	t.Errorf("%s has no exemplar of trace %s", bucket, trace)
}

func TestAPublishOverHTTPIsPartOfItsCallersTrace(t *testing.T) {
	receiver := otlp.New(t)
	servers := serveCluster(t, 2, traced(t, receiver, 0))
	servers[0].member("ann").join("room")
	bob := servers[1].member("bob")
	bob.join("room")
	post := func(traceparent, body string) {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost,
			servers[0].client.URL+"/v1/channels/room/publish", strings.NewReader(body))
		require.NoError(t, err)
		request.Header = http.Header{
			"Authorization": {"Bearer " + shopKey}, "Content-Type": {"application/json"}, "Traceparent": {traceparent},
		}
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, http.StatusOK, response.StatusCode)
	}
	post(unsampledTrace, `{"type":"first"}`)
	post("nonsense", `{"type":"second"}`)
	post(backendParent, `{"type":"third","from":"shop"}`)
	for _, event := range []string{"first", "second", "third"} {
		bob.expect(event)
	}

	publish := traceOf(receiver, "publish", backendTrace)
	forward, deliver := traceOf(receiver, "forward", backendTrace), traceOf(receiver, "deliver", backendTrace)
	require.Equal(t, clientSpan, publish.ParentID)
	require.Equal(t, publish.SpanID, forward.ParentID)
	require.Equal(t, forward.SpanID, deliver.ParentID)
	require.Equal(t, "shop", publish.Attributes["starling.api_key"])
	require.Equal(t, "third", publish.Attributes["starling.event"])
	require.EqualValues(t, 1, publish.Attributes["starling.deliveries"])
	require.Len(t, receiver.Spans(), 3, "neither of the others is traced")
	require.NotContains(t, fmt.Sprintf("%+v", receiver.Spans()), shopKey)
	requireExemplar(t, servers[0], "starling_api_request_seconds_bucket", backendTrace)
	requireExemplar(t, servers[0], "starling_publish_seconds_bucket", backendTrace)
}

func TestRefusalsAreTraced(t *testing.T) {
	receiver := otlp.New(t)
	edit := traced(t, receiver, 0)
	var book logBook
	log := logged(t, &book, 0)
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		edit(c, o)
		log(c, o)
		c.Capacity.Connections = new(1)
		configure(c, "auth.rules=[{channels: [public], allow: [join, presence]}]")
	})
	header := func(trace string) http.Header {
		return http.Header{"Traceparent": {"00-" + trace + "-" + clientSpan + "-01"}}
	}
	p := s.dialRaw("member=ann", header(clientTrace))
	p.expect("welcome")
	p.say(`{"type":"join","payload":{"channel":"private"}}`)
	p.expect("error")
	s.refused("member=bob", header(backendTrace))

	full := traceOf(receiver, "upgrade", backendTrace)
	require.Equal(t, "full", full.Attributes["starling.outcome"])
	require.Equal(t, "full", full.Attributes["error.type"])
	require.EqualValues(t, 503, full.Attributes["http.response.status_code"])
	require.Equal(t, "STATUS_CODE_ERROR", full.Status.String())
	join := traceOf(receiver, "join", clientTrace)
	require.Equal(t, "forbidden", join.Attributes["error.type"])
	require.Equal(t, "STATUS_CODE_UNSET", join.Status.String(), "client errors don't fail the span")
	require.Equal(t, backendTrace, book.await("connection refused")["trace_id"])
	require.Equal(t, clientTrace, book.await("request refused")["trace_id"])
}

func TestClosingSendsTheLastTraces(t *testing.T) {
	receiver := otlp.New(t)
	edit := traced(t, receiver, 1)
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "3600000")
	s := serve(t, edit)
	s.member("ann")
	require.NoError(t, s.Close(t.Context()))
	require.NotEmpty(t, receiver.Spans())
}

// If tracing is off, OpenTelemetry's environment variables have no effect.
func TestTracingIsOffWithoutAnEndpoint(t *testing.T) {
	receiver := otlp.New(t)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.URL)
	t.Setenv("OTEL_TRACES_EXPORTER", "otlp")
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "1")
	s := serve(t, nil)
	p := s.dialRaw("member=ann", http.Header{"Traceparent": {clientParent}})
	p.expect("welcome")
	p.join("room")
	p.say(`{"type":"publish","id":1,"payload":{"channel":"room","type":"chat"}}`)
	p.expect("reply")
	require.NoError(t, p.Close())
	require.NoError(t, s.Close(t.Context()))
	require.Empty(t, receiver.Requests())
	_, metrics := s.get("/metrics")
	require.NotContains(t, metrics, "starling_tracing")
}

func TestUnreachableTraceReceiverIsHarmless(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	endpoint := "http://" + l.Addr().String()
	require.NoError(t, l.Close())
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "1")
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		c.Observability.Tracing = settings.Tracing{Endpoint: endpoint, SampleRatio: "1", MaxPerSecond: new(1_000_000)}
	})
	ann, bob := s.member("ann"), s.member("bob")
	ann.join("room")
	bob.join("room")
	const publishes = 500
	for i := range publishes {
		ann.say(`{"type":"publish","id":%d,"payload":{"channel":"room","type":"chat"}}`, i)
	}
	for range publishes {
		bob.expect("chat")
	}
	require.NoError(t, ann.Close())
	require.NoError(t, bob.Close())
	require.NoError(t, s.Close(t.Context()))
	s.metric("starling_tracing_spans_sent_total 0")
}

func TestTracingSettingsAreChecked(t *testing.T) {
	for want, tracing := range map[string]settings.Tracing{
		"endpoint: invalid value":                {Endpoint: "tempo:4318"},
		"endpoint: invalid value: endpoint is":   {Endpoint: "http://a:s3cret@tempo"},
		`sampleRatio: invalid value "50"`:        {Endpoint: "http://tempo:4318", SampleRatio: "50"},
		"maxPerSecond: must be 1 to 1000000":     {Endpoint: "http://tempo:4318", MaxPerSecond: new(0)},
		"endpoint: is required: endpoint is the": {SampleRatio: "1"},
	} {
		c := valid()
		c.Observability.Tracing = tracing
		err := c.Validate()
		require.ErrorContains(t, err, "spec.observability.tracing."+want)
		require.NotContains(t, err.Error(), "s3cret")
	}
}
