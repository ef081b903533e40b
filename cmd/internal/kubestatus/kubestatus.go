package kubestatus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/base/overview"
)

const (
	// podTimeout is the timeout for one pod. At most atOnce pods are queried concurrently.
	podTimeout = 5 * time.Second
	atOnce     = 16
)

// A Cluster is a RealtimeCluster with the status of its gateways.
type Cluster struct {
	*v1alpha1.RealtimeCluster
	Gateways *overview.Overview
	// hasReadyPod is known even if a NetworkPolicy hides the gateways.
	hasReadyPod bool
}

// Fetch returns the named cluster in a namespace, or all clusters if name is empty. Errors name any
// missing permission.
func Fetch(ctx context.Context, k kubernetes.Interface, namespace, name string) ([]Cluster, error) {
	found, err := clusters(ctx, k, namespace, name)
	if err != nil {
		return nil, err
	}
	out := make([]Cluster, len(found))
	for i := range found {
		pods, err := listPods(ctx, k, &found[i])
		if err != nil {
			return nil, err
		}
		out[i] = Cluster{&found[i], gateways(ctx, k, found[i].Name, pods), slices.ContainsFunc(pods, isReady)}
	}
	return out, nil
}

// denied returns the error for a missing permission.
func denied(verb, resource, namespace string) error {
	return fmt.Errorf("no permission to %s %s in namespace %s (granted by ClusterRole %s)",
		verb, resource, namespace, "starling-realtimecluster-status-reader")
}

// clusters reads RealtimeClusters with plain REST requests, which need no generated client.
func clusters(ctx context.Context, k kubernetes.Interface, namespace, name string) ([]v1alpha1.RealtimeCluster, error) {
	request := k.CoreV1().RESTClient().Get().AbsPath("apis", v1alpha1.GroupVersion.Group, v1alpha1.GroupVersion.Version).
		Namespace(namespace).Resource("realtimeclusters")
	if name != "" {
		request = request.Name(name)
	}
	result := request.Do(ctx)
	raw, _ := result.Raw()
	err := result.Error() // more precise than the error from Raw
	verb, what := "list", "RealtimeClusters in namespace "+namespace
	if name != "" {
		verb, what = "get", "RealtimeCluster "+namespace+"/"+name
	}
	// A missing CustomResourceDefinition is a 404 without a Kubernetes status.
	noDefinition := name == "" || apierrors.HasStatusCause(err, metav1.CauseTypeUnexpectedServerResponse)
	switch {
	case apierrors.IsForbidden(err):
		return nil, denied(verb, "realtimeclusters", namespace)
	case apierrors.IsNotFound(err) && noDefinition:
		return nil, errors.New("the RealtimeCluster resource does not exist: is the operator installed?")
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("not found: %s", what)
	case err != nil:
		return nil, fmt.Errorf("reading %s: %w", what, err)
	}
	var list struct {
		Items []v1alpha1.RealtimeCluster `json:"items"`
	}
	if name != "" {
		list.Items = make([]v1alpha1.RealtimeCluster, 1)
		err = json.Unmarshal(raw, &list.Items[0])
	} else {
		err = json.Unmarshal(raw, &list)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", what, err)
	}
	return list.Items, nil
}

func listPods(ctx context.Context, k kubernetes.Interface, cluster *v1alpha1.RealtimeCluster) ([]corev1.Pod, error) {
	selector := metav1.ListOptions{LabelSelector: resources.LabelCluster + "=" + cluster.Name}
	pods, err := k.CoreV1().Pods(cluster.Namespace).List(ctx, selector)
	if apierrors.IsForbidden(err) {
		return nil, denied("list", "pods", cluster.Namespace)
	}
	if err != nil {
		return nil, fmt.Errorf("listing the pods of %s/%s: %w", cluster.Namespace, cluster.Name, err)
	}
	return pods.Items, nil
}

func isReady(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// gateways queries all pods of a cluster.
func gateways(ctx context.Context, k kubernetes.Interface, cluster string, pods []corev1.Pod) *overview.Overview {
	o := &overview.Overview{Cluster: cluster, At: time.Now().UTC()}
	var mu sync.Mutex
	var asking errgroup.Group
	asking.SetLimit(atOnce)
	for i := range pods {
		pod := &pods[i]
		if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
			continue
		}
		asking.Go(func() error {
			g, err := ask(ctx, k, pod)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				o.Missing = append(o.Missing, overview.Missing{Node: pod.Name, Reason: err.Error()})
			} else {
				o.Gateways = append(o.Gateways, *g)
			}
			return nil
		})
	}
	_ = asking.Wait() // failures are in o.Missing
	o.Complete()
	return o
}

// ask returns the status of one pod.
func ask(ctx context.Context, k kubernetes.Interface, pod *corev1.Pod) (*overview.Gateway, error) {
	if pod.Status.Phase != corev1.PodRunning {
		return nil, fmt.Errorf("pod is %s", pod.Status.Phase)
	}
	ctx, cancel := context.WithTimeout(ctx, podTimeout)
	defer cancel()
	raw, err := k.CoreV1().RESTClient().Get().Namespace(pod.Namespace).Resource("pods").
		Name(pod.Name + ":" + strconv.Itoa(resources.AdminPort)).SubResource("proxy").Suffix("status").DoRaw(ctx)
	switch {
	case apierrors.IsForbidden(err):
		return nil, denied("get", "pods/proxy", pod.Namespace)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("no response within %g s", podTimeout.Seconds())
	case err != nil:
		return nil, err
	}
	g := new(overview.Gateway)
	if err := json.Unmarshal(raw, g); err != nil {
		return nil, fmt.Errorf("reading the status: %w", err)
	}
	return g, nil
}
