package session

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// hears checks the client's next message.
func hears(t *testing.T, conn *websocket.Conn, want string) {
	t.Helper()
	require.Contains(t, receive(t, conn), want)
}

// receive returns the client's next message.
func receive(t *testing.T, conn *websocket.Conn) string {
	t.Helper()
	_, message, err := conn.ReadMessage()
	require.NoError(t, err)
	return current(t, message)
}

var timestamps = regexp.MustCompile(`"ts":(\d+)`)

// current checks that frames have the current time, in milliseconds, and returns them.
func current(t *testing.T, frames []byte) string {
	t.Helper()
	for _, ts := range timestamps.FindAllSubmatch(frames, -1) {
		require.WithinDuration(t, time.Now(), issued(string(ts[1])), time.Hour, "%.300s", frames)
	}
	return string(frames)
}

const (
	ping = `{"type":"ping"}`
	join = `{"type":"join","id":1,"payload":{"channel":"r","presence":"none"}}`
)

// A member who is removed from a channel gets nothing more of it at once, even while another
// request takes long. Connections elsewhere hear nothing.
func TestRemovedMembers(t *testing.T) {
	srv, url := newServer(t, nil)
	conn, s := connected(t, srv, url, "ann")
	elsewhere := raw.Connect(t, url+"ann", nil).Socket
	hears(t, elsewhere, `"welcome"`)
	require.Contains(t, say(t, conn, join), `"reply"`)
	s.turn.Lock()
	require.Equal(t, 1, srv.Remove("r", "ann"))
	require.False(t, srv.opts.Hub.IsJoined("r", s.id))
	require.Zero(t, srv.Remove("r", "ann"))
	for _, r := range []protocol.Request{{Type: protocol.Typing}, {Type: protocol.Update, Data: []byte("1")}} {
		r.Channel, r.Typing = "r", true
		require.Equal(t, protocol.CodeNotJoined, s.handle(&r).Code)
	}
	s.endTurn()
	hears(t, conn, "removed from the channel by the application")
	require.Contains(t, say(t, conn, ping), `"pong"`)
	require.Contains(t, say(t, elsewhere, ping), `"pong"`)

	require.Contains(t, say(t, conn, join), `"reply"`)
	s.turn.Lock()
	require.Equal(t, 1, srv.Remove("r", "ann"))
	require.Equal(t, protocol.CodeNotJoined, s.handle(&protocol.Request{Type: protocol.Leave, Channel: "r"}).Code)
	s.endTurn()
	require.Contains(t, say(t, conn, ping), `"pong"`, "it was leaving anyway")

	var isDone atomic.Bool
	s.do(func() { s.do(func() { isDone.Store(true) }) })
	eventually(t, isDone.Load) // a task during another one is not left behind
}

// What happens to a client while its request is handled follows the reply.
func TestRemovalDuringARequest(t *testing.T) {
	var srv *Server
	srv, url := newServer(t, func(_ *Options, a *actions.Options) {
		a.OnClientMessage = func(_, _ string, m actions.Message) { srv.Remove(m.Channel, "ann") }
	})
	conn, _ := connected(t, srv, url, "ann")
	require.Contains(t, say(t, conn, join), `"reply"`)
	require.Contains(t, say(t, conn, `{"type":"publish","id":2,"payload":{"channel":"r","type":"m"}}`), `"reply"`)
	hears(t, conn, "removed from the channel by the application")
}

// A dated verifier accepts tokens that are times, in Unix milliseconds.
type dated struct{ auth.Anonymous }

func (d dated) Authenticate(r *http.Request) (auth.Identity, error) {
	identity, err := d.Anonymous.Authenticate(r)
	if err == nil {
		identity.Issued = issued(r.URL.Query().Get("issued"))
	}
	return identity, err
}

func (dated) Renew(_ context.Context, token string) (auth.Identity, error) {
	return auth.Identity{MemberID: "ann", Issued: issued(token), Expires: expiry}, nil
}

func issued(text string) time.Time {
	if ms, err := strconv.ParseInt(text, 10, 64); err == nil {
		return time.UnixMilli(ms)
	}
	return time.Time{}
}

// A client whose token was revoked needs a new one for everything except leaving, within ten
// seconds.
func TestRevokedTokens(t *testing.T) {
	var validFrom atomic.Int64
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		o.Auth, o.ValidFrom = dated{}, func(string) int64 { return validFrom.Load() }
	})
	conn, s := connected(t, srv, strings.Replace(url, "?", "?issued=5000&", 1), "ann")
	revoke := func(from int64) {
		validFrom.Store(from)
		require.Equal(t, 1, srv.Renew("ann", from))
	}
	revoke(5000)
	require.Contains(t, say(t, conn, join), `"reply"`, "the token is new enough")
	revoke(6000)
	revoke(6000)
	hears(t, conn, `{"withinMs":10000}`)
	expires := s.expires.Load()
	require.InDelta(t, time.Now().Add(renewWithin).UnixMilli(), expires, float64(patience.Milliseconds()))
	refused := say(t, conn, join)
	require.Contains(t, refused, `"unavailable"`)
	require.Contains(t, refused, `"retryAfterMs":500`)
	require.Contains(t, say(t, conn, `{"type":"publish","payload":{"channel":"r","type":"m"}}`), `"unavailable"`)
	require.Contains(t, say(t, conn, ping), `"pong"`)
	require.Contains(t, say(t, conn, `{"type":"leave","id":1,"payload":{"channel":"r"}}`), `"reply"`)

	renew := func(token int) string { return fmt.Sprintf(`{"type":"auth","id":1,"payload":{"token":"%d"}}`, token) }
	require.Contains(t, say(t, conn, renew(5999)), `"forbidden"`)
	require.Equal(t, expires, s.expires.Load())
	require.Contains(t, say(t, conn, renew(6000)), `"id":1,"payload":{"expiresAt":5000000000123}`)
	require.Equal(t, expiry.UnixMilli(), s.expires.Load())
	require.Contains(t, say(t, conn, join), `"reply"`)
	revoke(6000)
	require.Contains(t, say(t, conn, ping), `"pong"`)
	revoke(6001)
	hears(t, conn, `{"withinMs":10000}`)
	require.Less(t, s.expires.Load(), expiry.UnixMilli())
	validFrom.Store(6000)

	for query, want := range map[string]int{"&issued=5999": 401, "": 401, "&issued=6000": 101} {
		other, response, err := websocket.DefaultDialer.Dial(url+"bob"+query, nil)
		require.Equal(t, want == 101, err == nil)
		require.Equal(t, want, response.StatusCode, query)
		reason, _ := io.ReadAll(response.Body)
		require.Equal(t, query == "", strings.Contains(string(reason), "token must have iat"))
		if err == nil {
			require.NoError(t, other.Close())
		}
	}
}

// Some clients cannot send a new token, so they must reconnect. Tokens can be revoked just when a
// client connects, or takes another name.
func TestClientsThatMustReconnect(t *testing.T) {
	var validFrom atomic.Int64
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		o.Auth, o.ValidFrom = dated{}, func(string) int64 { return validFrom.Load() }
		next := o.NextID
		o.NextID = func() string { validFrom.Add(1000); return next() } // called after the last check
	})
	stream := follow(t, url, "member=ann&issued=500")
	text := readAll(t, stream)
	require.Contains(t, text, "token must be renewed: reconnect with a new one")
	require.Contains(t, text, fmt.Sprintf(`"code":%d`, protocol.CloseExpired))

	conn, s := connected(t, srv, strings.Replace(url, "?", "?issued=1500&", 1), "ann")
	hears(t, conn, `{"withinMs":10000}`)
	validFrom.Add(1000)
	s.SetMember("ben")
	hears(t, conn, `{"withinMs":10000}`)

	srv, url = newServer(t, nil) // without tokens
	conn, s = connected(t, srv, url, "ann")
	require.Zero(t, srv.Renew("ann", time.Now().UnixMilli()+1000))
	s.turn.Lock()
	s.receiver = silent{} // what an app's backend has signed is only valid for one connection
	s.turn.Unlock()
	require.Equal(t, 1, srv.Renew("ann", time.Now().UnixMilli()+1000))
	_, _, err := conn.ReadMessage()
	require.True(t, websocket.IsCloseError(err, int(protocol.CloseRestart)), "%v", err)
}

// Without tokens, a renewal only affects clients of other protocols that connected before it.
func TestRenewalsWithoutTokens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		validFrom := map[string]int64{"ann": nowMs(), "ben": nowMs() + 1}
		srv := newOffline(t, func(o *Options, _ *actions.Options) {
			o.ValidFrom = func(member string) int64 { return validFrom[member] }
		})
		native, _ := piped(t, srv, &srv.webSocket, "ben")
		require.Contains(t, say(t, native, join), `"reply"`)
		conn, s := piped(t, srv, plain{}, "ann")
		require.False(t, s.IsClosing())
		s.SetMember("ben")
		closedWith(t, conn, protocol.CloseRestart)
	})
}

// A second renewal doesn't give a revoked token more time.
func TestClientsThatDoNotRenewAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, func(o *Options, _ *actions.Options) { o.Auth = dated{} })
		conn, s := piped(t, srv, &srv.webSocket, "ann")
		for range 2 {
			srv.Renew("ann", nowMs())
			hears(t, conn, protocol.TypeRenew)
			time.Sleep(renewWithin / 2)
			s.check(srv.opts.Clock(), nowMs())
		}
		closedWith(t, conn, protocol.CloseExpired)
	})
}

// silent is a receiver of another protocol.
type silent struct{}

func (silent) Receive([]byte) protocol.RequestType { return protocol.Ping }
func (silent) IsRevoked() bool                     { return false }

// All connections of a member hear how far it has read, unless their protocol has no such event.
func TestReadPositionsAreAnnounced(t *testing.T) {
	srv, url := newServer(t, nil)
	conn, s := connected(t, srv, url, "ann")
	for _, r := range []Receiver{silent{}, nil} {
		s.turn.Lock()
		s.receiver = r
		s.turn.Unlock()
		srv.NotifyRead("ann", "r", fmt.Sprint("until ", r))
	}
	hears(t, conn, `{"channel":"r","mid":"until <nil>"}`)
}

// A stream does what was asked of it while it joined its channels.
func TestTasksOfNewStreams(t *testing.T) {
	var srv *Server
	srv, url := newServer(t, func(o *Options, _ *actions.Options) {
		enter := o.Enter
		o.Enter = func() bool { // called before it joins
			s := srv.MemberSessions("ann")[0]
			s.tasks = append(s.tasks, func() { s.End(protocol.CloseRestart, "the end") })
			return enter()
		}
	})
	require.Contains(t, readAll(t, follow(t, url, "member=ann&channel=r&presence=none")), "the end")
}
