package client

import (
	"strconv"
	"strings"
)

// expandOffset makes the offset of a frame whole, and remembers it for the channel's next one. The
// caller holds the lock.
func (cn *conn) expandOffset(f *frame) {
	channel, offset := f.Channel, &f.Offset
	if channel == "" {
		channel, offset = f.body.Channel, &f.body.Offset
	}
	if *offset != "" {
		*offset = wholeOffset(cn.offsets[channel], *offset)
		cn.offsets[channel] = *offset
	}
}

// wholeOffset applies a change, "HEAD.TEXT.TAIL", to the previous offset. It returns "" if that is
// not possible, and other offsets as they are.
func wholeOffset(previous, offset string) string {
	first, rest, isChange := strings.Cut(offset, ".")
	if !isChange {
		return offset
	}
	text, last, _ := strings.Cut(rest, ".")
	head, headErr := strconv.ParseUint(first, 10, 16)
	tail, tailErr := strconv.ParseUint(last, 10, 16)
	if headErr != nil || tailErr != nil || int(head+tail) > len(previous) {
		return ""
	}
	return previous[:head] + text + previous[len(previous)-int(tail):]
}
