package controllers

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
)

// autoscaled returns a settled cluster of three gateways with 60 clients.
func autoscaled(t *testing.T) *fakeAPI {
	t.Helper()
	f := running(t, `autoscaling: {minReplicas: 3, maxReplicas: 6, targetConnections: 20, tolerancePercent: 1}`)
	f.settle()
	return f
}

// replicasAfter changes what a gateway reports, and returns the Deployment's number of replicas.
func (f *fakeAPI) replicasAfter(change func(*gateways.Reading), pods ...string) int32 {
	f.t.Helper()
	for _, pod := range pods {
		r := *f.readings[pod]
		change(&r)
		f.readings[pod] = &r
	}
	f.poll()
	f.settle()
	return *f.deployment().Spec.Replicas
}

func TestAFullClusterGrows(t *testing.T) {
	full := func(r *gateways.Reading) { r.Connections, r.MaxConnections = 20, 20 }
	require.EqualValues(t, 4, autoscaled(t).replicasAfter(full, "a", "b", "c"))
}

func TestAMovingClientCountsOnce(t *testing.T) {
	for name, test := range map[string]struct {
		drain func(*gateways.Reading)
		want  int32
	}{
		"moving": {func(r *gateways.Reading) { r.Moving = 12 }, 3},
		"new clients": {
			func(r *gateways.Reading) { r.Moving, r.Drain = 2, &gateways.Drain{Phase: "moving"} }, 4,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := autoscaled(t)
			f.replicasAfter(test.drain, "a")
			require.Equal(t, test.want, f.replicasAfter(func(r *gateways.Reading) { r.Connections += 6 }, "b", "c"))
		})
	}
}

func TestGrowingIsNoFailure(t *testing.T) {
	f := autoscaled(t)
	readyWith := func(n int32) string {
		edit(f, "chat-gateway", func(d *appsv1.Deployment) { d.Status.Replicas, d.Status.ReadyReplicas = *d.Spec.Replicas, n })
		f.settle()
		state, _ := f.condition(v1alpha1.ConditionReady)
		return state
	}
	f.readings["a"] = &gateways.Reading{Ready: true, Connections: 70}
	f.poll()
	f.refused = map[string]error{"status RealtimeCluster": errors.New("the API server is away")}
	_, err := f.reconcile()
	require.Error(t, err)
	require.EqualValues(t, 5, *f.deployment().Spec.Replicas)
	f.refused = nil

	require.Equal(t, "True/Serving", readyWith(3))
	for kind, want := range map[string]string{
		v1alpha1.ConditionRolledOut: "False/", v1alpha1.ConditionReconciling: "True/", // Helm and Argo CD wait
	} {
		state, _ := f.condition(kind)
		require.Contains(t, state, want)
	}
	require.Equal(t, "False/TooFewReady", readyWith(2))
	require.Equal(t, "True/Serving", readyWith(4))
	f.now = f.now.Add(5*time.Minute - time.Second)
	require.Equal(t, "True/Serving", readyWith(4))
	require.Equal(t, time.Second, f.settle(), "nothing else may happen until then")
	f.now = f.now.Add(time.Second)
	require.Equal(t, "False/TooFewReady", readyWith(4))
	require.Equal(t, "True/Serving", readyWith(5))
	require.Nil(t, f.cluster().Status.Autoscaling.Growth)
	require.Equal(t, "False/TooFewReady", readyWith(4), "a crash")
}

func TestScalingByHandIsNotReadyUntilAllGatewaysAre(t *testing.T) {
	f := running(t, "")
	f.settle()
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(5)) })
	f.settle()
	state, _ := f.condition(v1alpha1.ConditionReady)
	require.Equal(t, "False/TooFewReady", state)
}
