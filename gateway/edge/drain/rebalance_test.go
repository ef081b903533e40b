package drain

import (
	"bytes"
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// A fakeClient moves to the other gateway when asked, or returns to this one.
type fakeClient struct {
	gateways *twoGateways
	moves    Moves

	// The last request to move.
	reason         string
	after, overlap time.Duration
}

func (c *fakeClient) Moves() *Moves                       { return &c.moves }
func (c *fakeClient) End(protocol.CloseCode, string) bool { return true }
func (c *fakeClient) IsClosing() bool                     { return c.gateways.closing.Load() }

func (c *fakeClient) Move(reason string, after, overlap time.Duration) {
	c.reason, c.after, c.overlap = reason, after, overlap
	c.moves.Settle(c.gateways.clock())
	if !c.gateways.sticky {
		c.gateways.mu.Lock()
		defer c.gateways.mu.Unlock()
		delete(c.gateways.clients, c)
		c.gateways.other++
	}
}

// twoGateways has the clients of this gateway, and the number of clients of another one.
type twoGateways struct {
	began   time.Time
	sticky  bool        // clients return to the same gateway
	closing atomic.Bool // this gateway is closing all clients

	mu      sync.Mutex
	clients map[*fakeClient]bool
	other   int
}

func (g *twoGateways) clock() int64 { return time.Since(g.began).Milliseconds() }

func (g *twoGateways) Len() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.clients)
}

func (g *twoGateways) Open() int { return g.Len() }

func (g *twoGateways) Each(fn func(Client)) {
	g.mu.Lock()
	var list []*fakeClient
	for c := range g.clients {
		list = append(list, c)
	}
	g.mu.Unlock()
	for _, c := range list {
		fn(c)
	}
}

func (g *twoGateways) others() (ready bool, others []rebalance.Gateway) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return true, []rebalance.Gateway{{ID: "b", Serves: true, PerSecond: 1000, Room: 1000, Connections: g.other}}
}

// withRebalancer runs a test with 200 clients here and none at the other gateway.
func withRebalancer(t *testing.T, sticky bool, fn func(t *testing.T, r *Rebalancer, log *bytes.Buffer)) {
	synctest.Test(t, func(t *testing.T) {
		g := &twoGateways{began: time.Now().Add(-time.Hour), sticky: sticky, clients: make(map[*fakeClient]bool)}
		for range 200 {
			g.clients[&fakeClient{gateways: g}] = true
		}
		var log bytes.Buffer
		r := NewRebalancer(RebalanceOptions{
			Clients: g, Others: g.others, Clock: g.clock, Logger: slog.New(slog.NewTextHandler(&log, nil)),
			Registerer: prometheus.NewRegistry(), IsHeld: func() bool { return false },
		})
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { r.Run(ctx) })
		defer running.Wait()
		defer cancel()
		fn(t, r, &log)
	})
}

func counted(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	reg := prometheus.NewRegistry()
	reg.MustRegister(c)
	all, err := reg.Gather()
	require.NoError(t, err)
	require.Regexp(t, `^starling_[a-z_]+_total: [A-Z].+\.$`, all[0].GetName()+": "+all[0].GetHelp())
	return all[0].GetMetric()[0].GetCounter().GetValue()
}

func TestRebalancerEvensOut(t *testing.T) {
	withRebalancer(t, false, func(t *testing.T, r *Rebalancer, log *bytes.Buffer) {
		begin := time.Now()
		require.Equal(t, RebalanceStatus{
			Policy: "Even", State: "resting", Reason: "this gateway has just started", Since: &begin,
		}, r.Status())
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Zero(t, r.Status().Asked)
		require.Equal(t, "resting", r.Status().State)
		time.Sleep(20 * time.Second)
		synctest.Wait()
		status := r.Status()
		require.Equal(t, "shedding", status.State)
		require.Positive(t, status.Asked)
		require.Equal(t, 61*time.Second, status.Since.Sub(begin))
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		status = r.Status()
		require.Equal(t, "even", status.State)
		require.Equal(t, []int{100, 0}, []int{status.Asked, status.Excess})
		require.InDelta(t, 100, counted(t, r.asked), 0)
		require.Equal(t, 1, bytes.Count(log.Bytes(), []byte("msg=rebalancing ")))
		require.Equal(t, 1, bytes.Count(log.Bytes(), []byte(`"rebalancing complete" asked=100`)))
	})
}

// Clients that have just connected stay for ten minutes, and closing ones cannot be moved.
func TestRebalancerWaitsForMovableClients(t *testing.T) {
	for _, closing := range []bool{false, true} {
		withRebalancer(t, false, func(t *testing.T, r *Rebalancer, _ *bytes.Buffer) {
			g := r.opts.Clients.(*twoGateways)
			g.closing.Store(closing)
			g.Each(func(c Client) { c.Moves().Settle(g.clock()) })
			require.Zero(t, r.view().Leaving, "new clients are not on their way out")
			time.Sleep(rebalance.Rest - time.Second)
			synctest.Wait()
			require.Zero(t, r.Status().Asked)
			require.Contains(t, r.Status().Reason, "recently")
			time.Sleep(10 * time.Second)
			synctest.Wait()
			require.Equal(t, closing, r.Status().Asked == 0)
			require.Equal(t, closing, strings.Contains(r.Status().Reason, "recently"))
		})
	}
}

func TestRebalancerStopsOnce(t *testing.T) {
	withRebalancer(t, true, func(t *testing.T, r *Rebalancer, log *bytes.Buffer) {
		time.Sleep(65 * time.Second)
		synctest.Wait()
		require.Positive(t, r.view().Leaving, "some were just asked to move")
		time.Sleep(time.Hour)
		synctest.Wait()
		status := r.Status()
		require.Equal(t, "stopped", status.State)
		require.Zero(t, r.view().Leaving, "they have ignored the request")
		require.Equal(t, 200, r.ask(1000), "all can be asked again")
		require.Contains(t, status.Reason, "clients return to the same gateways")
		require.Equal(t, 100, status.Excess)
		require.InDelta(t, 1, counted(t, r.stops), 0)
		require.Equal(t, 1, bytes.Count(log.Bytes(), []byte("level=WARN")))
	})
}

func TestWithoutRebalancing(t *testing.T) {
	require.Equal(t, RebalanceStatus{Policy: "Off"}, (*Rebalancer)(nil).Status())
}

func TestRebalancerOnlyAsksSettledClients(t *testing.T) {
	withRebalancer(t, false, func(t *testing.T, r *Rebalancer, _ *bytes.Buffer) {
		g := r.opts.Clients.(*twoGateways)
		clients := slices.Collect(maps.Keys(g.clients))
		for _, c := range clients[5:] {
			c.moves.Settle(g.clock())
		}
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		require.Equal(t, 5, r.Status().Asked)
		for _, c := range clients[:5] {
			require.Equal(t, []any{"rebalance", 2 * time.Second}, []any{c.reason, c.overlap})
			require.LessOrEqual(t, c.after, time.Second)
		}
		require.Positive(t, clients[0].after+clients[1].after, "the delays are random")
	})
}

func TestRebalancerOfAnEvenClusterLogsNothing(t *testing.T) {
	withRebalancer(t, false, func(t *testing.T, r *Rebalancer, log *bytes.Buffer) {
		g := r.opts.Clients.(*twoGateways)
		g.mu.Lock()
		g.other = 200
		g.mu.Unlock()
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		require.Equal(t, "even", r.Status().State)
		require.Empty(t, log.String())
	})
}

func TestRebalanceTuning(t *testing.T) {
	for every, want := range map[time.Duration]time.Duration{
		0: time.Second, time.Millisecond: time.Millisecond, time.Hour: time.Second,
	} {
		r := NewRebalancer(RebalanceOptions{Tuning: RebalanceTuning{Rest: time.Minute, Every: every}})
		require.Equal(t, RebalanceTuning{Rest: time.Minute, Every: want}, r.opts.Tuning)
	}
}
