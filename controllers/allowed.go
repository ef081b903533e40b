package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	podsecurity "k8s.io/pod-security-admission/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

// Allowed restricts what a RealtimeCluster may use. Each entry is a full name, or a prefix that
// ends in '*'. An empty list allows nothing.
type Allowed struct {
	// Images are the images of containers and volumes. Gateways may also use the operator's default
	// image. Nil allows all.
	Images []string
	// Secrets are the names of the Secrets that a spec may refer to. Nil allows all.
	Secrets []string
	// ConfigMaps are the names of the ConfigMaps that a spec may refer to. Nil means the same as
	// Secrets, so that whoever is kept from Secrets can't read ConfigMaps either.
	ConfigMaps []string
	// ServiceAccounts are the values allowed in spec.pod.serviceAccountName. Nil allows none.
	ServiceAccounts []string
	// VolumeTypes are the types of volumes, such as csi, besides those that are always allowed.
	VolumeTypes []string
	// PodSecurity is the level of the Pod Security Standards that pods must meet: restricted, which is
	// the default, baseline or privileged.
	PodSecurity string
}

// Validate reports an entry that is empty or has a '*' before its end, and an unknown type of
// volume or level. Errors name the operator's flag.
func (a Allowed) Validate() error {
	for flag, entries := range map[string][]string{
		"images": a.Images, "secrets": a.Secrets, "config-maps": a.ConfigMaps, "service-accounts": a.ServiceAccounts,
	} {
		for _, entry := range entries {
			if entry == "" || strings.Contains(strings.TrimSuffix(entry, "*"), "*") {
				return fmt.Errorf("--allowed-%s: %q must be a full name, or a prefix that ends in '*'", flag, entry)
			}
		}
	}
	for _, name := range a.VolumeTypes {
		if !slices.Contains(volumeTypes(nil), name) {
			return fmt.Errorf("--allowed-volume-types: %q must be a type such as csi or persistentVolumeClaim", name)
		}
	}
	if _, err := podsecurity.ParseLevel(string(a.level())); err != nil {
		return fmt.Errorf("--pod-security is %q, must be restricted, baseline or privileged", a.PodSecurity)
	}
	return nil
}

// check returns a fault for the first thing in a spec that is not allowed.
func (a Allowed) check(spec *v1alpha1.RealtimeClusterSpec, defaultImage string) error {
	if spec.Pod.Image != "" && spec.Pod.Image != defaultImage && !allows(a.Images, spec.Pod.Image) {
		return notAllowed("spec.pod.image", spec.Pod.Image, "--allowed-images", a.Images)
	}
	for _, ref := range secretsOf(spec) {
		if !allows(a.Secrets, ref.name) {
			return notAllowed(ref.field, ref.name, "--allowed-secrets", a.Secrets)
		}
	}
	configMaps := a.ConfigMaps
	if configMaps == nil {
		configMaps = a.Secrets
	}
	for _, ref := range podReferences(&spec.Pod, "configMap") {
		if !allows(configMaps, ref.name) {
			return notAllowed(ref.field, ref.name, "--allowed-config-maps", configMaps)
		}
	}
	if err := a.checkPod(&spec.Pod); err != nil {
		return err
	}
	return a.checkPodSecurity(resources.Input{Cluster: &v1alpha1.RealtimeCluster{Spec: *spec}})
}

func notAllowed(field, value, flag string, allowed []string) error {
	want := "none is allowed"
	if len(allowed) > 0 {
		want = "must be one of " + strings.Join(allowed, ", ")
	}
	return faultError{Fault{ReasonNotAllowed, fmt.Sprintf(
		"%s: %s is not allowed by the operator's %s: %s", field, value, flag, want)}}
}

// allows is like matches, but nil allows everything.
func allows(entries []string, name string) bool { return entries == nil || matches(entries, name) }

func matches(entries []string, name string) bool {
	return slices.ContainsFunc(entries, func(entry string) bool {
		prefix, ok := strings.CutSuffix(entry, "*")
		return entry == name || ok && strings.HasPrefix(name, prefix)
	})
}

// A reference is the name of a Secret or ConfigMap and the field that refers to it.
type reference struct{ field, name string }

// secretsOf returns all references to Secrets in a spec.
func secretsOf(spec *v1alpha1.RealtimeClusterSpec) []reference {
	refs := podReferences(&spec.Pod, "secret")
	for i, secret := range spec.Pod.ImagePullSecrets {
		refs = append(refs, reference{fmt.Sprintf("spec.pod.imagePullSecrets[%d]", i), secret.Name})
	}
	for _, ref := range spec.SecretRefs() {
		refs = append(refs, reference{ref.Field, ref.Name})
	}
	if ref := spec.Mesh.KeySecretRef; ref != nil {
		refs = append(refs, reference{"spec.mesh.keySecretRef", ref.Name})
	}
	if spec.GenerateSecret != "" {
		refs = append(refs, reference{"spec.generateSecret", spec.GenerateSecret})
	}
	if spec.Ingress != nil && spec.Ingress.TLS != nil {
		refs = append(refs, reference{"spec.ingress.tls.secretName", spec.Ingress.TLS.SecretName})
	}
	return refs
}

// checkLabels returns a fault if spec.pod.labels would make an unrelated Service send its clients
// to the gateways. Services that select by [resources.Selector] are allowed. One that already
// selects the gateways is only reported, because refusing the spec would not change that.
func (r *Reconciler) checkLabels(ctx context.Context, s *scope) error {
	if len(s.cluster.Spec.Pod.Labels) == 0 {
		return nil
	}
	s.requeue(faultWait) // other people's Services are not watched
	var list corev1.ServiceList
	if err := r.Reader.List(ctx, &list, client.InNamespace(s.cluster.Namespace)); err != nil {
		return wrap(err, "listing the Services")
	}
	own, current := labels.Set(resources.Labels(s.cluster.Name)), labels.Set{}
	maps.DeleteFunc(own, func(key, _ string) bool { return resources.Selector(s.cluster.Name)[key] != "" })
	wanted := maps.Clone(own)
	for key, value := range s.cluster.Spec.Pod.Labels {
		wanted[key] = string(value)
	}
	if s.seen.deployment != nil {
		current = s.seen.deployment.Spec.Template.Labels
	}
	for i := range list.Items {
		service := &list.Items[i]
		selector := labels.SelectorFromSet(service.Spec.Selector)
		if !selector.Matches(wanted) || selector.Matches(own) {
			continue
		}
		fix := fmt.Sprintf("remove a label, or add %s=%s to the Service's selector", resources.LabelCluster, s.cluster.Name)
		if !selector.Matches(current) {
			return faultError{Fault{ReasonNotAllowed, fmt.Sprintf(
				"spec.pod.labels: %s would add the gateways to the Service %s: %s", selector, service.Name, fix)}}
		}
		s.seen.faults = append(s.seen.faults, Fault{ReasonServiceConflict, fmt.Sprintf(
			"spec.pod.labels: the Service %s selects %s, and sends its clients to the gateways: %s",
			service.Name, selector, fix)})
	}
	return nil
}
