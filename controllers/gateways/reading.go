package gateways

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"
)

const (
	// FetchTimeout limits how long one gateway may take to respond.
	FetchTimeout = time.Second
	// maxStatusBytes is far more than the largest status needs.
	maxStatusBytes = 1 << 20
)

// A Reading is the part of a gateway's GET /status response that the operator uses. Channels and
// Members count those of the whole cluster.
type Reading struct {
	Node    string `json:"node"`
	Boot    string `json:"boot"`
	Version string `json:"version"`
	Ready   bool   `json:"ready"`
	// Reason explains why the gateway is not ready.
	Reason         string `json:"reason"`
	Draining       bool   `json:"draining"`
	Connections    int    `json:"connections"`
	MaxConnections int    `json:"maxConnections"`
	Channels       int    `json:"channels"`
	Members        int    `json:"members"`
	Peers          []Peer `json:"peers"`
	// Drain is nil unless the gateway is draining.
	Drain     *Drain     `json:"drain"`
	Rebalance *Rebalance `json:"rebalance"`
	// Refusals has the gateways that answer, but that this one cannot connect to.
	Refusals []Refusal `json:"refusals"`
	// RefusedClients is set while most clients are refused because of their tokens.
	RefusedClients *RefusedClients `json:"refusedClients"`
	// Checks is set while the app's backend fails to answer checks.
	Checks *Checks `json:"checks"`
	// Stored is the message history.
	Stored struct {
		// Archive is nil if no messages are kept in a database.
		Archive *Archive `json:"archive"`
	} `json:"stored"`
}

// A Refusal is one gateway that another one cannot connect to.
type Refusal struct {
	Address string `json:"address"`
	Error   string `json:"error"`
}

// RefusedClients describes the clients that a gateway refused in the last minute.
type RefusedClients struct {
	Count int    `json:"count"`
	Error string `json:"error"`
}

// Checks describes the failure of the endpoint in spec.checks.
type Checks struct {
	FailingSeconds float64 `json:"failingSeconds"`
	Error          string  `json:"error"`
}

// checksPatience is how long checks may fail, because the backend may be restarting.
const checksPatience = 20 * time.Second

// Problem explains why checks keep failing. It returns an empty string if they don't.
func (c *Checks) Problem() string {
	if c == nil || c.FailingSeconds < checksPatience.Seconds() {
		return ""
	}
	return c.Error
}

// An Archive is a gateway's view of the database in which messages are kept.
type Archive struct {
	// BehindSeconds is the age of the oldest message that the database lacks.
	BehindSeconds float64 `json:"behindSeconds"`
	// FailingSeconds is how long the gateway has failed to use the database because of Error.
	FailingSeconds float64 `json:"failingSeconds"`
	Error          string  `json:"error"`
	// Reason is the kind of Error, such as denied.
	Reason string `json:"reason"`
	Losses
}

// Losses count how often a gateway has found that its database lacks messages.
type Losses struct {
	// Resets are the times that the database came back without what had been written.
	Resets int `json:"resets"`
	// Gaps are the rows that the gateway has added to the table gaps.
	Gaps int `json:"gaps"`
}

// Works reports whether the gateway has a database and can use it.
func (a *Archive) Works() bool { return a != nil && a.Error == "" }

// Failure explains why the gateway cannot use its database at the moment, if it has one.
func (a *Archive) Failure() string {
	if a == nil {
		return ""
	}
	return a.Error
}

// archivePatience is how long messages may wait for the database, which may be restarting.
const archivePatience = 20 * time.Second

// Problem explains why messages are not kept. It returns an empty string if they are.
func (a *Archive) Problem() string {
	if a == nil || max(a.BehindSeconds, a.FailingSeconds) < archivePatience.Seconds() {
		return ""
	}
	return cmp.Or(a.Error, "the database is too slow")
}

// refused returns what is worth an immediate update.
func (r *Reading) refused() string {
	var text strings.Builder
	for _, refusal := range r.Refusals {
		text.WriteString(refusal.Address + refusal.Error)
	}
	if r.RefusedClients != nil {
		text.WriteString(r.RefusedClients.Error)
	}
	if r.Checks.Problem() != "" { // its text can change with each check
		text.WriteString("checks")
	}
	return text.String()
}

// A Rebalance is the state of a gateway's rebalancing, which moves clients to
// gateways with fewer connections.
type Rebalance struct {
	// Policy is Even or Off. If it is Off, the other fields are empty.
	Policy string `json:"policy"`
	// State is even, shedding, resting or stopped.
	State string `json:"state"`
	// Reason explains the state.
	Reason string `json:"reason"`
	// Excess is the number of connections above the mean.
	Excess int `json:"excess"`
}

func (r *Reading) rebalance() string {
	if r.Rebalance == nil {
		return ""
	}
	return r.Rebalance.Policy + r.Rebalance.State
}

// A Drain is the progress of a gateway in moving its clients to others.
type Drain struct {
	// Phase is defined by the gateway.
	Phase   string `json:"phase"`
	AtStart int    `json:"atStart"`
	Forced  int    `json:"forced"`
}

func (r *Reading) phase() string {
	if r.Drain == nil {
		return ""
	}
	return r.Drain.Phase
}

// A Peer is another gateway, as seen by the one that reports it.
type Peer struct {
	Node string `json:"node"`
	Boot string `json:"boot"`
	// State is joining, live, leaving, orphaned or dead.
	State     string `json:"state"`
	LinkedIn  bool   `json:"linkedIn"`
	LinkedOut bool   `json:"linkedOut"`
	Entries   int    `json:"entries"`
}

// A Fetch reads the status of the gateway at an IP address.
type Fetch func(ctx context.Context, address string) (*Reading, error)

// NewFetch returns a [Fetch] that sends an HTTP request to the admin port. It uses no proxy and
// follows no redirects.
func NewFetch(port int) Fetch {
	transport := &http.Transport{
		MaxIdleConnsPerHost: 1, IdleConnTimeout: 30 * time.Second, MaxResponseHeaderBytes: 16 << 10,
	}
	client := &http.Client{
		Timeout:       FetchTimeout,
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return func(ctx context.Context, address string) (*Reading, error) {
		url := "http://" + net.JoinHostPort(address, strconv.Itoa(port)) + "/status"
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return nil, fmt.Errorf("requesting the status: %w", err)
		}
		response, err := client.Do(request)
		if err != nil {
			return nil, fmt.Errorf("requesting the status: %w", err)
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return nil, fmt.Errorf("requesting the status: %s", response.Status)
		}
		reading := new(Reading)
		if err := json.NewDecoder(io.LimitReader(response.Body, maxStatusBytes)).Decode(reading); err != nil {
			return nil, fmt.Errorf("decoding the status: %w", err)
		}
		return reading, nil
	}
}
