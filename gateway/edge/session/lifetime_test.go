package session

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

func eventually(t *testing.T, condition func() bool) {
	t.Helper()
	require.Eventually(t, condition, patience, time.Millisecond)
}

// value returns the value of a counter.
func value(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	var m dto.Metric
	require.NoError(t, c.Write(&m))
	return m.GetCounter().GetValue()
}

// awaitEmpty waits until the server holds nothing for any client.
func (srv *Server) awaitEmpty(t *testing.T) {
	t.Helper()
	eventually(t, func() bool {
		return srv.Len() == 0 && srv.opts.Slots.Open() == 0 && srv.opts.Queue.Waiting() == 0 &&
			srv.closeNotices.Load() == 0
	})
	for i := range srv.members.shards {
		require.Empty(t, srv.members.shards[i].members)
	}
}

// say sends a request and returns the next message.
func say(t *testing.T, conn *websocket.Conn, request string) string {
	t.Helper()
	require.NoError(t, conn.WriteMessage(websocket.TextMessage, []byte(request)))
	return receive(t, conn)
}

func TestCredentialsExpireOnTime(t *testing.T) {
	srv, url := newServer(t, nil)
	conn, s := connected(t, srv, url, "ann")
	now := srv.opts.Clock()
	s.check(now, 1<<60)
	require.False(t, s.IsClosing(), "they never expire")
	s.expires.Store(1000)
	s.check(now, 999)
	require.False(t, s.IsClosing())
	s.check(now, 1000)
	require.True(t, s.IsClosing())
	s.check(now, 1001)
	require.False(t, s.End(protocol.ClosePolicy, "too late"), "only the first reason counts")
	_, _, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, int(protocol.CloseExpired)), "%v", err)
	require.InDelta(t, 1, value(t, srv.metrics.expired), 0)
	require.NoError(t, conn.Close())
	srv.awaitEmpty(t)
	require.InDelta(t, 1, value(t, srv.metrics.closed.WithLabelValues("4001")), 0)
}

// After its close frame, the gateway ignores requests, but still reads them.
func TestRequestsAfterTheCloseAreIgnored(t *testing.T) {
	srv, url := newServer(t, nil)
	conn, s := connected(t, srv, url, "ann")
	require.True(t, s.End(protocol.CloseRestart, "the end"))
	require.NoError(t, conn.WriteMessage(websocket.TextMessage, []byte(`{"type":"join","payload":{"channel":"r"}}`)))
	_, _, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, int(protocol.CloseRestart)), "%v", err)
	srv.awaitEmpty(t)
	require.Zero(t, value(t, srv.metrics.requests[protocol.Join]))
}

// Each request needs its own permission.
func TestPermissions(t *testing.T) {
	rules, err := auth.NewRules([]settings.ChannelRule{
		{Channels: []string{"r"}, Allow: []string{"join"}},
		{Channels: []string{"chat"}, Allow: []string{"join", "typing"}},
		{Channels: []string{"open"}, Allow: []string{"presence", "edit"}},
	})
	require.NoError(t, err)
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		o.Rules, o.Limits.BadFrames = rules, 1 // these are not malformed
	})
	conn, _ := connected(t, srv, url, "ann")
	const join = `{"type":"join","id":1,"payload":{"channel":"r","presence":%q}}`
	require.Contains(t, say(t, conn, fmt.Sprintf(join, "full")), `"code":"forbidden"`)
	require.Contains(t, say(t, conn, fmt.Sprintf(join, "none")), `"reply"`)
	require.Contains(t, say(t, conn, strings.Replace(fmt.Sprintf(join, "none"), `"r"`, `"chat"`, 1)), `"reply"`)
	for _, request := range []string{
		`"update","payload":{"channel":"chat","data":1`, `"presence","id":1,"payload":{"channel":"r"`, `"history","id":1,"payload":{"channel":"r"`,
		`"publish","payload":{"channel":"r","type":"m"`, `"typing","payload":{"channel":"r","typing":true`,
		`"update","payload":{"channel":"r","data":1`, `"join","payload":{"channel":"s","presence":"none"`,
		`"delete","payload":{"channel":"r","mid":"m"`,
	} {
		require.Contains(t, say(t, conn, `{"type":`+request+`}}`), `"code":"forbidden"`, request)
	}
	for request, want := range map[string]string{
		`"leave","id":1,"payload":{"channel":"r"`:                   `"reply"`,
		`"presence","id":1,"payload":{"channel":"open"`:             `"reply"`,
		`"typing","id":1,"payload":{"channel":"chat","typing":true`: `"reply"`,
		`"delete","payload":{"channel":"open","mid":"m"`:            "no history",
	} {
		require.Contains(t, say(t, conn, `{"type":`+request+`}}`), want, request)
	}

	for query, want := range map[string]int{
		"channel=r&presence=full": 403, "channel=r&presence=none&data=1": 403, "channel=s&presence=none": 403,
		"channel=r&presence=none": 200,
	} {
		response, err := http.Get(eventsURL(url) + "member=ben&" + query)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode, query)
	}
}

// The sweep checks every session at least once a second, and four times per heartbeat.
func TestSweep(t *testing.T) {
	for heartbeat, period := range map[time.Duration]time.Duration{
		time.Minute: time.Second, 2 * time.Second: time.Second / 2,
	} {
		synctest.Test(t, func(t *testing.T) {
			srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Heartbeat = heartbeat })
			srv.sessions.count.Add(sweepSessions) // enough for two steps
			defer srv.sessions.count.Add(-sweepSessions)
			go srv.Run()
			for i := range 2 * setShards {
				_, s := piped(t, srv, &srv.webSocket, strconv.Itoa(i))
				s.expires.Store(nowMs())
			}
			time.Sleep(period / 2)
			synctest.Wait()
			require.InDelta(t, setShards, value(t, srv.metrics.expired), 0, "not all at once")
			time.Sleep(period / 2)
			synctest.Wait()
			require.InDelta(t, 2*setShards, value(t, srv.metrics.expired), 0)
		})
	}
}

func TestLargestMessage(t *testing.T) {
	srv, url := newServer(t, nil)
	conn, _ := connected(t, srv, url, "ann")
	ping := func(bytes int) string {
		const begin, end = `{"type":"ping","payload":"`, `"}`
		return say(t, conn, begin+strings.Repeat("x", bytes-len(begin+end))+end)
	}
	require.Contains(t, ping(srv.opts.Limits.MessageBytes), `"pong"`)
	require.Contains(t, say(t, conn, join), `"reply"`)
	begin, large := time.Now(), strings.Repeat("x", 60<<10)
	for range 3 {
		require.Contains(t, say(t, conn, `{"type":"publish","id":1,"payload":{"channel":"r","type":"m","payload":"`+large+`"}}`), `"reply"`)
	}
	require.Greater(t, time.Since(begin), 50*time.Millisecond, "large messages are paced")
	require.Contains(t, ping(srv.opts.Limits.MessageBytes+1), `"code":"too_large"`)
	_, _, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, websocket.CloseMessageTooBig), "%v", err)

	incomplete, _ := connected(t, srv, url, "bob")
	for i, size := range []int{60 << 10, 5 << 10} { // the beginning and a continuation
		frame := append([]byte{byte(1 - i), 0x80 | 126, byte(size >> 8), byte(size), 0, 0, 0, 0}, make([]byte, size)...)
		_, err := incomplete.NetConn().Write(frame)
		require.NoError(t, err)
	}
	hears(t, incomplete, `"code":"too_large"`)
}

// The gateway answers with the client's own close code, after its queue.
func TestCloseCodesAreEchoed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		for code, message := range map[protocol.CloseCode][]byte{
			3000: websocket.FormatCloseMessage(3000, "bye"), protocol.CloseNormal: nil,
		} {
			conn, s := piped(t, srv, &srv.webSocket, "ann")
			s.Send(frame("queued"))
			require.NoError(t, conn.WriteMessage(websocket.CloseMessage, message))
			time.Sleep(CloseTimeout - time.Millisecond)
			hears(t, conn, "queued")
			closedWith(t, conn, code)
		}
		srv.awaitEmpty(t)
		require.InDelta(t, 2, value(t, srv.metrics.closed.WithLabelValues("client")), 0)
	})
}

// Pusher clients choose their member ID when they sign in.
func TestSessionsChangeTheirMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		conn, s := piped(t, srv, &srv.webSocket, "ann")
		_, newer := piped(t, srv, &srv.webSocket, "ann")
		s.SetMember("ann")
		require.True(t, slices.Equal([]*Session{newer, s}, srv.MemberSessions("ann")))
		s.SetMember("ben")
		require.Equal(t, "ben", s.Member())
		require.True(t, slices.Equal([]*Session{newer}, srv.MemberSessions("ann")))
		require.True(t, slices.Equal([]*Session{s}, srv.MemberSessions("ben")))
		require.NoError(t, conn.Close())
		synctest.Wait()
		require.Empty(t, srv.MemberSessions("ben"))
	})
}

// A client is not silent while the gateway does not read.
func TestPausesCountAsSignsOfLife(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		_, s := piped(t, srv, plain{}, "ann")
		for _, d := range []time.Duration{time.Second, time.Hour, time.Hour} {
			s.Pause(d)
		}
		require.EqualValues(t, 51_000, srv.opts.Clock(), "each pause takes a heartbeat at most")
		s.check(srv.opts.Clock(), 0)
		require.False(t, s.IsClosing())
	})
}

func TestOnCloseIsCalledOnce(t *testing.T) {
	srv, url := newServer(t, nil)
	conn, s := connected(t, srv, url, "ann")
	var calls, first atomic.Int64
	s.OnClose(func() { first.Add(1) })
	s.OnClose(func() { calls.Add(1) })
	require.Zero(t, calls.Load())
	require.WithinDuration(t, time.Now(), s.ConnectedAt(), time.Minute)
	require.NoError(t, conn.Close())
	srv.awaitEmpty(t)
	require.Equal(t, []int64{1, 1}, []int64{calls.Load(), first.Load()})
	require.ErrorIs(t, s.Deliver(&hub.Event{Type: "m"}), fanout.ErrClosed)
	require.True(t, s.IsClosing())
	s.OnClose(func() { calls.Add(1) })
	require.EqualValues(t, 2, calls.Load(), "at once, because the session has ended")
}

// A connection that the gateway cannot serve any more is dropped and leaves nothing behind.
func TestConnectionsDuringTheCloseAreDropped(t *testing.T) {
	for name, change := range map[string]func(*Options, *actions.Options){
		"no more sessions may start": func(o *Options, _ *actions.Options) {
			o.Enter, o.Exit = func() bool { return false }, func() { t.Error("a session that did not start has ended") }
		},
		"the pool is closed": func(o *Options, _ *actions.Options) { o.Pool.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			srv, url := newServer(t, change)
			conn := raw.Connect(t, url+"ann", nil).Socket
			var err error
			for err == nil {
				_, _, err = conn.ReadMessage()
			}
			var timeout net.Error
			require.False(t, errors.As(err, &timeout) && timeout.Timeout(), "the connection is still open")
			srv.awaitEmpty(t)

			response, err := http.Get(eventsURL(url) + "member=ann")
			if err == nil {
				require.NoError(t, response.Body.Close())
			}
			srv.awaitEmpty(t)
			require.Zero(t, value(t, srv.metrics.streams))
		})
	}
}

// A client may be accepted just before a drain refuses new ones.
func TestClientsAcceptedTooLateAreClosed(t *testing.T) {
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		next := o.NextID
		o.NextID = func() string { o.Drainer.Refuse(); return next() } // called between the last check and the start
	})
	conn := raw.Connect(t, url+"ann", nil).Socket
	_, _, err := conn.ReadMessage()
	require.NoError(t, err)
	_, _, err = conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, websocket.CloseGoingAway), "%v", err)
	require.NoError(t, conn.Close())
	srv.awaitEmpty(t)
}

func TestSlowestConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		for i, member := range []string{"ann", "eve", "dan", "cem", "bob"} {
			_, s := piped(t, srv, &srv.webSocket, member)
			s.Send(make([]byte, []int{0, 100, 200, 100, 100}[i]))
		}
		time.Sleep(slowAfter - 1)
		_, total := srv.Slowest(10)
		require.Zero(t, total)
		time.Sleep(time.Nanosecond)
		want := []overview.Slow{
			{Conn: "3", Member: "dan", Address: "192.0.2.1", QueuedBytes: 200, BehindMs: 500},
			{Conn: "2", Member: "eve", Address: "192.0.2.1", QueuedBytes: 100, BehindMs: 500},
			{Conn: "4", Member: "cem", Address: "192.0.2.1", QueuedBytes: 100, BehindMs: 500},
			{Conn: "5", Member: "bob", Address: "192.0.2.1", QueuedBytes: 100, BehindMs: 500},
		}
		for limit, want := range map[int][]overview.Slow{1: want[:1], 10: want} {
			slow, total := srv.Slowest(limit)
			require.Equal(t, []any{want, 4}, []any{slow, total})
		}
	})
}

// manyClients pretends that a server has 200 clients.
type manyClients struct{ *openClients }

func (manyClients) Len() int { return 200 }

// Rebalancing leaves clients alone that have just connected or moved.
func TestRebalancingWaitsForTheSession(t *testing.T) {
	var now atomic.Int64
	now.Store(time.Hour.Milliseconds())
	srv, url := newServer(t, func(o *Options, _ *actions.Options) { o.Clock = now.Load })
	conn, _ := connected(t, srv, url, "ann")
	r := drain.NewRebalancer(drain.RebalanceOptions{
		Clients: manyClients{&openClients{srv}}, Clock: now.Load, Logger: srv.opts.Logger,
		Registerer: prometheus.NewRegistry(),
		Others: func() (bool, []rebalance.Gateway) {
			return true, []rebalance.Gateway{{ID: "b", Serves: true, PerSecond: 1000, Room: 1000}}
		},
		Tuning: drain.RebalanceTuning{
			Every: time.Millisecond, Rest: time.Minute,
			Plan: rebalance.Options{Steady: time.Millisecond, Lag: 50 * time.Millisecond, Share: 1},
		},
	})
	ended := make(chan struct{})
	go func() { defer close(ended); r.Run(t.Context()) }()
	t.Cleanup(func() { <-ended })
	rests := func() bool { return strings.Contains(r.Status().Reason, "recently") }
	eventually(t, rests)
	require.Zero(t, r.Status().Asked)
	require.Contains(t, say(t, conn, ping), `"pong"`)
	now.Add(time.Minute.Milliseconds())
	eventually(t, func() bool { return r.Status().Asked > 0 })
	eventually(t, rests)
	require.Equal(t, 1, r.Status().Asked)
}

// expiry is when the credentials of new connections expire in tests with a verifier.
var expiry = time.UnixMilli(5_000_000_000_123)

// A verifier accepts member IDs as tokens that never expire.
type verifier struct{ auth.Anonymous }

func (v verifier) Authenticate(r *http.Request) (auth.Identity, error) {
	identity, err := v.Anonymous.Authenticate(r)
	identity.Expires = expiry
	return identity, err
}

func (verifier) Renew(_ context.Context, token string) (auth.Identity, error) {
	switch token {
	case "broken":
		return auth.Identity{}, errors.New("the password is hunter2")
	case "custom":
		return auth.Identity{}, &auth.Error{Code: "unpaid", Message: "pay first"}
	case "early":
		return auth.Identity{}, &auth.Error{Code: "unavailable", Message: "no keys yet"}
	}
	return auth.Identity{MemberID: token}, nil
}

func TestRenewalWithOtherVerifiers(t *testing.T) {
	rules, err := auth.NewRules([]settings.ChannelRule{{Channels: []string{"user:{sub}"}, Allow: []string{"join"}}})
	require.NoError(t, err)
	srv, url := newServer(t, func(o *Options, _ *actions.Options) { o.Auth, o.Rules = verifier{}, rules })
	conn, s := connected(t, srv, url, "ann")
	const join = `{"type":"join","id":1,"payload":{"channel":"user:ann","presence":"none"}}`
	require.Contains(t, say(t, conn, join), `"reply"`)
	renew := func(token string) string {
		return say(t, conn, `{"type":"auth","id":1,"payload":{"token":"`+token+`"}}`)
	}
	for _, token := range []string{"broken", "early"} {
		reply := renew(token)
		require.Contains(t, reply, `"unavailable"`)
		require.Contains(t, reply, `"retryAfterMs":5000`)
		require.NotContains(t, reply, "hunter2")
	}
	require.Contains(t, renew("custom"), `{"code":"unpaid","message":"pay first","request":"auth"}`)
	require.Contains(t, renew("bob"), `"forbidden"`)
	require.Equal(t, expiry.UnixMilli(), s.expires.Load(), "the old credentials stay valid")
	require.Contains(t, renew("ann"), `"channel":"user:ann","request":"auth"`, "the new ones do not allow this channel")
	hears(t, conn, `"expiresAt":0`)
	require.Zero(t, s.expires.Load(), "these never expire")
	require.InDelta(t, 1, value(t, srv.metrics.renewed), 0)
	request(t, conn, `{"type":"auth","payload":{"token":"ann"}}`)
	require.Contains(t, say(t, conn, ping), `"pong"`, "no reply without an id")
}

// A peer takes all clients.
type peer struct{}

func (peer) Peers() []drain.Peer         { return []drain.Peer{{Takes: true, PerSecond: 1000, Room: 1000}} }
func (peer) Announce(bool)               {}
func (peer) Flush(context.Context) error { return nil }

// However a client leaves after it was asked to move, it counts as moved.
func TestMovedClientsAreCounted(t *testing.T) {
	closes := websocket.FormatCloseMessage(websocket.CloseNormalClosure, "")
	for name, leave := range map[string]func(*websocket.Conn) error{
		"with a close frame": func(conn *websocket.Conn) error {
			return conn.WriteControl(websocket.CloseMessage, closes, time.Now().Add(patience))
		},
		"without":         func(conn *websocket.Conn) error { return conn.NetConn().Close() },
		"an event stream": nil,
	} {
		t.Run(name, func(t *testing.T) {
			clients := new(openClients)
			srv, url := newServer(t, func(o *Options, _ *actions.Options) {
				o.Drainer = drain.New(drain.Options{
					Window: time.Hour, Clients: clients, Peers: peer{}, Logger: o.Logger, Registerer: prometheus.NewRegistry(),
					Go: func(fn func()) bool { go fn(); return true },
				})
			})
			clients.Server = srv
			if leave == nil {
				stream := follow(t, url, "member=ann")
				eventually(t, func() bool { return len(srv.MemberSessions("ann")) == 1 })
				require.True(t, srv.opts.Drainer.Start(t.Context(), drain.Request{}))
				s := srv.MemberSessions("ann")[0]
				eventually(t, func() bool { return s.endsAt.Load() != 0 })
				s.check(s.endsAt.Load(), 0)
				readAll(t, stream)
			} else {
				conn, s := connected(t, srv, url, "ann")
				require.True(t, srv.opts.Drainer.Start(t.Context(), drain.Request{}))
				hears(t, conn, `"reconnect"`)
				s.check(srv.opts.Clock()+1000, 0)
				require.False(t, s.IsClosing(), "the client closes it once it has moved")
				require.NoError(t, leave(conn))
			}
			eventually(t, func() bool { return srv.opts.Drainer.Status().Moved == 1 })
			srv.awaitEmpty(t)
			require.Zero(t, srv.opts.Drainer.Status().Forced)
		})
	}
}

// A tenth of spec.rateLimits.perConnection.earlyRetries is allowed per second after the burst.
func TestEarlyRetriesAreForgiven(t *testing.T) {
	const publish, burst = `{"type":"publish","id":1,"payload":{"channel":"r","type":"m"}}`, 20
	var now atomic.Int64
	srv, url := newServer(t, func(o *Options, a *actions.Options) {
		o.Clock, a.Clock = now.Load, now.Load
		o.Limits.EarlyRetries = burst
		a.Limits.MessagesPerConnection = limits.Rate{PerSecond: 1, Burst: 1}
	})
	conn, _ := connected(t, srv, url, "ann")
	require.Contains(t, say(t, conn, `{"type":"join","id":1,"payload":{"channel":"r","presence":"none"}}`), `"reply"`)
	for _, allowed := range []int{burst, burst / 2} {
		require.Contains(t, say(t, conn, publish), `"reply"`)
		for range 1 + allowed { // the first one is not early
			require.Contains(t, say(t, conn, publish), `"rate_limited"`)
		}
		now.Add(5000)
	}
	now.Add(-5000)
	require.Contains(t, say(t, conn, publish), `"rate_limited"`)
	_, _, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, websocket.ClosePolicyViolation), "%v", err)
}

// Webhooks and the history keep a payload longer than the buffer that it came in.
func TestPayloadsAreKept(t *testing.T) {
	var kept atomic.Pointer[actions.Message]
	srv, url := newServer(t, func(_ *Options, a *actions.Options) {
		a.OnClientMessage = func(_, _ string, m actions.Message) { kept.Store(&m) }
	})
	conn, _ := connected(t, srv, url, "ann")
	say(t, conn, `{"type":"join","id":1,"payload":{"channel":"r","presence":"none"}}`)
	say(t, conn, `{"type":"publish","id":2,"payload":{"channel":"r","type":"m","payload":"the first one"}}`)
	for range 10 {
		say(t, conn, `{"type":"ping","payload":"`+strings.Repeat("x", 200)+`"}`)
	}
	require.Equal(t, `"the first one"`, string(kept.Load().Payload))
	require.EqualValues(t, 1, srv.opts.Actions.Published())
}

func TestConnectionsAndRequestsAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const publish = `{"type":"publish","id":1,"payload":{"channel":"r","type":"m"}}`
		srv := newOffline(t, nil)
		other, _ := piped(t, srv, plain{}, "cem")
		require.Equal(t, "event m", say(t, other, "publish m"))
		conn, _ := piped(t, srv, &srv.webSocket, "ann")
		require.Contains(t, say(t, conn, publish), `"not_joined"`)
		require.Contains(t, say(t, conn, join), `"reply"`)
		require.Contains(t, say(t, conn, publish), `"reply"`)
		pipedStream(t, srv, "member=bob")
		srv.Abort()
		srv.awaitEmpty(t)
		families, err := srv.opts.Registerer.(prometheus.Gatherer).Gather()
		require.NoError(t, err)
		got := map[string]int{}
		for _, family := range families {
			require.True(t, strings.HasSuffix(family.GetHelp(), "."), family.GetHelp())
			for _, m := range family.GetMetric() {
				name := strings.TrimPrefix(family.GetName(), "starling_")
				for _, label := range m.GetLabel() {
					name += " " + label.GetName() + "=" + label.GetValue()
				}
				got[name] = int(m.GetCounter().GetValue()) + int(m.GetHistogram().GetSampleCount())
				require.Zero(t, m.GetHistogram().GetSampleSum(), "%s: nothing had to wait", name)
			}
		}
		require.Subset(t, got, map[string]int{
			"connections_accepted_total": 3, "event_streams_accepted_total": 1, "closed_total code=none": 3,
			"received_bytes_total": len("publish m" + publish + join + publish), "errors_total code=not_joined": 1,
			"requests_total type=join": 1, "requests_total type=publish": 3, "join_seconds": 1, "publish_seconds": 2,
		})
	})
}

func TestRequestToMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		conn, s := piped(t, srv, &srv.webSocket, "ann")
		s.Move("drain", time.Second, 2*time.Second)
		hears(t, conn, `{"type":"reconnect","payload":{"reason":"drain","afterMs":1000,"overlapMs":2000}`)
	})
}
