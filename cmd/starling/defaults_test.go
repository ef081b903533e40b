package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A manifest that is open on purpose says "public demo" in a comment. In others, a channel is
// public if its name begins with "public", or if the line with its pattern has that word in a
// comment.
func TestEveryManifestThatWeGiveOutIsSafe(t *testing.T) {
	t.Parallel()
	manifests := completeManifests(t)
	for _, name := range []string{"config/samples/realtimecluster-jwt.yaml", "examples/chat/cluster.yaml", "docs/rooms.md#1"} {
		require.Contains(t, manifests, name)
	}
	db := postgrestest.Start(t, "max_connections=200")
	backend := httptest.NewServer(http.HandlerFunc(approveAllButAccess))
	t.Cleanup(backend.Close)
	schemas := 0
	for name, text := range manifests {
		schemas++
		schema := fmt.Sprint("s", schemas)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster, err := manifest.ParseSpec(specOf(t, text))
			require.NoError(t, err)
			require.NoError(t, manifest.CheckAccess(cluster.Settings))
			require.Empty(t, cluster.Warnings())
			x := &trial{t: t, text: text, settings: cluster.Settings, secrets: t.TempDir()}
			x.localize(db.URL(), schema, backend.URL)
			x.start()
			if regexp.MustCompile(`(?i)#.*public demo`).MatchString(text) {
				require.NotRegexp(t, `ingress:|httpRoute:|LoadBalancer|NodePort`, text, "a demo must not be exposed")
				return
			}
			rooms := x.rooms()
			x.keepsMessages()
			x.keepsOutsidersOut()
			for _, room := range rooms {
				x.silences(room)
			}
		})
	}
}

// completeManifests returns those of `starling init`, the samples and the examples, and each block
// of a page that has an auth.type.
func completeManifests(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	options := []string{"--database=postgres:///chat", "--checks=http://app", "--webhook=http://app"}
	for set := range 1 << len(options) {
		var flags []string
		for i, option := range options {
			if set&(1<<i) != 0 {
				flags = append(flags, option)
			}
		}
		dir := t.TempDir()
		initialize(t, dir, flags...)
		found[fmt.Sprint("init ", flags)] = contentOf(t, dir, "cluster.yaml")
	}
	blocks := regexp.MustCompile("(?s)```ya?ml[^\n]*\n(.*?\n) *```")
	leftOut := []string{"node_modules", "testdata", "test", "bench", "hack", "bin", "templates", "crds", "crd", ".git"}
	require.NoError(t, fs.WalkDir(os.DirFS("../.."), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(leftOut, entry.Name()):
			return fs.SkipDir
		case strings.HasSuffix(path, ".md"):
			for i, block := range blocks.FindAllStringSubmatch(contentOf(t, "../..", path), -1) {
				found[fmt.Sprint(path, "#", i+1)] = block[1]
			}
		case strings.HasSuffix(path, ".yaml"):
			found[path] = contentOf(t, "../..", path)
		}
		return nil
	}))
	for name, text := range found {
		if specOf(t, text) == nil {
			delete(found, name)
		}
	}
	return found
}

// specOf returns the first spec with an auth.type in a text, which may be Helm values, or nil.
func specOf(t *testing.T, text string) []byte {
	t.Helper()
	var queue []any
	for document := range strings.SplitSeq(text, "\n---\n") {
		var value any
		if strings.Contains(document, "auth:") {
			require.NoError(t, yaml.Unmarshal([]byte(document), &value), document)
		}
		queue = append(queue, value)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		object, _ := queue[0].(map[string]any)
		if section, _ := object["auth"].(map[string]any); section["type"] != nil {
			spec, err := json.Marshal(object)
			require.NoError(t, err)
			return spec
		}
		for _, field := range object {
			queue = append(queue, field)
		}
	}
	return nil
}

// approveAllButAccess is the backend for checks and webhooks.
func approveAllButAccess(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Kind   string
		Checks []any
	}
	_ = json.NewDecoder(r.Body).Decode(&request)
	result := `{"accept":true}`
	if request.Kind == "access" {
		result = `{"allow":[]}`
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"results":[%s]}`, strings.Join(slices.Repeat([]string{result}, len(request.Checks)), ","))
}

// trialSecret has a form that fits tokens, the HTTP API, Pusher and webhooks.
const trialSecret = "whsec_0123456789abcdef0123456789abcdef"

// A trial is a gateway with a manifest.
type trial struct {
	t             *testing.T
	text, secrets string
	settings      settings.Settings
	server        *gatewaytest.Server
}

// localize replaces secrets and addresses with those of the test, and changes no permission.
func (x *trial) localize(database, schema, backend string) {
	secret := func(key, value string) settings.SecretKeyReference {
		require.NoError(x.t, os.MkdirAll(filepath.Join(x.secrets, "test"), 0o700))
		require.NoError(x.t, os.WriteFile(filepath.Join(x.secrets, "test", key), []byte(value), 0o600))
		return settings.SecretKeyReference{Name: "test", Key: key}
	}
	s, key := &x.settings, secret("key", trialSecret)
	s.Auth.APIKeysSecretRef, s.CASecretRef = &key, nil
	s.Storage.Files, s.Observability = settings.Storage{}.Files, settings.Observability{}
	s.Drain = settings.Drain{Deregister: "0s", Window: "0s"}
	if s.Auth.JWT != nil {
		s.Auth.JWT = &settings.Tokens{Keys: []settings.TokenKey{{Name: "key", SecretRef: key}}}
	}
	if db := s.Storage.Postgres; db != nil {
		db.URLSecretRef, db.CASecretRef, db.Schema = secret("url", database), nil, schema
	}
	if s.Checks.URL != "" {
		s.Checks.URL, s.Checks.SecretRef, s.Checks.AllowPrivateNetworks = backend, &key, true
	}
	for i := range s.Webhooks {
		hook := &s.Webhooks[i]
		hook.URL, hook.AllowPrivateNetworks = fmt.Sprint(backend, "/", i), true
		if hook.SecretRef != nil {
			hook.SecretRef = &key
		}
	}
	for i := range s.Pusher.Apps {
		s.Pusher.Apps[i].SecretRef = key
	}
}

func (x *trial) start() {
	x.server = gatewaytest.Start(x.t, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.Settings, cfg.Secrets = x.settings, x.secrets
	})
}

// api repeats a request until it has fully succeeded, because the tables may not exist yet.
func (x *trial) api(method, path, body string) (answer string) {
	eventually(x.t, method+" "+path, func() error {
		r, err := http.NewRequestWithContext(x.t.Context(), method, x.server.Client.URL+"/v1/channels/"+path, strings.NewReader(body))
		require.NoError(x.t, err)
		r.Header = raw.Bearer(trialSecret)
		r.Header.Set("Content-Type", "application/json")
		response, err := x.server.Client.Client().Do(r)
		require.NoError(x.t, err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		require.NoError(x.t, err)
		if answer = string(text); response.StatusCode != http.StatusOK || strings.Contains(answer, `"partial":true`) {
			return fmt.Errorf("%s: %s", response.Status, answer)
		}
		return nil
	})
	return answer
}

// channelOf returns one of Ann's channels that a pattern matches.
func channelOf(pattern string) string {
	return regexp.MustCompile(`\{[^}]*\}|\*`).ReplaceAllString(pattern, "ann")
}

// rooms makes Ann and Ben members of a room for each rule about memberships.
func (x *trial) rooms() (rooms []string) {
	for _, rule := range x.settings.Auth.Rules {
		if rule.To == nil || rule.To.Type != settings.AudienceMembership {
			continue
		}
		for _, pattern := range rule.Channels {
			if room := channelOf(pattern); !slices.Contains(rooms, room) {
				rooms = append(rooms, room)
				x.api("PUT", room+"/memberships/ann", "{}")
				x.api("PUT", room+"/memberships/ben", "{}")
			}
		}
	}
	return rooms
}

// keepsMessages also requires that a manifest with a database keeps all history, and deletes none.
func (x *trial) keepsMessages() {
	if x.settings.Storage.Postgres == nil || len(x.settings.History.Rules) == 0 {
		return
	}
	for _, rule := range x.settings.History.Rules {
		assert.EqualValues(x.t, "forever", rule.Keep, "keep of %s", rule.Channels)
		x.api("POST", channelOf(rule.Channels[0])+"/publish", `{"type":"message","payload":"our contract"}`)
	}
	x.server.Stop()
	x.start()
	for _, rule := range x.settings.History.Rules {
		assert.Contains(x.t, x.api("GET", channelOf(rule.Channels[0])+"/history", ""), "our contract")
	}
}

func (x *trial) isPublic(channel string) bool {
	for _, rule := range x.settings.Auth.Rules {
		for _, pattern := range rule.Channels {
			comment := regexp.MustCompile(`"` + regexp.QuoteMeta(pattern) + `".*#.*\bpublic\b`)
			if auth.MatchChannels([]string{pattern})(channel) && comment.MatchString(x.text) {
				return true
			}
		}
	}
	return strings.HasPrefix(channel, "public")
}

// connect gives the member their own value for each claim in a pattern, such as a tenant.
func (x *trial) connect(member string) *raw.Client {
	claims := map[string]any{}
	for _, m := range regexp.MustCompile(`\{([\w:]+)\}`).FindAllStringSubmatch(x.text, -1) {
		claims[m[1]] = member
	}
	url, header := "ws://"+x.server.Address()+"/ws?member="+member, raw.Bearer(raw.Token(trialSecret, member, claims))
	if x.settings.Auth.JWT != nil && x.settings.Auth.Rules == nil {
		_, err := raw.Dial(x.t.Context(), url, header)
		require.Error(x.t, err, "nothing limits this token")
		header = raw.Bearer(raw.Token(trialSecret, member, map[string]any{"channels": []string{}}))
	}
	return raw.Connect(x.t, url, header)
}

func (x *trial) keepsOutsidersOut() {
	patterns := []string{"chat:dm:ann:ben", "user:ann", "private-ann", "salaries"}
	for _, rule := range x.settings.Auth.Rules {
		patterns = append(patterns, rule.Channels...)
	}
	for _, rule := range x.settings.History.Rules {
		patterns = append(patterns, rule.Channels...)
	}
	eve := x.connect("eve")
	for _, pattern := range patterns {
		channel := channelOf(pattern)
		if x.isPublic(channel) {
			continue
		}
		for request, payload := range map[string]map[string]any{
			"join": {"presence": "none"}, "history": {}, "presence": {}, "publish": {"type": "message"},
		} {
			payload["channel"] = channel
			code := eve.Ask(request, payload).Body().Code
			assert.Contains(x.t, []string{"forbidden", "not_joined"}, code, "an outsider's %s in %s", request, channel)
		}
	}
}

func (x *trial) silences(room string) {
	ben := x.connect("ben")
	require.Equal(x.t, "reply", ben.Ask("join", map[string]any{"channel": room, "presence": "none"}).Type)
	for _, test := range []struct{ role, want string }{{"member", "sent"}, {"silenced", "forbidden"}} {
		x.api("PATCH", room+"/memberships/ben", `{"role":"`+test.role+`"}`)
		answer := ben.Ask("publish", map[string]any{"channel": room, "type": "message", "payload": "hello"})
		assert.Equal(x.t, test.want, cmp.Or(answer.Body().Code, "sent"), "a message of the role %s in %s", test.role, room)
	}
}
