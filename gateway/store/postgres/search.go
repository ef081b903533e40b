package postgres

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/gateway/message"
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

// args adds @channel, @at, @boot and @number to the other arguments of a statement.
func (p *Place) args(others named) named {
	maps.Copy(others, named{"channel": p.Channel, "at": millis(p.At), "boot": boot(p.Boot), "number": int64(p.Number)})
	return others
}

// givenPlaces selects the places p that [placeArgs] has passed. p.n counts them from 1.
const givenPlaces = `unnest(@channels::text[], @times::timestamptz[], @boots::bigint[], @numbers::bigint[])
	WITH ORDINALITY p (channel, at, boot, number, n)`

// placeArgs returns the arguments of a statement with [givenPlaces]. more may be nil.
func placeArgs(list []Place, more named) []any {
	var p positions
	channels := make([]string, len(list))
	for i := range list {
		channels[i] = list[i].Channel
		p.add(list[i].Position)
	}
	args := named{"channels": channels, "times": p.at, "boots": p.boot, "numbers": p.number}
	maps.Copy(args, more)
	return []any{args}
}

// messageAtPlace selects the message m at a place p, unless it is deleted.
const messageAtPlace = `LATERAL (
	SELECT * FROM starling.messages m
	WHERE m.channel = ANY (ARRAY[p.channel]) AND m.at = p.at AND m.boot = p.boot AND m.number >= p.number
		AND m.number <= p.number AND (m.payload IS NOT NULL) IS true
	ORDER BY m.channel, m.at, m.boot, m.number LIMIT 1) m`

// SearchRooms returns a member's rooms in order, or only one of them if channel is set. It also
// reports for each whether the index for some rules lacks a message or a change from before due,
// which is in Unix milliseconds.
func (db *DB) SearchRooms(
	ctx context.Context, member, channel, rules string, due int64,
) (rooms []Room, isPartial []bool, err error) {
	// A change does not name its room, so an overdue one counts for all. The queue also has deleted
	// messages, for which nobody waits. They come in bulk, and could hide the others at one end.
	const list = `WITH state AS MATERIALIZED (
			SELECT pass.channel AS next_in_pass, until,
				(SELECT at < @due FROM starling.messages WHERE at > until ORDER BY at LIMIT 1) AS lacks_messages,
				(SELECT at < @due FROM starling.changes WHERE at > until ORDER BY at LIMIT 1) AS lacks_changes
			FROM starling.search_state pass WHERE pass.rules = @rules
		)
		SELECT s.channel, s.role, s.hidden_until, CASE
			WHEN until IS NULL OR s.channel >= next_in_pass OR lacks_changes THEN true
			WHEN lacks_messages AND (
				SELECT m.at < @due FROM starling.messages m WHERE m.channel = ANY (ARRAY[s.channel]) AND m.at > until
				ORDER BY m.channel, m.at LIMIT 1
			) THEN true
			ELSE (
				SELECT true FROM ((
					SELECT * FROM starling.search_queue q WHERE q.channel = ANY (ARRAY[s.channel]) AND q.at < @due
					ORDER BY q.channel, q.at LIMIT 1
				) UNION ALL (
					SELECT * FROM starling.search_queue q WHERE q.channel = ANY (ARRAY[s.channel]) AND q.at < @due
					ORDER BY q.channel DESC, q.at DESC LIMIT 1
				)) p, ` + messageAtPlace + ` LIMIT 1
			) IS true END
		FROM starling.memberships s LEFT JOIN state ON true
		WHERE s.member = ANY (ARRAY[@member]) AND @channel IN ('', s.channel)
		ORDER BY s.member, s.channel LIMIT @limit`
	var (
		r       Room
		partial bool
	)
	err = db.search.use(ctx, "listing rooms to search", func(c *conn) error {
		into := []any{&r.Channel, &r.Role, (*millis)(&r.HiddenUntil), &partial}
		args := named{"member": member, "channel": channel, "rules": rules, "due": millis(due), "limit": maxRooms}
		return c.query(ctx, list, []any{args}, into, func() {
			rooms, isPartial = append(rooms, r), append(isPartial, partial)
		})
	})
	return rooms, isPartial, err
}

// Probes select bits of a block's filter. It passes if it has all bits of either list.
type Probes [2][8]uint32

func scanBlocksSQL() string {
	var lists []string
	for i, list := range (Probes{}) {
		var tests []string
		for j := range list {
			tests = append(tests, fmt.Sprintf("get_bit(filter, @probe%d_%d::bigint %% (8 * length(filter))) = 1", i, j))
		}
		lists = append(lists, strings.Join(tests, " AND "))
	}
	hasProbes := strings.Join(lists, " OR ")
	// The block of a long message is outside its row. It is only read if it is within the depth.
	const isLarge = `length(entries) >= 4096`
	return `SELECT p.n - 1, b.at, b.boot, b.number, used >= depth,
		CASE WHEN filter IS NULL OR ` + hasProbes + ` THEN entries END
	FROM ` + givenPlaces + `, LATERAL (SELECT (@depths::bigint[])[p.n] AS depth) d, LATERAL (
		SELECT *, sum(cost) OVER (ROWS UNBOUNDED PRECEDING) AS used FROM (
			SELECT at, boot, number, 1 + length(entries) / 4096 AS cost, CASE WHEN ` + isLarge + ` THEN filter END AS filter,
				CASE WHEN ` + isLarge + ` OR ` + hasProbes + ` THEN entries END AS entries
			FROM starling.search_blocks b
			WHERE (b.channel, b.at, b.boot, b.number) < (p.channel, p.at, p.boot, p.number) AND b.channel >= p.channel
			ORDER BY b.channel DESC, b.at DESC, b.boot DESC, b.number DESC LIMIT depth
		) b
	) b
	WHERE used - cost < depth AND (b.entries IS NOT NULL OR used >= depth)`
}

// A ScannedBlock is a result of [DB.ScanBlocks].
type ScannedBlock struct {
	// Index is that of the place before which the block begins.
	Index int
	Start message.Position
	// IsLast is set if the scan has stopped here, and earlier blocks may exist.
	IsLast bool
	// Entries is nil unless the filter passes.
	Entries []byte
}

// ScanBlocks looks at up to depths[i] blocks that begin before[i], newest first. Each 4 kB of
// entries count as a further block. It passes on those whose filter passes, the large ones, and the
// last one of a full scan.
func (db *DB) ScanBlocks(
	ctx context.Context, before []Place, depths []int, probes Probes, each func(*ScannedBlock),
) error {
	args := named{"depths": depths}
	for i, list := range probes {
		for j, probe := range list {
			args[fmt.Sprintf("probe%d_%d", i, j)] = int64(probe)
		}
	}
	var b ScannedBlock
	return db.search.use(ctx, "searching", func(c *conn) error {
		into := slices.Concat([]any{&b.Index}, intoPosition(&b.Start), []any{&b.IsLast, &b.Entries})
		return c.query(ctx, scanBlocksSQL(), placeArgs(before, args), into, func() { each(&b) })
	})
}

const messagesAtSQL = `SELECT ` + columns + `, payload, used >= @bytes FROM (
		SELECT m.*, size, sum(size) OVER (ROWS UNBOUNDED PRECEDING) used
		FROM ` + givenPlaces + `, ` + messageAtPlace + `, octet_length(m.payload::text) size
	) m WHERE used - size < @bytes`

// MessagesAt returns the undeleted messages at some places, in their order. It stops, and sets
// isCut, once their payloads have a number of bytes.
func (db *DB) MessagesAt(ctx context.Context, places []Place, bytes int) (list []message.Message, isCut bool, _ error) {
	var r row
	err := db.search.use(ctx, "reading search results", func(c *conn) error {
		add := func() { list = append(list, r.message()) }
		return c.query(ctx, messagesAtSQL, placeArgs(places, named{"bytes": bytes}), append(r.into(), &isCut), add)
	})
	return list, isCut, err
}
