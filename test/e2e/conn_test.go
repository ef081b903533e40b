//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"time"

	"github.com/gorilla/websocket"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

const (
	// dialTimeout is short, because packets to the address of a deleted pod may get no response.
	dialTimeout = 2 * time.Second
	// answerTimeout is generous because the machine may be busy.
	answerTimeout = 20 * time.Second
)

// A conn is one connection of a member in the test's channel.
type conn struct {
	*raw.Conn
	gateway string
}

// A record is a frame that a member has received.
type record struct {
	raw.Frame
	at time.Time
	// conn and gateway are its source.
	conn    *conn
	gateway string
}

// open connects to the Service and waits for the welcome.
func open(ctx context.Context, address, member, session string) (*conn, error) {
	dialer := websocket.Dialer{
		NetDialContext:   (&net.Dialer{Timeout: dialTimeout}).DialContext,
		HandshakeTimeout: answerTimeout,
	}
	query := url.Values{"member": {member}, "session": {session}}
	ws, err := raw.DialWith(ctx, dialer, "ws://"+address+"/ws?"+query.Encode(), nil)
	if err != nil {
		return nil, fmt.Errorf("connecting %s: %w", member, err)
	}
	c := &conn{Conn: ws}
	_ = ws.SetReadDeadline(time.Now().Add(answerTimeout))
	welcome, err := c.Read()
	if err != nil || welcome.Type != "welcome" {
		_ = ws.Close()
		return nil, fmt.Errorf("waiting for the welcome of %s: got %q: %w", member, welcome.Type, err)
	}
	_ = ws.SetReadDeadline(time.Time{})
	c.gateway = welcome.Body().Gateway
	return c, nil
}

// close closes the connection properly, so that the gateway applies the disconnect grace.
func (c *conn) close() {
	closing := websocket.FormatCloseMessage(websocket.CloseNormalClosure, "")
	_ = c.WriteControl(websocket.CloseMessage, closing, time.Now().Add(time.Second))
	_ = c.Close()
}
