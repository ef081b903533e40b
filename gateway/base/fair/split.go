package fair

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"time"
)

// splitInto is how many parts a failed call gets at most. Two rounds find one question in 100.
const splitInto = 10

// A part has some questions of a failed call, and the error of their own.
type part[Q, A any] struct {
	questions []Q
	slots     []slot[Q, A]
	err       error
}

// maySplit reports whether a part of a batch has failed, and is worth another attempt. The timeouts
// of slow parties are no surprise, and their parts would take the calls from others.
func (b *Batcher[Q, A]) maySplit(c *batch[Q, A], p *part[Q, A]) bool {
	if p.err == nil || errors.Is(p.err, context.DeadlineExceeded) && !c.survivesTimeout {
		return false
	}
	return b.opts.Splits && len(p.questions) > 1
}

// hasSucceededAfter reports whether a call has succeeded since t. If none has, there may be an
// outage, and splitting would only multiply the calls.
func (b *Batcher[Q, A]) hasSucceededAfter(t time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.succeeded.After(t)
}

// waitLong lets the callers of some questions wait even if no other call succeeds meanwhile. The
// caller holds Batcher.mu.
func waitLong[Q, A any](slots []slot[Q, A]) {
	for _, s := range slots {
		s.order.waitsLong = true
	}
}

// split repeats the failed questions of a batch in parts, side by side, and returns those that fail
// in the end. begin is the time of their first call.
func (b *Batcher[Q, A]) split(c *batch[Q, A], whole *part[Q, A], begin time.Time) (failed []Q) {
	var (
		parts   []*part[Q, A]
		running sync.WaitGroup
	)
	b.mu.Lock()
	waitLong(whole.slots)
	b.mu.Unlock()
	n := len(whole.questions)
	size := (n + splitInto - 1) / splitInto
	for from := 0; from < n; from += size {
		to := min(from+size, n)
		p := &part[Q, A]{questions: whole.questions[from:to:to], slots: whole.slots[from:to], err: whole.err}
		parts = append(parts, p)
		running.Go(func() { b.repeat(c, p) })
	}
	running.Wait()
	failedIn := make([][]Q, len(parts))
	for i, p := range parts {
		switch {
		case p.err == nil:
		case b.maySplit(c, p) && b.hasSucceededAfter(begin):
			running.Go(func() { failedIn[i] = b.split(c, p, begin) })
		default:
			b.answer(p.slots, nil, p.err)
			failedIn[i] = p.questions
		}
	}
	running.Wait()
	return slices.Concat(failedIn...)
}

// repeat waits for a free call, and answers the questions of a part if that succeeds.
func (b *Batcher[Q, A]) repeat(c *batch[Q, A], p *part[Q, A]) {
	admitted := make(chan struct{})
	b.mu.Lock()
	// Known culprits have their own line, so they don't delay the search for a new one.
	b.repeats.Push(strconv.Itoa(int(c.slowness)), admitted)
	b.start()
	b.mu.Unlock()
	<-admitted // each open call ends, and then admits the next
	defer b.release(true)
	if b.ctx.Err() != nil || !time.Now().Before(c.deadline) {
		return
	}
	var answers []A
	answers, p.err = b.try(c, p.questions)
	if p.err == nil {
		b.answer(p.slots, answers, nil)
	}
}

// admitRepeats gives the free calls to parts, whose questions have waited longest. They count as
// slow, so they leave the reserved calls to others. The caller holds mu.
func (b *Batcher[Q, A]) admitRepeats() {
	b.repeats.Offer(func(admitted chan struct{}) Verdict {
		if b.open == b.opts.Open || !b.hasRoom(nil, 1) {
			return Stop
		}
		b.open++
		b.openSlow++
		close(admitted)
		return Take
	})
}
