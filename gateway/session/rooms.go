package session

import (
	"context"

	"github.com/starling-realtime/starling/gateway/actions"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/rooms"
)

// inbox sends entries of the member's inbox. From then on, the connection hears when they change.
func (s *Session) inbox(r *protocol.Request) *protocol.Error {
	if s.server.opts.Rooms == nil {
		return rooms.NoDatabase()
	}
	if err := s.client.AdmitInbox(); err != nil {
		return err
	}
	watcher := s.server.opts.Rooms.Watch(s.member, s, s.client.InboxFilter())
	id, query := r.ID, rooms.InboxQuery{Channels: r.Channels, After: r.Cursor, Limit: r.Limit}
	j := &job{slow: true, bytes: len(r.Cursor.Name), run: func(ctx context.Context) ([]byte, *protocol.Error) {
		reply, cost, err := watcher.Read(ctx, query)
		if s.server.opts.Actions.Budget().Spend(s.member, cost); err != nil {
			return nil, err
		}
		return reply.Frame(id, nowMs()), nil
	}}
	for _, channel := range r.Channels {
		j.bytes += stringBytes + len(channel)
	}
	return s.budgeted(r, j)
}

// memberships sends members of a channel, and how far they have read if its rule shares that.
func (s *Session) memberships(r *protocol.Request) *protocol.Error {
	if s.server.opts.Rooms == nil {
		return rooms.NoDatabase()
	}
	if err := s.client.AdmitMemberships(r.Channel); err != nil {
		return err
	}
	id, query := r.ID, rooms.ListQuery{Channel: r.Channel, After: r.Cursor.Name, Limit: r.Limit}
	run := func(ctx context.Context) ([]byte, *protocol.Error) {
		list, last, err := s.server.opts.Rooms.List(ctx, query)
		if s.server.opts.Actions.Budget().Spend(s.member, actions.CostOfLimit(len(list))); err != nil {
			return nil, err
		}
		reply := protocol.MembershipsReply{Memberships: list, Next: protocol.Cursor{Name: last}.String()}
		return reply.Frame(id, nowMs()), nil
	}
	return s.budgeted(r, &job{run: run, slow: true, bytes: len(query.After)})
}
