package protocol

import (
	"strconv"

	"github.com/starling-realtime/starling/hub"
)

// Format is this protocol's slot in the cache of [hub.Event.Encoded], and ownFormat that for the
// connections of an event's author.
const Format, ownFormat hub.Format = 0, 3

// EventFrame returns the text frame of an event. The frame is encoded once and shared by all
// receivers, so it must not be modified.
func EventFrame(e *hub.Event) []byte { return e.Encoded(Format, encodeEvent) }

// OwnEventFrame is like [EventFrame] with the event's key. Check [IsOwn] first.
func OwnEventFrame(e *hub.Event) []byte {
	return e.Encoded(ownFormat, func(e *hub.Event) []byte { return encodeFor(e, e.From) })
}

// IsOwn reports whether a member has published an event with a key. The keys of backends are
// longer than those of members, and those from SQL are the message's ID.
func IsOwn(e *hub.Event, member string) bool {
	return e.Key != "" && e.From == member && member != "" && len(e.Key) <= MaxKeyBytes && e.Key != e.MID
}

func encodeEvent(e *hub.Event) []byte { return encodeFor(e, "") }

func encodeFor(e *hub.Event, reader string) []byte {
	return finish(finText, appendEvent(newFrame(eventSize(e, reader)+len(e.Offset)), e, e.Offset, reader))
}

// eventSize returns the approximate size of an encoded event without its offset.
func eventSize(e *hub.Event, reader string) int {
	const punctuation = 96
	size := len(e.Type) + len(e.Channel) + len(e.From) + len(e.Info) + len(e.MID) + len(e.Payload) + punctuation
	if e.About != "" {
		size += len(`,"about":""`) + len(e.About)
	}
	if IsOwn(e, reader) {
		size += len(`,"key":""`) + len(e.Key)
	}
	if e.Unopened {
		size += len(`,"opened":false`)
	}
	if e.Change != nil {
		size += punctuation + len(e.Change.By) + len(e.Change.Type)
	}
	return size
}

// appendEvent omits the channel of the hub's own events because their payload has it. reader is the
// member who gets the event, or "" for anybody.
func appendEvent(b []byte, e *hub.Event, offset, reader string) []byte {
	b = appendField(b, `{"type":`, e.Type)
	if e.Type == hub.TypeEdited || e.Type == hub.TypeDeleted || e.Type == hub.TypeAppended {
		return appendTime(appendChange(append(b, `,"payload":`...), e), e.UnixMilli)
	}
	if !hubOwn(e.Type) {
		b = appendOptional(b, `,"channel":`, e.Channel)
		b = appendOptional(b, `,"from":`, e.From)
		if e.Info != "" {
			b = append(b, `,"info":`...)
			b = append(b, e.Info...)
		}
		b = appendOptional(b, `,"mid":`, e.MID)
		if IsOwn(e, reader) {
			b = appendField(b, `,"key":`, e.Key)
		}
		b = appendOptional(b, `,"about":`, e.About)
		b = appendOptional(b, `,"offset":`, offset)
		if e.Unopened {
			b = append(b, `,"opened":false`...)
		}
		if c := e.Change; c != nil && c.Deleted {
			b = append(b, `,"deleted":true`...)
		} else if c != nil {
			b = append(b, `,"rev":`...)
			b = strconv.AppendUint(b, c.Rev, 10)
		}
	}
	b = append(b, `,"payload":`...)
	b = append(b, orNull(e.Payload)...)
	return appendTime(b, e.UnixMilli)
}

// appendChange appends the payload of a change. It has all fields, because clients take a frame
// with a channel of its own for an application's event.
func appendChange(b []byte, e *hub.Event) []byte {
	b = appendField(b, `{"channel":`, e.Channel)
	b = appendField(b, `,"mid":`, e.MID)
	b = appendOptional(b, `,"about":`, e.About)
	switch e.Type {
	case hub.TypeAppended:
		b = strconv.AppendInt(append(b, `,"at":`...), int64(e.Change.Index), 10)
		b = append(append(b, `,"items":`...), e.Payload...)
	case hub.TypeEdited:
		b = strconv.AppendUint(append(b, `,"rev":`...), e.Change.Rev, 10)
		b = append(append(b, `,"payload":`...), orNull(e.Payload)...)
	default:
		b = appendField(b, `,"type":`, e.Change.Type)
		b = appendOptional(b, `,"from":`, e.From)
		b = strconv.AppendInt(append(b, `,"at":`...), e.Change.At, 10)
	}
	b = appendOptional(b, `,"by":`, e.Change.By)
	b = appendOptional(b, `,"offset":`, e.Offset)
	return append(b, '}')
}

func hubOwn(typ string) bool {
	switch typ {
	case hub.TypePresenceJoin, hub.TypePresenceLeave, hub.TypePresenceUpdate, hub.TypePresenceCount, hub.TypeTyping,
		hub.TypeGap, hub.TypePosition, TypeSeen:
		return true
	}
	return false
}

// SnapshotFrame returns the presence:snapshot frame that a new subscriber receives before any event
// of the channel.
func SnapshotFrame(s hub.Snapshot, unixMilli int64) []byte {
	return end(appendSnapshot(begin("presence:snapshot", "", snapshotSize(s)), s), unixMilli)
}

// PresenceReplyFrame replies to a presence request.
func PresenceReplyFrame(id ID, s hub.Snapshot, unixMilli int64) []byte {
	return end(appendSnapshot(begin("reply", id, snapshotSize(s)), s), unixMilli)
}

func appendSnapshot(b []byte, s hub.Snapshot) []byte {
	b = appendField(b, `{"channel":`, s.Channel)
	b = append(b, `,"members":`...)
	b = appendStrings(b, s.Members)
	b = append(b, `,"memberCount":`...)
	b = strconv.AppendInt(b, int64(s.MemberCount), 10)
	b = append(b, `,"typing":`...)
	b = appendStrings(b, s.Typing)
	b = appendMemberData(b, s)
	if s.Truncated {
		b = append(b, `,"truncated":true`...)
	}
	return append(b, '}')
}

// appendMemberData appends an object with the data of the members that have any, if there are any.
func appendMemberData(b []byte, s hub.Snapshot) []byte {
	if len(s.Data) == 0 {
		return b
	}
	b = append(b, `,"data":{`...)
	for _, m := range s.Members {
		if value := s.Data[m]; value != "" {
			b = AppendString(b, m)
			b = append(b, ':')
			b = append(b, value...)
			b = append(b, ',')
		}
	}
	b[len(b)-1] = '}' // in place of the last comma
	return b
}

func snapshotSize(s hub.Snapshot) int {
	size := 96 + len(s.Channel)
	for _, m := range s.Members {
		size += len(m) + 3
	}
	for _, m := range s.Typing {
		size += len(m) + 3
	}
	for m, value := range s.Data {
		size += len(m) + len(value) + 4
	}
	return size
}
