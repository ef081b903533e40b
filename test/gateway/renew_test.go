package gateway_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/protocol"
)

func bearer(token string) http.Header { return header("Authorization", "Bearer "+token) }

func TestCredentialsAreRenewed(t *testing.T) {
	t.Parallel()
	s, sign := jwtServer(t, func(c *gateway.Config) { configure(c, "auth.jwt.leeway=0s") })
	p := s.dialRaw("", bearer(sign("ann", time.Now().Add(patience))))
	p.expect("welcome")
	later := time.Now().Add(time.Hour).Truncate(time.Second)
	p.say(`{"type":"auth","id":1,"payload":{"token":%q}}`, sign("ann", later))
	require.EqualValues(t, later.UnixMilli(), p.expect("reply").get(t, "expiresAt"))
	s.metric(`starling_credentials_renewed_total 1`)
	// A token may also shorten the lifetime.
	eventually(t, func() bool {
		p.say(`{"type":"auth","id":2,"payload":{"token":%q}}`, sign("ann", time.Now().Add(2*time.Second)))
		return p.next().Type == "reply"
	}, "a token arrives before it expires")
	p.expectClose(protocol.CloseExpired)
}

func TestRenewalIsRefused(t *testing.T) {
	s, sign := jwtServer(t, func(c *gateway.Config) { configure(c, "rateLimits.perConnection.badFrames=8") })
	hour := time.Now().Add(time.Hour)
	p := s.dialRaw("", bearer(sign("ann", hour)))
	p.expect("welcome")
	for _, tc := range []struct{ token, says string }{
		{sign("bob", hour), "belongs to another member"},
		{sign("ann", time.Now().Add(-time.Minute)), "has expired"},
		{"x.y.z", "must be a JWT"},
		{strings.Replace(sign("ann", hour), ".", ".e", 1), ""},
	} {
		p.say(`{"type":"auth","id":"a","payload":{"token":%q}}`, tc.token)
		f := p.expect("error")
		require.Equal(t, `"a"`, string(f.ID))
		require.Equal(t, "forbidden", f.get(t, "code"))
		require.Equal(t, "auth", f.get(t, "request"))
		require.Contains(t, f.get(t, "message"), tc.says)
		require.NotContains(t, string(f.Payload), tc.token)
	}
	for range 20 {
		p.say(`{"type":"auth","payload":{"token":"x.y.z"}}`)
	}
	require.Contains(t, p.expectClose(protocol.ClosePolicy), "too many refused tokens")

	anonymous := serve(t, nil).member("ann")
	anonymous.say(`{"type":"auth","id":1,"payload":{"token":"x"}}`)
	require.Contains(t, anonymous.expectError(protocol.CodeForbidden), "does not use tokens")
}

func TestConnectionsEndWithTheKeyOfTheirToken(t *testing.T) {
	t.Parallel()
	gatewaytest.WithFakeClock(t, func(t *testing.T) {
		keys, paths := []string{strings.Repeat("leaked", 8), strings.Repeat("secret", 8)}, make([]string, 2)
		for i, key := range keys {
			paths[i] = filepath.Join(t.TempDir(), "key")
			require.NoError(t, os.WriteFile(paths[i], []byte(key), 0o600))
		}
		s := serveInMemory(t, nil, func(c *gateway.Config, _ *gateway.Options) { useKeys(c, paths...) })
		sign := func(member, key string) string {
			claims := jwt.MapClaims{"sub": member, "exp": time.Now().AddDate(10, 0, 0).Unix()}
			token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(key))
			require.NoError(t, err)
			return token
		}
		connect := func(member, key string) *peer {
			p := s.dialRaw("", bearer(sign(member, key)))
			p.expect("welcome")
			return p
		}
		const renew = `{"type":"auth","id":1,"payload":{"token":%q}}`
		ann, ben, thief := connect("ann", keys[0]), connect("ben", keys[1]), connect("eve", keys[1])
		thief.say(renew, sign("eve", keys[0]))
		thief.expect("reply")

		require.NoError(t, os.WriteFile(paths[0], []byte(strings.Repeat("latest", 8)), 0o600))
		ann.expect("starling:renew")
		ann.say(renew, sign("ann", keys[1]))
		ann.expect("reply")
		thief.expect("starling:renew")
		thief.expectClose(protocol.CloseExpired)
		ann.join("room")
		ben.join("other")
	})
}

// Keys with different algorithms work side by side, and a replaced file takes effect without a
// restart.
func TestKeysRotateWithoutARestart(t *testing.T) {
	t.Parallel()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	public, err := x509.MarshalPKIXPublicKey(private.Public())
	require.NoError(t, err)
	dir := t.TempDir()
	pemFile, secretFile := filepath.Join(dir, "pem"), filepath.Join(dir, "secret")
	shared := strings.Repeat("0123456789abcdef", 4)
	require.NoError(t, os.WriteFile(pemFile, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}), 0o600))
	require.NoError(t, os.WriteFile(secretFile, []byte(shared), 0o600))
	apiKeys, appSecret := filepath.Join(dir, "api"), filepath.Join(dir, "app")
	require.NoError(t, os.WriteFile(apiKeys, []byte("shop "+shopKey), 0o600))
	require.NoError(t, os.WriteFile(appSecret, []byte("old"), 0o600))
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		useKeys(c, pemFile, "HS512:"+secretFile)
		configure(c, "auth.apiKeysSecretRef="+secret(c, apiKeys),
			"pusher.apps=[{id: '1', key: k, secretRef: "+secret(c, appSecret)+"}]")
	})
	claims := jwt.MapClaims{"sub": "ann", "exp": time.Now().Add(time.Hour).Unix()}
	sign := func(method jwt.SigningMethod, key any) string {
		token, err := jwt.NewWithClaims(method, claims).SignedString(key)
		require.NoError(t, err)
		return token
	}
	es56, hs512 := sign(jwt.SigningMethodES256, private), sign(jwt.SigningMethodHS512, []byte(shared))
	s.dialRaw("", bearer(es56)).expect("welcome")
	s.dialRaw("", bearer(hs512)).expect("welcome")
	require.Equal(t, http.StatusUnauthorized,
		s.refused("", bearer(sign(jwt.SigningMethodHS256, []byte(shared)))).StatusCode)
	s.metric(`starling_auth_keys{source="file"} 2`)

	next := strings.Repeat("fedcba9876543210", 4)
	require.NoError(t, os.WriteFile(secretFile, []byte(next), 0o600))
	require.NoError(t, os.WriteFile(apiKeys, []byte("shop "+billingKey), 0o600))
	require.NoError(t, os.WriteFile(appSecret, []byte("new"), 0o600))
	eventually(t, func() bool {
		response, err := http.DefaultClient.Do(upgradeRequest(t, s, sign(jwt.SigningMethodHS512, []byte(next))))
		require.NoError(t, err)
		_ = response.Body.Close()
		return response.StatusCode == http.StatusSwitchingProtocols
	}, "the new key is in use")
	require.Equal(t, http.StatusUnauthorized, s.refused("", bearer(hs512)).StatusCode)
	s.dialRaw("", bearer(es56)).expect("welcome")
	eventually(t, func() bool {
		return s.api("GET", "/v1/channels", "").Status == http.StatusUnauthorized
	}, "the old API key is invalid")
	app := auth.NewApp(settings.PusherApp{}, func() [][]byte { return [][]byte{[]byte("new")} })
	eventually(t, func() bool {
		query := fmt.Sprintf("auth_key=k&auth_timestamp=%d&auth_version=1.0", time.Now().Unix())
		signature := app.Sign([]byte("GET\n/apps/1/channels\n" + query))
		response, err := http.Get(s.client.URL + "/apps/1/channels?" + query + "&auth_signature=" + signature)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return response.StatusCode == http.StatusOK
	}, "the app's new secret is in use")
}

func upgradeRequest(t *testing.T, s *server, token string) *http.Request {
	t.Helper()
	r, err := http.NewRequest(http.MethodGet, s.client.URL+"/ws", http.NoBody)
	require.NoError(t, err)
	for name, value := range map[string]string{
		"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
		"Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==",
		"Authorization":     "Bearer " + token,
	} {
		r.Header.Set(name, value)
	}
	return r
}

// lockedBuffer is a log that many goroutines can write to.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}

// Tokens, valid or not, never appear in logs, responses or metrics.
func TestTokensDoNotLeak(t *testing.T) {
	log := &lockedBuffer{}
	var own gateway.Config
	_, sign := jwtServer(t, func(c *gateway.Config) { own = *c })
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		c.Secrets, c.Auth = own.Secrets, own.Auth
		configure(c, "auth.jwt.tokenInQuery=true")
		o.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	good, old := sign("ann", time.Now().Add(time.Hour)), sign("ann", time.Now().Add(-time.Hour))
	bad := sign("ann", time.Now().Add(time.Hour)) + "x"
	var answers strings.Builder
	for _, token := range []string{bad, old, "a b" + bad, bad + "%zz"} {
		for _, tc := range []struct {
			query  string
			header http.Header
		}{
			{"token=" + token, nil},
			{"token=" + token + "&token=" + token, nil},
			{"", bearer(token)},
			{"", header("Sec-WebSocket-Protocol", "starling.v1, starling.token."+token)},
		} {
			r, err := http.NewRequest(http.MethodGet, s.client.URL+"/ws?", http.NoBody)
			require.NoError(t, err)
			r.URL.RawQuery = strings.ReplaceAll(tc.query, " ", "+")
			for name, values := range upgradeRequest(t, s, "").Header {
				if name != "Authorization" {
					r.Header[name] = values
				}
			}
			for name, values := range tc.header {
				r.Header[http.CanonicalHeaderKey(name)] = values
			}
			response, err := http.DefaultClient.Do(r)
			require.NoError(t, err)
			require.NoError(t, response.Write(&answers))
			_ = response.Body.Close()
		}
	}
	answers.Write(s.request("GET", "/v1/channels", "", "Authorization", "Bearer "+bad).Body)
	p := s.dialRaw("token="+good, nil)
	p.expect("welcome")
	p.say(`{"type":"auth","id":1,"payload":{"token":%q}}`, bad)
	answers.Write(p.expect("error").Payload)
	p.say(`{"type":"auth","id":1,"payload":{"token":%q,"token":%q}}`, bad, bad)
	answers.Write(p.expect("error").Payload)
	p.say(`{"type":"auth","id":1,"payload":{"token":%q}`, bad)
	answers.Write(p.expect("error").Payload)
	_, metrics := s.get("/metrics")
	_, status := s.get("/status")
	everything := log.String() + answers.String() + metrics + status
	for _, token := range []string{good, bad, old} {
		for part := range strings.SplitSeq(token, ".") {
			require.NotContains(t, everything, part)
		}
	}
	require.NotEmpty(t, log.String())
}
