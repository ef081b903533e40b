package auth

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
)

// signedBy returns a token with valid claims.
func signedBy(t testing.TB, method jwt.SigningMethod, key any, header map[string]any) string {
	t.Helper()
	token := jwt.NewWithClaims(method, jwt.MapClaims{"sub": "ada", "exp": 1800000060})
	maps.Copy(token.Header, header)
	text, err := token.SignedString(key)
	require.NoError(t, err)
	return text
}

// verifier returns a JWT with one key per algorithm.
func verifier(t testing.TB, k testKeys, edit func(*JWTOptions)) *JWT {
	t.Helper()
	var set keySet
	for _, file := range []struct{ content, algorithm string }{
		{string(testSecret), ""},
		{strings.Repeat("3", 48), hs384},
		{strings.Repeat("5", 64), hs512},
		{pemOf("PUBLIC KEY", der(t, k.rsa.Public())), ""},
		{pemOf("PUBLIC KEY", der(t, k.ecdsa.Public())), ""},
		{jwk(t, k.ed.Public(), map[string]any{"kid": "ed"}), ""},
	} {
		keys, err := parseKeys([]byte(file.content), file.algorithm)
		require.NoError(t, err)
		set = append(set, keys...)
	}
	opts := JWTOptions{Keys: set, Now: func() time.Time { return testNow }}
	if edit != nil {
		edit(&opts)
	}
	a, err := NewJWT(opts)
	require.NoError(t, err)
	return a
}

func TestAlgorithms(t *testing.T) {
	k := newTestKeys(t)
	a := verifier(t, k, nil)
	for name, token := range map[string]string{
		"HS256":              signedBy(t, jwt.SigningMethodHS256, testSecret, nil),
		"HS384":              signedBy(t, jwt.SigningMethodHS384, []byte(strings.Repeat("3", 48)), nil),
		"HS512":              signedBy(t, jwt.SigningMethodHS512, []byte(strings.Repeat("5", 64)), nil),
		"RS256":              signedBy(t, jwt.SigningMethodRS256, k.rsa, nil),
		"ES256":              signedBy(t, jwt.SigningMethodES256, k.ecdsa, nil),
		"EdDSA":              signedBy(t, jwt.SigningMethodEdDSA, k.ed, nil),
		"EdDSA with its kid": signedBy(t, jwt.SigningMethodEdDSA, k.ed, map[string]any{"kid": "ed"}),
		"an unknown kid":     signedBy(t, jwt.SigningMethodRS256, k.rsa, map[string]any{"kid": "other"}),
	} {
		id, err := a.Renew(context.Background(), token)
		require.NoError(t, err, name)
		require.Equal(t, "ada", id.MemberID)
	}
}

func TestTheUsualAlgorithmsOfProvidersWork(t *testing.T) {
	signers := map[string]crypto.Signer{}
	for _, name := range rsaAlgorithms() {
		signers[name] = newTestKeys(t).rsa
	}
	for name, curve := range map[string]elliptic.Curve{es384: elliptic.P384(), es512: elliptic.P521()} {
		key, err := ecdsa.GenerateKey(curve, rand.Reader)
		require.NoError(t, err)
		signers[name] = key
	}
	for name, signer := range signers {
		fetched, err := parseRemoteKeys([]byte(`{"keys":[` + jwk(t, signer.Public(), map[string]any{"alg": name}) + "]}"))
		require.NoError(t, err, name)
		file, err := parseKeys([]byte(pemOf("PUBLIC KEY", der(t, signer.Public()))), name)
		require.NoError(t, err, name)
		for _, keys := range []keySet{fetched, file} {
			a := verifier(t, newTestKeys(t), func(o *JWTOptions) { o.Keys = keys })
			for other, signer := range signers {
				_, err := a.Renew(t.Context(), signedBy(t, jwt.GetSigningMethod(other), signer, nil))
				require.Equal(t, other == name, err == nil, "%s with a key for %s: %v", other, name, err)
			}
		}
	}
}

// Known ways to make a verifier accept a token that its issuer didn't sign.
func TestAttacks(t *testing.T) {
	k, other := newTestKeys(t), otherTestKeys(t)
	a := verifier(t, k, nil)
	es256 := signedBy(t, jwt.SigningMethodES256, k.ecdsa, nil)
	rs256 := signedBy(t, jwt.SigningMethodRS256, k.rsa, nil)
	// relabeled returns a token with another header.
	relabeled := func(token, header string) string { return b64(header) + token[strings.IndexByte(token, '.'):] }
	attacks := map[string]string{
		"none with the old signature":     relabeled(rs256, `{"alg":"none"}`),
		"the library's own none":          signedBy(t, jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, nil),
		"RSA signature taken for ES256":   relabeled(rs256, `{"alg":"ES256"}`),
		"ES256 signature taken for EdDSA": relabeled(es256, `{"alg":"EdDSA"}`),
		"PS256 with the RSA key":          signedBy(t, jwt.SigningMethodPS256, k.rsa, nil),
		"RS512 with the RSA key":          signedBy(t, jwt.SigningMethodRS512, k.rsa, nil),
		"HS384 with the secret of HS256":  signedBy(t, jwt.SigningMethodHS384, testSecret, nil),
		"HS256 with the secret of HS512":  signedBy(t, jwt.SigningMethodHS256, []byte(strings.Repeat("5", 64)), nil),
		"another RSA key":                 signedBy(t, jwt.SigningMethodRS256, other.rsa, nil),
		"another P-256 key":               signedBy(t, jwt.SigningMethodES256, other.ecdsa, nil),
		"another Ed25519 key":             signedBy(t, jwt.SigningMethodEdDSA, other.ed, map[string]any{"kid": "ed"}),
		"its own key in the header": signedBy(t, jwt.SigningMethodES256, other.ecdsa,
			map[string]any{"jwk": json.RawMessage(jwk(t, other.ecdsa.Public(), nil))}),
		"its own certificate": signedBy(t, jwt.SigningMethodRS256, other.rsa,
			map[string]any{"x5c": []string{base64.StdEncoding.EncodeToString(certificateDER(t, other.rsa))}}),
		"payload not encoded": signedBy(t, jwt.SigningMethodEdDSA, k.ed,
			map[string]any{"crit": []string{"b64"}, "b64": false}),
		"an encrypted token": b64(`{"alg":"RSA-OAEP","enc":"A256GCM"}`) + ".a.b.c.d",
		"alg twice":          hs(`{"alg":"none","alg":"RS256"}`, goodClaims),
	}
	// Key confusion: public keys used as shared secrets.
	rsaPEM := pemOf("PUBLIC KEY", der(t, k.rsa.Public()))
	for name, secret := range map[string]string{
		"PEM": rsaPEM, "PEM without the last line end": strings.TrimSpace(rsaPEM), "DER": string(der(t, k.rsa.Public())),
		"P-256 DER": string(der(t, k.ecdsa.Public())), "Ed25519 bytes": string(k.ed[32:]), "empty": "",
	} {
		attacks["confusion HS256 "+name] = forge(sha256.New, []byte(secret), hs256Header, goodClaims)
		attacks["confusion RS256 "+name] = forge(sha256.New, []byte(secret), `{"alg":"RS256"}`, goodClaims)
	}
	for name, token := range attacks {
		t.Run(name, func(t *testing.T) {
			id, err := a.Renew(context.Background(), token)
			require.Zero(t, id)
			requireNothingOf(t, token, refused(t, err))
		})
	}
}

// RFC 7519 allows verifiers to use the last of duplicate claims, but checks and uses must agree on
// it.
func TestLastDuplicateClaimCounts(t *testing.T) {
	id, err := newJWT(t, false).Renew(context.Background(),
		hs(hs256Header, `{"sub":"eve","exp":1,"sub":"ada","exp":1800000060}`))
	require.NoError(t, err)
	require.Equal(t, "ada", id.MemberID)
	require.Equal(t, int64(1800000065), id.Expires.Unix())
	for _, claims := range []string{
		`{"sub":"ada","exp":1800000060,"exp":1}`, `{"sub":"ada","exp":1800000060,"nbf":1,"nbf":1800000060}`,
		`{"sub":"ada","exp":1800000060,"sub":""}`, `{"sub":"ada","exp":1800000060,"exp":null}`,
	} {
		_, err := newJWT(t, false).Renew(context.Background(), hs(hs256Header, claims))
		refused(t, err)
	}
}

func TestIssuerAndAudience(t *testing.T) {
	key, err := newSecretKey(hs256, testSecret)
	require.NoError(t, err)
	a, err := NewJWT(JWTOptions{
		Keys: keySet{key}, Issuer: "https://id.example", Audiences: []string{"chat", "chat-beta"},
		Now: func() time.Time { return testNow },
	})
	require.NoError(t, err)
	const wrongIssuer, wrongAudience = `iss must be "https://id.example"`, `aud must be or include one of ["chat" "chat-beta"]`
	for claims, says := range map[string]string{
		`"iss":"https://id.example","aud":"chat"`:                    "",
		`"iss":"https://id.example","aud":["shop","chat-beta"]`:      "",
		`"iss":"https://id.example/","aud":"chat"`:                   "",
		`"iss":"https://id.example","client_id":"chat"`:              "",
		`"iss":"https://id.example","aud":"shop","client_id":"chat"`: wrongAudience,
		`"iss":"https://id.example","aud":"","client_id":"chat"`:     wrongAudience,
		`"iss":"https://id.example//","aud":"chat"`:                  wrongIssuer,
		`"iss":"https://evil.example","aud":"chat"`:                  wrongIssuer,
		`"aud":"chat"`:                                              wrongIssuer,
		`"iss":"https://id.example"`:                                wrongAudience,
		`"iss":"https://id.example","aud":"shop"`:                   wrongAudience,
		`"iss":"https://id.example","aud":[]`:                       wrongAudience,
		`"iss":"https://id.example","aud":""`:                       wrongAudience,
		`"iss":"https://id.example","aud":["cha","t"]`:              wrongAudience,
		`"iss":["https://id.example"],"aud":"chat"`:                 wrongIssuer,
		`"iss":"https://id.example","aud":{"chat":true}`:            wrongAudience,
		`"ISS":"https://id.example","iss":"x","aud":"chat"`:         wrongIssuer,
		`"iss":"https://id.example","AUD":"chat","aud":"elsewhere"`: wrongAudience,
	} {
		_, err := a.Renew(context.Background(), hs(hs256Header, `{"sub":"ada","exp":1800000060,`+claims+`}`))
		if says == "" {
			require.NoError(t, err, claims)
			continue
		}
		require.Contains(t, refused(t, err).Message, says, claims)
	}
}
