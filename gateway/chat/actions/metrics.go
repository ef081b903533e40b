package actions

import (
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"go.opentelemetry.io/otel/attribute"
	semconv "go.opentelemetry.io/otel/semconv/v1.41.0"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/meter"
)

type metrics struct {
	publish, join                                    prometheus.Histogram
	partial, duplicates, paused, paced, readsDelayed prometheus.Counter
}

func newMetrics(r prometheus.Registerer) metrics {
	counter := meter.NewSet(r, "starling_").Counter
	return metrics{
		publish: telemetry.NewLatency(r, "starling_publish_seconds",
			"Time from reading a publish until it is queued for all local connections and peers, waits included."),
		join: telemetry.NewLatency(r, "starling_join_seconds",
			"Time from reading a join until its reply is queued, waits for peers included."),
		partial: counter("joins_partial_total", "Joins answered with partial: true because a peer was slow."),
		duplicates: counter("publishes_deduplicated_total",
			"Messages not published again because their idempotency key was already used."),
		paused: counter("publishers_paused_seconds_total",
			"Time that publishers were paused because this gateway's clients could not keep up."),
		paced: counter("publishers_paced_seconds_total",
			"Time that publishers were paused because they sent faster than clients read, or the database stores."),
		readsDelayed: counter("reads_delayed_seconds_total",
			"Time that requests for stored messages waited because much was being read."),
	}
}

// Published returns the number of publishes so far.
func (a *Actions) Published() uint64 {
	var out dto.Metric
	_ = a.metrics.publish.Write(&out) // cannot fail for a histogram
	return out.GetHistogram().GetSampleCount()
}

func describeJoin(span *telemetry.Span, channel string, presence hub.PresenceMode) {
	span.Set(semconv.MessagingSystemKey.String("starling"), semconv.MessagingDestinationName(channel),
		attribute.String("starling.presence", presence.String()))
}

func describePublished(span *telemetry.Span, event string, deliveries int, duplicate bool) {
	span.Set(attribute.String("starling.event", event), telemetry.Deliveries(deliveries),
		attribute.Bool("starling.duplicate", duplicate))
}
