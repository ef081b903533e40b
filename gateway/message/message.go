// Package message defines a published message as gateways exchange and store it, and how edits and
// deletions change it. It has no I/O.
//
// An edit or deletion is a [Message], too: the new version of the message that it changes, with
// [Message.IsChange] set. [Apply] decides which of two versions wins, in memory and in the
// database.
package message

import (
	"bytes"
	"cmp"
	"encoding/json"

	"github.com/starling-realtime/starling/hub"
)

// A Position is a place in a gateway's log. Channels are sorted by it, in the same way on all
// gateways and in the database.
type Position struct {
	// At is the time in Unix milliseconds. It never decreases within a log.
	At int64
	// Boot is the gateway that accepted the message, and Number counts the entries of its log from 1.
	Boot   hub.Boot
	Number uint64
}

// Compare returns -1 if p comes before q, 1 if it comes after it, and 0 if they are equal.
func (p Position) Compare(q Position) int {
	return cmp.Or(cmp.Compare(p.At, q.At), cmp.Compare(p.Boot, q.Boot), cmp.Compare(p.Number, q.Number))
}

// A Message is one version of a published message.
type Message struct {
	// Position is the message's place in its channel, which no change moves. Messages that are not
	// stored only have a time.
	Position
	Channel, Type, MID string
	// From is the publisher's member id, and Info its name and picture as JSON. Both are optional.
	From, Info string
	// About is the ID of the message that this one belongs to, such as a reaction. Optional.
	About string
	// Payload is JSON. It is empty if the message was deleted.
	Payload json.RawMessage
	// Key is the publisher's idempotency key. Optional.
	Key    string
	Except Except
	// Seq, Signal and Trace are those of [hub.Event] and [hub.PublishOptions]. The database has none.
	Seq    uint64
	Signal *hub.Signal
	Trace  *hub.Trace

	// Growth is nil unless the message was opened.
	Growth *Growth
	// Change is the latest change, or zero for the original version.
	Change Change
	// IsChange is set if this is the change itself or a piece, which is an entry of its own in a log.
	IsChange bool
}

// Except says who does not receive a message: see [hub.PublishOptions].
type Except struct{ ConnID, Session, Member string }

// A Kind says what has happened to a message. Later kinds override earlier ones.
type Kind uint8

const (
	// Original messages were never changed.
	Original Kind = iota
	// Edit replaces the payload.
	Edit
	// Delete removes the payload, and the publisher's name and picture.
	Delete
	// Erase also removes the publisher.
	Erase
)

// A Change says how a message was edited or deleted.
type Change struct {
	Kind Kind
	// Rev counts the edits, from 1.
	Rev uint64
	// By is the member who made the change, or empty for a backend.
	By string
	// Position is the change's own place in a log. It is zero unless [Message.IsChange] is set.
	Position Position
}

// IsDeleted reports whether the message was deleted or erased.
func (m *Message) IsDeleted() bool { return m.Change.Kind >= Delete }

// Logged returns the position of the log's entry: that of the message, or of the change.
func (m *Message) Logged() Position {
	if m.IsChange {
		return m.Change.Position
	}
	return m.Position
}

// Apply updates m to another version of the same message and returns true, unless m wins. The
// result is the same in whatever order versions arrive: deletions are final, and of two edits, the
// one with the higher Rev wins, then the one with the greater payload.
func Apply(m, version *Message) bool {
	order := cmp.Compare(version.Change.Kind, m.Change.Kind)
	if order == 0 && m.Change.Kind == Edit {
		order = cmp.Or(cmp.Compare(version.Change.Rev, m.Change.Rev), bytes.Compare(version.Payload, m.Payload))
	}
	if order <= 0 {
		return false
	}
	m.Change.Kind, m.Change.Rev, m.Change.By = version.Change.Kind, version.Change.Rev, version.Change.By
	m.Payload, m.Trace, m.Growth = version.Payload, nil, cmp.Or(version.Growth, m.Growth)
	if m.IsDeleted() { // the key stays, so that a retry does not bring the text back
		m.Payload, m.Info, m.Except = nil, "", Except{}
	}
	if m.Change.Kind == Erase {
		m.From, m.Key = "", version.Key
	}
	return true
}

// New returns the message for a publish. It shares the event's payload.
func New(e *hub.Event, opts *hub.PublishOptions) Message {
	var growth *Growth
	if opts.Lease > 0 {
		growth = &Growth{Lease: opts.Lease}
	}
	return Message{
		At: e.UnixMilli, Channel: e.Channel, Type: e.Type, MID: e.MID, From: e.From, Info: e.Info,
		Payload: e.Payload, Key: opts.Key, Except: Except{opts.ExceptConnID, opts.ExceptSession, opts.ExceptMemberID},
		Seq: e.Seq, Signal: e.Signal, Trace: opts.Trace, Growth: growth, About: e.About,
	}
}

// Item returns the message as pages list it, with its current payload.
func (m *Message) Item() *hub.Event {
	e := new(hub.Event)
	m.setItem(e)
	return e
}

func (m *Message) setItem(e *hub.Event) {
	e.Type, e.Channel, e.From, e.MID, e.Info, e.About = m.Type, m.Channel, m.From, m.MID, m.Info, m.About
	e.Payload, e.Signal, e.Seq, e.UnixMilli, e.Key = m.Payload, m.Signal, m.Seq, m.At, m.Key
	e.Unopened = m.Type == hub.TypeTurn && m.Growth == nil
	if m.Change.Kind != Original {
		e.Change = &hub.Change{Rev: m.Change.Rev, Deleted: m.IsDeleted(), By: m.Change.By}
	}
}

// Event returns what subscribers receive. For a change or a deleted message, that is a
// [hub.TypeEdited] or [hub.TypeDeleted], and for a piece a [hub.TypeAppended].
func (m *Message) Event() *hub.Event {
	e := new(hub.Event)
	m.SetEvent(e)
	return e
}

// SetEvent is like Event, for an empty event that the hub is about to deliver.
func (m *Message) SetEvent(e *hub.Event) {
	if m.setItem(e); m.IsPiece() {
		e.Type, e.UnixMilli, e.Change = hub.TypeAppended, m.Logged().At, &hub.Change{Index: m.Growth.Index, At: m.At}
		return
	}
	if e.Change == nil || !m.IsChange && !m.IsDeleted() {
		return
	}
	e.Change.Type, e.Change.At = m.Type, m.At
	e.Type, e.UnixMilli = hub.TypeEdited, m.Logged().At
	if m.IsDeleted() {
		e.Type = hub.TypeDeleted
	}
}

// Recipients returns the options that select the subscribers who receive [Message.Event]. An edit
// is kept from the same member as its message, unless that member has made it.
func (m *Message) Recipients() hub.PublishOptions {
	if m.IsChange && m.Except.Member == m.Change.By {
		return hub.PublishOptions{}
	}
	return hub.PublishOptions{
		From: m.From, ExceptConnID: m.Except.ConnID, ExceptSession: m.Except.Session, ExceptMemberID: m.Except.Member,
	}
}
