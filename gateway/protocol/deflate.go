package protocol

import (
	"bytes"

	"github.com/klauspost/compress/flate"
)

const (
	// minDeflated is the size from which a frame is worth compressing.
	minDeflated = 1 << 10
	// isDeflated is the bit RSV1, which marks a compressed message in RFC 7692.
	isDeflated = 0x40
	// flushMark ends a flushed stream. Receivers append it themselves.
	flushMark = "\x00\x00\xff\xff"
)

// Deflate compresses a large text frame for permessage-deflate, without a context from earlier
// ones. It returns other frames as they are, and those that would not shrink.
func Deflate(frame []byte) []byte {
	if len(frame) < minDeflated || frame[0] != finText {
		return frame
	}
	header := 4
	if frame[1] == 127 {
		header = headerRoom
	}
	buf := bytes.NewBuffer(newFrame(len(frame) / 4))
	if err := flate.StatelessDeflate(buf, frame[header:], false, nil); err != nil || buf.Len() >= len(frame) {
		return frame
	}
	return finish(finText|isDeflated, bytes.TrimSuffix(buf.Bytes(), []byte(flushMark)))
}
