package postgres

import (
	"context"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/message"
)

// noticeTable has the notices that were not delivered yet, one per member and channel. Each is
// about the newest message in its period. A later pass extends that period instead of adding a row,
// so a slow endpoint causes no backlog.
const noticeTable = `
	CREATE TABLE IF NOT EXISTS starling.notices (
		channel text COLLATE "C" NOT NULL,
		member text COLLATE "C" NOT NULL,
		after timestamptz(3) NOT NULL,
		until timestamptz(3) NOT NULL,
		due timestamptz(3) NOT NULL DEFAULT 'epoch',
		attempts integer NOT NULL DEFAULT 0,
		PRIMARY KEY (channel, member)
	);
	COMMENT ON TABLE starling.notices IS 'Notices about unread messages that gateways are about to send';`

const (
	inPeriod = `SELECT at, boot, number, mid, sender FROM starling.messages m
		WHERE m.channel = ANY (ARRAY[p.channel]) AND m.at > p.after AND m.at <= p.until AND `
	// newestInPeriod finds the newest message of a period p.
	newestInPeriod = inPeriod + newestMain + ` LIMIT 1`
	// missedInPeriod finds the newest message of a period p that the member of a membership s has not
	// sent, unless the member has read it, has muted the room or was added later. The database's clock
	// sets since, and a gateway's sets at, so the comparison allows for a difference.
	missedInPeriod = `SELECT * FROM (` + inPeriod + `m.sender IS DISTINCT FROM s.member AND ` + newestMain + ` LIMIT 1) m
		WHERE NOT s.muted AND s.since <= m.at + interval '5 seconds' AND (m.at > s.caught_up) IS NOT false
			AND (SELECT (r.at, r.boot, r.number) >= (m.at, m.boot, m.number) FROM (` + readOfMembership + `) r) IS NOT true`
)

// A Period selects messages by their time in Unix milliseconds: Period{1000, 2000} has those from
// 1001 to 2000.
type Period struct{ After, Until int64 }

// Noticed returns the time up to which [DB.Pass] has looked for unread messages, in Unix
// milliseconds. If none is stored yet, it stores and returns the given one.
func (db *DB) Noticed(ctx context.Context, first int64) (until int64, err error) {
	const begin = `INSERT INTO starling.membership_progress AS p (notices) VALUES ($1) ON CONFLICT (one)
		DO UPDATE SET notices = coalesce(p.notices, $1) RETURNING notices`
	err = db.rooms.use(ctx, "saving the progress of notices", func(c *conn) error {
		return c.readCommitted(ctx, statement{begin, []any{millis(first)}, []any{(*millis)(&until)}, nil})
	})
	return until, err
}

// ForgetNoticed removes the time of [DB.Noticed], and the notices that are waiting.
func (db *DB) ForgetNoticed(ctx context.Context) error {
	const forget = `WITH waiting AS (DELETE FROM starling.notices)
		UPDATE starling.membership_progress SET notices = NULL WHERE notices IS NOT NULL`
	return db.chores.use(ctx, "saving the progress of notices", func(c *conn) error {
		return c.execInTime(ctx, forget)
	})
}

// Queued names a channel that has got notices, and the sender of their message, if it has one. A
// channel with mentions can be named twice.
type Queued struct{ Channel, Sender string }

// Pass queues the notices of a period in the wanted channels, and returns the channels that got
// any. For each member, it takes the newest undeleted message of somebody else that is not about
// another one. Members get a notice if they belonged to the channel by then, and have not read it.
// They also get one for an unread mention.
//
// The period must begin at [DB.Noticed], which moves to its end. Otherwise, Pass fails.
func (db *DB) Pass(ctx context.Context, p Period, wanted func(channel string) bool) (queued []Queued, err error) {
	const (
		active = `SELECT channel FROM (
				SELECT channel FROM starling.messages WHERE at > $1 AND at <= $2 ORDER BY at OFFSET 0
			) m GROUP BY channel`
		queue = `WITH queued AS (
				INSERT INTO starling.notices AS n (channel, member, after, until)
				SELECT p.channel, s.member, p.after, p.until
				FROM (SELECT unnest($3::text[]), $1::timestamptz, $2::timestamptz) p (channel, after, until),
					LATERAL (` + newestInPeriod + `) m, LATERAL (
						SELECT member FROM starling.memberships s
						WHERE s.channel = ANY (ARRAY[p.channel]) AND m.mid IS NOT NULL AND EXISTS (` + missedInPeriod + ` OFFSET 0)
						ORDER BY s.channel, s.member OFFSET 0
					) s
				ON CONFLICT (channel, member) DO UPDATE SET until = excluded.until RETURNING channel
			) SELECT p.channel, coalesce(m.sender, '')
			FROM (SELECT channel, $1::timestamptz, $2::timestamptz FROM queued GROUP BY channel) p (channel, after, until),
				LATERAL (` + newestInPeriod + `) m ORDER BY p.channel`
		// It comes last, because changes of memberships wait for its lock.
		advance      = `UPDATE starling.membership_progress SET notices = $2 WHERE notices = $1 RETURNING true`
		someChannels = 1000
	)
	after, until := millis(p.After), millis(p.Until)
	err = db.rooms.use(ctx, "looking for unread messages", func(c *conn) error {
		return c.transaction(ctx, readCommittedMode, func() error {
			var (
				channels []string
				q        Queued
				isFirst  bool
			)
			into := []any{&q.Channel, &q.Sender}
			err := c.query(ctx, active, []any{after, until}, into[:1], func() { channels = append(channels, q.Channel) })
			if err != nil {
				return err
			}
			channels = slices.DeleteFunc(channels, func(channel string) bool { return !wanted(channel) })
			slices.Sort(channels)
			for some := range slices.Chunk(channels, someChannels) {
				add := func() { queued = append(queued, q) }
				list := []statement{{queue, []any{after, until, some}, into, add}}
				if notifying := db.notifying(some); len(notifying) > 0 {
					list = append(list, statement{queueMentionsSQL(), []any{after, until, notifying}, into, add})
				}
				if err = c.queryAll(ctx, list...); err != nil {
					return err
				}
			}
			err = c.query(ctx, advance, []any{after, until}, []any{&isFirst}, nil)
			if err != nil || isFirst {
				return err
			}
			return failf(ErrUnavailable, "another gateway has made the pass")
		})
	})
	return queued, err
}

// notifying returns those of the channels that have mentions.
func (db *DB) notifying(channels []string) []string {
	return slices.DeleteFunc(slices.Clone(channels), func(channel string) bool { return !db.hintsOf(channel).Mentions })
}

// queueMentionsSQL queues notices for the unread mentions between $1 and $2 in the channels $3. It
// returns each channel that has any, with one of their senders.
func queueMentionsSQL() string {
	return `WITH due AS MATERIALIZED (
			SELECT x.channel, x.member, m.sender FROM unnest($3::text[]) p (channel), LATERAL (
				SELECT mid, sender FROM starling.messages m
				WHERE m.channel = ANY (ARRAY[p.channel]) AND m.at > $1 AND m.at <= $2 ORDER BY m.channel, m.at OFFSET 0
			) m, LATERAL (SELECT * FROM starling.mentions x WHERE x.mid = m.mid OFFSET 0) x,
			LATERAL (` + membershipOfMention + `) s LEFT JOIN LATERAL (` + readOfMembership + `) r ON true
			WHERE ` + isDueMention() + `
		), queued AS (
			INSERT INTO starling.notices (channel, member, after, until)
			SELECT channel, member, $1, $2 FROM due GROUP BY channel, member ORDER BY channel, member
			ON CONFLICT (channel, member) DO UPDATE SET until = excluded.until
		) SELECT channel, coalesce(max(sender), '') FROM due GROUP BY channel`
}

// WaitingNotices returns up to limit notices without their content. Channels take turns: the first
// notice of each comes before any second one. Those that have failed before come last.
func (db *DB) WaitingNotices(ctx context.Context, limit int) (list []Notice, err error) {
	const waiting = `SELECT channel, member, attempts, due FROM starling.notices
		ORDER BY attempts > 0, row_number() OVER (PARTITION BY channel ORDER BY due, after, member), due, after, channel
		LIMIT $1`
	var n Notice
	into := []any{&n.Channel, &n.Member, &n.Attempts, (*millis)(&n.Due)}
	s := statement{waiting, []any{limit}, into, func() { list = append(list, n) }}
	err = db.rooms.use(ctx, "reading notices", func(c *conn) error { return c.readCommitted(ctx, s) })
	return list, err
}

// A Notice says that a member has not read some messages.
type Notice struct {
	Membership
	// Unread counts the messages. It is 0 if the member has read them since the pass, has muted the
	// room or has left.
	Unread int
	// Role and Data are those of the membership. Data is JSON, or empty.
	Role, Data string
	// RoomData is JSON, or empty.
	RoomData string
	// IsMention is set if Last names the member. Only then can IsMuted be set.
	IsMention, IsMuted bool
	// First and Last are the oldest and the newest unread message. Several notices can point to the
	// same one. Either is nil if it did not fit into [NoticeLease.Bytes].
	First, Last *message.Message
	// Attempts counts the failures. Due is when the next attempt is, in Unix milliseconds.
	Attempts int
	Due      int64

	until, leasedUntil millis
	firstMID, lastMID  string
}

// A NoticeLease selects notices to send.
type NoticeLease struct {
	Recipients []Membership
	// Now is the latest due time to select. Until is when the lease expires, and other leases can
	// take the notices again. Both are Unix milliseconds.
	Now, Until int64
	// MentionsAfter leaves out the mentions that are too old for a notice.
	MentionsAfter int64
	// MaxUnread is where counts stop. Bytes is roughly the limit for the messages.
	MaxUnread, Bytes int
}

// LeaseNotices returns notices for sending. Pass them to [DB.SettleNotices] afterwards.
func (db *DB) LeaseNotices(ctx context.Context, lease NoticeLease) (list []*Notice, err error) {
	// The UPDATE itself checks due: PostgreSQL 16.4 does not recheck ctid after waiting for a lock.
	// A notice is about the newest mention of its period, or else about the newest message.
	take := `WITH leased AS (
			UPDATE starling.notices SET due = $4 WHERE due <= $3 AND ctid = ANY (ARRAY(
				SELECT n.ctid FROM unnest($1::text[], $2::text[]) c (channel, member), LATERAL (
					SELECT ctid FROM starling.notices n WHERE n.channel = c.channel AND n.member = c.member LIMIT 1
				) n
			)) RETURNING *
		) SELECT p.channel, p.member, p.until, p.attempts, coalesce(u.role, ''), coalesce(u.data::text, ''),
			coalesce(u.unread, 0), coalesce(u.first, ''), coalesce(u.last, ''), u.is_mention IS true, u.muted IS true,
			coalesce((SELECT data::text FROM starling.room_data d WHERE d.channel = p.channel), '')
		FROM leased p LEFT JOIN LATERAL (
			SELECT least(u.unread + (m.about <> '')::int, $5::int) AS unread, coalesce(u.first, m.mid) AS first,
				m.mid AS last, m.is_mention, s.role, s.data, s.muted
			FROM (
				SELECT * FROM starling.memberships s WHERE s.channel = p.channel AND s.member = p.member LIMIT 1
			) s LEFT JOIN LATERAL (` + readOfMembership + `) r ON true CROSS JOIN LATERAL ((
				SELECT x.at, x.boot, x.number, x.mid, x.about, true AS is_mention FROM starling.mentions x
				WHERE p.channel = ANY ($6::text[]) AND x.member = ANY (ARRAY[s.member])
					AND x.at > greatest(p.after, $7) AND x.at <= p.until
					AND (x.channel = s.channel AND x.since = s.since AND ` + isDueMention() + `) IS true
				ORDER BY x.member DESC, x.at DESC, x.boot DESC, x.number DESC LIMIT 1
			) UNION ALL SELECT at, boot, number, mid, '', false FROM (` + missedInPeriod + `) m LIMIT 1) m, LATERAL (
				SELECT count(*) unread, (array_agg(mid))[1] AS first FROM (
					SELECT mid FROM (
						SELECT mid, sender FROM starling.messages x
						WHERE x.channel = ANY (ARRAY[p.channel])
							AND x.at BETWEEN greatest(r.at, s.caught_up + interval '1 ms', '-infinity') AND m.at
							AND ((x.at, x.boot, x.number) > (r.at, r.boot, r.number)) IS NOT false
							AND ((x.at, x.boot, x.number) <= (m.at, m.boot, m.number)) IS true
							AND x.about IS NULL AND x.payload IS NOT NULL
						ORDER BY x.channel, x.at, x.boot, x.number - 0 LIMIT ` + countScan + `
					) x WHERE sender IS DISTINCT FROM p.member LIMIT $5
				) x
			) u
		) u ON true ORDER BY p.channel, p.member`
	channels, members := columnsOf(lease.Recipients)
	args := []any{
		channels, members, millis(lease.Now), millis(lease.Until), lease.MaxUnread,
		db.notifying(channels), millis(lease.MentionsAfter),
	}
	err = db.rooms.use(ctx, "reading notices", func(c *conn) error {
		n := Notice{leasedUntil: millis(lease.Until)}
		into := []any{
			&n.Channel, &n.Member, &n.until, &n.Attempts, &n.Role, &n.Data, &n.Unread, &n.firstMID, &n.lastMID,
			&n.IsMention, &n.IsMuted, &n.RoomData,
		}
		err := c.readCommitted(ctx, statement{take, args, into, func() {
			if n.lastMID != "" && n.Unread == 0 { // the member has sent all that were looked at
				n.Unread = 1
			}
			list = append(list, new(n))
		}})
		if err != nil {
			return err
		}
		return c.addMessages(ctx, list, lease.Bytes)
	})
	return list, err
}

// addMessages reads the messages of notices, up to a limit in bytes for all payloads together. The
// first notice always gets its messages.
func (c *conn) addMessages(ctx context.Context, list []*Notice, bytes int) error {
	var mids []string
	isListed := make(map[string]bool)
	for _, n := range list {
		for _, mid := range [...]string{n.firstMID, n.lastMID} {
			if mid != "" && !isListed[mid] {
				mids, isListed[mid] = append(mids, mid), true
			}
		}
	}
	found, err := c.messages(ctx, mids, bytes)
	for _, n := range list {
		n.First, n.Last = found[n.firstMID], found[n.lastMID]
	}
	return err
}

// SettleNotices deletes the notices that are done, and saves the attempts and due times of the
// others. If a pass has extended one that is done, its new messages remain. A call that arrives
// late skips notices about later messages. It does not reschedule a notice whose lease has changed.
func (db *DB) SettleNotices(ctx context.Context, done, again []*Notice) error {
	// The lock has its own statement, so that the next one sees what another gateway's pass has added.
	// It takes the rows in the same order as a pass, to avoid a deadlock.
	const lock = `SELECT FROM (
			SELECT * FROM unnest($1::text[], $2::text[]) g (channel, member) ORDER BY channel COLLATE "C", member COLLATE "C"
		) g, LATERAL (SELECT FROM starling.notices n WHERE n.channel = g.channel AND n.member = g.member FOR UPDATE) n`
	const settle = `WITH given AS (
			SELECT g.*, n.ctid AS place, n.until > g.until AS extended
			FROM unnest($1::text[], $2::text[], $3::timestamptz[], $4::timestamptz[], $5::int[], $7::timestamptz[])
				WITH ORDINALITY g (channel, member, until, due, attempts, leased_until, i),
				LATERAL (SELECT ctid, * FROM starling.notices n WHERE n.channel = g.channel AND n.member = g.member LIMIT 1) n
			WHERE n.after < g.until AND (i <= $6 OR n.due = g.leased_until)
		), gone AS (
			DELETE FROM starling.notices WHERE ctid = ANY (ARRAY(SELECT place FROM given WHERE i <= $6 AND NOT extended))
		) UPDATE starling.notices n SET due = g.due, attempts = CASE WHEN i > $6 THEN g.attempts ELSE 0 END,
			after = CASE WHEN i > $6 THEN n.after ELSE g.until END
		FROM given g WHERE n.ctid = g.place AND (i > $6 OR extended)`
	var (
		channels, members       []string
		until, due, leasedUntil []millis
		attempts                []int
	)
	for _, n := range slices.Concat(done, again) {
		channels = append(channels, n.Channel)
		members = append(members, n.Member)
		until = append(until, n.until)
		due = append(due, millis(n.Due))
		attempts = append(attempts, n.Attempts)
		leasedUntil = append(leasedUntil, n.leasedUntil)
	}
	args := []any{channels, members, until, due, attempts, len(done), leasedUntil}
	return db.rooms.use(ctx, "saving the progress of notices", func(c *conn) error {
		return c.readCommitted(ctx, statement{sql: lock, args: args[:2]}, statement{sql: settle, args: args})
	})
}
