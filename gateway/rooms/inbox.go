package rooms

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/actions"
	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// roomCost is the cost of finding a channel's last message: see [actions.Budget].
const roomCost = 128

// An InboxQuery selects the entries with some Channels, or else up to Limit entries after a cursor.
type InboxQuery struct {
	Channels []string
	After    protocol.Cursor
	Limit    int
}

// Read returns entries of the inbox. It also returns the cost of that, even if it fails. ctx limits
// the wait for other inboxes.
func (w *Watcher) Read(ctx context.Context, q InboxQuery) (reply protocol.InboxReply, cost int, _ *protocol.Error) {
	in := w.all
	if ctx.Err() != nil || !in.turn.await(ctx) {
		return reply, 0, unavailable("the inbox cannot be read")
	}
	defer in.turn.raise()
	// A statement that is canceled costs a connection, so a request that has waited gets its full time.
	ctx, cancel := context.WithTimeout(in.ctx, timeout)
	defer cancel()
	channels := q.Channels
	if channels == nil || !in.isLoaded(w.inbox) {
		all, err := in.load(ctx, w.inbox)
		if in.failed("inbox", err) {
			return reply, 0, unavailable("the inbox cannot be read")
		}
		if !in.isLoaded(w.inbox) {
			in.opts.OnLimit("inboxChannels")
			return reply, 0, unavailable("this gateway cannot watch more inboxes")
		}
		if channels == nil {
			channels = all[0]
		}
	}
	channels = w.listed(channels)
	reply, cost, err := w.read(ctx, q, channels) //nolint:contextcheck // see above
	if cost += roomCost * len(channels); in.failed("inbox", err) {
		return reply, cost, unavailable("the inbox cannot be read")
	}
	return reply, cost, nil
}

// listed returns those of the channels that belong in this connection's inbox.
func (w *Watcher) listed(channels []string) []string {
	w.all.mu.Lock()
	may := w.may
	w.all.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(channels), func(c string) bool {
		return !w.all.opts.History.Archives(c) || !may(c)
	})
}

func (w *Watcher) read(
	ctx context.Context, q InboxQuery, channels []string,
) (reply protocol.InboxReply, cost int, err error) {
	if len(channels) == 0 {
		return reply, 0, nil
	}
	opts, isPage := w.all.opts, q.Channels == nil
	if !isPage {
		q.Limit = len(channels)
	}
	found, err := opts.Archive.Inbox(ctx, archive.InboxQuery{
		Member: w.inbox.member, Channels: channels, AfterAt: q.After.UnixMilli, AfterChannel: q.After.Name,
		Limit: q.Limit + 1, Bytes: opts.ReplyBytes,
	})
	if err != nil {
		return reply, 0, err
	}
	var reads []archive.Read
	for i := range found[:min(len(found), q.Limit)] {
		e := &found[i]
		read := opts.History.LatestRead(e.Read)
		entry, isWhole := w.entry(e, read.MID)
		if !isWhole || i > 0 && cost+entry.Size() > opts.ReplyBytes {
			if isPage {
				break
			}
			// Clients would take a missing entry for a removal.
			entry.Last = nil
			w.all.again(w, entry.Channel)
		}
		cost += entry.Size()
		reply.Entries, reads = append(reply.Entries, entry), append(reads, read)
	}
	if n := len(reply.Entries); n < len(found) {
		reply.Next = protocol.Cursor{Name: reply.Entries[n-1].Channel, UnixMilli: reply.Entries[n-1].UnixMilli}
	}
	unread, scanned, err := opts.History.CountUnread(ctx, w.inbox.member, reads)
	for i := range reply.Entries {
		reply.Entries[i].Unread = unread[reply.Entries[i].Channel]
	}
	return reply, cost + actions.CostOfUnread(len(reads), scanned), err
}

// entry returns an entry without its count. isWhole is false if its message was too large to read.
func (w *Watcher) entry(e *archive.Entry, read string) (entry protocol.InboxEntry, isWhole bool) {
	entry = protocol.InboxEntry{Channel: e.Read.Channel, Read: read, UnixMilli: e.At}
	if e.Last.MID == "" || e.Last.Payload == nil {
		return entry, e.Last.MID == ""
	}
	if w.all.opts.History.Update(&e.Last); !e.Last.IsDeleted() { // else, an event follows with the database
		entry.Last = e.Last.Item()
		entry.Last.Channel = ""
	}
	return entry, true
}
