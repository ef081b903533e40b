package gateways

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// TakeOutLease is how long a gateway stays out unless the operator repeats it. Without an operator,
// nobody would notice that it has become the last one.
const TakeOutLease = 2 * time.Minute

// The reasons of the operator's drains, which tell them from those of users. Gateways store them,
// so the next operator must know them, too.
const (
	OutHeld   = "its rollout is held"
	OutFaulty = "it cannot serve"
)

// IsTakenOut reports whether the operator has drained the gateway.
func (r *Reading) IsTakenOut() bool {
	return r.Draining && r.Drain != nil && (r.Drain.Reason == OutHeld || r.Drain.Reason == OutFaulty)
}

// A TakeOut drains the gateway at an address for [TakeOutLease]. An empty reason cancels that. It
// needs the cluster's admin token.
type TakeOut func(ctx context.Context, address, token, reason string) error

// NewTakeOut returns a [TakeOut] that sends an HTTP request to the admin port.
func NewTakeOut(port int) TakeOut {
	client := newClient()
	return func(ctx context.Context, address, token, reason string) error {
		method, body := http.MethodDelete, ""
		if reason != "" {
			method = http.MethodPost
			body = fmt.Sprintf(`{"reason": %q, "leaseSeconds": %.0f}`, reason, TakeOutLease.Seconds())
		}
		url := "http://" + net.JoinHostPort(address, strconv.Itoa(port)) + "/drain"
		request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
		if err != nil {
			return fmt.Errorf("%s /drain: %w", method, err)
		}
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := client.Do(request)
		if err != nil {
			return fmt.Errorf("%s /drain: %w", method, err)
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusAccepted {
			return fmt.Errorf("%s /drain: %s", method, response.Status)
		}
		return nil
	}
}
