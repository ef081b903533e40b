package telemetry

import (
	"compress/gzip"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

func upload(t *testing.T, u *uploader) error {
	t.Helper()
	return u.UploadTraces(t.Context(), []*tracepb.ResourceSpans{{SchemaUrl: "schema"}})
}

// serveUploads stores the requests to the server, and the first resource's schema.
func serveUploads(t *testing.T, requests *[]*http.Request) http.HandlerFunc {
	return func(_ http.ResponseWriter, r *http.Request) {
		body := io.Reader(r.Body)
		if r.Header.Get("Content-Encoding") == "gzip" {
			z, err := gzip.NewReader(r.Body)
			if err != nil {
				t.Error(err)
				return
			}
			body = z
		}
		encoded, err := io.ReadAll(body)
		var export collector.ExportTraceServiceRequest
		if err = errors.Join(err, proto.Unmarshal(encoded, &export)); err != nil || len(export.GetResourceSpans()) != 1 {
			t.Error("invalid request", err)
		}
		if r.Header.Get("Content-Type") != protobuf || !strings.HasPrefix(r.UserAgent(), "OTel OTLP Exporter Go/") {
			t.Error("invalid headers", r.Header)
		}
		*requests = append(*requests, r)
	}
}

func TestUploadVariables(t *testing.T) {
	const all, traces = "OTEL_EXPORTER_OTLP_", "OTEL_EXPORTER_OTLP_TRACES_"
	tests := map[string]struct {
		env     map[string]string
		headers map[string]string
		tenant  string
		gzip    bool
		timeout time.Duration
		ignored string
	}{
		"defaults": {timeout: 10 * time.Second},
		"general": {
			env:    map[string]string{all + "HEADERS": "tenant=a%20b", all + "COMPRESSION": "gzip", all + "TIMEOUT": " 2500 "},
			tenant: "a b", gzip: true, timeout: 2500 * time.Millisecond,
		},
		"traces take precedence": {
			env: map[string]string{
				all + "HEADERS": "tenant=a", all + "COMPRESSION": "gzip", all + "TIMEOUT": "1",
				traces + "HEADERS": "tenant=b", traces + "COMPRESSION": "none", traces + "TIMEOUT": "9000",
			},
			tenant: "b", timeout: 9 * time.Second,
		},
		"the configuration takes precedence": {
			env:     map[string]string{traces + "HEADERS": "tenant=b", traces + "ENDPOINT": "http://127.0.0.1:1"},
			headers: map[string]string{"tenant": "c"}, tenant: "c", timeout: 10 * time.Second,
		},
		"invalid": {
			env:     map[string]string{all + "TIMEOUT": "3000", traces + "TIMEOUT": "10s"},
			timeout: 3 * time.Second, ignored: traces + "TIMEOUT",
		},
		"no roots": {
			env: map[string]string{all + "CERTIFICATE": os.DevNull}, timeout: 10 * time.Second, ignored: "no certificates in",
		},
		"missing roots": {
			env: map[string]string{all + "CERTIFICATE": "a"}, timeout: 10 * time.Second, ignored: "open a",
		},
		"no key": {
			env: map[string]string{all + "CLIENT_CERTIFICATE": "a"}, timeout: 10 * time.Second, ignored: all + "CLIENT_CERTIFICATE",
		},
		"no certificate": {
			env: map[string]string{all + "CLIENT_KEY": "a"}, timeout: 10 * time.Second, ignored: all + "CLIENT_CERTIFICATE",
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			var requests []*http.Request
			server := httptest.NewServer(serveUploads(t, &requests))
			defer server.Close()
			for name, value := range tt.env {
				t.Setenv(name, value)
			}
			var log strings.Builder
			u, err := newUploader(server.URL, tt.headers, slog.New(slog.NewTextHandler(&log, nil)))
			require.NoError(t, err)
			require.Equal(t, tt.timeout, u.client.Timeout)
			require.Contains(t, log.String(), tt.ignored)
			require.Equal(t, tt.ignored == "", log.String() == "", log.String())
			u.client.Timeout = 0 // this test never fails because the machine is slow
			require.NoError(t, upload(t, u))
			require.NoError(t, u.Stop(t.Context()))
			require.Len(t, requests, 1)
			require.Equal(t, tt.tenant, requests[0].Header.Get("Tenant"))
			require.Equal(t, tt.gzip, requests[0].Header.Get("Content-Encoding") == "gzip")
		})
	}
}

func TestUploadCertificates(t *testing.T) {
	var requests []*http.Request
	server := httptest.NewUnstartedServer(serveUploads(t, &requests))
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert, MinVersion: tls.VersionTLS12}
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, 0)
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	dir := t.TempDir()
	write := func(name, kind string, der []byte) string {
		file := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
		return file
	}
	pair := server.TLS.Certificates[0]
	der, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	require.NoError(t, err)
	cert, key := write("cert", "CERTIFICATE", pair.Certificate[0]), write("key", "PRIVATE KEY", der)

	send := func() error {
		u, err := newUploader(server.URL, nil, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		u.client.Timeout = 0
		defer func() { require.NoError(t, u.Stop(t.Context())) }()
		return upload(t, u)
	}
	require.ErrorContains(t, send(), "unknown authority")
	t.Setenv("OTEL_EXPORTER_OTLP_CERTIFICATE", key)
	require.ErrorContains(t, send(), "unknown authority", "the file has no certificate")
	t.Setenv("OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE", cert)
	require.Error(t, send(), "the server requires a certificate")
	t.Setenv("OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", cert)
	t.Setenv("OTEL_EXPORTER_OTLP_CLIENT_KEY", key)
	require.NoError(t, send())
	require.Len(t, requests, 1)
	require.Equal(t, 2, requests[0].ProtoMajor)

	for _, unset := range []string{"CLIENT_CERTIFICATE", "TRACES_CERTIFICATE"} {
		t.Setenv("OTEL_EXPORTER_OTLP_"+unset, "")
		_, err = newUploader("http://127.0.0.1:1", nil, slog.New(slog.DiscardHandler))
		require.ErrorContains(t, err, "https://")
		t.Setenv("OTEL_EXPORTER_OTLP_"+unset, cert)
	}
}

// A transport responds without a network.
type transport func() (*httptest.ResponseRecorder, error)

func (f transport) RoundTrip(*http.Request) (*http.Response, error) {
	response, err := f()
	if err != nil {
		return nil, err
	}
	return response.Result(), nil
}

func respond(status int, header, value, body string) transport {
	return func() (*httptest.ResponseRecorder, error) {
		r := httptest.NewRecorder()
		r.Header().Set(header, value)
		r.WriteHeader(status)
		_, err := r.WriteString(body)
		return r, err
	}
}

func TestUploadRetries(t *testing.T) {
	partial := func(rejected int64, message string) string {
		b, err := proto.Marshal(&collector.ExportTraceServiceResponse{PartialSuccess: &collector.ExportTracePartialSuccess{
			RejectedSpans: rejected, ErrorMessage: message,
		}})
		require.NoError(t, err)
		return "\x2a\x02\x0a\x7f" + string(b) + "\x2a\x01x" // between unknown fields
	}
	fail := func(err error) transport {
		return func() (*httptest.ResponseRecorder, error) { return nil, err }
	}
	ok := respond(200, "Content-Type", protobuf, partial(0, ""))
	tests := map[string]struct {
		responses []transport
		min, max  time.Duration
		err       string
	}{
		"accepted":      {responses: []transport{ok}},
		"202":           {responses: []transport{respond(202, "Content-Type", "text/plain", partial(7, ""))}},
		"some rejected": {responses: []transport{respond(200, "Content-Type", protobuf, partial(7, "too old"))}, err: "rejected 7 spans: too old"},
		"all rejected":  {responses: []transport{respond(200, "Content-Type", protobuf, partial(7, ""))}, err: "rejected 7 spans"},
		"with a hint":   {responses: []transport{respond(200, "Content-Type", protobuf, partial(0, "use gzip"))}, err: "use gzip"},
		"truncated":     {responses: []transport{respond(200, "Content-Type", protobuf, partial(7, "too old")[:9])}},
		"newer format":  {responses: []transport{respond(200, "Content-Type", protobuf, "\x0a\x02\x28\x07")}},
		"garbage":       {responses: []transport{respond(200, "Content-Type", protobuf, "\xff")}},
		"too large":     {responses: []transport{respond(200, "", "", strings.Repeat("x", 4<<20+1))}, err: "too large"},
		"bad request":   {responses: []transport{respond(400, "Retry-After", "1", "no spans\n")}, err: "400 Bad Request: no spans"},
		"refused":       {responses: []transport{fail(errors.New("connection refused"))}, err: "connection refused"},
		"busy twice": {
			responses: []transport{respond(503, "", "", ""), respond(429, "", "", ""), ok},
			min:       7500 * time.Millisecond, max: 22500 * time.Millisecond,
		},
		"timeout":     {responses: []transport{fail(os.ErrDeadlineExceeded), ok}, min: 2500 * time.Millisecond, max: 7500 * time.Millisecond},
		"Retry-After": {responses: []transport{respond(502, "Retry-After", "20", ""), ok}, min: 20 * time.Second, max: 20 * time.Second},
		"a long Retry-After": {
			responses: []transport{respond(504, "Retry-After", "99999999999999999999", "maintenance")}, err: "maintenance",
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				begin, requests := time.Now(), 0
				u, err := newUploader("http://tempo:4318", nil, slog.New(slog.DiscardHandler))
				require.NoError(t, err)
				u.client.Transport = transport(func() (*httptest.ResponseRecorder, error) {
					requests++
					return tt.responses[requests-1]()
				})
				if err = upload(t, u); tt.err == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, tt.err)
				}
				require.Len(t, tt.responses, requests)
				require.GreaterOrEqual(t, time.Since(begin), tt.min)
				require.LessOrEqual(t, time.Since(begin), tt.max)
			})
		})
	}
}

func TestUploadGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		u, err := newUploader("http://tempo:4318", nil, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		u.client.Transport = respond(503, "", "", "overloaded")
		require.ErrorContains(t, upload(t, u), "overloaded")
		require.LessOrEqual(t, time.Since(begin), maxUpload)
		first := time.Since(begin)
		require.Greater(t, first, firstRetry)
		require.Error(t, upload(t, u))
		require.NotEqual(t, 2*first, time.Since(begin), "gateways do not retry all at once")

		begin = time.Now()
		ctx, cancel := context.WithCancel(t.Context())
		defer time.AfterFunc(time.Second, cancel).Stop()
		require.ErrorContains(t, u.UploadTraces(ctx, nil), "overloaded", "it must not hide the cause")
		require.Equal(t, time.Second, time.Since(begin))
	})
}

func TestContinuingFailuresAreLoggedEveryMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u, err := newUploader("http://tempo:4318", nil, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		u.client.Transport = respond(400, "", "", "no")
		var log strings.Builder
		e := newExporter(otlptrace.NewUnstarted(u), "", slog.New(slog.NewTextHandler(&log, nil)), newTracerMetrics(nil))
		for range 121 {
			require.NoError(t, e.ExportSpans(t.Context(), tracetest.SpanStubs{{}}.Snapshots()))
			time.Sleep(time.Second)
		}
		require.Equal(t, 3, strings.Count(log.String(), "sending traces failed"))
		for _, status := range []int{200, 400} {
			u.client.Transport = respond(status, "", "", "")
			require.NoError(t, e.ExportSpans(t.Context(), tracetest.SpanStubs{{}}.Snapshots()))
		}
		require.Equal(t, 4, strings.Count(log.String(), "sending traces failed"), "a new failure is logged at once")
	})
}
