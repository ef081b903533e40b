package gateway_test

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/httpapi/apitest"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// An eventStream is a test client that receives server-sent events.
type eventStream struct {
	t        *testing.T
	response *http.Response
	lines    *bufio.Scanner
	cancel   context.CancelFunc
	frames   *apitest.Conversation
	// lastID and retry are the latest values from the stream.
	lastID, retry string
}

// events requests a stream and returns the response.
func (s *server) events(query string, header http.Header) *eventStream {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.client.URL+"/v1/events?"+query, nil)
	require.NoError(s.t, err)
	maps.Copy(request.Header, header)
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	require.NoError(s.t, err)
	stream := &eventStream{t: s.t, response: response, lines: bufio.NewScanner(response.Body), cancel: cancel}
	stream.frames = apitest.NewConversation(s.t)
	stream.lines.Buffer(nil, 16<<20)
	s.t.Cleanup(stream.close)
	return stream
}

// follow opens a stream and reads its welcome message.
func (s *server) follow(query string, header http.Header) *eventStream {
	s.t.Helper()
	stream := s.events(query, header)
	require.Equal(s.t, http.StatusOK, stream.response.StatusCode)
	require.NoError(s.t, apitest.Check(stream.response.Request, nil, http.StatusOK, stream.response.Header, nil),
		"must match the OpenAPI document")
	require.Equal(s.t, "text/event-stream", stream.response.Header.Get("Content-Type"))
	stream.expect("welcome")
	return stream
}

func (e *eventStream) close() {
	e.cancel()
	_ = e.response.Body.Close()
}

// read returns the next event, or false if the stream has ended.
func (e *eventStream) read() (frame, bool) {
	e.t.Helper()
	var data []string
	for e.lines.Scan() {
		field, value, _ := strings.Cut(e.lines.Text(), ": ")
		switch {
		case e.lines.Text() == "" && len(data) > 0:
			var f frame
			text := []byte(strings.Join(data, "\n"))
			require.NoError(e.t, json.Unmarshal(text, &f), "%q", data)
			e.frames.Received(text)
			return f, true
		case field == "data":
			data = append(data, value)
		case field == "id":
			e.lastID = value
		case field == "retry":
			e.retry = value
		}
	}
	return frame{}, false
}

func (e *eventStream) expect(typ string) frame {
	e.t.Helper()
	f, ok := e.read()
	for f.Type == protocol.TypeMemberships && f.Type != typ { // a timer sends it, also for earlier changes
		f, ok = e.read()
	}
	require.True(e.t, ok, "the stream ended: %v", e.lines.Err())
	require.Equal(e.t, typ, f.Type, "%s", f.Payload)
	return f
}

// expectEnd reads until the stream ends with this code.
func (e *eventStream) expectEnd(code protocol.CloseCode) (reason string) {
	e.t.Helper()
	for {
		f, ok := e.read()
		require.True(e.t, ok, "the stream ended without saying why: %v", e.lines.Err())
		if f.Type == protocol.StreamClose {
			require.InEpsilon(e.t, float64(code), f.get(e.t, "code"), 0)
			_, more := e.read()
			require.False(e.t, more)
			require.NoError(e.t, e.lines.Err())
			return f.get(e.t, "reason").(string)
		}
	}
}

func (e *eventStream) problem(status int, code protocol.ErrorCode) (detail string) {
	e.t.Helper()
	body, err := io.ReadAll(e.response.Body)
	require.NoError(e.t, err)
	require.Equal(e.t, status, e.response.StatusCode, "%s", body)
	require.NoError(e.t, apitest.Check(e.response.Request, nil, status, e.response.Header, body),
		"must match the OpenAPI document")
	var p struct {
		Status                    int
		Code, Type, Title, Detail string
	}
	require.NoError(e.t, json.Unmarshal(body, &p))
	require.Equal(e.t, status, p.Status)
	require.Equal(e.t, string(code), p.Code)
	page, anchor, _ := strings.Cut(p.Type, "#")
	require.Equal(e.t, "https://github.com/starling-realtime/starling/blob/main/docs/protocol.md", page)
	text, err := os.ReadFile("../../docs/protocol.md")
	require.NoError(e.t, err)
	require.Contains(e.t, string(text), "\n### "+anchor+"\n", "the type must link to a heading")
	require.NotEqual(e.t, p.Code, p.Title, "must have a title")
	return p.Detail
}

func TestEventStream(t *testing.T) {
	s := serve(t, nil)
	bob := s.member("bob")
	bob.join("r")
	e := s.follow("member=ann&channel=r", nil)
	require.NotEmpty(t, e.lastID, "even before the first event")
	require.NotEmpty(t, e.retry)
	require.ElementsMatch(t, []any{"ann", "bob"}, e.expect("presence:snapshot").get(t, "members"))
	joined := e.expect(protocol.StreamJoined)
	require.Equal(t, "r", joined.get(t, "channel"))
	require.Equal(t, true, joined.get(t, "newlyPresent"))
	require.Equal(t, "ann", bob.expect("presence:join").get(t, "memberId"))

	bob.say("{\"type\":\"publish\",\"payload\":{\"channel\":\"r\",\"type\":\"m\",\"payload\":{\"text\":\n\"hello\"}}}")
	f := e.expect("m")
	require.Equal(t, "r", f.Channel)
	require.Equal(t, "bob", f.From)
	require.Equal(t, "hello", f.get(t, "text"))
	require.Equal(t, f.MID, e.lastID)
	bob.say(`{"type":"typing","payload":{"channel":"r","typing":true}}`)
	require.Equal(t, true, e.expect("typing").get(t, "typing"))
	s.metric(`starling_event_streams_accepted_total 1`)
	s.metric(`starling_connections 2`)

	e.close()
	require.Equal(t, "ann", bob.expect("presence:leave").get(t, "memberId"))
	s.metric(`starling_connections 1`)
	s.metric(`starling_closed_total{code="none"} 1`)
}

func TestEventStreamModes(t *testing.T) {
	s := serve(t, nil)
	bob := s.member("bob")
	bob.join("a")
	bob.join("b")
	e := s.follow("member=ann&channel=a&channel=b&presence=count&presence=none", nil)
	f := e.expect("presence:snapshot")
	require.Equal(t, "a", f.get(t, "channel"))
	require.Empty(t, f.get(t, "members"))
	require.InEpsilon(t, 2, f.get(t, "memberCount"), 0)
	e.expect(protocol.StreamJoined)
	e.expect(protocol.StreamJoined)
	s.member("cem").join("b")
	s.member("dan").join("a")
	require.InEpsilon(t, 3, e.expect("presence:count").get(t, "memberCount"), 0)

	none := s.follow("member=eve", nil) // without channels, there is only the welcome
	s.metric(`starling_connections 5`)
	none.close()
}

func TestEventStreamIsRefused(t *testing.T) {
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		c.Capacity.ChannelsPerConnection = new(2)
		configure(c, "auth.rules=[{channels: [open], allow: [join, presence]}, {channels: [blind], allow: [join]}]")
	})
	const badRequest, tooMany, forbidden = protocol.CodeBadRequest, protocol.CodeTooManyChannels, protocol.CodeForbidden
	for _, tt := range []struct {
		query  string
		status int
		code   protocol.ErrorCode
		detail string
	}{
		{"channel=open", http.StatusBadRequest, badRequest, "?member="},
		{"member=a&channel=", http.StatusBadRequest, badRequest, "channel 1"},
		{"member=a&channel=&handshake=close", http.StatusBadRequest, badRequest, ""}, // EventSource must not retry
		{"member=a&channel=x&channel=x", http.StatusBadRequest, badRequest, "duplicate"},
		{"member=a&channel=x&presence=all", http.StatusBadRequest, badRequest, `must be "full", "count" or "none"`},
		{"member=a&channel=x&presence=full&presence=none", http.StatusBadRequest, badRequest, "once per channel"},
		{"member=a&channel=x&data=1&data=2", http.StatusBadRequest, badRequest, "data must be given once per channel"},
		{"member=a&channel=x&data={", http.StatusBadRequest, badRequest, "channel 1: invalid member data: not JSON"},
		{"member=a&%zz", http.StatusBadRequest, badRequest, "percent-encode"},
		{"member=a&session=%01", http.StatusBadRequest, badRequest, "session"},
		{"member=a&channel=x&channel=y&channel=z", http.StatusBadRequest, tooMany, "spec.capacity.channelsPerConnection"},
		// The number of channels is checked before anything else.
		{"channel=&channel=&channel=", http.StatusBadRequest, tooMany, ""},
		{"member=a&channel=secret", http.StatusForbidden, forbidden, "secret"},
		{"member=a&channel=blind&presence=none&data=1", http.StatusForbidden, forbidden, "join it without data"},
		{"member=a&channel=blind", http.StatusForbidden, forbidden, "permission denied to see who"},
	} {
		require.Contains(t, s.events(tt.query, nil).problem(tt.status, tt.code), tt.detail, tt.query)
	}
	page := header("Origin", "https://evil.example")
	require.Contains(t, s.events("member=a&channel=open", page).problem(http.StatusForbidden, forbidden), "evil.example")
	s.metric(`starling_connections 0`)
	most := s.follow("member=a&channel=open&channel=blind&presence=none", nil)
	most.expect(protocol.StreamJoined)
	most.expect(protocol.StreamJoined)

	response, err := http.Head(s.client.URL + "/v1/events?member=a")
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusMethodNotAllowed, response.StatusCode)
}

// EventSource gives up after an error status, so a full gateway can send the retry delay in a
// stream.
func TestEventStreamOnAFullGateway(t *testing.T) {
	s := serve(t, set("capacity.connections=1"))
	s.member("ann")
	answer := s.events("member=b&channel=r", nil)
	answer.problem(http.StatusServiceUnavailable, protocol.CodeUnavailable)
	require.NotEmpty(t, answer.response.Header.Get("Retry-After"))
	inside := s.events("member=b&channel=r&handshake=close", nil)
	require.Equal(t, http.StatusOK, inside.response.StatusCode)
	require.Equal(t, "unavailable", inside.expect("error").get(t, "code"))
	require.Contains(t, inside.expectEnd(protocol.CloseAtCapacity), "spec.capacity.connections")
	require.NotEmpty(t, inside.retry)
}

func TestEventStreamEndsWithItsToken(t *testing.T) {
	t.Parallel()
	s, sign := jwtServer(t, func(c *gateway.Config) { configure(c, "auth.jwt.leeway=0s", "auth.jwt.tokenInQuery=true") })
	s.events("channel=r", nil).problem(http.StatusUnauthorized, protocol.CodeForbidden)
	end := time.Now().Add(4 * time.Second)
	e := s.follow("channel=r", bearer(sign("ann", end)))
	e.expect("presence:snapshot")
	require.Contains(t, e.expectEnd(protocol.CloseExpired), "expired")
	require.False(t, time.Now().Before(end.Truncate(time.Second)))
	s.metric(`starling_connections_expired_total 1`)
	s.follow("channel=r&token="+sign("ann", time.Now().Add(time.Hour)), nil).expect("presence:snapshot")
}

func TestEventStreamHasHeartbeats(t *testing.T) {
	t.Parallel()
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) { c.Connection.Heartbeat = "100ms" })
	e := s.follow("member=ann&channel=r", nil)
	e.expect("presence:snapshot")
	e.expect(protocol.StreamJoined)
	for heartbeats := 0; heartbeats < 4; { // in which the client says nothing
		require.True(t, e.lines.Scan())
		if e.lines.Text() == ":" {
			heartbeats++
		}
	}
	_, err := s.Hub().Publish("r", "m", nil, hub.PublishOptions{})
	require.NoError(t, err)
	e.expect("m")
}

// A client that does not read is closed as with WebSocket, without affecting others.
func TestEventStreamThatDoesNotRead(t *testing.T) {
	t.Parallel()
	s := serve(t, set("capacity.sendQueueBytes=65536"))
	reader := s.follow("member=ann&channel=r&presence=none", nil)
	reader.expect(protocol.StreamJoined)
	stalled := s.rawConn()
	require.NoError(t, stalled.(*net.TCPConn).SetReadBuffer(4<<10))
	_, err := io.WriteString(stalled, "GET /v1/events?member=bob&channel=r&presence=none HTTP/1.1\r\nHost: x\r\n\r\n")
	require.NoError(t, err)
	s.metric(`starling_event_streams_accepted_total 2`)
	eventually(t, func() bool { return s.Hub().IsPresent("r", "bob") }, "it has joined")
	payload := json.RawMessage(`"` + strings.Repeat("x", 32<<10) + `"`)
	for range 60 { // more than fits into socket buffers
		_, err := s.Hub().Publish("r", "m", payload, hub.PublishOptions{})
		require.NoError(t, err)
		reader.expect("m")
	}
	s.metric(`starling_closed_total{code="4008"} 1`)
}

func (s *server) rawConn() net.Conn {
	s.t.Helper()
	conn, err := net.Dial("tcp", s.client.Listener.Addr().String())
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = conn.Close() })
	require.NoError(s.t, conn.SetDeadline(time.Now().Add(patience)))
	return conn
}
