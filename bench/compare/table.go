package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/bench"
)

// A column is one value of a report. Some reports do not have it.
type column struct {
	name string
	of   func(*bench.Report) (float64, bool)
}

func columns() []column {
	return []column{
		{"CPU µs/delivery", func(r *bench.Report) (float64, bool) {
			if r.Server == nil || r.Traffic == nil {
				return 0, false
			}
			return r.Server.CPUPerDelivery, r.Server.DatabaseCPU == 0
		}},
		{"CPU µs/message", func(r *bench.Report) (float64, bool) {
			if r.Server == nil {
				return 0, false
			}
			return r.Server.CPUPerMessage, r.Server.CPUPerMessage > 0
		}},
		{"% of it in the database", func(r *bench.Report) (float64, bool) {
			if r.Server == nil || r.Server.DatabaseCPU == 0 {
				return 0, false
			}
			return 100 * r.Server.DatabaseCPU / (r.Server.CPU + r.Server.DatabaseCPU), true
		}},
		{"bytes/message", func(r *bench.Report) (float64, bool) {
			if r.Traffic == nil {
				return 0, false
			}
			return r.Traffic.BytesPerMessage, r.Traffic.BytesPerMessage > 0
		}},
		{"writes/delivery", func(r *bench.Report) (float64, bool) {
			if r.Server == nil || r.Traffic == nil {
				return 0, false
			}
			return r.Server.WritesPerDelivery, true
		}},
		{"cores without traffic", func(r *bench.Report) (float64, bool) { return r.RestingCores, r.RestingCores > 0 }},
		{"deliveries/s", func(r *bench.Report) (float64, bool) {
			if r.Traffic == nil {
				return 0, false
			}
			return r.Traffic.DeliveriesPerSecond, true
		}},
		{"publishes/s", func(r *bench.Report) (float64, bool) {
			if r.Traffic == nil {
				return 0, false
			}
			return r.Traffic.SentPerSecond, true
		}},
		{"missing %", func(r *bench.Report) (float64, bool) {
			if r.Traffic == nil || r.Traffic.Expected == 0 {
				return 0, false
			}
			return 100 * float64(r.Traffic.Missing) / float64(r.Traffic.Expected), r.Traffic.Offered == 0
		}},
		{"p50 ms", func(r *bench.Report) (float64, bool) {
			if r.Traffic == nil || r.Traffic.Latency == nil {
				return 0, false
			}
			return r.Traffic.Latency.P50, true
		}},
		{"p99 ms", func(r *bench.Report) (float64, bool) {
			if r.Traffic == nil || r.Traffic.Latency == nil {
				return 0, false
			}
			return r.Traffic.Latency.P99, true
		}},
		{"answers p50 ms", answers(func(q *bench.Quantiles) float64 { return q.P50 })},
		{"answers p99 ms", answers(func(q *bench.Quantiles) float64 { return q.P99 })},
		{"recovery ms", func(r *bench.Report) (float64, bool) {
			return r.Opening.Seconds * 1e3, r.Missed > 0
		}},
		{"recovery CPU ms", func(r *bench.Report) (float64, bool) {
			return r.Opening.CPU * 1e3, r.Missed > 0
		}},
		{"recovered %", func(r *bench.Report) (float64, bool) {
			return 100 * float64(r.Connections) / float64(r.Connections+r.NotOpened), r.Missed > 0
		}},
		{"KiB/connection", func(r *bench.Report) (float64, bool) {
			if r.Memory == nil {
				return 0, false
			}
			return r.Memory.PerConnection / 1024, true
		}},
		{"connects/CPU-s", func(r *bench.Report) (float64, bool) {
			return r.Opening.PerCPUSecond, r.Opening.PerCPUSecond > 0 && r.Missed == 0
		}},
	}
}

// answers returns a quantile of the time until publishes were answered. Only the dialects of a
// whole chat all measure that.
func answers(pick func(*bench.Quantiles) float64) func(*bench.Report) (float64, bool) {
	return func(r *bench.Report) (float64, bool) {
		if r.Scenario != "app" || r.Traffic == nil || r.Traffic.Replies == nil {
			return 0, false
		}
		return pick(r.Traffic.Replies), true
	}
}

// writeTable writes the medians, and the median ratio of the first system to each of the others.
func writeTable(w io.Writer, systems []string, all []*bench.Report) {
	fmt.Fprintf(w, "%s; medians of %d alternating rounds; %s\n\n| |",
		all[0].Scenario, len(all)/len(systems), all[0].Machine)
	for _, name := range systems {
		fmt.Fprintf(w, " %s |", name)
	}
	for _, name := range systems[1:] {
		fmt.Fprintf(w, " ratio to %s |", name)
	}
	fmt.Fprint(w, "\n|---|")
	for range 2*len(systems) - 1 {
		fmt.Fprint(w, "---|")
	}
	fmt.Fprintln(w)
	for _, c := range columns() {
		writeRow(w, c, systems, all)
	}
	for i, name := range systems {
		for j := i; j < len(all); j += len(systems) {
			for _, fault := range all[j].Faults {
				fmt.Fprintf(w, "\n%s, round %d: %s", name, j/len(systems)+1, fault)
			}
		}
	}
	fmt.Fprintln(w)
}

func writeRow(w io.Writer, c column, systems []string, all []*bench.Report) {
	if _, ok := c.of(all[0]); !ok {
		return
	}
	fmt.Fprintf(w, "| %s |", c.name)
	figures := make([][]float64, len(systems))
	for i := range all {
		x, _ := c.of(all[i])
		figures[i%len(systems)] = append(figures[i%len(systems)], x)
	}
	for _, list := range figures {
		fmt.Fprintf(w, " %.4g |", median(list))
	}
	for _, list := range figures[1:] {
		ratios := make([]float64, len(list))
		for i := range list {
			ratios[i] = figures[0][i] / list[i]
		}
		fmt.Fprintf(w, " %.3g |", median(ratios))
	}
	fmt.Fprintln(w)
}

func median(list []float64) float64 {
	sorted := slices.Sorted(slices.Values(list))
	n := len(sorted)
	if n%2 == 1 {
		return sorted[n/2]
	}
	return (sorted[n/2-1] + sorted[n/2]) / 2
}

// summary describes a measurement in one line.
func summary(r *bench.Report) string {
	var text strings.Builder
	text.WriteString(r.System)
	for _, c := range columns() {
		if x, ok := c.of(r); ok {
			fmt.Fprintf(&text, ", %.4g %s", x, c.name)
		}
	}
	if len(r.Faults) > 0 {
		fmt.Fprintf(&text, ", FAULTS: %v", r.Faults)
	}
	return text.String()
}
