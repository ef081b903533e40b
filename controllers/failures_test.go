package controllers

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

// busy returns a frozen cluster in which a reconcile has every kind of work to do.
func busy(t *testing.T) *fakeAPI {
	t.Helper()
	f := running(t, `ingress: {host: a}, httpRoute: {parentRefs: [{name: a}]}, pod: {labels: {a: b}}`)
	edit(f, "chat", func(c *v1alpha1.RealtimeCluster) {
		c.Spec.Ingress, c.Annotations = nil, map[string]string{v1alpha1.AnnotationReplicas: "1"}
	})
	for _, name := range []string{"a", "c"} {
		edit(f, name, func(p *corev1.Pod) { p.Annotations[resources.AnnotationDeletionCost] = resources.LowestCost })
	}
	edit(f, "c", func(p *corev1.Pod) { p.Spec.NodeName, p.Status = "node", corev1.PodStatus{Phase: corev1.PodPending} })
	require.NoError(t, f.Delete(t.Context(), read[corev1.Secret](f, "chat-gateway-mesh-key")))
	f.readings["b"], f.readings["a"].Peers = nil, nil
	f.poll()
	f.frozen, f.events.Events = true, nil
	return f
}

// calls reconciles, and returns the calls to the API server.
func (f *fakeAPI) calls() (all []string) {
	f.hook = func(call string) error {
		all = append(all, call)
		return nil
	}
	f.settle()
	return all
}

// failCall makes only the call with this index fail.
func (f *fakeAPI) failCall(index int, err error) {
	f.hook = func(string) error {
		if index--; index == -1 {
			return err
		}
		return nil
	}
}

func TestEveryFailedCallIsRetried(t *testing.T) {
	f := busy(t)
	calls := f.calls()
	require.Subset(t, calls, []string{
		"patch RealtimeCluster", "patch Pod", "status Pod", "create Secret", "delete Ingress", "get EventList",
	})
	require.Equal(t, map[string]bool{ReasonGatewayLost: true, ReasonRouteNotAccepted: true, ReasonMissingSecret: true},
		f.r.Metrics.clusters[client.ObjectKeyFromObject(f.cluster())].faults)
	for i, call := range calls {
		f.failCall(i, io.EOF)
		_, err := f.reconcile()
		require.ErrorIs(t, err, io.EOF, "%d: %s", i, call)
		require.NotEmpty(t, f.r.Metrics.clusters)
	}

	f.failCall(slices.Index(calls, "apply HTTPRoute"), errors.New("timeouts: field not declared in schema"))
	f.settle() // with an old Gateway API

	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Autoscaling = &v1alpha1.AutoscalingSpec{} })
	for i := range 3 {
		f.failCall(i, io.EOF)
		require.ErrorIs(t, (&pollLoop{reconciler: f.r}).pollAll(t.Context()), io.EOF)
	}
}

func TestConcurrentChangesAreNoErrors(t *testing.T) {
	f := busy(t)
	gone := apierrors.NewNotFound(schema.GroupResource{}, "")
	changed := apierrors.NewConflict(schema.GroupResource{}, "", nil)
	uninstalled := &meta.NoKindMatchError{}
	f.refused = map[string]error{"patch Pod": gone, "status Pod": gone, "delete Ingress": gone, "apply HTTPRoute": gone}
	require.Equal(t, stuckAfter, f.settle())
	f.refused = map[string]error{
		"patch Pod": changed, "status Pod": changed, "patch RealtimeCluster": changed,
		"get HTTPRoute": uninstalled, "apply HTTPRoute": uninstalled,
	}
	f.frozen = false
	require.Equal(t, staleWait, f.settle())
	require.Equal(t, new(noRequest), f.cluster().Status.RequestedReplicas, "the request is still to be followed")

	f.refused = map[string]error{"apply Service": gone}
	_, err := f.reconcile()
	require.ErrorIs(t, err, gone, "this kind is not optional")
}

func TestRejectedObjectsAreFaults(t *testing.T) {
	for _, err := range []error{
		apierrors.NewForbidden(schema.GroupResource{}, "", nil), apierrors.NewInvalid(schema.GroupKind{}, "", nil),
	} {
		fault, _ := errors.AsType[faultError](applyError(resources.Desired{}, err))
		require.Equal(t, ReasonApplyRefused, fault.Reason)
	}
}

func TestPausedAndTerminatingObjectsAreNotWritten(t *testing.T) {
	f := busy(t)
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.ReconcilePolicy = v1alpha1.ReconcilePaused })
	isRead := func(call string) bool { return strings.HasPrefix(call, "get ") }
	require.Equal(t, []string{"patch Pod", "patch Pod", "status RealtimeCluster"}, slices.DeleteFunc(f.calls(), isRead),
		"only the labels for the budget")

	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.ReconcilePolicy, s.Pod.Labels = "", nil })
	f.terminate(read[corev1.Pod](f, "b"))
	f.terminate(read[networkingv1.Ingress](f, "chat-gateway"))
	require.NotRegexp(t, "status Pod|delete Ingress|get ServiceList", f.calls())

	f.terminate(f.cluster())
	require.Equal(t, []string{"get RealtimeCluster"}, f.calls())
	require.Empty(t, f.r.Metrics.clusters)
}
