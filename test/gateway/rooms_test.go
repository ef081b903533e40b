package gateway_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A roomsTest has gateways whose channels "chat:*" and "quiet:*" are for members. Only the former
// share read positions.
type roomsTest struct {
	t  *testing.T
	db database
	// server is only set by [startRoomsWithServer].
	server *postgrestest.Server
	gws    []*server
	edit   func(*gateway.Config, *gateway.Options)
	sign   func(jwt.MapClaims) string
	// serve is [serveCluster], unless the test has a fake clock.
	serve func(*testing.T, int, func(*gateway.Config, *gateway.Options)) []*server
}

// A database runs SQL on a connection of the test's choice, because a fake clock needs its own.
type database struct {
	*postgrestest.Database
	SQL func(sql string) []string
}

func startRooms(t *testing.T, gateways int, edits ...func(*gateway.Config, *gateway.Options)) *roomsTest {
	t.Helper()
	return startRoomsOn(t, databases.Database(t), gateways, edits...)
}

// startRoomsWithServer is [startRooms] with a PostgreSQL server that the test may stop.
func startRoomsWithServer(t *testing.T, gateways int, edits ...func(*gateway.Config, *gateway.Options)) *roomsTest {
	t.Helper()
	server := postgrestest.Start(t)
	r := startRoomsOn(t, server.Database, gateways, edits...)
	r.server = server
	return r
}

func startRoomsOn(
	t *testing.T, db *postgrestest.Database, gateways int, edits ...func(*gateway.Config, *gateway.Options),
) *roomsTest {
	t.Helper()
	r := newRooms(t, database{db, db.SQL}, edits...)
	r.start(gateways)
	return r
}

func newRooms(t *testing.T, db database, edits ...func(*gateway.Config, *gateway.Options)) *roomsTest {
	t.Helper()
	r := &roomsTest{t: t, db: db, serve: serveCluster}
	keep := keepIn(t, r.db.URL())
	useTokens, sign := tokens(t)
	r.sign, r.edit = sign, func(c *gateway.Config, o *gateway.Options) {
		keep(c, o)
		useTokens(c)
		configure(c, `history.rules=[{channels: ["chat:*"], messages: 5, keep: 720h, shareReads: true},
			{channels: ["quiet:*", "secret:*"], keep: 720h}, {channels: ["brief:*"]}]`,
			`auth.rules=[{channels: ["chat:*", "quiet:*", "brief:*"], allow: [join, publish, presence, history],
				to: {type: Membership}}]`,
			"rateLimits.perConnection.joinsPerSecond=1000")
		for _, edit := range edits {
			edit(c, o)
		}
	}
	return r
}

// start starts a new cluster, and waits until it has the database.
func (r *roomsTest) start(gateways int) {
	r.t.Helper()
	r.gws = r.serve(r.t, gateways, r.edit)
	eventually(r.t, func() bool { return !r.gws[0].store("quiet:start", 0) }, "the archive")
}

// connect connects a member to a gateway.
func (r *roomsTest) connect(index int, member string) *peer {
	r.t.Helper()
	p := r.gws[index].dialRaw("", bearer(r.sign(jwt.MapClaims{"sub": member})))
	p.welcome = p.expect("welcome")
	return p
}

func (r *roomsTest) add(channel string, members ...string) {
	r.t.Helper()
	r.db.SQL(fmt.Sprintf("SELECT starling.add_member('%s', unnest('{%s}'::text[]))", channel, strings.Join(members, ",")))
}

func (r *roomsTest) remove(channel, member string) {
	r.t.Helper()
	r.db.SQL(fmt.Sprintf("SELECT starling.remove_member('%s', '%s')", channel, member))
}

// awaitChanges waits until the gateways have handled all changes of memberships.
func (r *roomsTest) awaitChanges() {
	r.t.Helper()
	eventually(r.t, func() bool { return r.db.SQL("SELECT count(*) FROM starling.membership_changes")[0] == "0" },
		"changes are deleted")
}

// post publishes a text through the first gateway, and returns its ID.
func (r *roomsTest) post(channel, from, text string) string {
	r.t.Helper()
	var got struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/"+channel+"/publish",
		fmt.Sprintf(`{"type":"chat","from":%q,"payload":%q}`, from, text)).ok(&got)
	return got.MID
}

// ask sends a request and returns its answer. On a busy machine, the database may not answer in
// time, so it repeats a request that is unavailable.
func (p *peer) ask(typ, payload string, args ...any) (f frame) {
	p.t.Helper()
	eventually(p.t, func() bool {
		p.say(`{"type":%q,"id":"ask","payload":%s}`, typ, fmt.Sprintf(payload, args...))
		for f = p.reply(); string(f.ID) != `"ask"`; {
			f = p.reply()
		}
		return f.Type != "error" || f.get(p.t, "code") != string(protocol.CodeUnavailable)
	}, typ)
	return f
}

// result decodes a reply.
func result[T any](t *testing.T, f frame) (payload T) {
	t.Helper()
	require.Equal(t, "reply", f.Type, "%s", f.Payload)
	require.NoError(t, json.Unmarshal(f.Payload, &payload))
	return payload
}

// awaitRemoval waits until the connection is told that it has lost a channel.
func (p *peer) awaitRemoval(channel string) {
	p.t.Helper()
	f := p.await("error")
	require.Equal(p.t, []any{"forbidden", "auth", channel}, []any{f.get(p.t, "code"), f.get(p.t, "request"), f.get(p.t, "channel")})
}

// A membership counts from its commit until its removal, on all gateways.
func TestMembershipsGrantAccess(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	ann, phone, ben := r.connect(0, "ann"), r.connect(1, "ann"), r.connect(1, "ben")
	requireForbidden := func(p *peer) {
		t.Helper()
		for _, request := range []string{"join", "history", "presence", "memberships"} {
			require.Equal(t, "forbidden", p.ask(request, `{"channel":"chat:1"}`).get(t, "code"), request)
		}
	}
	long := postgrestest.Connect(t, r.db.URL())
	long.SQL("BEGIN; SELECT starling.add_member('chat:1', 'ann')")
	requireForbidden(ann)
	long.SQL("ROLLBACK")
	requireForbidden(ann)

	r.add("chat:1", "ann", "ben")
	for _, p := range []*peer{ann, phone, ben} {
		result[any](t, p.ask("join", `{"channel":"chat:1"}`))
	}
	ann.publish("chat:1", "hi")
	ben.await("chat")

	long.SQL("BEGIN; SELECT starling.remove_member('chat:1', 'ann')")
	r.remove("chat:1", "ben")
	ben.awaitRemoval("chat:1")
	r.awaitChanges()
	require.Equal(t, 1, r.gws[0].Hub().ConnectionCount("chat:1"), "until the commit")
	long.SQL("COMMIT")
	for _, p := range []*peer{ann, phone} {
		p.awaitRemoval("chat:1")
		requireForbidden(p)
	}

	for i := range 50 { // removals during joins
		channel := fmt.Sprint("chat:race", i)
		r.add(channel, "ben")
		ben.say(`{"type":"join","id":1,"payload":{"channel":%q,"limit":5}}`, channel)
		r.remove(channel, "ben")
	}
	ben.ask("memberships", `{"channel":"chat:1"}`)
	eventually(t, func() bool { return len(r.gws[1].Hub().ChannelsOf(ben.id())) == 0 }, "ben has left all channels")
}

func TestANewMemberCanPublishAtOnce(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, set(`auth.rules=[{channels: ["chat:*"], allow: [join, presence]},
		{channels: ["chat:*"], allow: [publish], to: {type: Membership}}]`))
	ann := r.connect(1, "ann")
	for i := range 10 {
		channel := fmt.Sprint("chat:", i)
		publish := func() frame { return ann.ask("publish", `{"channel":%q,"type":"chat"}`, channel) }
		result[any](t, ann.ask("join", `{"channel":%q}`, channel))
		require.Contains(t, publish().get(t, "message"), `member "ann" has no membership there`)
		if i%2 == 0 {
			r.add(channel, "ann")
		} else {
			r.gws[0].retried("PUT", "/v1/channels/"+channel+"/memberships/ann", "").ok(new(any))
		}
		result[any](t, publish())
	}
}

func TestNoMessageAfterARemovalReachesTheMember(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	r.db.SQL("SELECT starling.add_member('chat:1', n::text) FROM generate_series(1, 3000) n")
	for i := range 8 {
		r.add("chat:1", "ann", "ben")
		ann, ben := r.connect(i%2, "ann"), r.connect(i%2, "ben")
		for _, p := range []*peer{ann, ben} {
			result[any](t, p.ask("join", `{"channel":"chat:1","presence":"none"}`))
		}
		if i < 4 {
			var answer struct{ Partial bool }
			eventually(t, func() bool {
				answer.Partial = false
				r.gws[0].retried("DELETE", "/v1/channels/chat:1/memberships/ben", "").ok(&answer)
				return !answer.Partial
			}, "a confirmed removal")
			r.post("chat:1", "ann", "secret")
		} else { // the first time, with thousands of others
			r.db.SQL(`BEGIN; SELECT starling.remove_member(channel, member) FROM starling.memberships WHERE member <> 'ann';
				SELECT starling.publish('chat:1', 'chat', '"secret"'); COMMIT`)
		}
		ann.await("chat")
		ben.say(`{"type":"ping"}`)
		for f := ben.next(); f.Type != "pong"; f = ben.next() {
			require.NotEqual(t, "chat", f.Type, "round %d", i)
		}
	}
}

// lateChanges passes changes of memberships to other gateways later than messages.
type lateChanges struct{ gateway.Cluster }

func (c lateChanges) Ask(ctx context.Context, kind string, body []byte, to ...hub.Boot) ([]ask.Reply, error) {
	if kind == "rooms.changes" {
		time.Sleep(800 * time.Millisecond)
	}
	return c.Cluster.Ask(ctx, kind, body, to...)
}

func delayChanges(_ *gateway.Config, o *gateway.Options) {
	connect := o.NewCluster
	o.NewCluster = func(host gateway.ClusterHost) (gateway.Cluster, error) {
		cluster, err := connect(host)
		return lateChanges{cluster}, err
	}
}

// Ben is on both gateways, because only the one that does not poll is late.
func TestMessagesWaitForTheRemovalsOfEarlierTransactions(t *testing.T) {
	t.Parallel()
	for name, elsewhere := range map[string]string{
		"in one mesh": "",
		"after an overlapping instance has taken the change": `DELETE FROM starling.membership_changes;
			INSERT INTO starling.membership_progress (changes) VALUES (7) ON CONFLICT (one) DO UPDATE SET changes = 7;`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := startRooms(t, 2, delayChanges)
			// The late news of an addition would make the gateway find the removal.
			r.db.SQL("INSERT INTO starling.memberships VALUES ('chat:1', 'ann'), ('chat:1', 'ben')")
			anns := []*peer{r.connect(0, "ann"), r.connect(1, "ann")}
			bens := []*peer{r.connect(0, "ben"), r.connect(1, "ben")}
			for _, p := range append(anns, bens...) {
				result[any](t, p.ask("join", `{"channel":"chat:1","presence":"none"}`))
			}
			r.db.SQL(`BEGIN; SELECT starling.remove_member('chat:1', 'ben');` + elsewhere + `COMMIT;
				BEGIN; SELECT starling.publish('chat:1', 'chat', '"secret"'); COMMIT`)
			for i, ben := range bens {
				anns[i].await("chat")
				ben.say(`{"type":"ping"}`)
				for f := ben.next(); f.Type != "pong"; f = ben.next() {
					require.NotEqual(t, "chat", f.Type)
				}
			}
		})
	}
}

// Each thousand of these removals takes half a second to apply.
func TestABulkRemovalNeitherLeaksNorHoldsUpMessages(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, delayChanges)
	r.db.SQL(`INSERT INTO starling.memberships SELECT 'chat:big', n::text FROM generate_series(1, 30000) n;
		INSERT INTO starling.memberships VALUES ('chat:big', 'ann')`)
	var members []*peer
	for i, member := range []string{"ann", "ann", "1", "2", "3", "4"} {
		members = append(members, r.connect(i%2, member))
		result[any](t, members[i].ask("join", `{"channel":"chat:big","presence":"none"}`))
	}
	r.db.SQL(`BEGIN; SELECT count(starling.remove_member(channel, member)) FROM starling.memberships WHERE member <> 'ann';
		SELECT starling.publish('chat:other', 'chat', '"closed"'); COMMIT;
		BEGIN; SELECT starling.publish('chat:big', 'chat', '"secret"'); COMMIT`)
	members[0].await("chat")
	members[1].await("chat")
	require.Equal(t, []string{"t"}, r.db.SQL("SELECT count(*) > 1000 FROM starling.membership_changes"))
	for _, removed := range members[2:] {
		removed.say(`{"type":"ping"}`)
		for f := removed.next(); f.Type != "pong"; f = removed.next() {
			require.NotEqual(t, "chat", f.Type)
		}
	}
}

// busyAtFirst makes the other gateways busy when they first hear of a change.
type busyAtFirst struct{ gateway.Cluster }

func (c busyAtFirst) Ask(ctx context.Context, kind string, body []byte, to ...hub.Boot) ([]ask.Reply, error) {
	if kind != "rooms.recheck" || len(to) > 0 {
		return c.Cluster.Ask(ctx, kind, body, to...)
	}
	replies, err := c.Cluster.Ask(ctx, "unknown", nil)
	for i := range replies {
		replies[i].Err = ask.ErrBusy
	}
	return replies, err
}

func TestABusyGatewayIsAskedAgain(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, func(_ *gateway.Config, o *gateway.Options) {
		connect := o.NewCluster
		o.NewCluster = func(host gateway.ClusterHost) (gateway.Cluster, error) {
			cluster, err := connect(host)
			return busyAtFirst{cluster}, err
		}
	})
	eventually(t, func() bool {
		answer := r.gws[0].retried("DELETE", "/v1/channels/chat:1/memberships/ann", "")
		return !strings.Contains(string(answer.Body), "partial")
	}, "a confirmed removal")
}

func TestABurstOfChangesWaitsWhileTheDatabaseAnswers(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.db.SQL(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.2); RETURN NEW; END';
		CREATE TRIGGER slow BEFORE INSERT ON starling.memberships FOR EACH ROW EXECUTE FUNCTION slow()`)
	var all sync.WaitGroup
	for i := range 40 {
		all.Go(func() { r.gws[0].api("PUT", fmt.Sprint("/v1/channels/chat:1/memberships/", i), "") })
	}
	all.Wait()
	require.Equal(t, []string{"40"}, r.db.SQL("SELECT count(*) FROM starling.memberships"))
}

func TestAChangeIsPartialUnlessAllGatewaysConfirmIt(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, func(_ *gateway.Config, o *gateway.Options) {
		connect := o.NewCluster
		o.NewCluster = func(host gateway.ClusterHost) (gateway.Cluster, error) {
			host.Answers = nil // so that it confirms nothing
			return connect(host)
		}
	})
	const path = "/v1/channels/chat:1/memberships/ann"
	require.JSONEq(t, `{"added":true,"partial":true}`, string(r.gws[0].retried("PUT", path, "").Body))
	require.JSONEq(t, `{"added":false,"partial":true}`, string(r.gws[0].retried("PUT", path, "").Body))
	require.JSONEq(t, `{"removed":true,"partial":true}`, string(r.gws[0].retried("DELETE", path, "").Body))
}

// isChangePartial adds or removes some membership.
func (s *server) isChangePartial(method string) bool {
	s.t.Helper()
	return strings.Contains(string(s.retried(method, "/v1/channels/quiet:1/memberships/zoe", "").Body), "partial")
}

func TestARemovalWaitsForTheOtherInstanceOfAnOverlap(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("quiet:1", "zoe")
	old, zoe := r.gws[0], r.connect(0, "zoe")
	result[any](t, zoe.ask("join", `{"channel":"quiet:1"}`))
	r.start(1)
	for _, s := range []*server{r.gws[0], old} {
		eventually(t, func() bool { return s.isChangePartial("PUT") }, "the other instance")
	}
	begin := time.Now()
	eventually(t, func() bool { return !r.gws[0].isChangePartial("DELETE") }, "a confirmation during the overlap")
	require.True(t, time.Since(begin) > 5*time.Second || !r.gws[0].isChangePartial("PUT"), "it waits for a check")
	zoe.awaitRemoval("quiet:1")
	old.Stop()
	eventually(t, func() bool { return !r.gws[0].isChangePartial("PUT") }, "the end of the overlap")
}

func TestBackendsMarkRoomsAsRead(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	mark := func(body string) string { return string(r.gws[1].retried("POST", "/v1/members/ann/read", body).Body) }
	require.JSONEq(t, `{}`, mark(`{"channel":"chat:1"}`))
	r.add("chat:1", "ann")
	first := r.post("chat:1", "ben", "one")
	r.post("chat:1", "ben", "two")
	last := r.post("chat:1", "ben", "three")
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", fmt.Sprintf(`{"type":"like","about":%q}`, last)).ok(new(any))
	ann := r.connect(0, "ann")
	awaitUnread := func(n int) {
		eventually(t, func() bool { return ann.inbox(`{}`).Channels[0].Unread == n }, fmt.Sprint(n, " unread"))
	}

	require.Contains(t, mark(fmt.Sprintf(`{"channel":"chat:1","mid":%q}`, first)), first)
	awaitUnread(2)
	require.Contains(t, mark(`{"channel":"chat:1"}`), last)
	awaitUnread(0)
	require.Contains(t, mark(fmt.Sprintf(`{"channel":"chat:1","mid":%q}`, first)), last, "positions only move forward")
	require.Contains(t, mark(`{"channel":"chat:1","mid":"unknown"}`), "not_found")
	require.Contains(t, mark(`{"channel":"live"}`), "no history")

	r.post("chat:1", "ben", "four")
	eventually(t, func() bool { return r.gws[0].MarkRead(t.Context(), "ann", "chat:1", "") == nil }, "the function")
	awaitUnread(0)
}

func TestMarkingAsReadIncludesWhatWasJustPublishedInSQL(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	for i := range 8 {
		mid := r.db.SQL(`SELECT starling.publish('chat:1', 'chat', '"by e-mail"')`)[0]
		body := `{"channel":"chat:1"}`
		if i >= 4 {
			body = fmt.Sprintf(`{"channel":"chat:1","mid":%q}`, mid)
		}
		var answer struct {
			Read    string
			Partial bool
		}
		r.gws[i%2].retried("POST", "/v1/members/ann/read", body).ok(&answer)
		require.True(t, answer.Read == mid || answer.Partial, "round %d: %+v", i, answer)
	}
}

func TestBackendsChangeWhatWasJustPublishedInSQL(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	for _, channel := range []string{"chat:1", "brief:1"} {
		path := "/v1/channels/" + channel + "/messages/"
		publish := func() string { return r.db.SQL(`SELECT starling.publish('` + channel + `', 'chat', 1)`)[0] }
		for _, s := range r.gws {
			s.retried("DELETE", path+publish(), "").ok(new(any))
			s.retried("PUT", path+publish(), `{"payload":2}`).ok(new(any))
		}
		require.Equal(t, "2 2", r.gws[1].history(channel, "").payloads(t))
		unknown := r.db.SQL("SELECT gen_random_uuid()")[0]
		require.Contains(t, string(r.gws[0].retried("DELETE", path+unknown, "").Body), "not_found")
	}
}

func TestPagesAtWhatWasJustPublishedInSQL(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	for _, channel := range []string{"chat:1", "brief:1"} {
		publish := func(n int) string {
			return r.db.SQL(fmt.Sprintf(`SELECT starling.publish('%s', 'chat', %d)`, channel, n))[0]
		}
		for _, s := range r.gws {
			publish(1)
			require.Equal(t, "1", s.history(channel, "limit=1&cursor="+publish(2)).payloads(t))
			require.Equal(t, "3", s.history(channel, "limit=1&around="+publish(3)).payloads(t))
			require.Empty(t, s.history(channel, "afterMid="+publish(4)).Messages)
		}
		expired := r.db.SQL("SELECT gen_random_uuid()")[0]
		require.Empty(t, r.gws[0].history(channel, "cursor="+expired).Messages)
	}
}

func TestUnknownMessagesAreUnavailableWhileTheOutboxCannotBeRead(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	mid := r.db.SQL("SELECT gen_random_uuid()")[0]
	postgrestest.Connect(t, r.db.URL()).SQL("BEGIN; LOCK TABLE starling.outbox")
	for method, path := range map[string]string{"DELETE": "messages/", "GET": "history?cursor="} {
		require.Contains(t, string(r.gws[0].api(method, "/v1/channels/chat:1/"+path+mid, "").Body), "unavailable")
	}
}

// id returns the connection's ID.
func (p *peer) id() string { return p.welcome.get(p.t, "connId").(string) }

// Removals apply even if a gateway on the other side of a partition has handled them. While the
// database is away, members stay.
func TestMembershipsDuringFaults(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 2)
	r.add("chat:1", "ann", "ben")
	anns, ben := []*peer{r.connect(0, "ann"), r.connect(1, "ann")}, r.connect(1, "ben")
	for _, p := range append(anns, ben) {
		result[any](t, p.ask("join", `{"channel":"chat:1"}`))
	}
	reloads := func() string {
		_, page := r.gws[1].get("/metrics")
		return regexp.MustCompile(`\nstarling_membership_reloads_total (\d+)`).FindStringSubmatch(page)[1]
	}
	// Both gateways may handle the first changes, before they agree who polls. Then they reload.
	eventually(t, func() bool {
		before := reloads()
		r.add("chat:3", "ben")
		r.awaitChanges()
		r.remove("chat:3", "ben")
		r.awaitChanges()
		return reloads() == before
	}, "ordinary changes cause no reload")
	r.db.SQL(`BEGIN; SELECT starling.remove_member('chat:1', 'ann'); DELETE FROM starling.membership_changes;
		UPDATE starling.membership_progress SET changes = 42; COMMIT`)
	for _, p := range anns {
		p.awaitRemoval("chat:1")
	}
	ben.ask("history", `{"channel":"chat:2"}`) // after his own recheck

	r.server.Kill()
	for _, request := range []string{"join", "memberships", "inbox"} {
		anns[0].say(`{"type":%q,"id":1,"payload":{"channel":"chat:1"}}`, request)
		require.Equal(t, "unavailable", anns[0].reply().get(t, "code"), request)
	}
	r.gws[0].api("PUT", "/v1/channels/chat:1/memberships/ann", "").problem(http.StatusServiceUnavailable, "unavailable")
	eventually(t, func() bool {
		_, page := r.gws[1].get("/metrics")
		return strings.Contains(page, `starling_rooms_errors_total{operation="poll"}`)
	}, "a check without the database")
	r.post("chat:1", "ann", "still there")
	ben.await("chat")
	r.server.Start()
	r.remove("chat:1", "ben")
	ben.awaitRemoval("chat:1")
}

func TestAGatewayWithoutTheDatabaseLearnsOfMissedRemovalsFromItsPeers(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 1)
	r.add("chat:1", "ann")
	r.awaitChanges()
	r.gws[0].Stop()
	shared, users := r.edit, 0
	r.edit = func(c *gateway.Config, o *gateway.Options) {
		shared(c, o)
		user := fmt.Sprint("gateway", users)
		users++
		r.db.SQL("CREATE ROLE " + user + " SUPERUSER LOGIN PASSWORD 'chat'")
		url := "postgres://" + user + ":chat@" + r.db.Address + "/postgres"
		configure(c, "storage.postgres.urlSecretRef="+secretWith(t, c, url))
	}
	r.start(2)
	ann := r.connect(1, "ann")
	result[any](t, ann.ask("join", `{"channel":"chat:1","presence":"none"}`))

	r.db.SQL("ALTER ROLE gateway1 NOLOGIN")
	eventually(t, func() bool {
		r.db.SQL(disconnectGateways + " AND usename = 'gateway1'")
		return r.gws[1].api("GET", "/v1/channels/chat:1/memberships", "").Status == http.StatusServiceUnavailable
	}, "the gateway has lost the database")
	r.db.SQL(`BEGIN; SELECT starling.remove_member('chat:1', 'ann'); DELETE FROM starling.membership_changes;
		UPDATE starling.membership_progress SET changes = 42; COMMIT`)
	ann.expectClose(protocol.CloseAtCapacity)
}

func TestMembershipsOverHTTP(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	s, path := r.gws[0], "/v1/channels/quiet:1/memberships"
	for _, step := range [][3]string{
		{"PUT", "/ben", `{"added":true}`},
		{"PUT", "/ben", `{"added":false}`},
		{"PUT", "/ann", `{"added":true}`},
		{"PUT", "/a%2Fb'", `{"added":true}`},
		{"GET", "", `{"memberships":[{"member":"a/b'","role":"member"},{"member":"ann","role":"member"},{"member":"ben","role":"member"}]}`},
		{"DELETE", "/a%2Fb'", `{"removed":true}`},
		{"DELETE", "/a%2Fb'", `{"removed":false}`},
		{"GET", "?limit=1", `{"memberships":[{"member":"ann","role":"member"}],"next":"YW5u"}`},
		{"GET", "?limit=1&cursor=YW5u", `{"memberships":[{"member":"ben","role":"member"}]}`},
	} {
		require.JSONEq(t, step[2], string(s.retried(step[0], path+step[1], "").Body), step)
	}
	require.JSONEq(t, `{"memberships":[]}`, string(s.retried("GET", "/v1/channels/other/memberships", "").Body))

	mid := r.post("quiet:1", "ann", "hi")
	result[any](t, r.connect(0, "ben").ask("read", `{"channel":"quiet:1","mid":%q}`, mid))
	var page protocol.MembershipsReply
	s.retried("GET", path, "").ok(&page)
	require.Equal(t, mid, page.Memberships[1].Read, "backends always get positions")

	s.retried("DELETE", "/v1/members/ann/messages", "").ok(new(any))
	s.retried("GET", path, "").ok(&page)
	require.Len(t, page.Memberships, 2, "an erasure keeps memberships")

	r.db.SQL("INSERT INTO starling.memberships SELECT 'chat:' || n, 'ben' FROM generate_series(2, 5000) n")
	full := s.retried("PUT", "/v1/channels/chat:1/memberships/ben", "").problem(http.StatusBadRequest, "bad_request")
	require.Equal(t, `member "ben" has reached the limit of 5000 memberships: remove one first`, full.Detail)
	require.JSONEq(t, `{"added":false}`, string(s.retried("PUT", path+"/ben", "").Body))
	r.awaitChanges()
}

func TestRoomsNeedADatabase(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, nil)[0]
	for _, request := range [][2]string{{"GET", ""}, {"PUT", "/ann"}, {"DELETE", "/ann"}} {
		p := s.api(request[0], "/v1/channels/c/memberships"+request[1], "").problem(http.StatusBadRequest, "bad_request")
		require.Contains(t, p.Detail, "storage.postgres")
	}
	ann := s.member("ann")
	for _, request := range []string{"inbox", "memberships"} {
		require.Contains(t, ann.ask(request, `{"channel":"c"}`).get(t, "message"), "storage.postgres")
	}
}

// Members see how far the others have read, but only where the rule shares that.
func TestSeenBy(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	ann, ben, benElsewhere, cid := r.connect(0, "ann"), r.connect(1, "ben"), r.connect(0, "ben"), r.connect(0, "cid")
	mids := map[string]string{}
	for _, channel := range []string{"quiet:1", "chat:1"} {
		r.add(channel, "ann", "ben", "cid")
		ann.ask("join", `{"channel":%q}`, channel)
		benElsewhere.ask("join", `{"channel":%q}`, channel)
		cid.ask("join", `{"channel":%q,"presence":"count"}`, channel)
		mids[channel] = r.post(channel, "ann", "hi")
	}
	for _, channel := range []string{"quiet:1", "chat:1"} {
		result[any](t, ben.ask("read", `{"channel":%q,"mid":%q}`, channel, mids[channel]))
	}
	var sent frame
	require.NoError(t, json.Unmarshal(r.gws[0].history("chat:1", "").Messages[0], &sent))
	seen := ann.await(protocol.TypeSeen)
	require.JSONEq(t, fmt.Sprintf(`{"channel":"chat:1","member":"ben","read":%q,"at":%d}`, sent.MID, sent.TS),
		string(seen.Payload))
	require.Empty(t, seen.Channel, "clients would take it for a message")

	for _, p := range []*peer{benElsewhere, cid} {
		p.say(`{"type":"ping"}`)
		for f := p.next(); f.Type != "pong"; f = p.next() {
			require.NotEqual(t, protocol.TypeSeen, f.Type)
		}
	}
	require.JSONEq(t, `{"memberships":[{"member":"ann","role":"member"},{"member":"ben","role":"member"},{"member":"cid","role":"member"}]}`,
		string(ann.ask("memberships", `{"channel":"quiet:1"}`).Payload))
	page := result[protocol.MembershipsReply](t, ann.ask("memberships", `{"channel":"chat:1","limit":2}`))
	require.Equal(t, []protocol.Membership{{Member: "ann", Role: "member"}, {Member: "ben", Role: "member", Read: sent.MID, At: sent.TS}}, page.Memberships)
	require.JSONEq(t, `{"memberships":[{"member":"cid","role":"member"}]}`,
		string(ann.ask("memberships", `{"channel":"chat:1","cursor":%q}`, page.Next).Payload))
	require.Equal(t, "forbidden", ann.ask("memberships", `{"channel":"secret:1"}`).get(t, "code"))

	c, err := client.Connect(t.Context(), r.gws[0].client.URL, client.Options{Token: r.sign(jwt.MapClaims{"sub": "ann"})})
	require.NoError(t, err)
	defer func() { _ = c.Close() }()
	events := make(chan client.Seen, 1)
	room, err := c.Join(t.Context(), "chat:1", client.JoinOptions{OnEvent: func(e client.Event) {
		if seen, ok := e.(client.Seen); ok {
			events <- seen
		}
	}})
	require.NoError(t, err)
	cid.ask("read", `{"channel":"chat:1","mid":%q}`, sent.MID)
	want := client.Membership{Member: "cid", Read: sent.MID, Time: time.UnixMilli(sent.TS)}
	require.Equal(t, client.Seen{Channel: "chat:1", Membership: want}, <-events)
	want.Role = "member"
	eventually(t, func() bool {
		list, _, err := room.Memberships(t.Context(), page.Next, 0)
		return err == nil && slices.Equal(list, []client.Membership{want})
	}, "the Go client's list")
}

func TestReadsAreOnlySharedAmongAHundredPresentMembers(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set(`auth.rules=[{channels: ["chat:*"], allow: [join, presence, history]}]`))
	ann, ben := r.connect(0, "ann"), r.connect(0, "ben")
	ann.ask("join", `{"channel":"chat:1"}`)
	var last *peer
	for i := range 100 {
		last = r.connect(0, fmt.Sprint("guest", i))
		result[any](t, last.ask("join", `{"channel":"chat:1","presence":"count"}`))
	}
	result[any](t, ben.ask("read", `{"channel":"chat:1","mid":%q}`, r.post("chat:1", "ann", "one")))
	last.ask("leave", `{"channel":"chat:1"}`)
	eventually(t, func() bool { return r.gws[0].Hub().MemberCount("chat:1") == 100 }, "the leave")
	mid := r.post("chat:1", "ann", "two")
	result[any](t, ben.ask("read", `{"channel":"chat:1","mid":%q}`, mid))
	require.Equal(t, mid, ann.await(protocol.TypeSeen).get(t, "read"))
}

// Event streams need a membership, too. If a gateway hears of a removal but cannot read the table,
// it closes the member's connections.
func TestRemovalsReachStreamsAndNeedNoTable(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann", "ben")
	r.awaitChanges()
	token := bearer(r.sign(jwt.MapClaims{"sub": "ann"}))
	r.gws[0].events("channel=chat:2", token).problem(http.StatusForbidden, protocol.CodeForbidden)
	stream := r.gws[0].follow("channel=chat:1&presence=none", token)
	stream.expect(protocol.StreamJoined)
	r.remove("chat:1", "ann")
	require.Equal(t, "forbidden", stream.expect("error").get(t, "code"))

	ben := r.connect(0, "ben")
	result[any](t, ben.ask("join", `{"channel":"chat:1","presence":"none"}`))
	// The gateway learns of the change, but can't look the member up.
	r.db.SQL(`BEGIN; SELECT starling.remove_member('chat:1', 'ben'); DELETE FROM starling.membership_log;
		ALTER TABLE starling.memberships RENAME TO gone;
		CREATE FUNCTION fail() RETURNS SETOF starling.gone LANGUAGE plpgsql AS 'BEGIN RAISE io_error; END';
		CREATE VIEW starling.memberships AS SELECT * FROM fail(); COMMIT`)
	ben.expectClose(protocol.CloseAtCapacity)
}

func TestNoRequestWaitsForTheCommitOfAReadIfAnswersAreUnordered(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann")
	ann := r.gws[0].dialRaw("answers=unordered", bearer(r.sign(jwt.MapClaims{"sub": "ann"})))
	ann.expect("welcome")
	result[any](t, ann.ask("join", `{"channel":"chat:1","presence":"none"}`))
	r.db.SQL(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.5); RETURN NEW; END';
		CREATE TRIGGER slow BEFORE INSERT ON starling.reads FOR EACH ROW EXECUTE FUNCTION slow()`)
	eventually(t, func() bool { // on a busy machine, a message can be too old to share a commit
		ann.say(`{"type":"read","id":1,"payload":{"channel":"chat:1","mid":%q}}`, r.post("chat:1", "ben", "hi"))
		ann.say(`{"type":"history","id":2,"payload":{"channel":"chat:1"}}`)
		return string(ann.reply().ID)+string(ann.reply().ID) == "21"
	}, "the page before the reply to the read")
}

func TestAPublishIsAnsweredBeforeEarlierReads(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("brief:1", "ann")
	r.add("chat:1", "ann")
	mid := r.post("chat:1", "ben", "hi")
	ann := r.connect(0, "ann")
	for _, channel := range []string{"brief:1", "chat:1"} {
		result[any](t, ann.ask("join", `{"channel":%q,"presence":"none"}`, channel))
	}
	r.db.SQL(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RETURN NEW; END';
		CREATE TRIGGER slow BEFORE INSERT ON starling.reads FOR EACH ROW EXECUTE FUNCTION slow()`)
	ann.say(`{"type":"read","id":1,"payload":{"channel":"chat:1","mid":%q}}`, mid)
	for _, between := range []string{
		`"ping"`, `"typing","payload":{"channel":"brief:1","typing":true}`, `"presence","payload":{"channel":"brief:1"}`,
		`"join","payload":{"channel":"brief:2"}`, `"leave","payload":{"channel":"chat:1"}`, `"unknown"`,
		`"publish","payload":{"channel":"brief:1","type":"cursor","store":false}`,
	} {
		ann.say(`{"id":2,"type":%s}`, between)
	}
	const publish = `{"type":"publish","id":%d,"payload":{"channel":"brief:1","type":%q}}`
	ann.say(publish, 3, "chat")
	require.Equal(t, "3", string(ann.reply().ID))

	// It does not pass the refusal of an earlier publish in its channel.
	ann.say(publish, 4, "join")
	ann.say(publish, 5, "chat")
	for id := ""; id != "4"; {
		id = string(ann.reply().ID)
		require.NotEqual(t, "5", id)
	}
}
