package postgres

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// searchTables is part of the fourteenth migration. Package search explains the blocks, and
// index.go the other tables. Blocks stay in their row, because a search reads thousands.
const searchTables = `
	CREATE TABLE IF NOT EXISTS starling.search_blocks (
		channel text COLLATE "C" NOT NULL,
		at timestamptz(3) NOT NULL,
		boot bigint NOT NULL,
		number bigint NOT NULL,
		filter bytea NOT NULL,
		entries bytea NOT NULL,
		PRIMARY KEY (channel, at, boot, number)
	);
	ALTER TABLE starling.search_blocks SET (toast_tuple_target = 8160);
	CREATE TABLE IF NOT EXISTS starling.search_queue (
		channel text COLLATE "C" NOT NULL,
		at timestamptz(3) NOT NULL,
		boot bigint NOT NULL,
		number bigint NOT NULL,
		id uuid NOT NULL DEFAULT gen_random_uuid(),
		PRIMARY KEY (channel, at, id)
	);
	CREATE TABLE IF NOT EXISTS starling.search_state (
		rules text NOT NULL,
		until timestamptz(3) NOT NULL,
		channel text COLLATE "C",
		at timestamptz(3) NOT NULL,
		boot bigint NOT NULL,
		number bigint NOT NULL,
		one boolean PRIMARY KEY DEFAULT true CHECK (one)
	);
	COMMENT ON TABLE starling.search_blocks IS 'Hashes of the words in messages';
	COMMENT ON TABLE starling.search_queue IS 'Messages that gateways are about to index again';
	COMMENT ON TABLE starling.search_state IS 'How far gateways have indexed the messages';`

// A Place is a position in a channel.
type Place struct {
	Channel string
	message.Position
}

// into returns where to scan the columns channel, at, boot and number.
func (p *Place) into() []any { return append([]any{&p.Channel}, intoPosition(&p.Position)...) }

// givenPlaces selects the places p that [placeArgs] has passed.
const givenPlaces = `unnest($1::text[], $2::timestamptz[], $3::bigint[], $4::bigint[])
	WITH ORDINALITY p (channel, at, boot, number, n)`

func placeArgs(list []Place, more ...any) []any {
	var p positions
	channels := make([]string, len(list))
	for i := range list {
		channels[i] = list[i].Channel
		p.add(list[i].Position)
	}
	return append([]any{channels, p.at, p.boot, p.number}, more...)
}

// messageAtPlace selects the message m at a place p, unless it is deleted.
const messageAtPlace = `LATERAL (
	SELECT * FROM starling.messages m
	WHERE m.channel = ANY (ARRAY[p.channel]) AND m.at = p.at AND m.boot = p.boot AND m.number >= p.number
		AND m.number <= p.number AND (m.payload IS NOT NULL) IS true
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) m`

// SearchRooms returns a member's rooms in order, or only one of them if channel is set. It also
// reports for each whether earlier messages are still being indexed for some rules.
func (db *DB) SearchRooms(
	ctx context.Context, member, channel, rules string,
) (rooms []Room, isPartial []bool, err error) {
	const list = `SELECT s.channel, s.role, s.hidden_until,
			(SELECT (s.channel >= channel) IS true FROM starling.search_state WHERE rules = $3) IS NOT false OR (
				SELECT true FROM (
					SELECT * FROM starling.search_queue q WHERE q.channel = ANY (ARRAY[s.channel]) ORDER BY q.channel, q.at LIMIT 1
				) p, ` + messageAtPlace + `) IS true
		FROM starling.memberships s WHERE s.member = ANY (ARRAY[$1]) AND $2 IN ('', s.channel)
		ORDER BY s.member, s.channel LIMIT $4`
	var (
		r       Room
		partial bool
	)
	err = db.search.use(ctx, "listing rooms to search", func(c *conn) error {
		into := []any{&r.Channel, &r.Role, (*millis)(&r.HiddenUntil), &partial}
		return c.query(ctx, list, []any{member, channel, rules, maxRooms}, into, func() {
			rooms, isPartial = append(rooms, r), append(isPartial, partial)
		})
	})
	return rooms, isPartial, err
}

// Probes is how many bits of a block's filter [DB.ScanBlocks] tests.
const Probes = 8

// scanBlocksSQL takes the number of blocks for each place as $5, and then the probes.
func scanBlocksSQL() string {
	tests := make([]string, Probes)
	for i := range tests {
		tests[i] = fmt.Sprintf("get_bit(filter, $%d::bigint %% (8 * length(filter))) = 1", 6+i)
	}
	return `SELECT p.n - 1, b.at, b.boot, b.number, b.i = $5::bigint, b.entries FROM ` + givenPlaces + `, LATERAL (
		SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) i FROM (
			SELECT at, boot, number, CASE WHEN ` + strings.Join(tests, " AND ") + ` THEN entries END AS entries
			FROM starling.search_blocks b
			WHERE (b.channel, b.at, b.boot, b.number) < (p.channel, p.at, p.boot, p.number) AND b.channel >= p.channel
			ORDER BY b.channel DESC, b.at DESC, b.boot DESC, b.number DESC LIMIT $5
		) b
	) b WHERE b.entries IS NOT NULL OR b.i = $5`
}

// A ScannedBlock is a result of [DB.ScanBlocks].
type ScannedBlock struct {
	// Index is that of the place before which the block begins.
	Index int
	Start message.Position
	// IsLast is set if the scan has stopped here, and earlier blocks may exist.
	IsLast bool
	// Entries is nil unless the filter has all probes.
	Entries []byte
}

// ScanBlocks looks at up to limit blocks that begin before each place, newest first. It passes on
// those whose filter has the bits that the probes select, and the last one of a full scan.
func (db *DB) ScanBlocks(
	ctx context.Context, before []Place, limit int, probes [Probes]uint32, each func(*ScannedBlock),
) error {
	args := placeArgs(before, limit)
	for _, probe := range probes {
		args = append(args, int64(probe))
	}
	var b ScannedBlock
	return db.search.use(ctx, "searching", func(c *conn) error {
		into := slices.Concat([]any{&b.Index}, intoPosition(&b.Start), []any{&b.IsLast, &b.Entries})
		return c.query(ctx, scanBlocksSQL(), args, into, func() { each(&b) })
	})
}

const messagesAtSQL = `SELECT ` + columns + `, payload, used >= $5 FROM (
		SELECT m.*, size, sum(size) OVER (ROWS UNBOUNDED PRECEDING) used
		FROM ` + givenPlaces + `, ` + messageAtPlace + `, octet_length(m.payload::text) size
	) m WHERE used - size < $5`

// MessagesAt returns the undeleted messages at some places, in their order. It stops, and sets
// isCut, once their payloads have a number of bytes.
func (db *DB) MessagesAt(ctx context.Context, places []Place, bytes int) (list []message.Message, isCut bool, _ error) {
	var r row
	err := db.search.use(ctx, "reading search results", func(c *conn) error {
		add := func() { list = append(list, r.message()) }
		return c.query(ctx, messagesAtSQL, placeArgs(places, bytes), append(r.into(), &isCut), add)
	})
	return list, isCut, err
}
