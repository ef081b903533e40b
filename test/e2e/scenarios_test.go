//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/bench/loadtest"
)

// rollBack returns to the previous release, with which setUp began.
func (o *operations) rollBack(t *testing.T) loadtest.Report {
	return o.replace(t, "rollback to the previous release", o.previous, o.followRollback)
}

func (o *operations) upgradeUnderLoad(t *testing.T) loadtest.Report {
	return o.replace(t, "upgrade from the previous release", o.chart, o.followUpgrade)
}

// replace measures a change to the release of a chart, which replaces the operator and all
// gateways.
func (o *operations) replace(t *testing.T, name, chart string, change func(*testing.T)) loadtest.Report {
	t.Helper()
	old := o.requirePodNames(t)
	version := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(chart), release+"-"), ".tgz")
	return o.under(t, name, 3, func(t *testing.T) time.Time {
		now := time.Now()
		change(t)
		o.awaitRolled(t, old, o.repository+":v"+version)
		return now
	})
}

// scaleUp halves the target number of connections per gateway.
func (o *operations) scaleUp(t *testing.T) loadtest.Report {
	return o.under(t, "autoscaling, 3 to 6", 6, func(t *testing.T) time.Time {
		return o.target(t, clientCount/6)
	})
}

func (o *operations) scaleDown(t *testing.T) loadtest.Report {
	return o.under(t, "autoscaling, 6 to 3", 3, func(t *testing.T) time.Time {
		return o.target(t, clientCount/3)
	})
}

func (o *operations) target(t *testing.T, connections int32) time.Time {
	t.Helper()
	o.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) {
		spec.Autoscaling = &v1alpha1.AutoscalingSpec{
			MinReplicas: new(int32(3)), MaxReplicas: new(int32(6)), TargetConnections: new(connections),
			ScaleDown: v1alpha1.ScaleDownSpec{Stabilization: "5s"},
		}
	})
	return time.Now()
}

func (o *operations) deletePod(t *testing.T) loadtest.Report {
	victim := o.busiest()
	return o.under(t, "kubectl delete pod", 3, func(t *testing.T) time.Time {
		now := time.Now()
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: victim}}
		require.NoError(t, o.api.Delete(t.Context(), pod))
		o.awaitGone(t, victim)
		return now
	})
}

// drainNode runs `kubectl drain`.
func (o *operations) drainNode(t *testing.T) loadtest.Report {
	node := o.otherNode(t)
	r := o.under(t, "kubectl drain of a node", 3, func(t *testing.T) time.Time {
		now := time.Now()
		o.kubectl(t, "drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=4m")
		return now
	})
	o.kubectl(t, "uncordon", node)
	return r
}

// otherNode gives each gateway its own node, and returns one that runs neither the control plane
// nor the operator.
func (o *operations) otherNode(t *testing.T) string {
	t.Helper()
	if o.kube == "" {
		t.Skip("only nodes of the test's own cluster are changed")
	}
	o.spreadAgain(t)
	var operators corev1.PodList
	require.NoError(t, o.api.List(t.Context(), &operators, client.InNamespace(operatorNamespace)))
	used := []string{"node-1"}
	for _, pod := range operators.Items {
		used = append(used, pod.Spec.NodeName)
	}
	pods, err := o.pods(t.Context())
	require.NoError(t, err)
	for _, pod := range pods {
		if !slices.Contains(used, pod.Spec.NodeName) {
			return pod.Spec.NodeName
		}
	}
	t.Fatalf("all gateways are on %v: KUBE_NODES must be at least 3", used)
	return ""
}

func (s *suite) awaitGone(t *testing.T, pod string) {
	t.Helper()
	s.await(t, pod+" is gone", func(ctx context.Context) error {
		names, err := s.podNames(ctx)
		if slices.Contains(names, pod) {
			return fmt.Errorf("the pods are %v", names)
		}
		return err
	})
}
