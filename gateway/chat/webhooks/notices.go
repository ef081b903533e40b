package webhooks

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/message"
)

// firstNotices limits the first request, and noticeTime is how long a request should take. After a
// timeout, an endpoint may have sent e-mails that it is asked for again.
const firstNotices, noticeTime = 8, 3 * time.Second

// leastPatience is how long a request may always take before the next one begins beside it.
const leastPatience = time.Second

// singlyFor is how long each notice gets its own request after a failure without names. In a shared
// one, the notices before the culprit would be handled twice.
const singlyFor = 10 * time.Minute

// Notices deliver the event messages_unread, beside the webhook's other events. The caller has the
// queue. All methods are safe for concurrent use.
type Notices struct {
	// sender has the notices' own connections and failure. queue counts for both.
	sender, queue *sender
	// notBefore is the end of the pause that the endpoint has asked for, in Unix milliseconds.
	notBefore atomic.Int64
}

// Notices returns nil if no webhook gets notices. w may be nil.
func (w *Webhooks) Notices() *Notices {
	if w == nil {
		return nil
	}
	return w.notices
}

// Rest forgets the latest failure and closes the connection, because this gateway sends no more
// notices for now. n may be nil.
func (n *Notices) Rest() {
	if n == nil {
		return
	}
	n.sender.client.CloseIdleConnections()
	n.sender.failing.Forget()
}

// Wants reports whether the webhook gets notices about a channel.
func (n *Notices) Wants(channel string) bool { return n.sender.wants(settings.MessagesUnread, channel) }

// Drop counts a notice that is given up.
func (n *Notices) Drop() { n.queue.dropped.Add(1) }

// A Batch has the notices of one request.
type Batch struct {
	events []Event
	bytes  int
}

// Add adds the notice that a member has not read a number of messages, from first to last.
func (b *Batch) Add(member string, unread int, first, last *message.Message) {
	e := Event{
		ID: NoticeID(member, last.MID), Type: settings.MessagesUnread, Channel: last.Channel,
		Member: member, MID: last.MID, From: last.From, TS: last.At, Unread: unread,
		Message: &Message{Type: last.Type, Payload: last.Payload},
		First:   &Missed{first.MID, first.From, first.At, Message{Type: first.Type, Payload: first.Payload}},
	}
	b.events, b.bytes = append(b.events, e), b.bytes+e.size()
}

// NoticeID returns the ID of a member's notice whose newest message has an ID.
func NoticeID(member, mid string) string {
	hash := sha256.Sum256([]byte(member + "\x00" + mid))
	return base64.RawURLEncoding.EncodeToString(hash[:18])
}

// IsFull reports whether the batch has no room for another notice.
func (b *Batch) IsFull() bool { return b.bytes >= maxBatchBytes }

// An Outcome is what has become of a notice.
type Outcome int

const (
	// Delivered means that the endpoint has handled it.
	Delivered Outcome = iota
	// Postponed means that the request has failed for a reason that has nothing to do with it.
	Postponed
	// Suspected means that it, or another notice of the request, may have caused a failure.
	Suspected
	// Failed means that it has failed alone.
	Failed
	// Refused also means that the endpoint will never accept it.
	Refused
)

// A Line sends batches at the pace of the endpoint. It is safe for concurrent use.
type Line struct {
	notices *Notices

	mu   sync.Mutex
	pace pace
	// each is how long a notice has taken in the last batch that was handled.
	each time.Duration
	// notBefore is the end of its own pause, and singlyUntil that of [singlyFor].
	notBefore, singlyUntil time.Time
}

// Line returns a new line.
func (n *Notices) Line() *Line { return &Line{notices: n, pace: pace{most: firstNotices}} }

// Most returns how many notices the next batch may have.
func (l *Line) Most() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sendsSingly() {
		return min(l.pace.most, firstNotices)
	}
	return l.pace.most
}

// Patience returns how long a batch may take before it probably hangs.
func (l *Line) Patience(b *Batch) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(leastPatience, 2*l.each*time.Duration(len(b.events)))
}

// Overtake makes the next batch a single notice. The endpoint may only be slow, and handle one
// request at a time: a large batch would then time out behind the open one.
func (l *Line) Overtake() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pace.shrink()
}

func (l *Line) sendsSingly() bool { return time.Now().Before(l.singlyUntil) }

// Pause returns how long to wait before the next request, if anything.
func (l *Line) Pause() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(time.Until(l.notBefore), time.Until(time.UnixMilli(l.notices.notBefore.Load())))
}

// BackOff begins a pause, which grows until a request succeeds.
func (l *Line) BackOff() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.notBefore = time.Now().Add(l.notices.sender.backoff(l.pace.nextPause(), nil))
}

// Send returns the outcome of each notice. isHandled reports whether the endpoint seems to work,
// even if all have failed.
func (l *Line) Send(ctx context.Context, b *Batch) (outcomes []Outcome, isHandled bool) {
	begin, size := time.Now(), len(b.events)
	l.mu.Lock()
	if l.sendsSingly() {
		size = 1
	}
	l.mu.Unlock()
	results := make([]result, len(b.events)/size)
	var sending sync.WaitGroup
	for i := range results {
		sending.Go(func() { results[i] = l.notices.send(ctx, b.events[i*size:(i+1)*size]) })
	}
	sending.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range results {
		outcomes, isHandled = append(outcomes, r.outcomes...), isHandled || r.isHandled
		if r.isUnnamed {
			l.singlyUntil, l.notBefore = time.Now().Add(singlyFor), time.Now().Add(shortPause)
		}
	}
	if !isHandled {
		l.pace.shrink()
		return outcomes, false
	}
	l.pace.succeeded()
	l.each = time.Since(begin) / time.Duration(len(b.events))
	inTime := math.Ceil(float64(noticeTime) / float64(l.each+1))
	inBytes := max(1, len(b.events)*maxBatchBytes/b.bytes)
	// Small requests say little about large ones.
	l.pace.most = int(min(float64(min(l.pace.most, inBytes, firstNotices*len(b.events))), inTime))
	return outcomes, true
}

// A result is that of one request. isUnnamed is set for an error status that names no notice.
type result struct {
	outcomes             []Outcome
	isHandled, isUnnamed bool
}

// send makes one request.
func (n *Notices) send(ctx context.Context, events []Event) result {
	limited, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := n.sender.send(limited, events)
	if err != nil && ctx.Err() != nil {
		return result{outcomes: slices.Repeat([]Outcome{Postponed}, len(events))}
	}
	n.sender.note(err)
	if err != nil {
		n.queue.failed.Add(1)
	}
	if pause := pauseAfter(err, time.Now()); pause > 0 {
		n.notBefore.Store(time.Now().Add(pause).UnixMilli())
	}
	r := resultOf(events, err)
	for _, outcome := range r.outcomes {
		if outcome == Delivered {
			n.queue.delivered.Add(1)
		}
	}
	return r
}

// resultOf interprets the answer to a request. An endpoint can name the notices that have failed.
func resultOf(events []Event, err error) result {
	all := func(o Outcome) []Outcome { return slices.Repeat([]Outcome{o}, len(events)) }
	status, _ := errors.AsType[*statusError](err)
	if status == nil {
		status = new(statusError)
	}
	failed := Failed
	if refuses(err) {
		failed = Refused
	}
	var named struct {
		Failed []string `json:"failed"`
	}
	_ = json.Unmarshal(status.body, &named) // any other body names none
	outcomes := all(Delivered)
	for i := range events {
		if slices.Contains(named.Failed, events[i].ID) {
			outcomes[i] = failed
		}
	}
	switch {
	case err == nil || slices.Contains(outcomes, failed):
		return result{outcomes: outcomes, isHandled: status.code != http.StatusTooManyRequests}
	case asksToWait(err), len(events) > 1 && isTooLarge(err):
		return result{outcomes: all(Postponed)}
	case len(events) > 1:
		failed = Suspected
	}
	return result{outcomes: all(failed), isHandled: blamesEvent(err), isUnnamed: status.code != 0}
}
