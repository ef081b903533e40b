package history

import (
	"context"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// Two gateways can end an open message at once: its writer finishes it on A, while a reader stops
// it on B. Only one end wins, and [Config.OnEnd] must only report that one. So each gateway holds
// its own end back until no other one can be on its way.
//
// If A crashes in that time, its end is not reported, like its other last webhook events.

// endPatience is how long an end waits for other gateways before it is reported anyway.
const endPatience = 3 * time.Second

// An endReporter has the ends of open messages that may still have to be reported. Lock order: a
// hub's channel, the reporter, the log.
type endReporter struct {
	// report is [Config.OnEnd].
	report func(*hub.Event)

	mu sync.Mutex
	// byMID has the ends that this gateway has accepted.
	byMID map[string]ownEnd
}

func newEndReporter(report func(*hub.Event)) *endReporter {
	return &endReporter{report: report, byMID: make(map[string]ownEnd)}
}

// An ownEnd waits until no other end of its message can be on its way, or until its time is up.
type ownEnd struct {
	change    message.Message
	isSettled func() bool
	until     time.Time
	hasLost   bool
}

// isEnd reports whether an entry ends an open message, which the first edit does.
func isEnd(m *message.Message) bool {
	return m.IsChange && m.Growth != nil && m.Change.Kind == message.Edit && m.Change.Rev == 1
}

// hold keeps an end for [endReporter.reportDue]. isSettled is from [log.Log.Settle].
func (e *endReporter) hold(change *message.Message, isSettled func() bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.byMID[change.MID] = ownEnd{change: *change, isSettled: isSettled, until: time.Now().Add(endPatience)}
}

// checkRival checks whether a change beats this gateway's end of the same message, which is then
// not reported. A deletion always does. Between two ends, [message.Apply] decides, and if they are
// equal, the earlier one wins.
func (e *endReporter) checkRival(change *message.Message) {
	if !change.IsDeleted() && !isEnd(change) {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	own, found := e.byMID[change.MID]
	if !found || replaces(&own.change, change) {
		return
	}
	if replaces(change, &own.change) || change.Logged().Compare(own.change.Logged()) < 0 {
		own.hasLost = true
		e.byMID[change.MID] = own
	}
}

// reportDue reports the ends that are due, and returns whether any still wait.
func (e *endReporter) reportDue() (anyWait bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for mid := range e.byMID {
		e.reportIfDue(mid)
	}
	return len(e.byMID) > 0
}

// reportIfDue reports this gateway's end of a message if it has won. It returns false while that is
// not decided. The lock is held, so that the message cannot be deleted before the report.
func (e *endReporter) reportIfDue(mid string) bool {
	own, found := e.byMID[mid]
	if found && time.Now().Before(own.until) && !own.isSettled() {
		return false
	}
	delete(e.byMID, mid)
	if found && !own.hasLost && e.report != nil {
		e.report(own.change.Event())
	}
	return true
}

// await waits until this gateway knows which end of a message wins. It returns false if ctx is
// done first.
func (e *endReporter) await(ctx context.Context, mid string) bool {
	return await(ctx, func() bool {
		e.mu.Lock()
		defer e.mu.Unlock()
		return e.reportIfDue(mid)
	})
}

// flush reports all ends without waiting any longer.
func (e *endReporter) flush() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for mid, own := range e.byMID {
		own.until = time.Time{}
		e.byMID[mid] = own
		e.reportIfDue(mid)
	}
}

// FlushEnds reports the ends that still wait for other gateways. Call it before webhooks stop.
func (h *History) FlushEnds() {
	if h != nil {
		h.ends.flush()
	}
}
