package resources

import (
	"cmp"
	"net"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// A publicPath is a path that an Ingress or an HTTPRoute passes on, alone or with all below it.
type publicPath struct {
	path     string
	isPrefix bool
}

// publicPaths returns the paths to expose below a prefix, which may be empty. Prefixes end in a
// slash, because some proxies compare text: /app must not include Pusher's API at /apps.
func (b *builder) publicPaths(prefix string) []publicPath {
	if b.spec.Expose != v1alpha1.ExposeClients {
		return []publicPath{{cmp.Or(prefix, "/"), true}}
	}
	paths := []publicPath{
		{"/ws", false}, {"/v1/events", false}, {"/v1/files/", true}, {"/starling-ui.js", false}, {"/starling-ui/", true},
	}
	if len(b.spec.Pusher.Apps) > 0 {
		paths = append(paths, publicPath{"/app/", true})
	}
	if b.spec.Demo {
		paths = append(paths, publicPath{"/", false}, publicPath{"/demo/", true})
	}
	for i := range paths {
		paths[i].path = prefix + paths[i].path
	}
	return paths
}

// InternalURL returns the gateways' address for backends in the same Kubernetes cluster.
func InternalURL(cluster *v1alpha1.RealtimeCluster) string {
	return "http://" + withPort(GatewayName(cluster.Name)+"."+cluster.Namespace+".svc", *cluster.Spec.Service.Port)
}

// PublicAddress returns where clients connect from outside, or an empty string if that is unknown.
// It has no scheme, because a load balancer that the spec does not show may add TLS.
func PublicAddress(spec *v1alpha1.RealtimeClusterSpec, service *corev1.Service) string {
	balancers := service.Status.LoadBalancer.Ingress
	switch {
	case spec.Ingress != nil:
		return string(spec.Ingress.Host) + strings.TrimSuffix(spec.Ingress.Path, "/")
	case spec.HTTPRoute != nil && len(spec.HTTPRoute.Hostnames) > 0:
		return string(spec.HTTPRoute.Hostnames[0])
	case len(balancers) > 0:
		return withPort(cmp.Or(balancers[0].Hostname, balancers[0].IP), *spec.Service.Port)
	}
	return ""
}

func withPort(host string, port int32) string {
	return strings.TrimSuffix(net.JoinHostPort(host, strconv.Itoa(int(port))), ":80")
}
