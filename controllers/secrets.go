package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/controllers/resources"
)

// checkSecrets reports Secrets and keys that running gateways have mounted, but that are gone.
// Gateways cannot notice a missing Secret, because Kubernetes leaves its files as they are.
func (r *Reconciler) checkSecrets(ctx context.Context, s *scope) error {
	keys := map[string][]string{} // by Secret
	for i := range s.seen.pods {
		if pod := &s.seen.pods[i]; pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil {
			for _, ref := range resources.SecretsOf(pod) {
				keys[ref.Name] = append(keys[ref.Name], ref.Key)
			}
		}
	}
	report := func(message string) {
		s.seen.faults = append(s.seen.faults, Fault{ReasonMissingSecret, message})
		s.requeue(faultWait)
	}
	for name := range keys {
		var secret corev1.Secret
		switch err := r.Reader.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: name}, &secret); {
		case apierrors.IsNotFound(err):
			report("Secret " + name + " is missing: gateways keep its keys, but cannot start until you restore it")
		case apierrors.IsForbidden(err): // users' own roles may only cover the mesh key
		case err != nil:
			return wrap(err, "reading Secret "+name)
		default:
			for _, key := range keys[name] {
				if _, exists := secret.Data[key]; !exists {
					report("the key " + key + " of Secret " + name + " is missing: " +
						"gateways cannot start until you give it a value, or the manifest no longer names it")
				}
			}
		}
	}
	return nil
}
