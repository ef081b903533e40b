package telemetry_test

import (
	"bytes"
	"context"
	"encoding/pem"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/trace"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/otlp"
)

const patience = 20 * time.Second

func config(endpoint string) telemetry.TracerConfig {
	return telemetry.TracerConfig{
		Endpoint: endpoint, SampleRatio: 1, MaxPerSecond: 1000, Gateway: "gw-0", Instance: "b007", Cluster: "chat",
		Version: "v1.2.3",
	}
}

func start(t *testing.T, cfg telemetry.TracerConfig) (*telemetry.Tracer, *prometheus.Registry, *logBuffer) {
	t.Helper()
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "20") // milliseconds; the default is 5 seconds
	registry, log := prometheus.NewRegistry(), new(logBuffer)
	tracer, err := telemetry.NewTracer(cfg, slog.New(slog.NewTextHandler(log, nil)), registry)
	require.NoError(t, err)
	require.NotNil(t, tracer)
	t.Cleanup(func() { shutdown(t, tracer, patience) })
	return tracer, registry, log
}

func shutdown(t *testing.T, tracer *telemetry.Tracer, within time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	tracer.Shutdown(ctx)
}

// logBuffer is safe for concurrent use.
type logBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

func counter(t *testing.T, r *prometheus.Registry, name, labels string) float64 {
	t.Helper()
	families, err := r.Gather()
	require.NoError(t, err)
	for _, f := range families {
		assert.True(t, strings.HasSuffix(f.GetHelp(), "."), f.GetHelp())
		for _, m := range f.GetMetric() {
			if f.GetName() == name && (len(m.GetLabel()) == 0 || m.GetLabel()[0].GetValue() == labels) {
				return m.GetCounter().GetValue()
			}
		}
	}
	t.Fatalf("no metric %s", name)
	return 0
}

func TestNilTracer(t *testing.T) {
	tracer, err := telemetry.NewTracer(telemetry.TracerConfig{SampleRatio: 1, MaxPerSecond: 1}, nil, nil)
	require.NoError(t, err)
	require.Nil(t, tracer)
	span := tracer.Start(trace.SpanContext{}, "publish", trace.SpanKindServer)
	require.Nil(t, span)
	require.Nil(t, tracer.Within(&hub.Trace{}, "join", trace.SpanKindServer))
	require.Nil(t, tracer.Child(&hub.Trace{}, "forward", trace.SpanKindServer))
	require.Nil(t, tracer.Continue(&hub.Trace{}, "deliver", trace.SpanKindServer))
	require.Nil(t, tracer.StartLinked(nil, "join", trace.SpanKindServer))
	span.Set(telemetry.Deliveries(1))
	span.Event("e")
	span.Refuse("full", true)
	span.End()
	require.Empty(t, span.TraceID())
	require.Nil(t, span.Trace())
	require.Nil(t, telemetry.SpanFromContext(t.Context()))
	event, opts := &hub.Event{}, &hub.PublishOptions{Trace: &hub.Trace{}}
	require.Zero(t, testing.AllocsPerRun(100, func() { tracer.Forward(event, opts, 1); tracer.Deliver(event, nil, "a") }))
	require.NotNil(t, opts.Trace)
	tracer.Shutdown(t.Context())
}

func TestExport(t *testing.T) {
	receiver := otlp.New(t)
	t.Setenv("OTEL_EXPORTER_OTLP_HEADERS", "X-Scope-OrgID=tenant%201")
	t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "k8s.pod.name=chat-0,k8s.namespace.name=chat")
	tracer, registry, log := start(t, config(receiver.URL))
	root := tracer.StartLinked(nil, "publish", trace.SpanKindServer)
	root.Set(telemetry.PublishAttributes("publish", "send", "room", "m1", 7)...)
	root.Event("stored")
	require.Same(t, root, telemetry.SpanFromContext(telemetry.WithSpan(t.Context(), root)))
	event, opts := &hub.Event{Channel: "room", MID: "m1", Payload: []byte("123")}, &hub.PublishOptions{Trace: root.Trace()}
	require.Nil(t, tracer.Forward(event, opts, 0))
	require.Nil(t, tracer.Forward(event, new(hub.PublishOptions), 2))
	tracer.Forward(event, opts, 2).End()
	root.Refuse("unavailable", true)
	root.End()
	tracer.Deliver(event, opts.Trace, "gw-1").End()
	require.Nil(t, tracer.Deliver(event, nil, "gw-1"))
	require.Nil(t, tracer.Within(nil, "stored", trace.SpanKindInternal))
	require.Nil(t, tracer.Child(nil, "stored", trace.SpanKindInternal))
	linked := tracer.StartLinked(root.Trace(), "join", trace.SpanKindServer)
	linked.Refuse("forbidden", false)
	linked.Set(telemetry.Deliveries(3))
	linked.End()
	tracer.Within(root.Trace(), "stored", trace.SpanKindClient).End()

	publish := receiver.Await(1, "the root", otlp.Named("publish", root.TraceID()))[0]
	forward := receiver.Await(1, "its child", otlp.Named("forward", root.TraceID()))[0]
	deliver := receiver.Await(1, "the child's child", otlp.Named("deliver", root.TraceID()))[0]
	require.Empty(t, strings.Trim(publish.ParentID, "0"))
	require.Equal(t, publish.SpanID, forward.ParentID)
	require.Equal(t, forward.SpanID, deliver.ParentID)
	late := receiver.Await(1, "a late child", otlp.Named("stored", root.TraceID()))[0]
	require.Equal(t, []string{publish.SpanID, "SPAN_KIND_CLIENT"}, []string{late.ParentID, late.Kind.String()})
	require.Equal(t, map[string]any{
		"messaging.system": "starling", "messaging.operation.name": "forward", "messaging.operation.type": "send",
		"messaging.destination.name": "room", "messaging.message.id": "m1", "messaging.message.body.size": int64(3),
		"starling.peers": int64(2),
	}, forward.Attributes)
	require.Equal(t, map[string]any{
		"messaging.system": "starling", "messaging.operation.name": "deliver", "messaging.operation.type": "process",
		"messaging.destination.name": "room", "messaging.message.id": "m1", "messaging.message.body.size": int64(3),
		"starling.peer": "gw-1",
	}, deliver.Attributes)
	join := receiver.Await(1, "a linked one", func(s otlp.Span) bool { return s.Name == "join" })[0]
	require.Equal(t, []string{root.TraceID()}, join.Links)
	require.NotEqual(t, root.TraceID(), join.TraceID)
	require.Equal(t, map[string]any{"error.type": "forbidden", "starling.deliveries": int64(3)}, join.Attributes)
	require.Equal(t, "STATUS_CODE_UNSET", join.Status.String(), "the client's fault")
	require.Equal(t, "SPAN_KIND_SERVER", join.Kind.String())
	require.Equal(t, "SPAN_KIND_PRODUCER", forward.Kind.String())
	require.Equal(t, []string{"stored"}, publish.Events)
	require.Equal(t, "STATUS_CODE_ERROR", publish.Status.String())
	require.Equal(t, "SPAN_KIND_CONSUMER", deliver.Kind.String())
	require.Equal(t, map[string]any{
		"messaging.system": "starling", "messaging.operation.name": "publish", "messaging.operation.type": "send",
		"messaging.destination.name": "room", "messaging.message.id": "m1", "messaging.message.body.size": int64(7),
		"error.type": "unavailable",
	}, publish.Attributes)
	for name, want := range map[string]string{
		"service.name": "starling-gateway", "service.instance.id": "b007", "service.version": "v1.2.3",
		"starling.gateway": "gw-0",
		"starling.cluster": "chat", "k8s.pod.name": "chat-0", "k8s.namespace.name": "chat",
	} {
		require.Equal(t, want, publish.Resource[name], name)
	}
	request := receiver.Requests()[0]
	require.Equal(t, "/v1/traces", request.URL.Path)
	require.Equal(t, "tenant 1", request.Header.Get("X-Scope-Orgid"))
	require.Eventually(t, func() bool { return counter(t, registry, "starling_tracing_spans_sent_total", "") == 5 },
		patience, time.Millisecond)
	require.Empty(t, log.String())
}

// The standard variables apply, but the configured endpoint and headers take precedence.
func TestVariables(t *testing.T) {
	receiver := otlp.New(t)
	t.Setenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "https://127.0.0.1:1/other")
	t.Setenv("OTEL_EXPORTER_OTLP_TRACES_HEADERS", "tenant=b")
	t.Setenv("OTEL_EXPORTER_OTLP_COMPRESSION", "gzip")
	cfg := config(receiver.URL)
	cfg.Headers = "tenant=a%20c"
	tracer, _, _ := start(t, cfg)
	endSpans(tracer, 1)
	shutdown(t, tracer, patience)
	require.Len(t, receiver.Spans(), 1)
	request := receiver.Requests()[0]
	require.Equal(t, []string{"/v1/traces", "a c", "gzip"},
		[]string{request.URL.Path, request.Header.Get("Tenant"), request.Header.Get("Content-Encoding")})
}

func TestPrivateAuthority(t *testing.T) {
	var requests atomic.Int64
	receiver := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	t.Cleanup(receiver.Close)
	file := filepath.Join(t.TempDir(), "ca.pem")
	require.NoError(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: receiver.Certificate().Raw}), 0o600))
	t.Setenv("OTEL_EXPORTER_OTLP_CERTIFICATE", file)
	tracer, _, _ := start(t, config(receiver.URL))
	endSpans(tracer, 1)
	shutdown(t, tracer, patience)
	require.EqualValues(t, 1, requests.Load())

	_, err := telemetry.NewTracer(config("http://127.0.0.1:1"), nil, nil)
	require.ErrorContains(t, err, "TLS", "the spans would be sent without it")
}

func TestSampling(t *testing.T) {
	parent := func(flags trace.TraceFlags) trace.SpanContext {
		return trace.NewSpanContext(trace.SpanContextConfig{
			TraceID: trace.TraceID{1}, SpanID: trace.SpanID{2}, TraceFlags: flags, Remote: true,
		})
	}
	receiver := otlp.New(t)
	none := config(receiver.URL)
	none.SampleRatio = 0
	tracer, _, _ := start(t, none)
	require.Nil(t, tracer.Start(trace.SpanContext{}, "publish", trace.SpanKindServer), "the ratio is 0")
	require.Nil(t, tracer.Start(parent(0), "publish", trace.SpanKindServer), "the parent is not sampled")
	span := tracer.Start(parent(trace.FlagsSampled), "publish", trace.SpanKindServer)
	require.NotNil(t, span, "the parent is sampled")
	require.Equal(t, trace.TraceID{1}.String(), span.TraceID())
	span.End()
	got := receiver.Await(1, "it", otlp.Named("publish", span.TraceID()))[0]
	require.Equal(t, []string{trace.SpanID{2}.String(), "SPAN_KIND_SERVER"}, []string{got.ParentID, got.Kind.String()})

	all, _, _ := start(t, config(receiver.URL))
	require.Nil(t, all.Start(parent(0), "publish", trace.SpanKindServer), "the parent's decision takes precedence")
	require.NotNil(t, all.Start(trace.SpanContext{}, "publish", trace.SpanKindServer))
}

func TestSampleRatio(t *testing.T) {
	cfg := config(otlp.New(t).URL)
	cfg.SampleRatio, cfg.MaxPerSecond = 0.25, 2000
	tracer, _, _ := start(t, cfg)
	sampled := 0
	for range 2000 {
		if tracer.StartLinked(nil, "publish", trace.SpanKindServer) != nil {
			sampled++
		}
	}
	require.InDelta(t, 500, sampled, 200) // ten standard deviations
}

func TestMaxPerSecond(t *testing.T) {
	cfg := config(otlp.New(t).URL)
	cfg.MaxPerSecond = 5
	synctest.Test(t, func(t *testing.T) {
		tracer, registry, _ := start(t, cfg)
		parent := &hub.Trace{TraceID: [16]byte{1}, SpanID: [8]byte{1}}
		client := trace.NewSpanContext(trace.SpanContextConfig{
			TraceID: parent.TraceID, SpanID: parent.SpanID, TraceFlags: trace.FlagsSampled,
		})
		for name, begin := range map[string]func() *telemetry.Span{
			"new":         func() *telemetry.Span { return tracer.StartLinked(nil, "publish", trace.SpanKindServer) },
			"late":        func() *telemetry.Span { return tracer.Within(parent, "late", trace.SpanKindServer) },
			"of a client": func() *telemetry.Span { return tracer.Start(client, "publish", trace.SpanKindServer) },
		} {
			for i := range 7 {
				require.Equal(t, i < 5, begin() != nil, name)
				// Other spans of the same trace don't count.
				require.NotNil(t, tracer.Child(parent, "forward", trace.SpanKindProducer))
				require.NotNil(t, tracer.Continue(parent, "deliver", trace.SpanKindConsumer))
			}
			time.Sleep(time.Second)
		}
		require.InDelta(t, 3*2, counter(t, registry, "starling_tracing_limited_total", ""), 0)
	})
}

func TestShutdownSendsQueuedSpans(t *testing.T) {
	receiver := otlp.New(t)
	t.Setenv("OTEL_EXPORTER_OTLP_TIMEOUT", "soon") // is ignored
	tracer, err := telemetry.NewTracer(config(receiver.URL+"/otlp/v1/traces/"), nil, nil)
	require.NoError(t, err)
	tracer.StartLinked(nil, "publish", trace.SpanKindServer).End()
	shutdown(t, tracer, patience)
	require.Len(t, receiver.Spans(), 1)
	require.Equal(t, "/otlp/v1/traces", receiver.Requests()[0].URL.Path)
}

func TestExemplars(t *testing.T) {
	registry := prometheus.NewRegistry()
	latency := telemetry.NewLatency(registry, "latency", "How long it takes.")
	r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
	for _, want := range []string{"", strings.Repeat("0a", 16)} {
		if want != "" {
			r.Header.Set("Traceparent", "00-"+want+"-0b0b0b0b0b0b0b0b-01")
		}
		id := telemetry.IncomingID(trace.ContextWithSpanContext(t.Context(), telemetry.Incoming(r)))
		require.Equal(t, want, id)
		telemetry.Observe(latency, 0.3, id)
	}
	telemetry.Observe(latency, 0.3, "") // keeps the exemplar
	telemetry.Observe(prometheus.ObserverFunc(latency.Observe), 0.3, "unsupported")
	families, err := registry.Gather()
	require.NoError(t, err)
	histogram := families[0].GetMetric()[0].GetHistogram()
	require.EqualValues(t, 4, histogram.GetSampleCount())
	require.InDelta(t, 4*0.3, histogram.GetSampleSum(), 1e-9)
	require.Equal(t, "How long it takes.", families[0].GetHelp())
	require.Equal(t, strings.Repeat("0a", 16), histogram.GetBucket()[12].GetExemplar().GetLabel()[0].GetValue())
}

// overflowing returns a tracer with a full queue. Its receiver hangs until release is called.
func overflowing(t *testing.T) (tracer *telemetry.Tracer, registry *prometheus.Registry, release func()) {
	t.Helper()
	released, release := context.WithCancel(t.Context())
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-released.Done()
	}))
	t.Cleanup(receiver.Close)
	t.Setenv("OTEL_EXPORTER_OTLP_TIMEOUT", "0")
	tracer, registry, _ = start(t, config(receiver.URL))
	endSpans(tracer, 2*queueSize)
	require.InDelta(t, queueSize, counter(t, registry, "starling_tracing_spans_dropped_total", "queue"), 0)
	return tracer, registry, release
}

const queueSize = 2048

func endSpans(tracer *telemetry.Tracer, spans int) {
	for range spans {
		tracer.Continue(&hub.Trace{TraceID: [16]byte{1}, SpanID: [8]byte{1}}, "deliver", trace.SpanKindConsumer).End()
	}
}

// Spans that were sent or dropped make room for others.
func TestQueueIsNeverUsedUp(t *testing.T) {
	tracer, registry, release := overflowing(t)
	release()
	sent := func() float64 { return counter(t, registry, "starling_tracing_spans_sent_total", "") }
	require.Eventually(t, func() bool { return sent() == queueSize }, patience, time.Millisecond)
	endSpans(tracer, 1)
	shutdown(t, tracer, patience)
	require.InDelta(t, queueSize+1, sent(), 0)
}

func TestShutdownDropsSpansForAHangingReceiver(t *testing.T) {
	tracer, registry, _ := overflowing(t)
	shutdown(t, tracer, time.Millisecond)
	require.Eventually(t, func() bool {
		return counter(t, registry, "starling_tracing_spans_dropped_total", "send") == queueSize
	}, patience, time.Millisecond)
}

func TestFailuresAreLoggedOnce(t *testing.T) {
	receiver := otlp.New(t)
	receiver.Answer(http.StatusUnauthorized)
	cfg := config(receiver.URL)
	cfg.Headers = "x-09=2, authorization = Bearer%20s3cret\n"
	tracer, registry, log := start(t, cfg)
	failures := func() float64 { return counter(t, registry, "starling_tracing_send_failures_total", "") }
	for n := range 3 {
		tracer.StartLinked(nil, "publish", trace.SpanKindServer).End()
		require.Eventually(t, func() bool { return failures() > float64(n) }, patience, time.Millisecond)
	}
	require.Equal(t, 1, strings.Count(log.String(), "sending traces failed"), "%s", log)
	require.Contains(t, log.String(), "endpoint="+receiver.URL+` dropped=1 error=`)
	require.Contains(t, log.String(), "401 Unauthorized")
	require.NotContains(t, log.String(), "works again")
	receiver.Answer(http.StatusOK)
	tracer.StartLinked(nil, "publish", trace.SpanKindServer).End()
	require.Eventually(t, func() bool { return strings.Contains(log.String(), "sending traces works again") }, patience,
		time.Millisecond)
	require.Equal(t, "Bearer s3cret", receiver.Requests()[0].Header.Get("Authorization"))
	require.NotContains(t, log.String(), "s3cret")
}

func TestEndpointIsChecked(t *testing.T) {
	for _, good := range []string{"http://tempo:4318", "https://otlp.example.com/otlp", "http://[::1]:4318/", "http://tempo:4318/v1/traces"} {
		tracer, err := telemetry.NewTracer(config(good), nil, nil)
		require.NoError(t, err, good)
		tracer.Shutdown(t.Context())
		t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "a")
		_, err = telemetry.NewTracer(config(good), nil, nil)
		require.ErrorContains(t, err, "OTEL_RESOURCE_ATTRIBUTES")
		t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "")
	}
	for bad, want := range map[string]string{
		"tempo:4318":                    "http:// or https://",
		"grpc://tempo:4317":             "http:// or https://",
		"http://":                       "a host",
		"http://u:s3cret@tempo:4318":    "headersSecretRef",
		"http://tempo:4318/?key=s3cret": "such as http://",
		"http://tempo:port":             "such as http://",
		"http://tempo:4318/#s3cret":     "such as http://",
		"http://tempo:4318?":            "such as http://",
	} {
		_, err := telemetry.NewTracer(config(bad), nil, nil)
		require.ErrorContains(t, err, want, bad)
		require.NotContains(t, err.Error(), "s3cret")
	}
}

// OpenTelemetry would log invalid headers.
func TestInvalidHeadersAreNotQuoted(t *testing.T) {
	for _, bad := range []string{"s3cret", "authorization=Bearer%2s3cret", "bad name=s3cret", "a{b=s3cret", "=s3cret", "a=b,s3cret"} {
		cfg := config("http://127.0.0.1:1")
		cfg.Headers = bad
		_, err := telemetry.NewTracer(cfg, nil, nil)
		require.ErrorContains(t, err, "headers: must be NAME=VALUE", bad)
		require.NotContains(t, err.Error(), "s3cret")

		t.Setenv("OTEL_EXPORTER_OTLP_HEADERS", bad)
		_, err = telemetry.NewTracer(config("http://127.0.0.1:1"), nil, nil)
		require.ErrorContains(t, err, "OTEL_EXPORTER_OTLP_HEADERS", bad)
		require.NotContains(t, err.Error(), "s3cret")
		t.Setenv("OTEL_EXPORTER_OTLP_HEADERS", "")
	}
	t.Setenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://u:s3cret%@127.0.0.1:1")
	_, err := telemetry.NewTracer(config("http://127.0.0.1:1"), nil, nil)
	require.ErrorContains(t, err, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT")
	require.NotContains(t, err.Error(), "s3cret")
}

func TestRetryAfterIsHonored(t *testing.T) {
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "3600")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	t.Cleanup(receiver.Close)
	tracer, _, log := start(t, config(receiver.URL))
	endSpans(tracer, 1)
	// The spans are dropped at once, because an hour is longer than all retries may take.
	require.Eventually(t, func() bool { return strings.Contains(log.String(), "max retry time would elapse") }, patience,
		time.Millisecond)
}
