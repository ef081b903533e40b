package postgres

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/message"
)

const readTables = `
		CREATE TABLE starling.reads (
			member text COLLATE "C" NOT NULL,
			channel text COLLATE "C" NOT NULL,
			mid text COLLATE "C" NOT NULL,
			at timestamptz(3) NOT NULL,
			boot bigint NOT NULL,
			number bigint NOT NULL,
			PRIMARY KEY (member, channel)
		);
		COMMENT ON TABLE starling.reads IS 'How far members have read channels';
		COMMENT ON COLUMN starling.reads.mid IS 'The last message that the member has read';`

// A Read is the last message that a member has read in a channel.
type Read struct {
	Member string
	// MID is the message's ID.
	Channel, MID string
	message.Position
	// CaughtUp is the time up to which messages don't count as unread although the member has not read
	// them, in Unix milliseconds, or 0. It belongs to the membership: see [MemberFields].
	CaughtUp int64
	// CountsImports is set if imported messages can be unread: see [importTables].
	CountsImports bool
	// HasMark is set if the member has marked the room as unread, even if a further position has
	// ended that. Only [DB.Reads] sets it.
	HasMark bool
}

// UnreadAfter returns the position after which messages count as unread.
func (r *Read) UnreadAfter() message.Position {
	if r.CaughtUp != 0 && r.CaughtUp >= r.At {
		return message.Position{At: r.CaughtUp + 1}
	}
	return r.Position
}

// Unread returns the range of the messages that may be unread, with a limit.
func (r *Read) Unread(limit int) Range {
	return Range{
		Member: r.Member, Channel: r.Channel, After: r.UnreadAfter(), Limit: limit, WithImports: r.CountsImports,
	}
}

// saveReadsSQL returns the statement of [DB.SaveReads]. $7 is when the gateway sent it. It can hang
// in the network, so it skips the members who were erased after that time.
func saveReadsSQL() string {
	return `WITH new AS MATERIALIZED (
		SELECT *, (SELECT r FROM starling.reads r WHERE r.member = new.member AND r.channel = new.channel) AS stored
		FROM unnest($1::text[], $2::text[], $3::text[], $4::timestamptz[], $5::bigint[], $6::bigint[])
			new (member, channel, mid, at, boot, number)
	), saved AS (
		INSERT INTO starling.reads AS r (member, channel, mid, at, boot, number)
		SELECT member, channel, mid, at, boot, number FROM new
		WHERE (((stored).at, (stored).boot, (stored).number) < (at, boot, number)) IS NOT false
			AND NOT ` + isErased("member", "$7") + `
		ON CONFLICT (member, channel) DO UPDATE
		SET mid = excluded.mid, at = excluded.at, boot = excluded.boot, number = excluded.number
		WHERE (r.at, r.boot, r.number) < (excluded.at, excluded.boot, excluded.number)
	)
	SELECT (stored).at, (stored).boot, (stored).number, member, channel, (stored).mid FROM new
	WHERE ((stored).at, (stored).boot, (stored).number) > (at, boot, number)`
}

// SaveReads stores how far members have read. Positions only move forward, so several gateways can
// save them in any order. Those that are stored already cost neither a write nor a lock.
// It returns the stored positions that are further than those of the list.
func (db *DB) SaveReads(ctx context.Context, list []Read) (further []Read, err error) {
	list = slices.Clone(list)
	slices.SortFunc(list, func(r, x Read) int { // so that two gateways lock rows in the same order
		return cmp.Or(cmp.Compare(r.Member, x.Member), cmp.Compare(r.Channel, x.Channel), x.Compare(r.Position))
	})
	list = slices.CompactFunc(list, func(r, x Read) bool { return r.Member == x.Member && r.Channel == x.Channel })
	var (
		member, channel, mid []string
		p                    positions
	)
	for _, r := range list {
		member = append(member, r.Member)
		channel = append(channel, r.Channel)
		mid = append(mid, r.MID)
		p.add(r.Position)
	}
	var r Read
	args := []any{member, channel, mid, p.at, p.boot, p.number, millis(db.cfg.Now().UnixMilli())}
	err = db.chores.use(ctx, "saving read positions", func(c *conn) error {
		into := append(intoPosition(&r.Position), &r.Member, &r.Channel, &r.MID)
		return c.queryDurably(ctx, saveReadsSQL(), args, into, func() { further = append(further, r) })
	})
	return further, err
}

// lookups combine the queries of concurrent callers for read positions and counts, and queue their
// changes of memberships.
type lookups struct {
	// trips and heavyTrips serve [share].
	trips, heavyTrips *fair.Batcher[waitingRead, error]
	reads             *fair.Batcher[Membership, Read]
	counts            *fair.Batcher[Range, Counted]
	changes           *fair.Batcher[changeRequest, attempt]
	// outboxSenders and outboxChannels serve [DB.AwaitOutbox] and [DB.AwaitOutboxIn].
	outboxSenders, outboxChannels *fair.Batcher[string, idRange]
}

func (db *DB) newLookups() lookups {
	const reads, counts, timeout = 1000, 200, time.Minute // callers have shorter ones
	return lookups{
		db.newTrips(readerConnections), db.newTrips(1),
		fair.NewBatcher(db.pool.ctx, fair.BatchOptions[Membership, Read]{
			Open: 1, Items: reads, Timeout: timeout, Call: db.findReads,
		}),
		fair.NewBatcher(db.pool.ctx, fair.BatchOptions[Range, Counted]{
			Open: 1, Items: counts, Timeout: timeout, Call: db.Count,
		}),
		db.newChanges(), db.newOutboxSearch("sender"), db.newOutboxSearch("channel"),
	}
}

// lookUp asks a batcher on behalf of an owner, which is a member or a channel. Owners take turns.
func lookUp[Q, A any](ctx context.Context, b *fair.Batcher[Q, A], owner string, questions []Q) ([]A, error) {
	answers, errs := b.Do(ctx, owner, questions)
	err := cmp.Or(errs...)
	switch {
	case err == nil:
		return answers, nil
	case Reason(err) == ErrOther: // such as the error of a context that has ended
		return nil, explain(ctx, err)
	default:
		return nil, err
	}
}

// Reads returns how far a member has read channels, without those in which all messages are
// unread, unless they have a mark. Concurrent calls share a query.
func (db *DB) Reads(ctx context.Context, member string, channels []string) ([]Read, error) {
	questions := make([]Membership, len(channels))
	for i, channel := range channels {
		questions[i] = Membership{Channel: channel, Member: member}
	}
	list, err := lookUp(ctx, db.lookups.reads, member, questions)
	return slices.DeleteFunc(list, func(r Read) bool { return r.MID == "" && r.CaughtUp == 0 && !r.HasMark }), err
}

const findReadsSQL = `SELECT ` + readColumns + `, s.member, s.channel, ` + caughtUp + `,
		s.counts_imports IS true, s.marked_unread_at IS NOT NULL, n
	FROM (
		SELECT * FROM unnest($1::text[], $2::text[]) WITH ORDINALITY q (member, channel, n) LEFT JOIN LATERAL (
			SELECT caught_up, counts_imports, marked_unread_at FROM starling.memberships m
			WHERE m.member = q.member AND m.channel = q.channel LIMIT 1
		) m ON true
	) s LEFT JOIN LATERAL (` + readOfMembership + `) r ON true`

func (db *DB) findReads(ctx context.Context, questions []Membership) ([]Read, error) {
	var (
		members, channels []string
		r                 Read
		n                 int
	)
	for _, q := range questions {
		members, channels = append(members, q.Member), append(channels, q.Channel)
	}
	list := make([]Read, len(questions))
	err := db.readers.use(ctx, "loading read positions", func(c *conn) error {
		into := append(r.into(), &r.Member, &r.Channel, (*millis)(&r.CaughtUp), &r.CountsImports, &r.HasMark, &n)
		return c.query(ctx, findReadsSQL, []any{members, channels}, into, func() { list[n-1] = r })
	})
	return list, err
}

// CountFor is [DB.Count] for the ranges of one member. Concurrent calls share a query.
func (db *DB) CountFor(ctx context.Context, member string, ranges []Range) ([]Counted, error) {
	return lookUp(ctx, db.lookups.counts, member, ranges)
}

// A Range selects messages of a channel between two positions, without those at its ends. Zero
// means the channel's start or end.
type Range struct {
	// Member is the one whose own messages do not count.
	Member, Channel string
	// After is the older end of the range, and From the newer one, at which counting begins.
	After, From message.Position
	// Limit is where counting stops.
	Limit int
	// WithImports includes imported messages.
	WithImports bool
}

// lowestBoot is [lowestUnreadBoot] for the range.
func (r *Range) lowestBoot() boot {
	if r.WithImports {
		return boot(ImportBoot)
	}
	return boot(ImportBoot + 1)
}

// Counted is the result for a [Range].
type Counted struct {
	// Scanned is the number of messages that were looked at.
	Unread, Scanned int
	// Newest has the boot and number of the range's last message. Only [DB.Count] sets it.
	Newest message.Position
}

// countScan is how many messages of a channel are read to find those of other members.
const countScan = "1000"

// newestMain selects a channel's undeleted messages m that are not about another one, newest first.
// Only the index messages_main has this order. Compare the channel with ANY.
const newestMain = `m.about IS NULL AND m.payload IS NOT NULL
	ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number - 0 DESC`

// countRange counts the messages of a range r.
const countRange = `WITH latest AS MATERIALIZED (
		SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
			SELECT sender, m.boot, m.number FROM starling.messages m
			WHERE m.channel = ANY (ARRAY[r.channel]) AND m.at BETWEEN r.at AND r.until AND m.boot >= r.lowest_boot
				AND ((m.at, m.boot, m.number) > (r.at, r.boot, r.number)
					AND (m.at, m.boot, m.number) < (r.until, r.until_boot, r.until_number)) IS true
				AND ` + newestMain + ` LIMIT ` + countScan + `
		) m)
	SELECT count(*) counted,
		CASE WHEN count(*) < r.most THEN (SELECT count(*) FROM latest) ELSE coalesce(max(n), 0) END scanned,
		(SELECT boot FROM latest LIMIT 1) newest_boot, (SELECT number FROM latest LIMIT 1) newest_number
	FROM (SELECT n FROM latest WHERE sender IS DISTINCT FROM r.member LIMIT r.most) found`

const countSQL = `SELECT counted, scanned, coalesce(newest_boot, 0), coalesce(newest_number, 0)
	FROM unnest($2::text[], $3::timestamptz[], $4::bigint[], $5::bigint[], $6::timestamptz[], $7::bigint[], $8::bigint[],
		$9::bigint[], $1::text[], $10::bigint[])
		r(channel, at, boot, number, until, until_boot, until_number, most, member, lowest_boot),
	LATERAL (` + countRange + `) c`

// Count returns the number of messages in each range that its member has not sent, and that are
// neither deleted nor about another one. It only looks at the latest 1,000, including the member's
// own.
func (db *DB) Count(ctx context.Context, ranges []Range) (counts []Counted, err error) {
	var (
		member, channel []string
		after, from     positions
		most            []int
		lowest          []boot
	)
	for _, r := range ranges {
		member = append(member, r.Member)
		channel = append(channel, r.Channel)
		most = append(most, max(0, r.Limit))
		lowest = append(lowest, r.lowestBoot())
		after.add(cmp.Or(r.After, message.Position{At: -never}))
		from.add(cmp.Or(r.From, message.Position{At: never}))
	}
	args := []any{member, channel, after.at, after.boot, after.number, from.at, from.boot, from.number, most, lowest}
	var n Counted
	err = db.readers.use(ctx, "counting messages", func(c *conn) error {
		into := []any{&n.Unread, &n.Scanned, (*boot)(&n.Newest.Boot), &n.Newest.Number}
		return c.query(ctx, countSQL, args, into, func() { counts = append(counts, n) })
	})
	return counts, err
}

// FirstUnread returns the first message after a read position that [DB.Count] would count, or "".
// If types are given, it has one of them. It only looks at 1,000, including the member's own.
func (db *DB) FirstUnread(ctx context.Context, read Read, types []string) (mid string, err error) {
	const first = `SELECT mid FROM (
			SELECT mid, sender, type FROM starling.messages m WHERE channel = ANY (ARRAY[@channel]) AND at >= @at
				AND boot >= @lowest_boot
				AND ((at, boot, number) > (@at, @boot, @number)) IS true AND about IS NULL AND payload IS NOT NULL
			ORDER BY channel, at, boot, number - 0 LIMIT ` + countScan + `
		) m WHERE sender IS DISTINCT FROM @member AND (type = ANY (@types::text[]) OR @any::boolean) LIMIT 1`
	unread := read.Unread(0)
	after := cmp.Or(unread.After, message.Position{At: -never})
	args := []any{named{
		"member": read.Member, "channel": read.Channel, "types": types, "any": len(types) == 0,
		"lowest_boot": unread.lowestBoot(),
		"at":          millis(after.At), "boot": boot(after.Boot), "number": int64(after.Number),
	}}
	err = db.readers.use(ctx, "looking for the first unread message", func(c *conn) error {
		return c.query(ctx, first, args, []any{&mid}, nil)
	})
	return mid, err
}
