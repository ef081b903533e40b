package bench

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"runtime"
	"time"

	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// A Server is the system to measure.
type Server struct {
	// Name and Version identify the server in the report.
	Name, Version string
	// Dialect is the protocol of the clients.
	Dialect string
	// Addresses are the servers' WebSocket addresses: one per gateway, or one for all.
	Addresses []string
	// PIDs are the server's processes, in the order of Addresses. Without them, the report has no
	// CPU and memory usage.
	PIDs []int
	// DatabasePID is the main process of the server's database, to measure its CPU. Optional.
	DatabasePID int
	// Prepare creates what the connections of a plan need, and may change the plan. Optional.
	Prepare func(ctx context.Context, plan *load.Plan) error
	// Admin contains the gateways' admin addresses (host:port) for [Scenario].AfterGC. Optional.
	Admin []string
	// Restart stops all servers, starts them again and returns their new PIDs: see [Scenario].Cold.
	Restart func(ctx context.Context) (pids []int, err error)
	// Backend answers the server's checks. Optional.
	Backend *Backend
	// TokenKey signs the members' tokens, as in [load.Plan]. If it is empty, members are anonymous.
	TokenKey []byte
	// APIKey is for scenarios that use the HTTP API.
	APIKey string
}

// Options configure [Run].
type Options struct {
	Scenario Scenario
	Server   Server
	// Loader is the command that runs [load.Serve].
	Loader []string
	// Loaders is the number of load generators.
	Loaders int
	// WarmUp is the time before the measurement, and Duration the time of the measurement.
	WarmUp, Duration time.Duration
	// Progress receives progress messages. Optional.
	Progress func(string)
}

// DefaultLoaders returns a number of load generators that leaves half of the CPUs to the server.
func DefaultLoaders() int { return min(4, max(1, runtime.NumCPU()/2)) }

// longestRun is the maximum duration of a run.
const longestRun = time.Hour

func (o *Options) validate() error {
	switch {
	case len(o.Server.Addresses) == 0:
		return errors.New("no server address")
	case o.Loaders < 1:
		return fmt.Errorf("%d load generators: must be at least 1", o.Loaders)
	case o.WarmUp < 0 || o.Duration <= 0 || o.WarmUp+o.Duration > longestRun:
		return fmt.Errorf("warm-up and duration: must be more than 0s and at most %s together, not %s and %s",
			longestRun, o.WarmUp, o.Duration)
	}
	return nil
}

// plan returns the plan for the load generators.
func (o *Options) plan(s *Scenario) load.Plan {
	p := load.Plan{
		Dialect: o.Server.Dialect, Parts: o.Loaders, Streams: s.Streams, Channels: s.Channels, TokenKey: o.Server.TokenKey,
	}
	for _, g := range s.Groups {
		g.Group.Targets = g.Side.of(o.Server.Addresses)
		p.Groups = append(p.Groups, g.Group)
		if g.Toggles {
			p.Parts = 1
		}
	}
	p.Sources = sources(o.Server.Addresses, p.Connections())
	return p
}

// portsPerSource is the number of connections per source address. Linux has about 28,000 ports per
// address, and some are still closing.
const portsPerSource = 15_000

// sources returns additional loopback addresses to connect from if one does not have enough ports.
func sources(addresses []string, connections int) []string {
	if connections <= portsPerSource || runtime.GOOS != "linux" {
		return nil
	}
	for _, a := range addresses {
		if u, err := url.Parse(a); err != nil || u.Hostname() != "127.0.0.1" {
			return nil
		}
	}
	var list []string
	for i := range connections/portsPerSource + 1 {
		list = append(list, fmt.Sprintf("127.0.1.%d", i+1))
	}
	return list
}

func (o *Options) say(format string, args ...any) {
	if o.Progress != nil {
		o.Progress(fmt.Sprintf(format, args...))
	}
}

// pause sleeps for d or until ctx ends.
func pause(ctx context.Context, d time.Duration) error {
	if sleep.For(ctx, d) {
		return nil
	}
	return context.Cause(ctx)
}
