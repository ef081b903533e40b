package backend

import (
	"context"
	"encoding/json"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/chat/rooms"
	"github.com/starling-realtime/starling/gateway/chat/search"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// SetMembership implements [httpapi.Backend].
func (b *Backend) SetMembership(
	ctx context.Context, channel, memberID string, fields postgres.MemberFields,
) (added, partial bool, _ error) {
	if b.opts.Rooms == nil {
		return false, false, problemOf(rooms.NoDatabase())
	}
	m := postgres.Membership{Channel: channel, Member: memberID}
	added, partial, err := b.opts.Rooms.Set(ctx, m, fields)
	return added, partial, problemOf(err)
}

// RemoveMembership implements [httpapi.Backend].
func (b *Backend) RemoveMembership(ctx context.Context, channel, memberID string) (removed, partial bool, _ error) {
	if b.opts.Rooms == nil {
		return false, false, problemOf(rooms.NoDatabase())
	}
	removed, partial, err := b.opts.Rooms.Remove(ctx, postgres.Membership{Channel: channel, Member: memberID})
	return removed, partial, problemOf(err)
}

// UpdateMembership implements [httpapi.Backend].
func (b *Backend) UpdateMembership(
	ctx context.Context, channel, memberID string, fields postgres.MemberFields,
) (exists, partial bool, _ error) {
	if b.opts.Rooms == nil {
		return false, false, problemOf(rooms.NoDatabase())
	}
	m := postgres.Membership{Channel: channel, Member: memberID}
	exists, partial, err := b.opts.Rooms.Update(ctx, m, fields)
	return exists, partial, problemOf(err)
}

// Memberships implements [httpapi.Backend].
func (b *Backend) Memberships(
	ctx context.Context, channel, after string, limit int,
) (list []protocol.Membership, last string, _ error) {
	if b.opts.Rooms == nil {
		return nil, "", problemOf(rooms.NoDatabase())
	}
	query := rooms.ListQuery{Channel: channel, After: after, Limit: limit, ForBackend: true}
	list, last, err := b.opts.Rooms.List(ctx, query)
	return list, last, problemOf(err)
}

// MembershipsOf implements [httpapi.Backend].
func (b *Backend) MembershipsOf(ctx context.Context, memberID string) ([]postgres.Room, error) {
	if b.opts.Rooms == nil {
		return nil, problemOf(rooms.NoDatabase())
	}
	list, err := b.opts.Rooms.Of(ctx, memberID)
	return list, problemOf(err)
}

// Inbox implements [httpapi.Backend].
func (b *Backend) Inbox(
	ctx context.Context, memberID string, after protocol.Cursor, limit int, may func(channel string) bool,
) (protocol.InboxReply, error) {
	if b.opts.Rooms == nil {
		return protocol.InboxReply{}, problemOf(rooms.NoDatabase())
	}
	query := rooms.InboxQuery{After: after, Limit: limit, WithTotal: after.Name == ""}
	reply, err := b.opts.Rooms.Inbox(ctx, memberID, query, may)
	return reply, problemOf(err)
}

// Mentions implements [httpapi.Backend].
func (b *Backend) Mentions(
	ctx context.Context, memberID string, after protocol.Cursor, limit int, may func(channel string) bool,
) (protocol.FoundReply, error) {
	r := b.opts.Rooms
	if r == nil {
		return protocol.FoundReply{}, problemOf(rooms.NoDatabase())
	}
	ctx, cancel := context.WithTimeout(fair.For(ctx, memberID), databaseTimeout)
	defer cancel()
	reply, _, err := r.Mentions(ctx, memberID, after, limit, r.BackendFilter(memberID, may))
	return reply, problemOf(err)
}

// databaseTimeout limits a request for mentions, files or a search.
const databaseTimeout = 3 * time.Second

// ReadMentions implements [httpapi.Backend].
func (b *Backend) ReadMentions(ctx context.Context, memberID, channel, about, mid string) error {
	r := b.opts.Rooms
	mayBeInOutbox := b.opts.Actions.IsKept(channel) && (mid == "" || dedupe.IsOutboxID(mid))
	if mayBeInOutbox && !r.AwaitOutbox(ctx, channel) {
		return problemOf(stillInOutbox())
	}
	ctx, cancel := context.WithTimeout(fair.For(ctx, memberID), databaseTimeout)
	defer cancel()
	if about == "" {
		return problemOf(r.ClearMentions(ctx, memberID, channel))
	}
	return problemOf(r.ReadThread(ctx, memberID, channel, about, mid))
}

// Search implements [httpapi.Backend].
func (b *Backend) Search(
	ctx context.Context, memberID string, q httpapi.Search, may func(channel string) bool,
) (protocol.FoundReply, error) {
	ctx, cancel := context.WithTimeout(fair.For(ctx, memberID), databaseTimeout)
	defer cancel()
	reply, _, err := b.opts.Search.Find(ctx, search.Query{
		Member: memberID, Text: q.Query, Channel: q.Channel, After: q.After, Limit: q.Limit,
		May: b.opts.Rooms.BackendFilter(memberID, may),
	})
	return reply, problemOf(err)
}

// SetRoom implements [httpapi.Backend].
func (b *Backend) SetRoom(ctx context.Context, channel string, data json.RawMessage) (changed bool, _ error) {
	if b.opts.Rooms == nil {
		return false, problemOf(rooms.NoDatabase())
	}
	changed, err := b.opts.Rooms.SetData(ctx, channel, data)
	return changed, problemOf(err)
}
