package controllers

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

const (
	// handoverMessage is that of RolledOut until a new operator has reconciled the cluster.
	handoverMessage = "an operator with another default image is taking over"
	// handoverWait is how long the leader leaves that condition as it is.
	handoverWait = time.Minute
	// announceFor is how long a new operator tries to set that condition.
	announceFor = 20 * time.Second
)

// announcer returns a function that ends RolledOut for the clusters whose image this operator will
// change once it leads. The operator is only ready after it has succeeded, so a wait for RolledOut
// that follows `helm upgrade --wait` includes the new gateways. It gives up on clusters whose
// status cannot be written, because they must not keep the operator from the others.
func (r *Reconciler) announcer() func(context.Context) error {
	began := sync.OnceValue(r.Now)
	return func(ctx context.Context) error {
		var list v1alpha1.RealtimeClusterList
		if err := r.Client.List(ctx, &list); err != nil {
			return wrap(err, "listing clusters")
		}
		isLast := r.Now().Sub(began()) >= announceFor
		var group errgroup.Group
		group.SetLimit(clustersAtATime)
		for i := range list.Items {
			group.Go(func() error { return r.announceImage(ctx, &list.Items[i]) })
		}
		err := group.Wait()
		if err != nil && isLast {
			log.FromContext(ctx).Error(err, "cannot announce the default image")
			return nil
		}
		return err
	}
}

func (r *Reconciler) announceImage(ctx context.Context, stored *v1alpha1.RealtimeCluster) error {
	if stored.Spec.Pod.Image != "" || stored.Status.Image == r.DefaultImage ||
		!meta.IsStatusConditionTrue(stored.Status.Conditions, v1alpha1.ConditionRolledOut) {
		return nil
	}
	patched := stored.DeepCopy()
	setCondition(&patched.Status.Conditions, handover(), &observation{cluster: stored, now: r.Now()})
	err := r.Client.Status().Patch(ctx, patched,
		client.MergeFromWithOptions(stored, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldOwner))
	return wrap(client.IgnoreNotFound(err), "writing the status of "+stored.Namespace+"/"+stored.Name)
}

func handover() metav1.Condition {
	return condition(v1alpha1.ConditionRolledOut, metav1.ConditionFalse, ReasonNotSettled, handoverMessage)
}

// awaitsHandover reports whether another operator has just announced its image.
func awaitsHandover(o *observation) bool {
	c := meta.FindStatusCondition(o.cluster.Status.Conditions, v1alpha1.ConditionRolledOut)
	return c != nil && c.Message == handoverMessage && o.now.Sub(c.LastTransitionTime.Time) < handoverWait
}
