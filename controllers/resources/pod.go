package resources

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// Pod returns the template of new pods.
func Pod(in Input) *corev1.PodTemplateSpec {
	return convert[corev1.PodTemplateSpec](newBuilder(in).podTemplate())
}

// additions returns what can change how a gateway works, besides its flags and settings. It returns
// nothing if none of it is set, because another hash would replace the gateways.
func (b *builder) additions() []string {
	p := &b.spec.Pod
	text := toJSON(v1alpha1.PodSpec{
		Env: p.Env, EnvFrom: p.EnvFrom, Volumes: p.Volumes, VolumeMounts: p.VolumeMounts,
		Sidecars: p.Sidecars, InitContainers: p.InitContainers, ServiceAccountName: p.ServiceAccountName,
		SecurityContext: p.SecurityContext, ContainerSecurityContext: p.ContainerSecurityContext,
	})
	if text == "{}" && b.pathPrefix() == "" {
		return nil
	}
	return []string{text, b.pathPrefix()}
}

// extendContainer adds the user's variables and mounts to the gateway's container. The variables
// come last, so that they can refer to the operator's. They may replace some, such as GOMEMLIMIT.
func (b *builder) extendContainer(c *corev1ac.ContainerApplyConfiguration) {
	pod := &b.spec.Pod
	c.Env = slices.DeleteFunc(c.Env, func(own corev1ac.EnvVarApplyConfiguration) bool {
		return slices.ContainsFunc(pod.Env, func(v corev1.EnvVar) bool { return v.Name == *own.Name })
	})
	c.WithEnv(convertAll[corev1ac.EnvVarApplyConfiguration](pod.Env)...).
		WithEnvFrom(convertAll[corev1ac.EnvFromSourceApplyConfiguration](pod.EnvFrom)...).
		WithVolumeMounts(convertAll[corev1ac.VolumeMountApplyConfiguration](pod.VolumeMounts)...)
}

// initContainers returns the user's containers. Sidecars are init containers that keep running,
// because Kubernetes stops those only after the gateway has exited.
func (b *builder) initContainers() []*corev1ac.ContainerApplyConfiguration {
	all := slices.Concat(b.spec.Pod.InitContainers, b.spec.Pod.Sidecars)
	for i := range all {
		all[i].SecurityContext = restricted(all[i].SecurityContext)
		if i >= len(b.spec.Pod.InitContainers) {
			all[i].RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		}
	}
	return convertAll[corev1ac.ContainerApplyConfiguration](all)
}

func (b *builder) podSecurityContext() *corev1ac.PodSecurityContextApplyConfiguration {
	c := cmp.Or(b.spec.Pod.SecurityContext.DeepCopy(), &corev1.PodSecurityContext{})
	c.RunAsNonRoot = cmp.Or(c.RunAsNonRoot, new(true))
	c.SeccompProfile = cmp.Or(c.SeccompProfile, &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault})
	return convert[corev1ac.PodSecurityContextApplyConfiguration](c)
}

func (b *builder) gatewaySecurityContext() *corev1ac.SecurityContextApplyConfiguration {
	c := restricted(b.spec.Pod.ContainerSecurityContext)
	c.ReadOnlyRootFilesystem = cmp.Or(c.ReadOnlyRootFilesystem, new(true))
	return convert[corev1ac.SecurityContextApplyConfiguration](c)
}

// restricted returns a copy whose omitted fields have the values that Pod Security's level
// restricted requires. own may be nil.
func restricted(own *corev1.SecurityContext) *corev1.SecurityContext {
	c := cmp.Or(own.DeepCopy(), &corev1.SecurityContext{})
	if c.Privileged != nil && *c.Privileged {
		return c // Kubernetes would refuse the defaults as contradictory
	}
	c.AllowPrivilegeEscalation = cmp.Or(c.AllowPrivilegeEscalation, new(false))
	c.Capabilities = cmp.Or(c.Capabilities, &corev1.Capabilities{})
	if len(c.Capabilities.Drop) == 0 {
		c.Capabilities.Drop = []corev1.Capability{"ALL"}
	}
	return c
}

// checkPod returns everything in spec.pod that would break the gateway, replace its program or
// settings, or reveal its Secrets. It repeats the schema's rules, which the installed
// CustomResourceDefinition may lack.
func checkPod(pod *v1alpha1.PodSpec) error {
	c := podCheck{pod: pod}
	c.variables()
	for i := range pod.Volumes {
		v := &pod.Volumes[i]
		isReserved := slices.Contains([]string{meshKeyVolume, oldMeshKeysVolume, secretsVolume}, v.Name)
		c.require(!isReserved, fmt.Sprintf("volumes[%d].name", i), "%s is reserved for the operator's volume", v.Name)
		c.require(!reflect.ValueOf(v.VolumeSource).IsZero(), fmt.Sprintf("volumes[%d]", i),
			"must have a source, such as emptyDir: {}")
	}
	for i := range pod.VolumeMounts {
		mount, field := &pod.VolumeMounts[i], fmt.Sprintf("volumeMounts[%d]", i)
		c.volume(field, mount.Name)
		for _, own := range []string{Program, ownFolder, "/proc"} {
			c.require(!overlaps(mount.MountPath, own), field+".mountPath",
				"%s would hide or change %s, which the gateway needs", mount.MountPath, own)
		}
	}
	names := map[string]bool{gatewayContainer: true}
	for field, container := range pod.Containers() {
		c.require(!names[container.Name], field+".name", "another container is already named %s", container.Name)
		names[container.Name] = true
		c.container(field, container)
	}
	for i := range pod.Sidecars {
		policy := pod.Sidecars[i].RestartPolicy
		c.require(policy == nil || *policy == corev1.ContainerRestartPolicyAlways,
			fmt.Sprintf("sidecars[%d].restartPolicy", i), "must be Always: use initContainers for a container that ends")
	}
	if len(c.problems) == 0 {
		return nil
	}
	return errors.New(strings.Join(c.problems, "; "))
}

// A podCheck collects the problems of spec.pod.
type podCheck struct {
	pod      *v1alpha1.PodSpec
	problems []string
}

func (c *podCheck) require(ok bool, field, format string, args ...any) {
	if !ok {
		c.problems = append(c.problems, "spec.pod."+field+": "+fmt.Sprintf(format, args...))
	}
}

// variables checks the gateway's variables. Every flag of a gateway has one that begins with
// STARLING_.
func (c *podCheck) variables() {
	const reserved = "STARLING_"
	for i, v := range c.pod.Env {
		field := fmt.Sprintf("env[%d].name", i)
		c.require(!strings.HasPrefix(v.Name, reserved), field,
			"%s is reserved for the operator: use the fields of the spec", v.Name)
		c.require(v.Name != namespaceVariable && v.Name != nodeVariable, field, "the operator sets %s", v.Name)
	}
	// The keys of a Secret or ConfigMap can change at any time, so only the prefix can rule them out.
	for i, from := range c.pod.EnvFrom {
		c.require(!strings.HasPrefix(reserved, from.Prefix) && !strings.HasPrefix(from.Prefix, reserved),
			fmt.Sprintf("envFrom[%d].prefix", i),
			"must be one, such as OTEL_, with which no variable can begin with %s, not %q", reserved, from.Prefix)
	}
}

// container checks a sidecar or an init container.
func (c *podCheck) container(field string, container *corev1.Container) {
	c.require(container.Image != "", field+".image", "is required")
	for i, port := range container.Ports {
		field := fmt.Sprintf("%s.ports[%d]", field, i)
		c.require(!slices.Contains([]int32{ClientPort, AdminPort, MeshPort}, port.ContainerPort), field,
			"the gateway already listens on %d", port.ContainerPort)
		// Services and probes find the gateway's ports by name.
		c.require(!slices.Contains([]string{"client", "admin", "mesh", "mesh-udp"}, port.Name), field,
			"a port of the gateway is already named %s", port.Name)
	}
	for i := range container.VolumeMounts {
		c.volume(fmt.Sprintf("%s.volumeMounts[%d]", field, i), container.VolumeMounts[i].Name)
	}
	// Containers start in order, so this one would wait for a gateway that waits for it.
	if probe := container.StartupProbe; probe != nil {
		var port int32
		if probe.HTTPGet != nil {
			port = probe.HTTPGet.Port.IntVal
		} else if probe.TCPSocket != nil {
			port = probe.TCPSocket.Port.IntVal
		}
		c.require(!slices.Contains([]int32{ClientPort, AdminPort, MeshPort}, port), field+".startupProbe",
			"%d is a port of the gateway, which only starts after this probe has succeeded", port)
	}
}

// volume requires one of the user's volumes. The operator's have the mesh key.
func (c *podCheck) volume(field, name string) {
	c.require(slices.ContainsFunc(c.pod.Volumes, func(v corev1.Volume) bool { return v.Name == name }),
		field+".name", "not found in spec.pod.volumes: %s", name)
}

// overlaps reports whether a mount is at, above or below a path. Kubernetes also accepts relative
// paths, and paths with "..".
func overlaps(mount, own string) bool {
	mount, own = strings.TrimSuffix(path.Join("/", mount), "/")+"/", own+"/"
	return strings.HasPrefix(mount, own) || strings.HasPrefix(own, mount)
}
