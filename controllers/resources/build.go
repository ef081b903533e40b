package resources

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
)

// The kinds of a cluster's objects.
//
//nolint:gochecknoglobals // constants
var (
	KindServiceAccount      = schema.GroupVersionKind{Version: "v1", Kind: "ServiceAccount"}
	KindService             = schema.GroupVersionKind{Version: "v1", Kind: "Service"}
	KindNetworkPolicy       = schema.GroupVersionKind{Group: "networking.k8s.io", Version: "v1", Kind: "NetworkPolicy"}
	KindPodDisruptionBudget = schema.GroupVersionKind{Group: "policy", Version: "v1", Kind: "PodDisruptionBudget"}
	KindIngress             = schema.GroupVersionKind{Group: "networking.k8s.io", Version: "v1", Kind: "Ingress"}
	KindDeployment          = schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: "Deployment"}
	KindHTTPRoute           = schema.GroupVersionKind{Group: "gateway.networking.k8s.io", Version: "v1", Kind: "HTTPRoute"}
	KindPodMonitor          = schema.GroupVersionKind{Group: "monitoring.coreos.com", Version: "v1", Kind: "PodMonitor"}
)

// OptionalKinds are the kinds whose CustomResourceDefinition may be missing.
var OptionalKinds = []schema.GroupVersionKind{KindHTTPRoute, KindPodMonitor}

// ErrSpec is the error for a spec that the schema allows but gateways would not accept.
var ErrSpec = errors.New("invalid spec")

// Input contains everything that determines a cluster's objects.
type Input struct {
	// Cluster has its defaults set and is valid.
	Cluster *v1alpha1.RealtimeCluster
	// DefaultImage is used if spec.pod.image is not set.
	DefaultImage string
	// OperatorNamespace is the operator's namespace, whose pods may connect to the admin port.
	OperatorNamespace string
	// Monitoring is how Prometheus finds and reaches the gateways.
	Monitoring Monitoring
	// Replicas is the number of gateways.
	Replicas int32
	// HoldRollout pauses the rollout regardless of the spec.
	HoldRollout bool
	// TryTemplate lets a held rollout replace one held gateway, instead of pausing it.
	TryTemplate bool
	// HeldFor is the value of [AnnotationHeldFor] during a hold. Optional.
	HeldFor string
	// HasWorking is set if a pod has [LabelWorking]. Otherwise, the budget counts all pods.
	HasWorking bool
	// OldMeshKeys is the result of [OldMeshKeys].
	OldMeshKeys []settings.SecretKeyReference
}

// Monitoring is how Prometheus finds and reaches the gateways of all clusters.
type Monitoring struct {
	// Labels are those by which the Prometheus operator selects PodMonitors.
	Labels map[string]string
	// Namespaces are those from which Prometheus may connect to the admin port.
	Namespaces []string
}

// Image returns the image of new gateways.
func (in *Input) Image() string { return cmp.Or(in.Cluster.Spec.Pod.Image, in.DefaultImage) }

// Desired is the desired state of an object.
type Desired struct {
	Kind schema.GroupVersionKind
	Name string
	// Config has the fields that the operator owns. Nil means that the object should not exist.
	Config runtime.ApplyConfiguration
}

// Build returns the desired state of all objects that a cluster may have, in the order in which to
// apply them. Errors are [ErrSpec].
func Build(in Input) ([]Desired, error) {
	if _, err := in.Cluster.Spec.Complete(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSpec, err)
	}
	if err := cmp.Or(checkPod(&in.Cluster.Spec.Pod), checkMemory(&in.Cluster.Spec)); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSpec, err)
	}
	b := newBuilder(in)
	if n := len(b.settings()); n > maxSettingsBytes {
		return nil, fmt.Errorf("%w: the gateways' settings have %d bytes, over the limit of %d: "+
			"use fewer or shorter auth.rules", ErrSpec, n, maxSettingsBytes)
	}
	name := GatewayName(in.Cluster.Name)
	return []Desired{
		{KindServiceAccount, name, b.serviceAccount()},
		{KindService, MeshServiceName(in.Cluster.Name), b.meshService()},
		{KindService, name, b.clientService()},
		{KindNetworkPolicy, name, orNone(b.networkPolicy())},
		{KindPodDisruptionBudget, name, b.disruptionBudget()},
		{KindDeployment, name, b.deployment()},
		{KindIngress, name, orNone(b.ingress())},
		{KindHTTPRoute, name, orNone(b.httpRoute())},
		{KindPodMonitor, name, b.podMonitor()},
	}, nil
}

// maxSettingsBytes keeps the variable STARLING_SPEC below the 128 KiB that Linux allows.
const maxSettingsBytes = 120 << 10

// orNone converts a nil pointer to a nil interface.
func orNone[T any, P interface {
	*T
	runtime.ApplyConfiguration
}](config P) runtime.ApplyConfiguration {
	if config == nil {
		return nil
	}
	return config
}

// A builder creates the objects of a cluster.
type builder struct {
	in      Input
	cluster *v1alpha1.RealtimeCluster
	spec    *v1alpha1.RealtimeClusterSpec
}

func newBuilder(in Input) *builder {
	return &builder{in: in, cluster: in.Cluster, spec: &in.Cluster.Spec}
}

// owner makes Kubernetes delete an object when its cluster is deleted.
func (b *builder) owner() *metav1ac.OwnerReferenceApplyConfiguration {
	return metav1ac.OwnerReference().
		WithAPIVersion(v1alpha1.GroupVersion.String()).WithKind(v1alpha1.Kind).
		WithName(b.cluster.Name).WithUID(b.cluster.UID).
		WithController(true).WithBlockOwnerDeletion(true)
}

func (b *builder) labels() map[string]string   { return Labels(b.cluster.Name) }
func (b *builder) selector() map[string]string { return Selector(b.cluster.Name) }
func (b *builder) name() string                { return GatewayName(b.cluster.Name) }

// plain converts a map of a named string type.
func plain[V ~string](values map[string]V) map[string]string {
	if values == nil {
		return nil
	}
	out := make(map[string]string, len(values))
	for key, value := range values {
		out[key] = string(value)
	}
	return out
}

// AllowedOrigins returns spec.auth.allowedOrigins of a gateway's pod.
func AllowedOrigins(pod *corev1.Pod) []string {
	var own settings.Settings
	for i := range pod.Spec.Containers {
		for _, variable := range pod.Spec.Containers[i].Env {
			if pod.Spec.Containers[i].Name == gatewayContainer && variable.Name == settingsVariable {
				_ = json.Unmarshal([]byte(variable.Value), &own) // the operator has written it
			}
		}
	}
	return own.Auth.AllowedOrigins
}

// SameSettings reports whether a gateway's pod has the flags and settings of new pods.
func SameSettings(in Input, pod *corev1.Pod) bool {
	return pod.Annotations[AnnotationConfigHash] == newBuilder(in).configHash()
}

// Outdated reports whether a gateway's pod has different settings or a different image than new
// pods.
func Outdated(in Input, pod *corev1.Pod) bool {
	if !SameSettings(in, pod) {
		return true
	}
	for i := range pod.Spec.Containers {
		if pod.Spec.Containers[i].Name == gatewayContainer {
			return pod.Spec.Containers[i].Image != in.Image()
		}
	}
	return true
}
