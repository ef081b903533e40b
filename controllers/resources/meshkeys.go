package resources

import (
	"cmp"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/starling-realtime/starling/api/settings"
)

const (
	meshKeyVolume     = "mesh-key"
	oldMeshKeysVolume = "old-mesh-keys"
	oldMeshKeysFolder = "/etc/starling/old-mesh-keys"
)

// OldMeshKeys returns the Secrets with the mesh keys of gateways that are still running, if the
// cluster now uses another one. New gateways accept these keys, too, so that a rollout can replace
// the gateways one by one. The result stays the same until another rollout, because changing it
// would start one.
func OldMeshKeys(in Input, deployment *appsv1.Deployment, pods []corev1.Pod) []settings.SecretKeyReference {
	if deployment == nil {
		return nil
	}
	wanted := MeshKey(in.Cluster)
	var used []settings.SecretKeyReference
	for i := range pods {
		used = append(used, mountedKeys(&pods[i].Spec, meshKeyVolume)...)
	}
	template := &deployment.Spec.Template.Spec
	if slices.Contains(mountedKeys(template, meshKeyVolume), wanted) {
		in.OldMeshKeys = mountedKeys(template, oldMeshKeysVolume)
		isOther := func(ref settings.SecretKeyReference) bool { return ref != wanted }
		isOutdated := func(pod corev1.Pod) bool { return Outdated(in, &pod) }
		if !slices.ContainsFunc(used, isOther) && slices.ContainsFunc(pods, isOutdated) {
			return nil // nobody needs them, and there is a rollout anyway
		}
		return in.OldMeshKeys
	}
	used = append(used, mountedKeys(template, meshKeyVolume)...)
	slices.SortFunc(used, func(a, b settings.SecretKeyReference) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Key, b.Key))
	})
	return slices.DeleteFunc(slices.Compact(used), func(ref settings.SecretKeyReference) bool { return ref == wanted })
}

// MeshKeyOf returns the Secret with the mesh keys of a gateway's pod.
func MeshKeyOf(pod *corev1.Pod) settings.SecretKeyReference {
	return cmp.Or(mountedKeys(&pod.Spec, meshKeyVolume)...)
}

// mountedKeys returns the Secrets in one of the operator's volumes.
func mountedKeys(pod *corev1.PodSpec, volume string) (refs []settings.SecretKeyReference) {
	for i := range pod.Volumes {
		v := &pod.Volumes[i]
		if v.Name != volume {
			continue
		}
		if v.Secret != nil && len(v.Secret.Items) == 1 {
			refs = append(refs, settings.SecretKeyReference{Name: v.Secret.SecretName, Key: v.Secret.Items[0].Key})
		}
		if v.Projected == nil {
			continue
		}
		for _, source := range v.Projected.Sources {
			if source.Secret == nil {
				continue
			}
			for _, item := range source.Secret.Items {
				refs = append(refs, settings.SecretKeyReference{Name: source.Secret.Name, Key: item.Key})
			}
		}
	}
	return refs
}

// oldMeshKeyFiles returns the files with the old keys.
func (b *builder) oldMeshKeyFiles() (paths []string) {
	for i := range b.in.OldMeshKeys {
		paths = append(paths, oldMeshKeysFolder+"/"+strconv.Itoa(i))
	}
	return paths
}

func (b *builder) oldMeshKeysVolume() *corev1ac.VolumeApplyConfiguration {
	keys := corev1ac.ProjectedVolumeSource().WithDefaultMode(readable)
	for i, ref := range b.in.OldMeshKeys {
		keys.WithSources(corev1ac.VolumeProjection().WithSecret(corev1ac.SecretProjection().WithName(ref.Name).
			WithOptional(true).WithItems(corev1ac.KeyToPath().WithKey(ref.Key).WithPath(strconv.Itoa(i)))))
	}
	return corev1ac.Volume().WithName(oldMeshKeysVolume).WithProjected(keys)
}
