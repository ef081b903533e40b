// Package dialect defines the client protocols of load generators and implements Starling's. The
// comparison with other servers implements theirs.
//
// Dialects are stateless and safe for concurrent use.
package dialect

import "net/http"

// A Member identifies the client of a connection.
type Member struct {
	// ID is the member's ID.
	ID string
	// Token authenticates the member. It is empty if the server does not need one.
	Token string
}

// A Dialect implements a client protocol. Methods that append return the message without its
// WebSocket frame.
type Dialect interface {
	// Request returns the path, query and additional headers of the upgrade request.
	Request(m Member) (uri string, header http.Header)
	// Greeting returns the client's first message, or nil if the server sends the first one.
	Greeting() []byte
	// Join appends a request to join a channel. The reply is read as [Joined]. IDs are unique per
	// connection and start at 1. last is the reply to the member's previous join, or nil. If it
	// contains an offset, the server sends what the member has missed since.
	Join(dst []byte, id int, channel, presence string, last []byte) []byte
	// Leave appends a request to leave a channel. The reply is ignored.
	Leave(dst []byte, id int, channel string) []byte
	// Publish appends a request to publish a JSON payload. With echo, a publisher in the channel
	// also receives the message.
	Publish(dst []byte, id int, channel string, payload []byte, echo bool) []byte
	// Lines reports whether a frame may contain several messages, one per line.
	Lines() bool
	// Read interprets a message without a [Mark].
	Read(msg []byte) Message
}

// An App is a dialect whose clients act as the pages of a chat: they watch their inbox, and mark
// messages as read. Its Read also gets the messages with a [Mark], because previews contain one.
type App interface {
	Dialect
	// Setup returns the requests that precede the joins. Each reply is read as [Joined].
	Setup(m Member) [][]byte
}

// A Kind is the meaning of a message for a load generator.
type Kind uint8

const (
	// Other messages are ignored.
	Other Kind = iota
	// Ready means that the connection may join channels.
	Ready
	// Joined is the reply to a join.
	Joined
	// Appeared means that a member joined Message.Channel.
	Appeared
	// Vanished means that a member left Message.Channel.
	Vanished
	// Gap means that events may have been lost.
	Gap
	// Refused is an error.
	Refused
	// Answer requires a reply with the contents of Message.Answer.
	Answer
	// Stored is the reply to a publish that was due at Message.At.
	Stored
	// Delivery is a published message in an [App]. Message.Answer marks it as read.
	Delivery
)

// A Message is an interpreted message. Its byte slices may share memory with the original.
type Message struct {
	Kind    Kind
	Channel []byte
	Answer  []byte
	At      int64
	// SkipsOwn says that the sender of a [Delivery] does not mark it as read.
	SkipsOwn bool
	// Partial reports whether the message or read position may not be stored yet.
	Partial bool
}
