package resources

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
)

// Labels and annotations that the operator sets.
const (
	// LabelCluster is the name of the RealtimeCluster that an object is part of.
	LabelCluster = "realtime.starling.dev/cluster"
	// LabelManagedBy is [ManagedBy] on all objects of the operator. Its caches contain only these.
	LabelManagedBy = "app.kubernetes.io/managed-by"
	// ManagedBy is the value of [LabelManagedBy].
	ManagedBy = "starling-operator"
	// LabelWorking is "true" on the pods that the disruption budget counts.
	LabelWorking = "realtime.starling.dev/working"
	// AnnotationConfigHash is a short hash of a gateway's flags and settings.
	AnnotationConfigHash = "realtime.starling.dev/config-hash"

	// AnnotationHeld marks a Deployment whose rollout the operator has paused. Its value is the hash
	// of the new template.
	AnnotationHeld = "realtime.starling.dev/held-rollout"
	// AnnotationHeldFor has the causes of that hold as JSON.
	AnnotationHeldFor = "realtime.starling.dev/held-for"
	// AnnotationNoTimeouts marks an HTTPRoute whose timeouts were refused. Its value lists the route's
	// Gateways at that time, so that other ones get timeouts again.
	AnnotationNoTimeouts = "realtime.starling.dev/no-timeouts"
	// AnnotationDeletionCost makes a ReplicaSet remove the pod with the lowest cost first, among
	// those that are equally ready.
	AnnotationDeletionCost = corev1.PodDeletionCost
	// LowestCost is the [AnnotationDeletionCost] of the gateway to remove next.
	LowestCost = "-2147483648"

	labelName     = "app.kubernetes.io/name"
	labelInstance = "app.kubernetes.io/instance"
	labelPartOf   = "app.kubernetes.io/part-of"
	gatewayName   = "starling-gateway"
)

// Ports of a gateway.
const (
	ClientPort = 8080
	AdminPort  = 9090
	MeshPort   = 7946
)

// MeshKeyEntry is the entry of the generated Secret that holds the mesh keys.
const MeshKeyEntry = "keys"

// GatewayName returns the name of most of a cluster's objects, such as its Deployment and client
// Service.
func GatewayName(cluster string) string { return cluster + "-gateway" }

// MeshServiceName returns the name of the headless Service that gateways use to find each other.
func MeshServiceName(cluster string) string { return cluster + "-gateway-mesh" }

// MeshKeySecretName returns the name of the Secret that the operator creates unless
// spec.mesh.keySecretRef is set.
func MeshKeySecretName(cluster string) string { return cluster + "-gateway-mesh-key" }

// MeshKey refers to the cluster's mesh keys, in the user's Secret or in the operator's.
func MeshKey(cluster *v1alpha1.RealtimeCluster) settings.SecretKeyReference {
	if ref := cluster.Spec.Mesh.KeySecretRef; ref != nil {
		return *ref
	}
	return settings.SecretKeyReference{Name: MeshKeySecretName(cluster.Name), Key: MeshKeyEntry}
}

// Labels returns the labels of all objects of a cluster.
func Labels(cluster string) map[string]string {
	labels := Selector(cluster)
	labels[labelInstance] = cluster
	labels[labelPartOf] = "starling"
	labels[LabelManagedBy] = ManagedBy
	return labels
}

// Selector returns the labels that select a cluster's gateways. They must never change, because a
// Deployment's selector is immutable.
func Selector(cluster string) map[string]string {
	return map[string]string{labelName: gatewayName, LabelCluster: cluster}
}
