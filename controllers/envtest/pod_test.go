//go:build envtest

package envtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
)

const withSidecar = `{auth: {type: Anonymous}, pod: {
	env: [{name: GOMEMLIMIT, value: 1GiB}], envFrom: [{prefix: OTEL_, secretRef: {name: chat-traces}}],
	volumes: [{name: sockets, emptyDir: {}}], volumeMounts: [{name: sockets, mountPath: /sockets}],
	initContainers: [{name: prepare, image: "starling:tools"}],
	sidecars: [{name: proxy, image: "starling:proxy", ports: [{containerPort: 5432}]}]}}`

func TestAPodWithASidecarRunsInARestrictedNamespace(t *testing.T) {
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
		GenerateName: "test-", Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}}
	require.NoError(t, api.Create(t.Context(), ns))
	cluster := create(t, ns.Name, "chat", withSidecar)
	awaitOwned(t, ns.Name, "chat")
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns.Name, Name: "a"}, Spec: deployment(t, cluster).Spec.Template.Spec,
	}
	require.NoError(t, api.Create(t.Context(), pod, client.DryRunAll))
	require.Len(t, pod.Spec.InitContainers, 2)
	require.Nil(t, pod.Spec.InitContainers[0].RestartPolicy)
	require.Equal(t, new(corev1.ContainerRestartPolicyAlways), pod.Spec.InitContainers[1].RestartPolicy)

	change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) { s.Pod = v1alpha1.PodSpec{} })
	await(t, func() error {
		if spec := deployment(t, cluster).Spec.Template.Spec; len(spec.InitContainers) > 0 || len(spec.Volumes) > 1 {
			return fmt.Errorf("the pod still is %+v", spec)
		}
		return nil
	})
}

func TestARefusedPodLeavesTheGatewaysAlone(t *testing.T) {
	cluster := create(t, namespace(t), "chat", withSidecar)
	awaitOwned(t, cluster.Namespace, "chat")
	before, valid := deployment(t, cluster), cluster.Spec.Pod.DeepCopy()
	for _, test := range []struct {
		edit            func(*v1alpha1.PodSpec)
		reason, message string
	}{
		{
			func(p *v1alpha1.PodSpec) { p.ServiceAccountName = "admin" },
			controllers.ReasonNotAllowed, "spec.pod.serviceAccountName: admin is not allowed",
		},
		{
			func(p *v1alpha1.PodSpec) { p.Sidecars[0].Ports[0].HostPort = 5432 },
			controllers.ReasonNotAllowed, `--pod-security=restricted: hostPort (container "proxy" uses hostPort 5432)`,
		},
		{
			func(p *v1alpha1.PodSpec) { p.VolumeMounts[0].MountPath = "/sockets/../etc" },
			controllers.ReasonInvalidSpec, "spec.pod.volumeMounts[0].mountPath: /sockets/../etc would hide",
		},
		{
			func(p *v1alpha1.PodSpec) { p.Sidecars[0].Name = "My Proxy" },
			controllers.ReasonApplyRefused, `Invalid value: "My Proxy"`,
		},
	} {
		change(t, cluster, func(s *v1alpha1.RealtimeClusterSpec) {
			s.Pod = *valid.DeepCopy()
			test.edit(&s.Pod)
		})
		awaitCondition(t, cluster, v1alpha1.ConditionDegraded, metav1.ConditionTrue, test.reason, test.message)
		awaitCondition(t, cluster, v1alpha1.ConditionStalled, metav1.ConditionTrue, test.reason)
		require.Equal(t, before.Generation, deployment(t, cluster).Generation)
	}
}

func TestTheDefinitionCanBeAppliedClientSide(t *testing.T) {
	output, err := exec.CommandContext(t.Context(), filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl"),
		"--kubeconfig", kubeconfig, "apply", "--dry-run=server", "-f", "../../config/crd/bases").CombinedOutput()
	require.NoError(t, err, "%s", output)
}
