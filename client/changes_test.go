package client_test

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// async runs fn in the background. The returned function waits for its result.
func async[T any](fn func() (T, error)) func() (T, error) {
	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	go func() {
		value, err := fn()
		done <- result{value, err}
	}()
	return func() (T, error) {
		r := <-done
		return r.value, r.err
	}
}

func edit(t *testing.T, ch *client.Channel, mid string, payload any) func() (int, error) {
	t.Helper()
	wait := async(func() (int, error) { return ch.Edit(t.Context(), mid, payload) })
	synctest.Wait()
	return wait
}

func remove(t *testing.T, ch *client.Channel, mid string) func() (int, error) {
	t.Helper()
	wait := async(func() (int, error) { return 0, ch.Delete(t.Context(), mid) })
	synctest.Wait()
	return wait
}

func TestChanges(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, events := s.start()

		edited := edit(t, ch, "m1", json.RawMessage(`{"text": "<b>"}`))
		r := p.expect("edit")
		require.Equal(t, []string{"r", "m1", `{"text": "<b>"}`}, []string{
			r.Payload.Channel, r.Payload.MID, string(r.Payload.Payload),
		})
		p.reply(r, `{"mid":"m1","rev":3}`)
		rev, err := edited()
		require.NoError(t, err)
		require.Equal(t, 3, rev)

		deleted := remove(t, ch, "m2")
		r = p.expect("delete")
		require.Equal(t, "m2", r.Payload.MID)
		p.refuse(r, client.CodeNotFound, 0)
		_, err = deleted()
		var refused *client.Error
		require.ErrorAs(t, err, &refused)
		require.Equal(t, client.CodeNotFound, refused.Code)

		read := async(func() (int, error) { return 0, ch.MarkRead(t.Context(), "m3") })
		r = p.expect("read")
		require.Equal(t, []string{"r", "m3"}, []string{r.Payload.Channel, r.Payload.MID})
		p.reply(r, `{"channel":"r","mid":"m3"}`)
		_, err = read()
		require.NoError(t, err)

		unread := async(func() (map[string]client.Unread, error) { return c.Unread(t.Context(), []string{"r", "s"}) })
		r = p.expect("unread")
		require.Equal(t, []string{"r", "s"}, r.Payload.Channels)
		p.reply(r, `{"unread":{"r":2,"s":100},"read":{"r":"m3"}}`)
		counts, err := unread()
		require.NoError(t, err)
		require.Equal(t, map[string]client.Unread{"r": {Count: 2, Read: "m3"}, "s": {Count: 100}}, counts)

		for range 2 { // the copies are dropped, as in a move
			p.say(`{"type":"starling:edited","payload":{"channel":"r","mid":"m1","rev":4,"payload":{"a":1},"by":"eve"},"ts":1}`)
			p.say(`{"type":"starling:edited","payload":{"channel":"r","mid":"m","rev":14,"payload":2},"ts":1}`)
			p.say(`{"type":"starling:edited","payload":{"channel":"r","mid":"m","rev":14,"payload":3},"ts":1}`)
			p.tell("starling:edited", `"mid":"m","rev":15`)
			p.tell("starling:deleted", `"mid":"m1","type":"m","from":"bob","at":1000,"by":"eve"`)
			p.say(`{"type":"starling:read","payload":{"channel":"r","mid":"m1"},"ts":1}`)
		}
		p.say(`{"type":"m","channel":"r","mid":"m4","info":{"name":"Bob"},"rev":2,"payload":1,"ts":1000}`)
		synctest.Wait()
		require.Equal(t, []client.Event{
			client.Edited{Channel: "r", MID: "m1", Rev: 4, Payload: json.RawMessage(`{"a":1}`), By: "eve"},
			client.Edited{Channel: "r", MID: "m", Rev: 14, Payload: json.RawMessage("2")},
			client.Edited{Channel: "r", MID: "m", Rev: 14, Payload: json.RawMessage("3")}, // a simultaneous edit
			client.Edited{Channel: "r", MID: "m", Rev: 15},
			client.Deleted{Channel: "r", MID: "m1", Type: "m", From: "bob", Time: time.UnixMilli(1000), By: "eve"},
			client.Read{Channel: "r", MID: "m1"},
			client.Message{
				Channel: "r", Type: "m", MID: "m4", Payload: json.RawMessage("1"), Time: time.UnixMilli(1000),
				Info: json.RawMessage(`{"name":"Bob"}`), Rev: 2,
			},
		}, events.all()[1:])
	})
}

// A restored backup undoes changes, so the same one can happen again.
func TestChangesAreNewAfterAGap(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, _, events := s.start()
		for range 2 {
			p.tell("starling:edited", `"mid":"m1","rev":1,"payload":2`)
			p.tell("starling:deleted", `"mid":"m1","type":"m","at":1000`)
			p.tell("gap", `"gateway":"*"`)
		}
		synctest.Wait()
		require.Len(t, of[client.Edited](events), 2)
		require.Len(t, of[client.Deleted](events), 2)
	})
}

func TestChangesWaitForAConnection(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		lost := remove(t, ch, "m0")
		p.expect("delete")
		p.cut()
		synctest.Wait()
		publishAsync(t, ch, 1, client.PublishOptions{})
		old := edit(t, ch, "m1", "old")
		removed := remove(t, ch, "m2")
		newer := edit(t, ch, "m1", "new")
		publishAsync(t, ch, 2, client.PublishOptions{})

		p = s.welcome("b")
		p.joined()
		p.refuse(p.expect("delete"), client.CodeNotFound, 0) // the lost attempt has deleted it
		p.accept("1")
		p.reply(p.expect("delete"), `{"mid":"m2"}`)
		r := p.expect("edit")
		require.Equal(t, `"new"`, string(r.Payload.Payload))
		p.reply(r, `{"mid":"m1","rev":1}`)
		p.accept("2")
		for _, wait := range []func() (int, error){lost, removed, old, newer} {
			_, err := wait()
			require.NoError(t, err)
		}
		require.NoError(t, c.Flush(t.Context()))
	})
}

// An edit or signal without an answer is not sent again once there is a newer one.
func TestOnlyTheNewestIsRepeated(t *testing.T) {
	for name, lost := range map[string]bool{"lost": true, "refused for now": false} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				_, p, ch, _ := s.start()
				latest := client.PublishOptions{NotStored: true, Latest: "cursor", NoKey: true}
				other, old, newer := edit(t, ch, "m2", "x"), edit(t, ch, "m1", "old"), edit(t, ch, "m1", "new")
				sent := []request{p.expect("edit"), p.expect("edit"), p.expect("edit")}
				signal := publishAsync(t, ch, 1, latest)
				sent = append(sent, p.expect("publish"))
				publishAsync(t, ch, 2, latest)
				last := p.expect("publish")
				if lost {
					p.cut()
					p = s.welcome("b")
					p.joined()
				} else {
					p.delay(sent[1], 100)
					p.delay(sent[3], 100)
					p.delay(sent[0], 100)
					p.delay(sent[2], 100)
					p.delay(last, 100)
				}
				for _, want := range []string{`"x"`, `"new"`} {
					r := p.expect("edit")
					require.Equal(t, want, string(r.Payload.Payload))
					p.reply(r, `{"rev":7}`)
				}
				p.accept("2")
				for _, wait := range []func() (int, error){other, old, newer} {
					rev, err := wait()
					require.NoError(t, err)
					require.Equal(t, 7, rev)
				}
				_, err := signal.Wait(t.Context())
				require.ErrorIs(t, err, client.ErrDropped)
				time.Sleep(afterPause)
				p.quiet()
			})
		})
	}
}

func TestAnswersInAnotherOrder(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		old, newer := edit(t, ch, "m1", "old"), edit(t, ch, "m1", "new")
		late := p.expect("edit")
		p.reply(p.expect("edit"), `{"rev":9}`)
		p.refuse(late, client.CodeUnavailable, 1)
		for _, wait := range []func() (int, error){old, newer} {
			rev, err := wait()
			require.NoError(t, err)
			require.Equal(t, 9, rev)
		}
		time.Sleep(afterPause)
		p.quiet()
	})
}

// Publishes don't need the database, but share the rate limit.
func TestPublishesWaitForEditsOverTheRateLimit(t *testing.T) {
	for code, pause := range map[client.Code]time.Duration{
		client.CodeUnavailable: 0, client.CodeRateLimited: 3 * time.Second,
	} {
		t.Run(string(code), func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				_, p, ch, _ := s.start()
				edited := edit(t, ch, "m1", "x")
				begin := time.Now()
				p.refuse(p.expect("edit"), code, 3000)
				synctest.Wait()
				publishAsync(t, ch, 1, client.PublishOptions{})
				if pause == 0 {
					p.accept("1")
					require.Equal(t, begin, time.Now())
				}
				p.reply(p.expect("edit"), `{"mid":"m1","rev":1}`)
				require.Equal(t, 3*time.Second, time.Since(begin))
				if pause > 0 {
					p.accept("1")
				}
				_, err := edited()
				require.NoError(t, err)
			})
		})
	}
}

func TestSignals(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		outcome := func(r *client.Receipt) error {
			_, err := r.Wait(t.Context())
			return err
		}
		once := client.PublishOptions{NotStored: true}
		latest := client.PublishOptions{NotStored: true, Latest: "cursor"}
		_, err := ch.PublishAsync("m", 1, client.PublishOptions{Latest: "cursor"})
		require.ErrorContains(t, err, "NotStored must be true")

		sent := publishAsync(t, ch, 1, once)
		r := p.expect("publish")
		require.Equal(t, []any{false, ""}, []any{*r.Payload.Store, r.Payload.Key})
		p.cut()
		synctest.Wait()
		require.ErrorIs(t, outcome(sent), client.ErrUnknownOutcome)
		require.ErrorIs(t, outcome(publishAsync(t, ch, 2, once)), client.ErrDropped)
		old, newest := publishAsync(t, ch, 3, latest), publishAsync(t, ch, 4, latest)
		require.ErrorIs(t, outcome(old), client.ErrDropped)

		p = s.welcome("b")
		p.joined()
		require.JSONEq(t, `{"type":"publish","id":2,"payload":{"channel":"r","type":"m","payload":4,"store":false,`+
			`"latest":"cursor"}}`, p.accept("4").text)
		require.NoError(t, outcome(newest))

		limited := publishAsync(t, ch, 5, once)
		p.delay(p.expect("publish"), 100)
		var refused *client.Error
		require.ErrorAs(t, outcome(limited), &refused)
		time.Sleep(afterPause)
		p.quiet()
	})
}

// Members change and read messages on two real gateways.
func TestChangesOnGateways(t *testing.T) {
	key := strings.Repeat("0123456789abcdef", 2)
	servers := gatewaytest.StartMesh(t, 2, func(cfg *gateway.Config, _ *gateway.Options) {
		keys := []settings.TokenKey{{Name: "key", SecretRef: *gatewaytest.Secret(t, cfg, key)}}
		cfg.Auth = settings.Auth{Type: settings.JWT, JWT: &settings.Tokens{Keys: keys}}
		cfg.History.Rules = []settings.HistoryRule{{Channels: []string{"r"}}}
	}).Servers
	enter := func(i int, member string) (*client.Client, *client.Channel, *record) {
		claims := jwt.MapClaims{"sub": member, "exp": time.Now().Add(time.Hour).Unix(), "info": map[string]int{"n": i}}
		claims["channels"] = []string{"*"}
		signed, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(key))
		require.NoError(t, err)
		c, saw := connect(t, "ws://"+servers[i].Address(), client.Options{Token: signed}), &record{}
		ch, err := c.Join(within(t), "r", client.JoinOptions{OnEvent: saw.add})
		require.NoError(t, err)
		return c, ch, saw
	}
	_, ann, _ := enter(0, "ann")
	c, bob, saw := enter(1, "bob")
	var mids []string
	for n := range 3 {
		mid, err := ann.Publish(within(t), "m", n, client.PublishOptions{})
		require.NoError(t, err)
		mids = append(mids, mid)
	}
	rev, err := ann.Edit(within(t), mids[0], "new")
	require.NoError(t, err)
	require.Equal(t, 1, rev)
	require.NoError(t, ann.Delete(within(t), mids[1]))
	eventually(t, func() bool { return len(of[client.Deleted](saw)) == 1 }, "the deletion does not arrive")
	require.Equal(t, []client.Edited{
		{Channel: "r", MID: mids[0], Rev: 1, Payload: json.RawMessage(`"new"`), By: "ann"},
	}, of[client.Edited](saw))

	page, more, err := bob.History(within(t), "", 0)
	require.NoError(t, err)
	require.False(t, more)
	require.Len(t, page, 2, "without the deleted message")
	require.Equal(t, []any{`"new"`, 1, `{"n":0}`}, []any{string(page[0].Payload), page[0].Rev, string(page[0].Info)})

	unread, err := c.Unread(within(t), []string{"r"})
	require.NoError(t, err)
	require.Equal(t, map[string]client.Unread{"r": {Count: 2}}, unread)
	require.NoError(t, bob.MarkRead(within(t), mids[0]))
	eventually(t, func() bool { return len(of[client.Read](saw)) == 1 }, "the position does not arrive")
	unread, err = c.Unread(within(t), []string{"r"})
	require.NoError(t, err)
	require.Equal(t, map[string]client.Unread{"r": {Count: 1, Read: mids[0]}}, unread)

	like, err := ann.Publish(within(t), "like", nil, client.PublishOptions{About: mids[0]})
	require.NoError(t, err)
	eventually(t, func() bool { return len(of[client.Message](saw)) == 4 }, "the reaction does not arrive")
	reaction := of[client.Message](saw)[3]
	require.Equal(t, mids[0], reaction.About)
	linked, err := bob.Page(within(t), client.PageOptions{Around: mids[0], Related: new(5), Limit: 1})
	require.NoError(t, err)
	require.Equal(t, client.Page{Newer: true, Messages: []client.Item{
		{Message: page[0], Related: []client.Message{reaction}, Counts: map[string]int{"like": 1}},
	}}, linked)
	require.NoError(t, ann.Delete(within(t), like))
	eventually(t, func() bool { return len(of[client.Deleted](saw)) == 2 }, "the deletion does not arrive")
	require.Equal(t, mids[0], of[client.Deleted](saw)[1].About)
}

// A deletion that finds nothing has only succeeded if an earlier attempt can have had an effect.
func TestDeletionAfterRefusals(t *testing.T) {
	for name, tt := range map[string]struct {
		refusals []client.Code
		succeeds bool
	}{
		"rate limited": {[]client.Code{client.CodeRateLimited}, false},
		"both":         {[]client.Code{client.CodeUnavailable, client.CodeRateLimited}, true},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				_, p, ch, _ := s.start()
				deleted := remove(t, ch, "m1")
				for _, code := range append(tt.refusals, client.CodeNotFound) {
					p.refuse(p.expect("delete"), code, 1)
				}
				_, err := deleted()
				require.Equal(t, tt.succeeds, err == nil, "%v", err)
			})
		})
	}
}

// Changes only replace those of the same kind and message. Only a repeated deletion may find
// nothing.
func TestRepeatedChangesKeepTheirOutcome(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		edited, forbidden := edit(t, ch, "m1", 1), remove(t, ch, "m1")
		p.cut()
		synctest.Wait()
		other, deleted := edit(t, ch, "m2", 2), remove(t, ch, "m2")
		p = s.welcome("b")
		p.joined()
		p.refuse(p.expect("edit"), client.CodeNotFound, 0)
		p.refuse(p.expect("delete"), client.CodeForbidden, 0)
		p.reply(p.expect("edit"), `{"rev":1}`)
		p.refuse(p.expect("delete"), client.CodeUnavailable, 0)
		begin := time.Now()
		p.refuse(p.expect("delete"), client.CodeNotFound, 0)
		require.Equal(t, time.Second, time.Since(begin))
		_, err := edited()
		require.ErrorContains(t, err, "not_found")
		_, err = forbidden()
		require.ErrorContains(t, err, "forbidden")
		_, err = other()
		require.NoError(t, err)
		_, err = deleted()
		require.NoError(t, err)
	})
}
