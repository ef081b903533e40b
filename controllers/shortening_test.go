package controllers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/starling-realtime/starling/controllers/gateways"
)

func TestShorterKeepIsReportedOnce(t *testing.T) {
	const warning = "Warning KeepShortened about 7 messages will be deleted at 1970-01-02T00:00:00Z: "
	const advice = ". To cancel, restore spec.history.rules. To delete them now, run: UPDATE"
	recorder := events.NewFakeRecorder(10)
	r, o := &Reconciler{Recorder: recorder}, observed(1, appsv1.DeploymentStatus{})
	var before []metav1.Condition
	for _, step := range []struct {
		change   string
		messages int
		faults   []Fault
		reason   string
		events   []string
	}{
		{"to 87h", 7, nil, ReasonKeepShortened, []string{warning + "to 87h" + advice}},
		{"to 87h", 8, nil, ReasonKeepShortened, nil},
		{"to 8h", 7, []Fault{{ReasonFull, "full"}}, ReasonFull, []string{"Warning ClusterFull", warning + "to 8h" + advice}},
		{"is removed", 0, nil, ReasonKeepShortened, []string{"fewer messages are kept: is removed. To cancel, " +
			"restore spec.history.rules. To confirm, let all gateways get these rules (with spec.rollout.guard: None"}},
		{"", 0, nil, ReasonAsExpected, []string{"Normal AsExpected"}},
	} {
		reading := &gateways.Reading{}
		if step.change != "" {
			reading.Stored.Archive = &gateways.Archive{Shortening: gateways.Shortening{
				Due: time.Unix(86400, 0), Messages: step.messages, Change: step.change, Confirm: "UPDATE",
			}}
		}
		o.faults, o.snapshot.Gateways = step.faults, []gateways.Observation{{}, {Reading: reading}}
		after := []metav1.Condition{degraded(o)}
		require.Equal(t, step.reason, after[0].Reason)
		r.recordChanges(o.cluster, before, after)
		require.Len(t, recorder.Events, len(step.events))
		for _, want := range step.events {
			require.Contains(t, <-recorder.Events, want)
		}
		require.Empty(t, stalling(after, o))
		before = after
	}
}
