package postgres

import (
	"context"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// addUsesSQL takes pairs of a message and a file. It skips those that [File.IsListedBy] would
// refuse.
func addUsesSQL() string {
	return `INSERT INTO starling.file_uses AS u (mid, id)
	SELECT DISTINCT m.mid, f.id FROM unnest($1::text[], $2::text[]) listed (mid, id), LATERAL (
		SELECT mid, channel, sender FROM starling.messages m
		WHERE m.mid = ` + rowID("listed.mid") + ` AND (payload IS NOT NULL) IS true LIMIT 1
	) m, LATERAL (SELECT id, channel, uploader FROM starling.files f WHERE f.id = listed.id LIMIT 1) f
	WHERE f.channel = m.channel AND (m.sender IS NULL OR m.sender = f.uploader)
	ON CONFLICT (mid, id) DO UPDATE SET dropped = NULL WHERE u.dropped IS NOT NULL RETURNING true`
}

// dropUsesSQL takes changed messages, and the files that each still lists, one on each line.
func dropUsesSQL() string {
	return `UPDATE starling.file_uses SET dropped = now() WHERE ctid = ANY (ARRAY(
		SELECT place FROM unnest($1::text[], $2::text[]) changed (mid, ids), LATERAL (
			SELECT ctid AS place FROM starling.file_uses u WHERE u.mid = ` + rowID("changed.mid") + `
				AND (dropped IS NULL AND u.id <> ALL (string_to_array(changed.ids, chr(10)))) IS true
			FOR UPDATE SKIP LOCKED
		) u)) RETURNING true`
}

// A useWrite has the arguments of [addUsesSQL] and [dropUsesSQL].
type useWrite struct {
	added, changed struct{ mids, ids []string }
}

func (w *useWrite) add(m *message.Message) {
	ids := m.Files()
	for _, id := range ids {
		w.added.mids, w.added.ids = append(w.added.mids, m.MID), append(w.added.ids, id)
	}
	if m.Change.Kind != message.Original {
		w.changed.mids, w.changed.ids = append(w.changed.mids, m.MID), append(w.changed.ids, strings.Join(ids, "\n"))
	}
}

func (w *useWrite) statements() (list []statement) {
	if a := &w.added; len(a.mids) > 0 {
		list = append(list, statement{sql: addUsesSQL(), args: []any{a.mids, a.ids}})
	}
	if c := &w.changed; len(c.mids) > 0 {
		list = append(list, statement{sql: dropUsesSQL(), args: []any{c.mids, c.ids}})
	}
	return list
}

// IsListedBy reports whether a message gives its readers the file. It must be the uploader's or a
// backend's, or a member could publish a file that somebody else has deleted or never sent.
func (f *File) IsListedBy(m *message.Message) bool {
	return m.Channel == f.Channel && (m.From == "" || m.From == f.Uploader) && m.Lists(f.ID)
}

// DoubtfulFiles returns up to limit files that no message may list any more, as far as their hints
// tell. They include those whose deletion has begun. It first settles the doubts about files that
// have another hint. A dropped hint counts after a minute, in case its author sends the file again.
func (db *DB) DoubtfulFiles(ctx context.Context, limit int) (list []File, more bool, err error) {
	const find = `WITH due AS MATERIALIZED (
			(SELECT id FROM starling.files WHERE due <= now() ORDER BY due LIMIT $1) UNION
			(SELECT id FROM starling.file_uses WHERE dropped <= now() - interval '1 minute' ORDER BY dropped LIMIT $1)
		), found AS MATERIALIZED (
			SELECT due.id, f AS file, f.id IS NULL OR f.type IS NOT NULL AND EXISTS (
				SELECT FROM starling.file_uses u WHERE u.id = due.id
					AND (dropped IS NULL OR dropped > now() - interval '1 minute') OFFSET 0) AS is_settled
			FROM due LEFT JOIN LATERAL (SELECT * FROM starling.files f WHERE f.id = due.id LIMIT 1) f ON true
		), kept AS (
			UPDATE starling.files SET due = NULL WHERE id = ANY (ARRAY(SELECT id FROM found WHERE is_settled))
				AND (due IS NOT NULL) IS true
		), forgotten AS (
			DELETE FROM starling.file_uses WHERE id = ANY (ARRAY(SELECT id FROM found WHERE is_settled))
				AND (dropped <= now() - interval '1 minute') IS true
		) SELECT ` + fileColumns + `, is_settled FROM found, LATERAL (SELECT (file).*) f WHERE f.id IS NOT NULL`
	var (
		f         File
		isSettled bool
		seen      int
	)
	err = db.upkeep.use(ctx, "looking for unused files", func(c *conn) error {
		return c.query(ctx, find, []any{limit}, append(f.into(), &isSettled), func() {
			if seen++; !isSettled {
				list = append(list, f)
			}
		})
	})
	return list, seen >= limit, err
}

// A FileSearch looks for messages of a channel that have the IDs of some files in their payload,
// also those without a hint. It covers the messages and changes from a time on.
type FileSearch struct {
	Channel string
	IDs     []string
	Since   time.Time

	// after is the last row of the current table.
	after     message.Position
	inChanges bool
}

// SearchFiles takes a short step of a search, and passes what it finds to a function. Call it again
// while it returns true.
func (db *DB) SearchFiles(ctx context.Context, s *FileSearch, found func(*message.Message)) (more bool, err error) {
	const (
		rows     = 1000
		follows  = `(at, boot, number) > ($2::timestamptz, $3::bigint, $4::bigint)`
		messages = `SELECT at, boot, number, m AS row FROM starling.messages m
			WHERE channel = ANY (ARRAY[$1]) AND at >= $2 AND (` + follows + `) IS true ORDER BY channel, at, boot, number`
		changes = `SELECT at, boot, number, (SELECT m FROM starling.messages m WHERE m.mid = c.mid AND (channel = $1) IS true)
			AS row FROM starling.changes c WHERE at >= $2 AND ` + follows + ` ORDER BY at, boot, number`
		// The last row comes in any case, and says where to continue.
		matches = ` LIMIT $6) scanned
			) scanned, LATERAL (SELECT (scanned.row).*) m, LATERAL (
				SELECT CASE WHEN strpos(m.payload::text, '"files"') > 0 THEN EXISTS (
					SELECT FROM unnest($5::text[]) id WHERE strpos(m.payload::text, id) > 0) END AS is_match OFFSET 0
			) x WHERE is_match OR n = $6`
		start = `SELECT scanned.at, scanned.boot, scanned.number, n = $6, coalesce(m.mid, ''), coalesce(m.sender, ''),
				CASE WHEN is_match THEN m.payload END
			FROM (SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (`
	)
	sql, after := start+messages+matches, s.after
	if s.inChanges {
		sql = start + changes + matches
	}
	if after == (message.Position{}) {
		after.At = s.Since.UnixMilli()
	}
	m := message.Message{Channel: s.Channel}
	args := []any{s.Channel, millis(after.At), boot(after.Boot), int64(after.Number), s.IDs, rows}
	err = db.upkeep.use(ctx, "looking for files in messages", func(c *conn) error {
		into := append(intoPosition(&m.Position), &more, &m.MID, &m.From, (*[]byte)(&m.Payload))
		return c.query(ctx, sql, args, into, func() { found(&m) })
	})
	switch {
	case err != nil:
	case more:
		s.after = m.Position
	case !s.inChanges:
		s.after, s.inChanges, more = message.Position{}, true, true
	}
	return more, err
}

// AddUse stores a hint that a search has found missing.
func (db *DB) AddUse(ctx context.Context, id, mid string) error {
	return db.upkeep.use(ctx, "noting the use of a file", func(c *conn) error {
		return c.exec(ctx, addUsesSQL(), []string{mid}, []string{id})
	})
}

// RetireFile begins the deletion of a file, after which nobody finds it. If it has got a hint or,
// while it was incomplete, another attempt in the meantime, the error is [ErrUnknown].
func (db *DB) RetireFile(ctx context.Context, f *File) error {
	// If the deletion fails, the file is due again, after the others.
	const retire = `UPDATE starling.files f SET is_gone = true, type = NULL, due = now() + interval '1 minute'
		WHERE id = $1 AND attempt = $2 AND coalesce(type, '') = $3 AND (type IS NULL OR NOT EXISTS (
			SELECT FROM starling.file_uses u WHERE u.id = f.id AND (dropped IS NULL) IS true OFFSET 0))
		RETURNING true`
	const forget = `DELETE FROM starling.file_uses WHERE id = $1`
	return db.upkeep.use(ctx, "deleting a file", func(c *conn) error {
		if err := c.oneRow(ctx, retire, []any{f.ID, f.Attempt, f.Type}, []any{nil}); err != nil {
			return err
		}
		return c.exec(ctx, forget, f.ID)
	})
}

// DeleteFile deletes some parts of a retired file, and finally its row. Call it again while it
// returns true.
func (db *DB) DeleteFile(ctx context.Context, id string) (more bool, err error) {
	const parts = 32
	const remove = `WITH parts AS (
			DELETE FROM starling.file_parts WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.file_parts WHERE id = $1 ORDER BY n LIMIT $2)) RETURNING true
		), file AS (
			DELETE FROM starling.files WHERE id = $1 AND is_gone AND (SELECT count(*) FROM parts) < $2
			RETURNING ` + chargedSize + ` AS charge, in_bucket
		), counted AS (
			UPDATE starling.file_state SET used = used - charge FROM file WHERE NOT in_bucket
		) SELECT count(*) = $2 FROM parts`
	err = db.upkeep.use(ctx, "deleting a file", func(c *conn) error {
		return c.query(ctx, remove, []any{id, parts}, []any{&more}, nil)
	})
	return more, err
}
