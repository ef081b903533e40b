package client_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway/edge/httpapi/apitest"
)

// A conversation is a file in the folder conversations, whose README describes the format.
type conversation struct {
	Rules, Needs []string
	name         string
	steps        []turn
}

// A turn is a step of a conversation.
type turn struct {
	Do, Text, MID, Token                              string
	Connect, On, Close, Closed, Within, Wait, Offline int
	Hang, Maybe                                       bool
	Client                                            map[string]any
	Gateway                                           json.RawMessage
	See                                               *view
}

// A view is what a chat program shows.
type view struct {
	Room, Inbox []string
	Outbox      map[string]string
}

func conversations(t *testing.T) (all []conversation) {
	t.Helper()
	paths, err := filepath.Glob("conversations/*.jsonl")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		lines := slices.Collect(strings.Lines(string(text)))
		c := conversation{name: filepath.Base(path), steps: make([]turn, len(lines)-1)}
		require.NoError(t, json.Unmarshal([]byte(lines[0]), &c), path)
		for i, line := range lines[1:] {
			require.NoError(t, json.Unmarshal([]byte(line), &c.steps[i]), "%s:%d", path, i+2)
		}
		all = append(all, c)
	}
	return all
}

func TestConversationsNameRulesThatExist(t *testing.T) {
	page, err := os.ReadFile("../docs/client-rules.md")
	require.NoError(t, err)
	for _, c := range conversations(t) {
		require.NotEmpty(t, c.Rules, c.name)
		for _, rule := range c.Rules {
			require.Equal(t, 1, strings.Count(string(page), "\n- **"+rule+". "), "%s names %s", c.name, rule)
		}
	}
}

func TestConversationsHaveValidFrames(t *testing.T) {
	for _, c := range conversations(t) {
		requests := map[any]string{} // their types, by id
		for _, step := range c.steps {
			if step.Client != nil {
				frame, err := json.Marshal(step.Client)
				require.NoError(t, err)
				requests[step.Client["id"]], err = apitest.CheckFrame(apitest.Client, frame)
				require.NoError(t, err, c.name)
			} else if step.Gateway != nil {
				typ, err := apitest.CheckFrame(apitest.Gateway, step.Gateway)
				require.NoError(t, err, c.name)
				if typ == "reply" {
					var reply struct{ ID any }
					require.NoError(t, json.Unmarshal(step.Gateway, &reply))
					require.NoError(t, apitest.CheckReply(requests[reply.ID], step.Gateway), c.name)
				}
			}
		}
	}
}

func TestTheClientFollowsTheConversations(t *testing.T) {
	for _, c := range conversations(t) {
		t.Run(c.name, func(t *testing.T) {
			if slices.Contains(c.Needs, "list") || slices.Contains(c.Needs, "outbox") {
				t.Skipf("needs %v", c.Needs)
			}
			play(t, func(t *testing.T, s *script) {
				r := &replay{script: s, app: newChatApp(s), values: map[string]any{}}
				line := 0
				defer func() { t.Logf("ended at line %d", line) }()
				for i, step := range c.steps {
					line = i + 2
					r.take(step)
					synctest.Wait()
				}
				r.requireQuiet()
			})
		})
	}
}

// A replay is the gateway's side of a conversation.
type replay struct {
	*script
	app    *chatApp
	conns  []*replayed
	values map[string]any // of the placeholders
}

// A replayed is a connection, with the requests that no step has taken yet.
type replayed struct {
	*peer
	requests []request
	hangs    bool
}

func (c *replayed) isGone() bool {
	select {
	case <-c.gone:
		return true
	default:
		return false
	}
}

func (r *replay) take(step turn) {
	var conn *replayed
	if len(r.conns) > 0 {
		conn = r.conns[cmp.Or(step.On, step.Closed, len(r.conns))-1]
	}
	within := cmp.Or(step.Within, 1000)
	switch {
	case step.Do != "":
		r.app.do(step)
	case step.Connect > 0:
		require.True(r.t, r.pass(within, func() bool { return len(r.peers) > 0 }), "no connection")
		r.conns = append(r.conns, &replayed{peer: r.accept()})
		handshake := r.request(len(r.times()) - 1)
		require.Contains(r.t, handshake.Header.Get("Authorization"), "Bearer "+step.Token)
		require.Equal(r.t, r.request(0).FormValue("session"), handshake.FormValue("session"))
		require.Equal(r.t, "unordered", handshake.Header.Get("Starling-Answers"))
	case step.Client != nil:
		r.receive(conn, step, within)
	case step.Gateway != nil:
		text := string(step.Gateway)
		for name, value := range r.values {
			encoded, err := json.Marshal(value)
			require.NoError(r.t, err)
			text = strings.ReplaceAll(text, `"`+name+`"`, string(encoded))
		}
		conn.say("%s", text)
	case step.Close == websocket.CloseAbnormalClosure:
		conn.cut()
	case step.Close > 0:
		conn.close(step.Close)
	case step.Closed > 0:
		require.True(r.t, r.pass(within, conn.isGone), "the connection is still open")
	case step.Hang:
		conn.hangs = true
	case step.Offline > 0:
		r.silence(true)
		time.Sleep(time.Duration(step.Offline) * time.Millisecond)
		r.silence(false)
	case step.Wait > 0:
		r.pass(step.Wait, func() bool { return false })
		r.requireQuiet()
	default:
		r.app.requireShows(step.See)
	}
}

// pass lets up to ms pass, until isDone returns true. It collects requests, and sends heartbeats.
func (r *replay) pass(ms int, isDone func() bool) bool {
	const interval = 10 // ms
	for left := ms; ; left -= interval {
		synctest.Wait()
		for _, c := range r.conns {
			for len(c.in) > 0 {
				if q := <-c.in; q.Type == "leave" && c == r.conns[len(r.conns)-1] {
					c.reply(q, `{"channel":"room","nowAbsent":true}`)
				} else {
					c.requests = append(c.requests, q)
				}
			}
			if left%1000 == 0 && !c.hangs {
				_ = c.ws.WriteControl(websocket.PingMessage, nil, time.Time{}) // it may have ended
			}
		}
		if done := isDone(); done || left <= 0 {
			return done
		}
		time.Sleep(time.Duration(min(left, interval)) * time.Millisecond)
	}
}

func (r *replay) requireQuiet() {
	r.pass(0, func() bool { return true })
	require.Empty(r.t, r.peers, "an unexpected connection")
	for _, c := range r.conns {
		require.Empty(r.t, c.requests, "unexpected requests")
	}
}

func (r *replay) receive(c *replayed, step turn, within int) {
	isWanted := func(q request) bool { return q.Type == step.Client["type"] }
	if !r.pass(within, func() bool { return slices.ContainsFunc(c.requests, isWanted) }) {
		require.True(r.t, step.Maybe, "no request")
		return
	}
	i := slices.IndexFunc(c.requests, isWanted)
	var got any
	require.NoError(r.t, json.Unmarshal([]byte(c.requests[i].text), &got))
	c.requests = slices.Delete(c.requests, i, i+1)
	r.match("", step.Client, got)
}

// match fails unless got has what want has, and notes what new placeholders stand for.
func (r *replay) match(name string, want, got any) {
	text, _ := want.(string)
	object, isObject := want.(map[string]any)
	switch {
	case strings.HasPrefix(text, "$"):
		require.NotNil(r.t, got, name)
		if known, ok := r.values[text]; ok {
			require.Equal(r.t, known, got, name)
		} else if name != "id" {
			require.NotContains(r.t, slices.Collect(maps.Values(r.values)), got, "%s is not new", text)
		}
		r.values[text] = got
	case name == "ageMs" && want != nil:
		require.GreaterOrEqual(r.t, got, want, name)
		require.InDelta(r.t, want, got, 60_000, name)
	case isObject:
		fields, _ := got.(map[string]any)
		for _, field := range slices.AppendSeq([]string{"after", "follows", "ageMs", "channels"}, maps.Keys(object)) {
			r.match(field, object[field], fields[field])
		}
	default:
		require.Equal(r.t, want, got, name)
	}
}

// A chatApp is the least program that shows a room. It loads the room after the join and after a
// gap, and otherwise trusts the client's events.
type chatApp struct {
	t      *testing.T
	client *client.Client
	tasks  sync.WaitGroup

	mu       sync.Mutex
	token    string
	room     *client.Channel
	messages []client.Message
	receipts map[string]*client.Receipt // by text
	inbox    []string
}

func newChatApp(s *script) *chatApp {
	a := &chatApp{t: s.t, token: "token-1", receipts: map[string]*client.Receipt{}}
	s.t.Cleanup(a.tasks.Wait)
	a.client = s.client(client.Options{TokenFunc: func(context.Context) (string, error) {
		a.mu.Lock()
		defer a.mu.Unlock()
		return a.token, nil
	}})
	return a
}

func (a *chatApp) do(step turn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	ctx, room, payload := a.t.Context(), a.room, map[string]string{"text": step.Text}
	switch step.Do {
	case "join":
		a.tasks.Go(a.followRoom)
	case "send":
		receipt, err := room.PublishAsync("message", payload, client.PublishOptions{Except: client.ExceptNone})
		require.NoError(a.t, err)
		a.receipts[step.Text] = receipt
	case "edit":
		a.tasks.Go(func() {
			_, err := room.Edit(ctx, step.MID, payload)
			assert.NoError(a.t, err)
		})
	case "delete":
		a.tasks.Go(func() { assert.NoError(a.t, room.Delete(ctx, step.MID)) })
	case "open inbox":
		a.tasks.Go(a.followInbox)
	case "sign in":
		a.token = step.Token
	default:
		require.FailNow(a.t, "unknown action", step.Do)
	}
}

func (a *chatApp) followRoom() {
	ctx, events := a.t.Context(), make(chan client.Event)
	room, err := a.client.Join(ctx, "room", client.JoinOptions{Presence: client.PresenceNone, Events: events})
	if !assert.NoError(a.t, err) {
		return
	}
	for e := client.Event(client.Gap{}); ctx.Err() == nil; {
		var page []client.Message
		if _, isGap := e.(client.Gap); isGap {
			page, _, err = room.History(ctx, "", 0)
			assert.NoError(a.t, err)
		}
		a.mu.Lock()
		a.room = room
		a.apply(e, page)
		a.mu.Unlock()
		select {
		case e = <-events:
		case <-ctx.Done():
		}
	}
}

func (a *chatApp) apply(event client.Event, page []client.Message) {
	switch e := event.(type) {
	case client.Gap:
		a.messages = page
	case client.Message:
		a.messages = append(a.messages, e)
	case client.Edited:
		for i := range a.messages {
			if a.messages[i].MID == e.MID {
				a.messages[i].Payload = e.Payload
			}
		}
	case client.Deleted:
		a.messages = slices.DeleteFunc(a.messages, func(m client.Message) bool { return m.MID == e.MID })
	}
}

func (a *chatApp) followInbox() {
	for entries := range a.client.Inbox(a.t.Context(), 50) {
		a.mu.Lock()
		a.inbox = nil
		for _, e := range entries {
			a.inbox = append(a.inbox, fmt.Sprintf("%s: %d", e.Channel, e.Unread.Count))
		}
		a.mu.Unlock()
	}
}

func (a *chatApp) requireShows(want *view) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if want.Room != nil {
		texts := []string{}
		for _, m := range a.messages {
			var payload struct{ Text string }
			require.NoError(a.t, json.Unmarshal(m.Payload, &payload))
			texts = append(texts, payload.Text)
		}
		require.Equal(a.t, want.Room, texts)
	}
	if want.Outbox != nil {
		require.Equal(a.t, want.Outbox, a.outbox())
	}
	require.Equal(a.t, want.Inbox, a.inbox)
}

func (a *chatApp) outbox() map[string]string {
	states := map[string]string{}
	for text, receipt := range a.receipts {
		select {
		case <-receipt.Done():
			if _, err := receipt.Wait(a.t.Context()); errors.Is(err, client.ErrUnknownOutcome) {
				states[text] = "not confirmed"
			} else if err != nil {
				states[text] = "not sent"
			}
		default:
			states[text] = "sending"
		}
	}
	return states
}
