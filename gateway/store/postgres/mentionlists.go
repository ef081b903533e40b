package postgres

import (
	"cmp"
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
)

// countMentionsSQL takes the arguments of [totalsSQL]. For each query, it returns the index of the
// channel and the thread of each unread mention. Its first step leaves out most channels.
func countMentionsSQL() string {
	return `SELECT coalesce(channels, '{}'), coalesce(threads, '{}')
	FROM ` + totalQueries + `, LATERAL (
		SELECT array_agg(n - 1) AS channels, array_agg(about) AS threads FROM (
			SELECT c.n, unread.about FROM ` + channelsOfTotal + `, LATERAL (
				SELECT member, channel FROM starling.mentions x
				WHERE x.member = q.member AND x.channel = c.channel AND NOT x.is_read ORDER BY x.since LIMIT 1
			) x, LATERAL (
				SELECT member, channel, since, muted FROM starling.memberships s
				WHERE s.member = x.member AND s.channel = x.channel AND NOT ` + isHidden + ` LIMIT 1
			) s, LATERAL (
				SELECT c.at, c.boot, c.number UNION ALL SELECT at, boot, number FROM (` + readOfMembership + `) r
				ORDER BY at DESC, boot DESC, number DESC LIMIT 1
			) r, LATERAL (
				SELECT x.about FROM ` + mayBeUnread + `
				WHERE (x.about = '' OR NOT ` + isReadInThread + `) AND ` + hasMessage + ` LIMIT @per_channel
			) unread LIMIT q.most
		) found
	) found`
}

// MentionTotals is like [DB.Totals] for unread mentions, which also count in muted channels.
func (db *DB) MentionTotals(ctx context.Context, queries []TotalQuery, most int) (totals [][]int, err error) {
	var total []int
	err = db.totals.use(ctx, "adding up mentions", func(c *conn) error {
		return c.query(ctx, countMentionsSQL(), totalArgs(queries, most), []any{&total, nil}, func() {
			totals = append(totals, slices.Clone(total))
		})
	})
	return totals, err
}

// UnreadMentions returns a list for each read position, with the thread of each unread mention in
// its channel, or "" for one outside threads. Each list has up to most entries.
func (db *DB) UnreadMentions(ctx context.Context, reads []Read, most int) (lists [][]string, err error) {
	queries := make([]TotalQuery, len(reads))
	for i, r := range reads {
		queries[i] = TotalQuery{Member: r.Member, Reads: reads[i : i+1], Limit: most}
	}
	var threads []string
	err = db.inbox.use(ctx, "counting mentions", func(c *conn) error {
		return c.query(ctx, countMentionsSQL(), totalArgs(queries, most), []any{nil, &threads}, func() {
			lists = append(lists, slices.Clone(threads))
		})
	})
	return lists, err
}

// A Mention is a hint that a message names a member.
type Mention struct {
	message.Position
	Channel, MID, About string
	// Role is the member's role in the channel. It is empty if the mention does not count, as after a
	// deletion or a removal.
	Role     string
	IsUnread bool
}

const listMentionsSQL = `WITH page AS (
		SELECT x AS mention, channel, member, since FROM starling.mentions x
		WHERE (x.member, x.at, x.boot, x.number) < (@member::text, @at::timestamptz, @boot::bigint, @number::bigint)
			AND x.member >= @member
		ORDER BY x.member DESC, x.at DESC, x.boot DESC, x.number DESC LIMIT @limit
	), rooms AS (
		SELECT channel, member, since, array_agg(mention) AS mentions FROM page GROUP BY channel, member, since
	) SELECT x.at, x.boot, x.number, x.channel, x.mid, x.about, coalesce(counted.role, ''), counted.is_unread IS true
	FROM rooms room
	LEFT JOIN LATERAL (` + roomOfMentions + `) s ON true
	LEFT JOIN LATERAL (` + readOfMembership + `) r ON true
	CROSS JOIN unnest(room.mentions) x
	LEFT JOIN LATERAL (
		SELECT s.role, NOT s.is_hidden AND ` + isUnreadMention + ` AS is_unread
		WHERE s.role IS NOT NULL AND (x.is_direct OR NOT (s.muted OR s.is_hidden)) AND ` + hasMessage + ` LIMIT 1
	) counted ON true
	ORDER BY x.at DESC, x.boot DESC, x.number DESC`

// Mentions returns up to limit of a member's mentions before a position, newest first, including
// those that don't count. A zero position selects the newest ones.
func (db *DB) Mentions(ctx context.Context, member string, before message.Position, limit int) ([]Mention, error) {
	before = cmp.Or(before, message.Position{At: never})
	args := []any{named{
		"member": member, "at": millis(before.At), "boot": boot(before.Boot), "number": int64(before.Number), "limit": limit,
	}}
	return share(ctx, db, "listing mentions", func(list *[]Mention) read {
		var m Mention
		into := append(intoPosition(&m.Position), &m.Channel, &m.MID, &m.About, &m.Role, &m.IsUnread)
		mentions := statement{listMentionsSQL, args, into, func() { *list = append(*list, m) }}
		return read{statements: []statement{mentions}, rows: limit}
	})
}
