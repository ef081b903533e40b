package hub

import (
	"encoding/json"
	"sync/atomic"
	"time"
)

// Types of the hub's own events. Applications cannot publish them.
const (
	// TypePresenceJoin reports a member who became present; payload {"channel", "memberId", "data"}.
	TypePresenceJoin = "presence:join"
	// TypePresenceLeave reports a member who is no longer present; payload {"channel", "memberId"}.
	TypePresenceLeave = "presence:leave"
	// TypePresenceUpdate reports a member's new data; payload {"channel", "memberId", "data"}.
	TypePresenceUpdate = "presence:update"
	// TypePresenceCount reports the number of members; payload {"channel", "memberCount"}.
	TypePresenceCount = "presence:count"
	// TypeTyping reports that a member started or stopped typing; payload {"channel", "memberId",
	// "typing"}.
	TypeTyping = "typing"
	// TypeGap reports that publishes from one gateway may have been lost; payload {"channel",
	// "gateway", "offset"}.
	TypeGap = "gap"
	// TypePosition tells a newer offset to subscribers who got no event with it: to a publisher, and
	// in quiet channels, because offsets expire; payload {"channel", "offset"}.
	TypePosition = "starling:position"
	// TypeEdited and TypeDeleted report that a stored message was changed. [Event.Change] says how.
	TypeEdited  = "starling:edited"
	TypeDeleted = "starling:deleted"
	// TypeAppended has a list of items for an open message, and their index in [Event.Change].
	TypeAppended = "starling:appended"
)

// TypeTurn is the type of the open messages that AI chats consist of.
const TypeTurn = "turn"

// An Event is what connections receive. All receivers share it, so it must not be modified once the
// hub has it.
type Event struct {
	// Type is one of the Type constants or an application's event type.
	Type string
	// Channel is the channel's name.
	Channel string
	// From is the publisher's member id; empty for the hub's own events.
	From string
	// MID is the message id: the same for every receiver of a publish in the whole cluster, and
	// never reused. Empty for the hub's own events.
	MID string
	// Info is a JSON object that describes the publisher: see [PublishOptions]. It is empty in
	// channels without history.
	Info string
	// About is the id of the message that this one belongs to: see [PublishOptions].
	About string
	// Key is the publisher's idempotency key. Only the publisher may see it.
	Key string
	// Offset is the receivers' position in the channel's history after this event. It is empty in
	// channels without history.
	Offset string
	// Payload is the event's JSON, forwarded verbatim.
	Payload json.RawMessage
	// Signal is nil for ordinary events.
	Signal *Signal
	// Seq numbers the publishes that one hub accepted for one channel. Numbers are consecutive
	// until the channel is dropped, and higher once it is created again. 0 for the hub's own
	// events.
	Seq uint64
	// UnixMilli is when the event was accepted, in milliseconds since 1970.
	UnixMilli int64
	// Change is set if the message was edited or deleted. Nil for most events.
	Change *Change
	// Unopened marks a stored message of [TypeTurn] that was published, not opened. Only backends can
	// open messages, so any member may have written this one.
	Unopened bool

	encodings [MaxFormats]atomic.Pointer[[]byte]
}

// A Change says how a stored message was edited or deleted.
type Change struct {
	// Rev counts the edits, from 1.
	Rev uint64
	// Deleted reports whether the message was deleted. Then it has no payload.
	Deleted bool
	// By is the member who changed it, or empty if a backend did.
	By string
	// Type and At are those of the message, in a [TypeEdited] or [TypeDeleted], which has its own. At
	// is in Unix milliseconds, and also set in a [TypeAppended].
	Type string
	At   int64
	// Index is that of the first item of a [TypeAppended].
	Index int
}

// A Signal marks an event that only matters now, such as the position of a cursor. No history
// stores it, and a connection that is behind can miss it without a gap.
type Signal struct {
	// Latest is a name. A connection that is behind gets the newest signal of each publisher with this
	// name as soon as it can. If it is empty, it gets none.
	Latest string
}

// A Format identifies a wire format in an [Event]'s cache of encodings, from 0 to MaxFormats-1. The
// caller assigns the numbers.
type Format uint8

// MaxFormats is the number of wire formats that an event can cache.
const MaxFormats = 4

// Encoded returns the event in a wire format and caches the result. Concurrent first calls may each
// run encode, but all return the same bytes, which must not be modified.
func (e *Event) Encoded(f Format, encode func(*Event) []byte) []byte {
	if b := e.encodings[f].Load(); b != nil {
		return *b
	}
	b := encode(e)
	if e.encodings[f].CompareAndSwap(nil, &b) {
		return b
	}
	return *e.encodings[f].Load()
}

// presencePayload is the payload of presence:join and presence:leave.
type presencePayload struct {
	Channel  string          `json:"channel"`
	MemberID string          `json:"memberId"`
	Data     json.RawMessage `json:"data,omitempty"`
}

type updatePayload struct {
	Channel  string          `json:"channel"`
	MemberID string          `json:"memberId"`
	Data     json.RawMessage `json:"data"` // null if it was removed
}

type countPayload struct {
	Channel     string `json:"channel"`
	MemberCount int    `json:"memberCount"`
}

type typingPayload struct {
	Channel  string `json:"channel"`
	MemberID string `json:"memberId"`
	Typing   bool   `json:"typing"`
}

type gapPayload struct {
	Channel string `json:"channel"`
	Gateway string `json:"gateway"`
	Offset  string `json:"offset,omitempty"`
}

type positionPayload struct {
	Channel string `json:"channel"`
	Offset  string `json:"offset"`
}

// newEvent returns one of the hub's own events. The payload consists of strings, numbers, booleans
// and valid JSON.
func newEvent[P any](typ, channel string, payload P) *Event {
	// Marshal would copy a value that is not behind a pointer.
	body, _ := json.Marshal(&payload) //nolint:errchkjson // cannot fail for such a payload
	return &Event{Type: typ, Channel: channel, Payload: body, UnixMilli: time.Now().UnixMilli()}
}

// deliver passes an event to one connection and reports whether the connection accepted it.
func (h *Hub) deliver(s *subscription, e *Event) bool {
	if s.offset != nil && e.Offset != "" {
		s.offset = nil
	}
	if err := s.conn.Deliver(e); err != nil {
		h.counts.deliveryErrors.Add(1)
		return false
	}
	return true
}

// sendFull delivers an event to all connections with PresenceFull, except one.
func (h *Hub) sendFull(c *channel, except string, event func() *Event) {
	if c.full == 0 {
		return
	}
	var e *Event
	for _, s := range c.subscriptions {
		if s.mode != PresenceFull || s.id == except {
			continue
		}
		if e == nil {
			e = event()
		}
		h.deliver(s, e)
	}
}

// sendPresence reports that a member joined or left the merged view.
func (h *Hub) sendPresence(c *channel, typ string, id internID, except string) {
	h.observe(c, id, typ == TypePresenceJoin)
	h.sendFull(c, except, func() *Event {
		payload := presencePayload{Channel: c.name, MemberID: h.ids.name(id)}
		if typ == TypePresenceJoin {
			payload.Data = json.RawMessage(c.dataOf(id).Value)
		}
		return newEvent(typ, c.name, payload)
	})
	h.scheduleCount(c)
}

// sendUpdate reports a member's new data.
func (h *Hub) sendUpdate(c *channel, id internID, except string) {
	h.sendFull(c, except, func() *Event {
		var data json.RawMessage
		if value := c.dataOf(id).Value; value != "" {
			data = json.RawMessage(value)
		}
		return newEvent(TypePresenceUpdate, c.name, updatePayload{c.name, h.ids.name(id), data})
	})
}

func (h *Hub) sendTyping(c *channel, id internID, typing bool, except string) {
	h.sendFull(c, except, func() *Event {
		return newEvent(TypeTyping, c.name, typingPayload{c.name, h.ids.name(id), typing})
	})
}

// scheduleCount sends one presence:count after the interval, however many changes it covers.
func (h *Hub) scheduleCount(c *channel) {
	if c.counting == 0 || c.countTimer != nil {
		return
	}
	c.countTimer = h.timers.after(h.opts.CountInterval, func() { h.sendCount(c) })
}

func (h *Hub) sendCount(c *channel) {
	s := h.shardOf(c.name)
	s.mu.Lock()
	defer s.mu.Unlock()
	c.countTimer = nil
	if s.channels[c.name] != c {
		return
	}
	e := newEvent(TypePresenceCount, c.name, countPayload{c.name, c.members.members})
	for _, sub := range c.subscriptions {
		if sub.mode == PresenceCount {
			h.deliver(sub, e)
		}
	}
}
