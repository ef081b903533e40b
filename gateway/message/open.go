package message

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// An open message grows until it ends, and is then an ordinary edited message. Its payload is an
// object that ends with the fields "state" and "items". A piece adds items. It names its message as
// a change does, but is of the kind [Original], because it is no new version.

// A State says whether a message is open, or how it has ended.
type State string

// The states.
const (
	Open    State = "open"
	Done    State = "done"
	Failed  State = "failed"
	Stopped State = "stopped"
	// Lost means that the writer has not renewed its lease, or that the memory was full.
	Lost State = "lost"
)

// Growth is what a message has in addition if it was opened. It is never modified.
type Growth struct {
	// Lease is how long the message stays open without a piece, in whole seconds.
	Lease time.Duration
	// Index is that of a piece's first item. Length counts the items up to the end of the piece or,
	// in a message that has ended, all of them. Size is at least their bytes once they are joined.
	Index, Length, Size int
}

// openFields end the payload of an open message.
const openFields = `"state":"open","items":[]}`

// EndBytes is how much longer than in an open message the state can be.
const EndBytes = len(Stopped) - len(Open)

// Opening returns the payload that opens a message. object must be valid JSON, or empty.
func Opening(object json.RawMessage) (json.RawMessage, error) {
	if len(object) == 0 {
		object = json.RawMessage("{}")
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(object, &fields) != nil || fields == nil {
		return nil, errors.New("payload must be an object")
	}
	if fields["state"] != nil || fields["items"] != nil {
		return nil, errors.New(`payload must not have the fields "state" and "items": they are reserved`)
	}
	b := compact(object)
	if b = b[:len(b)-1]; len(fields) > 0 {
		b = append(b, ',')
	}
	return append(b, openFields...), nil
}

// WithReplaces adds an empty "replaces" to the payload of a turn that continues an answer without
// one. Otherwise, chats would take it for a turn that an earlier release has stored, and show the
// member's copy of the answer. payload must be from [Opening].
func WithReplaces(payload json.RawMessage) json.RawMessage {
	// A struct would also match names in another case.
	var turn, continued map[string]json.RawMessage
	var role string
	_ = json.Unmarshal(payload, &turn) // what is missing or has another type stays empty
	_ = json.Unmarshal(turn["message"], &continued)
	_ = json.Unmarshal(continued["role"], &role)
	if role != "assistant" || turn["replaces"] != nil {
		return payload
	}
	return append([]byte(`{"replaces":[],`), payload[len("{"):]...)
}

func compact(value json.RawMessage) []byte {
	var b bytes.Buffer
	_ = json.Compact(&b, value) // it is valid
	return b.Bytes()
}

// IsOpen reports whether the message was opened and has not ended.
func (m *Message) IsOpen() bool { return m.Growth != nil && !m.IsChange && m.Change.Kind == Original }

// IsTurn reports whether a backend has opened the message as a turn of an AI chat.
func (m *Message) IsTurn() bool { return m.Type == hub.TypeTurn && m.Growth != nil }

// IsPiece reports whether this adds items to an open message.
func (m *Message) IsPiece() bool { return m.IsChange && m.Change.Kind == Original }

// State returns the state of a message that was opened. Edits and deletions count as [Stopped].
func (m *Message) State() State {
	if m.IsOpen() {
		return Open
	}
	// A struct would also match the payload's own fields, such as "State".
	var fields map[string]json.RawMessage
	var state State
	if json.Unmarshal(m.Payload, &fields) == nil && json.Unmarshal(fields["state"], &state) == nil &&
		slices.Contains([]State{Done, Failed, Lost}, state) {
		return state
	}
	return Stopped
}

// Piece returns the piece of an open message that has the items after another one, which is nil for
// the first piece. The items must be valid JSON.
func (m *Message) Piece(last *Message, items []json.RawMessage) Message {
	// Pages don't join strings. Counting short ones as longer keeps them within twice the size.
	const shortest = 3
	g, inText := Growth{}, false
	if last != nil {
		g.Index, g.Size, inText = last.Growth.Length, last.Growth.Size, bytes.HasSuffix(last.Payload, []byte(`"]`))
	}
	g.Length = g.Index + len(items)
	list := make([]json.RawMessage, len(items))
	for i, item := range items {
		list[i] = compact(item)
		if inText && isText(list[i]) {
			g.Size += max(shortest, len(list[i])-len(`""`))
		} else {
			g.Size += len(list[i]) + len(",")
		}
		inText = isText(list[i])
	}
	return Message{
		Position: m.Position, Channel: m.Channel, Type: m.Type, MID: m.MID, IsChange: true, Growth: &g,
		Payload: appendItems(nil, list, false),
	}
}

func isText(item json.RawMessage) bool { return item[0] == '"' }

// appendItems appends a list. join makes one string of neighboring ones.
func appendItems(b []byte, items []json.RawMessage, join bool) []byte {
	b = append(b, '[')
	for i, item := range items {
		switch {
		case i == 0:
			b = append(b, item...)
		case join && isText(item) && isText(items[i-1]):
			b = append(b[:len(b)-1], item[1:]...)
		default:
			b = append(append(b, ','), item...)
		}
	}
	return append(b, ']')
}

// Assemble returns the payload of an open message with a state and the items of its pieces, which
// are sorted by index and may overlap. It also returns the number of items. Neighboring strings
// become one unless the state is [Open], so that readers can tell the index of the next item.
func (m *Message) Assemble(state State, pieces []Message) (payload json.RawMessage, length int) {
	var items []json.RawMessage
	for i := range pieces {
		var more []json.RawMessage
		_ = json.Unmarshal(pieces[i].Payload, &more) // otherwise, it is a hole
		if known := len(items) - pieces[i].Growth.Index; known >= 0 && known < len(more) {
			items = append(items, more[known:]...)
		}
	}
	start, ok := bytes.CutSuffix(m.Payload, []byte(openFields))
	if !ok { // the row was changed by hand
		start = []byte("{")
	}
	payload = slices.Concat(start, []byte(`"state":"`+state+`","items":`))
	return append(appendItems(payload, items, state != Open), '}'), len(items)
}

// WithItems returns an ended payload from [Message.Assemble] with other items, which must be valid
// JSON. It returns any other payload as it is.
func WithItems(payload json.RawMessage, items []json.RawMessage) json.RawMessage {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(payload, &fields) // otherwise, the suffix is missing
	start, ok := bytes.CutSuffix(payload, slices.Concat([]byte(`"items":`), fields["items"], []byte("}")))
	if !ok {
		return payload
	}
	list := make([]json.RawMessage, len(items))
	for i, item := range items {
		list[i] = compact(item)
	}
	return append(appendItems(slices.Concat(start, []byte(`"items":`)), list, true), '}')
}
