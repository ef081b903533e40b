package protocol

import (
	"fmt"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// MaxFound limits the messages of a [FoundReply].
const MaxFound = 100

// MaxQueryBytes limits the query of a search.
const MaxQueryBytes = 1000

func (r *Request) setSearch(f fields) (err *Error) {
	if r.Query, err = required("payload.query", f.query); err != nil {
		return err
	}
	if len(r.Query) > MaxQueryBytes {
		return Errorf(CodeBadRequest, "payload.query has %d bytes, over the limit of %d", len(r.Query), MaxQueryBytes)
	}
	if orNull(f.channel)[0] != 'n' {
		if err := r.setChannel(f); err != nil {
			return err
		}
	}
	return r.setPage(f, DefaultLimit, MaxFound)
}

// A Found is a message in a list that covers several channels.
type Found struct {
	*hub.Event
	// Unread is set for a mention that the member has not read.
	Unread bool
}

// Size returns about the length of the encoded message, or 0 if there is none.
func (f Found) Size() int {
	if f.Event == nil {
		return 0
	}
	return eventSize(f.Event, "") + len(`,"unread":true`)
}

// A FoundReply is a page of such a list, newest first. It can be short, or empty, and have Next.
type FoundReply struct {
	Messages []Found
	Next     Cursor
	// Partial is set for a search while messages are overdue for the index.
	Partial bool
}

// Frame returns the reply as a text frame.
func (r FoundReply) Frame(id ID, unixMilli int64) []byte {
	size := 128
	for _, m := range r.Messages {
		size += m.Size()
	}
	return end(r.appendObject(begin("reply", id, size)), unixMilli)
}

// MarshalJSON returns the reply as the HTTP API has it.
func (r FoundReply) MarshalJSON() ([]byte, error) { return r.appendObject(nil), nil }

func (r FoundReply) appendObject(b []byte) []byte {
	b = append(b, `{"messages":[`...)
	for i, m := range r.Messages {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendEvent(b, m.Event, "", "")
		if m.Unread {
			b = append(b[:len(b)-1], `,"unread":true}`...)
		}
	}
	return append(appendOptional(appendPartial(append(b, ']'), r.Partial), `,"next":`, r.Next.String()), '}')
}

// CursorAt returns the cursor for the messages before a position.
func CursorAt(p message.Position) Cursor {
	return Cursor{Name: fmt.Sprintf("%x-%x", uint64(p.Boot), p.Number), UnixMilli: p.At}
}

// Position is the inverse of [CursorAt]. It returns zero for the start of a list.
func (c Cursor) Position() (p message.Position, ok bool) {
	if c.Name == "" {
		return p, true
	}
	p.At = c.UnixMilli
	_, err := fmt.Sscanf(c.Name, "%x-%x", (*uint64)(&p.Boot), &p.Number)
	return p, err == nil && CursorAt(p) == c
}
