package client_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// startKept returns a joined channel that is kept.
func (s *script) startKept() (*peer, *client.Channel) {
	c, p := s.client(client.Options{}), s.welcome("a")
	wait := async(func() (*client.Channel, error) { return c.Join(s.t.Context(), "r", client.JoinOptions{}) })
	p.joinedKept()
	ch, err := wait()
	require.NoError(s.t, err)
	return p, ch
}

func (p *peer) joinedKept() {
	r := p.expect("join")
	p.snapshot("r")
	p.reply(r, `{"channel":"r","kept":true}`)
}

func TestAPartialPublishIsRepeatedUntilItIsStored(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		p, ch := s.startKept()
		keys := map[string]string{}
		for _, text := range []string{"1", "2", "3"} {
			receipt := publishAsync(t, ch, text, client.PublishOptions{})
			r := p.expect("publish")
			require.Nil(t, r.Payload.AgeMs)
			keys[text] = r.Payload.Key
			p.reply(r, `{"mid":"m`+text+`","partial":true}`)
			_, err := receipt.Wait(t.Context())
			require.NoError(t, err)
		}
		p.tell("starling:edited", `"mid":"m1","rev":1,"payload":"edited"`)
		p.tell("starling:deleted", `"mid":"m2"`)
		for _, least := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second} {
			begin := time.Now()
			r := p.expect("publish")
			require.GreaterOrEqual(t, time.Since(begin), least)
			p.reply(r, `{"mid":"m1","partial":true}`)
		}
		p.cut()
		p = s.welcome("b")
		p.joinedKept()
		for _, want := range [][2]string{{"1", `"edited"`}, {"3", `"3"`}} {
			r := p.expect("publish")
			p.reply(r, `{"mid":"new"}`)
			require.Equal(t, []string{keys[want[0]], want[1]}, []string{r.Payload.Key, string(r.Payload.Payload)})
			require.GreaterOrEqual(t, *r.Payload.AgeMs, 7000)
		}
		p.keepAlive(time.Minute)
		p.quiet()
	})
}

func TestAPartialPublishIsNotRepeatedWhileItsDeletionWaits(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		p, ch := s.startKept()
		receipt := publishAsync(t, ch, "oops", client.PublishOptions{})
		p.reply(p.expect("publish"), `{"mid":"m1","partial":true}`)
		mid, err := receipt.Wait(t.Context())
		require.NoError(t, err)
		deleted := async(func() (any, error) { return nil, ch.Delete(t.Context(), mid) })
		p.expect("delete")
		p.cut()
		p = s.welcome("b")
		p.joinedKept()
		p.reply(p.expect("delete"), `{"mid":"m1"}`)
		_, err = deleted()
		require.NoError(t, err)
		p.keepAlive(time.Minute)
		p.quiet()
	})
}

func TestAPublishCannotOvertakeOneThatIsRefused(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, _ := s.start()
		for n := range 3 {
			publishAsync(t, ch, n, client.PublishOptions{})
		}
		sent := []request{p.expect("publish"), p.expect("publish"), p.expect("publish")}
		require.Equal(t, []string{"", sent[0].Payload.Key, sent[1].Payload.Key},
			[]string{sent[0].Payload.Follows, sent[1].Payload.Follows, sent[2].Payload.Follows})
		begin := time.Now()
		p.refuse(sent[0], client.CodeRejected, 0)
		const order = `{"type":"error","id":%s,"payload":{"code":"unavailable","reason":"order","scope":"request"},"ts":1}`
		p.say(order, sent[1].ID)
		publishAsync(t, ch, 3, client.PublishOptions{})
		p.say(order, sent[2].ID)
		for r := p.expect("publish"); string(r.Payload.Payload) != "1"; r = p.expect("publish") {
			require.Equal(t, sent[2].Payload.Key, r.Payload.Follows)
			p.say(order, r.ID)
		}
		p.accept("2")
		p.accept("3")
		require.Zero(t, time.Since(begin))
	})
}
