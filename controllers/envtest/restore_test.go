//go:build envtest

package envtest

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
)

// restore creates the objects of a cluster in a namespace, as a backup tool does.
func restore(t *testing.T, ns string, objects []client.Object) {
	t.Helper()
	for _, saved := range objects {
		o := saved.DeepCopyObject().(client.Object)
		o.SetNamespace(ns)
		o.SetUID("")
		o.SetResourceVersion("")
		o.SetOwnerReferences(nil)
		o.SetManagedFields(nil)
		if service, ok := o.(*corev1.Service); ok && service.Spec.ClusterIP != corev1.ClusterIPNone {
			service.Spec.ClusterIP, service.Spec.ClusterIPs = "", nil
		}
		require.NoError(t, api.Create(t.Context(), o))
	}
}

func TestARestoredNamespaceIsManagedAgain(t *testing.T) {
	const spec = `{auth: {type: Anonymous}, pod: {nodeSelector: {pool: chat}}}`
	original := create(t, namespace(t), "chat", spec)
	saved, ns := awaitOwned(t, original.Namespace, "chat"), namespace(t)
	restore(t, ns, saved)
	restored := deployment(t, parse(t, ns, "chat", spec))
	cluster := create(t, ns, "chat", spec)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionFalse, controllers.ReasonAsExpected)
	await(t, func() error {
		for i, o := range awaitOwned(t, ns, "chat") {
			if secret, ok := o.(*corev1.Secret); ok {
				require.Equal(t, saved[i].(*corev1.Secret).Data, secret.Data, "running gateways have this key")
			} else if !metav1.IsControlledBy(o, cluster) {
				return fmt.Errorf("%T has no owner", o)
			}
		}
		return nil
	})
	d := deployment(t, cluster)
	require.Equal(t, restored.Spec.Template.Spec, d.Spec.Template.Spec)
	require.NotContains(t, fmt.Sprint(d.Spec.Template.Spec.Containers[0].Args), original.Namespace)

	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) { s.Pod.NodeSelector = nil })
	await(t, func() error {
		if len(deployment(t, cluster).Spec.Template.Spec.NodeSelector) > 0 {
			return errors.New("a field from the backup has stayed")
		}
		return nil
	})
}
