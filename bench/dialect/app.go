package dialect

import (
	"encoding/json"
	"fmt"
)

// StarlingApp implements [App] for starling.v1.
type StarlingApp struct {
	Starling
	// LikeLibraries makes the requests of the client libraries. They only mark the messages of others
	// as read, and request no inbox entry whose changes came as events of a joined channel.
	LikeLibraries bool
}

// NewStarlingApp returns the dialect, with replies to publishes.
func NewStarlingApp() App { return StarlingApp{Replies: true} }

// followUpID is the ID of the requests that events cause. It is neither a join's nor a publish's.
const followUpID = mostIDs

// Setup implements [App]. The first request for the inbox makes the connection watch it.
func (StarlingApp) Setup(Member) [][]byte {
	return [][]byte{fmt.Appendf(nil, `{"type":"inbox","id":%d,"payload":{}}`, int64(followUpID-1))}
}

// Read implements [Dialect].
func (s StarlingApp) Read(msg []byte) Message {
	var event struct {
		ID                 int64
		Type, Channel, MID string
		Payload            struct {
			Channels json.RawMessage
			Since    map[string]int64
			Partial  bool
		}
	}
	_ = json.Unmarshal(msg, &event) // other events may use these names for other types
	switch {
	case event.Type == "bench":
		return s.delivery(event.Channel, event.MID)
	case event.Type == "starling:inbox" && event.Payload.Channels == nil:
		return followUp(Answer, "inbox", "")
	case event.Type == "starling:inbox":
		var channels []string
		_ = json.Unmarshal(event.Payload.Channels, &channels) // the gateway refuses an invalid list
		if s.LikeLibraries && len(channels) == len(event.Payload.Since) {
			return Message{}
		}
		return followUp(Answer, "inbox", `"channels":`+string(event.Payload.Channels))
	case event.Type == "reply" && event.ID == followUpID:
		return Message{Partial: event.Payload.Partial}
	default:
		return s.Starling.Read(msg)
	}
}

func (s StarlingApp) delivery(channel, mid string) Message {
	fields := fmt.Sprintf(`"channel":%q,"mid":%q`, channel, mid)
	if s.About != "" {
		fields = fmt.Sprintf(`"channel":%q,"about":%q,"mid":%q`, channel, s.About, mid)
	}
	m := followUp(Delivery, "read", fields)
	m.SkipsOwn = s.LikeLibraries
	return m
}

func followUp(kind Kind, typ, fields string) Message {
	request := fmt.Appendf(nil, `{"type":%q,"id":%d,"payload":{%s}}`, typ, int64(followUpID), fields)
	return Message{Kind: kind, Answer: request}
}
