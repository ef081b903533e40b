package controllers

import (
	"context"
	"strings"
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
	// handoverMessage begins that of RolledOut until a new operator has reconciled the cluster.
	handoverMessage = "an operator with another default image is taking over; "
	// handoverWait is how long the leader keeps that condition false.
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
	o := &observation{cluster: stored, now: r.Now()}
	before := meta.FindStatusCondition(stored.Status.Conditions, v1alpha1.ConditionRolledOut)
	if stored.Spec.Pod.Image != "" || stored.Status.Image == r.DefaultImage || before == nil || isAnnounced(o) {
		return nil
	}
	patched, c := stored.DeepCopy(), duringHandover(*before)
	patched.Status.Handover = &v1alpha1.Handover{Image: r.DefaultImage, Since: metav1.NewTime(o.now)}
	all := &patched.Status.Conditions
	setCondition(all, c, o)
	if before.Status == metav1.ConditionTrue {
		setCondition(all, condition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, c.Reason, "%s", c.Message), o)
	}
	err := r.Client.Status().Patch(ctx, patched,
		client.MergeFromWithOptions(stored, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldOwner))
	return wrap(client.IgnoreNotFound(err), "writing the status of "+stored.Namespace+"/"+stored.Name)
}

// duringHandover returns the condition RolledOut as false, and with the announcement. One that is
// false already needs that too, or it could become true before the new operator leads.
func duringHandover(c metav1.Condition) metav1.Condition {
	if c.Status == metav1.ConditionTrue {
		c.Status, c.Reason = metav1.ConditionFalse, ReasonNotSettled
	}
	c.Message = handoverMessage + strings.TrimPrefix(c.Message, handoverMessage)
	return c
}

// isAnnounced reports whether an operator has just announced its image.
func isAnnounced(o *observation) bool {
	h := o.cluster.Status.Handover
	return h != nil && o.now.Sub(h.Since.Time) < handoverWait
}

// awaitsHandover reports whether the announcement is another operator's.
func awaitsHandover(o *observation) bool {
	return isAnnounced(o) && o.cluster.Status.Image == o.input.Image() &&
		o.cluster.Status.Handover.Image != o.input.Image()
}
