package session

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// A stream is the additional state of a session that is an event stream.
type stream struct {
	reader net.Conn
	// joined has the joins that the client has not been told about yet.
	joined []joinedChannel
	// offsets is nil if no channel has history.
	offsets *streamOffsets
}

type joinedChannel struct {
	name   string
	result hub.JoinResult
}

// streamCaching also stops proxies from compressing the stream, because many hold back events until
// they have enough to compress.
const streamCaching = "no-store, no-transform"

// streamHead is the beginning of the HTTP response. X-Accel-Buffering stops nginx from buffering
// the stream.
const streamHead = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nCache-Control: " + streamCaching + "\r\n" +
	"X-Accel-Buffering: no\r\nConnection: close\r\n"

// ServeEvents handles requests to /v1/events. It performs the same checks in the same order as
// [Server.ServeWebSocket], and creates the same kind of session.
func (srv *Server) ServeEvents(w http.ResponseWriter, r *http.Request) {
	switch r.Method {
	case http.MethodGet:
	case http.MethodOptions:
		srv.serveEventsPreflight(w, r)
		return
	default:
		w.Header().Set("Allow", "GET, OPTIONS")
		srv.refuseStream(w, r, badStreamRequest(http.StatusMethodNotAllowed, protocol.CodeBadRequest,
			"method "+r.Method+" not allowed: must be GET"))
		return
	}
	r, span := srv.traceUpgrade(r, transportEvents)
	defer span.End()
	query, err := parseStreamQuery(r, srv.opts.Limits.Channels)
	if errors.Is(err, errTooManyChannels) {
		srv.opts.OnLimit("capacity.channelsPerConnection")
		srv.refuseStream(w, r, badStreamRequest(http.StatusBadRequest, protocol.CodeTooManyChannels, err.Error()))
		return
	}
	if err != nil {
		srv.refuseStream(w, r, badStreamRequest(http.StatusBadRequest, protocol.CodeBadRequest, err.Error()))
		return
	}
	if refused := srv.beginStream(w, r, query); refused != nil {
		srv.refuseStream(w, r, refused)
	}
}

// beginStream is the counterpart of beginWebSocket. It does not wait for the stream to end.
func (srv *Server) beginStream(w http.ResponseWriter, r *http.Request, query streamQuery) *refusal {
	identity, held, refused := srv.admit(r, streamWire{})
	defer held.Release()
	if refused != nil {
		return refused
	}
	s := srv.newSession(r, identity, held.Addr(), streamWire{})
	if refused := s.admitJoins(query); refused != nil {
		return refused
	}
	socket, refused := srv.hijack(w, s)
	if socket == nil {
		return refused
	}
	s.socket = socket
	s.stream.offsets = newStreamOffsets(query, srv.opts.Actions.HasHistory, socket.Enqueue)
	s.upgradeAccepted(telemetry.SpanFromContext(r.Context()), identity)
	_ = socket.Enqueue([]byte(streamHead + corsHead(r) + "\r\n"))
	_ = socket.Enqueue(protocol.StreamStart(cmp.Or(query.lastID, s.id), spreadRetry(shortRetry).Milliseconds()))
	if srv.start(s, &held) {
		srv.metrics.streams.Inc()
		go s.serveStream(query)
	}
	return nil
}

// admitJoins decides about all channels before the stream starts, because afterwards it is too late
// for an HTTP status.
func (s *Session) admitJoins(query streamQuery) (refused *refusal) {
	s.turn.Lock() // nobody else knows the session yet, so it has no tasks
	defer s.turn.Unlock()
	err := s.client.AdmitJoins(func() *protocol.Error {
		if refused = s.limitJoins(query); refused != nil {
			return &protocol.Error{Code: refused.code}
		}
		return nil
	}, query.joins()...)
	switch {
	case err == nil, refused != nil:
		return refused
	case err.Code == protocol.CodeUnavailable:
		return unavailableUntil("check", err.Message, time.Duration(err.RetryAfterMs)*time.Millisecond)
	default:
		return &refusal{http.StatusForbidden, err.Code, err.Message, "forbidden", 0, nil, 0}
	}
}

// limitJoins applies the limits for data, the member's allowance and the gateway's rate to all
// channels of a stream.
func (s *Session) limitJoins(query streamQuery) *refusal {
	for _, c := range query.channels {
		if err := s.client.CheckData(c.data); err != nil {
			return badStreamRequest(http.StatusBadRequest, err.Code, err.Message)
		}
	}
	if err := s.client.AdmitReplay(query.limit); err != nil {
		return unavailableUntil("busy", err.Message, time.Duration(err.RetryAfterMs)*time.Millisecond)
	}
	for range query.channels {
		if s.server.opts.Actions.TakeJoins(s.member, 1) > 0 {
			s.server.opts.OnLimit("capacity.joinsPerSecond")
			return unavailable("busy", "clients join faster than spec.capacity.joinsPerSecond allows: try again later",
				time.Second)
		}
	}
	return nil
}

// hijack hands the request's connection to the pool. If the pool is closed, it returns neither a
// socket nor a refusal, because it is too late for a response.
func (srv *Server) hijack(w http.ResponseWriter, s *Session) (*fanout.Socket, *refusal) {
	conn, _, err := limits.Hijacker{ResponseWriter: w}.Hijack()
	if err != nil {
		return nil, &refusal{
			http.StatusHTTPVersionNotSupported, protocol.CodeBadRequest,
			"event streams require HTTP/1.1", "handshake", 0, nil, 0,
		}
	}
	_ = conn.SetDeadline(time.Time{}) // clear the HTTP server's deadline
	socket, err := srv.opts.Pool.Attach(conn, fanout.SocketOptions{
		OnSlow: s.tooSlow, SlowFrame: streamWire{}.CloseNotice(protocol.CloseTooSlow, TooSlow),
	})
	if err != nil {
		_ = conn.Close()
		srv.opts.Logger.Debug("handshake failed", "address", text(s.addr), "error", err)
		return nil, nil
	}
	s.stream = &stream{reader: conn}
	return socket, nil
}

// serveStream joins the channels and waits for the end of the stream.
func (s *Session) serveStream(query streamQuery) {
	s.turn.Lock()
	joined := s.joinAll(query)
	s.client.EndRequest()
	s.endTurn()
	if joined {
		s.awaitJoined()
	}
	go s.awaitEnd() // with a small stack: see read
}

// joinAll joins the channels in order. If the hub refuses one, the stream ends, because its client
// can only retry by reconnecting.
func (s *Session) joinAll(query streamQuery) bool {
	// A recheck cannot find the session before it has started.
	if refused := s.client.ConfirmJoins(query.joins()...); refused != nil {
		refused.Request = protocol.Join
		s.refuse(refused)
		s.End(protocol.CloseAtCapacity, refused.Message)
		return false
	}
	for _, c := range query.channels {
		s.server.metrics.requests[protocol.Join].Inc()
		span := s.trace("join")
		result, refused := s.joinOne(c, query, span)
		if refused != nil {
			refused.Channel, refused.Request = c.name, protocol.Join
			requestRefused(span, refused.Code)
			s.endTrace()
			s.refuse(refused)
			s.End(protocol.CloseAtCapacity, refused.Message)
			return false
		}
		s.endTrace()
		if !s.server.opts.Actions.HasHistory(c.name) {
			s.stream.joined = append(s.stream.joined, joinedChannel{c.name, result})
		}
	}
	return true
}

func (s *Session) joinOne(c streamChannel, q streamQuery, span *telemetry.Span) (hub.JoinResult, *protocol.Error) {
	join := actions.Join{Channel: c.name, Presence: c.presence, Data: c.data, Checked: true, Span: span}
	if !s.server.opts.Actions.HasHistory(c.name) {
		join.Snapshot = s.streamSnapshot(c, q.lastID != "")
		return s.client.Join(join)
	}
	join.Snapshot = s.snapshotSender(c.presence)
	return s.client.JoinAndResume(join, s.resume(c.after, q.limit, s.stream.offsets.joined))
}

// streamSnapshot is like snapshotSender. On a resumed stream it also reports a possible gap,
// directly after the snapshot and before any later event.
func (s *Session) streamSnapshot(c streamChannel, resumes bool) func(hub.Snapshot) {
	snapshot := s.snapshotSender(c.presence)
	if !resumes {
		return snapshot
	}
	return func(members hub.Snapshot) {
		if snapshot != nil {
			snapshot(members)
		}
		s.send(protocol.StreamGapFrame(c.name, nowMs()))
	}
}

// awaitJoined confirms each join once events from all gateways arrive. It takes at most a second
// for all channels together.
func (s *Session) awaitJoined() {
	ctx, cancel := context.WithTimeout(s.server.ctx, actions.MaxWait)
	defer cancel()
	for _, c := range s.stream.joined {
		partial := !s.server.opts.Actions.AwaitComplete(ctx, c.name, c.result)
		s.send(protocol.StreamJoinedFrame(protocol.JoinReply{
			Channel: c.name, NewlyPresent: c.result.NewlyPresent, Partial: partial, Allow: s.client.AllowedAtJoin(c.name),
		}, nowMs()))
	}
	s.stream.joined = nil
}

// awaitEnd waits until the client disconnects. If it sends data, the stream ends.
func (s *Session) awaitEnd() {
	buf := make([]byte, 64)
	for {
		n, err := s.stream.reader.Read(buf)
		if err != nil {
			break
		}
		if n > 0 {
			s.End(protocol.ClosePolicy, "event streams do not accept requests")
			s.paceRead(n)
		}
	}
	s.finish()
	s.server.opts.Exit()
}

// A streamQuery has the parameters of an event stream.
type streamQuery struct {
	channels []streamChannel
	// lastID is the id of the last event that the client received on an earlier stream, or empty.
	lastID string
	// limit is the number of latest messages to send for each channel.
	limit int
}

type streamChannel struct {
	name     string
	presence hub.PresenceMode
	// data is the member's data, or nil.
	data json.RawMessage
	// after is the client's offset, unknownOffset, or empty if the client has not joined before.
	after string
}

var errTooManyChannels = errors.New(
	"the stream has more channels than spec.capacity.channelsPerConnection allows: open several streams")

// parseStreamQuery parses a request for a stream of at most maxChannels channels. Without channels,
// the client gets only the welcome message. The client is not authenticated yet, so the work must
// grow at most linearly with the request.
func parseStreamQuery(r *http.Request, maxChannels int) (streamQuery, error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return streamQuery{}, fmt.Errorf("invalid query: percent-encode its values")
	}
	q := streamQuery{lastID: cmp.Or(r.Header.Get("Last-Event-ID"), query.Get("lastEventId"))}
	if query.Has("moreOffsets") {
		q.lastID += "," + query.Get("moreOffsets")
	}
	if !utf8.ValidString(q.lastID) || strings.ContainsFunc(q.lastID, unicode.IsControl) {
		return streamQuery{}, errors.New("lastEventId must be the id of an event")
	}
	if text := query.Get("limit"); text != "" {
		if q.limit, _ = strconv.Atoi(text); q.limit < 1 || q.limit > protocol.MaxLimit { // 0 if it is no number
			return streamQuery{}, fmt.Errorf("limit is %.20q: must be an integer from 1 to %d", text, protocol.MaxLimit)
		}
	}
	names, modes, data := query["channel"], query["presence"], query["data"]
	if len(names) > maxChannels {
		return streamQuery{}, errTooManyChannels
	}
	if len(modes) > 1 && len(modes) != len(names) {
		return streamQuery{}, fmt.Errorf("presence must be given once, or once per channel: got %d for %d channels",
			len(modes), len(names))
	}
	if len(data) > 0 && len(data) != len(names) {
		return streamQuery{}, fmt.Errorf("data must be given once per channel: got %d for %d channels", len(data), len(names))
	}
	seen := make(map[string]bool, len(names))
	for i, name := range names {
		if err := hub.CheckName("channel", name); err != nil {
			return streamQuery{}, fmt.Errorf("channel %d: %w", i+1, err)
		}
		c := streamChannel{name: name}
		if len(modes) > 0 {
			if c.presence, err = parsePresence(modes[min(i, len(modes)-1)]); err != nil {
				return streamQuery{}, err
			}
		}
		if len(data) > 0 && data[i] != "" {
			if err = hub.CheckData(data[i]); err != nil {
				return streamQuery{}, fmt.Errorf("channel %d: %w", i+1, err)
			}
			if !utf8.ValidString(data[i]) {
				return streamQuery{}, fmt.Errorf("channel %d: data is not valid UTF-8", i+1)
			}
			c.data = json.RawMessage(data[i])
			protocol.RepairSurrogates(c.data)
		}
		if seen[name] {
			return streamQuery{}, fmt.Errorf("duplicate channel %q", name)
		}
		seen[name] = true
		q.channels = append(q.channels, c)
	}
	if q.lastID != "" {
		q.setOffsets(offsetsOf(q.lastID))
	}
	return q, nil
}

func (q *streamQuery) joins() []actions.Join {
	joins := make([]actions.Join, len(q.channels))
	for i, c := range q.channels {
		joins[i] = actions.Join{Channel: c.name, Presence: c.presence, Data: c.data}
	}
	return joins
}

// setOffsets sets the offsets from an earlier stream's id. Without them, messages may be missing.
func (q *streamQuery) setOffsets(offsets []string) {
	for i := range q.channels {
		q.channels[i].after = unknownOffset
		if len(offsets) == len(q.channels) {
			q.channels[i].after = offsets[i]
		}
	}
}

func parsePresence(text string) (hub.PresenceMode, error) {
	for _, mode := range []hub.PresenceMode{hub.PresenceFull, hub.PresenceCount, hub.PresenceNone} {
		if mode.String() == text {
			return mode, nil
		}
	}
	return 0, fmt.Errorf(`presence: %.20q must be "full", "count" or "none"`, text)
}

// corsHead returns the headers that let a page from another origin read the stream. Its origin was
// already checked. Credentials are not allowed, because the gateway ignores cookies.
func corsHead(r *http.Request) string {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return ""
	}
	return "Access-Control-Allow-Origin: " + origin + "\r\nVary: Origin\r\n"
}

// allowOrigin lets pages from allowed origins read any response, errors included.
func (srv *Server) allowOrigin(w http.ResponseWriter, r *http.Request) {
	w.Header().Add("Vary", "Origin")
	if origin := r.Header.Get("Origin"); origin != "" && srv.opts.Origins.Check(r) == nil {
		w.Header().Set("Access-Control-Allow-Origin", origin)
		w.Header().Set("Access-Control-Expose-Headers", "Retry-After")
	}
}

// serveEventsPreflight answers the CORS preflight request that a browser sends before a request
// with a token in a header.
func (srv *Server) serveEventsPreflight(w http.ResponseWriter, r *http.Request) {
	if err := srv.opts.Origins.Check(r); err != nil {
		srv.refuseStream(w, r, refuseOrigin(err))
		return
	}
	srv.allowOrigin(w, r)
	h := w.Header()
	h.Set("Access-Control-Allow-Methods", http.MethodGet)
	h.Set("Access-Control-Allow-Headers", "Authorization, Cache-Control, Last-Event-ID")
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
}

// badStreamRequest refuses a request that would fail again if retried.
func badStreamRequest(status int, code protocol.ErrorCode, message string) *refusal {
	return &refusal{status, code, message, "bad_request", 0, nil, 0}
}

// refuseStream answers with a status and an RFC 9457 problem. EventSource never reconnects after an
// error status, so with handshake=close, clients that should retry get a short stream with the
// reason instead.
func (srv *Server) refuseStream(w http.ResponseWriter, r *http.Request, why *refusal) {
	srv.noteRefused(r, transportEvents, why)
	srv.allowOrigin(w, r)
	if why.retryAfter > 0 && r.URL.Query().Get("handshake") == "close" {
		refuseInStream(w, why)
		return
	}
	if why.header != nil {
		why.header(w.Header())
	}
	(&httpapi.ProblemDocument{
		Type: streamProblems + "#" + string(why.code), Title: streamTitle(why.code), Status: why.status,
		Detail: why.message, Code: string(why.code), RetryAfterMs: why.retryAfter.Milliseconds(),
	}).Write(w)
}

func refuseInStream(w http.ResponseWriter, why *refusal) {
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", streamCaching)
	e := &protocol.Error{Code: why.code, Message: why.message, RetryAfterMs: why.retryAfter.Milliseconds()}
	body := append(protocol.StreamRetry(e.RetryAfterMs), protocol.StreamFrame(e.Frame(nowMs()), "")...)
	last := protocol.StreamFrame(protocol.StreamCloseFrame(why.closeCode(), why.message, nowMs()), "")
	_, _ = w.Write(append(body, last...)) //nolint:gosec // browsers do not render event streams
}

// streamProblems is the URL that describes the problems. Its fragment is the error code.
const streamProblems = "https://github.com/starling-realtime/starling/blob/main/docs/protocol.md"

// streamTitle returns the title that all problems with this code share.
func streamTitle(code protocol.ErrorCode) string {
	switch code { //nolint:exhaustive // streams are never refused with the others
	case protocol.CodeBadRequest:
		return "Invalid request"
	case protocol.CodeTooManyChannels:
		return "Too many channels"
	case protocol.CodeForbidden:
		return "Forbidden"
	case protocol.CodeRejected:
		return "Rejected"
	case protocol.CodeRateLimited:
		return "Too many connections"
	case protocol.CodeUnavailable:
		return "Gateway unavailable"
	}
	return string(code)
}
