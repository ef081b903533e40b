package controllers

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
)

// holdRollout reports whether to pause a rollout because the gateways are not all connected to each
// other, or because the new ones cannot use something that the old ones can. Template is the hash
// of the wanted pod template.
//
// The hash of a held template is stored in an annotation of the Deployment, so that a restarted
// operator knows who paused it. The hold ends when its causes are disproved, or when the previous
// template is wanted again. Any other template inherits the causes, unless no gateway is left to
// protect. A user's pause does not end a hold, which would forget its causes.
func holdRollout(o *observation, template string, now time.Time) bool {
	d, spec := o.deployment, &o.cluster.Spec
	if d == nil || spec.Rollout.Guard == v1alpha1.GuardNone {
		return false
	}
	mesh, all := o.snapshot.Mesh, causes(o)
	switch {
	case slices.ContainsFunc(all, cause.isOrigin):
		return true
	case held(d) && hasGoneBack(o):
		return false
	case held(d) && d.Annotations[resources.AnnotationHeld] != template:
		return len(all) > 0 && slices.ContainsFunc(o.pods, func(pod corev1.Pod) bool { return all[0].protects(&pod) })
	case held(d):
		return mesh.Status != metav1.ConditionTrue || regression(o) != ""
	}
	broken := mesh.Status == metav1.ConditionFalse &&
		(mesh.Reason == gateways.ReasonSplit || mesh.Reason == gateways.ReasonGhost)
	return spec.Rollout.Policy != v1alpha1.RolloutPaused && rolling(d) &&
		(broken && startsGateways(o, now) || regression(o) != "")
}

// hasGoneBack reports whether the gateways that a hold protects have the wanted template.
func hasGoneBack(o *observation) bool {
	stored := storedCauses(o.deployment)
	return len(stored) > 0 && slices.ContainsFunc(o.pods, func(pod corev1.Pod) bool {
		return stored[0].protects(&pod) && isNew(o, &pod)
	})
}

// triesTemplate reports whether a template has inherited a hold, and so needs a gateway with which
// to disprove its causes. A missing origin needs no gateway: the spec shows it.
func triesTemplate(o *observation, template string, all []cause) bool {
	d := o.deployment
	if !held(d) || len(all) == 0 || slices.ContainsFunc(all, cause.isOrigin) {
		return false
	}
	// Kubernetes would replace a protected gateway that does not count as available.
	const margin = 5 * time.Second
	available := o.now.Add(-margin - time.Duration(resources.TimesOf(&o.cluster.Spec).MinReady)*time.Second)
	isYoung := func(pod corev1.Pod) bool {
		return all[0].protects(&pod) && readySince(&pod, o.now).After(available)
	}
	return !slices.ContainsFunc(o.pods, isYoung) &&
		(d.Annotations[resources.AnnotationHeld] != template || !d.Spec.Paused || d.Status.UpdatedReplicas == 0)
}

// blocksGrowth reports whether more replicas would start gateways with a held template. Kubernetes
// divides them among all ReplicaSets that have pods, also right after the hold.
func blocksGrowth(o *observation) bool {
	d := o.deployment
	if o.input.HoldRollout || held(d) {
		return true
	}
	saysPaused := func(c appsv1.DeploymentCondition) bool { return c.Reason == "DeploymentPaused" }
	return d != nil && !d.Spec.Paused && slices.ContainsFunc(d.Status.Conditions, saysPaused)
}

// build returns the cluster's objects. A held Deployment gets the causes of its hold.
func build(in resources.Input, causes []cause) ([]resources.Desired, error) {
	desired, err := resources.Build(in)
	if err != nil || !in.HoldRollout || len(causes) == 0 {
		return desired, err
	}
	text, err := json.Marshal(causes)
	for _, d := range desired {
		if deployment, ok := d.Config.(*appsv1ac.DeploymentApplyConfiguration); ok {
			deployment.WithAnnotations(map[string]string{annotationCauses: string(text)})
		}
	}
	return desired, wrap(err, "encoding the causes of a hold")
}

// isNew reports whether a pod has the wanted template.
func isNew(o *observation, pod *corev1.Pod) bool {
	if o.revision != "" && revisionOf(pod) != o.revision {
		return false
	}
	return !resources.Outdated(o.input, pod)
}

// revisionOf returns Kubernetes' hash of a pod's template.
func revisionOf(pod *corev1.Pod) string { return pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] }

// readRevision finds out which pods are new, if that matters. Their settings alone do not tell
// after `kubectl rollout restart`, or a change of spec.pod.
func (r *Reconciler) readRevision(ctx context.Context, o *observation) error {
	const revision = "deployment.kubernetes.io/revision"
	if o.deployment == nil || !held(o.deployment) && (!rolling(o.deployment) || !anyFailure(o.snapshot.Gateways)) {
		return nil
	}
	var list appsv1.ReplicaSetList
	err := r.Reader.List(ctx, &list, client.InNamespace(o.cluster.Namespace),
		client.MatchingLabels(resources.Selector(o.cluster.Name)))
	if apierrors.IsForbidden(err) {
		return nil // roles that users wrote for an earlier release
	}
	for i := range list.Items {
		set := &list.Items[i]
		if metav1.IsControlledBy(set, o.deployment) && set.Annotations[revision] == o.deployment.Annotations[revision] {
			o.revision = set.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
		}
	}
	return wrap(err, "listing the ReplicaSets")
}

// held reports whether the operator holds the rollout of a Deployment. With causes, it need not be
// paused: see [triesTemplate].
func held(d *appsv1.Deployment) bool {
	return d != nil && d.Annotations[resources.AnnotationHeld] != "" &&
		(d.Spec.Paused || d.Annotations[annotationCauses] != "")
}

// rolling reports whether a Deployment has pods to replace. It is false until the Deployment
// controller has seen the latest change.
func rolling(d *appsv1.Deployment) bool {
	return d.Status.ObservedGeneration >= d.Generation && d.Status.UpdatedReplicas < d.Status.Replicas
}

// startsGateways reports whether gateways with the wanted template are yet to
// start, or started recently.
func startsGateways(o *observation, now time.Time) bool {
	if o.deployment.Status.UpdatedReplicas < min(*o.deployment.Spec.Replicas, o.deployment.Status.Replicas) {
		return true
	}
	settle := time.Duration(o.deployment.Spec.MinReadySeconds) * time.Second
	for i := range o.pods {
		pod := &o.pods[i]
		if pod.DeletionTimestamp == nil && !resources.Outdated(o.input, pod) && now.Sub(readySince(pod, now)) < settle {
			return true
		}
	}
	return false
}

// readySince returns when a pod became ready, or now if it is not ready.
func readySince(pod *corev1.Pod, now time.Time) time.Time {
	if c := trueCondition(pod, corev1.PodReady); c != nil {
		return c.LastTransitionTime.Time
	}
	return now
}
