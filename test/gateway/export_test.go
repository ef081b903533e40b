package gateway_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/portable"
)

// exported follows the pages of an export, each on another gateway, and returns their lines. It
// passes each page to seen, which may be nil.
func (r *roomsTest) exported(key, query string, seen func(portable.Page, answer)) (lines []portable.Line) {
	r.t.Helper()
	for n, cursor := 0, ""; ; n++ {
		var page portable.Page
		a := r.gws[n%len(r.gws)].retried("GET", "/v1/export?"+query+"&cursor="+cursor, "", "Authorization", "Bearer "+key)
		a.ok(&page)
		if seen != nil {
			seen(page, a)
		}
		if lines, cursor = append(lines, page.Lines...), page.Next; cursor == "" {
			return lines
		}
	}
}

// outline describes lines by their kind, their channel, and the member or the payload.
func outline(lines []portable.Line) (list []string) {
	for _, l := range lines {
		list = append(list, fmt.Sprintf("%s %s %s%s%s", l.Kind, l.Channel, l.Member, string(l.Payload), string(l.Data)))
	}
	return list
}

// fill inserts n messages whose payloads count from 1. channel, sender and payload are SQL.
func (r *roomsTest) fill(n int, channel, sender, payload string) {
	r.t.Helper()
	r.db.SQL(fmt.Sprintf(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT gen_random_uuid(), %s, date_trunc('hour', now()) - interval '2 hours' + n / 7 * interval '1 ms', 5, n, 'chat',
			%s, to_json(%s), 0 FROM generate_series(1, %d) n`, channel, sender, payload, n))
}

func TestExportHasWhatWasJustConfirmed(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withEverything)
	r.setMember("chat:1", "ann", "")
	r.gws[0].api("PUT", "/v1/channels/chat:1/room", `{"data":"Launch"}`).ok(new(any))
	want := []string{`room chat:1 "Launch"`, "membership chat:1 ann"}
	r.gws[0].open("chat:1", "") // is left out until it ends
	for i := range 5 {
		r.post("chat:1", "ben", fmt.Sprint(i))
		r.db.SQL(fmt.Sprintf(`SELECT starling.publish('chat:1', 'chat', '%d')`, i))
		want = append(want, fmt.Sprintf(`message chat:1 "%d"`, i), fmt.Sprint("message chat:1 ", i))
		require.ElementsMatch(t, want, outline(r.exported(shopKey, "channel=chat:1", nil)))
		r.db.SQL(fmt.Sprintf(`SELECT starling.publish('chat:2', 'chat', '%d')`, i))
		require.Contains(t, outline(r.exported(shopKey, "", nil)), fmt.Sprint("message chat:2 ", i))
	}
}

func TestExportPagesThroughLargeRooms(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.fill(4500, "'chat:a'", "'ann'", "n")
	r.fill(100, "'chat:b'", "'ann'", "repeat('x', 60000)")
	r.db.SQL(`SELECT starling.add_member('chat:a', 'u' || n), starling.add_member('chat:r' || n, 'ann'),
		starling.set_room('chat:r' || n, n::text) FROM generate_series(1, 1100) n`)
	counts, number := make(map[string]int), 0
	lines := r.exported(shopKey, "", func(page portable.Page, a answer) {
		require.LessOrEqual(t, len(page.Lines), 2000)
		require.Less(t, len(a.Body), 3<<20)
	})
	for _, l := range lines {
		counts[fmt.Sprintf("%s %.6s", l.Kind, l.Channel)]++
		if l.Kind == portable.Message && l.Channel == "chat:a" {
			number++
			require.Equal(t, fmt.Sprint(number), string(l.Payload), "equal times keep their order")
		}
	}
	require.Equal(t, map[string]int{
		"room chat:r": 1100, "membership chat:a": 1100, "membership chat:r": 1100,
		"message chat:a": 4500, "message chat:b": 100, "message quiet:": counts["message quiet:"],
	}, counts)
	require.Len(t, r.exported(shopKey, "channel=chat:a", nil), 1100+4500)
	require.Len(t, r.exported(shopKey, "member=ann", nil), 1100+1100+4500+100)
}

func TestCopyOfAMemberHasNobodyElse(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann", "ben")
	r.add("chat:2", "ben")
	r.db.SQL(`SELECT starling.set_room('chat:1', '1'::text), starling.set_room('chat:2', '2'::text)`)
	r.post("chat:1", "ben", "his")
	r.post("chat:1", "ann", "hers")
	r.post("chat:3", "ann", "before she left")
	require.Equal(t, []string{"room chat:1 1", "membership chat:1 ann", `message chat:1 "hers"`, `message chat:3 "before she left"`},
		outline(r.exported(shopKey, "member=ann", nil)))
	require.Equal(t, []string{`message chat:3 "before she left"`}, outline(r.exported(shopKey, "member=ann&channel=chat:3", nil)))
	require.Empty(t, r.exported(shopKey, "member=ann&channel=chat:2", nil))

	// So many are not sorted for each page, but picked from everybody's.
	r.fill(22_000, "'chat:4'", "CASE WHEN n % 20 > 0 THEN 'bot' WHEN n % 40 > 0 THEN 'ann' END", "n")
	lines := r.exported(shopKey, "member=bot", nil)
	require.Len(t, lines, 20_900)
	for i, l := range lines {
		require.Equal(t, fmt.Sprint("bot ", i+i/19+1), l.From+" "+string(l.Payload))
	}
}

func TestExportShowsALimitedKeyNoOtherChannel(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, "auth.apiKeysSecretRef="+secretWith(t, c, "shop "+shopKey+"\nbilling "+billingKey+" export chat:z*"))
	})
	r.fill(4100, "'chat:hush' || n % 3000", "'ann'", "n")
	r.fill(2100, "'chat:hush'", "'ann'", "n")
	r.db.SQL(`SELECT starling.add_member('chat:hush' || n, 'ann'), starling.set_room('chat:hush' || n, '1'::text)
		FROM generate_series(1, 600) n`)
	r.add("chat:z", "ann")
	r.post("chat:z", "ann", "hi")
	var cursor string
	for _, query := range []string{"", "member=ann"} {
		lines := r.exported(billingKey, query, func(page portable.Page, a answer) {
			decoded, _ := base64.RawURLEncoding.DecodeString(page.Next)
			require.NotContains(t, string(a.Body)+string(decoded), "chat:hush")
			cursor = max(cursor, page.Next)
		})
		require.Equal(t, []string{"membership chat:z ann", `message chat:z "hi"`}, outline(lines))
	}
	r.gws[0].api("GET", "/v1/export?channel=chat:hush", "", "Authorization", "Bearer "+billingKey).
		problem(http.StatusForbidden, "forbidden")
	r.gws[0].api("GET", "/v1/export?member=ben&cursor="+cursor, "").problem(http.StatusBadRequest, "bad_request")
}

// No member can write a message that ends everybody's export.
func TestOddPayloadsCanBeExportedAndRead(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	deep := strings.Repeat("[", 9999) + strings.Repeat("]", 9999)
	for _, payload := range []string{deep, `{"a":1,"a":"\u0000"}`, "null", "{\n\"quote\" : \"m\\u0031\"\n}"} {
		r.db.SQL(`SELECT starling.publish('chat:1', 'chat', '` + payload + `')`)
	}
	var payloads []string
	for _, l := range r.exported(shopKey, "channel=chat:1", nil) {
		text, err := json.Marshal(l)
		require.NoError(t, err)
		l, err = portable.Parse(text)
		require.NoError(t, err)
		payloads = append(payloads, string(l.Payload))
	}
	require.Equal(t, []string{`"` + deep + `"`, `{"a":1,"a":"\u0000"}`, "null", `{"quote":"mid:m\u0031"}`}, payloads)
}
