package rooms

import (
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/actions"
	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/checks"
	"github.com/starling-realtime/starling/gateway/protocol"
)

const (
	// roomCost is the cost of finding a channel's last message: see [actions.Budget].
	roomCost = 128
	// Requests share statements, because planning one takes longer than finding an entry. maxRequests
	// and maxWork limit a batch. Work is measured in channels to sort; an entry counts as entryWork.
	maxRequests, maxWork, entryWork = 100, 1000, 5
	// batchEvery is the least time between two batches.
	batchEvery = 25 * time.Millisecond
)

// An InboxQuery selects the entries with some Channels, or else up to Limit entries after a cursor.
type InboxQuery struct {
	Channels []string
	After    protocol.Cursor
	Limit    int
}

// A request reads entries for a watcher. Without one, it only loads the inbox's channels.
type request struct {
	InboxQuery
	inbox   *inbox
	watcher *Watcher
	work    int
}

func (r *request) isPage() bool { return r.Channels == nil }

type response struct {
	protocol.InboxReply
	cost int
	// isOverLimit is set if the gateway cannot watch the inbox.
	isOverLimit bool
}

// newBatcher returns what all requests pass through. As it makes one call at a time, inboxes use
// one connection, and an older list of a member's channels cannot replace a newer one.
func (in *inboxes) newBatcher() *checks.Batcher[*request, response] {
	return checks.NewBatcher(in.ctx, checks.BatchOptions[*request, response]{
		Open: 1, Hold: batchEvery, Items: maxRequests, Bytes: maxWork, Size: func(r *request) int { return r.work },
		Call: func(_ context.Context, list []*request) ([]response, error) {
			// A canceled statement costs a connection, so requests that have waited get the full time.
			ctx, cancel := context.WithTimeout(in.ctx, timeout)
			defer cancel()
			responses, err := in.answer(ctx, list) //nolint:contextcheck // see above
			in.failed("inbox", err)
			return responses, err
		},
	})
}

// Read returns entries of the inbox. It also returns the cost of that, even if it fails. Unless
// ctx is done already, it waits for up to [checks.Timeout].
func (w *Watcher) Read(ctx context.Context, q InboxQuery) (reply protocol.InboxReply, cost int, _ *protocol.Error) {
	if ctx.Err() != nil {
		return reply, 0, unavailable("the inbox cannot be read")
	}
	in, r := w.all, &request{InboxQuery: q, inbox: w.inbox, watcher: w}
	if r.work = entryWork * (len(q.Channels) + q.Limit); r.isPage() {
		r.work += in.size(w.inbox)
	}
	responses, errs := in.requests.Do(in.ctx, []*request{r}) //nolint:contextcheck // large inboxes need the time
	switch {
	case errs[0] != nil:
		return reply, roomCost * r.work, unavailable("the inbox cannot be read")
	case responses[0].isOverLimit:
		in.opts.OnLimit("inboxChannels")
		return reply, responses[0].cost, unavailable("this gateway cannot watch more inboxes")
	}
	return responses[0].InboxReply, responses[0].cost, nil
}

// answer answers requests with up to three statements: for channels, entries and counts.
func (in *inboxes) answer(ctx context.Context, list []*request) ([]response, error) {
	var boxes []*inbox
	for _, r := range list {
		if (r.isPage() || !in.isLoaded(r.inbox)) && !slices.Contains(boxes, r.inbox) {
			boxes = append(boxes, r.inbox)
		}
	}
	loaded, err := in.load(ctx, boxes)
	if err != nil {
		return nil, err
	}
	responses, queries := make([]response, len(list)), make([]archive.InboxQuery, len(list))
	for i, r := range list {
		channels, limit := r.Channels, len(r.Channels)
		if r.isPage() {
			channels, limit = loaded[slices.Index(boxes, r.inbox)], r.Limit+1
		}
		responses[i] = response{cost: roomCost * len(channels), isOverLimit: !in.isLoaded(r.inbox)}
		if r.watcher != nil && !responses[i].isOverLimit {
			queries[i] = archive.InboxQuery{
				Member: r.inbox.member, Channels: r.watcher.listed(channels), AfterAt: r.After.UnixMilli,
				AfterChannel: r.After.Name, Limit: limit,
			}
		}
	}
	found, err := in.opts.Archive.Inboxes(ctx, queries, in.opts.ReplyBytes)
	if err != nil {
		return nil, err
	}
	var reads []archive.Read
	for i, r := range list {
		reads = append(reads, in.fill(&responses[i], r, found[i])...)
	}
	counts, err := in.opts.History.CountUnread(ctx, reads)
	for i := range responses {
		for j := range responses[i].Entries {
			responses[i].Entries[j].Unread = counts[0].Unread
			responses[i].cost += actions.CostOfUnread(1, counts[0].Scanned)
			counts = counts[1:]
		}
	}
	return responses, err
}

// listed returns those of the channels that belong in this connection's inbox, each once.
func (w *Watcher) listed(channels []string) []string {
	w.all.mu.Lock()
	may := w.may
	w.all.mu.Unlock()
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(channels))), func(c string) bool {
		return !w.all.opts.History.Archives(c) || !may(c)
	})
}

// fill adds the entries that fit to a response, without counts, and returns their read positions.
func (in *inboxes) fill(out *response, r *request, found []archive.Entry) (reads []archive.Read) {
	size := 0
	for i := range found {
		e := &found[i]
		read := in.opts.History.LatestRead(e.Read)
		entry := protocol.InboxEntry{Channel: read.Channel, Read: read.MID, UnixMilli: e.At}
		isCut := e.Last.MID != "" && e.Last.Payload == nil
		if e.Last.Payload != nil {
			if in.opts.History.Update(&e.Last); !e.Last.IsDeleted() { // else, an event follows
				entry.Last = e.Last.Item()
				entry.Last.Channel = ""
			}
		}
		fits := i == 0 || !isCut && size+entry.Size() <= in.opts.ReplyBytes
		if r.isPage() && (!fits || i == r.Limit) {
			out.Next = protocol.Cursor{Name: found[i-1].Read.Channel, UnixMilli: found[i-1].At}
			break
		}
		if !fits { // clients would take a missing entry for a removal
			entry.Last = nil
			in.again(r.watcher, entry.Channel)
		}
		size += entry.Size()
		out.Entries, reads = append(out.Entries, entry), append(reads, read)
	}
	out.cost += size
	return reads
}
