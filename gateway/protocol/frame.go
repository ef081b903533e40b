package protocol

import (
	"encoding/binary"
	"strconv"
	"unicode/utf8"
)

// First bytes of frames: the opcode of RFC 6455 with the FIN bit. The server never sends fragments.
const (
	finText  = 0x81
	finClose = 0x88
	finPing  = 0x89
	finPong  = 0x8A
)

const (
	// headerRoom is the size of the largest header of an unmasked frame. Buffers reserve it so that
	// the header can be written once the payload's length is known.
	headerRoom = 10
	// maxControlPayload limits the payload of a control frame (RFC 6455, section 5.5).
	maxControlPayload = 125
)

// newFrame returns a buffer for a frame with a payload of about size bytes.
func newFrame(size int) []byte { return make([]byte, headerRoom, headerRoom+size) }

// finish writes the header in front of the payload. RFC 6455 requires the shortest one.
func finish(opcode byte, buf []byte) []byte {
	n := len(buf) - headerRoom
	switch {
	case n < 126:
		buf = buf[headerRoom-2:]
		buf[1] = byte(n)
	case n < 1<<16:
		buf = buf[headerRoom-4:]
		buf[1] = 126
		binary.BigEndian.PutUint16(buf[2:], uint16(n))
	default:
		buf[1] = 127
		binary.BigEndian.PutUint64(buf[2:], uint64(n))
	}
	buf[0] = opcode
	return buf
}

// TextFrame returns a text frame with an encoded payload.
func TextFrame(payload []byte) []byte {
	return finish(finText, append(newFrame(len(payload)), payload...))
}

// PingFrame returns a ping frame. The payload is truncated to 125 bytes.
func PingFrame(payload []byte) []byte { return controlFrame(finPing, payload) }

// PongFrame returns a pong frame. The payload is truncated to 125 bytes.
func PongFrame(payload []byte) []byte { return controlFrame(finPong, payload) }

// CloseFrame returns a close frame. The reason is truncated to 123 bytes of valid UTF-8.
func CloseFrame(code CloseCode, reason string) []byte {
	if most := maxControlPayload - 2; len(reason) > most {
		for most > 0 && !utf8.RuneStart(reason[most]) {
			most--
		}
		reason = reason[:most]
	}
	payload := binary.BigEndian.AppendUint16(make([]byte, 0, maxControlPayload), uint16(code))
	return controlFrame(finClose, append(payload, reason...))
}

func controlFrame(opcode byte, payload []byte) []byte {
	payload = payload[:min(len(payload), maxControlPayload)]
	return finish(opcode, append(newFrame(len(payload)), payload...))
}

// begin starts an envelope, up to its payload.
func begin(typ string, id ID, size int) []byte {
	const punctuation = 64
	b := newFrame(size + len(typ) + len(id) + punctuation)
	b = append(b, `{"type":"`...)
	b = append(b, typ...)
	b = append(b, '"')
	if id != "" {
		b = append(b, `,"id":`...)
		b = append(b, id...)
	}
	return append(b, `,"payload":`...)
}

// end finishes an envelope after its payload.
func end(b []byte, unixMilli int64) []byte { return finish(finText, appendTime(b, unixMilli)) }

// appendTime appends the last field of an envelope and its closing brace.
func appendTime(b []byte, unixMilli int64) []byte {
	b = append(b, `,"ts":`...)
	b = strconv.AppendInt(b, unixMilli, 10)
	return append(b, '}')
}
