package fair

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// BatchOptions configure a [Batcher] for questions of type Q and answers of type A.
type BatchOptions[Q, A any] struct {
	// Call answers a batch, with one answer for each question, in order.
	Call func(ctx context.Context, questions []Q) ([]A, error)
	// Open limits the concurrent calls, and Items the questions in each.
	Open, Items int
	// MaxCost limits the sum of Cost in a batch of several questions. Both are optional.
	MaxCost int
	Cost    func(Q) int
	// Timeout is how long a question may take, including its wait for a call. A call's context ends
	// when all of its questions have timed out.
	Timeout time.Duration
	// Patience replaces Timeout while calls succeed, so that a crowd waits instead of being refused.
	// Each call then has the whole Timeout, also one that repeats a part. Optional.
	Patience time.Duration
	// Hold is how long a call that is not full counts as open at least, so that more questions share
	// the next one. It does not delay the call's answers, and only applies while several owners
	// ask. Optional.
	Hold time.Duration
	// Keys returns what can make a question fail or hang, such as its member and its room. Optional.
	Keys func(Q) []Key
	// Reserved is that of [SchedulerOptions]. Parts is into how many calls a failed one is split.
	// Without Parts, it fails all of its questions.
	Reserved, Parts int
}

// A Batcher lets concurrent questions share calls. A question waits only while no call is free for
// it, and then its owner takes turns with the others. It is safe for concurrent use.
type Batcher[Q, A any] struct{ asker[Q, A] }

// asker hides the implementation, which Go would otherwise compile again in each package that can
// reach a Batcher through the fields of a type.
type asker[Q, A any] interface {
	Ask(ctx context.Context, owner string, question Q) (A, error)
	Do(ctx context.Context, owner string, questions []Q) ([]A, []error)
	Expect(within time.Duration)
	Wait()
}

type batcher[Q, A any] struct {
	ctx   context.Context //nolint:containedctx // ends all calls
	opts  BatchOptions[Q, A]
	calls sync.WaitGroup

	mu        sync.Mutex
	scheduler *Scheduler[slot[Q, A]]
	// succeeded is the time of the last successful call. failures counts the failed calls with several
	// questions since then.
	succeeded time.Time
	failures  int
	// expected is the time from [Batcher.Expect], and isGathering is set while questions wait for it.
	expected    time.Time
	isGathering bool
	// owner has asked last, at askedAt. sharedAt is when another owner last did.
	owner             string
	askedAt, sharedAt time.Time
}

// An order has the questions of one caller. batcher.mu protects it.
type order[Q, A any] struct {
	questions []Q
	answers   []A
	errs      []error
	deadline  time.Time
	// left is the number of missing answers.
	left int
	// waitsLong is set once a question is in a call that would be split after a timeout.
	waitsLong bool
	// done is closed after the last answer. It is nil once the caller has stopped waiting.
	done chan struct{}
}

// A slot is a question of an order.
type slot[Q, A any] struct {
	order *order[Q, A]
	index int
}

// NewBatcher returns a batcher whose calls end when ctx is done.
func NewBatcher[Q, A any](ctx context.Context, opts BatchOptions[Q, A]) *Batcher[Q, A] {
	if opts.Cost == nil {
		opts.Cost = func(Q) int { return 0 }
	}
	if opts.Keys == nil {
		opts.Keys = func(Q) []Key { return nil }
	}
	b := &batcher[Q, A]{ctx: ctx, opts: opts}
	b.scheduler = NewScheduler(SchedulerOptions[slot[Q, A]]{
		Open: opts.Open, Reserved: opts.Reserved, MaxCost: opts.MaxCost,
		Slow: opts.Timeout / 4, SuspectFor: time.Minute, Limit: b.limit,
		IsObsolete: func(s slot[Q, A]) bool { return s.order.done == nil || time.Until(s.order.deadline) <= 0 },
	})
	return &Batcher[Q, A]{b}
}

// limit sends one part at a time after a part has failed, too, until a call succeeds.
func (b *batcher[Q, A]) limit(lane Lane, _ time.Time) int {
	if lane == Split && b.failures > 1 && b.scheduler.open[Split] > 0 {
		return 0
	}
	return b.opts.Items
}

// Ask is [Batcher.Do] for one question.
func (b *batcher[Q, A]) Ask(ctx context.Context, owner string, question Q) (A, error) {
	answers, errs := b.Do(ctx, owner, []Q{question})
	return answers[0], errs[0]
}

// Do returns an answer or an error for each of an owner's questions, at the latest when ctx is
// done. [For] replaces the owner. It retains the questions.
func (b *batcher[Q, A]) Do(ctx context.Context, owner string, questions []Q) ([]A, []error) {
	n, done := len(questions), make(chan struct{})
	if n == 0 {
		return nil, nil
	}
	o := &order[Q, A]{
		questions: questions, answers: make([]A, n), errs: slices.Repeat([]error{context.DeadlineExceeded}, n),
		left: n, done: done, deadline: time.Now().Add(max(b.opts.Timeout, b.opts.Patience)),
	}
	if deadline, ok := ctx.Deadline(); ok && deadline.Before(o.deadline) {
		o.deadline = deadline
	}
	b.add(cmp.Or(ownerOf(ctx), owner), o)
	b.await(ctx, o, done)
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

// await waits until done is closed, ctx is done, the order's deadline has passed, or calls have
// stopped succeeding.
func (b *batcher[Q, A]) await(ctx context.Context, o *order[Q, A], done <-chan struct{}) {
	timer := time.NewTimer(b.opts.Timeout)
	defer timer.Stop()
	for {
		select {
		case <-done:
			return
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		left := time.Until(o.deadline)
		b.mu.Lock()
		if !o.waitsLong {
			left = min(left, time.Until(b.succeeded.Add(b.opts.Timeout)))
		}
		b.mu.Unlock()
		if left <= 0 {
			return
		}
		timer.Reset(left)
	}
}

// Wait waits for the open calls, after the batcher's context is done.
func (b *batcher[Q, A]) Wait() {
	b.mu.Lock() // add starts no call after this
	clear(b.scheduler.waiting[:])
	b.mu.Unlock()
	b.calls.Wait()
}

func (b *batcher[Q, A]) add(owner string, o *order[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if owner != b.owner {
		b.owner, b.sharedAt = owner, b.askedAt
	}
	b.askedAt = time.Now()
	mayStart := false // saves a search through a crowd that waits for one channel's share
	for i, question := range o.questions {
		keys := b.opts.Keys(question)
		b.scheduler.Push(Item[slot[Q, A]]{Value: slot[Q, A]{o, i}, Owner: owner, Keys: keys, Cost: b.opts.Cost(question)})
		mayStart = mayStart || b.scheduler.haveShare(keys, time.Now())
	}
	wait := time.Until(b.expected)
	switch {
	case !mayStart || b.isGathering:
	case wait > 0 && b.ctx.Err() == nil:
		b.isGathering = true
		b.calls.Go(func() { b.startAfter(wait) })
	default:
		b.start()
	}
}

// Expect announces that several questions may come within a time. They then wait for its end,
// instead of the first one getting a call to itself.
func (b *batcher[Q, A]) Expect(within time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.expected = time.Now().Add(within)
}

func (b *batcher[Q, A]) startAfter(wait time.Duration) {
	sleep.For(b.ctx, wait)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isGathering = false
	b.start()
}

// start makes as many calls as are needed and allowed. The caller holds mu.
func (b *batcher[Q, A]) start() {
	for b.ctx.Err() == nil {
		batch := b.scheduler.Next(time.Now())
		if batch == nil {
			return
		}
		var deadline time.Time
		questions := make([]Q, batch.Size)
		for i, item := range batch.Items {
			o := item.Value.order
			questions[i] = o.questions[item.Value.index]
			o.waitsLong = o.waitsLong || batch.Lane == Healthy && batch.Size > 1 && b.maySplit()
			if o.deadline.After(deadline) {
				deadline = o.deadline
			}
		}
		if b.opts.Patience > 0 { // the call may outlast its questions
			deadline = time.Now().Add(b.opts.Timeout)
		}
		b.calls.Go(func() { b.run(batch, questions, deadline) })
	}
}

// maySplit is false once a call and all of its parts have failed. No single question seems to be
// the cause then, and splitting would only multiply the calls.
func (b *batcher[Q, A]) maySplit() bool { return b.opts.Parts > 0 && b.failures <= b.opts.Parts }

// sharedHolds is for how many times [BatchOptions.Hold] after a question others are expected.
const sharedHolds = 4

// run makes a call, and then starts the next ones.
func (b *batcher[Q, A]) run(batch *Batch[slot[Q, A]], questions []Q, deadline time.Time) {
	begin := time.Now()
	answers, err := b.call(questions, deadline)
	end := time.Now()

	b.mu.Lock()
	if err == nil {
		b.succeeded, b.failures = end, 0
	} else if batch.Size > 1 {
		b.failures++
	}
	willSplit := err != nil && b.ctx.Err() == nil && batch.Size > 1 && b.maySplit()
	if !willSplit {
		b.answer(batch.Items, answers, err)
	}
	if err != nil && !b.maySplit() {
		b.answer(b.scheduler.drain(Split), nil, err)
	}
	isShared := end.Sub(b.sharedAt) < sharedHolds*b.opts.Hold
	b.mu.Unlock()

	if isFull := batch.isFull || b.opts.MaxCost > 0 && batch.cost >= b.opts.MaxCost; isShared && !isFull {
		sleep.For(b.ctx, b.opts.Hold-end.Sub(begin))
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case err == nil:
		b.scheduler.Succeed(batch, end)
	case willSplit || batch.Size == 1:
		b.scheduler.Fail(batch, b.opts.Parts, end)
	default:
		b.scheduler.Release(batch)
	}
	b.start()
}

func (b *batcher[Q, A]) call(questions []Q, deadline time.Time) ([]A, error) {
	ctx, cancel := context.WithDeadline(b.ctx, deadline)
	defer cancel()
	answers, err := b.opts.Call(ctx, questions)
	if err == nil && len(answers) != len(questions) {
		err = fmt.Errorf("got %d results for %d checks: must be one for each", len(answers), len(questions))
	}
	return answers, err
}

// answer passes on the result of a call. The caller holds mu.
func (b *batcher[Q, A]) answer(items []Item[slot[Q, A]], answers []A, err error) {
	for i, item := range items {
		s := item.Value
		o := s.order
		if o.done == nil {
			continue
		}
		o.errs[s.index] = err
		if err == nil {
			o.answers[s.index] = answers[i]
		}
		o.left--
		if o.left == 0 {
			close(o.done)
		}
	}
}
