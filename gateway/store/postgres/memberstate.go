package postgres

import (
	"context"

	"github.com/starling-realtime/starling/gateway/message"
)

// markColumn is the eighteenth migration. A mark has the read position at which it was set, so any
// further read ends it without a write, also on a gateway of the previous release.
const markColumn = `
	ALTER TABLE starling.memberships ADD IF NOT EXISTS marked_unread_at text COLLATE "C";
	COMMENT ON COLUMN starling.memberships.marked_unread_at IS 'Marked as unread while reads.mid has this value';`

// readMID selects the last message that was read in a membership s, or "".
const readMID = `coalesce((SELECT r.mid FROM starling.reads r WHERE r.member = s.member AND r.channel = s.channel), '')`

// isMarkedUnread is the condition that a membership s is marked, as far as the tables know.
const isMarkedUnread = `(s.marked_unread_at IS NOT NULL AND s.marked_unread_at = ` + readMID + `)`

// stateColumns are the [message.MemberState] of a membership s.
const stateColumns = `s.muted, ` + isHidden + ` AS is_hidden, ` + isMarkedUnread + ` AS is_marked`

// stateNames are the names of [stateColumns].
const stateNames = `muted, is_hidden, is_marked`

// intoState returns where to scan [stateColumns].
func intoState(s *message.MemberState) []any { return []any{&s.Muted, &s.Hidden, &s.MarkedUnread} }

// setStateSQL has a parameter for each of [message.StateChange.Fields].
const setStateSQL = `WITH woken AS (
		UPDATE starling.memberships s SET muted = coalesce(@muted, muted), hidden = CASE
			WHEN @hidden::boolean THEN coalesce(` + newestTime + `, '-infinity') WHEN @hidden IS NULL THEN hidden END,
			marked_unread_at = CASE
				WHEN @markedUnread::boolean THEN ` + readMID + ` WHEN @markedUnread IS NULL THEN marked_unread_at END
		WHERE channel = @channel AND member = @member RETURNING channel, member
	), noted AS (` + wakeInboxes + `)
	SELECT count(*) > 0 FROM woken`

// SetState changes a member's state in a room, and reports whether the membership exists.
func (db *DB) SetState(ctx context.Context, m Membership, change message.StateChange) (exists bool, err error) {
	args := named{"channel": m.Channel, "member": m.Member}
	for _, f := range change.Fields() {
		args[f.Name] = *f.Value
	}
	return db.changeMembership(ctx, m.Member, setStateSQL, args)
}
