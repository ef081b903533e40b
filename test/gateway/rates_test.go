package gateway_test

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
)

// answers reads the replies to requests 1 to n, and returns the errors among them.
func (p *peer) answers(n int) (refused []frame) {
	p.t.Helper()
	for seen := 0; seen < n; {
		switch f := p.next(); f.Type {
		case "reply":
			seen++
		case "error":
			seen++
			refused = append(refused, f)
		}
	}
	return refused
}

func (p *peer) publishes(channel string, n int) {
	p.t.Helper()
	for i := range n {
		p.say(`{"type":"publish","id":%d,"payload":{"channel":%q,"type":"m"}}`, i, channel)
	}
}

func TestMessagesPerSecond(t *testing.T) {
	for _, of := range []string{"perConnection", "perMember", "perChannel"} {
		t.Run(of, func(t *testing.T) {
			bound := "rateLimits." + of + ".messagesPerSecond"
			s := serve(t, set(bound+"=1", "rateLimits."+of+".messageBurst=3"))
			p := s.member("ann")
			p.join("r")
			begin := time.Now()
			p.publishes("r", 20)
			p.say(`{"type":"typing","id":"t","payload":{"channel":"r","typing":true}}`)
			refused := p.answers(21)
			leaked := int(time.Since(begin).Seconds()) + 1
			require.GreaterOrEqual(t, len(refused), 21-3-leaked)
			require.LessOrEqual(t, len(refused), 21-3)
			for _, f := range refused {
				require.Equal(t, "rate_limited", f.get(t, "code"))
				require.Equal(t, "r", f.get(t, "channel"))
				require.Contains(t, f.get(t, "message"), bound)
				require.Positive(t, f.get(t, "retryAfterMs"))
				require.LessOrEqual(t, f.get(t, "retryAfterMs"), 2_100.0)
			}
			s.metric(fmt.Sprintf(`starling_limit_hits_total{limit=%q} %d`, bound, len(refused)))
			s.metric(fmt.Sprintf(`starling_limit{limit=%q} 1`, bound))
		})
	}
}

// A member's limit covers all its connections but no other member, and a channel's limit covers all
// its members.
func TestSharedRates(t *testing.T) {
	publish := func(p *peer, channel string) (ok bool) {
		p.publishes(channel, 1)
		return len(p.answers(1)) == 0
	}
	exhaust := func(p *peer, channel string) {
		p.publishes(channel, 50)
		p.answers(50)
	}
	t.Run("connection", func(t *testing.T) {
		s := serve(t, set("rateLimits.perConnection.messagesPerSecond=1", "rateLimits.perConnection.messageBurst=5"))
		first, second := s.member("ann"), s.member("ann")
		first.join("r")
		second.join("r")
		exhaust(first, "r")
		require.True(t, publish(second, "r"))
	})
	t.Run("member", func(t *testing.T) {
		s := serve(t, set("rateLimits.perMember.messagesPerSecond=1", "rateLimits.perMember.messageBurst=5"))
		first, second, other := s.member("ann"), s.member("ann"), s.member("bob")
		for _, p := range []*peer{first, second, other} {
			p.say(`{"type":"join","id":"j","payload":{"channel":"r","presence":"none"}}`)
			p.expect("reply")
		}
		exhaust(first, "r")
		second.publishes("r", 10)
		require.NotEmpty(t, second.answers(10))
		require.True(t, publish(other, "r"))
		s.metric(`starling_rate_limiters{of="member"} 2`)
	})
	t.Run("channel", func(t *testing.T) {
		s := serve(t, set("rateLimits.perChannel.messagesPerSecond=1", "rateLimits.perChannel.messageBurst=5"))
		first, other := s.member("ann"), s.member("bob")
		for _, p := range []*peer{first, other} {
			for _, channel := range []string{"r", "quiet"} {
				p.say(`{"type":"join","id":"j","payload":{"channel":%q,"presence":"none"}}`, channel)
				p.expect("reply")
			}
		}
		exhaust(first, "r")
		other.publishes("r", 10)
		require.NotEmpty(t, other.answers(10))
		require.True(t, publish(other, "quiet"))
	})
}

// Beyond capacity.rateLimiters, which is rounded up to 32, the oldest are forgotten. They get a new
// burst, so this is counted.
func TestRateLimitersAreLimited(t *testing.T) {
	s := serve(t, set("rateLimits.perChannel={messagesPerSecond: 1, messageBurst: 1000}", "capacity.rateLimiters=1"))
	p := s.member("ann")
	for i := range 33 {
		channel := fmt.Sprint("r", i)
		p.join(channel)
		p.publishes(channel, 1)
		require.Empty(t, p.answers(1))
	}
	_, text := s.get("/metrics")
	require.Contains(t, text, `starling_limit_hits_total{limit="rateLimiters"}`)
}

func TestEarlyRetriesCloseTheConnection(t *testing.T) {
	s := serve(t, set("rateLimits.perConnection.messagesPerSecond=1", "rateLimits.perConnection.earlyRetries=20"))
	p := s.member("ann")
	p.join("r")
	go func() { // until the connection ends
		for p.WriteJSON(map[string]any{"type": "publish", "payload": map[string]any{"channel": "r", "type": "m"}}) == nil {
		}
	}()
	require.Contains(t, p.expectClose(protocol.ClosePolicy), "ignored retryAfterMs")
	s.metric(`starling_limit_hits_total{limit="rateLimits.perConnection.earlyRetries"} 1`)
	s.metric(`starling_closed_total{code="1008"} 1`)
}

func TestMaxConnectionsPerAddress(t *testing.T) {
	s := serve(t, set("capacity.connectionsPerAddress=1"))
	first := s.member("a")
	answer := s.refused("member=b", nil)
	require.Equal(t, http.StatusTooManyRequests, answer.StatusCode)
	require.NotEmpty(t, answer.Header.Get("Retry-After"))
	s.metric(`starling_limit_hits_total{limit="capacity.connectionsPerAddress"} 1`)
	s.metric(`starling_refused_total{reason="address"} 1`)
	require.NoError(t, first.Close())
	s.metric(`starling_connections 0`)
	s.member("b")
}

func TestNewConnectionsOfAnAddress(t *testing.T) {
	s := serve(t, set("rateLimits.perAddress={connectionsPerSecond: 1, connectionBurst: 1}", `trustedProxies=["127.0.0.0/8"]`))
	from := header("X-Forwarded-For", "203.0.113.99, 198.51.100.1")
	eventually(t, func() bool {
		var refused atomic.Bool
		var all sync.WaitGroup
		for range 10 { // at once, because a busy machine may need a second for each
			all.Go(func() {
				conn, response, err := websocket.DefaultDialer.Dial(s.url("member=a"), from)
				if err == nil {
					_ = conn.Close()
				} else if response != nil && response.StatusCode == http.StatusTooManyRequests {
					refused.Store(true)
				}
			})
		}
		all.Wait()
		return refused.Load()
	}, "over the limit")
	s.dialRaw("member=b", header("X-Forwarded-For", "198.51.100.2")).expect("welcome")
}

// Without spec.trustedProxies, the header is ignored.
func TestForwardedForIsIgnoredUnlessTrusted(t *testing.T) {
	s := serve(t, set("capacity.connectionsPerAddress=1"))
	s.dialRaw("member=a", header("X-Forwarded-For", "198.51.100.1")).expect("welcome")
	require.Equal(t, http.StatusTooManyRequests,
		s.refused("member=b", header("X-Forwarded-For", "198.51.100.2")).StatusCode)
}
