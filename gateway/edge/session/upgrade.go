package session

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Buffer sizes of the WebSocket library. The read buffer holds frame headers and small messages;
// larger ones bypass it. The write buffer is only for control frames that the library sends itself.
const (
	readBufferBytes  = 512
	writeBufferBytes = 256
)

func (srv *Server) newUpgrader() websocket.Upgrader {
	return websocket.Upgrader{
		HandshakeTimeout:  srv.opts.HandshakeTimeout,
		ReadBufferSize:    readBufferBytes,
		WriteBufferSize:   writeBufferBytes,
		WriteBufferPool:   &sync.Pool{},
		EnableCompression: true, // see negotiateDeflate
		Subprotocols:      []string{protocol.Version},
		CheckOrigin:       func(*http.Request) bool { return true }, // identify checks it and says why it refuses
		Error: func(w http.ResponseWriter, r *http.Request, status int, reason error) {
			srv.noteRefused(r, transportWebSocket, &refusal{status: status, message: reason.Error(), label: "handshake"})
			http.Error(w, reason.Error(), status)
		},
	}
}

// ServeWebSocket handles requests to /ws.
func (srv *Server) ServeWebSocket(w http.ResponseWriter, r *http.Request) {
	srv.serve(w, r, &srv.webSocket)
}

func (srv *Server) serve(w http.ResponseWriter, r *http.Request, wire Wire) {
	if !websocket.IsWebSocketUpgrade(r) {
		w.Header().Set("Upgrade", "websocket")
		w.Header().Set("Connection", "Upgrade")
		const message = "this endpoint accepts only WebSocket connections"
		srv.noteRefused(r, transportWebSocket, &refusal{
			status: http.StatusUpgradeRequired, message: message, label: "not_websocket",
		})
		http.Error(w, message, http.StatusUpgradeRequired)
		return
	}
	r, span := srv.traceUpgrade(r, transportWebSocket)
	defer span.End()
	if refused := srv.beginWebSocket(w, r, wire); refused != nil {
		srv.refuse(w, r, refused, wire)
	}
}

// beginWebSocket starts a session, or returns why not. It releases the slot before the client gets
// that answer.
func (srv *Server) beginWebSocket(w http.ResponseWriter, r *http.Request, wire Wire) *refusal {
	identity, held, refused := srv.admit(r, wire)
	defer held.Release()
	if refused != nil {
		return refused
	}
	srv.accept(w, r, identity, &held, wire) //nolint:contextcheck // the connection outlives the request
	return nil
}

// admit authenticates a client, counts its connection and waits in the accept queue. Clients
// without valid credentials take neither a slot nor a place in the queue, so they cannot keep
// others out. The caller must release the slot, also after a refusal.
func (srv *Server) admit(r *http.Request, w Wire) (identity auth.Identity, held limits.Slot, refused *refusal) {
	if refused = srv.refuseWhileStarting(); refused != nil {
		return identity, held, refused
	}
	addr := srv.opts.Proxies.Client(r)
	if wait := srv.opts.Addresses.Take(addr, time.Now()); wait > 0 {
		return identity, held, srv.tooMany("rateLimits.perAddress.connectionsPerSecond", "address",
			"this address opens connections faster than spec.rateLimits.perAddress.connectionsPerSecond allows", wait)
	}
	if identity, refused = srv.identifyWith(w, r); refused != nil {
		return identity, held, refused
	}
	limits.MarkAuthenticated(r)
	identity.MemberID = strings.Clone(identity.MemberID) // a substring would keep the whole request in memory
	if held, refused = srv.takeSlot(addr, identity.MemberID); refused != nil {
		return identity, held, refused
	}
	if srv.opts.Queue.IsHalfFull(time.Now()) && srv.allowances.Take(identity.MemberID, allowance.Connections, 1) > 0 {
		return identity, held, srv.tooMany("capacity.acceptPerSecond", "member",
			"this member opens connections faster than its share of spec.capacity.acceptPerSecond allows", time.Second)
	}
	// The connection already counts while it waits, so there is room for it afterwards.
	if refused = srv.refuseWhileDraining(); refused == nil {
		refused = srv.awaitAccept(r.Context())
	}
	return identity, held, refused
}

// takeSlot counts a connection against the connection limits.
func (srv *Server) takeSlot(addr netip.Addr, member string) (limits.Slot, *refusal) {
	slot, bound := srv.opts.Slots.Take(addr, member)
	switch bound {
	case limits.None:
		return slot, nil
	case limits.ConnectionsPerAddress:
		return slot, srv.tooMany("capacity.connectionsPerAddress", "address",
			"this address has reached spec.capacity.connectionsPerAddress", fullRetry)
	case limits.ConnectionsPerMember:
		return slot, srv.tooMany("capacity.connectionsPerMember", "member",
			"this member has too many connections to this gateway", fullRetry)
	default:
		srv.opts.OnLimit("capacity.connections")
		return slot, unavailable("full", "this gateway has reached spec.capacity.connections", fullRetry)
	}
}

func (srv *Server) refuseWhileStarting() *refusal {
	if srv.opts.Ready() {
		return nil
	}
	return unavailable("starting", "this gateway is starting: try again later", time.Second)
}

// refuseWhileDraining must run after the connection was counted. Then a drain that first refuses
// new connections and then waits for the count to reach zero misses none.
func (srv *Server) refuseWhileDraining() *refusal {
	if !srv.opts.Drainer.Refuses() {
		return nil
	}
	return unavailable("draining", "this gateway is draining: reconnect to another one", time.Second)
}

// identify checks the origin, the credentials and the session parameter.
func (srv *Server) identify(r *http.Request) (auth.Identity, *refusal) {
	identity, err := srv.opts.Auth.Authenticate(r)
	wrongOrigin := srv.opts.Origins.Check(r)
	if err == nil { // anybody can forge an origin
		srv.pages.note(r, identity.MemberID, wrongOrigin)
	}
	if wrongOrigin != nil {
		return auth.Identity{}, refuseOrigin(wrongOrigin)
	}
	if err != nil {
		return auth.Identity{}, refusalOf(err, "credentials")
	}
	if err := srv.checkIssued(&identity); err != nil {
		return auth.Identity{}, refusalOf(err, "credentials")
	}
	if session := r.URL.Query().Get("session"); session != "" {
		if err := hub.CheckName("session", session); err != nil {
			return auth.Identity{}, &refusal{
				http.StatusBadRequest, protocol.CodeBadRequest, err.Error(), "bad_request", 0, nil, 0,
			}
		}
	}
	return identity, nil
}

// upgrade completes the handshake and hands the connection's write side to the pool. If it fails,
// it has already answered the client. s is nil if the connection will not be read.
func (srv *Server) upgrade(
	w http.ResponseWriter, r *http.Request, opts fanout.SocketOptions, s *Session,
) (*websocket.Conn, *fanout.Socket, error) {
	hasRoom := srv.opts.Limits.UnfinishedBytes >= minForInflaters
	deflates := negotiateDeflate(r, hasRoom && s != nil && s.wire == Wire(&srv.webSocket))
	w, guarded := fanout.GuardHijack(limits.Hijacker{ResponseWriter: w})
	conn, err := srv.upgrader.Upgrade(w, r, nil)
	if err != nil {
		return nil, nil, err
	}
	guard := guarded()
	socket, err := srv.opts.Pool.Attach(guard, opts)
	if err != nil {
		_ = conn.Close()
		return nil, nil, err
	}
	guard.Bind(socket)
	if s != nil {
		guard.OnRead, s.deflates = s.paceRead, deflates
	}
	if deflates {
		guard.BeforeRead = s.beforeRead
	}
	return conn, socket, nil
}

// awaitAccept waits in the accept queue until spec.capacity.acceptPerSecond allows another
// connection.
func (srv *Server) awaitAccept(ctx context.Context) *refusal {
	verdict := srv.opts.Queue.Arrive(time.Now())
	switch {
	case verdict.Full:
		return srv.busy("capacity.acceptQueue", "the accept queue is full: try again later", verdict.Backlog)
	case verdict.TooSlow:
		return srv.busy("capacity.acceptPerSecond",
			"clients connect faster than spec.capacity.acceptPerSecond allows: try again later",
			verdict.Backlog)
	case verdict.Wait <= 0:
		return nil
	}
	defer srv.opts.Queue.Done()
	telemetry.Observe(srv.metrics.acceptWait, verdict.Wait.Seconds(), telemetry.SpanFromContext(ctx).TraceID())
	select {
	case <-time.After(verdict.Wait):
		return srv.refuseWhileDraining()
	case <-ctx.Done():
		return unavailable("gone", "the client disconnected", time.Second) // only for logs and metrics
	case <-srv.ctx.Done():
		return unavailable("draining", "this gateway is shutting down: reconnect to another one", time.Second)
	}
}

func (srv *Server) busy(bound, message string, backlog time.Duration) *refusal {
	srv.opts.OnLimit(bound)
	return unavailableUntil("busy", message, limits.RetryAfter(backlog, rand.Float64()))
}

// A refusal says why a handshake was refused.
type refusal struct {
	status     int
	code       protocol.ErrorCode
	message    string
	label      string // for metrics and logs
	retryAfter time.Duration
	header     func(http.Header)  // optional
	close      protocol.CloseCode // optional
}

// fullRetry is the minimum delay before a client retries after it found the gateway full.
const fullRetry = 5 * time.Second

// unavailable refuses a client for now. The retry delay is random, between one and two times the
// minimum, so that clients do not return all at once.
func unavailable(label, message string, least time.Duration) *refusal {
	return unavailableUntil(label, message, least+rand.N(least))
}

func unavailableUntil(label, message string, retry time.Duration) *refusal {
	return &refusal{http.StatusServiceUnavailable, protocol.CodeUnavailable, message, label, retry, nil, 0}
}

// tooMany refuses a client because its address or member has hit a limit. The retry delay is
// random, because many clients may share that limit.
func (srv *Server) tooMany(bound, label, message string, wait time.Duration) *refusal {
	srv.opts.OnLimit(bound)
	message += ": try again later"
	wait += rand.N(wait + time.Second)
	return &refusal{http.StatusTooManyRequests, protocol.CodeRateLimited, message, label, wait, nil, 0}
}

// refusalOf converts an error of package auth. Other errors, which custom authenticators may
// return, are not shown to clients.
func refusalOf(err error, label string) *refusal {
	var said *auth.Error
	if !errors.As(err, &said) {
		return unavailable(label, "cannot check credentials right now: try again later", fullRetry)
	}
	if said.Status == http.StatusServiceUnavailable {
		return unavailable(label, said.Message, time.Second)
	}
	return &refusal{said.Status, protocol.ErrorCode(said.Code), said.Message, label, 0, said.SetHeader, 0}
}

// originRetry is the minimum delay before a page whose origin was refused tries again.
const originRetry = 10 * time.Second

// refuseOrigin names a time for the retry, because the settings may have a typo.
func refuseOrigin(err error) *refusal {
	refused := refusalOf(err, "origin")
	refused.retryAfter = originRetry + rand.N(originRetry)
	return refused
}

// maxCloseNotices limits how many connections may exist only to deliver a close notice, and
// closeNoticeShare is the fraction of spec.capacity.acceptPerSecond they may take (one tenth).
// Beyond that, clients get an HTTP status, so that a flood of refused handshakes cannot get around
// the connection limits.
const (
	maxCloseNotices  = 256
	closeNoticeShare = 10
)

// refuse answers with an HTTP status. Browsers hide that from scripts, so clients can ask for a
// close notice over a short-lived connection instead.
func (srv *Server) refuse(w http.ResponseWriter, r *http.Request, why *refusal, wire Wire) {
	srv.noteRefused(r, transportWebSocket, why)
	_, wanted := wire.(Dialect)
	wanted = wanted || r.URL.Query().Get("handshake") == "close"
	if wanted && srv.closeNotices.Load() < maxCloseNotices && srv.closeNoticeRate.Allow() {
		srv.sendCloseNotice(w, r, why, wire)
		return
	}
	if why.header != nil {
		why.header(w.Header())
	}
	if why.retryAfter > 0 {
		w.Header().Set("Retry-After", retryAfter(why.retryAfter))
	}
	http.Error(w, why.message, why.status)
}

// retryAfter formats a Retry-After header: whole seconds, rounded up.
func retryAfter(d time.Duration) string {
	return strconv.Itoa(int((d + time.Second - 1) / time.Second))
}

// sendCloseNotice accepts the connection, sends the reason and closes it.
func (srv *Server) sendCloseNotice(w http.ResponseWriter, r *http.Request, why *refusal, wire Wire) {
	srv.closeNotices.Add(1)
	_, socket, err := srv.upgrade(w, r, fanout.SocketOptions{OnClosed: func(fanout.Reason, error) {
		srv.closeNotices.Add(-1)
	}}, nil)
	if err != nil {
		srv.closeNotices.Add(-1)
		return
	}
	e := &protocol.Error{Code: why.code, Message: why.message, RetryAfterMs: why.retryAfter.Milliseconds()}
	srv.metrics.countError(e.Code)
	code := why.closeCode()
	srv.metrics.close(code)
	if _, ok := wire.(Dialect); !ok { // other protocols only expect a close frame
		_ = socket.Enqueue(wire.Error(e))
	}
	socket.CloseWith(wire.CloseNotice(code, why.message), time.Now().Add(CloseTimeout))
	socket.Close()
}

func (why *refusal) closeCode() protocol.CloseCode {
	if why.close != 0 {
		return why.close
	}
	switch why.status {
	case http.StatusUnauthorized:
		return protocol.CloseExpired
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		return protocol.CloseAtCapacity
	default:
		return protocol.ClosePolicy
	}
}
