package client_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// The connection breaks at each stage. The client always returns to its channel, and its publish
// happens once.
func TestConnectionBreaksAtAnyStage(t *testing.T) {
	stages := map[string]func(s *script) *peer{
		"before the welcome": func(s *script) *peer { return s.accept() },
		"after the welcome":  func(s *script) *peer { return s.welcome("a") },
		"after the join":     func(s *script) *peer { p := s.welcome("a"); p.expect("join"); return p },
		"after the snapshot": func(s *script) *peer {
			p := s.welcome("a")
			p.expect("join")
			p.snapshot("r", "ann", "bob")
			return p
		},
		"after the reply": func(s *script) *peer { p := s.welcome("a"); p.joined("ann", "bob"); return p },
		"after a publish": func(s *script) *peer {
			p := s.welcome("a")
			p.joined("ann", "bob")
			p.expect("publish")
			return p
		},
	}
	ends := map[string]func(p *peer){
		"cut": (*peer).cut, "restart": func(p *peer) { p.close(1012) }, "slow": func(p *peer) { p.close(4008) },
	}
	for stage, reach := range stages {
		for end, stop := range ends {
			t.Run(stage+", "+end, func(t *testing.T) {
				play(t, func(t *testing.T, s *script) {
					c := s.client(client.Options{})
					r := &record{}
					published := make(chan error, 1)
					go func() {
						ch, err := c.Join(context.Background(), "r", client.JoinOptions{OnEvent: r.add})
						if err == nil {
							_, err = ch.Publish(context.Background(), "m", 1, client.PublishOptions{})
						}
						published <- err
					}()
					stop(reach(s))
					p := s.welcome("b")
					p.joined("ann", "bob")
					p.reply(p.expect("publish"), `{"mid":"1"}`)
					require.NoError(t, <-published)
					p.quiet()
					presence := of[client.Presence](r)
					require.Equal(t, []client.Presence{{Channel: "r", Joined: []string{"ann", "bob"}, Initial: true}}, presence)
				})
			})
		}
	}
}

func TestClientReturnsQuicklyAfterARestart(t *testing.T) {
	for name, tc := range map[string]struct {
		stop    func(p *peer)
		backoff client.Backoff
		isQuick bool
	}{
		"stop": {stop: func(p *peer) { p.close(1001) }, isQuick: true},
		"drain after failed moves": {isQuick: true, stop: func(p *peer) {
			p.say(`{"type":"reconnect","payload":{"afterMs":0}}`)
			time.Sleep(25 * time.Second) // less than two heartbeats
			p.close(1012)
		}},
		"own backoff": {stop: func(p *peer) { p.close(1001) }, backoff: client.Backoff{First: 24 * time.Hour}},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				s.client(client.Options{Backoff: tc.backoff})
				p := s.welcome("a")
				s.refuse(slices.Repeat([]refusal{{status: http.StatusBadGateway}}, 1000)...)
				tc.stop(p)
				last := time.Now()
				time.Sleep(15 * time.Second)
				var longest time.Duration
				for _, at := range append(s.times(), time.Now()) {
					if at.After(last) {
						longest, last = max(longest, at.Sub(last)), at
					}
				}
				require.Equal(t, tc.isQuick, longest <= 3*time.Second, "the longest wait is %s", longest)
			})
		})
	}
}

func TestLostPublishesAreRetriedInOrder(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, r := s.start()
		var receipts []*client.Receipt
		for i := range 5 {
			receipt := publishAsync(t, ch, i, client.PublishOptions{NoKey: i >= 3, Key: []string{4: "own"}[i]})
			receipts = append(receipts, receipt)
		}
		keys := map[string]string{}
		for i := range 5 {
			q := p.expect("publish")
			keys[string(q.Payload.Payload)] = q.Payload.Key
			if i == 0 {
				p.reply(q, `{"mid":"first"}`)
			}
		}
		synctest.Wait()
		p.cut()
		synctest.Wait()
		late := publishAsync(t, ch, 5, client.PublishOptions{})
		p = s.welcome("b")
		p.joined()
		for _, want := range []string{"1", "2", "4"} {
			q := p.expect("publish")
			require.Equal(t, want, string(q.Payload.Payload))
			require.Equal(t, keys[want], q.Payload.Key)
			require.NotEmpty(t, q.Payload.Key)
			p.reply(q, `{"mid":"`+want+`"}`)
		}
		require.Equal(t, "5", string(p.expect("publish").Payload.Payload))
		mid, err := receipts[0].Wait(t.Context())
		require.NoError(t, err)
		require.Equal(t, "first", mid)
		_, err = receipts[3].Wait(t.Context())
		require.ErrorIs(t, err, client.ErrUnknownOutcome)
		mid, err = receipts[4].Wait(t.Context())
		require.NoError(t, err)
		require.Equal(t, "4", mid)
		require.Equal(t, client.Stats{Connects: 2, Breaks: 1, Retries: 3}, c.Stats())
		synctest.Wait()
		require.Equal(t, []client.Gap{{Channel: "r", Cause: client.GapReconnect}}, of[client.Gap](r))
		require.NoError(t, c.Close())
		_, err = late.Wait(context.Background())
		require.ErrorIs(t, err, client.ErrClosed)
		require.ErrorIs(t, err, client.ErrUnknownOutcome)
	})
}

// The largest publish without an answer was too large.
func TestTooLargeFrames(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{MaxFrameBytes: 1000})
		p := s.welcome("a")
		ch, _ := s.room(c, p, "ann")
		var all []*client.Receipt
		for i := range 10 {
			r := publishAsync(t, ch, strings.Repeat("x", 500/(i+1)), client.PublishOptions{})
			all = append(all, r)
			p.expect("publish")
		}
		p.close(websocket.CloseMessageTooBig)
		p = s.welcome("b")
		p.joined("ann")
		for _, r := range all[1:] {
			p.reply(p.expect("publish"), `{"mid":"1"}`)
			_, err := r.Wait(t.Context())
			require.NoError(t, err)
		}
		_, err := all[0].Wait(t.Context())
		require.ErrorIs(t, err, client.ErrTooLarge)

		p.message("2", strings.Repeat("x", 1000)) // over the client's own limit
		begin := time.Now()
		<-p.gone
		require.Less(t, time.Since(begin), time.Second, "before the next heartbeat")
	})
}

// Lost publishes go before later ones that a rate limit has delayed.
func TestLostPublishesKeepTheirPlace(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start("ann")
		var last request
		for i := range 3 {
			publishAsync(t, ch, i, client.PublishOptions{})
			last = p.expect("publish")
		}
		p.delay(last, 1000)
		synctest.Wait()
		p.cut()
		p = s.welcome("b")
		p.joined("ann")
		for i := range 3 {
			r := p.expect("publish")
			require.Equal(t, fmt.Sprint(i), string(r.Payload.Payload))
			p.reply(r, `{"mid":"1"}`)
		}
	})
}

func TestChannelsAreJoinedAgainInOrder(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("a")
		const channels = 10
		for i := range channels {
			joined := make(chan error, 1)
			go func() {
				_, err := c.Join(t.Context(), fmt.Sprint(i), client.JoinOptions{Presence: client.PresenceNone})
				joined <- err
			}()
			p.reply(p.expect("join"), `{}`)
			require.NoError(t, <-joined)
		}
		p.cut()
		p = s.welcome("b")
		for i := range channels {
			require.Equal(t, fmt.Sprint(i), p.expect("join").Payload.Channel)
		}
	})
}

func TestARefusedOriginIsReportedAtOnceAndTriedAgain(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		s.refuse(refusal{403, "10"}, refusal{403, "10"})
		begin := time.Now()
		c := s.client(client.Options{})
		var refused *client.HandshakeError
		require.ErrorAs(t, c.AwaitConnected(t.Context()), &refused)
		require.Equal(t, begin, time.Now())
		s.welcome("a")
		synctest.Wait()
		require.NoError(t, c.AwaitConnected(t.Context()))
		require.GreaterOrEqual(t, time.Since(begin), 20*time.Second)
	})
}

func TestFullGatewaysDecideHowLongToWait(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		s.refuse(slices.Repeat([]refusal{{503, "7"}}, 10)...)
		begin := time.Now()
		s.client(client.Options{})
		s.welcome("a")
		require.LessOrEqual(t, time.Since(begin), 10*8*time.Second)
	})
}

func TestRetryAfter(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		statuses := make(chan client.Status, 100)
		s.refuse(refusal{503, "7"}, refusal{429, ""}, refusal{502, "0"})
		begin := time.Now()
		c := s.client(client.Options{OnStatus: func(st client.Status) { statuses <- st }})
		p := s.welcome("a")
		at := s.times()
		require.Equal(t, begin, at[0])
		require.GreaterOrEqual(t, at[1].Sub(at[0]), 7*time.Second)
		require.LessOrEqual(t, at[1].Sub(at[0]), 8*time.Second)
		require.LessOrEqual(t, at[2].Sub(at[1]), 2*time.Second)
		require.LessOrEqual(t, at[3].Sub(at[2]), 4*time.Second)
		require.NoError(t, c.AwaitConnected(t.Context()))
		require.Equal(t, client.Stats{Connects: 1, Failures: 3}, c.Stats())
		require.Equal(t, client.StateConnecting, (<-statuses).State)
		status := <-statuses
		require.Equal(t, client.StateWaiting, status.State)
		require.ErrorContains(t, status.Err, "503")
		require.Equal(t, at[1].Sub(at[0]), status.RetryIn)

		p.say(`{"type":"error","payload":{"code":"unavailable","message":"full","retryAfterMs":50000},"ts":1}`)
		gone := time.Now()
		p.close(1013)
		p = s.welcome("b")
		require.GreaterOrEqual(t, time.Since(gone), 50*time.Second)
		require.LessOrEqual(t, time.Since(gone), 58*time.Second)

		go func() { _, _ = c.Ping(t.Context()) }()
		p.delay(p.expect("ping"), 60_000) // this only applies to the request
		gone = time.Now()
		p.close(1013)
		p = s.welcome("c")
		require.LessOrEqual(t, time.Since(gone), 16*time.Second)
		p.close(1008)
		<-c.Done()
		synctest.Wait()
		for len(statuses) > 0 {
			status = <-statuses
		}
		require.Equal(t, client.Status{State: client.StateEnded, Err: c.Err()}, status)
	})
}

func TestReconnectFromSilentGateway(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("a")
		require.NoError(t, c.AwaitConnected(t.Context()))
		begin := time.Now()
		p.keepAlive(130 * time.Second)
		require.Equal(t, "x", p.pong.Load())
		time.Sleep(20 * time.Second)
		require.NoError(t, p.ws.WriteControl(websocket.PongMessage, nil, time.Now().Add(time.Minute)))
		require.EqualValues(t, 1, c.Stats().Connects, "pings keep the connection alive")
		<-p.gone
		require.Equal(t, 180*time.Second, time.Since(begin))
		p = s.welcome("b")
		begin = time.Now()
		<-p.gone
		require.Equal(t, 30*time.Second, time.Since(begin), "two heartbeats after the welcome")
	})
}

func TestReconnectFromGatewayWithoutAnswers(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, waits := s.watched(client.Options{})
		p := s.welcome("a")
		ch, _ := s.room(c, p)
		p.keepAlive(time.Minute) // idle time does not count
		publishAsync(t, ch, 1, client.PublishOptions{})
		publishAsync(t, ch, 2, client.PublishOptions{})
		p.keepAlive(20 * time.Second)
		p.accept("1")
		p.keepAlive(30 * time.Second)
		require.Empty(t, waits)
		publishAsync(t, ch, 3, client.PublishOptions{})
		p.keepAlive(5 * time.Second)
		require.Len(t, waits, 1)
		require.EqualError(t, (<-waits).Err, "writing to a: no answer from the gateway for 30s")
		p = s.welcome("b")
		p.joined()
		p.expect("publish")
	})
}

// Writes time out even while the gateway's messages still arrive.
func TestReconnectFromGatewayThatDoesNotRead(t *testing.T) {
	for _, blocked := range []string{"pong", "request"} {
		play(t, func(t *testing.T, s *script) {
			c, waits := s.watched(client.Options{})
			p := s.welcome("a")
			ch, _ := s.room(c, p)
			synctest.Wait()
			p.ws.SetPongHandler(func(string) error { <-t.Context().Done(); return nil })
			p.keepAlive(5 * time.Second) // the gateway reads nothing after this pong
			if blocked == "pong" {
				p.keepAlive(5 * time.Second)
			} else {
				require.NoError(t, ch.StartTyping())
			}
			time.Sleep(29 * time.Second)
			p.message("1", "still there")
			require.Regexp(t, "^writing to a: .*timeout", (<-waits).Err.Error(), blocked)
		})
	}
}

func TestReconnectAfterFailedWrite(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, waits := s.watched(client.Options{})
		p := s.welcome("a")
		ch, r := s.room(c, p)
		begin := time.Now()
		s.silence(true)
		publishAsync(t, ch, 1, client.PublishOptions{})
		time.Sleep(time.Second)
		p.message("1", "was already on its way")
		<-p.gone
		s.silence(false)
		require.EqualError(t, (<-waits).Err, "writing to a: no route to host")
		require.Equal(t, []string{"1"}, mids(r))
		p = s.welcome("b")
		p.joined()
		p.accept("1")
		require.Less(t, time.Since(begin), 5*time.Second, "long before the next heartbeat")
	})
}

func TestReconnectWithoutWelcome(t *testing.T) {
	const wait = `{"type":"error","payload":{"code":"unavailable","message":"full","retryAfterMs":5000},"ts":1}`
	for name, tt := range map[string]struct {
		welcome func(p *peer)
		after   time.Duration
		err     string
	}{
		"no answer":    {func(*peer) {}, 12 * time.Second, "waiting for the welcome of ws://gateway/ws: "},
		"cut":          {func(p *peer) { synctest.Wait(); p.cut() }, 0, "waiting for the welcome"},
		"invalid":      {func(p *peer) { p.say("{") }, 0, "parsing a frame"},
		"other frame":  {func(p *peer) { p.say(`{"type":"future"}`) }, 12 * time.Second, "waiting for the welcome"},
		"asks to wait": {func(p *peer) { p.say(wait); p.close(1013) }, 5 * time.Second, "code 1013: test"},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c, waits := s.watched(client.Options{})
				begin := time.Now()
				tt.welcome(s.accept())
				require.Empty(t, c.Gateway())
				ctx, cancel := context.WithTimeout(t.Context(), 0)
				defer cancel()
				require.ErrorIs(t, c.AwaitConnected(ctx), context.DeadlineExceeded)
				s.welcome("b")
				require.InDelta(t, tt.after.Seconds()+0.5, time.Since(begin).Seconds(), 0.5)
				require.ErrorContains(t, (<-waits).Err, tt.err)
			})
		})
	}
}

// A slow OnStatus misses some states, but never the last one.
func TestSlowOnStatus(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		s.refuse(slices.Repeat([]refusal{{503, ""}}, 40)...)
		statuses := make(chan client.Status)
		s.client(client.Options{
			Backoff: client.Backoff{Max: time.Second}, OnStatus: func(st client.Status) { statuses <- st },
		})
		s.welcome("a")
		synctest.Wait()
		n := 1
		for st := <-statuses; st.State != client.StateConnected; st = <-statuses {
			n++
		}
		require.InDelta(t, 65, n, 2)
		synctest.Wait()
		require.Empty(t, statuses)
	})
}

func TestTokens(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		asked := 0
		c := s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
			asked++
			if asked == 2 {
				return "", errors.New("issuer is down")
			}
			return "token-" + string(rune('0'+asked)), nil
		}})
		p := s.welcome("a")
		require.Equal(t, "Bearer token-1", s.request(0).Header.Get("Authorization"))
		time.Sleep(10 * time.Second)
		p.cut()
		p = s.welcome("b")
		require.Equal(t, "Bearer token-1", s.request(1).Header.Get("Authorization"), "a token is reused until it is refused")
		time.Sleep(10 * time.Second)
		p.close(4001) // TokenFunc fails once and is called again
		p = s.welcome("c")
		require.Equal(t, "Bearer token-3", s.request(2).Header.Get("Authorization"))
		time.Sleep(10 * time.Second)

		s.refuse(refusal{401, ""}, refusal{401, ""}, refusal{401, ""})
		p.cut()
		p = s.welcome("d")
		at := s.times()
		require.Equal(t, at[3], at[4], "an expired token is replaced at once")
		require.Equal(t, "Bearer token-6", s.request(6).Header.Get("Authorization"))
		p.close(4001)
		s.welcome("e")
		require.NoError(t, c.Err())
		require.Less(t, len(s.times()), 10, "retries are spaced out")
	})
}

func TestPermanentErrors(t *testing.T) {
	for status, advice := range map[int]string{
		200: "would not help", 300: "use the target URL", 400: "would not help", 401: "no TokenFunc", 403: "forbidden",
		404: "would not help",
	} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				s.refuse(refusal{status, ""})
				c := s.client(client.Options{Token: "secret"})
				err := c.AwaitConnected(t.Context())
				var refused *client.HandshakeError
				require.ErrorAs(t, err, &refused)
				require.Equal(t, status, refused.Status)
				require.Equal(t, "not now", refused.Message)
				require.ErrorContains(t, err, "connecting to ws://gateway/ws: ")
				require.ErrorContains(t, err, advice)
				require.NotContains(t, err.Error(), "secret")
				<-c.Done()
				require.Equal(t, err, c.Err())
				_, err = c.Join(t.Context(), "r", client.JoinOptions{})
				require.ErrorIs(t, err, refused)
			})
		})
	}
	for _, code := range []int{1008, 4001} {
		t.Run(fmt.Sprint(code), func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(client.Options{Token: "secret"})
				p := s.welcome("a")
				_, r := s.room(c, p)
				p.close(code)
				<-c.Done()
				synctest.Wait()
				var closed *client.CloseError
				require.ErrorAs(t, c.Err(), &closed)
				require.Equal(t, &client.CloseError{Code: code, Reason: "test"}, closed)
				ended := of[client.Ended](r)
				require.Len(t, ended, 1)
				require.Equal(t, c.Err(), ended[0].Err)
			})
		})
	}
}

func TestConnectReturnsLastError(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		s.refuse(refusal{503, "3600"})
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_, err := client.Connect(ctx, "ftp://gateway", client.Options{})
		require.ErrorContains(t, err, "client URL")
		_, err = client.Connect(ctx, "ws://gateway", client.Options{DialContext: s.dial, Proxy: http.ProxyURL(nil)})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, "status 503: not now")
	})
}

// watched returns a connecting client, and its status after each failure.
func (s *script) watched(opts client.Options) (*client.Client, <-chan client.Status) {
	s.t.Helper()
	waits := make(chan client.Status, 1000)
	opts.OnStatus = func(st client.Status) {
		if st.State == client.StateWaiting {
			waits <- st
		}
	}
	return s.client(opts), waits
}

func TestAnOversizedTokenFailsWithItsCause(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{Token: strings.Repeat("x", 20_000)})
		<-c.Done()
		require.ErrorContains(t, c.Err(), "token of 20000 bytes is over the limit of 8192")
	})
}

func TestTemporaryRefusals(t *testing.T) {
	for _, status := range []int{401, 408, 425, 429, 500} {
		play(t, func(t *testing.T, s *script) {
			after := "7"
			if status == 500 { // the header may also be a date
				after = time.Now().Add(7 * time.Second).UTC().Format(http.TimeFormat)
			}
			s.refuse(refusal{status, after})
			_, waits := s.watched(client.Options{TokenFunc: func(context.Context) (string, error) { return "t", nil }})
			s.welcome("a")
			st := <-waits
			require.Equal(t, &client.HandshakeError{Status: status, Message: "not now", RetryAfter: 7 * time.Second}, st.Err)
			require.InDelta(t, 7.5, st.RetryIn.Seconds(), 0.5, "status %d", status)
		})
	}
}

// Only the first refused token since a stable connection is replaced without a backoff.
func TestBackoffAfterRefusedTokens(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, waits := s.watched(client.Options{TokenFunc: func(context.Context) (string, error) { return "t", nil }})
		s.welcome("a").close(4001)
		require.Equal(t, client.Status{
			State: client.StateWaiting, Gateway: "a", ConnID: "a-1", Err: &client.CloseError{Code: 4001, Reason: "test"},
		}, <-waits)
		s.welcome("b").close(4001)
		require.Positive(t, (<-waits).RetryIn)
		p := s.welcome("b")
		p.say(`{"type":"error","payload":{"code":"unauthorized","message":"test","retryAfterMs":50000},"ts":1}`)
		p.close(4001)
		require.GreaterOrEqual(t, (<-waits).RetryIn, 50*time.Second)
		s.welcome("c").cut()
		require.ErrorContains(t, (<-waits).Err, "reading from c: ")
	})
}

// A publish that breaks every connection must not do so forever.
func TestLostPublishIsGivenUp(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		receipt := publishAsync(t, ch, 1, client.PublishOptions{})
		for range 5 {
			p.expect("publish")
			p.cut()
			p = s.welcome("b")
			p.joined()
		}
		p.quiet()
		_, err := receipt.Wait(t.Context())
		require.ErrorIs(t, err, client.ErrUnknownOutcome)
	})
}

func TestProblemsAreLogged(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		var log strings.Builder
		slowEnd := func(_ []string, a slog.Attr) slog.Attr {
			if a.Value.String() == string(client.StateEnded) {
				time.Sleep(time.Millisecond) // the gateway confirms the close in the meantime: not a failure
			}
			return a
		}
		c := s.client(client.Options{
			Logger:    slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug, ReplaceAttr: slowEnd})),
			TokenFunc: func(context.Context) (string, error) { return "secret", nil },
		})
		p := s.welcome("a")
		p.say("{")
		p.tell("error", `"code":"new","message":"why"`)
		p.say(askToRenew)
		p.reply(p.expect("auth"), renewed)
		joined := startJoin(t.Context(), c, "r")
		p.refuse(p.expect("join"), client.CodeForbidden, 0)
		p.refuse(p.expect("auth"), client.CodeForbidden, 0)
		require.Error(t, <-joined)
		p.cut()
		s.welcome("b")
		synctest.Wait()
		require.NoError(t, c.Close())
		for _, line := range []string{
			`DEBUG msg="connection state" state=connected gateway=a conn=a-1`,
			`WARN msg="frame skipped" gateway=a conn=a-1`,
			`INFO msg="gateway reported an error" gateway=a conn=a-1 error="refused by the gateway: new: why"`,
			`INFO msg="token renewal failed" gateway=a conn=a-1`,
			`WARN msg="channel join refused" channel=r`,
			`INFO msg="connection lost"`,
			`INFO msg="connection failed"`,
		} {
			require.Equal(t, 1, strings.Count(log.String(), line), "%s in\n%s", line, &log)
		}
		require.NotContains(t, log.String(), "secret")
	})
}
