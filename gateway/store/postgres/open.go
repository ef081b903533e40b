package postgres

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
)

// OpenRows returns up to limit messages whose row is still open, oldest first. A write lists each
// open message in the table openings, and OpenRows removes those that have ended from it.
func (db *DB) OpenRows(ctx context.Context, limit int) (list []message.Message, err error) {
	const find = `WITH ended AS (
			DELETE FROM starling.openings o
			WHERE (SELECT rev = 0 AND payload IS NOT NULL FROM starling.messages m WHERE m.mid = o.mid) IS NOT true
		)
		SELECT ` + columns + `, payload FROM starling.messages m
		WHERE mid = ANY (ARRAY(SELECT mid FROM starling.openings)) AND (rev = 0 AND payload IS NOT NULL) IS true
		ORDER BY at + interval '0' LIMIT $1`
	var r row
	err = db.chores.use(ctx, "reading open messages", func(c *conn) error {
		return db.strides.openings.Take(ctx, limit, func(limit int) (int, error) {
			return limit, c.query(ctx, find, []any{limit}, r.into(), func() { list = append(list, r.message()) })
		})
	})
	return list, err
}

// Changed returns the rows of those messages that were edited or deleted. The keys are the given
// IDs, even if one is that of a copy, whose row has another ID.
func (db *DB) Changed(ctx context.Context, mids []string) (map[string]message.Message, error) {
	find := `SELECT ` + columns + `, payload, asked FROM unnest($1::text[]) asked, LATERAL (
			SELECT * FROM starling.messages WHERE mid = ` + rowID("asked") + ` LIMIT 1
		) m WHERE rev > 0 OR payload IS NULL`
	var (
		r     row
		asked string
	)
	rows := make(map[string]message.Message)
	err := db.readers.use(ctx, "reading the ends of open messages", func(c *conn) error {
		return c.query(ctx, find, []any{mids}, r.into(&asked), func() { rows[asked] = r.message() })
	})
	return rows, err
}

// turnRows is how many of a channel's latest rows [DB.TurnsWithKey] searches.
const turnRows = 1000

// TurnsWithKey returns the messages of [hub.TypeTurn] that may have a key, with any body, among the
// latest ones of a channel. Their payloads are left out.
func (db *DB) TurnsWithKey(ctx context.Context, channel, key string) (list []message.Message, err error) {
	const find = `SELECT ` + columns + `, NULL::json FROM (
			SELECT * FROM starling.messages WHERE channel = ANY (ARRAY[$1])
			ORDER BY channel DESC, at DESC, boot DESC, number DESC LIMIT $2
		) m WHERE type = $3 AND position($4::bytea IN extra) > 0`
	args := []any{channel, turnRows, hub.TypeTurn, []byte(dedupe.WithoutBody(key))}
	var r row
	err = db.readers.use(ctx, "reading the key of a turn", func(c *conn) error {
		return c.query(ctx, find, args, r.into(), func() { list = append(list, r.message()) })
	})
	return list, err
}
