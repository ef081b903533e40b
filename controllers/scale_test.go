package controllers

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/scaling"
)

// The gateway with the fewest connections is removed only if recent readings confirm it.
func TestStaleReadingsAreNotUsedForScaling(t *testing.T) {
	now := time.Unix(1000, 0)
	poller := gateways.NewPoller(func(context.Context, gateways.Target) (*gateways.Reading, error) {
		return &gateways.Reading{Connections: 7}, nil
	}, func() time.Time { return now })
	seen := observed(3, appsv1.DeploymentStatus{})
	seen.deployment.Spec.Replicas = new(int32(3))
	s := &scope{cluster: seen.cluster, seen: *seen}
	poller.Poll(t.Context(), client.ObjectKeyFromObject(s.cluster), []gateways.Target{{Pod: "a", Address: "192.0.2.1"}})
	pods := []corev1.Pod{{Name: "a"}}
	for age, want := range map[time.Duration]int{0: 7, scaling.MaxGap: 7, scaling.MaxGap + 1: -1} {
		r := &Reconciler{Poller: poller, Now: func() time.Time { return now.Add(age) }}
		require.Equal(t, want, r.scaleState(s, pods).Gateways[0].Connections, age)
	}
}

func TestPodsAsThePlannerSeesThem(t *testing.T) {
	f := running(t, "")
	pod, in := read[corev1.Pod](f, "a"), f.r.newScope(f.cluster()).seen.input
	pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = "r1"
	want := scaling.Gateway{Name: "a", Ready: true, Revision: "r1", Connections: -1}
	require.Equal(t, want, gatewayOf(in, pod, nil))
	in.DefaultImage, want.Outdated = "starling:v2", true
	require.Equal(t, want, gatewayOf(in, pod, nil))
}

// The clients of a crashed gateway are missing from the load, but will return.
func TestCrashedGatewayPreventsScalingDown(t *testing.T) {
	f := running(t, `autoscaling: {minReplicas: 3, maxReplicas: 5, targetConnections: 100}`)
	edit(f, "a", func(p *corev1.Pod) {
		p.Status.ContainerStatuses = []corev1.ContainerStatus{
			{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}},
		}
	})
	f.poll()
	f.settle()
	require.Equal(t, scaling.ReasonSilent, f.cluster().Status.Autoscaling.Reason)
}

func TestAPausedRolloutDoesNotCountAsRolling(t *testing.T) {
	r := &Reconciler{Poller: gateways.NewPoller(nil, time.Now), Now: time.Now}
	for _, held := range []bool{false, true} {
		seen := observed(3, appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 1})
		seen.deployment.Spec.Replicas, seen.deployment.Spec.Paused = new(int32(3)), held
		require.Equal(t, !held, r.scaleState(&scope{cluster: seen.cluster, seen: *seen}, nil).Rolling)
	}
}

func TestScaleDownWaitsForOtherChanges(t *testing.T) {
	f := running(t, "")
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(2)) })
	waits := func(updated, terminating int32) string {
		edit(f, "chat-gateway", func(d *appsv1.Deployment) {
			d.Status.UpdatedReplicas, d.Status.TerminatingReplicas = updated, &terminating
		})
		require.Equal(t, scaleWait, f.settle())
		_, message := f.condition(v1alpha1.ConditionProgressing)
		return message
	}
	require.Equal(t, "outdated gateways left: 1; scaling down to 2 after the rollout", waits(2, 0))
	require.Equal(t, "scaling from 3 to 2 gateways, one at a time", waits(3, 1))
	require.Equal(t, "scaling from 3 to 2 gateways", waits(3, 0))

	f.hook = func(call string) error {
		if call == "apply Deployment" { // after the step was planned
			f.terminate(read[corev1.Pod](f, "a"))
		}
		return nil
	}
	require.Equal(t, staleWait, f.settle())
	require.EqualValues(t, 3, *f.deployment().Spec.Replicas)
}

func TestScalingDownMakesRoomForARolloutThatHasNoQuota(t *testing.T) {
	f := running(t, "")
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(2)) })
	edit(f, "chat-gateway", func(d *appsv1.Deployment) {
		d.Status.UpdatedReplicas = 0
		d.Status.Conditions = []appsv1.DeploymentCondition{
			{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Message: "exceeded quota"},
		}
	})
	f.settle()
	require.EqualValues(t, 2, *f.deployment().Spec.Replicas)
}

func TestOnlyReadyGatewaysCountAsServing(t *testing.T) {
	f := running(t, "")
	f.readings["a"] = nil
	f.terminate(read[corev1.Pod](f, "b"))
	edit(f, "c", func(p *corev1.Pod) { p.Status.Conditions[0].Type = corev1.PodScheduled })
	f.poll()
	s := f.r.newScope(f.cluster())
	require.NoError(t, f.r.observe(t.Context(), s))
	require.EqualValues(t, 1, f.r.serving(s))
}

func TestFirstReplicasStayWithinTheLimits(t *testing.T) {
	limits := &v1alpha1.AutoscalingSpec{MinReplicas: new(int32(2)), MaxReplicas: new(int32(5))}
	for before, want := range map[*int32]int32{nil: 2, new(int32(1)): 2, new(int32(9)): 5} {
		var c v1alpha1.RealtimeCluster
		c.Status.Autoscaling = &v1alpha1.AutoscalingStatus{DesiredReplicas: before}
		require.Equal(t, want, firstReplicas(&c, limits))
	}
}
