//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/resources"
)

const (
	// apiKey is the key of the test's backend. The cluster reads it from
	// apiEntry in the Secret apiSecret.
	apiKey    = "0d5f7bb1c0a94b7f8f5c6a1e3d2b4f60e2e"
	apiSecret = "e2e-api"
	apiEntry  = "keys"
	// messageBurst is more than members of this test send at once.
	messagesPerSecond, messageBurst = 5, 20
)

// setEverything changes all settings that need a test on real gateways: see [suite.settings].
func setEverything(spec *v1alpha1.RealtimeClusterSpec) {
	spec.Auth.APIKeysSecretRef = &settings.SecretKeyReference{Name: apiSecret, Key: apiEntry}
	spec.Auth.Rules = []settings.ChannelRule{{
		Channels: []string{"room:*"}, Allow: []string{"join", "publish", "presence", "typing"},
	}}
	spec.RateLimits.PerConnection = settings.ConnectionRates{
		MessagesPerSecond: new(messagesPerSecond), MessageBurst: new(messageBurst),
	}
	spec.UIActions = true
	spec.Rebalance.Policy = settings.RebalanceEven
}

// makeAPIKey creates the Secret that [setEverything] refers to.
func (s *suite) makeAPIKey(t *testing.T) {
	t.Helper()
	require.NoError(t, s.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: apiSecret},
		StringData: map[string]string{apiEntry: "backend " + apiKey + "\n"},
	}))
}

// settings checks that gateways apply the settings from [setEverything].
func (s *suite) settings(t *testing.T) {
	since := s.mark()
	stranger := s.join(t, "stranger", false, nil)
	for m := range since {
		s.awaitFrame(t, m, since[m], "the stranger's join", func(r record) bool {
			return r.Type == "presence:join" && r.Body().MemberID == "stranger"
		})
	}

	t.Log("auth.rules: reject a channel without a rule")
	from := stranger.now()
	id, err := stranger.ask("join", map[string]any{"channel": "private"})
	require.NoError(t, err)
	rejection := s.awaitFrame(t, stranger, from, "an error", func(r record) bool {
		return r.Type == "error" && r.Answers(id)
	})
	require.Equal(t, "forbidden", rejection.Body().Code)

	t.Log("rateLimits: limit a client that publishes constantly")
	s.await(t, "the stranger is rate limited", func(context.Context) error {
		for range messageBurst {
			if err := stranger.request("publish", map[string]any{"type": "noise", "payload": 0}); err != nil {
				return err
			}
		}
		limited := func(r record) bool { return r.Type == "error" && r.Body().Code == "rate_limited" }
		if len(stranger.got(from, limited)) == 0 {
			return errors.New("all messages were accepted")
		}
		return nil
	})

	t.Log("apiKeysSecretRef: publish from a backend")
	publish := "http://" + *s.address.Load() + "/v1/channels/" + url.PathEscape(channel) + "/publish"
	status, answer := s.post(t, publish, "no"+apiKey, `{"type":"news","payload":{"text":"no"}}`)
	require.Equal(t, http.StatusUnauthorized, status, answer)
	status, answer = s.post(t, publish, apiKey, `{"type":"news","payload":{"text":"from the backend"}}`)
	require.Equal(t, http.StatusOK, status, answer)
	for m := range since {
		s.awaitFrame(t, m, since[m], "news", func(r record) bool {
			return r.Type == "news" && r.Body().Text == "from the backend"
		})
	}

	s.requireBalanced(t)
	s.requireActions(t, stranger)
	for m := range since {
		s.awaitFrame(t, m, since[m], "the stranger's leave", leaveOf("stranger"))
	}
	s.requireOneLeave(t, since, "stranger")
}

// requireBalanced waits until every gateway has reported that rebalancing is enabled. No client
// moves, because there are too few and rebalancing rests after a change.
func (s *suite) requireBalanced(t *testing.T) {
	t.Helper()
	t.Log("rebalance: enabled on every gateway")
	s.await(t, "the gateways have the setting", func(ctx context.Context) error {
		rtc, err := s.cluster(ctx)
		if err != nil {
			return err
		}
		balanced := meta.FindStatusCondition(rtc.Status.Conditions, v1alpha1.ConditionBalanced)
		if balanced == nil || balanced.Status == metav1.ConditionFalse || balanced.Reason == controllers.ReasonNotObserved ||
			strings.Contains(balanced.Message, "does not have this setting") {
			return fmt.Errorf("the condition is %+v", balanced)
		}
		return nil
	})
}

// requireActions disconnects the stranger from the dashboard of another
// gateway, through a port-forward.
func (s *suite) requireActions(t *testing.T, stranger *member) {
	t.Helper()
	t.Log("uiActions: disconnect a member from the dashboard")
	other := ""
	for _, name := range s.requirePodNames(t) {
		if name != stranger.at() {
			other = name
		}
	}
	disconnect := "http://" + s.forward(t, other, resources.AdminPort) + "/ui/api/disconnect"
	status, answer := s.post(t, disconnect, "no"+apiKey, `{"member":"stranger"}`)
	require.Equal(t, http.StatusUnauthorized, status, answer)
	status, answer = s.post(t, disconnect, apiKey, `{"member":"stranger"}`)
	require.Equal(t, http.StatusOK, status, answer)
	require.JSONEq(t, `{"disconnected":1}`, answer)
	s.await(t, "the stranger is disconnected", func(context.Context) error {
		if at := stranger.at(); at != "" {
			return fmt.Errorf("still on %s", at)
		}
		return nil
	})
	s.dismiss(stranger)
}

// post sends JSON with an API key and returns the status and the body.
func (s *suite) post(t *testing.T, address, key, body string) (int, string) {
	t.Helper()
	ctx, cancel := context.WithDeadline(t.Context(), s.deadline)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader([]byte(body)))
	require.NoError(t, err)
	request.Header.Set("Authorization", "Bearer "+key)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, string(text)
}
