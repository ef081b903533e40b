package controllers

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

// plainVolumeTypes only have what the other checks cover. Pod Security's level restricted also
// allows persistentVolumeClaim, ephemeral and csi, which can reach a database's disk or a secret
// store.
var plainVolumeTypes = []string{"configMap", "downwardAPI", "emptyDir", "image", "projected", "secret"}

// volumeTypes returns the names of all types of volumes, or of those that are set in one.
func volumeTypes(in *corev1.VolumeSource) (names []string) {
	for i := range reflect.TypeFor[corev1.VolumeSource]().NumField() {
		if in == nil || !reflect.ValueOf(*in).Field(i).IsZero() {
			name, _, _ := strings.Cut(reflect.TypeFor[corev1.VolumeSource]().Field(i).Tag.Get("json"), ",")
			names = append(names, name)
		}
	}
	return names
}

// checkPod returns a fault for the first account, image or volume that spec.pod may not add.
func (a Allowed) checkPod(pod *v1alpha1.PodSpec) error {
	if name := pod.ServiceAccountName; name != "" && !matches(a.ServiceAccounts, name) {
		return notAllowed("spec.pod.serviceAccountName", name, "--allowed-service-accounts", a.ServiceAccounts)
	}
	// The default image is no exception here: with another command, it is another program.
	for field, c := range pod.Containers() {
		if c.Image != "" && !allows(a.Images, c.Image) {
			return notAllowed("spec.pod."+field+".image", c.Image, "--allowed-images", a.Images)
		}
	}
	types := slices.Concat(plainVolumeTypes, a.VolumeTypes)
	for i := range pod.Volumes {
		v, field := &pod.Volumes[i], fmt.Sprintf("spec.pod.volumes[%d]", i)
		for _, name := range volumeTypes(&v.VolumeSource) {
			if !matches(types, name) {
				return notAllowed(field, name, "--allowed-volume-types", types)
			}
		}
		if v.Image != nil && !allows(a.Images, v.Image.Reference) {
			return notAllowed(field+".image.reference", v.Image.Reference, "--allowed-images", a.Images)
		}
		// Even the operator's account without permissions would be an identity that others may trust.
		if v.Projected != nil && pod.ServiceAccountName == "" && slices.ContainsFunc(v.Projected.Sources, isIdentity) {
			return faultError{Fault{ReasonNotAllowed, field + ": a token or certificate of the pod requires " +
				"a spec.pod.serviceAccountName that the operator's --allowed-service-accounts allows"}}
		}
	}
	return nil
}

func isIdentity(p corev1.VolumeProjection) bool {
	return p.ServiceAccountToken != nil || p.PodCertificate != nil
}

// checkPodSecurity returns a fault if the pods would not meet the level of Pod Security.
func (a Allowed) checkPodSecurity(in resources.Input) error {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		return fmt.Errorf("loading the Pod Security Standards: %w", err)
	}
	level, pod := a.level(), resources.Pod(in)
	// The manual exempts this annotation: see "What a cluster may use" in docs/kubernetes.md.
	delete(pod.Annotations, corev1.DeprecatedAppArmorBetaContainerAnnotationKeyPrefix+pod.Spec.Containers[0].Name)
	result := policy.AggregateCheckResults(evaluator.EvaluatePod(
		podsecurity.LevelVersion{Level: level, Version: podsecurity.LatestVersion()}, &pod.ObjectMeta, &pod.Spec))
	if result.Allowed {
		return nil
	}
	return faultError{Fault{ReasonNotAllowed, fmt.Sprintf(
		"spec.pod: not allowed by the operator's --pod-security=%s: %s", level, result.ForbiddenDetail())}}
}

func (a Allowed) level() podsecurity.Level {
	if a.PodSecurity == "" {
		return podsecurity.LevelRestricted
	}
	return podsecurity.Level(a.PodSecurity)
}

// podReferences returns the references in spec.pod's variables, volumes and containers to objects
// of a kind: "secret" or "configMap". Kubernetes has over a dozen such fields and keeps adding
// more, so they are found by their names: KINDName, or a field with KIND that has a name.
func podReferences(pod *v1alpha1.PodSpec, kind string) (refs []reference) {
	var walk func(field, key string, value any)
	walk = func(field, key string, value any) {
		switch value := value.(type) {
		case string:
			if key == kind+"Name" {
				refs = append(refs, reference{field, value})
			}
		case []any:
			for i, item := range value {
				walk(fmt.Sprintf("%s[%d]", field, i), "", item)
			}
		case map[string]any:
			if name, ok := value["name"].(string); ok && strings.Contains(strings.ToLower(key), strings.ToLower(kind)) {
				refs = append(refs, reference{field, name})
			}
			for _, key := range slices.Sorted(maps.Keys(value)) {
				walk(field+"."+key, key, value[key])
			}
		}
	}
	text, _ := json.Marshal(v1alpha1.PodSpec{ //nolint:errchkjson // it was decoded from JSON
		Env: pod.Env, EnvFrom: pod.EnvFrom, Volumes: pod.Volumes, Sidecars: pod.Sidecars, InitContainers: pod.InitContainers,
	})
	var object any
	_ = json.Unmarshal(text, &object)
	walk("spec.pod", "", object)
	return refs
}
