package protocol

import (
	"cmp"
	"encoding/json"
	"strconv"
)

// A Welcome is the first frame of every connection.
type Welcome struct {
	// ConnID is unique in the cluster and never reused.
	ConnID string
	// MemberID is the client's member id.
	MemberID string
	// Gateway is the name of the gateway.
	Gateway string
	// HeartbeatMs is how often a client should send a frame. The server closes a connection that is
	// silent for twice as long.
	HeartbeatMs int64
	// MaxMessageBytes limits client messages. A larger message closes the connection with
	// [CloseTooBig].
	MaxMessageBytes int64
	// Offers has the features that depend on the rules, such as "mentions".
	Offers []string
}

// Frame returns the welcome as a text frame. unixMilli is the time in the envelope, like in all
// Frame methods of this package.
func (w Welcome) Frame(unixMilli int64) []byte {
	b := begin("welcome", "", 160+len(w.ConnID)+len(w.MemberID)+len(w.Gateway))
	b = appendField(b, `{"connId":`, w.ConnID)
	b = appendField(b, `,"memberId":`, w.MemberID)
	b = appendField(b, `,"gateway":`, w.Gateway)
	b = append(b, `,"heartbeatMs":`...)
	b = strconv.AppendInt(b, w.HeartbeatMs, 10)
	b = append(b, `,"maxMessageBytes":`...)
	b = strconv.AppendInt(b, w.MaxMessageBytes, 10)
	b = append(b, `,"features":["about"`...)
	for _, name := range w.Offers {
		b = appendField(b, ",", name)
	}
	return end(append(b, "]}"...), unixMilli)
}

// JoinReply answers a join.
type JoinReply struct {
	Channel string
	// NewlyPresent reports whether the member was absent before.
	NewlyPresent bool
	// Partial reports whether events from some other gateways may not reach this connection yet.
	Partial bool
	// Resumes reports whether the join had an offset. Only then, the reply has Recovered.
	Resumes bool
	// Recovered reports whether the client receives all messages since that offset.
	Recovered bool
	// Offset is the client's position in the channel's history, or empty if the channel has none.
	Offset string
	// IsKept reports whether the database has the channel's messages, so that late retries are safe.
	IsKept bool
	// Allow has the names of the client's permissions in the channel. Nil stands for the usual ones.
	Allow []string
	// Features has those of [Welcome.Offers] that the channel has, or is nil.
	Features []string
}

// Frame returns the reply as a text frame.
func (r JoinReply) Frame(id ID, unixMilli int64) []byte { return r.frame("reply", id, unixMilli) }

func (r JoinReply) frame(typ string, id ID, unixMilli int64) []byte {
	b := append(begin(typ, id, 128+len(r.Channel)+len(r.Offset)), `{"channel":`...)
	b = AppendString(b, r.Channel)
	b = append(b, `,"newlyPresent":`...)
	b = strconv.AppendBool(b, r.NewlyPresent)
	b = appendPartial(b, r.Partial)
	if r.Resumes {
		b = append(b, `,"recovered":`...)
		b = strconv.AppendBool(b, r.Recovered)
	}
	b = appendOptional(b, `,"offset":`, r.Offset)
	if r.IsKept {
		b = append(b, `,"kept":true`...)
	}
	if r.Allow != nil {
		b = appendStrings(append(b, `,"allow":`...), r.Allow)
	}
	if r.Features != nil {
		b = appendStrings(append(b, `,"features":`...), r.Features)
	}
	return end(append(b, '}'), unixMilli)
}

// LeaveReply answers a leave.
type LeaveReply struct {
	Channel string
	// NowAbsent reports whether this was the member's last connection in the channel.
	NowAbsent bool
}

// Frame returns the reply as a text frame.
func (r LeaveReply) Frame(id ID, unixMilli int64) []byte {
	b := append(begin("reply", id, 80+len(r.Channel)), `{"channel":`...)
	b = AppendString(b, r.Channel)
	b = append(b, `,"nowAbsent":`...)
	b = strconv.AppendBool(b, r.NowAbsent)
	return end(append(b, '}'), unixMilli)
}

// PublishReplyFrame replies to a publish with the id of its event. partial means that no other
// gateway has confirmed the event, so a crash may remove it from the history.
func PublishReplyFrame(id ID, mid string, partial bool, unixMilli int64) []byte {
	return ChangeReplyFrame(id, mid, 0, partial, unixMilli)
}

// ChangeReplyFrame replies to an edit with the number of edits of the message, or to a deletion
// with rev 0. For partial, see [PublishReplyFrame].
func ChangeReplyFrame(id ID, mid string, rev uint64, partial bool, unixMilli int64) []byte {
	b := append(begin("reply", id, 64+len(mid)), `{"mid":`...)
	b = AppendString(b, mid)
	if rev > 0 {
		b = strconv.AppendUint(append(b, `,"rev":`...), rev, 10)
	}
	b = appendPartial(b, partial)
	return end(append(b, '}'), unixMilli)
}

// StopReplyFrame replies to a stop with the state in which the message has ended.
func StopReplyFrame(id ID, mid, state string, unixMilli int64) []byte {
	b := AppendString(append(begin("reply", id, 32+len(mid)), `{"mid":`...), mid)
	return end(append(appendField(b, `,"state":`, state), '}'), unixMilli)
}

// UpdateReplyFrame replies to an update with the member's new data, which is empty if it was
// removed.
func UpdateReplyFrame(id ID, data string, unixMilli int64) []byte {
	b := append(begin("reply", id, 64+len(data)), `{"data":`...)
	return end(append(append(b, cmp.Or(data, "null")...), '}'), unixMilli)
}

// EmptyReplyFrame answers a request that has no result.
func EmptyReplyFrame(id ID, unixMilli int64) []byte {
	return end(append(begin("reply", id, 64), `{}`...), unixMilli)
}

// AuthReplyFrame replies to an auth request. expiresAt is when the new credentials expire, in Unix
// milliseconds, or 0 for never.
func AuthReplyFrame(id ID, expiresAt, unixMilli int64) []byte {
	b := append(begin("reply", id, 64), `{"expiresAt":`...)
	b = strconv.AppendInt(b, expiresAt, 10)
	return end(append(b, '}'), unixMilli)
}

// PongReplyFrame replies to a ping request with the same payload. id may be empty.
func PongReplyFrame(id ID, payload json.RawMessage, unixMilli int64) []byte {
	return end(append(begin("pong", id, 64+len(payload)), orNull(payload)...), unixMilli)
}

// Reconnect asks the client to move to another gateway: wait AfterMs, open a new connection, join
// the channels there, keep reading the old connection for OverlapMs, and close it without leaving
// the channels.
type Reconnect struct {
	// Reason is for people and logs, for example "drain".
	Reason    string
	AfterMs   int64
	OverlapMs int64
}

// Frame returns the request as a text frame.
func (r Reconnect) Frame(unixMilli int64) []byte {
	b := append(begin("reconnect", "", 128), `{"reason":`...)
	b = AppendString(b, r.Reason)
	b = append(b, `,"afterMs":`...)
	b = strconv.AppendInt(b, r.AfterMs, 10)
	b = append(b, `,"overlapMs":`...)
	b = strconv.AppendInt(b, r.OverlapMs, 10)
	return end(append(b, '}'), unixMilli)
}

// appendPartial appends the field "partial", unless it is false.
func appendPartial(b []byte, partial bool) []byte {
	if partial {
		return append(b, `,"partial":true`...)
	}
	return b
}
