package httpapi

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

// opAppend only counts for [Limits.RequestsPerSecond] if it asks the database, because each writer
// needs 20 a second.
const opAppend = "appendToMessage"

// typeChunks is the type of the signals in which writers send the chunks that are no items.
const typeChunks = "turn:chunks"

// The shortest, the default and the longest lease, in seconds.
const minLease, defaultLease, maxLease = 5, 15, 600

// Grown is the result of a [history.Addition].
type Grown struct {
	State message.State `json:"state"`
	// Length counts the items that the gateway has without a hole.
	Length int `json:"length"`
	// Partial is that of [Published].
	Partial bool `json:"partial,omitempty"`
}

type openRequest struct {
	Type         string          `json:"type"`
	Payload      json.RawMessage `json:"payload"`
	From         string          `json:"from"`
	Info         json.RawMessage `json:"info"`
	About        string          `json:"about"`
	LeaseSeconds *int            `json:"leaseSeconds"`
}

func (a *API) open(c *call) (any, error) {
	var body openRequest
	if err := cmp.Or(c.readKey(), c.decode(&body)); err != nil {
		return nil, err
	}
	seconds := defaultLease
	if body.LeaseSeconds != nil {
		seconds = *body.LeaseSeconds
	}
	if seconds < minLease || seconds > maxLease {
		return nil, badField("/leaseSeconds", "leaseSeconds is %d: must be %d to %d", seconds, minLease, maxLease)
	}
	payload, err := message.Opening(body.Payload)
	if err != nil {
		return nil, badField("/payload", "%v", err)
	}
	c.limits.PayloadBytes -= message.EndBytes
	c.caller.Writer = c.Header.Get("Starling-Writer")
	m := Message{
		Channel: c.channel, Type: body.Type, Payload: payload, From: body.From, Info: body.Info, About: body.About,
		lease: time.Duration(seconds) * time.Second,
	}
	if m.Type == hub.TypeTurn {
		m.Payload, m.keyed = message.WithReplaces(payload), payload
	}
	return a.publishOne(c, m)
}

// isFromWriter reports whether a publish has the chunks of a message that is open.
func (a *API) isFromWriter(m *Message) bool {
	if m.Type != typeChunks || m.Signal() == nil {
		return false
	}
	var payload struct {
		MID string `json:"mid"`
	}
	err := json.Unmarshal(m.Payload, &payload)
	return err == nil && a.opts.Backend.IsOpen(m.Channel, payload.MID)
}

type appendRequest struct {
	At    *int              `json:"at"`
	Items []json.RawMessage `json:"items"`
	End   message.State     `json:"end"`
	Final []json.RawMessage `json:"final"`
}

func (a *API) append(c *call) (any, error) {
	text, err := c.readBody()
	if err != nil {
		return nil, err
	}
	var body appendRequest
	if err := decodeObject(text, &body); err != nil {
		return nil, err
	}
	isCut := protocol.RepairItems(body.Items)
	protocol.RepairItems(body.Final)
	add := &history.Addition{
		Channel: c.channel, MID: c.mid, Items: body.Items, End: body.End, Final: body.Final, Bytes: c.limits.PayloadBytes,
	}
	switch {
	case !slices.Contains([]message.State{"", message.Done, message.Failed, message.Stopped}, body.End):
		return nil, badField("/end", `end is %.20q: must be "done", "failed" or "stopped"`, body.End)
	case body.End == "" && body.Final != nil:
		return nil, badField("/final", "final requires end")
	case body.End == "" && isCut:
		return nil, badField("/items", "the last item ends with half a surrogate pair: send it with the next item")
	case body.At != nil && *body.At >= 0:
		add.At = *body.At
	case body.At != nil || body.End != message.Stopped || len(body.Items) > 0:
		return nil, badField("/at", "at must be the index of the first item, from 0")
	}
	return a.opts.Backend.Append(c.Context(), c.caller, add, func() error { return a.Admit(c.caller.Key, 1) })
}
