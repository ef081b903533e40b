package webhooks

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/overview"
)

// Notices deliver the event messages_unread, beside the webhook's other events. They have no queue,
// because the caller can find them again in the database. Only one goroutine may send.
type Notices struct {
	// sender has the notices' own connection and failure. queue counts for both.
	sender, queue *sender
	pause         time.Duration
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
	n.sender.mu.Lock()
	defer n.sender.mu.Unlock()
	n.sender.failing = overview.Webhook{}
}

// Wants reports whether the webhook gets notices about a channel.
func (n *Notices) Wants(channel string) bool { return n.sender.wants(settings.MessagesUnread, channel) }

// A Batch has the notices of one request.
type Batch struct {
	events         []Event
	bytes, dropped int
}

// Add adds the notice that a member has not read a message.
func (b *Batch) Add(member string, m *message.Message) {
	id := sha256.Sum256([]byte(member + "\x00" + m.MID))
	e := Event{
		ID: base64.RawURLEncoding.EncodeToString(id[:18]), Type: settings.MessagesUnread, Channel: m.Channel,
		Member: member, MID: m.MID, From: m.From, TS: m.At, Message: &Message{Type: m.Type, Payload: m.Payload},
	}
	b.events, b.bytes = append(b.events, e), b.bytes+e.size()
}

// Drop counts a notice that is not sent.
func (b *Batch) Drop() { b.dropped++ }

// IsFull reports whether the batch has no room for another notice.
func (b *Batch) IsFull() bool { return len(b.events) >= maxBatch || b.bytes >= maxBatchBytes }

// Send makes one request. If the notices have to be sent again, it returns how long to wait first.
// It returns 0 if they were delivered, or dropped because the endpoint refuses them.
func (n *Notices) Send(ctx context.Context, b *Batch) (pause time.Duration) {
	s := n.sender
	var err error
	if len(b.events) > 0 {
		// A repetition can have other notices, which the endpoint must not take for the same.
		ids := sha256.New()
		for i := range b.events {
			ids.Write([]byte(b.events[i].ID))
		}
		err = s.post(ctx, base64.RawURLEncoding.EncodeToString(ids.Sum(nil)[:18]), b.events)
		if ctx.Err() != nil {
			return firstRetry
		}
		s.note(err)
	}
	if err == nil {
		n.queue.delivered.Add(uint64(len(b.events)))
	} else if n.queue.failed.Add(1); refuses(err) {
		b.dropped += len(b.events)
	} else {
		n.pause = min(max(2*n.pause, firstRetry), lastRetry)
		return s.backoff(n.pause, err)
	}
	n.queue.dropped.Add(uint64(b.dropped))
	n.pause = 0
	return 0
}
