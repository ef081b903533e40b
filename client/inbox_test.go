package client_test

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// A busyRoom has ten messages a second, so each answer to an inbox request crosses some.
type busyRoom struct {
	p     *peer
	shown atomic.Pointer[client.InboxEntry]
	// last and read are numbers of messages, and named is the last one before the latest event. The
	// time of a message is 100 times its number.
	last, read, named int
	// readsBehind is the distance at which the member reads, or 0.
	readsBehind int
	// readReply is the ID of a reply after the message read, if the member has read up to there.
	readReply string
	// mentionsAll makes each message name the member.
	mentionsAll bool
}

func (r *busyRoom) unread() int { return min(r.last-r.read, 100) }

func (r *busyRoom) readMID() string { return cmp.Or(r.readReply, fmt.Sprint("g-", r.read)) }

func (r *busyRoom) write(count int) {
	for range count {
		r.last++
		payload := "1"
		if r.mentionsAll {
			payload = `{"mentions":[{"id":"ann"}]}`
		}
		r.p.say(`{"type":"m","channel":"r","from":"bob","mid":"g-%d","offset":"o","payload":%s,"ts":%d}`, r.last, payload, 100*r.last)
		if r.readsBehind > 0 && r.last-r.readsBehind > r.read {
			r.read++
			r.p.tell("starling:read", fmt.Sprintf(`"mid":"g-%d"`, r.read))
		}
	}
}

// seconds returns the number of requests in each of some seconds.
func (r *busyRoom) seconds(t *testing.T, count int) (requests string) {
	t.Helper()
	for range count {
		r.p.say(`{"type":"starling:inbox","payload":{"channels":["r"],"since":{"r":%d}},"ts":%d}`, 100*(r.named+1), 100*r.last)
		r.named = r.last
		r.write(1)
		stored := fmt.Sprintf(`{"channel":"r","data":[1],"muted":true,"unread":%d,"read":%q,"last":{"mid":"g-%d","payload":1,"ts":%d},"ts":%[4]d}`,
			r.unread(), r.readMID(), r.last, 100*r.last)
		if r.mentionsAll {
			stored = fmt.Sprintf(`{"mentions":%d,%s`, r.unread(), stored[1:])
		}
		r.write(1)
		synctest.Wait()
		n := len(r.p.in)
		if n > 0 {
			r.p.say(`{"type":"reply","id":%s,"payload":{"channels":[%s]},"ts":%d}`, r.p.expect("inbox").ID, stored, 100*r.last)
		}
		r.write(8)
		synctest.Wait()
		if e := r.shown.Load(); n == 0 {
			require.Equal(t, client.Unread{Count: r.unread(), Read: r.readMID()}, e.Unread)
			require.Equal(t, fmt.Sprint("g-", r.last), e.Last.MID)
			require.Equal(t, e.Last.Time, e.Time)
			require.Equal(t, []any{"[1]", true}, []any{e.Data, e.Muted})
			require.Equal(t, map[bool]int{true: r.unread()}[r.mentionsAll], e.Mentions)
		}
		requests += fmt.Sprint(n)
	}
	return requests
}

// withBusyRoom calls fn while a client follows its inbox.
func withBusyRoom(t *testing.T, fn func(t *testing.T, r *busyRoom)) {
	t.Helper()
	play(t, func(t *testing.T, s *script) {
		c := s.client(numberedTokens())
		r := &busyRoom{p: s.welcome("a")}
		s.room(c, r.p)
		stopped := async(func() (any, error) {
			for entries := range c.Inbox(t.Context(), 0) {
				if len(entries) > 0 {
					r.shown.Store(&entries[0])
				}
			}
			return nil, c.Err()
		})
		r.p.reply(r.p.expect("inbox"), `{"channels":[{"channel":"r","read":"g-0","ts":1}]}`)
		synctest.Wait()
		fn(t, r)
		require.NoError(t, c.Close())
		_, err := stopped()
		require.ErrorIs(t, err, client.ErrClosed)
	})
}

func TestABusyRoomStopsNeedingInboxRequests(t *testing.T) {
	for readsBehind, want := range map[int]string{3: "^1{1,3}0+$", 0: "^1{10,12}0+$"} {
		for _, mentionsAll := range []bool{false, true} {
			withBusyRoom(t, func(t *testing.T, r *busyRoom) {
				r.readsBehind, r.mentionsAll = readsBehind, mentionsAll
				for range 2 {
					r.p.tell("starling:position", `"offset":"o"`) // only the gateway knows the entry
					require.Regexp(t, want, r.seconds(t, 15))
				}
			})
		}
	}
}

func TestABusyRoomIsCountedFromAReplyThatWasRead(t *testing.T) {
	withBusyRoom(t, func(t *testing.T, r *busyRoom) {
		r.p.tell("starling:position", `"offset":"o"`)
		r.seconds(t, 6)
		r.read, r.readReply = r.last, "reply"
		r.p.tell("starling:read", `"mid":"reply"`)
		require.Regexp(t, "^1{10,18}0+$", r.seconds(t, 20))
	})
}
