package gateway_test

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
)

func TestRulesAreEnforced(t *testing.T) {
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, `auth.rules=[{"channels": ["public-*"], "allow": ["join", "presence", "publish"]},
			{"channels": ["user:{sub}"], "allow": ["join", "presence", "publish", "typing"]},
			{"channels": ["quiet"], "allow": ["join"]}]`)
	})
	p := s.member("ann")
	p.join("public-1")
	p.join("user:ann")
	for _, tc := range []struct{ request, channel string }{
		{`{"type":"join","payload":{"channel":"user:bob"}}`, "user:bob"},
		{`{"type":"join","payload":{"channel":"quiet"}}`, "quiet"},
		{`{"type":"join","payload":{"channel":"quiet","presence":"count"}}`, "quiet"},
		{`{"type":"typing","payload":{"channel":"public-1","typing":true}}`, "public-1"},
		{`{"type":"presence","id":1,"payload":{"channel":"user:bob"}}`, "user:bob"},
		{`{"type":"publish","payload":{"channel":"user:bob","type":"m"}}`, "user:bob"},
		{`{"type":"history","id":1,"payload":{"channel":"public-1"}}`, "public-1"},
	} {
		p.say("%s", tc.request)
		f := p.expect("error")
		require.Equal(t, "forbidden", f.get(t, "code"), tc.request)
		require.Equal(t, tc.channel, f.get(t, "channel"))
	}
	p.say(`{"type":"join","id":2,"payload":{"channel":"quiet","presence":"none"}}`)
	p.expect("reply")
	p.say(`{"type":"publish","id":3,"payload":{"channel":"public-1","type":"m"}}`)
	p.expect("reply")
	p.say(`{"type":"publish","payload":{"channel":"quiet","type":"m"}}`)
	p.expectError(protocol.CodeForbidden)
	s.metric(`starling_errors_total{code="forbidden"} 8`)
}

// People name their rooms, and a backend puts these names into their tokens.
func TestANameInATokenOpensOnlyThatChannel(t *testing.T) {
	s, _ := jwtServer(t, withoutRules)
	names := []string{"chat:*", "chat:**", "chat:{sub}", "chat:fun :-}", `chat:\*`}
	channels := []any{
		"lobby:*",
		map[string]any{"name": "quiet:*", "allow": []string{"join", "presence"}},
		map[string]any{"pattern": "news:*", "allow": []string{"join", "presence"}},
	}
	for _, name := range names {
		channels = append(channels, map[string]any{"name": name})
	}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": "ann", "exp": time.Now().Add(time.Hour).Unix(), "channels": channels,
	}).SignedString([]byte(strings.Repeat("0123456789abcdef", 4)))
	require.NoError(t, err)
	p := s.dialRaw("", bearer(token))
	p.expect("welcome")
	for _, name := range append(names, "lobby:1", "quiet:*", "news:1") {
		p.join(name)
	}
	for _, name := range []string{"chat:board", "chat:ann", `chat:\x`, "quiet:1"} {
		p.say(`{"type":"join","payload":{"channel":%q}}`, name)
		p.expectError(protocol.CodeForbidden)
	}
	for _, name := range []string{"quiet:*", "news:1"} {
		p.say(`{"type":"publish","payload":{"channel":%q,"type":"m"}}`, name)
		p.expectError(protocol.CodeForbidden)
	}
	p.say(`{"type":"publish","id":1,"payload":{"channel":"chat:*","type":"m"}}`)
	p.expect("reply")
}

func withoutRules(c *gateway.Config) { c.Auth.Rules = nil }

func TestWithoutRulesATokenNeedsChannels(t *testing.T) {
	book := &logBook{t: t}
	edit, sign := tokens(t)
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		edit(c)
		withoutRules(c)
		o.Logger = slog.New(slog.NewJSONHandler(book, nil))
	})
	for _, member := range []string{"ann", "ben", "cem"} {
		token := sign(jwt.MapClaims{"sub": member, "channel": []string{"a"}})
		require.Equal(t, http.StatusUnauthorized, s.refused("", bearer(token)).StatusCode)
	}
	require.Len(t, book.lines("token without channels refused"), 1)
	// The operator holds a rollout for this.
	require.Contains(t, s.awaitDependency("auth.jwt", true).Error, "add auth.rules to the manifest")

	p := s.dialRaw("", bearer(sign(jwt.MapClaims{"sub": "ann", "channels": []string{"a"}})))
	p.expect("welcome")
	p.join("a")
}

func TestAnIDWithAColonGetsNoAIChat(t *testing.T) {
	edit, sign := tokens(t)
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		edit(c)
		configure(c, `auth.rules=[{channels: ["ai:{sub}:*"], allow: [join, presence]}]`, `history.rules=[{channels: ["ai:*"]}]`,
			"auth.apiKeysSecretRef="+secretWith(t, c, shopKey))
	})
	const want = `{sub} must not contain`
	p := s.dialRaw("", bearer(sign(jwt.MapClaims{"sub": "a:b"})))
	p.expect("welcome")
	p.say(`{"type":"join","payload":{"channel":"ai:a:b:1"}}`)
	require.Contains(t, p.expectError(protocol.CodeForbidden), want)

	open := func(member string) answer {
		return s.retried("POST", "/v1/channels/ai:"+member+":1/open", `{"type":"turn","from":"`+member+`"}`)
	}
	require.Contains(t, open("a:b").problem(http.StatusBadRequest, "bad_request").Detail, want)
	open("a.b").ok(new(any))
}

// A new token immediately revokes permissions that it lacks.
func TestRenewalRevokesPermissions(t *testing.T) {
	var secret string
	s, _ := jwtServer(t, func(c *gateway.Config) { withoutRules(c); c.Capacity.ChannelsPerConnection = new(3) })
	secret = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
	sign := func(channels any) string {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
			"sub": "ann", "exp": time.Now().Add(time.Hour).Unix(), "channels": channels,
		}).SignedString([]byte(secret))
		require.NoError(t, err)
		return token
	}
	p := s.dialRaw("", bearer(sign([]string{"a", "b", "c"})))
	p.expect("welcome")
	for _, channel := range []string{"a", "b", "c"} {
		p.join(channel)
	}
	p.say(`{"type":"join","payload":{"channel":"d"}}`)
	p.expectError(protocol.CodeForbidden)
	p.say(`{"type":"auth","id":1,"payload":{"token":%q}}`, sign(map[string]any{
		"a": []string{"join", "presence"}, "b": []string{"join"}, "d": []string{"join", "presence"},
	}))
	p.followsRoles = true
	require.JSONEq(t, `{"channel":"a","allow":["join","presence"]}`, string(p.expect(protocol.TypeAllowed).Payload))
	p.followsRoles = false
	lost := map[any]string{}
	for range 2 {
		f := p.expect("error")
		lost[f.get(t, "channel")] = f.get(t, "request").(string) + ": " + f.get(t, "message").(string)
	}
	p.expect("reply")
	require.Contains(t, lost["b"], "presence: no longer allowed to see who is in the channel")
	require.Contains(t, lost["c"], "auth: permission denied")
	require.Zero(t, s.Hub().ConnectionCount("c"))
	require.Equal(t, 1, s.Hub().ConnectionCount("b"))
	p.join("d") // in the place of c
}

func TestBadRulesNameTheirPath(t *testing.T) {
	c := valid()
	c.Auth.Rules = []settings.ChannelRule{{Channels: []string{"a", "b{"}, Allow: []string{"join"}}}
	require.ErrorContains(t, c.Validate(), `spec.auth.rules[0].channels[1]: invalid value "b{": channels are patterns`)
}
