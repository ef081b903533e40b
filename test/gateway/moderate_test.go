package gateway_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// tokens returns an edit that makes gateways accept tokens, and a function that signs their claims.
func tokens(t *testing.T) (edit func(*gateway.Config), sign func(claims jwt.MapClaims) string) {
	t.Helper()
	secret := []byte(strings.Repeat("0123456789abcdef", 4))
	path := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(path, secret, 0o600))
	return func(c *gateway.Config) { useKeys(c, path) }, func(claims jwt.MapClaims) string {
		claims["exp"] = time.Now().Add(time.Hour).Unix()
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(secret)
		require.NoError(t, err)
		return token
	}
}

// After a renewal, a member can do only what new tokens allow, on all gateways.
func TestRenewalMutes(t *testing.T) {
	t.Parallel()
	edit, sign := tokens(t)
	gws := serveCluster(t, 2, func(c *gateway.Config, _ *gateway.Options) { edit(c); withoutRules(c) })
	a, b := gws[0], gws[1]
	now := func() int64 { return time.Now().Unix() }
	old := sign(jwt.MapClaims{"sub": "ann", "iat": now(), "channels": []string{"*"}})
	phone, laptop := a.dialRaw("", bearer(old)), b.dialRaw("", bearer(old))
	phone.expect("welcome")
	laptop.expect("welcome")
	laptop.join("r")

	require.JSONEq(t, `{"connections":2}`, string(a.api("POST", "/v1/members/ann/renew", "").Body))
	muted := sign(jwt.MapClaims{"sub": "ann", "iat": now(), "channels": map[string]any{"r": []any{"join", "presence"}}})
	for _, p := range []*peer{phone, laptop} {
		require.InDelta(t, 10_000, p.expect(protocol.TypeRenew).get(t, "withinMs"), 0)
	}
	publish := func() { laptop.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m"}}`) }
	publish()
	require.Contains(t, laptop.expectError(protocol.CodeUnavailable), "must be renewed")
	laptop.say(`{"type":"auth","id":1,"payload":{"token":%q}}`, old)
	require.Contains(t, laptop.expectError(protocol.CodeForbidden), "issued before")
	publish()
	laptop.expectError(protocol.CodeUnavailable)
	laptop.say(`{"type":"auth","id":1,"payload":{"token":%q}}`, muted)
	laptop.expect("reply")
	publish()
	require.Contains(t, laptop.expectError(protocol.CodeForbidden), "permission denied")

	for _, s := range []*server{a, b} {
		require.Equal(t, http.StatusUnauthorized, s.refused("", bearer(old)).StatusCode)
		require.Equal(t, http.StatusUnauthorized, s.refused("", bearer(sign(jwt.MapClaims{"sub": "ann", "channels": []string{}}))).StatusCode)
		s.dialRaw("", bearer(muted)).expect("welcome")
		s.dialRaw("", bearer(sign(jwt.MapClaims{"sub": "bob", "channels": []string{}}))).expect("welcome")
	}
}

// A removed member receives nothing, and others see it leave.
func TestRemoveFromAChannel(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, nil)
	a, b := gws[0], gws[1]
	ann, phone, laptop := a.member("ann"), a.member("bob"), b.member("bob")
	ann.join("r")
	stream := b.follow("member=bob&channel=r&presence=none", nil)
	stream.expect(protocol.StreamJoined)
	ann.expect("presence:join")
	eventually(t, func() bool { // the reply to a join can precede its member's presence on other gateways
		return strings.Contains(string(b.api("GET", "/v1/channels/r/members", "").Body), "ann")
	}, "both gateways know both members")
	for _, p := range []*peer{phone, laptop} {
		p.join("r")
		p.join("q")
	}
	require.JSONEq(t, `{"removed":3}`, string(a.api("POST", "/v1/channels/r/members/bob/remove", "").Body))
	for _, f := range []frame{phone.expect("error"), laptop.expect("error"), stream.expect("error")} {
		require.Equal(t, []any{"forbidden", "r", "auth"}, []any{f.get(t, "code"), f.get(t, "channel"), f.get(t, "request")})
	}
	require.Equal(t, "bob", ann.expect("presence:leave").get(t, "memberId"))
	phone.say(`{"type":"publish","id":1,"payload":{"channel":"r","type":"m"}}`)
	phone.expectError(protocol.CodeNotJoined)
	phone.say(`{"type":"publish","payload":{"channel":"q","type":"m"}}`)
	laptop.expect("m")
	require.JSONEq(t, `{"removed":0}`, string(b.api("POST", "/v1/channels/r/members/bob/remove", "").Body))
	phone.join("r")

	answer := a.api("POST", "/v1/members/bob/renew", "")
	require.Equal(t, http.StatusBadRequest, answer.Status)
}
