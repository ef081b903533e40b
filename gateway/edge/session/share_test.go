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
		"requests without a rate": {ping, 250, 2900 * time.Millisecond, 3100 * time.Millisecond},
		"refused messages":        {publish("other", 1), 250, 2900 * time.Millisecond, 3100 * time.Millisecond},
		"accepted messages":       {publish("r", 1), 250, 0, time.Second},
		"large messages":          {publish("r", 30_000), 5, 1500 * time.Millisecond, 2500 * time.Millisecond},
		"lists of members": {
			`{"type":"presence","id":2,"payload":{"channel":"crowd"}}`, 10, 2 * time.Second, 4 * time.Second,
		},
		"snapshots": {`{"type":"join","payload":{"channel":"crowd"}}`, 10, 2 * time.Second, 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				srv := newOffline(t, func(o *Options, a *actions.Options) {
					o.Limits.JoinsPerSecond, a.Limits.QueueBytes = 10_000, 64<<10
				})
				for i := range 20 {
					newCaller(t, srv, fmt.Sprint("m", i)).ask("join", "crowd", fmt.Sprintf(`"data":"%01000d"`, i))
				}
				bob, eve := newCaller(t, srv, "bob"), make([]*caller, tabs)
				for i := range eve {
					eve[i] = newCaller(t, srv, "eve")
					eve[i].ask("join", "r")
				}
				begin := time.Now()
				var sending sync.WaitGroup
				for _, tab := range eve {
					sending.Go(func() { tab.repeat(tt.each, tt.frame) })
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
		require.Zero(t, eve[0].session.share.queued.Load())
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
