package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"
)

// A Membership is a member that belongs to a channel.
type Membership struct {
	Member string
	// Read is the id of the last message that the member has read, and Time is that message's. They
	// are zero if the member has read nothing, or if the channel does not share read positions.
	Read string
	Time time.Time
}

// Seen reports how far another member has read. It requires [PresenceFull], and is not repeated
// after a reconnect: see [Channel.Memberships]. Of two for a member, keep the one with the later
// Time.
type Seen struct {
	Channel string
	Membership
}

// ChannelName implements [Event].
func (e Seen) ChannelName() string { return e.Channel }

func (e Seen) size() int { return eventBytes + len(e.Channel) + len(e.Member) + len(e.Read) }

// A membership is a [Membership] or a [Seen] in a frame.
type membership struct {
	Channel string `json:"channel"`
	Member  string `json:"member"`
	Read    string `json:"read"`
	At      int64  `json:"at"`
}

func (m membership) parsed() Membership {
	if m.Read == "" {
		return Membership{Member: m.Member}
	}
	return Membership{Member: m.Member, Read: m.Read, Time: time.UnixMilli(m.At)}
}

// A listRequest is the payload of a request for a list.
type listRequest struct {
	Channel  string   `json:"channel,omitempty"`
	Channels []string `json:"channels,omitempty"`
	Cursor   string   `json:"cursor,omitempty"`
	Limit    int      `json:"limit,omitempty"`
}

func (c *Client) list(ctx context.Context, typ string, r listRequest) (body, error) {
	payload, _ := json.Marshal(r) //nolint:errchkjson // cannot fail for strings and numbers
	return c.query(ctx, typ, payload)
}

// Memberships returns members that belong to the channel, sorted by id, whether or not they are
// present. The limit is at most 1,000; 0 means 100. If more follow, pass next as the cursor; the
// first one is empty. Without a connection, it waits for one.
func (ch *Channel) Memberships(
	ctx context.Context, cursor string, limit int,
) (list []Membership, next string, err error) {
	b, err := ch.c.list(ctx, "memberships", listRequest{Channel: ch.name, Cursor: cursor, Limit: limit})
	if err != nil {
		return nil, "", fmt.Errorf("listing the memberships of %q: %w", ch.name, err)
	}
	for _, m := range b.Memberships {
		list = append(list, m.parsed())
	}
	return list, b.Next, nil
}

func (c *Client) handleSeen(cn *conn, f *frame) {
	var m membership
	if json.Unmarshal(f.Payload, &m) != nil {
		c.stats.BadFrames++
		return
	}
	ch := c.channels[m.Channel]
	if ch != nil && ch.subscription(cn) != nil && !c.isDuplicate(cn, ch.seed, f.Type+" "+m.Member+" "+m.Read) {
		ch.emit(Seen{m.Channel, m.parsed()})
	}
}

// An InboxEntry is a channel to which the member belongs.
type InboxEntry struct {
	Channel string
	Unread  Unread
	// Last is the last message, or nil.
	Last *Message
	// Time is that of the last message, or when the member was added if that is later.
	Time time.Time
}

func (e InboxEntry) compare(other InboxEntry) int {
	return cmp.Or(other.Time.Compare(e.Time), cmp.Compare(e.Channel, other.Channel))
}

// An inboxEntry is an [InboxEntry] in a frame.
type inboxEntry struct {
	Channel string `json:"channel"`
	Unread  int    `json:"unread"`
	Read    string `json:"read"`
	Last    *frame `json:"last"`
	TS      int64  `json:"ts"`
}

func (e *inboxEntry) parsed() InboxEntry {
	entry := InboxEntry{Channel: e.Channel, Unread: Unread{e.Unread, e.Read}, Time: time.UnixMilli(e.TS)}
	if e.Last != nil {
		e.Last.Channel = e.Channel
		entry.Last = new(e.Last.message())
	}
	return entry
}

const (
	// maxInboxPage limits the entries of one request, and maxMemberships those of a member.
	maxInboxPage, maxMemberships = 100, 5000
	// inboxRetry is the least time before a refused request is repeated.
	inboxRetry = 100 * time.Millisecond
)

// Inbox yields the first entries of the member's inbox, latest first, and again whenever they may
// have changed. A limit of 0 means all entries. It joins no channel, and has one request open at a
// time. It goes on after reconnects and while the database is away. The last pair has the error of
// ctx, of the client, or of a request that no retry can fix.
//
//	for entries, err := range c.Inbox(ctx, 50) { … }
func (c *Client) Inbox(ctx context.Context, limit int) iter.Seq2[[]InboxEntry, error] {
	return func(yield func([]InboxEntry, error) bool) {
		in := &inbox{c: c, limit: cmp.Or(max(0, limit), maxMemberships), wake: make(chan struct{}, 1)}
		c.mu.Lock()
		c.inboxes = append(c.inboxes, in)
		in.invalidate(nil)
		c.mu.Unlock()
		defer func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.inboxes = without(c.inboxes, in)
		}()
		for {
			if err := in.update(ctx); err != nil {
				yield(nil, fmt.Errorf("reading the inbox: %w", err))
				return
			}
			c.mu.Lock()
			outdated := in.outdated
			c.mu.Unlock()
			if !outdated && !yield(slices.Clone(in.entries), nil) {
				return
			}
		}
	}
}

// An inbox is a running [Client.Inbox].
type inbox struct {
	c     *Client
	limit int
	// entries are in order, and more is set if others follow.
	entries []InboxEntry
	more    bool

	// stale has the channels to request again, unless allStale is set. outdated means that entries
	// may be those of the previous member. Client.mu protects all three.
	stale    []string
	allStale bool
	outdated bool
	wake     chan struct{}
}

func (c *Client) handleInbox(f *frame) {
	var changed listRequest
	_ = json.Unmarshal(f.Payload, &changed) // else, all entries are requested again
	c.invalidateInboxes(changed.Channels)
}

// invalidateInboxes makes all inboxes request some entries again, or all if there are no channels.
// The caller holds the lock.
func (c *Client) invalidateInboxes(channels []string) {
	for _, in := range c.inboxes {
		in.invalidate(channels)
	}
}

func (in *inbox) invalidate(channels []string) {
	in.stale = slices.Compact(slices.Sorted(slices.Values(append(in.stale, channels...))))
	if in.allStale = in.allStale || len(channels) == 0 || len(in.stale) > maxInboxPage; in.allStale {
		in.stale = nil
	}
	signal(in.wake)
}

// update waits until entries are stale, and requests them.
func (in *inbox) update(ctx context.Context) error {
	for {
		select {
		case <-in.wake:
		case <-in.c.done:
			return in.c.Err()
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		in.c.mu.Lock()
		stale, all := in.stale, in.allStale
		in.stale, in.allStale, in.outdated = nil, false, false
		in.c.mu.Unlock()
		if all {
			return in.load(ctx)
		}
		if len(stale) > 0 {
			return in.replace(ctx, stale)
		}
	}
}

// load requests all entries. Those that move between two pages are named by an event.
func (in *inbox) load(ctx context.Context) error {
	in.entries, in.more = nil, true
	for cursor := ""; in.more && len(in.entries) < in.limit; {
		b, err := in.request(ctx, listRequest{Cursor: cursor, Limit: min(maxInboxPage, in.limit-len(in.entries))})
		if err != nil {
			return err
		}
		in.merge(b.Channels, nil)
		cursor, in.more = b.Next, b.Next != ""
	}
	return nil
}

// replace requests some entries, and all if that leaves room for unknown ones.
func (in *inbox) replace(ctx context.Context, channels []string) error {
	b, err := in.request(ctx, listRequest{Channels: channels})
	if err != nil {
		return err
	}
	var last InboxEntry
	if in.more {
		last = in.entries[len(in.entries)-1]
	}
	in.merge(b.Channels, channels)
	if in.more && (len(in.entries) < in.limit || in.entries[in.limit-1].compare(last) > 0) {
		return in.load(ctx)
	}
	if len(in.entries) > in.limit {
		in.entries, in.more = in.entries[:in.limit], true
	}
	return nil
}

// merge removes the entries of some channels, and adds or replaces others.
func (in *inbox) merge(list []inboxEntry, removed []string) {
	old := make(names, len(list))
	for _, channel := range removed {
		old[channel] = struct{}{}
	}
	for i := range list {
		old[list[i].Channel] = struct{}{}
	}
	in.entries = slices.DeleteFunc(in.entries, func(e InboxEntry) bool { return old.has(e.Channel) })
	for i := range list {
		in.entries = append(in.entries, list[i].parsed())
	}
	slices.SortFunc(in.entries, InboxEntry.compare)
}

// request repeats a request for as long as the gateway asks to try again later.
func (in *inbox) request(ctx context.Context, r listRequest) (body, error) {
	for {
		b, err := in.c.list(ctx, "inbox", r)
		refused, ok := errors.AsType[*Error](err)
		if !ok || !refused.temporary() {
			return b, err
		}
		select {
		case <-time.After(max(refused.RetryAfter, inboxRetry)):
		case <-in.c.done:
			return b, in.c.Err()
		case <-ctx.Done():
			return b, context.Cause(ctx)
		}
	}
}
