package controllers

import (
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// strandedAfter is how long a kubelet may take to remove a pod after its grace period.
const strandedAfter = 10 * time.Second

// setPods records a cluster's pods, and sets aside those that have outlasted their grace period.
// Their node has probably failed, and they stay until it returns. They serve nobody, so only a stop
// waits for them.
func (s *scope) setPods(pods []corev1.Pod) {
	s.seen.pods, s.seen.stranded = nil, nil
	for i := range pods {
		if end := pods[i].DeletionTimestamp; end != nil {
			left := end.Add(strandedAfter).Sub(s.seen.now)
			if left <= 0 {
				s.seen.stranded = append(s.seen.stranded, pods[i])
				continue
			}
			s.requeue(left)
		}
		s.seen.pods = append(s.seen.pods, pods[i])
	}
}

// strandedFaults says how to release the pods that keep a cluster from stopping.
func strandedFaults(o *observation) []Fault {
	if o.replicas > 0 || len(o.stranded) == 0 {
		return nil
	}
	var names, places []string
	for i := range o.stranded {
		pod := &o.stranded[i]
		names, places = append(names, pod.Name), append(places, pod.Name+" on node "+pod.Spec.NodeName)
	}
	return []Fault{{ReasonGatewayLost, fmt.Sprintf("%s may still run and write, because the node does not respond: "+
		"make sure that the machine is off, and then run: kubectl delete pod --force --namespace %s %s",
		strings.Join(places, ", "), o.cluster.Namespace, strings.Join(names, " "))}}
}

// setStopped sets the condition Stopped, or removes it unless the spec asks for a stop.
func setStopped(conditions *[]metav1.Condition, o *observation) {
	const kind = v1alpha1.ConditionStopped
	if !o.cluster.Spec.Stopped {
		meta.RemoveStatusCondition(conditions, kind)
		return
	}
	c := condition(kind, metav1.ConditionTrue, ReasonStopped, "no gateway is running")
	d, left := o.deployment, len(o.pods)+len(o.stranded)
	mayStart := d != nil && (*d.Spec.Replicas > 0 || d.Status.Replicas > 0 || d.Status.ObservedGeneration < d.Generation)
	if left > 0 || mayStart {
		c = condition(kind, metav1.ConditionFalse, ReasonStopping, "gateways left: %d", left)
		if faults := append(strandedFaults(o), o.unapplied...); len(faults) > 0 {
			_, why := summarize(faults)
			c.Message += ": " + why
		}
	}
	setCondition(conditions, c, o)
}
