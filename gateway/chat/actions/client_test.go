package actions

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// client returns a client that may do everything, on a new connection.
func (f *fixture) client(member string) *Client {
	c := f.Client(&fakeConn{id: f.opts.NextID()}, member, "", auth.Permissions{}, "")
	return &c
}

func join(c *Client, channel string) *protocol.Error {
	_, err := c.Join(Join{Channel: channel, Presence: hub.PresenceNone})
	return err
}

// wait waits as long as an error says.
func wait(err *protocol.Error) { time.Sleep(time.Duration(err.RetryAfterMs) * time.Millisecond) }

func TestChannelsPerConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *Options) { o.Limits.ChannelsPerConnection = 2 })
		c := f.client("ann")
		require.Nil(t, join(c, "a"))
		require.Nil(t, join(c, "b"))
		require.Equal(t, protocol.CodeTooManyChannels, join(c, "c").Code)
		require.Nil(t, join(c, "b"), "it is in this channel already")
		require.Equal(t, []string{"capacity.channelsPerConnection"}, f.hits)
		_, err := c.Leave("a")
		require.Nil(t, err)
		require.Nil(t, join(c, "c"))
		_, err = c.Leave("a")
		require.Equal(t, protocol.CodeNotJoined, err.Code)
	})
}

func TestJoinsPerConnection(t *testing.T) {
	for _, tt := range []struct{ channels, joins, burst int }{{3, 2, 3}, {1, 5, 5}} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t, func(o *Options) {
				o.Limits.ChannelsPerConnection, o.Limits.JoinsPerConnection = tt.channels, tt.joins
			})
			c := f.client("ann")
			for range tt.burst {
				require.Nil(t, join(c, "a"))
			}
			err := join(c, "a")
			require.Equal(t, protocol.CodeRateLimited, err.Code)
			require.Equal(t, []string{"rateLimits.perConnection.joinsPerSecond"}, f.hits)
			require.Nil(t, join(f.client("ann"), "a"), "each connection has its own limit")
			wait(err)
			require.Nil(t, join(c, "a"))
			require.NotNil(t, join(c, "a"))
		})
	}
}

// Refused joins do not count, so a flood of them delays nobody.
func TestJoinsPerSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *Options) { o.Limits.JoinsPerSecond = 2 })
		c := f.client("ann")
		require.Zero(t, f.TakeJoins("ann", 1))
		for range 3 {
			require.Nil(t, join(c, "a"), "twice the rate may come at once")
		}
		for range 100 {
			err := join(c, "a")
			require.Equal(t, protocol.CodeRateLimited, err.Code)
			require.GreaterOrEqual(t, err.RetryAfterMs, int64(500))
			require.LessOrEqual(t, err.RetryAfterMs, int64(1001))
			require.False(t, c.EarlyRetry(), "other clients may have caused it")
		}
		require.Equal(t, "capacity.joinsPerSecond", f.hits[99])
		require.Positive(t, f.TakeJoins("bob", 1))
		_, err := c.Join(Join{Channel: "b", Checked: true})
		require.Nil(t, err, "the caller has counted it already")
		time.Sleep(500 * time.Millisecond)
		require.Nil(t, join(c, "a"))
		require.NotNil(t, join(c, "a"))
	})
}

func TestOneMemberLeavesJoinsToOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *Options) { o.Limits.JoinsPerSecond = 1000 })
		eve, joined := f.client("eve"), 0
		for range 500 {
			for join(eve, "a") == nil {
				joined++
			}
			require.Nil(t, join(f.client("ann"), "b"))
			time.Sleep(20 * time.Millisecond)
		}
		require.Greater(t, joined, 9000, "a member can use what the others leave")
	})
}

// Everybody in a channel hears when a member comes, or has new data.
func TestAMembersConnectionsChangePresenceNoMoreOftenThanOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *Options) { o.Limits.ChannelsPerConnection, o.Limits.JoinsPerConnection = 3, 2 })
		joinWith := func(channel string, n int) *protocol.Error {
			_, err := f.client("eve").Join(Join{Channel: channel, Data: fmt.Appendf(nil, `{"n":%d}`, n)})
			return err
		}
		for n := range 3 {
			require.Nil(t, joinWith("data", n))
			c := f.client("eve")
			require.Nil(t, join(c, "door"))
			_, err := c.Leave("door")
			require.Nil(t, err)
		}
		require.Nil(t, joinWith("data", 2), "this changes nothing")
		require.Nil(t, join(f.client("ann"), "door"))
		require.NotNil(t, join(f.client("eve"), "door"))
		err := joinWith("data", 3)
		require.NotNil(t, err)
		require.Equal(t, protocol.CodeRateLimited, err.Code)
		wait(err)
		require.Nil(t, joinWith("data", 3))
	})
}

func TestRetriesAreSpread(t *testing.T) {
	for wait, most := range map[time.Duration]int64{0: 101, 50 * time.Millisecond: 151, time.Second: 2001} {
		seen, latest := map[int64]bool{}, int64(0)
		for range 100 {
			ms := jitter(wait)
			require.Greater(t, ms, wait.Milliseconds())
			require.LessOrEqual(t, ms, most)
			seen[ms], latest = true, max(latest, ms)
		}
		require.Greater(t, latest, (wait.Milliseconds()+most)/2, "the whole period is used")
		require.Greater(t, len(seen), 10)
	}
}

func admit(c *Client) *protocol.Error { return c.AdmitMessage(auth.Publish, "r", 0) }

// Clients that an app's backend has signed in share the limit of their member.
func TestMessagesPerSignedMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *Options) {
			o.Limits.MessagesPerMember = limits.Rate{PerSecond: 1, Burst: 1}
		})
		for i, member := range []string{"ann", "ann", "bob"} {
			c := f.client(strconv.Itoa(i))
			_, err := c.Join(Join{Channel: "r", Presence: hub.PresenceNone, Signed: member, Checked: true})
			require.Nil(t, err)
			require.Equal(t, i != 1, admit(c) == nil)
		}
	})
}

// Only a request before retryAfterMs is over is an early retry.
func TestEarlyRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *Options) {
			o.Limits.MessagesPerMember = limits.Rate{PerSecond: 1, Burst: 1}
		})
		time.Sleep(time.Hour)
		c, other := f.client("ann"), f.client("ann")
		require.Nil(t, join(c, "r"))
		require.Nil(t, join(other, "r"))
		require.Nil(t, admit(c))
		require.False(t, c.EarlyRetry())
		refused := admit(c)
		require.Equal(t, protocol.CodeRateLimited, refused.Code)
		require.False(t, c.EarlyRetry(), "the client could not know")
		wait(refused)
		require.Nil(t, admit(other), "in the meantime, another connection may use up the limit")
		refused = admit(c)
		require.NotNil(t, refused)
		require.False(t, c.EarlyRetry(), "it waited as told")
		time.Sleep(time.Duration(refused.RetryAfterMs-1) * time.Millisecond)
		require.Nil(t, admit(other))
		require.NotNil(t, admit(c))
		require.True(t, c.EarlyRetry(), "a millisecond too early")
		require.False(t, c.EarlyRetry(), "each one counts once")
		require.Equal(t, "rateLimits.perMember.messagesPerSecond", f.hits[0])
	})
}

func TestMessagesPerConnectionAndChannel(t *testing.T) {
	for limit, change := range map[string]func(*Options){
		"rateLimits.perConnection.messagesPerSecond": func(o *Options) {
			o.Limits.MessagesPerConnection = limits.Rate{PerSecond: 1, Burst: 3}
		},
		"rateLimits.perChannel.messagesPerSecond": func(o *Options) {
			o.Channels = limits.NewKeyed[string](limits.KeyedOptions{PerSecond: 1, Burst: 3, MaxKeys: 100})
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t, change)
			c := f.client("ann")
			require.Nil(t, join(c, "r"))
			require.Nil(t, admit(c))
			require.Nil(t, admit(c))
			require.Nil(t, c.AdmitChange(ChangeRequest{Channel: "r"}))
			err := admit(c)
			require.Equal(t, protocol.CodeRateLimited, err.Code)
			require.Regexp(t, "(this connection sends|this channel send) more often than spec."+limit, err.Message)
			require.GreaterOrEqual(t, err.RetryAfterMs, int64(1000))
			require.Equal(t, []string{limit}, f.hits)
			other := f.client("bob")
			require.Nil(t, join(other, "r"))
			require.Equal(t, strings.Contains(limit, "perConnection"), admit(other) == nil)
			require.Nil(t, other.AdmitChange(ChangeRequest{Channel: "quiet"}))
			wait(err)
			require.Nil(t, admit(c))
		})
	}
}

// Clients that publish faster than others can read are paused. Messages count with their overhead.
func TestMessagesArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, nil)
		c := f.client("ann")
		require.Nil(t, join(c, "r"))
		begin := time.Now()
		require.Nil(t, c.AdmitMessage(auth.Publish, "r", minPace-MessageOverhead))
		require.Nil(t, c.AdmitChange(ChangeRequest{Channel: "r", Payload: make([]byte, minPace-MessageOverhead)}))
		require.Zero(t, time.Since(begin))
		require.Equal(t, 2, f.peers.waits)
		require.Nil(t, c.AdmitMessage(auth.Typing, "r", 0))
		require.Equal(t, 101*time.Millisecond, time.Since(begin))
		require.Equal(t, 2, f.peers.waits, "typing needs no room in the queues to other gateways")
		require.Nil(t, admit(c))
		require.Less(t, time.Since(begin), 110*time.Millisecond, "the pause has made room")
	})
}

func TestMessagesNeedAJoin(t *testing.T) {
	f := newFixture(t, nil)
	c := f.client("ann")
	want := &protocol.Error{Code: protocol.CodeNotJoined, Message: `this connection is not in channel "r": join it first`}
	require.Equal(t, want, admit(c))
	_, err := c.Leave("r")
	require.Equal(t, want, err)
	require.Equal(t, protocol.CodeNotJoined, c.SetTyping("r", true).Code)
	require.Nil(t, join(c, "r"))
	require.Nil(t, admit(c))
	require.Nil(t, c.SetTyping("r", true))
	require.Equal(t, []string{"ann"}, f.opts.Hub.TypingMembers("r"))
	_, err = c.Publish(Message{Channel: "r", Type: "typing"}, protocol.ExceptNone)
	require.Equal(t, protocol.CodeReservedType, err.Code)
}

// Publishers choose who does not get a message. Overlapping connections of a client share a
// session, also after their permissions have changed.
func TestPublishExcept(t *testing.T) {
	f := newFixture(t, nil)
	conns := map[string]*fakeConn{}
	var publisher *Client
	for name, who := range map[string][2]string{
		"own": {"ann", "s1"}, "overlap": {"ann", "s1"}, "other tab": {"ann", "s2"}, "other member": {"bob", "s1"},
	} {
		conns[name] = &fakeConn{id: name}
		c := f.Client(conns[name], who[0], who[1], rules(t, map[string]string{"r": "join presence publish"}), "")
		require.Nil(t, join(&c, "r"))
		require.Len(t, c.Permit(rules(t, map[string]string{"r": "join publish"}), ""), 1)
		if name == "own" {
			publisher = &c
		}
	}
	for event, except := range map[string]protocol.Except{
		"none": protocol.ExceptNone, "connection": protocol.ExceptConnection, "member": protocol.ExceptMember,
	} {
		_, err := publisher.Publish(Message{Channel: "r", Type: event}, except)
		require.Nil(t, err)
	}
	require.Equal(t, []string{"none"}, conns["own"].got())
	require.Equal(t, []string{"none"}, conns["overlap"].got())
	require.ElementsMatch(t, []string{"none", "connection"}, conns["other tab"].got())
	require.ElementsMatch(t, []string{"none", "connection", "member"}, conns["other member"].got())
}

// rules returns the permissions of everybody according to rules for single channels.
func rules(t *testing.T, allow map[string]string) auth.Permissions {
	t.Helper()
	var list []settings.ChannelRule
	for channel, actions := range allow {
		list = append(list, settings.ChannelRule{Channels: []string{channel}, Allow: strings.Split(actions, " ")})
	}
	r, err := auth.NewRules(list)
	require.NoError(t, err)
	return r.For(nil)
}

// New permissions take effect in channels that the client has already joined.
func TestPermissionsAreRevoked(t *testing.T) {
	f := newFixture(t, nil)
	conn := &fakeConn{id: "c1"}
	c := f.Client(conn, "ann", "", rules(t, map[string]string{
		"keeps": "join presence", "blind": "join presence", "leaves": "join presence",
		"always blind": "join",
	}), "")
	for _, channel := range []string{"keeps", "blind", "leaves"} {
		_, err := c.Join(Join{Channel: channel, Presence: hub.PresenceFull, Snapshot: func(hub.Snapshot) {}})
		require.Nil(t, err)
	}
	require.Nil(t, join(&c, "always blind"))
	require.Empty(t, c.Permit(c.may, ""), "nothing has changed")
	require.Empty(t, c.Permit(rules(t, map[string]string{"*": "join presence"}), ""))
	lost := map[string]protocol.RequestType{}
	for _, err := range c.Permit(rules(t, map[string]string{
		"keeps": "join presence", "blind": "join", "always blind": "join presence",
	}), "") {
		require.Equal(t, protocol.CodeForbidden, err.Code)
		lost[err.Channel] = err.Request
	}
	require.Equal(t, map[string]protocol.RequestType{"blind": protocol.Presence, "leaves": protocol.Auth}, lost)
	require.ElementsMatch(t, []string{"keeps", "blind", "always blind"}, c.channels.names())
	require.False(t, f.opts.Hub.IsJoined("leaves", "c1"))
	require.True(t, f.opts.Hub.IsJoined("blind", "c1"))
	require.Equal(t, protocol.CodeForbidden, admit(&c).Code)

	other := f.client("bob")
	require.Nil(t, join(other, "blind"))
	require.Nil(t, join(other, "always blind"))
	require.Empty(t, conn.got(), "no presence where it may no longer see it")
	require.Nil(t, join(other, "keeps"))
	require.Equal(t, []string{hub.TypePresenceJoin}, conn.got())
}

// A signature from an app's backend gives the client another member ID and all permissions, in one
// channel and until it leaves.
func TestSignedJoins(t *testing.T) {
	f := newFixture(t, nil)
	conn := &fakeConn{id: "c1"}
	nothing := rules(t, map[string]string{"none": "join"})
	c := f.Client(conn, "ann", "", nothing, "")
	require.Equal(t, protocol.CodeForbidden, join(&c, "a").Code)
	_, err := c.Join(Join{Channel: "a", Presence: hub.PresenceFull, Signed: "user-1"})
	require.Nil(t, err)
	_, err = c.Join(Join{Channel: "b", Signed: "user-2"})
	require.Nil(t, err)
	require.Equal(t, []string{"user-1"}, f.opts.Hub.Presence("a"))
	require.Nil(t, c.AdmitMessage(auth.Publish, "a", 1))
	require.Nil(t, c.SetTyping("a", true))
	require.Equal(t, []string{"user-1"}, f.opts.Hub.TypingMembers("a"))
	_, err = c.Update("a", json.RawMessage(`{"x":1}`))
	require.Nil(t, err)

	require.Empty(t, c.Permit(rules(t, map[string]string{"*": "join presence"}), `{"y":2}`))
	require.JSONEq(t, `{"x":1,"y":2}`, f.opts.Hub.Snapshot("a").Data["user-1"])
	require.Nil(t, join(&c, "b"))
	require.Equal(t, []string{"user-2"}, f.opts.Hub.Presence("b"), "joining again keeps the member")
	require.Empty(t, c.Permit(nothing, ""), "the signature is still valid")
	require.Nil(t, join(f.client("bob"), "a"))
	require.Contains(t, conn.got(), hub.TypePresenceJoin)

	absent, err := c.Leave("a")
	require.Nil(t, err)
	require.True(t, absent)
	require.Equal(t, protocol.CodeForbidden, join(&c, "a").Code, "a signature is for one join")
}

// A backend can remove clients from a channel. Those who are not there hear nothing.
func TestRemovedClients(t *testing.T) {
	f := newFixture(t, nil)
	c := f.client("ann")
	require.Nil(t, c.Remove("r"))
	require.Nil(t, join(c, "r"))
	other := f.client("ann")
	require.Nil(t, join(other, "r"))
	absent, err := other.Leave("r")
	require.Nil(t, err)
	require.False(t, absent, "the member has another connection there")
	err = c.Remove("r")
	require.Equal(t, []any{protocol.CodeForbidden, "r", protocol.Auth}, []any{err.Code, err.Channel, err.Request})
	require.Empty(t, f.opts.Hub.Presence("r"))
	require.Equal(t, protocol.CodeNotJoined, admit(c).Code)
}

// A client gets nothing of a channel before messages from all gateways arrive.
func TestSubscribersWaitForAllGateways(t *testing.T) {
	f := newFixture(t, nil)
	c, other := f.client("ann"), f.client("bob")
	conn := c.conn.(*fakeConn)
	f.peers.during = func() {
		require.Nil(t, join(other, "r"))
		_, err := f.opts.Hub.Publish("r", "early", nil, hub.PublishOptions{})
		require.NoError(t, err)
	}
	subscribe := func() (members []string) {
		require.Nil(t, c.Subscribe(Join{Channel: "r", Presence: hub.PresenceFull, Snapshot: func(s hub.Snapshot) {
			require.Nil(t, members, "only one snapshot")
			members = s.Members
		}}))
		return members
	}
	require.ElementsMatch(t, []string{"ann", "bob"}, subscribe())
	require.Empty(t, conn.got())
	_, err := other.Leave("r")
	require.Nil(t, err)
	f.peers.during = func() { t.Error("it has joined already") }
	require.Equal(t, []string{"ann"}, subscribe())
	require.Equal(t, []string{hub.TypePresenceLeave}, conn.got())
}

// However a client joins, it waits for the other gateways for a limited time.
func TestJoinsWaitBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := withHistory(t, 10)
		require.Nil(t, f.client("ann").Subscribe(Join{Channel: "plain"}))
		require.Regexp(t, "^plain ", f.peers.asked.Load())
		require.Equal(t, MaxWait, f.peers.limit.Load())
		f.reader(auth.Permissions{}).resume(t, "", 0)
		require.Regexp(t, "^r ", f.peers.asked.Load())
		require.Equal(t, resumeWait, f.peers.limit.Load())
	})
}

// A client that is refused is in no channel, whichever way it joins.
func TestRefusedJoins(t *testing.T) {
	f := newFixture(t, func(o *Options) {
		o.Hub = hub.New(hub.Options{MaxChannels: 1})
		t.Cleanup(o.Hub.Close)
	})
	require.Nil(t, join(f.client("bob"), "first"))
	full, forbidden := f.client("ann"), f.client("ann")
	forbidden.may = rules(t, map[string]string{"none": "join"})
	for c, want := range map[*Client]protocol.ErrorCode{
		full: protocol.CodeUnavailable, forbidden: protocol.CodeForbidden,
	} {
		require.Equal(t, want, join(c, "r").Code)
		require.Equal(t, want, c.Subscribe(Join{Channel: "r"}).Code)
		require.Zero(t, c.channels.len())
		_, err := c.Update("r", json.RawMessage("1"))
		require.Equal(t, protocol.CodeNotJoined, err.Code)
	}
	require.Equal(t, []string{"capacity.channels", "capacity.channels"}, f.hits, "each refusal counts once")
}

// Webhooks hear of each message once, and never of signals.
func TestPublishesAreReported(t *testing.T) {
	var published, ofClients []string
	f := newFixture(t, func(o *Options) {
		o.OnPublished = func(mid string, _ Message) { published = append(published, mid) }
		o.OnClientMessage = func(mid, conn string, m Message) { ofClients = append(ofClients, mid+m.Scope.From+conn) }
	})
	c := f.client("ann")
	require.Nil(t, join(c, "r"))
	for i, scope := range []hub.PublishOptions{{Key: "k"}, {Key: "k"}, {Signal: new(hub.Signal)}} {
		mid, err := c.Publish(Message{Channel: "r", Type: "m", Scope: scope}, protocol.ExceptConnection)
		require.Nil(t, err)
		require.Equal(t, []string{"m2", "m2", "m4"}[i], mid)
	}
	require.Empty(t, c.conn.(*fakeConn).got(), "also without a session")
	_, _, err := f.Publish(Message{Channel: "r", Type: "m"})
	require.NoError(t, err)
	require.Equal(t, []string{"m2", "m5"}, published)
	require.Equal(t, []string{"m2annm1"}, ofClients)
}

func TestMessagesComeFromTheSignedMember(t *testing.T) {
	f := newFixture(t, func(o *Options) { o.Peers = nil })
	r := f.reader(auth.Permissions{})
	_, err := r.client.Join(Join{Channel: "r", Presence: hub.PresenceNone, Signed: "ann"})
	require.Nil(t, err)
	require.Nil(t, admit(&r.client))
	for _, except := range []protocol.Except{protocol.ExceptNone, protocol.ExceptMember, protocol.ExceptConnection} {
		_, err = r.client.Publish(Message{Channel: "r", Type: "m", Scope: hub.PublishOptions{From: "cem"}}, except)
		require.Nil(t, err)
	}
	f.send(t, 1, hub.PublishOptions{From: "ann", ExceptSession: "s1"})
	require.Len(t, r.events, 1)
	require.Equal(t, "ann", r.events[0].From)
}
