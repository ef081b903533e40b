package controllers

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

func TestSettledReplicas(t *testing.T) {
	const none = -1 // also of requestedReplicas
	tests := map[string]struct {
		spec, current int32
		// annotation is what a Helm release requests.
		annotation string
		// before is status.requestedReplicas.
		before int32
		// on is set with autoscaling, was if the status still has its last decision.
		on, was bool
		want    int32
	}{
		"new cluster":             {spec: none, current: none, before: none, want: 2},
		"new release":             {spec: none, current: none, annotation: "4", before: none, want: 4},
		"invalid annotation":      {spec: none, current: none, annotation: "-4", before: none, want: 2},
		"too large an annotation": {spec: 3, current: 3, annotation: "101", before: none, want: 3},
		"release requests none":   {spec: 3, current: 3, annotation: "0", before: none, want: 0},
		"release requests most":   {spec: 3, current: 3, annotation: "100", before: none, want: 100},
		"autoscaled release":      {spec: 3, current: 5, annotation: "4", before: 3, on: true, want: 3},
		"restored release":        {spec: none, current: none, annotation: "4", before: 4, want: 4},
		"set":                     {spec: 3, current: 5, before: none, want: 3},
		"zero":                    {spec: 0, current: 5, before: none, want: 0},
		"removed":                 {spec: none, current: 5, before: none, want: 5},
		"autoscaled":              {spec: 3, current: 5, before: 3, on: true, was: true, want: 3},
		"new autoscaled cluster":  {spec: none, current: none, before: none, on: true, want: 2},
		"autoscaling removed":     {spec: 2, current: 5, before: 2, was: true, want: 5},
		"both removed":            {spec: none, current: 5, before: 2, was: true, want: 5},
		"autoscaling replaced":    {spec: 3, current: 5, before: 2, was: true, want: 3},
		"... and no Deployment":   {spec: 2, current: none, before: 2, was: true, want: 6},
		"release unchanged":       {spec: 5, current: 5, annotation: "2", before: 2, want: 5},
		"release changed":         {spec: 5, current: 5, annotation: "3", before: 2, want: 3},
		"release requests again":  {spec: 5, current: 5, annotation: "3", before: none, want: 3},
		"release no longer does":  {spec: 5, current: 5, before: 3, want: 5},
		"release lost the field":  {spec: none, current: 5, annotation: "2", before: 2, want: 5},
		"release ends autoscaling": {
			spec: 2, current: 5, annotation: "2", before: 2, was: true, want: 5,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			c := &v1alpha1.RealtimeCluster{}
			pointer := func(n int32) *int32 {
				if n == none {
					return nil
				}
				return &n
			}
			c.Spec.Replicas = pointer(tt.spec)
			c.Annotations = map[string]string{v1alpha1.AnnotationReplicas: tt.annotation}
			c.Status.RequestedReplicas = &tt.before
			if tt.on {
				c.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{}
			}
			if tt.was {
				c.Status.Autoscaling = &v1alpha1.AutoscalingStatus{DesiredReplicas: new(int32(6))}
			}
			require.Equal(t, tt.want, settledReplicas(c, pointer(tt.current)))

			// A cluster from before status.requestedReplicas never shrinks.
			c.Status.RequestedReplicas = nil
			if tt.spec != none && tt.current != none {
				require.GreaterOrEqual(t, settledReplicas(c, pointer(tt.current)), min(tt.spec, tt.current))
			}
		})
	}
}

func TestRemovedReplicasAreRestoredWithoutOwningThem(t *testing.T) {
	f := running(t, "")
	c := f.cluster()
	c.Spec.Replicas, c.ManagedFields = nil, []metav1.ManagedFieldsEntry{{Manager: "helm"}, {Manager: replicasOwner}}
	s := f.r.newScope(c)
	s.seen.deployment, f.frozen = f.deployment(), true
	f.failCall(1, io.EOF)
	require.ErrorIs(t, f.r.settleReplicas(t.Context(), s), io.EOF)
	require.NoError(t, f.r.settleReplicas(t.Context(), s))
	require.Equal(t, new(int32(3)), s.stored.Spec.Replicas)
	require.Equal(t, []metav1.ManagedFieldsEntry{{Manager: "helm"}}, s.stored.ManagedFields)
	require.Equal(t, new(noRequest), s.seen.requested)
}
