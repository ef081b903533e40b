package controllers

import (
	"context"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// replicasOwner is the operator's name in managed fields while it changes spec.replicas.
const replicasOwner = "starling-operator-replicas"

// maxReplicas is the maximum of spec.replicas.
const maxReplicas = 100

// noRequest is the value of status.requestedReplicas if nothing requests a number of gateways.
const noRequest int32 = -1

// requestedReplicas returns the number of gateways that is requested other than by spec.replicas,
// or noRequest. If autoscaled, spec.replicas is such a request too, for when autoscaling ends.
func requestedReplicas(c *v1alpha1.RealtimeCluster, autoscaled bool) int32 {
	n, err := strconv.ParseInt(c.Annotations[v1alpha1.AnnotationReplicas], 10, 32)
	switch {
	case err == nil && n >= 0 && n <= maxReplicas:
		return int32(n)
	case autoscaled && c.Spec.Replicas != nil:
		return *c.Spec.Replicas
	}
	return noRequest
}

// settledReplicas returns what spec.replicas should be. Usually, it stays as it is. Current is the
// Deployment's number of replicas, or nil if there is none. It is kept when spec.replicas or
// spec.autoscaling is removed, so that this does not shrink a busy cluster.
func settledReplicas(c *v1alpha1.RealtimeCluster, current *int32) int32 {
	n, auto, was := c.Spec.Replicas, c.Spec.Autoscaling != nil, c.Status.Autoscaling
	requested, before := requestedReplicas(c, auto || was != nil), c.Status.RequestedReplicas
	if !auto && (n == nil || was != nil) {
		if n = current; n == nil && was != nil {
			n = was.DesiredReplicas
		}
	}
	switch {
	case n == nil && requested == noRequest:
		return v1alpha1.DefaultReplicas
	case n == nil:
		return requested
	case auto, requested == noRequest, before != nil && *before == requested:
		return *n
	case before == nil:
		return max(*n, requested) // it is unknown whether the request is new
	}
	return requested
}

// settleReplicas updates spec.replicas if necessary.
func (r *Reconciler) settleReplicas(ctx context.Context, s *scope) error {
	var current *int32
	// The number of a stopped cluster is none to keep.
	wasStopped := meta.FindStatusCondition(s.stored.Status.Conditions, v1alpha1.ConditionStopped) != nil
	if s.seen.deployment != nil && !wasStopped {
		current = s.seen.deployment.Spec.Replicas
	}
	n, before := settledReplicas(s.stored, current), s.stored
	s.cluster.Spec.Replicas = &n
	if s.paused() {
		return nil
	}
	if old := before.Spec.Replicas; old == nil || *old != n {
		err := r.patchStored(ctx, s, func(c *v1alpha1.RealtimeCluster) { c.Spec.Replicas = &n })
		if err != nil || s.stored == before {
			return err
		}
		if before.Spec.Autoscaling == nil && before.Status.Autoscaling != nil {
			r.Recorder.Eventf(before, nil, corev1.EventTypeNormal, ReasonReplicasKept, "Reconcile",
				"spec.autoscaling was removed: keeping %d gateways until spec.replicas changes", n)
		}
	}
	// If the operator remained the field's owner, server-side apply of another number would fail.
	own := func(e metav1.ManagedFieldsEntry) bool { return e.Manager == replicasOwner }
	if slices.ContainsFunc(s.stored.ManagedFields, own) {
		err := r.patchStored(ctx, s, func(c *v1alpha1.RealtimeCluster) {
			c.ManagedFields = slices.DeleteFunc(c.ManagedFields, own)
		})
		if err != nil {
			return err
		}
	}
	s.seen.requested = new(requestedReplicas(s.cluster, s.cluster.Spec.Autoscaling != nil))
	return nil
}

// patchStored changes the cluster itself, or requests another reconcile if the cache was stale.
func (r *Reconciler) patchStored(ctx context.Context, s *scope, edit func(*v1alpha1.RealtimeCluster)) error {
	changed := s.stored.DeepCopy()
	edit(changed)
	err := r.Client.Patch(ctx, changed, client.MergeFromWithOptions(s.stored, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(replicasOwner))
	if apierrors.IsConflict(err) {
		s.requeue(staleWait)
		return nil
	}
	if err != nil {
		return wrap(err, "setting spec.replicas")
	}
	s.stored, s.cluster.Generation = changed, changed.Generation
	return nil
}
