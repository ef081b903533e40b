package client_test

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

func TestInvalidArguments(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		publish := func(typ string, payload any, opts client.PublishOptions) error {
			_, err := ch.Publish(t.Context(), typ, payload, opts)
			return err
		}
		join := func(name string, opts client.JoinOptions) error {
			_, err := c.Join(t.Context(), name, opts)
			return err
		}
		_, edited := ch.Edit(t.Context(), "m1", func() {})
		for wrong, err := range map[string]error{
			"event type is empty":               publish("", 1, client.PublishOptions{}),
			"unsupported type":                  publish("m", func() {}, client.PublishOptions{}),
			"invalid JSON":                      publish("m", json.RawMessage("{"), client.PublishOptions{}),
			"connection, member or none":        publish("m", 1, client.PublishOptions{Except: "me"}),
			"key has 129 bytes":                 publish("m", 1, client.PublishOptions{Key: strings.Repeat("k", 129)}),
			"channel is already joined":         join("r", client.JoinOptions{}),
			"must be full, count or none":       join("x", client.JoinOptions{Presence: "some"}),
			"is not UTF-8":                      join("\xff", client.JoinOptions{}),
			"encoding Data":                     join("x", client.JoinOptions{Data: func() {}}),
			"only one of OnEvent and Events":    join("x", client.JoinOptions{OnEvent: func(client.Event) {}, Events: make(chan client.Event)}),
			`editing a message in "r"`:          edited,
			`updating data in "r": json`:        ch.Update(t.Context(), func() {}),
			"History must be between 0 and 100": join("x", client.JoinOptions{History: -1}),
		} {
			require.ErrorContains(t, err, wrong)
		}
		p.quiet()
		longest := client.PublishOptions{Key: strings.Repeat("k", 128), Except: client.ExceptMember}
		publishAsync(t, ch, json.RawMessage(nil), longest)
		require.JSONEq(t, `{"type":"publish","id":2,"payload":{"channel":"r","type":"m","payload":null,`+
			`"except":"member","key":"`+longest.Key+`"}}`, p.expect("publish").text)
	})
}

// Each method returns the gateway's error, and [client.ErrClosed] after the end of the client.
func TestRefusedRequests(t *testing.T) {
	for typ, call := range map[string]func(context.Context, *client.Client, *client.Channel) error{
		"edit": func(ctx context.Context, _ *client.Client, ch *client.Channel) error {
			_, err := ch.Edit(ctx, "m", 1)
			return err
		},
		"delete": func(ctx context.Context, _ *client.Client, ch *client.Channel) error { return ch.Delete(ctx, "m") },
		"read":   func(ctx context.Context, _ *client.Client, ch *client.Channel) error { return ch.MarkRead(ctx, "m") },
		"unread": func(ctx context.Context, c *client.Client, _ *client.Channel) error {
			_, err := c.Unread(ctx, []string{"r"})
			return err
		},
		"presence": func(ctx context.Context, c *client.Client, _ *client.Channel) error {
			_, err := c.Presence(ctx, "r")
			return err
		},
		"leave": func(ctx context.Context, _ *client.Client, ch *client.Channel) error { return ch.Leave(ctx) },
	} {
		t.Run(typ, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c, p, ch, _ := s.start()
				done := make(chan error, 1)
				start := func() { go func() { done <- call(context.Background(), c, ch) }() }
				start()
				p.refuse(p.expect(typ), client.CodeForbidden, 0)
				var refused *client.Error
				require.ErrorAs(t, <-done, &refused)
				require.Equal(t, client.CodeForbidden, refused.Code)
				if typ == "leave" {
					return
				}
				start()
				p.expect(typ)
				require.NoError(t, c.Close())
				require.ErrorIs(t, <-done, client.ErrClosed)
				require.ErrorIs(t, call(t.Context(), c, ch), client.ErrClosed)
			})
		})
	}
}

func TestPublishesOfALeftChannel(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		sent := publishAsync(t, ch, 1, client.PublishOptions{})
		r := p.expect("publish")
		ctx, cancel := context.WithTimeout(t.Context(), 0)
		defer cancel()
		_, err := sent.Wait(ctx)
		require.ErrorIs(t, err, context.DeadlineExceeded, "the publish continues")
		left := make(chan error, 1)
		go func() { left <- ch.Leave(t.Context()) }()
		p.refuse(p.expect("leave"), client.CodeNotJoined, 0)
		require.NoError(t, <-left, "as intended")
		require.ErrorIs(t, ch.StopTyping(), client.ErrLeft)
		p.delay(r, 10)
		<-sent.Done()
		_, err = sent.Wait(t.Context())
		var refused *client.Error
		require.ErrorAs(t, err, &refused, "it is not sent again")
		time.Sleep(afterPause)
		p.quiet()
	})
}

func TestLostPublishOfALeftChannel(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		sent := publishAsync(t, ch, 1, client.PublishOptions{})
		p.expect("publish")
		p.cut()
		synctest.Wait()
		require.NoError(t, ch.Leave(t.Context()))
		_, err := sent.Wait(t.Context())
		require.ErrorIs(t, err, client.ErrLeft)
		require.ErrorIs(t, err, client.ErrUnknownOutcome)
	})
}

func TestPartialJoin(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, r := s.client(client.Options{Session: "s"}), &record{}
		require.Equal(t, "s", c.Session())
		p := s.welcome("a")
		wait := async(func() (*client.Channel, error) {
			return c.Join(t.Context(), "r", client.JoinOptions{OnEvent: r.add})
		})
		p.reply(p.expect("join"), `{"channel":"r","partial":true}`)
		ch, err := wait()
		require.NoError(t, err)
		require.Equal(t, "r", ch.Name())
		require.Equal(t, client.JoinInfo{Partial: true}, ch.JoinInfo())
		synctest.Wait()
		require.Equal(t, []client.Event{client.Gap{Channel: "r", Cause: client.GapPartial}}, r.all())
	})
}

// The script validates every frame against the schema. These are the requests and options that
// other tests only send to real gateways.
func TestRemainingRequestsMatchTheSchema(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, ctx := s.client(client.Options{}), t.Context()
		p := s.accept()
		p.say(`{"type":"welcome","payload":{"connId":"a-1","memberId":"ann","gateway":"a","heartbeatMs":15000,` +
			`"maxMessageBytes":65536,"features":["about","mentions","search"]},"ts":1}`)
		ch, _ := s.room(c, p)
		for _, request := range []struct {
			typ  string
			send func()
		}{
			{"publish", func() { _, _ = ch.Publish(ctx, "like", nil, client.PublishOptions{About: "m"}) }},
			{"stop", func() { _, _ = ch.Stop(ctx, "m") }},
			{"history", func() { _, _ = ch.Page(ctx, client.PageOptions{About: "m", After: "n", Related: new(0)}) }},
			{"history", func() { _, _ = ch.Page(ctx, client.PageOptions{Around: "m", Limit: 5}) }},
			{"read", func() { _ = ch.MarkThreadRead(ctx, "m", "n") }},
			{"read", func() { _ = c.ClearMentions(ctx, "r") }},
			{"mentions", func() { _, _, _ = c.Mentions(ctx, "next", 5) }},
			{"search", func() { _, _ = c.Search(ctx, "a", client.SearchOptions{Channel: "r", Cursor: "next", Limit: 5}) }},
			{"memberships", func() { _, _, _ = ch.Memberships(ctx, "next", 5) }},
			{"membership", func() { _ = c.Mute(ctx, "r", true) }},
			{"membership", func() { _ = c.Hide(ctx, "r", false) }},
		} {
			var sending sync.WaitGroup
			sending.Go(request.send)
			p.refuse(p.expect(request.typ), client.CodeForbidden, 0)
			sending.Wait()
		}
	})
}
