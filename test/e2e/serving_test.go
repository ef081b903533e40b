//go:build e2e

package e2e

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/gateways"
)

// serving is a cluster with a database and a backend for checks.
type serving struct {
	mistakes
	url, checks string
	backendIsUp atomic.Bool
}

// TestOnlyWorkingGatewaysServe begins with the previous release. The steps build on each other.
func TestOnlyWorkingGatewaysServe(t *testing.T) {
	s := &serving{mistakes: mistakes{rollouts: rollouts{suite: newSuite(t)}}}
	s.crowd = newCrowd(t, s.suite)
	s.steps(t, []step{
		{"create a cluster with the previous release", func(step *testing.T) {
			s.rollouts.create(step)
			s.checks = s.serveChecks(t, &s.backendIsUp)
			_, s.url = s.serveDatabase(t)
		}},
		{"upgrade the operator during a hold, and go back", s.upgradeDuringHold},
		{"correct the manifest", s.correct},
		{"keep clients from a gateway that starts with a typo in the Secret", s.typoInSecret},
		{"take no gateway out in an outage, and hold no rollout after it", s.outage},
		{"remove everything", s.tearDown},
	})
}

func (s *serving) setSecret(t *testing.T, key, value string) {
	t.Helper()
	s.kubectl(t, "--namespace", namespace, "patch", "secret", tokenSecret, "--patch", `{"stringData":{"`+key+`":"`+value+`"}}`)
}

// spreadSecrets changes the pods, so that the kubelet reads their Secrets now.
func (s *serving) spreadSecrets(t *testing.T) {
	t.Helper()
	s.kubectl(t, "--namespace", namespace, "annotate", "pods", "--all", "--overwrite", "e2e="+time.Now().String())
}

// holds counts the Events about holds.
func (s *serving) holds(t *testing.T) int {
	t.Helper()
	return len(slices.DeleteFunc(s.eventReasons(t), func(r string) bool { return r != controllers.ReasonRolloutHeld }))
}

func (s *serving) typo() string { return strings.Replace(s.url, "@", "typo@", 1) }

func useDatabase(spec *v1alpha1.RealtimeClusterSpec, key string) {
	spec.Storage.Postgres = &settings.Postgres{URLSecretRef: settings.SecretKeyReference{Name: tokenSecret, Key: key}}
}

// awaitOut waits until the operator has drained a new pod, which it may do before that is ready.
func (s *serving) awaitOut(t *testing.T, old []string) (pod corev1.Pod) {
	t.Helper()
	s.await(t, "a new pod is out of the Service", func(ctx context.Context) error {
		pods, err := s.pods(ctx)
		i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return !slices.Contains(old, p.Name) })
		if i < 0 {
			return errors.Join(err, errors.New("there is none"))
		}
		pod = pods[i]
		if status := gatewayStatus(ctx, pod.Status.PodIP); !regexp.MustCompile(`"draining": ?true`).MatchString(status) {
			return errors.New("it does not drain: " + status)
		}
		if isIn, err := s.isInService(ctx, pod.Name); err != nil || isIn {
			return errors.Join(err, errors.New("it is in"))
		}
		return nil
	})
	return pod
}

// stay requires that some pods remain in the Service for a time, or out of it.
func (s *serving) stay(t *testing.T, d time.Duration, want bool, pods []string) {
	t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); pause(t.Context(), time.Second) {
		for _, pod := range pods {
			isIn, err := s.isInService(t.Context(), pod)
			require.NoError(t, err)
			require.Equal(t, want, isIn, "whether %s is in the Service", pod)
		}
	}
}

func (s *serving) upgradeDuringHold(t *testing.T) {
	s.begin(t, 2*stepTimeout)
	s.setSecret(t, "db", s.url)
	s.setSecret(t, "typo", s.typo())
	s.setSecret(t, "checks", webhookSecret)
	old := s.requirePodNames(t)
	s.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) { useDatabase(spec, "typo") })
	s.held = s.awaitOut(t, old)
	// Both operators write the same template, so each one continues the hold with the same pod.
	for _, change := range []func(*testing.T){s.followUpgrade, s.followRollback, s.followUpgrade} {
		change(t)
		s.awaitNewLeader(t)
		require.Equal(t, s.held.Name, s.awaitOut(t, old).Name)
		s.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonRolloutHeld, "storage.postgres")
		s.stay(t, 5*time.Second, false, []string{s.held.Name})
	}
	s.awaitCondition(t, v1alpha1.ConditionStalled, controllers.ReasonRolloutHeld, "the previous one")
	require.Subset(t, s.requirePodNames(t), old)
}

func (s *serving) correct(t *testing.T) {
	s.backendIsUp.Store(true)
	s.edit(t, func(spec *v1alpha1.RealtimeClusterSpec) {
		useDatabase(spec, "db")
		spec.Pod.Image, spec.Capacity.Connections = "", nil
		spec.Checks = settings.Checks{
			URL: s.checks, AllowPrivateNetworks: true, Messages: []string{"*"},
			SecretRef: &settings.SecretKeyReference{Name: tokenSecret, Key: "checks"},
		}
	})
	s.awaitSettled(t, 2)
	s.crowd.awaitConnected(t)
	require.Zero(t, s.crowd.breaks())
}

func (s *serving) typoInSecret(t *testing.T) {
	old := s.requirePodNames(t)
	s.setSecret(t, "db", s.typo())
	s.spreadSecrets(t)
	s.awaitCondition(t, v1alpha1.ConditionDegraded, "SecretInvalid", "")
	s.stay(t, time.Second, true, old)
	s.scale(t, 3)
	faulty := s.awaitOut(t, old)
	s.awaitCondition(t, v1alpha1.ConditionDegraded, "", faulty.Name+" gets no clients")
	s.crowd.add(t, 9)
	require.Zero(t, s.crowd.on(faulty.Name))

	s.setSecret(t, "db", s.url)
	s.spreadSecrets(t)
	s.awaitInService(t, faulty.Name)
	s.scale(t, 2)
	s.awaitSettled(t, 2)
}

func (s *serving) outage(t *testing.T) {
	old := s.requirePodNames(t)
	before := s.holds(t)
	s.backendIsUp.Store(false)
	s.stay(t, gateways.NoticeWithin+10*time.Second, true, old)
	s.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonChecksFailing, "404")

	s.edit(t, debugLogs)
	fresh := s.awaitNewPod(t, old)
	s.awaitInService(t, fresh.Name)
	s.stay(t, 10*time.Second, true, []string{fresh.Name})
	s.backendIsUp.Store(true)
	s.stay(t, 15*time.Second, true, []string{fresh.Name})
	s.awaitSettled(t, 2)
	require.Equal(t, before, s.holds(t))
}
