package session

import (
	"context"
	"log/slog"
	"net/http"
	"net/netip"

	"github.com/starling-realtime/starling/gateway/base/clip"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// All messages use the same field names: connection, member, channel, address, reason, code,
// detail.

// noteRefused counts, logs and traces a refused handshake.
func (srv *Server) noteRefused(r *http.Request, transport string, why *refusal) {
	srv.opts.OnRefused(why.label)
	span := telemetry.SpanFromContext(r.Context())
	srv.opts.Logger.LogAttrs(r.Context(), slog.LevelInfo, "connection refused",
		slog.String("address", text(srv.opts.Proxies.Client(r))), slog.String("transport", transport),
		slog.String("reason", why.label), slog.Int("status", why.status), detail(why.message), traceID(span))
	upgradeRefused(span, why)
}

// traceID returns the field with the span's trace ID. Without a span it is empty, which slog omits.
func traceID(span *telemetry.Span) slog.Attr {
	if span == nil {
		return slog.Attr{}
	}
	return slog.String("trace_id", span.TraceID())
}

func (s *Session) logOpened() {
	if s.server.logEnabled(slog.LevelDebug) {
		s.server.opts.Logger.LogAttrs(context.Background(), slog.LevelDebug, "connection opened",
			s.about(slog.String("address", text(s.addr)), slog.String("transport", s.transport()))...)
	}
}

// logError logs a refused request: permissions and limits at INFO for operators, other errors at
// DEBUG for client developers.
func (s *Session) logError(err *protocol.Error, span *telemetry.Span) {
	level := slog.LevelDebug
	switch err.Code {
	case protocol.CodeForbidden, protocol.CodeRateLimited, protocol.CodeTooManyChannels, protocol.CodeTooLarge,
		protocol.CodeTooLate,
		protocol.CodeQuotaExceeded, protocol.CodeUnavailable, protocol.CodeRejected:
		level = slog.LevelInfo
	default:
	}
	if !s.server.logEnabled(level) {
		return
	}
	s.server.opts.Logger.LogAttrs(context.Background(), level, "request refused",
		s.about(slog.String("channel", err.Channel),
			slog.String("request", string(err.Request)), slog.String("code", string(err.Code)), detail(err.Message),
			traceID(span))...)
}

func (s *Session) logBadFrame(err *protocol.Error) {
	s.server.opts.Logger.LogAttrs(context.Background(), slog.LevelInfo, "malformed frame",
		s.about(slog.String("code", string(err.Code)), detail(err.Message))...)
}

// logClosed logs that the gateway closes a connection: at INFO if the client misbehaved, otherwise
// at DEBUG.
func (s *Session) logClosed(code protocol.CloseCode, reason string) {
	level := slog.LevelDebug
	switch code {
	case protocol.ClosePolicy, protocol.CloseTooBig, protocol.CloseTooSlow, protocol.CloseAtCapacity,
		protocol.CloseProtocolError, protocol.CloseNotUTF8:
		level = slog.LevelInfo
	default:
	}
	if s.server.logEnabled(level) {
		s.server.opts.Logger.LogAttrs(context.Background(), level, "connection closed",
			s.about(slog.Int("code", int(code)), detail(reason))...)
	}
}

// logSlow logs that the pool closes a connection because its client reads too slowly.
func (s *Session) logSlow(reason fanout.Reason) {
	s.server.opts.Logger.LogAttrs(context.Background(), slog.LevelInfo, "connection closed",
		s.about(slog.Int("code", int(protocol.CloseTooSlow)), slog.String("reason", reason.String()),
			slog.String("detail", "the client did not read its events in time"))...)
}

// logEnabled reports whether a level is logged, so that frequent messages cost nothing if it is
// not.
func (srv *Server) logEnabled(level slog.Level) bool {
	return srv.opts.Logger.Enabled(context.Background(), level)
}

// about returns the fields that identify a session, followed by the given ones.
func (s *Session) about(fields ...slog.Attr) []slog.Attr {
	all := append(make([]slog.Attr, 0, 2+len(fields)), slog.String("connection", s.id), slog.String("member", s.Member()))
	return append(all, fields...)
}

func (s *Session) transport() string {
	if s.stream != nil {
		return transportEvents
	}
	return transportWebSocket
}

// Transports, as they appear in logs and traces.
const (
	transportWebSocket = "websocket"
	transportEvents    = "sse"
)

// text formats an address for logs. An unknown one is empty.
func text(addr netip.Addr) string {
	if !addr.IsValid() {
		return ""
	}
	return addr.String()
}

// maxDetailBytes limits text in logs that may come from a client.
const maxDetailBytes = 200

func detail(text string) slog.Attr { return slog.String("detail", clip.Text(text, maxDetailBytes)) }
