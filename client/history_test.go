package client_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// rejoined waits for a join after an offset and answers it. A recovered join has everything, even
// if it is partial.
func (p *peer) rejoined(after string, recovered bool, offset string) {
	p.t.Helper()
	r := p.expect("join")
	require.Equal(p.t, after, r.Payload.After)
	p.snapshot("r", "ann", "bob")
	p.reply(r, fmt.Sprintf(`{"channel":"r","newlyPresent":false,"partial":%t,"recovered":%t,"offset":%q}`,
		recovered, recovered, offset))
}

// mids returns the ids of the received messages, in order.
func mids(r *record) []string {
	var list []string
	for _, m := range of[client.Message](r) {
		list = append(list, m.MID)
	}
	return list
}

func TestRecoveredReconnect(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, p, _, r := s.start("ann", "bob")
		p.stored("1", "o1")
		p.stored("2", "o2")
		synctest.Wait()
		p.cut()
		p = s.welcome("b")
		p.rejoined("o2", true, "o2")
		p.stored("3", "o3")
		synctest.Wait()
		p.cut() // in the middle of the missed messages
		p = s.welcome("c")
		p.rejoined("o3", true, "o3")
		p.stored("4", "o4")
		p.stored("5", "o5")
		synctest.Wait()
		require.Equal(t, []string{"1", "2", "3", "4", "5"}, mids(r))
		require.Empty(t, of[client.Gap](r))
		require.Zero(t, c.Stats().Duplicates)
	})
}

func TestOffsetSources(t *testing.T) {
	for name, frame := range map[string]string{
		"join reply": "",
		"event":      `{"type":"m","channel":"r","mid":"1","offset":"new","payload":1,"ts":1}`,
		"gap":        `{"type":"gap","payload":{"channel":"r","gateway":"*","offset":"new"},"ts":1}`,
		"change":     `{"type":"starling:deleted","payload":{"channel":"r","mid":"1","offset":"new"},"ts":1}`,
		"position":   `{"type":"starling:position","payload":{"channel":"r","offset":"new"},"ts":1}`,
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(client.Options{})
				p := s.welcome("a")
				s.room(c, p)
				p.cut()
				p = s.welcome("b")
				want := "old"
				p.rejoined("", false, want)
				if frame != "" {
					p.say("%s", frame)
					want = "new"
				}
				p.message("signal", "has no offset")
				synctest.Wait()
				p.cut()
				p = s.welcome("c")
				p.rejoined(want, true, "newest")
				synctest.Wait()
				p.cut()
				p = s.welcome("d")
				require.Equal(t, "newest", p.expect("join").Payload.After)
			})
		})
	}
}

// The old connection is far ahead while the new one repeats the same messages.
func TestMoveWithRecovery(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, _, r := s.start("ann", "bob")
		old.stored("0", "o0")
		old.say(askToMove)
		next := s.welcome("b")
		synctest.Wait()                // until it joins after what it has now
		const ahead, sent = 2100, 2110 // more than the client remembers outside of moves
		var want []string
		for i := range sent {
			want = append(want, strconv.Itoa(i))
		}
		for _, mid := range want[1:ahead] {
			old.stored(mid, "o"+mid)
		}
		synctest.Wait()
		next.rejoined("o0", true, "o0")
		for _, mid := range want[1:] {
			next.stored(mid, "o"+mid)
		}
		for _, mid := range want[ahead:] {
			old.stored(mid, "o"+mid)
		}
		synctest.Wait()
		old.cut() // during the overlap, but the new connection has everything
		synctest.Wait()
		require.Equal(t, want, mids(r))
		require.Empty(t, of[client.Gap](r))
		next.cut()
		s.welcome("c").rejoined("o2109", true, "o2109")
	})
}

// The reply of the new connection does not take back what the old one has delivered in the
// meantime.
func TestMoveKeepsOffset(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, _, r := s.start("ann")
		old.stored("0", "o0")
		old.say(askToMove)
		next := s.welcome("b")
		synctest.Wait() // until it joins after what it has now
		old.stored("1", "o1")
		synctest.Wait()
		next.rejoined("o0", true, "o0")
		synctest.Wait()
		old.cut()
		next.cut()
		s.welcome("c").rejoined("o1", true, "o1")
		synctest.Wait()
		require.Equal(t, []string{"0", "1"}, mids(r))
		require.Empty(t, of[client.Gap](r))
	})
}

// Without recovery, only the old connection has the messages from before the join on the new one.
func TestMoveWithoutRecovery(t *testing.T) {
	for name, cut := range map[string]bool{"complete overlap": false, "the old connection breaks": true} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				_, old, _, r := s.start("ann", "bob")
				old.stored("1", "o1")
				old.say(askToMove)
				next := s.welcome("b")
				next.rejoined("o1", false, "o2")
				next.stored("3", "o3")
				synctest.Wait()
				if cut {
					old.cut()
					synctest.Wait()
					require.Equal(t, []client.Gap{{Channel: "r", Cause: client.GapReconnect}}, of[client.Gap](r))
					return
				}
				old.stored("2", "o2")
				<-old.gone
				synctest.Wait()
				next.stored("4", "o4")
				synctest.Wait()
				require.Equal(t, []string{"1", "3", "2", "4"}, mids(r))
				require.Empty(t, of[client.Gap](r))
				next.cut()
				s.welcome("c").rejoined("o4", true, "o4")
			})
		})
	}
}

func TestOldConnectionEndsBeforeUnrecoveredJoin(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, _, r := s.start("ann", "bob")
		old.stored("1", "o1")
		old.say(askToMove)
		next := s.welcome("b")
		synctest.Wait()
		old.stored("2", "o2")
		synctest.Wait()
		old.cut()
		synctest.Wait()
		next.rejoined("o1", false, "o5")
		synctest.Wait()
		require.Equal(t, []client.Gap{{Channel: "r", Cause: client.GapReconnect}}, of[client.Gap](r))
		next.cut()
		s.welcome("c").rejoined("o5", true, "o5")
	})
}

// If the new connection of a move breaks, the old one still has everything.
func TestFailedMoveWithHistory(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, old, _, r := s.start("ann", "bob")
		old.stored("1", "o1")
		old.say(askToMove)
		next := s.welcome("b")
		next.rejoined("o1", false, "o3")
		next.stored("4", "o4")
		synctest.Wait()
		next.cut()
		next = s.welcome("c")
		next.rejoined("o1", true, "o1") // o4 would skip what the old connection has not delivered
		next.stored("2", "o2")
		old.stored("2", "o2")
		next.stored("3", "o3")
		next.stored("4", "o4")
		begin := time.Now()
		<-old.gone
		require.Equal(t, 2*time.Second, time.Since(begin))
		require.Equal(t, []string{"1", "4", "2", "3"}, mids(r))
		require.Empty(t, of[client.Gap](r))
	})
}

// joinLatest joins the channel r with the last two messages.
func (s *script) joinLatest(c *client.Client, p *peer, r *record) *client.Channel {
	s.t.Helper()
	wait := async(func() (*client.Channel, error) {
		return c.Join(s.t.Context(), "r", client.JoinOptions{History: 2, OnEvent: r.add})
	})
	q := p.expect("join")
	require.Equal(s.t, 2, q.Payload.Limit)
	require.Empty(s.t, q.Payload.After)
	p.reply(q, `{"channel":"r","newlyPresent":true,"offset":"o2"}`)
	p.stored("1", "o2")
	p.stored("2", "o2")
	ch, err := wait()
	require.NoError(s.t, err)
	synctest.Wait()
	require.Equal(s.t, []string{"1", "2"}, mids(r))
	return ch
}

func TestLatestMessagesAfterLeave(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("a")
		ch := s.joinLatest(c, p, &record{})
		left := make(chan error)
		go func() { left <- ch.Leave(t.Context()) }()
		p.reply(p.expect("leave"), `{"channel":"r","nowAbsent":true}`)
		require.NoError(t, <-left)
		s.joinLatest(c, p, &record{})
		for _, wrong := range []int{-1, 10_001} {
			_, err := c.Join(t.Context(), "x", client.JoinOptions{History: wrong})
			require.ErrorContains(t, err, "History must be between 0 and 10000")
		}
	})
}

// After a join that was not recovered, there is one gap, and then the latest messages, even if they
// have arrived before.
func TestLatestMessagesAfterGap(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("a")
		r := &record{}
		s.joinLatest(c, p, r)
		p.cut()
		p = s.welcome("b")
		q := p.expect("join")
		require.Equal(t, 2, q.Payload.Limit)
		require.Equal(t, "o2", q.Payload.After)
		before := len(r.all())
		p.reply(q, `{"channel":"r","newlyPresent":false,"recovered":false,"offset":"o5"}`)
		p.stored("2", "o5")
		p.stored("5", "o5")
		synctest.Wait()
		events := r.all()[before:]
		require.Len(t, events, 3)
		require.Equal(t, client.Gap{Channel: "r", Cause: client.GapReconnect}, events[0])
		require.Equal(t, []string{"1", "2", "2", "5"}, mids(r))

		p.say(askToMove)
		p = s.welcome("c")
		require.Zero(t, p.expect("join").Payload.Limit, "the old connection has the latest messages")
	})
}

// A gap on an open connection is followed by the latest messages, also if the connection breaks
// before they arrive.
func TestLatestMessagesAfterGapFrame(t *testing.T) {
	for name, cut := range map[string]bool{"same connection": false, "next connection": true} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(client.Options{})
				p := s.welcome("a")
				r := &record{}
				s.joinLatest(c, p, r)
				p.say(`{"type":"gap","payload":{"channel":"r","gateway":"*","offset":"o3"},"ts":1}`)
				q := p.expect("join")
				p.stored("4", "o4")
				synctest.Wait()
				if cut {
					p.cut()
					p = s.welcome("b")
					q = p.expect("join")
				}
				require.Equal(t, 2, q.Payload.Limit)
				require.Empty(t, q.Payload.After)
				require.Empty(t, of[client.Gap](r))
				before := len(r.all())
				p.reply(q, `{"channel":"r","newlyPresent":false,"offset":"o2"}`)
				p.stored("2", "o3")
				p.stored("4", "o4")
				synctest.Wait()
				require.Equal(t, client.Gap{Channel: "r", Cause: client.GapGateway, Gateway: "*"}, r.all()[before])
				require.Len(t, of[client.Gap](r), 1)
				require.Equal(t, []string{"1", "2", "4", "2", "4"}, mids(r))
				p.cut()
				s.welcome("c").rejoined("o4", true, "o4")
			})
		})
	}
}

// If a move loses messages, the latest ones follow the gap as well.
func TestLatestMessagesAfterBrokenMove(t *testing.T) {
	for name, joined := range map[string]bool{"after the join": true, "before the join": false} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(client.Options{})
				old := s.welcome("a")
				r := &record{}
				s.joinLatest(c, old, r)
				old.say(askToMove)
				next := s.welcome("b")
				q := next.expect("join")
				if !joined {
					old.cut()
					synctest.Wait()
				}
				next.reply(q, `{"channel":"r","newlyPresent":false,"recovered":false,"offset":"o5"}`)
				synctest.Wait()
				if joined {
					old.cut()
				}
				q = next.expect("join")
				require.Equal(t, 2, q.Payload.Limit)
				next.reply(q, `{"channel":"r","newlyPresent":false,"offset":"o4"}`)
				next.stored("2", "o4")
				next.stored("5", "o5")
				synctest.Wait()
				require.Equal(t, []client.Gap{{Channel: "r", Cause: client.GapReconnect}}, of[client.Gap](r))
				require.Equal(t, []string{"1", "2", "2", "5"}, mids(r))
			})
		})
	}
}

// A channel can begin with the messages after an offset. If some are missing, there is one gap.
func TestJoinAfter(t *testing.T) {
	for name, recovered := range map[string]bool{"recovered": true, "not recovered": false} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(client.Options{})
				r := &record{}
				wait := async(func() (*client.Channel, error) {
					return c.Join(t.Context(), "r", client.JoinOptions{After: "o1", OnEvent: r.add})
				})
				p := s.welcome("a")
				require.Equal(t, "o1", p.expect("join").Payload.After)
				p.cut()
				p = s.welcome("b")
				p.rejoined("o1", recovered, "o2")
				p.stored("3", "o3")
				_, err := wait()
				require.NoError(t, err)
				synctest.Wait()
				require.Equal(t, []string{"3"}, mids(r))
				if recovered {
					require.Empty(t, of[client.Gap](r))
				} else {
					require.Equal(t, []client.Gap{{Channel: "r", Cause: client.GapReconnect}}, of[client.Gap](r))
				}
				p.cut()
				s.welcome("c").rejoined("o3", true, "o3")
			})
		})
	}
}

func TestHistory(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		type page struct {
			messages []client.Message
			more     bool
			err      error
		}
		pages := make(chan page)
		get := func(before string, limit int) request {
			go func() {
				messages, more, err := ch.History(t.Context(), before, limit)
				pages <- page{messages, more, err}
			}()
			return p.expect("history")
		}
		q := get("", 0)
		require.JSONEq(t, `{"type":"history","id":2,"payload":{"channel":"r"}}`, q.text)
		p.reply(q, `{"channel":"r","messages":[`+
			`{"type":"m","channel":"r","from":"bob","mid":"8","payload":{"n": 1},"ts":5},`+
			`{"type":"m","channel":"r","mid":"9","payload":2,"ts":6}],"more":true}`)
		require.Equal(t, page{more: true, messages: []client.Message{
			{Channel: "r", Type: "m", From: "bob", MID: "8", Payload: []byte(`{"n": 1}`), Time: time.UnixMilli(5)},
			{Channel: "r", Type: "m", MID: "9", Payload: []byte(`2`), Time: time.UnixMilli(6)},
		}}, <-pages)
		q = get("8", 20)
		require.Equal(t, "8", q.Payload.Before)
		require.Equal(t, 20, q.Payload.Limit)
		p.reply(q, `{"channel":"r","messages":[],"more":false}`)
		require.Equal(t, page{}, <-pages)
		p.refuse(get("", 0), client.CodeForbidden, 0)
		var refused *client.Error
		require.ErrorAs(t, (<-pages).err, &refused)
		require.Equal(t, client.CodeForbidden, refused.Code)
	})
}

// Without history there is nothing to join again for, and repeated messages are still dropped.
func TestLatestMessagesWithoutHistory(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, r := s.client(client.Options{}), &record{}
		p := s.welcome("a")
		s.roomWith(c, p, client.JoinOptions{History: 10_000, OnEvent: r.add})
		p.message("1", "x")
		p.tell("gap", `"gateway":"c"`)
		p.quiet()
		p.cut()
		p = s.welcome("b")
		p.joined()
		p.message("1", "x")
		p.say(askToMove)
		next := s.welcome("c")
		next.joined()
		p.quiet()
		p.cut() // during the overlap
		next.quiet()
		require.Equal(t, []string{"1"}, mids(r))
		gap := client.Gap{Channel: "r", Cause: client.GapReconnect}
		require.Equal(t, []client.Gap{{Channel: "r", Cause: client.GapGateway, Gateway: "c"}, gap, gap}, of[client.Gap](r))
	})
}

func TestSecondGapDoesNotRepeatTheJoin(t *testing.T) {
	play(t, func(_ *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.welcome("a")
		s.joinLatest(c, p, &record{})
		p.tell("gap", `"gateway":"b","offset":"o3"`)
		p.tell("gap", `"gateway":"c","offset":"o4"`)
		p.expect("join")
		p.quiet()
	})
}

// The old connection breaks while it joins again because of a gap. The new one takes that over.
func TestGapDuringMoveIsNotLost(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c, r := s.client(client.Options{}), &record{}
		old := s.welcome("a")
		s.joinLatest(c, old, r)
		old.say(askToMove)
		next := s.welcome("b")
		next.rejoined("o2", true, "o2")
		synctest.Wait()
		old.tell("gap", `"gateway":"*","offset":"o3"`)
		require.Equal(t, 2, old.expect("join").Payload.Limit)
		next.stored("4", "o4")
		synctest.Wait()
		old.cut()
		join := next.expect("join")
		require.Equal(t, 2, join.Payload.Limit)
		next.reply(join, `{"offset":"o4"}`)
		synctest.Wait()
		require.Len(t, of[client.Gap](r), 1)
	})
}

func TestPageWithTheDeepestPayloadCanBeRead(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		wait := async(func() (client.Page, error) { return ch.Page(t.Context(), client.PageOptions{}) })
		deep := strings.Repeat("[", 9_998) + `"]\"["` + strings.Repeat("]", 9_998)
		p.reply(p.expect("history"), `{"messages":[{"mid":"a","payload":`+deep+`},{"mid":"b","payload":1}],"newer":false}`)
		page, err := wait()
		require.NoError(t, err)
		require.Len(t, page.Messages, 2)
		require.Contains(t, string(page.Messages[0].Payload), `["[[`)
	})
}
