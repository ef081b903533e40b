// Package pusher serves clients and backends that use Pusher Channels, protocol 7.
//
// In the hub, an app's channels have the app's prefix, so native and Pusher clients can share them.
// A connection's member ID is its socket ID, except in presence channels, where the app's backend
// chooses the ID.
package pusher

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// An App serves the clients of a Pusher app. It implements [session.Dialect].
type App struct {
	*auth.App
	opts   Options
	encode func(*hub.Event) []byte
	ping   []byte
	slow   []byte
}

var _ session.Dialect = (*App)(nil)

func newApp(app *auth.App, opts Options) *App {
	a := &App{
		App: app, opts: opts, ping: protocol.PingFrame(nil), slow: protocol.CloseFrame(closeBackOff, session.TooSlow),
	}
	a.encode = a.encodeEvent // a method value would allocate for every event
	return a
}

// Pusher's close codes. After 4000 to 4099, clients do not reconnect. After 4100 to 4199, they wait
// before they reconnect. After 4200 to 4299, they reconnect at once.
const (
	closeUnknownApp   protocol.CloseCode = 4001
	closeBadVersion   protocol.CloseCode = 4007
	closeUnauthorized protocol.CloseCode = 4009
	closeBackOff      protocol.CloseCode = 4100
	closeReconnect    protocol.CloseCode = 4200
)

// Identify implements [session.Dialect]. Clients are anonymous until they subscribe to a channel
// that requires a signature.
func (a *App) Identify(r *http.Request) (auth.Identity, error) {
	if a.Key == "" {
		return auth.Identity{}, &session.RefusedError{Code: closeUnknownApp, Message: "no app has this key"}
	}
	// Older versions differ only in what they require of clients.
	if version := r.URL.Query().Get("protocol"); !slices.Contains([]string{"5", "6", "7"}, version) {
		return auth.Identity{}, &session.RefusedError{
			Code: closeBadVersion, Message: "unsupported protocol version: must be 5, 6 or 7",
		}
	}
	return auth.Identity{MemberID: a.opts.NextID(), Method: "pusher"}, nil
}

// AppID implements [session.Dialect].
func (a *App) AppID() string { return a.ID }

// Open implements [session.Dialect].
func (a *App) Open(s *session.Session) session.Receiver {
	s.Send(established(s.ID(), a.opts.Heartbeat))
	return &conn{app: a, session: s}
}

// Event implements [session.Wire].
func (a *App) Event(e *hub.Event) []byte { return e.Encoded(Format, a.encode) }

// Error implements [session.Wire].
func (a *App) Error(err *protocol.Error) []byte { return errorFrame(err, a.channel(err.Channel)) }

// Ping implements [session.Wire]. WebSocket libraries answer it automatically.
func (a *App) Ping() []byte { return a.ping }

// Move implements [session.Wire]. Clients cannot have two connections, so there is no overlap.
func (a *App) Move(_ string, after, _ time.Duration) (frame []byte, closeAfter time.Duration) {
	return nil, max(after, time.Millisecond)
}

// CloseNotice implements [session.Wire].
func (a *App) CloseNotice(code protocol.CloseCode, reason string) []byte {
	switch code { //nolint:exhaustive // the others are Pusher's own
	case protocol.CloseTooSlow:
		return a.slow // prebuilt, because each session needs it when it opens
	case protocol.CloseAtCapacity:
		code = closeBackOff
	case protocol.CloseGoingAway, protocol.CloseRestart:
		code = closeReconnect
	case protocol.ClosePolicy, protocol.CloseTooBig:
		code = closeUnauthorized
	}
	return protocol.CloseFrame(code, reason)
}

// full returns the hub's name for an app's channel.
func (a *App) full(channel string) string { return a.ChannelPrefix + channel }

// channel is the inverse of full.
func (a *App) channel(full string) string { return strings.TrimPrefix(full, a.ChannelPrefix) }
