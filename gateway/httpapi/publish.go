package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

func publishOperations() []operation {
	return []operation{
		{"publish", http.MethodPost, "/v1/channels/{channel}/publish", auth.Publish, (*API).publish},
		{"publishBatch", http.MethodPost, "/v1/publish", auth.Publish, (*API).publishBatch},
	}
}

// MaxIdempotencyKeyBytes limits the Idempotency-Key header.
const MaxIdempotencyKeyBytes = 128

// maxConnectionID limits connection ids, in bytes.
const maxConnectionID = 64

type publishRequest struct {
	Type             string          `json:"type"`
	Payload          json.RawMessage `json:"payload"`
	From             string          `json:"from"`
	Info             json.RawMessage `json:"info"`
	About            string          `json:"about"`
	ExceptConnection string          `json:"exceptConnection"`
	ExceptMember     string          `json:"exceptMember"`
	Store            *bool           `json:"store"`
	Latest           string          `json:"latest"`
}

func (a *API) publish(c *call) (any, error) {
	channel, err := c.channel()
	if err != nil {
		return nil, err
	}
	var body publishRequest
	if err := errors.Join(c.onlyParameters(), c.readKey(), c.decode(&body)); err != nil {
		return nil, err
	}
	m := Message{
		Channel: channel, Type: body.Type, Payload: body.Payload, From: body.From, Info: body.Info, About: body.About,
		ExceptConnection: body.ExceptConnection, ExceptMember: body.ExceptMember, Store: body.Store, Latest: body.Latest,
	}
	if err := c.check(m, ""); err != nil {
		return nil, err
	}
	results, err := a.opts.Backend.Publish(c.Context(), c.caller, []Message{m})
	if err != nil {
		return nil, err
	}
	return results[0], nil
}

type batchRequest struct {
	Messages []Message `json:"messages"`
}

type batchResponse struct {
	Results []Published `json:"results"`
}

// publishBatch publishes all messages, or none if one is invalid.
func (a *API) publishBatch(c *call) (any, error) {
	var body batchRequest
	if err := errors.Join(c.onlyParameters(), c.readKey(), c.decode(&body)); err != nil {
		return nil, err
	}
	if n, most := len(body.Messages), c.limits.BatchMessages; n < 1 || n > most {
		return nil, &Problem{
			Code: CodeBadRequest, Pointer: "/messages",
			Detail: fmt.Sprintf("messages has %d entries: must have 1 to %d", n, most),
		}
	}
	for i, m := range body.Messages {
		if err := hub.CheckName("channel", m.Channel); err != nil {
			return nil, &Problem{Code: CodeBadRequest, Pointer: fmt.Sprintf("/messages/%d/channel", i), Detail: err.Error()}
		}
		if err := c.checkChannel(m.Channel); err != nil {
			return nil, err
		}
		if err := c.check(m, fmt.Sprintf("/messages/%d", i)); err != nil {
			return nil, err
		}
	}
	if err := a.Admit(c.caller.Key, len(body.Messages)-1); err != nil {
		return nil, err
	}
	results, err := a.opts.Backend.Publish(c.Context(), c.caller, body.Messages)
	if err != nil {
		return nil, err
	}
	return batchResponse{results}, nil
}

// readKey sets the caller's idempotency key.
func (c *call) readKey() error {
	values := c.Header.Values("Idempotency-Key")
	if len(values) == 0 {
		return nil
	}
	key := values[0]
	if len(values) > 1 || key == "" || len(key) > MaxIdempotencyKeyBytes || !isVisible(key) {
		return &Problem{
			Code: CodeBadRequest, Parameter: "Idempotency-Key",
			Detail: fmt.Sprintf("Idempotency-Key must be a single value of 1 to %d visible ASCII characters",
				MaxIdempotencyKeyBytes),
		}
	}
	c.caller.IdempotencyKey = key
	return nil
}

func isVisible(s string) bool {
	for i := range len(s) {
		if s[i] < 0x21 || s[i] > 0x7e {
			return false
		}
	}
	return true
}

// check validates a message except for its channel. at is the JSON pointer to the message.
func (c *call) check(m Message, at string) error {
	if err := c.checkEvent(m.Type, m.Payload, m.From, at); err != nil {
		return err
	}
	if err := checkInfo(m, at+"/info"); err != nil {
		return err
	}
	if err := protocol.CheckMID("about", m.About); err != nil {
		return &Problem{Code: CodeBadRequest, Pointer: at + "/about", Detail: err.Error()}
	}
	if m.ExceptMember != "" {
		if err := hub.CheckName("member id", m.ExceptMember); err != nil {
			return &Problem{Code: CodeBadRequest, Pointer: at + "/exceptMember", Detail: err.Error()}
		}
	}
	if m.Latest != "" {
		if err := hub.CheckName("latest", m.Latest); err != nil {
			return &Problem{Code: CodeBadRequest, Pointer: at + "/latest", Detail: err.Error()}
		}
		if m.Signal() == nil {
			return &Problem{Code: CodeBadRequest, Pointer: at + "/latest", Detail: `latest requires "store": false`}
		}
	}
	if len(m.ExceptConnection) > maxConnectionID {
		return &Problem{
			Code: CodeBadRequest, Pointer: at + "/exceptConnection",
			Detail: fmt.Sprintf("exceptConnection has %d bytes, over the limit of %d", len(m.ExceptConnection), maxConnectionID),
		}
	}
	return nil
}

func checkInfo(m Message, at string) error {
	switch info := m.CompactInfo(); {
	case info == "":
	case info[0] != '{':
		return &Problem{Code: CodeBadRequest, Pointer: at, Detail: "info must be an object"}
	case m.From == "":
		return &Problem{Code: CodeBadRequest, Pointer: at, Detail: "info requires from"}
	case len(info) > hub.MaxDataBytes:
		return &Problem{
			Code: CodeTooLarge, Pointer: at,
			Detail: fmt.Sprintf("info has %d bytes, over the limit of %d", len(info), hub.MaxDataBytes),
		}
	}
	return nil
}

func (c *call) checkPayload(payload json.RawMessage, at string) error {
	if n, most := len(payload), c.limits.PayloadBytes; n > most {
		return &Problem{
			Code: CodeTooLarge, Pointer: at + "/payload",
			Detail: fmt.Sprintf("payload has %d bytes, over the limit of %d (spec.capacity.messageBytes)", n, most),
		}
	}
	return nil
}

// checkEvent validates the fields that all events have.
func (c *call) checkEvent(typ string, payload json.RawMessage, from, at string) error {
	if err := hub.CheckEventType(typ); err != nil {
		code := CodeBadRequest
		if errors.Is(err, hub.ErrReservedType) {
			code = CodeReservedType
		}
		return &Problem{Code: code, Pointer: at + "/type", Detail: err.Error()}
	}
	if err := c.checkPayload(payload, at); err != nil {
		return err
	}
	if from != "" {
		if err := hub.CheckName("member id", from); err != nil {
			return &Problem{Code: CodeBadRequest, Pointer: at + "/from", Detail: err.Error()}
		}
	}
	return nil
}
