package rooms

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// A page of mentions ends after maxSkipped that it cannot list, such as those of a former room.
const maxSkipped = 1000

// notifies reports whether a channel has mentions.
func notifies(h *history.History, channel string) bool { return h.Hints(channel).Mentions }

// Mentions returns up to limit messages that name a member, newest first. It also returns their
// cost, even if it fails.
func (r *Rooms) Mentions(
	ctx context.Context, member string, after protocol.Cursor, limit int, may Filter,
) (reply protocol.FoundReply, cost int, _ *protocol.Error) {
	h := r.opts.History
	if !h.AllHints().Mentions {
		return reply, 0, protocol.Errorf(protocol.CodeBadRequest, "no mentions: they require notify in a history rule")
	}
	before, isValid := after.Position()
	if !isValid {
		return reply, 0, protocol.Errorf(protocol.CodeBadRequest, "cursor must be the next value of an earlier page")
	}
	var (
		list    []postgres.Mention
		scanned int
		found   map[string]*message.Message
	)
	err := h.AwaitLostRows(ctx)
	if err == nil {
		list, reply.Next, scanned, err = r.findMentions(ctx, member, before, limit, may)
	}
	if err == nil {
		found, err = r.opts.DB.Messages(ctx, midsOf(list), r.opts.ReplyBytes)
	}
	cost = actions.CostOfLimit(scanned)
	if r.failed("mentions", err) {
		return protocol.FoundReply{}, cost, unavailable("mentions cannot be read")
	}
	size := 0
	for i, m := range list {
		var item protocol.Found
		if row := found[m.MID]; row != nil {
			item = r.itemOf(member, m, row)
		}
		size += item.Size()
		if i > 0 && (found[m.MID] == nil || size > r.opts.ReplyBytes) {
			reply.Next = protocol.CursorAt(list[i-1].Position)
			break
		}
		if item.Event != nil {
			reply.Messages = append(reply.Messages, item)
		}
	}
	return reply, cost + size, nil
}

// findMentions returns the next mentions that a connection may read, where its next page begins,
// and how many hints it has looked at.
func (r *Rooms) findMentions(
	ctx context.Context, member string, before message.Position, limit int, may Filter,
) (list []postgres.Mention, next protocol.Cursor, scanned int, err error) {
	for some := limit + 1; scanned-len(list) < maxSkipped; some = maxSkipped / 4 {
		hints, err := r.opts.DB.Mentions(ctx, member, before, some)
		if err != nil {
			return nil, next, scanned, err
		}
		scanned += len(hints)
		for _, m := range hints {
			isListed := m.Role != "" && notifies(r.opts.History, m.Channel) && may(m.Channel, m.Role)
			if isListed && len(list) == limit {
				return list, protocol.CursorAt(before), scanned, nil
			}
			if isListed {
				list = append(list, m)
			}
			before = m.Position
		}
		if len(hints) < some {
			return list, next, scanned, nil
		}
	}
	return list, protocol.CursorAt(before), scanned, nil
}

func midsOf(list []postgres.Mention) []string {
	mids := make([]string, len(list))
	for i, m := range list {
		mids[i] = m.MID
	}
	return mids
}

// itemOf applies what only the memory knows. The result is empty if the message was deleted, or no
// longer names the member.
func (r *Rooms) itemOf(member string, m postgres.Mention, row *message.Message) protocol.Found {
	current := r.opts.History.Current(*row)
	// Edits skip locked hints, so one survives if the member marks it as read at the same time.
	if !slices.ContainsFunc(current.Names(), func(n message.Name) bool { return n.Member == member }) {
		return protocol.Found{}
	}
	read := r.opts.History.LatestRead(postgres.Read{Member: member, Channel: m.Channel})
	isRead := m.About == "" && read.Compare(m.Position) >= 0
	return protocol.Found{Event: current.Item(), Unread: m.IsUnread && !isRead}
}

// countMentions sets the unread mentions of the entries that may have some.
func (in *inboxes) countMentions(ctx context.Context, found [][]postgres.Entry) error {
	var (
		entries []*postgres.Entry
		reads   []postgres.Read
	)
	for _, list := range found {
		for i := range list {
			if e := &list[i]; e.MayHaveMentions && notifies(in.opts.History, e.Read.Channel) {
				entries, reads = append(entries, e), append(reads, e.Read)
			}
		}
	}
	if len(reads) == 0 {
		return nil
	}
	lists, err := in.opts.DB.UnreadMentions(ctx, reads, history.MaxUnread)
	for i, threads := range lists {
		entries[i].Mentions = len(threads)
		slices.Sort(threads)
		entries[i].Threads = slices.DeleteFunc(slices.Compact(threads), func(about string) bool { return about == "" })
	}
	return err
}

// checkKept returns an error unless a channel can have mentions, on this gateway or, during a
// rollout, on others. r may be nil.
func (r *Rooms) checkKept(channel string) *protocol.Error {
	if r != nil && r.opts.History.IsKept(channel) {
		return nil
	}
	return protocol.Errorf(protocol.CodeBadRequest,
		"no mentions in channel %q: they require keep and notify in its history rule", channel)
}

// ReadThread records that a member has read the thread about a message up to mid. r may be nil.
func (r *Rooms) ReadThread(ctx context.Context, member, channel, about, mid string) *protocol.Error {
	if err := r.checkKept(channel); err != nil {
		return err
	}
	m, err := r.opts.History.Find(ctx, channel, mid)
	if err != nil {
		return actions.NotLocated(channel, mid, err)
	}
	isInThread := false
	err = r.opts.History.AwaitRow(ctx, channel, about)
	if err == nil {
		isInThread, err = r.opts.DB.ReadThread(ctx, member, about, m)
	}
	if err == nil && isInThread {
		err = r.opts.History.EndMark(ctx, member, channel)
	}
	if r.failed("mentions", err) {
		return unavailable("the position cannot be stored")
	}
	if !isInThread {
		return protocol.Errorf(protocol.CodeBadRequest, "message %.80q is not in the thread about %.80q", mid, about)
	}
	return nil
}

// ClearMentions marks a member's mentions in a channel as read, including those that are still on
// their way to the database. r may be nil.
func (r *Rooms) ClearMentions(ctx context.Context, member, channel string) *protocol.Error {
	if err := r.checkKept(channel); err != nil {
		return err
	}
	err := r.opts.History.AwaitArchived(ctx, channel)
	if err == nil {
		err = r.opts.DB.ClearMentions(ctx, postgres.Membership{Channel: channel, Member: member})
	}
	if err == nil {
		err = r.opts.History.EndMark(ctx, member, channel)
	}
	if r.failed("mentions", err) {
		return unavailable("mentions cannot be cleared")
	}
	return nil
}
