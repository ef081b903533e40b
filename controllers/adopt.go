package controllers

import (
	"bytes"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

// belongsTo reports whether a cluster controls an object, or may adopt it. Objects from a backup
// have the operator's labels, but no owner.
func belongsTo(object metav1.Object, cluster *v1alpha1.RealtimeCluster) bool {
	if metav1.GetControllerOf(object) != nil {
		return metav1.IsControlledBy(object, cluster)
	}
	labels := object.GetLabels()
	return labels[resources.LabelManagedBy] == resources.ManagedBy && labels[resources.LabelCluster] == cluster.Name
}

// takeFields makes the operator the manager of the fields that a restore has written. Otherwise,
// those that are later removed from the spec would stay in the object.
func (r *Reconciler) takeFields(ctx context.Context, object *metav1.PartialObjectMetadata) error {
	entries := slices.Clone(object.ManagedFields)
	isOwn := func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == FieldOwner && e.Operation == metav1.ManagedFieldsOperationApply
	}
	creator := slices.IndexFunc(entries, func(e metav1.ManagedFieldsEntry) bool {
		return e.FieldsV1 != nil && bytes.Contains(e.FieldsV1.GetRawBytes(), []byte(`"f:`+resources.LabelManagedBy+`"`))
	})
	if creator < 0 || slices.ContainsFunc(entries, isOwn) {
		return nil
	}
	entries[creator].Manager, entries[creator].Operation = FieldOwner, metav1.ManagedFieldsOperationApply
	patch := jsonPatch(types.MergePatchType, map[string]any{
		"metadata": map[string]any{"resourceVersion": object.ResourceVersion, "managedFields": entries},
	})
	err := r.Client.Patch(ctx, object.DeepCopy(), patch, client.FieldOwner(FieldOwner))
	return wrap(err, "adopting "+object.Kind+" "+object.Name)
}
