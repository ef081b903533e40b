package controllers

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/controllers/scaling"
)

// scaleWait is how often pending scaling is checked, in case an event is missed.
const scaleWait = 15 * time.Second

// plan decides how many gateways there should be and what the next step is. It
// marks the gateway to remove.
func (r *Reconciler) plan(ctx context.Context, s *scope) error {
	if s.paused() {
		r.decide(s)
		return nil
	}
	r.decide(s)
	zonesErr := r.readZones(ctx, s)
	s.step = scaling.Plan(r.scaleState(s, s.seen.pods))
	s.seen.scaleWait = s.step.Wait
	if s.step.Wait != "" {
		s.requeue(scaleWait)
	}
	return errors.Join(zonesErr, r.markPods(ctx, s))
}

// readZones finds the pods' zones if one is to be removed. Unlike nodes, EndpointSlices can be read
// with rights in one namespace.
func (r *Reconciler) readZones(ctx context.Context, s *scope) error {
	if d := s.seen.deployment; d == nil || s.seen.replicas == 0 || s.seen.replicas >= *d.Spec.Replicas {
		return nil
	}
	var list discoveryv1.EndpointSliceList
	err := r.Reader.List(ctx, &list, client.InNamespace(s.cluster.Namespace),
		client.MatchingLabels{discoveryv1.LabelServiceName: resources.MeshServiceName(s.cluster.Name)})
	s.seen.zones = map[string]string{}
	for i := range list.Items {
		for _, endpoint := range list.Items[i].Endpoints {
			if endpoint.TargetRef != nil && endpoint.Zone != nil {
				s.seen.zones[endpoint.TargetRef.Name] = *endpoint.Zone
			}
		}
	}
	return s.noteForbidden(wrap(err, "listing the EndpointSlices"))
}

// decide sets the desired number of gateways, from the spec or by autoscaling.
func (r *Reconciler) decide(s *scope) {
	s.seen.replicas = *s.cluster.Spec.Replicas
	a := s.cluster.Spec.Autoscaling
	if s.cluster.Spec.Stopped {
		s.seen.replicas = 0
		return
	}
	if a == nil {
		return
	}
	if s.seen.deployment == nil {
		s.seen.replicas = firstReplicas(s.stored, a)
		return
	}
	current := *s.seen.deployment.Spec.Replicas
	decision := r.Loads.decide(client.ObjectKeyFromObject(s.cluster), a, current, r.serving(s), r.Now())
	if s.seen.hold.BlocksGrowth {
		decision = decision.Held(current)
	}
	s.seen.replicas, s.seen.decision = decision.Replicas, &decision
}

// firstReplicas returns the size of a new Deployment. One that was deleted comes
// back at its previous size.
func firstReplicas(cluster *v1alpha1.RealtimeCluster, a *v1alpha1.AutoscalingSpec) int32 {
	n := *a.MinReplicas
	if was := cluster.Status.Autoscaling; was != nil && was.DesiredReplicas != nil {
		n = max(n, *was.DesiredReplicas)
	}
	return min(n, *a.MaxReplicas)
}

// serving counts the gateways that accept clients: the ready ones that are not draining.
func (r *Reconciler) serving(s *scope) int32 {
	latest, _ := r.Poller.Latest(client.ObjectKeyFromObject(s.cluster))
	n := int32(0)
	for i := range s.seen.pods {
		pod, reading := &s.seen.pods[i], gateways.ReadingOf(latest, s.seen.pods[i].Name)
		if pod.DeletionTimestamp == nil && podReady(pod) && (reading == nil || !reading.Draining) {
			n++
		}
	}
	return n
}

func (r *Reconciler) scaleState(s *scope, pods []corev1.Pod) scaling.State {
	state := scaling.State{Desired: s.seen.replicas, Held: s.seen.hold.BlocksGrowth}
	if d := s.seen.deployment; d != nil {
		state.Exists, state.Current = true, *d.Spec.Replicas
		state.Observed = d.Status.ObservedGeneration >= d.Generation
		state.Rolling = !d.Spec.Paused && d.Status.UpdatedReplicas < d.Status.Replicas
		state.Refused = slices.ContainsFunc(d.Status.Conditions, refusesPods)
	}
	latest, at := r.Poller.Latest(client.ObjectKeyFromObject(s.cluster))
	if r.Now().Sub(at) > scaling.MaxGap {
		latest = nil
	}
	for i := range pods {
		g := gatewayOf(s.seen.input, &pods[i], latest)
		g.Zone = s.seen.zones[g.Name]
		state.Gateways = append(state.Gateways, g)
	}
	// The Deployment may know of a terminating gateway before the cache does.
	if d := s.seen.deployment; d != nil && int(orZero(d.Status.TerminatingReplicas)) > len(s.seen.stranded) {
		state.Gateways = append(state.Gateways, scaling.Gateway{Terminating: true})
	}
	return state
}

func gatewayOf(in resources.Input, pod *corev1.Pod, latest []gateways.Observation) scaling.Gateway {
	_, unplaced := unschedulable(pod)
	g := scaling.Gateway{
		Name: pod.Name, Terminating: pod.DeletionTimestamp != nil, Unschedulable: unplaced, Ready: podReady(pod),
		Outdated: resources.Outdated(in, pod), Revision: pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey],
		Marked: pod.Annotations[resources.AnnotationDeletionCost] == resources.LowestCost, Connections: -1,
		Node: pod.Spec.NodeName,
	}
	if r := gateways.ReadingOf(latest, pod.Name); r != nil {
		g.Connections = r.Connections
	}
	return g
}

// markPods sets the lowest deletion cost on the gateway to remove, and clears it on the others.
func (r *Reconciler) markPods(ctx context.Context, s *scope) error {
	for i := range s.seen.pods {
		pod := &s.seen.pods[i]
		var cost any // null removes the annotation
		switch {
		case slices.Contains(s.step.Mark, pod.Name):
			cost = resources.LowestCost
		case !slices.Contains(s.step.Unmark, pod.Name):
			continue
		}
		if err := r.patchPod(ctx, pod, "annotations", resources.AnnotationDeletionCost, cost); err != nil {
			return err
		}
	}
	return nil
}

// scaleDown removes one gateway if this was planned and still applies. It plans again with data
// from the API server, because the Deployment has just changed and the cache may not show yet that
// another gateway is terminating.
func (r *Reconciler) scaleDown(ctx context.Context, s *scope) error {
	if s.paused() || s.seen.deployment == nil || s.step.Replicas >= *s.seen.deployment.Spec.Replicas {
		return nil
	}
	pods, err := listPods(ctx, r.Reader, s.cluster)
	if err != nil {
		return err
	}
	s.setPods(pods)
	step := scaling.Plan(r.scaleState(s, s.seen.pods))
	if step.Replicas >= *s.seen.deployment.Spec.Replicas {
		s.requeue(staleWait)
		return nil
	}
	s.step = step
	in := s.seen.input
	in.Replicas = step.Replicas
	desired, err := resources.Build(in)
	if err != nil {
		return err
	}
	for _, d := range desired {
		if d.Kind == resources.KindDeployment {
			if err := r.reconcileObject(ctx, s, d); err != nil {
				return s.note(err)
			}
		}
	}
	r.recordScaling(s, step.Replicas)
	return r.readDeployment(ctx, r.Reader, s)
}

// recordScaling records an event and a metric if the Deployment's number of replicas has changed.
func (r *Reconciler) recordScaling(s *scope, to int32) {
	if s.seen.deployment == nil || *s.seen.deployment.Spec.Replicas == to {
		return
	}
	from, now := *s.seen.deployment.Spec.Replicas, r.Now()
	why := "set in the spec"
	if s.seen.decision != nil {
		why, s.seen.scaledAt = s.seen.decision.Message, &now
	}
	r.Metrics.step(client.ObjectKeyFromObject(s.cluster), from, to)
	if to > from {
		r.Recorder.Eventf(s.cluster, nil, corev1.EventTypeNormal, ReasonScaledUp, "Reconcile",
			"scaling from %d to %d gateways: %s", from, to, why)
		return
	}
	r.Recorder.Eventf(s.cluster, nil, corev1.EventTypeNormal, ReasonScaledDown, "Reconcile",
		"scaling from %d to %d gateways: %s; removing %s", from, to, why, cmp.Or(s.step.Victim, "one"))
}
