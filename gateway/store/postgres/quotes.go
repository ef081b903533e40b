package postgres

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
)

// originalsSQL looks up the IDs $1 in the channel $2 one at a time, so that it unpacks no payload
// after those that fill $3 bytes. Each ID that it has looked up gets a row.
func originalsSQL() string {
	return `WITH RECURSIVE walk (n, used, found) AS (
		SELECT 0, 0::bigint, NULL::starling.messages
		UNION ALL
		SELECT p.n + 1, p.used + coalesce(octet_length((x.m).payload::text), 0), x.m FROM walk p LEFT JOIN LATERAL (
			SELECT m FROM starling.messages m
			WHERE m.mid = ` + rowID("($1::text[])[p.n + 1]") + ` AND (m.channel = $2) IS true LIMIT 1
		) x ON true WHERE p.n < cardinality($1) AND p.used < $3::bigint
	) SELECT ` + previewColumns + `, m.payload, coalesce(m.about, ''), m.payload IS NULL
	FROM walk, LATERAL (SELECT (found).*) m WHERE n > 0`
}

// Originals returns the row of each ID in a channel, in order and in one round trip. For a copy,
// that is the original, and for an unknown ID, a message without MID. The list ends early with the
// payload that reaches a number of bytes. after is that of [Tail].
func (db *DB) Originals(
	ctx context.Context, channel string, mids []string, bytes int, after Token,
) ([]message.Message, error) {
	return share(ctx, db, "reading quoted messages", func(list *[]message.Message) read {
		r := row{m: message.Message{Channel: channel}}
		into := append(r.intoPreview(), &r.m.About, &r.deleted)
		find := statement{db.texts.originals, []any{mids, channel, bytes}, into, func() {
			*list = append(*list, r.message())
		}}
		return read{statements: []statement{find}, rows: len(mids), after: after}
	})
}
