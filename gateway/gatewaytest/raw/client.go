package raw

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
)

// A Client is a connection that fails the test on any error. Use it on the test's goroutine.
type Client struct {
	*Conn
	t testing.TB
}

// Connect connects to a URL until the test ends, also if the client is idle. It reads nothing.
// header may be nil.
func Connect(t testing.TB, url string, header http.Header) *Client {
	t.Helper()
	c := ConnectWith(t, websocket.Dialer{HandshakeTimeout: Patience}, url, header)
	c.KeepAlive()
	return c
}

// ConnectWith is like [Connect] with another network, and sends no keepalives, which would distort
// the gateway's estimate of a slow connection.
func ConnectWith(t testing.TB, dialer websocket.Dialer, url string, header http.Header) *Client {
	t.Helper()
	conn, err := DialWith(t.Context(), dialer, url, header)
	require.NoError(t, err, url)
	t.Cleanup(func() { _ = conn.Close() })
	c := &Client{Conn: conn, t: t}
	c.renewPatience()
	return c
}

// keepaliveInterval is a third of the gateway's default heartbeat.
const keepaliveInterval = 5 * time.Second

// KeepAlive sends pongs until the test ends. A client only answers pings while it reads, so the
// gateway would close it as silent when a slow machine keeps the test busy with something else.
func (c *Client) KeepAlive() {
	var sending sync.WaitGroup
	sending.Go(c.sendPongs)
	c.t.Cleanup(func() {
		_ = c.Close() // this ends a blocked write
		sending.Wait()
	})
}

func (c *Client) sendPongs() {
	ticker := time.NewTicker(keepaliveInterval)
	defer ticker.Stop()
	for {
		select {
		case <-c.t.Context().Done():
			return
		case <-ticker.C:
			_ = c.WriteControl(websocket.PongMessage, nil, time.Time{}) // the test's next read reports errors
		}
	}
}

func (c *Client) renewPatience() {
	c.t.Helper()
	require.NoError(c.t, c.SetReadDeadline(time.Now().Add(Patience)))
}

// Say sends any text as a frame.
func (c *Client) Say(format string, args ...any) {
	c.t.Helper()
	require.NoError(c.t, c.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, format, args...)))
}

// Next returns the next frame. about describes the wait if it fails, as in package require.
func (c *Client) Next(about ...any) Frame {
	c.t.Helper()
	c.renewPatience()
	f, err := c.Read()
	require.NoError(c.t, err, about...)
	return f
}

// Ask sends a request and returns its reply or error. It skips all other frames.
func (c *Client) Ask(typ string, payload any) Frame {
	c.t.Helper()
	id, err := c.Send(typ, payload)
	require.NoError(c.t, err)
	for {
		f := c.Next("the answer to %s", typ)
		if f.Answers(id) {
			return f
		}
	}
}

// AwaitClose reads until the connection is closed with this code, and returns the reason.
func (c *Client) AwaitClose(code int) string {
	c.t.Helper()
	c.renewPatience()
	var err error
	for err == nil {
		_, _, err = c.ReadMessage()
	}
	var closed *websocket.CloseError
	require.ErrorAs(c.t, err, &closed)
	require.Equal(c.t, code, closed.Code, closed.Text)
	return closed.Text
}
