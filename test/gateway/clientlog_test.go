package gateway_test

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// A logBook stores log messages.
type logBook struct {
	t  *testing.T
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBook) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *logBook) text() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// lines returns all log lines with this message.
func (l *logBook) lines(message string) []map[string]any {
	var found []map[string]any
	for line := range strings.Lines(l.text()) {
		var fields map[string]any
		require.NoError(l.t, json.Unmarshal([]byte(line), &fields), line)
		if fields[slog.MessageKey] == message {
			delete(fields, slog.TimeKey)
			found = append(found, fields)
		}
	}
	return found
}

// await waits for a message and returns its first line.
func (l *logBook) await(message string) map[string]any {
	l.t.Helper()
	require.Eventually(l.t, func() bool { return len(l.lines(message)) > 0 },
		patience, 5*time.Millisecond, "no line %q", message)
	return l.lines(message)[0]
}

// logged returns an edit for [serve] that stores the log.
func logged(t *testing.T, book *logBook, level slog.Level) func(*gateway.Config, *gateway.Options) {
	book.t = t
	return func(c *gateway.Config, o *gateway.Options) {
		c.Observability.LogLinesPerSecond = new(3)
		o.Logger = slog.New(slog.NewJSONHandler(book, &slog.HandlerOptions{Level: level}))
	}
}

func TestConnectionLogsHaveConnectionAndMember(t *testing.T) {
	var book logBook
	edit := logged(t, &book, slog.LevelInfo)
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		edit(c, o)
		configure(c, "auth.rules=[{channels: [public], allow: [join, presence]}]", "rateLimits.perConnection.badFrames=1")
	})
	p := s.member("ann")
	conn := p.welcome.get(t, "connId")
	p.say(`{"type":"join","payload":{"channel":"private"}}`)
	p.expectError(protocol.CodeForbidden)
	refused := book.await("request refused")
	require.Contains(t, refused["detail"], "permission denied")
	delete(refused, "detail")
	require.Equal(t, map[string]any{
		"level": "INFO", "msg": "request refused", "gateway": "gw-0", "connection": conn, "member": "ann",
		"channel": "private",
		"request": "join", "code": "forbidden",
	}, refused)

	p.say(`no JSON`)
	p.say(`no JSON`)
	bad := book.await("malformed frame")
	require.Equal(t, conn, bad["connection"])
	require.Equal(t, "bad_request", bad["code"])
	closed := book.await("connection closed")
	require.Equal(t, conn, closed["connection"])
	require.Equal(t, "ann", closed["member"])
	require.InDelta(t, 1008, closed["code"], 0)
}

func TestClosingLogsWhatWasSuppressed(t *testing.T) {
	var book logBook
	cluster, use := newCluster()
	log := logged(t, &book, slog.LevelInfo)
	s := serve(t, func(c *gateway.Config, o *gateway.Options) { use(c, o); log(c, o) })
	for range 20 {
		cluster.host.Logger.Info("link broke")
	}
	require.NoError(t, s.Close(t.Context()))
	require.NotEmpty(t, book.lines("similar lines suppressed"))
}

func TestRefusedConnectionLogsAreSampled(t *testing.T) {
	t.Parallel()
	var book logBook
	edit := logged(t, &book, slog.LevelInfo)
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		edit(c, o)
		c.Capacity.Connections = new(1)
	})
	s.member("ann")
	const storm = 50
	for range storm {
		s.refused("member=bob", nil)
	}
	s.refused("", http.Header{"Origin": {"https://evil.example"}})
	line := book.await("connection refused")
	require.Equal(t, "full", line["reason"])
	require.Equal(t, "127.0.0.1", line["address"])
	require.Equal(t, "websocket", line["transport"])
	require.InDelta(t, 503, line["status"], 0)
	suppressed := book.await("similar lines suppressed")
	require.Equal(t, "connection refused", suppressed["line"])
	require.Equal(t, "full", suppressed["reason"])
	require.Less(t, len(book.lines("connection refused")), storm)
	_, metrics := s.get("/metrics")
	require.NotContains(t, metrics, "\nstarling_log_lines_left_out_total 0")
}
