package auth

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"unique"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/reload"
)

// Prefixes of Pusher channels. Private and presence channels require a signature from the app's
// backend. A user's channel is for events to that user.
const (
	PrivatePrefix  = "private-"
	PresencePrefix = "presence-"
	UserPrefix     = "#server-to-user-"
)

// An App is a Pusher app. Formatting it doesn't reveal its secret.
type App struct {
	ID, Key, ChannelPrefix string
	SubscriptionCounts     bool

	// These are functions, so that formatting an App can't reveal them. signing is never empty.
	accepted, signing func() [][]byte
}

// NewApp returns an app. secrets returns the current result of [ParseAppSecrets].
func NewApp(app settings.PusherApp, secrets func() [][]byte) *App {
	return &App{
		ID: app.ID, Key: app.Key, ChannelPrefix: app.ChannelPrefix, SubscriptionCounts: app.SubscriptionCounts,
		accepted: secrets, signing: secrets,
	}
}

// OpenApp returns an app whose secrets are in a file, which the caller must keep up to date. If
// they are taken out, it accepts no signature, but still signs its webhooks.
func OpenApp(app settings.PusherApp, path string) (*App, *reload.Files[[][]byte], error) {
	within := func(secrets [][]byte, text []byte) [][]byte {
		return slices.DeleteFunc(slices.Clone(secrets), func(secret []byte) bool { return !bytes.Contains(text, secret) })
	}
	file, err := reload.OpenKeys("the secret of Pusher app "+app.ID, path, ParseAppSecrets, within)
	if err != nil {
		return nil, nil, err
	}
	opened := NewApp(app, file.Value)
	opened.signing = file.LastValid
	return opened, file, nil
}

// ParseAppSecrets returns the secrets in an app's file, which has one per line.
func ParseAppSecrets(text []byte) ([][]byte, error) {
	var secrets [][]byte
	for line := range bytes.Lines(reload.Text(text)) {
		if line = bytes.TrimSpace(line); len(line) > 0 {
			secrets = append(secrets, line)
		}
	}
	if len(secrets) == 0 {
		return nil, errors.New("must not be empty")
	}
	return secrets, nil
}

// Sign returns the signature of a text with the first secret: its HMAC-SHA256 in hexadecimal.
func (a *App) Sign(text []byte) string { return hex.EncodeToString(sign(a.signing()[0], text)) }

// Verify reports whether a signature belongs to a text and one of the secrets.
func (a *App) Verify(signature string, text []byte) bool {
	_, ok := a.SignerOf(signature, text)
	return ok
}

// A Signer stands for one of an app's secrets. It is comparable, and formatting doesn't reveal it.
type Signer struct{ secret unique.Handle[string] }

// SignerOf is like [App.Verify], and also says which secret has made the signature.
func (a *App) SignerOf(signature string, text []byte) (_ Signer, ok bool) {
	given, err := hex.DecodeString(signature)
	for _, secret := range a.accepted() {
		if err == nil && hmac.Equal(given, sign(secret, text)) {
			return Signer{unique.Make(string(secret))}, true
		}
	}
	return Signer{}, false
}

// HasLost reports whether a signer's secret was taken out.
func (a *App) HasLost(s Signer) bool {
	return !slices.ContainsFunc(a.accepted(), func(secret []byte) bool { return string(secret) == s.secret.Value() })
}

func sign(secret, text []byte) []byte {
	mac := hmac.New(sha256.New, secret)
	mac.Write(text)
	return mac.Sum(nil)
}
