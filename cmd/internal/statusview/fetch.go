package statusview

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/gateway/base/overview"
)

const (
	// fetchTimeout is longer than a gateway waits for its peers.
	fetchTimeout = 15 * time.Second
	// maxOverview is the maximum size of a response. Even the largest clusters stay far below it.
	maxOverview = 16 << 20
)

// A Source queries a gateway for the status of its cluster. It is safe for concurrent use.
type Source struct {
	base   *url.URL
	key    string
	client *http.Client
}

// NewSource returns a source for a gateway's admin address (host:port or an HTTP URL). The API key
// may be empty. Errors refer to the --address flag.
func NewSource(address, key string) (*Source, error) {
	text := address
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	base, err := url.Parse(text)
	valid := err == nil && base.Host != "" && (base.Scheme == "http" || base.Scheme == "https") &&
		base.User == nil && base.RawQuery == ""
	if !valid {
		return nil, fmt.Errorf("--address is %q, must be the admin address of a gateway, such as http://127.0.0.1:9090",
			address)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	return &Source{base: base, key: key, client: &http.Client{
		Timeout: fetchTimeout, Transport: transport,
		// Gateways never redirect, and the key must not be sent elsewhere.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

// Close closes idle connections.
func (s *Source) Close() { s.client.CloseIdleConnections() }

// Overview returns the cluster's status without its history.
func (s *Source) Overview(ctx context.Context) (*overview.Overview, error) {
	// The largest timestamp excludes all history.
	target := s.base.JoinPath("ui/api/overview").String() + "?since=9223372036854775807"
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return nil, fmt.Errorf("querying %s: %w", s.base, err)
	}
	if s.key != "" {
		request.Header.Set("Authorization", "Bearer "+s.key)
	}
	response, err := s.client.Do(request)
	if err != nil {
		return nil, s.unreachable(err)
	}
	defer response.Body.Close()
	if err := s.refused(response); err != nil {
		return nil, err
	}
	o := new(overview.Overview)
	if err := json.NewDecoder(io.LimitReader(response.Body, maxOverview)).Decode(o); err != nil {
		return nil, fmt.Errorf("reading the response from %s: %w", s.base, err)
	}
	return o, nil
}

// unreachable explains a failed request.
func (s *Source) unreachable(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err // the address is in the message already
	}
	if errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Errorf("connection refused by %s: set --address to the --admin-listen address of a gateway", s.base)
	}
	return fmt.Errorf("querying %s: %w", s.base, err)
}

// refused returns an error unless the response contains a status.
func (s *Source) refused(response *http.Response) error {
	kind, _, _ := mime.ParseMediaType(response.Header.Get("Content-Type"))
	isJSON := kind == "application/json" || kind == "application/problem+json"
	switch {
	case response.StatusCode == http.StatusOK && isJSON:
		return nil
	case response.StatusCode == http.StatusUnauthorized && s.key == "":
		return fmt.Errorf("%s requires a key: use --api-key-file, the environment variable %s "+
			"or --mesh-key-file", s.base, KeyVariable)
	case response.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("%s rejected the key", s.base)
	case isJSON && response.StatusCode != http.StatusNotFound:
		var problem struct {
			Detail string `json:"detail"`
		}
		_ = json.NewDecoder(io.LimitReader(response.Body, 64<<10)).Decode(&problem) // the detail is optional
		return fmt.Errorf("%s returned %s: %s", s.base, response.Status, clean(problem.Detail))
	default:
		return fmt.Errorf("%s is not the admin address of a gateway (/ui/api/overview returned %s): "+
			"set --address to the --admin-listen address of a gateway", s.base, response.Status)
	}
}

// KeyVariable is the environment variable for the API key.
const KeyVariable = "STARLING_API_KEY"
