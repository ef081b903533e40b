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
	// base is the entry without the added messages, and mentions replaces its count of those.
	base     InboxEntry
	mentions mentionCount
	// added has later messages in order. The payload of a deleted one is nil.
	added []addedMessage
	read  string
	// changed has the IDs of unknown messages that were changed. They are older, or on their way.
	changed []string
	member  string
	// at is the gateway's time of the answer, or after which a tail begins, in Unix milliseconds.
	at int64
	// lacksCount is set while the base of a tail lacks the unread messages before it, and isAnswered
	// once the last request for its entry has been answered.
	isTail, lacksCount, isAnswered bool
	// lacksMentions is set if those unread messages may include mentions.
	lacksMentions bool
}

type addedMessage struct {
	Message
	naming naming
}

// newTail returns a tail. No frame so far may be later than at.
func newTail(channel, member string, at int64) *openRoom {
	return &openRoom{base: InboxEntry{Channel: channel}, member: member, at: at, isTail: true, lacksCount: true}
}

// isKnown reports whether the entry is known.
func (r *openRoom) isKnown() bool {
	e := r.entry()
	isAtLimit := e.Mentions == maxUnread
	if isAtLimit && e.threads != "" { // the gateway only lists the threads that it has counted
		return false
	}
	if !r.isTail {
		return true
	}
	if e.MarkedUnread { // the answer may have crossed a read
		return false
	}
	// A read of an unknown message can be that of a reply in the midst of the tail.
	isRead := !r.lacksCount || r.find(r.read) != nil
	isCounted := isRead || r.read == "" && e.Unread.Count == maxUnread
	hasMentions := isAtLimit || r.mentions.isSplit && (isRead || !r.lacksMentions)
	return e.Last != nil && isCounted && hasMentions
}

// learn gives a tail the membership, room and threads of an answer, and its read position unless an
// event has brought one.
func (r *openRoom) learn(answer InboxEntry, mentions mentionCount) {
	r.isAnswered, r.lacksMentions = true, mentions.hasOutside()
	known := r.base // events decide the counts and the last message, and the rest passes through
	r.base = answer
	r.base.Unread, r.base.Last, r.base.Time = known.Unread, known.Last, known.Time
	mentions.outside = r.mentions.outside // the answer may include some of the tail
	r.mentions = mentions
	if r.read == "" {
		r.base.Unread.Read = answer.Unread.Read
	}
}

func (r *openRoom) entry() InboxEntry {
	e, _ := r.with(r.added)
	return e
}

func (r *openRoom) with(added []addedMessage) (InboxEntry, mentionCount) {
	e, mentions := r.base, r.mentions
	e.Unread.Read = cmp.Or(r.read, e.Unread.Read)
	for _, m := range added {
		if m.Payload != nil {
			e.Last = &m.Message
		}
		if m.MID == r.read {
			e.Unread.Count = 0
			mentions.clearOutside()
		} else if m.Payload != nil && m.From != r.member {
			e.Unread.Count = min(e.Unread.Count+1, maxUnread)
			mentions.outside[m.naming]++
		}
	}
	if e.Last != nil && e.Last.Time.After(e.Time) {
		e.Time = e.Last.Time
	}
	e.Mentions = mentions.total(e.Muted)
	return e, mentions
}

func (r *openRoom) find(mid string) *addedMessage {
	if i := slices.IndexFunc(r.added, func(m addedMessage) bool { return m.MID == mid }); i >= 0 {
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
	case last != nil && isRival(*last),
		slices.ContainsFunc(r.added, func(a addedMessage) bool { return isRival(a.Message) }):
		return false
	case last != nil && compareMessages(m, *last) < 0: // the answer may have counted it, or not
		return r.isLast(r.base.Unread.Read)
	case m.Time.UnixMilli() <= r.at, slices.Contains(r.changed, m.MID):
		return false
	}
	r.added = append(r.added, addedMessage{m, namingOf(r.member, m.From, m.Payload)})
	slices.SortStableFunc(r.added, func(a, b addedMessage) int { return compareMessages(a.Message, b.Message) })
	if len(r.added) <= maxAdded {
		return true
	}
	isRead, isOwn := r.find(r.read) != nil, r.added[0].From == r.member
	if r.lacksCount && r.read != "" && !isRead { // only a new tail can count after such a read
		return false
	}
	r.base, r.mentions = r.with(r.added[:1])
	r.lacksCount = r.lacksCount && r.added[0].MID != r.read
	r.added = slices.Delete(r.added, 0, 1)
	// Gateways count only among the latest 1,000 messages, so own ones push unread ones out.
	return isRead || r.base.Unread.Count == 0 || !isOwn
}

func (r *openRoom) edit(b *body) bool {
	var m *Message
	added := r.find(b.MID)
	if added != nil {
		m = &added.Message
	}
	if r.isLast(b.MID) {
		m = new(*r.base.Last) // the program may have the old one
		r.base.Last = m
	}
	if m == nil {
		r.remember(b.MID)
	} else if m.Payload != nil && b.Rev >= m.Rev { // of simultaneous edits, the winner arrives last
		m.Rev, m.Payload = b.Rev, b.Payload
	}
	return !r.mayChangeMentions(added, b)
}

// mayChangeMentions takes an edit, and its message if that is an added one. An edit can remove a
// mention. It only adds one if it is stored together with its message, which no event says.
func (r *openRoom) mayChangeMentions(m *addedMessage, edit *body) bool {
	switch {
	case !r.mentions.isOffered && r.mentions.isSplit: // otherwise, a tail has yet to learn it
		return false
	case m != nil:
		return namingOf(r.member, m.From, edit.Payload) != m.naming
	case r.find(r.read) != nil:
		return false
	default:
		return r.mentions.hasOutside() || r.base.Unread.Count > 0 && namingOf(r.member, "", edit.Payload) != unnamed
	}
}

func (r *openRoom) delete(b *body) bool {
	if m := r.find(b.MID); m != nil {
		m.Payload = nil
		return true
	}
	r.remember(b.MID)
	hasUnread := r.base.Unread.Count > 0 || r.mentions.hasOutside()
	wasCounted := hasUnread && b.From != r.member && r.find(r.read) == nil
	return !wasCounted && !r.isLast(b.MID)
}

func (r *openRoom) remember(mid string) {
	r.changed = append(r.changed[max(0, len(r.changed)-maxAdded):], mid)
}

func (r *openRoom) markRead(mid string) bool {
	switch {
	case r.base.MarkedUnread: // the read may be older than the mark
		return false
	case !r.isTail && !r.mentions.isSplit: // it is unknown how many mentions remain
		return false
	case r.isLast(mid):
		r.base.Unread, r.lacksCount = Unread{Read: mid}, false
		r.mentions.clearOutside()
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
