package gateway

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/edge/drain/rebalance"
)

// peersOnly is a cluster that only has a status.
type peersOnly struct {
	Cluster
	peers []PeerStatus
}

func (c peersOnly) Status() ClusterStatus { return ClusterStatus{Peers: c.peers} }

func gatewayWithPeers(peers ...PeerStatus) *Gateway {
	g := &Gateway{cfg: Config{Settings: settings.Default()}, cluster: peersOnly{peers: peers}}
	g.ready.draining = func() bool { return false }
	g.ready.reached.Store(true)
	return g
}

// Which peers take this gateway's clients, and which ones rebalancing considers.
func TestPeersThatTakeClients(t *testing.T) {
	accepting := drain.Peer{Takes: true, MayTake: true, PerSecond: 4, Room: 3}
	soon := drain.Peer{MayTake: true, PerSecond: 4, Room: 3}
	full := drain.Peer{PerSecond: 4, Room: 3}
	balanced := rebalance.Gateway{ID: "b", Connections: 1, Shed: 2, Room: 3, PerSecond: 4, Serves: true}
	unready := balanced
	unready.Serves = false
	for name, tc := range map[string]struct {
		edit  func(*PeerStatus)
		drain drain.Peer
		other *rebalance.Gateway // nil if rebalancing ignores it
	}{
		"live":            {func(*PeerStatus) {}, accepting, &balanced},
		"behind":          {func(p *PeerStatus) { p.InStep = false }, accepting, &unready},
		"no link from it": {func(p *PeerStatus) { p.LinkedIn = false }, accepting, &unready},
		"no link to it":   {func(p *PeerStatus) { p.LinkedOut = false }, soon, &unready},
		"not linked yet":  {func(p *PeerStatus) { p.LinkedIn, p.LinkedOut = false, false }, soon, &unready},
		"unheard":         {func(p *PeerStatus) { p.State = "orphaned" }, accepting, &unready},
		"about to leave": {
			func(p *PeerStatus) { p.State, p.LinkedIn = "leaving", false }, drain.Peer{Takes: true, PerSecond: 4, Room: 3}, &unready,
		},
		"lost":    {func(p *PeerStatus) { p.State, p.LinkedOut = "orphaned", false }, soon, &unready},
		"leaving": {func(p *PeerStatus) { p.State, p.LinkedOut = "leaving", false }, full, &unready},
		"dead, with its members": {
			func(p *PeerStatus) { p.State, p.LinkedIn, p.LinkedOut, p.Entries = "dead", false, false, 1 }, full, &unready,
		},
		"left": {func(p *PeerStatus) { p.State, p.LinkedIn, p.LinkedOut = "leaving", false, false }, full, nil},
		"dead": {func(p *PeerStatus) { p.State, p.LinkedIn, p.LinkedOut = "dead", false, false }, full, nil},
		"draining": {
			func(p *PeerStatus) { p.Draining = true }, drain.Peer{Drains: true, PerSecond: 4, Room: 3}, &unready,
		},
		"draining, no link to it": {func(p *PeerStatus) { p.Draining, p.LinkedOut = true, false }, full, &unready},
		"drained": {
			func(p *PeerStatus) { p.Draining, p.Load = true, &Load{Headroom: 3, AcceptPerSecond: 4} }, full,
			&rebalance.Gateway{ID: "b", Room: 3, PerSecond: 4},
		},
		"not ready": {
			func(p *PeerStatus) { p.Load = &Load{Headroom: 3} },
			drain.Peer{Takes: true, MayTake: true, Room: 3},
			&rebalance.Gateway{ID: "b", Room: 3},
		},
		"load unknown": {
			func(p *PeerStatus) { p.Load = nil },
			drain.Peer{Takes: true, MayTake: true, PerSecond: 1000, Room: 20_000},
			&rebalance.Gateway{ID: "b"},
		},
	} {
		peer := PeerStatus{
			Boot: "b", State: "live", InStep: true, LinkedIn: true, LinkedOut: true,
			Load: &Load{Connections: 1, Shed: 2, Headroom: 3, AcceptPerSecond: 4},
		}
		tc.edit(&peer)
		g := gatewayWithPeers(peer)
		require.Equal(t, []drain.Peer{tc.drain}, drainPeers{g}.Peers(), name)
		ready, others := g.rebalanceOthers()
		require.True(t, ready)
		if tc.other == nil {
			require.Empty(t, others, name)
		} else {
			require.Equal(t, []rebalance.Gateway{*tc.other}, others, name)
		}
	}
}
