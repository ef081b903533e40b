package auth

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha1"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
)

// Keys and tokens have the form that each provider documents. Their JWK Sets are not all valid, and
// most of them also have keys that gateways can't use.
func TestIdentityProviders(t *testing.T) {
	k := newTestKeys(t)
	certificate := certificateDER(t, k.rsa)
	thumbprint := sha1.Sum(certificate)
	x5c, x5t := []string{base64.StdEncoding.EncodeToString(certificate)}, url64(thumbprint[:])
	hexThumbprint := url64([]byte(hex.EncodeToString(thumbprint[:])))
	p384, err := ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	require.NoError(t, err)
	type fields = map[string]any
	key := func(more fields) json.RawMessage { return json.RawMessage(jwk(t, k.rsa.Public(), more)) }
	other := func(more fields) json.RawMessage {
		return json.RawMessage(jwk(t, otherTestKeys(t).rsa.Public(), more))
	}
	set := func(keys ...json.RawMessage) any { return fields{"keys": keys} }

	for _, tt := range []struct {
		name                    string
		response                any
		kid                     string
		claims                  fields
		issuer, audience        string
		claim, value            string // a rule's audience
		channel, allowedChannel string // a rule's channel, and one that it allows
	}{
		{
			name: "Auth0",
			response: set(
				key(fields{"alg": "RS256", "use": "sig", "kid": "NjVBRjY5", "x5c": x5c, "x5t": hexThumbprint}),
				other(fields{"alg": "RS256", "use": "sig", "kid": "next", "x5c": []string{"invalid"}, "x5t": 5}),
			),
			kid: "NjVBRjY5",
			claims: fields{
				"iss": "https://example.eu.auth0.com/", "sub": "auth0|64c1", "azp": "client",
				"aud":   []string{"https://api.example.com", "https://example.eu.auth0.com/userinfo"},
				"scope": "openid profile read:chat", "permissions": []string{"read:chat"}, "https://example.com/team": "red",
			},
			issuer: "https://example.eu.auth0.com", audience: "https://api.example.com",
			claim: "permissions", value: "read:chat", channel: "{https://example.com/team}:*", allowedChannel: "red:1",
		},
		{
			name: "Microsoft Entra",
			response: set(
				other(fields{"use": "sig", "kid": "old", "x5t": "old", "x5c": x5c}),
				key(fields{
					"use": "sig", "kid": x5t, "x5t": x5t, "x5c": x5c, "cloud_instance_name": "microsoftonline.com",
					"issuer": "https://login.microsoftonline.com/{tenantid}/v2.0",
				}),
			),
			kid: x5t,
			claims: fields{
				"iss": "https://login.microsoftonline.com/7f0c/v2.0", "sub": "AAAAAAAAAAAAAAAAAAAAAIkzqFVrSaSaFHy782bbtaQ",
				"aud": "6e74172b", "scp": "Files.Read Chat.Write", "roles": []string{"Staff"}, "tid": "7f0c", "ver": "2.0",
			},
			issuer: "https://login.microsoftonline.com/7f0c/v2.0", audience: "6e74172b",
			claim: "scp", value: "Chat.Write", channel: "{tid}:*", allowedChannel: "7f0c:1",
		},
		{
			name: "Keycloak",
			response: set(
				other(fields{"alg": "RSA-OAEP", "use": "enc", "kid": "encryption", "x5c": x5c, "x5t": x5t, "x5t#S256": "x"}),
				json.RawMessage(jwk(t, p384.Public(), fields{"alg": "ES384", "use": "sig", "kid": "secp256k1"})),
				json.RawMessage(`{"kid":"448","kty":"OKP","alg":"EdDSA","use":"sig","crv":"Ed448","x":"AAAA"}`),
				json.RawMessage(`{"kid":"later","kty":"AKP","alg":"ML-DSA-65","use":"sig","pub":"AAAA"}`),
				other(fields{"alg": "PS256", "use": "sig", "kid": "PS256"}),
				key(fields{"alg": "RS256", "use": "sig", "kid": "signatures", "x5c": x5c, "x5t": x5t, "x5t#S256": "x"}),
			),
			kid: "signatures",
			claims: fields{
				"iss": "https://id.example.com/realms/main", "sub": "f1b2", "typ": "Bearer", "azp": "web", "aud": "account",
				"realm_access": fields{"roles": []string{"offline_access", "staff"}}, "scope": "openid email",
			},
			issuer: "https://id.example.com/realms/main", audience: "account",
			claim: "/realm_access/roles", value: "staff", channel: "staff", allowedChannel: "staff",
		},
		{
			name: "Okta", response: set(key(fields{"alg": "RS256", "use": "sig", "kid": "U5R8"})), kid: "U5R8",
			claims: fields{
				"iss": "https://example.okta.com/oauth2/default", "sub": "ann@example.com", "aud": "api://default",
				"scp": []string{"openid", "chat"}, "uid": "00u1", "ver": 1,
			},
			issuer: "https://example.okta.com/oauth2/default", audience: "api://default",
			claim: "scp", value: "chat", channel: "{uid}", allowedChannel: "00u1",
		},
		{
			name: "Amazon Cognito, access token",
			response: set(
				other(fields{"alg": "RS256", "use": "sig", "kid": "id+token="}), key(fields{"alg": "RS256", "use": "sig", "kid": "a/b="}),
			),
			kid: "a/b=",
			claims: fields{
				"iss": "https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_A", "sub": "248289dc", "token_use": "access",
				"client_id": "7m1234", "scope": "openid", "cognito:groups": []string{"staff"},
			},
			issuer: "https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_A", audience: "7m1234",
			claim: "cognito:groups", value: "staff", channel: "staff", allowedChannel: "staff",
		},
		{
			name:     "Amazon Cognito, ID token",
			response: set(key(fields{"alg": "RS256", "use": "sig", "kid": "id"})), kid: "id",
			claims: fields{
				"iss": "https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_A", "sub": "248289dc", "token_use": "id",
				"aud": "7m1234", "custom:tenant": "acme", "email_verified": true,
			},
			issuer: "https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_A", audience: "7m1234",
			claim: "email_verified", value: "true", channel: "{custom:tenant}:*", allowedChannel: "acme:1",
		},
		{
			name: "Firebase", response: set(key(fields{"alg": "RS256", "use": "sig", "kid": "9a1c"})), kid: "9a1c",
			claims: fields{
				"iss": "https://securetoken.google.com/project", "sub": "uid1", "user_id": "uid1", "aud": "project",
				"firebase": fields{"sign_in_provider": "password", "tenant": "acme"}, "staff": true,
			},
			issuer: "https://securetoken.google.com/project", audience: "project",
			claim: "staff", value: "true", channel: "{/firebase/tenant}:*", allowedChannel: "acme:1",
		},
		{
			name: "Firebase with certificates",
			response: fields{
				"9a1c": pemOf("CERTIFICATE", certificate), "other": pemOf("CERTIFICATE", certificateDER(t, otherTestKeys(t).rsa)),
				"odd": "no certificate",
			},
			kid: "9a1c",
			claims: fields{
				"iss": "https://securetoken.google.com/project", "sub": "uid1", "aud": "project",
				"firebase": fields{"sign_in_provider": "anonymous"},
			},
			issuer: "https://securetoken.google.com/project", audience: "project",
			claim: "/firebase/sign_in_provider", value: "anonymous", channel: "guests", allowedChannel: "guests",
		},
		{
			name: "Clerk", response: set(key(fields{"alg": "RS256", "use": "sig", "kid": "ins_2"})), kid: "ins_2",
			claims: fields{
				"iss": "https://clerk.example.com", "sub": "user_2", "azp": "https://app.example.com", "fva": []int{7, -1},
				"sid": "sess_2", "sts": "active", "v": 2, "o": fields{"id": "org_2", "rol": "admin", "slg": "acme"},
			},
			issuer: "https://clerk.example.com",
			claim:  "/o/rol", value: "admin", channel: "{/o/id}:*", allowedChannel: "org_2:1",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			body, err := json.Marshal(tt.response)
			require.NoError(t, err)
			options := JWTOptions{
				Keys: fetchedOnce(t, KeyStoreOptions{JWKSURL: newKeyServer(t, string(body)).URL}), Issuer: tt.issuer,
				Now: func() time.Time { return testNow },
			}
			if tt.audience != "" {
				options.Audiences = []string{tt.audience}
			}
			verifier, err := NewJWT(options)
			require.NoError(t, err)
			tt.claims["exp"], tt.claims["iat"] = testNow.Unix()+60, testNow.Unix()-1
			token := jwt.NewWithClaims(jwt.SigningMethodRS256, jwt.MapClaims(tt.claims))
			token.Header["kid"] = tt.kid
			text, err := token.SignedString(k.rsa)
			require.NoError(t, err)

			id, err := verifier.Renew(context.Background(), text)
			require.NoError(t, err)
			require.Equal(t, tt.claims["sub"], id.MemberID)
			rules, err := NewRules([]settings.ChannelRule{{
				Channels: []string{tt.channel}, Allow: []string{"join"},
				To: &settings.RuleAudience{Type: settings.AudienceClaim, Claim: tt.claim, Values: []string{tt.value}},
			}})
			require.NoError(t, err)
			may := rules.For(id.Subject)
			require.True(t, may.Allow(Join, tt.allowedChannel))
			require.False(t, may.Allow(Join, "elsewhere"))
		})
	}
}

func TestCertificatesHaveTheirKeyID(t *testing.T) {
	text, err := json.Marshal(map[string]string{"9a1c": pemOf("CERTIFICATE", certificateDER(t, newTestKeys(t).rsa))})
	require.NoError(t, err)
	keys, err := parseRemoteKeys(text)
	require.NoError(t, err)
	require.True(t, keys.has("9a1c"), "other tokens must not use it")
}

func TestUnusableResponses(t *testing.T) {
	for body, says := range map[string]string{
		`<html>`:      "not a JWK Set",
		`[]`:          "not a JWK Set",
		`{}`:          "it is empty",
		`{"keys":[]}`: "it is empty",
		`{"issuer":"https://id.example","jwks_uri":"https://id.example/keys"}`:   `use its jwks_uri, "https://id.example/keys"`,
		`{"keys":[{"kty":"EC","crv":"secp256k1"}]}`:                              `got "EC secp256k1"`,
		`{"keys":[{"kty":"RSA","alg":"RSA-OAEP"}]}`:                              `got "RSA-OAEP"`,
		`{"keys":[{"kty":"RSA","use":"enc"}]}`:                                   "use must be sig",
		`{"keys":[{"kty":"oct","alg":"HS256","k":"` + url64(testSecret) + `"}]}`: "secrets must not be public",
	} {
		_, err := parseRemoteKeys([]byte(body))
		require.ErrorContains(t, err, says, body)
	}
}
