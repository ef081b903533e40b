// Package duty decides which gateway does a job for the whole cluster, such as sending notices.
//
// That is the archiver, unless it fails its test of what the job needs. It then lends the job to a
// gateway with a better result, for as long as it renews the loan. If there is none, the archiver
// keeps the job. Two gateways may have it for a few seconds, as during an overlapping deployment.
package duty

import (
	"context"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/dependency"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
)

// A loan is renewed every renewEvery, and ends after lease.
const renewEvery, lease = 2 * time.Second, 7 * time.Second

// Options configure a [Duty].
type Options struct {
	// Name is the same on all gateways.
	Name string
	// Cluster is nil for a standalone gateway.
	Cluster ask.Cluster
	Answers ask.Handlers
	// IsArchiver reports whether this gateway writes to the archive.
	IsArchiver func() bool
	// Test returns the result of this gateway's test.
	Test func() dependency.Grade
}

// A Duty is a job that one gateway does. It is safe for concurrent use.
type Duty struct {
	opts Options
	// kind asks for the result of a gateway's test. If the question is true, it must begin the job.
	kind ask.Kind[bool, dependency.Grade]

	mu sync.Mutex
	// borrowed is when this gateway last got the job, and lent when it last gave it to another.
	borrowed, lent time.Time
}

// New returns a duty, and adds its answer to the options' handlers.
func New(opts Options) *Duty {
	d := &Duty{opts: opts, kind: ask.Kind[bool, dependency.Grade]("duty." + opts.Name)}
	d.kind.Answer(opts.Answers, func(mustBegin bool) dependency.Grade {
		grade := opts.Test()
		if grade > dependency.Failed && mustBegin {
			d.note(&d.borrowed)
		}
		return grade
	})
	return d
}

// IsOwn reports whether this gateway must do the job now.
func (d *Duty) IsOwn() bool {
	isArchiver := d.opts.IsArchiver()
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Since(d.borrowed) < lease || isArchiver && time.Since(d.lent) >= lease
}

// Run lends the job while that is needed, until ctx is done.
func (d *Duty) Run(ctx context.Context) {
	var deputy []hub.Boot
	for d.opts.Cluster != nil && sleep.For(ctx, sleep.ToBeat(renewEvery)) {
		own := d.opts.Test()
		if own == dependency.Untested || own == dependency.Passed || !d.opts.IsArchiver() {
			continue
		}
		if deputy == nil {
			deputy = d.betterThan(ctx, own, false)
		}
		if deputy != nil {
			deputy = d.betterThan(ctx, own, true, deputy...)
		}
		if deputy != nil {
			d.note(&d.lent)
		}
	}
}

// betterThan asks some gateways, or all others. It returns the best one above a grade, or nil.
func (d *Duty) betterThan(
	ctx context.Context, grade dependency.Grade, mustBegin bool, to ...hub.Boot,
) (best []hub.Boot) {
	ctx, cancel := context.WithTimeout(ctx, renewEvery)
	defer cancel()
	results, _ := d.kind.Ask(ctx, d.opts.Cluster, mustBegin, to...) // the next round tries again
	for _, r := range results {
		if r.Err == nil && r.Answer > grade {
			best, grade = []hub.Boot{r.Boot}, r.Answer
		}
	}
	return best
}

func (d *Duty) note(at *time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	*at = time.Now()
}
