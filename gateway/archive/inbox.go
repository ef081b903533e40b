package archive

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
)

// maxRooms limits the channels that are read for a member. Only rows that were inserted without
// starling.add_member can reach it.
const maxRooms = 10_000

// ChannelsOf returns the channels to which each member belongs, in order.
func (a *Archive) ChannelsOf(ctx context.Context, members []string) (channels [][]string, err error) {
	const find = `SELECT ARRAY(SELECT channel FROM starling.memberships s WHERE s.member = ANY (ARRAY[wanted.member])
			ORDER BY s.member, s.channel LIMIT $2)
		FROM unnest($1::text[]) wanted (member)`
	var list []string
	err = a.inbox.use(ctx, "reading a member's channels", func(c *conn) error {
		return c.query(ctx, find, []any{members, maxRooms}, []any{&list}, func() { channels = append(channels, list) })
	})
	return channels, err
}

// An InboxQuery selects memberships of a member, highest [Entry.At] first, and then by channel.
type InboxQuery struct {
	Member   string
	Channels []string
	// AfterAt and AfterChannel are those of the entry before the first one. Optional.
	AfterAt      int64
	AfterChannel string
	// Limit is the maximum number of entries. Once their messages have Bytes, the others lack the
	// payload.
	Limit, Bytes int
}

// An Entry is a membership with the state of its channel.
type Entry struct {
	// Read has the member and the channel. Its MID is empty if the member has read nothing.
	Read Read
	// At is the time of the last message, or of the membership if that is later, in Unix milliseconds.
	At int64
	// Last is the newest undeleted message that is not about another one, if it is among the latest
	// 1,000 undeleted ones. Otherwise, its MID is empty.
	Last message.Message
}

// previewColumns are those of an undeleted message m, which may be missing, except its payload.
const previewColumns = `m.at, m.boot, coalesce(m.number, 0), coalesce(m.mid, ''), coalesce(m.type, ''),
	coalesce(m.sender, ''), coalesce(m.info::text, ''), coalesce(m.rev, 0)`

// intoPreview returns where to scan [previewColumns] and the payload.
func intoPreview(m *message.Message) []any {
	return append(intoPosition(&m.Position), &m.MID, &m.Type, &m.From, &m.Info, &m.Change.Rev, (*[]byte)(&m.Payload))
}

// preview completes a message that was scanned with [intoPreview].
func preview(m message.Message, channel string) message.Message {
	if m.Channel = channel; m.Change.Rev > 0 {
		m.Change.Kind = message.Edit
	}
	return m
}

// Inbox returns entries of a member's inbox. It looks at the last message of each given channel.
func (a *Archive) Inbox(ctx context.Context, q InboxQuery) (list []Entry, err error) {
	// For the condition on the channel, see [Archive.Count].
	const inbox = `SELECT ` + readColumns + `, m.channel, m.ts, ` + previewColumns + `,
			CASE WHEN sum(pg_column_size(m.payload)) OVER (ROWS UNBOUNDED PRECEDING) - pg_column_size(m.payload) < $6
				THEN m.payload END
		FROM (
			SELECT s.member, s.channel, greatest(s.since, m.at) AS ts, m.* FROM starling.memberships s LEFT JOIN LATERAL (
				SELECT at, boot, number, mid, type, sender, info, rev, payload FROM (
					SELECT * FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.payload IS NOT NULL
					ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number + 0 DESC LIMIT $7
				) m WHERE about IS NULL LIMIT 1
			) m ON true
			WHERE s.member = $1 AND s.channel = ANY ($2::text[])
				AND (greatest(s.since, m.at), $4::text) < ($3::timestamptz, s.channel)
			ORDER BY ts DESC, s.channel LIMIT $5
		) m LEFT JOIN LATERAL (
			SELECT * FROM starling.reads r WHERE r.member = m.member AND r.channel = m.channel LIMIT 1
		) r ON true`
	if q.AfterChannel == "" {
		q.AfterAt = never
	}
	e := Entry{Read: Read{Member: q.Member}}
	args := []any{q.Member, q.Channels, millis(q.AfterAt), q.AfterChannel, q.Limit, q.Bytes, countScan}
	into := append(append(e.Read.into(), &e.Read.Channel, (*millis)(&e.At)), intoPreview(&e.Last)...)
	err = a.inbox.use(ctx, "reading an inbox", func(c *conn) error {
		return c.query(ctx, inbox, args, into, func() {
			list = append(list, Entry{e.Read, e.At, preview(e.Last, e.Read.Channel)})
		})
	})
	return list, err
}
