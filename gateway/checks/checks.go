// Package checks has the types with which a program that embeds a gateway answers checks: what
// members may do, and whether their messages and data are accepted. See docs/embedding.md.
package checks

import (
	"context"
	"encoding/json"

	"github.com/starling-realtime/starling/gateway/auth"
)

// A Kind says what a check is about.
type Kind string

const (
	// Access asks what a member may do in a channel.
	Access Kind = "access"
	// Message asks whether a member's publish, signal or edit is accepted.
	Message Kind = "message"
	// Data asks whether a member's data is accepted.
	Data Kind = "data"
	// Deletion asks whether a member may delete a message.
	Deletion Kind = "deletion"
)

// A Check is one question. Fields that its kind does not have are empty.
type Check struct {
	Member  string `json:"member"`
	Channel string `json:"channel"`
	// Role is the member's role in the channel, if their permissions there depend on a membership.
	// [Access] checks have none.
	Role string `json:"role,omitempty"`
	// Type and Payload are those of a message. MID is its ID if it is edited or deleted. About is the
	// message that a new or edited one belongs to.
	Type    string          `json:"type,omitempty"`
	Payload json.RawMessage `json:"payload,omitempty"`
	MID     string          `json:"mid,omitempty"`
	About   string          `json:"about,omitempty"`
	// From is the author of a message that is edited or deleted, if it has one.
	From string `json:"from,omitempty"`
	// Store points to false for a signal, and is nil otherwise.
	Store *bool `json:"store,omitempty"`
	// Data is the member's new data, or "null" to remove it.
	Data json.RawMessage `json:"data,omitempty"`
}

// A Result is the answer to a check. The zero value allows and accepts nothing.
type Result struct {
	// Allow answers an [Access] check. Only actions that a Backend rule allows have an effect.
	Allow auth.Action
	// Accept answers the other kinds. If it is false, the client sees Reason, cut to 200 bytes.
	Accept bool
	Reason string
	// Err fails this check alone, so that the client tries again.
	Err error
}

// A Func answers up to 100 checks of one kind, with one result for each, in order. An error fails
// all of them. It is called concurrently, must return when ctx is done, and must not modify checks.
type Func func(ctx context.Context, kind Kind, checks []Check) ([]Result, error)
