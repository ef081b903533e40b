package client_test

import (
	"context"
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/hub"
)

func TestTwoClients(t *testing.T) {
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) { c.Presence.DisconnectGrace = "0s" })
	ann, bob := connect(t, s.url(), client.Options{Member: "ann"}), connect(t, s.url(), client.Options{Member: "bob"})
	annRoom, annSees := join(t, ann, "room:1", "")
	require.Equal(t, client.JoinInfo{NewlyPresent: true}, annRoom.JoinInfo())
	bobRoom, bobSees := join(t, bob, "room:1", "")
	eventually(t, func() bool { return annRoom.Has("bob") }, "ann sees bob")
	require.Equal(t, []string{"ann", "bob"}, bobRoom.Members())
	require.Equal(t, 2, bobRoom.MemberCount())

	require.NoError(t, annRoom.StartTyping())
	eventually(t, func() bool { return len(bobRoom.TypingMembers()) == 1 }, "bob sees ann type")
	require.NoError(t, annRoom.StopTyping())
	eventually(t, func() bool { return len(bobRoom.TypingMembers()) == 0 }, "bob sees ann stop")

	mid, err := annRoom.Publish(within(t), "chat", json.RawMessage(`{"text":  "hello"}`), client.PublishOptions{})
	require.NoError(t, err)
	eventually(t, func() bool { return len(of[client.Message](bobSees)) == 1 }, "bob gets it")
	got := of[client.Message](bobSees)[0]
	require.WithinDuration(t, time.Now(), got.Time, time.Minute)
	got.Time = time.Time{}
	require.Equal(t, client.Message{
		Channel: "room:1", Type: "chat", From: "ann", MID: mid, Payload: json.RawMessage(`{"text":  "hello"}`),
	}, got)
	_, err = bobRoom.Publish(within(t), "chat", "all", client.PublishOptions{Except: client.ExceptNone})
	require.NoError(t, err)
	eventually(t, func() bool { return len(of[client.Message](bobSees)) == 2 }, "bob gets his own")
	eventually(t, func() bool { return len(of[client.Message](annSees)) == 1 }, "ann gets only bob's message")

	who, err := ann.Presence(within(t), "room:1")
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"ann", "bob"}, who.Members)
	_, err = ann.Ping(within(t))
	require.NoError(t, err)

	require.NoError(t, bobRoom.Leave(within(t)))
	require.NoError(t, bobRoom.Leave(within(t)), "leaving again does nothing")
	eventually(t, func() bool { return !annRoom.Has("bob") }, "bob is gone")
	require.Equal(t, []client.Event{
		client.Presence{Channel: "room:1", Joined: []string{"ann"}, Initial: true},
		client.Presence{Channel: "room:1", Joined: []string{"bob"}},
	}, annSees.all()[:2])
	_, err = bobRoom.PublishAsync("chat", 1, client.PublishOptions{})
	require.ErrorIs(t, err, client.ErrLeft)
	require.ErrorIs(t, bobRoom.StartTyping(), client.ErrLeft)
}

func TestPresenceModes(t *testing.T) {
	s := serve(t, nil)
	ann, bob := connect(t, s.url(), client.Options{Member: "ann"}), connect(t, s.url(), client.Options{Member: "bob"})
	count, countSees := join(t, ann, "room:1", client.PresenceCount)
	none, noneSees := join(t, ann, "room:2", client.PresenceNone)
	join(t, bob, "room:1", "")
	join(t, bob, "room:2", "")
	eventually(t, func() bool { return len(countSees.all()) == 2 }, "counted")
	require.Equal(t, 2, count.MemberCount())
	require.Empty(t, count.Members())
	_, err := s.Hub().Publish("room:2", "notice", 1, hub.PublishOptions{})
	require.NoError(t, err)
	eventually(t, func() bool { return len(noneSees.all()) == 1 }, "the notice")
	require.Zero(t, none.MemberCount())
	require.Equal(t, []client.Event{
		client.Count{Channel: "room:1", Members: 1}, client.Count{Channel: "room:1", Members: 2},
	}, countSees.all())
}

const direct = `{"type":"notice","from":"shop","mid":%q,"payload":%s,"ts":1}`

func TestDirectMessagesComeOnce(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		r := &record{}
		c := s.client(client.Options{OnDirect: r.add})
		p := s.welcome("a")
		p.say(direct, "m1", `{"text":"before any channel"}`)
		synctest.Wait()
		require.Equal(t, []client.Event{client.Message{
			Type: "notice", From: "shop", MID: "m1", Payload: json.RawMessage(`{"text":"before any channel"}`),
			Time: time.UnixMilli(1),
		}}, r.all())

		_, inRoom := s.room(c, p)
		p.say(direct, "m2", `{"channel":"r","memberId":"eve"}`)
		p.say(direct, "m3", `null`)
		p.say(askToMove)
		next := s.welcome("b")
		join := next.expect("join")
		p.say(direct, "m4", `4`)
		next.say(direct, "m4", `4`)
		next.say(direct, "m5", `5`)
		p.say(direct, "m5", `5`)
		next.snapshot("r")
		next.reply(join, `{"channel":"r"}`)
		<-p.gone
		synctest.Wait()
		require.Len(t, r.all(), 5)
		require.Len(t, of[client.Message](r), 5, "a move causes no gap")
		require.Empty(t, of[client.Message](inRoom))
		require.EqualValues(t, 2, c.Stats().Duplicates)
		require.Zero(t, c.Stats().BadFrames)
	})
}

func TestDirectMessagesReportGaps(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		r := &record{}
		s.client(client.Options{OnDirect: r.add})
		p := s.welcome("a")
		p.say(direct, "m1", `1`)
		synctest.Wait()
		p.cut()
		synctest.Wait()
		require.Empty(t, of[client.Gap](r), "the gap is reported after the reconnect")
		p = s.welcome("b")
		p.say(direct, "m2", `2`)
		synctest.Wait()
		require.IsType(t, client.Message{}, r.all()[0])
		require.Equal(t, client.Gap{Cause: client.GapReconnect}, r.all()[1])
		require.IsType(t, client.Message{}, r.all()[2])

		p.say(askToMove)
		s.welcome("c")
		synctest.Wait()
		p.cut() // during the overlap
		synctest.Wait()
		require.Equal(t, []client.Gap{{Cause: client.GapReconnect}, {Cause: client.GapReconnect}}, of[client.Gap](r))
	})
}

// Close waits for neither timers nor the program, and only briefly for the gateway.
func TestClose(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{TokenFunc: func(context.Context) (string, error) { return token(t, time.Hour), nil }})
		p := s.welcome("a")
		ch := s.roomWith(c, p, client.JoinOptions{Events: make(chan client.Event)})
		accepted := publishAsync(t, ch, 1, client.PublishOptions{})
		first := p.expect("publish")
		publishAsync(t, ch, 2, client.PublishOptions{})
		second := p.expect("publish")
		publishAsync(t, ch, 3, client.PublishOptions{})
		p.delay(p.expect("publish"), 60_000)
		p.say(askToRenew)
		p.expect("auth")
		flushed := async(func() (int, error) { return 0, c.Flush(t.Context()) })
		synctest.Wait()
		p.ws.SetCloseHandler(func(int, string) error { <-t.Context().Done(); return nil }) // never answers

		begin := time.Now()
		closed := async(func() (int, error) { return 0, c.Close() })
		_, err := flushed()
		require.ErrorIs(t, err, client.ErrClosed)
		p.reply(first, `{"mid":"1"}`)
		p.delay(second, 90_000)
		_, err = closed()
		require.NoError(t, err)
		require.Equal(t, 2*time.Second, time.Since(begin))
		_, err = accepted.Wait(t.Context())
		require.NoError(t, err, "late answers count")
		require.Equal(t, client.Stats{Connects: 1}, c.Stats())
		p.quiet()
	})
}

func TestCloseDropsPendingEvents(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, r := s.client(client.Options{}), &record{}
		p := s.welcome("a")
		s.roomWith(c, p, client.JoinOptions{OnEvent: func(e client.Event) { time.Sleep(time.Second); r.add(e) }})
		p.message("1", "x")
		synctest.Wait()
		require.NoError(t, c.Close())
		require.Equal(t, []client.Event{client.Presence{Channel: "r", Initial: true}}, r.all(), "the running callback")
		<-p.gone
		require.Equal(t, 1000, p.code)
	})
}

func TestCloseBeforeTheWelcome(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.accept()
		joined := startJoin(t.Context(), c, "r")
		pinged := async(func() (time.Duration, error) { return c.Ping(t.Context()) })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.EqualError(t, c.AwaitConnected(ctx), "connecting: context deadline exceeded")
		begin := time.Now()
		require.NoError(t, c.Close())
		<-p.gone
		require.Zero(t, time.Since(begin))
		require.ErrorIs(t, <-joined, client.ErrClosed)
		_, err := pinged()
		require.ErrorIs(t, err, client.ErrClosed)
	})
}
