package session

import (
	"net/http"
	"time"

	"go.opentelemetry.io/otel/attribute"
	semconv "go.opentelemetry.io/otel/semconv/v1.41.0"
	"go.opentelemetry.io/otel/trace"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Only about one request in a hundred is traced. Code that describes a span is in separate
// functions, which are called only if there is one.

// traceUpgrade starts a handshake's span, if it is sampled, and returns the request that carries
// it.
func (srv *Server) traceUpgrade(r *http.Request, transport string) (*http.Request, *telemetry.Span) {
	span := srv.opts.Tracer.Start(telemetry.Incoming(r), "upgrade", trace.SpanKindServer)
	if span == nil {
		return r, nil
	}
	span.Set(semconv.HTTPRequestMethodKey.String(r.Method), semconv.URLPath(r.URL.Path),
		attribute.String("starling.transport", transport))
	return r.WithContext(telemetry.WithSpan(r.Context(), span)), span
}

// upgradeRefused ends the span of a refused handshake.
func upgradeRefused(span *telemetry.Span, why *refusal) {
	if span == nil {
		return
	}
	span.Set(attribute.String("starling.outcome", why.label), semconv.HTTPResponseStatusCode(why.status))
	span.Refuse(why.label, why.status >= http.StatusInternalServerError)
	span.End()
}

// upgradeAccepted ends the span of an accepted handshake. The session's first requests join its
// trace.
func (s *Session) upgradeAccepted(span *telemetry.Span, identity auth.Identity) {
	if span == nil {
		return
	}
	status := http.StatusSwitchingProtocols
	if s.stream != nil {
		status = http.StatusOK
	}
	span.Set(attribute.String("starling.outcome", "accepted"), semconv.HTTPResponseStatusCode(status),
		attribute.String("starling.auth", identity.Method), attribute.String("starling.connection", s.id),
		attribute.String("starling.member", s.Member()))
	s.upgraded = span.Trace()
	span.End()
}

// maxUpgradeRequests is how many requests join the handshake's trace. Later ones start their own
// trace with a link to it, because a connection may live for days and a trace should not.
const maxUpgradeRequests = 32

// trace starts a request's span, if it is sampled. Only the read goroutine may call it, and must
// call endTrace afterwards.
func (s *Session) trace(name string) *telemetry.Span {
	if s.upgraded != nil && s.traced < maxUpgradeRequests {
		s.traced++
		s.span = s.server.opts.Tracer.Within(s.upgraded, name, trace.SpanKindServer)
	} else {
		s.span = s.server.opts.Tracer.StartLinked(s.upgraded, name, trace.SpanKindServer)
	}
	if s.span != nil {
		s.span.Set(attribute.String("starling.connection", s.id), attribute.String("starling.member", s.Member()))
	}
	return s.span
}

func (s *Session) endTrace() {
	if s.span != nil {
		s.span.End()
		s.span = nil
	}
}

func requestRefused(span *telemetry.Span, code protocol.ErrorCode) {
	span.Refuse(string(code), code == protocol.CodeUnavailable)
}

func (s *Session) describeSnapshot(snapshot hub.Snapshot) {
	s.span.Set(attribute.Int("starling.snapshot.members", len(snapshot.Members)),
		attribute.Int("starling.members", snapshot.MemberCount))
}

// joined records a join that started at begin and was answered.
func (s *Session) joined(begin time.Time, span *telemetry.Span, newlyPresent, partial bool) {
	if span != nil {
		span.Set(attribute.Bool("starling.newly_present", newlyPresent), attribute.Bool("starling.partial", partial))
	}
	s.server.opts.Actions.ObserveJoin(begin, span)
}
