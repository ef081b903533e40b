package bench

import (
	"fmt"
	"io"
	"text/tabwriter"
)

// WriteTable writes a report as a table.
func WriteTable(w io.Writer, r *Report) error {
	t := &table{tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)}
	t.row("scenario", "%s on %s %s", r.Scenario, r.System, r.Version)
	t.row("machine", "%s", r.Machine)
	if a := r.Answers; a != nil {
		for _, way := range a.Ways {
			t.row(way.Name, "%.1f kB of history per answer, %.1f kB after its end",
				float64(way.Open)/1e3, float64(way.Ended)/1e3)
			if way.CPU > 0 {
				t.row("  server CPU", "%.2f s", way.CPU)
			}
		}
		t.row("a stop reaches the writer", "within %.0f ms, or %.0f ms while it is silent", a.Stop*1e3, a.SilentStop*1e3)
		t.row("a killed writer is shown", "after %.2f s, with a lease of %.0f s", a.Lost, a.Lease)
		t.row("checked", "every subscriber received every token once and in order")
		return t.w.Flush()
	}
	t.row("connections", "%d, opened in %.2f s (%.0f/s)", r.Connections, r.Opening.Seconds, r.Opening.PerSecond)
	t.quantiles("  time to join", r.Opening.Latency)
	t.asked(r.Opening.Asked)
	if r.Missed > 0 {
		t.row("recovered", "%d of %d connections received all %d missed messages; server CPU %.2f s",
			r.Connections, r.Connections+r.NotOpened, r.Missed, r.Opening.CPU)
	}
	if r.Opening.PerCPUSecond > 0 {
		t.row("  opened per server CPU-second", "%.0f", r.Opening.PerCPUSecond)
	}
	t.memory(r.Memory)
	if r.RestingCores > 0 {
		t.row("server CPU without traffic", "%.3f cores", r.RestingCores)
	}
	t.traffic(r.Traffic, r.Server)
	t.quantiles("latency while opening", r.Probe)
	for _, f := range r.Faults {
		t.row("FAULT", "%s", f)
	}
	for _, n := range r.Notes {
		t.row("note", "%s", n)
	}
	for _, n := range r.Unknown {
		t.row("not measured", "%s", n)
	}
	if len(r.Faults) == 0 && (r.Traffic != nil || r.Missed > 0) {
		t.row("checked", "every message was delivered once and in order; the server closed no connection")
	}
	return t.w.Flush()
}

type table struct{ w *tabwriter.Writer }

func (t *table) row(name, format string, args ...any) {
	fmt.Fprintf(t.w, "%s\t%s\n", name, fmt.Sprintf(format, args...)) // Flush reports errors
}

func (t *table) quantiles(name string, q *Quantiles) {
	if q != nil {
		t.row(name, "p50 %.2f ms, p90 %.2f, p99 %.2f, p99.9 %.2f, max %.2f", q.P50, q.P90, q.P99, q.P999, q.Max)
	}
}

func (t *table) memory(m *Memory) {
	if m == nil {
		return
	}
	const mebi, kibi = 1 << 20, 1 << 10
	t.row("server RSS", "%.1f MiB before, %.1f MiB with connections", float64(m.Before)/mebi, float64(m.After)/mebi)
	t.row("  per connection", "%.2f KiB", m.PerConnection/kibi)
	if m.AfterGC > 0 {
		t.row("  per connection after GC", "%.2f KiB", m.AfterGC/kibi)
	}
	if m.PerEntry != 0 {
		t.row("  per remote presence entry", "%.0f B", m.PerEntry)
	}
}

func (t *table) traffic(x *Traffic, c *Cost) {
	if x == nil {
		return
	}
	offered := "as fast as possible"
	if x.Offered > 0 {
		offered = perSecond(x.Offered)
	}
	t.row("offered", "%s; sent %s", offered, perSecond(x.SentPerSecond))
	t.row("deliveries", "%d (%s); %d of %d missing", x.Deliveries, perSecond(x.DeliveriesPerSecond), x.Missing, x.Expected)
	t.quantiles("  latency", x.Latency)
	t.quantiles("  stored after", x.Replies)
	t.quantiles("  generator lateness", x.Lateness)
	t.asked(x.Asked)
	if c != nil {
		t.row("server CPU", "%.2f cores, %.3f µs per delivery", c.Cores, c.CPUPerDelivery)
		if c.CPUPerMessage > 0 {
			t.row("  per message", "%.0f µs", c.CPUPerMessage)
		}
		t.row("  system calls per delivery", "%.3f writes, %.3f reads", c.WritesPerDelivery, c.ReadsPerDelivery)
	}
}

// perSecond formats a rate. Low ones keep three digits.
func perSecond(rate float64) string {
	if rate < 100 {
		return fmt.Sprintf("%.3g/s", rate)
	}
	return fmt.Sprintf("%.0f/s", rate)
}
