package session

import (
	"errors"
	"net/http"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// A Wire encodes the frames that a session sends. All methods return complete frames, or nil to
// send nothing.
type Wire interface {
	// Event returns an encoded event. All sessions with the same wire share it.
	Event(e *hub.Event) []byte
	// Error returns the reply to a refused request.
	Error(err *protocol.Error) []byte
	// Ping returns a keepalive.
	Ping() []byte
	// Move asks the client to reconnect after a delay, and to read from both connections during the
	// overlap. If closeAfter is not 0, the gateway closes the connection after that time.
	Move(reason string, after, overlap time.Duration) (frame []byte, closeAfter time.Duration)
	// CloseNotice returns the last frame of a connection.
	CloseNotice(code protocol.CloseCode, reason string) []byte
}

// A Dialect is a protocol that WebSocket clients can speak instead of starling.v1. Its frames must
// not depend on the connection.
type Dialect interface {
	Wire
	// Identify returns the identity of a new client. The member ID is also the connection's ID. Any
	// error must be a [*RefusedError].
	Identify(r *http.Request) (auth.Identity, error)
	// AppID is the ID of the app whose clients speak the protocol.
	AppID() string
	// Open sends the first frame and returns the handler for the client's messages.
	Open(s *Session) Receiver
}

// A Receiver handles the messages of one connection, one at a time.
type Receiver interface {
	// Receive handles a text message, which is only valid during the call. It returns the
	// corresponding request of starling.v1, or "" if the message is invalid.
	Receive(message []byte) protocol.RequestType
	// IsRevoked reports whether a secret that has authorized the client is gone. Unlike Receive, it
	// can be called at any time.
	IsRevoked() bool
}

// RefusedError says why a [Dialect] refuses a connection.
type RefusedError struct {
	Code    protocol.CloseCode
	Message string
}

func (r *RefusedError) Error() string { return r.Message }

// ServeDialect handles the WebSocket requests of another protocol. Refused clients always get a
// close frame, because a browser does not tell scripts why a handshake failed.
func (srv *Server) ServeDialect(w http.ResponseWriter, r *http.Request, d Dialect) {
	srv.serve(w, r, d)
}

// identifyWith checks a client's credentials.
func (srv *Server) identifyWith(w Wire, r *http.Request) (auth.Identity, *refusal) {
	d, ok := w.(Dialect)
	if !ok {
		return srv.identify(r)
	}
	identity, err := d.Identify(r)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return identity, &refusal{
			status: http.StatusForbidden, code: protocol.CodeForbidden, message: refused.Message, label: "credentials",
			close: refused.Code,
		}
	}
	return identity, nil
}

// Client returns the session's actions. Only a [Receiver] may use it, while it handles a message.
func (s *Session) Client() *actions.Client { return &s.client }

// Pause stops reading from the client for d, or for one heartbeat interval if that is shorter. Only
// a [Receiver] may call it.
func (s *Session) Pause(d time.Duration) {
	sleep.For(s.server.ctx, min(d, s.server.opts.Heartbeat))
	s.markAlive()
}

// SetMember changes the member that the connection belongs to. Only a [Receiver] may call it, while
// it handles a message.
func (s *Session) SetMember(member string) {
	if s.Member() == member {
		return
	}
	s.server.members.remove(s)
	s.renamed.Store(&member)
	s.server.members.add(s)
	s.renewIfRevoked()
}

// AppID returns the app that the client belongs to, or "" if it speaks starling.v1.
func (s *Session) AppID() string {
	if d, ok := s.wire.(Dialect); ok {
		return d.AppID()
	}
	return ""
}

// Publish publishes a message after [actions.Client.AdmitMessage] has succeeded. Only a [Receiver]
// may call it, while it handles a message.
func (s *Session) Publish(m actions.Message, except protocol.Except) *protocol.Error {
	begin := time.Now()
	if err := s.client.CheckPublish(&m); err != nil {
		return err
	}
	if err := s.client.PacePublish(&m); err != nil {
		return err
	}
	if !s.backToBack {
		s.server.opts.Pool.Cork()
		defer s.server.opts.Pool.Uncork()
	}
	if _, err := s.client.Publish(m, except); err != nil {
		return err
	}
	s.server.opts.Actions.ObservePublish(begin, nil)
	return nil
}

// LogRefused logs and counts a request that a [Receiver] refused.
func (s *Session) LogRefused(err *protocol.Error, channel string, request protocol.RequestType) {
	err.Channel, err.Request = channel, request
	s.server.metrics.countError(err.Code)
	s.logError(err, nil)
	s.limitAbuse(err)
}

type webSocketWire struct{ ping []byte }

func (*webSocketWire) Event(e *hub.Event) []byte { return protocol.EventFrame(e) }

func (*webSocketWire) Error(err *protocol.Error) []byte { return err.Frame(nowMs()) }

func (w *webSocketWire) Ping() []byte { return w.ping }

func (*webSocketWire) Move(reason string, after, overlap time.Duration) (frame []byte, closeAfter time.Duration) {
	return reconnectFrame(reason, after, overlap), 0
}

func (*webSocketWire) CloseNotice(code protocol.CloseCode, reason string) []byte {
	return protocol.CloseFrame(code, reason)
}

type streamWire struct{}

func (streamWire) Event(e *hub.Event) []byte { return protocol.StreamEvent(e) }

func (streamWire) Error(err *protocol.Error) []byte {
	return protocol.StreamFrame(err.Frame(nowMs()), "")
}

func (streamWire) Ping() []byte { return protocol.StreamHeartbeat() }

// Move closes the stream after the overlap, because EventSource reconnects only when a stream ends.
func (streamWire) Move(reason string, after, overlap time.Duration) (frame []byte, closeAfter time.Duration) {
	return protocol.StreamFrame(reconnectFrame(reason, after, overlap), ""), after + overlap
}

// CloseNotice also sets how long EventSource waits before it reconnects. EventSource gives up if
// the new request fails with an error status.
func (streamWire) CloseNotice(code protocol.CloseCode, reason string) []byte {
	least := shortRetry
	if code == protocol.CloseAtCapacity {
		least = fullRetry
	}
	last := protocol.StreamFrame(protocol.StreamCloseFrame(code, reason, nowMs()), "")
	return append(protocol.StreamRetry(spreadRetry(least).Milliseconds()), last...)
}

func reconnectFrame(reason string, after, overlap time.Duration) []byte {
	r := protocol.Reconnect{Reason: reason, AfterMs: after.Milliseconds(), OverlapMs: overlap.Milliseconds()}
	return r.Frame(nowMs())
}
