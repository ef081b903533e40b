package postgres

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/starling-realtime/starling/gateway/message"
)

// A Query selects a page of a channel's messages.
type Query struct {
	Channel string
	// From is the position at which the page begins, without the message there. If it is zero, the
	// page begins at the channel's end, or at its start if Forward is set.
	From message.Position
	// Forward selects later messages instead of earlier ones.
	Forward bool
	// Limit is the maximum number of messages. Bytes limits their size, except that the message
	// that reaches it is included. If either is 0 or less, the page only says whether there are
	// more.
	Limit, Bytes int
	// Deleted includes deleted messages.
	Deleted bool
	// About selects the messages with this [message.Message.About], which may be empty. Nil means all.
	About *string
	Tail  Tail
}

// A Page is a part of a channel.
type Page struct {
	// Messages begin with the one next to [Query.From].
	Messages []message.Message
	// More reports whether others follow.
	More bool
	// Written is the result of [DB.Written] for [Query.Tail], from just before the page was read.
	Written []string
}

// steps reads a page one message at a time, so that it only unpacks the payloads that it returns.
// If more messages follow, an extra row says so, with false in the column fits. The caller replaces
// %s with the condition for the message that follows p. $1 to $3 are the starting position, and $4
// and $5 the limits for messages and bytes.
const steps = `WITH RECURSIVE page AS (
		SELECT $1::timestamptz(3) AS at, $2::bigint AS boot, $3::bigint AS number, NULL COLLATE "C" AS mid,
			NULL COLLATE "C" AS channel, NULL AS type, NULL COLLATE "C" AS sender, NULL::json AS info,
			0::bigint AS rev, NULL::bytea AS extra, NULL COLLATE "C" AS about, NULL AS payload,
			0::bigint AS n, 0::bigint AS before, true AS fits
		UNION ALL
		SELECT m.at, m.boot, m.number, m.mid, m.channel, m.type, m.sender, m.info, m.rev, m.extra, m.about,
			CASE WHEN p.n < $4 AND used < $5 THEN m.payload::text END, p.n + 1, used, p.n < $4 AND used < $5
		FROM page p, LATERAL (
			SELECT p.before + coalesce(octet_length(p.payload), 0) + coalesce(octet_length(p.info::text), 0) AS used
		) size, LATERAL (SELECT * FROM starling.messages WHERE %s LIMIT 1) m WHERE p.fits
	) SELECT ` + columns + `, payload, fits FROM page m WHERE n > 0`

// A pageKind has the properties of a [Query] that decide its statement. isMain selects the messages
// that are about no other one, and isAbout those that are about the message $7.
type pageKind struct{ forward, deleted, isMain, isAbout bool }

func pageKinds() (list []pageKind) {
	for _, k := range []pageKind{{}, {forward: true}, {deleted: true}, {forward: true, deleted: true}} {
		list = append(list, k, pageKind{k.forward, k.deleted, true, false}, pageKind{k.forward, k.deleted, false, true})
	}
	return list
}

func (k pageKind) sql() string { return fmt.Sprintf(steps, k.next()) }

// next returns the condition and order for [steps]. $6 is the channel.
func (k pageKind) next() string {
	beyond, within, order := "<", ">=", "DESC"
	if k.forward {
		beyond, within, order = ">", "<=", "ASC"
	}
	// "number + 0" and "number - 0" each select a partial index: see [indexes].
	number, filter := "number", "true"
	if !k.deleted {
		number, filter = "number + 0", "payload IS NOT NULL"
	}
	if k.isAbout {
		return fmt.Sprintf(`about = ANY (ARRAY[`+rowID("$7")+`]) AND channel = $6
			AND (at, boot, %[1]s) %s (p.at, p.boot, p.number) AND %s
			ORDER BY about %[4]s, at %[4]s, boot %[4]s, %[1]s %[4]s`, number, beyond, filter, order)
	}
	inChannel := func(number, filter string) string {
		return fmt.Sprintf(`(channel, at, boot, %[1]s) %s ($6, p.at, p.boot, p.number) AND channel %s $6 AND %s
			ORDER BY channel %[5]s, at %[5]s, boot %[5]s, %[1]s %[5]s`, number, beyond, within, filter, order)
	}
	if !k.isMain {
		return inChannel(number, filter)
	}
	sql := inChannel("number - 0", "about IS NULL AND payload IS NOT NULL")
	if k.deleted { // deleted messages have their own index: ask both, and take the nearer message
		sql = fmt.Sprintf(`mid = ANY (ARRAY[(SELECT mid FROM starling.messages WHERE %s LIMIT 1),
			(SELECT mid FROM starling.messages WHERE %s LIMIT 1)]) ORDER BY (at, boot, number) %s`,
			sql, inChannel("number - 0", "about IS NULL AND payload IS NULL"), order)
	}
	return sql
}

// Page returns a part of a channel. It is as fast for old messages as for new ones.
func (db *DB) Page(ctx context.Context, q Query) (Page, error) {
	from := cmp.Or(q.From, message.Position{At: never})
	if q.Forward {
		from = cmp.Or(q.From, message.Position{At: -never})
	}
	kind, args := pageKind{forward: q.Forward, deleted: q.Deleted}, []any{q.Channel}
	if q.About != nil && *q.About != "" {
		kind.isAbout, args = true, append(args, *q.About)
	} else {
		kind.isMain = q.About != nil
	}
	return share(ctx, db, "reading a page", func(p *Page) read {
		walk := p.walk(db.texts.pages[kind], from, q.Limit, q.Bytes, args...)
		return db.readWith(q.Tail, &p.Written, max(0, q.Limit), walk)
	})
}

// walk returns the statement that fills a page with [steps].
func (p *Page) walk(sql string, from message.Position, limit, bytes int, args ...any) statement {
	const few, many = 2, 128
	var (
		r    row
		fits bool
	)
	args = append([]any{millis(from.At), boot(from.Boot), int64(from.Number), limit, bytes}, args...)
	return statement{sql, args, r.into(&fits), func() {
		p.More = !fits
		if !fits {
			return
		}
		if len(p.Messages) == few { // most pages are either nearly empty or full
			p.Messages = slices.Grow(p.Messages, min(limit, many)-few)
		}
		p.Messages = append(p.Messages, r.message())
	}}
}

func findSQL() string {
	return `SELECT ` + columns + `, payload FROM starling.messages m
		WHERE mid = ` + rowID("$1") + ` AND (channel = $2) IS true`
}

// Find returns a message of a channel, also if it was deleted. For a copy, it returns the original.
// If it is not stored, the error is [ErrUnknown].
func (db *DB) Find(ctx context.Context, channel, mid string) (message.Message, error) {
	m, err := share(ctx, db, "reading a message", func(m *message.Message) read {
		var r row
		find := statement{db.texts.find, []any{mid, channel}, r.into(), func() { *m = r.message() }}
		return read{statements: []statement{find}, rows: 1}
	})
	if err == nil && m.MID == "" {
		err = failf(ErrUnknown, "message %q is not stored in channel %q", mid, channel)
	}
	return m, err
}

const messagesSQL = `SELECT ` + columns + `, payload FROM (
		SELECT m.*, n, sum(octet_length(payload::text)) OVER (ROWS UNBOUNDED PRECEDING) used
		FROM unnest($1::text[]) WITH ORDINALITY w (mid, n),
			LATERAL (SELECT * FROM starling.messages m WHERE m.mid = w.mid LIMIT 1) m
	) m WHERE n <= 2 OR used <= $2`

// Messages returns the rows with some IDs, by ID. After the first two, it leaves out those with
// which the payloads would exceed a number of bytes.
func (db *DB) Messages(ctx context.Context, mids []string, bytes int) (map[string]*message.Message, error) {
	if len(mids) == 0 {
		return map[string]*message.Message{}, nil
	}
	return share(ctx, db, "reading messages", func(found *map[string]*message.Message) read {
		*found = make(map[string]*message.Message, len(mids))
		return read{statements: []statement{findAll(mids, bytes, *found)}, rows: len(mids)}
	})
}

// findAll returns the statement of [DB.Messages], which adds the rows to found.
func findAll(mids []string, bytes int, found map[string]*message.Message) statement {
	var r row
	return statement{messagesSQL, []any{mids, bytes}, r.into(), func() { found[r.m.MID] = new(r.message()) }}
}

func lastChangesSQL() string {
	return `SELECT at, boot, number, given.mid FROM unnest($1::text[]) given (mid), LATERAL (
		SELECT at, boot, number FROM starling.changes last WHERE last.mid = ` + rowID("given.mid") + ` LIMIT 1) found`
}

// LastChanges returns the position of the latest stored change of each message, by its ID. It
// leaves out messages that were never changed, or not within [changesAge].
func (db *DB) LastChanges(ctx context.Context, list []message.Message) (map[string]message.Position, error) {
	mids, last := make([]string, len(list)), make(map[string]message.Position, len(list))
	for i := range list {
		mids[i] = list[i].MID
	}
	var (
		mid string
		p   message.Position
	)
	err := db.readers.use(ctx, "confirming edits", func(c *conn) error {
		return c.query(ctx, lastChangesSQL(), []any{mids}, append(intoPosition(&p), &mid), func() { last[mid] = p })
	})
	return last, err
}
