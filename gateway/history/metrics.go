package history

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/codec"
	"github.com/starling-realtime/starling/gateway/history/log"
)

// metrics has the metrics of a [History]. It is also the collector of the log's totals.
type metrics struct {
	log                               *log.Log
	recoveries                        *prometheus.CounterVec
	replayed, restarts, partial, lost prometheus.Counter
	acknowledge, joinWait             prometheus.Histogram

	bytes, messages, channels, complete, breaks, evicted *prometheus.Desc
}

// newMetrics returns the metrics.
func newMetrics(l *log.Log, r prometheus.Registerer) *metrics {
	const namespace, subsystem = "starling", "history"
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prometheus.BuildFQName(namespace, subsystem, name), help, labels, nil)
	}
	counter := func(name, help string) prometheus.Counter {
		opts := prometheus.CounterOpts{Namespace: namespace, Subsystem: subsystem, Name: name, Help: help}
		return prometheus.NewCounter(opts)
	}
	histogram := func(name, help string) prometheus.Histogram {
		return prometheus.NewHistogram(prometheus.HistogramOpts{
			Namespace: namespace, Subsystem: subsystem, Name: name, Help: help,
			Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5},
		})
	}
	m := &metrics{
		log: l,
		recoveries: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Subsystem: subsystem, Name: "recoveries_total",
			Help: "Joins with an offset, by result. Only with recovered did the client miss nothing.",
		}, []string{"result"}),
		replayed: counter("replayed_total", "Stored messages that were sent to clients."),
		restarts: counter("restarts_total", "Times the other gateways made this one restart."),
		lost:     counter("lost_total", "Open messages that this gateway has ended as lost."),
		partial: counter("partial_total",
			"Messages that other gateways, or in kept channels the database, did not confirm within a second."),
		acknowledge: histogram("acknowledge_seconds",
			"Time from accepting a message until another gateway and, in kept channels, the database have it."),
		joinWait: histogram("join_wait_seconds", "Time that joins with an offset waited for messages of other gateways."),

		bytes:    desc("bytes", "Approximate memory that the stored messages use."),
		messages: desc("messages", "Stored messages."),
		channels: desc("channels", "Channels with stored messages, or with messages in the last two days."),
		complete: desc("complete", "1 if this gateway has all messages that any gateway has accepted, otherwise 0."),
		breaks:   desc("breaks_total", "Times messages may have been lost because several gateways failed."),
		evicted:  desc("evicted_total", "Stored messages that were removed, by the limit that was reached.", "bound"),
	}
	if r != nil {
		r.MustRegister(m, m.recoveries, m.replayed, m.restarts, m.partial, m.lost, m.acknowledge, m.joinWait)
	}
	return m
}

// Describe implements [prometheus.Collector].
func (m *metrics) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(m, ch) }

// Collect implements [prometheus.Collector].
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	s := m.log.Stats()
	gauge := func(d *prometheus.Desc, v int) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(v))
	}
	counter := func(d *prometheus.Desc, v uint64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(v), labels...)
	}
	gauge(m.bytes, s.Bytes)
	gauge(m.messages, s.Messages)
	gauge(m.channels, s.Channels)
	gauge(m.complete, int(codec.Flag(s.Complete, 1)))
	counter(m.breaks, uint64(s.Breaks))
	counter(m.evicted, s.EvictedMessages, "messages")
	counter(m.evicted, s.EvictedAge, "seconds")
	counter(m.evicted, s.EvictedBytes, "bytes")
	counter(m.evicted, s.EvictedTotal, "historyBytes")
}
