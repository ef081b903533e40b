package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Condition types in [RealtimeClusterStatus].Conditions.
const (
	// ConditionReady means that the desired number of gateways is serving clients. Gateways that
	// autoscaling has just added may still be starting.
	ConditionReady = "Ready"
	// ConditionRolledOut means that all gateways run the latest spec and none is starting or
	// stopping.
	ConditionRolledOut = "RolledOut"
	// ConditionProgressing means that the operator is changing something.
	ConditionProgressing = "Progressing"
	// ConditionDegraded means that the cluster cannot reach its desired state. The message says
	// why.
	ConditionDegraded = "Degraded"
	// ConditionMeshConverged means that all gateways are connected to each other.
	ConditionMeshConverged = "MeshConverged"
	// ConditionDraining means that at least one gateway is moving its clients to other gateways.
	ConditionDraining = "Draining"
	// ConditionBalanced means that no gateway has significantly more clients than the others. It is
	// only present when spec.rebalance.policy is Even.
	ConditionBalanced = "Balanced"
	// ConditionStopped means that no gateway is left, not even on a failed node. It is only present
	// when spec.stopped is set.
	ConditionStopped = "Stopped"
	// ConditionReconciling means that the latest spec is not in effect yet. Helm and Flux wait
	// while it is true.
	ConditionReconciling = "Reconciling"
	// ConditionStalled means that the latest spec cannot take effect until somebody acts. Helm and
	// Flux then report a failure.
	ConditionStalled = "Stalled"
)

// RealtimeClusterStatus is the state that the operator last observed.
type RealtimeClusterStatus struct {
	// conditions describe the state of the cluster, one per type.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +patchStrategy=merge
	// +patchMergeKey=type
	// +kubebuilder:validation:MaxItems=16
	Conditions []metav1.Condition `json:"conditions,omitempty" patchStrategy:"merge" patchMergeKey:"type"`

	// observedGeneration is the generation of the spec that this status reflects. It is -1 until the
	// operator has seen a new cluster, so that Helm and Flux wait for it.
	// +optional
	// +kubebuilder:validation:Minimum=-1
	ObservedGeneration *int64 `json:"observedGeneration,omitempty"`

	// checkedAt is when the operator last confirmed this status, which it does about every five
	// minutes. If it is much older, no operator is running, and the status may be wrong.
	// +optional
	CheckedAt *metav1.Time `json:"checkedAt,omitempty"`

	// replicas is the number of existing gateways.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Replicas *int32 `json:"replicas,omitempty"`

	// requestedReplicas is the number of gateways that the Helm chart's values or, with autoscaling,
	// spec.replicas last requested, or -1. Such a request takes effect when it changes.
	// +optional
	// +kubebuilder:validation:Minimum=-1
	RequestedReplicas *int32 `json:"requestedReplicas,omitempty"`

	// readyReplicas is the number of gateways that accept clients.
	// +optional
	// +kubebuilder:validation:Minimum=0
	ReadyReplicas *int32 `json:"readyReplicas,omitempty"`

	// selector selects the gateways' pods, for the scale subresource.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Selector string `json:"selector,omitempty"`

	// connections is the total number of client connections.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Connections *int64 `json:"connections,omitempty"`

	// members is the number of distinct members present in at least one channel.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Members *int64 `json:"members,omitempty"`

	// channels is the number of channels with at least one member.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Channels *int64 `json:"channels,omitempty"`

	// address is where clients connect from outside, without a scheme: that of spec.ingress,
	// spec.httpRoute or the load balancer.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Address string `json:"address,omitempty"`

	// generatedSecret is set once the Secret in spec.generateSecret has existed.
	// +optional
	GeneratedSecret *GeneratedSecret `json:"generatedSecret,omitempty"`

	// image is the container image for new gateways.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// version is the gateways' version. During an upgrade, it shows both versions, the older one
	// first.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Version string `json:"version,omitempty"`

	// autoscaling is the latest autoscaling decision. Only set with spec.autoscaling.
	// +optional
	Autoscaling *AutoscalingStatus `json:"autoscaling,omitempty"`

	// handover is set while an operator with another default image is taking over.
	// +optional
	Handover *Handover `json:"handover,omitempty"`

	// gateways are the existing gateways, sorted by name.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=200
	Gateways []GatewayStatus `json:"gateways,omitempty"`
}

// A GeneratedSecret is a Secret that the operator does not generate again.
type GeneratedSecret struct {
	// name is the Secret's name.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`

	// keys are those that the spec refers to, and that have existed.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	Keys []string `json:"keys,omitempty"`
}

// A Handover announces the image that a new operator will roll out once it leads.
type Handover struct {
	// image is the new operator's default image.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// since is when that operator started.
	// +required
	Since metav1.Time `json:"since,omitzero"`
}

// AutoscalingStatus is the latest autoscaling decision and the reason for it.
type AutoscalingStatus struct {
	// desiredReplicas is the desired number of gateways.
	// +optional
	// +kubebuilder:validation:Minimum=0
	DesiredReplicas *int32 `json:"desiredReplicas,omitempty"`

	// reason is a one-word reason for the decision: see docs/kubernetes.md.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason,omitempty"`

	// message explains the decision.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`

	// lastScaleTime is when autoscaling last changed the number of gateways.
	// +optional
	LastScaleTime *metav1.Time `json:"lastScaleTime,omitempty"`

	// growth is only set while gateways that autoscaling has added are not ready yet.
	// +optional
	Growth *Growth `json:"growth,omitempty"`
}

// Growth describes a cluster before autoscaling added gateways. It stays Ready while as many serve,
// for at most spec.rollout.startupTimeout.
type Growth struct {
	// from is the number of gateways that were ready.
	// +required
	// +kubebuilder:validation:Minimum=1
	From int32 `json:"from,omitempty"`

	// since is when the gateways were added.
	// +required
	Since metav1.Time `json:"since,omitzero"`
}

// GatewayStatus is the state of one gateway.
type GatewayStatus struct {
	// name is the pod's name.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`

	// ready reports whether the gateway accepts clients.
	// +optional
	Ready *bool `json:"ready,omitempty"`

	// bootID identifies the gateway's process. It has 16 hexadecimal digits and changes with every
	// restart.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	BootID string `json:"bootID,omitempty"`

	// connections is the number of client connections.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Connections *int32 `json:"connections,omitempty"`

	// peers is the number of other gateways that this one is connected to.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Peers *int32 `json:"peers,omitempty"`

	// drain is the progress of moving clients to other gateways. Only set while the gateway is
	// draining.
	// +optional
	Drain *GatewayDrainStatus `json:"drain,omitempty"`

	// losses is only set if the gateway has found that the database lacks messages.
	// +optional
	Losses *GatewayLosses `json:"losses,omitempty"`

	// version is the gateway's version.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Version string `json:"version,omitempty"`
}

// GatewayLosses counts how often a gateway has found that the database lacks messages.
type GatewayLosses struct {
	// bootID identifies the process that has counted.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	BootID string `json:"bootID,omitempty"`

	// resets is how often the database came back without messages that it had stored.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Resets *int32 `json:"resets,omitempty"`

	// gaps is the number of rows that the gateway has added to the table gaps.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Gaps *int32 `json:"gaps,omitempty"`
}

// GatewayDrainStatus is the progress of a drain.
type GatewayDrainStatus struct {
	// phase is the current phase of the drain.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	Phase string `json:"phase,omitempty"`

	// atStart is the number of connections when the drain started. The gateway's connections field
	// has the number that remain.
	// +optional
	// +kubebuilder:validation:Minimum=0
	AtStart *int32 `json:"atStart,omitempty"`

	// forced is the number of connections closed because their clients had not moved in time.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Forced *int32 `json:"forced,omitempty"`
}
