package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/controllers/resources"
)

// checkSecrets reports Secrets and keys that running gateways have mounted, but that are gone.
// Gateways cannot notice that: Kubernetes leaves their files as they are, and no longer updates any
// file of that volume, so a leaked key would stay valid after it was replaced.
func (r *Reconciler) checkSecrets(ctx context.Context, s *scope) error {
	keys := map[string][]string{} // by Secret
	for i := range s.seen.pods {
		if pod := &s.seen.pods[i]; pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil {
			for _, ref := range resources.SecretsOf(pod) {
				keys[ref.Name] = append(keys[ref.Name], ref.Key)
			}
		}
	}
	report := func(what string) {
		s.seen.faults = append(s.seen.faults, Fault{ReasonMissingSecret, what +
			" is missing: until you restore it, gateways cannot restart, and may keep secrets that you have replaced"})
		s.requeue(faultWait)
	}
	for name := range keys {
		var secret corev1.Secret
		switch err := r.Reader.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: name}, &secret); {
		case apierrors.IsNotFound(err):
			report("Secret " + name)
		case apierrors.IsForbidden(err): // users' own roles may only cover the mesh key
		case err != nil:
			return wrap(err, "reading Secret "+name)
		default:
			for _, key := range keys[name] {
				if _, exists := secret.Data[key]; !exists {
					report("the key " + key + " of Secret " + name)
				}
			}
		}
	}
	return nil
}
