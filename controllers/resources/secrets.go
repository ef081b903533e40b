package resources

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/starling-realtime/starling/api/settings"
)

// secretMarker is a file that keeps a Secret's folder from being empty, which a gateway would take
// for a missing Secret. No key can have this name.
const secretMarker = "@mounted"

// secretNames returns each Secret that the settings refer to, once.
func (b *builder) secretNames() (names []string) {
	for _, ref := range b.spec.SecretRefs() {
		if !slices.Contains(names, ref.Name) {
			names = append(names, ref.Name)
		}
	}
	return names
}

// secretVolumeName has a hash, because the name of a Secret can be too long for a volume.
func secretVolumeName(secret string) string { return secretsVolume + "-" + hash(secret) }

// secretVolume returns the volume of one Secret. The kubelet stops updating a volume while anything
// that it requires is missing. So deleting the Secret changes no file, here or in other volumes.
func (b *builder) secretVolume(name string) *corev1ac.VolumeApplyConfiguration {
	keys, seen, grantsAccess := corev1ac.SecretProjection().WithName(name), map[string]bool{}, false
	for _, ref := range b.spec.SecretRefs() {
		if ref.Name != name {
			continue
		}
		grantsAccess = grantsAccess || strings.HasPrefix(ref.Field, "spec.auth.") ||
			strings.HasPrefix(ref.Field, "spec.pusher.")
		if !seen[ref.Key] {
			seen[ref.Key] = true
			keys.WithItems(corev1ac.KeyToPath().WithKey(ref.Key).WithPath(ref.Key).WithMode(readable))
		}
	}
	files := corev1ac.ProjectedVolumeSource()
	if grantsAccess {
		// A deleted key must vanish, so it is optional. Kubernetes can then only require the Secret
		// together with all of its keys. Those get no permissions, and the last source of a file wins.
		keys.WithOptional(true)
		marker := corev1ac.DownwardAPIVolumeFile().WithPath(secretMarker).
			WithFieldRef(corev1ac.ObjectFieldSelector().WithAPIVersion("v1").WithFieldPath("metadata.name"))
		files.WithDefaultMode(0).WithSources(
			corev1ac.VolumeProjection().WithDownwardAPI(corev1ac.DownwardAPIProjection().WithItems(marker)),
			corev1ac.VolumeProjection().WithSecret(corev1ac.SecretProjection().WithName(name)))
	}
	files.WithSources(corev1ac.VolumeProjection().WithSecret(keys))
	return corev1ac.Volume().WithName(secretVolumeName(name)).WithProjected(files)
}

// SecretsOf returns the Secrets with the mesh keys and the settings' secrets of a gateway's pod.
func SecretsOf(pod *corev1.Pod) []settings.SecretKeyReference {
	refs := mountedKeys(&pod.Spec, meshKeyVolume)
	for i := range pod.Spec.Containers {
		for _, mount := range pod.Spec.Containers[i].VolumeMounts {
			if pod.Spec.Containers[i].Name == gatewayContainer && strings.HasPrefix(mount.MountPath, secretsFolder) {
				refs = append(refs, mountedKeys(&pod.Spec, mount.Name)...)
			}
		}
	}
	return refs
}
