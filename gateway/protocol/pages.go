package protocol

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/starling-realtime/starling/hub"
)

// MaxRelated limits the events that a History attaches to each message.
const MaxRelated = 100

// A Selection has the fields of a History for threads and links. All are optional.
type Selection struct {
	// About selects the events about the message with this id.
	About string
	// Related is how many events about each message to attach to it. Without About, it leaves these
	// events out of the page.
	Related *int
	// AfterMID selects the messages after the one with this id, and Around those on both sides of it.
	AfterMID, Around string
}

// Related has the undeleted events about a message.
type Related struct {
	// Events are the latest ones, oldest first.
	Events []*hub.Event
	// Counts has the number of events by type.
	Counts map[string]int
}

// Quoted is what a page says about the message that another one quotes. The zero value says
// nothing.
type Quoted struct {
	// MID is the payload's "quote". Original is nil if the reader cannot get that message.
	MID      string
	Original *hub.Event
}

// IsZero reports whether the page says nothing.
func (q Quoted) IsZero() bool { return q.MID == "" }

// MarshalJSON returns the field "quoted", as the HTTP API has it, too.
func (q Quoted) MarshalJSON() ([]byte, error) { return q.appendObject(nil), nil }

func (q Quoted) appendObject(b []byte) []byte {
	e := q.Original
	if e == nil {
		return append(appendField(b, `{"mid":`, q.MID), `,"gone":true}`...)
	}
	return appendEvent(b, &hub.Event{ // the row of a retried message can have another ID
		MID: q.MID, Type: e.Type, From: e.From, Info: e.Info, About: e.About, Unopened: e.Unopened, Change: e.Change,
		Payload: e.Payload, UnixMilli: e.UnixMilli,
	}, "", "")
}

// CheckMID returns an error if a field's value cannot be a message id. It may be empty.
func CheckMID(field, mid string) error {
	switch {
	case mid == "":
		return nil
	case len(mid) > MaxMIDBytes:
		return fmt.Errorf("%s has %d bytes, over the limit of %d", field, len(mid), MaxMIDBytes)
	}
	return hub.CheckName(field, mid)
}

func optionalMID(field string, value []byte) (string, *Error) {
	mid, err := optional(field, value)
	if err != nil {
		return "", err
	}
	if err := CheckMID(field, mid); err != nil {
		return "", Errorf(CodeBadRequest, "%v", err)
	}
	return mid, nil
}

func (r *Request) setSelection(f fields) (err *Error) {
	if r.About, err = optionalMID("payload.about", f.about); err != nil {
		return err
	}
	if r.AfterMID, err = optionalMID("payload.afterMid", f.afterMID); err != nil {
		return err
	}
	if r.Around, err = optionalMID("payload.around", f.around); err != nil {
		return err
	}
	if r.AfterMID != "" && r.Around != "" || r.Before != "" && r.AfterMID+r.Around != "" {
		return Errorf(CodeBadRequest, "payload must have only one of before, afterMid and around")
	}
	if f.related == nil || f.related[0] == 'n' {
		return nil
	}
	n, bad := strconv.Atoi(string(f.related))
	if bad != nil || n < 0 || n > MaxRelated {
		return Errorf(CodeBadRequest, "payload.related is %s: must be an integer from 0 to %d",
			describe(f.related), MaxRelated)
	}
	r.Related = new(n)
	return nil
}

// A Page is a part of a channel's messages.
type Page struct {
	// Messages are sorted by time, the oldest first.
	Messages []*hub.Event
	// Related has an entry for each message, if [Selection.Related] is set.
	Related []Related
	// Quoted has an entry for each message, or is nil.
	Quoted []Quoted
	// More reports whether there are older messages, and Newer whether there are later ones. Newer is
	// nil without a [Selection].
	More  bool
	Newer *bool
	// Partial is set if Related may lack events that only the database has.
	Partial bool
	// Reader is the member who gets the page, with the keys of their own messages. Optional.
	Reader string
}

// Frame replies to a history request. The messages have no offsets, so that clients keep their
// latest one.
func (p *Page) Frame(id ID, channel string, unixMilli int64) []byte {
	size := 96 + len(channel)
	for _, e := range p.Messages {
		size += eventSize(e, p.Reader)
	}
	for _, r := range p.Related {
		size += 32 + 16*len(r.Counts)
		for _, e := range r.Events {
			size += eventSize(e, p.Reader)
		}
	}
	for _, q := range p.Quoted {
		if q.Original != nil {
			size += eventSize(q.Original, "")
		}
	}
	b := AppendString(append(begin("reply", id, size), `{"channel":`...), channel)
	b = appendMessages(append(b, `,"messages":`...), p.Messages, p.Related, p.Quoted, p.Reader)
	b = strconv.AppendBool(append(b, `,"more":`...), p.More)
	if p.Newer != nil {
		b = strconv.AppendBool(append(b, `,"newer":`...), *p.Newer)
	}
	b = appendPartial(b, p.Partial)
	return end(append(b, '}'), unixMilli)
}

func appendMessages(b []byte, messages []*hub.Event, related []Related, quoted []Quoted, reader string) []byte {
	b = append(b, '[')
	for i, e := range messages {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendEvent(b, e, "", reader)
		if quoted != nil && !quoted[i].IsZero() {
			b = append(quoted[i].appendObject(append(b[:len(b)-1], `,"quoted":`...)), '}')
		}
		if related != nil {
			b = append(related[i].appendFields(b[:len(b)-1], reader), '}')
		}
	}
	return append(b, ']')
}

func (r Related) appendFields(b []byte, reader string) []byte {
	if len(r.Counts) == 0 && len(r.Events) == 0 { // sorting would allocate
		return append(b, `,"counts":{},"related":[]`...)
	}
	b = append(b, `,"counts":{`...)
	for i, typ := range slices.Sorted(maps.Keys(r.Counts)) {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(append(AppendString(b, typ), ':'), int64(r.Counts[typ]), 10)
	}
	return appendMessages(append(b, `},"related":`...), r.Events, nil, nil, reader)
}
