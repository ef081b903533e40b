package session

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
)

// repeat sends a frame several times, and returns once the gateway has read them.
func (c *caller) repeat(n int, frame string) {
	for range n {
		assert.NoError(c.t, c.conn.WriteMessage(websocket.TextMessage, []byte(frame)))
	}
}

func TestMoreConnectionsGainAMemberNoTime(t *testing.T) {
	const tabs = 20
	publish := func(channel string, bytes int) string {
		const format = `{"type":"publish","payload":{"channel":%q,"type":"m","except":"member","payload":%q}}`
		return fmt.Sprintf(format, channel, strings.Repeat("x", bytes))
	}
	for name, tt := range map[string]struct {
		frame       string
		each        int
		least, most time.Duration
	}{
		"requests without a rate":    {ping, 250, 2900 * time.Millisecond, 3100 * time.Millisecond},
		"refused messages":           {publish("other", 1), 250, 2900 * time.Millisecond, 3100 * time.Millisecond},
		"accepted messages":          {publish("alone", 1), 250, 0, time.Second},
		"large messages":             {publish("alone", 30_000), 5, 1500 * time.Millisecond, 2500 * time.Millisecond},
		"copies for own connections": {publish("r", 4000), 20, 2 * time.Second, 4 * time.Second},
		"lists of members": {
			`{"type":"presence","id":2,"payload":{"channel":"crowd"}}`, 75, 2 * time.Second, 4 * time.Second,
		},
		"snapshots": {`{"type":"join","payload":{"channel":"crowd"}}`, 75, 2 * time.Second, 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				srv := newOffline(t, func(_ *Options, a *actions.Options) {
					a.Limits.JoinsPerSecond, a.Limits.QueueBytes = 10_000, 64<<10
				})
				for i := range 20 {
					newCaller(t, srv, fmt.Sprint("m", i)).ask("join", "crowd", fmt.Sprintf(`"data":"%01000d"`, i))
				}
				bob, eve := newCaller(t, srv, "bob"), make([]*caller, tabs)
				for i := range eve {
					eve[i] = newCaller(t, srv, "eve")
					eve[i].ask("join", "r")
					eve[i].ask("join", fmt.Sprint("alone", i))
				}
				begin := time.Now()
				var sending sync.WaitGroup
				for i, tab := range eve {
					sending.Go(func() { tab.repeat(tt.each, strings.Replace(tt.frame, "alone", fmt.Sprint("alone", i), 1)) })
				}
				synctest.Wait()
				bob.ask("ping", "")
				assert.Equal(t, "1", bob.got(), "others don't wait")
				sending.Wait()
				require.WithinRange(t, time.Now(), begin.Add(tt.least), begin.Add(tt.most))
			})
		})
	}
}

// A join with a limit reads stored messages, as a page does.
func TestMoreConnectionsGainAMemberNoMessages(t *testing.T) {
	const tabs, size, seconds, perSecond = 200, 200_000, 10, 4 << 20
	const join = `{"type":"join","id":1,"payload":{"channel":"r","presence":"none","limit":1}}`
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, withHistory(t, nil, nil))
		store(t, srv, "r", "stored", size)
		eve := make([]*caller, tabs)
		for i := range eve {
			eve[i] = newCaller(t, srv, "eve")
		}
		var sending sync.WaitGroup
		for _, tab := range eve {
			sending.Go(func() {
				for range seconds {
					tab.repeat(1, join)
					time.Sleep(time.Second)
				}
			})
		}
		sending.Wait()
		bob := newCaller(t, srv, "bob")
		bob.repeat(1, join)
		require.Equal(t, "1 stored", bob.got(), "others don't wait")
		time.Sleep(time.Minute)
		var got strings.Builder
		for _, tab := range eve {
			got.WriteString(tab.got() + " ")
		}
		sent := strings.Count(got.String(), "stored") * size
		require.Greater(t, sent, seconds*perSecond/4)
		require.Less(t, sent, tabs*size+2*seconds*perSecond)
		require.Contains(t, got.String(), "1:rate_limited")
	})
}

func TestLargeJoinsCountWhileTheyAreUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, withHistory(t, nil, nil))
		a := srv.opts.Actions
		var joins []*actions.Joining
		for range 3 {
			require.False(t, a.Budget().IsHeavy("eve"))
			j, err := newCaller(t, srv, "eve").session.client.BeginJoin(actions.Join{Channel: "r"}, actions.Resume{Limit: 10_000})
			require.Nil(t, err)
			j.AwaitTurn()
			joins = append(joins, j)
		}
		require.True(t, a.Budget().IsHeavy("eve"))
		for _, j := range joins {
			j.End()
		}
		require.False(t, a.Budget().IsHeavy("eve"), "they have read nothing")
	})
}

func TestLargeJoinsThatReadLittleTakeNoTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, withHistory(t, nil, nil))
		var tabs sync.WaitGroup
		begin := time.Now()
		for range 10 {
			client := &newCaller(t, srv, "ann").session.client
			tabs.Go(func() {
				for room := range 10 {
					j, err := client.BeginJoin(actions.Join{Channel: fmt.Sprint("r", room)}, actions.Resume{Limit: 10_000})
					assert.Nil(t, err)
					j.AwaitTurn()
					time.Sleep(time.Millisecond) // the database answers
					assert.False(t, srv.opts.Actions.Budget().IsHeavy("ann"))
					j.End()
				}
			})
		}
		tabs.Wait()
		require.Less(t, time.Since(begin), time.Second)
	})
}

func TestOnlyWhatAMemberCausesCountsAndReconnectingRefillsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, nil)
		payload := fmt.Sprintf(`"type":"m","payload":%q`, strings.Repeat("x", 60_000))
		connect := func(member string, n int) (tabs []*caller) {
			for range n {
				tabs = append(tabs, newCaller(t, srv, member))
				tabs[len(tabs)-1].ask("join", "r")
				tabs[len(tabs)-1].got()
			}
			return tabs
		}
		eve, bob := connect("eve", 500), connect("bob", 1)[0]
		bob.ask("publish", "r", payload)
		eve[0].got()
		eve[0].ask("publish", "r", payload)
		require.Equal(t, "2", eve[0].got(), "what others publish does not count")
		for _, tab := range eve {
			require.NoError(t, tab.conn.Close())
		}
		synctest.Wait()
		again := connect("eve", 2)[0]
		again.ask("publish", "r", payload)
		require.Equal(t, "2:rate_limited", again.got())
		time.Sleep(4 * time.Second)
		again.ask("publish", "r", payload)
		require.Equal(t, "3", again.got())
	})
}

func TestFramesWithoutAMessageUseAMembersShare(t *testing.T) {
	const tabs, each = 20, 30_000 // 3.6 MB in all, at 1.3 MB a second
	const pong, begin, fragment = "\x8a\x80mask", "\x01\x80mask", "\x00\x80mask"
	for name, data := range map[string]string{
		"pongs":           strings.Repeat(pong, each),
		"empty fragments": begin + strings.Repeat(fragment, each),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				srv := newOffline(t, func(_ *Options, a *actions.Options) { a.Limits.QueueBytes = 64 << 10 })
				bob, start := newCaller(t, srv, "bob"), time.Now()
				var sending sync.WaitGroup
				for range tabs {
					eve := newCaller(t, srv, "eve")
					sending.Go(func() {
						_, err := eve.conn.NetConn().Write([]byte(data))
						assert.NoError(t, err)
					})
				}
				bob.ask("ping", "")
				assert.Equal(t, "1", bob.got(), "others don't wait")
				sending.Wait()
				require.WithinRange(t, time.Now(), start.Add(2*time.Second), start.Add(3*time.Second))
			})
		})
	}
}

func TestDataForAnEventStreamUsesAMembersShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv := newOffline(t, func(_ *Options, a *actions.Options) { a.Limits.QueueBytes = 64 << 10 })
		stream, start := pipedStream(t, srv, "member=eve").(io.Writer), time.Now()
		_, err := stream.Write(make([]byte, 1<<20))
		require.NoError(t, err)
		require.Greater(t, time.Since(start), 500*time.Millisecond)
	})
}

func TestMoreConnectionsGainAMemberNoMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tabs, limit, size = 20, 10_000, 1000
		srv, freeze, thaw := withFrozenArchive(t)
		srv.opts.Limits.SendQueueBytes = limit / queueFactor
		large := fmt.Sprintf(`{"type":"ping","id":2,"payload":%q}`, strings.Repeat("x", size))
		var sending sync.WaitGroup
		eve := make([]*caller, tabs)
		for i := range eve {
			eve[i] = newCaller(t, srv, "eve")
			freeze()
			eve[i].ask("history", "kept")
			sending.Go(func() { eve[i].repeat(20, large) })
			synctest.Wait()
		}
		queued := 0
		for _, tab := range eve {
			queued += tab.session.queue.Load().bytes
		}
		assert.Less(t, queued, queuesPerMember*limit+tabs*size)
		thaw()
		sending.Wait()
		time.Sleep(time.Minute)
		for _, tab := range eve {
			require.Len(t, strings.Fields(tab.got()), 21, "every request gets its answer")
		}
		require.Zero(t, srv.allowances.Add("eve", allowance.Queued, 0))
	})
}

func TestQueuedChangesCannotRunFarAheadOfTheDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		srv, freeze, thaw := withFrozenArchive(t)
		mid := fmt.Sprintf(`"mid":%q`, store(t, srv, "kept", "m", 1))
		eve, bob := newCaller(t, srv, "eve"), newCaller(t, srv, "bob")
		eve.ask("join", "live")
		bob.ask("join", "live")
		rules, err := auth.NewRules([]settings.ChannelRule{
			{Channels: []string{"*"}, Allow: []string{"join", "publish", "edit", "history"}},
		})
		require.NoError(t, err)
		eve.session.do(func() { eve.session.client.Permit(rules.For(nil), "") })
		payload := fmt.Sprintf(`"payload":%q`, strings.Repeat("x", 10<<10)) // 11 rows
		// She uses up her reserve for an outage.
		for range 950 {
			eve.ask("edit", "kept", mid, payload)
			time.Sleep(5 * time.Millisecond)
		}
		bob.ask("join", "kept")
		time.Sleep(time.Minute) // refills 600 rows of it
		bob.got()
		freeze()
		eve.ask("history", "kept")
		eve.ask("stop", "kept", mid) // later changes of the message wait for it
		for range 200 {
			eve.ask("edit", "kept", mid, payload)
		}
		thaw()
		require.InDelta(t, (500+600)/11, strings.Count(bob.got(), "starling:edited"), 2)
		eve.ask("publish", "live", `"type":"hello"`)
		time.Sleep(100 * time.Millisecond) // for the pace of her bytes
		require.Contains(t, bob.got(), "hello", "her other requests go on")
		time.Sleep(7 * time.Second)
		require.Nil(t, eve.session.queue.Load(), "the rest is refused, so that joins and queries go on, too")
	})
}
