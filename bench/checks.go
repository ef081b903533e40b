package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// Checking says how a scenario uses checks.
type Checking struct {
	// Delay is how long the backend takes for each request.
	Delay time.Duration
	// Elsewhere configures the checks for other channels than the scenario's.
	Elsewhere bool
}

// Checks has connections that all reconnect at once and join each channels, which a backend must
// allow. Afterwards, others publish messages that it must accept, unless rate is 0.
func Checks(connections, each int, rate float64, payload int, checking Checking) Scenario {
	const members, mostPublishers = 5, 200
	s := Scenario{
		Name:     "checks",
		Groups:   []Group{{Name: "member", Count: connections, PerConnection: each, Presence: "none"}},
		Channels: each * max(1, connections/members), Checking: &checking,
		Opening: plainOpening(), Storm: &load.Opening{Timeout: int64(openTimeout)},
	}
	if rate > 0 {
		s.Streams, s.Pacing = min(s.Channels, mostPublishers), &load.Pacing{Rate: rate, Payload: payload}
		s.Groups = append(s.Groups, Group{
			Name: "publisher", Count: s.Streams, PerConnection: 1, Publishes: true, Deaf: true, Presence: "none",
		})
	}
	return s
}

// A Backend answers the gateways' checks on 127.0.0.1. It allows everything, after a delay.
type Backend struct {
	// URL is the endpoint.
	URL    string
	delay  time.Duration
	server *http.Server
	served chan struct{}

	mu               sync.Mutex
	requests, checks int
	times            load.Histogram
}

// Asked describes the requests that a [Backend] has answered.
type Asked struct {
	Requests int `json:"requests"`
	Checks   int `json:"checks"`
	// Time is how long the backend took, which is at least its delay.
	Time *Quantiles `json:"time"`
}

// StartBackend starts a backend. Call [Backend.Close] when done.
func StartBackend(ctx context.Context, delay time.Duration) (*Backend, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("starting the backend: %w", err)
	}
	b := &Backend{
		URL: "http://" + listener.Addr().String(), delay: delay, served: make(chan struct{}), times: load.NewHistogram(),
	}
	b.server = &http.Server{Handler: http.HandlerFunc(b.answer), ReadHeaderTimeout: time.Minute}
	go func() {
		defer close(b.served)
		_ = b.server.Serve(listener) // ends with Close
	}()
	return b, nil
}

// Close stops the backend. b may be nil.
func (b *Backend) Close() error {
	if b == nil {
		return nil
	}
	err := b.server.Close()
	<-b.served
	return err
}

func (b *Backend) answer(w http.ResponseWriter, r *http.Request) {
	begin := time.Now()
	var request struct {
		Kind   string     `json:"kind"`
		Checks []struct{} `json:"checks"`
	}
	if json.NewDecoder(r.Body).Decode(&request) != nil || len(request.Checks) == 0 {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	result := `,{"accept":true}`
	if request.Kind == "access" {
		result = `,{"allow":["join","publish"]}`
	}
	sleep.For(r.Context(), b.delay-time.Since(begin))
	b.mu.Lock()
	b.requests++
	b.checks += len(request.Checks)
	b.times.Record(int64(time.Since(begin)))
	b.mu.Unlock()
	_, _ = io.WriteString(w, `{"results":[`+strings.Repeat(result, len(request.Checks))[1:]+`]}`)
}

// asked returns the requests since the last call. It returns nil if b is nil.
func (b *Backend) asked() *Asked {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	asked := &Asked{Requests: b.requests, Checks: b.checks, Time: quantiles(b.times)}
	b.requests, b.checks = 0, 0
	b.times.Reset()
	return asked
}

func (t *table) asked(a *Asked) {
	if a != nil {
		t.row("  checks", "%d in %d requests", a.Checks, a.Requests)
		t.quantiles("  time of the backend", a.Time)
	}
}
