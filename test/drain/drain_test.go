package drain

import (
	"bytes"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/bench/loadtest"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// shutDown does what a gateway does after SIGTERM.
func shutDown(t *testing.T, all ...*gatewaytest.Server) {
	t.Helper()
	var group sync.WaitGroup
	for _, s := range all {
		group.Go(func() {
			if err := s.Drain(within(t), "shutdown"); err != nil {
				t.Errorf("draining %s: %v", s.Name, err)
			}
			s.Stop()
		})
	}
	group.Wait()
}

// Gateways shut down and new ones start while clients publish. Nobody may notice, and no gateway
// may log a warning.
func TestReplacedGatewaysAreInvisible(t *testing.T) {
	var warnings bytes.Buffer
	t.Cleanup(func() { require.Empty(t, warnings.String()) }) // runs after the last gateway has stopped
	handler := slog.NewJSONHandler(&warnings, &slog.HandlerOptions{Level: slog.LevelWarn})
	c := newCluster(t, 3, func(cfg *gateway.Config, opts *gateway.Options) {
		cfg.Drain.Window, opts.Logger = "6s", slog.New(handler).With("gateway", cfg.NodeName)
	})
	l := c.connect(60)
	for i := range 3 {
		c.Add(1)
		shutDown(t, c.Servers[i])
		l.awaitMoved(c.Servers[i])
	}
	require.GreaterOrEqual(t, l.requireUndisturbed().Moves, 60)
}

// While two gateways drain at the same time, the others accept their clients at their full rate,
// but not faster, and reject none.
func TestDrainsKeepAcceptRate(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 15 seconds")
	}
	t.Parallel()
	const clients, rate = 100, 10
	c := newCluster(t, 4, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.Drain.Window = "12s"
		if cfg.NodeName > "gw-1" {
			cfg.Capacity.AcceptPerSecond = new(rate)
		}
	})
	leaving := c.Servers[:2]
	l := c.connect(clients, leaving...)
	shutDown(t, leaving...)
	l.awaitMoved(leaving...)
	r := l.requireUndisturbed()
	require.Equal(t, clients, r.Moves)
	require.Zero(t, r.Refused)
	// One second's worth more, because a busy machine may count connections late.
	require.LessOrEqual(t, r.PeakPerGateway, 2*rate+1)
}

// The connections of a gateway break, and it stops. In channels with history, its clients miss
// nothing either.
func TestCrashWithHistory(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.History.Rules = []settings.HistoryRule{{Channels: []string{loadtest.HistoryPattern}}}
	})
	l := c.connect(60)
	crashed, others := c.Servers[0], c.Servers[1:]
	c.only.Store(&others)
	l.Cut(crashed.Name)
	crashed.Stop()
	l.awaitMoved(crashed)
	r := l.end()
	require.Positive(t, r.Recovered)
	require.Zero(t, r.Lost+r.Unrecovered+r.HistoryGaps+r.Repeated+r.FalseLeaves+r.FalseLeavesBroken, "%+v", r)
}

// quick are the settings for rebalancing within seconds instead of ten minutes.
var quick = drain.RebalanceTuning{
	Rest: 2 * time.Second, Every: 200 * time.Millisecond,
	Plan: rebalance.Options{Share: 1, Steady: 2 * time.Second, Lag: 3 * time.Second},
}

// Two of three gateways have all clients, and give a third of them to the other one. Nobody may
// notice.
func TestRebalanceIsInvisible(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 10 seconds")
	}
	t.Parallel()
	c := newCluster(t, 2, func(_ *gateway.Config, opts *gateway.Options) { opts.Rebalance = quick })
	const clients = 180
	l := c.connect(clients)
	c.Add(1)
	gatewaytest.Eventually(t, func() bool {
		for _, s := range c.Servers {
			if on := l.Gateways()[s.Name]; on < clients/3-30 || on > clients/3+30 {
				return false
			}
		}
		return true
	}, "all gateways have about the same number of clients")
	r := l.requireUndisturbed()
	require.GreaterOrEqual(t, r.Moves, clients/3-30)
	require.Less(t, r.Moves, clients, "clients move back and forth")
}
