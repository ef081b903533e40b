package controllers

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// conditionLost marks pods that were removed from their Service because their gateway was lost.
const conditionLost corev1.PodConditionType = "realtime.starling.dev/Lost"

// markedLost reports whether a pod was removed from its Service, even if its
// kubelet has added it again.
func markedLost(pod *corev1.Pod) bool { return trueCondition(pod, conditionLost) != nil }

// markLost removes lost gateways from their Service by setting their pods' Ready condition to
// False. Kubernetes does the same, but only 40 to 50 s after a node has failed, and sends clients
// there until then. If the kubelet is alive, it sets the condition back within seconds;
// conditionLost keeps the operator from repeating the change.
func (r *Reconciler) markLost(ctx context.Context, s *scope) error {
	for i := range s.seen.pods {
		pod := &s.seen.pods[i]
		lost := slices.Contains(s.seen.snapshot.Lost, pod.Name) && pod.DeletionTimestamp == nil
		if lost {
			s.seen.faults = append(s.seen.faults, Fault{ReasonGatewayLost, fmt.Sprintf(
				"gateway %s on node %s does not respond, neither to the operator nor to other gateways",
				pod.Name, pod.Spec.NodeName)})
		}
		if lost == markedLost(pod) || s.cluster.Spec.ReconcilePolicy == v1alpha1.ReconcilePaused {
			continue
		}
		if err := r.patchLost(ctx, pod, lost); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reconciler) patchLost(ctx context.Context, pod *corev1.Pod, lost bool) error {
	set := func(kind corev1.PodConditionType, status corev1.ConditionStatus) map[string]any {
		return map[string]any{
			"type": kind, "status": status, "reason": ReasonGatewayLost, "message": "no other gateway can reach this one",
			"lastTransitionTime": metav1.NewTime(r.Now()),
		}
	}
	conditions := []any{set(conditionLost, corev1.ConditionTrue), set(corev1.PodReady, corev1.ConditionFalse)}
	if !lost {
		conditions = []any{map[string]any{"type": conditionLost, "$patch": "delete"}}
	}
	// An outdated pod from the cache must not repeat the change. The newer one causes a reconcile.
	patch := jsonPatch(types.StrategicMergePatchType, map[string]any{
		"metadata": map[string]any{"resourceVersion": pod.ResourceVersion},
		"status":   map[string]any{"conditions": conditions},
	})
	err := r.Client.Status().Patch(ctx, pod.DeepCopy(), patch, client.FieldOwner(FieldOwner))
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("marking pod %s as lost: %w", pod.Name, err)
	}
	return nil
}
