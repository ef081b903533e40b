package backend

import (
	"context"

	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/rooms"
)

// SetMembership implements [httpapi.Backend].
func (b *Backend) SetMembership(
	ctx context.Context, channel, memberID string, exists bool,
) (changed, partial bool, _ error) {
	if b.opts.Rooms == nil {
		return false, false, problemOf(rooms.NoDatabase())
	}
	m := archive.Membership{Channel: channel, Member: memberID}
	changed, partial, err := b.opts.Rooms.Set(ctx, archive.Change{Membership: m, Added: exists})
	return changed, partial, problemOf(err)
}

// Memberships implements [httpapi.Backend].
func (b *Backend) Memberships(
	ctx context.Context, channel, after string, limit int,
) (list []protocol.Membership, last string, _ error) {
	if b.opts.Rooms == nil {
		return nil, "", problemOf(rooms.NoDatabase())
	}
	query := rooms.ListQuery{Channel: channel, After: after, Limit: limit, AllPositions: true}
	list, last, err := b.opts.Rooms.List(ctx, query)
	return list, last, problemOf(err)
}
