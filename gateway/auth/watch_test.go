package auth

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A scripted verifier returns the given error.
type scripted struct{ err error }

func (s *scripted) Authenticate(*http.Request) (Identity, error)    { return Identity{}, s.err }
func (s *scripted) Renew(context.Context, string) (Identity, error) { return Identity{}, s.err }

func TestWatchNoticesThatMostClientsAreRefused(t *testing.T) {
	now := time.Unix(1e9, 0)
	verifier := &scripted{}
	w := NewWatch(verifier, func() time.Time { return now })
	connect := func(n int, err error) {
		verifier.err = err
		for i := range n {
			if i%2 == 0 {
				_, err = w.Authenticate(nil)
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
