package postgres

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// maxRooms limits the channels that are read for a member. Only rows that were inserted without
// starling.add_member can reach it.
const maxRooms = 10_000

const channelsSQL = `SELECT ARRAY(SELECT channel FROM starling.memberships s WHERE s.member = ANY (ARRAY[wanted.member])
		ORDER BY s.member, s.channel LIMIT $2)
	FROM unnest($1::text[]) wanted (member)`

// ChannelsOf returns the channels to which each member belongs, in order.
func (db *DB) ChannelsOf(ctx context.Context, members []string) (channels [][]string, err error) {
	var list []string
	err = db.inbox.use(ctx, "reading a member's channels", func(c *conn) error {
		return c.query(ctx, channelsSQL, []any{members, maxRooms}, []any{&list}, func() { channels = append(channels, list) })
	})
	return channels, err
}

// A Rank is a membership's place in an inbox: see [Entry.At].
type Rank struct {
	Channel string
	At      int64
}

const ranksSQL = `SELECT s.channel, greatest(s.since, (
		SELECT m.at FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND ` + newestMain + ` LIMIT 1
	)) FROM starling.memberships s WHERE s.member = ANY (ARRAY[$1]) ORDER BY s.member, s.channel LIMIT $2`

// Ranks returns the rank of each of a member's channels, in any order.
func (db *DB) Ranks(ctx context.Context, member string) (list []Rank, err error) {
	var r Rank
	err = db.inbox.use(ctx, "sorting an inbox", func(c *conn) error {
		into := []any{&r.Channel, (*millis)(&r.At)}
		return c.query(ctx, ranksSQL, []any{member, maxRooms}, into, func() { list = append(list, r) })
	})
	return list, err
}

// An InboxQuery selects memberships of a member, highest [Entry.At] first, and then by channel.
type InboxQuery struct {
	Member   string
	Channels []string
	// AfterAt and AfterChannel come from the last entry of the previous page. Optional.
	AfterAt      int64
	AfterChannel string
	// Limit is the maximum number of entries.
	Limit int
}

// An Entry is a membership with the state of its channel.
type Entry struct {
	// Read has the member and the channel. Its MID is empty if the member has read nothing.
	Read Read
	// At is the time of the last message, or of the membership if that is later, in Unix milliseconds.
	At int64
	// Last is the newest undeleted message that is not about another one. Its MID is empty if there is
	// none.
	Last message.Message
	// Counted has the number of messages after the read position.
	Counted
}

// previewColumns are those of an undeleted message m, which may be missing, except its payload.
const previewColumns = `m.at, m.boot, coalesce(m.number, 0), coalesce(m.mid, ''), coalesce(m.type, ''),
	coalesce(m.sender, ''), coalesce(m.info::text, ''), coalesce(m.rev, 0), m.extra`

// intoPreview returns where to scan [previewColumns] and the payload.
func (r *row) intoPreview() []any {
	m := &r.m
	return append(intoPosition(&m.Position), &m.MID, &m.Type, &m.From, &m.Info, &m.Change.Rev, &r.extra,
		(*[]byte)(&m.Payload))
}

const inboxesSQL = `SELECT q.n, ` + readColumns + `, m.channel, m.ts, ` + previewColumns + `,
		CASE WHEN fits THEN payload END, counted, scanned
	FROM unnest($1::text[], $2::int[], $3::int[], $4::timestamptz[], $5::text[], $6::int[]) WITH ORDINALITY
		q (member, first, last, at, channel, most, n), LATERAL (
		SELECT *, sum(pg_column_size(payload)) OVER (ROWS UNBOUNDED PRECEDING) - pg_column_size(payload) < $8 AS fits FROM (
			SELECT s.channel, greatest(s.since, m.at) AS ts, m.*
			FROM unnest(($7::text[])[q.first:q.last]) c (channel), LATERAL (
				SELECT channel, since FROM starling.memberships s WHERE s.member = q.member AND s.channel = c.channel LIMIT 1
			) s LEFT JOIN LATERAL (
				SELECT at, boot, number, mid, type, sender, info, rev, extra, payload FROM starling.messages m
				WHERE m.channel = ANY (ARRAY[s.channel]) AND ` + newestMain + ` LIMIT 1
			) m ON true
			WHERE (greatest(s.since, m.at), q.channel) < (q.at, s.channel)
			ORDER BY ts DESC, s.channel LIMIT q.most
		) m
	) m LEFT JOIN LATERAL (
		SELECT * FROM starling.reads r WHERE r.member = q.member AND r.channel = m.channel LIMIT 1
	) r ON true, LATERAL (
		SELECT c.counted, c.scanned FROM (VALUES (
			m.channel, coalesce(r.at, '-infinity'), r.boot, r.number,
			CASE WHEN r.mid IS DISTINCT FROM m.mid THEN m.at END, m.boot, m.number + 1, $9::bigint, q.member
		)) r (channel, at, boot, number, until, until_boot, until_number, most, member), LATERAL (` + countRange + `) c
	) c`

// Inboxes returns the entries for each query. It looks at the last message of each given channel.
// With 65536 for bytes, each query gets payloads until they add up to 64 KiB, and its other entries
// have none. With 100 for most, unread counts stop at 100.
func (db *DB) Inboxes(ctx context.Context, queries []InboxQuery, bytes, most int) (found [][]Entry, err error) {
	var (
		members, afterChannels, channels []string
		first, last, limits              []int
		afterAt                          []millis
	)
	for _, q := range queries {
		if q.AfterChannel == "" {
			q.AfterAt = never
		}
		members = append(members, q.Member)
		limits = append(limits, q.Limit)
		afterAt = append(afterAt, millis(q.AfterAt))
		afterChannels = append(afterChannels, q.AfterChannel)
		first = append(first, len(channels)+1) // SQL arrays begin at 1
		channels = append(channels, q.Channels...)
		last = append(last, len(channels))
	}
	found = make([][]Entry, len(queries))
	if len(channels) == 0 {
		return found, nil
	}
	var (
		e       Entry
		preview row
		n       int
	)
	args := []any{members, first, last, afterAt, afterChannels, limits, channels, bytes, most}
	into := slices.Concat([]any{&n}, e.Read.into(), []any{&e.Read.Channel, (*millis)(&e.At)}, preview.intoPreview(),
		[]any{&e.Unread, &e.Scanned})
	err = db.inbox.use(ctx, "reading inboxes", func(c *conn) error {
		return c.query(ctx, inboxesSQL, args, into, func() {
			e.Read.Member, preview.m.Channel = members[n-1], e.Read.Channel
			found[n-1] = append(found[n-1], Entry{e.Read, e.At, preview.message(), e.Counted})
		})
	})
	return found, err
}
