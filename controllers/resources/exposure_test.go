package resources

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestOnlyThePathsOfClientsAreExposed(t *testing.T) {
	paths := func(spec string) (found []string) {
		text := render(t, input(t, `{auth: {type: Anonymous}, expose: Clients, `+spec+`}`))
		_, text, _ = strings.Cut(text, "kind: Deployment")
		for _, match := range regexp.MustCompile(`path: (/\S*)\n +pathType|type: \w+\n +value: (/\S*)`).FindAllStringSubmatch(text, -1) {
			found = append(found, match[1]+match[2])
		}
		return found
	}
	require.Equal(t, []string{"/rt/ws", "/rt/v1/events", "/rt/v1/files/", "/rt/starling-ui.js", "/rt/starling-ui/"},
		paths(`ingress: {host: a, path: /rt/}`))
	require.Equal(t, []string{"/ws", "/v1/events", "/v1/files/", "/starling-ui.js", "/starling-ui/", "/app/", "/", "/demo/"},
		paths(`httpRoute: {parentRefs: [{name: a}]}, demo: true,
			pusher: {apps: [{id: "1", key: key, secretRef: {name: a, key: b}}]}`))
}

func TestPublicAddress(t *testing.T) {
	balanced := &corev1.Service{}
	balanced.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: "2001:db8::1"}}
	for spec, want := range map[string]string{
		`ingress: {host: chat.example, path: /rt/}`:                       "chat.example/rt",
		`httpRoute: {parentRefs: [{name: a}], hostnames: [chat.example]}`: "chat.example",
		`service: {type: LoadBalancer}`:                                   "[2001:db8::1]",
		`service: {type: LoadBalancer, port: 8080}`:                       "[2001:db8::1]:8080",
	} {
		require.Equal(t, want, PublicAddress(&input(t, `{auth: {type: Anonymous}, `+spec+`}`).Cluster.Spec, balanced))
	}
	require.Empty(t, PublicAddress(&input(t, `{auth: {type: Anonymous}}`).Cluster.Spec, &corev1.Service{}))
}
