package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"
)

// An InboxEntry is a channel to which the member belongs.
type InboxEntry struct {
	Channel string
	Unread  Unread
	// Last is the last message, or nil.
	Last *Message
	// Time is that of the last message, or when the member was added if that is later.
	Time time.Time
	// Data is the JSON that the backend has stored with the membership, or empty.
	Data string
	// Room is the JSON that the backend has stored for the room and all its members, or empty.
	Room string
	// Muted reports whether the room is muted: see [Client.Mute].
	Muted bool
	// MarkedUnread does not change Unread: see [Client.MarkUnread].
	MarkedUnread bool
	// Mentions is the number of unread mentions, up to 100, also in threads. It requires
	// [FeatureMentions].
	Mentions int

	// threads are joined by threadSeparator, so that entries can be compared with ==.
	threads string
}

// threadSeparator is in no message id, because the database could not store it.
const threadSeparator = "\x00"

// Threads returns the id of each message whose thread has some of the unread mentions.
func (e InboxEntry) Threads() []string {
	if e.threads == "" {
		return nil
	}
	return strings.Split(e.threads, threadSeparator)
}

func (e InboxEntry) compare(other InboxEntry) int {
	return cmp.Or(other.Time.Compare(e.Time), cmp.Compare(e.Channel, other.Channel))
}

// An inboxEntry is an [InboxEntry] in a frame.
type inboxEntry struct {
	Channel      string          `json:"channel"`
	Unread       int             `json:"unread"`
	Read         string          `json:"read"`
	Last         *frame          `json:"last"`
	TS           int64           `json:"ts"`
	Data         json.RawMessage `json:"data"`
	Room         json.RawMessage `json:"room"`
	Muted        bool            `json:"muted"`
	MarkedUnread bool            `json:"markedUnread"`
	// Mentions is nil in a room without them.
	Mentions *int     `json:"mentions"`
	Threads  []string `json:"threads"`
}

func (e *inboxEntry) parsed() InboxEntry {
	entry := InboxEntry{
		Channel: e.Channel, Unread: Unread{e.Unread, e.Read}, Time: time.UnixMilli(e.TS),
		Data: string(e.Data), Room: string(e.Room), Muted: e.Muted, MarkedUnread: e.MarkedUnread,
		threads: strings.Join(e.Threads, threadSeparator),
	}
	if e.Mentions != nil {
		entry.Mentions = *e.Mentions
	}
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
// time. The entries of joined channels rarely need one. It goes on after reconnects and while the
// database is away. After a token for another member, it first yields no entries. The last pair has
// the error of ctx, of the client, or of a request that no retry can fix.
//
//	for entries, err := range c.Inbox(ctx, 50) { … }
func (c *Client) Inbox(ctx context.Context, limit int) iter.Seq2[[]InboxEntry, error] {
	return func(yield func([]InboxEntry, error) bool) {
		in := c.newInbox(cmp.Or(max(0, limit), maxMemberships))
		err := in.run(ctx, func() bool { return yield(slices.Clone(in.entries), nil) })
		if err != nil {
			yield(nil, fmt.Errorf("reading the inbox: %w", err))
		}
	}
}

// An inbox is a running [Client.Inbox], [Client.TotalUnread] or [Client.TotalMentions].
type inbox struct {
	c     *Client
	limit int
	// entries are in order, and more is set if others follow.
	entries []InboxEntry
	more    bool
	// total is only known if wantsTotal is set. isCounted means that it has needed a request.
	total                 total
	wantsTotal, isCounted bool

	// stale has the channels to request again, unless allStale is set. outdated means that entries
	// may be those of the previous member. Client.mu protects them, and the following fields.
	stale    []string
	allStale bool
	outdated bool
	// totalStale is set if the total is wanted, and the gateway may have another.
	totalStale bool
	// rooms has the entries that events keep up to date, and changed those that they have changed.
	// missed has the channels with events that the current request may lack.
	rooms   map[string]*openRoom
	changed map[string]InboxEntry
	missed  names
	// tails are those of joined channels whose answers have crossed events. latest is the latest time
	// of any frame, in Unix milliseconds.
	tails  map[string]*openRoom
	latest int64
	wake   chan struct{}
}

func (c *Client) newInbox(limit int) *inbox {
	return &inbox{
		c: c, limit: limit, wake: make(chan struct{}, 1),
		rooms: map[string]*openRoom{}, changed: map[string]InboxEntry{}, missed: names{}, tails: map[string]*openRoom{},
	}
}

// run calls show whenever the inbox may have changed, until that returns false.
func (in *inbox) run(ctx context.Context, show func() bool) error {
	c := in.c
	c.mu.Lock()
	c.inboxes = append(c.inboxes, in)
	in.invalidate(nil)
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.inboxes = without(c.inboxes, in)
	}()
	for hasShown := false; ; {
		err := in.update(ctx)
		if err == nil && in.wantsTotal {
			err = in.count(ctx)
		}
		if err != nil && !errors.Is(err, ErrMemberChanged) {
			return err
		}
		c.mu.Lock()
		outdated := in.outdated
		in.outdated = false
		if outdated {
			in.entries, in.total, in.totalStale = nil, total{}, in.wantsTotal
		}
		c.mu.Unlock()
		if outdated && !hasShown {
			continue
		}
		hasShown = true
		if !show() {
			return nil
		}
	}
}

func (c *Client) handleInbox(cn *conn, f *frame) {
	var event struct {
		Channels []string         `json:"channels"`
		Since    map[string]int64 `json:"since"`
	}
	_ = json.Unmarshal(f.Payload, &event) // else, all entries are requested again
	for _, in := range c.inboxes {
		stale := slices.DeleteFunc(slices.Clone(event.Channels), func(channel string) bool {
			return in.applyTail(cn, channel, event.Since[channel])
		})
		if len(stale) > 0 || len(event.Channels) == 0 {
			in.invalidate(stale)
		} else if in.wantsTotal {
			in.totalStale = true
			signal(in.wake)
		}
	}
}

// applyTail gives an entry the changes that a connection has delivered since a time. It returns
// false if the entry needs a request.
func (in *inbox) applyTail(cn *conn, channel string, since int64) bool {
	room, tail, ch := in.rooms[channel], in.tails[channel], in.c.channels[channel]
	delete(in.tails, channel)
	if ch == nil || cn != in.c.newest() {
		return false
	}
	switch s := ch.subscription(cn); {
	case s == nil || !s.joined || s.joinedAt >= since:
		return false
	case room != nil && room.at < since:
		return true
	case tail == nil:
		tail = newTail(channel, cn.member, in.latest)
	case tail.isAnswered && tail.at < since && tail.isKnown():
		in.rooms[channel], in.changed[channel] = tail, tail.entry()
		signal(in.wake)
		return true
	}
	in.tails[channel] = tail
	return false
}

// follow applies a frame of the newest connection. The caller holds the lock.
func (in *inbox) follow(f *frame) {
	in.latest = max(in.latest, f.TS)
	channel := changedBy(f)
	if channel == "" {
		return
	}
	if tail := in.tails[channel]; tail != nil && !tail.apply(f) {
		delete(in.tails, channel)
	}
	if room := in.rooms[channel]; room != nil && room.apply(f) && room.isKnown() {
		in.changed[channel] = room.entry()
		signal(in.wake)
		return
	}
	// If the entry has changed, the gateway will name it.
	delete(in.rooms, channel)
	in.missed[channel] = struct{}{}
}

// invalidate makes the inbox request some entries again, or all if there are no channels. The
// caller holds the lock.
func (in *inbox) invalidate(channels []string) {
	in.totalStale = in.wantsTotal
	in.stale = slices.Compact(slices.Sorted(slices.Values(append(in.stale, channels...))))
	if in.allStale = in.allStale || len(channels) == 0 || len(in.stale) > maxInboxPage; in.allStale {
		in.stale = nil
		clear(in.rooms)
		clear(in.tails)
	}
	signal(in.wake)
}

// update waits until entries or the total have changed, and requests the entries that are stale.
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
		if in.outdated {
			signal(in.wake)
			in.c.mu.Unlock()
			return ErrMemberChanged
		}
		stale, all, changed := in.stale, in.allStale, slices.Collect(maps.Values(in.changed))
		totalStale := in.totalStale
		in.stale, in.allStale = nil, false
		clear(in.changed)
		in.c.mu.Unlock()
		switch {
		case all:
			return in.load(ctx)
		case len(stale) > 0:
			in.forget(stale)
			list, _, err := in.request(ctx, listRequest{Channels: stale})
			if err != nil {
				return err
			}
			changed = slices.DeleteFunc(changed, func(e InboxEntry) bool { return slices.Contains(stale, e.Channel) })
			return in.replace(ctx, append(changed, list...), stale)
		case len(changed) > 0:
			return in.replace(ctx, changed, nil)
		case totalStale:
			return nil
		}
	}
}

// forget stops following some channels until they are requested, or all if there are none.
func (in *inbox) forget(channels []string) {
	in.c.mu.Lock()
	defer in.c.mu.Unlock()
	if channels == nil {
		clear(in.rooms)
		clear(in.changed)
		clear(in.tails)
	}
	for _, channel := range channels {
		delete(in.rooms, channel)
		delete(in.changed, channel)
		if tail := in.tails[channel]; tail != nil {
			tail.isAnswered = false
		}
	}
	clear(in.missed)
}

// load requests all entries. Those that move between two pages are named by an event.
func (in *inbox) load(ctx context.Context) error {
	in.entries, in.more = nil, true
	in.forget(nil)
	for cursor := ""; in.more && len(in.entries) < in.limit; {
		list, next, err := in.request(ctx, listRequest{Cursor: cursor, Limit: min(maxInboxPage, in.limit-len(in.entries))})
		if err != nil {
			return err
		}
		in.merge(list, nil)
		cursor, in.more = next, next != ""
	}
	return nil
}

// replace is like merge, but requests all entries if that leaves room for unknown ones.
func (in *inbox) replace(ctx context.Context, list []InboxEntry, removed []string) error {
	var last InboxEntry
	if in.more {
		last = in.entries[len(in.entries)-1]
	}
	in.merge(list, removed)
	if in.more && (len(in.entries) < in.limit || in.entries[in.limit-1].compare(last) > 0) {
		return in.load(ctx)
	}
	if len(in.entries) > in.limit {
		in.entries, in.more = in.entries[:in.limit], true
	}
	return nil
}

// merge removes the entries of some channels, and adds or replaces others.
func (in *inbox) merge(list []InboxEntry, removed []string) {
	old := make(names, len(list))
	for _, channel := range removed {
		old[channel] = struct{}{}
	}
	for i := range list {
		old[list[i].Channel] = struct{}{}
	}
	in.entries = slices.DeleteFunc(in.entries, func(e InboxEntry) bool { return old.has(e.Channel) })
	in.entries = append(in.entries, list...)
	slices.SortFunc(in.entries, InboxEntry.compare)
}

func (in *inbox) request(ctx context.Context, r listRequest) (list []InboxEntry, next string, _ error) {
	b, err := in.ask(ctx, r)
	return in.answered(b.Channels), b.Next, err
}

// ask repeats a request for as long as the gateway asks to try again later.
func (in *inbox) ask(ctx context.Context, r listRequest) (body, error) {
	for {
		b, err := in.c.list(ctx, "inbox", r)
		refused, ok := errors.AsType[*Error](err)
		if !ok || !refused.temporary() {
			return b, err
		}
		select {
		case <-time.After(max(refused.RetryAfter, inboxRetry)):
		case <-in.c.done:
			return body{}, in.c.Err()
		case <-ctx.Done():
			return body{}, context.Cause(ctx)
		}
		in.c.mu.Lock()
		outdated := in.outdated
		in.c.mu.Unlock()
		if outdated {
			return body{}, ErrMemberChanged
		}
	}
}

// answered parses the entries of an answer, and follows their channels from now on.
func (in *inbox) answered(entries []inboxEntry) (list []InboxEntry) {
	in.c.mu.Lock()
	defer in.c.mu.Unlock()
	cn := in.c.newest()
	for i := range entries {
		e, mentions := entries[i].parsed(), countOf(&entries[i])
		if tail := in.tails[e.Channel]; tail != nil {
			tail.learn(e, mentions)
		}
		if room := in.rooms[e.Channel]; room != nil { // a later page may lack what an event has brought
			e = room.entry()
		} else if cn != nil && !in.allStale && !in.missed.has(e.Channel) {
			in.rooms[e.Channel] = &openRoom{
				base: e, mentions: mentions, read: e.Unread.Read, member: cn.member, at: cn.answeredAt,
			}
		}
		list = append(list, e)
	}
	return list
}
