//go:build envtest

package envtest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/gateways"
)

// patience is generous because the machine may be busy.
const patience = 90 * time.Second

// The API server and the operator are shared by all tests. Each test has its own namespace.
var (
	config *rest.Config
	// operator has only the permissions from config/rbac.
	operator *rest.Config
	api      client.Client
	// kubeconfig is the path of a file for kubectl.
	kubeconfig string
	fleet      = &fakeGateways{readings: map[string]gateways.Reading{}}
)

func TestMain(m *testing.M) {
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		fmt.Fprintln(os.Stderr, "error: KUBEBUILDER_ASSETS must be set to a folder with etcd, kube-apiserver and kubectl: "+
			"run make test-envtest")
		os.Exit(1)
	}
	flag.Parse()
	level := slog.LevelError + 1
	if testing.Verbose() {
		level = slog.LevelInfo
	}
	ctrl.SetLogger(logr.FromSlogHandler(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level})))
	code, err := runAll(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
	os.Exit(code)
}

func runAll(m *testing.M) (code int, err error) {
	env := &envtest.Environment{
		CRDDirectoryPaths:        []string{filepath.Join("..", "..", "config", "crd", "bases")},
		ErrorIfCRDPathMissing:    true,
		ControlPlaneStartTimeout: 2 * time.Minute,
		ControlPlaneStopTimeout:  time.Minute,
	}
	if config, err = env.Start(); err != nil {
		return 1, fmt.Errorf("starting the API server: %w", err)
	}
	defer func() { err = errors.Join(err, env.Stop()) }()
	folder, err := os.MkdirTemp("", "envtest")
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	kubeconfig = filepath.Join(folder, "kubeconfig")
	if err := os.WriteFile(kubeconfig, env.KubeConfig, 0o600); err != nil {
		return 1, err
	}
	scheme, err := controllers.NewScheme()
	if err != nil {
		return 1, err
	}
	if err := apiextensionsv1.AddToScheme(scheme); err != nil {
		return 1, err
	}
	if api, err = client.New(config, client.Options{Scheme: scheme}); err != nil {
		return 1, err
	}
	if operator, err = asOperator(env); err != nil {
		return 1, err
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	mgr, err := newManager(false)
	if err != nil {
		return 1, err
	}
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	code = m.Run()
	stop()
	return code, <-done
}

// asOperator applies config/rbac and returns a client configuration with those permissions.
func asOperator(env *envtest.Environment) (*rest.Config, error) {
	const ns, name = "starling-system", "starling-operator"
	ctx := context.Background()
	if err := api.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}); err != nil {
		return nil, err
	}
	for _, file := range []string{"role.yaml", "role_binding.yaml", "own_namespace.yaml"} {
		text, err := os.ReadFile(filepath.Join("..", "..", "config", "rbac", file))
		if err != nil {
			return nil, err
		}
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			object := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
				return nil, err
			}
			if err := api.Create(ctx, object); err != nil {
				return nil, err
			}
		}
	}
	user, err := env.AddUser(envtest.User{
		Name:   "system:serviceaccount:" + ns + ":" + name,
		Groups: []string{"system:serviceaccounts", "system:serviceaccounts:" + ns, "system:authenticated"},
	}, nil)
	if err != nil {
		return nil, err
	}
	asUser := user.Config()
	asUser.QPS, asUser.Burst = 50, 100 // as in cmd/starling-operator; with less, events would be late
	return asUser, nil
}

// newManager returns an operator, with or without leader election.
func newManager(compete bool) (ctrl.Manager, error) {
	return newManagerWith(compete, ctrl.Log)
}

func newManagerWith(compete bool, log logr.Logger) (ctrl.Manager, error) {
	scheme, err := controllers.NewScheme()
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(operator, ctrl.Options{
		Scheme: scheme, Cache: controllers.CacheOptions(nil), Client: controllers.ClientOptions(),
		Metrics: server.Options{BindAddress: "0"}, Logger: log,
		LeaderElection: compete, LeaderElectionID: "starling-operator", LeaderElectionNamespace: "starling-system",
	})
	if err != nil {
		return nil, err
	}
	return mgr, controllers.Setup(mgr, controllers.Options{
		DefaultImage: "starling:test", Namespace: "starling-system", Fetch: fleet.fetch,
		PollEvery: 200 * time.Millisecond, DiscoverEvery: 300 * time.Millisecond, SkipNameValidation: true,
		Allowed: controllers.Allowed{Images: []string{"starling:*"}, Secrets: []string{"nowhere", "chat", "chat-*"}},
	})
}

// fakeGateways returns a status for each pod address.
type fakeGateways struct {
	mu       sync.Mutex
	readings map[string]gateways.Reading
}

func (f *fakeGateways) fetch(_ context.Context, target gateways.Target) (*gateways.Reading, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r, ok := f.readings[target.Address]; ok {
		return &r, nil
	}
	return nil, errors.New("no response")
}

func (f *fakeGateways) set(address string, r gateways.Reading) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.readings[address] = r
}

// change edits a gateway's status, if it has one.
func (f *fakeGateways) change(address string, edit func(*gateways.Reading)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r, ok := f.readings[address]; ok {
		edit(&r)
		f.readings[address] = r
	}
}

// remove makes a gateway unresponsive.
func (f *fakeGateways) remove(address string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.readings, address)
}

// namespace creates a namespace for one test.
func namespace(t *testing.T) string {
	t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	require.NoError(t, api.Create(t.Context(), ns))
	return ns.Name
}

// parse returns a cluster with the given spec.
func parse(t *testing.T, ns, name, spec string) *v1alpha1.RealtimeCluster {
	t.Helper()
	cluster := &v1alpha1.RealtimeCluster{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &cluster.Spec))
	return cluster
}

const minimal = `{auth: {type: Anonymous}}`

// create creates a cluster and deletes it after the test. Its objects remain, because there is no
// garbage collector.
func create(t *testing.T, ns, name, spec string) *v1alpha1.RealtimeCluster {
	t.Helper()
	cluster := parse(t, ns, name, spec)
	require.NoError(t, api.Create(t.Context(), cluster))
	t.Cleanup(func() { _ = api.Delete(context.Background(), cluster) })
	return cluster
}

// change patches the spec of a cluster.
func change(t *testing.T, cluster *v1alpha1.RealtimeCluster, edit func(*v1alpha1.RealtimeClusterSpec)) {
	t.Helper()
	base := cluster.DeepCopy()
	edit(&cluster.Spec)
	require.NoError(t, api.Patch(t.Context(), cluster, client.MergeFrom(base)))
}

// await waits until check returns nil. On timeout, it fails with the last error.
func await(t *testing.T, check func() error) {
	t.Helper()
	var err error
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); {
		if err = check(); err == nil {
			return
		}
		select {
		case <-t.Context().Done():
			require.NoError(t, t.Context().Err())
		case <-time.After(100 * time.Millisecond):
		}
	}
	require.NoError(t, err)
}

// setStatus writes the changed status of an object, which others may be changing too.
func setStatus(t *testing.T, object client.Object, change func()) {
	t.Helper()
	before := client.MergeFrom(object.DeepCopyObject().(client.Object))
	change()
	require.NoError(t, api.Status().Patch(t.Context(), object, before))
}

// awaitCondition waits until a condition has this status and reason, and a message with all texts.
// The message can change while the reason stays.
func awaitCondition(
	t *testing.T, cluster *v1alpha1.RealtimeCluster, kind string, status metav1.ConditionStatus, reason string,
	texts ...string,
) metav1.Condition {
	t.Helper()
	var found metav1.Condition
	await(t, func() error {
		if err := api.Get(t.Context(), client.ObjectKeyFromObject(cluster), cluster); err != nil {
			return err
		}
		c := meta.FindStatusCondition(cluster.Status.Conditions, kind)
		if c == nil || c.Status != status || c.Reason != reason || c.ObservedGeneration != cluster.Generation {
			return fmt.Errorf("condition %s is %+v, want %s/%s for generation %d", kind, c, status, reason, cluster.Generation)
		}
		for _, text := range texts {
			if !strings.Contains(c.Message, text) {
				return fmt.Errorf("condition %s has the message %q, which lacks %q", kind, c.Message, text)
			}
		}
		found = *c
		return nil
	})
	return found
}
