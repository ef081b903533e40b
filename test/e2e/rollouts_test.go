//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/gateways"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// The entries of the Secret tokenSecret. Each name is also its value.
const (
	tokenSecret = "e2e-tokens"
	firstKey    = "first-0123456789abcdef0123456789abcdef"
	secondKey   = "second-0123456789abcdef0123456789abcdef"
)

// rollouts is a cluster of small gateways whose clients have tokens.
type rollouts struct {
	*suite
	crowd *crowd
	// held is the gateway with the wrong key.
	held corev1.Pod
}

// TestHoldsAndScaling begins with the previous release, so that the held gateway is the only one of
// this release in its mesh. The steps build on each other.
func TestHoldsAndScaling(t *testing.T) {
	r := &rollouts{suite: newSuite(t)}
	r.crowd = newCrowd(t, r.suite)
	r.steps(t, []step{
		{"create a cluster with the previous release", r.create},
		{"upgrade only the operator", r.upgradeOperator},
		{"hold a rollout with a wrong key", r.wrongKey},
		{"neither grow nor rebalance during the hold", r.standStill},
		{"keep the hold without evidence", r.forget},
		{"continue when the backend has the key", r.follow},
		{"move slow clients and count them once", r.moveSlowly},
		{"grow when full and stay ready", r.fill},
		{"remove everything", r.tearDown},
	})
}

func useKey(spec *v1alpha1.RealtimeClusterSpec, key string) {
	spec.Auth = settings.Auth{Type: settings.JWT, JWT: &settings.Tokens{Keys: []settings.TokenKey{
		{Name: "key", SecretRef: settings.SecretKeyReference{Name: tokenSecret, Key: key}},
	}}}
	spec.Auth.Rules = []settings.ChannelRule{
		{Channels: []string{"*"}, Allow: []string{"join", "publish", "presence", "typing", "history"}},
	}
}

func (r *rollouts) create(t *testing.T) {
	r.upgrade(t, r.previous)
	r.ensureNamespace(t, namespace)
	require.NoError(t, r.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: tokenSecret},
		StringData: map[string]string{firstKey: firstKey, secondKey: secondKey},
	}))
	rtc := &v1alpha1.RealtimeCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: clusterName}}
	version := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(r.previous), release+"-"), ".tgz")
	rtc.Spec.Replicas, rtc.Spec.Pod.Image = new(int32(2)), r.repository+":v"+version
	rtc.Spec.Capacity.Connections = new(smallCapacity)
	rtc.Spec.Drain = settings.Drain{Window: "10s", Close: "2s"}
	useKey(&rtc.Spec, firstKey)
	require.NoError(t, r.api.Create(t.Context(), rtc))
	r.awaitSettled(t, 2)
	require.NoError(t, r.lookUp(t.Context()))
	r.crowd.add(t, 14)
}

// upgradeOperator upgrades the operator of a cluster that names its image. Whatever fields the new
// operator knows, it must not restart the gateways.
func (r *rollouts) upgradeOperator(t *testing.T) {
	pods, before := r.requirePodNames(t), r.deployment(t)
	r.upgrade(t, r.chart)
	r.awaitNewLeader(t)
	r.awaitSettled(t, 2)
	require.Equal(t, before.Spec.Template, r.deployment(t).Spec.Template)
	require.Equal(t, pods, r.requirePodNames(t))
	r.crowd.awaitConnected(t)
	require.Zero(t, r.crowd.breaks())
}

// awaitNewLeader waits until the only operator leads, and has reconciled the cluster.
func (r *rollouts) awaitNewLeader(t *testing.T) {
	t.Helper()
	r.awaitOperators(t, 1)
	r.await(t, "the new operator leads", func(ctx context.Context) error {
		var pods corev1.PodList
		var leases coordinationv1.LeaseList
		in := client.InNamespace(operatorNamespace)
		if err := errors.Join(r.api.List(ctx, &pods, in), r.api.List(ctx, &leases, in)); err != nil {
			return err
		}
		if len(pods.Items) != 1 || !slices.ContainsFunc(leases.Items, func(l coordinationv1.Lease) bool {
			return l.Spec.HolderIdentity != nil && strings.HasPrefix(*l.Spec.HolderIdentity, pods.Items[0].Name)
		}) {
			return errors.New("another pod has the lease")
		}
		return nil
	})
	// This field changes no pod.
	r.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) {
		spec.Rollout.StartupTimeout = settings.Milliseconds(spec.Rollout.StartupTimeout.Duration() + time.Second)
	})
	r.awaitCondition(t, v1alpha1.ConditionMeshConverged, gateways.ReasonConverged, "")
}

func (r *rollouts) wrongKey(t *testing.T) {
	old := r.requirePodNames(t)
	r.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) {
		spec.Pod.Image = ""
		useKey(spec, secondKey)
	})
	r.held = r.awaitNewPod(t, old)
	for range 20 { // the load balancer would send it clients, but by chance
		require.Error(t, r.visit(t.Context(), &r.held, firstKey))
	}
	r.awaitCondition(t, v1alpha1.ConditionProgressing, controllers.ReasonRolloutHeld, "auth.jwt")
	c := r.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonRolloutHeld, "auth.jwt")
	require.Equal(t, 1, strings.Count(c.Message, "token is not signed"), c.Message)
}

func (r *rollouts) standStill(t *testing.T) {
	r.scale(t, 3)
	r.awaitCondition(t, v1alpha1.ConditionProgressing, controllers.ReasonRolloutHeld, "scaling up to 3 gateways waits")
	require.EqualValues(t, 2, *r.deployment(t).Spec.Replicas)
	r.awaitCondition(t, v1alpha1.ConditionBalanced, controllers.ReasonRebalanceResting, "")
	r.await(t, "no gateway of either release would move a client", func(ctx context.Context) error {
		pods, err := r.pods(ctx)
		for i := range pods {
			status := gatewayStatus(ctx, pods[i].Status.PodIP)
			if !strings.Contains(status, "a rollout is held") {
				return fmt.Errorf("%s: %s", pods[i].Name, status)
			}
		}
		return err
	})
}

// forget removes all traces of the refusals, by replacing the gateway and the operator.
func (r *rollouts) forget(t *testing.T) {
	pods := r.requirePodNames(t)
	require.NoError(t, r.api.Delete(t.Context(), &r.held))
	require.NoError(t, r.deleteOperator(t.Context()))
	gone := r.held.Name
	r.held = r.awaitNewPod(t, pods)
	r.awaitNewLeader(t)
	r.awaitCondition(t, v1alpha1.ConditionBalanced, "", r.held.Name+": a rollout is held")
	r.awaitCondition(t, v1alpha1.ConditionProgressing, controllers.ReasonRolloutHeld, "auth.jwt")
	pause(t.Context(), 3*2*time.Second) // three polls
	require.True(t, r.deployment(t).Spec.Paused)
	require.Subset(t, r.requirePodNames(t), slices.DeleteFunc(pods, func(name string) bool { return name == gone }))
	require.NotContains(t, r.eventReasons(t), controllers.ReasonRolloutResumed)
	require.Zero(t, r.crowd.breaks())
}

// follow makes the wrong key the right one. The rollout and the scaling then need no help.
func (r *rollouts) follow(t *testing.T) {
	r.crowd.key.Store(new(secondKey))
	// Clients that move try their old token first, so any new gateway may need visitors as proof.
	revision := appsv1.DefaultDeploymentUniqueLabelKey
	isOld := func(pod corev1.Pod) bool { return pod.Labels[revision] != r.held.Labels[revision] }
	r.await(t, "the old gateways are gone", func(ctx context.Context) error {
		pods, err := r.pods(ctx)
		for _, pod := range pods {
			if isOld(pod) {
				err = errors.Join(err, errors.New(pod.Name+" is left"))
			} else if ready(&pod) {
				err = errors.Join(err, r.visit(ctx, &pod, secondKey))
			}
		}
		return err
	})
	r.awaitSettled(t, 3)
	r.crowd.awaitConnected(t)
}

func (r *rollouts) tearDown(t *testing.T) {
	r.crowd.close()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: tokenSecret}}
	require.NoError(t, r.api.Delete(t.Context(), secret))
	r.remove(t)
	r.uninstall(t)
}

func clientAddress(pod *corev1.Pod) string {
	return net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(resources.ClientPort))
}

// visit connects to a gateway with a token, and leaves again.
func (r *rollouts) visit(ctx context.Context, pod *corev1.Pod, key string) error {
	c, err := raw.Dial(ctx, "ws://"+clientAddress(pod)+"/ws", raw.Bearer(raw.Token(key, "visitor", nil)))
	if err != nil {
		return err
	}
	return c.Close()
}

// awaitNewPod waits for a ready gateway that has none of these names.
func (r *rollouts) awaitNewPod(t *testing.T, known []string) (found corev1.Pod) {
	t.Helper()
	r.await(t, "a new gateway is ready", func(ctx context.Context) error {
		pods, err := r.pods(ctx)
		i := slices.IndexFunc(pods, func(pod corev1.Pod) bool { return !slices.Contains(known, pod.Name) && ready(&pod) })
		if i < 0 {
			return errors.Join(err, errors.New("there is none"))
		}
		found = pods[i]
		return nil
	})
	return found
}

// awaitCondition waits until a condition is about the latest spec, and has a text in its message.
// It must also have the reason, unless that is empty.
func (r *rollouts) awaitCondition(t *testing.T, kind, reason, text string) (c *metav1.Condition) {
	t.Helper()
	r.await(t, fmt.Sprintf("%s says %s %q", kind, reason, text), func(ctx context.Context) error {
		rtc, err := r.cluster(ctx)
		if err != nil {
			return err
		}
		c = meta.FindStatusCondition(rtc.Status.Conditions, kind)
		if c == nil || c.ObservedGeneration != rtc.Generation || reason != "" && c.Reason != reason ||
			!strings.Contains(c.Message, text) {
			return fmt.Errorf("it is %+v", c)
		}
		return nil
	})
	t.Logf("%s is %s, %s: %s", kind, c.Status, c.Reason, c.Message)
	return c
}

func (r *rollouts) deployment(t *testing.T) *appsv1.Deployment {
	t.Helper()
	d, key := &appsv1.Deployment{}, client.ObjectKey{Namespace: namespace, Name: resources.GatewayName(clusterName)}
	require.NoError(t, r.api.Get(t.Context(), key, d))
	return d
}

// eventReasons returns the reasons of the cluster's Events.
func (r *rollouts) eventReasons(t *testing.T) (reasons []string) {
	t.Helper()
	var list corev1.EventList
	require.NoError(t, r.api.List(t.Context(), &list, client.InNamespace(namespace),
		client.MatchingFields{"involvedObject.kind": v1alpha1.Kind}))
	for i := range list.Items {
		reasons = append(reasons, list.Items[i].Reason)
	}
	return reasons
}
