package gateway_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

type quotePage struct {
	Messages []struct {
		MID    string
		Quoted json.RawMessage
	}
}

// quoted returns that field of a message: "gone", the original's payload, or "".
func (p quotePage) quoted(t *testing.T, mid string) string {
	t.Helper()
	for _, m := range p.Messages {
		if m.MID != mid {
			continue
		}
		if m.Quoted == nil {
			return ""
		}
		var q frame
		require.NoError(t, json.Unmarshal(m.Quoted, &q))
		if q.Payload == nil {
			require.Regexp(t, `^\{"mid":"[^"]+","gone":true\}$`, string(m.Quoted))
			return "gone"
		}
		return string(q.Payload)
	}
	require.Fail(t, "the page lacks "+mid)
	return ""
}

func (r *roomsTest) quote(channel, mid string) string {
	r.t.Helper()
	return r.write(channel, "", fmt.Sprintf(`{"text":"yes","quote":%q}`, mid))
}

// awaitQuoted reads the page that has only a quote, and the latest page. On a busy machine, they
// may come from the memory, and leave the original out.
func (p *peer) awaitQuoted(channel, mid string) string {
	p.t.Helper()
	var alone, latest string
	eventually(p.t, func() bool {
		alone = result[quotePage](p.t, p.ask("history", `{"channel":%q,"around":%q,"limit":1}`, channel, mid)).quoted(p.t, mid)
		latest = result[quotePage](p.t, p.ask("history", `{"channel":%q,"related":5,"deleted":true}`, channel)).quoted(p.t, mid)
		return alone != "" && latest != ""
	}, "the original")
	require.Equal(p.t, alone, latest)
	return alone
}

func TestAQuoteHasTheCurrentOriginal(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withEverything)
	r.add("chat:1", "ann")
	r.add("quiet:1", "ann")
	ann := r.connect(1, "ann")
	require.Contains(t, ann.welcome.get(t, "features"), "quotes")
	require.Contains(t, ann.ask("join", `{"channel":"chat:1"}`).get(t, "features"), "quotes")
	require.Nil(t, ann.ask("join", `{"channel":"quiet:1"}`).get(t, "features"))

	var original struct{ MID string }
	r.gws[0].api("POST", "/v1/channels/chat:1/publish",
		`{"type":"chat","from":"ann","info":{"name":"Ann"},"about":"a-thread","payload":"first"}`).ok(&original)
	quote := r.quote("chat:1", original.MID)
	require.Equal(t, `"first"`, ann.awaitQuoted("chat:1", quote))
	var page quotePage
	eventually(t, func() bool {
		r.gws[1].retried("GET", "/v1/channels/chat:1/history?limit=1", "").ok(&page)
		return page.quoted(t, quote) != ""
	}, "the original for backends")
	require.Regexp(t, `^\{"type":"chat","from":"ann","info":\{"name":"Ann"\},"mid":"`+original.MID+
		`","about":"a-thread","payload":"first","ts":\d+\}$`, string(page.Messages[0].Quoted))

	result[any](t, ann.ask("edit", `{"channel":"chat:1","mid":%q,"payload":"second"}`, original.MID))
	require.Equal(t, `"second"`, ann.awaitQuoted("chat:1", quote))
	result[any](t, ann.ask("delete", `{"channel":"chat:1","mid":%q}`, original.MID))
	require.Equal(t, "gone", ann.awaitQuoted("chat:1", quote))

	plain := r.quote("quiet:1", r.write("quiet:1", "", "1"))
	require.Empty(t, result[quotePage](t, ann.ask("history", `{"channel":"quiet:1"}`)).quoted(t, plain), "without the rule")
	for _, value := range []string{`7`, `""`, `{"mid":"a"}`, `"a\u0000"`, `"` + strings.Repeat("a", 129) + `"`} {
		odd := r.write("chat:1", "", `{"quote":`+value+"}")
		require.Empty(t, result[quotePage](t, ann.ask("history", `{"channel":"chat:1"}`)).quoted(t, odd), value)
	}
}

func TestAQuoteShowsNothingThatTheHistoryHides(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withEverything)
	r.add("chat:1", "ann")
	const secret = `"SECRET"`
	past := r.write("chat:1", "", secret)
	r.gws[0].retried("PUT", supplier, `{"hidePast":true}`).ok(&struct{}{})
	elsewhere, deleted, expired := r.write("chat:2", "", secret), r.write("chat:1", "", secret), r.write("chat:1", "", secret)
	r.gws[0].retried("DELETE", "/v1/channels/chat:1/messages/"+deleted, "").ok(&struct{}{})
	for _, g := range r.gws { // a gateway serves from memory what it thinks is unwritten
		g.metric(`starling_archive_behind_seconds{table="messages"} 0`)
	}
	r.db.SQL("DELETE FROM starling.messages WHERE mid = '" + expired + "'") // the memory still has it
	r.db.SQL(fmt.Sprintf("INSERT INTO starling.copies (mid, original, at) VALUES ('a-copy', '%s', now())", elsewhere))
	ann, sue := r.connect(1, "ann"), r.connect(1, "sue")
	for _, mid := range []string{expired, elsewhere, "a-copy", deleted, "never-was"} {
		quote := r.quote("chat:1", mid)
		require.Equal(t, []string{"gone", "gone"}, []string{ann.awaitQuoted("chat:1", quote), sue.awaitQuoted("chat:1", quote)}, mid)
	}
	quote := r.quote("chat:1", past)
	require.Equal(t, "gone", sue.awaitQuoted("chat:1", quote))
	require.Equal(t, secret, ann.awaitQuoted("chat:1", quote))

	const forged = `"quoted":{"mid":"x","from":"ann","payload":"FORGED"}`
	result[any](t, sue.ask("join", `{"channel":"chat:1"}`))
	mid, _ := sue.ask("publish", `{"channel":"chat:1","type":"chat",%s,"payload":{"quote":"x",%[1]s}}`, forged).get(t, "mid").(string)
	r.awaitRow(mid)
	require.Equal(t, "gone", ann.awaitQuoted("chat:1", mid))
}

func TestOriginalsCountForTheSizeOfAPage(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything, set("capacity.sendQueueBytes=65536", "capacity.messageBytes=32768"))
	r.add("chat:1", "ann")
	long := `"` + strings.Repeat("x", 10_000) + `"`
	original := r.write("chat:1", "", long)
	var quote string
	for range 10 {
		quote = r.quote("chat:1", original)
	}
	ann := r.connect(0, "ann")
	eventually(t, func() bool {
		f := ann.ask("history", `{"channel":"chat:1","limit":10}`)
		page := result[quotePage](t, f)
		require.Len(t, page.Messages, 10)
		require.Less(t, len(f.Payload), 32768+1024)
		require.Empty(t, page.quoted(t, quote), "neither the original nor gone")
		return page.quoted(t, page.Messages[0].MID) == long
	}, "some originals")
}

func TestAQuoteOfAMessageThatIsNotWrittenYet(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	r.add("chat:1", "ann")
	r.db.SQL("ALTER TABLE starling.progress ADD CONSTRAINT away CHECK (false) NOT VALID")
	var quote struct{ MID string }
	original := r.post("chat:1", "ben", "waiting")
	r.gws[0].api("POST", "/v1/channels/chat:1/publish", `{"type":"chat","payload":{"quote":"`+original+`"}}`).ok(&quote)
	require.Equal(t, `"waiting"`, r.connect(0, "ann").awaitQuoted("chat:1", quote.MID))
	r.db.SQL("ALTER TABLE starling.progress DROP CONSTRAINT away")
}

func TestAPageOfQuotesTakesOneMoreRoundTrip(t *testing.T) {
	t.Parallel()
	d, db := new(distantTest), databases.Database(t)
	url := watchedURL(t, db, "far-", func() { d.trips.Add(1) })
	d.roomsTest = startRoomsOn(t, db, 1, keepIn(t, url), withEverything)
	d.add("chat:far-1", "ann")
	db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev)
		SELECT 'm' || n, 'chat:far-1', now() - interval '2 days', 0, n, 'chat',
			CASE WHEN n > 100 THEN json_build_object('quote', 'm' || n - 100) ELSE to_json(n) END, 0
		FROM generate_series(1, 150) n`)
	ann := d.connect(0, "ann")
	result[any](t, ann.ask("join", `{"channel":"chat:far-1"}`))
	d.requireTrips("50 quotes", 2, 2, func() bool {
		return strings.Count(string(ann.ask("history", `{"channel":"chat:far-1"}`).Payload), `"quoted":{"type"`) == 50
	})
	d.requireTrips("50 quotes with their originals", 1, 1, func() bool {
		return strings.Count(string(ann.ask("history", `{"channel":"chat:far-1","limit":150}`).Payload), `"quoted":{"type"`) == 50
	})
}

func TestTheGoClientQuotesAndMarks(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1, withEverything)
	r.add("chat:1", "ann")
	original := r.write("chat:1", "", `"first"`)
	r.quote("chat:1", original)
	last := r.quote("chat:1", "never-was")
	c, err := client.Connect(t.Context(), "ws://"+r.gws[0].Address(), client.Options{Token: r.sign(jwt.MapClaims{"sub": "ann"})})
	require.NoError(t, err)
	defer c.Close()
	room, err := c.Join(t.Context(), "chat:1", client.JoinOptions{})
	require.NoError(t, err)
	require.True(t, room.Offers(client.FeatureQuotes))
	var page client.Page
	eventually(t, func() bool {
		page, err = room.Page(t.Context(), client.PageOptions{})
		return err == nil && page.Messages[2].Quoted != nil
	}, "the originals")
	got := page.Messages[1].Quoted
	require.Equal(t, []any{"chat:1", original, "ben", `"first"`, false}, []any{got.Channel, got.MID, got.From, string(got.Payload), got.Gone})
	require.True(t, page.Messages[2].Quoted.Gone)

	read := func() error { return room.MarkRead(t.Context(), last) }
	steps := []struct {
		total int
		then  func() error
	}{{3, read}, {0, func() error { return c.MarkUnread(t.Context(), "chat:1", true) }}, {1, read}, {0, nil}}
	for total, err := range c.TotalUnread(t.Context()) {
		require.NoError(t, err)
		if total != steps[0].total {
			continue
		}
		if steps[0].then == nil {
			break
		}
		require.NoError(t, steps[0].then())
		steps = steps[1:]
	}
}
