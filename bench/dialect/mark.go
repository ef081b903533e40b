package dialect

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"math"
	"math/rand/v2"
	"strconv"
)

// A Mark identifies a message. It is part of the payload, so that receivers can find it in any
// protocol that does not escape JSON strings.
type Mark struct {
	// Stream identifies the publisher and channel.
	Stream uint32
	// Seq is the message's number in the stream, starting at 1.
	Seq uint32
	// At is when the message was due, in nanoseconds on the generator's clock. If it was sent late,
	// the delay counts as latency.
	At int64
}

const (
	marker     = "~sb~"
	markBytes  = 16
	markLength = len(marker) + 2*markBytes
)

// LeastPayload is the size of the smallest payload with a mark.
const LeastPayload = len(`{"tag":"","text":""}`) + markLength

// AppendPayload appends a JSON object with the mark. It has size bytes, but at least
// [LeastPayload].
func AppendPayload(dst []byte, m Mark, size int) []byte {
	var raw [markBytes]byte
	binary.BigEndian.PutUint32(raw[:], m.Stream)
	binary.BigEndian.PutUint32(raw[4:], m.Seq)
	binary.BigEndian.PutUint64(raw[8:], uint64(m.At))
	dst = append(dst, `{"tag":"`+marker...)
	dst = hex.AppendEncode(dst, raw[:])
	dst = append(dst, `","text":"`...)
	const words = "the quick brown fox jumps over the lazy dog "
	for left := size - LeastPayload; left > 0; left -= len(words) {
		dst = append(dst, words[:min(left, len(words))]...)
	}
	return append(dst, `"}`...)
}

// appendWords appends size bytes of text. As in a language, a few of its 100,000 words are common
// and most are rare, which matters for the search index.
func appendWords(dst []byte, m Mark, size int) []byte {
	const vocabulary, letters, firstOfFour = 100_000, 36, 36 * 36 * 36
	random, end := rand.New(rand.NewPCG(uint64(m.Stream), uint64(m.Seq))), len(dst)+size
	for len(dst) < end {
		rank := int64(math.Pow(vocabulary, random.Float64()))
		dst = append(strconv.AppendInt(append(dst, 'w'), firstOfFour+rank, letters), ' ')
	}
	return dst[:end]
}

// AppendMentioning is like [AppendPayload], but the object also mentions a member, whose ID needs
// no escaping. The mention replaces some of the text, and the rest differs in each message.
func AppendMentioning(dst []byte, m Mark, size int, member string) []byte {
	const start, end = `,"mentions":[{"id":"`, `"}]`
	dst = AppendPayload(dst, m, 0)
	dst = appendWords(dst[:len(dst)-len(`"}`)], m, max(0, size-LeastPayload-len(start)-len(member)-len(end)))
	dst = append(dst, `"`+start...)
	return append(append(dst, member...), end+"}"...)
}

// FindMark returns the first mark in a message, and what follows it.
func FindMark(msg []byte) (m Mark, rest []byte, ok bool) {
	i := bytes.Index(msg, []byte(marker))
	if i < 0 || len(msg) < i+markLength {
		return Mark{}, nil, false
	}
	var raw [markBytes]byte
	if _, err := hex.Decode(raw[:], msg[i+len(marker):i+markLength]); err != nil {
		return Mark{}, nil, false
	}
	return Mark{
		Stream: binary.BigEndian.Uint32(raw[:]),
		Seq:    binary.BigEndian.Uint32(raw[4:]),
		At:     int64(binary.BigEndian.Uint64(raw[8:])),
	}, msg[i+markLength:], true
}
