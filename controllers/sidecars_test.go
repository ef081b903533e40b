package controllers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestTheStatusNamesASidecarThatFails(t *testing.T) {
	now := time.Now()
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	ended := func(code int32, reason string) corev1.ContainerState {
		at := metav1.NewTime(now)
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			ExitCode: code, Reason: reason, StartedAt: at, FinishedAt: at,
		}}
	}
	for _, test := range []struct {
		name        string
		state, last corev1.ContainerState
		want        string
		isStuck     bool
	}{
		{name: "proxy", state: waiting("ImagePullBackOff"), want: "container proxy of pod a cannot pull image"},
		{name: "proxy", state: waiting("CrashLoopBackOff"), want: "container proxy of pod a keeps crashing"},
		{name: "proxy", state: ended(0, ""), last: ended(0, ""), want: "container proxy of pod a keeps crashing"},
		{name: "proxy", state: ended(137, "OOMKilled"), want: "raise this container's limit"},
		{name: "prepare", state: ended(1, ""), last: ended(1, ""), want: "container prepare of pod a keeps crashing"},
		{name: "prepare", state: ended(0, ""), last: ended(1, "")},
		{name: "prepare", state: waiting("PodInitializing"), isStuck: true}, // a Secret may be missing
	} {
		pod := corev1.Pod{
			Name: "a",
			Spec: corev1.PodSpec{NodeName: "node", InitContainers: []corev1.Container{
				{Name: "prepare"}, {Name: "proxy", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)},
			}},
			Status: corev1.PodStatus{
				Phase: corev1.PodPending,
				InitContainerStatuses: []corev1.ContainerStatus{
					{Name: test.name, State: test.state, LastTerminationState: test.last},
				},
				ContainerStatuses: []corev1.ContainerStatus{{Name: "gateway", State: waiting("PodInitializing")}},
			},
		}
		require.Equal(t, test.isStuck, stuck(&pod, now))
		if faults := diagnosePods([]corev1.Pod{pod}, "", now); test.want == "" {
			require.Empty(t, faults)
		} else {
			require.Len(t, faults, 1)
			require.Contains(t, faults[0].Message, test.want)
		}
	}
}
