package postgres

import (
	"context"
	"fmt"
	"time"
)

// LateRetries is how long after its first attempt [DB.FindSent] finds a message: a week, and a day
// for clocks that differ.
const LateRetries = 8 * 24 * time.Hour

// The index messages_keys finds a member's message by its idempotency key, with eight bytes for
// each. It begins with the day, so that writes only touch its end.
const (
	keyIndex = "messages_keys"
	// hasMemberKey leaves out most keys of backends, which have over 128 bytes.
	hasMemberKey = `sender IS NOT NULL AND get_byte(extra, 1) BETWEEN 1 AND 128`
)

// dayOf returns the SQL for the number of a time's day.
func dayOf(at string) string {
	return `date_part('day', ` + at + ` - '1970-01-01 00:00:00+00'::timestamptz)::integer`
}

// keyHashOf returns the SQL for the hash of a message's key. In extra, the key follows the version
// and its length. Of one with 128 bytes, whose length takes two, the last byte is left out.
func keyHashOf(channel, sender, extra string) string {
	return fmt.Sprintf(`hashtext(%s || ' ' || %s || ' ' || encode(substr(%s, 3, get_byte(%[3]s, 1)), 'hex'))`,
		channel, sender, extra)
}

func keyIndexDefinition() string {
	return `((` + dayOf("at") + `), (` + keyHashOf("channel", "sender", "extra") + `)) WHERE ` + hasMemberKey
}

// findSentSQL only reads the channel's messages since the first attempt while the index is missing.
func findSentSQL() string {
	const isIt = `(channel = @channel AND sender = @sender AND substr(extra, 1, length(@key::bytea)) = @key) IS true`
	return `SELECT coalesce(CASE
		WHEN (SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass(@index)) THEN (
			SELECT mid FROM starling.messages WHERE ` + dayOf("at") + ` = ANY (@days::integer[])
				AND ` + keyHashOf("channel", "sender", "extra") + `
					= ` + keyHashOf("@channel::text", "@sender::text", "@key::bytea") + `
				AND ` + hasMemberKey + ` AND ` + isIt + ` LIMIT 1
		) ELSE (
			SELECT mid FROM starling.messages WHERE channel = ANY (ARRAY[@channel]) AND at >= @since AND ` + isIt + `
			ORDER BY channel, at LIMIT 1
		) END, ''), ` + isErased("@sender", "@since")
}

// Sent is a message that a member may have published.
type Sent struct {
	Channel, Member, Key string
	// Since is a time before its first attempt.
	Since time.Time
}

// FindSent returns the ID of a member's message, also if it is deleted, or "" if it has no row. An
// erasure removes the keys, so mayBeErased is set if the member was erased since.
func (db *DB) FindSent(ctx context.Context, s Sent) (mid string, mayBeErased bool, err error) {
	const day = 24 * time.Hour
	var (
		days []int32
		now  = db.cfg.Now()
	)
	for at := now.Add(day); at.After(now.Add(-LateRetries - day)); at = at.Add(-day) {
		days = append(days, int32(at.Unix()/int64(day.Seconds())))
	}
	args := []any{named{
		"channel": s.Channel, "sender": s.Member, "key": keyPrefix(s.Key), "since": millis(s.Since.UnixMilli()),
		"days": days, "index": db.schema + "." + keyIndex,
	}}
	err = db.readers.use(ctx, "looking for a message's first attempt", func(c *conn) error {
		return c.query(ctx, findSentSQL(), args, []any{&mid, &mayBeErased}, nil)
	})
	return mid, mayBeErased, err
}
