package gateway_test

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/golang-jwt/jwt/v5"
	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

func TestSecretsSavedOnWindows(t *testing.T) {
	utf16LE := func(text string) string {
		var out strings.Builder
		for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
			out.Write([]byte{byte(unit), byte(unit >> 8)})
		}
		return out.String()
	}
	for name, save := range map[string]func(text string) string{
		"byte order mark": func(text string) string { return "\ufeff" + text },
		"UTF-16":          utf16LE,
	} {
		t.Run(name, func(t *testing.T) {
			cfg := gateway.DefaultConfig()
			cfg.Secrets = t.TempDir()
			for key, text := range map[string]string{
				"secret":  strings.Repeat("k", 32) + "\n",
				"jwks":    `{"keys": [{"kty": "oct", "alg": "HS256", "k": "` + strings.Repeat("A1b2", 11) + `"}]}` + "\n",
				"api":     "# a backend\nshop " + strings.Repeat("a", 32) + "\n",
				"app":     "one\ntwo\n",
				"webhook": "whsec_" + strings.Repeat("A1b2", 8) + "\n",
			} {
				path := filepath.Join(cfg.Secrets, "s", key)
				require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
				require.NoError(t, os.WriteFile(path, []byte(save(strings.ReplaceAll(text, "\n", "\r\n"))), 0o600))
			}
			configure(&cfg, "auth.type=JWT", "auth.apiKeysSecretRef={name: s, key: api}",
				"auth.jwt.keys=[{name: a, secretRef: {name: s, key: secret}}, {name: b, secretRef: {name: s, key: jwks}}]",
				"pusher.apps=[{id: '1', key: k, channelPrefix: 'p:', secretRef: {name: s, key: app}}]",
				"webhooks=[{url: 'https://a', events: [member_added], secretRef: {name: s, key: webhook}}]")
			require.NoError(t, cfg.CheckSecrets())
		})
	}
}

// The error about missing Secrets has commands that create valid ones.
func TestMissingSecrets(t *testing.T) {
	cfg := gateway.DefaultConfig()
	cfg.Secrets = t.TempDir()
	configure(&cfg, "auth.type=JWT", "auth.jwt.keys=[{name: a, secretRef: {name: s, key: token}}]",
		"auth.apiKeysSecretRef={name: s, key: api}",
		"pusher.apps=[{id: '1', key: k, channelPrefix: 'p:', secretRef: {name: s, key: app}}]",
		"webhooks=[{url: 'https://a', events: [member_added], secretRef: {name: s, key: webhook}}]",
		"observability.tracing={endpoint: 'http://a', headersSecretRef: {name: s, key: headers}}")
	err := cfg.CheckSecrets()
	require.ErrorContains(t, err, "spec.pusher.apps[0].secretRef: ")
	commands := regexp.MustCompile("(?m)^ {2}mkdir .*").FindAllString(err.Error(), -1)
	require.Len(t, commands, 5)
	for _, command := range commands {
		output, err := exec.Command("sh", "-c", command).CombinedOutput()
		require.NoError(t, err, "%s: %s", command, output)
	}
	require.NoError(t, cfg.CheckSecrets())
	headers, err := os.ReadFile(filepath.Join(cfg.Secrets, "s", "headers"))
	require.NoError(t, err)
	require.Equal(t, "authorization=Bearer%20TOKEN\n", string(headers))

	configure(&cfg, "storage.postgres.urlSecretRef={name: s, key: uri}")
	require.ErrorContains(t, cfg.CheckSecrets(), "echo postgres://USER:PASSWORD@")
}

func TestCheckSecretsNamesTheField(t *testing.T) {
	require.ErrorContains(t, gateway.DefaultConfig().CheckSecrets(), "spec.auth: is required")
	cfg := valid()
	keepIn(t, "")(&cfg, nil)
	require.ErrorContains(t, cfg.CheckSecrets(), "spec.storage.postgres.urlSecretRef: invalid database URL")
	cfg.Secrets = ""
	require.ErrorContains(t, cfg.CheckSecrets(), "spec.storage.postgres.urlSecretRef: --secrets is required")
}

func TestCheckSecretsWaitsHalfAMinuteForTheDatabase(t *testing.T) {
	t.Parallel()
	db, cfg := postgrestest.Start(t), valid()
	keepIn(t, db.URL())(&cfg, nil)
	require.NoError(t, cfg.CheckSecrets())
	other, err := pgx.Connect(t.Context(), db.URL())
	require.NoError(t, err)
	defer other.Close(t.Context())
	_, err = other.Exec(t.Context(), "SET idle_in_transaction_session_timeout = 0; BEGIN; LOCK starling.format")
	require.NoError(t, err)

	begin := time.Now()
	require.ErrorContains(t, cfg.CheckSecrets(), "spec.storage.postgres: preparing the database: blocked by the session")
	require.GreaterOrEqual(t, time.Since(begin), 30*time.Second)
}

func TestIssuerAndAudienceAreChecked(t *testing.T) {
	edit, sign := tokens(t)
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		edit(c)
		configure(c, "auth.jwt.issuer=shop", "auth.jwt.audiences=[chat]", "auth.jwt.leeway=2m")
	})
	token := func(issuer, audience string) http.Header {
		soon := time.Now().Add(time.Minute).Unix() // within the leeway
		return bearer(sign(jwt.MapClaims{"sub": "ann", "iss": issuer, "aud": audience, "nbf": soon}))
	}
	s.dialRaw("", token("shop", "chat")).expect("welcome")
	require.Equal(t, http.StatusUnauthorized, s.refused("", token("other", "chat")).StatusCode)
	require.Equal(t, http.StatusUnauthorized, s.refused("", token("shop", "other")).StatusCode)
}
