package controllers

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// A stage is an observation, the condition RolledOut that it leads to, and the event, if any.
type stage struct {
	name   string
	seen   *observation
	change func(*observation)
	want   string // status/reason
	event  string
}

func follow(t *testing.T, stages []stage) {
	t.Helper()
	recorder := events.NewFakeRecorder(10)
	r := &Reconciler{Recorder: recorder}
	var before v1alpha1.RealtimeClusterStatus
	for _, s := range stages {
		if s.change != nil {
			s.change(s.seen)
		}
		after := buildStatus(&before, s.seen)
		c := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionRolledOut)
		require.Equal(t, s.want, string(c.Status)+"/"+c.Reason, "%s: %s", s.name, c.Message)
		r.recordChanges(s.seen.cluster, before.Conditions, []metav1.Condition{*c})
		if s.event == "" {
			require.Empty(t, recorder.Events, s.name)
		} else {
			require.Contains(t, <-recorder.Events, s.event, s.name)
		}
		before = after
	}
}

func TestRolloutStages(t *testing.T) {
	settled := appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 3, ReadyReplicas: 3}
	follow(t, []stage{
		{
			"created", observed(3, appsv1.DeploymentStatus{}), func(o *observation) { o.deployment = nil },
			"False/RollingOut", "Normal RolloutStarted",
		},
		{"starting", observed(3, appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 3}), nil, "False/RollingOut", ""},
		{"serving", observed(3, settled), nil, "True/RolledOut", "Normal RolloutComplete"},
		{
			"a gateway restarts", observed(3, appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 3, ReadyReplicas: 2}), nil,
			"False/NotSettled", "",
		},
		{"it is back", observed(3, settled), nil, "True/RolledOut", ""},
		{"scaled", observed(5, settled), func(o *observation) { o.deployment.Generation = 7 }, "False/NotSettled", ""},
		{"scaled back", observed(3, settled), nil, "True/RolledOut", ""},
		{
			"new template, not yet observed by the Deployment controller", observed(3, settled),
			func(o *observation) { o.deployment.Generation = 8 }, "False/NotSettled", "",
		},
		{
			"half way", observed(3, appsv1.DeploymentStatus{Replicas: 4, UpdatedReplicas: 2, ReadyReplicas: 4}),
			func(o *observation) { o.deployment.Generation, o.deployment.Status.ObservedGeneration = 8, 8 },
			"False/RollingOut", "Normal RolloutStarted",
		},
		{
			"the last old gateway is draining", observed(3, settled),
			func(o *observation) { o.pods = []corev1.Pod{ending("chat-x")} },
			"False/RollingOut", "",
		},
		{
			"the same with a stale cache", observed(3, settled), func(o *observation) { o.pods = make([]corev1.Pod, 4) },
			"False/RollingOut", "",
		},
		{"complete", observed(3, settled), nil, "True/RolledOut", "Normal RolloutComplete"},
	})
}

// Ready stays True while an image cannot be pulled, because the old gateways are still serving.
func TestFailedImagePullIsNotRolledOut(t *testing.T) {
	o := observed(3, appsv1.DeploymentStatus{Replicas: 4, UpdatedReplicas: 1, ReadyReplicas: 3})
	o.faults = []Fault{{ReasonImagePull, "pod chat-x cannot pull image starling:v2"}}
	s := buildStatus(&v1alpha1.RealtimeClusterStatus{}, o)
	require.True(t, meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady))
	c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionRolledOut)
	require.Equal(t, metav1.ConditionFalse, c.Status)
	require.Equal(t, "1 of 3 gateways are up to date: pod chat-x cannot pull image starling:v2", c.Message)
}

func TestRejectedSpecIsNotRolledOut(t *testing.T) {
	settled := appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 3, ReadyReplicas: 3}
	refused := func(o *observation) {
		o.faults = []Fault{{ReasonInvalidSpec, "too many rules"}}
		o.unapplied = o.faults
	}
	follow(t, []stage{
		{"before", observed(3, settled), nil, "True/RolledOut", ""},
		{"rejected", observed(3, settled), refused, "False/InvalidSpec", ""},
		{"corrected", observed(3, settled), nil, "True/RolledOut", ""},
		{
			"paused", observed(3, settled), func(o *observation) { o.cluster.Spec.ReconcilePolicy = v1alpha1.ReconcilePaused },
			"False/Paused", "",
		},
	})

	// After a failed apply, the condition must not have the new generation, or `kubectl wait` would
	// return too early.
	before := buildStatus(&v1alpha1.RealtimeClusterStatus{}, observed(3, settled))
	o := observed(3, settled)
	o.cluster.Generation, o.failed = 4, true
	after := buildStatus(&before, o)
	require.EqualValues(t, 3, meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionRolledOut).ObservedGeneration)
	require.EqualValues(t, 4, meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionReady).ObservedGeneration)
}
