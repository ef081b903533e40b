package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

// Allowed restricts what a RealtimeCluster may use. Each entry is a full name, or a prefix that
// ends in '*'. A nil list allows everything, an empty one nothing.
type Allowed struct {
	// Images are the values allowed in spec.pod.image, besides the operator's default image.
	Images []string
	// Secrets are the names of the Secrets that a spec may refer to.
	Secrets []string
}

// Validate reports an entry that is empty or has a '*' before its end.
func (a Allowed) Validate() error {
	for _, entry := range slices.Concat(a.Images, a.Secrets) {
		if entry == "" || strings.Contains(strings.TrimSuffix(entry, "*"), "*") {
			return fmt.Errorf("%q must be a full name, or a prefix that ends in '*'", entry)
		}
	}
	return nil
}

// check returns a fault for the first image or Secret of a spec that is not allowed.
func (a Allowed) check(spec *v1alpha1.RealtimeClusterSpec, defaultImage string) error {
	if spec.Pod.Image != "" && spec.Pod.Image != defaultImage && !allows(a.Images, spec.Pod.Image) {
		return notAllowed("spec.pod.image", spec.Pod.Image, "--allowed-images", a.Images)
	}
	for _, ref := range secretsOf(spec) {
		if !allows(a.Secrets, ref.name) {
			return notAllowed(ref.field, ref.name, "--allowed-secrets", a.Secrets)
		}
	}
	return nil
}

func notAllowed(field, value, flag string, allowed []string) error {
	want := "none is allowed"
	if len(allowed) > 0 {
		want = "must be one of " + strings.Join(allowed, ", ")
	}
	return faultError{Fault{ReasonNotAllowed, fmt.Sprintf(
		"%s: %s is not allowed by the operator's %s: %s", field, value, flag, want)}}
}

func allows(entries []string, name string) bool {
	return entries == nil || slices.ContainsFunc(entries, func(entry string) bool {
		prefix, ok := strings.CutSuffix(entry, "*")
		return entry == name || ok && strings.HasPrefix(name, prefix)
	})
}

// A secretRef is the name of a Secret and the field that refers to it.
type secretRef struct{ field, name string }

// secretsOf returns all references to Secrets in a spec.
func secretsOf(spec *v1alpha1.RealtimeClusterSpec) []secretRef {
	var refs []secretRef
	for i, secret := range spec.Pod.ImagePullSecrets {
		refs = append(refs, secretRef{fmt.Sprintf("spec.pod.imagePullSecrets[%d]", i), secret.Name})
	}
	for _, ref := range spec.SecretRefs() {
		refs = append(refs, secretRef{ref.Field, ref.Name})
	}
	if ref := spec.Mesh.KeySecretRef; ref != nil {
		refs = append(refs, secretRef{"spec.mesh.keySecretRef", ref.Name})
	}
	if spec.Ingress != nil && spec.Ingress.TLS != nil {
		refs = append(refs, secretRef{"spec.ingress.tls.secretName", spec.Ingress.TLS.SecretName})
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
