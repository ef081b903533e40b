package v1alpha1

// ServiceType is the type of the Service that clients connect to.
//
// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
type ServiceType string

const (
	// ServiceClusterIP makes the Service reachable inside Kubernetes.
	ServiceClusterIP ServiceType = "ClusterIP"
	// ServiceNodePort also opens a port on every node.
	ServiceNodePort ServiceType = "NodePort"
	// ServiceLoadBalancer also creates a load balancer at the cloud provider.
	ServiceLoadBalancer ServiceType = "LoadBalancer"
)

// TrafficPolicy selects the gateways that receive external traffic.
//
// +kubebuilder:validation:Enum=Cluster;Local
type TrafficPolicy string

const (
	// TrafficCluster distributes traffic over all gateways.
	TrafficCluster TrafficPolicy = "Cluster"
	// TrafficLocal keeps traffic on the node where it arrived, which preserves clients' addresses.
	TrafficLocal TrafficPolicy = "Local"
)

// SessionAffinity configures whether connections from one address go to the same gateway.
//
// +kubebuilder:validation:Enum=None;ClientIP
type SessionAffinity string

const (
	// AffinityNone lets each connection go to any gateway. Starling needs no session affinity.
	AffinityNone SessionAffinity = "None"
	// AffinityClientIP sends all connections from one address to the same gateway.
	AffinityClientIP SessionAffinity = "ClientIP"
)

// IPFamilyPolicy determines whether a Service has addresses of both IP families.
//
// +kubebuilder:validation:Enum=SingleStack;PreferDualStack;RequireDualStack
type IPFamilyPolicy string

// ServiceSpec configures the Service that clients connect to.
//
// +kubebuilder:validation:XValidation:rule="!has(self.externalTrafficPolicy) || self.type != 'ClusterIP'",message="externalTrafficPolicy requires type NodePort or LoadBalancer"
// +kubebuilder:validation:XValidation:rule="!has(self.loadBalancerClass) || self.type == 'LoadBalancer'",message="loadBalancerClass requires type LoadBalancer"
// +kubebuilder:validation:XValidation:rule="!has(self.nodePort) || self.type != 'ClusterIP'",message="nodePort requires type NodePort or LoadBalancer"
// +kubebuilder:validation:XValidation:rule="!has(self.loadBalancerSourceRanges) || self.type == 'LoadBalancer'",message="loadBalancerSourceRanges requires type LoadBalancer"
type ServiceSpec struct {
	// type says how clients reach the Service: ClusterIP, NodePort or LoadBalancer.
	// +optional
	// +kubebuilder:default=ClusterIP
	Type ServiceType `json:"type,omitempty"`

	// port is the port that clients connect to.
	// +optional
	// +kubebuilder:default=80
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port *int32 `json:"port,omitempty"`

	// nodePort is the port on each node. By default, Kubernetes chooses one. Requires type NodePort
	// or LoadBalancer.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort *int32 `json:"nodePort,omitempty"`

	// annotations are extra annotations for the Service.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]AnnotationValue `json:"annotations,omitempty"`

	// externalTrafficPolicy is Cluster, or Local to preserve clients' addresses. Requires type
	// NodePort or LoadBalancer.
	// +optional
	ExternalTrafficPolicy TrafficPolicy `json:"externalTrafficPolicy,omitempty"`

	// loadBalancerClass selects the load balancer implementation. It cannot be changed later.
	// Requires type LoadBalancer.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?$`
	LoadBalancerClass string `json:"loadBalancerClass,omitempty"`

	// loadBalancerSourceRanges are the only networks from which the load balancer accepts clients,
	// such as 203.0.113.0/24. Requires type LoadBalancer.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:items:MinLength=4
	// +kubebuilder:validation:items:MaxLength=43
	// +kubebuilder:validation:items:Pattern=`^[0-9a-fA-F.:]+/[0-9]{1,3}$`
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`

	// ipFamilyPolicy is SingleStack, or PreferDualStack or RequireDualStack to give the Service both
	// an IPv4 and an IPv6 address. Defaults to SingleStack.
	// +optional
	IPFamilyPolicy IPFamilyPolicy `json:"ipFamilyPolicy,omitempty"`

	// sessionAffinity is None, or ClientIP to send all connections from one address to the same
	// gateway.
	// +optional
	// +kubebuilder:default=None
	SessionAffinity SessionAffinity `json:"sessionAffinity,omitempty"`
}

// Exposure selects the paths of an Ingress and an HTTPRoute.
//
// +kubebuilder:validation:Enum=All;Clients
type Exposure string

const (
	// ExposeAll includes the HTTP API, for backends outside Kubernetes.
	ExposeAll Exposure = "All"
	// ExposeClients only has what clients need: connections, files and the custom elements.
	ExposeClients Exposure = "Clients"
)

// Hostname is a DNS name in lower case, such as chat.example.com or *.example.com.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=253
// +kubebuilder:validation:Pattern=`^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
type Hostname string

// IngressSpec configures the Ingress for the gateways.
type IngressSpec struct {
	// host is the host name that clients connect to.
	// +required
	Host Hostname `json:"host,omitempty"`

	// path is the path below which clients reach the gateways, such as /realtime for
	// wss://HOST/realtime/ws. The ingress controller need not remove it. Changing it replaces the
	// gateways. Defaults to /.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^(/|(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)+/?)$`
	Path string `json:"path,omitempty"`

	// ingressClassName selects the ingress controller. Defaults to the default IngressClass.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	IngressClassName string `json:"ingressClassName,omitempty"`

	// annotations are extra annotations for the Ingress. Use them to raise the proxy's timeouts to
	// at least an hour: see docs/kubernetes.md.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]AnnotationValue `json:"annotations,omitempty"`

	// tls enables TLS for the host.
	// +optional
	TLS *IngressTLS `json:"tls,omitempty"`
}

// IngressTLS configures TLS.
type IngressTLS struct {
	// secretName is the name of the Secret with the certificate, of type kubernetes.io/tls.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	SecretName string `json:"secretName,omitempty"`
}

// HTTPRouteSpec configures the HTTPRoute for the gateways.
type HTTPRouteSpec struct {
	// parentRefs are the Gateways to attach the route to.
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	ParentRefs []ParentReference `json:"parentRefs,omitempty"`

	// hostnames are the host names that clients connect to. By default, the route matches all host
	// names of its Gateways.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	Hostnames []Hostname `json:"hostnames,omitempty"`
}

// ParentReference refers to a Gateway of the Gateway API.
type ParentReference struct {
	// name is the Gateway's name.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Name string `json:"name,omitempty"`

	// namespace is the Gateway's namespace. Defaults to the cluster's namespace.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace string `json:"namespace,omitempty"`

	// sectionName is the name of one of the Gateway's listeners. By default, the route attaches to
	// all listeners that accept it.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	SectionName string `json:"sectionName,omitempty"`
}
