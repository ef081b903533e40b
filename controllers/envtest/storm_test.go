//go:build envtest

package envtest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/resources"
)

// An errorCounter counts the errors that an operator logs.
type errorCounter struct {
	n    atomic.Int64
	last atomic.Value
}

func (c *errorCounter) Enabled(_ context.Context, level slog.Level) bool {
	return level >= slog.LevelError
}
func (c *errorCounter) WithAttrs([]slog.Attr) slog.Handler { return c }
func (c *errorCounter) WithGroup(string) slog.Handler      { return c }

func (c *errorCounter) Handle(_ context.Context, r slog.Record) error {
	var text strings.Builder
	text.WriteString(r.Message)
	r.Attrs(func(a slog.Attr) bool { fmt.Fprintf(&text, " %s=%v", a.Key, a.Value); return true })
	c.n.Add(1)
	c.last.Store(text.String())
	return nil
}

// storm changes a cluster and its objects constantly until it is stopped, and counts the changes.
func storm(t *testing.T, cluster *v1alpha1.RealtimeCluster, workers int) (changes *atomic.Int64, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var group sync.WaitGroup
	changes = new(atomic.Int64)
	at := metav1.ObjectMeta{Namespace: cluster.Namespace, Name: resources.GatewayName(cluster.Name)}
	realtimeCluster := metav1.ObjectMeta{Namespace: cluster.Namespace, Name: cluster.Name}
	for worker := range workers {
		rnd := rand.New(rand.NewPCG(uint64(worker), 1))
		group.Go(func() {
			for ctx.Err() == nil {
				var err error
				switch rnd.IntN(6) {
				case 0:
					c := &v1alpha1.RealtimeCluster{ObjectMeta: realtimeCluster}
					err = merge(ctx, c, fmt.Sprintf(`{"spec":{"typing":{"ttl":"%ds"}}}`, rnd.IntN(100)))
				case 1:
					c := &v1alpha1.RealtimeCluster{ObjectMeta: realtimeCluster}
					err = merge(ctx, c, fmt.Sprintf(`{"metadata":{"annotations":{"example.com/storm":"%d"}}}`, rnd.Int()))
				case 2:
					affinity := []string{"None", "ClientIP"}[rnd.IntN(2)]
					err = merge(ctx, &corev1.Service{ObjectMeta: at}, fmt.Sprintf(`{"spec":{"sessionAffinity":%q}}`, affinity))
				case 3:
					err = merge(ctx, &appsv1.Deployment{ObjectMeta: at}, fmt.Sprintf(`{"spec":{"minReadySeconds":%d}}`, rnd.IntN(9)))
				case 4:
					err = merge(ctx, &policyv1.PodDisruptionBudget{ObjectMeta: at},
						`{"metadata":{"labels":{"app.kubernetes.io/managed-by":null}}}`)
				default:
					err = api.Delete(ctx, &corev1.ServiceAccount{ObjectMeta: at})
				}
				if err == nil {
					changes.Add(1)
				}
			}
		})
	}
	return changes, func() {
		cancel()
		group.Wait()
	}
}

func merge(ctx context.Context, object client.Object, patch string) error {
	return api.Patch(ctx, object, client.RawPatch("application/merge-patch+json", []byte(patch)))
}

// TestConcurrentChanges changes a cluster and its objects constantly. The operator must log no
// error, and all objects must be correct in the end.
func TestConcurrentChanges(t *testing.T) {
	errs := &errorCounter{}
	mgr, err := newManagerWith(true, logr.FromSlogHandler(errs))
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, <-done)
	})

	// Two operators reconcile this cluster, the shared one and this one, which is
	// worse than any real case.
	cluster := create(t, namespace(t), "chat", minimal)
	awaitOwned(t, cluster.Namespace, "chat")
	changes, stop := storm(t, cluster, 4)
	defer stop()
	for round := range 6 {
		change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) {
			s.Presence.NodeGrace = settings.Duration(fmt.Sprintf("%ds", 10+round))
		})
		want := changes.Load() + 5 // a fast machine makes many more in this second
		time.Sleep(time.Second)
		await(t, func() error {
			if n := changes.Load(); n < want {
				return fmt.Errorf("%d changes, want %d", n, want)
			}
			return nil
		})
	}
	stop()
	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) {
		s.Typing.TTL, s.Presence.NodeGrace = "7s", "33s"
	})
	await(t, func() error { return checkObjects(t, cluster) })
	awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionFalse, controllers.ReasonAsExpected)
	require.Zero(t, errs.n.Load(), "error after %d changes: %v", changes.Load(), errs.last.Load())

	// In the end, nothing is written any more.
	await(t, func() error {
		before := versions(t, cluster.Namespace, "chat")
		time.Sleep(time.Second)
		if after := versions(t, cluster.Namespace, "chat"); fmt.Sprint(before) != fmt.Sprint(after) {
			return errors.New("objects are still changing")
		}
		return nil
	})
}

// checkObjects returns an error if an object does not match the spec.
func checkObjects(t *testing.T, cluster *v1alpha1.RealtimeCluster) error {
	t.Helper()
	for _, object := range owned(cluster.Namespace, cluster.Name) {
		if err := api.Get(t.Context(), client.ObjectKeyFromObject(object), object); err != nil {
			return err
		}
		if object.GetLabels()[resources.LabelManagedBy] != resources.ManagedBy {
			return fmt.Errorf("%T has no label", object)
		}
		switch o := object.(type) {
		case *corev1.Service:
			if o.Spec.SessionAffinity != corev1.ServiceAffinityNone {
				return fmt.Errorf("%s has session affinity %s", o.Name, o.Spec.SessionAffinity)
			}
		case *policyv1.PodDisruptionBudget:
			if *o.Spec.MaxUnavailable != intstr.FromInt32(1) {
				return fmt.Errorf("maxUnavailable is %v, want 1", o.Spec.MaxUnavailable)
			}
		case *appsv1.Deployment:
			spec := o.Spec.Template.Spec.Containers[0].Env[0].Value
			if o.Spec.MinReadySeconds != 45 || !strings.Contains(spec, `"ttl":"7s"`) ||
				!strings.Contains(spec, `"nodeGrace":"33s"`) {
				return fmt.Errorf("minReadySeconds is %d and the settings are %s", o.Spec.MinReadySeconds, spec)
			}
		}
	}
	return nil
}
