package client

import (
	"errors"
	"hash/maphash"
	"slices"
)

// isOtherMember reports whether a gateway has refused a new token because it names another member.
func isOtherMember(err error) bool {
	refused, ok := errors.AsType[*Error](err)
	return ok && refused.Reason == "other_member"
}

// reconnectWith ends a connection, so that the next one has another member's token.
func (c *Client) reconnectWith(token string, cn *conn) {
	c.mu.Lock()
	c.token = token
	c.mu.Unlock()
	cn.close()
}

// adoptMember must be called before a connection is used. If it is that of another member, it ends
// the older connections, and drops what they have left behind. Channels stay, and begin anew.
func (c *Client) adoptMember(cn *conn) {
	c.mu.Lock()
	cn.replacing = c.member != "" && c.member != cn.member
	c.member = cn.member
	older := slices.Clone(c.conns)
	c.mu.Unlock()
	if !cn.replacing {
		return
	}
	for _, old := range older {
		old.close()
	}
	for _, old := range older {
		<-old.ended // only then are its unanswered publishes back in their queues
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, ch := range c.channels {
		ch.dropRequests(ErrMemberChanged)
		dropMessages(ch.events)
		ch.offset, ch.ownData = "", nil
		ch.seed, ch.changeSeed = maphash.MakeSeed(), maphash.MakeSeed()
	}
	dropMessages(c.direct.events)
	for q := range c.queries {
		if q.typ != "ping" {
			delete(c.queries, q)
			q.done <- answer{err: ErrMemberChanged}
		}
	}
	for _, in := range c.inboxes {
		in.invalidate(nil)
		in.outdated = true
	}
}

// dropMessages drops the waiting events that only the previous member may see. Changes of presence
// stay, because later ones build on them. events may be nil.
func dropMessages(events *queue[Event]) {
	if events == nil {
		return
	}
	events.drop(func(e Event) bool {
		switch e.(type) {
		case Message, Edited, Deleted, Appended, Read, Seen:
			return true
		default:
			return false
		}
	})
}
