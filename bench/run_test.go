package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/bench/dialect"
	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// asLoader is the environment variable that turns the test binary into a load generator.
const asLoader = "STARLING_TEST_LOADER"

func TestMain(m *testing.M) {
	if os.Getenv(asLoader) == "" {
		if err := os.Setenv(asLoader, "yes"); err != nil {
			panic(err)
		}
		os.Exit(m.Run())
	}
	dialects := map[string]dialect.Dialect{"starling": dialect.Starling{}, "app": dialect.NewStarlingApp()}
	if err := load.Serve(os.Stdin, os.Stdout, dialects); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func measure(t *testing.T, handler http.Handler, s Scenario, loaders int) *Report {
	t.Helper()
	server := httptest.NewServer(handler)
	defer server.Close()
	protocol := "starling"
	if s.App {
		protocol = "app"
	}
	report, err := Run(t.Context(), Options{
		Scenario: s, Loader: []string{os.Args[0]}, Loaders: loaders,
		WarmUp: 50 * time.Millisecond, Duration: 300 * time.Millisecond,
		Server: Server{
			Name: "test", Dialect: protocol, PIDs: []int{os.Getpid()},
			Addresses: []string{"ws" + strings.TrimPrefix(server.URL, "http")},
		},
		Progress: func(line string) { t.Log(line) },
	})
	require.NoError(t, err)
	return report
}

func newGateway(t *testing.T) http.Handler {
	t.Helper()
	return gatewaytest.Start(t, func(cfg *gateway.Config, opts *gateway.Options) {
		cfg.History.Rules = []settings.HistoryRule{
			{Channels: []string{"*"}, Messages: new(30), Seconds: new(60), Bytes: new(1 << 20)},
		}
		opts.Logger = nil
	}).Handler()
}

func TestScenarios(t *testing.T) {
	t.Parallel()
	for _, s := range []Scenario{
		Fanout(20, 2, 1, 100, 200),
		Rooms(10, 4, 20, 100, 200),
		Idle(20, 5, time.Millisecond, false),
		JoinStorm(20, 5, 4, 0),
		JoinStorm(20, 5, 4, 200),
		ReconnectStorm(20, 5, 50*time.Millisecond),
		Mesh(10, 2, 100, 200),
	} {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			report := measure(t, newGateway(t), s, 2)
			require.Empty(t, report.Faults)
			require.Equal(t, s.Connections(), report.Connections)
			require.NotNil(t, report.Opening.Latency)
			if s.Pacing != nil {
				require.Zero(t, report.Traffic.Missing)
				// Count what was due during the measurement. On a busy machine, it may arrive after
				// the end.
				require.Positive(t, report.Traffic.Expected)
				require.NotNil(t, report.Traffic.Latency)
				require.Positive(t, report.Traffic.Latency.Count)
			}
			var table bytes.Buffer
			require.NoError(t, WriteTable(&table, report))
			require.Contains(t, table.String(), s.Name+" on test")
		})
	}
}

func TestJoinsAndPresence(t *testing.T) {
	t.Parallel()
	report := measure(t, newGateway(t), Joins(10, 50), 2)
	require.Empty(t, report.Faults)
	require.EqualValues(t, 18, report.Traffic.Expected)
	require.Positive(t, report.Traffic.Latency.Count)

	presence := Presence(100, 20, 10)
	presence.Settle = time.Millisecond
	report = measure(t, newGateway(t), presence, 1)
	require.Empty(t, report.Faults)
	require.NotNil(t, report.Probe)
}

func TestRecovery(t *testing.T) {
	t.Parallel()
	report := measure(t, newGateway(t), Recovery(20, 30, 200), 2)
	require.Empty(t, report.Faults)
	require.Equal(t, 20, report.Connections)

	tooMany := Recovery(20, 31, 200) // the gateway keeps 30 messages
	tooMany.Storm.Timeout = int64(500 * time.Millisecond)
	report = measure(t, newGateway(t), tooMany, 2)
	require.Equal(t, 20, report.NotOpened)
	require.Contains(t, report.Faults, "620 of 620 deliveries are missing")
}

// A faultyServer implements just enough of the protocol to break guarantees.
type faultyServer struct {
	mu    sync.Mutex
	conns []*websocket.Conn
	// relay handles the nth message.
	relay func(s *faultyServer, n int, event []byte)
	n     int
}

func (s *faultyServer) send(msg []byte) {
	for _, c := range s.conns {
		_ = c.WriteMessage(websocket.TextMessage, msg)
	}
}

func (s *faultyServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	conn, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
	if err != nil {
		return
	}
	defer conn.Close()
	s.mu.Lock()
	_ = conn.WriteMessage(websocket.TextMessage, []byte(`{"type":"welcome"}`))
	s.mu.Unlock()
	for {
		_, msg, err := conn.ReadMessage()
		if err != nil {
			return
		}
		var request struct{ Type string }
		_ = json.Unmarshal(msg, &request)
		s.mu.Lock()
		switch {
		case request.Type == "publish":
			s.n++
			s.relay(s, s.n, bytes.Replace(msg, []byte(`"type":"publish"`), []byte(`"type":"bench"`), 1))
		case strings.HasPrefix(r.URL.Query().Get("member"), "subscriber"):
			s.conns = append(s.conns, conn)
			fallthrough
		default:
			_ = conn.WriteMessage(websocket.TextMessage, []byte(`{"type":"reply"}`))
		}
		s.mu.Unlock()
	}
}

func TestBrokenGuaranteesAreReported(t *testing.T) {
	t.Parallel()
	var held []byte
	for name, test := range map[string]struct {
		relay func(*faultyServer, int, []byte)
		want  string
	}{
		"loss": {func(s *faultyServer, n int, event []byte) {
			if n%5 != 0 {
				s.send(event)
			}
		}, "deliveries are missing"},
		"twice": {func(s *faultyServer, n int, event []byte) {
			s.send(event)
			if n == 3 {
				s.send(event)
			}
		}, "5 duplicate deliveries"},
		"order": {func(s *faultyServer, n int, event []byte) {
			if n == 3 {
				held = event
				return
			}
			s.send(event)
			if n == 4 {
				s.send(held)
			}
		}, "5 deliveries out of order"},
		"gap": {func(s *faultyServer, n int, event []byte) {
			s.send(event)
			if n == 3 {
				s.send([]byte(`{"type":"gap","payload":{}}`))
			}
		}, "5 gap events"},
		"error": {func(s *faultyServer, n int, event []byte) {
			s.send(event)
			if n == 3 {
				s.send([]byte(`{"type":"error","payload":{"code":"forbidden"}}`))
			}
		}, `5 requests rejected, the first with {"type":"error"`},
		"slow": {func(s *faultyServer, n int, event []byte) {
			s.send(event)
			if n == 3 {
				_ = s.conns[0].WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(4008, ""))
				_ = s.conns[0].Close()
			}
		}, "connections closed by the server: 1 x 4008"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			report := measure(t, &faultyServer{relay: test.relay}, Fanout(5, 1, 0, 100, 200), 1)
			require.Contains(t, strings.Join(report.Faults, "\n"), test.want)
		})
	}
}

func TestRunErrors(t *testing.T) {
	good := Options{
		Loaders: 1, Loader: []string{os.Args[0]}, Duration: time.Second, Scenario: Fanout(1, 1, 0, 1, 200),
		Server: Server{Addresses: []string{"ws://127.0.0.1:1"}, Dialect: "starling"},
	}
	for want, edit := range map[string]func(*Options){
		"no server address":      func(o *Options) { o.Server.Addresses = nil },
		"0 load generators":      func(o *Options) { o.Loaders = 0 },
		"not 0s and 0s":          func(o *Options) { o.Duration = 0 },
		"must be ws://host:port": func(o *Options) { o.Server.Addresses = []string{"127.0.0.1:8080"} },
		"starting a load":        func(o *Options) { o.Loader = []string{"/no/such/program"} },
		"no connection could be": func(o *Options) { o.Scenario.Opening = load.Opening{Timeout: 1} },
	} {
		t.Run(want, func(t *testing.T) {
			opts := good
			edit(&opts)
			_, err := Run(t.Context(), opts)
			require.ErrorContains(t, err, want)
		})
	}
}

func TestSources(t *testing.T) {
	require.Empty(t, sources([]string{"ws://127.0.0.1:1"}, 100))
	require.Empty(t, sources([]string{"ws://chat.example:1"}, 1_000_000))
	require.LessOrEqual(t, len(sources([]string{"ws://127.0.0.1:1"}, 50_000)), 5)
}
