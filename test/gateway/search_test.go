package gateway_test

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
)

// withSearch lets members search the channels "chat:*". The role "blind" may not read them.
func withSearch(c *gateway.Config, o *gateway.Options) {
	withMentions(c, o)
	c.History.Rules[0].Notify, c.History.Rules[0].Search = false, true
}

type searchPage struct {
	mentionPage
	Partial bool
}

// search lists the IDs on all pages. fields are further ones of the request.
func (p *peer) search(query string, limit int, fields ...string) (mids []string, isPartial bool) {
	p.t.Helper()
	for cursor := "null"; cursor != `""`; {
		f := p.ask("search", `{"query":%q,"limit":%d,"cursor":%s%s}`, query, limit, cursor, strings.Join(fields, ""))
		page := result[searchPage](p.t, f)
		require.LessOrEqual(p.t, len(page.Messages), limit)
		for _, m := range page.Messages {
			mids = append(mids, m.MID)
		}
		cursor, isPartial = fmt.Sprintf("%q", page.Next), isPartial || page.Partial
	}
	return mids, isPartial
}

func (p *peer) finds(query string) []string {
	p.t.Helper()
	mids, _ := p.search(query, 50)
	return mids
}

// isPartial reports what a search says of a room.
func (p *peer) isPartial(channel string) bool {
	p.t.Helper()
	return result[searchPage](p.t, p.ask("search", `{"query":"anything","channel":%q}`, channel)).Partial
}

// awaitIndex waits until the index has all messages and changes so far.
func (r *roomsTest) awaitIndex() {
	r.t.Helper()
	const done = `SELECT 1 FROM starling.search_state WHERE channel IS NULL AND rules <> ''
		AND until >= greatest((SELECT max(at) FROM starling.messages), (SELECT max(at) FROM starling.changes))
		AND NOT EXISTS (SELECT FROM starling.search_queue)`
	eventually(r.t, func() bool { return len(r.db.SQL(done)) == 1 }, "the index")
}

func text(s string) string { return fmt.Sprintf(`{"text":%q}`, s) }

func TestMembersSearchTheirRooms(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withSearch)
	for _, channel := range []string{"chat:1", "chat:2", "chat:blind", "quiet:1"} {
		r.add(channel, "ann")
	}
	r.db.SQL("SELECT starling.update_member('chat:blind', 'ann', role => 'blind')")
	ann := r.connect(1, "ann")
	require.Equal(t, []any{"search"}, ann.ask("join", `{"channel":"chat:1"}`).get(t, "features"))
	first := r.write("chat:1", "", text("Two INVOICES from Zürich"))
	reply := r.write("chat:1", first, `{"text":"请把发票发给我","files":[{"name":"invoice_7.pdf","type":"application/pdf"}]}`)
	fromSQL := r.db.SQL(`SELECT starling.publish('chat:2', 'chat', '{"text":"an invoice\u0000"}')`)[0]
	r.awaitRow(fromSQL)
	for _, channel := range []string{"chat:blind", "chat:others", "quiet:1"} {
		r.write(channel, "", text("invoice"))
	}
	var open struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/chat:2/open", `{"type":"message","payload":{"text":"The inv"}}`).ok(&open)
	r.gws[0].api("POST", "/v1/channels/chat:2/messages/"+open.MID+"/append",
		`{"at":0,"items":["oice is ","paid"],"end":"done"}`).ok(&struct{}{})
	r.awaitIndex()

	all := []string{open.MID, fromSQL, reply, first}
	for query, want := range map[string][]string{
		"invoice": all, "zurich inv": {first}, "发票": {reply}, "7.pdf": {reply}, "paid": {open.MID},
		"application": nil, "in": all, "voice": nil, "in-voice": all, "'); DROP TABLE x; --": nil, "": nil,
	} {
		require.Equal(t, want, ann.finds(query), query)
	}
	paged, isPartial := ann.search("invoice", 1)
	require.Equal(t, []any{all, false}, []any{paged, isPartial})
	inRoom, _ := ann.search("invoice", 1, `,"channel":"chat:1"`)
	require.Equal(t, all[2:], inRoom)
	foreign, _ := ann.search("invoice", 1, `,"channel":"chat:others"`)
	require.Empty(t, foreign)
	require.Equal(t, "bad_request", ann.ask("search", `{"query":"invoice","channel":"quiet:1"}`).get(t, "code"))
	var page searchPage
	r.gws[0].retried("GET", "/v1/members/ann/search?query="+url.QueryEscape("发票"), "").ok(&page)
	require.Equal(t, []string{"chat:1", reply, first}, []string{page.Messages[0].Channel, page.Messages[0].MID, page.Messages[0].About})

	const messages = "/v1/channels/chat:1/messages/"
	r.gws[0].retried("PUT", messages+first, `{"payload":`+text("Two receipts")+"}").ok(&struct{}{})
	r.gws[0].retried("DELETE", messages+reply, "").ok(&struct{}{})
	r.remove("chat:2", "ann")
	require.Empty(t, ann.finds("invoice"), "at once")
	r.awaitIndex()
	require.Equal(t, []string{first}, ann.finds("receipt"))
	r.gws[0].retried("DELETE", "/v1/members/ben/messages", "").ok(&struct{}{})
	r.awaitIndex()
	require.Equal(t, []string{"chat:2"}, r.db.SQL("SELECT channel FROM starling.search_blocks"), "no word of Ben's is left")
}

// Rooms of very different sizes have messages from before the rule, and old ones that expire.
func TestASearchEqualsReadingAllMessages(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withSearch)
	r.gws[0].Stop()
	random, vocabulary := rand.New(rand.NewPCG(1, 2)), strings.Fields("common often sometimes seldom rare unique")
	type stored struct{ mid, channel, text string }
	var (
		all  []stored
		rows []string
	)
	for n := range 6000 {
		m := stored{mid: fmt.Sprint("m", n), channel: fmt.Sprint("chat:", random.IntN(1+random.IntN(30))), text: fmt.Sprint("n", n)}
		for i, word := range vocabulary {
			if random.IntN(1<<(2*i)) == 0 {
				m.text += " " + word
			}
		}
		all = append(all, m)
		rows = append(rows, fmt.Sprintf(`('%s', '%s', now() - interval '9 days' + %d * interval '1 ms', 1, %d, 'm', 'ben', NULL, '%s', 0)`,
			m.mid, m.channel, n/3, n, text(m.text)))
	}
	slices.Reverse(all)
	r.db.SQL(`INSERT INTO starling.messages VALUES ` + strings.Join(rows, ",") + `;
		DELETE FROM starling.search_state;
		SELECT starling.add_member('chat:' || n, 'ann') FROM generate_series(0, 29) n WHERE n <> 1;
		ALTER TABLE starling.search_blocks ADD CONSTRAINT away CHECK (false)`)
	r.start(1)
	ann := r.connect(0, "ann")
	_, isPartial := ann.search("common", 50)
	require.True(t, isPartial)
	r.db.SQL("ALTER TABLE starling.search_blocks DROP CONSTRAINT away")
	r.awaitIndex()
	requireSame := func(query string, limit int) {
		t.Helper()
		var want []string
		for _, m := range all {
			lacks := func(word string) bool { return !strings.Contains(" "+m.text, " "+word) }
			if m.channel != "chat:1" && !slices.ContainsFunc(strings.Fields(query), lacks) {
				want = append(want, m.mid)
			}
		}
		got, isPartial := ann.search(query, limit)
		require.Equal(t, want, got, query)
		require.False(t, isPartial)
	}
	for query, limit := range map[string]int{
		"often": 100, "sometimes": 37, "seldom often": 3, "rare": 1, "unique": 50, "n17 common": 1, "missing": 9,
	} {
		requireSame(query, limit)
	}

	r.gws[0].Stop()
	r.edit = chain(r.edit, func(c *gateway.Config, _ *gateway.Options) { c.History.Rules[0].Keep = "2d" })
	r.start(1)
	eventually(t, func() bool {
		r.db.SQL("UPDATE starling.retention SET due = now() WHERE due > now()")
		return len(r.db.SQL("SELECT 1 FROM starling.search_blocks")) == 0
	}, "expired words go")
}

// A support agent has many short conversations, one after the other, and a busy room of the team.
func TestASearchInThousandsOfRoomsReachesOldMessages(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withSearch)
	r.db.SQL(`INSERT INTO starling.memberships SELECT 'chat:' || n, 'ann' FROM generate_series(0, 4000) n;
		INSERT INTO starling.messages VALUES
			('old', 'chat:0', now() - interval '9 days', 1, 1, 'm', 'ben', NULL, '{"text":"The zebra contract"}', 0);
		DELETE FROM starling.search_state`)
	r.awaitIndex()
	// No word passes the filter of these blocks.
	r.db.SQL(`INSERT INTO starling.search_blocks
		SELECT 'chat:' || CASE WHEN n < 32000 THEN 1 + n / 8 ELSE 0 END, now() - interval '8 days' + n * interval '1 s',
			1, n, '\x00', '' FROM generate_series(0, 32999) n`)
	var page searchPage
	for requests := 0; len(page.Messages) == 0; requests++ {
		require.Less(t, requests, 40)
		r.gws[0].retried("GET", "/v1/members/ann/search?query=zebra&cursor="+page.Next, "").ok(&page)
	}
	require.Equal(t, "old", page.Messages[0].MID)
}

// The index only has the first ten letters of "unreachable", so all these messages are read.
func TestLongMessagesAreSearchedInSteps(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withSearch)
	r.add("chat:1", "ann")
	var want []string
	for n := range 40 {
		log := strings.Repeat("Zürich: unreachably far, timeout ", 1500)
		if n%9 == 0 {
			want = slices.Insert(want, 0, r.write("chat:1", "", text(log+"unreachable")))
		} else {
			r.write("chat:1", "", text(log))
		}
	}
	r.awaitIndex()
	require.Equal(t, want, r.connect(0, "ann").finds(strings.Repeat("f ", 480)+"unreachable timeout"))
}

func TestOneRoomsLongMessagesDoNotHoldUpTheIndexOfOthers(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withSearch)
	r.add("chat:1", "ann")
	r.add("chat:2", "ann")
	for range 40 {
		r.write("chat:1", "", text("needle"+strings.Repeat(" ", 60_000)))
	}
	short, ann := r.write("chat:2", "", text("needle")), r.connect(0, "ann")
	r.awaitRow(short)
	r.awaitIndex()
	// The index starts again, and only its first step succeeds.
	r.db.SQL(`DELETE FROM starling.search_state; DELETE FROM starling.search_blocks;
		CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''no''; END';
		CREATE TRIGGER refuse BEFORE DELETE ON starling.search_queue FOR EACH ROW EXECUTE FUNCTION refuse()`)
	eventually(t, func() bool { return slices.Contains(ann.finds("needle"), short) }, "the other room")
	require.Less(t, len(ann.finds("needle")), 41)
	eventually(t, func() bool { return ann.isPartial("chat:1") }, "messages are overdue")
	r.db.SQL("DROP FUNCTION refuse CASCADE")
	r.awaitIndex()
	found, isPartial := ann.search("needle", 50)
	require.Len(t, found, 41)
	require.False(t, isPartial)
}

func TestOneRoomsFloodDoesNotHoldUpTheIndexOfOthers(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withSearch)
	r.add("chat:1", "ann")
	r.add("chat:2", "ann")
	r.awaitIndex()
	// chat:2 has a message behind the flood in each source. Only the next step succeeds.
	r.db.SQL(`UPDATE starling.search_state SET until = now() - interval '1 minute';
		INSERT INTO starling.messages SELECT 'm' || n, 'chat:' || 1 + (n % 5000 = 0)::int,
			now() - interval '65 s' + n * interval '1 ms', 1, n, 'm', 'ben', NULL, '{"text":"needle"}', 0
		FROM generate_series(1, 10000) n;
		INSERT INTO starling.search_queue SELECT channel, at, boot, number FROM starling.messages WHERE number <= 5000;
		CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS
			'BEGIN IF EXISTS (SELECT FROM starling.search_blocks) THEN RAISE ''no''; END IF; RETURN NULL; END';
		CREATE TRIGGER refuse BEFORE DELETE ON starling.search_queue EXECUTE FUNCTION refuse()`)
	ann := r.connect(0, "ann")
	eventually(t, func() bool { return len(r.db.SQL("SELECT 1 FROM starling.search_blocks")) > 0 }, "a step")
	found, isPartial := ann.search("needle", 50, `,"channel":"chat:2"`)
	require.Equal(t, []any{[]string{"m10000", "m5000"}, false}, []any{found, isPartial})
	require.True(t, ann.isPartial("chat:1"))
	r.db.SQL("DROP FUNCTION refuse CASCADE")
	r.awaitIndex()
	require.False(t, ann.isPartial("chat:1"))
}

func TestResultsArePartialWhileAMessageIsOverdue(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withSearch)
	r.add("chat:1", "ann")
	r.add("chat:2", "ann")
	r.awaitIndex()
	r.db.SQL(`UPDATE starling.search_state SET until = now() - interval '30 minutes';
		ALTER TABLE starling.search_state ADD CONSTRAINT away CHECK (false) NOT VALID`)
	ann := r.connect(0, "ann")
	require.False(t, ann.isPartial("chat:1"), "an idle chat")
	r.db.SQL(`INSERT INTO starling.messages VALUES ('m', 'chat:1', now() + interval '1 hour', 1, 1, 'm', 'ben', NULL, '1', 0);
		INSERT INTO starling.search_queue SELECT channel, at, boot, number FROM starling.messages`)
	require.False(t, ann.isPartial("chat:1"), "a message that is not due")
	r.db.SQL("UPDATE starling.messages SET at = now() - interval '6 s'")
	require.Equal(t, []bool{true, false}, []bool{ann.isPartial("chat:1"), ann.isPartial("chat:2")}, "a new message")
	r.db.SQL(`UPDATE starling.messages SET at = now() - interval '1 hour';
		INSERT INTO starling.changes VALUES ('m', now() - interval '6 s', 1, 2)`)
	require.True(t, ann.isPartial("chat:1"), "an edit")
	r.db.SQL("ALTER TABLE starling.search_state DROP CONSTRAINT away")
	r.awaitIndex()
	require.False(t, ann.isPartial("chat:1"))

	r.db.SQL("ALTER TABLE starling.messages ADD CONSTRAINT away CHECK (false) NOT VALID")
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", `{"type":"chat","payload":1}`).ok(&struct{}{})
	eventually(t, func() bool { return ann.isPartial("chat:1") }, "a message that cannot be stored")
	require.False(t, ann.isPartial("chat:2"))
	r.db.SQL("ALTER TABLE starling.messages DROP CONSTRAINT away")
}

func chain(edits ...func(*gateway.Config, *gateway.Options)) func(*gateway.Config, *gateway.Options) {
	return func(c *gateway.Config, o *gateway.Options) {
		for _, edit := range edits {
			edit(c, o)
		}
	}
}

func TestTheIndexFollowsLateRowsAndTheRules(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withSearch)
	r.add("chat:1", "ann")
	early := r.write("chat:1", "", text("early bird"))
	r.awaitIndex()
	r.db.SQL("ALTER TABLE starling.progress ADD CONSTRAINT away CHECK (false) NOT VALID")
	var late struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", `{"type":"chat","payload":`+text("late bird")+"}").ok(&late)
	r.db.SQL(`UPDATE starling.search_state SET until = now(); -- as another instance would
		ALTER TABLE starling.progress DROP CONSTRAINT away`)
	r.awaitRow(late.MID)
	r.awaitIndex()
	require.Equal(t, []string{late.MID, early}, r.connect(0, "ann").finds("bird"))

	r.gws[0].Stop()
	r.edit = chain(r.edit, func(c *gateway.Config, _ *gateway.Options) { c.History.Rules[0].Search = false })
	r.start(1)
	const rows = "SELECT 1 FROM starling.search_blocks UNION ALL SELECT 1 FROM starling.search_state"
	eventually(t, func() bool { return len(r.db.SQL(rows)) == 0 }, "the index is removed with its rule")
	require.Equal(t, "bad_request", r.connect(0, "ann").ask("search", `{"query":"bird"}`).get(t, "code"))
}

func TestTurningOnSearchUnderLoad(t *testing.T) {
	t.Parallel()
	r, rollOut := startRollout(t, withSearch)
	r.add("chat:1", "ann")
	old := r.gws
	var sent []string
	for i := range 120 {
		switch i {
		case 30:
			r.gws = []*server{rollOut()}
		case 60, 90:
			old[i/90].Stop()
		}
		sent = slices.Insert(sent, 0, r.write("chat:1", "", `{"text":"load","files":[7,{"name":null}],"items":1}`))
	}
	r.awaitIndex()
	require.Equal(t, sent, r.connect(0, "ann").finds("load"))
}
