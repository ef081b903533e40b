package auth

import (
	"context"
	"crypto/rsa"
	"fmt"
	"log/slog"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

func rsaKey(bits, exponent int) error {
	_, err := newPublicKey(&rsa.PublicKey{N: new(big.Int).Lsh(big.NewInt(1), uint(bits-1)), E: exponent})
	return err
}

func fetchFrom(t *testing.T, url string) error {
	t.Helper()
	r, err := newRemoteKeys(url, nil, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	_, err = r.fetch(t.Context())
	return err
}

// A value at its bound is accepted, and one more is refused.
func TestExactBounds(t *testing.T) {
	keys := func(n int) string {
		list := make([]string, n)
		for i := range list {
			list[i] = jwk(t, []byte(strings.Repeat("k", 64)), map[string]any{"alg": "HS512", "kid": fmt.Sprint(i)})
		}
		return `{"keys":[` + strings.Join(list, ",") + `]}`
	}
	source := keySet{{algorithm: hs256, material: testSecret}}
	for name, check := range map[string]func(more int) error{
		"allowed origins": func(more int) error {
			list := make([]string, maxOrigins+more)
			for i := range list {
				list[i] = fmt.Sprintf("https://azAZ09-%d.example", i)
			}
			_, err := NewOriginPolicy(list)
			return err
		},
		"bytes of a pattern": func(more int) error {
			_, err := parsePattern(strings.Repeat("p", hub.MaxNameBytes+more))
			return err
		},
		"bytes of data with info": func(more int) error {
			_, err := WithInfo(`{"a":"`+strings.Repeat("x", hub.MaxDataBytes-14+more)+`"}`, `{"b":1}`)
			return err
		},
		"stars of a pattern": func(more int) error {
			_, err := parsePattern(strings.Repeat("a*", maxStars+more))
			return err
		},
		"end of a token": func(more int) error {
			_, err := new(JWT).identity(map[string]any{"sub": "ann", "exp": float64(maxExpiry + more)})
			return err
		},
		"largest RSA key":  func(more int) error { return rsaKey(maxRSABits+more, 65537) },
		"smallest RSA key": func(more int) error { return rsaKey(minRSABits-more, 65537) },
		"RSA exponent":     func(more int) error { return rsaKey(minRSABits, 3+more) },
		"low RSA exponent": func(more int) error { return rsaKey(minRSABits, 3-2*more) },
		"bytes of a JWK Set": func(more int) error {
			set := `{"keys":[` + jwk(t, newEdKey(t).Public(), nil) + `]}`
			server := newKeyServer(t, set+strings.Repeat(" ", maxJWKSBytes+more-len(set)))
			return fetchFrom(t, server.URL)
		},
		"redirects to a JWK Set": func(more int) error {
			set := newKeyServer(t, `{"keys":[`+jwk(t, newEdKey(t).Public(), nil)+`]}`)
			url := set.URL
			for range maxRedirects + more {
				server := httptest.NewServer(http.RedirectHandler(url, http.StatusFound))
				t.Cleanup(server.Close)
				url = server.URL
			}
			return fetchFrom(t, url)
		},
		"patterns of a token": func(more int) error {
			_, err := NewSubject("ann", map[string]any{"channels": slices.Repeat([]any{"a"}, maxGrants+more)})
			return err
		},
		"keys of a file": func(more int) error {
			_, err := parseKeys([]byte(keys(maxKeys+more)), "")
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, check(0))
			require.Error(t, check(1))
		})
	}
	a, err := NewJWT(JWTOptions{Keys: source})
	require.NoError(t, err)
	for bytes, want := range map[int]string{maxTokenBytes: "must be a JWT", maxTokenBytes + 1: "over the limit of 8192"} {
		_, err = a.Renew(context.Background(), strings.Repeat("x", bytes))
		require.ErrorContains(t, err, want)
	}
}
