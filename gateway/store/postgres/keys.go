package postgres

import (
	"cmp"
	"context"
	"crypto/sha256"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
)

// keyTables give all messages with one idempotency key one row. If two gateways accept a publish
// and its retry, both deliver it, each with its own ID. The first one that is written claims the
// key. The other one becomes a copy, whose ID leads to that row.
//
// The table erasures keeps a gateway that was cut off from storing the messages of an erased member
// later. For the table openings, see [DB.OpenRows].
const keyTables = `
		CREATE TABLE IF NOT EXISTS starling.keys (
			hash bytea PRIMARY KEY, mid text COLLATE "C" NOT NULL, at timestamptz(3) NOT NULL
		);
		CREATE INDEX IF NOT EXISTS keys_at ON starling.keys (at);
		CREATE TABLE IF NOT EXISTS starling.copies (
			mid text COLLATE "C" PRIMARY KEY, original text COLLATE "C" NOT NULL, at timestamptz(3) NOT NULL
		);
		CREATE TABLE IF NOT EXISTS starling.erasures (hash bytea PRIMARY KEY, at timestamptz(3) NOT NULL);
		CREATE TABLE IF NOT EXISTS starling.openings (mid text COLLATE "C" PRIMARY KEY);
		COMMENT ON TABLE starling.openings IS 'Messages that may still be open';
		COMMENT ON TABLE starling.keys IS 'Hashes of the idempotency keys of recent messages';
		COMMENT ON TABLE starling.copies IS 'Second ids of messages that two gateways have accepted';
		COMMENT ON TABLE starling.erasures IS 'Hashes of the members whose messages were deleted recently';`

// keysAge is how long the table has a key. For copies that wait longer, see [conn.noteLateCopies].
const keysAge = dedupe.TTL + 3*time.Minute

// keyTime is the SQL for the time of the key k: its own, or that of its message if that is earlier.
const keyTime = `least(k.at, (SELECT at FROM starling.messages WHERE mid = k.mid))`

// isSameMessage returns the SQL that tells whether the key k belongs to a message with the time
// t.at, and not to an earlier or later one. window is the parameter with [dedupe.CopyWindow].
func isSameMessage(window string) string {
	return keyTime + ` > t.at - ` + window + `::interval AND k.at < t.at + ` + window
}

// lateRows limits the rows that [conn.noteLateCopies] reads, so that old batches stay fast.
const lateRows = 100_000

// keyedRowsSQL finds the rows with some keys between two times. In the column extra, the key
// follows the version and its length, which has one or two bytes.
const keyedRowsSQL = `SELECT ` + columns + `, NULL::json FROM (
		SELECT * FROM starling.messages WHERE at > $1 AND at < $2 ORDER BY at LIMIT $3
	) m WHERE (substr(extra, 1, CASE WHEN get_byte(extra, 1) < 128 THEN 2 + get_byte(extra, 1)
		ELSE get_byte(extra, 1) - 125 + 128 * get_byte(extra, 2) END) IN (SELECT unnest($4::bytea[]))) IS true`

// noteLateCopies records which of the versions are copies of stored messages, if they have waited
// long, as during an outage. The table keys may have dropped their key by then, or given it to a
// later message, so it searches the messages themselves.
func (c *conn) noteLateCopies(ctx context.Context, versions []*message.Message) error {
	const note = `INSERT INTO starling.copies SELECT * FROM unnest($1::text[], $2::text[], $3::timestamptz[])
		ON CONFLICT DO NOTHING`
	var (
		late        = make(map[string][]*message.Message)
		keys        pgtype.FlatArray[[]byte]
		first, last int64
		window      = dedupe.CopyWindow.Milliseconds()
		before      = c.db.cfg.Now().UnixMilli() - window
	)
	for _, m := range versions { // oldest first
		if m.At >= before || keyHash(m) == nil {
			continue
		}
		hash := string(keyHash(m))
		late[hash] = append(late[hash], m)
		first = cmp.Or(first, m.At)
		last = m.At
		for _, key := range [...]string{m.Key, dedupe.ErasedKey(m.From, m.Key)} {
			keys = append(keys, keyPrefix(key))
		}
	}
	if len(late) == 0 {
		return nil
	}
	var (
		r               row
		mids, originals []string
		times           []millis
	)
	args := []any{millis(first - window), millis(last + window), lateRows, keys}
	err := c.query(ctx, keyedRowsSQL, args, r.into(), func() {
		owner := r.message()
		for _, m := range late[string(keyHash(&owner))] {
			if m.MID != owner.MID && max(m.At-owner.At, owner.At-m.At) < window {
				mids = append(mids, m.MID)
				originals = append(originals, owner.MID)
				times = append(times, millis(m.At))
			}
		}
	})
	if err != nil || len(mids) == 0 {
		return err
	}
	return c.exec(ctx, note, mids, originals, times)
}

// keyHash identifies the publisher, channel and key of a message. It is nil without a key, and for
// messages from the outbox, whose ID is their key.
func keyHash(m *message.Message) []byte {
	if m.Key == "" || m.Key == m.MID {
		return nil
	}
	sum := sha256.Sum256([]byte(dedupe.ErasedKey(m.From, m.Key) + m.Channel))
	return sum[:16]
}

// identify returns the IDs, key hashes and times of messages. With the last two, a statement finds
// a message's row even if that has the ID of another copy.
func identify(list []message.Message) (mids []string, hashes pgtype.FlatArray[[]byte], times []millis) {
	mids = []string{} // nil would be NULL
	for i := range list {
		m := &list[i]
		mids = append(mids, m.MID)
		hashes = append(hashes, keyHash(m))
		times = append(times, millis(m.At))
	}
	return mids, hashes, times
}

// rowID returns the SQL for the ID of a message's row: its own, or for a copy, the original's. Its
// aliases must not hide those of its argument.
func rowID(mid string) string {
	return `coalesce((SELECT original FROM starling.copies the_copy WHERE the_copy.mid = ` + mid + `
		AND NOT EXISTS (SELECT FROM starling.messages its_row WHERE its_row.mid = the_copy.mid)), ` + mid + `)`
}

// otherIDsSQL finds the row and the copies of each message. Copies have no place in a log.
func otherIDsSQL() string {
	return `SELECT at, boot, number, mid, asked FROM unnest($1::text[]) asked, LATERAL (
			SELECT ` + rowID("asked") + ` OFFSET 0
		) its (row), LATERAL (
			SELECT at, boot, number, mid FROM starling.messages WHERE mid = its.row
			UNION ALL SELECT at, hashtextextended(mid, 0), 0, mid FROM starling.copies WHERE original = its.row
		) other WHERE mid <> asked`
}

// An OtherID is a further ID of a message that two gateways have accepted.
type OtherID struct {
	MID string
	// Position is that of the row. A copy gets a made-up one, which never changes, and is in no
	// log.
	message.Position
}

// OtherIDs returns the further IDs of some messages. Most have none.
func (db *DB) OtherIDs(ctx context.Context, mids []string) (map[string][]OtherID, error) {
	var (
		found = make(map[string][]OtherID)
		id    OtherID
		asked string
	)
	err := db.readers.use(ctx, "looking for copies", func(c *conn) error {
		into := append(intoPosition(&id.Position), &id.MID, &asked)
		return c.query(ctx, otherIDsSQL(), []any{mids}, into, func() { found[asked] = append(found[asked], id) })
	})
	return found, err
}
