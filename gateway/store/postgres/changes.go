package postgres

import (
	"context"
	"encoding/binary"
	"math"
	"slices"
	"time"
)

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

// A Change says that a membership was added, updated or removed. A later one may have undone that.
type Change struct {
	Membership
	// EndsNoRole is set unless the member was removed or may have another role. The table and the
	// frames between gateways call it "added".
	EndsNoRole bool `json:"added,omitempty"`
	// IsPrivate is set if only the member's own inbox is affected. Without a member, the room's data
	// has changed.
	IsPrivate bool `json:"private,omitempty"`
	// Outcome was read after the change, so it includes later ones. A private change has none.
	Outcome
}

// MayRevoke reports whether the member may have lost permissions. Roles have no order, so that
// includes a promotion.
func (c Change) MayRevoke() bool { return !c.EndsNoRole }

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
	return slices.ContainsFunc(c.List, func(change Change) bool { return change.MayRevoke() && channels[change.Channel] })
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

// Server names the server of the last look. It changes with a failover or a restart.
func (f *ChangeFeed) Server() string { return f.server }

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

const snapshotSQL = `SELECT pg_snapshot_xmax(s)::text::bigint, ARRAY(SELECT pg_snapshot_xip(s)::text::bigint),
	` + serverID + ` FROM pg_current_snapshot() s`

// Look notes the transactions that have ended since the last look.
func (f *ChangeFeed) Look(ctx context.Context) error {
	var (
		next    uint64
		running []uint64
		server  string
	)
	err := f.db.access.use(ctx, "reading changes of memberships", func(c *conn) error {
		return c.readCommitted(ctx, statement{sql: snapshotSQL, into: []any{&next, &running, &server}})
	})
	if err != nil {
		return err
	}
	f.looks++
	isSweep := !f.HasMore() && time.Now().After(f.nextSweep)
	hasRestarted := server != f.server || next < f.next // recovery from a crash keeps the start time
	if isSweep || hasRestarted || len(f.spans) > maxWaitingSpans {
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
		array_agg(n), array_agg(id), array_agg(channel), array_agg(member), array_agg(private),
		array_agg(coalesce(o.role, '')), array_agg(coalesce(o.at, 0)), array_agg(coalesce(o.added, 0))
	FROM unnest($1::boolean[], $2::uuid[], $3::uuid[]) WITH ORDINALITY s (added, after, last, n), LATERAL (
		SELECT id, channel, member, private FROM starling.membership_changes c
		WHERE c.added = s.added AND c.id > s.after AND c.id <= s.last ORDER BY c.id LIMIT $4
	) c LEFT JOIN LATERAL (` + outcomeOf + ` AND NOT c.private OFFSET 0) o ON true`

// Read returns up to limit changes of the transactions that were looked at. limit must be at least
// 100.
func (f *ChangeFeed) Read(ctx context.Context, limit int) (changes Changes, err error) {
	var (
		kinds, private    []bool
		after, last       [][16]byte
		numbers           []int
		channels, members []string
		roles             []string
		times, addedAt    []int64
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
		into := []any{&changes.After, &numbers, &changes.ids, &channels, &members, &private, &roles, &times, &addedAt}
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
		outcome := Outcome{roles[i], times[i], addedAt[i]}
		changes.List = append(changes.List, Change{Membership{channels[i], members[i]}, s.added, private[i], outcome})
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
		added[i] = c.EndsNoRole
	}
	return db.access.use(ctx, "deleting changes of memberships", func(c *conn) error {
		return c.readCommitted(ctx, statement{sql: remove, args: []any{changes.ids, changes.After, next, added}})
	})
}
