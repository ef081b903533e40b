package auth

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/time/rate"

	"github.com/starling-realtime/starling/hub"
)

const (
	maxTokenBytes = 8 << 10

	// tokenProtocol is the prefix of the WebSocket subprotocol that carries a token, because
	// browsers can't set headers.
	tokenProtocol = "starling.token."
)

// JWTOptions configure [NewJWT].
type JWTOptions struct {
	// Keys verify the signatures, usually a [KeyStore]. Required.
	Keys keySource
	// Leeway is the clock difference allowed for exp, nbf and iat.
	Leeway time.Duration
	// Issuer is the required iss claim, with or without a slash at the end. Optional.
	Issuer string
	// Audiences are the accepted aud claims. Nil accepts any. In tokens without aud, client_id counts.
	Audiences []string
	// TokenInQuery also accepts the query parameter "token", which may end up in access logs.
	TokenInQuery bool
	// RequireChannels refuses tokens without the claim channels. Without rules, they would open all.
	RequireChannels bool
	// Logger hears of valid tokens that the backend should change, once a minute. Optional.
	Logger *slog.Logger
	// Now is the clock. Default: time.Now.
	Now func() time.Time
}

// JWT authenticates clients by signed tokens: sub is the member ID, as text or a whole number, exp
// is required, and nbf and iat must not be in the future. The token is in an "Authorization:
// Bearer" header, in a WebSocket subprotocol "starling.token.TOKEN" or, if enabled, in the query
// string. The first of these is used.
type JWT struct {
	keys      keySource
	leeway    time.Duration
	issuer    string
	audiences []string
	inQuery   bool
	parser    *jwt.Parser

	requireChannels      bool
	logger               *slog.Logger
	logChannels, logInfo rate.Sometimes
}

var (
	_ Authenticator = (*JWT)(nil)
	_ TokenVerifier = (*JWT)(nil)
)

// NewJWT returns an error if an option is invalid.
func NewJWT(opts JWTOptions) (*JWT, error) {
	switch {
	case opts.Keys == nil:
		return nil, errors.New("auth: Keys must be set")
	case opts.Audiences != nil && len(opts.Audiences) == 0:
		return nil, errors.New("auth: Audiences must be nil to accept any, not empty")
	}
	if opts.Now == nil {
		opts.Now = time.Now
	}
	// Algorithms are fixed, and each key has only one. So neither "none" nor a public key used as a
	// secret is accepted.
	return &JWT{
		keys: opts.Keys, leeway: opts.Leeway, issuer: opts.Issuer, audiences: opts.Audiences, inQuery: opts.TokenInQuery,
		requireChannels: opts.RequireChannels, logger: cmp.Or(opts.Logger, slog.New(slog.DiscardHandler)),
		logChannels: rate.Sometimes{Interval: time.Minute}, logInfo: rate.Sometimes{Interval: time.Minute},
		parser: jwt.NewParser(
			jwt.WithValidMethods(algorithms()), jwt.WithExpirationRequired(), jwt.WithIssuedAt(),
			jwt.WithLeeway(opts.Leeway), jwt.WithTimeFunc(opts.Now), jwt.WithStrictDecoding(),
			jwt.WithJSONNumber(), // floats would change large IDs
		),
	}, nil
}

// Authenticate returns the identity in the request's token. The *[Error] has status 401, 400 if the
// request has several tokens in one place, or 503 if no keys are known yet.
func (a *JWT) Authenticate(r *http.Request) (Identity, error) {
	token, err := findToken(r, a.inQuery)
	if err != nil {
		return Identity{}, err
	}
	return a.Renew(r.Context(), token)
}

// Renew implements [TokenVerifier].
func (a *JWT) Renew(ctx context.Context, token string) (Identity, error) {
	if len(token) > maxTokenBytes {
		// Without its length, because the message is a label of a metric, and anybody can send this.
		return Identity{}, invalidToken("token is over the limit of %d bytes", maxTokenBytes)
	}
	if strings.ContainsAny(token, "\r\n") { // the base64 decoder ignores them
		return Identity{}, invalidToken("%s", describe(jwt.ErrTokenMalformed))
	}
	// Unlike a struct, a map doesn't accept "SUB" for "sub". Some issuers let users choose other
	// claims.
	claims := jwt.MapClaims{}
	var keys keySet
	verified, err := a.parser.ParseWithClaims(token, claims, func(t *jwt.Token) (_ any, err error) {
		// Null is how many languages leave a claim out. The parser checks the times after this call.
		maps.DeleteFunc(claims, func(_ string, value any) bool { return value == nil })
		keys, err = a.keysFor(ctx, t)
		var set jwt.VerificationKeySet
		for _, k := range keys {
			set.Keys = append(set.Keys, k.material)
		}
		return set, err
	})
	switch {
	case errors.Is(err, errKeysUnavailable):
		return Identity{}, unavailable("tokens cannot be verified yet, because their keys could not be fetched: try again")
	case err != nil:
		return Identity{}, invalidToken("%s", describe(err))
	}
	identity, err := a.identity(claims)
	if err == nil {
		identity.Method, identity.Key = verified.Method.Alg(), keys.signerOf(verified).digest
	}
	return identity, err
}

// keysFor returns the keys that may have signed a token. Nothing in the token is verified yet.
func (a *JWT) keysFor(ctx context.Context, t *jwt.Token) (keySet, error) {
	if _, ok := t.Header["crit"]; ok {
		return nil, errCritical // RFC 7515 requires this for unknown extensions
	}
	kid, ok := t.Header["kid"].(string)
	if t.Header["kid"] != nil && !ok {
		return nil, errKeyID
	}
	keys, err := a.keys.find(ctx, kid)
	if err != nil {
		return nil, err
	}
	var set keySet
	for _, k := range keys {
		if k.algorithm == t.Method.Alg() {
			set = append(set, k)
		}
	}
	return set, nil
}

// maxExpiry is the end of the year 9999. Much later times overflow, differently on each
// architecture.
const maxExpiry = 253402300799

// fixChannels says what to do about a token that nothing limits.
const fixChannels = `add auth.rules to the manifest, such as [{channels: ["user:{sub}"], allow: [join]}], ` +
	"or list the member's channels in the token's claim channels"

// identity reads the claims of a verified token.
func (a *JWT) identity(claims jwt.MapClaims) (Identity, error) {
	if err := a.checkIssuer(claims); err != nil {
		return Identity{}, err
	}
	sub, err := memberID(claims["sub"])
	if err != nil {
		return Identity{}, err
	}
	exp, err := claims.GetExpirationTime()
	if err != nil || exp == nil || exp.Unix() <= 0 || exp.Unix() > maxExpiry {
		return Identity{}, invalidToken("token's exp must be a Unix time in seconds")
	}
	info, leftOut, err := infoOf(claims)
	if err != nil {
		return Identity{}, err
	}
	subject, err := NewSubject(sub, claims)
	if err != nil {
		return Identity{}, invalidToken("token's channels claim: %v", err)
	}
	if a.requireChannels && !subject.restricted {
		a.logChannels.Do(func() { a.logger.Error("token without channels refused", "to_fix", fixChannels) })
		return Identity{}, invalidToken("token has no channels, and the gateway has no rules: %s", fixChannels)
	}
	if len(leftOut) > 0 {
		a.logInfo.Do(func() {
			a.logger.Warn("token's info is too large, leaving out fields", "fields", leftOut, "limit", hub.MaxDataBytes)
		})
	}
	out := Identity{MemberID: sub, Subject: subject, Info: info, Expires: exp.Add(a.leeway)}
	if iat, err := claims.GetIssuedAt(); err == nil && iat != nil {
		out.Issued = iat.Time
	}
	return out, nil
}

// checkIssuer checks iss and aud. Issuers differ in whether their URL ends with a slash. The access
// tokens of Amazon Cognito have a client_id instead of an aud.
func (a *JWT) checkIssuer(claims jwt.MapClaims) error {
	iss, _ := claims["iss"].(string)
	if a.issuer != "" && strings.TrimSuffix(iss, "/") != strings.TrimSuffix(a.issuer, "/") {
		return invalidToken("token's iss must be %q", a.issuer)
	}
	name := "aud"
	if claims[name] == nil {
		name = "client_id"
	}
	if a.audiences != nil && !(&Subject{claims: claims}).hasClaim(name, a.audiences) {
		return invalidToken("token's aud must be or include one of %q", a.audiences)
	}
	return nil
}

// memberID returns the member ID in a token's sub. Numbers are accepted, because many backends have
// numeric user IDs.
func memberID(sub any) (string, error) {
	id, ok := scalar(sub)
	if _, isBool := sub.(bool); !ok || isBool || hub.CheckName("sub", id) != nil { // its error may quote the claim
		return "", invalidToken("token's sub must be a member ID: a string of 1 to %d bytes of UTF-8 without "+
			"control characters, or a whole number", hub.MaxNameBytes)
	}
	return id, nil
}

var (
	errCritical = errors.New("crit header")
	errKeyID    = errors.New("kid is not a string")
)

// describe says what is wrong with a token without quoting it.
func describe(err error) string {
	const badSignature = "token is not signed with any of this gateway's keys and its algorithm"
	for _, known := range []struct {
		err  error
		text string
	}{
		{errCritical, "token has a crit header, which is not supported"},
		{errKeyID, "token's kid must be a string"},
		{jwt.ErrTokenExpired, "token has expired"},
		{jwt.ErrTokenNotValidYet, "token is not valid yet: check the clocks"},
		{jwt.ErrTokenUsedBeforeIssued, "token was issued in the future: check the clocks"},
		{jwt.ErrTokenRequiredClaimMissing, "token must have exp"},
		{jwt.ErrTokenSignatureInvalid, badSignature},
		{jwt.ErrTokenMalformed, "token must be a JWT: three parts in unpadded base64url, separated by dots"},
		{jwt.ErrInvalidType, "token's exp, nbf and iat must be Unix times in seconds"},
		{jwt.ErrTokenUnverifiable, badSignature},
	} {
		if errors.Is(err, known.err) {
			return known.text
		}
	}
	return "token cannot be verified"
}

// findToken returns the request's token. The first place that has one decides, so that a valid
// token can't hide an invalid one.
func findToken(r *http.Request, inQuery bool) (string, error) {
	places := []func(*http.Request) ([]string, error){bearerTokens, protocolTokens}
	if inQuery {
		places = append(places, queryTokens)
	}
	for _, place := range places {
		tokens, err := place(r)
		switch {
		case err != nil:
			return "", err
		case len(tokens) > 1:
			return "", badRequest("request must have one token, got %d", len(tokens))
		case len(tokens) == 1 && len(tokens[0]) > maxTokenBytes:
			return "", badRequest("token of %d bytes is over the limit of %d", len(tokens[0]), maxTokenBytes)
		case len(tokens) == 1:
			return tokens[0], nil
		}
	}
	return "", unauthorized("",
		"missing token: send it as \"Authorization: Bearer TOKEN\" or as the WebSocket subprotocol %sTOKEN", tokenProtocol)
}

func bearerTokens(r *http.Request) ([]string, error) {
	var tokens []string
	for _, value := range r.Header.Values("Authorization") {
		scheme, token, _ := strings.Cut(value, " ")
		if !strings.EqualFold(scheme, "Bearer") {
			continue // browsers add credentials for a proxy, such as Basic
		}
		token = strings.TrimSpace(token)
		if token == "" {
			return nil, unauthorized("invalid_request", "the Authorization header must be \"Bearer TOKEN\"")
		}
		tokens = append(tokens, token)
	}
	return tokens, nil
}

func protocolTokens(r *http.Request) ([]string, error) {
	var tokens []string
	for _, value := range r.Header.Values("Sec-WebSocket-Protocol") {
		for protocol := range strings.SplitSeq(value, ",") {
			if token, ok := strings.CutPrefix(strings.TrimSpace(protocol), tokenProtocol); ok {
				tokens = append(tokens, token)
			}
		}
	}
	return tokens, nil
}

func queryTokens(r *http.Request) ([]string, error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, errQuery()
	}
	return query["token"], nil
}
