package session

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/checker"
	"github.com/starling-realtime/starling/gateway/checks"
	"github.com/starling-realtime/starling/hub"
)

// shortTokens accepts every token as one of ann that is valid for 20 seconds.
type shortTokens struct{}

func (a shortTokens) Authenticate(r *http.Request) (auth.Identity, error) {
	return a.Renew(r.Context(), "")
}

func (shortTokens) Renew(context.Context, string) (auth.Identity, error) {
	subject, err := auth.NewSubject("ann", nil)
	return auth.Identity{MemberID: "ann", Subject: subject, Expires: time.Now().Add(20 * time.Second)}, err
}

// A granter is a source of grants for all channels, and accepts all messages: in the channel
// "slow", after a second. Its client, ann, has joined the channel r.
type granter struct {
	srv    *Server
	conn   *websocket.Conn
	frames chan string

	mu    sync.Mutex
	allow auth.Action
	delay time.Duration
	asked []time.Time
}

func newGranter(t *testing.T, query ...string) *granter {
	t.Helper()
	g := &granter{allow: auth.Join | auth.Publish, frames: make(chan string, 10_000)}
	rules, err := auth.NewRules([]settings.ChannelRule{{
		Channels: []string{"*"}, Allow: []string{"join", "publish", "history"},
		To: &settings.RuleAudience{Type: settings.AudienceBackend},
	}})
	require.NoError(t, err)
	g.srv = newOffline(t, func(o *Options, a *actions.Options) {
		o.Auth, o.Rules, o.Heartbeat, a.Sources[auth.FromBackend] = shortTokens{}, rules, 4*time.Second, g
		a.Checks = checker.New(t.Context(), checker.Options{
			Answer: func(_ context.Context, _ checks.Kind, list []checks.Check) ([]checks.Result, error) {
				if slices.ContainsFunc(list, func(c checks.Check) bool { return c.Channel == "slow" }) {
					time.Sleep(time.Second)
				}
				return slices.Repeat([]checks.Result{{Accept: true}}, len(list)), nil
			},
			Messages: func(string) bool { return true }, Logger: slog.New(slog.DiscardHandler),
			Deletions: func(string) bool { return false }, Registerer: prometheus.NewRegistry(),
		})
	})
	g.conn = dialPipe(t, g.srv, &g.srv.webSocket, strings.Join(query, "&"))
	hears(t, g.conn, "ann")
	go g.srv.Run()
	go g.listen(g.conn)
	g.join(t, "r")
	require.Contains(t, <-g.frames, `"reply"`)
	return g
}

func (g *granter) listen(conn *websocket.Conn) {
	for {
		_, frame, err := conn.ReadMessage()
		if err != nil {
			return
		}
		g.frames <- string(frame)
	}
}

func (g *granter) Access(ctx context.Context, _ string, channels []string) (map[string]auth.Grant, error) {
	g.mu.Lock()
	allow, delay := g.allow, g.delay
	g.asked = append(g.asked, time.Now())
	g.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, checker.Timeout)
	defer cancel()
	if delay > 0 && !sleep.For(ctx, delay) {
		return nil, errors.New("timeout")
	}
	answers := make(map[string]auth.Grant)
	for _, channel := range channels {
		answers[channel] = auth.Grant{Allow: allow}
	}
	return answers, nil
}

// set changes the answers, and returns the times of the questions since the last call.
func (g *granter) set(allow auth.Action, delay time.Duration) (asked []time.Time) {
	synctest.Wait()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.allow, g.delay, asked, g.asked = allow, delay, g.asked, nil
	return asked
}

func (g *granter) join(t *testing.T, channel any) {
	t.Helper()
	request(t, g.conn, `{"type":"join","id":1,"payload":{"channel":"%v","presence":"none"}}`, channel)
}

// stay renews the token for a time.
func (g *granter) stay(t *testing.T, d time.Duration) {
	t.Helper()
	for ; d > 0; d -= 10 * time.Second {
		request(t, g.conn, `{"type":"auth","payload":{"token":"new"}}`)
		time.Sleep(min(d, 10*time.Second))
	}
}

func (g *granter) isJoined(channel string) bool {
	synctest.Wait()
	return g.srv.opts.Hub.ConnectionCount(channel) > 0
}

func TestGrantsAreRefreshed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.stay(t, 15*time.Minute)
		asked := g.set(0, time.Hour)
		require.Len(t, asked, 4)
		for i := range 3 {
			require.WithinRange(t, asked[i+1], asked[i].Add(4*time.Minute), asked[i].Add(5*time.Minute))
		}

		g.stay(t, 7*time.Minute)
		require.True(t, g.isJoined("r"), "grants stay while refreshes fail")
		asked = g.set(0, 0)
		require.WithinDuration(t, asked[0].Add(30*time.Second), asked[1], 3*time.Second)
		g.stay(t, 35*time.Second)
		require.False(t, g.isJoined("r"))
		require.Contains(t, <-g.frames, `"forbidden"`)
	})
}

func TestALateRefreshDoesNotUndoARecheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(0, time.Second)
		go func() { _ = g.srv.MemberSessions("ann")[0].Refresh(auth.FromBackend, nil) }()
		g.set(auth.Join, 0)
		require.Equal(t, 1, g.srv.Recheck(auth.FromBackend, "ann", nil, func(*Session) { t.Error("the recheck failed") }))
		time.Sleep(2 * time.Second)
		require.True(t, g.isJoined("r"))
	})
}

func TestChangesOfMembershipsDoNotRepeatTheBackendsChecks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(auth.Join, 300*time.Millisecond)
		g.join(t, "doc")
		for range 30 {
			time.Sleep(100 * time.Millisecond)
			g.srv.Recheck(auth.FromMemberships, "ann", nil, nil)
		}
		require.True(t, g.isJoined("doc"))
		require.Len(t, g.set(0, 0), 1)
	})
}

// A request of the client can take long, such as a join that sends many messages over a slow line.
func TestALostGrantDoesNotWaitForTheClientsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(0, 0)
		s := g.srv.MemberSessions("ann")[0]
		s.turn.Lock()
		begin := time.Now()
		g.srv.Recheck(auth.FromBackend, "ann", nil, func(*Session) { t.Error("the recheck failed") })
		require.Zero(t, time.Since(begin))
		require.False(t, g.isJoined("r"))
		require.NoError(t, s.Deliver(&hub.Event{Channel: "r", Type: "replayed"}))
		s.endTurn()
		require.Contains(t, <-g.frames, `"forbidden"`)

		g.set(auth.Join, 0)
		g.join(t, "r")
		<-g.frames
		_, err := g.srv.opts.Hub.Publish("r", "news", 1, hub.PublishOptions{})
		require.NoError(t, err)
		require.Contains(t, <-g.frames, `"news"`)
	})
}

// A page can wait for long between its admission and the database.
func TestAPageIsWithheldAfterALostGrant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(auth.Join|auth.History, 0)
		guard := g.srv.MemberSessions("ann")[0].client.Guard("not joined")
		require.Nil(t, guard())
		require.Empty(t, g.set(auth.Join|auth.History, 0), "nothing has changed")
		g.srv.Recheck(auth.FromBackend, "ann", nil, nil)
		require.Nil(t, guard())
		g.set(auth.Join, 0)
		require.EqualValues(t, "forbidden", guard().Code)
	})
}

func TestClientsOutlastAHangingBackend(t *testing.T) {
	for name, delay := range map[string]time.Duration{"hanging": time.Hour, "slow": 1900 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGranter(t)
				g.set(auth.Join, delay)
				for range 12 {
					for channel := range 50 {
						g.join(t, channel)
					}
					g.stay(t, 5*time.Second)
				}
				_, err := g.srv.opts.Hub.Publish("r", "news", 1, hub.PublishOptions{})
				require.NoError(t, err)
				synctest.Wait()
				for len(g.frames) > 1 {
					require.NotContains(t, <-g.frames, "forbidden")
				}
				require.Contains(t, <-g.frames, `"news"`)
			})
		})
	}
}

func TestASlowBackendDoesNotHoldBackTheReplyToANewToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(auth.Join, 700*time.Millisecond)
		for channel := range 50 {
			g.join(t, channel)
		}
		request(t, g.conn, `{"type":"auth","id":2,"payload":{"token":"new"}}`)
		time.Sleep(5 * time.Second)
		require.Len(t, g.frames, 51)
		require.Contains(t, <-g.frames, `"reply"`)
		for range 48 {
			<-g.frames
		}
		require.Contains(t, <-g.frames, `"unavailable"`)
		require.Contains(t, <-g.frames, `"expiresAt"`)
	})
}

// A client sends more messages until it hears that one was refused.
func TestMessagesDoNotOvertakeOneThatWasRefusedForAFailedJoin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(auth.Join, time.Hour)
		g.join(t, "r")
		var failed struct{ Payload struct{ RetryAfterMs int64 } }
		require.NoError(t, json.Unmarshal([]byte(<-g.frames), &failed))
		retryAfter := time.Duration(failed.Payload.RetryAfterMs) * time.Millisecond
		g.set(auth.Join, 0)
		publishAfter := func(d time.Duration) string {
			time.Sleep(d)
			request(t, g.conn, `{"type":"publish","id":1,"payload":{"channel":"r","type":"message"}}`)
			return <-g.frames
		}
		require.Contains(t, publishAfter(retryAfter-10*time.Millisecond), `"unavailable"`)
		require.Contains(t, publishAfter(100*time.Millisecond), `"unavailable"`)
		g.join(t, "other")
		require.Contains(t, <-g.frames, `"reply"`)
		require.Contains(t, publishAfter(time.Second), `"reply"`)
	})
}

// The client repeats them on another connection, where they must not meet themselves.
func TestWaitingRequestsEndWithALostConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(auth.Join, time.Second)
		for channel := range 50 {
			g.join(t, channel)
		}
		require.NoError(t, g.conn.Close())
		time.Sleep(time.Second)
		require.Len(t, g.set(0, 0), 1)
		require.Zero(t, g.srv.Len())
		require.False(t, g.isJoined("0"))
	})
}

// answers returns the IDs of the answers so far, in order.
func (g *granter) answers(t *testing.T) (ids []int) {
	t.Helper()
	for synctest.Wait(); len(g.frames) > 0; {
		var answer struct {
			ID   int
			Type string
		}
		frame := <-g.frames
		require.NoError(t, json.Unmarshal([]byte(frame), &answer))
		require.Equal(t, "reply", answer.Type, frame)
		ids = append(ids, answer.ID)
	}
	return ids
}

// A listener records the payloads of events.
type listener struct{ got chan string }

func (listener) ID() string     { return "listener" }
func (listener) OnClose(func()) {}

func (l listener) Deliver(e *hub.Event) error {
	l.got <- string(e.Payload)
	return nil
}

func TestASlowCheckDelaysOnlyItsOwnChannel(t *testing.T) {
	for query, want := range map[string]struct{ atOnce, later []int }{
		"":                  {nil, []int{1, 2, 3, 4}},
		"answers=unordered": {[]int{3, 4}, []int{1, 2}},
	} {
		t.Run(query, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g, ben := newGranter(t, query), listener{make(chan string, 10)}
				g.join(t, "slow")
				<-g.frames
				for _, channel := range []string{"slow", "r"} {
					_, err := g.srv.opts.Hub.Join(channel, "ben", ben, hub.JoinOptions{Presence: hub.PresenceNone})
					require.NoError(t, err)
				}
				for i, channel := range []string{"slow", "slow", "r"} {
					request(t, g.conn, `{"type":"publish","id":%d,"payload":{"channel":%q,"type":"m","payload":%[1]d}}`, i+1, channel)
					synctest.Wait()
				}
				request(t, g.conn, `{"type":"join","id":4,"payload":{"channel":"new","presence":"none"}}`)
				require.Equal(t, want.atOnce, g.answers(t))
				require.Len(t, ben.got, 1)
				time.Sleep(2 * time.Second)
				require.Equal(t, want.later, g.answers(t))
				require.Equal(t, []string{"3", "1", "2"}, []string{<-ben.got, <-ben.got, <-ben.got})
			})
		})
	}
}

func TestHangingChannelsGetNoNewRequestsRefusedInOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t)
		g.set(auth.Join, time.Hour)
		for channel := range 2 {
			g.join(t, channel)
			require.Contains(t, <-g.frames, `"unavailable"`)
		}
		request(t, g.conn, `{"type":"publish","id":1,"payload":{"channel":"r","type":"message"}}`)
		require.Contains(t, <-g.frames, `"reply"`)
	})
}

// A grant that was decided before a recheck must not count because another join has asked since.
func TestConcurrentJoinsRespectRechecksAndTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t, "answers=unordered")
		g.set(auth.Join, time.Second)
		g.join(t, "revoked")
		g.set(auth.Join, 0)
		g.srv.Recheck(auth.FromBackend, "ann", nil, nil)
		require.Contains(t, <-g.frames, `"starling:allowed"`)
		g.join(t, "other")
		require.Contains(t, <-g.frames, `"reply"`)
		g.set(0, 0)
		require.Contains(t, <-g.frames, `"forbidden"`)
		require.False(t, g.isJoined("revoked"))

		g.set(auth.Join, 30*time.Millisecond)
		limit := g.srv.opts.Limits.Channels
		for channel := range limit + 10 {
			g.join(t, channel)
			time.Sleep(5 * time.Millisecond)
		}
		time.Sleep(time.Second)
		require.Len(t, g.srv.opts.Hub.ChannelsOf(g.srv.MemberSessions("ann")[0].id), limit)
	})
}

func TestManyJoinsTakeTurnsAndDelayNoMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGranter(t, "answers=unordered")
		g.set(auth.Join, time.Second)
		for channel := range 20 {
			g.join(t, channel)
		}
		request(t, g.conn, `{"type":"publish","id":2,"payload":{"channel":"r","type":"message"}}`)
		require.Equal(t, []int{2}, g.answers(t))
		require.Len(t, g.set(auth.Join, time.Second), maxJoining)
		time.Sleep(3 * time.Second)
		require.Len(t, g.answers(t), 20)
		require.True(t, g.isJoined("19"))
	})
}

func TestACrowdsJoinsWaitInTheirConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const clients, channels = 400, 8
		g := newGranter(t, "answers=unordered")
		g.set(auth.Join, time.Second)
		for range clients {
			conn := dialPipe(t, g.srv, &g.srv.webSocket, "answers=unordered")
			hears(t, conn, "ann")
			go g.listen(conn)
			for channel := range channels {
				request(t, conn, `{"type":"join","id":1,"payload":{"channel":"%d","presence":"none"}}`, channel)
			}
		}
		require.LessOrEqual(t, len(g.set(auth.Join, time.Second)), crowd+clients*maxJoiningInACrowd)

		time.Sleep(10 * time.Millisecond) // the crowd is one member, whose next request would pause
		g.join(t, "slow")
		g.set(auth.Join, 0)
		g.join(t, "fast")
		require.Len(t, g.answers(t), 1, "one slow channel still holds up no other")
		time.Sleep(time.Second)
		require.Len(t, g.answers(t), clients*channels+1)

		g.set(auth.Join, time.Second)
		for channel := range 20 {
			g.join(t, channel)
		}
		require.Len(t, g.set(auth.Join, 0), maxJoining, "the crowd has passed")
		time.Sleep(time.Second)
	})
}
