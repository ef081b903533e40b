//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/bench/loadtest"
	"github.com/starling-realtime/starling/controllers"
)

// storm breaks all connections of each gateway in turn, which spreads the clients over all
// gateways.
func (o *operations) storm(t *testing.T) loadtest.Report {
	restarts := o.restarts(t)
	r := o.under(t, "reconnect storm", len(o.requirePodNames(t)), func(t *testing.T) time.Time {
		now := time.Now()
		for name := range o.clients.Gateways() {
			t.Logf("%d clients of %s lost their connection at once", o.clients.Cut(name), name)
			o.await(t, "all clients are connected", func(context.Context) error { return o.clients.Connected() })
			o.await(t, "all clients see each other", func(context.Context) error { return o.clients.Complete() })
		}
		return now
	})
	require.Equal(t, restarts, o.restarts(t), "a gateway was restarted")
	require.Positive(t, r.Recovered)
	t.Logf("clients per gateway: %v", o.clients.Gateways())
	return r
}

// restarts returns the total number of container restarts.
func (o *operations) restarts(t *testing.T) int32 {
	t.Helper()
	pods, err := o.pods(t.Context())
	require.NoError(t, err)
	var n int32
	for _, pod := range pods {
		for _, c := range pod.Status.ContainerStatuses {
			n += c.RestartCount
		}
	}
	return n
}

// vanishing is how many clients of a killed gateway do not reconnect.
const vanishing = 5

// killGateway kills a gateway like the kernel does when it is out of memory.
func (o *operations) killGateway(t *testing.T) loadtest.Report {
	victim := o.busiest()
	t.Logf("%v on %s will not reconnect", o.clients.Vanish(victim, vanishing), victim)
	pods, err := o.pods(t.Context())
	require.NoError(t, err)
	for _, pod := range pods {
		if pod.Name == victim {
			return o.under(t, "SIGKILL of a gateway", 3, func(t *testing.T) time.Time {
				o.kill(t, &pod)
				o.awaitDepartures(t)
				return time.Time{} // use the time at which the first connection broke
			})
		}
	}
	t.Fatalf("pod %s does not exist", victim)
	return loadtest.Report{}
}

// loseNode powers off a node, and powers it on again when all clients have moved.
func (o *operations) loseNode(t *testing.T) loadtest.Report {
	return o.lose(t, "loss of a node", "stop", "start")
}

// cutNode does the same with the network of a node, whose gateway returns with its old state.
func (o *operations) cutNode(t *testing.T) loadtest.Report {
	return o.lose(t, "disconnection of a node", "cut", "heal")
}

func (o *operations) lose(t *testing.T, name, lose, restore string) loadtest.Report {
	t.Helper()
	node := o.otherNode(t)
	// Without the operator, clients would have to wait until Kubernetes notices the loss.
	defer func(restart time.Duration) { o.restart = restart }(o.restart)
	o.restart = -1
	return o.under(t, name, 3, func(t *testing.T) time.Time {
		pods, err := o.pods(t.Context())
		require.NoError(t, err)
		lost := map[string]bool{}
		for _, pod := range pods {
			lost[pod.Name] = pod.Spec.NodeName == node
		}
		o.onNode(t, lose, node)
		now := time.Now()
		o.await(t, "no client is on a gateway of "+node, func(context.Context) error {
			for name, n := range o.clients.Gateways() {
				if lost[name] {
					return fmt.Errorf("%d clients are on %s", n, name)
				}
			}
			return o.clients.Connected()
		})
		took := time.Since(now)
		t.Logf("all clients had moved %v after the loss of %s", took.Round(100*time.Millisecond), node)
		// The goal is 10 s on an idle machine. Kubernetes alone takes more than 40 s.
		require.Less(t, took, 30*time.Second, "time until all clients had moved")
		rtc, err := o.cluster(t.Context())
		require.NoError(t, err)
		degraded := meta.FindStatusCondition(rtc.Status.Conditions, v1alpha1.ConditionDegraded)
		require.Equal(t, controllers.ReasonGatewayLost, degraded.Reason, degraded.Message)
		o.onNode(t, restore, node)
		return now
	})
}

// spreadAgain replaces gateways that share a node, as they can after a scale-down or a drain. If
// two of three were lost at once, their clients would wait for the accept rate of the third.
func (o *operations) spreadAgain(t *testing.T) {
	t.Helper()
	pods, err := o.pods(t.Context())
	require.NoError(t, err)
	used := map[string]bool{}
	for _, pod := range pods {
		if used[pod.Spec.NodeName] {
			require.NoError(t, o.api.Delete(t.Context(), &pod))
			o.awaitGone(t, pod.Name)
			o.awaitSettled(t, len(pods))
		}
		used[pod.Spec.NodeName] = true
	}
	o.requireSpread(t)
}

// awaitDepartures waits until no client sees a vanished member any more.
func (o *operations) awaitDepartures(t *testing.T) {
	t.Helper()
	o.await(t, "vanished members have left", func(context.Context) error { return o.clients.Complete() })
}
