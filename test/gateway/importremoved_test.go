package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

func (r *roomsTest) succeed(method, path, body string) {
	r.t.Helper()
	r.gws[0].retried(method, path, body).ok(&struct{}{})
}

func TestAnImportBringsBackNothingThatWasChangedHere(t *testing.T) {
	t.Parallel()
	withOneAndSeveral(t, func(t *testing.T, r *roomsTest) {
		by := func(member, line string) string { return strings.Replace(line, `"ben"`, `"`+member+`"`, 1) }
		lines := []string{
			oldMessage("chat:1", "edited", hoursAgo(9)), oldMessage("chat:1", "deleted", hoursAgo(8)),
			by("eve", oldMessage("chat:1", "erased", hoursAgo(7))), oldMessage("chat:2", "emptied", hoursAgo(9)),
			oldMember("chat:1", "ann"), oldMember("chat:1", "removed"), oldMember("chat:1", "demoted", `"role":"admin"`),
			oldMember("chat:1", "eve", `"read":"edited"`),
			`{"kind":"room","channel":"chat:1","data":"old"}`, `{"kind":"room","channel":"chat:2","data":"old"}`,
		}
		require.Empty(t, r.bring(lines...))
		r.succeed("PUT", "/v1/channels/chat:1/messages/"+midOf("edited"), `{"payload":"new"}`)
		r.succeed("DELETE", "/v1/channels/chat:1/messages/"+midOf("deleted"), "")
		r.succeed("DELETE", "/v1/members/eve/messages", "")
		r.succeed("DELETE", "/v1/channels/chat:2/messages", "")
		r.remove("chat:1", "removed")
		r.remove("chat:1", "banned") // who is only in the second file
		r.db.SQL(`SELECT starling.update_member('chat:1', 'demoted', 'member'),
			starling.set_room('chat:1', '"new"'::text), starling.set_room('chat:2', NULL::text)`)
		r.db.SQL("DELETE FROM starling.erasures; DELETE FROM starling.membership_log") // weeks pass

		lines = append(lines, by("eve", oldMessage("chat:1", "also erased", hoursAgo(6))),
			oldMessage("chat:2", "older", hoursAgo(20)), oldMessage("chat:2", "newer", hoursAgo(1)), oldMember("chat:1", "banned"))
		require.Len(t, r.bring(lines...), len(lines))
		require.Equal(t, []string{`"new"`},
			r.db.SQL("SELECT payload FROM starling.messages WHERE channel ~ '^chat' AND payload IS NOT NULL"))
		require.Equal(t, []string{"ann member", "demoted member", "eve member"},
			r.db.SQL("SELECT member || ' ' || role FROM starling.memberships ORDER BY 1"))
		require.Equal(t, []string{`"new"`}, r.db.SQL("SELECT data FROM starling.room_data"))

		require.Empty(t, r.bring(oldMessage("chat:1", "mention", hoursAgo(5), naming("eve")),
			oldMessage("chat:2", "after the emptying", r.afterLive())))
		require.Empty(t, r.db.SQL("SELECT member FROM starling.reads UNION ALL SELECT member FROM starling.mentions"))
	})
}

func TestAnImportBringsBackNoDeletedPerson(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	r.bring(oldMessage("chat:1", "1", hoursAgo(9)), oldMember("chat:1", "ben", `"read":"1"`))
	r.succeed("DELETE", "/v1/members/ben", "")
	r.db.SQL("DELETE FROM starling.erasures") // weeks pass
	require.Equal(t, []int{0, 1, 2, 3}, r.bring(
		oldMessage("chat:1", "1", hoursAgo(9)), oldMessage("chat:2", "later", r.afterLive()),
		oldMember("chat:1", "ben", `"read":"1"`), oldMember("chat:2", "ben"),
		strings.Replace(oldMessage("chat:1", "2", hoursAgo(8), naming("ben")), `"ben"`, `"ann"`, 1)))
	require.Empty(t, r.db.SQL(`SELECT member FROM starling.memberships UNION ALL SELECT member FROM starling.reads
		UNION ALL SELECT member FROM starling.mentions UNION ALL SELECT sender FROM starling.messages WHERE sender = 'ben'`))
}

func TestAnImportShowsNobodyAHiddenPast(t *testing.T) {
	t.Parallel()
	withOneAndSeveral(t, func(t *testing.T, r *roomsTest) {
		const path = "/v1/channels/chat:1/memberships/"
		r.bring(oldMessage("chat:1", "1", hoursAgo(9), naming("added")))
		r.add("chat:1", "added", "shown")
		r.succeed("PUT", path+"newcomer", `{"hidePast":true}`)
		r.succeed("PUT", path+"shown", `{"hidePast":false}`)
		live := r.write("chat:1", "", text("live"))
		newcomer, added := &recorder{peer: r.elsewhere("newcomer")}, r.elsewhere("added")
		newcomer.ask("join", `{"channel":"chat:1"}`)
		added.ask("join", `{"channel":"chat:1"}`)

		lines := []string{oldMessage("chat:1", "2", hoursAgo(7), naming("added"))}
		for _, member := range []string{"added", "imported", "shown"} {
			lines = append(lines, oldMember("chat:1", member, `"hiddenUntil":`+hoursAgo(6), `"since":`+hoursAgo(2), `"read":"1"`))
		}
		r.bring(append(lines, oldMember("chat:1", "newcomer", `"since":`+hoursAgo(20)))...)
		r.bring(oldMessage("chat:1", "3", hoursAgo(3), naming("newcomer")))
		newcomer.until(hub.TypeGap)
		require.Equal(t, []string{live}, newcomer.scrolled())
		require.Empty(t, newcomer.mentions(9))
		for _, p := range []*peer{added, r.elsewhere("imported")} {
			require.Equal(t, []string{midOf("3"), live}, p.scrolled())
			require.Empty(t, p.mentions(9))
			require.Equal(t, 2, p.unreadInRoom())
		}
		require.Equal(t, append(midsOf("1", "2", "3"), live), r.elsewhere("shown").scrolled())
	})
}

func TestAnExportSaysExactlyWhatIsUnread(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	var lines []string
	for i, about := range []string{"", "", "1", "1"} {
		lines = append(lines, oldMessage("chat:1", fmt.Sprint(i+1), hoursAgo(9-2*i), naming("ann"), fmt.Sprintf(`"about":%q`, about)))
	}
	r.bring(append(lines, oldMember("chat:1", "ann", `"unreadAfter":`+hoursAgo(8), `"unreadMentions":["2","3"]`))...)
	ann := r.connect(0, "ann")
	require.Equal(t, 1, ann.unreadInRoom())
	require.Equal(t, []string{midOf("4"), midOf("3") + "*", midOf("2") + "*", midOf("1")}, ann.mentions(9))
}

func TestAnImportAddsNoMentionByABlockedAuthor(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	r.add("chat:1", "ann", "cleo", "dan")
	r.setBlock("ann", "ben", true)
	r.bring(oldMessage("chat:1", "1", hoursAgo(9), `"payload":{"mentions":[{"id":"ann"},{"id":"cleo"},{"id":"dan"}]}`),
		`{"kind":"block","member":"cleo","other":"ben"}`)
	require.Equal(t, []string{"dan"}, r.db.SQL("SELECT member FROM starling.mentions"))
}

func TestAnImportBringsBackNoErasedMessageAfterAFailover(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 1, withEverything)
	r.add("chat:1", "ann", "ben")
	r.succeed("POST", "/v1/channels/chat:1/publish", `{"type":"message","from":"ben","payload":{"text":"live"}}`)
	failOver := replicate(r.server)
	r.succeed("DELETE", "/v1/members/ben/messages", "")
	failOver()
	r.succeed("POST", "/v1/channels/chat:1/publish", `{"type":"message","from":"ann","payload":{"text":"live"}}`)
	eventually(t, func() bool { return len(r.db.SQL("SELECT at FROM starling.erasures")) > 0 }, "the erasure is repeated")
	require.Equal(t, []int{0}, r.bring(oldMessage("chat:1", "1", hoursAgo(9))))
}
