package controllers

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
)

// reports returns a gateway that reports this state of its rebalancing.
func reports(pod, state, reason string, excess int) gateways.Observation {
	return gateways.Observation{Pod: pod, Reading: &gateways.Reading{
		Rebalance: &gateways.Rebalance{Policy: "Even", State: state, Reason: reason, Excess: excess},
	}}
}

func TestBalanced(t *testing.T) {
	ending := reports("d", "resting", "it is draining", 0)
	ending.Terminating = true
	off := reports("c", "", "", 0)
	off.Reading.Rebalance.Policy = "Off"
	for name, tt := range map[string]struct {
		seen []gateways.Observation
		want metav1.Condition
	}{
		"no reports": {
			[]gateways.Observation{{Pod: "a"}},
			condition("Balanced", metav1.ConditionUnknown, ReasonNotObserved, "no gateway has reported yet"),
		},
		"even, and one is terminating": {
			[]gateways.Observation{reports("a", "even", "", 3), reports("b", "even", "", 0), ending},
			condition("Balanced", metav1.ConditionTrue, ReasonEven, "connections are evenly distributed"),
		},
		"shedding": {
			[]gateways.Observation{
				reports("b", "shedding", "text", 40), reports("a", "shedding", "text", 50), reports("c", "resting", "", 0),
			},
			condition("Balanced", metav1.ConditionFalse, ReasonRebalancing,
				"moving clients that have been connected for ten minutes to gateways with fewer, from a (50 above the mean); b (40 above the mean)"),
		},
		"stopped": {
			[]gateways.Observation{reports("a", "shedding", "", 40), reports("b", "stopped", "clients come back", 50)},
			condition("Balanced", metav1.ConditionFalse, ReasonRebalanceStopped,
				"rebalancing stopped because it had no effect: b (50 above the mean): clients come back"),
		},
		"not updated yet": {
			[]gateways.Observation{
				reports("a", "even", "", 0), {Pod: "b", Reading: &gateways.Reading{}}, off,
			},
			condition("Balanced", metav1.ConditionUnknown, ReasonRebalanceResting,
				"rebalancing rests: b does not have this setting yet; c does not have this setting yet"),
		},
		"resting": {
			[]gateways.Observation{reports("a", "resting", "new gateways", 0), reports("b", "even", "", 0)},
			condition("Balanced", metav1.ConditionUnknown, ReasonRebalanceResting, "rebalancing rests: a: new gateways"),
		},
	} {
		require.Equal(t, tt.want, balanced(tt.seen), name)
	}
}

func TestBalancedNeedsThePolicy(t *testing.T) {
	o := observed(2, appsv1.DeploymentStatus{})
	o.snapshot.Gateways = []gateways.Observation{reports("a", "even", "", 0)}
	s := buildStatus(&v1alpha1.RealtimeClusterStatus{}, o)
	require.True(t, meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionBalanced))
	o.cluster.Spec.Rebalance.Policy = settings.RebalanceOff
	s = buildStatus(&s, o)
	require.Nil(t, meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionBalanced))
}

func TestRebalancingEvents(t *testing.T) {
	recorder := events.NewFakeRecorder(100)
	r := &Reconciler{Recorder: recorder}
	var before []metav1.Condition
	for _, step := range []struct {
		status metav1.ConditionStatus
		reason string
		want   string
	}{
		{metav1.ConditionUnknown, ReasonRebalanceResting, ""},
		{metav1.ConditionTrue, ReasonEven, ""},
		{metav1.ConditionFalse, ReasonRebalancing, "Normal Rebalancing"},
		{metav1.ConditionFalse, ReasonRebalancing, ""},
		{metav1.ConditionTrue, ReasonEven, "Normal Even"},
		{metav1.ConditionFalse, ReasonRebalanceStopped, "Warning RebalanceStopped"},
		{metav1.ConditionFalse, ReasonRebalanceStopped, ""},
		{metav1.ConditionUnknown, ReasonRebalanceResting, ""},
	} {
		after := []metav1.Condition{condition(v1alpha1.ConditionBalanced, step.status, step.reason, "text")}
		r.recordChanges(&v1alpha1.RealtimeCluster{}, before, after)
		before = after
		got := ""
		if len(recorder.Events) > 0 {
			got = <-recorder.Events
		}
		if step.want == "" {
			require.Empty(t, got, "%v", step)
		} else {
			require.Regexp(t, "^"+step.want, got, "%v", step)
		}
	}
}
