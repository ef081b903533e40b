package session

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

// patience is the timeout of every wait. Only failing tests reach it.
const patience = 20 * time.Second

// openClients are the clients of a server, for its drainer.
type openClients struct{ *Server }

func (c *openClients) Open() int { return c.opts.Slots.Open() }

// newServer returns a server whose sweep does not run. Tests call Session.check themselves.
func newServer(t *testing.T, change func(*Options, *actions.Options)) (srv *Server, url string) {
	t.Helper()
	srv = newOffline(t, change)
	mux := http.NewServeMux()
	mux.HandleFunc("/ws", srv.ServeWebSocket)
	mux.HandleFunc("/v1/events", srv.ServeEvents)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.NotPanics(t, func() { mux.ServeHTTP(w, r) }) // the HTTP server would only log it
	}))
	t.Cleanup(server.Close)
	return srv, "ws" + strings.TrimPrefix(server.URL, "http") + "/ws?member="
}

// newOffline is like newServer without a listener, for use with synctest and piped.
func newOffline(t *testing.T, change func(*Options, *actions.Options)) (srv *Server) {
	t.Helper()
	const enough = 1000
	registry, started, ids := prometheus.NewRegistry(), time.Now(), new(atomic.Int64)
	nextID := func() string { return strconv.FormatInt(ids.Add(1), 10) }
	clock := func() int64 { return time.Since(started).Milliseconds() }
	pool, err := fanout.NewPool(fanout.Options{
		MaxQueueBytes: 1 << 20, HardQueueBytes: 4 << 20, CloseTimeout: CloseTimeout, SendBufferBytes: 64 << 10,
		Probe: protocol.PingFrame(nil),
	})
	require.NoError(t, err)
	origins, err := auth.NewOriginPolicy(nil)
	require.NoError(t, err)
	h := hub.New(hub.Options{Logger: slog.New(slog.DiscardHandler)})
	var (
		sessions sync.WaitGroup
		entering sync.Mutex
		closed   bool
	)
	opts := Options{
		Node: "gw-1", Heartbeat: 25 * time.Second, HandshakeTimeout: patience,
		Limits: Limits{
			Channels: enough, MessageBytes: 64 << 10, SendQueueBytes: 1 << 20, UnfinishedBytes: 1 << 20,
			BadFrames: enough, EarlyRetries: enough, AcceptPerSecond: enough,
		},
		Auth: auth.Anonymous{}, Origins: origins, Hub: h, Pool: pool,
		Slots: limits.NewSlots(limits.SlotOptions{Connections: enough, PerMember: enough}),
		Queue: limits.NewAcceptQueue(limits.QueueOptions{PerSecond: enough, Length: enough, MaxWait: time.Second}),
		Ready: func() bool { return true }, Clock: clock, NextID: nextID,
		Enter: func() bool {
			entering.Lock()
			defer entering.Unlock()
			if !closed {
				sessions.Add(1)
			}
			return !closed
		},
		Exit:    sessions.Done,
		OnLimit: func(string) {}, OnRefused: func(string) {}, Logger: slog.New(slog.DiscardHandler),
		Registerer: registry,
	}
	clients := new(openClients)
	opts.Drainer = drain.New(drain.Options{Clients: clients, Logger: opts.Logger, Registerer: registry})
	requests := actions.Options{
		Hub: h, Output: pool, Keys: dedupe.New(), NextID: nextID, Clock: clock, Registerer: registry,
		OnLimit: func(string) {},
		Limits: actions.Limits{
			ChannelsPerConnection: enough, MemberChannels: enough, JoinsPerConnection: enough,
			JoinsPerSecond: 100 * enough, // some tests are a crowd of one member
		},
	}
	if change != nil {
		change(&opts, &requests)
	}
	opts.Actions = actions.New(t.Context(), requests)
	srv = New(t.Context(), opts)
	clients.Server = srv
	t.Cleanup(func() {
		entering.Lock()
		closed = true
		entering.Unlock()
		srv.Abort()
		sessions.Wait()
		h.Close()
		pool.Close()
	})
	return srv
}

// A pipeWriter is a response whose connection is a pipe.
type pipeWriter struct {
	http.ResponseWriter
	conn net.Conn
}

func (w pipeWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return w.conn, bufio.NewReadWriter(bufio.NewReader(w.conn), bufio.NewWriter(w.conn)), nil
}

// dialPipe opens a WebSocket without any buffers: frames stay queued until the client reads them.
func dialPipe(t *testing.T, srv *Server, wire Wire, query string) *websocket.Conn {
	t.Helper()
	server, client := net.Pipe()
	t.Cleanup(func() { _ = client.Close() })
	go func() {
		if r, err := http.ReadRequest(bufio.NewReader(server)); assert.NoError(t, err) {
			r.RemoteAddr = "192.0.2.1:1"
			srv.serve(pipeWriter{httptest.NewRecorder(), server}, r, wire)
		}
	}()
	dialer := websocket.Dialer{NetDial: func(string, string) (net.Conn, error) { return client, nil }}
	conn, _, err := dialer.Dial("ws://pipe/ws?"+query, nil)
	require.NoError(t, err)
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(time.Hour)))
	return conn
}

// piped is like connected, for use with synctest.
func piped(t *testing.T, srv *Server, wire Wire, member string) (*websocket.Conn, *Session) {
	t.Helper()
	conn := dialPipe(t, srv, wire, "member="+member)
	hears(t, conn, member)
	synctest.Wait()
	return conn, srv.MemberSessions(member)[0]
}

// closedWith checks that the client's next frame closes the connection.
func closedWith(t *testing.T, conn *websocket.Conn, code protocol.CloseCode) {
	t.Helper()
	_, message, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, int(code)), "%.200s, %v", message, err)
}

func TestWelcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		conn := dialPipe(t, srv, &srv.webSocket, "member=ann&session=s1")
		hears(t, conn, `{"connId":"1","memberId":"ann","gateway":"gw-1","heartbeatMs":25000,"maxMessageBytes":65536,"features":["about"]}`)
		require.Contains(t, say(t, conn, join), `"reply"`)
		s := srv.MemberSessions("ann")[0]
		require.Equal(t, []string{"s1", ""}, []string{s.ClientSession(), s.AppID()})
		_, err := srv.opts.Hub.Publish("r", "own", nil, hub.PublishOptions{From: "ann", ExceptSession: "s1"})
		require.NoError(t, err)
		require.Contains(t, say(t, conn, ping), `"pong"`, "it gets no messages of its own session")
	})
}

// connected connects a member and returns both ends of the connection.
func connected(t *testing.T, srv *Server, url, member string) (*websocket.Conn, *Session) {
	t.Helper()
	conn := raw.Connect(t, url+member, nil).Socket
	_, welcome, err := conn.ReadMessage()
	require.NoError(t, err)
	require.Contains(t, string(welcome), `"welcome"`)
	require.Eventually(t, func() bool { return len(srv.MemberSessions(member)) == 1 }, patience, time.Millisecond)
	return conn, srv.MemberSessions(member)[0]
}

func TestSilentConnectionsArePingedThenClosed(t *testing.T) {
	srv, url := newServer(t, func(o *Options, _ *actions.Options) { // has been running for a while
		clock := o.Clock
		o.Clock = func() int64 { return clock() + time.Hour.Milliseconds() }
	})
	conn, s := connected(t, srv, url, "bob")
	pings := 0
	conn.SetPingHandler(func(string) error { pings++; return nil }) // the library would answer
	heartbeat, heard := srv.opts.Heartbeat.Milliseconds(), s.heard.Load()
	require.GreaterOrEqual(t, heard, time.Hour.Milliseconds(), "the handshake is a sign of life")
	require.GreaterOrEqual(t, s.pinged, heard, "the first ping is due after a heartbeat")
	s.pinged = heard
	s.check(heard+heartbeat-1, 0)
	s.check(heard+heartbeat, 0)
	s.check(heard+2*heartbeat-1, 0)
	s.check(heard+2*heartbeat, 0)
	require.False(t, s.IsClosing(), "closed before two heartbeats were over")
	s.check(heard+2*heartbeat+1, 0)
	_, _, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, websocket.CloseGoingAway), "%v", err)
	require.Equal(t, 2, pings)
	require.InDelta(t, 1, value(t, srv.metrics.silent), 0)
}

// Any data counts as a sign of life, even part of a message.
func TestAnyDataKeepsAConnectionOpen(t *testing.T) {
	message := []byte(`{"type":"ping","payload":"hello"}`)
	whole := append([]byte{0x81, 0x80 | byte(len(message)), 0, 0, 0, 0}, message...) // masked with zeros
	for name, sent := range map[string][]byte{
		"a message":            whole,
		"a piece of a message": whole[:20],
		"a ping frame":         {0x89, 0x80, 0, 0, 0, 0},
		"a pong frame":         {0x8a, 0x80, 0, 0, 0, 0},
		"an empty fragment":    {0x01, 0x80, 0, 0, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			srv, url := newServer(t, nil)
			conn, s := connected(t, srv, url, "bob")
			long := -10 * srv.opts.Heartbeat.Milliseconds()
			s.heard.Store(long)
			_, err := conn.NetConn().Write(slices.Clone(sent))
			require.NoError(t, err)
			require.Eventually(t, func() bool { return s.heard.Load() != long }, patience, time.Millisecond)
			s.check(srv.opts.Clock(), 0)
			require.False(t, s.IsClosing())
		})
	}
}

func unfinishedOf(srv *Server) int64 { return srv.unfinished.Load() }

func TestOneMemberLeavesRoomForTheLongMessagesOfOthers(t *testing.T) {
	const long = 60 << 10
	srv, url := newServer(t, func(o *Options, _ *actions.Options) { o.Limits.UnfinishedBytes = 4 * (long - freeBytes) })
	begin := func(member string) *websocket.Conn {
		conn := raw.Connect(t, url+member, nil).Socket
		require.Contains(t, receive(t, conn), `"welcome"`)
		header := []byte{0x01, 0x80 | 126, long >> 8, 0, 0, 0, 0, 0} // of a message's first frame
		_, err := conn.NetConn().Write(append(header, make([]byte, long)...))
		require.NoError(t, err)
		return conn
	}
	holds := func(messages int64) {
		t.Helper()
		eventually(t, func() bool { return unfinishedOf(srv) == messages*(long-freeBytes) })
	}
	begin("eve")
	begin("eve")
	holds(2)
	third := begin("eve")
	require.Contains(t, receive(t, third), "too many incomplete messages")
	closedWith(t, third, protocol.CloseAtCapacity)
	holds(2)
	begin("ann")
	holds(3)
}

// Incomplete messages are limited in total size and in time. Complete ones no longer count.
func TestUnfinishedMessagesAreBounded(t *testing.T) {
	var hits names
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		o.OnLimit, o.Limits.UnfinishedBytes = hits.add, 56<<10
	})
	// part returns the first frame of a fragmented message.
	part := func(n int) []byte {
		return append([]byte{0x01, 0x80 | 126, byte(n >> 8), byte(n), 0, 0, 0, 0}, make([]byte, n)...)
	}
	send := func(conn *websocket.Conn, frame []byte) {
		t.Helper()
		_, err := conn.NetConn().Write(frame)
		require.NoError(t, err)
	}
	holds := func(n int64) {
		t.Helper()
		require.Eventually(t, func() bool { return unfinishedOf(srv) == n }, patience, time.Millisecond, "%d", n)
	}
	slow, slowSession := connected(t, srv, url, "ann")
	send(slow, part(60<<10))
	holds(56 << 10)
	small, _ := connected(t, srv, url, "bob")
	send(small, part(4<<10-1))
	send(small, []byte{0x80, 0x81, 0, 0, 0, 0, ' '}) // ends the message, which is invalid
	require.Contains(t, receive(t, small), "bad_request", "small messages always get through")

	large, _ := connected(t, srv, url, "cid")
	send(large, part(60<<10))
	require.Regexp(t, `"code":"unavailable",.*too many incomplete messages.*"retryAfterMs":5000}`, receive(t, large))
	closedWith(t, large, protocol.CloseAtCapacity)
	holds(56 << 10)

	heartbeat, unfinishedSince := srv.opts.Heartbeat.Milliseconds(), slowSession.unfinishedSince.Load()
	slowSession.heard.Store(unfinishedSince + 4*heartbeat)
	slowSession.check(unfinishedSince+4*heartbeat, 0)
	require.False(t, slowSession.IsClosing())
	slowSession.check(unfinishedSince+4*heartbeat+1, 0)
	closedWith(t, slow, protocol.ClosePolicy)
	require.NoError(t, slow.Close())
	holds(0)
	require.Equal(t, []string{"unfinishedBytes", "unfinishedBytes"}, hits.all())
	require.InDelta(t, 1, value(t, srv.metrics.badFrames), 0, "incomplete messages are not handled")
}

// A connection may send several large messages within four heartbeats.
func TestFinishedMessagesAreForgotten(t *testing.T) {
	srv, url := newServer(t, nil)
	conn, s := connected(t, srv, url, "ann")
	require.Contains(t, say(t, conn, `{"type":"ping","payload":"`+strings.Repeat("x", 60<<10)+`"}`), `"pong"`)
	later := srv.opts.Clock() + 5*srv.opts.Heartbeat.Milliseconds()
	s.heard.Store(later)
	s.check(later, 0)
	require.False(t, s.IsClosing())
}

func TestSessionSetIsASet(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var r sessionSet
		in := map[*Session]bool{}
		var order []*Session
		for range 100 {
			if len(order) < 2*setShards || rapid.Bool().Draw(t, "add") {
				s := &Session{}
				r.add(s)
				in[s], order = true, append(order, s)
				continue
			}
			i := rapid.IntRange(0, len(order)-1).Draw(t, "which")
			r.remove(order[i])
			delete(in, order[i])
			order = append(order[:i], order[i+1:]...)
		}
		require.Equal(t, len(in), r.len())
		all := r.all()
		require.Len(t, all, len(in))
		for _, s := range all {
			require.True(t, in[s])
		}
	})
}

// Close notices are limited. Failed ones do not count.
func TestCloseNoticesAreLimited(t *testing.T) {
	var refused, log names
	srv := newOffline(t, func(o *Options, _ *actions.Options) {
		o.Ready, o.OnRefused, o.Logger = func() bool { return false }, refused.add, log.logger()
	})
	refuse := func() (status int) {
		r := httptest.NewRequest(http.MethodGet, "/ws?handshake=close", nil)
		for name, value := range map[string]string{
			"Connection": "upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
			"Sec-WebSocket-Key": "AAAAAAAAAAAAAAAAAAAAAA==",
		} {
			r.Header.Set(name, value)
		}
		w := httptest.NewRecorder() // does not support upgrades
		srv.ServeWebSocket(w, r)
		require.NotEmpty(t, strings.TrimSpace(w.Body.String()), "it says why")
		return w.Code
	}
	require.Equal(t, http.StatusInternalServerError, refuse())
	require.Zero(t, srv.closeNotices.Load())
	srv.closeNotices.Store(maxCloseNotices)
	require.Equal(t, http.StatusServiceUnavailable, refuse(), "must fall back to a status")
	require.Equal(t, []string{"starting", "handshake", "starting"}, refused.all())
	require.Contains(t, log.all()[1], `reason=handshake status=500 detail="websocket: `)
	srv.closeNotices.Store(0)
	srv.closeNoticeRate.SetBurst(0)
	require.Equal(t, http.StatusServiceUnavailable, refuse(), "their rate is limited, too")
}

func TestRetryAfterRoundsUp(t *testing.T) {
	for d, want := range map[time.Duration]string{
		time.Millisecond: "1", time.Second: "1", time.Second + 1: "2", 2500 * time.Millisecond: "3",
	} {
		require.Equal(t, want, retryAfter(d))
	}
}

// A large buffer must not be reused: the first byte of another message would occupy it without
// being counted.
func TestLargeBuffersAreNotKept(t *testing.T) {
	srv, _ := newServer(t, nil)
	cut := io.MultiReader(strings.NewReader(strings.Repeat("x", 30<<10)), iotest.ErrReader(io.ErrUnexpectedEOF))
	_, err := (&Session{server: srv}).message(websocket.TextMessage, cut, false)
	require.Error(t, err)
	require.Zero(t, unfinishedOf(srv))
	require.LessOrEqual(t, srv.buffers.Get().(*bytes.Buffer).Cap(), 2*freeBytes)
}

func request(t *testing.T, conn *websocket.Conn, format string, args ...any) {
	t.Helper()
	require.NoError(t, conn.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, format, args...)))
}

// A client that publishes without waiting for replies does not delay messages to others.
func TestUnansweredPublishesDelayNobody(t *testing.T) {
	var stored *history.History
	srv, url := newServer(t, func(o *Options, a *actions.Options) {
		var now atomic.Int64
		o.Clock = func() int64 { return now.Add(1) } // no two requests come within a millisecond
		stored = history.New(history.Config{         // never started, so it answers nothing
			Boot: 1, Rules: []history.Rule{{Messages: 1000, Age: time.Hour, Bytes: 1 << 20}}, Bytes: 1 << 20,
			Compile: func([]string) func(string) bool { return func(channel string) bool { return channel == "stored" } },
		})
		o.Hub = hub.New(hub.Options{History: stored})
		a.Hub, a.History = o.Hub, stored
		t.Cleanup(o.Hub.Close)
	})
	publisher, _ := connected(t, srv, url, "ann")
	reader, _ := connected(t, srv, url, "bob")
	request(t, publisher, `{"type":"join","payload":{"channel":"stored"}}`)
	request(t, reader, `{"type":"join","id":1,"payload":{"channel":"other","presence":"none"}}`)
	_, _, err := reader.ReadMessage()
	require.NoError(t, err)
	for i := range maxUnanswered + 1 {
		request(t, publisher, `{"type":"publish","id":%d,"payload":{"channel":"stored","type":"x"}}`, i)
	}
	require.Eventually(t, func() bool { return stored.Count("stored") == maxUnanswered }, patience, time.Millisecond)
	for range 20 {
		time.Sleep(time.Millisecond) // until the last publish waits
		_, err := srv.opts.Hub.Publish("other", "x", nil, hub.PublishOptions{})
		require.NoError(t, err)
		_, _, err = reader.ReadMessage()
		require.NoError(t, err)
	}
}

// withHistory makes all channels keep 100 messages. The other gateways and onChange may be nil.
func withHistory(
	t *testing.T, others replica.Peers, onChange func(*hub.Event, bool),
) func(*Options, *actions.Options) {
	t.Helper()
	stored := history.New(history.Config{
		Boot: 1, Rules: []history.Rule{{Messages: 100, Age: time.Hour, Bytes: 1 << 20}}, Bytes: 1 << 20,
		Compile: func([]string) func(string) bool { return func(string) bool { return true } }, OnChange: onChange,
	})
	if others != nil {
		stored.Connect(others)
	}
	rules, err := auth.NewRules([]settings.ChannelRule{
		{Channels: []string{"*"}, Allow: []string{"join", "presence", "publish", "history", "edit"}},
	})
	require.NoError(t, err)
	return func(o *Options, a *actions.Options) {
		o.Hub, o.Rules = hub.New(hub.Options{History: stored}), rules
		a.Hub, a.History = o.Hub, stored
		t.Cleanup(o.Hub.Close)
		stored.Start(o.Hub)
		var running sync.WaitGroup
		running.Go(func() { stored.Run(t.Context()) })
		t.Cleanup(running.Wait)
		if others == nil { // otherwise, it never finds them
			stored.Begin()
			stored.AwaitReady(t.Context())
		}
	}
}

// Each request that is answered later frees its place, also if it is refused. Otherwise, the
// connection would hang at some point.
func TestAnsweredRequestsFreeTheirPlace(t *testing.T) {
	changes := make(chan *hub.Event, 10)
	srv, url := newServer(t, withHistory(t, nil, func(e *hub.Event, _ bool) { changes <- e }))
	conn, s := connected(t, srv, url, "ann")
	require.Contains(t, say(t, conn, `{"type":"join","id":1,"payload":{"channel":"r","presence":"none"}}`), `"reply"`)
	mid, _, err := srv.opts.Actions.Publish(actions.Message{Channel: "r", Type: "m"})
	require.NoError(t, err)
	hears(t, conn, mid)
	for i, tt := range []struct{ request, want string }{
		{`"publish","id":%d,"payload":{"channel":"r","type":"m"}`, "reply"},
		{`"edit","id":%d,"payload":{"channel":"r","mid":"unknown","payload":1}`, "not_found"},
		{`"edit","id":%d,"payload":{"channel":"r","mid":"` + mid + `","payload":"the new text"}`, `{"mid":"` + mid + `",`},
		{`"delete","id":%d,"payload":{"channel":"r","mid":"` + mid + `"}`, `{"mid":"` + mid + `"}`},
		{`"history","id":%d,"payload":{"channel":"r","deleted":true}`, `"deleted":true`},
	} {
		var answers []string
		id := fmt.Sprintf(`"id":%d`, 10+i)
		next := say(t, conn, fmt.Sprintf(`{"type":`+tt.request+`}`, 10+i))
		for end := false; !end; end = strings.Contains(next, "the end") { // it also gets the events
			if strings.Contains(next, id) {
				answers = append(answers, next)
				request(t, conn, `{"type":"ping","payload":"the end%s"}`, strings.Repeat("!", 200))
			}
			next = receive(t, conn)
		}
		require.Len(t, answers, 1)
		require.Contains(t, answers[0], tt.want)
		require.Equal(t, i == 2, strings.Contains(answers[0], `"rev":`), "only edits are counted")
		eventually(t, func() bool {
			s.turn.Lock()
			defer s.turn.Unlock()
			return len(s.unanswered) == 0
		})
	}
	s.turn.Lock()
	defer s.turn.Unlock()
	refused := s.publish(&protocol.Request{ID: "1", Channel: "r", Event: "typing"}) // the parser accepts no such type
	require.Equal(t, protocol.CodeReservedType, refused.Code)
	require.Empty(t, s.unanswered)
	require.Equal(t, `"the new text"`, string((<-changes).Payload), "webhooks keep it longer than the buffer")
}

// nobody stands for other gateways that never confirm anything.
type nobody struct{ replica.Peers }

func (nobody) ForwardStored(string, []byte, []hub.Boot) {}
func (nobody) CatchUp(context.Context, ...string)       {}
func (nobody) AllLeave() bool                           { return false }

// Requests keep their place until they are answered. Without a confirmation, publishes and edits
// are partial, and deletions fail.
func TestUnconfirmedRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, withHistory(t, nobody{}, nil))
		conn, s := piped(t, srv, &srv.webSocket, "ann")
		request(t, conn, `{"type":"join","payload":{"channel":"r","presence":"none"}}`)
		request(t, conn, `{"type":"publish","id":1,"payload":{"channel":"r","type":"m","except":"none"}}`)
		hears(t, conn, `"type":"m"`)
		hears(t, conn, `"id":1,"payload":{"mid":"2","partial":true}`)
		request(t, conn, `{"type":"leave","payload":{"channel":"r"}}`)
		request(t, conn, `{"type":"edit","payload":{"channel":"r","mid":"2","payload":1}}`)
		require.Contains(t, say(t, conn, `{"type":"delete","payload":{"channel":"r","mid":"unknown"}}`), `"unavailable"`)
		request(t, conn, `{"type":"edit","id":2,"payload":{"channel":"r","mid":"2","payload":2}}`)
		synctest.Wait()
		require.Len(t, s.unanswered, 1)
		hears(t, conn, `"id":2,"payload":{"mid":"2","rev":2,"partial":true}`)
		require.Regexp(t, `"id":3,"payload":\{"code":"unavailable",.*"channel":"r","request":"delete"`,
			say(t, conn, `{"type":"delete","id":3,"payload":{"channel":"r","mid":"2"}}`))
		require.Empty(t, s.unanswered)
	})
}

// A client that is behind gets the newest signal of each channel, member and name.
func TestNewestSignals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		conn, s := piped(t, srv, plain{}, "ann")
		const queued = 300
		for range queued {
			s.Send(frame("%100s", "x"))
		}
		for i, key := range []string{"r bob x", "s bob x", "r cem x", "r bob y", "r bob x"} {
			parts := strings.Fields(key)
			require.NoError(t, s.Deliver(&hub.Event{
				Type: strconv.Itoa(i), Channel: parts[0], From: parts[1], Signal: &hub.Signal{Latest: parts[2]},
			}))
		}
		var got []string
		for range queued + 4 {
			got = append(got, receive(t, conn))
		}
		require.ElementsMatch(t, []string{"event 1", "event 2", "event 3", "event 4"}, got[queued:])
	})
}

// A page ends at half of the send queue, so that its client is not disconnected.
func TestHistoryPagesFitTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, withHistory(t, nil, nil))
		srv.opts.Limits.SendQueueBytes = 50_000
		for range 4 {
			_, err := srv.opts.Hub.Publish("r", "m", strings.Repeat("x", 10_000), hub.PublishOptions{})
			require.NoError(t, err)
		}
		conn, _ := piped(t, srv, &srv.webSocket, "ann")
		page := say(t, conn, `{"type":"history","id":1,"payload":{"channel":"r"}}`)
		require.Equal(t, []int{3, 1}, []int{strings.Count(page, `"type":"m"`), strings.Count(page, `"more":true`)})
	})
}
