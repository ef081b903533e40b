// Package frame encodes and decodes WebSocket frames (RFC 6455) for load generators, without a
// connection and without allocations.
//
// It does not support fragmented messages.
package frame

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// An Opcode is the type of a frame.
type Opcode byte

// The opcodes of RFC 6455.
const (
	Text   Opcode = 0x1
	Binary Opcode = 0x2
	Close  Opcode = 0x8
	Ping   Opcode = 0x9
	Pong   Opcode = 0xA
)

const (
	fin  = 0x80
	mask = 0x80
	// maxFrame is the maximum size of a frame from a server.
	maxFrame = 64 << 20
)

// Append appends a client frame. The masking key is zero, which saves the generator the masking but
// not the server the unmasking.
func Append(dst []byte, op Opcode, payload []byte) []byte {
	dst = append(dst, fin|byte(op))
	switch n := len(payload); {
	case n < 126:
		dst = append(dst, mask|byte(n))
	case n < 1<<16:
		dst = append(dst, mask|126)
		dst = binary.BigEndian.AppendUint16(dst, uint16(n))
	default:
		dst = append(dst, mask|127)
		dst = binary.BigEndian.AppendUint64(dst, uint64(n))
	}
	dst = append(dst, 0, 0, 0, 0)
	return append(dst, payload...)
}

// ErrBroken is returned for invalid frames.
var ErrBroken = errors.New("invalid frame")

// Next returns the first frame in buf. size is the length of the whole frame, or 0 if it is
// incomplete. The payload is a part of buf. Errors wrap [ErrBroken].
func Next(buf []byte) (op Opcode, payload []byte, size int, err error) {
	if len(buf) < 2 {
		return 0, nil, 0, nil
	}
	if buf[0]&fin == 0 || buf[0]&0x0f == 0 || buf[1]&mask != 0 {
		return 0, nil, 0, fmt.Errorf("%w: starts with %#x %#x, must be unfragmented and unmasked", ErrBroken, buf[0], buf[1])
	}
	header, n := 2, int(buf[1])
	switch n {
	case 126:
		if len(buf) < 4 {
			return 0, nil, 0, nil
		}
		header, n = 4, int(binary.BigEndian.Uint16(buf[2:]))
	case 127:
		if len(buf) < 10 {
			return 0, nil, 0, nil
		}
		long := binary.BigEndian.Uint64(buf[2:])
		if long > maxFrame {
			return 0, nil, 0, fmt.Errorf("%w: %d bytes is over the limit", ErrBroken, long)
		}
		header, n = 10, int(long)
	}
	if len(buf) < header+n {
		return 0, nil, 0, nil
	}
	return Opcode(buf[0] & 0x0f), buf[header : header+n], header + n, nil
}

// CloseCode returns the code in a close frame's payload, or 1005 if there is none.
func CloseCode(payload []byte) int {
	if len(payload) < 2 {
		return 1005
	}
	return int(binary.BigEndian.Uint16(payload))
}
