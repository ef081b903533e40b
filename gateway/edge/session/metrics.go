package session

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/meter"
)

// metrics holds the counters that the hot path needs, already looked up.
type metrics struct {
	accepted, streams, badFrames, bytesIn, silent, expired, renewed, answersPaused prometheus.Counter

	requests   map[protocol.RequestType]prometheus.Counter
	errors     map[protocol.ErrorCode]prometheus.Counter
	closed     *prometheus.CounterVec
	acceptWait prometheus.Histogram
}

func newMetrics(r prometheus.Registerer) *metrics {
	set := meter.NewSet(r, "starling_")
	counter, vec := set.Counter, set.Counters
	m := &metrics{
		accepted:  counter("connections_accepted_total", "Connections accepted, event streams included."),
		streams:   counter("event_streams_accepted_total", "Event streams accepted."),
		badFrames: counter("bad_frames_total", "Malformed frames received."),
		bytesIn:   counter("received_bytes_total", "Bytes received in client messages."),
		silent: counter("connections_silent_total",
			"Connections closed because they were silent for two heartbeats."),
		expired: counter("connections_expired_total", "Connections closed because their credentials expired."),
		renewed: counter("credentials_renewed_total",
			"Times that a connection renewed its credentials with a new token."),
		answersPaused: counter("answers_paused_seconds_total",
			"Time that reading from connections was paused because their earlier replies were still queued."),
		closed: vec("closed_total",
			"Connections closed, by close code; client: closed by the client, none: without a close frame.", "code"),
		acceptWait: telemetry.NewLatency(r, "starling_accept_wait_seconds",
			"Time that new connections waited in the accept queue, if they had to."),
		requests: make(map[protocol.RequestType]prometheus.Counter),
		errors:   make(map[protocol.ErrorCode]prometheus.Counter),
	}
	requests := vec("requests_total", "Valid client requests, by type.", "type")
	for _, t := range protocol.RequestTypes() {
		m.requests[t] = requests.WithLabelValues(string(t))
	}
	errors := vec("errors_total", "Error frames sent, by code.", "code")
	for _, c := range protocol.ErrorCodes() {
		m.errors[c] = errors.WithLabelValues(string(c))
	}
	return m
}

// countError counts an error frame. Custom authenticators may use codes that have no counter.
func (m *metrics) countError(code protocol.ErrorCode) {
	if c := m.errors[code]; c != nil {
		c.Inc()
	}
}

func (m *metrics) close(code protocol.CloseCode) {
	m.closed.WithLabelValues(strconv.Itoa(int(code))).Inc()
}

// ended counts a closed session by its Session.closing.
func (m *metrics) ended(closing uint32) {
	switch closing {
	case 0:
		m.closed.WithLabelValues("none").Inc()
	case closedByClient, closedByBoth:
		m.closed.WithLabelValues("client").Inc()
	default:
		m.close(protocol.CloseCode(closing))
	}
}
