//go:build charts && envtest

package charts

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A release works together with `kubectl scale`, as users type it, without --force-conflicts.
func TestReleasesKeepTheNumberOfGateways(t *testing.T) {
	s := startServer(t)
	s.runHelm(t, "install", "starling", operatorChart, "--namespace", namespace, "--create-namespace")
	s.awaitDefinition(t)
	logged, stop := s.runOperator(t)
	defer stop()

	const reuse, quiet = "--reset-then-reuse-values", "clusters.web.spec.observability.logLevel=Warn"
	web := func(command string, args ...string) {
		t.Helper()
		s.runHelm(t, append([]string{command, "web", clusterChart, "--namespace", "default"}, args...)...)
	}
	scale := func(n string) {
		t.Helper()
		_, err := s.runKubectl(t, "scale", "rtc/web", "--replicas", n)
		require.NoError(t, err)
	}
	// settled waits until the operator has seen the latest spec and there are this many gateways.
	settled := func(want string) {
		t.Helper()
		require.Eventually(t, func() bool {
			got, err := s.runKubectl(t, "get", "rtc", "web",
				"-o", "jsonpath={.metadata.generation} {.status.observedGeneration} {.spec.replicas}")
			part := strings.Fields(got)
			return err == nil && len(part) == 3 && part[0] == part[1] && part[2] == want
		}, patience, time.Second, "want %s\n%s", want, logged)
	}
	install := []string{"--set", "clusters.web.spec.replicas=2,clusters.web.spec.auth.type=Anonymous"}
	web("install", append(install, "--set", "keep=true")...)
	settled("2")
	scale("3")
	web("upgrade", reuse, "--set", quiet)
	settled("3")
	s.runHelm(t, "rollback", "web", "1", "--namespace", "default")
	settled("3")
	web("upgrade", reuse, "--set", "clusters.web.spec.replicas=4")
	settled("4")
	scale("5")

	s.runHelm(t, "uninstall", "web", "--namespace", "default")
	web("install", append(install, "--set", "keep=false")...)
	settled("2") // the last release had 4
	scale("6")
	s.runHelm(t, "uninstall", "web", "--namespace", "default")
	settled("6") // a cluster that was kept stays, even if the new release failed
	web("install", install...)
	settled("6")
	web("upgrade", reuse, "--set", quiet)
	web("upgrade", reuse, "--set", "keep=false")
	settled("6")
	s.runHelm(t, "uninstall", "web", "--namespace", "default")
	_, err := s.runKubectl(t, "get", "rtc", "web")
	require.ErrorContains(t, err, "not found")
}

func TestHelmWaitsForTheRollout(t *testing.T) {
	s := startServer(t)
	s.runHelm(t, "install", "starling", operatorChart, "--namespace", namespace, "--create-namespace")
	s.awaitDefinition(t)
	logged, stop := s.runOperator(t, "--allowed-images=starling:*")
	defer stop()
	upgrade := func(image, timeout string) error {
		_, err := output(t, s.helm, "upgrade", "--install", "web", clusterChart, "--timeout", timeout,
			"--set", "clusters.web.spec.auth.type=Anonymous,clusters.web.spec.pod.image="+image,
			"--namespace", "default", "--kubeconfig", s.kubeconfig, "--wait")
		return err
	}
	s.runHelm(t, "install", "web", clusterChart, "--namespace", "default", "--set", "clusters.web.spec.auth.type=Anonymous")
	// This server has no Deployment controller, so no later rollout ends.
	require.Eventually(t, func() bool {
		_, err := s.runKubectl(t, "patch", "deployment/web-gateway", "--subresource=status", "--type=merge", "-p",
			`{"status": {"observedGeneration": 1, "replicas": 2, "updatedReplicas": 2, "readyReplicas": 2}}`)
		return err == nil
	}, patience, time.Second, "%s", logged)
	require.NoError(t, upgrade("starling:test", patience.String()))
	require.ErrorContains(t, upgrade("starling:missing", "5s"), "status: InProgress")
	require.ErrorContains(t, upgrade("evil", patience.String()), "status: Failed, message: spec.pod.image: evil is not allowed")
}
