package v1alpha1

import (
	"fmt"
	"iter"

	corev1 "k8s.io/api/core/v1"
)

// Kubernetes' types don't limit their lists and strings, so a rule about all ports or mounts would
// exceed the API server's cost budget. Such rules check the first eight, and the operator all.

// PodSpec configures the gateways' pods.
//
// +kubebuilder:validation:XValidation:rule="!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && m.name in self.volumes.map(v, v.name)) || self.volumeMounts == oldSelf.?volumeMounts.orValue([]) && (has(self.volumes) ? self.volumes == oldSelf.?volumes.orValue([]) : !oldSelf.?volumes.hasValue())",optionalOldSelf=true,message="each mount must name one of spec.pod.volumes",fieldPath=".volumeMounts"
// +kubebuilder:validation:XValidation:rule="!has(self.sidecars) || self.sidecars.all(c, !has(c.volumeMounts) || [0, 1, 2, 3, 4, 5, 6, 7].all(i, i >= size(c.volumeMounts) || has(self.volumes) && c.volumeMounts[i].name in self.volumes.map(v, v.name))) || self.sidecars == oldSelf.?sidecars.orValue([]) && (has(self.volumes) ? self.volumes == oldSelf.?volumes.orValue([]) : !oldSelf.?volumes.hasValue())",optionalOldSelf=true,message="each mount must name one of spec.pod.volumes",fieldPath=".sidecars"
// +kubebuilder:validation:XValidation:rule="!has(self.initContainers) || self.initContainers.all(c, !has(c.volumeMounts) || [0, 1, 2, 3, 4, 5, 6, 7].all(i, i >= size(c.volumeMounts) || has(self.volumes) && c.volumeMounts[i].name in self.volumes.map(v, v.name))) || self.initContainers == oldSelf.?initContainers.orValue([]) && (has(self.volumes) ? self.volumes == oldSelf.?volumes.orValue([]) : !oldSelf.?volumes.hasValue())",optionalOldSelf=true,message="each mount must name one of spec.pod.volumes",fieldPath=".initContainers"
// +kubebuilder:validation:XValidation:rule="!has(self.sidecars) || !has(self.initContainers) || !self.sidecars.exists(s, s.name in self.initContainers.map(c, c.name)) || self.sidecars == oldSelf.?sidecars.orValue([]) && (has(self.initContainers) ? self.initContainers == oldSelf.?initContainers.orValue([]) : !oldSelf.?initContainers.hasValue())",optionalOldSelf=true,message="names must differ from those of initContainers",fieldPath=".sidecars"
type PodSpec struct {
	// image is the gateways' container image. Defaults to the operator's own image, so upgrading
	// the operator also upgrades the gateways.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$`
	Image string `json:"image,omitempty"`

	// imagePullPolicy says when nodes pull the image: Always, IfNotPresent or Never. By default,
	// Kubernetes decides by the image's tag.
	// +optional
	ImagePullPolicy ImagePullPolicy `json:"imagePullPolicy,omitempty"`

	// imagePullSecrets are the Secrets for pulling the image, in the cluster's namespace.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	ImagePullSecrets []SecretReference `json:"imagePullSecrets,omitempty"`

	// resources are the gateway container's requests and limits. Defaults to requests of 100m CPU
	// and 256Mi memory, and a limit of 1Gi memory.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// labels are extra labels for the pods.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('app.kubernetes.io/') && !k.startsWith('realtime.starling.dev/'))",message="labels under app.kubernetes.io/ and realtime.starling.dev/ are reserved for the operator"
	Labels map[string]LabelValue `json:"labels,omitempty"`

	// annotations are extra annotations for the pods.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('realtime.starling.dev/'))",message="annotations under realtime.starling.dev/ are reserved for the operator"
	Annotations map[string]AnnotationValue `json:"annotations,omitempty"`

	// nodeSelector restricts the pods to nodes with these labels.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	NodeSelector map[string]LabelValue `json:"nodeSelector,omitempty"`

	// tolerations let the pods run on tainted nodes. Unless they say otherwise, pods are evicted 30 s
	// after their node has become unreachable or not ready.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// affinity configures the pods' node affinity, pod affinity and pod anti-affinity.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// topologySpreadConstraints spread the pods over nodes and zones. By default, they are spread
	// over both where possible; an empty list leaves this to the scheduler. A constraint without a
	// labelSelector applies to this cluster's pods.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitzero"`

	// priorityClassName is the name of the pods' PriorityClass.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	PriorityClassName string `json:"priorityClassName,omitempty"`

	// env are more variables for the gateway's container, as in a pod. Names that begin with
	// STARLING_ are refused: use the fields of the spec.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:XValidation:rule="!self.name.startsWith('STARLING_')",message="variables that begin with STARLING_ are reserved for the operator: use the fields of the spec"
	// +kubebuilder:validation:items:XValidation:rule="self.name != 'POD_NAMESPACE' && self.name != 'KUBERNETES_NODE_NAME'",message="the operator sets POD_NAMESPACE and KUBERNETES_NODE_NAME"
	Env []corev1.EnvVar `json:"env,omitempty"`

	// envFrom turns the keys of Secrets and ConfigMaps into variables of the gateway's container.
	// Each entry needs a prefix, such as OTEL_, so that no key can become a STARLING_ variable.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:XValidation:rule="has(self.prefix) && !(self.prefix in ['', 'S', 'ST', 'STA', 'STAR', 'STARL', 'STARLI', 'STARLIN', 'STARLING']) && !self.prefix.startsWith('STARLING_')",message="must have a prefix, such as OTEL_, with which no variable can begin with STARLING_"
	EnvFrom []corev1.EnvFromSource `json:"envFrom,omitempty"`

	// volumes are more volumes, as in a pod. Types other than configMap, downwardAPI, emptyDir, image,
	// projected and secret must be in the operator's allowedVolumeTypes.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:XValidation:rule="self.name != 'mesh-key' && self.name != 'old-mesh-keys' && self.name != 'secrets'",message="the names mesh-key, old-mesh-keys and secrets are reserved for the operator's volumes"
	// +kubebuilder:validation:items:XValidation:rule="size(dyn(self)) > 1 || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="must have a source, such as emptyDir: {}"
	Volumes []corev1.Volume `json:"volumes,omitempty"`

	// volumeMounts mount some of these volumes in the gateway's container. They must not hide
	// /usr/local/bin/starling or /etc/starling.
	// +optional
	// +listType=map
	// +listMapKey=mountPath
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="![0, 1, 2, 3, 4, 5, 6, 7].exists(i, i < size(self) && (self[i].mountPath in ['/', '/usr', '/usr/local', '/usr/local/bin', '/usr/local/bin/starling', '/etc', '/etc/starling', '/proc', '/usr/', '/usr/local/', '/usr/local/bin/', '/usr/local/bin/starling/', '/etc/'] || (self[i].mountPath.startsWith('/etc/starling/') || self[i].mountPath.startsWith('/proc/')) && !self[i].mountPath.contains('..'))) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="must not hide or change /usr/local/bin/starling, /etc/starling or /proc, which the gateway needs"
	VolumeMounts []corev1.VolumeMount `json:"volumeMounts,omitempty"`

	// sidecars are containers that run beside the gateway, such as a database proxy. They start
	// before it, and stop after it has drained. The gateway has the ports 8080, 9090 and 7946.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:XValidation:rule="self.name != 'gateway'",message="the name gateway is reserved: use spec.pod's other fields to change the gateway's container"
	// +kubebuilder:validation:items:XValidation:rule="has(self.image) && size(self.image) > 0 || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="image is required"
	// +kubebuilder:validation:items:XValidation:rule="!has(self.ports) || ![0, 1, 2, 3, 4, 5, 6, 7].exists(i, i < size(self.ports) && (self.ports[i].containerPort in [8080, 9090, 7946] || has(self.ports[i].name) && self.ports[i].name in ['client', 'admin', 'mesh', 'mesh-udp'])) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="the gateway already has the ports 8080, 9090 and 7946, and the port names client, admin, mesh and mesh-udp"
	// +kubebuilder:validation:items:XValidation:rule="!(self.?startupProbe.httpGet.port.orValue(self.?startupProbe.tcpSocket.port.orValue(0)) in [8080, 9090, 7946]) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="startupProbe must not use a port of the gateway, which only starts after this probe has succeeded"
	// +kubebuilder:validation:items:XValidation:rule="!has(self.restartPolicy) || self.restartPolicy == 'Always' || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="restartPolicy must be Always: use initContainers for a container that ends"
	Sidecars []corev1.Container `json:"sidecars,omitempty"`

	// initContainers run in order, before the sidecars and the gateway start.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:XValidation:rule="self.name != 'gateway'",message="the name gateway is reserved: use spec.pod's other fields to change the gateway's container"
	// +kubebuilder:validation:items:XValidation:rule="has(self.image) && size(self.image) > 0 || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="image is required"
	// +kubebuilder:validation:items:XValidation:rule="!has(self.ports) || ![0, 1, 2, 3, 4, 5, 6, 7].exists(i, i < size(self.ports) && (self.ports[i].containerPort in [8080, 9090, 7946] || has(self.ports[i].name) && self.ports[i].name in ['client', 'admin', 'mesh', 'mesh-udp'])) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="the gateway already has the ports 8080, 9090 and 7946, and the port names client, admin, mesh and mesh-udp"
	// +kubebuilder:validation:items:XValidation:rule="!(self.?startupProbe.httpGet.port.orValue(self.?startupProbe.tcpSocket.port.orValue(0)) in [8080, 9090, 7946]) || oldSelf.hasValue() && self == oldSelf.value()",optionalOldSelf=true,message="startupProbe must not use a port of the gateway, which only starts after this probe has succeeded"
	InitContainers []corev1.Container `json:"initContainers,omitempty"`

	// serviceAccountName is an existing ServiceAccount for the pods, for example with an identity at
	// your cloud provider. It must be in the operator's allowedServiceAccounts. Its token is only
	// mounted where a projected volume asks for it. By default, the operator creates one without
	// permissions.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	ServiceAccountName string `json:"serviceAccountName,omitempty"`

	// securityContext is the pods' security context. runAsNonRoot defaults to true, and
	// seccompProfile to RuntimeDefault. The pods must meet the operator's podSecurity level.
	// +optional
	SecurityContext *corev1.PodSecurityContext `json:"securityContext,omitempty"`

	// containerSecurityContext is the security context of the gateway's container. By default, it has
	// no capabilities, cannot gain privileges, and has a read-only root file system.
	// +optional
	ContainerSecurityContext *corev1.SecurityContext `json:"containerSecurityContext,omitempty"`
}

// Containers returns the init containers and the sidecars, each with its field, such as
// "sidecars[0]".
func (p *PodSpec) Containers() iter.Seq2[string, *corev1.Container] {
	return func(yield func(string, *corev1.Container) bool) {
		for i := range p.InitContainers {
			if !yield(fmt.Sprintf("initContainers[%d]", i), &p.InitContainers[i]) {
				return
			}
		}
		for i := range p.Sidecars {
			if !yield(fmt.Sprintf("sidecars[%d]", i), &p.Sidecars[i]) {
				return
			}
		}
	}
}

// ImagePullPolicy determines when a node pulls an image.
//
// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
type ImagePullPolicy string

// SecretReference refers to a Secret in the same namespace.
type SecretReference struct {
	// name is the Secret's name.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Name string `json:"name,omitempty"`
}

// LabelValue is a label's value: up to 63 letters, digits, '-', '_' and '.', starting and ending
// with a letter or digit.
//
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:Pattern=`^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$`
type LabelValue string

// AnnotationValue is limited to 4096 characters.
//
// +kubebuilder:validation:MaxLength=4096
type AnnotationValue string
