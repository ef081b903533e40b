package client_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

const otherMember = `{"type":"error","id":%s,"payload":{"code":"forbidden","reason":"other_member",` +
	`"message":"the token belongs to another member: open a new connection for it"},"ts":1}`

// welcomeAs is like welcome, for another member than ann.
func (s *script) welcomeAs(member string) *peer {
	s.t.Helper()
	p := s.accept()
	p.say(`{"type":"welcome","payload":{"connId":"b-1","memberId":%q,"gateway":"b","heartbeatMs":15000},"ts":1}`, member)
	return p
}

func numberedTokens() client.Options {
	var n atomic.Int64
	return client.Options{TokenFunc: func(context.Context) (string, error) { return fmt.Sprint("t", n.Add(1)), nil }}
}

func TestAnotherMemberInheritsNothing(t *testing.T) {
	for name, change := range map[string]func(*peer){
		"refused token": func(p *peer) { p.close(4001) },
		"renewal": func(p *peer) {
			p.say(`{"type":"starling:renew","payload":{},"ts":1}`)
			p.say(otherMember, p.expect("auth").ID)
		},
		"move": func(p *peer) { p.say(`{"type":"reconnect","payload":{"afterMs":0},"ts":1}`) },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c := s.client(numberedTokens())
				p := s.welcome("a")
				ch := s.roomWith(c, p, client.JoinOptions{Data: "Ann's status", After: "offset"})
				receipt := publishAsync(t, ch, 1, client.PublishOptions{})
				p.expect("publish")
				read := async(func() (any, error) { return nil, ch.MarkRead(t.Context(), "m1") })
				p.expect("read")
				change(p)

				p = s.welcomeAs("ben")
				join := p.expect("join")
				require.JSONEq(t, `{"type":"join","id":1,"payload":{"channel":"r"}}`, join.text)
				p.reply(join, `{}`)
				_, err := receipt.Wait(t.Context())
				require.ErrorIs(t, err, client.ErrMemberChanged)
				_, err = read()
				require.ErrorIs(t, err, client.ErrMemberChanged)
				publishAsync(t, ch, 2, client.PublishOptions{})
				p.accept("2")
			})
		})
	}
}

func TestTokenOfAnotherMemberCountsAlthoughItsConnectionEnds(t *testing.T) {
	for _, when := range []string{"before the token", "before the answer"} {
		t.Run(when, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				tokens, get := tokenQueue(t)
				s.client(client.Options{TokenFunc: get})
				p := s.welcome("a")
				p.say(askToRenew)
				synctest.Wait()
				if when == "before the answer" {
					tokens <- "ben"
					p.expect("auth")
				}
				p.cut()
				p = s.welcome("b")
				if when == "before the token" {
					tokens <- "ben"
				}
				tokens <- "ben"
				p.say(otherMember, p.expect("auth").ID)
				s.welcomeAs("ben")
				require.Equal(t, "Bearer ben", s.request(2).Header.Get("Authorization"))
			})
		})
	}
}

func TestAnotherMemberSeesNoWaitingEventOrInboxEntry(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(numberedTokens())
		p := s.welcome("a")
		events := make(chan client.Event)
		s.roomWith(c, p, client.JoinOptions{Presence: client.PresenceNone, Events: events})
		var shown atomic.Int64
		stopped := async(func() (any, error) {
			for entries := range c.Inbox(t.Context(), 0) {
				shown.Store(int64(len(entries)))
			}
			return nil, c.Err()
		})
		p.reply(p.expect("inbox"), `{"channels":[{"channel":"r","ts":1}]}`)
		p.message("m1", "for Ann")
		p.message("m2", "for Ann")
		synctest.Wait()
		require.EqualValues(t, 1, shown.Load())
		p.close(4001)

		p = s.welcomeAs("ben")
		p.reply(p.expect("join"), `{}`)
		p.expect("inbox")
		p.message("m3", "for Ben")
		synctest.Wait()
		require.Zero(t, shown.Load(), "before Ben's entries have come")
		for e := range events {
			if m, isMessage := e.(client.Message); isMessage {
				require.Equal(t, "m3", m.MID)
				break
			}
		}
		require.NoError(t, c.Close())
		_, err := stopped()
		require.ErrorIs(t, err, client.ErrClosed)
	})
}

func TestForbiddenJoinEndsAlthoughEachTokenNamesAnotherMember(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(numberedTokens())
		p := s.welcome("a")
		wait := async(func() (*client.Channel, error) { return c.Join(t.Context(), "r", client.JoinOptions{}) })
		p.refuse(p.expect("join"), client.CodeForbidden, 0)
		p.say(otherMember, p.expect("auth").ID)
		p = s.welcomeAs("ben")
		require.Equal(t, "Bearer t2", s.request(1).Header.Get("Authorization"))
		p.refuse(p.expect("join"), client.CodeForbidden, 0)
		_, err := wait()
		require.ErrorContains(t, err, "forbidden")
		synctest.Wait()
		p.quiet()
	})
}
