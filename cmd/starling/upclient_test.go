package main

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

var errNotYet = errors.New("not yet")

// An upClient is one connection. It stores all frames that it receives.
type upClient struct {
	t       *testing.T
	member  string
	gateway string
	conn    *raw.Conn

	mu     sync.Mutex
	frames []raw.Frame
	ended  error
}

// connect opens a connection. If header is set, it must contain a token, which
// replaces the member parameter.
func connect(t *testing.T, address, member string, header http.Header) *upClient {
	t.Helper()
	url := "ws://" + address + "/ws"
	if header == nil {
		url += "?member=" + member
	}
	conn, err := raw.Dial(t.Context(), url, header)
	require.NoError(t, err)
	c := &upClient{t: t, member: member, conn: conn}
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		c.read()
	}()
	t.Cleanup(func() {
		_ = conn.Close()
		<-finished
	})
	c.gateway = c.await("welcome", func(f raw.Frame) bool { return f.Type == "welcome" }).Body().Gateway
	return c
}

// connectElsewhere reconnects until the client is on a gateway other than the given ones.
func connectElsewhere(t *testing.T, address, member string, others ...string) *upClient {
	t.Helper()
	for range 20 {
		c := connect(t, address, member, nil)
		if !slices.Contains(others, c.gateway) {
			return c
		}
		require.NoError(t, c.conn.Close())
	}
	require.Fail(t, "no connection to another gateway in 20 attempts", "%v", others)
	return nil
}

func (c *upClient) read() {
	for {
		f, err := c.conn.Read()
		c.mu.Lock()
		if err != nil {
			c.ended = err
			c.mu.Unlock()
			return
		}
		c.frames = append(c.frames, f)
		c.mu.Unlock()
	}
}

// seen counts the frames that match.
func (c *upClient) seen(match func(raw.Frame) bool) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := 0
	for _, f := range c.frames {
		if match(f) {
			n++
		}
	}
	return n
}

// await waits for a matching frame and returns the first one.
func (c *upClient) await(what string, match func(raw.Frame) bool) raw.Frame {
	c.t.Helper()
	var found raw.Frame
	eventually(c.t, c.member+" gets "+what, func() error {
		c.mu.Lock()
		defer c.mu.Unlock()
		if i := slices.IndexFunc(c.frames, match); i >= 0 {
			found = c.frames[i]
			return nil
		}
		if c.ended != nil {
			return fmt.Errorf("connection ended: %w", c.ended)
		}
		return errNotYet
	})
	return found
}

// request sends a request and returns the reply.
func (c *upClient) request(kind string, payload any) raw.Frame {
	c.t.Helper()
	id, err := c.conn.Send(kind, payload)
	require.NoError(c.t, err)
	reply := c.await("a reply to "+kind, func(f raw.Frame) bool { return f.Answers(id) })
	require.Equal(c.t, "reply", reply.Type, "%s", reply.Payload)
	return reply
}

func (c *upClient) join(channel string) {
	c.t.Helper()
	c.request("join", map[string]any{"channel": channel})
}

// publish sends a chat message.
func (c *upClient) publish(channel, text string) {
	c.t.Helper()
	c.request("publish", map[string]any{"channel": channel, "type": "chat", "payload": map[string]any{"text": text}})
}

// awaitMembers waits until the client's gateway reports exactly these members as present.
func (c *upClient) awaitMembers(channel string, want ...string) {
	c.t.Helper()
	eventually(c.t, fmt.Sprintf("%s on %s sees %v", c.member, c.gateway, want), func() error {
		got := c.request("presence", map[string]any{"channel": channel}).Body().Members
		slices.Sort(got)
		if !slices.Equal(got, want) {
			return fmt.Errorf("present members: %v", got)
		}
		return nil
	})
}

// awaitEnd waits until the connection is closed and returns the error.
func (c *upClient) awaitEnd() error {
	c.t.Helper()
	var ended error
	eventually(c.t, c.member+"'s connection ends", func() error {
		c.mu.Lock()
		defer c.mu.Unlock()
		if ended = c.ended; ended == nil {
			return errors.New("still open")
		}
		return nil
	})
	return ended
}

func chat(text string) func(raw.Frame) bool {
	return func(f raw.Frame) bool { return f.Type == "chat" && f.Body().Text == text }
}

func event(kind, member string) func(raw.Frame) bool {
	return func(f raw.Frame) bool { return f.Type == kind && f.Body().MemberID == member }
}

// quiet is how long tests wait for something that must not happen.
const quiet = 500 * time.Millisecond
