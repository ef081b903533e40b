package webhooks

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"math"
	"slices"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/message"
)

const (
	// firstNotices limits the first request, and noticeTime is how long a request should take. After a
	// timeout, an endpoint may have sent e-mails that it is asked for again.
	firstNotices, noticeTime = 8, 3 * time.Second
	// maxFailures is how often a notice must fail before it is dropped. That takes about 30 seconds.
	maxFailures = 7
)

// Notices deliver the event messages_unread. They wait in the caller's table. The queue only has
// their recipients, so that the content is current when it is sent. Only Wants, Drop and Send are
// safe for concurrent use.
type Notices struct {
	hook *hook
	// endpoint is not shared with the webhook's other events, so neither waits for the other.
	endpoint *endpoint
	queue    *throttle[Recipient]
	// queued has the recipients in the queue or in a request.
	queued map[Recipient]bool
	// failingSince has the first failure of each notice that will be retried.
	failingSince map[Recipient]time.Time
	// each is how long a notice has taken in each lane's latest successful request.
	each [fair.Lanes]time.Duration
}

// A Recipient identifies a waiting notice.
type Recipient struct{ Channel, Member string }

func (to Recipient) memberKey() fair.Key { return fair.Key{Kind: "member", Name: to.Member, Share: 1} }

// A Notice says that a member has not read a number of messages, from First to Last.
type Notice struct {
	Recipient
	Unread      int
	First, Last *message.Message
	// Data is that of the membership, as JSON.
	Data []byte
	// Attempts counts its failures. [Notices.Finish] updates it, and sets the following fields.
	Attempts int
	// IsDone is set if it was delivered or dropped. Otherwise, it is due again after Backoff.
	IsDone, IsDropped bool
	Backoff           time.Duration
}

// A NoticeRequest is one request with notices.
type NoticeRequest struct {
	// Recipients are those whose notices the caller should add, if they are still needed.
	Recipients []Recipient

	batch   *fair.Batch[Recipient]
	notices []*Notice
	events  []Event
	bytes   int
	// accepted is that of the throttle when the request began. A later success may only mean that an
	// outage has just ended.
	accepted   time.Time
	begin, end time.Time
	err        error
}

func newNotices(h *hook, e *endpoint) *Notices {
	// A failed request is split into single notices, since each further round could repeat e-mails.
	opts := fair.SchedulerOptions[Recipient]{Parts: maxBatch, SuspectFor: time.Hour}
	return &Notices{
		hook: h, endpoint: e, queue: newThrottle(opts, firstNotices, 1, e.opts.Random),
		queued: make(map[Recipient]bool), failingSince: make(map[Recipient]time.Time),
	}
}

// Notices returns nil if no webhook gets notices. w may be nil.
func (w *Webhooks) Notices() *Notices {
	if w == nil {
		return nil
	}
	return w.notices
}

// Idle forgets the failures and closes the connections, because this gateway sends no more notices
// for now. n may be nil.
func (n *Notices) Idle() {
	if n != nil {
		n.endpoint.client.CloseIdleConnections()
		n.endpoint.failing.Forget()
		clear(n.failingSince)
	}
}

// Wants reports whether the webhook gets notices about a channel.
func (n *Notices) Wants(channel string) bool { return n.hook.wants(settings.MessagesUnread, channel) }

// Drop counts a notice that is given up.
func (n *Notices) Drop() { n.hook.dropped.Add(1) }

// Push queues a notice that is due, unless it is queued already. Groups take turns.
func (n *Notices) Push(to Recipient, group string, attempts int) {
	if n.queued[to] {
		return
	}
	keys := []fair.Key{to.memberKey(), {Kind: "channel", Name: to.Channel, Share: maxShare}}
	item := fair.Item[Recipient]{Value: to, Owner: to.Member, Group: group, Keys: keys}
	if attempts > 0 {
		item.Lane = fair.Retry
	}
	n.queued[to] = true
	n.queue.Push(item)
}

// Next returns the next request, to be passed to Begin. If none can begin now, it returns a timer
// for the next call instead, or nil if only Push or Finish can change that.
func (n *Notices) Next() (*NoticeRequest, <-chan time.Time) {
	now := time.Now()
	b := n.queue.begin(now)
	if b == nil {
		return nil, n.queue.nextOpening(now)
	}
	r := &NoticeRequest{batch: b}
	for _, item := range b.Items {
		r.Recipients = append(r.Recipients, item.Value)
	}
	return r, nil
}

// Add adds the notice of one of the recipients.
func (r *NoticeRequest) Add(n *Notice) {
	first, last := n.First, n.Last
	id := sha256.Sum256([]byte(n.Member + "\x00" + last.MID))
	e := Event{
		ID: base64.RawURLEncoding.EncodeToString(id[:18]), Type: settings.MessagesUnread, Channel: n.Channel,
		Member: n.Member, MID: last.MID, From: last.From, TS: last.At, Unread: n.Unread, Data: n.Data,
		Message: &Message{Type: last.Type, Payload: last.Payload},
		First:   &Missed{first.MID, first.From, first.At, Message{Type: first.Type, Payload: first.Payload}},
	}
	r.notices, r.events, r.bytes = append(r.notices, n), append(r.events, e), r.bytes+e.size()
}

// IsFull reports whether the request has no room for another notice.
func (r *NoticeRequest) IsFull() bool { return r.bytes >= maxBatchBytes }

// Begin reports whether a request has any notices. If so, call Send and then Finish. The recipients
// whose notices were not added leave the queue.
func (n *Notices) Begin(r *NoticeRequest) bool {
	b, added := r.batch, make(map[Recipient]bool)
	for _, notice := range r.notices {
		added[notice.Recipient] = true
	}
	for _, to := range r.Recipients {
		if !added[to] {
			delete(n.queued, to)
			delete(n.failingSince, to)
		}
	}
	if len(added) == 0 {
		n.queue.cancel(b)
		return false
	}
	b.Items = slices.DeleteFunc(b.Items, func(item fair.Item[Recipient]) bool { return !added[item.Value] })
	b.Size = len(b.Items)
	r.begin, r.accepted = time.Now(), n.queue.accepted
	b.Overdue = r.begin.Add(max(time.Second, 2*n.each[b.Lane]*time.Duration(b.Size)))
	return true
}

// Send makes the request.
func (n *Notices) Send(ctx context.Context, r *NoticeRequest) {
	r.err = n.endpoint.attempt(ctx, r.events)
	r.end = time.Now()
	if r.err == nil {
		n.endpoint.note(nil)
	}
}

// Finish records the result of a request in its notices.
func (n *Notices) Finish(r *NoticeRequest) {
	named := failedIDs(r.err)
	hasFailed := func(e Event) bool { return slices.Contains(named, e.ID) }
	switch {
	case r.err == nil:
		n.succeed(r)
	case len(r.events) > 1 && slices.ContainsFunc(r.events, hasFailed): // no need to split it
		n.finishNamed(r, hasFailed)
	default:
		isQueued := n.queue.finish(r.batch, r.err, r.begin, r.end)
		if isQueued {
			if refusesOneOf(len(r.events), r.err) {
				n.noteFailing(r.end, r.notices...)
			}
			return
		}
		hasFailed = func(Event) bool { return true }
	}
	for i, notice := range r.notices {
		notice.IsDone = true
		if hasFailed(r.events[i]) {
			n.retry(r, notice)
		}
		delete(n.queued, notice.Recipient)
		if notice.IsDone {
			delete(n.failingSince, notice.Recipient)
		}
	}
}

// succeed ends a batch, and limits the lane's next one to what the endpoint handles in noticeTime.
func (n *Notices) succeed(r *NoticeRequest) {
	n.queue.finish(r.batch, nil, r.begin, r.end)
	size, l := len(r.events), &n.queue.lanes[r.batch.Lane]
	each := max(r.end.Sub(r.begin)/time.Duration(size), time.Microsecond)
	n.each[r.batch.Lane] = each
	inTime := int(math.Ceil(float64(noticeTime) / float64(each)))
	inBytes := max(1, size*maxBatchBytes/r.bytes)
	l.limit = min(l.limit, inTime, inBytes, firstNotices*size) // small requests say little about large ones
}

// finishNamed ends a batch whose response names the failed notices.
func (n *Notices) finishNamed(r *NoticeRequest, hasFailed func(Event) bool) {
	var delivered uint64
	for i, e := range slices.Backward(r.events) {
		if !hasFailed(e) {
			delivered++
		} else if delivered > 0 { // the endpoint has gone on, so this request counts as a later success
			n.noteFailing(r.begin.Add(-1), r.notices[i])
		}
	}
	n.endpoint.delivered.Add(delivered)
	if delivered > 0 {
		n.succeed(r)
	} else {
		n.queue.cancel(r.batch)
	}
	if delivered == 0 || asksToWait(r.err) {
		n.queue.slowDown(r.batch.Lane, r.err, r.begin, r.end)
	}
}

// retry gives a failed notice its backoff, or drops it. As with other events, that requires that
// the endpoint has accepted another one meanwhile, so an outage drops nothing.
func (n *Notices) retry(r *NoticeRequest, notice *Notice) {
	n.queue.MarkFailing(notice.memberKey(), r.end)
	n.noteFailing(r.end, notice)
	notice.Attempts++
	isExhausted := notice.Attempts >= maxFailures || refuses(r.err) && notice.Attempts >= maxRefusals
	if !isExhausted || !r.accepted.After(n.failingSince[notice.Recipient]) {
		notice.IsDone, notice.Backoff = false, backoff(notice.Attempts)
		return
	}
	n.Drop()
	notice.IsDropped = true
}

func (n *Notices) noteFailing(since time.Time, notices ...*Notice) {
	for _, notice := range notices {
		if n.failingSince[notice.Recipient].IsZero() {
			n.failingSince[notice.Recipient] = since
		}
	}
}
