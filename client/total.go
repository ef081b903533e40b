package client

import (
	"context"
	"fmt"
	"iter"
)

// maxTotal is where gateways stop adding up unread messages and mentions.
const maxTotal = 1000

// A total has the sums of a whole inbox.
type total struct{ unread, mentions int }

// TotalUnread yields the number of unread messages in all rooms that are neither muted nor hidden,
// up to 1,000, and again whenever it changes. Otherwise it is like [Client.Inbox].
func (c *Client) TotalUnread(ctx context.Context) iter.Seq2[int, error] {
	return c.followTotal(ctx, "messages", func(t total) int { return t.unread })
}

// TotalMentions is like [Client.TotalUnread] for the sum of [InboxEntry.Mentions], which includes
// muted rooms. It is 0 without [FeatureMentions].
func (c *Client) TotalMentions(ctx context.Context) iter.Seq2[int, error] {
	return c.followTotal(ctx, "mentions", func(t total) int { return t.mentions })
}

func (c *Client) followTotal(ctx context.Context, what string, part func(total) int) iter.Seq2[int, error] {
	return func(yield func(int, error) bool) {
		in := c.newInbox(maxInboxPage)
		in.wantsTotal = true
		last := -1
		err := in.run(ctx, func() bool {
			isSame := part(in.total) == last
			last = part(in.total)
			return isSame || yield(last, nil)
		})
		if err != nil {
			yield(0, fmt.Errorf("counting all unread %s: %w", what, err))
		}
	}
}

// count updates the total. It only needs a request if the inbox has further entries.
func (in *inbox) count(ctx context.Context) error {
	in.c.mu.Lock()
	isStale := in.totalStale
	in.totalStale = false
	in.c.mu.Unlock()
	if in.more && !isStale && in.isCounted { // an event has changed an entry: the gateway will name it
		return nil
	}
	in.isCounted = in.more
	if in.more {
		b, err := in.ask(ctx, listRequest{Channels: []string{}, Total: true})
		in.total = total{unread: b.Unread.total, mentions: b.Mentions}
		return err
	}
	in.total = total{}
	for i := range in.entries {
		e := &in.entries[i]
		in.total.mentions = min(in.total.mentions+e.Mentions, maxTotal)
		count := e.Unread.Count
		if e.MarkedUnread {
			count = max(count, 1)
		}
		if !e.Muted {
			in.total.unread = min(in.total.unread+count, maxTotal)
		}
	}
	return nil
}
