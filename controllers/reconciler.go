package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/controllers/scaling"
)

// Requeue intervals.
const (
	// resync covers Secrets, which are not watched, and renews status.checkedAt.
	resync = 5 * time.Minute
	// faultWait is for faults that can be fixed without changing a watched object.
	faultWait = 30 * time.Second
	// staleWait gives a cache time to catch up.
	staleWait = 200 * time.Millisecond
)

// checkedFor is how long a status that has not changed is not written again.
const checkedFor = time.Minute

// A Reconciler applies the spec of RealtimeClusters. Set its fields before using it.
type Reconciler struct {
	// Client writes objects, and reads from caches that hold only objects with the operator's label.
	Client client.Client
	// Reader reads from the API server.
	Reader   client.Reader
	Recorder events.EventRecorder
	Poller   *gateways.Poller
	TakeOut  gateways.TakeOut
	Loads    *Loads
	Metrics  *Metrics
	// Kinds tracks the optional kinds. If nil, all count as installed.
	Kinds *OptionalKinds
	// DefaultImage is for clusters without spec.pod.image.
	DefaultImage string
	// Allowed restricts the images and Secrets of clusters.
	Allowed Allowed
	// Monitoring is how Prometheus finds and reaches the gateways.
	Monitoring resources.Monitoring
	// Namespace is the operator's own namespace.
	Namespace string
	// Now is [time.Now], except in tests.
	Now func() time.Time
}

// A scope is the state of one reconcile.
type scope struct {
	// cluster has its defaults set; stored is what the API server has.
	cluster, stored *v1alpha1.RealtimeCluster
	seen            observation
	step            scaling.Step
	// notAllowed is set if the spec uses an image, a Secret or a label that it may not.
	notAllowed bool
	// wait is the shortest requeue interval that was requested.
	wait time.Duration
}

// requeue requests another reconcile after the given time.
func (s *scope) requeue(after time.Duration) {
	if s.wait == 0 || after < s.wait {
		s.wait = after
	}
}

// note records a fault for the status and returns any other error.
func (s *scope) note(err error) error {
	if e, ok := errors.AsType[faultError](err); ok {
		s.seen.faults = append(s.seen.faults, e.Fault)
		s.seen.unapplied = append(s.seen.unapplied, e.Fault)
		s.requeue(faultWait)
		return nil
	}
	return err
}

// noteForbidden records a fault if the operator lacks a right, and returns any other error. It is
// for reads without which a reconcile can go on.
func (s *scope) noteForbidden(err error) error {
	if !apierrors.IsForbidden(err) {
		return err
	}
	message := "add the rules in config/rbac/role.yaml to the operator's role: " + firstLine(err.Error())
	s.seen.faults = append(s.seen.faults, Fault{ReasonRightMissing, message})
	s.requeue(faultWait)
	return nil
}

// paused reports whether objects must stay as they are.
func (s *scope) paused() bool {
	return s.notAllowed || s.cluster.Spec.ReconcilePolicy == v1alpha1.ReconcilePaused
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (result ctrl.Result, err error) {
	stored := &v1alpha1.RealtimeCluster{}
	if err := r.Client.Get(ctx, request.NamespacedName, stored); err != nil {
		if apierrors.IsNotFound(err) {
			r.Metrics.forget(request.NamespacedName)
		}
		return ctrl.Result{}, wrap(client.IgnoreNotFound(err), "reading the cluster")
	}
	if stored.DeletionTimestamp != nil {
		r.Metrics.forget(request.NamespacedName)
		return ctrl.Result{}, nil // the garbage collector deletes the objects
	}
	s := r.newScope(stored)
	if err := r.observe(ctx, s); err != nil {
		return ctrl.Result{}, err // without an observation, there is nothing to act on or report
	}
	if err := s.note(cmp.Or(r.Allowed.check(&s.cluster.Spec, r.DefaultImage), r.checkLabels(ctx, s))); err != nil {
		return ctrl.Result{}, err
	}
	s.notAllowed = len(s.seen.unapplied) > 0
	defer func() {
		patchErr := r.patchStatus(ctx, s)
		if apierrors.IsConflict(patchErr) {
			// The cache was stale. If it lacks only a status update, no event triggers another reconcile.
			result, patchErr = ctrl.Result{RequeueAfter: staleWait}, nil
		}
		err = errors.Join(err, patchErr)
	}()
	var errs []error
	for _, phase := range []func(context.Context, *scope) error{
		r.settleReplicas, r.markLost, r.markWorking, r.plan, r.ensureObjects, r.takeOut, r.diagnose, r.checkSecrets,
		r.readAddress,
	} {
		errs = append(errs, phase(ctx, s))
	}
	if err := errors.Join(errs...); err != nil {
		s.seen.failed = true
		return ctrl.Result{}, err
	}
	s.requeue(resync)
	if left := timeToGrow(growth(&s.stored.Status, &s.seen), &s.seen); left > 0 {
		s.requeue(left)
	}
	if awaitsHandover(&s.seen) {
		s.requeue(handoverWait)
	}
	return ctrl.Result{RequeueAfter: s.wait}, nil
}

func (r *Reconciler) newScope(stored *v1alpha1.RealtimeCluster) *scope {
	cluster := stored.DeepCopy()
	v1alpha1.SetDefaults(cluster)
	s := &scope{cluster: cluster, stored: stored}
	in := resources.Input{
		Cluster: cluster, DefaultImage: r.DefaultImage, OperatorNamespace: r.Namespace, Monitoring: r.Monitoring,
	}
	s.seen = observation{cluster: cluster, input: in, now: r.Now()}
	return s
}

// ensureObjects applies all objects, and continues after a failure: pods can run without a Service,
// for example. It scales down only after the Deployment has the wanted template, because only then
// is it known what the rollout replaces.
func (r *Reconciler) ensureObjects(ctx context.Context, s *scope) error {
	if s.paused() {
		return nil
	}
	in := s.seen.input
	in.Replicas = s.step.Replicas
	if d := s.seen.deployment; d != nil {
		in.Replicas = max(in.Replicas, *d.Spec.Replicas)
	}
	desired, err := resources.Build(in)
	if errors.Is(err, resources.ErrSpec) {
		return s.note(faultError{Fault{ReasonInvalidSpec, err.Error()}})
	}
	if err != nil {
		return err
	}
	errs, before := []error{s.note(r.ensureMeshKey(ctx, s)), s.note(r.generateKeys(ctx, s))}, s.seen.deployment
	for _, d := range desired {
		err := r.reconcileObject(ctx, s, d)
		if d.Kind == resources.KindDeployment && err == nil {
			r.recordScaling(s, in.Replicas)
			err = r.readDeployment(ctx, r.Reader, s)
			logRollout(ctx, before, s.seen.deployment)
			err = errors.Join(err, r.scaleDown(ctx, s))
		}
		errs = append(errs, s.note(err))
	}
	return errors.Join(errs...)
}

// logRollout logs why the Deployment replaces its pods.
func logRollout(ctx context.Context, before, after *appsv1.Deployment) {
	if before == nil || after == nil || equality.Semantic.DeepEqual(before.Spec.Template, after.Spec.Template) {
		return
	}
	old, now := &before.Spec.Template, &after.Spec.Template
	why := "other pod settings"
	if from, to := old.Spec.Containers[0].Image, now.Spec.Containers[0].Image; from != to {
		why = fmt.Sprintf("image %s instead of %s", to, from)
	} else if key := resources.AnnotationConfigHash; old.Annotations[key] != now.Annotations[key] {
		why = "other gateway settings"
	}
	log.FromContext(ctx).Info("replacing gateways", "why", why)
}

// observe reads the current state of the cluster.
func (r *Reconciler) observe(ctx context.Context, s *scope) error {
	if err := r.readDeployment(ctx, r.Reader, s); err != nil {
		return err
	}
	pods, err := listPods(ctx, r.Client, s.cluster)
	if err != nil {
		return err
	}
	s.setPods(pods)
	s.seen.input.OldMeshKeys = resources.OldMeshKeys(s.seen.input, s.seen.deployment, s.seen.pods)
	s.seen.snapshot, s.seen.polled = r.Poller.Snapshot(client.ObjectKeyFromObject(s.cluster))
	err = r.readRevision(ctx, s)
	decideHold(&s.seen)
	return err
}

// readDeployment reads the Deployment. Read it from the API server before scaling: a stale number
// of replicas would lead to a wrong step.
func (r *Reconciler) readDeployment(ctx context.Context, from client.Reader, s *scope) error {
	key := client.ObjectKey{Namespace: s.cluster.Namespace, Name: resources.GatewayName(s.cluster.Name)}
	deployment := &appsv1.Deployment{}
	switch err := from.Get(ctx, key, deployment); {
	case apierrors.IsNotFound(err):
		s.seen.deployment = nil
	case err != nil:
		return fmt.Errorf("reading the Deployment: %w", err)
	case belongsTo(deployment, s.cluster):
		s.seen.deployment = deployment
	}
	return nil
}

// readAddress finds out where clients connect from outside.
func (r *Reconciler) readAddress(ctx context.Context, s *scope) error {
	var service corev1.Service
	key := client.ObjectKey{Namespace: s.cluster.Namespace, Name: resources.GatewayName(s.cluster.Name)}
	err := r.Client.Get(ctx, key, &service)
	s.seen.address = resources.PublicAddress(&s.cluster.Spec, &service)
	return wrap(client.IgnoreNotFound(err), "reading the Service")
}

// listPods lists a cluster's pods, except those that have finished.
func listPods(ctx context.Context, from client.Reader, cluster *v1alpha1.RealtimeCluster) ([]corev1.Pod, error) {
	all, err := listAllPods(ctx, from, cluster)
	// An evicted pod remains in the list.
	return slices.DeleteFunc(all, func(pod corev1.Pod) bool {
		return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
	}), err
}

func listAllPods(ctx context.Context, from client.Reader, cluster *v1alpha1.RealtimeCluster) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := from.List(ctx, &list, client.InNamespace(cluster.Namespace),
		client.MatchingLabels(resources.Selector(cluster.Name)))
	return list.Items, wrap(err, "listing the pods")
}

// diagnose looks for the causes of problems. It lists events only for stuck pods.
func (r *Reconciler) diagnose(ctx context.Context, s *scope) error {
	all, err := listAllPods(ctx, r.Client, s.cluster)
	if err != nil {
		return err
	}
	now := r.Now()
	latest, _ := r.Poller.Latest(client.ObjectKeyFromObject(s.cluster))
	latest = markTerminating(latest, s.seen.pods)
	s.seen.faults = slices.Concat(s.seen.faults, diagnosePods(s.seen.pods, memoryAdvice(&s.cluster.Spec), now),
		diagnoseEvicted(all, now), strandedFaults(&s.seen),
		diagnoseGateways(s.seen.pods, latest, now), diagnoseRefused(latest), diagnoseDependencies(latest, &s.seen.hold))
	if s.seen.deployment != nil {
		s.seen.faults = append(s.seen.faults, diagnoseDeployment(s.seen.deployment)...)
	}
	isBlocking := func(f Fault) bool { return slices.Contains(blocking, f.Reason) }
	if slices.ContainsFunc(allFaults(&s.seen), isBlocking) || len(unmetFaults(&s.seen)) > 0 {
		s.requeue(stuckAfter) // time alone ends a crash loop, or stalls a rollout
	}
	for i := range s.seen.pods {
		pod := &s.seen.pods[i]
		if pod.Status.Phase == corev1.PodPending || pod.DeletionTimestamp == nil && !podReady(pod) {
			s.requeue(stuckAfter)
		}
		if !stuck(pod, now) {
			continue
		}
		var list corev1.EventList
		err := r.Reader.List(ctx, &list, client.InNamespace(pod.Namespace),
			client.MatchingFields{"involvedObject.uid": string(pod.UID)}, client.Limit(100))
		if err != nil {
			return fmt.Errorf("listing the events of pod %s: %w", pod.Name, err)
		}
		if fault, ok := diagnoseEvents(pod, list.Items); ok {
			s.seen.faults = append(s.seen.faults, fault)
			break // the others are probably stuck for the same reason
		}
	}
	return nil
}

// patchStatus writes the status if it has changed or is old, and records events for the changes.
// It fails with a conflict if the cluster was read from a stale cache; otherwise,
// events would be recorded twice.
func (r *Reconciler) patchStatus(ctx context.Context, s *scope) error {
	status := buildStatus(&s.stored.Status, &s.seen)
	r.Metrics.set(client.ObjectKeyFromObject(s.cluster), &s.seen, &status)
	isRecent := status.CheckedAt != nil && s.seen.now.Sub(status.CheckedAt.Time) < checkedFor
	if isRecent && equality.Semantic.DeepEqual(status, s.stored.Status) {
		return nil
	}
	status.CheckedAt = &metav1.Time{Time: s.seen.now.Truncate(time.Second)}
	patched := s.stored.DeepCopy()
	patched.Status = status
	err := r.Client.Status().Patch(ctx, patched,
		client.MergeFromWithOptions(s.stored, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldOwner))
	if err != nil {
		return wrap(client.IgnoreNotFound(err), "writing the status")
	}
	r.recordChanges(s.stored, s.stored.Status.Conditions, status.Conditions)
	r.recordLosses(s.stored, s.stored.Status.Gateways, status.Gateways)
	if old := s.stored.Status.ObservedGeneration; old == nil || *old != s.cluster.Generation {
		r.warnOfSpec(s.cluster, s.seen.replicas)
	}
	return nil
}
