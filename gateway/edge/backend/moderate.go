package backend

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Remove implements [httpapi.Backend].
func (b *Backend) Remove(ctx context.Context, channel, memberID string) (httpapi.Removed, error) {
	n, missing, err := b.count(ctx, askRemove, memberRequest{Member: memberID, Channel: channel})
	return httpapi.Removed{Removed: n, Missing: missing}, err
}

// handleRemove removes a member's connections on this gateway from a channel.
func (b *Backend) handleRemove(q memberRequest) countReply {
	return countReply{Connections: b.opts.Sessions.Remove(q.Channel, q.Member)}
}

// Renew implements [httpapi.Backend].
func (b *Backend) Renew(ctx context.Context, memberID string) (httpapi.Renewed, error) {
	if !b.opts.Sessions.UsesTokens() && !b.opts.HasApps {
		return httpapi.Renewed{}, httpapi.Problemf(httpapi.CodeBadRequest, "no tokens to renew: spec.auth.type is not JWT")
	}
	// Tokens only say in which second they were issued. From the next one on, all new ones are valid.
	from := time.Now().Truncate(time.Second).Add(time.Second)
	if !sleep.For(ctx, time.Until(from)) {
		return httpapi.Renewed{}, ctx.Err()
	}
	saved := make(chan error, 1)
	go func() { saved <- b.opts.Renewals.Save(ctx, memberID, from.UnixMilli()) }()
	n, missing, err := b.count(ctx, askRenew, memberRequest{Member: memberID, IssuedFrom: from.UnixMilli()})
	if notSaved := <-saved; notSaved != nil { // it applies, but a restart would undo it
		missing = append(missing, httpapi.Missing{Gateway: "database", Reason: string(postgres.Reason(notSaved))})
	}
	return httpapi.Renewed{Connections: n, Missing: missing}, err
}

// handleRenew asks a member's clients on this gateway for new tokens, and refuses earlier ones.
func (b *Backend) handleRenew(q memberRequest) countReply {
	connections := b.opts.Sessions.Renew(q.Member, q.IssuedFrom)
	// This asks those that have connected in the meantime.
	b.opts.Renewals.Marks.Move(q.Member, "", marks.Renewal(q.IssuedFrom))
	b.recheck(q.Member)
	return countReply{Connections: connections}
}

// Recheck implements [httpapi.Backend].
func (b *Backend) Recheck(ctx context.Context, memberID string) (httpapi.Renewed, error) {
	n, missing, err := b.count(ctx, askRecheck, memberRequest{Member: memberID})
	return httpapi.Renewed{Connections: n, Missing: missing}, err
}

// handleRecheck asks the app's backend again about a member's connections on this gateway.
func (b *Backend) handleRecheck(q memberRequest) countReply {
	return countReply{Connections: b.recheck(q.Member)}
}

// recheck continues even if the caller stops waiting, because the permissions have changed anyway.
func (b *Backend) recheck(member string) (connections int) {
	return b.opts.Sessions.Recheck(auth.FromBackend, member, nil, func(s *session.Session) {
		s.End(protocol.CloseAtCapacity, "permissions have changed and cannot be checked: reconnect later")
	})
}

// Unread implements [httpapi.Backend].
func (b *Backend) Unread(ctx context.Context, memberID string, channels []string) (protocol.UnreadReply, error) {
	reply, _, err := b.opts.Actions.Unread(fair.For(ctx, memberID), memberID, channels)
	return reply, problemOf(err)
}

// MarkRead implements [httpapi.Backend].
func (b *Backend) MarkRead(ctx context.Context, memberID, channel, mid string) (httpapi.MarkedRead, error) {
	ctx = fair.For(ctx, memberID)
	hasHistory := b.opts.Actions.HasHistory(channel)
	mayBeInOutbox := hasHistory && (mid == "" || dedupe.IsOutboxID(mid))
	isBehind := mayBeInOutbox && !b.opts.Rooms.AwaitOutbox(ctx, channel)
	isNewest := mid == "" && hasHistory
	if isNewest {
		withoutReactions := protocol.Selection{Related: new(0)}
		newest := history.Query{Channel: channel, Limit: 1, Bytes: maxHistoryBytes, Selection: withoutReactions}
		page, err := b.opts.Actions.Page(ctx, newest)
		if err != nil || len(page.Messages) == 0 {
			return httpapi.MarkedRead{Partial: isBehind}, problemOf(err)
		}
		mid = page.Messages[0].MID
	}
	read, partial, err := b.opts.Actions.MarkRead(ctx, memberID, channel, mid)
	if err != nil && err.Code == protocol.CodeNotFound && isBehind {
		err = stillInOutbox()
	}
	return httpapi.MarkedRead{Read: read, Partial: partial || isNewest && isBehind}, problemOf(err)
}

func stillInOutbox() *protocol.Error {
	return protocol.Errorf(protocol.CodeUnavailable, "the message may still be in the outbox: try again later").
		WithRetryAfter(time.Second.Milliseconds())
}
