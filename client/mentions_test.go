package client_test

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

func TestMentionsAreCountedListedAndCleared(t *testing.T) {
	t.Parallel()
	db, c := serveRooms(t)
	db.SQL(`SELECT starling.add_member(unnest('{r,plain}'::text[]), 'ann')`)
	room, _ := join(t, c, "r", client.PresenceNone)
	plain, _ := join(t, c, "plain", client.PresenceNone)
	require.True(t, c.Offers(client.FeatureMentions))
	require.True(t, room.Offers(client.FeatureMentions))
	require.False(t, plain.Offers(client.FeatureMentions))

	total := followTotal(t, c.TotalMentions)
	becomes := func(want int64) {
		t.Helper()
		eventually(t, func() bool { return total.Load() == want }, "%d mentions", want)
	}
	write := func(about string) string {
		return db.SQL(`SELECT starling.publish('r', 'm', '{"mentions":[{"id":"ann"}]}', 'ben', NULL, nullif('` + about + `', ''))`)[0]
	}
	first := write("")
	reply, second := write(first), write("")
	becomes(3)
	for entries, err := range c.Inbox(within(t), 1) {
		require.NoError(t, err)
		require.Equal(t, 3, entries[0].Mentions)
		require.Equal(t, []string{first}, entries[0].Threads())
		break
	}

	// On a busy machine, the database may be unavailable.
	eventually(t, func() bool { return room.MarkThreadRead(within(t), first, reply) == nil }, "reading the thread")
	becomes(2)
	eventually(t, func() bool {
		var listed []string
		for cursor, isFirst := "", true; isFirst || cursor != ""; isFirst = false {
			var page []client.Mention
			page, cursor, _ = c.Mentions(within(t), cursor, 2)
			for _, m := range page {
				listed = append(listed, fmt.Sprint(m.Channel, m.MID, m.About, m.Unread))
			}
		}
		return slices.Equal(listed, []string{"r" + second + "true", "r" + reply + first + "false", "r" + first + "true"})
	}, "the list")
	require.ErrorContains(t, room.MarkThreadRead(within(t), "", second), "about is empty")

	// With more than a page of later rooms, only the gateway knows the total.
	db.SQL(`SELECT starling.add_member('r' || i, 'ann') FROM generate_series(1, 120) i`)
	db.SQL(`SELECT starling.publish('r' || i, 'm', '{"notify":["ann"]}', 'ben') FROM generate_series(1, 120) i`)
	becomes(122)
	eventually(t, func() bool { return c.ClearMentions(within(t), "r") == nil }, "clearing")
	becomes(120)
}

func TestAGatewayWithoutMentionsGetsNoRequestsForThem(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.accept()
		p.say(`{"type":"welcome","payload":{"memberId":"ann","features":["mentions"]},"ts":1}`)
		ch, _ := s.room(c, p)
		marked := async(func() (any, error) { return nil, ch.MarkThreadRead(t.Context(), "a", "b") })
		p.expect("read")
		p.cut()
		p = s.welcome("older")
		p.joined()
		_, err := marked()
		require.ErrorIs(t, err, errors.ErrUnsupported)
		require.False(t, c.Offers(client.FeatureMentions))
		require.ErrorIs(t, c.ClearMentions(t.Context(), "r"), errors.ErrUnsupported)
		_, _, err = c.Mentions(t.Context(), "", 0)
		require.ErrorIs(t, err, errors.ErrUnsupported)
		p.quiet()
	})
}

func TestAnOpenRoomCountsMentionsUnlessOnlyTheGatewayCan(t *testing.T) {
	const (
		at, notify, none = `{"mentions":[{"id":"ann"}]}`, `{"notify":["ann"]}`, `{}`
		request          = -1
	)
	message := func(n int, payload string) string {
		return fmt.Sprintf(`{"type":"m","channel":"r","from":"ben","mid":"g-%d","offset":"o","payload":%s,"ts":%d}`, n, payload, 100+n)
	}
	change := func(typ string, n int, payload string) string {
		return fmt.Sprintf(`{"type":"starling:%s","payload":{"channel":"r","mid":"g-%d","rev":1,"payload":%s},"ts":200}`, typ, n, payload)
	}
	read := func(n int) string { return change("read", n, "null") }
	for name, test := range map[string]struct {
		entry  string
		frames []string
		want   int
	}{
		"both fields count":         {`"mentions":1`, []string{message(2, at), message(3, notify), message(4, none)}, 3},
		"a muted room":              {`"mentions":0,"muted":true`, []string{message(2, at), message(3, notify)}, 1},
		"a room without mentions":   {`"muted":false`, []string{message(2, at), change("edited", 2, none)}, 0},
		"a read":                    {`"mentions":1`, []string{message(2, at), message(3, at), read(2)}, 1},
		"a read leaves replies":     {`"mentions":1,"threads":["a"]`, []string{message(2, at), read(2)}, 1},
		"replies in a read room":    {`"mentions":3,"threads":["a"],"read":"g-1"`, []string{message(2, at), read(2)}, 3},
		"an unknown share of those": {`"mentions":3,"threads":["a"]`, []string{read(1)}, request},
		"the limit":                 {`"mentions":99`, []string{message(2, at), message(3, at)}, 100},
		"the limit can hide some":   {`"mentions":100`, []string{read(1)}, request},
		"the limit cuts threads":    {`"mentions":99,"threads":["a"]`, []string{message(2, at)}, request},
		"a deletion":                {`"mentions":0`, []string{message(2, at), change("deleted", 2, "null")}, 0},
		"an older deletion":         {`"mentions":1`, []string{change("deleted", 0, "null")}, request},
		"an edit keeps a name":      {`"mentions":0`, []string{message(2, at), change("edited", 2, at)}, 1},
		"an edit drops a name":      {`"mentions":0`, []string{message(2, at), change("edited", 2, none)}, request},
		"an edit adds a name":       {`"mentions":0`, []string{message(2, none), change("edited", 2, at)}, request},
		"an older edit":             {`"mentions":1`, []string{change("edited", 0, none)}, request},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, s *script) {
				c, p, _, _ := s.start()
				var shown atomic.Int64
				stopped := async(func() (any, error) {
					for entries := range c.Inbox(t.Context(), 0) {
						if len(entries) > 0 {
							shown.Store(int64(entries[0].Mentions))
						}
					}
					return nil, c.Err()
				})
				p.reply(p.expect("inbox"), `{"channels":[{"channel":"r","unread":2,"last":{"mid":"g-1","ts":1},"ts":1,`+test.entry+`}]}`)
				synctest.Wait()
				for _, frame := range test.frames {
					p.say("%s", frame)
				}
				p.say(`{"type":"starling:inbox","payload":{"channels":["r"],"since":{"r":100}},"ts":300}`)
				if test.want == request {
					p.expect("inbox")
				} else {
					p.quiet()
					require.EqualValues(t, test.want, shown.Load())
				}
				require.NoError(t, c.Close())
				_, err := stopped()
				require.ErrorIs(t, err, client.ErrClosed)
			})
		})
	}
}
