package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
)

// A fakeAPI has one cluster, web/chat, and a reconciler for it. controllers/envtest tests what
// depends on a real API server.
type fakeAPI struct {
	client.Client
	t        *testing.T
	r        *Reconciler
	events   *events.FakeRecorder
	readings map[string]*gateways.Reading // by pod
	now      time.Time
	// refused has the errors for calls such as "apply Service". If set, hook decides instead.
	refused map[string]error
	hook    func(call string) error
	// frozen makes writes succeed without an effect.
	frozen bool
	log    []string
}

func newFakeAPI(t *testing.T, spec string, others ...client.Object) *fakeAPI {
	t.Helper()
	scheme := runtime.NewScheme() // of NewScheme's many kinds, the fake client would make a map for each call
	for _, add := range []func(*runtime.Scheme) error{
		discoveryv1.AddToScheme,
		appsv1.AddToScheme, corev1.AddToScheme, networkingv1.AddToScheme, policyv1.AddToScheme, v1alpha1.AddToScheme,
	} {
		require.NoError(t, add(scheme))
	}
	for _, kind := range resources.OptionalKinds {
		scheme.AddKnownTypeWithName(kind, &unstructured.Unstructured{})
	}
	cluster := &v1alpha1.RealtimeCluster{Namespace: "web", Name: "chat", UID: "1", Generation: 1}
	require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &cluster.Spec))
	f := &fakeAPI{
		t: t, events: events.NewFakeRecorder(100), readings: map[string]*gateways.Reading{}, now: time.Unix(1_000_000, 0),
	}
	f.Client = fake.NewClientBuilder().WithScheme(scheme).WithTypeConverters(managedfields.NewDeducedTypeConverter()).
		WithStatusSubresource(cluster, &corev1.Pod{}).WithObjects(append(others, cluster)...).
		WithIndex(&corev1.Event{}, "involvedObject.uid", func(o client.Object) []string {
			return []string{string(o.(*corev1.Event).InvolvedObject.UID)}
		}).
		Build()
	now := func() time.Time { return f.now }
	f.r = &Reconciler{
		Client: f.intercepted(), Reader: f.intercepted(), Recorder: f.events, DefaultImage: "starling:v1", Now: now,
		TakeOut: f.takeOut, Namespace: "operators", Loads: NewLoads(), Metrics: NewMetrics(nil),
		Poller: gateways.NewPoller(func(_ context.Context, target gateways.Target) (*gateways.Reading, error) {
			if r := f.readings[target.Address]; r != nil {
				return r, nil
			}
			return nil, errors.New("unreachable")
		}, now),
	}
	return f
}

// intercepted returns a client that obeys refused, hook and frozen.
func (f *fakeAPI) intercepted() client.Client {
	call := func(verb string, o runtime.Object, do func() error) error {
		kind, err := f.GroupVersionKindFor(o)
		require.NoError(f.t, err)
		if err = f.refused[verb+" "+kind.Kind]; f.hook != nil {
			err = f.hook(verb + " " + kind.Kind)
		}
		if err != nil || f.frozen && verb != "get" {
			return err
		}
		return do()
	}
	type api = client.WithWatch
	return interceptor.NewClient(f.Client.(api), interceptor.Funcs{
		Get: func(ctx context.Context, c api, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			return call("get", o, func() error { return c.Get(ctx, key, o) })
		},
		List: func(ctx context.Context, c api, o client.ObjectList, opts ...client.ListOption) error {
			return call("get", o, func() error { return c.List(ctx, o, opts...) })
		},
		Create: func(ctx context.Context, c api, o client.Object, opts ...client.CreateOption) error {
			if _, ok := o.(*authenticationv1.SelfSubjectReview); ok {
				return nil // as for a user who is no ServiceAccount
			}
			return call("create", o, func() error { return c.Create(ctx, o, opts...) })
		},
		Delete: func(ctx context.Context, c api, o client.Object, opts ...client.DeleteOption) error {
			return call("delete", o, func() error { return c.Delete(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, c api, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			return call("patch", o, func() error { return c.Patch(ctx, o, p, opts...) })
		},
		Apply: func(ctx context.Context, c api, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			text, err := json.Marshal(o)
			var kind metav1.PartialObjectMetadata
			require.NoError(f.t, errors.Join(err, json.Unmarshal(text, &kind)))
			return call("apply", &kind, func() error { return c.Apply(ctx, o, opts...) })
		},
		SubResourcePatch: func(
			ctx context.Context, c client.Client, name string, o client.Object, p client.Patch,
			opts ...client.SubResourcePatchOption,
		) error {
			return call(name, o, func() error { return c.SubResource(name).Patch(ctx, o, p, opts...) })
		},
	})
}

func (f *fakeAPI) reconcile() (ctrl.Result, error) {
	logger := funcr.New(func(_, line string) { f.log = append(f.log, line) }, funcr.Options{})
	return f.r.Reconcile(ctrl.LoggerInto(f.t.Context(), logger),
		ctrl.Request{Namespace: "web", Name: "chat"})
}

// settle reconciles without an error, and returns the time until the next reconcile.
func (f *fakeAPI) settle() time.Duration {
	f.t.Helper()
	result, err := f.reconcile()
	require.NoError(f.t, err)
	return result.RequeueAfter
}

// read returns an object that must exist.
func read[T any](f *fakeAPI, name string) *T {
	f.t.Helper()
	o := new(T)
	require.True(f.t, f.get(name, any(o).(client.Object)), name)
	return o
}

// edit changes an object, including its status.
func edit[T any](f *fakeAPI, name string, change func(*T)) {
	f.t.Helper()
	o := read[T](f, name)
	change(o)
	require.NoError(f.t, f.Update(f.t.Context(), any(o).(client.Object)))
	change(o)
	require.NoError(f.t, client.IgnoreNotFound(f.Status().Update(f.t.Context(), any(o).(client.Object))))
}

// terminate deletes an object, but keeps it from disappearing.
func (f *fakeAPI) terminate(o client.Object) {
	f.t.Helper()
	o.SetFinalizers([]string{"test"})
	require.NoError(f.t, f.Update(f.t.Context(), o))
	require.NoError(f.t, f.Delete(f.t.Context(), o))
}

func (f *fakeAPI) cluster() *v1alpha1.RealtimeCluster {
	return read[v1alpha1.RealtimeCluster](f, "chat")
}

func (f *fakeAPI) deployment() *appsv1.Deployment { return read[appsv1.Deployment](f, "chat-gateway") }

// running returns a cluster with the gateways a, b and c, and more fields in its spec.
func running(t *testing.T, fields string) *fakeAPI {
	t.Helper()
	f := newFakeAPI(t, `{auth: {type: Anonymous}, replicas: 3, `+fields+`}`)
	f.settle()
	f.run(map[string]int{"a": 30, "b": 10, "c": 20})
	f.poll()
	return f
}

// get reads an object of the namespace and reports whether it exists.
func (f *fakeAPI) get(name string, into client.Object) bool {
	f.t.Helper()
	err := f.Get(f.t.Context(), types.NamespacedName{Namespace: "web", Name: name}, into)
	require.NoError(f.t, client.IgnoreNotFound(err))
	return err == nil
}

// condition returns a condition of the cluster as status/reason, and its message.
func (f *fakeAPI) condition(kind string) (state, message string) {
	f.t.Helper()
	var cluster v1alpha1.RealtimeCluster
	require.True(f.t, f.get("chat", &cluster))
	c := meta.FindStatusCondition(cluster.Status.Conditions, kind)
	require.NotNil(f.t, c, kind)
	return string(c.Status) + "/" + c.Reason, c.Message
}

// count returns how many new events contain a text.
func (f *fakeAPI) count(text string) int {
	n := 0
	for len(f.events.Events) > 0 {
		if strings.Contains(<-f.events.Events, text) {
			n++
		}
	}
	return n
}

// change changes the spec.
func (f *fakeAPI) change(edit func(*v1alpha1.RealtimeClusterSpec)) {
	f.t.Helper()
	var cluster v1alpha1.RealtimeCluster
	require.True(f.t, f.get("chat", &cluster))
	edit(&cluster.Spec)
	cluster.Generation++
	require.NoError(f.t, f.Update(f.t.Context(), &cluster))
}

// provideSecrets adds the Secrets and keys without which a pod would not run.
func (f *fakeAPI) provideSecrets(pod *corev1.Pod) {
	f.t.Helper()
	for _, ref := range resources.SecretsOf(pod) {
		secret := &corev1.Secret{Namespace: "web", Name: ref.Name}
		_, err := ctrl.CreateOrUpdate(f.t.Context(), f.Client, secret, func() error {
			data := map[string][]byte{ref.Key: []byte("secret")}
			maps.Copy(data, secret.Data)
			secret.Data = data
			return nil
		})
		require.NoError(f.t, err)
	}
}

// run plays the Deployment controller: all gateways are running, with these numbers of connections.
func (f *fakeAPI) run(connections map[string]int) {
	f.t.Helper()
	var d appsv1.Deployment
	require.True(f.t, f.get("chat-gateway", &d))
	for name, n := range connections {
		pod := &corev1.Pod{
			Namespace: "web", Name: name, UID: types.UID(name), Labels: d.Spec.Template.Labels, Annotations: d.Spec.Template.Annotations,
			Spec: d.Spec.Template.Spec,
			Status: corev1.PodStatus{
				Phase: corev1.PodRunning, PodIP: name,
				Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
			},
		}
		require.NoError(f.t, f.Create(f.t.Context(), pod))
		f.provideSecrets(pod)
		r := &gateways.Reading{Node: name, Boot: name, Ready: true, Connections: n}
		for other := range connections {
			if other != name {
				r.Peers = append(r.Peers, gateways.Peer{Node: other, Boot: other, State: "live", LinkedIn: true, LinkedOut: true})
			}
		}
		f.readings[name] = r
	}
	n := int32(len(connections))
	d.Status = appsv1.DeploymentStatus{Replicas: n, UpdatedReplicas: n, ReadyReplicas: n, ObservedGeneration: d.Generation}
	require.NoError(f.t, f.Status().Update(f.t.Context(), &d))
}

// poll polls the gateways, and reports whether the cluster would be reconciled.
func (f *fakeAPI) poll() bool {
	f.t.Helper()
	changed := make(chan event.GenericEvent, 1)
	require.NoError(f.t, (&pollLoop{reconciler: f.r, changed: changed}).pollAll(f.t.Context()))
	return len(changed) == 1
}

func TestReconcileCreatesAndKeepsObjects(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}, ingress: {host: chat.example}, drain: {window: 581s}}`)
	result, err := f.reconcile()
	require.NoError(t, err)
	require.Equal(t, resync, result.RequeueAfter)
	var d appsv1.Deployment
	require.True(t, f.get("chat-gateway", &d))
	require.EqualValues(t, 2, *d.Spec.Replicas)
	require.Equal(t, "starling:v1", d.Spec.Template.Spec.Containers[0].Image)
	var key, same corev1.Secret
	require.True(t, f.get("chat-gateway-mesh-key", &key))
	require.Len(t, key.Data[resources.MeshKeyEntry], 45)
	require.Equal(t, resources.Labels("chat"), key.Labels)
	admins := read[networkingv1.NetworkPolicy](f, "chat-gateway").Spec.Ingress[2].From
	require.Equal(t, "operators", admins[0].NamespaceSelector.MatchLabels[corev1.LabelMetadataName])
	require.Equal(t, "starling:v1", f.cluster().Status.Image)
	require.NotEqual(t, key.Data, newMeshKey(f.cluster()).Data, "keys are random")
	require.Equal(t, new(int32(2)), f.cluster().Spec.Replicas)
	require.True(t, f.get("chat-gateway", &networkingv1.Ingress{}))
	state, _ := f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "False/AsExpected", state)

	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Ingress, s.Replicas = nil, new(int32(3)) })
	_, err = f.reconcile()
	require.NoError(t, err)
	require.False(t, f.get("chat-gateway", &networkingv1.Ingress{}), "no longer wanted")
	require.True(t, f.get("chat-gateway", &d))
	require.EqualValues(t, 3, *d.Spec.Replicas)
	require.True(t, f.get("chat-gateway-mesh-key", &same))
	require.Equal(t, key.Data, same.Data)

	var before, after v1alpha1.RealtimeCluster
	require.True(t, f.get("chat", &before))
	_, err = f.reconcile()
	require.NoError(t, err)
	require.True(t, f.get("chat", &after))
	require.Equal(t, before.ResourceVersion, after.ResourceVersion, "nothing has changed")
	require.Equal(t, 2, f.count("Warning LongDrain"), "one for each spec")

	require.NotEmpty(t, f.r.Metrics.clusters)
	f.poll()
	require.NoError(t, f.Delete(t.Context(), &after))
	_, err = f.reconcile()
	require.NoError(t, err)
	require.Empty(t, f.r.Metrics.clusters)
	f.poll()
	require.Empty(t, f.r.Loads.clusters)
	_, known := f.r.Poller.Snapshot(client.ObjectKeyFromObject(&after))
	require.False(t, known)
}

func TestReconcileReportsFaults(t *testing.T) {
	others := metav1.ObjectMeta{Namespace: "web", Name: "chat-gateway"}
	tests := map[string]struct {
		spec    string
		object  client.Object
		change  func(*fakeAPI)
		want    string
		message string
		exists  bool // whether the Deployment does
	}{
		"image": {
			spec: `{auth: {type: Anonymous}, pod: {image: other}}`, change: func(f *fakeAPI) { f.r.Allowed.Images = []string{} },
			want: "True/NotAllowed", message: "spec.pod.image: other is not allowed",
		},
		"label": {
			spec:   `{auth: {type: Anonymous}, pod: {labels: {app: shop}}}`,
			object: &corev1.Service{ObjectMeta: others, Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "shop"}}},
			want:   "True/NotAllowed", message: "app=shop would add the gateways to the Service chat-gateway",
		},
		"contradiction": {spec: `{auth: {type: JWT}}`, want: "True/InvalidSpec", message: "jwt is required"},
		"someone else's object": {
			object: &appsv1.Deployment{ObjectMeta: others}, want: "True/NameConflict", exists: true,
			message: "Deployment chat-gateway already exists and does not belong to this cluster",
		},
		"someone else's Secret": {
			object: &corev1.Secret{Namespace: "web", Name: "chat-gateway-mesh-key"},
			want:   "True/NameConflict", message: "Secret chat-gateway-mesh-key already exists", exists: true,
		},
		"quota": {
			change: func(f *fakeAPI) {
				f.refused = map[string]error{"apply Deployment": apierrors.NewForbidden(
					appsv1.Resource("deployments"), "chat-gateway", errors.New("exceeded quota: web"))}
			},
			want: "True/QuotaExceeded", message: "exceeded quota: web",
		},
		"rejected": {
			change: func(f *fakeAPI) {
				f.refused = map[string]error{"apply Deployment": apierrors.NewBadRequest("denied by a webhook")}
			},
			want: "True/ApplyRefused", message: "denied by a webhook",
		},
		"missing kind": {
			spec:   `{auth: {type: Anonymous}, httpRoute: {parentRefs: [{name: a}]}}`,
			change: func(f *fakeAPI) { f.r.Kinds = &OptionalKinds{} },
			want:   "True/KindMissing", message: "spec.httpRoute needs the Gateway API", exists: true,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if test.spec == "" {
				test.spec = `{auth: {type: Anonymous}}`
			}
			var objects []client.Object
			if test.object != nil {
				objects = append(objects, test.object)
			}
			f := newFakeAPI(t, test.spec, objects...)
			if test.change != nil {
				test.change(f)
			}
			result, err := f.reconcile()
			require.NoError(t, err)
			require.LessOrEqual(t, result.RequeueAfter, faultWait)
			state, message := f.condition(v1alpha1.ConditionDegraded)
			require.Equal(t, test.want, state)
			require.Contains(t, message, test.message)
			require.Equal(t, test.exists, f.get("chat-gateway", &appsv1.Deployment{}))
		})
	}
}

func TestReconcileRetriesAfterErrors(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}}`)
	f.refused = map[string]error{"apply Service": errors.New("connection refused")}
	_, err := f.reconcile()
	require.ErrorContains(t, err, "applying Service chat-gateway: connection refused")
	require.True(t, f.get("chat-gateway", &appsv1.Deployment{}), "other objects must not wait")
	require.Nil(t, meta.FindStatusCondition(f.cluster().Status.Conditions, v1alpha1.ConditionRolledOut))

	_, err = newFakeAPI(t, `{auth: {type: Anonymous}}`, &appsv1.Deployment{
		Namespace: "web", Name: "chat-gateway", OwnerReferences: []metav1.OwnerReference{
			{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind, Name: "chat", UID: "0", Controller: new(true)},
		},
	}).reconcile()
	require.EqualError(t, err, "Deployment chat-gateway still belongs to a deleted cluster of the same name")

	for _, test := range []struct{ refused, want error }{
		{apierrors.NewConflict(v1alpha1.GroupVersion.WithResource("realtimeclusters").GroupResource(), "chat", nil), nil},
		{errors.New("connection refused"), errors.New("writing the status: connection refused")},
	} {
		f = newFakeAPI(t, `{auth: {type: Anonymous}}`)
		f.refused = map[string]error{"status RealtimeCluster": test.refused}
		result, err := f.reconcile()
		if test.want == nil {
			require.NoError(t, err)
			require.Equal(t, staleWait, result.RequeueAfter)
		} else {
			require.EqualError(t, err, test.want.Error())
		}
	}
}

// A Service that already selects the gateways is not a reason to refuse their label.
func TestServiceThatAppearsLaterIsReported(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}, pod: {labels: {app: shop}}}`)
	require.Equal(t, faultWait, f.settle(), "nothing else makes the operator look")
	require.NoError(t, f.Create(t.Context(), &corev1.Service{
		Namespace: "web", Name: "shop",
		Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "shop"}},
	}))
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(4)) })
	f.settle()
	require.Equal(t, 1, f.count("Warning ServiceConflict spec.pod.labels: the Service shop selects app=shop"))
	require.EqualValues(t, 4, *f.deployment().Spec.Replicas)

	edit(f, "shop", func(s *corev1.Service) { s.Spec.Selector[resources.LabelCluster] = "chat" })
	f.settle()
	state, _ := f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "False/AsExpected", state)
}

func TestShortestWaitCounts(t *testing.T) {
	var s scope
	for _, wait := range []time.Duration{30, 10, 20} {
		s.requeue(wait)
	}
	require.EqualValues(t, 10, s.wait)
}

func TestPausedClusterStaysAsItIs(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}, reconcilePolicy: Paused}`)
	_, err := f.reconcile()
	require.NoError(t, err)
	require.False(t, f.get("chat-gateway", &appsv1.Deployment{}))
	state, _ := f.condition(v1alpha1.ConditionProgressing)
	require.Equal(t, "False/Paused", state)
}

func TestScaleDownRemovesTheLeastUsedGateway(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}, replicas: 3}`)
	_, err := f.reconcile()
	require.NoError(t, err)
	f.run(map[string]int{"a": 30, "b": 10, "c": 20})
	require.True(t, f.poll())
	require.False(t, f.poll(), "nothing has changed")
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(1)) })
	for _, wait := range []time.Duration{scaleWait, resync} {
		result, err := f.reconcile()
		require.NoError(t, err)
		require.Equal(t, wait, result.RequeueAfter)
	}
	require.Equal(t, 1, f.count("ScaledDown scaling from 3 to 2 gateways: set in the spec; removing b"))
	var down dto.Metric
	require.NoError(t, f.r.Metrics.steps.WithLabelValues("web", "chat", "down").Write(&down))
	require.InDelta(t, 1, down.GetCounter().GetValue(), 0)
	var d appsv1.Deployment
	require.True(t, f.get("chat-gateway", &d))
	require.EqualValues(t, 2, *d.Spec.Replicas, "one at a time")
	for name, marked := range map[string]bool{"a": false, "b": true, "c": false} {
		var pod corev1.Pod
		require.True(t, f.get(name, &pod))
		require.Equal(t, marked, pod.Annotations[resources.AnnotationDeletionCost] != "", name)
	}
}

func TestLostGatewayGetsNoNewClients(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}, replicas: 2}`)
	_, err := f.reconcile()
	require.NoError(t, err)
	f.run(map[string]int{"a": 1, "b": 1})
	edit(f, "b", func(p *corev1.Pod) { p.Spec.NodeName = "node-2" })
	lost := f.readings["b"]
	f.readings["b"], f.readings["a"].Peers = nil, nil
	require.True(t, f.poll())
	status := func() (ready corev1.ConditionStatus, lost bool) {
		_, err := f.reconcile()
		require.NoError(t, err)
		var pod corev1.Pod
		require.True(t, f.get("b", &pod))
		for _, c := range pod.Status.Conditions {
			if c.Type == corev1.PodReady {
				ready = c.Status
			}
		}
		return ready, markedLost(&pod)
	}
	ready, marked := status()
	require.Equal(t, corev1.ConditionFalse, ready)
	require.True(t, marked)
	state, message := f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "True/GatewayLost", state)
	require.Contains(t, message, "gateway b on node node-2 does not respond")
	require.False(t, f.poll(), "it stays lost although it is not ready")

	f.readings["b"] = lost
	require.True(t, f.poll())
	_, marked = status()
	require.False(t, marked)
}

func TestAllLostGatewaysAreMarkedAtOnce(t *testing.T) {
	f := running(t, "")
	f.readings["a"].Peers, f.readings["b"], f.readings["c"] = nil, nil, nil
	f.poll()
	f.settle()
	for name, want := range map[string]bool{"a": false, "b": true, "c": true} {
		require.Equal(t, want, markedLost(read[corev1.Pod](f, name)), name)
	}
}

func TestAutoscaling(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}, autoscaling: {minReplicas: 2, maxReplicas: 5, targetConnections: 100,
		scaleUp: {stabilization: 0s, step: 1}, scaleDown: {stabilization: 0s}}}`)
	replicas := func() int32 {
		_, err := f.reconcile()
		require.NoError(t, err)
		var d appsv1.Deployment
		require.True(t, f.get("chat-gateway", &d))
		return *d.Spec.Replicas
	}
	f.poll()
	require.False(t, f.poll(), "there is no Deployment yet")
	require.EqualValues(t, 2, replicas())
	f.run(map[string]int{"a": 100, "b": 100})
	require.True(t, f.poll(), "new gateways")
	require.False(t, f.poll())
	require.EqualValues(t, 2, replicas())

	f.readings["b"].Connections = 300
	require.True(t, f.poll(), "a gateway is needed")
	f.readings["b"].Draining = true
	f.poll()
	require.EqualValues(t, 2, replicas(), "one gateway more than those that serve clients")
	f.readings["b"].Draining = false
	f.poll()
	require.EqualValues(t, 3, replicas())
	require.Equal(t, 1, f.count("ScaledUp scaling from 2 to 3 gateways: the load needs more than 2 gateways"))
	require.Equal(t, f.now.Unix(), f.cluster().Status.Autoscaling.LastScaleTime.Unix())
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.ReconcilePolicy = v1alpha1.ReconcilePaused })
	f.readings["b"].Connections = 400
	f.run(map[string]int{"c": 100})
	f.poll()
	require.False(t, f.poll(), "paused")

	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.ReconcilePolicy = v1alpha1.ReconcileActive })
	require.NoError(t, f.Delete(t.Context(), &appsv1.Deployment{Namespace: "web", Name: "chat-gateway"}))
	require.EqualValues(t, 3, replicas(), "a deleted Deployment comes back at its previous size")
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Autoscaling, s.Replicas = nil, new(int32(2)) })
	require.EqualValues(t, 3, replicas(), "a busy cluster must not shrink")
	require.Equal(t, 1, f.count("ReplicasKept spec.autoscaling was removed: keeping 3 gateways"))
}

func TestCacheOptions(t *testing.T) {
	require.Nil(t, CacheOptions(nil).DefaultNamespaces, "all namespaces")
	require.Contains(t, CacheOptions([]string{"web"}).DefaultNamespaces, "web")
}

func TestStuckPodIsExplained(t *testing.T) {
	created := metav1.NewTime(time.Unix(1_000_000, 0).Add(-stuckAfter))
	pod := &corev1.Pod{
		Namespace: "web", Name: "a", UID: "a", Labels: resources.Labels("chat"), CreationTimestamp: created,
		Spec: corev1.PodSpec{NodeName: "node"}, Status: corev1.PodStatus{Phase: corev1.PodPending},
	}
	f := newFakeAPI(t, `{auth: {type: Anonymous}}`, pod, &corev1.Event{
		Namespace: "web", Name: "a", InvolvedObject: corev1.ObjectReference{UID: "a"},
		Reason: "FailedMount", Message: `secret "keys" not found`,
	})
	result, err := f.reconcile()
	require.NoError(t, err)
	require.Equal(t, stuckAfter, result.RequeueAfter)
	state, message := f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "True/SecretMissing", state)
	require.Equal(t, `pod a is waiting for a Secret: secret "keys" not found`, message)

	f.now = f.now.Add(-time.Second)
	f.settle()
	state, _ = f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "False/AsExpected", state, "the Secret may be on its way")
}

func TestEventsOfANewSpec(t *testing.T) {
	const auto = `autoscaling: {maxReplicas: 9, targetConnections: 9}`
	for fields, want := range map[string][]string{
		`drain: {window: 580s}`:                     {"RolloutStarted"},
		`drain: {window: 1s}, replicas: 5, ` + auto: {"RolloutStarted", "ShortDrain", "ReplicasIgnored"},
	} {
		f := newFakeAPI(t, `{auth: {type: Anonymous}, `+fields+`}`)
		f.r.Kinds = &OptionalKinds{} // none is needed
		f.settle()
		state, _ := f.condition(v1alpha1.ConditionReady)
		require.Equal(t, "False/NoneReady", state)
		edit(f, "chat-gateway", func(d *appsv1.Deployment) { d.Status.Replicas = 2 })
		f.settle()
		var reasons []string
		for len(f.events.Events) > 0 {
			reasons = append(reasons, strings.Fields(<-f.events.Events)[1])
		}
		require.Equal(t, want, reasons)
	}
}

func TestRolloutsAreLoggedWithTheirCause(t *testing.T) {
	f := running(t, "")
	f.settle()
	f.r.DefaultImage = "starling:v2"
	f.settle()
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Demo = true })
	f.settle()
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Pod.PriorityClassName = "high" })
	f.settle()
	const why = `"level"=0 "msg"="replacing gateways" "why"=`
	require.Equal(t, []string{
		why + `"image starling:v2 instead of starling:v1"`, why + `"other gateway settings"`, why + `"other pod settings"`,
	}, f.log)
}

func TestMeshKeySecret(t *testing.T) {
	const name = "chat-gateway-mesh-key"
	f := running(t, "")
	f.refused = map[string]error{"get Secret": apierrors.NewNotFound(schema.GroupResource{}, name)}
	f.hook = func(call string) error { // another operator has just created it
		defer delete(f.refused, call)
		return f.refused[call]
	}
	edit(f, name, func(s *corev1.Secret) { s.Data = nil })
	f.settle()
	state, _ := f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "True/InvalidMeshKey", state)

	edit(f, name, func(s *corev1.Secret) { s.OwnerReferences[0].UID = "0" })
	_, err := f.reconcile()
	require.ErrorContains(t, err, name+" still belongs to a deleted cluster")

	f.change(func(s *v1alpha1.RealtimeClusterSpec) {
		s.Mesh.KeySecretRef = &settings.SecretKeyReference{Name: "own", Key: "k"}
	})
	f.settle()
	require.Contains(t, f.deployment().Spec.Template.Spec.Containers[0].Args,
		"--mesh-old-key-files=/etc/starling/old-mesh-keys/0")
}

func TestUnrelatedObjectsAreLeftAlone(t *testing.T) {
	others := []client.Object{&networkingv1.Ingress{Namespace: "web", Name: "chat-gateway"}}
	for name, selector := range map[string]map[string]string{
		"external": nil, "other": {"app": "other"}, "intended": {"app": "shop", resources.LabelCluster: "chat"},
	} {
		others = append(others, &corev1.Service{
			Namespace: "web", Name: name, Spec: corev1.ServiceSpec{Selector: selector},
		})
	}
	others = append(others, &corev1.Service{
		Namespace: "web", Name: "all",
		Spec: corev1.ServiceSpec{Selector: map[string]string{resources.LabelManagedBy: resources.ManagedBy}},
	})
	f := newFakeAPI(t, `{auth: {type: Anonymous}, pod: {labels: {app: shop}}}`, others...)
	f.settle()
	state, _ := f.condition(v1alpha1.ConditionDegraded)
	require.Equal(t, "False/AsExpected", state)
	require.True(t, f.get("chat-gateway", &networkingv1.Ingress{}))

	for _, owner := range []metav1.OwnerReference{
		{APIVersion: "other/v1", Kind: v1alpha1.Kind, Name: "chat"},
		{APIVersion: v1alpha1.GroupVersion.String(), Kind: "Other", Name: "chat"},
		{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind, Name: "other"},
	} {
		owner.Controller = new(true)
		require.False(t, ofDeletedCluster(&metav1.ObjectMeta{OwnerReferences: []metav1.OwnerReference{owner}}, "chat"))
	}
}

func TestDegradedListsAllProblems(t *testing.T) {
	f := running(t, "")
	edit(f, "a", func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded })
	edit(f, "b", func(p *corev1.Pod) {
		p.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Conditions: []corev1.PodCondition{
			{Type: corev1.DisruptionTarget, LastTransitionTime: metav1.NewTime(f.now)},
		}}
	})
	edit(f, "c", func(p *corev1.Pod) {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: "False", Reason: "Unschedulable"}}
	})
	edit(f, "chat-gateway", func(d *appsv1.Deployment) {
		d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentReplicaFailure, Status: "True"}}
	})
	f.readings["c"].Dependencies = append(refusing(gateways.UseFailing), database("too slow", 60)...)
	require.Equal(t, stuckAfter, f.settle())
	_, message := f.condition(v1alpha1.ConditionDegraded)
	require.Regexp(t, "cannot be created.*b was evicted.*c cannot be scheduled.*refused.*postgres.*c is not ready", message)
	require.Len(t, f.cluster().Status.Gateways, 1, "finished pods do not count")

	f.terminate(read[corev1.Pod](f, "c"))
	f.settle()
	_, message = f.condition(v1alpha1.ConditionDegraded)
	require.NotContains(t, message, " c ")
}

// Without an operator, only its age shows that a status may be wrong.
func TestTheStatusOfAQuietClusterStaysRecent(t *testing.T) {
	f := running(t, "")
	for range 3 {
		wait := f.settle()
		require.Equal(t, f.now.Unix(), f.cluster().Status.CheckedAt.Unix())
		require.Equal(t, 5*time.Minute, wait)
		f.now = f.now.Add(wait)
	}
}
