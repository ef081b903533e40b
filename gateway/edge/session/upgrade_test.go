package session

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// names records the names that a callback gets.
type names struct {
	mu   sync.Mutex
	list []string
}

func (n *names) add(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.list = append(n.list, name)
}

func (n *names) all() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.list)
}

const handshake = "GET /ws?member=ann HTTP/1.1\r\nHost: x\r\nConnection: upgrade\r\nUpgrade: websocket\r\n" +
	"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"

// A client that waits in the accept queue has shown its credentials, so it is no longer pending. If
// it cannot wait any longer, it leaves nothing behind.
func TestWaitingInTheAcceptQueue(t *testing.T) {
	for label, end := range map[string]func(client net.Conn, closeGateway func()){
		"gone":     func(client net.Conn, _ func()) { _ = client.Close() },
		"draining": func(_ net.Conn, closeGateway func()) { closeGateway() },
	} {
		t.Run(label, func(t *testing.T) {
			var refused names
			srv, _ := newServer(t, func(o *Options, _ *actions.Options) {
				o.OnRefused = refused.add
				o.Queue = limits.NewAcceptQueue(limits.QueueOptions{PerSecond: 1, Length: 100, MaxWait: time.Hour})
			})
			ctx, cancel := context.WithCancel(t.Context())
			srv.ctx = ctx
			const before = 60 // clients that wait, and one that does not
			for range 1 + before {
				srv.opts.Queue.Arrive(time.Now())
			}
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			pending := limits.NewPending(1<<30, func() int { return 100 }, func(string) {})
			server := &http.Server{Handler: http.HandlerFunc(srv.ServeWebSocket), ReadHeaderTimeout: patience}
			var serving sync.WaitGroup
			serving.Go(func() { _ = pending.Serve(server, listener) })
			defer serving.Wait()
			defer server.Close()

			client, err := net.Dial("tcp", listener.Addr().String())
			require.NoError(t, err)
			defer func() { _ = client.Close() }()
			_, err = io.WriteString(client, handshake)
			require.NoError(t, err)
			eventually(t, func() bool { return srv.opts.Queue.Waiting() == before+1 })
			require.Zero(t, pending.Len())
			require.Equal(t, 1, srv.opts.Slots.Open())
			end(client, cancel)
			eventually(t, func() bool { return srv.opts.Queue.Waiting() == before && srv.opts.Slots.Open() == 0 })
			eventually(t, func() bool { return len(refused.all()) == 1 })
			require.Equal(t, []string{label}, refused.all())
		})
	}
}

// A gateway that begins to drain refuses the clients that wait.
func TestDrainEmptiesTheAcceptQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, func(o *Options, _ *actions.Options) {
			o.Queue = limits.NewAcceptQueue(limits.QueueOptions{PerSecond: 1000, Length: 1000, MaxWait: time.Minute})
		})
		for srv.opts.Queue.Arrive(time.Now()).Wait == 0 {
		}
		srv.opts.Drainer.Refuse()
		waiting := srv.opts.Queue.Waiting()
		refused := srv.awaitAccept(t.Context())
		require.NotNil(t, refused)
		require.Equal(t, "draining", refused.label)
		require.Equal(t, waiting, srv.opts.Queue.Waiting())
		var waits dto.Metric
		require.NoError(t, srv.metrics.acceptWait.Write(&waits))
		require.EqualValues(t, 1, waits.GetHistogram().GetSampleCount())
	})
}

// Clients are refused if they would wait too long, or if too many wait.
func TestFullAcceptQueue(t *testing.T) {
	for limit, options := range map[string]limits.QueueOptions{
		"capacity.acceptQueue":     {PerSecond: 1, Length: 1, MaxWait: 2 * time.Hour},
		"capacity.acceptPerSecond": {PerSecond: 1, Length: 100, MaxWait: time.Millisecond},
	} {
		var hits names
		srv := newOffline(t, func(o *Options, _ *actions.Options) {
			o.Queue, o.OnLimit = limits.NewAcceptQueue(options), hits.add
		})
		for later := time.Now().Add(time.Hour); srv.opts.Queue.Arrive(later) == (limits.Verdict{}); {
		}
		waiting := srv.opts.Queue.Waiting()
		refused := srv.awaitAccept(t.Context())
		require.NotNil(t, refused)
		require.Equal(t, "busy", refused.label)
		require.Equal(t, []string{limit}, hits.all())
		var longest time.Duration
		for range 200 {
			longest = max(longest, srv.awaitAccept(t.Context()).retryAfter)
		}
		require.Greater(t, longest, 20*time.Second, "retries are spread over the backlog")
		require.Equal(t, waiting, srv.opts.Queue.Waiting())
	}
}

func TestOneMemberLeavesTheAcceptQueueToOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, func(o *Options, _ *actions.Options) {
			o.Queue = limits.NewAcceptQueue(limits.QueueOptions{PerSecond: 100, Length: 100, MaxWait: time.Minute})
		})
		admit := func(member string) *refusal {
			r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/ws?member="+member, nil)
			_, held, refused := srv.admit(r, &srv.webSocket)
			held.Release()
			return refused
		}
		var flood sync.WaitGroup
		defer flood.Wait()
		for range 200 {
			flood.Go(func() { admit("eve") })
			synctest.Wait()
		}
		require.Nil(t, admit("ann"))
	})
}

func TestRefusalsAreCountedByReason(t *testing.T) {
	var refused, hits names
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		o.OnRefused, o.OnLimit = refused.add, hits.add
		o.Slots = limits.NewSlots(limits.SlotOptions{Connections: 2, PerAddress: 1})
		o.Limits.Channels = 1
	})
	connected(t, srv, url, "ann")
	get := func(url string) int {
		response, err := http.Get(strings.Replace(url, "ws://", "http://", 1))
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return response.StatusCode
	}
	require.Equal(t, http.StatusUpgradeRequired, get(url+"ann"))
	require.Equal(t, http.StatusTooManyRequests, get(eventsURL(url)+"member=ann"))
	require.Equal(t, http.StatusBadRequest, get(eventsURL(url)+"member=ann&channel=a&channel=b"))
	require.Equal(t, http.StatusBadRequest, get(eventsURL(url)+"member="))
	require.Equal(t, []string{"not_websocket", "address", "bad_request", "credentials"}, refused.all())
	require.Equal(t, []string{"capacity.connectionsPerAddress", "capacity.channelsPerConnection"}, hits.all())
	_, why := srv.takeSlot(netip.MustParseAddr("127.0.0.1"), "bob")
	require.GreaterOrEqual(t, why.retryAfter, fullRetry)
}

func TestConnectionsPerMember(t *testing.T) {
	var refused, hits names
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		o.OnRefused, o.OnLimit = refused.add, hits.add
		o.Slots = limits.NewSlots(limits.SlotOptions{Connections: 2, PerMember: 1})
	})
	connected(t, srv, url, "ann")
	_, response, err := websocket.DefaultDialer.Dial(url+"ann", nil)
	require.ErrorIs(t, err, websocket.ErrBadHandshake)
	require.Equal(t, http.StatusTooManyRequests, response.StatusCode)
	require.Regexp(t, "^([5-9]|1[01])$", response.Header.Get("Retry-After"))
	connected(t, srv, url, "bob")
	_, response, err = websocket.DefaultDialer.Dial(url+"cem", nil)
	require.ErrorIs(t, err, websocket.ErrBadHandshake)
	require.Equal(t, http.StatusServiceUnavailable, response.StatusCode)
	require.Regexp(t, "^([5-9]|10)$", response.Header.Get("Retry-After"))
	require.Equal(t, []string{"member", "full"}, refused.all())
	require.Equal(t, []string{"capacity.connectionsPerMember", "capacity.connections"}, hits.all())
}

func TestCloseNoticesAreGivenBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, func(o *Options, _ *actions.Options) {
			o.Ready = func() bool { return false }
			o.Limits.AcceptPerSecond = 5
		})
		conn := dialPipe(t, srv, &srv.webSocket, "member=ann&handshake=close")
		hears(t, conn, `"code":"unavailable"`)
		closedWith(t, conn, protocol.CloseAtCapacity)
		synctest.Wait()
		require.Zero(t, srv.closeNotices.Load())
		require.InDelta(t, 1, value(t, srv.metrics.errors[protocol.CodeUnavailable]), 0)
		require.InDelta(t, 1, value(t, srv.metrics.closed.WithLabelValues("1013")), 0)
		require.InDelta(t, 0.5, float64(srv.closeNoticeRate.Limit()), 0, "a tenth of spec.capacity.acceptPerSecond")
		require.Equal(t, 1, srv.closeNoticeRate.Burst())
	})
}

func TestPlainRequestsAreToldToUpgrade(t *testing.T) {
	var log names
	srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Logger = log.logger() })
	w := httptest.NewRecorder()
	srv.ServeWebSocket(w, httptest.NewRequest(http.MethodGet, "/ws", nil))
	require.Subset(t, w.Header(), http.Header{"Upgrade": {"websocket"}, "Connection": {"Upgrade"}})
	require.Contains(t, strings.Join(log.all(), ""), "reason=not_websocket status=426")
}

func (srv *Server) refuseWebSocket(w http.ResponseWriter, r *http.Request, why *refusal) {
	srv.refuse(w, r, why, &srv.webSocket)
}

// Errors of custom authenticators may contain secrets, so clients do not see them.
func TestRefusalOf(t *testing.T) {
	refused := refusalOf(errors.New("the password is hunter2"), "credentials")
	require.Equal(t, []any{http.StatusServiceUnavailable, "credentials"}, []any{refused.status, refused.label})
	require.NotContains(t, refused.message, "hunter2")
	require.GreaterOrEqual(t, refused.retryAfter, fullRetry)

	noKeys := &auth.Error{Status: http.StatusServiceUnavailable, Message: "no keys"}
	refused = refusalOf(fmt.Errorf("wrapped: %w", noKeys), "x")
	require.Equal(t, []string{"no keys", "x"}, []string{refused.message, refused.label})
	require.Equal(t, protocol.CodeUnavailable, refused.code)
	require.Positive(t, refused.retryAfter)

	refused = refusalOf(&auth.Error{Status: http.StatusUnauthorized, Code: "forbidden", Challenge: "Bearer"}, "x")
	require.Equal(t, []any{http.StatusUnauthorized, protocol.CodeForbidden}, []any{refused.status, refused.code})
	require.Zero(t, refused.retryAfter, "the same credentials will not be accepted later")
	srv, _ := newServer(t, nil)
	for _, refuse := range []func(http.ResponseWriter, *http.Request, *refusal){srv.refuseWebSocket, srv.refuseStream} {
		w := httptest.NewRecorder()
		refuse(w, httptest.NewRequest(http.MethodGet, "/", nil), refused)
		require.Equal(t, "Bearer", w.Header().Get("WWW-Authenticate"))
		require.Empty(t, w.Header().Get("Retry-After"))
	}
}

// Clients do not return all at once, and not before they were told to.
func TestRetryDelaysAreRandom(t *testing.T) {
	srv, _ := newServer(t, nil)
	for name, tt := range map[string]struct {
		delay       func() time.Duration
		least, most time.Duration
	}{
		"unavailable": {func() time.Duration { return unavailable("", "", 5*time.Second).retryAfter }, 5 * time.Second, 10 * time.Second},
		"too many":    {func() time.Duration { return srv.tooMany("", "", "", 3*time.Second).retryAfter }, 3 * time.Second, 7 * time.Second},
		"streams":     {func() time.Duration { return spreadRetry(time.Second) }, time.Second, 3 * time.Second},
		"busy":        {func() time.Duration { return srv.busy("", "", 10*time.Second).retryAfter }, 9 * time.Second, 11 * time.Second},
	} {
		shortest, longest := time.Hour, time.Duration(0)
		for range 1000 {
			d := tt.delay()
			shortest, longest = min(shortest, d), max(longest, d)
		}
		require.GreaterOrEqual(t, shortest, tt.least, name)
		require.LessOrEqual(t, longest, tt.most, name)
		require.Greater(t, longest-shortest, (tt.most-tt.least)*3/4, name)
	}
}

// An address that opens connections too fast is told when to retry. Others are not affected.
func TestNewConnectionsOfAnAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hits names
		srv := newOffline(t, func(o *Options, _ *actions.Options) {
			o.Proxies, o.OnLimit = limits.Proxies{netip.MustParsePrefix("127.0.0.0/8")}, hits.add
			o.Addresses = limits.NewKeyed[netip.Addr](limits.KeyedOptions{PerSecond: 1, MaxKeys: 100})
		})
		forwarded := func(address string) *httptest.ResponseRecorder {
			r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(handshake)))
			require.NoError(t, err)
			r.RemoteAddr = "127.0.0.1:1"
			r.Header.Set("X-Forwarded-For", "203.0.113.99, "+address)
			w := httptest.NewRecorder()
			srv.ServeWebSocket(w, r)
			return w
		}
		piped(t, srv, &srv.webSocket, "ann")
		w := forwarded("192.0.2.1")
		require.Equal(t, http.StatusTooManyRequests, w.Code)
		require.Contains(t, []string{"1", "2", "3"}, w.Header().Get("Retry-After"))
		require.NotEqual(t, http.StatusTooManyRequests, forwarded("192.0.2.2").Code)

		conn := dialPipe(t, srv, &srv.webSocket, "member=ann&handshake=close")
		hears(t, conn, `"code":"rate_limited","message":"this address opens connections faster than `+
			`spec.rateLimits.perAddress.connectionsPerSecond allows: try again later","retryAfterMs":`)
		closedWith(t, conn, protocol.CloseAtCapacity)
		require.Equal(t, slices.Repeat([]string{"rateLimits.perAddress.connectionsPerSecond"}, 2), hits.all())
		time.Sleep(time.Second)
		piped(t, srv, &srv.webSocket, "ann")
	})
}

func TestRefusedHandshakes(t *testing.T) {
	var hits names
	ready := true
	srv, url := newServer(t, func(o *Options, a *actions.Options) {
		o.OnLimit = hits.add
		o.Ready, a.Limits.JoinsPerSecond = func() bool { return ready }, 1
	})
	dial := func(query string) *http.Response {
		_, response, err := websocket.DefaultDialer.Dial(url+"ann"+query, nil)
		require.ErrorIs(t, err, websocket.ErrBadHandshake)
		return response
	}
	unavailable := func() string { message, _ := srv.Unavailable(); return message }
	require.Equal(t, http.StatusBadRequest, dial("&session=%01").StatusCode)
	require.Empty(t, unavailable())
	ready = false
	require.Contains(t, unavailable(), "starting")
	response := dial("")
	require.Equal(t, http.StatusServiceUnavailable, response.StatusCode)
	require.Contains(t, []string{"1", "2"}, response.Header.Get("Retry-After"))
	ready = true
	stream, err := http.Get(eventsURL(url) + "member=ann&channel=1&channel=2&channel=3&channel=4")
	require.NoError(t, err)
	require.NoError(t, stream.Body.Close())
	require.Equal(t, http.StatusServiceUnavailable, stream.StatusCode, "it joins too many channels at once")
	require.Equal(t, []string{"capacity.joinsPerSecond"}, hits.all())
	srv.opts.Drainer.Refuse()
	require.Contains(t, unavailable(), "draining")
	require.Equal(t, http.StatusServiceUnavailable, dial("").StatusCode)
}
