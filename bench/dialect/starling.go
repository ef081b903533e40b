package dialect

import (
	"bytes"
	"net/http"
	"net/url"
	"strconv"

	"github.com/starling-realtime/starling/gateway/protocol"
)

// Starling implements starling.v1.
type Starling struct {
	// Replies requests replies to publishes, see [Stored], and gives them idempotency keys.
	Replies bool
	// About makes each message a reply to this ID, which needs no escaping. Optional.
	About string
}

var _ Dialect = Starling{}

// Request implements [Dialect]. Members without a token are anonymous. Like Starling's own clients,
// they accept answers in any order.
func (Starling) Request(m Member) (uri string, header http.Header) {
	header = http.Header{"Sec-Websocket-Protocol": {protocol.Version}, "Starling-Answers": {"unordered"}}
	if m.Token != "" {
		header.Set("Authorization", "Bearer "+m.Token)
		return "/ws", header
	}
	return "/ws?member=" + url.QueryEscape(m.ID), header
}

// Greeting implements [Dialect]. The server sends the first message.
func (Starling) Greeting() []byte { return nil }

// Lines implements [Dialect].
func (Starling) Lines() bool { return false }

// Join implements [Dialect].
func (Starling) Join(dst []byte, id int, channel, presence string, last []byte) []byte {
	dst = begin(dst, "join", id, channel)
	if presence != "" {
		dst = append(dst, `,"presence":"`...)
		dst = append(append(dst, presence...), '"')
	}
	if offset := Field(last, "offset"); offset != nil {
		dst = append(append(append(dst, `,"after":"`...), offset...), '"')
	}
	return append(dst, "}}"...)
}

// Leave implements [Dialect].
func (Starling) Leave(dst []byte, _ int, channel string) []byte {
	return append(begin(dst, "leave", 0, channel), "}}"...)
}

// Publish implements [Dialect].
func (s Starling) Publish(dst []byte, _ int, channel string, payload []byte, echo bool) []byte {
	id := 0
	m, _, ok := FindMark(payload)
	if ok && s.Replies {
		id = int(m.At / 1000) // the reply then says when the publish was due, in microseconds
	}
	dst = begin(dst, "publish", id, channel)
	if id > 0 {
		dst = strconv.AppendUint(append(dst, `,"key":"`...), uint64(m.Stream), 10)
		dst = append(strconv.AppendUint(append(dst, '-'), uint64(m.Seq), 10), '"')
	}
	if s.About != "" {
		dst = append(append(append(dst, `,"about":"`...), s.About...), '"')
	}
	if echo {
		dst = append(dst, `,"except":"none"`...)
	}
	dst = append(dst, `,"type":"bench","payload":`...)
	return append(append(dst, payload...), "}}"...)
}

// begin appends the start of a request, including the channel in its payload. With id 0, the
// request has no ID. The generator's channel names need no escaping.
func begin(dst []byte, typ string, id int, channel string) []byte {
	dst = append(append(append(dst, `{"type":"`...), typ...), '"')
	if id > 0 {
		dst = strconv.AppendInt(append(dst, `,"id":`...), int64(id), 10)
	}
	return append(append(append(dst, `,"payload":{"channel":"`...), channel...), '"')
}

// Read implements [Dialect]. All frames from the server start with their type.
func (Starling) Read(msg []byte) Message {
	rest, ok := bytes.CutPrefix(msg, []byte(`{"type":"`))
	if !ok {
		return Message{}
	}
	typ, rest, ok := bytes.Cut(rest, []byte{'"'})
	if !ok {
		return Message{}
	}
	switch string(typ) {
	case "welcome":
		return Message{Kind: Ready}
	case "reply":
		if at := requestID(rest); at > mostIDs {
			return Message{Kind: Stored, At: 1000 * at, Partial: bytes.Contains(rest, []byte(`"partial":true`))}
		}
		return Message{Kind: Joined}
	case "presence:join":
		return Message{Kind: Appeared, Channel: Field(rest, "channel")}
	case "presence:leave":
		return Message{Kind: Vanished, Channel: Field(rest, "channel")}
	case "gap":
		return Message{Kind: Gap}
	case "error":
		return Message{Kind: Refused}
	default:
		return Message{}
	}
}

// mostIDs is more than the requests of a connection.
const mostIDs = 1 << 32

// requestID returns the ID in a reply, which follows its type, or 0.
func requestID(rest []byte) int64 {
	id, found := bytes.CutPrefix(rest, []byte(`,"id":`))
	if end := bytes.IndexAny(id, ",}"); found && end > 0 {
		n, _ := strconv.ParseInt(string(id[:end]), 10, 64)
		return n
	}
	return 0
}

// Field returns the first string with the given name in a JSON message, or nil. The string must not
// contain escapes.
func Field(msg []byte, name string) []byte {
	var buf [64]byte
	key := append(append(append(buf[:0], '"'), name...), `":"`...)
	_, rest, ok := bytes.Cut(msg, key)
	if !ok {
		return nil
	}
	value, _, ok := bytes.Cut(rest, []byte{'"'})
	if !ok {
		return nil
	}
	return value
}
