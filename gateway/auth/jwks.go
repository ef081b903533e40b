package auth

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/MicahParks/jwkset"

	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/base/trust"
)

const (
	// jwksRefresh is how often a JWK Set is fetched.
	jwksRefresh = 5 * time.Minute
	// jwksMinInterval is the minimum time between two fetches, no matter how many unknown keys
	// tokens name.
	jwksMinInterval = 5 * time.Second
	// jwksRetry is the delay after a failure. It doubles up to jwksMaxRetry.
	jwksRetry, jwksMaxRetry = time.Second, time.Minute
	jwksTimeout             = 10 * time.Second
	// jwksWait limits how long a token waits for a fetch.
	jwksWait     = time.Second
	maxJWKSBytes = 512 << 10
	maxRedirects = 5
)

// remoteKeys fetches a JWK Set regularly. If the server fails, the last keys remain valid.
type remoteKeys struct {
	url     string
	client  *http.Client
	logger  *slog.Logger
	refresh chan struct{} // holds one request to fetch soon
	failure failure.Tracker

	mu           sync.Mutex
	keys         keySet
	started      time.Time     // when the last fetch started
	loaded       time.Time     // when keys was fetched; zero if never
	failures     uint64        // in total
	failedInARow int           // since the last success
	fetched      chan struct{} // closed and replaced after each fetch
}

func newRemoteKeys(address string, client *http.Client, logger *slog.Logger) (*remoteKeys, error) {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.User != nil || !isSecure(u) {
		return nil, errors.New("must be https://HOST/PATH without credentials, or http:// on this machine")
	}
	if client == nil {
		client = newJWKSClient(nil)
	}
	r := &remoteKeys{
		url: address, client: client, logger: logger, refresh: make(chan struct{}, 1), fetched: make(chan struct{}),
	}
	r.failure.Messages = failure.Messages{
		Logger: logger, Level: slog.LevelError, Failed: "fetching the JWK Set failed", Recovered: "JWK Set fetched",
	}
	return r, nil
}

// newJWKSClient returns a client that only follows redirects to https. roots may be nil.
func newJWKSClient(roots trust.Roots) *http.Client {
	client := &http.Client{CheckRedirect: func(r *http.Request, via []*http.Request) error {
		if !isSecure(r.URL) || len(via) > maxRedirects { // via includes the first request
			return fmt.Errorf("redirects must use https and be at most %d", maxRedirects)
		}
		return nil
	}}
	base, isPlain := http.DefaultTransport.(*http.Transport)
	if !isPlain { // a program that embeds the gateway has replaced it
		if roots == nil {
			return client
		}
		base = &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: time.Minute}
	}
	client.Transport = trust.Transport(base, roots)
	return client
}

// isSecure reports whether nobody in between can change the response.
func isSecure(u *url.URL) bool {
	if u.Scheme == "https" {
		return true
	}
	ip, err := netip.ParseAddr(u.Hostname())
	return u.Scheme == "http" && (u.Hostname() == "localhost" || err == nil && ip.Unmap().IsLoopback())
}

// find implements [keySource]. If the kid is unknown, it fetches the keys again and waits for at
// most jwksWait.
func (r *remoteKeys) find(ctx context.Context, kid string) ([]tokenKey, error) {
	r.mu.Lock()
	known := !r.loaded.IsZero() && (kid == "" || r.keys.has(kid))
	r.mu.Unlock()
	if !known {
		r.awaitFetch(ctx)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.loaded.IsZero() {
		return nil, errKeysUnavailable
	}
	return r.keys.find(ctx, kid)
}

// awaitFetch requests a fetch and waits for it, unless the last one was moments ago.
func (r *remoteKeys) awaitFetch(ctx context.Context) {
	r.mu.Lock()
	fetched, tooSoon := r.fetched, time.Since(r.started) < jwksMinInterval && !r.loaded.IsZero()
	r.mu.Unlock()
	if tooSoon {
		return
	}
	sleep.Wake(r.refresh)
	select {
	case <-fetched:
	case <-time.After(jwksWait):
	case <-ctx.Done():
	}
}

// run fetches the keys until ctx ends.
func (r *remoteKeys) run(ctx context.Context) {
	for {
		select {
		case <-time.After(r.update(ctx)):
			continue
		case <-ctx.Done():
			return
		case <-r.refresh:
		}
		r.mu.Lock()
		wait := jwksMinInterval - time.Since(r.started)
		if r.loaded.IsZero() {
			wait = jwksRetry / 2 // more often, because no client can connect yet
		}
		r.mu.Unlock()
		if !sleep.For(ctx, wait) {
			return
		}
	}
}

// update fetches the keys and returns when to do so again.
func (r *remoteKeys) update(ctx context.Context) time.Duration {
	r.mu.Lock()
	r.started = time.Now()
	r.mu.Unlock()
	keys, err := r.fetch(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	close(r.fetched)
	r.fetched = make(chan struct{})
	if ctx.Err() != nil && err != nil {
		return jwksMaxRetry
	}
	if err != nil {
		r.failures++
		r.failedInARow++
		r.failure.Note(err, "url", r.url, "keys", len(r.keys))
		return min(jwksMaxRetry, jwksRetry<<min(r.failedInARow-1, 10))
	}
	hasRecovered := r.failure.Note(nil, "url", r.url, "keys", len(keys))
	if r.loaded.IsZero() && !hasRecovered {
		r.logger.Info("JWK Set fetched", "url", r.url, "keys", len(keys))
	}
	r.keys, r.loaded, r.failedInARow = keys, time.Now(), 0
	return jwksRefresh*3/4 + rand.N(jwksRefresh/4) // spreads the gateways' requests
}

func (r *remoteKeys) fetch(ctx context.Context) (keySet, error) {
	ctx, cancel := context.WithTimeout(ctx, jwksTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, r.url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", "application/jwk-set+json, application/json")
	response, err := r.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("unexpected status %s", response.Status)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxJWKSBytes+1))
	if err != nil {
		return nil, err
	}
	if len(body) > maxJWKSBytes {
		return nil, fmt.Errorf("response is over the limit of %d bytes", maxJWKSBytes)
	}
	return parseRemoteKeys(body)
}

// parseRemoteKeys reads a server's response: a JWK Set, or an object with a certificate for each
// kid, as Google has for Firebase. It ignores keys that it can't use. It also ignores secrets,
// because everybody can fetch them.
func parseRemoteKeys(content []byte) (keySet, error) {
	var response struct {
		Keys    []json.RawMessage `json:"keys"`
		JWKSURI string            `json:"jwks_uri"`
	}
	if err := json.Unmarshal(content, &response); err != nil {
		return nil, errors.New("response is not a JWK Set")
	}
	if response.JWKSURI != "" {
		return nil, fmt.Errorf("response is an OpenID configuration: use its jwks_uri, %.300q", response.JWKSURI)
	}
	var keys keySet
	err := errors.New("it is empty")
	for _, text := range response.Keys {
		key, invalid := parseJWK(text)
		if _, secret := key.material.([]byte); secret {
			invalid = errors.New("shared secrets must not be public")
		}
		if invalid == nil {
			keys = append(keys, key)
		} else {
			err = invalid
		}
	}
	if response.Keys == nil {
		keys = append(keys, parseCertificates(content)...)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("JWK Set has no public key for signatures that gateways support: %w", err)
	}
	return keys[:min(len(keys), maxKeys)], nil
}

// parseCertificates reads a JSON object with a certificate in PEM for each kid.
func parseCertificates(content []byte) (keys keySet) {
	var certificates map[string]string
	if json.Unmarshal(content, &certificates) != nil {
		return nil
	}
	for _, kid := range slices.Sorted(maps.Keys(certificates)) {
		if list, err := parsePEM([]byte(certificates[kid])); err == nil && len(list) > 0 {
			list[0].id = kid
			keys = append(keys, list[0])
		}
	}
	return keys
}

// parseJWKFile reads a file with a JWK or a JWK Set. It ignores keys of other kinds, as providers
// have them, but all others must be valid.
func parseJWKFile(content []byte) (keySet, error) {
	var file struct {
		Keys []json.RawMessage `json:"keys"`
		KTY  string            `json:"kty"`
	}
	if err := json.Unmarshal(content, &file); err != nil {
		return nil, errors.New("invalid JWK or JWK Set") // the decoder's error may quote a key
	}
	if file.KTY != "" {
		file.Keys = append(file.Keys, content)
	}
	var keys keySet
	var unsupported error
	for i, text := range file.Keys {
		key, err := parseJWK(text)
		switch {
		case err == nil:
			keys = append(keys, key)
		case errors.Is(err, errUnsupported):
			unsupported = fmt.Errorf("JWK %d: %w", i+1, err)
		default:
			return nil, fmt.Errorf("JWK %d: %w", i+1, err)
		}
	}
	if len(keys) == 0 {
		return nil, unsupported
	}
	return keys, nil
}

// A webKey has the fields of a JWK that matter here. Others, such as x5t, may have any value.
type webKey struct {
	KTY    jwkset.Kty     `json:"kty"`
	Use    jwkset.Use     `json:"use"`
	KeyOps []jwkset.KeyOp `json:"key_ops"`
	ALG    string         `json:"alg"`
	KID    string         `json:"kid"`
	CRV    jwkset.Crv     `json:"crv"`
	X      string         `json:"x"`
	Y      string         `json:"y"`
	D      string         `json:"d"`
	N      string         `json:"n"`
	E      string         `json:"e"`
	K      string         `json:"k"`
}

// errUnsupported means that a key may be valid, but not for the tokens that gateways accept.
var errUnsupported = errors.New("unsupported key")

func (k *webKey) checkSupported() error {
	if k.Use != "" && k.Use != jwkset.UseSig || len(k.KeyOps) > 0 && !slices.Contains(k.KeyOps, jwkset.KeyOpVerify) {
		return fmt.Errorf("%w: use must be sig and key_ops must include verify, if given", errUnsupported)
	}
	kind := strings.TrimSpace(string(k.KTY) + " " + string(k.CRV))
	if !slices.Contains([]string{"RSA", "EC P-256", "EC P-384", "EC P-521", "OKP Ed25519", "oct"}, kind) {
		return fmt.Errorf("%w: must be of kty RSA, EC (P-256, P-384, P-521), OKP (Ed25519) or oct, got %.40q",
			errUnsupported, kind)
	}
	if k.ALG != "" && !slices.Contains(algorithms(), k.ALG) {
		return fmt.Errorf("%w: alg must be one of %s, got %.40q", errUnsupported, strings.Join(algorithms(), ", "), k.ALG)
	}
	return nil
}

func parseJWK(text []byte) (tokenKey, error) {
	var k webKey
	if json.Unmarshal(text, &k) != nil {
		return tokenKey{}, errors.New("invalid JWK") // the decoder's error may quote a key
	}
	if err := k.checkSupported(); err != nil {
		return tokenKey{}, err
	}
	if k.D != "" {
		return tokenKey{}, errPrivateKey
	}
	parsed, err := jwkset.NewJWKFromMarshal(jwkset.JWKMarshal{
		KTY: k.KTY, CRV: k.CRV, X: k.X, Y: k.Y, N: k.N, E: k.E, K: k.K,
	}, jwkset.JWKReadOptions{Private: true})
	if err != nil {
		return tokenKey{}, fmt.Errorf("invalid %s key", k.KTY)
	}
	var key tokenKey
	if secret, ok := parsed.Key().([]byte); ok {
		if k.ALG == "" {
			return tokenKey{}, errors.New("shared secret must have an alg: HS256, HS384 or HS512")
		}
		key, err = newSecretKey(k.ALG, secret)
	} else {
		key, err = newPublicKey(parsed.Key())
	}
	if err != nil {
		return tokenKey{}, err
	}
	key.id = k.KID
	key.setSource(cmp.Or(k.K, k.N, k.X))
	err = key.require(k.ALG)
	return key, err
}
