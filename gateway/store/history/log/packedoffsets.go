package log

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/codec"
)

// Packed offsets are those of many channels in one text, which names each gateway once. It is the
// base64 of a version (1 byte) and these varints. Never change this format: add a version.
//
//   - the latest minute and watermark, and the number of gateways;
//   - for each gateway, its id (4 bytes) and its highest number;
//   - for each channel, 0 if it has no offset. Otherwise, its number of parts plus 1, its checksum
//     (4 bytes), and how far its minute and watermark are below the latest;
//   - for each of its parts, sorted by gateway, twice the distance to the highest number: 4 if the
//     part has 7 and the highest is 9. If the channel has no part for some gateways before this
//     one, it is 5 instead, followed by the number of those gateways.
const packedVersion = 1

// PackOffsets returns offsets in a text of at most size characters. It leaves out invalid ones, and
// those that don't fit. ok is false if no offset fits, or if any has version 1, which this format
// cannot represent.
func PackOffsets(texts []string, size int) (packed string, ok bool) {
	var (
		list    = make([]*offset, len(texts))
		latest  offset
		highest = make(map[uint32]uint64)
	)
	for i, text := range texts {
		p, err := parseOffset(text)
		if err != nil {
			continue
		}
		isValid := p.sortParts()
		if !isValid {
			continue
		}
		if p.version == 1 {
			return "", false
		}
		list[i] = &p
		latest.minute = max(latest.minute, p.minute)
		latest.watermark = max(latest.watermark, p.watermark)
		for _, x := range p.parts {
			highest[x.id] = max(highest[x.id], x.number)
		}
	}
	ids := slices.Sorted(maps.Keys(highest))
	b := []byte{packedVersion}
	b = codec.AppendUvarints(b, uint64(latest.minute), uint64(latest.watermark), uint64(len(ids)))
	for _, id := range ids {
		b = binary.AppendUvarint(binary.BigEndian.AppendUint32(b, id), highest[id])
	}
	room := base64.RawURLEncoding.DecodedLen(size)
	for i, p := range list {
		lenBefore := len(b)
		remaining := len(list) - 1 - i // each of those channels needs at least one byte
		if p != nil {
			b = p.appendPacked(b, &latest, ids, highest)
		}
		if p == nil || len(b)+remaining > room {
			b = append(b[:lenBefore], 0)
		} else {
			ok = true
		}
	}
	return base64.RawURLEncoding.EncodeToString(b), ok
}

// sortParts sorts the parts by gateway. It returns false if a gateway appears twice, or a number is
// too large to double. No gateway issues such an offset.
func (p *offset) sortParts() bool {
	slices.SortFunc(p.parts, func(a, b part) int { return cmp.Compare(a.id, b.id) })
	for i, x := range p.parts {
		if x.number > math.MaxInt64 || i > 0 && x.id == p.parts[i-1].id {
			return false
		}
	}
	return true
}

func (p *offset) appendPacked(b []byte, latest *offset, ids []uint32, highest map[uint32]uint64) []byte {
	b = binary.BigEndian.AppendUint32(codec.AppendUvarints(b, uint64(len(p.parts)+1)), p.sum)
	b = codec.AppendUvarints(b, uint64(latest.minute-p.minute), uint64(latest.watermark-p.watermark))
	for _, x := range p.parts {
		skipped, _ := slices.BinarySearch(ids, x.id)
		if distance := 2 * (highest[x.id] - x.number); skipped == 0 {
			b = codec.AppendUvarints(b, distance)
		} else {
			b = codec.AppendUvarints(b, distance+1, uint64(skipped))
		}
		ids = ids[skipped+1:]
	}
	return b
}

// UnpackOffsets returns the offsets of a result of [PackOffsets], with "" for those that it has
// left out. It returns nil if the text is invalid.
func UnpackOffsets(packed string) (texts []string) {
	b, err := base64.RawURLEncoding.DecodeString(packed)
	r := codec.Reader{Rest: b}
	if err != nil || r.Byte() != packedVersion {
		return nil
	}
	minute, watermark := r.Uvarint(), r.Uvarint()
	var gateways []part
	for n := r.Uvarint(); n > 0 && r.Err == nil; n-- {
		gateways = append(gateways, part{id: r.Uint32(), number: r.Uvarint()})
	}
	for len(r.Rest) > 0 && r.Err == nil {
		n := r.Uvarint()
		if n == 0 {
			texts = append(texts, "")
			continue
		}
		p := offset{version: 2, sum: r.Uint32()}
		p.minute, p.watermark = uint32(minute-r.Uvarint()), int64(watermark-r.Uvarint())
		for rest := gateways; n > 1; n-- {
			distance, skipped := r.Uvarint(), uint64(0)
			if distance%2 == 1 {
				skipped = r.Uvarint()
			}
			if r.Err != nil || skipped >= uint64(len(rest)) {
				return nil
			}
			p.parts = append(p.parts, part{id: rest[skipped].id, number: rest[skipped].number - distance/2})
			rest = rest[skipped+1:]
		}
		texts = append(texts, p.encode())
	}
	if r.Err != nil {
		return nil
	}
	return texts
}
