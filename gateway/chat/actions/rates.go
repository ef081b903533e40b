package actions

import (
	"math/rand/v2"
	"time"

	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// Admit applies the limits of a request's [allowance.Cost] that don't depend on a permission. Call
// it once for each request, before anything else.
func (c *Client) Admit(r *protocol.Request, cost allowance.Cost) (err *protocol.Error) {
	switch cost.Class {
	case allowance.Query:
		err = c.limitReads(allowance.JoinsOf(r))
	case allowance.Mark:
		err = c.limitRequests()
	case allowance.Plain, allowance.Message, allowance.Entry:
	}
	if err == nil && cost.Sends {
		err = c.actions.limitReceiving(c.member)
	}
	if err == nil && cost.Reads != nil && cost.Reads(r) && c.actions.budget.isOutOfTurns(c.member) {
		err = c.actions.budget.Refuse()
	}
	return err
}

// AdmitReplay decides whether a join may begin that recovers messages, or wants up to limit of the
// latest ones.
func (c *Client) AdmitReplay(limit int) *protocol.Error {
	a := c.actions
	if err := a.limitReceiving(c.member); err != nil {
		return err
	}
	if limit > 0 && a.budget.isOutOfTurns(c.member) {
		return a.budget.Refuse()
	}
	return nil
}

// ReceivingPause returns how long a member's connection should pause before its next request,
// because it has overdrawn [allowance.Receiving]. It is 0 if [MaxWait] is not enough: one message
// for many connections can take long to pay for. Requests that add to that are refused instead.
func (a *Actions) ReceivingPause(member string) time.Duration {
	if wait := a.members.Overdraft(member, allowance.Receiving); wait <= MaxWait {
		return wait
	}
	return 0
}

// limitReceiving refuses a request while the overdraft is too long for [Actions.ReceivingPause].
func (a *Actions) limitReceiving(member string) *protocol.Error {
	wait := a.members.Overdraft(member, allowance.Receiving)
	if wait <= MaxWait {
		return nil
	}
	a.opts.OnLimit("bytesPerMember")
	return protocol.Errorf(protocol.CodeRateLimited,
		"this member has made the gateway send too much to its own connections: try again later").
		WithRetryAfter(jitter(wait)).Because(protocol.ReasonReceiving, protocol.ScopeConnection)
}

// chargeCopies counts what a member's further connections in a channel get of its own message. The
// first copy is no larger than what it has sent.
func (a *Actions) chargeCopies(member, channel string, bytes int) *protocol.Error {
	copies := a.opts.Hub.ConnectionsOf(channel, member) - 1
	if copies <= 0 {
		return nil
	}
	err := a.limitReceiving(member)
	if err == nil {
		a.members.Charge(member, allowance.Receiving, copies*(bytes+MessageOverhead))
	}
	return err
}

// limitJoins checks the limits that the hub does not enforce.
func (c *Client) limitJoins(channel string) *protocol.Error {
	if err := c.limitChannels(channel); err != nil {
		return err
	}
	return c.limitReads(1)
}

func (c *Client) limitChannels(channel string) *protocol.Error {
	a, l := c.actions, &c.actions.opts.Limits
	if !c.channels.has(channel) && c.channels.len() >= l.ChannelsPerConnection {
		a.opts.OnLimit("capacity.channelsPerConnection")
		return protocol.Errorf(protocol.CodeTooManyChannels,
			"this connection has reached spec.capacity.channelsPerConnection (%d): leave a channel first",
			l.ChannelsPerConnection)
	}
	return nil
}

// limitReads checks the rates of joins. Other requests that may read many messages count as one or
// more joins, but never as more than may come at once.
func (c *Client) limitReads(joins int) *protocol.Error {
	a, l := c.actions, &c.actions.opts.Limits
	if wait := c.joins.Take(a.now(), joins, l.joins()); wait > 0 {
		return c.tooOften("rateLimits.perConnection.joinsPerSecond", "this connection joins", limits.Milliseconds(wait))
	}
	if wait := a.TakeJoins(c.member, joins); wait > 0 {
		return a.rateLimited("capacity.joinsPerSecond", "the clients of this gateway join", jitter(wait))
	}
	return nil
}

// limitMessages checks the rates of the connection, its member and the channel. Requests refused by
// a later check still count for the earlier ones, so hammering a busy channel uses up the client's
// own rate.
func (c *Client) limitMessages(channel string) *protocol.Error {
	a := c.actions
	if err := c.limitRequests(); err != nil {
		return err
	}
	if wait := a.members.Take(c.memberIn(channel), allowance.Messages, 1); wait > 0 {
		return c.tooOften("rateLimits.perMember.messagesPerSecond", "this member sends", jitter(wait))
	}
	if a.opts.Channels == nil {
		return nil
	}
	if wait := a.opts.Channels.Take(channel, time.Now()); wait > 0 {
		return c.tooOften("rateLimits.perChannel.messagesPerSecond", "the members of this channel send", jitter(wait)).
			Because(protocol.ReasonRate, protocol.ScopeChannel)
	}
	return nil
}

// limitRequests checks the rate of the connection.
func (c *Client) limitRequests() *protocol.Error {
	if l := c.actions.opts.Limits.MessagesPerConnection; l.PerSecond > 0 {
		if wait := c.messages.Take(c.actions.now(), 1, l); wait > 0 {
			return c.tooOften("rateLimits.perConnection.messagesPerSecond", "this connection sends", limits.Milliseconds(wait))
		}
	}
	return nil
}

// tooOften refuses a request that exceeds a rate limit, and records whether it was an early retry.
func (c *Client) tooOften(limit, who string, waitMs int64) *protocol.Error {
	now := c.actions.opts.Clock()
	c.early = now < c.retryAt
	c.retryAt = now + waitMs
	return c.actions.rateLimited(limit, who, waitMs)
}

// EarlyRetry reports whether the last request ignored retryAfterMs. It resets the flag.
func (c *Client) EarlyRetry() bool {
	early := c.early
	c.early = false
	return early
}

// rateLimited returns an error that names the setting.
func (a *Actions) rateLimited(limit, who string, waitMs int64) *protocol.Error {
	a.opts.OnLimit(limit)
	return protocol.Errorf(protocol.CodeRateLimited, "%s more often than spec.%s allows: try again later", who, limit).
		WithRetryAfter(waitMs).Because(protocol.ReasonRate, protocol.ScopeConnection)
}

// minJitter is the shortest period over which the retries of clients that share a limit are spread.
const minJitter = 100 * time.Millisecond

// jitter returns the retry delay in milliseconds, with a random part. If clients that share a limit
// retried in step, only one of them would succeed each time.
func jitter(wait time.Duration) int64 {
	return (wait + rand.N(max(wait, minJitter))).Milliseconds() + 1
}
