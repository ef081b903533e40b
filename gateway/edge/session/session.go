package session

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/latest"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// A Session is a client's connection: a WebSocket or an event stream. It implements [hub.Conn]. An
// idle session costs one goroutine, which reads.
type Session struct {
	server *Server
	conn   *websocket.Conn // only for reading; nil for an event stream
	stream *stream         // nil for a WebSocket
	socket *fanout.Socket  // only for writing
	wire   Wire            // encodes what is sent
	// receiver handles the messages of a [Dialect]. It is nil for starling.v1.
	receiver Receiver
	id       string
	member   string
	// renamed replaces member after [Session.SetMember].
	renamed atomic.Pointer[string]
	// clientSession is the "session" query parameter, which overlapping connections of one client
	// share. It may be empty.
	clientSession string
	addr          netip.Addr
	slot          limits.Slot
	// upgraded is the trace context of the handshake. It is nil if the handshake was not traced.
	upgraded *hub.Trace
	// since is when the connection was accepted, in Unix milliseconds.
	since int64
	// expires is when the credentials expire, in Unix milliseconds, or 0 for never.
	expires atomic.Int64
	// key has signed the token. It is 0 without one, and while the client must replace it.
	key atomic.Uint64

	// heard is when the last data arrived, and pinged when the last ping was sent, by the gateway's
	// clock. pinged belongs to the sweep.
	heard  atomic.Int64
	pinged int64
	// unfinishedSince is when the current message began, by the gateway's clock, if it is large and
	// incomplete. Otherwise it is 0.
	unfinishedSince atomic.Int64
	// endsAt is when the gateway will close a connection that it has asked to move, by the gateway's
	// clock. It is 0 if no time is set, and moved once the gateway has closed the connection.
	endsAt atomic.Int64
	// closing is the close code, once the session is closing. See also closedByClient.
	closing atomic.Uint32
	// refreshAt is when the grants are refreshed, in seconds of the gateway's clock, or 0 for never.
	refreshAt atomic.Uint32
	// watchesBlocks is set once the client has requested its member's blocks.
	watchesBlocks atomic.Bool

	// liveSince is the result of [Session.LiveSince].
	liveSince atomic.Int64

	// muted has the channels from which the client is being removed: see expel. It may be nil.
	muted atomic.Pointer[[]string]

	moves drain.Moves

	setIndex int
	setShard uint8
	// shortOffsets is set if the client has asked for them, and unordered if it accepts answers in any
	// order.
	shortOffsets, unordered bool
	// deflates is set if the client has agreed to permessage-deflate.
	deflates bool
	// newer and older link the member's sessions: see memberSessions.
	newer, older *Session

	// The read goroutine owns the remaining fields up to mu.
	client actions.Client
	bad    limits.Bucket // malformed frames
	early  limits.Bucket // rate-limited requests that ignored retryAfterMs
	quiet  limits.Bucket // see paceRead
	// incoming is the message that is being read, or nil.
	incoming *messageReader
	// span belongs to the current request, if it is traced. traced counts the requests in the
	// handshake's trace.
	span   *telemetry.Span
	traced uint8
	// backToBack reports whether this message arrived within a millisecond of the previous one. If
	// so, the pool's writers send the resulting events, because they can batch them. Otherwise the
	// read goroutine does, which saves a wake-up.
	backToBack bool
	// wasRefused is set if a request was refused since the last [Session.paceRequest].
	wasRefused bool
	// unanswered has an entry for each publish that is not answered yet. It is nil if there was none
	// in a channel with history.
	unanswered chan struct{}
	// heldJoins counts the unfinished joins of channels with history.
	heldJoins int
	// waitlist is nil unless a request waits for a check.
	waitlist *waitlist

	// issued is when the token was issued, in Unix milliseconds. In other protocols, it is when the
	// connection was accepted. renewFrom is 0, unless the client was asked for a new token, issued at
	// or after that time.
	issued, renewFrom int64
	// turn is held while a request is handled, and protects all fields above that belong to the read
	// goroutine. See do.
	turn sync.Mutex
	// queue is nil unless answers wait for an earlier request. It only changes while mu is held.
	// If the client accepts answers in any order, four more queues keep slow jobs out of it:
	//   - queryQueue has reads of stored messages, each of which follows the earlier jobs of queue.
	//   - fileQueue is the same for addresses of files, because a page must not wait for a gallery.
	//   - sideQueue has jobs that keep no order with the others, such as searches.
	//   - readQueue has read positions that wait for a shared commit.
	queue, queryQueue, fileQueue, sideQueue, readQueue atomic.Pointer[queue]

	mu      sync.Mutex
	closed  bool
	onClose []func()
	tasks   []func()
}

// closedByClient is the value of Session.closing when the client started the close. It becomes
// closedByBoth if the gateway ends the session before its waiting requests are done.
const closedByClient, closedByBoth = 1, 2

// accept upgrades a connection and starts its session. It does not wait for the session to end, so
// that the memory of the HTTP request can be freed.
func (srv *Server) accept(
	w http.ResponseWriter, r *http.Request, identity auth.Identity, held *limits.Slot, wire Wire,
) {
	s := srv.newSession(r, identity, held.Addr(), wire)
	opts := fanout.SocketOptions{OnSlow: s.tooSlow, Answers: true}
	if _, ok := wire.(Dialect); ok {
		opts.SlowFrame = wire.CloseNotice(protocol.CloseTooSlow, TooSlow)
	}
	conn, socket, err := srv.upgrade(w, r, opts, s)
	if err != nil {
		srv.opts.Logger.Debug("handshake failed", "address", text(held.Addr()), "error", err)
		return
	}
	s.conn, s.socket = conn, socket
	s.shortOffsets = r.Header.Get("Starling-Offsets") == "short" || r.URL.Query().Get("offsets") == "short"
	s.unordered = r.Header.Get("Starling-Answers") == "unordered" || r.URL.Query().Get("answers") == "unordered"
	s.upgradeAccepted(telemetry.SpanFromContext(r.Context()), identity)
	if !srv.start(s, held) {
		return
	}
	conn.SetPingHandler(s.onPing)
	conn.SetPongHandler(s.onPong)
	conn.SetCloseHandler(s.onClientClose)
	go s.read()
}

// newSession returns a session for a request. It has no socket yet.
func (srv *Server) newSession(r *http.Request, identity auth.Identity, addr netip.Addr, w Wire) *Session {
	s := &Session{
		server: srv, id: srv.opts.NextID(), addr: addr, since: nowMs(), wire: w, member: identity.MemberID,
		// a substring would keep the whole request in memory
		clientSession: strings.Clone(r.URL.Query().Get("session")),
	}
	s.issued = identity.Issued.UnixMilli()
	s.key.Store(identity.Key)
	if _, ok := w.(Dialect); ok {
		s.id, s.clientSession, s.issued = s.member, "", s.since
	}
	s.client = srv.opts.Actions.Client(s, s.member, s.clientSession, srv.opts.Rules.For(identity.Subject), identity.Info)
	if !identity.Expires.IsZero() {
		s.expires.Store(identity.Expires.UnixMilli())
	}
	return s
}

// start sends the welcome message, takes over the slot and registers the session. If it returns
// true, the caller must start a goroutine that reads, and then calls finish and Options.Exit. It
// returns false if the gateway has closed.
func (srv *Server) start(s *Session, held *limits.Slot) bool {
	s.slot = held.Move()
	s.heard.Store(srv.opts.Clock())
	s.moves.Settle(srv.opts.Clock())
	s.pinged = srv.opts.Clock()
	srv.opts.Hub.Bind(s)
	srv.metrics.accepted.Inc()
	s.logOpened()
	if d, ok := s.wire.(Dialect); ok {
		s.receiver = d.Open(s)
	} else {
		s.welcome()
	}
	s.scheduleRefresh()
	srv.sessions.add(s)
	srv.members.add(s)
	s.renewIfRevoked()
	if srv.opts.Drainer.Refuses() {
		srv.opts.Drainer.Late(s)
	}
	if !srv.opts.Enter() {
		s.socket.Abort()
		s.finish()
		return false
	}
	return true
}

func (s *Session) welcome() {
	s.send(protocol.Welcome{
		ConnID: s.id, MemberID: s.member, Gateway: s.server.opts.Node, HeartbeatMs: s.server.opts.Heartbeat.Milliseconds(),
		MaxMessageBytes: int64(s.server.opts.Limits.MessageBytes), Offers: s.server.offers(),
	}.Frame(nowMs()))
}

// Member returns the ID of the member that the connection belongs to.
func (s *Session) Member() string {
	if renamed := s.renamed.Load(); renamed != nil {
		return *renamed
	}
	return s.member
}

// ClientSession returns the identifier that overlapping connections of one client share. It may be
// empty.
func (s *Session) ClientSession() string { return s.clientSession }

// ConnectedAt returns when the connection was accepted.
func (s *Session) ConnectedAt() time.Time { return time.UnixMilli(s.since).UTC() }

// ID implements [hub.Conn].
func (s *Session) ID() string { return s.id }

// Deliver implements [hub.Conn].
func (s *Session) Deliver(e *hub.Event) error {
	if muted := s.muted.Load(); muted != nil && slices.Contains(*muted, e.Channel) {
		return nil
	}
	if e.Signal != nil {
		return s.deliverSignal(e)
	}
	if s.client.Hides(e) {
		if e.Offset == "" {
			return nil
		}
		e = hub.NewPosition(e.Channel, e.Offset) // the next offset may build on this one
	}
	if s.stream != nil && s.stream.offsets != nil {
		return s.stream.offsets.deliver(e)
	}
	if protocol.IsOwn(e, s.member) && s.stream == nil && s.receiver == nil {
		return s.socket.Enqueue(protocol.OwnEventFrame(e))
	}
	return s.socket.Enqueue(s.wire.Event(e))
}

// deliverSignal queues an event that may be dropped. On an event stream, it has no id, because it
// changes no offset.
func (s *Session) deliverSignal(e *hub.Event) error {
	frame := s.wire.Event(e)
	if s.stream != nil {
		frame = protocol.StreamEventWithID(e, "")
	}
	return s.socket.EnqueueSignal(frame, latest.Key{Channel: e.Channel, From: e.From, Name: e.Signal.Latest})
}

// WantsShortOffsets implements [hub.ShortOffsetConn].
func (s *Session) WantsShortOffsets() bool { return s.shortOffsets }

// OnClose implements [hub.Conn].
func (s *Session) OnClose(fn func()) {
	s.mu.Lock()
	if !s.closed {
		s.onClose = append(s.onClose, fn)
		s.mu.Unlock()
		return
	}
	s.mu.Unlock()
	fn()
}

// Send queues a complete frame. It ignores errors: a socket that refuses frames is closing, and the
// close code tells the client why.
func (s *Session) Send(frame []byte) { _ = s.socket.Enqueue(frame) }

// send queues a frame of starling.v1.
func (s *Session) send(frame []byte) {
	if s.stream != nil {
		frame = protocol.StreamFrame(frame, "")
	}
	s.Send(frame)
}

// Moves implements [drain.Client].
func (s *Session) Moves() *drain.Moves { return &s.moves }

// Move implements [drain.Client].
func (s *Session) Move(reason string, after, overlap time.Duration) {
	now := s.server.opts.Clock()
	s.moves.Settle(now)
	frame, closeAfter := s.wire.Move(reason, after, overlap)
	if closeAfter > 0 {
		s.endsAt.Store(now + closeAfter.Milliseconds() + 1)
	}
	s.Send(frame)
}

// moved is the value of Session.endsAt once the gateway has closed the connection to move the
// client.
const moved = -1

func (s *Session) mustMove(now int64) bool {
	at := s.endsAt.Load()
	return at > 0 && now >= at
}

// End implements [drain.Client]. It closes the session once its queue has been written. Only the
// first call has an effect and returns true.
func (s *Session) End(code protocol.CloseCode, reason string) bool {
	if !s.closing.CompareAndSwap(0, uint32(code)) {
		s.closing.CompareAndSwap(closedByClient, closedByBoth)
		return false
	}
	s.socket.CloseWith(s.wire.CloseNotice(code, reason), time.Now().Add(CloseTimeout))
	s.logClosed(code, reason)
	return true
}

// IsClosing implements [drain.Client].
func (s *Session) IsClosing() bool {
	if s.closing.Load() != 0 {
		return true
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// tooSlow records that the pool is closing the connection. The pool sends the close frame itself.
func (s *Session) tooSlow(reason fanout.Reason) {
	if s.closing.CompareAndSwap(0, uint32(protocol.CloseTooSlow)) {
		s.logSlow(reason)
	}
}

// finish releases everything that the session holds, once its connection can no longer be read.
func (s *Session) finish() {
	s.socket.Close()
	s.mu.Lock()
	s.closed = true
	callbacks := s.onClose
	s.onClose = nil
	s.mu.Unlock()
	s.turn.Lock() // a queued join may be in progress
	for _, fn := range callbacks {
		fn()
	}
	s.endTurn()
	s.awaitWorkers()
	s.server.opts.Reports.Forget(s)
	s.server.members.remove(s)
	s.server.sessions.remove(s)
	closing := s.closing.Load()
	if closing <= closedByBoth || s.endsAt.Load() == moved {
		s.server.opts.Drainer.Left(s)
	}
	s.server.metrics.ended(s.closing.Load())
	s.slot.Release()
}

func nowMs() int64 { return time.Now().UnixMilli() }

// renew replaces the connection's credentials with those of a new token for the same member. If the
// token is refused, the old credentials stay valid until they expire.
func (s *Session) renew(r *protocol.Request) *protocol.Error {
	verifier, ok := s.server.opts.Auth.(auth.TokenVerifier)
	if !ok {
		return renewRefused(protocol.CodeForbidden, "this gateway does not use tokens")
	}
	identity, err := verifier.Renew(s.server.ctx, r.Token)
	if said, ok := errors.AsType[*auth.Error](err); ok {
		return renewRefused(protocol.ErrorCode(said.Code), said.Message)
	}
	if err != nil {
		return renewRefused(protocol.CodeUnavailable, "cannot check credentials right now: try again later")
	}
	if identity.MemberID != s.member {
		return renewRefused(protocol.CodeForbidden, "the token belongs to another member: open a new connection for it").
			Because(protocol.ReasonOtherMember, protocol.ScopeConnection)
	}
	if said, ok := errors.AsType[*auth.Error](s.server.checkIssued(&identity)); ok {
		return renewRefused(protocol.ErrorCode(said.Code), said.Message)
	}
	may := s.server.opts.Rules.For(identity.Subject)
	if s.client.NeedsGrantsFor(&may) {
		if s.waitlist.waited() == nil {
			return errMustWait
		}
		if err := s.client.AskBeforePermit(&may); err != nil {
			return err
		}
	}
	s.issued, s.renewFrom = identity.Issued.UnixMilli(), 0
	var expires int64
	if !identity.Expires.IsZero() {
		expires = identity.Expires.UnixMilli()
	}
	s.expires.Store(expires)
	s.key.Store(identity.Key)
	for _, lost := range s.client.Permit(may, identity.Info) {
		s.refuse(lost)
	}
	s.server.opts.Rooms.Permit(s.member, s, s.client.InboxFilter())
	s.server.opts.Reports.Wake(s)
	s.server.metrics.renewed.Inc()
	if r.ID != "" {
		if s.isOvertaking() {
			s.waitlist.noteRenewal(s.server.opts.Clock())
		}
		s.answer(r.Type, "", protocol.AuthReplyFrame(r.ID, expires, nowMs()))
	}
	return nil
}

func renewRefused(code protocol.ErrorCode, message string) *protocol.Error {
	err := protocol.Errorf(code, "%s", message)
	if code == protocol.CodeUnavailable {
		err.RetryAfterMs = fullRetry.Milliseconds()
	}
	return err
}

// shortRetry is the minimum delay before a client reopens a stream that has ended. Including the
// random part it stays well below spec.presence.disconnectGrace, so the member remains present.
const shortRetry = 500 * time.Millisecond

// spreadRetry returns a random delay between one and three times the minimum, so that clients do
// not reconnect all at once.
func spreadRetry(least time.Duration) time.Duration { return least + rand.N(2*least) }
