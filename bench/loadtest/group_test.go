package loadtest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// start starts a gateway and connects a group of clients to it.
func start(t *testing.T, cfg Config) *Group {
	t.Helper()
	server := gatewaytest.Start(t, func(config *gateway.Config, _ *gateway.Options) {
		config.History.Rules = []settings.HistoryRule{{Channels: []string{HistoryPattern}}}
		var err error
		config.Settings, err = config.Settings.Complete()
		require.NoError(t, err)
	})
	cfg.URL = server.Client.URL
	c, err := Start(within(t), cfg)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func within(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func TestUndisturbedClientsLoseNothing(t *testing.T) {
	c := start(t, Config{Clients: 20, Channels: 4, Every: 5 * time.Millisecond, Arrivals: 4})
	m, err := c.Begin(within(t))
	require.NoError(t, err)
	require.Eventually(t, func() bool { return c.members[0].outbox.len() > 50 }, time.Minute, 10*time.Millisecond)
	r := c.End(within(t), "undisturbed", m, m.at)
	require.Positive(t, r.Published)
	require.Equal(t, r.Published*4, r.Delivered, "each of the four others must receive every message")
	r.Published, r.Delivered, r.Seconds = 0, 0, 0
	require.Equal(t, Report{Scenario: "undisturbed", Clients: 20, Channels: 4, Gaps: map[client.GapCause]int{}}, r)
}

func TestCutConnections(t *testing.T) {
	c := start(t, Config{
		Clients: 10, Channels: 2, Every: 5 * time.Millisecond, Arrivals: 10,
		Backoff: client.Backoff{First: 10 * time.Millisecond},
	})
	m, err := c.Begin(within(t))
	require.NoError(t, err)
	gateways := c.Gateways()
	require.Len(t, gateways, 1)
	for name := range gateways {
		require.Equal(t, 10, c.Cut(name))
	}
	require.Eventually(t, func() bool {
		for _, p := range c.members {
			if p.client.Stats().Connects < 2 {
				return false
			}
		}
		return c.Connected() == nil
	}, time.Minute, 10*time.Millisecond)
	r := c.End(within(t), "cut", m, m.at)
	require.GreaterOrEqual(t, r.Breaks, 10)
	require.GreaterOrEqual(t, r.PeakPerSecond, 1)
	require.Positive(t, r.LongestOutage)
	require.Zero(t, r.Lost, "a gap event must report missed messages")
	require.Equal(t, 5, r.Recovered)
	require.Zero(t, r.Unrecovered+r.HistoryGaps+r.Repeated, "%+v", r)
	require.Zero(t, r.FalseLeaves+r.FalseLeavesBroken)
}
