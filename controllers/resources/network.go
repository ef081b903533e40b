package resources

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
)

// networkPolicy opens the client port to everyone, the mesh port to the cluster's gateways, and the
// admin port to the operator and to monitoring. It returns nil if mode is None.
func (b *builder) networkPolicy() *networkingv1ac.NetworkPolicyApplyConfiguration {
	n := &b.spec.NetworkPolicy
	if n.Mode == v1alpha1.NetworkPolicyNone {
		return nil
	}
	gateways := networkingv1ac.NetworkPolicyPeer().
		WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(b.selector()))
	var admins []*networkingv1ac.NetworkPolicyPeerApplyConfiguration
	for _, namespace := range append([]string{b.in.OperatorNamespace}, b.in.Monitoring.Namespaces...) {
		admins = append(admins, networkingv1ac.NetworkPolicyPeer().WithNamespaceSelector(metav1ac.LabelSelector().
			WithMatchLabels(map[string]string{corev1.LabelMetadataName: namespace})))
	}
	for i := range n.MonitoringFrom {
		admins = append(admins, networkPeer(&n.MonitoringFrom[i]))
	}
	return networkingv1ac.NetworkPolicy(b.name(), b.cluster.Namespace).
		WithLabels(b.labels()).WithOwnerReferences(b.owner()).
		WithSpec(networkingv1ac.NetworkPolicySpec().
			WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(b.selector())).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(
				networkingv1ac.NetworkPolicyIngressRule().WithPorts(policyPort(corev1.ProtocolTCP, ClientPort)),
				networkingv1ac.NetworkPolicyIngressRule().WithFrom(gateways).
					WithPorts(policyPort(corev1.ProtocolTCP, MeshPort), policyPort(corev1.ProtocolUDP, MeshPort)),
				networkingv1ac.NetworkPolicyIngressRule().WithFrom(admins...).WithPorts(policyPort(corev1.ProtocolTCP, AdminPort))))
}

func networkPeer(peer *v1alpha1.NetworkPeer) *networkingv1ac.NetworkPolicyPeerApplyConfiguration {
	config := networkingv1ac.NetworkPolicyPeer()
	if peer.NamespaceSelector != nil {
		config.WithNamespaceSelector(matchLabels(peer.NamespaceSelector))
	}
	if peer.PodSelector != nil {
		config.WithPodSelector(matchLabels(peer.PodSelector))
	}
	return config
}

func matchLabels(s *v1alpha1.LabelsSelector) *metav1ac.LabelSelectorApplyConfiguration {
	return metav1ac.LabelSelector().WithMatchLabels(plain(s.MatchLabels))
}

func policyPort(protocol corev1.Protocol, port int) *networkingv1ac.NetworkPolicyPortApplyConfiguration {
	return networkingv1ac.NetworkPolicyPort().WithProtocol(protocol).WithPort(intstr.FromInt(port))
}

// pathPrefix returns the Ingress's path without a final slash. It is empty for the root.
func (b *builder) pathPrefix() string {
	if b.spec.Ingress == nil {
		return ""
	}
	return strings.TrimSuffix(b.spec.Ingress.Path, "/")
}

// ingress returns nil if the cluster has none.
func (b *builder) ingress() *networkingv1ac.IngressApplyConfiguration {
	i := b.spec.Ingress
	if i == nil {
		return nil
	}
	backend := networkingv1ac.IngressBackend().WithService(networkingv1ac.IngressServiceBackend().
		WithName(b.name()).WithPort(networkingv1ac.ServiceBackendPort().WithName("client")))
	paths := networkingv1ac.HTTPIngressRuleValue()
	for _, p := range b.publicPaths(b.pathPrefix()) {
		kind := networkingv1.PathTypeExact
		if p.isPrefix {
			kind = networkingv1.PathTypePrefix
		} else if strings.HasSuffix(p.path, ".js") { // with the other types, ingress-nginx can refuse a dot
			kind = networkingv1.PathTypeImplementationSpecific
		}
		paths.WithPaths(networkingv1ac.HTTPIngressPath().WithPath(p.path).WithPathType(kind).WithBackend(backend))
	}
	spec := networkingv1ac.IngressSpec().WithRules(networkingv1ac.IngressRule().WithHost(string(i.Host)).WithHTTP(paths))
	if i.IngressClassName != "" {
		spec.WithIngressClassName(i.IngressClassName)
	}
	if i.TLS != nil {
		spec.WithTLS(networkingv1ac.IngressTLS().WithHosts(string(i.Host)).WithSecretName(i.TLS.SecretName))
	}
	return networkingv1ac.Ingress(b.name(), b.cluster.Namespace).
		WithLabels(b.labels()).WithOwnerReferences(b.owner()).
		WithAnnotations(withoutAccessLog()).WithAnnotations(b.fileAnnotations()).
		WithAnnotations(plain(i.Annotations)).WithSpec(spec)
}

// withoutAccessLog turns off the access log of ingress-nginx, which is on by default. The address
// of a file has a credential in its query, and so can that of a connection.
func withoutAccessLog() map[string]string {
	return map[string]string{"nginx.ingress.kubernetes.io/enable-access-log": "false"}
}

// fileAnnotations let ingress-nginx stream files. By default, it refuses bodies over 1 MB.
func (b *builder) fileAnnotations() map[string]string {
	if !slices.ContainsFunc(b.spec.History.Rules, func(r settings.HistoryRule) bool { return r.Files }) {
		return nil
	}
	const prefix, usualLimit = "nginx.ingress.kubernetes.io/", 1 << 20
	limit := max(usualLimit, *b.spec.Storage.Files.Complete().MaxBytes)
	return map[string]string{
		prefix + "proxy-body-size": strconv.FormatInt(limit, 10), prefix + "proxy-request-buffering": "off",
	}
}
