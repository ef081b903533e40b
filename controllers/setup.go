package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
)

// Options configure the controller. Zero durations and a zero Concurrency select the defaults.
type Options struct {
	// DefaultImage is for clusters without spec.pod.image.
	DefaultImage string
	// Allowed restricts the images and Secrets of clusters. The zero value allows all.
	Allowed Allowed
	// Monitoring is how Prometheus finds and reaches the gateways.
	Monitoring resources.Monitoring
	// Namespace is the operator's own namespace.
	Namespace string
	// Fetch reads a gateway's status. The default reads it from the admin port.
	Fetch gateways.Fetch
	// TakeOut drains a gateway that cannot serve. The default asks its admin port.
	TakeOut gateways.TakeOut
	// PollEvery is the interval between polls of the gateways. The default of 2 s is short enough to
	// notice a lost gateway before its clients reconnect.
	PollEvery time.Duration
	// DiscoverEvery is the interval between checks for optional kinds. The default is 30 s.
	DiscoverEvery time.Duration
	// Concurrency is how many clusters are reconciled in parallel. The default is 4.
	Concurrency int
	// Metrics registers the operator's metrics, unless nil.
	Metrics prometheus.Registerer
	// SkipNameValidation allows several controllers in one process, which tests need.
	SkipNameValidation bool
}

func (o *Options) setDefaults() {
	if o.Fetch == nil {
		o.Fetch = gateways.NewFetch(resources.AdminPort)
	}
	if o.TakeOut == nil {
		o.TakeOut = gateways.NewTakeOut(resources.AdminPort)
	}
	o.PollEvery = cmp.Or(o.PollEvery, 2*time.Second)
	o.DiscoverEvery = cmp.Or(o.DiscoverEvery, 30*time.Second)
	o.Concurrency = cmp.Or(o.Concurrency, 4)
}

// NewScheme returns a scheme with the kinds of Kubernetes and of this project.
func NewScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("registering the Kubernetes kinds: %w", err)
	}
	return scheme, v1alpha1.AddToScheme(scheme)
}

// CacheOptions limits the caches to objects with the operator's label, in the given namespaces or,
// if there are none, in all.
func CacheOptions(namespaces []string) cache.Options {
	options := cache.Options{
		DefaultLabelSelector: labels.SelectorFromSet(labels.Set{resources.LabelManagedBy: resources.ManagedBy}),
		ByObject:             map[client.Object]cache.ByObject{&v1alpha1.RealtimeCluster{}: {Label: labels.Everything()}},
	}
	if len(namespaces) > 0 {
		options.DefaultNamespaces = map[string]cache.Config{}
		for _, namespace := range namespaces {
			options.DefaultNamespaces[namespace] = cache.Config{}
		}
	}
	return options
}

// ClientOptions keeps Secrets and Events out of the caches.
func ClientOptions() client.Options {
	return client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}, &corev1.Event{}}}}
}

// Setup adds the controller to a manager that was created with [NewScheme], [CacheOptions] and
// [ClientOptions].
func Setup(mgr manager.Manager, options Options) error {
	options.setDefaults()
	lookup, err := discovery.NewDiscoveryClientForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return fmt.Errorf("creating a discovery client: %w", err)
	}
	kinds := &OptionalKinds{discovery: lookup, every: options.DiscoverEvery, present: map[schema.GroupVersionKind]bool{}}
	r := &Reconciler{
		Client: mgr.GetClient(), Reader: mgr.GetAPIReader(),
		Recorder: loggedRecorder{mgr.GetEventRecorder(resources.ManagedBy), mgr.GetLogger()},
		Poller:   gateways.NewPoller(options.Fetch, time.Now), Loads: NewLoads(), Kinds: kinds,
		TakeOut:      options.TakeOut,
		DefaultImage: options.DefaultImage, Allowed: options.Allowed, Namespace: options.Namespace, Now: time.Now,
		Monitoring: options.Monitoring, Metrics: NewMetrics(options.Metrics),
	}
	woken := make(chan event.GenericEvent)
	c, err := newController(mgr, r, woken, options)
	if err != nil {
		return err
	}
	watches := optionalWatches{manager: mgr, controller: c, reconciler: r, woken: woken}
	kinds.appeared, kinds.removed = watches.add, watches.drop
	polling := &pollLoop{reconciler: r, every: options.PollEvery, changed: woken, fields: &fieldRecorder{client: r.Client}}
	announced := mgr.AddReadyzCheck("image", untilDone(r.announcer()))
	return wrap(errors.Join(mgr.Add(kinds), mgr.Add(polling), announced), "adding to the manager")
}

// untilDone returns a readiness check that calls fn until it has succeeded once.
func untilDone(fn func(context.Context) error) func(*http.Request) error {
	var isDone atomic.Bool
	return func(request *http.Request) error {
		if isDone.Load() {
			return nil
		}
		// Reading waits for the caches, which may never be filled.
		ctx, cancel := context.WithTimeout(request.Context(), time.Second)
		defer cancel()
		err := fn(ctx)
		isDone.CompareAndSwap(false, err == nil)
		return err
	}
}

func newController(
	mgr manager.Manager, r *Reconciler, woken <-chan event.GenericEvent, options Options,
) (controller.Controller, error) {
	c, err := ctrl.NewControllerManagedBy(mgr).
		Named("realtimecluster").
		// Only the operator changes the status.
		For(&v1alpha1.RealtimeCluster{}, builder.WithPredicates(
			predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
		Owns(&appsv1.Deployment{}).
		Owns(&corev1.Service{}).
		Owns(&corev1.ServiceAccount{}).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&networkingv1.NetworkPolicy{}).
		Owns(&networkingv1.Ingress{}).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(clusterOfPod)).
		WatchesRawSource(source.Channel(woken, &handler.EnqueueRequestForObject{})).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: options.Concurrency, SkipNameValidation: &options.SkipNameValidation,
		}).
		Build(r)
	return c, wrap(err, "creating the controller")
}

// clusterOfPod finds a gateway's cluster by label, because the owner of a pod is a ReplicaSet.
func clusterOfPod(_ context.Context, pod client.Object) []ctrl.Request {
	name := pod.GetLabels()[resources.LabelCluster]
	if name == "" {
		return nil
	}
	return []ctrl.Request{{Namespace: pod.GetNamespace(), Name: name}}
}

// watchTimeout limits how long it may take to start a watch.
const watchTimeout = 10 * time.Second

// optionalWatches starts and stops the watches of optional kinds.
type optionalWatches struct {
	manager    manager.Manager
	controller controller.Controller
	reconciler *Reconciler
	woken      chan<- event.GenericEvent
}

func (w *optionalWatches) add(ctx context.Context, object *unstructured.Unstructured) error {
	owner := handler.EnqueueRequestForOwner(w.manager.GetScheme(), w.manager.GetRESTMapper(), &v1alpha1.RealtimeCluster{},
		handler.OnlyControllerOwner())
	kind := source.Kind[client.Object](w.manager.GetCache(), object, owner)
	if err := w.controller.Watch(kind); err != nil {
		return err
	}
	// Create objects only once their deletion would be noticed.
	syncing, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	if err := kind.WaitForSync(syncing); err != nil {
		return errors.Join(err, w.manager.GetCache().RemoveInformer(ctx, object))
	}
	return w.wakeAll(ctx)
}

// drop stops the informer, which would otherwise keep logging that its kind is gone.
func (w *optionalWatches) drop(ctx context.Context, object *unstructured.Unstructured) {
	if err := w.manager.GetCache().RemoveInformer(ctx, object); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot stop watching kind", "kind", object.GetKind())
	}
	if err := w.wakeAll(ctx); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot reconcile after kind was removed", "kind", object.GetKind())
	}
}

func (w *optionalWatches) wakeAll(ctx context.Context) error {
	var list v1alpha1.RealtimeClusterList
	if err := w.reconciler.Client.List(ctx, &list); err != nil {
		return fmt.Errorf("listing clusters: %w", err)
	}
	for i := range list.Items {
		select {
		case w.woken <- event.GenericEvent{Object: &list.Items[i]}:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// The operator's permissions, from which `make generate` builds config/rbac/role.yaml. Grant only
// what the code uses: no delete for objects that are never deleted, and no list or watch for
// Secrets. Patching Secrets is for spec.generateSecret, pods for the deletion cost and the budget's
// label, their status for marking lost gateways as not ready, and clusters for spec.replicas.
//
// +kubebuilder:rbac:groups=realtime.starling.dev,resources=realtimeclusters,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=realtime.starling.dev,resources=realtimeclusters/status,verbs=patch
// +kubebuilder:rbac:groups=realtime.starling.dev,resources=realtimeclusters/finalizers,verbs=update
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups=apps,resources=replicasets,verbs=list
// +kubebuilder:rbac:groups="",resources=services;serviceaccounts,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies;ingresses,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=gateway.networking.k8s.io,resources=httproutes,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=monitoring.coreos.com,resources=podmonitors,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get;create;patch
// +kubebuilder:rbac:groups=discovery.k8s.io,resources=endpointslices,verbs=list
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups="",resources=pods/status,verbs=patch
// +kubebuilder:rbac:groups="",resources=events,verbs=list
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch
