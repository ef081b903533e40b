package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/starling-realtime/starling/gateway/protocol"
)

// A Code identifies a kind of problem. Codes are never removed.
type Code string

// The codes. [Kinds] describes them.
const (
	CodeBadRequest       Code = "bad_request"
	CodeUnauthorized     Code = "unauthorized"
	CodeAPIDisabled      Code = "api_disabled"
	CodeForbidden        Code = "forbidden"
	CodeNotFound         Code = "not_found"
	CodeMethodNotAllowed Code = "method_not_allowed"
	CodeTooLarge         Code = "too_large"
	CodeQuotaExceeded    Code = "quota_exceeded"
	CodeMediaType        Code = "unsupported_media_type"
	CodeReservedType     Code = "reserved_type"
	CodeKeyReused        Code = "idempotency_key_reused"
	CodeRateLimited      Code = "rate_limited"
	CodeInternal         Code = "internal"
	CodeUnavailable      Code = "unavailable"
)

// A Kind has what all problems with the same code share.
type Kind struct {
	Code   Code
	Status int
	Title  string
	// Remedy tells readers of the documentation what to do.
	Remedy string
}

// Kinds returns all kinds of problems in the order of the documentation.
func Kinds() []Kind {
	return []Kind{
		{
			CodeBadRequest, http.StatusBadRequest, "Invalid request",
			"`detail` says what is wrong. `pointer` names the field in the body, or `parameter` the part of the URL or header.",
		},
		{
			CodeReservedType, http.StatusBadRequest, "Reserved event type",
			"Choose another `type`: those of the protocol and all that start with `presence:` or `starling:` are reserved.",
		},
		{
			CodeUnauthorized, http.StatusUnauthorized, "Missing or unknown API key",
			"Send `Authorization: Bearer` with one of the [keys](#keys).",
		},
		{
			CodeAPIDisabled, http.StatusForbidden, "HTTP API disabled",
			"Set `spec.auth.apiKeysSecretRef`.",
		},
		{
			CodeForbidden, http.StatusForbidden, "Not allowed",
			"Use a key with the [action and channel](#limit-a-key) that `detail` names.",
		},
		{
			CodeNotFound, http.StatusNotFound, "Not found",
			"Compare the path with `/v1/openapi.json`, and percent-encode the names in it. Or the message is not stored, " +
				"or was deleted.",
		},
		{
			CodeMethodNotAllowed, http.StatusMethodNotAllowed, "Method not allowed",
			"Use one of the methods in the `Allow` header.",
		},
		{
			CodeTooLarge, http.StatusRequestEntityTooLarge, "Too large",
			"`detail` names the limit that the body or a payload exceeds. Send less at a time.",
		},
		{
			CodeQuotaExceeded, http.StatusRequestEntityTooLarge, "No space left for files",
			"Delete messages with files, or [add space](files.md#limits).",
		},
		{
			CodeMediaType, http.StatusUnsupportedMediaType, "Unsupported media type",
			"Send `Content-Type: application/json`, in UTF-8 and without `Content-Encoding`.",
		},
		{
			CodeKeyReused, http.StatusUnprocessableEntity, "Idempotency key already used",
			"The key belongs to a different request. Nothing was published: use a new `Idempotency-Key` for each request.",
		},
		{
			CodeRateLimited, http.StatusTooManyRequests, "Too many requests",
			"Wait for `Retry-After`, or raise `spec.rateLimits.perAPIKey.requestsPerSecond`.",
		},
		{
			CodeInternal, http.StatusInternalServerError, "Internal error",
			"The gateway's log says why. You can retry safely if the request has an `Idempotency-Key`.",
		},
		{
			CodeUnavailable, http.StatusServiceUnavailable, "Gateway unavailable",
			"The gateway is starting or draining, or cannot reach the database or another gateway. " +
				"Wait for `Retry-After` and retry on a new connection, " +
				"so that a load balancer can choose another gateway.",
		},
	}
}

// documentation is the URL that describes the problems. Its fragment is the code.
const documentation = "https://github.com/starling-realtime/starling/blob/main/docs/http-api.md"

// A Problem is an error that is reported to clients.
type Problem struct { //nolint:errname // RFC 9457 calls it a problem
	Code Code
	// Detail explains what is wrong and what is allowed.
	Detail string
	// Pointer is the invalid part of the body as a JSON pointer (RFC 6901). Parameter is the invalid
	// part of the path, query or header. Optional.
	Pointer, Parameter string
	// RetryAfter is the delay before a retry. Optional.
	RetryAfter time.Duration
	allow      []string // methods, with CodeMethodNotAllowed
}

// Problemf returns a problem.
func Problemf(code Code, format string, args ...any) *Problem {
	return &Problem{Code: code, Detail: fmt.Sprintf(format, args...)}
}

// ProblemOf returns the problem for an error of the protocol.
func ProblemOf(err *protocol.Error) *Problem {
	retryAfter := time.Duration(err.RetryAfterMs) * time.Millisecond
	return &Problem{Code: Code(err.Code), Detail: err.Message, RetryAfter: retryAfter}
}

// MethodNotAllowed returns the problem for a path that only has other methods.
func MethodNotAllowed(method string, allowed ...string) *Problem {
	return &Problem{Code: CodeMethodNotAllowed, Detail: method + " is not supported for this path", allow: allowed}
}

// badParameter returns the problem of an invalid part of the path, the query or the header.
func badParameter(name, format string, args ...any) error {
	return &Problem{Code: CodeBadRequest, Parameter: name, Detail: fmt.Sprintf(format, args...)}
}

// badField returns the problem of an invalid part of the body.
func badField(pointer, format string, args ...any) error {
	return &Problem{Code: CodeBadRequest, Pointer: pointer, Detail: fmt.Sprintf(format, args...)}
}

// Error implements [error].
func (p *Problem) Error() string { return p.Detail }

// Status returns the HTTP status.
func (p *Problem) Status() int { return p.kind().Status }

func (p *Problem) kind() Kind {
	for _, k := range Kinds() {
		if k.Code == p.Code {
			return k
		}
	}
	return Kind{Code: p.Code, Status: http.StatusInternalServerError, Title: string(p.Code)}
}

// A ProblemDocument is an RFC 9457 problem document with additional members. Empty members are
// omitted, except for the title, status and detail.
type ProblemDocument struct {
	Type         string `json:"type,omitempty"`
	Title        string `json:"title"`
	Status       int    `json:"status"`
	Detail       string `json:"detail"`
	Code         string `json:"code,omitempty"`
	Pointer      string `json:"pointer,omitempty"`
	Parameter    string `json:"parameter,omitempty"`
	RetryAfterMs int64  `json:"retryAfterMs,omitempty"`
}

// Write sends the document as the response, with a Retry-After header if RetryAfterMs is set.
func (d *ProblemDocument) Write(w http.ResponseWriter) {
	if d.RetryAfterMs > 0 {
		w.Header().Set("Retry-After", strconv.FormatInt((d.RetryAfterMs+999)/1000, 10))
	}
	writeJSON(w, "application/problem+json", d.Status, d)
}

// Write sends the problem as the response.
func (p *Problem) Write(w http.ResponseWriter) {
	k, h := p.kind(), w.Header()
	switch p.Code { //nolint:exhaustive // the others have no headers
	case CodeUnauthorized:
		h.Set("WWW-Authenticate", `Bearer realm="starling api"`)
	case CodeMethodNotAllowed:
		h["Allow"] = p.allow
	case CodeUnavailable:
		// Let the load balancer send the next request to another gateway.
		h.Set("Connection", "close")
	}
	(&ProblemDocument{
		Type: documentation + "#" + string(p.Code), Title: k.Title, Status: k.Status, Detail: p.Detail,
		Code: string(p.Code), Pointer: p.Pointer, Parameter: p.Parameter, RetryAfterMs: p.RetryAfter.Milliseconds(),
	}).Write(w)
}

func writeJSON(w http.ResponseWriter, contentType string, status int, value any) {
	var body bytes.Buffer
	encoder := json.NewEncoder(&body)
	encoder.SetEscapeHTML(false) // payloads stay as they were published
	if err := encoder.Encode(value); err != nil {
		panic(fmt.Sprintf("httpapi: encoding a response: %v", err))
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Length", strconv.Itoa(body.Len()))
	w.WriteHeader(status)
	_, _ = w.Write(body.Bytes())
}
