package gateway_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/chat/reports"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/checks"
	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// withReports gives "chat:*" reports and files. The role "moderator" may delete there, and so may
// tokens with the claim staff, which allows nothing else.
func withReports(c *gateway.Config, _ *gateway.Options) {
	configure(c, `history.rules=[{channels: ["chat:*"], messages: 5, keep: 720h, files: true, reports: true},
		{channels: ["quiet:*"], keep: 720h}]`,
		`auth.rules=[{channels: ["*:*"], allow: [join, presence, history, publish], to: {type: Membership}},
			{channels: ["*:*"], allow: [delete], to: {type: Membership, roles: [moderator]}},
			{channels: ["chat:*"], allow: [delete], to: {type: Claim, claim: staff, values: ["true"]}}]`)
}

// forReports makes a gateway send reports to the endpoint.
func (e *endpoint) forReports(c *gateway.Config, _ *gateway.Options) {
	configure(c, fmt.Sprintf("webhooks=[{url: %q, secretRef: %s, allowPrivateNetworks: true, events: [message_reported]}]",
		e.URL, secretWith(e.t, c, webhookSecret)))
}

// reportsIn waits for a number of events in a channel, and returns all so far.
func (e *endpoint) reportsIn(channel string, n int) (list []webhooks.Event) {
	e.t.Helper()
	eventually(e.t, func() bool {
		e.mu.Lock()
		defer e.mu.Unlock()
		list = slices.DeleteFunc(slices.Clone(e.events), func(x webhooks.Event) bool { return x.Channel != channel })
		return len(list) >= n
	}, "the webhook")
	return list
}

type reportEntry struct {
	protocol.ReportEntry
	Message struct {
		Channel, MID, From string
		Rev                int
		Payload            json.RawMessage
	} `json:"message"`
}

type reportPage struct {
	Reports   []reportEntry
	Moderator bool
	Next      string
}

func (p *peer) report(mid, reason string) frame {
	p.t.Helper()
	return p.reportIn("chat:1", mid, reason)
}

func (p *peer) reportIn(channel, mid, reason string) frame {
	p.t.Helper()
	return p.ask("report", `{"channel":%q,"mid":%q,"reason":%q}`, channel, mid, reason)
}

// queue returns the channel and payload of each report that the member gets in one channel or all.
// It starts again if an event comes meanwhile, so the connection hears of the next change.
func (p *peer) queue(channel string) (list []string) {
	p.t.Helper()
	fields := map[string]any{"limit": 2}
	if channel != "" {
		fields["channel"] = channel
	}
	for fields["cursor"] != "" {
		payload, err := json.Marshal(fields)
		require.NoError(p.t, err)
		p.say(`{"type":"reports","id":"queue","payload":%s}`, payload)
		f, isOutdated := p.next(), false
		for ; string(f.ID) != `"queue"`; f = p.next() {
			isOutdated = isOutdated || f.Type == protocol.TypeReports
		}
		if isOutdated || f.Type == "error" && f.get(p.t, "code") == "unavailable" {
			return p.queue(channel)
		}
		page := result[reportPage](p.t, f)
		for _, entry := range page.Reports {
			list = append(list, entry.Message.Channel+" "+strings.Trim(string(entry.Message.Payload), `"`))
		}
		fields["cursor"] = page.Next
	}
	return list
}

// hearsOf reports whether something that happens on the member's gateway causes an event. Events
// also have other causes, such as the time, but not three in a row.
func (p *peer) hearsOf(happen func()) bool {
	p.t.Helper()
	for range 3 {
		p.queue("")
		if happen(); !slices.Contains(p.pending(), protocol.TypeReports) {
			return false
		}
	}
	return true
}

// review takes a report, or closes it with an outcome.
func (p *peer) review(report *reportEntry, outcome string) frame {
	p.t.Helper()
	if outcome != "" {
		outcome = fmt.Sprintf(`,"outcome":%q`, outcome)
	}
	return p.ask("review", `{"channel":%q,"id":%q%s}`, report.Message.Channel, report.ID, outcome)
}

// reports returns a page of the backend's list.
func (r *roomsTest) reports(query string) []reportEntry {
	r.t.Helper()
	var page reportPage
	r.gws[0].retried("GET", "/v1/reports?"+query, "").ok(&page)
	return page.Reports
}

func (r *roomsTest) connectStaff(index int, member string) *peer {
	r.t.Helper()
	p := r.gws[index].dialRaw("", bearer(r.sign(jwt.MapClaims{"sub": member, "staff": true})))
	p.expect("welcome")
	return p
}

// reported publishes a text, lets a member report it, and returns the report.
func (r *roomsTest) reported(by *peer, channel, from, text string) *reportEntry {
	r.t.Helper()
	result[any](r.t, by.reportIn(channel, r.post(channel, from, text), "rude"))
	list := r.reports("limit=100&channel=" + channel)
	return &list[len(list)-1]
}

// The cases share gateways, and each has its own members and rooms.
func TestReports(t *testing.T) { //nolint:tparallel // the cases share a database
	t.Parallel()
	e := newEndpoint(t)
	shared := startRooms(t, 2, withReports, e.forReports)
	for _, c := range []struct {
		name string
		run  func(*roomsTest, *endpoint)
	}{
		{"a report keeps the message as it was", keepsTheMessage},
		{"only readers can report, and only so often", limitsReporters},
		{"the queue is live, and only for moderators", showsTheQueue},
		{"two moderators never handle one report", handlesOnce},
		{"moderators get neither their own messages nor their hidden past", hidesFromModerators},
		{"a page finds its reports among those of others", pagesThroughOthers},
		{"the backend lists and closes reports", servesTheBackend},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := *shared
			r.t, r.gws = t, nil
			for _, s := range shared.gws {
				own := *s
				own.t = t
				r.gws = append(r.gws, &own)
			}
			r.db.SQL("TRUNCATE starling.reports, starling.report_reasons")
			c.run(&r, e)
		})
	}
}

func keepsTheMessage(r *roomsTest, e *endpoint) {
	t, message := r.t, "/v1/channels/chat:a/messages/"
	r.add("chat:a", "ann", "cy")
	ann, phone, cy := r.connect(0, "ann"), r.connect(1, "ann"), r.connect(1, "cy")
	r.db.SQL("ALTER TABLE starling.progress ADD CONSTRAINT away CHECK (false) NOT VALID")
	mid := r.post("chat:a", "ben", "<first>")
	require.JSONEq(t, "{}", string(cy.reportIn("chat:a", mid, "spam\nagain").Payload))
	require.Empty(t, r.db.SQL("SELECT mid FROM starling.messages WHERE channel = 'chat:a'"), "it is not archived yet")
	r.db.SQL("ALTER TABLE starling.progress DROP CONSTRAINT away")
	result[any](t, ann.reportIn("chat:a", mid, ""))
	result[any](t, phone.reportIn("chat:a", mid, "a second time"))

	r.gws[0].retried("PUT", message+mid, `{"payload":"second"}`).ok(new(any))
	result[any](t, ann.reportIn("chat:a", mid, "worse"))
	list := r.reports("")
	require.Equal(t, []bool{true, false}, []bool{list[0].Edited, list[1].Edited})
	r.gws[0].retried("DELETE", message+mid, "").ok(new(any))
	require.Equal(t, "not_found", cy.reportIn("chat:a", mid, "too late").get(t, "code"))

	var got []string
	for _, entry := range r.reports("") {
		m := entry.Message
		got = append(got, fmt.Sprintf("%s %d %s by %d, deleted: %t", m.From, m.Rev, m.Payload, entry.Count, entry.Deleted))
		for _, reason := range entry.Reasons {
			got = append(got, reason.Member+": "+reason.Text)
		}
	}
	require.Equal(t, []string{
		`ben 0 "<first>" by 2, deleted: true`, "cy: spam\nagain", "ann: ",
		`ben 1 "second" by 1, deleted: true`, "ann: worse",
	}, got)

	got = nil
	for _, x := range e.reportsIn("chat:a", 3) {
		require.Equal(t, []any{mid, "ben", list[x.Rev].ID}, []any{x.MID, x.From, x.Report})
		var text string
		require.NoError(t, json.Unmarshal(x.Message.Payload, &text))
		got = append(got, fmt.Sprint(x.Type, " ", x.Member, " ", text, " ", x.Reason))
	}
	require.ElementsMatch(t, []string{
		"message_reported cy <first> spam\nagain", "message_reported ann <first> ", "message_reported ann second worse",
	}, got)

	reportsOf := func(query string) (list []string) {
		for _, line := range r.exported(shopKey, query, nil) {
			if line.Kind == portable.Report {
				list = append(list, fmt.Sprint(line.Member, " ", line.Channel, " ", line.ID, " ", line.Reason))
			}
		}
		return list
	}
	require.Equal(t, []string{"ann chat:a mid:" + mid + " ", "ann chat:a mid:" + mid + " worse"}, reportsOf("member=ann"))
	require.Empty(t, slices.Concat(reportsOf(""), reportsOf("member=ben"), reportsOf("member=ann&channel=chat:b")))

	deep := strings.Repeat("[", 9995) + strings.Repeat("]", 9995)
	result[any](t, ann.reportIn("chat:a", r.write("chat:a", "", deep), ""))
	require.Equal(t, `"`+deep+`"`, string(r.reports("")[2].Message.Payload), "no payload breaks the list")
}

func limitsReporters(r *roomsTest, _ *endpoint) {
	t := r.t
	r.add("chat:b", "flo", "gus")
	r.add("quiet:b", "flo")
	past := r.write("chat:b", "", "1")
	r.setMember("chat:b", "hal", `{"hidePast":true}`)
	flo := r.connect(0, "flo")
	for name, test := range map[string]struct {
		got  frame
		code string
	}{
		"no member":    {r.connect(1, "eve").reportIn("chat:b", past, ""), "forbidden"},
		"hidden past":  {r.connect(1, "hal").reportIn("chat:b", past, ""), "not_found"},
		"another room": {flo.reportIn("chat:b", r.write("chat:c", "", "1"), ""), "not_found"},
		"no rule":      {flo.reportIn("quiet:b", r.write("quiet:b", "", "1"), ""), "bad_request"},
		"too long":     {flo.reportIn("chat:b", past, strings.Repeat("x", protocol.MaxReasonBytes+1)), "bad_request"},
		"no text":      {flo.ask("report", `{"channel":"chat:b","mid":%q,"reason":"\u0000"}`, past), "bad_request"},
	} {
		require.Equal(t, test.code, test.got.get(t, "code"), name)
	}
	require.Empty(t, r.reports(""))

	r.fill(reports.PerDay+10, "'chat:b'", "'ben'", "n")
	mids, devices := r.db.SQL("SELECT mid FROM starling.messages WHERE channel = 'chat:b'"), []*peer{flo, r.connect(1, "flo")}
	for i, mid := range mids { // both gateways get them at once
		devices[i%2].say(`{"type":"report","id":1,"payload":{"channel":"chat:b","mid":%q}}`, mid)
	}
	var refused []string
	for i, mid := range mids { // this also repeats those that were unavailable
		if f := devices[i%2].reportIn("chat:b", mid, ""); f.Type == "error" {
			require.Equal(t, "quota_exceeded", f.get(t, "code"))
			refused = append(refused, mid)
		}
	}
	require.Len(t, r.reports("limit=100"), reports.PerDay)
	require.Len(t, refused, len(mids)-reports.PerDay)
	result[any](t, r.connect(0, "gus").reportIn("chat:b", refused[0], "others still can"))
	r.db.SQL("UPDATE starling.report_reasons SET created = created - interval '1 day'")
	result[any](t, flo.reportIn("chat:b", refused[1], "the next day"))
}

func showsTheQueue(r *roomsTest, _ *endpoint) {
	t := r.t
	r.add("chat:d", "rita.reporter", "mo")
	r.add("chat:e", "rita.reporter", "mo")
	r.setMember("chat:d", "mo", `{"role":"moderator"}`)
	r.awaitChanges()
	rita, mo, staff := r.connect(0, "rita.reporter"), r.connect(1, "mo"), r.connectStaff(1, "sam")
	require.Empty(t, mo.queue(""))
	require.Empty(t, staff.queue(""))
	require.JSONEq(t, `{"reports":[]}`, string(rita.ask("reports", "{}").Payload))

	report := r.reported(rita, "chat:d", "ben", "one")
	mo.await(protocol.TypeReports)
	staff.await(protocol.TypeReports)
	r.reported(rita, "chat:e", "ben", "two")
	r.reported(rita, "chat:d", "ben", "three")
	require.Equal(t, []string{"chat:d one", "chat:d three"}, mo.queue(""))
	require.Equal(t, []string{"chat:d one", "chat:e two", "chat:d three"}, staff.queue(""))
	require.Equal(t, []string{"chat:e two"}, staff.queue("chat:e"))
	for _, payload := range []string{`{}`, `{"channel":"chat:d"}`} {
		require.True(t, result[reportPage](t, staff.ask("reports", "%s", payload)).Reports[0].Locked, "he can't read the room")
		require.False(t, result[reportPage](t, mo.ask("reports", "%s", payload)).Reports[0].Locked)
	}
	require.Equal(t, "forbidden", mo.ask("reports", `{"channel":"chat:e"}`).get(t, "code"))
	require.Equal(t, "forbidden", rita.review(report, "dismissed").get(t, "code"))
	r.db.SQL(`INSERT INTO starling.report_reasons SELECT n, channel, mid, rev, report, '', '2020-01-01', true
		FROM starling.report_reasons, generate_series(1, 20) n`) // those who gave no reason hide none
	page := mo.ask("reports", "{}")
	require.Contains(t, string(page.Payload), `"count":1,"reasons":[{"text":"rude"}]}],"moderator":true}`)
	require.NotContains(t, string(page.Payload), "rita")

	mo.queue("")
	r.db.SQL("SELECT starling.update_member('chat:d', 'mo', role => 'member')")
	for mo.await(protocol.TypeReports); len(mo.queue("")) > 0; {
		mo.await(protocol.TypeReports)
	}
	require.Equal(t, "forbidden", mo.review(report, "dismissed").get(t, "code"))
	r.db.SQL("SELECT starling.update_member('chat:e', 'mo', role => 'moderator')")
	eventually(t, func() bool { return slices.Equal(mo.queue(""), []string{"chat:e two"}) }, "the new role")

	require.False(t, rita.hearsOf(func() { r.reported(rita, "chat:d", "ben", "more") }))

	staff.queue("")
	staff.say(`{"type":"auth","payload":{"token":%q}}`, r.sign(jwt.MapClaims{"sub": "sam"}))
	staff.await(protocol.TypeReports)
	require.Empty(t, staff.queue(""), "the new token lacks the claim")
}

func handlesOnce(r *roomsTest, _ *endpoint) {
	t := r.t
	r.add("chat:f", "ida", "jo")
	r.setMember("chat:f", "max", `{"role":"moderator"}`)
	ida, moderators := r.connect(0, "ida"), []*peer{r.connect(0, "max"), r.connectStaff(1, "sam")}
	review := func(i int, report *reportEntry, outcome string) protocol.ReviewReply {
		return result[protocol.ReviewReply](t, moderators[i].review(report, outcome))
	}
	for i := range 5 {
		report := r.reported(ida, "chat:f", "ben", fmt.Sprint("race", i))
		for _, p := range moderators {
			p.say(`{"type":"review","id":1,"payload":{"channel":"chat:f","id":%q,"outcome":"dismissed"}}`, report.ID)
		}
		first, second := review(0, report, "dismissed"), review(1, report, "dismissed")
		require.True(t, first.Closed && second.Closed && first.Yours != second.Yours, "%v %v", first, second)
	}

	report := r.reported(ida, "chat:f", "ben", "bad")
	require.Equal(t, protocol.ReviewReply{Yours: true}, review(0, report, ""))
	require.Equal(t, protocol.ReviewReply{}, review(1, report, ""))
	require.Equal(t, protocol.ReviewReply{}, review(1, report, "dismissed"))
	r.db.SQL("UPDATE starling.reports SET reviewed = reviewed - interval '61 s'") // Max has closed his laptop
	require.Equal(t, protocol.ReviewReply{Yours: true}, review(1, report, ""))
	require.Contains(t, moderators[1].review(report, "deleted").get(t, "message"), "delete it first")
	require.Equal(t, []string{"chat:f bad"}, moderators[0].queue(""))
	result[any](t, moderators[1].ask("delete", `{"channel":"chat:f","mid":%q}`, report.Message.MID))
	require.Equal(t, protocol.ReviewReply{Yours: true, Closed: true}, review(1, report, "deleted"))
	moderators[0].await(protocol.TypeReports)
	require.Empty(t, moderators[0].queue(""))
	require.Equal(t, protocol.ReviewReply{Closed: true}, review(0, report, ""))

	dismissed := r.reports("state=closed")[0].Message.MID
	result[any](t, ida.reportIn("chat:f", dismissed, "again"))
	require.Empty(t, r.reports(""), "the same member adds nothing")
	result[any](t, r.connect(1, "jo").reportIn("chat:f", dismissed, "me too"))
	require.Equal(t, []string{"chat:f race0"}, moderators[0].queue(""), "another one opens a new report")
}

func hidesFromModerators(r *roomsTest, _ *endpoint) {
	t := r.t
	r.add("chat:g", "kim")
	kim := r.connect(0, "kim")
	past := r.reported(kim, "chat:g", "ben", "past")
	r.setMember("chat:g", "nia", `{"role":"moderator","hidePast":true}`)
	r.setMember("chat:g", "ole", `{"hidePast":true}`)
	for member, p := range map[string]*peer{"nia": r.connect(0, "nia"), "ole": r.connectStaff(0, "ole")} {
		own := r.reported(kim, "chat:g", member, "own")
		for _, channel := range []string{"", "chat:g"} {
			require.NotContains(t, p.queue(channel), "chat:g past", member)
			require.Len(t, p.queue(channel), len(r.reports(""))-2, member)
		}
		for _, report := range []*reportEntry{past, own} {
			require.Equal(t, "not_found", p.review(report, "dismissed").get(t, "code"), member)
		}
	}
	require.Len(t, r.reports(""), 3)

	nia := r.connect(0, "nia")
	require.True(t, nia.hearsOf(func() { r.reported(kim, "chat:g", "ben", "other") }))
	require.False(t, nia.hearsOf(func() { r.reported(kim, "chat:g", "nia", "own") }), "she must not learn of it")
}

func pagesThroughOthers(r *roomsTest, _ *endpoint) {
	r.db.SQL(`INSERT INTO starling.reports (id, channel, mid, rev, at, type, sender, info, about, payload, size, expires)
		SELECT 'report-' || lpad(n::text, 4, '0'), CASE WHEN n % 600 = 0 THEN 'chat:h' ELSE 'quiet:h' END, n, 0, now(), 'm',
			'ben', '', '', n, 1, now() + interval '1 day' FROM generate_series(1, 1900) n`)
	require.Equal(r.t, []string{"chat:h 600", "chat:h 1200", "chat:h 1800"}, r.connectStaff(0, "sam").queue(""))
}

func servesTheBackend(r *roomsTest, _ *endpoint) {
	t, s := r.t, r.gws[1]
	r.add("chat:i", "lea")
	r.add("chat:j", "lea")
	lea, staff := r.connect(0, "lea"), r.connectStaff(0, "sam")
	first, second := r.reported(lea, "chat:i", "ben", "one"), r.reported(lea, "chat:j", "ben", "two")
	const day = 24 * 60 * 60 * 1000
	require.InDelta(t, 90*day, first.ExpiresAt-first.TS, day/24)
	var page reportPage
	s.retried("GET", "/v1/reports?limit=1", "").ok(&page)
	require.Equal(t, second.ID, r.reports("cursor=" + page.Next)[0].ID)
	s.api("GET", "/v1/reports?state=all", "").problem(http.StatusBadRequest, "bad_request")

	closing := "/v1/reports/" + first.ID + "/close"
	s.api("POST", closing, `{"outcome":"ignored"}`).problem(http.StatusBadRequest, "bad_request")
	s.retried("POST", closing, `{"outcome":"deleted"}`).problem(http.StatusBadRequest, "bad_request")
	s.retried("POST", "/v1/reports/report-x/close", `{"outcome":"dismissed"}`).problem(http.StatusNotFound, "not_found")
	staff.queue("")
	s.retried("POST", closing, `{"outcome":"dismissed"}`).ok(new(any))
	staff.await(protocol.TypeReports)
	require.JSONEq(t, `{"closed":false}`, string(s.retried("POST", closing, `{"outcome":"dismissed"}`).Body))
	r.db.SQL("UPDATE starling.reports SET expires = expires - interval '80 days' WHERE is_open")
	result[any](t, staff.review(second, "dismissed"))

	closed := r.reports("state=closed")
	require.Empty(t, r.reports("state=open"))
	require.Equal(t, []any{protocol.Dismissed, "", "sam"}, []any{closed[0].Outcome, closed[0].ClosedBy, closed[1].ClosedBy})
	require.InDelta(t, 30*day, closed[0].ExpiresAt-closed[0].ClosedAt, day/24)
	require.InDelta(t, 10*day, closed[1].ExpiresAt-closed[1].ClosedAt, day/24, "closing never extends the 90 days")
}

func TestEvidenceOutlivesItsAuthorUntilItExpires(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		e := newEndpointInMemory(t)
		r := start(e, withReports, e.forReports)
		r.add("chat:1", "ann", "eve")
		r.setMember("chat:1", "ben", `{"role":"moderator"}`)
		r.setMember("chat:1", "mo", `{"role":"moderator"}`)
		ann, ben, mo, staff := r.connect(0, "ann"), r.connect(0, "ben"), r.connect(0, "mo"), r.connectStaff(0, "sam")
		file, unsent := r.upload(ben, "bad.png", photo(100)), r.upload(r.connect(0, "eve"), "private.png", photo(101))
		r.upload(ben, "other.png", photo(102))
		mid := r.write("chat:1", "", listing(file.ID, unsent.ID))
		awaitRequest, release := e.hold(http.StatusServiceUnavailable)
		result[any](t, ann.report(mid, "this picture"))
		awaitRequest()
		report := r.reports("")[0]
		r.gws[0].retried("DELETE", "/v1/channels/chat:1/messages/"+mid, "").ok(new(any))
		release()
		e.mu.Lock()
		e.respond = func() int { return http.StatusOK }
		e.mu.Unlock()
		first := e.reportsIn("chat:1", 1)[0] // although its message is deleted
		for name, test := range map[string]struct {
			got  frame
			code string
		}{
			"the reporter":         {ann.file(file.ID, report.ID), "forbidden"},
			"the author":           {ben.file(file.ID, report.ID), "not_found"},
			"the uploader":         {ben.file(file.ID, ""), "not_found"},
			"the deleted message":  {mo.file(file.ID, mid), "not_found"},
			"somebody else's file": {mo.file(unsent.ID, report.ID), "not_found"},
		} {
			require.Equal(t, test.code, test.got.get(t, "code"), name)
		}

		// As if its gateway had crashed after the commit.
		r.db.SQL("UPDATE starling.report_reasons SET is_sent = false, created = created - interval '1 minute'")
		r.deleteMember("ben")
		r.gws[0].retried("DELETE", "/v1/channels/chat:1/messages", "").ok(new(any))
		r.awaitFiles(file.ID)
		again := e.reportsIn("chat:1", 2)[1]
		require.Equal(t, []any{first.ID, "this picture", first.Message}, []any{again.ID, again.Reason, again.Message})
		require.Equal(t, photo(100), r.download(mo, file.ID, report.ID))
		require.Equal(t, photo(100), r.download(staff, file.ID, report.ID), "a claim needs no permission to read the room")
		require.Equal(t, "ben", r.reports("")[0].Message.From)

		result[any](t, mo.review(&report, "deleted"))
		require.Equal(t, "not_found", mo.file(file.ID, report.ID).get(t, "code"), "closed reports are only for backends")
		var found fileReply
		r.gws[0].retried("GET", "/v1/channels/chat:1/files/"+file.ID+"?mid="+report.ID, "").ok(&found)
		require.Equal(t, photo(100), r.gws[0].transfer("GET", found.URL, nil).Body)

		r.db.SQL("UPDATE starling.reports SET expires = expires - interval '30 days 1 second'")
		require.Empty(t, r.reports("state=closed"))
		require.Equal(t, http.StatusNotFound, r.gws[0].transfer("GET", found.URL, nil).Status)
		eventuallyStable(t, func() bool {
			return len(r.db.SQL("SELECT id FROM starling.reports UNION ALL SELECT report FROM starling.report_reasons")) == 0
		}, "the report is deleted")
		r.awaitFiles()
	})
}

func TestEvidenceOutlivesKeep(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withReports)
	r.add("chat:1", "ann", "ben")
	ben := r.connect(0, "ben")
	file, other := r.upload(ben, "bad.png", photo(100)), r.upload(ben, "other.png", photo(101))
	mid := r.write("chat:1", "", listing(file.ID))
	r.awaitRow(r.write("chat:1", "", listing(other.ID)))
	result[any](t, r.connect(0, "ann").report(mid, "this picture"))
	r.gws[0].Stop()
	r.db.SQL("UPDATE starling.messages SET at = at - interval '1 year'")
	r.start(1)
	eventually(t, func() bool {
		return len(r.db.SQL("SELECT 1 FROM starling.messages WHERE channel = 'chat:1'")) == 0
	}, "expiry")
	r.awaitFiles(file.ID)
	report := r.reports("")[0]
	require.JSONEq(t, listing(file.ID), string(report.Message.Payload))
	require.Equal(t, photo(100), r.download(r.connectStaff(0, "sam"), file.ID, report.ID))
}

func TestAKeyOnlyGetsTheReportsOfItsChannels(t *testing.T) {
	t.Parallel()
	const limited, reader = "limited-0123456789abcdefghijklmnopqrstuvwxyz", "reader-0123456789abcdefghijklmnopqrstuvwxyz"
	r := startRooms(t, 1, withReports, func(c *gateway.Config, _ *gateway.Options) {
		keys := "shop " + shopKey + "\nlimited " + limited + " edit chat:2\nreader " + reader + " history"
		configure(c, "auth.apiKeysSecretRef="+secretWith(t, c, keys))
	})
	r.add("chat:1", "ann")
	r.add("chat:2", "ann")
	ann := r.connect(0, "ann")
	other, own := r.reported(ann, "chat:1", "ben", "one"), r.reported(ann, "chat:2", "ben", "two")
	as := func(key, method, path, body string) (a answer) {
		eventually(t, func() bool {
			a = r.gws[0].request(method, path, body, "Authorization", "Bearer "+key, "Content-Type", "application/json")
			return a.Status != http.StatusServiceUnavailable
		}, path)
		return a
	}
	var page reportPage
	as(limited, "GET", "/v1/reports", "").ok(&page)
	require.Equal(t, []reportEntry{*own}, page.Reports)
	as(limited, "GET", "/v1/reports?channel=chat:1", "").problem(http.StatusForbidden, "forbidden")
	as(limited, "POST", "/v1/reports/"+other.ID+"/close", `{"outcome":"dismissed"}`).problem(http.StatusNotFound, "not_found")
	as(reader, "GET", "/v1/reports", "").problem(http.StatusForbidden, "forbidden")
}

func TestAModeratorWhomTheBackendAppointsGetsTheReportsOfAChannel(t *testing.T) {
	t.Parallel()
	var isFired atomic.Bool
	r := startRooms(t, 1, withReports, func(c *gateway.Config, o *gateway.Options) {
		c.Auth.Rules = append(c.Auth.Rules, settings.ChannelRule{
			Channels: []string{"chat:*"}, Allow: []string{"delete"},
			To: &settings.RuleAudience{Type: settings.AudienceBackend},
		})
		o.Check = func(_ context.Context, _ checks.Kind, list []checks.Check) ([]checks.Result, error) {
			results := make([]checks.Result, len(list))
			for i, check := range list {
				if check.Member == "mo" && !isFired.Load() {
					results[i].Allow = auth.Delete
				}
			}
			return results, nil
		}
	})
	r.add("chat:1", "ann")
	ann, mo := r.connect(0, "ann"), r.connect(0, "mo")
	first := r.reported(ann, "chat:1", "ben", "one")
	r.reported(ann, "chat:1", "ben", "two")
	require.Equal(t, []string{"chat:1 one", "chat:1 two"}, mo.queue("chat:1"))
	require.Equal(t, "forbidden", ann.ask("reports", `{"channel":"chat:1"}`).get(t, "code"))
	result[any](t, mo.review(first, "dismissed"))
	require.Equal(t, []string{"chat:1 two"}, mo.queue("chat:1"))

	isFired.Store(true)
	r.gws[0].retried("POST", "/v1/members/mo/recheck", "").ok(new(any))
	require.Equal(t, "forbidden", mo.ask("reports", `{"channel":"chat:1"}`).get(t, "code"))
}
