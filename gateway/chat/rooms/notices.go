package rooms

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// maxLate is how long after its time a notice is still sent. It also limits the period of a pass.
	maxLate = time.Hour
	// passTimeout limits a pass, which reads all of its messages.
	passTimeout = 5 * time.Minute
	// finishTimeout is how long a gateway that stops waits for the endpoint's last answers.
	finishTimeout = 5 * time.Second
)

// A notifier tells a webhook who has not read a message. Only the archiver does. It works in passes
// over the messages that have reached [Options.UnreadAfter] since the last one. A pass only puts
// notices into a table, from which two couriers send them: one makes the first attempts, and the
// other repeats those that have failed, one in each request.
type notifier struct {
	opts     *Options
	failed   func(operation string, err error) bool
	started  time.Time
	receipts *receipts

	// mu is held except during requests to the endpoint. So notices take one connection to the
	// database, and the couriers' rooms agree with the table.
	mu             sync.Mutex
	first, retries *courier
	// noticed is where this gateway's last pass has ended. If the database has another time, the table
	// may have notices that the couriers don't know.
	noticed  int64
	failures failures
}

func (n *notifier) run(ctx context.Context) {
	var sending sync.WaitGroup
	defer n.opts.Notices.Rest()
	defer n.receipts.share(ctx) // those of the last requests
	defer sending.Wait()
	if n.opts.Notices != nil {
		n.failures = newFailures()
		n.first, n.retries = newCourier(n, false), newCourier(n, true)
		sending.Go(func() { n.receipts.run(ctx) })
		sending.Go(func() { n.first.run(ctx) })
		sending.Go(func() { n.retries.run(ctx) })
	}
	for pause := time.Duration(0); n.opts.History.HasKeptChannels() && sleep.For(ctx, pause); {
		switch pause = time.Second; {
		case !n.opts.History.IsArchiver():
			n.rest()
		case n.opts.Notices != nil:
			pause = n.step(ctx)
		case !n.failed("notices", sleep.AtMost(ctx, timeout, n.opts.DB.ForgetNoticed)):
			return // notices begin with new messages if they are enabled again
		}
	}
}

// rest leaves the notices to another gateway.
func (n *notifier) rest() {
	n.opts.Notices.Rest()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.noticed = 0
}

// step makes a pass if one is due, and returns the time until the next step.
func (n *notifier) step(ctx context.Context) (pause time.Duration) {
	if n.failed("notices", sleep.AtMost(ctx, passTimeout, n.resume)) {
		return retryPause
	}
	after, age := n.noticed, n.opts.UnreadAfter
	pause = time.Until(time.UnixMilli(after).Add(2 * age))
	if pause > 0 {
		return min(pause, age)
	}
	p := postgres.Period{After: after, Until: min(time.Now().Add(-age).UnixMilli(), after+maxLate.Milliseconds())}
	for isArchived := n.opts.History.Archived(everything); !isArchived(); {
		if !sleep.For(ctx, workPause) || !n.opts.History.IsArchiver() {
			return retryPause
		}
	}
	ctx, cancel := context.WithTimeout(ctx, passTimeout)
	defer cancel()
	n.mu.Lock()
	defer n.mu.Unlock()
	queued, err := n.opts.DB.Pass(ctx, p, n.opts.Notices.Wants)
	if n.failed("notices", err) {
		return retryPause
	}
	n.noticed = p.Until
	for _, q := range queued {
		n.first.schedule(q.Channel, time.Time{}, fmt.Sprint("\x00", p.Until, "\x00", q.Sender))
	}
	n.failures.sweep(time.Now())
	return 0
}

// resume finds out where the last pass has ended, and what other gateways have left to send.
func (n *notifier) resume(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	reading, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	until, err := n.opts.DB.Noticed(reading, n.started.UnixMilli())
	if err != nil || until == n.noticed {
		return err
	}
	waiting, err := n.opts.DB.WaitingNotices(ctx, nil)
	if err == nil {
		n.noticed = until
		clear(n.failures.since) // another gateway may have settled these
		n.schedule("\x00earlier", waiting...)
	}
	return err
}

// schedule tells the couriers of notices in the table: see [courier.schedule]. The caller holds mu.
func (n *notifier) schedule(group string, list ...postgres.Waiting) {
	for _, w := range list {
		c := n.first
		if w.IsRetry {
			c = n.retries
		}
		c.schedule(w.Channel, time.UnixMilli(w.Due), group)
	}
}
