package controllers

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

const keyBytes = 32

// ensureMeshKey creates the Secret with the mesh key if it does not exist. The operator never
// changes it; users rotate the keys. A deleted Secret is replaced by one with a new key. Gateways
// load it when it reaches their nodes, and one that starts in the meantime is not ready until all
// others have it.
func (r *Reconciler) ensureMeshKey(ctx context.Context, s *scope) error {
	if s.cluster.Spec.Mesh.KeySecretRef != nil {
		return nil // if it is missing, the pods report it
	}
	key := client.ObjectKey{Namespace: s.cluster.Namespace, Name: resources.MeshKeySecretName(s.cluster.Name)}
	var secret corev1.Secret
	err := r.Reader.Get(ctx, key, &secret)
	if apierrors.IsNotFound(err) {
		if err := r.Client.Create(ctx, newMeshKey(s.cluster)); !apierrors.IsAlreadyExists(err) {
			return wrap(err, "creating Secret "+key.Name)
		}
		err = r.Reader.Get(ctx, key, &secret)
	}
	if err != nil {
		return wrap(err, "reading Secret "+key.Name)
	}
	// One from a backup stays without an owner, because the operator may not change Secrets.
	if !belongsTo(&secret, s.cluster) {
		if ofDeletedCluster(&secret, s.cluster.Name) {
			return fmt.Errorf("the Secret %s still belongs to a deleted cluster of the same name", key.Name)
		}
		return faultError{Fault{ReasonNameConflict, fmt.Sprintf(
			"Secret %s already exists and does not belong to this cluster: "+
				"delete it, or set spec.mesh.keySecretRef to use its keys", key.Name)}}
	}
	if len(secret.Data[resources.MeshKeyEntry]) == 0 {
		return faultError{Fault{ReasonInvalidMeshKey, fmt.Sprintf(
			"Secret %s has no entry %s: delete the Secret, and the operator creates a new one",
			key.Name, resources.MeshKeyEntry)}}
	}
	return nil
}

func newMeshKey(cluster *v1alpha1.RealtimeCluster) *corev1.Secret {
	random := make([]byte, keyBytes)
	_, _ = rand.Read(random) // never fails
	return &corev1.Secret{
		Name: resources.MeshKeySecretName(cluster.Name), Namespace: cluster.Namespace,
		Labels: resources.Labels(cluster.Name),
		OwnerReferences: []metav1.OwnerReference{
			*metav1.NewControllerRef(cluster, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind)),
		},
		Data: map[string][]byte{resources.MeshKeyEntry: []byte(base64.StdEncoding.EncodeToString(random) + "\n")},
	}
}

func wrap(err error, doing string) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", doing, err)
}
