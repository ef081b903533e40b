package gateway_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
)

// With the permission stop, members can do nothing else. With publish, readers can tell their
// turns.
func TestMembersCannotForgeTurns(t *testing.T) {
	t.Parallel()
	edit, sign := tokens(t)
	gws := serveCluster(t, 2, func(c *gateway.Config, o *gateway.Options) {
		set(`history.rules=[{channels: ["*"]}]`, `auth.rules=[{channels: ["new"], allow: [join, history, stop]},
			{channels: ["old"], allow: [join, history, publish, presence]}]`)(c, o)
		edit(c)
	})
	connect := func(s *server, member string) *peer {
		p := s.dialRaw("", bearer(sign(jwt.MapClaims{"sub": member})))
		p.expect("welcome")
		return p
	}
	ann := connect(gws[0], "ann")
	for _, channel := range []string{"new", "old"} {
		mid := gws[0].open(channel, `,"from":"ann"`)
		ann.ask("join", `{"channel":%q,"presence":"none"}`, channel)
		require.Equal(t, "stopped", ann.ask("stop", `{"channel":%q,"mid":%q}`, channel, mid).get(t, "state"))
		require.Equal(t, "forbidden", ann.ask("edit", `{"channel":%q,"mid":%q,"payload":1}`, channel, mid).get(t, "code"))
		require.NotContains(t, ann.page(channel)[0], "opened")
	}
	const forged = `{"channel":%q,"type":"turn","payload":{"state":"open","items":[]}}`
	require.Equal(t, "forbidden", ann.ask("publish", forged, "new").get(t, "code"))

	readers := []*peer{connect(gws[0], "bob"), connect(gws[1], "bob")}
	for _, p := range readers {
		p.join("old")
	}
	mid := ann.ask("publish", forged, "old").get(t, "mid").(string)
	for _, p := range readers {
		for event := ""; !strings.Contains(event, mid); {
			_, data, err := p.ReadMessage()
			require.NoError(t, err)
			event = string(data)
			require.Equal(t, strings.Contains(event, mid), strings.Contains(event, `"opened":false`), event)
		}
		require.Equal(t, false, p.page("old")[1].(map[string]any)["opened"])
	}
}

func TestARepeatedRequestGetsNoSecondWriter(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, set(`history.rules=[{channels: ["*"]}]`))
	for _, typ := range []string{"turn", "other"} {
		open := func(s *server, writer string) answer {
			return s.retried("POST", "/v1/channels/"+typ+"/open", `{"type":"`+typ+`"}`,
				"Idempotency-Key", "k", "Starling-Writer", writer)
		}
		var first, again httpapi.Published
		open(gws[0], "a").ok(&first)
		open(gws[1], "b").problem(http.StatusUnprocessableEntity, "idempotency_key_reused")
		open(gws[1], "a").ok(&again)
		require.Equal(t, first.MID, again.MID)
	}
}

func TestMembersAndBackendsOfOneChatShareTheKeysOfTurns(t *testing.T) {
	t.Parallel()
	gws := serveCluster(t, 2, set(`history.rules=[{channels: ["*"]}]`))
	for round := range 10 {
		var opened atomic.Int32
		var requests sync.WaitGroup
		for i := range 4 {
			requests.Go(func() {
				body, apiKey := fmt.Sprintf(`{"type":"turn","from":"member%d"}`, i), []string{shopKey, billingKey}[i/2]
				got := gws[i%2].api("POST", "/v1/channels/ai/open", body,
					"Idempotency-Key", fmt.Sprint(round), "Authorization", "Bearer "+apiKey)
				if got.Status == http.StatusOK {
					opened.Add(1)
				}
			})
		}
		requests.Wait()
		require.EqualValues(t, 1, opened.Load())
	}
}

// Without the table, questions and recent answers go on. An older answer may have been continued.
func TestAnAnswerIsNotContinuedTwiceWhileTheTableIsAway(t *testing.T) {
	t.Parallel()
	db := databases.Database(t)
	keep := keepIn(t, db.URL())
	s := serveCluster(t, 1, keep)[0]
	apiKey := shopKey
	open := func(key string) answer {
		return s.api("POST", "/v1/channels/chat/open", `{"type":"turn"}`,
			"Idempotency-Key", key, "Authorization", "Bearer "+apiKey)
	}
	var recent, other httpapi.Published
	old := s.open("chat", "")
	open("after-" + old).ok(&other)
	for _, mid := range []string{old, other.MID} {
		s.append("chat", mid, `{"at":0,"end":"done"}`)
	}
	s.Stop()
	db.SQL("UPDATE starling.messages SET at = at - interval '2 days'")
	db.SQL("UPDATE starling.changes SET at = at - interval '2 days'") // their ends
	s, apiKey = serveCluster(t, 1, keep)[0], billingKey
	edited := s.retried("PUT", "/v1/channels/chat/messages/"+old, `{"payload":{}}`)
	require.Equal(t, http.StatusOK, edited.Status, "memory has only this edit")

	db.SQL("ALTER TABLE starling.messages RENAME TO away")
	open("after-"+old).problem(http.StatusServiceUnavailable, "unavailable")
	open("question").ok(&recent)
	open("after-" + recent.MID).ok(&other)
	db.SQL("ALTER TABLE starling.away RENAME TO messages")
	eventually(t, func() bool { return open("after-"+old).Status == http.StatusUnprocessableEntity }, "refused")
}

// Chats only trust the copy of an answer in a turn without "replaces".
func TestANewTurnCannotPassForAnEarlierAnswer(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, set(`history.rules=[{channels: ["*"]}]`))[0]
	ann := s.member("ann")
	for i, tt := range []struct {
		payload string
		want    any
	}{
		{`{"message":{"role":"assistant"}}`, []any{}},
		{`{"Replaces":[],"message":1,"message":{"role":"\u0061ssistant","Role":"user"}}`, []any{}},
		{`{"replaces":["a"],"message":{"role":"assistant"}}`, []any{"a"}},
		{`{"message":{"role":"user"}}`, nil},
		{`{"message":"text"}`, nil},
	} {
		channel := fmt.Sprint("ai", i)
		s.open(channel, `,"payload":`+tt.payload)
		payload := ann.page(channel)[0].(map[string]any)["payload"].(map[string]any)
		require.Equal(t, tt.want, payload["replaces"], tt.payload)
	}
}

func TestFinalItemsReplaceOnlyTheWritersOwn(t *testing.T) {
	t.Parallel()
	s := serveCluster(t, 1, set(`history.rules=[{channels: ["*"]}]`, "capacity.messageBytes=1024"))[0]
	const stopped, afterStop = `{"end":"stopped"}`, `{"at":2,"end":"stopped","final":["a","b"]}`
	const redacted = `{"payload":{"state":"stopped","items":["x"]}}`
	for i, tt := range []struct {
		requests []string
		want     string
	}{
		{[]string{`{"at":2,"items":[3],"end":"done","final":["a","b"]}`}, "done [ab]"},
		{[]string{`{"at":2,"end":"done","final":[]}`, `{"at":2,"end":"done","final":[1]}`, afterStop}, "done []"},
		{[]string{`{"at":3,"end":"done","final":[]}`}, "open [1 2]"},
		{[]string{stopped, `{"at":2,"end":"done","final":[]}`}, "stopped [1 2]"},
		{[]string{stopped, afterStop, `{"at":2,"end":"stopped","final":[]}`}, "stopped [ab]"},
		{[]string{stopped, redacted, afterStop}, "stopped [x]"},
		{[]string{redacted, afterStop}, "stopped [x]"},
		{[]string{`{"at":2,"items":["a\ud83d","\ude42","\\ud83d","\ude42\ud83d"],"end":"done"}`}, `done [1 2 a🙂\ud83d��]`},
	} {
		channel := fmt.Sprint("ai", i)
		mid := s.open(channel, `,"payload":{"nested":{"items":[]}}`)
		s.append(channel, mid, `{"at":0,"items":[1,2]}`)
		for _, body := range tt.requests {
			if body == redacted {
				s.api("PUT", "/v1/channels/"+channel+"/messages/"+mid, body).ok(new(any))
			} else {
				s.append(channel, mid, body)
			}
		}
		payload := s.member("ann").page(channel)[0].(map[string]any)["payload"].(map[string]any)
		require.Equal(t, tt.want, fmt.Sprint(payload["state"], " ", payload["items"]), tt.requests)
	}
	path := "/v1/channels/ai/messages/" + s.open("ai", "") + "/append"
	s.api("POST", path, `{"at":0,"final":[]}`).problem(http.StatusBadRequest, "bad_request")
	s.api("POST", path, `{"at":0,"items":["\ud83d"]}`).problem(http.StatusBadRequest, "bad_request")
	s.api("POST", path, `{"at":0,"end":"done","final":["`+strings.Repeat("x", 1024)+`"]}`).
		problem(http.StatusRequestEntityTooLarge, "too_large")
}
