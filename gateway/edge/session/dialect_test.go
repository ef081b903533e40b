package session

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// A plain dialect has frames like "event m" and requests like "publish m". Its connections are
// named by the client.
type plain struct{}

func frame(format string, args ...any) []byte {
	text := fmt.Sprintf(format, args...)
	return append([]byte{0x81, byte(len(text))}, text...)
}

func (plain) Event(e *hub.Event) []byte        { return frame("event %s", e.Type) }
func (plain) Error(err *protocol.Error) []byte { return frame("error %s", err.Code) }
func (plain) Ping() []byte                     { return frame("ping") }
func (plain) AppID() string                    { return "shop" }

func (plain) Move(string, time.Duration, time.Duration) (frame []byte, closeAfter time.Duration) {
	return nil, time.Second
}

func (plain) CloseNotice(code protocol.CloseCode, reason string) []byte {
	return protocol.CloseFrame(code, "bye: "+reason)
}

func (plain) Identify(r *http.Request) (auth.Identity, error) {
	name := r.URL.Query().Get("member")
	if name == "mallory" {
		return auth.Identity{}, &RefusedError{Code: 4009, Message: "no"}
	}
	return auth.Identity{MemberID: name}, nil
}

func (plain) Open(s *Session) Receiver {
	s.Send(frame("hello %s %s", s.ID(), s.AppID()))
	return plainReceiver{s}
}

type plainReceiver struct{ *Session }

func (plainReceiver) IsRevoked() bool { return false }

func (r plainReceiver) Receive(message []byte) protocol.RequestType {
	verb, event, _ := strings.Cut(string(message), " ")
	if verb != "publish" {
		r.BadFrame(protocol.Errorf(protocol.CodeBadRequest, "unknown"))
		return ""
	}
	_, err := r.Client().Join(actions.Join{Channel: "r", Presence: hub.PresenceNone})
	if err == nil {
		err = r.Publish(actions.Message{Channel: "r", Type: event}, protocol.ExceptNone)
	}
	if err != nil {
		r.LogRefused(err, "r", protocol.Publish)
		r.Send(frame("refused"))
	}
	return protocol.Publish
}

// Clients of other protocols share channels with the others. Their frames and errors are their own.
func TestDialects(t *testing.T) {
	var hits names
	srv, url := newServer(t, func(o *Options, a *actions.Options) {
		o.OnLimit, o.Clock, a.Clock = hits.add, func() int64 { return 0 }, func() int64 { return 0 }
		o.Limits.BadFrames, o.Limits.EarlyRetries, a.Limits.JoinsPerConnection = 2, 2, 5
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		srv.ServeDialect(w, r, plain{})
	}))
	defer server.Close()
	dial := func(member string) *websocket.Conn {
		conn := raw.Connect(t, "ws"+strings.TrimPrefix(server.URL, "http")+"?member="+member, nil).Socket
		return conn
	}
	other, _ := connected(t, srv, url, "ben")
	require.Contains(t, say(t, other, join), `"reply"`)
	conn := dial("ann")
	hears(t, conn, "hello ann shop")
	require.Equal(t, "event m", say(t, conn, "publish m"))
	hears(t, other, `"type":"m"`)
	require.Equal(t, "refused", say(t, conn, "publish typing"))
	require.InDelta(t, 1, value(t, srv.metrics.errors[protocol.CodeReservedType]), 0)
	eventually(t, func() bool { return value(t, srv.metrics.requests[protocol.Publish]) == 2 })

	require.Equal(t, "error too_large", say(t, conn, strings.Repeat("x", srv.opts.Limits.MessageBytes+1)), "it stays open")
	require.Equal(t, "error bad_request", say(t, conn, "x"))
	require.Equal(t, "error bad_request", say(t, conn, "x"))
	_, _, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, websocket.ClosePolicyViolation), "%v", err)

	flood := dial("bea")
	for err = nil; err == nil; _, _, err = flood.ReadMessage() {
		_ = flood.WriteMessage(websocket.TextMessage, []byte("publish m")) // fails once it is closed
	}
	require.True(t, websocket.IsCloseError(err, websocket.ClosePolicyViolation), "%v", err)
	require.Equal(t, []string{
		"capacity.messageBytes", "rateLimits.perConnection.badFrames", "rateLimits.perConnection.earlyRetries",
	}, hits.all())

	refused := dial("mallory")
	_, _, err = refused.ReadMessage()
	require.Equal(t, &websocket.CloseError{Code: 4009, Text: "bye: no"}, err)
	require.InDelta(t, 1, value(t, srv.metrics.errors[protocol.CodeForbidden]), 0)
	require.NoError(t, errors.Join(other.Close(), refused.Close()))
	srv.awaitEmpty(t)
}

func TestSlowClientsOfADialect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		conn, s := piped(t, srv, plain{}, "ann")
		time.Sleep(time.Second)
		require.Equal(t, "event m", say(t, conn, "publish m"))
		synctest.Wait()
		require.EqualValues(t, 1, srv.opts.Actions.Published())
		s.Send(make([]byte, 5<<20))
		synctest.Wait()
		require.True(t, s.IsClosing())
		_, _, err := conn.ReadMessage()
		require.Equal(t, &websocket.CloseError{Code: 4008, Text: "bye: " + TooSlow}, err)
	})
}

// Clients that keep sending nonsense are closed, and told why.
func TestBadFrames(t *testing.T) {
	for name, send := range map[string]func(conn *websocket.Conn) error{
		"binary":    func(conn *websocket.Conn) error { return conn.WriteMessage(websocket.BinaryMessage, []byte(ping)) },
		"malformed": func(conn *websocket.Conn) error { return conn.WriteMessage(websocket.TextMessage, []byte("{")) },
		"tokens": func(conn *websocket.Conn) error {
			return conn.WriteMessage(websocket.TextMessage, []byte(`{"type":"auth","payload":{"token":"bob"}}`))
		},
	} {
		var hits names
		var log bytes.Buffer
		srv, url := newServer(t, func(o *Options, _ *actions.Options) {
			o.Logger = slog.New(slog.NewTextHandler(&log, nil))
			o.Auth, o.OnLimit, o.Limits.BadFrames = verifier{}, hits.add, 3
			o.Clock = func() int64 { return 0 }
		})
		conn, _ := connected(t, srv, url, "ann")
		for range 4 {
			require.NoError(t, send(conn))
			hears(t, conn, `"error"`)
		}
		_, _, err := conn.ReadMessage()
		require.True(t, websocket.IsCloseError(err, websocket.ClosePolicyViolation), "%s: %v", name, err)
		require.Regexp(t, `the last error: \w`, err.Error())
		require.Equal(t, []string{"rateLimits.perConnection.badFrames"}, hits.all())
		if name != "tokens" {
			require.InDelta(t, 4, value(t, srv.metrics.badFrames), 0)
			require.InDelta(t, 4, value(t, srv.metrics.errors[protocol.CodeBadRequest]), 0)
		}
		require.NoError(t, conn.Close())
		srv.awaitEmpty(t)
		require.Equal(t, 1, strings.Count(log.String(), `msg="connection closed"`))
		require.Equal(t, name != "tokens", strings.Contains(log.String(), `msg="malformed frame"`))
	}
}

// Frames that violate RFC 6455, or claim an impossible length, end the connection after its queue.
// If it is closing already, the first reason stays.
func TestInvalidFrames(t *testing.T) {
	for code, sent := range map[protocol.CloseCode][]byte{
		1002: {0x83, 0x80, 0, 0, 0, 0},                            // a reserved opcode
		1009: {0x81, 0xff, 0xff, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0}, // a length that exceeds the limit
	} {
		for _, want := range []protocol.CloseCode{code, protocol.CloseRestart} {
			synctest.Test(t, func(t *testing.T) {
				var log, hits names
				srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Logger, o.OnLimit = log.logger(), hits.add })
				conn, s := piped(t, srv, &srv.webSocket, "ann")
				s.Send(frame("queued"))
				if want != code {
					s.End(want, "the end")
				}
				_, err := conn.NetConn().Write(sent)
				require.NoError(t, err)
				synctest.Wait()
				hears(t, conn, "queued")
				if want == protocol.CloseTooBig {
					hears(t, conn, `"too_large"`)
				} else {
					require.Empty(t, hits.all())
				}
				closedWith(t, conn, want)
				srv.awaitEmpty(t)
				require.InDelta(t, 1, value(t, srv.metrics.closed.WithLabelValues(fmt.Sprint(want))), 0)
				require.Len(t, log.all(), 2)
				require.Contains(t, log.all()[1], fmt.Sprint(`"connection closed" connection=1 member=ann code=`, want))
			})
		}
	}
}
