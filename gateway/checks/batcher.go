package checks

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/sleep"
)

// BatchOptions configure a [Batcher] for questions of type Q and answers of type A.
type BatchOptions[Q, A any] struct {
	// Call answers a batch, with one answer for each question, in order. Its context ends with the
	// latest deadline of those who wait.
	Call func(ctx context.Context, questions []Q) ([]A, error)
	// Open limits the concurrent calls, and Items the questions in each.
	Open, Items int
	// Bytes limits the sum of Size in a batch of several questions. Both are optional.
	Bytes int
	Size  func(Q) int
	// Hold is how long a call counts as open at least, so that more questions share the next one. It
	// does not delay the call's answers. Optional.
	Hold time.Duration
}

// A Batcher lets concurrent questions share calls. A question waits only while all calls are open.
// Callers take turns, so that one with many questions does not delay the others. It is safe for
// concurrent use.
type Batcher[Q, A any] struct {
	ctx   context.Context //nolint:containedctx // ends all calls
	opts  BatchOptions[Q, A]
	calls sync.WaitGroup

	mu      sync.Mutex
	open    int
	waiting []*order[Q, A]
}

// An order has the questions of one caller. Batcher.mu protects it.
type order[Q, A any] struct {
	questions []Q
	answers   []A
	errs      []error
	deadline  time.Time
	// next is the first question that is in no batch yet, and left the number of missing answers.
	next, left int
	// done is closed after the last answer. It is nil once the caller has stopped waiting.
	done chan struct{}
}

// A slot is where an answer belongs.
type slot[Q, A any] struct {
	order *order[Q, A]
	index int
}

// NewBatcher returns a batcher whose calls end when ctx is done.
func NewBatcher[Q, A any](ctx context.Context, opts BatchOptions[Q, A]) *Batcher[Q, A] {
	if opts.Size == nil {
		opts.Size = func(Q) int { return 0 }
	}
	return &Batcher[Q, A]{ctx: ctx, opts: opts}
}

// Do returns an answer or an error for each question. It waits until ctx is done, or for [Timeout]
// if that comes first. It retains the questions.
func (b *Batcher[Q, A]) Do(ctx context.Context, questions []Q) ([]A, []error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	n, done := len(questions), make(chan struct{})
	if n == 0 {
		return nil, nil
	}
	o := &order[Q, A]{
		questions: questions, answers: make([]A, n), errs: slices.Repeat([]error{context.DeadlineExceeded}, n),
		left: n, done: done,
	}
	o.deadline, _ = ctx.Deadline()
	b.add(o)
	select {
	case <-done:
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	o.done, o.questions = nil, nil
	for i, err := range o.errs {
		if err != nil && ctx.Err() != nil {
			o.errs[i] = ctx.Err()
		}
	}
	return o.answers, o.errs
}

// Wait waits for the open calls, after the batcher's context is done.
func (b *Batcher[Q, A]) Wait() {
	b.mu.Lock() // add starts no call after this
	b.waiting = nil
	b.mu.Unlock()
	b.calls.Wait()
}

func (b *Batcher[Q, A]) add(o *order[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.waiting) > 0 && b.waiting[0].done == nil { // calls that ignore their context take nothing
		b.waiting[0], b.waiting = nil, b.waiting[1:]
	}
	b.waiting = append(b.waiting, o)
	b.start()
}

// start makes as many calls as are needed and allowed. The caller holds mu.
func (b *Batcher[Q, A]) start() {
	for b.open < b.opts.Open && b.ctx.Err() == nil {
		questions, slots, deadline := b.take()
		if len(questions) == 0 {
			return
		}
		b.open++
		b.calls.Go(func() {
			begin := time.Now()
			b.call(questions, slots, deadline)
			if left := b.opts.Hold - time.Since(begin); left > 0 {
				sleep.For(b.ctx, left)
			}
			b.mu.Lock()
			defer b.mu.Unlock()
			b.open--
			b.start()
		})
	}
}

// take returns the next batch: one question from each waiting caller in turn.
func (b *Batcher[Q, A]) take() (questions []Q, slots []slot[Q, A], deadline time.Time) {
	now, bytes := time.Now(), 0
	for len(b.waiting) > 0 && len(questions) < b.opts.Items {
		o := b.waiting[0]
		if o.done != nil && o.deadline.After(now) {
			if bytes += b.opts.Size(o.questions[o.next]); bytes > b.opts.Bytes && len(questions) > 0 {
				break
			}
			questions, slots = append(questions, o.questions[o.next]), append(slots, slot[Q, A]{o, o.next})
			if o.deadline.After(deadline) {
				deadline = o.deadline
			}
			if o.next++; o.next < len(o.questions) {
				b.waiting = append(b.waiting, o)
			}
		}
		b.waiting[0], b.waiting = nil, b.waiting[1:]
	}
	return questions, slots, deadline
}

func (b *Batcher[Q, A]) call(questions []Q, slots []slot[Q, A], deadline time.Time) {
	ctx, cancel := context.WithDeadline(b.ctx, deadline)
	answers, err := b.opts.Call(ctx, questions)
	cancel()
	if err == nil && len(answers) != len(questions) {
		err = fmt.Errorf("got %d results for %d checks: must be one for each", len(answers), len(questions))
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, s := range slots {
		o := s.order
		if o.done == nil {
			continue
		}
		if o.errs[s.index] = err; err == nil {
			o.answers[s.index] = answers[i]
		}
		if o.left--; o.left == 0 {
			close(o.done)
		}
	}
}
