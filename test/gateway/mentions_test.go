package gateway_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// withMentions gives the channels "chat:*" mentions. The role "blind" may not read them.
func withMentions(c *gateway.Config, _ *gateway.Options) {
	configure(c, `history.rules=[{channels: ["chat:*"], messages: 5, keep: 720h, notify: true},
		{channels: ["quiet:*"], keep: 720h}, {channels: ["brief:*"]}]`,
		`auth.rules=[{channels: ["*:*"], allow: [join, publish, presence], to: {type: Membership}},
			{channels: ["*:*"], allow: [history], to: {type: Membership, roles: [member]}}]`)
}

const (
	atAnn  = `{"text":"@Ann","mentions":[{"id":"ann","name":"Ann"}]}`
	forAnn = `{"text":"done","notify":["ann"]}`
)

// write publishes one of Ben's payloads, and returns its ID.
func (r *roomsTest) write(channel, about, payload string) string {
	r.t.Helper()
	if about != "" {
		payload += fmt.Sprintf(`,"about":%q`, about)
	}
	var got struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/"+channel+"/publish", `{"type":"chat","from":"ben","payload":`+payload+"}").ok(&got)
	r.awaitRow(got.MID)
	return got.MID
}

func (r *roomsTest) awaitRow(mid string) {
	r.t.Helper()
	eventually(r.t, func() bool { return len(r.db.SQL("SELECT 1 FROM starling.messages WHERE mid = '"+mid+"'")) > 0 }, mid)
}

type mentionEntry struct {
	Channel  string
	Unread   int
	Mentions *int
	Threads  []string
}

type mentionInbox struct {
	Channels, Entries []mentionEntry
	Mentions          int
	Mentioned         []string
}

// badges describes the rooms with mentions, after it has compared them with the total.
func (box mentionInbox) badges() string {
	var list, channels []string
	sum := 0
	for _, e := range slices.Concat(box.Channels, box.Entries) {
		if e.Mentions != nil && *e.Mentions > 0 {
			list, channels = append(list, fmt.Sprint(e.Channel, " ", *e.Mentions)), append(channels, e.Channel)
			sum += *e.Mentions
		}
	}
	if slices.Sort(channels); sum != box.Mentions || !slices.Equal(channels, box.Mentioned) {
		return fmt.Sprint(list, " but the total is ", box.Mentions, box.Mentioned)
	}
	slices.Sort(list)
	return strings.Join(list, ", ")
}

func (p *peer) mentionInbox() mentionInbox {
	p.t.Helper()
	return result[mentionInbox](p.t, p.ask("inbox", `{"total":true}`))
}

// awaitBadges only requests entries after an event, as a client does.
func (p *peer) awaitBadges(want string) {
	p.t.Helper()
	const request = `{"type":"inbox","id":"badges","payload":{"channels":["chat:1","chat:2"],"total":true}}`
	for got := "no event"; got != want; {
		p.t.Log("badges:", got)
		switch f := p.next(); {
		case f.Type == "starling:inbox", f.Type == "error":
			p.say(request)
		case string(f.ID) == `"badges"`:
			got = result[mentionInbox](p.t, f).badges()
		}
	}
}

type mentionPage struct {
	Messages []struct {
		Channel, MID, About string
		Unread              bool
		Payload             json.RawMessage
	}
	Next string
}

// mentions lists all pages, with "*" after unread messages.
func (p *peer) mentions(limit int) (list []string) {
	p.t.Helper()
	for cursor := "null"; cursor != `""`; {
		page := result[mentionPage](p.t, p.ask("mentions", `{"limit":%d,"cursor":%s}`, limit, cursor))
		require.LessOrEqual(p.t, len(page.Messages), limit)
		for _, m := range page.Messages {
			if m.Unread {
				m.MID += "*"
			}
			list = append(list, m.MID)
		}
		cursor = fmt.Sprintf("%q", page.Next)
	}
	return list
}

func TestMentionsReachMembersAndReadingClearsThem(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withMentions)
	r.add("chat:1", "ann", "ben", "cid")
	r.add("chat:2", "ann", "ben")
	r.add("quiet:1", "ann", "ben")
	r.awaitChanges()
	ann, phone, cid, eve := r.connect(0, "ann"), r.connect(1, "ann"), r.connect(1, "cid"), r.connect(0, "eve")
	require.Equal(t, []any{"about", "mentions"}, ann.welcome.get(t, "features"))
	require.Equal(t, []any{"mentions"}, ann.ask("join", `{"channel":"chat:1"}`).get(t, "features"))
	require.Nil(t, ann.ask("join", `{"channel":"quiet:1"}`).get(t, "features"))
	question, other := r.write("chat:1", "", `"why?"`), r.write("chat:1", "", `"how?"`)
	r.write("quiet:1", "", atAnn)
	for _, e := range phone.mentionInbox().Channels {
		require.Equal(t, e.Channel != "quiet:1", e.Mentions != nil, e.Channel)
	}

	first := r.write("chat:1", question, `{"notify":["ann","ben","eve",7]}`)
	phone.awaitBadges("chat:1 1")
	second, aside := r.write("chat:1", question, atAnn), r.write("chat:1", other, forAnn)
	direct := r.write("chat:1", "", atAnn)
	fromSQL := r.db.SQL(`SELECT starling.publish('chat:2', 'chat', '` + forAnn + `')`)[0]
	phone.awaitBadges("chat:1 4, chat:2 1")
	entry := result[mentionInbox](t, ann.ask("inbox", `{"channels":["chat:1"]}`)).Channels[0]
	require.Equal(t, 3, entry.Unread)
	require.ElementsMatch(t, []string{question, other}, entry.Threads)
	all := []string{fromSQL + "*", direct + "*", aside + "*", second + "*", first + "*"}
	require.Equal(t, all, ann.mentions(50))
	require.Equal(t, all, ann.mentions(2))
	require.Empty(t, slices.Concat(eve.mentions(50), cid.mentions(50), r.connect(0, "ben").mentions(50)))
	var overHTTP struct {
		mentionInbox
		mentionPage
	}
	r.gws[1].retried("GET", "/v1/members/ann/inbox", "").ok(&overHTTP)
	r.gws[1].retried("GET", "/v1/members/ann/mentions?limit=3", "").ok(&overHTTP)
	require.Equal(t, "chat:1 4, chat:2 1", overHTTP.badges())
	require.Equal(t, []any{"chat:1", other, forAnn},
		[]any{overHTTP.Messages[2].Channel, overHTTP.Messages[2].About, string(overHTTP.Messages[2].Payload)})

	result[struct{}](t, ann.ask("read", `{"channel":"chat:1","about":%q,"mid":%q}`, question, first))
	phone.awaitBadges("chat:1 3, chat:2 1")
	require.Equal(t, 3, result[mentionInbox](t, ann.ask("inbox", `{"channels":["chat:1"]}`)).Channels[0].Unread)
	result[struct{}](t, ann.ask("read", `{"channel":"chat:1","mid":%q}`, direct))
	phone.awaitBadges("chat:1 2, chat:2 1")
	require.Equal(t, []string{fromSQL + "*", direct, aside + "*", second + "*", first}, phone.mentions(50))
	r.gws[0].retried("POST", "/v1/members/ann/read", fmt.Sprintf(`{"channel":"chat:1","about":%q,"mid":%q}`, other, aside)).ok(&struct{}{})
	phone.awaitBadges("chat:1 1, chat:2 1")
	result[struct{}](t, ann.ask("read", `{"channel":"chat:1","mentions":true}`))
	phone.awaitBadges("chat:2 1")
	r.gws[1].retried("POST", "/v1/members/ann/read", `{"channel":"chat:2","mentions":true}`).ok(&struct{}{})
	phone.awaitBadges("")
	require.Equal(t, 1, result[mentionInbox](t, ann.ask("inbox", `{"channels":["chat:2"]}`)).Channels[0].Unread)

	for payload, code := range map[string]string{
		fmt.Sprintf(`{"channel":"chat:1","about":%q,"mid":%q}`, other, first): "bad_request",
		fmt.Sprintf(`{"channel":"chat:1","about":%q,"mid":"gone"}`, other):    "not_found",
		fmt.Sprintf(`{"channel":"chat:1","mentions":true,"mid":%q}`, first):   "bad_request",
		`{"channel":"chat:3","mentions":true}`:                                "forbidden",
	} {
		require.Equal(t, code, ann.ask("read", "%s", payload).get(t, "code"), payload)
	}
	inboxCursor := result[mentionPage](t, ann.ask("inbox", `{"limit":1}`)).Next
	require.Equal(t, "bad_request", ann.ask("mentions", `{"cursor":%q}`, inboxCursor).get(t, "code"))
}

func TestAReplyOnlyWakesTheInboxesThatItNames(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withMentions)
	r.add("chat:1", "ann", "ben", "cid")
	r.add("chat:2", "ben", "cid")
	r.awaitChanges()
	question := r.write("chat:1", "", `"why?"`)
	r.gws[0].Stop() // so that no event about it is still due
	r.start(1)
	ann, cid := r.connect(0, "ann"), r.connect(0, "cid")
	ann.mentionInbox()
	cid.mentionInbox()
	r.write("chat:1", question, forAnn)
	ann.awaitBadges("chat:1 1")
	r.write("chat:2", "", `"hi"`)
	for named := []any(nil); !slices.Contains(named, "chat:2"); {
		named, _ = cid.await("starling:inbox").get(t, "channels").([]any)
		require.NotContains(t, named, "chat:1")
	}
}

func TestMentionsInMutedAndHiddenRooms(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withMentions)
	r.add("chat:1", "ann")
	r.add("chat:2", "ann")
	ann := r.connect(0, "ann")
	one, two := r.write("chat:1", "", "1"), r.write("chat:2", "", atAnn)
	result[struct{}](t, ann.ask("membership", `{"channel":"chat:1","muted":true}`))
	result[struct{}](t, ann.ask("membership", `{"channel":"chat:2","hidden":true}`))
	r.write("chat:1", one, forAnn)
	r.write("chat:1", "", forAnn)
	concerning := r.write("chat:2", two, forAnn)
	box := ann.mentionInbox()
	require.Len(t, box.Channels, 1)
	require.Empty(t, box.badges())
	require.Equal(t, []string{two}, ann.mentions(50))

	inMuted := r.write("chat:1", one, atAnn)
	ann.awaitBadges("chat:1 1")
	inHidden := r.write("chat:2", two, atAnn)
	ann.awaitBadges("chat:1 1, chat:2 3")
	require.Equal(t, []string{inHidden + "*", inMuted + "*", concerning + "*", two + "*"}, ann.mentions(50))

	r.gws[0].retried("PUT", "/v1/channels/chat:1/messages/"+inMuted, `{"payload":`+forAnn+"}").ok(&struct{}{})
	ann.awaitBadges("chat:2 3")

	result[struct{}](t, ann.ask("read", `{"channel":"chat:1","mentions":true}`))
	result[struct{}](t, ann.ask("read", `{"channel":"chat:2","mentions":true}`))
	result[struct{}](t, ann.ask("membership", `{"channel":"chat:1","muted":false}`))
	box = ann.mentionInbox()
	require.Len(t, box.Channels, 2, "the room stays once its mention is read")
	require.Empty(t, box.badges())
	r.gws[0].retried("DELETE", "/v1/channels/chat:2/messages/"+inHidden, "").ok(&struct{}{})
	r.write("chat:2", two, forAnn)
	ann.awaitBadges("chat:2 1") // the room also stays once that is deleted
}

func TestNoMentionOutlivesItsReason(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withMentions)
	ann := r.connect(1, "ann")
	r.add("chat:1", "ann")
	question := r.write("chat:1", "", "1")
	r.db.SQL("INSERT INTO starling.copies SELECT 'copy' || n, 'other', now() FROM generate_series(1, 2) n")
	ann.mentionInbox()
	call := func(method, path, body string) { r.gws[0].retried(method, path, body).ok(&struct{}{}) }
	const room = "/v1/channels/chat:1"
	for name, end := range map[string]func(mid string){
		"deletion":      func(mid string) { call("DELETE", room+"/messages/"+mid, "") },
		"edit":          func(mid string) { call("PUT", room+"/messages/"+mid, `{"payload":{"notify":["cid"]}}`) },
		"emptied room":  func(string) { call("DELETE", room+"/messages", "") },
		"erased sender": func(string) { call("DELETE", "/v1/members/ben/messages", "") },
		"removal":       func(string) { r.remove("chat:1", "ann") },
		"role":          func(string) { r.db.SQL("SELECT starling.update_member('chat:1', 'ann', role => 'blind')") },
	} {
		for _, about := range []string{"", question} {
			t.Log(name, about)
			mid := r.write("chat:1", about, atAnn)
			ann.awaitBadges("chat:1 1")
			end(mid)
			ann.awaitBadges("")
			require.Empty(t, ann.mentions(50))
			if name == "role" {
				r.remove("chat:1", "ann")
			}
			r.add("chat:1", "ann")
			r.awaitChanges()
			require.Empty(t, ann.mentionInbox().badges(), "after she is added again")
		}
	}

	edited := r.write("chat:1", "", atAnn)
	r.db.SQL("BEGIN; UPDATE starling.mentions SET is_read = true WHERE mid = '" + edited + "'")
	call("PUT", room+"/messages/"+edited, `{"payload":1}`)
	r.db.SQL("COMMIT")
	require.Empty(t, ann.mentions(50), "after an edit while she was reading it")

	call("PUT", room+"/messages/"+r.write("chat:1", "", "1"), `{"payload":`+atAnn+"}")
	mid := r.write("chat:1", question, atAnn)
	call("PUT", room+"/messages/"+mid, `{"payload":`+forAnn+"}")
	require.Equal(t, []string{mid + "*"}, ann.mentions(50), "edits add none, and keep those that they still name")
	result[struct{}](t, ann.ask("read", `{"channel":"chat:1","about":%q,"mid":%q}`, question, mid))
	call("DELETE", "/v1/members/ann/messages", "")
	require.Empty(t, r.db.SQL("SELECT member FROM starling.mentions UNION ALL SELECT member FROM starling.thread_reads"))
}

func TestExpiryAndTheSweepDeleteMentions(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withMentions)
	r.add("chat:1", "ann")
	expired, byHand, kept := r.write("chat:1", "a", atAnn), r.write("chat:1", "b", atAnn), r.write("chat:1", "c", atAnn)
	ann := r.connect(0, "ann")
	for about, mid := range map[string]string{"b": byHand, "c": kept} {
		result[struct{}](t, ann.ask("read", `{"channel":"chat:1","about":%q,"mid":%q}`, about, mid))
	}
	r.gws[0].Stop()
	r.db.SQL(fmt.Sprintf(`UPDATE starling.messages SET at = at - interval '1 year' WHERE mid = '%s';
		DELETE FROM starling.messages WHERE mid = '%s';
		UPDATE starling.thread_reads SET at = at - interval '2 days';
		INSERT INTO starling.mentions SELECT 'gone' || n, 'ann', 'chat:1', now(), '', now(), 1, n, true, false
		FROM generate_series(1, 2500) n`, expired, byHand))
	r.start(1)
	ann = r.connect(0, "ann")
	eventually(t, func() bool { return slices.Equal(ann.mentions(1), []string{kept}) }, "only the last one is listed")
	const rows = "SELECT mid FROM starling.mentions UNION ALL SELECT mid FROM starling.thread_reads"
	eventually(t, func() bool { return slices.Equal(r.db.SQL(rows), []string{kept, kept}) }, "the rows are gone")
	require.Empty(t, ann.mentionInbox().badges())
}

func TestAThreadCanBeReadBeforeItsRowAndMentionsSurviveAnOutage(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withMentions)
	r.add("chat:1", "ann")
	question, ann := r.write("chat:1", "", "1"), r.connect(0, "ann")
	require.Empty(t, ann.mentionInbox().badges())
	r.db.SQL("ALTER TABLE starling.progress ADD CONSTRAINT away CHECK (false) NOT VALID")
	var read, unread struct{ MID string }
	body := fmt.Sprintf(`{"type":"chat","about":%q,"payload":%s}`, question, atAnn)
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", body).ok(&read)
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", body).ok(&unread)
	result[struct{}](t, ann.ask("read", `{"channel":"chat:1","about":%q,"mid":%q}`, question, read.MID))
	require.Empty(t, r.db.SQL("SELECT mid FROM starling.mentions"))
	r.db.SQL("ALTER TABLE starling.progress DROP CONSTRAINT away")
	ann.awaitBadges("chat:1 1")
	require.Equal(t, []string{unread.MID + "*", read.MID}, ann.mentions(50))
}

// If a thread's first message is stored as a copy, its replies move to the original's ID.
func TestAThreadStaysReadIfItsFirstMessageWasACopy(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withMentions)
	r.add("chat:1", "ann")
	original, ann := r.write("chat:1", "", "1"), r.connect(0, "ann")
	r.db.SQL("ALTER TABLE starling.progress ADD CONSTRAINT away CHECK (false) NOT VALID")
	var copied, reply struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", `{"type":"chat","payload":1}`).ok(&copied)
	body := fmt.Sprintf(`{"type":"chat","about":%q,"payload":%s}`, copied.MID, atAnn)
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", body).ok(&reply)
	read := fmt.Sprintf(`{"channel":"chat:1","about":%q,"mid":%q}`, copied.MID, reply.MID)
	ann.say(`{"type":"read","id":1,"payload":%s}`, read)
	isConfirmed := ann.reply().Type == "reply"
	r.db.SQL(fmt.Sprintf(`INSERT INTO starling.copies VALUES ('%s', '%s', now());
		ALTER TABLE starling.progress DROP CONSTRAINT away`, copied.MID, original))
	r.awaitRow(reply.MID)
	if !isConfirmed {
		result[struct{}](t, ann.ask("read", "%s", read))
	}
	require.Equal(t, []string{reply.MID}, ann.mentions(50))
}

func TestNoticesAreAboutTheNewestMention(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	e.respond = func() int { return http.StatusOK }
	r := startRooms(t, 1, withMentions, e.notify)
	r.add("chat:1", "ann", "cid", "muted", "aloof", "reader", "blind")
	r.add("chat:2", "ann", "cid")
	r.db.SQL(`SELECT starling.update_member('chat:1', m, muted => true) FROM unnest('{muted,aloof}'::text[]) m;
		SELECT starling.update_member('chat:1', 'blind', role => 'blind')`)
	// The pass waits, so that all messages are in one period.
	r.db.SQL("ALTER TABLE starling.membership_progress ADD CONSTRAINT away CHECK (notices IS NULL) NOT VALID")
	question := r.write("chat:1", "", atAnn)
	reply := r.write("chat:1", question, `{"mentions":[{"id":"muted"},{"id":"blind"}],"notify":["ann","aloof","reader"]}`)
	last := r.write("chat:1", "", `"bye"`)
	alone := r.write("chat:2", "old", forAnn)
	reader := r.connect(0, "reader")
	result[struct{}](t, reader.ask("read", `{"channel":"chat:1","about":%q,"mid":%q}`, question, reply))
	result[struct{}](t, reader.ask("read", `{"channel":"chat:1","mid":%q}`, last))
	r.db.SQL(`ALTER TABLE starling.membership_progress DROP CONSTRAINT away;
		INSERT INTO starling.membership_progress (notices) SELECT min(at) - interval '1 ms' FROM starling.messages
		ON CONFLICT (one) DO NOTHING`)
	r.awaitNoticed()

	describe := func(n webhooks.Event) string {
		return fmt.Sprintln(n.Channel, n.Member, n.MID, n.About, n.Mention, n.Muted, n.Unread, n.First.MID)
	}
	var got []string
	for _, n := range e.take() {
		got = append(got, describe(n))
	}
	require.ElementsMatch(t, []string{
		fmt.Sprintln("chat:1 ann", reply, question, true, false, 2, question),
		fmt.Sprintln("chat:1 muted", reply, question, true, true, 2, question),
		fmt.Sprintln("chat:1 cid", last, "", false, false, 2, question),
		fmt.Sprintln("chat:2 ann", alone, "old", true, false, 1, alone),
	}, got)
}

// The backend was away for so long that a mention is too old for a notice.
func TestAnOldMentionDoesNotDropTheNoticeOfANewMessage(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		e := newEndpointInMemory(t)
		r := start(e, withMentions, e.notify)
		r.add("chat:1", "ann")
		r.write("chat:1", "", atAnn)
		r.awaitNoticed()
		r.db.SQL(`UPDATE starling.messages SET at = at - interval '2 h';
			UPDATE starling.mentions SET at = at - interval '2 h'`)
		last := r.write("chat:1", "", `"bye"`)
		r.awaitNoticed()
		e.take()
		r.db.SQL(`INSERT INTO starling.notices (channel, member, after, until)
			VALUES ('chat:1', 'ann', 'epoch', ` + gatewayNow() + `)`)
		r.gws[0].Stop()
		r.start(1)
		r.awaitNoticed()
		got := e.take()
		require.Len(t, got, 1)
		require.Equal(t, []any{last, false}, []any{got[0].MID, got[0].Mention})
	})
}

// startRollout starts two gateways whose rules ask for no hints. rollOut adds one with other
// settings.
func startRollout(t *testing.T, edit func(*gateway.Config, *gateway.Options)) (_ *roomsTest, rollOut func() *server) {
	t.Helper()
	r, api, isNew := startRooms(t, 1, edit), withAPI(t), false
	r.gws[0].Stop()
	mesh := gatewaytest.StartMesh(t, 2, func(c *gateway.Config, o *gateway.Options) {
		api(c, o)
		r.edit(c, o)
		if !isNew {
			configure(c, `history.rules=[{channels: ["chat:*"], keep: 720h}, {channels: ["quiet:*"], keep: 720h},
				{channels: ["brief:*"]}]`)
		}
	})
	r.gws = []*server{newServer(t, mesh.Servers[0]), newServer(t, mesh.Servers[1])}
	return r, func() *server {
		isNew = true
		mesh.Add(1)
		return newServer(t, mesh.Servers[2])
	}
}

// Gateways get the rule one after the other, while members write all kinds of payloads.
func TestTurningOnMentionsUnderLoad(t *testing.T) {
	t.Parallel()
	r, rollOut := startRollout(t, withMentions)
	r.add("chat:1", "ann", "ben")
	ben := r.connect(0, "ben")
	require.Equal(t, []any{"about"}, ben.welcome.get(t, "features"))
	require.Equal(t, "bad_request", ben.ask("mentions", "{}").get(t, "code"))
	payloads := []string{
		atAnn, `{"notify":["ann\u0000","\ud800","ann"]}`, `{"notify":"ann"}`, `{"mentions":[[[[{"id":"ann"}]]]]}`, "null",
	}
	var (
		sent    []string
		writing sync.WaitGroup
		done    = make(chan struct{})
	)
	next := rollOut()
	writing.Go(func() {
		for i := range 2000 {
			select {
			case <-done:
				return
			default:
			}
			var got struct{ MID string }
			body := `{"type":"chat","from":"ben","payload":` + payloads[i%len(payloads)] + "}"
			next.api("POST", "/v1/channels/chat:1/publish", body).ok(&got)
			sent = append(sent, got.MID)
		}
	})
	count := func(table string) string { return r.db.SQL("SELECT count(*) FROM starling." + table)[0] }
	eventually(t, func() bool { return len(count("messages")) > 1 }, "ten messages")
	r.gws[0].Stop()
	r.gws[1].Stop()
	eventually(t, func() bool { return len(count("mentions")) > 1 }, "ten mentions")
	close(done)
	writing.Wait()
	r.awaitRow(sent[len(sent)-1])
	require.Equal(t, fmt.Sprint(len(sent)), count("messages WHERE channel = 'chat:1'"))
	r.gws = []*server{next}
	require.NotEmpty(t, r.connect(0, "ann").mentions(100))
}
