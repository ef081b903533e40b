package client_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// afterPause is longer than the pauses in these tests, and shorter than the client's read timeout.
const afterPause = 15 * time.Second

func (p *peer) accept(want string) request {
	p.t.Helper()
	r := p.expect("publish")
	require.Equal(p.t, want, string(r.Payload.Payload))
	p.reply(r, `{"mid":"m`+want+`"}`)
	return r
}

func publishAsync(t *testing.T, ch *client.Channel, payload any, opts client.PublishOptions) *client.Receipt {
	t.Helper()
	r, err := ch.PublishAsync("m", payload, opts)
	require.NoError(t, err)
	return r
}

func TestRateLimitedPublishesAreRetried(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		receipts := make([]*client.Receipt, 0, 7)
		for i := range 5 {
			key := []string{"", "", "", "", "own"}[i]
			receipts = append(receipts, publishAsync(t, ch, i, client.PublishOptions{NoKey: i == 2, Key: key}))
		}
		sent := make([]request, 0, 5)
		for range 5 {
			sent = append(sent, p.expect("publish"))
		}
		require.Empty(t, sent[2].Payload.Key)
		require.Equal(t, "own", sent[4].Payload.Key)
		p.reply(sent[1], `{"mid":"m1"}`)
		p.delay(sent[0], 3000)
		p.delay(sent[2], 2000) // the longest wait counts
		p.delay(sent[3], 1000)
		p.reply(sent[4], `{"mid":"m4"}`)
		begin := time.Now()
		synctest.Wait()
		receipts = append(
			receipts, publishAsync(t, ch, 5, client.PublishOptions{}), publishAsync(t, ch, 6, client.PublishOptions{}),
		)
		p.quiet()

		// One at a time, in order, with the same keys.
		for _, i := range []int{0, 2, 3} {
			again := p.expect("publish")
			require.Equal(t, 3*time.Second, time.Since(begin))
			sent[i].Payload.Follows = ""
			require.Equal(t, sent[i].Payload, again.Payload)
			p.quiet()
			p.reply(again, `{"mid":"m`+string(again.Payload.Payload)+`"}`)
		}
		p.accept("5")
		p.accept("6")
		require.NoError(t, c.Flush(t.Context()))
		for i, r := range receipts {
			mid, err := r.Wait(t.Context())
			require.NoError(t, err)
			require.Equal(t, "m"+string(rune('0'+i)), mid)
		}
		require.Equal(t, client.Stats{Connects: 1, Delayed: 3}, c.Stats())
	})
}

func TestOldestPublishGoesFirst(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, r, _ := s.start()
		wait := async(func() (*client.Channel, error) { return c.Join(t.Context(), "other", client.JoinOptions{}) })
		p.joined()
		other, err := wait()
		require.NoError(t, err)
		publishAsync(t, r, 0, client.PublishOptions{})
		p.refuse(p.expect("publish"), client.CodeUnavailable, 0) // for a second
		synctest.Wait()
		for i, ch := range []*client.Channel{other, r, other, r} {
			publishAsync(t, ch, i+1, client.PublishOptions{})
		}
		p.quiet()
		for _, want := range []string{"0", "1", "2", "3", "4"} {
			p.accept(want)
		}
		p.cut()
		p = s.welcome("b")
		p.joined()
		join := p.expect("join") // of the other channel
		publishAsync(t, other, 5, client.PublishOptions{})
		publishAsync(t, r, 6, client.PublishOptions{})
		p.accept("6")
		p.reply(join, `{}`)
		p.accept("5")
	})
}

func TestThrottleWindowGrows(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		for i := range 30 {
			publishAsync(t, ch, i, client.PublishOptions{})
		}
		first := p.expect("publish")
		for range 29 {
			p.reply(p.expect("publish"), `{"mid":"x"}`)
		}
		p.delay(first, 1)
		synctest.Wait()
		for i := range 30 {
			publishAsync(t, ch, i, client.PublishOptions{})
		}
		most := 0
		for left := 31; left > 0; {
			synctest.Wait()
			time.Sleep(time.Millisecond)
			n := len(p.in)
			most = max(most, n)
			for range n {
				p.reply(p.expect("publish"), `{"mid":"x"}`)
			}
			left -= n
		}
		require.Equal(t, 3, most, "one more for every ten successes")
	})
}

func TestDelayedPublishEndsWithContext(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		failed := make(chan error, 1)
		go func() {
			_, err := ch.Publish(ctx, "m", 1, client.PublishOptions{})
			failed <- err
		}()
		p.delay(p.expect("publish"), 10_000)
		err := <-failed
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NotErrorIs(t, err, client.ErrUnknownOutcome, "the publish has not happened")
		var refused *client.Error
		require.ErrorAs(t, err, &refused)
		require.Equal(t, 10*time.Second, refused.RetryAfter)
		require.NoError(t, c.Flush(t.Context()))
		time.Sleep(afterPause)
		p.quiet()

		// A publish whose context ends in flight is not sent again after a refusal.
		ctx, cancel = context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err = ch.Publish(ctx, "m", 2, client.PublishOptions{})
		require.ErrorIs(t, err, client.ErrUnknownOutcome)
		p.delay(p.expect("publish"), 10)
		require.NoError(t, c.Flush(t.Context()))
		time.Sleep(afterPause)
		p.quiet()
	})
}

func TestDelayedPublishTimesOut(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{PublishQueueBytes: 1000})
		p := s.welcome("a")
		ch, _ := s.room(c, p)
		begin := time.Now()
		receipt := publishAsync(t, ch, 1, client.PublishOptions{})
		p.delay(p.expect("publish"), 20_000)
		synctest.Wait()
		_, err := ch.PublishAsync("m", strings.Repeat("x", 1000), client.PublishOptions{})
		require.ErrorIs(t, err, client.ErrQueueFull, "delayed publishes use the queue's space")
		for range 4 {
			p.delay(p.expect("publish"), 20_000)
		}
		_, err = receipt.Wait(t.Context())
		var refused *client.Error
		require.ErrorAs(t, err, &refused)
		require.Equal(t, client.CodeRateLimited, refused.Code)
		require.NotErrorIs(t, err, client.ErrUnknownOutcome)
		require.Equal(t, 80*time.Second, time.Since(begin))

		receipt = publishAsync(t, ch, 1, client.PublishOptions{})
		p.expect("publish")
		p.cut()
		p = s.welcome("b")
		p.joined()
		p.delay(p.expect("publish"), 100_000)
		_, err = receipt.Wait(t.Context())
		require.ErrorIs(t, err, client.ErrUnknownOutcome, "the first attempt may have succeeded")
	})
}

func TestDelayedPublishEndsWithChannel(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		receipt := publishAsync(t, ch, 1, client.PublishOptions{})
		p.delay(p.expect("publish"), 1000)
		synctest.Wait()
		go func() { p.reply(p.expect("leave"), `{"channel":"r","nowAbsent":true}`) }()
		require.NoError(t, ch.Leave(t.Context()))
		_, err := receipt.Wait(t.Context())
		require.ErrorIs(t, err, client.ErrLeft)
		require.NotErrorIs(t, err, client.ErrUnknownOutcome)
		time.Sleep(afterPause)
		p.quiet()
	})
}

func TestDelayedPublishSurvivesMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		lost := publishAsync(t, ch, 1, client.PublishOptions{})
		key := p.expect("publish").Payload.Key
		p.cut()
		p = s.welcome("b")
		p.joined()
		again := p.expect("publish")
		require.Equal(t, key, again.Payload.Key)
		p.delay(again, 2000) // the first attempt may still have succeeded
		synctest.Wait()
		p.say(askToMove)
		next := s.welcome("c")
		next.joined()
		last := next.accept("1")
		require.Equal(t, key, last.Payload.Key)
		_, err := lost.Wait(t.Context())
		require.NoError(t, err)
		p.quiet()
	})
}

// A gateway that starts to refuse must not see more back-to-back requests than it allows.
func TestInFlightLimit(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		for i := range 300 {
			publishAsync(t, ch, i, client.PublishOptions{})
		}
		sent := make([]request, 256)
		for i := range sent {
			sent[i] = p.expect("publish")
		}
		p.quiet()
		for _, r := range sent[:3] {
			p.reply(r, `{"mid":"x"}`)
		}
		for range 3 {
			p.expect("publish")
		}
		p.quiet()
	})
}

// Gateways forget keys after two minutes. A later retry would deliver the message twice.
func TestLostPublishIsNotRetriedTooLate(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		receipt := publishAsync(t, ch, 1, client.PublishOptions{})
		p.expect("publish")
		begin := time.Now()
		away := refusal{status: http.StatusServiceUnavailable, retryAfter: "60"}
		s.refuse(away, away, away)
		p.cut()
		p = s.welcome("b")
		p.joined()
		require.Greater(t, time.Since(begin), 2*time.Minute)
		_, err := receipt.Wait(t.Context())
		require.ErrorIs(t, err, client.ErrUnknownOutcome)
		require.ErrorContains(t, err, "sent "+time.Since(begin).Round(time.Second).String()+" ago")
		p.quiet()
		require.NoError(t, c.Flush(t.Context()))
	})
}

// An abandoned publish is not sent again either.
func TestLostPublishIsNotRetriedAfterContext(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		s.refuse(refusal{status: http.StatusServiceUnavailable, retryAfter: "30"})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		failed := make(chan error, 1)
		go func() {
			_, err := ch.Publish(ctx, "m", 1, client.PublishOptions{})
			failed <- err
		}()
		p.expect("publish")
		synctest.Wait()
		p.cut()
		require.ErrorIs(t, <-failed, client.ErrUnknownOutcome)
		p = s.welcome("b")
		p.joined()
		p.quiet()
		require.NoError(t, c.Flush(t.Context()))
	})
}

func TestFlushWaitsForAllPublishes(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		publishAsync(t, ch, 1, client.PublishOptions{})
		publishAsync(t, ch, 2, client.PublishOptions{})
		flushed := make(chan error, 1)
		go func() { flushed <- c.Flush(t.Context()) }()
		synctest.Wait()
		p.accept("1")
		synctest.Wait()
		require.Empty(t, flushed)
		p.accept("2")
		require.NoError(t, <-flushed)
	})
}

// Gateways drop a member's publishes with a known key, even if they come from another client.
func TestDefaultKeysDiffer(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		keys := map[string]bool{}
		for range 2 {
			_, p, ch, _ := s.start()
			for range 2 {
				publishAsync(t, ch, 1, client.PublishOptions{})
				key := p.accept("1").Payload.Key
				require.Regexp(t, `^[\w-]{20,64}$`, key)
				keys[key] = true
			}
		}
		require.Len(t, keys, 4)
	})
}

func TestPauseIsLimited(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		publishAsync(t, ch, 1, client.PublishOptions{})
		p.delay(p.expect("publish"), 300_000)
		p.keepAlive(95 * time.Second)
		publishAsync(t, ch, 2, client.PublishOptions{})
		begin := time.Now()
		p.accept("2")
		require.Equal(t, 5*time.Second, time.Since(begin))
	})
}

func TestWaitingChannelHoldsUpNoOther(t *testing.T) {
	for _, code := range []client.Code{client.CodeUnavailable, client.CodeRateLimited} {
		t.Run(string(code), func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(client.Options{PublishQueueBytes: 800})
				p := s.welcome("a")
				r, _ := s.room(c, p)
				wait := async(func() (*client.Channel, error) { return c.Join(t.Context(), "other", client.JoinOptions{}) })
				p.joined()
				other, err := wait()
				require.NoError(t, err)

				begin := time.Now()
				publishAsync(t, r, 1, client.PublishOptions{})
				const refusal = `{"type":"error","id":%s,"payload":{"code":%q,"scope":"channel","channel":"r"},"ts":1}`
				p.say(refusal, p.expect("publish").ID, code)
				synctest.Wait()
				publishAsync(t, r, 2, client.PublishOptions{})
				_, err = r.PublishAsync("m", 3, client.PublishOptions{})
				require.ErrorIs(t, err, client.ErrQueueFull)
				publishAsync(t, other, 4, client.PublishOptions{})
				p.accept("4")
				require.Zero(t, time.Since(begin))
				p.accept("1")
				p.accept("2")
				require.Equal(t, time.Second, time.Since(begin))
			})
		})
	}
}

func TestSlowChannelHoldsUpNoOther(t *testing.T) {
	for name, inFlight := range map[string]int{"at first": 256, "after a rate limit": 1} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c, p, slow, _ := s.start()
				wait := async(func() (*client.Channel, error) { return c.Join(t.Context(), "other", client.JoinOptions{}) })
				p.joined()
				other, err := wait()
				require.NoError(t, err)
				if inFlight == 1 {
					publishAsync(t, other, 0, client.PublishOptions{})
					p.delay(p.expect("publish"), 10)
					p.accept("0")
					time.Sleep(time.Second)
				}

				for err == nil {
					_, err = slow.PublishAsync("m", 1, client.PublishOptions{})
				}
				require.ErrorIs(t, err, client.ErrQueueFull)
				for range inFlight {
					p.expect("publish")
				}
				p.quiet()
				publishAsync(t, other, 2222, client.PublishOptions{})
				p.accept("2222")
				p.quiet()
			})
		})
	}
}
