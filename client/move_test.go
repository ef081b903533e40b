package client_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

const askToMove = `{"type":"reconnect","payload":{"reason":"drain","afterMs":1000,"overlapMs":2000},"ts":1}`

func TestMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		var states []client.Status
		c := s.client(client.Options{OnStatus: func(st client.Status) { states = append(states, st) }})
		old := s.welcome("a")
		ch, r := s.room(c, old, "ann", "bob")
		publish := func(n int) {
			publishAsync(t, ch, n, client.PublishOptions{})
		}
		old.say(askToMove)
		old.say(`{"type":"reconnect","payload":{"reason":"drain","afterMs":9000},"ts":1}`) // too late
		begin := time.Now()
		publish(1)
		first := old.expect("publish")

		next := s.welcome("b")
		require.Equal(t, time.Second, time.Since(begin))
		require.Equal(t, s.request(0).URL.Query().Get("session"), s.request(1).URL.Query().Get("session"))
		publish(2) // on the old connection until the new one has joined
		second := old.expect("publish")
		join := next.expect("join")
		next.snapshot("r", "ann", "bob")
		next.message("m1", "early")
		old.message("m1", "early")
		old.message("m2", "late")
		next.message("m2", "late")
		time.Sleep(5 * time.Second) // the old connection stays until the new one has joined
		next.reply(join, `{"channel":"r","newlyPresent":false}`)
		synctest.Wait()
		joined := time.Now()

		publish(3) // after the old connection has answered the first two
		next.quiet()
		time.Sleep(500 * time.Millisecond)
		old.reply(second, `{"mid":"2"}`)
		next.quiet()
		old.reply(first, `{"mid":"1"}`)
		third := next.expect("publish")
		require.Equal(t, 500*time.Millisecond, time.Since(joined))
		require.Equal(t, "3", string(third.Payload.Payload))
		next.reply(third, `{"mid":"3"}`)

		<-old.gone
		require.Equal(t, 2*time.Second, time.Since(joined))
		require.Equal(t, 1000, old.code)
		old.quiet() // the client does not leave
		require.NoError(t, c.Flush(t.Context()))
		require.Equal(t, "b", c.Gateway())
		synctest.Wait()
		require.Len(t, of[client.Message](r), 2)
		require.Len(t, of[client.Presence](r), 1)
		require.Empty(t, of[client.Gap](r))
		st := c.Stats()
		require.Equal(t, client.Stats{Connects: 2, Moves: 1, Duplicates: 2}, st)
		require.Equal(t, []client.Status{
			{State: client.StateConnecting},
			{State: client.StateConnected, Gateway: "a", ConnID: "a-1"},
			{State: client.StateMoving, Gateway: "a", ConnID: "a-1", RetryIn: time.Second},
			{State: client.StateConnecting},
			{State: client.StateConnected, Gateway: "b", ConnID: "b-1"},
		}, states)
	})
}

func TestOldConnectionEndsDuringMove(t *testing.T) {
	for _, when := range []string{"before the new connection", "before the join is confirmed", "during the overlap"} {
		t.Run(when, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c, old, ch, r := s.start("ann", "bob")
				publishAsync(t, ch, 1, client.PublishOptions{})
				key := old.expect("publish").Payload.Key
				old.say(askToMove)
				synctest.Wait()
				if when == "before the new connection" {
					old.close(1012)
				}
				next := s.welcome("b")
				if when == "before the join is confirmed" {
					old.cut()
				}
				next.joined("ann", "bob")
				synctest.Wait()
				if when == "during the overlap" {
					old.close(1012)
				}
				again := next.expect("publish")
				require.Equal(t, key, again.Payload.Key)
				next.reply(again, `{"mid":"1"}`)
				require.NoError(t, c.Flush(t.Context()))
				synctest.Wait()
				require.Len(t, of[client.Gap](r), 1)
				require.Len(t, of[client.Presence](r), 1)
			})
		})
	}
}

func TestNewConnectionEndsDuringMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, old, ch, r := s.start("ann")
		old.say(`{"type":"reconnect","payload":{"reason":"drain"},"ts":1}`) // with the default overlap
		next := s.welcome("b")
		next.joined("ann")
		synctest.Wait()
		next.cut() // only the old connection is left
		publishAsync(t, ch, 1, client.PublishOptions{})
		synctest.Wait()
		old.reply(old.expect("publish"), `{"mid":"1"}`)
		third := s.welcome("c")
		third.joined("ann")
		begin := time.Now()
		<-old.gone
		require.Equal(t, 2*time.Second, time.Since(begin))
		require.Equal(t, 1000, old.code)
		require.Len(t, of[client.Presence](r), 1)
		third.say(askToMove)
		synctest.Wait()
		begin = time.Now()
		require.NoError(t, c.Close())
		require.Zero(t, time.Since(begin))
	})
}

// Leaving a channel during a move neither delays the move nor joins the channel again.
func TestLeaveDuringMove(t *testing.T) {
	for name, retry := range map[string]bool{"while the join is pending": false, "before the join is retried": true} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				_, old, ch, _ := s.start("ann")
				old.say(askToMove)
				next := s.welcome("b")
				join := next.expect("join")
				if retry {
					next.delay(join, 1000)
					synctest.Wait()
				}
				left := make(chan error, 1)
				go func() { left <- ch.Leave(t.Context()) }()
				for _, p := range []*peer{old, next} {
					p.reply(p.expect("leave"), `{"channel":"r"}`)
				}
				require.NoError(t, <-left)
				begin := time.Now()
				<-old.gone
				require.Equal(t, 2*time.Second, time.Since(begin))
				require.Equal(t, 1000, old.code)
				next.quiet()
			})
		})
	}
}

func TestMoveIsRetried(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, _, r := s.start("ann")
		s.refuse(refusal{503, "1"}, refusal{503, "1"})
		old.say(askToMove)
		next := s.welcome("b")
		next.expect("join")
		next.cut()
		next = s.welcome("c")
		old.message("m1", "still here")
		next.joined("ann")
		<-old.gone
		require.Len(t, of[client.Message](r), 1)
		require.Empty(t, of[client.Gap](r))
	})
}

// The two gateways learn of changes at different times. Each change is reported once, and nobody
// seems to leave and return.
func TestPresenceDuringMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, ch, r := s.start("ann", "bob")
		old.say(askToMove)
		next := s.welcome("b")
		old.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"cy"},"ts":1}`)
		synctest.Wait()
		next.joined("ann", "bob") // cy is not known here yet
		synctest.Wait()
		next.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"cy"},"ts":1}`)
		next.say(`{"type":"presence:leave","payload":{"channel":"r","memberId":"bob"},"ts":1}`)
		old.say(`{"type":"presence:leave","payload":{"channel":"r","memberId":"bob"},"ts":1}`)
		time.Sleep(1990 * time.Millisecond)
		old.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"dan"},"ts":1}`)
		old.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"eve"},"ts":1}`)
		<-old.gone
		next.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"dan"},"ts":1}`)
		synctest.Wait()
		require.Equal(t, []string{"ann", "cy", "dan", "eve"}, ch.Members())
		time.Sleep(2 * time.Second) // eve never appears on the new gateway
		require.Equal(t, []string{"ann", "cy", "dan"}, ch.Members())
		require.Equal(t, []client.Presence{
			{Channel: "r", Joined: []string{"ann", "bob"}, Initial: true},
			{Channel: "r", Joined: []string{"cy"}},
			{Channel: "r", Left: []string{"bob"}},
			{Channel: "r", Joined: []string{"dan"}},
			{Channel: "r", Joined: []string{"eve"}},
			{Channel: "r", Left: []string{"eve"}},
		}, of[client.Presence](r))
	})
}

// During a move, the member count is that of the new gateway.
func TestCountDuringMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		old := s.welcome("a")
		r := &record{}
		ch := s.roomWith(c, old, client.JoinOptions{Presence: client.PresenceCount, OnEvent: r.add}, "ann", "bob")
		old.say(askToMove)
		next := s.welcome("b")
		synctest.Wait()
		next.tell("presence:join", `"memberId":"cy"`)
		old.tell("presence:count", `"memberCount":2`)
		require.Equal(t, 2, ch.MemberCount())
		next.joined("ann", "bob", "cy")
		old.say(`{"type":"presence:count","payload":{"channel":"r","memberCount":9},"ts":1}`)
		synctest.Wait()
		require.Equal(t, 3, ch.MemberCount())
		require.Equal(t, []client.Event{
			client.Count{Channel: "r", Members: 2}, client.Count{Channel: "r", Members: 3},
		}, r.all())
	})
}

func TestPresenceAfterReconnect(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, r := s.start("ann", "bob", "cy")
		p.say(`{"type":"typing","payload":{"channel":"r","memberId":"bob","typing":true},"ts":1}`)
		p.say(`{"type":"typing","payload":{"channel":"r","memberId":"ann","typing":true},"ts":1}`)
		synctest.Wait()
		p.cut()
		synctest.Wait()
		require.Equal(t, []string{"ann", "bob", "cy"}, ch.Members(), "the last known members")
		p = s.welcome("b")
		p.joined("ann", "cy", "dan", "eve")
		synctest.Wait()
		require.Equal(t, []string{"ann", "cy", "dan", "eve"}, r.present())
		require.Equal(
			t, client.Presence{Channel: "r", Joined: []string{"dan", "eve"}, Left: []string{"bob"}}, of[client.Presence](r)[1],
		)
		require.Len(t, of[client.Presence](r), 2)
		require.Equal(t, []client.Typing{
			{Channel: "r", Started: []string{"bob"}}, {Channel: "r", Started: []string{"ann"}}, {
				Channel: "r", Stopped: []string{"ann"},
			},
		}, of[client.Typing](r))
	})
}

func TestOverlapIsChosenByTheGateway(t *testing.T) {
	for ms, want := range map[int]time.Duration{5000: 5 * time.Second, 3_600_000: 30 * time.Second} {
		play(t, func(t *testing.T, s *script) {
			s.client(client.Options{})
			const withoutHeartbeat = `{"type":"welcome","payload":{},"ts":1}`
			old := s.accept()
			old.say(withoutHeartbeat)
			old.say(`{"type":"reconnect","payload":{"overlapMs":%d},"ts":1}`, ms)
			s.accept().say(withoutHeartbeat)
			begin := time.Now()
			<-old.gone
			require.Equal(t, want, time.Since(begin))
		})
	}
}

func TestMoveDoesNotWaitAfterABreak(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, _, _ := s.start()
		old.tell("reconnect", `"afterMs":20000`)
		old.cut()
		begin := time.Now()
		s.welcome("b")
		require.LessOrEqual(t, time.Since(begin), time.Second)
	})
}

// New requests use the new connection. Pending ones only follow when the old one ends.
func TestRequestsDuringMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, old, ch, _ := s.start()
		pinged := async(func() (time.Duration, error) { return c.Ping(t.Context()) })
		old.expect("ping")
		old.say(askToMove)
		next := s.welcome("b")
		next.joined()
		next.quiet()
		r := &record{}
		joined := async(func() (*client.Channel, error) {
			return c.Join(t.Context(), "x", client.JoinOptions{OnEvent: r.add})
		})
		next.reply(next.expect("join"), `{}`)
		_, err := joined()
		require.NoError(t, err)
		old.say(`{"type":"m","channel":"x","payload":1,"ts":1}`)
		old.say(`{"type":"gap","payload":{"channel":"x"},"ts":1}`)
		left := async(func() (int, error) { return 0, ch.Leave(t.Context()) })
		old.expect("leave")
		next.reply(next.expect("leave"), `{}`)
		old.cut()
		_, err = left()
		require.NoError(t, err, "a connection that has ended is in no channel")
		next.say(`{"type":"pong","id":%s,"ts":1}`, next.expect("ping").ID)
		took, err := pinged()
		require.NoError(t, err)
		require.Equal(t, time.Second, took)
		next.quiet()
		require.Empty(t, r.all())
	})
}

func TestOwnTypingDuringMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, ch, _ := s.start()
		old.say(askToMove)
		next := s.welcome("b")
		join := next.expect("join")
		require.NoError(t, ch.StartTyping())
		require.NoError(t, ch.StopTyping())
		require.NoError(t, ch.StopTyping())
		require.JSONEq(t, `{"type":"typing","payload":{"channel":"r","typing":true}}`, old.expect("typing").text)
		require.False(t, *old.expect("typing").Payload.Typing)
		time.Sleep(afterPause)
		next.reply(join, `{}`)
		next.quiet()
		require.NoError(t, ch.StartTyping())
		next.expect("typing")
		old.quiet()
	})
}

func TestTypingOfOthersDuringMove(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, ch, r := s.start("ann", "bob", "cy")
		old.say(askToMove)
		next := s.welcome("b")
		next.joined("ann", "bob", "cy")
		for _, typing := range []string{"true", "false"} {
			old.tell("typing", `"memberId":"ann","typing":`+typing)
			next.tell("typing", `"memberId":"ann","typing":`+typing)
			next.tell("typing", `"memberId":"ann","typing":`+typing)
		}
		next.tell("typing", `"memberId":"bob","typing":true`)
		next.tell("presence:leave", `"memberId":"bob"`) // still present on the old gateway
		next.tell("presence:join", `"memberId":"bob"`)
		old.tell("typing", `"memberId":"cy","typing":true`) // never reaches the new gateway
		time.Sleep(afterPause)
		require.Empty(t, ch.TypingMembers())
		var want []client.Event
		for _, member := range [][]string{{"ann"}, {"bob"}, {"cy"}} {
			want = append(want, client.Typing{Channel: "r", Started: member}, client.Typing{Channel: "r", Stopped: member})
		}
		require.Equal(t, want, r.all()[1:])
	})
}

// Leaving a channel that has moved does not end the wait for the others.
func TestMoveWaitsForTheRemainingChannels(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, old, ch, _ := s.start()
		joined := startJoin(t.Context(), c, "x")
		old.joined()
		require.NoError(t, <-joined)
		old.say(askToMove)
		next := s.welcome("b")
		next.joined()
		synctest.Wait()
		go func() { _ = ch.Leave(t.Context()) }()
		time.Sleep(afterPause)
		require.Zero(t, c.Stats().Moves)
	})
}
