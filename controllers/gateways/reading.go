package gateways

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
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
	// Moving are the connections whose clients were asked to move: see [Reading.Staying].
	Moving int `json:"moving"`
	// Drain is nil unless the gateway is draining.
	Drain     *Drain     `json:"drain"`
	Rebalance *Rebalance `json:"rebalance"`
	// Refusals has the gateways that answer, but that this one cannot connect to.
	Refusals []Refusal `json:"refusals"`
	// Dependencies is nil if there are none.
	Dependencies []Dependency `json:"dependencies"`
	// Origins are those from which members connect, or try to.
	Origins []string `json:"origins"`
	// Stored is the message history.
	Stored struct {
		// Archive is nil if no messages are kept in a database.
		Archive *Archive `json:"archive"`
	} `json:"stored"`
}

// Staying returns the number of connections without those that are moving, because such a client
// also has one on another gateway, or is about to.
func (r *Reading) Staying() int { return max(0, r.Connections-r.Moving) }

// Limit returns the number of connections from which the gateway counts as full, or 0 if that is
// unknown. Connections come and go, so a full gateway is usually a little below its capacity.
func (r *Reading) Limit() int { return r.MaxConnections - r.MaxConnections/50 }

// A Refusal is one gateway that another one cannot connect to.
type Refusal struct {
	Address string `json:"address"`
	Error   string `json:"error"`
}

// An Archive is a gateway's view of the database in which messages are kept.
type Archive struct {
	Losses
	// Shortening is zero unless a shorter keep is waiting.
	Shortening Shortening `json:"shortening"`
}

// A Shortening is a change of the history rules that will delete messages earlier.
type Shortening struct {
	Due      time.Time `json:"due"`
	Messages int       `json:"messages"`
	// Change names the patterns and their keep, and Confirm is the SQL that ends the wait.
	Change  string `json:"change"`
	Confirm string `json:"confirm"`
}

// Shortening returns the shorter keep that is waiting, or zero.
func (r *Reading) Shortening() Shortening {
	if r.Stored.Archive == nil {
		return Shortening{}
	}
	return r.Stored.Archive.Shortening
}

// Losses count how often a gateway has found that its database lacks messages.
type Losses struct {
	// Resets are the times that the database came back without what had been written.
	Resets int `json:"resets"`
	// Gaps are the rows that the gateway has added to the table gaps.
	Gaps int `json:"gaps"`
}

// Losses returns what the gateway has found missing since it started.
func (r *Reading) Losses() Losses {
	if r.Stored.Archive == nil {
		return Losses{}
	}
	return r.Stored.Archive.Losses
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
	state := r.Rebalance.Policy + r.Rebalance.State
	if r.Rebalance.State == "resting" { // the other reasons have numbers that change all the time
		state += r.Rebalance.Reason
	}
	return state
}

// A Drain is the progress of a gateway in moving its clients to others.
type Drain struct {
	// Phase is defined by the gateway.
	Phase   string `json:"phase"`
	Reason  string `json:"reason"`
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

// A Fetch reads the status of a gateway.
type Fetch func(ctx context.Context, target Target) (*Reading, error)

// newClient returns a client for admin ports, which uses no proxy and follows no redirects.
func newClient() *http.Client {
	transport := &http.Transport{
		MaxIdleConnsPerHost: 1, IdleConnTimeout: 30 * time.Second, MaxResponseHeaderBytes: 16 << 10,
	}
	return &http.Client{
		Timeout:       FetchTimeout,
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// NewFetch returns a [Fetch] that sends an HTTP request to the admin port. The request makes the
// gateway try its dependencies.
func NewFetch(port int) Fetch {
	client := newClient()
	return func(ctx context.Context, target Target) (*Reading, error) {
		url := "http://" + net.JoinHostPort(target.Address, strconv.Itoa(port)) + "/status?probe"
		if target.Held {
			url += "&held"
		}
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
