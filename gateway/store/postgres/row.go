package postgres

import (
	"math"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// millis is a time in Unix milliseconds, as a timestamptz.
type millis int64

// never is later than all messages, and -never earlier.
const never = 200_000_000_000_000

// TimestamptzValue implements [pgtype.TimestamptzValuer].
func (m millis) TimestamptzValue() (pgtype.Timestamptz, error) {
	return pgtype.Timestamptz{Time: time.UnixMilli(int64(m)), Valid: true}, nil
}

// ScanTimestamptz implements [pgtype.TimestamptzScanner]. NULL is 0.
func (m *millis) ScanTimestamptz(t pgtype.Timestamptz) error {
	*m = millis(t.InfinityModifier) * never
	if t.Valid && t.InfinityModifier == pgtype.Finite {
		*m = millis(t.Time.UnixMilli())
	}
	return nil
}

// A boot is stored with its highest bit flipped, so that it sorts the same as a bigint.
type boot hub.Boot

// Int64Value implements [pgtype.Int64Valuer].
func (b boot) Int64Value() (pgtype.Int8, error) {
	return pgtype.Int8{Int64: int64(b ^ 1<<63), Valid: true}, nil
}

// ScanInt64 implements [pgtype.Int64Scanner].
func (b *boot) ScanInt64(n pgtype.Int8) error {
	*b = boot(n.Int64) ^ 1<<63
	return nil
}

// intoPosition returns where to scan the columns at, boot and number.
func intoPosition(p *message.Position) []any {
	return []any{(*millis)(&p.At), (*boot)(&p.Boot), &p.Number}
}

// positions are the same columns as arrays, of types that pgx encodes without reflection.
type positions struct {
	at           []time.Time
	boot, number []int64
}

func (a *positions) add(p message.Position) {
	a.at = append(a.at, time.UnixMilli(p.At))
	a.number = append(a.number, int64(p.Number))
	a.boot = append(a.boot, int64(p.Boot^1<<63))
}

// columns are the columns of a [row] except the last one, which is the payload.
const columns = `m.at, m.boot, m.number, m.mid, m.channel, m.type, coalesce(m.sender, ''), coalesce(m.info::text, ''),
	m.rev, m.extra, coalesce(m.about, ''), m.payload IS NULL`

// A row receives a row of the table messages.
type row struct {
	m       message.Message
	extra   []byte
	deleted bool
}

// into returns where to scan [columns], the payload, and more columns.
func (r *row) into(more ...any) []any {
	m := &r.m
	return append(append(intoPosition(&m.Position), &m.MID, &m.Channel, &m.Type, &m.From, &m.Info, &m.Change.Rev,
		&r.extra, &m.About, &r.deleted, (*[]byte)(&m.Payload)), more...)
}

// message returns the row that was scanned last.
func (r *row) message() message.Message {
	m := r.m
	extra := codec.NewReader(r.extra)
	if len(r.extra) > 0 && extra.Byte() == extraVersion {
		m.Key = extra.Text()
		m.Except = message.Except{ConnID: extra.Text(), Session: extra.Text(), Member: extra.Text()}
		if len(extra.Rest) > 0 {
			m.Growth = &message.Growth{Lease: time.Duration(min(extra.Uvarint(), math.MaxInt32)) * time.Second}
		}
	}
	switch {
	case r.deleted && m.From == "":
		m.Change.Kind, m.Except = message.Erase, message.Except{}
	case r.deleted:
		m.Change.Kind, m.Except = message.Delete, message.Except{}
	case m.Change.Rev > 0:
		m.Change.Kind = message.Edit
	}
	return m
}

const extraVersion = 1

// extraOf returns the column extra, which has the fields that only gateways need.
func extraOf(m *message.Message) []byte {
	except := m.Except
	if m.IsDeleted() {
		except = message.Except{}
	}
	if m.Key == "" && except == (message.Except{}) && m.Growth == nil {
		return nil
	}
	b := keyPrefix(m.Key)
	for _, s := range [...]string{except.ConnID, except.Session, except.Member} {
		b = codec.AppendText(b, s)
	}
	if m.Growth != nil { // at the end, because older rows lack it
		b = codec.AppendUvarints(b, uint64(m.Growth.Lease/time.Second))
	}
	return b
}

// keyPrefix returns how the column extra begins for a message with a key.
func keyPrefix(key string) []byte { return codec.AppendText([]byte{extraVersion}, key) }

// sizeOf returns roughly how much memory a message takes.
func sizeOf(m *message.Message) int {
	const entry = 170
	return entry + m.Size()
}
