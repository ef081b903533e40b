package gateway_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

const week = 7 * 24 * time.Hour

// enter connects a member, joins a channel, and returns the reply's payload.
func enter(s *server, member, channel string) (*peer, string) {
	s.t.Helper()
	p := s.member(member)
	return p, string(p.Ask("join", map[string]any{"channel": channel, "presence": "none"}).Payload)
}

// attempt publishes a text to "chat" with itself as the key, and with some other fields.
func attempt(p *peer, text string, fields map[string]any) raw.Body {
	p.t.Helper()
	request := map[string]any{"channel": "chat", "type": "m", "payload": text, "key": text}
	maps.Copy(request, fields)
	return p.Ask("publish", request).Body()
}

// retryAfter repeats a late retry until the database answers.
func retryAfter(p *peer, text string, age time.Duration) (b raw.Body) {
	p.t.Helper()
	eventually(p.t, func() bool {
		b = attempt(p, text, map[string]any{"ageMs": age.Milliseconds()})
		return b.Code != "unavailable" && !b.Partial
	}, "an answer from the database")
	return b
}

func TestARetryIsSafeForAWeek(t *testing.T) {
	t.Parallel()
	for _, index := range []string{"with the index", "while the index is missing"} {
		t.Run(index, func(t *testing.T) {
			t.Parallel()
			db := databases.Database(t)
			s := serveCluster(t, 1, keepIn(t, db.URL()))[0]
			ann, joined := enter(s, "ann", "chat")
			require.Contains(t, joined, `"kept":true`)
			longest, mids := strings.Repeat("k", 128), map[string]string{}
			for _, text := range []string{"plain", "edited", "deleted", longest} {
				mids[text] = attempt(ann, text, nil).MID
				retryAfter(ann, text, time.Second)
			}
			cleo, _ := enter(s, "cleo", "chat")
			retryAfter(cleo, "erased", time.Second)
			s.retried("PUT", "/v1/channels/chat/messages/"+mids["edited"], `{"payload":"new"}`).ok(new(any))
			s.retried("DELETE", "/v1/channels/chat/messages/"+mids["deleted"], "").ok(new(any))
			s.retried("DELETE", "/v1/members/cleo/messages", "").ok(new(any))
			s.Stop()
			db.SQL(`UPDATE starling.messages SET at = at - interval '7 days';
				UPDATE starling.messages SET extra = NULL WHERE sender IS NULL;
				UPDATE starling.erasures SET at = at - interval '6 days'; DELETE FROM starling.keys; DELETE FROM starling.changes`)

			s = serveCluster(t, 1, keepIn(t, db.URL()))[0]
			if index != "with the index" {
				db.SQL("UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'starling.messages_keys'::regclass")
			}
			ann, _ = enter(s, "ann", "chat")
			cleo, _ = enter(s, "cleo", "chat")
			bob, _ := enter(s, "bob", "chat")
			for text, mid := range mids {
				require.Equal(t, mid, retryAfter(ann, text, week).MID, text)
			}
			require.Equal(t, "too_late", retryAfter(cleo, "erased", week).Code)
			require.Equal(t, "too_late", retryAfter(ann, "older", week+24*time.Hour).Code)
			lost := retryAfter(ann, "lost", week).MID
			require.Equal(t, lost, retryAfter(ann, "lost", week).MID)
			retryAfter(bob, "plain", week) // keys belong to their member

			require.Equal(t, []string{"plain", "new", longest, "lost", "plain"}, s.texts("chat", ""))
			require.Equal(t, []string{"7"}, db.SQL("SELECT count(*) FROM starling.messages"))
		})
	}
}

func TestOnlyLateRetriesWaitForTheDatabase(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	s := serveCluster(t, 1, keepIn(t, db.URL()))[0]
	ann, _ := enter(s, "ann", "chat")
	retryAfter(ann, "before", time.Second)
	db.Kill()

	refusal := ann.Ask("publish", map[string]any{"channel": "chat", "type": "m", "key": "unknown", "ageMs": 600_000})
	require.Contains(t, string(refusal.Payload), `"reason":"database","scope":"request"`)
	first := attempt(ann, "during", nil)
	require.True(t, first.Partial)
	require.Equal(t, first, attempt(ann, "during", map[string]any{"ageMs": 1000}))

	db.Start()
	require.Equal(t, first.MID, retryAfter(ann, "during", time.Minute).MID)
	require.Equal(t, []string{"before", "during"}, s.texts("chat", ""))
}

// The gateways still know the message's key, but neither they nor the replica have the message.
func TestALateRetryRestoresAMessageThatAFailoverHasLost(t *testing.T) {
	t.Parallel()
	db := postgrestest.Start(t)
	gws := serveCluster(t, 2, keepIn(t, db.URL()))
	ann, _ := enter(gws[0], "ann", "chat")
	retryAfter(ann, "before", time.Second)
	failOver := replicate(db)
	mids := map[string]string{}
	for _, text := range []string{"lost", "deleted"} {
		mids[text] = retryAfter(ann, text, time.Second).MID
	}
	gws[0].retried("DELETE", "/v1/channels/chat/messages/"+mids["deleted"], "").ok(new(any))
	for n := range 10 { // the memory has room for five
		retryAfter(ann, fmt.Sprint(n), time.Second)
	}
	failOver()

	await := func(p *peer, typ string) (f frame) {
		for f.Type != typ {
			f = p.next()
		}
		return f
	}
	await(ann, "gap")
	ann, _ = enter(gws[1], "ann", "chat")
	attempt(ann, "like", map[string]any{"type": "like", "about": mids["lost"]})
	bob, _ := enter(gws[0], "bob", "chat")
	for range 2 {
		require.Equal(t, mids["lost"], retryAfter(ann, "lost", time.Minute).MID)
	}
	require.Equal(t, mids["lost"], await(bob, "m").MID)
	await(bob, "gap") // only a page has the earlier like
	require.Equal(t, "too_late", retryAfter(ann, "deleted", time.Minute).Code)
	const restored = `SELECT payload #>> '{}' FROM starling.messages WHERE payload::text IN ('"lost"', '"deleted"')`
	require.Equal(t, []string{"lost"}, db.SQL(restored))
}

func TestALateRetryIsRefusedIfItsMessageMayHaveExpired(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	s := serve(t, func(c *gateway.Config, o *gateway.Options) {
		keepIn(t, db.URL())(c, o)
		configure(c, `history.rules=[{channels: [chat], keep: 24h}, {channels: [memory]}]`)
	})
	ann, _ := enter(s, "ann", "chat")
	require.NotEmpty(t, retryAfter(ann, "recent", 23*time.Hour).MID)
	require.Equal(t, "too_late", retryAfter(ann, "old", 25*time.Hour).Code)
	for _, channel := range []string{"memory", "plain"} {
		ann, joined := enter(s, "ann", channel)
		require.NotContains(t, joined, "kept")
		require.Equal(t, "too_late", attempt(ann, "any", map[string]any{"channel": channel, "ageMs": 600_000}).Code)
	}
}

func TestAMessageNeverOvertakesOneThatWasRefused(t *testing.T) {
	t.Parallel()
	s := serve(t, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, `history.rules=[{channels: [chat]}]`, "rateLimits.perChannel={messagesPerSecond: 20, messageBurst: 1}")
	})
	ann, _ := enter(s, "ann", "chat")
	refused := ""
	for n := 0; refused == ""; n++ {
		f := ann.Ask("publish", map[string]any{"channel": "chat", "type": "m", "payload": "fill", "key": fmt.Sprint(n)})
		if f.Type == "error" {
			require.Contains(t, string(f.Payload), `"reason":"rate","scope":"channel"`)
			refused = fmt.Sprint(n)
		}
	}
	time.Sleep(100 * time.Millisecond) // the rate would allow the next one
	f := ann.Ask("publish", map[string]any{"channel": "chat", "type": "m", "key": "next", "follows": refused})
	require.Contains(t, string(f.Payload), `"reason":"order"`)
	eventually(t, func() bool { return attempt(ann, refused, nil).MID != "" }, "the retry")
	eventually(t, func() bool { return attempt(ann, "next", map[string]any{"follows": refused}).MID != "" }, "the next one")
}

func TestOnlyAuthorsGetTheKeysOfTheirMessages(t *testing.T) {
	t.Parallel()
	all := serveCluster(t, 2, keepHistory)
	for _, channel := range []string{"chat", "plain"} {
		ann, _ := enter(all[0], "ann", channel)
		phone, _ := enter(all[1], "ann", channel)
		bob, _ := enter(all[0], "bob", channel)
		_, err := ann.Send("publish", map[string]any{"channel": channel, "type": "m", "key": "k1", "except": "none"})
		require.NoError(t, err)
		keyOf := func(p *peer) string {
			for {
				if f := p.next(); f.Type == "m" {
					return f.Key
				}
			}
		}
		require.Equal(t, []string{"k1", "k1", ""}, []string{keyOf(ann), keyOf(phone), keyOf(bob)}, channel)
		all[0].api("POST", "/v1/channels/"+channel+"/publish", `{"type":"m","from":"ann"}`, "Idempotency-Key", "shop").ok(new(any))
		require.Empty(t, keyOf(phone), "the backend's key")
	}
	for member, want := range map[string]int{"ann": 1, "bob": 0} {
		page := all[1].member(member).Ask("history", map[string]any{"channel": "chat"})
		require.Equal(t, want, strings.Count(string(page.Payload), `"key"`), member)
	}
	require.NotContains(t, string(all[0].history("chat", "").Messages[0]), `"key"`)
}

func TestTheFirstUnreadMessageCanBeAnywhere(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	s := serveCluster(t, 1, keepIn(t, db.URL()))[0]
	mids := map[string]string{}
	ann, _ := enter(s, "ann", "chat")
	bob, _ := enter(s, "bob", "chat")
	for _, text := range []string{"read", "own", "reaction", "deleted", "cursor", "first"} {
		author, fields := bob, map[string]any{}
		if text == "own" {
			author = ann
		}
		if text == "cursor" {
			fields["type"] = text
		}
		if text == "reaction" {
			fields["about"] = mids["read"]
		}
		mids[text] = attempt(author, text, fields).MID
	}
	s.retried("DELETE", "/v1/channels/chat/messages/"+mids["deleted"], "").ok(new(any))
	for n := range 120 {
		mids["last"] = attempt(bob, fmt.Sprint(n), nil).MID
		mids[fmt.Sprint(n)] = mids["last"]
	}
	for _, step := range [][2]string{{"", "read"}, {"read", "first"}, {"117", "118"}, {"last", ""}} {
		var reply struct{ First, Code string }
		eventually(t, func() bool {
			if step[0] != "" && ann.Ask("read", map[string]any{"channel": "chat", "mid": mids[step[0]]}).Type != "reply" {
				return false
			}
			reply.Code = ""
			f := ann.Ask("unread", map[string]any{"channels": []string{"chat"}, "first": true, "types": []string{"m"}})
			return json.Unmarshal(f.Payload, &reply) == nil && reply.Code == ""
		}, "the count")
		require.Equal(t, mids[step[1]], reply.First, "after %q", step[0])
	}
}
