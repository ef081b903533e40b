// Hub serves a chat over plain TCP, with the package hub and no gateway. See docs/hub.md.
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/hub"
)

func main() {
	ctx := context.Background()
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:7070")
	if err == nil {
		err = accept(ctx, listener)
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// accept serves clients until the listener fails, and then disconnects them.
func accept(ctx context.Context, listener net.Listener) error {
	h := hub.New(hub.Options{TypingTTL: 5 * time.Second})
	defer h.Close()
	var clients sync.WaitGroup
	defer clients.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	for {
		socket, err := listener.Accept()
		if err != nil {
			return err
		}
		clients.Go(func() { serve(ctx, h, socket) })
	}
}

// A client is a hub.Conn with a queue, so that the hub never waits for a socket.
type client struct {
	id     string
	queue  chan *hub.Event
	hangUp context.CancelFunc
}

func (c *client) ID() string { return c.id }

func (c *client) Deliver(e *hub.Event) error {
	select {
	case c.queue <- e:
		return nil
	default:
		c.hangUp() // otherwise, it would miss the event without knowing
		return errors.New("the client is too slow")
	}
}

func (c *client) OnClose(func()) {} // only needed for Hub.Bind

func serve(ctx context.Context, h *hub.Hub, socket net.Conn) {
	ctx, hangUp := context.WithCancel(ctx)
	context.AfterFunc(ctx, func() { _ = socket.Close() })
	c := &client{id: rand.Text(), queue: make(chan *hub.Event, 256), hangUp: hangUp}

	var writer sync.WaitGroup
	writer.Go(func() { c.write(ctx, socket) })
	if err := c.read(h, socket); err != nil {
		_, _ = fmt.Fprintln(socket, "error:", err)
	}
	h.Disconnect(c)
	hangUp()
	writer.Wait()
}

func (c *client) write(ctx context.Context, socket net.Conn) {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case e := <-c.queue:
			if _, err := fmt.Fprintf(socket, "%s %q %s\n", e.Type, e.From, e.Payload); err != nil {
				c.hangUp()
			}
		}
	}
}

// read takes the first line as the member's ID. A real server checks a credential here.
func (c *client) read(h *hub.Hub, socket net.Conn) error {
	lines := bufio.NewScanner(socket)
	if !lines.Scan() {
		return lines.Err()
	}
	member := lines.Text()
	_, err := h.Join("lobby", member, c, hub.JoinOptions{Snapshot: func(s hub.Snapshot) {
		members, _ := json.Marshal(slices.Sorted(slices.Values(s.Members))) //nolint:errchkjson // strings always encode
		_ = c.Deliver(&hub.Event{Type: "members", Payload: members})
	}})
	for err == nil && lines.Scan() {
		isTyping := lines.Text() == "/typing"
		err = h.SetTyping("lobby", member, isTyping, c)
		if err == nil && !isTyping {
			_, err = h.Publish("lobby", "chat", lines.Text(), hub.PublishOptions{From: member, ExceptConnID: c.id})
		}
	}
	return errors.Join(err, lines.Err())
}
