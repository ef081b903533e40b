package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"

	"github.com/starling-realtime/starling/bench/dialect"
)

// centrifugo speaks Centrifugo's JSON protocol.
type centrifugo struct{}

var _ dialect.Dialect = centrifugo{}

// Request implements [dialect.Dialect].
func (centrifugo) Request(dialect.Member) (string, http.Header) { return "/connection/websocket", nil }

// Greeting implements [dialect.Dialect]. The IDs of other commands start at 1, too, but
// replies are not matched by ID.
func (centrifugo) Greeting() []byte { return []byte(`{"id":1,"connect":{}}`) }

// Lines implements [dialect.Dialect].
func (centrifugo) Lines() bool { return true }

// Join implements [dialect.Dialect].
func (centrifugo) Join(dst []byte, id int, channel, _ string, last []byte) []byte {
	dst = command(dst, id, "subscribe", channel)
	var reply struct {
		Subscribe struct {
			Epoch  string
			Offset uint64
		}
	}
	if json.Unmarshal(last, &reply) == nil && reply.Subscribe.Epoch != "" {
		dst = fmt.Appendf(dst, `,"recover":true,"epoch":%q,"offset":%d`, reply.Subscribe.Epoch, reply.Subscribe.Offset)
	}
	return append(dst, "}}"...)
}

// Leave implements [dialect.Dialect].
func (centrifugo) Leave(dst []byte, id int, channel string) []byte {
	return append(command(dst, id, "unsubscribe", channel), "}}"...)
}

// Publish implements [dialect.Dialect]. Subscribers always receive their own messages, and
// every publish gets a reply.
func (centrifugo) Publish(dst []byte, id int, channel string, payload []byte, _ bool) []byte {
	dst = append(command(dst, id, "publish", channel), `,"data":`...)
	return append(append(dst, payload...), "}}"...)
}

func command(dst []byte, id int, name, channel string) []byte {
	dst = strconv.AppendInt(append(dst, `{"id":`...), int64(id)+1, 10)
	dst = append(append(append(dst, `,"`...), name...), `":{"channel":"`...)
	return append(append(dst, channel...), '"')
}

// Read implements [dialect.Dialect].
func (centrifugo) Read(msg []byte) dialect.Message {
	switch {
	case string(msg) == "{}":
		return dialect.Message{Kind: dialect.Answer, Answer: msg}
	case bytes.Contains(msg, []byte(`"error":`)):
		return dialect.Message{Kind: dialect.Refused}
	case bytes.Contains(msg, []byte(`"connect":`)):
		return dialect.Message{Kind: dialect.Ready}
	case bytes.Contains(msg, []byte(`"subscribe":`)):
		return dialect.Message{Kind: dialect.Joined}
	case bytes.Contains(msg, []byte(`"join":`)):
		return dialect.Message{Kind: dialect.Appeared, Channel: dialect.Field(msg, "channel")}
	default:
		return dialect.Message{}
	}
}
