//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/bench/loadtest"
)

// With these settings, a gateway can move all of its clients in time: 1000 <= 5 s × 100 per second
// × 2 other gateways. The other half of the window is for the last clients to connect and overlap.
const (
	clientCount     = 600
	channelCount    = 60
	publishEvery    = 500 * time.Millisecond
	acceptPerSecond = 100
	mostConnections = 1000
	windowSeconds   = 10
	nodeGrace       = 10 * time.Second
)

// scenarioTimeout is generous: the longest scenario takes two minutes on an idle machine, and has
// taken nine on a busy one.
const scenarioTimeout = 12 * time.Minute

// operations measures the effect of changes to a cluster on a group of clients.
type operations struct {
	*suite
	clients *loadtest.Group
	reports []loadtest.Report
	// restart is how long after the start of each scenario the operator is
	// restarted; never if negative.
	restart time.Duration
}

// A scenario is a change, and a check of its effects.
type scenario struct {
	name  string
	run   func(*testing.T) loadtest.Report
	check func(*testing.T, loadtest.Report)
	full  bool // only with E2E_FULL=1, because another scenario tests nearly the same
}

// TestOperations changes a cluster of three gateways under 600 clients that publish continuously.
// Each scenario continues with the cluster of the previous one. With E2E_FULL=1, all of them run
// four times, with the operator restarted at different times or not at all.
func TestOperations(t *testing.T) {
	o := &operations{suite: newSuite(t)}
	t.Cleanup(o.writeReports)
	o.setUp(t)
	restarts := []time.Duration{3 * time.Second}
	if os.Getenv("E2E_FULL") != "" {
		restarts = []time.Duration{-1, 0, 3 * time.Second, 15 * time.Second}
	}
	for _, o.restart = range restarts {
		if !o.all(t) {
			return
		}
	}
	o.tearDown(t)
}

func (o *operations) all(t *testing.T) bool {
	for _, s := range []scenario{
		{"rollback to the previous release", o.rollBack, o.requireNoEffect, false},
		{"upgrade from the previous release", o.upgradeUnderLoad, o.requireNoEffect, false},
		{"autoscaling, 3 to 6", o.scaleUp, o.requireNoEffect, false},
		{"reconnect storm", o.storm, o.requireAllRecovered, false},
		{"autoscaling, 6 to 3", o.scaleDown, o.requireNoEffect, false},
		{"kubectl delete pod", o.deletePod, o.requireNoEffect, true},
		{"kubectl drain", o.drainNode, o.requireNoEffect, false},
		{"SIGKILL of a gateway", o.killGateway, o.requireRecovery, false},
		{"loss of a node", o.loseNode, o.requireNoSilentLoss, true},
		{"disconnection of a node", o.cutNode, o.requireNoSilentLoss, false},
	} {
		if s.full && os.Getenv("E2E_FULL") == "" {
			continue
		}
		name := s.name
		if o.restart >= 0 {
			name += fmt.Sprintf(", operator restarted after %v", o.restart)
		}
		if !t.Run(name, func(t *testing.T) {
			t.Cleanup(func() {
				if t.Failed() {
					o.dump(t)
				}
			})
			o.begin(t, scenarioTimeout)
			r := s.run(t)
			o.reports = append(o.reports, r)
			t.Logf("%+v", r)
			s.check(t, r)
		}) {
			return false
		}
	}
	return true
}

func (o *operations) setUp(t *testing.T) {
	t.Helper()
	o.begin(t, scenarioTimeout)
	t.Cleanup(func() {
		if t.Failed() && o.clients == nil {
			o.dump(t)
		}
	})
	o.upgrade(t, o.previous)
	o.install(t)
	require.NoError(t, o.api.Create(t.Context(), &v1alpha1.RealtimeCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: clusterName},
		Spec: v1alpha1.RealtimeClusterSpec{
			Replicas: new(int32(3)),
			Settings: settings.Settings{
				Auth:     settings.Auth{Type: settings.Anonymous},
				History:  settings.History{Rules: []settings.HistoryRule{{Channels: []string{loadtest.HistoryPattern}}}},
				Capacity: settings.Capacity{Connections: new(mostConnections), AcceptPerSecond: new(acceptPerSecond)},
				Presence: settings.Presence{NodeGrace: settings.Milliseconds(nodeGrace)},
				Drain:    settings.Drain{Window: settings.Milliseconds(windowSeconds * time.Second), Close: "3s"},
			},
		},
	}))
	o.awaitSettled(t, 3)
	require.NoError(t, o.lookUp(t.Context()))
	ctx, cancel := context.WithDeadline(t.Context(), o.deadline)
	defer cancel()
	var err error
	o.clients, err = loadtest.Start(ctx, loadtest.Config{
		URL: "ws://" + *o.address.Load() + "/ws", Clients: clientCount, Channels: channelCount,
		Every: publishEvery, Arrivals: 50,
	})
	require.NoError(t, err)
	t.Cleanup(o.clients.Close)
	t.Logf("clients per gateway: %v", o.clients.Gateways())
}

func (o *operations) tearDown(t *testing.T) {
	t.Helper()
	o.begin(t, scenarioTimeout)
	o.clients.Close()
	o.remove(t)
	o.uninstall(t)
}

// under measures a change, with a restart of the operator, until the cluster has settled with this
// number of gateways. The change returns when it began.
func (o *operations) under(
	t *testing.T, name string, gateways int, change func(t *testing.T) time.Time,
) loadtest.Report {
	t.Helper()
	ctx, cancel := context.WithDeadline(t.Context(), o.deadline)
	defer cancel()
	mark, err := o.clients.Begin(ctx)
	require.NoError(t, err)
	stop := o.restartOperator(t)
	since := change(t)
	o.awaitSettled(t, gateways)
	o.await(t, "all clients are connected", func(context.Context) error { return o.clients.Connected() })
	o.await(t, "all clients see each other", func(context.Context) error { return o.clients.Complete() })
	stop()
	names := o.requirePodNames(t)
	o.await(t, "all clients are on running gateways", func(context.Context) error {
		for name, clients := range o.clients.Gateways() {
			if name != "" && !slices.Contains(names, name) {
				return fmt.Errorf("%d clients are on %s, but the gateways are %v", clients, name, names)
			}
		}
		return nil
	})
	return o.clients.End(ctx, name, mark, since)
}

// restartOperator deletes the operator's pods after the configured time. The returned function
// waits until the operator is running again.
func (o *operations) restartOperator(t *testing.T) (wait func()) {
	t.Helper()
	if o.restart < 0 {
		return func() {}
	}
	done := make(chan error, 1)
	ctx := t.Context()
	go func() {
		pause(ctx, o.restart)
		done <- o.deleteOperator(ctx)
	}()
	return func() {
		require.NoError(t, <-done)
		o.awaitOperators(t, 1)
	}
}

// busiest returns the gateway with the most clients.
func (o *operations) busiest() string {
	gateways := o.clients.Gateways()
	delete(gateways, "")
	names := slices.Sorted(maps.Keys(gateways))
	return slices.MaxFunc(names, func(a, b string) int { return gateways[a] - gateways[b] })
}
