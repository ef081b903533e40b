package actions

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
)

// CheckOrder refuses a message that would overtake the member's earlier one with a key, because
// that was refused. An empty key passes.
func (c *Client) CheckOrder(channel, earlier string) *protocol.Error {
	if earlier == "" || c.actions.opts.Keys.Has(c.memberIn(channel), channel, earlier) {
		return nil
	}
	return protocol.Errorf(protocol.CodeUnavailable, "the message that this one follows was not published: repeat both").
		Because(protocol.ReasonOrder, protocol.ScopeRequest)
}

// FindFirstAttempt makes a late retry a duplicate if the member has published it before. age is the
// time since its first attempt, or 0 for any other message. Call it between [Client.AdmitMessage]
// and [Client.Publish].
func (c *Client) FindFirstAttempt(m *Message, age time.Duration) *protocol.Error {
	if age == 0 {
		return nil
	}
	a, member, key := c.actions, c.memberIn(m.Channel), m.Scope.Key
	first := a.opts.Keys.First(member, m.Channel, key)
	if first != "" && !a.opts.History.MayHaveLost(m.Channel) {
		m.repeats = first
		return nil
	}
	if !a.HasHistory(m.Channel) {
		return tooLate()
	}
	if a.budget.IsHeavy(member) {
		return a.budget.Refuse()
	}
	a.budget.Spend(member, CostOfChannels(1))
	mid := a.opts.History.FindInMemory(m.Channel, member, key)
	if mid == "" {
		var err *protocol.Error
		if mid, err = c.findInTable(m, age, first); err != nil || mid == "" {
			return err
		}
	}
	m.repeats, _ = a.opts.Keys.Remember(member, m.Channel, key, mid) // for the messages that follow it
	return nil
}

// findInTable returns the ID of a retry's first attempt, or "" if that is not stored. first is the
// ID that the gateway remembers for the key, if any. The retry restores that message if it is lost.
func (c *Client) findInTable(m *Message, age time.Duration, first string) (mid string, _ *protocol.Error) {
	a, member := c.actions, c.memberIn(m.Channel)
	var failed error
	refused := c.await(m.Channel, func() error {
		ctx, cancel := context.WithTimeout(fair.For(a.ctx, member), MaxWait)
		defer cancel()
		mid, failed = a.opts.History.FindInTable(ctx, m.Channel, member, m.Scope.Key, age)
		if mid == "" && failed == nil && first != "" {
			if m.restores, failed = a.opts.History.FindLost(ctx, m.Channel, first); m.restores == nil {
				mid = first
			}
		}
		return nil // a failure of the database must not hold up the channel's other messages
	})
	switch {
	case refused == nil && errors.Is(failed, history.ErrTooLate):
		refused = tooLate()
	case refused == nil && failed != nil:
		refused = a.budget.Postpone(unavailable("the database cannot tell now whether this message was published: "+
			"try again later").Because(protocol.ReasonDatabase, protocol.ScopeRequest))
	}
	return mid, cmp.Or(refused, c.allowMessage(auth.Publish, m.Channel))
}

func tooLate() *protocol.Error {
	return protocol.Errorf(protocol.CodeTooLate, "%v: only repeat it as a new one if the member wants that",
		history.ErrTooLate)
}
