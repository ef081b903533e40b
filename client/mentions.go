package client

import (
	"context"
	"encoding/json"
	"fmt"
)

// A Mention is a message that names the member. See docs/mentions.md.
type Mention struct {
	Message
	// Unread reports whether it counts for [InboxEntry.Mentions].
	Unread bool
}

// Mentions returns messages that name the member, in all rooms, newest first. The limit is at most
// 100; 0 means 50. While next is not empty, pass it as the cursor, even after an empty page.
// Without a connection, it waits for one. The error wraps [errors.ErrUnsupported] if the gateway
// lacks [FeatureMentions].
func (c *Client) Mentions(ctx context.Context, cursor string, limit int) (list []Mention, next string, err error) {
	payload, _ := json.Marshal(listRequest{Cursor: cursor, Limit: limit}) //nolint:errchkjson // strings and numbers
	b, err := c.queryFeature(ctx, FeatureMentions, "mentions", payload)
	if err != nil {
		return nil, "", fmt.Errorf("listing mentions: %w", err)
	}
	for i := range b.Messages {
		list = append(list, Mention{Message: b.Messages[i].message(), Unread: b.Messages[i].Unread})
	}
	return list, b.Next, nil
}

// MarkThreadRead marks the thread about a message as read up to the reply mid, which clears its
// mentions on all devices of the member. The channel's read position stays. Without a connection,
// it waits for one. The error wraps [errors.ErrUnsupported] if the gateway lacks [FeatureMentions].
func (ch *Channel) MarkThreadRead(ctx context.Context, about, mid string) error {
	if about == "" { // the gateway would mark the channel as read
		return fmt.Errorf("marking a thread in %q as read: about is empty", ch.name)
	}
	payload := fmt.Appendf(nil, `{"channel":%s,"about":%s,"mid":%s}`, ch.quoted, quote(about), quote(mid))
	if _, err := ch.c.queryFeature(ctx, FeatureMentions, "read", payload); err != nil {
		return fmt.Errorf("marking a thread in %q as read: %w", ch.name, err)
	}
	return nil
}

// ClearMentions marks all of the member's mentions in a room as read. The client need not have
// joined it. Otherwise it is like [Channel.MarkThreadRead].
func (c *Client) ClearMentions(ctx context.Context, channel string) error {
	payload := fmt.Appendf(nil, `{"channel":%s,"mentions":true}`, quote(channel))
	if _, err := c.queryFeature(ctx, FeatureMentions, "read", payload); err != nil {
		return fmt.Errorf("clearing the mentions in %q: %w", channel, err)
	}
	return nil
}
