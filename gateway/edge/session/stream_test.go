package session

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// eventsURL returns the URL of event streams, for a URL from newServer.
func eventsURL(url string) string {
	return strings.Replace(strings.TrimSuffix(url, "/ws?member="), "ws://", "http://", 1) + "/v1/events?"
}

// follow opens a stream, which the test must read to its end.
func follow(t *testing.T, url, query string) io.Reader {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	t.Cleanup(cancel)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, eventsURL(url)+query, nil)
	require.NoError(t, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	t.Cleanup(func() { _ = response.Body.Close() })
	require.Equal(t, http.StatusOK, response.StatusCode)
	require.Equal(t, "no-store, no-transform", response.Header.Get("Cache-Control"), "proxies must not compress it")
	return response.Body
}

func readAll(t *testing.T, r io.Reader) string {
	t.Helper()
	text, err := io.ReadAll(r)
	require.NoError(t, err)
	return current(t, text)
}

// pipedStream opens a stream, for use with synctest. It returns the whole HTTP response.
func pipedStream(t *testing.T, srv *Server, query string) io.Reader {
	t.Helper()
	server, client := net.Pipe()
	t.Cleanup(func() { _ = client.Close() })
	require.NoError(t, server.SetDeadline(time.Now().Add(time.Second))) // like an HTTP server
	srv.ServeEvents(pipeWriter{httptest.NewRecorder(), server}, httptest.NewRequest(http.MethodGet, "/?"+query, nil))
	synctest.Wait()
	return client
}

// Streams start with an id, so that the gateway recognizes a reconnect. Messages have their own.
func TestWholeStream(t *testing.T) {
	for _, tt := range []struct {
		history     bool
		query, want string
	}{
		{false, "", "id: 1 welcome presence:snapshot starling:joined id: m1 m starling:close"},
		{false, "&lastEventId=x", "id: x welcome presence:snapshot gap starling:joined id: m1 m starling:close"},
		{true, "&limit=10000", `id: 1 welcome presence:snapshot id: \S{3,} starling:joined id: \S{3,} m starling:close`},
		{true, "&presence=none", `id: 1 welcome id: \S{3,} starling:joined id: \S{3,} m starling:close`},
	} {
		synctest.Test(t, func(t *testing.T) {
			var change func(*Options, *actions.Options)
			if tt.history {
				change = withHistory(t, nil, nil)
			}
			srv := newOffline(t, change)
			stream := pipedStream(t, srv, "member=ann&channel=r&data=7"+tt.query)
			time.Sleep(2 * time.Second)
			require.Equal(t, map[string]string{"ann": "7"}, srv.opts.Hub.Snapshot("r").Data)
			_, err := srv.opts.Hub.Publish("r", "m", nil, hub.PublishOptions{MID: "m1"})
			require.NoError(t, err)
			srv.MemberSessions("ann")[0].End(protocol.CloseRestart, "the end")
			head, body, _ := strings.Cut(readAll(t, stream), "\r\n\r\n")
			require.Equal(t, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nCache-Control: no-store, no-transform\r\n"+
				"X-Accel-Buffering: no\r\nConnection: close", head)
			outline := regexp.MustCompile(`retry: \d+|data: \{"type":"([^"]*).*`).ReplaceAllString(body, "$1")
			require.Regexp(t, "^"+tt.want+"$", strings.Join(strings.Fields(outline), " "))
		})
	}
}

func TestSlowStreamsAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		stream := pipedStream(t, srv, "member=ann")
		srv.MemberSessions("ann")[0].Send(make([]byte, 5<<20))
		require.Contains(t, readAll(t, stream), `data: {"type":"starling:close","payload":{"code":4008,`)
		srv.awaitEmpty(t)
		require.InDelta(t, 1, value(t, srv.metrics.closed.WithLabelValues("4008")), 0)
	})
}

// named gives all clients an info claim.
type named struct{}

func (named) Authenticate(*http.Request) (auth.Identity, error) {
	return auth.Identity{MemberID: "ann", Info: `{"name":"Ann"}`}, nil
}

func TestProblemsOfStreams(t *testing.T) {
	for query, want := range map[string]string{
		"":                    `#bad_request","title":"Invalid request","status":505,"detail":"event streams require HTTP/1.1"`,
		"channel=a&data=1":    `#bad_request","title":"Invalid request","status":400,"detail":"data must be an object`,
		"channel=a&channel=b": `#too_many_channels","title":"Too many channels","status":400,"detail":"the stream has`,
		"channel=a&limit=0":   `#bad_request","title":"Invalid request","status":400,"detail":"limit is`,
	} {
		srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Auth, o.Limits.Channels = named{}, 1 })
		w := httptest.NewRecorder() // can't be hijacked, like HTTP/2
		srv.ServeEvents(w, httptest.NewRequest(http.MethodGet, "/?"+query, nil))
		require.Contains(t, w.Body.String(), want)
		require.Zero(t, srv.opts.Slots.Open())
	}
}

// If the gateway has no room for a channel, the stream ends, so that the client tries again later.
func TestStreamEndsIfAJoinIsRefused(t *testing.T) {
	srv, url := newServer(t, func(o *Options, a *actions.Options) {
		h := hub.New(hub.Options{MaxChannels: 1, Logger: slog.New(slog.DiscardHandler)})
		t.Cleanup(h.Close)
		o.Hub, a.Hub = h, h
	})
	text := readAll(t, follow(t, url, "member=ann&channel=a&channel=b&channel=c&presence=none"))
	require.Contains(t, text, `"channel":"b","request":"join"`)
	require.NotContains(t, text, `"channel":"c"`)
	require.NotContains(t, text, protocol.StreamJoined)
	require.Contains(t, text, fmt.Sprintf(`"code":%d`, protocol.CloseAtCapacity))
	srv.awaitEmpty(t)
	require.Empty(t, srv.opts.Hub.ChannelNames())
	require.InDelta(t, 2, value(t, srv.metrics.requests[protocol.Join]), 0)
}

// Proxies refuse long headers, so the id of an event leaves out offsets if there are too many.
func TestStreamIDsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const channels = 300
		var query strings.Builder
		for i := range channels {
			fmt.Fprintf(&query, "channel=%d&", i)
		}
		parse := func(lastID string) streamQuery {
			r := httptest.NewRequest(http.MethodGet, "/v1/events?"+query.String(), nil)
			r.Header.Set("Last-Event-ID", lastID)
			q, err := parseStreamQuery(r, channels)
			require.NoError(t, err)
			return q
		}
		offset := func(channel int) string { return fmt.Sprintf("%0100d", channel) }
		var ids []string
		o := newStreamOffsets(parse(""), func(string) bool { return true }, func(frame []byte) error {
			if id, ok := strings.CutPrefix(strings.Split(string(frame), "\n")[0], "id: "); ok {
				ids = append(ids, id)
			}
			return nil
		})
		sent := func() []string {
			o.mu.Lock()
			defer o.mu.Unlock()
			return ids
		}
		for i := range channels {
			o.joined(protocol.JoinReply{Channel: strconv.Itoa(i), Offset: offset(i + 1)})
		}
		require.Len(t, sent(), 2, "long ids are sent once a second, and with the last join")
		for i := range channels {
			require.NoError(t, o.deliver(&hub.Event{Type: "m", Channel: strconv.Itoa(i), Offset: offset(i)}))
		}
		require.Len(t, sent(), 2)
		time.Sleep(10 * streamIDPause)
		require.Len(t, sent(), 3, "the last id needs no event")
		id := sent()[2]
		require.Less(t, len("Last-Event-ID: \r\n")+len(id), 8<<10)
		kept := 0
		for i, c := range parse(id).channels {
			if c.after != unknownOffset {
				require.Equal(t, offset(i), c.after)
				kept++
			}
		}
		require.Greater(t, kept, 60)
	})
}

// A client that reconnects before it has joined all channels may have missed messages.
func TestStreamsResumeEveryChannel(t *testing.T) {
	for lastID, want := range map[string]string{
		"": "||", "a,b,": "a|b|", "a,-,c": "a|-|c", "3w5e11264sgsf-1k": "-|-|-", "a,b,c,d": "-|-|-",
	} {
		r := httptest.NewRequest(http.MethodGet, "/v1/events?channel=x&channel=y&channel=z&lastEventId="+lastID, nil)
		q, err := parseStreamQuery(r, 3)
		require.NoError(t, err)
		require.Equal(t, want, q.channels[0].after+"|"+q.channels[1].after+"|"+q.channels[2].after)

		r.Header.Set("Last-Event-ID", "d,e,f") // a browser reconnects with the same URL
		q, err = parseStreamQuery(r, 3)
		require.NoError(t, err)
		require.Equal(t, "d", q.channels[0].after)
	}
	split := httptest.NewRequest(http.MethodGet, "/v1/events?channel=x&channel=y&channel=z&moreOffsets=c", nil)
	split.Header.Set("Last-Event-ID", "a,b")
	whole, err := parseStreamQuery(split, 3)
	require.NoError(t, err)
	require.Equal(t, "abc", whole.channels[0].after+whole.channels[1].after+whole.channels[2].after)

	r := httptest.NewRequest(http.MethodGet, "/v1/events?channel=x&channel=y&presence=count&presence=none&data=&data=1", nil)
	q, err := parseStreamQuery(r, 2)
	require.NoError(t, err)
	require.Equal(t, []streamChannel{
		{name: "x", presence: hub.PresenceCount}, {name: "y", presence: hub.PresenceNone, data: []byte("1")},
	}, q.channels)
	all := func(string) bool { return true }
	o := newStreamOffsets(streamQuery{channels: []streamChannel{{name: "x"}, {name: "y", after: "b"}}}, all, nil)
	require.Equal(t, "a,b", o.next("x", "a"))
	require.Empty(t, o.next("y", ""), "who joins, for example, changes no offset")
	require.Equal(t, "c,b", o.next("x", "c"))
	o = newStreamOffsets(streamQuery{channels: []streamChannel{{name: "x"}, {name: "y"}}}, all, nil)
	require.Equal(t, "a,-", o.next("x", "a"))
}

// What a client sends in the query reaches others, who would lose their connection because of
// invalid text.
func TestStreamQueriesAreUTF8(t *testing.T) {
	parse := func(query string) (streamQuery, error) {
		return parseStreamQuery(httptest.NewRequest(http.MethodGet, "/v1/events?"+query, nil), 3)
	}
	for query, want := range map[string]string{
		"lastEventId=a%0adata:x": "lastEventId must be", "lastEventId=%ff": "lastEventId must be",
		"channel=a&channel=b&channel=c&presence=full&presence=none": "presence must be given once",
		"%zz": "invalid query", "limit=0": "limit is", fmt.Sprint("limit=", protocol.MaxLimit+1): "must be an integer from 1 to",
		"channel=a&presence=x": `must be "full", "count" or "none"`, "channel=a&data=1&data=2": "data must be given once",
		"channel=%ff": "channel is not UTF-8", "channel=r&data=%22%ff%22": "data is not valid UTF-8",
		"channel=r&data=x": "channel 1: ",
	} {
		_, err := parse(query)
		require.ErrorContains(t, err, want)
	}
	q, err := parse(`channel=r&data=%22%5cud83d%22`)
	require.NoError(t, err)
	require.Equal(t, `"\ufffd"`, string(q.channels[0].data))
}

// A client that reconnects may have missed messages in channels without history.
func TestResumedStreamsReportAGap(t *testing.T) {
	for query, gaps := range map[string]int{"": 0, "&lastEventId=1": 1} {
		srv, url := newServer(t, nil)
		stream := follow(t, url, "member=ann&channel=a&channel=b&presence=full&presence=none"+query)
		eventually(t, func() bool { return srv.opts.Hub.MemberCount("b") == 1 && len(srv.MemberSessions("ann")) == 1 })
		_, err := srv.opts.Hub.Publish("b", "m", nil, hub.PublishOptions{})
		require.NoError(t, err)
		s := srv.MemberSessions("ann")[0]
		require.NoError(t, s.Deliver(&hub.Event{
			Type: "cursor", Channel: "b", MID: "m1", Signal: new(hub.Signal), UnixMilli: nowMs(),
		}))
		s.End(protocol.CloseRestart, "the end")
		text := readAll(t, stream)
		for _, channel := range []string{"a", "b"} {
			require.Equal(t, gaps, strings.Count(text, `"type":"gap","payload":{"channel":"`+channel+`"`), text)
		}
		require.Equal(t, 1, strings.Count(text, `data: {"type":"presence:snapshot"`), text)
		require.Contains(t, text, `"type":"m"`)
		require.Contains(t, text, `"type":"cursor"`)
		require.NotContains(t, text, "id: m1", "a client cannot continue after a signal")
	}
}

// EventSource gives up after an error status. With handshake=close, it retries if that can help.
func TestRefusedStreams(t *testing.T) {
	ready := true
	_, url := newServer(t, func(o *Options, _ *actions.Options) { o.Ready = func() bool { return ready } })
	get := func(query string) (status int, text string) {
		response, err := http.Get(eventsURL(url) + query)
		require.NoError(t, err)
		defer func() { _ = response.Body.Close() }()
		require.Equal(t, response.StatusCode == http.StatusOK, response.Header.Get("Content-Type") == "text/event-stream")
		require.Contains(t, response.Header.Get("Cache-Control"), "no-store")
		return response.StatusCode, readAll(t, response.Body)
	}
	status, text := get("member=ann&channel=a&channel=a&handshake=close")
	require.Equal(t, http.StatusBadRequest, status)
	require.Contains(t, text, `"code":"bad_request"`)
	ready = false
	status, text = get("member=ann&channel=a")
	require.Equal(t, http.StatusServiceUnavailable, status)
	const why = `"this gateway is starting: try again later"`
	require.Regexp(t, `"detail":`+why+`,"code":"unavailable","retryAfterMs":1\d{3}\b`, text)
	status, text = get("member=ann&channel=a&handshake=close")
	require.Equal(t, http.StatusOK, status)
	require.Regexp(t, `^retry: 1\d{3}\s+data: .*"code":"unavailable","message":`+why+`,"retryAfterMs":1\d{3}\b.*`+
		`\s+data: \{"type":"starling:close","payload":\{"code":1013,"reason":`+why, text)
}

// Scripts can only read a stream from an allowed origin if its headers say so.
func TestStreamsForPages(t *testing.T) {
	srv, url := newServer(t, nil)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, eventsURL(url)+"member=ann", nil)
	require.NoError(t, err)
	origin := "http://" + request.Host
	request.Header.Set("Origin", origin)
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	require.Equal(t, []string{origin, "Origin"},
		[]string{response.Header.Get("Access-Control-Allow-Origin"), response.Header.Get("Vary")})
	require.NoError(t, response.Body.Close())
	srv.awaitEmpty(t)
	request.Header.Set("Origin", "http://other.example")
	response, err = http.DefaultClient.Do(request)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusForbidden, response.StatusCode)
	require.Empty(t, response.Header.Get("Access-Control-Allow-Origin"))

	for _, tt := range []struct {
		method, origin string
		status         int
		allowed        bool
	}{
		{http.MethodOptions, origin, http.StatusNoContent, true},
		{http.MethodOptions, "http://other.example", http.StatusForbidden, false},
		{http.MethodPost, origin, http.StatusMethodNotAllowed, true},
	} {
		request.Method = tt.method
		request.Header.Set("Origin", tt.origin)
		response, err = http.DefaultClient.Do(request)
		require.NoError(t, err)
		require.Equal(t, tt.method == http.MethodPost, strings.Contains(readAll(t, response.Body), `"code":"bad_request"`))
		require.NoError(t, response.Body.Close())
		require.Equal(t, tt.status, response.StatusCode)
		require.Equal(t, tt.allowed, response.Header.Get("Access-Control-Allow-Origin") == origin)
		require.Equal(t, tt.status == http.StatusMethodNotAllowed, response.Header.Get("Allow") == "GET, OPTIONS")
		require.Equal(t, tt.allowed, response.Header.Get("Access-Control-Expose-Headers") == "Retry-After")
		require.Equal(t, "Origin", response.Header.Get("Vary"))
		if tt.status == http.StatusNoContent {
			require.Subset(t, response.Header, http.Header{
				"Access-Control-Allow-Methods": {"GET"}, "Access-Control-Max-Age": {"600"},
				"Access-Control-Allow-Headers": {"Authorization, Cache-Control, Last-Event-ID"},
			})
		}
	}
	request.Header.Del("Origin")
	response, err = http.DefaultClient.Do(request)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.NotContains(t, response.Header, "Access-Control-Allow-Origin")
}

func TestStreamsAcceptNoRequests(t *testing.T) {
	srv, url := newServer(t, nil)
	address := strings.TrimPrefix(strings.TrimSuffix(url, "/ws?member="), "ws://")
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	require.NoError(t, conn.SetDeadline(time.Now().Add(patience)))
	_, err = io.WriteString(conn, "GET /v1/events?member=ann HTTP/1.1\r\nHost: x\r\n\r\n")
	require.NoError(t, err)
	eventually(t, func() bool { return len(srv.MemberSessions("ann")) == 1 })
	_, err = io.WriteString(conn, "x")
	require.NoError(t, err)
	require.Contains(t, readAll(t, conn), "event streams do not accept requests")
	require.NoError(t, conn.Close())
	srv.awaitEmpty(t)
}

func TestCloseCodesOfRefusals(t *testing.T) {
	for status, want := range map[int]protocol.CloseCode{
		401: protocol.CloseExpired, 503: protocol.CloseAtCapacity, 429: protocol.CloseAtCapacity, 403: protocol.ClosePolicy,
	} {
		require.Equal(t, want, (&refusal{status: status}).closeCode())
	}
	require.EqualValues(t, 4007, (&refusal{status: 403, close: 4007}).closeCode())
}

// slowPeers confirm joins of the channel "late" just in time, and no others.
type slowPeers struct{}

func (slowPeers) AwaitRoom(context.Context) {}

func (slowPeers) CatchUp(context.Context, ...string) {}

func (slowPeers) IsCurrent(string) bool { return true }

func (slowPeers) AwaitInterest(ctx context.Context, channel string, _ uint64) bool {
	return channel == "late" && sleep.For(ctx, actions.MaxWait-time.Millisecond)
}

func TestPartialJoins(t *testing.T) {
	for channel, want := range map[string]string{
		"late":  `{"channel":"late","newlyPresent":true}`,
		"never": `{"channel":"never","newlyPresent":true,"partial":true}`,
	} {
		synctest.Test(t, func(t *testing.T) {
			srv := newOffline(t, func(_ *Options, a *actions.Options) { a.Peers = slowPeers{} })
			conn, _ := piped(t, srv, &srv.webSocket, "ann")
			request(t, conn, `{"type":"join","id":1,"payload":{"channel":%q,"presence":"none"}}`, channel)
			hears(t, conn, want)
			stream := pipedStream(t, srv, "member=bob&presence=none&channel="+channel)
			time.Sleep(actions.MaxWait)
			srv.MemberSessions("bob")[0].End(protocol.CloseRestart, "the end")
			require.Contains(t, readAll(t, stream), want)
		})
	}
}

// The gateway ends a stream that was asked to move once the overlap is over.
func TestStreamsEndAfterTheOverlap(t *testing.T) {
	var now atomic.Int64
	now.Store(5000)
	srv, url := newServer(t, func(o *Options, _ *actions.Options) { o.Clock = now.Load })
	stream := follow(t, url, "member=ann")
	eventually(t, func() bool { return len(srv.MemberSessions("ann")) == 1 })
	s := srv.MemberSessions("ann")[0]
	s.check(now.Load()+10*srv.opts.Heartbeat.Milliseconds(), 0)
	require.False(t, s.IsClosing(), "streams are always silent")
	s.Move("drain", 100*time.Millisecond, 200*time.Millisecond)
	s.check(5300, 0)
	require.False(t, s.IsClosing())
	s.check(5301, 0)
	require.True(t, s.IsClosing())
	text := readAll(t, stream)
	require.Regexp(t, `(?m)^data: .*"reason":"drain","afterMs":100,"overlapMs":200`, text)
	require.Contains(t, text, fmt.Sprintf(`"code":%d`, protocol.CloseRestart))
	srv.awaitEmpty(t)
}

// EventSource reconnects soon, so that the member stays present, but not if the gateway is full.
func TestStreamsSayWhenToReconnect(t *testing.T) {
	for code, least := range map[protocol.CloseCode]time.Duration{
		protocol.CloseRestart: shortRetry, protocol.CloseTooSlow: shortRetry, protocol.CloseAtCapacity: fullRetry,
	} {
		for range 50 {
			var ms int64
			_, err := fmt.Sscanf(string(streamWire{}.CloseNotice(code, "x")), "retry: %d", &ms)
			require.NoError(t, err)
			require.GreaterOrEqual(t, ms, least.Milliseconds())
			require.Less(t, ms, 3*least.Milliseconds())
		}
	}
}
