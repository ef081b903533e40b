package gateway_test

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// tablesWith returns the tables in which any column has a text, also as bytes.
func (r *roomsTest) tablesWith(text string) (found []string) {
	r.t.Helper()
	for _, table := range r.db.SQL("SELECT tablename FROM pg_tables WHERE schemaname = 'starling' ORDER BY 1") {
		found = append(found, r.db.SQL(fmt.Sprintf(
			`SELECT '%[1]s' FROM starling.%[1]s t WHERE strpos(t::text, '%s') + strpos(t::text, '%s') > 0 LIMIT 1`,
			table, text, hex.EncodeToString([]byte(text))))...)
	}
	return found
}

func (r *roomsTest) deleteMember(member string) {
	r.t.Helper()
	eventually(r.t, func() bool {
		var got httpapi.Erased
		r.gws[0].retried("DELETE", "/v1/members/"+member, "").ok(&got)
		return !got.More
	}, "the deletion")
}

func TestDeletedMemberIsInNoTable(t *testing.T) {
	t.Parallel()
	const cleo = "cleo.example"
	r := startRooms(t, 2, withEverything)
	r.db.SQL(`SELECT starling.add_member('chat:' || n, '` + cleo + `') FROM generate_series(1, 230) n`)
	r.add("chat:1", "ben")
	r.setMember("chat:2", cleo, `{"role":"admin","data":{"name":"`+cleo+`"}}`)
	r.remove("chat:3", cleo)
	titled := func(channel, member, title, ids string) string {
		return oldMember(channel, member, `"data":{"title":"`+title+`","avatar":"https://`+cleo+`","titleOf":[`+ids+`]}`)
	}
	r.bring(titled("chat:3", "fay", "Cleo, M.", `"`+cleo+`"`), titled("chat:4", "fay", "Ben, Cleo, …", `"ben","`+cleo+`",""`))
	r.setBlock(cleo, "dan", true)
	r.setBlock("dan", cleo, true)
	token := r.sign(jwt.MapClaims{"sub": cleo})
	p := r.connect(1, cleo)
	p.join("chat:1")
	file := r.upload(p, "cat.png", photo(100))
	r.upload(p, "never sent.png", photo(101))
	own := result[struct{ MID string }](t,
		p.ask("publish", `{"channel":"chat:1","type":"chat","key":"k1","payload":%s}`, listing(file.ID))).MID
	mention := r.write("chat:1", own, `{"text":"hi","notify":["`+cleo+`"]}`)
	his := r.write("chat:1", "", `{"text":"hello"}`)
	r.gws[0].retried("POST", "/v1/members/"+cleo+"/read", `{"channel":"chat:1"}`).ok(new(any))
	r.gws[0].retried("POST", "/v1/members/"+cleo+"/read",
		fmt.Sprintf(`{"channel":"chat:1","about":%q,"mid":%q}`, own, mention)).ok(new(any))
	result[any](t, p.ask("edit", `{"channel":"chat:1","mid":%q,"payload":{"text":"hello!"}}`, his))
	result[any](t, p.report(his, "rude"))
	result[any](t, p.review(&r.reports("")[0], "dismissed"))
	r.db.SQL(`INSERT INTO starling.notices VALUES ('chat:1', '` + cleo + `', now() - interval '1 s', now(), now() + interval '1 day');
		INSERT INTO starling.devices VALUES ('', 'd', '` + cleo + `', '', 'fcm', 'token', NULL, now(), now());
		INSERT INTO starling.notice_queues VALUES ('fcm', 'chat:1', '` + cleo + `', 'd', now(), now());
		INSERT INTO starling.webhook_events (events) VALUES ('[{"id":"1","member":"` + cleo + `"}, {"id":"2","member":"ben"}]')`)
	filled := []string{
		"blocks", "changes", "files", "imported_titles", "membership_counts", "membership_log", "memberships", "mentions",
		"messages", "reads", "report_reasons", "reports", "thread_reads", "webhook_events",
	}
	eventually(t, func() bool {
		found := r.tablesWith(cleo)
		return !slices.ContainsFunc(filled, func(table string) bool { return !slices.Contains(found, table) })
	}, "these tables have her id")

	r.deleteMember(cleo)
	require.Equal(t, []string{"messages"}, r.tablesWith(cleo))
	require.Equal(t, []string{mention}, r.db.SQL("SELECT mid FROM starling.messages m WHERE m::text ~ '"+cleo+"'"),
		"what Ben has written stays")
	r.gws[0].retried("DELETE", "/v1/channels/chat:1/messages/"+mention, "").ok(new(any))
	eventually(t, func() bool { return len(r.tablesWith(cleo)) == 0 }, "Ben's message is deleted")

	require.Equal(t, []string{"membership chat:1 ben"}, outline(r.exported(shopKey, "channel=chat:1", nil)[:1]))
	require.Equal(t, []string{`[{"id":"2","member":"ben"}]`},
		r.db.SQL("SELECT convert_from(events, 'UTF8') FROM starling.webhook_events"))
	r.awaitFiles()
	var member httpapi.Member
	eventually(t, func() bool {
		r.gws[0].api("GET", "/v1/members/"+cleo, "").ok(&member)
		return len(member.Connections) == 0
	}, "the connection ends")
	require.Equal(t, http.StatusUnauthorized, r.gws[1].refused("", bearer(token)).StatusCode)
	r.deleteMember(cleo) // it can be repeated
	var imported portable.Result
	r.gws[1].retried("POST", "/v1/import", `{"lines":[{"kind":"membership","channel":"chat:new","member":"`+cleo+`"},
		{"kind":"block","member":"eve","other":"`+cleo+`"},
		{"kind":"message","channel":"chat:1","id":"1","at":"`+time.Now().Format(time.RFC3339)+`","from":"`+cleo+`","payload":1}]}`).
		ok(&imported)
	require.Equal(t, []int{0, 1, 2}, imported.Existing, "no import brings her back")
	r.bring(titled("chat:5", "fay", "Cleo, Ben", `"`+cleo+`","ben"`))
	require.Equal(t, []string{"…", "Ben, …, …", "…, Ben"},
		r.db.SQL("SELECT data->>'title' FROM starling.memberships WHERE member = 'fay' ORDER BY channel"))
	require.Empty(t, r.tablesWith(cleo))
}

func TestADeletedMemberStaysDeletedAfterAFailover(t *testing.T) {
	t.Parallel()
	const cleo = "cleo.example"
	r := startRoomsWithServer(t, 1, withEverything)
	r.add("chat:1", "ben", cleo)
	r.bring(oldMember("chat:2", "ben", `"data":{"title":"Cleo","titleOf":["`+cleo+`"]}`))
	r.setBlock(cleo, "dan", true)
	r.setBlock("dan", cleo, true)
	r.deleteMember("reborn")
	r.add("chat:1", "reborn")
	failOver := replicate(r.server)
	r.deleteMember(cleo)

	failOver()
	eventually(t, func() bool { return len(r.tablesWith(cleo)) == 0 }, "the deletion is repeated")
	require.Equal(t, []int{0}, r.bring(oldMember("chat:3", cleo)), "no import brings her back")
	require.Equal(t, []string{"ben", "reborn"}, r.db.SQL("SELECT DISTINCT member FROM starling.memberships ORDER BY 1"))
}

func TestAFailoverUndoesNoLargeDeletionAndLaterMessagesStay(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/v1/members/ben", "/v1/members/ben/messages", "/v1/channels/chat:1/messages"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			r := startRoomsWithServer(t, 1, withEverything, set("capacity.historyBytes=1048576")) // for about 270 deletions
			var lines []string
			for i := range 600 {
				lines = append(lines, oldMessage("chat:1", fmt.Sprint(i), hoursAgo(9)))
			}
			r.bring(lines...)
			failOver := replicate(r.server)
			eventually(t, func() bool {
				var got httpapi.Erased
				r.gws[0].retried("DELETE", path, "").ok(&got)
				return !got.More
			}, "the deletion")
			r.succeed("POST", "/v1/channels/chat:1/publish", `{"type":"message","from":"ben","payload":"later"}`)
			const (
				notes = "SELECT max(at) FROM starling.removals"
				texts = "SELECT payload FROM starling.messages WHERE channel = 'chat:1' AND payload IS NOT NULL"
			)
			ended := r.db.SQL(notes)

			failOver()
			eventually(t, func() bool {
				return slices.Equal(r.db.SQL(notes), ended) && slices.Equal(r.db.SQL(texts), []string{`"later"`})
			}, "the deletion is repeated")
		})
	}
}

func TestDeletingAMemberNeedsAKeyForEverything(t *testing.T) {
	t.Parallel()
	for limits, want := range map[string]int{
		"members": http.StatusForbidden, "edit": http.StatusForbidden, "members,edit chat:*": http.StatusForbidden,
		"members,edit": http.StatusOK, // also without tokens and a database
	} {
		s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
			configure(c, "auth.apiKeysSecretRef="+secretWith(t, c, "shop "+shopKey+" "+limits))
		})
		require.Equal(t, want, s.api("DELETE", "/v1/members/cleo", "").Status, limits)
	}
}

// setAll sets memberships until all gateways have confirmed that.
func (r *roomsTest) setAll(entries ...string) {
	r.t.Helper()
	eventually(r.t, func() bool {
		var got struct{ Results []httpapi.MembershipSet }
		r.gws[0].retried("POST", "/v1/memberships", `{"memberships":[`+strings.Join(entries, ",")+`]}`).ok(&got)
		require.Len(r.t, got.Results, len(entries))
		return !slices.ContainsFunc(got.Results, func(result httpapi.MembershipSet) bool { return result.Partial })
	}, "a confirmed batch")
}

func TestBatchOfMembershipsIsLikeSingleOnes(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withFiles, delayChanges)
	r.setMember("chat:1", "ann", "")
	r.post("chat:1", "ben", "before")
	ann := r.connect(1, "ann")
	ann.join("chat:1")
	entries := []string{
		`{"channel":"chat:1","member":"ann","role":"reader"}`,
		`{"channel":"chat:1","member":"cy","caughtUp":true,"data":1}`,
		`{"channel":"chat:1","member":"di","muted":true}`,
	}
	for len(entries) < 1000 {
		entries = append(entries, fmt.Sprintf(`{"channel":"chat:2","member":"u%d"}`, len(entries)))
	}
	r.setAll(entries...)
	refusal := ann.ask("publish", `{"channel":"chat:1","type":"chat","payload":1}`)
	require.Equal(t, string(protocol.CodeForbidden), refusal.get(t, "code"), "the role applies on the other gateway")
	r.setAll(entries[1], `{"channel":"chat:1","member":"ed","hidePast":true}`)
	eventually(t, func() bool { // a repetition would find the member, so each attempt has a new one
		var got struct{ Results []httpapi.MembershipSet }
		fresh := fmt.Sprintf(`{"channel":"chat:3","member":%q}`, rand.Text())
		a := r.gws[0].api("POST", "/v1/memberships", `{"memberships":[`+fresh+","+entries[1]+`]}`)
		if a.Status == http.StatusServiceUnavailable {
			return false
		}
		a.ok(&got)
		require.Equal(t, []bool{true, false}, []bool{got.Results[0].Added, got.Results[1].Added})
		return true
	}, "an answer")
	require.Equal(t, []string{"ann,reader,f,f,f", "cy,member,1,f,t,f", "di,member,t,f,f", "ed,member,f,t,t"},
		r.db.SQL(`SELECT concat_ws(',', member, role, data, muted, caught_up IS NOT NULL, hidden_until IS NOT NULL)
			FROM starling.memberships WHERE channel = 'chat:1' ORDER BY member`))
	require.Equal(t, []string{"997"}, r.db.SQL("SELECT count(*) FROM starling.memberships WHERE channel = 'chat:2'"))
}

func TestMemberWithTooManyRoomsDoesNotStopABatch(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.db.SQL(`INSERT INTO starling.memberships (channel, member) SELECT 'chat:r' || n, 'bot' FROM generate_series(1, 5000) n`)
	p := r.gws[0].retried("POST", "/v1/memberships", `{"memberships":[{"channel":"chat:1","member":"ann"},
		{"channel":"chat:1","member":"bot"},{"channel":"chat:1","member":"cy"}]}`).problem(http.StatusBadRequest, "bad_request")
	require.Equal(t, "/memberships/1", p.Pointer)
	require.Contains(t, p.Detail, "limit of 5000 memberships")
	require.Equal(t, []string{"ann", "cy"}, r.db.SQL("SELECT member FROM starling.memberships WHERE channel = 'chat:1' ORDER BY 1"))
}

func TestBatchIsPartialDuringAnOverlap(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.start(1)
	eventually(t, func() bool {
		a := r.gws[0].retried("POST", "/v1/memberships", `{"memberships":[{"channel":"chat:1","member":"ann"},
			{"channel":"chat:1","member":"ben"}]}`)
		return strings.Count(string(a.Body), `"partial":true`) == 2
	}, "the other instance")
}
