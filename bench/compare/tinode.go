package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"

	"github.com/starling-realtime/starling/bench/dialect"
)

// tinode speaks Tinode's JSON protocol. Channels are group topics, and the topic "me" is the inbox.
type tinode struct {
	// skipsOwn only marks the messages of others as read.
	skipsOwn bool
}

var _ dialect.App = tinode{}

// Request implements [dialect.Dialect].
func (tinode) Request(dialect.Member) (string, http.Header) {
	return "/v0/channels?apikey=" + tinodeAPIKey(), nil
}

// Greeting implements [dialect.Dialect].
func (tinode) Greeting() []byte { return []byte(`{"hi":{"id":"hi","ver":"0.25"}}`) }

// Lines implements [dialect.Dialect].
func (tinode) Lines() bool { return false }

// Setup implements [dialect.App].
func (t tinode) Setup(m dialect.Member) [][]byte {
	login := fmt.Appendf(nil, `{"login":{"id":"join","scheme":"token","secret":%q}}`, m.Token)
	return [][]byte{login, t.Join(nil, 0, "me", "", nil)}
}

// Join implements [dialect.Dialect]. The first join also stores the membership.
func (tinode) Join(dst []byte, _ int, channel, _ string, _ []byte) []byte {
	return fmt.Appendf(dst, `{"sub":{"id":"join","topic":%q}}`, channel)
}

// Leave implements [dialect.Dialect].
func (tinode) Leave(dst []byte, _ int, channel string) []byte {
	return fmt.Appendf(dst, `{"leave":{"topic":%q}}`, channel)
}

// Publish implements [dialect.Dialect]. The request's ID is the time when it was due.
func (tinode) Publish(dst []byte, _ int, channel string, payload []byte, echo bool) []byte {
	m, _, _ := dialect.FindMark(payload)
	return fmt.Appendf(dst, `{"pub":{"id":"%d","topic":%q,"noecho":%t,"content":%s}}`, m.At, channel, !echo, payload)
}

// A tinodeMessage is a message from the server: a reply, a published message, or neither.
type tinodeMessage struct {
	Ctrl *tinodeReply
	Data *struct {
		Topic string
		Seq   int
	}
}

// A tinodeReply has a code as in HTTP.
type tinodeReply struct {
	ID, Topic, Text string
	Code            int
	Params          struct{ Token string }
}

// Read implements [dialect.Dialect].
func (t tinode) Read(msg []byte) dialect.Message {
	var m tinodeMessage
	switch err := json.Unmarshal(msg, &m); {
	case err != nil, m.Ctrl != nil && m.Ctrl.Code >= http.StatusBadRequest:
		return dialect.Message{Kind: dialect.Refused}
	case m.Data != nil:
		read := fmt.Appendf(nil, `{"note":{"topic":%q,"what":"read","seq":%d}}`, m.Data.Topic, m.Data.Seq)
		return dialect.Message{Kind: dialect.Delivery, Answer: read, SkipsOwn: t.skipsOwn}
	case m.Ctrl == nil:
		return dialect.Message{}
	case m.Ctrl.ID == "hi":
		return dialect.Message{Kind: dialect.Ready}
	case m.Ctrl.ID == "join":
		return dialect.Message{Kind: dialect.Joined}
	}
	at, err := strconv.ParseInt(m.Ctrl.ID, 10, 64)
	if err != nil {
		return dialect.Message{}
	}
	return dialect.Message{Kind: dialect.Stored, At: at}
}
