package bench

import (
	"context"
	"errors"
	"net/http"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/starling-realtime/starling/internal/proc"
)

// begin records the state before the first connection.
func (r *run) begin() {
	r.report.describe(r.Options)
	r.base, _ = r.usage()
	if len(r.Server.PIDs) == 0 {
		r.report.Unknown = append(r.report.Unknown, "server CPU and memory: requires --pid for running gateways")
	} else if _, err := proc.Read(r.Server.PIDs[0]); err != nil {
		r.report.Unknown = append(r.report.Unknown, "server CPU and memory: "+err.Error())
	}
	if r.Scenario.App && r.Server.DatabasePID == 0 {
		r.report.Unknown = append(r.report.Unknown, "the database's CPU")
	}
}

// usage returns the total usage of the server's processes. It returns false if that is unknown.
func (r *run) usage() (sum proc.Usage, known bool) {
	for _, pid := range r.Server.PIDs {
		u, err := proc.Read(pid)
		if err != nil {
			return proc.Usage{}, false
		}
		sum = sum.Add(u)
	}
	return sum, len(r.Server.PIDs) > 0
}

// databaseCPU returns the CPU time of the database's processes, or 0 if they are unknown.
func (r *run) databaseCPU() (time.Duration, error) {
	if r.Server.DatabasePID == 0 {
		return 0, nil
	}
	return proc.FamilyCPU(r.Server.DatabasePID)
}

// memory measures the server's memory after the connections have settled.
func (r *run) memory(ctx context.Context, s *Scenario) error {
	if s.Settle > 0 && s.Probe == nil {
		r.say("waiting %s for %d connections to settle", s.Settle, r.report.Connections)
		if err := pause(ctx, s.Settle); err != nil {
			return err
		}
	}
	now, known := r.usage()
	if !known {
		return nil
	}
	r.report.Memory = &Memory{
		Before: r.base.RSS, After: now.RSS, PerConnection: per(now.RSS-r.base.RSS, r.report.Connections),
	}
	if s.Entries > 0 {
		r.entries(s)
	}
	if s.AfterGC {
		return r.afterGC(ctx)
	}
	return nil
}

// entries measures the memory per presence entry on a gateway that only holds remote ones.
func (r *run) entries(s *Scenario) {
	if len(r.Server.PIDs) != len(r.Server.Addresses) || len(r.Server.PIDs) < 2 {
		return
	}
	u, err := proc.Read(r.Server.PIDs[1])
	if err != nil {
		return
	}
	r.report.Memory.PerEntry = per(u.RSS-r.base.RSS/int64(len(r.Server.PIDs)), s.Entries)
}

func per(bytes int64, n int) float64 { return float64(bytes) / float64(max(1, n)) }

// collectionTimeout is longer than the two minutes after which the Go runtime forces a garbage
// collection.
const collectionTimeout = 150 * time.Second

// afterGC measures memory again after every gateway has collected garbage.
func (r *run) afterGC(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, collectionTimeout)
	defer cancel()
	before := map[string]uint64{}
	for _, a := range r.Server.Admin {
		before[a] = collections(ctx, a)
	}
	for _, a := range r.Server.Admin {
		r.say("waiting up to %s for the gateways to collect garbage", collectionTimeout)
		for collections(ctx, a) == before[a] {
			if err := pause(ctx, time.Second); err != nil {
				if errors.Is(err, context.DeadlineExceeded) {
					r.report.Unknown = append(r.report.Unknown, "memory after a garbage collection: none happened in time")
					return nil
				}
				return err
			}
		}
	}
	now, known := r.usage()
	if known {
		r.report.Memory.AfterGC = per(now.RSS-r.base.RSS, r.report.Connections)
	}
	return nil
}

// collections returns the gateway's number of garbage collections.
func collections(ctx context.Context, admin string) uint64 {
	return metric(ctx, admin, "go_gc_duration_seconds").GetSummary().GetSampleCount()
}

// metric returns a gateway's metric without labels, or nil.
func metric(ctx context.Context, admin, name string) *dto.Metric {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+admin+"/metrics", nil)
	if err != nil {
		return nil
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil
	}
	defer func() { _ = response.Body.Close() }()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(response.Body)
	if err != nil || families[name] == nil {
		return nil
	}
	return families[name].GetMetric()[0]
}
