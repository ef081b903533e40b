package auth

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/reload"
	"github.com/starling-realtime/starling/internal/meter"
)

// A KeyFile is a file with keys that verify tokens: PEM, JWK, a JWK Set, or a shared secret.
type KeyFile struct {
	Path string
	// Algorithm is required of all keys in the file. By default, public keys determine their own
	// algorithm, which is RS256 for RSA, and secrets are for HS256.
	Algorithm string
}

// KeyStoreOptions configure [OpenKeyStore]. Files or JWKSURL is required.
type KeyStoreOptions struct {
	Files []KeyFile
	// JWKSURL is the address of a JWK Set: https, or http on this machine.
	JWKSURL string
	// Client fetches the JWK Set. By default, it only follows redirects to https.
	Client *http.Client
	// RootCAs returns the authorities that the default client trusts, and the same pool until they
	// change. Nil means the system's.
	RootCAs func() *x509.CertPool
	// Logger is optional.
	Logger *slog.Logger
}

// A KeyStore holds the keys that verify tokens. While [KeyStore.Run] runs, it reloads them when
// they change. It is safe for concurrent use.
type KeyStore struct {
	// Each file is reloaded alone, so that a missing one does not keep the old keys of another.
	files  []*reload.Files[keySet]
	remote *remoteKeys // nil without a URL
	logger *slog.Logger
}

// OpenKeyStore reads the files. Only Run fetches the URL.
func OpenKeyStore(opts KeyStoreOptions) (*KeyStore, error) {
	if len(opts.Files) == 0 && opts.JWKSURL == "" {
		return nil, errors.New("auth: Files or JWKSURL must be set")
	}
	s := &KeyStore{logger: cmp.Or(opts.Logger, slog.New(slog.DiscardHandler))}
	for _, file := range opts.Files {
		parse := func(content []byte) (keySet, error) { return parseKeys(content, file.Algorithm) }
		keys, err := reload.OpenKeys("token keys", file.Path, parse, keySet.within)
		if err != nil {
			return nil, err
		}
		s.files = append(s.files, keys)
	}
	if opts.JWKSURL != "" {
		var err error
		client := cmp.Or(opts.Client, newJWKSClient(opts.RootCAs))
		if s.remote, err = newRemoteKeys(opts.JWKSURL, client, s.logger); err != nil {
			return nil, fmt.Errorf("URL of the JWK Set %w", err)
		}
	}
	return s, nil
}

func (s *KeyStore) fileKeys() (keys keySet) {
	for _, file := range s.files {
		keys = append(keys, file.Value()...)
	}
	return keys
}

// find implements [keySource].
func (s *KeyStore) find(ctx context.Context, kid string) ([]tokenKey, error) {
	files := s.fileKeys()
	keys, err := files.find(ctx, kid)
	if err != nil || s.remote == nil || kid != "" && files.has(kid) {
		return keys, err
	}
	fetched, err := s.remote.find(ctx, kid)
	if len(keys) > 0 {
		err = nil // the files may have the right key, even if the URL has failed
	}
	return slices.Concat(keys, fetched), err
}

// HasKey reports whether the key of an [Identity] still verifies tokens. It does not wait.
func (s *KeyStore) HasKey(key uint64) bool {
	for _, file := range s.files {
		if file.Value().hasDigest(key) {
			return true
		}
	}
	if s.remote == nil {
		return false
	}
	s.remote.mu.Lock()
	defer s.remote.mu.Unlock()
	return s.remote.keys.hasDigest(key)
}

// Run keeps the keys up to date until ctx ends.
func (s *KeyStore) Run(ctx context.Context) {
	var tasks sync.WaitGroup
	defer tasks.Wait()
	for _, file := range s.files {
		tasks.Go(func() { file.Run(ctx, s.logger) })
	}
	if s.remote != nil {
		tasks.Go(func() { s.remote.run(ctx) })
	}
}

// Collector returns the store's metrics, starling_auth_*, for the caller to register.
func (s *KeyStore) Collector() prometheus.Collector { return meter.Reader(s.scrape) }

func (s *KeyStore) scrape(out meter.Scrape) {
	bySource := out.Gauges("starling_auth_keys", "Keys that verify tokens, by source.", "source")
	bySource(float64(len(s.fileKeys())), "file")
	var fileFailures uint64
	for _, file := range s.files {
		fileFailures += file.Failures()
	}
	out.Counter("starling_auth_key_file_failures_total",
		"Failed attempts to read the key files. Keys that were taken out of them have ended.", float64(fileFailures))
	r := s.remote
	if r == nil {
		return
	}
	r.mu.Lock()
	keys, failures, fetched := len(r.keys), r.failures, float64(0)
	if !r.loaded.IsZero() {
		fetched = float64(r.loaded.Unix())
	}
	r.mu.Unlock()
	bySource(float64(keys), "url")
	out.Counter("starling_auth_jwks_failures_total",
		"Failed attempts to fetch the JWK Set. The previous keys remain valid.", float64(failures))
	out.Gauge("starling_auth_jwks_fetched_timestamp_seconds",
		"Unix time when the JWK Set was last fetched, or 0.", fetched)
}
