package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// token returns a token for a script, which does not check it.
func token(t *testing.T, lifetime time.Duration) string {
	t.Helper()
	claims := jwt.MapClaims{"exp": time.Now().Add(lifetime).Unix()}
	signed, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte("x"))
	require.NoError(t, err)
	return signed
}

// After a reconnect, the client uses the renewed token.
func TestRenewedTokenIsReused(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		var tokens []string
		s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
			tokens = append(tokens, token(t, 20*time.Second))
			return tokens[len(tokens)-1], nil
		}})
		old := s.welcome("a")
		old.reply(old.expect("auth"), `{"expiresAt":0}`)
		synctest.Wait()
		old.cut()
		s.welcome("b")
		require.Len(t, tokens, 2)
		require.Equal(t, "Bearer "+tokens[0], s.request(0).Header.Get("Authorization"))
		require.Equal(t, "Bearer "+tokens[1], s.request(1).Header.Get("Authorization"))
	})
}

const (
	askToRenew = `{"type":"starling:renew","payload":{"withinMs":10000},"ts":1}`
	renewed    = `{"expiresAt":0}`
)

// Tokens are renewed on time if the clock of this machine is wrong.
func TestRenewalWithWrongClock(t *testing.T) {
	for _, ahead := range []time.Duration{-time.Hour, time.Hour} {
		t.Run(ahead.String(), func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
					return token(t, ahead+20*time.Second) + "\n", nil
				}})
				p := s.accept()
				gatewayNow := time.Now().Add(ahead).UnixMilli()
				p.say(`{"type":"welcome","payload":{"connId":"a","gateway":"a","heartbeatMs":0},"ts":%d}`, gatewayNow)
				begin := time.Now()
				for i := range 3 {
					auth := p.expect("auth")
					require.NotContains(t, auth.Payload.Token, "\n")
					require.Equal(t, time.Duration(i+1)*15*time.Second, time.Since(begin).Round(time.Second))
					p.reply(auth, renewed)
				}
			})
		})
	}
}

// A gateway can ask for a new token, for example after a change of permissions.
func TestRequestedRenewal(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		calls := 0
		c := s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
			calls++
			return fmt.Sprint("token-", calls), nil
		}})
		p := s.welcome("a")
		p.say(askToRenew)
		r := p.expect("auth")
		require.Equal(t, "token-2", r.Payload.Token)
		p.reply(r, renewed)
		require.NoError(t, c.Close())

		s.client(client.Options{Token: token(t, 10*time.Second)})
		p = s.welcome("a")
		p.say(askToRenew)
		time.Sleep(afterPause)
		p.quiet()
	})
}

// However useless its results are, TokenFunc is called every few seconds at most.
func TestTokensAreNotRequestedTooOften(t *testing.T) {
	for name, lifetime := range map[string]time.Duration{
		"expired": -time.Hour, "about to expire": time.Second, "empty": 0, "error": 0,
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				var asked atomic.Int64
				s.refuse(slices.Repeat([]refusal{{status: http.StatusUnauthorized}}, 1000)...)
				s.client(client.Options{
					Backoff: client.Backoff{First: time.Millisecond, Max: time.Millisecond},
					TokenFunc: func(context.Context) (string, error) {
						asked.Add(1)
						switch name {
						case "empty":
							return "", nil
						case "error":
							return "", errors.New("issuer is down")
						}
						return token(t, lifetime), nil
					},
				})
				time.Sleep(time.Minute)
				require.InDelta(t, 21, asked.Load(), 1)
			})
		})
	}
	t.Run("forbidden joins", func(t *testing.T) {
		play(t, func(t *testing.T, s *script) {
			var asked atomic.Int64
			c := s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
				asked.Add(1)
				return token(t, time.Second), nil
			}})
			p := s.welcome("a")
			for range 60 {
				startJoin(t.Context(), c, "r")
				time.Sleep(time.Second)
				for len(p.in) > 0 {
					if r := <-p.in; r.Type == "join" {
						p.refuse(r, client.CodeForbidden, 0)
					} else {
						p.reply(r, renewed)
					}
				}
			}
			require.InDelta(t, 21, asked.Load(), 1)
		})
	})
}

// startJoin joins a channel in the background and returns the result.
func startJoin(ctx context.Context, c *client.Client, name string) <-chan error {
	done := make(chan error, 1)
	go func() {
		_, err := c.Join(ctx, name, client.JoinOptions{})
		done <- err
	}()
	return done
}

// A forbidden join is repeated once with a new token. The next renewal follows the expiry of the
// token that the gateway has.
func TestForbiddenJoin(t *testing.T) {
	for name, tc := range map[string]struct {
		tokenErr error
		answer   func(p *peer)
		joined   bool
		next     time.Duration
	}{
		"new permission": {
			answer: func(p *peer) { p.reply(p.expect("auth"), renewed); p.joined() }, joined: true, next: 6 * time.Second,
		},
		"no permission": {
			answer: func(p *peer) {
				p.reply(p.expect("auth"), renewed)
				p.refuse(p.expect("join"), client.CodeForbidden, 0)
			},
			next: 6 * time.Second,
		},
		"no new token": {tokenErr: errors.New("issuer is down"), answer: func(*peer) {}, next: 15 * time.Second},
		"unknown request": {
			answer: func(p *peer) { p.refuse(p.expect("auth"), "unknown_type", 0) }, next: 15 * time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				var asked atomic.Int64
				c := s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
					switch asked.Add(1) {
					case 1:
						return token(t, 20*time.Second), nil
					case 2:
						return token(t, 8*time.Second), tc.tokenErr
					default:
						return token(t, time.Hour), nil
					}
				}})
				p := s.welcome("a")
				begin := time.Now()
				done := startJoin(t.Context(), c, "r")
				p.refuse(p.expect("join"), client.CodeForbidden, 0)
				tc.answer(p)
				if err := <-done; tc.joined {
					require.NoError(t, err)
				} else {
					var refused *client.Error
					require.ErrorAs(t, err, &refused)
					require.Equal(t, client.CodeForbidden, refused.Code)
				}
				p.quiet()
				require.EqualValues(t, 2, asked.Load())
				p.reply(p.expect("auth"), renewed)
				require.Equal(t, tc.next, time.Since(begin))
				time.Sleep(afterPause)
				p.quiet()
			})
		})
	}
}

// tokenQueue returns a TokenFunc whose second and later tokens come from the test. Calls must not
// overlap, because an older token could replace a newer one.
func tokenQueue(t *testing.T) (next chan<- string, get func(context.Context) (string, error)) {
	t.Helper()
	var busy atomic.Bool
	tokens := make(chan string, 1)
	tokens <- "first"
	return tokens, func(ctx context.Context) (string, error) {
		if busy.Swap(true) {
			t.Error("TokenFunc is called twice at the same time")
		}
		defer busy.Store(false)
		select {
		case token := <-tokens:
			return token, nil
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
}

// Joins share a renewal that began after they were sent. A later join may need a newer token.
func TestForbiddenJoinsShareRenewals(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		tokens, get := tokenQueue(t)
		c := s.client(client.Options{TokenFunc: get})
		p := s.welcome("a")
		joins := []<-chan error{startJoin(t.Context(), c, "r1"), startJoin(t.Context(), c, "r2")}
		first, second := p.expect("join"), p.expect("join")
		p.refuse(first, client.CodeForbidden, 0)
		synctest.Wait()
		joins = append(joins, startJoin(t.Context(), c, "late"))
		p.refuse(second, client.CodeForbidden, 0)
		p.refuse(p.expect("join"), client.CodeForbidden, 0)
		time.Sleep(5 * time.Second) // the rate limit would allow another call
		synctest.Wait()

		tokens <- "second"
		p.reply(p.expect("auth"), renewed)
		p.joined()
		p.joined()
		p.quiet()
		tokens <- "third"
		p.reply(p.expect("auth"), renewed)
		p.joined()
		for _, done := range joins {
			require.NoError(t, <-done)
		}
		p.quiet()
	})
}

func TestChannelIsLeftDuringRenewal(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		tokens, get := tokenQueue(t)
		c := s.client(client.Options{TokenFunc: get})
		p := s.welcome("a")
		ctx, cancel := context.WithCancel(t.Context())
		done := startJoin(ctx, c, "r")
		p.refuse(p.expect("join"), client.CodeForbidden, 0)
		synctest.Wait()
		cancel()
		require.ErrorIs(t, <-done, context.Canceled)
		p.expect("leave")
		tokens <- "second"
		p.reply(p.expect("auth"), renewed)
		p.quiet()
	})
}

func TestMoveWithForbiddenJoin(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		tokens, get := tokenQueue(t)
		c := s.client(client.Options{TokenFunc: get})
		old := s.welcome("a")
		_, r := s.room(c, old, "ann")
		old.say(askToMove)
		next := s.welcome("b")
		next.refuse(next.expect("join"), client.CodeForbidden, 0)
		tokens <- "second"
		next.reply(next.expect("auth"), renewed)
		next.joined("ann")
		<-old.gone
		old.quiet()
		require.Empty(t, of[client.Ended](r))
		require.Empty(t, of[client.Gap](r))
	})
}

// A channel ends if a new token no longer allows what the client does there.
func TestLostPermissions(t *testing.T) {
	for _, tc := range []struct {
		mode    client.PresenceMode
		request string
		ends    bool
	}{
		{client.PresenceFull, "auth", true},
		{client.PresenceFull, "presence", true},
		{client.PresenceFull, "typing", false},
		{client.PresenceNone, "auth", true},
		{client.PresenceNone, "presence", false},
	} {
		t.Run(fmt.Sprint(tc.mode, " ", tc.request), func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(client.Options{})
				p := s.welcome("a")
				r := &record{}
				s.roomWith(c, p, client.JoinOptions{Presence: tc.mode, OnEvent: r.add}, "ann")
				p.say(`{"type":"error","payload":{"code":"forbidden","message":"test","channel":"r","request":%q},"ts":1}`, tc.request)
				if !tc.ends {
					p.quiet()
					require.Empty(t, of[client.Ended](r))
					return
				}
				p.expect("leave")
				synctest.Wait()
				ended := of[client.Ended](r)
				require.Len(t, ended, 1)
				require.Equal(t, client.Ended{Channel: "r", Err: &client.Error{
					Code: client.CodeForbidden, Message: "test", Channel: "r", Request: tc.request,
				}}, ended[0])
			})
		})
	}
}

func TestTokensWithoutExpiryAreKept(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{TokenFunc: func(context.Context) (string, error) { return "opaque", nil }})
		p := s.accept()
		p.say(`{"type":"welcome","payload":{},"ts":%d}`, time.Now().Add(time.Hour).UnixMilli())
		joined := startJoin(t.Context(), c, "r")
		p.refuse(p.expect("join"), client.CodeTooManyChannels, 0) // a new token would not help
		time.Sleep(time.Minute)
		p.quiet()
		require.ErrorContains(t, <-joined, "too_many_channels")
		ch, _ := s.room(c, p)
		publishAsync(t, ch, 1, client.PublishOptions{})
		p.accept("1")
	})
}

func TestRenewalsEndWithTheirConnection(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		var asked atomic.Int64
		s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
			asked.Add(1)
			return token(t, 20*time.Second), nil
		}})
		s.welcome("a").cut() // before a renewal
		p := s.welcome("b")
		p.expect("auth")
		s.refuse(refusal{503, "300"})
		p.cut() // during a renewal
		time.Sleep(time.Minute)
		require.EqualValues(t, 2, asked.Load())
	})
}
