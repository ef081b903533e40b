package chaos

import (
	"cmp"
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

const (
	messageType = "m"
	noAnswer    = "no answer"
	notFound    = "not_found"
	keyReused   = "idempotency_key_reused"
)

type object = map[string]any

func marshal(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}

// A reply is the answer to any request, over WebSocket or HTTP.
type reply struct {
	Code, Detail, Message           string // of an error
	MID, Offset, Next               string
	Partial, More, Newer, Recovered bool
	Messages                        []event
	Channels                        []inboxEntry
	Unread                          map[string]int
	Read                            map[string]string
	State                           string
	Length, Mentions                int
}

func (r reply) outcome() outcome {
	switch {
	case r.Code == noAnswer || r.Code == "unavailable":
		return unknown
	case r.Code != "":
		return refused
	case r.Partial:
		return partial
	}
	return done
}

// An event is a frame, or a message of a page. Events of the protocol, such as starling:edited,
// have the fields of their payload.
type event struct {
	ID                               int64
	Type, Channel, From, MID, Offset string
	Rev                              int
	TS                               int64
	Payload                          json.RawMessage
	About                            string
	Counts                           map[string]int
	Related                          []event
	Channels                         []string
	Unread                           bool // in a list of mentions
	received                         moment
	// isForgotten marks the deletion of a message of which the gateways know only the ID.
	isForgotten bool
}

func (e event) sight() sight {
	s := sight{event: e, text: textOf(e.Payload)}
	s.Payload, s.Offset, s.Related = nil, "", nil
	return s
}

// textOf returns the text of a payload, which is an object if it names anybody.
func textOf(payload []byte) string {
	var named struct{ Text string }
	if json.Unmarshal(payload, &named) != nil {
		_ = json.Unmarshal(payload, &named.Text)
	}
	return named.Text
}

// A conn is a connection that checks the order of its answers, and expands short offsets.
type conn struct {
	cluster *cluster
	gateway *gateway
	member  string
	id      int64
	socket  *raw.Conn // nil if the gateway has refused it
	closed  chan struct{}

	mu      sync.Mutex
	waiting map[int64]request
}

type request struct {
	verb     string
	inOrder  bool
	answered func(reply)
}

// allPermissions are the claims of everybody but guests.
var allPermissions = object{"channels": object{"*": []string{"join", "publish", "history", "edit"}}}

// connect opens a connection. If that fails, the connection is closed.
func (c *cluster) connect(g *gateway, member string, onEvent func(event)) *conn {
	claims := allPermissions
	if isGuest(member) {
		claims = nil
	}
	n := &conn{
		cluster: c, gateway: g, member: member, id: c.ids.Add(1), closed: make(chan struct{}), waiting: map[int64]request{},
	}
	header := raw.Bearer(raw.Token(secret, member, claims))
	header.Set("Starling-Offsets", []string{"whole", "short"}[n.id%2])
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	n.socket, _ = raw.Dial(ctx, "ws://"+g.Address()+"/ws", header)
	go n.read(onEvent)
	return n
}

func (n *conn) read(onEvent func(event)) {
	defer close(n.closed)
	offsets := map[string]string{} // the last one of each channel
	for n.socket != nil {
		var e event
		if n.socket.ReadJSON(&e) != nil || e.Type == "reconnect" {
			_ = n.socket.Close()
			return
		}
		if e.ID != 0 {
			n.answer(e)
			continue
		}
		if frame := e; e.Type == "gap" || strings.HasPrefix(e.Type, "starling:") {
			e = event{}
			_ = json.Unmarshal(frame.Payload, &e)
			e.isForgotten = frame.Type == "starling:deleted" && e.Type == "unknown"
			e.Type = frame.Type
		}
		if parts := strings.Split(e.Offset, "."); len(parts) == 3 {
			head, _ := strconv.Atoi(parts[0])
			tail, _ := strconv.Atoi(parts[2])
			last := offsets[e.Channel]
			e.Offset = last[:head] + parts[1] + last[len(last)-tail:]
		}
		offsets[e.Channel] = cmp.Or(e.Offset, offsets[e.Channel])
		e.received = n.cluster.now()
		onEvent(e)
	}
}

func (n *conn) answer(e event) {
	n.mu.Lock()
	q, ok := n.waiting[e.ID]
	delete(n.waiting, e.ID)
	overtaken := ""
	for id, earlier := range n.waiting {
		if id < e.ID && earlier.inOrder {
			overtaken = earlier.verb
		}
	}
	n.mu.Unlock()
	n.cluster.judge(answersOrder).that(ok && (overtaken == "" || !q.inOrder), nil,
		"at %s, the answer to %q came twice, or before that to %q", seconds(n.cluster.now()), q.verb, overtaken)
	if ok {
		var r reply
		_ = json.Unmarshal(e.Payload, &r)
		if r.Code != "forbidden" || !isGuest(n.member) {
			n.cluster.checkCode(q.verb, r)
		}
		q.answered(r)
	}
}

// send sends a request, and returns a function that waits for the answer. onReply, unless it is
// nil, is called before the next event.
func (n *conn) send(verb string, payload object, onReply func(reply)) (wait func() reply) {
	id, answer := n.cluster.ids.Add(1), make(chan reply, 1)
	channel, _ := payload["channel"].(string)
	mayBeLate := (verb == "publish" || verb == "edit" || verb == "delete") && !strings.HasPrefix(channel, "live:")
	n.mu.Lock()
	n.waiting[id] = request{verb, !mayBeLate, func(r reply) {
		if onReply != nil {
			onReply(r)
		}
		answer <- r
	}}
	n.mu.Unlock()
	if n.socket != nil {
		_ = n.socket.Write(id, verb, payload)
	}
	return func() reply {
		select {
		case r := <-answer:
			return r
		case <-n.closed:
		case <-time.After(timeout):
			n.close()
		}
		return reply{Code: noAnswer}
	}
}

func (n *conn) ask(verb string, payload object) reply { return n.send(verb, payload, nil)() }

func (n *conn) isOpen() bool {
	select {
	case <-n.closed:
		return false
	default:
		return true
	}
}

// close returns when no more events are reported.
func (n *conn) close() {
	if n.socket != nil {
		_ = n.socket.Close()
	}
	<-n.closed
}
