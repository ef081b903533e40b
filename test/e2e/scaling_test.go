//go:build e2e

package e2e

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// smallCapacity is the number of connections with which a gateway of [rollouts] is full.
const smallCapacity = 20

// autoscale lets three to six gateways have a number of connections each.
func (r *rollouts) autoscale(t *testing.T, target int32) {
	t.Helper()
	r.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) {
		spec.Autoscaling = &v1alpha1.AutoscalingSpec{
			MinReplicas: new(int32(3)), MaxReplicas: new(int32(6)), TargetConnections: &target,
		}
	})
	r.awaitSettled(t, 3)
}

// moveSlowly deletes a gateway of a cluster that is exactly on target: with 18 clients, two more
// would make it grow.
func (r *rollouts) moveSlowly(t *testing.T) {
	r.autoscale(t, 6)
	pods, err := r.pods(t.Context())
	require.NoError(t, err)
	victim := slices.MaxFunc(pods, func(a, b corev1.Pod) int { return r.crowd.on(a.Name) - r.crowd.on(b.Name) })
	var lingering sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	defer lingering.Wait()
	defer cancel()
	for range 4 {
		old, err := raw.Dial(ctx, "ws://"+clientAddress(&victim)+"/ws", raw.Bearer(raw.Token(secondKey, "lingers", nil)))
		require.NoError(t, err)
		lingering.Go(func() { r.linger(ctx, t, old) })
	}
	breaks := r.crowd.breaks()
	r.crowd.delay.Store(int64(1500 * time.Millisecond))
	defer r.crowd.delay.Store(0)

	require.NoError(t, r.api.Delete(t.Context(), &victim))
	r.await(t, "the gateway is replaced", func(ctx context.Context) error {
		require.EqualValues(t, 3, *r.deployment(t).Spec.Replicas, "moving clients have counted twice")
		if slices.Contains(r.requirePodNames(t), victim.Name) {
			return errors.New("it still exists")
		}
		return r.settled(ctx, 3)
	})
	r.crowd.awaitConnected(t)
	require.Equal(t, breaks, r.crowd.breaks(), "the drain has closed clients that were moving")
}

// linger moves when it is asked to, but keeps the old connection open. So every poll during the
// drain sees two connections.
func (r *rollouts) linger(ctx context.Context, t *testing.T, old *raw.Conn) {
	context.AfterFunc(ctx, func() { _ = old.Close() })
	for f := (raw.Frame{}); f.Type != "reconnect"; {
		var err error
		if f, err = old.Read(); err != nil {
			t.Errorf("a client was not asked to move: %v", err)
			return
		}
	}
	for pause(ctx, time.Second) {
		next, err := raw.Dial(ctx, "ws://"+*r.address.Load()+"/ws", raw.Bearer(raw.Token(secondKey, "lingers", nil)))
		if err == nil {
			<-ctx.Done()
			_ = next.Close()
		}
	}
}

// fill brings more clients than fit, with a target that the gateways can never exceed.
func (r *rollouts) fill(t *testing.T) {
	r.autoscale(t, smallCapacity)
	arrived := r.crowd.arrive(3*smallCapacity + 5 - len(r.crowd.all()))
	hasGrown := false
	r.await(t, "the cluster has grown", func(ctx context.Context) error {
		rtc, err := r.cluster(ctx)
		if err != nil {
			return err
		}
		c := meta.FindStatusCondition(rtc.Status.Conditions, v1alpha1.ConditionReady)
		// On a busy machine, the probe of an earlier gateway may fail.
		require.True(t, c.Status == "True" || *rtc.Status.ReadyReplicas < 3, "%+v", c)
		if rtc.Status.Autoscaling.Growth != nil && !hasGrown {
			hasGrown = true
			t.Logf("Ready is %s: %s", c.Status, c.Message)
		}
		return r.settled(ctx, 4)
	})
	require.NoError(t, arrived())
	r.crowd.awaitConnected(t)
}
