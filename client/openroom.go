package client

import (
	"cmp"
	"slices"
	"strings"
)

const (
	// maxUnread is where gateways stop counting.
	maxUnread = 100
	// maxAdded limits the messages and the changes that an openRoom remembers.
	maxAdded = 100
)

// changedBy returns the channel whose inbox entry a frame may change, or "".
func changedBy(f *frame) string {
	if f.About != "" || f.body.About != "" {
		return ""
	}
	if f.Offset != "" {
		return f.Channel
	}
	switch f.Type {
	case "gap", "starling:edited", "starling:deleted", "starling:read", "starling:position":
		return f.body.Channel
	}
	return ""
}

// An openRoom is an inbox entry that is made of a gateway's answer, and the events since then. See
// "starling:inbox" in docs/protocol.md.
//
// In a busy room, each answer crosses events that it may or may not include. A tail has only the
// messages after a time instead. They are enough once the member has read one, or 100 are unread.
type openRoom struct {
	// base is the entry without the added messages.
	base InboxEntry
	// added has later messages in order. The payload of a deleted one is nil.
	added []Message
	read  string
	// changed has the IDs of unknown messages that were changed. They are older, or on their way.
	changed []string
	member  string
	// at is the gateway's time of the answer, or after which a tail begins, in Unix milliseconds.
	at int64
	// lacksCount is set while the base of a tail lacks the unread messages before it, and isAnswered
	// once the last request for its entry has been answered.
	isTail, lacksCount, isAnswered bool
}

// newTail returns a tail. No frame so far may be later than at.
func newTail(channel, member string, at int64) *openRoom {
	return &openRoom{base: InboxEntry{Channel: channel}, member: member, at: at, isTail: true, lacksCount: true}
}

// isKnown reports whether the entry is known. It always is, except in a tail.
func (r *openRoom) isKnown() bool {
	if !r.isTail {
		return true
	}
	e := r.entry()
	// A read of an unknown message can be that of a reply in the midst of the tail.
	isCounted := r.read == "" && e.Unread.Count == maxUnread || r.find(r.read) != nil
	return e.Last != nil && (!r.lacksCount || isCounted)
}

// learn gives a tail the membership of an answer, and its read position unless an event has
// brought one.
func (r *openRoom) learn(answer InboxEntry) {
	r.isAnswered = true
	r.base.Data, r.base.Muted = answer.Data, answer.Muted
	if r.read == "" {
		r.base.Unread.Read = answer.Unread.Read
	}
}

func (r *openRoom) entry() InboxEntry { return r.with(r.added) }

func (r *openRoom) with(added []Message) InboxEntry {
	e := r.base
	e.Unread.Read = cmp.Or(r.read, e.Unread.Read)
	for _, m := range added {
		if m.Payload != nil {
			e.Last = &m
		}
		if m.MID == r.read {
			e.Unread.Count = 0
		} else if m.Payload != nil && m.From != r.member {
			e.Unread.Count = min(e.Unread.Count+1, maxUnread)
		}
	}
	if e.Last != nil && e.Last.Time.After(e.Time) {
		e.Time = e.Last.Time
	}
	return e
}

func (r *openRoom) find(mid string) *Message {
	if i := slices.IndexFunc(r.added, func(m Message) bool { return m.MID == mid }); i >= 0 {
		return &r.added[i]
	}
	return nil
}

func (r *openRoom) isLast(mid string) bool { return r.base.Last != nil && r.base.Last.MID == mid }

// apply applies a frame that changedBy has selected. It returns false if only the gateway knows the
// result.
func (r *openRoom) apply(f *frame) bool {
	switch {
	case f.Channel != "":
		return r.add(f.message())
	case f.Type == "starling:edited":
		return r.edit(&f.body)
	case f.Type == "starling:deleted":
		return r.delete(&f.body)
	case f.Type == "starling:read":
		return r.markRead(f.body.MID)
	default: // a position stands for a message that this connection does not get
		return false
	}
}

func (r *openRoom) add(m Message) bool {
	last := r.base.Last
	isRival := func(other Message) bool { // the order is unknown if the database has made one ID
		return other.Time.Equal(m.Time) && (gatewayOf(other) == "") != (gatewayOf(m) == "")
	}
	switch {
	case r.isLast(m.MID), r.find(m.MID) != nil, r.isTail && m.Time.UnixMilli() <= r.at:
		return true
	case last != nil && isRival(*last), slices.ContainsFunc(r.added, isRival):
		return false
	case last != nil && compareMessages(m, *last) < 0: // the answer may have counted it, or not
		return r.isLast(r.base.Unread.Read)
	case m.Time.UnixMilli() <= r.at, slices.Contains(r.changed, m.MID):
		return false
	}
	r.added = append(r.added, m)
	slices.SortStableFunc(r.added, compareMessages)
	if len(r.added) <= maxAdded {
		return true
	}
	isRead, isOwn := r.find(r.read) != nil, r.added[0].From == r.member
	if r.lacksCount && r.read != "" && !isRead { // only a new tail can count after such a read
		return false
	}
	r.base = r.with(r.added[:1])
	r.lacksCount = r.lacksCount && r.added[0].MID != r.read
	r.added = slices.Delete(r.added, 0, 1)
	// Gateways count only among the latest 1,000 messages, so own ones push unread ones out.
	return isRead || r.base.Unread.Count == 0 || !isOwn
}

func (r *openRoom) edit(b *body) bool {
	m := r.find(b.MID)
	if r.isLast(b.MID) {
		m = new(*r.base.Last) // the program may have the old one
		r.base.Last = m
	}
	if m == nil {
		r.remember(b.MID)
	} else if m.Payload != nil && b.Rev >= m.Rev { // of simultaneous edits, the winner arrives last
		m.Rev, m.Payload = b.Rev, b.Payload
	}
	return true
}

func (r *openRoom) delete(b *body) bool {
	if m := r.find(b.MID); m != nil {
		m.Payload = nil
		return true
	}
	r.remember(b.MID)
	wasCounted := r.base.Unread.Count > 0 && b.From != r.member && r.find(r.read) == nil
	return !wasCounted && !r.isLast(b.MID)
}

func (r *openRoom) remember(mid string) {
	r.changed = append(r.changed[max(0, len(r.changed)-maxAdded):], mid)
}

func (r *openRoom) markRead(mid string) bool {
	switch {
	case r.isLast(mid):
		r.base.Unread, r.lacksCount = Unread{Read: mid}, false
	case mid == r.read, r.find(mid) != nil:
	case r.lacksCount && r.base.Last == nil: // before the tail, on its way, or a reply
	default:
		return false
	}
	r.read = mid
	return true
}

// gatewayOf returns the start of a message's ID, which is the number of the gateway that accepted
// it in base 36. It is empty if the database has made the ID.
func gatewayOf(m Message) string {
	if strings.Count(m.MID, "-") != 1 {
		return ""
	}
	gateway, _, _ := strings.Cut(m.MID, "-")
	return gateway
}

// compareMessages has the order of the history. Equal ones are in the order of their arrival.
func compareMessages(a, b Message) int {
	x, y := gatewayOf(a), gatewayOf(b)
	return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(len(x), len(y)), cmp.Compare(x, y))
}
