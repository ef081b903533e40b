package client

import (
	"context"
	"encoding/json"
	"fmt"
)

// Edit replaces a message's payload and waits until a gateway has accepted it. It returns how often
// the message was edited. Edits wait and are repeated like publishes, and in order with them. If
// the message is edited again before that, the newest payload counts. The errors are those of
// [Channel.Publish], or an [*Error] with [CodeNotFound] if there is no such message.
func (ch *Channel) Edit(ctx context.Context, mid string, payload any) (rev int, err error) {
	data, err := toJSON(payload)
	if err != nil {
		return 0, fmt.Errorf("editing a message in %q: %w", ch.name, err)
	}
	r, err := ch.change(ctx, "edit", mid, fmt.Appendf(nil, `,"payload":%s`, data))
	if err != nil {
		return 0, fmt.Errorf("editing a message in %q: %w", ch.name, err)
	}
	return r.rev, nil
}

// Delete deletes a message. Otherwise it is like [Channel.Edit].
func (ch *Channel) Delete(ctx context.Context, mid string) error {
	if _, err := ch.change(ctx, "delete", mid, nil); err != nil {
		return fmt.Errorf("deleting a message in %q: %w", ch.name, err)
	}
	return nil
}

// change sends an edit or a deletion and waits for the answer. more has the payload's other fields.
func (ch *Channel) change(ctx context.Context, typ, mid string, more []byte) (*Receipt, error) {
	payload := fmt.Appendf(nil, `{"channel":%s,"mid":%s%s}`, ch.quoted, quote(mid), more)
	r := &Receipt{ch: ch, typ: typ, slot: mid, payload: payload, retryable: true}
	ch.c.mu.Lock()
	ch.c.lastSeq++
	r.seq = ch.c.lastSeq
	if typ == "delete" { // it waits for the database, and a repetition could give the message another ID
		ch.changeUnstored(mid, nil)
	}
	err := ch.enqueue(r)
	ch.c.mu.Unlock()
	if err == nil {
		err = r.await(ctx)
	}
	return r, err
}

// MarkRead marks the messages up to this one as read, on all devices of the member. Without a
// connection, it waits for one. A busy gateway takes up to 250 ms to answer.
//
// "Up to" is the order of [Channel.History]. Simultaneous messages at two gateways can arrive in
// another order, so mark the one with the latest [Message.Time], not the one that arrived last. If
// several have that time, mark each: the position only moves forward.
func (ch *Channel) MarkRead(ctx context.Context, mid string) error {
	payload := fmt.Appendf(nil, `{"channel":%s,"mid":%s}`, ch.quoted, quote(mid))
	if _, err := ch.c.query(ctx, "read", payload); err != nil {
		return fmt.Errorf("marking a message in %q as read: %w", ch.name, err)
	}
	return nil
}

// Unread is what a member has not read of a channel.
type Unread struct {
	// Count is the number of messages, up to 100.
	Count int
	// Read is the id of the last message that the member has read, or empty.
	Read string
}

// Unread returns what the member has not read, by channel. The client need not have joined them.
// Without a connection, it waits for one.
func (c *Client) Unread(ctx context.Context, channels []string) (map[string]Unread, error) {
	payload, err := json.Marshal(map[string][]string{"channels": channels})
	if err != nil {
		return nil, fmt.Errorf("encoding channel names: %w", err)
	}
	b, err := c.query(ctx, "unread", payload)
	if err != nil {
		return nil, fmt.Errorf("counting unread messages: %w", err)
	}
	unread := make(map[string]Unread, len(b.Unread.byChannel))
	for name, count := range b.Unread.byChannel {
		unread[name] = Unread{Count: count, Read: b.Read[name]}
	}
	return unread, nil
}
