package auth

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/starling-realtime/starling/hub"
)

// An Identity says who opened a connection.
type Identity struct {
	// MemberID is a valid member name.
	MemberID string
	// Subject determines the permissions: see [NewSubject]. If nil, only rules for everyone apply.
	Subject *Subject
	// Method is the signature algorithm or "anonymous". It is only displayed.
	Method string
	// Info is a JSON object of up to [hub.MaxDataBytes] that is part of the member's data in all
	// channels: see [WithInfo]. Optional.
	Info string
	// Key identifies the key that has signed the token, for [KeyStore.HasKey]. Zero if there is none.
	Key uint64
	// Issued is when the token was issued. Zero if that is unknown.
	Issued time.Time
	// Expires is when the connection must end unless the client renews its token, leeway included.
	// Zero means never.
	Expires time.Time
}

// An Authenticator identifies clients before their connection is upgraded. It must be safe for
// concurrent use.
type Authenticator interface {
	// Authenticate returns the identity, or an *[Error] for the client.
	Authenticate(r *http.Request) (Identity, error)
}

// A TokenVerifier is an [Authenticator] whose clients can renew their token while they are
// connected.
type TokenVerifier interface {
	// Renew returns the identity of a new token, or an *[Error]. The caller must check that the
	// member is the same.
	Renew(ctx context.Context, token string) (Identity, error)
}

// Anonymous trusts the member ID in the query parameter "member". Use it for trials and trusted
// networks only.
type Anonymous struct{}

var _ Authenticator = Anonymous{}

// Authenticate returns the member, or an *[Error] with status 400 if the member ID is missing or
// invalid.
func (Anonymous) Authenticate(r *http.Request) (Identity, error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return Identity{}, errQuery()
	}
	members := query["member"]
	switch len(members) {
	case 0:
		return Identity{}, badRequest("missing member ID: add ?member=ID to the URL")
	case 1:
	default:
		return Identity{}, badRequest("member ID must be given once, got %d", len(members))
	}
	if err := hub.CheckName("member ID", members[0]); err != nil {
		return Identity{}, badRequest("%v", err)
	}
	return Identity{MemberID: members[0], Subject: anonymousSubject(members[0]), Method: "anonymous"}, nil
}

// An Error rejects a request. It is safe to show to the client, because it never contains any part
// of a token or key.
type Error struct {
	// Status is the HTTP status: 400, 401, 403, or 503 if the client may try again.
	Status int
	// Code is the protocol's error code: "bad_request", "forbidden" or "unavailable".
	Code string
	// Message says what is wrong and what is allowed.
	Message string
	// Challenge is the WWW-Authenticate header for status 401.
	Challenge string
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// SetHeader sets WWW-Authenticate for status 401.
func (e *Error) SetHeader(h http.Header) {
	if e.Challenge != "" {
		h.Set("WWW-Authenticate", e.Challenge)
	}
}

func badRequest(format string, args ...any) *Error {
	return &Error{Status: http.StatusBadRequest, Code: "bad_request", Message: fmt.Sprintf(format, args...)}
}

func errQuery() *Error {
	return badRequest("invalid query string: special characters must be written as %%XX")
}

func forbidden(format string, args ...any) *Error {
	return &Error{Status: http.StatusForbidden, Code: "forbidden", Message: fmt.Sprintf(format, args...)}
}

// unauthorized returns an error with a challenge. Its code is one of RFC 6750, or empty if the
// request has no token.
func unauthorized(code, format string, args ...any) *Error {
	challenge := `Bearer realm="starling"`
	if code != "" {
		challenge += fmt.Sprintf(`, error=%q`, code)
	}
	return &Error{
		Status: http.StatusUnauthorized, Code: "forbidden", Message: fmt.Sprintf(format, args...), Challenge: challenge,
	}
}

func invalidToken(format string, args ...any) *Error {
	return unauthorized("invalid_token", format, args...)
}

func unavailable(message string) *Error {
	return &Error{Status: http.StatusServiceUnavailable, Code: "unavailable", Message: message}
}
