package resources

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/settings"
)

// applied returns the Deployment after applying the input, with the old keys of running pods.
func applied(t *testing.T, in Input, before *appsv1.Deployment, pods ...corev1.Pod) *appsv1.Deployment {
	t.Helper()
	in.OldMeshKeys = OldMeshKeys(in, before, pods)
	objects, err := Build(in)
	require.NoError(t, err)
	for _, o := range objects {
		if o.Kind != KindDeployment {
			continue
		}
		text, err := json.Marshal(o.Config)
		require.NoError(t, err)
		d := &appsv1.Deployment{}
		require.NoError(t, json.Unmarshal(text, d))
		return d
	}
	require.Fail(t, "no Deployment")
	return nil
}

func podOf(d *appsv1.Deployment) corev1.Pod {
	return corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}
}

// When a cluster gets another Secret, new gateways also accept the keys of those that still run.
// That takes a single rollout, and the next one ends it.
func TestSwitchToAnotherMeshKey(t *testing.T) {
	const spec = `{auth: {type: Anonymous}}`
	generated := settings.SecretKeyReference{Name: "chat-gateway-mesh-key", Key: "keys"}
	own := settings.SecretKeyReference{Name: "own", Key: "k"}
	other := settings.SecretKeyReference{Name: "other", Key: "k"}
	in := input(t, spec)
	in.Cluster.Name = "chat"
	first := applied(t, in, nil)
	require.Equal(t, first, applied(t, in, first, podOf(first)))
	require.Len(t, first.Spec.Template.Spec.Volumes, 1)

	in.Cluster.Spec.Mesh.KeySecretRef = &own
	second := applied(t, in, first, podOf(first), podOf(first))
	require.Equal(t, []settings.SecretKeyReference{own}, mountedKeys(&second.Spec.Template.Spec, meshKeyVolume))
	require.Equal(t, []settings.SecretKeyReference{generated}, mountedKeys(&second.Spec.Template.Spec, oldMeshKeysVolume))
	require.Contains(t, second.Spec.Template.Spec.Containers[0].Args, "--mesh-old-key-files=/etc/starling/old-mesh-keys/0")
	require.Contains(t, second.Spec.Template.Spec.Containers[0].VolumeMounts,
		corev1.VolumeMount{Name: oldMeshKeysVolume, MountPath: "/etc/starling/old-mesh-keys", ReadOnly: true})
	source := second.Spec.Template.Spec.Volumes[1].Projected.Sources[0].Secret
	require.Equal(t, []corev1.KeyToPath{{Key: "keys", Path: "0"}}, source.Items)
	require.Equal(t, new(true), source.Optional, "the old Secret may be deleted")
	require.Equal(t, second, applied(t, in, first), "pods may be missing from the cache")
	require.Equal(t, second, applied(t, in, first, podOf(second)), "the wanted key is not an old one")
	require.Equal(t, second, applied(t, in, second, podOf(first), podOf(second)), "during the rollout")
	require.Equal(t, second, applied(t, in, second, podOf(second), podOf(second)), "no second rollout afterwards")

	in.Cluster.Spec.Mesh.KeySecretRef = &other
	third := applied(t, in, second, podOf(second), podOf(first))
	require.Equal(t, []settings.SecretKeyReference{generated, own},
		mountedKeys(&third.Spec.Template.Spec, oldMeshKeysVolume), "the first switch was not complete")

	in.Cluster.Spec.Capacity.Connections = new(1234)
	fourth := applied(t, in, third, podOf(second), podOf(third))
	require.Len(t, mountedKeys(&fourth.Spec.Template.Spec, oldMeshKeysVolume), 2, "an old gateway still runs")
	fourth = applied(t, in, third, podOf(third), podOf(third))
	require.Empty(t, mountedKeys(&fourth.Spec.Template.Spec, oldMeshKeysVolume), "the next rollout drops the old keys")
	require.Equal(t, fourth, applied(t, in, fourth, podOf(third), podOf(fourth)))
}

// Caches list pods in any order, and another order of the keys would start a rollout.
func TestOldMeshKeysAreSorted(t *testing.T) {
	want := []settings.SecretKeyReference{{Name: "m", Key: "y"}, {Name: "m", Key: "z"}, {Name: "n", Key: "a"}}
	in := input(t, `{auth: {type: Anonymous}}`)
	var pods []corev1.Pod
	for i := range want {
		in.Cluster.Spec.Mesh.KeySecretRef = &want[i]
		pods = append(pods, podOf(applied(t, in, nil)))
	}
	in.Cluster.Spec.Mesh.KeySecretRef = nil
	for _, order := range [][]corev1.Pod{pods, {pods[2], pods[1], pods[0]}} {
		got := applied(t, in, &appsv1.Deployment{}, order...).Spec.Template.Spec
		require.Equal(t, want, mountedKeys(&got, oldMeshKeysVolume))
		require.Equal(t, "2", got.Volumes[1].Projected.Sources[2].Secret.Items[0].Path)
		require.Contains(t, strings.Join(got.Containers[0].Args, " "), "/1,/etc/starling/old-mesh-keys/2")
	}
}

func TestEditedKeyVolumesAreIgnored(t *testing.T) {
	var edited corev1.Pod
	for _, source := range []corev1.VolumeSource{
		{Secret: &corev1.SecretVolumeSource{}},
		{Projected: &corev1.ProjectedVolumeSource{
			Sources: []corev1.VolumeProjection{{}, {Secret: &corev1.SecretProjection{}}},
		}},
	} {
		edited.Spec.Volumes = []corev1.Volume{{Name: meshKeyVolume, VolumeSource: source}}
		require.Empty(t, OldMeshKeys(input(t, `{auth: {type: Anonymous}}`), &appsv1.Deployment{}, []corev1.Pod{edited}))
	}
}
