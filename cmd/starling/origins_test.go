package main

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/manifest"
)

// The validators of manifests and gateways must agree, but neither package may import the other.
func TestGatewayAcceptsOriginsOfValidManifests(t *testing.T) {
	const host = `(\*\.)?([a-z0-9]([a-z0-9.-]{0,20}[a-z0-9])?|\[2001:db8::[0-9a-f]{1,4}\])`
	const app = `([a-gi-vx-z]|h[a-su-z]|w[a-rt-z])[a-z0-9+.-]{0,9}://(\*|[A-Za-z0-9._-]{0,9}(:[0-9]{1,5})?)`
	origins := rapid.StringMatching(`\*|null|https?://` + host + `(:[0-9]{1,5})?|` + app)
	rapid.Check(t, func(t *rapid.T) {
		origin := origins.Draw(t, "origin")
		require.NoError(t, manifest.Check(settings.Settings{
			Auth: settings.Auth{Type: settings.Anonymous, AllowedOrigins: []string{origin}},
		}))
		_, err := auth.NewOriginPolicy([]string{origin})
		require.NoError(t, err)
	})
}
