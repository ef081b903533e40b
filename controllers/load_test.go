package controllers

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/scaling"
)

// TestLoads checks which readings allow a gateway to be removed. Terminating gateways count, but
// need not respond.
func TestLoads(t *testing.T) {
	reading := func(pod string, n int) gateways.Observation {
		return gateways.Observation{Pod: pod, Reading: &gateways.Reading{Connections: n}}
	}
	silent := gateways.Observation{Pod: "c"}
	silentTerminating := gateways.Observation{Pod: "d", Terminating: true}
	terminating := reading("e", 150)
	terminating.Terminating = true
	tests := map[string]struct {
		all  []gateways.Observation
		want string
	}{
		"low load":                 {[]gateways.Observation{reading("a", 50), reading("b", 50)}, scaling.ReasonScalingDown},
		"none running":             {nil, scaling.ReasonSilent},
		"one silent":               {[]gateways.Observation{reading("a", 50), silent}, scaling.ReasonSilent},
		"silent while terminating": {[]gateways.Observation{reading("a", 50), silentTerminating}, scaling.ReasonScalingDown},
		"terminating":              {[]gateways.Observation{reading("a", 100), terminating}, scaling.ReasonOnTarget},
	}
	c := &v1alpha1.RealtimeCluster{}
	c.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{
		MinReplicas: new(int32(1)), MaxReplicas: new(int32(9)), TargetConnections: new(int32(100)),
		ScaleDown: v1alpha1.ScaleDownSpec{Stabilization: "0s"},
	}
	v1alpha1.SetDefaults(c)
	key, now := types.NamespacedName{Name: "chat"}, time.Unix(0, 0)
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			l := NewLoads()
			require.Equal(t, scaling.ReasonNotObserved, l.decide(key, c.Spec.Autoscaling, 3, 3, now).Reason)
			l.add(key, test.all, false, now)
			require.Equal(t, test.want, l.decide(key, c.Spec.Autoscaling, 3, 3, now).Reason)
			if test.want == scaling.ReasonScalingDown {
				l.add(key, test.all, true, now)
				require.Equal(t, scaling.ReasonSilent, l.decide(key, c.Spec.Autoscaling, 3, 3, now).Reason)
			}
			l.keep(nil)
			require.Equal(t, scaling.ReasonNotObserved, l.decide(key, c.Spec.Autoscaling, 3, 3, now).Reason)
		})
	}
}

func TestCrashed(t *testing.T) {
	ended := &corev1.ContainerStateTerminated{Reason: "OOMKilled"}
	for _, test := range []struct {
		status corev1.ContainerStatus
		want   bool
	}{
		{corev1.ContainerStatus{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}}, false},
		{corev1.ContainerStatus{State: corev1.ContainerState{Terminated: ended}}, true},
		{corev1.ContainerStatus{LastTerminationState: corev1.ContainerState{Terminated: ended}}, true},
		{corev1.ContainerStatus{
			State:                corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
			LastTerminationState: corev1.ContainerState{Terminated: ended},
		}, false},
	} {
		pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{test.status}}}
		require.Equal(t, test.want, crashed(pod), "%+v", test.status)
		pod.DeletionTimestamp = &metav1.Time{}
		require.False(t, crashed(pod), "it was asked to stop")
	}
}

func TestLoadsCoverTheStabilizationWindow(t *testing.T) {
	f := running(t, `autoscaling: {minReplicas: 3, maxReplicas: 5, targetConnections: 9, scaleUp: {stabilization: 9s}}`)
	require.False(t, f.poll())
	f.now = f.now.Add(9 * time.Second)
	require.True(t, f.poll())
}

func TestOnlyRunningGatewaysArePolled(t *testing.T) {
	stopping := ending("a")
	stopping.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "ip"}
	require.Equal(t, []gateways.Target{{Pod: "a", Address: "ip", Terminating: true}}, targets([]corev1.Pod{
		stopping,
		{Status: corev1.PodStatus{Phase: corev1.PodPending, PodIP: "ip"}},
		{Status: corev1.PodStatus{Phase: corev1.PodRunning}},
		{Status: corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "ip", ContainerStatuses: []corev1.ContainerStatus{{}}}},
	}, false))
}

func TestMetrics(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	m := NewMetrics(registry)
	o := observed(5, appsv1.DeploymentStatus{Replicas: 4, UpdatedReplicas: 4, ReadyReplicas: 3})
	o.deployment.Spec.Replicas = new(int32(4))
	o.faults = []Fault{{ReasonCrashLoop, "a"}, {ReasonCrashLoop, "b"}, {ReasonClientsRefused, "c"}}
	status := buildStatus(&v1alpha1.RealtimeClusterStatus{}, o)
	status.Gateways = []v1alpha1.GatewayStatus{
		{BootID: "a", Ready: new(true)},
		{Ready: new(true)},
		{Ready: new(true)},
		{Ready: new(false)},
		{},
		{BootID: "b", Drain: &v1alpha1.GatewayDrainStatus{}},
	}
	key := types.NamespacedName{Namespace: "web", Name: "chat"}
	m.set(key, o, &status)
	m.step(key, 2, 3)
	m.activate()
	type values struct{ count, sum int }
	want := map[string]values{
		"starling_operator_desired_replicas": {1, 5}, "starling_operator_replicas": {1, 4},
		"starling_operator_ready_replicas": {1, 3}, "starling_operator_draining_gateways": {1, 1},
		"starling_operator_silent_gateways": {1, 2}, "starling_operator_rollout_held": {1, 0},
		"starling_operator_condition": {9, 3}, "starling_operator_scale_steps_total": {2, 1},
		"starling_operator_forced_drains_total": {1, 0}, "starling_operator_fault": {2, 2}, "starling_operator_active": {1, 1},
	}
	labels := map[string]bool{}
	for _, connections := range []*int64{nil, new(int64(7))} {
		if status.Connections = connections; connections != nil {
			want["starling_operator_connections"] = values{1, 7}
		}
		m.set(key, o, &status)
		gathered, err := registry.Gather()
		require.NoError(t, err)
		got := map[string]values{}
		for _, family := range gathered {
			v := values{count: len(family.GetMetric())}
			for _, metric := range family.GetMetric() {
				v.sum += int(metric.GetGauge().GetValue() + metric.GetCounter().GetValue())
				for _, label := range metric.GetLabel() {
					labels[label.GetName()+"="+label.GetValue()] = true
				}
			}
			got[family.GetName()] = v
		}
		require.Equal(t, want, got)
	}
	require.Equal(t, "cluster=chat condition=Balanced condition=Degraded condition=Draining condition=MeshConverged "+
		"condition=Progressing condition=Ready condition=Reconciling condition=RolledOut condition=Stalled "+
		"direction=down direction=up namespace=web "+
		"reason=ClientsRefused reason=CrashLoop", strings.Join(slices.Sorted(maps.Keys(labels)), " "))
	var up dto.Metric
	require.NoError(t, m.steps.WithLabelValues("web", "chat", "up").Write(&up))
	require.InDelta(t, 1, up.GetCounter().GetValue(), 0)
	m.forget(key)
	gathered, err := registry.Gather()
	require.NoError(t, err)
	require.Len(t, gathered, 1)
	require.Equal(t, "starling_operator_active", gathered[0].GetName())
}

func TestMetricsCountEachForcedDrainOnce(t *testing.T) {
	m := NewMetrics(nil)
	o := observed(2, appsv1.DeploymentStatus{})
	key := types.NamespacedName{Namespace: "web", Name: "chat"}
	draining := func(boot string, forced int32) v1alpha1.GatewayStatus {
		return v1alpha1.GatewayStatus{BootID: boot, Drain: &v1alpha1.GatewayDrainStatus{Forced: &forced}}
	}
	for _, test := range []struct {
		gateways []v1alpha1.GatewayStatus
		want     float64
	}{
		{[]v1alpha1.GatewayStatus{{BootID: "a"}, draining("b", 0)}, 0},
		{[]v1alpha1.GatewayStatus{{BootID: "a"}, draining("b", 1)}, 1},
		{[]v1alpha1.GatewayStatus{{BootID: "a"}, draining("b", 9)}, 1},
		{[]v1alpha1.GatewayStatus{draining("a", 2)}, 2},
	} {
		m.set(key, o, &v1alpha1.RealtimeClusterStatus{Gateways: test.gateways})
		var got dto.Metric
		require.NoError(t, m.forced.WithLabelValues("web", "chat").Write(&got))
		require.InDelta(t, test.want, got.GetCounter().GetValue(), 0)
	}
}
