package checker

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/trust"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/checks"
)

// maxAnswerBytes limits the body of a response.
const maxAnswerBytes = 1 << 20

// An Endpoint answers checks over HTTP. Requests are signed and restricted like webhooks.
type Endpoint struct {
	url    string
	format webhooks.Format
	client *http.Client
	nextID func() string
}

// NewEndpoint returns an endpoint. private permits addresses that are not public. keys returns the
// current result of [webhooks.ParseSecret], and nextID a unique ID for each request.
func NewEndpoint(url string, private bool, roots trust.Roots, keys func() [][]byte, nextID func() string) *Endpoint {
	const kinds = 4
	return &Endpoint{
		url: url, format: webhooks.Native(keys), client: webhooks.NewClient(private, kinds*maxOpen, roots), nextID: nextID,
	}
}

// SetTransport replaces the network, for tests. Call it before the first request.
func (e *Endpoint) SetTransport(transport http.RoundTripper) { e.client.Transport = transport }

// Close closes the idle connections.
func (e *Endpoint) Close() { e.client.CloseIdleConnections() }

// Answer is a [Func].
func (e *Endpoint) Answer(ctx context.Context, kind checks.Kind, list []checks.Check) ([]checks.Result, error) {
	var body bytes.Buffer
	encoder := json.NewEncoder(&body)
	encoder.SetEscapeHTML(false) // escapes would make payloads six times as large
	err := encoder.Encode(struct {
		Kind   checks.Kind    `json:"kind"`
		Checks []checks.Check `json:"checks"`
	}{kind, list})
	if err != nil {
		return nil, fmt.Errorf("encode checks: %w", err)
	}
	response, err := e.format.Post(ctx, e.client, e.url, e.nextID(), time.Now(), body.Bytes())
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes+1))
	switch {
	case response.StatusCode != http.StatusOK:
		return nil, statusError(response.StatusCode)
	case err != nil:
		return nil, fmt.Errorf("read response: %w", err)
	case len(answer) > maxAnswerBytes:
		return nil, fmt.Errorf("response is over the limit of %d bytes", maxAnswerBytes)
	}
	return parseAnswer(kind, answer)
}

// parseAnswer reads the body of a response. An invalid result fails only its own check.
func parseAnswer(kind checks.Kind, answer []byte) ([]checks.Result, error) {
	// With an array, the decoder skips further results instead of allocating them.
	var body struct {
		Results [maxChecks + 1]json.RawMessage `json:"results"`
	}
	if json.Unmarshal(answer, &body) != nil {
		return nil, errors.New(`response must be JSON like {"results":[…]}`)
	}
	var results []checks.Result
	for i, text := range &body.Results {
		switch {
		case text == nil:
			return results, nil
		case i > 0 && bytes.Equal(text, body.Results[i-1]): // most are equal
			results = append(results, results[i-1])
		default:
			results = append(results, parseResult(kind, text))
		}
	}
	return results, nil
}

func parseResult(kind checks.Kind, text []byte) checks.Result {
	if string(text) == "null" {
		return checks.Result{Err: errors.New("result is null: the endpoint could not decide")}
	}
	var r struct {
		Allow  json.RawMessage `json:"allow"`
		Accept *bool           `json:"accept"`
		Reason string          `json:"reason"`
	}
	err := json.Unmarshal(text, &r)
	if kind != checks.Access {
		if err != nil || r.Accept == nil {
			return checks.Result{Err: errors.New(`result must be {"accept":true} or like {"accept":false,"reason":"…"}`)}
		}
		return checks.Result{Accept: *r.Accept, Reason: r.Reason}
	}
	var names []string
	if err != nil || json.Unmarshal(r.Allow, &names) != nil {
		return checks.Result{Err: errors.New(`result must be like {"allow":["join"]} or {"allow":[]}`)}
	}
	var result checks.Result
	for _, name := range names {
		action, err := auth.ParseAction(name)
		if err != nil {
			return checks.Result{Err: fmt.Errorf("action in allow %w", err)}
		}
		result.Allow |= action
	}
	return result
}
