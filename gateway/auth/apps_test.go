package auth_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
)

func newApp(t *testing.T, file string) *auth.App {
	t.Helper()
	secrets, err := auth.ParseAppSecrets([]byte(file))
	require.NoError(t, err)
	return auth.NewApp(settings.PusherApp{ID: "1", Key: "k"}, func() [][]byte { return secrets })
}

func TestAppSecretsWithByteOrderMark(t *testing.T) {
	clean, marked := newApp(t, "secret"), newApp(t, "\ufeffsecret\r\n")
	require.Equal(t, clean.Sign(nil), marked.Sign(nil))
}

// The values are the example of Pusher's documentation.
func TestAppSignsLikePusher(t *testing.T) {
	app := newApp(t, "7ad3773142a6692b25b8\n")
	const signature = "58df8b0c36d6982b82c3ecf6b4662e34fe8c25bba48f5369f135bf843651c3a4"
	text := []byte("1234.1234:private-foobar")
	require.Equal(t, signature, app.Sign(text))
	require.True(t, app.Verify(signature, text))
	for _, wrong := range []string{"", "x", signature[:62], signature + "00", signature + "x", app.Sign(nil)} {
		require.False(t, app.Verify(wrong, text), wrong)
	}
}

func TestAppHidesItsSecret(t *testing.T) {
	app := newApp(t, "hunter2")
	for _, format := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
		text := fmt.Sprintf(format, *app)
		for _, secret := range []string{"hunter2", "68756e74", "104 117 110"} {
			require.NotContains(t, text, secret, format)
		}
	}
	_, err := auth.ParseAppSecrets([]byte(" \n"))
	require.EqualError(t, err, "must not be empty")
}

// Two secrets let backends switch from one to the other without errors.
func TestAppWithTwoSecrets(t *testing.T) {
	app, text := newApp(t, "old\r\n\n new \n"), []byte("text")
	before, after := newApp(t, "old"), newApp(t, "new")
	require.Equal(t, before.Sign(text), app.Sign(text))
	require.True(t, app.Verify(before.Sign(text), text))
	require.True(t, app.Verify(after.Sign(text), text))
	require.False(t, app.Verify(newApp(t, "other").Sign(text), text))
}

func TestAppHasItsSettings(t *testing.T) {
	app := auth.NewApp(settings.PusherApp{ID: "1", Key: "k", ChannelPrefix: "shop:", SubscriptionCounts: true}, nil)
	require.Equal(t, &auth.App{ID: "1", Key: "k", ChannelPrefix: "shop:", SubscriptionCounts: true}, app)
}

func TestAnAppWithoutItsSecretAcceptsNothingButStillSigns(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	require.NoError(t, os.WriteFile(path, []byte("secret"), 0o600))
	app, file, err := auth.OpenApp(settings.PusherApp{ID: "1"}, path)
	require.NoError(t, err)
	signature := app.Sign(nil)
	require.NoError(t, os.Remove(path))
	for _, isAccepted := range []bool{true, false} {
		_, err := file.Check()
		require.Error(t, err)
		require.Equal(t, isAccepted, app.Verify(signature, nil))
		require.Equal(t, signature, app.Sign(nil))
	}
}
