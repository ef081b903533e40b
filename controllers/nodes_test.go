package controllers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

func TestTheBudgetSelectsWorkingGatewaysOnceThereAreSome(t *testing.T) {
	f := running(t, withStorage)
	selector := func() map[string]string {
		return read[policyv1.PodDisruptionBudget](f, "chat-gateway").Spec.Selector.MatchLabels
	}
	require.NotContains(t, selector(), resources.LabelWorking)
	f.reports(database("", 0), "a", "b")
	f.reports(database("wrong password", 0), "c")
	f.poll()
	f.settle()
	require.Contains(t, selector(), resources.LabelWorking)
	for pod, want := range map[string]bool{"a": true, "b": true, "c": false} {
		require.Equal(t, want, isCounted(read[corev1.Pod](f, pod)), pod)
	}
}

// strand adds a pod that began to terminate an hour ago.
func (f *fakeAPI) strand(name string) {
	f.t.Helper()
	pod := read[corev1.Pod](f, "a")
	pod.Name, pod.UID, pod.ResourceVersion, pod.Spec.NodeName, pod.Status.PodIP = name, "", "", "dead", name
	require.NoError(f.t, f.Create(f.t.Context(), pod))
	f.terminate(pod)
	f.now = read[corev1.Pod](f, name).DeletionTimestamp.Add(time.Hour)
	edit(f, "chat-gateway", func(d *appsv1.Deployment) { d.Status.TerminatingReplicas = new(int32(1)) })
	f.poll()
}

func TestADeadNodeBlocksNeitherRolloutsNorScaling(t *testing.T) {
	f := running(t, "")
	f.strand("lost")
	f.settle()
	state, _ := f.condition(v1alpha1.ConditionRolledOut)
	require.Equal(t, "True/RolledOut", state)
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(2)) })
	f.settle()
	f.settle()
	require.EqualValues(t, 2, *f.deployment().Spec.Replicas)
}

func TestAStopWaitsForADeadNode(t *testing.T) {
	f := running(t, "autoscaling: {minReplicas: 3, maxReplicas: 5, targetConnections: 100}")
	f.strand("lost")
	f.settle()
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Stopped = true })
	for i, name := range []string{"b", "c", "a"} {
		f.settle()
		f.settle()
		require.EqualValues(t, 2-i, *f.deployment().Spec.Replicas)
		state, _ := f.condition(v1alpha1.ConditionStopped)
		require.Equal(t, "False/Stopping", state)
		require.NoError(t, f.Delete(t.Context(), read[corev1.Pod](f, name)))
		edit(f, "chat-gateway", func(d *appsv1.Deployment) {
			d.Status.Replicas, d.Status.UpdatedReplicas, d.Status.ObservedGeneration = int32(2-i), int32(2-i), d.Generation
		})
	}
	f.settle()
	for _, kind := range []string{v1alpha1.ConditionStopped, v1alpha1.ConditionRolledOut} {
		state, message := f.condition(kind)
		require.Contains(t, state, "False/")
		require.Contains(t, message, "kubectl delete pod --force --namespace web lost")
	}

	lost := read[corev1.Pod](f, "lost")
	lost.Finalizers = nil
	require.NoError(t, f.Update(t.Context(), lost))
	f.settle()
	state, _ := f.condition(v1alpha1.ConditionStopped)
	require.Equal(t, "True/Stopped", state)

	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Stopped, s.Autoscaling, s.Replicas = false, nil, nil })
	f.settle()
	require.EqualValues(t, 3, *f.deployment().Spec.Replicas, "the cluster keeps the size from before the stop")
	require.Nil(t, meta.FindStatusCondition(f.cluster().Status.Conditions, v1alpha1.ConditionStopped))
}

func TestScalingDownKeepsTheLastGatewayOfAZone(t *testing.T) {
	f := running(t, "")
	slice := &discoveryv1.EndpointSlice{
		Namespace: "web", Name: "mesh", Labels: map[string]string{discoveryv1.LabelServiceName: "chat-gateway-mesh"},
	}
	for pod, zone := range map[string]string{"a": "west", "b": "east", "c": "west"} {
		slice.Endpoints = append(slice.Endpoints,
			discoveryv1.Endpoint{TargetRef: &corev1.ObjectReference{Name: pod}, Zone: &zone})
	}
	require.NoError(t, f.Create(t.Context(), slice))
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(2)) })
	f.settle()
	require.Contains(t, read[corev1.Pod](f, "c").Annotations, resources.AnnotationDeletionCost, "b has fewer clients")
}
