package gateway_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/internal/tlstest"
)

// privateBackend serves checks, webhooks and a JWK Set with a certificate of a private authority.
// It returns the settings for all three, the names of their dependencies, and the authority.
func privateBackend(t *testing.T) (use func(*testing.T, *gateway.Config), names []string, authority string) {
	t.Helper()
	public, _, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	backend, authority := tlstest.Serve(t, "127.0.0.1", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `{"results":[],"keys":[{"kty":"OKP","crv":"Ed25519","x":%q}]}`,
			base64.RawURLEncoding.EncodeToString(public))
	}))
	return func(t *testing.T, c *gateway.Config) {
		t.Helper()
		to := fmt.Sprintf("url: %q, secretRef: %s, allowPrivateNetworks: true", backend.URL, secretWith(t, c, signingKey()))
		configure(c, `checks={messages: ["*"], `+to+`}`, `webhooks=[{events: [member_added], `+to+`}]`,
			"auth.type=JWT", "auth.jwt.jwksURL="+backend.URL)
	}, []string{"checks.url", "webhooks/" + backend.Listener.Addr().String(), "auth.jwt.jwksURL"}, authority
}

func TestAPrivateCAWorksForChecksWebhooksAndJWKS(t *testing.T) {
	t.Parallel()
	use, names, authority := privateBackend(t)
	_, _, other := privateBackend(t)
	for name, trusted := range map[string]string{"none": "", "another": other, "both": other + authority} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
				use(t, c)
				if trusted != "" {
					configure(c, "caSecretRef="+secretWith(t, c, trusted))
				}
			})
			for _, dependency := range names {
				fails := !strings.Contains(trusted, authority)
				if got := s.awaitDependency(dependency, fails); fails {
					require.Contains(t, got.Error, "unknown authority")
					require.Contains(t, got.Error, "spec.caSecretRef")
				}
			}
		})
	}
}

func TestACAThatIsAddedNeedsNoRestart(t *testing.T) {
	t.Parallel()
	use, _, authority := privateBackend(t)
	_, _, other := privateBackend(t)
	file := filepath.Join(t.TempDir(), "ca.crt")
	require.NoError(t, os.WriteFile(file, []byte(other), 0o600))
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		use(t, c)
		configure(c, "caSecretRef="+secret(c, file))
	})
	s.awaitDependency("auth.jwt.jwksURL", true)
	require.NoError(t, os.WriteFile(file, []byte(other+authority), 0o600))
	s.awaitDependency("auth.jwt.jwksURL", false)
}
