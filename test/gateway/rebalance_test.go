package gateway_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
)

// serving returns a peer that has few clients and room for more.
func serving(node string, connections int) gateway.PeerStatus {
	return gateway.PeerStatus{
		Node: node, Boot: node, State: "live", InStep: true, LinkedIn: true, LinkedOut: true,
		Load: &gateway.Load{Connections: connections, Headroom: 1000, AcceptPerSecond: 1000},
	}
}

// rebalancing starts a gateway that rebalances quickly, with this many clients and an empty peer.
func rebalancing(t *testing.T, clients int, rest time.Duration) (*server, *fakeCluster, []*peer) {
	t.Helper()
	cluster, use := newCluster()
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		use(c, o)
		c.Drain.Deregister = "1h"
		o.Rebalance = drain.RebalanceTuning{
			Every: 10 * time.Millisecond, Rest: rest,
			Plan: rebalance.Options{Steady: 50 * time.Millisecond, Lag: 50 * time.Millisecond, Share: 1},
		}
	}).ready()
	var all []*peer
	for i := range clients {
		all = append(all, s.member(fmt.Sprintf("m%d", i)))
	}
	return s, cluster, all
}

func (s *server) awaitRebalance(state string) drain.RebalanceStatus {
	s.t.Helper()
	eventually(s.t, func() bool { return s.Status().Rebalance.State == state }, state)
	return s.Status().Rebalance
}

func TestRebalancingMovesExcessClients(t *testing.T) {
	t.Parallel()
	s, cluster, clients := rebalancing(t, 40, time.Millisecond)
	require.Equal(t, "Even", s.Status().Rebalance.Policy)
	asked := make(chan *peer, len(clients))
	for _, p := range clients {
		go func() {
			for {
				var f frame
				if err := p.ReadJSON(&f); err != nil {
					return
				}
				if f.Type == "reconnect" {
					if !strings.Contains(string(f.Payload), `"reason":"rebalance"`) {
						t.Errorf("the payload is %s", f.Payload)
					}
					asked <- p
					return
				}
			}
		}()
	}
	cluster.setPeers(serving("gw-1", 0))
	eventually(t, func() bool { return len(asked) >= 20 }, "half of the clients are asked")
	cluster.setPeers(serving("gw-1", 20)) // before the clients leave, so that none is missing
	status := s.awaitRebalance("even")
	for range 20 {
		require.NoError(t, (<-asked).Close())
	}
	require.Equal(t, 20, status.Asked)
	s.metric(`starling_connections 20`)
	s.metric(`starling_rebalance_asked_total 20`)
	s.metric(`starling_rebalance_stopped 0`)
	require.Equal(t, 20, cluster.host.Load().Shed, "peers must be notified")
	require.Empty(t, asked)
}

func TestRebalancingStopsAskingClientsThatStay(t *testing.T) {
	t.Parallel()
	s, cluster, _ := rebalancing(t, 80, time.Millisecond)
	cluster.setPeers(serving("gw-1", 0), serving("gw-2", 0), serving("gw-3", 90))
	status := s.awaitRebalance("shedding")
	require.Positive(t, status.Excess)
	// It asks the 37 above the mean, which count as leaving for 30 seconds.
	eventually(t, func() bool { return s.Status().Rebalance.Asked == 37 }, "asked")
	s.metric(`starling_rebalance_excess 37`)
}

func TestMovesThatDoNotHelpStopRebalancing(t *testing.T) {
	s, cluster, _ := rebalancing(t, 80, time.Millisecond)
	// Another gateway moves clients, but they return to it.
	other := serving("gw-1", 80)
	cluster.setPeers(other, serving("gw-2", 0))
	s.awaitRebalance("shedding")
	eventually(t, func() bool {
		shed := *other.Load
		shed.Shed += 10
		other.Load = &shed
		cluster.setPeers(other, serving("gw-2", 0))
		return s.Status().Rebalance.State == "stopped"
	}, "stopped")
	require.Contains(t, s.Status().Rebalance.Reason, "clients return to the same gateways")
	s.metric(`starling_rebalance_stopped 1`)
	s.metric(`starling_rebalance_stops_total 1`)
}

func TestRecentClientsAreNotMoved(t *testing.T) {
	s, cluster, _ := rebalancing(t, 40, time.Hour)
	cluster.setPeers(serving("gw-1", 0))
	status := s.awaitRebalance("shedding")
	require.Contains(t, status.Reason, "recently")
	require.Zero(t, s.Status().Rebalance.Asked)
}

func TestRebalancingRests(t *testing.T) {
	t.Parallel()
	s, cluster, _ := rebalancing(t, 40, time.Hour)
	cluster.setPeers(serving("gw-1", 0))
	s.awaitRebalance("shedding")
	behind := serving("gw-1", 0)
	behind.InStep = false
	cluster.setPeers(behind)
	s.awaitRebalance("resting")
	cluster.setPeers(serving("gw-1", 0))
	s.awaitRebalance("shedding")
	s.StartDrain(gateway.DrainRequest{})
	require.Contains(t, s.awaitRebalance("resting").Reason, "draining")
}

func TestRebalancingRestsWhileARolloutIsHeld(t *testing.T) {
	t.Parallel()
	s, cluster, _ := rebalancing(t, 40, time.Millisecond)
	poll := func(query string) {
		response, err := s.Admin.Client().Get(s.Admin.URL + "/status" + query)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
	}
	poll("?probe&held")
	poll("") // somebody else
	other := serving("gw-1", 0)
	eventually(t, func() bool { return s.Status().Rebalance.Reason == "a rollout is held" }, "it rests")
	cluster.setPeers(other)
	require.Zero(t, cluster.host.Load().AcceptPerSecond, "this stops gateways of earlier releases")
	other.Draining = true
	cluster.setPeers(other)
	require.Positive(t, cluster.host.Load().AcceptPerSecond, "a drain must go on")
	require.Zero(t, s.Status().Moving)

	cluster.setPeers(serving("gw-1", 0))
	poll("?probe")
	require.Positive(t, cluster.host.Load().AcceptPerSecond)
	eventually(t, func() bool { return s.Status().Moving == 20 }, "half of the clients are asked, and count as moving")
}

func TestRebalancingPolicies(t *testing.T) {
	for _, policy := range []string{"Even", "Off"} {
		withFakeClock(t, func(t *testing.T) {
			g := embedded(t, set("rebalance.policy="+policy))
			time.Sleep(time.Minute) // without other gateways
			require.Equal(t, policy, g.Status().Rebalance.Policy)
		})
	}
}
