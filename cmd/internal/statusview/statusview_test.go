package statusview

import (
	"bytes"
	"context"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/overview"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func step(in, out, p99 float64) *overview.Step {
	s := &overview.Step{At: 1_795_000_000, Seconds: 5, In: in, Out: out}
	if p99 > 0 {
		s.P99Ms = &p99
	}
	return s
}

func peer(node, boot string) overview.Peer {
	return overview.Peer{
		Node: node, Boot: boot, State: "live", InStep: true, LinkedIn: true, LinkedOut: true, HeardMs: 120,
	}
}

// troubled returns a cluster that shows every kind of problem.
func troubled() *overview.Overview {
	started := time.Date(2026, 11, 25, 20, 0, 0, 0, time.UTC)
	o := &overview.Overview{
		Cluster: "chat", Answered: "chat-gateway-1", At: started.Add(75 * time.Hour),
		Gateways: []overview.Gateway{
			{
				Node: "chat-gateway-1", Boot: "00000000000000a1", Version: "v0.2.0", Cluster: "chat",
				Ready: true, StartedAt: started,
				Drain:       overview.Drain{Phase: "serving", Connections: 12_345},
				Connections: 12_345, MaxConnections: 20_000, Channels: 1_204, LocalChannels: 900, Members: 15_002,
				Peers:   []overview.Peer{peer("chat-gateway-2", "00000000000000a2")},
				Figures: step(120.4, 48_211, 1.83),
				Stored: &overview.Stored{
					Messages: 84_210, Bytes: 17_400_000, MaxBytes: 64 << 20,
					Archive: &overview.Archive{
						BehindSeconds: 200, FailingSeconds: 210, Reason: "denied",
						Error: `preparing the database: password authentication failed for user "chat" (28P01)`,
					},
				},
				Webhooks: []overview.Webhook{
					{Name: "shop.example", Since: started.Add(74 * time.Hour), Error: "endpoint returned 503 Service Unavailable"},
				},
				Checks:    &overview.Checks{Name: "app.example", Kind: "access", FailingSeconds: 45, Error: "no answer within 2s"},
				SlowTotal: 1, Slow: []overview.Slow{
					{Conn: "c-1", Member: "ann", Address: "10.1.2.3", QueuedBytes: 70_000, BehindMs: 1200},
				},
			},
			{
				Node: "chat-gateway-2", Boot: "00000000000000a2", Version: "v0.2.0", Cluster: "chat",
				StartedAt: started.Add(74 * time.Hour),
				Reason:    "draining", Draining: true,
				Drain: overview.Drain{
					Phase: "moving", Reason: "new kernel",
					Connections: 310, AtStart: 4_000, Moved: 3_690, WindowSeconds: 30,
				},
				Connections: 310, MaxConnections: 20_000, Channels: 1_204, Members: 15_002,
				Peers: []overview.Peer{
					peer("chat-gateway-1", "00000000000000a1"), peer("chat-gateway-4", "00000000000000a4"),
				},
				Figures: step(0.25, 3.5, 0.4),
			},
			{
				Node: "chat-gateway-3\x1b[2J", Boot: "00000000000000a3", Version: "v0.1.0", Cluster: "chat",
				StartedAt: started.Add(75*time.Hour - 3*time.Second), Reason: "waiting for chat-gateway-1",
				Drain: overview.Drain{Phase: "serving"}, MaxConnections: 20_000, Peers: []overview.Peer{},
			},
		},
		Missing: []overview.Missing{{Node: "chat-gateway-4", Boot: "00000000000000a4", Reason: "no answer within 2 s"}},
	}
	o.Complete()
	return o
}

func TestFormats(t *testing.T) {
	healthy := troubled()
	healthy.Gateways, healthy.Missing = healthy.Gateways[:1], nil
	healthy.Gateways[0].Peers, healthy.Gateways[0].SlowTotal, healthy.Gateways[0].Slow = nil, 0, nil
	healthy.Gateways[0].Stored, healthy.Gateways[0].Webhooks = &overview.Stored{Complete: true, MaxBytes: 64 << 20}, nil
	healthy.Gateways[0].Reason, healthy.Gateways[0].Checks = "in sync", nil
	for name, test := range map[string]struct {
		format  Format
		cluster *overview.Overview
	}{
		"table.txt":   {FormatTable, troubled()},
		"wide.txt":    {FormatWide, troubled()},
		"status.json": {FormatJSON, troubled()},
		"status.yaml": {FormatYAML, troubled()},
		"alone.txt":   {FormatTable, healthy},
	} {
		t.Run(name, func(t *testing.T) {
			var out bytes.Buffer
			require.NoError(t, Write(&out, test.format, test.cluster))
			path := filepath.Join("testdata", name)
			if *update {
				require.NoError(t, os.MkdirAll("testdata", 0o750))
				require.NoError(t, os.WriteFile(path, out.Bytes(), 0o600))
				return
			}
			want, err := os.ReadFile(path)
			require.NoError(t, err)
			require.Equal(t, string(want), out.String(), "out of date: go test ./cmd/internal/statusview -update")
		})
	}
}

func TestLinesOmitWhatIsUnknownOrHarmless(t *testing.T) {
	o := &overview.Overview{Cluster: "chat", Gateways: []overview.Gateway{
		{Node: "a", Ready: true, Figures: step(0, 0, 0)}, {Node: "b", Cluster: "chat"},
	}}
	require.Equal(t, []string{
		"Cluster chat: 2 gateways, 1 ready; 0 connections, 0 members in 0 channels",
		"0 messages/s in, 0/s out",
		"",
		"GATEWAY  READY  CONNECTIONS  MEMBERS  CHANNELS  IN/S  OUT/S  P99  DRAIN  VERSION  NOT CONNECTED TO",
		"a        yes              0        0         0     0      0    -  -               -",
		"b        no               0        0         0     -      -    -  -               -",
	}, Lines(o, false))
	for behind, want := range map[float64]string{0.9: "; database up to date", 1: "; database 1s behind"} {
		o.Gateways[1].Stored = &overview.Stored{Archive: &overview.Archive{BehindSeconds: behind}}
		lines := Lines(o, false)
		require.Contains(t, lines[2], want)
		require.Len(t, lines, 7, "a starting gateway may lack messages")
	}
	o.Gateways[1].Stored.Archive = &overview.Archive{FailingSeconds: 7, Error: "timeout"}
	require.Contains(t, Lines(o, false), "b has failed to keep messages in the database for 7s: timeout")
	o.Gateways[1].Stored.Archive.Blocked = "a foreign key"
	require.Contains(t, Lines(o, false), "b is blocked in the database: a foreign key")
	o.Gateways[1].Stored.Archive.Shortening = &overview.Shortening{
		Due: time.Unix(0, 0), Messages: 49003, Change: "keep is shortened", Confirm: "UPDATE",
	}
	require.Contains(t, Lines(o, false), "about 49003 messages will be deleted at 1970-01-01T00:00:00Z: keep is shortened. "+
		"To cancel, restore history.rules. To delete them now, run: UPDATE")
}

func TestLinesShowEachFailingDependencyOnce(t *testing.T) {
	o := &overview.Overview{Gateways: []overview.Gateway{
		{
			Node: "a", Stored: &overview.Stored{Archive: &overview.Archive{FailingSeconds: 7, Error: "timeout"}},
			Dependencies: []overview.Dependency{
				{Name: "storage.postgres", FailingSeconds: 7, Error: "timeout"},
				{Name: "queue", FailingSeconds: 180, Error: "refused"},
				{Name: "checks.url", Error: "status 400", Unsure: true},
			},
		},
		{Node: "b", Dependencies: []overview.Dependency{
			{Name: "works"}, {Name: "queue", FailingSeconds: 5, Error: "refused"},
		}},
	}}
	lines := Lines(o, false)
	require.Equal(t, []string{
		"a has failed to keep messages in the database for 7s: timeout",
		"a has failed to use queue for 3m: refused",
		"b has failed to use queue for 5s: refused",
	}, lines[8:])
}

func TestParseFormat(t *testing.T) {
	for _, f := range []Format{FormatTable, FormatWide, FormatJSON, FormatYAML} {
		got, err := ParseFormat(string(f))
		require.NoError(t, err)
		require.Equal(t, f, got)
	}
	_, err := ParseFormat("xml")
	require.EqualError(t, err, `--output is "xml", must be table, wide, json or yaml`)
	got, err := ParseFormat("")
	require.NoError(t, err)
	require.Equal(t, FormatTable, got)
}

func TestNumbers(t *testing.T) {
	for n, want := range map[int]string{
		0: "0", 999: "999", 1000: "1,000", 1234567: "1,234,567", -1000: "-1,000", -100: "-100",
	} {
		require.Equal(t, want, count(n))
	}
	for f, want := range map[float64]string{0: "0", 0.2: "0.2", 9.94: "9.9", 9.95: "10", 1234.5: "1,235"} {
		require.Equal(t, want, rate(f))
	}
	for ms, want := range map[float64]string{
		0.05: "0.05 ms", 0.995: "1.0 ms", 1: "1.0 ms", 9.95: "10 ms", 1500: "1,500 ms", 9950: "10 s",
	} {
		require.Equal(t, want, millis(&ms))
	}
	for d, want := range map[time.Duration]string{
		time.Second: "1s", 119 * time.Second: "119s", 2 * time.Minute: "2m", 2 * time.Hour: "2h", 48 * time.Hour: "2d",
		-time.Second: "-", 0: "0s",
	} {
		require.Equal(t, want, age(d))
	}
}

func TestAddresses(t *testing.T) {
	for _, good := range []string{
		"127.0.0.1:9090", "localhost:9090", "http://[::1]:9090", "https://gateway.example/admin/", "gateway:9090",
	} {
		source, err := NewSource(good, "")
		require.NoError(t, err, good)
		require.Greater(t, source.client.Timeout, 5*time.Second, "a gateway first waits for its peers")
	}
	for _, bad := range []string{"", "ftp://x", "http://", "http://user:secret@x:1", "http://x:1?a=b", "http://x:port"} {
		_, err := NewSource(bad, "")
		require.ErrorContains(t, err, "--address is ", bad)
	}
}

func TestErrors(t *testing.T) {
	respond := func(status int, kind, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", kind)
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(status)
			_, _ = w.Write([]byte(body))
		}
	}
	for name, test := range map[string]struct {
		response http.HandlerFunc
		key      string
		want     string
	}{
		"no key":    {respond(401, "application/problem+json", `{}`), "", "requires a key: use --api-key-file"},
		"wrong key": {respond(401, "application/problem+json", `{}`), "k", "rejected the key"},
		"forbidden": {
			respond(403, "application/problem+json", `{"detail":"local connections only"}`), "",
			"returned 403 Forbidden: local connections only",
		},
		"another API": {
			respond(404, "application/problem+json", `{"detail":"not found"}`), "",
			"is not the admin address of a gateway (/ui/api/overview returned 404 Not Found)",
		},
		"another server": {
			respond(404, "text/html", "<h1>"), "",
			"is not the admin address of a gateway (/ui/api/overview returned 404 Not Found)",
		},
		"login page":   {respond(200, "text/html", "<h1>"), "", "is not the admin address of a gateway"},
		"redirect":     {respond(302, "text/html", ""), "k", "returned 302 Found"},
		"invalid JSON": {respond(200, "application/json", "{"), "", "reading the response from http://127.0.0.1:"},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(test.response)
			defer server.Close()
			source, err := NewSource(server.URL, test.key)
			require.NoError(t, err)
			defer source.Close()
			_, err = source.Overview(t.Context())
			require.ErrorContains(t, err, test.want)
			require.NotContains(t, err.Error(), "\n")
		})
	}
	server := httptest.NewServer(http.NotFoundHandler())
	server.Close()
	source, err := NewSource(server.URL, "")
	require.NoError(t, err)
	_, err = source.Overview(t.Context())
	require.EqualError(t, err,
		"connection refused by "+server.URL+": set --address to the --admin-listen address of a gateway")
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = source.Overview(canceled)
	require.EqualError(t, err, "querying "+server.URL+": context canceled")
}

func TestOverviewSendsTheKeyAndExcludesHistory(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		authorized := r.Header.Get("Authorization") == "Bearer secret"
		if r.URL.Path != "/admin/ui/api/overview" || !authorized || r.URL.Query().Get("since") == "" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"cluster":"chat","gateways":[{"node":"a"}]}`))
	}))
	defer server.Close()
	source, err := NewSource(strings.TrimPrefix(server.URL, "http://")+"/admin", "secret")
	require.NoError(t, err)
	defer source.Close()
	o, err := source.Overview(t.Context())
	require.NoError(t, err)
	require.Equal(t, "a", o.Gateways[0].Node)
}
