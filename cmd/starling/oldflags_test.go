package main

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/gorilla/websocket"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
)

// configure returns the configuration of `starling gateway`, and what it prints.
func configure(t *testing.T, env map[string]string, args ...string) (gateway.Config, string, error) {
	t.Helper()
	flags := gatewayFlags{cfg: gateway.DefaultConfig(), old: newOldFlags()}
	fs := pflag.NewFlagSet("gateway", pflag.ContinueOnError)
	flags.bind(fs)
	require.NoError(t, fs.Parse(append([]string{"--mesh-listen=127.0.0.1:0"}, args...)))
	getenv := func(name string) (string, bool) { value, ok := env[name]; return value, ok }
	var errs bytes.Buffer
	cfg, err := flags.config(fs, getenv, streams{err: &errs})
	return cfg, errs.String(), err
}

// Every flag has a value that the old gateway accepted, and the settings that it stands for.
func TestOldFlags(t *testing.T) {
	const anonymous = `"auth":{"type":"Anonymous"}`
	tests := []struct{ flag, value, want string }{
		{"jwt-issuer", "https://id", `"auth":{"type":"JWT","jwt":{"jwksURL":"https://keys","issuer":"https://id"}}`},
		{"jwt-audience", "a,b", `"auth":{"type":"JWT","jwt":{"jwksURL":"https://keys","audiences":["a","b"]}}`},
		{"jwt-leeway", "1m30s", `"auth":{"type":"JWT","jwt":{"jwksURL":"https://keys","leeway":"1m30s"}}`},
		{"token-in-query", "true", `"auth":{"type":"JWT","jwt":{"jwksURL":"https://keys","tokenInQuery":true}}`},
		{"jwks-url", "https://other", `"auth":{"type":"JWT","jwt":{"jwksURL":"https://other"}}`},
		{
			"jwt-key-file", "/a/key,HS384:/b",
			`"auth":{"type":"JWT","jwt":{"keys":[{"name":"file-1","secretRef":{"name":"jwt-key-file","key":"1"}},` +
				`{"name":"file-2","algorithm":"HS384","secretRef":{"name":"jwt-key-file","key":"2"}}],"jwksURL":"https://keys"}}`,
		},
		{
			"auth-rules", `[{"channels":["public-*","\ud83d\ude00"],"allow":["join"]}]`,
			`"auth":{"type":"Anonymous","rules":[{"channels":["public-*","😀"],"allow":["join"]}]}`,
		},
		{"auth-rules", `[]`, `"auth":{"type":"Anonymous","rules":[]}`},
		{"auth-rules", `null`, `"auth":{"type":"Anonymous","rules":[]}`},
		{"api-keys-file", "/k", `"auth":{"type":"Anonymous","apiKeysSecretRef":{"name":"api-keys-file","key":"keys"}}`},
		{"trusted-proxies", "10.0.0.0/8,10.1.2.3,fd00::1", anonymous + `,"trustedProxies":["10.0.0.0/8","10.1.2.3/32","fd00::1/128"]`},
		{"trusted-proxies", "::ffff:10.1.2.3", anonymous + `,"trustedProxies":["10.1.2.3/32"]`},
		{"jwt-leeway", "1s", anonymous},
		{"ui-actions", "true", anonymous + `,"uiActions":true`},
		{"ui-actions", "false", anonymous},
		{"typing-ttl", "0", anonymous + `,"typing":{"ttl":"0s"}`},
		{"disconnect-grace", "90s", anonymous + `,"presence":{"disconnectGrace":"1m30s"}`},
		{"node-grace", "1.5s", anonymous + `,"presence":{"nodeGrace":"1.5s"}`},
		{"heartbeat", "100ms", anonymous + `,"connection":{"heartbeat":"100ms"}`},
		{"handshake-timeout", "5m", anonymous + `,"connection":{"handshakeTimeout":"5m0s"}`},
		{"deregister", "1h", anonymous + `,"drain":{"deregister":"1h0m0s"}`},
		{"drain-window", "60m", anonymous + `,"drain":{"window":"1h0m0s"}`},
		{"drain-close", "1s", anonymous + `,"drain":{"close":"1s"}`},
		{"rebalance", "true", anonymous + `,"rebalance":{"policy":"Even"}`},
		{"rebalance", "false", anonymous + `,"rebalance":{"policy":"Off"}`},
		{"max-connections", "5", anonymous + `,"capacity":{"connections":5}`},
		{"max-connections-per-address", "5", anonymous + `,"capacity":{"connectionsPerAddress":5}`},
		{"max-connections-per-address", "0", anonymous},
		{"accept-per-second", "5", anonymous + `,"capacity":{"acceptPerSecond":5}`},
		{"accept-queue", "0", anonymous + `,"capacity":{"acceptQueue":0}`},
		{"max-channels", "5", anonymous + `,"capacity":{"channels":5}`},
		{"max-channels-per-connection", "5", anonymous + `,"capacity":{"channelsPerConnection":5}`},
		{"max-presence-entries", "5", anonymous + `,"capacity":{"presenceEntries":5}`},
		{"joins-per-second", "5", anonymous + `,"capacity":{"joinsPerSecond":5}`},
		{"joins-per-second-per-connection", "5", anonymous + `,"rateLimits":{"perConnection":{"joinsPerSecond":5}}`},
		{"messages-per-second-per-connection", "5", anonymous + `,"rateLimits":{"perConnection":{"messagesPerSecond":5}}`},
		{"message-burst-per-connection", "0", anonymous},
		{"messages-per-second-per-member", "5", anonymous + `,"rateLimits":{"perMember":{"messagesPerSecond":5}}`},
		{"messages-per-second-per-member", "0", anonymous},
		{"message-burst-per-member", "0", anonymous},
		{"messages-per-second-per-channel", "5", anonymous + `,"rateLimits":{"perChannel":{"messagesPerSecond":5}}`},
		{"message-burst-per-channel", "0", anonymous},
		{"accept-per-second-per-address", "5", anonymous + `,"rateLimits":{"perAddress":{"connectionsPerSecond":5}}`},
		{"accept-burst-per-address", "0", anonymous},
		{"max-rate-limiters", "5", anonymous + `,"capacity":{"rateLimiters":5}`},
		{"max-hasty-requests", "5", anonymous + `,"rateLimits":{"perConnection":{"earlyRetries":5}}`},
		{"max-bad-frames", "5", anonymous + `,"rateLimits":{"perConnection":{"badFrames":5}}`},
		{"max-snapshot-members", "5", anonymous + `,"capacity":{"snapshotMembers":5}`},
		{"max-message-bytes", "2048", anonymous + `,"capacity":{"messageBytes":2048}`},
		{"max-unfinished-bytes", "70000", anonymous + `,"capacity":{"unfinishedBytes":70000}`},
		{"send-queue-bytes", "2048", anonymous + `,"capacity":{"sendQueueBytes":2048}`},
		{"link-queue-bytes", "65536", anonymous + `,"capacity":{"linkQueueBytes":65536}`},
		{"api-requests-per-second", "5", anonymous + `,"rateLimits":{"perAPIKey":{"requestsPerSecond":5}}`},
		{"max-api-request-bytes", "2048", anonymous + `,"capacity":{"apiRequestBytes":2048}`},
		{"max-api-batch", "5", anonymous + `,"capacity":{"apiBatch":5}`},
		{"tracing-endpoint", "http://tempo:4318", anonymous + `,"observability":{"tracing":{"endpoint":"http://tempo:4318"}}`},
		{
			"tracing-sample-ratio", "0.25",
			anonymous + `,"observability":{"tracing":{"endpoint":"http://otel","sampleRatio":"0.25"}}`,
		},
		{"tracing-max-per-second", "5", anonymous + `,"observability":{"tracing":{"endpoint":"http://otel","maxPerSecond":5}}`},
		{"log-level", "warn", anonymous + `,"observability":{"logLevel":"Warn"}`},
		{"log-lines-per-second", "0", anonymous + `,"observability":{"logLinesPerSecond":0}`},
	}
	tested := map[string]bool{}
	for _, test := range tests {
		tested[test.flag] = true
		var also []string
		switch {
		case strings.Contains(test.want, "https://keys"):
			also = append(also, "--jwks-url=https://keys")
		case !strings.Contains(test.want, "https://other"):
			also = append(also, "--anonymous")
		}
		if strings.Contains(test.want, "http://otel") {
			also = append(also, "--tracing-endpoint=http://otel")
		}
		name := "STARLING_" + strings.ToUpper(strings.ReplaceAll(test.flag, "-", "_"))
		for source, warning := range map[string]string{"--" + test.flag + "=" + test.value: "--" + test.flag, "": name} {
			args, env := append([]string{source}, also...), map[string]string{}
			if source == "" {
				args, env[name] = also, test.value
			}
			cfg, errs, err := configure(t, env, args...)
			require.NoError(t, err, "%v %v", args, env)
			got, err := json.Marshal(cfg.Settings)
			require.NoError(t, err)
			require.Empty(t, cmp.Diff("{"+test.want+"}", string(got)), "%v %v", args, env)
			require.Contains(t, errs, "warning: "+warning+" is deprecated: set the field spec.")
		}
	}
	require.Len(t, oldFlagTable, 52)
	for _, old := range oldFlagTable {
		require.True(t, tested[old.name], "--%s", old.name)
	}
}

func TestOldFlagErrors(t *testing.T) {
	for args, want := range map[string]string{
		"--anonymous --jwt-key-file=/k":              "jwt is required when type is JWT and forbidden otherwise",
		"--anonymous --jwks-url=https://keys":        "jwt is required when type is JWT and forbidden otherwise",
		"--anonymous --auth-rules=[":                 "--auth-rules: must be a JSON list",
		"--anonymous --auth-rules={}":                "--auth-rules: must be a JSON list",
		"--anonymous --auth-rules=@/no/such/file":    "--auth-rules: open /no/such/file",
		`--anonymous --auth-rules=[{"allow":["x"]}]`: "spec.auth.rules[0]",
		"--anonymous --log-level=loud":               "spec.observability.logLevel: must be one of",
		"--anonymous --max-connections=0":            "spec.capacity.connections: must be 1 to",
		"--anonymous --drain-window=2h":              "spec.drain.window: ",
		"--anonymous --message-burst-per-member=5":   "spec.rateLimits.perMember.messagesPerSecond: is required",
		"--jwt-issuer=https://id":                    "spec.auth.jwt: must have keys, a jwksURL or both",
		"--anonymous --log-level=WARN":               `--log-level: must be debug, info, warn or error, not "WARN"`,
		"--anonymous --log-level=":                   `--log-level: must be debug, info, warn or error, not ""`,
		"--jwt-key-file=HS256:":                      "--jwt-key-file: must be PATH or ALGORITHM:PATH, not empty",
		"--max-connections=5":                        "spec.auth: is required",
	} {
		_, _, err := configure(t, nil, strings.Fields(args)...)
		require.ErrorContains(t, err, want, args)
	}
	_, _, err := configure(t, map[string]string{"STARLING_HEARTBEAT": "often"}, "--anonymous")
	require.ErrorContains(t, err, "STARLING_HEARTBEAT")
}

// The manifest's fields override old variables, which were ignored for a while, but not old flags.
func TestOldFlagsWithManifest(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.yaml")
	require.NoError(t, os.WriteFile(path, []byte("apiVersion: realtime.starling.dev/v1alpha1\nkind: RealtimeCluster\n"+
		"metadata: {name: chat}\nspec: {auth: {type: Anonymous}, capacity: {connections: 7}}\n"), 0o600))
	cfg, _, err := configure(t, map[string]string{"STARLING_MAX_CONNECTIONS": "5", "STARLING_AUTH_RULES": "[]"}, "-f", path)
	require.NoError(t, err)
	require.Equal(t, 7, *cfg.Capacity.Connections)
	require.NotNil(t, cfg.Auth.Rules)
	cfg, _, err = configure(t, nil, "-f", path, "--max-connections=5")
	require.NoError(t, err)
	require.Equal(t, 5, *cfg.Capacity.Connections)
	cfg, _, err = configure(t, nil, "-f", path, "--max-connections=5", "--set=capacity.connections=6")
	require.NoError(t, err)
	require.Equal(t, 6, *cfg.Capacity.Connections)
	cfg, _, err = configure(t, nil, "-f", path, "--jwt-audience=", "--auth-rules=", "--api-keys-file=")
	require.NoError(t, err)
	require.Equal(t, settings.Auth{Type: settings.Anonymous}, cfg.Auth, "empty flags set nothing")
}

// The old variables that protect a gateway do so again.
func TestOldSecurityVariables(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	const secret = "a shared secret of at least 32 bytes"
	sign := func(claims string) string {
		encode := base64.RawURLEncoding.EncodeToString
		text := encode([]byte(`{"alg":"HS256"}`)) + "." + encode([]byte(claims))
		mac := hmac.New(sha256.New, []byte(secret))
		mac.Write([]byte(text))
		return text + "." + encode(mac.Sum(nil))
	}
	later := time.Now().Add(time.Hour).Unix()
	ann := sign(fmt.Sprintf(`{"sub":"ann","exp":%d,"iss":"id","aud":"chat","role":"admin"}`, later))
	stranger := sign(fmt.Sprintf(`{"sub":"ann","exp":%d,"iss":"other","aud":"chat"}`, later))
	elsewhere := sign(fmt.Sprintf(`{"sub":"ann","exp":%d,"iss":"id","aud":"shop"}`, later))
	env := map[string]string{
		"STARLING_JWT_KEY_FILE": "HS256:" + write("jwt", secret+"\n"),
		"STARLING_JWT_ISSUER":   "id",
		"STARLING_JWT_AUDIENCE": "chat,call",
		"STARLING_AUTH_RULES": "@" + write("rules", `[{"channels":["public-*"],"allow":["join"]},`+
			`{"channels":["staff"],"allow":["join"],"to":{"type":"Claim","claim":"role","values":["admin"]}}]`),
		"STARLING_API_KEYS_FILE": write("keys", "first k1-0123456789abcdef0123456789abcdef\n") + "," +
			write("more", "second k2-0123456789abcdef0123456789abcdef\n"),
		"STARLING_MAX_CONNECTIONS_PER_ADDRESS": "1",
		"STARLING_TRUSTED_PROXIES":             "127.0.0.1",
		"STARLING_ALLOWED_ORIGINS":             "https://app.example.com",
	}
	cfg, _, err := configure(t, env)
	require.NoError(t, err)
	g, err := gateway.New(cfg, gateway.Options{})
	require.NoError(t, err)
	server := httptest.NewServer(g.Handler())
	t.Cleanup(func() {
		server.Close()
		require.NoError(t, g.Close(context.Background()))
	})

	dial := func(token, address, origin string) (*websocket.Conn, int) {
		header := http.Header{"X-Forwarded-For": {address}, "Origin": {origin}}
		if token != "" {
			header.Set("Authorization", "Bearer "+token)
		}
		conn, response, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(server.URL, "http")+"/ws", header)
		require.NotNil(t, response, err)
		_ = response.Body.Close()
		return conn, response.StatusCode
	}
	const app = "https://app.example.com"
	for name, test := range map[string]struct {
		token, origin string
		want          int
	}{
		"no token": {"", app, 401}, "issuer": {stranger, app, 401}, "audience": {elsewhere, app, 401},
		"origin": {ann, "https://evil.example.com", 403},
	} {
		_, status := dial(test.token, "192.0.2.1", test.origin)
		require.Equal(t, test.want, status, name)
	}

	conn, status := dial(ann, "192.0.2.2", app)
	require.Equal(t, 101, status)
	defer func() { _ = conn.Close() }()
	_, status = dial(ann, "192.0.2.2", app)
	require.Equal(t, 429, status)
	other, status := dial(ann, "192.0.2.3", app)
	require.Equal(t, 101, status)
	require.NoError(t, other.Close())

	require.NoError(t, conn.SetReadDeadline(time.Now().Add(time.Minute)))
	_, _, err = conn.ReadMessage() // the welcome
	require.NoError(t, err)
	for channel, want := range map[string]string{"public-a": "reply", "staff": "reply", "salaries": `"code":"forbidden"`} {
		join := fmt.Sprintf(`{"type":"join","id":1,"payload":{"channel":%q,"presence":"none"}}`, channel)
		require.NoError(t, conn.WriteMessage(websocket.TextMessage, []byte(join)))
		_, answer, err := conn.ReadMessage()
		require.NoError(t, err)
		require.Contains(t, string(answer), want, channel)
	}

	for key, want := range map[string]int{
		"": 401, "k1-0123456789abcdef0123456789abcdef": 200, "k2-0123456789abcdef0123456789abcdef": 200,
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL+"/v1/channels/public-a/publish",
			strings.NewReader(`{"type":"m","payload":1}`))
		require.NoError(t, err)
		request.Header.Set("Authorization", "Bearer "+key)
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode, "%s: %s", key, body)
	}
}
