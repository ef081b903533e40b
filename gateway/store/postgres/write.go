package postgres

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"unicode/utf8"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
)

// One statement, [writeSQL], stores a batch. So it needs no BEGIN, and the server has received all
// of it before it locks a row. These are its main steps:
//
// "counter" advances the sequence of the table progress if it is behind, because logical
// replication copies rows, but not sequences.
//
// "progress" records the batch, but only if the batch before is there. Everything else is only
// written if that has succeeded, or if there is no token, as for [DB.Rewrite].
//
// "claims" finds the message that owns each key after the batch. It also updates keys that stay as
// they are, or it would not see those that another writer has just committed. "copies" has the
// messages whose key belongs to another one, and the statement returns them.
//
// "messages" writes the rows. Its ON CONFLICT is [message.Apply] in SQL. $16 lists the erasures,
// because a deleted message without a sender looks like one.
//
// "changes" only records a change if its version of the message remains. That includes a version
// that is stored already, because a changed message can precede its change.
//
// "old" deletes old progress, at a cost that does not depend on how much was deleted before.

// A Batch is written completely or not at all.
type Batch struct {
	// After is the token of the batch before, by this gateway or another one. If the database does not
	// have it, [DB.Write] fails with [ErrLost]. Zero disables the check.
	After Token
	// Messages has new messages, changed ones, and the changes themselves, in any order. Some may
	// be stored already. [message.Apply] says which version remains.
	Messages []message.Message
	Gaps     []Gap
	// Logs says how far each gateway's log is stored after this batch. It is for the caller.
	Logs []byte
	// Clean says that no gateway has anything that is not stored.
	Clean bool
	// IsOwn is set if the writer may be cut off from the other gateways. Its messages then get no
	// new row if their sender was erased in the meantime. The same holds for any batch if another
	// one was stored since its predecessor, because it may have hung in the network during an
	// erasure.
	IsOwn bool
	// OnCopy is called for each message that gets no row, because another one has its key. Optional.
	OnCopy func(m *message.Message, original string)
}

// writeSQL returns the statement that stores a batch. moreSteps is [rareSteps] or empty.
func writeSQL(moreSteps string) string {
	return `
WITH counter AS (
	SELECT CASE WHEN NOT has_sequence_privilege(s, 'UPDATE') THEN 0
		WHEN last > coalesce(pg_sequence_last_value(s), 0) THEN setval(s, last) END
	FROM (SELECT pg_get_serial_sequence('starling.progress', 'n')::regclass, max(n) FROM starling.progress) p (s, last)
), progress AS (
	INSERT INTO starling.progress (token, logs, clean) SELECT $1, $2, $3 FROM counter
	WHERE $1::uuid IS NOT NULL AND ` + hasBatch("$4") + `
	RETURNING n
), allowed AS (
	SELECT FROM progress UNION ALL SELECT WHERE $1 IS NULL
), claims AS (
	INSERT INTO starling.keys AS k (hash, mid, at)
	SELECT DISTINCT ON (hash) hash, mid, at
	FROM unnest($18::bytea[], $5::text[], $7::timestamptz[]) new (hash, mid, at)
	WHERE EXISTS (TABLE allowed) AND hash IS NOT NULL ORDER BY hash, at, mid
	ON CONFLICT (hash) DO UPDATE SET (mid, at) = (
		SELECT CASE WHEN expired THEN excluded.mid ELSE k.mid END, CASE WHEN expired THEN excluded.at ELSE k.at END
		FROM (SELECT excluded.at >= ` + keyTime + ` + $19::interval) owner (expired))
	RETURNING hash, mid, at
), copies AS MATERIALIZED (
	SELECT DISTINCT ON (mid) * FROM (
		SELECT new.mid, k.mid AS original, new.at FROM unnest($18, $5, $7) new (hash, mid, at) JOIN claims k USING (hash)
		WHERE new.mid <> k.mid AND new.at > k.at - $19 AND new.at < k.at + $19
		UNION ALL SELECT * FROM starling.copies WHERE mid = ANY ($5 || $17::text[])
	) c WHERE (SELECT true FROM starling.messages m WHERE m.mid = c.mid) IS NULL
), noted AS (
	INSERT INTO starling.copies SELECT * FROM copies ON CONFLICT DO NOTHING
), messages AS (
	INSERT INTO starling.messages AS m (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	SELECT mid, channel, at, boot, number, type, nullif(sender, ''), info, payload, rev, extra,
		CASE WHEN about IN (SELECT mid FROM copies) THEN (SELECT original FROM copies c WHERE c.mid = about)
			ELSE nullif(about, '') END
	FROM unnest($5, $6::text[], $7, $8::bigint[], $9::bigint[], $10::text[],
		$11::text[], $12::json[], $13::json[], $14::bigint[], $15::bytea[], $17)
		new (mid, channel, at, boot, number, type, sender, info, payload, rev, extra, about)
	WHERE EXISTS (TABLE allowed) AND mid NOT IN (SELECT mid FROM copies) AND NOT (
		($20 OR (SELECT token <> $4 FROM starling.progress ORDER BY n DESC LIMIT 1) IS true)
		AND ` + isErased("sender", "new.at") + `
		AND (SELECT true FROM starling.messages own WHERE own.mid = new.mid) IS NULL)
	ON CONFLICT (mid) DO UPDATE SET payload = excluded.payload,
		rev = CASE WHEN m.payload IS NOT NULL OR m.sender IS NOT NULL AND m.mid = ANY ($16::text[])
			THEN excluded.rev ELSE m.rev END,
		sender = CASE WHEN m.mid = ANY ($16) THEN NULL ELSE m.sender END,
		info = CASE WHEN excluded.payload IS NOT NULL THEN m.info END,
		extra = CASE WHEN m.mid = ANY ($16) AND (m.payload IS NOT NULL OR m.sender IS NOT NULL OR m.extra IS NULL)
			THEN excluded.extra ELSE m.extra END
	WHERE CASE WHEN excluded.payload IS NULL
		THEN m.payload IS NOT NULL OR m.sender IS NOT NULL OR excluded.sender IS NULL
		ELSE m.payload IS NOT NULL AND excluded.rev > 0
			AND (excluded.rev, excluded.payload::text COLLATE "C") >= (m.rev, m.payload::text COLLATE "C") END
	RETURNING mid
), ` + moreSteps + `old AS (
	DELETE FROM starling.progress
	WHERE (TABLE progress) % 256 = 0 AND n BETWEEN (TABLE progress) - 2048 AND (TABLE progress) - 1024
)
SELECT (SELECT json_object_agg(mid, original) FROM copies) FROM allowed`
}

// rareSteps returns the steps of [writeSQL] for openings, changes and gaps. Most batches have none,
// and the server needs time to prepare each step, even if it has no rows.
func rareSteps() string {
	return `openings AS (
	INSERT INTO starling.openings SELECT mid FROM unnest($28::text[]) mid WHERE mid IN (SELECT mid FROM messages)
	ON CONFLICT DO NOTHING
), changes AS (
	INSERT INTO starling.changes AS c (mid, at, boot, number, member)
	SELECT mid, at, boot, number, CASE WHEN NOT ` + isErased("member", "new.at") + ` THEN nullif(member, '') END
	FROM unnest($21::text[], $22::timestamptz[], $23::bigint[], $24::bigint[], $25::text[])
		new (mid, at, boot, number, member)
	WHERE mid IN (SELECT mid FROM messages)
	ON CONFLICT (mid) DO UPDATE
		SET at = excluded.at, boot = excluded.boot, number = excluded.number, member = excluded.member
		WHERE (c.boot, c.number) <> (excluded.boot, excluded.number) -- the member may have been erased
), gaps AS (
	INSERT INTO starling.gaps AS g (since, until)
	SELECT since, max(until) FROM unnest($26::timestamptz[], $27::timestamptz[]) new (since, until)
	WHERE EXISTS (TABLE progress) GROUP BY since
	ON CONFLICT (since) DO UPDATE SET until = greatest(g.until, excluded.until)
), `
}

// Write stores a batch and returns its token. Once it returns, the batch survives a crash of the
// server. After any error except [ErrLost], it may or may not be stored: write it again with the
// same After.
func (db *DB) Write(ctx context.Context, b *Batch) (Token, error) {
	db.expectBatch(b.After)
	var token Token
	err := db.writers.use(ctx, "writing to the archive", func(c *conn) error {
		token = db.newToken(b.After)
		return c.write(ctx, b, token)
	})
	if err != nil {
		return Token{}, err
	}
	db.noteLastBatch(token)
	db.noteGaps(b.Gaps)
	return token, nil
}

// Rewrite stores versions of messages without recording a batch.
func (db *DB) Rewrite(ctx context.Context, versions []message.Message) error {
	return db.chores.use(ctx, "writing changes again", func(c *conn) error {
		return c.write(ctx, &Batch{Messages: versions}, Token{})
	})
}

// write stores a batch with its hints, and then applies the changes of copies to their rows.
func (c *conn) write(ctx context.Context, b *Batch, token Token) error {
	versions := fold(b.Messages)
	if err := c.noteLateCopies(ctx, versions); err != nil {
		return err
	}
	hints := c.db.newHintWrite(b, versions)
	if hints.mentions.hasReplies {
		defer sleep.Wake(c.db.pending)
	}
	isWritten, err := c.writeOne(ctx, b, token, hints.statements())
	if isWritten || err != nil {
		return err
	}
	originals, err := c.upsert(ctx, b, token, versions, hints.statements())
	for i := 0; i < len(b.Messages) && len(originals) > 0 && b.OnCopy != nil; i++ {
		if m := &b.Messages[i]; !m.IsChange && originals[m.MID] != "" {
			b.OnCopy(m, originals[m.MID])
		}
	}
	var changed []message.Message
	for _, m := range versions {
		original := originals[m.MID]
		if original == "" || m.Change.Kind == message.Original {
			continue
		}
		m.MID = original
		if m.Growth != nil && m.Change.Kind == message.Edit && m.Change.Rev == 1 {
			// Only one copy of an open message has a writer. The writer's end, "done" or "failed",
			// must win over the other copy's end, such as "lost".
			switch m.State() {
			case message.Lost:
				continue
			case message.Done, message.Failed:
				m.Change.Rev++
			default:
			}
		}
		changed = append(changed, *m)
	}
	if err == nil && len(changed) > 0 {
		b, versions = &Batch{IsOwn: b.IsOwn}, fold(changed)
		_, err = c.upsert(ctx, b, Token{}, versions, c.db.newHintWrite(b, versions).statements())
	}
	return err
}

// upsert runs [writeSQL], and then hints. It returns a map from the ID of each copy to the ID of
// its original.
func (c *conn) upsert(
	ctx context.Context, b *Batch, token Token, versions []*message.Message, hints []statement,
) (originals map[string]string, err error) {
	var since, until []millis
	for _, g := range b.Gaps {
		since, until = append(since, millis(g.Since)), append(until, millis(g.Until))
	}
	var open []string
	about, keys := make([]string, len(versions)), make(pgtype.FlatArray[[]byte], len(versions))
	for i, m := range versions {
		about[i], keys[i] = m.About, keyHash(m)
		if m.IsOpen() {
			open = append(open, m.MID)
		}
	}
	steps, rareArgs := "", []any(nil)
	hasChanges := slices.ContainsFunc(versions, func(m *message.Message) bool { return m.IsChange })
	if hasChanges || len(b.Gaps) > 0 || len(open) > 0 {
		steps = rareSteps()
		rareArgs = append(changeArgs(versions), since, until, open)
	}
	written := false
	try := func() error {
		args := slices.Concat([]any{token.param(), b.Logs, b.Clean, b.After.param()}, messageArgs(versions),
			[]any{about, keys, dedupe.CopyWindow, b.IsOwn}, rareArgs)
		write := statement{writeSQL(steps), args, []any{&originals}, func() { written = true }}
		return c.queryAll(ctx, append([]statement{write}, hints...)...)
	}
	err = try()
	if isTooDeep(err) {
		for _, m := range versions {
			m.Payload = shallowJSON(m.Payload)
		}
		err = try()
	}
	if err == nil && !written {
		return nil, failf(ErrLost, "the database has lost the batch before")
	}
	return originals, err
}

// isTooDeep reports whether the server has refused JSON because of its max_stack_depth.
func isTooDeep(err error) bool {
	answer, ok := errors.AsType[*pgconn.PgError](err)
	return ok && answer.Code == "54001"
}

// fold merges all versions of each message into one, as a statement may only change a row once.
// IsChange is set if the list has the change that leads to it. The result is sorted by position, so
// that two writers lock rows in the same order, and indexes grow at their end.
func fold(list []message.Message) []*message.Message {
	byMID := make(map[string]*message.Message, len(list))
	var versions []*message.Message
	for _, isChange := range [...]bool{false, true} { // messages first: changes may lack their key
		for i := range list {
			version := &list[i]
			if version.IsChange != isChange {
				continue
			}
			m := byMID[version.MID]
			if m == nil {
				m = new(*version)
				byMID[m.MID] = m
				versions = append(versions, m)
				continue
			}
			isNewer := message.Apply(m, version)
			// A message can have the content of its change already. The change must still be recorded.
			isItsChange := !isNewer && !m.IsChange && !message.Apply(new(*version), m)
			if isNewer || isItsChange {
				m.IsChange, m.Change.By, m.Change.Position = isChange, version.Change.By, version.Change.Position
			}
		}
	}
	slices.SortFunc(versions, func(m, x *message.Message) int {
		return cmp.Or(m.Compare(x.Position), cmp.Compare(m.MID, x.MID))
	})
	return versions
}

// messageArgs returns $5 to $16.
func messageArgs(list []*message.Message) []any {
	var (
		mid, channel, typ, sender, erased []string
		info, payload, extra              pgtype.FlatArray[[]byte] // needs no reflection
		rev                               []int64
		p                                 positions
	)
	for _, m := range list {
		from, profile, text := m.From, validJSON([]byte(m.Info)), validJSON(m.Payload)
		if m.IsDeleted() {
			profile, text = nil, nil
		} else if text == nil {
			text = []byte("null")
		}
		if m.Change.Kind == message.Erase {
			from = ""
			erased = append(erased, m.MID)
		}
		mid = append(mid, m.MID)
		channel = append(channel, m.Channel)
		typ = append(typ, m.Type)
		sender = append(sender, from)
		info = append(info, profile)
		payload = append(payload, text)
		extra = append(extra, extraOf(m))
		rev = append(rev, int64(m.Change.Rev))
		p.add(m.Position)
	}
	return []any{mid, channel, p.at, p.boot, p.number, typ, sender, info, payload, rev, extra, erased}
}

// changeArgs returns $21 to $25.
func changeArgs(list []*message.Message) []any {
	var (
		mid, by []string
		p       positions
	)
	for _, m := range list {
		if m.IsChange {
			mid, by = append(mid, m.MID), append(by, m.Change.By)
			p.add(m.Change.Position)
		}
	}
	return []any{mid, p.at, p.boot, p.number, by}
}

// validJSON returns nil for empty input, and turns invalid JSON into a JSON string: one message
// must not keep the others from being stored.
func validJSON(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	if !json.Valid(b) {
		if text, err := json.Marshal(string(b)); err == nil {
			b = text
		}
	}
	if !utf8.Valid(b) {
		b = bytes.ToValidUTF8(b, []byte("\uFFFD"))
	}
	return b
}

// shallowJSON turns JSON that is nested more than 100 levels deep into a JSON string. A server with
// the lowest max_stack_depth may refuse it otherwise.
func shallowJSON(b []byte) []byte {
	const maxLevels = 100
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	for levels := 0; levels <= maxLevels; {
		token, err := d.Token()
		switch {
		case err != nil:
			return b
		case token == json.Delim('[') || token == json.Delim('{'):
			levels++
		case token == json.Delim(']') || token == json.Delim('}'):
			levels--
		}
	}
	text, _ := json.Marshal(string(b)) //nolint:errchkjson // cannot fail for a string
	return text
}
