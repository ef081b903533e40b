package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/message"
)

// opAppend only counts for [Limits.RequestsPerSecond] through [Addition.Admit], because each writer
// needs 20 a second.
const opAppend = "appendToMessage"

func openOperations() []operation {
	return []operation{
		{"openMessage", http.MethodPost, "/v1/channels/{channel}/open", auth.Publish, (*API).open},
		{opAppend, http.MethodPost, "/v1/channels/{channel}/messages/{mid}/append", auth.Publish, (*API).append},
	}
}

// The shortest, the default and the longest lease, in seconds.
const minLease, defaultLease, maxLease = 5, 15, 600

// An Addition adds items to an open message, ends it, or both.
type Addition struct {
	Channel, MID string
	// At is the index of the first item.
	At    int
	Items []json.RawMessage
	// End is the final state. Optional.
	End message.State
	// Bytes limits the final payload.
	Bytes int
	// Admit applies the key's rate limit. The backend calls it before it asks the database.
	Admit func() error
}

// Grown is the result of an [Addition].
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
	channel, err := c.channel()
	if err != nil {
		return nil, err
	}
	var body openRequest
	if err := errors.Join(c.onlyParameters(), c.readKey(), c.decode(&body)); err != nil {
		return nil, err
	}
	seconds := defaultLease
	if body.LeaseSeconds != nil {
		seconds = *body.LeaseSeconds
	}
	if seconds < minLease || seconds > maxLease {
		return nil, &Problem{
			Code: CodeBadRequest, Pointer: "/leaseSeconds",
			Detail: fmt.Sprintf("leaseSeconds is %d: must be %d to %d", seconds, minLease, maxLease),
		}
	}
	m := Message{
		Channel: channel, Type: body.Type, From: body.From, Info: body.Info, About: body.About,
		lease: time.Duration(seconds) * time.Second,
	}
	if m.Payload, err = message.Opening(body.Payload); err != nil {
		return nil, &Problem{Code: CodeBadRequest, Pointer: "/payload", Detail: err.Error()}
	}
	c.limits.PayloadBytes -= message.EndBytes
	if err := c.check(m, ""); err != nil {
		return nil, err
	}
	return a.opts.Backend.Open(c.Context(), c.caller, m)
}

type appendRequest struct {
	At    *int              `json:"at"`
	Items []json.RawMessage `json:"items"`
	End   message.State     `json:"end"`
}

func (a *API) append(c *call) (any, error) {
	channel, mid, err := c.target()
	if err != nil {
		return nil, err
	}
	var body appendRequest
	if err := errors.Join(c.onlyParameters(), c.decode(&body)); err != nil {
		return nil, err
	}
	add := &Addition{Channel: channel, MID: mid, Items: body.Items, End: body.End, Bytes: c.limits.PayloadBytes}
	add.Admit = func() error { return a.Admit(c.caller.Key, 1) }
	switch {
	case !slices.Contains([]message.State{"", message.Done, message.Failed, message.Stopped}, body.End):
		return nil, &Problem{
			Code: CodeBadRequest, Pointer: "/end",
			Detail: fmt.Sprintf(`end is %.20q: must be "done", "failed" or "stopped"`, body.End),
		}
	case body.At != nil && *body.At >= 0:
		add.At = *body.At
	case body.At != nil || body.End != message.Stopped || len(body.Items) > 0:
		return nil, &Problem{Code: CodeBadRequest, Pointer: "/at", Detail: "at must be the index of the first item, from 0"}
	}
	return a.opts.Backend.Append(c.Context(), c.caller, add)
}
