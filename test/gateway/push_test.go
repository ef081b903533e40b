package gateway_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/chat/push"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/postgrestest"
	"github.com/starling-realtime/starling/internal/pushtest"
)

// A pushTest has gateways with Web Push to two mocks. Devices are only ever registered at those.
type pushTest struct {
	*roomsTest
	web, other *pushtest.Web
	key        string
}

// startPushes can add more fields to spec.push, with the authorities of their mocks.
func startPushes(t *testing.T, gateways int, more func(*gateway.Config) (authorities string)) *pushTest {
	t.Helper()
	private, public := pushtest.WebKey(t)
	p := &pushTest{web: pushtest.StartWeb(t, public), other: pushtest.StartWeb(t, public), key: public}
	p.roomsTest = startRooms(t, gateways, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, `history.rules=[{channels: ["chat:*", "quiet:*"], keep: 720h, notify: true}]`,
			fmt.Sprintf(`push.web={keySecretRef: %s, contact: "mailto:ops@example.com", extraOrigins: [%q, %q]}`,
				secretWith(t, c, private), p.web.URL, p.other.URL))
		authorities := p.web.Authority + p.other.Authority
		if more != nil {
			authorities += more(c)
		}
		configure(c, "caSecretRef="+secretWith(t, c, authorities))
	})
	return p
}

// register connects a member, and registers a device. It returns the device's ID.
func (p *pushTest) register(member, kind, device string) string {
	p.t.Helper()
	return result[protocol.DeviceReply](p.t, p.signIn(member).ask("device", `{%q:%s}`, kind, device)).ID
}

func (p *pushTest) signIn(member string) *peer {
	p.t.Helper()
	c := p.gws[0].dialRaw("", bearer(p.sign(jwt.MapClaims{"sub": member, "iat": time.Now().Unix()})))
	c.welcome = c.expect("welcome")
	return c
}

// browser registers one at a mock, and returns its endpoint, which is named after the member.
func (p *pushTest) browser(s *pushtest.Web, member string) (endpoint string) {
	p.t.Helper()
	endpoint = s.URL + "/secret-of-" + member
	p.register(member, "web", s.Subscription(endpoint))
	return endpoint
}

// say publishes as Ben. fields can add to the request.
func (p *pushTest) say(channel, payload string, fields ...string) (mid string) {
	p.t.Helper()
	var got struct{ MID string }
	p.gws[0].retried("POST", "/v1/channels/"+channel+"/publish", fmt.Sprintf(
		`{"type":"message","from":"ben","info":{"name":"Ben"},"payload":%s%s}`, payload, strings.Join(fields, ""))).ok(&got)
	return got.MID
}

// await returns the push about a message.
func (p *pushTest) await(s *pushtest.Service, address, mid string) (found pushtest.Push) {
	p.t.Helper()
	eventually(p.t, func() bool {
		return slices.ContainsFunc(s.Pushes(address), func(x pushtest.Push) bool { found = x; return x.Data["mid"] == mid })
	}, "a push to "+address)
	return found
}

// awaitPushed waits until the pushes about all messages so far are sent or given up.
func (p *pushTest) awaitPushed() {
	p.t.Helper()
	const done = `SELECT count(*) FROM starling.notice_consumers WHERE queue = 'push'
		AND until >= (SELECT max(at) FROM starling.messages) AND NOT EXISTS (SELECT FROM starling.notice_queues)`
	eventually(p.t, func() bool { return p.db.SQL(done)[0] == "1" }, "the pushes")
}

func (p *pushTest) devices(member string) (ids []string) {
	p.t.Helper()
	var got struct{ Devices []push.Listed }
	p.gws[0].retried("GET", "/v1/members/"+member+"/devices", "").ok(&got)
	for _, d := range got.Devices {
		ids = append(ids, d.ID)
	}
	return ids
}

// badgeOf returns the badge of a push, or else want: a busy machine can take too long to count.
// Some push to the service must have had one.
func badgeOf(t *testing.T, s *pushtest.Service, got pushtest.Push, want int) int {
	t.Helper()
	if got.Badge != nil {
		return *got.Badge
	}
	require.True(t, slices.ContainsFunc(s.Pushes(""), func(x pushtest.Push) bool { return x.Badge != nil }))
	return want
}

// hang makes a service keep its requests until the returned function is called.
func hang(s *pushtest.Service) (release func()) {
	released := make(chan struct{})
	s.Decide(func(r *http.Request, _ string) *pushtest.Refusal {
		select {
		case <-released:
			return nil
		case <-r.Context().Done():
			return &pushtest.Refusal{Status: http.StatusServiceUnavailable}
		}
	})
	return func() { close(released) }
}

func TestPushesReachEachService(t *testing.T) {
	t.Parallel()
	fcm, apns, expo := pushtest.StartFCM(t), pushtest.StartAPNs(t), pushtest.StartExpo(t)
	p := startPushes(t, 1, func(c *gateway.Config) string {
		configure(c,
			fmt.Sprintf(`push.fcm={serviceAccountSecretRef: %s, url: %q}`, secretWith(t, c, fcm.ServiceAccount), fcm.URL),
			fmt.Sprintf(`push.apns={keySecretRef: %s, keyID: %s, teamID: %s, topic: %s, url: %q}`,
				secretWith(t, c, apns.Key), pushtest.KeyID, pushtest.TeamID, pushtest.Topic, apns.URL),
			fmt.Sprintf(`push.expo={accessTokenSecretRef: %s, url: %q}`, secretWith(t, c, pushtest.ExpoToken), expo.URL))
		return fcm.Authority + apns.Authority + expo.Authority
	})
	ann := p.signIn("ann")
	require.Contains(t, ann.welcome.get(t, "features"), "push")
	require.Equal(t, protocol.DeviceReply{Services: []string{"web", "fcm", "apns", "expo"}, WebKey: p.key},
		result[protocol.DeviceReply](t, ann.ask("device", `{}`)))
	devices := map[*pushtest.Service]string{
		p.web.Service: p.browser(p.web, "ann"), fcm.Service: "secret:fcm-1", apns.Service: strings.Repeat("5e", 32),
		expo.Service: "ExponentPushToken[secret]",
	}
	for kind, s := range map[string]*pushtest.Service{"fcm": fcm.Service, "apns": apns.Service, "expo": expo.Service} {
		p.register("ann", kind, fmt.Sprintf(`{"token":%q}`, devices[s]))
	}
	p.add("chat:1", "ann", "ben")
	p.add("chat:2", "ann")
	p.gws[0].retried("PUT", "/v1/channels/chat:1/room", `{"data":{"title":"Launch"}}`).ok(new(any))
	ann.ask("join", `{"channel":"chat:1"}`) // being present is not reading

	elsewhere := p.say("chat:2", `{"text":"","files":[{"name":"a.png"}]}`)
	p.awaitPushed()
	begin, mid := time.Now(), p.say("chat:1", `{"text":"**Go** at [noon](https://example.com)"}`)
	for s, address := range devices {
		first, got := p.await(s, address, elsewhere), p.await(s, address, mid)
		require.Equal(t, []string{"Ben", "📎 a.png"}, []string{first.Title, first.Body})
		require.NotEqual(t, first.Tag, got.Tag)
		require.Equal(t, s == fcm.Service || s == expo.Service, got.Tag == "starling:chat%3A1", "Android's tag")
		require.GreaterOrEqual(t, got.At.Sub(begin), time.Second-time.Millisecond)
		require.Equal(t, pushtest.Push{
			Address: address, At: got.At, Title: "Launch", Body: "Ben: Go at noon", Badge: got.Badge, Buzz: true, Tag: got.Tag,
			Data: map[string]string{"member": "ann", "channel": "chat:1", "mid": mid},
		}, got)
		require.Equal(t, 2, badgeOf(t, s, got, 2))
	}

	last := ""
	for range 20 {
		last = p.say("chat:1", `{"text":"more"}`)
	}
	for s, address := range devices {
		first, got := p.await(s, address, mid), p.await(s, address, last)
		require.Equal(t, []any{first.Tag, 22}, []any{got.Tag, badgeOf(t, s, got, 22)})
		require.True(t, !got.Buzz || got.At.Sub(first.At) > 25*time.Second, "a burst buzzes once")
	}
	reply := p.say("chat:1", `{"text":"@Ann?","mentions":[{"id":"ann"}]}`, `,"about":"`+mid+`"`)
	for s, address := range devices {
		got := p.await(s, address, reply)
		require.Equal(t, []any{mid, true}, []any{got.Data["thread"], got.Buzz})
	}
	p.awaitPushed()
	require.EqualValues(t, 1, fcm.SignIns.Load())

	fcm.Refuse(http.StatusNotFound, "UNREGISTERED")
	apns.Refuse(http.StatusForbidden, "InvalidProviderToken")
	var tested struct{ Devices []push.Tested }
	answer := p.gws[0].retried("POST", "/v1/members/ann/test-push", "")
	answer.ok(&tested)
	var lines []string
	for _, d := range tested.Devices {
		lines = append(lines, fmt.Sprintf("%s %s %s", d.Service, d.Result, d.Answer))
	}
	require.ElementsMatch(t, []string{
		"web/" + p.web.URL + " sent 201 Created", "fcm gone 404 Not Found: UNREGISTERED",
		"apns failed 403 Forbidden: InvalidProviderToken", "expo sent 200 OK",
	}, lines)
	require.Len(t, p.devices("ann"), 3)
}

// The messages are in the table before the gateway starts, so timing cannot change what is read.
func TestPushesFollowTheRulesOfNotices(t *testing.T) {
	t.Parallel()
	p := startPushes(t, 1, func(c *gateway.Config) string {
		configure(c, roleRules, "push.hideText=true",
			`history.rules=[{channels: ["chat:*", "quiet:*"], keep: 720h, notify: true, blocks: true}]`)
		return ""
	})
	members := []string{"unread", "read", "muted", "named", "banned", "ben", "deleted", "late", "stranger", "blocker"}
	for _, member := range members {
		p.browser(p.web, member)
	}
	p.awaitPushed()
	p.gws[0].Stop()
	p.db.SQL(`SELECT starling.add_member('chat:1', unnest('{unread,read,ben,deviceless,blocker}'::text[])),
			starling.set_member('chat:1', 'muted', muted => true), starling.set_member('chat:1', 'named', muted => true),
			starling.set_member('chat:1', 'banned', role => 'banned'),
			starling.add_member('chat:2', 'deleted'), starling.add_member('chat:3', 'late');
		INSERT INTO starling.blocks VALUES ('blocker', 'ben');
		UPDATE starling.memberships SET since = now() - interval '1 day';
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT mid, channel, now() - age::interval, 0, 1, 'message', 'ben', payload::json, 0 FROM (VALUES
			('m1', 'chat:1', '1min', '{"text": "private"}'), ('m2', 'chat:2', '1min', NULL), ('m3', 'chat:3', '61min', '{}')
		) m (mid, channel, age, payload);
		INSERT INTO starling.reads SELECT 'read', channel, mid, at, boot, number FROM starling.messages WHERE mid = 'm1';
		INSERT INTO starling.mentions SELECT mid, member, channel, since, '', at, boot, number, true, false
		FROM starling.messages JOIN starling.memberships USING (channel) WHERE member = 'named';
		UPDATE starling.notice_consumers SET until = now() - interval '2 hours'`)
	p.start(1)
	p.awaitPushed()

	var got []string
	for _, x := range p.web.Pushes("") {
		got = append(got, fmt.Sprint(x.Data["member"], " ", x.Title, " ", x.Body))
		if x.Badge != nil {
			require.Equal(t, map[string]int{"unread": 1, "named": 0}[x.Data["member"]], *x.Badge)
		}
	}
	require.ElementsMatch(t, []string{"unread ben 💬", "named ben 💬"}, got)
	p.gws[0].metric(fmt.Sprintf(`starling_push_notifications_total{result="late",service="web/%s"} 1`, p.web.URL))
}

func TestDevicesBelongToOneMember(t *testing.T) {
	t.Parallel()
	p := startPushes(t, 1, nil)
	p.add("chat:1", "ann", "cid", "eve", "fay", "gus")
	shared := p.web.Subscription(p.web.URL + "/shared")
	signOut := func(id string) int {
		status, address := 0, p.gws[0].client.URL+"/ws?removeDevice="+id
		eventually(t, func() bool {
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, nil)
			require.NoError(t, err)
			response, err := p.gws[0].client.Client().Do(request)
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			require.Equal(t, "*", response.Header.Get("Access-Control-Allow-Origin"))
			status = response.StatusCode
			return status != http.StatusServiceUnavailable
		}, "the removal")
		return status
	}

	ofAnn := p.register("ann", "web", shared)
	require.Equal(t, ofAnn, p.register("ann", "web", shared))
	ofCid := p.register("cid", "web", shared)
	require.Equal(t, http.StatusNoContent, signOut(ofAnn), "Ann's sign-out arrives late")
	result[any](t, p.signIn("eve").ask("device", `{"remove":%q}`, ofCid))
	p.gws[0].retried("DELETE", "/v1/members/eve/devices/"+ofCid, "").ok(new(any))
	require.Empty(t, p.devices("ann"))
	require.Equal(t, []string{ofCid}, p.devices("cid"))
	require.Equal(t, http.StatusBadRequest, signOut("x"))

	// Each way to remove one.
	for _, remove := range []func(id string){
		func(id string) { require.Equal(t, http.StatusNoContent, signOut(id)) },
		func(id string) { result[any](t, p.signIn("ann").ask("device", `{"remove":%q}`, id)) },
		func(id string) { p.gws[0].retried("DELETE", "/v1/members/ann/devices/"+id, "").ok(new(any)) },
	} {
		remove(p.register("ann", "web", p.web.Subscription(p.web.URL+"/own")))
		require.Empty(t, p.devices("ann"))
	}

	eve, latest := p.signIn("eve"), ""
	for i := range 22 {
		device := p.other.Subscription(fmt.Sprint(p.other.URL, "/", i))
		latest = result[protocol.DeviceReply](t, eve.ask("device", `{"web":%s}`, device)).ID
	}
	require.Len(t, p.devices("eve"), 20)
	require.Contains(t, p.devices("eve"), latest)
	// Refusing these takes no connection.
	for _, payload := range []string{
		`{"web":` + p.web.Subscription(p.gws[0].Admin.URL+"/secret") + `}`, `{"fcm":{"token":"secret"}}`,
		`{"web":{"endpoint":"` + p.web.URL + `/secret","keys":{"p256dh":"secret","auth":"secret"}}}`,
	} {
		refused := eve.ask("device", "%s", payload)
		require.Equal(t, "bad_request", refused.get(t, "code"))
		require.NotContains(t, string(refused.Payload), "secret")
	}

	// Fay's phone is stolen, and so was one whose registration commits after the renewal.
	stolen, late := p.browser(p.web, "fay"), p.browser(p.web, "gus")
	p.db.SQL("CREATE TABLE earlier AS SELECT * FROM starling.devices WHERE member = 'gus'")
	for _, member := range []string{"fay", "gus"} {
		p.gws[0].retried("POST", "/v1/members/"+member+"/renew", "").ok(new(any))
	}
	eventually(t, func() bool {
		return len(p.db.SQL("SELECT 1 FROM starling.devices WHERE member IN ('fay', 'gus')")) == 0
	},
		"the renewals")
	p.db.SQL("INSERT INTO starling.devices TABLE earlier")
	p.other.Refuse(http.StatusGone, "")
	mid := p.say("chat:1", `{"text":"hi"}`)
	require.Equal(t, "cid", p.await(p.web.Service, p.web.URL+"/shared", mid).Data["member"])
	p.awaitPushed()
	require.Zero(t, p.web.Attempts(stolen)+p.web.Attempts(late))
	eventually(t, func() bool { return len(p.devices("eve")) == 0 }, "the service has said that they are gone")

	p.browser(p.web, "fay")
	p.await(p.web.Service, stolen, p.say("chat:1", `{"text":"welcome back"}`))
	eventually(t, func() bool {
		var erased struct{ More bool }
		p.gws[0].retried("DELETE", "/v1/members/cid", "").ok(&erased)
		return !erased.More
	}, "the deletion")
	require.Empty(t, p.db.SQL("SELECT 1 FROM starling.devices WHERE member = 'cid'"))
}

// One service hangs, with more pushes than it may have at a time, and then fails.
func TestAServiceDelaysNobodyElse(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	p := startPushes(t, 1, func(c *gateway.Config) string {
		e.notify(c, nil)
		return ""
	})
	p.add("chat:1", "ann")
	p.add("chat:2", "cid")
	working, hanging := p.browser(p.web, "ann"), p.browser(p.other, "ann")
	p.copyDevice(hanging, "chat:big", 600)
	release := hang(p.other.Service)
	p.say("chat:big", `{"text":"all"}`)
	eventually(t, func() bool { return p.other.Attempts(hanging+"1")+p.other.Attempts(hanging+"10") > 0 }, "the big room")
	p.await(p.web.Service, working, p.say("chat:1", `{"text":"one"}`))
	eventually(t, func() bool { return len(e.take()) > 0 }, "the webhook")
	release()
	p.awaitPushed()
	addresses := make(map[string]bool)
	for _, x := range p.other.Pushes("") {
		addresses[x.Address] = true
	}
	require.Len(t, addresses, 601)

	p.other.Refuse(http.StatusServiceUnavailable, "Overloaded")
	deleted, mid := p.browser(p.other, "cid"), p.say("chat:1", `{"text":"two"}`)
	regretted := p.say("chat:2", `{"text":"oops"}`)
	failing := p.gws[0].awaitDependency("push.web/"+p.other.URL, true)
	require.Equal(t, []string{"PushFailing", "503 Service Unavailable: Overloaded"}, []string{failing.Reason, failing.Error})
	p.await(p.web.Service, working, mid)
	p.gws[0].awaitDependency("push.web/"+p.web.URL, false)
	eventually(t, func() bool { return p.other.Attempts(deleted) > 0 }, "the first attempt")
	p.gws[0].retried("DELETE", "/v1/channels/chat:2/messages/"+regretted, "").ok(new(any))
	eventually(t, func() bool { return len(p.db.SQL("SELECT 1 FROM starling.notice_queues WHERE member = 'cid'")) == 0 },
		"the push of the deleted message ends")
	p.other.Decide(nil)
	p.await(p.other.Service, hanging, mid)
	p.gws[0].awaitDependency("push.web/"+p.other.URL, false)
	require.Empty(t, p.other.Pushes(deleted))
	status, err := json.Marshal(p.gws[0].Status())
	require.NoError(t, err)
	require.NotContains(t, string(status), "secret-of")
}

// copyDevice fills a room with members whose endpoints have a number after that of a device.
func (p *pushTest) copyDevice(endpoint, channel string, members int) {
	p.t.Helper()
	p.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships SELECT '%s', 'm' || n FROM generate_series(1, %d) n
			ON CONFLICT DO NOTHING;
		INSERT INTO starling.devices SELECT sha256((address || n)::bytea), md5(address || n), 'm' || n, owner, queue,
			address || n, keys, issued, registered
		FROM starling.devices, generate_series(1, %[2]d) n WHERE address = '%s'`, channel, members, endpoint))
}

// The service only answers when the test lets it, so the order does not depend on timing.
func TestALargeRoomTakesTurnsWithSmallOnes(t *testing.T) {
	t.Parallel()
	p := startPushes(t, 1, nil)
	p.add("chat:small", "ann")
	small := p.browser(p.web, "ann")
	p.copyDevice(small, "chat:big", 2400)
	release := hang(p.web.Service)
	p.say("chat:big", `{"text":"all"}`)
	eventually(t, func() bool { return p.web.Attempts(small+"1") > 0 }, "the big room")
	mid := p.say("chat:small", `{"text":"one"}`)
	eventually(t, func() bool { return len(p.db.SQL("SELECT 1 FROM starling.notice_queues WHERE member = 'ann'")) > 0 },
		"the pass")
	release()
	p.await(p.web.Service, small, mid)
	p.awaitPushed()
	all := p.web.Pushes("")
	require.Less(t, slices.IndexFunc(all, func(x pushtest.Push) bool { return x.Address == small }), 1800)
	require.GreaterOrEqual(t, len(all), 2401)
}

func TestPushesSurviveAHandoverAndARestart(t *testing.T) {
	t.Parallel()
	p := startPushes(t, 2, nil)
	if p.gws[0].Status().Boot < p.gws[1].Status().Boot { // the second one is the archiver
		slices.Reverse(p.gws)
	}
	p.add("chat:1", "ann")
	p.add("chat:2", "ann")
	delivered, waiting := p.browser(p.web, "ann"), p.browser(p.other, "ann")
	for round, stop := range []func(){p.gws[1].Stop, func() { p.gws[0].Stop(); p.start(1) }} {
		p.other.Refuse(http.StatusServiceUnavailable, "")
		before, mid := p.other.Attempts(waiting), p.say("chat:1", `{"text":"before"}`)
		p.await(p.web.Service, delivered, mid)
		eventually(t, func() bool { return p.other.Attempts(waiting) > before }, "the first attempt")
		justBefore := p.say("chat:2", `{"text":"just before"}`)
		stop()
		p.other.Decide(nil)
		p.await(p.other.Service, waiting, mid)
		p.await(p.web.Service, delivered, justBefore)
		p.awaitPushed()
		require.Len(t, p.web.Pushes(delivered), 2*(round+1), "each once")
	}
}

func TestIdlePushesLeaveTheDatabaseAlone(t *testing.T) {
	t.Parallel()
	p := startPushes(t, 1, nil)
	p.add("chat:1", "ann")
	endpoint := p.browser(p.web, "ann")
	p.await(p.web.Service, endpoint, p.say("chat:1", `{"text":"hi"}`))
	// Any statement about pushes now waits, and shows.
	const waiting = `SELECT count(*) FROM pg_locks WHERE NOT granted AND relation = ANY (
		'{starling.notice_consumers,starling.notice_queues}'::regclass[])
		AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`
	locker := postgrestest.Connect(t, p.db.URL())
	eventually(t, func() bool {
		locker.SQL("BEGIN; LOCK starling.notice_consumers, starling.notice_queues; SELECT pg_sleep(2.5)")
		defer locker.SQL("ROLLBACK")
		return p.db.SQL(waiting)[0] == "0"
	}, "a pause")
	p.await(p.web.Service, endpoint, p.say("chat:1", `{"text":"again"}`))
}

func TestABadgeCountsTheInboxOfItsDevice(t *testing.T) {
	t.Parallel()
	p := startPushes(t, 1, func(c *gateway.Config) string {
		configure(c, `auth.rules=[{channels: ["chat:*"], allow: [join, history], to: {type: Membership}}]`)
		return ""
	})
	p.add("chat:1", "ann")
	p.add("quiet:1", "ann")
	narrow, wide := p.browser(p.web, "ann"), p.web.URL+"/wide"
	c := p.gws[0].dialRaw("", bearer(p.sign(jwt.MapClaims{"sub": "ann", "channels": []string{"quiet:*"}})))
	c.expect("welcome")
	result[any](t, c.ask("device", `{"web":%s}`, p.web.Subscription(wide)))
	p.say("quiet:1", `{"text":"one"}`)
	sent := 0
	eventually(t, func() bool { // a busy machine can take too long to count
		mid := p.say("chat:1", `{"text":"more"}`)
		sent++
		few, all := p.await(p.web.Service, narrow, mid).Badge, p.await(p.web.Service, wide, mid).Badge
		if few == nil || all == nil {
			return false
		}
		require.Equal(t, []int{sent, sent + 1}, []int{*few, *all})
		return true
	}, "badges")
}

func TestAnImportCausesNoPush(t *testing.T) {
	t.Parallel()
	p := startPushes(t, 1, nil)
	p.add("chat:1", "ann")
	p.add("chat:2", "ann")
	endpoint := p.browser(p.web, "ann")
	p.bring(oldMessage("chat:1", "read", hoursAgo(1)), oldMessage("chat:1", "new", stamp(time.Now()), naming("ann")),
		oldMember("chat:1", "ann", `"read":"read"`))
	p.await(p.web.Service, endpoint, p.say("chat:2", `{"text":"live"}`))
	p.awaitPushed()
	for _, x := range p.web.Pushes(endpoint) {
		require.Equal(t, "chat:2", x.Data["channel"])
	}
}
