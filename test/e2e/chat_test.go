//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/v1alpha1"
	starling "github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/controllers"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

const blog = "https://blog.shop.test"

// chatSpec has everything that a chat needs. Its argument is the backend's URL.
const chatSpec = `
replicas: 1
drain: {window: 6s, close: 2s}
auth:
  type: JWT
  rules: [{channels: ["*"], allow: [join, publish, presence, typing, history]}]
  allowedOrigins: [` + shop + `, ` + blog + `]
  jwt: {keys: [{name: old, secretRef: {name: chat, key: TOKEN_SECRET}}]}
history: {rules: [{channels: ["room:*"], keep: 1d, files: true, search: true}]}
checks:
  {url: "%[1]s/v1/checks", messages: ["*"], secretRef: {name: chat, key: WEBHOOK_SECRET}, allowPrivateNetworks: true}
webhooks:
  - url: "%[1]s/v1/events"
    events: [member_added]
    secretRef: {name: chat, key: WEBHOOK_SECRET}
    allowPrivateNetworks: true
storage:
  postgres: {urlSecretRef: {name: chat, key: DATABASE_URL}}
  files:
    s3:
      endpoint: "%[1]s"
      bucket: files
      accessKeyIDSecretRef: {name: chat, key: S3_KEY}
      secretAccessKeySecretRef: {name: chat, key: S3_KEY}
`

type spec = v1alpha1.RealtimeClusterSpec

// A chat is a cluster with a database, a bucket and a backend, whose pages keep talking.
type chat struct {
	serving
	db      *postgrestest.Server
	backend backend
	// shared counts the files that were sent.
	shared int
}

// TestAChatSurvivesItsOperation changes a whole chat rightly and wrongly. The steps build on each
// other.
func TestAChatSurvivesItsOperation(t *testing.T) {
	c := &chat{}
	c.suite = newSuite(t)
	c.crowd = newCrowd(t, c.suite)
	c.crowd.origin, c.talk = shop, newTalk(t, c.crowd)
	steps := []step{
		{"create one gateway of the previous release", func(step *testing.T) {
			c.upgrade(step, c.previous)
			c.db, c.url = c.serveDatabase(t)
			c.create(step, c.serve(t, c.backend.ServeHTTP))
		}},
		{"upgrade it, at first with a typo in the origins", c.upgradeWithTypo},
	}
	for _, m := range typos {
		steps = append(steps, step{"hold " + m.name, func(t *testing.T) { c.hold(t, m) }})
	}
	c.steps(t, append(steps, []step{
		{"rotate the key for tokens, and move the backend", c.rotateTokenKey},
		{"rotate the backend's secret", c.rotateWebhookSecret},
		{"remove an origin without the guard", c.removeOrigin},
		{"lose the only working gateway during a hold", c.loseTheLast},
		{"restore the namespace", c.restore},
		{"uninstall", c.uninstall},
	}...))
}

func (c *chat) create(t *testing.T, backendURL string) {
	c.ensureNamespace(t, namespace)
	c.backend.secrets.Store(new(webhookSecret))
	meta := metav1.ObjectMeta{Namespace: namespace, Name: clusterName}
	require.NoError(t, c.api.Create(t.Context(), &corev1.Secret{ObjectMeta: meta, StringData: map[string]string{
		"TOKEN_SECRET": firstKey, "WEBHOOK_SECRET": webhookSecret, "S3_KEY": "key", "DATABASE_URL": c.url, "TYPO": c.typo(),
	}}))
	require.NoError(t, yaml.UnmarshalStrict(fmt.Appendf(nil, chatSpec, backendURL), &c.working))
	require.NoError(t, c.api.Create(t.Context(), &v1alpha1.RealtimeCluster{ObjectMeta: meta, Spec: *c.working.DeepCopy()}))
	c.awaitSettled(t, 1)
	// Searches only cover memberships.
	c.db.SQL("SELECT count(starling.add_member('" + channel + "', 'member-' || n)) FROM generate_series(1, 50) n")
	require.NoError(t, c.lookUp(t.Context()))
	c.crowd.add(t, 6)
	c.talk.start(t)
}

// rollOut applies the working spec with a change, and keeps sending files until it is in effect.
func (c *chat) rollOut(t *testing.T, change func(*spec)) {
	t.Helper()
	change(&c.working)
	c.edit(t, func(s *spec) { *s = *c.working.DeepCopy() })
	c.await(t, "the change is in effect", func(ctx context.Context) error {
		c.share(t)
		pause(ctx, 2*time.Second)
		return c.settled(ctx, int(*c.working.Replicas))
	})
	c.talk.requireComplete(t)
}

// share sends a file, and requires that another page can load and find it.
func (c *chat) share(t *testing.T) {
	t.Helper()
	c.shared++
	ctx, sender, reader, text := t.Context(), c.talk.channels[1], c.talk.channels[2], fmt.Sprintf("file%dx", c.shared)
	file, err := sender.Upload(ctx, "a.txt", strings.NewReader(text), int64(len(text)))
	require.NoError(t, err)
	payload := map[string]any{"text": text, "files": []starling.File{file}}
	mid, err := sender.Publish(ctx, "message", payload, starling.PublishOptions{})
	require.NoError(t, err)
	var loaded strings.Builder
	_, err = reader.Download(ctx, mid, file.ID, &loaded)
	require.NoError(t, err)
	require.Equal(t, text, loaded.String())
	c.await(t, "the search finds "+text, func(ctx context.Context) error {
		page, err := c.crowd.all()[2].Search(ctx, text, starling.SearchOptions{Channel: channel})
		require.NoError(t, err)
		if len(page.Messages) != 1 {
			return fmt.Errorf("it has found %+v", page)
		}
		return nil
	})
	script, err := http.Get("http://" + *c.address.Load() + "/starling-ui.js")
	require.NoError(t, err)
	require.NoError(t, script.Body.Close())
	require.Equal(t, http.StatusOK, script.StatusCode)
}

func (c *chat) upgradeWithTypo(t *testing.T) {
	old := c.requirePodNames(t)
	pause(t.Context(), twoPolls)
	c.edit(t, func(s *spec) { s.Auth.AllowedOrigins = []string{mistyped} })
	c.followUpgrade(t)
	c.awaitNewLeader(t)
	c.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonRolloutHeld, shop)
	require.Equal(t, old, c.requirePodNames(t))
	c.rollOut(t, func(*spec) {})
	c.sh(t, blocks(t, "upgrades.md", "On Kubernetes")[1])
	require.NotContains(t, c.requirePodNames(t), old[0])
	c.rollOut(t, func(s *spec) { s.Replicas = new(int32(2)) })
}

// A typo is a mistake that only a new gateway can show.
type typo struct {
	name, field string
	make        func(*spec)
	// staysIn is set if the gateway can still serve. inherits adds another change during the hold.
	staysIn, inherits bool
	// correct makes a right change of the same field. Without it, the previous spec is applied.
	correct func(*spec)
}

func wrongLogin(s *spec) { s.Storage.Postgres.URLSecretRef.Key = "TYPO" }

var typos = []typo{
	{name: "a wrong login", field: "storage.postgres", make: wrongLogin, inherits: true},
	{name: "a wrong schema", field: "is empty", make: func(s *spec) { s.Storage.Postgres.Schema = "starlign" }},
	{
		name: "a wrong webhook", field: "webhooks/", staysIn: true,
		make: func(s *spec) { s.Webhooks[0].URL = strings.Replace(s.Webhooks[0].URL, "v1", "v0", 1) },
	},
	{
		name: "a wrong path of checks", field: "checks.url",
		make:    func(s *spec) { s.Checks.URL = strings.Replace(s.Checks.URL, "v1", "v0", 1) },
		correct: func(s *spec) { s.Checks.URL += "/right" },
	},
	{
		name: "a wrong bucket", field: "storage.files.s3",
		make:    func(s *spec) { s.Storage.Files.S3.Bucket = "flies" },
		correct: func(s *spec) { s.Storage.Files.S3.Region = "eu-central-1" },
	},
}

func (c *chat) hold(t *testing.T, m typo) {
	old := c.requirePodNames(t)
	c.edit(t, m.make)
	c.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonRolloutHeld, m.field)
	if m.staysIn {
		c.awaitInService(t, c.awaitNewPod(t, old).Name)
	} else {
		held := c.awaitOut(t, old)
		if m.inherits {
			c.edit(t, debugLogs)
			c.awaitGone(t, held.Name)
			held = c.awaitOut(t, old)
		}
		c.crowd.add(t, 2)
		c.await(t, "the held gateway has no clients", func(context.Context) error {
			if n := c.crowd.on(held.Name); n > 0 {
				return fmt.Errorf("it has %d", n)
			}
			return nil
		})
	}
	c.share(t)
	require.Subset(t, c.requirePodNames(t), old)
	if m.correct != nil {
		c.rollOut(t, m.correct)
		require.NotContains(t, c.requirePodNames(t), old[0])
		return
	}
	c.rollOut(t, func(*spec) {})
	require.Equal(t, old, c.requirePodNames(t))
}

func (c *chat) secret(t *testing.T, key string) string {
	t.Helper()
	return c.sh(t, "kubectl get secret chat -o 'jsonpath={.data."+key+"}' | base64 -d")
}

func (c *chat) rotateTokenKey(t *testing.T) {
	steps, holds := blocks(t, "keys.md", "The key for tokens"), c.holds(t)
	var both v1alpha1.RealtimeCluster
	require.NoError(t, yaml.UnmarshalStrict([]byte(steps[1]), &both))
	c.sh(t, steps[0])
	c.rollOut(t, func(s *spec) {
		s.Auth.JWT = both.Spec.Auth.JWT
		s.Checks.URL = strings.Replace(s.Checks.URL, "v1", "v2", 1)
		s.Webhooks[0].URL = strings.Replace(s.Webhooks[0].URL, "v1", "v2", 1)
	})
	key := c.secret(t, "TOKEN_SECRET_2")
	c.crowd.key.Store(&key)
	c.talk.stop()
	c.talk.awaitHeard(t)
	c.talk.reset() // instead of waiting until the old tokens have expired
	c.crowd.add(t, 6)
	c.talk.start(t)
	c.rollOut(t, func(s *spec) { s.Auth.JWT.Keys = s.Auth.JWT.Keys[1:] })
	c.sh(t, steps[2])
	pod := c.awaitNewPod(t, nil)
	require.NoError(t, c.visit(t.Context(), &pod, key))
	require.Error(t, c.visit(t.Context(), &pod, firstKey))
	require.Equal(t, holds, c.holds(t))
}

func (c *chat) rotateWebhookSecret(t *testing.T) {
	steps := blocks(t, "keys.md", "Other keys")
	variables := c.sh(t, "{\n"+steps[1]+steps[2]+"} >/dev/null; declare -p NAME OLD NEW")
	c.awaitSignatures(t, 2)
	c.sh(t, variables+steps[3])
	c.backend.secrets.Store(new(c.secret(t, "WEBHOOK_SECRET")))
	c.sh(t, variables+steps[4])
	c.backend.secrets.Store(new(c.secret(t, "WEBHOOK_SECRET")))
	c.awaitSignatures(t, 1)
	c.talk.requireComplete(t)
	require.Zero(t, c.backend.refused.Load())
}

// awaitSignatures waits until all gateways sign with a number of secrets.
func (c *chat) awaitSignatures(t *testing.T, want int) {
	t.Helper()
	c.spreadSecrets(t)
	c.await(t, "all gateways have the Secret", func(ctx context.Context) error {
		pods, err := c.pods(ctx)
		for _, pod := range pods {
			if n, _ := c.backend.signatures.Load(pod.Status.PodIP); n != want {
				err = errors.Join(err, fmt.Errorf("%s sends %v signatures", pod.Name, n))
			}
		}
		return err
	})
}

func (c *chat) removeOrigin(t *testing.T) {
	readers := newCrowd(t, c.suite)
	readers.origin = blog
	readers.key.Store(c.crowd.key.Load())
	readers.add(t, 1)
	pause(t.Context(), twoPolls)
	remove := func(s *spec) { s.Auth.AllowedOrigins = []string{shop} }
	c.edit(t, remove)
	c.awaitCondition(t, v1alpha1.ConditionDegraded, controllers.ReasonRolloutHeld, blog)
	c.rollOut(t, func(s *spec) {
		remove(s)
		s.Rollout.Guard = v1alpha1.GuardNone
	})
	require.Equal(t, 1, readers.on(""), "the page is locked out")
	pods := c.requirePodNames(t)
	c.rollOut(t, func(s *spec) { s.Rollout.Guard = v1alpha1.GuardMesh })
	require.Equal(t, pods, c.requirePodNames(t))
}

func (c *chat) loseTheLast(t *testing.T) {
	c.rollOut(t, func(s *spec) { s.Replicas = new(int32(1)) })
	old := c.requirePodNames(t)
	c.edit(t, wrongLogin)
	held := c.awaitOut(t, old)
	c.talk.stop()
	c.kubectl(t, "--namespace", namespace, "delete", "pod", old[0])
	next := c.awaitNewPod(t, append(old, held.Name))
	c.await(t, "all clients are on the next working gateway", func(context.Context) error {
		if n := c.crowd.on(next.Name); n < len(c.crowd.all()) {
			return fmt.Errorf("only %d are", n)
		}
		return nil
	})
	c.share(t)
	c.edit(t, func(s *spec) { *s = *c.working.DeepCopy() })
	c.awaitSettled(t, 1)
}

// restore also requires that all messages of the test are stored.
func (c *chat) restore(t *testing.T) {
	steps, folder := blocks(t, "kubernetes.md", "Back up and restore"), "cd '"+t.TempDir()+"'\n"
	c.sh(t, folder+"kubectl create secret generic chat-db\n"+steps[0])
	c.kubectl(t, "delete", "namespace", namespace)
	c.ensureNamespace(t, namespace)
	c.sh(t, folder+steps[1])
	c.awaitSettled(t, 1)
	require.NoError(t, c.lookUp(t.Context()))
	c.talk.reset()
	c.crowd.add(t, 3)
	c.talk.start(t)
	c.share(t)
	c.talk.stop()
	found, err := c.crowd.all()[0].Search(t.Context(), "file1x", starling.SearchOptions{Channel: channel})
	require.NoError(t, err)
	require.Len(t, found.Messages, 1)
	c.await(t, "all messages are stored", func(context.Context) error {
		stored := c.db.SQL("SELECT mid FROM starling.messages")
		for mid := range c.talk.sent.Range {
			if !slices.Contains(stored, mid.(string)) {
				return fmt.Errorf("%s is not", mid)
			}
		}
		return nil
	})
	c.crowd.close()
}
