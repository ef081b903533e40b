package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
)

// takeOutRetry is the time until a failed request to a gateway is sent again.
const takeOutRetry = 3 * time.Second

// takeOut drains the held gateways that cannot serve their clients, and lets them return once they
// can. A drain makes a gateway unready, so it leaves the Service, and moves its clients to others.
func (r *Reconciler) takeOut(ctx context.Context, s *scope) error {
	if s.cluster.Spec.ReconcilePolicy == v1alpha1.ReconcilePaused {
		return nil // the leases end
	}
	out := unfit(&s.seen)
	for i := range s.seen.pods {
		pod := &s.seen.pods[i]
		reading, isOut := gateways.ReadingOf(s.seen.snapshot.Gateways, pod.Name), slices.Contains(out, pod.Name)
		if reading == nil || pod.DeletionTimestamp != nil || !isOut && !reading.IsTakenOut() {
			continue
		}
		s.requeue(gateways.TakeOutLease / 4)
		if err := r.setTakenOut(ctx, pod, isOut); err != nil {
			log.FromContext(ctx).Error(err, "cannot change whether a held gateway serves", "pod", pod.Name, "out", isOut)
			s.requeue(takeOutRetry)
		}
	}
	return nil
}

// unfit returns the pods that should have no clients, as far as working gateways have room.
func unfit(o *observation) (out []string) {
	all, room, isServed := storedCauses(o.deployment), 0, false
	var suspects []*corev1.Pod
	for i := range o.pods {
		pod := &o.pods[i]
		reading := gateways.ReadingOf(o.snapshot.Gateways, pod.Name)
		switch {
		case reading == nil || pod.DeletionTimestamp != nil:
		case len(all) > 0 && all[0].holds(o, pod), reading.IsTakenOut():
			suspects = append(suspects, pod)
		case reading.Ready && podReady(pod):
			room, isServed = room+reading.MaxConnections-reading.Connections, true
		}
	}
	if !isServed {
		return nil
	}
	for _, pod := range suspects {
		reading := gateways.ReadingOf(o.snapshot.Gateways, pod.Name)
		fails := slices.ContainsFunc(all, func(c cause) bool { return c.keepsFromServing(pod, reading, len(suspects)) })
		// After the hold, one with an abandoned template stays out until it is replaced.
		staysOut := reading.IsTakenOut() && (fails || !isNew(o, pod))
		canLeave := !reading.Draining && reading.Connections <= room
		if staysOut || fails && canLeave {
			out, room = append(out, pod.Name), room-reading.Staying()
		}
	}
	return out
}

// keepsFromServing reports whether a held gateway fails its clients because of the cause.
// One that refuses tokens may stay: clients try another, and only they can show that its keys work.
func (c cause) keepsFromServing(pod *corev1.Pod, reading *gateways.Reading, suspects int) bool {
	if !c.isOrigin() {
		d := reading.Need(c.Name)
		return d != nil && d.Fails() && !d.Optional
	}
	// Late in a rollout, a single page must not drain most of the cluster.
	d := reading.Need(gateways.Origins)
	return !allowsOrigin(resources.AllowedOrigins(pod), c.Origin) && (suspects == 1 || d != nil && d.Fails())
}

func (r *Reconciler) setTakenOut(ctx context.Context, pod *corev1.Pod, isOut bool) error {
	ref := resources.MeshKeyOf(pod)
	var secret corev1.Secret
	if err := r.Reader.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: ref.Name}, &secret); err != nil {
		return wrap(err, "reading Secret "+ref.Name)
	}
	keys, err := keyring.Parse(secret.Data[ref.Key])
	if err != nil {
		return fmt.Errorf("reading the mesh key in Secret %s: %w", ref.Name, err)
	}
	return r.TakeOut(ctx, pod.Status.PodIP, keys[0].AdminToken(), isOut)
}
