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
	// the next one. It does not delay the call's answers. Optional.
	Hold time.Duration
	// Parties returns who can make a question slow, such as its member and its room. After a slow or
	// failed call, its parties count as slow until they are in a good one. Questions only share a call
	// if the same kinds of their parties are slow. Optional.
	Parties func(Q) []Party
	// Reserved is how many of the open calls are not for slow parties.
	Reserved int
	// Splits repeats a failed call in parts, so that one question cannot fail the rest. It stops
	// doing so while all calls fail.
	Splits bool
}

// A Batcher lets concurrent questions share calls. A question waits only while no call is free for
// it, and then its owner takes turns with the others. It is safe for concurrent use.
type Batcher[Q, A any] struct {
	ctx   context.Context //nolint:containedctx // ends all calls
	opts  BatchOptions[Q, A]
	calls sync.WaitGroup

	mu sync.Mutex
	// open counts the calls, and openSlow those with slow parties.
	open, openSlow int
	waiting        Queue[slot[Q, A]]
	// repeats has the parts of failed calls. Closing one lets it begin.
	repeats Queue[chan struct{}]
	parties parties
	// succeeded and failed are the times of the last successful and the last failed call.
	succeeded, failed time.Time
}

// An order has the questions of one caller. Batcher.mu protects it.
type order[Q, A any] struct {
	questions []Q
	answers   []A
	errs      []error
	deadline  time.Time
	// left is the number of missing answers.
	left int
	// waitsLong is set once a question is repeated, or would be after a timeout.
	waitsLong bool
	// done is closed after the last answer. It is nil once the caller has stopped waiting.
	done chan struct{}
}

// A slot is a question of an order.
type slot[Q, A any] struct {
	order *order[Q, A]
	index int
}

// A batch has the questions of one call.
type batch[Q, A any] struct {
	questions []Q
	slots     []slot[Q, A]
	parties   map[Party]bool
	deadline  time.Time
	cost      int
	slowness  slowness
	isFull    bool
	// followsNoFailure is set if no call has failed lately, so nothing points to an outage.
	followsNoFailure bool
	// survivesTimeout is set if the batch may also be split after a timeout.
	survivesTimeout bool
}

// NewBatcher returns a batcher whose calls end when ctx is done.
func NewBatcher[Q, A any](ctx context.Context, opts BatchOptions[Q, A]) *Batcher[Q, A] {
	if opts.Cost == nil {
		opts.Cost = func(Q) int { return 0 }
	}
	if opts.Parties == nil {
		opts.Parties = func(Q) []Party { return nil }
	}
	return &Batcher[Q, A]{ctx: ctx, opts: opts}
}

// Ask is [Batcher.Do] for one question.
func (b *Batcher[Q, A]) Ask(ctx context.Context, owner string, question Q) (A, error) {
	answers, errs := b.Do(ctx, owner, []Q{question})
	return answers[0], errs[0]
}

// Do returns an answer or an error for each of an owner's questions, at the latest when ctx is
// done. [For] replaces the owner. It retains the questions.
func (b *Batcher[Q, A]) Do(ctx context.Context, owner string, questions []Q) ([]A, []error) {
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
func (b *Batcher[Q, A]) await(ctx context.Context, o *order[Q, A], done <-chan struct{}) {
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
func (b *Batcher[Q, A]) Wait() {
	b.mu.Lock() // add starts no call after this
	b.waiting.Offer(func(slot[Q, A]) Verdict { return Take })
	b.mu.Unlock()
	b.calls.Wait()
}

func (b *Batcher[Q, A]) add(owner string, o *order[Q, A]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting.Offer(func(first slot[Q, A]) Verdict { // calls that ignore their context take nothing
		if first.order.done == nil {
			return Take
		}
		return Stop
	})
	for i := range o.questions {
		b.waiting.Push(owner, slot[Q, A]{o, i})
	}
	if b.open == b.opts.Open {
		return
	}
	// If a call is free, the other questions wait for their parties, which need no second look.
	parties := b.opts.Parties(o.questions[0])
	if b.hasRoom(parties, b.parties.slowness(parties, time.Now())) {
		b.start()
	}
}

// hasRoom reports whether some parties may be in another call. The caller holds mu.
func (b *Batcher[Q, A]) hasRoom(parties []Party, slow slowness) bool {
	return b.parties.haveRoom(parties) && (slow == 0 || b.openSlow < b.opts.Open-b.opts.Reserved)
}

// start makes as many calls as are needed and allowed. The caller holds mu.
func (b *Batcher[Q, A]) start() {
	b.admitRepeats()
	for b.open < b.opts.Open && b.ctx.Err() == nil {
		next := &batch[Q, A]{parties: make(map[Party]bool)}
		now := time.Now()
		b.waiting.Offer(func(s slot[Q, A]) Verdict { return b.place(next, s, now) })
		if len(next.questions) == 0 {
			return
		}
		b.open++
		if next.slowness != 0 {
			b.openSlow++
		}
		next.followsNoFailure = now.Sub(b.failed) >= slowFor
		isAlive := next.followsNoFailure || now.Sub(b.succeeded) < b.opts.Timeout
		next.survivesTimeout = b.opts.Splits && isAlive && next.slowness == 0 && len(next.slots) > 1
		if next.survivesTimeout {
			waitLong(next.slots)
		}
		b.parties.begin(next.parties)
		b.calls.Go(func() { b.run(next) })
	}
}

// place adds a question to a batch if it belongs there.
func (b *Batcher[Q, A]) place(to *batch[Q, A], s slot[Q, A], now time.Time) Verdict {
	if s.order.done == nil || !s.order.deadline.After(now) {
		return Take
	}
	question, isFirst := s.order.questions[s.index], len(to.questions) == 0
	cost, parties := b.opts.Cost(question), b.opts.Parties(question)
	slow := b.parties.slowness(parties, now)
	if !b.hasRoom(parties, slow) || !isFirst && slow != to.slowness {
		return Skip
	}
	to.isFull = len(to.questions) == b.opts.Items || !isFirst && to.cost+cost > b.opts.MaxCost
	if to.isFull {
		return Stop
	}
	to.questions, to.slots = append(to.questions, question), append(to.slots, s)
	to.cost, to.slowness = to.cost+cost, slow
	for _, p := range parties {
		to.parties[p] = true
	}
	if s.order.deadline.After(to.deadline) {
		to.deadline = s.order.deadline
	}
	return Take
}

// run makes a call, and then starts the next ones.
func (b *Batcher[Q, A]) run(c *batch[Q, A]) {
	const slowShare = 4 // of the timeout
	begin := time.Now()
	answers, err := b.try(c, c.questions)
	took, whole := time.Since(begin), &part[Q, A]{c.questions, c.slots, err}
	slow := make(map[Party]bool)
	isSplit := b.maySplit(c, whole) && (c.followsNoFailure || b.hasSucceededAfter(begin.Add(-slowFor)))
	if isSplit {
		b.release(c.slowness != 0)
		for _, question := range b.split(c, whole, begin) {
			for _, p := range b.opts.Parties(question) {
				slow[p] = true
			}
		}
	} else {
		b.answer(c.slots, answers, err)
		if err != nil || took > b.opts.Timeout/slowShare {
			slow = c.parties
		}
		if !c.isFull {
			sleep.For(b.ctx, b.opts.Hold-took)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if !isSplit {
		b.free(c.slowness != 0)
	}
	b.parties.end(c.parties, slow)
	b.start()
}

// release ends a call, and starts the next ones.
func (b *Batcher[Q, A]) release(isSlow bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.free(isSlow)
	b.start()
}

// free ends a call. The caller holds mu.
func (b *Batcher[Q, A]) free(isSlow bool) {
	b.open--
	if isSlow {
		b.openSlow--
	}
}

// try makes a call with some questions of a batch.
func (b *Batcher[Q, A]) try(c *batch[Q, A], questions []Q) ([]A, error) {
	deadline := c.deadline
	if b.opts.Patience > 0 { // it may outlast its questions
		deadline = time.Now().Add(b.opts.Timeout)
	}
	ctx, cancel := context.WithDeadline(b.ctx, deadline)
	defer cancel()
	answers, err := b.opts.Call(ctx, questions)
	if err == nil && len(answers) != len(questions) {
		err = fmt.Errorf("got %d results for %d checks: must be one for each", len(answers), len(questions))
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.failed = time.Now()
		return nil, err
	}
	b.succeeded = time.Now()
	return answers, nil
}

// answer passes on the result of a call.
func (b *Batcher[Q, A]) answer(slots []slot[Q, A], answers []A, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, s := range slots {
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
