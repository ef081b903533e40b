//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/v1alpha1"
)

// change changes settings, which replaces the gateways one at a time.
func (s *suite) change(t *testing.T) {
	s.makeAPIKey(t)
	since := s.mark()
	old := s.requirePodNames(t)
	s.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) {
		spec.Typing.TTL = "3s"
		setEverything(spec)
	})
	s.requireRolled(t, old, `"ttl":"3s"`)
	s.requireNoWarnings(t)
	s.requireNoFlicker(t, since)
	s.requireTyping(t, s.members[2])
}

// requireNoWarnings fails if a gateway has logged a warning or an error.
func (s *suite) requireNoWarnings(t *testing.T) {
	t.Helper()
	for _, name := range s.requirePodNames(t) {
		log := s.logs(t.Context(), namespace, name, false)
		require.Contains(t, log, `"level":"INFO"`)
		for line := range strings.Lines(log) {
			require.NotContains(t, line, `"level":"WARN"`, name)
			require.NotContains(t, line, `"level":"ERROR"`, name)
		}
	}
}

// missingImage sets an image that does not exist. The gateways must keep serving, but the rollout
// must not count as complete.
func (s *suite) missingImage(t *testing.T) {
	since := s.mark()
	old := s.requirePodNames(t)
	s.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) {
		spec.Pod.Image, spec.Pod.ImagePullPolicy = "example.com/no/such:image", "Never" // so that no node asks for it
	})
	s.await(t, "the missing image is reported", func(ctx context.Context) error {
		rtc, err := s.cluster(ctx)
		if err != nil {
			return err
		}
		c := meta.FindStatusCondition(rtc.Status.Conditions, v1alpha1.ConditionRolledOut)
		if c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "cannot pull image example.com/no/such:image") {
			return fmt.Errorf("the condition is %+v", c)
		}
		if !meta.IsStatusConditionTrue(rtc.Status.Conditions, v1alpha1.ConditionReady) {
			return errors.New("the cluster is not ready")
		}
		return nil
	})
	s.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) { spec.Pod.Image, spec.Pod.ImagePullPolicy = "", "" })
	s.awaitSettled(t, len(old))
	require.Equal(t, old, s.requirePodNames(t))
	s.requireNoFlicker(t, since)
}

// requireRolled waits until every pod is new and has the image or argument, and all
// members are connected to them.
func (s *suite) requireRolled(t *testing.T, old []string, with string) {
	t.Helper()
	s.awaitRolled(t, old, with)
	names := s.requirePodNames(t)
	s.awaitGateways(t, names)
	s.requireChat(t)
	s.awaitView(t)
}

// awaitRolled waits until every pod is new and has the image or setting.
func (s *suite) awaitRolled(t *testing.T, old []string, with string) {
	t.Helper()
	s.await(t, "every pod is new and has "+with, func(ctx context.Context) error {
		pods, err := s.pods(ctx)
		if err != nil {
			return err
		}
		for _, pod := range pods {
			if slices.Contains(old, pod.Name) || !has(&pod, with) {
				return fmt.Errorf("%s is still the old one", pod.Name)
			}
		}
		return s.settled(ctx, len(old))
	})
}

func has(pod *corev1.Pod, with string) bool {
	gateway := pod.Spec.Containers[0]
	return gateway.Image == with || slices.ContainsFunc(gateway.Env, func(v corev1.EnvVar) bool {
		return v.Name == "STARLING_SPEC" && strings.Contains(v.Value, with)
	})
}

func (s *suite) requirePodNames(t *testing.T) []string {
	t.Helper()
	names, err := s.podNames(t.Context())
	require.NoError(t, err)
	return names
}
