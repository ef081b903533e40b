package hub

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

const ttl = 4 * time.Second

// withTyping runs a test with a fake clock, on a hub with an observer and ann in the room.
func withTyping(t *testing.T, opts Options, fn func(t *testing.T, h *Hub, o, a *fakeConn)) {
	synctest.Test(t, func(t *testing.T) {
		h := newHub(t, opts)
		o := join(t, h, room, "obs", "o1")
		a := join(t, h, room, "ann", "a1")
		o.take()
		fn(t, h, o, a)
	})
}

func setTyping(t require.TestingT, h *Hub, member string, typing bool, c *fakeConn) {
	if c == nil {
		require.NoError(t, h.SetTyping(room, member, typing, nil))
		return
	}
	require.NoError(t, h.SetTyping(room, member, typing, c))
}

func TestTypingIsReportedOnce(t *testing.T) {
	withTyping(t, Options{TypingTTL: ttl}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		setTyping(t, h, "ann", true, a)
		setTyping(t, h, "ann", true, a)
		require.Equal(t, []string{"typing room ann true"}, o.take(), "a refresh is not reported")
		require.Equal(t, []string{"ann"}, h.TypingMembers(room))
		setTyping(t, h, "ann", false, a)
		setTyping(t, h, "ann", false, a)
		require.Equal(t, []string{"typing room ann false"}, o.take())
		require.Empty(t, h.TypingMembers(room))
		require.Empty(t, a.take(), "the typing connection does not get its own event")
		settle(10 * ttl)
		require.Empty(t, o.take())
	})
}

func TestTypingPayload(t *testing.T) {
	withTyping(t, Options{}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		setTyping(t, h, "ann", true, a)
		e := o.takeEvents()[0]
		require.Equal(t, TypeTyping, e.Type)
		require.JSONEq(t, `{"channel":"room","memberId":"ann","typing":true}`, string(e.Payload))
	})
}

func TestTypingWithoutConnectionReachesEveryone(t *testing.T) {
	withTyping(t, Options{}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		setTyping(t, h, "ann", true, nil)
		require.Equal(t, []string{"typing room ann true"}, a.take())
		require.Equal(t, []string{"typing room ann true"}, o.take())
		setTyping(t, h, "ann", false, nil)
		require.Equal(t, []string{"typing room ann false"}, a.take())
	})
}

func TestTypingExpires(t *testing.T) {
	withTyping(t, Options{TypingTTL: ttl}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		setTyping(t, h, "ann", true, a)
		o.take()
		settle(ttl - time.Nanosecond)
		require.Empty(t, o.take())
		settle(time.Nanosecond)
		require.Equal(t, []string{"typing room ann false"}, o.take())
		require.Empty(t, h.TypingMembers(room))
		setTyping(t, h, "ann", true, a)
		require.Equal(t, []string{"typing room ann true"}, o.take(), "typing can start again")
	})
}

func TestTypingRefresh(t *testing.T) {
	withTyping(t, Options{TypingTTL: ttl}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		for range 20 {
			setTyping(t, h, "ann", true, a)
			settle(ttl - time.Millisecond)
		}
		require.Equal(t, []string{"typing room ann true"}, o.take())
		settle(time.Millisecond)
		require.Equal(t, []string{"typing room ann false"}, o.take())
	})
}

func TestTypingWithoutTTL(t *testing.T) {
	withTyping(t, Options{}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		setTyping(t, h, "ann", true, a)
		settle(24 * time.Hour)
		require.Equal(t, []string{"typing room ann true"}, o.take())
		require.Equal(t, []string{"ann"}, h.TypingMembers(room))
	})
}

func TestLeaveClearsTypingSilently(t *testing.T) {
	for name, depart := range map[string]func(*Hub, *fakeConn){
		"leave":      func(h *Hub, a *fakeConn) { _, _ = h.Leave(room, "ann", a) },
		"disconnect": func(_ *Hub, a *fakeConn) { a.close() },
	} {
		for kind, byConn := range map[string]bool{"set by its connection": true, "set without connection": false} {
			t.Run(name+" "+kind, func(t *testing.T) {
				withTyping(t, Options{TypingTTL: ttl}, func(t *testing.T, h *Hub, o, a *fakeConn) {
					setter := a
					if !byConn {
						setter = nil
					}
					setTyping(t, h, "ann", true, setter)
					o.take()
					depart(h, a)
					require.Equal(t, []string{"presence:leave room ann"}, o.take())
					require.Empty(t, h.TypingMembers(room))
					join(t, h, room, "ann", "a2")
					settle(10 * ttl)
					require.Equal(t, []string{"presence:join room ann"}, o.take(), "the old flag is gone")
				})
			})
		}
	}
}

func TestTypingEndsWithConnection(t *testing.T) {
	withTyping(t, Options{TypingTTL: ttl, Grace: grace}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		a2 := join(t, h, room, "ann", "a2")
		setTyping(t, h, "ann", true, a)
		leave(t, h, room, "ann", a2)
		require.Equal(t, []string{"typing room ann true"}, o.take(), "the flag belongs to another connection")
		a.close()
		require.Equal(t, []string{"typing room ann false"}, o.take(), "ann is present but no longer typing")
		requirePresence(t, h, room, "obs", "ann")

		a3, a4 := join(t, h, room, "ann", "a3"), join(t, h, room, "ann", "a4")
		setTyping(t, h, "ann", true, a3)
		setTyping(t, h, "ann", true, a4)
		a3.close()
		require.Equal(t, []string{"typing room ann true"}, o.take(), "the flag belongs to the connection that refreshed it")
		a4.close()
		require.Equal(t, []string{"typing room ann false"}, o.take())
	})
}

func TestTypingByAbsentMember(t *testing.T) {
	h := newHub(t, Options{})
	require.ErrorIs(t, h.SetTyping(room, "ann", true, nil), ErrNotPresent)
	requireEmpty(t, h)

	join(t, h, room, "obs", "o1")
	b := join(t, h, "hall", "bob", "b1")
	for _, typing := range []bool{true, false} {
		require.ErrorIs(t, h.SetTyping(room, "ann", typing, nil), ErrNotPresent)
		require.ErrorIs(t, h.SetTyping(room, "bob", typing, b), ErrNotPresent, "present in another channel only")
		require.ErrorContains(t, h.SetTyping("attic", "ann", typing, nil), `"attic"`)
	}
	require.ElementsMatch(t, []string{room, "hall"}, h.ChannelNames())
	require.Equal(t, 2, h.Stats().Channels)

	h.ApplyRemote(7, Delta{Op: OpJoin, Channel: room, Member: "zoe"})
	require.ErrorIs(t, h.SetTyping(room, "zoe", true, nil), ErrNotPresent, "present at another hub only")
}

func remoteTyping(h *Hub, b Boot, member string, ttl time.Duration) {
	h.ApplyRemote(b, Delta{Op: OpTyping, Channel: room, Member: member, TTL: ttl})
}

func remoteTypingStop(h *Hub, b Boot, member string) {
	h.ApplyRemote(b, Delta{Op: OpTypingStop, Channel: room, Member: member})
}

// withTypingBoots runs a test in which ann is present here and at two other boots.
func withTypingBoots(t *testing.T, fn func(t *testing.T, h *Hub, o, a *fakeConn)) {
	withTyping(t, Options{TypingTTL: ttl}, func(t *testing.T, h *Hub, o, a *fakeConn) {
		remoteJoin(h, bootB, "ann")
		remoteJoin(h, bootC, "ann")
		fn(t, h, o, a)
	})
}

func TestTypingAtSeveralBoots(t *testing.T) {
	withTypingBoots(t, func(t *testing.T, h *Hub, o, a *fakeConn) {
		remoteTyping(h, bootB, "ann", time.Minute)
		require.Equal(t, []string{"typing room ann true"}, o.take())
		remoteTyping(h, bootC, "ann", time.Minute)
		setTyping(t, h, "ann", true, a)
		remoteTypingStop(h, bootB, "ann")
		remoteTypingStop(h, bootB, "ann")
		setTyping(t, h, "ann", false, a)
		require.Empty(t, o.take())
		require.Equal(t, []string{"ann"}, h.TypingMembers(room))
		remoteTypingStop(h, bootC, "ann")
		require.Equal(t, []string{"typing room ann false"}, o.take())
	})
}

func TestTypingEndsWithPresenceAtBoot(t *testing.T) {
	withTypingBoots(t, func(t *testing.T, h *Hub, o, a *fakeConn) {
		remoteTyping(h, bootB, "ann", 0)
		remoteTyping(h, bootC, "ann", 0)
		remoteLeave(h, bootB, "ann")
		require.Equal(t, []string{"typing room ann true"}, o.take())
		h.DropRemote(bootC)
		require.Equal(t, []string{"typing room ann false"}, o.take(), "ann is present but no longer typing")
		setTyping(t, h, "ann", true, a)
		leave(t, h, room, "ann", a)
		require.Equal(t, []string{"typing room ann true", "presence:leave room ann"}, o.take())
	})
}

func TestRemoteTypingExpires(t *testing.T) {
	withTypingBoots(t, func(t *testing.T, h *Hub, o, _ *fakeConn) {
		remoteTyping(h, bootB, "ann", 10*time.Second)
		remoteTyping(h, bootC, "ann", time.Second)
		settle(9 * time.Second)
		require.Equal(t, []string{"typing room ann true"}, o.take())
		remoteTyping(h, bootB, "ann", 10*time.Second)
		settle(10*time.Second - time.Nanosecond)
		require.Empty(t, o.take(), "a refresh restarts the TTL")
		settle(time.Nanosecond)
		require.Equal(t, []string{"typing room ann false"}, o.take())
	})
}

func TestRemoteTypingByAbsentMember(t *testing.T) {
	withTyping(t, Options{}, func(t *testing.T, h *Hub, o, _ *fakeConn) {
		remoteTyping(h, bootB, "ann", 0)
		remoteTyping(h, bootB, "nobody", 0)
		require.Empty(t, o.take())
		require.Empty(t, h.TypingMembers(room))
	})
}

func TestClearRemoteTyping(t *testing.T) {
	withTypingBoots(t, func(t *testing.T, h *Hub, o, a *fakeConn) {
		remoteJoin(h, bootB, "zoe")
		o.take()
		remoteTyping(h, bootB, "ann", 0)
		remoteTyping(h, bootB, "zoe", 0)
		setTyping(t, h, "ann", true, a)
		o.take()
		h.ClearRemoteTyping(bootC)
		require.Empty(t, o.take())
		h.ClearRemoteTyping(bootB)
		require.Equal(t, []string{"typing room zoe false"}, o.take(), "ann is also typing here")
		requirePresence(t, h, room, "obs", "ann", "zoe")
		h.ClearRemoteTyping(0xdead)
	})
}

// presence:leave implies the end of typing, however the remote member leaves.
func TestRemoteLeaveClearsTypingSilently(t *testing.T) {
	for name, depart := range map[string]func(*Hub){
		"leave":   func(h *Hub) { remoteLeave(h, bootB, "zoe") },
		"drop":    func(h *Hub) { h.DropRemote(bootB) },
		"replace": func(h *Hub) { h.ReplaceRemote(bootB, Bucket(room), BucketState{}) },
	} {
		t.Run(name, func(t *testing.T) {
			withTyping(t, Options{}, func(t *testing.T, h *Hub, o, _ *fakeConn) {
				remoteJoin(h, bootB, "zoe")
				remoteTyping(h, bootB, "zoe", time.Minute)
				o.take()
				depart(h)
				require.Equal(t, []string{"presence:leave room zoe"}, o.take())
				remoteJoin(h, bootB, "zoe")
				settle(time.Hour)
				require.Equal(t, []string{"presence:join room zoe"}, o.take())
			})
		})
	}
}

func TestReplaceRemoteClearsTyping(t *testing.T) {
	withTypingBoots(t, func(t *testing.T, h *Hub, o, _ *fakeConn) {
		remoteTyping(h, bootB, "ann", 0)
		remoteTyping(h, bootC, "ann", 0)
		o.take()
		state := BucketState{Presence: []Entry{{room, "ann"}}}
		h.ReplaceRemote(bootB, Bucket(room), state)
		require.Empty(t, o.take())
		h.ReplaceRemote(bootC, Bucket(room), state)
		require.Equal(t, []string{"typing room ann false"}, o.take())
	})
}

func TestRemoteTypingIsNotReplicatedAgain(t *testing.T) {
	r := &fakeReplicator{}
	h := newHub(t, Options{Replicator: r})
	for _, op := range []Op{OpJoin, OpTyping, OpTypingStop} {
		h.ApplyRemote(bootB, Delta{Op: op, Channel: room, Member: "ann", TTL: time.Hour})
	}
	require.Empty(t, r.log)
}
