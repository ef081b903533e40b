package webhooks

import (
	"cmp"
	"net/http"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const (
	// firstRetry is the backoff after one failure. It doubles with each further one, up to lastRetry.
	firstRetry, lastRetry = 500 * time.Millisecond, 30 * time.Second
	// outageRetry replaces lastRetry while the endpoint may be the cause, for the first outageTries.
	// These take five minutes, which is more than a deployment.
	outageRetry, outageTries = 2 * time.Second, 150
	// outageAfter is how many requests must fail in a row for the endpoint to count as down.
	outageAfter = 6
	// forgiveAfter is how many split requests must succeed in a row to show that random failures have
	// ended. The search for a bad item has at most two.
	forgiveAfter = 3
	// maxSingles is how many notices are sent one by one after a timeout. More would take too long.
	maxSingles = 64
)

// A blame records the failures of a channel's next event, or of a notice.
type blame struct {
	// tries counts its failures alone, and strikes those that no outage explains.
	tries, strikes int
	// failed is the time of its latest failure alone, or else of its first with others.
	failed time.Time
	// isProven is set once it has failed again although the endpoint has worked in between.
	isProven bool
}

func (r *blame) failures() *blame { return r }

// An item is a channel or a notice.
type item interface{ failures() *blame }

// backoff returns the time to wait after a number of failures in a row, which is at least 1.
func backoff(failures int) time.Duration { return sleep.Backoff(firstRetry, lastRetry, failures) }

func (q *queue[T]) isDown() bool { return q.failures >= outageAfter }

// isFlaky reports whether requests with events have recently failed without a bad one. Notices keep
// their limits and backoffs, because repeating them can send e-mails twice, or drop them early.
func (q *queue[T]) isFlaky(now time.Time) bool {
	return !q.repeatsOnce && now.Sub(q.recovered) < lastRetry
}

// succeed ends an attempt that the endpoint has accepted.
func (q *queue[T]) succeed(a *attempt[T], end time.Time) {
	q.leave(a, end)
	q.Succeed(a.Batch, end)
	l := &q.lanes[a.Lane]
	l.limit = min(max(l.limit, 2*a.Limit), maxBatch)
	if took := end.Sub(a.begin); took < q.latency || a.Size <= q.small || q.latency == 0 {
		q.latency = max(min(took, 2*cmp.Or(q.latency, took)), time.Millisecond)
	}
	if a.Lane == fair.Split {
		q.streak++
	}
	switch {
	case q.isDown():
		q.wake(end.Add(2 * lastRetry))
		q.forgive(end)
	case a.Items[0].Value.failures().tries > 0: // so the other failures may have passed, too
		q.recovered = end
		q.forgive(end)
	case q.streak == forgiveAfter && q.isFlaky(end):
		q.forgive(end)
	}
	if a.Lane == fair.Healthy {
		q.working = a.Limit
		if suspects := &q.lanes[fair.Suspect]; a.IsOverdue(end) { // its members go on there
			suspects.limit = max(suspects.limit, a.Size)
		}
	}
	q.accepted, q.failures, q.pauses = later(q.accepted, a.begin), 0, 0
}

// forgive lets the waiting items share large requests again, unless they are proven bad.
func (q *queue[T]) forgive(now time.Time) {
	q.Forgive(func(i fair.Item[T]) bool { return !i.Value.failures().isProven }, now)
	for l := range fair.Retry {
		q.lanes[l].limit, q.lanes[l].pausedUntil = max(q.lanes[l].limit, q.small, q.working), time.Time{}
	}
}

// fail ends an attempt that has failed, and queues its items again. If the only one has failed, it
// returns false instead: call strike, and then give the item up or call retry.
func (q *queue[T]) fail(a *attempt[T], err error, end time.Time) (isQueued bool) {
	q.leave(a, end)
	q.slowDown(a, err, end)
	if !asksToWait(err) {
		mustSplit := !mayPass(err) // otherwise, it is repeated as it is, unless an item has failed before
		for _, i := range a.Items {
			r := i.Value.failures()
			mustSplit = mustSplit || !r.failed.IsZero()
			if a.Size > 1 {
				r.failed = cmp.Or(r.failed, end)
			}
		}
		if mustSplit || a.Size == 1 {
			return q.Fail(a.Batch, q.parts(a, err, end), end)
		}
	}
	q.Release(a.Batch)
	for _, i := range a.Items {
		q.Push(i)
	}
	return true
}

// parts returns into how many requests a failed one is split. Together, they should take about as
// long as another failure would: halves after a quick error, and many after a timeout.
func (q *queue[T]) parts(a *attempt[T], err error, end time.Time) int {
	if q.repeatsOnce && (mayBeBadEvent(err) || !mayPass(err) && a.Size <= maxSingles) {
		return a.Size
	}
	took := a.took(end)
	if isTimeout(err) {
		took = requestTimeout
	}
	return max(2, int(took/cmp.Or(q.latency, requestTimeout/maxBatch)))
}

// slowDown pauses and shrinks the requests after a failure. A lane's pause does not grow with
// further failures, or a few bad events would stop all others.
func (q *queue[T]) slowDown(a *attempt[T], err error, end time.Time) {
	l := &q.lanes[a.Lane]
	q.streak = 0
	if !a.Items[0].Value.failures().isProven {
		q.failures++
	}
	if isTimeout(err) && q.isOvertaken(a) {
		q.hung = end
		return
	}
	isPassing := q.failures == 1 && a.Lane != fair.Retry &&
		(mayPass(err) || statusOf(err) == http.StatusInternalServerError && !q.repeatsOnce)
	l.limit = 1
	if isPassing {
		l.limit = a.Limit
	}
	if isTimeout(err) || statusOf(err) == http.StatusRequestEntityTooLarge {
		q.working = 0
	}
	switch {
	case asksToWait(err):
		q.pauses++
		q.pausedUntil = later(q.pausedUntil, end.Add(max(q.jitter(backoff(q.pauses)), pauseAfter(err, end))))
	case mayBeBadEvent(err) || a.begin.Sub(q.accepted) < time.Second:
		l.pausedUntil = end.Add(shortPause)
	default:
		l.pausedUntil = a.begin.Add(q.jitter(firstRetry))
	}
}

// strike records that an item has failed alone. Its first failure counts against it. A further one
// only does if the endpoint has worked in between, or keeps objecting while no other item fails.
func (q *queue[T]) strike(a *attempt[T], r *blame, err error, end time.Time) {
	hasWorked := !r.failed.IsZero() && a.accepted.After(r.failed) && a.failures < outageAfter
	if hasWorked && !r.isProven {
		r.isProven, q.failures = true, max(0, q.failures-1)
	}
	// While requests fail at random, some events fail often by chance, and must not wait long.
	mayBeChance := q.isFlaky(end) && !isTimeout(err)
	if !mayBeChance && (hasWorked || r.isProven && mayBeBadEvent(err) && a.failures == 0) {
		r.strikes++
	}
	r.tries, r.strikes, r.failed = r.tries+1, max(r.strikes, 1), end
}

// retry queues an item for after its backoff. Only strikes make that long, so that the end of an
// outage is noticed soon. An endpoint that names the failed item is not away.
func (q *queue[T]) retry(i fair.Item[T], isNamed bool, end time.Time) {
	r := i.Value.failures()
	wait := backoff(r.tries)
	if !isNamed && r.tries < outageTries {
		wait = min(wait, outageRetry)
	}
	i.Lane, i.Limit = fair.Retry, 0
	if r.tries == 2 { // from now on, it shares one request with its like, and holds up no first retry
		i.Owner, i.Keys = i.Owner+"\x00", append(i.Keys, fair.Key{Kind: "again", Share: 1})
	}
	q.pushAt(i, end.Add(q.jitter(max(wait, backoff(r.strikes)))))
}
