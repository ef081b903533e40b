package auth

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
)

// A keyServer serves a JWK Set. Tests can change it or make it fail.
type keyServer struct {
	*httptest.Server
	body   atomic.Pointer[string]
	status atomic.Int64
}

func newKeyServer(t *testing.T, body string) *keyServer {
	t.Helper()
	s := &keyServer{}
	s.body.Store(&body)
	s.status.Store(http.StatusOK)
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(int(s.status.Load()))
		_, _ = w.Write([]byte(*s.body.Load()))
	}))
	t.Cleanup(s.Close)
	return s
}

// fetchedOnce opens a store and tries to fetch its keys. Tokens would only wait a second for that,
// which is too short on a busy machine.
func fetchedOnce(t *testing.T, opts KeyStoreOptions) *KeyStore {
	t.Helper()
	s, err := OpenKeyStore(opts)
	require.NoError(t, err)
	if s.remote != nil {
		s.remote.update(t.Context())
	}
	return s
}

// verifies checks a token without waiting for keys.
func verifies(t *testing.T, s *KeyStore, token string) error {
	t.Helper()
	a, err := NewJWT(JWTOptions{Keys: s, Now: func() time.Time { return testNow }})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = a.Renew(ctx, token)
	return err
}

func TestRemoteKeys(t *testing.T) {
	k, next := newTestKeys(t), otherTestKeys(t)
	secret := strings.Repeat("k", 64)
	set := func(k testKeys, kid string) string {
		return `{"keys":[` + jwk(t, k.rsa.Public(), map[string]any{"kid": kid, "alg": "RS256", "use": "sig"}) + `,` +
			jwk(t, []byte(secret), map[string]any{"kid": "oct", "alg": "HS512"}) + `,{"kty":"EC","crv":"P-521"},` +
			jwk(t, k.ed.Public(), map[string]any{"use": "enc"}) + `]}`
	}
	server := newKeyServer(t, set(k, "one"))
	s := fetchedOnce(t, KeyStoreOptions{JWKSURL: server.URL})
	one := signedBy(t, jwt.SigningMethodRS256, k.rsa, map[string]any{"kid": "one"})
	require.NoError(t, verifies(t, s, one))
	require.Error(t, verifies(t, s, signedBy(t, jwt.SigningMethodHS512, []byte(secret), nil)),
		"everybody can fetch this secret")
	require.Error(t, verifies(t, s, signedBy(t, jwt.SigningMethodEdDSA, k.ed, nil)), "the key is for encryption")
	require.Error(t, verifies(t, s, signedBy(t, jwt.SigningMethodRS256, k.rsa, map[string]any{"kid": "two"})),
		"the token names another key")

	a, err := NewJWT(JWTOptions{Keys: s, Now: func() time.Time { return testNow }})
	require.NoError(t, err)
	connected, err := a.Renew(t.Context(), one)
	require.NoError(t, err)
	s.remote.update(t.Context())
	require.True(t, s.HasKey(connected.Key))

	body := set(next, "two")
	server.body.Store(&body)
	s.remote.update(t.Context())
	require.False(t, s.HasKey(connected.Key))
	require.NoError(t, verifies(t, s, signedBy(t, jwt.SigningMethodRS256, next.rsa, map[string]any{"kid": "two"})))
	require.Error(t, verifies(t, s, one), "the key was removed")
}

// Backends may sign with the file's text or with its bytes.
func TestSecretWithByteOrderMark(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(path, []byte("\ufeff"+string(testSecret)+"\r\n"), 0o600))
	s, err := OpenKeyStore(KeyStoreOptions{Files: []KeyFile{{Path: path}}})
	require.NoError(t, err)
	for _, secret := range []string{string(testSecret), "\ufeff" + string(testSecret)} {
		require.NoError(t, verifies(t, s, signedBy(t, jwt.SigningMethodHS256, []byte(secret), nil)))
	}
}

func TestTooManyRemoteKeysAreIgnored(t *testing.T) {
	key := jwk(t, newEdKey(t).Public(), nil)
	keys, err := parseRemoteKeys([]byte(`{"keys":[` + strings.Repeat(key+",", maxKeys) + key + `]}`))
	require.NoError(t, err)
	require.Len(t, keys, maxKeys)
}

func TestOutageKeepsTheKeys(t *testing.T) {
	k := newTestKeys(t)
	server := newKeyServer(t, jwk(t, k.rsa.Public(), nil)) // not a set
	s := fetchedOnce(t, KeyStoreOptions{JWKSURL: server.URL})
	token := signedBy(t, jwt.SigningMethodRS256, k.rsa, nil)
	refusal := refused(t, verifies(t, s, token))
	require.Equal(t, http.StatusServiceUnavailable, refusal.Status)
	require.Equal(t, "unavailable", refusal.Code)
	require.Zero(t, gather(t, s.Collector())["starling_auth_jwks_fetched_timestamp_seconds"])

	body := `{"keys":[` + jwk(t, k.rsa.Public(), map[string]any{"kid": "one"}) + `]}`
	server.body.Store(&body)
	s.remote.update(t.Context())
	for _, outage := range []struct {
		status int
		body   string
	}{
		{http.StatusInternalServerError, body},
		{http.StatusOK, "<html>maintenance</html>"},
		{http.StatusOK, `{}`},
		{http.StatusOK, `{"keys":[]}`},
		{http.StatusOK, strings.Repeat(" ", maxJWKSBytes+1)},
	} {
		server.status.Store(int64(outage.status))
		server.body.Store(&outage.body)
		s.remote.update(t.Context())
		require.NoError(t, verifies(t, s, token))
	}
	values := gather(t, s.Collector())
	require.EqualValues(t, 1, values["starling_auth_keys"])
	require.EqualValues(t, 6, values["starling_auth_jwks_failures_total"])
	require.InDelta(t, time.Now().Unix(), values["starling_auth_jwks_fetched_timestamp_seconds"], 3600)
}

// roundTrip is an [http.RoundTripper].
type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestTokensWaitForTheFirstKeys(t *testing.T) {
	body := `{"keys":[` + jwk(t, newTestKeys(t).rsa.Public(), nil) + `]}`
	synctest.Test(t, func(t *testing.T) {
		slow := roundTrip(func(*http.Request) (*http.Response, error) {
			time.Sleep(jwksWait / 2)
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
		})
		j, err := newRemoteKeys("https://id.example/keys", &http.Client{Transport: slow}, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		go j.run(t.Context())
		synctest.Wait() // for the fetch to start
		keys, err := j.find(t.Context(), "")
		require.NoError(t, err)
		require.Len(t, keys, 1)
	})
}

// fetching returns keys that are fetched in the background, and the times of the requests since
// now. It requires [synctest.Test].
func fetching(t *testing.T, answer func(*http.Request) (*http.Response, error)) (*remoteKeys, func() []time.Duration) {
	t.Helper()
	var mu sync.Mutex
	var times []time.Duration
	begin := time.Now()
	timed := roundTrip(func(r *http.Request) (*http.Response, error) {
		mu.Lock()
		times = append(times, time.Since(begin))
		mu.Unlock()
		return answer(r)
	})
	j, err := newRemoteKeys("https://id.example/keys", &http.Client{Transport: timed}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	go j.run(t.Context())
	synctest.Wait()
	return j, func() []time.Duration {
		mu.Lock()
		defer mu.Unlock()
		return times
	}
}

// Keys are fetched every few minutes, and earlier if a token names an unknown one, but not too
// often.
func TestFetchTimes(t *testing.T) {
	body := `{"keys":[` + jwk(t, newEdKey(t).Public(), map[string]any{"kid": "one"}) + `]}`
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		j, fetches := fetching(t, func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
		})
		find := func(kid string) {
			t.Helper()
			asked := time.Now()
			_, err := j.find(t.Context(), kid)
			require.NoError(t, err)
			require.Zero(t, time.Since(asked))
		}
		time.Sleep(time.Minute)
		find("one")
		find("")
		synctest.Wait()
		require.Equal(t, []time.Duration{0}, fetches(), "known keys need no fetch")
		find("two")
		find("two")
		time.Sleep(jwksMinInterval - time.Millisecond)
		find("two")
		synctest.Wait()
		require.Equal(t, []time.Duration{0, time.Minute}, fetches())
		time.Sleep(time.Millisecond)
		find("two")
		require.Len(t, fetches(), 3)
		time.Sleep(jwksRefresh*3/4 - time.Millisecond)
		require.Len(t, fetches(), 3)
		time.Sleep(jwksRefresh / 4)
		synctest.Wait()
		require.Len(t, fetches(), 4)
		require.Less(t, time.Since(begin), 10*time.Minute)
	})
}

// Failed fetches also count for the minimum interval, so that tokens do not wait for the next one.
func TestUnknownKeysDuringAnOutage(t *testing.T) {
	body := `{"keys":[` + jwk(t, newEdKey(t).Public(), map[string]any{"kid": "one"}) + `]}`
	synctest.Test(t, func(t *testing.T) {
		once := io.NopCloser(strings.NewReader(body)) // later responses are empty
		j, fetches := fetching(t, func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: http.StatusOK, Body: once}, nil
		})
		time.Sleep(time.Minute)
		begin := time.Now()
		for range 3 {
			keys, err := j.find(t.Context(), "two")
			require.NoError(t, err)
			require.Empty(t, keys)
		}
		require.Zero(t, time.Since(begin))
		require.Equal(t, []time.Duration{0, time.Minute}, fetches())
	})
}

// Without any keys, waiting clients make the gateway try again soon.
func TestFirstKeysAreFetchedSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j, fetches := fetching(t, func(*http.Request) (*http.Response, error) { return nil, io.ErrUnexpectedEOF })
		time.Sleep(100 * time.Millisecond)
		_, err := j.find(t.Context(), "")
		require.ErrorIs(t, err, errKeysUnavailable)
		require.Equal(t, []time.Duration{0, 600 * time.Millisecond}, fetches())
	})
}

// A server that does not answer delays tokens for a second at most.
func TestHangingKeyServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j, _ := fetching(t, func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil, r.Context().Err()
		})
		begin := time.Now()
		_, err := j.find(t.Context(), "")
		require.ErrorIs(t, err, errKeysUnavailable)
		require.Equal(t, jwksWait, time.Since(begin))
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		_, err = j.find(gone, "")
		require.ErrorIs(t, err, errKeysUnavailable)
		require.Equal(t, jwksWait, time.Since(begin), "the client is gone")
		time.Sleep(jwksTimeout - jwksWait)
		synctest.Wait()
		j.mu.Lock()
		defer j.mu.Unlock()
		require.EqualValues(t, 1, j.failures)
	})
}

// Closing the gateway interrupts a fetch, which is no failure of the server.
func TestInterruptedFetchIsNoFailure(t *testing.T) {
	var log bytes.Buffer
	j, err := newRemoteKeys("https://id.example/keys", nil, slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	j.client.Transport = roundTrip(func(r *http.Request) (*http.Response, error) { return nil, r.Context().Err() })
	closed, cancel := context.WithCancel(t.Context())
	cancel()
	j.update(closed)
	require.Zero(t, j.failures)
	require.Empty(t, log.String())
}

// Tokens that name a key of a file do not wait for the URL.
func TestKeyIDsOfFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	write(t, path, jwk(t, newEdKey(t).Public(), map[string]any{"kid": "one"}))
	synctest.Test(t, func(t *testing.T) {
		s, err := OpenKeyStore(KeyStoreOptions{Files: []KeyFile{{Path: path}}, JWKSURL: "https://id.example/keys"})
		require.NoError(t, err)
		begin := time.Now()
		keys, err := s.find(t.Context(), "one")
		require.NoError(t, err)
		require.Len(t, keys, 1)
		require.Zero(t, time.Since(begin))
		_, err = s.find(t.Context(), "two")
		require.ErrorIs(t, err, errKeysUnavailable)
		require.Equal(t, jwksWait, time.Since(begin))
	})
}

// Each outage is logged once and starts with quick retries.
func TestRepeatedOutages(t *testing.T) {
	good, bad := `{"keys":[`+jwk(t, newTestKeys(t).rsa.Public(), nil)+`]}`, "{}"
	server := newKeyServer(t, good)
	var log bytes.Buffer
	j, err := newRemoteKeys(server.URL, nil, slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	for outage := range 3 {
		server.body.Store(&good)
		first, second := j.update(t.Context()), j.update(t.Context())
		require.Greater(t, min(first, second), jwksRefresh/2)
		require.NotEqual(t, first, second, "gateways do not fetch all at once")
		require.EqualValues(t, 8*outage, j.failures, "the metric only grows")
		require.Equal(t, outage+1, strings.Count(log.String(), "level=INFO"), "only the first success of several is news")
		server.body.Store(&bad)
		for _, seconds := range []int{1, 2, 4, 8, 16, 32, 60, 60} {
			require.Equal(t, time.Duration(seconds)*time.Second, j.update(t.Context()))
		}
		require.Equal(t, outage+1, strings.Count(log.String(), "level=ERROR"))
	}
}

func TestKeyFileReload(t *testing.T) {
	k := newTestKeys(t)
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a"), filepath.Join(dir, "b")
	require.NoError(t, os.WriteFile(a, testSecret, 0o600))
	require.NoError(t, os.WriteFile(b, []byte(pemOf("PUBLIC KEY", der(t, k.ecdsa.Public()))), 0o600))
	s := fetchedOnce(t, KeyStoreOptions{Files: []KeyFile{{Path: a}, {Path: b}}})
	old, other := hs(hs256Header, goodClaims), signedBy(t, jwt.SigningMethodES256, k.ecdsa, nil)
	require.NoError(t, verifies(t, s, old))
	require.NoError(t, verifies(t, s, other))

	require.NoError(t, os.WriteFile(a, []byte("short"), 0o600))
	require.ErrorContains(t, reloadFiles(s.files[0]), "at least 32 random bytes")
	require.NoError(t, verifies(t, s, old))
	values := gather(t, s.Collector())
	require.InDelta(t, 2, values["starling_auth_keys"], 0)
	require.GreaterOrEqual(t, values["starling_auth_key_file_failures_total"], 1.0)
	require.NoError(t, os.WriteFile(a, []byte(strings.Repeat("n", 32)), 0o600))
	require.NoError(t, reloadFiles(s.files[0]))
	require.Error(t, verifies(t, s, old))
	require.NoError(t, verifies(t, s, other))
	require.Len(t, s.fileKeys(), 2)
}

func TestATypoOnlyEndsTheKeysThatAreGone(t *testing.T) {
	k, dir := newTestKeys(t), t.TempDir()
	rsaToken, edToken := signedBy(t, jwt.SigningMethodRS256, k.rsa, nil), signedBy(t, jwt.SigningMethodEdDSA, k.ed, nil)
	rsaPEM, rsaJWK := pemOf("PUBLIC KEY", der(t, k.rsa.Public())), jwk(t, k.rsa.Public(), nil)
	for before, after := range map[string]string{
		rsaPEM + pemOf("PUBLIC KEY", der(t, k.ed.Public())):            rsaPEM + "-----BEGIN",
		`{"keys":[` + rsaJWK + "," + jwk(t, k.ed.Public(), nil) + "]}": `{"keys":[` + rsaJWK + ",]}",
	} {
		path := filepath.Join(dir, "keys")
		write(t, path, before)
		s := fetchedOnce(t, KeyStoreOptions{Files: []KeyFile{{Path: path}}})
		write(t, path, after)
		require.Error(t, reloadFiles(s.files[0]))
		require.NoError(t, verifies(t, s, edToken))
		require.ErrorContains(t, reloadFiles(s.files[0]), "keys that it no longer has are refused")
		require.Error(t, verifies(t, s, edToken))
		require.NoError(t, verifies(t, s, rsaToken))
	}

	path := filepath.Join(dir, "api")
	write(t, path, "shop "+firstAPIKey+"\nbilling "+secondAPIKey+" publish")
	keys, err := OpenAPIKeys(path, nil)
	require.NoError(t, err)
	write(t, path, "# shop "+firstAPIKey+"\nbilling "+secondAPIKey+" pubilsh")
	for range 2 {
		require.Error(t, reloadFiles(keys.files))
	}
	require.Nil(t, keys.Check(firstAPIKey))
	require.False(t, keys.Check(secondAPIKey).AllowsAll())
}

func TestKeyFilesWorkDuringAnOutage(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	require.NoError(t, os.WriteFile(path, testSecret, 0o600))
	server := newKeyServer(t, "")
	server.status.Store(http.StatusBadGateway)
	s := fetchedOnce(t, KeyStoreOptions{Files: []KeyFile{{Path: path}}, JWKSURL: server.URL})
	require.NoError(t, verifies(t, s, hs(hs256Header, goodClaims)))
}

// A token without a kid may be signed with any key, of the files or of the URL.
func TestTokensWithoutAKidTryAllKeys(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	require.NoError(t, os.WriteFile(path, testSecret, 0o600))
	k := newTestKeys(t)
	server := newKeyServer(t, `{"keys":[`+jwk(t, k.ed.Public(), map[string]any{"kid": "one"})+`]}`)
	s := fetchedOnce(t, KeyStoreOptions{Files: []KeyFile{{Path: path}}, JWKSURL: server.URL})
	require.NoError(t, verifies(t, s, signedBy(t, jwt.SigningMethodEdDSA, k.ed, nil)))
	require.NoError(t, verifies(t, s, hs(hs256Header, goodClaims)))
}

func TestJWKSURLs(t *testing.T) {
	for _, good := range []string{
		"https://id.example/.well-known/jwks.json", "http://127.0.0.1:8080/keys", "http://localhost/keys", "http://[::1]/k",
	} {
		_, err := newRemoteKeys(good, nil, nil)
		require.NoError(t, err, good)
	}
	for _, bad := range []string{
		"", "id.example/keys", "http://id.example/keys", "ftp://localhost/", "https://", "https://a:b@id.example/",
		"file:///etc/passwd", "https://%zz", "http://192.0.2.1/keys", "http://127.0.0.1.evil.example/",
	} {
		_, err := newRemoteKeys(bad, nil, nil)
		require.Error(t, err, bad)
	}
	j, err := newRemoteKeys("https://id.example/keys", nil, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	j.client.Transport = roundTrip(func(r *http.Request) (*http.Response, error) {
		require.Equal(t, "https", r.URL.Scheme)
		return &http.Response{StatusCode: http.StatusFound, Header: http.Header{"Location": {"http://id.example/"}}}, nil
	})
	_, err = j.fetch(context.Background())
	require.ErrorContains(t, err, "must use https")
}

func TestInvalidKeyStoreOptions(t *testing.T) {
	_, err := OpenKeyStore(KeyStoreOptions{})
	require.ErrorContains(t, err, "Files or JWKSURL must be set")
	_, err = OpenKeyStore(KeyStoreOptions{Files: []KeyFile{{Path: "/no/such/file"}}})
	require.ErrorIs(t, err, os.ErrNotExist)
	_, err = OpenKeyStore(KeyStoreOptions{JWKSURL: "nowhere"})
	require.ErrorContains(t, err, "JWK Set")
}

func TestRunKeepsKeysUpToDate(t *testing.T) {
	tokenFile, apiFile := filepath.Join(t.TempDir(), "token"), filepath.Join(t.TempDir(), "api")
	remote := newEdKey(t)
	provider := &http.Client{Transport: roundTrip(func(r *http.Request) (*http.Response, error) {
		w := httptest.NewRecorder()
		if strings.Contains(r.Header.Get("Accept"), "application/json") {
			_, _ = w.WriteString(`{"keys":[` + jwk(t, remote.Public(), nil) + `]}`)
		}
		return w.Result(), nil
	})}
	var log bytes.Buffer
	for url, logger := range map[string]*slog.Logger{
		"": nil, "https://id.example/keys": slog.New(slog.NewTextHandler(&log, nil)),
	} {
		synctest.Test(t, func(t *testing.T) {
			write(t, tokenFile, strings.Repeat("o", 32))
			write(t, apiFile, "shop "+firstAPIKey)
			store, err := OpenKeyStore(KeyStoreOptions{
				Files: []KeyFile{{Path: tokenFile}}, JWKSURL: url, Client: provider, Logger: logger,
			})
			require.NoError(t, err)
			keys, err := OpenAPIKeys(apiFile, logger)
			require.NoError(t, err)
			write(t, tokenFile, string(testSecret))
			write(t, apiFile, "shop "+secondAPIKey)
			ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
			defer cancel()
			go keys.Run(ctx)
			store.Run(ctx)
			synctest.Wait()
			require.NotNil(t, keys.Check(secondAPIKey))
			require.NoError(t, verifies(t, store, hs(hs256Header, goodClaims)))
			require.Equal(t, url != "", verifies(t, store, signedBy(t, jwt.SigningMethodEdDSA, remote, nil)) == nil)
		})
	}
	require.Equal(t, 2, strings.Count(log.String(), "files reloaded"))
}

func TestUnusableRemoteKeysAreExplained(t *testing.T) {
	for body, says := range map[string]string{
		`{"kid":""}`:               "it is empty",
		`{"keys":[{"kty":7}]}`:     "invalid JWK",
		`{"keys":[{"kty":"RSA"}]}`: "invalid RSA key",
	} {
		_, err := parseRemoteKeys([]byte(body))
		require.ErrorContains(t, err, says)
	}
}
