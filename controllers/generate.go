package controllers

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/base/manifest"
)

const (
	// annotationKnownKeys lists the keys that a generated Secret has had, separated by commas. Unlike
	// the cluster's status, it is in backups and outlasts the cluster.
	annotationKnownKeys = "realtime.starling.dev/known-keys"
	// urlKey is the key with the gateways' address, named as backends expect it.
	urlKey = "STARLING_URL"
)

// generateKeys fills the Secret in spec.generateSecret. It never replaces a key that has existed,
// because backends have its value.
func (r *Reconciler) generateKeys(ctx context.Context, s *scope) error {
	name := s.cluster.Spec.GenerateSecret
	if name == "" {
		return nil
	}
	stored := &corev1.Secret{}
	err := r.Reader.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: name}, stored)
	if client.IgnoreNotFound(err) != nil {
		return wrap(err, "reading Secret "+name)
	}
	known := strings.FieldsFunc(stored.Annotations[annotationKnownKeys], func(r rune) bool { return r == ',' })
	if before := s.stored.Status.GeneratedSecret; before != nil && before.Name == name {
		if err != nil {
			return faultError{Fault{ReasonMissingSecret, "Secret " + name + " was deleted, and the operator only generates " +
				"it once: restore it, or name another Secret in spec.generateSecret and in the references"}}
		}
		known = append(known, before.Keys...)
	}
	if err != nil {
		stored = newGeneratedSecret(s.cluster)
	}
	secret := stored.DeepCopy()
	if belongsTo(secret, s.cluster) {
		fill(secret, s.cluster, slices.Clone(known))
	}
	switch {
	case err != nil:
		err = r.Client.Create(ctx, secret)
	case !equality.Semantic.DeepEqual(secret, stored):
		err = r.Client.Patch(ctx, secret, client.MergeFromWithOptions(stored, client.MergeFromWithOptimisticLock{}))
	}
	if err != nil {
		return applyError(resources.Desired{Kind: corev1.SchemeGroupVersion.WithKind("Secret"), Name: name}, err)
	}
	return checkGenerated(s, secret, known)
}

// newGeneratedSecret has no owner, so that it outlasts the cluster. It lacks the label for the
// instance, by which Argo CD would take it for its own, and prune it.
func newGeneratedSecret(cluster *v1alpha1.RealtimeCluster) *corev1.Secret {
	return &corev1.Secret{
		Namespace: cluster.Namespace, Name: cluster.Spec.GenerateSecret,
		Labels: map[string]string{resources.LabelManagedBy: resources.ManagedBy, resources.LabelCluster: cluster.Name},
	}
}

// fill adds the gateways' address, and each key that is not known to have existed.
func fill(secret *corev1.Secret, cluster *v1alpha1.RealtimeCluster, known []string) {
	data := map[string][]byte{}
	maps.Copy(data, secret.Data)
	for key, encode := range generatedKeys(&cluster.Spec) {
		if _, exists := data[key]; !exists && !slices.Contains(known, key) {
			random := make([]byte, keyBytes)
			_, _ = rand.Read(random) // never fails
			data[key] = []byte(encode(random))
		}
		known = append(known, key)
	}
	data[urlKey], secret.Data = []byte(resources.InternalURL(cluster)), data
	slices.Sort(known)
	metav1.SetMetaDataAnnotation(&secret.ObjectMeta, annotationKnownKeys, strings.Join(slices.Compact(known), ","))
}

// generatedKeys returns the keys of spec.generateSecret that the settings name, and that can be
// random, each with its [manifest.SecretKind.Encode].
func generatedKeys(spec *v1alpha1.RealtimeClusterSpec) map[string]func([]byte) string {
	keys := map[string]func([]byte) string{}
	for _, ref := range slices.Backward(spec.SecretRefs()) { // as for `starling init`, the first one decides
		if ref.Name == spec.GenerateSecret && manifest.CanGenerate(spec.Settings, ref) {
			keys[ref.Key] = manifest.KindOf(ref).Encode
		}
	}
	return keys
}

// checkGenerated records the Secret's keys for the status, and returns a fault if one is missing.
func checkGenerated(s *scope, secret *corev1.Secret, known []string) error {
	s.seen.generated = &v1alpha1.GeneratedSecret{Name: secret.Name}
	var missing []string
	for _, key := range slices.Sorted(maps.Keys(generatedKeys(&s.cluster.Spec))) {
		_, exists := secret.Data[key]
		if exists || slices.Contains(known, key) {
			s.seen.generated.Keys = append(s.seen.generated.Keys, key)
		}
		if !exists {
			missing = append(missing, key)
		}
	}
	switch {
	case len(missing) == 0:
		return nil
	case belongsTo(secret, s.cluster):
		return faultError{Fault{ReasonMissingSecret, fmt.Sprintf("Secret %s has lost %s, and the operator only "+
			"generates a key once: give it a value, or use another key", secret.Name, strings.Join(missing, ", "))}}
	case len(known) == 0:
		s.seen.generated = nil // so that the advice below works
	}
	return faultError{Fault{ReasonMissingSecret, fmt.Sprintf("Secret %s lacks %s, and the operator only changes one "+
		"that it has created: add that yourself, or name a new Secret in spec.generateSecret and in the references",
		secret.Name, strings.Join(missing, ", "))}}
}
