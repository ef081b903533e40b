package message

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/hub"
)

// Gateways of different releases exchange these bytes, so never change them: add a field.
//
// The payload is followed by optional fields, each a tag and length-prefixed bytes. Receivers
// ignore unknown tags.
const (
	tagTrace  = 1
	tagInfo   = 2
	tagChange = 3
	// tagSignal marks a signal. Its value is the name of [hub.Signal.Latest].
	tagSignal = 4
	tagAbout  = 5
	tagGrowth = 6

	// traceBytes is the length of a trace id and a span id.
	traceBytes = 16 + 8
	// changeBytes is the longest encoding of a change without By.
	changeBytes = 48
	// growthBytes is enough for nearly every [Growth].
	growthBytes = 12
)

// Flags of a change.
const (
	flagDeleted = 1 << iota
	flagErased
	// flagPiece is only sent to gateways that know it.
	flagPiece
)

// Size returns about the length of the encoded message. It is hardly ever too small.
func (m *Message) Size() int {
	const numbers = 32 // enough for most
	size := numbers + len(m.Payload) + len(m.Channel) + len(m.Type) + len(m.From) + len(m.Info) + len(m.MID) + len(m.Key) +
		len(m.Except.ConnID) + len(m.Except.Session) + len(m.Except.Member) + len(m.About)
	if m.Trace != nil {
		size += 2 + traceBytes
	}
	if m.Change.Kind != Original || m.IsChange {
		size += changeBytes + len(m.Change.By)
	}
	if m.Growth != nil {
		size += growthBytes
	}
	return size
}

// Encode returns the message without its place in a log, as for a channel without history.
func (m *Message) Encode() []byte { return m.append(make([]byte, 0, m.Size())) }

func (m *Message) append(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, m.Seq), uint64(m.At))
	for _, s := range [...]string{
		m.Channel, m.Type, m.From, m.MID, m.Key, m.Except.ConnID, m.Except.Session, m.Except.Member,
	} {
		b = codec.AppendText(b, s)
	}
	b = codec.AppendBytes(b, m.Payload)
	if t := m.Trace; t != nil {
		b = append(append(append(b, tagTrace, traceBytes), t.TraceID[:]...), t.SpanID[:]...)
	}
	if m.Info != "" {
		b = codec.AppendText(append(b, tagInfo), m.Info)
	}
	if m.Change.Kind != Original || m.IsChange {
		b = codec.AppendBytes(append(b, tagChange), m.encodeChange())
	}
	if g := m.Growth; g != nil {
		numbers := codec.AppendUvarints(nil, uint64(g.Lease/time.Second), uint64(g.Index), uint64(g.Length), uint64(g.Size))
		b = codec.AppendBytes(append(b, tagGrowth), numbers)
	}
	if m.About != "" {
		b = codec.AppendText(append(b, tagAbout), m.About)
	}
	if m.Signal != nil {
		b = codec.AppendText(append(b, tagSignal), m.Signal.Latest)
	}
	return b
}

// encodeChange ends with the message's position if the entry is the change itself.
func (m *Message) encodeChange() []byte {
	b := []byte{codec.Flag(m.IsDeleted(), flagDeleted) | codec.Flag(m.Change.Kind == Erase, flagErased)}
	b[0] |= codec.Flag(m.IsPiece(), flagPiece)
	b = codec.AppendText(binary.AppendUvarint(b, m.Change.Rev), m.Change.By)
	if m.IsChange {
		b = binary.BigEndian.AppendUint64(b, uint64(m.Boot))
		b = binary.AppendUvarint(binary.AppendUvarint(b, m.Number), uint64(m.At))
	}
	return b
}

// Decode is the inverse of [Message.Encode]. The payload aliases the body.
func Decode(body []byte) (Message, error) {
	r := codec.Reader{Rest: body}
	m := Message{Seq: r.Uvarint(), At: int64(r.Uvarint())}
	m.Channel, m.Type, m.From, m.MID, m.Key = r.Text(), r.Text(), r.Text(), r.Text(), r.Text()
	m.Except, m.Payload = Except{r.Text(), r.Text(), r.Text()}, r.Bytes()
	err := r.Err
	if err == nil {
		err = hub.CheckName("channel", m.Channel)
	}
	if err == nil {
		err = hub.CheckEventType(m.Type)
	}
	if err != nil {
		return Message{}, fmt.Errorf("reading a publish: %w", err)
	}
	if m.decodeFields(&r); m.IsPiece() && m.Growth == nil {
		m.Growth = new(Growth)
	}
	return m, nil
}

// decodeFields ignores malformed fields: an error would make the peer send the frame again, and
// losing a trace is better than losing the message.
func (m *Message) decodeFields(r *codec.Reader) {
	for len(r.Rest) > 0 {
		tag, value := r.Uvarint(), r.Bytes()
		if r.Err != nil {
			return
		}
		switch tag {
		case tagTrace:
			m.Trace = decodeTrace(value)
		case tagInfo:
			m.Info = string(value)
		case tagChange:
			m.decodeChange(value)
		case tagAbout:
			m.About = string(value)
		case tagGrowth:
			m.Growth = decodeGrowth(value)
		case tagSignal:
			m.Signal = &hub.Signal{Latest: string(value)}
		}
	}
}

// decodeTrace returns nil for an invalid trace.
func decodeTrace(value []byte) *hub.Trace {
	if len(value) != traceBytes {
		return nil
	}
	t := &hub.Trace{TraceID: [16]byte(value[:16]), SpanID: [8]byte(value[16:])}
	if t.TraceID == [16]byte{} || t.SpanID == [8]byte{} {
		return nil
	}
	return t
}

// decodeGrowth returns nil for an invalid value.
func decodeGrowth(value []byte) *Growth {
	r := codec.Reader{Rest: value}
	next := func() int { return int(min(r.Uvarint(), math.MaxInt32)) }
	g := &Growth{Lease: time.Duration(next()) * time.Second, Index: next(), Length: next(), Size: next()}
	if r.Err != nil {
		return nil
	}
	return g
}

func (m *Message) decodeChange(value []byte) {
	r := codec.Reader{Rest: value}
	flags := r.Byte()
	c := Change{Kind: Edit, Rev: r.Uvarint(), By: r.Text()}
	switch {
	case flags&flagErased != 0:
		c.Kind = Erase
	case flags&flagDeleted != 0:
		c.Kind = Delete
	case flags&flagPiece != 0 && len(r.Rest) > 0:
		c.Kind = Original
	}
	position, isChange := m.Position, len(r.Rest) > 0
	if isChange {
		position = Position{Boot: hub.Boot(r.Uint64()), Number: r.Uvarint(), At: int64(r.Uvarint())}
	}
	if r.Err == nil {
		m.Change, m.Position, m.IsChange = c, position, isChange
	}
}

// A Record is a message or a change as logs store and exchange it: its number and time, and then
// what [Message.Encode] returns. The gateway whose log it is in is known from elsewhere.
type Record []byte

const headerBytes = 16

// Record encodes the message with the number and time of [Message.Logged].
func (m *Message) Record() Record {
	r := Record(m.append(make([]byte, headerBytes, headerBytes+m.Size())))
	r.stamp(m.Logged())
	return r
}

// Place sets [Message.Logged], also in the message's record, which nobody else may use yet.
func (m *Message) Place(p Position, r Record) {
	if m.IsChange {
		m.Change.Position = p
	} else {
		m.Position = p
	}
	r.stamp(p)
}

func (r Record) stamp(p Position) {
	binary.BigEndian.PutUint64(r, p.Number)
	binary.BigEndian.PutUint64(r[8:], uint64(p.At))
}

// Decode decodes a record of a gateway's log. The payload aliases the record.
func (r Record) Decode(boot hub.Boot) (Message, error) {
	if len(r) < headerBytes {
		return Message{}, fmt.Errorf("reading a stored message: %w", codec.ErrTruncated)
	}
	m, err := Decode(r.Unplaced())
	p := Position{At: int64(binary.BigEndian.Uint64(r[8:])), Boot: boot, Number: binary.BigEndian.Uint64(r)}
	if m.IsChange {
		m.Change.Position = p
	} else {
		m.Position = p
	}
	return m, err
}

// Unplaced returns the part of a valid record that [Decode] reads.
func (r Record) Unplaced() []byte { return r[headerBytes:] }

// Skim returns some fields of a valid record without allocating. They alias the record.
func (r Record) Skim() (from, mid, key []byte) {
	fields := codec.Reader{Rest: r.Unplaced()}
	fields.Uvarint() // Seq
	fields.Uvarint() // At
	fields.Skip(2)   // Channel and Type
	return fields.Bytes(), fields.Bytes(), fields.Bytes()
}

// Type returns [Message.Type] of a valid record without allocating. It aliases the record.
func (r Record) Type() []byte {
	fields := codec.Reader{Rest: r.Unplaced()}
	fields.Uvarint() // Seq
	fields.Uvarint() // At
	fields.Skip(1)   // Channel
	return fields.Bytes()
}

// About returns [Message.About] of a valid record without allocating. It aliases the record.
func (r Record) About() []byte {
	fields := codec.Reader{Rest: r.Unplaced()}
	fields.Uvarint() // Seq
	fields.Uvarint() // At
	fields.Skip(9)   // up to the payload
	for len(fields.Rest) > 0 && fields.Err == nil {
		if tag, value := fields.Uvarint(), fields.Bytes(); tag == tagAbout {
			return value
		}
	}
	return nil
}
