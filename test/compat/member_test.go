package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// A message is what a client knows of one. Payloads are JSON strings.
type message struct {
	MID, From, Payload string
	Info               struct{ Name string }
	Rev                int
}

// A view is what a client shows of a channel, and the offset that it has saved.
type view struct {
	channel, offset string
	messages        []message
}

func (v view) clone() view {
	v.messages = slices.Clone(v.messages)
	return v
}

// edit applies an edit, unless a later one is known.
func (v *view) edit(mid string, rev int, payload string) {
	for i, m := range v.messages {
		if m.MID == mid && m.Rev <= rev {
			v.messages[i].Rev, v.messages[i].Payload = rev, payload
		}
	}
}

func (v *view) delete(mid string) {
	v.messages = slices.DeleteFunc(v.messages, func(m message) bool { return m.MID == mid })
}

// A body has the fields of replies and of the protocol's own events.
type body struct {
	MID, Offset, Code string
	URL               string
	Payload           string
	Rev               int
	Recovered         bool
	Channels          any   // of an inbox
	Messages          []any // of the history
}

// A member speaks the protocol, because the clients hide offsets and repeated messages. It joins at
// most one channel.
type member struct {
	view
	name, info string
	at         *gateway
	conn       *raw.Client
}

// connect connects a member. Call close when done.
func (g *gateway) connect(t *testing.T, name string) *member {
	t.Helper()
	info := "name of " + name
	conn := raw.Connect(t, "ws://"+g.Address()+"/ws", raw.Bearer(token(name, info)))
	return &member{name: name, info: info, at: g, conn: conn}
}

func (m *member) close() { _ = m.conn.Close() }

// join continues a view. If that has no offset, it must be empty.
func (m *member) join(t *testing.T, from view) (recovered bool) {
	t.Helper()
	m.view = from.clone()
	request := object{"channel": from.channel, "presence": "none"}
	if from.offset != "" {
		request["after"] = from.offset
	}
	return m.request(t, "join", request).Recovered
}

// publish returns the message as others must get it.
func (m *member) publish(t *testing.T, text string) message {
	t.Helper()
	reply := m.request(t, "publish", object{"channel": m.channel, "type": "message", "payload": text, "except": "none"})
	sent := message{MID: reply.MID, From: m.name, Payload: text}
	sent.Info.Name = m.info
	return sent
}

// request is like ask, but fails the test if the gateway refuses.
func (m *member) request(t *testing.T, typ string, payload object) body {
	t.Helper()
	reply := m.ask(t, typ, payload)
	require.Empty(t, reply.Code, "%s %v at %s", typ, payload, m.at.Name)
	return reply
}

// ask returns the reply or the error, and repeats the request while the gateway is unavailable.
func (m *member) ask(t *testing.T, typ string, payload object) (reply body) {
	t.Helper()
	eventually(t, func() error {
		require.NoError(t, m.conn.Write(1, typ, payload))
		for got := ""; got != "reply" && got != "error"; {
			got, reply = m.receive(t, "the reply to "+typ)
		}
		if reply.Code == "unavailable" {
			return fmt.Errorf("%s at %s: unavailable", typ, m.at.Name)
		}
		return nil
	})
	return reply
}

// await receives events until the member shows the same messages as another view.
func (m *member) await(t *testing.T, want view) {
	t.Helper()
	for !slices.Equal(want.messages, m.messages) {
		m.receive(t, differ(m.channel, want.messages, m.messages).Error())
	}
}

// receive applies the next event to the view.
func (m *member) receive(t *testing.T, awaited string) (typ string, b body) {
	t.Helper()
	event := m.conn.Next("%s at %s waits for %s", m.name, m.at.Name, awaited)
	if event.Type == "message" {
		got := message{MID: event.MID, From: event.From, Rev: event.Rev}
		if event.Info != nil {
			require.NoError(t, json.Unmarshal(event.Info, &got.Info))
		}
		require.NoError(t, json.Unmarshal(event.Payload, &got.Payload))
		m.messages, b.Offset = append(m.messages, got), event.Offset
	} else if event.Type != "like" {
		require.NoError(t, json.Unmarshal(event.Payload, &b))
	}
	switch event.Type {
	case "starling:edited":
		m.edit(b.MID, b.Rev, b.Payload)
	case "starling:deleted":
		m.delete(b.MID)
	case "gap":
		require.FailNow(t, "gap", "%s at %s: %s", m.name, m.at.Name, event.Payload)
	}
	if b.Offset != "" {
		m.offset = b.Offset
	}
	return event.Type, b
}

// resume returns to a gateway with a saved view. If the gateway says that it has recovered, the
// member must get exactly what is missing.
func (g *gateway) resume(t *testing.T, saved, want view) (recovered bool) {
	t.Helper()
	m := g.connect(t, "zoe")
	defer m.close()
	if !m.join(t, saved) {
		return false
	}
	m.await(t, want)
	m.request(t, "presence", object{"channel": m.channel}) // anything that is repeated comes first
	require.Equal(t, want.messages, m.messages, "%s after %s at %s", m.channel, saved.offset, g.Name)
	return true
}

// pages returns all messages of a channel from the HTTP API, in small pages, and its offset.
func (g *gateway) pages(t *testing.T, channel string) view {
	t.Helper()
	all := view{channel: channel}
	for cursor := ""; ; {
		var page struct {
			Messages     []message
			Next, Offset string
		}
		g.api(t, http.MethodGet, "/channels/"+channel+"/history?limit=3"+cursor, nil, &page)
		if cursor == "" {
			all.offset = page.Offset
		}
		all.messages = append(page.Messages, all.messages...)
		if page.Next == "" {
			return all
		}
		cursor = "&cursor=" + page.Next
	}
}
