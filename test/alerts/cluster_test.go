//go:build envtest

package alerts

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// A cluster is a RealtimeCluster called chat in a namespace of its own. It plays the Deployment
// controller and the kubelet.
type cluster struct {
	*world
	t         *testing.T
	namespace string
	spec      string
	gateways  []*gatewaytest.Node
	// hidden keeps Prometheus from the gateways.
	hidden bool
	// failNodes ends the kubelet and the Deployment controller.
	failNodes func()

	mu   sync.Mutex
	pods []*corev1.Pod
}

// cluster creates a cluster, and waits until the operator has created its Deployment.
func (w *world) cluster(t *testing.T, namespace, spec string) *cluster {
	t.Helper()
	c := &cluster{world: w, t: t, namespace: namespace, spec: spec}
	object := &v1alpha1.RealtimeCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "chat"}}
	require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &object.Spec))
	err := w.api.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}})
	require.NoError(t, client.IgnoreAlreadyExists(err))
	w.create(t, object)
	eventually(t, func() error {
		_, err := c.deployment()
		return err
	})
	c.failNodes = background(t, c.play)
	return c
}

// patch changes the RealtimeCluster.
func (c *cluster) patch(text string) {
	c.t.Helper()
	object := &v1alpha1.RealtimeCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "chat"}}
	require.NoError(c.t, c.api.Patch(c.t.Context(), object, client.RawPatch(types.MergePatchType, []byte(text))))
}

func (c *cluster) deployment() (*appsv1.Deployment, error) {
	d := &appsv1.Deployment{}
	key := client.ObjectKey{Namespace: c.namespace, Name: resources.GatewayName("chat")}
	return d, c.api.Get(context.Background(), key, d)
}

// start starts gateways that join each other.
func (c *cluster) start(n int, flags ...string) {
	c.t.Helper()
	var join []string
	for range n {
		join = append(join, c.add().Mesh())
	}
	for _, g := range c.gateways {
		c.run(g, append([]string{"--join=" + strings.Join(join, ",")}, flags...)...)
	}
}

// add chooses the addresses of another gateway.
func (c *cluster) add() *gatewaytest.Node {
	c.t.Helper()
	g := gatewaytest.NewNode(c.t, fmt.Sprintf("chat-gateway-%d", len(c.gateways)+1), c.starling)
	c.gateways = append(c.gateways, g)
	return g
}

// awaitReady waits until Prometheus sees this number of ready gateways.
func (c *cluster) awaitReady(n int) {
	c.t.Helper()
	c.is(c.t, fmt.Sprintf(`count(starling_ready{namespace=%q} == 1)`, c.namespace), strconv.Itoa(n))
}

// run starts a gateway and creates its pod.
func (c *cluster) run(g *gatewaytest.Node, flags ...string) {
	c.t.Helper()
	manifest := filepath.Join(c.t.TempDir(), "cluster.yaml")
	text := "apiVersion: realtime.starling.dev/v1alpha1\nkind: RealtimeCluster\nmetadata: {name: chat}\nspec: " + c.spec
	require.NoError(c.t, os.WriteFile(manifest, []byte(text), 0o600))
	g.Flags = append([]string{"-f", manifest}, flags...)
	gatewaytest.Launch(g)
	c.pod(g.Name, g.Admin())
}

// pod creates the pod of a gateway with this admin address.
func (c *cluster) pod(name, admin string) {
	c.t.Helper()
	host, text, err := net.SplitHostPort(admin)
	require.NoError(c.t, err)
	port, err := strconv.Atoi(text)
	require.NoError(c.t, err)
	c.world.mu.Lock()
	c.admins[host] = gateways.NewFetch(port)
	c.world.mu.Unlock()
	d, err := c.deployment()
	require.NoError(c.t, err)
	template := &d.Spec.Template
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.namespace, Name: name, Labels: template.Labels, Annotations: template.Annotations,
		},
		Spec: corev1.PodSpec{NodeName: "node", Containers: []corev1.Container{{
			Name: template.Spec.Containers[0].Name, Image: template.Spec.Containers[0].Image,
			Ports: []corev1.ContainerPort{{Name: "admin", ContainerPort: int32(port)}},
		}}},
	}
	c.create(c.t, pod)
	pod.Status = corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: host, PodIPs: []corev1.PodIP{{IP: host}},
		Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}},
		ContainerStatuses: []corev1.ContainerStatus{{
			Name: pod.Spec.Containers[0].Name, Image: pod.Spec.Containers[0].Image,
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
		}},
	}
	require.NoError(c.t, c.api.Status().Update(c.t.Context(), pod))
	if !c.hidden {
		c.discover(c.t, pod)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pods = append(c.pods, pod)
}

// report changes the status of a pod.
func (c *cluster) report(ctx context.Context, pod *corev1.Pod, edit func(*corev1.PodStatus)) error {
	changed := pod.DeepCopy()
	edit(&changed.Status)
	err := c.api.Status().Patch(ctx, changed, client.MergeFrom(pod))
	if err == nil {
		*pod = *changed
	}
	return err
}

// play updates the status of the pods and the Deployment until ctx is done.
func (c *cluster) play(ctx context.Context) {
	for ctx.Err() == nil {
		c.mu.Lock()
		err := c.update(ctx)
		c.mu.Unlock()
		if err != nil && ctx.Err() == nil {
			c.t.Logf("updating %s: %v", c.namespace, err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(500 * time.Millisecond):
		}
	}
}

func (c *cluster) update(ctx context.Context) error {
	d, err := c.deployment()
	if err != nil {
		return err
	}
	status := appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: int32(len(c.pods))}
	for _, pod := range c.pods {
		if pod.Annotations[resources.AnnotationConfigHash] == d.Spec.Template.Annotations[resources.AnnotationConfigHash] {
			status.UpdatedReplicas++
		}
		ready := corev1.ConditionFalse
		if isReady(ctx, pod) {
			ready = corev1.ConditionTrue
			status.ReadyReplicas++
			status.AvailableReplicas++
		}
		if pod.Status.Conditions[0].Status == ready {
			continue
		}
		if err := c.report(ctx, pod, func(s *corev1.PodStatus) {
			s.Conditions[0].Status, s.Conditions[0].LastTransitionTime = ready, metav1.Now()
		}); err != nil {
			return err
		}
	}
	if d.Status.ObservedGeneration == status.ObservedGeneration && d.Status.Replicas == status.Replicas &&
		d.Status.UpdatedReplicas == status.UpdatedReplicas && d.Status.ReadyReplicas == status.ReadyReplicas {
		return nil
	}
	d.Status = status
	return c.api.Status().Update(ctx, d)
}

// admin returns the address of a gateway's admin port.
func admin(pod *corev1.Pod) string {
	return net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(int(pod.Spec.Containers[0].Ports[0].ContainerPort)))
}

// isReady is the readiness probe.
func isReady(ctx context.Context, pod *corev1.Pod) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+admin(pod)+"/readyz", nil)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}
