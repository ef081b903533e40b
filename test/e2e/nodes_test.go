//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/api/v1alpha1"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/controllers/resources"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// nodes is the manual's first chat, on nodes that are drained and fail.
type nodes struct {
	serving
	db *postgrestest.Server
	// folder has chat.yaml.
	folder string
}

// TestAPrivateChatSurvivesItsNodes needs three nodes. Each step after the first ends with three
// working gateways, so that it can also run without the others.
func TestAPrivateChatSurvivesItsNodes(t *testing.T) {
	n := &nodes{folder: t.TempDir()}
	n.suite = newSuite(t)
	if n.kube == "" {
		t.Skip("only nodes of the test's own cluster are changed")
	}
	n.steps(t, []step{
		{"install apply and wait", func(step *testing.T) { n.follow(step, t) }},
		{"end a deleted key", n.deleteKey},
		{"restore and apply", n.restore},
		{"scale down evenly", n.scaleDown},
		{"drain after a typo in the Secret", n.drainAfterTypo},
		{"drain during a hold", n.drainDuringHold},
		{"drain during an outage", n.drainDuringOutage},
		{"fill a small memory", n.fillMemory},
		{"lose a node", n.loseNode},
		{"install as dependencies", n.installAsDependencies},
		{"uninstall", n.uninstall},
	})
}

// manual runs a code block of kubernetes.md in the folder with chat.yaml.
func (n *nodes) manual(t *testing.T, heading string, block int) string {
	t.Helper()
	return n.sh(t, "cd '"+n.folder+"'\n"+blocks(t, "kubernetes.md", heading)[block])
}

func (n *nodes) secret(t *testing.T, key string) string {
	t.Helper()
	return n.sh(t, "kubectl get secret chat -o 'jsonpath={.data."+key+"}' | base64 -d")
}

// request sends a request with a key or a token to a gateway, and returns the status, or 0.
func request(ctx context.Context, method, url, bearer, body string) int {
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0
	}
	r.Header.Set("Authorization", "Bearer "+bearer)
	r.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	return response.StatusCode
}

// follow creates the chat. The database lasts as long as the whole test.
func (n *nodes) follow(t, whole *testing.T) {
	began := time.Now()
	n.install(t)
	installed := time.Since(began)
	n.db, n.url = n.serveDatabase(whole)
	file := blocks(t, "kubernetes.md", "Create a cluster")[0]
	require.LessOrEqual(t, strings.Count(file, "\n"), 25)
	file = strings.Replace(file, "postgres://USER:PASSWORD@HOST:5432/DATABASE", n.url, 1)
	require.NoError(t, os.WriteFile(filepath.Join(n.folder, "chat.yaml"), []byte(file), 0o600))
	began = time.Now()
	n.manual(t, "Create a cluster", 1)
	t.Logf("installing took %v, and applying and waiting %v", installed, time.Since(began))
	require.Contains(t, n.sh(t, "kubectl get realtimecluster chat"), "chat.example.com")
	require.Equal(t, "http://chat-gateway."+namespace+".svc", n.secret(t, "STARLING_URL"))
	require.Equal(t, "/ws /v1/events /v1/files/ /starling-ui.js /starling-ui/",
		n.sh(t, "kubectl get ingress chat-gateway -o 'jsonpath={..path}'"))
	n.requirePrivateRoom(t)

	// Later steps replace many gateways.
	n.sh(t, "echo '  drain: {window: 2s, close: 1s}' >>'"+n.folder+"/chat.yaml'")
	n.manual(t, "Create a cluster", 1)
	n.awaitSettled(t, 3)
}

// requirePrivateRoom adds a member, and requires that only their token opens the room.
func (n *nodes) requirePrivateRoom(t *testing.T) {
	t.Helper()
	require.NoError(t, n.lookUp(t.Context()))
	url, key := "http://"+*n.address.Load()+"/v1", n.secret(t, "STARLING_KEY")
	n.await(t, "ada is a member", func(ctx context.Context) error {
		return is(http.StatusOK, request(ctx, http.MethodPut, url+"/channels/chat:team/memberships/ada", key, "{}"))
	})
	for member, want := range map[string]int{"ada": http.StatusOK, "eve": http.StatusForbidden} {
		token := strings.TrimSpace(n.sh(t, "kubectl exec deploy/chat-gateway -- starling token "+member))
		require.Equal(t, want, request(t.Context(), http.MethodGet, url+"/events?channel=chat:team", token, ""), member)
	}
}

func is(want, got int) error {
	if got != want {
		return fmt.Errorf("got %d, want %d", got, want)
	}
	return nil
}

// deleteKey deletes the last keys of one Secret while another Secret is missing.
func (n *nodes) deleteKey(t *testing.T) {
	key, tokenKey := n.secret(t, "STARLING_KEY"), n.secret(t, "TOKEN_SECRET")
	awaitKey := func(want int) {
		n.spreadSecrets(t)
		n.await(t, "all gateways have noticed", func(ctx context.Context) error {
			pods, err := n.pods(ctx)
			for _, pod := range slices.DeleteFunc(pods, func(p corev1.Pod) bool { return !ready(&p) }) {
				url := "http://" + clientAddress(&pod) + "/v1/channels/chat:team/memberships"
				err = errors.Join(err, is(want, request(ctx, http.MethodGet, url, key, "")))
			}
			return err
		})
	}
	require.Contains(t, n.sh(t, "kubectl exec deploy/chat-gateway -- starling admin-token "+
		"--mesh-key-file /etc/starling/secrets/chat/STARLING_URL || true"), "permission denied", "the spec does not name it")
	n.sh(t, `kubectl delete secret chat-db; kubectl patch secret chat --patch '{"data": null}'`)
	awaitKey(http.StatusUnauthorized)
	n.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonMissingSecret, "has lost STARLING_KEY, TOKEN_SECRET")
	n.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonMissingSecret, "Secret chat-db is missing")

	n.kubectl(t, "--namespace", namespace, "create", "secret", "generic", "chat-db", "--from-literal=DATABASE_URL="+n.url)
	victim := n.requirePodNames(t)[0]
	n.sh(t, "kubectl delete pod "+victim)
	n.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonMissingSecret, "keeps crashing")
	n.sh(t, `kubectl patch secret chat --patch '{"stringData": {"STARLING_KEY": "`+key+`", "TOKEN_SECRET": "`+tokenKey+`"}}'`)
	awaitKey(http.StatusOK)
	n.awaitSettled(t, 3)
}

func (n *nodes) restore(t *testing.T) {
	key := n.secret(t, "TOKEN_SECRET")
	n.manual(t, "Back up and restore", 0)
	n.sh(t, "kubectl delete realtimecluster chat --cascade=foreground")
	require.Equal(t, key, n.secret(t, "TOKEN_SECRET"), "the keys outlast the cluster")
	n.kubectl(t, "delete", "namespace", namespace)
	n.ensureNamespace(t, namespace)
	n.manual(t, "Back up and restore", 1)
	n.awaitSettled(t, 3)
	n.manual(t, "Create a cluster", 1)
	require.Equal(t, key, n.secret(t, "TOKEN_SECRET"))
	n.requirePrivateRoom(t)
}

// scaleDown puts node-1 and node-2 into one zone, and node-3 into another.
func (n *nodes) scaleDown(t *testing.T) {
	n.kubectl(t, "label", "--overwrite", "node", "node-1", "node-2", corev1.LabelTopologyZone+"=a")
	n.kubectl(t, "label", "--overwrite", "node", "node-3", corev1.LabelTopologyZone+"=b")
	defer n.kubectl(t, "label", "node", "--all", corev1.LabelTopologyZone+"-")
	for _, replicas := range []int{5, 3, 2} {
		n.scale(t, int32(replicas))
		n.awaitSettled(t, replicas)
		n.requireSpread(t)
	}
	require.Contains(t, n.sh(t, "kubectl get pods -o wide"), "node-3", "the only node of its zone")
	n.scale(t, 3)
	n.awaitSettled(t, 3)
}

// evict asks as `kubectl drain` does, and reports whether the budget has allowed it.
func (n *nodes) evict(t *testing.T, name string) bool {
	t.Helper()
	pod := &corev1.Pod{}
	pod.Namespace, pod.Name = namespace, name
	err := n.api.SubResource("eviction").Create(t.Context(), pod, &policyv1.Eviction{})
	require.True(t, err == nil || apierrors.IsTooManyRequests(err), "%v", err)
	return err == nil
}

func (n *nodes) awaitEviction(t *testing.T, name string) {
	t.Helper()
	n.await(t, name+" is evicted", func(context.Context) error {
		if !n.evict(t, name) {
			return errors.New("the budget refuses")
		}
		return nil
	})
}

// two scales to two gateways, and returns them.
func (n *nodes) two(t *testing.T) []string {
	t.Helper()
	n.scale(t, 2)
	n.awaitSettled(t, 2)
	return n.requirePodNames(t)
}

func (n *nodes) three(t *testing.T) {
	t.Helper()
	n.scale(t, 3)
	n.awaitSettled(t, 3)
}

func (n *nodes) setDatabase(t *testing.T, url string) {
	t.Helper()
	n.kubectl(t, "--namespace", namespace, "patch", "secret", "chat-db", "--patch",
		`{"stringData": {"DATABASE_URL": "`+url+`"}}`)
	n.spreadSecrets(t)
}

// drainAfterTypo asks for the second eviction far more often than `kubectl drain` does.
func (n *nodes) drainAfterTypo(t *testing.T) {
	old := n.two(t)
	n.setDatabase(t, n.typo())
	n.awaitEviction(t, old[0])
	n.await(t, "the replacement has been taken out", func(ctx context.Context) error {
		require.False(t, n.evict(t, old[1]), "the last working gateway was evicted")
		rtc, err := n.cluster(ctx)
		if err == nil && !strings.Contains(meta.FindStatusCondition(rtc.Status.Conditions, v1alpha1.ConditionDegraded).Message,
			"gets no clients") {
			err = errors.New("it has not")
		}
		return err
	})
	n.setDatabase(t, n.url)
	n.awaitEviction(t, old[1])
	n.awaitSettled(t, 2)
	n.three(t)
}

func (n *nodes) drainDuringHold(t *testing.T) {
	old, url := n.two(t), n.serve(t, http.NotFound)
	n.edit(t, func(s *spec) {
		s.Webhooks = []settings.Webhook{{
			URL: url, AllowPrivateNetworks: true, Events: []settings.WebhookEvent{"messages_unread"},
			SecretRef: &settings.SecretKeyReference{Name: "chat", Key: "WEBHOOK_SECRET"},
		}}
	})
	n.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonRolloutHeld, "webhooks/")
	held := n.awaitNewPod(t, old)
	n.awaitEviction(t, old[0])
	n.await(t, "another old gateway works", func(ctx context.Context) error {
		if !n.evict(t, old[1]) {
			return errors.New("the budget refuses")
		}
		pods, err := n.pods(ctx)
		require.True(t, slices.ContainsFunc(pods, func(p corev1.Pod) bool {
			return ready(&p) && p.Name != held.Name && !slices.Contains(old, p.Name)
		}), "only the held gateway is left")
		return err
	})
	n.edit(t, func(s *spec) { s.Webhooks = nil })
	n.awaitSettled(t, 2)
	n.three(t)
}

func (n *nodes) drainDuringOutage(t *testing.T) {
	old := n.two(t)
	n.db.Stop()
	n.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonArchiveFailing, "")
	n.stay(t, time.Second, true, old)
	n.awaitEviction(t, old[0])
	n.awaitEviction(t, old[1])
	n.db.Start()
	n.awaitSettled(t, 2)
	n.three(t)
}

// fillMemory sends twice as much as the limit.
func (n *nodes) fillMemory(t *testing.T) {
	n.edit(t, func(s *spec) {
		s.Pod.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": resource.MustParse("64Mi")}}
		s.Capacity.HistoryBytes = new(64 << 20)
	})
	n.awaitCondition(t, v1alpha1.ConditionStalled, controllers.ReasonInvalidSpec, "67108864 does not fit")
	n.edit(t, func(s *spec) { s.Capacity.HistoryBytes = nil })
	n.awaitSettled(t, 3)
	key := n.secret(t, "STARLING_KEY")
	body := `{"type": "message", "payload": {"filler": "` + strings.Repeat("x", 32<<10) + `"}}`
	for i := range 4096 {
		url := fmt.Sprintf("http://%s/v1/channels/chat:%d/publish", *n.address.Load(), i%1024)
		n.await(t, "the message is accepted", func(ctx context.Context) error {
			require.Zero(t, n.restarts(t, i), "after %d messages", i)
			return is(http.StatusOK, request(ctx, http.MethodPost, url, key, body))
		})
	}
	n.sh(t, "kubectl delete pod "+n.requirePodNames(t)[0]) // its successor loads the full history
	n.awaitSettled(t, 3)
	require.Zero(t, n.restarts(t, 0))
	n.edit(t, func(s *spec) { s.Pod.Resources = nil })
	n.awaitSettled(t, 3)
}

// restarts counts the gateways' restarts, but only at each hundredth step.
func (n *nodes) restarts(t *testing.T, step int) int32 {
	t.Helper()
	if step%100 != 0 {
		return 0
	}
	return (&operations{suite: n.suite}).restarts(t)
}

// loseNode powers off a node, and then rolls out, scales and stops without it.
func (n *nodes) loseNode(t *testing.T) {
	n.begin(t, 2*stepTimeout)
	node := (&operations{suite: n.suite}).otherNode(t)
	n.onNode(t, "stop", node)
	defer n.onNode(t, "start", node)
	began := time.Now()
	n.await(t, "the lost gateway is replaced", func(ctx context.Context) error {
		pods, err := n.pods(ctx)
		pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.Spec.NodeName == node || !ready(&p) })
		return errors.Join(err, is(3, len(pods)))
	})
	t.Logf("the replacement was ready after %v", time.Since(began).Round(time.Second))
	require.Less(t, time.Since(began), 2*time.Minute)

	n.edit(t, debugLogs)
	n.awaitCondition(t, v1alpha1.ConditionRolledOut, controllers.ReasonRolledOut, "3 gateways")
	n.edit(t, func(s *spec) {
		s.Autoscaling = &v1alpha1.AutoscalingSpec{MaxReplicas: new(int32(2)), TargetConnections: new(int32(100))}
	})
	n.awaitCondition(t, v1alpha1.ConditionRolledOut, controllers.ReasonRolledOut, "2 gateways")

	stop := blocks(t, "kubernetes.md", "Stop all gateways")
	patch, wait, _ := strings.Cut(stop[0], "\n")
	n.sh(t, patch)
	stopping := n.awaitCondition(t, v1alpha1.ConditionStopped, controllers.ReasonStopping, "gateways left: 1: ")
	_, release, found := strings.Cut(stopping.Message, "and then run: ")
	require.True(t, found)
	n.sh(t, release+"\n"+wait)
	require.Empty(t, n.requirePodNames(t))
	n.sh(t, stop[1])
	n.awaitSettled(t, 2)
	n.edit(t, func(s *spec) { s.Autoscaling = nil })
	n.awaitSettled(t, 2)
	n.three(t)
}

// installAsDependencies installs both charts inside another one, in a namespace that is a number.
func (n *nodes) installAsDependencies(t *testing.T) {
	n.sh(t, "kubectl delete realtimecluster chat; helm uninstall starling --namespace starling-system --wait")
	values, err := json.Marshal(map[string]any{
		"starling": map[string]any{"enabled": true, "crds": map[string]any{"enabled": false}},
		"starling-cluster": map[string]any{
			"enabled": true, "labels": map[string]string{"app.kubernetes.io/instance": "shop", "helm.sh/chart": "app"},
			"clusters": json.RawMessage(`{"chat": {"spec": {"replicas": 1, "auth": {"type": "Anonymous"}}}}`),
		},
	})
	require.NoError(t, err)
	n.sh(t, "cd '"+t.TempDir()+`'; mkdir charts; cp `+filepath.Dir(n.chart)+`/starling-*.tgz charts
		echo '{apiVersion: v2, name: app, version: 1.0.0, dependencies: [
			{name: starling, version: ">=0.0.0-0", condition: starling.enabled},
			{name: starling-cluster, version: ">=0.0.0-0", condition: starling-cluster.enabled}]}' >Chart.yaml
		echo '`+string(values)+`' >values.yaml
		helm install 42 . --namespace 1234 --create-namespace --wait --set starling.image.repository=`+n.repository)
	var pods corev1.PodList
	require.NoError(t, n.api.List(t.Context(), &pods, client.InNamespace("1234"),
		client.MatchingLabels(resources.Selector("chat"))))
	require.Len(t, pods.Items, 1)
	require.True(t, ready(&pods.Items[0]))
	n.sh(t, "helm uninstall 42 --namespace 1234 --wait; kubectl delete namespace 1234")
	n.install(t)
}
