package archive

import (
	"crypto/sha256"
	"time"

	"github.com/starling-realtime/starling/gateway/dedupe"
	"github.com/starling-realtime/starling/gateway/message"
)

// keyTables make one key one row. If two gateways accept a publish and its retry, both deliver it,
// each with its own ID. The first one that is written claims the key. The other one becomes a copy,
// whose ID leads to that row.
//
// erasures keeps a gateway that was cut off from storing the messages of an erased member later.
// For openings, see [Archive.OpenRows].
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

// keysAge is how long the table has a key. That is longer than it counts, because a copy can wait
// for the database.
const keysAge = dedupe.TTL + 3*time.Minute

// keyHash identifies the publisher, channel and key of a message. It is nil without a key, and for
// messages from the outbox, whose ID is their key.
func keyHash(m *message.Message) []byte {
	if m.Key == "" || m.Key == m.MID {
		return nil
	}
	sum := sha256.Sum256([]byte(dedupe.ErasedKey(m.From, m.Key) + m.Channel))
	return sum[:16]
}

// rowID returns the SQL for the ID of a message's row.
func rowID(mid string) string {
	return `coalesce((SELECT original FROM starling.copies c WHERE c.mid = ` + mid + `
		AND NOT EXISTS (SELECT FROM starling.messages own WHERE own.mid = c.mid)), ` + mid + `)`
}
