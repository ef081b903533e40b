package client_test

import (
	"context"
	"encoding/json"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

func TestSlowProgram(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{EventQueueBytes: 10_000})
		p := s.welcome("a")
		events := make(chan client.Event)
		ch := s.roomWith(c, p, client.JoinOptions{Events: events}, "ann", "bob")
		const sent = 100
		for range sent {
			p.say(`{"type":"m","channel":"r","from":"bob","payload":%q,"ts":1}`, strings.Repeat("x", 100))
		}
		p.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"cy"},"ts":1}`)
		p.say(`{"type":"presence:join","payload":{"channel":"r","memberId":"dan"},"ts":1}`)
		p.say(`{"type":"presence:leave","payload":{"channel":"r","memberId":"dan"},"ts":1}`)
		p.say(`{"type":"presence:leave","payload":{"channel":"r","memberId":"bob"},"ts":1}`)
		synctest.Wait()
		require.Equal(t, []string{"ann", "cy"}, ch.Members(), "the client keeps reading")
		require.Equal(t, 2, ch.MemberCount())
		require.NoError(t, p.ws.WriteControl(websocket.PingMessage, nil, time.Now().Add(time.Second)))

		require.Equal(t, client.Presence{Channel: "r", Joined: []string{"ann", "bob"}, Initial: true}, <-events)
		got := 0
		e := <-events
		for ; ; e = <-events {
			if _, ok := e.(client.Message); !ok {
				break
			}
			got++
		}
		require.Less(t, got, 50)
		require.Equal(t, client.Gap{Channel: "r", Cause: client.GapSlow, Lost: sent - got}, e)
		require.EqualValues(t, sent-got, c.Stats().Dropped)
		require.Equal(t, client.Presence{Channel: "r", Joined: []string{"cy"}, Left: []string{"bob"}}, <-events)
		p.message("1", "one more")
		require.IsType(t, client.Message{}, <-events)
		p.message("2", "never received")
		synctest.Wait()
		left := make(chan error, 1)
		go func() { left <- ch.Leave(t.Context()) }()
		p.reply(p.expect("leave"), `{"channel":"r"}`)
		require.NoError(t, <-left)
		synctest.Wait()
		select {
		case e := <-events:
			require.Fail(t, "an event after Leave", "%+v", e)
		default:
		}
	})
}

// The events that replace the dropped ones count towards the limit, too.
func TestSlowProgramAgain(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{EventQueueBytes: 10_000})
		p := s.welcome("a")
		events := make(chan client.Event)
		s.roomWith(c, p, client.JoinOptions{Events: events}, "ann")
		require.IsType(t, client.Presence{}, <-events)
		for round := range 3 {
			for range 100 {
				p.message("", strings.Repeat("x", 100))
			}
			for i := range 100 {
				const format = `{"type":"presence:join","payload":{"channel":"r","memberId":"member-%d-%d"},"ts":1}`
				p.say(format, round, i)
			}
			synctest.Wait()
			n := 0
			for _, isMessage := (<-events).(client.Message); isMessage; _, isMessage = (<-events).(client.Message) {
				n++
			}
			require.Len(t, (<-events).(client.Presence).Joined, 100)
			require.InDelta(t, 43, n, 2, "round %d", round) // of about 230 bytes each
		}
	})
}

func TestInvalidFramesAreSkipped(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, r := s.start("ann")
		for _, garbage := range []string{
			`{`, `[]`, `7`, `"x"`, `{"type":7}`, `{"type":"reply","id":1,"payload":7}`, `{"type":"presence:join","payload":"x"}`,
			`{"type":"typing","payload":{"channel":"r","memberId":"ann","typing":7}}`, `{"type":"presence:join"}`,
			`{"type":"reconnect","payload":{"afterMs":"soon"}}`,
			`{"type":"presence:snapshot","payload":{"channel":"r","members":[],"data":7}}`,
		} {
			p.say("%s", garbage)
		}
		bad := 11
		require.NoError(t, p.ws.WriteMessage(websocket.BinaryMessage, []byte("{}")))
		for _, strange := range []string{
			`{"type":"future","payload":{},"ts":1}`, `{"type":"reply","id":99,"payload":{},"ts":1}`, `{}`, `null`,
			`{"type":"presence:join","payload":{"channel":"elsewhere","memberId":"eve"},"ts":1}`,
			`{"type":"presence:leave","payload":{"channel":"r","memberId":"nobody"},"ts":1}`,
			`{"type":"pong","payload":[1],"ts":1}`,
			`{"type":"error","id":"mine","payload":{"code":"new_code","message":"?"},"ts":1}`,
			`{"type":"m","channel":"elsewhere","payload":1,"ts":1}`,
			`{"type":"welcome","channel":"elsewhere","payload":1,"ts":1}`,
			`{"type":"error","payload":{"code":"forbidden","channel":"elsewhere","request":"auth"},"ts":1}`,
		} {
			p.say("%s", strange)
		}
		p.message("1", "still connected")
		synctest.Wait()
		require.Len(t, of[client.Message](r), 1)
		require.Equal(t, []string{"ann"}, ch.Members())
		require.EqualValues(t, bad+1, c.Stats().BadFrames)
		require.EqualValues(t, 0, c.Stats().Breaks)
	})
}

func TestPublishQueueLimit(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{PublishQueueBytes: 4000})
		p := s.welcome("a")
		ch, _ := s.room(c, p)
		p.cut()
		synctest.Wait()
		n := 0
		var err error
		for ; err == nil && n < 100; n++ {
			_, err = ch.PublishAsync("m", n, client.PublishOptions{})
		}
		require.ErrorIs(t, err, client.ErrQueueFull)
		require.Greater(t, n, 5)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		require.ErrorIs(t, c.Flush(ctx), context.DeadlineExceeded)
		p = s.welcome("b")
		p.joined()
		for range n - 1 {
			p.reply(p.expect("publish"), `{"mid":"x"}`)
		}
		require.NoError(t, c.Flush(t.Context()))
		receipt := publishAsync(t, ch, strings.Repeat("x", 1<<16), client.PublishOptions{})
		_, err = receipt.Wait(t.Context())
		require.ErrorIs(t, err, client.ErrTooLarge)
	})
}

func TestAbandonedPublish(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, ch, _ := s.start()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := ch.Publish(ctx, "m", 1, client.PublishOptions{})
		require.ErrorIs(t, err, client.ErrUnknownOutcome)
		p.expect("publish")
		p.cut()
		synctest.Wait()
		ctx, cancel = context.WithTimeout(t.Context(), 0)
		defer cancel()
		_, err = ch.Publish(ctx, "m", 2, client.PublishOptions{})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.EqualError(t, err, `publishing to "r": context deadline exceeded`)
		require.NoError(t, c.Flush(ctx), "neither waits for a connection")
		p = s.welcome("b")
		p.joined()
		p.quiet()
		require.NoError(t, c.Flush(t.Context()))
	})
}

func TestJoinIsRetriedOrRefused(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, r := s.start()
		p.cut()
		p = s.welcome("b")
		p.delay(p.expect("join"), 3000)
		begin := time.Now()
		publishAsync(t, ch, 1, client.PublishOptions{})
		again := p.expect("join")
		require.Equal(t, 3*time.Second, time.Since(begin))
		p.refuse(again, client.CodeUnavailable, 0)
		again = p.expect("join")
		require.Equal(t, 3020*time.Millisecond, time.Since(begin), "never in a tight loop")
		p.reply(again, `{"channel":"r","newlyPresent":false,"partial":true}`)
		p.reply(p.expect("publish"), `{"mid":"1"}`)
		synctest.Wait()
		require.Equal(t, []client.Gap{{Channel: "r", Cause: client.GapReconnect}}, of[client.Gap](r))
		p.cut()
		p = s.welcome("c")
		p.refuse(p.expect("join"), client.CodeForbidden, 0)
		synctest.Wait()
		ended := of[client.Ended](r)
		require.Len(t, ended, 1)
		var refused *client.Error
		require.ErrorAs(t, ended[0].Err, &refused)
		require.Equal(t, client.CodeForbidden, refused.Code)
		_, err := ch.PublishAsync("m", 1, client.PublishOptions{})
		require.ErrorIs(t, err, refused)
	})
}

func TestJoinTimeout(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("a")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := c.Join(ctx, "r", client.JoinOptions{})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		late := p.expect("join")
		require.JSONEq(t, `{"type":"join","id":1,"payload":{"channel":"r"}}`, late.text)
		require.JSONEq(t, `{"type":"leave","id":2,"payload":{"channel":"r"}}`, p.expect("leave").text)
		p.reply(late, `{}`)
		first, _ := s.room(c, p)
		require.ErrorIs(t, first.Leave(ctx), context.DeadlineExceeded)
		p.expect("leave")
		_, r := s.room(c, p)
		require.NoError(t, first.Leave(t.Context()))
		p.message("1", "leaving again does not affect the new channel")
		p.quiet()
		require.Equal(t, []string{"1"}, mids(r))
	})
}

func TestTyping(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		begin := time.Now()
		require.NoError(t, ch.StartTyping())
		require.NoError(t, ch.StartTyping())
		var said []bool
		var at []time.Duration
		for range 4 {
			said, at = append(said, *p.expect("typing").Payload.Typing), append(at, time.Since(begin))
		}
		require.Equal(t, []bool{true, true, true, false}, said)
		require.Equal(t, []time.Duration{0, 2 * time.Second, 4 * time.Second, 5 * time.Second}, at)
		time.Sleep(10 * time.Second)
		p.quiet()

		require.NoError(t, ch.StartTyping())
		require.True(t, *p.expect("typing").Payload.Typing)
		p.say(askToMove)
		next := s.welcome("b")
		next.joined()
		begin = time.Now()
		require.True(t, *next.expect("typing").Payload.Typing)
		require.Zero(t, time.Since(begin), "not only with the next refresh")
		require.NoError(t, ch.StopTyping())
		require.False(t, *next.expect("typing").Payload.Typing)
		require.False(t, *p.expect("typing").Payload.Typing)
	})
}

func TestQueriesSurviveReconnect(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		got := make(chan client.Snapshot, 1)
		go func() {
			who, err := c.Presence(context.Background(), "r")
			if err == nil {
				got <- who
			}
		}()
		p := s.welcome("a")
		p.expect("presence")
		ctx, giveUp := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, giveUp)
		_, err := c.Ping(ctx)
		require.ErrorIs(t, err, context.Canceled)
		p.expect("ping")
		p.cut()
		p = s.welcome("b")
		again := p.expect("presence")
		p.quiet() // the ping was canceled
		p.reply(again, `{"channel":"r","members":["ann"],"memberCount":5,"typing":["bob"],"truncated":true,`+
			`"data":{"ann":1}}`)
		require.Equal(t, client.Snapshot{
			Members: []string{"ann"}, Typing: []string{"bob"}, Count: 5, Truncated: true,
			Data: map[string]json.RawMessage{"ann": []byte("1")},
		}, <-got)
		require.NoError(t, c.Close())
		_, err = c.Ping(context.Background())
		require.ErrorIs(t, err, client.ErrClosed)
	})
}

func TestOptionsAreChecked(t *testing.T) {
	offline := func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
	for wrong, opts := range map[string]client.Options{
		"only one of Member":    {Member: "ann", Token: "t"},
		"Token and TokenFunc":   {Token: "t", TokenFunc: func(context.Context) (string, error) { return "", nil }},
		"HandshakeTimeout":      {HandshakeTimeout: -1},
		"Backoff.First":         {Backoff: client.Backoff{First: -1}},
		"Backoff.Max":           {Backoff: client.Backoff{Max: -1}},
		"PublishQueueBytes":     {PublishQueueBytes: -1},
		"EventQueueBytes":       {EventQueueBytes: -1},
		"MaxFrameBytes":         {MaxFrameBytes: -1},
		"TypingRefresh":         {TypingRefresh: -1},
		"TypingIdle":            {TypingIdle: -1},
		"control character":     {Member: "a\nb"},
		"DialTimeout must not":  {DialTimeout: -1},
		"Session has 201 bytes": {Session: strings.Repeat("s", 201)},
	} {
		opts.DialContext = offline
		_, err := client.New("ws://x", opts)
		require.ErrorContains(t, err, wrong)
	}
	for wrong, url := range map[string]string{
		"not a URL": "ws://%zz?token=secret", "ws, wss, http or https": "ftp://x", "host is empty": "ws:///ws",
		"a user": "ws://u:secret@x", "a fragment": "ws://x#secret",
	} {
		_, err := client.New(url, client.Options{DialContext: offline})
		require.ErrorContains(t, err, wrong)
		require.NotContains(t, err.Error(), "secret")
	}
}

// An empty queue takes any event. After an overflow, small events don't overtake the gap.
func TestEventsOverTheQueueLimit(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{EventQueueBytes: 1000})
		p := s.welcome("a")
		events := make(chan client.Event)
		s.roomWith(c, p, client.JoinOptions{Events: events})
		synctest.Wait()
		large := strings.Repeat("x", 2000)
		p.message("1", large)
		synctest.Wait()
		require.IsType(t, client.Presence{}, <-events)
		synctest.Wait()
		p.message("2", "small")
		p.tell("starling:edited", `"mid":"2","payload":"`+large+`"`)
		p.message("3", "small")
		synctest.Wait()
		require.Equal(t, "1", (<-events).(client.Message).MID)
		require.Equal(t, "2", (<-events).(client.Message).MID)
		require.Equal(t, client.Gap{Channel: "r", Cause: client.GapSlow, Lost: 2}, <-events)
	})
}

func TestTruncatedPresence(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, r := s.start("ann")
		p.tell("presence:snapshot", `"members":["ann","bob"],"typing":["bob","zoe"],"memberCount":900,"truncated":true`)
		require.Equal(t, 900, ch.MemberCount())
		p.tell("typing", `"memberId":"bob","typing":true`)
		p.tell("presence:update", `"memberId":"bob","data":1`)
		p.tell("presence:join", `"memberId":"bob"`) // keeps the data
		require.Equal(t, 901, ch.MemberCount())
		for _, member := range []string{"bob", "yan", "zoe"} {
			p.tell("presence:leave", `"memberId":"`+member+`"`)
		}
		require.Equal(t, 898, ch.MemberCount())
		require.Nil(t, ch.Data("bob"))
		require.Equal(t, []client.Event{
			client.Presence{Channel: "r", Joined: []string{"bob"}, Truncated: true},
			client.Typing{Channel: "r", Started: []string{"bob", "zoe"}},
			client.Presence{Channel: "r", Updated: []string{"bob"}, Truncated: true},
			client.Presence{Channel: "r", Left: []string{"bob"}, Truncated: true},
			client.Typing{Channel: "r", Stopped: []string{"zoe"}},
		}, r.all()[1:])
	})
}

func TestKeystrokesExtendTyping(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{TypingRefresh: time.Minute, TypingIdle: 3 * time.Second})
		p := s.welcome("a")
		ch, _ := s.room(c, p)
		begin := time.Now()
		require.NoError(t, ch.StartTyping())
		time.Sleep(time.Second)
		require.NoError(t, ch.StartTyping())
		for _, want := range []bool{true, true, false} {
			require.Equal(t, want, *p.expect("typing").Payload.Typing)
		}
		require.Equal(t, 4*time.Second, time.Since(begin))
	})
}

func TestChangesOfASnapshotAreSorted(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, _, r := s.start("c", "b", "a", "z", "y", "x")
		p.tell("presence:snapshot", `"members":["c","b","a","o","n","m"],"data":{"a":1,"b":1,"c":1}`)
		require.Equal(t, client.Presence{
			Channel: "r", Joined: []string{"m", "n", "o"}, Left: []string{"x", "y", "z"}, Updated: []string{"a", "b", "c"},
		}, r.all()[1])
	})
}
