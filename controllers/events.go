package controllers

import (
	"fmt"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
)

// A loggedRecorder also logs every event, so that the log has all actions of the operator and why.
type loggedRecorder struct {
	events.EventRecorder
	log logr.Logger
}

// Eventf implements [events.EventRecorder].
func (r loggedRecorder) Eventf(about, related runtime.Object, kind, reason, action, note string, args ...any) {
	r.EventRecorder.Eventf(about, related, kind, reason, action, note, args...)
	if o, ok := about.(client.Object); ok {
		r.log.Info("cluster event", "namespace", o.GetNamespace(), "cluster", o.GetName(), "type", kind, "reason", reason,
			"message", fmt.Sprintf(note, args...))
	}
}

// maxNote is the maximum length of an Event's note, in bytes.
const maxNote = 1000

// recordChanges records an Event for each condition that has changed its status or reason.
func (r *Reconciler) recordChanges(cluster *v1alpha1.RealtimeCluster, before, after []metav1.Condition) {
	for _, c := range after {
		old := meta.FindStatusCondition(before, c.Type)
		if old != nil && old.Status == c.Status && old.Reason == c.Reason {
			continue
		}
		switch {
		case c.Type == v1alpha1.ConditionProgressing && c.Reason == ReasonRolloutHeld:
			c.Message = meta.FindStatusCondition(after, v1alpha1.ConditionDegraded).Message
			r.event(cluster, corev1.EventTypeWarning, c)
		case c.Type == v1alpha1.ConditionProgressing && old != nil && old.Reason == ReasonRolloutHeld:
			c.Reason = ReasonRolloutResumed
			r.event(cluster, corev1.EventTypeNormal, c)
		case c.Type == v1alpha1.ConditionRolledOut:
			r.recordRollout(cluster, old, c)
		case c.Type == v1alpha1.ConditionBalanced:
			r.recordRebalancing(cluster, old, c)
		case c.Type == v1alpha1.ConditionDegraded && c.Status == metav1.ConditionTrue && c.Reason == ReasonRolloutHeld:
			// Recorded with Progressing.
		case c.Reason == ReasonKeepShortened: // recorded below
		case c.Type == v1alpha1.ConditionDegraded && c.Status == metav1.ConditionTrue, outage(old, c),
			c.Type == v1alpha1.ConditionMeshConverged && c.Status == metav1.ConditionFalse:
			r.event(cluster, corev1.EventTypeWarning, c)
		case c.Reason == ReasonScaledToZero && old != nil && old.Status != metav1.ConditionUnknown:
			r.event(cluster, corev1.EventTypeNormal, c)
		case old != nil && old.Reason == ReasonScaledToZero: // gateways are starting
		case old == nil || old.Status == c.Status || old.Status == metav1.ConditionUnknown:
		case c.Type == v1alpha1.ConditionReady,
			c.Type == v1alpha1.ConditionDegraded,
			c.Type == v1alpha1.ConditionMeshConverged && old.Status == metav1.ConditionFalse:
			r.event(cluster, corev1.EventTypeNormal, c)
		}
	}
	r.recordShortening(cluster, before, after)
}

// outage reports whether the last ready gateway is gone, although the cluster should have some.
func outage(old *metav1.Condition, c metav1.Condition) bool {
	return c.Type == v1alpha1.ConditionReady && (c.Reason == ReasonNoneReady || c.Reason == ReasonNotDeployed) &&
		old != nil && (old.Reason == ReasonServing || old.Reason == ReasonTooFewReady)
}

// recordRollout records the start and the end of a rollout, but not of scaling
// or of a restarted gateway.
func (r *Reconciler) recordRollout(cluster *v1alpha1.RealtimeCluster, old *metav1.Condition, c metav1.Condition) {
	switch {
	case c.Reason == ReasonRollingOut:
		c.Reason = ReasonRolloutStarted
	case c.Status == metav1.ConditionTrue && old != nil && old.Reason == ReasonRollingOut:
		c.Reason = ReasonRolloutComplete
	default:
		return
	}
	r.event(cluster, corev1.EventTypeNormal, c)
}

// recordRebalancing does not record that rebalancing rests or continues, which happens in
// every rollout and scaling.
func (r *Reconciler) recordRebalancing(cluster *v1alpha1.RealtimeCluster, old *metav1.Condition, c metav1.Condition) {
	switch {
	case c.Reason == ReasonRebalanceStopped:
		r.event(cluster, corev1.EventTypeWarning, c)
	case c.Reason == ReasonRebalancing, c.Reason == ReasonEven && old != nil && old.Status == metav1.ConditionFalse:
		r.event(cluster, corev1.EventTypeNormal, c)
	}
}

// recordLosses warns that the database lacks messages. No condition shows that, because the cluster
// works again. The status has the counts, so that a restarted operator neither misses nor repeats
// one.
func (r *Reconciler) recordLosses(cluster *v1alpha1.RealtimeCluster, before, after []v1alpha1.GatewayStatus) {
	var resets, gaps int32
	for _, g := range after {
		if g.Losses == nil {
			continue
		}
		resets, gaps = resets+orZero(g.Losses.Resets), gaps+orZero(g.Losses.Gaps)
		if old := lossesOf(before, g.Name); old != nil && old.BootID == g.Losses.BootID {
			resets, gaps = resets-orZero(old.Resets), gaps-orZero(old.Gaps)
		}
	}
	if resets > 0 {
		r.Recorder.Eventf(cluster, nil, corev1.EventTypeWarning, ReasonArchiveReset, "Reconcile",
			"storage.postgres has lost messages that it had stored: the gateways write those that are still in memory "+
				"again, and older ones need a backup")
	}
	if gaps > 0 {
		r.Recorder.Eventf(cluster, nil, corev1.EventTypeWarning, ReasonArchiveGap, "Reconcile",
			"storage.postgres may lack messages: its table gaps says when they were sent")
	}
}

// longDrain is how long cluster autoscalers wait for a pod by default, in seconds.
const longDrain = 600

// warnOfSpec warns of settings that may not work as intended. Call it once per change of the spec.
func (r *Reconciler) warnOfSpec(cluster *v1alpha1.RealtimeCluster, desired int32) {
	spec := &cluster.Spec
	if grace := resources.TimesOf(spec).TerminationGrace; grace > longDrain {
		r.Recorder.Eventf(cluster, nil, corev1.EventTypeWarning, ReasonLongDrain, "Reconcile",
			"a gateway may take %d s to terminate, but cluster autoscalers wait for %d s only: "+
				"lower spec.drain.window, or raise their limit", grace, longDrain)
	}
	if warning := resources.DrainWarning(spec); warning != "" {
		r.Recorder.Eventf(cluster, nil, corev1.EventTypeWarning, ReasonShortDrain, "Reconcile", "%s", warning)
	}
	// The default is no reason to warn, because the field may have been omitted.
	if n := *spec.Replicas; spec.Autoscaling != nil && !spec.Stopped && n != desired && n != v1alpha1.DefaultReplicas {
		r.Recorder.Eventf(cluster, nil, corev1.EventTypeWarning, ReasonReplicasIgnored, "Reconcile",
			"spec.replicas (%d) is ignored because spec.autoscaling wants %d gateways: remove one of the two, "+
				"or set spec.stopped to stop all gateways", n, desired)
	}
}

func (r *Reconciler) event(cluster *v1alpha1.RealtimeCluster, kind string, c metav1.Condition) {
	r.Recorder.Eventf(cluster, nil, kind, c.Reason, "Reconcile", "%s", c.Message[:min(len(c.Message), maxNote)])
}
