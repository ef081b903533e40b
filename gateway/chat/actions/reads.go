package actions

import (
	"context"
	"errors"
	"slices"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
)

// MarkRead records that a member has read a channel up to a message. It returns the message up to
// which the member has read, which can be a later one. partial is set if the archive lacks it.
func (a *Actions) MarkRead(
	ctx context.Context, member, channel, mid string,
) (read string, partial bool, _ *protocol.Error) {
	if err := a.checkHistory(channel); err != nil {
		return "", false, err
	}
	ctx, cancel := context.WithTimeout(ctx, MaxWait)
	defer cancel()
	position, partial, err := a.opts.History.MarkRead(ctx, member, channel, mid)
	if err != nil {
		return "", false, NotLocated(channel, mid, err)
	}
	return position.MID, partial, nil
}

// NotLocated returns what a client hears of an error from [history.History.Find].
func NotLocated(channel, mid string, err error) *protocol.Error {
	if errors.Is(err, history.ErrNotFound) {
		return protocol.Errorf(protocol.CodeNotFound, "no message %.80q in channel %q", mid, channel)
	}
	return unavailable("the message cannot be found now: try again later")
}

// MarkJustRead is [history.History.MarkJustRead].
func (a *Actions) MarkJustRead(member, channel, mid string) history.Saving {
	return a.opts.History.MarkJustRead(member, channel, mid)
}

// Readable returns the channels whose history the member may read, for [Actions.Unread]: a list of
// channels must not fail because the member was removed from one.
func (c *Client) Readable(channels []string) (allowed []string, _ *protocol.Error) {
	if err := c.borrow(auth.History, channels...); err != nil {
		return nil, err
	}
	for _, channel := range channels {
		if c.Allow(auth.History, channel) == nil {
			allowed = append(allowed, channel)
		}
	}
	return allowed, nil
}

// Unread counts what a member has not read of each channel. It also returns the cost of that.
func (a *Actions) Unread(
	ctx context.Context, member string, channels []string,
) (reply protocol.UnreadReply, cost int, _ *protocol.Error) {
	for _, channel := range channels {
		if err := a.checkHistory(channel); err != nil {
			return protocol.UnreadReply{}, 0, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, MaxWait)
	defer cancel()
	if slices.ContainsFunc(channels, a.IsKept) {
		defer a.budget.enterArchive(ctx, CostOfChannels(len(channels)))()
	}
	unread, read, scanned, err := a.opts.History.Unread(ctx, member, channels)
	if err != nil {
		return protocol.UnreadReply{}, 0, unavailable("older messages cannot be counted now: try again later")
	}
	return protocol.UnreadReply{Unread: unread, Read: read}, CostOfUnread(len(unread), scanned), nil
}

// FirstUnread returns the oldest message that a member has not read, or "". It leaves out those up
// to a time in Unix milliseconds, and those of other types, if any are given.
func (a *Actions) FirstUnread(
	ctx context.Context, member, channel string, types []string, hiddenUntil int64,
) (string, *protocol.Error) {
	ctx, cancel := context.WithTimeout(ctx, MaxWait)
	defer cancel()
	mid, err := a.opts.History.FirstUnread(ctx, member, channel, types, hiddenUntil)
	if err != nil {
		return "", unavailable("older messages cannot be read now: try again later")
	}
	return mid, nil
}

func (a *Actions) checkHistory(channel string) *protocol.Error {
	if a.HasHistory(channel) {
		return nil
	}
	err := protocol.Errorf(protocol.CodeBadRequest, "no history in channel %q", channel)
	err.Channel = channel
	return err
}
