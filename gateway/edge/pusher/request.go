package pusher

import (
	"encoding/json"
	"errors"
	"unicode/utf8"

	"github.com/starling-realtime/starling/gateway/protocol"
)

// A request is a message from a client.
type request struct {
	event   string
	channel string
	// data is a copy of the JSON in the message, or null if it is missing.
	data json.RawMessage
	// The following fields come from the data of "pusher:" events.
	auth, channelData, userData string
}

var (
	errNoEvent = errors.New("message must be a JSON object with an event")
	errNotUTF8 = errors.New("message is not valid UTF-8")
)

// parseRequest parses a message. Data may be an object, or a string that contains one. The whole
// message must be UTF-8, because the data of client events is forwarded verbatim.
func parseRequest(message []byte) (request, error) {
	if !utf8.Valid(message) {
		return request{}, errNotUTF8
	}
	protocol.RepairSurrogates(message)
	var m struct {
		Event   string          `json:"event"`
		Channel string          `json:"channel"`
		Data    json.RawMessage `json:"data"`
	}
	if err := json.Unmarshal(message, &m); err != nil || m.Event == "" {
		return request{}, errNoEvent
	}
	r := request{event: m.Event, channel: m.Channel, data: m.Data}
	if len(r.data) == 0 {
		r.data = json.RawMessage("null")
	}
	switch m.Event {
	case "pusher:subscribe", "pusher:unsubscribe", "pusher:signin":
		if err := r.parseData(); err != nil {
			return request{}, err
		}
	}
	return r, nil
}

func (r *request) parseData() error {
	object := r.data
	if text, ok := unquote(object); ok {
		object = json.RawMessage(text)
	}
	var d struct {
		Channel     string `json:"channel"`
		Auth        string `json:"auth"`
		ChannelData string `json:"channel_data"`
		UserData    string `json:"user_data"`
	}
	if err := json.Unmarshal(object, &d); err != nil {
		return errors.New("data of " + r.event + " must be an object of strings")
	}
	if r.event != "pusher:signin" && d.Channel == "" {
		return errors.New("data of " + r.event + " must have a channel")
	}
	r.channel, r.auth, r.channelData, r.userData = d.Channel, d.Auth, d.ChannelData, d.UserData
	return nil
}

// jsonOf returns JSON that was sent as a text.
func jsonOf(text string) json.RawMessage {
	b := []byte(text)
	protocol.RepairSurrogates(b)
	return b
}

// unquote returns the text of a JSON string, and false for other values.
func unquote(value json.RawMessage) (text string, ok bool) {
	if len(value) == 0 || value[0] != '"' {
		return "", false
	}
	err := json.Unmarshal(value, &text)
	return text, err == nil
}
