package history

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/internal/meter"
)

// metrics has the metrics of a [History].
type metrics struct {
	recoveries                        *prometheus.CounterVec
	replayed, restarts, partial, lost prometheus.Counter
	acknowledge, joinWait             prometheus.Histogram
}

// newMetrics returns the metrics, and also registers the log's totals.
func newMetrics(l *log.Log, r prometheus.Registerer) *metrics {
	if r != nil {
		r.MustRegister(meter.Reader(func(s meter.Scrape) { scrapeLog(s, l.Stats()) }))
	}
	set := meter.NewSet(r, "starling_history_")
	buckets := []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5}
	return &metrics{
		recoveries: set.Counters("recoveries_total",
			"Joins with an offset, by result. Any result but recovered means that the client got a gap.", "result"),
		replayed: set.Counter("replayed_total", "Stored messages that were sent to clients."),
		restarts: set.Counter("restarts_total", "Times this gateway had to restart because the others had given it up."),
		lost:     set.Counter("lost_total", "Open messages that this gateway has ended as lost."),
		partial: set.Counter("partial_total",
			"Messages that other gateways, or in kept channels the database, did not confirm within a second."),
		acknowledge: set.Histogram("acknowledge_seconds",
			"Time from accepting a message until another gateway and, in kept channels, the database have it.", buckets...),
		joinWait: set.Histogram("join_wait_seconds",
			"Time that joins with an offset waited for messages of other gateways.", buckets...),
	}
}

func scrapeLog(s meter.Scrape, l log.Stats) {
	s.Gauge("starling_history_bytes", "Approximate memory that the stored messages use.", float64(l.Bytes))
	s.Gauge("starling_history_messages", "Stored messages.", float64(l.Messages))
	s.Gauge("starling_history_channels", "Channels with stored messages, or with messages in the last two days.",
		float64(l.Channels))
	s.Gauge("starling_history_complete", "1 if this gateway has all messages that any gateway has accepted, otherwise 0.",
		meter.OneIf(l.Complete))
	s.Counter("starling_history_breaks_total", "Times messages may have been lost because several gateways failed.",
		float64(l.Breaks))
	evicted := s.Counters("starling_history_evicted_total",
		"Stored messages that were removed, by the limit that was reached.", "bound")
	evicted(float64(l.EvictedMessages), "messages")
	evicted(float64(l.EvictedAge), "seconds")
	evicted(float64(l.EvictedBytes), "bytes")
	evicted(float64(l.EvictedTotal), "historyBytes")
}
