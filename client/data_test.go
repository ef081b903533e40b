package client_test

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// The client sets its data with the join and after a reconnect, and repeats updates that were lost.
func TestUpdatesAreRepeated(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("gw-0")
		wait := async(func() (*client.Channel, error) {
			return c.Join(t.Context(), "r", client.JoinOptions{Data: map[string]string{"name": "Ann"}})
		})
		join := p.expect("join")
		require.JSONEq(t, `{"name":"Ann"}`, string(join.Payload.Data))
		p.reply(join, `{"channel":"r"}`)
		ch, err := wait()
		require.NoError(t, err)

		updated := make(chan error, 1)
		update := func(ctx context.Context, data any) { go func() { updated <- ch.Update(ctx, data) }() }
		update(t.Context(), "away")
		require.Equal(t, `"away"`, string(p.expect("update").Payload.Data))
		p.cut()
		p = s.welcome("gw-1")
		join = p.expect("join")
		require.JSONEq(t, `{"name":"Ann"}`, string(join.Payload.Data), "no gateway has confirmed the update")
		p.quiet()
		p.reply(join, `{"channel":"r"}`)
		again := p.expect("update")
		require.Equal(t, `"away"`, string(again.Payload.Data))
		p.delay(again, 100)
		begin := time.Now()
		p.delay(p.expect("update"), 0)
		p.reply(p.expect("update"), `{"data":"away"}`)
		require.Equal(t, 120*time.Millisecond, time.Since(begin))
		require.NoError(t, <-updated)

		update(t.Context(), strings.Repeat("x", 2000))
		p.refuse(p.expect("update"), client.CodeForbidden, 0)
		var refused *client.Error
		require.ErrorAs(t, <-updated, &refused)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		update(ctx, 1)
		p.expect("update")
		require.ErrorIs(t, <-updated, context.DeadlineExceeded)
		p.cut()
		p = s.welcome("gw-2")
		join = p.expect("join")
		require.Equal(t, `"away"`, string(join.Payload.Data))
		p.reply(join, `{"channel":"r"}`)

		update(t.Context(), nil)
		removed := p.expect("update")
		require.Equal(t, "null", string(removed.Payload.Data), "the program no longer waits for the one before")
		p.reply(removed, `{"data":null}`)
		require.NoError(t, <-updated)
		p.cut()
		p = s.welcome("gw-3")
		join = p.expect("join")
		require.Empty(t, join.Payload.Data)

		update(t.Context(), 2)
		synctest.Wait()
		_ = ch.Leave(ctx)
		require.ErrorIs(t, <-updated, client.ErrLeft)
		require.ErrorIs(t, ch.Update(t.Context(), 3), client.ErrLeft)
	})
}

// While another connection is in the channel, joins keep the gateways' data.
func TestMovesKeepData(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("gw-0")
		ch, _ := s.room(c, p, "ann")
		updated := make(chan error, 1)
		go func() { updated <- ch.Update(t.Context(), 1) }()
		p.reply(p.expect("update"), `{"data":1}`)
		require.NoError(t, <-updated)
		require.Equal(t, "1", string(ch.Data("ann")))
		for n := range 2 { // without waiting for the answer
			go func() { _ = ch.Update(t.Context(), n) }()
			require.Equal(t, strconv.Itoa(n), string(p.expect("update").Payload.Data))
		}
		p.quiet()
		p.say(`{"type":"reconnect","payload":{"reason":"drain","afterMs":10,"overlapMs":10},"ts":1}`)
		next := s.welcome("gw-1")
		require.Empty(t, next.expect("join").Payload.Data)
	})
}

func TestDataOfMembers(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("gw-0")
		ch, r := s.room(c, p, "ann", "bob")
		p.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"bob","data":{"n":1}},"ts":1}`)
		p.say(`{"type":"presence:update","payload":{"channel":"r","memberId":"bob","data":{"n":1}},"ts":1}`)
		p.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"bob","data":{"n":2}},"ts":1}`)
		p.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"cy","data":"Cy"},"ts":1}`)
		p.say(`{"type":"presence:update","payload":{"channel":"r","memberId":"unlisted","data":1},"ts":1}`)
		synctest.Wait()
		require.JSONEq(t, `{"n":2}`, string(ch.Data("bob")))
		require.Equal(t, `"Cy"`, string(ch.Data("cy")))
		require.Nil(t, ch.Data("unlisted"))

		p.cut()
		p = s.welcome("gw-1")
		join := p.expect("join")
		p.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"eve"},"ts":1}`) // the snapshot follows
		p.say(`{"type":"presence:leave","payload":{"channel":"r","memberId":"ann"},"ts":1}`)
		p.say(`{"type":"presence:snapshot","payload":{"channel":"r","members":["ann","bob","dan"],"memberCount":3,` +
			`"typing":[],"data":{"ann":1,"dan":2}},"ts":1}`)
		p.reply(join, `{"channel":"r"}`)
		p.say(`{"type":"presence:update","payload":{"channel":"r","memberId":"ann","data":null},"ts":1}`)
		synctest.Wait()
		require.Nil(t, ch.Data("bob"))
		require.Nil(t, ch.Data("cy"))
		require.Equal(t, "2", string(ch.Data("dan")))

		p.cut()
		p = s.welcome("gw-2")
		join = p.expect("join")
		p.say(`{"type":"presence:snapshot","payload":{"channel":"r","members":["ann","bob","dan"],"memberCount":3,` +
			`"typing":[],"data":{"dan":3}},"ts":1}`)
		p.reply(join, `{"channel":"r"}`)
		synctest.Wait()
		require.Equal(t, []client.Presence{
			{Channel: "r", Joined: []string{"ann", "bob"}, Initial: true},
			{Channel: "r", Updated: []string{"bob"}},
			{Channel: "r", Updated: []string{"bob"}},
			{Channel: "r", Joined: []string{"cy"}},
			{Channel: "r", Joined: []string{"dan"}, Left: []string{"cy"}, Updated: []string{"ann", "bob"}},
			{Channel: "r", Updated: []string{"ann"}},
			{Channel: "r", Updated: []string{"dan"}},
		}, of[client.Presence](r))
	})
}
