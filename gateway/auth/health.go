package auth

import (
	"context"
	"errors"
	"time"
)

// FileFailure returns why the key files cannot be reloaded, and since when, or nil.
func (k *APIKeys) FileFailure() (since time.Time, err error) { return k.files.Failure() }

// FileFailure returns why the key files cannot be reloaded, and since when, or nil.
func (s *KeyStore) FileFailure() (since time.Time, err error) {
	for _, file := range s.files {
		if since, err = file.Failure(); err != nil {
			break
		}
	}
	return since, err
}

// FetchFailure returns why the JWK Set cannot be fetched, and since when, or nil.
func (s *KeyStore) FetchFailure() (since time.Time, err error) {
	if s.remote == nil {
		return since, nil
	}
	return s.remote.failure.Get()
}

// AwaitKeys returns nil once the store has the keys of its JWK Set, however old. Otherwise, it
// returns the error of a fetch.
func (s *KeyStore) AwaitKeys(ctx context.Context) error {
	for s.remote != nil {
		if _, err := s.remote.find(ctx, ""); !errors.Is(err, errKeysUnavailable) {
			break
		}
		if _, err := s.FetchFailure(); err != nil {
			return err
		}
		if ctx.Err() != nil {
			return errors.New("the server of the JWK Set does not respond")
		}
	}
	return nil
}
