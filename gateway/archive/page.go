package archive

import (
	"cmp"
	"context"
	"fmt"

	"github.com/starling-realtime/starling/gateway/message"
)

// A Query selects a page of a channel's messages.
type Query struct {
	Channel string
	// From is the position at which the page begins, without the message there. If FromMID is set,
	// that message's position is used. If both are zero, the page begins at the channel's end.
	From    message.Position
	FromMID string
	// Limit is the maximum number of messages. The page also ends with the message that reaches Bytes.
	// If either is 0 or less, the page only says whether there are more.
	Limit, Bytes int
	// Deleted includes deleted messages.
	Deleted bool
}

// A Page is a part of a channel.
type Page struct {
	// Messages are newest first.
	Messages []message.Message
	// More reports whether others follow.
	More bool
}

// earlier steps from message to message, so that it only unpacks the payloads that it returns. Its
// last row does not fit, and only shows that there are more.
//
// The channel is part of the order and a range. If it was only compared with =, PostgreSQL could
// choose the index on the time, and read other channels' messages.
const earlier = `WITH RECURSIVE page AS (
		SELECT $2::timestamptz(3) AS at, $3::bigint AS boot, $4::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $5 AND used < $6 THEN m.payload::text END, p.n + 1, used, p.n < $5 AND used < $6
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (
			SELECT * FROM starling.messages
			WHERE (channel, at, boot, %[1]s) < ($1, p.at, p.boot, p.number) AND channel >= $1 AND %[2]s
			ORDER BY channel DESC, at DESC, boot DESC, %[1]s DESC LIMIT 1
		) m WHERE p.fits
	) SELECT ` + columns + `, payload, fits FROM page m WHERE n > 0`

// Page returns a part of a channel. It is as fast for old messages as for new ones. If
// [Query.FromMID] is not stored, the error is [ErrUnknown].
func (a *Archive) Page(ctx context.Context, q Query) (Page, error) {
	sql := fmt.Sprintf(earlier, "number + 0", "payload IS NOT NULL")
	if q.Deleted {
		sql = fmt.Sprintf(earlier, "number", "true")
	}
	var p Page
	err := a.readers.use(ctx, "reading a page", func(c *conn) error {
		from := cmp.Or(q.From, message.Position{At: never})
		if q.FromMID != "" {
			if err := c.find(ctx, "at, boot, number", q.Channel, q.FromMID, intoPosition(&from)); err != nil {
				return err
			}
		}
		var (
			r    row
			fits bool
		)
		args := []any{q.Channel, millis(from.At), boot(from.Boot), int64(from.Number), q.Limit, q.Bytes}
		return c.query(ctx, sql, args, r.into(&fits), func() {
			if p.More = !fits; fits {
				p.Messages = append(p.Messages, r.message())
			}
		})
	})
	return p, err
}

// Find returns a message of a channel, also if it was deleted. If it is not stored, the error is
// [ErrUnknown].
func (a *Archive) Find(ctx context.Context, channel, mid string) (message.Message, error) {
	var r row
	err := a.readers.use(ctx, "reading a message", func(c *conn) error {
		return c.find(ctx, columns+", payload", channel, mid, r.into())
	})
	return r.message(), err
}

func (c *conn) find(ctx context.Context, columns, channel, mid string, into []any) error {
	// With IS true, only the primary key is used.
	sql := `SELECT ` + columns + ` FROM starling.messages m WHERE mid = $1 AND (channel = $2) IS true`
	found := false
	err := c.query(ctx, sql, []any{mid, channel}, into, func() { found = true })
	if err == nil && !found {
		return failf(ErrUnknown, "message %q is not stored in channel %q", mid, channel)
	}
	return err
}
