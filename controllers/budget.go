package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/controllers/resources"
)

func isCounted(pod *corev1.Pod) bool { return pod.Labels[resources.LabelWorking] != "" }

// markWorking labels the gateways that the disruption budget counts. It also does that while the
// cluster is paused, or no node could be drained after the first.
func (r *Reconciler) markWorking(ctx context.Context, s *scope) error {
	for i := range s.seen.pods {
		pod := &s.seen.pods[i]
		counts := slices.Contains(s.seen.hold.Counted, pod.Name)
		if pod.DeletionTimestamp != nil || counts == isCounted(pod) {
			continue
		}
		var value any // null removes the label
		if counts {
			value = "true"
		}
		if err := r.patchPod(ctx, pod, "labels", resources.LabelWorking, value); err != nil {
			return err
		}
	}
	return nil
}

// patchPod sets one of a pod's "labels" or "annotations", unless the pod is gone.
func (r *Reconciler) patchPod(ctx context.Context, pod *corev1.Pod, field, key string, value any) error {
	patch := jsonPatch(types.MergePatchType, map[string]any{
		"metadata": map[string]any{"uid": pod.UID, field: map[string]any{key: value}},
	})
	err := r.Client.Patch(ctx, pod.DeepCopy(), patch, client.FieldOwner(FieldOwner))
	if apierrors.IsConflict(err) {
		return nil
	}
	return wrap(client.IgnoreNotFound(err), "marking pod "+pod.Name)
}
