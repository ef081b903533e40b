package controllers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
	"github.com/starling-realtime/starling/controllers/scaling"
)

func condition(kind string, status metav1.ConditionStatus, reason, format string, args ...any) metav1.Condition {
	return metav1.Condition{Type: kind, Status: status, Reason: reason, Message: fmt.Sprintf(format, args...)}
}

func ready(o *observation) metav1.Condition {
	const kind = v1alpha1.ConditionReady
	if o.deployment == nil {
		return condition(kind, metav1.ConditionFalse, ReasonNotDeployed, "the Deployment does not exist yet")
	}
	n := o.deployment.Status.ReadyReplicas
	switch {
	case o.replicas == 0: // Helm and Flux would wait endlessly if it were false
		return condition(kind, metav1.ConditionTrue, ReasonScaledToZero, "the cluster is scaled to zero")
	case n == 0:
		return condition(kind, metav1.ConditionFalse, ReasonNoneReady, "0 of %d gateways are ready", o.replicas)
	case n < o.replicas:
		return condition(kind, metav1.ConditionFalse, ReasonTooFewReady, "%d of %d gateways are ready", n, o.replicas)
	default:
		return condition(kind, metav1.ConditionTrue, ReasonServing, "%d of %d gateways are ready",
			min(n, o.replicas), o.replicas)
	}
}

func progressing(o *observation) metav1.Condition {
	const kind = v1alpha1.ConditionProgressing
	d := o.deployment
	switch {
	case o.cluster.Spec.ReconcilePolicy == v1alpha1.ReconcilePaused:
		return condition(kind, metav1.ConditionFalse, ReasonPaused, "spec.reconcilePolicy is Paused")
	case d == nil:
		return condition(kind, metav1.ConditionTrue, ReasonRollingOut, "the Deployment is being created")
	case hold.IsHeld(d):
		return condition(kind, metav1.ConditionFalse, ReasonRolloutHeld, "%s", heldMessage(o))
	case d.Status.ObservedGeneration < d.Generation:
		return condition(kind, metav1.ConditionTrue, ReasonRollingOut, "waiting for the Deployment controller")
	case d.Status.UpdatedReplicas < o.replicas && d.Spec.Paused:
		return condition(kind, metav1.ConditionFalse, ReasonRolloutPaused,
			"the rollout is paused with %d of %d gateways up to date", d.Status.UpdatedReplicas, o.replicas)
	case d.Status.UpdatedReplicas < min(o.replicas, d.Status.Replicas):
		return condition(kind, metav1.ConditionTrue, ReasonRollingOut, "%d of %d gateways are up to date%s",
			d.Status.UpdatedReplicas, o.replicas, scaleDownNote(o))
	case d.Status.Replicas > o.replicas && d.Status.UpdatedReplicas < d.Status.Replicas:
		return condition(kind, metav1.ConditionTrue, ReasonRollingOut, "outdated gateways left: %d%s",
			d.Status.Replicas-d.Status.UpdatedReplicas, scaleDownNote(o))
	case d.Status.Replicas != o.replicas:
		return condition(kind, metav1.ConditionTrue, ReasonScaling, "scaling from %d to %d gateways%s",
			d.Status.Replicas, o.replicas, scaleDownNote(o))
	}
	// The Deployment may stop counting a terminating pod before the cache shows that it is
	// terminating.
	n := max(terminating(o.pods), len(o.pods)-int(d.Status.Replicas))
	if o.replicas == 0 {
		n += len(o.stranded)
	}
	if n > 0 {
		return condition(kind, metav1.ConditionTrue, ReasonTerminating, "terminating gateways: %d", n)
	}
	if d.Status.ReadyReplicas < o.replicas {
		return condition(kind, metav1.ConditionTrue, ReasonRollingOut, "starting gateways: %d",
			o.replicas-d.Status.ReadyReplicas)
	}
	return condition(kind, metav1.ConditionFalse, ReasonSettled, "%d gateways are up to date", o.replicas)
}

// scaleDownNote explains why a scale-down is waiting.
func scaleDownNote(o *observation) string {
	switch o.scaleWait {
	case scaling.WaitRollout:
		return fmt.Sprintf("; scaling down to %d after the rollout", o.replicas)
	case scaling.WaitTerminating, scaling.WaitEnding:
		return ", one at a time"
	}
	return ""
}

// heldMessage says that a rollout is held, and what else waits for that. Degraded has the rest.
func heldMessage(o *observation) string {
	message := "the rollout is held because of " + o.hold.About + ": see the condition Degraded"
	switch {
	case o.scaleWait == scaling.WaitHold:
		return fmt.Sprintf("%s; scaling up to %d gateways waits, too", message, o.replicas)
	case o.scaleWait == scaling.WaitRollout:
		return message + scaleDownNote(o)
	case o.decision != nil && o.decision.Reason == scaling.ReasonHeld:
		return message + "; autoscaling waits with more gateways, too"
	}
	return message
}

func terminating(pods []corev1.Pod) int {
	n := 0
	for i := range pods {
		if pods[i].DeletionTimestamp != nil {
			n++
		}
	}
	return n
}

// allFaults returns everything that the condition Degraded reports.
func allFaults(o *observation) []Fault {
	faults := slices.Concat(o.faults, shorteningFaults(o))
	if v := o.snapshot.Mesh; hold.IsHeld(o.deployment) {
		faults = append(faults, Fault{ReasonRolloutHeld, o.hold.Why})
	} else if v.Status == metav1.ConditionFalse {
		faults = append(faults, Fault{ReasonMeshBroken, v.Message})
	}
	return faults
}

func degraded(o *observation) metav1.Condition {
	const kind = v1alpha1.ConditionDegraded
	faults := allFaults(o)
	if len(faults) == 0 {
		return condition(kind, metav1.ConditionFalse, ReasonAsExpected, "no problems found")
	}
	worst, message := summarize(faults)
	return condition(kind, metav1.ConditionTrue, worst, "%s", message)
}

// summarize returns the reason of the worst fault and the messages of all.
func summarize(faults []Fault) (reason, message string) {
	faults = slices.SortedStableFunc(slices.Values(faults), func(a, b Fault) int {
		return cmp.Or(cmp.Compare(rank(a.Reason), rank(b.Reason)), cmp.Compare(a.Message, b.Message))
	})
	messages := make([]string, 0, len(faults))
	for _, f := range slices.Compact(faults) {
		messages = append(messages, f.Message)
	}
	return faults[0].Reason, strings.Join(messages, "; ")
}

func converged(o *observation) metav1.Condition {
	if !o.polled {
		return condition(v1alpha1.ConditionMeshConverged, metav1.ConditionUnknown, ReasonNotObserved,
			"the gateways have not been polled yet")
	}
	v := o.snapshot.Mesh
	return condition(v1alpha1.ConditionMeshConverged, v.Status, v.Reason, "%s", v.Message)
}

func draining(o *observation) metav1.Condition {
	var names []string
	for i := range o.pods {
		r := gateways.ReadingOf(o.snapshot.Gateways, o.pods[i].Name)
		switch draining := r != nil && r.Draining; {
		case draining && r.Drain != nil:
			names = append(names, fmt.Sprintf("%s (%s, %d connections left)", o.pods[i].Name, r.Drain.Phase, r.Connections))
		case draining, o.pods[i].DeletionTimestamp != nil:
			names = append(names, o.pods[i].Name)
		}
	}
	if len(names) == 0 {
		return condition(v1alpha1.ConditionDraining, metav1.ConditionFalse, ReasonNotDraining, "no gateway is draining")
	}
	slices.Sort(names)
	return condition(v1alpha1.ConditionDraining, metav1.ConditionTrue, ReasonDraining,
		"draining %s", strings.Join(names, ", "))
}

// clip shortens a text to a number of characters.
func clip(text string, limit int) string {
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit]) + "…"
	}
	return text
}

// rolledOut returns the condition RolledOut: whether all gateways run the latest spec. Before is
// the previous condition, or nil. The reason RollingOut stays until the rollout is complete, which
// distinguishes a rollout from scaling or a restarted gateway. A rollout is only complete once its
// gateways can use what joins and messages need.
func rolledOut(o *observation, before *metav1.Condition) metav1.Condition {
	const kind = v1alpha1.ConditionRolledOut
	if len(o.unapplied) > 0 {
		reason, message := summarize(o.unapplied)
		return condition(kind, metav1.ConditionFalse, reason, "the latest spec is not in effect: %s", message)
	}
	p := progressing(o)
	message := p.Message
	if len(o.faults) > 0 && p.Reason != ReasonRolloutHeld {
		_, faults := summarize(o.faults)
		message += ": " + faults
	}
	switch problem := unmet(o); {
	case p.Reason == ReasonSettled && problem != "" && before != nil && before.Reason == ReasonRollingOut:
		return condition(kind, metav1.ConditionFalse, ReasonRollingOut, "%s", problem)
	case p.Reason == ReasonSettled:
		return condition(kind, metav1.ConditionTrue, ReasonRolledOut, "%d gateways run the latest spec", o.replicas)
	case p.Reason == ReasonPaused:
		return condition(kind, metav1.ConditionFalse, ReasonPaused, "%s", message)
	case before == nil, before.Reason == ReasonRollingOut, o.deployment == nil, hold.IsRolling(o.deployment):
		return condition(kind, metav1.ConditionFalse, ReasonRollingOut, "%s", message)
	default:
		return condition(kind, metav1.ConditionFalse, ReasonNotSettled, "%s", message)
	}
}
