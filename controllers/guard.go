package controllers

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

// decideHold passes what was observed to package hold, and its decision to the Deployment's input.
func decideHold(o *observation) {
	seen := hold.Observation{
		Now: o.now, Spec: &o.cluster.Spec, Template: resources.TemplateHash(o.input),
		Deployment: o.deployment, Revision: o.revision, Mesh: o.snapshot.Mesh,
	}
	for i := range o.pods {
		pod := &o.pods[i]
		g := hold.Gateway{
			Name: pod.Name, Revision: revisionOf(pod), HasSettings: !resources.Outdated(o.input, pod), IsNew: isNew(o, pod),
			Created: pod.CreationTimestamp.Time, AllowedOrigins: resources.AllowedOrigins(pod),
			Reading: gateways.ReadingOf(o.snapshot.Gateways, pod.Name), IsCounted: isCounted(pod),
		}
		if c := trueCondition(pod, corev1.PodReady); c != nil {
			g.IsReady, g.ReadySince = true, c.LastTransitionTime.Time
		}
		if pod.DeletionTimestamp == nil {
			seen.Gateways = append(seen.Gateways, g)
		}
	}
	o.hold = hold.Decide(&seen)
	o.input.HoldRollout, o.input.TryTemplate, o.input.HeldFor = o.hold.Holds, o.hold.TriesTemplate, o.hold.Causes
	o.input.HasWorking = len(o.hold.Counted) > 0
}

// isNew reports whether a pod has the wanted template.
func isNew(o *observation, pod *corev1.Pod) bool {
	return (o.revision == "" || revisionOf(pod) == o.revision) && !resources.Outdated(o.input, pod)
}

// revisionOf returns Kubernetes' hash of a pod's template.
func revisionOf(pod *corev1.Pod) string { return pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] }

// readRevision finds out which pods are new, if that matters. Their settings alone do not tell
// after `kubectl rollout restart`, or a change of spec.pod.
func (r *Reconciler) readRevision(ctx context.Context, s *scope) error {
	const revision = "deployment.kubernetes.io/revision"
	o, d := &s.seen, s.seen.deployment
	if d == nil || !hold.IsHeld(d) && (!hold.IsRolling(d) || !anyFailure(o.snapshot.Gateways)) {
		return nil
	}
	var list appsv1.ReplicaSetList
	err := r.Reader.List(ctx, &list, client.InNamespace(o.cluster.Namespace),
		client.MatchingLabels(resources.Selector(o.cluster.Name)))
	for i := range list.Items {
		set := &list.Items[i]
		if metav1.IsControlledBy(set, d) && set.Annotations[revision] == d.Annotations[revision] {
			o.revision = set.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
		}
	}
	return s.noteForbidden(wrap(err, "listing the ReplicaSets"))
}

// takeOutRetry is the time until a failed request to a gateway is sent again.
const takeOutRetry = 3 * time.Second

// takeOut drains the gateways that cannot serve their clients, and lets them return once they can.
// A drain makes a gateway unready, so it leaves the Service, and moves its clients to others.
func (r *Reconciler) takeOut(ctx context.Context, s *scope) error {
	if s.cluster.Spec.ReconcilePolicy == v1alpha1.ReconcilePaused {
		return nil // the leases end
	}
	for i := range s.seen.pods {
		pod := &s.seen.pods[i]
		reading, reason := gateways.ReadingOf(s.seen.snapshot.Gateways, pod.Name), s.seen.hold.Out[pod.Name]
		if reading == nil || pod.DeletionTimestamp != nil || reason == "" && !reading.IsTakenOut() {
			continue
		}
		s.requeue(gateways.TakeOutLease / 4)
		if err := r.setTakenOut(ctx, pod, reason); err != nil {
			log.FromContext(ctx).Error(err, "cannot change whether a gateway serves", "pod", pod.Name, "reason", reason)
			s.requeue(takeOutRetry)
		}
	}
	return nil
}

func (r *Reconciler) setTakenOut(ctx context.Context, pod *corev1.Pod, reason string) error {
	ref := resources.MeshKeyOf(pod)
	var secret corev1.Secret
	if err := r.Reader.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: ref.Name}, &secret); err != nil {
		return wrap(err, "reading Secret "+ref.Name)
	}
	keys, err := keyring.Parse(secret.Data[ref.Key])
	if err != nil {
		return fmt.Errorf("reading the mesh key in Secret %s: %w", ref.Name, err)
	}
	return r.TakeOut(ctx, pod.Status.PodIP, keys[0].AdminToken(), reason)
}
