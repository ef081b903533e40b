// Package meter declares Prometheus metrics, each in one place: a [Set] those that code updates,
// and a [Reader] those that are read for each scrape.
package meter

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// A Set creates and registers metrics whose names have the same prefix.
type Set struct {
	factory promauto.Factory
	prefix  string
}

// NewSet returns a set. Without a registerer, its metrics work, but nobody sees them.
func NewSet(r prometheus.Registerer, prefix string) Set { return Set{promauto.With(r), prefix} }

// Counter returns a new counter.
func (s Set) Counter(name, help string) prometheus.Counter {
	return s.factory.NewCounter(prometheus.CounterOpts{Name: s.prefix + name, Help: help})
}

// Counters returns new counters with labels.
func (s Set) Counters(name, help string, labels ...string) *prometheus.CounterVec {
	return s.factory.NewCounterVec(prometheus.CounterOpts{Name: s.prefix + name, Help: help}, labels)
}

// CounterFunc adds a counter that calls value for each scrape.
func (s Set) CounterFunc(name, help string, value func() float64) {
	s.factory.NewCounterFunc(prometheus.CounterOpts{Name: s.prefix + name, Help: help}, value)
}

// Histogram returns a new histogram with the upper bounds of its buckets.
func (s Set) Histogram(name, help string, buckets ...float64) prometheus.Histogram {
	return s.factory.NewHistogram(prometheus.HistogramOpts{Name: s.prefix + name, Help: help, Buckets: buckets})
}

// A Reader is a collector that passes all its metrics to a [Scrape]. Registering it calls it once
// to learn their names, so it must also declare those that have no values at the moment.
type Reader func(s Scrape)

// Describe implements [prometheus.Collector].
func (r Reader) Describe(out chan<- *prometheus.Desc) { r(Scrape{descs: out}) }

// Collect implements [prometheus.Collector].
func (r Reader) Collect(out chan<- prometheus.Metric) { r(Scrape{values: out}) }

// A Scrape receives the metrics of a [Reader].
type Scrape struct {
	descs  chan<- *prometheus.Desc
	values chan<- prometheus.Metric
}

// Add adds a value to a metric, with the values of its labels.
type Add func(value float64, labels ...string)

// Gauge adds a gauge without labels.
func (s Scrape) Gauge(name, help string, value float64) { s.Gauges(name, help)(value) }

// Counter adds a counter without labels.
func (s Scrape) Counter(name, help string, value float64) { s.Counters(name, help)(value) }

// Gauges declares gauges with labels.
func (s Scrape) Gauges(name, help string, labels ...string) Add {
	return s.declare(prometheus.GaugeValue, prometheus.NewDesc(name, help, labels, nil))
}

// Counters declares counters with labels.
func (s Scrape) Counters(name, help string, labels ...string) Add {
	return s.declare(prometheus.CounterValue, prometheus.NewDesc(name, help, labels, nil))
}

func (s Scrape) declare(kind prometheus.ValueType, d *prometheus.Desc) Add {
	if s.descs != nil {
		s.descs <- d
		return func(float64, ...string) {}
	}
	return func(value float64, labels ...string) {
		s.values <- prometheus.MustNewConstMetric(d, kind, value, labels...)
	}
}

// OneIf returns 1 for true and 0 for false.
func OneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}
