//go:build envtest

package envtest

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
)

// halfWay returns a cluster of two gateways during a rollout, with one new gateway started.
func halfWay(t *testing.T, net string) (*v1alpha1.RealtimeCluster, *pool, *corev1.Pod) {
	t.Helper()
	cluster := create(t, namespace(t), "chat", minimal)
	p := newPool(t, cluster, net)
	p.add(1)
	p.add(1)
	p.settle()
	awaitCondition(t, cluster, v1alpha1.ConditionMeshConverged, metav1.ConditionTrue, gateways.ReasonConverged)
	roll(t, cluster, 9)
	p.revision = "2"
	fresh := p.add(0)
	p.status(1)
	return cluster, p, fresh
}

// roll changes the pod template and waits until the Deployment has it.
func roll(t *testing.T, cluster *v1alpha1.RealtimeCluster, ttl int) {
	t.Helper()
	before := deployment(t, cluster).Spec.Template
	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) { s.Typing.TTL = settings.Duration(fmt.Sprintf("%ds", ttl)) })
	await(t, func() error {
		after := deployment(t, cluster).Spec.Template
		if before.Annotations[resources.AnnotationConfigHash] == after.Annotations[resources.AnnotationConfigHash] {
			return fmt.Errorf("the template has not changed yet")
		}
		return nil
	})
}

func awaitPaused(t *testing.T, cluster *v1alpha1.RealtimeCluster, want bool) {
	t.Helper()
	await(t, func() error {
		d := deployment(t, cluster)
		if held := d.Annotations[resources.AnnotationHeld] != ""; d.Spec.Paused != want || held != want {
			return fmt.Errorf("paused is %t, held is %t, want %t", d.Spec.Paused, held, want)
		}
		return nil
	})
}

func TestRolloutIsHeldWhileTheMeshIsSplit(t *testing.T) {
	cluster, p, fresh := halfWay(t, "10.4.0")
	p.mesh(fresh.Name)
	awaitPaused(t, cluster, true)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonRolloutHeld,
		"is not connected to "+fresh.Name)
	awaitCondition(t, cluster, v1alpha1.ConditionProgressing, metav1.ConditionFalse, controllers.ReasonRolloutHeld)
	p.status(1) // the Deployment controller has seen the change
	p.mesh()
	awaitPaused(t, cluster, false)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionFalse, controllers.ReasonAsExpected)
	await(t, func() error {
		held := countEvents(t, cluster, controllers.ReasonRolloutHeld)
		resumed := countEvents(t, cluster, controllers.ReasonRolloutResumed)
		if held != 1 || resumed != 1 {
			return fmt.Errorf("%d events for held and %d for resumed, want 1 and 1", held, resumed)
		}
		return nil
	})
}

func TestHeldRolloutContinuesWithoutTheGuard(t *testing.T) {
	cluster, p, fresh := halfWay(t, "10.4.1")
	p.mesh(fresh.Name)
	awaitPaused(t, cluster, true)
	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) { s.Rollout.Guard = v1alpha1.GuardNone })
	awaitPaused(t, cluster, false)
}

func TestUnreadyGatewayStopsTheRollout(t *testing.T) {
	cluster, p, fresh := halfWay(t, "10.4.2")
	d := deployment(t, cluster)
	require.Zero(t, d.Spec.Strategy.RollingUpdate.MaxUnavailable.IntValue(),
		"an old gateway may terminate before a new one is ready")
	setStatus(t, fresh, func() { fresh.Status.Conditions[0].Status = corev1.ConditionFalse })
	p.status(1)
	d = deployment(t, cluster)
	setStatus(t, d, func() {
		d.Status.ReadyReplicas, d.Status.AvailableReplicas = 2, 2
		d.Status.Conditions = []appsv1.DeploymentCondition{
			{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionFalse, Reason: "ProgressDeadlineExceeded"},
		}
	})
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonRolloutStuck)
	awaitCondition(t, cluster, v1alpha1.ConditionReady, metav1.ConditionTrue, controllers.ReasonServing)
	awaitCondition(t, cluster, v1alpha1.ConditionProgressing, metav1.ConditionTrue, controllers.ReasonRollingOut)
}

func TestRolloutIsCompleteAfterTheLastGatewayTerminates(t *testing.T) {
	cluster, p, _ := halfWay(t, "10.4.3")
	first, second := p.pods[0], p.pods[1]
	p.end(first)
	p.remove(first)
	p.add(0)
	p.end(second)
	c := awaitCondition(t, cluster, v1alpha1.ConditionProgressing, metav1.ConditionTrue, controllers.ReasonTerminating)
	require.Equal(t, "terminating gateways: 1", c.Message)
	p.remove(second)
	awaitCondition(t, cluster, v1alpha1.ConditionProgressing, metav1.ConditionFalse, controllers.ReasonSettled)
}
