package manifest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
)

const head = "apiVersion: realtime.starling.dev/v1alpha1\nkind: RealtimeCluster\nmetadata: {name: chat}\n"

func TestParseAccepts(t *testing.T) {
	kyaml := `---
{
  apiVersion: "realtime.starling.dev/v1alpha1",
  kind: "RealtimeCluster",
  metadata: {
    name: "chat",
  },
  spec: {
    replicas: 3, # a comment
    auth: {
      type: "Anonymous",
    },
  },
}
`
	tests := map[string]string{
		"YAML":                  head + "spec: {replicas: 3, auth: {type: Anonymous}}",
		"KYAML":                 kyaml,
		"JSON":                  `{"apiVersion":"realtime.starling.dev/v1alpha1","kind":"RealtimeCluster","metadata":{"name":"chat"},"spec":{"replicas":3,"auth":{"type":"Anonymous"}}}`,
		"empty documents":       "---\n# nothing\n---\n" + head + "spec: {replicas: 3, auth: {type: Anonymous}}\n---\n",
		"document after ---":    "--- " + `{apiVersion: realtime.starling.dev/v1alpha1, kind: RealtimeCluster, metadata: {name: chat}, spec: {replicas: 3, auth: {type: Anonymous}}}`,
		"history":               head + "spec: {replicas: 3, auth: {type: Anonymous}, history: {rules: [{channels: ['a*b*c*d*e', '*a*b*c*', '*', 'a']}]}}",
		"empty fields":          head + "spec: {replicas: 3, auth: {type: Anonymous}, typing: , history: {rules: [{channels: [a], bytes: }]}}",
		"empty keep":            head + "spec: {replicas: 3, auth: {type: Anonymous}, history: {rules: [{channels: [a], keep: null}]}}",
		"empty label":           head + "spec: {replicas: 3, auth: {type: Anonymous}, pod: {labels: {to: }}}",
		"metadata and a status": head + "  \nspec: {replicas: 3, auth: {type: Anonymous}}\nstatus: {replicas: 7, newer: 1}",
	}
	for name, text := range tests {
		t.Run(name, func(t *testing.T) {
			cluster, err := Parse([]byte(text))
			require.NoError(t, err)
			require.Equal(t, "chat", cluster.Name)
			require.Equal(t, 3, cluster.Replicas)
			require.Equal(t, settings.Anonymous, cluster.Settings.Auth.Type)
		})
	}
}

func TestParseRefuses(t *testing.T) {
	good := head + "spec: {auth: {type: Anonymous}}\n"
	tests := map[string]struct{ text, want string }{
		"nothing":              {"", "must contain a RealtimeCluster (realtime.starling.dev/v1alpha1)"},
		"only comments":        {"# nothing\n---\n", "must contain a RealtimeCluster"},
		"a scalar":             {"hello", "document 1 must be a RealtimeCluster (realtime.starling.dev/v1alpha1), but has no apiVersion and kind"},
		"a list":               {"- a\n- b", "document 1 must be a RealtimeCluster (realtime.starling.dev/v1alpha1), but has no apiVersion and kind"},
		"no kind":              {"metadata: {name: chat}", "document 1 must be a RealtimeCluster (realtime.starling.dev/v1alpha1), not an object without a kind"},
		"another kind":         {good + "---\napiVersion: v1\nkind: Secret\n", "document 2 must be a RealtimeCluster (realtime.starling.dev/v1alpha1), not Secret (v1)"},
		"another version":      {strings.Replace(good, "v1alpha1", "v1", 1), "document 1 must be a RealtimeCluster (realtime.starling.dev/v1alpha1), not RealtimeCluster (realtime.starling.dev/v1)"},
		"kind without group":   {"kind: RealtimeCluster", "document 1 must be a RealtimeCluster (realtime.starling.dev/v1alpha1), not RealtimeCluster"},
		"two clusters":         {good + "---\n" + good, "must contain one RealtimeCluster, not 2"},
		"after a document end": {good + "...\n---\n" + good, "must contain one RealtimeCluster, not 2"},
		"hidden separator":     {good + "\u2028---\u2028" + good, "must contain one RealtimeCluster, not 2"},
		"misspelt field":       {head + "spec: {presense: {}, auth: {type: Anonymous}}", `spec.presense: unknown field, did you mean "presence"?`},
		"wrong case":           {head + "spec: {Replicas: 3, auth: {type: Anonymous}}", `spec.Replicas: unknown field, did you mean "replicas"?`},
		"unlike any field":     {head + "spec: {typing: {xyzzy: 1}, auth: {type: Anonymous}}", "spec.typing.xyzzy: unknown field, must be one of ttl"},
		"unknown at the root":  {good + "extras: 1", "extras: unknown field, must be one of apiVersion, kind, metadata, spec, status"},
		"misspelt in a list": {
			head + "spec: {auth: {type: JWT, jwt: {keys: [{name: a, secretRef: {name: s, kye: k}}]}}}",
			`2 errors:
  spec.auth.jwt.keys[0].secretRef.key: is required: key is the key in the Secret's data
  spec.auth.jwt.keys[0].secretRef.kye: unknown field, did you mean "key"?`,
		},
		"duplicate field":       {head + "spec:\n  replicas: 2\n  replicas: 3\n  auth: {type: Anonymous}", `line 6: key "replicas" already set in map`},
		"bad YAML":              {head + "spec: [", "yaml: line 4: did not find expected node content"},
		"string for number":     {head + "spec: {replicas: three, auth: {type: Anonymous}}", "spec.replicas: must be a whole number, not a string"},
		"fraction":              {head + "spec: {replicas: 2.5, auth: {type: Anonymous}}", "spec.replicas: must be a whole number"},
		"too big a number":      {head + "spec: {replicas: 99999999999, auth: {type: Anonymous}}", "spec.replicas: must be 0 to 100, not 99999999999"},
		"list for map":          {head + "spec: {typing: [], auth: {type: Anonymous}}", "spec.typing: must be a map, not a list"},
		"map for list":          {head + "spec: {auth: {type: Anonymous, allowedOrigins: {}}}", "spec.auth.allowedOrigins: must be a list, not a map"},
		"map for string":        {head + "spec: {auth: {type: {}}}", "spec.auth.type: must be a string, not a map"},
		"spec is a list":        {head + "spec: []", "spec: must be a map, not a list"},
		"number as key":         {head + "spec: {1: 2, auth: {type: Anonymous}}", "spec[1]: unknown field"},
		"no spec":               {head, "spec.auth: is required: auth configures who may connect and what they may do"},
		"invalid value":         {head + "spec: {replicas: -1, auth: {type: Anonymous}}", "spec.replicas: must be 0 to 100, not -1"},
		"unknown auth":          {head + "spec: {auth: {type: None}}", `spec.auth.type: must be one of Anonymous, JWT, not None`},
		"range":                 {head + "spec: {capacity: {connections: 0}, auth: {type: Anonymous}}", "spec.capacity.connections: must be 1 to 1000000, not 0"},
		"duration":              {head + "spec: {typing: {ttl: 5 s}, auth: {type: Anonymous}}", `spec.typing.ttl: invalid value "5 s": must be a duration of up to an hour, such as 500ms, 30s, 5m or 1m30s`},
		"password in a URL":     {head + `spec: {observability: {tracing: {endpoint: "http://a:b@tempo"}}, auth: {type: Anonymous}}`, "spec.observability.tracing.endpoint: invalid value: endpoint is the URL of"},
		"rules without a value": {head + "spec: {auth: {type: Anonymous, rules: }}", "spec.auth.rules: must be a list, not empty"},
		"to without a value":    {head + "spec: {auth: {type: Anonymous, rules: [{channels: [a], allow: [join], to: }]}}", "spec.auth.rules[0].to: must be a map, not empty"},
		"misspelt and empty":    {head + "spec: {presense: , auth: {type: Anonymous}}", `spec.presense: unknown field, did you mean "presence"?`},
		"missing space":         {head + "spec: {auth: {type: Anonymous}, history: {rules: [{channels: [a], keep:365d}]}}", "spec.history.rules[0].keep: must have a space after the colon"},
		"entry twice":           {head + `spec: {trustedProxies: [10.0.0.0/8, 10.0.0.0/8], auth: {type: Anonymous}}`, "spec.trustedProxies: entries 0 and 1 are equal"},
		"dots in the name":      {strings.Replace(good, "chat", "chat.example", 1), `metadata.name: must be 1 to 45 characters of a-z, 0-9 and '-', start with a letter and not end with '-': got "chat.example"`},
		"keys without JWT":      {head + "spec: {auth: {type: Anonymous, jwt: {jwksURL: 'https://id.example'}}}", "spec.auth: jwt is required when type is JWT and forbidden otherwise"},
		"JWT without keys":      {head + "spec: {auth: {type: JWT, jwt: {issuer: a}}}", "spec.auth.jwt: must have keys, a jwksURL or both"},
		"claim for members":     {head + "spec: {auth: {type: Anonymous, rules: [{channels: [a], allow: [join], to: {type: Member, claim: a, values: [b]}}]}}", "spec.auth.rules[0].to: claim and values are required when type is Claim and forbidden otherwise"},
		"burst of nothing":      {head + "spec: {rateLimits: {perConnection: {messageBurst: 5}}, auth: {type: Anonymous}}", "spec.rateLimits.perConnection: messageBurst requires messagesPerSecond"},
		"short heartbeat":       {head + "spec: {connection: {heartbeat: 99ms}, auth: {type: Anonymous}}", "spec.connection: heartbeat and handshakeTimeout must be at least 100ms"},
		"placeholder in history": {
			head + "spec: {history: {rules: [{channels: ['chat:*', 'user:{sub}']}]}, auth: {type: Anonymous}}",
			`spec.history.rules[0].channels[1]: invalid value "user:{sub}": channels are patterns for channel names: 1 to 200 characters without braces`,
		},
		"adjacent stars in history": {
			head + "spec: {history: {rules: [{channels: ['**']}]}, auth: {type: Anonymous}}", `spec.history.rules[0].channels[0]: invalid value "**"`,
		},
		"five stars in history": {
			head + "spec: {history: {rules: [{channels: ['*a*b*c*d*']}]}, auth: {type: Anonymous}}", `invalid value "*a*b*c*d*"`,
		},
		"history without channels": {
			head + "spec: {history: {rules: [{messages: 5}]}, auth: {type: Anonymous}}", "spec.history.rules[0].channels: is required",
		},
		"history for two days": {
			head + "spec: {history: {rules: [{channels: [a], seconds: 172800}]}, auth: {type: Anonymous}}",
			"spec.history.rules[0].seconds: must be 1 to 86400, not 172800",
		},
		"channel over the gateway's history": {
			head + "spec: {history: {rules: [{channels: [a]}, {channels: [b], bytes: 2097152}]}, capacity: {historyBytes: 1048576}, auth: {type: Anonymous}}",
			"spec.history.rules[1].bytes: must be at most capacity.historyBytes (1048576), not 2097152",
		},
		"Pusher apps with one id": {
			head + "spec: {pusher: {apps: [" + pusherApp("1", "a", "a:") + pusherApp("1", "b", "b:") + "]}, auth: {type: Anonymous}}",
			`spec.pusher.apps[1]: duplicate id: "1"`,
		},
		"Pusher apps with one key": {
			head + "spec: {pusher: {apps: [" + pusherApp("1", "a", "a:") + pusherApp("2", "a", "b:") + "]}, auth: {type: Anonymous}}",
			"spec.pusher.apps: keys must be unique",
		},
		"Pusher apps with overlapping prefixes": {
			head + "spec: {pusher: {apps: [" + pusherApp("1", "a", "a:") + pusherApp("2", "b", "") + "]}, auth: {type: Anonymous}}",
			"spec.pusher.apps: with several apps, each needs a channelPrefix that does not begin with another app's",
		},
		"webhook with two secrets": {
			head + "spec: {webhooks: [{url: 'https://a', events: [member_added], app: a, secretRef: {name: a, key: b}}], auth: {type: Anonymous}}",
			"spec.webhooks[0]: must have either secretRef or app",
		},
		"webhook of an unknown app": {
			head + "spec: {webhooks: [{url: 'https://a', events: [member_added], app: a}], auth: {type: Anonymous}}",
			`spec.webhooks[0].app: not found in pusher.apps: "a"`,
		},
		"Backend rule without checks": {
			head + "spec: {auth: {type: JWT, jwt: {jwksURL: 'https://a'}, rules: [{channels: [a], allow: [join], to: {type: Backend}}]}}",
			"spec.auth.rules[0].to: type Backend requires checks.url",
		},
		"Backend rule without tokens": {
			head + "spec: {checks: {url: 'https://a', secretRef: {name: a, key: b}}, auth: {type: Anonymous, rules: [{channels: [a], allow: [join], to: {type: Backend}}]}}",
			"spec.auth.rules[0].to: type Backend requires auth.type JWT",
		},
		"checks without a secret": {
			head + "spec: {checks: {url: 'https://a'}, auth: {type: Anonymous}}", "spec.checks.secretRef: is required",
		},
		"webhook twice": {
			head + "spec: {webhooks: [" + strings.Repeat("{url: 'https://a', events: [member_added], secretRef: {name: a, key: b}},", 2) + "], auth: {type: Anonymous}}",
			"spec.webhooks[1]: must differ from other webhooks in url or app",
		},
		"webhook for an unknown event": {
			head + "spec: {webhooks: [{url: 'https://a', events: [joined], secretRef: {name: a, key: b}}], auth: {type: Anonymous}}",
			"spec.webhooks[0].events[0]: must be one of member_added, member_removed,",
		},
		"password in a webhook's URL": {
			head + "spec: {webhooks: [{url: 'https://a:b@c', events: [member_added], secretRef: {name: a, key: b}}], auth: {type: Anonymous}}",
			"spec.webhooks[0].url: invalid value: url is the endpoint",
		},
		"tab":                {head + "spec:\n\tauth: {type: Anonymous}", "yaml: line 5: found character that cannot start any token"},
		"non-breaking space": {head + "spec:\n\u00a0 auth: {type: Anonymous}", "line 5 must not have an invisible character (U+00A0): "},
		"zero-width space":   {head + "spec: {auth: {type: Anonymous\u200b}}", "line 4 must not have an invisible character (U+200B): spec.auth.type"},
		"byte order mark":    {head + "spec: {auth: {type: Anonymous\ufeff}}", "line 4 must not have an invisible character (U+FEFF): "},
		"password as a name": {
			head + "spec: {auth: {type: Anonymous, apiKeysSecretRef: {name: Pa55, key: k}}}",
			"spec.auth.apiKeysSecretRef.name: invalid value: name is the Secret's name",
		},
		"too many documents": {strings.Repeat("---\na: b\n", 101), "must have at most 100 documents"},
		"infinity":           {head + "spec: {replicas: .inf}", "document 1: "},
		"number for string":  {head + "spec: {auth: {type: 1}}", "spec.auth.type: must be a string, not a number"},
		"several errors": {
			head + "spec: {replicas: 101, presense: {}, auth: {type: JWT}}",
			"2 errors:\n  spec.presense: unknown field, did you mean \"presence\"?\n  spec.replicas: must be 0 to 100, not 101",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			_, err := Parse([]byte(test.text))
			require.ErrorContains(t, err, test.want)
		})
	}
}

func TestErrorsNameTheLimit(t *testing.T) {
	var labels, rules string
	for i := range 33 {
		labels += fmt.Sprintf("l%d: a,", i)
		rules += "{channels: [a]},"
	}
	long := strings.Repeat("a", 201)
	for set, want := range map[string]string{
		"trustedProxies=[1/8]":                       "trustedProxies[0]: must have at least 4 characters",
		"history.rules=[{channels: [" + long + "]}]": "channels[0]: must have at most 200 characters",
		"history.rules=[{channels: []}]":             "channels: must have at least 1 entries",
		"history.rules=[{channels: [a, b, c, b]}]":   "channels: entries 1 and 3 are equal",
		"history.rules=[" + rules + "]":              "history.rules: must have at most 32 entries",
		"pod.labels={" + labels + "}":                "pod.labels: must have at most 32 entries",
	} {
		_, err := Settings([]byte(`{"auth":{"type":"Anonymous"}}`), set)
		require.ErrorContains(t, err, want)
	}
}

// JSON may be indented with tabs, and texts and comments may have any character, so these are not
// the cause of other errors.
func TestHarmlessCharactersAreNotBlamed(t *testing.T) {
	for _, text := range []string{
		"{\n\t\"apiVersion\": \"realtime.starling.dev/v1alpha1\", \"kind\": \"RealtimeCluster\",\n" +
			"\t\"metadata\": {\"name\": \"a\"},\n\t\"spec\": {\"replicas\": 101, \"auth\": {\"type\": \"Anonymous\"}}\n}",
		strings.Replace(head, "chat", "chat, annotations: {a: é}", 1) + "spec: {replicas: 101, auth: {type: Anonymous}}",
		head + "# a\u00a0comment\nspec: {replicas: 101, auth: {type: Anonymous}} # another\u00a0one\n",
		strings.Replace(head, "{name: chat}", "\n  name: chat\n  annotations:\n    a: |\n      ```\n", 1) +
			"spec: {replicas: 101, auth: {type: Anonymous}}",
	} {
		_, err := Parse([]byte(text))
		require.EqualError(t, err, "spec.replicas: must be 0 to 100, not 101")
	}
}

func TestManifestsSavedOnWindows(t *testing.T) {
	text := "\ufeff" + strings.ReplaceAll(head+"# é\nspec:\n  auth:\n    type: Anonymous\n", "\n", "\r\n")
	var utf16LE []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		utf16LE = append(utf16LE, byte(unit), byte(unit>>8))
	}
	for _, text := range []string{text, string(utf16LE)} {
		cluster, err := Parse([]byte(text))
		require.NoError(t, err)
		require.Equal(t, settings.Anonymous, cluster.Settings.Auth.Type)
	}
}

func TestReadFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.yaml")
	good := head + "spec: {auth: {type: Anonymous}}\n"

	_, err := ReadFile(path, nil)
	require.ErrorIs(t, err, os.ErrNotExist)

	require.NoError(t, os.WriteFile(path, []byte(good), 0o600))
	_, err = ReadFile(path, nil)
	require.NoError(t, err)

	_, err = ReadFile("-", strings.NewReader(good+strings.Repeat("#", maxBytes-len(good))))
	require.NoError(t, err)

	require.NoError(t, os.WriteFile(path, []byte(head+"spec: {auth: {type: None}}"), 0o600))
	_, err = ReadFile(path, nil)
	require.ErrorContains(t, err, path+": spec.auth.type: ")

	_, err = ReadFile("-", strings.NewReader(strings.Repeat("#", maxBytes+1)))
	require.ErrorContains(t, err, "over the limit of 1048576 bytes")

	_, err = ReadFile(t.TempDir(), nil)
	require.ErrorContains(t, err, "is a directory")

	cluster, err := ReadFile("-", strings.NewReader(good), `typing.ttl="1s"`)
	require.NoError(t, err)
	require.EqualValues(t, "1s", cluster.Settings.Typing.TTL)
	require.Equal(t, 2, cluster.Replicas)

	_, err = ReadFile("-", strings.NewReader(head), "auth.type")
	require.EqualError(t, err, "-: --set auth.type: must be PATH=VALUE, such as capacity.connections=5000")
	_, err = ReadFile("-", strings.NewReader(good), "replicas=2.5")
	require.EqualError(t, err, "-: spec.replicas: must be a whole number")
}

func TestSetReplacesFields(t *testing.T) {
	cluster, err := Parse([]byte(head+"spec: {replicas: 3, auth: {type: JWT, jwt: {issuer: a, jwksURL: 'https://id'}}, service: {}}"),
		"replicas=5", "pod.labels.version=2", "observability.tracing.endpoint=http://a", "observability.tracing.sampleRatio=0.5", "capacity.connections=7", "spec.typing.ttl=0s", "auth.jwt.issuer=", `auth.rules=[{channels: ["a=*"], allow: [join]}]`)
	require.NoError(t, err)
	require.Equal(t, &Cluster{Name: "chat", Replicas: 5, Ignored: []string{"spec.pod", "spec.service"}, Settings: settings.Settings{
		Auth: settings.Auth{
			Type: settings.JWT, JWT: &settings.Tokens{JWKSURL: "https://id"},
			Rules: []settings.ChannelRule{{Channels: []string{"a=*"}, Allow: []string{"join"}}},
		},
		Capacity:      settings.Capacity{Connections: new(7)},
		Typing:        settings.Typing{TTL: "0s"},
		Observability: settings.Observability{Tracing: settings.Tracing{Endpoint: "http://a", SampleRatio: "0.5"}},
	}}, cluster)

	changed, err := Settings([]byte(`{"auth":{"type":"Anonymous","rules":[]},"typing":{"ttl":"1s"}}`),
		"auth.rules?=[{channels: [a], allow: [join]}]", "typing.ttl?=2s", "typing.ttl?=", "drain.window?=3s", "rateLimits.perMember.messagesPerSecond=")
	require.NoError(t, err)
	require.Equal(t, settings.Settings{
		Auth:   settings.Auth{Type: settings.Anonymous, Rules: []settings.ChannelRule{}},
		Typing: settings.Typing{TTL: "1s"}, Drain: settings.Drain{Window: "3s"},
	}, changed)

	for set, want := range map[string]string{
		"connections":                 "--set connections: must be PATH=VALUE, such as capacity.connections=5000",
		"capacity.connections=0":      "spec.capacity.connections: must be 1 to 1000000, not 0",
		"capacity.conections=5":       `spec.capacity.conections: unknown field, did you mean "connections"?`,
		"auth.rules=[":                "--set auth.rules: yaml: ",
		"typing={ttl:1s}":             "spec.typing.ttl: must have a space after the colon",
		"=5":                          "--set : must be PATH=VALUE",
		"auth.type.x=5":               "--set auth.type.x: must be a field of a map",
		"auth.type.x.y=5":             "--set auth.type.x.y: must be a field of a map",
		"auth.allowedOrigins=https:/": "spec.auth.allowedOrigins: must be a list, not a string",
	} {
		_, err := Settings([]byte(`{"auth":{"type":"Anonymous"}}`), set)
		require.ErrorContains(t, err, want)
	}
}

func TestSettings(t *testing.T) {
	s, err := Settings([]byte(`{"auth": {"type": "Anonymous"}, "capacity": {"connections": 5.0}}`))
	require.NoError(t, err)
	require.Equal(t, 5, *s.Capacity.Connections)
	require.NoError(t, Check(s))
	require.ErrorContains(t, Check(settings.Settings{}), "spec.auth: is required")
	for text, want := range map[string]string{
		"": "spec.auth: is required", "null": "must be a single JSON object", "{} {}": "must be a single JSON object",
	} {
		_, err := Settings([]byte(text))
		require.ErrorContains(t, err, want, text)
	}
}

func pusherApp(id, key, prefix string) string {
	return fmt.Sprintf("{id: %q, key: %s, channelPrefix: %q, secretRef: {name: a, key: b}},", id, key, prefix)
}
