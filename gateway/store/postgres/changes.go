package postgres

import (
	"context"
	"encoding/binary"
	"math"
	"slices"
	"time"
)

// starling.add_member limits a member to 5,000 rooms. Counting them for each new one would be
// quadratic. So from 100 rooms on, each addition leaves a row in membership_counts, and every
// eighth replaces the latest rows with their sum. Rows are never updated, so transactions do not
// wait for each other. The sum ignores removals, and can miss concurrent additions. So the rooms
// are counted again when it has doubled, or has come half the way to the limit: a count of 100 is
// trusted up to 200, and one of 4,000 up to 4,520.
//
// If starling.remove_member finds no row, it waits for an addition over HTTP that is about to
// commit: see [DB.tryChange]. It then raises and catches an exception to free that lock at once.
// Otherwise, a bulk removal would run out of locks.
//
// With REPEATABLE READ, DELETE cannot see a row that is newer than the transaction. So the removal
// tries an INSERT, which raises a serialization failure if it meets such a row. In all other cases,
// the INSERT is rolled back, even if a user's foreign key or trigger has refused it.

// membershipQueue replaces starling.add_member and starling.remove_member. It locks no table. From
// this migration on, the ID of a change begins with the number of its transaction: see
// [ChangeFeed].
const membershipQueue = `
	CREATE TABLE IF NOT EXISTS starling.membership_counts (
		member text COLLATE "C" NOT NULL,
		id bigint GENERATED ALWAYS AS IDENTITY,
		rooms bigint,
		valid_to bigint,
		PRIMARY KEY (member, id)
	);
	COMMENT ON TABLE starling.membership_counts IS 'Estimates of how many rooms the members of many have';
	CREATE OR REPLACE FUNCTION starling.next_change() RETURNS uuid LANGUAGE sql AS $function$
		SELECT (lpad(to_hex(pg_current_xact_id()::text::bigint), 16, '0') || right(gen_random_uuid()::text, 17))::uuid
	$function$;
	CREATE OR REPLACE FUNCTION starling.add_member(channel text, member text) RETURNS boolean
	LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off
	SET enable_bitmapscan = off SET jit = off AS $function$
	DECLARE
		who CONSTANT text COLLATE "C" := member;
		total bigint;
		valid bigint;
		latest bigint;
		counted boolean;
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
		IF NOT FOUND THEN
			RETURN false;
		END IF;
		FOR attempt IN 1..2 LOOP
			SELECT rooms + n, valid_to, n INTO total, valid, latest FROM (
				SELECT *, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
					SELECT rooms, valid_to FROM starling.membership_counts c WHERE c.member = who ORDER BY id DESC LIMIT 100
				) newest
			) numbered WHERE rooms IS NOT NULL LIMIT 1;
			counted := total IS NULL OR total > valid;
			IF counted THEN
				SELECT count(*) INTO total FROM starling.memberships m WHERE m.member = who;
				valid := least(2 * total, (total + 5000) / 2 + 20, 5000);
			END IF;
			EXIT WHEN total <= 4900 OR attempt = 2;
			PERFORM pg_advisory_xact_lock(hashtextextended(who, 7236832785617907811));
		END LOOP;
		IF total > 5000 THEN
			RAISE program_limit_exceeded USING
				MESSAGE = format('member %s has reached the limit of 5000 memberships: remove one first', to_json(who));
		END IF;
		IF counted AND (latest IS NOT NULL OR total >= 100) OR latest >= 8 THEN
			DELETE FROM starling.membership_counts WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM starling.membership_counts WHERE ctid = ANY (ARRAY(
					SELECT ctid FROM starling.membership_counts c WHERE c.member = who ORDER BY id DESC LIMIT latest
				)) FOR UPDATE SKIP LOCKED
			));
			INSERT INTO starling.membership_counts (member, rooms, valid_to) SELECT who, total, valid WHERE total >= 100;
		ELSIF NOT counted THEN
			INSERT INTO starling.membership_counts (member) VALUES (who);
		END IF;
		INSERT INTO starling.membership_changes (added, id, channel, member) VALUES (true, starling.next_change(), $1, $2);
		RETURN true;
	END $function$;
	CREATE OR REPLACE FUNCTION starling.remove_member(channel text, member text) RETURNS boolean
	LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off AS $function$
	BEGIN
		PERFORM starling.check_name('channel', channel), starling.check_name('member', member);
		FOR attempt IN 1..2 LOOP
			DELETE FROM starling.memberships m WHERE m.channel = $1 COLLATE "C" AND m.member = $2 COLLATE "C";
			EXIT WHEN FOUND;
			IF attempt = 2 THEN
				RETURN false;
			END IF;
			BEGIN
				PERFORM pg_advisory_xact_lock_shared(` + membershipLock + `);
				IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable') THEN
					INSERT INTO starling.memberships (channel, member) VALUES ($1, $2) ON CONFLICT DO NOTHING;
				END IF;
				RAISE no_data_found;
			EXCEPTION WHEN no_data_found OR integrity_constraint_violation OR raise_exception THEN
			END;
		END LOOP;
		INSERT INTO starling.membership_changes (added, id, channel, member) VALUES (false, starling.next_change(), $1, $2);
		RETURN true;
	END $function$;`

const (
	// maxSpans limits the spans of one read, and maxWaitingSpans those of a feed.
	maxSpans, maxWaitingSpans = 100, 10_000
	// An ID that is more than foreignAhead transactions ahead of the newest one cannot come from
	// this server. Such IDs exist, because those of format 4 are random.
	foreignAhead = 1 << 32
	// sweepChangesEvery is the least time between two looks at all changes. The pause grows by
	// sweepChangesShare times the duration of the read: one of 10 ms adds 10 seconds.
	sweepChangesEvery, sweepChangesShare = time.Minute, 1000
)

// A Change says that a membership was added or removed. A later one may have undone that.
type Change struct {
	Membership
	Added bool `json:"added,omitempty"`
}

// Changes are additions and removals of members that gateways have yet to apply.
type Changes struct {
	// After is the version that the last [DB.DeleteChanges] has stored, a random number. If a
	// gateway has never seen this version, it has missed changes that are deleted by now.
	After int64
	List  []Change
	ids   [][16]byte
}

// RemovesFrom reports whether a member is removed from one of the given channels.
func (c *Changes) RemovesFrom(channels map[string]bool) bool {
	return slices.ContainsFunc(c.List, func(change Change) bool { return !change.Added && channels[change.Channel] })
}

// xidOf returns the number of the transaction that has made a change, from the change's ID.
func xidOf(id [16]byte) uint64 { return binary.BigEndian.Uint64(id[:]) }

func idOf(xid, rest uint64) (id [16]byte) {
	binary.BigEndian.PutUint64(id[:], xid)
	binary.BigEndian.PutUint64(id[8:], rest)
	return id
}

// A span is a range of changes to read: either the additions or the removals that follow a given
// ID, up to and including those of the transaction lastXID.
type span struct {
	added   bool
	after   [16]byte
	lastXID uint64
	// look says which call of [ChangeFeed.Look] has found it, counting from 1.
	look int
}

// A ChangeFeed reads each change of a membership once. Like the [Outbox], it only looks at the
// transactions that have ended since its last snapshot: neither deleted rows nor long transactions
// make it slow. Large transactions take turns with the others. It is not safe for concurrent use.
type ChangeFeed struct {
	db *DB
	// next and running are the last snapshot. If next is 50 and running has 47, all transactions up
	// to 49 had ended, except for 47. It is only valid on the server that it came from, which is
	// unknown before the first look.
	next    uint64
	running []uint64
	server  string
	// spans have the changes that were not read yet, in the order of their turns.
	spans []span
	looks int
	// nextSweep is when to look at all changes again, because replication can add some with any ID.
	// It is zero from such a look until the next read.
	nextSweep time.Time
}

// ChangeFeed returns a feed that begins with all changes in the table.
func (db *DB) ChangeFeed() *ChangeFeed { return &ChangeFeed{db: db} }

// Rewind makes the next look find all changes in the table.
func (f *ChangeFeed) Rewind() { f.server, f.spans = "", nil }

// HasMore reports whether [ChangeFeed.Read] has work left.
func (f *ChangeFeed) HasMore() bool { return len(f.spans) > 0 }

// IsNew reports whether a transaction was still running at the last look, or began after it.
func (f *ChangeFeed) IsNew(xid uint64) bool {
	return f.server == "" || xid >= f.next || slices.Contains(f.running, xid)
}

// UnreadRemovals returns the number of the latest look whose removals were not all read, or 0.
func (f *ChangeFeed) UnreadRemovals() (look int) {
	for _, s := range f.spans {
		if !s.added {
			look = max(look, s.look)
		}
	}
	return look
}

// Look notes the transactions that have ended since the last look.
func (f *ChangeFeed) Look(ctx context.Context) error {
	const look = `SELECT pg_snapshot_xmax(s)::text::bigint, ARRAY(SELECT pg_snapshot_xip(s)::text::bigint),
		concat(pg_postmaster_start_time(), current_database()) FROM pg_current_snapshot() s`
	var (
		next    uint64
		running []uint64
		server  string
	)
	err := f.db.access.use(ctx, "reading changes of memberships", func(c *conn) error {
		return c.readCommitted(ctx, statement{sql: look, into: []any{&next, &running, &server}})
	})
	if err != nil {
		return err
	}
	f.looks++
	isSweep := !f.HasMore() && time.Now().After(f.nextSweep)
	if isSweep || server != f.server || len(f.spans) > maxWaitingSpans {
		f.spans = nil
		f.next, f.running = 0, nil
		f.nextSweep = time.Time{}
		f.add(next, next+foreignAhead)
	}
	if !slices.ContainsFunc(f.spans, func(s span) bool { return s.lastXID == math.MaxUint64 }) {
		f.add(next+foreignAhead, 0)
	}
	for _, xid := range f.running {
		if !slices.Contains(running, xid) {
			f.add(xid, xid+1)
		}
	}
	for _, xid := range running { // which are in order
		if xid >= f.next {
			f.add(f.next, xid)
			f.next = xid + 1
		}
	}
	f.add(f.next, next)
	f.next, f.running, f.server = next, running, server
	return nil
}

// add adds the spans of the transactions from first to just before end. An end of 0 means no limit.
func (f *ChangeFeed) add(first, end uint64) {
	if first != end {
		after := idOf(first, 0)
		f.spans = append(f.spans, span{false, after, end - 1, f.looks}, span{true, after, end - 1, f.looks})
	}
}

const readChangesSQL = `SELECT coalesce((SELECT changes FROM starling.membership_progress), 0),
		array_agg(n), array_agg(id), array_agg(channel), array_agg(member)
	FROM unnest($1::boolean[], $2::uuid[], $3::uuid[]) WITH ORDINALITY s (added, after, last, n), LATERAL (
		SELECT id, channel, member FROM starling.membership_changes c
		WHERE c.added = s.added AND c.id > s.after AND c.id <= s.last ORDER BY c.id LIMIT $4
	) c`

// Read returns up to limit changes of the transactions that were looked at. limit must be at least
// 100.
func (f *ChangeFeed) Read(ctx context.Context, limit int) (changes Changes, err error) {
	var (
		kinds             []bool
		after, last       [][16]byte
		numbers           []int
		channels, members []string
	)
	spans := f.spans[:min(len(f.spans), maxSpans)]
	for _, s := range spans {
		kinds = append(kinds, s.added)
		after = append(after, s.after)
		last = append(last, idOf(s.lastXID, math.MaxUint64))
	}
	perSpan := limit / max(1, len(spans))
	begin := time.Now()
	err = f.db.access.use(ctx, "reading changes of memberships", func(c *conn) error {
		into := []any{&changes.After, &numbers, &changes.ids, &channels, &members}
		return c.readCommitted(ctx, statement{sql: readChangesSQL, args: []any{kinds, after, last, perSpan}, into: into})
	})
	if err != nil {
		return Changes{}, err
	}
	if f.nextSweep.IsZero() {
		f.nextSweep = time.Now().Add(sweepChangesEvery + sweepChangesShare*time.Since(begin))
	}
	f.spans = f.spans[len(spans):]
	found := make([]int, len(spans))
	for i, n := range numbers {
		s := spans[n-1]
		changes.List = append(changes.List, Change{Membership{channels[i], members[i]}, s.added})
		found[n-1]++
		if found[n-1] == perSpan {
			f.resume(s, changes.ids[i])
		}
	}
	return changes, nil
}

// resume adds the rest of a span. The transaction that was cut off gets a span of its own, so that
// later ones need not wait for its end.
func (f *ChangeFeed) resume(s span, after [16]byte) {
	xid := xidOf(after)
	f.spans = append(f.spans, span{s.added, after, xid, s.look})
	if xid < s.lastXID {
		f.spans = append(f.spans, span{s.added, idOf(xid+1, 0), s.lastXID, s.look})
	}
}

// DeleteChanges deletes changes, and stores a new version, which later reads return as
// [Changes.After]. If another gateway has deleted some in the meantime, it stores a number that no
// gateway knows instead.
func (db *DB) DeleteChanges(ctx context.Context, changes Changes, next int64) error {
	// With = ANY on the key, PostgreSQL can prefer to read all changes.
	const remove = `WITH gone AS (
			DELETE FROM starling.membership_changes WHERE ctid = ANY (ARRAY(
				SELECT (SELECT ctid FROM starling.membership_changes c WHERE c.added = given.added AND c.id = given.id)
				FROM unnest($1::uuid[], $4::boolean[]) given (id, added)
			))
		) INSERT INTO starling.membership_progress AS p (changes) VALUES ($3)
		ON CONFLICT (one) DO UPDATE SET changes = CASE WHEN p.changes IN ($2, $3) THEN $3 ELSE ~$3 END`
	added := make([]bool, len(changes.List))
	for i, c := range changes.List {
		added[i] = c.Added
	}
	return db.access.use(ctx, "deleting changes of memberships", func(c *conn) error {
		return c.readCommitted(ctx, statement{sql: remove, args: []any{changes.ids, changes.After, next, added}})
	})
}
