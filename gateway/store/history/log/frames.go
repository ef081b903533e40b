package log

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/hub"
)

// Gateways of different releases exchange these bytes. New fields go to the end, where earlier
// releases ignore them.

// Encode returns the records as a frame for another gateway.
func (r *Records) Encode() []byte {
	size := 64
	for _, m := range r.Messages {
		size += len(m) + 12
	}
	b := binary.BigEndian.AppendUint64(make([]byte, 0, size), uint64(r.Origin))
	b = codec.AppendUvarints(b, r.From, r.To, r.Floor, uint64(len(r.Cuts)))
	for _, c := range r.Cuts {
		b = codec.AppendUvarints(codec.AppendText(b, c.Channel), c.Last, uint64(c.At))
	}
	b = binary.AppendUvarint(b, uint64(len(r.Messages)))
	for _, m := range r.Messages {
		b = codec.AppendBytes(b, m)
	}
	t := &r.Times
	for _, times := range [...][]int64{{t.Forgotten, t.Evicted}, t.Cuts, t.Vouched} {
		for _, at := range times {
			b = binary.AppendVarint(b, at)
		}
	}
	if len(r.Open)+len(r.Retried) > 0 || r.Missed != nil {
		b = appendTexts(b, r.Open)
	}
	if len(r.Retried) > 0 || r.Missed != nil {
		b = codec.AppendUint64s(b, r.Retried)
	}
	if m := r.Missed; m != nil {
		b = codec.AppendUvarints(b, m.Last, uint64(m.Since), uint64(m.Until))
	}
	return b
}

func appendTexts(b []byte, list []string) []byte {
	b = binary.AppendUvarint(b, uint64(len(list)))
	for _, text := range list {
		b = codec.AppendText(b, text)
	}
	return b
}

func readTexts(r *codec.Reader) (list []string) {
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		list = append(list, r.Text())
	}
	return list
}

func readTimes(r *codec.Reader, n int) (list []int64) {
	for range n {
		list = append(list, r.Varint())
	}
	return list
}

// DecodeRecords is the inverse of [Records.Encode]. It copies the messages, because a part of the
// frame would keep all of it in memory.
func DecodeRecords(body []byte) (*Records, error) {
	r := codec.NewReader(body)
	out := &Records{Origin: hub.Boot(r.Uint64()), From: r.Uvarint(), To: r.Uvarint(), Floor: r.Uvarint()}
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		c := Cut{Channel: r.Text(), Last: r.Uvarint(), At: int64(r.Uvarint())}
		if err := hub.CheckName("channel", c.Channel); err != nil && r.Err == nil {
			return nil, fmt.Errorf("reading records: %w", err)
		}
		out.Cuts = append(out.Cuts, c)
	}
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		out.Messages = append(out.Messages, bytes.Clone(r.Bytes()))
	}
	out.Times.Forgotten, out.Times.Evicted = r.Varint(), r.Varint()
	out.Times.Cuts = readTimes(r, len(out.Cuts))
	out.Times.Vouched = readTimes(r, len(out.Cuts)+len(out.Messages))
	if len(r.Rest) > 0 {
		out.Open = readTexts(r)
	}
	if len(r.Rest) > 0 {
		out.Retried = r.Uint64s()
	}
	if len(r.Rest) > 0 {
		out.Missed = &Missed{Last: r.Uvarint(), Since: int64(r.Uvarint()), Until: int64(r.Uvarint())}
	}
	if r.Err != nil {
		return nil, fmt.Errorf("reading records: %w", r.Err)
	}
	return out, nil
}

// Flags of an inventory.
const (
	flagAsks = 1 << iota
	flagAnswers
	flagLeaves
	flagReplica
)

// Encode returns the inventory as a frame for another gateway.
func (i *Inventory) Encode() []byte {
	b := []byte{
		codec.Flag(i.Asks, flagAsks) | codec.Flag(i.Answers, flagAnswers) | codec.Flag(i.Leaves, flagLeaves) |
			codec.Flag(i.Replica, flagReplica),
	}
	b = appendTexts(b, i.Patterns)
	b = binary.AppendUvarint(b, uint64(len(i.Logs)))
	for _, x := range i.Logs {
		b = append(binary.BigEndian.AppendUint64(b, uint64(x.Boot)), byte(x.State))
		b = codec.AppendUvarints(b, x.Has, x.Floor, uint64(max(0, x.Age)/time.Millisecond))
	}
	b = codec.AppendUint64s(codec.AppendUint64s(b, i.Breaks), i.Resets)
	b = codec.AppendUvarints(b, 0, uint64(i.Watermark)) // the first number is unused
	hasSync := i.Sync > 0 || i.Echo > 0
	if len(i.Lapses) > 0 || hasSync {
		b = AppendLapses(b, i.Lapses)
	}
	if hasSync {
		b = codec.AppendUvarints(b, uint64(i.Sync), uint64(i.Echo))
	}
	return b
}

// AppendLapses encodes lapses.
func AppendLapses(b []byte, list []Lapse) []byte {
	b = binary.AppendUvarint(b, uint64(len(list)))
	for _, x := range list {
		b = binary.AppendUvarint(appendTexts(b, x.Patterns), uint64(x.Until))
	}
	return b
}

// ReadLapses is the inverse of [AppendLapses]. There are none at the end of the input.
func ReadLapses(r *codec.Reader) (list []Lapse) {
	if len(r.Rest) == 0 {
		return nil
	}
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		list = append(list, Lapse{Patterns: readTexts(r), Until: int64(r.Uvarint())})
	}
	return list
}

// DecodeInventory is the inverse of [Inventory.Encode].
func DecodeInventory(body []byte) (*Inventory, error) {
	r := codec.NewReader(body)
	flags := r.Byte()
	i := &Inventory{
		Asks: flags&flagAsks != 0, Answers: flags&flagAnswers != 0, Leaves: flags&flagLeaves != 0,
		Replica: flags&flagReplica != 0,
	}
	i.Patterns = readTexts(r)
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		x := Extent{Boot: hub.Boot(r.Uint64()), State: State(r.Byte()), Has: r.Uvarint(), Floor: r.Uvarint()}
		x.Age = time.Duration(min(r.Uvarint(), 1<<40)) * time.Millisecond
		i.Logs = append(i.Logs, x)
	}
	i.Breaks, i.Resets = r.Uint64s(), r.Uint64s()
	r.Uvarint() // unused
	i.Watermark = int64(r.Uvarint())
	i.Lapses = ReadLapses(r)
	if len(r.Rest) > 0 {
		i.Sync, i.Echo = int64(r.Uvarint()), int64(r.Uvarint())
	}
	if r.Err != nil || len(i.Logs) == 0 {
		return nil, fmt.Errorf("reading what a gateway has: %w", codec.ErrTruncated)
	}
	return i, nil
}
