package search

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/gateway/words"
	"github.com/starling-realtime/starling/hub"
)

const (
	// hashBytes is the size of a term's hash.
	hashBytes = 3
	// maxTerms limits those of a message, which is enough for about 3,000 different words.
	maxTerms = 12_000
	// blockBytes is the size at which a block is full. A new message rewrites its block. With their
	// filters, two blocks just fit into a page of the database.
	blockBytes = 2800
	// With these, a filter lets about 1 % of the blocks pass that lack a term.
	bitsPerTerm, probesPerTerm = 10, 4
)

func hashOf(term string) uint32 { return uint32(xxhash.Sum64String(term)) & (1<<(8*hashBytes) - 1) }

// probe returns the nth bit that a hash sets in a filter, modulo the filter's length.
func probe(hash uint32, n int) uint32 {
	const golden = 0x9e3779b97f4a7c15
	x := (uint64(hash)<<8 | uint64(n)) * golden
	return uint32((x ^ x>>29) * golden >> 32)
}

// hashesOf returns those of a payload's terms, sorted and packed.
func hashesOf(payload []byte) (packed []byte) {
	const usualTerms = 100
	hashes := make(map[uint32]struct{}, usualTerms) // a list of numbers repeats its terms very often
	for term := range words.Terms((&message.Message{Payload: payload}).Text()) {
		hashes[hashOf(term)] = struct{}{}
		if len(hashes) == maxTerms {
			break
		}
	}
	for _, h := range slices.Sorted(maps.Keys(hashes)) {
		packed = append(packed, byte(h>>16), byte(h>>8), byte(h))
	}
	return packed
}

// An entry has the packed hashes of the message at a position.
type entry struct {
	message.Position
	hashes []byte
}

func (e *entry) count() int { return len(e.hashes) / hashBytes }

func (e *entry) hash(i int) uint32 {
	b := e.hashes[i*hashBytes:]
	return uint32(b[0])<<16 | uint32(b[1])<<8 | uint32(b[2])
}

// hasAll reports whether the message may have all terms with some hashes.
func (e *entry) hasAll(hashes []uint32) bool {
	for _, wanted := range hashes {
		low, high := 0, e.count()
		for low < high {
			if middle := (low + high) / 2; e.hash(middle) < wanted {
				low = middle + 1
			} else {
				high = middle
			}
		}
		if low == e.count() || e.hash(low) != wanted {
			return false
		}
	}
	return true
}

// appendTo appends the entry. It stores what differs from the position before it.
func (e *entry) appendTo(b []byte, previous message.Position) []byte {
	b = codec.AppendUvarints(b, uint64(e.At-previous.At), uint64(e.Boot^previous.Boot), e.Number, uint64(len(e.hashes)))
	return append(b, e.hashes...)
}

// entriesOf decodes a block that begins at a position. It stops at the first invalid byte.
func entriesOf(b []byte, start message.Position) (list []entry) {
	for p := start; len(b) > 0; {
		var fields [4]uint64
		for i := range fields {
			value, n := binary.Uvarint(b)
			if n <= 0 {
				return list
			}
			fields[i], b = value, b[n:]
		}
		if fields[3] > uint64(len(b)) {
			return list
		}
		p = message.Position{At: p.At + int64(fields[0]), Boot: p.Boot ^ hub.Boot(fields[1]), Number: fields[2]}
		list, b = append(list, entry{p, b[:fields[3]]}), b[fields[3]:]
	}
	return list
}

// filterOf returns a Bloom filter of some entries' hashes.
func filterOf(list []entry) []byte {
	var hashes []uint32
	for _, e := range list {
		for i := range e.count() {
			hashes = append(hashes, e.hash(i))
		}
	}
	slices.Sort(hashes)
	hashes = slices.Compact(hashes)
	filter := make([]byte, 8+len(hashes)*bitsPerTerm/8)
	for _, h := range hashes {
		for n := range probesPerTerm {
			bit := probe(h, n) % uint32(8*len(filter))
			filter[bit/8] |= 1 << (bit % 8)
		}
	}
	return filter
}

// blocksOf returns the blocks for a range's entries, which are in order. The first one keeps the
// range's start, even if it is empty.
func blocksOf(start postgres.Place, list []entry) (blocks []postgres.Block) {
	for {
		b, previous, n := postgres.Block{Place: start}, start.Position, 0
		for ; n < len(list) && (n == 0 || len(b.Entries)+len(list[n].hashes) <= blockBytes); n++ {
			b.Entries, previous = list[n].appendTo(b.Entries, previous), list[n].Position
		}
		b.Filter = filterOf(list[:n])
		blocks, list = append(blocks, b), list[n:]
		if len(list) == 0 {
			return blocks
		}
		start.Position = list[0].Position
	}
}

func comparePlaces(a, b postgres.Place) int {
	return cmp.Or(cmp.Compare(a.Channel, b.Channel), a.Compare(b.Position))
}

// An update has the current hashes of the message at a place. It has none if that is gone.
type update struct {
	postgres.Place
	hashes []byte
}

// merge applies updates to the blocks that cover them, and returns the blocks that have changed.
// Updates before a channel's first block begin a new one.
func merge(updates []update, blocks []postgres.Block) (changed []postgres.Block) {
	slices.SortFunc(updates, func(a, b update) int { return comparePlaces(a.Place, b.Place) })
	slices.SortFunc(blocks, func(a, b postgres.Block) int { return comparePlaces(a.Place, b.Place) })
	for len(updates) > 0 {
		old := postgres.Block{Place: updates[0].Place}
		if len(blocks) > 0 && comparePlaces(blocks[0].Place, old.Place) <= 0 {
			old, blocks = blocks[0], blocks[1:]
		}
		list := entriesOf(old.Entries, old.Position)
		for len(updates) > 0 && updates[0].Channel == old.Channel {
			if len(blocks) > 0 && comparePlaces(blocks[0].Place, updates[0].Place) <= 0 {
				break
			}
			list, updates = apply(list, updates[0]), updates[1:]
		}
		parts := blocksOf(old.Place, list)
		if bytes.Equal(parts[0].Entries, old.Entries) {
			parts = parts[1:]
		}
		changed = append(changed, parts...)
	}
	return changed
}

// apply adds, replaces or removes an entry.
func apply(list []entry, u update) []entry {
	i, isFound := slices.BinarySearchFunc(list, u.Position, func(e entry, p message.Position) int { return e.Compare(p) })
	if isFound {
		list = slices.Delete(list, i, i+1)
	}
	if len(u.hashes) > 0 {
		list = slices.Insert(list, i, entry{u.Position, u.hashes})
	}
	return list
}
