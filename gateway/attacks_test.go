package gateway

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/limits"
)

// attacks returns attacks by clients without a token. Each is repeated until the test ends.
func attacks() map[string]func(address string, ctx context.Context) {
	const upgrade = "GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" +
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
	const large = "GET /v1/openapi.json HTTP/1.1\r\nHost: x\r\n\r\n"
	tiny := strings.Repeat("x:\r\n", 4500)
	channels := strings.Repeat("channel=a&", 1800)
	// hold sends something on many connections and keeps them open.
	hold := func(source int, request string) func(string, context.Context) {
		return func(address string, ctx context.Context) {
			dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(source))}}
			for range 300 {
				conn, err := dialer.DialContext(ctx, "tcp", address)
				if err != nil {
					return
				}
				context.AfterFunc(ctx, func() { _ = conn.Close() })
				_, _ = io.WriteString(conn, request)
			}
			<-ctx.Done()
		}
	}
	// repeat sends one request after another.
	repeat := func(request string) func(string, context.Context) {
		return func(address string, ctx context.Context) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if err != nil {
				return
			}
			defer func() { _ = conn.Close() }()
			response := make([]byte, 4096)
			for ctx.Err() == nil {
				_ = conn.SetDeadline(time.Now().Add(time.Second))
				if _, err := io.WriteString(conn, request); err != nil {
					return
				}
				if _, err := conn.Read(response); err != nil {
					return
				}
			}
		}
	}
	return map[string]func(string, context.Context){
		"idle connections":                  hold(11, ""),
		"idle after a request":              hold(12, "GET /x HTTP/1.1\r\nHost: x\r\n\r\n"),
		"half a header of tiny lines":       hold(13, upgrade+tiny),
		"half a header after a request":     hold(14, "GET /x HTTP/1.1\r\nHost: x\r\n\r\n"+upgrade+tiny),
		"half a header of one long line":    hold(15, upgrade+"X: "+strings.Repeat("x", 15_000)),
		"responses that are not read":       hold(16, strings.Repeat(large, 90)),
		"handshakes without a token":        repeat(upgrade + "\r\n"),
		"handshakes with a forged token":    repeat(upgrade + "Authorization: Bearer a.b.c\r\n\r\n"),
		"event streams with many channels":  repeat("GET /v1/events?" + channels + " HTTP/1.1\r\nHost: x\r\n\r\n"),
		"requests of the API without a key": repeat("GET /v1/channels HTTP/1.1\r\nHost: x\r\n\r\n"),
	}
}

// Under several simultaneous attacks, the gateway still accepts and serves a client with a token,
// and limits the memory that attackers take.
func TestAttackersCannotLockOutClients(t *testing.T) {
	secret := []byte(strings.Repeat("0123456789abcdef", 4))
	cfg := DefaultConfig()
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "key"), secret, 0o600))
	cfg.Secrets = filepath.Dir(folder)
	ref := settings.SecretKeyReference{Name: filepath.Base(folder), Key: "key"}
	cfg.Auth = settings.Auth{
		Type: settings.JWT, JWT: &settings.Tokens{Keys: []settings.TokenKey{{Name: "key", SecretRef: ref}}},
		Rules: []settings.ChannelRule{{Channels: []string{"*"}, Allow: []string{"join", "presence"}}},
	}
	cfg.Capacity.AcceptPerSecond, cfg.Capacity.AcceptQueue = new(20), new(5)
	cfg.Drain.Deregister, cfg.Drain.Window, cfg.Drain.Close = "0s", "0s", "0s"
	g, err := New(cfg, Options{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	const pendingLimit = 8 << 20
	g.pending = limits.NewPending(pendingLimit, func() int { return math.MaxInt }, g.metrics.refuse)

	clients, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	admin, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(t, g.serve(ctx, clients, admin)) })
	defer running.Wait()
	defer stop()
	address := clients.Addr().String()

	before := memoryInUse()
	for _, attack := range attacks() {
		running.Go(func() {
			for ctx.Err() == nil {
				attack(address, ctx)
			}
		})
	}
	full := func() bool { return g.pending.Bytes() > pendingLimit*9/10 }
	require.Eventually(t, full, internalPatience, time.Millisecond, "attackers reach the limit")

	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": "ann", "exp": time.Now().Add(time.Hour).Unix(),
	}).SignedString(secret)
	require.NoError(t, err)
	for i := range 10 {
		conn, answer, err := websocket.DefaultDialer.DialContext(ctx, "ws://"+address+"/ws",
			http.Header{"Authorization": {"Bearer " + token}})
		require.NoError(t, err, "connection %d: %v", i, answer)
		require.NoError(t, conn.SetReadDeadline(time.Now().Add(internalPatience)))
		const join = `{"type":"join","id":1,"payload":{"channel":"r"}}`
		require.NoError(t, conn.WriteMessage(websocket.TextMessage, []byte(join)))
		for _, want := range []string{"welcome", "presence:snapshot", "reply"} {
			_, message, err := conn.ReadMessage()
			require.NoError(t, err)
			require.Contains(t, string(message), want)
		}
		require.NoError(t, conn.Close())
		probe, err := http.Get(fmt.Sprintf("http://%s/healthz", admin.Addr()))
		require.NoError(t, err)
		require.NoError(t, probe.Body.Close())
	}
	require.LessOrEqual(t, memoryInUse()-before, int64(4*pendingLimit))
}

// memoryInUse returns the memory of live objects and stacks.
func memoryInUse() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}
