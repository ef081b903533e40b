package client

import (
	"context"
	"encoding/json"
	"fmt"
	"time"
)

// A Membership is a member that belongs to a channel.
type Membership struct {
	Member string
	// Read is the id of the last message that the member has read, and Time is that message's. They
	// are zero if the member has read nothing, or if the channel does not share read positions.
	Read string
	Time time.Time
	// Role is "member", unless the backend has set another. It is empty in a [Seen].
	Role string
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

// MembershipsChanged reports that members were added or removed, or have another role: call
// [Channel.Memberships] again. It comes at most once a second, and is not repeated after a
// reconnect.
type MembershipsChanged struct {
	Channel string
}

// ChannelName implements [Event].
func (e MembershipsChanged) ChannelName() string { return e.Channel }

func (e MembershipsChanged) size() int { return eventBytes + len(e.Channel) }

// A membership is a [Membership] or a [Seen] in a frame.
type membership struct {
	Channel string `json:"channel"`
	Member  string `json:"member"`
	Role    string `json:"role"`
	Read    string `json:"read"`
	At      int64  `json:"at"`
}

func (m membership) parsed() Membership {
	if m.Read == "" {
		return Membership{Member: m.Member, Role: m.Role}
	}
	return Membership{Member: m.Member, Role: m.Role, Read: m.Read, Time: time.UnixMilli(m.At)}
}

// A listRequest is the payload of a request for a list.
type listRequest struct {
	Channel  string   `json:"channel,omitempty"`
	Channels []string `json:"channels,omitzero"`
	Cursor   string   `json:"cursor,omitempty"`
	Limit    int      `json:"limit,omitempty"`
	Total    bool     `json:"total,omitempty"`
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

// Mute mutes a room on all devices of the member, or ends that. A muted room causes no notices, and
// does not count for [Client.TotalUnread]. The client need not have joined it. Without a
// connection, it waits for one. Without a membership, the [*Error] has [CodeNotFound].
func (c *Client) Mute(ctx context.Context, channel string, muted bool) error {
	return c.updateMembership(ctx, channel, "muted", muted)
}

// Hide takes a room out of the inbox until its next message, or shows it again. Otherwise it is
// like [Client.Mute].
func (c *Client) Hide(ctx context.Context, channel string, hidden bool) error {
	return c.updateMembership(ctx, channel, "hidden", hidden)
}

// MarkUnread marks a room as unread, or ends that. Until the member's next read, the room counts as
// at least one for [Client.TotalUnread]. Otherwise it is like [Client.Mute].
func (c *Client) MarkUnread(ctx context.Context, channel string, marked bool) error {
	return c.updateMembership(ctx, channel, "markedUnread", marked)
}

func (c *Client) updateMembership(ctx context.Context, channel, field string, value bool) error {
	payload := fmt.Appendf(nil, `{"channel":%s,%q:%t}`, quote(channel), field, value)
	if _, err := c.query(ctx, "membership", payload); err != nil {
		return fmt.Errorf("changing whether %q is %s: %w", channel, field, err)
	}
	return nil
}

func (c *Client) handleSeen(cn *conn, f *frame) {
	var m membership
	if json.Unmarshal(f.Payload, &m) != nil {
		c.stats.BadFrames++
		return
	}
	ch := c.channels[m.Channel]
	if ch != nil && ch.subscription(cn) != nil && !c.isDuplicate(cn, ch.changeSeed, f.Type+" "+m.Member+" "+m.Read) {
		ch.emit(Seen{m.Channel, m.parsed()})
	}
}
