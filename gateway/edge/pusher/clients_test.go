package pusher_test

import (
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

func TestClientsAreRefusedForGood(t *testing.T) {
	s := serve(t)
	for path, code := range map[string]protocol.CloseCode{
		"/app/unknown?protocol=7": 4001, "/app/?protocol=7": 4001, "/app/" + key: 4007, "/app/" + key + "?protocol=4": 4007,
	} {
		s.dial(path).AwaitClose(int(code))
	}
	require.Equal(t, http.StatusUpgradeRequired, s.api(http.MethodGet, "/app/"+key, "").Status)
	for _, version := range []string{"5", "6"} {
		require.Contains(t, s.dial("/app/"+key+"?protocol="+version).read(), "connection_established")
	}
}

// A draining gateway sends its clients to another one, and refuses new ones.
func TestDrain(t *testing.T) {
	s := serve(t, "drain={deregister: 0s, window: 0s, close: 0s}")
	p := s.connect()
	s.StartDrain(gateway.DrainRequest{Reason: "test"})
	p.AwaitClose(int(4200))
	s.dial("/app/" + key + "?protocol=7").AwaitClose(int(4100))
	require.Equal(t, http.StatusServiceUnavailable, s.api(http.MethodGet, "/apps/1/channels", "").Status)
}

func TestBadMessages(t *testing.T) {
	s := serve(t, "rateLimits.perConnection.badFrames=12")
	p := s.connect()
	p.subscribe("private-a", "")
	p.subscribe("private-encrypted-a", "")
	p.subscribe("orders", "")
	for message, want := range map[string]string{
		`{"event":"pusher:subscribe"}`:                       "pusher:subscribe must have a channel",
		`{"event":"pusher:subscribe","data":{"channel":{}}}`: "pusher:subscribe must be an object of strings",
		`x`: "must be a JSON object",
		`{"event":"placed","channel":"private-a"}`:                                                                         "must start with client-",
		`{"event":"client-x","channel":"orders"}`:                                                                          "only possible in private",
		`{"event":"client-x","channel":"private-encrypted-a"}`:                                                             "without encryption",
		`{"event":"client-x","channel":"private-b","data":1}`:                                                              "permission denied",
		`{"event":"client-\n","channel":"private-a"}`:                                                                      "control character",
		`{"event":"pusher:signin","data":{"auth":"a:b","user_data":"{}"}}`:                                                 "invalid signature for pusher:signin",
		fmt.Sprintf(`{"event":"pusher:signin","data":{"auth":"%s:%s","user_data":"{}"}}`, key, sign("%s::user::{}", p.id)): "with an id",
		`{"event":"client-x","channel":"private-a","data":"` + strings.Repeat("x", 70<<10) + `"}`:                          "over the limit",
	} {
		p.Say("%s", message)
		got := p.read()
		require.True(t, strings.HasPrefix(got, `pusher:error  {"code":null,"message":`), got)
		require.Contains(t, got, want)
	}
	require.NoError(t, p.WriteMessage(websocket.BinaryMessage, []byte("x")))
	require.Contains(t, p.read(), "binary")
	p.Say(`{"event":"pusher:unsubscribe","data":{"channel":"nothing"}}`)
	p.Say(`{"event":"pusher:pong","data":{}}`)
	p.settle()
	require.Equal(t, "bad_request=6 forbidden=4 too_large=1 unknown_type=1", s.counts("starling_errors_total"))
	gatewaytest.Eventually(t, func() bool { // a request is counted after its reply
		return s.counts("starling_requests_total") == "auth=2 join=3 leave=1 ping=2 publish=5"
	}, "the requests are counted by type")

	p.flood("x")
	p.AwaitClose(int(4009))

	p = s.connect()
	p.Say("%s", `{"event":"client-x","channel":"private-a","data":"`+"\xff"+`"}`)
	p.AwaitClose(int(1007))
}

func TestSubscriptionErrors(t *testing.T) {
	s := serve(t, `auth.rules=[{channels: ["shop:open"], allow: [join]}]`, "capacity.channelsPerConnection=3")
	p, other := s.connect(), s.connect()
	presence := func(data string) string {
		return fmt.Sprintf(`"channel":"presence-a","channel_data":%q,"auth":"%s:%s"`, data, key, sign("%s:presence-a:%s", p.id, data))
	}
	for request, want := range map[string]string{
		`"channel":"private-a","auth":"` + key + `:00"`: `"error":"invalid signature for channel private-a","status":403`,
		`"channel":"private-a"`:                         "invalid signature",
		`"channel":"private-a","auth":"` + key + ":" + sign("%s:private-a", other.id) + `"`: "invalid signature",
		`"channel":"private-a","auth":"x:` + sign("%s:private-a", p.id) + `"`:               "invalid signature",
		`"channel":"#server-to-user-ann"`:                                                   "after signing in",
		`"channel":"a b"`:                                                                   `must have only letters, digits and _-=@,.;","status":400`,
		`"channel":"` + strings.Repeat("a", 200) + `"`:                                      "over the limit",
		`"channel":"closed"`:                                                                "permission denied",
		`"channel":"presence-a","auth":"` + key + ":" + sign("%s:presence-a", p.id) + `"`:   "channel_data must be a JSON object",
		presence(`{}`):                    "user_id is empty",
		presence(`{"user_id":"a\u0000"}`): "control character",
		presence(`{"user_id":"a","user_info":"` + strings.Repeat("x", 2000) + `"}`): "over the limit",
	} {
		p.Say(`{"event":"pusher:subscribe","data":{%s}}`, request)
		got := p.read()
		channel := strings.Split(request, `"`)[3]
		require.True(t, strings.HasPrefix(got, "pusher:subscription_error "+channel+" {"), got)
		require.Contains(t, got, want)
		// For the clients that only report this event. With a code, some would disconnect.
		require.Contains(t, p.read(), `pusher:error  {"code":null,"message":"not subscribed to \"`+channel)
	}
	s.post("/apps/1/users/a/terminate_connections", "") // refused subscriptions don't change the member
	p.settle()
	require.Empty(t, s.Hub().ChannelNames())
	for i := range 3 {
		p.subscribe(fmt.Sprint("private-", i), "")
	}
	p.request("private-3", "")
	require.Contains(t, p.read(), `"status":429,"type":"AuthError"`)
	require.Equal(t, "bad_request=6 forbidden=6 too_many_channels=1", s.counts("starling_errors_total"))
}

func TestRefusalsAreLogged(t *testing.T) {
	s := serve(t)
	for message, want := range map[string]string{
		`{"event":"pusher:subscribe","data":{"channel":"private-a"}}`: "channel=private-a request=join code=forbidden",
		`{"event":"client-x","channel":"orders"}`:                     "channel=orders request=publish code=forbidden",
	} {
		p := s.connect()
		p.Say("%s", message)
		p.expect("error")
		log, err := os.ReadFile(s.log.Name())
		require.NoError(t, err)
		require.Contains(t, string(log), want)
	}
}

func TestNativeClientsShareChannels(t *testing.T) {
	s := serve(t, `auth.rules=[{channels: ["shop:presence-*"], allow: [join, publish, presence]}]`)
	native, p := s.native("ann", "shop:presence-a"), s.connect()
	require.JSONEq(t, `{"presence":{"count":2,"ids":["ann","ben"],"hash":{"ann":null,"ben":{"name":"Ben"}}}}`,
		p.subscribe("presence-a", `{"user_id":"ben","user_info":{"name":"Ben"}}`))
	native.expect(`"presence:join"`, `"memberId":"ben"`, `"data":{"name":"Ben"}`)

	native.Say(`{"type":"publish","payload":{"channel":"shop:presence-a","type":"greeting","payload":{"n": 1}}}`)
	require.Equal(t, `greeting presence-a {"n": 1}`, p.read())
	native.Say(`{"type":"publish","payload":{"channel":"shop:presence-a","type":"client-x","payload":"text"}}`)
	require.Equal(t, `client-x presence-a "text" ann`, p.read())

	for data, payload := range map[string]string{
		`{"x":1}`: `{"x":1}`, `"{\"x\":1}"`: `{"x":1}`, `"text"`: ` "text"`, `null`: `null`,
		`{"x":"cut \ud83d"}`: `{"x":"cut \ufffd"}`, `"{\"x\":\"cut \\ud83d\"}"`: `{"x":"cut \ufffd"}`,
	} {
		p.Say(`{"event":"client-hi","channel":"presence-a","data":%s}`, data)
		native.expect(`"type":"client-hi"`, `"from":"ben"`, `"payload":`+payload)
	}
	p.settle()

	p.Say(`{"event":"pusher:unsubscribe","data":{"channel":"presence-a"}}`)
	native.expect(`"presence:leave"`, `"memberId":"ben"`)
	p.Say(`{"event":"client-hi","channel":"presence-a","data":1}`)
	require.Contains(t, p.read(), "is not in channel")
	number := s.connect()
	number.subscribe("presence-a", `{"user_id":12345678901234567890}`)
	native.expect(`"presence:join"`, `"memberId":"12345678901234567890"`)
	require.NoError(t, native.Close())
	require.Equal(t, `pusher_internal:member_removed presence-a {"user_id":"ann"}`, number.read())
}

// Rules also apply to public channels. In others, the signature of the app's backend is enough.
func TestRules(t *testing.T) {
	s := serve(t, counted,
		`auth.rules=[{channels: ["shop:open"], allow: [join]}, {channels: ["shop:counted"], allow: [join, presence]}]`)
	p, other := s.connect(), s.connect()
	require.Equal(t, "{}", p.subscribe("open", ""))
	require.Equal(t, "{}", p.subscribe("counted", ""))
	require.Equal(t, `pusher_internal:subscription_count counted {"subscription_count":1}`, p.read())
	require.Equal(t, "{}", p.subscribe("private-a", ""))
	require.Equal(t, `pusher_internal:subscription_count private-a {"subscription_count":1}`, p.read())
	other.subscribe("private-a", "")
	require.Equal(t, `pusher_internal:subscription_count private-a {"subscription_count":2}`, other.read())
	require.Equal(t, `pusher_internal:subscription_count private-a {"subscription_count":2}`, p.read())
}

func TestCacheChannels(t *testing.T) {
	s := serve(t)
	for _, channel := range []string{"cache-a", "private-cache-a", "private-encrypted-cache-a"} {
		p := s.connect()
		p.subscribe(channel, "")
		require.Equal(t, "pusher:cache_miss "+channel+" {}", p.read())
		for _, data := range []string{"1", "2"} {
			s.post("/apps/1/events", `{"name":"x","data":"`+data+`","channel":"`+channel+`"}`)
			require.Equal(t, "x "+channel+" "+data, p.read())
		}
		late := s.connect()
		late.subscribe(channel, "")
		require.Equal(t, "x "+channel+" 2", late.read())
		late.settle()
	}
	// As with Pusher, client events are only delivered.
	p, other := s.connect(), s.connect()
	for _, c := range []*peer{p, other} {
		c.subscribe("private-cache-b", "")
		require.Contains(t, c.read(), "cache_miss")
	}
	p.Say(`{"event":"client-x","channel":"private-cache-b","data":{"n": 1}}`)
	require.Equal(t, `client-x private-cache-b {"n": 1}`, other.read())
	late := s.connect()
	late.subscribe("private-cache-b", "")
	require.Contains(t, late.read(), "cache_miss")
}

func TestSignIn(t *testing.T) {
	s := serve(t)
	ann, ben := s.connect(), s.connect()
	status := func(name, user string) string {
		return `pusher_internal:watchlist_events  {"events":[{"name":"` + name + `","user_ids":["` + user + `"]}]}`
	}
	ann.signIn(`{"id":"ann","user_info":{"name":"Ann"},"watchlist":["ben","cem"]}`)
	require.Equal(t, status("offline", "ben"), ann.read())
	require.Equal(t, status("offline", "cem"), ann.read())
	// Only the user itself counts.
	s.Hub().ApplyRemote(99, hub.Delta{Op: hub.OpJoin, Channel: "shop:#server-to-user-ben", Member: "zoe"})
	ben.signIn(`{"id":"ben"}`)
	ben.subscribe("#server-to-user-ben", "")
	require.Equal(t, status("online", "ben"), ann.read())
	s.post("/apps/1/events", `{"name":"x","data":"1","channel":"#server-to-user-ben"}`)
	require.Equal(t, "x #server-to-user-ben 1", ben.read())
	ben.Say(`{"event":"pusher:subscribe","data":{"channel":"#server-to-user-ann"}}`)
	require.Contains(t, ben.read(), "only this user may subscribe")
	// The user's data also applies to presence channels.
	require.Contains(t, ann.subscribe("presence-a", ""), `"hash":{"ann":{"name":"Ann"}}`)

	// Another user signs in, who has other friends.
	ann.signIn(`{"id":"dan","watchlist":["ben"]}`)
	require.Equal(t, status("online", "ben"), ann.read())
	cem := s.connect()
	cem.signIn(`{"id":"cem"}`)
	cem.subscribe("#server-to-user-cem", "")
	ann.settle()
	eve := s.connect()
	eve.signIn(`{"id":"eve","watchlist":["ben"]}`)
	require.Equal(t, status("online", "ben"), eve.read())
	native := s.native("ben", "shop:x")
	require.NoError(t, eve.Close())
	gatewaytest.Eventually(t, func() bool { return s.Status().Connections == 4 }, "eve has left")
	require.Equal(t, "{}", s.post("/apps/1/users/ben/terminate_connections", ""))
	ben.AwaitClose(int(4009))
	native.Say(`{"type":"ping"}`)
	native.expect(`"pong"`) // the app's backend can only disconnect the app's clients
	require.Equal(t, status("offline", "ben"), ann.read())
	cem.settle()
	require.Contains(t, ann.subscribe("presence-b", `{"user_id":"fay"}`), `"ids":["fay"]`, "channel_data has priority")
}

func TestRefusedSignIns(t *testing.T) {
	s := serve(t, "rateLimits.perConnection.badFrames=5")
	p := s.connect()
	for user, want := range map[string]string{
		`{"id":"ann","watchlist":1}`: "must be a JSON object", `{"id":"a\n"}`: "control character",
	} {
		p.Say(`{"event":"pusher:signin","data":{"user_data":%q,"auth":"%s:%s"}}`, user, key, sign("%s::user::%s", p.id, user))
		p.expect("pusher:error", want)
	}
	require.Equal(t, "bad_request=2", s.counts("starling_errors_total"))
	p.signIn(`{"id":"ann","watchlist":["a\n","` + strings.Repeat("a", hub.MaxNameBytes) + `"]}`)
	p.settle() // no user can have these IDs
	p.flood(`{"event":"pusher:signin","data":{"auth":"a:b","user_data":"{}"}}`)
	p.AwaitClose(int(4009))
}

// Users can be removed from a channel. It is no ban: they can subscribe again.
func TestRemoveFromAChannel(t *testing.T) {
	s := serve(t)
	ann, ben := s.connect(), s.connect()
	ann.signIn(`{"id":"ann"}`)
	ann.subscribe("private-a", "")
	ann.subscribe("presence-a", "")
	ben.subscribe("presence-a", `{"user_id":"ben"}`)
	require.Contains(t, ann.read(), "member_added")
	for _, channel := range []string{"private-a", "presence-a"} {
		require.JSONEq(t, `{"removed":1}`, s.moderate("/v1/channels/shop:"+channel+"/members/ann/remove"))
		require.Equal(t, "pusher:subscription_error "+channel+
			` {"error":"removed from the channel by the application","status":403,"type":"AuthError"}`, ann.read())
		require.Contains(t, ann.read(), "pusher:error")
	}
	require.Equal(t, `pusher_internal:member_removed presence-a {"user_id":"ann"}`, ben.read())
	s.post("/apps/1/events", `{"name":"x","data":"1","channels":["private-a","presence-a"]}`)
	ann.settle()
	ann.subscribe("private-a", "")
}

// After a renewal, users reconnect, so that the app's backend checks each subscription again.
func TestRenewal(t *testing.T) {
	s := serve(t)
	ann, late, ben, native := s.connect(), s.connect(), s.connect(), s.native("ann", "shop:x")
	ann.subscribe("presence-a", `{"user_id":"ann"}`)
	ben.signIn(`{"id":"ben"}`)
	require.JSONEq(t, `{"connections":1}`, s.moderate("/v1/members/ann/renew"))
	ann.AwaitClose(int(4200))
	late.request("presence-a", `{"user_id":"ann"}`) // this may have been signed before
	late.AwaitClose(int(4200))
	ben.settle()
	native.Say(`{"type":"ping"}`)
	native.expect(`"pong"`) // it has no token
	ann = s.connect()
	ann.subscribe("presence-a", `{"user_id":"ann"}`)
	ann.settle()
}

func TestLongWatchlists(t *testing.T) {
	p := serve(t).connect()
	for _, friends := range []int{100, 101} {
		p.signIn(`{"id":"ann","watchlist":["0"` + func() (list string) {
			for i := 1; i < friends; i++ {
				list += fmt.Sprintf(`,"%d"`, i)
			}
			return list
		}() + `]}`)
		if friends > 100 {
			require.Equal(t, `pusher:error  {"code":4302,"message":"watchlist has 101 users, over the limit of 100: `+
				`the others are ignored"}`, p.read())
		}
		for i := range 100 {
			require.Contains(t, p.read(), fmt.Sprintf(`"offline","user_ids":["%d"]`, i))
		}
		p.settle()
	}
}

// Without sign-outs, only the end of a connection frees its watchlist.
func TestWatchlistsEndWithTheirConnections(t *testing.T) {
	s := serve(t)
	friends, connection := strings.Repeat("x", 150), 0
	// use returns the memory in use after n connections have watched 100 users each and ended.
	use := func(n int) uint64 {
		for range n {
			connection++
			var names []string
			for i := range 100 {
				names = append(names, fmt.Sprintf(`"%s%d-%d"`, friends, connection, i))
			}
			p := s.connect()
			p.signIn(`{"id":"ann","watchlist":[` + strings.Join(names, ",") + `]}`)
			require.NoError(t, p.Close())
		}
		gatewaytest.Eventually(t, func() bool { return s.Status().Connections == 0 }, "all have left")
		runtime.GC()
		runtime.GC() // the first one leaves what is in pools
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	first := use(20)
	require.Less(t, use(50), first+2<<20, "5,000 watched users take more than 3 MiB")
}

// Clients subscribe to all channels at once and never retry.
func TestSubscriptionsWaitForTheRateLimit(t *testing.T) {
	s := serve(t, "capacity.channelsPerConnection=50", "rateLimits.perConnection.joinsPerSecond=40")
	p := s.connect()
	for i := range 55 {
		channel := fmt.Sprint("c", i)
		require.Equal(t, "{}", p.subscribe(channel, ""))
		if i >= 5 {
			p.Say(`{"event":"pusher:unsubscribe","data":{"channel":%q}}`, channel)
		}
	}
}

func TestClientEventsAreLimited(t *testing.T) {
	s := serve(t, "rateLimits.perConnection={messagesPerSecond: 1, messageBurst: 1, earlyRetries: 5}")
	p := s.connect()
	p.subscribe("private-a", "")
	p.flood(`{"event":"client-x","channel":"private-a","data":1}`)
	require.Contains(t, p.read(), `pusher:error  {"code":4301,"message":"this connection sends more often`)
	p.AwaitClose(int(4009))
}

func TestRequestsAndSubscriptionsEndWithTheirSecret(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the next check of the file")
	}
	t.Parallel()
	s := serve(t)
	status := func() int { return s.api(http.MethodGet, "/apps/1/channels", "").Status }
	require.Equal(t, http.StatusOK, status())
	subscriber, user, public, switched := s.connect(), s.connect(), s.connect(), s.connect()
	subscriber.subscribe("private-a", "")
	user.signIn(`{"id":"ben"}`)
	public.subscribe("news", "")
	next := auth.NewApp(settings.PusherApp{}, func() [][]byte { return [][]byte{[]byte("another secret")} })
	require.NoError(t, os.WriteFile(s.secret, []byte("another secret"), 0o600))
	gatewaytest.Eventually(t, func() bool { return status() == http.StatusUnauthorized }, "the old secret is invalid")
	switched.Say(`{"event":"pusher:subscribe","data":{"channel":"private-a","auth":"%s:%s"}}`,
		key, next.Sign([]byte(switched.id+":private-a")))
	switched.expect("subscription_succeeded")
	subscriber.AwaitClose(4200)
	user.AwaitClose(4200)
	public.settle()
	switched.settle()
}

// Large presence channels list only some of their members.
func TestLargePresenceChannel(t *testing.T) {
	s := serve(t, "capacity.snapshotMembers=10")
	s.addMembers("shop:presence-a", 100)
	data := s.connect().subscribe("presence-a", `{"user_id":"zoe"}`)
	require.Contains(t, data, `"count":101`)
	require.Contains(t, data, `"zoe"`)
	require.Less(t, strings.Count(data, ":null"), 20)
}

// addMembers adds members m0000, m0001 and so on, as another gateway would.
func (s *server) addMembers(channel string, n int) {
	for i := range n {
		s.Hub().ApplyRemote(99, hub.Delta{Op: hub.OpJoin, Channel: channel, Member: fmt.Sprintf("m%04d", i)})
	}
}
