// Package raw is the WebSocket client of tests. Unlike the Go client, it hides nothing: it does not
// reconnect, repeat requests or drop duplicates.
//
// A [Client] fails the test on any error. A [Conn] returns errors, for tests that expect them and
// for other goroutines. The package imports nothing of Starling, so all tests can use it.
package raw

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/gorilla/websocket"
)

// Patience is the timeout of every wait. Only failing tests reach it.
const Patience = 60 * time.Second

// A Frame is a frame from a gateway.
type Frame struct {
	Type                              string
	ID                                json.RawMessage
	Channel, From, MID, About, Offset string
	Key                               string
	Info, Payload                     json.RawMessage
	Rev                               int
	TS                                int64
}

// Answers reports whether the frame is the reply or the error for a request.
func (f Frame) Answers(id int64) bool { return string(f.ID) == strconv.FormatInt(id, 10) }

// A Body has the fields of payloads that tests often need.
type Body struct {
	Gateway, MemberID, MID, Text string
	Code, Message                string // of an error
	Members                      []string
	Typing, Partial              bool
	AfterMs, OverlapMs           int64
}

// Body returns those of the fields that the frame's payload has.
func (f Frame) Body() (b Body) {
	_ = json.Unmarshal(f.Payload, &b) // a payload may be any JSON
	return b
}

// A Socket is the WebSocket below a [Conn].
type Socket = websocket.Conn

// A Checker sees the messages of a connection, possibly on several goroutines.
type Checker interface {
	Sent(message []byte)
	Received(message []byte)
}

// A Conn is a connection. One goroutine may read while others call Send and Write.
type Conn struct {
	*Socket
	// Checker is optional. Set it before you use the connection.
	Checker Checker

	writing sync.Mutex
	lastID  atomic.Int64
}

// Dial connects to a URL. header may be nil.
func Dial(ctx context.Context, url string, header http.Header) (*Conn, error) {
	return DialWith(ctx, websocket.Dialer{HandshakeTimeout: Patience}, url, header)
}

// DialWith is like [Dial] with other timeouts or another network.
func DialWith(ctx context.Context, dialer websocket.Dialer, url string, header http.Header) (*Conn, error) {
	conn, response, err := dialer.DialContext(ctx, url, header) //nolint:bodyclose // gorilla needs no Close
	if err != nil && response != nil {
		return nil, fmt.Errorf("%w: %s", err, response.Status)
	}
	if err != nil {
		return nil, err
	}
	return &Conn{Socket: conn}, nil
}

// ReadMessage is that of the [Socket], and tells the Checker.
func (c *Conn) ReadMessage() (kind int, message []byte, err error) {
	kind, message, err = c.Socket.ReadMessage()
	if err == nil && c.Checker != nil {
		c.Checker.Received(message)
	}
	return kind, message, err
}

// WriteMessage is that of the [Socket], and tells the Checker.
func (c *Conn) WriteMessage(kind int, message []byte) error {
	if c.Checker != nil {
		c.Checker.Sent(message)
	}
	return c.Socket.WriteMessage(kind, message)
}

// Read waits for the next frame.
func (c *Conn) Read() (f Frame, err error) {
	_, text, err := c.ReadMessage()
	if err != nil {
		return f, err
	}
	if err := json.Unmarshal(text, &f); err != nil {
		return f, fmt.Errorf("decoding frame %s: %w", text, err)
	}
	return f, nil
}

// Send sends a request with the next ID, and returns that.
func (c *Conn) Send(typ string, payload any) (id int64, err error) {
	id = c.lastID.Add(1)
	return id, c.Write(id, typ, payload)
}

// Write sends a request with an ID of the caller's choice.
func (c *Conn) Write(id int64, typ string, payload any) error {
	text, err := json.Marshal(map[string]any{"type": typ, "id": id, "payload": payload})
	if err != nil {
		return err
	}
	c.writing.Lock()
	defer c.writing.Unlock()
	_ = c.SetWriteDeadline(time.Now().Add(Patience)) // never fails
	defer func() { _ = c.SetWriteDeadline(time.Time{}) }()
	return c.WriteMessage(websocket.TextMessage, text)
}

// Token returns a member's token, signed with HS256 and valid for an hour. claims may be nil, and
// replace those of the same name.
func Token(secret, member string, claims map[string]any) string {
	all := jwt.MapClaims{"sub": member, "iat": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix()}
	maps.Copy(all, claims)
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, all).SignedString([]byte(secret))
	if err != nil {
		panic(err)
	}
	return token
}

// Bearer returns the header for a token.
func Bearer(token string) http.Header { return http.Header{"Authorization": {"Bearer " + token}} }
