package postgres

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
)

// writeOneSQL stores the usual batch of a quiet cluster: one new message. For that, the server
// needs longer to set up the steps of [writeSQL] than to run them.
//
// It writes and returns nothing if one of those steps has work to do: if another batch came in
// between, the sequence is behind, old progress is due, a copy is involved, or the key is taken.
const writeOneSQL = `
WITH usual AS (
	SELECT FROM (SELECT n, token FROM starling.progress ORDER BY n DESC LIMIT 1) last
	WHERE token = $4 AND (n + 1) % 256 <> 0
		AND NOT EXISTS (SELECT FROM starling.copies WHERE mid IN ($5, $15))
		AND CASE WHEN has_sequence_privilege(` + progressSequence + `, 'SELECT')
			THEN n = pg_sequence_last_value(` + progressSequence + `) ELSE true END
), claim AS (
	INSERT INTO starling.keys (hash, mid, at) SELECT $16::bytea, $5, $7 FROM usual WHERE $16 IS NOT NULL
	ON CONFLICT DO NOTHING RETURNING true
), allowed AS (
	SELECT FROM claim UNION ALL SELECT FROM usual WHERE $16 IS NULL
), message AS (
	INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	SELECT $5, $6, $7, $8, $9, $10, nullif($11, ''), $12, $13, 0, $14, nullif($15, '') FROM allowed
	ON CONFLICT (mid) DO NOTHING
)
INSERT INTO starling.progress (token, logs, clean) SELECT $1, $2, $3 FROM allowed RETURNING true`

const progressSequence = `to_regclass('starling.progress_n_seq')`

// writeOne tries to store a batch with [writeOneSQL], and then runs hints.
func (c *conn) writeOne(ctx context.Context, b *Batch, token Token, hints []statement) (isWritten bool, err error) {
	if len(b.Messages) != 1 || len(b.Gaps) > 0 || b.IsOwn || b.After == (Token{}) {
		return false, nil
	}
	m := &b.Messages[0]
	isOriginal := !m.IsChange && m.Change.Kind == message.Original && m.Change.Rev == 0
	if !isOriginal || m.IsOpen() || len(m.Payload) == 0 {
		return false, nil
	}
	args := []any{
		token.param(), b.Logs, b.Clean, b.After.param(), m.MID, m.Channel, millis(m.At), boot(m.Boot), int64(m.Number),
		m.Type, m.From, validJSON([]byte(m.Info)), validJSON(m.Payload), extraOf(m), m.About, keyHash(m),
	}
	write := statement{writeOneSQL, args, []any{new(bool)}, func() { isWritten = true }}
	err = c.queryAll(ctx, append([]statement{write}, hints...)...)
	if isTooDeep(err) {
		return false, nil
	}
	return isWritten, err
}
