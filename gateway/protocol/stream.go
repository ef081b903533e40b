package protocol

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"github.com/starling-realtime/starling/hub"
)

// StreamFormat is the slot for server-sent events in the cache of [hub.Event.Encoded].
const StreamFormat hub.Format = 1

// Frame types that only exist in server-sent events.
const (
	// StreamJoined confirms that the stream has joined a channel. It corresponds to the reply to a
	// join.
	StreamJoined = "starling:joined"
	// StreamClose is the last frame of a stream. It corresponds to a WebSocket close frame.
	StreamClose = "starling:close"
)

// StreamEvent returns an event as a server-sent event with the same JSON as [EventFrame]. It is
// encoded once and shared by all receivers, so it must not be modified.
func StreamEvent(e *hub.Event) []byte {
	return e.Encoded(StreamFormat, func(e *hub.Event) []byte { return StreamFrame(encodeEvent(e), e.MID) })
}

// StreamEventWithID is like [StreamEvent] with another id, or without one if id is empty. The event
// is still encoded only once. The result must not be modified.
func StreamEventWithID(e *hub.Event, id string) []byte {
	shared := StreamEvent(e)
	if e.MID != "" {
		shared = shared[len("id: \n")+len(e.MID):]
	}
	if id == "" {
		return shared
	}
	b := make([]byte, 0, len("id: \n")+len(id)+len(shared))
	b = append(b, "id: "...)
	b = append(b, id...)
	b = append(b, '\n')
	return append(b, shared...)
}

// StreamFrame converts a text frame of this package to a server-sent event. id may be empty.
// Payloads are forwarded verbatim, so the text may have several lines. Each becomes a data field,
// and clients join them with "\n", which is harmless between JSON tokens.
func StreamFrame(frame []byte, id string) []byte {
	const fields = len("id: \ndata: \n\n")
	data := textOf(frame)
	b := make([]byte, 0, len(id)+len(data)+fields)
	if id != "" {
		b = append(b, "id: "...)
		b = append(b, id...)
		b = append(b, '\n')
	}
	for more := true; more; {
		line := data
		if i := bytes.IndexAny(data, "\r\n"); i >= 0 {
			line, data = data[:i], afterLineEnd(data[i:])
		} else {
			more = false
		}
		b = append(b, "data: "...)
		b = append(b, line...)
		b = append(b, '\n')
	}
	return append(b, '\n')
}

// StreamHeartbeat returns a comment that clients ignore.
func StreamHeartbeat() []byte { return []byte(":\n\n") }

// StreamStart returns the start of a stream: [StreamRetry] and an id, so that reconnecting clients
// send Last-Event-ID even if they have received no events.
func StreamStart(id string, retryMs int64) []byte {
	return append([]byte("id: "+id+"\n"), StreamRetry(retryMs)...)
}

// StreamID returns an id without an event.
func StreamID(id string) []byte { return []byte("id: " + id + "\n\n") }

// StreamRetry returns the field that sets the clients' reconnect delay.
func StreamRetry(ms int64) []byte {
	return append(strconv.AppendInt([]byte("retry: "), ms, 10), "\n\n"...)
}

// StreamJoinedFrame returns a [StreamJoined] as a text frame.
func StreamJoinedFrame(r JoinReply, unixMilli int64) []byte {
	return r.frame(StreamJoined, "", unixMilli)
}

// StreamCloseFrame returns a [StreamClose] as a text frame.
func StreamCloseFrame(code CloseCode, reason string, unixMilli int64) []byte {
	b := append(begin(StreamClose, "", 64+len(reason)), `{"code":`...)
	b = strconv.AppendUint(b, uint64(code), 10)
	b = appendField(b, `,"reason":`, reason)
	return end(append(b, '}'), unixMilli)
}

// StreamGapFrame returns the gap event for a reconnected stream. Any events from any gateway may be
// missing.
func StreamGapFrame(channel string, unixMilli int64) []byte {
	b := append(begin(hub.TypeGap, "", 64+len(channel)), `{"channel":`...)
	b = AppendString(b, channel)
	return end(append(b, `,"gateway":"*"}`...), unixMilli)
}

// textOf returns the payload of an unmasked text frame.
func textOf(frame []byte) []byte {
	switch length := frame[1]; {
	case length < 126:
		return frame[2:]
	case length == 126:
		return frame[4 : 4+int(binary.BigEndian.Uint16(frame[2:]))]
	default:
		return frame[10:]
	}
}

func afterLineEnd(data []byte) []byte {
	if bytes.HasPrefix(data, []byte("\r\n")) {
		return data[2:]
	}
	return data[1:]
}
