package sleep

import (
	"context"
	"sync"
	"time"
)

const (
	// A batch with several items pays for the next gainedWaits waits, up to maxWaits.
	gainedWaits, maxWaits = 4, 8
	// After probeAfter batches have followed each other closely, probeWaits batches wait on trial. One
	// would not be enough: it only waits for the next beat, which is less than a period away.
	probeAfter, probeWaits = 16, 3
	// probePause is how many more batches pass before the next trial, if this one gathers nothing.
	probePause = 64
	// largeBatch is the number of items from which a shorter wait is enough to share a batch's cost.
	largeBatch = 4
	// A wait is idle if its second half gathers nothing. Once those outnumber the others by
	// maxIdleWaits, no batch waits for hurryFor.
	maxIdleWaits, hurryFor = 6, time.Second
)

// A Pace keeps batches apart, so that more items share each. It only waits while batches have
// several items. One caller that awaits each item is hardly slowed down, and with [Pace.Arrive],
// neither are several.
type Pace struct {
	// Every is the time from the start of one batch to that of the next. They follow the wall clock:
	// see [ToBeat].
	Every time.Duration
	// AfterLarge replaces Every after a batch with at least four items. Optional.
	AfterLarge time.Duration

	// lastStart is the start of the last batch, and nextStart the beat for the following one.
	lastStart, nextStart time.Time
	// waits is the number of batches that may still wait.
	waits int
	// unpaced counts the batches in a row that came early and did not wait, less any probePause.
	unpaced int
	// period is the one that nextStart was found with.
	period time.Duration
	// idleWaits and hurryUntil are about callers that wait for their answers: see maxIdleWaits.
	idleWaits  int
	hurryUntil time.Time

	// mu protects arrived, the time of the latest item.
	mu      sync.Mutex
	arrived time.Time
}

// Arrive records that an item has come. It is optional, and the only method that is safe for
// concurrent use.
func (p *Pace) Arrive() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.arrived = time.Now()
}

// Wait returns once the next batch may start, or false if ctx is done before that.
func (p *Pace) Wait(ctx context.Context) bool {
	if p.waits == 0 || time.Now().Before(p.hurryUntil) {
		return ctx.Err() == nil
	}
	return For(ctx, time.Until(p.nextStart))
}

// Begin records that a batch with some items starts now.
func (p *Pace) Begin(items int) {
	p.judgeWait(items)
	switch {
	case items > 1:
		p.waits, p.unpaced = min(p.waits+gainedWaits, maxWaits), max(p.unpaced, 0)
	case p.waits > 0:
		p.waits--
	case time.Since(p.lastStart) >= p.Every:
		p.unpaced = 0
	case p.unpaced < probeAfter:
		p.unpaced++
	default:
		p.waits, p.unpaced = probeWaits, -probePause
	}
	p.period = p.Every
	if items >= largeBatch && p.AfterLarge > 0 {
		p.period = p.AfterLarge
	}
	p.lastStart = time.Now()
	p.nextStart = p.lastStart.Add(ToBeat(p.period))
}

// judgeWait notices callers that await each item. Theirs all come right after a batch, so the rest
// of the wait only slows them down. Those of independent callers come at any time.
func (p *Pace) judgeWait(items int) {
	p.mu.Lock()
	arrived := p.arrived
	p.mu.Unlock()
	switch {
	case arrived.IsZero() || time.Since(arrived) < p.period/2:
		p.idleWaits = max(0, p.idleWaits-1)
	case items > 1:
		p.idleWaits++
	}
	if p.idleWaits == maxIdleWaits {
		p.idleWaits, p.hurryUntil = 0, time.Now().Add(hurryFor)
	}
}
