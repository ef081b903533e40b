package auth

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
)

func subjectOf(t testing.TB, claims map[string]any) *Subject {
	t.Helper()
	member, _ := claims["sub"].(string)
	s, err := NewSubject(member, claims)
	require.NoError(t, err)
	return s
}

func TestPatterns(t *testing.T) {
	who := subjectOf(t, map[string]any{
		"sub": "ann", "tenant": "acme", "n": json.Number("7"), "half": json.Number("0.5"), "on": true, "empty": "",
		"list": []any{"x"}, "custom:team": "red", "https://example.com/org": "acme", "o": map[string]any{"id": "org_1"},
		"e": json.Number("1e3"), "azAZ09": "x",
	})
	for _, tt := range []struct {
		pattern string
		yes, no []string
	}{
		{"lobby", []string{"lobby"}, []string{"lobby2", "Lobby", "", "obby"}},
		{"*", []string{"", "a", "a:b/c"}, nil},
		{"orders:*", []string{"orders:", "orders:1", "orders:1:2"}, []string{"order:1", "orders", "xorders:1"}},
		{"*-public", []string{"a-public", "-public"}, []string{"a-public-", "public"}},
		{"a*b*c", []string{"abc", "aXbYc", "abbcc", "abcbc"}, []string{"ab", "ac", "acb", "bc"}},
		{"a*bc*bcd", []string{"abcbcd", "abcXbcd"}, []string{"abcd", "abcbc"}},
		{"ab*b*c*d", []string{"abbcd"}, []string{"abcd", "abcbd"}},
		{"aba*aba", []string{"abaaba", "abaXaba"}, []string{"aba", "ababa"}},
		{"user:{sub}", []string{"user:ann"}, []string{"user:anna", "user:bob", "user:{sub}", "user:"}},
		{"user:{sub}:*", []string{"user:ann:inbox"}, []string{"user:anna:inbox", "user:ann"}},
		{"*:{sub}", []string{"dm:bob:ann", ":ann"}, []string{"ann", "dm:ann:bob"}},
		{"*:{sub}:*", []string{"dm:bob:ann:inbox"}, []string{"dm:bob:ann"}},
		{"*{sub}*", []string{"xannx", "aann"}, []string{"xbobx"}},
		{"{tenant}/{sub}", []string{"acme/ann"}, []string{"acme/", "/ann", "evil/ann"}},
		{"{tenant}\u00a0{azAZ09}", []string{"acme\u00a0x"}, []string{"acme\u00a0"}},
		{"n{n}", []string{"n7"}, []string{"n7.0", "n"}},
		{"x{half}", nil, []string{"x", "x0", "x0.5"}},
		{"e{e}", []string{"e1000"}, []string{"e1e3", "e"}},
		{"{custom:team}:*", []string{"red:1"}, []string{"blue:1", ":1"}},
		{"org:{https://example.com/org}", []string{"org:acme"}, []string{"org:"}},
		{"org:{/o/id}", []string{"org:org_1"}, []string{"org:"}},
		{"org:{/o/id/x}", nil, []string{"org:", "org:org_1"}},
		{"x{on}", []string{"xtrue"}, []string{"x", "x1"}},
		{"*{missing}*", nil, []string{"", "x"}},
		{"*{missing}", nil, []string{"", "x"}},
		{"x{empty}", nil, []string{"x", "x{empty}"}},
		{"x{missing}", nil, []string{"x", "x{missing}"}},
		{"x{list}", nil, []string{"x", "xx"}},
		{"*a*a*a*b", nil, []string{strings.Repeat("a", 10_000)}}, // backtracking would never end
		{"é*", []string{"éa"}, []string{"e"}},
	} {
		p, err := parsePattern(tt.pattern)
		require.NoError(t, err, tt.pattern)
		who := who.withClaims(p.appendClaims(nil))
		require.LessOrEqual(t, len(who.claims), len(p.appendClaims(nil)), "it keeps no other claims")
		for _, name := range tt.yes {
			require.True(t, p.matches(name, who), "%s %s", tt.pattern, name)
		}
		for _, name := range tt.no {
			require.False(t, p.matches(name, who), "%s %s", tt.pattern, name)
		}
	}
	// Member IDs are never interpreted as patterns.
	for _, member := range []string{"*", "{sub}", "a*", "."} {
		p, err := parsePattern("user:{sub}")
		require.NoError(t, err)
		who := anonymousSubject(member)
		require.True(t, p.matches("user:"+member, who))
		require.False(t, p.matches("user:ann", who))
	}
}

func TestAColonInAValueNeverOpensTheChannelsOfOthers(t *testing.T) {
	for pattern, isRefused := range map[string]bool{
		"ai:{sub}:*": true, "{sub}:chat:*": true, "dm:*:{sub}": true, "{org}:{sub}": true, "org:{org}:*": true,
		"user:{sub}": false, "user:{sub}:inbox": false, "{team}:{sub}": false, "ai:{sub}/*": false,
	} {
		rules, err := NewRules([]settings.ChannelRule{{Channels: []string{pattern}, Allow: []string{"join"}}})
		require.NoError(t, err)
		may := rules.For(subjectOf(t, map[string]any{"sub": "a:b", "org": "c:d", "team": "e"}))
		own := strings.NewReplacer("{sub}", "a:b", "{org}", "c:d", "{team}", "e", "*", "1").Replace(pattern)
		require.Equal(t, !isRefused, may.Allow(Join, own), pattern)
		require.Equal(t, isRefused, may.CheckColons(own) != nil, pattern)
		require.NoError(t, may.CheckColons("other"), pattern)
	}
}

func TestMatchChannels(t *testing.T) {
	matches := MatchChannels([]string{"a**", "user:{sub}", "room:*", "lobby"})
	for channel, want := range map[string]bool{"room:1": true, "lobby": true, "a": false, "user:": false, "": false} {
		require.Equal(t, want, matches(channel), channel)
	}
}

func TestInvalidPatterns(t *testing.T) {
	for pattern, says := range map[string]string{
		"": "must not be empty", "a**b": "two stars", "a*b*c*d*e*f": "got 5", "a{sub": "braces", "a{}": "braces",
		"a{b c}": "braces", "a}b": "braces", "{a{b}}": "braces", "a\x00": "control characters", "a\xff": "must be UTF-8",
		strings.Repeat("a", 201): "at most 200 characters", "{*}": "braces", "{a|b}": "braces",
		"a\x7f": "control characters", "a\u009f": "control characters",
	} {
		_, err := parsePattern(pattern)
		require.ErrorContains(t, err, says, "%q", pattern)
	}
}

// matchSlowly tries all possible matches of a pattern without claims.
func matchSlowly(pattern, name string) bool {
	if pattern == "" {
		return name == ""
	}
	if pattern[0] == '*' {
		for i := 0; i <= len(name); i++ {
			if matchSlowly(pattern[1:], name[i:]) {
				return true
			}
		}
		return false
	}
	return name != "" && name[0] == pattern[0] && matchSlowly(pattern[1:], name[1:])
}

func FuzzPattern(f *testing.F) {
	for _, seed := range []string{"orders:*", "user:{sub}", "a*b*c", "{a}{b}*", "*{sub}*x", "}", "{"} {
		f.Add(seed, "orders:1", "ann")
	}
	f.Fuzz(func(t *testing.T, pattern, name, member string) {
		p, err := parsePattern(pattern)
		if err != nil {
			return
		}
		got := p.matches(name, anonymousSubject(member))
		if !strings.Contains(pattern, "{") && len(name) < 200 {
			require.Equal(t, matchSlowly(pattern, name), got, "%q %q", pattern, name)
		}
	})
}

func TestPermissions(t *testing.T) {
	const some = `[
		{"channels": ["public-*"], "allow": ["join", "presence"]},
		{"channels": ["public-*"], "allow": ["publish"], "to": {"type": "Member"}},
		{"channels": ["user:{sub}"], "allow": ["join", "publish", "presence", "typing", "history"], "to": {"type": "Member"}},
		{"channels": ["staff", "staff:*"], "allow": ["join", "publish"],
			"to": {"type": "Claim", "claim": "roles", "values": ["admin", "1"]}},
		{"channels": ["team:{team}"], "allow": ["join"]},
		{"channels": ["deep"], "allow": ["join"], "to": {"type": "Claim", "claim": "/a/b~1c", "values": ["x"]}},
		{"channels": ["scoped"], "allow": ["join"], "to": {"type": "Claim", "claim": "scope", "values": ["chat"]}},
		{"channels": ["scoped"], "allow": ["join"], "to": {"type": "Claim", "claim": "scp", "values": ["chat"]}}
	]`
	ann := map[string]any{"sub": "ann"}
	with := func(name string, value any) map[string]any { return map[string]any{"sub": "ann", name: value} }
	for _, tt := range []struct {
		name, rules string
		claims      map[string]any // nil: anonymous
		channel     string
		want        Action
	}{
		{"no rules, anonymous", "", nil, "x", allActions},
		{"no rules, a token", "", ann, "x", allActions},
		{"editing is granted by name", "", with("channels", map[string]any{"x": []any{"edit"}}), "x", Edit},
		{"an empty list of rules", "[]", ann, "x", 0},
		{"a rule for everyone", some, nil, "public-1", Join | Presence},
		{"an additional rule for members", some, ann, "public-1", Join | Presence | Publish},
		{"no rule for the channel", some, ann, "private", 0},
		{"own channel", some, ann, "user:ann", allActions},
		{"another member's channel", some, ann, "user:bob", 0},
		{"an anonymous member ID isn't verified", some, nil, "user:ann", 0},
		{"a claim in the channel's name", some, with("team", "red"), "team:red", Join},
		{"another value of that claim", some, with("team", "blue"), "team:red", 0},
		{"a claim in the token's own list", "", map[string]any{"sub": "ann", "team": "red", "channels": []any{"t:{team}"}}, "t:red", allActions},
		{"a claim in a list", some, with("roles", []any{"user", "admin"}), "staff:1", Join | Publish},
		{"a word of a claim that is no scope", some, with("roles", "user admin"), "staff", 0},
		{"a claim as text", some, with("roles", "admin"), "staff", Join | Publish},
		{"a claim as a number", some, with("roles", json.Number("1")), "staff", Join | Publish},
		{"a claim with another value", some, with("roles", "administrator"), "staff", 0},
		{"a claim of another type", some, with("roles", map[string]any{"admin": true}), "staff", 0},
		{"a claim that is missing", some, ann, "staff", 0},
		{"a claim in another case", some, with("Roles", "admin"), "staff", 0},
		{"a nested claim", some, with("a", map[string]any{"b/c": []any{"x"}}), "deep", Join},
		{"a nested claim that is not there", some, with("a", "x"), "deep", 0},
		{"a scope among others", some, with("scope", "mail chat"), "scoped", Join},
		{"a scope that is part of a word", some, with("scope", "chatty"), "scoped", 0},
		{"a scope of Microsoft Entra", some, with("scp", "mail chat"), "scoped", Join},
		{"a scope of Okta", some, with("scp", []any{"mail", "chat"}), "scoped", Join},
		{"only a token's list", "", with("channels", []any{"room:*"}), "room:1", allActions},
		{"a channel that isn't in the token's list", "", with("channels", []any{"room:*"}), "x", 0},
		{"an empty list allows nothing", "", with("channels", []any{}), "room:1", 0},
		{
			"a token's actions", "", with("channels", map[string]any{"room:*": []any{"join"}, "*": []any{"presence"}}), "room:1",
			Join | Presence,
		},
		{
			"rules and the token together", some, with("channels", map[string]any{"public-1": []any{"typing", "history"}}), "public-1",
			allActions,
		},
		{
			"rules for channels that the token doesn't list", some, with("channels", []any{"room:1"}), "public-2",
			Join | Presence | Publish,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var rules *Rules
			if tt.rules != "" {
				rules = rulesOf(t, tt.rules)
			}
			who := anonymousSubject("ann")
			if tt.claims != nil {
				who = subjectOf(t, tt.claims)
			}
			may := rules.For(who)
			require.Equal(t, tt.claims != nil, may.IsVerified())
			for actions := Action(1); actions <= allActions|Edit; actions++ {
				require.Equal(t, actions&^tt.want == 0, may.Allow(actions, tt.channel), "%b", actions)
			}
		})
	}
	var zero Permissions
	require.True(t, zero.Allow(allActions, "x"))
	empty := (&Rules{}).For(nil)
	require.False(t, empty.Allow(Join, "x"))
}

func TestRulesWithholdHistoryFromOtherRoles(t *testing.T) {
	rules := rulesOf(t, `[{"channels": ["chat:open"], "allow": ["history"]}, {"allow": ["history"],
		"channels": ["chat:*", "{org}:{team}*:room", "own:{sub}"], "to": {"type": "Membership", "roles": ["member"]}}]`)
	for channel, want := range map[string]bool{
		"chat:1": true, "acme:sales:room": true, "own:ann": true, "own:ben": false, "chat:open": false, "other": false,
	} {
		require.Equal(t, want, rules.Withholds(History, "ann", "invited", channel), channel)
		require.False(t, rules.Withholds(History, "ann", "member", channel), channel)
	}
}

// rulesOf converts rules from JSON.
func rulesOf(t testing.TB, text string) *Rules {
	t.Helper()
	var list []settings.ChannelRule
	require.NoError(t, json.Unmarshal([]byte(text), &list))
	rules, err := NewRules(list)
	require.NoError(t, err)
	return rules
}

func TestInvalidRules(t *testing.T) {
	good := settings.ChannelRule{Channels: []string{"a"}, Allow: []string{"join"}}
	_, err := NewRules([]settings.ChannelRule{good, {Channels: []string{"a", "b**"}, Allow: []string{"join"}}})
	require.ErrorContains(t, err, "rules[1].channels[1]: pattern must not have two stars")
	_, err = NewRules([]settings.ChannelRule{{Channels: []string{"a"}, Allow: []string{"join", "write"}}})
	require.ErrorContains(t, err, `rules[0].allow[1]: must be "join", "publish", "stop", "presence", "typing", "history", "delete" or "edit", got "write"`)
}

func TestInvalidChannelsClaims(t *testing.T) {
	for _, claim := range []string{
		`"room"`, `7`, `[7]`, `["secret**"]`, `{"room":"join"}`, `{"room":["write"]}`, `{"":["join"]}`,
		`{"room":[7]}`,
	} {
		_, err := newJWT(t, false).Renew(context.Background(),
			hs(hs256Header, `{"sub":"ada","exp":1800000060,"channels":`+claim+`}`))
		refusal := refused(t, err)
		require.Equal(t, http.StatusUnauthorized, refusal.Status)
		require.Contains(t, refusal.Message, "channels claim: ")
		require.NotContains(t, refusal.Message, "secret")
	}
}

func TestAMistakeInAChannelsObjectRefusesTheToken(t *testing.T) {
	for _, entry := range []string{
		`{}`, `{"allow": ["join"]}`, `{"name": "a", "alow": ["join"]}`, `{"name": "a", "pattern": "*"}`, `{"name": ""}`,
		`{"name": 1}`, `{"name": "a", "allow": null}`, `{"name": "a", "allow": ["read"]}`, `{"pattern": "{"}`,
		`{"name": "hunter2\n"}`,
	} {
		var claims map[string]any
		require.NoError(t, json.Unmarshal([]byte(`{"channels": [`+entry+`]}`), &claims))
		_, err := NewSubject("ann", claims)
		require.Error(t, err, entry)
		require.NotContains(t, err.Error(), "hunter2")
	}
}

func TestAllowDoesNotAllocate(t *testing.T) {
	may := manyRules(t)
	require.Zero(t, testing.AllocsPerRun(100, func() { _ = may.Allow(Publish, "user:ann") }))
}

func manyRules(t testing.TB) Permissions {
	t.Helper()
	var list []string
	for i := range 10 {
		list = append(list, fmt.Sprintf(`{"channels":["room%d:*","x%d:{tenant}:*"],"allow":["join","publish"]}`, i, i))
	}
	list = append(list, `{"channels":["user:{sub}"],"allow":["publish"]}`)
	return rulesOf(t, "["+strings.Join(list, ",")+"]").For(subjectOf(t, map[string]any{"sub": "ann", "tenant": "acme"}))
}

// Clients without the signature of an app's backend need a rule or a grant for its private
// channels.
func TestSignedChannels(t *testing.T) {
	apps := []*App{{ChannelPrefix: "shop:"}}
	everything, err := NewRules([]settings.ChannelRule{
		{Channels: []string{"*", "shop:p*"}, Allow: []string{"join"}},
		{Channels: []string{"shop:private-{sub}", "shop:presence-*"}, Allow: []string{"join"}},
	})
	require.NoError(t, err)
	granted, err := NewSubject("ann", map[string]any{"channels": []any{"*", "shop:private-granted"}})
	require.NoError(t, err)
	for name, tt := range map[string]struct {
		rules *Rules
		who   *Subject
		want  []string
	}{
		"no rules": {nil, anonymousSubject("ann"), []string{"orders", "shop:orders", "private-a"}},
		"rules": {everything, anonymousSubject("ann"), []string{
			"orders", "shop:orders", "private-a", "shop:private-ann", "shop:presence-a",
		}},
		"grants": {nil, granted, []string{"orders", "shop:orders", "private-a", "shop:private-granted"}},
	} {
		may := tt.rules.WithApps(apps).For(tt.who)
		var got []string
		for _, channel := range []string{
			"orders", "shop:orders", "private-a", "shop:private-a", "shop:private-ann", "shop:presence-a",
			"shop:private-granted", "shop:#server-to-user-ann",
		} {
			if may.Allow(Join, channel) {
				got = append(got, channel)
			}
		}
		require.Equal(t, tt.want, got, name)
	}
	require.Nil(t, (*Rules)(nil).WithApps(nil))
}
