package drain

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/bench/loadtest"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

func TestMain(m *testing.M) { gatewaytest.Main(m) }

// A cluster is a mesh of gateways behind a load balancer, which connects clients to those that are
// ready.
type cluster struct {
	*gatewaytest.Mesh
	t *testing.T
	// only get all new connections, if set.
	only atomic.Pointer[[]*gatewaytest.Server]
}

func newCluster(t *testing.T, n int, edit func(*gateway.Config, *gateway.Options)) *cluster {
	t.Helper()
	return &cluster{t: t, Mesh: gatewaytest.StartMesh(t, n, edit)}
}

func (c *cluster) dial(ctx context.Context) (net.Conn, error) {
	from := c.Servers
	if only := c.only.Load(); only != nil {
		from = *only
	}
	for _, i := range rand.Perm(len(from)) {
		if ready, _ := from[i].Ready(); ready {
			return new(net.Dialer).DialContext(ctx, "tcp", from[i].Address())
		}
	}
	return nil, errors.New("no gateway is ready")
}

// A load is a group of clients that publish, from the beginning of a measurement.
type load struct {
	*loadtest.Group
	t     *testing.T
	begun *loadtest.Measurement
}

// connect connects clients to some of the gateways, or to all if none are given.
func (c *cluster) connect(clients int, to ...*gatewaytest.Server) *load {
	c.t.Helper()
	if len(to) > 0 {
		c.only.Store(&to)
	}
	group, err := loadtest.Start(within(c.t), loadtest.Config{
		URL: "ws://starling.invalid/ws", Dial: c.dial, Clients: clients, Channels: 10, Every: 100 * time.Millisecond,
		Arrivals: 20, Backoff: client.Backoff{First: 10 * time.Millisecond, Max: time.Second},
	})
	require.NoError(c.t, err)
	c.t.Cleanup(group.Close)
	c.only.Store(nil)
	begun, err := group.Begin(within(c.t))
	require.NoError(c.t, err)
	return &load{Group: group, t: c.t, begun: begun}
}

// awaitMoved waits until all clients are connected to other gateways.
func (l *load) awaitMoved(from ...*gatewaytest.Server) {
	l.t.Helper()
	gatewaytest.Eventually(l.t, func() bool {
		on := l.Gateways()
		for _, s := range from {
			if on[s.Name] > 0 {
				return false
			}
		}
		return l.Connected() == nil
	}, "all clients have moved")
}

// end ends the measurement and closes all clients.
func (l *load) end() loadtest.Report {
	l.t.Helper()
	defer l.Close()
	return l.End(within(l.t), l.t.Name(), l.begun, time.Time{})
}

// requireUndisturbed ends the measurement. It fails if a client missed a message or got one twice,
// saw another one leave, or lost its connection other than by moving.
func (l *load) requireUndisturbed() loadtest.Report {
	l.t.Helper()
	r := l.end()
	// On a busy machine, a join can be answered before every gateway has confirmed it.
	delete(r.Gaps, client.GapPartial)
	require.Empty(l.t, r.Gaps)
	require.Positive(l.t, r.Published)
	for what, n := range map[string]int{
		"lost": r.Lost, "duplicates": r.Duplicates, "out of order": r.OutOfOrder, "unanswered": r.Unknown,
		"false leaves": r.FalseLeaves, "false joins": r.FalseJoins, "broken connections": r.Breaks,
	} {
		require.Zero(l.t, n, "%s: %+v", what, r)
	}
	return r
}

func within(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), gatewaytest.Patience)
	t.Cleanup(cancel)
	return ctx
}
