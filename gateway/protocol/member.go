package protocol

import (
	"encoding/json"
	"strconv"
)

// TypeRead is the frame that tells a member's connections how far the member has read a channel.
const TypeRead = "starling:read"

// ReadFrame returns a [TypeRead] as a text frame.
func ReadFrame(channel, mid string, unixMilli int64) []byte {
	return readFrame(TypeRead, "", channel, mid, false, unixMilli)
}

// ReadReplyFrame replies to a read request with the member's position, which can be further.
// partial means that the database does not have it yet.
func ReadReplyFrame(id ID, channel, mid string, partial bool, unixMilli int64) []byte {
	return readFrame("reply", id, channel, mid, partial, unixMilli)
}

func readFrame(typ string, id ID, channel, mid string, partial bool, unixMilli int64) []byte {
	b := append(begin(typ, id, 32+len(channel)+len(mid)), `{"channel":`...)
	b = AppendString(b, channel)
	b = AppendString(append(b, `,"mid":`...), mid)
	b = appendPartial(b, partial)
	return end(append(b, '}'), unixMilli)
}

// An UnreadReply answers an unread request.
type UnreadReply struct {
	// Unread has the number of unread messages by channel, and Read the message up to which the member
	// has read, if there is one.
	Unread map[string]int    `json:"unread"`
	Read   map[string]string `json:"read"`
	// First is the oldest unread message, if the request has asked for it.
	First string `json:"first,omitempty"`
}

// Frame returns the reply as a text frame.
func (r UnreadReply) Frame(id ID, unixMilli int64) []byte {
	payload, _ := json.Marshal(r) //nolint:errchkjson // cannot fail for strings and numbers
	return end(append(begin("reply", id, len(payload)), payload...), unixMilli)
}

// TypeRenew is the frame that asks a client for a new token.
const TypeRenew = "starling:renew"

// RenewFrame returns a [TypeRenew] as a text frame. After withinMs, the connection is closed.
func RenewFrame(withinMs, unixMilli int64) []byte {
	b := strconv.AppendInt(append(begin(TypeRenew, "", 32), `{"withinMs":`...), withinMs, 10)
	return end(append(b, '}'), unixMilli)
}
