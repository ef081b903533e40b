package auth

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
)

// A scripted verifier returns the given error.
type scripted struct{ err error }

func (s *scripted) Authenticate(*http.Request) (Identity, error)    { return Identity{}, s.err }
func (s *scripted) Renew(context.Context, string) (Identity, error) { return Identity{}, s.err }

func withToken(token string) *http.Request {
	return &http.Request{Header: http.Header{"Authorization": {"Bearer " + token}}}
}

func TestWatchNoticesThatMostClientsAreRefused(t *testing.T) {
	now := time.Unix(1e9, 0)
	verifier := &scripted{}
	w := NewWatch(verifier, func() time.Time { return now })
	connect := func(n int, err error) {
		verifier.err = err
		for i := range n {
			if i%2 == 0 {
				_, err = w.Authenticate(withToken("a"))
			} else {
				_, err = w.Renew(t.Context(), "")
			}
			require.Equal(t, verifier.err, err)
		}
	}
	expired := invalidToken("token has expired")
	connect(100, unauthorized("", "missing token"))
	connect(100, errors.New("internal"))
	connect(minRefused-1, expired)
	require.Nil(t, w.Refusals(), "a single client")
	connect(1, expired)
	require.Equal(t, &Refusals{Count: minRefused, Error: "token has expired"}, w.Refusals())
	connect(minRefused, nil)
	require.Nil(t, w.Refusals(), "as many were accepted")
	now = now.Add(30 * time.Second)
	connect(1, unavailable("no keys"))
	require.Equal(t, &Refusals{Count: minRefused + 1, Error: "no keys"}, w.Refusals())
	now = now.Add(30 * time.Second)
	require.Nil(t, w.Refusals(), "the first ones were a minute ago")
	connect(minRefused, expired)
	require.Equal(t, &Refusals{Count: minRefused + 1, Error: "token has expired"}, w.Refusals())
}

// The operator holds a rollout while the keys seem wrong, and until the gateway accepts tokens.
func TestOnlyAcceptedTokensEndTheWarningAboutTheKeys(t *testing.T) {
	wrongKey := invalidToken("%s", describe(jwt.ErrTokenSignatureInvalid))
	type burst struct {
		n   int
		err error
	}
	for name, test := range map[string]struct {
		bursts          []burst
		warns, accepted bool
	}{
		"no clients":               {nil, false, false},
		"the right key":            {[]burst{{3, nil}}, false, true},
		"a wrong key":              {[]burst{{3, wrongKey}}, true, false},
		"a key that went wrong":    {[]burst{{5, nil}, {minRefused, wrongKey}}, true, false},
		"few tokens are accepted":  {[]burst{{20, wrongKey}, {2, nil}, {1, wrongKey}, {2, nil}}, true, false},
		"the backend has followed": {[]burst{{100, wrongKey}, {3, nil}}, false, true},
		"a few forged tokens":      {[]burst{{3, nil}, {minRefused - 1, wrongKey}}, false, false},
		"a tab with an old token":  {[]burst{{100, invalidToken("%s", describe(jwt.ErrTokenExpired))}}, false, false},
		"a scanner":                {[]burst{{100, invalidToken("%s", describe(jwt.ErrTokenMalformed))}}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			now, verifier := time.Unix(1e9, 0), &scripted{}
			w := NewWatch(verifier, func() time.Time { return now })
			for i, b := range test.bursts {
				verifier.err = b.err
				for j := range b.n {
					_, _ = w.Authenticate(withToken(strconv.Itoa(1000*i + j)))
				}
			}
			now = now.Add(24 * time.Hour)
			require.Equal(t, test.warns, w.Misconfiguration() != nil)
			require.Equal(t, test.accepted, w.Accepts())
		})
	}
}

func TestRenewalsOfTheClientsThatGotInDoNotEndTheWarning(t *testing.T) {
	now, verifier := time.Unix(1e9, 0), &scripted{err: invalidToken("%s", describe(jwt.ErrTokenSignatureInvalid))}
	w := NewWatch(verifier, func() time.Time { return now })
	for i := range minRefused {
		_, _ = w.Authenticate(withToken(strconv.Itoa(i)))
	}
	now, verifier.err = now.Add(time.Hour), nil
	for range 100 {
		_, _ = w.Renew(t.Context(), "valid")
	}
	require.Error(t, w.Misconfiguration())
	require.False(t, w.Accepts())
}

func TestOneClientWithAStaleTokenDoesNotOutvoteTheOthers(t *testing.T) {
	now, verifier := time.Unix(1e9, 0), &scripted{}
	w := NewWatch(verifier, func() time.Time { return now })
	for range enough {
		verifier.err = invalidToken("%s", describe(jwt.ErrTokenSignatureInvalid))
		for range 10 {
			now = now.Add(30 * time.Second)
			_, _ = w.Authenticate(withToken("stale"))
		}
		require.NoError(t, w.Misconfiguration())
		verifier.err = nil
		_, _ = w.Authenticate(withToken("valid"))
	}
	require.True(t, w.Accepts())
}
