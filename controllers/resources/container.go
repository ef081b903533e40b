package resources

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

const (
	// Program is the gateway's file in the image.
	Program = "/usr/local/bin/starling"

	gatewayContainer = "gateway"

	ownFolder     = "/etc/starling"
	meshKeyFolder = ownFolder + "/mesh"
	secretsFolder = ownFolder + "/secrets"
	secretsVolume = "secrets"

	nodeVariable     = "KUBERNETES_NODE_NAME"
	settingsVariable = "STARLING_SPEC"
	// namespaceVariable lets a Deployment be copied to another namespace without joining the
	// original's mesh, or passing as the owner of its schema.
	namespaceVariable = "POD_NAMESPACE"
)

// args returns the gateway's flags. What differs between the pods of a cluster is in their
// environment instead.
func (b *builder) args(namespace string) []string {
	args := []string{
		"gateway",
		"--cluster=" + b.cluster.Name,
		"--listen=:" + strconv.Itoa(ClientPort),
		"--admin-listen=:" + strconv.Itoa(AdminPort),
		"--mesh-listen=:" + strconv.Itoa(MeshPort),
		// Gateways also take their namespace from this address, to claim their schema.
		fmt.Sprintf("--join=%s.%s.svc:%d", MeshServiceName(b.cluster.Name), namespace, MeshPort),
		"--mesh-key-file=" + meshKeyFolder + "/" + MeshKeyEntry,
		"--log-format=json",
	}
	if len(b.spec.SecretRefs()) > 0 {
		args = append(args, "--secrets="+secretsFolder)
	}
	if files := b.oldMeshKeyFiles(); len(files) > 0 {
		args = append(args, "--mesh-old-key-files="+strings.Join(files, ","))
	}
	return args
}

// settings returns what the user has set, as JSON. Omitted fields have the defaults of the
// gateway's own release, except for drain, because the pods' termination grace period depends on
// it, and a history that has to fit into the pods' memory.
func (b *builder) settings() string {
	own := b.spec.Settings
	complete, _ := own.Complete() // see [Build]
	own.Drain = complete.Drain
	b.fitHistory(&own)
	return toJSON(own.SimpleDurations())
}

// configHash returns a short hash of everything that configures a gateway.
func (b *builder) configHash() string {
	return hash(slices.Concat(b.args(b.cluster.Namespace), []string{b.settings()}, b.additions())...)
}

// hash is short, because it only has to tell configurations apart.
func hash(args ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(args, "\x00")))
	return hex.EncodeToString(sum[:6])
}

func (b *builder) container() *corev1ac.ContainerApplyConfiguration {
	resources := resourcesOf(b.spec)
	c := corev1ac.Container().WithName(gatewayContainer).WithImage(b.in.Image()).
		WithCommand(Program).WithArgs(b.args("$("+namespaceVariable+")")...).
		// Kubernetes replaces $(NAME) in values.
		WithEnv(corev1ac.EnvVar().WithName(settingsVariable).WithValue(strings.ReplaceAll(b.settings(), "$", "$$"))).
		WithEnv(environment(resources)...).
		WithEnv(b.tracingEnvironment()...).
		WithEnv(fromField(namespaceVariable, "metadata.namespace")).
		WithResources(convert[corev1ac.ResourceRequirementsApplyConfiguration](resources)).
		WithPorts(
			corev1ac.ContainerPort().WithName("client").WithContainerPort(ClientPort).WithProtocol(corev1.ProtocolTCP),
			corev1ac.ContainerPort().WithName("admin").WithContainerPort(AdminPort).WithProtocol(corev1.ProtocolTCP),
			corev1ac.ContainerPort().WithName("mesh").WithContainerPort(MeshPort).WithProtocol(corev1.ProtocolTCP),
			corev1ac.ContainerPort().WithName("mesh-udp").WithContainerPort(MeshPort).WithProtocol(corev1.ProtocolUDP)).
		WithReadinessProbe(adminProbe("/readyz").WithPeriodSeconds(ProbePeriodSeconds).WithFailureThreshold(ProbeFailures).
			WithTimeoutSeconds(1)).
		WithLivenessProbe(adminProbe("/healthz").WithPeriodSeconds(10).WithFailureThreshold(3).WithTimeoutSeconds(5)).
		WithTerminationMessagePolicy(corev1.TerminationMessageFallbackToLogsOnError).
		WithSecurityContext(b.gatewaySecurityContext()).
		WithVolumeMounts(corev1ac.VolumeMount().WithName(meshKeyVolume).WithMountPath(meshKeyFolder).WithReadOnly(true))
	if prefix := b.pathPrefix(); prefix != "" {
		c.WithEnv(corev1ac.EnvVar().WithName("STARLING_PATH_PREFIX").WithValue(prefix))
	}
	if b.spec.Pod.ImagePullPolicy != "" {
		c.WithImagePullPolicy(corev1.PullPolicy(b.spec.Pod.ImagePullPolicy))
	}
	for _, name := range b.secretNames() {
		c.WithVolumeMounts(corev1ac.VolumeMount().WithName(secretVolumeName(name)).WithMountPath(secretsFolder + "/" + name).
			WithReadOnly(true))
	}
	if len(b.in.OldMeshKeys) > 0 {
		c.WithVolumeMounts(corev1ac.VolumeMount().WithName(oldMeshKeysVolume).WithMountPath(oldMeshKeysFolder).
			WithReadOnly(true))
	}
	b.extendContainer(c)
	return c
}

func adminProbe(path string) *corev1ac.ProbeApplyConfiguration {
	return corev1ac.Probe().WithHTTPGet(corev1ac.HTTPGetAction().WithPath(path).WithPort(intstr.FromString("admin")))
}

// environment contains the pod's name and address, and Go's memory limit.
func environment(resources *corev1.ResourceRequirements) []*corev1ac.EnvVarApplyConfiguration {
	env := []*corev1ac.EnvVarApplyConfiguration{
		fromField("STARLING_NODE_NAME", "metadata.name"),
		fromField("STARLING_MESH_ADVERTISE", "status.podIP"),
	}
	if memory, ok := resources.Limits[corev1.ResourceMemory]; ok {
		// The rest is for memory that Go does not count.
		limit := int64(math.Floor(memory.AsApproximateFloat64() * 0.9))
		env = append(env, corev1ac.EnvVar().WithName("GOMEMLIMIT").WithValue(strconv.FormatInt(limit, 10)))
	}
	return env
}

// tracingEnvironment describes the pod in traces.
func (b *builder) tracingEnvironment() []*corev1ac.EnvVarApplyConfiguration {
	if b.spec.Observability.Tracing.Endpoint == "" {
		return nil
	}
	// Kubernetes expands variables that are defined earlier.
	attributes := fmt.Sprintf("k8s.namespace.name=%s,k8s.deployment.name=%s,k8s.container.name=%s,"+
		"k8s.pod.name=$(STARLING_NODE_NAME),k8s.node.name=$(KUBERNETES_NODE_NAME)",
		b.cluster.Namespace, b.name(), gatewayContainer)
	return []*corev1ac.EnvVarApplyConfiguration{
		fromField(nodeVariable, "spec.nodeName"),
		corev1ac.EnvVar().WithName("OTEL_RESOURCE_ATTRIBUTES").WithValue(attributes),
	}
}

func fromField(name, path string) *corev1ac.EnvVarApplyConfiguration {
	return corev1ac.EnvVar().WithName(name).WithValueFrom(corev1ac.EnvVarSource().
		WithFieldRef(corev1ac.ObjectFieldSelector().WithAPIVersion("v1").WithFieldPath(path)))
}

func resourcesOf(spec *v1alpha1.RealtimeClusterSpec) *corev1.ResourceRequirements {
	if spec.Pod.Resources != nil {
		return spec.Pod.Resources
	}
	return &corev1.ResourceRequirements{
		Requests: corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("256Mi"),
		},
		Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")},
	}
}
