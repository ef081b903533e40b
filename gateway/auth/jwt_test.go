package auth

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
)

var testSecret = []byte("0123456789abcdef0123456789abcdef")

// testNow is the verifier's clock.
var testNow = time.Unix(1_800_000_000, 0)

// allKeys ignores key IDs.
type allKeys []tokenKey

func (k allKeys) find(context.Context, string) ([]tokenKey, error) { return k, nil }

func newJWT(t testing.TB, inQuery bool) *JWT {
	t.Helper()
	key, err := newSecretKey(hs256, testSecret)
	require.NoError(t, err)
	a, err := NewJWT(JWTOptions{
		Keys: allKeys{key}, Leeway: 5 * time.Second, TokenInQuery: inQuery, Now: func() time.Time { return testNow },
	})
	require.NoError(t, err)
	return a
}

func b64(s string) string { return base64.RawURLEncoding.EncodeToString([]byte(s)) }

// forge signs any header and claims.
func forge(newHash func() hash.Hash, secret []byte, header, claims string) string {
	signed := b64(header) + "." + b64(claims)
	mac := hmac.New(newHash, secret)
	mac.Write([]byte(signed))
	return signed + "." + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

const (
	hs256Header = `{"alg":"HS256","typ":"JWT"}`
	goodClaims  = `{"sub":"ada","exp":1800000060}`
)

func hs(header, claims string) string { return forge(sha256.New, testSecret, header, claims) }

func refused(t testing.TB, err error) *Error {
	t.Helper()
	var refusal *Error
	require.ErrorAs(t, err, &refusal)
	return refusal
}

func TestValidTokens(t *testing.T) {
	const leeway = 5 * time.Second
	for _, tt := range []struct {
		name, header, claims string
		member               string
		expires              time.Time
	}{
		{"plain", hs256Header, goodClaims, "ada", time.Unix(1800000060, 0).Add(leeway)},
		{"with a kid", `{"alg":"HS256","kid":"k1"}`, goodClaims, "ada", time.Unix(1800000060, 0).Add(leeway)},
		{
			"expired within the leeway", hs256Header, `{"sub":"ada","exp":1799999996}`, "ada",
			time.Unix(1799999996, 0).Add(leeway),
		},
		{
			"fraction of a second is ignored", hs256Header, `{"sub":"ada","exp":1800000060.5}`, "ada",
			time.Unix(1800000060, 0).Add(leeway),
		},
		{
			"with other claims", hs256Header, `{"sub":"ada","exp":1800000060,"nbf":1800000000,"iat":1800000004,"iss":"x"}`, "ada",
			time.Unix(1800000060, 0).Add(leeway),
		},
		{
			"claims are case-sensitive", hs256Header, `{"SUB":"eve","Sub":"eve","EXP":1,"sub":"ada","exp":1800000060}`, "ada",
			time.Unix(1800000060, 0).Add(leeway),
		},
		{"a number", hs256Header, `{"sub":42,"exp":1800000060}`, "42", time.Unix(1800000060, 0).Add(leeway)},
		{
			"a large number", hs256Header, `{"sub":9223372036854775809,"exp":1800000060}`, "9223372036854775809",
			time.Unix(1800000060, 0).Add(leeway),
		},
		{"any UTF-8", hs256Header, `{"sub":"Zoë 🦜","exp":1800000060}`, "Zoë 🦜", time.Unix(1800000060, 0).Add(leeway)},
	} {
		t.Run(tt.name, func(t *testing.T) {
			id, err := newJWT(t, false).Renew(context.Background(), hs(tt.header, tt.claims))
			require.NoError(t, err)
			require.Equal(t, tt.member, id.MemberID)
			require.WithinDuration(t, tt.expires, id.Expires, time.Millisecond)
		})
	}
}

// The watch passes identities on unchanged, and both use the system's clock by default.
func TestIdentityOfAToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, err := NewJWT(JWTOptions{Keys: keySet{{algorithm: hs256, material: testSecret}}, Leeway: time.Second})
		require.NoError(t, err)
		w, now := NewWatch(a, nil), time.Now().Unix()
		r := httptest.NewRequest(http.MethodGet, "/ws", http.NoBody)
		_, err = w.Authenticate(r)
		require.Equal(t, `Bearer realm="starling"`, refused(t, err).Challenge)

		token := hs(hs256Header, fmt.Sprintf(`{"sub":"ada","iat":%d,"exp":%d,"channels":["u:{sub}"]}`, now-5, now+60))
		r.Header.Set("Authorization", "Bearer "+token)
		id, err := w.Authenticate(r)
		require.NoError(t, err)
		require.Equal(t, Identity{
			MemberID: "ada", Subject: id.Subject, Method: "HS256", Issued: time.Unix(now-5, 0), Expires: time.Unix(now+61, 0),
		}, id)
		may := (*Rules)(nil).For(id.Subject)
		require.Equal(t, []bool{true, false}, []bool{may.Allow(Join, "u:ada"), may.Allow(Join, "u:eve")})
		renewed, err := w.Renew(t.Context(), token)
		require.NoError(t, err)
		require.Equal(t, id, renewed)
	})
}

func TestIssuersMayEndWithASlash(t *testing.T) {
	issuers := []string{"https://id.example", "https://id.example/"}
	for _, configured := range issuers {
		a := &JWT{issuer: configured}
		for _, iss := range issuers {
			require.NoError(t, a.checkIssuer(map[string]any{"iss": iss}))
			require.Error(t, a.checkIssuer(map[string]any{"iss": iss + "other"}))
		}
	}
}

func TestInfoClaim(t *testing.T) {
	for claims, want := range map[string]string{
		goodClaims: "",
		`{"sub":"ada","exp":1800000060,"Info":{}}`:                            "",
		`{"sub":"ada","exp":1800000060,"info":{}}`:                            `{}`,
		`{"sub":"ada","exp":1800000060,"info":{ "n": [1, 2.5], "b": "<é>" }}`: `{"b":"<é>","n":[1,2.5]}`,
		`{"sub":"ada","exp":1800000060,"info":{"id":9007199254740993}}`:       `{"id":9007199254740993}`,
	} {
		id, err := newJWT(t, false).Renew(context.Background(), hs(hs256Header, claims))
		require.NoError(t, err)
		require.Equal(t, want, id.Info)
	}
}

func TestInfoThatDoesNotFitIsLeftOutAndLogged(t *testing.T) {
	var log strings.Builder
	a := verifier(t, newTestKeys(t), func(o *JWTOptions) { o.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	fitting := `{"a":"` + strings.Repeat("x", 1010) + `","b":1}`
	for _, test := range [][2]string{
		{`{"name":"Ada","avatar":"` + strings.Repeat("x", 1100) + `"}`, `{"name":"Ada"}`},
		{fitting, fitting},
		{strings.Replace(fitting, "x", "xx", 1), `{"b":1}`},
		{strings.Replace(fitting, "{", `{"c":"`+strings.Repeat("x", 1011)+`",`, 1), fitting},
		{"[]", ""},
	} {
		id, err := a.Renew(t.Context(), hs(hs256Header, `{"sub":"ada","exp":1800000060,"info":`+test[0]+"}"))
		require.NoError(t, err)
		require.Equal(t, test[1], id.Info)
	}
	require.Equal(t, 1, strings.Count(log.String(), "\n"))
	require.Contains(t, log.String(), "fields=[avatar]")
}

func TestANullClaimIsAbsent(t *testing.T) {
	token := hs(`{"alg":"HS256","kid":null}`,
		`{"sub":"ada","exp":1800000060,"nbf":null,"iat":null,"iss":null,"aud":null,"info":null,"channels":null}`)
	id, err := newJWT(t, false).Renew(t.Context(), token)
	require.NoError(t, err)
	require.Empty(t, id.Info)
	require.Zero(t, id.Issued)
	_, err = verifier(t, newTestKeys(t), func(o *JWTOptions) { o.RequireChannels = true }).Renew(t.Context(), token)
	require.ErrorContains(t, err, "token has no channels")
}

func TestWithInfo(t *testing.T) {
	for _, tt := range []struct{ data, info, want string }{
		{"", "", ""},
		{"null", "", ""},
		{"[1]", "", "[1]"},
		{"", `{"name":"Ada"}`, `{"name":"Ada"}`},
		{"null", `{"name":"Ada"}`, `{"name":"Ada"}`},
		{`{"status":"<away>","name":"Eve"}`, `{"name":"Ada"}`, `{"name":"Ada","status":"<away>"}`},
		{`{"n\u0061me":"Eve","name":"Eve","Name":1}`, `{"name":"Ada"}`, `{"Name":1,"name":"Ada"}`},
	} {
		got, err := WithInfo(tt.data, tt.info)
		require.NoError(t, err)
		require.Equal(t, tt.want, got)
		again, err := WithInfo(got, tt.info)
		require.NoError(t, err)
		require.Equal(t, got, again, "applying the info again changes nothing")
	}
	for data, says := range map[string]string{
		"[1]": "data must be an object", `{"x":"` + strings.Repeat("x", 1010) + `"}`: "over the limit of 1024",
	} {
		_, err := WithInfo(data, `{"name":"Ada"}`)
		require.ErrorContains(t, err, says)
	}
	_, err := WithInfo("{}", "[]")
	require.ErrorContains(t, err, "info must be an object")
}

// Known attacks and mistakes of issuers.
func TestInvalidTokens(t *testing.T) {
	k := newTestKeys(t)
	public := []byte(pemOf("PUBLIC KEY", der(t, k.rsa.Public())))
	rs256 := signedBy(t, jwt.SigningMethodRS256, k.rsa, nil)
	good := hs(hs256Header, goodClaims)
	parts := strings.Split(good, ".")
	last := good[len(good)-1]

	const (
		noSignature = "is not signed with any of this gateway's keys"
		noTime      = "in seconds"
		noMember    = "sub must be a member ID"
		noExp       = "must have exp"
		notJWT      = "must be a JWT"
	)
	for name, tt := range map[string]struct{ token, says string }{
		"empty":                            {"", notJWT},
		"no JWT":                           {"hello", notJWT},
		"two parts":                        {parts[0] + "." + parts[1], notJWT},
		"four parts":                       {good + ".", notJWT},
		"encrypted":                        {good + "..", notJWT},
		"alg none with signature":          {b64(`{"alg":"none"}`) + "." + parts[1] + "." + parts[2], noSignature},
		"alg empty":                        {hs(`{"alg":""}`, goodClaims), noSignature},
		"alg missing":                      {hs(`{"typ":"JWT"}`, goodClaims), noSignature},
		"alg a number":                     {hs(`{"alg":256}`, goodClaims), noSignature},
		"RS256":                            {rs256, noSignature},
		"RS256 claimed over an HMAC":       {hs(`{"alg":"RS256"}`, goodClaims), noSignature},
		"HMAC with a public key as secret": {forge(sha256.New, public, hs256Header, goodClaims), noSignature},
		"HS512 with the right key":         {forge(sha512.New, testSecret, `{"alg":"HS512"}`, goodClaims), noSignature},
		"wrong key": {
			forge(sha256.New, []byte(strings.Repeat("x", 32)), hs256Header, goodClaims), noSignature,
		},
		"kid not a string": {hs(`{"alg":"HS256","kid":["k1"]}`, goodClaims), "kid must be a string"},

		"critical extension":          {hs(`{"alg":"HS256","crit":["b64"],"b64":false}`, goodClaims), "crit header"},
		"signature missing":           {parts[0] + "." + parts[1] + ".", noSignature},
		"signature's unused bits set": {good[:len(good)-1] + string(unusedBitSet(last)), notJWT},
		"signature padded":            {good + "=", notJWT},
		"trailing newline":            {good + "\n", notJWT},
		"newline in the signature":    {good[:len(good)-5] + "\r\n" + good[len(good)-5:], notJWT},
		"standard base64 alphabet":    {parts[0] + "." + parts[1] + "." + strings.Repeat("+/", 21) + "A", notJWT},
		"claims of another token": {
			parts[0] + "." + b64(`{"sub":"eve","exp":1800000060}`) + "." + parts[2], noSignature,
		},
		"header not JSON":       {hs(`alg=HS256`, goodClaims), notJWT},
		"header null":           {hs(`null`, goodClaims), noSignature},
		"claims not JSON":       {hs(hs256Header, `sub=ada`), notJWT},
		"claims null":           {hs(hs256Header, `null`), noExp},
		"claims not an object":  {hs(hs256Header, `[]`), notJWT},
		"no exp":                {hs(hs256Header, `{"sub":"ada"}`), noExp},
		"exp in other case":     {hs(hs256Header, `{"sub":"ada","Exp":1800000060}`), noExp},
		"exp null":              {hs(hs256Header, `{"sub":"ada","exp":null}`), noExp},
		"exp a string":          {hs(hs256Header, `{"sub":"ada","exp":"1800000060"}`), noTime},
		"exp zero":              {hs(hs256Header, `{"sub":"ada","exp":0}`), "has expired"},
		"exp negative":          {hs(hs256Header, `{"sub":"ada","exp":-1}`), "has expired"},
		"exp in milliseconds":   {hs(hs256Header, `{"sub":"ada","exp":1800000060000}`), noTime},
		"exp far in the future": {hs(hs256Header, `{"sub":"ada","exp":1e300}`), ""},
		"expired":               {hs(hs256Header, `{"sub":"ada","exp":1799999995}`), "has expired"},
		"not valid yet": {
			hs(hs256Header, `{"sub":"ada","exp":1800000060,"nbf":1800000006}`), "not valid yet",
		},
		"nbf a string": {hs(hs256Header, `{"sub":"ada","exp":1800000060,"nbf":"now"}`), noTime},
		"issued in the future": {
			hs(hs256Header, `{"sub":"ada","exp":1800000060,"iat":1800000006}`), "issued in the future",
		},
		"no sub":                       {hs(hs256Header, `{"exp":1800000060}`), noMember},
		"sub in other case":            {hs(hs256Header, `{"SUB":"ada","exp":1800000060}`), noMember},
		"sub empty":                    {hs(hs256Header, `{"sub":"","exp":1800000060}`), noMember},
		"sub a fraction":               {hs(hs256Header, `{"sub":7.5,"exp":1800000060}`), noMember},
		"sub an inexact number":        {hs(hs256Header, `{"sub":9007199254740993.0,"exp":1800000060}`), noMember},
		"sub a boolean":                {hs(hs256Header, `{"sub":true,"exp":1800000060}`), noMember},
		"sub with a control character": {hs(hs256Header, `{"sub":"secret\u0000name","exp":1800000060}`), noMember},
		"sub too long": {
			hs(hs256Header, `{"sub":"`+strings.Repeat("x", 201)+`","exp":1800000060}`), noMember,
		},
		"too long": {
			hs(hs256Header, `{"sub":"ada","exp":1800000060,"x":"`+strings.Repeat("x", 8<<10)+`"}`), "over the limit of 8192",
		},
		"info not an object": {
			hs(hs256Header, `{"sub":"ada","exp":1800000060,"info":"Ada"}`), "info claim must be an object",
		},
		"deeply nested": {
			hs(hs256Header, `{"x":`+strings.Repeat("[", 5000)+strings.Repeat("]", 5000)+`}`), "over the limit of 8192",
		},
	} {
		t.Run(name, func(t *testing.T) {
			id, err := newJWT(t, false).Renew(context.Background(), tt.token)
			require.Zero(t, id)
			refusal := refused(t, err)
			require.Equal(t, http.StatusUnauthorized, refusal.Status)
			require.Equal(t, "forbidden", refusal.Code)
			require.Contains(t, refusal.Message, tt.says)
			require.Equal(t, `Bearer realm="starling", error="invalid_token"`, refusal.Challenge)
			requireNothingOf(t, tt.token, refusal)
		})
	}
}

// unusedBitSet changes the unused bits of the last base64 character, which lenient decoders ignore.
func unusedBitSet(c byte) byte {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	return alphabet[strings.IndexByte(alphabet, c)|1]
}

// requireNothingOf fails if an error contains a significant part of the token, encoded or decoded.
func requireNothingOf(t testing.TB, token string, refusal *Error) {
	t.Helper()
	text := refusal.Message + refusal.Challenge
	for part := range strings.SplitSeq(token, ".") {
		if len(part) > 6 {
			require.NotContains(t, text, part)
		}
		decoded, err := base64.RawURLEncoding.DecodeString(part)
		var claims map[string]any
		if err != nil || json.Unmarshal(decoded, &claims) != nil {
			continue
		}
		if sub, ok := claims["sub"].(string); ok && sub != "" {
			require.NotContains(t, text, strings.Trim(sub, "\x00"))
			require.NotContains(t, text, "secret")
		}
	}
}

func TestTokenSources(t *testing.T) {
	good, bad := hs(hs256Header, goodClaims), "x.y.z"
	type request struct {
		auth, protocols []string
		query           string
		inQuery         bool
	}
	for _, tt := range []struct {
		name   string
		in     request
		status int // 0 if valid
		says   string
	}{
		{"bearer", request{auth: []string{"Bearer " + good}}, 0, ""},
		{"bearer in other letters and spaces", request{auth: []string{"bEARER   " + good + " "}}, 0, ""},
		{"subprotocol", request{protocols: []string{"starling.token." + good}}, 0, ""},
		{"subprotocol among others", request{protocols: []string{"starling.v1 , starling.token." + good}}, 0, ""},
		{"subprotocol in a header of its own", request{protocols: []string{"starling.v1", "starling.token." + good}}, 0, ""},
		{"query", request{query: "token=" + good, inQuery: true}, 0, ""},
		{"query where it is not enabled", request{query: "token=" + good}, 401, "missing token"},
		{"nothing", request{}, 401, `"Authorization: Bearer TOKEN"`},
		{"nothing at all, query enabled", request{inQuery: true}, 401, "missing token"},
		{
			"other authentication schemes are ignored",
			request{auth: []string{"Basic YTpi"}, protocols: []string{"starling.token." + good}},
			0, "",
		},
		{"only another scheme", request{auth: []string{"Basic YTpi"}}, 401, "missing token"},
		{"bearer without a token", request{auth: []string{"Bearer"}}, 401, "must be \"Bearer TOKEN\""},
		{"subprotocol without a token", request{protocols: []string{"starling.token."}}, 401, "must be a JWT"},
		{
			"an invalid token hides a valid one",
			request{auth: []string{"Bearer " + bad}, protocols: []string{"starling.token." + good}},
			401, "must be a JWT",
		},
		{
			"an invalid token hides one in the query",
			request{protocols: []string{"starling.token." + bad}, query: "token=" + good, inQuery: true},
			401, "must be a JWT",
		},
		{"two bearers", request{auth: []string{"Bearer " + good, "Bearer " + good}}, 400, "must have one token, got 2"},
		{"two subprotocols", request{protocols: []string{"starling.token." + good + ",starling.token." + bad}}, 400, "got 2"},
		{"two in the query", request{query: "token=a&token=b", inQuery: true}, 400, "got 2"},
		{"malformed query", request{query: "token=%zz", inQuery: true}, 400, "invalid query string"},
		{"the longest", request{auth: []string{"Bearer " + strings.Repeat("x", maxTokenBytes)}}, 401, "must be a JWT"},
		{"too long", request{auth: []string{"Bearer " + strings.Repeat("x", maxTokenBytes+1)}}, 400, "8193 bytes is over"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := httptest.NewRequest(http.MethodGet, "/ws?"+tt.in.query, http.NoBody)
			r.Header["Authorization"] = tt.in.auth
			r.Header["Sec-Websocket-Protocol"] = tt.in.protocols
			id, err := newJWT(t, tt.in.inQuery).Authenticate(r)
			if tt.status == 0 {
				require.NoError(t, err)
				require.Equal(t, "ada", id.MemberID)
				return
			}
			refusal := refused(t, err)
			require.Equal(t, tt.status, refusal.Status)
			require.Contains(t, refusal.Message, tt.says)
			require.Equal(t, tt.status == http.StatusUnauthorized, refusal.Challenge != "")
			requireNothingOf(t, good, refusal)
			h := make(http.Header)
			refusal.SetHeader(h)
			require.Equal(t, refusal.Challenge, h.Get("WWW-Authenticate"))
			require.Equal(t, refusal.Challenge == "", len(h) == 0)
			require.Equal(t, refusal.Message, refusal.Error())
		})
	}
}

type failingKeys struct{}

func (failingKeys) find(context.Context, string) ([]tokenKey, error) {
	return nil, errors.New("the key server's password is hunter2")
}

// Several keys can be valid at the same time. Keys without an algorithm verify nothing.
func TestKeySources(t *testing.T) {
	now := func() time.Time { return testNow }
	other, err := newSecretKey(hs256, []byte(strings.Repeat("x", 32)))
	require.NoError(t, err)
	key, err := newSecretKey(hs256, testSecret)
	require.NoError(t, err)
	for name, tt := range map[string]struct {
		source keySource
		valid  bool
	}{
		"the second of two":    {allKeys{other, key}, true},
		"another one":          {allKeys{other}, false},
		"none":                 {allKeys{}, false},
		"a zero key":           {allKeys{{}}, false},
		"a source that fails":  {failingKeys{}, false},
		"with a zero key too":  {allKeys{{}, key}, true},
		"another algorithm's":  {allKeys{{algorithm: "HS512", material: testSecret}}, false},
		"another one's secret": {allKeys{{algorithm: "RS256", material: testSecret}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			a, err := NewJWT(JWTOptions{Keys: tt.source, Now: now})
			require.NoError(t, err)
			_, err = a.Renew(context.Background(), hs(hs256Header, goodClaims))
			if tt.valid {
				require.NoError(t, err)
				return
			}
			require.NotContains(t, refused(t, err).Message, "hunter2")
		})
	}
}

func TestJWTOptions(t *testing.T) {
	_, err := NewJWT(JWTOptions{})
	require.ErrorContains(t, err, "Keys must be set")
	_, err = NewJWT(JWTOptions{Keys: allKeys{}, Audiences: []string{}})
	require.ErrorContains(t, err, "Audiences must be nil to accept any")

	key, err := newSecretKey(hs256, testSecret)
	require.NoError(t, err)
	strict, err := NewJWT(JWTOptions{Keys: allKeys{key}, Now: func() time.Time { return testNow }})
	require.NoError(t, err)
	_, err = strict.Renew(context.Background(), hs(hs256Header, `{"sub":"ada","exp":1799999999}`))
	require.Error(t, err, "no leeway at all")
	id, err := strict.Renew(context.Background(), hs(hs256Header, goodClaims))
	require.NoError(t, err)
	require.Equal(t, time.Unix(1800000060, 0).Unix(), id.Expires.Unix())
}

// The token is always a part of the request, and errors never quote it.
func FuzzToken(f *testing.F) {
	good := hs(hs256Header, goodClaims)
	f.Add("Bearer "+good, "starling.v1, starling.token.a.b.c", "token=x")
	f.Add("bearer", "starling.token.", "token=%zz")
	f.Add("Basic YTpi", ",,,starling.token.x,", "token=a&token=b")
	f.Add("", "starling.token."+good, "")
	a := newJWT(f, true)
	f.Fuzz(func(t *testing.T, authorization, protocols, query string) {
		r := &http.Request{URL: &url.URL{RawQuery: query}, Header: http.Header{
			"Authorization": {authorization}, "Sec-Websocket-Protocol": {protocols},
		}}
		token, missing := findToken(r, true)
		if missing == nil {
			require.LessOrEqual(t, len(token), maxTokenBytes)
			values, err := url.ParseQuery(query)
			inQuery := err == nil && len(values["token"]) == 1 && values["token"][0] == token
			require.True(t, strings.Contains(authorization, token) || strings.Contains(protocols, token) || inQuery)
		}
		id, err := a.Authenticate(r)
		if err == nil {
			require.Equal(t, "ada", id.MemberID, "only this token has a valid signature")
			return
		}
		refusal := refused(t, err)
		require.Contains(t, []int{http.StatusBadRequest, http.StatusUnauthorized}, refusal.Status)
		if len(token) > 20 { // shorter ones may occur in the message by chance
			require.NotContains(t, refusal.Message, token)
		}
	})
}
