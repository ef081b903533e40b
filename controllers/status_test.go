package controllers

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/hold"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/controllers/scaling"
)

func observed(replicas int32, status appsv1.DeploymentStatus) *observation {
	cluster := &v1alpha1.RealtimeCluster{}
	cluster.Name, cluster.Generation = "chat", 3
	cluster.Spec.Replicas = &replicas
	v1alpha1.SetDefaults(cluster)
	return &observation{
		input:   resources.Input{Cluster: cluster, DefaultImage: "starling:v1"},
		cluster: cluster, replicas: replicas,
		deployment: &appsv1.Deployment{
			Spec: appsv1.DeploymentSpec{Replicas: &replicas, ProgressDeadlineSeconds: new(int32(345))}, Status: status,
		},
	}
}

func ending(name string) corev1.Pod {
	now := metav1.Now()
	return corev1.Pod{Name: name, DeletionTimestamp: &now}
}

func TestConditions(t *testing.T) {
	settled := appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 3, ReadyReplicas: 3}
	tests := map[string]struct {
		seen                                *observation
		change                              func(*observation)
		ready, progressing, degraded, drain string
	}{
		"settled": {
			observed(3, settled), nil,
			"True/Serving", "False/Settled", "False/AsExpected", "False/NoneDraining",
		},
		"no Deployment": {
			observed(3, settled), func(o *observation) { o.deployment = nil },
			"False/NotDeployed", "True/RollingOut", "False/AsExpected", "False/NoneDraining",
		},
		"starting": {
			observed(3, appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 3}), nil,
			"False/NoneReady", "True/RollingOut", "False/AsExpected", "False/NoneDraining",
		},
		"one is not ready": {
			observed(3, appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 3, ReadyReplicas: 2}), nil,
			"False/TooFewReady", "True/RollingOut", "False/AsExpected", "False/NoneDraining",
		},
		"scaled to zero": {
			observed(0, appsv1.DeploymentStatus{}), nil,
			"True/ScaledToZero", "False/Settled", "False/AsExpected", "False/NoneDraining",
		},
		"during a rollout": {
			observed(3, appsv1.DeploymentStatus{Replicas: 4, UpdatedReplicas: 1, ReadyReplicas: 4}), nil,
			"True/Serving", "True/RollingOut", "False/AsExpected", "False/NoneDraining",
		},
		"last old gateway": {
			observed(3, appsv1.DeploymentStatus{Replicas: 4, UpdatedReplicas: 3, ReadyReplicas: 4}), nil,
			"True/Serving", "True/RollingOut", "False/AsExpected", "False/NoneDraining",
		},
		"scaling up": {
			observed(5, settled), nil,
			"False/TooFewReady", "True/Scaling", "False/AsExpected", "False/NoneDraining",
		},
		"scaling down": {
			observed(2, settled), nil,
			"True/Serving", "True/Scaling", "False/AsExpected", "False/NoneDraining",
		},
		"one is terminating": {
			observed(3, settled), func(o *observation) { o.pods = []corev1.Pod{ending("chat-x")} },
			"True/Serving", "True/GatewaysTerminating", "False/AsExpected", "True/GatewaysDraining",
		},
		"paused": {
			observed(3, settled), func(o *observation) { o.cluster.Spec.ReconcilePolicy = v1alpha1.ReconcilePaused },
			"True/Serving", "False/Paused", "False/AsExpected", "False/NoneDraining",
		},
		"Deployment not observed": {
			observed(3, settled), func(o *observation) { o.deployment.Generation = 7 },
			"True/Serving", "True/RollingOut", "False/AsExpected", "False/NoneDraining",
		},
		"rollout paused by a user": {
			observed(3, appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 1, ReadyReplicas: 3}),
			func(o *observation) { o.deployment.Spec.Paused = true },
			"True/Serving", "False/RolloutPaused", "False/AsExpected", "False/NoneDraining",
		},
		"rollouts are paused, but none is needed": {
			observed(3, settled), func(o *observation) { o.deployment.Spec.Paused = true },
			"True/Serving", "False/Settled", "False/AsExpected", "False/NoneDraining",
		},
		"split": {
			observed(3, settled), func(o *observation) {
				o.snapshot.Mesh = gateways.MeshStatus{Status: metav1.ConditionFalse, Reason: gateways.ReasonSplit, Message: "split"}
			},
			"True/Serving", "False/Settled", "True/MeshNotConverged", "False/NoneDraining",
		},
		"draining manually": {
			observed(3, settled), func(o *observation) {
				o.pods = []corev1.Pod{{Name: "a"}}
				o.snapshot.Gateways = []gateways.Observation{
					{Pod: "a", Reading: &gateways.Reading{Draining: true}},
				}
			}, "True/Serving", "False/Settled", "False/AsExpected", "True/GatewaysDraining",
		},
		"rollout held by the operator": {
			observed(3, appsv1.DeploymentStatus{Replicas: 4, UpdatedReplicas: 1, ReadyReplicas: 3}), func(o *observation) {
				o.deployment.Spec.Paused = true
				o.deployment.Annotations = map[string]string{resources.AnnotationHeld: "1"}
				o.snapshot.Mesh = gateways.MeshStatus{Status: metav1.ConditionFalse, Reason: gateways.ReasonSplit, Message: "split"}
			}, "True/Serving", "False/RolloutHeld", "True/RolloutHeld", "False/NoneDraining",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if test.change != nil {
				test.change(test.seen)
			}
			decideHold(test.seen)
			s := buildStatus(&v1alpha1.RealtimeClusterStatus{}, test.seen)
			for kind, want := range map[string]string{
				v1alpha1.ConditionReady: test.ready, v1alpha1.ConditionProgressing: test.progressing,
				v1alpha1.ConditionDegraded: test.degraded, v1alpha1.ConditionDraining: test.drain,
			} {
				c := meta.FindStatusCondition(s.Conditions, kind)
				require.Equal(t, want, string(c.Status)+"/"+c.Reason, kind)
				require.NotEmpty(t, c.Message)
			}
			for _, c := range s.Conditions {
				require.EqualValues(t, 3, c.ObservedGeneration, c.Type)
			}
			again := buildStatus(&s, test.seen)
			require.Equal(t, s, again, "the same observation changes nothing")
		})
	}
}

func TestConditionsHaveTheRightNumbers(t *testing.T) {
	for _, test := range []struct {
		all, updated, ready int32
		paused              bool
		want                string
	}{
		{5, 5, 0, false, "0 of 5 gateways are ready; starting gateways: 5"},
		{5, 5, 3, false, "3 of 5 gateways are ready; starting gateways: 2"},
		{3, 3, 2, false, "2 of 5 gateways are ready; scaling from 3 to 5 gateways"},
		{6, 2, 4, false, "4 of 5 gateways are ready; 2 of 5 gateways are up to date"},
		{6, 2, 4, true, "4 of 5 gateways are ready; the rollout is paused with 2 of 5 gateways up to date"},
		{8, 6, 7, false, "5 of 5 gateways are ready; outdated gateways left: 2"},
		{5, 5, 5, false, "5 of 5 gateways are ready; 5 gateways are up to date"},
	} {
		o := observed(5, appsv1.DeploymentStatus{
			Replicas: test.all, UpdatedReplicas: test.updated, ReadyReplicas: test.ready,
		})
		o.deployment.Spec.Paused = test.paused
		require.Equal(t, test.want, ready(o).Message+"; "+progressing(o).Message)
	}
}

func TestConditionsExplainASplitMesh(t *testing.T) {
	o := observed(2, appsv1.DeploymentStatus{})
	o.polled, o.snapshot.Mesh = true, gateways.MeshStatus{Status: "False", Reason: "SplitMesh", Message: "a lost b"}
	require.Equal(t, condition("MeshConverged", "False", "SplitMesh", "a lost b"), converged(o))
	require.Equal(t, "a lost b", degraded(o).Message)
}

func TestStatusHasOnlyKnownCounts(t *testing.T) {
	o := observed(2, appsv1.DeploymentStatus{Replicas: 2, ReadyReplicas: 1})
	o.pods = []corev1.Pod{ending("c"), ending("b"), {Name: "a"}}
	o.snapshot.Gateways = []gateways.Observation{{Pod: "a", Reading: &gateways.Reading{
		Boot: "1", Version: "v1", Connections: 7, Members: 6, Channels: 5, Peers: make([]gateways.Peer, 4),
		Drain: &gateways.Drain{Phase: "serving"},
	}}}
	o.pods[2].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	s := buildStatus(&v1alpha1.RealtimeClusterStatus{}, o)
	require.Equal(t, "draining b, c", meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionDraining).Message)
	require.Contains(t, s.Selector, "realtime.starling.dev/cluster=chat")
	require.Equal(t, v1alpha1.RealtimeClusterStatus{
		Conditions: s.Conditions, Selector: s.Selector, ObservedGeneration: new(int64(3)), Image: "starling:v1",
		Replicas: new(int32(2)), ReadyReplicas: new(int32(1)), Version: "v1",
		Connections: new(int64(7)), Members: new(int64(6)), Channels: new(int64(5)),
		Gateways: []v1alpha1.GatewayStatus{
			{Name: "a", Ready: new(true), BootID: "1", Version: "v1", Connections: new(int32(7)), Peers: new(int32(4))},
			{Name: "b", Ready: new(false)},
			{Name: "c", Ready: new(false)},
		},
	}, s)

	o.pods, o.snapshot.Gateways, o.deployment = nil, nil, nil
	s = buildStatus(&s, o)
	require.Equal(t, v1alpha1.RealtimeClusterStatus{
		Conditions: s.Conditions, Selector: s.Selector, ObservedGeneration: new(int64(3)), Image: "starling:v1",
		Replicas: new(int32(0)), ReadyReplicas: new(int32(0)),
	}, s)
	require.True(t, meta.IsStatusConditionPresentAndEqual(s.Conditions, v1alpha1.ConditionMeshConverged, "Unknown"))
}

func TestLongMessagesAreShortened(t *testing.T) {
	o, long := observed(1, appsv1.DeploymentStatus{}), strings.Repeat("é", maxMessage)
	o.faults = []Fault{{ReasonCrashLoop, long + "x"}}
	o.snapshot.Gateways = []gateways.Observation{reports("a", "resting", long, 0)}
	all := buildStatus(&v1alpha1.RealtimeClusterStatus{}, o).Conditions
	require.Equal(t, long+"…", meta.FindStatusCondition(all, v1alpha1.ConditionDegraded).Message)
	require.Len(t, []rune(meta.FindStatusCondition(all, v1alpha1.ConditionBalanced).Message), maxMessage+1)
	require.Equal(t, long, clip(long, maxMessage))
	require.Equal(t, long[:600]+"…", firstLine(long))
	require.Equal(t, long[:600], lastLine(long[:600]))

	recorder := events.NewFakeRecorder(10)
	(&Reconciler{Recorder: recorder}).recordChanges(o.cluster, nil, all)
	require.Equal(t, "Warning CrashLoop "+long[:maxNote], <-recorder.Events)
}

func TestDegradedHasTheMostSpecificReason(t *testing.T) {
	o := observed(1, appsv1.DeploymentStatus{})
	o.faults = []Fault{
		{ReasonRolloutStuck, "stuck"}, {ReasonCrashLoop, "b"}, {ReasonCrashLoop, "a"}, {ReasonCrashLoop, "a"},
	}
	c := degraded(o)
	require.Equal(t, ReasonCrashLoop, c.Reason)
	require.Equal(t, "a; b; stuck", c.Message)
}

func TestSeverityHasNoDuplicates(t *testing.T) {
	seen := map[string]bool{}
	for _, reason := range severity {
		require.False(t, seen[reason], reason)
		seen[reason] = true
	}
}

func TestDiagnosePods(t *testing.T) {
	waits := func(reason, message string, last *corev1.ContainerStateTerminated) corev1.Pod {
		state := &corev1.ContainerStateWaiting{Reason: reason, Message: message}
		return corev1.Pod{
			Name: "chat-x",
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
				Image: "a:b", RestartCount: 4, State: corev1.ContainerState{Waiting: state},
				LastTerminationState: corev1.ContainerState{Terminated: last},
			}}},
		}
	}
	now := time.Now()
	killed := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled", FinishedAt: metav1.NewTime(now)}
	runs := func(last *corev1.ContainerStateTerminated) corev1.Pod {
		pod := waits("", "", last)
		pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		return pod
	}
	tests := map[string]struct {
		pod  corev1.Pod
		want []Fault
	}{
		"creating": {waits("ContainerCreating", "", nil), nil},
		"pull": {
			waits("ErrImagePull", "not found\nmore", nil),
			[]Fault{{ReasonImagePull, "pod chat-x cannot pull image a:b: ErrImagePull: not found"}},
		},
		"config": {
			waits("CreateContainerConfigError", "no user", nil),
			[]Fault{{
				ReasonContainerConfig, "pod chat-x cannot start its container: CreateContainerConfigError: no user",
			}},
		},
		"crash": {
			waits("CrashLoopBackOff", "", &corev1.ContainerStateTerminated{ExitCode: 1, Message: "x\ny\n"}),
			[]Fault{{ReasonCrashLoop, "pod chat-x keeps crashing (4 restarts): exit code 1, y"}},
		},
		"silent crash": {
			waits("CrashLoopBackOff", "", &corev1.ContainerStateTerminated{ExitCode: 2, FinishedAt: metav1.NewTime(now)}),
			[]Fault{{ReasonCrashLoop, "pod chat-x keeps crashing (4 restarts): exit code 2"}},
		},
		"invalid image": {
			waits("InvalidImageName", "", nil),
			[]Fault{{ReasonImagePull, "pod chat-x cannot pull image a:b: InvalidImageName"}},
		},
		"gated": {corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "SchedulingGated"},
		}}}, nil},
		"unknown": {
			waits("CrashLoopBackOff", "", nil),
			[]Fault{{ReasonCrashLoop, "pod chat-x keeps crashing (4 restarts): unknown exit reason"}},
		},
		"memory": {
			waits("CrashLoopBackOff", "", killed),
			[]Fault{{ReasonOOMKilled, "pod chat-x ran out of memory and was killed: advice"}},
		},
		"memory, but running again": {
			runs(killed),
			[]Fault{{ReasonOOMKilled, "pod chat-x ran out of memory and was killed: advice"}},
		},
		"killed long ago": {
			runs(&corev1.ContainerStateTerminated{Reason: "OOMKilled", FinishedAt: metav1.NewTime(now.Add(-killedFor))}), nil,
		},
		"terminating": {ending("chat-x"), nil},
		"unschedulable": {
			corev1.Pod{Name: "chat-x", Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
				{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable", Message: "0/3 nodes"},
			}}},
			[]Fault{{ReasonUnschedulable, "pod chat-x cannot be scheduled: 0/3 nodes"}},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { require.Equal(t, test.want, diagnosePods([]corev1.Pod{test.pod}, "advice", now)) })
	}
}

func TestCrashLoopIsReportedBetweenItsPauses(t *testing.T) {
	now := time.Now()
	ago := func(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }
	ended := func(start time.Duration) corev1.ContainerState {
		return corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, StartedAt: ago(start), FinishedAt: ago(0)},
		}
	}
	runs := func(since time.Duration) corev1.ContainerState {
		return corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: ago(since)}}
	}
	for name, test := range map[string]struct {
		restarts    int32
		last, state corev1.ContainerState
		want        bool
	}{
		"first crash":              {0, corev1.ContainerState{}, ended(time.Second), false},
		"first restart":            {1, ended(time.Second), runs(0), false},
		"second crash":             {1, ended(2 * time.Second), ended(time.Second), true},
		"after the longest pause":  {9, ended(5 * time.Minute), runs(time.Second), true},
		"recovered":                {9, ended(5 * time.Minute), runs(recoveryTime), false},
		"one crash in many months": {9, ended(900 * time.Hour), runs(time.Second), false},
	} {
		fault, _ := diagnoseContainer(&corev1.Pod{}, &corev1.ContainerStatus{
			RestartCount: test.restarts, LastTerminationState: test.last, State: test.state,
		}, "", now)
		require.Equal(t, test.want, fault.Reason == ReasonCrashLoop, name)
	}
}

func TestDiagnoseEvicted(t *testing.T) {
	now := time.Now()
	pod := corev1.Pod{Name: "chat-x", Status: corev1.PodStatus{
		Phase: corev1.PodFailed, Reason: "Evicted", Message: "The node was low on resource: memory.",
		Conditions: []corev1.PodCondition{
			{Type: corev1.PodReady, LastTransitionTime: metav1.NewTime(now)},
			{Type: corev1.DisruptionTarget, LastTransitionTime: metav1.NewTime(now)},
		},
	}}
	require.Equal(t, []Fault{{ReasonEvicted, "pod chat-x was evicted: The node was low on resource: memory."}},
		diagnoseEvicted([]corev1.Pod{pod, {}}, now))
	require.Empty(t, diagnoseEvicted([]corev1.Pod{pod}, now.Add(killedFor)))
	pod.Status.Reason = ""
	require.Empty(t, diagnoseEvicted([]corev1.Pod{pod}, now), "its node is drained")
}

func TestDiagnoseGateways(t *testing.T) {
	now := time.Now()
	pod := func(name string, ready corev1.ConditionStatus) corev1.Pod {
		return corev1.Pod{Name: name, Status: corev1.PodStatus{
			Phase:      corev1.PodRunning,
			Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}},
			ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{
				Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now)},
			}}},
		}}
	}
	pods := []corev1.Pod{pod("a", corev1.ConditionTrue), pod("b", corev1.ConditionTrue), pod("c", corev1.ConditionFalse)}
	a := &gateways.Reading{Connections: 98, MaxConnections: 100}
	b := &gateways.Reading{Connections: 97, MaxConnections: 100}
	all := []gateways.Observation{
		{Pod: "a", Reading: a},
		{Pod: "b", Reading: b},
		{Pod: "c", Reading: &gateways.Reading{Reason: "syncing"}},
	}
	require.Empty(t, diagnoseGateways(pods, all, now), "one gateway has room, and one is starting")
	b.Connections = 100
	faults := diagnoseGateways(pods, all, now.Add(startTime))
	require.Len(t, faults, 2)
	require.Equal(t, Fault{ReasonGatewayNotReady, "gateway c is not ready: syncing"}, faults[0])
	require.Equal(t, ReasonFull, faults[1].Reason)
	faults = diagnoseGateways(pods, nil, now.Add(startTime))
	require.Equal(t, "gateway c is not ready: it does not respond", faults[0].Message)
	b.Connections, b.Draining = 0, true
	require.Equal(t, ReasonFull, diagnoseGateways(pods, all, now)[0].Reason, "a draining gateway has no room")
	pods[2].Status.Phase = corev1.PodPending
	require.Empty(t, diagnoseGateways(pods[2:], nil, now.Add(startTime)))

	crashing, lost := pod("c", corev1.ConditionFalse), pod("d", corev1.ConditionFalse)
	crashing.Status.ContainerStatuses[0].State.Running = nil
	lost.Status.Conditions[0] = corev1.PodCondition{Type: conditionLost, Status: corev1.ConditionTrue}
	require.Empty(t, diagnoseGateways([]corev1.Pod{crashing, lost}, nil, now.Add(startTime)), "reported separately")
	a.MaxConnections = 0
	require.Empty(t, diagnoseGateways(pods, all, now), "the limit is unknown")
}

func TestDiagnoseDeployment(t *testing.T) {
	d := observed(1, appsv1.DeploymentStatus{Conditions: []appsv1.DeploymentCondition{
		{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Message: "exceeded quota: web"},
		{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Message: "forbidden"},
		{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionFalse, Message: "over"},
		{Type: appsv1.DeploymentProgressing, Reason: "ProgressDeadlineExceeded"},
		{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable"},
	}}).deployment
	require.Equal(t, []Fault{
		{ReasonQuota, "pods cannot be created: exceeded quota: web"},
		{ReasonPodsRefused, "pods cannot be created: forbidden"},
		{ReasonRolloutStuck, "no rollout progress for 345 seconds; the old gateways are still serving"},
	}, diagnoseDeployment(d))
}

func TestDiagnoseArchive(t *testing.T) {
	of := func(pod string, list needs) gateways.Observation {
		return gateways.Observation{Pod: pod, Reading: &gateways.Reading{Dependencies: list}}
	}
	require.Empty(t, diagnoseDependencies([]gateways.Observation{
		{}, of("a", nil), of("b", database("server is restarting", 5)),
	}, new(hold.Decision)))
	late := of("c", database("the database is too slow", 30))
	late.Reading.Dependencies[0].Name += "/speed"
	require.Equal(t, []Fault{{ReasonArchiveFailing, "messages cannot be kept in storage.postgres: the database is too slow"}},
		diagnoseDependencies([]gateways.Observation{late}, new(hold.Decision)))
	refused := of("d", database("password authentication failed", 30))
	require.Equal(t, []Fault{
		{ReasonArchiveFailing, "messages cannot be kept in storage.postgres: password authentication failed"},
	}, diagnoseDependencies([]gateways.Observation{late, refused, of("e", database("", 30)), late}, new(hold.Decision)))
	refused.Terminating = true
	require.Empty(t, diagnoseDependencies([]gateways.Observation{refused}, new(hold.Decision)))
}

func TestDiagnoseEvents(t *testing.T) {
	pod := &corev1.Pod{Name: "chat-x", UID: "1"}
	event := func(uid types.UID, reason, message string) corev1.Event {
		return corev1.Event{InvolvedObject: corev1.ObjectReference{UID: uid}, Reason: reason, Message: message}
	}
	_, ok := diagnoseEvents(pod, []corev1.Event{event("1", "Scheduled", "ok"), event("2", "FailedMount", "another's")})
	require.False(t, ok)
	fault, ok := diagnoseEvents(pod, []corev1.Event{event("1", "FailedMount", `secret "a" not found`)})
	require.True(t, ok)
	require.Equal(t, Fault{ReasonMissingSecret, `pod chat-x is waiting for a Secret: secret "a" not found`}, fault)
	fault, _ = diagnoseEvents(pod, []corev1.Event{event("1", "FailedMount", `references non-existent secret key: k`)})
	require.Equal(t, ReasonMissingSecret, fault.Reason)
	late, early := event("1", "FailedMount", `timed out`), event("1", "FailedMount", `secret "a" not found`)
	late.LastTimestamp = metav1.NewTime(time.Unix(1, 0))
	for _, all := range [][]corev1.Event{{late}, {late, early}, {early, late}} {
		fault, _ = diagnoseEvents(pod, all)
		require.Equal(t, Fault{ReasonMountFailed, "pod chat-x is waiting for a volume: timed out"}, fault,
			"the last one counts")
	}
	for message, want := range map[string]string{
		"nonexistent Secret key": ReasonMissingSecret, "configmap not found": ReasonMountFailed,
		"failed to sync secret cache": ReasonMountFailed,
	} {
		fault, _ = diagnoseEvents(pod, []corev1.Event{event("1", "FailedMount", message)})
		require.Equal(t, want, fault.Reason, message)
	}
}

func TestStuckMeansCreatingForTooLong(t *testing.T) {
	now := time.Now()
	pod := &corev1.Pod{
		CreationTimestamp: metav1.NewTime(now),
		Spec:              corev1.PodSpec{NodeName: "n"}, Status: corev1.PodStatus{Phase: corev1.PodPending},
	}
	require.False(t, stuck(pod, now.Add(stuckAfter-time.Second)))
	require.True(t, stuck(pod, now.Add(stuckAfter)))
	for reason, want := range map[string]bool{"ContainerCreating": true, "ImagePullBackOff": false, "": false} {
		state := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
		if reason == "" {
			state = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: state}}
		require.Equal(t, want, stuck(pod, now.Add(stuckAfter)), reason)
	}
	pod.Status.ContainerStatuses = nil
	pod.Spec.NodeName = ""
	require.False(t, stuck(pod, now.Add(stuckAfter)), "unscheduled pods are reported separately")
	pod.Spec.NodeName, pod.DeletionTimestamp = "n", &metav1.Time{}
	require.False(t, stuck(pod, now.Add(stuckAfter)))
}

func TestWarningAboutLongDrains(t *testing.T) {
	recorder := events.NewFakeRecorder(10)
	r := &Reconciler{Recorder: recorder}
	o := observed(2, appsv1.DeploymentStatus{})
	r.warnOfSpec(o.cluster, o.replicas)
	require.Empty(t, recorder.Events)
	o.cluster.Spec.Drain.Window = "581s"
	r.warnOfSpec(o.cluster, o.replicas)
	require.Contains(t, <-recorder.Events, "Warning LongDrain a gateway may take 601 s to terminate")
}

func TestWarningAboutShortDrains(t *testing.T) {
	recorder := events.NewFakeRecorder(10)
	r := &Reconciler{Recorder: recorder}
	o := observed(3, appsv1.DeploymentStatus{})
	o.cluster.Spec.Capacity.Connections = new(60000)
	r.warnOfSpec(o.cluster, o.replicas)
	require.Empty(t, recorder.Events)
	o.cluster.Spec.Replicas = new(int32(2)) // for example by a HorizontalPodAutoscaler
	r.warnOfSpec(o.cluster, o.replicas)
	require.Contains(t, <-recorder.Events, "Warning ShortDrain a full gateway has 60000 clients, but only 30000 can move")
}

func TestWarningAboutIgnoredReplicas(t *testing.T) {
	recorder := events.NewFakeRecorder(10)
	r := &Reconciler{Recorder: recorder}
	o := observed(5, appsv1.DeploymentStatus{})
	r.warnOfSpec(o.cluster, 3)
	require.Empty(t, recorder.Events, "not ignored without autoscaling")
	o.cluster.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{MinReplicas: new(int32(2))}
	r.warnOfSpec(o.cluster, 3)
	require.Equal(t, "Warning ReplicasIgnored spec.replicas (5) is ignored because spec.autoscaling wants 3 gateways: "+
		"remove one of the two, or set spec.stopped to stop all gateways", <-recorder.Events)
	r.warnOfSpec(o.cluster, 5)
	*o.cluster.Spec.Replicas = v1alpha1.DefaultReplicas
	r.warnOfSpec(o.cluster, 3)
	require.Empty(t, recorder.Events)
}

func TestHeldRolloutEvents(t *testing.T) {
	recorder := events.NewFakeRecorder(10)
	r := &Reconciler{Recorder: recorder}
	conditions := func(progressing, degraded string) []metav1.Condition {
		return []metav1.Condition{
			{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionFalse, Reason: progressing, Message: "a"},
			{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Reason: degraded, Message: "b"},
		}
	}
	rolling, holding := conditions(ReasonRollingOut, ReasonMeshBroken), conditions(ReasonRolloutHeld, ReasonRolloutHeld)
	r.recordChanges(&v1alpha1.RealtimeCluster{}, rolling, holding)
	require.Equal(t, "Warning RolloutHeld b", <-recorder.Events)
	r.recordChanges(&v1alpha1.RealtimeCluster{}, holding, holding)
	require.Empty(t, recorder.Events)
	r.recordChanges(&v1alpha1.RealtimeCluster{}, holding, conditions(ReasonRollingOut, ReasonRolloutHeld))
	require.Equal(t, "Normal RolloutResumed a", <-recorder.Events)
}

func TestAutoscalingStatus(t *testing.T) {
	o := observed(5, appsv1.DeploymentStatus{Replicas: 4, UpdatedReplicas: 4, ReadyReplicas: 4})
	before := &v1alpha1.RealtimeClusterStatus{Autoscaling: &v1alpha1.AutoscalingStatus{Reason: "Old"}}
	require.Equal(t, "Old", buildStatus(before, o).Autoscaling.Reason, "spec.replicas is not settled yet")
	o.requested = new(noRequest)
	require.Nil(t, buildStatus(before, o).Autoscaling, "removed from the spec")
	o.cluster.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{}
	require.Equal(t, "Old", buildStatus(before, o).Autoscaling.Reason)
	scaled := time.Unix(100, 5)
	o.decision, o.scaledAt = &scaling.Decision{Replicas: 5, Reason: scaling.ReasonScalingUp, Message: "more"}, &scaled
	s := buildStatus(before, o)
	require.Equal(t, &v1alpha1.AutoscalingStatus{
		DesiredReplicas: new(int32(5)), Reason: "ScalingUp", Message: "more",
		LastScaleTime: new(metav1.Unix(100, 0)),
	}, s.Autoscaling)
	o.scaledAt = nil
	require.Equal(t, time.Unix(100, 0), buildStatus(&s, o).Autoscaling.LastScaleTime.Time)
}

func TestDrainStatus(t *testing.T) {
	o := observed(2, appsv1.DeploymentStatus{})
	o.pods = []corev1.Pod{ending("a")}
	o.snapshot.Gateways = []gateways.Observation{{Pod: "a", Reading: &gateways.Reading{
		Boot: "1", Draining: true, Connections: 7, Drain: &gateways.Drain{Phase: "moving", AtStart: 20, Forced: 1},
	}}}
	s := buildStatus(&v1alpha1.RealtimeClusterStatus{}, o)
	require.Equal(t, "draining a (moving, 7 connections left)",
		meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionDraining).Message)
	require.Equal(t, &v1alpha1.GatewayDrainStatus{Phase: "moving", AtStart: new(int32(20)), Forced: new(int32(1))},
		s.Gateways[0].Drain)
}

func TestStatusIsLimited(t *testing.T) {
	o := observed(300, appsv1.DeploymentStatus{})
	o.pods = make([]corev1.Pod, 300)
	for _, version := range []string{"v2", "", "v1", "v2"} {
		o.snapshot.Gateways = append(o.snapshot.Gateways, gateways.Observation{Reading: &gateways.Reading{
			Version: version, Connections: 7,
		}})
	}
	s := buildStatus(&v1alpha1.RealtimeClusterStatus{}, o)
	require.Equal(t, "v1, v2", s.Version)
	require.EqualValues(t, 28, *s.Connections)
	require.Len(t, s.Gateways, maxGateways)
	o.snapshot.Gateways[0].Reading.Version = strings.Repeat("v", 2*maxVersion)
	require.Len(t, buildStatus(&s, o).Version, maxVersion)
}

func TestEventsAreRecordedOnChangesOnly(t *testing.T) {
	recorder := events.NewFakeRecorder(10)
	r := &Reconciler{Recorder: recorder}
	// is returns a condition, given as its type, status and reason.
	is := func(text string) []metav1.Condition {
		f := strings.Fields(text)
		return []metav1.Condition{condition(f[0], metav1.ConditionStatus(f[1]), f[2], "why")}
	}
	bad, good := is("Degraded True QuotaExceeded"), is("Degraded False AsExpected")
	ready, unready := is("Ready True Serving"), is("Ready False NoneReady")
	split, converged := is("MeshConverged False SplitMesh"), is("MeshConverged True Converged")
	even, moving := is("Balanced True Even"), is("Balanced False Rebalancing")
	for _, step := range []struct {
		before, after []metav1.Condition
		want          string
	}{
		{nil, good, ""},
		{good, bad, "Warning QuotaExceeded why"},
		{bad, bad, ""},
		{bad, is("Degraded True CrashLoop"), "Warning CrashLoop why"},
		{bad, good, "Normal AsExpected why"},
		{is("Degraded Unknown NotObserved"), good, ""},
		{nil, unready, ""},
		{unready, is("Ready False TooFewReady"), ""},
		{unready, ready, "Normal Serving why"},
		{ready, unready, "Warning NoneReady why"},
		{is("Ready False TooFewReady"), unready, "Warning NoneReady why"},
		{ready, is("Ready False NotDeployed"), "Warning NotDeployed why"},
		{ready, is("Ready True ScaledToZero"), "Normal ScaledToZero why"},
		{is("Ready True ScaledToZero"), unready, ""},
		{is("Ready Unknown NoOperator"), unready, ""},
		{is("Draining False NoneDraining"), is("Draining True GatewaysDraining"), ""},
		{is("Draining True GatewaysDraining"), is("Draining False NoneDraining"), ""},
		{is("Progressing True Scaling"), is("Progressing False Settled"), ""},
		{is("Degraded True RolloutHeld"), good, "Normal AsExpected why"},
		{is("RolledOut False RollingOut"), is("RolledOut False Paused"), ""},
		{nil, even, ""},
		{nil, split, "Warning SplitMesh why"},
		{split, converged, "Normal Converged why"},
		{is("MeshConverged Unknown Settling"), converged, ""},
		{even, moving, "Normal Rebalancing why"},
		{moving, even, "Normal Even why"},
		{is("Balanced Unknown RebalanceResting"), even, ""},
		{even, is("Balanced False RebalanceStopped"), "Warning RebalanceStopped why"},
		{is("RolledOut False NotSettled"), is("RolledOut True RolledOut"), ""},
	} {
		r.recordChanges(&v1alpha1.RealtimeCluster{}, step.before, step.after)
		if step.want == "" {
			require.Empty(t, recorder.Events)
			continue
		}
		require.Equal(t, step.want, <-recorder.Events)
	}
}

func TestTheAdviceOnMemoryNamesWhatTakesIt(t *testing.T) {
	f := newFakeAPI(t, `{auth: {type: Anonymous}, pod: {resources: {limits: {memory: 64Mi}}},
		history: {rules: [{channels: [a]}]}}`)
	advice := memoryAdvice(&f.cluster().Spec)
	require.Contains(t, advice, "limits.memory (64Mi), or lower spec.capacity.historyBytes (16777216)")
	require.Contains(t, memoryAdvice(&v1alpha1.RealtimeClusterSpec{}), "(1024Mi), or add gateways")
}
