package bench

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// lateGenerator is the p99 lateness of the load generators, in milliseconds, above which the report
// contains a warning.
const lateGenerator = 5

// judge fills the report from the results.
func (r *run) judge() {
	rep, res := &r.report, &r.result
	rep.Opening.Seconds = float64(res.LastOpen-res.FirstDue) / 1e9
	if rep.Opening.Seconds > 0 {
		rep.Opening.PerSecond = float64(rep.Connections) / rep.Opening.Seconds
	}
	if rep.Opening.CPU > 0 {
		rep.Opening.PerCPUSecond = float64(rep.Connections) / rep.Opening.CPU
	}
	rep.Opening.Latency = quantiles(res.OpenTime)
	rep.Missed = r.Scenario.Missed()
	if p := r.Scenario.Pacing; p != nil && rep.Missed == 0 {
		r.traffic(p.Rate)
	}
	if rep.NotOpened > 0 {
		r.fault("%d connections failed to open", rep.NotOpened)
	}
	if len(res.Failures) > 0 {
		rep.Notes = append(rep.Notes, "failed connection attempts that were retried: "+listed(res.Failures))
	}
	r.broken()
}

func (r *run) traffic(rate float64) {
	rep, res := &r.report, &r.result
	t := &Traffic{
		Offered: rate, SentPerSecond: float64(res.SentInWindow) / rep.Duration,
		Deliveries: res.InWindow, DeliveriesPerSecond: float64(res.InWindow) / rep.Duration,
		Latency: quantiles(res.Latency), Lateness: quantiles(res.Lateness),
		Replies: quantiles(res.Replies), Asked: r.Server.Backend.asked(),
	}
	if r.Scenario.App {
		t.BytesPerMessage = float64(res.Bytes) * r.Scenario.Receivers() / float64(max(1, res.InWindow))
	}
	rep.Traffic = t
	if rep.Server != nil {
		rep.Server.divide(res.InWindow)
		if r.Scenario.Rest || r.Scenario.App {
			// Dividing by what was sent would flatter a server that falls behind.
			delivered := float64(max(1, res.InWindow)) / r.Scenario.Receivers()
			rep.Server.CPUPerMessage = (rep.Server.CPU + rep.Server.DatabaseCPU) * 1e6 / delivered
		}
	}
	t.Expected, t.Missing = r.missing()
	if rate > 0 && t.Lateness != nil && t.Lateness.P99 > lateGenerator {
		late := fmt.Sprintf("the load generator was %.1f ms late at p99, which is included in the latency", t.Lateness.P99)
		rep.Notes = append(rep.Notes, late)
	}
}

// missing returns how many deliveries were expected, and how many of them are missing.
func (r *run) missing() (expected uint64, missing int64) {
	if r.Scenario.Pacing == nil {
		return 0, 0
	}
	res := &r.result
	expected = r.due(res)
	return expected, int64(expected) - int64(res.Delivered-res.Duplicates-res.Untracked)
}

// broken adds a fault for every broken guarantee.
func (r *run) broken() {
	res := &r.result
	if expected, missing := r.missing(); missing != 0 {
		r.fault("%d of %d deliveries are missing", missing, expected)
	}
	for _, c := range []struct {
		n    uint64
		what string
	}{
		{res.Reordered, "deliveries out of order"},
		{res.Duplicates, "duplicate deliveries"},
		{res.Gaps, "gap events"},
		{res.Partial, "publishes or read positions that may not be stored"},
		{r.unanswered(res.Counts), "publishes that were not confirmed"},
		{res.Errors, "requests rejected, the first with " + res.FirstError},
	} {
		if c.n > 0 {
			r.fault("%d %s", c.n, c.what)
		}
	}
	if len(res.Ends) > 0 && !r.Scenario.Cold {
		r.fault("connections closed by the server: %s", listed(res.Ends))
	}
	if r.Scenario.Storm != nil && res.Vanished > 0 {
		r.fault("%d leave events for members that reconnected", res.Vanished)
	}
	if len(res.StalledEnds) > 0 {
		r.report.Notes = append(r.report.Notes, "stalled connections that were closed: "+listed(res.StalledEnds))
	}
}

func (r *run) fault(format string, args ...any) {
	r.report.Faults = append(r.report.Faults, fmt.Sprintf(format, args...))
}

// listed formats counts by cause.
func listed(counts map[string]int) string {
	var parts []string
	for _, cause := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d x %s", counts[cause], cause))
	}
	return strings.Join(parts, ", ")
}
