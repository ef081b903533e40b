package controllers

import (
	"cmp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/controllers/scaling"
)

const (
	maxGateways = 200
	maxMessage  = 4096
	maxVersion  = 512
	maxPhase    = 32
)

// An observation is the state of a cluster from which its status is built.
type observation struct {
	cluster    *v1alpha1.RealtimeCluster // with defaults
	input      resources.Input
	replicas   int32             // desired
	requested  *int32            // see [requestedReplicas]; nil if not considered yet
	decision   *scaling.Decision // nil without autoscaling
	scaleWait  scaling.Wait
	scaledAt   *time.Time // set if autoscaling has just changed the number of gateways
	deployment *appsv1.Deployment
	// revision is the pod-template-hash of the Deployment's latest pods. It is only read during a
	// hold, or a rollout with a failing dependency.
	revision string
	hold     hold.Decision
	now      time.Time
	// failed is set if the spec may not have been applied. A retry follows.
	failed bool
	// pods leaves out the stranded ones: see [scope.setPods].
	pods, stranded []corev1.Pod
	// zones has the zone of each pod, while the cluster scales down.
	zones map[string]string
	// generated is nil unless the Secret in spec.generateSecret was just read.
	generated *v1alpha1.GeneratedSecret
	address   string
	snapshot  gateways.Snapshot
	polled    bool
	faults    []Fault
	// unapplied are the faults that kept a part of the spec from being applied.
	unapplied []Fault
}

// buildStatus returns the new status. It keeps the transition times of the old one.
func buildStatus(old *v1alpha1.RealtimeClusterStatus, o *observation) v1alpha1.RealtimeClusterStatus {
	s := *old.DeepCopy()
	s.ObservedGeneration = &o.cluster.Generation
	s.Selector = labels.Set(resources.Selector(o.cluster.Name)).String()
	if !o.failed { // scripts wait for the image, and then for RolledOut
		s.Image = o.input.Image()
	}
	s.Address = o.address
	if o.generated != nil || o.cluster.Spec.GenerateSecret == "" {
		s.GeneratedSecret = o.generated
	}
	s.Replicas, s.ReadyReplicas = new(int32(0)), new(int32(0))
	if o.deployment != nil {
		s.Replicas, s.ReadyReplicas = &o.deployment.Status.Replicas, &o.deployment.Status.ReadyReplicas
	}
	grown := growth(old, o)
	s.Autoscaling = autoscalingStatus(old.Autoscaling, grown, o)
	if o.requested != nil {
		s.RequestedReplicas = o.requested
	}
	addCounts(&s, o)
	conditions := []metav1.Condition{
		whileGrowing(ready(o), grown, o), progressing(o), degraded(o), converged(o), draining(o),
	}
	if !awaitsHandover(o) {
		s.Handover = nil
	}
	if !o.failed {
		rolled := rolledOut(o, meta.FindStatusCondition(old.Conditions, v1alpha1.ConditionRolledOut))
		if awaitsHandover(o) {
			rolled = duringHandover(rolled)
		}
		conditions = append(conditions, rolled)
	}
	for _, c := range conditions {
		setCondition(&s.Conditions, c, o)
	}
	setBalanced(&s.Conditions, o)
	setStopped(&s.Conditions, o)
	setOutcome(&s.Conditions, o)
	return s
}

// setCondition adds or replaces a condition. It keeps the transition time if the status is the
// same.
func setCondition(all *[]metav1.Condition, c metav1.Condition, o *observation) {
	c.ObservedGeneration, c.LastTransitionTime = o.cluster.Generation, metav1.NewTime(o.now.Truncate(time.Second))
	c.Message = clip(c.Message, maxMessage)
	meta.SetStatusCondition(all, c)
}

// addCounts fills in what the gateways reported. Unknown values are omitted, not zero.
func addCounts(s *v1alpha1.RealtimeClusterStatus, o *observation) {
	var total int64
	var versions []string
	for _, g := range o.snapshot.Gateways {
		if g.Reading == nil {
			continue
		}
		total += int64(g.Reading.Connections)
		versions = append(versions, g.Reading.Version)
	}
	s.Connections, s.Members, s.Channels = nil, nil, nil
	if view := gateways.View(o.snapshot.Gateways); view != nil {
		s.Connections, s.Members, s.Channels = &total, new(int64(view.Members)), new(int64(view.Channels))
	}
	slices.Sort(versions)
	s.Version = strings.Join(slices.DeleteFunc(slices.Compact(versions), func(v string) bool { return v == "" }), ", ")
	s.Version = s.Version[:min(len(s.Version), maxVersion)]
	before := s.Gateways
	s.Gateways = nil
	for i := range min(len(o.pods), maxGateways) {
		r := gateways.ReadingOf(o.snapshot.Gateways, o.pods[i].Name)
		g := gatewayStatus(&o.pods[i], r)
		if r == nil {
			g.Losses = lossesOf(before, g.Name)
		}
		s.Gateways = append(s.Gateways, g)
	}
	slices.SortFunc(s.Gateways, func(a, b v1alpha1.GatewayStatus) int { return cmp.Compare(a.Name, b.Name) })
}

// lossesOf returns the losses of a pod's gateway, or nil.
func lossesOf(all []v1alpha1.GatewayStatus, pod string) *v1alpha1.GatewayLosses {
	for i := range all {
		if all[i].Name == pod {
			return all[i].Losses
		}
	}
	return nil
}

func gatewayStatus(pod *corev1.Pod, r *gateways.Reading) v1alpha1.GatewayStatus {
	s := v1alpha1.GatewayStatus{Name: pod.Name, Ready: new(podReady(pod))}
	if r != nil {
		s.BootID, s.Version = r.Boot, r.Version
		s.Connections, s.Peers = new(int32(r.Connections)), new(int32(len(r.Peers)))
		if l := r.Losses(); l.Resets > 0 || l.Gaps > 0 {
			s.Losses = &v1alpha1.GatewayLosses{BootID: r.Boot, Resets: new(int32(l.Resets)), Gaps: new(int32(l.Gaps))}
		}
		if d := r.Drain; d != nil && r.Draining {
			s.Drain = &v1alpha1.GatewayDrainStatus{
				Phase:   d.Phase[:min(len(d.Phase), maxPhase)],
				AtStart: new(int32(max(d.AtStart, 0))), Forced: new(int32(max(d.Forced, 0))),
			}
		}
	}
	return s
}

// autoscalingStatus returns nil without autoscaling, and the old status if there is no new
// decision. After autoscaling was removed, the old status also stays until spec.replicas has the
// number of gateways, because it is the only sign that this number must be kept.
func autoscalingStatus(
	old *v1alpha1.AutoscalingStatus, grown *v1alpha1.Growth, o *observation,
) *v1alpha1.AutoscalingStatus {
	switch {
	case o.cluster.Spec.Autoscaling == nil && o.requested != nil:
		return nil
	case o.decision == nil:
		return old
	}
	s := &v1alpha1.AutoscalingStatus{
		DesiredReplicas: &o.decision.Replicas, Reason: o.decision.Reason, Message: o.decision.Message, Growth: grown,
	}
	if o.scaledAt != nil {
		s.LastScaleTime = &metav1.Time{Time: o.scaledAt.Truncate(time.Second)}
	} else if old != nil {
		s.LastScaleTime = old.LastScaleTime
	}
	return s
}
