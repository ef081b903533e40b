package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
)

// maxTotal is where gateways stop adding up unread messages.
const maxTotal = 1000

// TotalUnread yields the number of unread messages in all rooms that are neither muted nor hidden,
// up to 1,000, and again whenever it changes. With a gateway that is too old to count them, only
// the latest 100 rooms count. Otherwise it is like [Client.Inbox].
func (c *Client) TotalUnread(ctx context.Context) iter.Seq2[int, error] {
	return func(yield func(int, error) bool) {
		in := c.newInbox(maxInboxPage)
		in.wantsTotal = true
		last := -1
		err := in.run(ctx, func() bool {
			isSame := in.total == last
			last = in.total
			return isSame || yield(in.total, nil)
		})
		if err != nil {
			yield(0, fmt.Errorf("counting all unread messages: %w", err))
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
		refused, ok := errors.AsType[*Error](err)
		if isOldGateway := ok && refused.Code == "bad_request"; !isOldGateway {
			in.total = b.Unread.total
			return err
		}
	}
	in.total = 0
	for i := range in.entries {
		if e := &in.entries[i]; !e.Muted {
			in.total = min(in.total+e.Unread.Count, maxTotal)
		}
	}
	return nil
}
