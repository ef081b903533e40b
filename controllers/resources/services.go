package resources

import (
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	policyv1ac "k8s.io/client-go/applyconfigurations/policy/v1"
)

// serviceAccount has no permissions and its token is not mounted, because gateways do not talk to
// Kubernetes.
func (b *builder) serviceAccount() *corev1ac.ServiceAccountApplyConfiguration {
	return corev1ac.ServiceAccount(b.name(), b.cluster.Namespace).
		WithLabels(b.labels()).WithOwnerReferences(b.owner()).
		WithAutomountServiceAccountToken(false)
}

// meshService includes gateways that are not ready, because they must find each other to become
// ready. appProtocol keeps service meshes from guessing the protocol.
func (b *builder) meshService() *corev1ac.ServiceApplyConfiguration {
	return corev1ac.Service(MeshServiceName(b.cluster.Name), b.cluster.Namespace).
		WithLabels(b.labels()).WithOwnerReferences(b.owner()).
		WithSpec(corev1ac.ServiceSpec().
			WithType(corev1.ServiceTypeClusterIP).WithClusterIP(corev1.ClusterIPNone).
			WithPublishNotReadyAddresses(true).
			WithSelector(b.selector()).
			WithPorts(
				corev1ac.ServicePort().WithName("mesh").WithProtocol(corev1.ProtocolTCP).WithAppProtocol("tcp").
					WithPort(MeshPort).WithTargetPort(intstr.FromString("mesh")),
				corev1ac.ServicePort().WithName("mesh-udp").WithProtocol(corev1.ProtocolUDP).WithAppProtocol("udp").
					WithPort(MeshPort).WithTargetPort(intstr.FromString("mesh-udp"))))
}

func (b *builder) clientService() *corev1ac.ServiceApplyConfiguration {
	s := &b.spec.Service
	port := corev1ac.ServicePort().WithName("client").WithProtocol(corev1.ProtocolTCP).
		WithPort(*s.Port).WithTargetPort(intstr.FromString("client")).WithAppProtocol("kubernetes.io/ws")
	if s.NodePort != nil {
		port.WithNodePort(*s.NodePort)
	}
	spec := corev1ac.ServiceSpec().
		WithType(corev1.ServiceType(s.Type)).
		WithSelector(b.selector()).
		WithSessionAffinity(corev1.ServiceAffinity(s.SessionAffinity)).
		WithLoadBalancerSourceRanges(s.LoadBalancerSourceRanges...).
		WithPorts(port)
	if s.IPFamilyPolicy != "" {
		spec.WithIPFamilyPolicy(corev1.IPFamilyPolicy(s.IPFamilyPolicy))
	}
	if s.ExternalTrafficPolicy != "" {
		spec.WithExternalTrafficPolicy(corev1.ServiceExternalTrafficPolicy(s.ExternalTrafficPolicy))
	}
	if s.LoadBalancerClass != "" {
		spec.WithLoadBalancerClass(s.LoadBalancerClass)
	}
	return corev1ac.Service(b.name(), b.cluster.Namespace).
		WithLabels(b.labels()).WithOwnerReferences(b.owner()).WithAnnotations(plain(s.Annotations)).
		WithSpec(spec)
}

// disruptionBudget allows evictions of one gateway at a time. Gateways that are not ready can be
// evicted while enough others are. Being ready does not show that a gateway can use its database,
// so only those with [LabelWorking] count.
func (b *builder) disruptionBudget() *policyv1ac.PodDisruptionBudgetApplyConfiguration {
	selector := b.selector()
	if b.in.HasWorking {
		selector[LabelWorking] = "true"
	}
	return policyv1ac.PodDisruptionBudget(b.name(), b.cluster.Namespace).
		WithLabels(b.labels()).WithOwnerReferences(b.owner()).
		WithSpec(policyv1ac.PodDisruptionBudgetSpec().
			WithMaxUnavailable(intstr.FromInt32(1)).
			WithUnhealthyPodEvictionPolicy(policyv1.IfHealthyBudget).
			WithSelector(metav1ac.LabelSelector().WithMatchLabels(selector)))
}
