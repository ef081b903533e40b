package controllers

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
	"github.com/starling-realtime/starling/controllers/scaling"
)

// clustersAtATime limits how many clusters are polled in parallel.
const clustersAtATime = 8

// A pollLoop polls the gateways of all clusters and triggers a reconcile
// when something has changed.
type pollLoop struct {
	reconciler *Reconciler
	every      time.Duration
	changed    chan<- event.GenericEvent
	// fields may be nil.
	fields *fieldRecorder
}

// Start implements manager.Runnable. It runs in the leader only.
func (p *pollLoop) Start(ctx context.Context) error {
	p.reconciler.Metrics.activate()
	ticker := time.NewTicker(p.every)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			if err := p.pollAll(ctx); err != nil && ctx.Err() == nil {
				log.FromContext(ctx).Error(err, "cannot poll gateways")
			}
		}
	}
}

func (p *pollLoop) pollAll(ctx context.Context) error {
	var list v1alpha1.RealtimeClusterList
	if err := p.reconciler.Client.List(ctx, &list); err != nil {
		return wrap(err, "listing clusters")
	}
	p.fields.record(ctx, list.Items, p.reconciler.Now())
	keep := map[types.NamespacedName]bool{}
	// In parallel, so that unresponsive gateways in one cluster do not delay the others.
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(clustersAtATime)
	for i := range list.Items {
		keep[client.ObjectKeyFromObject(&list.Items[i])] = true
		group.Go(func() error { return p.poll(ctx, &list.Items[i]) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	p.reconciler.Poller.Keep(keep)
	p.reconciler.Loads.keep(keep)
	return nil
}

func (p *pollLoop) poll(ctx context.Context, cluster *v1alpha1.RealtimeCluster) error {
	r, key := p.reconciler, client.ObjectKeyFromObject(cluster)
	pods, err := listPods(ctx, r.Client, cluster)
	if err != nil {
		return err
	}
	s := r.newScope(cluster)
	s.seen.pods = pods
	if err := r.readDeployment(ctx, r.Client, s); err != nil {
		return err
	}
	news := r.Poller.Poll(ctx, key, targets(pods, hold.IsHeld(s.seen.deployment)))
	if ctx.Err() != nil {
		return nil //nolint:nilerr // shutting down
	}
	latest, at := r.Poller.Latest(key)
	r.Loads.add(key, latest, slices.ContainsFunc(pods, crashed), at)
	if !news && !r.needsScaling(s) {
		return nil
	}
	select {
	case p.changed <- event.GenericEvent{Object: cluster}:
	case <-ctx.Done():
	}
	return nil
}

// needsScaling reports whether autoscaling wants a different number of gateways than the Deployment
// has, or has begun to wait for a hold.
func (r *Reconciler) needsScaling(s *scope) bool {
	if s.cluster.Spec.Autoscaling == nil || s.cluster.Spec.Stopped || s.paused() || s.seen.deployment == nil {
		return false
	}
	s.seen.snapshot, _ = r.Poller.Snapshot(client.ObjectKeyFromObject(s.cluster))
	decideHold(&s.seen)
	r.decide(s)
	shown := s.cluster.Status.Autoscaling
	isHeldNews := s.seen.decision.Reason == scaling.ReasonHeld && (shown == nil || shown.Reason != scaling.ReasonHeld)
	return isHeldNews || s.seen.replicas != *s.seen.deployment.Spec.Replicas
}

// targets returns the running pods, whose gateways can be polled.
func targets(pods []corev1.Pod, isHeld bool) []gateways.Target {
	var all []gateways.Target
	for i := range pods {
		pod := &pods[i]
		if pod.Status.Phase == corev1.PodRunning && pod.Status.PodIP != "" && started(pod) {
			all = append(all, gateways.Target{
				Pod: pod.Name, Address: pod.Status.PodIP, Terminating: pod.DeletionTimestamp != nil,
				Serving: podReady(pod) || markedLost(pod), Held: isHeld,
			})
		}
	}
	return all
}

// crashed reports whether a pod had a running container, and has none now.
func crashed(pod corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && !started(&pod) && slices.ContainsFunc(pod.Status.ContainerStatuses,
		func(s corev1.ContainerStatus) bool {
			return s.State.Terminated != nil || s.LastTerminationState.Terminated != nil
		})
}

// started reports whether a pod's containers are running. They are not during a crash loop.
func started(pod *corev1.Pod) bool {
	return !slices.ContainsFunc(pod.Status.ContainerStatuses,
		func(s corev1.ContainerStatus) bool { return s.State.Running == nil })
}
