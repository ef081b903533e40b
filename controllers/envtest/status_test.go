//go:build envtest

package envtest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
)

// pod creates a gateway's pod with a status, as the ReplicaSet controller and the kubelet would do.
func pod(t *testing.T, cluster *v1alpha1.RealtimeCluster, name string, status corev1.PodStatus) *corev1.Pod {
	t.Helper()
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: cluster.Namespace, Name: name, Labels: resources.Labels(cluster.Name)},
		Spec: corev1.PodSpec{
			NodeName: "node", Containers: []corev1.Container{{Name: "gateway", Image: "starling:test"}},
		},
	}
	require.NoError(t, api.Create(t.Context(), p))
	t.Cleanup(func() { _ = api.Delete(context.Background(), p, client.GracePeriodSeconds(0)) })
	setStatus(t, p, func() { p.Status = status })
	return p
}

func running(address string) corev1.PodStatus {
	return corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: address, PodIPs: []corev1.PodIP{{IP: address}},
		Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{
			Name: "gateway", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
		}},
	}
}

func waiting(reason, message string) corev1.PodStatus {
	last := &corev1.ContainerStateTerminated{ExitCode: 2, Message: "a\nerror: bad flag\n"}
	return corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "gateway", Image: "starling:test", RestartCount: 3,
		State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}},
		LastTerminationState: corev1.ContainerState{Terminated: last},
	}}}
}

func TestPodFailuresAreReportedOnce(t *testing.T) {
	tests := map[string]struct {
		status         corev1.PodStatus
		reason, detail string
	}{
		"image": {
			waiting("ImagePullBackOff", "no such image"), controllers.ReasonImagePull,
			"pod chat-1 cannot pull image starling:test: ImagePullBackOff: no such image",
		},
		"crash": {
			waiting("CrashLoopBackOff", ""), controllers.ReasonCrashLoop,
			"pod chat-1 keeps crashing (3 restarts): exit code 2, error: bad flag",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cluster := create(t, namespace(t), "chat", minimal)
			awaitOwned(t, cluster.Namespace, "chat")
			p := pod(t, cluster, "chat-1", test.status)
			c := awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, test.reason)
			require.Equal(t, test.detail, c.Message)
			change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) { s.Replicas = new(int32(3)) })
			awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, test.reason)
			require.NoError(t, api.Delete(t.Context(), p, client.GracePeriodSeconds(0)))
			awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionFalse, controllers.ReasonAsExpected)
			await(t, func() error {
				if n := countEvents(t, cluster, test.reason); n != 1 {
					return fmt.Errorf("%d events %s, want 1", n, test.reason)
				}
				return nil
			})
		})
	}
}

// countEvents returns how many events with this reason a cluster has, including repetitions.
func countEvents(t *testing.T, cluster *v1alpha1.RealtimeCluster, reason string) int {
	t.Helper()
	var list eventsv1.EventList
	require.NoError(t, api.List(t.Context(), &list, client.InNamespace(cluster.Namespace)))
	n := 0
	for _, e := range list.Items {
		if e.Reason == reason && e.Regarding.Name == cluster.Name {
			n++
			if e.Series != nil {
				n += int(e.Series.Count)
			}
		}
	}
	return n
}

func TestMissingSecretIsReported(t *testing.T) {
	cluster := create(t, namespace(t), "chat",
		`{auth: {type: JWT, jwt: {keys: [{name: a, secretRef: {name: nowhere, key: key}}]}}}`)
	awaitOwned(t, cluster.Namespace, "chat")
	p := pod(t, cluster, "chat-1", corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "gateway", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}},
	}}})
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: p.Namespace, GenerateName: "chat-"},
		InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: p.Namespace, Name: p.Name, UID: p.UID},
		Reason:         "FailedMount", Message: `MountVolume.SetUp failed for volume "jwt-keys" : secret "nowhere" not found`,
		LastTimestamp: metav1.Now(), FirstTimestamp: metav1.Now(), Type: corev1.EventTypeWarning,
	}
	require.NoError(t, api.Create(t.Context(), event))
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonMissingSecret,
		`secret "nowhere" not found`)
}

func TestExceededQuotaIsReported(t *testing.T) {
	ns := namespace(t)
	quota := &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "small"},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourceServices: resource.MustParse("0")}},
	}
	require.NoError(t, api.Create(t.Context(), quota))
	setStatus(t, quota, func() {
		quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: quota.Spec.Hard}
	})
	cluster := create(t, ns, "chat", minimal)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonQuota,
		"exceeded quota: small")
}

func TestRejectedPodsAndStuckRolloutAreReported(t *testing.T) {
	cluster := create(t, namespace(t), "chat", minimal)
	awaitOwned(t, cluster.Namespace, "chat")
	d := deployment(t, cluster)
	setStatus(t, d, func() {
		d.Status.Conditions = []appsv1.DeploymentCondition{
			{
				Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Reason: "FailedCreate",
				Message: `pods "x" is forbidden: violates PodSecurity`,
			},
			{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionFalse, Reason: "ProgressDeadlineExceeded"},
		}
	})
	c := awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonPodsRefused)
	require.Equal(t, `pods cannot be created: pods "x" is forbidden: violates PodSecurity; `+
		"no rollout progress for 345 seconds; the old gateways are still serving", c.Message)
}

func TestStatusHasTheGatewaysReadings(t *testing.T) {
	cluster := create(t, namespace(t), "chat", minimal)
	awaitOwned(t, cluster.Namespace, "chat")
	a := gateways.Reading{
		Node: "chat-a", Boot: "a1", Version: "v1", Ready: true, Connections: 3, Members: 4, Channels: 2,
		Peers: []gateways.Peer{{Node: "chat-b", Boot: "b1", State: "live", LinkedIn: true, LinkedOut: true}},
	}
	b := gateways.Reading{
		Node: "chat-b", Boot: "b1", Version: "v1", Ready: true, Connections: 5, Members: 4, Channels: 2,
		Peers: []gateways.Peer{{Node: "chat-a", Boot: "a1", State: "live", LinkedIn: true, LinkedOut: true}},
	}
	fleet.set("10.1.0.1", a)
	fleet.set("10.1.0.2", b)
	pod(t, cluster, "chat-a", running("10.1.0.1"))
	pod(t, cluster, "chat-b", running("10.1.0.2"))
	d := deployment(t, cluster)
	setStatus(t, d, func() {
		d.Status = appsv1.DeploymentStatus{
			ObservedGeneration: d.Generation, Replicas: 2, UpdatedReplicas: 2, ReadyReplicas: 2,
		}
	})

	awaitCondition(t, cluster, v1alpha1.ConditionMeshConverged, metav1.ConditionTrue, gateways.ReasonConverged)
	awaitCondition(t, cluster, v1alpha1.ConditionReady, metav1.ConditionTrue, controllers.ReasonServing)
	awaitCondition(t, cluster, v1alpha1.ConditionProgressing, metav1.ConditionFalse, controllers.ReasonSettled)
	await(t, func() error {
		if err := api.Get(t.Context(), client.ObjectKeyFromObject(cluster), cluster); err != nil {
			return err
		}
		s := cluster.Status
		if s.Connections == nil || *s.Connections != 8 || *s.Members != 4 || len(s.Gateways) != 2 {
			return fmt.Errorf("status is %+v", s)
		}
		return nil
	})
	require.Equal(t, "v1", cluster.Status.Version)
	require.Equal(t, "b1", cluster.Status.Gateways[1].BootID)
	require.EqualValues(t, 5, *cluster.Status.Gateways[1].Connections)

	t.Run("table", func(t *testing.T) { requireTable(t, cluster) })

	// Changed counts are not written immediately. A split mesh is, once it has lasted.
	version := cluster.ResourceVersion
	a.Connections = 4
	fleet.set("10.1.0.1", a)
	for end := time.Now().Add(2 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(cluster), cluster))
		require.Equal(t, version, cluster.ResourceVersion)
	}
	a.Peers = nil
	fleet.set("10.1.0.1", a)
	c := awaitCondition(t, cluster, v1alpha1.ConditionMeshConverged, metav1.ConditionFalse, gateways.ReasonSplit)
	require.Equal(t, "chat-a is not connected to chat-b", c.Message)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonMeshBroken)
}

func TestArchiveFailureIsReported(t *testing.T) {
	cluster := create(t, namespace(t), "chat", minimal)
	p := newPool(t, cluster, "10.5.1")
	address := p.add(1).Status.PodIP
	p.settle()
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionFalse, controllers.ReasonAsExpected)

	fleet.change(address, func(r *gateways.Reading) {
		r.Dependencies = []gateways.Dependency{{
			Name: "storage.postgres", Reason: controllers.ReasonArchiveFailing, FailingSeconds: 30,
			Problem: "messages cannot be kept in storage.postgres", Error: "password authentication failed",
		}}
	})
	c := awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonArchiveFailing)
	require.Equal(t, "messages cannot be kept in storage.postgres: password authentication failed", c.Message)
	fleet.change(address, func(r *gateways.Reading) { r.Dependencies = []gateways.Dependency{{Name: "storage.postgres"}} })
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionFalse, controllers.ReasonAsExpected)
	await(t, func() error {
		began := countEvents(t, cluster, controllers.ReasonArchiveFailing)
		ended := countEvents(t, cluster, controllers.ReasonAsExpected)
		if began != 1 || ended != 1 {
			return fmt.Errorf("%d events for the beginning and %d for the end, want 1 of each", began, ended)
		}
		return nil
	})
}

// When a node fails, its gateway leaves the Service immediately. It returns if its
// kubelet reports it as ready.
func TestLostGatewayLeavesItsService(t *testing.T) {
	cluster := create(t, namespace(t), "chat", minimal)
	p := newPool(t, cluster, "10.5.0")
	a, b := p.add(1), p.add(1)
	p.settle()
	awaitCondition(t, cluster, v1alpha1.ConditionMeshConverged, metav1.ConditionTrue, gateways.ReasonConverged)

	fleet.remove(b.Status.PodIP)
	p.mesh(b.Name)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, controllers.ReasonGatewayLost,
		"gateway "+b.Name+" on node node does not respond")
	awaitReady(t, b, corev1.ConditionFalse)

	// The kubelet is alive and sets the condition back. The operator must not change it again.
	setReady(t, b)
	for end := time.Now().Add(2 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		require.Equal(t, corev1.ConditionTrue, readiness(t, b))
	}

	// The gateway responds again, and is lost a second time.
	p.report(b, 1)
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionFalse, controllers.ReasonAsExpected)
	fleet.remove(b.Status.PodIP)
	p.mesh(b.Name)
	awaitReady(t, b, corev1.ConditionFalse)
	require.Equal(t, corev1.ConditionTrue, readiness(t, a))
}

func readiness(t *testing.T, pod *corev1.Pod) corev1.ConditionStatus {
	t.Helper()
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pod), pod))
	i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
	return pod.Status.Conditions[i].Status
}

func awaitReady(t *testing.T, pod *corev1.Pod, want corev1.ConditionStatus) {
	t.Helper()
	await(t, func() error {
		if got := readiness(t, pod); got != want {
			return fmt.Errorf("pod %s has Ready=%s, want %s", pod.Name, got, want)
		}
		return nil
	})
}

// setReady sets the condition back, as a kubelet does.
func setReady(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	patch := `{"status":{"conditions":[{"type":"Ready","status":"True"}]}}`
	require.NoError(t, api.Status().Patch(t.Context(), pod, client.RawPatch(types.StrategicMergePatchType, []byte(patch))))
}

// requireTable checks what `kubectl get` prints.
func requireTable(t *testing.T, cluster *v1alpha1.RealtimeCluster) {
	t.Helper()
	raw, err := kubernetes.NewForConfigOrDie(config).RESTClient().Get().
		AbsPath("/apis/realtime.starling.dev/v1alpha1/namespaces", cluster.Namespace, "realtimeclusters").
		SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").DoRaw(t.Context())
	require.NoError(t, err)
	var table metav1.Table
	require.NoError(t, json.Unmarshal(raw, &table))
	var lines []string
	for _, column := range table.ColumnDefinitions {
		cell := table.Rows[0].Cells[len(lines)]
		if column.Type == "date" && cell != nil {
			cell = "age"
		}
		lines = append(lines, fmt.Sprintf("%s(%d)=%v", column.Name, column.Priority, cell))
	}
	require.Equal(t, "Name(0)=chat Ready(0)=True Rolled-Out(0)=True Replicas(0)=2 Connections(0)=8 Members(0)=4 "+
		"Mesh(0)=True Degraded(0)=False Reason(0)=AsExpected Address(0)=<nil> Age(0)=age Checked(0)=age Version(1)=v1 "+
		"Image(1)=starling:test",
		strings.Join(lines, " "))
}
