package gateway_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/buildinfo"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/hub"
)

func TestStatus(t *testing.T) {
	cluster, use := newCluster()
	cluster.refusals = []gateway.Refusal{{Reason: "bad_key"}}
	s := serve(t, use).ready()
	s.member("ann").join("r")
	s.member("bob").join("r")
	cem := s.member("cem")
	cem.join("r")
	cem.join("q")
	s.member("dan").settle()
	s.member("dan").settle()
	for i := range 5 { // so that all numbers differ
		s.Hub().ApplyRemote(9, hub.Delta{Op: hub.OpJoin, Channel: fmt.Sprint("c", i), Member: fmt.Sprint("m", i%3)})
	}
	code, body := s.get("/status")
	require.Equal(t, http.StatusOK, code)
	var got gateway.Status
	require.NoError(t, json.Unmarshal([]byte(body), &got))
	require.Len(t, got.Boot, 16)
	require.WithinDuration(t, time.Now(), got.StartedAt, patience)
	require.Equal(t, "Even", got.Rebalance.Policy)
	got.Boot, got.StartedAt, got.Figures, got.Rebalance = "", time.Time{}, nil, drain.RebalanceStatus{}
	require.Equal(t, gateway.Status{
		Node: "gw-0", Version: buildinfo.Version(), Cluster: "default", Ready: true, Phase: "serving",
		Drain:       gateway.DrainStatus{Phase: "serving", Connections: 5},
		Connections: 5, MaxConnections: 20_000, AcceptPerSecond: 1000,
		Channels: 7, LocalChannels: 2, Members: 6, PresenceEntries: 9, LocalEntries: 4,
		Peers: []gateway.PeerStatus{{Node: "gw-1", LinkedOut: true}}, Refusals: cluster.refusals,
		Dependencies: []overview.Dependency{{Name: "auth.allowedOrigins", Optional: true}},
	}, got)
	for name, n := range map[string]int{
		"connections": 5, "joined_connections": 3, "channels": 7, "local_channels": 2, "members": 6,
		"presence_entries": 9, "local_presence_entries": 4,
	} {
		s.metric(fmt.Sprintf("starling_%s %d", name, n))
	}
	shown := view[overview.Overview](t, s, "/ui/api/overview").Gateways[0]
	require.Equal(t, []int{5, 7, 2, 6}, []int{shown.Connections, shown.Channels, shown.LocalChannels, shown.Members})
	require.Equal(t, 5, cluster.host.Load().Connections)
}

func TestMetrics(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	p := s.member("ann")
	p.join("r")
	p.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m","payload":1}}`)
	p.expect("reply")
	p.say(`{`)
	p.expect("error")
	for _, line := range []string{
		`starling_connections_accepted_total 1`, `starling_headroom 19999`, `starling_drain_connections 0`,
		`starling_ready 1`, `starling_draining 0`, `starling_accept_spare 1000`, `starling_accept_waiting 0`,
		`starling_requests_total{type="join"} 1`, `starling_requests_total{type="publish"} 1`,
		`starling_errors_total{code="bad_request"} 1`, `starling_bad_frames_total 1`,
		`starling_publish_seconds_count 1`, `starling_join_seconds_count 1`,
		`starling_limit{limit="capacity.messageBytes"} 65536`,
	} {
		s.metric(line)
	}
	_, text := s.get("/metrics")
	for _, name := range []string{
		"starling_build_info", "go_goroutines", "starling_fanout_", "starling_dedupe_", "starling_received_bytes_total",
	} {
		require.Contains(t, text, name)
	}
}
