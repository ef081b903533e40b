package gateway_test

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/drain"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

func TestMaxConnections(t *testing.T) {
	s := serve(t, set("capacity.connections=2"))
	first := s.member("a")
	s.member("b")
	answer := s.refused("member=c", nil)
	require.Equal(t, http.StatusServiceUnavailable, answer.StatusCode)
	require.NotEmpty(t, answer.Header.Get("Retry-After"))
	s.metric(`starling_limit_hits_total{limit="capacity.connections"} 1`)
	s.metric(`starling_refused_total{reason="full"} 1`)
	s.metric(`starling_limit{limit="capacity.connections"} 2`)

	require.NoError(t, first.Close())
	s.metric(`starling_connections 1`)
	s.member("c")
}

// A refused connection releases its slot, whatever the reason.
func TestRefusedConnectionsFreeTheirSlots(t *testing.T) {
	const handshake = "GET %s HTTP/1.1\r\nHost: x\r\nConnection: upgrade\r\nUpgrade: websocket\r\n" +
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s\r\n\r\n"
	const key = "AAAAAAAAAAAAAAAAAAAAAA=="
	drains := func(s *server) {
		s.StartDrain(gateway.DrainRequest{})
		s.awaitPhase(drain.PhaseMoving)
	}
	for name, tc := range map[string]struct {
		before  func(*server)
		request string
		status  int
	}{
		"draining": {drains, fmt.Sprintf(handshake, "/ws?member=ann", key), http.StatusServiceUnavailable},
		"draining, an event stream": {
			drains, "GET /v1/events?member=ann HTTP/1.1\r\nHost: x\r\n\r\n", http.StatusServiceUnavailable,
		},
		"bad credentials": {nil, fmt.Sprintf(handshake, "/ws", key), http.StatusBadRequest},
		"failed upgrade":  {nil, fmt.Sprintf(handshake, "/ws?member=ann", "short"), http.StatusBadRequest},
	} {
		t.Run(name, func(t *testing.T) {
			_, use := newCluster()
			s := serve(t, func(c *gateway.Config, o *gateway.Options) {
				use(c, o)
				c.Drain.Deregister, c.Drain.Window, c.Capacity.Connections = "0s", "1h", new(2)
			}).ready()
			s.member("stays") // otherwise the drain would end
			if tc.before != nil {
				tc.before(s)
			}
			for range 12 { // more than the limit per member
				conn := s.rawConn()
				_, err := io.WriteString(conn, tc.request)
				require.NoError(t, err)
				answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
				require.NoError(t, err)
				require.NoError(t, answer.Body.Close())
				require.Equal(t, tc.status, answer.StatusCode)
			}
			require.NoError(t, s.CancelDrain())
			s.member("ann")
			s.metric(`starling_connections 2`)
		})
	}
}

func TestMaxChannelsPerConnection(t *testing.T) {
	s := serve(t, set("capacity.channelsPerConnection=20", "rateLimits.perConnection.joinsPerSecond=1000"))
	p := s.member("ann")
	for i := range 20 {
		p.join(fmt.Sprintf("r%d", i))
	}
	p.say(`{"type":"join","id":1,"payload":{"channel":"one more"}}`)
	require.Contains(t, p.expectError(protocol.CodeTooManyChannels), "spec.capacity.channelsPerConnection")
	s.metric(`starling_limit_hits_total{limit="capacity.channelsPerConnection"} 1`)
	p.join("r3") // a second join of one is not one more
	p.say(`{"type":"leave","payload":{"channel":"r3"}}`)
	p.join("one more")
}

func TestMaxChannels(t *testing.T) {
	s := serve(t, set("capacity.channels=1"))
	p := s.member("ann")
	p.join("r1")
	p.say(`{"type":"join","id":1,"payload":{"channel":"r2"}}`)
	f := p.expect("error")
	require.Equal(t, "unavailable", f.get(t, "code"))
	require.NotZero(t, f.get(t, "retryAfterMs"))
	s.metric(`starling_limit_hits_total{limit="capacity.channels"} 1`)
	p.settle()
}

// Every gateway holds the presence of all, so the cluster may have eight times a gateway's limits.
func TestLimitsOfTheCluster(t *testing.T) {
	join := func(channels, members int, data string) error {
		h := embedded(t, set("capacity.channels=2", "capacity.presenceEntries=3")).Hub()
		for i := range members {
			h.ApplyRemote(9, hub.Delta{
				Op: hub.OpJoin, Channel: fmt.Sprint("c", i%channels), Member: fmt.Sprint("m", i),
				Data: hub.MemberData{Stamp: uint64(len(data)), Value: data},
			})
		}
		if _, err := h.Join("r", "ann", idleConn{}, hub.JoinOptions{}); err != nil {
			return err
		}
		return h.Update("r", "ann", nil, func(string) string { return "1" })
	}
	require.NoError(t, join(15, 23, ""))
	require.ErrorContains(t, join(16, 16, ""), "too many channels in the cluster: the limit is 16")
	require.ErrorContains(t, join(1, 24, ""), "too many presence entries in the cluster: the limit is 24")
	require.ErrorContains(t, join(1, 4, strings.Repeat("1", 1000)),
		"too much member data in the cluster: the limit is 3072 bytes")
}

// A single member cannot use up the whole gateway.
func TestOneMemberLeavesRoomForOthers(t *testing.T) {
	s := serve(t, set("capacity.connections=100", "capacity.channels=100"))
	var mallory []*peer
	for range 10 {
		mallory = append(mallory, s.member("mallory"))
	}
	answer := s.refused("member=mallory", nil)
	require.Equal(t, http.StatusTooManyRequests, answer.StatusCode)
	require.NotEmpty(t, answer.Header.Get("Retry-After"))
	s.events("member=mallory", nil).problem(http.StatusTooManyRequests, protocol.CodeRateLimited)
	s.metric(`starling_limit_hits_total{limit="capacity.connectionsPerMember"} 2`)
	s.metric(`starling_refused_total{reason="member"} 2`)

	for i := range 10 {
		mallory[i].join(fmt.Sprintf("m%d", i))
	}
	mallory[0].say(`{"type":"join","id":1,"payload":{"channel":"one more"}}`)
	require.Contains(t, mallory[0].expectError(protocol.CodeTooManyChannels), "limit of 10 channels")
	s.metric(`starling_limit_hits_total{limit="channelsPerMember"} 1`)
	s.member("ann").join("one more")

	require.NoError(t, mallory[9].Close())
	s.metric(`starling_connections 10`)
	s.member("mallory").join("one more")
}

func TestConnectionsPerMember(t *testing.T) {
	s := serve(t, set("capacity.connectionsPerMember=2"))
	s.member("ann")
	s.member("ann")
	require.Equal(t, http.StatusTooManyRequests, s.refused("member=ann", nil).StatusCode)
	s.member("bob")
}

// Clients without credentials take no place in the accept queue, so the others need not wait for
// them.
func TestRefusedCredentialsDoNotUseTheAcceptQueue(t *testing.T) {
	s, sign := jwtServer(t, func(c *gateway.Config) { configure(c, "capacity={acceptPerSecond: 1, acceptQueue: 0}") })
	invalid := header("Authorization", "Bearer a.b.c")
	for range 20 {
		require.Equal(t, http.StatusUnauthorized, s.refused("", invalid).StatusCode)
		s.events("", invalid).problem(http.StatusUnauthorized, protocol.CodeForbidden)
	}
	refused := s.Status().RefusedClients
	require.NotNil(t, refused)
	_, text := s.get("/metrics")
	require.Contains(t, text, fmt.Sprintf("\nstarling_clients_refused{error=%q} ", refused.Error))
	s.dialRaw("", header("Authorization", "Bearer "+sign("ann", time.Now().Add(time.Hour)))).expect("welcome")
	s.metric(`starling_refused_total{reason="credentials"} 40`)
}

func TestMaxPresenceEntries(t *testing.T) {
	s := serve(t, set("capacity.presenceEntries=1"))
	s.member("ann").join("r")
	p := s.member("bob")
	p.say(`{"type":"join","id":1,"payload":{"channel":"r"}}`)
	p.expectError(protocol.CodeUnavailable)
	s.metric(`starling_limit_hits_total{limit="capacity.presenceEntries"} 1`)
}

func TestJoinsPerSecond(t *testing.T) {
	for _, bound := range []string{"capacity.joinsPerSecond", "rateLimits.perConnection.joinsPerSecond"} {
		t.Run(bound, func(t *testing.T) {
			s := serve(t, set(bound+"=1", "capacity.channelsPerConnection=2"))
			p := s.member("ann")
			for range 20 {
				p.say(`{"type":"join","payload":{"channel":"r","presence":"none"}}`)
			}
			p.say(`{"type":"ping"}`)
			refused := 0
			for f := p.next(); f.Type != "pong"; f = p.next() {
				require.Equal(t, "rate_limited", f.get(t, "code"))
				require.Positive(t, f.get(t, "retryAfterMs"))
				require.Contains(t, f.get(t, "message"), bound)
				refused++
			}
			require.Positive(t, refused)
			s.metric(fmt.Sprintf(`starling_limit_hits_total{limit=%q} %d`, bound, refused))
		})
	}
}

func TestSnapshotIsCapped(t *testing.T) {
	s := serve(t, set("capacity.snapshotMembers=2"))
	for i := range 3 {
		s.member(fmt.Sprintf("m%d", i)).say(`{"type":"join","payload":{"channel":"r","presence":"none"}}`)
	}
	eventually(t, func() bool { return s.Hub().MemberCount("r") == 3 }, "all have joined")
	p := s.member("ann")
	p.say(`{"type":"join","payload":{"channel":"r"}}`)
	f := p.expect("presence:snapshot")
	require.Len(t, f.get(t, "members"), 2)
	require.InEpsilon(t, 4, f.get(t, "memberCount"), 0)
	require.Equal(t, true, f.get(t, "truncated"))
}

func TestUnfinishedMessagesAreLimited(t *testing.T) {
	p := serve(t, set("capacity.messageBytes=200000", "capacity.unfinishedBytes=70000")).member("ann")
	p.say(`{"type":"ping","payload":"%s"}`, strings.Repeat("x", 70_000))
	p.expect("pong")
	p.say(`{"type":"ping","payload":"%s"}`, strings.Repeat("x", 100_000))
	require.Contains(t, p.expectClose(protocol.CloseAtCapacity), "too many incomplete messages")
}

// The largest message fits even into the shortest queues.
func TestLargestMessageIsDelivered(t *testing.T) {
	t.Parallel()
	const most = 1 << 20
	s := serve(t, set("capacity.sendQueueBytes=1024", fmt.Sprint("capacity.messageBytes=", most), "capacity.snapshotMembers=1"))
	ann, bob := s.member("ann"), s.member("bob")
	for _, p := range []*peer{ann, bob} {
		p.say(`{"type":"join","id":1,"payload":{"channel":"r","presence":"none"}}`)
		p.expect("reply")
	}
	const envelope = `{"type":"publish","payload":{"channel":"r","type":"m","payload":""}}`
	ann.say(`{"type":"publish","payload":{"channel":"r","type":"m","payload":%q}}`,
		strings.Repeat("x", most-len(envelope)))
	require.Len(t, bob.expect("m").Payload, most-len(envelope)+2)
}

// A member cannot publish much faster than others can read.
func TestPublishersArePaced(t *testing.T) {
	t.Parallel()
	p := serve(t, set("capacity.sendQueueBytes=65536")).member("ann")
	p.join("r")
	begin := time.Now()
	for i := range 10 {
		p.say(`{"type":"publish","id":%d,"payload":{"channel":"r","type":"m","payload":%q}}`, i, strings.Repeat("x", 60_000))
	}
	require.Empty(t, p.answers(10))
	require.Greater(t, time.Since(begin), 500*time.Millisecond, "600 KB at 640 KB/s, after a burst of 64 KB")
}

func TestLimitsOfTheAPI(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, set("capacity={apiBatch: 2, messageBytes: 2000, apiRequestBytes: 9000}"))[0]
	publish := func(count, size int) answer {
		message := fmt.Sprintf(`,{"channel":"r","type":"m","payload":"%0*d"}`, size-len(`""`), 0)
		return s.api("POST", "/v1/publish", `{"messages":[`+strings.Repeat(message, count)[1:]+`]}`)
	}
	publish(2, 2000).ok(new(any))
	require.NotEqual(t, http.StatusOK, publish(3, 10).Status)
	require.Contains(t, string(publish(1, 2001).Body), "2000")
	require.Contains(t, string(publish(1, 9001).Body), "9000")

	s = serveCluster(t, 1, set("rateLimits.perAPIKey.requestsPerSecond=1"))[0]
	eventually(t, func() bool { return publish(1, 10).Status == http.StatusTooManyRequests }, "over the rate limit")
}
