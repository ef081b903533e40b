package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/internal/proc"
)

// A run is a running scenario.
type run struct {
	*Options
	report Report
	load   *loaders
	clock  load.Clock
	base   proc.Usage // before the first connection
	result load.Result
}

// Run runs a scenario and returns its report. Broken guarantees are part of the report, not an
// error.
func Run(ctx context.Context, opts Options) (_ *Report, err error) {
	if err := opts.validate(); err != nil {
		return nil, err
	}
	r := &run{Options: &opts, clock: load.NewClock()}
	r.begin()
	if opts.Scenario.Answers != nil {
		return &r.report, r.answers(ctx)
	}
	plan := opts.plan(&opts.Scenario)
	if opts.Server.Prepare != nil {
		r.say("adding members")
		if err := opts.Server.Prepare(ctx, &plan); err != nil {
			return nil, err
		}
	}
	if r.load, err = startLoaders(ctx, opts.Loader, plan); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.load.close()) }()
	if err := r.steps(ctx); err != nil {
		return nil, err
	}
	if r.result, err = r.load.measure(); err != nil {
		return nil, err
	}
	r.judge()
	return &r.report, nil
}

func (r *run) steps(ctx context.Context) error {
	s := &r.Scenario
	if s.Probe != nil {
		if err := r.probed(ctx, s); err != nil {
			return err
		}
	} else if err := r.open(ctx, "opening", s.Opening); err != nil {
		return err
	}
	if s.Storm != nil {
		if err := r.storm(ctx, *s.Storm); err != nil {
			return err
		}
	}
	if err := r.memory(ctx, s); err != nil {
		return err
	}
	if s.Rest {
		if err := r.rest(ctx); err != nil {
			return err
		}
	}
	switch {
	case s.Missed() > 0:
		return r.drain(ctx)
	case s.Pacing != nil:
		return r.pace(ctx, *s.Pacing)
	default:
		return nil
	}
}

// open opens the connections and measures the server's CPU time.
func (r *run) open(ctx context.Context, doing string, o load.Opening) error {
	before, known := r.usage()
	if err := r.load.open(o); err != nil {
		return err
	}
	total := r.load.plan.Connections()
	counts, err := r.load.await(ctx,
		func(c load.Counts) { r.say("%s: %d of %d connections", doing, c.Opened, total) },
		func(c load.Counts) bool { return !c.Opening })
	if err != nil {
		return err
	}
	after, _ := r.usage()
	r.report.Connections, r.report.NotOpened = counts.Opened, counts.Failed
	r.report.Opening.Asked = r.Server.Backend.asked()
	if counts.Opened == 0 && o.Missed == 0 {
		result, err := r.load.measure()
		return errors.Join(err, fmt.Errorf("no connection could be opened: %v", result.Failures))
	}
	if known {
		r.report.Opening.CPU = seconds(after.Since(before).CPU)
	}
	return nil
}

// rest measures the server's CPU time without traffic.
func (r *run) rest(ctx context.Context) error {
	r.say("measuring without traffic")
	before, known := r.usage()
	if !known {
		return nil
	}
	databaseBefore, err := r.databaseCPU()
	if err != nil {
		return err
	}
	if err := pause(ctx, r.Duration); err != nil {
		return err
	}
	after, _ := r.usage()
	databaseAfter, err := r.databaseCPU()
	r.report.RestingCores = seconds(after.Since(before).CPU+databaseAfter-databaseBefore) / seconds(r.Duration)
	return err
}

// storm closes all connections and waits until they have reconnected.
func (r *run) storm(ctx context.Context, o load.Opening) error {
	r.say("closing %d connections", r.report.Connections)
	if err := r.load.drop(); err != nil {
		return err
	}
	if o.Missed > 0 {
		if err := r.miss(ctx, o.Missed); err != nil {
			return err
		}
	}
	if r.Scenario.Cold {
		r.say("restarting gateways")
		var err error
		if r.Server.PIDs, err = r.Server.Restart(ctx); err != nil {
			return err
		}
	}
	return r.open(ctx, "reconnecting", o)
}

// miss publishes a number of messages.
func (r *run) miss(ctx context.Context, messages int) error {
	p := *r.Scenario.Pacing
	p.Start, p.Duration = r.clock.Now()+int64(startSoon), int64(float64(messages)/p.Rate*1e9)
	if err := r.load.pace(p); err != nil {
		return err
	}
	_, err := r.load.await(ctx, nil, func(c load.Counts) bool { return !c.Pacing })
	return err
}

// probed opens the connections while a second load measures latency.
func (r *run) probed(ctx context.Context, s *Scenario) (err error) {
	plan := r.plan(s.Probe)
	plan.Parts = 1
	probe, err := startLoaders(ctx, r.Loader, plan)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, probe.close()) }()
	if err := probe.open(s.Probe.Opening); err != nil {
		return err
	}
	if _, err := probe.await(ctx, nil, func(c load.Counts) bool { return !c.Opening }); err != nil {
		return err
	}
	pacing := *s.Probe.Pacing
	pacing.Start, pacing.WarmUp, pacing.Duration = r.clock.Now(), int64(time.Second), int64(longestRun)
	if err := probe.pace(pacing); err != nil {
		return err
	}
	err = errors.Join(
		pause(ctx, 2*time.Second), r.open(ctx, "joining", s.Opening), pause(ctx, s.Settle), probe.halt())
	if err != nil {
		return err
	}
	if _, err := probe.await(ctx, nil, func(c load.Counts) bool { return !c.Pacing }); err != nil {
		return err
	}
	result, err := probe.measure()
	r.report.Probe = quantiles(result.Latency)
	return err
}

// startSoon gives all load generators time to receive the command before they start.
const startSoon = 200 * time.Millisecond

// pace publishes messages and waits until they have been delivered.
func (r *run) pace(ctx context.Context, p load.Pacing) error {
	p.Start, p.WarmUp, p.Duration = r.clock.Now()+int64(startSoon), int64(r.WarmUp), int64(r.Duration)
	if err := r.load.pace(p); err != nil {
		return err
	}
	if err := r.until(ctx, "warming up", p.Start+p.WarmUp); err != nil {
		return err
	}
	before, known := r.usage()
	databaseBefore, err := r.databaseCPU()
	if err != nil {
		return err
	}
	if err := r.until(ctx, "measuring", p.Start+p.WarmUp+p.Duration); err != nil {
		return err
	}
	after, _ := r.usage()
	databaseAfter, err := r.databaseCPU()
	if err != nil {
		return err
	}
	if known {
		r.report.Server = newCost(after.Since(before), r.Duration)
		r.report.Server.DatabaseCPU = seconds(databaseAfter - databaseBefore)
	}
	return r.drain(ctx)
}

// until reports progress until the given time.
func (r *run) until(ctx context.Context, doing string, at int64) error {
	for r.clock.Now() < at-int64(poll) {
		c, err := r.load.count()
		if err != nil {
			return err
		}
		r.say("%s: %d sent, %d delivered, %d connections", doing, c.Sent, c.Delivered, c.Open)
		if err := pause(ctx, min(time.Second, time.Duration(max(0, at-int64(poll)-r.clock.Now())))); err != nil {
			return err
		}
	}
	return pause(ctx, time.Duration(at-r.clock.Now()))
}

const (
	// drainTimeout is the maximum time to wait for outstanding deliveries.
	drainTimeout = 20 * time.Second
	// quiet is how long to wait for duplicates after the last expected delivery.
	quiet = 500 * time.Millisecond
	// silence is how long to wait for the next delivery while some are missing.
	silence = 3 * time.Second
)

// drain waits for outstanding deliveries and replies.
func (r *run) drain(ctx context.Context) error {
	show := func(c load.Counts) { r.say("waiting for deliveries: %d so far", c.Delivered) }
	if _, err := r.load.await(ctx, show, func(c load.Counts) bool { return !c.Pacing }); err != nil {
		return err
	}
	result, err := r.load.measure()
	if err != nil {
		return err
	}
	due, last, since := r.due(&result), uint64(0), r.clock.Now()
	deadline := since + int64(drainTimeout)
	_, err = r.load.await(ctx, show, func(c load.Counts) bool {
		now, enough := r.clock.Now(), int64(silence)
		if c.Delivered+c.Answered != last {
			last, since = c.Delivered+c.Answered, now
		}
		if c.Delivered >= due && r.unanswered(c) == 0 {
			enough = int64(quiet)
		}
		return now-since > enough || now > deadline
	})
	return err
}

// unanswered returns the number of publishes that still need a reply.
func (r *run) unanswered(c load.Counts) uint64 {
	if !r.Scenario.App {
		return 0
	}
	return c.Sent - min(c.Sent, c.Answered)
}

// due returns the expected number of deliveries.
func (r *run) due(result *load.Result) uint64 {
	if r.Scenario.Pacing.Toggle {
		return result.Sent
	}
	return r.load.plan.Expected(result.Streams)
}
