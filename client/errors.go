package client

import (
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

var (
	// ErrClosed means that [Client.Close] was called.
	ErrClosed = errors.New("client is closed")
	// ErrLeft means that [Channel.Leave] was called.
	ErrLeft = errors.New("channel was left")
	// ErrMemberChanged means that [Options.TokenFunc] has returned a token for another member while a
	// request of the previous one was waiting.
	ErrMemberChanged = errors.New("the token is that of another member")
	// ErrAlreadyJoined means that this client already has a [Channel] with that name.
	ErrAlreadyJoined = errors.New("channel is already joined")
	// ErrQueueFull means that a publish would exceed [Options.PublishQueueBytes].
	ErrQueueFull = errors.New("publish queue is full")
	// ErrTooLarge means that a message exceeds the gateway's limit.
	ErrTooLarge = errors.New("message is too large")
	// ErrDropped means that a signal could not be sent at once, or that a newer one has replaced it:
	// see [PublishOptions.NotStored].
	ErrDropped = errors.New("signal was dropped")
	// ErrUnknownOutcome means that a publish was sent, but its answer was lost. The event was
	// published once or not at all.
	ErrUnknownOutcome = errors.New("publish may or may not have happened")
)

// errLost answers requests whose connection has ended.
var errLost = errors.New("connection ended before the answer")

// A Code is the machine-readable part of an [Error]. docs/protocol.md lists all codes.
type Code string

// Codes that programs may want to handle.
const (
	CodeForbidden       Code = "forbidden"
	CodeNotFound        Code = "not_found"
	CodeNotJoined       Code = "not_joined"
	CodeQuotaExceeded   Code = "quota_exceeded"
	CodeRateLimited     Code = "rate_limited"
	CodeRejected        Code = "rejected" // by the app's backend, with its reason as the message
	CodeReservedType    Code = "reserved_type"
	CodeTooLarge        Code = "too_large"
	CodeTooManyChannels Code = "too_many_channels"
	CodeUnavailable     Code = "unavailable"
)

// An Error means that the gateway refused a request.
type Error struct {
	Code    Code
	Message string
	// Reason tells errors with the same code apart: see docs/protocol.md. It may be empty.
	Reason  string
	Channel string
	// Request is the type of the refused request.
	Request string
	// RetryAfter is how long to wait before trying again; 0 if unknown.
	RetryAfter time.Duration
	// LimitBytes is the size limit that a file exceeds; 0 if unknown.
	LimitBytes int64

	scope string
}

// Error returns the code and the message.
func (e *Error) Error() string {
	return fmt.Sprintf("refused by the gateway: %s: %s", e.Code, e.Message)
}

// temporary reports whether the same request may succeed later.
func (e *Error) temporary() bool { return e.Code == CodeRateLimited || e.Code == CodeUnavailable }

// isAboutChannel reports whether a temporary refusal leaves the client's other channels unaffected.
func (e *Error) isAboutChannel() bool {
	return e.Channel != "" && e.scope != "connection" && (e.scope != "" || e.Code == CodeUnavailable)
}

// A HandshakeError means that a gateway or proxy refused the connection.
type HandshakeError struct {
	// Status is the HTTP status code.
	Status int
	// Message is the beginning of the response body.
	Message string
	// RetryAfter is the value of the Retry-After header; 0 if there is none.
	RetryAfter time.Duration
}

// Error returns the status and the message.
func (e *HandshakeError) Error() string {
	return fmt.Sprintf("handshake refused with status %d: %s", e.Status, e.Message)
}

// A CloseError means that the gateway closed the connection.
type CloseError struct {
	// Code is the WebSocket close code. docs/protocol.md lists all codes.
	Code   int
	Reason string
	// RetryAfter is how long the gateway asks to wait; 0 if it does not.
	RetryAfter time.Duration
}

// Error returns the code and the reason.
func (e *CloseError) Error() string {
	return fmt.Sprintf("connection closed by the gateway with code %d: %s", e.Code, e.Reason)
}

const maxNameBytes = 200

// checkName checks the name of a channel, member, session or event type.
func checkName(what, name string) error {
	switch {
	case name == "":
		return fmt.Errorf("%s is empty", what)
	case len(name) > maxNameBytes:
		return fmt.Errorf("%s has %d bytes, over the limit of %d", what, len(name), maxNameBytes)
	case !utf8.ValidString(name):
		return fmt.Errorf("%s is not UTF-8", what)
	case strings.ContainsFunc(name, unicode.IsControl):
		return fmt.Errorf("%s has a control character", what)
	}
	return nil
}
