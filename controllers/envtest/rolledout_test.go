//go:build envtest

package envtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
)

// CI pipelines use this command, from docs/kubernetes.md, to wait for the spec that they have just
// applied. It must wait even though the condition was True before.
func TestKubectlWaitsForTheRollout(t *testing.T) {
	cluster := create(t, namespace(t), "chat", minimal)
	p := newPool(t, cluster, "10.6.0")
	first, second := p.add(1), p.add(1)
	p.settle()
	awaitCondition(t, cluster, v1alpha1.ConditionRolledOut, metav1.ConditionTrue, controllers.ReasonRolledOut)
	require.NoError(t, kubectlWait(t, cluster, "10s"))

	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) { s.Pod.Image = "starling:v2" })
	require.ErrorContains(t, kubectlWait(t, cluster, "3s"), "timed out waiting for the condition")
	awaitCondition(t, cluster, v1alpha1.ConditionReady, metav1.ConditionTrue, controllers.ReasonServing)

	done := make(chan error, 1)
	go func() { done <- kubectlWait(t, cluster, patience.String()) }()
	p.revision = "2"
	p.add(0)
	p.add(0)
	p.status(2)
	awaitCondition(t, cluster, v1alpha1.ConditionRolledOut, metav1.ConditionFalse, controllers.ReasonRollingOut)
	p.end(first)
	p.remove(first)
	p.end(second)
	p.remove(second)
	require.NoError(t, <-done)
	await(t, func() error {
		// Creating the cluster counts as the first rollout.
		started := countEvents(t, cluster, controllers.ReasonRolloutStarted)
		complete := countEvents(t, cluster, controllers.ReasonRolloutComplete)
		if started != 2 || complete != 2 {
			return fmt.Errorf("%d rollouts started and %d completed, want 2 and 2", started, complete)
		}
		return nil
	})
}

func kubectlWait(t *testing.T, cluster *v1alpha1.RealtimeCluster, timeout string) error {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl"),
		"--kubeconfig", kubeconfig, "--namespace", cluster.Namespace,
		"wait", "--for=condition=RolledOut", "realtimecluster/"+cluster.Name, "--timeout="+timeout)
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, output)
	}
	return nil
}

// A HorizontalPodAutoscaler lowers spec.replicas through the scale
// subresource, which must always work.
func TestScaleSubresourceAcceptsShortDrains(t *testing.T) {
	cluster := create(t, namespace(t), "chat",
		`{replicas: 3, capacity: {connections: 60000}, auth: {type: Anonymous}}`)
	for _, replicas := range []int32{2, 1, 0} {
		scale := &autoscalingv1.Scale{Spec: autoscalingv1.ScaleSpec{Replicas: replicas}}
		require.NoError(t, api.SubResource("scale").Update(t.Context(), cluster, client.WithSubResourceBody(scale)))
	}
	await(t, func() error {
		if countEvents(t, cluster, controllers.ReasonShortDrain) == 0 {
			return fmt.Errorf("no event %s", controllers.ReasonShortDrain)
		}
		return nil
	})
}

func TestImagesAndSecretsAreRestricted(t *testing.T) {
	cluster := create(t, namespace(t), "chat", `{pod: {image: "evil:v1"}, auth: {type: Anonymous}}`)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonNotAllowed,
		"spec.pod.image: evil:v1 is not allowed by the operator's --allowed-images")
	awaitCondition(t, cluster, v1alpha1.ConditionRolledOut, metav1.ConditionFalse, controllers.ReasonNotAllowed)
	awaitCondition(t, cluster, v1alpha1.ConditionReady, metav1.ConditionFalse, controllers.ReasonNotDeployed)
	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) { s.Pod.Image = "" })
	awaitOwned(t, cluster.Namespace, cluster.Name)

	// A running cluster stays as it is.
	before := deployment(t, cluster)
	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) {
		s.Auth.APIKeysSecretRef = &settings.SecretKeyReference{Name: "database", Key: "password"}
	})
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonNotAllowed)
	require.Equal(t, before.Generation, deployment(t, cluster).Generation)
}
