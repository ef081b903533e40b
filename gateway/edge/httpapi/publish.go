package httpapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// MaxIdempotencyKeyBytes limits the Idempotency-Key header.
const MaxIdempotencyKeyBytes = 128

// maxConnectionID limits connection ids, in bytes.
const maxConnectionID = 64

// opPublish counts for [Limits.RequestsPerSecond] once its body is read. The signals of a writer
// don't count, because it sends one with each append: see [opAppend].
const opPublish = "publish"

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
	var body publishRequest
	err := cmp.Or(c.readKey(), c.decode(&body))
	m := Message{
		Channel: c.channel, Type: body.Type, Payload: body.Payload, From: body.From, Info: body.Info, About: body.About,
		ExceptConnection: body.ExceptConnection, ExceptMember: body.ExceptMember, Store: body.Store, Latest: body.Latest,
	}
	if err != nil || !a.isFromWriter(&m) {
		err = cmp.Or(a.Admit(c.caller.Key, 1), err)
	}
	if err != nil {
		return nil, err
	}
	return a.publishOne(c, m)
}

func (a *API) publishOne(c *call, m Message) (any, error) {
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
	if err := cmp.Or(c.readKey(), c.decode(&body)); err != nil {
		return nil, err
	}
	if n, most := len(body.Messages), c.limits.BatchMessages; n < 1 || n > most {
		return nil, badField("/messages", "messages has %d entries: must have 1 to %d", n, most)
	}
	for i, m := range body.Messages {
		at := fmt.Sprint("/messages/", i)
		if err := cmp.Or(c.checkChannelAt(at+"/channel", m.Channel), c.check(m, at)); err != nil {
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
	key, isInvisible := values[0], func(r rune) bool { return r < 0x21 || r > 0x7e }
	if len(values) > 1 || key == "" || len(key) > MaxIdempotencyKeyBytes || strings.ContainsFunc(key, isInvisible) {
		return badParameter("Idempotency-Key", "Idempotency-Key must be a single value of 1 to %d visible ASCII characters",
			MaxIdempotencyKeyBytes)
	}
	c.caller.IdempotencyKey = key
	return nil
}

// check validates a message except for its channel. at is the JSON pointer to the message.
func (c *call) check(m Message, at string) error {
	if err := cmp.Or(c.checkEvent(m.Type, m.Payload, m.From, at), checkInfo(m, at+"/info")); err != nil {
		return err
	}
	if err := protocol.CheckMID("about", m.About); err != nil {
		return badField(at+"/about", "%v", err)
	}
	err := cmp.Or(checkName("member id", m.ExceptMember, at, "/exceptMember"),
		checkName("latest", m.Latest, at, "/latest"))
	switch n := len(m.ExceptConnection); {
	case err != nil:
		return err
	case m.Latest != "" && m.Signal() == nil:
		return badField(at+"/latest", `latest requires "store": false`)
	case n > maxConnectionID:
		return badField(at+"/exceptConnection", "exceptConnection has %d bytes, over the limit of %d", n, maxConnectionID)
	}
	return nil
}

// checkName validates an optional name in a field.
func checkName(what, name, at, field string) error {
	if name == "" {
		return nil
	}
	if err := hub.CheckName(what, name); err != nil {
		return badField(at+field, "%v", err)
	}
	return nil
}

func checkInfo(m Message, at string) error {
	switch info := m.CompactInfo(); {
	case info == "":
	case info[0] != '{':
		return badField(at, "info must be an object")
	case m.From == "":
		return badField(at, "info requires from")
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
	return cmp.Or(c.checkPayload(payload, at), checkName("member id", from, at, "/from"))
}
