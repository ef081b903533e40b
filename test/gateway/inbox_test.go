package gateway_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

type inboxPage struct {
	Channels []struct {
		Channel, Read string
		Unread        int
		TS            int64
		Last          *frame
		Data          json.RawMessage
		Muted, Hidden bool
	}
	Unread int
	Next   string
}

// lines returns each entry's channel, count and preview.
func (p inboxPage) lines() (list []string) {
	for _, e := range p.Channels {
		line := fmt.Sprint(e.Channel, " ", e.Unread)
		if e.Last != nil {
			line += fmt.Sprintf(" %s %.8s", e.Last.From, e.Last.Payload)
		}
		list = append(list, line)
	}
	return list
}

func (p *peer) inbox(payload string, args ...any) inboxPage {
	p.t.Helper()
	return result[inboxPage](p.t, p.ask("inbox", payload, args...))
}

// awaitEntry waits until an event names a channel, and returns its entry, if there is one.
func (p *peer) awaitEntry(channel string) []string {
	p.t.Helper()
	require.JSONEq(p.t, fmt.Sprintf(`{"channels":[%q]}`, channel), string(p.await(protocol.TypeInbox).Payload))
	return p.inbox(`{"channels":[%q]}`, channel).lines()
}

func TestInboxLists(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set("capacity.sendQueueBytes=65536", "capacity.messageBytes=32768"))
	r.db.SQL(`INSERT INTO starling.memberships SELECT unnest('{chat:1,chat:2,chat:3,chat:4,chat:5,secret:1,brief:1}'::text[]),
		'ann', now() - interval '1 hour'`)
	r.db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev, about)
		SELECT 'old' || n, 'chat:3', now() - interval '2 hours', 0, n, 'chat', 'ben', to_json(n), 0,
			CASE WHEN n > 150 THEN 'old1' END
		FROM generate_series(1, 650) n`)
	first := r.post("chat:2", "ben", "one")
	for _, text := range []string{"two", "three", "four", "five", "six", "seven"} {
		r.post("chat:2", "ben", text)
	}
	r.gws[0].retried("DELETE", "/v1/channels/chat:2/messages/"+r.post("chat:2", "ben", "gone"), "").ok(new(any))
	r.post("chat:1", "ann", "mine")
	r.post("chat:9", "ben", "not hers")
	ann := r.connect(0, "ann")
	ann.ask("read", `{"channel":"chat:2","mid":%q}`, first)

	want := []string{`chat:1 0 ann "mine"`, `chat:2 6 ben "seven"`, "chat:3 100 ben 150", "chat:4 0", "chat:5 0"}
	all := ann.inbox(`{}`)
	require.Equal(t, want, all.lines())
	require.Equal(t, first, all.Channels[1].Read)
	require.Equal(t, all.Channels[0].Last.TS, all.Channels[0].TS)
	require.Equal(t, all.Channels[3].TS, all.Channels[2].TS, "the membership is later than the message")
	var paged []string
	for page := ann.inbox(`{"limit":1}`); ; page = ann.inbox(`{"limit":1,"cursor":%q}`, page.Next) {
		if paged = append(paged, page.lines()...); page.Next == "" {
			break
		}
	}
	require.Equal(t, want, paged)
	require.Equal(t, want[1:2], ann.inbox(`{"channels":["chat:2","chat:2","chat:9","secret:1","brief:1"]}`).lines())
	require.Empty(t, r.connect(0, "ben").inbox(`{}`).Channels)
	require.Zero(t, r.gws[0].Hub().Stats().LocalEntries, "the inbox joins nothing")

	r.gws[0].retried("DELETE", "/v1/members/ann/messages", "").ok(new(any))
	require.Equal(t, []string{"chat:1 0"}, ann.inbox(`{"channels":["chat:1"]}`).lines(), "erased text is gone")

	ann = r.connect(0, "ann") // without the erasure's event
	r.post("chat:4", "ben", strings.Repeat("a", 20_000))
	r.post("chat:5", "ben", strings.Repeat("b", 20_000))
	large := ann.inbox(`{}`)
	require.Len(t, large.Channels, 1, "pages end at their size limit")
	require.Len(t, ann.inbox(`{"cursor":%q}`, large.Next).Channels, 4)
	named := ann.inbox(`{"channels":["chat:4","chat:5"]}`)
	require.Len(t, named.Channels, 2, "a missing entry would mean a removal")
	require.Nil(t, named.Channels[1].Last)
	require.Contains(t, string(ann.await(protocol.TypeInbox).Payload), named.Channels[1].Channel)
}

// Later pages rely on the order of the first one, but not for entries that have changed since.
func TestPagesOfALargeInbox(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.db.SQL(`INSERT INTO starling.memberships SELECT kind || n, 'ann', now() - interval '1 day' - n / 2 * interval '1 s'
		FROM generate_series(100, 349) n, unnest('{chat:,secret:}'::text[]) kind`)
	mid := r.post("chat:300", "ben", "brief")
	ann := r.connect(0, "ann")
	var got []string
	for page := ann.inbox(`{"limit":30}`); ; page = ann.inbox(`{"limit":30,"cursor":%q}`, page.Next) {
		for _, e := range page.Channels {
			got = append(got, e.Channel)
		}
		if len(got) == 30 {
			r.gws[0].retried("DELETE", "/v1/channels/chat:300/messages/"+mid, "").ok(new(any))
			ann.await(protocol.TypeInbox)
			r.remove("chat:130", "ann")
		}
		if page.Next == "" {
			break
		}
	}
	want := []string{"chat:300"}
	for n := 100; n < 350; n++ {
		want = append(want, fmt.Sprint("chat:", n))
	}
	require.Equal(t, slices.DeleteFunc(want, func(channel string) bool { return channel == "chat:130" }), got)
}

func TestACrowdGetsItsInboxes(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	crowd := make([]*peer, 600)
	r.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships
		SELECT 'chat:' || m + n, m FROM generate_series(0, %d) m, generate_series(1, 3) n`, len(crowd)))
	for i := range crowd {
		crowd[i] = r.connect(0, fmt.Sprint(i))
	}
	for _, p := range crowd {
		p.say(`{"type":"inbox","id":1,"payload":{}}`)
	}
	for _, p := range crowd {
		require.Len(t, result[inboxPage](t, p.reply()).Channels, 3)
	}
}

func TestOnlyMembersWithCostlyInboxesWaitForTheirTurn(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann")
	r.db.SQL("INSERT INTO starling.memberships SELECT 'chat:' || n, 'eve' FROM generate_series(1, 5000) n")
	somebodyWaited := func() bool {
		_, page := r.gws[0].get("/metrics")
		return !strings.Contains(page, "reads_delayed_seconds_total 0\n")
	}
	ann, nobody := r.connect(0, "ann"), r.connect(0, "nobody")
	for range 20 {
		require.Len(t, ann.inbox(`{}`).Channels, 1)
		require.Empty(t, nobody.inbox(`{}`).Channels)
	}
	require.False(t, somebodyWaited())

	for range 4 {
		r.connect(0, "eve").inbox(`{}`)
	}
	for range 200 {
		r.connect(0, "eve").say(`{"type":"inbox","id":1,"payload":{}}`)
	}
	eventually(t, somebodyWaited, "Eve waits")
	require.Len(t, result[inboxPage](t, ann.request("inbox", "").reply()).Channels, 1, "Ann needs no second try")
}

func TestReactionsChangeNoEntryOrCount(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set(`history.rules=[{channels: ["chat:*", "quiet:*"], messages: 2000, keep: 720h},
		{channels: ["brief:*"], messages: 2000}]`, "rateLimits.perAPIKey.requestsPerSecond=10000"))
	ann := r.connect(0, "ann")
	for _, channel := range []string{"chat:1", "brief:1"} {
		r.add(channel, "ann")
		like := fmt.Sprintf(`{"channel":%q,"type":"like","about":%q}`, channel, r.post(channel, "ben", "news"))
		for range 11 {
			r.gws[0].retried("POST", "/v1/publish", `{"messages":[`+strings.Repeat(like+",", 99)+like+`]}`).ok(new(any))
		}
		unread := result[protocol.UnreadReply](t, ann.ask("unread", `{"channels":[%q]}`, channel))
		require.Equal(t, 1, unread.Unread[channel], channel)
	}
	require.Equal(t, []string{`chat:1 1 ben "news"`}, ann.inbox(`{}`).lines())
}

func TestCountsListTheMostFrequentTypes(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann")
	r.db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev, about)
		SELECT n, 'chat:1', now() - interval '1 hour', 1, n, CASE WHEN n < 3 THEN 'like' ELSE n || repeat('"', 196) END,
			'1', 0, CASE WHEN n > 0 THEN '0' END
		FROM generate_series(0, 1000) n`)
	reply := r.connect(0, "ann").ask("history", `{"channel":"chat:1","related":0}`)
	counts := result[struct {
		Messages []struct{ Counts map[string]int }
	}](t, reply).Messages[0].Counts
	require.Equal(t, []int{100, 2}, []int{len(counts), counts["like"]})
	require.Less(t, len(reply.Payload), 64<<10)
}

func TestAnInboxHearsOfExpiredMessages(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	r.db.SQL(`INSERT INTO starling.memberships VALUES ('chat:1', 'ann')`)
	r.gws[0].Stop()
	r.gws[1].Stop()
	r.db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		VALUES ('old', 'chat:1', now() - interval '721 hours', 1, 1, 'chat', 'ben', '1', 0)`)
	held := postgrestest.Connect(t, r.db.URL())
	held.SQL("BEGIN; SELECT mid FROM starling.messages WHERE mid = 'old' FOR KEY SHARE")
	r.start(2)
	anns := []*peer{r.connect(0, "ann"), r.connect(1, "ann")}
	for _, ann := range anns {
		require.Equal(t, []string{"chat:1 1 ben 1"}, ann.inbox(`{}`).lines())
	}
	held.SQL("COMMIT")
	for _, ann := range anns {
		eventually(t, func() bool {
			ann.await(protocol.TypeInbox)
			return slices.Equal(ann.inbox(`{}`).lines(), []string{"chat:1 0"})
		}, "an event after the deletion")
	}
}

// A write that waits for a lock can still store a message that has left the memory meanwhile.
func TestAnInboxWaitsForAMessageThatHasLeftTheMemoryUnwritten(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set("capacity.historyBytes=1048576"))
	r.add("chat:1", "ann")
	r.add("chat:2", "cid")
	r.awaitChanges()
	ann := r.connect(0, "ann")
	require.Equal(t, []string{"chat:1 0"}, ann.inbox(`{}`).lines())

	lock := postgrestest.Connect(t, r.db.URL())
	lock.SQL("BEGIN; LOCK starling.messages IN SHARE MODE")
	r.post("chat:1", "ben", "hi")
	r.post("chat:2", "ben", "hi")
	for i := range 40 {
		r.post(fmt.Sprint("brief:", i), "ben", strings.Repeat("x", 40_000))
	}
	cid := r.connect(0, "cid") // only begins to watch now
	require.Equal(t, []string{"chat:2 0"}, cid.inbox(`{}`).lines())
	time.Sleep(300 * time.Millisecond) // for an event that comes too early
	_, metrics := r.gws[0].get("/metrics")
	require.Contains(t, metrics, "starling_inbox_events_total 0\n", "no entry has changed yet")
	lock.SQL("COMMIT")
	ann.awaitEntry("chat:1")
	cid.awaitEntry("chat:2")
}

// The trigger holds up one write until the next one has recorded its message as lost. The test then
// inserts the row, as a write does whose cancellation comes too late.
func TestAnInboxHearsOfAMessageThatIsStoredAfterItsGap(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set("capacity.historyBytes=1048576"))
	r.add("chat:1", "ann")
	r.awaitChanges()
	ann := r.connect(0, "ann")
	require.Equal(t, []string{"chat:1 0"}, ann.inbox(`{}`).lines())

	lock := postgrestest.Connect(t, r.db.URL())
	lock.SQL(`SELECT pg_advisory_lock(1);
		CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END';
		CREATE TRIGGER delay BEFORE INSERT ON starling.messages FOR EACH ROW WHEN (NEW.channel = 'chat:1')
			EXECUTE FUNCTION delay()`)
	r.post("chat:1", "ben", "hi")
	for i := range 40 {
		r.post(fmt.Sprint("brief:", i), "ben", strings.Repeat("x", 40_000))
	}
	require.Equal(t, []string{"chat:1 0"}, ann.awaitEntry("chat:1"))
	lock.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		VALUES ('late', 'chat:1', now(), 0, 1, 'chat', 'ben', '"hi"', 0)`)
	ann.await(protocol.TypeInbox)
	require.Equal(t, []string{`chat:1 1 ben "hi"`}, ann.inbox(`{}`).lines())
}

// Each kind of change names its entry, and the entry is current by then.
func TestInboxNamesChangedEntries(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	r.add("chat:1", "ann")
	r.awaitChanges()
	ann := r.connect(1, "ann")
	ann.inbox(`{"channels":["chat:7"]}`)

	mid := r.post("chat:1", "ben", "hi")
	require.Equal(t, []string{`chat:1 1 ben "hi"`}, ann.awaitEntry("chat:1"))
	r.gws[0].retried("PUT", "/v1/channels/chat:1/messages/"+mid, `{"payload":"ho"}`).ok(new(any))
	require.Equal(t, []string{`chat:1 1 ben "ho"`}, ann.awaitEntry("chat:1"))
	r.connect(0, "ann").ask("read", `{"channel":"chat:1","mid":%q}`, mid)
	require.Equal(t, []string{`chat:1 0 ben "ho"`}, ann.awaitEntry("chat:1"))
	r.gws[1].retried("DELETE", "/v1/channels/chat:1/messages/"+mid, "").ok(new(any))
	require.Equal(t, []string{"chat:1 0"}, ann.awaitEntry("chat:1"))
	r.add("secret:1", "ann")
	r.add("chat:2", "ann")
	require.Equal(t, []string{"chat:2 0"}, ann.awaitEntry("chat:2"))
	r.remove("chat:1", "ann")
	require.Empty(t, ann.awaitEntry("chat:1"))

	r.post("chat:1", "ben", "no longer hers")
	r.post("secret:1", "ben", "not allowed")
	r.db.SQL("ALTER TABLE starling.messages ADD CONSTRAINT refuse CHECK (false) NOT VALID")
	r.post("chat:2", "ben", "late")
	ann.settle()
	r.db.SQL("ALTER TABLE starling.messages DROP CONSTRAINT refuse")
	require.Equal(t, []string{`chat:2 1 ben "late"`}, ann.awaitEntry("chat:2"), "the event waits for the database")

	token := r.sign(jwt.MapClaims{"sub": "ann", "channels": []string{"secret:*"}})
	ann.say(`{"type":"auth","payload":{"token":%q}}`, token)
	require.Equal(t, []string{`secret:1 1 ben "not all`}, ann.awaitEntry("secret:1"))
}

// After random publishes, deletions, reads, removals and stops of gateways and the database, the
// live inbox and its total equal fresh ones.
func TestLiveInboxEqualsAFreshOne(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 3)
	var serving atomic.Int32
	serving.Store(2)
	c, err := client.Connect(t.Context(), "ws://gateway", client.Options{
		Token: r.sign(jwt.MapClaims{"sub": "ann"}),
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, r.gws[serving.Load()].Address())
		},
	})
	require.NoError(t, err)
	var following sync.WaitGroup
	defer following.Wait()
	defer func() { _ = c.Close() }()
	live := map[int]*atomic.Pointer[[]client.InboxEntry]{0: {}, 3: {}}
	for limit, latest := range live {
		following.Go(func() {
			for entries := range c.Inbox(t.Context(), limit) {
				latest.Store(&entries)
			}
		})
	}

	seed := rand.Uint64()
	t.Log("seed", seed)
	random, reader, mids := rand.New(rand.NewPCG(seed, 0)), r.connect(0, "ann"), map[string][]string{}
	reader.total()
	faults := []func(){func() {}}
	if !testing.Short() {
		faults = append(faults,
			func() { serving.Store(1); r.gws[2].Stop() }, func() { r.server.Kill(); r.server.Start() }, func() {})
	}
	for _, fault := range faults {
		for step := range 60 {
			channel := fmt.Sprint("chat:", random.IntN(8))
			switch kind, sent := random.IntN(10), mids[channel]; {
			case step == 30:
				fault()
			case kind < 2:
				r.add(channel, "ann")
			case kind < 3:
				r.remove(channel, "ann")
			case kind < 7 || len(sent) == 0:
				mids[channel] = append(sent, r.post(channel, []string{"ann", "ben"}[random.IntN(2)], fmt.Sprint(step)))
			case kind < 8:
				r.gws[0].retried("DELETE", "/v1/channels/"+channel+"/messages/"+sent[random.IntN(len(sent))], "")
			default:
				reader.ask("read", `{"channel":%q,"mid":%q}`, channel, sent[random.IntN(len(sent))])
				reader.total()
			}
		}
		var fresh []client.InboxEntry
		eventually(t, func() bool {
			for fresh, err = range c.Inbox(t.Context(), 0) {
				break
			}
			require.NoError(t, err)
			all, first := live[0].Load(), live[3].Load()
			same := func(a, b client.InboxEntry) bool { return reflect.DeepEqual(a, b) }
			return all != nil && first != nil && slices.EqualFunc(*all, fresh, same) &&
				slices.EqualFunc(*first, fresh[:min(3, len(fresh))], same)
		}, "the live inbox equals a fresh one")
		require.Equal(t, fmt.Sprint(len(fresh)), r.db.SQL("SELECT count(*) FROM starling.memberships")[0])
		total := 0
		for _, e := range fresh {
			total += e.Unread.Count
			unread, err := c.Unread(t.Context(), []string{e.Channel})
			require.NoError(t, err)
			require.Equal(t, unread[e.Channel], e.Unread)
			require.Zero(t, r.gws[0].Hub().MemberCount(e.Channel))
		}
		r.requireTotal(reader, total)
	}
}

// A join holds the channel's events back until its reply, also a second one.
func TestAnInboxReliesOnNoEventsThatAJoinHoldsBack(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann")
	r.awaitChanges()
	ann := r.connect(0, "ann")
	result[any](t, ann.ask("join", `{"channel":"chat:1"}`))
	ann.inbox(`{}`)
	hasSince := func() bool { return strings.Contains(string(ann.await(protocol.TypeInbox).Payload), `"since"`) }
	postHasSince := func() bool {
		r.post("chat:1", "ben", "hi")
		return hasSince()
	}
	eventually(t, postHasSince, "events are enough")

	backend := postgrestest.Connect(t, r.db.URL())
	backend.SQL("BEGIN; LOCK starling.reads")
	ann.say(`{"type":"inbox","id":1,"payload":{"channels":["chat:1"]}}`)
	ann.say(`{"type":"join","id":2,"payload":{"channel":"chat:1","presence":"count"}}`)
	ann.say(`{"type":"publish","payload":{"channel":"chat:1","type":"chat"}}`)
	eventually(t, func() bool { return !hasSince() }, "the entry needs a request")
	backend.SQL("COMMIT")
	eventually(t, postHasSince, "events are enough again")
}

func TestErasedReadPositionsReachTheInbox(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2)
	r.add("chat:1", "ann")
	r.awaitChanges()
	ann := r.connect(1, "ann")
	ann.ask("read", `{"channel":"chat:1","mid":%q}`, r.post("chat:1", "ben", "hi"))
	require.Equal(t, []string{`chat:1 0 ben "hi"`}, ann.inbox(`{}`).lines())

	r.gws[0].retried("DELETE", "/v1/members/ann/messages", "").ok(new(any))
	eventually(t, func() bool { return string(ann.await(protocol.TypeInbox).Payload) == "{}" }, "an event for all entries")
	require.Equal(t, []string{`chat:1 1 ben "hi"`}, ann.inbox(`{}`).lines())
}

// An event has no channels if there are too many, or if the gateway has missed a change.
func TestInboxIsToldToReload(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	ann, last := r.connect(0, "ann"), int64(0)
	ann.inbox(`{}`)
	await := func(payload string) {
		t.Helper()
		eventually(t, func() bool {
			f := ann.await(protocol.TypeInbox)
			require.GreaterOrEqual(t, f.TS-last, int64(990), "at most one event a second")
			last = f.TS
			return string(f.Payload) == payload
		}, payload)
	}
	r.db.SQL("SELECT starling.add_member('chat:' || n, 'ann') FROM generate_series(1, 101) n")
	await("{}")
	r.awaitChanges()
	r.db.SQL(`BEGIN; SELECT starling.add_member('chat:new', 'ann'); DELETE FROM starling.membership_changes;
		UPDATE starling.membership_progress SET changes = 42; COMMIT`)
	await("{}")
	r.post("chat:new", "ben", "hi")
	await(`{"channels":["chat:new"]}`)
}

func TestListsAreRefusedOverALimit(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, set("capacity.presenceEntries=100", "capacity.channelsPerConnection=5",
		"rateLimits.perConnection.joinsPerSecond=1"))
	r.db.SQL(`INSERT INTO starling.memberships
		SELECT 'chat:' || n, m FROM generate_series(1, 300) n, unnest('{ann,ben}'::text[]) m`)
	for _, request := range []string{"inbox", "memberships"} {
		ann := r.connect(0, "ann")
		eventually(t, func() bool {
			f := ann.ask(request, `{"channel":"chat:1","limit":1}`)
			return f.Type == "error" && f.get(t, "code") == "rate_limited"
		}, request+" counts as a join")
	}
	ben := r.connect(0, "ben")
	eventually(t, func() bool {
		f := ben.request("inbox", "").reply()
		require.Equal(t, "error", f.Type)
		return strings.Contains(string(f.Payload), "cannot watch more inboxes")
	}, "the limit of watched channels")
}
