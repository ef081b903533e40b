package manifest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/gateway/auth"
)

// warningsOf returns the warnings and the refusal for a cluster with tokens and a database, after
// some changes.
func warningsOf(t *testing.T, changes string) []string {
	t.Helper()
	spec, err := yaml.YAMLToJSON([]byte(`
auth: {type: JWT, jwt: {keys: [{name: a, secretRef: {name: a, key: a}}]}}
storage: {postgres: {urlSecretRef: {name: a, key: b}}}`))
	require.NoError(t, err)
	cluster, err := ParseSpec(spec, strings.Split(changes, " & ")...)
	require.NoError(t, err, changes)
	if err := CheckAccess(cluster.Settings); err != nil {
		return append(cluster.Warnings(), "refused: "+err.Error())
	}
	return cluster.Warnings()
}

const (
	rooms     = `{channels: ["chat:*"], allow: [join, publish, history], to: {type: Membership}}`
	writers   = `{channels: ["chat:*"], allow: [publish, typing], to: {type: Membership, roles: [member, moderator]}}`
	withRooms = "auth.rules=[" + rooms + "] & "
	anonymous = "auth.type=Anonymous & auth.jwt= & "
	app       = "pusher.apps=[{id: a, key: a, secretRef: {name: a, key: c}}] & "
	shop      = `pusher.apps=[{id: a, key: a, secretRef: {name: a, key: c}, channelPrefix: "shop:"}] & `
	endpoint  = "checks={url: 'https://app', secretRef: {name: a, key: d}} & "
	firebase  = "auth.jwt={jwksURL: 'https://www.googleapis.com/service_accounts/v1/jwk/securetoken@system'}"
)

func TestAMistakeInAPatternCausesOneWarningInEveryField(t *testing.T) {
	for text, want := range map[string]string{
		"“chat:*”": "quotes", "‘chat:*’": "quotes", "„chat:*“": "quotes", "«chat:*»": "quotes", `“chat:*"`: "quotes",
		`'"chat:*"'`: "quotes", `"chat:* "`: "space", "\"chat:\u200b*\"": "U+200B", "\"chat:*\u00a0\"": "U+00A0",
		"\"ch\u00adat:*\"": "U+00AD", "\"\u200echat:*\"": "U+200E", `"chat:.*"`: "wildcard", `"^chat:*"`: "wildcard",
		`"chat:%"`: "wildcard", `"chat.>"`: "wildcard", `"chat:<id>"`: "wildcard", `"chat：*"`: "wildcard",
		`"chat:*, dm:*"`: "one pattern", `"chat:*,dm:*"`: "one pattern", `"chat:"`: "add *",
	} {
		for field, change := range map[string]string{
			"auth.rules[0].channels[0]":    "auth.rules=[{channels: [?], allow: [join]}]",
			"history.rules[0].channels[0]": withRooms + "history.rules=[{channels: [?], keep: 1d}]",
			"checks.messages[0]":           endpoint + "checks.messages=[?]",
			"checks.data[0]":               endpoint + "checks.data=[?]",
			"webhooks[0].channels[0]":      app + withRooms + "webhooks=[{url: 'https://a', app: a, events: [member_added], channels: [?]}]",
		} {
			warnings := warningsOf(t, strings.Replace(change, "?", text, 1))
			require.Len(t, warnings, 1, "%s in %s", text, field)
			require.Contains(t, warnings[0], "spec."+field)
			require.Contains(t, warnings[0], want)
		}
	}
}

func TestLostProtectionCausesAWarning(t *testing.T) {
	for want, list := range map[string][]string{
		"lower case": {`auth.rules=[{channels: ["user:{Sub}"], allow: [join]}]`},
		"wildcard":   {`auth.rules=[{channels: ["user:${sub}"], allow: [join]}]`},
		"U+200B":     {"auth.rules=[{channels: [a], allow: [join], to: {type: Claim, claim: role, values: [\"a\u200b\"]}}]"},
		`matches no channel of spec.auth.rules[0].channels[0] ("chat:*")`: {
			withRooms + `history.rules=[{channels: ["chta:*"], keep: 1d}]`, withRooms + `history.rules=[{channels: [chat]}]`,
			withRooms + endpoint + `checks.messages=["Chat:*"]`, withRooms + endpoint + `checks.data=["chat-*"]`,
			"auth.rules=[" + rooms + `, {channels: ["*"], allow: [edit], to: {type: Claim, claim: a, values: [b]}}] & ` +
				`history.rules=[{channels: ["chats:*"]}]`,
		},
		"matches no channel of spec.history": {endpoint + `checks.messages=["rooms:*"] & history.rules=[{channels: ["room:*"]}]`},
		"move its rule before history.rules[0]": {
			`history.rules=[{channels: ["*"]}, {channels: ["chat:*"], keep: 1d}]`,
			`history.rules=[{channels: ["chat:*"], keep: 365d}, {channels: ["chat:*:secret"], keep: 1h}]`,
			`history.rules=[{channels: ["chat:*"]}, {channels: ["chat:*"], keep: 1d}]`,
		},
		"auth.rules[0] opens them": {
			app + `auth.rules=[{channels: ["*"], allow: [join, history], to: {type: Everyone}}, ` + rooms + "]",
			`auth.rules=[{channels: ["chat:*"], allow: [join, publish, history], to: {type: Member}}, ` + rooms + "]",
			`auth.rules=[{channels: ["*"], allow: [join]}, {channels: ["user:{sub}"], allow: [join]}]`,
			`auth.rules=[{channels: ["*"], allow: [join]}, {channels: [staff], allow: [join], to: {type: Claim, claim: a, values: [b]}}]`,
			app + `auth.rules=[{channels: ["room*"], allow: [join]}, {channels: ["room-1"], allow: [join], to: {type: Member}}]`,
		},
		"reserves publish for some roles, but auth.rules[0] gives it": {
			"auth.rules=[" + rooms + ", " + writers + "]",
			`auth.rules=[{channels: ["*"], allow: [publish, typing], to: {type: Membership}}, ` + writers + "]",
			`auth.rules=[{channels: ["chat:*"], allow: [publish]}, ` + writers + "]",
			`auth.rules=[{channels: [a], allow: [publish], to: {type: Membership}}, {channels: [a], allow: [join], to: {type: Membership}},
				{channels: [a], allow: [join, publish], to: {type: Membership, roles: [member]}}]`,
			`auth.rules=[{channels: [a], allow: [join, publish], to: {type: Membership}},
				{channels: [a], allow: [publish, history], to: {type: Membership, roles: [member, moderator]}}]`,
		},
		"reserves delete": {
			`auth.rules=[{channels: [a], allow: [edit], to: {type: Membership}}, {channels: [a], allow: [delete], to: {type: Membership, roles: [b]}}]`,
		},
		"refused: spec.pusher.apps": {app + "demo=false"},
		"anybody can publish":       {anonymous + app + "demo=false"},
		"also lets Pusher's clients join": {
			app + `auth.rules=[{channels: ["room-*"], allow: [join, publish]}]`, app + `auth.rules=[{channels: ["*"], allow: [join]}]`,
			shop + `auth.rules=[{channels: ["shop:*"], allow: [join, publish]}]`,
		},
		"need":           {anonymous + `auth.rules=[{channels: [a], allow: [join], to: {type: Member}}]`, anonymous + `auth.rules=[{channels: ["{org}"], allow: [join]}]`},
		"checks nothing": {endpoint + "demo=false"},
		"refused: spec.auth.jwt: would accept tokens of any app": {
			firebase, "auth.jwt={jwksURL: 'https://www.googleapis.com/oauth2/v3/certs', issuer: 'https://accounts.google.com'}",
		},
	} {
		for _, changes := range list {
			warnings := warningsOf(t, changes)
			require.Len(t, warnings, 1, changes)
			require.Contains(t, warnings[0], want, changes)
		}
	}
}

func TestCorrectManifestsCauseNoWarning(t *testing.T) {
	for _, changes := range []string{
		`auth.rules=[{channels: ["l’équipe:*", "Team *", "chat.*", "dm:*,{sub}", "dm:*|*", "#*", "$*", "100%", "雑談:*"], allow: [join]}]`,
		"history.rules=[{channels: [\"👩\u200d💻:*\", \"می\u200cشود\"]}]",
		// Tokens and backends use channels that no rule has.
		withRooms + `history.rules=[{channels: ["cart:*", "orders:*"]}]`,
		withRooms + `history.rules=[{channels: ["chat:*", "chats:*"]}]`,
		`auth.rules=[{channels: ["team-a:*", room1], allow: [join]}] & history.rules=[{channels: ["team-b:*", room2]}]`,
		`auth.rules=[{channels: ["{org}:*"], allow: [join]}] & history.rules=[{channels: ["acme:*"]}]`,
		`history.rules=[{channels: ["chat:*"], keep: 1d}, {channels: ["*"]}]`,
		`history.rules=[{channels: ["chat:*", "chat:lobby"]}, {channels: ["chat:*", "dm:*"]}]`,
		// A lobby, rooms that all may read, and moderators.
		`auth.rules=[{channels: ["chat:lobby"], allow: [join, publish, history]}, ` + rooms + "]",
		`auth.rules=[{channels: ["chat:*"], allow: [join, history]}, ` + rooms + "]",
		`auth.rules=[{channels: ["*"], allow: [join]}, {channels: ["chat:*"], allow: [publish], to: {type: Membership}}]`,
		`auth.rules=[{channels: ["*"], allow: [join]}, {channels: [news], allow: [join, publish], to: {type: Claim, claim: a, values: [b]}}]`,
		`auth.rules=[{channels: ["user:*"], allow: [join]}, {channels: ["user:{sub}"], allow: [join, publish]}]`,
		anonymous + `auth.rules=[{channels: ["user:{sub}"], allow: [join]}]`,
		"auth.rules=[" + rooms + `, {channels: ["chat:*"], allow: [join, publish, delete], to: {type: Membership, roles: [moderator]}}]`,
		"auth.rules=[" + rooms + `, {channels: ["chat:*"], allow: [publish], to: {type: Claim, claim: a, values: [b]}}]`,
		`auth.rules=[{channels: ["chat:lobby"], allow: [publish], to: {type: Membership}}, ` + writers + "]",
		`auth.rules=[{channels: [a], allow: [publish]}, {channels: [a], allow: [publish, typing], to: {type: Claim, claim: a, values: [b]}}]`,
		"auth.rules=[" + rooms + `, {channels: ["chat:*"], allow: [publish, typing], to: {type: Membership, roles: [agent]}}]`,
		// Pusher's clients can't ask for names with a colon, and private channels need a signature.
		app + `auth.rules=[{channels: ["chat:*", "private-*", "user-{sub}"], allow: [join, publish]}]`,
		app + `auth.rules=[{channels: ["public-*"], allow: [join, history]}, ` + rooms + "]",
		app + `auth.rules=[{channels: ["room-*"], allow: [join, publish], to: {type: Everyone}}]`,
		app + `auth.rules=[{channels: ["*"], allow: [join], to: {type: Member}}, {channels: ["private-*"], allow: [join], to: {type: Membership}}]`,
		app + "auth.rules=[]", shop + "demo=false", shop + `auth.rules=[{channels: ["room-*"], allow: [join, publish]}]`,
		endpoint + `auth.rules=[{channels: [a], allow: [join], to: {type: Backend}}]`,
		firebase + " & auth.jwt.audiences=[app]", firebase + " & auth.jwt.issuer=https://securetoken.google.com/app",
		"auth.jwt={jwksURL: 'https://app.example.com/keys'}",
	} {
		require.Empty(t, warningsOf(t, changes), changes)
	}
}

// The comparisons of patterns agree with what gateways match, and no pattern breaks a review.
func FuzzPatterns(f *testing.F) {
	f.Add("chat:*", "chat:*:x", "chat:1:x")
	f.Add("a*a", "a", "a")
	f.Add("*b*", "a*c", "abc")
	f.Fuzz(func(t *testing.T, a, b, channel string) {
		inA, inB := auth.MatchChannels([]string{a})(channel), auth.MatchChannels([]string{b})(channel)
		require.True(t, covers(a, a))
		if inA && inB {
			require.True(t, overlap(a, b))
		}
		if inB && covers(a, b) && auth.MatchChannels([]string{a})(a) { // a is valid
			require.True(t, inA)
		}
		_, _ = patternMistake(a), isMisspelling(a, b)
	})
}
