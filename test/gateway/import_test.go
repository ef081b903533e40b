package gateway_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/hub"
)

// withOneAndSeveral runs a test with one gateway, and with two. All features are on.
func withOneAndSeveral(t *testing.T, test func(t *testing.T, r *roomsTest)) {
	t.Helper()
	for _, n := range []int{1, 2} {
		t.Run(fmt.Sprint(n, " gateways"), func(t *testing.T) {
			t.Parallel()
			test(t, startRooms(t, n, withEverything))
		})
	}
}

// elsewhere connects a member to the last gateway. Imports go to the first one.
func (r *roomsTest) elsewhere(member string) *peer {
	r.t.Helper()
	return r.connect(len(r.gws)-1, member)
}

// hoursAgo returns a time as a JSON string.
func hoursAgo(n int) string { return stamp(time.Now().Add(-time.Duration(n) * time.Hour)) }

func stamp(at time.Time) string { return `"` + at.Format(time.RFC3339Nano) + `"` }

// afterLive returns a time after all stored messages.
func (r *roomsTest) afterLive() string {
	r.t.Helper()
	const next = `SELECT to_json(greatest(max(at) + interval '1 ms', now()::timestamptz(3))) FROM starling.messages`
	return r.db.SQL(next)[0]
}

// oldMessage returns the line of one of Ben's messages. Its text is its id, unless the further
// fields have a payload.
func oldMessage(channel, id, at string, fields ...string) string {
	if !strings.Contains(strings.Join(fields, ""), `"payload"`) {
		fields = append(fields, `"payload":`+text(id))
	}
	return fmt.Sprintf(`{"kind":"message","channel":%q,"id":%q,"at":%s,"from":"ben",%s}`,
		channel, id, at, strings.Join(fields, ","))
}

func naming(member string) string {
	return `"payload":{"text":"hi","mentions":[{"id":"` + member + `"}]}`
}

func oldMember(channel, member string, fields ...string) string {
	own := fmt.Sprintf(`"kind":"membership","channel":%q,"member":%q`, channel, member)
	return "{" + strings.Join(append(fields, own), ",") + "}"
}

// tryImport sends lines, and further fields of the request.
func (r *roomsTest) tryImport(fields string, lines ...string) (got portable.Result) {
	r.t.Helper()
	r.gws[0].retried("POST", "/v1/import", `{`+fields+`"lines":[`+strings.Join(lines, ",")+"]}").ok(&got)
	return got
}

// bring imports lines, and returns the indexes of those that exist.
func (r *roomsTest) bring(lines ...string) []int {
	r.t.Helper()
	got := r.tryImport("", lines...)
	require.Empty(r.t, got.Refused)
	return got.Existing
}

func midOf(id string) string { return portable.MID("chat:1", id) }

func midsOf(ids ...string) (mids []string) {
	for _, id := range ids {
		mids = append(mids, midOf(id))
	}
	return mids
}

// scrolled returns the IDs in chat:1, oldest first, as a client gets them in pages of two.
func (p *peer) scrolled() (mids []string) {
	p.t.Helper()
	for before, more := "", true; more; {
		page := result[struct {
			Messages []struct{ MID string }
			More     bool
		}](p.t, p.ask("history", `{"channel":"chat:1","limit":2%s}`, before))
		for _, m := range slices.Backward(page.Messages) {
			mids, before = slices.Insert(mids, 0, m.MID), fmt.Sprintf(`,"before":%q`, m.MID)
		}
		more = page.More
	}
	return mids
}

// unreadInRoom returns the count of chat:1, on which the inbox, its total and "unread" must agree.
func (p *peer) unreadInRoom() int {
	p.t.Helper()
	box := p.inbox(`{"total":true}`)
	require.Len(p.t, box.Channels, 1)
	counts := result[struct{ Unread map[string]int }](p.t, p.ask("unread", `{"channels":["chat:1"]}`))
	require.Equal(p.t, []int{box.Unread, box.Unread}, []int{box.Channels[0].Unread, counts.Unread["chat:1"]})
	return box.Unread
}

func TestAnImportedChatIsAsIfItHadAlwaysBeenHere(t *testing.T) {
	t.Parallel()
	withOneAndSeveral(t, func(t *testing.T, r *roomsTest) {
		r.add("chat:1", "ben")
		file := r.upload(r.connect(0, "ben"), "plan.txt", []byte("the plan"))
		same := hoursAgo(50)
		messages := []string{
			oldMessage("chat:1", "reply", hoursAgo(40), `"about":"z"`, naming("ann")),
			oldMessage("chat:1", "quote", hoursAgo(30), `"payload":{"quote":"z","text":"needle"}`, `"edited":true`),
			oldMessage("chat:1", "z", same, `"info":{ "name": "Ben" }`),
			oldMessage("chat:1", "a", same, naming("ann")),
			oldMessage("chat:1", "m", same, `"payload":`+listing(file.ID)),
			oldMessage("chat:1", "last", hoursAgo(20), naming("ann")),
			oldMessage("chat:2", "z", hoursAgo(10)),
			oldMessage("chat:3", "z", hoursAgo(60)),
			`{"kind":"room","channel":"chat:1","data":{"title":"Launch"}}`,
		}
		members := []string{
			oldMember("chat:1", "ann", `"role":"admin"`, `"read":"quote"`, `"data":{"pinned":1}`, `"since":`+hoursAgo(99)),
			oldMember("chat:2", "ann", `"muted":true`), oldMember("chat:3", "ann", `"markedUnread":true`, `"read":"z"`),
			oldMember("chat:2", "cid", `"hidden":true`),
		}
		all := slices.Concat(messages, members)
		want := portable.Counts{Rooms: 1, Memberships: 4, Messages: 8}
		require.Equal(t, want, r.tryImport(`"dryRun":true,`, all...).Imported)
		require.Empty(t, r.bring(messages...))
		require.Empty(t, r.bring(members...))
		require.Len(t, r.bring(all...), len(all))

		ann := r.elsewhere("ann")
		require.Equal(t, midsOf("z", "a", "m", "reply", "quote", "last"), ann.scrolled())
		page := string(ann.ask("history", `{"channel":"chat:1","related":5}`).Payload)
		for _, part := range []string{`"quote":"` + midOf("z"), `"about":"` + midOf("z"), `"rev":1`, `{"name":"Ben"}`} {
			assert.Contains(t, page, part)
		}
		require.Equal(t, []string{`chat:2 0 ben {"text":`, `chat:1 1 ben {"text":`, `chat:3 0 ben {"text":`},
			ann.inbox("{}").lines())
		box := string(ann.ask("inbox", "{}").Payload)
		for _, part := range []string{`"muted":true`, `"markedUnread":true`, `"Launch"`, `"pinned"`} {
			assert.Contains(t, box, part)
		}
		assert.Contains(t, string(r.gws[0].retried("GET", "/v1/channels/chat:1/memberships", "").Body), `"admin"`)
		require.Empty(t, r.elsewhere("cid").inbox("{}").Channels)
		require.Equal(t, []string{midOf("last") + "*", midOf("reply"), midOf("a")}, ann.mentions(2))
		require.Equal(t, "chat:1 1", ann.mentionInbox().badges())
		require.Equal(t, "the plan", string(r.download(ann, file.ID, midOf("m"))))
		require.Equal(t, []string{midOf("m")}, r.db.SQL("SELECT mid FROM starling.file_uses"))
		r.awaitIndex()
		require.Equal(t, midsOf("quote"), ann.finds("needle"))
	})
}

func TestEqualTimesKeepTheOrderOfTheSourceAcrossRequests(t *testing.T) {
	t.Parallel()
	r, same := startRooms(t, 1, withEverything), hoursAgo(5)
	r.add("chat:1", "ann")
	r.tryImport(`"start":2,`, oldMessage("chat:1", "c", same, `"payload":`+text("word")), oldMessage("chat:1", "d", same))
	r.bring(oldMessage("chat:1", "a", same, `"payload":`+text("word")), oldMessage("chat:1", "b", same))
	r.bring(oldMessage("chat:1", "other source", same, `"payload":`+text("word")))
	ann := r.connect(0, "ann")
	require.Equal(t, midsOf("b", "c", "d"), ann.scrolled()[2:])
	r.awaitIndex()
	require.ElementsMatch(t, midsOf("a", "c", "other source"), ann.finds("word"))
}

func TestOnlyLiveMessagesAreUnreadWithoutAnImportedPosition(t *testing.T) {
	t.Parallel()
	withOneAndSeveral(t, func(t *testing.T, r *roomsTest) {
		r.add("chat:1", "early")
		live := r.write("chat:1", "", text("a test before the move"))
		lines, later := []string{oldMessage("chat:1", "old", hoursAgo(9), naming("ann"))}, r.afterLive()
		for i := range 1100 { // more than a count looks at
			lines = append(lines, oldMessage("chat:1", fmt.Sprint(i), later))
		}
		r.bring(append(lines, oldMessage("chat:1", "new", later, naming("early")), oldMember("chat:1", "ann"))...)
		r.add("chat:1", "late")
		for _, member := range []string{"early", "ann", "late"} {
			p := r.elsewhere(member)
			require.Equal(t, 1, p.unreadInRoom(), member)
			require.Empty(t, p.mentionInbox().badges(), member)
		}
		require.Empty(t, r.db.SQL("SELECT 1 FROM starling.reads"), "no receipt")
		ann := r.elsewhere("ann")
		require.Equal(t, midsOf("old"), ann.mentions(9))
		ann.ask("read", `{"channel":"chat:1","mid":%q}`, midOf("old"))
		require.Equal(t, 1, ann.unreadInRoom(), "after a look at an old message")
		ann.ask("read", `{"channel":"chat:1","mid":%q}`, live)
		require.Zero(t, ann.unreadInRoom())
		r.write("chat:1", "", text("after the move"))
		require.Equal(t, 1, ann.unreadInRoom())
	})
}

// Import, switch, and import the rest, which has newer read positions.
func TestTheRestOfAMoveFitsInBeforeTheLiveMessages(t *testing.T) {
	t.Parallel()
	withOneAndSeveral(t, func(t *testing.T, r *roomsTest) {
		first := []string{oldMessage("chat:1", "1", hoursAgo(9)), oldMessage("chat:1", "2", hoursAgo(8), naming("cid"))}
		r.bring(append(first, oldMember("chat:1", "ann", `"read":"1"`), oldMember("chat:1", "bob", `"read":"1"`),
			oldMember("chat:1", "cid"), oldMember("chat:1", "eve", `"read":"1"`))...)
		r.add("chat:1", "dan")
		live := r.write("chat:1", "", `{"mentions":[{"id":"dan"}]}`)
		r.elsewhere("bob").ask("read", `{"channel":"chat:1","mid":%q}`, live)
		r.elsewhere("eve").ask("membership", `{"channel":"chat:1","markedUnread":true,"muted":true}`)

		require.Equal(t, []int{0, 1}, r.bring(append(first,
			oldMessage("chat:1", "reply", hoursAgo(7), `"about":"1"`, naming("ann")),
			oldMessage("chat:1", "3", hoursAgo(6)), oldMessage("chat:1", "4", hoursAgo(5), naming("cid")))...))
		var members []string
		for _, member := range []string{"ann", "bob", "cid", "dan", "eve"} {
			members = append(members, oldMember("chat:1", member, `"read":"3"`, `"role":"admin"`))
		}
		require.Equal(t, []int{1}, r.bring(members...))
		require.Len(t, r.bring(members...), len(members))

		for member, want := range map[string]string{"ann": "2 ", "bob": "0 ", "cid": "2 chat:1 1", "dan": "2 chat:1 1"} {
			p := r.elsewhere(member)
			assert.Equal(t, want, fmt.Sprint(p.unreadInRoom(), " ", p.mentionInbox().badges()), member)
		}
		require.Contains(t, string(r.elsewhere("eve").ask("inbox", "{}").Payload), `"muted":true,"markedUnread":true`)
		require.Equal(t, []string{"member"}, r.db.SQL("SELECT DISTINCT role FROM starling.memberships"))
		require.Equal(t, append(midsOf("1", "2", "reply", "3", "4"), live), r.elsewhere("ann").scrolled())
	})
}

func TestOpenPagesCatchUpAndTheMemoryHidesNoImportedMessage(t *testing.T) {
	t.Parallel()
	withOneAndSeveral(t, func(t *testing.T, r *roomsTest) {
		r.add("chat:1", "ann")
		r.add("chat:2", "ann")
		first := r.write("chat:1", "", text("first"))
		between := r.afterLive()
		eventually(t, func() bool { return r.db.SQL("SELECT now() > '" + between + "'::timestamptz + '9 ms'")[0] == "t" }, "time")
		second := r.write("chat:1", "", text("second"))
		page, inbox := &recorder{peer: r.elsewhere("ann")}, &recorder{peer: r.elsewhere("ann")}
		page.ask("join", `{"channel":"chat:1"}`)
		asleep := r.elsewhere("ann").ask("join", `{"channel":"chat:2"}`).get(t, "offset")
		inbox.inbox("{}")

		r.bring(oldMessage("chat:1", "between", between), oldMessage("chat:2", "old", hoursAgo(1)))
		page.until(hub.TypeGap)
		inbox.until("chat:2")
		joined := &recorder{peer: r.elsewhere("ann")}
		joined.say(`{"type":"join","id":1,"payload":{"channel":"chat:1","limit":2}}`)
		joined.until(second)
		require.Contains(t, strings.Join(joined.received, ""), midOf("between"))
		require.Equal(t, []string{first, midOf("between"), second}, r.elsewhere("ann").scrolled())
		resume := func() any {
			return r.elsewhere("ann").ask("join", `{"channel":"chat:2","after":%q}`, asleep).get(t, "recovered")
		}
		require.Equal(t, false, resume())

		r.bring(oldMessage("chat:1", "soon after", hoursAgo(1)))
		page.until(hub.TypeGap)
		if len(r.gws) == 1 {
			r.gws[0].Stop()
			r.start(1)
			eventually(t, func() bool { return resume() == false }, "a gap after a restart")
		}
	})
}

func TestAnImportCausesNoWebhookOrNotice(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	e.respond = func() int { return http.StatusOK }
	r := startRooms(t, 2, withEverything, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, fmt.Sprintf(`webhooks=[{url: %q, secretRef: %s, allowPrivateNetworks: true, channels: ["chat:*"], `+
			"events: [messages_unread, client_event, message_edited, message_deleted], unreadAfter: 5s}]",
			e.URL, secretWith(t, c, webhookSecret)))
	})
	r.add("chat:2", "ann")
	live, now := r.write("chat:2", "", text("live")), r.afterLive()
	r.bring(oldMessage("chat:1", "1", hoursAgo(1)), oldMessage("chat:1", "2", now, naming("ann")),
		oldMessage("chat:1", "3", now, `"about":"1"`, naming("ann")), oldMember("chat:1", "ann", `"read":"1"`),
		oldMessage("chat:2", "1", now, naming("ann"), `"edited":true`))
	r.awaitNoticed()
	var mids []string
	r.succeed("DELETE", "/v1/channels/chat:2/messages/"+live, "")
	eventually(t, func() bool {
		for _, event := range e.take() {
			mids = append(mids, event.MID)
		}
		return len(mids) >= 2
	}, "the notice and the deletion of the live message")
	require.Equal(t, []string{live, live}, mids)
}

func TestAnImportRefusesLinesByName(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	r.bring(oldMessage("chat:2", "mid:taken", hoursAgo(1)))
	r.db.SQL("INSERT INTO starling.memberships SELECT 'chat:x' || n, 'busy' FROM generate_series(1, 4999) n")
	pending := `"payload":{"files":[{"id":"pending","size":9000000000}]}`
	for _, c := range []struct{ line, want string }{
		{oldMessage("brief:1", "1", hoursAgo(1)), "requires a history rule with keep"},
		{oldMessage("chat:1", "1", hoursAgo(721)), "keep would delete the message"},
		{oldMessage("chat:1", "1", hoursAgo(-1)), "must not be in the future"},
		{oldMessage("chat:1", "1", hoursAgo(1), `"payload":`+text(strings.Repeat("x", 1<<20))), "capacity.messageBytes"},
		{oldMessage("chat:1", "mid:taken", hoursAgo(1)), "another channel"},
		{oldMessage("chat:1", "1", hoursAgo(1), pending), "storage.files.maxBytes"},
		{oldMessage("quiet:1", "1", hoursAgo(1), pending), "files: true"},
		{oldMember("chat:1", "ann", `"since":`+hoursAgo(-1)), "must not be in the future"},
		{oldMember("brief:1", "ann", `"hiddenUntil":`+hoursAgo(1)), "requires keep"},
		{oldMember("chat:1", "busy"), "limit of 5000"},
	} {
		got := r.tryImport(`"dryRun":true,`, oldMember("chat:2", "busy"), c.line)
		require.Len(t, got.Refused, 1, c.want)
		assert.Equal(t, 1, got.Refused[0].Index)
		assert.Contains(t, got.Refused[0].Detail, c.want)
		assert.Equal(t, portable.Counts{Memberships: 1}, got.Imported)
	}
	got := r.tryImport("", oldMessage("chat:2", "mid:taken", hoursAgo(721)), oldMessage("chat:1", "1", hoursAgo(721)),
		oldMessage("chat:1", "2", hoursAgo(1)), oldMessage("chat:1", "2", hoursAgo(2)))
	require.Equal(t, []int{0, 3}, got.Existing, "a line that exists is no fault")
	require.Len(t, got.Refused, 1)
	require.Equal(t, midsOf("2"), r.db.SQL("SELECT mid FROM starling.messages WHERE channel = 'chat:1'"))
}

func TestConcurrentImportsThroughTwoGatewaysDoubleNothing(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withEverything)
	lines := []string{oldMember("chat:1", "ann", `"read":"7"`)}
	for i := range 500 {
		lines = append(lines, oldMessage("chat:1", fmt.Sprint(i), hoursAgo(1), naming("ann")))
	}
	var running sync.WaitGroup
	answers := make([]answer, 4)
	for i := range answers {
		running.Go(func() {
			answers[i] = r.gws[i%2].retried("POST", "/v1/import", `{"lines":[`+strings.Join(lines, ",")+"]}")
		})
	}
	running.Wait()
	imported := 0
	for _, a := range answers {
		var got portable.Result
		require.NoError(t, json.Unmarshal(a.Body, &got))
		imported += got.Imported.Messages + got.Imported.Memberships
	}
	require.LessOrEqual(t, imported, len(lines), "a repeated request may not count its own lines")
	require.Equal(t, []string{"500"}, r.db.SQL("SELECT count(*) FROM starling.messages WHERE channel = 'chat:1'"))
	require.Equal(t, []string{"492"}, r.db.SQL("SELECT count(*) FROM starling.mentions WHERE NOT is_read"))
}

func TestLiveRoomsGoOnWhileAnImportHangs(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	r.add("chat:1", "ann")
	r.db.SQL("BEGIN; LOCK starling.imports IN SHARE MODE")
	var importing sync.WaitGroup
	for i := range 3 {
		importing.Go(func() {
			r.gws[0].retried("POST", "/v1/import", `{"lines":[`+oldMessage("chat:1", fmt.Sprint(i), hoursAgo(3-i))+"]}")
		})
	}
	const waitingForUs = "SELECT 1 FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))"
	eventually(t, func() bool { return len(r.db.SQL(waitingForUs)) > 0 }, "the import")
	live := r.write("chat:1", "", text("live"))
	r.gws[0].retried("PUT", "/v1/channels/chat:1/memberships/bob", "{}").ok(&struct{}{})
	require.Equal(t, 1, r.connect(0, "bob").unreadInRoom())
	r.db.SQL("COMMIT")
	importing.Wait()
	require.Equal(t, append(midsOf("0", "1", "2"), live), r.connect(0, "ann").scrolled())
}

// failingImports makes other gateways answer all requests about imports with an error.
type failingImports struct{ gateway.Cluster }

func (c failingImports) Ask(ctx context.Context, kind string, body []byte, to ...hub.Boot) ([]ask.Reply, error) {
	return c.Cluster.Ask(ctx, strings.Replace(kind, "imports.", "unknown.", 1), body, to...)
}

func TestNoImportBeginsWhileAGatewayDoesNotAnswer(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, func(_ *gateway.Config, o *gateway.Options) {
		connect := o.NewCluster
		o.NewCluster = func(host gateway.ClusterHost) (gateway.Cluster, error) {
			cluster, err := connect(host)
			return failingImports{cluster}, err
		}
	})
	eventually(t, func() bool {
		a := r.gws[0].api("POST", "/v1/import", `{"lines":[`+oldMessage("chat:1", "1", hoursAgo(1))+"]}")
		a.problem(http.StatusServiceUnavailable, "unavailable")
		return strings.Contains(string(a.Body), "a gateway does not answer")
	}, "the cause")
	require.Empty(t, r.db.SQL("SELECT 1 FROM starling.messages WHERE channel = 'chat:1'"))
}

func TestMembersWhomABackendAddsDuringAMoveGetTheOldOrderOfRooms(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	order := func(member string) (channels []string) {
		for _, line := range r.elsewhere(member).inbox("{}").lines() {
			channels = append(channels, strings.Fields(line)[0])
		}
		return channels
	}
	addAll := func(member string) {
		for _, channel := range []string{"chat:1", "chat:2", "chat:3"} {
			r.add(channel, member)
		}
	}
	addAll("before")
	early := r.tryImport("", oldMember("chat:1", "early"), oldMember("chat:2", "early", `"read":"m"`),
		oldMember("chat:3", "early"))
	require.Equal(t, []int{1}, early.UnknownReads)
	r.bring(oldMessage("chat:1", "m", hoursAgo(70)), oldMessage("chat:2", "m", hoursAgo(60)),
		oldMessage("chat:3", "m", hoursAgo(80)), oldMember("chat:3", "dated", `"since":`+hoursAgo(5)))
	addAll("after")
	addAll("dated")
	for _, member := range []string{"before", "early", "after"} {
		assert.Equal(t, []string{"chat:2", "chat:1", "chat:3"}, order(member), member)
	}
	assert.Equal(t, []string{"chat:3", "chat:2", "chat:1"}, order("dated"))
	for _, line := range r.exported(shopKey, "channel=chat:3", nil) {
		assert.Equal(t, line.Member == "dated", !line.Since.IsZero(), "an import would sort by the since of %v", line)
	}

	r.db.SQL("UPDATE starling.imports SET at = at - interval '25 hours' WHERE channel = 'chat:3'")
	addAll("invited")
	assert.Equal(t, []string{"chat:3", "chat:2", "chat:1"}, order("invited"))
}
