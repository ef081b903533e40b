package archive

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
)

// A Period has the messages that are later than After, up to and including Until, in Unix
// milliseconds.
type Period struct{ After, Until int64 }

// Noticed records that notices were sent for the messages up to a time, in Unix milliseconds, and
// returns the latest such time. If onlyFirst is set, an earlier one stays.
func (a *Archive) Noticed(ctx context.Context, until int64, onlyFirst bool) (latest int64, err error) {
	const advance = `INSERT INTO starling.membership_progress AS p (notices) VALUES ($1) ON CONFLICT (one)
		DO UPDATE SET notices = CASE WHEN $2 THEN coalesce(p.notices, $1) ELSE greatest(p.notices, $1) END
		RETURNING notices`
	err = a.rooms.use(ctx, "saving the progress of notices", func(c *conn) error {
		return c.readCommitted(ctx, statement{advance, []any{millis(until), onlyFirst}, []any{(*millis)(&latest)}, nil})
	})
	return latest, err
}

// ForgetNoticed removes the time that [Archive.Noticed] has recorded.
func (a *Archive) ForgetNoticed(ctx context.Context) error {
	return a.chores.use(ctx, "saving the progress of notices", func(c *conn) error {
		return c.exec(ctx, `UPDATE starling.membership_progress SET notices = NULL WHERE notices IS NOT NULL`)
	})
}

// ActiveChannels returns the channels that have messages in a period, in any order.
func (a *Archive) ActiveChannels(ctx context.Context, p Period) (channels []string, err error) {
	const active = `SELECT channel FROM (
			SELECT channel FROM starling.messages WHERE at > $1 AND at <= $2 ORDER BY at OFFSET 0
		) m GROUP BY channel`
	var channel string
	err = a.rooms.use(ctx, "looking for unread messages", func(c *conn) error {
		return c.query(ctx, active, []any{millis(p.After), millis(p.Until)}, []any{&channel},
			func() { channels = append(channels, channel) })
	})
	return channels, err
}

// A Notice says that a member has not read a message. Notices of one channel share it.
type Notice struct {
	Member  string
	Message *message.Message
}

// Notices takes each channel's newest undeleted message in a period that is not about another one,
// and returns the members who belonged to the channel by then, and have neither sent nor read it.
// They are in the order of the channels, and then of the members. In the first channel, they begin
// after afterMember.
func (a *Archive) Notices(
	ctx context.Context, p Period, channels []string, afterMember string, limit int,
) (list []Notice, err error) {
	// For the condition on the channel, see [Archive.Count].
	const unread = `SELECT c.channel, s.member, ` + previewColumns + `, CASE WHEN s.n = 1 THEN m.payload END
		FROM unnest($1::text[]) WITH ORDINALITY c (channel, n), LATERAL (
			SELECT * FROM starling.messages m
			WHERE m.channel = ANY (ARRAY[c.channel]) AND m.at > $2 AND m.at <= $3 AND m.payload IS NOT NULL
				AND coalesce(m.about, '') = ''
			ORDER BY m.channel DESC, m.at DESC, m.boot DESC, m.number + 0 DESC LIMIT 1
		) m, LATERAL (
			SELECT member, row_number() OVER (ROWS UNBOUNDED PRECEDING) n FROM (
				SELECT member FROM starling.memberships s
				WHERE s.channel = ANY (ARRAY[c.channel]) AND s.member > CASE WHEN c.n = 1 THEN $4 ELSE '' END
					AND s.since <= m.at AND s.member IS DISTINCT FROM m.sender
					AND (SELECT (r.at, r.boot, r.number) >= (m.at, m.boot, m.number) FROM (` + readOfMembership + `) r) IS NOT true
				ORDER BY s.channel, s.member LIMIT $5
			) s
		) s LIMIT $5`
	var (
		member  string
		scanned row
		shared  *message.Message
	)
	args := []any{channels, millis(p.After), millis(p.Until), afterMember, limit}
	err = a.rooms.use(ctx, "looking for unread messages", func(c *conn) error {
		return c.query(ctx, unread, args, append([]any{&scanned.m.Channel, &member}, scanned.intoPreview()...), func() {
			if shared == nil || shared.Channel != scanned.m.Channel {
				shared = new(scanned.message())
			}
			list = append(list, Notice{member, shared})
		})
	})
	return list, err
}
