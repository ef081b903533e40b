package session

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// logger returns a logger that records its lines of all levels, from the level on.
func (n *names) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(n, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (n *names) Write(line []byte) (int, error) {
	_, text, _ := strings.Cut(strings.TrimSpace(string(line)), " level=")
	n.add(text)
	return len(line), nil
}

func TestSessionsAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log names
		srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Logger = log.logger() })
		conn, _ := piped(t, srv, &srv.webSocket, "ann")
		say(t, conn, `{"type":"history","id":1,"payload":{"channel":"r"}}`)
		require.NoError(t, conn.WriteMessage(websocket.BinaryMessage, nil))
		synctest.Wait()
		srv.MemberSessions("ann")[0].End(protocol.CloseRestart, "why")
		_, s := piped(t, srv, plain{}, "bob")
		s.LogRefused(protocol.Errorf(protocol.CodeForbidden, "no"), "r", protocol.Join)
		pipedStream(t, srv, "member=cem")
		require.Equal(t, []string{
			`DEBUG msg="connection opened" connection=1 member=ann address=192.0.2.1 transport=websocket`,
			`DEBUG msg="request refused" connection=1 member=ann channel=r request=history code=bad_request ` +
				`detail="no history in channel \"r\""`,
			`INFO msg="malformed frame" connection=1 member=ann code=bad_request ` +
				`detail="binary frames are not supported: send JSON in text frames"`,
			`DEBUG msg="connection closed" connection=1 member=ann code=1012 detail=why`,
			`DEBUG msg="connection opened" connection=bob member=bob address=192.0.2.1 transport=websocket`,
			`INFO msg="request refused" connection=bob member=bob channel=r request=join code=forbidden detail=no`,
			`DEBUG msg="connection opened" connection=3 member=cem address=192.0.2.1 transport=sse`,
		}, log.all())
	})
}

func TestRefusalsAreLogged(t *testing.T) {
	var log bytes.Buffer
	srv, _ := newServer(t, func(o *Options, _ *actions.Options) { o.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	for transport, refuse := range map[string]func(http.ResponseWriter, *http.Request, *refusal){
		"websocket": srv.refuseWebSocket, "sse": srv.refuseStream,
	} {
		log.Reset()
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		why := &refusal{status: http.StatusTeapot, label: "tea", message: strings.Repeat("é", 150)}
		refuse(httptest.NewRecorder(), r, why)
		require.Contains(t, log.String(), "address=192.0.2.1 transport="+transport+" reason=tea status=418 detail=")
		require.Equal(t, maxDetailBytes/len("é"), strings.Count(log.String(), "é"))
		log.Reset()
		r.RemoteAddr = "unknown"
		refuse(httptest.NewRecorder(), r, why)
		require.Contains(t, log.String(), `address="" transport=`)
	}
}

// At INFO, operators see clients that misbehave or that a limit affects, and no others.
func TestLogLevels(t *testing.T) {
	var log bytes.Buffer
	srv := &Server{opts: Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}}
	s := &Session{server: srv, id: "c1", member: "ann"}
	lines := func() int { return strings.Count(log.String(), "connection=c1 member=ann") }
	for _, code := range protocol.CloseCodes() {
		log.Reset()
		s.logClosed(code, "why")
		quiet := []protocol.CloseCode{
			protocol.CloseNormal, protocol.CloseGoingAway, protocol.CloseRestart, protocol.CloseExpired,
		}
		require.Equal(t, !slices.Contains(quiet, code), lines() == 1, code)
	}
	for _, code := range protocol.ErrorCodes() {
		log.Reset()
		s.logError(&protocol.Error{Code: code}, nil)
		quiet := []protocol.ErrorCode{
			protocol.CodeBadRequest, protocol.CodeUnknownType, protocol.CodeReservedType, protocol.CodeNotJoined,
			protocol.CodeNotFound,
		}
		require.Equal(t, !slices.Contains(quiet, code), lines() == 1, code)
	}
	log.Reset()
	s.tooSlow(fanout.ReasonOverflow)
	s.tooSlow(fanout.ReasonSlow)
	require.Equal(t, 1, lines(), "a connection is closed once")
	require.Contains(t, log.String(), "code=4008 reason=overflow")
	log.Reset()
	s.logOpened()
	require.Empty(t, log.String())
}
