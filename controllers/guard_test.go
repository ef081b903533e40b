package controllers

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
	"github.com/starling-realtime/starling/controllers/resources"
)

func TestSplitPausesTheDeployment(t *testing.T) {
	f := running(t, "")
	edit(f, "chat-gateway", func(d *appsv1.Deployment) { d.Status.UpdatedReplicas = 1 })
	f.readings["a"].Peers[0].LinkedIn = false
	f.poll()
	f.now = f.now.Add(gateways.DebounceTime)
	f.poll()
	f.settle()
	require.True(t, f.deployment().Spec.Paused)
	state, split := f.condition(v1alpha1.ConditionMeshConverged)
	require.Equal(t, "False/SplitMesh", state)
	_, message := f.condition(v1alpha1.ConditionDegraded)
	require.Contains(t, message, "the rollout is paused until all gateways are connected to each other: "+split)

	f.r.Poller.Keep(nil) // the operator restarts
	f.settle()
	_, message = f.condition(v1alpha1.ConditionDegraded)
	require.Contains(t, message, "the state of the mesh is unknown: the gateways have not been polled yet")
}

const withStorage = `storage: {postgres: {urlSecretRef: {name: db, key: uri}}}`

func otherSecret(s *v1alpha1.RealtimeClusterSpec) { s.Storage.Postgres.URLSecretRef.Name = "typo" }

// startNew changes a running cluster whose gateways can store, and plays the Deployment controller,
// which starts the gateway d. Its database has this state.
func (f *fakeAPI) startNew(change func(*v1alpha1.RealtimeClusterSpec), reports needs) {
	f.t.Helper()
	const revision = "deployment.kubernetes.io/revision"
	f.settle()
	for name := range f.readings {
		edit(f, name, func(p *corev1.Pod) { p.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = "old" })
	}
	f.change(change)
	f.settle()
	f.run(map[string]int{"d": 0})
	edit(f, "d", func(p *corev1.Pod) {
		p.Labels[appsv1.DefaultDeploymentUniqueLabelKey], p.CreationTimestamp = "new", metav1.NewTime(f.now)
	})
	edit(f, "chat-gateway", func(d *appsv1.Deployment) {
		d.Annotations = map[string]string{revision: "2"}
		d.Status.Replicas, d.Status.ReadyReplicas = 4, 4
	})
	for number, hash := range map[string]string{"1": "old", "2": "new"} {
		set := &appsv1.ReplicaSet{
			Namespace: "web", Name: hash, Labels: resources.Labels("chat"), Annotations: map[string]string{revision: number},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(f.deployment(), resources.KindDeployment)},
		}
		set.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = hash
		require.NoError(f.t, f.Create(f.t.Context(), set))
	}
	for name, r := range f.readings {
		r.Dependencies, r.Peers, r.MaxConnections = database("", 0), nil, 1000
		for other := range f.readings {
			if other != name {
				r.Peers = append(r.Peers, gateways.Peer{Node: other, Boot: other, LinkedIn: true, LinkedOut: true})
			}
		}
	}
	f.readings["d"].Dependencies = reports
}

// goBack plays the Deployment controller after the first template is wanted again.
func (f *fakeAPI) goBack() {
	f.t.Helper()
	f.settle()
	f.revise("old", "9")
	f.settle()
}

// revise makes a ReplicaSet the Deployment's current one.
func (f *fakeAPI) revise(set, number string) {
	f.t.Helper()
	const revision = "deployment.kubernetes.io/revision"
	edit(f, set, func(s *appsv1.ReplicaSet) { s.Annotations[revision] = number })
	edit(f, "chat-gateway", func(d *appsv1.Deployment) { d.Annotations[revision] = number })
}

// stores changes what a gateway says about its database.
func (f *fakeAPI) paused() bool {
	f.t.Helper()
	f.poll()
	f.settle()
	return f.deployment().Spec.Paused
}

func TestRolloutStopsIfOnlyOldGatewaysCanStore(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many rollouts")
	}
	failing := database("no such host", 0)
	foreign := database("the schema belongs to production/chat", 0)
	image := func(s *v1alpha1.RealtimeClusterSpec) { s.Pod.Image = "starling:v2" }
	for name, test := range map[string]struct {
		change   func(*v1alpha1.RealtimeClusterSpec)
		old, new needs
		want     bool
	}{
		"another Secret":  {otherSecret, database("", 0), failing, true},
		"another image":   {image, database("", 0), failing, true},
		"only other pods": {func(s *v1alpha1.RealtimeClusterSpec) { s.Pod.PriorityClassName = "x" }, database("", 0), failing, true},
		"all can":         {otherSecret, database("", 0), database("", 0), false},
		"none can":        {otherSecret, failing, failing, false},
		"the fix":         {otherSecret, failing, database("", 0), false},
		"storage is removed": {
			func(s *v1alpha1.RealtimeClusterSpec) { s.Storage.Postgres = nil }, database("", 0), nil, false,
		},
		"no guard": {
			func(s *v1alpha1.RealtimeClusterSpec) { image(s); s.Rollout.Guard = v1alpha1.GuardNone },
			database("", 0), failing, false,
		},
		"moving to the schema of another cluster":        {otherSecret, database("", 0), foreign, true},
		"old gateways use the schema of another cluster": {image, database("", 0), foreign, true},
	} {
		t.Run(name, func(t *testing.T) {
			f := running(t, withStorage)
			f.startNew(test.change, test.new)
			f.reports(test.old, "a", "b", "c")
			require.Equal(t, test.want, f.paused())
		})
	}
}

func TestHoldEndsOnlyWhenNewGatewaysCanStore(t *testing.T) {
	f := running(t, withStorage)
	f.startNew(otherSecret, database("no such host", 0))
	require.True(t, f.paused())
	require.Equal(t, 1, f.count(
		"Warning RolloutHeld the rollout is paused until the new gateways can use storage.postgres: no such host"))

	reading := f.readings["d"]
	delete(f.readings, "d")
	require.True(t, f.paused(), "one poll has failed")
	f.readings["d"] = reading
	f.r.Poller.Keep(nil)
	f.settle()
	require.True(t, f.deployment().Spec.Paused, "the operator has restarted")
	require.True(t, f.paused())

	f.reports(database("", 0), "d")
	require.Empty(t, f.out())
	require.False(t, f.paused())
	f.reports(database("no such host", 0), "d")
	require.True(t, f.paused())
	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Storage.Postgres.URLSecretRef.Name = "db" })
	f.goBack()
	require.False(t, f.paused(), "going back")
	require.False(t, hold.IsHeld(f.deployment()))
}

// Kubernetes replaces unavailable pods first, and otherwise the oldest. So a second bad manifest
// would cost a working gateway if the held one ever counted as available.
func TestHeldGatewaysNeverBecomeAvailable(t *testing.T) {
	f := running(t, withStorage)
	f.startNew(otherSecret, database("no such host", 0))
	usual := f.deployment().Spec.MinReadySeconds
	require.True(t, f.paused())
	spec := f.deployment().Spec
	require.Greater(t, time.Duration(spec.MinReadySeconds)*time.Second, 365*24*time.Hour)
	require.Greater(t, *spec.ProgressDeadlineSeconds, spec.MinReadySeconds, "or the API server refuses it")

	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Storage.Postgres.URLSecretRef.Name = "another-typo" })
	require.False(t, f.paused(), "it may replace the held gateway")
	require.Equal(t, spec.MinReadySeconds, f.deployment().Spec.MinReadySeconds)

	f.change(func(s *v1alpha1.RealtimeClusterSpec) { s.Storage.Postgres.URLSecretRef.Name = "db" })
	f.goBack()
	require.Equal(t, usual, f.deployment().Spec.MinReadySeconds)
}

func TestRolloutIsNotCompleteWithoutTheDatabase(t *testing.T) {
	f := running(t, withStorage)
	for _, step := range []struct{ problem, want string }{
		{"no such host", "False/RollingOut"}, {"", "True/RolledOut"}, {"a later outage", "True/RolledOut"},
	} {
		f.reports(database(step.problem, 0), "a")
		require.True(t, f.poll())
		f.settle()
		state, _ := f.condition(v1alpha1.ConditionRolledOut)
		require.Equal(t, step.want, state, step.problem)
	}
}

// The whole folder is mounted, so that a renewed certificate reaches running gateways.
func TestDatabaseCAIsMounted(t *testing.T) {
	f := running(t, `storage: {postgres: {urlSecretRef: {name: db, key: uri}, caSecretRef: {name: db-ca, key: ca.crt}}}`)
	require.Contains(t, resources.SecretsOf(read[corev1.Pod](f, "a")),
		settings.SecretKeyReference{Name: "db-ca", Key: "ca.crt"})
}

func TestEachLossOfMessagesIsOneEvent(t *testing.T) {
	f := running(t, withStorage)
	events := func(reason string, resets, gaps int) int {
		r := *f.readings["a"]
		r.Stored.Archive, f.readings["a"] = &gateways.Archive{Resets: resets, Gaps: gaps}, &r
		f.poll()
		f.settle()
		return f.count("Warning " + reason)
	}
	require.Equal(t, 1, events(ReasonArchiveReset, 1, 0))
	require.Equal(t, 1, events(ReasonArchiveGap, 1, 3))
	reading := f.readings["a"]
	delete(f.readings, "a")
	f.poll()
	f.settle()
	f.readings["a"] = reading
	require.Zero(t, events("Archive", 1, 3), "one poll has failed")
	restarted := *reading
	restarted.Boot, f.readings["a"] = "restarted", &restarted
	require.Equal(t, 1, events("Archive", 0, 1))
	f.r.Poller.Keep(nil)
	require.Zero(t, events("Archive", 0, 1), "the operator has restarted")
	f.r.Poller.Keep(nil)
	f.settle()
	require.Equal(t, 1, events(ReasonArchiveReset, 1, 1), "a loss while the operator restarted")
}

func TestARoleWithoutReplicaSetsIsReported(t *testing.T) {
	f := running(t, withStorage)
	f.startNew(otherSecret, database("no such host", 0))
	f.refused = map[string]error{
		"get ReplicaSetList": apierrors.NewForbidden(appsv1.Resource("replicasets"), "", errors.New("no list")),
	}
	require.True(t, f.paused())
	_, message := f.condition(v1alpha1.ConditionDegraded)
	require.Contains(t, message, "to the operator's role: listing the ReplicaSets")
}
