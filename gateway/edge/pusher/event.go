package pusher

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Format is this protocol's slot in the cache of [hub.Event.Encoded]. All apps share the slot,
// because a channel belongs to at most one app.
const Format hub.Format = 2

// encodeEvent returns an event as a frame, which is empty if Pusher clients do not need the event.
func (a *App) encodeEvent(e *hub.Event) []byte {
	channel := a.channel(e.Channel)
	presence := kindOf(channel).presence
	switch e.Type {
	case hub.TypePresenceJoin, hub.TypePresenceLeave:
		if !presence {
			return []byte{}
		}
		name := "pusher_internal:member_added"
		if e.Type == hub.TypePresenceLeave {
			name = "pusher_internal:member_removed"
		}
		return frame(name, channel, encode(memberOf(e.Payload)), "")
	case hub.TypePresenceCount:
		return countFrame(channel, memberCount(e.Payload))
	case hub.TypePresenceUpdate, hub.TypeTyping, hub.TypeGap, hub.TypePosition,
		hub.TypeEdited, hub.TypeDeleted, hub.TypeAppended, protocol.TypeSeen:
		return []byte{}
	}
	name := eventName(e.Type)
	if name == "" {
		return []byte{}
	}
	userID := ""
	if presence && strings.HasPrefix(name, clientPrefix) {
		userID = e.From
	}
	return frame(name, channel, dataOf(e.Payload), userID)
}

// frame returns a text frame. data is sent as a JSON string. channel and userID are optional.
func frame(event, channel, data, userID string) []byte {
	const around = 64
	b := make([]byte, 0, around+len(event)+len(channel)+len(userID)+len(data)+len(data)/8)
	b = protocol.AppendString(append(b, `{"event":`...), event)
	if channel != "" {
		b = protocol.AppendString(append(b, `,"channel":`...), channel)
	}
	b = protocol.AppendString(append(b, `,"data":`...), data)
	if userID != "" {
		b = protocol.AppendString(append(b, `,"user_id":`...), userID)
	}
	return protocol.TextFrame(append(b, '}'))
}

// Pusher's data is any text, but the hub's payloads are JSON. Data that is valid JSON is kept as
// is. Other text becomes a JSON string with a space before it. Native clients ignore the space, and
// dataOf uses it to restore the original text.

// payloadOf returns the hub's payload for data.
func payloadOf(data string) json.RawMessage {
	if payload := jsonOf(data); json.Valid(payload) && data[0] != ' ' {
		return payload
	}
	return protocol.AppendString([]byte{' '}, data)
}

// dataOf is the inverse of payloadOf.
func dataOf(payload json.RawMessage) string {
	if len(payload) > 1 && payload[0] == ' ' && payload[1] == '"' {
		var text string
		if json.Unmarshal(payload, &text) == nil {
			return text
		}
	}
	return string(payload)
}

func established(socketID string, heartbeat time.Duration) []byte {
	// Clients ping after this many seconds of silence.
	timeout := max(1, int((2 * heartbeat).Seconds()))
	data := `{"socket_id":"` + socketID + `","activity_timeout":` + strconv.Itoa(timeout) + `}`
	return frame("pusher:connection_established", "", data, "")
}

// errorFrame returns a pusher:error. If a channel is given, a pusher:subscription_error comes
// first: pusher-js passes only that to the channel, while the Java client and Pysher ignore it.
func errorFrame(err *protocol.Error, channel string) []byte {
	var code any // from 4000 to 4299, Pysher would disconnect
	if err.Code == protocol.CodeRateLimited {
		code = 4301
	}
	if channel == "" {
		return problemFrame(code, err.Message)
	}
	return append(protocol.TextFrame([]byte(encode(map[string]any{
		"event": "pusher:subscription_error", "channel": channel,
		"data": map[string]any{"type": "AuthError", "error": err.Message, "status": statusOf(err.Code)},
	}))), problemFrame(code, fmt.Sprintf("not subscribed to %.200q: %s", channel, err.Message))...)
}

// problemFrame returns a pusher:error. code is one of Pusher's error codes, or nil.
func problemFrame(code any, message string) []byte {
	return protocol.TextFrame([]byte(encode(map[string]any{
		"event": "pusher:error", "data": map[string]any{"code": code, "message": message},
	})))
}

func statusOf(code protocol.ErrorCode) int {
	switch code { //nolint:exhaustive // the others do not occur
	case protocol.CodeForbidden:
		return 403
	case protocol.CodeUnavailable:
		return 503
	case protocol.CodeRateLimited, protocol.CodeTooManyChannels:
		return 429
	}
	return 400
}

// memberOf returns the member of a presence event.
func memberOf(payload json.RawMessage) member {
	var p struct {
		MemberID string          `json:"memberId"`
		Data     json.RawMessage `json:"data"`
	}
	_ = json.Unmarshal(payload, &p)
	return member{p.MemberID, p.Data}
}

func memberCount(payload json.RawMessage) int {
	var p struct {
		MemberCount int `json:"memberCount"`
	}
	_ = json.Unmarshal(payload, &p)
	return p.MemberCount
}

func countFrame(channel string, count int) []byte {
	return frame("pusher_internal:subscription_count", channel, `{"subscription_count":`+strconv.Itoa(count)+`}`, "")
}

type member struct {
	UserID   string          `json:"user_id"`
	UserInfo json.RawMessage `json:"user_info,omitempty"`
}

// encode returns a value as JSON, or null if the value contains invalid raw JSON.
func encode(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return "null"
	}
	return string(text)
}
