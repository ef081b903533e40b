package log

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
)

// MaxOffsetBytes limits the offsets that clients send. It is enough for over 300 gateways.
const MaxOffsetBytes = 4096

// An offset is a client's position in a channel. With the watermark 10:00 and a part {A, 9}, the
// client has everything up to 10:00, and also the later messages of gateway A up to number 9.
//
// Its text is the base64 of a version (1 byte), the time in minutes (3), a checksum of the channel
// and the breaks (4), the watermark (6), and for each gateway with later messages its id (4) and
// the number of the last one (varint). Never change this format: add a version.
//
// Gateways only issue version 2, but clients may have saved version 1. That has no watermark, and a
// part for each gateway with a message in the day before it was issued.
type offset struct {
	version     byte
	minute, sum uint32
	watermark   int64
	parts       []part
}

type part struct {
	id     uint32
	number uint64
	// at is the time of that message, or later. It is not part of the text, and only replays use it.
	at int64
}

// offsetEpoch is when offsets begin to count minutes.
const offsetEpoch = 1767225600 / 60 // 2026

var errOffset = errors.New("invalid offset")

func minuteOf(t time.Time) uint32 { return uint32(t.Unix()/60 - offsetEpoch) }

func (p *offset) time() time.Time { return time.Unix((int64(p.minute)+offsetEpoch)*60, 0) }

// dayBefore stands in for the watermark of version 1.
func (p *offset) dayBefore() int64 { return p.time().Add(-OffsetAge).UnixMilli() - 1 }

func (p *offset) encode() string {
	var room [128]byte
	b := append(room[:0], p.version, byte(p.minute>>16), byte(p.minute>>8), byte(p.minute))
	b = binary.BigEndian.AppendUint32(b, p.sum)
	if p.version > 1 {
		b = binary.BigEndian.AppendUint16(b, uint16(p.watermark>>32))
		b = binary.BigEndian.AppendUint32(b, uint32(p.watermark))
	}
	for _, x := range p.parts {
		b = binary.AppendUvarint(binary.BigEndian.AppendUint32(b, x.id), x.number)
	}
	var text [192]byte
	return string(base64.RawURLEncoding.AppendEncode(text[:0], b))
}

func parseOffset(text string) (p offset, err error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(text) > MaxOffsetBytes || len(b) < 8 {
		return offset{}, errOffset
	}
	p.version = b[0]
	p.minute = binary.BigEndian.Uint32(b) & (1<<24 - 1)
	p.sum = binary.BigEndian.Uint32(b[4:])
	b = b[8:]
	switch {
	case p.version == 1:
		p.watermark = p.dayBefore()
	case p.version == 2 && len(b) >= 6:
		p.watermark = int64(binary.BigEndian.Uint16(b))<<32 | int64(binary.BigEndian.Uint32(b[2:]))
		b = b[6:]
	default:
		return offset{}, errOffset
	}
	for len(b) > 0 {
		if len(b) < 5 {
			return offset{}, errOffset
		}
		number, n := binary.Uvarint(b[4:])
		if n <= 0 {
			return offset{}, errOffset
		}
		p.parts = append(p.parts, part{id: binary.BigEndian.Uint32(b), number: number})
		b = b[4+n:]
	}
	return p, nil
}

// OffsetTime returns a time at or shortly before which an offset was issued. It is zero for an
// invalid one.
func OffsetTime(text string) time.Time {
	p, err := parseOffset(text)
	if err != nil {
		return time.Time{}
	}
	return time.UnixMilli(max(p.watermark, p.time().UnixMilli()))
}

func (p *offset) find(id uint32) int {
	return slices.IndexFunc(p.parts, func(x part) bool { return x.id == id })
}

// number returns the number of a gateway's part, or 0.
func (p *offset) number(o *gateway) uint64 {
	if i := p.find(o.id()); i >= 0 {
		return p.parts[i].number
	}
	return 0
}

// has reports whether the client has the message of a gateway with a number and a time.
func (p *offset) has(o *gateway, number uint64, at int64) bool {
	if p.version == 1 && p.find(o.id()) >= 0 {
		return number <= p.number(o)
	}
	return at <= p.watermark || number <= p.number(o)
}

// set changes the last message that the client has of a gateway.
func (p *offset) set(o *gateway, number uint64, at int64) {
	if i := p.find(o.id()); i >= 0 {
		p.parts[i] = part{o.id(), number, at}
	} else {
		p.parts = append(p.parts, part{o.id(), number, at})
	}
}

// raise raises the watermark, and removes the parts that it covers.
func (p *offset) raise(watermark int64) {
	if watermark > p.watermark {
		p.watermark = watermark
		p.parts = slices.DeleteFunc(p.parts, func(x part) bool { return x.at <= watermark })
	}
}

func (o *gateway) id() uint32 { return uint32(o.boot>>32) ^ uint32(o.boot) }

// sum returns a checksum of a channel's name and the breaks. An offset with another checksum is of
// another channel, or from before a break. While some gateway does not store the channel, the
// checksum is inverted, so that offsets from that time never work later.
func (l *Log) sum(name string) uint32 {
	sum := uint32(l.losses.breaks.sum ^ xxhash.Sum64String(name))
	if l.losses.resets.sum != 0 && !l.IsKept(name) {
		sum ^= uint32(l.losses.resets.sum)
	}
	if l.cfg.without == guardBreaks {
		sum = 0
	}
	if !l.allHaveHistory(name) {
		return ^sum
	}
	return sum
}

// end returns the offset of a client that has everything in a channel. It names all gateways with
// messages after the watermark. parts is an empty buffer that saves an allocation, or nil.
func (l *Log) end(name string, now time.Time, watermark int64, parts []part) offset {
	p := offset{version: 2, minute: minuteOf(now), sum: l.sum(name), watermark: watermark}
	c := l.memory.channels[name]
	if c != nil {
		for _, k := range c.shares {
			if k.at > p.watermark && k.last > 0 {
				parts = append(parts, part{k.origin.id(), k.last, k.at})
			}
		}
	}
	if l.memory.unknownUntil(c) > watermark {
		parts = l.self.coverForgotten(c, watermark, parts)
		for _, o := range l.cluster.list {
			parts = o.coverForgotten(c, watermark, parts)
		}
	}
	p.parts = parts
	return p
}

// coverForgotten appends a part if the gateway's forgotten messages after a watermark may have been
// in a channel. Otherwise, a gateway that still has them would replay them. c may be nil.
func (o *gateway) coverForgotten(c *channel, watermark int64, parts []part) []part {
	x := o.forgotten
	if x.at <= watermark || c != nil && c.find(o) >= 0 {
		return parts
	}
	x.number = min(x.number, o.has) // the log may have been shortened
	return append(parts, x)
}

func (l *Log) offset(name string, now time.Time) string {
	var room [8]part
	p := l.end(name, now, l.clock.watermark, room[:0])
	return p.encode()
}

// Offset returns the offset of a client that has everything in a channel.
func (l *Log) Offset(channel string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.offset(channel, l.cfg.Now())
}
