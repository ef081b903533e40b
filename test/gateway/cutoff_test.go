package gateway_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/store/history"
)

// A deafHistory can be told that a gateway is silent, although their link works.
type deafHistory struct {
	*history.History
	byName sync.Map
}

func (h *deafHistory) LinkChanged(g *roster.Gateway, e replica.Event) {
	h.byName.Store(g.Node, g)
	h.History.LinkChanged(g, e)
}

func (h *deafHistory) stopHearing(name string) {
	g, _ := h.byName.Load(name)
	h.History.LinkChanged(g.(*roster.Gateway), replica.Silent)
}

// withDeaf wraps each gateway's history, and adds it to a list.
func withDeaf(histories *[]*deafHistory) func(*gateway.Config, *gateway.Options) {
	return func(_ *gateway.Config, opts *gateway.Options) {
		opts.NewCluster = func(host gateway.ClusterHost) (gateway.Cluster, error) {
			for i, state := range host.States {
				if h, ok := state.(*history.History); ok {
					deaf := &deafHistory{History: h}
					host.States[i], *histories = deaf, append(*histories, deaf)
				}
			}
			return newPatientMesh(host)
		}
	}
}

// The other side of a split may have messages that the table has lost.
func TestAnInboxIsRefusedRightAfterAFailoverDuringASplit(t *testing.T) {
	t.Parallel()
	var histories []*deafHistory
	r := startRooms(t, 2, withDeaf(&histories))
	r.add("chat:1", "ann")
	r.post("chat:1", "ben", "hi")
	ann := r.connect(0, "ann")
	histories[0].stopHearing("gw-1")
	require.Len(t, ann.inbox(`{}`).lines(), 1)

	isRefused := func() bool {
		answer := ann.request("inbox", "").reply()
		return strings.Contains(string(answer.Payload), "the inbox cannot be read")
	}
	eventually(t, func() bool {
		r.db.SQL("DELETE FROM starling.progress")
		return isRefused()
	}, "the gateway refuses to read the table")
	require.Equal(t, []string{`chat:1 1 ben "hi"`}, ann.inbox(`{}`).lines(), "retries succeed")
}

// No supervisor restarts an embedded gateway. Its clients must not stay where no messages arrive.
func TestAnEmbeddedGatewayThatWasCutOffMovesItsClientsAndAsksForARestart(t *testing.T) {
	t.Parallel()
	var histories []*deafHistory
	gws := serveCluster(t, 3, func(cfg *gateway.Config, opts *gateway.Options) {
		keepHistory(cfg, opts)
		cfg.Drain.Window, cfg.Drain.Close = "6s", "1m"
		withDeaf(&histories)(cfg, opts)
	})
	health := func(s *server) [2]int {
		status, _ := s.get("/healthz")
		response, err := s.client.Client().Get(s.client.URL + "/healthz")
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return [2]int{status, response.StatusCode}
	}
	healthy := [2]int{http.StatusOK, http.StatusOK}
	failed := [2]int{http.StatusServiceUnavailable, http.StatusServiceUnavailable}
	ann := gws[2].member("ann")
	ann.join("chat:1")

	histories[0].stopHearing("gw-2")
	histories[1].stopHearing("gw-2")
	ann.await("reconnect")
	isReady, _ := gws[2].Ready()
	require.False(t, isReady)
	require.Equal(t, healthy, health(gws[2]), "a restart now would disconnect the client")

	require.NoError(t, ann.Close())
	eventually(t, func() bool { return health(gws[2]) == failed }, "the health checks fail")
	require.Equal(t, healthy, health(gws[0]))
}
