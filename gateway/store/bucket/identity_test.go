package bucket_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/bucket"
)

// setIdentity replaces any identity of the machine that runs the test.
func setIdentity(t *testing.T, variables map[string]string) {
	t.Helper()
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	for name, value := range variables {
		t.Setenv(name, value)
	}
}

// A cloud exchanges the pod's token for keys that expire at once, and has a bucket that only takes
// the latest ones.
type cloud struct {
	token  atomic.Value
	issued atomic.Int32
}

func (c *cloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	expiry := time.Now().Add(-time.Minute).UTC().Format(time.RFC3339)
	latest := fmt.Sprint(c.issued.Load())
	switch {
	case r.URL.Path == "/sts" && r.FormValue("WebIdentityToken") == c.token.Load() && r.FormValue("RoleArn") == "chat":
		fmt.Fprintf(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
			<AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>id%[1]d</AccessKeyId>
			<SecretAccessKey>secret</SecretAccessKey><SessionToken>session%[1]d</SessionToken><Expiration>%s</Expiration>
			</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`, c.issued.Add(1), expiry)
	case r.URL.Path == "/agent" && r.Header.Get("Authorization") == c.token.Load():
		fmt.Fprintf(w, `{"AccessKeyId": "id%[1]d", "SecretAccessKey": "secret", "Token": "session%[1]d", "Expiration": %q}`,
			c.issued.Add(1), expiry)
	case strings.Contains(r.Header.Get("Authorization"), "Credential=id"+latest+"/") &&
		r.Header.Get("X-Amz-Security-Token") == "session"+latest:
		w.WriteHeader(http.StatusNoContent)
	default:
		http.Error(w, "<Error><Code>AccessDenied</Code><Message>denied</Message></Error>", http.StatusForbidden)
	}
}

func TestABucketUsesThePodsIdentity(t *testing.T) {
	var c cloud
	server := httptest.NewServer(&c)
	defer server.Close()
	file := filepath.Join(t.TempDir(), "token")
	for name, variables := range map[string]map[string]string{
		"web identity": {
			"AWS_WEB_IDENTITY_TOKEN_FILE": file, "AWS_ROLE_ARN": "chat", "AWS_ENDPOINT_URL_STS": server.URL + "/sts",
		},
		"agent": {
			"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": file, "AWS_CONTAINER_CREDENTIALS_FULL_URI": server.URL + "/agent",
		},
	} {
		t.Run(name, func(t *testing.T) {
			setIdentity(t, variables)
			b, err := bucket.Open(bucket.Config{Endpoint: server.URL, Name: "chat", Region: "local"})
			require.NoError(t, err)
			defer b.Close()
			for _, token := range []string{"first-token", "rotated-token"} {
				c.token.Store(token)
				require.NoError(t, os.WriteFile(file, []byte(token), 0o600))
				before := c.issued.Load()
				require.NoError(t, b.Delete(t.Context(), "a"))
				require.Greater(t, c.issued.Load(), before, "expired keys are replaced")
			}
			c.token.Store("revoked")
			err = b.Delete(t.Context(), "a")
			require.ErrorContains(t, err, `bucket "chat"`)
			require.NotContains(t, err.Error(), "rotated-token")
		})
	}
}

// Open sends no request, so this test cannot reach a metadata service even if it fails.
func TestABucketNeverUsesTheNodesIdentity(t *testing.T) {
	setIdentity(t, map[string]string{"AWS_ROLE_ARN": "chat", "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret"})
	_, err := bucket.Open(bucket.Config{Endpoint: "http://127.0.0.1:9", Name: "chat"})
	require.ErrorContains(t, err, "no identity of its own")
}
