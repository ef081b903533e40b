package archive

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
)

// OpenRows returns the oldest messages whose row is still open, at most limit. A write notes each
// opening in the table openings, and this removes those that have ended.
func (a *Archive) OpenRows(ctx context.Context, limit int) (list []message.Message, err error) {
	const find = `WITH ended AS (
			DELETE FROM starling.openings o
			WHERE (SELECT rev = 0 AND payload IS NOT NULL FROM starling.messages m WHERE m.mid = o.mid) IS NOT true
		)
		SELECT ` + columns + `, payload FROM starling.messages m
		WHERE mid = ANY (ARRAY(SELECT mid FROM starling.openings)) AND (rev = 0 AND payload IS NOT NULL) IS true
		ORDER BY at + interval '0' LIMIT $1`
	var r row
	err = a.chores.use(ctx, "reading open messages", func(c *conn) error {
		return c.query(ctx, find, []any{limit}, r.into(), func() { list = append(list, r.message()) })
	})
	return list, err
}
