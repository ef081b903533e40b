package manifest

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/api/settings"
)

// CheckAccess returns an error for settings that ask for tokens, but let strangers in. Unlike
// [Warnings], nobody can mean these, so gateways refuse to start.
func CheckAccess(s settings.Settings) error {
	if s.Auth.JWT == nil {
		return nil
	}
	hasNoPrefix := func(app settings.PusherApp) bool { return app.ChannelPrefix == "" }
	if s.Auth.Rules == nil && slices.ContainsFunc(s.Pusher.Apps, hasNoPrefix) {
		return errors.New("spec.pusher.apps: would let Pusher's clients join all channels without a token: " +
			"add auth.rules, or give the app a channelPrefix")
	}
	return checkSharedKeys(s.Auth.JWT)
}

// checkSharedKeys finds keys with which a provider signs the tokens of all its customers.
func checkSharedKeys(jwt *settings.Tokens) error {
	keys, err := url.Parse(jwt.JWKSURL)
	if err != nil {
		return fmt.Errorf("spec.auth.jwt.jwksURL: %w", err)
	}
	host := strings.ToLower(keys.Hostname())
	isShared := slices.Contains([]string{
		"www.googleapis.com", "login.microsoftonline.com", "login.windows.net", "appleid.apple.com",
	}, host)
	// These issuers name a project or a tenant.
	hasOwnIssuer := strings.HasPrefix(jwt.Issuer, "https://securetoken.google.com/") ||
		strings.HasPrefix(host, "login.") && jwt.Issuer != ""
	if isShared && !hasOwnIssuer && len(jwt.Audiences) == 0 {
		return fmt.Errorf("spec.auth.jwt: would accept tokens of any app, because %s signs for all its customers "+
			"with the same keys: set issuer and audiences", host)
	}
	return nil
}
