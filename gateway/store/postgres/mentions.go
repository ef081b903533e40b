package postgres

import (
	"context"
	"strings"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// mentionTables is the twelfth migration. A mention copies since from its membership, so that it
// does not return if the member is removed and added again. about is empty outside threads.
//
// There, the room's read position decides whether a mention is unread, and in a thread, the row in
// thread_reads does. is_read overrides both. It also keeps read replies out of mentions_unread, so
// that counting never has to skip them.
const mentionTables = `
	CREATE TABLE IF NOT EXISTS starling.mentions (
		mid text COLLATE "C" NOT NULL,
		member text COLLATE "C" NOT NULL,
		channel text COLLATE "C" NOT NULL,
		since timestamptz(3) NOT NULL,
		about text COLLATE "C" NOT NULL,
		at timestamptz(3) NOT NULL,
		boot bigint NOT NULL,
		number bigint NOT NULL,
		is_direct boolean NOT NULL,
		is_read boolean NOT NULL,
		PRIMARY KEY (mid, member)
	);
	CREATE INDEX IF NOT EXISTS mentions_member ON starling.mentions (member, at, boot, number);
	CREATE INDEX IF NOT EXISTS mentions_unread ON starling.mentions (member, channel, since, is_direct, about, at)
		WHERE NOT is_read;
	CREATE TABLE IF NOT EXISTS starling.thread_reads (
		member text COLLATE "C" NOT NULL,
		channel text COLLATE "C" NOT NULL,
		about text COLLATE "C" NOT NULL,
		mid text COLLATE "C" NOT NULL,
		at timestamptz(3) NOT NULL,
		boot bigint NOT NULL,
		number bigint NOT NULL,
		PRIMARY KEY (member, channel, about)
	);
	COMMENT ON TABLE starling.mentions IS 'Messages that may name a member. Only gateways can tell which rows count';
	COMMENT ON TABLE starling.thread_reads IS 'How far members have read threads';`

// These parts of statements are about a mention x, its membership s, and the read position r of
// that, which may be missing.
const (
	membershipOfMention = `SELECT * FROM starling.memberships s
		WHERE s.channel = x.channel AND s.member = x.member AND s.since = x.since LIMIT 1`
	// isReadInThread is the condition that the position in its thread has reached x.
	isReadInThread = `(SELECT (t.at, t.boot, t.number) >= (x.at, x.boot, x.number) FROM starling.thread_reads t
		WHERE t.member = x.member AND t.channel = x.channel AND t.about = x.about) IS true`
	isAfterRead = `((x.at, x.boot, x.number) > (r.at, r.boot, r.number)) IS NOT false`
	// isUnreadMention does not look at the message, or at muting and hiding.
	isUnreadMention = `NOT x.is_read AND CASE WHEN x.about = '' THEN ` + isAfterRead + `
		ELSE NOT ` + isReadInThread + ` END`
	// mayBeUnread lists the mentions x of s that are after r or in a thread, and not marked as read.
	// Because "" sorts first, one range of the index has both.
	mayBeUnread = `unnest(CASE WHEN s.muted THEN '{t}' ELSE '{t,f}'::boolean[] END) kind, LATERAL (
		SELECT ctid AS place, * FROM starling.mentions x
		WHERE x.member = s.member AND x.channel = s.channel AND x.since = s.since AND x.is_direct = kind AND NOT x.is_read
			AND (x.about, x.at) >= ('', coalesce(r.at, '-infinity')) AND (x.about <> '' OR ` + isAfterRead + `)
		ORDER BY x.about, x.at OFFSET 0) x`
	// wakeInboxes begins a statement that selects the channels and members whose inboxes must reload
	// an entry. Gateways don't tell inboxes about replies, so these take the way of a muted room.
	wakeInboxes = `INSERT INTO starling.membership_changes (added, private, id, channel, member)
		SELECT true AS added, true AS private, starling.next_change(), channel, member FROM `
)

// isDueMention returns the SQL condition that a mention x deserves a notice.
func isDueMention() string {
	return isUnreadMention + ` AND (x.is_direct OR NOT s.muted) AND NOT ` + isHidden + ` AND ` + hasMessage
}

// addMentionsSQL takes the message, the member and is_direct of each name. It only covers rows that
// this transaction has inserted, which xmin and xmax tell. So an edit adds no mention, and neither
// does a new archiver that repeats the latest messages.
func addMentionsSQL() string {
	return `WITH added AS (
		INSERT INTO starling.mentions (mid, member, channel, since, about, at, boot, number, is_direct, is_read)
		SELECT x.mid, x.member, x.channel, s.since, x.about, x.at, x.boot, x.number, n.is_direct,
			x.about <> '' AND ` + isReadInThread + `
		FROM unnest($1::text[], $2::text[], $3::boolean[]) n (mid, member, is_direct), LATERAL (
			SELECT mid, n.member, channel, coalesce(about, '') AS about, at, boot, number FROM starling.messages m
			WHERE m.mid = n.mid AND (payload IS NOT NULL AND xmin = pg_current_xact_id()::xid AND xmax = 0) IS true LIMIT 1
		) x, LATERAL (
			SELECT since, caught_up FROM starling.memberships s WHERE s.channel = x.channel AND s.member = x.member LIMIT 1
		) s WHERE (x.at > s.caught_up) IS NOT false AND NOT ` + isErased("x.member", "x.at") + `
		ON CONFLICT DO NOTHING RETURNING channel, member, about
	) ` + wakeInboxes + `added WHERE about <> '' RETURNING true`
}

// reviseMentionsSQL takes changed messages, their revisions, the members whom they still name, and
// those of them in "mentions", one on each line. A hidden room that a mention has brought back
// stays. It never waits for a row that somebody else is changing.
func reviseMentionsSQL() string {
	return `WITH found AS MATERIALIZED (
		SELECT x.*, m.is_deleted OR x.member <> ALL (string_to_array(c.members, chr(10))) AS is_dropped,
			x.is_direct AND x.member <> ALL (string_to_array(c.direct, chr(10))) AS is_lowered
		FROM unnest($1::text[], $2::bigint[], $3::text[], $4::text[]) c (mid, rev, members, direct), LATERAL (
			SELECT mid, payload IS NULL AS is_deleted FROM starling.messages m
			WHERE m.mid = ` + rowID("c.mid") + ` AND (payload IS NULL OR m.rev = c.rev) IS true LIMIT 1
		) m, LATERAL (
			SELECT ctid AS place, channel, member, about, at, is_direct FROM starling.mentions x
			WHERE x.mid = m.mid FOR UPDATE SKIP LOCKED
		) x
	), dropped AS (
		DELETE FROM starling.mentions WHERE ctid = ANY (ARRAY(SELECT place FROM found WHERE is_dropped))
	), lowered AS (
		UPDATE starling.mentions SET is_direct = false
		WHERE ctid = ANY (ARRAY(SELECT place FROM found WHERE is_lowered AND NOT is_dropped))
	), shown AS (
		UPDATE starling.memberships SET hidden = NULL WHERE ctid = ANY (ARRAY(SELECT s.ctid FROM found x, LATERAL (
			SELECT ctid FROM starling.memberships s WHERE s.channel = x.channel AND s.member = x.member AND s.hidden < x.at
			FOR UPDATE SKIP LOCKED
		) s WHERE x.is_lowered))
	) ` + wakeInboxes + `found WHERE about <> '' RETURNING true`
}

// A mentionWrite has the arguments of [addMentionsSQL] and [reviseMentionsSQL].
type mentionWrite struct {
	added struct {
		mids, members []string
		isDirect      []bool
	}
	revised struct {
		mids, members, direct []string
		revs                  []int64
	}
	// hasReplies is set if the statements may wake inboxes.
	hasReplies bool
}

func (w *mentionWrite) add(m *message.Message) {
	names, isChanged := m.Names(), m.Change.Kind != message.Original
	members := make([]string, len(names))
	var direct []string
	for i, name := range names {
		if name.IsDirect {
			direct = append(direct, name.Member)
		}
		members[i] = name.Member
		w.added.mids = append(w.added.mids, m.MID)
		w.added.members = append(w.added.members, name.Member)
		w.added.isDirect = append(w.added.isDirect, name.IsDirect)
	}
	if isChanged {
		w.revised.mids = append(w.revised.mids, m.MID)
		w.revised.revs = append(w.revised.revs, int64(m.Change.Rev))
		w.revised.members = append(w.revised.members, strings.Join(members, "\n"))
		w.revised.direct = append(w.revised.direct, strings.Join(direct, "\n"))
	}
	w.hasReplies = w.hasReplies || m.About != "" && (isChanged || len(names) > 0)
}

func (w *mentionWrite) statements() (list []statement) {
	if a := &w.added; len(a.mids) > 0 {
		list = append(list, statement{sql: addMentionsSQL(), args: []any{a.mids, a.members, a.isDirect}})
	}
	if r := &w.revised; len(r.mids) > 0 {
		list = append(list, statement{sql: reviseMentionsSQL(), args: []any{r.mids, r.revs, r.members, r.direct}})
	}
	return list
}

// ofMembership selects the membership s for the channel $1 and the member $2.
const ofMembership = `(SELECT * FROM starling.memberships s WHERE s.channel = $1 AND s.member = $2 LIMIT 1) s`

// markRead marks the rows in "cleared" as read. Those that are locked are about to be deleted.
const markRead = `UPDATE starling.mentions SET is_read = true WHERE ctid = ANY (ARRAY(SELECT place FROM cleared))`

// readThreadSQL takes the thread as $3, the ID and position of a message as $4 to $7, and the
// thread that this belongs to as $8. The row of a copy can have a later position.
func readThreadSQL() string {
	return `WITH given AS MATERIALIZED (
		SELECT s.member, s.channel, s.since, ` + rowID("$3::text") + ` AS about, p.* FROM ` + ofMembership + `, (
			SELECT $4::text AS mid, $5::timestamptz AS at, $6::bigint AS boot, $7::bigint AS number
			UNION ALL SELECT mid, at, boot, number FROM starling.messages WHERE mid = ` + rowID("$4") + `
			ORDER BY at DESC, boot DESC, number DESC LIMIT 1
		) p WHERE ` + rowID("$3") + ` = ` + rowID("$8::text") + `
	), saved AS (
		INSERT INTO starling.thread_reads AS t (member, channel, about, mid, at, boot, number)
		SELECT member, channel, about, mid, at, boot, number FROM given
		ON CONFLICT (member, channel, about) DO UPDATE
		SET mid = excluded.mid, at = excluded.at, boot = excluded.boot, number = excluded.number
		WHERE (t.at, t.boot, t.number) < (excluded.at, excluded.boot, excluded.number) RETURNING channel, member
	), cleared AS (
		SELECT place FROM given g, unnest('{t,f}'::boolean[]) kind, LATERAL (
			SELECT ctid AS place FROM starling.mentions x
			WHERE x.member = g.member AND x.channel = g.channel AND x.since = g.since AND x.is_direct = kind
				AND NOT x.is_read AND x.about = ANY (ARRAY[g.about])
				AND ((x.at, x.boot, x.number) <= (g.at, g.boot, g.number)) IS true
			ORDER BY x.about, x.at OFFSET 0
		) x
	), marked AS (` + markRead + `), noted AS (` + wakeInboxes + `saved)
	SELECT ` + rowID("$3") + ` = ` + rowID("$8")
}

// ReadThread stores that a member has read a thread up to a message, which may have no row yet.
// The position only moves forward, and is only stored for members of the room. isInThread is false
// if the message is neither a reply in the thread nor its first message.
func (db *DB) ReadThread(ctx context.Context, member, about string, m *message.Message) (isInThread bool, err error) {
	thread := m.About
	if thread == "" || m.MID == about {
		thread = m.MID
	}
	return db.changeMembership(ctx, member, readThreadSQL(),
		m.Channel, member, about, m.MID, millis(m.At), boot(m.Boot), int64(m.Number), thread)
}

// clearMentionsSQL treats the room as not muted, or mentions would return once it is not.
const clearMentionsSQL = `WITH cleared AS (
		SELECT place FROM (SELECT member, channel, since, false AS muted FROM ` + ofMembership + `) s
		LEFT JOIN LATERAL (` + readOfMembership + `) r ON true, ` + mayBeUnread + `
	), marked AS (` + markRead + ` RETURNING channel, member
	), noted AS (` + wakeInboxes + `marked LIMIT 1)
	SELECT true`

// ClearMentions marks all of a member's stored mentions in a channel as read.
func (db *DB) ClearMentions(ctx context.Context, m Membership) error {
	_, err := db.changeMembership(ctx, m.Member, clearMentionsSQL, m.Channel, m.Member)
	return err
}
