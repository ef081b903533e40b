package resources

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

const revisionHistory = 3

// neverAvailable is minReadySeconds during a hold: ten years. Kubernetes copies it to the held
// ReplicaSet only, where it stays if another template follows. That rollout then replaces the held
// pods first, as unavailable ones, instead of the oldest, which work. While it inherits the
// hold, its own pods are never available either, so it stops there.
const neverAvailable = 10 * 365 * 24 * 3600

// deployment replaces one gateway at a time and starts the new one first. It always sets replicas,
// because omitting a field that the operator owns would reset it.
func (b *builder) deployment() *appsv1ac.DeploymentApplyConfiguration {
	times := TimesOf(b.spec)
	d := appsv1ac.Deployment(b.name(), b.cluster.Namespace).WithLabels(b.labels()).WithOwnerReferences(b.owner())
	if b.in.HoldRollout {
		d.WithAnnotations(map[string]string{AnnotationHeld: TemplateHash(b.in)})
		times.MinReady, times.ProgressDeadline = neverAvailable, neverAvailable+1
		if b.in.HeldFor != "" {
			d.WithAnnotations(map[string]string{AnnotationHeldFor: b.in.HeldFor})
		}
	}
	return d.
		WithSpec(appsv1ac.DeploymentSpec().
			WithReplicas(b.in.Replicas).
			WithPaused(b.in.HoldRollout && !b.in.TryTemplate || b.spec.Rollout.Policy == v1alpha1.RolloutPaused).
			WithRevisionHistoryLimit(revisionHistory).
			WithMinReadySeconds(times.MinReady).
			WithProgressDeadlineSeconds(times.ProgressDeadline).
			WithStrategy(appsv1ac.DeploymentStrategy().WithType(appsv1.RollingUpdateDeploymentStrategyType).
				WithRollingUpdate(appsv1ac.RollingUpdateDeployment().
					WithMaxSurge(intstr.FromInt32(1)).WithMaxUnavailable(intstr.FromInt32(0)))).
			WithSelector(metav1ac.LabelSelector().WithMatchLabels(b.selector())).
			WithTemplate(b.podTemplate()))
}

// TemplateHash returns a short hash of the pod template. It changes when a rollout is needed.
func TemplateHash(in Input) string { return hash(toJSON(newBuilder(in).podTemplate())) }

func (b *builder) podTemplate() *corev1ac.PodTemplateSpecApplyConfiguration {
	pod := &b.spec.Pod
	spec := corev1ac.PodSpec().
		WithServiceAccountName(cmp.Or(pod.ServiceAccountName, b.name())).
		WithAutomountServiceAccountToken(false).
		WithEnableServiceLinks(false). // a Service's variables could look like STARLING_ variables
		WithTerminationGracePeriodSeconds(int64(TimesOf(b.spec).TerminationGrace)).
		WithSecurityContext(b.podSecurityContext()).
		WithNodeSelector(plain(pod.NodeSelector)).
		WithVolumes(b.volumes()...).
		WithVolumes(convertAll[corev1ac.VolumeApplyConfiguration](pod.Volumes)...).
		WithInitContainers(b.initContainers()...).
		WithContainers(b.container())
	if pod.PriorityClassName != "" {
		spec.WithPriorityClassName(pod.PriorityClassName)
	}
	for _, secret := range pod.ImagePullSecrets {
		spec.WithImagePullSecrets(corev1ac.LocalObjectReference().WithName(secret.Name))
	}
	b.place(spec)
	// The operator's labels take precedence, because selectors depend on them.
	return corev1ac.PodTemplateSpec().
		WithLabels(plain(pod.Labels)).WithLabels(b.labels()).
		WithAnnotations(plain(pod.Annotations)).WithAnnotations(map[string]string{AnnotationConfigHash: b.configHash()}).
		WithSpec(spec)
}

// volumes mount whole folders, so that changes of a Secret reach running gateways.
func (b *builder) volumes() []*corev1ac.VolumeApplyConfiguration {
	key := MeshKey(b.cluster)
	volumes := []*corev1ac.VolumeApplyConfiguration{
		corev1ac.Volume().WithName(meshKeyVolume).WithSecret(corev1ac.SecretVolumeSource().
			WithSecretName(key.Name).WithDefaultMode(readable).
			WithItems(corev1ac.KeyToPath().WithKey(key.Key).WithPath(MeshKeyEntry))),
	}
	if len(b.in.OldMeshKeys) > 0 {
		volumes = append(volumes, b.oldMeshKeysVolume())
	}
	for _, name := range b.secretNames() {
		volumes = append(volumes, b.secretVolume(name))
	}
	return volumes
}

// readable allows all users to read, because the image determines the user.
const readable = 0o444
