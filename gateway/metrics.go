package gateway

import (
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
	"github.com/starling-realtime/starling/gateway/edge/fanout"
	"github.com/starling-realtime/starling/internal/meter"
)

const namespace = "starling"

// metrics are the gateway's own counters. Its packages have theirs.
type metrics struct {
	refused     *prometheus.CounterVec
	limitHits   *prometheus.CounterVec
	readyLate   prometheus.Counter
	adminDenied prometheus.Counter
	logLeftOut  prometheus.Counter
}

func newMetrics(r *prometheus.Registry, configured settings.Settings) *metrics {
	auto, set := promauto.With(r), meter.NewSet(r, namespace+"_")
	// Every limit is exported next to its usage, so that alerts can use the ratio.
	limits := auto.NewGaugeVec(prometheus.GaugeOpts{
		Namespace: namespace, Name: "limit", Help: "Configured limits, by field of the spec.",
	}, []string{"limit"})
	for name, value := range configuredLimits(configured) {
		limits.WithLabelValues(name).Set(value)
	}
	auto.NewGaugeVec(prometheus.GaugeOpts{
		Namespace: namespace, Name: "build_info", Help: "Always 1, with the version as labels.",
	}, []string{"version", "goversion"}).WithLabelValues(buildinfo.Version(), runtime.Version()).Set(1)
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return &metrics{
		refused: set.Counters("refused_total", "Handshakes refused, by reason.", "reason"),
		limitHits: set.Counters("limit_hits_total",
			"Requests and connections refused because of a limit, by the limit's field of the spec.", "limit"),
		readyLate: set.Counter("ready_fallback_total",
			"Times that this gateway accepted clients before it had synced with its peers."),
		logLeftOut: set.Counter("log_lines_left_out_total",
			"Log messages about clients and peers dropped because of spec.observability.logLinesPerSecond."),
		adminDenied: set.Counter("admin_denied_total", "Admin requests without a valid token."),
	}
}

func (m *metrics) hit(limit string) { m.limitHits.WithLabelValues(limit).Inc() }

func (m *metrics) refuse(reason string) { m.refused.WithLabelValues(reason).Inc() }

// scrape reads all gauges at once, so that they are consistent.
func (g *Gateway) scrape(s meter.Scrape) {
	counts, load, balance := g.hub.Stats(), g.load(), g.rebalancer.Status()
	connections, draining := float64(g.slots.Open()), meter.OneIf(g.drainer.IsDraining())
	ready, _ := g.Ready()
	s.Gauge("starling_connections", "Client connections that count towards spec.capacity.connections.", connections)
	s.Gauge("starling_pending_connections", "Connections that have not authenticated yet.", float64(g.pending.Len()))
	s.Gauge("starling_channels", "Active channels on all gateways.", float64(counts.Channels))
	s.Gauge("starling_local_channels", "Channels with connections on this gateway.", float64(counts.LocalChannels))
	s.Gauge("starling_members", "Distinct members present on all gateways.", float64(counts.Members))
	s.Gauge("starling_presence_entries", "Presence entries (channel, member, gateway) of all gateways.",
		float64(counts.PresenceEntries))
	s.Gauge("starling_local_presence_entries", "Presence entries of this gateway.", float64(counts.LocalEntries))
	s.Gauge("starling_joined_connections", "Connections in at least one channel.", float64(counts.Connections))
	s.Gauge("starling_ready", "1 while this gateway accepts clients.", meter.OneIf(ready))
	s.Gauge("starling_draining", "1 while this gateway is draining.", draining)
	s.Gauge("starling_drain_connections", "Open connections while this gateway is draining, otherwise 0.",
		draining*connections)
	s.Gauge("starling_accept_waiting", "New connections waiting in the accept queue.", float64(g.queue.Waiting()))
	s.Gauge("starling_accept_spare",
		"New connections per second that this gateway could accept if peers moved their clients.",
		float64(load.AcceptPerSecond))
	s.Gauge("starling_headroom", "Further connections that this gateway has room for, as it tells its peers.",
		float64(load.Headroom))
	s.Gauge("starling_rebalance_excess", "Open connections above the mean of all gateways, if rebalancing is on.",
		float64(balance.Excess))
	s.Gauge("starling_rebalance_stopped", "1 while rebalancing is stopped because moving clients did not help.",
		meter.OneIf(balance.State == string(rebalance.StateStopped)))
	refused := s.Gauges("starling_clients_refused", "Clients refused lately because of their tokens or origins, "+
		"with the latest error. Only present while most clients are refused.", "error")
	if clients := g.refusedClients(); clients != nil {
		refused(float64(clients.Count), clients.Error)
	}
}

// sampleEvery is the resolution of the dashboard's history.
const sampleEvery = 5 * time.Second

// A sampler turns counters into the dashboard's history, at no extra cost on the hot path.
type sampler struct {
	history overview.History
	last    sample
}

// A sample has the counters at one point in time.
type sample struct {
	at        time.Time
	publishes uint64
	pool      fanout.Stats
}

func (g *Gateway) takeSample() sample {
	return sample{at: time.Now(), publishes: g.actions.Published(), pool: g.pool.Stats()}
}

// sample extends the history and flushes the log sampler periodically, until the gateway closes.
func (g *Gateway) sample() {
	ticker, flush := time.NewTicker(sampleEvery), time.NewTimer(sleep.ToBeat(time.Second))
	defer ticker.Stop()
	defer flush.Stop()
	for {
		select {
		case <-ticker.C:
			now := g.takeSample()
			g.sampler.history.Add(stepBetween(g.sampler.last, now, g.sessions.Len()))
			g.sampler.last = now
		case <-flush.C:
			flush.Reset(sleep.ToBeat(time.Second))
			g.logSampler.Flush()
		case <-g.ctx.Done():
			return
		}
	}
}

// stepBetween returns the step of the history between two samples.
func stepBetween(from, to sample, connections int) overview.Step {
	seconds := to.at.Sub(from.at).Seconds()
	step := overview.Step{
		At: to.at.Unix(), Seconds: seconds, Connections: connections,
		In:  float64(to.publishes-from.publishes) / seconds,
		Out: float64(to.pool.Frames-from.pool.Frames) / seconds,
	}
	counts := make([]uint64, len(to.pool.Waits.Counts))
	for i, n := range to.pool.Waits.Counts {
		counts[i] = n - from.pool.Waits.Counts[i]
	}
	if p99, ok := overview.Quantile(0.99, to.pool.Waits.Bounds, counts); ok {
		ms := float64(p99) / float64(time.Millisecond)
		step.P99Ms = &ms
	}
	return step
}
